// SPDX-License-Identifier: GPL-2.0-only
/* leadership.c: the findings about leaders. */
#include "judge/analysis/analysis.h"
#include "judge/findings/finding.h"
#include "judge/analysis/leadership/epochs.h"
#include "judge/analysis/leadership/vrrp.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <string.h>

static void add_text(struct finding *f, struct text *t)
{
	finding__say(f, "%s", t->v ?: "");
	finding__end(f);
	free(t->v);
}

static __attribute__((format(printf, 2, 3))) void add_finding(struct finding *out, const char *fmt,
							      ...)
{
	struct text t = {0};
	va_list ap;

	va_start(ap, fmt);
	text__add_va(&t, fmt, ap);
	va_end(ap);
	add_text(out, &t);
}

#define GRAPH_MAX 1000 /* nodes */

/* The connected components of the nodes during the cut. */
struct components {
	int *of; /* by node: the first node of its component */
	size_t *size;
	size_t nodes;
	int cut[2]; /* two nodes that could not reach each other directly, or -1 */
};

static void components__free(struct components *g)
{
	free(g->of);
	free(g->size);
}

static void merge_components(struct components *g, size_t n, int a, int b)
{
	int from = g->of[a] > g->of[b] ? g->of[a] : g->of[b];
	int to = g->of[a] > g->of[b] ? g->of[b] : g->of[a];

	for (size_t i = 0; i < n && from != to; i++)
		if (g->of[i] == from)
			g->of[i] = to;
}

/*
 * Marks in the matrix @apart (n * n) the nodes that partition @f separates. A partition without
 * sides has only edges.
 */
static void mark_separated(const struct history_fault *f, size_t n, bool *apart)
{
	for (size_t s = 0; s < f->n_sides; s++)
		for (size_t i = 0; i < f->sides[s].n; i++)
			for (size_t o = 0; o < f->n_sides; o++)
				for (size_t k = 0; k < f->sides[o].n && o != s; k++)
					apart[(size_t)f->sides[s].v[i] * n +
					      (size_t)f->sides[o].v[k]] = true;
	for (size_t k = 0; !f->n_sides && k < f->n_edges; k++) {
		const struct history_edge *e = &f->edges[k];

		if (e->from >= 0 && e->to >= 0)
			apart[(size_t)e->from * n + (size_t)e->to] =
				apart[(size_t)e->to * n + (size_t)e->from] = true;
	}
}

static bool components__find(const struct history *h, struct components *g)
{
	size_t n = h->nodes.n;
	_cleanup_free_ bool *apart = n <= GRAPH_MAX ? xcalloc(n * n + 1, sizeof(*apart)) : NULL;

	g->of = xcalloc(n + 1, sizeof(*g->of));
	g->size = xcalloc(n + 1, sizeof(*g->size));
	if (!apart)
		return false;
	for (size_t f = 0; f < h->n_faults; f++)
		if (h->faults[f].partition && h->faults[f].actual.n)
			mark_separated(&h->faults[f], n, apart);
	for (size_t i = 0; i < n; i++)
		g->of[i] = (int)i;
	g->cut[0] = g->cut[1] = -1;
	for (size_t i = 0; i < n; i++)
		for (size_t k = i + 1; k < n; k++) {
			/* A pod is partitioned together with its endpoint. */
			size_t a = (size_t)h->endpoint_of[i], b = (size_t)h->endpoint_of[k];

			if (!apart[i * n + k] && !apart[a * n + b]) {
				merge_components(g, n, (int)i, (int)k);
			} else if (g->cut[0] < 0) {
				g->cut[0] = (int)i;
				g->cut[1] = (int)k;
			}
		}
	for (size_t i = 0; i < n; i++) {
		g->size[g->of[i]] += !h->has_instances[i];
		g->nodes += !h->has_instances[i];
	}
	return true;
}

/*
 * Counts the writes that clients in each minority invoked, and had acknowledged, during the cut. A
 * minority exists only if some nodes could reach none of the others.
 */
