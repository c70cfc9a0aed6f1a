// SPDX-License-Identifier: GPL-2.0-only
/* compare.c: the output of `chaos report --compare`, which begins with the verdicts. */
#include "cli/cli.h"
#include "cli/report/cmd_report.h"

#include "judge/analysis/format.h"
#include "judge/judge.h"
#include "record/reader/history.h"
#include "judge/verdict/compare.h"
#include "judge/verdict/verdict.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/log.h"
#include "lib/units.h"
#include "report/report.h"

#include <math.h>
#include <string.h>

struct run_set {
	struct history *h[COMPARE_RUNS_MAX];
	json_t *summary[COMPARE_RUNS_MAX];
	size_t n;
};

static void cleanup_run_set(struct run_set *s)
{
	for (size_t i = 0; i < COMPARE_RUNS_MAX; i++) {
		history__free(s->h[i]);
		json_decref(s->summary[i]);
	}
}

/* @dirs is a comma-separated list of run directories. */
static int run_set__load(const char *dirs, struct run_set *s, struct error *err)
{
	_cleanup_free_ char *copy = xstrdup(dirs);
	char *save = NULL;

	for (char *dir = strtok_r(copy, ",", &save); dir; dir = strtok_r(NULL, ",", &save)) {
		int r;

		if (s->n == COMPARE_RUNS_MAX)
			return err__set(err, -E2BIG, "%s: more than %d runs on a side", dir,
					COMPARE_RUNS_MAX);
		r = history__load(dir, &s->h[s->n], err);
		if (r)
			return r;
		s->summary[s->n] = judge__summary_with_phases(s->h[s->n]);
		s->n++;
	}
	return s->n ? 0 : err__set(err, -EINVAL, "no run directory in `%s`", dirs);
}

#define CELL 32

static void format(const char *kind, double x, char *buf, size_t size)
{
	static const struct {
		const char *kind;
		double ns;
	} times[] = {{"s", NS_PER_S}, {"ms", NS_PER_MS}, {"us", NS_PER_US}};
	char plain[CELL] = "";

	if (!isfinite(x)) {
		snprintf(buf, size, "%s", isnan(x) ? "-" : "never");
		return;
	}
	for (size_t i = 0; i < ARRAY_SIZE(times); i++)
		if (!strcmp(kind, times[i].kind)) {
			units__format_duration((int64_t)(fabs(x) * times[i].ns), plain,
					       sizeof(plain));
			snprintf(buf, size, "%s%s", x < 0 ? "-" : "", plain);
			return;
		}
	if (!strcmp(kind, "level"))
		snprintf(buf, size, "L%.3g", x);
	else if (!strcmp(kind, "bool"))
		snprintf(buf, size, "%s", x == 0 ? "no" : x == 1 ? "yes" : "some");
	else if (!strcmp(kind, "fraction"))
		snprintf(buf, size, "%.3g %%", 100 * x);
	else if (!strcmp(kind, "per_s"))
		snprintf(buf, size, "%.4g/s", x);
	else if (fabs(x) >= 1e9)
		snprintf(buf, size, "%.4g", x);
	else
		snprintf(buf, size, x == floor(x) ? "%.0f" : "%.4g", x);
}

/* Format the change as "+12 %", or as the absolute difference if the first value is 0. */
static void format_change(const char *kind, double before, double change, char *buf, size_t size)
{
	double percent = change / fabs(before) * 100;
	char plain[CELL - 2];

	if (!strcmp(kind, "level") || !strcmp(kind, "bool") || isnan(change)) {
		snprintf(buf, size, "%s", "");
	} else if (!strcmp(kind, "fraction")) {
		snprintf(buf, size, "%+.3g points", 100 * change);
	} else if (before != 0 && fabs(percent) < 1000) {
		snprintf(buf, size, "%+.3g %%", percent);
	} else if (before != 0) {
		snprintf(buf, size, "x %.3g", (before + change) / before);
	} else {
		format(kind, change, plain, sizeof(plain));
		snprintf(buf, size, "%s%s", change > 0 ? "+" : "", plain);
	}
}

