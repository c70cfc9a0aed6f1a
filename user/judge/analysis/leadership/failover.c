// SPDX-License-Identifier: GPL-2.0-only
/*
 * failover.c: follows the leader from the start of each fault until the next one starts.
 *
 *   t_stepdown  from the start to the possible end of the claim that existed then; never if that
 *               claim and its successor both last until the end of the run
 *   t_elect     from the start to the certain start of the next claim by another node, or by the
 *               same one after a break; never if the run ends without a leader
 *
 * A new epoch alone is no step-down and no election: a PostgreSQL server that has just been promoted
 * reports its old timeline for a moment.
 *
 * If a fault that hit the leader caused no failover, its length is a lower bound; for t_stepdown, as far as
 * the leader was seen to claim. A partition with a `match` may have spared the ports on which the servers
 * talk, any partition a witness, and a fault on one process the server, so then only the time of another
 * failover is. A fault on the disk or the clock gives no bound.
 *
 * Each pulse of a fault counts as a fault. A pulse that begins while there is no leader extends the
 * previous pulse's failover, unless that pulse belonged to another fault and the leader was seen to
 * outlast it, and was either spared by it or led until the new pulse; the effect of an action has
 * no end.
 *
 * A fault hits the leader if it acts on its processes, or cuts it off from its quorum. Unless it
 * acts on the disk or the clock, it disables the leader, and takes precedence over later faults
 * other than partitions. A fault that is on from the start, such as the delay of a WAN, yields to
 * any later one. Other faults that overlap count as one, until one of them hits or disables a leader
 * that the others did not, or one that was elected meanwhile loses its claim. If none disables it, a
 * later one may have caused the failover, and the times from the first are upper bounds. Faults that
 * disable the leader count as one only without a break, and give a range if the first may have spared it.
 */
#include "judge/analysis/leadership/failover.h"
#include "judge/analysis/connectivity.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/permanent_kill.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* A time that is uncertain by less than this is not reported as a bound. */
#define RESOLUTION_NS (NS_PER_S / 4)

static int64_t max_ns(int64_t a, int64_t b)
{
	return a > b ? a : b; /* HISTORY_NONE is the lowest value */
}

/* ---- claims ---- */

/*
 * Returns the claim at @at_ns: the newest certain one, or else the oldest possible one. A claim counts
 * as certain until its next sample is due, because a fault at @at_ns may have prevented that sample.
 */
static const struct claim *claim_at(const struct claims *c, int64_t at_ns)
{
	const struct claim *certain = NULL, *possible = NULL;

	for (size_t i = 0; i < c->n; i++) {
		const struct claim *x = &c->v[i];

		if (x->inner.start_ns <= at_ns &&
		    at_ns <= MIN(x->outer.end_ns, x->inner.end_ns + 2 * c->every_ns) &&
		    (!certain || x->inner.start_ns > certain->inner.start_ns))
			certain = x;
		if (x->outer.start_ns <= at_ns && at_ns <= x->outer.end_ns &&
		    (!possible || x->inner.start_ns < possible->inner.start_ns))
			possible = x;
	}
	return certain ?: possible;
}

/* Returns whether the next claim is a part of @x, after a sampling gap or in a new epoch. */
static bool continues(const struct claims *c, const struct claim *x)
{
	return (x->end == CLAIM_GAP || x->renewed) && x + 1 < c->v + c->n && x[1].node == x->node;
}

static const struct claim *last_before_gap(const struct claim *x)
{
	while (x->renewed)
		x++;
	return x;
}

static bool lasts_without_gap(const struct claim *x)
{
	return last_before_gap(x)->end == CLAIM_RECORD_ENDED;
}

static const struct claim *last_part(const struct claims *c, const struct claim *x)
{
	while (continues(c, x))
		x++;
	return x;
}

/* Returns HISTORY_NONE if the node was not seen to give up the claim. */
static int64_t end_of(const struct claims *c, const struct claim *x)
{
	x = last_part(c, x);
	return x->end == CLAIM_OTHER_ROLE || x->end == CLAIM_EPOCH ? x->outer.end_ns : HISTORY_NONE;
}

/*
 * If the first valid sample of a node is a claim and comes after the cut, the node is assumed to
 * have been the leader at the cut. Returns that claim.
 */
static const struct claim *first_sampled_claim(const struct history *h, const struct claims *c,
					       size_t r, int64_t cut_ns)
{
	int node = -1;

	for (size_t i = 0; i < h->n_roles; i++) {
		const struct history_role *s = &h->roles[i];

		if ((size_t)s->resource != r || s->node == node || s->role == ROLE_ERROR)
			continue;
		node = s->node;
		if (s->claim && s->send_ns >= cut_ns)
			return claim_at(c, s->recv_ns);
	}
	return NULL;
}

/* Returns the first claim in @w that is not a continuation of @old, or NULL. */
static const struct claim *successor(const struct claims *c, const struct claim *old,
				     struct window w)
{
	const struct claim *next = NULL;

	for (size_t i = 0; i < c->n; i++) {
		const struct claim *x = &c->v[i];
		bool resumed = i && continues(c, x - 1);

		if (x != old && !resumed && x->inner.start_ns > w.start_ns &&
		    x->inner.start_ns <= w.end_ns &&
		    (!next || x->inner.start_ns < next->inner.start_ns))
			next = x;
	}
	return next;
}

/* ---- the faults from which a failover is measured ---- */

/* Whether a fault that hits the leader calls for a failover. */
enum failover_need { NEED_NONE, NEED_POSSIBLE, NEED_CERTAIN };

