// SPDX-License-Identifier: GPL-2.0-only
#include "judge/check/edn.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <ctype.h>
#include <errno.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DEPTH_MAX 100

size_t edn__line(const char *from, size_t line, const char *at)
{
	while (from < at)
		line += *from++ == '\n';
	return line;
}

int edn__error(const struct edn *r, const char *at, const char *fmt, ...)
{
	const char *start = memrchr(r->text, '\n', (size_t)(at - r->text));
	char what[512];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(what, sizeof(what), fmt, ap);
	va_end(ap);
	return err__set(r->err, -EINVAL, "%s:%zu:%zu: %s", r->name, edn__line(r->text, 1, at),
			(size_t)(at - (start ? start + 1 : r->text)) + 1, what);
}

static bool is_blank(char c)
{
	return c == ',' || c == ' ' || (c >= '\t' && c <= '\r');
}

bool edn__more(struct edn *r)
{
	for (; r->at < r->end; r->at++) {
		if (*r->at == ';')
			while (r->at < r->end && *r->at != '\n')
				r->at++;
		else if (!is_blank(*r->at))
			return true;
	}
	r->at = r->end;
	return false;
}

static int put(json_t *v, json_t **ret)
{
	*ret = v;
	return 0;
}

static int put_string(struct edn *r, const char *at, size_t n, json_t **ret)
{
	*ret = json_stringn(at, n);
	return *ret ? 0 : edn__error(r, at, "the string is not valid UTF-8");
}

static int read_string(struct edn *r, json_t **ret)
{
	const char *start = r->at++;

	for (; r->at < r->end && *r->at != '"'; r->at++)
		if (*r->at == '\\' && r->at + 1 < r->end)
			r->at++;
	if (r->at == r->end)
		return edn__error(r, start, "a string without a closing quote");
	r->at++;
	return put_string(r, start + 1, (size_t)(r->at - start) - 2, ret);
}

/* Parses a number, a keyword, a symbol or a character. */
static int read_token(struct edn *r, json_t **ret)
{
	const char *start = r->at, *token = start;
	char number[64];
	size_t n;
	char *end;

	r->at += *start == '\\' && r->at + 1 < r->end;
	do
		r->at++;
	while (r->at < r->end && !is_blank(*r->at) && !strchr("()[]{}\";", *r->at));
	n = (size_t)(r->at - start);
	if (*start == ':')
		return put_string(r, token + 1, n - 1, ret);
	snprintf(number, sizeof(number), "%.*s", (int)(n < sizeof(number) ? n : 0), token);
	if (!strcmp(number, "nil") || !strcmp(number, "null"))
		return put(json_null(), ret);
	if (!strcmp(number, "true") || !strcmp(number, "false"))
		return put(json_boolean(*number == 't'), ret);
	if (strchr("+-0123456789", *number) && *number) {
		json_int_t i;
		double x;

		errno = 0;
		i = strtoll(number, &end, 10);
		if (end > number && (!*end || (strchr("NM", *end) && !end[1])) && !errno)
			return put(json_integer(i), ret);
		x = strtod(number, &end);
		if (end > number && (!*end || !strcmp(end, "M")) && isfinite(x))
			return put(json_real(x), ret);
	}
	return put_string(r, token, n, ret);
}

static int read_value(struct edn *r, int depth, json_t **ret);

static int read_list(struct edn *r, char close, int depth, json_t **ret)
{
	const char *start = r->at++;
	json_auto_t *list = json_array();

	while (edn__more(r) && *r->at != close) {
		json_t *v = NULL;
		int e = read_value(r, depth, &v);

		if (e)
			return e;
		json_array_append_new(list, v);
	}
	if (r->at == r->end)
		return edn__error(r, start, "`%c` without its `%c`", *start, close);
	r->at++;
	return put(TAKE_PTR(list), ret);
}

static int read_map(struct edn *r, int depth, json_t **ret)
{
	json_auto_t *list = NULL, *map = json_object();
	const char *start = r->at++;

	while (edn__more(r) && *r->at != '}') {
		json_auto_t *key = NULL, *value = NULL;
		_cleanup_free_ char *text = NULL;
		const char *at = r->at;
		int e = read_value(r, depth, &key);

		if (e)
			return e;
		if (*at == '"' && edn__more(r) && *r->at == ':') /* JSON */
			r->at++;
		if (!edn__more(r) || *r->at == '}')
			return edn__error(r, at, "a key without a value");
		e = read_value(r, depth, &value);
		if (e)
			return e;
		text = json_is_string(key) ? xstrdup(json_string_value(key))
					   : json_dumps(key, JSON_ENCODE_ANY | JSON_COMPACT);
		json_object_set_nocheck(map, text, value);
	}
	if (r->at == r->end)
		return edn__error(r, start, "`{` without its `}`");
	r->at++;
	return put(TAKE_PTR(map), ret);
}

/* Parses #{set}, or #tag and the value that follows it. */
static int read_tagged(struct edn *r, int depth, json_t **ret)
{
	const char *start = r->at++;
	json_auto_t *tag = NULL;
	int e;

	if (r->at < r->end && *r->at == '{')
		return read_list(r, '}', depth, ret);
	/* ##NaN and ##Inf are values, and so is the text of a regular expression. */
	if (r->at < r->end && (*r->at == '#' || *r->at == '"'))
		return *r->at == '#' ? read_token(r, ret) : read_string(r, ret);
	/* The namespace of a map, #:ns{...}, is skipped like a tag. */
	if (r->at == r->end || (!isalpha((unsigned char)*r->at) && *r->at != ':'))
		return edn__error(r, start, "expected #{ or the name of a tag");
	e = read_token(r, &tag);
	if (e)
		return e;
	if (!edn__more(r))
		return edn__error(r, start, "a tag without a value");
	return read_value(r, depth, ret);
}

static int read_value(struct edn *r, int depth, json_t **ret)
{
	if (depth >= DEPTH_MAX)
		return edn__error(r, r->at, "more than %d levels", DEPTH_MAX);
	switch (*r->at) {
	case '{':
		return read_map(r, depth + 1, ret);
	case '[':
		return read_list(r, ']', depth + 1, ret);
	case '(':
		return read_list(r, ')', depth + 1, ret);
	case '#':
		return read_tagged(r, depth + 1, ret);
	case '"':
		return read_string(r, ret);
	case ']':
	case ')':
	case '}':
		return edn__error(r, r->at, "unmatched `%c`", *r->at);
	default:
		return read_token(r, ret);
	}
}

int edn__read(struct edn *r, json_t **ret)
{
	return read_value(r, 0, ret);
}
