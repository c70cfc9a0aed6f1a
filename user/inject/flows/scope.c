// SPDX-License-Identifier: GPL-2.0-only
/*
 * scope.c: parses what runs publish in scope.json and live.json (the members of each fault, and its
 * state), and matches flows against it. Another process writes these files, so invalid values are
 * skipped.
 */
#include "inject/flows/scope.h"

#include "inject/datapath/compile/compile.h"
#include "lib/addr.h"
#include "lib/algo/binary_search.h"
#include "lib/algo/intern.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/json.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <string.h>

enum { CACHE_MAX = 64 * 1024 }; /* cached ends */

struct scope_cache {
	struct intern ends; /* their IDs index the rows of @bits */
	uint64_t *bits;
	size_t n;
};

static void scope_cache__free(struct scope_cache *c)
{
	if (!c)
		return;
	intern__reset(&c->ends);
	free(c->bits);
	free(c);
}

/* The length of a bitmap of members, in 64-bit words. */
static size_t bitmap_words(const struct scope_run *r)
{
	return r->n_members / 64 + 1;
}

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
	side__reset(&f->isolated);
	free(f->edges);
	free(f->sports);
	free(f->dports);
	free(f->ports);
	free(f->name);
	free(f->description);
}

static void clear_scope(struct scope_run *r)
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
	clear_scope(r);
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

/* ---- updating the list of runs ---- */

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

/* ---- scope.json: these functions return false for invalid values ---- */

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
	m->whole_machine = json_is_true(json_object_get(j, "whole_machine"));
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
	s->members = xcalloc(bitmap_words(r), sizeof(*s->members));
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
	f->description = copy(j, "does");
	f->proto = (uint8_t)json__integer(j, "proto", 0);
	f->not_ports = json_is_true(json_object_get(j, "not_ports"));
	f->edges = xcalloc(json_array_size(edges) + 1, sizeof(*f->edges));
	for (i = 0; i < HITS; i++)
		f->per_s[i] = -1;
	ok = f->name && read_ranges(j, "sports", &f->sports, &f->n_sports) &&
	     read_ranges(j, "dports", &f->dports, &f->n_dports) &&
	     read_ranges(j, "ports", &f->ports, &f->n_ports) &&
	     read_side(r, j, "except", &f->except) && read_side(r, j, "isolated", &f->isolated);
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
	x->peer_port = (uint16_t)json__integer(j, "peer_port", 0);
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

	clear_scope(r);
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
		clear_scope(r);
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

/* ---- which flows a fault applies to ---- */

static bool on_device(const struct netns_scan *scan, const struct chaos_addr *addr,
		      const char *device)
{
	const struct addr_info *a = netns_scan__address(scan, addr);

	for (size_t i = 0; a && i < scan->n_links; i++)
		if (scan->links[i].ifindex == a->ifindex)
			return !strcmp(scan->links[i].name, device);
	return false;
}

static bool sorted_contains(const uint64_t *v, size_t n, uint64_t number)
{
	size_t at = LOWER_BOUND(n, i, v[i] < number);

	return at < n && v[at] == number;
}

bool scope_member__has_netns(const struct scope_member *m, uint64_t inode)
{
	return sorted_contains(m->netns, m->n_netns, inode);
}

static bool is_behind_bridge(const struct netns_scan *inner, const struct netns_scan *outer)
{
	for (const struct link_info *x = inner->links; x && x < inner->links + inner->n_links;
	     x++) {
		const struct link_info *port = x->peer ? netns_scan__link(outer, x->peer) : NULL;

		if (port && port->peer == x->ifindex &&
		    compile__is_container_bridge(outer, netns_scan__link(outer, port->master)))
			return true;
	}
	return false;
}

static bool has_netns(const struct scope_run *r, uint64_t inode)
{
	for (size_t i = 0; i < r->n_members; i++)
		if (scope_member__has_netns(&r->members[i], inode))
			return true;
	return false;
}

void scope_run__add_containers(struct scope_run *r, const struct snapshot *s)
{
	for (struct scope_member *m = r->members; m < r->members + r->n_members; m++) {
		const struct discover_netns *machine = NULL;

		for (size_t i = 0; m->whole_machine && i < s->n_netns; i++)
			if (scope_member__has_netns(m, s->netns[i].id.ino))
				machine = &s->netns[i];
		for (size_t i = 0; machine && i < s->n_netns; i++) {
			if (has_netns(r, s->netns[i].id.ino) ||
			    !is_behind_bridge(&s->netns[i].scan, &machine->scan))
				continue;
			m->netns = xreallocarray(m->netns, m->n_netns + 1, sizeof(*m->netns));
			m->netns[m->n_netns++] = s->netns[i].id.ino;
			qsort(m->netns, m->n_netns, sizeof(*m->netns), by_number);
		}
	}
}

