// SPDX-License-Identifier: GPL-2.0-only
/*
 * selector.c: parses `endpoints` and the selectors in it. The command-line syntax is in
 * spec/selector.
 */
#include "spec/parser/selector.h"
#include "spec/experiment/experiment.h"
#include "spec/options/reader.h"
#include "spec/parser/admission.h"
#include "spec/parser/context.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

bool parse_query_key(struct reader *r, const struct yaml_node *n, enum selector_key key,
		     struct selector_query *t)
{
	static const char *const expected[N_SELECTOR_KEYS] = {
		[SELECTOR_KEY_PID] = "a process id",
		[SELECTOR_KEY_COMM] = "a process name, e.g. etcd",
		[SELECTOR_KEY_EXE] = "a program, e.g. /usr/bin/etcd or etcd",
		[SELECTOR_KEY_ARGS] = "a glob over the arguments, e.g. \"*--name n1*\"",
		[SELECTOR_KEY_USER] = "a user, by name or number",
		[SELECTOR_KEY_CGROUP] = "a path, e.g. /system.slice/nginx.service",
		[SELECTOR_KEY_UNIT] = "a unit or a glob, e.g. nginx.service",
		[SELECTOR_KEY_CONTAINER] = "a name or an ID prefix",
		[SELECTOR_KEY_CONTAINER_COMPOSE] = "a service, as PROJECT/SERVICE",
		[SELECTOR_KEY_CONTAINER_ID] = "an ID prefix",
		[SELECTOR_KEY_CONTAINER_POD] = "the name of a pod",
		[SELECTOR_KEY_POD] = "the name of a pod",
		[SELECTOR_KEY_POD_NAMESPACE] = "a pod namespace",
		[SELECTOR_KEY_POD_NODE] = "the name of a node",
		[SELECTOR_KEY_POD_NAMESPACES] = "a pod namespace",
		[SELECTOR_KEY_PODS] = "a pod as NAMESPACE/NAME",
		[SELECTOR_KEY_POD_DEVICE] = "an interface, e.g. eth0",
		[SELECTOR_KEY_POD_CONTAINER] = "the name of a container",
		[SELECTOR_KEY_POD_ANNOTATION] = "an annotation as KEY=VALUE",
		[SELECTOR_KEY_POD_NODES] = "the name of a node",
		[SELECTOR_KEY_POD_NODE_LABEL] = "a label as KEY=VALUE",
		[SELECTOR_KEY_POD_PHASE] = "a pod phase, e.g. Running",
		[SELECTOR_KEY_POD_FIELD] = "a field as KEY=VALUE",
		[SELECTOR_KEY_NETNS] = "a network namespace: a name, a path or a pid",
		[SELECTOR_KEY_CIDR] = "a network, e.g. 10.0.0.0/8",
		[SELECTOR_KEY_DEVICE] = "an interface, e.g. eth0",
		[SELECTOR_KEY_DEVICE_NETNS] = "a network namespace: a name, a path or a pid",
	};
	_cleanup_free_ char *text = NULL;
	struct error err = {0};
	int e;

	if (!reader__string(r, n, expected[key], &text))
		return false;
	e = selector_query__set(t, key, text, &err);
	if (e)
		reader__error(r, n->pos, "%s", err.msg);
	return !e;
}

static bool parse_query_keys(struct reader *r, const struct yaml_node *n,
			     const struct option_table *keys, struct selector_query *t)
{
	size_t before = reader__errors(r);

	if (!reader__table(r, n, keys, t))
		return false;
	for (size_t i = 0; i < keys->n; i++) {
		const struct yaml_node *value = yaml__get(n, keys->v[i].key);

		if (value && keys->v[i].type == OPTION_MANUAL)
			parse_query_key(r, value, (enum selector_key)keys->v[i].id, t);
	}
	return reader__errors(r) == before;
}

/* --- processes -------------------------------------------------------------------------------- */

static const struct option_def process_options[] = {
	OPTION("comm", MANUAL, .id = SELECTOR_KEY_COMM, .value_type = OPTION_STRING,
	       .example = "etcd", .help = "Process name (comm), at most 15 bytes."),
	OPTION("pid", MANUAL, .id = SELECTOR_KEY_PID, .value_type = OPTION_UINT, .lo = 1,
	       .hi = INT32_MAX, .pattern = "^[0-9]+$", .help = "Process ID."),
	OPTION("exe", MANUAL, .id = SELECTOR_KEY_EXE, .value_type = OPTION_STRING,
	       .example = "/usr/bin/etcd", .help = "Path or basename of the executable."),
	OPTION("args", MANUAL, .id = SELECTOR_KEY_ARGS, .value_type = OPTION_STRING,
	       .example = "\"*--name n1*\"",
	       .help = "Glob over the arguments joined by spaces: `*` matches any string, `?` one character."),
	OPTION("user", MANUAL, .id = SELECTOR_KEY_USER, .value_type = OPTION_UINT, .hi = UINT32_MAX,
	       .pattern = "^.+$", .example = "postgres", .help = "User name or UID."),
	FIELD("tree", BOOL, selector_query, tree, .def = "false",
	      .help = "Whether to include all descendants of the process."),
};
static const struct option_table process_table = KEYS(
	"a process", "Traffic on the sockets of matching processes. Not available in a cluster.",
	process_options);

