// SPDX-License-Identifier: GPL-2.0-only
#include "explore/vary/summary.h"

#include "judge/analysis/format.h"
#include "judge/verdict/expect.h"
#include "judge/verdict/paths.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/json.h"
#include "lib/text.h"

#include <math.h>
#include <string.h>

/* Above this load average per CPU, servers lose capacity to other processes. */
#define LOAD_MAX 2
/* Runs of the same schedule may differ by this much. */
#define TIME_NOISE_S 0.5

static const char *const verdict_names[] = {[RESULT_PASS] = "pass",
					    [RESULT_FAIL] = "fail",
					    [RESULT_UNKNOWN] = "unknown",
					    [RESULT_INVALID] = "invalid"};

static const struct vary_summary_metric {
	const char *path, *label;
	enum metric_unit unit;
} metrics[] = {
	{"requests.error_rate", "error rate", UNIT_RATIO},
	{"latency.intended_ms.p50", "latency p50", UNIT_MS},
	{"latency.intended_ms.p99", "latency p99", UNIT_MS},
	{"availability.gap_s", "longest gap", UNIT_SECONDS},
	{"recovery.time_s", "recovery", UNIT_SECONDS},
	{"writes.lost", "lost writes", UNIT_COUNT},
};

/* ---- one trial ---- */

static const char *text_at(const struct vary_summary *c, struct grid_point p, size_t axis)
{
	return c->axes[axis].v[p.at[axis]].text;
}

/* Return {at, values}. */
static json_t *position_json(const struct vary_summary *c, struct grid_point p)
{
	json_t *at = json_array(), *values = json_object();

	for (size_t i = 0; i < c->n_axes; i++) {
		json_array_append_new(at, json_integer((json_int_t)p.at[i]));
		json_object_set_new(values, c->axes[i].name, json_string(text_at(c, p, i)));
	}
	return json_pack("{s:o,s:o}", "at", at, "values", values);
}

static json_t *value_json(struct metric_value v, enum metric_unit unit)
{
	_cleanup_(cleanup_text) struct text t = {0};

	text__add(&t, "%s",
		  v.kind == VALUE_AT_LEAST  ? ">= "
		  : v.kind == VALUE_AT_MOST ? "<= "
					    : "");
	if (v.kind == VALUE_NEVER)
		text__add(&t, "never");
	else if (unit == UNIT_RATIO)
		text__add(&t, "%.3g %%", v.number * 100);
	else if (unit == UNIT_COUNT)
		text__count(&t, (int64_t)v.number);
	else
		text__seconds(&t, (int64_t)(v.number * (unit == UNIT_MS ? NS_PER_MS : NS_PER_S)));
	return json_pack("{s:o,s:s?,s:s}", "value", metric_value__json(v, unit), "bound",
			 metric_value__bound(v), "text", t.v);
}

static json_t *measure(const json_t *summary)
{
	json_t *all = json_object();

	for (size_t i = 0; i < ARRAY_SIZE(metrics); i++) {
		_cleanup_free_ char *text = xasprintf("%s == 0", metrics[i].path);
		_cleanup_(cleanup_expect) struct expect *e = NULL;
		struct error why = {0};
		struct metric_value v;

		if (expect__parse(text, &e, &why))
			continue;
		v = expect__value(e, summary, NULL, &why);
		if (v.kind != VALUE_UNKNOWN)
			json_object_set_new(all, metrics[i].path, value_json(v, metrics[i].unit));
	}
	return all;
}

/*
 * Return the seconds from the last heal until the clients stopped, or NULL if none followed the last
 * fault. The run goes on while their last requests hang, but nothing asks then whether the system is
 * back.
 */
static json_t *time_after_heal(const json_t *summary, int64_t planned_ns)
{
	const double end_s = fmin(json__number(summary, "duration_s", 0),
				  planned_ns > 0 ? (double)planned_ns / NS_PER_S : INFINITY);
	double heal_s = -1;
	const json_t *f;
	size_t i;

	json_array_foreach(json_object_get(summary, "faults"), i, f)
		if (json__number(f, "cleared_at_s", end_s) < end_s - TIME_NOISE_S)
			heal_s = fmax(heal_s, json__number(f, "cleared_at_s", 0));
	return heal_s < 0 || trial_result__unhealed_fault(summary) ? NULL
								   : json_real(end_s - heal_s);
}

