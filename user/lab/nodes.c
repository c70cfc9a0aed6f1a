// SPDX-License-Identifier: GPL-2.0-only
#include "lab/nodes.h"

#include "lib/cleanup.h"
#include "lib/memory.h"
#include "lib/str/argv.h"
#include "lib/str/suggest.h"
#include "lib/str/template.h"

#include <pwd.h>
#include <stdio.h>
#include <string.h>

static bool is_file_name(const char *s)
{
	return *s && !strchr(s, '/') && strcmp(s, ".") != 0 && strcmp(s, "..") != 0;
}

static void name_node(struct lab_nodes *nodes, size_t i)
{
	const struct lab_node *spec = &nodes->e->nodes[i];
	struct running_node *n = &nodes->v[i];

	*n = (struct running_node){.spec = spec, .netns = -1, .clock = -1, .ready.node = n};
	snprintf(n->ip, sizeof(n->ip), "10.99.0.%zu", i + 1);
	/*
	 * Both addresses use the same digits: 10.99.0.12 gets fd99::12, although that is
	 * hexadecimal.
	 */
	snprintf(n->ip6, sizeof(n->ip6), "fd99::%zu", i + 1);
	n->has_ip6 = !access("/proc/net/if_inet6", F_OK);
	n->dir = xasprintf("%s/%s", nodes->dir, spec->name);
	n->commands = &nodes->commands[nodes->n_commands];
	for (size_t k = 0; k < spec->n_run; k++)
		nodes->commands[nodes->n_commands++].node = n;
}

int lab_nodes__new(const struct experiment *e, const char *run_dir, struct lab_nodes **ret,
		   struct error *err)
{
	size_t n_commands = 0;
	struct lab_nodes *nodes;

	if (e->n_nodes > LAB_MAX_NODES)
		return err__set(err, -E2BIG, "the lab has %zu nodes, at most %d are possible",
				e->n_nodes, LAB_MAX_NODES);
	for (size_t i = 0; i < e->n_nodes; i++) {
		if (!is_file_name(e->nodes[i].name))
			return err__set(err, -EINVAL, "`%s` cannot be a node's name",
					e->nodes[i].name);
		n_commands += e->nodes[i].n_run;
	}
	nodes = xmalloc(sizeof(*nodes));
	*nodes = (struct lab_nodes){
		.e = e,
		.dir = xasprintf("%s/nodes", run_dir),
		.v = xcalloc(e->n_nodes, sizeof(*nodes->v)),
		.commands = xcalloc(n_commands, sizeof(*nodes->commands)),
	};
	for (size_t i = 0; i < e->n_nodes; i++)
		name_node(nodes, i);
	*ret = nodes;
	return 0;
}

static void command__free(struct lab_command *c)
{
	free(c->text);
	for (char **w = c->argv; w && *w; w++)
		free(*w);
	free(c->argv);
	free(c->log);
}

void lab_nodes__free(struct lab_nodes *nodes)
{
	if (!nodes)
		return;
	for (size_t i = 0; i < nodes->n_commands; i++)
		command__free(&nodes->commands[i]);
	for (size_t i = 0; i < nodes->e->n_nodes; i++) {
		struct running_node *n = &nodes->v[i];

		command__free(&n->ready);
		for (char **v = n->env; v && *v; v++)
			free(*v);
		free(n->env);
		free(n->ready_url);
		free(n->clock_env[0]);
		free(n->clock_env[1]);
		safe_close(n->clock);
		if (n->disk)
			close(n->disk);
		free(n->dir);
		for (size_t k = 0; k < n->n_terminations; k++)
			free(n->terminations[k].pids);
		free(n->terminations);
	}
	free(nodes->v);
	free(nodes->commands);
	free(nodes->dir);
	free(nodes);
}

struct running_node *lab_nodes__find(const struct lab_nodes *nodes, const char *name)
{
	for (size_t i = 0; i < nodes->e->n_nodes; i++)
		if (!strcmp(nodes->v[i].spec->name, name))
			return &nodes->v[i];
	return NULL;
}

/* --- ${...} ----------------------------------------------------------------------------------- */

struct variable_lookup {
	const struct lab_nodes *nodes;
	const struct running_node *node;
	char unknown[128]; /* the first name that was not found */
};

