// SPDX-License-Identifier: GPL-2.0-condition
/*
 * expand_faults.c: replaces shorthands by the faults they stand for, before the faults are parsed:
 *
 *   `delay: {matrix: {eu: {us: 90ms}}}`: one fault per pair of endpoints
 *   `{role: leader}`: one fault per server that may become the leader
 *   `{random: 1, of: web}`: the same fault on a new endpoint, which selects one of many pods
 *
 * The experiment in the run directory therefore contains the expanded faults.
 */
#include "spec/options/reader.h"
#include "spec/parser/context.h"
#include "spec/parser/passes.h"
#include "lib/cleanup.h"

#include <jansson.h>
#include <stdio.h>
#include <string.h>

struct fault_expansion {
	struct reader *r;
	struct yaml *y;
	const struct yaml_node *fault, *delay, *table;
	const struct yaml_node *spec;
	struct yaml_node *out; /* the list of faults */
	size_t n_unnamed;      /* the earlier faults without a name that were expanded */
};

/* --- delay matrix ----------------------------------------------------------------------------- */

static void put_text(struct fault_expansion *m, struct yaml_node *map, const char *key,
		     const char *text, struct pos pos)
{
	yaml__put_json(m->y, map, key, pos, json_string_nocheck(text));
}

/* Returns a shallow copy of @from without the key @except. */
static struct yaml_node *copy(struct fault_expansion *m, const struct yaml_node *from,
			      const char *except, struct pos pos)
{
	struct yaml_node *map = yaml__new_mapping(m->y);

	map->pos = pos;
	for (size_t i = 0; i + 1 < from->n; i += 2)
		if (strcmp(from->items[i]->text, except) != 0)
			yaml__put(m->y, map, from->items[i]->text, from->items[i + 1]);
	return map;
}

/* Names @fault after the original fault, with @suffix appended. */
static void put_name(struct fault_expansion *m, struct yaml_node *fault, const char *fallback,
		     const char *suffix)
{
	const struct yaml_node *name = yaml__get(m->fault, "name");
	char text[256];

	if (name && name->kind == YAML_SCALAR)
		snprintf(text, sizeof(text), "%s-%s", name->text, suffix);
	else if (m->n_unnamed)
		snprintf(text, sizeof(text), "%s%zu-%s", fallback, m->n_unnamed + 1, suffix);
	else
		snprintf(text, sizeof(text), "%s-%s", fallback, suffix);
	put_text(m, fault, "name", text, name ? name->pos : m->fault->pos);
}

static void add_pair(struct fault_expansion *m, const struct yaml_node *from,
		     const struct yaml_node *to, struct yaml_node *latency)
{
	struct yaml_node *fault = copy(m, m->fault, "name", m->fault->pos),
			 *delay = copy(m, m->delay, "matrix", latency->pos);
	char suffix[256];

	snprintf(suffix, sizeof(suffix), "%s-%s", from->text, to->text);
	put_name(m, fault, "delay", suffix);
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
	char found[DESCRIPTION_SIZE];

	if (has_names(n))
		return true;
	reader__error(r, n->pos, "found %s; expected the delay to each endpoint, e.g. %s",
		      reader__describe(n, found), example);
	return false;
}

