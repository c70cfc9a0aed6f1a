// SPDX-License-Identifier: GPL-2.0-only
/*
 * claims.c: builds leadership claims from role samples. A sample is true at some point in [send,
 * recv]. A claim is therefore certain from the recv of its first positive sample to the send of its
 * last one, and possible from the send of the preceding negative sample to the recv of the
 * following one. Times are on the clock of the probe's host; split_brain.c combines the claims of
 * several hosts.
 *
 * A sample with a different epoch ends a claim and starts the next one; the boundary lies between
 * the two samples. A failed sample carries no information. More than 5 intervals plus 50 ms without
 * a valid sample (the recorder's threshold) is a sampling gap. In a gap any claim is possible and
 * none is certain, unless the gap is short, the node claims both before and after it, and it was
 * not down. The exceptions are:
 *
 * - The time before a node's first response is not a gap if that response arrives within 10 s and
 *   before the first fault, because the system was still starting.
 * - An unresponsive node makes no claim that anyone can observe.
 * - A pod makes no claims while it does not exist.
 * - Before the first fault, a node that is a follower in the same epoch before and after a gap made
 *   no claim in it.
 */
#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/connectivity.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/timing.h"
#include "record/reader/history.h"
#include "systems/system.h"
#include "lib/array.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/window.h"
#include "systems/role.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

static bool sends_to(const struct history *h, size_t w, int node)
{
	const struct history_nodes *clients = &h->workloads[w].nodes;

	for (size_t i = 0; i < clients->n; i++)
		if (workload__server(h, w, clients->v[i]) == node)
			return true;
	return false;
}

static bool sends_to_member(const struct history *h, size_t w, size_t r)
{
	for (size_t i = 0; i < h->resources[r].nodes.n; i++)
		if (sends_to(h, w, h->resources[r].nodes.v[i]))
			return true;
	return false;
}

/* Returns whether checked workloads of the system of resource @r write to each of its nodes. */
static bool has_own_writers(const struct history *h, size_t r)
{
	const struct history_resource *x = &h->resources[r];

	for (size_t i = 0; i < x->nodes.n; i++) {
		bool written = false;

		for (size_t w = 0; w < h->n_workloads && !written; w++)
			written = !strcmp(h->workloads[w].system, x->system) &&
				  strcmp(h->workloads[w].check, "none") != 0 &&
				  h->workloads[w].reads < 1 && sends_to(h, w, x->nodes.v[i]);
		if (!written)
			return false;
	}
	return true;
}

bool resource__serves(const struct history *h, size_t w, size_t r)
{
	const char *system = h->workloads[w].system;
	const char *of_data = system__database(system),
		   *of_roles = system__database(h->resources[r].system);

	if (of_data && of_roles && strcmp(of_data, of_roles) != 0)
		return false;
	for (size_t i = 0; i < h->workloads[w].unrelated.n; i++)
		if (!strcmp(h->workloads[w].unrelated.v[i], h->resources[r].name))
			return false;
	if (!strcmp(system, h->resources[r].system))
		return true;
	/*
	 * Roles and data may belong to different systems, as with Patroni and PostgreSQL. A
	 * workload whose system has no resource of its own therefore counts for the others. But
	 * if @r has writers of its own, only a generic client of the same nodes does.
	 */
	for (size_t i = 0; i < h->n_resources; i++)
		if (!strcmp(system, h->resources[i].system))
			return false;
	return !has_own_writers(h, r) ||
	       ((h->workloads[w].command.exists || system__find(system)) &&
		sends_to_member(h, w, r));
}

static bool is_sent_before(const struct history_role *s, int resource, int node, int64_t t_ns)
{
	if (s->resource != resource)
		return s->resource < resource;
	return s->node != node ? s->node < node : s->send_ns < t_ns;
}

bool roles__last_claimed(const struct history *h, size_t r, int node, int64_t t_ns)
{
	size_t i = LOWER_BOUND(h->n_roles, k, is_sent_before(&h->roles[k], (int)r, node, t_ns));

	while (i-- && h->roles[i].resource == (int)r && h->roles[i].node == node)
		if (h->roles[i].role != ROLE_ERROR && h->roles[i].recv_ns <= t_ns)
			return h->roles[i].claim;
	return false;
}

