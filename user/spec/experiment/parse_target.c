// SPDX-License-Identifier: GPL-2.0-only
/* parse_target.c: reads the values of selectors: `process`, `pods` and so on. */
#include "spec/experiment/parse.h"
#include "lib/cleanup.h"

#include <string.h>

bool parse_target_key(struct reader *r, const struct yaml_node *n, enum selector_key key,
		      struct selector_query *t)
{
	static const char *const expected[N_SELECTOR_KEYS] = {
		[SELECTOR_KEY_PID] = "a process id",
		[SELECTOR_KEY_COMM] = "the name of a process, as etcd",
		[SELECTOR_KEY_EXE] = "a program, as /usr/bin/etcd or etcd",
		[SELECTOR_KEY_ARGS] = "a glob over the arguments, as \"*--name n1*\"",
		[SELECTOR_KEY_USER] = "a user, by name or number",
		[SELECTOR_KEY_CGROUP] = "a path, as /system.slice/nginx.service",
		[SELECTOR_KEY_UNIT] = "a unit or a glob, as nginx.service",
		[SELECTOR_KEY_CONTAINER] = "a name or the beginning of an id",
		[SELECTOR_KEY_CONTAINER_COMPOSE] = "a service, as PROJECT/SERVICE",
		[SELECTOR_KEY_CONTAINER_ID] = "the beginning of an id",
		[SELECTOR_KEY_CONTAINER_POD] = "the name of a pod",
		[SELECTOR_KEY_POD] = "the name of a pod",
		[SELECTOR_KEY_POD_NAMESPACE] = "a namespace of pods",
		[SELECTOR_KEY_POD_NODE] = "the name of a node",
		[SELECTOR_KEY_POD_NAMESPACES] = "a namespace of pods",
		[SELECTOR_KEY_PODS] = "a pod as NAMESPACE/NAME",
		[SELECTOR_KEY_POD_DEVICE] = "an interface, as eth0",
		[SELECTOR_KEY_POD_CONTAINER] = "the name of a container",
		[SELECTOR_KEY_POD_ANNOTATION] = "an annotation as KEY=VALUE",
		[SELECTOR_KEY_POD_NODES] = "the name of a node",
		[SELECTOR_KEY_POD_NODE_LABEL] = "a label as KEY=VALUE",
		[SELECTOR_KEY_POD_PHASE] = "a phase of pods, as Running",
		[SELECTOR_KEY_POD_FIELD] = "a field as KEY=VALUE",
		[SELECTOR_KEY_NETNS] = "a network namespace: a name, a path or a pid",
		[SELECTOR_KEY_CIDR] = "a network, as 10.0.0.0/8",
		[SELECTOR_KEY_DEVICE] = "an interface, as eth0",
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

bool parse_target_keys(struct reader *r, const struct yaml_node *n, const struct option_table *keys,
		       struct selector_query *t)
{
	size_t before = reader__errors(r);

	if (!reader__table(r, n, keys, t))
		return false;
	for (size_t i = 0; i < keys->n; i++) {
		const struct yaml_node *value = yaml__get(n, keys->v[i].key);

		if (value && keys->v[i].type == OPTION_MANUAL)
			parse_target_key(r, value, (enum selector_key)keys->v[i].id, t);
	}
	return reader__errors(r) == before;
}

/* --- processes -------------------------------------------------------------------------------- */

static const struct option_def process_options[] = {
	OPTION("comm", MANUAL, .id = SELECTOR_KEY_COMM, .like = OPTION_STRING, .example = "etcd",
	       .help = "Name of the process, of at most 15 bytes."),
	OPTION("pid", MANUAL, .id = SELECTOR_KEY_PID, .like = OPTION_UINT, .lo = 1, .hi = INT32_MAX,
	       .pattern = "^[0-9]+$", .help = "Process id."),
	OPTION("exe", MANUAL, .id = SELECTOR_KEY_EXE, .like = OPTION_STRING,
	       .example = "/usr/bin/etcd", .help = "Program: its path, or the last part of it."),
	OPTION("args", MANUAL, .id = SELECTOR_KEY_ARGS, .like = OPTION_STRING,
	       .example = "\"*--name n1*\"",
	       .help = "Arguments, joined by blanks, as a glob: `*` is any text, `?` one character."),
	OPTION("user", MANUAL, .id = SELECTOR_KEY_USER, .like = OPTION_UINT, .hi = UINT32_MAX,
	       .pattern = "^.+$", .example = "postgres", .help = "User, by name or number."),
	FIELD("tree", BOOL, selector_query, tree, .def = "false",
	      .help = "All descendants of the process too."),
};
const struct option_table process_table =
	KEYS("a process", "What the sockets of processes send and receive. Not in a cluster.",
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
		return parse_target_key(r, n, SELECTOR_KEY_COMM, t);
	if (!parse_target_keys(r, n, &process_table, t))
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
	OPTION("path", MANUAL, .id = SELECTOR_KEY_CGROUP, .required = true, .like = OPTION_STRING,
	       .example = "/system.slice/nginx.service",
	       .help = "Path from the root of the cgroup tree."),
	OPTION("subtree", CUSTOM, .parse = cgroup_subtree, .like = OPTION_BOOL, .def = "true",
	       .help = "The cgroups below it too."),
};
const struct option_table cgroup_table =
	KEYS("a cgroup", "Processes of a cgroup. Not in a cluster.", cgroup_options);

static bool parse_cgroup(struct reader *r, const struct yaml_node *n, struct selector_query *t)
{
	t->kind = SELECTOR_CGROUP;
	return yaml__is_string(n) ? parse_target_key(r, n, SELECTOR_KEY_CGROUP, t)
				  : parse_target_keys(r, n, &cgroup_table, t);
}

static const struct option_def container_options[] = {
	OPTION("name", MANUAL, .id = SELECTOR_KEY_CONTAINER, .like = OPTION_STRING,
	       .help = "Name of the container, a glob as \"web-*\", a label as KEY=VALUE, or the beginning of its id."),
	OPTION("compose", MANUAL, .id = SELECTOR_KEY_CONTAINER_COMPOSE, .like = OPTION_STRING,
	       .example = "shop/web",
	       .help = "Service of Compose as PROJECT/SERVICE: all its containers."),
	OPTION("id", MANUAL, .id = SELECTOR_KEY_CONTAINER_ID, .like = OPTION_STRING,
	       .help = "The beginning of its id."),
	OPTION("pod", MANUAL, .id = SELECTOR_KEY_CONTAINER_POD, .like = OPTION_STRING,
	       .help = "Its pod."),
	OPTION("namespace", MANUAL, .id = SELECTOR_KEY_POD_NAMESPACE, .like = OPTION_STRING,
	       .help = "The namespace of its pod."),
};
const struct option_table container_table =
	KEYS("a container", "A container. Not in a cluster.", container_options);

static bool parse_container(struct reader *r, const struct yaml_node *n, struct selector_query *t)
{
	t->kind = SELECTOR_CONTAINER;
	if (yaml__is_string(n))
		return parse_target_key(r, n, SELECTOR_KEY_CONTAINER, t);
	if (!parse_target_keys(r, n, &container_table, t))
		return false;
	if (!!yaml__get(n, "name") + !!yaml__get(n, "id") + !!yaml__get(n, "compose") == 1)
		return true;
	reader__error(r, n->pos,
		      t->name ? "`name` and `id` of one container; expected one of them"
			      : "a container needs its `name` or its `id`");
	return false;
}

void parse_pod_pairs(struct reader *r, const struct yaml_node *n, enum selector_key to,
		     const char *what, const char *example, struct selector_query *t)
{
	char found[FOUND_SIZE], expected[96];
	size_t n_pairs;

	snprintf(expected, sizeof(expected), "%ss, as {%s}", what, example);
	n_pairs = reader__pairs(r, n, expected);
	if (n->kind == YAML_MAPPING && !n->n)
		reader__error(r, n->pos, "no %ss; expected some, as {%s}", what, example);
	for (size_t i = 0; i < n_pairs; i++) {
		const struct yaml_node *key = n->items[2 * i], *value = n->items[2 * i + 1];
		_cleanup_free_ char *label = NULL;
		struct error err = {0};
		int e;

		if (!yaml__is_string(value) || strchr(key->text, '=')) {
			reader__error(r, value->pos, "found %s; expected the value of %s `%.64s`",
				      reader__found(value, found), what, key->text);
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

/* --- kinds ------------------------------------------------------------------------------------ */

bool parse_target(struct reader *r, const struct yaml_node *n, enum selector_kind kind,
		  struct selector_query *t)
{
	switch (kind) {
	case SELECTOR_PROCESS:
		return parse_process(r, n, t);
	case SELECTOR_CGROUP:
		return parse_cgroup(r, n, t);
	case SELECTOR_UNIT:
		t->kind = SELECTOR_UNIT;
		return parse_target_key(r, n, SELECTOR_KEY_UNIT, t);
	case SELECTOR_CONTAINER:
		return parse_container(r, n, t);
	case SELECTOR_PODS:
		return parse_pods(r, n, t);
	case SELECTOR_NETNS:
		t->kind = SELECTOR_NETNS;
		return parse_target_key(r, n, SELECTOR_KEY_NETNS, t);
	case SELECTOR_CIDR:
		t->kind = SELECTOR_CIDR;
		return parse_target_key(r, n, SELECTOR_KEY_CIDR, t);
	case SELECTOR_INTERFACE:
		t->kind = SELECTOR_INTERFACE;
		return parse_target_key(r, n, SELECTOR_KEY_DEVICE, t);
	case SELECTOR_NODE:
	case SELECTOR_HOST:
		break;
	}
	return false;
}