json_t *vary_summary__trial(const struct vary_summary *c, size_t id, struct grid_point p,
			    const struct trial_result *result, const json_t *summary,
			    int64_t planned_ns)
{
	/* The numbers of a run that a guard has cut short cannot be compared with the others. */
	const bool is_whole = result->verdict != RESULT_INVALID &&
			      strcmp(json__text(summary, "status", ""), "aborted") != 0;
	json_t *trial =
		json_pack("{s:I,s:o}", "id", (json_int_t)id, "dir", json_sprintf("trials/%zu", id));

	json_object_update_new(trial, position_json(c, p));
	json_object_update_new(
		trial, json_pack("{s:s,s:o,s:o*,s:o}", "verdict", verdict_names[result->verdict],
				 "reason", json_utf8(*result->reason ? result->reason : NULL),
				 "after_heal_s", time_after_heal(summary, planned_ns), "metrics",
				 is_whole ? measure(summary) : json_object()));
	return trial;
}

static enum trial_verdict recovery_of(const json_t *trial)
{
	const json_t *time = json_object_get(json_object_get(trial, "metrics"), "recovery.time_s");

	if (!time || !strcmp(json__text(time, "bound", ""), "at least"))
		return RESULT_UNKNOWN;
	return json_is_number(json_object_get(time, "value")) ? RESULT_PASS : RESULT_FAIL;
}

static struct boundary_search recovery_boundary(const struct vary_summary *c)
{
	struct boundary_search b = c->boundary;

	b.of_recovery = true;
	return b;
}

bool vary_summary__read_trial(const struct vary_summary *c, const json_t *trial,
			      struct boundary_trial *ret)
{
	const json_t *at = json_object_get(trial, "at");
	struct boundary_trial t = {0};

	for (size_t i = 0; i < c->n_axes; i++) {
		t.point.at[i] = (size_t)json_integer_value(json_array_get(at, i));
		if (t.point.at[i] >= c->axes[i].n)
			return false;
	}
	for (enum trial_verdict v = RESULT_PASS; v <= RESULT_INVALID; v++)
		if (!strcmp(json__text(trial, "verdict", ""), verdict_names[v]))
			t.verdict = v;
	if (t.verdict == RESULT_RUNNING)
		return false;
	t.recovery = t.verdict == RESULT_INVALID ? RESULT_INVALID : recovery_of(trial);
	*ret = t;
	return true;
}

/* ---- points ---- */

/* Return the elements of @list, which are trials or points, that are at @p, as a new array. */
static json_t *select_at(const struct vary_summary *c, const json_t *list, struct grid_point p)
{
	json_auto_t *position = position_json(c, p);
	json_t *found = json_array(), *x;
	size_t i;

	json_array_foreach(list, i, x)
		if (json_equal(json_object_get(x, "at"), json_object_get(position, "at")))
			json_array_append(found, x);
	return found;
}

struct vary_summary_sample {
	double number;
	json_t *value;
};
ORDER_BY(by_number, struct vary_summary_sample, number);

/* Of an even number of runs, the median is the higher of the two in the middle. */
static json_t *medians(const json_t *runs)
{
	_cleanup_free_ struct vary_summary_sample *v =
		xcalloc(json_array_size(runs) + 1, sizeof(*v));
	json_t *all = json_object(), *run;

	for (size_t m = 0; m < ARRAY_SIZE(metrics); m++) {
		size_t i, n = 0;

		json_array_foreach(runs, i, run) {
			json_t *x =
				json_object_get(json_object_get(run, "metrics"), metrics[m].path);

			if (x)
				v[n++] = (struct vary_summary_sample){
					json__number(x, "value", INFINITY), x};
		}
		qsort(v, n, sizeof(*v), by_number);
		if (n)
			json_object_set(all, metrics[m].path, v[n / 2].value);
	}
	return all;
}

/* Return the run that explains the verdict of a point: one that failed, or else passed. */
static const json_t *typical_run(const json_t *runs)
{
	static const enum trial_verdict order[] = {RESULT_FAIL, RESULT_PASS, RESULT_UNKNOWN};
	const json_t *run;
	size_t i;

	for (size_t k = 0; k < ARRAY_SIZE(order); k++)
		json_array_foreach(runs, i, run)
			if (!strcmp(json__text(run, "verdict", ""), verdict_names[order[k]]))
				return run;
	return json_array_get(runs, 0);
}

