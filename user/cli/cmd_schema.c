// SPDX-License-Identifier: GPL-2.0-only
/* cmd_schema.c: prints the schema that is derived from the option tables or the table of events. */
#include <string.h>
#include <strings.h>

#include "cli/cli.h"
#include "record/schema.h"
#include "spec/chaosmesh/chaosmesh.h"
#include "spec/options/schema.h"
#include "spec/options/yaml.h"
#include "spec/parser/admission.h"

struct schema_args {
	const char *kind;
	const char *policy;
	bool kubernetes;
};

static const struct argp_option options[] = {
	{"kubernetes", CLI_INTO(struct schema_args, kubernetes), NULL, 0,
	 "print the schema of `spec` for the CustomResourceDefinition of KIND: Experiment (default), NetworkChaos, PodChaos, DNSChaos, HTTPChaos, Schedule or Workflow"},
	{"policy", CLI_INTO(struct schema_args, policy), "GROUP", 0,
	 "print the rules of the ValidatingAdmissionPolicy for netchaos.dev or chaos-mesh.org"},
	{0},
};

static const struct argp argp = {
	options,
	cli__parse_operand,
	"[events]\n--kubernetes [KIND]\n--policy GROUP",
	"Prints the JSON Schema of experiment files, for completion and validation in an editor. With `events`, prints that of a line of events.jsonl.",
};

/* True if YAML reads @s as a string without quotes, and not as a boolean, a number or null. */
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

static int print_policy(const char *group)
{
	json_auto_t *policy = !strcmp(group, "netchaos.dev")	 ? admission__for_experiments()
			      : !strcmp(group, "chaos-mesh.org") ? admission__for_chaosmesh()
								 : NULL;

	if (!policy)
		return cli__error(EXIT_USAGE,
				  "unknown group `%s`; expected netchaos.dev or chaos-mesh.org",
				  group);
	print_yaml(policy);
	return 0;
}

static int command(int argc, char **argv)
{
	static const struct {
		const char *kind;
		const struct option_table *spec;
	} kinds[] = {
		{"Experiment", &spec_table},
		{"NetworkChaos", &chaosmesh_network_table},
		{"PodChaos", &chaosmesh_pod_table},
		{"DNSChaos", &chaosmesh_dns_table},
		{"HTTPChaos", &chaosmesh_http_table},
		{"Schedule", &chaosmesh_schedule_table},
		{"Workflow", &chaosmesh_workflow_table},
	};
	struct schema_args a = {0};
	json_auto_t *schema = NULL;
	size_t i = 0;

	cli__parse(&argp, argc, argv, &a);
	if (a.policy)
		return print_policy(a.policy);
	if (a.kind && !a.kubernetes) {
		if (strcmp(a.kind, "events") != 0)
			return cli__error(EXIT_USAGE,
					  "expected `events`; KIND requires --kubernetes");
		schema = events__schema();
		cli__print_json(schema);
		return 0;
	}
	while (i < ARRAY_SIZE(kinds) && a.kind && strcmp(a.kind, kinds[i].kind) != 0)
		i++;
	if (i == ARRAY_SIZE(kinds))
		return cli__error(
			EXIT_USAGE,
			"unknown kind `%s`; expected Experiment, NetworkChaos, PodChaos, DNSChaos, HTTPChaos, Schedule or Workflow",
			a.kind);
	schema = a.kubernetes ? schema__for_crd(kinds[i].spec)
			      : schema__build(&experiment_table, SCHEMA_JSON);
	if (a.kubernetes) {
		print_yaml(schema);
	} else {
		json_object_set_new(schema, "$schema",
				    json_string("https://json-schema.org/draft/2020-12/schema"));
		cli__print_json(schema);
	}
	return 0;
}

const struct command cmd_schema = {
	.name = "schema",
	.args = "[events]",
	.summary = "print the JSON Schema of experiment files or of events",
	.argp = &argp,
	.examples = {{"Write the schema for an editor", "chaos schema >experiment.schema.json"},
		     {"Print the schema of a recorded event", "chaos schema events"}},
	.run = command,
};
