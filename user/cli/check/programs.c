// SPDX-License-Identifier: GPL-2.0-only
#include "cli/check/programs.h"

#include "lab/lab.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/str/argv.h"
#include "systems/transport/program.h"

#include <string.h>

#define SHELL_TIMEOUT_NS (10 * NS_PER_S)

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

static bool may_create_programs(const struct experiment *e)
{
	bool any = e->has_lab;

	for (size_t i = 0; i < e->n_faults; i++)
		any |= e->faults[i].command.line != NULL;
	for (size_t i = 0; i < e->n_systems; i++)
		any |= e->systems[i].workload && e->systems[i].workload->setup;
	return any;
}

/* Checks the first word of @line, which may be NULL. */
static int check_line(const struct experiment *e, const char *line, bool sh, struct pos pos,
		      struct error *err)
{
	_cleanup_free_ char **argv = NULL;

	/* A script may have a fallback, or define a function. */
	if (!line || (sh && (strpbrk(line, ";&(\n") || strstr(line, "||"))))
		return 0;
	if (argv__split(line, &argv) <= 0 || strpbrk(argv[0], sh ? "$=<>|`*?[{~#" : "$") ||
	    program__is_installed(argv[0]) || (sh && !strchr(argv[0], '/') && shell_knows(argv[0])))
		return 0;
	if (strchr(argv[0], '/') && may_create_programs(e))
		return 0;
	if (strchr(argv[0], '/'))
		return err__set(
			err, -ENOENT,
			"%s:%d:%d: `%s` is not an executable file; expected an absolute path, or one from the working directory",
			e->file, pos.line, pos.col, argv[0]);
	return err__set(
		err, -ENOENT,
		"%s:%d:%d: `%s` is not in PATH; expected a program that is installed, or its path",
		e->file, pos.line, pos.col, argv[0]);
}

static int check_exchange(const struct experiment *e, const struct custom_exchange *x,
			  struct error *err)
{
	return x->via == VIA_COMMAND ? check_line(e, x->text, x->sh, x->pos, err) : 0;
}

static int check_workload(const struct experiment *e, const struct workload *w, struct error *err)
{
	const struct custom_system *s = experiment__system(e, w->system);
	const struct custom_workload *c = s ? s->workload : NULL;

	if (!c)
		return check_line(e, w->command.line, w->command.sh, w->pos, err);
	for (const struct custom_exchange *x = c->exchanges; x < c->exchanges + c->n_exchanges; x++)
		if ((!strcmp(w->check, "none") ? x == custom__request(c)
					       : !strcmp(x->check, w->check)) &&
		    check_exchange(e, x, err))
			return -ENOENT;
	return check_line(e, c->session, c->session_sh, c->pos, err);
}

int programs__check(const struct experiment *e, struct error *err)
{
	for (const struct probe_spec *p = e->roles; p < e->roles + e->n_roles; p++) {
		const struct custom_system *s = experiment__system(e, p->system);

		if (s && experiment__observes_here(e, p->endpoints, p->n_endpoints) &&
		    check_line(e, s->command, !s->no_sh, s->pos, err))
			return -ENOENT;
	}
	for (const struct probe_spec *p = e->probes; p < e->probes + e->n_probes; p++)
		if (experiment__observes_here(e, p->endpoints, p->n_endpoints) &&
		    check_exchange(e, &p->health.exchange, err))
			return -ENOENT;
	for (const struct workload *w = e->workloads; w < e->workloads + e->n_workloads; w++)
		if (experiment__observes_here(e, w->endpoints, w->n_endpoints) &&
		    check_workload(e, w, err))
			return -ENOENT;
	return 0;
}