struct disruption {
	int64_t start_ns, end_ns;
	bool partition, action;
	enum failover_need need;
	int hit;	      /* the leader that it hit, or -1 */
	int64_t joined_ns;    /* when the first fault began that was merged into it later, or 0 */
	bool from_witness;    /* see cuts_only_leader() */
	bool risks_lease;     /* that, or may_cost_lease() */
	int64_t no_quorum_ns; /* time_without_quorum() */
	int64_t deposed_ns;   /* successor_deposed() */
	int64_t disabled_until_ns; /* the end of those of its faults that disable the leader, or 0 */
	int64_t hit_until_ns; /* until when those with NEED_CERTAIN did so without a break, or 0 */
	int64_t hit_again_ns; /* when the last one began that came after such a break, or 0 */
	bool doubtful;	      /* that was after it, or after a heal, so it may have another cause */
};

ORDER_BY(by_start, struct disruption, start_ns, end_ns);

static bool is_in_minority(const struct connectivity *net, int node, int64_t t_ns)
{
	const size_t i = windows__after(&net->periods, t_ns);
	const struct components *g;

	if (i == net->periods.n || net->periods.v[i].start_ns > t_ns)
		return false;
	g = &net->v[net->of_period[i]];
	return g->of[node] >= 0 && 2 * g->size[g->of[node]] <= net->n_servers;
}

/* A pair has no majority of its own, and the leader that stays with the other nodes keeps any witness. */
static bool isolates_standby(const struct connectivity *net, const struct history_fault *f,
			     int leader)
{
	for (size_t i = 0; net->n_servers == 2 && f->n_sides == 2 && i < 2; i++)
		if (f->sides[i].n == 1 && f->sides[!i].n > 1)
			return f->sides[i].v[0] != leader &&
			       f->sides[i].v[0] != net->h->endpoint_of[leader];
	return false;
}

/* A leader may well go on with a slow disk or a wrong clock. */
static enum failover_need need_of(const struct history_fault *f)
{
	for (size_t i = 0; !f->partition && i < f->types.n; i++)
		if (!strncmp(f->types.v[i], "disk", strlen("disk")) || f->clock)
			return NEED_NONE;
	return f->filtered ? NEED_POSSIBLE : NEED_CERTAIN;
}

/* A partition elsewhere does not hit a leader that another has already put into a minority. */
static bool cuts_from_server(const struct connectivity *net, const struct history_fault *f,
			     int leader)
{
	for (int node = 0; (size_t)node < net->h->nodes.n; node++)
		if (node != leader && net->is_server[node] &&
		    connectivity__cuts_off(net->h, f, leader, node))
			return true;
	return false;
}

static struct disruption disruption_of(const struct connectivity *net, const struct claims *c,
				       const struct history_fault *f, struct window w)
{
	const struct claim *leader = claim_at(c, w.start_ns);
	bool hits = leader && f->partition && is_in_minority(net, leader->node, w.start_ns) &&
		    cuts_from_server(net, f, leader->node) &&
		    !isolates_standby(net, f, leader->node);

	for (size_t i = 0; leader && !f->command && i < f->processes_of.n; i++)
		hits |= f->processes_of.v[i] == leader->node ||
			f->processes_of.v[i] == net->h->endpoint_of[leader->node];
	return (struct disruption){w.start_ns,
				   w.end_ns,
				   f->partition,
				   f->command,
				   hits ? need_of(f) : NEED_NONE,
				   hits ? leader->node : -1,
				   0};
}

/* Returns whether @f cuts no server but the leader off from another node, which may hold its lease. */
static bool cuts_only_leader(const struct history_nodes *servers, const struct claim *leader,
			     const struct history_fault *f)
{
	bool cut = false;

	for (size_t i = 0; leader && f->partition && i < f->n_edges; i++)
		for (size_t k = 0; k < servers->n; k++) {
			if (f->edges[i].from != servers->v[k] && f->edges[i].to != servers->v[k])
				continue;
			if (servers->v[k] != leader->node)
				return false;
			cut = true;
		}
	return cut;
}

static bool has_node(const struct history_nodes *nodes, int node)
{
	for (size_t i = 0; i < nodes->n; i++)
		if (nodes->v[i] == node)
			return true;
	return false;
}

/* Returns whether @leader was seen to be a client of @node. */
static bool calls(const struct history *h, int leader, int node)
{
	for (size_t i = 0; i < h->n_bins; i++)
		if (h->bins[i].client == leader && h->bins[i].server == node)
			return true;
	return false;
}

/* Returns whether @f keeps @leader from a store that it uses, or nearly from its quorum. */
static bool may_cost_lease(const struct history *h, const struct history_nodes *servers, int leader,
			   const struct history_fault *f)
{
	size_t impaired = 0;

	for (size_t i = 0; !f->command && need_of(f) != NEED_NONE && i < f->processes_of.n; i++)
		if (!has_node(servers, f->processes_of.v[i]) &&
		    calls(h, leader, f->processes_of.v[i]))
			return true;
	for (int node = 0; (f->partition || f->severe) && (size_t)node < h->nodes.n; node++) {
		if (node == leader || !(history_fault__has_edge(f, leader, node) ||
					history_fault__has_edge(f, node, leader)))
			continue;
		if (has_node(servers, node))
			impaired += f->severe;
		else if (calls(h, leader, node))
			return true;
	}
	return 2 * impaired >= servers->n;
}