static const char *find(const struct variable_lookup *l, const char *name)
{
	const char *dot = strrchr(name, '.'), *key = dot ? dot + 1 : name;
	_cleanup_free_ char *other = dot ? xstrndup(name, (size_t)(dot - name)) : NULL;
	const struct running_node *n = dot ? lab_nodes__find(l->nodes, other) : l->node;

	if (n && !strcmp(key, "ip"))
		return n->ip;
	if (n && !strcmp(key, "ip6"))
		return n->has_ip6 ? n->ip6 : NULL;
	if (!strcmp(name, "node"))
		return n->spec->name;
	return !strcmp(name, "dir") ? n->dir : NULL;
}

static const char *lookup_variable(const char *name, void *arg)
{
	struct variable_lookup *l = arg;
	const char *value = find(l, name);

	if (!value && !*l->unknown)
		snprintf(l->unknown, sizeof(l->unknown), "%s", name);
	return value;
}

/* Write a suggestion of the most similar variable into @buf, or "" if there is none. */
static const char *suggest_variable(const struct lab_nodes *nodes, const char *name, char *buf,
				    size_t size)
{
	static const char *const own[] = {"ip", "ip6", "node", "dir"};
	size_t n = 0, max = ARRAY_SIZE(own) + 2 * nodes->e->n_nodes;
	const char **names = xcalloc(max, sizeof(*names)), *closest = NULL;
	char(*pairs)[128] = xcalloc(max, sizeof(*pairs));

	*buf = '\0';
	for (size_t i = 0; i < ARRAY_SIZE(own); i++)
		names[n++] = own[i];
	for (size_t i = 0; i < 2 * nodes->e->n_nodes; i++) {
		snprintf(pairs[i], sizeof(pairs[i]), "%s.%s", nodes->v[i / 2].spec->name,
			 i % 2 ? "ip6" : "ip");
		names[n++] = pairs[i];
	}
	closest = suggest__closest(name, names, n);
	if (closest)
		snprintf(buf, size, "; did you mean `${%s}`?", closest);
	free(names);
	free(pairs);
	return buf;
}

static bool wants_ip6(const char *name)
{
	size_t len = strlen(name);

	return len >= 3 && !strcmp(name + len - 3, "ip6");
}

char *lab_nodes__expand(const struct lab_nodes *nodes, const char *node, const char *template,
			struct error *err)
{
	struct variable_lookup l = {.nodes = nodes, .node = lab_nodes__find(nodes, node)};
	char closest[256];
	char *s;

	if (!l.node) {
		err__set(err, -ENOENT, "no node `%s` in the lab", node);
		return NULL;
	}
	s = template__expand(template, lookup_variable, &l, err);
	if (!s && *l.unknown && wants_ip6(l.unknown) && !l.node->has_ip6)
		err__set(err, -EAFNOSUPPORT, "`${%s}`: this kernel has no IPv6", l.unknown);
	else if (!s && *l.unknown)
		err__set(
			err, -EINVAL,
			"unknown `${%s}`: expected ${ip} ${ip6} ${node} ${dir}, or ${NODE.ip} or ${NODE.ip6} of a node%s",
			l.unknown, suggest_variable(nodes, l.unknown, closest, sizeof(closest)));
	return s;
}

const char *lab_nodes__lookup(const struct lab_nodes *nodes, const char *node, const char *name)
{
	struct variable_lookup l = {.nodes = nodes, .node = lab_nodes__find(nodes, node)};

	return l.node ? find(&l, name) : NULL;
}

/* Split before expanding, because ${dir} may contain a space. */
static int split_command(const struct lab_nodes *nodes, const char *line, struct lab_command *c,
			 struct error *err)
{
	_cleanup_free_ char **args = NULL;
	int n = argv__split(line, &args);

	if (n <= 0)
		return err__set(err, -EINVAL,
				n ? "`%s`: unterminated quote or trailing backslash"
				  : "`%s`: an empty command",
				line);
	c->argv = xcalloc((size_t)n + 1, sizeof(*c->argv));
	for (int i = 0; i < n; i++) {
		c->argv[i] = lab_nodes__expand(nodes, c->node->spec->name, args[i], err);
		if (!c->argv[i])
			return -EINVAL;
	}
	return 0;
}

