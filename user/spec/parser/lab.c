// SPDX-License-Identifier: GPL-2.0-only
/* lab.c: parses `lab`, the servers that chaos starts for a run. */
#include "spec/experiment/experiment.h"
#include "spec/faults/endpoint_set.h"
#include "spec/options/reader.h"
#include "spec/parser/context.h"
#include "spec/parser/sections.h"
#include "spec/parser/value.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"

#include <ctype.h>
#include <string.h>

/* 10.99.0.1 to 10.99.0.250, which leaves addresses for the bridge and a gateway. */
#define NODES_MAX 250
#define NODE_NAME_MAX 15
#define READY_WITHIN_NS (10 * NS_PER_S)
#define READY_WITHIN_MAX_NS (3600 * NS_PER_S)

/* --- one node --------------------------------------------------------------------------------- */

/* True if @path is relative to ${dir} and stays inside it. */
static bool is_inside(const char *path)
{
	if (!*path || *path == '/' || strlen(path) > 255 || path[strlen(path) - 1] == '/')
		return false;
	for (const char *p = path; *p; p += *p == '/') {
		size_t n = strcspn(p, "/");

		if (!n || (n == 1 && *p == '.') || (n == 2 && !strncmp(p, "..", 2)))
			return false;
		for (size_t i = 0; i < n; i++) {
			if (iscntrl((unsigned char)p[i]))
				return false;
		}
		p += n;
	}
	return true;
}

static void node_files(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct lab_node *node = obj;
	size_t n_pairs = reader__pairs(r, n, "file names with their contents");

	for (size_t i = 0; i < n_pairs; i++) {
		const struct yaml_node *key = n->items[2 * i], *value = n->items[2 * i + 1];
		struct lab_file *file;

		if (!is_inside(key->text)) {
			reader__error(
				r, key->pos,
				"`%.64s` is not inside the node's directory; expected a relative path without `..`",
				key->text);
			continue;
		}
		if (value->kind != YAML_SCALAR) {
			reader__expected(r, value, "the file's contents");
			continue;
		}
		file = ARRAY_ADD(node->files, node->n_files);
		file->name = xstrdup(key->text);
		file->template = xstrdup(yaml__is_null(value) ? "" : value->text);
		file->pos = key->pos;
		parse_template(r, value);
	}
}

static void node_run(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct lab_node *node = obj;
	size_t count = reader__list(r, n, "a command line or a list of them");

	for (size_t i = 0; i < count; i++) {
		char **line = ARRAY_ADD(node->run, node->n_run);

		if (reader__string(r, reader__item(n, i), "a command line", line))
			parse_template(r, reader__item(n, i));
		else
			node->n_run--;
		if (i && *(reader__item(n, i)->text ?: "") == '-')
			return reader__error(
				r, reader__item(n, i)->pos,
				"each element of `run` is a command of its own; expected a program and its arguments in one string, as in `run: server --port 80`");
	}
}

static void node_needs(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct lab_node *node = obj;
	size_t n_pairs = reader__pairs(r, n, "programs with their Debian packages");

	for (size_t i = 0; i < n_pairs; i++) {
		struct lab_dependency *dep = ARRAY_ADD(node->needs, node->n_needs);

		dep->program = xstrdup(n->items[2 * i]->text);
		reader__string(r, n->items[2 * i + 1], "a Debian package", &dep->package);
	}
}

static void node_env(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct lab_node *node = obj;
	size_t n_pairs = reader__pairs(r, n, "variables with their values, e.g. `{PORT: 8080}`");

	for (size_t i = 0; i < n_pairs; i++) {
		const struct yaml_node *key = n->items[2 * i], *value = n->items[2 * i + 1];

		if (!*key->text || strchr(key->text, '='))
			reader__invalid(r, key,
					"is not a valid variable; expected e.g. {PORT: 8080}");
		else if (yaml__get(value, "env"))
			reader__error(
				r, value->pos,
				"a node inherits the environment of chaos; expected no entry here, and `%.64s` set when chaos is started",
				key->text);
		else if (!yaml__is_string(value))
			reader__expected(r, value, "the variable's value, or \"\" for none");
		else if (!parse_refuse_environment(r, value->pos, value->text) &&
			 parse_template(r, value))
			*ARRAY_ADD(node->env, node->n_env) =
				xasprintf("%s=%s", key->text, value->text);
	}
}

/* True if node @from is @to or waits for it. @seen has an element for each node. */
static bool waits_for(const struct experiment *e, size_t from, size_t to, bool *seen)
{
	if (from == to)
		return true;
	if (seen[from])
		return false;
	seen[from] = true;
	for (size_t i = 0; i < e->nodes[from].n_depends_on; i++)
		if (waits_for(e, e->nodes[from].depends_on[i], to, seen))
			return true;
	return false;
}