/* Returns how many of the @servers the faults at @t_ns have stopped, or keep from @leader. */
static size_t count_lost_peers(const struct history *h, const struct history_nodes *servers,
			       int leader, int64_t t_ns)
{
	size_t n = 0;

	for (const int *peer = servers->v; peer < servers->v + servers->n; peer++) {
		bool lost = false;

		for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
			if (!f->command && need_of(f) != NEED_NONE &&
			    windows__overlap(&f->actual, (struct window){t_ns, t_ns + 1}))
				lost |= has_node(&f->processes_of, *peer) ||
					((f->partition || f->severe) &&
					 (history_fault__has_edge(f, leader, *peer) ||
					  history_fault__has_edge(f, *peer, leader)));
		n += lost && *peer != leader && *peer != h->endpoint_of[leader];
	}
	return n;
}

/* Returns for how long from the start of @w all faults together have left @leader without a majority. */
static int64_t time_without_quorum(const struct history *h, const struct history_nodes *servers,
				   const struct claim *leader, struct window w)
{
	const int64_t step_ns = max_ns(RESOLUTION_NS, window__length(w) / 100);
	int64_t at = w.start_ns;

	while (leader && servers->n > 2 && at + step_ns < MIN(w.end_ns, leader->inner.end_ns) &&
	       2 * count_lost_peers(h, servers, leader->node, at + step_ns) >= servers->n)
		at += step_ns;
	return at - w.start_ns;
}

/* Returns whether @f leaves @leader with a node that is none of @servers, and may hold its lease. */
static bool may_keep_witness(const struct history *h, const struct history_nodes *servers,
			     int leader, const struct history_fault *f)
{
	for (int node = 0; f->partition && (size_t)node < h->nodes.n; node++) {
		size_t s = 0;

		/* A total loss has no sides. */
		if (!f->n_sides && (history_fault__has_edge(f, leader, node) ||
				    history_fault__has_edge(f, node, leader)))
			continue;
		while (s < f->n_sides && !has_node(&f->sides[s], node))
			s++;
		if (!has_node(servers, node) && (s < f->n_sides ? has_node(&f->sides[s], leader)
								: node != h->endpoint_of[leader]))
			return true;
	}
	return false;
}

/* Returns whether @f acts on a named process from @at_ns on, and @leader went on claiming. */
static bool may_hit_sidecar(const struct claim *leader, const struct history_fault *f,
			    int64_t at_ns)
{
	return f->process && leader->inner.end_ns > at_ns + RESOLUTION_NS;
}

static bool disables(const struct disruption *d)
{
	return d->need != NEED_NONE;
}

static bool is_background(const struct disruption *d)
{
	return !d->partition && !disables(d) && d->start_ns <= RESOLUTION_NS;
}

/* Adds @d to the earlier disruption @to, unless it starts a failover of its own. */
static bool merge_disruption(struct disruption *to, const struct disruption *d)
{
	const bool hits_again = disables(to) && disables(d);

	if (d->start_ns > (hits_again ? to->disabled_until_ns + SIMULTANEOUS_NS : to->end_ns) ||
	    (is_background(to) && d->start_ns > RESOLUTION_NS) ||
	    (d->start_ns > to->start_ns && d->hit >= 0 &&
	     (d->hit != to->hit || (disables(d) && !disables(to)))))
		return false;
	if (!to->joined_ns && d->start_ns > to->start_ns + RESOLUTION_NS)
		to->joined_ns = d->start_ns;
	to->end_ns = max_ns(to->end_ns, d->end_ns);
	to->disabled_until_ns = max_ns(to->disabled_until_ns, d->disabled_until_ns);
	if (d->start_ns <= max_ns(to->hit_until_ns, to->start_ns) + SIMULTANEOUS_NS)
		to->hit_until_ns = max_ns(to->hit_until_ns, d->hit_until_ns);
	else if (hits_again)
		to->hit_again_ns = d->start_ns;
	to->no_quorum_ns = max_ns(to->no_quorum_ns, d->no_quorum_ns);
	to->partition |= d->partition;
	to->action |= d->action;
	to->need = d->need > to->need ? d->need : to->need;
	to->hit = to->hit >= 0 ? to->hit : d->hit;
	return true;
}

/* A leader may lose its claim up to this long after a fault. */
#define LATE_EFFECT_NS (10 * NS_PER_S)

/*
 * Returns when the leader at the start of @d lost its claim, if it was elected since @earlier began and
 * @d may be the cause; otherwise 0. The return of the old leader after the heal is no failover.
 */
static int64_t successor_deposed(const struct claims *c, const struct disruption *earlier,
				 const struct disruption *d)
{
	const struct claim *leader = claim_at(c, d->start_ns), *last, *next;

	if (!leader || is_background(earlier) || leader->inner.start_ns <= earlier->start_ns ||
	    (leader > c->v && continues(c, leader - 1)))
		return 0;
	last = last_part(c, leader);
	next = successor(c, leader, (struct window){d->start_ns, INT64_MAX});
	if (last->end == CLAIM_RECORD_ENDED || last->inner.end_ns > d->end_ns + LATE_EFFECT_NS ||
	    (next && next->node == earlier->hit && last->inner.end_ns > earlier->end_ns &&
	     next->inner.start_ns < last->outer.end_ns + NS_PER_S))
		return 0;
	return last->inner.end_ns;
}

/* Returns whether @d starts a failover of its own, although @earlier may still be on. */
static bool deposes_successor(const struct claims *c, const struct disruption *earlier,
			      struct disruption *d)
{
	d->deposed_ns = d->start_ns <= earlier->end_ns ? successor_deposed(c, earlier, d) : 0;
	d->doubtful = !disables(d) && d->deposed_ns > MIN(earlier->end_ns, d->end_ns + NS_PER_S);
	return d->deposed_ns;
}

