// SPDX-License-Identifier: GPL-2.0-only
/*
 * phases.c: evaluates a few metrics in each phase exactly as an expectation does, so that the table
 * of phases cannot contradict the verdict.
 */
#include "judge/verdict/phases.h"
#include "judge/analysis/analysis.h"
#include "judge/analysis/format.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/overlaps.h"
#include "judge/verdict/expect.h"
#include "judge/verdict/paths.h"
#include "judge/verdict/summary.h"
#include "judge/verdict/windowed.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/json.h"

#include <math.h>
#include <string.h>

/* Each phase costs a pass over all operations, so more faults than this share one row. */
#define FAULT_ROWS_MAX 16
/* For the same reason, more workloads than this have no rows of their own. */
#define WORKLOAD_ROWS_MAX 6
/* The name of a row lists up to this many faults. */
#define NAMES_MAX 3

/* A shorter time without a fault is only the handover from one fault to the next. */
#define GAP_MIN_NS (100 * NS_PER_MS)
/* Fewer requests than this in less than a second do not show a rate. */
#define RATE_REQUESTS_MIN 10
#define BETWEEN "between faults"

/* A smaller change than these is left to the table, because a busy host can cause it. */
#define ERROR_RATE_STEP 0.01
#define LATENCY_FACTOR 2
#define LATENCY_STEP_MS 10

/* Only the paths of these expectations are used. All of them count requests by when they were due. */
static const struct {
	const char *name, *expectation;
} columns[] = {
	{"requests", "requests.due > 0"},
	{"error_rate", "requests.error_rate > 0%"},
	{"p50_ms", "latency.intended_ms.p50 > 0ms"},
	{"p95_ms", "latency.intended_ms.p95 > 0ms"},
	{"p99_ms", "latency.intended_ms.p99 > 0ms"},
};

static void set_column(json_t *row, size_t column, const struct analysis *part)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	const json_t *first = json_object_get(row, columns[column].name);
	struct error ignored = {0};
	struct metric_value v;

	if (expect__parse(columns[column].expectation, &e, &ignored))
		return;
	v = summary__value(part, e->metric);
	if (first &&
	    !windowed__is_diluted(e->metric, metric_value__from_json(first, e->metric->unit), v))
		return;
	json_object_del(json_object_get(row, "bounds"), columns[column].name);
	json_object_set_new(row, columns[column].name, metric_value__json(v, e->metric->unit));
	if (metric_value__bound(v))
		json_object_set_new(json_object_get(row, "bounds"), columns[column].name,
				    json_string(metric_value__bound(v)));
}

static void set_columns(const struct analysis *part, json_t *row)
{
	for (size_t i = 0; i < ARRAY_SIZE(columns); i++)
		set_column(row, i, part);
}

static const char *bound_of(const json_t *row, const char *name)
{
	return json__text(json_object_get(row, "bounds"), name, "");
}

/* Begins another clause in @t. */
static void add_separator(struct text *t)
{
	text__add(t, "%s", t->n ? ", and " : "");
}

static void add_workload(const json_t *row, struct text *t)
{
	if (json_object_get(row, "workload"))
		text__add(t, " of workload `%s`", json__text(row, "workload", ""));
}

static void describe_errors(const json_t *row, const json_t *baseline, struct text *t)
{
	const double rate = json__number(row, "error_rate", NAN);
	const double before = json__number(baseline, "error_rate", 0);
	const double noise =
		2 * sqrt(before * (1 - before) / fmax(1, json__number(row, "requests", 1)));

	if (!(rate >= before + fmax(ERROR_RATE_STEP, noise)) || *bound_of(row, "error_rate"))
		return;
	add_separator(t);
	text__add(t, "%.1f %% of the requests", 100 * rate);
	add_workload(row, t);
	text__add(t, " failed");
	if (before >= ERROR_RATE_STEP)
		text__add(t, " (%.1f %% in the baseline)", 100 * before);
}

static struct formatted as_latency(double ms)
{
	struct formatted f;

