// SPDX-License-Identifier: GPL-2.0-only
/* cmd_help.c: help topics, generated from the tables of options, fault types and systems. */
#include "judge/verdict/metrics.h"
#include "judge/verdict/verdict.h"
#include "judge/verdict/expect.h"
#include "cli/cli.h"
#include "cli/man.h"
#include "cli/help_tables.h"
#include "spec/options/help.h"

#include <string.h>

static const char usage[] =
	"Usage: chaos help COMMAND    the usage of a command\n"
	"       chaos help KEY        the meaning of an experiment key, as in\n"
	"                             `chaos help delay` or `chaos help faults.delay.jitter`\n"
	"       chaos help NAME       the meaning of a metric in `expect`, as in\n"
	"                             `chaos help writes.lost`\n"
	"       chaos help system     the systems with built-in probes and workloads\n"
	"       chaos help verdict    how a run is judged\n"
	"       chaos help selectors  how to select targets on the command line\n"
	"       chaos help exit       exit statuses\n"
	"\n"
	"Keys of `spec` in an experiment:\n";

static void print_selectors(FILE *f)
{
	fputs("A selector is one of\n" SELECTORS_HELP "\n", f);
}

static void print_exit(FILE *f)
{
	fputs(cli_exit_statuses, f);
}

static void print_keys(FILE *f)
{
	help__print_names(f, &spec_table);
}

/* Topics other than keys and metrics. The last two are for `make generate` and shell completion. */
static const struct {
	const char *name;
	void (*print)(FILE *f);
} topics[] = {
	{"verdict", verdict__print_rules},
	{"system", print_systems},
	{"selectors", print_selectors},
	{"selector", print_selectors},
	{"exit", print_exit},
	{"--markdown", print_fault_table},
	{"--keys", print_keys},
};

static void print_man(const char *of)
{
	if (!strcmp(of, "commands"))
		man__print_commands(stdout);
	else if (!strcmp(of, "faults"))
		man__print_faults(stdout);
	else if (!strcmp(of, "systems"))
		man__print_systems(stdout);
	else
		help__print_man(stdout, &spec_table);
}

/* Only for the man page: command() parses the arguments itself. */
static const struct argp argp = {
	.args_doc = "[TOPIC]",
	.doc = "Explains a command, an experiment key (`faults.delay`), a metric (`writes.lost`), or one of the topics `system`, `selectors`, `verdict` and `exit`.",
};

static int command(int argc, char **argv)
{
	struct error err = {0};

	if (argc < 2 || !strcmp(argv[1], "--help")) {
		fputs(usage, stdout);
		help__print_table(stdout, &spec_table);
		return 0;
	}
	for (size_t i = 0; i < ARRAY_SIZE(topics); i++)
		if (!strcmp(argv[1], topics[i].name)) {
			topics[i].print(stdout);
			return 0;
		}
	if (!strcmp(argv[1], "--man")) {
		print_man(argc > 2 ? argv[2] : "");
		return 0;
	}
	if (help__print_key(stdout, &spec_table, argv[1], &err) &&
	    !metric__print_all(stdout, argv[1]))
		return cli__fail(EXIT_USAGE, &err);
	print_fault_examples(stdout, argv[1]);
	if (!strcmp(argv[1], "expect") || !strcmp(argv[1], "guard")) {
		puts("\nMetrics and their units:");
		metric__print_all(stdout, "");
	}
	return 0;
}

const struct command cmd_help = {
	.name = "help",
	.args = "[TOPIC]",
	.summary = "explain a command, an experiment key or a metric",
	.argp = &argp,
	.run = command,
};
