// SPDX-License-Identifier: GPL-2.0-only
/* expect.c: parses, validates and evaluates an expectation. */
#include "judge/verdict/expect.h"
#include "judge/verdict/metrics.h"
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
	char *path, *window, *sign, *value; /* @window follows `in`, or is NULL */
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
		return syntax_error(p, s, err, "expected one of <= < >= > == !=%s after `%.60s`%s",
				    p->window && *p->window ? "" : ", or `in` and a window,",
				    p->path, equals ? "; did you mean `==`?" : "");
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

/* Splits @path, a copy of p->path, in place. */
static int split_path(struct expect_tokens *p, char *path, struct path_step *steps, size_t *ret_n,
		      struct error *err)
{
	char *s = path;
	size_t n = 0;

	for (;;) {
		struct path_step *x = &steps[n];
		size_t len = strcspn(s, ".[");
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
		if (j < n && same_name(steps[j].name, own[i].name)) {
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

#define PLAIN_MAX 100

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

static int unknown_path(struct expect_tokens *p, struct error *err)
{
	_cleanup_free_ char(*names)[PLAIN_MAX] = xcalloc(metric_table_size + 1, PLAIN_MAX);
	_cleanup_free_ const char **choices = xcalloc(metric_table_size + 1, sizeof(*choices));
	char own[PLAIN_MAX], some[400];
	struct text t = text__in(some, sizeof(some));
	const char *closest;
	size_t len;

	bare_path(p->path, own, sizeof(own));
	len = strlen(own);
	for (size_t i = 0; i < metric_table_size; i++) {
		bare_path(metric_table[i].path, names[i], PLAIN_MAX);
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

static bool parse_duration(const char *s, bool bare, double per_unit, double *ret)
{
	bool minus = *s == '-';
	const char *rest;
	int64_t ns = 0;

	if (units__duration(s + minus, &ns) == 0) {
		*ret = (minus ? -1 : 1) * (double)ns / per_unit;
		return true;
	}
	/* A bare number is accepted if the path has the unit. */
	return bare && parse_number(s, ret, &rest) && !*skip_blanks(rest);
}

struct suffix {
	const char *text;
	double factor;
};

static bool parse_scaled(const char *s, const struct suffix *suffixes, double *ret)
{
	const char *rest;
	double x;

	if (!parse_number(s, &x, &rest))
		return false;
	rest = skip_blanks(rest);
	for (; suffixes->text; suffixes++)
		if (!strcmp(rest, suffixes->text)) {
			*ret = x * suffixes->factor;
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
	static const struct suffix ratios[] = {{"", 1}, {"%", 0.01}, {NULL}};
	static const struct suffix rates[] = {
		{"", 1}, {"/s", 1}, {"/m", 1.0 / 60}, {"/h", 1.0 / 3600}, {NULL}};
	static const double units[] = {
		[TYPE_SECONDS] = NS_PER_S, [TYPE_MS] = NS_PER_MS, [TYPE_US] = NS_PER_US};
	static const char *const wanted[] = {
		[TYPE_COUNT] = "a number, such as 0",
		[TYPE_SECONDS] = "a duration, such as 1.5s or 200ms",
		[TYPE_MS] = "a duration, such as 200ms",
		[TYPE_US] = "a duration, such as 200us",
		[TYPE_BYTES] = "a size, such as 64kb",
		[TYPE_PER_S] = "a rate, such as 100/s",
		[TYPE_RATIO] = "a number or a percentage, such as 1.5 or 20%",
		[TYPE_LEVEL] = "a level, L0 to L5",
		[TYPE_BOOL] = "true or false",
		[TYPE_STRING] = "a string",
	};
	enum metric_type kind = metric__type(e->metric);
	uint64_t bytes = 0;
	bool ok = true;

	switch (kind) {
	case TYPE_BY_SUFFIX:
	case TYPE_COUNT:
		ok = parse_scaled(p->value, counts, &e->number);
		break;
	case TYPE_SECONDS:
	case TYPE_MS:
	case TYPE_US:
		ok = parse_duration(p->value, unit, units[kind], &e->number);
		break;
	case TYPE_BYTES:
		ok = units__size(p->value, &bytes) == 0;
		e->number = (double)bytes;
		break;
	case TYPE_PER_S:
		ok = parse_scaled(p->value, rates, &e->number);
		break;
	case TYPE_RATIO:
		ok = parse_scaled(p->value, ratios, &e->number);
		break;
	case TYPE_LEVEL:
		ok = parse_level(p->value, &e->number);
		break;
	case TYPE_BOOL:
		ok = parse_bool(p->value, &e->number);
		break;
	case TYPE_STRING:
		e->string = xstrdup(p->value);
		break;
	}
	if (!ok)
		return syntax_error(p, p->value, err,
				    "`%.60s` is not a valid value for `%.60s`; expected %s",
				    p->value, p->path, wanted[kind]);
	if ((kind == TYPE_BOOL || kind == TYPE_STRING) && e->op != EXPECT_EQ && e->op != EXPECT_NE)
		return syntax_error(p, p->sign, err,
				    "`%.60s` has no order; expected == or !=", p->path);
	return 0;
}

/* ---- the window ---- */

static int parse_window(struct expect_tokens *p, struct expect *e, struct error *err)
{
	static const char *const choices[] = {"baseline", "fault", "recovery"};
	const char *name, *closest, *why;
	char word[20];
	size_t len;

	if (!p->window)
		return 0;
	len = strcspn(p->window, " \t");
	name = skip_blanks(p->window + len);
	snprintf(word, sizeof(word), "%.*s", len < sizeof(word) ? (int)len : 0, p->window);
	for (size_t i = 0; i < ARRAY_SIZE(choices) && !e->window; i++)
		if (!strcmp(word, choices[i]))
			e->window = WINDOW_BASELINE + i;
	closest = suggest__closest(word, choices, ARRAY_SIZE(choices));
	if (!e->window && closest)
		return syntax_error(p, p->window, err, "unknown window `%.60s`; did you mean `%s`?",
				    p->window, closest);
	if (!e->window)
		return syntax_error(
			p, p->window, err,
			"unknown window `%.60s`; expected baseline, fault, fault NAME or recovery",
			p->window);
	if (*name && e->window != WINDOW_FAULT)
		return syntax_error(p, name, err,
				    "unexpected `%.60s` after `%s`; expected an operator", name,
				    word);
	if (*name) {
		e->window = WINDOW_NAMED;
		e->fault = xstrdup(name);
	}
	why = metric__window_error(e->metric, e->window);
	if (why)
		return syntax_error(p, p->window, err, "`%.60s` has no value `in %.60s`: %s",
				    p->path, p->window, why);
	return 0;
}

/* ---- expectations that cannot be decided, or that test nothing ---- */

static bool has_prefix(const char *path, const char *with)
{
	return !strncmp(path, with, strlen(with));
}

/* Returns which kind of workload the expectation needs but the experiment lacks, or NULL. */
static const char *missing_check(const char *path, const struct expect_names *x)
{
	bool set = false, writes = false, requests = false;

	for (size_t i = 0; x->checks && i < x->n_workloads; i++) {
		set |= !strcmp(x->checks[i], "set");
		requests |= !strcmp(x->checks[i], "none");
		writes |= strcmp(x->checks[i], "none") != 0;
	}
	if (!x->checks)
		return NULL;
	if (!requests && has_prefix(path, "requests."))
		return "every workload has a check; `writes.failed` counts its errors";
	if (!writes && (has_prefix(path, "writes.") || has_prefix(path, "reads.")))
		return "no workload has a `check:`";
	if (!set && (has_prefix(path, "writes.lost") || has_prefix(path, "writes.unexpected") ||
		     has_prefix(path, "writes.recovered") || has_prefix(path, "reads.stale")))
		return "no workload has `check: set`";
	return NULL;
}

/*
 * Returns a message if the expectation is always true or always false, or else NULL. No count,
 * duration or ratio is negative, and no level is above L5.
 */
static const char *constant_result(const struct expect *e)
{
	static const char *const tops[] = {"writes",  "reads",	 "requests", "checks",
					   "latency", "servers", "probes"};
	/* These may be unknown, so `recovery.time >= 0s` tests whether there was a recovery. */
	static const char *const non_negative[] = {"recovery", "recorder",    "faults",
						   "traffic",  "herd",	      "duration_s",
						   "wire",     "availability"};
	const char *path = e->metric->path;
	bool level = e->metric->type == TYPE_LEVEL, is_ratio = has_prefix(path, "requests.failed_"),
	     counts = level, positive;
	double most = level ? 5 : is_ratio && e->metric->type == TYPE_RATIO ? 1 : INFINITY;
	bool always, never;

	for (size_t i = 0; i < ARRAY_SIZE(tops); i++)
		counts |= expect__is_about(e, tops[i]);
	positive = counts;
	for (size_t i = 0; i < ARRAY_SIZE(non_negative); i++)
		positive |= expect__is_about(e, non_negative[i]) && !strstr(path, "heal");
	if (!positive || e->string || e->metric->type == TYPE_BOOL)
		return NULL;
	always = (e->op == EXPECT_GE && e->number <= 0) || (e->op == EXPECT_GT && e->number < 0) ||
		 (e->op == EXPECT_LE && e->number >= most) ||
		 (e->op == EXPECT_LT && e->number > most);
	never = (e->op == EXPECT_LT && e->number <= 0) || (e->op == EXPECT_LE && e->number < 0) ||
		(e->op == EXPECT_GT && e->number >= most) ||
		(e->op == EXPECT_GE && e->number > most) ||
		(e->op == EXPECT_EQ && (e->number < 0 || e->number > most));
	return always && counts ? "it is always true" : never ? "it can never be true" : NULL;
}

/* Returns what the expectation needs but the experiment lacks, or NULL. */
static const char *missing_input(const struct expect *e, const struct expect_names *x)
{
	static const struct {
		const char *top;
		bool roles;
	} needs[] = {
		{"split_brain", true}, {"writes", false},   {"reads", false},	 {"checks", false},
		{"latency", false},    {"requests", false}, {"recovery", false},
	};
	static const char *const leadership[] = {"availability.leaderless", "availability.t_",
						 "availability.old_claim"};
	bool leaders = false;

	if (x->guard)
		return NULL;
	if (!x->n_faults && (e->window == WINDOW_FAULT || e->window == WINDOW_RECOVERY))
		return "there is no fault, so the run has no such window";
	if (!x->n_faults && has_prefix(e->metric->path, "recovery.time"))
		return "there is no fault to recover from";
	if (!x->n_probes && expect__is_about(e, "probes"))
		return "nothing measures it: there are no probes in observe:";
	if (x->no_lab && expect__is_about(e, "servers"))
		return "there is no lab, so no server is monitored";
	if (x->no_vrrp && expect__is_about(e, "wire"))
		return "nothing measures it: no role in observe: has `system: vrrp`";
	for (size_t i = 0; i < ARRAY_SIZE(needs); i++)
		if (expect__is_about(e, needs[i].top) &&
		    !(needs[i].roles ? x->n_resources : x->n_workloads))
			return needs[i].roles
				       ? "nothing measures it: there are no roles in observe:"
				       : "nothing measures it: there are no workloads in observe:";
	for (size_t i = 0; i < ARRAY_SIZE(leadership); i++)
		leaders |= has_prefix(e->metric->path, leadership[i]);
	if (leaders && !x->n_resources)
		return "nothing measures it: there are no roles in observe:";
	return missing_check(e->metric->path, x);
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
	static const char *const suffixes[] = {"", "-tokens", "-fence", "-final"};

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

static int check_index(const struct expect *e, const struct metric_step *step, const char *index,
		       const struct expect_names *x, const char **ret_at, struct error *err)
{
	static const char *const metrics[] = {"attempts", "connections", "syn"};
	const struct name_list faults = {"fault", x->faults, x->n_faults},
			       resources = {"resource", x->resources, x->n_resources},
			       probes = {"probe", x->probes, x->n_probes},
			       requested = {"endpoint with requests", x->requested, x->n_requested,
					    true},
			       endpoints = {"endpoint", x->endpoints, x->n_endpoints, true},
			       metric = {"metric", metrics, ARRAY_SIZE(metrics)};

	*ret_at = index;
	if (!strcmp(step->key, "status"))
		return find_status(index, err);
	if (step->mark == '#' || !index[strspn(index, "0123456789")])
		return 0; /* a numeric index, which cannot be validated here */
	if (expect__is_about(e, "faults") && !strcmp(step->key, "name"))
		return find_name(&faults, index, strlen(index), err);
	if (expect__is_about(e, "probes"))
		return find_name(&probes, index, strlen(index), err);
	if (expect__is_about(e, "checks"))
		return find_check(x, index, err);
	if (!strcmp(step->key, "resource"))
		return find_name(&resources, index, strlen(index), err);
	if (!strcmp(step->key, "metric@"))
		return find_name(&metric, index, strcspn(index, "@"), err);
	if (!strcmp(step->key, "endpoint") && x->requested)
		return find_name(&requested, index, strlen(index), err);
	if (!strcmp(step->key, "side") && x->endpoints)
		return find_each(&endpoints, index, ",", ret_at, err);
	if (!strcmp(step->key, "from>to") && x->endpoints)
		return find_each(&endpoints, index, ">", ret_at, err);
	return 0;
}

/* The results of a link sweep; see explore/links/links.h. */
#define LINK_RESULTS "unaffected", "slower", "errors", "hangs", "never came back"

/* Validates a string value if its metric is an enumeration. */
static int check_enum(const struct expect *e, struct error *err)
{
	static const struct {
		const char *path;
		const char *const choices[11];
	} known[] = {
		{"checks[name].verdict", {"pass", "fail", "unknown"}},
		{"probes[name].verdict", {"pass", "fail"}},
		{"checks[name].check",
		 {"set", "register", "cas", "counter", "queue", "lock", "token", "fence", "agree"}},
		{"herd.kind",
		 {"none", "cache stampede", "reconnect flood", "connection storm", "retry storm"}},
		{"links[from>to].cut", {LINK_RESULTS}},
		{"links[from>to].delay", {LINK_RESULTS}},
		{"links[from>to].reset", {LINK_RESULTS}},
		{"status", {"complete", "interrupted", "aborted", "failed", "crashed"}},
	};

	for (size_t i = 0; i < ARRAY_SIZE(known); i++) {
		struct name_list choices = {"such value", known[i].choices};

		while (choices.v[choices.n])
			choices.n++;
		if (!strcmp(known[i].path, e->metric->path))
			return find_name(&choices, e->string, strlen(e->string), err);
	}
	return 0;
}

/*
 * Checks that the experiment defines the names in brackets, after `in` and in the value. If not,
 * returns -EINVAL, and @ret_at points to the wrong name in a string of @e.
 */
static int check_defined(const struct expect *e, const struct expect_names *x, const char **ret_at,
			 struct error *err)
{
	const struct name_list faults = {"fault", x->faults, x->n_faults};
	struct metric_step steps[METRIC_STEPS_MAX];
	size_t n = metric__steps(e->metric, steps);
	int r;

	if (e->fault) {
		*ret_at = e->fault;
		r = find_name(&faults, e->fault, strlen(e->fault), err);
		if (r)
			return r;
	}
	for (size_t i = 0; i < n; i++) {
		if (!e->index[i])
			continue;
		r = check_index(e, &steps[i], e->index[i], x, ret_at, err);
		if (r)
			return r;
	}
	if (!e->string)
		return 0;
	*ret_at = e->string;
	return check_enum(e, err);
}

static int check_names(struct expect_tokens *p, const struct expect *e,
		       const struct expect_names *x, struct error *err)
{
	const char *why = missing_input(e, x), *at = e->text;
	int r;

	/* If the path has an index, the message about that name is more helpful. */
	if (why && (!e->index[0] || expect__is_about(e, "wire")))
		return syntax_error(p, p->path, err, "`%.60s` can never be decided: %s", p->path,
				    why);
	why = x->guard ? NULL : constant_result(e);
	if (why)
		return syntax_error(p, p->path, err, "`%.60s` tests nothing: %s", p->path, why);
	r = check_defined(e, x, &at, err);
	if (!r)
		return 0;
	if (at == e->fault)
		at = p->window + strlen(p->window) - strlen(e->fault);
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
	r = parse_window(p, e, err);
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

bool expect__needs_final_reads(const char *text)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};

	return !expect__parse(text, &e, &err) && e->metric->final;
}

/* ---- evaluation ---- */

bool expect__is_about(const struct expect *e, const char *top)
{
	size_t n = strlen(top);

	return !strncmp(e->metric->path, top, n) && strchr(".[", e->metric->path[n]);
}

/* A Sentinel only monitors and never leads, so a path without an index does not refer to it. */
static bool only_monitors(const json_t *x)
{
	const char *system = json_string_value(json_object_get(x, "system"));

	return system && !strcmp(system, "sentinel");
}

static bool parse_index(const char *s, size_t *ret)
{
	char *end;
	unsigned long x;

	if (*s < '0' || *s > '9')
		return false;
	errno = 0;
	x = strtoul(s, &end, 10);
	*ret = x;
	return !errno && !*end;
}

/* Returns whether @x has the name @index, in its member @key or in two members: `key>other`. */
static bool is_named(const json_t *x, const char *key, const char *index)
{
	const char *to = strchr(key, '>');
	size_t n = to ? (size_t)(to - key) : strlen(key);
	const char *name = json_string_value(json_object_getn(x, key, n));

	if (!to)
		return name && !strcmp(name, index);
	n = name ? strlen(name) : 0;
	to = json_string_value(json_object_get(x, to + 1));
	return name && to && !strncmp(name, index, n) && index[n] == '>' &&
	       !strcmp(to, index + n + 1);
}

/* Returns the service, workload or node that @x belongs to, or NULL. */
static const char *owner_of(const json_t *x)
{
	static const char *const names[] = {"service", "workload", "node"};
	const char *s = NULL;

	for (size_t i = 0; i < ARRAY_SIZE(names) && !s; i++)
		s = json_string_value(json_object_get(x, names[i]));
	return s;
}

/*
 * Finds `name@owner`. Without an owner in @index, finds the element of that name that has no owner,
 * or the only one of that name.
 */
static const json_t *owned_element(const json_t *a, const struct metric_step *step,
				   const char *index, struct error *why)
{
	size_t i, n = strcspn(step->key, "@"), len = strcspn(index, "@"), found = 0;
	const char *owner = index[len] ? index + len + 1 : NULL, *own, *some = NULL;
	const json_t *x, *only = NULL;

	json_array_foreach(a, i, x) {
		const char *name = json_string_value(json_object_getn(x, step->key, n));

		if (!name || strlen(name) != len || strncmp(name, index, len) != 0)
			continue;
		own = owner_of(x);
		if (owner ? own && !strcmp(own, owner) : !own)
			return x;
		only = x;
		some = own;
		found++;
	}
	if (!owner && found == 1)
		return only;
	if (found && !owner)
		err__set(why, -ENOENT,
			 "there are %zu of %s `%.60s`: specify one, as in %s[%.60s@%.60s]", found,
			 step->name, index, step->name, index, some);
	return NULL;
}

static const json_t *element(const json_t *a, const struct metric_step *step, const char *index,
			     struct error *why)
{
	const json_t *x, *only = NULL;
	size_t i, n = 0;

	if (!index) {
		json_array_foreach(a, i, x)
			if (!only_monitors(x)) {
				only = x;
				n++;
			}
		if (n == 1)
			return only;
		if (n)
			err__set(why, -ENOENT, "there are %zu of %s: specify one, as in %s[%.*s]",
				 n, step->name, step->name, (int)strcspn(step->key, "@"),
				 step->key);
		else
			err__set(why, -ENOENT, "there are no %s", step->name);
		return NULL;
	}
	if (strchr(step->key, '@')) {
		x = owned_element(a, step, index, why);
		if (x || (why && why->code))
			return x;
	} else {
		json_array_foreach(a, i, x) {
			if (is_named(x, step->key, index))
				return x;
		}
	}
	x = parse_index(index, &i) ? json_array_get(a, i) : NULL;
	if (!x)
		err__set(why, -ENOENT, "no %.*s `%.60s` in %s", (int)strcspn(step->key, "@"),
			 step->key, index, step->name);
	return x;
}

static const json_t *named_member(const json_t *o, const struct metric_step *step,
				  const char *index, struct error *why)
{
	void *only = json_object_iter((json_t *)o);
	const json_t *x = NULL;

	if (index) {
		x = json_object_get(o, index);
		x = x ? x
		      : json_object_get(o,
					"other"); /* a status that did not occur has the count 0 */
	} else if (json_object_size(o) == 1)
		x = json_object_iter_value(only);
	if (!x && index)
		err__set(why, -ENOENT, "no %s `%.60s` in %s", step->key, index, step->name);
	else if (!x)
		err__set(why, -ENOENT, "there are %zu of %s: specify one, as in %s[%s]",
			 json_object_size(o), step->name, step->name, step->key);
	return x;
}

static const json_t *element_at(const json_t *a, const struct metric_step *step, const char *index,
				struct error *why)
{
	size_t i = 0;
	const json_t *x = index && parse_index(index, &i) ? json_array_get(a, i) : NULL;

	if (!x)
		err__set(why, -ENOENT, "%s has the indexes [0] to [%zu]", step->name,
			 json_array_size(a) ? json_array_size(a) - 1 : 0);
	return x;
}

const json_t *expect__value(const struct expect *e, const json_t *summary, struct error *why)
{
	struct metric_step steps[METRIC_STEPS_MAX];
	size_t n = metric__steps(e->metric, steps);
	const json_t *x = summary;

	for (size_t i = 0; i < n && x; i++) {
		x = json_object_get(x, steps[i].name);
		if (!x || json_is_null(x))
			break;
		if (steps[i].mark == '[')
			x = element(x, &steps[i], e->index[i], why);
		else if (steps[i].mark == '{')
			x = named_member(x, &steps[i], e->index[i], why);
		else if (steps[i].mark == '#')
			x = element_at(x, &steps[i], e->index[i], why);
		if (!x)
			return NULL;
	}
	if (!x || json_is_null(x)) {
		err__set(why, -ENODATA, "`%s` was not measured", e->metric->path);
		return NULL;
	}
	return x;
}

static bool compare(enum expect_op op, double a, double b)
{
	switch (op) {
	case EXPECT_LE:
		return a <= b;
	case EXPECT_LT:
		return a < b;
	case EXPECT_GE:
		return a >= b;
	case EXPECT_GT:
		return a > b;
	case EXPECT_EQ:
		return a == b;
	case EXPECT_NE:
		return a != b;
	}
	return false;
}

bool expect__is_met(const struct expect *e, const json_t *value)
{
	const char *s = json_string_value(value);

	switch (metric__type(e->metric)) {
	case TYPE_STRING:
		return s && !strcmp(s, e->string) == (e->op == EXPECT_EQ);
	case TYPE_LEVEL:
		return s && *s == 'L' && compare(e->op, s[1] - '0', e->number);
	case TYPE_BOOL:
		return json_is_boolean(value) && compare(e->op, json_is_true(value), e->number);
	default:
		return json_is_number(value) && compare(e->op, json_number_value(value), e->number);
	}
}
