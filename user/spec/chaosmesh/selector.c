// SPDX-License-Identifier: GPL-2.0-only
#include "spec/chaosmesh/selector.h"
#include "spec/chaosmesh/emit.h"
#include "spec/chaosmesh/fault.h"
#include "spec/chaosmesh/value.h"
#include "spec/options/reader.h"
#include "spec/parser/admission.h"
#include "spec/parser/context.h"
#include "spec/parser/selector.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <jansson.h>
#include <string.h>

struct yaml_node *chaosmesh_side__field(const struct chaosmesh_side *p, const char *key)
{
	struct yaml_node *n = yaml__get(p->selector, key);

	return n && !chaosmesh__is_empty(n) ? n : NULL;
}

/* --- fields ----------------------------------------------------------------------------------- */

static void read_namespaces(struct reader *r, const struct yaml_node *n, void *pods)
{
	size_t count = chaosmesh__is_empty(n) ? 0 : reader__list(r, n, "namespaces");

	for (size_t i = 0; i < count; i++)
		parse_query_key(r, reader__item(n, i), SELECTOR_KEY_POD_NAMESPACES, pods);
}

static void read_labels(struct reader *r, const struct yaml_node *n, void *pods)
{
	if (!chaosmesh__is_empty(n))
		parse_pod_labels(r, n, pods);
}

static void read_expressions(struct reader *r, const struct yaml_node *n, void *pods)
{
	if (!chaosmesh__is_empty(n))
		parse_pod_expressions(r, n, pods);
}

static void read_fields(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct chaosmesh_side *p = obj;
	size_t count;

	if (r->ctx->scope != EXPERIMENT_LOCAL)
		return chaosmesh__check_string_map(r, n, obj);
	/* Outside a cluster, only these fields of a pod are available. */
	count = chaosmesh__is_empty(n) ? 0 : reader__pairs(r, n, r->option->unit);
	for (size_t i = 0; i < count; i++) {
		const struct yaml_node *value = n->items[2 * i + 1];
		int field_id = reader__enum(r, n->items[2 * i], "pod field", pod_field_names,
					    FIELD_NODE + 1);
		_cleanup_free_ char *node = NULL;

		if (field_id == FIELD_NAME)
			parse_query_key(r, value, SELECTOR_KEY_POD, &p->pods);
		else if (field_id == FIELD_NAMESPACE)
			parse_query_key(r, value, SELECTOR_KEY_POD_NAMESPACE, &p->pods);
		else if (field_id == FIELD_NODE &&
			 reader__string(r, value, "the name of a node", &node))
			chaosmesh_strings__add(n->pos, &p->nodes, node);
	}
}

/* Outside a cluster, only Running pods are visible. */
static void read_phases(struct reader *r, const struct yaml_node *n, void *unused)
{
	size_t count = chaosmesh__is_empty(n) ? 0 : reader__list(r, n, "pod phases");
	bool running = !count || r->ctx->scope != EXPERIMENT_LOCAL;

	(void)unused;
	for (size_t i = 0; i < count; i++) {
		int phase = reader__enum(r, reader__item(n, i), "pod phase", pod_phase_names,
					 ARRAY_SIZE(pod_phase_names));

		running |= phase == 1 || phase < 0;
	}
	if (!running)
		reader__error(r, n->pos, "only pods in phase Running have a network");
}

static void add_pod(struct reader *r, const struct yaml_node *ns, const struct yaml_node *n,
		    struct selector_query *t)
{
	_cleanup_free_ char *name = NULL, *path = NULL;
	struct error err = {0};
	int e;

	if (!reader__string(r, n, "the name of a pod", &name))
		return;
	path = xasprintf("%s/%s", ns->text, name);
	e = selector_query__set(t, SELECTOR_KEY_PODS, path, &err);
	if (e)
		reader__error(r, n->pos, "%s", err.msg);
}

static void read_pods(struct reader *r, const struct yaml_node *n, void *pods)
{
	size_t count = chaosmesh__is_empty(n)
			       ? 0
			       : reader__pairs(r, n, "pods, e.g. {shop: [web-0, web-1]}");

	for (size_t i = 0; i < count; i++) {
		const struct yaml_node *list = n->items[2 * i + 1];
		/* An empty list is an error: without names, the whole namespace would be selected. */
		size_t names = reader__list(r, list, "names of pods");

		for (size_t k = 0; k < names; k++)
			add_pod(r, n->items[2 * i], reader__item(list, k), pods);
	}
}

#define PAIRS .value_type = OPTION_TEXT, .forms = FORM_NAMED
#define STRINGS .value_type = OPTION_STRING, .forms = FORM_LIST | FORM_NULL

static const char *const phases[] = {"Pending", "Running", "Succeeded", "Failed", "Unknown", NULL};