	snprintf(f.v, sizeof(f.v), ms < 999.5 ? "%.3g ms" : "%.2f s", ms < 999.5 ? ms : ms / 1000);
	return f;
}

static void describe_latency(const json_t *row, const json_t *baseline, struct text *t)
{
	static const char *const names[] = {"p50_ms", "p95_ms"};

	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		const double ms = json__number(row, names[i], NAN);
		const double before = json__number(baseline, names[i], NAN);
		const char *bound = bound_of(row, names[i]);

		if (!(ms >= LATENCY_FACTOR * before && ms >= before + LATENCY_STEP_MS) ||
		    !strcmp(bound_of(baseline, names[i]), "at least"))
			continue;
		add_separator(t);
		text__add(t, "the %.3s response time", names[i]);
		add_workload(row, t);
		text__add(t, " rose from %s to %s%s%s", as_latency(before).v, bound,
			  *bound ? " " : "", as_latency(ms).v);
		return;
	}
}

static void describe_change(const json_t *row, const json_t *baseline, struct text *t)
{
	describe_errors(row, baseline, t);
	/* If most requests time out, the percentiles only repeat the timeout. */
	if (json__number(row, "error_rate", 0) < 0.5)
		describe_latency(row, baseline, t);
}

/* Returns the element of "workloads" in @row that is of the same workload as @part, or NULL. */
static const json_t *same_workload(const json_t *row, const json_t *part)
{
	const json_t *x;
	size_t i;

	json_array_foreach(json_object_get(row, "workloads"), i, x)
		if (json_equal(json_object_get(x, "workload"), json_object_get(part, "workload")))
			return x;
	return NULL;
}

/* An earlier fault may still have effects, so the sentence says when it happened, and not why. */
static json_t *change_json(const json_t *row, const json_t *baseline)
{
	const char *phase = json__text(row, "window", "");
	const json_t *parts = json_object_get(row, "workloads"), *part;
	_cleanup_(cleanup_text) struct text t = {0};
	size_t i;

	/* The pooled numbers also change when only the mix of the workloads does. */
	json_array_foreach(parts, i, part)
		describe_change(part, same_workload(baseline, part), &t);
	if (!parts)
		describe_change(row, baseline, &t);
	if (!t.n || !strcmp(phase, "baseline"))
		return json_null();
	if (!strcmp(phase, BETWEEN))
		return json_sprintf("Between the faults, %s.", t.v);
	if (!strcmp(phase, "recovery"))
		return json_sprintf("After the faults, %s.", t.v);
	return json_sprintf("During %s, %s.", strcmp(phase, "fault") ? phase : "the faults", t.v);
}

/* No request is due after the planned duration, while the last ones are still in flight. */
static struct window planned_time(const struct history *h)
{
	return (struct window){0, h->duration_ns > 0 ? h->duration_ns : INT64_MAX};
}

/* Counts by scheduled start time only; requests.due moves a request in flight into the fault. */
static size_t count_scheduled(const struct history *h, const struct windows *times, int workload)
{
	const int64_t end_ns = planned_time(h).end_ns;
	size_t n = 0;

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const size_t k = windows__after(times, o.scheduled_ns);

		if (workload == ALL_WORKLOADS || workload == o.workload)
			n += o.scheduled_ns < end_ns && k < times->n &&
			     times->v[k].start_ns <= o.scheduled_ns;
	}
	return n;
}

/* Returns for how long within @times @workload, or any, was running. */
static int64_t loaded_time(const struct analysis *a, const struct windows *times, int workload)
{
	_cleanup_(cleanup_windows) struct windows loaded = {0};

	for (size_t i = 0; i < a->h->n_workloads; i++)
		for (size_t k = 0; k < times->n; k++) {
			const struct window w = window__intersect(
				a->h->workloads[i].active,
				window__intersect(times->v[k], planned_time(a->h)));

			if (window__exists(w) &&
			    (workload == ALL_WORKLOADS || (size_t)workload == i))
				*ARRAY_ADD(loaded.v, loaded.n) = w;
		}
	windows__merge(&loaded);
	return windows__length(&loaded);
}

