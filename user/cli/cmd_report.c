// SPDX-License-Identifier: GPL-2.0-only
#include "cli/cli.h"
#include "judge/verdict/verdict.h"
#include "lib/confine.h"

#include "cli/report.h"
#include "report/report.h"

#include <libgen.h>
#include <string.h>

enum {
	KEY_INITIAL = 0x1000, /* options without a letter */
	KEY_MODEL,
};

struct report_args {
	const char *dir, *after, *export, *workload, *history;
	enum checker model;
	int64_t initial;
	bool json, compare;
};

static const struct argp_option options[] = {
	{"compare", CLI_INTO(struct report_args, compare), NULL, 0,
	 "compare runs before and after a change; separate several run directories by commas"},
	{"export", CLI_INTO(struct report_args, export), "FILE", 0,
	 "write the operations of a workload as a Jepsen history: as EDN if FILE ends in .edn, else as lines of JSON"},
	{"workload", CLI_INTO(struct report_args, workload), "NAME", 0,
	 "which workload to export, if the run has several"},
	{"history", CLI_INTO(struct report_args, history), "FILE", 0,
	 "check a Jepsen history, in EDN or JSON"},
	{"model", KEY_MODEL, JEPSEN_MODELS, 0, "what the history must fit"},
	{"initial", KEY_INITIAL, "NUMBER", 0,
	 "what a register held before the first operation of the history (default: nothing)"},
	{"json", CLI_INTO(struct report_args, json), NULL, 0,
	 "print summary.json, or the comparison"},
	{0},
};

static void end(const struct report_args *a, struct argp_state *state)
{
	if (a->history && (a->dir || a->export))
		argp_error(state, "--history takes the place of a run directory");
	if (a->history && a->model == CHECKER_COUNT)
		argp_error(state, "--history needs --model: " JEPSEN_MODELS);
	if (!a->history && (a->model != CHECKER_COUNT || a->initial != CHECK_NIL))
		argp_error(state, "--model and --initial are for --history");
	if (a->workload && !a->export)
		argp_error(state, "--workload is for --export");
	if (!a->dir && !a->history)
		argp_error(state, "which run? Give its directory");
	if (a->compare && !a->after)
		argp_error(state, "--compare takes two: BEFORE AFTER");
	if (a->after && !a->compare)
		argp_error(state, "one run directory at a time; --compare takes two");
}

static error_t parse(int key, char *arg, struct argp_state *state)
{
	struct report_args *a = state->input;
	char *rest;

	switch (key) {
	case KEY_MODEL:
		a->model = jepsen__model(arg);
		if (a->model == CHECKER_COUNT)
			argp_error(state, "`%s` is no model; expected one of " JEPSEN_MODELS, arg);
		return 0;
	case KEY_INITIAL:
		errno = 0;
		a->initial = strtoll(arg, &rest, 10);
		if (errno || rest == arg || *rest)
			argp_error(state, "--initial %s: expected a whole number", arg);
		return 0;
	case ARGP_KEY_ARG:
		if (a->after)
			argp_error(
				state,
				"two sides to compare; separate several runs of one side by commas");
		*(a->dir ? &a->after : &a->dir) = arg;
		return 0;
	case ARGP_KEY_END:
		end(a, state);
		return 0;
	default:
		return cli__take(key, arg, state);
	}
}

static int confine_to_dirs(const struct report_args *a)
{
	_cleanup_free_ char *export = a->export ? xstrdup(a->export) : NULL;
	const char *const directories[] = {a->dir, a->after, export ? dirname(export) : NULL};

	return confine(directories, ARRAY_SIZE(directories));
}

static int command(int argc, char **argv)
{
	static const struct argp argp = {
		options, parse,
		"DIR\n--compare BEFORE[,BEFORE...] AFTER[,AFTER...]\n--history FILE --model MODEL",
		"Writes summary.json, series.csv, junit.xml and report.html of a run directory again, from its events.jsonl. With --compare: shows what became worse between two versions, and is more than noise. With --history: checks a history that was recorded by another program."
		"\vExit status of --compare: 0 nothing became worse, 1 something did."};
	struct report_args a = {.model = CHECKER_COUNT, .initial = CHECK_NIL};
	struct error err = {0};
	json_auto_t *summary = NULL;
	struct error unread = {0};
	int unwritten;

	cli__parse(&argp, argc, argv, &a);
	/* The record may be from somebody else, so give up all other access first. */
	if (confine_to_dirs(&a))
		return cli__fail(EXIT_RUNTIME, &(struct error){.msg = "cannot give up privileges"});
	if (a.compare)
		return compare__verb(a.dir, a.after, a.json);
	if (a.history)
		return jepsen__verb(a.history, a.model, a.initial, a.json);
	if (a.export)
		return jepsen__export(a.dir, a.workload, a.export);
	unwritten = report__render(a.dir, &summary, &err);
	/* Print the summary even if the report cannot be written into the directory. */
	if (unwritten && report__summary(a.dir, &summary, &unread))
		return cli__fail(EXIT_USAGE, &err);
	if (a.json)
		cli__print_json(summary);
	else if (!cli_quiet)
		cli__print_summary(summary, a.dir);
	if (unwritten)
		return cli__fail(EXIT_RUNTIME, &err);
	return summary__verdict(summary) == VERDICT_PASS ? EXIT_HOLDS : EXIT_EXPECTATION;
}

const struct command cmd_report = {"report", "DIR", "write the reports of a run directory again",
				   command};