static json_t *point_json(const struct vary_summary *c, struct grid_point p,
			  const struct point_tally *t)
{
	static const char *const names[] = {[POINT_UNTRIED] = "unknown",
					    [POINT_PASS] = "pass",
					    [POINT_FAIL] = "fail",
					    [POINT_MIXED] = "mixed",
					    [POINT_UNKNOWN] = "unknown"};
	json_auto_t *runs = select_at(c, c->trials, p);
	const json_t *typical = typical_run(runs);
	const struct boundary_search b = recovery_boundary(c);
	const struct point_tally recovery = boundary__tally(&b, p);
	json_t *point = position_json(c, p);

	json_object_update_new(
		point,
		json_pack("{s:s,s:I,s:I,s:I,s:I,s:I,s:s?,s:s?,s:O*,s:o}", "verdict",
			  names[t->verdict], "passed", (json_int_t)t->passed, "failed",
			  (json_int_t)t->failed, "inconclusive",
			  (json_int_t)(t->unknown + t->invalid), "recovered",
			  (json_int_t)recovery.passed, "stayed_down", (json_int_t)recovery.failed,
			  "reason", json__text(typical, "reason", NULL), "dir",
			  json__text(typical, "dir", NULL), "after_heal_s",
			  json_object_get(typical, "after_heal_s"), "metrics", medians(runs)));
	return point;
}

static json_t *points_json(const struct vary_summary *c)
{
	json_t *points = json_array();

	for (size_t x = 0; x < c->boundary.size[0]; x++)
		for (size_t y = 0; y < c->boundary.size[1]; y++) {
			const struct grid_point p = {{x, y}};
			const struct point_tally t = boundary__tally(&c->boundary, p);

			if (t.passed + t.failed + t.unknown + t.invalid)
				json_array_append_new(points, point_json(c, p, &t));
		}
	return points;
}

/* Return the index of @p in @points, or SIZE_MAX. */
static size_t find_point(const struct vary_summary *c, const json_t *points, struct grid_point p)
{
	json_auto_t *found = select_at(c, points, p);

	for (size_t i = 0; i < json_array_size(points); i++)
		if (json_array_get(points, i) == json_array_get(found, 0))
			return i;
	return SIZE_MAX;
}

/* ---- findings ---- */

static bool has_verdict(const json_t *point, const char *verdict)
{
	return !strcmp(json__text(point, "verdict", ""), verdict);
}

/* Write " passes in 3 of 3 runs", or the like. */
static void describe_runs(const json_t *point, struct text *t)
{
	const int64_t passed = json__integer(point, "passed", 0),
		      failed = json__integer(point, "failed", 0),
		      inconclusive = json__integer(point, "inconclusive", 0);

	text__add(t, " %s in %lld of ", failed ? "breaks" : "passes",
		  (long long)(failed ?: passed));
	text__plural(t, passed + failed, "run", "runs");
	if (inconclusive)
		text__add(t, " (%lld more inconclusive)", (long long)inconclusive);
}

static void add_finding(json_t *result, const struct text *t)
{
	json_array_append_new(json_object_get(result, "findings"), json_utf8(t->v));
}

/* Write "With rate=30, the" or "The". */
static void describe_line(const struct vary_summary *c, const struct grid_line *line,
			  struct text *t)
{
	if (c->n_axes > 1)
		text__add(t, "With %s=%s, the", c->axes[!line->axis].name,
			  text_at(c, line->origin, !line->axis));
	else
		text__add(t, "The");
}

/* Write " recovers in 3 of 3 runs", or the like. A system may only stay down until its run ends. */
static void describe_recovery(const json_t *point, struct text *t)
{
	const int64_t up = json__integer(point, "recovered", 0),
		      down = json__integer(point, "stayed_down", 0);

	text__add(t, " %s in %lld of ", down ? "stays down" : "recovers", (long long)(down ?: up));
	text__plural(t, up + down, "run", "runs");
	if (down && json_object_get(point, "after_heal_s"))
		text__add(t, ", for the %.1f s that are left",
			  json__number(point, "after_heal_s", 0));
}

static bool has_threshold(const json_t *result, size_t from, size_t to)
{
	const json_t *threshold;
	size_t i;

	json_array_foreach(json_object_get(result, "thresholds"), i, threshold)
		if ((size_t)json__integer(threshold, "from", 0) == from &&
		    (size_t)json__integer(threshold, "to", 0) == to)
			return true;
	return false;
}