static bool parse_process(struct reader *r, const struct yaml_node *n, struct selector_query *t)
{
	t->kind = SELECTOR_PROCESS;
	if (yaml__is_string(n) && n->plain && *n->text &&
	    strspn(n->text, "0123456789") == strlen(n->text)) {
		reader__error(r, n->pos,
			      "`%.32s` is a number; expected {pid: %.32s}, or a name in quotes",
			      n->text, n->text);
		return false;
	}
	if (yaml__is_string(n))
		return parse_query_key(r, n, SELECTOR_KEY_COMM, t);
	if (!parse_query_keys(r, n, &process_table, t))
		return false;
	if (t->pid || t->comm || t->exe || t->args || t->user)
		return true;
	reader__error(r, n->pos, "a process needs one of pid, comm, exe, args, user");
	return false;
}

/* --- cgroups, containers, pods ---------------------------------------------------------------- */

static void cgroup_subtree(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct selector_query *t = obj;
	bool subtree = true;

	reader__bool(r, n, &subtree);
	t->exact = !subtree;
}

static const struct option_def cgroup_options[] = {
	OPTION("path", MANUAL, .id = SELECTOR_KEY_CGROUP, .required = true,
	       .value_type = OPTION_STRING, .example = "/system.slice/nginx.service",
	       .help = "Path from the root of the cgroup tree."),
	OPTION("subtree", CUSTOM, .parse = cgroup_subtree, .value_type = OPTION_BOOL, .def = "true",
	       .help = "Whether to include descendant cgroups."),
};
static const struct option_table cgroup_table =
	KEYS("a cgroup", "Processes of a cgroup. Not available in a cluster.", cgroup_options);

static bool parse_cgroup(struct reader *r, const struct yaml_node *n, struct selector_query *t)
{
	t->kind = SELECTOR_CGROUP;
	return yaml__is_string(n) ? parse_query_key(r, n, SELECTOR_KEY_CGROUP, t)
				  : parse_query_keys(r, n, &cgroup_table, t);
}

static const struct option_def container_options[] = {
	OPTION("name", MANUAL, .id = SELECTOR_KEY_CONTAINER, .value_type = OPTION_STRING,
	       .help = "Container name, a glob such as \"web-*\", a label as KEY=VALUE, or an ID prefix."),
	OPTION("compose", MANUAL, .id = SELECTOR_KEY_CONTAINER_COMPOSE, .value_type = OPTION_STRING,
	       .example = "shop/web",
	       .help = "All containers of a Compose service, as PROJECT/SERVICE."),
	OPTION("id", MANUAL, .id = SELECTOR_KEY_CONTAINER_ID, .value_type = OPTION_STRING,
	       .help = "Prefix of the container ID."),
	OPTION("pod", MANUAL, .id = SELECTOR_KEY_CONTAINER_POD, .value_type = OPTION_STRING,
	       .help = "Name of the container's pod."),
	OPTION("namespace", MANUAL, .id = SELECTOR_KEY_POD_NAMESPACE, .value_type = OPTION_STRING,
	       .help = "Namespace of the container's pod."),
};
static const struct option_table container_table =
	KEYS("a container", "A container. Not available in a cluster.", container_options);

static bool parse_container(struct reader *r, const struct yaml_node *n, struct selector_query *t)
{
	t->kind = SELECTOR_CONTAINER;
	if (yaml__is_string(n))
		return parse_query_key(r, n, SELECTOR_KEY_CONTAINER, t);
	if (!parse_query_keys(r, n, &container_table, t))
		return false;
	if (!!yaml__get(n, "name") + !!yaml__get(n, "id") + !!yaml__get(n, "compose") == 1)
		return true;
	reader__error(r, n->pos,
		      t->name ? "a container takes only one of `name`, `id` and `compose`"
			      : "a container needs its `name` or its `id`");
	return false;
}

static void parse_pod_pairs(struct reader *r, const struct yaml_node *n, enum selector_key to,
			    const char *what, const char *example, struct selector_query *t)
{
	char found[DESCRIPTION_SIZE], expected[96];
	size_t n_pairs;

	snprintf(expected, sizeof(expected), "%ss, e.g. {%s}", what, example);
	n_pairs = reader__pairs(r, n, expected);
	if (n->kind == YAML_MAPPING && !n->n)
		reader__error(r, n->pos, "no %ss; expected at least one, e.g. {%s}", what, example);
	for (size_t i = 0; i < n_pairs; i++) {
		const struct yaml_node *key = n->items[2 * i], *value = n->items[2 * i + 1];
		_cleanup_free_ char *label = NULL;
		struct error err = {0};
		int e;

		if (!yaml__is_string(value) || strchr(key->text, '=')) {
			reader__error(r, value->pos, "found %s; expected the value of %s `%.64s`",
				      reader__describe(value, found), what, key->text);
			continue;
		}
		label = xasprintf("%s=%s", key->text, value->text);
		e = selector_query__set(t, to, label, &err);
		if (e)
			reader__error(r, key->pos, "%s", err.msg);
	}
}

void parse_pod_labels(struct reader *r, const struct yaml_node *n, void *obj)
{
	parse_pod_pairs(r, n, SELECTOR_KEY_POD_LABEL, "label", "app: web", obj);
}

/* --- lists ------------------------------------------------------------------------------------ */

