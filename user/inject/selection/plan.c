// SPDX-License-Identifier: GPL-2.0-only
#include "inject/selection/plan.h"

#include "lib/array.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/os/netns.h"
#include "inject/selection/exempt.h"
#include "inject/selection/members_file.h"
#include "inject/selection/prefix.h"

#include <string.h>

#define at(p, s) (p)->e->file, (s)->pos.line, (s)->pos.col

static const char *edge_name(const struct experiment *e, size_t i)
{
	return i == EDGE_ANY ? "other" : e->endpoints[i].name;
}

json_t *plan__edges(const struct plan *p, size_t fault)
{
	const struct edges *edges = &p->edges[fault];
	json_t *a = json_array();

	for (size_t i = 0; i < edges->n; i++)
		json_array_append_new(a, json_pack("[s,s]", edge_name(p->e, edges->v[i].from),
						   edge_name(p->e, edges->v[i].to)));
	return a;
}

void plan__free(struct plan *p)
{
	if (!p)
		return;
	selection__close(p->selection);
	free(p->node_exempts.v);
	dp_plan__reset(&p->dp);
	for (size_t i = 0; i < p->e->n_faults; i++) {
		free(p->windows[i].v);
		free(p->edges[i].v);
	}
	free(p->windows);
	free(p->edges);
	free(p);
}

/* Returns true if @a and @b have the same protocol and ports. */
static bool same_ports(const struct selector *a, const struct selector *b)
{
	return a->proto == b->proto && a->ports.n == b->ports.n &&
	       (!a->ports.n || !memcmp(a->ports.v, b->ports.v, a->ports.n * sizeof(*a->ports.v)));
}

static struct chaos_port_range *dup_ports(const struct port_list *ports)
{
	struct chaos_port_range *v = xcalloc(ports->n ? ports->n : 1, sizeof(*v));

	for (size_t i = 0; i < ports->n; i++)
		v[i] = (struct chaos_port_range){ports->v[i].lo, ports->v[i].hi};
	return v;
}

/* The endpoints at one end of an edge. An empty list stands for everyone else. */
struct edge_end {
	const size_t *v;
	size_t n;
};

/* The members of these endpoints, in order. */
static const struct selection_member **members_of(const struct plan *p, struct edge_end of,
						  size_t *ret_n)
{
	const struct selection_member *all = p->selection->v, **v = NULL;

	*ret_n = 0;
	for (size_t i = 0; i < of.n; i++) {
		size_t k = LOWER_BOUND(p->selection->n, at, all[at].endpoint < of.v[i]);

		for (; k < p->selection->n && all[k].endpoint == of.v[i]; k++)
			*ARRAY_ADD(v, *ret_n) = &all[k];
	}
	return v;
}

enum { PORT_CLASSES_MAX = 64 };

/*
 * Selectors with equal ports and protocol form a port class. Returns the first selector of class
 * @nth, or NULL.
 */
static const struct selector *port_class(const struct selection_member **v, size_t n, size_t nth)
{
	size_t index = 0;

	for (size_t i = 0; i < n; i++) {
		bool first = true;

		for (size_t j = 0; j < i && first; j++)
			first = !same_ports(v[i]->selector, v[j]->selector);
		if (first && index++ == nth)
			return v[i]->selector;
	}
	return NULL;
}

/*
 * Builds side number @nth of the endpoints @of. Ports belong to a selector rather than to the
 * endpoint, so there is one side for each port class. Returns false if there are fewer classes.
 * @ret_proto is the protocol of the side, or 0 for any.
 */
static bool build_side(const struct plan *p, struct edge_end of, size_t nth, struct dp_side *ret,
		       uint8_t *ret_proto)
{
	_cleanup_free_ const struct selection_member **v = NULL;
	const struct selector *representative;
	size_t n;

	*ret_proto = 0;
	ret->any = !of.n;
	if (ret->any)
		return !nth;
	v = members_of(p, of, &n);
	representative = port_class(v, n, nth);
	if (!representative)
		return false;
	*ret_proto = representative->proto;
	ret->ports = dup_ports(&representative->ports);
	ret->n_ports = representative->ports.n;
	for (size_t i = 0; i < n; i++)
		if (same_ports(v[i]->selector, representative))
			*ARRAY_ADD(ret->members, ret->n_members) = v[i]->member;
	return true;
}

static void free_edge(struct dp_edge *e)
{
	free(e->from.members);
	free(e->from.ports);
	free(e->to.members);
	free(e->to.ports);
}

/* The fault's `match` and both sides may each name a protocol. Returns -EPROTO if they conflict. */
static int merge_proto(const struct plan *p, struct dp_fault *f, uint8_t from, uint8_t to)
{
	uint8_t of_match = p->e->faults[f - p->dp.faults].match.proto, of_edge = from ? from : to;

	if (from && to && from != to)
		return -EPROTO;
	if (of_match)
		return of_edge && of_edge != of_match ? -EPROTO : 0;
	if (f->n_edges && of_edge != f->rule.match.proto)
		return -EPROTO;
	f->rule.match.proto = of_edge;
	return 0;
}

/*
 * Returns true if @from selects part of a pod, such as one container. Only the sender's node can
 * identify its packets.
 */
static bool needs_sender_side(const struct plan *p, struct edge_end from)
{
	for (size_t i = 0; i < from.n && selection__lists_pods(p->selection); i++) {
		const struct endpoint *ep = &p->e->endpoints[from.v[i]];

		for (size_t k = 0; k < ep->n_selectors; k++)
			if (ep->selectors[k].query &&
			    selector_query__is_partial(ep->selectors[k].query))
				return true;
	}
	return false;
}

/*
 * ---- machines with `ssh` ----
 *
 * Exactly one machine applies a fault to the packets between two members, and knows the other one
 * by its addresses. No lab is involved, so each selector has the member of the same index.
 */

static const struct selector *selector_of(const struct plan *p, size_t member)
{
	return p->selection->v[member].selector;
}

