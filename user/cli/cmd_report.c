// SPDX-License-Identifier: GPL-2.0-only
#include "cli/cli.h"
#include "judge/verdict/verdict.h"
#include "lib/os/sandbox.h"

#include "cli/report/cmd_report.h"
#include "report/report.h"
#include "run/remote/records.h"

#include <libgen.h>
#include <string.h>

enum {
	KEY_INITIAL = 0x1000, /* options without a short form */
	KEY_MODEL,
};

struct report_args {
	const char *dir, *after, *export, *workload, *history;
	enum checker model;
	int64_t initial;
	bool json, compare, fetch, all;
};

static const struct argp_option options[] = {
	{"compare", CLI_INTO(struct report_args, compare), NULL, 0,
	 "compare runs before and after a change; separate several run directories with commas"},
	{"fetch", CLI_INTO(struct report_args, fetch), NULL, 0,
	 "for a run with `ssh`: first fetch the records that have stayed on their machines, and merge them again"},
	{"all", CLI_INTO(struct report_args, all), NULL, 0,
	 "with --compare: also list the differences that are not significant"},
	{"export", CLI_INTO(struct report_args, export), "FILE", 0,
	 "write the operations of a workload as a Jepsen history: as EDN if FILE ends in .edn, otherwise as JSON lines"},
	{"workload", CLI_INTO(struct report_args, workload), "NAME", 0,
	 "which workload to export, if the run has several"},
	{"history", CLI_INTO(struct report_args, history), "FILE", 0,
	 "check a Jepsen history, in EDN or JSON"},
	{"model", KEY_MODEL, JEPSEN_MODELS, 0, "with --history: the consistency model"},
	{"initial", KEY_INITIAL, "NUMBER", 0,
	 "with --history: the initial value of a register (default: none), or the total of a bank (default: that of the first read)"},
	{"json", CLI_INTO(struct report_args, json), NULL, 0,
	 "print summary.json, or the comparison"},
	{0},
};

static void validate_args(const struct report_args *a, struct argp_state *state)
{
	if (a->history && (a->dir || a->export))
		argp_error(state, "--history cannot be combined with a run directory");
	if (a->history && a->model == CHECKER_COUNT)
		argp_error(state, "--history needs --model: " JEPSEN_MODELS);
	if (!a->history && (a->model != CHECKER_COUNT || a->initial != CHECK_NIL))
		argp_error(state, "--model and --initial are for --history");
	if (a->initial != CHECK_NIL && a->model >= CHECKER_LOCK && a->model <= CHECKER_SET)
		argp_error(state, "--initial is for the models register, cas, session and bank");
	if (a->fetch && (a->compare || a->history || a->export))
		argp_error(state, "--fetch takes one run directory, and only --json beside it");
	if (a->all && !a->compare)
		argp_error(state, "--all is for --compare");
	if (a->workload && !a->export)
		argp_error(state, "--workload is for --export");
	if (!a->dir && !a->history)
		argp_error(state, "missing run directory");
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
			argp_error(state, "unknown model `%s`; expected one of " JEPSEN_MODELS,
				   arg);
		return 0;
	case KEY_INITIAL:
		errno = 0;
		a->initial = strtoll(arg, &rest, 10);
		if (errno || rest == arg || *rest)
			argp_error(state, "--initial %s: expected an integer", arg);
		return 0;
	case ARGP_KEY_ARG:
		if (a->after)
			argp_error(
				state,
				"two sides to compare; separate several runs of one side by commas");
		*(a->dir ? &a->after : &a->dir) = arg;
		return 0;
	case ARGP_KEY_END:
		validate_args(a, state);
		return 0;
	default:
		return cli__parse_option(key, arg, state);
	}
}

static int confine_to_dirs(const struct report_args *a)
{
	_cleanup_free_ char *export = a->export ? xstrdup(a->export) : NULL;
	_cleanup_free_ char *after = a->after ? compare__first_dir(a->after) : NULL;
	const char *const directories[] = {a->dir, after, export ? dirname(export) : NULL};

	return sandbox__enter(directories, ARRAY_SIZE(directories));
}

static const struct argp argp = {
	options,
	parse,
	"DIR\n--compare BEFORE[,BEFORE...] AFTER[,AFTER...]\n--history FILE --model MODEL",
	"Regenerates summary.json, summary.md, series.csv, junit.xml and report.html of a run directory from its events.jsonl. With --compare, shows the statistically significant changes between two versions; use at least four runs of each. With --history, checks a history recorded by another program."
	"\vWith --compare, a page with both runs is written to AFTER/compare.html, and the exit status is 1 if there is a regression, unless the verdict went from fail to pass.",
};

static int command(int argc, char **argv)
{
	struct report_args a = {.model = CHECKER_COUNT, .initial = CHECK_NIL};
	struct error err = {0};
	json_auto_t *summary = NULL;
	struct error read_err = {0};
	int write_failed, fetch_failed;

	cli__parse(&argp, argc, argv, &a);
	fetch_failed = a.fetch ? records__fetch(a.dir, &read_err) : 0;
	if (cli__fail(fetch_failed, &read_err) == -EINVAL)
		return EXIT_USAGE;
	/* The record may be untrusted, so enter the sandbox before parsing it. */
	if (confine_to_dirs(&a))
		return cli__fail(EXIT_RUNTIME, &(struct error){.msg = "cannot drop privileges"});
	if (a.fetch && records__merge(a.dir, &err))
		return cli__fail(EXIT_RUNTIME, &err);
	if (a.compare)
		return compare__command(a.dir, a.after, a.json, a.all);
	if (a.history)
		return jepsen__check(a.history, a.model, a.initial, a.json);
	if (a.export)
		return jepsen__export(a.dir, a.workload, a.export);
	write_failed = report__render(a.dir, &summary, &err);
	/* Print the summary even if the report cannot be written into the directory. */
	if (write_failed && report__summary(a.dir, &summary, &read_err))
		return cli__fail(EXIT_USAGE, &err);
	if (a.json)
		cli__print_json(summary);
	else if (!cli_quiet)
		cli__print_summary(summary, a.dir);
	if (write_failed || fetch_failed)
		return cli__fail(EXIT_RUNTIME, &err);
	return summary__verdict(summary) == VERDICT_PASS ? EXIT_PASS : EXIT_EXPECTATION;
}

const struct command cmd_report = {
	.name = "report",
	.args = "DIR",
	.summary = "regenerate the reports of a run, or compare runs",
	.argp = &argp,
	.examples = {{"Write the report of a run again", "chaos report results"},
		     {"Look for a regression between two versions",
		      "chaos report --compare old1,old2,old3,old4 new1,new2,new3,new4"}},
	.run = command,
};