static void node_depends_on(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct lab_node *node = obj;
	size_t count;

	if (n->kind == YAML_MAPPING) {
		reader__expected(
			r, n,
			"a list such as `depends_on: [db]`; the condition is the `ready` of that node");
		return;
	}
	count = reader__list(r, n, "a node or a list of them");
	for (size_t i = 0; i < count; i++) {
		/* The nodes are the only endpoints so far, and have the same indices. */
		const size_t other = endpoint_scope__find(r, reader__item(n, i));
		bool seen[NODES_MAX] = {0};

		if (other == SIZE_MAX)
			continue;
		if (waits_for(r->e, other, (size_t)(node - r->e->nodes), seen))
			reader__invalid(r, reader__item(n, i),
					"waits for `%s`; expected dependencies without a cycle",
					node->name);
		else
			*ARRAY_ADD(node->depends_on, node->n_depends_on) = other;
	}
}

static const struct option_def ready_options[] = {
	FIELD("tcp", PORT, ready, port, .help = "Ready when this port accepts connections."),
	FIELD("http", STRING, ready, url, .example = "http://${ip}:8080/health",
	      .help = "Ready when this URL returns a 2xx status."),
	FIELD("command", STRING, ready, command, .example = "redis-cli -h ${ip} ping",
	      .help = "Ready when this command exits with 0."),
	FIELD("within", DURATION, ready, within_ns, .lo = 1, .hi = READY_WITHIN_MAX_NS,
	      .def = "10s", .help = "Timeout for becoming ready."),
};

/* clang-format off */
static const struct foreign_spelling foreign_probe_keys[] = {
	{"test exec", "use `command: redis-cli ping`"},
	{"sh", "use `command: sh -c '...'`"},
	{"tcpSocket port", "use `tcp: 6379`"},
	{"httpGet url", "use `http: http://localhost:8080/health`"},
	{"timeout start_period retries interval", "use `within: 30s`; it is tried again until then"},
	{0},
};
/* clang-format on */

static const struct option_table ready_table =
	KEYS("a readiness probe", "Readiness probe. One of tcp, http and command.", ready_options,
	     .foreign = foreign_probe_keys, .example = "`{tcp: 6379}`");

static void node_disk(struct reader *r, const struct yaml_node *n, void *bytes)
{
	reader__size(r, n, 64 << 10, 64ULL << 30, bytes);
}

static void node_ready(struct reader *r, const struct yaml_node *n, void *field)
{
	struct ready *ready = field;
	const size_t kinds = reader__count(n, ready_options, 3);

	ready->pos = n->pos;
	ready->within_ns = READY_WITHIN_NS;
	if (!reader__table(r, n, &ready_table, ready))
		return;
	for (unsigned int i = 0; i < 3; i++) {
		const struct yaml_node *value = yaml__get(n, ready_options[i].key);

		if (!value)
			continue;
		ready->kind = READY_TCP + i;
		if (ready->kind != READY_TCP)
			parse_template(r, value);
	}
	if (kinds != 1)
		reader__error(r, n->pos, "%zu kinds of probe; expected one of tcp, http, command",
			      kinds);
	else if (ready->kind == READY_HTTP && ready->url)
		parse_check_url(r, yaml__get(n, "http")->pos, ready->url,
				"http://${ip}:8080/health");
}

static const struct option_def node_options[] = {
	OPTION("files", CUSTOM, .parse = node_files, .sub = &included_file_table,
	       .forms = FORM_NAMED | FORM_MAP | FORM_SCALAR,
	       .example = "{redis.conf: \"port 6379\"}",
	       .help = "Files to create in the node's directory, as a map of names to contents, in which `${ip}` and other variables are expanded. `{file: PATH}` instead of the contents copies a file unchanged."),
	OPTION("run", CUSTOM, .parse = node_run, .value_type = OPTION_STRING,
	       .forms = FORM_SCALAR | FORM_LIST, .example = "redis-server ${dir}/redis.conf",
	       .help = "Command lines to start, in this order. They run in the node's own directory, so a program elsewhere needs an absolute path."),
	OPTION("env", CUSTOM, .parse = node_env, .forms = FORM_NAMED,
	       .example = "{DATABASE_URL: \"postgres://db/shop\"}",
	       .help = "Environment variables of the commands, in addition to those of chaos."),
	OPTION("depends_on", CUSTOM, .parse = node_depends_on, .value_type = OPTION_STRING,
	       .forms = FORM_SCALAR | FORM_LIST, .example = "[db]",
	       .help = "Nodes that must be ready before this one starts."),
	FIELD("sh", BOOL, lab_node, sh, .def = "false",
	      .help = "Run each command with /bin/sh -c."),
	FIELD("user", STRING, lab_node, user, .example = "postgres",
	      .help = "User that runs the commands and owns the files; it needs access to the run directory. Defaults to the user who runs chaos."),
	FIELD("disk", CUSTOM, lab_node, disk_bytes, .parse = node_disk, .value_type = OPTION_SIZE,
	      .example = "100mb",
	      .help = "Size of a dedicated in-memory file system at ${dir}/disk, which a `disk` fault can fill."),
	FIELD("ready", CUSTOM, lab_node, ready, .parse = node_ready, .sub = &ready_table),
	OPTION("needs", CUSTOM, .parse = node_needs, .value_type = OPTION_TEXT, .forms = FORM_NAMED,
	       .example = "{redis-server: redis-server}",
	       .help = "Programs that must be installed, each with its Debian package or with a sentence that says how to get it. A path may contain `*`, or name a directory such as that of a Python module."),
};

