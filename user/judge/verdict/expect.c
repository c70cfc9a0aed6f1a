// SPDX-License-Identifier: GPL-2.0-only
/* expect.c: parses, validates and evaluates an expectation. */
#include "judge/verdict/expect.h"
#include "judge/verdict/metrics.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/nearest.h"
#include "lib/text.h"
#include "lib/units.h"

#include <errno.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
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

		if (n == METRIC_STEPS_MAX)
			return bad(p, p->path + (s - path), err, "the path has more than %d steps",
				   METRIC_STEPS_MAX);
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

static bool same_name(const char *name, const char *metric)
{
	size_t n = (size_t)(metric__unit_suffix(metric) - metric);

	if (!strcmp(name, metric))
		return true;
	return *metric__unit_suffix(metric) && strlen(name) == n && !strncmp(name, metric, n);
}

/*
 * Do the steps of the user match the path of @s? The user may leave out an array together with its
 * index. @ret: indexes, for each step of the schema. @ret_unit: the user wrote the unit of the
 * name.
 */
static bool matches(const struct metric *s, const struct step *steps, size_t n, char **ret_index,
		    bool *ret_unit)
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

/* Copy @path without indexes and the unit of the last step, to compare it. */
static void plain(const char *path, char *ret, size_t size)
{
	metric__strip_indexes(path, ret, size);
	ret[strlen(ret) - strlen(metric__unit_suffix(ret))] = '\0';
}

#define PLAIN_MAX 100

/* Add the first parts of all paths, separated by commas. */
static void tops(struct text *t)
{
	for (size_t i = 0, last = 0; i < metric_table_size; i++) {
		size_t len = strcspn(metric_table[i].path, ".[{");

		if (!i || len != last ||
		    strncmp(metric_table[i].path, metric_table[i - 1].path, len) != 0)
			text__add(t, "%s%.*s", t->n ? ", " : "", (int)len, metric_table[i].path);
		last = len;
	}
}

static int unknown_path(struct parts *p, struct error *err)
{
	_cleanup_free_ char(*names)[PLAIN_MAX] = xcalloc(metric_table_size + 1, PLAIN_MAX);
	_cleanup_free_ const char **words = xcalloc(metric_table_size + 1, sizeof(*words));
	char own[PLAIN_MAX], some[400];
	struct text t = text__in(some, sizeof(some));
	const char *near;
	size_t len;

	plain(p->path, own, sizeof(own));
	len = strlen(own);
	for (size_t i = 0; i < metric_table_size; i++) {
		plain(metric_table[i].path, names[i], PLAIN_MAX);
		words[i] = names[i];
		if (!strncmp(names[i], own, len) && names[i][len] == '.' &&
		    t.n + strlen(names[i]) + 8 < sizeof(some))
			text__add(&t, "%s`%s`", t.n ? ", " : "", names[i]);
	}
	if (t.n)
		return bad(p, p->path, err, "`%.60s` is not one number; expected one of %s",
			   p->path, some);
	near = nearest__word(own, words, metric_table_size);
	for (size_t i = 0; i < metric_table_size && near; i++)
		if (near == words[i])
			return bad(p, p->path, err, "unknown path `%.60s`; did you mean `%s`?",
				   p->path, metric_table[i].path);
	tops(&t);
	return bad(p, p->path, err, "unknown path `%.60s`; expected one of %s", p->path, some);
}

static int read_path(struct parts *p, struct expect *e, bool *ret_unit, struct error *err)
{
	struct step steps[METRIC_STEPS_MAX];
	size_t n = 0;
	int r;

	e->text = xstrdup(p->path);
	r = cut(p, e->text, steps, &n, err);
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
		[TYPE_STRING] = "a word",
	};
	enum metric_type kind = metric__type(e->metric);
	uint64_t bytes = 0;
	bool ok = true;

	switch (kind) {
	case TYPE_BY_SUFFIX:
	case TYPE_COUNT:
		ok = scaled(p->value, counts, &e->number);
		break;
	case TYPE_SECONDS:
	case TYPE_MS:
	case TYPE_US:
		ok = duration(p->value, unit, units[kind], &e->number);
		break;
	case TYPE_BYTES:
		ok = units__size(p->value, &bytes) == 0;
		e->number = (double)bytes;
		break;
	case TYPE_PER_S:
		ok = scaled(p->value, rates, &e->number);
		break;
	case TYPE_RATIO:
		ok = scaled(p->value, ratios, &e->number);
		break;
	case TYPE_LEVEL:
		ok = level(p->value, &e->number);
		break;
	case TYPE_BOOL:
		ok = truth(p->value, &e->number);
		break;
	case TYPE_STRING:
		e->word = xstrdup(p->value);
		break;
	}
	if (!ok)
		return bad(p, p->value, err, "`%.60s` does not fit `%.60s`; expected %s", p->value,
			   p->path, wanted[kind]);
	if ((kind == TYPE_BOOL || kind == TYPE_STRING) && e->op != EXPECT_EQ && e->op != EXPECT_NE)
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
	why = metric__window_error(e->metric, e->window);
	if (why)
		return bad(p, p->window, err, "`%.60s` has no value `in %.60s`: %s", p->path,
			   p->window, why);
	return 0;
}

