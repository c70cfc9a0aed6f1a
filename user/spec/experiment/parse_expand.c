// SPDX-License-Identifier: GPL-2.0-only
/*
 * parse_expand.c: one fault of a file can stand for several. It is replaced by these before the
 * faults are read:
 *   `delay: {matrix: {eu: {us: 90ms}}}`: one fault for each pair of endpoints
 *   `{role: leader}`: one fault for each server that may lead
 *   `{random: 1, of: web}`: the same fault, with a new endpoint that is one of many pods
 * So the experiment in the run directory has the new faults too.
 */
#include "spec/chaosmesh/emit.h"
#include "spec/experiment/parse.h"
#include "lib/cleanup.h"

#include <string.h>

struct expansion {
	struct reader *r;
	struct yaml *y;
	const struct yaml_node *fault, *delay, *table;
	const struct yaml_node *spec;
	struct yaml_node *out; /* the list of faults */
};

/* --- a table of delays ------------------------------------------------------------------------ */

static void put_text(struct expansion *m, struct yaml_node *map, const char *key, const char *text,
		     struct pos pos)
{
	emit__put(m->y, map, key, pos, json_string_nocheck(text));
}

/* Copy all keys of @from but @except. The values are shared. */
static struct yaml_node *copy(struct expansion *m, const struct yaml_node *from, const char *except,
			      struct pos pos)
{
	struct yaml_node *map = yaml__new_mapping(m->y);

	map->pos = pos;
	for (size_t i = 0; i + 1 < from->n; i += 2)
		if (strcmp(from->items[i]->text, except) != 0)
			yaml__put(m->y, map, from->items[i]->text, from->items[i + 1]);
	return map;
}

/* Name @fault as the one that it is made from, with @end. */
static void put_name(struct expansion *m, struct yaml_node *fault, const char *otherwise,
		     const char *end)
{
	const struct yaml_node *name = yaml__get(m->fault, "name");
	char text[256];

	snprintf(text, sizeof(text), "%s-%s",
		 name && name->kind == YAML_SCALAR ? name->text : otherwise, end);
	put_text(m, fault, "name", text, name ? name->pos : m->fault->pos);
}

static void add_pair(struct expansion *m, const struct yaml_node *from, const struct yaml_node *to,
		     struct yaml_node *latency)
{
	struct yaml_node *fault = copy(m, m->fault, "name", m->fault->pos),
			 *delay = copy(m, m->delay, "matrix", latency->pos);
	char end[256];

	snprintf(end, sizeof(end), "%s-%s", from->text, to->text);
	put_name(m, fault, "delay", end);
	put_text(m, fault, "from", from->text, from->pos);
	put_text(m, fault, "to", to->text, to->pos);
	if (!yaml__get(yaml__get(m->table, to->text), from->text))
		put_text(m, fault, "direction", "both", to->pos);
	yaml__put(m->y, delay, "latency", latency);
	yaml__replace(fault, "delay", delay);
	yaml__add(m->out, fault);
}

static bool has_names(const struct yaml_node *map)
{
	bool all = map->kind == YAML_MAPPING && map->n;

	for (size_t i = 0; all && i < map->n; i += 2)
		all = map->items[i]->kind == YAML_SCALAR;
	return all;
}

static bool is_table(struct reader *r, const struct yaml_node *n, const char *example)
{
	char found[FOUND_SIZE];

	if (has_names(n))
		return true;
	reader__error(r, n->pos, "found %s; expected the delay to each endpoint, as %s",
		      reader__found(n, found), example);
	return false;
}

static void expand_matrix(struct expansion *m)
{
	static const char *const own[] = {"from", "to", "direction", "partition"};

	for (size_t i = 0; i < ARRAY_SIZE(own); i++)
		reader__refuse_key(m->r, m->fault, own[i],
				   "beside a matrix, which says from whom to whom");
	reader__refuse_key(m->r, m->delay, "latency", "beside a matrix, which has them");
	if (reader__errors(m->r) || !is_table(m->r, m->table, "{eu: {us: 90ms}}"))
		return;
	for (size_t i = 0; i < m->table->n; i += 2) {
		const struct yaml_node *row = m->table->items[i + 1];

		if (!is_table(m->r, row, "{us: 90ms}"))
			return;
		/* Too many faults are reported later, for the whole list. */
		for (size_t k = 0; k < row->n && m->out->n <= FAULTS_MAX; k += 2)
			add_pair(m, m->table->items[i], row->items[k], row->items[k + 1]);
	}
}