/* Adds each item to the selector key in the option's `id`. */
static void read_each(struct reader *r, const struct yaml_node *n, void *obj)
{
	const enum selector_key key = (enum selector_key)r->option->id;
	size_t count = reader__list(r, n, r->option->unit);

	for (size_t i = 0; i < count; i++)
		parse_query_key(r, reader__item(n, i), key, obj);
}

/* --- criteria that need the API server -------------------------------------------------------- */

/* Outside a cluster, reports that @what is not available and returns false. */
static bool require_api_server(struct reader *r, const struct yaml_node *n, const char *what,
			       const char *alternative)
{
	if (r->ctx->scope != EXPERIMENT_LOCAL)
		return true;
	reader__error(r, n->pos, "%s are only available from the API server; expected %s", what,
		      alternative);
	return false;
}

static void pod_annotations(struct reader *r, const struct yaml_node *n, void *obj)
{
	if (require_api_server(r, n, "pod annotations", "`labels`"))
		parse_pod_pairs(r, n, SELECTOR_KEY_POD_ANNOTATION, "annotation", "team: shop", obj);
}

static void pod_nodes(struct reader *r, const struct yaml_node *n, void *obj)
{
	if (require_api_server(r, n, "other nodes", "`node`"))
		read_each(r, n, obj);
}

static void pod_node_labels(struct reader *r, const struct yaml_node *n, void *obj)
{
	if (require_api_server(r, n, "node labels", "`node`"))
		parse_pod_pairs(r, n, SELECTOR_KEY_POD_NODE_LABEL, "label", "zone: a", obj);
}

static void pod_phases(struct reader *r, const struct yaml_node *n, void *obj)
{
	if (require_api_server(r, n, "pod phases",
			       "none: only running pods are visible outside a cluster"))
		read_each(r, n, obj);
}

static void pod_fields(struct reader *r, const struct yaml_node *n, void *obj)
{
	if (require_api_server(r, n, "pod fields", "`name`, `namespace` or `node`"))
		parse_pod_pairs(r, n, SELECTOR_KEY_POD_FIELD, "field", "status.podIP: 10.1.0.7",
				obj);
}

static void host_network(struct reader *r, const struct yaml_node *n, void *obj)
{
	bool allowed = true;

	reader__bool(r, n, &allowed);
	((struct selector_query *)obj)->no_host_network = !allowed;
}

/* --- expressions ------------------------------------------------------------------------------ */

struct expression_fields {
	char *key;
	enum label_operator op;
};

static const char *const operator_names[] = {"In", "NotIn", "Exists", "DoesNotExist", NULL};

static const struct option_def expression_options[] = {
	FIELD("key", STRING, expression_fields, key, .required = true, .help = "Label key."),
	FIELD("operator", ENUM, expression_fields, op, .required = true, .choices = operator_names,
	      .help = "Operator, as in a Kubernetes label selector."),
	OPTION("values", MANUAL, .value_type = OPTION_TEXT, .forms = FORM_LIST | FORM_NULL,
	       .help = "Label values, for In and NotIn."),
};

/* clang-format off */
static const struct cel_rule expression_policy[] = {
	{CEL_MATCH("'key'", "^[^= [:cntrl:]]{1,506}$"), "`key` is not a valid label key; expected e.g. app.kubernetes.io/name"},
	{"(self.operator in ['In', 'NotIn']) == (has(self.values) && self.values != null && self.values != [])",
	 "the operators In and NotIn need `values`, and the others take none"},
	{0},
};
/* clang-format on */

const struct option_table pod_expression_table =
	KEYS("an expression", "Label selector requirement.", expression_options,
	     .policy = expression_policy);

static void add_expression(struct reader *r, const struct yaml_node *n,
			   const struct expression_fields *x, struct selector_query *t)
{
	const struct yaml_node *list = yaml__get(n, "values");
	size_t count = !list || (list->kind == YAML_SEQUENCE && !list->n)
			       ? 0
			       : reader__list(r, list, "values of a label");
	_cleanup_free_ const char **values = xcalloc(count + 1, sizeof(*values));
	struct error err = {0};
	int e;

	for (size_t i = 0; i < count; i++) {
		const struct yaml_node *v = reader__item(list, i);

		if (!yaml__is_string(v)) {
			reader__expected(r, v, "a label's value");
			return;
		}
		values[i] = v->text;
	}
	e = selector_query__add_expression(t, x->key, x->op, values, count, &err);
	if (e)
		reader__error(r, list ? list->pos : n->pos, "%s", err.msg);
}

void parse_pod_expressions(struct reader *r, const struct yaml_node *n, void *obj)
{
	size_t count = reader__list(r, n, "expressions over labels");

	for (size_t i = 0; i < count; i++) {
		const struct yaml_node *item = reader__item(n, i);
		struct expression_fields x = {0};
		size_t before = reader__errors(r);

		if (reader__table(r, item, &pod_expression_table, &x) &&
		    reader__errors(r) == before)
			add_expression(r, item, &x, obj);
		free(x.key);
	}
}

/* --- pods ------------------------------------------------------------------------------------- */

#define PAIRS .value_type = OPTION_TEXT, .forms = FORM_NAMED, .items_min = 1
#define STRINGS .value_type = OPTION_STRING, .forms = FORM_SCALAR | FORM_LIST

