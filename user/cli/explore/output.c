// SPDX-License-Identifier: GPL-2.0-only
/* output.c: prints the progress and the result of `chaos explore`. */
#include <errno.h>
#include <math.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "cli/cli.h"
#include "cli/explore/cmd_explore.h"
#include "explore/links/links.h"
#include "explore/variant.h"
#include "judge/analysis/format.h"
#include "judge/verdict/verdict.h"
#include "lib/clock.h"
#include "lib/json.h"

static int fail(int status, int r, struct error *err)
{
	if (!err->msg[0])
		err__set(err, r, "%s", strerror(-r));
	return cli__fail(status, err);
}

/* ---- the search: one line per trial, and on a terminal a status line below them ---- */

static bool on_terminal(void)
{
	return !cli_quiet && cli__is_terminal();
}

static void clear_status(void)
{
	if (on_terminal())
		cli__print_frame("\r\033[K", 4);
}

static void draw_status(const struct search_progress *p)
{
	const int elapsed_s = (int)(p->elapsed_ns / NS_PER_S),
		  budget_s = (int)(p->budget_ns / NS_PER_S);
	char line[160];
	int n;

	if (!on_terminal())
		return;
	n = snprintf(line, sizeof(line), "\r\033[K%s: trial %zu, %zu running, %d:%02d of %d:%02d",
		     p->phase, p->trial, p->running, elapsed_s / 60, elapsed_s % 60, budget_s / 60,
		     budget_s % 60);
	cli__print_frame(line, (size_t)n);
	fflush(stdout);
}

static void print_trial(size_t id, const struct trial_result *s, const char *faults)
{
	static const char *const codes[] = {[RESULT_FAIL] = "\033[1;31m",
					    [RESULT_PASS] = "\033[32m",
					    [RESULT_UNKNOWN] = "\033[33m",
					    [RESULT_INVALID] = "\033[2m"};
	const bool colour = cli__colour();

	if (cli_quiet)
		return;
	clear_status();
	printf("%4zu  ", id);
	if (colour)
		cli__print_frame(codes[s->verdict], strlen(codes[s->verdict]));
	printf("%-9s", trial_verdict_names[s->verdict]);
	if (colour)
		cli__print_frame("\033[0m", 4);
	printf("  %s%s%s\n", faults, *s->reason ? ": " : "", s->reason);
	fflush(stdout);
}

static void print_resumed(const char *dir, size_t n_trials, uint64_t seed)
{
	if (!cli_quiet)
		printf("resuming the search in %s, after %zu trial%s, with its seed %llu\n", dir,
		       n_trials, n_trials == 1 ? "" : "s", (unsigned long long)seed);
}

static void print_suspect(size_t id)
{
	if (cli_quiet)
		return;
	clear_status();
	printf("      Trial %zu is repeated with more time, because the next one on its servers went wrong.\n",
	       id);
	fflush(stdout);
}

static void print_overloaded(void)
{
	if (!cli_quiet)
		printf("      Availability is poor in some runs without faults too. "
		       "From now on a trial that only affects availability is inconclusive.\n");
}

static void print_comparing(void)
{
	if (cli_quiet)
		return;
	clear_status();
	printf("      Each finding is now compared with runs without faults, in addition to --for and --trials.\n");
	fflush(stdout);
}

static void print_skipped(const char *path, const char *faults)
{
	clear_status();
	fprintf(stderr,
		"chaos: warning: %s is not replayed: the experiment lacks a server or a role for `%s`\n",
		path, faults);
}

static const struct search_ui progress_ui = {.resumed = print_resumed,
					     .progress = draw_status,
					     .trial_done = print_trial,
					     .suspect = print_suspect,
					     .overloaded = print_overloaded,
					     .comparing = print_comparing,
					     .skipped = print_skipped};

static void print_example(const char *outcome, const json_t *x, const char *dir)
{
	if (x)
		printf("  %s in %d of %d runs: %s (%s/%s)\n", outcome,
		       (int)json__integer(x, "n", 0), (int)json__integer(x, "runs", 0),
		       json__text(x, "words", ""), dir, json__text(x, "dir", ""));
}

static void print_findings(const char *label, const json_t *list, const char *dir)
{
	const json_t *f;
	size_t i;

	json_array_foreach(list, i, f) {
		printf("\n%s: %s\n", label, json__text(f, "broke", ""));
		print_example("breaks", json_object_get(f, "breaks"), dir);
		print_example("passes", json_object_get(f, "passes"), dir);
		if (json_object_get(f, "others"))
			printf("  The last run that broke also violates: %s\n",
			       json__text(f, "others", ""));
		if (json_is_true(json_object_get(f, "shrinking")))
			printf("  Shrinking has not finished: a smaller fault may break the system too\n");
		if (json_is_true(json_object_get(f, "may_be_late")))
			printf("  The last writes are among the lost ones; if they may only be late, set a longer `settle`\n");
		if (json_is_true(json_object_get(f, "reused")))
			printf("  That run had the servers and the data of earlier trials\n");
		if (json_object_get(f, "file"))
			printf("  Reproduce it: chaos run %s/%s\n", dir, json__text(f, "file", ""));
	}
}