/* ---- expectations that cannot be decided, or that test nothing ---- */

static bool begins(const char *path, const char *with)
{
	return !strncmp(path, with, strlen(with));
}

/* The kind of workload that the expectation needs but the file does not have, or NULL. */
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
	if (!requests && begins(path, "requests."))
		return "every workload has a check; `writes.failed` counts its errors";
	if (!writes && (begins(path, "writes.") || begins(path, "reads.")))
		return "no workload has a `check:`";
	if (!set && (begins(path, "writes.lost") || begins(path, "writes.unexpected") ||
		     begins(path, "writes.recovered") || begins(path, "reads.stale")))
		return "no workload has `check: set`";
	return NULL;
}

/*
 * Returns a message if the expectation is always true or always false, or else NULL. No count,
 * duration or ratio is negative, and no level is above L5.
 */
static const char *expect__constant(const struct expect *e)
{
	static const char *const tops[] = {"writes",  "reads",	 "requests", "checks",
					   "latency", "servers", "probes"};
	/* These may be unknown: `recovery.time >= 0s` asks whether there was a recovery. */
	static const char *const never_less[] = {"recovery", "recorder",    "faults",
						 "traffic",  "herd",	    "duration_s",
						 "wire",     "availability"};
	const char *path = e->metric->path;
	bool level = e->metric->type == TYPE_LEVEL, share = begins(path, "requests.failed_"),
	     counts = level, positive;
	double most = level ? 5 : share && e->metric->type == TYPE_RATIO ? 1 : INFINITY;
	bool always, never;

	for (size_t i = 0; i < ARRAY_SIZE(tops); i++)
		counts |= expect__is_about(e, tops[i]);
	positive = counts;
	for (size_t i = 0; i < ARRAY_SIZE(never_less); i++)
		positive |= expect__is_about(e, never_less[i]) && !strstr(path, "heal");
	if (!positive || e->word || e->metric->type == TYPE_BOOL)
		return NULL;
	always = (e->op == EXPECT_GE && e->number <= 0) || (e->op == EXPECT_GT && e->number < 0) ||
		 (e->op == EXPECT_LE && e->number >= most) ||
		 (e->op == EXPECT_LT && e->number > most);
	never = (e->op == EXPECT_LT && e->number <= 0) || (e->op == EXPECT_LE && e->number < 0) ||
		(e->op == EXPECT_GT && e->number >= most) ||
		(e->op == EXPECT_GE && e->number > most) ||
		(e->op == EXPECT_EQ && (e->number < 0 || e->number > most));
	return always && counts ? "it holds whatever happens" : never ? "it can never hold" : NULL;
}

/* Returns what the expectation needs but the experiment lacks, or NULL. */
static const char *expect__missing(const struct expect *e, const struct expect_names *x)
{
	static const struct {
		const char *top;
		bool roles;
	} needs[] = {
		{"split_brain", true}, {"writes", false},   {"reads", false},	 {"checks", false},
		{"latency", false},    {"requests", false}, {"recovery", false},
	};
	static const char *const led[] = {"availability.leaderless", "availability.t_",
					  "availability.old_claim"};
	bool leaders = false;

	if (x->guard)
		return NULL;
	if (!x->n_faults && (e->window == WINDOW_FAULT || e->window == WINDOW_RECOVERY))
		return "there is no fault, so this window never comes";
	if (!x->n_faults && begins(e->metric->path, "recovery.time"))
		return "there is no fault to recover from";
	if (!x->n_probes && expect__is_about(e, "probes"))
		return "nothing measures it: there are no probes in observe:";
	if (x->no_lab && expect__is_about(e, "servers"))
		return "there is no lab, so no server is watched";
	if (x->no_vrrp && expect__is_about(e, "wire"))
		return "nothing measures it: no role in observe: has `system: vrrp`";
	for (size_t i = 0; i < ARRAY_SIZE(needs); i++)
		if (expect__is_about(e, needs[i].top) &&
		    !(needs[i].roles ? x->n_resources : x->n_workloads))
			return needs[i].roles
				       ? "nothing measures it: there are no roles in observe:"
				       : "nothing measures it: there are no workloads in observe:";
	for (size_t i = 0; i < ARRAY_SIZE(led); i++)
		leaders |= begins(e->metric->path, led[i]);
	if (leaders && !x->n_resources)
		return "nothing measures it: there are no roles in observe:";
	return missing_check(e->metric->path, x);
}