static void add_threshold(const struct vary_summary *c, const struct grid_line *line,
			  struct threshold threshold, bool of_recovery, json_t *result)
{
	const json_t *points = json_object_get(result, "points");
	const size_t from = find_point(c, points, grid_line__point(line, threshold.from)),
		     to = find_point(c, points, grid_line__point(line, threshold.to));
	const json_t *low = json_array_get(points, from), *high = json_array_get(points, to),
		     *failing = has_verdict(low, "fail") ? low : high;
	void (*const describe)(const json_t *, struct text *) =
		of_recovery ? describe_recovery : describe_runs;
	const char *subject = of_recovery ? "recovery" : "verdict";
	const struct axis *axis = &c->axes[line->axis];
	_cleanup_(cleanup_text) struct text t = {0};

	if (has_threshold(result, from, to))
		return;
	json_array_append_new(json_object_get(result, "thresholds"),
			      json_pack("{s:s,s:s,s:I,s:I}", "of", subject, "variable", axis->name,
					"from", (json_int_t)from, "to", (json_int_t)to));
	describe_line(c, line, &t);
	text__add(&t, " %s between %s=%s, which",
		  of_recovery ? "recovery threshold is" : "failure threshold is", axis->name,
		  axis->v[threshold.from].text);
	describe(low, &t);
	text__add(&t, ", and %s, which", axis->v[threshold.to].text);
	describe(high, &t);
	if (!of_recovery && failing == low)
		text__add(&t, ". At %s", axis->v[threshold.from].text);
	if (!of_recovery)
		text__add(&t, ": %s", json__text(failing, "reason", "?"));
	if (!of_recovery && json__integer(failing, "stayed_down", 0)) {
		text__add(&t, ". It");
		describe_recovery(failing, &t);
	}
	text__add(&t, ".");
	add_finding(result, &t);
}

static void add_thresholds(const struct vary_summary *c, const struct boundary_search *b,
			   const struct grid_line *line, json_t *result)
{
	struct threshold thresholds[AXIS_VALUES_MAX];
	const size_t n = boundary__thresholds(b, line, thresholds);
	_cleanup_(cleanup_text) struct text t = {0};

	if (n > 1) {
		describe_line(c, line, &t);
		text__add(&t, " %s is not monotonic in %s: it has %zu thresholds.",
			  b->of_recovery ? "recovery" : "verdict", c->axes[line->axis].name, n);
		add_finding(result, &t);
	}
	for (size_t i = 0; i < n; i++)
		add_threshold(c, line, thresholds[i], b->of_recovery, result);
}

static size_t count_points(const json_t *points, const char *verdict)
{
	const json_t *point;
	size_t i, n = 0;

	json_array_foreach(points, i, point)
		n += has_verdict(point, verdict);
	return n;
}

static void describe_values(const json_t *point, struct text *t)
{
	const char *name, *separator = "";
	json_t *value;

	json_object_foreach(json_object_get(point, "values"), name, value) {
		text__add(t, "%s%s=%s", separator, name, json_string_value(value));
		separator = " ";
	}
}

static bool has_verdict_threshold(const json_t *result)
{
	const json_t *threshold;
	size_t i;

	json_array_foreach(json_object_get(result, "thresholds"), i, threshold)
		if (!strcmp(json__text(threshold, "of", ""), "verdict"))
			return true;
	return false;
}

/* Without a threshold, say what was seen instead. It holds only for the points that were tried. */
static void add_no_threshold(json_t *result)
{
	const json_t *points = json_object_get(result, "points");
	_cleanup_(cleanup_text) struct text t = {0};

	text__add(&t, "No failure threshold was found: of ");
	text__plural(&t, (int64_t)json_array_size(points), "point", "points");
	text__add(&t, " tried, %zu passed and %zu broke the system.", count_points(points, "pass"),
		  count_points(points, "fail"));
	add_finding(result, &t);
}

static void add_mixed(json_t *result)
{
	const json_t *point;
	size_t i;

	json_array_foreach(json_object_get(result, "points"), i, point) {
		_cleanup_(cleanup_text) struct text t = {0};

		if (!has_verdict(point, "mixed"))
			continue;
		text__add(&t, "The runs disagree at ");
		describe_values(point, &t);
		text__add(&t, ", which");
		describe_runs(point, &t);
		text__add(&t, ": %s", json__text(point, "reason", "?"));
		text__add(&t, "%s", t.v[t.n - 1] == '.' ? "" : ".");
		add_finding(result, &t);
	}
}