bool roles__during(const struct history *h, size_t r, int node, const struct history_op *o,
		   struct history_role *ret)
{
	/* The client and the probe may have been timed by different hosts. */
	const int64_t error = 2 * history__clock_error(h, o->host);
	const size_t last = LOWER_BOUND(
		h->n_roles, i, is_sent_before(&h->roles[i], (int)r, node, o->return_ns + error));

	for (size_t i = last + 1; last < h->n_roles && i-- > 0;) {
		const struct history_role *s = &h->roles[i];

		if (s->resource != (int)r || s->node != node || s->role == ROLE_ERROR ||
		    s->claim != h->roles[last].claim || s->epoch != h->roles[last].epoch)
			return false;
		if (i < last && s->recv_ns <= o->invoke_ns - error) {
			*ret = *s;
			return true;
		}
	}
	return false;
}

bool roles__claims_around(const struct history *h, size_t r, int node, const struct history_op *o)
{
	const int64_t error = 2 * history__clock_error(h, o->host);
	const size_t last = LOWER_BOUND(
		h->n_roles, i, is_sent_before(&h->roles[i], (int)r, node, o->return_ns + error));

	for (size_t i = last + 1; last < h->n_roles && i-- > 0;) {
		const struct history_role *s = &h->roles[i];

		if (s->resource != (int)r || s->node != node ||
		    (!s->claim && (i == last || s->role != ROLE_ERROR)))
			return false;
		if (i < last && s->claim && s->recv_ns <= o->invoke_ns - error)
			return true;
	}
	return false;
}

/* ---- unresponsive nodes ---- */

/*
 * A server that is paused or dead is unresponsive, and nobody can observe it acting as a leader.
 * This requires that all probes failed with a timeout or a connection error, and that no client got
 * a response. Some probes query a program other than the server, or an unknown one; in that case
 * clients must also have failed or waited, or a fault must have killed or paused the whole node.
 */

/* The longest time that a client waits before it abandons an attempt. */
#define ATTEMPT_MAX_NS (10 * NS_PER_S)
/* The longest time that a server may need to start. */
#define START_NS (10 * NS_PER_S)

/* Returns a fault that ended processes of @node during @w, preferably all; or NULL. */
static const struct history_fault *find_kill(const struct history *h, int node, struct window w)
{
	const struct history_fault *found = NULL;

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		if (!f->kill || !windows__overlap(&f->actual, w))
			continue;
		if (history_fault__has_processes_of(h, f, node) && (!found || found->process))
			found = f;
	}
	return found;
}

static bool was_paused(const struct history *h, int node, struct window w)
{
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		const size_t k = windows__after(&f->actual, w.start_ns);

		if (f->pause && !f->process && k < f->actual.n &&
		    history_fault__has_processes_of(h, f, node) &&
		    f->actual.v[k].start_ns <= w.start_ns + SIMULTANEOUS_NS &&
		    f->actual.v[k].end_ns >= w.end_ns - SIMULTANEOUS_NS)
			return true;
	}
	return false;
}

/* Returns the end of a pause of @node that is active at @t_ns, or HISTORY_NONE. */
static int64_t pause_end(const struct history *h, int node, int64_t t_ns)
{
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		const size_t k = windows__after(&f->actual, t_ns);

		if (f->pause && history_fault__has_processes_of(h, f, node) && k < f->actual.n &&
		    f->actual.v[k].start_ns <= t_ns)
			return f->actual.v[k].end_ns;
	}
	return HISTORY_NONE;
}

/* A command has no cause for a refused connection, but a recent kill explains its failure. */
static bool found_it_down(const struct history *h, const struct history_role *s)
{
	return s->cause == CAUSE_CONNECTION ||
	       (s->role == ROLE_ERROR &&
		find_kill(h, s->node, (struct window){s->send_ns - START_NS, s->recv_ns + 1}));
}

