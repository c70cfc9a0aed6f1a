// SPDX-License-Identifier: GPL-2.0-only
#include "lib/text.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"

#include <inttypes.h>
#include <string.h>

/* Reserve space for @n more bytes and the terminator. Returns how many of them fit. */
static size_t reserve(struct text *t, size_t n)
{
	size_t want = t->n + n + 1;
	if (want <= t->size)
		return n;
	if (t->fixed)
		return t->size - t->n - 1;
	want = want < 64 ? 64 : want + want / 2;
	t->v = xreallocarray(t->v, want, 1);
	t->size = want;
	return n;
}

void text__put(struct text *t, const char *s, size_t n)
{
	n = reserve(t, n);
	memcpy(t->v + t->n, s, n);
	t->n += n;
	t->v[t->n] = '\0';
}

void text__add_va(struct text *t, const char *fmt, va_list ap)
{
	va_list again;
	size_t fits;
	int n;

	va_copy(again, ap);
	n = vsnprintf(NULL, 0, fmt, ap);
	fits = n > 0 ? reserve(t, (size_t)n) : 0;
	if (fits)
		vsnprintf(t->v + t->n, fits + 1, fmt, again);
	va_end(again);
	t->n += fits;
}

void text__add(struct text *t, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	text__add_va(t, fmt, ap);
	va_end(ap);
}

void text__count(struct text *t, int64_t n)
{
	char digits[24];
	int len = snprintf(digits, sizeof(digits), "%" PRIu64, n < 0 ? -(uint64_t)n : (uint64_t)n);

	if (n < 0)
		text__put(t, "-", 1);
	for (int i = 0; i < len; i++) {
		if (i && (len - i) % 3 == 0)
			text__put(t, ",", 1);
		text__put(t, digits + i, 1);
	}
}

void text__seconds(struct text *t, int64_t ns)
{
	double s = (double)ns / NS_PER_S;

	if (ns < 100 * NS_PER_MS && ns > -100 * NS_PER_MS && ns)
		text__add(t, "%.3g ms", s * 1000);
	else
		text__add(t, s < 1 && s > -1 && ns ? "%.2f s" : "%.1f s", s);
}

void text__plural(struct text *t, int64_t n, const char *one, const char *many)
{
	text__count(t, n);
	text__add(t, " %s", n == 1 ? one : many);
}

char *text__take(struct text *t)
{
	text__put(t, "", 0);
	return TAKE_PTR(t->v);
}