/* ---- the tables, as rows of strings below a row of headings ---- */

/* Takes ownership of both rows. */
static void add_row(json_t *table, json_t *headings, json_t *row)
{
	if (!json_array_size(table))
		json_array_append(table, headings);
	json_decref(headings);
	json_array_append_new(table, row);
}

static double median(const json_t *row, const char *key)
{
	return json__text(row, key, NULL) ? INFINITY : json__number(row, key, NAN);
}

static json_t *with_bound(const json_t *row, const char *key, const char *value)
{
	const char *bound = json__text(row, key, NULL);

	if (!bound)
		return json_string(value);
	return json_sprintf("%s %s", strcmp(bound, "at least") ? "<=" : ">=", value);
}

enum { P_COLUMN = 5 };

static void add_metric(json_t *table, const json_t *x, const char *label)
{
	char before[CELL], after[CELL], change[CELL], noise[CELL];
	const char *kind = json_is_true(json_object_get(x, "fraction")) ? "fraction"
									: json__text(x, "kind", "");
	const double p = json__number(x, "p", NAN);

	format(kind, median(x, "before_median"), before, sizeof(before));
	format(kind, median(x, "after_median"), after, sizeof(after));
	format_change(kind, json__number(x, "before_median", NAN), json__number(x, "change", NAN),
		      change, sizeof(change));
	format(kind, json__number(x, "noise", NAN), noise, sizeof(noise));
	add_row(table,
		json_pack("[sssssss]", "metric", "before", "after", "change", "noise", "p",
			  "result"),
		json_pack("[soossos]", json__text(x, "path", ""),
			  with_bound(x, "before_bound", before),
			  with_bound(x, "after_bound", after), change, noise,
			  isnan(p) ? json_string("-") : json_sprintf("%.2g", p), label));
}

/*
 * Returns the metrics whose change is larger than the noise or, without @significant, the others.
 */
static json_t *metrics_table(const json_t *c, bool significant)
{
	static const struct {
		const char *call, *label;
		bool significant;
	} classes[] = {
		{"regression", "REGRESSION", true}, {"improvement", "improvement", true},
		{"changed", "changed", true},	    {"noise", "noise", false},
		{"unknown", "inconclusive", false},
	};
	json_t *table = json_array(), *x;
	size_t i;

	for (size_t k = 0; k < ARRAY_SIZE(classes); k++)
		json_array_foreach(json_object_get(c, "numbers"), i, x)
			if (classes[k].significant == significant &&
			    !strcmp(json__text(x, "call", ""), classes[k].call))
				add_metric(table, x, classes[k].label);
	/* Single runs have no p-value. */
	if (json_array_size(json_object_get(c, "before")) +
		    json_array_size(json_object_get(c, "after")) ==
	    2)
		json_array_foreach(table, i, x)
			json_array_remove(x, P_COLUMN);
	return table;
}

/* With a NULL @expr, returns the summary, which has a verdict too. */
static const json_t *expectation_or_summary(const json_t *summary, const char *expr)
{
	return expr ? compare__expectation(summary, expr) : summary;
}

/* "pass" if all runs of @s agree, else "3 pass, 1 fail". The caller frees it. */
static char *verdicts(const struct run_set *s, const char *expr)
{
	static const char *const names[] = {"pass", "fail", "unknown", "allowed", "not judged"};
	struct text t = {0};

	for (size_t k = 0; k < ARRAY_SIZE(names); k++) {
		size_t n = 0;

		for (size_t i = 0; i < s->n; i++)
			n += !strcmp(json__text(expectation_or_summary(s->summary[i], expr),
						"verdict", "not judged"),
				     names[k]);
		if (n == s->n)
			text__add(&t, "%s", names[k]);
		else if (n)
			text__add(&t, "%s%zu %s", t.n ? ", " : "", n, names[k]);
	}
	return text__take(&t);
}

