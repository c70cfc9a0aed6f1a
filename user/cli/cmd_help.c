// SPDX-License-Identifier: GPL-2.0-only
/* cmd_help.c: what the option tables say, for people (`help`) and for editors (`schema`). */
#include "judge/verdict/metrics.h"
#include "judge/verdict/verdict.h"
#include "judge/verdict/expect.h"
#include "cli/cli.h"
#include "cli/help_tables.h"
#include "spec/options/help.h"
#include "spec/options/schema.h"
#include "spec/options/yaml.h"

#include <string.h>

static const char usage[] =
	"Usage: chaos help COMMAND    how a command is used\n"
	"       chaos help KEY        what a key of an experiment means, as in\n"
	"                             `chaos help delay` or `chaos help faults.delay.jitter`\n"
	"       chaos help NAME       what a number in `expect` means, as in\n"
	"                             `chaos help writes.lost`\n"
	"       chaos help system     the systems that can be observed and used\n"
	"       chaos help verdict    how a run is judged\n"
	"       chaos help selectors  how targets are chosen on the command line\n"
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

/* What is no key. The last two are for `make generate` and for the completion. */
static const struct {
	const char *name;
	void (*print)(FILE *f);
} topics[] = {
	{"verdict", verdict__print_rules},
	{"system", systems_help__print},
	{"selectors", print_selectors},
	{"selector", print_selectors},
	{"exit", print_exit},
	{"--markdown", faults_help__print_markdown},
	{"--keys", print_keys},
};

static void print_man(const char *of)
{
	if (!strcmp(of, "faults"))
		faults_help__print_man(stdout);
	else if (!strcmp(of, "systems"))
		systems_help__print_man(stdout);
	else
		help__print_man(stdout, &spec_table);
}

static int print_help(int argc, char **argv)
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
	faults_help__print_examples(stdout, argv[1]);
	if (!strcmp(argv[1], "expect") || !strcmp(argv[1], "guard")) {
		puts("\nNames, and their units:");
		metric__print_all(stdout, "");
	}
	return 0;
}

/* Is @s also text in YAML if it has no quotes? Not if it could be a boolean, a number or null. */
static bool is_plain_text(const char *s)
{
	static const char *const others[] = {"true", "false", "null", "yes", "no",
					     "on",   "off",   "y",    "n"};

	for (size_t i = 0; i < ARRAY_SIZE(others); i++)
		if (!strcasecmp(s, others[i]))
			return false;
	return (*s >= 'a' && *s <= 'z') || (*s >= 'A' && *s <= 'Z');
}

static void print_yaml(const json_t *j)
{
	_cleanup_free_ char *json = json_dumps(j, 0), *text = NULL;
	struct yaml y = {0};
	struct pos pos;

	yaml__parse(json, strlen(json), &y, &pos, NULL);
	for (struct yaml_node *n = y.nodes; n; n = n->next)
		if (n->kind == YAML_SCALAR && !n->plain)
			n->plain = is_plain_text(n->text);
	text = yaml__emit(y.root);
	fputs(text, stdout);
	yaml__reset(&y);
}

static int print_schema(int argc, char **argv)
{
	static const struct {
		const char *kind;
		const struct option_table *spec;
	} kinds[] = {
		{"Experiment", &spec_table},
		{"NetworkChaos", &chaosmesh_network_table},
		{"Schedule", &chaosmesh_schedule_table},
		{"Workflow", &chaosmesh_workflow_table},
	};
	const bool kubernetes = argc > 1 && !strcmp(argv[1], "--kubernetes");
	json_auto_t *schema = NULL;
	size_t i = 0;

	while (i < ARRAY_SIZE(kinds) && argc > 2 && strcmp(argv[2], kinds[i].kind) != 0)
		i++;
	if ((argc > 1 && !kubernetes) || i == ARRAY_SIZE(kinds)) {
		puts("Usage: chaos schema [--kubernetes [KIND]]\n"
		     "Prints the JSON Schema of experiment files. With it, editors complete and check them.\n"
		     "With --kubernetes: the schema of `spec` in the CustomResourceDefinition of KIND: Experiment, NetworkChaos, Schedule or Workflow.");
		return strcmp(argv[1], "--help") ? EXIT_USAGE : 0;
	}
	schema = kubernetes ? schema__build(kinds[i].spec, SCHEMA_KUBERNETES)
			    : schema__build(&experiment_table, SCHEMA_JSON);
	if (kubernetes) {
		print_yaml(schema);
	} else {
		json_object_set_new(schema, "$schema",
				    json_string("https://json-schema.org/draft/2020-12/schema"));
		cli__print_json(schema);
	}
	return 0;
}

const struct command cmd_help = {"help", "[TOPIC]", "explain a command, or a key of an experiment",
				 print_help};

const struct command cmd_schema = {
	"schema", "", "print the JSON Schema of experiment files, for editors", print_schema};