static const struct option_def pods_options[] = {
	OPTION("namespace", MANUAL, .id = SELECTOR_KEY_POD_NAMESPACE, .value_type = OPTION_STRING,
	       .help = "Pods in this namespace. In a cluster, defaults to the namespace of the Experiment."),
	OPTION("name", MANUAL, .id = SELECTOR_KEY_POD, .value_type = OPTION_STRING,
	       .help = "Name of a pod."),
	OPTION("labels", CUSTOM, .parse = parse_pod_labels, PAIRS, .example = "{app: web}",
	       .help = "Pods with all these labels."),
	OPTION("node", MANUAL, .id = SELECTOR_KEY_POD_NODE, .value_type = OPTION_STRING,
	       .help = "Pods on this node."),
	OPTION("namespaces", CUSTOM, .parse = read_each, .id = SELECTOR_KEY_POD_NAMESPACES, STRINGS,
	       .unit = "pod namespaces", .help = "Pods in these namespaces."),
	OPTION("names", CUSTOM, .parse = read_each, .id = SELECTOR_KEY_PODS, STRINGS,
	       .unit = "pods as NAMESPACE/NAME", .example = "[shop/web-0]",
	       .help = "These pods, as NAMESPACE/NAME."),
	OPTION("expressions", CUSTOM, .parse = parse_pod_expressions, .sub = &pod_expression_table,
	       .forms = FORM_LIST, .help = "Pods whose labels satisfy all these requirements."),
	OPTION("hostNetwork", CUSTOM, .parse = host_network, .value_type = OPTION_BOOL,
	       .help = "Whether to include hostNetwork pods. In a cluster, such pods are rejected unless this is true."),
	OPTION("device", MANUAL, .id = SELECTOR_KEY_POD_DEVICE, .value_type = OPTION_STRING,
	       .example = "eth0",
	       .help = "Restricts the selection to this network device of the pods."),
	OPTION("container", MANUAL, .id = SELECTOR_KEY_POD_CONTAINER, .value_type = OPTION_STRING,
	       .example = "proxy",
	       .help = "Restricts the selection to the sockets of this container."),
	OPTION("process", MANUAL, .id = SELECTOR_KEY_COMM, .value_type = OPTION_STRING,
	       .example = "envoy",
	       .help = "Restricts the selection to the sockets of processes with this name."),
	OPTION("annotations", CUSTOM, .parse = pod_annotations, PAIRS,
	       .help = "Pods with all these annotations. Only in a cluster."),
	OPTION("nodes", CUSTOM, .parse = pod_nodes, .id = SELECTOR_KEY_POD_NODES, STRINGS,
	       .unit = "names of nodes", .help = "Pods on one of these nodes. Only in a cluster."),
	OPTION("nodeLabels", CUSTOM, .parse = pod_node_labels, PAIRS, .example = "{zone: a}",
	       .help = "Pods on nodes with all these labels. Only in a cluster."),
	OPTION("phases", CUSTOM, .parse = pod_phases, .id = SELECTOR_KEY_POD_PHASE, STRINGS,
	       .unit = "pod phases", .example = "[Running]",
	       .help = "Pods in one of these phases. Only in a cluster."),
	OPTION("fields", CUSTOM, .parse = pod_fields, PAIRS, .example = "{status.podIP: 10.1.0.7}",
	       .help = "Pods with all these fields. Only in a cluster."),
};

/* clang-format off */
static const struct foreign_spelling foreign_pod_keys[] = {
	{"matchLabels labelSelectors selector", "use `labels: {app: web}`"},
	{"matchExpressions", "use `expressions: [{key: app, operator: Exists}]`"},
	{0},
};
/* clang-format on */

/* clang-format off */
static const struct cel_rule pods_policy[] = {
	{"size(self) > 0",
	 "expected one of namespace, name, labels, node, namespaces, names, expressions, annotations, nodes, nodeLabels, phases, fields"},
	{CEL_MATCH("'namespace', 'name', 'node', 'namespaces', 'nodes', 'container'", "^" OBJECT_NAME_REGEX "$"),
	 "a namespace, pod, node or container has an invalid name"},
	{CEL_MATCH("'names'", "^" OBJECT_NAME_REGEX "/" OBJECT_NAME_REGEX "$"), "`names` is not valid; expected NAMESPACE/NAME"},
	{CEL_MATCH("'device'", "^[^/: [:cntrl:]]{1,15}$") " && " CEL_EACH("'process'", "size(v) <= 15"),
	 "`device` or `process` is not valid; expected a name of at most 15 characters"},
	{CEL_IF("'container', 'process'", "!has(self.device)"), "`device` cannot be combined with `container` or `process`"},
	{CEL_MATCH("'phases'", "^(Pending|Running|Succeeded|Failed|Unknown)$"),
	 "`phases` is not valid; expected Pending, Running, Succeeded, Failed or Unknown"},
	{"['labels', 'annotations', 'nodeLabels', 'fields', 'expressions'].all(k, !(k in self) || (type(self[k]) == map || type(self[k]) == list) && size(self[k]) > 0)",
	 "`labels`, `annotations`, `nodeLabels`, `fields` and `expressions` cannot be empty"},
	LABELS_RULE("'labels', 'annotations', 'nodeLabels'"),
	POD_FIELDS_RULE("fields"),
	{0},
};
/* clang-format on */