bool roles__is_down_around(const struct history *h, size_t r, int node, const struct history_op *o)
{
	const size_t next = LOWER_BOUND(h->n_roles, i,
					is_sent_before(&h->roles[i], (int)r, node, o->return_ns));

	if (!next || next == h->n_roles)
		return false;
	for (const struct history_role *s = &h->roles[next - 1]; s <= &h->roles[next]; s++)
		if (s->resource != (int)r || s->node != node || !found_it_down(h, s))
			return false;
	return true;
}

/*
 * A command reports a refused connection only by its exit status. A kill of the whole node explains that,
 * also while the server starts again. The node has not responded since @since_ns.
 */
static bool got_no_response(const struct history *h, const struct history_role *s, int64_t since_ns)
{
	const struct history_fault *kill;

	if (cause__is_no_response(s->cause))
		return true;
	kill = find_kill(h, s->node,
			 (struct window){MAX(since_ns, s->send_ns - START_NS), s->recv_ns + 1});
	return kill && !kill->process &&
	       (s->cause == CAUSE_ERROR_RESPONSE || s->cause == CAUSE_WRONG_RESPONSE);
}

/*
 * Returns whether the clients confirm that @node was unresponsive during @w. A response to an
 * earlier request may have waited in a socket, so it does not contradict that. It only sets
 * @since_ns to the time of its arrival.
 */
static bool clients_agree(const struct history *h, size_t resource, int node, struct window w,
			  int64_t *since_ns)
{
	const struct system *system = system__find(h->resources[resource].system);
	const struct history_fault *kill = find_kill(h, node, w);
	bool tried = (system && system->role.queries_server) || (kill && !kill->process) ||
		     was_paused(h, node, w);

	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < w.start_ns);
	     i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.return_ns > w.end_ns + (tried ? 0 : ATTEMPT_MAX_NS))
			break;
		if (workload__server(h, (size_t)o.workload, o.node) != node ||
		    o.invoke_ns == HISTORY_NONE ||
		    !resource__serves(h, (size_t)o.workload, resource))
			continue;
		if (o.outcome == OP_OK && o.return_ns <= w.end_ns) {
			if (o.invoke_ns >= w.start_ns)
				return false;
			*since_ns = o.return_ns;
		}
		tried |= o.outcome != OP_OK && o.invoke_ns < w.end_ns;
		tried |= o.invoke_ns < w.start_ns + window__length(w) / 2 && o.return_ns > w.end_ns;
	}
	return tried;
}

/*
 * Returns whether a fault may have hit the probe @s in @w. A probe of an address is exempt only
 * where it starts, and a fault between another endpoint and everyone else may act on its way.
 */
static bool may_have_been_hit(const struct history *h, const struct history_role *s,
			      struct window w)
{
	const struct history_nodes *by_address = &h->resources[s->resource].by_address;
	bool crosses_network = false;

	for (size_t i = 0; i < by_address->n; i++)
		crosses_network |= by_address->v[i] == s->node;
	for (const struct history_fault *f = h->faults;
	     crosses_network && f < h->faults + h->n_faults; f++)
		for (size_t i = 0; i < f->n_edges && windows__overlap(&f->actual, w); i++) {
			const struct history_edge *e = &f->edges[i];

			if ((e->from == HISTORY_OTHER || e->to == HISTORY_OTHER) &&
			    e->from != s->node && e->to != s->node)
				return true;
		}
	return false;
}

/*
 * Returns whether the node was unresponsive during the probes from @first to @last, none of which
 * got a response. @ret is the time in which it cannot have responded.
 */
static bool was_unresponsive(const struct history *h, const struct history_role *first,
			     const struct history_role *last, struct window *ret)
{
	/* A responsive node would have responded to the first or the last probe. */
	struct window w = {first->send_ns + (first->recv_ns - first->send_ns) / 4,
			   last->recv_ns - (last->recv_ns - last->send_ns) / 4};
	const int64_t resumed_ns = pause_end(h, first->node, first->recv_ns);
	const size_t resource = (size_t)first->resource;

	*ret = (struct window){first->send_ns, last->recv_ns};
	if (may_have_been_hit(h, first, w))
		return false;
	if (clients_agree(h, resource, first->node, w, &ret->start_ns))
		return true;
	/* After a pause, a probe that found the accept queue full may time out while clients are served. */
	if (resumed_ns == HISTORY_NONE || resumed_ns - SIMULTANEOUS_NS >= w.end_ns)
		return false;
	*ret = (struct window){first->send_ns, resumed_ns};
	w.end_ns = resumed_ns - SIMULTANEOUS_NS;
	return clients_agree(h, resource, first->node, w, &ret->start_ns);
}

