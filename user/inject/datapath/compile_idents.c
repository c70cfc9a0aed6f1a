// SPDX-License-Identifier: GPL-2.0-only
/*
 * compile_idents.c: gives each address its group. Addresses and prefixes are sorted, so a prefix
 * comes before all that it contains. A stack has the prefixes around the current address. Each of
 * them is on the sides of the prefix around it, and on its own.
 */
#include "inject/datapath/compile_internal.h"

#include <arpa/inet.h>

/* Prefixes that contain each other; each is longer than the one before. */
#define DEPTH_MAX 129

struct frame {
	size_t first, end; /* its entries */
	uint32_t sig;	   /* its sides, with those of all prefixes around it */
	uint32_t endpoint;
	uint32_t home; /* HOME_*: the hooks that packets to its addresses pass */
	bool here;     /* an address in it has a hook of ours */
};

struct walk {
	struct frame stack[DEPTH_MAX];
	size_t depth;
};

static struct chaos_addr masked(const struct chaos_addr *a, unsigned int len)
{
	struct chaos_addr m = *a;

	for (unsigned int i = 0; i < 4; i++) {
		unsigned int keep = len > 32 * i ? len - 32 * i : 0;

		if (keep < 32)
			m.w[i] &= keep ? htonl(~0U << (32 - keep)) : 0;
	}
	return m;
}

static bool contains(const struct entry *outer, const struct entry *inner)
{
	struct chaos_addr m;

	if (outer->len > inner->len)
		return false;
	m = masked(&inner->addr, outer->len);
	return !memcmp(&m, &outer->addr, sizeof(m));
}

/* 0.0.0.0/0, which is ::ffff:0:0/96 here */
static struct entry all_ipv4(void)
{
	return (struct entry){.addr = addr__from(AF_INET, (const uint8_t[4]){0}),
			      .len = 96,
			      .netns = -1,
			      .member = MEMBER_NONE};
}

static bool is_all_ipv4(const struct entry *e)
{
	const struct entry all = all_ipv4();

	return e->len == all.len && !memcmp(&e->addr, &all.addr, sizeof(all.addr));
}

static void add_entry(struct compiler *c, struct entry e)
{
	e.addr = masked(&e.addr, e.len);
	*ARRAY_ADD(c->entries, c->n_entries) = e;
}

static int given_entries(struct compiler *c)
{
	const struct entry all = all_ipv4();
	bool around = false;

	for (size_t i = 0; i < c->plan->n_members; i++) {
		const struct dp_member *m = &c->plan->members[i];

		for (size_t j = 0; j < m->n_prefixes; j++) {
			const struct dp_prefix *p = &m->prefixes[j];

			if (p->len > 128)
				return err__set(c->err, -EINVAL, "`%s`: a prefix of %d bits",
						m->name, p->len);
			add_entry(c, (struct entry){
					     .addr = p->addr,
					     .len = p->len,
					     .netns = p->remote ? -1 : (int32_t)c->member_netns[i],
					     .member = (uint32_t)i,
					     .endpoint = p->label ? compiler__endpoint(c, p->label)
								  : c->member_endpoint[i],
					     .elsewhere = p->remote,
				     });
			around |= contains(&c->entries[c->n_entries - 1], &all);
		}
	}
	/*
	 * ::/0 means only IPv6, but IPv4 addresses are inside of it here. This entry for all of
	 * IPv4 separates them: push() does not let it inherit the sides of ::/0.
	 */
	if (around)
		add_entry(c, all);
	return 0;
}

/* Does the traffic of @link belong to member @m of the namespace? */
static bool is_on(const struct dp_member *m, const struct link_info *link)
{
	return !m->ifname || (link && !strcmp(m->ifname, link->name));
}

static void found_entries(struct compiler *c, size_t ns)
{
	const struct compile_netns *n = &c->in->netns[ns];
	const struct link_info *link = NULL;

	for (size_t i = 0; i < n->scan->n_addrs; i++) {
		const struct addr_info *a = &n->scan->addrs[i];
		struct entry e = {
			.addr = addr__from(a->family, a->addr),
			.len = 128,
			.found = true,
			.ifindex = a->ifindex,
			.netns = (int32_t)ns,
			.since = n->since ? n->since[i] : 0,
		};
		bool anybody = false;

		if (addr__is_loopback(&e.addr))
			continue;
		/* Addresses are sorted by device. */
		if (!link || link->ifindex != a->ifindex)
			link = netns_scan__link(n->scan, a->ifindex);
		for (size_t k = c->netns_places.off[ns]; k < c->netns_places.off[ns + 1]; k++) {
			uint32_t place = c->netns_places.v[k];

			e.member = c->in->places[place].member;
			e.endpoint = c->place_endpoint[place];
			if (!is_on(&c->plan->members[e.member], link))
				continue;
			add_entry(c, e);
			anybody = true;
		}
		/* Members that are only sockets here need a hook too. */
		e.member = MEMBER_NONE;
		e.endpoint = CHAOS_ENDPOINT_OTHER;
		if (!anybody && c->by_socket[ns])
			add_entry(c, e);
	}
}

