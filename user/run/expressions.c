// SPDX-License-Identifier: GPL-2.0-only
/* expressions.c: validates the expressions of an experiment before it runs. */
#include "run/run.h"

#include "inject/selection/exits.h"
#include "judge/verdict/defaults.h"
#include "judge/verdict/expect.h"
#include "lib/cleanup.h"

#include <string.h>

struct expression_checker {
	const struct experiment *e;
	struct expect_names *names;
	bool by_field;
	struct error *err;
};

/*
 * @field is a path such as "spec.expect[0]". If the expression is @quoted, @pos is the position of
 * the quote.
 */
static int check(const struct expression_checker *x, const char *field, const char *text,
		 struct pos pos, bool quoted)
{
	int col = 1;

	if (expect__check(text, x->names, &col, x->err) == 0)
		return 0;
	if (x->by_field)
		return err__prefix(x->err, "%s: column %d", field, col);
	return err__prefix(x->err, "%s:%d:%d", x->e->file, pos.line, pos.col + col - 1 + quoted);
}

static int check_all(const struct expression_checker *x)
{
	const struct experiment *e = x->e;
	char field[40];
	int r;

	for (size_t i = 0; i < e->n_expect; i++) {
		snprintf(field, sizeof(field), "spec.expect[%zu]", i);
		r = check(x, field, e->expect[i].text, e->expect[i].pos, e->expect[i].quoted);
		if (r)
			return r;
	}
	for (size_t i = 0; i < e->n_allow; i++) {
		struct pos pos = e->allow[i].pos;

		if (!allow__check(e->allow[i].text, x->names, x->err))
			continue;
		return x->by_field ? err__prefix(x->err, "spec.allow[%zu]", i)
				   : err__prefix(x->err, "%s:%d:%d", e->file, pos.line,
						 pos.col + e->allow[i].quoted);
	}
	x->names->guard = true;
	for (size_t i = 0; i < e->n_guards; i++) {
		snprintf(field, sizeof(field), "spec.guard[%zu].when", i);
		r = check(x, field, e->guards[i].text, e->guards[i].pos, e->guards[i].quoted);
		if (r)
			return r;
	}
	return 0;
}

/*
 * Returns true if the names of all endpoints are known in advance. Pods are named only when they
 * are created.
 */
static bool endpoint_names_are_known(const struct experiment *e)
{
	for (size_t i = 0; i < e->n_endpoints; i++)
		for (size_t k = 0; k < e->endpoints[i].n_selectors; k++)
			if (e->endpoints[i].selectors[k].kind == SELECTOR_PODS)
				return false;
	return true;
}

static void add_once(const char **names, size_t *n, const char *name)
{
	for (size_t i = 0; i < *n; i++)
		if (!strcmp(names[i], name))
			return;
	names[(*n)++] = name;
}

/*
 * Finds the endpoints whose requests are counted: the target of each workload, or else the
 * endpoints of its clients.
 */
static size_t find_requested(const struct experiment *e, const char **ret)
{
	size_t n = 0;

	for (size_t i = 0; i < e->n_workloads; i++) {
		const struct workload *w = &e->workloads[i];

		if (w->consumer.log)
			continue;
		if (w->target)
			add_once(ret, &n, w->target);
		for (size_t k = 0; !w->target && k < w->n_endpoints; k++)
			add_once(ret, &n, w->endpoints[k]);
	}
	return n;
}

/* Returns the length of NAME if @f is the cell NAME-FROM-TO of a delay matrix, or else 0. */
static size_t matrix_name_length(const struct fault *f)
{
	const size_t len = strlen(f->name);
	_cleanup_free_ char *cell = NULL;

	if (f->from.n != 1 || f->to.n != 1 || fault__base_name_length(f) != len)
		return 0;
	cell = xasprintf("-%s-%s", f->from.names[0], f->to.names[0]);
	return len > strlen(cell) && !strcmp(f->name + len - strlen(cell), cell)
		       ? len - strlen(cell)
		       : 0;
}

/*
 * A fault on a role or on random endpoints, or a delay matrix, expands into several faults. `in
 * fault NAME` may name the whole group.
 */
