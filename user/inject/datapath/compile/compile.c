// SPDX-License-Identifier: GPL-2.0-only
/*
 * compile.c: the passes of compile__plan(), in order: edges and their sides, groups of addresses, owners
 * of processes, rules for pairs of groups, and hooks.
 */
#include "inject/datapath/compile/compile.h"

#include "inject/datapath/compile/ports.h"
#include "inject/datapath/delay_line/delay_line.h"
#include "lib/addr.h"
#include "lib/array.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"

#include <arpa/inet.h>
#include <string.h>

#define SET_ANY UINT32_MAX
/* The address has a hook but belongs to no member. */
#define MEMBER_NONE UINT32_MAX

/* An edge of a fault, from one set of members to another, restricted to a port box. */
struct set_edge {
	uint32_t fault;
	uint32_t box;		 /* index into boxes */
	uint32_t from, to;	 /* sets, or SET_ANY */
	uint32_t spared;	 /* the set that its side SET_ANY leaves out, or SET_ANY */
	bool at_sender;		 /* as in struct dp_edge */
	bool from_pods, to_pods; /* see side_has_pods(); reverse_edges() leaves them as they are */
};

/* Compressed sparse rows: row i is v[off[i] .. off[i + 1]). */
struct csr {
	size_t *off;
	uint32_t *v;
};

/* What this compilation knows about a group. */
struct compiled_group {
	uint32_t endpoint; /* one of its endpoints, for messages */
	bool of_address;   /* it has addresses, not only sockets of an owner */
	bool dnat;	   /* it contains one of dp_plan.dnat_addrs */
};

/* An address of a namespace, with the group that it has there. */
struct local_addr {
	uint32_t netns;
	int ifindex;
	uint32_t group_id;
};

/* An address or prefix of a member. */
struct addr_entry {
	struct chaos_addr addr;
	uint8_t len;
	bool may_float;	 /* see may_float() */
	bool discovered; /* on a device of netns; else a static address of the plan */
	int ifindex;
	int32_t netns;	 /* -1: none */
	uint32_t member; /* or MEMBER_NONE */
	uint32_t endpoint;
	bool remote;
	bool containers; /* the subnet of a machine's containers */
	uint64_t acquired_seq;
};

struct compiler {
	const struct compile_input *in;
	const struct dp_plan *plan;
	struct compile_numbers *num;
	struct compiled *out;
	struct error *err;

	uint32_t *member_endpoint;   /* per member */
	uint32_t *instance_endpoint; /* per instance of the input */

	struct intern sets;  /* sorted member numbers */
	struct intern boxes; /* struct port_box */
	struct set_edge *edges;
	size_t n_edges;
	uint32_t *excluded;	    /* per fault: the excluded set, or SET_ANY for none */
	uint32_t *isolated;	    /* the same for dp_fault.isolated */
	struct csr netns_instances; /* the instances that are the whole netns or a device of it */
	ssize_t *member_netns;	    /* its first namespace, ignoring by_socket; -1: none */
	bool *by_socket;	    /* per netns: it has members that are selected by socket */

	struct intern sigs;   /* signatures: the sorted numbers of the sets that a member is in */
	uint32_t *member_sig; /* per member */
	bool *member_local;   /* has an address behind a hook */

	struct local_addr *local_addrs;
	size_t n_local_addrs;
	struct addr_entry *entries; /* sorted: addr, len, static ones first, then by netns */
	size_t n_entries;

	struct compiled_group *groups; /* by group number */
	size_t n_groups;
	/* Lists of rules; slot_cache[] caches compiler__allocate_slots() for each. */
	struct intern rule_lists;
	struct chaos_pair *slot_cache;
	uint32_t exempt_owner;	  /* 0: none */
	bool adding_owner_groups; /* new groups come from owners, not from addresses */
	bool *has_anycast;	  /* per netns: another one has one of its addresses too */
	bool *lo_needed;	  /* per netns */
};

struct rule_ref {
	uint32_t fault, rule;
};

/* An address that belongs both to a member only on the from side and to one only on the to side. */
struct side_conflict {
	struct chaos_addr addr;
	uint8_t len;
	uint32_t from_member, to_member;
};

/*
 * The location of an address determines which hooks packets to it pass: none, those of a namespace
 * that shares the table of pairs, those of another host, or (LOCATION_ROUTER + its number) those of
 * a forwarding namespace.
 */
enum { LOCATION_NONE, LOCATION_LOCAL, LOCATION_REMOTE, LOCATION_ROUTER };
/* In the key of a group, this sets apart the namespaces with an anycast address. */
#define LOCATION_ANYCAST (1U << 31)
static bool location__is_local(uint32_t location)
{
	return location != LOCATION_NONE && location != LOCATION_REMOTE;
}
/* The scope of pairs for the hooks of this location (struct chaos_pair_key). */
static uint32_t location__scope(uint32_t location)
{
	return location < LOCATION_ROUTER ? 0 : location - LOCATION_ROUTER + 1;
}

/* Values for the rows of a struct csr, in any order of the rows. */
struct csr_pairs {
	struct csr_pair {
		uint32_t row, value;
	} * v;
	size_t n;
};
static void csr_pairs__add(struct csr_pairs *p, size_t row, size_t value)
{
	*ARRAY_ADD(p->v, p->n) = (struct csr_pair){(uint32_t)row, (uint32_t)value};
}

/* --- lists of numbers in a struct intern ------------------------------------------------------ */

static const uint32_t *numbers__get(const struct intern *t, uint32_t id, size_t *ret_n)
{
	const uint32_t *v = intern__get(t, id, ret_n);

	*ret_n /= sizeof(*v);
	return v;
}

static uint32_t numbers__put(struct intern *t, const uint32_t *v, size_t n)
{
	return intern__put(t, v, n * sizeof(*v));
}

/* --- compressed sparse rows ------------------------------------------------------------------- */

/* Builds the rows, preserving the order of the values in each. Frees @pairs. */
static struct csr csr__build(size_t n_rows, struct csr_pairs *pairs)
{
	struct csr c = {.off = xcalloc(n_rows + 2, sizeof(*c.off)),
			.v = xcalloc(pairs->n, sizeof(*c.v))};

	/* First, off[row + 2] counts the row's values. Then off[row + 1] moves to the row's end. */
	for (size_t i = 0; i < pairs->n; i++)
		c.off[pairs->v[i].row + 2]++;
	for (size_t i = 2; i < n_rows + 2; i++)
		c.off[i] += c.off[i - 1]; /* NOLINT(clang-analyzer-core.*): xcalloc() zeroed it */
	for (size_t i = 0; i < pairs->n; i++)
		c.v[c.off[pairs->v[i].row + 1]++] = pairs->v[i].value;
	free(pairs->v);
	return c;
}

static void csr__reset(struct csr *c)
{
	free(c->off);
	free(c->v);
	*c = (struct csr){0};
}

/* --- edges and sides -------------------------------------------------------------------------- */

/* Merges edges where possible, and finds the sides that each member is on. */

ORDER_VALUES(by_number, uint32_t);

/* Interns @n numbers in @sets as a sorted set without duplicates. */
static uint32_t put_set(struct intern *sets, uint32_t *v, size_t n)
{
	size_t m = 0;

	qsort(v, n, sizeof(*v), by_number);
	for (size_t i = 0; i < n; i++)
		if (!m || v[m - 1] != v[i])
			v[m++] = v[i];
	return numbers__put(sets, v, m);
}

/* Returns whether @x is among @n ascending numbers. */
static bool numbers__contain(const uint32_t *v, size_t n, uint32_t x)
{
	size_t at = LOWER_BOUND(n, i, v[i] < x);

	return at < n && v[at] == x;
}

static void add_endpoint_name(struct compile_numbers *n, const char *name)
{
	*ARRAY_ADD(n->endpoint_names, n->n_endpoint_names) = name;
}

/* Returns the number of the endpoint @name, which must live as long as the plan. */
static uint32_t compiler__endpoint(struct compiler *c, const char *name)
{
	uint32_t number = intern__put(&c->num->endpoints, name, strlen(name)) + 1;

	if (number == c->num->n_endpoint_names)
		add_endpoint_name(c->num, name);
	return number;
}

/* Numbers all names of the plan first, so that the numbers depend only on the plan. */
static void name_endpoints(struct compiler *c)
{
	const struct compile_input *in = c->in;
	const struct dp_plan *plan = c->plan;

	if (!c->num->n_endpoint_names)
		add_endpoint_name(c->num, "other");
	c->member_endpoint = xcalloc(plan->n_members, sizeof(*c->member_endpoint));
	c->instance_endpoint = xcalloc(in->n_instances, sizeof(*c->instance_endpoint));
	for (size_t i = 0; i < plan->n_members; i++)
		c->member_endpoint[i] = compiler__endpoint(c, plan->members[i].name);
	for (size_t i = 0; i < in->n_instances; i++)
		c->instance_endpoint[i] = in->instances[i].label
						  ? compiler__endpoint(c, in->instances[i].label)
						  : c->member_endpoint[in->instances[i].member];
	for (size_t i = 0; i < plan->n_members; i++)
		for (size_t k = 0; k < plan->members[i].n_prefixes; k++)
			if (plan->members[i].prefixes[k].label)
				compiler__endpoint(c, plan->members[i].prefixes[k].label);
}

static int bad_ports(struct compiler *c, const struct dp_fault *f, int r)
{
	if (r == -E2BIG)
		return err__set(c->err, -EINVAL, "fault `%s`: more than %d port ranges on one side",
				f->name, CHAOS_PORTS_PER_MATCH);
	return err__set(
		c->err, -EINVAL,
		r == -EINVAL
			? "fault `%s`: a port range ends before it starts"
			: "fault `%s`: the ports of its match and those of its endpoints have none in common",
		f->name);
}

/* The ports that both the fault's match and the edge's side allow. */
static int side_ports(const struct chaos_port_range *match, size_t n_match,
		      const struct dp_side *side, struct port_set *ret)
{
	struct port_set a, b;
	int r;

	r = port_set__from(match, n_match, &a);
	if (r)
		return r;
	r = port_set__from(side->ports, side->n_ports, &b);
	if (r)
		return r;
	r = port_set__intersect(&a, &b, ret);
	if (r)
		return r;

	return ret->n > CHAOS_PORTS_PER_MATCH ? -E2BIG : 0;
}

static int side_set(struct compiler *c, const struct dp_fault *f, const struct dp_side *side,
		    struct intern *sets, uint32_t *ret)
{
	_cleanup_free_ uint32_t *v = NULL;

	if (side->any) {
		*ret = SET_ANY;
		return 0;
	}
	if (!side->n_members)
		return err__set(c->err, -EINVAL, "fault `%s`: one side of an edge has no members",
				f->name);
	v = xmalloc(side->n_members * sizeof(*v));
	for (size_t i = 0; i < side->n_members; i++) {
		if (side->members[i] >= c->plan->n_members)
			return err__set(c->err, -EINVAL, "fault `%s`: no member %zu", f->name,
					side->members[i]);
		v[i] = (uint32_t)side->members[i];
	}
	*ret = put_set(sets, v, side->n_members);
	return 0;
}

static int optional_set(struct compiler *c, const struct dp_fault *f, size_t *members, size_t n,
			uint32_t *ret)
{
	const struct dp_side side = {.members = members, .n_members = n, .any = !n};

	return side_set(c, f, &side, &c->sets, ret);
}

/* Returns false for a side that has only plain addresses, even if some of them belong to pods. */
static bool side_has_pods(const struct dp_plan *plan, const struct dp_side *side)
{
	for (size_t i = 0; plan->dynamic && !side->any && i < side->n_members; i++) {
		const struct dp_member *m = &plan->members[side->members[i]];

		if (m->n_instances || !m->n_prefixes)
			return true;
		for (size_t k = 0; k < m->n_prefixes; k++)
			if (m->prefixes[k].remote)
				return true;
	}
	return false;
}

