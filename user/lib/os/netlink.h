/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * netlink.h: checks that libmnl leaves to its callers. Not only the kernel can send to a netlink
 * socket, but everybody with CAP_NET_ADMIN in its namespace, such as root in a container that we
 * examine.
 */
#ifndef CHAOS_NETLINK_H
#define CHAOS_NETLINK_H

#include <libmnl/libmnl.h>
#include <stddef.h>
#include <sys/types.h>

/*
 * Receive the next datagram from the kernel; others are ignored. Returns its length or negative
 * errno. -ENOSPC: it is longer than @size.
 */
ssize_t netlink__receive(struct mnl_socket *nl, void *buf, size_t size);

/*
 * As mnl_cb_run() on @len bytes, but first checks that every message is complete: libmnl accepts a
 * length above INT_MAX and reads past the end. MNL_CB_ERROR with EBADMSG if one is not.
 */
int netlink__run(const void *buf, size_t len, unsigned int seq, unsigned int port, mnl_cb_t cb,
		 void *data);

static inline void cleanup_mnl(struct mnl_socket **nl)
{
	if (*nl)
		mnl_socket_close(*nl);
}

/* A socket for @protocol (NETLINK_ROUTE) in the current network namespace. 0 or negative errno. */
int netlink__open(int protocol, struct mnl_socket **ret);

/*
 * Send @request, and call @cb for each message of the answer (NULL: for none). The caller has set
 * its type, NLM_F_DUMP or NLM_F_ACK, header and attributes. 0 or negative errno; -EINTR: something
 * changed during a dump, so the answer may be wrong.
 */
int netlink__request(struct mnl_socket *nl, struct nlmsghdr *request, mnl_cb_t cb, void *data);

/* Attributes by their type, for mnl_attr_parse(h, size, netlink__on_attr, &attrs). */
struct netlink_attrs {
	const struct nlattr *v[64]; /* NULL: there is none */
};
int netlink__on_attr(const struct nlattr *a, void *attrs);

#endif
