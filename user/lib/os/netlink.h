/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * netlink.h: netlink requests, with the validation that libmnl leaves to its callers. Besides the
 * kernel, anybody with CAP_NET_ADMIN in its namespace can send to a netlink socket, such as root in
 * a container that we inspect.
 */
#ifndef CHAOS_NETLINK_H
#define CHAOS_NETLINK_H

#include <libmnl/libmnl.h>
#include <stddef.h>
#include <sys/types.h>

/*
 * Receive the next datagram from the kernel, ignoring other senders. Returns its length, -ENOSPC if
 * it is longer than @size, or another negative errno.
 */
ssize_t netlink__receive(struct mnl_socket *nl, void *buf, size_t size);

/*
 * Like mnl_cb_run(), but first checks that every message is complete, because libmnl accepts a
 * length above INT_MAX and reads past the end. Fails with MNL_CB_ERROR and EBADMSG otherwise.
 */
int netlink__run(const void *buf, size_t len, unsigned int seq, unsigned int port, mnl_cb_t cb,
		 void *data);

static inline void cleanup_mnl(struct mnl_socket **nl)
{
	if (*nl)
		mnl_socket_close(*nl);
}

/* Open a socket for @protocol (such as NETLINK_ROUTE) in the current network namespace. */
int netlink__open(int protocol, struct mnl_socket **ret);

/*
 * Send @request, and call @cb (may be NULL) for each message of the response. The caller has set
 * its type, NLM_F_DUMP or NLM_F_ACK, header and attributes. Returns 0 or a negative errno; -EINTR
 * means that something changed during a dump, which may be inconsistent.
 */
int netlink__request(struct mnl_socket *nl, struct nlmsghdr *request, mnl_cb_t cb, void *data);

/* Attributes by their type, for mnl_attr_parse(h, size, netlink__on_attr, &attrs). */
struct netlink_attrs {
	const struct nlattr *v[64]; /* NULL if absent */
};
int netlink__on_attr(const struct nlattr *a, void *attrs);

#endif
