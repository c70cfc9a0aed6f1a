// SPDX-License-Identifier: GPL-2.0-only
/* expect.c: parses an expectation. expect_value.c and verdict.c evaluate it. */
#include "judge/analysis/expect_schema.h"

#include "judge/analysis/analysis.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/nearest.h"
#include "lib/text.h"
#include "lib/units.h"

#include <errno.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define EXPECT_TEXT_MAX 1000

/* A copy of the text, cut into its parts. Their positions in it are the columns of messages. */
struct parts {
	char *text;
	char *path, *window, *sign, *value; /* window: what follows `in`; NULL: there is none */
	enum expect_op op;
	int bad_col; /* position of the error, from 1 */
};

static void cleanup_parts(struct parts *p)
{
	free(p->text);
}

/* ---- the three parts of the text ---- */

/* Sets the position of the error; returns -EINVAL. */
static __attribute__((format(printf, 4, 5))) int bad(struct parts *p, const char *at,
						     struct error *err, const char *fmt, ...)
{
	char msg[sizeof(err->msg)];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(msg, sizeof(msg), fmt, ap);
	va_end(ap);
	p->bad_col = (int)(at - p->text) + 1;
	return err__set(err, -EINVAL, "%s", msg);
}

static const struct {
	const char *text;
	enum expect_op op;
} ops[] = {
	/* longer operators first: `<` is also the beginning of `<=` */
	{"<=", EXPECT_LE}, {">=", EXPECT_GE}, {"==", EXPECT_EQ},
	{"!=", EXPECT_NE}, {"<", EXPECT_LT},  {">", EXPECT_GT},
};

static bool is_blank(char c)
{
	return c == ' ' || c == '\t';
}

static char *skip_blanks(const char *s)
{
	while (is_blank(*s))
		s++;
	return (char *)s;
}

/* End the string @s before @end, and before the blanks there. */
static void end_before(char *s, char *end)
{
	while (end > s && is_blank(end[-1]))
		end--;
	*end = '\0';
}

static size_t path_length(const char *s)
{
	size_t n = 0;

	while (s[n] && !is_blank(s[n]) && !strchr("<>=!", s[n])) {
		const char *close = s[n] == '[' ? strchr(s + n, ']') : NULL;

		n = close ? (size_t)(close - s) + 1 : n + 1;
	}
	return n;
}

static int split(struct parts *p, struct error *err)
{
	char *s, *end;
	bool equals;
	size_t k = 0;

	if (strlen(p->text) > EXPECT_TEXT_MAX)
		return bad(p, p->text + EXPECT_TEXT_MAX - 1, err, "longer than %d bytes",
			   EXPECT_TEXT_MAX);
	p->path = skip_blanks(p->text);
	end = p->path + path_length(p->path);
	if (end == p->path)
		return bad(p, p->path, err, "expected `PATH OP VALUE`, such as `writes.lost == 0`");
	s = skip_blanks(end);
	if (!strncmp(s, "in", 2) && is_blank(s[2])) {
		p->window = skip_blanks(s + 2);
		s = p->window + strcspn(p->window, "<>=!");
	}
	p->sign = s;
	while (k < ARRAY_SIZE(ops) && strncmp(s, ops[k].text, strlen(ops[k].text)) != 0)
		k++;
	equals = *s == '=';
	*end = '\0';
	if (p->window)
		end_before(p->window, s);
	if (k == ARRAY_SIZE(ops))
		return bad(p, s, err, "expected one of <= < >= > == !=%s after `%.60s`%s",
			   p->window && *p->window ? "" : ", or `in` and a window,", p->path,
			   equals ? "; did you mean `==`?" : "");
	p->op = ops[k].op;
	p->value = skip_blanks(s + strlen(ops[k].text));
	end_before(p->value, p->value + strlen(p->value));
	return *p->value ? 0 : bad(p, p->value, err, "expected a value after `%s`", ops[k].text);
}

/* ---- the path ---- */

struct step {
	char *name, *index; /* index may be NULL */
};