static bool is_member(const struct scope_member *m, const struct flow_end *e)
{
	if (e->pid && sorted_contains(m->processes, m->n_processes, (uint64_t)e->pid))
		return true;
	if (e->netns && sorted_contains(m->netns, m->n_netns, (uint64_t)e->netns->id.ino) &&
	    (!m->device || on_device(&e->netns->scan, &e->addr, m->device)))
		return true;
	for (size_t i = 0; i < m->n_prefixes; i++)
		if (addr__in(&e->addr, &m->prefixes[i].addr, (uint8_t)m->prefixes[i].prefixlen))
			return true;
	return false;
}

const char *scope_run__member(const struct scope_run *r, const struct flow_end *e)
{
	for (size_t i = 0; i < r->n_members; i++)
		if (is_member(&r->members[i], e))
			return r->members[i].name;
	return NULL;
}

static bool has_port(const struct chaos_port_range *v, size_t n, uint16_t port)
{
	for (size_t i = 0; i < n; i++)
		if (port >= v[i].lo && port <= v[i].hi)
			return true;
	return !n;
}

static void find_members(const struct scope_run *r, const struct flow_end *e, uint64_t *bits)
{
	memset(bits, 0, bitmap_words(r) * sizeof(*bits));
	for (size_t i = 0; i < r->n_members; i++)
		if (is_member(&r->members[i], e))
			bits[i / 64] |= 1ULL << i % 64;
}

/* Returns the bitmap of the members that @e belongs to, from the cache if possible. */
static const uint64_t *members_of(struct scope_run *r, const struct flow_end *e)
{
	size_t words = bitmap_words(r);
	struct scope_cache *c = r->cache;
	const struct {
		struct chaos_addr addr;
		uint64_t netns, pid;
	} key = {e->addr, e->netns ? e->netns->id.ino : 0, (uint64_t)e->pid};
	uint32_t i;
	uint64_t *v;

	if (!c)
		c = r->cache = xcalloc(1, sizeof(*c));
	i = intern__find(&c->ends, &key, sizeof(key));
	if (i != HASH_NONE)
		return c->bits + i * words;
	intern__put(&c->ends, &key, sizeof(key));
	v = array__add(&c->bits, &c->n, words * sizeof(*c->bits));
	find_members(r, e, v);
	return v;
}

static bool in_members(const struct scope_run *r, const struct scope_side *s, const uint64_t *bits)
{
	for (size_t i = 0; i < bitmap_words(r); i++)
		if (s->members[i] & bits[i])
			return true;
	return false;
}

static bool on_side(const struct scope_run *r, const struct scope_side *s,
		    const struct scope_side *other, const struct flow_end *e, const uint64_t *bits)
{
	if (s->any)
		return other->any || !in_members(r, other, bits);
	return in_members(r, s, bits) && has_port(s->ports, s->n_ports, e->port);
}

static bool is_exempt(const struct scope_run *r, uint8_t proto, const struct flow_end *e,
		      const struct flow_end *peer)
{
	for (size_t i = 0; i < r->n_exempts; i++) {
		const struct scope_exempt *x = &r->exempts[i];

		if (addr__equal(&x->addr, &e->addr) && x->proto == proto &&
		    (!x->port || x->port == e->port) &&
		    (!x->peer_port || x->peer_port == peer->port))
			return true;
	}
	return false;
}

bool scope_fault__matches(struct scope_run *r, const struct scope_fault *f, uint8_t proto,
			  const struct flow_end *from, const struct flow_end *to)
{
	const uint64_t *from_bits, *to_bits;

	if (f->proto && f->proto != proto)
		return false;
	if (!has_port(f->sports, f->n_sports, from->port) ||
	    !has_port(f->dports, f->n_dports, to->port))
		return false;
	if (f->n_ports && (has_port(f->ports, f->n_ports, from->port) ||
			   has_port(f->ports, f->n_ports, to->port)) == f->not_ports)
		return false;
	/* Empty a full cache first, so that neither lookup evicts the other. */
	if (r->cache && r->cache->n + 2 > CACHE_MAX) {
		intern__reset(&r->cache->ends);
		r->cache->n = 0;
	}
	/* Look up @to again: a new cache entry may move @bits. */
	to_bits = members_of(r, to);
	from_bits = members_of(r, from);
	to_bits = members_of(r, to);
	if (f->except.members &&
	    (in_members(r, &f->except, from_bits) || in_members(r, &f->except, to_bits)))
		return false;
	for (size_t i = 0; i < f->n_edges; i++) {
		const struct scope_edge *e = &f->edges[i];

		if (f->isolated.members && (e->from.any || e->to.any) &&
		    in_members(r, &f->isolated, e->from.any ? from_bits : to_bits))
			continue;
		if (on_side(r, &e->from, &e->to, from, from_bits) &&
		    on_side(r, &e->to, &e->from, to, to_bits))
			return !is_exempt(r, proto, from, to) && !is_exempt(r, proto, to, from);
	}
	return false;
}

const char *scopes__name(const struct scopes *s, uint64_t netns)
{
	for (size_t i = 0; s && i < s->n_runs; i++)
		for (size_t k = 0; k < s->runs[i].n_members; k++) {
			const struct scope_member *m = &s->runs[i].members[k];

			if (sorted_contains(m->netns, m->n_netns, netns) && !m->device && m->name)
				return m->name;
		}
	return NULL;
}
