// SPDX-License-Identifier: GPL-2.0-only
/* expect.c: parses, validates and evaluates an expectation. */
#include "judge/verdict/expect.h"
#include "judge/verdict/evidence.h"
#include "judge/verdict/metrics.h"
#include "judge/verdict/paths.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/str/suggest.h"
#include "lib/text.h"
#include "lib/units.h"

#include <errno.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define EXPECT_TEXT_MAX 1000

/* A copy of the expectation, split into tokens. Their offsets are the columns in messages. */
struct expect_tokens {
	char *text;
	char *path, *phase, *op_text, *value; /* @phase follows `in`, or is NULL */
	enum expect_op op;
	int error_col; /* column of the error, from 1 */
};

static void cleanup_tokens(struct expect_tokens *p)
{
	free(p->text);
}

/* ---- tokens ---- */

/* Sets the position of the error; returns -EINVAL. */
static __attribute__((format(printf, 4, 5))) int
syntax_error(struct expect_tokens *p, const char *at, struct error *err, const char *fmt, ...)
{
	char msg[sizeof(err->msg)];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(msg, sizeof(msg), fmt, ap);
	va_end(ap);
	p->error_col = (int)(at - p->text) + 1;
	return err__set(err, -EINVAL, "%s", msg);
}

static const struct {
	const char *text;
	enum expect_op op;
} ops[] = {
	/* Longer operators come first, because `<` is a prefix of `<=`. */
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

/* Terminates the string @s at @end, and trims trailing blanks. */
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

static int tokenize(struct expect_tokens *p, struct error *err)
{
	char *s, *end;
	bool equals;
	size_t k = 0;

	if (strlen(p->text) > EXPECT_TEXT_MAX)
		return syntax_error(p, p->text + EXPECT_TEXT_MAX - 1, err, "longer than %d bytes",
				    EXPECT_TEXT_MAX);
	p->path = skip_blanks(p->text);
	end = p->path + path_length(p->path);
	if (end == p->path)
		return syntax_error(p, p->path, err,
				    "expected `PATH OP VALUE`, such as `writes.lost == 0`");
	s = skip_blanks(end);
	if (!strncmp(s, "in", 2) && is_blank(s[2])) {
		p->phase = skip_blanks(s + 2);
		s = p->phase + strcspn(p->phase, "<>=!");
	}
	p->op_text = s;
	while (k < ARRAY_SIZE(ops) && strncmp(s, ops[k].text, strlen(ops[k].text)) != 0)
		k++;
	equals = *s == '=';
	*end = '\0';
	if (p->phase)
		end_before(p->phase, s);
	if (k == ARRAY_SIZE(ops))
		return syntax_error(p, s, err, "expected one of <= < >= > == !=%s after `%.60s`%s",
				    p->phase && *p->phase ? "" : ", or `in` and a phase,", p->path,
				    equals ? "; did you mean `==`?" : "");
	p->op = ops[k].op;
	p->value = skip_blanks(s + strlen(ops[k].text));
	end_before(p->value, p->value + strlen(p->value));
	return *p->value
		       ? 0
		       : syntax_error(p, p->value, err, "expected a value after `%s`", ops[k].text);
}

/* ---- the path ---- */

struct path_step {
	char *name, *index; /* index may be NULL */
};

#define DIGITS "0123456789"

/* Returns the length of the name at @s. The dot of a percentile, as in p99.9, is part of it. */
static size_t name_length(const char *s)
{
	size_t n = strcspn(s, ".[");
	bool percentile = n > 1 && *s == 'p' && strspn(s + 1, DIGITS) == n - 1;

	if (percentile && s[n] == '.' && strspn(s + n + 1, DIGITS))
		n += 1 + strspn(s + n + 1, DIGITS);
	return n;
}

/* Returns the quantile of a name such as p75 or p99.9, or 0. */
static double quantile_of(const char *name)
{
	double percent;

	if (*name != 'p' || name[1 + strspn(name + 1, DIGITS ".")] ||
	    strlen(name) >= sizeof(((struct metric_step *)NULL)->name))
		return 0;
	percent = strtod(name + 1, NULL);
	return percent <= 100 ? percent / 100 : 0;
}

/* Splits @path, a copy of p->path, in place. */
static int split_path(struct expect_tokens *p, char *path, struct path_step *steps, size_t *ret_n,
		      struct error *err)
{
	char *s = path;
	size_t n = 0;

	/* `chaos help` writes the index of an object in braces, so those are accepted too. */
	for (char *c = path; (c = strpbrk(c, "{}")); c++)
		*c = *c == '{' ? '[' : ']';
	for (;;) {
		struct path_step *x = &steps[n];
		size_t len = name_length(s);
		char end = s[len];

		if (n == METRIC_STEPS_MAX)
			return syntax_error(p, p->path + (s - path), err,
					    "the path has more than %d steps", METRIC_STEPS_MAX);
		if (!len)
			return syntax_error(p, p->path + (s - path), err, "expected a name");
		*x = (struct path_step){.name = s};
		s[len] = '\0';
		s += len + (end != '\0');
		if (end == '[') {
			char *close = strchr(s, ']');

			if (!close || close == s)
				return syntax_error(p, p->path + (s - path), err,
						    "expected a name and `]`");
			x->index = s;
			*close = '\0';
			s = close + 1;
			end = *s;
			if (end && end != '.')
				return syntax_error(p, p->path + (s - path), err,
						    "expected `.` after `]`");
			s += end == '.';
		}
		n++;
		if (!end)
			break;
	}
	*ret_n = n;
	return 0;
}

static bool same_name(const char *name, const char *metric)
{
	size_t n = (size_t)(metric__unit_suffix(metric) - metric);

	if (!strcmp(name, metric))
		return true;
	return *metric__unit_suffix(metric) && strlen(name) == n && !strncmp(name, metric, n);
}

static bool is_last_step(const char *name, const struct metric *m, const char *own)
{
	if (m->any_percentile)
		return quantile_of(name) > 0;
	return same_name(name, own) || (m->old_name && same_name(name, m->old_name));
}

/*
 * Returns whether the user's steps match the path of @s. The user may omit an array together with
 * its index. @ret_index gets the index for each step of the metric, and @ret_unit whether the user
 * wrote the unit suffix.
 */
static bool matches(const struct metric *s, const struct path_step *steps, size_t n,
		    char **ret_index, bool *ret_unit)
{
	struct metric_step own[METRIC_STEPS_MAX];
	size_t n_own = metric__steps(s, own), j = 0;

	*ret_unit = false;
	for (size_t i = 0; i < n_own; i++) {
		ret_index[i] = NULL;
		if (j < n && (i + 1 == n_own ? is_last_step(steps[j].name, s, own[i].name)
					     : same_name(steps[j].name, own[i].name))) {
			if (steps[j].index && !own[i].mark)
				return false;
			*ret_unit |= *metric__unit_suffix(own[i].name) &&
				     !strcmp(steps[j].name, own[i].name);
			ret_index[i] = steps[j++].index;
		} else if (!i || own[i].mark != '[' || i + 1 == n_own) {
			return false;
		}
	}
	return j == n;
}

/* Copies @path without its indexes and its unit suffix, for comparison. */
static void bare_path(const char *path, char *ret, size_t size)
{
	metric__strip_indexes(path, ret, size);
	ret[strlen(ret) - strlen(metric__unit_suffix(ret))] = '\0';
}

#define BARE_PATH_MAX 100

/* Appends the top-level names of all paths, separated by commas. */
static void list_top_levels(struct text *t)
{
	for (size_t i = 0, last = 0; i < metric_table_size; i++) {
		size_t len = strcspn(metric_table[i].path, ".[{");

		if (!i || len != last ||
		    strncmp(metric_table[i].path, metric_table[i - 1].path, len) != 0)
			text__add(t, "%s%.*s", t->n ? ", " : "", (int)len, metric_table[i].path);
		last = len;
	}
}

/* clang-format off */
static const struct foreign_spelling foreign_metrics[] = {
	{"latency.p50 latency.median p50", "use `latency.intended.p50`, the response time"},
	{"latency.p90 latency.p95 p90 p95", "use `latency.intended.p90` or p99, the response time"},
	{"latency.p99 p99 http_req_duration response_time", "use `latency.intended.p99`, the response time"},
	{"latency.p999 latency.max p999", "use `latency.intended.max` or p999, the response time"},
	{"errors error_rate errors.rate http_req_failed success_rate", "use `requests.error_rate`"},
	{"availability", "for a percentage of requests use `requests.error_rate <= 1%`, and for a time `availability.outage`"},
	{"downtime outage uptime", "use `availability.outage`"},
	{"mttr rto recovery_time", "use `recovery.time`"},
	{"data_loss rpo lost_writes", "use `writes.lost`"},
	{0},
};
/* clang-format on */

static int unknown_path(struct expect_tokens *p, struct error *err)
{
	_cleanup_free_ char(*names)[BARE_PATH_MAX] = xcalloc(metric_table_size + 1, BARE_PATH_MAX);
	_cleanup_free_ const char **choices = xcalloc(metric_table_size + 1, sizeof(*choices));
	char own[BARE_PATH_MAX], some[400];
	struct text t = text__in(some, sizeof(some));
	const char *closest, *advice = suggest__foreign(foreign_metrics, p->path);
	size_t len;

	if (advice)
		return syntax_error(p, p->path, err, "unknown path `%.60s`; %s", p->path, advice);
	bare_path(p->path, own, sizeof(own));
	len = strlen(own);
	for (size_t i = 0; i < metric_table_size; i++) {
		bare_path(metric_table[i].path, names[i], BARE_PATH_MAX);
		choices[i] = names[i];
		if (!strncmp(names[i], own, len) && names[i][len] == '.' &&
		    t.n + strlen(names[i]) + 8 < sizeof(some))
			text__add(&t, "%s`%s`", t.n ? ", " : "", names[i]);
	}
	if (t.n)
		return syntax_error(p, p->path, err,
				    "`%.60s` is not a single metric; expected one of %s", p->path,
				    some);
	closest = suggest__closest(own, choices, metric_table_size);
	for (size_t i = 0; i < metric_table_size && closest; i++)
		if (closest == choices[i])
			return syntax_error(p, p->path, err,
					    "unknown path `%.60s`; did you mean `%s`?", p->path,
					    metric_table[i].path);
	list_top_levels(&t);
	return syntax_error(p, p->path, err, "unknown path `%.60s`; expected one of %s", p->path,
			    some);
}

static int parse_path(struct expect_tokens *p, struct expect *e, bool *ret_unit, struct error *err)
{
	struct path_step steps[METRIC_STEPS_MAX];
	size_t n = 0;
	int r;

	e->text = xstrdup(p->path);
	r = split_path(p, e->text, steps, &n, err);
	if (r)
		return r;
	for (size_t i = 0; i < metric_table_size; i++)
		if (matches(&metric_table[i], steps, n, e->index, ret_unit)) {
			e->metric = &metric_table[i];
			e->percentile = e->metric->any_percentile ? steps[n - 1].name : NULL;
			e->quantile = e->percentile ? quantile_of(e->percentile) : 0;
			return 0;
		}
	return unknown_path(p, err);
}

/* ---- the value ---- */

/*
 * Parses the decimal number at the start of @s; @ret_rest is what follows it. Hexadecimal numbers
 * and infinity are rejected.
 */
static bool parse_number(const char *s, double *ret, const char **ret_rest)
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

/* Remembers the unit in which the value is written. @size is its size in the metric's unit. */
static void set_unit(struct expect *e, const char *unit, double size)
{
	snprintf(e->unit, sizeof(e->unit), "%s", unit);
	e->scale = size;
}

/* Returns what follows the last number in @s. */
static const char *unit_of(const char *s)
{
	const char *unit = s + strlen(s);

	while (unit > s && !strchr(DIGITS ". \t", unit[-1]))
		unit--;
	return unit;
}

static bool parse_duration(const char *s, bool bare, double per_unit, struct expect *e)
{
	bool minus = *s == '-';
	const char *rest;
	int64_t ns = 0;
	char one_unit[16];

	set_unit(e, metric__unit(e->metric), 1);
	if (!strcmp(s, "never")) {
		e->number = INFINITY;
		return true;
	}
	/* A bare number is accepted if the path has the unit. */
	if (units__duration(s + minus, &ns))
		return bare && parse_number(s, &e->number, &rest) && !*skip_blanks(rest);
	e->number = (minus ? -1 : 1) * (double)ns / per_unit;
	snprintf(one_unit, sizeof(one_unit), "1%s", unit_of(s));
	if (*unit_of(s) && !units__duration(one_unit, &ns))
		set_unit(e, unit_of(s), (double)ns / per_unit);
	return true;
}

static bool parse_size(const char *s, struct expect *e)
{
	uint64_t bytes = 0;
	char one_unit[16];

	if (units__size(s, &bytes))
		return false;
	e->number = (double)bytes;
	snprintf(one_unit, sizeof(one_unit), "1%s", unit_of(s));
	if (!units__size(one_unit, &bytes))
		set_unit(e, unit_of(s), (double)bytes);
	return true;
}

struct suffix {
	const char *text;
	double per; /* how many of it make one */
};

static bool parse_scaled(const char *s, const struct suffix *suffixes, struct expect *e)
{
	const char *rest;
	double x;

	if (!parse_number(s, &x, &rest))
		return false;
	rest = skip_blanks(rest);
	for (; suffixes->text; suffixes++)
		if (!strcmp(rest, suffixes->text)) {
			e->number = x / suffixes->per;
			set_unit(e, !*rest && e->metric->unit == UNIT_PER_S ? "/s" : rest,
				 1 / suffixes->per);
			return true;
		}
	return false;
}

static bool parse_level(const char *s, double *ret)
{
	if ((s[0] != 'L' && s[0] != 'l') || s[1] < '0' || s[1] > '5' || s[2])
		return false;
	*ret = s[1] - '0';
	return true;
}

static bool parse_bool(const char *s, double *ret)
{
	*ret = !strcmp(s, "true");
	return *ret || !strcmp(s, "false");
}

static int parse_value(struct expect_tokens *p, struct expect *e, bool unit, struct error *err)
{
	static const struct suffix counts[] = {{"", 1}, {NULL}};
	static const struct suffix ratios[] = {{"", 1}, {"%", 100}, {NULL}};
	static const struct suffix rates[] = {{"", 1}, {"/s", 1}, {"/m", 60}, {"/h", 3600}, {NULL}};
	static const char *const wanted[] = {
		[UNIT_COUNT] = "a number, such as 0",
		[UNIT_SECONDS] = "a duration, such as 1.5s or 200ms",
		[UNIT_MS] = "a duration, such as 200ms",
		[UNIT_BYTES] = "a size, such as 64kb",
		[UNIT_PER_S] = "a rate, such as 100/s",
		[UNIT_RATIO] = "a number or a percentage, such as 1.5 or 20%",
		[UNIT_LEVEL] = "a level, L0 to L5",
		[UNIT_BOOL] = "true or false",
		[UNIT_STRING] = "a string",
	};
	enum metric_unit kind = e->metric->unit;
	bool ok = true;

	e->scale = 1;
	switch (kind) {
	case UNIT_COUNT:
		ok = parse_scaled(p->value, counts, e);
		break;
	case UNIT_SECONDS:
	case UNIT_MS:
		ok = parse_duration(p->value, unit, kind == UNIT_MS ? NS_PER_MS : NS_PER_S, e);
		break;
	case UNIT_BYTES:
		ok = parse_size(p->value, e);
		break;
	case UNIT_PER_S:
		ok = parse_scaled(p->value, rates, e);
		break;
	case UNIT_RATIO:
		ok = parse_scaled(p->value, ratios, e);
		break;
	case UNIT_LEVEL:
		ok = parse_level(p->value, &e->number);
		break;
	case UNIT_BOOL:
		ok = parse_bool(p->value, &e->number);
		break;
	case UNIT_STRING:
		e->string = xstrdup(p->value);
		break;
	}
	/* Before `never` existed, `recovery.time >= 0s` asked whether there was a recovery. */
	if (ok && kind == UNIT_SECONDS && !e->metric->negative && !e->metric->finite &&
	    e->op == EXPECT_GE && !e->number) {
		e->op = EXPECT_LT;
		e->number = INFINITY;
	}
	if (!ok)
		return syntax_error(p, p->value, err,
				    "`%.60s` is not a valid value for `%.60s`; expected %s",
				    p->value, p->path, wanted[kind]);
	if ((kind == UNIT_BOOL || kind == UNIT_STRING) && e->op != EXPECT_EQ && e->op != EXPECT_NE)
		return syntax_error(p, p->op_text, err,
				    "`%.60s` has no order; expected == or !=", p->path);
	return 0;
}

/* ---- the phase ---- */

static int parse_phase(struct expect_tokens *p, struct expect *e, struct error *err)
{
	static const char *const choices[] = {"baseline", "fault", "recovery"};
	const char *name, *closest, *why;
	char word[20];
	size_t len;

	if (!p->phase)
		return 0;
	len = strcspn(p->phase, " \t");
	name = skip_blanks(p->phase + len);
	snprintf(word, sizeof(word), "%.*s", len < sizeof(word) ? (int)len : 0, p->phase);
	for (size_t i = 0; i < ARRAY_SIZE(choices) && !e->phase; i++)
		if (!strcmp(word, choices[i]))
			e->phase = IN_BASELINE + i;
	closest = suggest__closest(word, choices, ARRAY_SIZE(choices));
	if (!e->phase && closest)
		return syntax_error(p, p->phase, err, "unknown phase `%.60s`; did you mean `%s`?",
				    p->phase, closest);
	if (!e->phase)
		return syntax_error(
			p, p->phase, err,
			"unknown phase `%.60s`; expected baseline, fault, fault NAME or recovery",
			p->phase);
	if (*name && e->phase != IN_FAULT)
		return syntax_error(p, name, err,
				    "unexpected `%.60s` after `%s`; expected an operator", name,
				    word);
	if (*name) {
		e->phase = IN_NAMED_FAULT;
		e->fault = xstrdup(name);
	}
	why = metric__phase_error(e->metric, e->phase);
	if (why)
		return syntax_error(p, p->phase, err, "`%.60s` has no value `in %.60s`: %s",
				    p->path, p->phase, why);
	return 0;
}

/* ---- expectations that cannot be decided, or that test nothing ---- */

/* Returns a message if the expectation is always true or always false, or else NULL. */
static const char *constant_result(const struct expect *e)
{
	const struct metric *m = e->metric;
	double most = m->max ?: INFINITY;
	/* Other values may be absent, so that `>= 0` tests whether there is one. */
	bool always_has_value = m->needs[0] && m->subject == SUBJECT_SYSTEM && !m->label &&
				(m->max || m->unit == UNIT_COUNT || m->unit == UNIT_MS);
	bool always, never;

	if (m->negative || m->unit == UNIT_STRING || m->unit == UNIT_BOOL)
		return NULL;
	always = (e->op == EXPECT_GE && e->number <= 0) || (e->op == EXPECT_GT && e->number < 0) ||
		 (e->op == EXPECT_LE && e->number >= most) ||
		 (e->op == EXPECT_LT && e->number > most);
	never = (e->op == EXPECT_LT && e->number <= 0) || (e->op == EXPECT_LE && e->number < 0) ||
		(e->op == EXPECT_GT && e->number >= most) ||
		(e->op == EXPECT_GE && e->number > most) ||
		(e->op == EXPECT_EQ && (e->number < 0 || e->number > most));
	return always && always_has_value ? "it is always true"
	       : never			  ? "it can never be true"
					  : NULL;
}

/* Returns what the expectation needs but the experiment lacks, or NULL. */
static const char *missing_input(const struct expect *e, const struct expect_names *x)
{
	const struct evidence *const *needs = e->metric->needs;

	if (x->allowed)
		return NULL;
	if (x->guard && x->late_results && needs[0] == &need_workloads && needs[1] != &need_sets &&
	    needs[1] != &need_checked_workloads)
		return "the files of `results` are read only at the end; let the command write to ${results}, or use `expect`";
	if (!x->guard && !x->n_faults && !x->gets_faults &&
	    (e->phase == IN_FAULT || e->phase == IN_RECOVERY))
		return "there is no fault, so the run has no such phase";
	/* A guard may remain undecided, but protects nothing without its source of data. */
	for (size_t i = 0; i < METRIC_NEEDS_MAX && needs[i]; i++)
		if (needs[i]->possible && !needs[i]->possible(x) &&
		    (!x->guard || needs[i]->is_lost))
			return needs[i]->impossible;
	return NULL;
}

/* ---- names that the experiment does not define ---- */

#define NAMES_SHOWN_MAX 5 /* with more names than this, only one example is shown */

struct name_list {
	const char *what;
	const char *const *v;
	size_t n;
	bool members; /* ENDPOINT/MEMBER is accepted too */
};

static int unknown_name(const struct name_list *l, const char *name, size_t len, struct error *err)
{
	_cleanup_(cleanup_text) struct text t = {0};
	_cleanup_free_ char *own = xstrndup(name, len);
	const char *closest = suggest__closest(own, l->v, l->n);

	if (closest)
		return err__set(err, -EINVAL, "no %s `%.60s`; did you mean `%.60s`?", l->what, own,
				closest);
	if (!l->n)
		return err__set(err, -EINVAL, "no %s `%.60s`: there are none", l->what, own);
	if (l->n > NAMES_SHOWN_MAX)
		return err__set(err, -EINVAL, "no %s `%.60s`; expected one of %zu, such as `%.60s`",
				l->what, own, l->n, l->v[0]);
	for (size_t i = 0; i < l->n; i++)
		text__add(&t, "%s`%.40s`", !i ? "" : i + 1 == l->n ? " or " : ", ", l->v[i]);
	return err__set(err, -EINVAL, "no %s `%.60s`; expected %s", l->what, own, t.v ? t.v : "?");
}

static int find_name(const struct name_list *l, const char *name, size_t len, struct error *err)
{
	for (size_t i = 0; i < l->n; i++) {
		size_t n = strlen(l->v[i]);

		if (!strncmp(name, l->v[i], n) &&
		    (len == n || (l->members && len > n && name[n] == '/')))
			return 0;
	}
	return unknown_name(l, name, len, err);
}

/* Looks up several names, which are separated by @between. */
static int find_each(const struct name_list *l, const char *names, const char *between,
		     const char **ret_at, struct error *err)
{
	for (const char *s = names;; s += strcspn(s, between) + 1) {
		size_t len = strcspn(s, between);
		int r;

		*ret_at = s;
		r = find_name(l, s, len, err);
		if (r)
			return r;
		if (!s[len])
			return 0;
	}
}

/* The name of a check is the name of its workload, sometimes with a suffix. */
static int find_check(const struct expect_names *x, const char *name, struct error *err)
{
	static const char *const suffixes[] = {"", "-tokens", "-fence", "-renewals", "-final"};

	for (size_t i = 0; i < x->n_workloads; i++) {
		size_t n = strlen(x->workloads[i]);

		for (size_t k = 0; k < ARRAY_SIZE(suffixes); k++) {
			if (strncmp(name, x->workloads[i], n) || strcmp(name + n, suffixes[k]))
				continue;
			if (x->checks && !strcmp(x->checks[i], "none"))
				return err__set(err, -EINVAL, "workload `%.60s` has no check",
						name);
			return 0;
		}
	}
	return unknown_name(&(struct name_list){"workload", x->workloads, x->n_workloads}, name,
			    strlen(name), err);
}

static int find_status(const char *status, struct error *err)
{
	size_t n = strspn(status, "0123456789");

	if ((n == 3 && !status[n] && *status >= '1' && *status <= '5') || !strcmp(status, "none"))
		return 0;
	return err__set(
		err, -EINVAL,
		"no status `%.60s`; expected a number from 100 to 599, or `none` for no response",
		status);
}

static int check_index(enum metric_names names, const char *index, const struct expect_names *x,
		       const char **ret_at, struct error *err)
{
	static const char *const metrics[] = {"attempts", "connections", "syn", "packets", "bytes"};
	/* A guard is evaluated before it is known which of the alternatives becomes active. */
	const size_t n_faults = x->n_faults + (x->guard ? 0 : x->n_alternatives);
	const struct name_list faults = {"fault", x->faults, n_faults},
			       resources = {"resource", x->resources, x->n_resources},
			       probes = {"probe", x->probes, x->n_probes},
			       invariants = {"invariant", x->invariants, x->n_invariants},
			       commands = {"command workload", x->commands, x->n_commands},
			       consumers = {"workload with `consumes`", x->consumers,
					    x->n_consumers},
			       requested = {"endpoint with requests", x->requested, x->n_requested,
					    true},
			       endpoints = {"endpoint", x->endpoints, x->n_endpoints, true},
			       metric = {"metric", metrics, ARRAY_SIZE(metrics)};

	*ret_at = index;
	if (names != NAMES_STATUSES && !index[strspn(index, DIGITS)])
		return 0; /* a position, which cannot be validated here */
	switch (names) {
	case NAMES_FAULTS:
		return find_name(&faults, index, strlen(index), err);
	case NAMES_RESOURCES:
		return find_name(&resources, index, strlen(index), err);
	case NAMES_PROBES:
		return find_name(&probes, index, strlen(index), err);
	case NAMES_INVARIANTS:
		return find_name(&invariants, index, strlen(index), err);
	case NAMES_COMMANDS:
		return find_name(&commands, index, strlen(index), err);
	case NAMES_CONSUMERS:
		return find_name(&consumers, index, strlen(index), err);
	case NAMES_CHECKS:
		return find_check(x, index, err);
	case NAMES_REQUESTED:
		return x->requested ? find_name(&requested, index, strlen(index), err) : 0;
	case NAMES_SIDES:
		return x->endpoints ? find_each(&endpoints, index, ",", ret_at, err) : 0;
	case NAMES_EDGES:
		return x->endpoints ? find_each(&endpoints, index, ">", ret_at, err) : 0;
	case NAMES_STATUSES:
		return find_status(index, err);
	case NAMES_LOADS:
		return find_name(&metric, index, strcspn(index, "@"), err);
	case NAMES_ANY:
		break;
	}
	return 0;
}

static int check_choice(const struct expect *e, struct error *err)
{
	struct name_list choices = {"such value", e->metric->choices};

	while (choices.v[choices.n])
		choices.n++;
	return find_name(&choices, e->string, strlen(e->string), err);
}

/*
 * Checks that the experiment defines the names in brackets, after `in` and in the value. If not,
 * returns -EINVAL, and @ret_at points to the wrong name in a string of @e.
 */
static int check_defined(const struct expect *e, const struct expect_names *x, const char **ret_at,
			 struct error *err)
{
	const struct name_list faults = {"fault", x->faults, x->n_faults + x->n_fault_groups};
	struct metric_step steps[METRIC_STEPS_MAX];
	size_t n = metric__steps(e->metric, steps);
	int r;

	if (e->fault) {
		*ret_at = e->fault;
		r = find_name(&faults, e->fault, strlen(e->fault), err);
		if (r)
			return r;
	}
	for (const struct metric_list *list = e->metric->list; list; list = list->in) {
		while (!steps[--n].mark)
			;
		r = e->index[n] ? check_index(list->names, e->index[n], x, ret_at, err) : 0;
		if (r)
			return r;
	}
	if (!e->metric->choices)
		return 0;
	*ret_at = e->string;
	return check_choice(e, err);
}

static int check_names(struct expect_tokens *p, const struct expect *e,
		       const struct expect_names *x, struct error *err)
{
	const char *why = missing_input(e, x), *at = e->text;
	int r;

	/* If the path starts with an index, the message about that name is more helpful. */
	if (why && !e->index[0])
		return syntax_error(p, p->path, err, "`%.60s` can never be decided: %s", p->path,
				    why);
	why = x->guard ? NULL : constant_result(e);
	if (why)
		return syntax_error(p, p->path, err, "`%.60s` tests nothing: %s", p->path, why);
	r = check_defined(e, x, &at, err);
	if (!r)
		return 0;
	if (at == e->fault)
		at = p->phase + strlen(p->phase) - strlen(e->fault);
	else
		at = at == e->string ? p->value : p->path + (at - e->text);
	p->error_col = (int)(at - p->text) + 1;
	return r;
}

/* ---- entry points ---- */

static int parse_tokens(struct expect_tokens *p, const struct expect_names *names, struct expect *e,
			struct error *err)
{
	bool unit = false;
	int r;

	r = tokenize(p, err);
	if (r)
		return r;
	e->op = p->op;
	r = parse_path(p, e, &unit, err);
	if (r)
		return r;
	r = parse_phase(p, e, err);
	if (r)
		return r;
	r = parse_value(p, e, unit, err);
	if (r)
		return r;
	return names ? check_names(p, e, names, err) : 0;
}

/* Unless @names is NULL, it must contain every name in @text. @ret_col is the error's column. */
static int parse(const char *text, const struct expect_names *names, struct expect **ret,
		 int *ret_col, struct error *err)
{
	_cleanup_(cleanup_expect) struct expect *e = xcalloc(1, sizeof(*e));
	_cleanup_(cleanup_tokens) struct expect_tokens p = {.text = xstrdup(text)};
	int r;

	r = parse_tokens(&p, names, e, err);
	if (r) {
		*ret_col = p.error_col;
		return r;
	}
	*ret = TAKE_PTR(e);
	return 0;
}

int expect__parse(const char *text, struct expect **ret, struct error *err)
{
	int col = 0, r = parse(text, NULL, ret, &col, err);

	return r == -EINVAL ? err__prefix(err, "column %d", col) : r;
}

void expect__free(struct expect *e)
{
	if (!e)
		return;
	free(e->text);
	free(e->fault);
	free(e->string);
	free(e);
}

int expect__check(const char *text, const struct expect_names *names, int *ret_col,
		  struct error *err)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;

	return parse(text, names, &e, ret_col, err);
}