/* --- whoever has a role ----------------------------------------------------------------------- */

/* The first `{role: ...}` in @n: of a follower if @follower, else of a leader or holder. */
static const struct yaml_node *find_role(const struct yaml_node *n, bool follower)
{
	const struct yaml_node *role = yaml__get(n, "role"), *found = NULL;

	if (role && yaml__is(role, "follower") == follower)
		return n;
	for (size_t i = 0; n && n->kind != YAML_SCALAR && !found && i < n->n; i++)
		found = find_role(n->items[i], follower);
	return found;
}

static const struct yaml_node *find_in_fault(const struct yaml_node *fault, bool follower)
{
	static const char *const sets[] = {"from", "to", "except", "partition"};
	const struct yaml_node *found = NULL;

	for (size_t i = 0; i < ARRAY_SIZE(sets) && !found; i++)
		found = find_role(yaml__get(fault, sets[i]), follower);
	return found;
}

/* The role for which a fault is repeated: that of a leader or holder, if there is one. */
static const struct yaml_node *role_of(const struct yaml_node *fault)
{
	const struct yaml_node *leader = find_in_fault(fault, false);

	return leader ? leader : find_in_fault(fault, true);
}

/* A copy of @n with @now in place of @was. */
static struct yaml_node *replace(struct expansion *m, struct yaml_node *n,
				 const struct yaml_node *was, struct yaml_node *now)
{
	struct yaml_node *c;

	if (n == was || n->kind == YAML_SCALAR)
		return n == was ? now : n;
	c = n->kind == YAML_MAPPING ? yaml__new_mapping(m->y) : yaml__new_sequence(m->y);
	c->pos = n->pos;
	for (size_t i = 0; n->kind == YAML_SEQUENCE && i < n->n; i++)
		yaml__add(c, replace(m, n->items[i], was, now));
	for (size_t i = 0; n->kind == YAML_MAPPING && i < n->n; i += 2)
		if (n->items[i]->kind == YAML_SCALAR)
			yaml__put(m->y, c, n->items[i]->text,
				  replace(m, n->items[i + 1], was, now));
	return c;
}

/* The role watch that @role means: that of its resource, or the only one. */
static const struct yaml_node *watch_of(struct expansion *m, const struct yaml_node *role)
{
	const struct yaml_node *roles = yaml__get(yaml__get(m->spec, "observe"), "roles"),
			       *resource = yaml__get(role, "resource"), *name, *found = NULL;
	size_t fit = 0;

	for (size_t i = 0; i < parse_count(roles); i++) {
		const struct yaml_node *w = reader__item(roles, i);

		name = yaml__get(w, "resource");
		if (!name || name->kind != YAML_SCALAR ||
		    (resource && !yaml__is(resource, name->text)))
			continue;
		found = w;
		fit++;
	}
	if (fit == 1)
		return found;
	reader__error(m->r, role->pos, "%s",
		      fit	 ? "a role in which resource? expected `resource` too"
		      : resource ? "no such resource; expected one of `observe: roles:`"
				 : "nobody asks for roles; expected `observe: roles:` too");
	return NULL;
}

/* `{role: follower}` while @leader leads: the other endpoints of @watch, or `random` of them. */
static struct yaml_node *others(struct expansion *m, const struct yaml_node *follower,
				const struct yaml_node *watch, const char *leader)
{
	const struct yaml_node *who = yaml__get(watch, "endpoints");
	struct yaml_node *random = yaml__get(follower, "random");
	struct yaml_node *list = emit__node(m->y, follower->pos, json_array()), *set;

	for (size_t i = 0; i < who->n; i++)
		if (who->items[i]->kind == YAML_SCALAR && !yaml__is(who->items[i], leader))
			yaml__add(list, emit__node(m->y, follower->pos,
						   json_string(who->items[i]->text)));
	if (!random)
		return list;
	set = emit__node(m->y, follower->pos, json_object());
	yaml__put(m->y, set, "random", random);
	yaml__put(m->y, set, "of", list);
	return set;
}

/* Replace all followers in @fault by their endpoints. No other role may be left in it. */
static struct yaml_node *write_others(struct expansion *m, struct yaml_node *fault,
				      const struct yaml_node *watch, const char *leader)
{
	const struct yaml_node *role;

	while (fault && (role = role_of(fault)) != NULL) {
		const struct yaml_node *resource = yaml__get(role, "resource");

		if (!yaml__is(yaml__get(role, "role"), "follower") ||
		    yaml__get(watch, "endpoints")->kind != YAML_SEQUENCE ||
		    (resource && !yaml__is(resource, yaml__get(watch, "resource")->text))) {
			reader__error(
				m->r, role->pos,
				"a second role in one fault; expected a follower of the same resource");
			return fault;
		}
		fault = replace(m, fault, role, others(m, role, watch, leader));
	}
	return fault;
}

