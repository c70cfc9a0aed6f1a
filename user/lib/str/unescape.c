// SPDX-License-Identifier: GPL-2.0-only
#include "lib/str/unescape.h"

#include "lib/cleanup.h"
#include "lib/str/utf8.h"

#include <ctype.h>
#include <string.h>

/* A quote has this many in JSON that is nested three times. */
enum { BACKSLASHES_MAX = 7 };

struct escaped_text {
	const char *at, *end;
};

static bool consume(struct escaped_text *t, const char *word)
{
	const size_t n = strlen(word);

	if ((size_t)(t->end - t->at) < n || memcmp(t->at, word, n) != 0)
		return false;
	t->at += n;
	return true;
}

static size_t consume_backslashes(struct escaped_text *t)
{
	size_t n = 0;

	while (n < BACKSLASHES_MAX && consume(t, "\\"))
		n++;
	return n;
}

/*
 * Consumes @prefix and the number @value, which has @min_digits to @max_digits digits, or else
 * nothing.
 */
static bool consume_number(struct escaped_text *t, const char *prefix, uint32_t value,
			   uint32_t base, size_t min_digits, size_t max_digits)
{
	struct escaped_text x = *t;
	uint32_t found = 0;
	size_t n = 0;

	if (!consume(&x, prefix))
		return false;
	for (; n < max_digits && x.at < x.end; n++, x.at++) {
		const int c = tolower((unsigned char)*x.at);

		if (base == 10 ? !isdigit(c) : !isxdigit(c))
			break;
		found = found * base + (uint32_t)(isdigit(c) ? c - '0' : c - 'a' + 10);
	}
	if (n < min_digits || found != value)
		return false;
	*t = x;
	return true;
}

static bool consume_entity(struct escaped_text *t, uint32_t c)
{
	static const char *const named[] = {"&&amp;", "<&lt;", ">&gt;", "\"&quot;", "'&apos;"};

	for (size_t i = 0; i < ARRAY_SIZE(named); i++)
		if (c == (uint32_t)named[i][0] && consume(t, named[i] + 1))
			return true;
	return (consume_number(t, "&#x", c, 16, 1, 6) || consume_number(t, "&#", c, 10, 1, 7)) &&
	       consume(t, ";");
}

/* JSON writes a code point above U+FFFF as a surrogate pair. */
static bool consume_utf16(struct escaped_text *t, uint32_t c)
{
	if (c <= 0xffff)
		return consume_number(t, "u", c, 16, 4, 4);
	return consume_number(t, "u", 0xd800 + ((c - 0x10000) >> 10), 16, 4, 4) &&
	       consume_backslashes(t) && consume_number(t, "u", 0xdc00 + (c & 0x3ff), 16, 4, 4);
}

/*
 * Consumes an escape sequence for the start of @wanted. Returns for how many bytes it stands, or 0.
 */
static size_t consume_escape(struct escaped_text *t, const char *wanted)
{
	const uint32_t byte = (unsigned char)*wanted;
	uint32_t c = byte;
	const size_t n = utf8__decode(wanted, 4, &c) ?: 1;

	if (*t->at == '%')
		return (byte != '%' && consume_number(t, "%25", byte, 16, 2, 2)) ||
		       consume_number(t, "%", byte, 16, 2, 2);
	if (*t->at == '&')
		return consume_entity(t, c) ? n : 0;
	if (!consume_backslashes(t))
		return byte == ' ' && consume(t, "+");
	if (consume_number(t, "x", byte, 16, 2, 2) || (byte == '\t' && consume(t, "t")))
		return 1;
	/* Python writes the code points up to U+00FF like bytes. */
	return consume_number(t, "x", c, 16, 2, 2) || consume_utf16(t, c) ? n : 0;
}

/*
 * Consumes as much of @wanted as there is, and returns the rest. It never backtracks, so that
 * hostile text costs little. The backslashes that escape a backslash go with the next character.
 */
static const char *consume_all(struct escaped_text *t, const char *wanted)
{
	bool after_backslash = false;

	while (*wanted && t->at < t->end) {
		struct escaped_text x = *t;
		size_t n = consume_escape(&x, wanted);

		if (!n) {
			x = *t;
			if (*wanted != '\\' && (after_backslash || ispunct((unsigned char)*wanted)))
				consume_backslashes(&x);
			if (x.at == x.end || *x.at++ != *wanted)
				break;
			n = 1;
		}
		after_backslash = *wanted == '\\';
		wanted += n;
		*t = x;
	}
	return wanted;
}

size_t unescape__next(const char *s, size_t n, char *ret)
{
	/* Encoders leave letters and digits as they are. */
	static const char escaped[] = " !\"#$%&'()*+,-./:;<=>?@[]^_`{|}~\\";

	*ret = *s == ' ' ? '+' : *s;
	for (const char *c = escaped; *c && (*s == '%' || *s == '&' || *s == '\\'); c++) {
		struct escaped_text t = {s, s + n};

		if (*consume_all(&t, (const char[4]){*c}) || t.at == s + 1)
			continue;
		*ret = *c == ' ' ? '+' : *c;
		return (size_t)(t.at - s);
	}
	return 1;
}

size_t unescape__match(const char *s, size_t n, const char *wanted)
{
	struct escaped_text t = {s, s + n};

	/* @wanted may itself contain what looks like an escape sequence. */
	if (!*consume_all(&t, wanted))
		return (size_t)(t.at - s);
	t.at = s;
	return consume(&t, wanted) ? strlen(wanted) : 0;
}

bool unescape__is_prefix(const char *s, size_t n, const char *wanted)
{
	struct escaped_text t = {s, s + n};
	const char *rest = consume_all(&t, wanted);

	if (rest == wanted || !*rest)
		return false;
	if (t.at == t.end)
		return true;
	/* It may end within an escape sequence. */
	if (t.end - t.at >= UNESCAPE_GROWTH ||
	    !(consume(&t, "%") || consume(&t, "&") || consume(&t, "\\")))
		return false;
	while (t.at < t.end && (isalnum((unsigned char)*t.at) || *t.at == '#' || *t.at == '\\'))
		t.at++;
	return t.at == t.end;
}