static int add_edge(struct compiler *c, size_t fault, const struct dp_edge *e, struct intern *sets)
{
	const struct dp_fault *f = &c->plan->faults[fault];
	const struct dp_side *any = e->from.any ? &e->from : &e->to;
	struct set_edge *new = ARRAY_ADD(c->edges, c->n_edges);
	struct port_box box = {0};
	int r;

	r = side_ports(f->rule.match.sport, f->rule.match.n_sport, &e->from, &box.sport);
	if (r)
		return bad_ports(c, f, r);
	r = side_ports(f->rule.match.dport, f->rule.match.n_dport, &e->to, &box.dport);
	if (r)
		return bad_ports(c, f, r);
	new->fault = (uint32_t)fault;
	new->at_sender = e->at_sender;
	new->box = intern__put(&c->boxes, &box, sizeof(box));
	r = optional_set(c, f, any->members, any->any ? any->n_members : 0, &new->spared);
	if (r)
		return r;
	r = side_set(c, f, &e->from, sets, &new->from);
	if (r)
		return r;
	r = side_set(c, f, &e->to, sets, &new->to);
	if (r)
		return r;
	new->from_pods = side_has_pods(c->plan, &e->from);
	new->to_pods = side_has_pods(c->plan, &e->to);
	return 0;
}

/* Put the union of the `to` sides of @n edges into @out. */
static uint32_t unite_sets(const struct intern *sets, const struct set_edge *e, size_t n,
			   struct intern *out)
{
	_cleanup_free_ uint32_t *v = NULL;
	size_t total = 0, len;

	for (size_t i = 0; i < n; i++) {
		const uint32_t *members = numbers__get(sets, e[i].to, &len);

		for (size_t k = 0; k < len; k++)
			*ARRAY_ADD(v, total) = members[k];
	}
	return put_set(out, v, total);
}

ORDER_BY(by_from, struct set_edge, fault, box, at_sender, from_pods, to_pods, from, to);

/*
 * Merges the edges of a fault that have the same ports and the same `from` side: a -> b and a -> c
 * become a -> {b, c}. They match the same packets, and fewer sets mean fewer groups. SET_ANY
 * depends on the other side, so such edges are not merged. The sets move from @sets to @out.
 */
static void merge_edges(struct compiler *c, const struct intern *sets, struct intern *out)
{
	struct set_edge *e = c->edges;
	size_t n = c->n_edges, len;

	c->n_edges = 0;
	if (n)
		qsort(e, n, sizeof(*e), by_from);
	for (size_t i = 0, j; i < n; i = j) {
		struct set_edge m = e[i];

		for (j = i + 1; j < n && e[j].fault == m.fault && e[j].box == m.box &&
				e[j].at_sender == m.at_sender && e[j].from_pods == m.from_pods &&
				e[j].to_pods == m.to_pods && e[j].from == m.from &&
				m.from != SET_ANY && e[j].to != SET_ANY;)
			j++;
		if (m.to != SET_ANY)
			m.to = unite_sets(sets, &e[i], j - i, out);
		if (m.from != SET_ANY) {
			const uint32_t *members = numbers__get(sets, m.from, &len);

			m.from = numbers__put(out, members, len);
		}
		e[c->n_edges++] = m;
	}
}

static void reverse_edges(struct compiler *c)
{
	for (size_t i = 0; i < c->n_edges; i++) {
		uint32_t from = c->edges[i].from;

		c->edges[i].from = c->edges[i].to;
		c->edges[i].to = from;
	}
}

static int build_edges(struct compiler *c)
{
	_cleanup_(intern__reset) struct intern raw = {0}, merged_by_from = {0};

	for (size_t i = 0; i < c->plan->n_faults; i++)
		for (size_t j = 0; j < c->plan->faults[i].n_edges; j++) {
			int r = add_edge(c, i, &c->plan->faults[i].edges[j], &raw);

			if (r)
				return r;
		}
	merge_edges(c, &raw, &merged_by_from);
	reverse_edges(c);
	merge_edges(c, &merged_by_from, &c->sets);
	reverse_edges(c);
	return 0;
}

static int build_excluded(struct compiler *c)
{
	c->excluded = xcalloc(c->plan->n_faults, sizeof(*c->excluded));
	c->isolated = xcalloc(c->plan->n_faults, sizeof(*c->isolated));
	for (size_t i = 0; i < c->plan->n_faults; i++) {
		const struct dp_fault *f = &c->plan->faults[i];
		int r;

		r = optional_set(c, f, f->excluded, f->n_excluded, &c->excluded[i]);
		if (r)
			return r;
		r = optional_set(c, f, f->isolated, f->n_isolated, &c->isolated[i]);
		if (r)
			return r;
	}
	return 0;
}

/*
 * Computes the sets that each member is in. They are sorted because the sets are visited in order.
 */
static void build_signatures(struct compiler *c)
{
	struct csr_pairs pairs = {0};
	struct csr sets;
	size_t n;

	for (uint32_t s = 0; s < c->sets.n; s++) {
		const uint32_t *v = numbers__get(&c->sets, s, &n);

		for (size_t i = 0; i < n; i++)
			csr_pairs__add(&pairs, v[i], s);
	}
	sets = csr__build(c->plan->n_members, &pairs);
	c->member_sig = xcalloc(c->plan->n_members, sizeof(*c->member_sig));
	/* Signature 0 is the empty one. */
	numbers__put(&c->sigs, sets.v, 0);
	for (size_t i = 0; i < c->plan->n_members; i++)
		c->member_sig[i] =
			numbers__put(&c->sigs, sets.v + sets.off[i], sets.off[i + 1] - sets.off[i]);
	csr__reset(&sets);
}

static void build_netns_instances(struct compiler *c)
{
	struct csr_pairs pairs = {0};

	c->by_socket = xcalloc(c->in->n_netns, sizeof(*c->by_socket));
	c->member_local = xcalloc(c->plan->n_members, sizeof(*c->member_local));
	c->member_netns = xcalloc(c->plan->n_members, sizeof(*c->member_netns));
	for (size_t i = 0; i < c->plan->n_members; i++)
		c->member_netns[i] = -1;
	for (size_t i = 0; i < c->in->n_instances; i++) {
		const struct compile_instance *p = &c->in->instances[i];

		/* A namespace without an address is on this host too. */
		c->member_local[p->member] = true;
		if (p->by_socket) {
			c->by_socket[p->netns] = true;
			continue;
		}
		csr_pairs__add(&pairs, p->netns, i);
		if (c->member_netns[p->member] < 0)
			c->member_netns[p->member] = p->netns;
	}
	c->netns_instances = csr__build(c->in->n_netns, &pairs);
}

static int compiler__sides(struct compiler *c)
{
	int r;

	name_endpoints(c);
	r = build_edges(c);
	if (r)
		return r;
	r = build_excluded(c);
	if (r)
		return r;
	build_signatures(c);
	build_netns_instances(c);
	return 0;
}

static bool compiler__set_has(const struct compiler *c, uint32_t set, uint32_t member)
{
	const uint32_t *v;
	size_t n;

	if (set == SET_ANY)
		return false;
	v = numbers__get(&c->sets, set, &n);
	return numbers__contain(v, n, member);
}

/* The union of two signatures. */
static uint32_t compiler__sig_union(struct compiler *c, uint32_t a, uint32_t b)
{
	_cleanup_free_ uint32_t *v = NULL;
	size_t n_a, n_b;
	const uint32_t *of_a = numbers__get(&c->sigs, a, &n_a),
		       *of_b = numbers__get(&c->sigs, b, &n_b);

	if (a == b || !n_b)
		return a;
	if (!n_a)
		return b;
	v = xmalloc((n_a + n_b) * sizeof(*v));
	memcpy(v, of_a, n_a * sizeof(*v));
	memcpy(v + n_a, of_b, n_b * sizeof(*v));
	return put_set(&c->sigs, v, n_a + n_b);
}

/* Interns the key of a group or owner: a number followed by the sets of the signature @sig. */
static uint32_t compiler__put_key(struct compiler *c, struct intern *keys, uint32_t first,
				  uint32_t sig)
{
	size_t n;
	const uint32_t *sets = numbers__get(&c->sigs, sig, &n);
	_cleanup_free_ uint32_t *v = xmalloc((n + 1) * sizeof(*v));

	v[0] = first;
	memcpy(v + 1, sets, n * sizeof(*v));
	return numbers__put(keys, v, n + 1);
}

/* The signature in the key @id. */
static uint32_t compiler__key_sig(struct compiler *c, const struct intern *keys, uint32_t id)
{
	size_t n;
	const uint32_t *v = numbers__get(keys, id, &n);

	return numbers__put(&c->sigs, v + 1, n - 1);
}

/* --- groups of addresses ---------------------------------------------------------------------- */

/*
 * Assigns each address to a group. Addresses and prefixes are sorted so that a prefix precedes
 * everything that it contains. A stack tracks the prefixes that enclose the current address. Each
 * is on its own sides and on those of the enclosing prefix.
 */

/* Maximum nesting of prefixes, each of which is longer than the enclosing one. */
#define DEPTH_MAX 129

struct prefix_frame {
	size_t first, end; /* its entries */
	uint32_t sig;	   /* its sides, including those of all enclosing prefixes */
	uint32_t endpoint;
	uint32_t location; /* LOCATION_*: which hooks packets to its addresses pass */
	bool has_hook;	   /* one of its addresses has a hook */
};