static void minority(const struct analysis *a, struct finding *out)
{
	const struct history *h = a->h;
	const struct timing *p = &a->timing;
	_cleanup_(components__free) struct components g = {0};
	_cleanup_free_ int64_t *acks = xcalloc(h->nodes.n + 1, sizeof(*acks));
	bool any = false, clients = false;

	if (!p->partitioned || p->cut.n != 1 || !a->writes.acked || !components__find(h, &g))
		return;
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op op = history__op(h, i), *o = &op;
		int component = g.of[o->node];

		if (2 * g.size[component] >= g.nodes)
			continue;
		clients = true;
		acks[component] += o->kind == OP_ADD && o->outcome == OP_OK &&
				   o->invoke_ns >= p->cut_ns && o->return_ns <= p->cut.v[0].end_ns;
	}
	for (size_t s = 0; s < h->nodes.n; s++) {
		struct text t = {0};

		if (!acks[s])
			continue;
		any = true;
		for (size_t i = 0; i < h->nodes.n; i++)
			if (g.of[i] == (int)s && !h->has_instances[i])
				text__add(&t, "%s%s", t.n ? "," : "", h->nodes.v[i]);
		text__add(&t, ", a minority, acknowledged %s during the partition",
			  as_plural(acks[s], "write", "writes").v);
		add_text(out, &t);
	}
	if (clients && !any)
		add_finding(out, "No minority acknowledged a write during the partition");
	else if (h->nodes.n && g.size[0] == g.nodes && g.cut[0] >= 0)
		add_finding(
			out,
			"%s and %s could not reach each other during the partition, but other nodes could reach both: neither was a minority",
			history__node(h, g.cut[0]), history__node(h, g.cut[1]));
}

/* Packets in flight and the sampling interval explain a shorter overlap after the heal. */
#define OUTLIVED_NS (50 * NS_PER_MS)

static void node_list(struct text *t, const struct history *h, const int *v, size_t n)
{
	size_t shown = n > 6 ? 5 : n;

	for (size_t i = 0; i < shown; i++)
		text__add(t, "%s%s", !i ? "" : i + 1 == n ? " and " : ", ", history__node(h, v[i]));
	if (shown < n)
		text__add(t, " and %zu more", n - shown);
}

static bool has_workload(const struct history *h, size_t r)
{
	for (size_t w = 0; w < h->n_workloads; w++)
		if (resource__serves(h, w, r))
			return true;
	return false;
}

/* At L1 at most one leader served writes, so the finding mentions only overlapping claims. */
static void split_brain(const struct analysis *a, size_t r, struct finding *out)
{
	const struct split_resource *s = &a->split.v[r];
	const char *name = a->h->resources[r].name;
	struct text t = {0};

	if (s->reused_epoch != HISTORY_NONE)
		add_finding(
			out,
			"%s and %s both led %s in term %lld, although a term has at most one leader",
			history__node(a->h, s->reused_by[0]), history__node(a->h, s->reused_by[1]),
			name, (long long)s->reused_epoch);
	if (s->level < 0 || !s->must_ns)
		return;
	text__add(&t,
		  s->level > 1 ? "Split brain (L%d): " : "Overlapping claims (L%d): ", s->level);
	node_list(&t, a->h, s->nodes, s->n_nodes);
	text__add(&t, " %sclaimed %s ", s->n_nodes == 2 ? "both " : "", name);
	if (s->must_ns < NS_PER_US)
		text__add(&t, "at the time of one sample, and possibly for %s",
			  as_seconds(s->may_ns).v);
	else
		text__add(&t, "for %s (certain), %s (possible)", as_seconds(s->must_ns).v,
			  as_seconds(s->may_ns).v);
	if (s->same_epoch > 0 && s->reused_epoch == HISTORY_NONE)
		text__add(&t, "; they claimed the same epoch, which violates the protocol");
	if (s->outlived_ns != HISTORY_NONE && s->outlived_ns >= OUTLIVED_NS)
		text__add(&t, "; it outlived the heal by %s", as_seconds(s->outlived_ns).v);
	if (s->level == 1 && has_workload(a->h, r))
		text__add(&t, "; they did not both serve writes");
	add_text(out, &t);
}

/* Reports the longest time for which each node was unresponsive. */
static void unresponsive_nodes(const struct analysis *a, size_t r, struct finding *out)
{
	const struct claims *c = &a->claims[r];

	for (size_t i = 0, next; i < c->n_gaps; i = next) {
		const struct sampling_gap *longest = NULL;

		for (next = i; next < c->n_gaps && c->gaps[next].node == c->gaps[i].node; next++) {
			const struct sampling_gap *u = &c->gaps[next];

			if (u->unresponsive &&
			    (!longest || window__length(u->w) > window__length(longest->w)))
				longest = u;
		}
		if (!longest || window__length(longest->w) < c->tolerated_ns)
			continue;
		add_finding(
			out,
			"%s was unresponsive for %s from %s, so it is not counted as a leader of %s during that time",
			history__node(a->h, longest->node),
			as_seconds(window__length(longest->w)).v, as_time(longest->w.start_ns).v,
			a->h->resources[r].name);
	}
}

