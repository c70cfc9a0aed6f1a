// SPDX-License-Identifier: GPL-2.0-only
/* output.c: filters stdout and stderr, escaping control characters and redacting secrets. */
#include "cli/cli.h"

#include "lib/str/escape.h"
#include "lib/str/secret.h"

#include <poll.h>

struct output_filter {
	int fd;
	struct escape escape;
	struct text pending; /* withheld because it may be the start of a secret */
};

static struct output_filter out = {.fd = STDOUT_FILENO}, err = {.fd = STDERR_FILENO};

static int write_all(int fd, const char *s, size_t n)
{
	while (n) {
		ssize_t k = write(fd, s, n);

		if (k < 0 && errno != EINTR && errno != EAGAIN)
			return -errno;
		if (k < 0 && errno == EAGAIN)
			poll(&(struct pollfd){.fd = fd, .events = POLLOUT}, 1, 1000);
		s += k > 0 ? k : 0;
		n -= k > 0 ? (size_t)k : 0;
	}
	return 0;
}

static ssize_t on_write(void *cookie, const char *s, size_t n)
{
	struct output_filter *o = cookie;
	_cleanup_(cleanup_text) struct text text = o->pending;
	size_t pending = 0;

	o->pending = (struct text){0};
	escape__add(&o->escape, s, n, &text);
	if (text.n) {
		secret__redact(text.v, text.n);
		pending = secret__partial_suffix(text.v, text.n);
	}
	if (pending)
		text__put(&o->pending, text.v + text.n - pending, pending);
	return write_all(o->fd, text.v, text.n - pending) ? 0 : (ssize_t)n;
}

/* At exit, write the withheld bytes: they were not a secret after all. */
static void write_pending(void)
{
	fflush(stdout);
	write_all(out.fd, out.pending.v, out.pending.n);
	write_all(err.fd, err.pending.v, err.pending.n);
	out.pending.n = err.pending.n = 0;
}

static FILE *filter(struct output_filter *o, int mode)
{
	const cookie_io_functions_t io = {.write = on_write};
	FILE *f = memory__check(fopencookie(o, "w", io));

	o->escape.colours = isatty(o->fd);
	setvbuf(f, NULL, mode, mode == _IONBF ? 0 : BUFSIZ);
	return f;
}

void cli__filter_output(void)
{
	stdout = filter(&out, isatty(STDOUT_FILENO) ? _IOLBF : _IOFBF);
	stderr = filter(&err, _IONBF);
	atexit(write_pending);
}

int cli__print_frame(const char *text, size_t n)
{
	fflush(stdout);
	return write_all(STDOUT_FILENO, text, n);
}
