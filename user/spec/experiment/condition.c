// SPDX-License-Identifier: GPL-2.0-only
#include "spec/experiment/condition.h"

#include "lib/cleanup.h"
#include "lib/str/pattern.h"

#include <ctype.h>
#include <string.h>

enum { DEPTH_MAX = 32 };

struct condition_value {
	enum { VALUE_BOOL, VALUE_NUMBER, VALUE_STRING } type;
	double number; /* also for a boolean: 0 or 1 */
	char *text;    /* owned */
};

struct condition_parser {
	const char *at;
	const struct task_result *result;
	unsigned int depth;
	struct error *err;
};

static const char *const type_names[] = {"a condition", "a number", "a string"};

static int expected(struct condition_parser *p, const char *what)
{
	return err__set(p->err, -EINVAL, "expected %s at `%.40s`", what,
			*p->at ? p->at : "the end");
}

static void cleanup_value(struct condition_value *v)
{
	free(v->text);
}

static int read_or(struct condition_parser *p, struct condition_value *ret);

static bool is_in_word(char c)
{
	return isalnum((unsigned char)c) || c == '_';
}

/* Consumes @token if it is next. A keyword must end at a word boundary. */
static bool consume(struct condition_parser *p, const char *token)
{
	size_t n = strlen(token);

	p->at += strspn(p->at, " \t\n");
	if (strncmp(p->at, token, n) != 0 || (is_in_word(*token) && is_in_word(p->at[n])))
		return false;
	p->at += n;
	return true;
}

static int read_string(struct condition_parser *p, struct condition_value *ret)
{
	static const char escapes[] = "abfnrtv\\'\"", meanings[] = "\a\b\f\n\r\t\v\\'\"";
	const char quote = *p->at, *s = p->at + 1;
	char *out = ret->text = xmalloc(strlen(s) + 1);

	for (; *s && *s != quote; s++) {
		const char *escape;

		if (*s != '\\' || !s[1]) {
			*out++ = *s;
			continue;
		}
		escape = strchr(escapes, *++s);
		if (!escape)
			return err__set(
				p->err, -EINVAL,
				"unknown escape at `%.40s`; expected e.g. \\n, \\t, or \\\\ for a backslash",
				s - 1);
		*out++ = meanings[escape - escapes];
	}
	*out = '\0';
	if (!*s)
		return expected(p, "a closing quote");
	ret->type = VALUE_STRING;
	p->at = s + 1;
	return 0;
}

static int read_value(struct condition_parser *p, struct condition_value *ret)
{
	char *end;
	int r;

	if (consume(p, "(")) {
		if (++p->depth > DEPTH_MAX)
			return expected(p, "fewer parentheses");
		r = read_or(p, ret);
		p->depth--;
		if (r)
			return r;
		return consume(p, ")") ? 0 : expected(p, "`)`");
	}
	if (consume(p, "exitCode")) {
		*ret = (struct condition_value){VALUE_NUMBER, p->result->exit_code, NULL};
	} else if (consume(p, "stdout")) {
		*ret = (struct condition_value){VALUE_STRING, 0, xstrdup(p->result->output)};
	} else if (consume(p, "true")) {
		*ret = (struct condition_value){VALUE_BOOL, 1, NULL};
	} else if (consume(p, "false")) {
		*ret = (struct condition_value){VALUE_BOOL, 0, NULL};
	} else if (*p->at == '"' || *p->at == '\'') {
		return read_string(p, ret);
	} else {
		*ret = (struct condition_value){VALUE_NUMBER, strtod(p->at, &end), NULL};
		if (!isdigit((unsigned char)p->at[*p->at == '-']) || is_in_word(*end))
			return expected(p, "exitCode, stdout, a number or a quoted string");
		p->at = end;
	}
	return 0;
}

static int matches(struct condition_parser *p, const char *text, const char *pattern, double *ret)
{
	struct pattern *compiled = NULL;
	struct error why = {0};
	int r;

	if (pattern__compile_whole(pattern, &compiled, &why))
		return err__set(p->err, -EINVAL, "the pattern `%.40s` %s", pattern, why.msg);
	r = pattern__find(compiled, text, strlen(text), 0, NULL);
	pattern__free(compiled);
	*ret = r > 0;
	return r < 0 ? err__set(p->err, r, PATTERN_TOO_SLOW) : 0;
}

/* `<=` must precede its prefix `<`. */
enum operator{ EQUAL, UNEQUAL, AT_MOST, BELOW, AT_LEAST, ABOVE, CONTAINS, STARTS, ENDS, MATCHES };
static const char *const operators[] = {
	"==", "!=", "<=", "<", ">=", ">", "contains", "startsWith", "endsWith", "matches"};