struct prefix_stack {
	struct prefix_frame stack[DEPTH_MAX];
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

static bool contains(const struct addr_entry *outer, const struct addr_entry *inner)
{
	struct chaos_addr m;

	if (outer->len > inner->len)
		return false;
	m = masked(&inner->addr, outer->len);
	return !memcmp(&m, &outer->addr, sizeof(m));
}

/* Returns 0.0.0.0/0, which is represented as ::ffff:0:0/96. */
static struct addr_entry all_ipv4(void)
{
	return (struct addr_entry){.addr = addr__from(AF_INET, (const uint8_t[4]){0}),
				   .len = 96,
				   .netns = -1,
				   .member = MEMBER_NONE};
}

static bool is_all_ipv4(const struct addr_entry *e)
{
	const struct addr_entry all = all_ipv4();

	return e->len == all.len && !memcmp(&e->addr, &all.addr, sizeof(all.addr));
}

static void add_entry(struct compiler *c, struct addr_entry e)
{
	e.addr = masked(&e.addr, e.len);
	*ARRAY_ADD(c->entries, c->n_entries) = e;
}

static struct addr_entry prefix_entry(struct compiler *c, size_t member, const struct dp_prefix *p)
{
	return (struct addr_entry){
		.addr = p->addr,
		.len = p->len,
		.netns = p->remote ? -1 : (int32_t)c->member_netns[member],
		.member = (uint32_t)member,
		.endpoint = p->label ? compiler__endpoint(c, p->label) : c->member_endpoint[member],
		.remote = p->remote,
		.containers = p->containers,
	};
}

static int static_entries(struct compiler *c)
{
	const struct addr_entry all = all_ipv4();
	bool encloses_ipv4 = false;

	for (size_t i = 0; i < c->plan->n_members; i++) {
		const struct dp_member *m = &c->plan->members[i];

		for (size_t j = 0; j < m->n_prefixes; j++) {
			const struct dp_prefix *p = &m->prefixes[j];

			if (p->len > 128)
				return err__set(c->err, -EINVAL, "`%s`: a prefix of %d bits",
						m->name, p->len);
			if (p->containers)
				continue;
			add_entry(c, prefix_entry(c, i, p));
			encloses_ipv4 |= contains(&c->entries[c->n_entries - 1], &all);
		}
	}
	/*
	 * ::/0 means only IPv6, but it contains our IPv4-mapped addresses. This entry for all of
	 * IPv4 separates them, because push() does not let it inherit the sides of ::/0.
	 */
	if (encloses_ipv4)
		add_entry(c, all);
	return 0;
}

/* Returns whether the traffic of @link belongs to member @m of the namespace. */
static bool uses_link(const struct dp_member *m, const struct link_info *link)
{
	return !m->ifname || (link && !strcmp(m->ifname, link->name));
}

/*
 * Returns whether @a is an anycast address or a virtual IP if another namespace has it too. The gateway
 * of a machine's containers is the same on every machine.
 */
static bool may_float(const struct netns_scan *s, const struct link_info *link,
		      const struct addr_info *a)
{
	return a->prefixlen == (a->family == AF_INET ? 32 : 128) ||
	       (!addr_info__is_link_local(a) && !compile__is_container_bridge(s, link));
}

static void discovered_entries(struct compiler *c, size_t ns)
{
	const struct compile_netns *n = &c->in->netns[ns];
	const struct link_info *link = NULL;

	for (size_t i = 0; i < n->scan->n_addrs; i++) {
		const struct addr_info *a = &n->scan->addrs[i];
		struct addr_entry e = {
			.addr = addr__from(a->family, a->addr),
			.len = 128,
			.discovered = true,
			.ifindex = a->ifindex,
			.netns = (int32_t)ns,
			.acquired_seq = n->acquired_seq ? n->acquired_seq[i] : 0,
		};
		bool has_member = false;

		if (addr__is_loopback(&e.addr))
			continue;
		/* Addresses are sorted by device. */
		if (!link || link->ifindex != a->ifindex)
			link = netns_scan__link(n->scan, a->ifindex);
		e.may_float = may_float(n->scan, link, a);
		for (size_t k = c->netns_instances.off[ns]; k < c->netns_instances.off[ns + 1];
		     k++) {
			uint32_t instance = c->netns_instances.v[k];

			e.member = c->in->instances[instance].member;
			e.endpoint = c->instance_endpoint[instance];
			if (!uses_link(&c->plan->members[e.member], link))
				continue;
			add_entry(c, e);
			has_member = true;
		}
		/* Members that consist only of sockets need a hook too. */
		e.member = MEMBER_NONE;
		e.endpoint = CHAOS_ENDPOINT_OTHER;
		if (!has_member && c->by_socket[ns])
			add_entry(c, e);
	}
}

bool compile__is_container_bridge(const struct netns_scan *s, const struct link_info *link)
{
	if (!link || strcmp(link->kind, "bridge") != 0)
		return false;
	for (size_t i = 0; i < s->n_links; i++)
		if (s->links[i].master == link->ifindex && strcmp(s->links[i].kind, "veth") != 0)
			return false;
	return true;
}

/*
 * A subnet is not a machine's own if the experiment names it, or if SSH uses it: the uplink of a
 * machine that is itself a container is a veth too.
 */
static bool is_foreign_subnet(const struct compiler *c, const struct addr_entry *subnet)
{
	for (size_t i = 0; i < c->plan->n_exempts; i++) {
		const struct addr_entry end = {.addr = c->plan->exempts[i].addr, .len = 128};

		if (c->plan->exempts[i].control && contains(subnet, &end))
			return true;
	}
	for (size_t i = 0; i < c->n_entries; i++)
		if (!c->entries[i].containers && c->entries[i].len == subnet->len &&
		    contains(subnet, &c->entries[i]))
			return true;
	return false;
}

/*
 * Adds the subnets of its containers to a whole machine. They would otherwise count as everyone
 * else, and isolating the machine would partition its clients and probes from its own servers.
 */
static void container_entries(struct compiler *c, size_t instance)
{
	const struct compile_instance *p = &c->in->instances[instance];
	const struct netns_scan *s = c->in->netns[p->netns].scan;

	for (size_t i = 0; i < s->n_addrs; i++) {
		const struct addr_info *a = &s->addrs[i];
		const struct link_info *link = netns_scan__link(s, a->ifindex);
		struct addr_entry e = {
			.addr = addr__from(a->family, a->addr),
			.len = (uint8_t)(a->prefixlen + (a->family == AF_INET ? 96 : 0)),
			.netns = (int32_t)p->netns,
			.member = (uint32_t)p->member,
			.endpoint = c->instance_endpoint[instance],
			.containers = true,
		};

		if (e.len >= 128 || addr_info__is_link_local(a) ||
		    !compile__is_container_bridge(s, link) ||
		    !uses_link(&c->plan->members[p->member], link))
			continue;
		e.addr = masked(&e.addr, e.len);
		if (!is_foreign_subnet(c, &e))
			add_entry(c, e);
	}
}

/* The same for a member that is another machine, which has reported its subnets. */
static void reported_container_entries(struct compiler *c, size_t member)
{
	const struct dp_member *m = &c->plan->members[member];

	for (size_t i = 0; i < m->n_prefixes; i++) {
		const struct addr_entry e = prefix_entry(c, member, &m->prefixes[i]);

		if (e.containers && !is_foreign_subnet(c, &e))
			add_entry(c, e);
	}
}

static int by_entry(const void *a, const void *b)
{
	const struct addr_entry *x = a, *y = b;

	return memcmp(&x->addr, &y->addr, sizeof(x->addr))
		       ?: COMPARE_2(len, discovered)
		       ?: (x->discovered ? COMPARE_1(netns) : 0)
		       ?: COMPARE_1(member);
}

/* The group of addresses with @sig and @location. */
static uint32_t compiler__group(struct compiler *c, uint32_t sig, uint32_t location,
				uint32_t endpoint)
{
	uint32_t id = compiler__put_key(c, &c->num->groups, location, sig);

	while (id >= c->n_groups)
		ARRAY_ADD(c->groups, c->n_groups);
	if (!c->groups[id].endpoint)
		c->groups[id].endpoint = endpoint;
	c->groups[id].of_address |= !c->adding_owner_groups;
	return id;
}

static uint32_t compiler__group_location(const struct compiler *c, uint32_t group_id)
{
	return *(const uint32_t *)intern__get(&c->num->groups, group_id, NULL) & ~LOCATION_ANYCAST;
}

static bool compiler__is_anycast(const struct compiler *c, uint32_t group_id)
{
	return *(const uint32_t *)intern__get(&c->num->groups, group_id, NULL) & LOCATION_ANYCAST;
}

static uint32_t compiler__location(const struct compiler *c, size_t netns)
{
	return c->in->netns[netns].scan->forwards ? LOCATION_ROUTER + (uint32_t)netns
						  : LOCATION_LOCAL;
}

/* The group of what the namespace @netns has with @sig. */
static uint32_t compiler__netns_group(struct compiler *c, uint32_t sig, size_t netns,
				      uint32_t endpoint)
{
	return compiler__group(c, sig,
			       compiler__location(c, netns) |
				       (c->has_anycast[netns] ? LOCATION_ANYCAST : 0),
			       endpoint);
}

/* The sets of a group, ascending. */
static const uint32_t *compiler__group_sets(const struct compiler *c, uint32_t group_id,
					    size_t *ret_n)
{
	const uint32_t *v = numbers__get(&c->num->groups, group_id, ret_n);

	--*ret_n;
	return v + 1;
}

static bool compiler__group_has(const struct compiler *c, uint32_t group_id, uint32_t set)
{
	size_t n;
	const uint32_t *v = compiler__group_sets(c, group_id, &n);

	return numbers__contain(v, n, set);
}

/* If an address in the frame has a hook, its members and the enclosing ones are on this host. */
static void pop(struct compiler *c, struct prefix_stack *w)
{
	const struct prefix_frame *f = &w->stack[--w->depth];

	if (!f->has_hook)
		return;
	for (size_t i = f->first; i < f->end; i++)
		if (c->entries[i].member != MEMBER_NONE)
			c->member_local[c->entries[i].member] = true;
	if (w->depth && !is_all_ipv4(&c->entries[f->first]))
		w->stack[w->depth - 1].has_hook = true;
}

/* Push a frame for the entries [first, end), inside the frame that contains them. */
static void push(struct compiler *c, struct prefix_stack *w, size_t first, size_t end)
{
	const struct addr_entry *e = c->entries;
	struct prefix_frame f = {.first = first, .end = end};
	bool named = false;

	while (w->depth && !contains(&e[w->stack[w->depth - 1].first], &e[first]))
		pop(c, w);
	if (w->depth && !is_all_ipv4(&e[first])) {
		const struct prefix_frame *outer = &w->stack[w->depth - 1];

		f.sig = outer->sig;
		f.endpoint = outer->endpoint;
		f.location = outer->location;
	}
	for (size_t i = first; i < end && !e[i].discovered && e[i].member != MEMBER_NONE; i++) {
		f.sig = compiler__sig_union(c, f.sig, c->member_sig[e[i].member]);
		if (e[i].remote)
			f.location = LOCATION_REMOTE;
		else if (e[i].netns >= 0 && f.location != LOCATION_REMOTE)
			f.location = compiler__location(c, (size_t)e[i].netns);
		/* The longest prefix provides the name. Among its members, the first one does. */
		if (!named)
			f.endpoint = e[i].endpoint;
		named = true;
	}
	f.has_hook = location__is_local(f.location);
	w->stack[w->depth++] = f;
}

/* Returns the end of the entries from @i that come from the same namespace, or from the plan. */
static size_t same_netns_end(const struct compiler *c, size_t i, size_t end)
{
	size_t j = i + 1;

	while (j < end && c->entries[j].discovered == c->entries[i].discovered &&
	       (!c->entries[i].discovered || c->entries[j].netns == c->entries[i].netns))
		j++;
	return j;
}

/* The identity of an address in the namespace of entries [i, j). */
static struct chaos_ident discovered_ident(struct compiler *c, const struct prefix_frame *f,
					   size_t i, size_t j)
{
	const struct addr_entry *e = &c->entries[i];
	struct chaos_ident ident = {.endpoint =
					    e->member == MEMBER_NONE ? f->endpoint : e->endpoint};
	uint32_t sig = f->sig;

	for (size_t k = i; k < j && c->entries[k].member != MEMBER_NONE; k++)
		sig = compiler__sig_union(c, sig, c->member_sig[c->entries[k].member]);
	ident.group_id = compiler__netns_group(c, sig, (size_t)e->netns, ident.endpoint);
	*ARRAY_ADD(c->local_addrs, c->n_local_addrs) =
		(struct local_addr){(uint32_t)e->netns, e->ifindex, ident.group_id};
	return ident;
}

/* Returns the identity of static addresses that were not discovered on this host. */
static struct chaos_ident static_ident(struct compiler *c, const struct prefix_frame *f)
{
	return (struct chaos_ident){
		.endpoint = f->endpoint,
		.group_id = compiler__group(c, f->sig, f->location, f->endpoint),
	};
}

/*
 * Returns the first entry in [first, end) of the address's current holder, or @end if it has none.
 */
static size_t current_holder(const struct compiler *c, size_t first, size_t end)
{
	size_t best = end;

	for (size_t i = first, j; i < end; i = j) {
		j = same_netns_end(c, i, end);
		if (c->entries[i].discovered &&
		    (best == end || c->entries[i].acquired_seq >= c->entries[best].acquired_seq))
			best = i;
	}
	return best;
}

static void add_address(struct compiler *c, struct prefix_frame *f, size_t first, size_t end)
{
	struct compiled_ident *out = &c->out->idents[c->out->n_idents++];
	size_t best = current_holder(c, first, end);
	struct chaos_ident ident;

	out->addr = c->entries[first].addr;
	for (size_t i = first, j; i < end; i = j) {
		j = same_netns_end(c, i, end);
		if (!c->entries[i].discovered)
			continue;
		f->has_hook = true;
		ident = discovered_ident(c, f, i, j);
		if (i == best) {
			out->ident = ident;
			out->ident.endpoint |= CHAOS_ENDPOINT_LOCAL;
		}
	}
	if (best == end)
		out->ident = static_ident(c, f);
}

static void add_prefix(struct compiler *c, const struct prefix_frame *f, size_t first)
{
	struct compiled_prefix *out = &c->out->prefixes[c->out->n_prefixes++];

	out->key.prefixlen = c->entries[first].len;
	out->key.addr = c->entries[first].addr;
	out->ident = static_ident(c, f);
}

static size_t same_prefix_end(const struct compiler *c, size_t i)
{
	const struct addr_entry *e = c->entries;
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

/* Relies on idents[] being sorted by address. */
static void mark_dnat(struct compiler *c)
{
	for (size_t i = 0; i < c->plan->n_dnat_addrs; i++) {
		const struct compiled_ident *found =
			bsearch(&c->plan->dnat_addrs[i], c->out->idents, c->out->n_idents,
				sizeof(*found), by_addr);

		if (found)
			c->groups[found->ident.group_id].dnat = true;
	}
}

/* Relies on entries[] being sorted. */
static void find_anycast(struct compiler *c)
{
	c->has_anycast = xcalloc(c->in->n_netns + 1, sizeof(*c->has_anycast));
	for (size_t i = 1; i < c->n_entries; i++) {
		const struct addr_entry *a = &c->entries[i - 1], *b = &c->entries[i];

		if (a->may_float && b->may_float && a->netns != b->netns &&
		    !memcmp(&a->addr, &b->addr, sizeof(a->addr)))
			c->has_anycast[a->netns] = c->has_anycast[b->netns] = true;
	}
}

static int compiler__idents(struct compiler *c)
{
	_cleanup_free_ struct prefix_stack *w = xcalloc(1, sizeof(*w));
	int r;

	/* Group 0 contains the addresses that are on no side and have no hook. */
	compiler__group(c, 0, LOCATION_NONE, CHAOS_ENDPOINT_OTHER);
	r = static_entries(c);
	if (r)
		return r;
	for (size_t i = 0; i < c->in->n_netns; i++)
		discovered_entries(c, i);
	for (size_t i = 0; i < c->in->n_instances; i++)
		if (c->plan->members[c->in->instances[i].member].whole_machine)
			container_entries(c, i);
	for (size_t i = 0; i < c->plan->n_members; i++)
		reported_container_entries(c, i);
	if (c->n_entries)
		qsort(c->entries, c->n_entries, sizeof(*c->entries), by_entry);
	find_anycast(c);
	c->out->idents = xcalloc(c->n_entries, sizeof(*c->out->idents));
	c->out->prefixes = xcalloc(c->n_entries, sizeof(*c->out->prefixes));
	for (size_t i = 0, j; i < c->n_entries; i = j) {
		j = same_prefix_end(c, i);
		push(c, w, i, j);
		if (c->entries[i].len == 128)
			add_address(c, &w->stack[w->depth - 1], i, j);
		else
			add_prefix(c, &w->stack[w->depth - 1], i);
		/* A container that is a member itself does not inherit the sides of its machine. */
		if (c->entries[i].containers)
			pop(c, w);
	}
	while (w->depth)
		pop(c, w);
	mark_dnat(c);
	qsort(c->out->prefixes, c->out->n_prefixes, sizeof(*c->out->prefixes), by_prefix_bytes);
	return 0;
}

/* Records the member in @k if it is on exactly one side of the edge. */
static void record_side(const struct compiler *c, uint32_t from, uint32_t to, uint32_t member,
			struct side_conflict *k, bool *has_from, bool *has_to)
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

static bool compiler__conflict(const struct compiler *c, uint32_t from, uint32_t to,
			       struct side_conflict *ret)
{
	const struct addr_entry *e = c->entries;

	for (size_t i = 0, j; i < c->n_entries; i = j) {
		struct side_conflict k = {.addr = e[i].addr, .len = e[i].len};
		bool has_from = false, has_to = false;
		size_t best;

		j = same_prefix_end(c, i);
		best = current_holder(c, i, j);
		for (size_t n = i; n < j; n++)
			if (!e[n].discovered || (best < j && e[n].netns == e[best].netns))
				record_side(c, from, to, e[n].member, &k, &has_from, &has_to);
		if (has_from && has_to &&
		    c->member_endpoint[k.from_member] != c->member_endpoint[k.to_member]) {
			*ret = k;
			return true;
		}
	}
	return false;
}

/* --- owners ----------------------------------------------------------------------------------- */

/* Assigns owners to processes and cgroups, and an identity to their sockets at each address. */

/* Records that a process or cgroup belongs to a member. */
struct membership {
	uint64_t id; /* pid, or id of the cgroup */
	uint32_t member;
	bool inherit;
};

struct memberships {
	struct membership *v;
	size_t n;
};

/* Maximum owner_idents per plan. Each takes about 100 bytes of kernel memory. */
#define OWNER_IDENTS_MAX (1 << 20)

ORDER_BY(by_id, struct membership, id, member);

/*
 * Returns the owner for the memberships [v, v + n), or with @inherit, for those that children
 * inherit.
 */
static int owner_of(struct compiler *c, const struct membership *v, size_t n, bool inherit,
		    uint32_t *ret)
{
	uint32_t sig = 0, endpoint = CHAOS_ENDPOINT_OTHER;

	*ret = CHAOS_OWNER_NONE;
	for (size_t i = 0; i < n; i++) {
		if (inherit && !v[i].inherit)
			continue;
		sig = compiler__sig_union(c, sig, c->member_sig[v[i].member]);
		if (endpoint == CHAOS_ENDPOINT_OTHER)
			endpoint = c->member_endpoint[v[i].member];
	}
	/* It is on no side of any edge, so only the record needs to know it. */
	if (!sig) {
		if (c->plan->traffic_bin_ns && endpoint && endpoint < CHAOS_OWNER_PASSIVE)
			*ret = CHAOS_OWNER_PASSIVE | endpoint;
		return 0;
	}
	/* An owner is identified by its name in reports and its sets. */
	*ret = compiler__put_key(c, &c->num->owners, endpoint, sig) + 1;
	if (*ret >= CHAOS_OWNER_PASSIVE)
		return err__set(
			c->err, -EINVAL,
			"the faults distinguish more than %d groups of processes; use larger groups",
			CHAOS_OWNER_PASSIVE - 1);
	return 0;
}

/* Exempt processes have a dedicated owner, whose sockets no fault affects. */
static int build_exempt(struct compiler *c)
{
	static const uint32_t key[] = {UINT32_MAX, UINT32_MAX};

	if (!c->plan->n_exempt_pids)
		return 0;
	c->exempt_owner = numbers__put(&c->num->owners, key, ARRAY_SIZE(key)) + 1;
	if (c->exempt_owner >= CHAOS_OWNER_PASSIVE)
		return err__set(c->err, -EINVAL, "too many groups of processes");
	for (size_t i = 0; i < c->plan->n_exempt_pids; i++)
		*ARRAY_ADD(c->out->processes, c->out->n_processes) = (struct owner_process){
			.pid = c->plan->exempt_pids[i],
			.owner = c->exempt_owner,
			.inherited_owner = i ? c->exempt_owner : CHAOS_OWNER_NONE,
		};
	return 0;
}

static int add_process(struct compiler *c, const struct membership *v, size_t n)
{
	struct owner_process p = {.pid = (pid_t)v->id};
	int r;

	r = owner_of(c, v, n, false, &p.owner);
	if (r)
		return r;
	r = owner_of(c, v, n, true, &p.inherited_owner);
	if (r)
		return r;

	if (p.owner != CHAOS_OWNER_NONE)
		*ARRAY_ADD(c->out->processes, c->out->n_processes) = p;
	return 0;
}

static int add_cgroup(struct compiler *c, const struct membership *v, size_t n)
{
	struct owner_cgroup g = {.id = v->id};
	int r = owner_of(c, v, n, false, &g.owner);

	if (r)
		return r;
	if (g.owner != CHAOS_OWNER_NONE)
		*ARRAY_ADD(c->out->cgroups, c->out->n_cgroups) = g;
	return 0;
}

/* Calls @add with all memberships of each process or cgroup. */
static int for_each_id(struct compiler *c, const struct memberships *l,
		       int (*add)(struct compiler *c, const struct membership *v, size_t n))
{
	struct membership *v = l->v;
	int r;

	if (v)
		qsort(v, l->n, sizeof(*v), by_id);
	for (size_t i = 0, j; i < l->n; i = j) {
		for (j = i + 1; j < l->n && v[j].id == v[i].id;)
			j++;
		r = add(c, v + i, j - i);
		if (r)
			return r;
	}
	return 0;
}

static void memberships__reset(struct memberships *l)
{
	free(l->v);
}

static int build_owners(struct compiler *c)
{
	_cleanup_(memberships__reset) struct memberships processes = {0}, cgroups = {0};
	int r;

	for (uint32_t i = 0; i < c->plan->n_members; i++) {
		const struct dp_member *m = &c->plan->members[i];

		for (size_t k = 0; k < m->n_processes; k++)
			*ARRAY_ADD(processes.v, processes.n) = (struct membership){
				(uint64_t)m->processes[k].pid, i, m->processes[k].inherit};
		for (size_t k = 0; k < m->n_cgroups; k++)
			*ARRAY_ADD(cgroups.v, cgroups.n) =
				(struct membership){m->cgroups[k], i, true};
	}
	r = for_each_id(c, &processes, add_process);
	if (r)
		return r;
	r = build_exempt(c);
	if (r)
		return r;
	return for_each_id(c, &cgroups, add_cgroup);
}

/*
 * Returns the identity of @owner's sockets at addresses of @group_id. It is on the sides of both.
 */
static struct chaos_ident owner_ident(struct compiler *c, uint32_t owner, uint32_t group_id)
{
	uint32_t sig, endpoint;

	if (owner == c->exempt_owner)
		return (struct chaos_ident){.endpoint = CHAOS_ENDPOINT_OTHER,
					    .group_id = CHAOS_GROUP_EXEMPT};
	/* Sets have the same numbers in every compilation. */
	sig = compiler__sig_union(c, compiler__key_sig(c, &c->num->groups, group_id),
				  compiler__key_sig(c, &c->num->owners, owner - 1));
	endpoint = *(const uint32_t *)intern__get(&c->num->owners, owner - 1, NULL);
	return (struct chaos_ident){
		.endpoint = endpoint,
		.group_id =
			compiler__group(c, sig, compiler__group_location(c, group_id), endpoint),
	};
}

static int by_owner_key(const void *a, const void *b)
{
	const struct compiled_owner_ident *x = a, *y = b;

	return memcmp(&x->key, &y->key, sizeof(x->key));
}

static int build_owner_idents(struct compiler *c)
{
	_cleanup_free_ uint32_t *groups = xcalloc(c->num->groups.n, sizeof(*groups));
	size_t n_owners = c->num->owners.n, n = 0;

	for (uint32_t i = 0; i < c->num->groups.n && i < c->n_groups; i++)
		if (c->groups[i].of_address || i == CHAOS_GROUP_OTHER)
			groups[n++] = i;
	if (n * n_owners > OWNER_IDENTS_MAX)
		return err__set(
			c->err, -EINVAL,
			"the faults treat %zu groups of processes and %zu groups of addresses differently, which is too many: select larger groups",
			n_owners, n);
	c->adding_owner_groups = true;
	c->out->owner_idents = xcalloc(n * n_owners, sizeof(*c->out->owner_idents));
	for (uint32_t o = 1; o <= n_owners; o++)
		for (size_t i = 0; i < n; i++)
			c->out->owner_idents[c->out->n_owner_idents++] =
				(struct compiled_owner_ident){
					.key = {.owner = o, .group_id = groups[i]},
					.ident = owner_ident(c, o, groups[i]),
				};
	qsort(c->out->owner_idents, c->out->n_owner_idents, sizeof(*c->out->owner_idents),
	      by_owner_key);
	return 0;
}

static int compiler__owners(struct compiler *c)
{
	int r;

	if (!c->plan->by_socket)
		return 0;
	r = build_owners(c);
	if (r)
		return r;
	return build_owner_idents(c);
}

/* --- rule slots ------------------------------------------------------------------------------- */

/*
 * The kernel supports CHAOS_RULES_PER_PAIR rules per pair of groups. If there are more, the rules
 * whose faults start first get the slots. When a fault ends, the plan is recompiled and a deferred
 * rule takes its slot. All faults that are active at the same time must fit.
 */

static const struct window always = {0, INT64_MAX};
/* It is empty, so it overlaps nothing, and gets only a slot that no other needs. */
static const struct window unscheduled = {INT64_MAX, INT64_MAX};

/* Returns the windows of rule @r that have not ended, which may be none. */
static const struct window *windows_of(const struct compiler *c, const struct rule_ref *r,
				       size_t *ret_n)
{
	const struct dp_fault *f = &c->plan->faults[r->fault];

	if (f->unscheduled) {
		*ret_n = 1;
		return &unscheduled;
	}
	*ret_n = !f->windows ? 1 : f->windows->n - f->next_window;
	return f->windows ? f->windows->v + f->next_window : &always;
}

/* A rule becomes active (by = 1) or inactive (by = -1). */
struct rule_transition {
	int64_t t_ns;
	int by;
};

ORDER_BY(by_time, struct rule_transition, t_ns, by);

/* Returns the maximum number of rules that are active at the same time. */
static int max_concurrent(const struct compiler *c, const struct rule_ref *v, size_t n)
{
	_cleanup_free_ struct rule_transition *changes = NULL;
	size_t n_changes = 0, n_windows;
	int active = 0, most = 0;

	for (size_t i = 0; i < n; i++) {
		const struct window *w = windows_of(c, &v[i], &n_windows);

		for (size_t j = 0; j < n_windows; j++) {
			*ARRAY_ADD(changes, n_changes) = (struct rule_transition){w[j].start_ns, 1};
			*ARRAY_ADD(changes, n_changes) = (struct rule_transition){w[j].end_ns, -1};
		}
	}
	if (n_changes)
		qsort(changes, n_changes, sizeof(*changes), by_time);
	for (size_t i = 0; i < n_changes; i++) {
		active += changes[i].by;
		most = active > most ? active : most;
	}
	return most;
}

struct rule_candidate {
	int64_t start_ns;
	uint32_t index;
};

ORDER_BY(by_start, struct rule_candidate, start_ns, index);

ORDER_BY(by_index, struct rule_candidate, index);

static int select_earliest(const struct compiler *c, const struct rule_ref *v, size_t n,
			   struct chaos_pair *ret)
{
	_cleanup_free_ struct rule_candidate *next = xcalloc(n, sizeof(*next));
	size_t k = 0, n_windows;

	if (max_concurrent(c, v, n) > CHAOS_RULES_PER_PAIR)
		return -E2BIG;
	for (uint32_t i = 0; i < n; i++) {
		const struct window *w = windows_of(c, &v[i], &n_windows);

		if (n_windows)
			next[k++] = (struct rule_candidate){w->start_ns, i};
	}
	qsort(next, k, sizeof(*next), by_start);
	k = k < CHAOS_RULES_PER_PAIR ? k : CHAOS_RULES_PER_PAIR;
	/* Rules are applied in the order of the experiment. */
	qsort(next, k, sizeof(*next), by_index);
	for (size_t i = 0; i < k; i++)
		ret->rule[ret->n_rules++] = v[next[i].index].rule;
	return 0;
}

/*
 * Selects which of a pair's rules @v to install now. -E2BIG: too many are active at the same time.
 */
static int compiler__allocate_slots(struct compiler *c, const struct rule_ref *v, size_t n,
				    struct chaos_pair *ret)
{
	size_t n_before = c->rule_lists.n;
	uint32_t id;
	int r;

	*ret = (struct chaos_pair){0};
	if (n <= CHAOS_RULES_PER_PAIR) {
		for (size_t i = 0; i < n; i++)
			ret->rule[ret->n_rules++] = v[i].rule;
		return 0;
	}
	c->out->has_deferred_rules = true;
	/* Many pairs have the same rules. */
	id = intern__put(&c->rule_lists, v, n * sizeof(*v));
	if (id == n_before) {
		ARRAY_ADD(c->slot_cache, n_before);
		r = select_earliest(c, v, n, &c->slot_cache[id]);
		if (r)
			return r;
	}
	*ret = c->slot_cache[id];
	return 0;
}

/* --- loopback devices ------------------------------------------------------------------------- */

/* A loopback device needs hooks if an edge has both ends in its namespace. */

/*
 * Visits each namespace that a member of @set covers as a whole. @seen is a visited set, in which
 * @stamp marks the namespaces of the current edge. Returns the number of unvisited ones, and marks
 * them unless @read_only is set. Already visited ones are flagged in @lo, which may be NULL.
 */
static size_t stamp_whole_netns(const struct compiler *c, const struct csr *member_netns,
				uint32_t set, uint32_t *seen, uint32_t stamp, bool read_only,
				bool *lo)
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
			if (!read_only)
				seen[netns] = stamp;
		}
	return n;
}

