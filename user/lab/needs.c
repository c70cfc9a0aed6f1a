// SPDX-License-Identifier: GPL-2.0-only
/* needs.c: checks that the programs of a lab are installed. */
#include "lab/lab.h"

#include "lab/nodes.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/str/argv.h"
#include "lib/text.h"
#include "systems/transport/program.h"

#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#define SHELL_TIMEOUT_NS (10 * NS_PER_S)

struct missing_program {
	char *program;
	const char *node;  /* the last one that needs it */
	struct text nodes; /* "n1, n2" */
};

struct missing_programs {
	struct missing_program *v;
	size_t n;
};

static void cleanup_missing(struct missing_programs *m)
{
	for (size_t i = 0; i < m->n; i++) {
		free(m->v[i].program);
		cleanup_text(&m->v[i].nodes);
	}
	free(m->v);
}

static bool is_regular(const char *path)
{
	struct stat st;

	return !stat(path, &st) && S_ISREG(st.st_mode);
}

static bool is_program(const char *path)
{
	return is_regular(path) && !access(path, X_OK);
}

/* A distribution may have the version of a server in its path. */
static bool matches_program(const char *pattern)
{
	glob_t paths = {0};
	bool found = false;

	glob(pattern, 0, NULL, &paths);
	for (size_t i = 0; i < paths.gl_pathc; i++)
		found |= is_program(paths.gl_pathv[i]);
	globfree(&paths);
	return found;
}

bool program__is_installed(const char *program)
{
	const char *path = getenv("PATH"), *end;

	if (strchr(program, '/'))
		return is_program(program) || matches_program(program);
	for (path = path ? path : "/bin:/usr/bin"; *path; path = *end ? end + 1 : end) {
		char full[4096];

		end = strchrnul(path, ':');
		snprintf(full, sizeof(full), "%.*s%s%s", (int)(end - path), path,
			 end > path ? "/" : "", program);
		if (is_program(full))
			return true;
	}
	return false;
}

/* The shell also knows its keywords and built-in commands. If it does not start, none is refused. */
static bool shell_knows(char *name)
{
	char *argv[] = {(char *)"/bin/sh", (char *)"-c", (char *)"command -v -- \"$0\"", name,
			NULL};
	char found[2];
	struct program shell;
	size_t n = 1;

	if (program__start(argv, 0, &shell))
		return true;
	program__collect(&shell, clock__now() + SHELL_TIMEOUT_NS, found, sizeof(found), &n);
	program__kill(&shell);
	return n > 0;
}

char *program__find_missing(const char *line, bool sh)
{
	_cleanup_free_ char **argv = NULL;

	/* A script may have a fallback, or define a function. */
	if (sh && (strpbrk(line, ";&(\n") || strstr(line, "||")))
		return NULL;
	if (argv__split(line, &argv) <= 0 || strpbrk(argv[0], sh ? "$=<>|`*?[{~#" : "$") ||
	    program__is_installed(argv[0]) || (sh && !strchr(argv[0], '/') && shell_knows(argv[0])))
		return NULL;
	return xstrdup(argv[0]);
}

bool lab_dependency__is_installed(const struct lab_dependency *dep)
{
	struct stat st;

	return (dep->program[0] == '/' && !stat(dep->program, &st) && S_ISDIR(st.st_mode)) ||
	       program__is_installed(dep->program);
}

static void add_missing(struct missing_programs *all, const char *node, const char *program)
{
	struct missing_program *m = all->v;

	while (m < all->v + all->n && strcmp(m->program, program) != 0)
		m++;
	if (m == all->v + all->n) {
		m = ARRAY_ADD(all->v, all->n);
		m->program = xstrdup(program);
	}
	/* A node's programs are checked consecutively, so this lists each node once. */
	if (m->node != node)
		text__add(&m->nodes, "%s%s", m->node ? ", " : "", node);
	m->node = node;
}

static bool sets_path(const struct lab_node *n)
{
	for (size_t i = 0; i < n->n_env; i++)
		if (!strncmp(n->env[i], "PATH=", strlen("PATH=")))
			return true;
	return false;
}

/* Check the program of @line, unless it depends on a shell or on a variable. */
static void check_command(struct missing_programs *m, const struct lab_node *n, const char *line)
{
	_cleanup_free_ char *program = n->sh ? NULL : program__find_missing(line, false);

	/* It may be relative to the node's directory, which does not exist yet. */
	if (program && (*program == '/' || (!strchr(program, '/') && !sets_path(n))))
		add_missing(m, n->name, program);
}

