// SPDX-License-Identifier: GPL-2.0-only
/* cmd_help.c: help topics, generated from the tables of options, fault types and systems. */
#include "cli/cli.h"
#include "cli/man.h"

#include "judge/findings/findings.h"
#include "judge/verdict/expect.h"
#include "judge/verdict/glossary.h"
#include "judge/verdict/verdict.h"
#include "spec/faults/fault_type.h"
#include "spec/options/help.h"
#include "systems/system.h"

#include <string.h>

static const char usage[] =
	"Usage: chaos help COMMAND    the usage of a command\n"
	"       chaos help KEY        the meaning of an experiment key, as in\n"
	"                             `chaos help delay` or `chaos help faults.delay.jitter`\n"
	"       chaos help NAME       the meaning of a metric in `expect`, as in\n"
	"                             `chaos help writes.lost`\n"
	"       chaos help system     the systems with built-in probes and workloads\n"
	"       chaos help verdict    how a run is judged\n"
	"       chaos help findings   what a run can report; with --json, as JSON\n"
	"       chaos help selectors  how to select targets on the command line\n"
	"       chaos help exit       exit statuses\n"
	"\n"
	"Keys of `spec` in an experiment:\n";

/* Print the Markdown table of chaos/docs/faults.md. */
static void print_fault_table(FILE *f)
{
	fputs("| fault | command |\n|---|---|\n", f);
	for (size_t i = 0; i < FAULT_TYPES; i++) {
		const struct fault_example *x = fault_types[i]->examples;

		for (size_t k = 0; k < FAULT_EXAMPLES_MAX && x[k].what; k++)
			fprintf(f, "| %s%s %s | `chaos inject %s` |\n", k ? "…" : fault_keys[i],
				k ? "" : ":", x[k].what, x[k].args);
	}
}

/* Print example commands if @key names a fault type, as "loss" or "faults.loss". */
static void print_fault_examples(FILE *f, const char *key)
{
	size_t i = 0;

	key = strncmp(key, "faults.", 7) ? key : key + 7;
	while (i < FAULT_TYPES && strcmp(fault_keys[i], key) != 0)
		i++;
	if (i == FAULT_TYPES || !fault_types[i]->examples[0].what)
		return;
	fputs("\nOn the command line:\n", f);
	for (const struct fault_example *x = fault_types[i]->examples;
	     x < fault_types[i]->examples + FAULT_EXAMPLES_MAX && x->what; x++)
		fprintf(f, "  # %s\n  chaos inject %s\n", x->what, x->args);
}

static void print_options(FILE *f, const char *what, uint16_t port, const char *options)
{
	fprintf(f, "    %-10s", what);
	if (port)
		fprintf(f, "port %u", port);
	if (options)
		fprintf(f, "%soptions: %s", port ? "; " : "", options);
	fputc('\n', f);
}

static void print_systems(FILE *f)
{
	fputs("Built-in systems, for `system` of roles and workloads:\n", f);
	for (size_t i = 0; i < n_systems; i++) {
		const struct system *s = systems[i];
		struct error err = {0};

		fprintf(f, "\n  %s\n", s->name);
		if (s->role.query) {
			print_options(f, "role", s->role.port, s->role.options);
			help__print_text(f, "", 14, s->role.help);
		}
		if (!s->store)
			continue;
		print_options(f, "workload", s->store->port, s->store->options);
		fprintf(f, "              checks: %s%s\n",
			s->store->only_requests ? "none (requests)"
			: s->store->checks	? s->store->checks
						: "all",
			system__has(s->store->checks, "register") ? " session" : "");
		if (s->store->load && s->store->load(&err) < 0)
			fprintf(f, "              %s\n", err.msg);
	}
}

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

static void print_metrics(FILE *f)
{
	glossary__print(f, "");
}

/* Topics other than keys and metrics. The last two are for `make generate` and shell completion. */
static const struct {
	const char *name;
	void (*print)(FILE *f);
} topics[] = {
	{"verdict", verdict__print_rules},
	{"metrics", print_metrics},
	{"findings", findings__print_table},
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
	.doc = "Explains a command, an experiment key (`faults.delay`), a metric (`writes.lost`), or one of the topics `system`, `selectors`, `verdict`, `metrics`, `findings` and `exit`. `metrics` and `findings` also take `--json`.",
};

static int command(int argc, char **argv)
{
	struct error err = {0};
	const char *key;

	if (argc < 2 || !strcmp(argv[1], "--help")) {
		_cleanup_free_ char *examples = cli__examples();

		fputs(usage, stdout);
		help__print_table(stdout, &spec_table);
		printf("\n%s", examples);
		return 0;
	}
	if (argc > 2 && !strcmp(argv[2], "--json") &&
	    (!strcmp(argv[1], "findings") || !strcmp(argv[1], "metrics"))) {
		json_auto_t *table =
			!strcmp(argv[1], "metrics") ? glossary__json() : findings__table();

		json_dumpf(table, stdout, JSON_INDENT(2));
		putchar('\n');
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
	/* The documents call this type of fault an operator's action. */
	key = !strcmp(argv[1], "action") || !strcmp(argv[1], "actions") ? "faults.command"
									: argv[1];
	if (help__print_key(stdout, &spec_table, key, &err) && !glossary__print(stdout, argv[1]))
		return cli__fail(EXIT_USAGE, &err);
	print_fault_examples(stdout, key);
	if (!strcmp(argv[1], "expect") || !strcmp(argv[1], "guard")) {
		puts("\nMetrics and their units:");
		glossary__print(stdout, "");
	}
	return 0;
}

const struct command cmd_help = {
	.name = "help",
	.args = "[TOPIC]",
	.summary = "explain a command, an experiment key or a metric",
	.argp = &argp,
	.examples = {{"Explain a key of the experiment file", "chaos help faults.delay"},
		     {"List what fails a run by default", "chaos help verdict"}},
	.run = command,
};
