// SPDX-License-Identifier: GPL-2.0-only
#include "inject/discover/internal.h"

#include <string.h>

ssize_t read__link(int dirfd, const char *path, char *buf, size_t size)
{
	ssize_t n = readlinkat(dirfd, path, buf, size - 1);

	if (n < 0)
		return -errno;
	if ((size_t)n == size - 1)
		return -ENAMETOOLONG;
	buf[n] = 0;
	return n;
}

bool read__number(const char *s, uint64_t max, uint64_t *ret)
{
	const size_t n = strspn(s, "0123456789");
	const uint64_t v = strtoull(s, NULL, 10); /* UINT64_MAX if it is more */

	if (!n || s[n] || v > max)
		return false;
	*ret = v;
	return true;
}

void skipped__count(struct discover_skipped *s, int r)
{
	if (r == -EACCES || r == -EPERM)
		s->denied++;
	else if (r == -ENOENT || r == -ESRCH)
		s->gone++;
	else
		s->malformed++;
}

bool glob__matches(const char *glob, const char *text)
{
	const char *star = NULL, *retry = NULL;

	while (*text) {
		if (*glob == '*') {
			star = ++glob;
			retry = text;
		} else if (*glob == '?' || *glob == *text) {
			glob++;
			text++;
		} else if (star) {
			/* Only the last star needs longer matches. */
			glob = star;
			text = ++retry;
		} else {
			return false;
		}
	}
	while (*glob == '*')
		glob++;
	return !*glob;
}
