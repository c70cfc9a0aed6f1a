// SPDX-License-Identifier: GPL-2.0-only
/*
 * scope.c: reads what runs publish (scope.json and live.json, written by inject/selection/scope.c
 * and run/status.c): the members of each fault, and its state. Another process writes these files,
 * so wrong values are skipped.
 */
#include "inject/flows/internal.h"
#include "lib/compare.h"
#include "lib/json.h"

#include "lib/clock.h"

#include <arpa/inet.h>
#include <string.h>

static char *copy(const json_t *o, const char *key)
{
	const char *s = json__text(o, key, NULL);

	return s ? xstrdup(s) : NULL;
}

/* ---- freeing ---- */

static void side__reset(struct scope_side *s)
{
	free(s->members);
	free(s->ports);
}

static void fault__reset(struct scope_fault *f)
{
	for (size_t i = 0; i < f->n_edges; i++) {
		side__reset(&f->edges[i].from);
		side__reset(&f->edges[i].to);
	}
	side__reset(&f->except);
	free(f->edges);
	free(f->sports);
	free(f->dports);
	free(f->ports);
	free(f->name);
	free(f->does);
}

static void forget_scope(struct scope_run *r)
{
	for (size_t i = 0; i < r->n_members; i++) {
		free(r->members[i].name);
		free(r->members[i].device);
		free(r->members[i].prefixes);
		free(r->members[i].netns);
		free(r->members[i].processes);
	}
	for (size_t i = 0; i < r->n_faults; i++)
		fault__reset(&r->faults[i]);
	free(r->members);
	free(r->faults);
	free(r->exempts);
	scope_cache__free(r->cache);
	*r = (struct scope_run){
		.id = r->id, .phase = r->phase, .t_s = r->t_s, .alive = r->alive, .seen = r->seen};
}

static void run__reset(struct scope_run *r)
{
	forget_scope(r);
	free(r->id);
	free(r->phase);
}

void scopes__reset(struct scopes *s)
{
	for (size_t i = 0; i < s->n_runs; i++)
		run__reset(&s->runs[i]);
	free(s->runs);
	*s = (struct scopes){0};
}

/* ---- rounds ---- */

void scopes__begin(struct scopes *s)
{
	for (size_t i = 0; i < s->n_runs; i++) {
		s->runs[i].seen = false;
		scope_cache__free(s->runs[i].cache);
		s->runs[i].cache = NULL;
	}
}

struct scope_run *scopes__run(struct scopes *s, const char *id)
{
	struct scope_run *r;

	for (size_t i = 0; i < s->n_runs; i++)
		if (!strcmp(s->runs[i].id, id)) {
			s->runs[i].seen = true;
			return &s->runs[i];
		}
	r = ARRAY_ADD(s->runs, s->n_runs);
	*r = (struct scope_run){.id = xstrdup(id), .seen = true};
	return r;
}

void scopes__end(struct scopes *s)
{
	size_t n = 0;

	for (size_t i = 0; i < s->n_runs; i++) {
		if (s->runs[i].seen)
			s->runs[n++] = s->runs[i];
		else
			run__reset(&s->runs[i]);
	}
	s->n_runs = n;
}

/* ---- scope.json: functions return false for wrong values ---- */

static bool read_ranges(const json_t *o, const char *key, struct chaos_port_range **ret,
			size_t *ret_n)
{
	json_t *a = json_object_get(o, key), *j;
	size_t i;

	*ret = xcalloc(json_array_size(a) + 1, sizeof(**ret));
	json_array_foreach(a, i, j) {
		json_int_t lo = json_integer_value(json_array_get(j, 0));
		json_int_t hi = json_integer_value(json_array_get(j, 1));

		if (lo < 0 || hi > UINT16_MAX || lo > hi)
			return false;
		(*ret)[(*ret_n)++] = (struct chaos_port_range){(uint16_t)lo, (uint16_t)hi};
	}
	return true;
}

static bool read_addr(const json_t *j, struct chaos_addr *ret)
{
	return inet_pton(AF_INET6, json__text(j, "address", ""), ret) == 1;
}

ORDER_VALUES(by_number, uint64_t);

static void read_numbers(const json_t *o, const char *key, uint64_t **ret, size_t *ret_n)
{
	json_t *a = json_object_get(o, key), *number;
	size_t i;

	*ret_n = json_array_size(a);
	*ret = xcalloc(*ret_n + 1, sizeof(**ret));
	json_array_foreach(a, i, number)
		(*ret)[i] = (uint64_t)json_integer_value(number);
	qsort(*ret, *ret_n, sizeof(**ret), by_number);
}

static bool read_member(const json_t *j, struct scope_member *m)
{
	json_t *prefixes = json_object_get(j, "prefixes"), *p;
	size_t i;

	m->name = copy(j, "name");
	m->device = copy(j, "device");
	read_numbers(j, "netns", &m->netns, &m->n_netns);
	read_numbers(j, "processes", &m->processes, &m->n_processes);
	m->prefixes = xcalloc(json_array_size(prefixes) + 1, sizeof(*m->prefixes));
	json_array_foreach(prefixes, i, p) {
		json_int_t len = json__integer(p, "length", 0);

		if (len < 0 || len > 128 || !read_addr(p, &m->prefixes[i].addr))
			return false;
		m->prefixes[i].prefixlen = (uint32_t)len;
		m->n_prefixes++;
	}
	return true;
}

