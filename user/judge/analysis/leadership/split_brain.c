// SPDX-License-Identifier: GPL-2.0-only
/*
 * split_brain.c: finds overlapping claims and what was served during them. The level is the highest
 * of these that applies:
 *
 *   L0  none of the following
 *   L1  two nodes certainly claimed the same resource at the same time
 *   L2  during that overlap, an older claimant or its side served a stale read, or the latest
 *       claimant missed a write of that overlap
 *   L3  during that overlap, two claimants (or their sides) each acknowledged a write
 *   L4  L3, and writes were lost that were acknowledged during the overlap or a fault that it
 *       meets, or the replicas still differed in the final reads
 *   L5  L3, and both still acknowledged writes more than a second after the heal, and after the
 *       start of the overlap
 *
 * An operation was served during an overlap if it lies entirely, from invocation to completion,
 * within a certain overlap. If a partition kept a write from all claimants but one, it may complete
 * later. If it was lost, it may also begin earlier, and complete a second or more into the overlap.
 * A claimant served it if the client sent it to that node or to a follower
 * in its epoch, or if partitions left it no other claimant to reach (connectivity.h). If followers
 * forward writes, an old leader may do so too while it can reach its successor, be it through a relay or
 * past the `match` of a partition. Such a write neither
 * proves L3 nor rules it out. The same holds for a write that an old leader accepts after its
 * successor has, unless it may have forwarded it, whether or not the samples show an overlap.
 * L5 allows one second because the old leader needs a heartbeat interval to learn of the new one. An
 * overlap that is only possible does not raise the level, since every normal failover has one as long
 * as a sampling interval.
 *
 * A single sample proves a claim at one point in time. If another node certainly claimed throughout
 * the interval that contains this point, there was an overlap of unknown length, which counts as
 * one nanosecond.
 *
 * If an epoch is a term, as in Raft, it has at most one leader. Two nodes that lead in the same
 * term violate this, no matter how far apart in time. A node may report its new role before its new
 * term, so a claim that turns into a claim of another epoch within 2 s does not prove that the node
 * was leader in the first one.
 *
 * In a cluster, times come from the clocks of several hosts. Each clock has a known error bound
 * relative to a reference clock in the middle of all of them (history.h). On the reference clock,
 * certain intervals shrink by that error at both ends, and possible intervals grow. An overlap of
 * claims on two hosts is therefore certain only if it is longer than both errors. Claims on the
 * same host are also compared on that host's own clock. All facts about an overlap use the clock on
 * which it was found; only the total length combines all clocks.
 */
#include "judge/analysis/leadership/split_brain.h"
#include "judge/analysis/connectivity.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/leadership/epochs.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/writes.h"
#include "record/reader/history.h"
#include "lib/array.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/json.h"
#include "lib/memory.h"
#include "lib/window.h"
#include "systems/system.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define HEAL_GRACE_NS NS_PER_S
#define EPOCH_LAG_NS (2 * NS_PER_S)

/* ---- the claimants of each overlap ---- */

struct claimant {
	size_t overlap;
	int node;
	int64_t since_ns; /* when its claim began */
	bool stale, acked, acked_after_heal;
	bool maybe_acked; /* a request that may be a write, or a write that it may have forwarded */
	/* Writes that the client says it acknowledged, perhaps as the leader of another partition. */
	int64_t named_acks;
};

struct claimants {
	struct claimant *v; /* sorted by overlap, then node; no duplicates */
	size_t n;
};

ORDER_BY(by_overlap_node, struct claimant, overlap, node);

static void find_claimants(const struct span *s, size_t n, const struct windows *w,
			   struct claimants *p)
{
	size_t m = 0;

	for (size_t i = 0; i < n; i++)
		for (size_t k = windows__after(w, s[i].w.start_ns);
		     k < w->n && w->v[k].start_ns < s[i].w.end_ns; k++)
			*ARRAY_ADD(p->v, p->n) = (struct claimant){k, s[i].node, s[i].w.start_ns};
	if (!p->n)
		return;
	qsort(p->v, p->n, sizeof(*p->v), by_overlap_node);
	for (size_t i = 0; i < p->n; i++)
		if (!m || by_overlap_node(&p->v[m - 1], &p->v[i]) != 0)
			p->v[m++] = p->v[i];
		else if (p->v[i].since_ns < p->v[m - 1].since_ns)
			p->v[m - 1].since_ns = p->v[i].since_ns;
	p->n = m;
}

/* A leader that was unresponsive, and claims the same epoch afterwards, continues its claim. */
static const struct claim *first_part(const struct claims *c, const struct claim *x)
{
	while (x > c->v && x[-1].node == x->node && x[-1].end == CLAIM_GAP)
		x--;
	return x;
}

/* Returns the last claim of @node that may have begun by @at_ns, or NULL. */
static const struct claim *latest_claim(const struct claims *c, int node, int64_t at_ns)
{
	const size_t end = LOWER_BOUND(
		c->n, i,
		c->v[i].node < node || (c->v[i].node == node && c->v[i].outer.start_ns <= at_ns));

	return end && c->v[end - 1].node == node ? &c->v[end - 1] : NULL;
}

/* Moves the start of each claimant back to the first part of its claim, so that it is the older one. */
static void join_claim_parts(const struct claims *c, struct claimants *p)
{
	for (struct claimant *x = p->v; x && x < p->v + p->n; x++) {
		const struct claim *last = latest_claim(c, x->node, x->since_ns);

		if (last && first_part(c, last) != last)
			x->since_ns = first_part(c, last)->inner.start_ns;
	}
}

/* Returns the claimant of overlap @k that served @o, or NULL if that is not known. */
static struct claimant *served_by(struct claimants *p, size_t k, const struct history_op *o,
				  const struct connectivity *c)
{
	struct claimant key = {.overlap = k,
			       .node = workload__server(c->h, (size_t)o->workload, o->node)};
	struct claimant *found =
		p->n ? bsearch(&key, p->v, p->n, sizeof(*p->v), by_overlap_node) : NULL;
	const struct components *g;
	int component = found || !p->n ? -1 : connectivity__component(c, o, &g);
	struct claimant *at;

	if (component < 0)
		return found;
	at = p->v + LOWER_BOUND(p->n, i, p->v[i].overlap < k);
	for (; at < p->v + p->n && at->overlap == k; at++) {
		if (g->of[at->node] != component)
			continue;
		if (found)
			return NULL; /* ambiguous: two claimants on this side */
		found = at;
	}
	return found;
}

/*
 * Returns whether partitions left @o only one claimant of overlap @k until it ended. Otherwise a leader
 * that has stepped down meanwhile may have forwarded it.
 */
static bool reaches_one_claimant(const struct claimants *p, size_t k, const struct history_op *o,
				 const struct connectivity *c)
{
	const struct components *g;
	const int component = connectivity__component(c, o, &g);
	size_t n = 0;

	for (size_t i = 0; i < p->n && component >= 0; i++) {
		if (p->v[i].overlap != k || g->of[p->v[i].node] != component)
			continue;
		if (!components__confine(g, p->v[i].node))
			return false;
		n++;
	}
	return n == 1;
}

