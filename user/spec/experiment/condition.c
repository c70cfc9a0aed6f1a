// SPDX-License-Identifier: GPL-2.0-only
#include "spec/experiment/condition.h"

#include "lib/cleanup.h"
#include "lib/pattern.h"

#include <ctype.h>
#include <string.h>

enum { DEPTH_MAX = 32 };

struct value {
	enum { VALUE_TRUTH, VALUE_NUMBER, VALUE_TEXT } type;
	double number; /* also of a truth: 0 or 1 */
	char *text;    /* owned */
};

struct parser {
	const char *at;
	const struct task_result *f;
	unsigned int depth;
	struct error *err;
};

static const char *const type_names[] = {"a condition", "a number", "text"};

static int expected(struct parser *p, const char *what)
{
	return err__set(p->err, -EINVAL, "expected %s at `%.40s`", what,
			*p->at ? p->at : "the end");
}

static int read_or(struct parser *p, struct value *ret);

static bool is_in_word(char c)
{
	return isalnum((unsigned char)c) || c == '_';
}

/* Take @token if it is next. A word must end there. */
static bool take(struct parser *p, const char *token)
{
	size_t n = strlen(token);

	p->at += strspn(p->at, " \t\n");
	if (strncmp(p->at, token, n) != 0 || (is_in_word(*token) && is_in_word(p->at[n])))
		return false;
	p->at += n;
	return true;
}

static int read_text(struct parser *p, struct value *ret)
{
	const char quote = *p->at, *s = p->at + 1;
	char *out = ret->text = xmalloc(strlen(s) + 1);

	for (; *s && *s != quote; s++) {
		if (*s == '\\' && s[1])
			s++;
		*out++ = *s == 'n' && s[-1] == '\\' ? '\n' : *s;
	}
	*out = '\0';
	if (!*s)
		return expected(p, "text with a quote at its end");
	ret->type = VALUE_TEXT;
	p->at = s + 1;
	return 0;
}

static int read_value(struct parser *p, struct value *ret)
{
	char *end;
	int r;

	if (take(p, "(")) {
		if (++p->depth > DEPTH_MAX)
			return expected(p, "fewer parentheses");
		r = read_or(p, ret);
		p->depth--;
		return r || take(p, ")") ? r : expected(p, "`)`");
	}
	if (take(p, "exitCode")) {
		*ret = (struct value){VALUE_NUMBER, p->f->exit_code, NULL};
	} else if (take(p, "stdout")) {
		*ret = (struct value){VALUE_TEXT, 0, xstrdup(p->f->output)};
	} else if (take(p, "true")) {
		*ret = (struct value){VALUE_TRUTH, 1, NULL};
	} else if (take(p, "false")) {
		*ret = (struct value){VALUE_TRUTH, 0, NULL};
	} else if (*p->at == '"' || *p->at == '\'') {
		return read_text(p, ret);
	} else {
		*ret = (struct value){VALUE_NUMBER, strtod(p->at, &end), NULL};
		if (!isdigit((unsigned char)p->at[*p->at == '-']) || is_in_word(*end))
			return expected(p, "exitCode, stdout, a number or text in quotes");
		p->at = end;
	}
	return 0;
}

static int matches(struct parser *p, const char *text, const char *pattern, double *ret)
{
	struct pattern *compiled = NULL;
	struct error why = {0};

	if (pattern__compile(pattern, &compiled, &why))
		return err__set(p->err, -EINVAL, "the pattern `%.40s` %s", pattern, why.msg);
	*ret = pattern__find(compiled, text, strlen(text), 0, NULL);
	pattern__free(compiled);
	return 0;
}

/* `<=` is before `<`, which is its beginning. */
enum operator{ EQUAL, UNEQUAL, AT_MOST, BELOW, AT_LEAST, ABOVE, CONTAINS, STARTS, ENDS, MATCHES };
static const char *const operators[] = {
	"==", "!=", "<=", "<", ">=", ">", "contains", "startsWith", "endsWith", "matches"};

static int compare(struct parser *p, enum operator op, const struct value *a, const struct value *b,
		   double *ret)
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

static int read_comparison(struct parser *p, struct value *ret)
{
	struct value other = {0};
	size_t op = 0;
	int r = read_value(p, ret);

	while (!r && op < ARRAY_SIZE(operators) && !take(p, operators[op]))
		op++;
	if (r || op == ARRAY_SIZE(operators))
		return r;
	r = read_value(p, &other);
	if (!r && (other.type != ret->type || (op >= CONTAINS && ret->type != VALUE_TEXT)))
		r = err__set(p->err, -EINVAL, "`%s` between %s and %s", operators[op],
			     type_names[ret->type], type_names[other.type]);
	r = r ?: compare(p, (enum operator)op, ret, &other, &ret->number);
	free(other.text);
	free(TAKE_PTR(ret->text));
	ret->type = VALUE_TRUTH;
	return r;
}

static int need_truth(struct parser *p, const struct value *v)
{
	return v->type == VALUE_TRUTH
		       ? 0
		       : err__set(p->err, -EINVAL, "%s is no condition; expected `exitCode == 0`",
				  type_names[v->type]);
}

static int read_not(struct parser *p, struct value *ret)
{
	bool negate = false;
	int r;

	while (strncmp(p->at + strspn(p->at, " \t\n"), "!=", 2) != 0 &&
	       (take(p, "!") || take(p, "not")))
		negate = !negate;
	r = read_comparison(p, ret);
	if (r || !negate)
		return r;
	ret->number = !ret->number;
	return need_truth(p, ret);
}

/* Read several operands between @sign or @word. All are read, so that all are checked. */
static int read_several(struct parser *p, const char *sign, const char *word,
			int (*one)(struct parser *p, struct value *ret), struct value *ret)
{
	const bool all = !strcmp(word, "and");
	int r = one(p, ret);

	while (!r && (take(p, sign) || take(p, word))) {
		struct value other = {0};

		r = need_truth(p, ret) ?: one(p, &other) ?: need_truth(p, &other);
		ret->number = all ? ret->number && other.number : ret->number || other.number;
		free(other.text);
	}
	return r;
}

static int read_and(struct parser *p, struct value *ret)
{
	return read_several(p, "&&", "and", read_not, ret);
}

static int read_or(struct parser *p, struct value *ret)
{
	return read_several(p, "||", "or", read_and, ret);
}

int condition__eval(const char *text, const struct task_result *f, bool *ret, struct error *err)
{
	struct parser p = {.at = text, .f = f, .err = err};
	struct value v = {0};
	int r = read_or(&p, &v) ?: need_truth(&p, &v);

	p.at += strspn(p.at, " \t\n");
	if (!r && *p.at)
		r = expected(&p, "`&&`, `||` or the end");
	if (!r)
		*ret = v.number != 0;
	free(v.text);
	return r;
}
