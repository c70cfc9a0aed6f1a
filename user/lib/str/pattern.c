// SPDX-License-Identifier: GPL-2.0-only
#include "lib/str/pattern.h"

#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/str/utf8.h"

#include <ctype.h>
#include <stdint.h>
#include <string.h>
#include <time.h>
#include <tre/tre.h>

#define TIMEOUT_NS (100 * NS_PER_MS)
#define TIMEOUT_NS_PER_BYTE 1000

struct pattern {
	regex_t re;
	bool binary; /* it has a \x escape, so each byte is a character */
};

/*
 * Decodes the character at @s, and returns its length in bytes. A byte that is not UTF-8 stands for
 * itself, as in Latin-1, so that it does not keep the rest of a text from matching.
 */
static size_t decode(const struct pattern *p, const char *s, size_t left, wchar_t *ret)
{
	uint32_t c = 0;
	const size_t n = p->binary ? 0 : utf8__decode(s, left, &c);

	*ret = n ? (wchar_t)c : (unsigned char)*s;
	return n ?: 1;
}

/* An upper bound for the length of @s with its repetitions expanded. */
static size_t expanded_size(const char *s)
{
	size_t size = strlen(s);

	for (; *s && size <= PATTERN_SIZE; s++) {
		size_t max = 1;

		if (*s != '{')
			continue;
		/* Find the largest number in {n}, {n,}, {n,m} or {,m}. */
		for (const char *p = s + 1; isdigit((unsigned char)*p) || *p == ','; p++) {
			size_t n = strtoul(p, NULL, 10);

			max = n > max ? n : max;
		}
		size = max > PATTERN_SIZE ? SIZE_MAX : size * max;
	}
	return size;
}

/*
 * Detect what the TRE library cannot compile. Returns a message that follows the pattern, or NULL.
 * TRE supports approximate matching, as in a{~1}, and crashes on (a{~1}){2}. It loops forever on
 * a\\) if no group is open.
 */
static const char *find_unsupported(const char *s)
{
	for (; *s; s++) {
		if (*s == '\\' && s[1]) {
			s++;
			if (*s == '\\' && s[1] == ')')
				return "has \\\\ before ); expected [\\] in its place";
		} else if (*s == '{') {
			s += strspn(s + 1, "0123456789,");
			if (s[1] && strchr("+-#~< ids", s[1]))
				return "has more than numbers in {}; expected {n} or {n,m}";
		}
	}
	return NULL;
}

/* Moves *@s from the [ of a bracket expression to its ]. Returns false at an escape within it. */
static bool skip_brackets(const char **s)
{
	const char *first = *s + 1 + ((*s)[1] == '^'), *p = first + (*first == ']');

	for (; *p && *p != ']'; p++) {
		if (*p == '[' && p[1] == ':' && strstr(p, ":]"))
			p = strstr(p, ":]") + 1;
		else if (*p == '\\' && p[1] == '\\')
			p++;
		else if (*p == '\\' &&
			 (isalnum((unsigned char)p[1]) || (p[1] == '-' && p[2] != ']') ||
			  (p[1] == ']' && (p > first || p[2] == ']'))))
			return false;
	}
	*s = *p ? p : p - 1;
	return true;
}

/* Detects escapes of Perl that TRE would silently take for literal characters. Returns as above. */
static const char *find_perl_escape(const char *s)
{
	for (; *s; s++) {
		if (*s == '[' && !skip_brackets(&s))
			return "has an escape within [], where a backslash is literal; expected e.g. [0-9.], [[:alnum:]_-] or [^[:space:]], with ] first and - last";
		if (*s != '\\' || !s[1])
			continue;
		s++;
		if (isalpha((unsigned char)*s) && !strchr("abBdDeEfnQrsStwWx", *s))
			return "has an unknown escape; expected \\d, \\s, \\w, \\b, \\n, \\r, \\t or \\xHH";
	}
	return NULL;
}