static bool has_edge(const struct edges *edges, size_t from, size_t to)
{
	for (const struct edge *x = edges->v; x < edges->v + edges->n; x++)
		if (x->from == from && x->to == to)
			return true;
	return false;
}

static bool is_among(const struct plan *p, const struct endpoint_set *set,
		     const struct selection_member *m)
{
	return names__contain(set->names, set->n, p->e->endpoints[m->endpoint].name);
}

/*
 * True if the fault hits the requests to a port of a container or process, and these are the
 * responses. Only the server's machine can recognize them, because the port may be published under
 * another number. If the port is in `match`, the server is `to`.
 */
static bool are_responses(const struct plan *p, const struct dp_fault *f, size_t from_member,
			  size_t to_member)
{
	const struct selection_member *from = &p->selection->v[from_member],
				      *to = &p->selection->v[to_member];
	const struct fault *spec = &p->e->faults[f - p->dp.faults];
	const bool is_server =
		from->selector->ports.n || (spec->match.ports.n && is_among(p, &spec->to, from) &&
					    !is_among(p, &spec->to, to));

	return !from->selector->whole_machine && is_server && !to->selector->ports.n &&
	       has_edge(&p->edges[f - p->dp.faults], to->endpoint, from->endpoint);
}

/*
 * The receiver's machine applies it, as a loss on the wire would, unless the receiver has no
 * machine, or the sender is a part of its machine that only that machine can identify, or all
 * packets of the sender share a rate. The RST of an idle connection is counted by the machine that
 * aborts it too, because the other one may still be listing its connections.
 */
static bool applies_at_sender(const struct plan *p, const struct dp_fault *f, size_t from_member,
			      size_t to_member)
{
	const struct selector *from = selector_of(p, from_member), *to = selector_of(p, to_member);
	const struct fault *spec = &p->e->faults[f - p->dp.faults];
	const bool aborts = spec->match.existing && spec->types == CHAOS_BIT_RESET;

	if (!selector__machine(to) || !selector__machine(from))
		return !selector__machine(to);
	return to->whole_machine ? !from->whole_machine || f->rule.rate.per_sender || aborts
				 : are_responses(p, f, from_member, to_member);
}

static bool applies_here(const struct plan *p, const struct dp_fault *f, size_t from_member,
			 size_t to_member)
{
	const bool at_sender = applies_at_sender(p, f, from_member, to_member);

	return experiment__is_here(p->e, selector_of(p, at_sender ? from_member : to_member));
}

/* Copies the ports of @s, but not its members. */
static struct dp_side empty_side(const struct dp_side *s)
{
	struct dp_side copy = {.n_ports = s->n_ports};

	copy.ports = xcalloc(s->n_ports + 1, sizeof(*copy.ports));
	memcpy(copy.ports, s->ports, s->n_ports * sizeof(*copy.ports));
	return copy;
}

/*
 * For an edge between @named and everyone else. Its members on other machines are not "everyone
 * else", and have the edge applied there.
 */
static void keep_local_members(const struct plan *p, struct dp_side *named, struct dp_side *others)
{
	size_t n = 0;

	for (size_t i = 0; i < named->n_members; i++)
		if (experiment__is_here(p->e, selector_of(p, named->members[i])))
			named->members[n++] = named->members[i];
		else
			*ARRAY_ADD(others->members, others->n_members) = named->members[i];
	named->n_members = n;
}

/* True if the fault hits all packets between the endpoint of @m and everyone else. */
static bool is_with_everyone(const struct edges *edges, const struct selection_member *m)
{
	return !edges->together && has_edge(edges, m->endpoint, EDGE_ANY) &&
	       has_edge(edges, EDGE_ANY, m->endpoint);
}

static bool is_all_of_machine(const struct selector *s)
{
	return s->whole_machine && !s->ports.n && !s->proto;
}

/*
 * Two members of fault @i that each have it with everyone else would both apply it to the packets
 * between them. Of two whole machines, the one with the first name applies it for both. A part of a
 * machine cannot be excluded elsewhere, but the packets between two servers use the port of only one.
 */
static int exclude_other_machines(const struct plan *p, size_t i, struct error *err)
{
	const struct selection_member *end = p->selection->v + p->selection->n;
	const struct fault *f = &p->e->faults[i];
	struct dp_fault *df = &p->dp.faults[i];

	for (const struct selection_member *m = p->selection->v; m < end; m++) {
		const struct selector *own = m->selector;

		if (!selector__machine(own) || !experiment__is_here(p->e, own) ||
		    !is_with_everyone(&p->edges[i], m))
			continue;
		for (const struct selection_member *x = p->selection->v; x < end; x++) {
			const struct selector *other = x->selector;

			if (!selector__machine(other) || experiment__is_here(p->e, other) ||
			    (own->ports.n && other->ports.n) || !is_with_everyone(&p->edges[i], x))
				continue;
			if (x->endpoint == m->endpoint && !own->ports.n && !other->ports.n)
				continue;
			if (x->endpoint == m->endpoint)
				return err__set(
					err, -EINVAL,
					"%s:%d:%d: fault `%s`: `%s` has `ports` on only some of its machines, so the fault would be applied twice between them; expected both `from` and `to`, one direction, or `ports` on all",
					at(p, f), f->name, p->e->endpoints[m->endpoint].name);
			if (!is_all_of_machine(own) || !is_all_of_machine(other))
				return err__set(
					err, -EINVAL,
					"%s:%d:%d: fault `%s`: `%s` and `%s` are on two machines, so the fault would be applied twice between them; expected both `from` and `to`, one direction, or the whole machines",
					at(p, f), f->name, p->e->endpoints[m->endpoint].name,
					p->e->endpoints[x->endpoint].name);
			if (strcmp(selector__machine(other), selector__machine(own)) < 0)
				*ARRAY_ADD(df->excluded, df->n_excluded) = x->member;
		}
	}
	return 0;
}

