// SPDX-License-Identifier: GPL-2.0-only
#include "systems/transport/sock.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/os/wait.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>

const char *sock__address(const char *ip, uint16_t port, char buf[SOCK_ADDRESS_SIZE])
{
	snprintf(buf, SOCK_ADDRESS_SIZE, strchr(ip, ':') ? "[%s]:%u" : "%s:%u", ip, port);
	return buf;
}

static socklen_t address(const char *ip, uint16_t port, struct sockaddr_storage *ret)
{
	struct sockaddr_in6 *sin6 = (struct sockaddr_in6 *)ret;
	struct sockaddr_in *sin = (struct sockaddr_in *)ret;

	memset(ret, 0, sizeof(*ret));
	if (inet_pton(AF_INET, ip, &sin->sin_addr) == 1) {
		sin->sin_family = AF_INET;
		sin->sin_port = htons(port);
		return sizeof(*sin);
	}
	if (inet_pton(AF_INET6, ip, &sin6->sin6_addr) == 1) {
		sin6->sin6_family = AF_INET6;
		sin6->sin6_port = htons(port);
		return sizeof(*sin6);
	}
	return 0;
}

/*
 * If nothing listens on a port in the ephemeral range, the kernel may pick the same port as the
 * source port. TCP's simultaneous open then connects the socket to itself.
 */
static bool is_own_peer(int fd, const struct sockaddr_storage *peer, socklen_t len)
{
	struct sockaddr_storage own;
	socklen_t own_len = sizeof(own);

	memset(&own, 0, sizeof(own));
	return !getsockname(fd, (struct sockaddr *)&own, &own_len) && own_len == len &&
	       !memcmp(&own, peer, len);
}

int sock__connect(const char *ip, uint16_t port, int64_t deadline_ns)
{
	_cleanup_close_ int fd = -1;
	struct sockaddr_storage ss;
	socklen_t len = address(ip, port, &ss), elen = sizeof(int);
	int r, e = 0, one = 1;

	if (!len)
		return -EINVAL;
	fd = socket(ss.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return -errno;
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one));
	if (connect(fd, (struct sockaddr *)&ss, len) < 0) {
		if (errno != EINPROGRESS)
			return -errno;
		r = wait__for(fd, POLLOUT, deadline_ns);
		if (r < 0)
			return r;
		if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &e, &elen) < 0)
			return -errno;
		if (e)
			return -e;
	}
	if (is_own_peer(fd, &ss, len))
		return -ECONNREFUSED;
	return TAKE_FD(fd);
}

int sock__send(int fd, const void *buf, size_t len, int64_t deadline_ns, size_t *ret_sent)
{
	size_t done = 0;
	int r = 0;

	while (r >= 0 && done < len) {
		ssize_t n = write(fd, (const char *)buf + done, len - done);

		if (n >= 0)
			done += (size_t)n;
		else if (errno == EAGAIN)
			r = wait__for(fd, POLLOUT, deadline_ns);
		else if (errno != EINTR)
			r = -errno;
	}
	if (ret_sent)
		*ret_sent = done;
	return r < 0 ? r : 0;
}

ssize_t sock__recv(int fd, void *buf, size_t size, int64_t deadline_ns)
{
	for (;;) {
		/* The deadline is checked first, in case the peer never stops sending. */
		int r = wait__for(fd, POLLIN, deadline_ns);
		ssize_t n;

		if (r < 0)
			return r;
		n = read(fd, buf, size);
		if (n >= 0)
			return clock__now() <= deadline_ns ? n : -ETIMEDOUT;
		if (errno != EINTR && errno != EAGAIN)
			return -errno;
	}
}

bool sock__is_idle(int fd)
{
	char c;

	return fd >= 0 && recv(fd, &c, 1, MSG_PEEK | MSG_DONTWAIT) < 0 && errno == EAGAIN;
}

bool sock__drain(int fd)
{
	char sink[4096];
	ssize_t n;

	/* A peer that does not stop sending is not ready for a request. */
	for (int i = 0; i < 1024; i++) {
		n = read(fd, sink, sizeof(sink));
		if (n < 0 && errno == EAGAIN)
			return true;
		if (!n || (n < 0 && errno != EINTR))
			return false;
	}
	return false;
}