/* Returns the requests of @f per second, or -1 if a workload has only touched the phase. */
static double rate_in(const struct analysis *a, const struct request_filter *f)
{
	const size_t n = count_scheduled(a->h, f->times, f->workload);
	const int64_t all_ns = windows__length(f->times);
	const int64_t ns = loaded_time(a, f->times, f->workload) ?: all_ns;

	if (n < RATE_REQUESTS_MIN && ns < NS_PER_S && 2 * ns < all_ns)
		return -1;
	return (double)n * NS_PER_S / (double)ns;
}

/* Adds the numbers of the requests of @f to @row. Returns false if there are none. */
static bool measure(const struct analysis *a, const struct request_filter *f, json_t *row)
{
	json_object_set_new(row, "bounds", json_object());
	windowed__requests(a, f, set_columns, row);
	json_object_set_new(row, "requests_per_s", json_rate(rate_in(a, f)));
	return json__number(row, "requests", 0) > 0;
}

static void measure_workloads(const struct analysis *a, struct request_filter f, json_t *row)
{
	json_auto_t *parts = json_array();
	size_t with_requests = 0;

	for (size_t i = 0; i < a->h->n_workloads; i++)
		with_requests += window__exists(a->h->workloads[i].active);
	if (with_requests < 2 || with_requests > WORKLOAD_ROWS_MAX)
		return;
	for (size_t i = 0; i < a->h->n_workloads; i++) {
		json_auto_t *part = json_pack("{s:s}", "workload", a->h->workloads[i].name);

		f.workload = (int)i;
		if (window__exists(a->h->workloads[i].active) && measure(a, &f, part))
			json_array_append(parts, part);
	}
	json_object_set(row, "workloads", parts);
}

/* @faults is borrowed. */
static void add_row(const struct analysis *a, const char *name, json_t *faults,
		    const struct windows *times, json_t *rows)
{
	const struct request_filter all = {times, ALL_WORKLOADS};
	const int64_t ns = windows__length(times);
	const json_t *first = json_array_get(rows, 0);
	size_t at = json_array_size(rows);
	json_auto_t *row = NULL;

	if (ns <= 0 || times->v[0].start_ns >= planned_time(a->h).end_ns)
		return;
	row = json_pack("{s:s,s:O,s:o,s:o}", "window", name, "faults", faults, "from_s",
			json_seconds(times->v[0].start_ns), "duration_s", json_seconds(ns));
	if (!measure(a, &all, row))
		return;
	measure_workloads(a, all, row);
	json_object_set_new(row, "change",
			    change_json(row, strcmp(json__text(first, "window", ""), "baseline")
						     ? NULL
						     : first));
	while (at && json__number(json_array_get(rows, at - 1), "from_s", 0) >
			     json__number(row, "from_s", 0))
		at--;
	json_array_insert(rows, at, row);
}

static void add_phase(const struct analysis *a, enum expect_phase phase, const char *kind,
		      const char *fault, json_t *rows)
{
	const struct expect e = {.phase = phase, .fault = (char *)fault};
	_cleanup_free_ char *name = xasprintf("%s%s%s", kind, fault ? " " : "", fault ?: "");
	json_auto_t *faults = json_pack("[s*]", fault);
	_cleanup_(cleanup_windows) struct windows times = {0};
	struct error ignored = {0};

	if (!windowed__times(a, &e, &times, &ignored))
		add_row(a, name, faults, &times, rows);
}

/* Returns the names of the faults in @set, and lists them in @t. */
static json_t *list_names(const struct history_fault *const *faults, uint32_t set, struct text *t)
{
	const size_t n = (size_t)__builtin_popcount(set),
		     listed = n > NAMES_MAX ? NAMES_MAX - 1 : n;
	json_t *names = json_array();

	for (size_t i = FAULT_ROWS_MAX; i-- > 0;) {
		if (!(set >> i & 1))
			continue;
		if (json_array_size(names) < listed)
			text__add(t, "%s%s", json_array_size(names) ? " + " : "", faults[i]->name);
		json_array_append_new(names, json_string(faults[i]->name));
	}
	if (listed < n)
		text__add(t, " + %zu more", n - listed);
	return names;
}