/* clang-format off */
static const struct foreign_spelling foreign_node_keys[] = {
	{"command cmd entrypoint args", "use `run: redis-server --port 6379`"},
	{"environment", "use `env: {PORT: 8080}`"},
	{"healthcheck readinessProbe livenessProbe", "use `ready: {tcp: 6379}`"},
	{"dependsOn links after requires", "use `depends_on: [db]`"},
	{"volumes configs", "use `files: {app.conf: text}`, which creates them in ${dir}"},
	{"ports expose networks", "remove it: each node has its own address, and reaches every port of the others"},
	{"image build", "a lab runs programs of this machine, as in `run: redis-server --port 6379`; for containers, start them and use `chaos init`"},
	{0},
};
/* clang-format on */

static const struct option_table node_table =
	KEYS("a node", "A lab node.", node_options, .foreign = foreign_node_keys);

/* --- all nodes -------------------------------------------------------------------------------- */

/* Node names are restricted because device and directory names are derived from them. */
static bool node_name(struct reader *r, const struct yaml_node *key)
{
	const char *name = key->text;
	bool ok = *name && strlen(name) <= NODE_NAME_MAX && *name != '-';

	for (const char *p = name; *p && ok; p++)
		ok = (*p >= 'a' && *p <= 'z') || isdigit((unsigned char)*p) || *p == '-';
	if (!ok)
		reader__error(
			r, key->pos,
			"`%.64s` is not a valid node name; expected a-z, 0-9 and `-`, at most %d, starting with a letter or digit",
			name, NODE_NAME_MAX);
	else if (!strcmp(name, "all") || !strcmp(name, "other"))
		reader__error(r, key->pos, "`%s` is reserved; choose another name", name);
	return ok;
}

static void check_commands(struct reader *r, const struct yaml_node *n, const struct lab_node *node)
{
	const struct yaml_node *run = yaml__get(n, "run");

	if (node->sh)
		return;
	for (size_t i = 0; i < node->n_run; i++)
		parse_check_command(r, reader__item(run, i)->pos, node->run[i]);
	if (node->ready.command)
		parse_check_command(r, yaml__get(yaml__get(n, "ready"), "command")->pos,
				    node->ready.command);
}

static void lab_nodes(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct experiment *e = obj;
	size_t n_pairs = reader__pairs(r, n, "nodes by name");
	_cleanup_free_ const struct yaml_node **values = xcalloc(n_pairs + 1, sizeof(*values));

	if (n->kind == YAML_MAPPING && !n->n)
		reader__error(r, n->pos, "a lab without nodes; expected at least one");
	if (n_pairs > NODES_MAX) {
		reader__error(r, n->pos, "%zu nodes; expected at most %d", n_pairs, NODES_MAX);
		return;
	}
	/* Define all names first, because a node's files may use the address of another node. */
	for (size_t i = 0; i < n_pairs; i++) {
		if (!node_name(r, n->items[2 * i]))
			continue;
		parse_new_node(r, n->items[2 * i]);
		e->nodes[e->n_nodes - 1].ready.within_ns = READY_WITHIN_NS;
		values[e->n_nodes - 1] = n->items[2 * i + 1];
	}
	for (size_t i = 0; i < e->n_nodes; i++) {
		if (!yaml__is_null(values[i]) &&
		    reader__table(r, values[i], &node_table, &e->nodes[i]))
			check_commands(r, values[i], &e->nodes[i]);
	}
}

static const struct option_def lab_options[] = {
	OPTION("nodes", CUSTOM, .required = true, .parse = lab_nodes, .sub = &node_table,
	       .forms = FORM_NAMED | FORM_MAP | FORM_NULL,
	       .help = "Nodes by name. Each is a network namespace with its own address, and an endpoint of the same name. The names resolve in all nodes."),
	FIELD("warm_up", DURATION, experiment, warm_up_ns, .lo = NS_PER_S,
	      .hi = READY_WITHIN_MAX_NS, .def = "5s",
	      .help = "How long the run waits, after the nodes are ready, for the first response to each role probe and workload. It then starts regardless."),
};

/* clang-format off */
static const struct foreign_spelling foreign_lab_keys[] = {
	{"services containers hosts", "use `nodes: {db: {}}`"},
	{0},
};
/* clang-format on */

const struct option_table lab_table = KEYS(
	"a lab", "Servers that chaos starts on this host for the run. Not available in a cluster.",
	lab_options, .foreign = foreign_lab_keys);

void parse_lab(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct experiment *e = obj;

	e->has_lab = reader__table(r, n, &lab_table, e);
}