/* ---- names that the experiment does not define ---- */

#define ALL_SHOWN 5 /* of more names, only one is shown */

struct list {
	const char *what;
	const char *const *v;
	size_t n;
	bool members; /* also ENDPOINT/MEMBER */
};

static int unknown(const struct list *l, const char *name, size_t len, struct error *err)
{
	_cleanup_(cleanup_text) struct text t = {0};
	_cleanup_free_ char *own = xstrndup(name, len);
	const char *near = nearest__word(own, l->v, l->n);

	if (near)
		return err__set(err, -EINVAL, "no %s `%.60s`; did you mean `%.60s`?", l->what, own,
				near);
	if (!l->n)
		return err__set(err, -EINVAL, "no %s `%.60s`: there are none", l->what, own);
	if (l->n > ALL_SHOWN)
		return err__set(err, -EINVAL, "no %s `%.60s`; expected one of %zu, such as `%.60s`",
				l->what, own, l->n, l->v[0]);
	for (size_t i = 0; i < l->n; i++)
		text__add(&t, "%s`%.40s`", !i ? "" : i + 1 == l->n ? " or " : ", ", l->v[i]);
	return err__set(err, -EINVAL, "no %s `%.60s`; expected %s", l->what, own, t.v ? t.v : "?");
}

static int find(const struct list *l, const char *name, size_t len, struct error *err)
{
	for (size_t i = 0; i < l->n; i++) {
		size_t n = strlen(l->v[i]);

		if (!strncmp(name, l->v[i], n) &&
		    (len == n || (l->members && len > n && name[n] == '/')))
			return 0;
	}
	return unknown(l, name, len, err);
}

/* Find several names, which are separated by @between. */
static int find_each(const struct list *l, const char *names, const char *between,
		     const char **ret_at, struct error *err)
{
	int r = 0;

	for (const char *s = names; !r; s += strcspn(s, between) + 1) {
		*ret_at = s;
		r = find(l, s, strcspn(s, between), err);
		if (!s[strcspn(s, between)])
			break;
	}
	return r;
}

/* The name of a check is the name of its workload, sometimes with a suffix. */
static int find_check(const struct expect_names *x, const char *name, struct error *err)
{
	static const char *const more[] = {"", "-tokens", "-fence", "-final"};

	for (size_t i = 0; i < x->n_workloads; i++) {
		size_t n = strlen(x->workloads[i]);

		for (size_t k = 0; k < ARRAY_SIZE(more); k++) {
			if (strncmp(name, x->workloads[i], n) || strcmp(name + n, more[k]))
				continue;
			if (x->checks && !strcmp(x->checks[i], "none"))
				return err__set(err, -EINVAL, "workload `%.60s` has no check",
						name);
			return 0;
		}
	}
	return unknown(&(struct list){"workload", x->workloads, x->n_workloads}, name, strlen(name),
		       err);
}

static int find_status(const char *status, struct error *err)
{
	size_t n = strspn(status, "0123456789");

	if ((n == 3 && !status[n] && *status >= '1' && *status <= '5') || !strcmp(status, "none"))
		return 0;
	return err__set(
		err, -EINVAL,
		"no status `%.60s`; expected a number from 100 to 599, or `none` for no answer",
		status);
}

static int check_index(const struct expect *e, const struct metric_step *step, const char *index,
		       const struct expect_names *x, const char **ret_at, struct error *err)
{
	static const char *const metrics[] = {"attempts", "connections", "syn"};
	const struct list faults = {"fault", x->faults, x->n_faults},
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
		return 0; /* a position, which cannot be checked here */
	if (expect__is_about(e, "faults") && !strcmp(step->key, "name"))
		return find(&faults, index, strlen(index), err);
	if (expect__is_about(e, "probes"))
		return find(&probes, index, strlen(index), err);
	if (expect__is_about(e, "checks"))
		return find_check(x, index, err);
	if (!strcmp(step->key, "resource"))
		return find(&resources, index, strlen(index), err);
	if (!strcmp(step->key, "metric@"))
		return find(&metric, index, strcspn(index, "@"), err);
	if (!strcmp(step->key, "endpoint") && x->requested)
		return find(&requested, index, strlen(index), err);
	if (!strcmp(step->key, "side") && x->endpoints)
		return find_each(&endpoints, index, ",", ret_at, err);
	if (!strcmp(step->key, "from>to") && x->endpoints)
		return find_each(&endpoints, index, ">", ret_at, err);
	return 0;
}

/* explore/links/links.h */
#define LINK_USERS "unaffected", "slower", "errors", "hangs", "never came back"