/* The claims of one host on its own clock, or those of all hosts on the reference clock. */
struct clock_view {
	int host;   /* or ALL_HOSTS */
	bool outer; /* use the possible intervals instead of the certain ones */
};
#define ALL_HOSTS (-2)

static bool in_view(const struct claim *c, const struct clock_view *v)
{
	return v->host == ALL_HOSTS || c->host == v->host;
}

/* Returns the error bound of a timestamp of @host on the clock of @v. */
static int64_t error_in(const struct history *h, const struct clock_view *v, int host)
{
	return v->host == host ? 0
			       : history__clock_error(h, host) + history__clock_error(h, v->host);
}

struct served {
	bool stale, both, both_after_heal, maybe_both, by_older;
	int64_t unattributed; /* acknowledged writes whose claimant is not known */
	/*
	 * One of them could be harmful without being lost: no check reads it, or it came through a
	 * proxy, through a follower that reports no epoch, or after the heal.
	 */
	bool maybe_harmful;
	bool maybe_after_heal; /* one of them was acknowledged after the heal */
	bool maybe_forwarded;  /* an old leader may have forwarded one of them to its successor */
	bool outlasted;	       /* a write was sent in an overlap, and acknowledged after it */
};

/* The results for one resource, accumulated over all clocks. */
struct split_builder {
	const struct history *h;
	const struct timing *t;
	const struct claims *c;
	const struct writes *w;
	size_t resource;
	bool worst_case;
	bool *in; /* by node: it is a claimant in some overlap */
	struct served served;
};

/* Returns from when on, at or after @t_ns, no fault kept two claimants apart; see connectivity__restored(). */
static int64_t reconnected(const struct split_builder *g, int64_t t_ns, bool certainly)
{
	const int n = (int)g->h->nodes.n;
	int64_t first_ns = INT64_MAX;

	for (int a = 0; a < n; a++)
		for (int b = a + 1; g->in[a] && b < n; b++)
			if (g->in[b])
				first_ns = MIN(first_ns,
					       connectivity__restored(g->h, a, b, t_ns, certainly));
	return first_ns == INT64_MAX ? t_ns : first_ns;
}

/*
 * Adds to @ret the time from the end of each of @faults until the next one, but only if that fault
 * had an overlap, since a later overlap has not outlived it. A fault that overlaps one of @except
 * is left out. @error_ns is that of the heal.
 */
static void add_healed(const struct split_builder *g, const struct windows *faults,
		       const struct windows *except, const struct windows *must, int64_t error_ns,
		       struct windows *ret)
{
	for (size_t i = 0; i < faults->n; i++) {
		struct window w;

		if (!windows__overlap(must, faults->v[i]) || windows__overlap(except, faults->v[i]))
			continue;
		w = (struct window){reconnected(g, faults->v[i].end_ns, false) + error_ns,
				    i + 1 < faults->n ? faults->v[i + 1].start_ns : INT64_MAX};
		if (window__exists(w))
			*ARRAY_ADD(ret->v, ret->n) = w;
	}
}

/*
 * Returns the times after the heals, which may overlap. The end of a partition is a heal unless the
 * leaders still cannot reach each other, and so is that of another fault if only a background remains.
 */
static struct windows find_healed(const struct split_builder *g, const struct windows *must,
				  int64_t error_ns)
{
	const struct timing *t = g->t;
	const struct windows none = {0};
	struct windows healed = {0};

	add_healed(g, &t->cut, &none, must, error_ns, &healed);
	add_healed(g, &t->foreground, t->partitioned ? &t->cut : &none, must, error_ns, &healed);
	return healed;
}

/*
 * An overlap may only begin after the heal, as when a paused leader returns. Adds each such one of
 * @must to @ret, up to the next fault.
 */
static void add_late_overlaps(const struct windows *faults, const struct windows *must,
			      int64_t error_ns, struct windows *ret)
{
	for (size_t i = 0; i < must->n; i++) {
		const int64_t start_ns = must->v[i].start_ns;
		const size_t next = windows__after(faults, start_ns);

		if (next)
			*ARRAY_ADD(ret->v, ret->n) = (struct window){
				start_ns + error_ns,
				next < faults->n ? MIN(must->v[i].end_ns, faults->v[next].start_ns)
						 : must->v[i].end_ns};
	}
}

/* Returns whether a fault that can hide a leader from the probes ended in the second before @at_ns. */
static bool follows_outage(const struct history *h, int64_t at_ns)
{
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		const size_t k = windows__after(&f->actual, at_ns);

		if (k && !f->command && history_fault__is_outage(f) &&
		    at_ns - f->actual.v[k - 1].end_ns <= NS_PER_S)
			return true;
	}
	return false;
}

/* Returns the longest overlap of @must that began directly after such a fault, up to the next partition; or HISTORY_NONE. */
static int64_t overlap_on_return(const struct history *h, const struct timing *t,
				 const struct windows *must)
{
	int64_t longest = HISTORY_NONE;

	for (size_t i = 0; i < must->n; i++) {
		struct window w = must->v[i];
		const size_t next = windows__after(&t->cut, w.start_ns);

		if (t->partitioned && next < t->cut.n)
			w.end_ns = MIN(w.end_ns, t->cut.v[next].start_ns);
		if (window__exists(w) && follows_outage(h, w.start_ns))
			longest = MAX(longest, window__length(w));
	}
	return longest;
}

/* Removes the time from each of @healed that the old leader needs to learn of the new one. */
static void skip_grace(struct windows *healed)
{
	size_t n = 0;

	for (size_t i = 0; i < healed->n; i++) {
		healed->v[n] =
			(struct window){healed->v[i].start_ns + HEAL_GRACE_NS, healed->v[i].end_ns};
		n += window__exists(healed->v[n]);
	}
	healed->n = n;
	windows__merge(healed);
}

static bool is_after_heal(const struct windows *healed, const struct history_op *o,
			  int64_t error_ns)
{
	const size_t k = windows__after(healed, o->invoke_ns);

	return k < healed->n && o->invoke_ns > healed->v[k].start_ns + error_ns &&
	       o->return_ns <= healed->v[k].end_ns;
}

static void add_claimants(const struct claimants *p, struct served *ret)
{
	int64_t first_acked_ns = INT64_MAX, latest_ns = INT64_MIN; /* when the claims began */
	size_t acked = 0, after_heal = 0, maybe = 0;

	for (size_t i = 0; i < p->n; i++) {
		if (i && p->v[i].overlap != p->v[i - 1].overlap) {
			acked = after_heal = maybe = 0;
			first_acked_ns = INT64_MAX;
			latest_ns = INT64_MIN;
		}
		if (p->v[i].acked && p->v[i].since_ns < first_acked_ns)
			first_acked_ns = p->v[i].since_ns;
		if (p->v[i].since_ns > latest_ns)
			latest_ns = p->v[i].since_ns;
		ret->by_older |= first_acked_ns < latest_ns;
		acked += p->v[i].acked;
		after_heal += p->v[i].acked_after_heal;
		maybe += p->v[i].acked || p->v[i].maybe_acked;
		ret->maybe_both |= maybe > 1;
		ret->stale |= p->v[i].stale;
		ret->both |= acked > 1;
		ret->both_after_heal |= after_heal > 1;
	}
}