static const struct option_table pods_table =
	KEYS("pods", "Kubernetes or podman pods, including those that start later.", pods_options,
	     .foreign = foreign_pod_keys, .example = "`{namespace: shop, labels: {app: web}}`",
	     .policy = pods_policy);

static bool parse_pods(struct reader *r, const struct yaml_node *n, struct selector_query *t)
{
	/* These keys refine the selection, but do not select pods on their own. */
	static const struct option_def refining_keys[] = {
		OPTION("hostNetwork", MANUAL), OPTION("device", MANUAL),
		OPTION("container", MANUAL), OPTION("process", MANUAL)};

	t->kind = SELECTOR_PODS;
	if (!parse_query_keys(r, n, &pods_table, t))
		return false;
	if (t->device && selector_query__is_partial(t))
		reader__error(r, yaml__get(n, "device")->pos,
			      "`device` cannot be combined with `container` or `process`");
	if (n->n / 2 > reader__count(n, refining_keys, ARRAY_SIZE(refining_keys)))
		return true;
	reader__error(
		r, n->pos,
		r->ctx->scope == EXPERIMENT_LOCAL
			? "pods need one of namespace, name, labels, node, namespaces, names, expressions"
			: "pods need one of namespace, name, labels, node, namespaces, names, expressions, annotations, nodes, nodeLabels, phases, fields");
	return false;
}

/* --- sampling --------------------------------------------------------------------------------- */

const char *const pick_mode_choices[] = {
	"all", "one", "fixed", "fixed-percent", "random-max-percent", NULL,
};

static const struct option_def pick_options[] = {
	FIELD("mode", ENUM, pod_pick, mode, .required = true, .choices = pick_mode_choices,
	      .help = "Selection mode."),
	FIELD("value", UINT, pod_pick, value, .lo = 1, .hi = 1000000, .unit = "pods or percent",
	      .help = "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."),
};

/* clang-format off */
static const struct cel_rule pick_policy[] = {
	{"!(self.mode in ['all', 'one']) == has(self.value)", "the modes all and one take no `value`, and the others need it"},
	{"!self.mode.endsWith('percent') || int(self.value) <= 100", "`value` is out of range; expected 1 to 100 percent"},
	{0},
};
/* clang-format on */

static const struct option_table pick_table = KEYS(
	"a pick",
	"Selects a subset of the pods. It is sampled at the start, so pods that start later are excluded.",
	pick_options, .policy = pick_policy);

static void parse_pick(struct reader *r, const struct yaml_node *n, struct selector_query *t)
{
	const struct yaml_node *value = yaml__get(n, "value");
	struct pod_pick p = {0};
	size_t before = reader__errors(r);
	bool needs_value, percent;

	reader__shorthand(r, n, &pick_table, &p);
	if (reader__errors(r) != before)
		return;
	needs_value = p.mode >= PICK_FIXED;
	percent = p.mode >= PICK_FIXED_PERCENT;
	if (needs_value != !!value)
		reader__error(r, value ? value->pos : n->pos,
			      needs_value ? "mode %s needs `value`" : "mode %s takes no `value`",
			      pick_modes[p.mode]);
	else if (percent && p.value > 100)
		reader__error(r, value->pos, "%u %% of the pods; expected 1 to 100", p.value);
	else
		t->pick = p;
}

/* --- kinds ------------------------------------------------------------------------------------ */

static bool parse_query(struct reader *r, const struct yaml_node *n, enum selector_kind kind,
			struct selector_query *t)
{
	switch (kind) {
	case SELECTOR_PROCESS:
		return parse_process(r, n, t);
	case SELECTOR_CGROUP:
		return parse_cgroup(r, n, t);
	case SELECTOR_UNIT:
		t->kind = SELECTOR_UNIT;
		return parse_query_key(r, n, SELECTOR_KEY_UNIT, t);
	case SELECTOR_CONTAINER:
		return parse_container(r, n, t);
	case SELECTOR_PODS:
		return parse_pods(r, n, t);
	case SELECTOR_NETNS:
		t->kind = SELECTOR_NETNS;
		return parse_query_key(r, n, SELECTOR_KEY_NETNS, t);
	case SELECTOR_CIDR:
		t->kind = SELECTOR_CIDR;
		return parse_query_key(r, n, SELECTOR_KEY_CIDR, t);
	case SELECTOR_INTERFACE:
		t->kind = SELECTOR_INTERFACE;
		return parse_query_key(r, n, SELECTOR_KEY_DEVICE, t);
	case SELECTOR_NODE:
	case SELECTOR_HOST:
		break;
	}
	return false;
}

#define KINDS_TEXT "netns, cidr, host, interface, process, cgroup, unit, container, pods"

/* KIND:VALUE or an address; expand_selectors.c has replaced these by mappings. */
#define SHORT_PATTERN "[:.]"

/* The options that are kinds come first in selector_options. */
#define N_KINDS 9

/* clang-format off */
#define CIDR_RULES \
	{CEL_EACH("'cidr'", "[v.split('/')].all(p, " CEL_IS_IP("p[0]") " && size(p) <= 2 && (size(p) == 1" \
		  " || p[1].matches('^[0-9]+$') && int(p[1]) <= (v.contains(':') ? 128 : 32)))"), \
	 "`cidr` is not a valid network; expected e.g. 10.0.0.0/8 or fd00::/8"}, \
	{CEL_EACH("'cidr'", "[v.findAll('[0-9]+').map(n, int(n))].all(p, v.contains(':') || [0, 1, 2, 3].all(i, p[4] >= 8 * i + 8" \
		  " || p[i] % [256, 128, 64, 32, 16, 8, 4, 2][p[4] > 8 * i ? p[4] - 8 * i : 0] == 0))"), \
	 "`cidr` has bits set past its prefix"}