/* Returns the name by which @e selects from its outermost list, if that has such @names, or NULL. */
static const char *selected_name(const struct expect *e, enum metric_names names)
{
	const struct metric_list *list = e->metric->list;

	while (list && list->in)
		list = list->in;
	for (size_t i = 0; list && list->names == names && i < METRIC_STEPS_MAX; i++)
		if (e->index[i])
			return e->index[i];
	return NULL;
}

bool expect__names_invariant(const char *text, const char *name)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};

	return !expect__parse(text, &e, &err) &&
	       !strcmp(selected_name(e, NAMES_INVARIANTS) ?: "", name);
}

bool expect__has_lost_source(const char *text, const struct history *h)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};
	const char *name;

	if (expect__parse(text, &e, &err) || e->metric->subject != SUBJECT_SYSTEM)
		return false;
	name = selected_name(e, NAMES_INVARIANTS) ?: selected_name(e, NAMES_RESOURCES);
	for (size_t i = 0; i < METRIC_NEEDS_MAX && e->metric->needs[i]; i++)
		if (e->metric->needs[i]->is_lost && e->metric->needs[i]->is_lost(h, name))
			return true;
	return false;
}

bool expect__is_about_edge(const char *text)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};

	return !expect__parse(text, &e, &err) && strstr(e->metric->path, ".edges[");
}