static bool read_side(const struct scope_run *r, const json_t *of, const char *key,
		      struct scope_side *s)
{
	const json_t *j = json_object_get(of, key);
	json_t *m;
	size_t i;

	s->any = !json_is_object(j);
	if (s->any)
		return true;
	s->members = xcalloc(scope_run__words(r), sizeof(*s->members));
	json_array_foreach(json_object_get(j, "members"), i, m) {
		json_int_t k = json_integer_value(m);

		if (k < 0 || (size_t)k >= r->n_members)
			return false;
		s->members[k / 64] |= 1ULL << k % 64;
	}
	return read_ranges(j, "ports", &s->ports, &s->n_ports);
}

static bool read_fault(const struct scope_run *r, const json_t *j, struct scope_fault *f)
{
	json_t *edges = json_object_get(j, "edges"), *e;
	bool ok;
	size_t i;

	f->name = copy(j, "name");
	f->does = copy(j, "does");
	f->proto = (uint8_t)json__integer(j, "proto", 0);
	f->not_ports = json_is_true(json_object_get(j, "not_ports"));
	f->edges = xcalloc(json_array_size(edges) + 1, sizeof(*f->edges));
	for (i = 0; i < HITS; i++)
		f->per_s[i] = -1;
	ok = f->name && read_ranges(j, "sports", &f->sports, &f->n_sports) &&
	     read_ranges(j, "dports", &f->dports, &f->n_dports) &&
	     read_ranges(j, "ports", &f->ports, &f->n_ports) &&
	     read_side(r, j, "except", &f->except);
	json_array_foreach(edges, i, e) {
		f->n_edges++;
		ok = ok && read_side(r, e, "from", &f->edges[i].from) &&
		     read_side(r, e, "to", &f->edges[i].to);
	}
	return ok;
}

static bool read_exempt(const json_t *j, struct scope_exempt *x)
{
	json_int_t port = json__integer(j, "port", 0);

	x->port = (uint16_t)port;
	x->proto = (uint8_t)json__integer(j, "proto", 0);
	return port >= 0 && port <= UINT16_MAX && read_addr(j, &x->addr);
}

int scope_run__parse_scope(struct scope_run *r, const json_t *scope)
{
	json_t *members = json_object_get(scope, "members"), *j;
	json_t *faults = json_object_get(scope, "faults");
	json_t *exempts = json_object_get(scope, "exempts");
	bool ok = json_is_array(members) && json_is_array(faults);
	size_t i;

	forget_scope(r);
	r->members = xcalloc(json_array_size(members) + 1, sizeof(*r->members));
	r->faults = xcalloc(json_array_size(faults) + 1, sizeof(*r->faults));
	r->exempts = xcalloc(json_array_size(exempts) + 1, sizeof(*r->exempts));
	json_array_foreach(members, i, j)
		ok = ok && read_member(j, &r->members[r->n_members++]);
	json_array_foreach(faults, i, j)
		ok = ok && read_fault(r, j, &r->faults[r->n_faults++]);
	json_array_foreach(exempts, i, j)
		ok = ok && read_exempt(j, &r->exempts[r->n_exempts++]);
	if (!ok)
		forget_scope(r);
	r->known = ok;
	return ok ? 0 : -EINVAL;
}

/* ---- live.json ---- */

static void read_hits(struct scope_fault *f, const json_t *hits, double seconds)
{
	for (size_t i = 0; i < HITS; i++) {
		json_int_t n = json_integer_value(json_object_get(hits, hit_names[i]));
		int64_t now = n < 0 ? 0 : n;

		if (seconds > 0)
			f->per_s[i] = now > f->hits[i] ? (double)(now - f->hits[i]) / seconds : 0;
		f->hits[i] = now;
	}
}

void scope_run__parse_live(struct scope_run *r, const json_t *live)
{
	json_int_t at = json_integer_value(json_object_get(live, "at_ns"));
	const json_t *faults = json_object_get(live, "faults"), *j;
	double seconds = r->at_ns ? (double)(at - r->at_ns) / NS_PER_S : -1;
	size_t i;

	/* The file has not changed: the rates computed from it before stay valid. */
	if (at <= r->at_ns)
		return;
	free(r->phase);
	r->phase = copy(live, "phase");
	r->t_s = json_number_value(json_object_get(live, "t_s"));
	r->at_ns = at;
	json_array_foreach((json_t *)faults, i, j) {
		struct scope_fault *f = i < r->n_faults ? &r->faults[i] : NULL;
		const char *name = json_string_value(json_object_get(j, "name"));

		if (!f || !name || strcmp(f->name, name) != 0)
			continue;
		f->active = json_is_true(json_object_get(j, "active"));
		f->until_ns = json_integer_value(json_object_get(j, "until_ns"));
		read_hits(f, json_object_get(j, "hits"), seconds);
	}
}

bool scope_fault__active(const struct scope_fault *f, int64_t now_ns)
{
	return f->active && now_ns < f->until_ns;
}