static const struct cel_rule exclude_policy[] = {
	{CEL_COUNT("'pods', 'cidr'") " == 1 && !has(self.host)", "expected one of pods and cidr"},
	CIDR_RULES,
	{0},
};
/* clang-format on */

static const struct option_def selector_options[];
/* `not` has only these keys. */
static const struct option_table exclude_table = {
	.what = "a selector",
	.help = "Selector, or list of selectors, to exclude.",
	.v = selector_options,
	.n = N_KINDS,
	.scalar = SHORT_PATTERN,
	.policy = exclude_policy,
};

static const struct option_def selector_options[] = {
	OPTION("netns", MANUAL, .id = SELECTOR_NETNS, .value_type = OPTION_UINT, .hi = INT32_MAX,
	       .pattern = "^.+$", .example = "db",
	       .help = "Network namespace, by name, path or pid. With `interface`, the namespace of that device. Not available in a cluster.",
	       .local_only = true),
	OPTION("cidr", MANUAL, .id = SELECTOR_CIDR, .value_type = OPTION_STRING,
	       .example = "10.0.0.0/8", .help = "IP address range, local or remote."),
	OPTION("host", MANUAL, .id = SELECTOR_HOST, .value_type = OPTION_STRING,
	       .example = "db.example.org",
	       .help = "Addresses of a DNS name, which is re-resolved during the run unless the experiment has a `dns` fault."),
	OPTION("interface", MANUAL, .id = SELECTOR_INTERFACE, .value_type = OPTION_STRING,
	       .example = "eth0",
	       .help = "Traffic on this network device. Not available in a cluster.",
	       .local_only = true),
	OPTION("process", MANUAL, .id = SELECTOR_PROCESS, .sub = &process_table,
	       .forms = FORM_MAP | FORM_SCALAR, .local_only = true),
	OPTION("cgroup", MANUAL, .id = SELECTOR_CGROUP, .sub = &cgroup_table,
	       .forms = FORM_MAP | FORM_SCALAR, .local_only = true),
	OPTION("unit", MANUAL, .id = SELECTOR_UNIT, .value_type = OPTION_STRING,
	       .example = "nginx.service",
	       .help = "Processes of a systemd unit, by name or as a glob. Not available in a cluster.",
	       .local_only = true),
	OPTION("container", MANUAL, .id = SELECTOR_CONTAINER, .sub = &container_table,
	       .forms = FORM_MAP | FORM_SCALAR, .local_only = true),
	OPTION("pods", MANUAL, .id = SELECTOR_PODS, .sub = &pods_table),
	OPTION("ssh", MANUAL, .value_type = OPTION_STRING, .example = "admin@db1.example.org",
	       .help = "Machine on which the selector is matched, as a destination of ssh. Alone, it selects that whole machine. Not available in a cluster.",
	       .local_only = true),
	OPTION("ports", MANUAL, PORTS_VALUE, .example = "[6379, 8000-8100]",
	       .help = "Restricts the selector to these local ports."),
	OPTION("proto", MANUAL, PROTO_VALUE,
	       .help = "Restricts the selector to this protocol: " PARSE_PROTOS "."),
	OPTION("not", MANUAL, .sub = &exclude_table, .forms = FORM_MAP | FORM_SCALAR | FORM_LIST),
	OPTION("pick", MANUAL, .sub = &pick_table, .forms = FORM_MAP | FORM_SCALAR),
};

/* clang-format off */
static const struct foreign_spelling foreign_selector_keys[] = {
	{"compose service", "use `container: {compose: shop/web}`, or the string compose:shop/web"},
	{"docker name", "use `container: web`"},
	{"comm pid exe", "use `process: {comm: nginx}`, or pid or exe in its place"},
	{"pod labels matchLabels labelSelectors selector namespace deployment", "use `pods: {namespace: shop, labels: {app: web}}`"},
	{"ip address addr", "use `cidr: 10.0.0.7`"},
	{"hostname url upstream", "use `host: db.example.org`"},
	{"dev device", "use `interface: eth0`"},
	{0},
};
/* clang-format on */

/* clang-format off */
static const struct cel_rule selector_policy[] = {
	{CEL_COUNT("'pods', 'cidr', 'host'") " == 1", "a selector needs exactly one of pods, cidr and host"},
	CIDR_RULES,
	{CEL_MATCH("'host'", "^" HOST_REGEX "$"), "`host` is not a valid host name; expected e.g. db.example.org"},
	{CEL_IF("'pick'", "!has(self.cidr)"), "`pick` needs `pods`"},
	{CEL_IF("'not'", "!has(self.host) && " CEL_UNIQUE(CEL_LIST("self.not")) " && " CEL_LIST("self.not")
		".all(x, type(x) != map || has(x.pods) == has(self.pods))"),
	 "`not` needs different selectors of the same kind: pods can only exclude pods, and networks only networks"},
	PORTS_RULE("'ports'"),
	PROTO_RULE("'ports'"),
	{CEL_LIST("self.pods.phases") ".exists(p, !(p in ['Succeeded', 'Failed']))", "terminated pods have no network; expected the phase Running"},
	{0},
};
/* clang-format on */