static json_t *verdict_cell(const struct run_set *s, const char *expr, const char *verdict)
{
	const char *found =
		s->n == 1 ? json__text(expectation_or_summary(s->summary[0], expr), "found", NULL)
			  : NULL;

	return found && strcmp(found, verdict) ? json_sprintf("%s (%s)", verdict, found)
					       : json_string(verdict);
}

static void add_expectations(json_t *table, const json_t *list, const struct run_set *a,
			     const struct run_set *b, json_t *seen)
{
	const json_t *x;
	size_t i;

	json_array_foreach(list, i, x) {
		const char *expr = json__text(x, "expr", "");
		_cleanup_free_ char *before = verdicts(a, expr), *after = verdicts(b, expr);

		if (json_object_get(seen, expr) || !strcmp(before, after))
			continue;
		json_object_set_new(seen, expr, json_true());
		add_row(table, json_pack("[sss]", "expectation", "before", "after"),
			json_pack("[soo]", expr, verdict_cell(a, expr, before),
				  verdict_cell(b, expr, after)));
	}
}

static json_t *expectations_table(const struct run_set *a, const struct run_set *b)
{
	const json_t *const summaries[] = {b->summary[0], a->summary[0]};
	json_auto_t *seen = json_object();
	json_t *table = json_array();

	for (size_t i = 0; i < ARRAY_SIZE(summaries); i++) {
		add_expectations(table, json_object_get(summaries[i], "expectations"), a, b, seen);
		add_expectations(table, json_object_get(summaries[i], "defaults"), a, b, seen);
	}
	return table;
}

static void add_phase(json_t *table, json_t *headings, const json_t *row, const char *side)
{
	json_t *copy = json_deep_copy(row);

	json_array_set_new(copy, 0,
			   json_sprintf("%s, %s", json_string_value(json_array_get(row, 0)), side));
	add_row(table, json_incref(headings), copy);
}

static const json_t *find_phase(const json_t *table, const json_t *row)
{
	for (size_t i = 1; i < json_array_size(table); i++)
		if (json_equal(json_array_get(json_array_get(table, i), 0), json_array_get(row, 0)))
			return json_array_get(table, i);
	return NULL;
}

/*
 * The phases of the first run of each side, in pairs. A fault on a role has the name of the node
 * that it hit, so the other run may have no such phase.
 */
static json_t *phases_table(const struct run_set *a, const struct run_set *b)
{
	json_auto_t *before = report__phase_table(a->summary[0]);
	json_auto_t *after = report__phase_table(b->summary[0]);
	json_t *table = json_array();

	for (size_t i = 1; i < json_array_size(before); i++) {
		const json_t *x = json_array_get(before, i), *y = find_phase(after, x);

		add_phase(table, json_array_get(before, 0), x, "before");
		if (y)
			add_phase(table, json_array_get(before, 0), y, "after");
	}
	for (size_t i = 1; i < json_array_size(after); i++)
		if (!find_phase(before, json_array_get(after, i)))
			add_phase(table, json_array_get(after, 0), json_array_get(after, i),
				  "after");
	return table;
}

static json_t *headline(const struct run_set *a, const struct run_set *b, const json_t *regressed)
{
	_cleanup_free_ char *before = verdicts(a, NULL), *after = verdicts(b, NULL);

	if (!strcmp(before, after) && json_array_size(regressed))
		return json_sprintf(
			"The verdict did not change: %s. But some metrics have regressed.", before);
	if (!strcmp(before, after))
		return json_sprintf("The verdict did not change: %s.", before);
	return json_sprintf("The verdict went from %s to %s.", before, after);
}

/* ---- the output ---- */

static void print_table(const char *title, const json_t *table)
{
	if (!json_array_size(table))
		return;
	printf("\n%s:\n", title);
	cli__print_table(table);
}

static void print_areas(const char *title, const json_t *areas, const char *end)
{
	const json_t *x;
	size_t i;

	printf("%s: %zu", title, json_array_size(areas));
	json_array_foreach(areas, i, x)
		printf("%s%s", i ? ", " : " (", json_string_value(x));
	printf("%s%s", json_array_size(areas) ? ")" : "", end);
}