static void no_split_brain(const struct analysis *a, size_t r, struct finding *out)
{
	const struct split_resource *s = &a->split.v[r];
	const struct sampling_gap *gap = claims__longest_gap(&a->claims[r]);
	struct text t = {0};

	if (s->level < 0 || s->must_ns || s->reused_epoch != HISTORY_NONE ||
	    a->h->resources[r].nodes.n < 2)
		return;
	text__add(&t, "No split brain");
	if (gap)
		text__add(&t, " longer than %s, the longest sampling gap",
			  as_seconds(window__length(gap->w)).v);
	text__add(&t, ": at no time did two nodes certainly claim %s", a->h->resources[r].name);
	if (s->may_ns)
		text__add(&t, " (possible for %s, between samples)", as_seconds(s->may_ns).v);
	add_text(out, &t);
}

static bool led_before(const struct claims *c, int node, int64_t t_ns)
{
	for (size_t i = 0; i < c->n; i++)
		if (c->v[i].node == node && c->v[i].inner.start_ns < t_ns)
			return true;
	return false;
}

static void failover(const struct analysis *a, size_t r, struct finding *out)
{
	const struct failover *v = &a->availability.failover[r];
	const char *name = a->h->resources[r].name, *old = history__node(a->h, v->old);
	const char *after =
		a->timing.partitioned ? "after the partition began" : "after the fault began";
	bool elected = v->elected >= 0;
	bool late = v->old_end_ns != HISTORY_NONE && v->old_end_ns > 0;
	struct text t = {0};

	if (elected && v->elected == v->old && late) {
		/* It stepped down only because of the heal, and was re-elected. */
		add_finding(
			out,
			"%s stopped claiming %s %s after the heal, and led it again %s after the heal",
			old, name, as_seconds(v->old_end_ns).v,
			as_seconds(a->timing.cut_ns + v->elect_ns - a->timing.heal_ns).v);
		return;
	}
	if (elected)
		text__add(&t,
			  led_before(&a->claims[r], v->elected, a->timing.cut_ns)
				  ? "%s led %s again %s %s"
				  : "%s took over %s %s %s",
			  history__node(a->h, v->elected), name, as_seconds(v->elect_ns).v, after);
	if (v->stepdown_ns != HISTORY_NONE)
		text__add(&t, "%s%s stopped claiming %s %s %s", elected ? "; " : "", old,
			  elected ? "it" : name,
			  as_seconds(late ? v->old_end_ns : v->stepdown_ns).v,
			  late ? "after the heal" : after);
	else if (elected && v->old >= 0 && v->old != v->elected &&
		 v->elected_end_ns != HISTORY_NONE)
		text__add(&t, " and gave it up %s after the heal; %s claimed it throughout",
			  as_seconds(v->elected_end_ns).v, old);
	add_text(out, &t);
}

static void leaderless(const struct analysis *a, size_t r, struct finding *out)
{
	const struct timing *p = &a->timing;
	const struct claims *c = &a->claims[r];
	const char *name = a->h->resources[r].name;
	struct window w;
	int64_t from = p->end_ns;

	if (!c->leads || !c->n)
		return;
	for (size_t i = 0; i < c->n; i++)
		from = c->v[i].outer.start_ns < from ? c->v[i].outer.start_ns : from;
	if (p->cut_ns == HISTORY_NONE) {
		if (claims__leaderless(c, from, p->end_ns, &w))
			add_finding(out, "No node led %s for %s from %s%s", name,
				    as_seconds(window__length(w)).v, as_time(w.start_ns).v,
				    w.end_ns == p->end_ns ? " until the end" : "");
		return;
	}
	if (claims__leaderless(c, p->cut_ns, p->heal_ns == HISTORY_NONE ? p->end_ns : p->heal_ns,
			       &w))
		add_finding(out, "No node led %s for %s during the %s, from %s", name,
			    as_seconds(window__length(w)).v, p->partitioned ? "partition" : "fault",
			    as_time(w.start_ns).v);
	if (p->heal_ns != HISTORY_NONE && claims__leaderless(c, p->heal_ns, p->end_ns, &w))
		add_finding(out, "No node led %s from %s to %s after the heal", name,
			    as_seconds(w.start_ns - p->heal_ns).v,
			    as_seconds(w.end_ns - p->heal_ns).v);
}

