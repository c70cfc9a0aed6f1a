// SPDX-License-Identifier: GPL-2.0-only
/* compile_loopback.c: which loopback devices need hooks, since an edge has both ends there. */
#include "inject/datapath/compile_internal.h"

/*
 * Count the namespaces that are members of @set as a whole and have no @stamp in @seen. They get
 * the stamp, unless @read is set. Namespaces that already have it are marked in @lo.
 */
static size_t whole_netns(const struct compiler *c, const struct csr *member_netns, uint32_t set,
			  uint32_t *seen, uint32_t stamp, bool read, bool *lo)
{
	size_t n_members, n = 0;
	const uint32_t *v = numbers__get(&c->sets, set, &n_members);

	for (size_t i = 0; i < n_members; i++)
		for (size_t k = member_netns->off[v[i]];
		     k < member_netns->off[v[i] + 1] && !c->plan->members[v[i]].ifname; k++) {
			uint32_t netns = member_netns->v[k];

			if (seen[netns] != stamp)
				n++;
			else if (lo)
				lo[netns] = true;
			if (!read)
				seen[netns] = stamp;
		}
	return n;
}

/*
 * The loopback device carries what a namespace sends to itself. An edge applies to that if the
 * namespace is on both sides: as one member or as two, or with different addresses.
 *
 * An edge between an endpoint and others does not apply to the endpoint's packets to itself, even
 * if the others are a prefix that contains its address. If the sides have several namespaces, and
 * some are on both sides, the edge is only between different namespaces. For DNS it also applies
 * inside each one, which may have its own resolver.
 */
static void mark_loopback(struct compiler *c, const struct csr *set_groups,
			  const struct csr *group_netns, const struct csr *member_netns,
			  const struct cedge *e, uint32_t stamp, uint32_t *stamps, uint32_t *whole)
{
	size_t n;

	if (e->from == SET_ANY || e->to == SET_ANY)
		return;
	n = whole_netns(c, member_netns, e->from, whole, stamp, false, NULL);
	n += whole_netns(c, member_netns, e->to, whole, stamp, true, NULL);
	if (n == 1 || c->plan->faults[e->fault].rule.match.flags & CHAOS_MATCH_DNS)
		whole_netns(c, member_netns, e->to, whole, stamp, true, c->lo_needed);
	for (size_t i = set_groups->off[e->from]; i < set_groups->off[e->from + 1]; i++) {
		uint32_t k = set_groups->v[i];

		if (compiler__group_has(c, k, e->to))
			continue;
		for (size_t j = group_netns->off[k]; j < group_netns->off[k + 1]; j++)
			stamps[group_netns->v[j]] = stamp;
	}
	for (size_t i = set_groups->off[e->to]; i < set_groups->off[e->to + 1]; i++) {
		uint32_t k = set_groups->v[i];

		if (compiler__group_has(c, k, e->from))
			continue;
		for (size_t j = group_netns->off[k]; j < group_netns->off[k + 1]; j++)
			if (stamps[group_netns->v[j]] == stamp)
				c->lo_needed[group_netns->v[j]] = true;
	}
}

/* member -> namespaces, for members that are a whole namespace or a device of it. */
static struct csr make_member_netns(const struct compiler *c)
{
	struct csr_pairs pairs = {0};

	for (size_t i = 0; i < c->in->n_places; i++)
		if (!c->in->places[i].by_socket)
			csr_pairs__add(&pairs, c->in->places[i].member, c->in->places[i].netns);
	return csr__make(c->plan->n_members, &pairs);
}

static struct csr make_group_netns(const struct compiler *c)
{
	struct csr_pairs pairs = {0};

	/* Entries of own[] that follow each other often have the same group and namespace. */
	for (size_t i = 0; i < c->n_own; i++)
		if (!i || c->own[i].group_id != c->own[i - 1].group_id ||
		    c->own[i].netns != c->own[i - 1].netns)
			csr_pairs__add(&pairs, c->own[i].group_id, c->own[i].netns);
	return csr__make(c->num->groups.n, &pairs);
}

void compiler__loopback(struct compiler *c, const struct csr *set_groups)
{
	_cleanup_free_ uint32_t *stamps = xcalloc(c->in->n_netns, sizeof(*stamps));
	_cleanup_free_ uint32_t *whole = xcalloc(c->in->n_netns, sizeof(*whole));
	struct csr group_netns = make_group_netns(c), member_netns = make_member_netns(c);

	c->lo_needed = xcalloc(c->in->n_netns, sizeof(*c->lo_needed));
	for (size_t i = 0; i < c->n_edges; i++)
		mark_loopback(c, set_groups, &group_netns, &member_netns, &c->edges[i],
			      (uint32_t)i + 1, stamps, whole);
	/* Processes in one namespace reach each other only by its loopback device. */
	for (size_t i = 0; i < c->in->n_netns; i++)
		c->lo_needed[i] |= c->by_socket[i];
	csr__reset(&group_netns);
	csr__reset(&member_netns);
}
