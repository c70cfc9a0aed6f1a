// SPDX-License-Identifier: GPL-2.0-only
#include "spec/parser/api_probe.h"

#include "lib/cleanup.h"
#include "lib/str/argv.h"
#include "spec/parser/admission.h"
#include "spec/parser/context.h"
#include "spec/parser/value.h"

#include <jansson.h>
#include <string.h>

struct api_probe {
	char *command, *container;
	char *api_version, *resource, *name, *field, *fallback, *condition;
};

static void api_probe__reset(struct api_probe *p)
{
	char *const all[] = {p->command, p->container, p->api_version, p->resource,
			     p->name,	 p->field,     p->fallback,    p->condition};

	for (size_t i = 0; i < ARRAY_SIZE(all); i++)
		free(all[i]);
}

static const struct option_def exec_options[] = {
	FIELD("command", STRING, api_probe, command, .required = true, .example = "redis-cli ping",
	      .help = "Command line, without variables; exit status 0 is a success."),
	FIELD("container", STRING, api_probe, container,
	      .help = "Container to run it in, if the pod has several."),
};

/* clang-format off */
static const struct cel_rule exec_policy[] = {
	{CEL_MATCH("'container'", "^" DNS_SEGMENT_REGEX "$"), "`container` is not valid; expected a-z, 0-9, `-` and `.`"},
	{0},
};
/* clang-format on */

const struct option_table exec_table =
	KEYS("a command in a pod",
	     "In a cluster: a command that runs in each pod of `endpoints`, as with kubectl exec.",
	     exec_options, .policy = exec_policy);

static const struct option_def state_options[] = {
	FIELD("apiVersion", STRING, api_probe, api_version, .required = true, .example = "apps/v1",
	      .help = "API group and version."),
	FIELD("resource", STRING, api_probe, resource, .required = true, .example = "deployments",
	      .help = "Resource, in the plural."),
	FIELD("name", STRING, api_probe, name, .required = true, .example = "web",
	      .help = "Name of the object."),
	FIELD("condition", STRING, api_probe, condition, .example = "Available",
	      .help = "Type of a condition that must be True."),
	FIELD("field", STRING, api_probe, field, .example = "status.readyReplicas",
	      .help = "Instead of `condition`: the field whose value is the response, for `ok` or `expect`. An index follows a dot too: `spec.ports.0.port`."),
	FIELD("default", STRING, api_probe, fallback, .example = "\"0\"",
	      .help = "Value if the field is missing; Kubernetes omits many that are 0. Without it, there is no result."),
};

#define FIELD_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_./:-"
#define FIELD_FORM \
	"keys and indexes with dots between them, as in status.containerStatuses.0.restartCount"

/* clang-format off */
static const struct cel_rule state_policy[] = {
	{CEL_MATCH("'field'", "^[A-Za-z0-9_./:-]+$"), "`field` is not valid; expected " FIELD_FORM},
	{CEL_MATCH("'resource', 'name'", "^" DNS_SEGMENT_REGEX "$") " && " CEL_MATCH("'apiVersion'", "^" DNS_SEGMENT_REGEX "(/" DNS_SEGMENT_REGEX ")?$"),
	 "`apiVersion`, `resource` or `name` is not valid; expected a-z, 0-9, `-` and `.`"},
	{"has(self.field) ? !has(self.condition) : has(self.condition) && !has(self.default)",
	 "expected either `condition`, or `field` and optionally `default`"},
	{0},
};
/* clang-format on */

const struct option_table state_table =
	KEYS("the state of an object",
	     "In a cluster: a condition or a field of an object in the experiment's namespace.",
	     state_options, .policy = state_policy);

/* These become parts of a path, which must name only what admission has authorized. */
static void check_segments(struct reader *r, const struct yaml_node *map, const char *key,
			   int max_segments)
{
	const struct yaml_node *n = yaml__get(map, key);

	for (const char *s = n && n->kind == YAML_SCALAR ? n->text : NULL; s; s++) {
		const size_t len = strspn(s, "abcdefghijklmnopqrstuvwxyz0123456789-.");

		if (!len || len > 253 || *s == '.' ||
		    (s[len] && (s[len] != '/' || !--max_segments))) {
			reader__invalid(r, n, "is not a valid %s; expected a-z, 0-9, `-` and `.`",
					key);
			return;
		}
		s += len;
		if (!*s)
			return;
	}
}

static json_t *read_exec(struct reader *r, const struct yaml_node *n, bool sh)
{
	_cleanup_(api_probe__reset) struct api_probe p = {0};
	_cleanup_free_ char **args = NULL;
	json_t *argv;

	if (!reader__table(r, n, &exec_table, &p) || !p.command)
		return NULL;
	check_segments(r, n, "container", 1);
	argv = sh ? json_pack("[sss]", "/bin/sh", "-c", p.command) : json_array();
	if (!sh) {
		parse_check_command(r, yaml__get(n, "command")->pos, p.command);
		if (strstr(p.command, "${"))
			reader__reject_key(r, n, "command", "cannot have variables here");
		for (int i = 0, count = argv__split(p.command, &args); i < count; i++)
			json_array_append_new(argv, json_string(args[i]));
	}
	return json_pack("{s:o,s:s*}", "argv", argv, "container", p.container);
}

static json_t *read_state(struct reader *r, const struct yaml_node *n, bool compares)
{
	_cleanup_(api_probe__reset) struct api_probe p = {0};

	if (!reader__table(r, n, &state_table, &p))
		return NULL;
	check_segments(r, n, "apiVersion", 2);
	check_segments(r, n, "resource", 1);
	check_segments(r, n, "name", 1);
	if (p.field && (!*p.field || p.field[strspn(p.field, FIELD_CHARACTERS)]))
		reader__invalid(r, yaml__get(n, "field"),
				"is not a valid field; expected " FIELD_FORM);
	if (!p.field == !p.condition)
		reader__error(r, n->pos, "expected one of condition, field");
	else if (p.field && !compares)
		reader__reject_key(r, n, "field", "needs `ok` or `expect` in the probe");
	else if (p.condition && compares)
		reader__reject_key(r, n, "condition", "cannot be combined with `ok` or `expect`");
	else if (p.condition)
		reader__reject_key(r, n, "default", "needs `field`");
	return json_pack("{s:s*,s:s*,s:s*,s:s*,s:s*,s:s*}", "apiVersion", p.api_version, "resource",
			 p.resource, "name", p.name, "field", p.field, "default", p.fallback,
			 "condition", p.condition);
}

void parse_api_probe(struct reader *r, const struct yaml_node *n, struct custom_exchange *x)
{
	const struct yaml_node *exec = yaml__get(n, "exec"), *state = yaml__get(n, "state");
	json_auto_t *request = NULL;

	if ((!exec && !state) || x->text)
		return;
	request = exec ? read_exec(r, exec, x->sh)
		       : read_state(r, state, x->comparison || yaml__get(n, "ok"));
	if (r->ctx->scope == EXPERIMENT_LOCAL) {
		reader__reject_key(r, n, exec ? "exec" : "state",
				   "is only available in a cluster; use `command: redis-cli ping`");
		return;
	}
	x->via = VIA_SEND;
	x->text = request ? json_dumps(request, JSON_COMPACT) : NULL;
}