const struct option_table selector_table =
	KEYS("a selector", "Target of faults. One of " KINDS_TEXT ".", selector_options,
	     .scalar = SHORT_PATTERN, .foreign = foreign_selector_keys, .policy = selector_policy);

/* --- one selector ----------------------------------------------------------------------------- */

/* The option of @n that gives the selector's kind, or NULL after an error was reported. */
static const struct option_def *find_kind(struct reader *r, const struct yaml_node *n, bool quiet)
{
	const struct option_def *kind = NULL;

	/* With `interface`, `netns` is only the namespace of the device. */
	for (size_t i = N_KINDS; i-- > 0;) {
		if (!yaml__get(n, selector_options[i].key))
			continue;
		if (kind && !(i == 0 && kind->id == SELECTOR_INTERFACE))
			reader__error(r, n->pos,
				      "`%s` and `%s` in one selector; expected one of them",
				      selector_options[i].key, kind->key);
		else if (!kind)
			kind = &selector_options[i];
	}
	if (!kind && !quiet)
		reader__error(r, n->pos, "a selector needs one of " KINDS_TEXT);
	return kind;
}

static bool parse_host(struct reader *r, const struct yaml_node *n, struct selector *s)
{
	if (!reader__string(r, n, "a host name, e.g. db.example.org", &s->value))
		return false;
	if (selector__is_host(s->value))
		return true;
	reader__error(r, n->pos, "`%.64s` is not a valid host name; expected e.g. db.example.org",
		      s->value);
	return false;
}

/* Parses @s->query, which stays NULL for kinds that are not looked up on the host. */
static bool parse_kind(struct reader *r, const struct yaml_node *n, const struct option_def *kind,
		       struct selector *s)
{
	const struct yaml_node *netns = yaml__get(n, "netns"), *pick = yaml__get(n, "pick");
	const char *lab;

	s->kind = (enum selector_kind)kind->id;
	if (s->kind == SELECTOR_HOST)
		return parse_host(r, yaml__get(n, kind->key), s);
	s->query = xcalloc(1, sizeof(*s->query));
	if (!parse_query(r, yaml__get(n, kind->key), s->kind, s->query))
		return false;
	if (pick && s->kind == SELECTOR_PODS)
		parse_pick(r, pick, s->query);
	else if (pick)
		reader__error(r, pick->pos, "`pick` with `%s`; expected it with `pods`", kind->key);
	if (s->kind == SELECTOR_INTERFACE && netns &&
	    !parse_query_key(r, netns, SELECTOR_KEY_DEVICE_NETNS, s->query))
		return false;
	selector__fill(s);
	lab = s->kind == SELECTOR_NETNS ? s->value : s->netns;
	if (lab && parse_find_node(r->e, lab)) {
		selector_query__reset(s->query);
		free(s->query);
		s->query = NULL;
		s->kind = s->kind == SELECTOR_NETNS ? SELECTOR_NODE : s->kind;
	}
	return true;
}

static void parse_packets(struct reader *r, const struct yaml_node *n, struct selector *s)
{
	const struct yaml_node *ports = yaml__get(n, "ports"), *proto = yaml__get(n, "proto");

	if (ports)
		parse_ports(r, ports, &s->ports);
	if (proto)
		parse_proto(r, proto, &s->proto);
	if (ports && !parse_proto_has_ports(s->proto))
		reader__error(r, ports->pos, "%s has no ports; expected proto tcp, udp or sctp",
			      proto->text);
}

/* --- exclusions and endpoints ----------------------------------------------------------------- */

static int compare_selectors(const void *a, const void *b)
{
	const struct selector *const *x = a, *const *y = b;
	int c = selector__compare(*x, *y);

	return c ? c : (*x > *y) - (*x < *y);
}

/* Sorting makes duplicates adjacent, which is fast even for thousands of selectors. */
static void reject_duplicates(struct reader *r, const struct selector *v, size_t n)
{
	_cleanup_free_ const struct selector **sorted = xcalloc(n + 1, sizeof(struct selector *));
	size_t k = 0;

	/* An error was already reported for a selector without a value. */
	for (size_t i = 0; i < n; i++)
		if (v[i].value)
			sorted[k++] = &v[i];
	qsort(sorted, k, sizeof(struct selector *), compare_selectors);
	for (size_t i = 1; i < k; i++) {
		char path[256] = "";

		if (selector__compare(sorted[i - 1], sorted[i]))
			continue;
		if (r->root)
			reader__path_to(r->root, sorted[i - 1]->pos, path, sizeof(path));
		else
			snprintf(path, sizeof(path), "at %d:%d", sorted[i - 1]->pos.line,
				 sorted[i - 1]->pos.col);
		reader__error(r, sorted[i]->pos, "the same selector as %s", path);
	}
}