static int by_place(const void *a, const void *b)
{
	const struct entry *x = a, *y = b;

	return memcmp(&x->addr, &y->addr, sizeof(x->addr))
		       ?: COMPARE_2(len, found)
		       ?: (x->found ? COMPARE_1(netns) : 0)
		       ?: COMPARE_1(member);
}

uint32_t compiler__group(struct compiler *c, uint32_t sig, uint32_t home, uint32_t endpoint)
{
	uint32_t id = compiler__put_key(c, &c->num->groups, home, sig);

	while (id >= c->n_groups)
		ARRAY_ADD(c->groups, c->n_groups);
	if (!c->groups[id].endpoint)
		c->groups[id].endpoint = endpoint;
	c->groups[id].of_address |= !c->joining;
	return id;
}

uint32_t compiler__group_home(const struct compiler *c, uint32_t group_id)
{
	return *(const uint32_t *)intern__get(&c->num->groups, group_id, NULL);
}

uint32_t compiler__home(const struct compiler *c, size_t netns)
{
	return c->in->netns[netns].scan->forwards ? HOME_OWN + (uint32_t)netns : HOME_SHARED;
}

const uint32_t *compiler__group_sets(const struct compiler *c, uint32_t group_id, size_t *ret_n)
{
	const uint32_t *v = numbers__get(&c->num->groups, group_id, ret_n);

	--*ret_n;
	return v + 1;
}

bool compiler__group_has(const struct compiler *c, uint32_t group_id, uint32_t set)
{
	size_t n;
	const uint32_t *v = compiler__group_sets(c, group_id, &n);

	return numbers__contain(v, n, set);
}

/* If an address in the frame has a hook, its members and those around it are on this machine. */
static void pop(struct compiler *c, struct walk *w)
{
	const struct frame *f = &w->stack[--w->depth];

	if (!f->here)
		return;
	for (size_t i = f->first; i < f->end; i++)
		if (c->entries[i].member != MEMBER_NONE)
			c->member_here[c->entries[i].member] = true;
	if (w->depth && !is_all_ipv4(&c->entries[f->first]))
		w->stack[w->depth - 1].here = true;
}

/* Push a frame for the entries [first, end), inside the frame that contains them. */
static void push(struct compiler *c, struct walk *w, size_t first, size_t end)
{
	const struct entry *e = c->entries;
	struct frame f = {.first = first, .end = end};
	bool named = false;

	while (w->depth && !contains(&e[w->stack[w->depth - 1].first], &e[first]))
		pop(c, w);
	if (w->depth && !is_all_ipv4(&e[first])) {
		const struct frame *outer = &w->stack[w->depth - 1];

		f.sig = outer->sig;
		f.endpoint = outer->endpoint;
		f.home = outer->home;
	}
	for (size_t i = first; i < end && !e[i].found && e[i].member != MEMBER_NONE; i++) {
		f.sig = compiler__sig_union(c, f.sig, c->member_sig[e[i].member]);
		if (e[i].elsewhere)
			f.home = HOME_ELSEWHERE;
		else if (e[i].netns >= 0 && f.home != HOME_ELSEWHERE)
			f.home = compiler__home(c, (size_t)e[i].netns);
		/* The name of the longest prefix; if several members have it, of the first one. */
		if (!named)
			f.endpoint = e[i].endpoint;
		named = true;
	}
	f.here = home__is_here(f.home);
	w->stack[w->depth++] = f;
}

/* The end of the entries from @i on that were found in one namespace, or given in the plan. */
static size_t run_end(const struct compiler *c, size_t i, size_t end)
{
	size_t j = i + 1;

	while (j < end && c->entries[j].found == c->entries[i].found &&
	       (!c->entries[i].found || c->entries[j].netns == c->entries[i].netns))
		j++;
	return j;
}

/* The identity of an address in the namespace of entries [i, j). */
static struct chaos_ident own_address(struct compiler *c, const struct frame *f, size_t i, size_t j)
{
	const struct entry *e = &c->entries[i];
	struct chaos_ident ident = {.endpoint =
					    e->member == MEMBER_NONE ? f->endpoint : e->endpoint};
	uint32_t sig = f->sig;

	for (size_t k = i; k < j && c->entries[k].member != MEMBER_NONE; k++)
		sig = compiler__sig_union(c, sig, c->member_sig[c->entries[k].member]);
	ident.group_id =
		compiler__group(c, sig, compiler__home(c, (size_t)e->netns), ident.endpoint);
	*ARRAY_ADD(c->own, c->n_own) =
		(struct own_addr){(uint32_t)e->netns, e->ifindex, ident.group_id};
	return ident;
}

/* The identity of addresses that are not found here, but given. */
static struct chaos_ident given_address(struct compiler *c, const struct frame *f)
{
	return (struct chaos_ident){
		.endpoint = f->endpoint,
		.group_id = compiler__group(c, f->sig, f->home, f->endpoint),
	};
}