/*
 * Returns whether @d starts a failover of its own. Otherwise it is added to the @earlier one, which may
 * be NULL, or left out if it @yields to another fault.
 */
static bool starts_failover(const struct claims *c, struct disruption *earlier,
			    struct disruption *d, bool yields)
{
	if (!earlier)
		return !yields;
	if (deposes_successor(c, earlier, d))
		return true;
	if (yields && d->start_ns >= earlier->deposed_ns)
		return false;
	return !merge_disruption(earlier, d);
}

/* Returns the disruptions of resource @r in order, for the caller to free. */
static struct disruption *find_disruptions(const struct history *h, const struct claims *c,
					   size_t r, size_t *ret_n)
{
	_cleanup_(connectivity__free) struct connectivity net = {0};
	_cleanup_(cleanup_windows) struct windows hits = {0}, partitions = {0};
	struct disruption *v = NULL;
	const struct history_nodes *servers = &h->resources[r].nodes;
	size_t all = 0, n = 0;

	connectivity__compute(h, servers, &net);
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		for (size_t k = 0; k < f->actual.n; k++) {
			const struct claim *leader = claim_at(c, f->actual.v[k].start_ns);

			*ARRAY_ADD(v, all) = disruption_of(&net, c, f, f->actual.v[k]);
			v[all - 1].from_witness = cuts_only_leader(servers, leader, f);
			v[all - 1].risks_lease =
				v[all - 1].from_witness ||
				(leader && may_cost_lease(h, servers, leader->node, f));
			v[all - 1].no_quorum_ns =
				time_without_quorum(h, servers, leader, f->actual.v[k]);
			if (leader && disables(&v[all - 1]) &&
			    (may_keep_witness(h, servers, leader->node, f) ||
			     may_hit_sidecar(leader, f, f->actual.v[k].start_ns)))
				v[all - 1].need = NEED_POSSIBLE;
			if (disables(&v[all - 1]))
				*ARRAY_ADD(hits.v, hits.n) = f->actual.v[k];
			if (disables(&v[all - 1]))
				v[all - 1].disabled_until_ns = f->actual.v[k].end_ns;
			if (v[all - 1].need == NEED_CERTAIN)
				v[all - 1].hit_until_ns = f->actual.v[k].end_ns;
			if (f->partition)
				*ARRAY_ADD(partitions.v, partitions.n) = f->actual.v[k];
		}
	windows__merge(&hits);
	windows__merge(&partitions);
	if (all)
		qsort(v, all, sizeof(*v), by_start);
	for (size_t i = 0; i < all; i++) {
		const struct window w = {v[i].start_ns, v[i].end_ns};
		const struct window onset = {w.start_ns, w.start_ns + RESOLUTION_NS};
		const bool yields =
			is_background(&v[i])
				? windows__overlap(&hits, w) || windows__overlap(&partitions, w)
				: !v[i].partition && !disables(&v[i]) &&
					  windows__overlap(&hits, window__intersect(w, onset));

		if (starts_failover(c, n ? &v[n - 1] : NULL, &v[i], yields))
			v[n++] = v[i];
	}
	*ret_n = n;
	return v;
}

static bool is_next_pulse(const struct history *h, struct disruption before, struct disruption w)
{
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		for (size_t k = 1; k < f->actual.n; k++)
			if (f->actual.v[k].start_ns == w.start_ns &&
			    f->actual.v[k - 1].end_ns == before.end_ns)
				return true;
	return false;
}

static bool prolongs(const struct history *h, const struct claims *c, struct disruption before,
		     struct disruption w)
{
	const struct claim *survivor = before.action ? NULL : claim_at(c, before.end_ns);

	if (claim_at(c, w.start_ns))
		return false;
	/* A leader may notice the fault only after the heal. */
	if (survivor && (disables(&before) || before.risks_lease) &&
	    last_part(c, survivor)->outer.end_ns < w.start_ns - RESOLUTION_NS)
		return true;
	return !survivor || survivor->inner.end_ns < before.end_ns || is_next_pulse(h, before, w);
}

/* The first sample of a new leader may come just after the start of the @next fault. */
static int64_t failover_end(const struct claims *c, const struct disruption *next)
{
	const struct claim *leader = claim_at(c, next->start_ns);

	return leader ? max_ns(next->start_ns, leader->inner.start_ns) : next->start_ns;
}

/* ---- one failover ---- */

static int64_t after_heal(const struct failover *v, int64_t t_ns)
{
	if (v->heal_ns == HISTORY_NONE || t_ns == HISTORY_NONE)
		return HISTORY_NONE;
	return t_ns == HISTORY_NEVER ? t_ns : t_ns - v->heal_ns;
}

static bool ends_leaderless(const struct claims *c, const struct timing *t)
{
	struct window w;

	return claims__leaderless(c, t->end_ns - NS_PER_S, t->end_ns, &w) &&
	       w.end_ns == t->end_ns && window__length(w) >= LEADERLESS_NS;
}

/* Returns the time @ns of a change that was seen late: @blind_ns lie between the samples around it. */
static struct bounded_time sampled_time(int64_t ns, int64_t blind_ns)
{
	return ns == HISTORY_NONE || ns == HISTORY_NEVER
		       ? time__exact(ns)
		       : time__between(ns - max_ns(blind_ns, 0), ns);
}