/* Add the fault that applies while @endpoint has the role. */
static void add_holder(struct expansion *m, const struct yaml_node *role,
		       const struct yaml_node *watch, const struct yaml_node *endpoint)
{
	/* Who leads decides among whom `random` chooses: the fault applies if @endpoint does. */
	const bool some = yaml__get(role, "random");
	struct yaml_node *fault = (struct yaml_node *)m->fault,
			 *only = emit__node(m->y, role->pos, json_object()),
			 *follow = yaml__get(role, "follow");

	if (!some)
		fault = replace(m, fault, role,
				emit__node(m->y, role->pos, json_string(endpoint->text)));
	fault = write_others(m, copy(m, fault, "name", m->fault->pos), watch, endpoint->text);
	put_name(m, fault, "fault", endpoint->text);
	put_text(m, only, "endpoint", endpoint->text, role->pos);
	if (some)
		put_text(m, only, "role", "leader", role->pos);
	else
		yaml__put(m->y, only, "role", yaml__get(role, "role"));
	put_text(m, only, "resource", yaml__get(watch, "resource")->text, role->pos);
	if (follow)
		yaml__put(m->y, only, "follow", follow);
	yaml__put(m->y, fault, "only_if", only);
	yaml__add(m->out, fault);
}

static void expand_role(struct expansion *m, const struct yaml_node *role)
{
	const struct yaml_node *watch = watch_of(m, role), *who = yaml__get(watch, "endpoints");
	const size_t errors = reader__errors(m->r);

	for (size_t i = 0; i < parse_count(who) && reader__errors(m->r) == errors; i++) {
		const struct yaml_node *one = reader__item(who, i);

		if (one->kind == YAML_SCALAR)
			add_holder(m, role, watch, one);
	}
}

void parse_check_only_if(struct reader *r)
{
	const struct experiment *e = r->e;

	for (size_t i = 0; i < e->n_faults; i++) {
		const struct only_if *o = &e->faults[i].only_if;
		bool asked = !o->resource || !o->endpoint;

		for (size_t k = 0; k < e->n_roles && !asked; k++)
			for (size_t j = 0; j < e->roles[k].n_endpoints && !asked; j++)
				asked = !strcmp(e->roles[k].resource, o->resource) &&
					!strcmp(e->roles[k].endpoints[j], o->endpoint);
		/* Each node knows only the roles of its own pods. */
		if (o->resource && r->ctx->place == EXPERIMENT_CLUSTER)
			reader__error(
				r, e->faults[i].pos,
				"a fault cannot follow a role in a cluster, because each node knows only the roles of its own pods; expected pods, for example by a label that follows the leader");
		else if (!asked)
			reader__error(
				r, e->faults[i].pos,
				"nobody asks `%s` for its role in `%s`; expected both in `observe: roles:`",
				o->endpoint, o->resource);
	}
}

void parse_check_after(struct reader *r)
{
	const struct experiment *e = r->e;

	for (size_t i = 0; i < e->n_faults && !reader__errors(r); i++) {
		const struct after *a = &e->faults[i].after;
		bool found = a->packets || (a->writes && e->n_workloads) ||
			     (a->step && steps__find(e->steps, e->n_steps, a->step) < e->n_steps);

		for (size_t k = 0; k < e->n_roles && a->leader_change && !found; k++)
			found = e->roles[k].resource &&
				!strcmp(e->roles[k].resource, a->leader_change);
		/* Only earlier faults count, so that no two faults wait for each other. */
		for (size_t k = 0; k < i && a->fault && !found; k++)
			found = e->faults[k].name && fault__has_name(&e->faults[k], a->fault);
		if (a->set && !a->step && r->ctx->place == EXPERIMENT_CLUSTER)
			reader__error(r, e->faults[i].pos,
				      "a fault after an event: not in a cluster");
		else if (a->packets &&
			 (e->faults[i].only_if.resource || fault__is_process(&e->faults[i])))
			reader__error(
				r, e->faults[i].pos,
				"`after: {packets: ...}` begins in the kernel, which knows no %s; expected %s",
				e->faults[i].only_if.resource ? "roles" : "processes",
				e->faults[i].only_if.resource ? "endpoints by name"
							      : "a fault of packets");
		else if (a->set && !found)
			reader__error(r, e->faults[i].pos, "`after` waits for ever: %s",
				      a->leader_change ? "expected a resource of `observe: roles:`"
				      : a->fault ? "expected a fault that stands before this one"
				      : a->step	 ? "expected a step of `steps`"
						 : "expected `observe: workloads:` too");
	}
}