/* A fault among several machines does not affect what one of them sends to itself. */
static bool is_to_itself(const struct plan *p, const struct dp_edge *e, size_t from_member,
			 size_t to_member)
{
	const struct selector *from = selector_of(p, from_member), *to = selector_of(p, to_member);

	return from->whole_machine && to->whole_machine &&
	       !strcmp(selector__machine(from), selector__machine(to)) &&
	       e->from.n_members + e->to.n_members > 2;
}

/* True on a machine without endpoints. It only runs probes or clients, and has no device to hook. */
static bool only_observes(const struct plan *p)
{
	for (size_t i = 0; i < p->selection->n; i++)
		if (selector__machine(selector_of(p, i)) &&
		    experiment__is_here(p->e, selector_of(p, i)))
			return false;
	return p->e->machine;
}

/* Adds the parts of @e that this machine applies, and takes ownership of it. */
static void add_own_parts(const struct plan *p, struct dp_fault *f, struct dp_edge *e)
{
	struct dp_side *named = e->from.any ? &e->to : e->to.any ? &e->from : NULL;

	if (!p->e->has_ssh) {
		*ARRAY_ADD(f->edges, f->n_edges) = *e;
		return;
	}
	if (only_observes(p)) {
		free_edge(e);
		return;
	}
	if (named)
		keep_local_members(p, named, e->from.any ? &e->from : &e->to);
	if (named && named->n_members) {
		*ARRAY_ADD(f->edges, f->n_edges) = *e;
		return;
	}
	for (size_t k = 0; !named && k < e->to.n_members; k++) {
		struct dp_edge part = {.from = empty_side(&e->from), .to = empty_side(&e->to)};

		*ARRAY_ADD(part.to.members, part.to.n_members) = e->to.members[k];
		for (size_t i = 0; i < e->from.n_members; i++)
			if (applies_here(p, f, e->from.members[i], e->to.members[k]) &&
			    !is_to_itself(p, e, e->from.members[i], e->to.members[k]))
				*ARRAY_ADD(part.from.members, part.from.n_members) =
					e->from.members[i];
		if (part.from.n_members)
			*ARRAY_ADD(f->edges, f->n_edges) = part;
		else
			free_edge(&part);
	}
	free_edge(e);
}

/* True if @a is known only by address, and includes an address of @m, which is on a machine. */
static bool covers_machine(const struct plan *p, const struct selection_member *a,
			   const struct selection_member *m)
{
	const struct dp_member *x = &p->dp.members[a->member];
	const struct member_pod *v;
	size_t n;

	if (selector__machine(a->selector) || !selector__machine(m->selector))
		return false;
	v = members_file__pods(p->selection->members, m->endpoint, m->index, &n);
	for (; n; n--, v++)
		for (size_t i = 0; i < x->n_prefixes; i++)
			for (size_t k = 0; k < v->n_ips; k++)
				if (addr__in(&v->ips[k], &x->prefixes[i].addr, x->prefixes[i].len))
					return true;
	return false;
}

/* True if the endpoints @a and @b receive from the same endpoint, or with @send, send to the same. */
static bool share_peer(const struct edges *edges, size_t a, size_t b, bool send)
{
	for (const struct edge *x = edges->v; x < edges->v + edges->n; x++)
		for (const struct edge *y = edges->v;
		     (send ? x->from : x->to) == a && y < edges->v + edges->n; y++)
			if ((send ? y->from : y->to) == b &&
			    (send ? x->to == y->to : x->from == y->from))
				return true;
	return false;
}

/*
 * True if another machine sends to the addresses @a by @edges, while @m, which is among them,
 * receives from addresses that include that machine.
 */
static bool meets_other_machine(const struct plan *p, const struct edges *edges,
				const struct selection_member *a, const struct selection_member *m)
{
	const struct selection_member *end = p->selection->v + p->selection->n;

	for (const struct selection_member *b = p->selection->v; b < end; b++) {
		if (selector__machine(b->selector) || !has_edge(edges, b->endpoint, m->endpoint))
			continue;
		for (const struct selection_member *s = p->selection->v; s < end; s++)
			if (!experiment__is_here(p->e, s->selector) && covers_machine(p, b, s) &&
			    has_edge(edges, s->endpoint, a->endpoint))
				return true;
	}
	return false;
}

/* Returns why the fault would hit a packet of @m twice, if the addresses @a include it, or NULL. */
static const char *why_twice(const struct plan *p, size_t i, const struct selection_member *a,
			     const struct selection_member *m)
{
	const struct edges *edges = &p->edges[i];

	if (experiment__is_here(p->e, m->selector))
		return meets_other_machine(p, edges, a, m)
			       ? "`not` in the `cidr`, or the machines on both sides instead"
			       : NULL;
	if (has_edge(edges, EDGE_ANY, a->endpoint) || has_edge(edges, a->endpoint, EDGE_ANY))
		return "both `from` and `to`, or the machine instead of its address";
	if (share_peer(edges, a->endpoint, m->endpoint, false) ||
	    ((!m->selector->whole_machine || p->dp.faults[i].rule.rate.per_sender) &&
	     share_peer(edges, a->endpoint, m->endpoint, true)))
		return "either the machine or the address on that side";
	return NULL;
}

/* An empty list stands for all ports. */
static bool share_port(const struct port_list *a, const struct port_list *b)
{
	for (size_t i = 0; i < a->n; i++)
		for (size_t k = 0; k < b->n; k++)
			if (a->v[i].lo <= b->v[k].hi && b->v[k].lo <= a->v[i].hi)
				return true;
	return !a->n || !b->n;
}

static bool pods_share_address(const struct member_pod *a, const struct member_pod *b)
{
	for (size_t i = 0; i < a->n_ips; i++)
		for (size_t k = 0; k < b->n_ips; k++)
			if (addr__equal(&a->ips[i], &b->ips[k]))
				return true;
	return false;
}

