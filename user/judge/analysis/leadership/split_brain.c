// SPDX-License-Identifier: GPL-2.0-only
/*
 * split_brain.c: overlapping claims, and what was served during them. The level is the highest of
 * these:
 *
 *   L0  none of the following
 *   L1  two nodes certainly claimed the same resource at the same time
 *   L2  during that time, a claimant or its side served a read that missed an acknowledged write
 *   L3  during that time, two claimants (or their sides) each acknowledged a write
 *   L4  there was such an overlap, and acknowledged writes were lost, or the replicas still
 *       differed in the final reads
 *   L5  the overlap continued for more than a second after the last partition ended
 *
 * An operation was served during an overlap if it lies completely, from invocation to return, in a
 * certain overlap. It was served on a claimant's side if its node claims, or if its node is on the
 * same side of the cut as exactly one claimant. L5 allows one second because the old leader needs a
 * heartbeat interval to hear of the new one. An overlap that is only possible does not raise the
 * level: a normal failover has one as long as a sampling interval.
 *
 * One sample proves a claim at an instant. If another node certainly claimed during all the time in
 * which that instant lies, there was an overlap of unknown length. It counts as one nanosecond.
 *
 * If an epoch is a term, as in Raft, it has only one leader. Two nodes that lead in the same term
 * violate that, however much later the second one leads. A node may report its new role before its
 * new term. So a claim that changes directly into one of another epoch does not prove that the node
 * led in the first epoch.
 *
 * In a cluster, the times come from the clocks of several hosts. Each clock has a known error
 * against a clock in the middle of all (history.h). By that clock, certain times are shorter by the
 * error at both ends, and possible times are longer. So an overlap of claims on two hosts is
 * certain only if it is longer than the errors of both. Claims on the same host are also compared
 * by that host's own clock. All facts about an overlap use the clock by which it was found; only
 * the total length combines all clocks.
 */
#include "judge/analysis/leadership/split_brain.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/leadership/epochs.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/writes.h"
#include "record/reader/history.h"
#include "lib/array.h"
#include "lib/bound.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "lib/window.h"

#include <stdlib.h>
#include <string.h>

#define SETTLE_NS NS_PER_S

/* ---- the nodes of each overlap ---- */

struct part {
	size_t overlap;
	int node;
	bool stale, acked;
};

struct parts {
	struct part *v; /* sorted by overlap, then node; no duplicates */
	size_t n;
};

ORDER_BY(by_part, struct part, overlap, node);

static void participants(const struct span *s, size_t n, const struct windows *w, struct parts *p)
{
	size_t m = 0;

	for (size_t i = 0; i < n; i++)
		for (size_t k = windows__after(w, s[i].w.start_ns);
		     k < w->n && w->v[k].start_ns < s[i].w.end_ns; k++)
			*ARRAY_ADD(p->v, p->n) = (struct part){.overlap = k, .node = s[i].node};
	if (!p->n)
		return;
	qsort(p->v, p->n, sizeof(*p->v), by_part);
	for (size_t i = 0; i < p->n; i++)
		if (!m || by_part(&p->v[m - 1], &p->v[i]) != 0)
			p->v[m++] = p->v[i];
	p->n = m;
}

/* The node of overlap @k that served an operation at @node, or NULL. */
static struct part *served_by(struct parts *p, size_t k, int node, const struct timing *t)
{
	struct part key = {.overlap = k, .node = node};
	struct part *found = p->n ? bsearch(&key, p->v, p->n, sizeof(*p->v), by_part) : NULL;
	struct part *at;

	if (found || !p->n)
		return found;
	at = p->v + LOWER_BOUND(p->n, i, p->v[i].overlap < k);
	for (; at < p->v + p->n && at->overlap == k; at++) {
		if (t->side_of[at->node] != t->side_of[node])
			continue;
		if (found)
			return NULL; /* two of them: not decidable */
		found = at;
	}
	return found;
}

