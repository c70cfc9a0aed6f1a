/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * web.h: an HTTP server on loopback that serves many connections with one configurable behaviour.
 */
#ifndef TESTS_OBSERVE_WORKLOAD_WEB_H
#define TESTS_OBSERVE_WORKLOAD_WEB_H

#include <arpa/inet.h>
#include <poll.h>
#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

#define WEB_CONNECTIONS 256

enum behaviour {
	WEB_RESPOND,	       /* responds to each request with `response` */
	WEB_SILENT,	       /* reads requests and never responds */
	WEB_HANG_UP,	       /* reads a request and closes */
	WEB_CLOSE,	       /* closes at once */
	WEB_DRIP,	       /* sends `response`, then one byte per poll, forever */
	WEB_NO_KEEPALIVE,      /* responds to one request per connection, then closes it */
	WEB_DROP_EVERY_SECOND, /* closes the connection after reading every second request */
};

struct web {
	enum behaviour behaviour;
	const char *response;
	uint16_t port;
	_Atomic int up, stop, accepted, peak_connections; /* peak_connections: concurrent */
	unsigned int requests;
	int listener;
	pthread_t thread;
	char first[512]; /* the first request */
};

static inline bool web__serve(struct web *w, int fd)
{
	char buf[2048];
	ssize_t n = recv(fd, buf, sizeof(buf) - 1, 0);

	if (n <= 0)
		return false;
	if (!*w->first)
		snprintf(w->first, sizeof(w->first), "%.*s", (int)n, buf);
	if (w->behaviour == WEB_DROP_EVERY_SECOND && ++w->requests % 2 == 0)
		return false;
	if (w->behaviour == WEB_RESPOND || w->behaviour == WEB_NO_KEEPALIVE ||
	    w->behaviour == WEB_DROP_EVERY_SECOND)
		send(fd, w->response, strlen(w->response), MSG_NOSIGNAL);
	return w->behaviour != WEB_HANG_UP && w->behaviour != WEB_NO_KEEPALIVE;
}

static inline void web__accept(struct web *w, struct pollfd *p, int *n)
{
	int fd = accept4(w->listener, NULL, NULL, SOCK_CLOEXEC);

	if (fd < 0)
		return;
	w->accepted++;
	if (w->behaviour == WEB_CLOSE || *n > WEB_CONNECTIONS) {
		close(fd);
		return;
	}
	if (w->behaviour == WEB_DRIP)
		send(fd, w->response, strlen(w->response), MSG_NOSIGNAL);
	p[(*n)++] = (struct pollfd){.fd = fd, .events = POLLIN};
	if (*n - 1 > w->peak_connections)
		w->peak_connections = *n - 1;
}

static inline void *web__thread(void *arg)
{
	struct pollfd p[WEB_CONNECTIONS + 2];
	struct web *w = arg;
	int n = 1;

	p[0] = (struct pollfd){.fd = w->listener, .events = POLLIN};
	w->up = 1;
	while (!w->stop) {
		poll(p, (nfds_t)n, 10);
		for (int i = n - 1; i > 0; i--) {
			bool keep = !p[i].revents || web__serve(w, p[i].fd);

			if (w->behaviour == WEB_DRIP && keep)
				keep = send(p[i].fd, "x", 1, MSG_NOSIGNAL) == 1;
			if (keep)
				continue;
			close(p[i].fd);
			p[i] = p[--n];
		}
		if (p[0].revents)
			web__accept(w, p, &n);
	}
	for (int i = 1; i < n; i++)
		close(p[i].fd);
	return NULL;
}

static inline void web__start(struct web *w)
{
	struct sockaddr_in sin = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	socklen_t len = sizeof(sin);

	w->listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	assert_int_equal(0, bind(w->listener, (struct sockaddr *)&sin, sizeof(sin)));
	assert_int_equal(0, listen(w->listener, WEB_CONNECTIONS));
	assert_int_equal(0, getsockname(w->listener, (struct sockaddr *)&sin, &len));
	w->port = ntohs(sin.sin_port);
	assert_int_equal(0, pthread_create(&w->thread, NULL, web__thread, w));
	/*
	 * Wait for the thread, because clients are forked next. A starting thread allocates memory,
	 * and with AddressSanitizer a child that is forked meanwhile deadlocks on the allocator's
	 * lock.
	 */
	while (!w->up)
		usleep(100);
}

static inline void web__end(struct web *w)
{
	w->stop = 1;
	pthread_join(w->thread, NULL);
	close(w->listener);
}

#endif