/*
 * A follower forwards a write to the leader of its epoch. Returns that claimant of overlap @k, or
 * NULL if it is not known.
 */
static struct claimant *forwarded_to(const struct split_builder *g, struct claimants *p, size_t k,
				     const struct history_op *o)
{
	const int server = workload__server(g->h, (size_t)o->workload, o->node);
	struct claimant key = {.overlap = k, .node = -1};
	struct history_role role;

	if (o->kind == OP_READ || server < 0 ||
	    !roles__during(g->h, g->resource, server, o, &role) || role.claim ||
	    role.epoch == HISTORY_NONE)
		return NULL;
	for (const struct claim *x = g->c->v; x < g->c->v + g->c->n; x++) {
		if (x->epoch != role.epoch)
			continue;
		if (key.node >= 0 && key.node != x->node)
			return NULL;
		key.node = x->node;
	}
	return p->n ? bsearch(&key, p->v, p->n, sizeof(*p->v), by_overlap_node) : NULL;
}

/* Returns, by node, the name under which it reports itself as the leader. The caller frees it. */
static const char **leader_names(const struct history *h, size_t resource)
{
	const char **names = xcalloc(h->nodes.n + 1, sizeof(*names));

	for (size_t i = 0; i < h->n_roles; i++)
		if (h->roles[i].resource == (int)resource && h->roles[i].claim &&
		    h->roles[i].leader)
			names[h->roles[i].node] = h->roles[i].leader;
	return names;
}

/* Returns the claimant of overlap @k that the client of the write @o names as its server, or NULL. */
static struct claimant *named_by(struct claimants *p, size_t k, const struct history_op *o,
				 const char **names)
{
	if (!o->server || o->kind != OP_ADD)
		return NULL;
	for (size_t i = LOWER_BOUND(p->n, j, p->v[j].overlap < k); i < p->n && p->v[i].overlap == k;
	     i++)
		if (!strcmp(names[p->v[i].node] ?: "", o->server))
			return &p->v[i];
	return NULL;
}

/* Returns whether some client names its server as one of @names, so that the two can be compared. */
static bool clients_use_names(const struct history *h, const char **names)
{
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		for (size_t k = 0; o.server && k < h->nodes.n; k++)
			if (names[k] && !strcmp(names[k], o.server))
				return true;
	}
	return false;
}

static bool all_have_names(const struct claimants *p, const char **names)
{
	for (size_t i = 0; i < p->n; i++)
		if (!names[p->v[i].node])
			return false;
	return true;
}

/*
 * Named acknowledgements are harmless if no other claimant of the overlap has acknowledged anything.
 * Returns the number of the others.
 */
static int64_t conflicting_acks(const struct claimants *p)
{
	int64_t sum = 0;

	for (size_t i = 0; i < p->n;) {
		const size_t overlap = p->v[i].overlap;
		int64_t named = 0, serving = 0;

		for (; i < p->n && p->v[i].overlap == overlap; i++) {
			named += p->v[i].named_acks;
			serving += p->v[i].named_acks || p->v[i].acked || p->v[i].maybe_acked;
		}
		sum += serving > 1 ? named : 0;
	}
	return sum;
}

/* Returns false if @o went through a proxy, which may have sent it to any claimant. */
static bool is_sent_to_member(const struct split_builder *g, const struct history_op *o)
{
	const struct history_nodes *members = &g->h->resources[g->resource].nodes;
	const int server = workload__server(g->h, (size_t)o->workload, o->node);

	for (size_t i = 0; i < members->n; i++)
		if (members->v[i] == server)
			return true;
	return false;
}

enum { CREATED = 201, ACCEPTED = 202, FOUND = 302, SEE_OTHER = 303 };

/*
 * An error that the user expects acknowledges nothing, nor does a redirection, except to the result.
 * The status 302 may lead there, or to the leader.
 */
static bool may_be_write(const struct history *h, const struct history_op *o)
{
	const struct history_workload *w = &h->workloads[o->workload];

	/* A custom system records the status only of a failure. */
	return w->opaque || w->command.exists ||
	       (w->writes && (!o->status || o->status / 100 == 2 || o->status == FOUND ||
			      o->status == SEE_OTHER));
}

static bool may_change_data(const struct history *h, const struct history_op *o)
{
	return o->kind == OP_REQUEST ? may_be_write(h, o)
				     : o->kind == OP_ADD && history_op__changes_data(o);
}

/*
 * Many APIs read by POST, so that is a write only if it has created something. The status 202 says
 * that the request has not been carried out yet.
 */
static bool is_certain_write(const struct history *h, const struct history_op *o)
{
	const char *method = h->workloads[o->workload].method ?: "POST";

	return o->status == CREATED ||
	       (strcmp(method, "POST") != 0 && o->status != ACCEPTED && o->status / 100 != 3);
}

/*
 * Returns whether @overlap is why @o, which the side of @c served, missed a write of @acked_ns. Without it, a follower
 * of the latest claimant would lag as well, and that claimant would lack the last writes of its predecessor.
 */
static bool is_stale_by_overlap(const struct history *h, const struct claimants *p,
				const struct claimant *c, const struct history_op *o,
				int64_t acked_ns, struct window overlap)
{
	for (const struct claimant *x = p->v; x < p->v + p->n; x++)
		if (x->overlap == c->overlap && x != c && x->since_ns >= c->since_ns)
			return true;
	return c->node == workload__server(h, (size_t)o->workload, o->node) &&
	       acked_ns >= overlap.start_ns;
}

/* Returns whether @c has a successor, to which it may have forwarded @o although it still claimed. */
static bool may_know_successor(const struct claimants *p, const struct claimant *c,
			       const struct history_op *o, const struct connectivity *parts)
{
	bool is_older = false;

	for (const struct claimant *x = p->v; x < p->v + p->n; x++)
		is_older |= x->overlap == c->overlap && x->since_ns > c->since_ns;
	return is_older && !reaches_one_claimant(p, c->overlap, o, parts);
}

/* Returns whether the leader of @resource is the one that serves @o. */
static bool is_for_resource(const struct history *h, const struct history_op *o, size_t resource)
{
	const struct history_resource *r = &h->resources[resource];

	return !r->metadata && resource__serves(h, (size_t)o->workload, resource) &&
	       (!o->has_partition || r->partition == HISTORY_NONE || o->partition == r->partition);
}

static bool is_accepted_write(const struct history *h, const struct history_op *o)
{
	return o->outcome == OP_OK && may_change_data(h, o) && o->status != FOUND;
}

/* The user may expect the status of a refusal or a redirection, which makes it a success. */
static bool is_refused_write(const struct history *h, const struct history_op *o)
{
	if (o->outcome == OP_OK)
		return o->kind == OP_REQUEST && !is_accepted_write(h, o);
	return o->kind != OP_READ &&
	       (o->cause == CAUSE_ERROR_RESPONSE || o->cause == CAUSE_READ_ONLY);
}

