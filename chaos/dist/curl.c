// SPDX-License-Identifier: GPL-2.0-only
/*
 * curl.c: takes the place of user/lib/curl.c in the shipped binary, which has libcurl linked in,
 * and makes it behave like a distribution's. The linker's --wrap sends the calls here.
 */
#include "lib/cleanup.h"

#include <curl/curl.h>
#include <mbedtls/pk.h>
#include <string.h>
#include <unistd.h>

typeof(curl_easy_init) __real_curl_easy_init, __wrap_curl_easy_init;
typeof(curl_easy_reset) __real_curl_easy_reset, __wrap_curl_easy_reset;
typeof(mbedtls_pk_parse_key) __real_mbedtls_pk_parse_key, __wrap_mbedtls_pk_parse_key;

/* A distribution's libcurl knows where its CA certificates are. This one must find them. */
static const char *find_ca_bundle(void)
{
	static const char *const bundles[] = {
		"/etc/ssl/certs/ca-certificates.crt",		     /* Debian, Ubuntu, Arch */
		"/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", /* Fedora, RHEL */
		"/etc/ssl/ca-bundle.pem",			     /* SUSE */
		"/etc/ssl/cert.pem",
	};

	for (size_t i = 0; i < sizeof(bundles) / sizeof(*bundles); i++)
		if (!access(bundles[i], R_OK))
			return bundles[i];
	/* libcurl's error then names the file that is missing. */
	return bundles[0];
}

static void set_ca_bundle(CURL *easy)
{
	static const char *_Atomic bundle;

	if (!bundle)
		bundle = find_ca_bundle();
	if (easy)
		curl_easy_setopt(easy, CURLOPT_CAINFO, (const char *)bundle);
}

CURL *__wrap_curl_easy_init(void)
{
	CURL *easy = __real_curl_easy_init();

	set_ca_bundle(easy);
	return easy;
}

void __wrap_curl_easy_reset(CURL *easy)
{
	__real_curl_easy_reset(easy);
	set_ca_bundle(easy);
}

/* Mbed TLS recognises PEM only with a terminating NUL, which libcurl does not add to a key. */
int __wrap_mbedtls_pk_parse_key(mbedtls_pk_context *pk, const unsigned char *key, size_t len,
				const unsigned char *password, size_t password_len,
				int (*rng)(void *, unsigned char *, size_t), void *rng_state)
{
	static const char begin[] = "-----BEGIN ";
	_cleanup_free_ unsigned char *pem = NULL;

	if (memmem(key, len, begin, strlen(begin))) {
		key = pem = memcpy(xcalloc(len + 1, 1), key, len);
		len++;
	}
	return __real_mbedtls_pk_parse_key(pk, key, len, password, password_len, rng, rng_state);
}