/* Split @path, a copy of p->path, in place. */
static int cut(struct parts *p, char *path, struct step *steps, size_t *ret_n, struct error *err)
{
	char *s = path;
	size_t n = 0;

	for (;;) {
		struct step *x = &steps[n];
		size_t len = strcspn(s, ".[");
		char end = s[len];

		if (n == EXPECT_STEPS)
			return bad(p, p->path + (s - path), err, "the path has more than %d steps",
				   EXPECT_STEPS);
		if (!len)
			return bad(p, p->path + (s - path), err, "expected a name");
		*x = (struct step){.name = s};
		s[len] = '\0';
		s += len + (end != '\0');
		if (end == '[') {
			char *close = strchr(s, ']');

			if (!close || close == s)
				return bad(p, p->path + (s - path), err, "expected a name and `]`");
			x->index = s;
			*close = '\0';
			s = close + 1;
			end = *s;
			if (end && end != '.')
				return bad(p, p->path + (s - path), err, "expected `.` after `]`");
			s += end == '.';
		}
		n++;
		if (!end)
			break;
	}
	*ret_n = n;
	return 0;
}

static bool same_name(const char *name, const char *schema)
{
	size_t n = (size_t)(expect_schema__unit(schema) - schema);

	if (!strcmp(name, schema))
		return true;
	return *expect_schema__unit(schema) && strlen(name) == n && !strncmp(name, schema, n);
}

/*
 * Do the steps of the user match the path of @s? The user may leave out an array together with its
 * index. @ret: indexes, for each step of the schema. @ret_unit: the user wrote the unit of the
 * name.
 */
static bool matches(const struct expect_schema *s, const struct step *steps, size_t n,
		    char **ret_index, bool *ret_unit)
{
	struct expect_step own[EXPECT_STEPS];
	size_t n_own = expect_schema__steps(s, own), j = 0;

	*ret_unit = false;
	for (size_t i = 0; i < n_own; i++) {
		ret_index[i] = NULL;
		if (j < n && same_name(steps[j].name, own[i].name)) {
			if (steps[j].index && !own[i].mark)
				return false;
			*ret_unit |= *expect_schema__unit(own[i].name) &&
				     !strcmp(steps[j].name, own[i].name);
			ret_index[i] = steps[j++].index;
		} else if (!i || own[i].mark != '[' || i + 1 == n_own) {
			return false;
		}
	}
	return j == n;
}

/* Copy @path without indexes and the unit of the last step, to compare it. */
static void plain(const char *path, char *ret, size_t size)
{
	expect_schema__plain(path, ret, size);
	ret[strlen(ret) - strlen(expect_schema__unit(ret))] = '\0';
}

#define PLAIN_MAX 100

/* Add the first parts of all paths, separated by commas. */
static void tops(struct text *t)
{
	for (size_t i = 0, last = 0; i < n_expect_schemas; i++) {
		size_t len = strcspn(expect_schemas[i].path, ".[{");

		if (!i || len != last ||
		    strncmp(expect_schemas[i].path, expect_schemas[i - 1].path, len) != 0)
			text__add(t, "%s%.*s", t->n ? ", " : "", (int)len, expect_schemas[i].path);
		last = len;
	}
}

static int unknown_path(struct parts *p, struct error *err)
{
	_cleanup_free_ char(*names)[PLAIN_MAX] = xcalloc(n_expect_schemas + 1, PLAIN_MAX);
	_cleanup_free_ const char **words = xcalloc(n_expect_schemas + 1, sizeof(*words));
	char own[PLAIN_MAX], some[400];
	struct text t = text__in(some, sizeof(some));
	const char *near;
	size_t len;

	plain(p->path, own, sizeof(own));
	len = strlen(own);
	for (size_t i = 0; i < n_expect_schemas; i++) {
		plain(expect_schemas[i].path, names[i], PLAIN_MAX);
		words[i] = names[i];
		if (!strncmp(names[i], own, len) && names[i][len] == '.' &&
		    t.n + strlen(names[i]) + 8 < sizeof(some))
			text__add(&t, "%s`%s`", t.n ? ", " : "", names[i]);
	}
	if (t.n)
		return bad(p, p->path, err, "`%.60s` is not one number; expected one of %s",
			   p->path, some);
	near = nearest__word(own, words, n_expect_schemas);
	for (size_t i = 0; i < n_expect_schemas && near; i++)
		if (near == words[i])
			return bad(p, p->path, err, "unknown path `%.60s`; did you mean `%s`?",
				   p->path, expect_schemas[i].path);
	tops(&t);
	return bad(p, p->path, err, "unknown path `%.60s`; expected one of %s", p->path, some);
}