/* True if @a and @b are on one machine, and another one cannot tell all of their packets apart. */
static bool look_alike(const struct plan *p, const struct selection_member *a,
		       const struct selection_member *b)
{
	const struct selector *x = a->selector, *y = b->selector;
	const struct member_pod *v, *w;
	size_t n, m;

	if (strcmp(selector__machine(x), selector__machine(y) ?: "") != 0 ||
	    (x->proto && y->proto && x->proto != y->proto) || !share_port(&x->ports, &y->ports))
		return false;
	v = members_file__pods(p->selection->members, a->endpoint, a->index, &n);
	w = members_file__pods(p->selection->members, b->endpoint, b->index, &m);
	for (size_t i = 0; i < n; i++)
		for (size_t k = 0; k < m; k++)
			if (pods_share_address(&v[i], &w[k]))
				return true;
	return false;
}

/*
 * The machine of @from applies fault @i to its packets to @to. Returns the member through which the
 * receiving machine would apply it to some of them again, or NULL.
 */
static const struct selection_member *find_second_hit(const struct plan *p, size_t i,
						      const struct selection_member *from,
						      const struct selection_member *to)
{
	const struct selection_member *end = p->selection->v + p->selection->n;

	for (const struct selection_member *s = p->selection->v; s < end; s++) {
		if (!look_alike(p, from, s))
			continue;
		for (const struct selection_member *r = p->selection->v; r < end; r++) {
			/* A packet between two servers has the port of only one. */
			if (from->selector->ports.n && r->selector->ports.n &&
			    !s->selector->ports.n && !to->selector->ports.n)
				continue;
			if (has_edge(&p->edges[i], s->endpoint, r->endpoint) &&
			    !applies_at_sender(p, &p->dp.faults[i], s->member, r->member) &&
			    look_alike(p, to, r))
				return r != to ? r : s;
		}
	}
	return NULL;
}

/* A fault on several parts of a machine may need one end for some, and the other for the rest. */
static int check_one_end(const struct plan *p, size_t i, struct error *err)
{
	const struct selection_member *end = p->selection->v + p->selection->n, *other;
	const struct fault *f = &p->e->faults[i];

	for (const struct selection_member *from = p->selection->v; from < end; from++)
		for (const struct selection_member *to = p->selection->v; to < end; to++) {
			const char *a = selector__machine(from->selector),
				   *b = selector__machine(to->selector);

			if (!a || !b || !strcmp(a, b) ||
			    !applies_at_sender(p, &p->dp.faults[i], from->member, to->member) ||
			    !has_edge(&p->edges[i], from->endpoint, to->endpoint))
				continue;
			other = find_second_hit(p, i, from, to);
			if (other)
				return err__set(
					err, -EINVAL,
					"%s:%d:%d: fault `%s` would be applied twice to packets from `%s` to `%s`, because it also has `%s` on one of their machines; expected each machine either whole or in parts, with `ports` that differ",
					at(p, f), f->name, p->e->endpoints[from->endpoint].name,
					p->e->endpoints[to->endpoint].name,
					p->e->endpoints[other->endpoint].name);
		}
	return 0;
}

/* Returns the machine that applies fault @i to the packets between two members, or NULL. */
static const char *applying_machine(const struct plan *p, size_t i,
				    const struct selection_member *from,
				    const struct selection_member *to)
{
	if (!has_edge(&p->edges[i], from->endpoint, to->endpoint))
		return NULL;
	if (applies_at_sender(p, &p->dp.faults[i], from->member, to->member))
		return selector__machine(from->selector);
	return selector__machine(to->selector);
}

/* Two machines cannot share a token bucket. */
static int check_shared_rate(const struct plan *p, size_t i, struct error *err)
{
	const struct selection_member *end = p->selection->v + p->selection->n;
	const struct fault *f = &p->e->faults[i];

	for (const struct selection_member *from = p->selection->v;
	     from < end && p->dp.faults[i].rule.rate.per_sender; from++) {
		const char *first = NULL;

		for (const struct selection_member *to = p->selection->v; to < end; to++) {
			const char *machine = applying_machine(p, i, from, to);

			if (first && machine && strcmp(first, machine) != 0)
				return err__set(
					err, -EINVAL,
					"%s:%d:%d: fault `%s`: the machines `%s` and `%s` would each give `%s` the whole rate; expected a sender with `ssh` and whole machines as receivers, or `per: pair`",
					at(p, f), f->name, first, machine,
					p->e->endpoints[from->endpoint].name);
			first = first ?: machine;
		}
	}
	return 0;
}

/*
 * If a fault has a machine within an address range, the machines at both ends may apply it to the
 * same packet. That is harmless only for a partition.
 */
static int check_applied_once(const struct plan *p, size_t i, struct error *err)
{
	const struct selection_member *end = p->selection->v + p->selection->n;
	const struct fault *f = &p->e->faults[i];
	int r;

	if (!p->e->has_ssh || !p->selection->members || fault__is_process(f) ||
	    p->dp.faults[i].rule.types == CHAOS_BIT_PARTITION)
		return 0;
	for (const struct selection_member *a = p->selection->v; a < end; a++)
		for (const struct selection_member *m = p->selection->v; m < end; m++) {
			const char *instead =
				covers_machine(p, a, m) ? why_twice(p, i, a, m) : NULL;

			if (instead)
				return err__set(
					err, -EINVAL,
					"%s:%d:%d: fault `%s`: `%s` includes an address of the machine `%s`, so the fault would be applied twice; expected %s",
					at(p, f), f->name, a->selector->value,
					selector__machine(m->selector), instead);
		}
	r = check_one_end(p, i, err);
	if (r)
		return r;
	r = check_shared_rate(p, i, err);
	if (r)
		return r;
	return exclude_other_machines(p, i, err);
}

static bool share_address(const struct dp_member *a, const struct dp_member *b)
{
	for (size_t i = 0; i < a->n_prefixes; i++)
		for (size_t k = 0; k < b->n_prefixes; k++)
			if (prefix__contains(&a->prefixes[i], &b->prefixes[k]))
				return true;
	return false;
}

