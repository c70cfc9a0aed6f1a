// SPDX-License-Identifier: GPL-2.0-only
/*
 * scope.c: builds scope.json, which describes the connections that each fault applies to. A run
 * publishes it in the registry for `chaos watch`, and again whenever members join or leave.
 */
#include "inject/selection/plan.h"
#include "lib/cleanup.h"

#include "lib/algo/intern.h"
#include "lib/os/netns.h"
#include "lib/text.h"

#include <arpa/inet.h>

static json_t *ranges_json(const struct chaos_port_range *v, size_t n)
{
	json_t *a = json_array();

	for (size_t i = 0; i < n; i++)
		json_array_append_new(a, json_pack("[i,i]", v[i].lo, v[i].hi));
	return a;
}

static json_t *member_json(const struct dp_member *m)
{
	json_t *prefixes = json_array(), *netns = json_array(), *processes = json_array();
	struct netns_id id;

	for (size_t i = 0; i < m->n_prefixes; i++) {
		char text[INET6_ADDRSTRLEN];

		inet_ntop(AF_INET6, &m->prefixes[i].addr, text, sizeof(text));
		json_array_append_new(prefixes, json_pack("{s:s,s:i}", "address", text, "length",
							  m->prefixes[i].len));
	}
	for (size_t i = 0; i < m->n_instances; i++)
		if (!m->instances[i].by_socket && !netns__id(m->instances[i].netns_fd, &id))
			json_array_append_new(netns, json_integer((json_int_t)id.ino));
	for (size_t i = 0; i < m->n_processes; i++)
		json_array_append_new(processes, json_integer(m->processes[i].pid));
	return json_pack("{s:s,s:o*,s:o,s:o,s:s*,s:o}", "name", m->name, "whole_machine",
			 m->whole_machine ? json_true() : NULL, "netns", netns, "processes",
			 processes, "device", m->ifname, "prefixes", prefixes);
}

/* ---- edges: a -> b, a -> c, d -> b and d -> c are written as {a, d} -> {b, c} ---- */

/* One side, or the union of several with the same ports, as a bitmap of members. */
struct side_bitmap {
	const struct dp_side *representative; /* supplies only @any and the ports */
	uint64_t *members;
};

struct merged_edge {
	struct side_bitmap side[2]; /* from, to */
};

struct merged_edges {
	struct merged_edge *v;
	size_t n, words;
};

static void merged_edges__reset(struct merged_edges *w)
{
	for (size_t i = 0; w->v && i < w->n; i++) {
		free(w->v[i].side[0].members);
		free(w->v[i].side[1].members);
	}
	free(w->v);
}

static void side_init(const struct dp_side *of, size_t words, struct side_bitmap *ret)
{
	ret->representative = of;
	ret->members = xcalloc(words, sizeof(*ret->members));
	for (size_t i = 0; i < of->n_members; i++)
		ret->members[of->members[i] / 64] |= 1ULL << of->members[i] % 64;
}

/*
 * Appends the key that edges share if they can be merged on side @by: everything except the members
 * of the other side.
 */
static void add_key(const struct merged_edge *e, int by, size_t words, struct text *t)
{
	for (int i = 0; i < 2; i++) {
		const struct dp_side *s = e->side[i].representative;

		text__add(t, "%d %zu ", s->any, s->n_ports);
		if (s->n_ports)
			text__put(t, (const char *)s->ports, s->n_ports * sizeof(*s->ports));
	}
	text__put(t, (const char *)e->side[by].members, words * sizeof(*e->side[by].members));
}

/* Merges the edges that are equal on side @by. The other side of the result is their union. */
static void merge(struct merged_edges *w, int by)
{
	struct intern keys = {0};
	size_t n = w->n;

	w->n = 0;
	for (size_t i = 0; i < n; i++) {
		_cleanup_(cleanup_text) struct text key = {0};
		struct merged_edge e = w->v[i];
		uint32_t to;

		add_key(&e, by, w->words, &key);
		to = intern__put(&keys, key.v, key.n);
		if (to == w->n) {
			w->v[w->n++] = e;
			continue;
		}
		for (size_t k = 0; k < w->words; k++)
			w->v[to].side[!by].members[k] |= e.side[!by].members[k];
		free(e.side[0].members);
		free(e.side[1].members);
	}
	intern__reset(&keys);
}