/* Check a value that is a word, if its path has only certain words. */
static int check_word(const struct expect *e, struct error *err)
{
	static const struct {
		const char *path;
		const char *const words[11];
	} known[] = {
		{"checks[name].verdict", {"pass", "fail", "unknown"}},
		{"probes[name].verdict", {"pass", "fail"}},
		{"checks[name].check",
		 {"set", "register", "cas", "counter", "queue", "lock", "token", "fence", "agree"}},
		{"herd.kind",
		 {"none", "cache stampede", "reconnect flood", "connection storm", "retry storm"}},
		{"links[from>to].cut", {LINK_USERS}},
		{"links[from>to].delay", {LINK_USERS}},
		{"links[from>to].reset", {LINK_USERS}},
		{"status", {"complete", "interrupted", "aborted", "failed", "crashed"}},
	};

	for (size_t i = 0; i < ARRAY_SIZE(known); i++) {
		struct list words = {"such value", known[i].words};

		while (words.v[words.n])
			words.n++;
		if (!strcmp(known[i].path, e->metric->path))
			return find(&words, e->word, strlen(e->word), err);
	}
	return 0;
}

/*
 * Checks that the experiment defines the names in brackets, after `in` and in the value. If not,
 * returns -EINVAL, and @ret_at points to the wrong name in a string of @e.
 */
static int expect__check_names(const struct expect *e, const struct expect_names *x,
			       const char **ret_at, struct error *err)
{
	const struct list faults = {"fault", x->faults, x->n_faults};
	struct metric_step steps[METRIC_STEPS_MAX];
	size_t n = metric__steps(e->metric, steps);
	int r = 0;

	*ret_at = e->fault;
	if (e->fault)
		r = find(&faults, e->fault, strlen(e->fault), err);
	for (size_t i = 0; i < n && !r; i++)
		if (e->index[i])
			r = check_index(e, &steps[i], e->index[i], x, ret_at, err);
	if (r || !e->word)
		return r;
	*ret_at = e->word;
	return check_word(e, err);
}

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

/* A Sentinel only watches and never leads. So a path without a name does not mean it. */
static bool only_watches(const json_t *x)
{
	const char *system = json_string_value(json_object_get(x, "system"));

	return system && !strcmp(system, "sentinel");
}

static bool position(const char *s, size_t *ret)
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

/* Does @x have the name @index? The name is its member @key, or two members: `key>other`. */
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

/* The service or workload that @x belongs to, if any. */
static const char *owner_of(const json_t *x)
{
	static const char *const names[] = {"service", "workload", "node"};
	const char *s = NULL;

	for (size_t i = 0; i < ARRAY_SIZE(names) && !s; i++)
		s = json_string_value(json_object_get(x, names[i]));
	return s;
}

/* Find `name@owner`; or the element of that name without an owner; or the only one of that name. */
static const json_t *owned(const json_t *a, const struct metric_step *step, const char *index,
			   struct error *why)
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
			 "there are %zu of %s `%.60s`: say which one, as in %s[%.60s@%.60s]", found,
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
			if (!only_watches(x)) {
				only = x;
				n++;
			}
		if (n == 1)
			return only;
		if (n)
			err__set(why, -ENOENT, "there are %zu of %s: say which, as in %s[%.*s]", n,
				 step->name, step->name, (int)strcspn(step->key, "@"), step->key);
		else
			err__set(why, -ENOENT, "there are no %s", step->name);
		return NULL;
	}
	if (strchr(step->key, '@')) {
		x = owned(a, step, index, why);
		if (x || (why && why->code))
			return x;
	} else {
		json_array_foreach(a, i, x) {
			if (is_named(x, step->key, index))
				return x;
		}
	}
	x = position(index, &i) ? json_array_get(a, i) : NULL;
	if (!x)
		err__set(why, -ENOENT, "no %.*s `%.60s` in %s", (int)strcspn(step->key, "@"),
			 step->key, index, step->name);
	return x;
}

static const json_t *named(const json_t *o, const struct metric_step *step, const char *index,
			   struct error *why)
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
		err__set(why, -ENOENT, "there are %zu of %s: say which, as in %s[%s]",
			 json_object_size(o), step->name, step->name, step->key);
	return x;
}

static const json_t *element_at(const json_t *a, const struct metric_step *step, const char *index,
				struct error *why)
{
	size_t i = 0;
	const json_t *x = index && position(index, &i) ? json_array_get(a, i) : NULL;

	if (!x)
		err__set(why, -ENOENT, "%s has the positions [0] to [%zu]", step->name,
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
			x = named(x, &steps[i], e->index[i], why);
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
		return s && !strcmp(s, e->word) == (e->op == EXPECT_EQ);
	case TYPE_LEVEL:
		return s && *s == 'L' && compare(e->op, s[1] - '0', e->number);
	case TYPE_BOOL:
		return json_is_boolean(value) && compare(e->op, json_is_true(value), e->number);
	default:
		return json_is_number(value) && compare(e->op, json_number_value(value), e->number);
	}
}