static bool is_sent_to_follower(const struct history *h, size_t resource,
				const struct history_op *o)
{
	struct history_role role;

	return roles__during(h, resource, workload__server(h, (size_t)o->workload, o->node), o,
			     &role) &&
	       !role.claim;
}

/* Returns whether nothing shows to which leader the server of @o forwards. */
static bool is_sent_to_follower_without_epoch(const struct split_builder *g,
					      const struct history_op *o)
{
	struct history_role role;

	return roles__during(g->h, g->resource,
			     workload__server(g->h, (size_t)o->workload, o->node), o, &role) &&
	       !role.claim && role.epoch == HISTORY_NONE;
}

/* Returns whether no fault and no election kept a follower from forwarding @o. */
static bool had_stable_leader(const struct split_builder *g, const struct history_op *o)
{
	if (windows__overlap(&g->t->faults, (struct window){o->invoke_ns, o->return_ns + 1}))
		return false;
	for (size_t i = 0; i < g->c->n; i++)
		if (g->c->v[i].inner.start_ns + HEAL_GRACE_NS <= o->invoke_ns &&
		    o->return_ns <= g->c->v[i].inner.end_ns)
			return true;
	return false;
}

/*
 * Returns, by workload, whether a follower has accepted its writes. That an old leader accepts them
 * then may not show that it acts as one. The write path of an old leader may lag behind its status,
 * so it counts as a follower only @grace_ns after it has stepped down, and not if the nodes that have
 * never led refuse writes under a stable leader. The caller frees the result.
 */
static bool *accepted_by_followers(const struct split_builder *g, int64_t grace_ns)
{
	const struct history *h = g->h;
	bool *v = xcalloc(h->n_workloads + 1, sizeof(*v));
	_cleanup_free_ bool *by_old_leader = xcalloc(h->n_workloads + 1, sizeof(*v));
	_cleanup_free_ bool *refused = xcalloc(h->n_workloads + 1, sizeof(*v));

	for (size_t i = 0; i < h->n_ops; i++) {
		struct history_op o = history__op(h, i);
		const int w = o.workload;
		const bool has_led =
			latest_claim(g->c, workload__server(h, (size_t)w, o.node), o.invoke_ns);
		bool *fact = NULL;

		if (is_accepted_write(h, &o))
			fact = has_led ? &by_old_leader[w] : &v[w];
		else if (!has_led && !refused[w] && is_refused_write(h, &o) &&
			 had_stable_leader(g, &o))
			fact = &refused[w];
		o.invoke_ns -= has_led ? grace_ns : 0;
		if (fact && !*fact && !v[w])
			*fact = is_sent_to_follower(h, g->resource, &o);
	}
	for (size_t w = 0; w < h->n_workloads; w++)
		v[w] |= by_old_leader[w] && !refused[w];
	return v;
}

/* Returns the claim under which the server of @o has acknowledged it, if it may be a write; or NULL. */
static const struct claim *claim_of_write(const struct split_builder *g, const struct history_op *o)
{
	const struct history *h = g->h;

	if (!is_accepted_write(h, o) || o->server || h->workloads[o->workload].routes ||
	    g->c->independent[o->workload] || !is_for_resource(h, o, g->resource))
		return NULL;
	return latest_claim(g->c, workload__server(h, (size_t)o->workload, o->node), o->return_ns);
}

/* The end of a pause is recorded after the processes have resumed. */
#define RESUME_NS (100 * NS_PER_MS)

/* Returns the earliest time at which @node can have carried out @o, which may have found it paused. */
static int64_t earliest_effect(const struct history *h, int node, const struct history_op *o)
{
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		const size_t k = windows__after(&f->certain, o->invoke_ns);

		if (f->pause && history_fault__has_processes_of(h, f, node) && k < f->certain.n &&
		    f->certain.v[k].start_ns <= o->invoke_ns &&
		    f->certain.v[k].end_ns - RESUME_NS <= o->return_ns)
			return MAX(o->invoke_ns, f->certain.v[k].end_ns - RESUME_NS);
	}
	return o->invoke_ns;
}

/* Returns the claim of @node at the end of @o if it is another node's, and newer than @old; or NULL. */
static const struct claim *successor(const struct claims *c, const struct claim *old, int node,
				     const struct history_op *o)
{
	const struct claim *next = latest_claim(c, node, o->return_ns);

	return next && node != old->node &&
			       first_part(c, old)->inner.start_ns <
				       first_part(c, next)->inner.start_ns
		       ? next
		       : NULL;
}

/* Returns whether the write @o of @node was carried out after the write @first had ended. */
static bool is_late(const struct history *h, int node, const struct history_op *o,
		    const struct history_op *first)
{
	const struct clock_view view = {.host = first->host};

	return first->return_ns &&
	       first->return_ns + error_in(h, &view, o->host) < earliest_effect(h, node, o);
}

static bool may_reach(const struct connectivity *c, const struct history_op *o, int node)
{
	const struct components *g;
	const int component = connectivity__component(c, o, &g);

	return component < 0 || g->of[node] == component || !components__confine(g, node);
}

/* Returns whether a pause has hidden @old, and its node had not been seen to step down when @o ended. */
static bool may_have_resumed_as_leader(const struct split_builder *g, const struct claim *old,
				       const struct history_op *o)
{
	const struct history *h = g->h;
	bool paused = false;

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		paused |= f->pause && history_fault__has_processes_of(h, f, old->node) &&
			  windows__overlap(&f->actual,
					   (struct window){first_part(g->c, old)->inner.start_ns,
							   o->return_ns});
	return paused && roles__last_claimed(h, g->resource, old->node, o->return_ns);
}

static bool had_stepped_down(const struct split_builder *g, int node, const struct history_op *o)
{
	return !roles__last_claimed(g->h, g->resource, node, o->invoke_ns - HEAL_GRACE_NS) &&
	       !roles__last_claimed(g->h, g->resource, node, o->return_ns);
}

/*
 * Returns whether an old leader acknowledged a write that reached it after its successor had acknowledged
 * one, and cannot have forwarded it. No correct handover does that, however short it is. One that was
 * lost was hardly forwarded, unless the node had long been a follower. A leader that resumes may have
 * carried it out, unless a check has found it, and the system is built in, so that its followers are
 * known to forward.
 */
