// SPDX-License-Identifier: GPL-2.0-only
#include "systems/transport/ca_store.h"

#include "lib/memory.h"

#include <dlfcn.h>
#include <pthread.h>
#include <string.h>

/* From OpenSSL's headers, which are not needed for anything else. */
enum { SSL_CTRL_SET_VERIFY_CERT_STORE = 106, X509_V_FLAG_PARTIAL_CHAIN = 0x80000 };

static struct {
	long (*ctrl)(void *ctx, int command, long number, void *pointer);
	void *(*new_store)(void);
	int (*load_file)(void *store, const char *path);
	int (*set_flags)(void *store, unsigned long flags);
	void (*free_store)(void *store);
} openssl;
static bool has_openssl;

/* The entries last as long as the process. */
static struct ca_store {
	struct ca_store *next;
	char *path;
	void *certificates; /* NULL until the first connection needs them */
} * stores;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static bool find(void *library, const char *name, void *ret_function)
{
	void *f = library ? dlsym(library, name) : NULL;

	memcpy(ret_function, &f, sizeof(f));
	return f;
}

static void find_openssl(void)
{
	const curl_version_info_data *curl = curl_version_info(CURLVERSION_NOW);
	void *ssl;

	if (!curl || !curl->ssl_version ||
	    strncmp(curl->ssl_version, "OpenSSL/3", strlen("OpenSSL/3")) != 0)
		return;
	ssl = dlopen("libssl.so.3", RTLD_NOW | RTLD_NOLOAD);
	has_openssl = find(ssl, "SSL_CTX_ctrl", &openssl.ctrl) &&
		      find(ssl, "X509_STORE_new", &openssl.new_store) &&
		      find(ssl, "X509_STORE_load_file", &openssl.load_file) &&
		      find(ssl, "X509_STORE_set_flags", &openssl.set_flags) &&
		      find(ssl, "X509_STORE_free", &openssl.free_store);
}

static void *load(const char *path)
{
	void *store = openssl.new_store();

	/* Like libcurl, this trusts an intermediate certificate that is in the file. */
	if (store && openssl.load_file(store, path) &&
	    openssl.set_flags(store, X509_V_FLAG_PARTIAL_CHAIN))
		return store;
	openssl.free_store(store);
	return NULL;
}

static CURLcode on_context(CURL *easy, void *ctx, void *arg)
{
	struct ca_store *s = arg;
	void *certificates;

	(void)easy;
	pthread_mutex_lock(&lock);
	certificates = s->certificates = s->certificates ?: load(s->path);
	pthread_mutex_unlock(&lock);
	return certificates && openssl.ctrl(ctx, SSL_CTRL_SET_VERIFY_CERT_STORE, 1, certificates)
		       ? CURLE_OK
		       : CURLE_SSL_CACERT_BADFILE;
}

bool ca_store__use(CURL *easy, const char *path)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;
	struct ca_store *s;

	pthread_once(&once, find_openssl);
	if (!has_openssl)
		return false;
	curl_easy_setopt(easy, CURLOPT_SSL_CTX_FUNCTION, path ? on_context : NULL);
	if (!path)
		return false;
	pthread_mutex_lock(&lock);
	for (s = stores; s && strcmp(s->path, path) != 0;)
		s = s->next;
	if (!s) {
		s = xcalloc(1, sizeof(*s));
		*s = (struct ca_store){stores, xstrdup(path), NULL};
		stores = s;
	}
	pthread_mutex_unlock(&lock);
	curl_easy_setopt(easy, CURLOPT_SSL_CTX_DATA, s);
	return true;
}