static void print(const json_t *c, const json_t *view, bool all)
{
	const size_t n = json_array_size(json_object_get(c, "before"));
	const size_t m = json_array_size(json_object_get(c, "after"));
	const json_t *rest = json_object_get(view, "rest"), *x;
	const bool colour = cli__colour();
	size_t i;

	printf("%s%s%s\n", colour ? "\033[1m" : "", json__text(view, "headline", ""),
	       colour ? "\033[0m" : "");
	print_areas("Regressions", json_object_get(c, "regressed"), ", ");
	print_areas("improvements", json_object_get(c, "improved"), "\n");
	json_array_foreach(json_object_get(c, "warnings"), i, x)
		printf("Note: %s\n", json_string_value(x));
	print_table("Expectations whose verdict changed", json_object_get(view, "expectations"));
	print_table(n + m > 2 ? "Requests by phase, in the first run of each side"
			      : "Requests by phase",
		    json_object_get(view, "phases"));
	print_table("Metrics that changed by more than the noise",
		    json_object_get(view, "changed"));
	if (all)
		print_table("Other differences", rest);
	putchar('\n');
	if (!all && json_array_size(rest))
		printf("Other differences, within the noise or with unknown noise: %zu; --all lists them.\n",
		       json_array_size(rest) - 1);
	if (n == 1 && m == 1)
		printf("With one run on each side, the noise is estimated within the runs, but separate runs differ more.\n"
		       "Compare four runs on each side: --compare A1,A2,A3,A4 B1,B2,B3,B4\n");
	else
		printf("%zu and %zu runs: medians. A difference is reported if the exact Mann-Whitney\n"
		       "p <= 0.05 and the medians differ by more than the runs of either side do,\n"
		       "or if even the closest runs of the two sides differ by more than their own noise.\n",
		       n, m);
}

char *compare__first_dir(const char *dirs)
{
	dirs += strspn(dirs, ",");
	return xstrndup(dirs, strcspn(dirs, ","));
}

int compare__command(const char *before, const char *after, bool json, bool all)
{
	_cleanup_free_ char *dir_a = compare__first_dir(before), *dir_b = compare__first_dir(after);
	_cleanup_(cleanup_run_set) struct run_set a = {0}, b = {0};
	json_auto_t *c = NULL, *view = NULL;
	struct compare_side x, y;
	struct error err = {0};

	if (run_set__load(before, &a, &err) < 0 || run_set__load(after, &b, &err) < 0)
		return cli__fail(EXIT_USAGE, &err);
	x = (struct compare_side){(const struct history *const *)a.h,
				  (const json_t *const *)a.summary, a.n};
	y = (struct compare_side){(const struct history *const *)b.h,
				  (const json_t *const *)b.summary, b.n};
	c = compare__runs(&x, &y);
	view = json_pack("{s:o,s:O,s:[oo],s:o,s:o,s:o,s:o}", "headline",
			 headline(&a, &b, json_object_get(c, "regressed")), "warnings",
			 json_object_get(c, "warnings"), "dirs", json_utf8(dir_a), json_utf8(dir_b),
			 "expectations", expectations_table(&a, &b), "phases", phases_table(&a, &b),
			 "changed", metrics_table(c, true), "rest", metrics_table(c, false));
	if (json)
		cli__print_json(c);
	else if (!cli_quiet)
		print(c, view, all);
	/* The runs may be read-only artifacts, and the result does not depend on the page. */
	if (report__compare(dir_b, &(struct report_run){a.h[0], a.summary[0]},
			    &(struct report_run){b.h[0], b.summary[0]}, view, &err))
		log_warn("%s", err.msg);
	else if (!json && !cli_quiet)
		printf("Report: %s/compare.html\n", dir_b);
	return summary__verdict(c) == VERDICT_PASS ? EXIT_PASS : EXIT_EXPECTATION;
}