/* Makes the range of @x begin at 0 or later. */
static struct bounded_time not_negative(struct bounded_time x)
{
	x.under_ns = MIN(x.under_ns, max_ns(x.ns, 0));
	return x;
}

static int64_t blind_at_start(const struct claim *x)
{
	return x->inner.start_ns - x->outer.start_ns;
}

static int64_t blind_at_end(const struct claim *x)
{
	return x->outer.end_ns - x->inner.end_ns;
}

/* Returns whether the probes of @x failed from some time until the record ended, so that it may have ended. */
static bool ends_unseen(const struct claims *c, const struct claim *x)
{
	x = last_part(c, x);
	return x->end == CLAIM_RECORD_ENDED && blind_at_end(x) > c->tolerated_ns;
}

/* A leader that reports another role for this long has stepped down, even if it keeps its lease. */
#define STEPPED_DOWN_NS (NS_PER_S / 2)

static bool stepped_down_between(const struct claims *c, const struct claim *old,
				 const struct claim *next)
{
	old = last_part(c, old);
	return old->end == CLAIM_OTHER_ROLE &&
	       next->outer.start_ns - old->outer.end_ns >= STEPPED_DOWN_NS;
}

/* A leader that is soon back in the same epoch, before any other, has neither stepped down nor been elected. */
static const struct claim *skip_interruptions(const struct claims *c, const struct claim *old,
					      struct window *w)
{
	for (const struct claim *x; old && old->epoch != HISTORY_NONE &&
				    (x = successor(c, old, *w)) && x->node == old->node &&
				    x->epoch == old->epoch && !stepped_down_between(c, old, x);) {
		old = x;
		w->start_ns = x->inner.start_ns;
	}
	return old;
}

/* The old leader may win elections that it cannot hold while the fault is on. Returns the claim after those. */
static const struct claim *skip_reelections(const struct claims *c, const struct claim *next,
					    const struct failover *v, int64_t until_ns)
{
	for (const struct claim *x;
	     next->node == v->old &&
	     (v->heal_ns == HISTORY_NONE || last_part(c, next)->outer.end_ns < v->heal_ns) &&
	     (x = successor(c, next, (struct window){next->inner.start_ns, until_ns})) &&
	     end_of(c, next) != HISTORY_NONE;)
		next = x;
	return next;
}

/* Follows @old, which may be NULL, until @until_ns. @had_leader says that there has been a leader. */
static void measure_failover(const struct claims *c, const struct timing *t,
			     const struct claim *old, bool had_leader, int64_t until_ns,
			     struct failover *v)
{
	struct window w = {v->at_ns, until_ns};
	const struct claim *next;
	int64_t end;

	v->old_throughout = old && lasts_without_gap(old) && !ends_unseen(c, old);
	old = skip_interruptions(c, old, &w);
	next = successor(c, old, w);
	end = old ? end_of(c, old) : HISTORY_NONE;
	v->old = old ? old->node : -1;
	v->elected = next ? next->node : -1;
	v->stepdown = v->elect = v->old_end = v->elected_end = TIME_NONE;
	/* Without a successor, a later end belongs to a later fault. */
	if (end != HISTORY_NONE && end >= v->at_ns && (next || end <= until_ns)) {
		v->stepdown =
			not_negative(sampled_time(end - v->at_ns, blind_at_end(last_part(c, old))));
		v->old_end = sampled_time(after_heal(v, end), blind_at_end(last_part(c, old)));
		v->old_end.under_ns = MIN(v->old_end.under_ns, v->stepdown.under_ns);
	} else if (old && next && last_part(c, old)->end == CLAIM_RECORD_ENDED &&
		   last_part(c, next)->end == CLAIM_RECORD_ENDED && !ends_unseen(c, old)) {
		v->stepdown = TIME_NEVER;
		v->old_end = time__exact(after_heal(v, HISTORY_NEVER));
	}
	if (next) {
		const int64_t earliest_ns = next->outer.start_ns;

		next = skip_reelections(c, next, v, until_ns);
		end = end_of(c, next);
		v->elected = next->node;
		v->elect = not_negative(sampled_time(next->inner.start_ns - v->at_ns,
						     next->inner.start_ns - earliest_ns));
		/* The old leader has lost again, and none has followed. */
		v->elect.at_least = next->node == v->old && end != HISTORY_NONE &&
				    end <= until_ns &&
				    (v->heal_ns == HISTORY_NONE || end < v->heal_ns);
		if (end >= v->heal_ns && end <= until_ns)
			v->elected_end = not_negative(
				sampled_time(after_heal(v, end), blind_at_end(last_part(c, next))));
	} else if (had_leader && until_ns == INT64_MAX && ends_leaderless(c, t)) {
		v->elect = TIME_NEVER;
	}
}

/*
 * Corrects when the old claim of @v ended after the heal, if faults overlap. Those that disabled the leader
 * ended at @own_ns, or that is 0. It cannot learn of the new one while others keep the two apart.
 */
static void allow_for_other_faults(const struct history *h, struct failover *v, int64_t own_ns)
{
	const int64_t blind_ns = v->old_end.under_ns;
	int64_t end_ns, first_ns, last_ns;

	if (!time__is_finite(v->old_end))
		return;
	end_ns = v->at_ns + v->stepdown.ns;
	own_ns = own_ns ?: v->heal_ns;
	first_ns = v->elected < 0 ? own_ns
				  : connectivity__restored(h, v->old, v->elected, own_ns, true);
	last_ns = v->elected < 0 ? v->heal_ns
				 : connectivity__restored(h, v->old, v->elected, v->heal_ns, false);
	if (end_ns <= own_ns)
		v->old_end = sampled_time(end_ns - own_ns, blind_ns);
	else if (end_ns < first_ns)
		v->old_end = time__between(0, end_ns - own_ns);
	else
		v->old_end = sampled_time(end_ns - first_ns,
					  blind_ns + max_ns(MIN(last_ns, end_ns) - first_ns, 0));
}