/* The claims of one host by its own clock, or of all hosts by a clock in the middle. */
struct view {
	int host;   /* ALL_HOSTS */
	bool outer; /* use the possible times, not the certain ones */
};
#define ALL_HOSTS (-2)

static bool in_view(const struct claim *c, const struct view *v)
{
	return v->host == ALL_HOSTS || c->host == v->host;
}

/* The largest error of a time from @host by the clock of @view. */
static int64_t error_in(const struct history *h, const struct view *v, int host)
{
	return v->host == host ? 0
			       : history__clock_error(h, host) + history__clock_error(h, v->host);
}

struct served {
	bool stale, both;
};

/* Add to @ret what was served during the overlaps @must of @view. */
static void look_at_ops(const struct history *h, const struct timing *t, size_t resource,
			const struct writes *w, const struct view *view, const struct windows *must,
			struct parts *p, struct served *ret)
{
	for (size_t i = 0; i < h->n_ops && must->n; i++) {
		const struct history_op op = history__op(h, i), *o = &op;
		int64_t error = error_in(h, view, o->host);
		struct part *part;
		size_t k;

		if (o->outcome != OP_OK || o->kind == OP_REQUEST ||
		    (o->kind == OP_READ && !w->op_stale[i]))
			continue;
		k = windows__after(must, o->invoke_ns - error);
		if (k == must->n || o->invoke_ns - error < must->v[k].start_ns ||
		    o->return_ns + error > must->v[k].end_ns ||
		    !resource__serves(h, (size_t)o->workload, resource))
			continue;
		part = served_by(p, k, o->node, t);
		if (part && o->kind == OP_READ)
			part->stale = true;
		else if (part)
			part->acked = true;
	}
	for (size_t i = 0; i < p->n; i++) {
		ret->stale |= p->v[i].stale;
		for (size_t j = i + 1;
		     !ret->both && p->v[i].acked && j < p->n && p->v[j].overlap == p->v[i].overlap;
		     j++)
			ret->both = p->v[j].acked;
	}
}

/* ---- a resource ---- */

static int64_t after(const struct windows *w, int64_t t)
{
	int64_t sum = 0;

	for (size_t i = windows__after(w, t); i < w->n; i++)
		sum += w->v[i].end_ns - (w->v[i].start_ns > t ? w->v[i].start_ns : t);
	return sum;
}

struct reign {
	int64_t epoch;
	struct span span;
};

ORDER_BY(by_epoch_time, struct reign, epoch, span.w.start_ns, span.node);

static struct window seen(const struct history *h, const struct claim *c, const struct view *v)
{
	struct window w = v->outer ? c->outer : c->inner;
	int64_t error = error_in(h, v, c->host);

	w.start_ns += v->outer ? -error : error;
	w.end_ns += v->outer ? error : -error;
	return w;
}

/*
 * Did two of @claims certainly claim the same epoch at the same time, by the clock of @view? @v has
 * space for all of them.
 */
static bool meet_in_epoch(const struct history *h, const struct claim *const *claims, size_t n,
			  const struct view *view, struct reign *v)
{
	const struct reign *latest = NULL;
	size_t m = 0;

	for (size_t i = 0; i < n; i++) {
		struct window w = seen(h, claims[i], view);

		if (in_view(claims[i], view) && w.start_ns < w.end_ns)
			v[m++] = (struct reign){claims[i]->epoch, {claims[i]->node, w}};
	}
	qsort(v, m, sizeof(*v), by_epoch_time);
	/* Claims of one node never overlap, so it is enough to remember the one that ends last. */
	for (size_t i = 0; i < m; i++) {
		bool same = latest && latest->epoch == v[i].epoch;

		if (same && latest->span.node != v[i].span.node &&
		    v[i].span.w.start_ns < latest->span.w.end_ns)
			return true;
		if (!same || v[i].span.w.end_ns > latest->span.w.end_ns)
			latest = &v[i];
	}
	return false;
}