static void leadership(const struct analysis *a, size_t r, struct finding *out)
{
	failover(a, r, out);
	leaderless(a, r, out);
}
static void implausible_epochs(const struct analysis *a, size_t r, struct finding *out)
{
	const struct history_resource *res = &a->h->resources[r];

	for (size_t i = 0; i < res->nodes.n; i++) {
		struct epoch_anomaly d;
		char before[40] = "";

		if (!epochs__implausible(a->h, r, res->nodes.v[i], &d))
			continue;
		if (d.before != HISTORY_NONE)
			snprintf(before, sizeof(before), "%lld and then in ", (long long)d.before);
		add_finding(
			out,
			"The epochs of %s on %s are implausible and are ignored: the node claimed in epoch %s%lld at %s",
			res->name, history__node(a->h, res->nodes.v[i]), before, (long long)d.now,
			as_time(d.t_ns).v);
	}
}

/* ---- VRRP: two simultaneous senders, and addresses that move between MAC addresses ---- */

static void two_senders(const struct history *h, const struct vrrp_router *r, struct finding *out)
{
	struct text t = {0};

	if (!r->both.n)
		return;
	text__add(
		&t,
		"Two masters advertised VRRP router %lld (%s) at the same time for %s, starting at %s: %s and %s",
		(long long)r->vrid, h->resources[r->resource].name, as_seconds(r->both_ns).v,
		as_time(r->both.v[0].start_ns).v, r->names[0], r->names[1]);
	if (r->n_names > 2)
		text__add(&t, ", %zu senders in all", r->n_names);
	add_text(out, &t);
}

static void address_moves(const struct history *h, const struct vrrp_moves *a, struct finding *out)
{
	if (a->moves)
		add_finding(
			out,
			"The address %s was announced from another MAC address %s (seen by %s, the last time at %s), %s",
			a->address, as_plural((int64_t)a->moves, "time", "times").v,
			history__node(h, a->node), as_time(a->at[a->moves - 1]).v,
			a->back ? "and moved back to an earlier one" : "and never moved back");
}

static void vrrp(const struct analysis *a, struct finding *out)
{
	_cleanup_(vrrp__reset) struct vrrp v = {0};

	vrrp__find(a->h, &v);
	for (size_t i = 0; i < v.n_routers; i++)
		two_senders(a->h, &v.routers[i], out);
	for (size_t i = 0; i < v.n_addresses; i++)
		address_moves(a->h, &v.addresses[i], out);
}

static void word_split_brain(struct finding *f)
{
	split_brain(f->a, f->index, f);
}

static void word_implausible_epochs(struct finding *f)
{
	implausible_epochs(f->a, f->index, f);
}

static void word_no_split_brain(struct finding *f)
{
	no_split_brain(f->a, f->index, f);
}

static void word_unresponsive_nodes(struct finding *f)
{
	unresponsive_nodes(f->a, f->index, f);
}

static void word_leadership(struct finding *f)
{
	leadership(f->a, f->index, f);
}

static void word_vrrp(struct finding *f)
{
	vrrp(f->a, f);
}

static void word_minority(struct finding *f)
{
	minority(f->a, f);
}

const struct finding_type leadership_findings[] = {
	{"split_brain", SEVERITY_ERROR, "Several nodes claimed leadership at once.",
	 word_split_brain, .metrics = {".level"}, .each = "split_brain.resources"},
	{"vrrp", SEVERITY_WARNING, "VRRP had two masters.", word_vrrp},
	{"leader.implausible_epochs", SEVERITY_WARNING, "The epochs of a node are ignored.",
	 word_implausible_epochs, .each = "split_brain.resources"},
	{"split_brain.none", SEVERITY_INFO, "No claims overlapped.", word_no_split_brain,
	 .metrics = {".level"}, .each = "split_brain.resources"},
	{"minority", SEVERITY_INFO, "What a minority acknowledged.", word_minority},
	{"leader.unresponsive", SEVERITY_INFO, "A node was unresponsive.", word_unresponsive_nodes,
	 .each = "split_brain.resources"},
	{"leader.failover", SEVERITY_INFO, "The leader changed.", word_leadership,
	 .each = "split_brain.resources"},
	{0},
};