bool expect__needs_final_reads(const char *text)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};

	if (expect__parse(text, &e, &err))
		return false;
	for (size_t i = 0; i < METRIC_NEEDS_MAX && e->metric->needs[i]; i++)
		if (e->metric->needs[i]->final)
			return true;
	return false;
}

/* ---- evaluation ---- */

struct metric_value expect__value(const struct expect *e, const json_t *summary, struct text *path,
				  struct error *why)
{
	_cleanup_(cleanup_text) struct text unused = {0};
	const struct metric *m = e->metric;
	struct metric_step steps[METRIC_STEPS_MAX];
	size_t n = metric__steps(m, steps);
	const char *last = m->scope == SCOPE_SIBLING ? m->siblings[e->phase] : e->percentile;

	if (last)
		snprintf(steps[n - 1].name, sizeof(steps->name), "%s", last);
	return metric__find(m, steps, n, e->index, summary, path ?: &unused, why);
}

/* Returns the sign of @a - @b. A limit such as 7 % has no exact binary form, hence the tolerance. */
static int sign(double a, double b)
{
	if (a == b || (isfinite(b) && fabs(a - b) <= 1e-15 * fabs(b)))
		return 0;
	return a < b ? -1 : 1;
}

static bool holds(enum expect_op op, int side)
{
	switch (op) {
	case EXPECT_LE:
		return side <= 0;
	case EXPECT_LT:
		return side < 0;
	case EXPECT_GE:
		return side >= 0;
	case EXPECT_GT:
		return side > 0;
	case EXPECT_EQ:
		return side == 0;
	case EXPECT_NE:
		return side != 0;
	}
	return false;
}

