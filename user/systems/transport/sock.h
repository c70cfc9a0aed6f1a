/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sock.h: TCP connections and pipes in which every step has an absolute deadline (CLOCK_MONOTONIC,
 * ns), so that a slow or hanging peer cannot block the caller for longer. All functions return a
 * negative errno on failure, -ETIMEDOUT at the deadline. The caller must ignore SIGPIPE.
 */
#ifndef CHAOS_SYSTEMS_SOCK_H
#define CHAOS_SYSTEMS_SOCK_H

#include <stdint.h>
#include <sys/types.h>

/* "IP:PORT", with brackets around an IPv6 address. @ip may also be a DNS name. */
#define SOCK_ADDRESS_SIZE (255 + sizeof(":65535"))
const char *sock__address(const char *ip, uint16_t port, char buf[SOCK_ADDRESS_SIZE]);

/* Connect to @ip (IPv4 or IPv6) from the thread's network namespace. Returns the descriptor. */
int sock__connect(const char *ip, uint16_t port, int64_t deadline_ns);
/*
 * Send all of @buf. @ret_sent (may be NULL) receives the number of bytes written, also on failure.
 */
int sock__send(int fd, const void *buf, size_t len, int64_t deadline_ns, size_t *ret_sent);
/* Read up to @size bytes, as soon as there are any. Returns their number, or 0 at end of file. */
ssize_t sock__recv(int fd, void *buf, size_t size, int64_t deadline_ns);
/* Return whether the connection is open and has no unread data, so that it can be reused. */
bool sock__is_idle(int fd);

/*
 * Discard the received data of the non-blocking @fd. False at the end of the stream, or if the peer
 * does not stop sending.
 */
bool sock__drain(int fd);

#endif