static int expand_command(const struct lab_nodes *nodes, const char *line, struct lab_command *c,
			  struct error *err)
{
	c->text = lab_nodes__expand(nodes, c->node->spec->name, line, err);
	if (!c->text)
		return -EINVAL;
	if (!c->node->spec->sh)
		return split_command(nodes, line, c, err);
	c->argv = xcalloc(4, sizeof(*c->argv));
	c->argv[0] = xstrdup("/bin/sh");
	c->argv[1] = xstrdup("-c");
	c->argv[2] = xstrdup(c->text);
	return 0;
}

static const char *program_of(const struct lab_command *c)
{
	const char *slash = strrchr(c->argv[0], '/');

	return slash && slash[1] ? slash + 1 : c->argv[0];
}

/* PROGRAM.log; the second command of the same program has PROGRAM-2.log. */
static void name_log(struct running_node *n, size_t k)
{
	struct lab_command *c = &n->commands[k];
	unsigned int same = 1;

	for (size_t i = 0; i < k; i++)
		same += !strcmp(program_of(&n->commands[i]), program_of(c));
	if (same == 1)
		c->log = xasprintf("%s/%s.log", n->dir, program_of(c));
	else
		c->log = xasprintf("%s/%s-%u.log", n->dir, program_of(c), same);
}

static int expand_ready(const struct lab_nodes *nodes, struct running_node *n, struct error *err)
{
	const struct ready *ready = &n->spec->ready;

	if (ready->kind == READY_HTTP) {
		n->ready_url = lab_nodes__expand(nodes, n->spec->name, ready->url, err);
		return n->ready_url ? 0 : -EINVAL;
	}
	if (ready->kind != READY_COMMAND)
		return 0;
	n->ready.log = xasprintf("%s/ready.log", n->dir);
	return expand_command(nodes, ready->command, &n->ready, err);
}

static int expand_node(struct lab_nodes *nodes, struct running_node *n, struct error *err)
{
	struct error why = {0};
	int r;

	for (size_t k = 0; k < n->spec->n_files; k++) {
		_cleanup_free_ char *text =
			lab_nodes__expand(nodes, n->spec->name, n->spec->files[k].template, &why);

		if (!text)
			return err__set(err, -EINVAL, "%s: file %s: %s", n->spec->name,
					n->spec->files[k].name, why.msg);
	}
	n->env = xcalloc(n->spec->n_env + 1, sizeof(*n->env));
	for (size_t k = 0; k < n->spec->n_env; k++) {
		n->env[k] = lab_nodes__expand(nodes, n->spec->name, n->spec->env[k], &why);
		if (!n->env[k])
			return err__set(err, -EINVAL, "%s: env: %s", n->spec->name, why.msg);
	}
	for (size_t k = 0; k < n->spec->n_run; k++) {
		r = expand_command(nodes, n->spec->run[k], &n->commands[k], &why);
		if (r)
			return err__set(err, r, "%s: run: %s", n->spec->name, why.msg);
		name_log(n, k);
	}
	r = expand_ready(nodes, n, &why);
	return r ? err__set(err, r, "%s: ready: %s", n->spec->name, why.msg) : 0;
}

static int find_user(struct running_node *n, struct error *err)
{
	struct passwd pw, *found;
	char buf[4096];
	int r = getpwnam_r(n->spec->user, &pw, buf, sizeof(buf), &found);

	if (r)
		return err__set(err, -r, "%s: user `%s`: %s", n->spec->name, n->spec->user,
				strerror(r));
	if (!found)
		return err__set(err, -ENOENT, "%s: no user `%s` on this host", n->spec->name,
				n->spec->user);
	n->as = (struct as_user){.set = true, .uid = pw.pw_uid, .gid = pw.pw_gid};
	return 0;
}

int lab_nodes__find_users(struct lab_nodes *nodes, struct error *err)
{
	for (size_t i = 0; i < nodes->e->n_nodes; i++) {
		int r = nodes->v[i].spec->user ? find_user(&nodes->v[i], err) : 0;

		if (r)
			return r;
	}
	return 0;
}

int lab_nodes__expand_all(struct lab_nodes *nodes, struct error *err)
{
	for (size_t i = 0; i < nodes->e->n_nodes; i++) {
		int r = expand_node(nodes, &nodes->v[i], err);

		if (r)
			return r;
	}
	return 0;
}
