// SPDX-License-Identifier: GPL-2.0-only
/* compile_sides.c: joins edges where possible, and finds the sides that each member is on. */
#include "inject/datapath/compile_internal.h"

#include "lib/algo/binary_search.h"

ORDER_VALUES(by_number, uint32_t);

/* Put @n numbers into @sets as a set: sorted, each once. */
static uint32_t put_set(struct intern *sets, uint32_t *v, size_t n)
{
	size_t m = 0;

	qsort(v, n, sizeof(*v), by_number);
	for (size_t i = 0; i < n; i++)
		if (!m || v[m - 1] != v[i])
			v[m++] = v[i];
	return numbers__put(sets, v, m);
}

bool numbers__contain(const uint32_t *v, size_t n, uint32_t x)
{
	size_t at = LOWER_BOUND(n, i, v[i] < x);

	return at < n && v[at] == x;
}

/* --- names ------------------------------------------------------------------------------------ */

static void add_endpoint_name(struct compile_numbers *n, const char *name)
{
	*ARRAY_ADD(n->endpoint_names, n->n_endpoint_names) = name;
}

uint32_t compiler__endpoint(struct compiler *c, const char *name)
{
	uint32_t number = intern__put(&c->num->endpoints, name, strlen(name)) + 1;

	if (number == c->num->n_endpoint_names)
		add_endpoint_name(c->num, name);
	return number;
}

/* Number all names of the plan first, so that the numbers depend on the plan alone. */
static void name_endpoints(struct compiler *c)
{
	const struct compile_input *in = c->in;
	const struct dp_plan *plan = c->plan;

	if (!c->num->n_endpoint_names)
		add_endpoint_name(c->num, "other");
	c->member_endpoint = xcalloc(plan->n_members, sizeof(*c->member_endpoint));
	c->place_endpoint = xcalloc(in->n_places, sizeof(*c->place_endpoint));
	for (size_t i = 0; i < plan->n_members; i++)
		c->member_endpoint[i] = compiler__endpoint(c, plan->members[i].name);
	for (size_t i = 0; i < in->n_places; i++)
		c->place_endpoint[i] = in->places[i].label
					       ? compiler__endpoint(c, in->places[i].label)
					       : c->member_endpoint[in->places[i].member];
	for (size_t i = 0; i < plan->n_members; i++)
		for (size_t k = 0; k < plan->members[i].n_prefixes; k++)
			if (plan->members[i].prefixes[k].label)
				compiler__endpoint(c, plan->members[i].prefixes[k].label);
}

/* --- edges ------------------------------------------------------------------------------------ */

static int bad_ports(struct compiler *c, const struct dp_fault *f, int r)
{
	if (r == -E2BIG)
		return err__set(c->err, -EINVAL, "fault `%s`: more than %d port ranges on one side",
				f->name, CHAOS_PORTS_PER_MATCH);
	return err__set(
		c->err, -EINVAL,
		r == -EINVAL
			? "fault `%s`: a port range ends before it begins"
			: "fault `%s`: the ports of its match and those of its endpoints have none in common",
		f->name);
}