static void check_node(struct missing_programs *m, const struct lab_node *n)
{
	for (size_t i = 0; i < n->n_needs; i++)
		if (!lab_dependency__is_installed(&n->needs[i]))
			add_missing(m, n->name, n->needs[i].program);
	for (size_t i = 0; i < n->n_run; i++)
		check_command(m, n, n->run[i]);
	if (n->ready.kind == READY_COMMAND)
		check_command(m, n, n->ready.command);
}

static bool is_in_node_dir(const char *path)
{
	return !strchr("/-~", *path) && !strpbrk(path, "$=*") && !strstr(path, "..");
}

static bool is_interpreter(const char *program)
{
	static const char *const names[] = {"bash", "node", "perl", "php", "python", "ruby", "sh"};
	const char *name = strrchr(program, '/') ? strrchr(program, '/') + 1 : program;
	const size_t n = strcspn(name, "0123456789");

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (strlen(names[i]) == n && !strncmp(name, names[i], n))
			return true;
	return false;
}

static bool has_file(const struct lab_node *n, const char *path)
{
	for (size_t i = 0; i < n->n_files; i++)
		if (!strcmp(n->files[i].name, strncmp(path, "./", 2) ? path : path + 2))
			return true;
	return false;
}

/*
 * When its first command starts, the directory of a node has only its `files`, and none of them is
 * executable. A later command may run what an earlier one has created.
 */
static int check_relative_path(const struct lab_node *n, struct error *err)
{
	_cleanup_free_ char **argv = NULL;
	_cleanup_free_ char *absolute = NULL;
	const int argc = n->n_run ? argv__split(n->run[0], &argv) : 0;
	const bool is_script = argc > 1 && is_interpreter(argv[0]);
	const char *path = argc > 0 ? argv[is_script] : NULL;

	if (!path || !is_in_node_dir(path))
		return 0;
	absolute = realpath(path, NULL);
	if (is_script ? !absolute || !is_regular(absolute) || has_file(n, path)
		      : !strchr(path, '/') || (n->sh && *path != '.'))
		return 0;
	return err__set(
		err, -EINVAL,
		"%s: `%s` is relative to the node's own directory, not to the working directory; expected an absolute path%s%s, or an interpreter and a script from `files`",
		n->name, path, absolute ? " such as " : "", absolute ?: "");
}

/* The `needs` of any node may name the package. */
static const char *package_of(const struct experiment *e, const char *program)
{
	for (size_t i = 0; i < e->n_nodes; i++)
		for (size_t k = 0; k < e->nodes[i].n_needs; k++)
			if (!strcmp(e->nodes[i].needs[k].program, program))
				return e->nodes[i].needs[k].package;
	return NULL;
}

static int missing_error(const struct experiment *e, const struct missing_programs *all,
			 struct error *err)
{
	char buf[sizeof(err->msg)];
	struct text t = text__in(buf, sizeof(buf));

	for (const struct missing_program *m = all->v; m < all->v + all->n; m++) {
		const char *package = package_of(e, m->program);

		text__add(&t, "%s%s: %s is not ", t.n ? "\n" : "", m->nodes.v, m->program);
		if (package)
			text__add(&t, "installed: %s%s",
				  strchr(package, ' ') ? "" : "apt-get install ", package);
		else
			text__add(&t, "in PATH");
	}
	return err__set(err, -ENOENT, "%s", buf);
}

int lab__check(const struct experiment *e, struct error *err)
{
	_cleanup_(cleanup_missing) struct missing_programs m = {0};
	_cleanup_(cleanup_lab_nodes) struct lab_nodes *nodes = NULL;
	int r;

	/*
	 * Check variables and quoting first, because installing a package would not fix those
	 * errors.
	 */
	r = lab_nodes__new(e, "", &nodes, err);
	if (r)
		return r;
	r = lab_nodes__expand_all(nodes, err);
	if (r)
		return r;
	for (size_t i = 0; i < e->n_nodes; i++) {
		r = check_relative_path(&e->nodes[i], err);
		if (r)
			return r;
		check_node(&m, &e->nodes[i]);
	}
	if (m.n)
		return missing_error(e, &m, err);
	/* Check users last, because they may come with a package. */
	return lab_nodes__find_users(nodes, err);
}
