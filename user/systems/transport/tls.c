// SPDX-License-Identifier: GPL-2.0-only
#include "systems/transport/tls.h"
#include "lib/cleanup.h"
#include "lib/os/resolver.h"
#include "lib/os/sandbox.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

bool tls__is_on(const struct tls_options *t)
{
	return t && (t->enabled || t->insecure || t->pem[PEM_CA].ref || t->pem[PEM_CERT].ref);
}

struct tls_options tls__for_server(const struct tls_options *t, const char *host, const char *ip)
{
	struct tls_options copy = *t;

	copy.host = host;
	copy.ip = ip;
	return copy;
}

const char *tls__host(const struct tls_options *t, const char *ip)
{
	/* A server may redirect its client to another address. */
	return tls__is_on(t) && t->host && !strcmp(ip, t->ip) ? t->host : ip;
}

void tls__pin_host(const struct tls_options *t, const char *host, const char *ip)
{
	if (tls__is_on(t) && host && *ip)
		resolver__pin(host, ip);
}

const char *tls__pem(const struct tls_options *t, enum tls_pem which)
{
	return t->pem[which].text ?: which == PEM_KEY ? t->pem[PEM_CERT].text : NULL;
}

int tls__open_files(struct tls_options *t, struct error *err)
{
	for (enum tls_pem i = 0; i < PEM_COUNT; i++) {
		const int fd = tls__pem(t, i) ? sandbox__client_file(tls__pem(t, i)) : 0;

		if (fd < 0)
			return err__set(err, fd, "storing a certificate in memory: %s",
					strerror(-fd));
		t->fds[i] = fd;
	}
	return 0;
}

static const char *find_ca_bundle(void)
{
	static const char *const bundles[] = {
		"/etc/ssl/certs/ca-certificates.crt",		     /* Debian, Ubuntu, Arch */
		"/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", /* Fedora, RHEL */
		"/etc/ssl/ca-bundle.pem",			     /* SUSE */
		"/etc/ssl/cert.pem",
	};

	for (size_t i = 0; i < ARRAY_SIZE(bundles); i++)
		if (!access(bundles[i], R_OK))
			return bundles[i];
	/* The library's error then names the file that is missing. */
	return bundles[0];
}

const char *tls__path(const struct tls_options *t, enum tls_pem which, char buf[TLS_PATH_SIZE])
{
	if (!tls__is_on(t))
		return NULL;
	if (!t->fds[which])
		return which == PEM_CA && !t->insecure ? find_ca_bundle() : NULL;
	snprintf(buf, TLS_PATH_SIZE, "/proc/self/fd/%d", t->fds[which]);
	return buf;
}

char **tls__secret(struct tls_options *t, size_t *i, const char **ret_ref)
{
	for (struct secret_value *s = t->pem; s < t->pem + PEM_COUNT; s++) {
		if (s->ref && !(*i)--) {
			*ret_ref = s->ref;
			return &s->text;
		}
	}
	return NULL;
}

void tls__reset(struct tls_options *t)
{
	for (size_t i = 0; i < PEM_COUNT; i++) {
		free(t->pem[i].text);
		free(t->pem[i].ref);
	}
}