/* ---- claims ---- */

/* Returns the deadline for the first response of a node. */
static int64_t startup_deadline(const struct timing *t)
{
	return t->first_fault_ns != HISTORY_NONE && t->first_fault_ns < START_NS ? t->first_fault_ns
										 : START_NS;
}

static bool same_epoch(int64_t a, int64_t b)
{
	return a == HISTORY_NONE || b == HISTORY_NONE || a == b;
}

struct claim_builder {
	const struct history *h;
	struct claims *c;
};

/* Adds [@from, @to) as a gap, unless it is empty. */
static void append_gap(struct claim_builder *b, int node, int64_t from, int64_t to,
		       bool unresponsive)
{
	if (from < to)
		*ARRAY_ADD(b->c->gaps, b->c->n_gaps) =
			(struct sampling_gap){node, {from, to}, unresponsive};
}

static const struct history_presence *presence_of(const struct history *h, int node, size_t *ret_n)
{
	size_t first = 0, n = 0;

	while (first < h->n_presence && h->presence[first].node < node)
		first++;
	while (first + n < h->n_presence && h->presence[first + n].node == node)
		n++;
	*ret_n = n;
	return n ? h->presence + first : NULL;
}

/*
 * Adds [@from, @to) as a gap, except for the times in which no pod of this name existed. When a pod
 * moves, its new host may record the start before the old host records the end, because their
 * clocks differ. So only the host that the pod joined last can report that it is gone.
 */
static void add_gap(struct claim_builder *b, int node, int64_t from, int64_t to, bool unresponsive)
{
	size_t n;
	const struct history_presence *p = presence_of(b->h, node, &n);
	bool present = !n || !p->joined;
	int host = HISTORY_NO_HOST;

	for (; n; n--, p++) {
		if (p->joined) {
			if (!present && p->t_ns > from)
				from = p->t_ns;
			present = true;
			host = p->host;
		} else if (present && (host == HISTORY_NO_HOST || host == p->host)) {
			append_gap(b, node, from, p->t_ns < to ? p->t_ns : to, unresponsive);
			present = false;
		}
	}
	if (present)
		append_gap(b, node, from, to, unresponsive);
}

/*
 * Adds the parts of @gap in which the node was unresponsive, and the sampling gaps between them.
 * All samples between the valid sample @last and @next have failed, and the next probe after them
 * was sent at @until_ns. A stall of the probe or an error response leaves only its own part of
 * @gap unknown. Returns false, and adds nothing, if there is no such part. @ret spans all of them.
 */
static bool add_unresponsive(struct claim_builder *b, const struct history_role *last,
			     const struct history_role *next, struct window gap, int64_t until_ns,
			     struct window *ret)
{
	const int64_t limit = b->c->gap_ns;
	int64_t probed_ns = last->recv_ns;
	bool found = false;

	for (const struct history_role *first = last + 1, *end; first < next; first = end) {
		struct window w;
		size_t n_before;
		bool whole;

		for (end = first; end < next && got_no_response(b->h, end, last->recv_ns) &&
				  end->host == last->host &&
				  (end == first || end->send_ns - end[-1].recv_ns <= limit);)
			end++;
		if (end == first) {
			end++;
			continue;
		}
		if (!was_unresponsive(b->h, first, end - 1, &w))
			continue;
		/* Single failed probes must not cut a long gap into tolerated ones. */
		whole = first == last + 1 && end == next && w.start_ns - probed_ns <= limit &&
			until_ns - w.end_ns <= limit;
		if (!whole && window__length(w) <= b->c->tolerated_ns / 2)
			continue;
		if (w.start_ns - probed_ns > limit)
			add_gap(b, last->node, gap.start_ns, w.start_ns, false);
		/* A node that does not respond until the record ends is unresponsive until then. */
		if (end == next && gap.end_ns == until_ns && until_ns - w.end_ns <= limit)
			w.end_ns = until_ns;
		n_before = b->c->n_gaps;
		add_gap(b, last->node, w.start_ns, w.end_ns, true);
		if (b->c->n_gaps > n_before)
			b->c->gaps[b->c->n_gaps - 1].over_ns =
				MAX(gap.end_ns - last->send_ns - window__length(w), 0);
		*ret = (struct window){found ? ret->start_ns : w.start_ns, w.end_ns};
		probed_ns = gap.start_ns = w.end_ns;
		found = true;
	}
	if (found && until_ns - probed_ns > limit)
		add_gap(b, last->node, gap.start_ns, gap.end_ns, false);
	return found;
}

