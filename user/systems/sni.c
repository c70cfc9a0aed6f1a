// SPDX-License-Identifier: GPL-2.0-only
/*
 * OpenSSL calls the constructors of application data for each new SSL object, which is the only way
 * to get hold of one; see CRYPTO_get_ex_new_index(3). chaos is not linked with it.
 */
#include "systems/sni.h"

#include <arpa/inet.h>
#include <dlfcn.h>
#include <string.h>

/* These are part of the ABI of OpenSSL since 1.1. */
enum { EX_INDEX_SSL = 0, CTRL_SET_TLSEXT_HOSTNAME = 55, NAMETYPE_HOST_NAME = 0 };
typedef void ex_new_fn(void *ssl, void *data, void *all, int index, long number, void *arg);

static long (*ssl_ctrl[LIBRARY_COUNT])(void *ssl, int command, long number, void *arg);
static thread_local const char *server_name;
static thread_local enum library_id caller;

static void on_new_ssl(void *ssl, void *data, void *all, int index, long library, void *arg)
{
	(void)data, (void)all, (void)index, (void)arg;
	if (server_name && library == caller)
		ssl_ctrl[library](ssl, CTRL_SET_TLSEXT_HOSTNAME, NAMETYPE_HOST_NAME,
				  (void *)server_name);
}

/*
 * The symbols are looked up through @library, so that they are those of the OpenSSL that it uses.
 */
static void add_constructor(enum library_id library)
{
	int (*new_index)(int class, long number, void *arg, ex_new_fn *new, void *dup, void *free);
	void *handle = library__open(library);
	void *ctrl = handle ? dlsym(handle, "SSL_ctrl") : NULL;
	void *f = handle ? dlsym(handle, "CRYPTO_get_ex_new_index") : NULL;

	if (!ctrl || !f)
		return;
	memcpy(&ssl_ctrl[library], &ctrl, sizeof(ctrl));
	memcpy(&new_index, &f, sizeof(f));
	new_index(EX_INDEX_SSL, library, NULL, on_new_ssl, NULL, NULL);
}

void sni__begin(enum library_id library, const struct tls_options *tls, const char *ip)
{
	static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
	static bool added[LIBRARY_COUNT];
	const char *host = tls__host(tls, ip);
	struct in6_addr unused;

	/* RFC 6066 does not permit an address as the name. */
	if (!tls__is_on(tls) || inet_pton(AF_INET, host, &unused) > 0 || strchr(host, ':'))
		return;
	pthread_mutex_lock(&lock);
	if (!added[library])
		add_constructor(library);
	added[library] = true;
	pthread_mutex_unlock(&lock);
	server_name = host;
	caller = library;
}

void sni__end(void)
{
	server_name = NULL;
}