static void add_fault_group(const struct fault *f, size_t len, json_t *seen, const char **faults,
			    struct expect_names *names)
{
	_cleanup_free_ char *name = xstrndup(f->name, len);
	json_t *kept;

	if (!len || !strcmp(name, f->name) || json_object_get(seen, name))
		return;
	kept = json_string_nocheck(name);
	json_object_set_new_nocheck(seen, name, kept);
	faults[names->n_faults + names->n_fault_groups++] = json_string_value(kept);
}

int expressions__check(const struct experiment *e, bool by_field, struct error *err)
{
	_cleanup_free_ const char **faults = xcalloc(2 * e->n_faults + 1, sizeof(*faults));
	_cleanup_free_ const char **resources = xcalloc(e->n_roles + 1, sizeof(*resources));
	_cleanup_free_ const char **probes = xcalloc(e->n_probes + 1, sizeof(*probes));
	_cleanup_free_ const char **workloads = xcalloc(e->n_workloads + 1, sizeof(*workloads));
	_cleanup_free_ const char **commands = xcalloc(e->n_workloads + 1, sizeof(*commands));
	_cleanup_free_ const char **consumers = xcalloc(e->n_workloads + 1, sizeof(*consumers));
	_cleanup_free_ const char **checks = xcalloc(e->n_workloads + 1, sizeof(*checks));
	_cleanup_free_ const char **endpoints = xcalloc(e->n_endpoints + 1, sizeof(*endpoints));
	_cleanup_free_ const char **requested = NULL;
	json_auto_t *seen_groups = json_object();
	size_t max_requested = e->n_workloads + 1;
	struct expect_names names = {
		.faults = faults,
		.n_faults = e->n_faults,
		.gets_faults = e->gets_faults,
		.resources = resources,
		.n_resources = e->n_roles,
		.probes = probes,
		.n_probes = e->n_probes - e->n_invariants,
		.invariants = probes + e->n_probes - e->n_invariants,
		.n_invariants = e->n_invariants,
		.commands = commands,
		.workloads = workloads,
		.consumers = consumers,
		.checks = checks,
		.no_servers = !e->has_lab,
		.no_vrrp = true,
	};

	for (size_t i = 0; i < e->n_workloads; i++)
		max_requested += e->workloads[i].n_endpoints;
	requested = xcalloc(max_requested, sizeof(*requested));
	for (size_t i = 0; i < e->n_faults; i++)
		faults[i] = e->faults[i].name;
	for (size_t i = 0; i < e->n_faults; i++)
		add_fault_group(&e->faults[i], fault__base_name_length(&e->faults[i]), seen_groups,
				faults, &names);
	names.n_alternatives = names.n_fault_groups;
	for (size_t i = 0; i < e->n_faults; i++)
		add_fault_group(&e->faults[i], matrix_name_length(&e->faults[i]), seen_groups,
				faults, &names);
	for (size_t i = 0; i < e->n_probes; i++)
		probes[i] = e->probes[i].resource;
	for (size_t i = 0; i < e->n_roles; i++) {
		resources[i] = e->roles[i].resource;
		names.no_vrrp &= strcmp(e->roles[i].system, "vrrp") != 0;
	}
	for (size_t i = 0; i < e->n_workloads; i++) {
		if (e->workloads[i].consumer.log) {
			consumers[names.n_consumers++] = e->workloads[i].name;
			continue;
		}
		workloads[names.n_workloads] = e->workloads[i].name;
		checks[names.n_workloads++] = e->workloads[i].check;
		names.late_results |= e->workloads[i].command.results != NULL;
		if (e->workloads[i].command.line)
			commands[names.n_commands++] = e->workloads[i].name;
	}
	for (size_t i = 0; i < e->n_endpoints; i++) {
		endpoints[i] = e->endpoints[i].name;
		for (size_t k = 0; k < e->endpoints[i].n_selectors; k++)
			names.no_servers &= !server_exits__can_watch(&e->endpoints[i].selectors[k]);
	}
	if (endpoint_names_are_known(e)) {
		names.endpoints = endpoints;
		names.n_endpoints = e->n_endpoints;
		names.requested = requested;
		names.n_requested = find_requested(e, requested);
	}
	return check_all(&(struct expression_checker){e, &names, by_field, err});
}