/* Returns when the pod disappeared after @t, or @before if that is earlier. */
static int64_t departure_time(const struct history *h, int node, int64_t t, int64_t before)
{
	size_t n;
	const struct history_presence *p = presence_of(h, node, &n);

	for (; n; n--, p++)
		if (!p->joined && p->t_ns >= t && p->t_ns < before)
			return p->t_ns;
	return before;
}

/* Starts a claim with sample @s. It is possible from @since on. */
static void start_claim(struct claim_builder *b, const struct history_role *s, int64_t since)
{
	struct claim *x = ARRAY_ADD(b->c->v, b->c->n);

	*x = (struct claim){
		.node = s->node,
		.host = s->host,
		.epoch = s->epoch,
		.inner = {s->recv_ns, s->send_ns},
		.outer = {since, s->recv_ns},
		.end = CLAIM_RECORD_ENDED,
	};
}

/* Returns the latest end of claim @c: the next sample @s, which may be on another host's clock. */
static int64_t latest_end(const struct history *h, const struct claim *c,
			  const struct history_role *s)
{
	int64_t error = c->host == s->host ? 0 : history__clock_error(h, s->host);

	return departure_time(h, c->node, c->inner.end_ns, s->recv_ns + error);
}

static void end_claim(struct claim *c, int64_t at, enum claim_end why)
{
	c->outer.end_ns = at;
	c->end = why;
}

/*
 * Returns the earliest start of a claim whose first sample is @s: the previous sample, which may be
 * on another host's clock.
 */
static int64_t earliest_start(const struct history *h, const struct history_role *last,
			      const struct history_role *s, const struct history_role *first)
{
	const struct history_presence *p;
	int64_t t = first->send_ns;
	size_t n;

	if (last)
		t = last->send_ns -
		    (last->host == s->host ? 0 : history__clock_error(h, last->host));
	/* A new pod cannot have claimed before it started. */
	p = presence_of(h, s->node, &n);
	for (; n && last; n--, p++)
		if (p->joined && p->host == s->host && p->t_ns > t && p->t_ns <= s->send_ns)
			t = p->t_ns;
	return t;
}

/*
 * Each new leader gets a new epoch, so a node that is a follower in the same epoch before and after
 * a gap did not lead in the gap. This is not assumed after the first fault, which may have broken
 * that invariant.
 */
static bool stayed_follower(const struct history_role *last, const struct history_role *s,
			    const struct timing *t)
{
	return last && !last->claim && !s->claim && last->epoch != HISTORY_NONE &&
	       last->epoch == s->epoch && last->host == s->host &&
	       (t->first_fault_ns == HISTORY_NONE || s->recv_ns <= t->first_fault_ns);
}

/*
 * Returns whether @s follows the valid sample @last so closely that the node cannot have been down
 * between them. Probes may fail briefly while a server is being promoted.
 */
static bool follows_closely(const struct claims *c, const struct history_role *last,
			    const struct history_role *s)
{
	const int64_t ns = s->recv_ns - last->send_ns;

	return last->host == s->host && ns <= c->gap_ns &&
	       (s == last + 1 || ns <= GAP_TOLERATED_NS);
}

/*
 * Returns whether the server was down between the valid samples @last and @s, however briefly. A
 * single connection error may also mean that it has closed an idle connection.
 */
