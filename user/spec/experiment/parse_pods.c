// SPDX-License-Identifier: GPL-2.0-only
/* parse_pods.c: reads which pods are chosen, and how many of them. */
#include "spec/experiment/parse.h"
#include "lib/cleanup.h"

#include <string.h>

/* --- lists ------------------------------------------------------------------------------------ */

/* Each value is one for the key `id`. */
static void read_each(struct reader *r, const struct yaml_node *n, void *obj)
{
	const enum selector_key key = (enum selector_key)r->option->id;
	size_t count = reader__list(r, n, r->option->unit);

	for (size_t i = 0; i < count; i++)
		parse_target_key(r, reader__item(n, i), key, obj);
}

/* --- what the API server knows ---------------------------------------------------------------- */

/* False after an error was reported: on one machine, @what of a pod is not known. */
static bool is_known(struct reader *r, const struct yaml_node *n, const char *what,
		     const char *instead)
{
	if (r->ctx->place != EXPERIMENT_LOCAL)
		return true;
	reader__error(r, n->pos, "%s are known to the API server only; expected %s", what, instead);
	return false;
}

static void pod_annotations(struct reader *r, const struct yaml_node *n, void *obj)
{
	if (is_known(r, n, "annotations of pods", "`labels`"))
		parse_pod_pairs(r, n, SELECTOR_KEY_POD_ANNOTATION, "annotation", "team: shop", obj);
}

static void pod_nodes(struct reader *r, const struct yaml_node *n, void *obj)
{
	if (is_known(r, n, "other nodes", "`node`"))
		read_each(r, n, obj);
}

static void pod_node_labels(struct reader *r, const struct yaml_node *n, void *obj)
{
	if (is_known(r, n, "labels of nodes", "`node`"))
		parse_pod_pairs(r, n, SELECTOR_KEY_POD_NODE_LABEL, "label", "zone: a", obj);
}

static void pod_phases(struct reader *r, const struct yaml_node *n, void *obj)
{
	const struct selector_query *t = obj;
	bool lives = false;

	if (!is_known(r, n, "phases of pods", "none: only running pods are known here"))
		return;
	read_each(r, n, obj);
	for (size_t i = 0; i < t->n_phases; i++)
		lives |= strcmp(t->phases[i], "Succeeded") != 0 &&
			 strcmp(t->phases[i], "Failed") != 0;
	if (t->n_phases && !lives)
		reader__error(r, n->pos,
			      "pods that have ended have no network to disturb; expected Running");
}

static void pod_fields(struct reader *r, const struct yaml_node *n, void *obj)
{
	if (is_known(r, n, "fields of pods", "`name`, `namespace` or `node`"))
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

struct expression {
	char *key;
	enum label_operator op;
};

static const char *const operator_words[] = {"In", "NotIn", "Exists", "DoesNotExist", NULL};

static const struct option_def expression_options[] = {
	FIELD("key", STRING, expression, key, .required = true, .help = "Key of a label."),
	FIELD("operator", ENUM, expression, op, .required = true, .words = operator_words,
	      .help = "As in a label selector of Kubernetes."),
	OPTION("values", MANUAL, .like = OPTION_TEXT, .forms = FORM_LIST | FORM_NULL,
	       .help = "Values of the label, for In and NotIn."),
};
const struct option_table pod_expression_table =
	KEYS("an expression", "A condition on a label.", expression_options);

static void add_expression(struct reader *r, const struct yaml_node *n, const struct expression *x,
			   struct selector_query *t)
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
		struct expression x = {0};
		size_t before = reader__errors(r);

		if (reader__table(r, item, &pod_expression_table, &x) &&
		    reader__errors(r) == before)
			add_expression(r, item, &x, obj);
		free(x.key);
	}
}

/* --- all of it -------------------------------------------------------------------------------- */

#define PAIRS .like = OPTION_TEXT, .forms = FORM_NAMED, .items_min = 1
#define TEXTS .like = OPTION_STRING, .forms = FORM_SCALAR | FORM_LIST