static const struct option_def selector_options[] = {
	FIELD("namespaces", CUSTOM, chaosmesh_side, pods, .parse = read_namespaces, STRINGS,
	      .pattern = "^[a-z0-9][a-z0-9-]*$",
	      .help = "Pods in these namespaces. Defaults to the namespace of the object."),
	FIELD("labelSelectors", CUSTOM, chaosmesh_side, pods, .parse = read_labels, PAIRS,
	      .help = "Pods with all these labels."),
	FIELD("expressionSelectors", CUSTOM, chaosmesh_side, pods, .parse = read_expressions,
	      .sub = &pod_expression_table, .forms = FORM_LIST | FORM_NULL, .items_max = 64,
	      .help = "Pods whose labels satisfy all these requirements."),
	OPTION("annotationSelectors", CUSTOM, .parse = chaosmesh__check_string_map, PAIRS,
	       .unit = "annotations, e.g. {key: value}",
	       .help = "Pods with all these annotations."),
	OPTION("fieldSelectors", CUSTOM, .parse = read_fields, PAIRS,
	       .unit = "fields, e.g. {metadata.name: web-0}",
	       .help = "Pods with all these fields, e.g. metadata.name."),
	FIELD("nodes", CUSTOM, chaosmesh_side, nodes, .parse = chaosmesh_strings__read, STRINGS,
	      .unit = "names of nodes", .help = "Pods on one of these nodes."),
	FIELD("pods", CUSTOM, chaosmesh_side, pods, .parse = read_pods, .value_type = OPTION_STRING,
	      .forms = FORM_NAMED | FORM_LIST, .pattern = "^[^/ ]+$",
	      .help = "Pod names by namespace."),
	OPTION("nodeSelectors", CUSTOM, .parse = chaosmesh__check_string_map, PAIRS,
	       .unit = "node labels, e.g. {key: value}",
	       .help = "Pods on nodes with all these labels."),
	OPTION("podPhaseSelectors", CUSTOM, .parse = read_phases, STRINGS, .choices = phases,
	       .help = "Pods in one of these phases."),
};

#define NO(key) "(!has(self." key ") || size(self." key ") == 0)"

/* clang-format off */
static const struct cel_rule selector_rules[] = {
	{NO("pods") " || " NO("labelSelectors") " && " NO("expressionSelectors") " && "
	 NO("annotationSelectors") " && " NO("fieldSelectors") " && " NO("nodes") " && "
	 NO("nodeSelectors") " && " NO("podPhaseSelectors"),
	 "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"},
	{"!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))",
	 "the operators In and NotIn need `values`, and the others take none"},
	{"!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))",
	 "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"},
	{"!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']",
	 "status.phase may be Pending, Running, Succeeded, Failed or Unknown"},
	{0},
};
/* clang-format on */

/* clang-format off */
static const struct cel_rule selector_policy[] = {
	LABELS_RULE("'labelSelectors', 'annotationSelectors', 'nodeSelectors'"),
	POD_FIELDS_RULE("fieldSelectors"),
	{CEL_MATCH("'namespaces', 'nodes'", "^" OBJECT_NAME_REGEX "$") " && "
	 CEL_PAIRS("'pods'", "([k] + v).all(n, n.matches(r'^" OBJECT_NAME_REGEX "$'))"),
	 "`namespaces`, `nodes` or `pods` has an invalid name"},
	{0},
};
/* clang-format on */

const struct option_table chaosmesh_selector_table =
	KEYS("a selector", "Selects the pods that match all criteria.", selector_options,
	     .rules = selector_rules, .policy = selector_policy);

/* With `pods`, Chaos Mesh silently ignores the rest of the selector. That is an error here. */
static void check_pods_alone(struct reader *r, const struct chaosmesh_side *p)
{
	for (size_t i = 0; chaosmesh_side__field(p, "pods") && i < ARRAY_SIZE(selector_options);
	     i++) {
		const char *key = selector_options[i].key;
		const struct yaml_node *other = chaosmesh_side__field(p, key);

		if (other && strcmp(key, "pods") != 0 && strcmp(key, "namespaces") != 0)
			reader__error(
				r, other->pos,
				"`%s` cannot be combined with `pods`: Chaos Mesh would ignore it; expected one of them",
				key);
	}
}

void chaosmesh_side__read_selector(struct reader *r, const struct yaml_node *n, void *side)
{
	struct chaosmesh_side *p = side;

	p->at = p->at ? p->at : n;
	p->selector = n;
	if (reader__table(r, n, &chaosmesh_selector_table, p))
		check_pods_alone(r, p);
}

/* --- mode and value --------------------------------------------------------------------------- */

void chaosmesh_side__read_value(struct reader *r, const struct yaml_node *n, void *field)
{
	struct pod_pick *pick = field;
	bool percent = pick->mode >= PICK_FIXED_PERCENT;
	uint64_t value = 0;

	if (n->kind == YAML_SCALAR && (yaml__is_null(n) || !*n->text))
		return;
	if (pick->mode < PICK_FIXED) {
		reader__error(r, n->pos, "mode %s takes no value", pick_modes[pick->mode]);
		return;
	}
	if (reader__u64(r, n, 1, percent ? 100 : 1000000, &value))
		pick->value = (unsigned int)value;
}