static bool was_down(const struct history *h, const struct history_role *last,
		     const struct history_role *s)
{
	size_t n = 0;

	for (const struct history_role *x = last + 1; x < s; x++)
		if (x->cause == CAUSE_CONNECTION &&
		    (n++ || find_kill(h, x->node, (struct window){x->send_ns, x->recv_ns + 1})))
			return true;
	return false;
}

/*
 * The probe @s, which followed others without a response, may have waited for the end of a pause.
 * Returns that end, or else when it was sent.
 */
static int64_t resume_time(const struct history *h, const struct history_role *s)
{
	const int64_t end_ns = pause_end(h, s->node, s->send_ns);

	if (end_ns == HISTORY_NONE || end_ns >= s->recv_ns + h->resources[s->resource].every_ns)
		return s->send_ns;
	return MIN(end_ns, s->recv_ns);
}

/* Scans the samples of one node, in order. They should cover run time 0 to t->end_ns. */
static void scan_samples(struct claim_builder *b, const struct history_role *s, size_t n,
			 const struct timing *t)
{
	const int64_t limit = b->c->gap_ns;
	const struct history_role *last = NULL; /* the last valid sample */
	struct window silence = {0, 0};
	struct claim *open = NULL;
	bool unresponsive;
	int64_t known_ns = 0; /* the last valid sample is true from this time on */

	for (size_t i = 0; i < n; i++) {
		bool gap, down;

		if (s[i].role == ROLE_ERROR)
			continue;
		b->c->sampled = true;
		gap = last ? s[i].recv_ns - known_ns > limit
			   : s[i].recv_ns > limit && s[i].recv_ns > startup_deadline(t);
		down = open && was_down(b->h, last, &s[i]);
		unresponsive =
			(gap || down) && last &&
			add_unresponsive(b, last, &s[i], (struct window){known_ns, s[i].recv_ns},
					 s[i].send_ns, &silence);
		if (gap && !unresponsive && !stayed_follower(last, &s[i], t))
			add_gap(b, s[i].node, known_ns, s[i].recv_ns, false);
		gap &= !last || s[i].recv_ns - known_ns > b->c->tolerated_ns;
		gap |= down;
		/* A different host means a different pod, and a different clock. */
		gap |= last && last->host != s[i].host;
		if (open && s[i].claim && !gap && same_epoch(open->epoch, s[i].epoch)) {
			open->inner.end_ns = s[i].send_ns;
			if (open->epoch == HISTORY_NONE)
				open->epoch = s[i].epoch;
		} else {
			/* A pod may also have been gone before or after it was unresponsive. */
			int64_t until = open ? latest_end(b->h, open, &s[i]) : 0;
			int64_t since = earliest_start(b->h, last, &s[i], &s[0]);

			if (unresponsive && silence.start_ns < until)
				until = silence.start_ns;
			if (unresponsive && silence.end_ns > since)
				since = silence.end_ns;
			if (unresponsive && resume_time(b->h, &s[i]) > s[i].send_ns)
				since = resume_time(b->h, &s[i]);
			if (open)
				end_claim(open, until,
					  !s[i].claim				? CLAIM_OTHER_ROLE
					  : same_epoch(open->epoch, s[i].epoch) ? CLAIM_GAP
										: CLAIM_EPOCH);
			if (open && open->end == CLAIM_EPOCH)
				open->renewed = follows_closely(b->c, last, &s[i]);
			if (s[i].claim)
				start_claim(b, &s[i], since);
			open = s[i].claim ? &b->c->v[b->c->n - 1] : NULL;
		}
		last = &s[i];
		/* A paused server responds when it resumes, so the sample is true on arrival. */
		known_ns = unresponsive ? last->recv_ns : last->send_ns;
	}
	unresponsive = last && s[n - 1].recv_ns - known_ns > limit &&
		       add_unresponsive(b, last, &s[n], (struct window){known_ns, t->end_ns},
					t->end_ns, &silence);
	if (open && unresponsive)
		end_claim(open, silence.start_ns, CLAIM_GAP);
	else if (open)
		end_claim(open, s[n - 1].recv_ns, CLAIM_RECORD_ENDED);
	if (last && !unresponsive && t->end_ns - known_ns > limit)
		add_gap(b, last->node, known_ns, t->end_ns, false);
}