int expect__test(const struct expect *e, struct metric_value v)
{
	const struct metric *m = e->metric;
	double low = v.kind != VALUE_AT_MOST || v.under ? v.number - v.under
		     : m->negative			? -INFINITY
							: 0;
	double high = v.kind != VALUE_AT_LEAST ? v.number + v.over : m->max ?: INFINITY;
	int met = 0, missed = 0;

	if (v.kind == VALUE_UNKNOWN)
		return -1;
	if (m->unit == UNIT_STRING)
		return !strcmp(v.string, e->string) == (e->op == EXPECT_EQ);
	/* The true value may be on each side of the limit that the range reaches. */
	for (int side = sign(low, e->number); side <= sign(high, e->number); side++) {
		met |= holds(e->op, side);
		missed |= !holds(e->op, side);
	}
	return met == missed ? -1 : met;
}

bool expect__is_worse(const struct expect *e, struct metric_value v)
{
	const struct metric *m = e->metric;
	int side = sign(v.number, e->number);

	if (m->unit == UNIT_STRING)
		return m->good && strcmp(v.string, m->good) != 0;
	/* At the limit itself, the operator says which way was wanted: `lost != 0` expects a violation. */
	if (!side && e->op == EXPECT_NE)
		side = e->number > 0 ? 1 : -1;
	else if (!side)
		side = e->op == EXPECT_LT ? 1 : -1;
	return m->worse == (side > 0 ? WORSE_HIGHER : WORSE_LOWER);
}

