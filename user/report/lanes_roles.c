// SPDX-License-Identifier: GPL-2.0-only
/*
 * lanes_roles.c: which nodes claimed to lead.
 *
 *   roles [{resource, system, leads, nodes [{node, samples, spans, claims, gaps}], overlaps}]
 *     leads: its nodes can lead; a Sentinel only names the leader that it knows.
 *     spans [[from_us, to_us, role, epoch, leader]]: the samples, each until the next one;
 *       epoch and leader may be null.
 *     claims [{from_us, to_us, out_from_us, out_to_us, epoch}]: certain and possible times
 *       (claims.c).
 *     gaps [[from_us, to_us]]: no valid sample for longer than a probe gap.
 *     overlaps [{from_us, to_us, certain, nodes, same_epoch}]: two or more claims at the same
 *       time. Possible overlaps are listed only if they contain no certain one.
 */
#include "report/lanes_internal.h"
#include "judge/analysis/format.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/leadership/vrrp.h"

/* ---- the samples ---- */

struct role_span {
	int64_t from_ns, to_ns;
	const struct history_role *say;
};

static bool says_same(const struct history_role *a, const struct history_role *b)
{
	/* equal strings of a history have the same pointer */
	return a->role == b->role && a->epoch == b->epoch && a->leader == b->leader;
}

static json_t *span__json(const struct role_span *s)
{
	return json_pack("[o, o, s, o, o]", lanes__us(s->from_ns), lanes__us(s->to_ns),
			 role__name(s->say->role), json_count(s->say->epoch),
			 s->say->leader ? json_string(s->say->leader) : json_null());
}

static size_t changes(const struct history_role *s, size_t n)
{
	size_t c = 0;

	for (size_t i = 1; i < n; i++)
		c += !says_same(&s[i - 1], &s[i]);
	return c;
}

/* Of two spans that are too short to be drawn separately, show a leader or an error. */
static bool matters_more(const struct history_role *a, const struct history_role *b)
{
	return a->role > b->role && b->role != ROLE_LEADER;
}

/* @s: the @n samples of one node, in order. */
static json_t *spans(const struct history_role *s, size_t n, int64_t limit_ns,
		     const struct lanes_axis *a)
{
	int64_t quantum = changes(s, n) > LANES_POINTS_MAX ? axis__quantum(a) : 0;
	struct role_span cur = {.say = NULL};
	json_t *out = json_array();

	for (size_t i = 0; i < n; i++) {
		int64_t until = i + 1 < n ? s[i + 1].recv_ns : s[i].recv_ns;
		bool near, adjacent;

		if (until - s[i].recv_ns > limit_ns)
			until = s[i].recv_ns;
		adjacent = cur.say && s[i].recv_ns <= cur.to_ns;
		near = cur.say && until - cur.from_ns < quantum;
		if ((adjacent && says_same(cur.say, &s[i])) || near) {
			if (matters_more(&s[i], cur.say))
				cur.say = &s[i];
			cur.to_ns = until;
			continue;
		}
		if (cur.say)
			json_array_append_new(out, span__json(&cur));
		cur = (struct role_span){s[i].recv_ns, until, &s[i]};
	}
	if (cur.say)
		json_array_append_new(out, span__json(&cur));
	return out;
}

/* ---- claims ---- */

static json_t *claim__json(const struct claim *c)
{
	/* a claim from a single sample is possible around it, but certain for no time */
	int64_t end = c->inner.end_ns, start = c->inner.start_ns < end ? c->inner.start_ns : end;

	return json_pack("{s:o, s:o, s:o, s:o, s:o}", "from_us", lanes__us(start), "to_us",
			 lanes__us(end), "out_from_us", lanes__us(c->outer.start_ns), "out_to_us",
			 lanes__us(c->outer.end_ns), "epoch", json_count(c->epoch));
}