static void print_search(const struct search_result *r, const char *dir)
{
	const size_t n = json_array_size(json_object_get(r->report, "found"));
	const json_t *unconfirmed = json_object_get(r->report, "unconfirmed"), *sentence;
	size_t i;

	print_findings("Found", json_object_get(r->report, "found"), dir);
	print_findings("Seen only once", unconfirmed, dir);
	printf("\n%s in %s",
	       n			      ? as_plural((int64_t)n, "finding", "findings").v
	       : json_array_size(unconfirmed) ? "Nothing confirmed"
	       : r->outcome == SEARCH_CONTROL_FAILED ? "No finding that needs a fault"
						     : "Nothing found",
	       as_plural((int64_t)r->n_trials, "trial", "trials").v);
	if (r->n_inconclusive)
		printf(", %zu of them inconclusive", r->n_inconclusive);
	printf(".\n");
	json_array_foreach(json_object_get(r->report, "classes"), i, sentence)
		printf("  %s\n", json_string_value(sentence));
	printf("All trials: %s/explore.html\n", dir);
	fflush(stdout);
}

/* A violation that needs no fault is as small as a finding can be. Returns the exit status. */
static int print_control(const struct search_result *result, const char *dir)
{
	const struct trial_result *control = &result->control;

	if (control->verdict != RESULT_FAIL)
		return cli__error(
			EXIT_USAGE,
			"this experiment is inconclusive without any fault, so no trial could be judged: %s; see %s/%s",
			control->reason, dir, result->control_dir);
	printf("\nFound: %s\n"
	       "  It needs no fault. To search past it, `allow` that metric or remove its expectation.\n"
	       "  Reproduce it: chaos run %s/%s/experiment.yaml\n",
	       control->reason, dir, result->control_dir);
	return EXIT_EXPECTATION;
}

static bool has_servers(const struct experiment *e)
{
	for (size_t i = 0; i < e->n_nodes; i++)
		if (e->nodes[i].n_run)
			return true;
	return false;
}

/* With @links, the expectations about links are evaluated. */
static void warn_of_ignored(const struct experiment *e, bool links)
{
	for (size_t i = 0; i < e->n_guards; i++)
		if (!variant__can_evaluate(e->guards[i].text, true))
			fprintf(stderr,
				"chaos: warning: the guard `%s` is ignored: it is about a fault of the file\n",
				e->guards[i].text);
	for (size_t i = 0; i < e->n_expect; i++) {
		const bool of_link = links__is_expectation(e->expect[i].text);

		if (of_link ? !links : !variant__can_evaluate(e->expect[i].text, true))
			fprintf(stderr, "chaos: warning: `%s` is ignored: it is about a %s\n",
				e->expect[i].text, of_link ? "link" : "fault of the file");
	}
	for (size_t i = 0; i < e->n_expect; i++)
		if (variant__can_evaluate(e->expect[i].text, true) &&
		    !variant__can_expect(e->expect[i].text, true))
			fprintf(stderr,
				"chaos: warning: `%s` is ignored: it depends on the length of its phase, which each trial chooses\n",
				e->expect[i].text);
		else if (variant__can_expect(e->expect[i].text, true) &&
			 variant__is_met_by_length(e->expect[i].text))
			fprintf(stderr,
				"chaos: warning: a trial that is longer than `duration` may meet `%s` despite an outage; limit `requests.failed` or `availability.gap` instead\n",
				e->expect[i].text);
}

int cli__explore_search(const struct experiment *e, const struct explore_options *o)
{
	_cleanup_(search_result__reset) struct search_result result = {0};
	struct error err = {0};
	int r;

	if (!has_servers(e))
		return cli__error(
			EXIT_USAGE,
			"%s: no servers in `lab`; the search starts its own. For running services, use --vary or --links",
			e->file);
	if (e->until_stopped)
		return cli__error(
			EXIT_USAGE,
			"%s: the run without faults would never end; expected a time such as `duration: 10s`",
			e->file);
	if (e->n_faults && !cli_quiet)
		printf("The faults of %s are ignored\n", e->file);
	warn_of_ignored(e, false);
	if (explore__reuses_labs(e, o) && !cli_quiet)
		printf("The servers of a trial that passes are used again; --fresh starts new ones each time\n");

	r = explore__search(e, o, &progress_ui, &result, &err);
	clear_status();
	if (result.report && result.n_trials)
		print_search(&result, o->out);
	if (r && result.outcome == SEARCH_FOUND)
		printf("The findings have not yet been compared with runs without faults.\n");
	fflush(stdout);
	if (r == -EINTR)
		return cli__error(EXIT_INTERRUPTED, "interrupted; run the same command to resume");
	if (r)
		return fail(r == -EINVAL ? EXIT_USAGE : EXIT_RUNTIME, r, &err);
	if (result.outcome == SEARCH_CONTROL_FAILED)
		return print_control(&result, o->out);
	return result.outcome == SEARCH_FOUND ? EXIT_EXPECTATION : EXIT_PASS;
}