static void add_combination(const struct analysis *a, const struct history_fault *const *faults,
			    const struct fault_combination *c, json_t *rows)
{
	const bool several = __builtin_popcount(c->active) > 1;
	_cleanup_(cleanup_text) struct text name = {0};
	json_auto_t *active = NULL;

	text__add(&name, several ? "faults " : "fault ");
	active = list_names(faults, c->active, &name);
	text__add(&name, "%s", c->ended ? " after " : several ? "" : " alone");
	json_decref(list_names(faults, c->ended, &name));
	add_row(a, name.v, active, &c->times, rows);
}

static void add_faults(const struct analysis *a, const struct history_fault *const *faults,
		       size_t n, json_t *rows)
{
	_cleanup_(overlaps__free) struct fault_combinations c = {0};

	if (n <= FAULT_ROWS_MAX)
		overlaps__compute(faults, n, &c);
	if (n > FAULT_ROWS_MAX || c.n > COMBINATIONS_MAX)
		return add_phase(a, IN_FAULT, "fault", NULL, rows);
	for (size_t i = 0; i < n; i++)
		if (!(c.overlapping >> i & 1))
			add_phase(a, IN_NAMED_FAULT, "fault", faults[i]->name, rows);
	for (size_t i = 0; i < c.n; i++)
		add_combination(a, faults, &c.v[i], rows);
}

static void add_gaps(const struct analysis *a, json_t *rows)
{
	const struct windows *faults = &a->timing.faults;
	_cleanup_(cleanup_windows) struct windows times = {0};
	json_auto_t *none = json_array();

	for (size_t i = 1; i < faults->n; i++) {
		const struct window w = {faults->v[i - 1].end_ns, faults->v[i].start_ns};

		if (window__length(w) >= GAP_MIN_NS)
			*ARRAY_ADD(times.v, times.n) = w;
	}
	if (times.n)
		add_row(a, BETWEEN, none, &times, rows);
}

static int by_start(const void *x, const void *y)
{
	const struct history_fault *const *f = x, *const *g = y;
	const int64_t a = (*f)->actual.v[0].start_ns, b = (*g)->actual.v[0].start_ns;

	return CMP(a, b) ?: CMP(*f, *g);
}

/*
 * Adds the times of @f to its entry of the experiment, among the *@n in @v. A fault on a role is recorded
 * for each server, but its phase must not depend on which of them had the role.
 */
static void add_as_written(const struct history_fault *f, struct history_fault *v, size_t *n)
{
	const char *name = f->written_as ?: f->name;
	size_t i = 0;

	while (i < *n && strcmp(v[i].name, name) != 0)
		i++;
	*n += i == *n;
	v[i].name = name;
	for (size_t k = 0; k < f->actual.n; k++)
		*ARRAY_ADD(v[i].actual.v, v[i].actual.n) = f->actual.v[k];
}

json_t *phases__json(const struct analysis *a)
{
	const struct history *h = a->h;
	_cleanup_free_ struct history_fault *written = xcalloc(h->n_faults + 1, sizeof(*written));
	_cleanup_free_ const struct history_fault **active =
		xcalloc(h->n_faults + 1, sizeof(void *));
	json_t *rows = json_array();
	size_t n = 0;

	if (!h->n_ops)
		return rows;
	for (size_t i = 0; i < h->n_faults; i++)
		if (h->faults[i].actual.n)
			add_as_written(&h->faults[i], written, &n);
	for (size_t i = 0; i < n; i++) {
		windows__merge(&written[i].actual);
		active[i] = &written[i];
	}
	qsort(active, n, sizeof(void *), by_start);
	add_phase(a, IN_BASELINE, "baseline", NULL, rows);
	add_faults(a, active, n, rows);
	add_gaps(a, rows);
	add_phase(a, IN_RECOVERY, "recovery", NULL, rows);
	for (size_t i = 0; i < n; i++)
		free(written[i].actual.v);
	return rows;
}
