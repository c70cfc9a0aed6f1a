// SPDX-License-Identifier: GPL-2.0-only
#include "run/remote/channel.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/text.h"

#include <fcntl.h>
#include <string.h>

/* Bytes of which the first @done have been consumed. */
struct stream_buffer {
	struct text t;
	size_t done;
};

struct channel {
	int in_fd, out_fd;
	struct stream_buffer in, out;
	int64_t read_ns;
	bool broken; /* a write has failed; the reader learns of it by the end of the stream */
};

static size_t buffer__left(const struct stream_buffer *b)
{
	return b->t.n - b->done;
}

static void buffer__compact(struct stream_buffer *b)
{
	if (!b->done)
		return;
	memmove(b->t.v, b->t.v + b->done, buffer__left(b));
	b->t.n -= b->done;
	b->done = 0;
}

struct channel *channel__new(int in_fd, int out_fd)
{
	struct channel *c = xcalloc(1, sizeof(*c));

	*c = (struct channel){.in_fd = in_fd, .out_fd = out_fd};
	fcntl(in_fd, F_SETFL, fcntl(in_fd, F_GETFL) | O_NONBLOCK);
	fcntl(out_fd, F_SETFL, fcntl(out_fd, F_GETFL) | O_NONBLOCK);
	return c;
}

void channel__free(struct channel *c)
{
	if (!c)
		return;
	if (c->out_fd != c->in_fd)
		safe_close(c->out_fd);
	safe_close(c->in_fd);
	cleanup_text(&c->in.t);
	cleanup_text(&c->out.t);
	free(c);
}

size_t channel__flush(struct channel *c)
{
	while (buffer__left(&c->out) && !c->broken) {
		ssize_t n = write(c->out_fd, c->out.t.v + c->out.done, buffer__left(&c->out));

		if (n < 0 && (errno == EAGAIN || errno == EINTR))
			return buffer__left(&c->out);
		c->broken = n < 0;
		c->out.done += n < 0 ? 0 : (size_t)n;
	}
	c->out.t.n = c->out.done = 0;
	return 0;
}

void channel__write(struct channel *c, const void *data, size_t n)
{
	buffer__compact(&c->out);
	text__put(&c->out.t, data, n);
	channel__flush(c);
}

void channel__send(struct channel *c, const char *type, json_t *fields)
{
	json_auto_t *message = fields ?: json_object();
	_cleanup_free_ char *line = NULL;
	size_t n;

	json_object_set_new(message, "type", json_string(type));
	line = json_dumps(message, JSON_COMPACT);
	if (!line)
		return;
	n = strlen(line);
	line[n] = '\n'; /* in place of the NUL */
	channel__write(c, line, n + 1);
}

void channel__drain(struct channel *c, int timeout_ms)
{
	struct pollfd p = {.fd = c->out_fd, .events = POLLOUT};

	while (channel__flush(c) && poll(&p, 1, timeout_ms))
		;
}

static char *end_of_line(const struct channel *c)
{
	return buffer__left(&c->in) ? memchr(c->in.t.v + c->in.done, '\n', buffer__left(&c->in))
				    : NULL;
}

int channel__line(struct channel *c, const char **ret)
{
	char chunk[65536], *end;

	while (!(end = end_of_line(c))) {
		ssize_t n;

		if (buffer__left(&c->in) > CHANNEL_LINE_MAX)
			return -EMSGSIZE;
		n = read(c->in_fd, chunk, sizeof(chunk));
		if (n < 0 && (errno == EAGAIN || errno == EINTR))
			return 0;
		if (n <= 0)
			return -EPIPE;
		c->read_ns = clock__now();
		buffer__compact(&c->in);
		text__put(&c->in.t, chunk, (size_t)n);
	}
	*end = '\0';
	*ret = c->in.t.v + c->in.done;
	c->in.done = (size_t)(end + 1 - c->in.t.v);
	return 1;
}

int channel__receive(struct channel *c, json_t **ret)
{
	json_auto_t *message = NULL;
	const char *line;
	int r = channel__line(c, &line);

	if (r <= 0)
		return r;
	message = json_loads(line, 0, NULL);
	if (!json__text(message, "type", NULL))
		return -EBADMSG;
	*ret = TAKE_PTR(message);
	return 1;
}

int64_t channel__last_read(const struct channel *c)
{
	return c->read_ns;
}

bool channel__poll_fds(const struct channel *c, struct pollfd ret[CHANNEL_FDS])
{
	ret[0] = (struct pollfd){.fd = c->in_fd, .events = POLLIN};
	ret[1] = (struct pollfd){.fd = buffer__left(&c->out) ? c->out_fd : -1, .events = POLLOUT};
	return end_of_line(c);
}

bool message__is(const json_t *message, const char *type)
{
	return !strcmp(json__text(message, "type", ""), type);
}