/*
 * Returns an endpoint whose packets to @to are not meant by fault @i, but look like those of @from.
 */
static const char *find_indistinguishable(const struct plan *p, size_t i,
					  const struct selection_member *from,
					  const struct selection_member *to)
{
	const struct selection_member *end = p->selection->v + p->selection->n;

	for (const struct selection_member *x = p->selection->v; x < end; x++)
		if (selector__machine(x->selector) && !x->selector->whole_machine &&
		    !has_edge(&p->edges[i], x->endpoint, to->endpoint) &&
		    x->endpoint != to->endpoint &&
		    share_address(&p->dp.members[from->member], &p->dp.members[x->member]))
			return p->e->endpoints[x->endpoint].name;
	return NULL;
}

/*
 * True if @x and @m are on the named side of a fault with everyone else, and so spare each other.
 */
static bool spare_each_other(const struct edges *edges, const struct selection_member *m,
			     const struct selection_member *x)
{
	if (!has_edge(edges, m->endpoint, EDGE_ANY) && !has_edge(edges, EDGE_ANY, m->endpoint))
		return false;
	return x->endpoint == m->endpoint ||
	       (edges->together && has_edge(edges, x->endpoint, EDGE_ANY));
}

/*
 * True if fault @i spares the packets between @m and all of @machine, although it has only a part
 * of that. The machine of @m cannot tell the part from the rest.
 */
static bool spares_machine(const struct plan *p, size_t i, const struct selection_member *m,
			   const char *machine)
{
	bool has_part = false;

	if (!machine || !selector__machine(m->selector) ||
	    !experiment__is_here(p->e, m->selector) ||
	    !strcmp(machine, selector__machine(m->selector)) || fault__is_process(&p->e->faults[i]))
		return false;
	for (const struct selection_member *x = p->selection->v;
	     x < p->selection->v + p->selection->n; x++) {
		if (strcmp(selector__machine(x->selector) ?: "", machine) != 0 ||
		    !spare_each_other(&p->edges[i], m, x))
			continue;
		if (x->selector->whole_machine)
			return false;
		has_part = true;
	}
	return has_part;
}

/* A multicast packet is one frame for all receivers, so the sender can only drop it for all. */
static bool cuts_vrrp_within(const struct plan *p, size_t fault)
{
	const struct edges *edges = &p->edges[fault];

	for (size_t i = 0; edges->together && edges->n > 2 && i < p->e->n_roles; i++)
		if (!strcmp(p->e->roles[i].system, "vrrp"))
			return true;
	return false;
}

/* Returns an endpoint of the rate @fault that is on this machine and a later one, or NULL. */
static const char *rate_on_several_machines(const struct plan *p, size_t fault)
{
	const struct selection_member *end = p->selection->v + p->selection->n;
	const struct edges *edges = &p->edges[fault];

	for (const struct edge *e = edges->v;
	     e < edges->v + edges->n && p->dp.faults[fault].rule.types & CHAOS_BIT_RATE; e++) {
		const struct selection_member *here = NULL;

		for (const struct selection_member *m = p->selection->v; m < end; m++) {
			const bool shares =
				m->endpoint == e->from ||
				(m->endpoint == e->to && !p->dp.faults[fault].rule.rate.per_sender);

			if (!shares || !selector__machine(m->selector))
				continue;
			if (experiment__is_here(p->e, m->selector))
				here = m;
			else if (here && here->endpoint == m->endpoint)
				return p->e->endpoints[m->endpoint].name;
		}
	}
	return NULL;
}

/* Several addresses may well be one host, so they do not count. */
static bool has_several_members(const struct plan *p, size_t endpoint)
{
	size_t n = 0;

	for (const struct selection_member *m = p->selection->v;
	     m < p->selection->v + p->selection->n; m++)
		if (m->endpoint == endpoint && !m->alias && m->selector->kind != SELECTOR_CIDR &&
		    m->selector->kind != SELECTOR_HOST)
			n += m->match.n_netns > 1 && !m->picked ? m->match.n_netns : 1;
	return n > 1;
}

/* Returns an endpoint whose members share the rate of @fault, or NULL. */
static const char *rate_shared_by(const struct plan *p, size_t fault)
{
	const struct chaos_rule *rule = &p->dp.faults[fault].rule;
	const struct edges *edges = &p->edges[fault];

	for (const struct edge *e = edges->v;
	     e < edges->v + edges->n && rule->types & CHAOS_BIT_RATE; e++) {
		if (has_several_members(p, e->from))
			return p->e->endpoints[e->from].name;
		if (!rule->rate.per_sender && has_several_members(p, e->to))
			return p->e->endpoints[e->to].name;
	}
	return NULL;
}

char *plan__side_effect(const struct plan *p, size_t fault)
{
	const struct selection_member *end = p->selection->v + p->selection->n;
	const char *spread = rate_on_several_machines(p, fault);

	if (cuts_vrrp_within(p, fault))
		return xstrdup(
			"it also drops multicast among the isolated endpoints, such as VRRP advertisements; `halves` does not");
	if (!p->e->has_ssh && rate_shared_by(p, fault))
		return xasprintf(
			"the members of `%s` share one rate; to give each its own, make each an endpoint of an experiment file",
			rate_shared_by(p, fault));
	if (!p->e->has_ssh || fault__is_process(&p->e->faults[fault]))
		return NULL;
	for (const struct selection_member *m = p->selection->v; m < end; m++)
		for (const struct selection_member *x = p->selection->v; x < end; x++)
			if (spares_machine(p, fault, m, selector__machine(x->selector)))
				return xasprintf(
					"it spares all packets between `%s` and the machine `%s`, also those of other processes there; a fault for each machine does not",
					p->e->endpoints[m->endpoint].name,
					selector__machine(x->selector));
	if (spread)
		return xasprintf(
			"the machines of `%s` may each get the whole rate, instead of sharing it",
			spread);
	for (const struct selection_member *to = p->selection->v; to < end; to++)
		for (const struct selection_member *from = p->selection->v;
		     from < end && experiment__is_here(p->e, to->selector); from++) {
			const struct selector *s = from->selector;
			const char *other;

			if (!selector__machine(s) || s->whole_machine || s->ports.n ||
			    experiment__is_here(p->e, s) ||
			    !has_edge(&p->edges[fault], from->endpoint, to->endpoint) ||
			    !applies_here(p, &p->dp.faults[fault], from->member, to->member))
				continue;
			other = find_indistinguishable(p, fault, from, to);
			if (other)
				return xasprintf(
					"it also hits the packets from `%s` to `%s`, which cannot be told from those of `%s` on the same machine; give the endpoints `ports`, or machines of their own",
					other, p->e->endpoints[to->endpoint].name,
					p->e->endpoints[from->endpoint].name);
		}
	return NULL;
}