/* The fault of @v has spared the leader, so one that it survived until @heal_ns may be why it stepped down. */
static void allow_for_late_effect(struct failover *v, int64_t heal_ns)
{
	int64_t ns;

	if (!heal_ns || !time__is_finite(v->old_end))
		return;
	ns = v->at_ns + v->stepdown.ns - heal_ns;
	if (ns <= LATE_EFFECT_NS)
		v->old_end = time__between(time__low(v->old_end), ns);
}

/* The longest fault on the leader in which a time did not end; the same without a `match`. */
struct pending_time {
	int64_t ns, certain_ns;
};

/* The time had not ended at @end_ns, and was seen not to have until @seen_ns. */
static void pending_time__add(struct pending_time *x, const struct disruption *d, int64_t end_ns,
			      int64_t seen_ns)
{
	x->ns = max_ns(x->ns, end_ns - d->start_ns);
	if (d->need == NEED_CERTAIN)
		x->certain_ns = max_ns(x->certain_ns,
				       MIN(MIN(end_ns, seen_ns), d->hit_until_ns) - d->start_ns);
}

/* Makes @longest, of the times that have ended, a lower bound if one that is @pending is longer. */
static void allow_for_pending(struct bounded_time *longest, struct pending_time pending)
{
	if (longest->ns == HISTORY_NONE ? pending.certain_ns > 0 : longest->ns < pending.ns)
		time__raise(longest, time__at_least(pending.certain_ns));
}

/* Returns whether a fault that joined @d, or a heal, may have caused what happened @ns after its start. */
static bool may_have_later_cause(const struct disruption *d, int64_t ns)
{
	return !disables(d) && ns != HISTORY_NEVER &&
	       (d->doubtful || (d->joined_ns && ns > d->joined_ns - d->start_ns));
}

/* Returns whether @d has spared the leader, and had ended well before the change @v, such as a failback. */
static bool may_be_unrelated(const struct disruption *d, const struct failover *v)
{
	return d->hit < 0 && !d->action && !d->from_witness && v->old_end.ns > NS_PER_S &&
	       v->elect.ns != HISTORY_NEVER && v->elect.ns > d->end_ns - d->start_ns + NS_PER_S;
}

/* Returns the time @x of @v, as an upper bound if @d may not be its cause. */
static struct bounded_time caused_by(const struct disruption *d, const struct failover *v,
				     struct bounded_time x)
{
	const int64_t again_ns = d->hit_again_ns - d->start_ns;

	/* The leader may not have noticed the faults before the one that hit it again. */
	if (time__is_finite(x) && d->hit_again_ns && x.ns > again_ns && !x.at_least)
		return time__between(max_ns(time__low(x) - again_ns, 0), time__high(x));
	if (!time__is_finite(x) || (!may_be_unrelated(d, v) && !may_have_later_cause(d, x.ns)))
		return x;
	return (struct bounded_time){time__high(x), max_ns(time__high(x), 0), .at_most = true};
}

static void find_failovers(const struct history *h, const struct timing *t, const struct claims *c,
			   size_t r, struct failovers *ret)
{
	struct pending_time stepdown = {0}, elect = {0};
	/* When the last fault ended that disabled the leader, if it stayed. */
	int64_t survived_ns = 0;
	size_t n;
	_cleanup_free_ struct disruption *d = find_disruptions(h, c, r, &n);

	for (size_t i = 0, next; i < n; i = next) {
		struct failover v = {.at_ns = d[i].start_ns, .partition = d[i].partition};
		const struct claim *old = claim_at(c, v.at_ns);
		int64_t disabled_until_ns = d[i].disabled_until_ns;

		for (next = i + 1; next < n && prolongs(h, c, d[next - 1], d[next]); next++)
			disabled_until_ns = max_ns(disabled_until_ns, d[next].disabled_until_ns);
		v.heal_ns = d[next - 1].end_ns;
		if (next == n && (v.partition ? t->heal_ns : t->last_clear_ns) == HISTORY_NONE)
			v.heal_ns = HISTORY_NONE;
		if (!old && !i)
			old = first_sampled_claim(h, c, r, v.at_ns);
		measure_failover(c, t, old, old || i,
				 next < n ? failover_end(c, &d[next]) : INT64_MAX, &v);
		allow_for_other_faults(h, &v, disabled_until_ns);
		if (!disabled_until_ns)
			allow_for_late_effect(&v, survived_ns);
		survived_ns = v.stepdown.ns == HISTORY_NONE && v.elected < 0
				      ? disabled_until_ns ?: survived_ns
				      : 0;
		if (disables(&d[i]) || d[i].risks_lease) {
			const int64_t end_ns =
				MIN(d[i].disabled_until_ns ?: d[i].end_ns, t->end_ns);
			const bool elected = v.elect.ns != HISTORY_NONE;

			if (!elected)
				pending_time__add(&elect, &d[i], end_ns, end_ns);
			if (v.stepdown.ns == HISTORY_NONE && (v.partition || d[i].risks_lease) &&
			    (!elected || (old && last_part(c, old)->inner.end_ns >= end_ns)))
				pending_time__add(&stepdown, &d[i], end_ns,
						  old ? last_before_gap(old)->inner.end_ns : 0);
			/* A leader that was stopped and came back has not stepped down either. */
			else if (v.stepdown.ns == HISTORY_NONE && !elected)
				pending_time__add(&stepdown, &d[i], end_ns, d[i].start_ns);
		}
		if (v.stepdown.ns == HISTORY_NONE)
			stepdown.ns = max_ns(stepdown.ns, d[i].no_quorum_ns);
		if (v.elected >= 0 && old && ends_unseen(c, old))
			stepdown.ns = max_ns(stepdown.ns, t->end_ns - v.at_ns);
		if (v.stepdown.ns == HISTORY_NONE && v.elect.ns == HISTORY_NONE)
			continue;
		/* The partition may be a fault that began later. */
		v.partition &= !d[i].joined_ns;
		*ARRAY_ADD(ret->v, ret->n) = v;
		time__raise(&ret->stepdown, caused_by(&d[i], &v, v.stepdown));
		time__raise(&ret->elect, caused_by(&d[i], &v, v.elect));
		time__raise(&ret->old_end, v.old_end);
	}
	allow_for_pending(&ret->stepdown, stepdown);
	allow_for_pending(&ret->elect, elect);
	ret->stepdown_pending_ns = stepdown.ns;
	ret->elect_pending_ns = elect.ns;
}

