// SPDX-License-Identifier: GPL-2.0-only
/* meets.c: which flows a fault applies to. */
#include "inject/flows/internal.h"
#include "lib/algo/binary_search.h"

#include <string.h>

enum { CACHE_MAX = 64 * 1024 }; /* cached ends */

struct scope_cache {
	struct intern ends; /* their numbers are those of the rows in @bits */
	uint64_t *bits;
	size_t n;
};

void scope_cache__free(struct scope_cache *c)
{
	if (!c)
		return;
	intern__reset(&c->ends);
	free(c->bits);
	free(c);
}

const struct addr_info *scan__address(const struct netns_scan *scan, const struct chaos_addr *addr)
{
	for (size_t i = 0; i < scan->n_addrs; i++) {
		struct chaos_addr own = addr__from(scan->addrs[i].family, scan->addrs[i].addr);

		if (addr__equal(&own, addr))
			return &scan->addrs[i];
	}
	return NULL;
}

static bool on_device(const struct netns_scan *scan, const struct chaos_addr *addr,
		      const char *device)
{
	const struct addr_info *a = scan__address(scan, addr);

	for (size_t i = 0; a && i < scan->n_links; i++)
		if (scan->links[i].ifindex == a->ifindex)
			return !strcmp(scan->links[i].name, device);
	return false;
}

bool numbers__have(const uint64_t *v, size_t n, uint64_t number)
{
	size_t at = LOWER_BOUND(n, i, v[i] < number);

	return at < n && v[at] == number;
}

static bool is_member(const struct scope_member *m, const struct flow_end *e)
{
	if (e->pid && numbers__have(m->processes, m->n_processes, (uint64_t)e->pid))
		return true;
	if (e->netns && numbers__have(m->netns, m->n_netns, (uint64_t)e->netns->id.ino) &&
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
	memset(bits, 0, scope_run__words(r) * sizeof(*bits));
	for (size_t i = 0; i < r->n_members; i++)
		if (is_member(&r->members[i], e))
			bits[i / 64] |= 1ULL << i % 64;
}

/* The members that @e belongs to. They are cached. */
static const uint64_t *members_of(struct scope_run *r, const struct flow_end *e)
{
	size_t words = scope_run__words(r);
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
	if (c->n == CACHE_MAX) {
		intern__reset(&c->ends);
		c->n = 0;
	}
	intern__put(&c->ends, &key, sizeof(key));
	v = array__add(&c->bits, &c->n, words * sizeof(*c->bits));
	find_members(r, e, v);
	return v;
}

static bool in_members(const struct scope_run *r, const struct scope_side *s, const uint64_t *bits)
{
	for (size_t i = 0; i < scope_run__words(r); i++)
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

static bool is_exempt(const struct scope_run *r, uint8_t proto, const struct flow_end *e)
{
	for (size_t i = 0; i < r->n_exempts; i++) {
		const struct scope_exempt *x = &r->exempts[i];

		if (addr__equal(&x->addr, &e->addr) &&
		    (!x->port || (x->port == e->port && x->proto == proto)))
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
	/* Look up @to again: a new cache entry may move @bits. */
	to_bits = members_of(r, to);
	from_bits = members_of(r, from);
	to_bits = members_of(r, to);
	if (f->except.members &&
	    (in_members(r, &f->except, from_bits) || in_members(r, &f->except, to_bits)))
		return false;
	for (size_t i = 0; i < f->n_edges; i++) {
		const struct scope_edge *e = &f->edges[i];

		if (on_side(r, &e->from, &e->to, from, from_bits) &&
		    on_side(r, &e->to, &e->from, to, to_bits))
			return !is_exempt(r, proto, from) && !is_exempt(r, proto, to);
	}
	return false;
}
