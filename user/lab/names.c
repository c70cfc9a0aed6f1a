// SPDX-License-Identifier: GPL-2.0-only
/* names.c: the names in a lab: addresses, directories, and the ${...} in the user's texts. */
#include "lab/internal.h"
#include "lib/memory.h"
#include "lib/str/argv.h"

#include "lib/cleanup.h"
#include "lib/str/suggest.h"
#include "lib/str/template.h"

#include <pwd.h>
#include <stdio.h>
#include <string.h>

static bool is_file_name(const char *s)
{
	return *s && !strchr(s, '/') && strcmp(s, ".") != 0 && strcmp(s, "..") != 0;
}

static void name_node(struct lab *lab, size_t i)
{
	const struct lab_node *spec = &lab->e->nodes[i];
	struct running_node *n = &lab->nodes[i];

	*n = (struct running_node){.spec = spec, .netns = -1, .clock = -1, .ready.node = n};
	snprintf(n->ip, sizeof(n->ip), "10.99.0.%zu", i + 1);
	/* Equal digits: fd99::12 belongs to 10.99.0.12, although it is 0x12. */
	snprintf(n->ip6, sizeof(n->ip6), "fd99::%zu", i + 1);
	n->has_ip6 = !access("/proc/net/if_inet6", F_OK);
	n->dir = xasprintf("%s/%s", lab->nodes_dir, spec->name);
	n->commands = &lab->commands[lab->n_commands];
	for (size_t k = 0; k < spec->n_run; k++)
		lab->commands[lab->n_commands++].node = n;
}