static json_t *claims(const struct claims *cs, int node, const struct lanes_axis *a)
{
	int64_t near = cs->n > LANES_POINTS_MAX ? axis__quantum(a) : INT64_MIN;
	json_t *out = json_array();
	struct claim cur;
	bool open = false;

	for (size_t i = 0; i < cs->n; i++) {
		const struct claim *c = &cs->v[i];

		if (c->node != node)
			continue;
		if (open && near > 0 && c->inner.start_ns - cur.inner.end_ns < near) {
			cur.inner.end_ns = c->inner.end_ns;
			cur.outer.end_ns = c->outer.end_ns;
			continue;
		}
		if (open)
			json_array_append_new(out, claim__json(&cur));
		cur = *c;
		open = true;
	}
	if (open)
		json_array_append_new(out, claim__json(&cur));
	return out;
}

static json_t *window(int64_t from_ns, int64_t to_ns)
{
	return json_pack("[o, o]", lanes__us(from_ns), lanes__us(to_ns));
}

static json_t *gaps(const struct analysis *an, size_t resource, int node)
{
	const struct claims *cs = &an->claims[resource];
	const struct history *h = an->h;
	json_t *out = json_array();

	for (size_t i = 0; cs->leads && i < cs->n_gaps; i++)
		if (cs->gaps[i].node == node)
			json_array_append_new(out,
					      window(cs->gaps[i].w.start_ns, cs->gaps[i].w.end_ns));
	for (size_t i = 0; !cs->leads && i < h->n_gaps; i++)
		if (h->gaps[i].resource == (int)resource && h->gaps[i].node == node)
			json_array_append_new(out, window(h->gaps[i].from_ns, h->gaps[i].to_ns));
	return out;
}

/* ---- overlaps ---- */

static bool within(const struct claim *c, bool certain, const struct window *w)
{
	const struct window *i = certain ? &c->inner : &c->outer;

	return i->start_ns < w->end_ns && w->start_ns < i->end_ns;
}

/* Did two nodes claim the same epoch during @w? */
static bool same_epoch(const struct claims *cs, bool certain, const struct window *w)
{
	for (size_t i = 0; i < cs->n; i++) {
		const struct claim *c = &cs->v[i];

		if (c->epoch == HISTORY_NONE || !within(c, certain, w))
			continue;
		for (size_t j = i + 1; j < cs->n; j++)
			if (cs->v[j].node != c->node && cs->v[j].epoch == c->epoch &&
			    within(&cs->v[j], certain, w))
				return true;
	}
	return false;
}

static json_t *overlap__json(const struct history *h, const struct claims *cs, bool certain,
			     const struct window *w)
{
	json_t *nodes = json_array();
	int last = -1;

	for (size_t i = 0; i < cs->n; i++) {
		/* claims are sorted by node */
		if (cs->v[i].node == last || !within(&cs->v[i], certain, w))
			continue;
		last = cs->v[i].node;
		json_array_append_new(nodes, json_string(history__node(h, last)));
	}
	return json_pack("{s:o, s:o, s:b, s:o, s:b}", "from_us", lanes__us(w->start_ns), "to_us",
			 lanes__us(w->end_ns), "certain", certain, "nodes", nodes, "same_epoch",
			 same_epoch(cs, certain, w));
}

/*
 * Possible overlaps that contain no certain one. For certain overlaps, the claims already show the
 * possible time around them.
 */
static void possible(const struct history *h, const struct claims *cs,
		     const struct split_resource *s, json_t *out)
{
	_cleanup_free_ struct span *v = xcalloc(cs->n + 1, sizeof(*v));
	_cleanup_(cleanup_windows) struct windows w = {0};
	size_t k = 0;

	for (size_t i = 0; i < cs->n; i++)
		v[i] = (struct span){cs->v[i].node, cs->v[i].outer};
	w = overlap__sweep(v, cs->n, h->nodes.n);
	for (size_t i = 0; i < w.n && json_array_size(out) < LANES_POINTS_MAX; i++) {
		while (k < s->must.n && s->must.v[k].end_ns <= w.v[i].start_ns)
			k++;
		if (k == s->must.n || s->must.v[k].start_ns >= w.v[i].end_ns)
			json_array_append_new(out, overlap__json(h, cs, false, &w.v[i]));
	}
}