/* ---- faults ---- */

/* True if @endpoint is in several network namespaces, whose roles are then probed one by one. */
static bool has_several_servers(const struct plan *p, size_t endpoint)
{
	const struct selection *sel = p->selection;
	int first_fd = -1;

	for (const struct selection_member *x = sel->v; x < sel->v + sel->n; x++) {
		const struct dp_member *m = &p->dp.members[x->member];
		const struct member_pod *v = NULL;
		size_t n = 0;

		if (x->endpoint != endpoint || x->selector->kind == SELECTOR_NODE)
			continue;
		if (p->e->has_ssh && sel->members)
			v = members_file__pods(sel->members, endpoint, x->index, &n);
		if (n && strcmp(v->instance, p->e->endpoints[endpoint].name) != 0)
			return true;
		for (size_t i = 0; !sel->members && i < m->n_instances; i++) {
			if (first_fd < 0)
				first_fd = m->instances[i].netns_fd;
			else if (!netns__same(first_fd, m->instances[i].netns_fd))
				return true;
		}
	}
	return false;
}

static int check_role(const struct plan *p, size_t i, struct error *err)
{
	const struct fault *f = &p->e->faults[i];
	const struct endpoint *ep =
		f->only_if.endpoint ? experiment__endpoint(p->e, f->only_if.endpoint) : NULL;

	if (!ep || !has_several_servers(p, (size_t)(ep - p->e->endpoints)))
		return 0;
	return err__set(
		err, -EINVAL,
		"%s:%d:%d: a fault on a role hits a whole endpoint, but `%s` has several servers; expected an endpoint for each, such as `%s1: ...` and `%s2: ...`",
		at(p, f), ep->name, ep->name, ep->name);
}

/* Refuses an endpoint in `except` that would exempt more than it selects. */
static int check_exceptions(const struct plan *p, size_t i, struct error *err)
{
	const struct fault *f = &p->e->faults[i];

	for (size_t k = 0; p->dp.faults[i].n_edges && k < p->selection->n; k++) {
		const struct selector *s = p->selection->v[k].selector;
		const char *name = p->e->endpoints[p->selection->v[k].endpoint].name;

		if (!names__contain(f->except.names, f->except.n, name))
			continue;
		if (s->ports.n || s->proto)
			return err__set(
				err, -EINVAL,
				"%s:%d:%d: fault `%s`: `except` would exempt all ports of `%s`; expected an endpoint without ports, or `match: {not: {ports: 22}}`",
				at(p, f), f->name, name);
		if (p->e->has_ssh && selector__machine(s) && !s->whole_machine &&
		    !experiment__is_here(p->e, s))
			return err__set(
				err, -EINVAL,
				"%s:%d:%d: fault `%s`: `%s` is only a part of its machine, which other machines cannot tell from the rest; expected the whole machine in `except`, or `match: {ports: ...}`",
				at(p, f), f->name, name);
	}
	return 0;
}

/* Returns the name of a workload or probe whose clients run in @endpoint, or NULL. */
static const char *client_in(const struct experiment *e, const char *endpoint)
{
	for (const struct workload *w = e->workloads; w && w < e->workloads + e->n_workloads; w++)
		if (names__contain(w->endpoints, w->n_endpoints, endpoint))
			return w->name;
	for (const struct probe_spec *w = e->probes; w && w < e->probes + e->n_probes; w++)
		if (w->config.purpose != PURPOSE_END &&
		    names__contain(w->endpoints, w->n_endpoints, endpoint))
			return w->resource;
	return NULL;
}

/* Clients that a fault spares although they are outside of it would make the run pass. */
static int check_spared_clients(const struct plan *p, size_t i, struct error *err)
{
	const struct selection_member *end = p->selection->v + p->selection->n;
	const struct fault *f = &p->e->faults[i];

	for (const struct selection_member *x = p->selection->v; p->e->has_ssh && x < end; x++) {
		const char *name = p->e->endpoints[x->endpoint].name,
			   *machine = selector__machine(x->selector),
			   *client = client_in(p->e, name);

		if (!client || names__contain(f->except.names, f->except.n, name))
			continue;
		for (const struct selection_member *m = p->selection->v; m < end; m++)
			if (spares_machine(p, i, m, machine) &&
			    !spare_each_other(&p->edges[i], m, x))
				return err__set(
					err, -EINVAL,
					"%s:%d:%d: fault `%s` would spare the clients of `%s` in `%s`, because other machines cannot tell them from the part of `%s` that the fault names; expected both sides of the fault, as in `from: %s` and `to`, or a fault for each machine",
					at(p, f), f->name, client, name, machine, name);
	}
	return 0;
}

/* True if faults act on all devices of the namespace that chaos runs in. */
static bool hooks_own_netns(const struct plan *p)
{
	_cleanup_close_ int self = netns__open_self();

	for (const struct dp_member *m = p->dp.members; m < p->dp.members + p->dp.n_members; m++)
		for (size_t i = 0; i < m->n_instances && !m->ifname; i++)
			if (netns__same(m->instances[i].netns_fd, self))
				return true;
	return false;
}

