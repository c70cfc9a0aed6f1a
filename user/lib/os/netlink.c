// SPDX-License-Identifier: GPL-2.0-only
#include "lib/os/netlink.h"

#include "lib/cleanup.h"
#include "lib/memory.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

ssize_t netlink__receive(struct mnl_socket *nl, void *buf, size_t size)
{
	for (;;) {
		struct sockaddr_nl from = {0};
		struct iovec iov = {.iov_base = buf, .iov_len = size};
		struct msghdr m = {.msg_name = &from,
				   .msg_namelen = sizeof(from),
				   .msg_iov = &iov,
				   .msg_iovlen = 1};
		ssize_t n = recvmsg(mnl_socket_get_fd(nl), &m, 0);

		if (n < 0)
			return -errno;
		if (m.msg_namelen != sizeof(from) || from.nl_pid)
			continue;
		return m.msg_flags & MSG_TRUNC ? -ENOSPC : n;
	}
}

/* Checks that all messages are complete including their padding, which libmnl also reads. */
static bool all_complete(const char *buf, size_t len)
{
	while (len) {
		struct nlmsghdr h;
		size_t size;

		if (len < sizeof(h))
			return false;
		memcpy(&h, buf, sizeof(h));
		if (h.nlmsg_len < sizeof(h) || h.nlmsg_len > len)
			return false;
		size = NLMSG_ALIGN(h.nlmsg_len); /* computed in 32 bits: enough for any buffer */
		if (size > len)
			return false;
		buf += size;
		len -= size;
	}
	return true;
}

int netlink__run(const void *buf, size_t len, unsigned int seq, unsigned int port, mnl_cb_t cb,
		 void *data)
{
	if (!all_complete(buf, len)) {
		errno = EBADMSG;
		return MNL_CB_ERROR;
	}
	return mnl_cb_run(buf, len, seq, port, cb, data);
}

int netlink__open(int protocol, struct mnl_socket **ret)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = mnl_socket_open2(protocol, SOCK_CLOEXEC);

	if (!nl || mnl_socket_bind(nl, 0, MNL_SOCKET_AUTOPID) < 0)
		return -errno;
	*ret = TAKE_PTR(nl);
	return 0;
}

/* The kernel's dumps come in messages of at most 32 KiB. */
enum { RESPONSE_SIZE = 32768 };

int netlink__request(struct mnl_socket *nl, struct nlmsghdr *request, mnl_cb_t cb, void *data)
{
	static unsigned int last;
	const unsigned int port = mnl_socket_get_portid(nl),
			   seq = __atomic_add_fetch(&last, 1, __ATOMIC_RELAXED);
	_cleanup_free_ char *buf = xmalloc(RESPONSE_SIZE);
	int r;

	request->nlmsg_flags |= NLM_F_REQUEST;
	request->nlmsg_seq = seq;
	if (mnl_socket_sendto(nl, request, request->nlmsg_len) < 0)
		return -errno;
	do {
		ssize_t n = netlink__receive(nl, buf, RESPONSE_SIZE);

		if (n < 0)
			return (int)n;
		r = netlink__run(buf, (size_t)n, seq, port, cb, data);
	} while (r > 0);
	return r < 0 ? -errno : 0;
}

int netlink__on_attr(const struct nlattr *a, void *attrs)
{
	struct netlink_attrs *t = attrs;

	if (mnl_attr_get_type(a) < ARRAY_SIZE(t->v))
		t->v[mnl_attr_get_type(a)] = a;
	return MNL_CB_OK;
}