/* The first entry in [first, end) of who has the address now; @end if none has it. */
static size_t winner(const struct compiler *c, size_t first, size_t end)
{
	size_t best = end;

	for (size_t i = first, j; i < end; i = j) {
		j = run_end(c, i, end);
		if (c->entries[i].found &&
		    (best == end || c->entries[i].since >= c->entries[best].since))
			best = i;
	}
	return best;
}

static void exact_address(struct compiler *c, struct frame *f, size_t first, size_t end)
{
	struct compiled_ident *out = &c->out->idents[c->out->n_idents++];
	size_t best = winner(c, first, end);
	struct chaos_ident ident;

	out->addr = c->entries[first].addr;
	for (size_t i = first, j; i < end; i = j) {
		j = run_end(c, i, end);
		if (!c->entries[i].found)
			continue;
		f->here = true;
		ident = own_address(c, f, i, j);
		if (i == best) {
			out->ident = ident;
			out->ident.endpoint |= CHAOS_ENDPOINT_HERE;
		}
	}
	if (best == end)
		out->ident = given_address(c, f);
}

static void prefix(struct compiler *c, const struct frame *f, size_t first)
{
	struct compiled_prefix *out = &c->out->prefixes[c->out->n_prefixes++];

	out->key.prefixlen = c->entries[first].len;
	out->key.addr = c->entries[first].addr;
	out->ident = given_address(c, f);
}

static size_t group_end(const struct compiler *c, size_t i)
{
	const struct entry *e = c->entries;
	size_t j = i + 1;

	while (j < c->n_entries && e[j].len == e[i].len &&
	       !memcmp(&e[j].addr, &e[i].addr, sizeof(e->addr)))
		j++;
	return j;
}

static int by_prefix_bytes(const void *a, const void *b)
{
	const struct compiled_prefix *x = a, *y = b;

	return memcmp(&x->key, &y->key, sizeof(x->key));
}

static int by_addr(const void *a, const void *b)
{
	return memcmp(a, &((const struct compiled_ident *)b)->addr, sizeof(struct chaos_addr));
}

/* idents[] are in the order of their addresses. */
static void mark_translated(struct compiler *c)
{
	for (size_t i = 0; i < c->plan->n_dnat_addrs; i++) {
		const struct compiled_ident *found =
			bsearch(&c->plan->dnat_addrs[i], c->out->idents, c->out->n_idents,
				sizeof(*found), by_addr);

		if (found)
			c->groups[found->ident.group_id].translated = true;
	}
}

int compiler__idents(struct compiler *c)
{
	_cleanup_free_ struct walk *w = xcalloc(1, sizeof(*w));
	int r;

	/* Group 0: addresses on no side and without a hook. */
	compiler__group(c, 0, HOME_NONE, CHAOS_ENDPOINT_OTHER);
	r = given_entries(c);
	if (r)
		return r;
	for (size_t i = 0; i < c->in->n_netns; i++)
		found_entries(c, i);
	if (c->n_entries)
		qsort(c->entries, c->n_entries, sizeof(*c->entries), by_place);
	c->out->idents = xcalloc(c->n_entries, sizeof(*c->out->idents));
	c->out->prefixes = xcalloc(c->n_entries, sizeof(*c->out->prefixes));
	for (size_t i = 0, j; i < c->n_entries; i = j) {
		j = group_end(c, i);
		push(c, w, i, j);
		if (c->entries[i].len == 128)
			exact_address(c, &w->stack[w->depth - 1], i, j);
		else
			prefix(c, &w->stack[w->depth - 1], i);
	}
	while (w->depth)
		pop(c, w);
	mark_translated(c);
	qsort(c->out->prefixes, c->out->n_prefixes, sizeof(*c->out->prefixes), by_prefix_bytes);
	return 0;
}

/* Note the member in @k if it is on only one side of the edge. */
static void note_side(const struct compiler *c, uint32_t from, uint32_t to, uint32_t member,
		      struct conflict *k, bool *has_from, bool *has_to)
{
	bool in_from = compiler__set_has(c, from, member), in_to = compiler__set_has(c, to, member);

	if (member == MEMBER_NONE)
		return;
	if (in_from && !in_to && !*has_from) {
		*has_from = true;
		k->from_member = member;
	} else if (in_to && !in_from && !*has_to) {
		*has_to = true;
		k->to_member = member;
	}
}

bool compiler__conflict(const struct compiler *c, uint32_t from, uint32_t to, struct conflict *ret)
{
	const struct entry *e = c->entries;

	for (size_t i = 0, j; i < c->n_entries; i = j) {
		struct conflict k = {.addr = e[i].addr, .len = e[i].len};
		bool has_from = false, has_to = false;
		size_t best;

		j = group_end(c, i);
		best = winner(c, i, j);
		for (size_t n = i; n < j; n++)
			if (!e[n].found || (best < j && e[n].netns == e[best].netns))
				note_side(c, from, to, e[n].member, &k, &has_from, &has_to);
		if (has_from && has_to &&
		    c->member_endpoint[k.from_member] != c->member_endpoint[k.to_member]) {
			*ret = k;
			return true;
		}
	}
	return false;
}
