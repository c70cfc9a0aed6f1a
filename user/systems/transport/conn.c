// SPDX-License-Identifier: GPL-2.0-only
/*
 * conn.c: TLS is that of libcurl, which can connect without sending a request. So chaos needs no
 * second TLS library, and verifies these servers exactly as it does those of HTTPS.
 */
#include "systems/transport/conn.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/os/wait.h"
#include "systems/transport/http.h"
#include "systems/transport/sock.h"

#include <poll.h>

void conn__close(struct conn *c)
{
	if (c->tls)
		curl_easy_cleanup(c->tls);
	else if (c->is_open)
		close(c->fd);
	*c = (struct conn){0};
}

/* Returns the descriptor, or a negative errno. */
static int connect_tls(struct conn *c, const char *ip, uint16_t port, const struct tls_options *tls,
		       int64_t deadline_ns)
{
	const int64_t left_ms = (deadline_ns - clock__now()) / NS_PER_MS;
	curl_socket_t fd = CURL_SOCKET_BAD;
	char url[HTTP_BASE_SIZE];
	int r;

	if (left_ms < 1)
		return -ETIMEDOUT;
	c->tls = curl_easy_init();
	http__base(url, sizeof(url), ip, port, tls);
	http__prepare(c->tls, NULL);
	http__configure_tls(c->tls, tls);
	curl_easy_setopt(c->tls, CURLOPT_URL, url);
	curl_easy_setopt(c->tls, CURLOPT_CONNECT_ONLY, 1L);
	curl_easy_setopt(c->tls, CURLOPT_SSL_ENABLE_ALPN, 0L); /* The protocol is not HTTP. */
	curl_easy_setopt(c->tls, CURLOPT_TIMEOUT_MS, (long)left_ms);
	r = http__errno(c->tls, curl_easy_perform(c->tls));
	if (r)
		return r;
	curl_easy_getinfo(c->tls, CURLINFO_ACTIVESOCKET, &fd);
	return fd == CURL_SOCKET_BAD ? -ECONNRESET : fd;
}

int conn__open(struct conn *c, const char *ip, uint16_t port, const struct tls_options *tls,
	       int64_t deadline_ns)
{
	int fd;

	conn__close(c);
	fd = tls__is_on(tls) ? connect_tls(c, ip, port, tls, deadline_ns)
			     : sock__connect(ip, port, deadline_ns);
	if (fd < 0) {
		conn__close(c);
		return fd;
	}
	c->fd = fd;
	c->is_open = true;
	return 0;
}

int conn__send(struct conn *c, const void *buf, size_t len, int64_t deadline_ns, size_t *ret_sent)
{
	size_t done = 0;
	int r = 0;

	if (!c->tls)
		return sock__send(c->is_open ? c->fd : -1, buf, len, deadline_ns, ret_sent);
	while (r >= 0 && done < len) {
		size_t n = 0;
		const CURLcode code =
			curl_easy_send(c->tls, (const char *)buf + done, len - done, &n);

		done += n;
		if (code == CURLE_AGAIN)
			r = wait__for(c->fd, POLLOUT, deadline_ns);
		else if (code)
			r = -ECONNRESET;
	}
	/* After an error, it is not known how much the TLS library had written. */
	if (ret_sent)
		*ret_sent = len;
	return r < 0 ? r : 0;
}

ssize_t conn__recv(struct conn *c, void *buf, size_t size, int64_t deadline_ns)
{
	if (!c->is_open)
		return -ENOTCONN;
	if (!c->tls)
		return sock__recv(c->fd, buf, size, deadline_ns);
	/* The library may have decrypted more than was read, so try before waiting. */
	for (;;) {
		size_t n = 0;
		const CURLcode code = curl_easy_recv(c->tls, buf, size, &n);
		int r;

		if (clock__now() > deadline_ns)
			return -ETIMEDOUT;
		if (code != CURLE_AGAIN)
			return code ? -ECONNRESET : (ssize_t)n;
		r = wait__for(c->fd, POLLIN, deadline_ns);
		if (r < 0)
			return r;
	}
}

bool conn__is_idle(struct conn *c)
{
	size_t n;
	char byte;

	if (!c->tls)
		return c->is_open && sock__is_idle(c->fd);
	return curl_easy_recv(c->tls, &byte, 1, &n) == CURLE_AGAIN;
}