/* --- some pods of an endpoint ----------------------------------------------------------------- */

/* The name of the only endpoint that @n draws from. NULL: it has several, or chooses no pods. */
static const char *drawn_from(const struct yaml_node *endpoints, const struct yaml_node *n)
{
	const struct yaml_node *of = yaml__get(n, "of"), *from;

	if (of && of->kind == YAML_SEQUENCE && of->n == 1)
		of = of->items[0];
	from = yaml__get(n, "random") && of && of->kind == YAML_SCALAR
		       ? yaml__get(endpoints, of->text)
		       : NULL;
	return from && yaml__get(from, "pods") && !yaml__get(from, "pick") ? of->text : NULL;
}

static struct yaml_node *find_draw(const struct yaml_node *endpoints, struct yaml_node *n)
{
	struct yaml_node *found = drawn_from(endpoints, n) ? n : NULL;

	for (size_t i = 0; n->kind != YAML_SCALAR && !found && i < n->n; i++)
		found = find_draw(endpoints, n->items[i]);
	return found;
}

/* For `{random: 1, of: web}`, add an endpoint: `web` with `pick: {mode: fixed, value: 1}`. */
static struct yaml_node *name_draw(struct expansion *m, struct yaml_node *endpoints,
				   const struct yaml_node *draw)
{
	const char *from = drawn_from(endpoints, draw);
	struct yaml_node *drawn = copy(m, yaml__get(endpoints, from), "", draw->pos),
			 *pick = emit__node(m->y, draw->pos, json_pack("{s:s}", "mode", "fixed"));
	char text[128];

	snprintf(text, sizeof(text), "%.64s-random", from);
	for (int i = 2; yaml__get(endpoints, text); i++)
		snprintf(text, sizeof(text), "%.64s-random-%d", from, i);
	yaml__put(m->y, pick, "value", yaml__get(draw, "random"));
	yaml__put(m->y, drawn, "pick", pick);
	yaml__put(m->y, endpoints, text, drawn);
	return emit__node(m->y, draw->pos, json_string_nocheck(text));
}

static void expand_draws(struct expansion *m, struct yaml_node *faults)
{
	struct yaml_node *endpoints = yaml__get(m->spec, "endpoints"), *draw;

	for (size_t i = 0; endpoints && i < faults->n && i < FAULTS_MAX; i++)
		while ((draw = find_draw(endpoints, faults->items[i])) != NULL)
			faults->items[i] =
				replace(m, faults->items[i], draw, name_draw(m, endpoints, draw));
}

/* --- the list --------------------------------------------------------------------------------- */

bool parse_expand_faults(struct reader *r, struct yaml *y)
{
	struct yaml_node *spec = yaml__get(y->root, "spec"), *faults = yaml__get(spec, "faults");
	struct expansion m = {.r = r, .y = y, .spec = spec};
	const size_t errors = reader__errors(r);
	bool any = false;

	if (faults && faults->kind == YAML_SEQUENCE)
		expand_draws(&m, faults);
	for (size_t i = 0; faults && faults->kind == YAML_SEQUENCE && i < faults->n; i++)
		any |= yaml__get(yaml__get(faults->items[i], "delay"), "matrix") ||
		       role_of(faults->items[i]);
	if (!any)
		return true;
	m.out = yaml__new_sequence(y);
	m.out->pos = faults->pos;
	for (size_t i = 0; i < faults->n; i++) {
		const struct yaml_node *role = role_of(faults->items[i]);

		m.fault = faults->items[i];
		m.delay = yaml__get(m.fault, "delay");
		m.table = yaml__get(m.delay, "matrix");
		/* Invalid keys are reported when the fault is read. */
		if (m.table && has_names(m.fault) && has_names(m.delay))
			expand_matrix(&m);
		else if (role && has_names(m.fault))
			expand_role(&m, role);
		else
			yaml__add(m.out, faults->items[i]);
	}
	if (reader__errors(r) != errors)
		return false;
	yaml__replace(spec, "faults", m.out);
	return true;
}