static int compile(const char *text, int flags, struct pattern **ret, struct error *err)
{
	_cleanup_free_ struct pattern *p = xcalloc(1, sizeof(*p));
	wchar_t chars[PATTERN_MAX];
	size_t n = strlen(text), n_chars = 0;
	const char *unsupported;
	char why[128];
	int r;

	if (n > PATTERN_MAX || expanded_size(text) > PATTERN_SIZE)
		return err__set(
			err, -EINVAL,
			"is too big; expected at most %d characters, and %d with repetitions expanded",
			PATTERN_MAX, PATTERN_SIZE);
	unsupported = find_unsupported(text) ?: find_perl_escape(text);
	if (unsupported)
		return err__set(err, -EINVAL, "%s", unsupported);
	p->binary = strstr(text, "\\x");
	for (size_t i = 0; i < n;)
		i += decode(p, text + i, n - i, &chars[n_chars++]);
	r = tre_regwncomp(&p->re, chars, n_chars, REG_EXTENDED | flags);
	if (r) {
		tre_regerror(r, &p->re, why, sizeof(why));
		return err__set(err, -EINVAL, "is not a pattern: %s%s", why,
				r == REG_BADBR || r == REG_EBRACE ? "; use \\{ for the character"
								  : "");
	}
	if (tre_have_backrefs(&p->re)) {
		tre_regfree(&p->re);
		return err__set(err, -EINVAL, "has a back-reference, which is not supported");
	}
	*ret = TAKE_PTR(p);
	return 0;
}

int pattern__compile(const char *text, struct pattern **ret, struct error *err)
{
	return compile(text, REG_NEWLINE, ret, err);
}

int pattern__compile_whole(const char *text, struct pattern **ret, struct error *err)
{
	/* Within a pattern, the flag keeps a dot from matching a newline, but does not affect anchors. */
	_cleanup_free_ char *flagged = xasprintf("(?n)%s", text);

	return compile(flagged, 0, ret, err);
}

void pattern__free(struct pattern *p)
{
	if (p)
		tre_regfree(&p->re);
	free(p);
}

size_t pattern__groups(const struct pattern *p)
{
	return p->re.re_nsub;
}

/* ---- the input, character by character ---- */

struct match_input {
	const struct pattern *pattern;
	const char *text;
	size_t at, len, steps;
	int64_t end_ns; /* of the thread's CPU time */
	bool timed_out;
};

static int next(tre_char_t *c, unsigned int *step, void *context)
{
	struct match_input *s = context;

	*step = 1;
	*c = 0;
	if (++s->steps % 256 == 0 && clock__cpu() > s->end_ns)
		s->timed_out = true;
	if (s->timed_out || s->at >= s->len)
		return 1;
	*step = (unsigned int)decode(s->pattern, s->text + s->at, s->len - s->at, c);
	s->at += *step;
	return 0;
}

static void rewind_to(size_t at, void *context)
{
	((struct match_input *)context)->at = at;
}

int pattern__find(const struct pattern *p, const char *text, size_t len, size_t at,
		  struct pattern_span m[2])
{
	struct match_input s = {.pattern = p, .text = text + at, .len = len - at};
	const tre_str_source source = {next, rewind_to, NULL, &s};
	const int flags = at && text[at - 1] != '\n' ? REG_NOTBOL : 0;
	regmatch_t found[2];

	if (!p)
		return 0;
	s.end_ns = clock__cpu() + TIMEOUT_NS + TIMEOUT_NS_PER_BYTE * (int64_t)s.len;
	if (tre_reguexec(&p->re, &source, 2, found, flags) || s.timed_out)
		return s.timed_out ? -ETIME : 0;
	for (int i = 0; i < 2 && m; i++)
		m[i] = found[i].rm_so < 0 ? (struct pattern_span){SIZE_MAX, SIZE_MAX}
					  : (struct pattern_span){at + (size_t)found[i].rm_so,
								  at + (size_t)found[i].rm_eo};
	return 1;
}