/* Of the hosts that have claims, only the two with the largest errors matter. */
static void measure_skews(const struct history *h, struct claims *c)
{
	int worst = HISTORY_NO_HOST;
	int64_t worst_ns = -1, second_ns = -1;

	for (size_t i = 0; i < c->n; i++)
		if (history__clock_error(h, c->v[i].host) > worst_ns) {
			worst = c->v[i].host;
			worst_ns = history__clock_error(h, worst);
		}
	for (size_t i = 0; i < c->n; i++)
		if (c->v[i].host != worst && history__clock_error(h, c->v[i].host) > second_ns)
			second_ns = history__clock_error(h, c->v[i].host);
	for (size_t i = 0; i < c->n && second_ns >= 0; i++)
		c->v[i].skew_ns =
			worst_ns +
			(c->v[i].host == worst ? second_ns : history__clock_error(h, c->v[i].host));
}

static void analyze_resource(const struct history *h, size_t resource, size_t *at,
			     const struct timing *t, struct claims *ret)
{
	const struct history_resource *r = &h->resources[resource];
	_cleanup_free_ bool *responded = xcalloc(h->nodes.n + 1, sizeof(*responded));
	struct claim_builder b = {.h = h, .c = ret};

	ret->leads = !system__only_monitors(r->system);
	ret->gap_ns = 5 * r->every_ns + 50 * NS_PER_MS;
	ret->every_ns = r->every_ns;
	ret->tolerated_ns = GAP_TOLERATED_SAMPLES * r->every_ns;
	if (ret->tolerated_ns < GAP_TOLERATED_NS)
		ret->tolerated_ns = GAP_TOLERATED_NS;
	while (*at < h->n_roles && h->roles[*at].resource == (int)resource) {
		const struct history_role *s = &h->roles[*at];
		size_t n = 1, valid = 0;

		while (*at + n < h->n_roles && s[n].resource == s->resource && s[n].node == s->node)
			n++;
		for (size_t i = 0; i < n; i++)
			valid += s[i].role != ROLE_ERROR;
		responded[s->node] = valid > 0;
		if (ret->leads)
			scan_samples(&b, s, n, t);
		else
			ret->sampled |= valid > 0;
		*at += n;
	}
	for (size_t i = 0; i < r->nodes.n && ret->leads; i++)
		if (!responded[r->nodes.v[i]])
			add_gap(&b, r->nodes.v[i], 0, t->end_ns, false);
	measure_skews(h, ret);
}

/* Returns whether a node in @component of @g may have claimed around the time of @o. */
static bool may_reach_leader(const struct claims *c, const struct components *g, int component,
			     const struct history_op *o)
{
	const struct window w = {o->invoke_ns - LEADERLESS_NS - c->every_ns,
				 o->return_ns + LEADERLESS_NS};

	for (size_t i = 0; i < c->n; i++)
		if (g->of[c->v[i].node] == component &&
		    (window__exists(window__intersect(c->v[i].outer, w)) ||
		     (c->v[i].end == CLAIM_RECORD_ENDED && c->v[i].outer.start_ns <= w.end_ns)))
			return true;
	for (size_t i = 0; i < c->n_gaps; i++)
		if (g->of[c->gaps[i].node] == component &&
		    window__exists(window__intersect(c->gaps[i].w, w)))
			return true;
	return false;
}

/* Returns whether nine of ten writes of workload @w succeeded that a partition left no leader. */
static bool works_without_leader(const struct connectivity *reach, const struct claims *c, size_t w)
{
	int64_t n = 0, succeeded = 0;

	for (size_t i = 0; i < reach->h->n_ops; i++) {
		const struct history_op o = history__op(reach->h, i);
		const struct components *g;
		int component;

		if (o.workload != (int)w || !(history_op__changes_data(&o) || o.kind == OP_REQUEST))
			continue;
		component = connectivity__component(reach, &o, &g);
		if (component < 0 || may_reach_leader(c, g, component, &o))
			continue;
		n++;
		succeeded += o.outcome == OP_OK && o.status < 300;
	}
	return n && 10 * succeeded >= 9 * n;
}

