// SPDX-License-Identifier: GPL-2.0-only
#include "lib/log.h"

#include "lib/clock.h"
#include "lib/str/escape.h"
#include "lib/str/secret.h"

#include <errno.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <unistd.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static enum log_level max_level = LOG_WARN;
static int file_fd = -1;

void log__set_level(enum log_level level)
{
	max_level = level;
}

void log__set_file(int fd)
{
	pthread_mutex_lock(&lock);
	file_fd = fd;
	pthread_mutex_unlock(&lock);
}

void log__after_fork(void)
{
	/* Another thread of the parent may have held the lock during fork(). */
	lock = (pthread_mutex_t)PTHREAD_MUTEX_INITIALIZER;
	if (file_fd >= 0)
		dup2(file_fd, STDERR_FILENO);
	file_fd = -1;
}

void log__write(enum log_level level, const char *fmt, ...)
{
	static const char *const names[] = {"error", "warning", "info", "debug"};
	char text[2048], line[4096];
	struct text out = text__in(line, sizeof(line) - 1);
	int saved = errno;
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);

	pthread_mutex_lock(&lock);
	if (level <= max_level)
		fprintf(stderr, "chaos: %s%s%s\n", level == LOG_INFO ? "" : names[level],
			level == LOG_INFO ? "" : ": ", text);
	if (file_fd >= 0) {
		text__add(&out, "%.6f %s: ", (double)clock__realtime() / NS_PER_S, names[level]);
		escape__string(text, &out);
		secret__redact(line, out.n);
		line[out.n++] = '\n';
		if (write(file_fd, line, out.n) < 0)
			file_fd = -1; /* a full disk must not stop the clean-up of a run */
	}
	pthread_mutex_unlock(&lock);
	errno = saved;
}