/* Are the epochs of @system terms in which only one node may lead? */
static bool has_terms(const char *system)
{
	static const char *const others[] = {"zookeeper",     "galera",	  "mysql",
					     "postgres",      "patroni",  "redis",
					     "redis-cluster", "sentinel", "lease"};

	for (size_t i = 0; i < ARRAY_SIZE(others); i++)
		if (!strcmp(system, others[i]))
			return false;
	return true;
}

static bool is_single(const struct claim *c)
{
	return c->inner.start_ns > c->inner.end_ns;
}

/*
 * Did two nodes lead in the same term, one after the other? @v is sorted by node, then time. @room
 * has space for all.
 */
static void find_apart(const struct claim *const *v, size_t n, struct reign *room,
		       struct split_resource *s)
{
	size_t m = 0;

	for (size_t i = 0; i < n; i++) {
		bool came_over = i && v[i - 1]->node == v[i]->node && v[i - 1]->end == CLAIM_EPOCH;

		if (v[i]->end == CLAIM_EPOCH || (came_over && is_single(v[i])))
			continue;
		room[m++] = (struct reign){v[i]->epoch, {v[i]->node, v[i]->outer}};
	}
	qsort(room, m, sizeof(*room), by_epoch_time);
	for (size_t i = 1; i < m && s->reused_epoch == HISTORY_NONE; i++)
		if (room[i].epoch == room[i - 1].epoch &&
		    room[i].span.node != room[i - 1].span.node) {
			s->reused_epoch = room[i].epoch;
			s->reused_by[0] = room[i - 1].span.node;
			s->reused_by[1] = room[i].span.node;
		}
}

/* Did two nodes lead in the same epoch? */
static void in_one_epoch(const struct history *h, size_t resource, const struct claims *c,
			 struct split_resource *s)
{
	_cleanup_free_ const struct claim **v = xcalloc(c->n + 1, sizeof(*v));
	_cleanup_free_ struct reign *room = xcalloc(c->n + 1, sizeof(*room));
	bool doubtful = false, met;
	size_t n = 0;

	/* by node */
	for (size_t i = 0; i < c->n; i++) {
		struct epoch_anomaly d;

		if (!i || c->v[i].node != c->v[i - 1].node)
			doubtful = epochs__implausible(h, resource, c->v[i].node, &d);
		if (c->v[i].epoch != HISTORY_NONE && !doubtful)
			v[n++] = &c->v[i];
	}
	met = meet_in_epoch(h, v, n, &(struct view){.host = ALL_HOSTS}, room);
	for (size_t i = 0; i < h->n_hosts && !met; i++)
		met = meet_in_epoch(h, v, n, &(struct view){.host = (int)i}, room);
	if (!met && has_terms(h->resources[resource].system))
		find_apart(v, n, room, s);
	s->same_epoch = n ? met || s->reused_epoch != HISTORY_NONE : -1;
}

ORDER_BY(by_start, struct span, w.start_ns);

/* From the spans so far: the one that ends last, and the one of another node that ends last. */
struct reach {
	struct span first, second;
};

static void reach__add(struct reach *r, const struct span *s)
{
	if (s->node == r->first.node) {
		if (s->w.end_ns > r->first.w.end_ns)
			r->first = *s;
	} else if (s->w.end_ns > r->first.w.end_ns) {
		r->second = r->first;
		r->first = *s;
	} else if (s->w.end_ns > r->second.w.end_ns) {
		r->second = *s;
	}
}

/*
 * Add an instant for each claim that is shown by one sample only, while another node claims. @v has
 * n spans, and space for all claims.
 */
static void add_instants(const struct history *h, const struct claims *c, const struct view *view,
			 struct span *v, size_t *n)
{
	const struct span none = {-1, {INT64_MIN, INT64_MIN}};
	_cleanup_free_ struct reach *reach = xcalloc(*n + 1, sizeof(*reach));
	size_t m = *n;