static bool has_late_write(const struct split_builder *g)
{
	const struct history *h = g->h;
	_cleanup_(connectivity__free) struct connectivity c = {0};
	const bool is_custom = !system__find(h->resources[g->resource].system);
	_cleanup_free_ bool *forwarded = accepted_by_followers(g, HEAL_GRACE_NS);
	/* By claim: its first write, whose return_ns is 0 if there is none. */
	_cleanup_free_ struct history_op *first = xcalloc(g->c->n + 1, sizeof(*first));

	connectivity__compute(h, &h->resources[g->resource].nodes, &c);
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const struct claim *claim = claim_of_write(g, &o);
		bool late = false, may_forward = false;

		if (!claim)
			continue;
		if (!first[claim - g->c->v].return_ns &&
		    (!forwarded[o.workload] ||
		     (o.invoke_ns >= claim->inner.start_ns && o.return_ns <= claim->inner.end_ns)))
			first[claim - g->c->v] = o;
		for (size_t k = 0; k < h->nodes.n; k++) {
			const struct claim *next = successor(g->c, claim, (int)k, &o);

			late |= next && is_late(h, claim->node, &o, &first[next - g->c->v]);
			may_forward |=
				next && forwarded[o.workload] && may_reach(&c, &o, next->node);
		}
		if (!late)
			continue;
		/* Any node of an HTTP service may be right to serve it. */
		may_forward |= forwarded[o.workload] && o.kind == OP_REQUEST;
		if (!may_forward || (g->w->op_lost[i] && !had_stepped_down(g, claim->node, &o)) ||
		    ((o.kind == OP_REQUEST || is_custom) &&
		     may_have_resumed_as_leader(g, claim, &o)))
			return true;
	}
	return false;
}

/*
 * Write @i was sent to a claimant during @overlap, and acknowledged after it. If followers accept writes, the
 * claimant may have forwarded it after stepping down. Returns whether it may just as well have carried it out.
 */
static bool may_be_own_write(const struct split_builder *g, size_t i, const struct history_op *o,
			     struct window overlap)
{
	return g->w->op_lost[i] ||
	       (o->kind == OP_REQUEST && o->return_ns <= overlap.end_ns + HEAL_GRACE_NS);
}

/* The reads that measure staleness are served like those of the clients. Their clock is known only on a single host. */
static void add_stale_samples(const struct split_builder *g, const struct windows *must,
			      struct claimants *p)
{
	const struct history *h = g->h;

	for (size_t i = 0; i < h->n_replica_samples && h->n_hosts <= 1; i++) {
		const struct history_replica_sample *s = &h->replica_samples[i];
		const struct history_op o = {.workload = s->workload, .node = s->node};
		struct claimant key = {.overlap = windows__after(must, s->lacked_ns),
				       .node = workload__server(h, (size_t)s->workload, s->node)};
		struct claimant *c = bsearch(&key, p->v, p->n, sizeof(*p->v), by_overlap_node);

		if (c && s->lacks_from_ns != HISTORY_NONE &&
		    s->lacked_ns >= must->v[key.overlap].start_ns &&
		    s->t_ns <= must->v[key.overlap].end_ns && is_for_resource(h, &o, g->resource) &&
		    !g->c->independent[s->workload])
			c->stale |= is_stale_by_overlap(h, p, c, &o, s->lacks_from_ns,
							must->v[key.overlap]);
	}
}

/* Adds what was served during the overlaps @must of @view. */
static void find_served(struct split_builder *g, const struct clock_view *view,
			const struct windows *must, const struct windows *healed,
			struct claimants *p)
{
	_cleanup_(connectivity__free) struct connectivity c = {0};
	const struct history *h = g->h;
	_cleanup_free_ const char **names = NULL;
	_cleanup_free_ bool *any_role = NULL;
	_cleanup_free_ bool *forwards = NULL;
	int64_t unattributed = 0, conflicting;
	bool comparable;

	if (!must->n)
		return;
	names = leader_names(h, g->resource);
	any_role = accepted_by_followers(g, 0);
	forwards = accepted_by_followers(g, HEAL_GRACE_NS);
	/* Replicas that end up with different data have executed writes themselves. */
	for (size_t w = 0; w < h->n_workloads; w++)
		forwards[w] &= g->w->all.diverged <= 0;
	comparable = all_have_names(p, names) && clients_use_names(h, names);
	connectivity__compute(h, &h->resources[g->resource].nodes, &c);
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op op = history__op(h, i), *o = &op;
		int64_t error = error_in(h, view, o->host);
		struct claimant *claimant, *named;
		bool may_forward;
		size_t k;

		if (o->outcome != OP_OK || !(may_change_data(h, o) || g->w->op_stale[i]))
			continue;
		k = windows__after(must, o->invoke_ns - error);
		if (k == must->n ||
		    MAX(o->invoke_ns, o->return_ns - HEAL_GRACE_NS) - error < must->v[k].start_ns ||
		    !is_for_resource(h, o, g->resource) || g->c->independent[o->workload])
			continue;
		if ((o->invoke_ns - error < must->v[k].start_ns ||
		     o->return_ns + error > must->v[k].end_ns) &&
		    (o->kind == OP_READ || !reaches_one_claimant(p, k, o, &c))) {
			/* It may have been committed in the overlap, and only its response was late. */
			claimant = served_by(p, k, o, &c);
			if (claimant && o->kind != OP_READ &&
			    (!any_role[o->workload] || may_be_own_write(g, i, o, must->v[k])) &&
			    o->invoke_ns - error >= must->v[k].start_ns && !o->server)
				claimant->maybe_acked = g->served.outlasted = true;
			continue;
		}
		/* It may have been committed before the overlap, and only its response was late. */
		if (o->invoke_ns - error < must->v[k].start_ns && !g->w->op_lost[i]) {
			unattributed++;
			g->served.maybe_harmful |= o->kind == OP_REQUEST;
			continue;
		}
		/* The partition is that of the resource, so the server that is named is certain. */
		claimant = o->has_partition && h->resources[g->resource].partition != HISTORY_NONE
				   ? named_by(p, k, o, names)
				   : NULL;
		if (!claimant)
			claimant = served_by(p, k, o, &c) ?: forwarded_to(g, p, k, o);
		/* Without proof that writes are forwarded, only those around the step-down are in doubt. */
		may_forward = forwards[o->workload] ||
			      (any_role[o->workload] &&
			       o->return_ns >= must->v[k].end_ns - HEAL_GRACE_NS);
		if (claimant && o->kind == OP_ADD && may_forward && !o->server &&
		    !g->w->op_lost[i] && may_know_successor(p, claimant, o, &c)) {
			claimant->maybe_acked = g->served.maybe_forwarded = true;
			g->served.maybe_after_heal |= is_after_heal(healed, o, error);
			unattributed++;
			continue;
		}
		named = claimant ? NULL : named_by(p, k, o, names);
		/* The client has chosen another server, as the leader of other data. */
		if (!claimant && !named && comparable && o->server && o->kind == OP_ADD &&
		    h->workloads[o->workload].routes)
			continue;
		g->served.maybe_after_heal |=
			!claimant && o->kind != OP_READ && is_after_heal(healed, o, error);
		if (named) {
			named->named_acks++;
		} else if (!claimant) {
			unattributed += o->kind != OP_READ;
			g->served.maybe_harmful |=
				o->kind == OP_REQUEST ||
				(o->kind != OP_READ && (!is_sent_to_member(g, o) ||
							is_sent_to_follower_without_epoch(g, o) ||
							is_after_heal(healed, o, error)));
		} else if (o->kind == OP_READ) {
			claimant->stale |= is_stale_by_overlap(h, p, claimant, o,
							       o->invoke_ns - g->w->staleness_ns[i],
							       must->v[k]);
		} else if (o->kind == OP_REQUEST &&
			   (any_role[o->workload] || !is_certain_write(h, o))) {
			claimant->maybe_acked = true;
		} else {
			claimant->acked = true;
			claimant->acked_after_heal |= is_after_heal(healed, o, error);
		}
	}
	add_stale_samples(g, must, p);
	add_claimants(p, &g->served);
	conflicting = conflicting_acks(p);
	unattributed += conflicting;
	g->served.maybe_harmful |= conflicting > 0;
	if (unattributed > g->served.unattributed)
		g->served.unattributed = unattributed;
}

