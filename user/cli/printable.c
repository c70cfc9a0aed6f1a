// SPDX-License-Identifier: GPL-2.0-only
#include "cli/printable.h"

#include "lib/cleanup.h"
#include "lib/str/utf8.h"

#include <string.h>
#include <wchar.h>

/* C0, DEL, C1, bidirectional controls, and line and paragraph separators. */
static bool is_control(uint32_t c)
{
	return c < 0x20 || (c >= 0x7f && c < 0xa0) || (c >= 0x202a && c <= 0x202e) ||
	       (c >= 0x2066 && c <= 0x2069) || c == 0x2028 || c == 0x2029;
}

const char *printable__escape(const char *s, bool keep_controls, char *buf, size_t size)
{
	const unsigned char *p = (const unsigned char *)s;
	size_t to = 0;

	while (*p && to + 16 < size) {
		uint32_t c = 0;
		size_t n = utf8__decode((const char *)p, 4, &c);

		if (n && (keep_controls || !is_control(c))) {
			memcpy(buf + to, p, n);
			to += n;
			p += n;
			continue;
		}
		if (c == '\n')
			to += (size_t)sprintf(buf + to, "\\n");
		else if (c == '\t')
			to += (size_t)sprintf(buf + to, "\\t");
		else
			for (size_t i = 0; i < (n ?: 1); i++)
				to += (size_t)sprintf(buf + to, "\\x%02x", p[i]);
		p += n ?: 1;
	}
	buf[to] = 0;
	return buf;
}

json_t *printable__json(const char *s)
{
	const size_t size = s ? 4 * strlen(s) + 17 : 0;
	_cleanup_free_ char *buf = s ? xmalloc(size) : NULL;

	return s ? json_string(printable__escape(s, true, buf, size)) : json_null();
}

size_t printable__width(const char *s)
{
	const unsigned char *p = (const unsigned char *)s;
	size_t width = 0;

	while (*p) {
		uint32_t c = 0;
		size_t n = utf8__decode((const char *)p, 4, &c);
		int w = n ? wcwidth((wchar_t)c) : 1;

		width += w < 0 ? 1 : (size_t)w;
		p += n ?: 1;
	}
	return width;
}

const char *printable__truncate(const char *s, size_t columns, bool utf8, char *buf, size_t size)
{
	const char *dots = utf8 ? "\u2026" : "~";
	size_t n;

	printable__escape(s, false, buf, size - 4);
	if (printable__width(buf) <= columns)
		return buf;
	n = strlen(buf);
	while (n && printable__width(buf) > columns - 1) {
		/* Remove whole UTF-8 sequences. */
		do
			n--;
		while (n && ((unsigned char)buf[n] & 0xc0) == 0x80);
		buf[n] = 0;
	}
	memcpy(buf + n, dots, strlen(dots) + 1);
	return buf;
}
