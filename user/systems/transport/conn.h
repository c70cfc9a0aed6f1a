/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * conn.h: a TCP connection with or without TLS, for drivers that implement their protocol
 * themselves. The functions are those of sock.h, with the same deadlines and errors.
 */
#ifndef CHAOS_SYSTEMS_CONN_H
#define CHAOS_SYSTEMS_CONN_H

#include "systems/transport/tls.h"

#include <stdint.h>
#include <sys/types.h>

/* A zeroed struct is closed. */
struct conn {
	bool is_open;
	int fd;
	void *tls; /* the handle of libcurl, which then owns @fd; NULL: plain TCP */
};

/*
 * Close @c, and connect it again. @tls may be NULL, and must outlive the connection. Beyond the
 * errors of sock__connect(), this returns -EKEYREJECTED if the server's certificate is not trusted,
 * -ENOTUNIQ if it is known to be for another host, -ENOKEY if the client's is unusable, and
 * -ENOTCONN if the handshake fails otherwise.
 */
int conn__open(struct conn *c, const char *ip, uint16_t port, const struct tls_options *tls,
	       int64_t deadline_ns);
void conn__close(struct conn *c);
int conn__send(struct conn *c, const void *buf, size_t len, int64_t deadline_ns, size_t *ret_sent);
ssize_t conn__recv(struct conn *c, void *buf, size_t size, int64_t deadline_ns);
/* If it returns false, unread data may have been discarded, so the connection must not be used. */
bool conn__is_idle(struct conn *c);

#endif
