/* SPDX-License-Identifier: GPL-2.0-only */
/* utf8.h: decodes and repairs UTF-8. */
#ifndef CHAOS_UTF8_H
#define CHAOS_UTF8_H

#include <stddef.h>
#include <stdint.h>
#include <string.h>

/*
 * The length of the UTF-8 character at @s, of which @left bytes may be read, and its code point in
 * @ret (may be NULL). 0: not valid by RFC 3629: incomplete, overlong, a surrogate, or above
 * U+10FFFF. In a terminated string @left may be 4, since the terminator ends an incomplete
 * character.
 */
static inline size_t utf8__decode(const char *s, size_t left, uint32_t *ret)
{
	static const uint32_t least[] = {0, 0, 0x80, 0x800, 0x10000};
	unsigned char lead = left ? (unsigned char)*s : 0xff;
	size_t n = lead < 0x80	     ? 1
		   : lead >> 5 == 6  ? 2
		   : lead >> 4 == 14 ? 3
		   : lead >> 3 == 30 ? 4
				     : 0;
	uint32_t c = n == 1 ? lead : lead & (0x7fU >> n);

	if (!n || n > left)
		return 0;
	for (size_t i = 1; i < n; i++) {
		if ((s[i] & 0xc0) != 0x80)
			return 0;
		c = c << 6 | (s[i] & 0x3f);
	}
	if (c < least[n] || c > 0x10ffff || (c >= 0xd800 && c < 0xe000))
		return 0;
	if (ret)
		*ret = c;
	return n;
}

/* Replace each byte of @s that is not part of a valid character by `?`. */
static inline void utf8__repair(char *s)
{
	for (size_t n; *s; s += n ? n : 1) {
		n = utf8__decode(s, 4, NULL);
		if (!n)
			*s = '?';
	}
}

/* If snprintf() has cut the last character of @s in two, remove the rest of it. */
static inline void utf8__trim(char *s)
{
	size_t n = strlen(s), at = n ? n - 1 : 0;

	while (at && n - at < 4 && ((unsigned char)s[at] & 0xc0) == 0x80)
		at--;
	if (!utf8__decode(&s[at], n - at, NULL))
		s[at] = '\0';
}

#endif