/*
 * A server of another system on another node may be an application in front of resource @r, or have
 * nothing to do with it. Only the latter keeps accepting writes without a leader.
 */
static void find_independent(const struct history *h, size_t r, struct claims *c)
{
	_cleanup_(connectivity__free) struct connectivity reach = {0};

	c->independent = xcalloc(h->n_workloads + 1, sizeof(*c->independent));
	for (size_t w = 0; w < h->n_workloads && c->n; w++) {
		if (!strcmp(h->workloads[w].system, h->resources[r].system) ||
		    !resource__serves(h, w, r) || sends_to_member(h, w, r))
			continue;
		if (!reach.h)
			connectivity__compute(h, &h->resources[r].nodes, &reach);
		c->independent[w] = works_without_leader(&reach, c, w);
	}
}

void claims__compute(const struct history *h, const struct timing *t, struct claims **ret)
{
	size_t at = 0;

	*ret = xcalloc(h->n_resources + 1, sizeof(**ret));
	for (size_t i = 0; i < h->n_resources; i++) {
		analyze_resource(h, i, &at, t, &(*ret)[i]);
		find_independent(h, i, &(*ret)[i]);
	}
}

void claims__free(struct claims *c, size_t n)
{
	for (size_t i = 0; c && i < n; i++) {
		free(c[i].v);
		free(c[i].gaps);
		free(c[i].independent);
	}
	free(c);
}

const struct sampling_gap *claims__longest_gap(const struct claims *c)
{
	const struct sampling_gap *longest = NULL;

	for (size_t i = 0; i < c->n_gaps; i++) {
		const struct sampling_gap *u = &c->gaps[i];

		if (!u->unresponsive &&
		    (!longest || window__length(u->w) > window__length(longest->w)))
			longest = u;
	}
	return longest;
}

/* Returns when @x may have ended. */
static int64_t possible_end(const struct claims *c, const struct claim *x)
{
	/* The run ended before the next sample was due. */
	if (x->end == CLAIM_RECORD_ENDED)
		return x->outer.end_ns + c->every_ns;
	if (x->end != CLAIM_OTHER_ROLE || !c->ends_early)
		return x->outer.end_ns;
	return CLAMP(x->outer.end_ns - x->skew_ns, x->outer.start_ns, INT64_MAX);
}

/* Returns whether a leader was seen to step down at @t_ns. */
static bool steps_down_at(const struct claims *c, int64_t t_ns)
{
	for (size_t i = 0; i < c->n; i++)
		if (c->v[i].end == CLAIM_OTHER_ROLE && possible_end(c, &c->v[i]) == t_ns)
			return true;
	return false;
}

bool claims__leaderless(const struct claims *c, int64_t start, int64_t end, struct window *ret)
{
	_cleanup_(cleanup_windows) struct windows with_leader = {0};
	struct window longest = {0, 0};

	for (size_t i = 0; i < c->n; i++)
		*ARRAY_ADD(with_leader.v, with_leader.n) =
			(struct window){c->v[i].outer.start_ns, possible_end(c, &c->v[i])};
	/* A tolerated gap interrupts a time without a leader no more than it interrupts a claim. */
	for (size_t i = 0; i < c->n_gaps; i++)
		if (!c->gaps[i].unresponsive && window__length(c->gaps[i].w) > c->tolerated_ns)
			*ARRAY_ADD(with_leader.v, with_leader.n) = c->gaps[i].w;
	windows__merge(&with_leader);
	for (size_t i = 0; i <= with_leader.n; i++) {
		const struct window whole = {i ? with_leader.v[i - 1].end_ns : start,
					     i < with_leader.n ? with_leader.v[i].start_ns : end};
		const struct window part = window__intersect(whole, (struct window){start, end});

		if (window__length(part) > window__length(longest) &&
		    (window__length(whole) >= LEADERLESS_NS || steps_down_at(c, whole.start_ns)))
			longest = part;
	}
	*ret = longest;
	return window__length(longest) > 0;
}
