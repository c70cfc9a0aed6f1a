// SPDX-License-Identifier: GPL-2.0-only
#include "lab/logs.h"

#include "lib/cleanup.h"
#include "lib/str/secret.h"
#include "lib/text.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>

/* "DIR/redis.log" and "first" -> "DIR/redis.first.log" */
static char *rotated_name(const char *log, const char *part)
{
	return xasprintf("%.*s.%s.log", (int)(strlen(log) - strlen(".log")), log, part);
}

/*
 * Copy bytes [@begin, @end) of @from to a new file. Returns how many could not be copied: the disk
 * may be full.
 */
static off_t copy_part(int from, off_t begin, off_t end, const char *path)
{
	_cleanup_close_ int to = -1;
	ssize_t n;

	/* Another user may own the directory, so never write to an existing file. */
	unlink(path);
	to = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
	while (to >= 0 && begin < end) {
		n = copy_file_range(from, &begin, to, NULL, (size_t)(end - begin), 0);
		if (n <= 0)
			break;
	}
	return end - begin;
}

int lab_log__open(const char *path, int flags)
{
	_cleanup_close_ int fd =
		open(path, (flags & ~O_TRUNC) | O_CLOEXEC | O_NONBLOCK | O_NOFOLLOW, 0644);
	struct stat st;

	if (fd < 0 || fstat(fd, &st))
		return -errno;
	if (!S_ISREG(st.st_mode) || st.st_nlink != 1)
		return -EPERM;
	return flags & O_TRUNC && ftruncate(fd, 0) ? -errno : TAKE_FD(fd);
}

/*
 * The server keeps its log open and appends to it, so the log is copied and then truncated, like
 * logrotate's copytruncate. Lines that are written in between are lost.
 */
int lab_log__rotate(const char *path, off_t max, off_t *discarded)
{
	_cleanup_close_ int from = lab_log__open(path, O_RDWR);
	_cleanup_free_ char *first = rotated_name(path, "first"), *last = rotated_name(path, "1");
	struct stat st, old;
	off_t begin = 0, end;

	if (from < 0)
		return from;
	if (fstat(from, &st) < 0)
		return -errno;
	if (st.st_size <= max)
		return 0;
	end = st.st_size;
	if (lstat(first, &old) < 0) {
		*discarded += copy_part(from, 0, max, first);
		begin = max;
	} else if (!lstat(last, &old)) {
		*discarded += old.st_size;
	}
	if (end - begin > max) {
		*discarded += end - begin - max;
		begin = end - max;
	}
	*discarded += copy_part(from, begin, end, last);
	return ftruncate(from, 0) < 0 ? -errno : 1;
}

/* The start of the last @n lines of @text. */
static const char *last_lines(const char *text, size_t len, unsigned int n)
{
	const char *s = text + len;

	while (s > text && (s[-1] != '\n' || --n))
		s--;
	return s;
}

const char *lab_log__tail(const char *path, unsigned int n, const char *prefix, char *buf,
			  size_t size)
{
	_cleanup_close_ int fd = lab_log__open(path, O_RDONLY);
	struct text out = text__in(buf, size);
	char text[4096];
	struct stat st;
	ssize_t got;
	size_t len;

	if (fd < 0 || fstat(fd, &st))
		return buf;
	got = pread(fd, text, sizeof(text) - 1,
		    st.st_size >= (off_t)sizeof(text) ? st.st_size - (off_t)sizeof(text) + 1 : 0);
	len = got > 0 ? (size_t)got : 0;
	while (len && (text[len - 1] == '\n' || text[len - 1] == '\0'))
		len--;
	text[len] = '\0';
	secret__redact_truncated(text, len);
	for (const char *s = last_lines(text, len, n); *s; s += *s == '\n') {
		size_t line = strcspn(s, "\n");

		text__add(&out, "%s%.*s", prefix, (int)line, s);
		s += line;
	}
	return buf;
}
