/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * fake.h: a TCP server on loopback with a configurable behaviour. It serves one connection at a
 * time.
 */
#ifndef TESTS_SYSTEMS_FAKE_H
#define TESTS_SYSTEMS_FAKE_H

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

struct fake {
	/* Serves the connection @fd. Must check @f->stop at least every 50 ms. */
	void (*serve)(struct fake *f, int fd);
	const char *response; /* for serve functions */
	size_t response_len;
	_Atomic int running, stop, accepted, closed;
	int listener;
	uint16_t port;
	pthread_t thread;
};

static inline void *fake__thread(void *arg)
{
	struct fake *f = arg;

	f->running = 1;
	while (!f->stop) {
		struct pollfd p = {.fd = f->listener, .events = POLLIN};
		int fd;

		if (poll(&p, 1, 10) <= 0)
			continue;
		fd = accept(f->listener, NULL, NULL);
		if (fd < 0)
			continue;
		setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
		f->accepted++;
		f->serve(f, fd);
		close(fd);
		f->closed++;
	}
	return NULL;
}

/* If @f->port is 0, a free port is chosen. */
static inline int fake__start(struct fake *f)
{
	struct sockaddr_in sin = {.sin_family = AF_INET,
				  .sin_addr.s_addr = htonl(INADDR_LOOPBACK),
				  .sin_port = htons(f->port)};
	socklen_t len = sizeof(sin);
	int one = 1;

	f->running = f->stop = 0;
	f->listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	setsockopt(f->listener, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one));
	if (f->listener < 0 || bind(f->listener, (struct sockaddr *)&sin, sizeof(sin)) ||
	    listen(f->listener, 16) || getsockname(f->listener, (struct sockaddr *)&sin, &len))
		return -1;
	f->port = ntohs(sin.sin_port);
	if (pthread_create(&f->thread, NULL, fake__thread, f))
		return -1;
	/*
	 * A thread allocates while it starts, and ASan does not lock its allocator across fork(). A
	 * worker that is forked at that moment inherits a held lock, and deadlocks.
	 */
	while (!f->running)
		usleep(100);
	return 0;
}

static inline void fake__end(struct fake *f)
{
	f->stop = 1;
	pthread_join(f->thread, NULL);
	close(f->listener);
}

/* Waits for a request. Returns 0 if the client has disconnected or the server is stopping. */
static inline ssize_t fake__read(struct fake *f, int fd, char *buf, size_t size)
{
	struct pollfd p = {.fd = fd, .events = POLLIN};

	while (!f->stop)
		if (poll(&p, 1, 10) > 0)
			return recv(fd, buf, size, 0);
	return 0;
}

static inline ssize_t fake__request(struct fake *f, int fd)
{
	char buf[4096];

	return fake__read(f, fd, buf, sizeof(buf));
}

/* --- behaviours ------------------------------------------------------------------------------- */

static inline void fake__close(struct fake *f, int fd)
{
	(void)f, (void)fd;
}

static inline void fake__silent(struct fake *f, int fd)
{
	while (fake__request(f, fd) > 0)
		;
}

/* Reads the request and closes the connection. */
static inline void fake__hang_up(struct fake *f, int fd)
{
	fake__request(f, fd);
}

/* Sends the response to each request. */
static inline void fake__respond(struct fake *f, int fd)
{
	while (fake__request(f, fd) > 0)
		if (send(fd, f->response, f->response_len, MSG_NOSIGNAL) < 0)
			return;
}

/* Sends the response once, followed by EOF. */
static inline void fake__respond_once(struct fake *f, int fd)
{
	fake__request(f, fd);
	if (send(fd, f->response, f->response_len, MSG_NOSIGNAL) < 0)
		return;
	shutdown(fd, SHUT_WR);
	fake__request(f, fd);
}

/*
 * Sends the response endlessly, one byte every few milliseconds, so it neither idles nor completes.
 */
static inline void fake__drip(struct fake *f, int fd)
{
	struct pollfd p = {.fd = fd, .events = POLLRDHUP};

	for (size_t i = 0; !f->stop && !(p.revents & (POLLRDHUP | POLLERR)); i++) {
		if (send(fd, f->response + i % f->response_len, 1, MSG_NOSIGNAL) < 0)
			return;
		poll(&p, 1, 5);
	}
}

/* Sends the response endlessly, as fast as possible. */
static inline void fake__flood(struct fake *f, int fd)
{
	struct timeval limit = {.tv_usec = 20000};

	setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit));
	while (!f->stop && send(fd, f->response, f->response_len, MSG_NOSIGNAL) > 0)
		;
}

#endif