static void parse_exclude(struct reader *r, const struct yaml_node *n, struct selector *s)
{
	static const char *const forbidden_keys[] = {"ports", "proto", "not", "pick", "ssh"};
	const struct option_def *kind;
	size_t before = r->n_errors;

	s->pos = n->pos;
	if (!reader__table(r, n, &selector_table, s))
		return;
	for (size_t i = 0; i < ARRAY_SIZE(forbidden_keys); i++)
		reader__reject_key(r, n, forbidden_keys[i],
				   "inside `not`; expected a selector without it");
	kind = find_kind(r, n, r->n_errors != before);
	if (!kind || !parse_kind(r, n, kind, s) || s->query)
		return;
	reader__error(
		r, n->pos,
		s->kind == SELECTOR_HOST
			? "`host` is not allowed in `not`; expected a selector for local targets"
			: "`%.64s` is a lab node; `not` only applies to targets that exist before the run",
		s->kind == SELECTOR_NODE ? s->value : s->netns);
}

/* Moves the valid excludes in @v to the query of @s. */
static void keep_excludes(struct reader *r, struct selector *s, struct selector *v, size_t n)
{
	const struct selector_query bare = *s->query; /* without excludes */

	for (size_t i = 0; i < n; i++) {
		struct selector_query *x;

		if (!v[i].query)
			continue;
		if (!selector_query__compare(v[i].query, &bare)) {
			reader__error(r, v[i].pos,
				      "`not` excludes everything that the selector matches");
			continue;
		}
		x = ARRAY_ADD(s->query->excludes, s->query->n_excludes);
		*x = *v[i].query;
		*v[i].query = (struct selector_query){0};
	}
}

static void parse_not(struct reader *r, const struct yaml_node *n, struct selector *s)
{
	size_t count, n_excludes = 0;
	struct selector *v = NULL;

	if (!s->query) {
		reader__error(r, n->pos,
			      "`not` with %s; expected it with a selector for local targets",
			      s->kind == SELECTOR_HOST ? "a host" : "a lab node");
		return;
	}
	count = reader__list(r, n, "a selector or a list of them");
	for (size_t i = 0; i < count; i++) {
		struct selector *x = ARRAY_ADD(v, n_excludes);

		parse_exclude(r, reader__item(n, i), x);
	}
	reject_duplicates(r, v, n_excludes);
	keep_excludes(r, s, v, n_excludes);
	for (size_t i = 0; i < n_excludes; i++)
		selector__reset(&v[i]);
	free(v);
}

static bool parse_machine(struct reader *r, const struct yaml_node *n, struct selector *s)
{
	if (!reader__string(r, n, "a machine: " MACHINE_FORMS, &s->ssh))
		return false;
	if (r->ctx->scope != EXPERIMENT_LOCAL)
		reader__error(r, n->pos,
			      "`ssh` is not available in a cluster; expected pods, cidr or host");
	else if (r->e->has_lab)
		reader__error(
			r, n->pos,
			"a lab has no route to other machines; expected either `lab` or `ssh`");
	else if (!selector__is_machine(s->ssh))
		reader__error(r, n->pos, "`%.64s` is not a machine; expected " MACHINE_FORMS,
			      s->ssh);
	else
		return r->e->has_ssh = true;
	return false;
}

void parse_selector(struct reader *r, const struct yaml_node *n, struct selector *s)
{
	const struct yaml_node *not = yaml__get(n, "not"), *ssh = yaml__get(n, "ssh");
	const struct option_def *kind;
	size_t before = r->n_errors;

	s->pos = n->pos;
	if (!reader__table(r, n, &selector_table, s))
		return;
	parse_packets(r, n, s);
	if (ssh && !parse_machine(r, ssh, s))
		return;
	kind = find_kind(r, n, ssh || r->n_errors != before);
	if (ssh && !kind)
		selector__set_whole_machine(s);
	else if (!kind || !parse_kind(r, n, kind, s))
		return;
	if (ssh && !selector__machine(s))
		reader__error(r, ssh->pos,
			      "an address is the same on all machines; expected `%s` without `ssh`",
			      kind->key);
	else if (not &&s->whole_machine)
		reader__error(
			r, not ->pos,
			"`not` with a whole machine; expected `except` in the fault, or a selector beside `ssh`");
	else if (not )
		parse_not(r, not, s);
}

static bool endpoint_name(struct reader *r, const struct yaml_node *key)
{
	if (!reader__check_name(r, key->pos, key->text))
		return false;
	if (!strcmp(key->text, "all") || !strcmp(key->text, "other")) {
		reader__error(r, key->pos, "`%s` is reserved; choose another name", key->text);
		return false;
	}
	if (experiment__endpoint(r->e, key->text)) {
		reader__error(r, key->pos, "`%.64s` is a lab node; choose another name", key->text);
		return false;
	}
	return true;
}

void parse_endpoints(struct reader *r, const struct yaml_node *n, void *obj)
{
	size_t n_pairs = reader__pairs(r, n, "endpoints by name");

	(void)obj;
	for (size_t i = 0; i < n_pairs; i++) {
		const struct yaml_node *key = n->items[2 * i], *value = n->items[2 * i + 1];
		struct endpoint *ep;
		size_t count;

		if (!endpoint_name(r, key))
			continue;
		/* Define the name even if its selectors are invalid, to avoid follow-up errors. */
		ep = parse_new_endpoint(r, key);
		count = reader__list(r, value, "a selector or a list of them");
		for (size_t j = 0; j < count; j++) {
			struct selector *s = ARRAY_ADD(ep->selectors, ep->n_selectors);

			parse_selector(r, reader__item(value, j), s);
		}
		reject_duplicates(r, ep->selectors, ep->n_selectors);
	}
}