/* ---- --vary ---- */

static const char *value_text(const json_t *variable, size_t i)
{
	return json__text(json_array_get(json_object_get(variable, "values"), i), "text", "");
}

static size_t index_of(const json_t *point, size_t axis)
{
	return (size_t)json_integer_value(json_array_get(json_object_get(point, "at"), axis));
}

static void print_points(const json_t *result)
{
	const json_t *variable = json_array_get(json_object_get(result, "variables"), 0),
		     *metrics = json_object_get(result, "metrics"), *point, *m;
	int width = (int)fmax(10, (double)strlen(json__text(variable, "name", "")));
	size_t i, k;

	json_array_foreach(json_object_get(result, "points"), i, point)
		width = (int)fmax(width, (double)strlen(value_text(variable, index_of(point, 0))));
	printf("\n  %*s  %-7s  %6s", width, json__text(variable, "name", ""), "verdict", "failed");
	json_array_foreach(metrics, k, m)
		printf("  %11s", json__text(m, "label", ""));
	json_array_foreach(json_object_get(result, "points"), i, point) {
		const json_t *values = json_object_get(point, "metrics");
		const int failed = (int)json__integer(point, "failed", 0),
			  runs = failed + (int)json__integer(point, "passed", 0);
		char failures[32] = "-";

		if (runs)
			snprintf(failures, sizeof(failures), "%d of %d", failed, runs);
		printf("\n  %*s  %-7s  %6s", width, value_text(variable, index_of(point, 0)),
		       json__text(point, "verdict", ""), failures);
		json_array_foreach(metrics, k, m)
			printf("  %11s",
			       json__text(json_object_get(values, json__text(m, "path", "")),
					  "text", "-"));
	}
	printf("\n  These values cover the whole run, not only its faults. Of several runs, they are the median.\n");
}

static bool stays_down(const json_t *point)
{
	return json__integer(point, "stayed_down", 0) && !json__integer(point, "recovered", 0);
}

/* Return the mark of the point (@x, @y), or a space. SIZE_MAX stands for any index. */
static char mark_at(const json_t *points, size_t x, size_t y)
{
	const json_t *point;
	size_t i;

	json_array_foreach(points, i, point) {
		const char *verdict = json__text(point, "verdict", "");

		if ((x == SIZE_MAX || index_of(point, 0) == x) &&
		    (y == SIZE_MAX || index_of(point, 1) == y))
			return !strcmp(verdict, "pass")	   ? 'o'
			       : !strcmp(verdict, "fail")  ? stays_down(point) ? '#' : 'X'
			       : !strcmp(verdict, "mixed") ? '~'
							   : '?';
	}
	return ' ';
}

/* The heat map has a row or a column for each value that was tried. */
static void print_heat_map(const json_t *result)
{
	const json_t *variables = json_object_get(result, "variables"),
		     *points = json_object_get(result, "points"),
		     *x_axis = json_array_get(variables, 0), *y_axis = json_array_get(variables, 1);
	const size_t width = json_array_size(json_object_get(x_axis, "values"));

	printf("\n  %10s\n", json__text(y_axis, "name", ""));
	for (size_t y = json_array_size(json_object_get(y_axis, "values")); y--;) {
		if (mark_at(points, SIZE_MAX, y) == ' ')
			continue;
		printf("  %10s |", value_text(y_axis, y));
		for (size_t x = 0; x < width; x++)
			if (mark_at(points, x, SIZE_MAX) != ' ')
				printf("  %*c", (int)strlen(value_text(x_axis, x)),
				       mark_at(points, x, y));
		printf("\n");
	}
	printf("  %10s  ", "");
	for (size_t x = 0; x < width; x++)
		if (mark_at(points, x, SIZE_MAX) != ' ')
			printf("  %s", value_text(x_axis, x));
	printf("  %s\n\n  o passes   X breaks   # breaks and stays down   ~ the runs disagree   ? inconclusive\n",
	       json__text(x_axis, "name", ""));
}

static void print_variation(const json_t *result, const char *dir)
{
	const json_t *finding;
	size_t i;

	if (json_array_size(json_object_get(result, "variables")) > 1)
		print_heat_map(result);
	else
		print_points(result);
	printf("\n");
	json_array_foreach(json_object_get(result, "findings"), i, finding)
		printf("%s\n", json_string_value(finding));
	if (!json_is_true(json_object_get(result, "complete")))
		printf("The search is not complete; run the same command to continue it.\n");
	printf("Plots and all trials: %s/explore.html\n", dir);
}