static bool has_address_selector(const struct endpoint *ep)
{
	for (size_t i = 0; i < ep->n_selectors; i++)
		if (ep->selectors[i].kind == SELECTOR_CIDR ||
		    ep->selectors[i].kind == SELECTOR_HOST)
			return true;
	return false;
}

/*
 * True if some clients of the @n endpoints @names run in the namespace of chaos. If they observe
 * several sides of a partition, those of the @isolated server are on its side, and rightly reach it.
 */
static bool runs_in_own_netns(const struct experiment *e, char *const *names, size_t n,
			      const struct endpoint *isolated)
{
	for (size_t i = 0; i < n; i++) {
		const struct endpoint *ep = experiment__endpoint(e, names[i]);

		if (!ep->n_selectors || (endpoint__is_address(ep) && (ep != isolated || n == 1)))
			return true;
	}
	return !n;
}

/*
 * Returns the name of such a workload or probe, or NULL. Role probes and final invariants read the
 * state of a server, which is no less true if they are spared.
 */
static const char *own_netns_client(const struct experiment *e, const struct endpoint *isolated)
{
	for (const struct workload *w = e->workloads; w && w < e->workloads + e->n_workloads; w++)
		if (runs_in_own_netns(e, w->endpoints, w->n_endpoints, isolated))
			return w->name;
	for (const struct probe_spec *w = e->probes; w && w < e->probes + e->n_probes; w++)
		if (w->config.purpose != PURPOSE_END &&
		    runs_in_own_netns(e, w->endpoints, w->n_endpoints, isolated))
			return w->resource;
	return NULL;
}

/*
 * A fault between an address and everyone else acts only in the namespaces of the other endpoints.
 * Clients outside them would go on unharmed, and the run would pass. Where a client connects cannot
 * be told from the file, so any of them is a reason to refuse.
 */
static int check_own_clients(const struct plan *p, size_t i, struct error *err)
{
	const struct experiment *e = p->e;
	const struct fault *f = &e->faults[i];
	const struct edges *edges = &p->edges[i];

	if (fault__is_process(f) || selection__lists_pods(p->selection) ||
	    experiment__is_coordinated(e) || !experiment__is_local(e))
		return 0;
	for (size_t k = 0; k < edges->n; k++) {
		const struct edge *x = &edges->v[k];
		const struct endpoint *ep;
		const char *client;

		if ((x->from == EDGE_ANY) == (x->to == EDGE_ANY))
			continue;
		ep = &e->endpoints[x->from == EDGE_ANY ? x->to : x->from];
		if (!has_address_selector(ep))
			continue;
		client = own_netns_client(e, f->types & CHAOS_BIT_PARTITION ? ep : NULL);
		if (client && !hooks_own_netns(p))
			return err__set(
				err, -EINVAL,
				"%s:%d:%d: fault `%s`: `%s` is known only by address, so the fault acts at the other endpoints and would spare `%s`, which runs on this machine; expected both sides of the fault, as in `from: app, to: %s` or `halves`, or this machine as an endpoint: `netns:/proc/self/ns/net`, with `allowHost: true`",
				at(p, f), f->name, ep->name, client, ep->name);
	}
	return 0;
}

/* The work for an edge grows with the square of the port classes of each end, and their product. */
static bool has_too_many_ports(const struct plan *p, struct edge_end end)
{
	size_t n;
	_cleanup_free_ const struct selection_member **v = members_of(p, end, &n);

	return port_class(v, n, PORT_CLASSES_MAX);
}

/* Adds an edge for each pair of port classes of its two ends. */
static int add_edge(const struct plan *p, struct dp_fault *f, struct edge_end from,
		    struct edge_end to)
{
	uint8_t from_proto, to_proto;

	if (has_too_many_ports(p, from) || has_too_many_ports(p, to))
		return -ERANGE;
	for (size_t i = 0;; i++)
		for (size_t j = 0;; j++) {
			struct dp_edge e = {.at_sender = needs_sender_side(p, from)};
			bool has_from = build_side(p, from, i, &e.from, &from_proto);
			bool has_to = has_from && build_side(p, to, j, &e.to, &to_proto);
			int r = has_to ? merge_proto(p, f, from_proto, to_proto) : 0;

			if (has_to && !r) {
				add_own_parts(p, f, &e);
				continue;
			}
			free_edge(&e);
			if (!has_from || r)
				return r;
			break;
		}
}

/* Replaces the ports of @side by those that none of the @n members @v has. */
static void set_other_ports(const struct selection_member **v, size_t n, struct dp_side *side)
{
	_cleanup_free_ bool *taken = xcalloc(UINT16_MAX + 1, sizeof(*taken));

	for (size_t i = 0; i < n; i++)
		for (size_t k = 0; k < v[i]->selector->ports.n; k++)
			for (unsigned int port = v[i]->selector->ports.v[k].lo;
			     port <= v[i]->selector->ports.v[k].hi; port++)
				taken[port] = true;
	free(TAKE_PTR(side->ports));
	side->n_ports = 0;
	for (unsigned int port = 1; port <= UINT16_MAX; port++) {
		if (taken[port])
			continue;
		if (port == 1 || taken[port - 1])
			ARRAY_ADD(side->ports, side->n_ports)->lo = (uint16_t)port;
		side->ports[side->n_ports - 1].hi = (uint16_t)port;
	}
}

/* Adds an edge between port class @own of the isolated @set and the other ports of class @peer. */
static void add_other_ports(const struct plan *p, struct dp_fault *f, struct edge_end set,
			    size_t own, size_t peer, bool outgoing)
{
	struct dp_edge e = {.at_sender = needs_sender_side(p, set)};
	struct dp_side *other = outgoing ? &e.to : &e.from;
	size_t n;
	_cleanup_free_ const struct selection_member **v = members_of(p, set, &n);
	uint8_t proto;

	build_side(p, set, own, outgoing ? &e.from : &e.to, &proto);
	build_side(p, set, peer, other, &proto);
	if (other->n_ports)
		set_other_ports(v, n, other);
	if (other->n_ports)
		add_own_parts(p, f, &e);
	else
		free_edge(&e);
}