/* Appends @x with three significant digits, or with more if it would round to or past @limit. */
static void add_number(struct text *t, double x, double limit)
{
	int decimals = fabs(x) >= 100 || !x ? 0 : 2 - (int)floor(log10(fabs(x)));
	char digits[48];
	size_t n;

	if (fabs(x) >= 1e15 || decimals > 12) {
		text__add(t, "%.6g", x);
		return;
	}
	do
		n = (size_t)snprintf(digits, sizeof(digits), "%.*f", decimals, fabs(x));
	while (sign(copysign(strtod(digits, NULL), x), limit) != sign(x, limit) && decimals++ < 12);
	while (strchr(digits, '.') && strchr("0.", digits[n - 1]))
		digits[--n] = '\0';
	text__add(t, "%s", x < 0 ? "-" : "");
	text__count(t, strtoll(digits, NULL, 10));
	text__add(t, "%s", digits + strcspn(digits, "."));
}

char *expect__format(const struct expect *e, struct metric_value v)
{
	enum metric_unit unit = e->metric->unit;
	struct text t = {0};
	const bool has_both_bounds = v.kind == VALUE_AT_MOST && v.under;

	if (metric_value__bound(v) && !has_both_bounds)
		text__add(&t, "%s ", metric_value__bound(v));
	if (v.kind == VALUE_NEVER) {
		text__add(&t, "never");
	} else if (unit == UNIT_STRING) {
		text__add(&t, "%s", v.string);
	} else if (unit == UNIT_BOOL) {
		text__add(&t, "%s", v.number ? "true" : "false");
	} else if (unit == UNIT_LEVEL) {
		text__add(&t, "L%d", (int)v.number);
	} else {
		if (has_both_bounds || metric_value__is_coarse(v) ||
		    (v.kind == VALUE_EXACT && expect__test(e, v) < 0)) {
			add_number(&t, (v.number - v.under) / e->scale, e->number / e->scale);
			text__add(&t, " to ");
			v.number += v.over;
		}
		add_number(&t, v.number / e->scale, e->number / e->scale);
		text__add(&t, "%s%s", *e->unit && *e->unit != '/' ? " " : "", e->unit);
	}
	return text__take(&t);
}
