// SPDX-License-Identifier: GPL-2.0-only
#include "lib/file.h"

#include "lib/cleanup.h"
#include "lib/memory.h"
#include "lib/os/privilege.h"

#include <limits.h>
#include <poll.h>
#include <string.h>
#include <sys/stat.h>

#define PIPE_TIMEOUT_MS 30000 /* for each read from a pipe */

bool file__is_beneath(const char *name)
{
	if (!*name || *name == '/')
		return false;
	for (const char *s = name; s; s = strchr(s, '/') ? strchr(s, '/') + 1 : NULL)
		if (!strncmp(s, "..", 2) && (!s[2] || s[2] == '/'))
			return false;
	return true;
}

int file__create(int dir, const char *name, const char *text)
{
	_cleanup_close_ int fd = openat(dir, name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);

	return fd < 0 ? -errno : file__write(fd, text);
}

int file__write_all(int fd, const void *v, size_t n)
{
	const char *p = v;

	while (n) {
		ssize_t done = write(fd, p, n);

		if (done < 0 && errno != EINTR)
			return -errno;
		p += done > 0 ? done : 0;
		n -= done > 0 ? (size_t)done : 0;
	}
	return 0;
}

int file__write(int fd, const char *text)
{
	return file__write_all(fd, text, strlen(text));
}

int file__write_json(int fd, const json_t *j)
{
	_cleanup_free_ char *text = json_dumps(j, JSON_COMPACT);

	return file__write(fd, text);
}

int file__replace_json(int dir, const char *name, mode_t mode, const json_t *j)
{
	_cleanup_close_ int fd = -1;
	char tmp[PATH_MAX];
	int r;

	if (snprintf(tmp, sizeof(tmp), "%s" FILE_TMP_SUFFIX, name) >= (int)sizeof(tmp))
		return -ENAMETOOLONG;
	unlinkat(dir, tmp, 0); /* left over from a process that was killed */
	fd = openat(dir, tmp, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
	if (fd < 0)
		return -errno;
	r = file__write_json(fd, j);
	if (r)
		return r;
	return renameat(dir, tmp, dir, name) < 0 ? -errno : 0;
}

/* Read the non-blocking @fd to its end, waiting up to @wait_ms for each chunk of a pipe. */
static int read_all(int fd, int wait_ms, size_t max, bool truncate, char **ret, size_t *ret_len)
{
	struct pollfd p = {.fd = fd, .events = POLLIN};
	_cleanup_free_ char *buf = NULL;
	size_t n = 0, size = 0;
	ssize_t r = 1;

	if (fd < 0)
		return -errno;
	while (r && n <= max) {
		if (n + 1 >= size) {
			/* One byte more than @max shows that the file is too long. */
			size_t more = size ? 2 * size : 4096;

			size = more < max + 2 ? more : max + 2;
			buf = xreallocarray(buf, size, 1);
		}
		r = read(fd, buf + n, size - 1 - n);
		if (r < 0 && errno != EINTR &&
		    !(errno == EAGAIN && wait_ms && poll(&p, 1, wait_ms) == 1))
			return -errno;
		n += r > 0 ? (size_t)r : 0;
	}
	if (n > max && !truncate)
		return -EFBIG;
	n = n > max ? max : n;
	buf[n] = 0;
	*ret = TAKE_PTR(buf);
	*ret_len = n;
	return 0;
}

int file__read_at(int dir, const char *name, size_t max, bool truncate, char **ret, size_t *ret_len)
{
	/* O_NONBLOCK keeps a FIFO of that name from blocking us. */
	_cleanup_close_ int fd = openat(dir, name, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);

	return read_all(fd, 0, max, truncate, ret, ret_len);
}

int file__read(const char *path, size_t max, char **ret, size_t *ret_len)
{
	_cleanup_close_ int fd =
		privilege__open_as_user(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);

	return read_all(fd, PIPE_TIMEOUT_MS, max, false, ret, ret_len);
}

int64_t file__process_status(pid_t pid, const char *key)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/status", pid), *text = NULL;
	const char *line;
	size_t n;

	if (file__read_at(AT_FDCWD, path, 4096, true, &text, &n))
		return -1;
	line = strstr(text, key);
	return line ? strtoll(line + strlen(key), NULL, 10) : -1;
}

char *file__last_line(const char *path, char *buf, size_t size)
{
	_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC);
	off_t end = lseek(fd, 0, SEEK_END), most = (off_t)size - 1;
	ssize_t n = pread(fd, buf, size - 1, end > most ? end - most : 0);
	const char *before;

	while (n > 0 && (buf[n - 1] == '\n' || buf[n - 1] == ' '))
		n--;
	buf[n > 0 ? n : 0] = '\0';
	before = strrchr(buf, '\n');
	return before ? memmove(buf, before + 1, strlen(before)) : buf;
}

ssize_t file__read_link(int dirfd, const char *path, char *buf, size_t size)
{
	ssize_t n = readlinkat(dirfd, path, buf, size - 1);

	if (n < 0)
		return -errno;
	if ((size_t)n == size - 1)
		return -ENAMETOOLONG;
	buf[n] = 0;
	return n;
}