/*
 * Endpoints that are isolated together still reach each other, so the other side is everyone
 * outside the whole set, even if its members have different ports and so are in different edges.
 */
static int add_together(const struct plan *p, struct dp_fault *f, const struct edges *edges)
{
	_cleanup_free_ size_t *named = xcalloc(edges->n + 1, sizeof(*named));
	_cleanup_free_ const struct selection_member **members = NULL;
	struct edge_end set = {.v = named}, any = {0};
	size_t n;
	int r;

	for (size_t i = 0; i < edges->n; i++)
		if (edges->v[i].to == EDGE_ANY)
			named[set.n++] = edges->v[i].from;
	members = members_of(p, set, &n);
	for (size_t i = 0; i < n; i++)
		*ARRAY_ADD(f->isolated, f->n_isolated) = members[i]->member;
	r = add_edge(p, f, set, any);
	if (r)
		return r;
	/* The rest of a member's address is outside. */
	for (size_t own = 0; port_class(members, n, own); own++)
		for (size_t peer = 0; port_class(members, n, peer); peer++)
			for (int outgoing = 0; outgoing < 2 && peer != own; outgoing++)
				add_other_ports(p, f, set, own, peer, outgoing);
	return add_edge(p, f, any, set);
}

static int add_edges(const struct plan *p, struct dp_fault *f, const struct edges *edges)
{
	if (edges->together)
		return add_together(p, f, edges);
	for (size_t i = 0; i < edges->n; i++) {
		const struct edge *e = &edges->v[i];
		int r = add_edge(p, f, (struct edge_end){&e->from, e->from != EDGE_ANY},
				 (struct edge_end){&e->to, e->to != EDGE_ANY});

		if (r)
			return r;
	}
	return 0;
}

/* Adds the members of the endpoints that the fault excludes. */
static void add_excluded(const struct plan *p, const struct fault *f, struct dp_fault *df)
{
	for (size_t i = 0; i < p->selection->n; i++)
		if (names__contain(f->except.names, f->except.n,
				   p->e->endpoints[p->selection->v[i].endpoint].name))
			*ARRAY_ADD(df->excluded, df->n_excluded) = p->selection->v[i].member;
}

static int add_windows_and_edges(struct plan *p, size_t i)
{
	int r;

	r = schedule__windows(p->e, i, &p->windows[i]);
	if (r)
		return r;
	r = schedule__edges(p->e, i, &p->edges[i]);
	if (r)
		return r;
	return add_edges(p, &p->dp.faults[i], &p->edges[i]);
}

static int build_fault(struct plan *p, size_t i, struct error *err)
{
	const struct fault *f = &p->e->faults[i];
	struct dp_fault *df = &p->dp.faults[i];
	/* Each fault has its own random sequence, independent of the other faults. */
	uint64_t seed = p->e->seed + (i + 1) * 0x9e3779b97f4a7c15ULL;
	int r;

	df->name = xstrdup(f->name);
	r = fault__compile(f, seed, p->e->file, &df->rule, &df->table, err);
	if (r)
		return r;
	df->side = dp_rule__side(&df->rule);
	df->internal = f->internal;
	df->windows = &p->windows[i];
	df->unscheduled = f->after.step || f->after.fault;
	/* Pulses need a periodic fault whose windows start without help from the controller. */
	df->has_pulses = f->every_ns && !f->n_occurrences && !fault__is_process(f) &&
			 !f->only_if.resource && !f->match.existing && !f->after.packets;
	r = add_windows_and_edges(p, i);
	add_excluded(p, f, df);
	if (r == -ERANGE)
		return err__set(
			err, -EINVAL,
			"%s:%d:%d: fault `%s`: the selectors of an endpoint have more than %d different ports; expected fewer, or ranges of ports",
			at(p, f), f->name, PORT_CLASSES_MAX);
	if (r == -EPROTO)
		return err__set(
			err, -EINVAL,
			"%s:%d:%d: fault `%s`: its match and the selectors of its endpoints name different protocols; expected one, or a fault for each",
			at(p, f), f->name);
	if (r)
		return err__set(err, r, "%s:%d:%d: fault `%s`: %s", at(p, f), f->name,
				r == -E2BIG ? "more than 100,000 occurrences" : strerror(-r));
	r = check_role(p, i, err);
	if (r)
		return r;
	r = check_applied_once(p, i, err);
	if (r)
		return r;
	r = check_own_clients(p, i, err);
	if (r)
		return r;
	r = check_spared_clients(p, i, err);
	if (r)
		return r;
	return check_exceptions(p, i, err);
}

int plan__build(const struct experiment *e, const struct lab *lab, const char *members,
		struct plan **ret, struct error *err)
{
	_cleanup_(cleanup_plan) struct plan *p = xcalloc(1, sizeof(*p));
	int r;

	p->e = e;
	p->windows = xcalloc(e->n_faults + 1, sizeof(*p->windows));
	p->edges = xcalloc(e->n_faults + 1, sizeof(*p->edges));
	p->dp.faults = xcalloc(e->n_faults + 1, sizeof(*p->dp.faults));
	p->dp.n_faults = e->n_faults;
	p->dp.capture_snaplen = e->capture.on ? e->capture.snaplen : 0;

	r = selection__open(e, lab, &(struct selection_options){.members = members}, &p->dp,
			    &p->selection, err);
	if (r)
		return r;
	for (size_t i = 0; i < e->n_faults; i++) {
		r = build_fault(p, i, err);
		if (r)
			return r;
	}
	exempt__find(&p->dp, p->selection->host_is_target);
	if (p->selection->members)
		exempt__node(&p->node_exempts, &p->dp, NULL, p->selection->members);
	if (p->selection->members)
		exempt__control_connections(&p->dp, p->selection->members);
	exempt__vpns(&p->dp);
	*ret = TAKE_PTR(p);
	return 0;
}
