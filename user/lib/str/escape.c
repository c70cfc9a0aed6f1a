// SPDX-License-Identifier: GPL-2.0-only
#include "lib/str/escape.h"

#include "lib/cleanup.h"
#include "lib/str/utf8.h"
#include "lib/text.h"

#include <ctype.h>
#include <string.h>

/* All sequences that chaos writes itself. They only change colours. */
static const char *const colours[] = {
	"\033[0m",  "\033[1m",	"\033[2m",    "\033[7m",    "\033[31m",	  "\033[32m",
	"\033[33m", "\033[36m", "\033[1;31m", "\033[1;32m", "\033[1;33m",
};

enum escape_action { WAIT, PASS, ESCAPE };

static enum escape_action classify_colour(const struct escape *e)
{
	enum escape_action best = ESCAPE;

	for (size_t i = 0; i < ARRAY_SIZE(colours) && e->colours; i++)
		if (!strncmp(colours[i], e->pending, e->n))
			best = colours[i][e->n] ? WAIT : PASS;
	return best;
}

/* This includes bidirectional controls, which can make one string look like another. */
static bool is_control(uint32_t c)
{
	return (c < 0x20 && c != '\n' && c != '\t') || (c >= 0x7f && c < 0xa0) ||
	       (c >= 0x202a && c <= 0x202e) || (c >= 0x2066 && c <= 0x2069);
}

/*
 * CI services take commands from the output. GitHub: "::" at the start of a line, also after blanks
 * of any script, and "##[" anywhere. Azure: "##vso[". TeamCity: "##teamcity[".
 */
static bool is_command(struct escape *e, uint32_t c)
{
	bool letter = c < 0x80 && isalpha((int)c);
	bool found = (letter && !e->mid_line && e->colons > 1) || (c == '[' && e->hashes);

	e->hashes = (c == '#' && e->last == '#') || (e->hashes && letter);
	e->last = c < 0x80 ? (char)c : 'x';
	if (c == '\n') {
		e->mid_line = false;
		e->colons = 0;
	} else if (c == ':') {
		e->colons += !e->mid_line;
	} else if (c != ' ' && c != '\t' && c < 0x80) {
		e->mid_line = true;
	}
	return found;
}

static size_t utf8_length(char lead)
{
	unsigned char c = (unsigned char)lead;

	return c < 0xc0 ? 1 : c < 0xe0 ? 2 : c < 0xf0 ? 3 : 4;
}

/* Classify the pending bytes once they form a complete character, whose code point is @ret_c. */
static enum escape_action classify(struct escape *e, uint32_t *ret_c)
{
	*ret_c = 0xfffd;
	if (e->pending[0] == '\033') {
		*ret_c = '\033';
		return classify_colour(e);
	}
	for (size_t i = 1; i < e->n; i++)
		if ((e->pending[i] & 0xc0) != 0x80)
			return ESCAPE;
	if (e->n < utf8_length(e->pending[0]))
		return WAIT;
	if (!utf8__decode(e->pending, e->n, ret_c))
		return ESCAPE;
	return is_control(*ret_c) || is_command(e, *ret_c) ? ESCAPE : PASS;
}

void escape__add(struct escape *e, const char *s, size_t n, struct text *out)
{
	for (size_t i = 0; i < n; i++) {
		char rest[sizeof(e->pending)];
		enum escape_action action;
		size_t n_rest;
		uint32_t c;

		e->pending[e->n++] = s[i];
		action = classify(e, &c);
		if (action == WAIT)
			continue;
		if (action == PASS)
			text__put(out, e->pending, e->n);
		else
			text__add(out, "\\u%04x", c);
		/* If only the first byte was invalid, the others are classified again. */
		n_rest = action == ESCAPE && (c == 0xfffd || c == '\033') ? e->n - 1 : 0;
		memcpy(rest, e->pending + 1, n_rest);
		e->n = 0;
		escape__add(e, rest, n_rest, out);
	}
}

void escape__string(const char *s, struct text *out)
{
	struct escape e = {.mid_line = true};

	escape__add(&e, s, strlen(s), out);
	if (e.n)
		text__add(out, "\\ufffd");
	text__put(out, "", 0);
}

/* The length of the character at @s if XML 1.0 allows it, else 0. */
static size_t xml_char_len(const char *s)
{
	uint32_t c = 0;
	size_t n = utf8__decode(s, 4, &c);

	return (c < 0x20 && c != '\t' && c != '\n' && c != '\r') || c == 0xfffe || c == 0xffff ? 0
											       : n;
}

void escape__xml(struct text *t, const char *s)
{
	static const char *const entities[] = {
		['<'] = "&lt;",
		['>'] = "&gt;",
		['&'] = "&amp;",
		['"'] = "&quot;",
		/* In an attribute, these would be normalized to spaces. */
		['\t'] = "&#9;",
		['\n'] = "&#10;",
		['\r'] = "&#13;",
	};

	for (size_t n; *s; s += n ?: 1) {
		unsigned char c = (unsigned char)*s;

		n = xml_char_len(s);
		if (c < ARRAY_SIZE(entities) && entities[c])
			text__add(t, "%s", entities[c]);
		else
			text__put(t, s, n);
	}
}
