/* SPDX-License-Identifier: GPL-2.0-only */
/* tls.h: the TLS settings that the user gives for a connection. They are common to all drivers. */
#ifndef CHAOS_SYSTEMS_TLS_H
#define CHAOS_SYSTEMS_TLS_H

#include "lib/error.h"

#include <stddef.h>

/* The keys of the experiment, for role_ops.options and store_ops.options. */
#define TLS_KEYS "tls ca_file cert_file key_file insecure"

/* With @ref, the text is NULL until it has been read; see experiment__secret(). */
struct secret_value {
	char *text, *ref;
};

enum tls_pem { PEM_CA, PEM_CERT, PEM_KEY, PEM_COUNT };

struct tls_options {
	bool enabled;  /* also implied by @insecure and @pem; a URL's scheme overrides it */
	bool disabled; /* `tls: false`: not even if the server offers it */
	bool insecure; /* the server's certificate is not verified */
	struct secret_value pem[PEM_COUNT];
	int fds[PEM_COUNT]; /* see tls__open_files() */
	/* The DNS name of the server at @ip, or NULL. Both are borrowed; see tls__for_server(). */
	const char *host, *ip;
};

/* Return whether a connection uses TLS. @t may be NULL. */
bool tls__is_on(const struct tls_options *t);
/* Return a shallow copy of @t for the server at @ip, whose DNS name is @host or NULL. */
struct tls_options tls__for_server(const struct tls_options *t, const char *host, const char *ip);
/*
 * Return the host to connect to for the address @ip: with TLS, its DNS name if it has one. Client
 * libraries verify the certificate for that host, and send it as SNI. @t may be NULL.
 */
const char *tls__host(const struct tls_options *t, const char *ip);
/*
 * With TLS, make @host resolve to @ip in this worker. So a client connects to the same address as
 * without TLS, and never waits for a name server. Call it like tls__open_files(). @host may be NULL.
 */
void tls__pin_host(const struct tls_options *t, const char *host, const char *ip);
/* Return the text of a PEM file, or NULL. The key defaults to the certificate's file. */
const char *tls__pem(const struct tls_options *t, enum tls_pem which);

/*
 * Some client libraries read PEM only from files, and a sandboxed worker can neither read the
 * user's files nor create any. So call this in the worker before it enters its sandbox. The files
 * are in memory, and stay open until the worker exits.
 */
int tls__open_files(struct tls_options *t, struct error *err);
/*
 * Return the path of such a file, which is written to @buf, or NULL if there is none. Without
 * `ca_file` and `insecure`, the CA certificates are those of the host.
 */
#define TLS_PATH_SIZE 32
const char *tls__path(const struct tls_options *t, enum tls_pem which, char buf[TLS_PATH_SIZE]);

/*
 * Return where to store the text of secret reference number *@i of @t, with the reference in
 * @ret_ref. If @t has too few, subtract their number from *@i and return NULL.
 */
char **tls__secret(struct tls_options *t, size_t *i, const char **ret_ref);
void tls__reset(struct tls_options *t);

#endif
