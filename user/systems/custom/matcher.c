// SPDX-License-Identifier: GPL-2.0-only
#include "systems/custom/matcher.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <math.h>
#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void matcher__reset(struct matcher *matcher)
{
	for (size_t i = 0; i < CUSTOM_PATTERNS; i++)
		pattern__free(matcher->v[i]);
	*matcher = (struct matcher){0};
}

int matcher__init(struct matcher *matcher, char *const patterns[CUSTOM_PATTERNS], struct error *err)
{
	*matcher = (struct matcher){0};
	for (size_t i = 0; i < CUSTOM_PATTERNS; i++) {
		int r = patterns[i] ? pattern__compile(patterns[i], &matcher->v[i], err) : 0;

		if (r) {
			matcher__reset(matcher);
			err__prefix(err, "pattern `%s`", patterns[i]);
			return r;
		}
		matcher->names_status[i] = patterns[i] && strstr(patterns[i], "HTTP");
	}
	return 0;
}

/* Parses a value, which a column of type NUMERIC or a JSON encoder may give as 100.00. */
static bool parse_integer(const char *text, size_t len, int64_t *ret)
{
	size_t n = len;

	while (n && text[n - 1] == '0')
		n--;
	return value__parse(text, n && text[n - 1] == '.' ? n - 1 : len, ret);
}

static bool parse_token(const char *text, size_t len, int64_t *ret)
{
	*ret = 0;
	for (size_t i = 0; i < len; i++)
		if (text[i] < '0' || text[i] > '9' || ckd_mul(ret, *ret, 10) ||
		    ckd_add(ret, *ret, text[i] - '0'))
			return false;
	return true;
}

/* One balance that cannot be read makes the sum meaningless, even if the others can. */
static void add_value(const char *text, size_t len, struct match_result *match)
{
	_cleanup_free_ char *number = xstrndup(text, len);
	long double balance, whole;
	uint64_t cents;
	char *end;

	/* A balance in floating point may have an exponent, such as 1.0E+09. */
	balance = strtold(number, &end);
	if ((size_t)(end - number) != len || strspn(number, "+-.0123456789eE") != len ||
	    fabsl(balance + (long double)match->value) > VALUE_MAX) {
		match->bad_value = true;
		return;
	}
	/* Replicas that apply transfers in another order have other rounding errors. */
	cents = (uint64_t)llroundl(balance * 100);
	match->checksum += (uint32_t)(cents * cents * (cents + 1));
	match->n_values++;
	match->fraction += (double)modfl(balance, &whole);
	match->value += (int64_t)whole + llround(match->fraction);
	match->fraction -= round(match->fraction);
	match->has_value = true;
}

static void parse_value(const char *line, const struct pattern_span m[2],
			struct match_result *match)
{
	int64_t v;

	if (m[1].to == m[1].from)
		return;
	if (match->sums)
		return add_value(line + m[1].from, m[1].to - m[1].from, match);
	if (!parse_integer(line + m[1].from, m[1].to - m[1].from, &v) &&
	    !(match->is_token && parse_token(line + m[1].from, m[1].to - m[1].from, &v))) {
		match->bad_value = match->bad_value || !match->has_value;
		if (match->all)
			match->all->invalid++;
		return;
	}
	if (!match->has_value || (match->wanted && v == *match->wanted))
		match->value = v;
	match->has_value = true;
	match->n_values++;
	if (match->all && !match->error)
		match->error = values__add(match->all, v);
}

static bool find(const struct pattern *p, const char *line, size_t len, size_t at,
		 struct pattern_span m[2], struct match_result *match)
{
	const int r = match->error ? 0 : pattern__find(p, line, len, at, m);

	if (r < 0)
		match->error = r;
	return r > 0;
}

static void extract_values(const struct matcher *matcher, const char *line, size_t len,
			   struct match_result *match)
{
	const bool only_first = !match->all && !match->sums && !match->wanted;
	struct pattern_span m[2];
	size_t at = 0;

	if (!matcher->v[CUSTOM_VALUE] || (only_first && match->has_value))
		return;
	while (at <= len && find(matcher->v[CUSTOM_VALUE], line, len, at, m, match)) {
		parse_value(line, m, match);
		if (only_first || match->error)
			return;
		/* Advance by one byte after an empty match, or the loop would not end. */
		at = m[0].to + (m[0].to == m[0].from);
	}
}

static void save_line(const char *line, size_t len, struct match_result *match)
{
	size_t n = len < sizeof(match->line) - 1 ? len : sizeof(match->line) - 1;

	memcpy(match->line, line, n);
	match->line[n] = '\0';
	for (size_t i = 0; i < n; i++)
		if ((unsigned char)match->line[i] < ' ')
			match->line[i] = ' ';
}

static bool decide(const struct matcher *matcher, enum custom_pattern p, const char *line,
		   size_t len, struct match_result *match)
{
	struct pattern_span m[2];

	if (!find(matcher->v[p], line, len, 0, m, match))
		return false;
	match->decided = true;
	match->by = p;
	save_line(line, len, match);
	if (p == CUSTOM_OK && !matcher->v[CUSTOM_VALUE])
		parse_value(line, m, match);
	return true;
}

