// SPDX-License-Identifier: GPL-2.0-only
/* compare.c: `chaos report --compare` prints a table of metrics, regressions first. */
#include "cli/cli.h"
#include "cli/report/cmd_report.h"

#include "judge/judge.h"
#include "record/reader/history.h"
#include "judge/verdict/compare.h"
#include "judge/verdict/verdict.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/units.h"

#include <math.h>
#include <string.h>

/* Table width in columns. Without a terminal, it is wide enough for all reasons. */
enum { WIDTH_MIN = 80, WIDTH = 160 };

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
	} else if (before != 0 && fabs(percent) < 1000) {
		snprintf(buf, size, "%+.3g %%", percent);
	} else if (before != 0) {
		snprintf(buf, size, "x %.3g", (before + change) / before);
	} else {
		format(kind, change, plain, sizeof(plain));
		snprintf(buf, size, "%s%s", change > 0 ? "+" : "", plain);
	}
}

/* In the order of the table. */
static const struct change_class {
	const char *name, *label, *colour;
} classes[] = {
	{"regression", "REGRESSION", "\033[31m"}, {"improvement", "improvement", "\033[32m"},
	{"changed", "changed", "\033[33m"},	  {"noise", "noise", ""},
	{"unknown", "inconclusive", "\033[2m"},
};

static double median(const json_t *row, const char *key)
{
	return json__text(row, key, NULL) ? INFINITY : json__number(row, key, NAN);
}

static void print_row(const json_t *x, const struct change_class *class, unsigned int columns,
		      bool colour)
{
	char before[CELL], after[CELL], change[CELL], noise[CELL], tail[300] = "";
	const char *kind = json__text(x, "kind", ""), *path = json__text(x, "path", "");
	/* Four columns and their separators need 48; the rest is for the path and the reason. */
	int wide = columns >= 120, path_width = (int)(wide ? 52 : columns - 48),
	    len = (int)strlen(path);

	format(kind, median(x, "before_median"), before, sizeof(before));
	format(kind, median(x, "after_median"), after, sizeof(after));
	format_change(kind, json__number(x, "before_median", NAN), json__number(x, "change", NAN),
		      change, sizeof(change));
	format(kind, json__number(x, "noise", NAN), noise, sizeof(noise));
	if (wide && *json__text(x, "reason", ""))
		snprintf(tail, sizeof(tail), "  %.*s", (int)columns - 102,
			 json__text(x, "reason", ""));
	else if (wide && !isnan(json__number(x, "p", NAN)))
		snprintf(tail, sizeof(tail), "  p %.2g, spread %s", json__number(x, "p", NAN),
			 noise);
	else if (wide && !isnan(json__number(x, "noise", NAN)))
		snprintf(tail, sizeof(tail), "  99 %% CI +-%s", noise);
	/* Truncate the start of a long path, since its end is more specific. */
	printf("%s%-*s %11s %11s %10s  %s%s%s%s\n", len > path_width ? "~" : "",
	       path_width - (len > path_width),
	       len > path_width ? path + len - path_width + 1 : path, before, after, change,
	       colour ? class->colour : "", class->label, colour ? "\033[0m" : "", tail);
}

static size_t print_all(const json_t *c, const struct change_class *class, unsigned int columns,
			bool colour)
{
	const json_t *x;
	size_t i, n = 0;

	json_array_foreach(json_object_get(c, "numbers"), i, x)
		if (!strcmp(json__text(x, "call", ""), class->name)) {
			print_row(x, class, columns, colour);
			n++;
		}
	return n;
}

static void print_legend(const json_t *c)
{
	size_t n = json_array_size(json_object_get(c, "before"));
	size_t m = json_array_size(json_object_get(c, "after"));

	if (n == 1 && m == 1)
		printf("One run on each side: the noise is estimated from the variation within the runs\n"
		       "(99 %% of block-bootstrap draws), but separate runs differ more. For other\n"
		       "numbers, the noise is not known. Compare four runs on each side:\n"
		       "--compare A1,A2,A3,A4 B1,B2,B3,B4\n");
	else
		printf("%zu and %zu runs: medians. A difference is reported if the exact Mann-Whitney\n"
		       "p <= 0.05 and the medians differ by more than the runs of either side do.\n",
		       n, m);
}

static void print_verdicts(const json_t *c, const char *side)
{
	const json_t *x;
	size_t i;

	printf("Verdicts %s:", side);
	json_array_foreach(json_object_get(json_object_get(c, "verdicts"), side), i, x)
		printf("%s %s", i ? "," : "", json_string_value(x));
	putchar('\n');
}

static void print(const json_t *c, unsigned int columns, bool colour)
{
	size_t shown = 0, i, all = json_array_size(json_object_get(c, "numbers"));
	const json_t *x;
	int path_width = (int)(columns >= 120 ? 52 : columns - 48);

	json_array_foreach(json_object_get(c, "warnings"), i, x)
		printf("Note: %s\n", json_string_value(x));
	printf("%-*s %11s %11s %10s\n", path_width, "", "before", "after", "change");
	for (i = 0; i < ARRAY_SIZE(classes); i++)
		shown += print_all(c, &classes[i], columns, colour);
	printf("\n%zu more are the same on both sides, or measured on neither.\n", all - shown);
	print_legend(c);
	print_verdicts(c, "before");
	print_verdicts(c, "after");
	printf("Regressions: %lld, improvements: %lld\n",
	       (long long)json__integer(c, "regressions", 0),
	       (long long)json__integer(c, "improvements", 0));
}

int compare__command(const char *before, const char *after, bool json)
{
	_cleanup_(cleanup_run_set) struct run_set a = {0}, b = {0};
	struct compare_side x, y;
	json_auto_t *c = NULL;
	struct error err = {0};

	if (run_set__load(before, &a, &err) < 0 || run_set__load(after, &b, &err) < 0)
		return cli__fail(EXIT_USAGE, &err);
	x = (struct compare_side){(const struct history *const *)a.h,
				  (const json_t *const *)a.summary, a.n};
	y = (struct compare_side){(const struct history *const *)b.h,
				  (const json_t *const *)b.summary, b.n};
	c = compare__runs(&x, &y);
	if (json)
		cli__print_json(c);
	else if (!cli_quiet)
		print(c, cli__columns(WIDTH_MIN, WIDTH), cli__colour());
	return summary__verdict(c) == VERDICT_PASS ? EXIT_PASS : EXIT_EXPECTATION;
}