static int read_path(struct parts *p, struct expect *e, bool *ret_unit, struct error *err)
{
	struct step steps[EXPECT_STEPS];
	size_t n = 0;
	int r;

	e->text = xstrdup(p->path);
	r = cut(p, e->text, steps, &n, err);
	if (r)
		return r;
	for (size_t i = 0; i < n_expect_schemas; i++)
		if (matches(&expect_schemas[i], steps, n, e->index, ret_unit)) {
			e->schema = &expect_schemas[i];
			return 0;
		}
	return unknown_path(p, err);
}

/* ---- the value ---- */

/* The decimal number at the start of @s; @ret_rest: the text after it. No 0x10, no infinity. */
static bool number(const char *s, double *ret, const char **ret_rest)
{
	size_t n = strspn(s, "+-");
	char *end;

	if (n > 1 || s[n] < '0' || s[n] > '9' || s[n + (s[n] == '0')] == 'x' ||
	    s[n + (s[n] == '0')] == 'X')
		return false;
	*ret = strtod(s, &end);
	*ret_rest = end;
	return isfinite(*ret);
}

static bool duration(const char *s, bool bare, double per_unit, double *ret)
{
	bool minus = *s == '-';
	const char *rest;
	int64_t ns = 0;

	if (units__duration(s + minus, &ns) == 0) {
		*ret = (minus ? -1 : 1) * (double)ns / per_unit;
		return true;
	}
	/* the path has the unit already */
	return bare && number(s, ret, &rest) && !*skip_blanks(rest);
}

struct suffix {
	const char *text;
	double factor;
};

static bool scaled(const char *s, const struct suffix *suffixes, double *ret)
{
	const char *rest;
	double x;

	if (!number(s, &x, &rest))
		return false;
	rest = skip_blanks(rest);
	for (; suffixes->text; suffixes++)
		if (!strcmp(rest, suffixes->text)) {
			*ret = x * suffixes->factor;
			return true;
		}
	return false;
}

static bool level(const char *s, double *ret)
{
	if ((s[0] != 'L' && s[0] != 'l') || s[1] < '0' || s[1] > '5' || s[2])
		return false;
	*ret = s[1] - '0';
	return true;
}

static bool truth(const char *s, double *ret)
{
	*ret = !strcmp(s, "true");
	return *ret || !strcmp(s, "false");
}

static int read_value(struct parts *p, struct expect *e, bool unit, struct error *err)
{
	static const struct suffix counts[] = {{"", 1}, {NULL}};
	static const struct suffix ratios[] = {{"", 1}, {"%", 0.01}, {NULL}};
	static const struct suffix rates[] = {
		{"", 1}, {"/s", 1}, {"/m", 1.0 / 60}, {"/h", 1.0 / 3600}, {NULL}};
	static const double units[] = {
		[KIND_SECONDS] = NS_PER_S, [KIND_MS] = NS_PER_MS, [KIND_US] = NS_PER_US};
	static const char *const wanted[] = {
		[KIND_COUNT] = "a number, such as 0",
		[KIND_SECONDS] = "a duration, such as 1.5s or 200ms",
		[KIND_MS] = "a duration, such as 200ms",
		[KIND_US] = "a duration, such as 200us",
		[KIND_BYTES] = "a size, such as 64kb",
		[KIND_PER_S] = "a rate, such as 100/s",
		[KIND_RATIO] = "a number or a percentage, such as 1.5 or 20%",
		[KIND_LEVEL] = "a level, L0 to L5",
		[KIND_BOOL] = "true or false",
		[KIND_WORD] = "a word",
	};
	enum expect_kind kind = expect_schema__kind(e->schema);
	uint64_t bytes = 0;
	bool ok = true;

	switch (kind) {
	case KIND_BY_NAME:
	case KIND_COUNT:
		ok = scaled(p->value, counts, &e->number);
		break;
	case KIND_SECONDS:
	case KIND_MS:
	case KIND_US:
		ok = duration(p->value, unit, units[kind], &e->number);
		break;
	case KIND_BYTES:
		ok = units__size(p->value, &bytes) == 0;
		e->number = (double)bytes;
		break;
	case KIND_PER_S:
		ok = scaled(p->value, rates, &e->number);
		break;
	case KIND_RATIO:
		ok = scaled(p->value, ratios, &e->number);
		break;
	case KIND_LEVEL:
		ok = level(p->value, &e->number);
		break;
	case KIND_BOOL:
		ok = truth(p->value, &e->number);
		break;
	case KIND_WORD:
		e->word = xstrdup(p->value);
		break;
	}
	if (!ok)
		return bad(p, p->value, err, "`%.60s` does not fit `%.60s`; expected %s", p->value,
			   p->path, wanted[kind]);
	if ((kind == KIND_BOOL || kind == KIND_WORD) && e->op != EXPECT_EQ && e->op != EXPECT_NE)
		return bad(p, p->sign, err, "`%.60s` has no order; expected == or !=", p->path);
	return 0;
}