int lab__name(const struct experiment *e, const char *run_dir, struct lab **ret, struct error *err)
{
	size_t n_commands = 0;
	struct lab *lab;

	if (e->n_nodes > LAB_MAX_NODES)
		return err__set(err, -E2BIG, "the lab has %zu nodes, at most %d are possible",
				e->n_nodes, LAB_MAX_NODES);
	for (size_t i = 0; i < e->n_nodes; i++) {
		if (!is_file_name(e->nodes[i].name))
			return err__set(err, -EINVAL, "`%s` cannot be a node's name",
					e->nodes[i].name);
		n_commands += e->nodes[i].n_run;
	}
	lab = xmalloc(sizeof(*lab));
	*lab = (struct lab){
		.e = e,
		.nodes_dir = xasprintf("%s/nodes", run_dir),
		.nodes = xcalloc(e->n_nodes, sizeof(*lab->nodes)),
		.commands = xcalloc(n_commands, sizeof(*lab->commands)),
		.bridge_netns = -1,
		.pidns = PIDNS_NONE,
		.epoll = -1,
		.event = -1,
	};
	for (size_t i = 0; i < e->n_nodes; i++)
		name_node(lab, i);
	*ret = lab;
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

void lab__free(struct lab *lab)
{
	if (!lab)
		return;
	for (size_t i = 0; i < lab->n_commands; i++)
		command__free(&lab->commands[i]);
	for (size_t i = 0; i < lab->e->n_nodes; i++) {
		struct running_node *n = &lab->nodes[i];

		command__free(&n->ready);
		free(n->ready_url);
		free(n->environment[0]);
		free(n->environment[1]);
		safe_close(n->clock);
		if (n->disk)
			close(n->disk);
		free(n->dir);
	}
	free(lab->nodes);
	free(lab->commands);
	free(lab->nodes_dir);
	free(lab);
}

struct running_node *lab__node(const struct lab *lab, const char *name)
{
	for (size_t i = 0; i < lab->e->n_nodes; i++)
		if (!strcmp(lab->nodes[i].spec->name, name))
			return &lab->nodes[i];
	return NULL;
}

const char *lab__ip(const struct lab *lab, const char *node)
{
	const struct running_node *n = lab__node(lab, node);

	return n ? n->ip : NULL;
}

/* --- ${...} ----------------------------------------------------------------------------------- */

struct lookup {
	const struct lab *lab;
	const struct running_node *node;
	char unknown[128]; /* the first name that was not found */
};

static const char *find(const struct lookup *l, const char *name)
{
	const char *dot = strrchr(name, '.'), *key = dot ? dot + 1 : name;
	_cleanup_free_ char *other = dot ? xstrndup(name, (size_t)(dot - name)) : NULL;
	const struct running_node *n = dot ? lab__node(l->lab, other) : l->node;

	if (n && !strcmp(key, "ip"))
		return n->ip;
	if (n && !strcmp(key, "ip6"))
		return n->has_ip6 ? n->ip6 : NULL;
	if (!strcmp(name, "node"))
		return n->spec->name;
	return !strcmp(name, "dir") ? n->dir : NULL;
}

static const char *look_up(const char *name, void *arg)
{
	struct lookup *l = arg;
	const char *value = find(l, name);

	if (!value && !*l->unknown)
		snprintf(l->unknown, sizeof(l->unknown), "%s", name);
	return value;
}

/* Write the most similar name to @buf; "" if there is none. */
static const char *nearest_name(const struct lab *lab, const char *name, char *buf, size_t size)
{
	static const char *const own[] = {"ip", "ip6", "node", "dir"};
	size_t n = 0, max = ARRAY_SIZE(own) + 2 * lab->e->n_nodes;
	const char **words = xcalloc(max, sizeof(*words)), *near = NULL;
	char(*pairs)[128] = xcalloc(max, sizeof(*pairs));

	*buf = '\0';
	for (size_t i = 0; i < ARRAY_SIZE(own); i++)
		words[n++] = own[i];
	for (size_t i = 0; i < 2 * lab->e->n_nodes; i++) {
		snprintf(pairs[i], sizeof(pairs[i]), "%s.%s", lab->nodes[i / 2].spec->name,
			 i % 2 ? "ip6" : "ip");
		words[n++] = pairs[i];
	}
	near = suggest__closest(name, words, n);
	if (near)
		snprintf(buf, size, "; did you mean `${%s}`?", near);
	free(words);
	free(pairs);
	return buf;
}

static bool wants_ip6(const char *name)
{
	size_t len = strlen(name);

	return len >= 3 && !strcmp(name + len - 3, "ip6");
}

char *lab__expand(const struct lab *lab, const char *node, const char *template, struct error *err)
{
	struct lookup l = {.lab = lab, .node = lab__node(lab, node)};
	char near[256];
	char *s;

	if (!l.node) {
		err__set(err, -ENOENT, "no node `%s` in the lab", node);
		return NULL;
	}
	s = template__expand(template, look_up, &l, err);
	if (!s && *l.unknown && wants_ip6(l.unknown) && !l.node->has_ip6)
		err__set(err, -EAFNOSUPPORT, "`${%s}`: this kernel has no IPv6", l.unknown);
	else if (!s && *l.unknown)
		err__set(
			err, -EINVAL,
			"unknown `${%s}`: expected ${ip} ${ip6} ${node} ${dir}, or ${NODE.ip} or ${NODE.ip6} of a node%s",
			l.unknown, nearest_name(lab, l.unknown, near, sizeof(near)));
	return s;
}

const char *lab__lookup(const struct lab *lab, const char *node, const char *name)
{
	struct lookup l = {.lab = lab, .node = lab__node(lab, node)};

	return l.node ? find(&l, name) : NULL;
}

/* Split before expanding: ${dir} may contain a blank. */
static int split_command(const struct lab *lab, const char *line, struct lab_command *c,
			 struct error *err)
{
	_cleanup_free_ char **words = NULL;
	int n = argv__split(line, &words);

	if (n <= 0)
		return err__set(err, -EINVAL,
				n ? "`%s`: a quote is not closed, or a backslash ends it"
				  : "`%s`: an empty command",
				line);
	c->argv = xcalloc((size_t)n + 1, sizeof(*c->argv));
	for (int i = 0; i < n; i++) {
		c->argv[i] = lab__expand(lab, c->node->spec->name, words[i], err);
		if (!c->argv[i])
			return -EINVAL;
	}
	return 0;
}

static int expand_command(const struct lab *lab, const char *line, struct lab_command *c,
			  struct error *err)
{
	c->text = lab__expand(lab, c->node->spec->name, line, err);
	if (!c->text)
		return -EINVAL;
	if (!c->node->spec->sh)
		return split_command(lab, line, c, err);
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

static int expand_ready(const struct lab *lab, struct running_node *n, struct error *err)
{
	const struct ready *ready = &n->spec->ready;

	if (ready->kind == READY_HTTP) {
		n->ready_url = lab__expand(lab, n->spec->name, ready->url, err);
		return n->ready_url ? 0 : -EINVAL;
	}
	if (ready->kind != READY_COMMAND)
		return 0;
	n->ready.log = xasprintf("%s/ready.log", n->dir);
	return expand_command(lab, ready->command, &n->ready, err);
}

static int expand_node(struct lab *lab, struct running_node *n, struct error *err)
{
	struct error why = {0};
	int r = 0;

	for (size_t k = 0; k < n->spec->n_files; k++) {
		_cleanup_free_ char *text =
			lab__expand(lab, n->spec->name, n->spec->files[k].template, &why);

		if (!text)
			return err__set(err, -EINVAL, "%s: file %s: %s", n->spec->name,
					n->spec->files[k].name, why.msg);
	}
	for (size_t k = 0; !r && k < n->spec->n_run; k++) {
		r = expand_command(lab, n->spec->run[k], &n->commands[k], &why);
		if (r)
			return err__set(err, r, "%s: run: %s", n->spec->name, why.msg);
		name_log(n, k);
	}
	r = expand_ready(lab, n, &why);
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
		return err__set(err, -ENOENT, "%s: no user `%s` on this machine", n->spec->name,
				n->spec->user);
	n->as = (struct as_user){.set = true, .uid = pw.pw_uid, .gid = pw.pw_gid};
	return 0;
}

int lab__find_users(struct lab *lab, struct error *err)
{
	int r = 0;

	for (size_t i = 0; !r && i < lab->e->n_nodes; i++)
		if (lab->nodes[i].spec->user)
			r = find_user(&lab->nodes[i], err);
	return r;
}

int lab__expand_all(struct lab *lab, struct error *err)
{
	int r = 0;

	for (size_t i = 0; !r && i < lab->e->n_nodes; i++)
		r = expand_node(lab, &lab->nodes[i], err);
	return r;
}
