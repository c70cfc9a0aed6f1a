// SPDX-License-Identifier: GPL-2.0-only
/* query.c: parses, compares and formats a struct selector_query. */
#include "spec/selector/selector.h"

#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/str/suggest.h"
#include "lib/text.h"
#include "lib/str/utf8.h"

#include <arpa/inet.h>
#include <string.h>

/* The prefixes of the command-line syntax, each with its selector kind and the key that it sets. */
#define PREFIXES(X)                              \
	X(pid, PROCESS, PID)                     \
	X(tree, PROCESS, PID)                    \
	X(comm, PROCESS, COMM)                   \
	X(exe, PROCESS, EXE)                     \
	X(args, PROCESS, ARGS)                   \
	X(user, PROCESS, USER)                   \
	X(cgroup, CGROUP, CGROUP)                \
	X(unit, UNIT, UNIT)                      \
	X(container, CONTAINER, CONTAINER)       \
	X(compose, CONTAINER, CONTAINER_COMPOSE) \
	X(pod, PODS, POD)                        \
	X(pods, PODS, POD_LABEL)                 \
	X(netns, NETNS, NETNS)                   \
	X(cidr, CIDR, CIDR)                      \
	X(interface, INTERFACE, DEVICE)

enum prefix {
#define X(name, kind, key) PREFIX_##name,
	PREFIXES(X)
#undef X
};

const char *const selector_prefixes[] = {
#define X(name, kind, key) #name,
	PREFIXES(X)
#undef X
};
const size_t n_selector_prefixes = ARRAY_SIZE(selector_prefixes);

static const struct {
	enum selector_kind kind;
	enum selector_key key;
} prefixes[] = {
#define X(name, kind, key) {SELECTOR_##kind, SELECTOR_KEY_##key},
	PREFIXES(X)
#undef X
};

/* --- parsing ---------------------------------------------------------------------------------- */

/* Sets @key to the part of *@text before @slash, and advances *@text past the slash. */
static int split(struct selector_query *t, enum selector_key key, char **text, char *slash,
		 struct error *err)
{
	char *before = *text;

	*slash = '\0';
	*text = slash + 1;
	return selector_query__set(t, key, before, err);
}

/* [[NAMESPACE/]POD/]NAME, or a label as KEY=VALUE */
static int parse_container(char *value, struct selector_query *t, struct error *err)
{
	char *last = strrchr(value, '/'), *first = strchr(value, '/');
	int r;

	if (strchr(value, '='))
		return selector_query__set(t, SELECTOR_KEY_CONTAINER, value, err);
	if (first && first != last) {
		r = split(t, SELECTOR_KEY_POD_NAMESPACE, &value, first, err);
		if (r)
			return r;
	}
	if (last) {
		r = split(t, SELECTOR_KEY_CONTAINER_POD, &value, last, err);
		if (r)
			return r;
	}
	return selector_query__set(t, SELECTOR_KEY_CONTAINER, value, err);
}

/* KEY=VALUE[,KEY=VALUE...] */
static int parse_labels(char *value, struct selector_query *t, struct error *err)
{
	for (char *label; (label = strsep(&value, ",")) != NULL;) {
		int r = selector_query__set(t, SELECTOR_KEY_POD_LABEL, label, err);

		if (r)
			return r;
	}
	return 0;
}

/* With @by_name, [NAMESPACE/]NAME. Otherwise NAMESPACE or [NAMESPACE/]KEY=VALUE[,...]. */
static int parse_pod(char *value, bool by_name, struct selector_query *t, struct error *err)
{
	/* A label key may contain a slash: app.kubernetes.io/name=web. */
	char *end = by_name ? value + strlen(value) : value + strcspn(value, "="), *slash;
	int r;

	slash = memchr(value, '/', (size_t)(end - value));
	if (slash == value || (slash && (!slash[1] || (by_name && strchr(slash + 1, '/')))))
		return err__set(err, -EINVAL,
				by_name ? "`%.64s`: expected NAMESPACE/NAME"
					: "`%.64s`: expected NAMESPACE/KEY=VALUE",
				value);
	if (!by_name && !slash && !*end)
		return selector_query__set(t, SELECTOR_KEY_POD_NAMESPACE, value, err);
	if (slash) {
		r = split(t, SELECTOR_KEY_POD_NAMESPACE, &value, slash, err);
		if (r)
			return r;
	}
	return by_name ? selector_query__set(t, SELECTOR_KEY_POD, value, err)
		       : parse_labels(value, t, err);
}