static int64_t sum_of(const json_t *points, const char *key)
{
	const json_t *point;
	int64_t n = 0;
	size_t i;

	json_array_foreach(points, i, point)
		n += json__integer(point, key, 0);
	return n;
}

int cli__explore_vary(const struct experiment *e, const struct vary_options *vary,
		      const struct explore_options *o, bool json)
{
	json_auto_t *result = NULL;
	struct error err = {0};
	int r;

	cli_quiet |= json;
	r = explore__vary(e, vary, o, &progress_ui, &result, &err);
	clear_status();
	if (result && json)
		cli__print_json(result);
	else if (result)
		print_variation(result, o->out);
	fflush(stdout);
	if (r == -EINTR)
		return cli__error(EXIT_INTERRUPTED, "interrupted; run the same command to resume");
	if (r)
		return fail(r == -EINVAL ? EXIT_USAGE : EXIT_RUNTIME, r, &err);
	if (sum_of(json_object_get(result, "points"), "failed"))
		return EXIT_EXPECTATION;
	if (sum_of(json_object_get(result, "points"), "passed"))
		return EXIT_PASS;
	return cli__error(EXIT_RUNTIME, "no trial was conclusive");
}

/* ---- links ---- */

static void print_link(const json_t *link, const json_t *result, size_t number, size_t total,
		       bool repeated)
{
	if (cli_quiet)
		return;
	printf("  %zu of %zu  %s > %s: %s: %s%s\n", number, total, json__text(link, "from", ""),
	       json__text(link, "to", ""), json__text(result, "fault", ""),
	       json__text(result, "says", ""), repeated ? "; repeating it" : "");
	fflush(stdout);
}

#define ROW "  %-30s %-16s %-16s %s"

static const char *trial_cell(const json_t *trial)
{
	const char *impact = json__text(trial, "user", "");

	if (json_array_size(json_object_get(trial, "killed")))
		return "kills a server";
	if (strcmp(impact, "unaffected") != 0)
		return impact;
	if (json_object_get(trial, "shed"))
		return "shed";
	return json_object_get(trial, "abandoned") ? "stops the calls" : impact;
}

static const char *table_cell(const json_t *link, const char *fault)
{
	const json_t *f;
	size_t i;

	json_array_foreach(json_object_get(link, "faults"), i, f)
		if (!strcmp(json__text(f, "fault", ""), fault))
			return trial_cell(f);
	return "-";
}

static void print_table(const json_t *links)
{
	const json_t *link;
	size_t i;

	printf("\n" ROW "\n", "link", "cut", "delay", "reset");
	json_array_foreach(links, i, link) {
		double retries = 1; /* that of the link may be an upper bound */
		const json_t *trial;
		char name[200];
		size_t k;

		json_array_foreach(json_object_get(link, "faults"), k, trial)
			retries = fmax(retries, json__number(trial, "retries", 1));
		snprintf(name, sizeof(name), "%s > %s", json__text(link, "from", ""),
			 json__text(link, "to", ""));
		printf(ROW, name, table_cell(link, "cut"), table_cell(link, "delay"),
		       table_cell(link, "reset"));
		if (retries >= 2)
			printf("   (link: retry amplification %.0fx)", retries);
		printf("\n");
	}
}

int cli__explore_links(const struct experiment *e, const struct explore_options *o, bool json)
{
	_cleanup_free_ char *runs = xasprintf("%s/runs", o->out);
	json_auto_t *summary = NULL;
	struct error err = {0};
	int r;

	if (!e->n_workloads)
		return cli__error(
			EXIT_USAGE,
			"%s: no `workloads` in `observe`; expected clients that use the services as users do",
			e->file);
	mkdir(o->out, 0777);
	if (mkdir(runs, 0777) < 0)
		return cli__error(EXIT_USAGE, "%s: %s%s", runs, strerror(errno),
				  errno == EEXIST ? "; choose another directory with --out" : "");
	warn_of_ignored(e, true);
	r = explore__links(e, o, json ? NULL : print_link, &summary, &err);
	if (summary && json) {
		cli__print_json(summary);
	} else if (summary) {
		print_table(json_object_get(summary, "links"));
		cli__print_summary(summary, o->out);
	}
	fflush(stdout);
	if (r == -EINTR)
		return cli__error(EXIT_INTERRUPTED, "interrupted; the network has been restored");
	if (r)
		return fail(EXIT_RUNTIME, r, &err);
	return summary__verdict(summary) == VERDICT_PASS ? EXIT_PASS : EXIT_EXPECTATION;
}