void chaosmesh_side__check_value(struct reader *r, const struct yaml_node *n,
				 const struct chaosmesh_side *p)
{
	const struct yaml_node *value = yaml__get(n, "value");
	bool given =
		value && !(value->kind == YAML_SCALAR && (yaml__is_null(value) || !*value->text));

	if (p->pods.pick.mode >= PICK_FIXED && !given)
		reader__error(r, value ? value->pos : n->pos, "mode %s needs `value`",
			      pick_modes[p->pods.pick.mode]);
}

void chaosmesh_side__reset(struct chaosmesh_side *p)
{
	selector_query__reset(&p->pods);
	chaosmesh_strings__reset(&p->nodes);
}

/* --- what is supported ------------------------------------------------------------------------ */

static void check_local(struct reader *r, const struct chaosmesh_side *p)
{
	const struct yaml_node *annotations = chaosmesh_side__field(p, "annotationSelectors"),
			       *node_labels = chaosmesh_side__field(p, "nodeSelectors");

	if (annotations)
		chaosmesh__error_at(
			r, "annotationSelectors", annotations->pos,
			"pod annotations are only available from the API server; expected labels");
	if (node_labels)
		chaosmesh__error_at(
			r, "nodeSelectors", node_labels->pos,
			"node labels are only available from the API server; expected `nodes`");
	if (p->nodes.n > 1)
		chaosmesh__error_at(r, "nodes", p->nodes.pos,
				    "several nodes require a cluster; expected one node");
}

static void check_system(struct reader *r, const struct chaosmesh_side *p)
{
	if (p->at && !p->pods.n_namespaces && !p->pods.n_pods && r->ctx->ns &&
	    !strcmp(r->ctx->ns, PARSE_SYSTEM_NS))
		chaosmesh__error_at(
			r, "namespaces", p->at->pos,
			"system pods must be selected explicitly; expected `namespaces: [kube-system]`");
}

void chaosmesh_side__check(struct reader *r, const struct chaosmesh_side *p, const char *key)
{
	size_t path = key ? reader__enter(r, key, 0) : strlen(r->path);
	size_t selector = reader__enter(r, "selector", 0);

	if (r->ctx->scope != EXPERIMENT_LOCAL)
		check_system(r, p);
	else
		check_local(r, p);
	reader__leave(r, selector);
	reader__leave(r, path);
}

/* --- translation ------------------------------------------------------------------------------ */

/* Returns NULL if there are none. */
static json_t *strings(char *const *v, size_t n)
{
	json_t *list = n ? json_array() : NULL;

	for (size_t i = 0; i < n; i++)
		json_array_append_new(list, json_string(v[i]));
	return list;
}

void chaosmesh_side__emit(struct chaosmesh_output *out, const struct chaosmesh_fault *c,
			  const struct chaosmesh_side *p, const char *name)
{
	/* Fields that are only renamed. The last two are not available outside a cluster. */
	static const char *const parts[][2] = {
		{"labelSelectors", "labels"},	 {"expressionSelectors", "expressions"},
		{"nodeSelectors", "nodeLabels"}, {"annotationSelectors", "annotations"},
		{"fieldSelectors", "fields"},	 {"podPhaseSelectors", "phases"}};
	const size_t n_parts = ARRAY_SIZE(parts) - (out->r->ctx->scope == EXPERIMENT_LOCAL ? 2 : 0);
	const struct selector_query *t = &p->pods;
	const struct pos pos = p->at->pos;
	const bool one_node = p->nodes.n == 1 && !chaosmesh_side__field(p, "nodeSelectors");
	struct yaml_node *selector = yaml__from_json(out->y, pos, json_object()), *pods;
	json_t *namespaces = t->n_pods	       ? NULL
			     : t->n_namespaces ? strings(t->namespaces, t->n_namespaces)
					       : json_pack("[s]", c->ns ? c->ns : "default");

	pods = yaml__from_json(out->y, pos,
			       json_pack("{s:o*,s:o*,s:s*,s:s*,s:s*}", "names",
					 strings(t->pods, t->n_pods), "namespaces", namespaces,
					 "namespace", t->pod_namespace, "name", t->name, "node",
					 one_node ? p->nodes.v[0] : NULL));
	if (!one_node)
		yaml__put_json(out->y, pods, "nodes", p->nodes.pos,
			       strings(p->nodes.v, p->nodes.n));
	for (size_t i = 0; i < n_parts; i++)
		if (chaosmesh_side__field(p, parts[i][0]))
			yaml__put(out->y, pods, parts[i][1], chaosmesh_side__field(p, parts[i][0]));
	yaml__put_json(out->y, pods, "device", pos, json_string(t->device));
	yaml__put_json(out->y, pods, "hostNetwork", pos, json_false());
	yaml__put(out->y, selector, "pods", pods);
	if (t->pick.mode != PICK_ALL)
		yaml__put_json(out->y, selector, "pick", pos,
			       json_pack("{s:s,s:o*}", "mode", pick_modes[t->pick.mode], "value",
					 t->pick.value ? json_integer(t->pick.value) : NULL));
	yaml__put(out->y, out->endpoints, name, selector);
}
