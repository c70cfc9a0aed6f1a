// SPDX-License-Identifier: GPL-2.0-only
#include "cli/check/programs.h"

#include "lab/lab.h"
#include "lib/cleanup.h"

#include <string.h>

/* Whether something other than the command @line itself may create a file for it to run. */
static bool may_create_programs(const struct experiment *e, const char *line)
{
	bool any = e->has_lab;

	for (size_t i = 0; i < e->n_faults; i++)
		any |= e->faults[i].command.line && e->faults[i].command.line != line;
	for (size_t i = 0; i < e->n_systems; i++) {
		const struct custom_workload *c = e->systems[i].workload;

		any |= c && c->setup && c->setup != line;
	}
	return any;
}

/* Checks the first word of @line, which may be NULL. */
static int check_line(const struct experiment *e, const char *line, bool sh, struct pos pos,
		      struct error *err)
{
	_cleanup_free_ char *program = line ? program__find_missing(line, sh) : NULL;

	if (!program || (strchr(program, '/') && may_create_programs(e, line)))
		return 0;
	if (strchr(program, '/'))
		return err__set(
			err, -ENOENT,
			"%s:%d:%d: `%s` is not an executable file; expected an absolute path, or one from the working directory",
			e->file, pos.line, pos.col, program);
	return err__set(
		err, -ENOENT,
		"%s:%d:%d: `%s` is not in PATH; expected a program that is installed, or its path",
		e->file, pos.line, pos.col, program);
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
	/* Of several machines, only the one with the first endpoint runs the setup. */
	if (experiment__observes_here(e, w->endpoints, w->n_endpoints ? 1 : 0) &&
	    check_line(e, c->setup, c->setup_sh, c->pos, err))
		return -ENOENT;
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
	/* A node of a lab may have a PATH of its own. */
	for (const struct fault *f = e->faults; f < e->faults + e->n_faults && !e->has_lab; f++)
		if (f->command.line && experiment__observes_here(e, f->to.names, f->to.n) &&
		    check_line(e, f->command.line, f->command.sh, f->type_pos[FAULT_COMMAND], err))
			return -ENOENT;
	return 0;
}