	qsort(v, m, sizeof(*v), by_start);
	for (size_t i = 0; i < m; i++) {
		reach[i] = i ? reach[i - 1] : (struct reach){none, none};
		reach__add(&reach[i], &v[i]);
	}
	for (size_t i = 0; i < c->n; i++) {
		int64_t error = error_in(h, view, c->v[i].host);
		int64_t sent = c->v[i].inner.end_ns - error, came = c->v[i].inner.start_ns + error;
		int64_t middle = sent + (came - sent) / 2;
		const struct span *other;
		size_t lo = LOWER_BOUND(m, k, v[k].w.start_ns <= sent);

		if (!in_view(&c->v[i], view) || !is_single(&c->v[i]) || !lo)
			continue;
		other = reach[lo - 1].first.node != c->v[i].node ? &reach[lo - 1].first
								 : &reach[lo - 1].second;
		if (other->node >= 0 && other->w.end_ns > came)
			v[(*n)++] = (struct span){c->v[i].node, {middle, middle + 1}};
	}
}

/*
 * All claims of a view as spans until @end_ns; with @pessimist also the unseen times that are not
 * tolerated. The caller frees them.
 */
static struct span *spans_of(const struct history *h, const struct claims *c,
			     const struct view *view, bool worst_case, int64_t end_ns,
			     size_t *ret_n)
{
	struct span *v = xcalloc(c->n + c->n_gaps + 1, sizeof(*v));
	size_t n = 0;

	for (size_t i = 0; i < c->n; i++) {
		struct window w = seen(h, &c->v[i], view);

		if (in_view(&c->v[i], view) && w.start_ns < w.end_ns)
			v[n++] = (struct span){c->v[i].node, w};
	}
	if (!view->outer)
		add_instants(h, c, view, v, &n);
	for (size_t i = 0; worst_case && i < c->n_gaps; i++)
		if (!c->gaps[i].unresponsive && window__length(c->gaps[i].w) > c->tolerated_ns)
			v[n++] = (struct span){c->gaps[i].node, c->gaps[i].w};
	/* Probes go on during the final reads, which are not part of the run. */
	for (size_t i = 0; i < n; i++)
		v[i].w.end_ns = v[i].w.end_ns < end_ns ? v[i].w.end_ns : end_ns;
	*ret_n = n;
	return v;
}

static int64_t possible(const struct history *h, const struct claims *c, bool worst_case,
			int64_t end_ns)
{
	const struct view all = {ALL_HOSTS, true};
	size_t n;
	_cleanup_free_ struct span *spans = spans_of(h, c, &all, worst_case, end_ns, &n);
	_cleanup_(cleanup_windows) struct windows w = overlap__sweep(spans, n, h->nodes.n);

	return windows__length(&w);
}

static int level_of(const struct history *h, size_t resource, const struct writes *w,
		    const struct split_resource *s, struct served served)
{
	bool damage = false;

	if (!s->must_ns)
		return 0;
	for (size_t i = 0; i < h->n_workloads; i++)
		if (resource__serves(h, i, resource))
			damage |= w->workloads[i].lost > 0 || w->workloads[i].diverged > 0;
	if (s->outlived_ns != HISTORY_NONE && s->outlived_ns > SETTLE_NS)
		return 5;
	if (damage)
		return 4;
	if (served.both)
		return 3;
	return served.stale ? 2 : 1;
}

static void cleanup_parts(struct parts *p)
{
	free(p->v);
}

/* The results for a resource; each clock adds to them. */
struct gathered {
	const struct history *h;
	const struct timing *t;
	const struct claims *c;
	const struct writes *w;
	size_t resource;
	bool worst_case;
	bool *in; /* nodes that took part */
	struct served served;
};