/*
 * The loopback device carries what a namespace sends to itself. An edge applies to that traffic if
 * the namespace is on both sides: as one member or as two, or with different addresses.
 *
 * An edge between an endpoint and others does not apply to the endpoint's packets to itself, even
 * if the others are a prefix that contains its address. If the sides have several namespaces and
 * some are on both, the edge applies only between different namespaces. For DNS it also applies
 * within each, because a namespace may have its own resolver.
 */
static void mark_loopback(struct compiler *c, const struct csr *set_groups,
			  const struct csr *group_netns, const struct csr *member_netns,
			  const struct set_edge *e, uint32_t stamp, uint32_t *stamps,
			  uint32_t *whole)
{
	size_t n;

	if (e->from == SET_ANY || e->to == SET_ANY)
		return;
	n = stamp_whole_netns(c, member_netns, e->from, whole, stamp, false, NULL);
	n += stamp_whole_netns(c, member_netns, e->to, whole, stamp, true, NULL);
	if (n == 1 || c->plan->faults[e->fault].rule.match.flags & CHAOS_MATCH_DNS)
		stamp_whole_netns(c, member_netns, e->to, whole, stamp, true, c->lo_needed);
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

/* Maps members to namespaces, for members that are a whole namespace or a device of one. */
static struct csr build_member_netns(const struct compiler *c)
{
	struct csr_pairs pairs = {0};

	for (size_t i = 0; i < c->in->n_instances; i++)
		if (!c->in->instances[i].by_socket)
			csr_pairs__add(&pairs, c->in->instances[i].member,
				       c->in->instances[i].netns);
	return csr__build(c->plan->n_members, &pairs);
}

static struct csr build_group_netns(const struct compiler *c)
{
	struct csr_pairs pairs = {0};

	/* Consecutive entries of local_addrs[] often have the same group and namespace. */
	for (size_t i = 0; i < c->n_local_addrs; i++)
		if (!i || c->local_addrs[i].group_id != c->local_addrs[i - 1].group_id ||
		    c->local_addrs[i].netns != c->local_addrs[i - 1].netns)
			csr_pairs__add(&pairs, c->local_addrs[i].group_id, c->local_addrs[i].netns);
	return csr__build(c->num->groups.n, &pairs);
}

/* Fills lo_needed. @set_groups maps sets to groups. */
static void compiler__loopback(struct compiler *c, const struct csr *set_groups)
{
	_cleanup_free_ uint32_t *stamps = xcalloc(c->in->n_netns, sizeof(*stamps));
	_cleanup_free_ uint32_t *whole = xcalloc(c->in->n_netns, sizeof(*whole));
	struct csr group_netns = build_group_netns(c), member_netns = build_member_netns(c);

	c->lo_needed = xcalloc(c->in->n_netns, sizeof(*c->lo_needed));
	for (size_t i = 0; i < c->n_edges; i++)
		mark_loopback(c, set_groups, &group_netns, &member_netns, &c->edges[i],
			      (uint32_t)i + 1, stamps, whole);
	/* Processes in one namespace reach each other only through its loopback device. */
	for (size_t i = 0; i < c->in->n_netns; i++)
		c->lo_needed[i] |= c->by_socket[i];
	csr__reset(&group_netns);
	csr__reset(&member_netns);
}

/* --- rules for pairs of groups ---------------------------------------------------------------- */

/* Expands the edges between sets into rules for pairs of groups, each at one hook. */

/* The use of an edge for one pair of groups. */
struct edge_use {
	struct chaos_pair_key key;
	uint32_t fault;
	/* 1: the edge is for the other direction (chaos_match.observe_only) */
	uint32_t observe_only;
	uint32_t part; /* the same for all uses of a fault with one key */
	uint32_t box;
};

/* struct edge_use and struct compiled_pair both start with the key. */
#define PAIR_KEY_SIZE offsetof(struct edge_use, fault)
static_assert(offsetof(struct compiled_pair, pair) == PAIR_KEY_SIZE &&
		      offsetof(struct compiled_pair, key) == offsetof(struct edge_use, key),
	      "both start with the key");

struct edge_uses {
	struct edge_use *v;
	size_t n;
};

/* The rules of a fault for a list of boxes. They are cached because many pairs share a list. */
struct rule_list {
	uint32_t n;
	uint32_t rule[BOXES_MAX];
};

struct rule_lists {
	struct intern keys; /* fault, observe_only, part, boxes... */
	struct rule_list *v;
	struct rule_ref *pair; /* of the pair under construction */
	size_t n_pair;
};

/* Maps sets to groups. */
static struct csr build_set_groups(const struct compiler *c)
{
	struct csr_pairs pairs = {0};
	size_t n;

	for (uint32_t i = 0; i < c->num->groups.n; i++) {
		const uint32_t *v = compiler__group_sets(c, i, &n);

		for (size_t j = 0; j < n; j++)
			csr_pairs__add(&pairs, v[j], i);
	}
	return csr__build(c->sets.n, &pairs);
}

/*
 * Returns whether @src is behind DNAT, so that the device of @dst sees a different address for it.
 * If @dst is behind DNAT too, neither device sees both real addresses, and the rule stays at the
 * receiver. It also stays there if @dst consists only of sockets, which only their own device can
 * identify, or if it is on another host, which knows nothing of our translations.
 */
static bool is_behind_dnat(const struct compiler *c, uint32_t src, uint32_t dst)
{
	return src < c->n_groups && c->groups[src].dnat && dst < c->n_groups &&
	       !c->groups[dst].dnat && c->groups[dst].of_address &&
	       compiler__group_location(c, dst) != LOCATION_REMOTE &&
	       location__is_local(compiler__group_location(c, src));
}

/* The receiver of a packet from an anycast address cannot tell which namespace has sent it. */
static bool is_anycast_sender(const struct compiler *c, uint32_t src, uint32_t dst)
{
	return compiler__is_anycast(c, src) && dst < c->n_groups && c->groups[dst].of_address &&
	       location__is_local(compiler__group_location(c, dst));
}

/*
 * Returns whether the sockets @dst may reach @src through DNAT. Then the rule is at both ends: the
 * sender's hook identifies only the translated connections, and the receiver's only the others.
 */
static bool replies_to_sockets(const struct compiler *c, uint32_t src, uint32_t dst)
{
	return src < c->n_groups && c->groups[src].dnat && dst < c->n_groups &&
	       !c->groups[dst].of_address && location__is_local(compiler__group_location(c, src));
}

/*
 * Only in a cluster do other hosts compile the same edges, and only whole pods look alike to all.
 */
static bool has_only_whole_pods(const struct compiler *c)
{
	return c->plan->dynamic && !c->plan->by_socket;
}

/*
 * Returns whether @e matches all egress traffic of its senders. Such an edge acts only at the
 * sender. A packet to the address of a Service would otherwise be hit twice: there as one to any
 * address, and after DNAT at a receiver that is a member too.
 */
static bool has_all_egress(const struct compiler *c, const struct set_edge *e)
{
	const struct dp_fault *f = &c->plan->faults[e->fault];

	if (e->to != SET_ANY)
		return false;
	/* With both directions, the two edges must share their hook for the same reason. */
	if (f->internal) {
		for (size_t i = 1; i < f->n_edges; i++)
			if (f->edges[i].to.any != f->edges[0].to.any)
				return false;
		return true;
	}
	for (const struct set_edge *o = c->edges; o < c->edges + c->n_edges; o++)
		if (o->fault == e->fault && o->to != SET_ANY &&
		    (o->from != SET_ANY || o->to != e->from))
			return false;
	/* The sender cannot tell whether a Service leads to an excluded pod. */
	return has_only_whole_pods(c) && !f->n_excluded;
}

/* Returns whether @r treats a packet the same, whichever others its hook has seen. */
static bool is_stateless(const struct chaos_rule *r)
{
	return !(r->types & CHAOS_BIT_RATE) && !r->match.nth && !r->match.first &&
	       !(r->match.flags & (CHAOS_MATCH_ESTABLISHED | CHAOS_MATCH_REQUEST)) &&
	       !r->loss.every && !r->loss.first && !r->trigger.packets;
}

/*
 * Returns whether @fault acts on responses at the sender, and on other packets at the receiver. A
 * client's device sees the address of the Service in both directions, so only that of the server
 * sees both pods. A fault on packets from any address has no such need.
 */
static bool splits_by_port(const struct compiler *c, uint32_t fault)
{
	if (!has_only_whole_pods(c) || !is_stateless(&c->plan->faults[fault].rule))
		return false;
	for (const struct set_edge *e = c->edges; e < c->edges + c->n_edges; e++)
		if (e->fault == fault && e->from == SET_ANY)
			return false;
	return true;
}

/* Where an edge acts, and on which packets. */
struct placement {
	const struct set_edge *edge;
	bool observe_only;
	/*
	 * Most faults act at the receiver, whose ingress sees addresses after NAT and can drop
	 * without notifying the sender. If the preferred side has no hooks, the other side's hooks
	 * act. If it has hooks on another host, that host acts and there is no rule here.
	 */
	bool at_sender;
	enum chaos_match_part part;
	bool sender_has_multicast; /* see sender_has_multicast() */
};

static int add_use(struct compiler *c, struct placement p, uint32_t src, uint32_t dst,
		   struct edge_uses *u)
{
	const struct set_edge *e = p.edge;
	const bool at_sender = p.at_sender;
	uint32_t preferred = compiler__group_location(c, at_sender ? src : dst);
	uint32_t location =
		preferred ? preferred : compiler__group_location(c, at_sender ? dst : src);
	bool at_receiver = preferred ? !at_sender : at_sender;

	if (!location__is_local(location))
		return 0;
	if (u->n + 1 >= COMPILE_PAIRS_MAX)
		return err__set(
			c->err, -EINVAL,
			"the faults need rules for more than %d pairs of endpoints: select larger groups",
			COMPILE_PAIRS_MAX);
	*ARRAY_ADD(u->v, u->n) = (struct edge_use){
		.key = {.src_group = src,
			.dst_group = dst,
			.direction = at_receiver ? CHAOS_INGRESS : CHAOS_EGRESS,
			.scope = (__u16)location__scope(location)},
		.fault = e->fault,
		.observe_only = p.observe_only,
		.part = p.part,
		.box = e->box,
	};
	if (at_receiver && replies_to_sockets(c, src, dst)) {
		struct edge_use at_egress = u->v[u->n - 1];

		at_egress.key.direction = CHAOS_EGRESS;
		at_egress.key.scope = (__u16)location__scope(compiler__group_location(c, src));
		*ARRAY_ADD(u->v, u->n) = at_egress;
	}
	return 0;
}

static bool is_partition(const struct compiler *c, const struct set_edge *e)
{
	return c->plan->faults[e->fault].rule.types == CHAOS_BIT_PARTITION;
}

/* Returns whether the rule of @e for packets from @src to @dst must move to their sender. */
static bool needs_sender(const struct compiler *c, const struct set_edge *e, uint32_t src,
			 uint32_t dst)
{
	/* To a rule for any sender, the address before DNAT is as good. It must not hit twice. */
	return is_anycast_sender(c, src, dst) ||
	       (is_behind_dnat(c, src, dst) &&
		(e->from != SET_ANY || is_partition(c, e) || c->plan->dynamic));
}

static int add_unsplit_uses(struct compiler *c, struct placement p, uint32_t src, uint32_t dst,
			    struct edge_uses *u)
{
	const uint32_t to = compiler__group_location(c, dst);
	struct placement multicast = p;

	p.at_sender |= p.edge->at_sender && to == LOCATION_REMOTE;
	if (p.at_sender)
		return add_use(c, p, src, dst, u);
	if (!needs_sender(c, p.edge, src, dst)) {
		if (p.sender_has_multicast && to != LOCATION_NONE)
			p.part = CHAOS_PART_UNICAST;
		return add_use(c, p, src, dst, u);
	}
	p.at_sender = true;
	if (p.sender_has_multicast || !location__is_local(to))
		return add_use(c, p, src, dst, u);
	/* The sender cannot tell who receives a multicast packet, such as those of VRRP. */
	multicast.part = CHAOS_PART_MULTICAST;
	return add_use(c, p, src, dst, u) ?: add_use(c, multicast, src, dst, u);
}

static int add_uses(struct compiler *c, struct placement p, bool splits, uint32_t src, uint32_t dst,
		    struct edge_uses *u)
{
	const uint32_t from = compiler__group_location(c, src),
		       to = compiler__group_location(c, dst);
	struct placement responses = p;

	if (p.at_sender || !splits || from == LOCATION_NONE || to == LOCATION_NONE)
		return add_unsplit_uses(c, p, src, dst, u);
	responses.at_sender = true;
	/* A partition cannot hit a packet twice, so it takes all that either hook identifies. */
	if (!is_partition(c, p.edge)) {
		responses.part = CHAOS_PART_RESPONSES;
		p.part = CHAOS_PART_OTHERS;
	}
	return add_use(c, responses, src, dst, u) ?: add_use(c, p, src, dst, u);
}

struct group_list {
	const uint32_t *v; /* NULL: all groups that are in neither set */
	size_t n;
	uint32_t except, spared;
};

static struct group_list side_groups(const struct compiler *c, const struct csr *set_groups,
				     uint32_t set, uint32_t other, uint32_t spared)
{
	if (set == SET_ANY)
		return (struct group_list){
			.n = c->num->groups.n, .except = other, .spared = spared};
	return (struct group_list){
		.v = set_groups->v + set_groups->off[set],
		.n = set_groups->off[set + 1] - set_groups->off[set],
	};
}

/* Gets group @i of the list. Returns false if it is not on this side. */
static bool list_at(const struct compiler *c, const struct group_list *l, size_t i, uint32_t *ret)
{
	*ret = l->v ? l->v[i] : (uint32_t)i;
	if (!l->v && l->spared != SET_ANY && compiler__group_has(c, *ret, l->spared))
		return false;
	return l->v || l->except == SET_ANY || !compiler__group_has(c, *ret, l->except);
}

/* Returns the set that is left out of the side SET_ANY of @e, whose other side is @other. */
static uint32_t not_in_any(const struct compiler *c, const struct set_edge *e, uint32_t other)
{
	if (c->plan->faults[e->fault].internal)
		return SET_ANY;
	return c->isolated[e->fault] != SET_ANY ? c->isolated[e->fault] : other;
}

/*
 * A pod that a fault matches only by an address, or as any peer, may have hooks for the sake of another
 * fault. This one must not use them, or what it does to the traffic of a Service would depend on the other.
 * Returns, by group, whether the fault of @e selects it as a receiver (@to) or as a sender, or NULL if
 * that is so for all on this side of @e. The caller frees it.
 */
static bool *selected_groups(const struct compiler *c, const struct csr *set_groups,
			     const struct set_edge *e, bool to)
{
	bool *v;

	if (!has_only_whole_pods(c) || (to ? e->to_pods : e->from_pods))
		return NULL;
	v = xcalloc(c->num->groups.n + 1, sizeof(*v));
	for (const struct set_edge *o = c->edges; o < c->edges + c->n_edges; o++) {
		const uint32_t set = to ? o->to : o->from;

		if (o->fault == e->fault && (to ? o->to_pods : o->from_pods))
			for (size_t i = set_groups->off[set]; i < set_groups->off[set + 1]; i++)
				v[set_groups->v[i]] = true;
	}
	return v;
}

/*
 * To its sender, a multicast packet goes to an unknown address, so an edge to everyone else hits it
 * there. Returns whether the fault of @e does so at @src, and must not hit it again at the receivers.
 */
static bool sender_has_multicast(const struct compiler *c, const struct set_edge *e, uint32_t src)
{
	bool found = false;

	if (is_partition(c, e) || c->plan->dynamic || src >= c->n_groups ||
	    !c->groups[src].of_address || compiler__group_location(c, src) == LOCATION_NONE)
		return false;
	for (const struct set_edge *o = c->edges; o < c->edges + c->n_edges; o++) {
		if (o->fault != e->fault)
			continue;
		/* The uses of a fault for one pair share their part, whatever their ports are. */
		if (o->box != e->box)
			return false;
		found |= o->to == SET_ANY &&
			 (o->from == SET_ANY || compiler__group_has(c, src, o->from));
	}
	return found;
}

static int edge_uses(struct compiler *c, const struct csr *set_groups, const struct set_edge *e,
		     bool observe_only, struct edge_uses *u)
{
	struct group_list from =
		side_groups(c, set_groups, e->from, not_in_any(c, e, e->to), e->spared);
	struct group_list to =
		side_groups(c, set_groups, e->to, not_in_any(c, e, e->from), e->spared);
	/* An edge that only observes is reversed: its senders are the receivers of the fault. */
	_cleanup_free_ bool *senders = selected_groups(c, set_groups, e, observe_only);
	_cleanup_free_ bool *receivers = selected_groups(c, set_groups, e, !observe_only);
	const bool at_sender =
		c->plan->faults[e->fault].side == CHAOS_AT_SENDER || has_all_egress(c, e);
	struct placement p = {.edge = e, .observe_only = observe_only};
	const bool splits = splits_by_port(c, e->fault);
	uint32_t s, d, excluded = c->excluded[e->fault];
	int r;

	for (size_t i = 0; i < from.n; i++) {
		if (!list_at(c, &from, i, &s) || compiler__group_has(c, s, excluded))
			continue;
		p.sender_has_multicast = !observe_only && sender_has_multicast(c, e, s);
		for (size_t j = 0; j < to.n; j++) {
			if (!list_at(c, &to, j, &d) || compiler__group_has(c, d, excluded))
				continue;
			p.at_sender = at_sender || (receivers && !receivers[d]);
			/* The receiver hits the responses of a Service as those of any address. */
			if (senders && (!senders[s] || e->from == SET_ANY))
				r = add_use(c, p, s, d, u);
			else
				r = add_uses(c, p, splits, s, d, u);
			if (r)
				return r;
		}
	}
	return 0;
}

static bool set_is_local(const struct compiler *c, uint32_t set)
{
	const uint32_t *v;
	size_t n;

	if (set == SET_ANY)
		return c->in->n_netns > 0;
	v = numbers__get(&c->sets, set, &n);
	for (size_t i = 0; i < n; i++)
		if (c->member_local[v[i]])
			return true;
	return false;
}

static bool is_remote_address(const struct compiler *c, uint32_t member)
{
	return !c->member_local[member] && c->plan->members[member].n_prefixes;
}

/* The other pairs of the edge would be hit, and the fault would seem to work. */
static int check_address_pairs(struct compiler *c, const struct set_edge *e)
{
	size_t n_from, n_to;
	const uint32_t *from = numbers__get(&c->sets, e->from, &n_from);
	const uint32_t *to = numbers__get(&c->sets, e->to, &n_to);
	size_t tried = 0;

	/* Of two senders, at least one differs from any receiver. */
	for (size_t i = 0; i < n_from && tried < 2; i++) {
		if (!is_remote_address(c, from[i]))
			continue;
		tried++;
		for (size_t k = 0; k < n_to; k++)
			if (to[k] != from[i] && is_remote_address(c, to[k]))
				return err__set(
					c->err, -EINVAL,
					"fault `%s`: `%s` and `%s` both have addresses outside the selected namespaces, between which it cannot act; select one of them by its namespace; this machine is `netns:/proc/self/ns/net`, with `allowHost: true` or --allow-host",
					c->plan->faults[e->fault].name,
					c->plan->members[from[i]].name,
					c->plan->members[to[k]].name);
	}
	return 0;
}

static const char *side_name(const struct compiler *c, uint32_t set, char *buf, size_t size)
{
	const uint32_t *v;
	size_t n;

	if (set == SET_ANY)
		return "any address";
	v = numbers__get(&c->sets, set, &n);
	if (n == 1)
		snprintf(buf, size, "`%s`", c->plan->members[v[0]].name);
	else
		snprintf(buf, size, "`%s` and %zu more", c->plan->members[v[0]].name, n - 1);
	return buf;
}

/*
 * Returns whether the edge spans several namespaces. If so, a namespace that is on both sides is
 * partitioned from the others.
 */
static bool spans_several_netns(const struct compiler *c, const struct set_edge *e)
{
	ssize_t netns = -1;

	for (size_t i = 0; i < c->n_local_addrs; i++) {
		const struct local_addr *o = &c->local_addrs[i];

		if (netns == (ssize_t)o->netns || (!compiler__group_has(c, o->group_id, e->from) &&
						   !compiler__group_has(c, o->group_id, e->to)))
			continue;
		if (netns >= 0)
			return true;
		netns = (ssize_t)o->netns;
	}
	return false;
}

static int check_edge(struct compiler *c, const struct csr *set_groups, const struct set_edge *e)
{
	const struct dp_fault *f = &c->plan->faults[e->fault];
	const bool none_local = !c->in->recompile && !c->plan->dynamic &&
				!set_is_local(c, e->from) && !set_is_local(c, e->to),
		   any = e->from == SET_ANY || e->to == SET_ANY;
	char from[128], to[128], text[64];
	struct side_conflict k;

	if (none_local && any)
		return err__set(
			c->err, -EINVAL,
			"fault `%s`: %s is not on this host, or only known by its addresses: select the other side too, as faults act in its network namespace; this machine is `netns:/proc/self/ns/net`, with `allowHost: true` or --allow-host",
			f->name,
			side_name(c, e->from == SET_ANY ? e->to : e->from, from, sizeof(from)));
	if (none_local)
		return err__set(
			c->err, -EINVAL,
			"fault `%s`: neither %s nor %s is on this host: faults act in the network namespace of at least one side",
			f->name, side_name(c, e->from, from, sizeof(from)),
			side_name(c, e->to, to, sizeof(to)));
	if (!any && !c->in->recompile && !c->plan->dynamic && check_address_pairs(c, e))
		return -EINVAL;
	if (!(f->rule.types & CHAOS_BIT_PARTITION) || any || e->from == e->to || c->plan->dynamic ||
	    spans_several_netns(c, e))
		return 0;
	/* Only a group on both sides can have such an address. */
	for (size_t i = set_groups->off[e->from]; i < set_groups->off[e->from + 1]; i++) {
		if (!compiler__group_has(c, set_groups->v[i], e->to))
			continue;
		if (!compiler__conflict(c, e->from, e->to, &k))
			return 0;
		return err__set(
			c->err, -EINVAL,
			"fault `%s`: %s is in both `%s` and `%s`, which cannot be partitioned from each other",
			f->name, addr__format_prefix(&k.addr, k.len, text, sizeof(text)),
			c->plan->members[k.from_member].name, c->plan->members[k.to_member].name);
	}
	return 0;
}

/* The fields that distinguish one rule from another. */
struct rule_key {
	uint32_t fault, observe_only, part;
	struct port_box box;
};

static int build_rules(struct compiler *c, const uint32_t *key, size_t n_key, struct rule_list *ret)
{
	const struct dp_fault *f = &c->plan->faults[key[0]];
	_cleanup_free_ struct port_box *boxes = xcalloc(BOXES_MAX, sizeof(*boxes));
	size_t n = n_key - 3;
	int n_boxes;

	for (size_t i = 0; i < n && n <= BOXES_MAX; i++)
		boxes[i] = *(const struct port_box *)intern__get(&c->boxes, key[3 + i], NULL);
	n_boxes = n <= BOXES_MAX ? port_boxes__disjoint(boxes, n) : -E2BIG;
	if (n_boxes < 0)
		return err__set(
			c->err, -EINVAL,
			"fault `%s`: its edges between the same endpoints have too many different ports",
			f->name);
	ret->n = (uint32_t)n_boxes;
	for (uint32_t i = 0; i < ret->n; i++) {
		const struct rule_key rule = {
			.fault = key[0], .observe_only = key[1], .part = key[2], .box = boxes[i]};

		ret->rule[i] = intern__put(&c->num->rules, &rule, sizeof(rule));
	}
	return 0;
}

/* The rules for the uses [0, n) of one fault on one pair. */
static int rules_for(struct compiler *c, struct rule_lists *l, const struct edge_use *u, size_t n,
		     const struct rule_list **ret)
{
	_cleanup_free_ uint32_t *key = xmalloc((n + 3) * sizeof(*key));
	size_t n_key = 3, n_before = l->keys.n;
	uint32_t id;
	int r;

	key[0] = u[0].fault;
	key[1] = u[0].observe_only;
	key[2] = u[0].part;
	for (size_t i = 0; i < n; i++)
		if (n_key == 3 || key[n_key - 1] != u[i].box)
			key[n_key++] = u[i].box;
	id = intern__put(&l->keys, key, n_key * sizeof(*key));
	if (id == n_before) {
		ARRAY_ADD(l->v, n_before);
		r = build_rules(c, key, n_key, &l->v[id]);
		if (r)
			return r;
	}
	*ret = &l->v[id];
	return 0;
}

static int by_key(const void *a, const void *b)
{
	const struct edge_use *x = a, *y = b;

	return memcmp(x, y, PAIR_KEY_SIZE) ?: COMPARE_3(fault, observe_only, box);
}

/* Returns the name of an endpoint in the group. A group of an earlier compilation may be empty. */
static const char *group_name(const struct compiler *c, uint32_t group_id)
{
	return c->num->endpoint_names[group_id < c->n_groups ? c->groups[group_id].endpoint
							     : CHAOS_ENDPOINT_OTHER];
}

/* Builds the pair for the uses from @i that have the same key. @ret is the first use after them. */
static int build_pair(struct compiler *c, struct rule_lists *l, const struct edge_uses *u, size_t i,
		      size_t *ret)
{
	struct compiled_pair *p = &c->out->pairs[c->out->n_pairs++];
	const struct rule_list *rules = NULL;
	size_t j;
	int r;

	memcpy(p, &u->v[i], PAIR_KEY_SIZE);
	l->n_pair = 0;
	for (; i < u->n && !memcmp(&u->v[i], p, PAIR_KEY_SIZE); i = j) {
		for (j = i + 1; j < u->n && u->v[j].fault == u->v[i].fault &&
				u->v[j].observe_only == u->v[i].observe_only &&
				!memcmp(&u->v[j], p, PAIR_KEY_SIZE);)
			j++;
		r = rules_for(c, l, &u->v[i], j - i, &rules);
		if (r)
			return r;
		for (uint32_t k = 0; k < rules->n; k++)
			*ARRAY_ADD(l->pair, l->n_pair) =
				(struct rule_ref){u->v[i].fault, rules->rule[k]};
	}
	*ret = i;
	if (!compiler__allocate_slots(c, l->pair, l->n_pair, &p->pair))
		return 0;
	return err__set(
		c->err, -EINVAL,
		"more than %d rules at the same time for packets from `%s` to `%s`; the limit is %d",
		CHAOS_RULES_PER_PAIR, group_name(c, p->key.src_group),
		group_name(c, p->key.dst_group), CHAOS_RULES_PER_PAIR);
}

static int build_pairs(struct compiler *c, struct edge_uses *u)
{
	struct rule_lists l = {0};
	size_t i = 0;
	int r = 0;

	if (u->n)
		qsort(u->v, u->n, sizeof(*u->v), by_key);
	c->out->pairs = xcalloc(u->n, sizeof(*c->out->pairs));
	while (i < u->n && !r)
		r = build_pair(c, &l, u, i, &i);
	intern__reset(&l.keys);
	free(l.v);
	free(l.pair);
	return r;
}

static void put_ports(const struct port_set *s, struct chaos_port_range *ret, __u8 *ret_n)
{
	memset(ret, 0, CHAOS_PORTS_PER_MATCH * sizeof(*ret));
	memcpy(ret, s->r, s->n * sizeof(*ret));
	*ret_n = (__u8)s->n;
}

/*
 * A fault's rules for different ports must not use the same random numbers. The seed depends only
 * on the ports, so that every run of the plan gets the same numbers.
 */
static uint64_t rule_seed(const struct dp_fault *f, const struct port_box *box)
{
	if (port_box__all(box))
		return f->rule.seed;
	return f->rule.seed ^ (hash__update(0, box, sizeof(*box)) * 0x9e3779b97f4a7c15ULL);
}

static void emit_rules(struct compiler *c)
{
	struct rule_key key;

	c->out->rules = xcalloc(c->num->rules.n, sizeof(*c->out->rules));
	for (uint32_t i = 0; i < c->num->rules.n; i++) {
		struct chaos_rule *rule = &c->out->rules[i];
		const struct dp_fault *f;

		memcpy(&key, intern__get(&c->num->rules, i, NULL), sizeof(key));
		f = &c->plan->faults[key.fault];
		*rule = f->rule;
		rule->fault = key.fault;
		rule->match.observe_only = (__u16)key.observe_only;
		rule->match.part = (__u16)key.part;
		rule->seed = rule_seed(f, &key.box);
		if (f->table)
			rule->delay.table = dp_plan__table_offset(c->plan, key.fault);
		put_ports(&key.box.sport, rule->match.sport, &rule->match.n_sport);
		put_ports(&key.box.dport, rule->match.dport, &rule->match.n_dport);
	}
	c->out->n_rules = c->num->rules.n;
}

static int expand_edge(struct compiler *c, const struct csr *set_groups, const struct set_edge *e,
		       struct edge_uses *u)
{
	struct set_edge back = *e;
	int r;

	r = check_edge(c, set_groups, e);
	if (r)
		return r;
	r = edge_uses(c, set_groups, e, false, u);
	if (r)
		return r;
	if (!(c->plan->faults[e->fault].rule.match.flags & CHAOS_MATCH_REQUEST))
		return 0;
	/* Whether a response matches depends on its request, so parse the reverse direction too. */
	back.from = e->to;
	back.to = e->from;
	/* from_pods and to_pods stay, since requests are parsed on the node that acts on the responses. */
	return edge_uses(c, set_groups, &back, true, u);
}

static void edge_uses__reset(struct edge_uses *u)
{
	free(u->v);
}

static int compiler__pairs(struct compiler *c)
{
	_cleanup_(csr__reset) struct csr set_groups = build_set_groups(c);
	_cleanup_(edge_uses__reset) struct edge_uses u = {0};
	int r;

	for (size_t i = 0; i < c->n_edges; i++) {
		r = expand_edge(c, &set_groups, &c->edges[i], &u);
		if (r)
			return r;
	}
	compiler__loopback(c, &set_groups);
	r = build_pairs(c, &u);
	if (r)
		return r;
	emit_rules(c);
	return 0;
}

/* --- hooks ------------------------------------------------------------------------------------ */

/* Selects the devices that get hooks, and computes the configuration of each hook. */

static bool kind_is(const struct link_info *l, const char *const *kinds, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (!strcmp(l->kind, kinds[i]))
			return true;
	return false;
}

/*
 * Returns whether this device's traffic also passes another device of the namespace that has a
 * hook. That is the case for bridge and bond ports, for macvlan, whose frames pass the lower device
 * unchanged, and for a VRF, which only relabels the packets of its ports.
 */
static bool covered_by_other_hook(const struct netns_scan *s, const struct link_info *l)
{
	static const char *const masters[] = {"bridge", "bond", "team", "openvswitch"};
	static const char *const upper_kinds[] = {"macvlan", "macvtap", "ipvlan", "ipvtap"};
	const struct link_info *master = netns_scan__link(s, l->master);

	if (master && kind_is(master, masters, ARRAY_SIZE(masters)))
		return true;
	if (kind_is(l, upper_kinds, ARRAY_SIZE(upper_kinds)))
		return netns_scan__link(s, l->lower) != NULL;
	return !strcmp(l->kind, "vrf");
}

static bool has_vlans(const struct netns_scan *s, const struct link_info *l)
{
	for (size_t i = 0; i < s->n_links; i++)
		if (s->links[i].lower == l->ifindex && !strcmp(s->links[i].kind, "vlan"))
			return true;
	return false;
}

/* These keep tc_index when they encapsulate a packet. For VPNs, see exempt__vpns(). */
static bool has_tunnels(const struct netns_scan *s)
{
	static const char *const tunnels[] = {"vxlan",	   "geneve", "gretap",
					      "ip6gretap", "erspan", "ip6erspan"};

	for (size_t i = 0; i < s->n_links; i++)
		if (kind_is(&s->links[i], tunnels, ARRAY_SIZE(tunnels)))
			return true;
	return false;
}

/*
 * Gets the default identity of packets on @link, for when their address does not determine one.
 * Returns false if no member uses the device.
 */
static bool compiler__device(struct compiler *c, size_t netns, const struct link_info *link,
			     struct chaos_ident *ret)
{
	const struct dp_member *named = NULL;
	uint32_t sig = 0;

	for (size_t k = c->netns_instances.off[netns]; k < c->netns_instances.off[netns + 1]; k++) {
		uint32_t instance = c->netns_instances.v[k],
			 number = c->in->instances[instance].member;
		const struct dp_member *m = &c->plan->members[number];

		if (m->ifname && strcmp(m->ifname, link->name) != 0)
			continue;
		sig = compiler__sig_union(c, sig, c->member_sig[number]);
		/*
		 * A member that is the whole namespace takes precedence over a device for the name.
		 */
		if (!named || (named->ifname && !m->ifname)) {
			named = m;
			ret->endpoint = c->instance_endpoint[instance];
		}
	}
	if (!named && !c->by_socket[netns])
		return false;
	if (!named)
		ret->endpoint = CHAOS_ENDPOINT_OTHER;
	ret->group_id = compiler__netns_group(c, sig, netns, ret->endpoint);
	return true;
}

static bool has_whole_member(const struct compiler *c, size_t netns)
{
	for (size_t k = c->netns_instances.off[netns]; k < c->netns_instances.off[netns + 1]; k++)
		if (!c->plan->members[c->in->instances[c->netns_instances.v[k]].member].ifname)
			return true;
	return false;
}

struct netns_info {
	size_t netns;
	const struct netns_scan *scan;
	const struct local_addr *local_addrs; /* its addresses */
	size_t n_local_addrs;
	/* All devices get hooks, because a member is the whole namespace or sockets in it. */
	bool whole;
};

/* If all addresses are in this group, the hook does not need to look up local addresses. */
static bool has_single_group(const struct netns_info *p, const struct link_info *l,
			     uint32_t group_id)
{
	for (size_t i = 0; i < p->n_local_addrs; i++)
		if ((p->whole || p->local_addrs[i].ifindex == l->ifindex) &&
		    p->local_addrs[i].group_id != group_id)
			return false;
	return true;
}

/*
 * Unlike a NIC, a veth device does not filter by MAC address. Frames for other addresses are of use
 * only to a device on top of it, or to a VM to whose TAP device they are redirected, as with Kata.
 */
static bool discards_other_frames(const struct netns_scan *s, const struct link_info *l)
{
	if (!l->peer || l->master)
		return false;
	for (const struct link_info *x = s->links; x < s->links + s->n_links; x++)
		if (x->lower == l->ifindex ||
		    (!strcmp(x->kind, "tun") && !x->is_l3 && !delay_line__is_device(x->name)))
			return false;
	return true;
}

static void add_hook(struct compiler *c, const struct netns_info *p, const struct link_info *l)
{
	struct compiled_hook h = {
		.netns = p->netns,
		.ifindex = l->ifindex,
		.loopback = l->loopback,
		.is_l3 = l->is_l3,
		.hook = {.netns = (uint32_t)p->netns, .flags = CHAOS_HOOK_MULTICAST},
	};

	if (delay_line__is_device(l->name) ||
	    (l->loopback && !(p->whole && c->lo_needed[p->netns])) ||
	    (p->whole && covered_by_other_hook(p->scan, l)) ||
	    !compiler__device(c, p->netns, l, &h.hook.ident))
		return;
	if (has_single_group(p, l, h.hook.ident.group_id))
		h.hook.flags = p->whole && p->scan->forwards
				       ? CHAOS_HOOK_MULTICAST | CHAOS_HOOK_SENDER
				       : CHAOS_HOOK_FIXED;
	if (p->whole && has_vlans(p->scan, l))
		h.hook.flags |= CHAOS_HOOK_SKIP_TAGGED;
	if (discards_other_frames(p->scan, l))
		h.hook.flags |= CHAOS_HOOK_SKIP_OTHERHOST;
	if (p->whole && has_tunnels(p->scan))
		h.hook.flags |= CHAOS_HOOK_TUNNELS;
	if (c->plan->count_traffic && !l->loopback && h.hook.ident.endpoint != CHAOS_ENDPOINT_OTHER)
		h.hook.flags |= CHAOS_HOOK_TRAFFIC;
	if (c->by_socket[p->netns])
		h.hook.flags |= CHAOS_HOOK_OWNERS;
	if (location__scope(compiler__location(c, p->netns)))
		h.hook.flags |= CHAOS_HOOK_SCOPE;
	memcpy(h.ifname, l->name, sizeof(h.ifname));
	*ARRAY_ADD(c->out->hooks, c->out->n_hooks) = h;
}

ORDER_BY(by_netns, struct local_addr, netns);

static void compiler__hooks(struct compiler *c)
{
	size_t at = 0;

	if (c->n_local_addrs)
		qsort(c->local_addrs, c->n_local_addrs, sizeof(*c->local_addrs), by_netns);
	for (size_t i = 0; i < c->in->n_netns; i++) {
		struct netns_info p = {
			.netns = i,
			.scan = c->in->netns[i].scan,
			.local_addrs = c->local_addrs + at,
			.whole = has_whole_member(c, i) || c->by_socket[i],
		};

		for (; at < c->n_local_addrs && c->local_addrs[at].netns == i; at++)
			p.n_local_addrs++;
		for (size_t j = 0; j < p.scan->n_links; j++)
			add_hook(c, &p, &p.scan->links[j]);
	}
}

/* --- the whole compilation -------------------------------------------------------------------- */

void compile_numbers__reset(struct compile_numbers *n)
{
	intern__reset(&n->groups);
	intern__reset(&n->rules);
	intern__reset(&n->owners);
	intern__reset(&n->endpoints);
	free(n->endpoint_names);
	*n = (struct compile_numbers){0};
}

void compiled__reset(struct compiled *c)
{
	free(c->idents);
	free(c->prefixes);
	free(c->owner_idents);
	free(c->processes);
	free(c->cgroups);
	free(c->pairs);
	free(c->rules);
	free(c->hooks);
	free(c->endpoints);
	*c = (struct compiled){0};
}

static void compiler__reset(struct compiler *c)
{
	intern__reset(&c->sets);
	intern__reset(&c->boxes);
	intern__reset(&c->sigs);
	csr__reset(&c->netns_instances);
	free(c->member_endpoint);
	free(c->instance_endpoint);
	free(c->member_netns);
	free(c->by_socket);
	free(c->edges);
	free(c->excluded);
	free(c->isolated);
	intern__reset(&c->rule_lists);
	free(c->slot_cache);
	free(c->member_sig);
	free(c->member_local);
	free(c->local_addrs);
	free(c->entries);
	free(c->groups);
	free(c->has_anycast);
	free(c->lo_needed);
}

/*
 * A device has a group even without an address, for packets that are identified only by their hook
 * (multicast, DHCP). The group must exist before rules are generated.
 */
static void device_groups(struct compiler *c)
{
	struct chaos_ident ident;

	for (size_t i = 0; i < c->in->n_netns; i++)
		for (size_t j = 0; j < c->in->netns[i].scan->n_links; j++)
			compiler__device(c, i, &c->in->netns[i].scan->links[j], &ident);
}

static void copy_endpoint_names(struct compiler *c)
{
	const size_t size = c->num->n_endpoint_names * sizeof(*c->out->endpoints);

	c->out->endpoints = xmalloc(size);
	memcpy(c->out->endpoints, c->num->endpoint_names, size);
	c->out->n_endpoints = c->num->n_endpoint_names;
}

static int compile_all(struct compiler *c)
{
	int r;

	if (c->in->n_netns > COMPILE_NETNS_MAX)
		return err__set(c->err, -EINVAL, "more than %d network namespaces",
				COMPILE_NETNS_MAX);
	r = compiler__sides(c);
	if (r)
		return r;
	r = compiler__idents(c);
	if (r)
		return r;
	device_groups(c);
	r = compiler__owners(c);
	if (r)
		return r;
	r = compiler__pairs(c);
	if (r)
		return r;
	compiler__hooks(c);
	copy_endpoint_names(c);
	return 0;
}

int compile__plan(const struct compile_input *in, struct compile_numbers *numbers,
		  struct compiled *ret, struct error *err)
{
	_cleanup_(cleanup_compiled) struct compiled out = {0};
	struct compiler c = {.in = in, .plan = in->plan, .num = numbers, .out = &out, .err = err};
	int r = compile_all(&c);

	compiler__reset(&c);
	if (r)
		return r;
	*ret = out;
	out = (struct compiled){0};
	return 0;
}