/* [NETNS/]DEVICE. The namespace may be a path, so the device follows the last slash. */
static int parse_interface(char *value, struct selector_query *t, struct error *err)
{
	char *slash = strrchr(value, '/');
	int r = slash ? split(t, SELECTOR_KEY_DEVICE_NETNS, &value, slash, err) : 0;

	if (r)
		return r;
	return selector_query__set(t, SELECTOR_KEY_DEVICE, value, err);
}

/* Modifies @value. */
static int parse_value(enum prefix prefix, char *value, struct selector_query *t, struct error *err)
{
	t->kind = prefixes[prefix].kind;
	t->tree = prefix == PREFIX_tree;
	switch (prefix) {
	case PREFIX_container:
		return parse_container(value, t, err);
	case PREFIX_pod:
	case PREFIX_pods:
		return parse_pod(value, prefix == PREFIX_pod, t, err);
	case PREFIX_interface:
		return parse_interface(value, t, err);
	default:
		return selector_query__set(t, prefixes[prefix].key, value, err);
	}
}

static int find_prefix(const char *word, enum prefix *ret, struct error *err)
{
	const char *nearest;

	for (size_t i = 0; i < n_selector_prefixes; i++) {
		if (strcmp(selector_prefixes[i], word))
			continue;
		*ret = (enum prefix)i;
		return 0;
	}
	nearest = suggest__closest(word, selector_prefixes, n_selector_prefixes);
	if (nearest)
		return err__set(err, -EINVAL, "no selector `%.64s:`; did you mean `%s:`?", word,
				nearest);
	return err__set(err, -EINVAL, "no selector `%.64s:` for local targets", word);
}

int selector_query__parse(const char *text, struct selector_query *ret, struct error *err)
{
	_cleanup_(selector_query__reset) struct selector_query t = {0};
	_cleanup_free_ char *word = xstrdup(text);
	char *colon = strchr(word, ':');
	enum prefix prefix = PREFIX_pid;
	int r;

	if (!colon)
		return err__set(
			err, -EINVAL,
			"`%.64s` is not a valid selector; expected KIND:VALUE, e.g. comm:etcd",
			text);
	*colon = '\0';
	r = find_prefix(word, &prefix, err);
	if (r)
		return r;
	if (!colon[1])
		return err__set(err, -EINVAL, "`%s:` needs a value", word);
	r = parse_value(prefix, colon + 1, &t, err);
	if (r)
		return r;
	*ret = t;
	t = (struct selector_query){0};
	return 0;
}

/* --- freeing and comparing -------------------------------------------------------------------- */