/* Add the overlaps that are certain by the clock of @view. */
static void certain(struct gathered *g, const struct view *view, struct split_resource *s)
{
	_cleanup_(cleanup_parts) struct parts p = {0};
	size_t n;
	_cleanup_free_ struct span *spans =
		spans_of(g->h, g->c, view, g->worst_case, g->t->end_ns, &n);
	_cleanup_(cleanup_windows) struct windows w = overlap__sweep(spans, n, g->h->nodes.n);
	int64_t outlived, error = 0;

	participants(spans, n, &w, &p);
	for (size_t i = 0; i < w.n; i++)
		*ARRAY_ADD(s->must.v, s->must.n) = w.v[i];
	windows__merge(&s->must);
	for (size_t i = 0; i < p.n; i++)
		g->in[p.v[i].node] = true;
	look_at_ops(g->h, g->t, g->resource, g->w, view, &w, &p, &g->served);
	if (!g->t->partitioned || g->t->heal_ns == HISTORY_NONE)
		return;
	/* any host may have been the last to end the partition */
	for (size_t i = 0; i < g->h->n_hosts; i++) {
		int64_t e = error_in(g->h, view, (int)i);

		error = e > error ? e : error;
	}
	outlived = after(&w, g->t->heal_ns + error);
	s->outlived_ns = outlived > s->outlived_ns ? outlived : s->outlived_ns;
}

/* Add the certain overlaps by the clock in the middle, and by the clock of each host. */
static void all_certain(struct gathered *g, struct split_resource *s)
{
	const struct history *h = g->h;

	certain(g, &(struct view){.host = ALL_HOSTS}, s);
	for (size_t i = 0; i < h->n_hosts; i++)
		if (h->hosts[i].error_ns)
			certain(g, &(struct view){.host = (int)i}, s);
	s->nodes = xcalloc(h->nodes.n + 1, sizeof(*s->nodes));
	for (size_t i = 0; i < h->nodes.n; i++)
		if (g->in[i])
			s->nodes[s->n_nodes++] = (int)i;
}

static void one_resource(const struct history *h, const struct timing *t, const struct claims *c,
			 size_t resource, const struct writes *w, bool worst_case,
			 struct split_resource *s)
{
	_cleanup_free_ bool *in = xcalloc(h->nodes.n + 1, sizeof(*in));
	struct gathered g = {h, t, c, w, resource, worst_case, in, {0}};
	const struct sampling_gap *gap = claims__longest_gap(c);

	s->level = -1;
	s->must_ns = s->may_ns = s->outlived_ns = HISTORY_NONE;
	s->reused_epoch = HISTORY_NONE;
	s->same_epoch = -1;
	if (!c->leads || !c->sampled)
		return;
	all_certain(&g, s);
	s->may_ns = possible(h, c, worst_case, t->end_ns);
	in_one_epoch(h, resource, c, s);
	s->must_ns = windows__length(&s->must);
	if (worst_case && s->must_ns && s->same_epoch == 0 && gap &&
	    window__length(gap->w) > c->tolerated_ns)
		s->same_epoch = 1;
	s->level = level_of(h, resource, w, s, g.served);
}

void split__compute(const struct history *h, const struct timing *t, const struct claims *claims,
		    const struct writes *w, bool worst_case, struct split *ret)
{
	ret->level = -1;
	ret->v = xcalloc(h->n_resources + 1, sizeof(*ret->v));
	for (size_t i = 0; i < h->n_resources; i++) {
		one_resource(h, t, &claims[i], i, w, worst_case, &ret->v[i]);
		if (ret->v[i].level > ret->level)
			ret->level = ret->v[i].level;
	}
}

void split__free(struct split *s, size_t n_resources)
{
	for (size_t i = 0; s->v && i < n_resources; i++) {
		free(s->v[i].must.v);
		free(s->v[i].nodes);
	}
	free(s->v);
}
