// SPDX-License-Identifier: GPL-2.0-only
/*
 * members.c: lists the current members of a selector: {"web-1": {"container": {"name": "web-1"}}}.
 */
#include "cli/cli.h"

#include "inject/discover/discover.h"

#include <ctype.h>
#include <string.h>

/*
 * Add @selector unless it is a duplicate. Its key is @text, sanitized into a valid endpoint name.
 */
static void add(json_t *members, const char *text, json_t *selector)
{
	char name[56];
	const char *key;
	size_t n = 0;
	json_t *x;

	json_object_foreach(members, key, x)
		if (json_equal(x, selector)) {
			json_decref(selector);
			return;
		}
	for (; text[n] && n < sizeof(name) - 1; n++)
		name[n] = isalnum((unsigned char)text[n]) || (n && strchr("-_.", text[n])) ? text[n]
											   : '-';
	name[n] = '\0';
	json_object_set_new(members, name, selector);
}

static void add_cgroup(json_t *members, const struct snapshot *s, const struct discover_cgroup *c,
		       enum selector_kind kind)
{
	const struct discover_container *x = DISCOVER_AT(s->containers, c->container);
	const struct discover_pod *p = DISCOVER_AT(s->pods, c->pod);

	if (kind == SELECTOR_UNIT && c->unit)
		add(members, c->unit, json_pack("{s:s}", "unit", c->unit));
	else if (kind == SELECTOR_CONTAINER && x && !x->infra)
		add(members, x->name ? x->name : x->id,
		    json_pack("{s:{s:s}}", "container", x->name ? "name" : "id",
			      x->name ? x->name : x->id));
	else if (kind == SELECTOR_PODS && p && p->ns && p->name)
		add(members, p->name,
		    json_pack("{s:{s:s,s:s}}", "pods", "namespace", p->ns, "name", p->name));
}

int cli__members(const struct selector_query *t, json_t **ret, struct error *err)
{
	_cleanup_(snapshot__reset) struct snapshot s = {0};
	_cleanup_(discover_match__reset) struct discover_match m = {0};
	json_auto_t *members = json_object();
	int r = snapshot__take("", &s, err);

	if (r)
		return r;
	r = discover__match(&s, t, &m, err);
	if (r)
		return r;
	for (size_t i = 0; i < m.n_cgroups; i++)
		add_cgroup(members, &s, &s.cgroups[m.cgroups[i]], t->kind);
	for (size_t i = 0; i < m.n_processes && t->kind == SELECTOR_PROCESS; i++) {
		const struct discover_process *p = &s.processes[m.processes[i]];
		char name[DISCOVER_COMM + 16];

		snprintf(name, sizeof(name), "%s-%d", p->comm, p->pid);
		add(members, name, json_pack("{s:{s:i}}", "process", "pid", (int)p->pid));
	}
	if (json_object_size(members) < 2)
		return err__set(err, -ENOENT, "it has fewer than two members now");
	*ret = json_incref(members);
	return 0;
}