static const struct option_def pods_options[] = {
	OPTION("namespace", MANUAL, .id = SELECTOR_KEY_POD_NAMESPACE, .like = OPTION_STRING,
	       .help = "Pods of this namespace. In a cluster, without it, that of the Experiment."),
	OPTION("name", MANUAL, .id = SELECTOR_KEY_POD, .like = OPTION_STRING, .help = "One pod."),
	OPTION("labels", CUSTOM, .parse = parse_pod_labels, PAIRS, .example = "{app: web}",
	       .help = "Pods with all these labels."),
	OPTION("node", MANUAL, .id = SELECTOR_KEY_POD_NODE, .like = OPTION_STRING,
	       .help = "Pods on this node."),
	OPTION("namespaces", CUSTOM, .parse = read_each, .id = SELECTOR_KEY_POD_NAMESPACES, TEXTS,
	       .unit = "namespaces of pods", .help = "Pods of these namespaces."),
	OPTION("names", CUSTOM, .parse = read_each, .id = SELECTOR_KEY_PODS, TEXTS,
	       .unit = "pods as NAMESPACE/NAME", .example = "[shop/web-0]",
	       .help = "These pods, as NAMESPACE/NAME."),
	OPTION("expressions", CUSTOM, .parse = parse_pod_expressions, .sub = &pod_expression_table,
	       .forms = FORM_LIST, .help = "Pods whose labels meet all these conditions."),
	OPTION("hostNetwork", CUSTOM, .parse = host_network, .like = OPTION_BOOL,
	       .help = "Whether pods that use the network of their node are chosen too. In a cluster, such pods are refused unless this is true."),
	OPTION("device", MANUAL, .id = SELECTOR_KEY_POD_DEVICE, .like = OPTION_STRING,
	       .example = "eth0", .help = "Only packets of this device of the pods."),
	OPTION("container", MANUAL, .id = SELECTOR_KEY_POD_CONTAINER, .like = OPTION_STRING,
	       .example = "proxy", .help = "Only the sockets of this container of the pods."),
	OPTION("process", MANUAL, .id = SELECTOR_KEY_COMM, .like = OPTION_STRING,
	       .example = "envoy",
	       .help = "Only the sockets of processes of this name in the pods."),
	OPTION("annotations", CUSTOM, .parse = pod_annotations, PAIRS,
	       .help = "Pods with all these annotations. Only in a cluster."),
	OPTION("nodes", CUSTOM, .parse = pod_nodes, .id = SELECTOR_KEY_POD_NODES, TEXTS,
	       .unit = "names of nodes", .help = "Pods on one of these nodes. Only in a cluster."),
	OPTION("nodeLabels", CUSTOM, .parse = pod_node_labels, PAIRS, .example = "{zone: a}",
	       .help = "Pods on nodes with all these labels. Only in a cluster."),
	OPTION("phases", CUSTOM, .parse = pod_phases, .id = SELECTOR_KEY_POD_PHASE, TEXTS,
	       .unit = "phases of pods", .example = "[Running]",
	       .help = "Pods in one of these phases. Only in a cluster."),
	OPTION("fields", CUSTOM, .parse = pod_fields, PAIRS, .example = "{status.podIP: 10.1.0.7}",
	       .help = "Pods with all these fields. Only in a cluster."),
};
const struct option_table pods_table =
	KEYS("pods", "Pods, also those that start later.", pods_options);

bool parse_pods(struct reader *r, const struct yaml_node *n, struct selector_query *t)
{
	/* these say more about the pods, but choose none */
	static const struct option_def others[] = {
		OPTION("hostNetwork", MANUAL), OPTION("device", MANUAL),
		OPTION("container", MANUAL), OPTION("process", MANUAL)};

	t->kind = SELECTOR_PODS;
	if (!parse_target_keys(r, n, &pods_table, t))
		return false;
	if (t->device && selector_query__is_partial(t))
		reader__error(
			r, yaml__get(n, "device")->pos,
			"the packets of single sockets cannot be told apart by a device; expected none");
	if (n->n / 2 > reader__count(n, others, ARRAY_SIZE(others)))
		return true;
	reader__error(
		r, n->pos,
		r->ctx->place == EXPERIMENT_LOCAL
			? "pods need one of namespace, name, labels, node, namespaces, names, expressions"
			: "pods need one of namespace, name, labels, node, namespaces, names, expressions, annotations, nodes, nodeLabels, phases, fields");
	return false;
}

/* --- how many --------------------------------------------------------------------------------- */

const char *const pick_words[] = {
	"all", "one", "fixed", "fixed-percent", "random-max-percent", NULL,
};

static const struct option_def pick_options[] = {
	FIELD("mode", ENUM, pod_pick, mode, .required = true, .words = pick_words,
	      .help = "How to choose."),
	FIELD("value", UINT, pod_pick, value, .lo = 1, .hi = 1000000, .unit = "pods or percent",
	      .help = "How many, for the last three modes."),
};
const struct option_table pick_table = KEYS(
	"a pick",
	"How many of the pods. They are chosen at the start; pods that come later are left out.",
	pick_options);

void parse_pick(struct reader *r, const struct yaml_node *n, struct selector_query *t)
{
	const struct yaml_node *value = yaml__get(n, "value");
	struct pod_pick p = {0};
	size_t before = reader__errors(r);
	bool counts, percent;

	reader__short(r, n, &pick_table, &p);
	if (reader__errors(r) != before)
		return;
	counts = p.mode >= PICK_FIXED;
	percent = p.mode >= PICK_FIXED_PERCENT;
	if (counts != !!value)
		reader__error(r, value ? value->pos : n->pos,
			      counts ? "mode %s needs `value`" : "mode %s takes no `value`",
			      pick_modes[p.mode]);
	else if (percent && p.value > 100)
		reader__error(r, value->pos, "%u %% of the pods; expected 1 to 100", p.value);
	else
		t->pick = p;
}