static void expand_matrix(struct fault_expansion *m)
{
	static const char *const side_keys[] = {"from", "to", "direction", "partition"};

	for (size_t i = 0; i < ARRAY_SIZE(side_keys); i++)
		reader__reject_key(m->r, m->fault, side_keys[i],
				   "cannot be combined with a matrix, which defines the endpoints");
	reader__reject_key(m->r, m->delay, "latency",
			   "cannot be combined with a matrix, which defines the latencies");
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

/* --- faults that target a role ---------------------------------------------------------------- */

/* The first `{role: ...}` in @n that is a follower (with @follower) or a leader or holder. */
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

/* The role over which a fault is expanded. A leader or holder takes precedence. */
static const struct yaml_node *role_of(const struct yaml_node *fault)
{
	const struct yaml_node *leader = find_in_fault(fault, false);

	return leader ? leader : find_in_fault(fault, true);
}

/* Returns a copy of @n in which @old is replaced by @new. */
static struct yaml_node *replace(struct fault_expansion *m, struct yaml_node *n,
				 const struct yaml_node *old, struct yaml_node *new)
{
	struct yaml_node *c;

	if (n == old || n->kind == YAML_SCALAR)
		return n == old ? new : n;
	c = n->kind == YAML_MAPPING ? yaml__new_mapping(m->y) : yaml__new_sequence(m->y);
	c->pos = n->pos;
	for (size_t i = 0; n->kind == YAML_SEQUENCE && i < n->n; i++)
		yaml__add(c, replace(m, n->items[i], old, new));
	for (size_t i = 0; n->kind == YAML_MAPPING && i < n->n; i += 2)
		if (n->items[i]->kind == YAML_SCALAR)
			yaml__put(m->y, c, n->items[i]->text,
				  replace(m, n->items[i + 1], old, new));
	return c;
}

/* The role probe that @role refers to: that of its resource, or the only one. */
static const struct yaml_node *probe_of(struct fault_expansion *m, const struct yaml_node *role)
{
	const struct yaml_node *roles = yaml__get(yaml__get(m->spec, "observe"), "roles"),
			       *resource = yaml__get(role, "resource"), *name, *found = NULL;
	size_t matches = 0;

	for (size_t i = 0; i < parse_count(roles); i++) {
		const struct yaml_node *w = reader__item(roles, i);

		name = yaml__get(w, "resource");
		if (!name || name->kind != YAML_SCALAR ||
		    (resource && !yaml__is(resource, name->text)))
			continue;
		found = w;
		matches++;
	}
	if (matches == 1)
		return found;
	reader__error(
		m->r, role->pos, "%s",
		matches ? "the role is ambiguous; expected `resource`"
		: resource
			? "no such resource; expected one of `observe.roles`"
			: "there is no role probe with a `resource`; expected one in `observe.roles`");
	return NULL;
}

/* The value of `{role: follower}` under @leader: the other endpoints of @probe, or a sample. */
static struct yaml_node *followers(struct fault_expansion *m, const struct yaml_node *follower,
				   const struct yaml_node *probe, const char *leader)
{
	const struct yaml_node *endpoints = yaml__get(probe, "endpoints");
	struct yaml_node *random = yaml__get(follower, "random");
	struct yaml_node *list = yaml__from_json(m->y, follower->pos, json_array()), *set;

	for (size_t i = 0; i < endpoints->n; i++)
		if (endpoints->items[i]->kind == YAML_SCALAR &&
		    !yaml__is(endpoints->items[i], leader))
			yaml__add(list, yaml__from_json(m->y, follower->pos,
							json_string(endpoints->items[i]->text)));
	if (!random)
		return list;
	set = yaml__from_json(m->y, follower->pos, json_object());
	yaml__put(m->y, set, "random", random);
	yaml__put(m->y, set, "of", list);
	return set;
}

/* Replaces all followers in @fault by their endpoints. No other role may be left in it. */
static struct yaml_node *expand_followers(struct fault_expansion *m, struct yaml_node *fault,
					  const struct yaml_node *probe, const char *leader)
{
	const struct yaml_node *role;

	while (fault && (role = role_of(fault)) != NULL) {
		const struct yaml_node *resource = yaml__get(role, "resource");

		if (!yaml__is(yaml__get(role, "role"), "follower") ||
		    yaml__get(probe, "endpoints")->kind != YAML_SEQUENCE ||
		    (resource && !yaml__is(resource, yaml__get(probe, "resource")->text))) {
			reader__error(
				m->r, role->pos,
				"a second role in one fault; expected a follower of the same resource");
			return fault;
		}
		fault = replace(m, fault, role, followers(m, role, probe, leader));
	}
	return fault;
}

/* Adds the fault that applies while @endpoint has the role. */
static void add_role_fault(struct fault_expansion *m, const struct yaml_node *role,
			   const struct yaml_node *probe, const struct yaml_node *endpoint)
{
	/* The leader determines the candidates for `random`, so @endpoint is then the leader. */
	const bool is_random = yaml__get(role, "random");
	struct yaml_node *fault = (struct yaml_node *)m->fault,
			 *condition = yaml__from_json(m->y, role->pos, json_object()),
			 *follow = yaml__get(role, "follow");
	char suffix[128];

	if (!is_random)
		fault = replace(m, fault, role,
				yaml__from_json(m->y, role->pos, json_string(endpoint->text)));
	fault = expand_followers(m, copy(m, fault, "name", m->fault->pos), probe, endpoint->text);
	snprintf(suffix, sizeof(suffix), "%s%s", is_random ? FOLLOWER_OF : "", endpoint->text);
	put_name(m, fault, "fault", suffix);
	put_text(m, condition, "endpoint", endpoint->text, role->pos);
	if (is_random)
		put_text(m, condition, "role", "leader", role->pos);
	else
		yaml__put(m->y, condition, "role", yaml__get(role, "role"));
	put_text(m, condition, "resource", yaml__get(probe, "resource")->text, role->pos);
	if (follow)
		yaml__put(m->y, condition, "follow", follow);
	if (is_random)
		yaml__put(m->y, condition, "or_last",
			  yaml__from_json(m->y, role->pos, json_true()));
	yaml__put(m->y, fault, "only_if", condition);
	yaml__add(m->out, fault);
}

static void expand_role(struct fault_expansion *m, const struct yaml_node *role)
{
	const struct yaml_node *probe = probe_of(m, role),
			       *endpoints = yaml__get(probe, "endpoints");
	const size_t errors = reader__errors(m->r);

	for (size_t i = 0; i < parse_count(endpoints) && reader__errors(m->r) == errors; i++) {
		const struct yaml_node *endpoint = reader__item(endpoints, i);

		if (endpoint->kind == YAML_SCALAR)
			add_role_fault(m, role, probe, endpoint);
	}
}

/* --- random pods of an endpoint --------------------------------------------------------------- */

/* The single pod endpoint that @n samples from, or NULL if it is not of that form. */
static const char *random_source(const struct yaml_node *endpoints, const struct yaml_node *n)
{
	const struct yaml_node *of = yaml__get(n, "of"), *from;

	/* The replacement would silently drop these keys. */
	if (yaml__get(n, "role") || yaml__get(n, "follow"))
		return NULL;
	if (of && of->kind == YAML_SEQUENCE && of->n == 1)
		of = of->items[0];
	from = yaml__get(n, "random") && of && of->kind == YAML_SCALAR
		       ? yaml__get(endpoints, of->text)
		       : NULL;
	return from && yaml__get(from, "pods") && !yaml__get(from, "pick") ? of->text : NULL;
}

static struct yaml_node *find_random_choice(const struct yaml_node *endpoints, struct yaml_node *n)
{
	struct yaml_node *found = random_source(endpoints, n) ? n : NULL;

	for (size_t i = 0; n->kind != YAML_SCALAR && !found && i < n->n; i++)
		found = find_random_choice(endpoints, n->items[i]);
	return found;
}

/* For `{random: 1, of: web}`, adds a copy of `web` with `pick: {mode: fixed, value: 1}`. */
static struct yaml_node *add_random_endpoint(struct fault_expansion *m, struct yaml_node *endpoints,
					     const struct yaml_node *choice)
{
	const char *from = random_source(endpoints, choice);
	struct yaml_node *drawn = copy(m, yaml__get(endpoints, from), "", choice->pos),
			 *pick = yaml__from_json(m->y, choice->pos,
						 json_pack("{s:s}", "mode", "fixed"));
	char text[128];

	snprintf(text, sizeof(text), "%.64s-random", from);
	for (int i = 2; yaml__get(endpoints, text); i++)
		snprintf(text, sizeof(text), "%.64s-random-%d", from, i);
	yaml__put(m->y, pick, "value", yaml__get(choice, "random"));
	yaml__put(m->y, drawn, "pick", pick);
	yaml__put(m->y, endpoints, text, drawn);
	return yaml__from_json(m->y, choice->pos, json_string_nocheck(text));
}

static void expand_random_choices(struct fault_expansion *m, struct yaml_node *faults)
{
	struct yaml_node *endpoints = yaml__get(m->spec, "endpoints"), *choice;

	for (size_t i = 0; endpoints && i < faults->n && i < FAULTS_MAX; i++)
		while ((choice = find_random_choice(endpoints, faults->items[i])) != NULL)
			faults->items[i] = replace(m, faults->items[i], choice,
						   add_random_endpoint(m, endpoints, choice));
}

/* --- the list of faults ----------------------------------------------------------------------- */

bool parse_expand_faults(struct reader *r, struct yaml *y)
{
	struct yaml_node *spec = yaml__get(y->root, "spec"), *faults = yaml__get(spec, "faults");
	struct fault_expansion m = {.r = r, .y = y, .spec = spec};
	const size_t errors = reader__errors(r);
	bool any = false;

	if (faults && faults->kind == YAML_SEQUENCE)
		expand_random_choices(&m, faults);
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
		m.n_unnamed += (m.table || role) && !yaml__get(m.fault, "name");
	}
	if (reader__errors(r) != errors)
		return false;
	yaml__replace(spec, "faults", m.out);
	return true;
}