/* The ports that both the fault's match and the edge's side allow. */
static int side_ports(const struct chaos_port_range *match, size_t n_match,
		      const struct dp_side *side, struct port_set *ret)
{
	struct port_set a, b;
	int r = port_set__from(match, n_match, &a)
			?: port_set__from(side->ports, side->n_ports, &b)
			?: port_set__intersect(&a, &b, ret);

	return r ?: ret->n > CHAOS_PORTS_PER_MATCH ? -E2BIG : 0;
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
		return err__set(c->err, -EINVAL, "fault `%s`: one side of an edge has nobody on it",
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

static int add_edge(struct compiler *c, size_t fault, const struct dp_edge *e, struct intern *sets)
{
	const struct dp_fault *f = &c->plan->faults[fault];
	struct cedge *new = ARRAY_ADD(c->edges, c->n_edges);
	struct port_box box = {0};
	int r;

	r = side_ports(f->rule.match.sport, f->rule.match.n_sport, &e->from, &box.sport)
		    ?: side_ports(f->rule.match.dport, f->rule.match.n_dport, &e->to, &box.dport);
	if (r)
		return bad_ports(c, f, r);
	new->fault = (uint32_t)fault;
	new->at_sender = e->at_sender;
	new->box = intern__put(&c->boxes, &box, sizeof(box));
	return side_set(c, f, &e->from, sets, &new->from) ?: side_set(c, f, &e->to, sets, &new->to);
}

/* Put the union of the `to` sides of @n edges into @out. */
static uint32_t unite_sets(const struct intern *sets, const struct cedge *e, size_t n,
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

ORDER_BY(by_from, struct cedge, fault, box, at_sender, from, to);

/*
 * Join the edges of a fault that have the same ports and the same `from` side: a -> b and a -> c
 * become a -> {b, c}. They match the same packets, and fewer sets mean fewer groups. SET_ANY is
 * everybody except the other side, so such edges stay as they are. The sets move from @sets to
 * @out.
 */
static void join_edges(struct compiler *c, const struct intern *sets, struct intern *out)
{
	struct cedge *e = c->edges;
	size_t n = c->n_edges, len;

	c->n_edges = 0;
	if (n)
		qsort(e, n, sizeof(*e), by_from);
	for (size_t i = 0, j; i < n; i = j) {
		struct cedge m = e[i];

		for (j = i + 1; j < n && e[j].fault == m.fault && e[j].box == m.box &&
				e[j].at_sender == m.at_sender && e[j].from == m.from &&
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

static void turn_edges(struct compiler *c)
{
	for (size_t i = 0; i < c->n_edges; i++) {
		uint32_t from = c->edges[i].from;

		c->edges[i].from = c->edges[i].to;
		c->edges[i].to = from;
	}
}

static int make_edges(struct compiler *c)
{
	struct intern raw = {0}, half = {0};
	int r = 0;

	for (size_t i = 0; i < c->plan->n_faults && !r; i++)
		for (size_t j = 0; j < c->plan->faults[i].n_edges && !r; j++)
			r = add_edge(c, i, &c->plan->faults[i].edges[j], &raw);
	if (!r) {
		join_edges(c, &raw, &half);
		turn_edges(c);
		join_edges(c, &half, &c->sets);
		turn_edges(c);
	}
	intern__reset(&raw);
	intern__reset(&half);
	return r;
}

static int make_spared(struct compiler *c)
{
	int r = 0;

	c->spared = xcalloc(c->plan->n_faults, sizeof(*c->spared));
	for (size_t i = 0; i < c->plan->n_faults && !r; i++) {
		const struct dp_fault *f = &c->plan->faults[i];
		const struct dp_side side = {
			.members = f->excluded, .n_members = f->n_excluded, .any = !f->n_excluded};

		r = side_set(c, f, &side, &c->sets, &c->spared[i]);
	}
	return r;
}

/* --- members ---------------------------------------------------------------------------------- */

/* For each member, the sets that it is in. They are sorted, as the sets come in order. */
static void make_signatures(struct compiler *c)
{
	struct csr_pairs pairs = {0};
	struct csr sets;
	size_t n;

	for (uint32_t s = 0; s < c->sets.n; s++) {
		const uint32_t *v = numbers__get(&c->sets, s, &n);

		for (size_t i = 0; i < n; i++)
			csr_pairs__add(&pairs, v[i], s);
	}
	sets = csr__make(c->plan->n_members, &pairs);
	c->member_sig = xcalloc(c->plan->n_members, sizeof(*c->member_sig));
	/* Signature 0 is the empty one. */
	numbers__put(&c->sigs, sets.v, 0);
	for (size_t i = 0; i < c->plan->n_members; i++)
		c->member_sig[i] =
			numbers__put(&c->sigs, sets.v + sets.off[i], sets.off[i + 1] - sets.off[i]);
	csr__reset(&sets);
}

static void make_netns_places(struct compiler *c)
{
	struct csr_pairs pairs = {0};

	c->by_socket = xcalloc(c->in->n_netns, sizeof(*c->by_socket));
	c->member_here = xcalloc(c->plan->n_members, sizeof(*c->member_here));
	c->member_netns = xcalloc(c->plan->n_members, sizeof(*c->member_netns));
	for (size_t i = 0; i < c->plan->n_members; i++)
		c->member_netns[i] = -1;
	for (size_t i = 0; i < c->in->n_places; i++) {
		const struct compile_place *p = &c->in->places[i];

		/* A namespace without an address is on this machine, too. */
		c->member_here[p->member] = true;
		if (p->by_socket) {
			c->by_socket[p->netns] = true;
			continue;
		}
		csr_pairs__add(&pairs, p->netns, i);
		if (c->member_netns[p->member] < 0)
			c->member_netns[p->member] = p->netns;
	}
	c->netns_places = csr__make(c->in->n_netns, &pairs);
}

int compiler__sides(struct compiler *c)
{
	int r;

	name_endpoints(c);
	r = make_edges(c) ?: make_spared(c);
	if (r)
		return r;
	make_signatures(c);
	make_netns_places(c);
	return 0;
}

bool compiler__set_has(const struct compiler *c, uint32_t set, uint32_t member)
{
	const uint32_t *v;
	size_t n;

	if (set == SET_ANY)
		return false;
	v = numbers__get(&c->sets, set, &n);
	return numbers__contain(v, n, member);
}

uint32_t compiler__sig_union(struct compiler *c, uint32_t a, uint32_t b)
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

uint32_t compiler__put_key(struct compiler *c, struct intern *keys, uint32_t first, uint32_t sig)
{
	size_t n;
	const uint32_t *sets = numbers__get(&c->sigs, sig, &n);
	_cleanup_free_ uint32_t *v = xmalloc((n + 1) * sizeof(*v));

	v[0] = first;
	memcpy(v + 1, sets, n * sizeof(*v));
	return numbers__put(keys, v, n + 1);
}

uint32_t compiler__key_sig(struct compiler *c, const struct intern *keys, uint32_t id)
{
	size_t n;
	const uint32_t *v = numbers__get(keys, id, &n);

	return numbers__put(&c->sigs, v + 1, n - 1);
}

/* --- rows of numbers -------------------------------------------------------------------------- */

struct csr csr__make(size_t n_rows, struct csr_pairs *pairs)
{
	struct csr c = {.off = xcalloc(n_rows + 2, sizeof(*c.off)),
			.v = xcalloc(pairs->n, sizeof(*c.v))};

	/* First, off[row + 2] counts the row's values. Then off[row + 1] moves to the row's end. */
	for (size_t i = 0; i < pairs->n; i++)
		c.off[pairs->v[i].row + 2]++;
	for (size_t i = 2; i < n_rows + 2; i++)
		c.off[i] +=
			c.off[i - 1]; /* NOLINT(clang-analyzer-core.*): xcalloc() made it zero */
	for (size_t i = 0; i < pairs->n; i++)
		c.v[c.off[pairs->v[i].row + 1]++] = pairs->v[i].value;
	free(pairs->v);
	return c;
}

void csr__reset(struct csr *c)
{
	free(c->off);
	free(c->v);
	*c = (struct csr){0};
}
