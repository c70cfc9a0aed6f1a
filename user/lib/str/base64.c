// SPDX-License-Identifier: GPL-2.0-only
#include "lib/str/base64.h"

#include <errno.h>
#include <stdint.h>
#include <string.h>

static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

char *base64__encode(char *dst, const void *src, size_t n)
{
	const uint8_t *s = src;
	char *d = dst;

	for (; n > 0; s += 3, d += 4) {
		size_t chunk = n < 3 ? n : 3;
		uint32_t v = (uint32_t)s[0] << 16;

		if (chunk > 1)
			v |= (uint32_t)s[1] << 8;
		if (chunk > 2)
			v |= s[2];
		d[0] = digits[v >> 18];
		d[1] = digits[v >> 12 & 63];
		d[2] = chunk > 1 ? digits[v >> 6 & 63] : '=';
		d[3] = chunk > 2 ? digits[v & 63] : '=';
		n -= chunk;
	}
	*d = '\0';
	return dst;
}

static int digit(char c)
{
	const char *at = c ? strchr(digits, c) : NULL;

	return at ? (int)(at - digits) : -1;
}

ssize_t base64__decode(void *dst, size_t size, const char *src, size_t len)
{
	size_t pad = 0, n = 0;
	uint8_t *d = dst;

	if (len % 4)
		return -EINVAL;
	while (pad < 2 && pad < len && src[len - 1 - pad] == '=')
		pad++;
	for (size_t i = 0; i < len; i += 4) {
		size_t bytes = i + 4 == len ? 3 - pad : 3;
		uint32_t v = 0;

		for (size_t k = 0; k < 4; k++) {
			int x = k <= bytes ? digit(src[i + k]) : 0;

			if (x < 0)
				return -EINVAL;
			v = v << 6 | (uint32_t)x;
		}
		if (n + bytes > size)
			return -EINVAL;
		for (size_t k = 0; k < bytes; k++)
			d[n++] = (uint8_t)(v >> (16 - 8 * k));
	}
	return (ssize_t)n;
}