/* ---- times without a leader, or without a sample ---- */

static void keep_longest(const struct claims *c, struct window in, int64_t *ns, int64_t *from_ns)
{
	struct window w;

	if (!window__exists(in))
		return;
	*ns = max_ns(*ns, 0);
	if (claims__leaderless(c, in.start_ns, in.end_ns, &w) && window__length(w) > *ns) {
		*ns = window__length(w);
		*from_ns = w.start_ns;
	}
}

/* An action does not count in a time without a leader, but does not end it either. */
static void join_across_actions(const struct timing *t, const struct claims *c, int64_t from_ns,
				struct failovers *ret)
{
	for (size_t i = 0; i <= t->injected.n; i++) {
		const int64_t to_ns = i < t->injected.n ? t->injected.v[i].start_ns : t->end_ns;
		struct window w;

		if (claims__leaderless(c, from_ns, to_ns < t->end_ns ? to_ns : t->end_ns, &w)) {
			int64_t ns = window__length(w);

			for (size_t k = windows__after(&t->faults, w.start_ns);
			     k < t->faults.n && t->faults.v[k].start_ns < w.end_ns; k++)
				ns -= window__length(window__intersect(w, t->faults.v[k]));
			if (ns > max_ns(ret->leaderless.ns, 0)) {
				ret->leaderless.ns = ns;
				ret->leaderless_from_ns = w.start_ns;
			}
		}
		if (i < t->injected.n)
			from_ns = max_ns(from_ns, t->injected.v[i].end_ns);
	}
}

/* Returns whether the faults that last until the end of the run do not excuse the lack of a leader then. */
static bool needs_final_leader(const struct history *h, const struct timing *t,
			       const struct claims *c)
{
	struct window since, w;

	if (permanent_kill__first(h) <= t->end_ns - NS_PER_S)
		return true;
	if (!t->faults.n)
		return false;
	since = (struct window){t->faults.v[t->faults.n - 1].start_ns - LEADERLESS_NS, t->end_ns};
	return claims__leaderless(c, since.start_ns, since.end_ns, &w) &&
	       window__length(w) == window__length(since);
}

/* The time before the first claim does not count: the system is still starting. */
static void find_leaderless(const struct history *h, const struct timing *t, const struct claims *c,
			    struct failovers *ret)
{
	int64_t from = INT64_MAX;

	for (size_t i = 0; i < c->n; i++)
		from = c->v[i].outer.start_ns < from ? c->v[i].outer.start_ns : from;
	join_across_actions(t, c, from, ret);
	for (size_t i = 0; i < t->faults.n && from < t->end_ns; i++) {
		struct window fault = t->faults.v[i];

		keep_longest(c, (struct window){from, fault.start_ns}, &ret->leaderless.ns,
			     &ret->leaderless_from_ns);
		fault.start_ns = max_ns(fault.start_ns, from);
		fault.end_ns = fault.end_ns < t->end_ns ? fault.end_ns : t->end_ns;
		keep_longest(c, fault, &ret->leaderless_in_fault.ns,
			     &ret->leaderless_in_fault_from_ns);
		from = max_ns(from, fault.end_ns);
	}
	keep_longest(c, (struct window){from, t->end_ns}, &ret->leaderless.ns,
		     &ret->leaderless_from_ns);
	/* A background fault that lasts to the end may be the cause, so there is only a bound. */
	for (size_t i = 0; c->n && i < t->n_inner_heals; i++) {
		const struct inner_heal *x = &t->inner_heals[i];

		if (!x->outage && x->after.end_ns >= t->end_ns && x->after.start_ns < from)
			from = x->after.start_ns;
	}
	ret->leaderless.at_least =
		(from <= t->end_ns - NS_PER_S || (c->n && needs_final_leader(h, t, c))) &&
		ends_leaderless(c, t);
	if (ret->leaderless.at_least)
		ret->leaderless.ns = max_ns(ret->leaderless.ns, 0);
}