static int compare(struct condition_parser *p, enum operator op, const struct condition_value *a,
		   const struct condition_value *b, double *ret)
{
	const size_t n = a->text ? strlen(a->text) : 0, m = b->text ? strlen(b->text) : 0;
	double order = a->text && b->text ? strcmp(a->text, b->text) : a->number - b->number;

	switch (op) {
	case EQUAL:
		*ret = order == 0;
		return 0;
	case UNEQUAL:
		*ret = order != 0;
		return 0;
	case AT_MOST:
		*ret = order <= 0;
		return 0;
	case AT_LEAST:
		*ret = order >= 0;
		return 0;
	case BELOW:
		*ret = order < 0;
		return 0;
	case ABOVE:
		*ret = order > 0;
		return 0;
	case CONTAINS:
		*ret = strstr(a->text, b->text) != NULL;
		return 0;
	case STARTS:
		*ret = n >= m && !memcmp(a->text, b->text, m);
		return 0;
	case ENDS:
		*ret = n >= m && !memcmp(a->text + n - m, b->text, m);
		return 0;
	case MATCHES:
		return matches(p, a->text, b->text, ret);
	}
	return -EINVAL;
}

static int read_comparison(struct condition_parser *p, struct condition_value *ret)
{
	_cleanup_(cleanup_value) struct condition_value other = {0};
	size_t op = 0;
	int r;

	r = read_value(p, ret);
	if (r)
		return r;
	while (op < ARRAY_SIZE(operators) && !consume(p, operators[op]))
		op++;
	if (op == ARRAY_SIZE(operators))
		return 0;
	r = read_value(p, &other);
	if (r)
		return r;
	if (other.type != ret->type || (op >= CONTAINS && ret->type != VALUE_STRING))
		return err__set(p->err, -EINVAL, "`%s` between %s and %s", operators[op],
				type_names[ret->type], type_names[other.type]);
	r = compare(p, (enum operator)op, ret, &other, &ret->number);
	if (r)
		return r;
	free(TAKE_PTR(ret->text));
	ret->type = VALUE_BOOL;
	return 0;
}

static int require_bool(struct condition_parser *p, const struct condition_value *v)
{
	return v->type == VALUE_BOOL ? 0
				     : err__set(p->err, -EINVAL,
						"%s is not a condition; expected `exitCode == 0`",
						type_names[v->type]);
}

static int read_not(struct condition_parser *p, struct condition_value *ret)
{
	bool negate = false;
	int r;

	while (strncmp(p->at + strspn(p->at, " \t\n"), "!=", 2) != 0 &&
	       (consume(p, "!") || consume(p, "not")))
		negate = !negate;
	r = read_comparison(p, ret);
	if (r || !negate)
		return r;
	ret->number = !ret->number;
	return require_bool(p, ret);
}

/* Parses operands joined by @symbol or @word. There is no short circuit, so all are validated. */
static int read_operands(struct condition_parser *p, const char *symbol, const char *word,
			 int (*read_operand)(struct condition_parser *p,
					     struct condition_value *ret),
			 struct condition_value *ret)
{
	const bool is_and = !strcmp(word, "and");
	int r = read_operand(p, ret);

	if (r)
		return r;
	while (consume(p, symbol) || consume(p, word)) {
		_cleanup_(cleanup_value) struct condition_value other = {0};

		r = require_bool(p, ret);
		if (r)
			return r;
		r = read_operand(p, &other);
		if (r)
			return r;
		r = require_bool(p, &other);
		if (r)
			return r;
		ret->number = is_and ? ret->number && other.number : ret->number || other.number;
	}
	return 0;
}

static int read_and(struct condition_parser *p, struct condition_value *ret)
{
	return read_operands(p, "&&", "and", read_not, ret);
}

static int read_or(struct condition_parser *p, struct condition_value *ret)
{
	return read_operands(p, "||", "or", read_and, ret);
}

int condition__eval(const char *text, const struct task_result *result, bool *ret,
		    struct error *err)
{
	struct condition_parser p = {.at = text, .result = result, .err = err};
	_cleanup_(cleanup_value) struct condition_value v = {0};
	int r;

	r = read_or(&p, &v);
	if (r)
		return r;
	r = require_bool(&p, &v);
	if (r)
		return r;
	p.at += strspn(p.at, " \t\n");
	if (*p.at)
		return expected(&p, "`&&`, `||` or the end");
	*ret = v.number != 0;
	return 0;
}