/* ---- one resource ---- */

static bool has_sampling_gap(const struct claims *c, struct window w)
{
	for (size_t i = 0; i < c->n_gaps; i++)
		if (!c->gaps[i].unresponsive && window__exists(window__intersect(c->gaps[i].w, w)))
			return true;
	return false;
}

/* Returns how much of @healed the overlaps @w cover until they are seen to pause for over a second. */
static int64_t length_from_heal(const struct claims *c, const struct windows *w,
				struct window healed)
{
	int64_t sum = 0, last_ns = healed.start_ns;

	for (size_t i = windows__after(w, healed.start_ns);
	     i < w->n && w->v[i].start_ns < healed.end_ns; i++) {
		const struct window pause = {last_ns, w->v[i].start_ns};

		if (window__length(pause) > NS_PER_S && !has_sampling_gap(c, pause))
			break;
		sum += window__length(window__intersect(w->v[i], healed));
		last_ns = w->v[i].end_ns;
	}
	return sum;
}

struct term_span {
	int64_t epoch;
	struct span span;
};

ORDER_BY(by_epoch_time, struct term_span, epoch, span.w.start_ns, span.node);

static struct window claim_window(const struct history *h, const struct claim *c,
				  const struct clock_view *v)
{
	struct window w = v->outer ? c->outer : c->inner;
	int64_t error = error_in(h, v, c->host);

	w.start_ns += v->outer ? -error : error;
	w.end_ns += v->outer ? error : -error;
	return w;
}

/*
 * Returns whether two of @claims certainly claimed the same epoch at the same time, on the clock of
 * @view. @v is scratch space for @n elements.
 */