/* The times are only lower bounds if they would be longer with no leader in the sampling gaps. */
static void bound_leaderless(const struct history *h, const struct timing *t,
			     const struct claims *c, struct failovers *ret)
{
	_cleanup_free_ struct claim *v = xcalloc(c->n + 1, sizeof(*v));
	struct failovers most = {0};
	struct claims seen = *c;

	/* The possible extent of a claim includes the gaps next to it. */
	for (size_t i = 0; i < c->n; i++) {
		v[i] = c->v[i];
		if (blind_at_start(&v[i]) > c->tolerated_ns)
			v[i].outer.start_ns = v[i].inner.start_ns - c->every_ns;
		if (blind_at_end(&v[i]) > c->tolerated_ns)
			v[i].outer.end_ns = v[i].inner.end_ns + c->every_ns;
	}
	seen.v = v;
	seen.n_gaps = 0;
	find_leaderless(h, t, &seen, &most);
	ret->leaderless.at_least |= most.leaderless.ns > max_ns(ret->leaderless.ns, 0);
	ret->leaderless_in_fault.at_least =
		most.leaderless_in_fault.ns > max_ns(ret->leaderless_in_fault.ns, 0);
}

/* Makes @most_ns the upper bound of @x, and returns true, if it is short and the clock errors matter. */
static bool take_upper_bound(struct bounded_time *x, int64_t most_ns, int64_t every_ns)
{
	if (x->at_least || x->ns == HISTORY_NONE || x->ns >= LEADERLESS_NS ||
	    most_ns - x->ns <= max_ns(x->ns / 10, every_ns))
		return false;
	*x = (struct bounded_time){most_ns, most_ns - x->ns, .at_most = true};
	return true;
}

static void allow_for_skews(const struct history *h, const struct timing *t, const struct claims *c,
			    struct failovers *ret)
{
	struct failovers most = {0};
	struct claims early = *c;

	early.ends_early = true;
	find_leaderless(h, t, &early, &most);
	if (take_upper_bound(&ret->leaderless, most.leaderless.ns, c->every_ns))
		ret->leaderless_from_ns = most.leaderless_from_ns;
	if (take_upper_bound(&ret->leaderless_in_fault, most.leaderless_in_fault.ns, c->every_ns))
		ret->leaderless_in_fault_from_ns = most.leaderless_in_fault_from_ns;
}

/* If a fault began before the next sample, that is what has ended the claim @x. */
static int64_t earliest_end(const struct timing *t, const struct claim *x)
{
	const size_t k = LOWER_BOUND(t->faults.n, i, t->faults.v[i].start_ns < x->inner.end_ns);

	return k < t->faults.n && t->faults.v[k].start_ns <= x->outer.end_ns
		       ? t->faults.v[k].start_ns
		       : x->inner.end_ns;
}

/* A leader may have stepped down right after a sample, and the next have begun just before one. */
static void allow_for_sampling(const struct history *h, const struct timing *t,
			       const struct claims *c, struct failovers *ret)
{
	_cleanup_free_ struct claim *v = xcalloc(c->n + 1, sizeof(*v));
	struct failovers most = {0};
	struct claims certain = *c;

	for (size_t i = 0; i < c->n; i++) {
		v[i] = c->v[i];
		v[i].outer.start_ns = MIN(v[i].inner.start_ns, v[i].inner.end_ns);
		if (v[i].end != CLAIM_RECORD_ENDED)
			v[i].outer.end_ns = earliest_end(t, &v[i]);
	}
	certain.v = v;
	find_leaderless(h, t, &certain, &most);
	if (ret->leaderless.ns != HISTORY_NONE)
		ret->leaderless.over_ns = max_ns(most.leaderless.ns - ret->leaderless.ns, 0);
	if (ret->leaderless_in_fault.ns != HISTORY_NONE)
		ret->leaderless_in_fault.over_ns =
			max_ns(most.leaderless_in_fault.ns - ret->leaderless_in_fault.ns, 0);
}

static void find_gaps(const struct claims *c, struct failovers *ret)
{
	const struct sampling_gap *longest = claims__longest_gap(c);
	struct unresponsive_node *x = NULL;

	ret->sampling_gap_ns = longest ? window__length(longest->w) : 0;
	for (size_t i = 0; i < c->n_gaps; i++) {
		const struct sampling_gap *u = &c->gaps[i];

		if (!u->unresponsive || window__length(u->w) < c->tolerated_ns)
			continue;
		if (!x || x->node != u->node) {
			x = ARRAY_ADD(ret->unresponsive, ret->n_unresponsive);
			*x = (struct unresponsive_node){u->node, .longest = TIME_NONE};
		}
		if (time__raise(&x->longest,
				(struct bounded_time){window__length(u->w), .over_ns = u->over_ns}))
			x->from_ns = u->w.start_ns;
	}
}

void failovers__compute(const struct history *h, const struct timing *t,
			const struct claims *claims, struct failovers **ret)
{
	*ret = xcalloc(h->n_resources + 1, sizeof(**ret));
	for (size_t r = 0; r < h->n_resources; r++) {
		struct failovers *f = &(*ret)[r];

		f->stepdown = f->elect = f->old_end = TIME_NONE;
		f->leaderless = f->leaderless_in_fault = TIME_NONE;
		f->sampling_gap_ns = HISTORY_NONE;
		if (!claims[r].leads)
			continue;
		find_failovers(h, t, &claims[r], r, f);
		find_leaderless(h, t, &claims[r], f);
		bound_leaderless(h, t, &claims[r], f);
		allow_for_skews(h, t, &claims[r], f);
		allow_for_sampling(h, t, &claims[r], f);
		find_gaps(&claims[r], f);
	}
}

void failovers__free(struct failovers *f, size_t n)
{
	for (size_t i = 0; f && i < n; i++) {
		free(f[i].v);
		free(f[i].unresponsive);
	}
	free(f);
}