static json_t *side_json(const struct side_bitmap *s, size_t words)
{
	json_t *members;

	if (s->representative->any)
		return json_null();
	members = json_array();
	for (size_t i = 0; i < words * 64; i++)
		if (s->members[i / 64] & 1ULL << i % 64)
			json_array_append_new(members, json_integer((json_int_t)i));
	return json_pack("{s:o,s:o}", "members", members, "ports",
			 ranges_json(s->representative->ports, s->representative->n_ports));
}

static json_t *edges_json(const struct dp_plan *p, const struct dp_fault *f)
{
	_cleanup_(merged_edges__reset) struct merged_edges w = {.words = p->n_members / 64 + 1};
	json_t *a = json_array();

	w.v = xcalloc(f->n_edges + 1, sizeof(*w.v));
	for (; w.n < f->n_edges; w.n++) {
		side_init(&f->edges[w.n].from, w.words, &w.v[w.n].side[0]);
		side_init(&f->edges[w.n].to, w.words, &w.v[w.n].side[1]);
	}
	merge(&w, 0);
	merge(&w, 1);
	for (size_t i = 0; i < w.n; i++)
		json_array_append_new(a, json_pack("{s:o,s:o}", "from",
						   side_json(&w.v[i].side[0], w.words), "to",
						   side_json(&w.v[i].side[1], w.words)));
	return a;
}

static json_t *members_json(const size_t *v, size_t n)
{
	json_t *a = json_array();

	for (size_t i = 0; i < n; i++)
		json_array_append_new(a, json_integer((json_int_t)v[i]));
	return json_pack("{s:o}", "members", a);
}

/* Returns the members that a side of everyone else leaves out, in any edge of @f. */
static json_t *isolated_json(const struct dp_fault *f)
{
	json_t *o = members_json(f->isolated, f->n_isolated);

	for (size_t i = 0; i < f->n_edges; i++) {
		const struct dp_side *s =
			f->edges[i].from.any ? &f->edges[i].from : &f->edges[i].to;

		for (size_t k = 0; s->any && k < s->n_members; k++)
			json_array_append_new(json_object_get(o, "members"),
					      json_integer((json_int_t)s->members[k]));
	}
	return o;
}

static json_t *fault_json(const struct dp_plan *p, const struct dp_fault *f, const struct fault *of)
{
	const struct chaos_match *m = &f->rule.match;
	char description[256];

	return json_pack("{s:s,s:s,s:i,s:o,s:o,s:o,s:b,s:o,s:o,s:o}", "name", f->name, "does",
			 fault__describe(of, description, sizeof(description)), "proto", m->proto,
			 "sports", ranges_json(m->sport, m->n_sport), "dports",
			 ranges_json(m->dport, m->n_dport), "ports",
			 ranges_json(m->port, m->n_port), "not_ports",
			 m->flags & CHAOS_MATCH_NOT_PORT, "edges", edges_json(p, f), "except",
			 members_json(f->excluded, f->n_excluded), "isolated", isolated_json(f));
}

static json_t *exempt_json(const struct dp_exempt *x)
{
	char text[INET6_ADDRSTRLEN];

	inet_ntop(AF_INET6, &x->addr, text, sizeof(text));
	return json_pack("{s:s,s:i,s:i,s:i}", "address", text, "port", x->port, "peer_port",
			 x->peer_port, "proto", x->proto);
}

json_t *plan__scope(const struct plan *plan)
{
	const struct dp_plan *p = &plan->dp;
	json_t *members = json_array(), *faults = json_array(), *exempts = json_array();

	for (size_t i = 0; i < p->n_members; i++) {
		json_t *m = member_json(&p->members[i]);

		/* A name may be invalid UTF-8. An empty member keeps the indices correct. */
		json_array_append_new(members, m ? m : json_object());
	}
	for (size_t i = 0; i < p->n_faults; i++)
		json_array_append_new(faults, fault_json(p, &p->faults[i], &plan->e->faults[i]));
	for (size_t i = 0; i < p->n_exempts; i++)
		json_array_append_new(exempts, exempt_json(&p->exempts[i]));
	return json_pack("{s:o,s:o,s:o}", "members", members, "faults", faults, "exempts", exempts);
}