static size_t without_cr(const char *line, size_t len)
{
	return len && line[len - 1] == '\r' ? len - 1 : len;
}

void matcher__match_line(const struct matcher *matcher, const char *line, size_t len,
			 struct match_result *match)
{
	len = without_cr(line, len);
	if (len)
		save_line(line, len, match);
	for (int p = CUSTOM_NOT_LEADER; p <= CUSTOM_OK; p++)
		if (decide(matcher, (enum custom_pattern)p, line, len, match))
			break;
	extract_values(matcher, line, len, match);
}

/* Return the end of the line that starts at @at, in a buffer that ends at @end. */
static const char *line_end(const char *at, const char *end)
{
	const char *nl = memchr(at, '\n', (size_t)(end - at));

	return nl ? nl : end;
}

/* Returns whether @text has @word, other than in the name of an empty field of JSON. */
static bool mentions(const char *text, const char *word)
{
	static const char *const empty[] = {"null", "false", "0", "\"\"", "[]", "{}"};

	for (const char *at = text; (at = strcasestr(at, word));) {
		size_t i = 0;

		at += strcspn(at, "\": ");
		if (strncmp(at, "\":", 2) != 0)
			return true;
		at += 2 + strspn(at + 2, " ");
		while (i < ARRAY_SIZE(empty) && strncmp(at, empty[i], strlen(empty[i])) != 0)
			i++;
		if (i == ARRAY_SIZE(empty))
			return true;
	}
	return false;
}

static bool mentions_error(const char *line, size_t len)
{
	_cleanup_free_ char *text = xstrndup(line, len);

	return mentions(text, "error") || mentions(text, "exception") ||
	       mentions(text, "gateway") || mentions(text, "unavailable");
}

static void extract_all(const struct matcher *matcher, const char *text, size_t len,
			struct match_result *match)
{
	for (const char *at = text, *eol; at < text + len; at = eol + 1) {
		size_t n;

		eol = line_end(at, text + len);
		n = without_cr(at, (size_t)(eol - at));
		if (n)
			save_line(at, n, match);
		extract_values(matcher, at, n, match);
		if (matcher->v[CUSTOM_VALUE] && !match->has_value && !match->mentions_error)
			match->mentions_error = mentions_error(at, n);
	}
}

static bool decide_by_any_line(const struct matcher *matcher, enum custom_pattern p,
			       const char *text, size_t len, struct match_result *match)
{
	bool has_text = false;

	for (const char *at = text, *eol; at < text + len; at = eol + 1) {
		size_t n;

		eol = line_end(at, text + len);
		n = without_cr(at, (size_t)(eol - at));
		has_text |= n;
		if ((n || p != CUSTOM_OK) && decide(matcher, p, at, n, match))
			return true;
	}
	/* `ok: '^$'` asks for no output. An empty line next to others is no success. */
	return !has_text && decide(matcher, p, "", 0, match);
}

void matcher__match_all(const struct matcher *matcher, const char *text, size_t len,
			struct match_result *match)
{
	extract_all(matcher, text, len, match);
	for (enum custom_pattern p = CUSTOM_NOT_LEADER; p <= CUSTOM_OK; p++)
		if (decide_by_any_line(matcher, p, text, len, match))
			return;
}

bool http_status__is_rejection(int status)
{
	return status == 401 || status == 403 || status == 407 || status == 408 || status == 429 ||
	       (status >= 502 && status <= 504);
}

/* A server that has failed, or has rejected the request, says nothing about the data. */
static bool is_about_data(int status)
{
	return status < 500 && !http_status__is_rejection(status);
}

/* Returns whether the body of an error response can decide the outcome @p. */
static bool error_body_decides(enum custom_pattern p, int status, size_t len)
{
	if (p != CUSTOM_NONE)
		return p != CUSTOM_OK;
	return status == 404 || status == 410 || (len && is_about_data(status));
}

void matcher__match_http(const struct matcher *matcher, int status, bool success, const char *body,
			 size_t len, struct match_result *match)
{
	char line[32];
	const size_t n = (size_t)snprintf(line, sizeof(line), "HTTP %d", status);

	if (matcher->names_status[CUSTOM_VALUE])
		extract_values(matcher, line, n, match);
	extract_all(matcher, body, len, match);
	for (enum custom_pattern p = CUSTOM_NOT_LEADER; p <= CUSTOM_OK; p++) {
		const bool by_error =
			p < CUSTOM_NONE || (p == CUSTOM_NONE && is_about_data(status));

		if ((matcher->names_status[p] || (!success && by_error)) &&
		    decide(matcher, p, line, n, match))
			return;
		if ((success || error_body_decides(p, status, len)) &&
		    decide_by_any_line(matcher, p, body, len, match))
			return;
	}
}