static void add_unknown(json_t *result)
{
	const json_t *points = json_object_get(result, "points"), *point;
	_cleanup_(cleanup_text) struct text t = {0};
	size_t i;

	json_array_foreach(points, i, point) {
		if (!has_verdict(point, "unknown"))
			continue;
		text__plural(&t, (int64_t)count_points(points, "unknown"), "point is",
			     "points are");
		text__add(&t, " inconclusive, which is neither a pass nor a failure. At ");
		describe_values(point, &t);
		text__add(&t, ": %s", json__text(point, "reason", "?"));
		text__add(&t, "%s", t.v[t.n - 1] == '.' ? "" : ".");
		add_finding(result, &t);
		return;
	}
}

/* A longer fault leaves less time for the recovery, which may look like a threshold. */
static void add_unequal_times(json_t *result)
{
	_cleanup_(cleanup_text) struct text t = {0};
	double shortest = INFINITY, longest = 0;
	const json_t *trial;
	size_t i;

	json_array_foreach(json_object_get(result, "trials"), i, trial) {
		longest = fmax(longest, json__number(trial, "after_heal_s", 0));
		if (recovery_of(trial) == RESULT_FAIL)
			shortest = fmin(shortest, json__number(trial, "after_heal_s", INFINITY));
	}
	if (shortest >= longest - TIME_NOISE_S)
		return;
	text__add(
		&t,
		"Runs that did not recover had as little as %.1f s after their last fault, and others up to %.1f s. They may only have lacked the time; a longer `duration` would show that.",
		shortest, longest);
	add_finding(result, &t);
}

static void add_host_load(json_t *result)
{
	_cleanup_(cleanup_text) struct text t = {0};
	const json_t *trial;
	double highest = 0;
	size_t i;

	json_array_foreach(json_object_get(result, "trials"), i, trial)
		if (has_verdict(trial, "fail"))
			highest = fmax(highest, json__number(trial, "load_per_cpu", 0));
	if (highest <= LOAD_MAX)
		return;
	text__add(
		&t,
		"This host had a load average of up to %.0f per CPU when trials failed, so the system may tolerate more on an idle one.",
		highest);
	add_finding(result, &t);
}

/* ---- the result ---- */

static json_t *variables_json(const struct vary_summary *c)
{
	json_t *all = json_array();

	for (const struct axis *a = c->axes; a < c->axes + c->n_axes; a++) {
		json_t *values = json_array();

		for (size_t i = 0; i < a->n; i++)
			json_array_append_new(values, json_pack("{s:s,s:f}", "text", a->v[i].text,
								"number", a->v[i].number));
		json_array_append_new(all,
				      json_pack("{s:s,s:b,s:o}", "name", a->name, "logarithmic",
						a->logarithmic, "values", values));
	}
	return all;
}

static json_t *metrics_json(const struct vary_summary *c)
{
	json_auto_t *measured = medians(c->trials);
	json_t *all = json_array();

	for (size_t i = 0; i < ARRAY_SIZE(metrics); i++)
		if (json_object_get(measured, metrics[i].path))
			json_array_append_new(all,
					      json_pack("{s:s,s:s,s:s}", "path", metrics[i].path,
							"label", metrics[i].label, "unit",
							metric_unit__name(metrics[i].unit)));
	return all;
}

json_t *vary_summary__json(const struct vary_summary *c)
{
	struct grid_line lines[BOUNDARY_LINES_MAX];
	const size_t n = boundary__lines(&c->boundary, lines);
	const struct boundary_search recovery = recovery_boundary(c);
	struct grid_point next;
	json_t *result = json_pack(
		"{s:s,s:b,s:[],s:[],s:o,s:O,s:o,s:o}", "name", c->name, "complete",
		c->boundary.n == json_array_size(c->trials) && !boundary__next(&c->boundary, &next),
		"findings", "thresholds", "points", points_json(c), "trials", c->trials, "metrics",
		metrics_json(c), "variables", variables_json(c));

	for (size_t i = 0; i < n; i++) {
		add_thresholds(c, &c->boundary, &lines[i], result);
		add_thresholds(c, &recovery, &lines[i], result);
	}
	if (!has_verdict_threshold(result))
		add_no_threshold(result);
	add_unequal_times(result);
	add_mixed(result);
	add_unknown(result);
	add_host_load(result);
	return result;
}