static bool overlap_in_epoch(const struct history *h, const struct claim *const *claims, size_t n,
			     const struct clock_view *view, struct term_span *v)
{
	const struct term_span *latest = NULL;
	size_t m = 0;

	for (size_t i = 0; i < n; i++) {
		struct window w = claim_window(h, claims[i], view);

		if (in_view(claims[i], view) && w.start_ns < w.end_ns)
			v[m++] = (struct term_span){claims[i]->epoch, {claims[i]->node, w}};
	}
	qsort(v, m, sizeof(*v), by_epoch_time);
	/* The claims of one node never overlap, so only the one that ends last matters. */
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

/* Returns whether the epochs of the system @name are terms, each of which has at most one leader. */
static bool has_terms(const char *name)
{
	const struct system *system = system__find(name);

	return !system || !system->role.shares_epochs;
}

static bool is_single(const struct claim *c)
{
	return c->inner.start_ns > c->inner.end_ns;
}

/*
 * Finds two nodes that were leader in the same term, one after the other. @v is sorted by node, then time.
 * @scratch has space for @n elements.
 */
static void find_reused_term(const struct claim *const *v, size_t n, struct term_span *scratch,
			     struct split_resource *s)
{
	size_t m = 0;

	for (size_t i = 0; i < n; i++) {
		bool continued = i && v[i - 1]->node == v[i]->node && v[i - 1]->end == CLAIM_EPOCH;

		if ((v[i]->end == CLAIM_EPOCH && window__length(v[i]->inner) <= EPOCH_LAG_NS) ||
		    (continued && is_single(v[i])))
			continue;
		scratch[m++] = (struct term_span){v[i]->epoch, {v[i]->node, v[i]->outer}};
	}
	qsort(scratch, m, sizeof(*scratch), by_epoch_time);
	for (size_t i = 1; i < m && s->reused_epoch == HISTORY_NONE; i++)
		if (scratch[i].epoch == scratch[i - 1].epoch &&
		    scratch[i].span.node != scratch[i - 1].span.node) {
			s->reused_epoch = scratch[i].epoch;
			s->reused_by[0] = scratch[i - 1].span.node;
			s->reused_by[1] = scratch[i].span.node;
		}
}

/*
 * Determines whether two nodes were leader in the same epoch. A node whose epoch has decreased may
 * have forgotten its term, which is how Raft gets two leaders in one. Or its epochs are no terms,
 * so they prove nothing unless the claims also overlapped.
 */
static void check_epochs(const struct history *h, size_t resource, const struct claims *c,
			 struct split_resource *s)
{
	_cleanup_free_ const struct claim **v = xcalloc(c->n + 1, sizeof(*v));
	_cleanup_free_ struct term_span *scratch = xcalloc(c->n + 1, sizeof(*scratch));
	_cleanup_free_ const struct claim **plausible = xcalloc(c->n + 1, sizeof(*plausible));
	bool overlapped, implausible = false;
	size_t n = 0, n_plausible = 0;
	struct epoch_anomaly d;

	/* The claims are sorted by node. */
	for (const struct claim *x = c->v; x && x < c->v + c->n; x++) {
		if (x == c->v || x->node != x[-1].node)
			implausible = epochs__implausible(h, resource, x->node, &d);
		if (x->epoch >= 0 && (!implausible || d.now < d.before))
			v[n++] = x;
		if (x->epoch >= 0 && !implausible)
			plausible[n_plausible++] = x;
	}
	overlapped = overlap_in_epoch(h, v, n, &(struct clock_view){.host = ALL_HOSTS}, scratch);
	for (size_t i = 0; i < h->n_hosts && !overlapped; i++)
		overlapped =
			overlap_in_epoch(h, v, n, &(struct clock_view){.host = (int)i}, scratch);
	if (!overlapped && has_terms(h->resources[resource].system))
		find_reused_term(plausible, n_plausible, scratch, s);
	s->same_epoch = overlapped || s->reused_epoch != HISTORY_NONE ? 1 : n_plausible ? 0 : -1;
}

ORDER_BY(by_start, struct span, w.start_ns);

/*
 * Among the spans so far: the one that ends last, and the one that ends last among those of other
 * nodes.
 */
struct latest_spans {
	struct span first, second;
};

static void latest_spans__add(struct latest_spans *r, const struct span *s)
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
 * Adds a span of 1 ns for each single-sample claim that falls within another node's claim. @v has
 * @n spans, and capacity for all claims.
 */
static void add_single_samples(const struct history *h, const struct claims *c,
			       const struct clock_view *view, struct span *v, size_t *n)
{
	const struct span none = {-1, {INT64_MIN, INT64_MIN}};
	_cleanup_free_ struct latest_spans *latest = xcalloc(*n + 1, sizeof(*latest));
	size_t m = *n;

	qsort(v, m, sizeof(*v), by_start);
	for (size_t i = 0; i < m; i++) {
		latest[i] = i ? latest[i - 1] : (struct latest_spans){none, none};
		latest_spans__add(&latest[i], &v[i]);
	}
	for (size_t i = 0; i < c->n; i++) {
		int64_t error = error_in(h, view, c->v[i].host);
		int64_t sent = c->v[i].inner.end_ns - error,
			received = c->v[i].inner.start_ns + error;
		int64_t middle = sent + (received - sent) / 2;
		const struct span *other;
		size_t lo = LOWER_BOUND(m, k, v[k].w.start_ns <= sent);

		if (!in_view(&c->v[i], view) || !is_single(&c->v[i]) || !lo)
			continue;
		other = latest[lo - 1].first.node != c->v[i].node ? &latest[lo - 1].first
								  : &latest[lo - 1].second;
		if (other->node >= 0 && other->w.end_ns > received)
			v[(*n)++] = (struct span){c->v[i].node, {middle, middle + 1}};
	}
}

/*
 * Returns the claims of @view as spans, truncated at @end_ns. With @worst_case, the sampling gaps
 * that are not tolerated are included. The caller frees the result.
 */
static struct span *spans_of(const struct history *h, const struct claims *c,
			     const struct clock_view *view, bool worst_case, int64_t end_ns,
			     size_t *ret_n)
{
	struct span *v = xcalloc(c->n + c->n_gaps + 1, sizeof(*v));
	size_t n = 0;

	for (size_t i = 0; i < c->n; i++) {
		struct window w = claim_window(h, &c->v[i], view);

		if (in_view(&c->v[i], view) && w.start_ns < w.end_ns)
			v[n++] = (struct span){c->v[i].node, w};
	}
	if (!view->outer)
		add_single_samples(h, c, view, v, &n);
	for (size_t i = 0; worst_case && i < c->n_gaps; i++)
		if (!c->gaps[i].unresponsive && window__length(c->gaps[i].w) > c->tolerated_ns)
			v[n++] = (struct span){c->gaps[i].node, c->gaps[i].w};
	/* Probes continue during the final reads, which are not part of the timeline. */
	for (size_t i = 0; i < n; i++)
		v[i].w.end_ns = v[i].w.end_ns < end_ns ? v[i].w.end_ns : end_ns;
	*ret_n = n;
	return v;
}

static struct windows possible_overlaps(const struct history *h, const struct claims *c,
					bool worst_case, int64_t end_ns)
{
	const struct clock_view all = {ALL_HOSTS, true};
	size_t n;
	_cleanup_free_ struct span *spans = spans_of(h, c, &all, worst_case, end_ns, &n);

	return overlap__sweep(spans, n, h->nodes.n);
}

/*
 * Returns the times in which the overlaps @must can explain a lost write: with a margin for the
 * sampling, and with the faults that they meet, in all of which an old leader accepts writes.
 */
static struct windows times_of_overlaps(const struct timing *t, const struct windows *must)
{
	struct windows ret = {0};

	for (size_t i = 0; i < must->n; i++)
		*ARRAY_ADD(ret.v, ret.n) = must->v[i];
	for (size_t i = 0; i < t->faults.n; i++)
		if (windows__overlap(must, t->faults.v[i]))
			*ARRAY_ADD(ret.v, ret.n) = t->faults.v[i];
	for (size_t i = 0; i < ret.n; i++)
		ret.v[i] =
			(struct window){ret.v[i].start_ns - NS_PER_S, ret.v[i].end_ns + NS_PER_S};
	windows__merge(&ret);
	return ret;
}

/* Returns whether data was lost in the overlaps @must or, unless @proven, may have been. */
static bool lost_data(const struct split_builder *g, const struct windows *must, bool proven)
{
	_cleanup_(cleanup_windows) struct windows times = times_of_overlaps(g->t, must);
	const struct history *h = g->h;

	for (size_t i = 0; i < h->n_workloads; i++) {
		const struct workload_writes *x = &g->w->workloads[i];

		if (resource__serves(h, i, g->resource) &&
		    (x->diverged > 0 || (!proven && x->lost > x->lost_proved)))
			return true;
	}
	for (size_t i = 0; i < h->n_ops; i++) {
		struct history_op o;

		if (!g->w->op_lost[i])
			continue;
		o = history__op(h, i);
		if (resource__serves(h, (size_t)o.workload, g->resource) &&
		    windows__overlap(&times, (struct window){o.invoke_ns, o.return_ns + 1}))
			return true;
	}
	return false;
}

static int level_of(struct served served, bool data_loss)
{
	if (!served.both)
		return served.stale ? 2 : 1;
	if (served.both_after_heal)
		return 5;
	return data_loss ? 4 : 3;
}

static void cleanup_claimants(struct claimants *p)
{
	free(p->v);
}

/* Returns the longest time for which @overlaps outlived a heal, or HISTORY_NONE. */
static int64_t time_after_heals(const struct split_builder *g, const struct windows *overlaps,
				const struct windows *healed)
{
	int64_t longest = g->t->cut.n > (g->t->heal_ns == HISTORY_NONE) ? 0 : HISTORY_NONE;

	for (size_t i = 0; i < healed->n; i++)
		longest = MAX(longest,
			      length_from_heal(g->c, overlaps, healed->v[i]) ?: HISTORY_NONE);
	return MAX(longest, overlap_on_return(g->h, g->t, overlaps));
}

/* A certain overlap may have begun and ended anywhere between two samples. */
static void add_possible(const struct split_builder *g, struct split_resource *s)
{
	_cleanup_(cleanup_windows) struct windows may =
		possible_overlaps(g->h, g->c, g->worst_case, g->t->end_ns);
	_cleanup_(cleanup_windows) struct windows healed = {0};
	size_t n = 0;

	s->may_ns = windows__length(&may);
	for (size_t i = 0; i < may.n; i++)
		if (windows__overlap(&s->must, may.v[i]))
			may.v[n++] = may.v[i];
	may.n = n;
	healed = find_healed(g, &may, 0);
	if (s->outlived.ns != HISTORY_NONE)
		s->outlived.over_ns =
			MAX(time_after_heals(g, &may, &healed), s->outlived.ns) - s->outlived.ns;
}

/* Returns the longest time for which an overlap outlived one of timing.overlapped_heals, if its leaders may have reached each other. */
static int64_t time_after_overlapped_heals(const struct split_builder *g,
					   const struct windows *must)
{
	const struct windows *heals = &g->t->overlapped_heals;
	int64_t longest = 0;

	for (const struct window *w = heals->v; w && w < heals->v + heals->n; w++)
		if (windows__overlap(must, (struct window){w->start_ns, w->start_ns + NS_PER_S}) &&
		    reconnected(g, w->start_ns + NS_PER_S, true) == w->start_ns + NS_PER_S)
			longest = MAX(longest, length_from_heal(g->c, must, *w));
	return longest;
}

/* Adds the overlaps that are certain on the clock of @view. */
static void add_certain(struct split_builder *g, const struct clock_view *view,
			struct split_resource *s)
{
	_cleanup_(cleanup_claimants) struct claimants p = {0};
	size_t n;
	_cleanup_free_ struct span *spans =
		spans_of(g->h, g->c, view, g->worst_case, g->t->end_ns, &n);
	_cleanup_(cleanup_windows) struct windows w = overlap__sweep(spans, n, g->h->nodes.n),
						  healed = {0};
	int64_t error = 0;

	find_claimants(spans, n, &w, &p);
	join_claim_parts(g->c, &p);
	for (size_t i = 0; i < w.n; i++)
		*ARRAY_ADD(s->must.v, s->must.n) = w.v[i];
	windows__merge(&s->must);
	for (size_t i = 0; i < p.n; i++)
		g->in[p.v[i].node] = true;
	/* Any host may have been the last to heal the partition. */
	for (size_t i = 0; i < g->h->n_hosts; i++) {
		int64_t e = error_in(g->h, view, (int)i);

		error = e > error ? e : error;
	}
	healed = find_healed(g, &w, error);
	s->outlived.ns = MAX(s->outlived.ns, time_after_heals(g, &w, &healed));
	add_late_overlaps(&g->t->foreground, &w, error, &healed);
	skip_grace(&healed);
	find_served(g, view, &w, &healed, &p);
}

/* Adds the overlaps that are certain on the reference clock or on the clock of any host. */
static void add_all_certain(struct split_builder *g, struct split_resource *s)
{
	const struct history *h = g->h;

	add_certain(g, &(struct clock_view){.host = ALL_HOSTS}, s);
	for (size_t i = 0; i < h->n_hosts; i++)
		if (h->hosts[i].error_ns)
			add_certain(g, &(struct clock_view){.host = (int)i}, s);
	s->nodes = xcalloc(h->nodes.n + 1, sizeof(*s->nodes));
	for (size_t i = 0; i < h->nodes.n; i++)
		if (g->in[i])
			s->nodes[s->n_nodes++] = (int)i;
}

/*
 * A node that has taken the epoch of another leader normally still claims it after a sampling gap,
 * and the level covers what it may have served in the gap. Returns whether a gap has no sample after it.
 */
static bool ends_in_gap(const struct claims *c, const struct timing *t)
{
	for (const struct sampling_gap *u = c->gaps; u && u < c->gaps + c->n_gaps; u++)
		if (!u->unresponsive && window__length(u->w) > c->tolerated_ns &&
		    u->w.end_ns == t->end_ns)
			return true;
	return false;
}

/* Returns whether a sampling gap may hide more than a second of the overlap in which writes would be L5. */
static bool may_have_outlived(const struct split_resource *s)
{
	return time__is_finite(s->outlived) &&
	       time__high(s->outlived) > MAX(time__low(s->outlived), HEAL_GRACE_NS) + NS_PER_S;
}

static enum split_doubt find_doubt(const struct split_builder *g)
{
	if (g->c->n > 1 && has_late_write(g))
		return DOUBT_LATE_WRITE;
	if (!g->served.maybe_both)
		return DOUBT_NONE;
	if (g->served.maybe_forwarded)
		return DOUBT_FORWARDED;
	return g->served.outlasted ? DOUBT_SLOW_WRITES : DOUBT_REQUESTS;
}

static void analyze_resource(const struct history *h, const struct timing *t,
			     const struct claims *c, size_t resource, const struct writes *w,
			     bool worst_case, struct split_resource *s)
{
	_cleanup_free_ bool *in = xcalloc(h->nodes.n + 1, sizeof(*in));
	struct split_builder g = {h, t, c, w, resource, worst_case, in, {0}};
	int64_t overlapped_ns;

	s->level = -1;
	s->must_ns = s->may_ns = HISTORY_NONE;
	s->outlived = TIME_NONE;
	s->reused_epoch = s->unattributed = HISTORY_NONE;
	s->same_epoch = -1;
	if (!c->leads || !c->sampled)
		return;
	add_all_certain(&g, s);
	add_possible(&g, s);
	overlapped_ns = time_after_overlapped_heals(&g, &s->must);
	if (overlapped_ns > MAX(time__high(s->outlived), 0))
		time__raise(&s->outlived, time__between(0, overlapped_ns));
	check_epochs(h, resource, c, s);
	s->must_ns = windows__length(&s->must);
	s->ongoing = s->must.n && t->end_ns - s->must.v[s->must.n - 1].end_ns <=
					  2 * h->resources[resource].every_ns;
	/* It may have gone on in the part of the record that is missing. */
	s->ongoing |= s->must.n && history__is_incomplete(h);
	if (s->ongoing && overlapped_ns && s->outlived.at_most)
		time__raise(&s->outlived, time__at_least(0));
	if (worst_case && s->must_ns && s->same_epoch == 0 && ends_in_gap(c, t))
		s->same_epoch = 1;
	s->level = s->must_ns ? level_of(g.served, lost_data(&g, &s->must, true)) : 0;
	s->unattributed = g.served.unattributed;
	s->older_acked = g.served.by_older;
	s->doubt = s->level < 3 ? find_doubt(&g) : DOUBT_NONE;
	s->level_at_least = s->doubt || (s->level < 3 && g.served.maybe_harmful) ||
			    ((s->level == 3 || s->level == 4) &&
			     (g.served.maybe_after_heal || overlapped_ns > HEAL_GRACE_NS ||
			      may_have_outlived(s))) ||
			    ((s->level == 3 || (s->level < 3 && s->unattributed)) &&
			     lost_data(&g, &s->must, false));
}

void split__compute(const struct history *h, const struct timing *t, const struct claims *claims,
		    const struct writes *w, bool worst_case, struct split *ret)
{
	ret->level = -1;
	ret->v = xcalloc(h->n_resources + 1, sizeof(*ret->v));
	for (size_t i = 0; i < h->n_resources; i++) {
		analyze_resource(h, t, &claims[i], i, w, worst_case, &ret->v[i]);
		if (ret->v[i].level > ret->level)
			ret->level = ret->v[i].level;
		ret->level_at_least |= ret->v[i].level_at_least;
	}
}

static bool has_failed_check(const struct history *h, size_t resource, const json_t *checks)
{
	const json_t *x;
	size_t i;

	json_array_foreach(checks, i, x)
		for (size_t w = 0; w < h->n_workloads; w++)
			if (!h->workloads[w].is_set && resource__serves(h, w, resource) &&
			    !strcmp(json__text(x, "name", ""), h->workloads[w].name) &&
			    !strcmp(json__text(x, "verdict", ""), "fail"))
				return true;
	return false;
}

void split__add_checks(const struct history *h, const json_t *checks, struct split *s)
{
	for (size_t i = 0; i < h->n_resources; i++)
		if ((s->v[i].level == 1 || s->v[i].level == 3) && has_failed_check(h, i, checks))
			s->level_at_least = s->v[i].level_at_least = true;
}

void split__free(struct split *s, size_t n_resources)
{
	for (size_t i = 0; s->v && i < n_resources; i++) {
		free(s->v[i].must.v);
		free(s->v[i].nodes);
	}
	free(s->v);
}