static json_t *overlaps(const struct analysis *an, size_t resource)
{
	const struct split_resource *s = &an->split.v[resource];
	json_t *out = json_array();

	for (size_t i = 0; i < s->must.n && i < LANES_POINTS_MAX; i++)
		json_array_append_new(
			out, overlap__json(an->h, &an->claims[resource], true, &s->must.v[i]));
	possible(an->h, &an->claims[resource], s, out);
	return out;
}

/* ---- all of it ---- */

static json_t *node__lane(const struct analysis *an, const struct lanes_axis *a, size_t resource,
			  int node)
{
	const struct history *h = an->h;
	size_t from = 0, n = 0;

	while (from < h->n_roles &&
	       (h->roles[from].resource != (int)resource || h->roles[from].node != node))
		from++;
	while (from + n < h->n_roles && h->roles[from + n].resource == (int)resource &&
	       h->roles[from + n].node == node)
		n++;
	return json_pack("{s:s, s:I, s:o, s:o, s:o}", "node", history__node(h, node), "samples",
			 (json_int_t)n, "spans",
			 spans(n ? &h->roles[from] : NULL, n, an->claims[resource].gap_ns, a),
			 "claims", claims(&an->claims[resource], node, a), "gaps",
			 gaps(an, resource, node));
}

json_t *lanes__roles(const struct analysis *an, const struct lanes_axis *a)
{
	const struct history *h = an->h;
	json_t *out = json_array();

	for (size_t i = 0; i < h->n_resources; i++) {
		const struct history_resource *r = &h->resources[i];
		json_t *nodes = json_array();

		for (size_t j = 0; j < r->nodes.n; j++)
			json_array_append_new(nodes, node__lane(an, a, i, r->nodes.v[j]));
		json_array_append_new(out,
				      json_pack("{s:s, s:s, s:b, s:o, s:o}", "resource", r->name,
						"system", r->system, "leads", an->claims[i].leads,
						"nodes", nodes, "overlaps", overlaps(an, i)));
	}
	return out;
}

/* ---- VRRP ---- */

/* Set the level of all bins that @w touches to at least @level. */
static void raise(const struct lanes_axis *a, int64_t *v, struct window w, int64_t level)
{
	for (size_t i = axis__bin(a, w.start_ns); i <= axis__bin(a, w.end_ns); i++)
		v[i] = v[i] > level ? v[i] : level;
}

/* The number of senders at the same time. vrrp.c has removed normal handovers. */
static void senders(const struct history *h, const struct lanes_axis *a,
		    const struct vrrp_router *r, json_t *group)
{
	int64_t *v = values__new(a);
	char label[256];
	json_t *row;

	for (size_t i = 0; i < r->n_spans; i++)
		raise(a, v, r->spans[i].w, 1);
	for (size_t i = 0; i < r->both.n; i++)
		raise(a, v, r->both.v[i], 2);
	row = row__new(a, "gauge", vrrp__name(h, r, label, sizeof(label)), "VRRP senders");
	json_object_set_new(row, "limit", json_integer(1));
	row__add(row, a, "senders", "gauge", "up", v);
	group__row(group, row, true);
}

static void moves(const struct lanes_axis *a, const struct vrrp_moves *x, json_t *group)
{
	int64_t *v = values__new(a);
	json_t *row = row__new(a, "bars", x->address, "gratuitous ARP");

	for (size_t i = 0; i < x->moves; i++)
		v[axis__bin(a, x->at[i])]++;
	row__add(row, a, "moves to another MAC", "again", "up", v);
	group__row(group, row, x->moves > 0);
}

void lanes__vrrp(const struct history *h, const struct lanes_axis *a, json_t *out)
{
	_cleanup_(vrrp__reset) struct vrrp v = {0};
	json_t *group;

	vrrp__find(h, &v);
	group = group__new(
		"wire", "Virtual routers on the wire",
		"How many routers sent VRRP advertisements at the same time: 1 is correct; 2 means two or more, for longer than a handover takes. Bars: the address was announced from another MAC address than before.");
	for (size_t i = 0; i < v.n_routers && i < LANES_ROWS_MAX; i++)
		senders(h, a, &v.routers[i], group);
	for (size_t i = 0; i < v.n_addresses && i < LANES_ROWS_MAX; i++)
		moves(a, &v.addresses[i], group);
	groups__add(out, group);
}