/* ---- the window ---- */

static int read_window_name(struct parts *p, struct expect *e, struct error *err)
{
	static const char *const words[] = {"baseline", "fault", "recovery"};
	const char *name, *near, *why;
	char word[20];
	size_t len;

	if (!p->window)
		return 0;
	len = strcspn(p->window, " \t");
	name = skip_blanks(p->window + len);
	snprintf(word, sizeof(word), "%.*s", len < sizeof(word) ? (int)len : 0, p->window);
	for (size_t i = 0; i < ARRAY_SIZE(words) && !e->window; i++)
		if (!strcmp(word, words[i]))
			e->window = WINDOW_BASELINE + i;
	near = nearest__word(word, words, ARRAY_SIZE(words));
	if (!e->window && near)
		return bad(p, p->window, err, "unknown window `%.60s`; did you mean `%s`?",
			   p->window, near);
	if (!e->window)
		return bad(
			p, p->window, err,
			"unknown window `%.60s`; expected baseline, fault, fault NAME or recovery",
			p->window);
	if (*name && e->window != WINDOW_FAULT)
		return bad(p, name, err, "`%.60s` behind `%s`; expected an operator", name, word);
	if (*name) {
		e->window = WINDOW_NAMED;
		e->fault = xstrdup(name);
	}
	why = expect_schema__no_window(e->schema, e->window);
	if (why)
		return bad(p, p->window, err, "`%.60s` has no value `in %.60s`: %s", p->path,
			   p->window, why);
	return 0;
}

/* ---- the names ---- */

static int check_names(struct parts *p, const struct expect *e, const struct expect_names *x,
		       struct error *err)
{
	const char *why = expect__missing(e, x), *at = e->text;
	int r;

	/* if the path has a name, the message about the name is better */
	if (why && (!e->index[0] || expect__is_about(e, "wire")))
		return bad(p, p->path, err, "`%.60s` can never be decided: %s", p->path, why);
	why = x->guard ? NULL : expect__constant(e);
	if (why)
		return bad(p, p->path, err, "`%.60s` tests nothing: %s", p->path, why);
	r = expect__check_names(e, x, &at, err);
	if (!r)
		return 0;
	if (at == e->fault)
		at = p->window + strlen(p->window) - strlen(e->fault);
	else
		at = at == e->word ? p->value : p->path + (at - e->text);
	p->bad_col = (int)(at - p->text) + 1;
	return r;
}

/* ---- all of it ---- */

/*
 * @names: if it is not NULL, every name in the text must be there. @ret_col: the place of an error.
 */
static int read_all(const char *text, const struct expect_names *names, struct expect **ret,
		    int *ret_col, struct error *err)
{
	_cleanup_(cleanup_expect) struct expect *e = xcalloc(1, sizeof(*e));
	_cleanup_(cleanup_parts) struct parts p = {.text = xstrdup(text)};
	bool unit = false;
	int r = split(&p, err);

	e->op = p.op;
	r = r ? r : read_path(&p, e, &unit, err);
	r = r ? r : read_window_name(&p, e, err);
	r = r ? r : read_value(&p, e, unit, err);
	if (!r && names)
		r = check_names(&p, e, names, err);
	if (r)
		*ret_col = p.bad_col;
	else
		*ret = TAKE_PTR(e);
	return r;
}

int expect__parse(const char *text, struct expect **ret, struct error *err)
{
	int col = 0, r = read_all(text, NULL, ret, &col, err);

	return r == -EINVAL ? err__prefix(err, "column %d", col) : r;
}

void expect__free(struct expect *e)
{
	if (!e)
		return;
	free(e->text);
	free(e->fault);
	free(e->word);
	free(e);
}

int expect__check(const char *text, const struct expect_names *names, int *ret_col,
		  struct error *err)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;

	return read_all(text, names, &e, ret_col, err);
}

bool expect__only_final(const char *text)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};

	return !expect__parse(text, &e, &err) && e->schema->final;
}