/* The members of a selector that are strings, and those that are lists of strings. */
#define TEXT(field) offsetof(struct selector_query, field)
#define LIST(field)                                                                                \
	{                                                                                          \
		offsetof(struct selector_query, field), offsetof(struct selector_query, n_##field) \
	}

static const size_t strings[] = {
	TEXT(comm),	     TEXT(exe), TEXT(args), TEXT(user),	  TEXT(name),	   TEXT(netns),
	TEXT(pod_namespace), TEXT(pod), TEXT(node), TEXT(device), TEXT(container),
};

static const struct {
	size_t v, n;
} lists[] = {
	LIST(labels), LIST(namespaces),	 LIST(pods),   LIST(annotations),
	LIST(nodes),  LIST(node_labels), LIST(phases), LIST(fields),
};

static char *string_at(const struct selector_query *t, size_t i)
{
	return *(char *const *)((const char *)t + strings[i]);
}

static char **list_at(const struct selector_query *t, size_t i, size_t *ret_n)
{
	*ret_n = *(const size_t *)((const char *)t + lists[i].n);
	return *(char **const *)((const char *)t + lists[i].v);
}

static void free_list(char **v, size_t n)
{
	for (size_t i = 0; i < n; i++)
		free(v[i]);
	free(v);
}

void selector_query__reset(struct selector_query *t)
{
	for (size_t i = 0; i < ARRAY_SIZE(strings); i++)
		free(string_at(t, i));
	for (size_t i = 0; i < ARRAY_SIZE(lists); i++) {
		size_t n;
		char **v = list_at(t, i, &n);

		free_list(v, n);
	}
	for (size_t i = 0; i < t->n_expressions; i++) {
		free(t->expressions[i].key);
		free_list(t->expressions[i].values, t->expressions[i].n_values);
	}
	free(t->expressions);
	for (size_t i = 0; i < t->n_excludes; i++)
		selector_query__reset(&t->excludes[i]);
	free(t->excludes);
	*t = (struct selector_query){0};
}

static int compare_list(char *const *a, size_t n_a, char *const *b, size_t n_b)
{
	int c = CMP(n_a, n_b);

	for (size_t i = 0; !c && i < n_a; i++)
		c = strcmp(a[i], b[i]);
	return c;
}

static int compare_expressions(const struct selector_query *a, const struct selector_query *b)
{
	int c = CMP(a->n_expressions, b->n_expressions);

	for (size_t i = 0; !c && i < a->n_expressions; i++) {
		const struct label_requirement *x = &a->expressions[i], *y = &b->expressions[i];

		c = strcmp(x->key, y->key)
			    ?: COMPARE_1(op)
			    ?: compare_list(x->values, x->n_values, y->values, y->n_values);
	}
	return c;
}

int selector_query__compare(const struct selector_query *x, const struct selector_query *y)
{
	int c = COMPARE_7(kind, pid, tree, exact, by_id, no_host_network, pick.mode)
			?: COMPARE_3(pick.value, family, prefixlen)
			?: memcmp(x->addr, y->addr, sizeof(x->addr));

	for (size_t i = 0; i < ARRAY_SIZE(strings) && !c; i++) {
		const char *x_value = string_at(x, i), *y_value = string_at(y, i);

		c = x_value && y_value ? strcmp(x_value, y_value) : CMP(!!x_value, !!y_value);
	}
	for (size_t i = 0; i < ARRAY_SIZE(lists) && !c; i++) {
		size_t n_x, n_y;
		char **x_value = list_at(x, i, &n_x), **y_value = list_at(y, i, &n_y);

		c = compare_list(x_value, n_x, y_value, n_y);
	}
	c = c ?: compare_expressions(x, y) ?: COMPARE_1(n_excludes);
	/* Excludes are not nested, which bounds the recursion. */
	for (size_t i = 0; !c && i < x->n_excludes; i++)
		c = selector_query__compare(&x->excludes[i], &y->excludes[i]);
	return c;
}

/* --- formatting ------------------------------------------------------------------------------- */

static void describe_process(struct text *w, const struct selector_query *t)
{
	const char *const values[] = {t->comm, t->exe, t->args, t->user};
	static const char *const names[] = {"comm", "exe", "args", "user"};
	const char *before;

	if (t->pid)
		text__add(w, "%s:%d", t->tree ? "tree" : "pid", t->pid);
	before = t->pid ? " " : "";
	for (size_t i = 0; i < ARRAY_SIZE(values); i++) {
		if (!values[i])
			continue;
		text__add(w, "%s%s:%s", before, names[i], values[i]);
		before = " ";
	}
	if (t->tree && !t->pid)
		text__add(w, " (and descendants)");
}

/* Appends e.g. "on nodes a,b", preceded by a space unless @w is empty. */
static void describe_list(struct text *w, const char *prefix, char *const *v, size_t n)
{
	for (size_t i = 0; i < n; i++)
		text__add(w, "%s%s%s", i ? "," : w->n ? " " : "", i ? "" : prefix, v[i]);
}

static void describe_conditions(struct text *w, const struct selector_query *t)
{
	describe_list(w, "of ", t->namespaces, t->n_namespaces);
	describe_list(w, "", t->pods, t->n_pods);
	for (size_t i = 0; i < t->n_expressions; i++) {
		const struct label_requirement *x = &t->expressions[i];

		text__add(w, "%s%s %s", w->n ? " " : "", x->key, label_operator_names[x->op]);
		describe_list(w, "(", x->values, x->n_values);
		if (x->n_values)
			text__add(w, ")");
	}
	describe_list(w, "annotated ", t->annotations, t->n_annotations);
	describe_list(w, "on nodes ", t->nodes, t->n_nodes);
	describe_list(w, t->n_nodes ? "or labelled " : "on nodes labelled ", t->node_labels,
		      t->n_node_labels);
	describe_list(w, "in phase ", t->phases, t->n_phases);
	describe_list(w, "with ", t->fields, t->n_fields);
	if (t->device)
		text__add(w, "%son %s", w->n ? " " : "", t->device);
	if (t->container)
		text__add(w, "%scontainer %s", w->n ? " " : "", t->container);
	if (t->comm)
		text__add(w, "%sprocess %s", w->n ? " " : "", t->comm);
	if (t->pick.mode == PICK_ONE)
		text__add(w, "%s(one)", w->n ? " " : "");
	else if (t->pick.mode)
		text__add(w, "%s(%s %u)", w->n ? " " : "", pick_modes[t->pick.mode], t->pick.value);
}

static void describe_pods(struct text *w, const struct selector_query *t)
{
	char conditions_buf[256];
	struct text conditions = text__in(conditions_buf, sizeof(conditions_buf));

	text__add(w, t->name ? "pod:" : "pods:");
	if (t->pod_namespace)
		text__add(w, "%s%s", t->pod_namespace, t->name || t->n_labels ? "/" : "");
	if (t->name)
		text__add(w, "%s%s", t->name, t->n_labels ? " " : "");
	for (size_t i = 0; i < t->n_labels; i++)
		text__add(w, "%s%s", i ? "," : "", t->labels[i]);
	describe_conditions(&conditions, t);
	if (!t->pod_namespace && !t->name && !t->n_labels && !*conditions_buf)
		text__add(w, "*");
	text__add(w, "%s%s",
		  *conditions_buf && (t->pod_namespace || t->name || t->n_labels) ? " " : "",
		  conditions_buf);
	if (t->node)
		text__add(w, " (node %s)", t->node);
}

static void describe_container(struct text *w, const struct selector_query *t)
{
	text__add(w, selector_query__is_compose(t) ? "compose:" : "container:");
	if (t->pod_namespace)
		text__add(w, "%s/%s", t->pod_namespace, t->pod ? "" : "*/");
	if (t->pod)
		text__add(w, "%s/", t->pod);
	text__add(w, t->by_id ? "%s (id)" : "%s", t->name);
}

static void describe_one(struct text *w, const struct selector_query *t)
{
	char addr[INET6_ADDRSTRLEN] = "";

	switch (t->kind) {
	case SELECTOR_PROCESS:
		describe_process(w, t);
		break;
	case SELECTOR_CGROUP:
		text__add(w, t->exact ? "cgroup:%s (without subtree)" : "cgroup:%s", t->name);
		break;
	case SELECTOR_UNIT:
		text__add(w, "unit:%s", t->name);
		break;
	case SELECTOR_CONTAINER:
		describe_container(w, t);
		break;
	case SELECTOR_PODS:
		describe_pods(w, t);
		break;
	case SELECTOR_NETNS:
		text__add(w, "netns:%s", t->name);
		break;
	case SELECTOR_CIDR:
		inet_ntop(t->family, t->addr, addr, sizeof(addr));
		text__add(w, "cidr:%s/%u", addr, t->prefixlen);
		break;
	case SELECTOR_INTERFACE:
		text__add(w, "interface:%s%s%s", t->netns ?: "", t->netns ? "/" : "", t->name);
		break;
	case SELECTOR_NODE:
	case SELECTOR_HOST:
		break;
	}
}

const char *selector_query__describe(const struct selector_query *t, char *buf, size_t size)
{
	struct text w;

	if (!size)
		return buf;
	w = text__in(buf, size);
	describe_one(&w, t);
	for (size_t i = 0; i < t->n_excludes; i++) {
		text__add(&w, i ? ", " : " but not ");
		describe_one(&w, &t->excludes[i]);
	}
	if (w.n == size - 1)
		utf8__trim(buf);
	return buf;
}
