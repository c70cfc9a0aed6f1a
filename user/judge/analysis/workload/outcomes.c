// SPDX-License-Identifier: GPL-2.0-only
/*
 * outcomes.c: classifies the requests.
 *
 * A write that a replica refuses is not a failure while another node accepts writes. A replica
 * refuses all writes: from the start of the run, or from one change of the leader until the end or
 * the next change. A broken server may do the same, so there must be more evidence:
 *
 * - A built-in driver knows the refusal of a replica, and names it by CAUSE_READ_ONLY.
 * - So does a custom system with the pattern `not_leader`, for any operation; see refusals.c.
 * - With any other custom system, or in a record without causes, any error may be such a refusal, unless
 *   the node claims to be the leader. In some systems only the leader serves reads, so a known
 *   follower may refuse reads too. A node without a known role is considered broken if it refuses
 *   reads, or if its error is not a definite failure: a replica knows that it has not written. That
 *   applies to a follower too if other nodes give such failures, or accept writes alongside each other.
 *
 * A node that accepted writes alongside another before the first fault is no replica, whatever its
 * error says. It may be a proxy that has stayed with the old primary. For a workload that starts later,
 * the other workloads of its system show that, or its own last writes.
 *
 * A conflict is a success because another client has won. It is a failure if none has for 9 s without
 * a fault, or for three leases of a lock: servers let a lease run for up to twice its time, and start
 * it anew after a failover. If all writes of a workload are conflicts for that long, with or without
 * a fault, each of them is a failure. For transactions, 30 in a row over a second are enough.
 * A winner behind a partition does not count for that.
 */
#include "judge/analysis/workload/outcomes.h"
#include "judge/analysis/connectivity.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/workload/finals.h"
#include "judge/analysis/workload/refusals.h"
#include "lib/algo/binary_search.h"
#include "lib/algo/fisher.h"
#include "lib/algo/hist.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "systems/system.h"

#include <math.h>
#include <string.h>
#include <sys/param.h>

/* A replica may be promoted up to this long after a fault. */
#define FAILOVER_NS (10 * NS_PER_S)
/* A workload accepts writes if its last success is this recent, or this many mean intervals. */
#define RECENT_NS (2 * NS_PER_S)
#define RECENT_WRITES 20
/* A shorter time between two acknowledgements is no outage of the primary. */
#define ACK_GAP_MIN_NS (200 * NS_PER_MS)
#define BASELINE_MIN_NS (200 * NS_PER_MS)
#define COLD_START_NS (200 * NS_PER_MS) /* more than a first connection takes */
#define STUCK_LEASES 3
#define STUCK_NS (9 * NS_PER_S)
#define STUCK_TRANSACTIONS 30
/* This many reads may be in flight when a leader steps down. */
#define READS_IN_FLIGHT 4
/* For a baseline of n responses, the slowest response time is scaled by 1 + FEW_RESPONSES / n. */
#define FEW_RESPONSES 3
/* With this many responses, those that are slower than all but one are too rare to matter. */
#define MANY_RESPONSES 40
#define OWN_FAILURES_MIN 5 /* fewer slow failures in a baseline give no rate */
/* A rate is steady if it varies by less than this fraction in a baseline of this length. */
#define STEADY 0.1
#define STEADY_MIN_NS (2 * NS_PER_S)
/* A baseline is censored if more than this fraction of its requests were overdue at its end. */
#define CENSORED_MAX 0.02
#define CENSORED_CLIENTS_MAX 0.15 /* of the clients of a closed loop */

/* The clients of one workload at one node. */
struct site {
	bool acked; /* it has had a write acknowledged */
	bool acked_in_baseline;
	bool has_refused;	/* a write, with a definite failure */
	bool refuses_reads;	/* likewise, where writes_only_after_reads() */
	int64_t refusing_ns;	/* its first refused write since the last acknowledged one */
	struct windows replica; /* when its server was a replica */
	int64_t reads_pending;	/* served since its last refused write */
	int64_t replica_reads;	/* served between two refused writes */
	int64_t refused_reads;
	bool is_read_replica;	 /* finals__is_read_replica(), if it has refused a read */
	int64_t last_failure_ns; /* when a request last failed that had held up its client */
	int64_t failures;	 /* since the last request that was served */
	int64_t served_in_ns;	 /* the service time of the last request that was served, or 0 */
	int64_t last_stall_ns; /* when one last ended that its client had taken, but could not send */
	size_t lookahead;      /* the operation at which accepts_next() has stopped */
};

struct writer {
	int64_t acks, last_ns; /* last_ns begins as the first acknowledgement */
	int node;	       /* that of last_ns */
	int64_t other_node_ns; /* the last one at any other node, or HISTORY_NONE */
};

/* A time in which no write of a workload was acknowledged. */
struct ack_gap {
	struct window w;
	int node;	 /* of the acknowledgement before it */
	int failures;	 /* of the writes for that node in this time */
	bool hung;	 /* one of them failed after more than RECENT_NS */
	bool slow;	 /* one of them succeeded after more than half of that */
	int64_t sent_ns; /* of the first that failed */
};

struct ack_gaps {
	struct ack_gap *v, open;
	size_t n;
};

/* Which nodes have acknowledged the writes of a workload before the first fault. */
struct baseline_writers {
	const struct site *primary; /* the first, or the last that had refused writes before */
	int64_t since_ns;
	bool several; /* another has acknowledged one alongside it */
};

struct classifier {
	const struct history *h;
	const struct timing *t;
	struct site *sites;
	struct refusals *refusals;
	struct writer *writers;		   /* by workload */
	struct baseline_writers *baseline; /* by workload */
	struct ack_gaps *gaps;		   /* by workload */
	int64_t baseline_end_ns;	   /* HISTORY_NONE if there is no baseline */
	bool *has_refusals;		   /* by workload: one of its sites has_refused */
	bool *typed;	    /* by workload: its driver has a typed error for read-only replicas */
	bool *needs_leader; /* by workload: see sends_to_leader() */
	int64_t *last_write_ns; /* by workload: when a write may last have succeeded */
};

static void cleanup_classifier(struct classifier *c)
{
	for (size_t i = 0; i < c->h->n_workloads * c->h->nodes.n; i++)
		free(c->sites[i].replica.v);
	for (size_t w = 0; w < c->h->n_workloads; w++)
		free(c->gaps[w].v);
	refusals__free(c->refusals);
	free(c->gaps);
	free(c->sites);
	free(c->writers);
	free(c->baseline);
	free(c->has_refusals);
	free(c->typed);
	free(c->needs_leader);
	free(c->last_write_ns);
}

static struct site *site_of(const struct classifier *c, const struct history_op *o)
{
	return &c->sites[(size_t)o->workload * c->h->nodes.n + (size_t)o->node];
}

/* Returns whether @o is an operation that only a primary may accept. */
static bool is_write(const struct classifier *c, const struct history_op *o)
{
	return o->kind == OP_ADD || (o->kind == OP_REQUEST && c->needs_leader[o->workload]);
}

bool workload__has_typed_refusals(const struct history *h, size_t workload)
{
	const struct history_workload *w = &h->workloads[workload];

	return w->names_refusals || (h->version > 1 && system__find(w->system));
}

/* Records of earlier versions have CAUSE_OTHER for the error messages of servers. */
static bool is_refused(const struct classifier *c, const struct history_op *o, enum op_kind kind)
{
	const bool error = o->cause == CAUSE_ERROR_RESPONSE || o->cause == CAUSE_OTHER;

	return (kind == OP_ADD ? is_write(c, o) : o->kind == kind) &&
	       (o->cause == CAUSE_READ_ONLY || (error && !c->typed[o->workload]));
}

/* Returns whether the roles of resource @r say which servers may execute @o. */
static bool has_role(const struct history *h, const struct history_op *o, size_t r)
{
	return resource__serves(h, (size_t)o->workload, r) &&
	       !system__only_monitors(h->resources[r].system);
}

/*
 * Returns whether the requests of @workload, which has no check, count as writes. Without reads, only a
 * role tells a standby from a broken server.
 */
static bool sends_to_leader(const struct history *h, size_t workload)
{
	const struct history_workload *w = &h->workloads[workload];

	if (w->command.exists || !w->system || system__find(w->system) ||
	    !strcmp(w->system, "http") || !(w->writes || w->opaque))
		return false;
	for (size_t r = 0; r < h->n_resources; r++)
		if (resource__serves(h, workload, r))
			return true;
	return false;
}

static bool is_member(const struct history *h, size_t r, int server)
{
	for (size_t i = 0; i < h->resources[r].nodes.n; i++)
		if (h->resources[r].nodes.v[i] == h->endpoint_of[server])
			return true;
	return false;
}

/* A compare-and-set needs the current value, so a server that refuses reads gets no write to refuse. */
static bool writes_only_after_reads(const struct history_workload *w)
{
	return !strcmp(w->check, "cas");
}

/* Returns whether a fault kept all processes of @server from running when @o ended. */
static bool is_stopped(const struct history *h, int server, const struct history_op *o)
{
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		if ((f->kill || f->pause) && !f->process &&
		    history_fault__has_processes_of(h, f, server) &&
		    windows__overlap(&f->actual, (struct window){o->return_ns - 1, o->return_ns}))
			return true;
	return false;
}

/* Returns whether the server of @o is a replica, as far as its role and its reads show. */
static bool may_be_replica(const struct classifier *c, const struct history_op *o)
{
	const struct site *s = site_of(c, o);
	const bool serves_reads = s->replica_reads > READS_IN_FLIGHT || s->is_read_replica;
	const int server = workload__server(c->h, (size_t)o->workload, o->node);
	bool known_follower = false;

	/* The error is then that of the client program. */
	if (server >= 0 && is_stopped(c->h, server, o))
		return false;
	if (o->kind == OP_READ && o->outcome != OP_FAIL && s->refuses_reads)
		return false;
	if ((c->baseline[o->workload].several || c->has_refusals[o->workload]) &&
	    (o->kind == OP_READ ? !s->has_refused : o->outcome != OP_FAIL))
		return false;
	for (size_t r = 0; r < c->h->n_resources && server >= 0; r++) {
		if (!has_role(c->h, o, r))
			continue;
		if (roles__claims_around(c->h, r, server, o) ||
		    roles__is_down_around(c->h, r, server, o))
			return false;
		known_follower |= is_member(c->h, r, server);
	}
	if (o->kind == OP_READ)
		return known_follower && !serves_reads;
	if (o->kind == OP_REQUEST)
		return known_follower && o->outcome == OP_FAIL;
	if (known_follower)
		return true;
	return o->outcome == OP_FAIL && (serves_reads || s->refused_reads <= READS_IN_FLIGHT);
}

/* A leader that refuses writes may go on serving reads until its lease ends. */
static bool may_have_led(const struct history *h, const struct history_op *o)
{
	const int server = workload__server(h, (size_t)o->workload, o->node);
	struct history_role role;

	for (size_t r = 0; r < h->n_resources && server >= 0; r++)
		if (has_role(h, o, r) && is_member(h, r, server) &&
		    (!roles__during(h, r, server, o, &role) || role.claim))
			return true;
	return false;
}

static bool follows_fault(const struct timing *t, int64_t at)
{
	const size_t i = windows__after(&t->faults, at - FAILOVER_NS);

	return i < t->faults.n && t->faults.v[i].start_ns <= at;
}

/*
 * The server of @s has refused all writes until @until, which is INT64_MAX at the end. Without a
 * baseline, only the faults tell a change of the leader from a server that fails for a while.
 */
static void end_refusals(const struct classifier *c, struct site *s, int64_t until)
{
	if (s->refusing_ns == HISTORY_NONE)
		return;
	if (!s->acked || c->baseline_end_ns != HISTORY_NONE || until == INT64_MAX ||
	    follows_fault(c->t, until))
		*ARRAY_ADD(s->replica.v, s->replica.n) =
			(struct window){s->acked ? s->refusing_ns : -HISTORY_T_MAX, until};
	s->refusing_ns = HISTORY_NONE;
}

/* Returns when the first fault began that may cause a failover. One that is on from the start cannot. */
static int64_t first_disruption(const struct history *h, const struct timing *t)
{
	int64_t first_ns = t->end_ns;

	if (!t->faults.n || t->first_fault_ns > BASELINE_MIN_NS)
		return t->faults.n ? t->first_fault_ns : t->end_ns;
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		if (f->actual.n && f->actual.v[0].start_ns < first_ns &&
		    (history_fault__is_outage(f) || f->actual.v[0].start_ns > BASELINE_MIN_NS))
			first_ns = f->actual.v[0].start_ns;
	return first_ns < t->end_ns ? first_ns : HISTORY_NONE;
}

/* The server of @s has acknowledged the write @o. That of an old leader may have been in flight. */
static void note_baseline_write(struct baseline_writers *b, struct site *s,
				const struct history_op *o)
{
	s->acked_in_baseline = true;
	if (!b->primary || s->refusing_ns != HISTORY_NONE)
		*b = (struct baseline_writers){s, o->return_ns, b->several};
	else if (s != b->primary)
		b->several |= !s->acked || o->invoke_ns > b->since_ns;
}

static bool starts_late(const struct classifier *c, size_t workload)
{
	return c->h->workloads[workload].active.start_ns + BASELINE_MIN_NS >= c->baseline_end_ns;
}

/* Returns whether the acknowledged write @o shows which nodes accept writes without a fault. */
static bool is_baseline_write(const struct classifier *c, const struct history_op *o)
{
	const size_t w = (size_t)o->workload;

	return o->return_ns < c->baseline_end_ns ||
	       (starts_late(c, w) && !c->typed[w] &&
		o->return_ns > timing__load_end(c->h, c->t, w) - RECENT_NS &&
		!windows__overlap(&c->t->faults, (struct window){o->invoke_ns, o->return_ns}));
}

static void share_baseline_writers(struct classifier *c, size_t late)
{
	const struct history_workload *w = c->h->workloads;
	const size_t n = c->h->nodes.n;

	for (size_t k = 0; k < c->h->n_workloads; k++) {
		if (starts_late(c, k) || !c->baseline[k].several || w[k].target != w[late].target ||
		    strcmp(w[k].system ?: "", w[late].system ?: "") != 0)
			continue;
		c->baseline[late].several = true;
		for (size_t node = 0; node < n; node++)
			c->sites[late * n + node].acked_in_baseline |=
				c->sites[k * n + node].acked_in_baseline;
	}
}

/* Ends the open gap of @g at @ns, and begins the next with an acknowledgement at @node. */
static void next_ack_gap(struct ack_gaps *g, int64_t ns, int node)
{
	g->open.w.end_ns = ns;
	if (g->open.sent_ns && ns - ACK_GAP_MIN_NS >= g->open.w.start_ns)
		*ARRAY_ADD(g->v, g->n) = g->open;
	g->open = (struct ack_gap){.w = {ns, ns}, .node = node, .sent_ns = INT64_MAX};
}

static struct ack_gap *ack_gap_at(const struct ack_gaps *g, int64_t ns)
{
	const size_t k = LOWER_BOUND(g->n, i, g->v[i].w.end_ns <= ns);

	return k < g->n && g->v[k].w.start_ns <= ns ? &g->v[k] : NULL;
}

/* A write that hangs ends after the refusals that it explains, so this is a pass of its own. */
static void find_failing_primaries(struct classifier *c)
{
	for (size_t w = 0; w < c->h->n_workloads; w++)
		next_ack_gap(&c->gaps[w], INT64_MAX, -1);
	for (size_t i = 0; i < c->h->n_ops; i++) {
		const struct history_op o = history__op(c->h, i);
		/* The only client of a primary may hang in a read, so that its writes are never sent. */
		const int64_t sent_ns = o.invoke_ns == HISTORY_NONE ? o.scheduled_ns : o.invoke_ns;
		struct ack_gap *g = ack_gap_at(&c->gaps[o.workload], sent_ns);

		if (!g || g->node != o.node || !is_write(c, &o) || o.cause == CAUSE_STALLED)
			continue;
		if (request__is_served(&o)) {
			g->slow |= o.return_ns - o.invoke_ns > RECENT_NS / 2;
			continue;
		}
		g->failures++;
		g->hung |= o.return_ns - sent_ns > RECENT_NS;
		g->sent_ns = MIN(g->sent_ns, sent_ns);
	}
}

/* Returns whether the server of @s accepts a write after operation @i, before it refuses another. */
static bool accepts_next(const struct classifier *c, struct site *s, size_t i)
{
	for (s->lookahead = MAX(s->lookahead, i); s->lookahead < c->h->n_ops; s->lookahead++) {
		const struct history_op o = history__op(c->h, s->lookahead);

		if (site_of(c, &o) == s && is_write(c, &o) &&
		    (o.outcome == OP_OK || is_refused(c, &o, OP_ADD)))
			return o.outcome == OP_OK;
	}
	return false;
}

/*
 * A new primary may only report conflicts until the lease of a lock has expired. A replica may
 * report them too. So the role tells whether @o, which is operation @i, is one of a server that has
 * been promoted. Without a role, the way in which its conflicts end does.
 */
static bool is_promoted(const struct classifier *c, const struct history_op *o, size_t i)
{
	const int server = workload__server(c->h, (size_t)o->workload, o->node);
	struct history_role role;
	bool follows = false;

	if (o->cause != CAUSE_CONFLICT || o->verb != VERB_ACQUIRE || server < 0 ||
	    site_of(c, o)->refusing_ns == HISTORY_NONE)
		return false;
	for (size_t r = 0; r < c->h->n_resources; r++) {
		if (!has_role(c->h, o, r))
			continue;
		if (roles__claims_around(c->h, r, server, o))
			return true;
		follows |= roles__during(c->h, r, server, o, &role);
	}
	return !follows && accepts_next(c, site_of(c, o), i);
}

static void find_replicas(struct classifier *c)
{
	const size_t n_sites = c->h->n_workloads * c->h->nodes.n;

	c->baseline_end_ns = first_disruption(c->h, c->t);
	for (size_t i = 0; i < n_sites; i++)
		c->sites[i].refusing_ns = c->sites[i].last_failure_ns = c->sites[i].last_stall_ns =
			HISTORY_NONE;
	for (size_t i = 0; i < c->h->n_ops; i++) {
		const struct history_op o = history__op(c->h, i);
		struct site *s = site_of(c, &o);

		s->reads_pending += o.kind == OP_READ && o.outcome == OP_OK &&
				    s->refusing_ns != HISTORY_NONE && !may_have_led(c->h, &o);
		s->refused_reads += is_refused(c, &o, OP_READ);
		if (is_refused(c, &o, OP_ADD)) {
			s->has_refused |= o.outcome == OP_FAIL;
			c->has_refusals[o.workload] |= s->has_refused;
			if (s->refusing_ns == HISTORY_NONE)
				s->refusing_ns = o.return_ns;
			else
				s->replica_reads += s->reads_pending;
			s->reads_pending = 0;
		} else if (is_refused(c, &o, OP_READ) && o.outcome == OP_FAIL &&
			   writes_only_after_reads(&c->h->workloads[o.workload])) {
			s->has_refused = s->refuses_reads = true;
			s->refusing_ns =
				s->refusing_ns == HISTORY_NONE ? o.return_ns : s->refusing_ns;
		}
		if (is_promoted(c, &o, i)) {
			end_refusals(c, s, o.return_ns);
			s->acked = true;
		}
		/* A replica also reports a conflict, if it compares before it tries to write. */
		if (is_write(c, &o) && request__is_served(&o) &&
		    (o.outcome == OP_OK || (s->acked && s->refusing_ns == HISTORY_NONE)))
			next_ack_gap(&c->gaps[o.workload], o.return_ns, o.node);
		if (!is_write(c, &o) || o.outcome != OP_OK)
			continue;
		if (is_baseline_write(c, &o))
			note_baseline_write(&c->baseline[o.workload], s, &o);
		end_refusals(c, s, o.return_ns);
		s->acked = true;
		if (!c->writers[o.workload].acks++)
			c->writers[o.workload] =
				(struct writer){1, o.return_ns, o.node, HISTORY_NONE};
	}
	for (size_t w = 0; w < c->h->n_workloads; w++)
		if (starts_late(c, w))
			share_baseline_writers(c, w);
	for (size_t i = 0; i < n_sites; i++) {
		end_refusals(c, &c->sites[i], INT64_MAX);
		c->sites[i].is_read_replica =
			c->sites[i].refused_reads &&
			finals__is_read_replica(c->h, i / c->h->nodes.n, (int)(i % c->h->nodes.n));
	}
}

static bool is_replica_at(const struct site *s, int64_t t_ns)
{
	const size_t i = windows__after(&s->replica, t_ns);

	return i < s->replica.n && s->replica.v[i].start_ns <= t_ns;
}

static bool is_refused_by_replica(const struct classifier *c, const struct history_op *o)
{
	if (site_of(c, o)->acked_in_baseline && c->baseline[o->workload].several)
		return false;
	return (is_refused(c, o, OP_ADD) || is_refused(c, o, OP_READ)) &&
	       is_replica_at(site_of(c, o), o->return_ns) &&
	       (o->cause == CAUSE_READ_ONLY || may_be_replica(c, o));
}

/* A replica compares before it tries to write, so its conflict is only another form of its refusal. */
static bool is_conflict_at_replica(const struct classifier *c, const struct history_op *o)
{
	const struct site *s = site_of(c, o);

	return o->cause == CAUSE_CONFLICT && o->verb == VERB_CAS &&
	       !c->h->workloads[o->workload].names_refusals &&
	       (c->typed[o->workload] || !s->acked) && is_replica_at(s, o->return_ns);
}

/* Returns whether the clients of @o use several servers, and @server is one of them. */
static bool is_among_servers(const struct history *h, const struct history_op *o, int server)
{
	const struct history_workload *w = &h->workloads[o->workload];

	for (size_t i = 0; w->target < 0 && w->nodes.n > 1 && server >= 0 && i < w->nodes.n; i++)
		if (workload__server(h, (size_t)o->workload, w->nodes.v[i]) == server)
			return true;
	return false;
}

/*
 * Returns whether a write was acknowledged by a server that may be another than that of @o. The workload
 * of @o had none, so a server that it uses too has stopped accepting them.
 */
static bool has_acks_elsewhere(const struct classifier *c, const struct history_op *o)
{
	const int server = workload__server(c->h, (size_t)o->workload, o->node);
	const size_t n = c->h->nodes.n;

	/* A driver recognizes a replica, which may have another port on the same node. */
	for (size_t i = 0; i < c->h->n_workloads * n; i++) {
		const int other = workload__server(c->h, i / n, (int)(i % n));

		if (c->sites[i].acked && !is_among_servers(c->h, o, other) &&
		    (server < 0 || o->cause == CAUSE_READ_ONLY || other != server))
			return true;
	}
	return false;
}

/* Returns whether another node accepted writes when a replica refused @o. */
static bool has_primary(const struct classifier *c, const struct history_op *o)
{
	const struct writer *w = &c->writers[o->workload];
	const int64_t last = w->node == o->node ? w->other_node_ns : w->last_ns;
	const struct ack_gap *gap = ack_gap_at(&c->gaps[o->workload], o->return_ns);

	/* All clients of this workload use replicas, and another workload uses the primary. */
	if (!w->acks)
		return has_acks_elsewhere(c, o);
	if (c->h->workloads[o->workload].target >= 0 || last == HISTORY_NONE)
		return false;
	/* The writes of the primary may be in the missing record. */
	if (o->return_ns > timing__all_recorded(c->h, c->t))
		return true;
	/* One error is no outage, but a primary that is dead or times out excuses nothing. */
	if (gap && gap->sent_ns <= o->return_ns && (gap->failures > 1 || gap->hung))
		return false;
	/* The request would have waited for the primary, and then succeeded like the others. */
	if (gap && gap->slow)
		return true;
	return o->return_ns - last <= RECENT_NS ||
	       (o->return_ns - last) / RECENT_WRITES <= c->t->end_ns / w->acks;
}

static void note_write(struct writer *w, const struct history_op *o)
{
	if (w->node != o->node)
		w->other_node_ns = w->last_ns;
	w->node = o->node;
	w->last_ns = o->return_ns;
}

/* Once the last writer refuses too, its earlier writes no longer excuse the other nodes. */
static void note_step_down(struct writer *w, const struct history_op *o)
{
	if (w->node == o->node)
		w->last_ns = w->other_node_ns;
}

/* Returns how long conflicts like @o may last without a winner; INT64_MAX if it is no conflict. */
static int64_t conflict_limit(const struct history_op *o)
{
	if (o->cause != CAUSE_CONFLICT || (o->verb == VERB_ACQUIRE && o->lease_ns <= 0))
		return INT64_MAX;
	return STUCK_LEASES * CLAMP(o->lease_ns, STUCK_NS / STUCK_LEASES, HISTORY_T_MAX / 4);
}

static bool is_stuck(const struct classifier *c, const struct history_op *o)
{
	const struct windows *faults = &c->t->faults;
	int64_t since_ns;
	size_t k;

	if (conflict_limit(o) == INT64_MAX)
		return false;
	since_ns = o->invoke_ns - conflict_limit(o);
	k = windows__after(faults, since_ns);
	return c->last_write_ns[o->workload] < since_ns &&
	       (k == faults->n || faults->v[k].start_ns > o->return_ns);
}

static enum request_result classify(struct classifier *c, const struct history_op *o)
{
	struct site *s = site_of(c, o);
	bool named;

	if (o->kind != OP_READ && o->outcome != OP_FAIL)
		c->last_write_ns[o->workload] = o->return_ns;
	if (is_stuck(c, o))
		return REQUEST_FAILED;
	if (o->verb == VERB_CAS && refusals__is_from_follower(c->refusals, o))
		return refusals__is_declined(c->refusals, o) ? REQUEST_REPLICA_REFUSED
							     : REQUEST_FAILED;
	if (is_conflict_at_replica(c, o))
		return has_primary(c, o) ? REQUEST_REPLICA_REFUSED : REQUEST_FAILED;
	if (is_write(c, o) && request__is_served(o) &&
	    (o->outcome == OP_OK || !is_replica_at(s, o->return_ns)))
		note_write(&c->writers[o->workload], o);
	if (request__is_served(o)) {
		s->served_in_ns = history_op__service_time(o);
		s->failures = 0;
		return REQUEST_SUCCEEDED;
	}
	if (o->cause == CAUSE_STALLED && o->invoke_ns != HISTORY_NONE)
		s->last_stall_ns = o->return_ns;
	if (o->cause == CAUSE_STALLED)
		return REQUEST_STALLED;
	/* A request that was not sent shares the fate of those that it waited for. */
	if (o->invoke_ns == HISTORY_NONE && s->last_failure_ns >= o->scheduled_ns)
		return REQUEST_FAILED;
	if (o->invoke_ns == HISTORY_NONE)
		return s->last_stall_ns >= o->scheduled_ns ? REQUEST_STALLED
							   : REQUEST_NO_FREE_CLIENT;
	named = c->h->workloads[o->workload].names_refusals && o->cause == CAUSE_READ_ONLY;
	if (named || is_refused_by_replica(c, o)) {
		if (is_write(c, o))
			note_step_down(&c->writers[o->workload], o);
		if (named ? refusals__is_declined(c->refusals, o) : has_primary(c, o))
			return REQUEST_REPLICA_REFUSED;
	}
	/* A single error that took no longer than a success is not why others had to wait. */
	if (s->failures++ || cause__is_no_response(o->cause) ||
	    o->return_ns - o->invoke_ns > 2 * s->served_in_ns)
		s->last_failure_ns = o->return_ns;
	return REQUEST_FAILED;
}

/* Consecutive writes of one workload that were all conflicts. */
struct conflict_run {
	bool open;
	size_t unmarked; /* the index of its first operation that is not yet marked as failed */
	int64_t start_ns, n;
	int node; /* of its first operation */
};

static bool is_transaction(const struct history_op *o)
{
	return o->verb == VERB_TRANSFER || o->verb == VERB_INC;
}

/* A lock may be held, and a compare-and-set may guess wrongly, but of two transactions one should win. */
static bool is_too_long(const struct conflict_run *run, const struct history_op *o)
{
	const int64_t ns = o->invoke_ns - run->start_ns;

	return ns > conflict_limit(o) ||
	       (is_transaction(o) && run->n >= STUCK_TRANSACTIONS && ns > NS_PER_S);
}

/* Returns whether @o went to a server that a partition separates from that of the open @run. */
static bool is_behind_partition(const struct history *h, const struct conflict_run *run,
				const struct history_op *o)
{
	return h->workloads[o->workload].target < 0 &&
	       connectivity__separated(h, o->node, run->node,
				       (struct window){o->scheduled_ns, o->return_ns});
}

/* Marks the long runs of conflicts on @side during a partition, or on all sides together if that is negative. */
static void fail_conflict_runs(const struct history *h, const struct timing *t, int side,
			       struct outcomes *x)
{
	_cleanup_free_ struct conflict_run *runs = xcalloc(h->n_workloads + 1, sizeof(*runs));

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		struct conflict_run *run = &runs[o.workload];

		if (o.kind == OP_READ || (is_transaction(&o) && !request__is_served(&o)))
			continue;
		if (side >= 0 && !windows__overlap(&t->cut, (struct window){o.scheduled_ns,
									    o.scheduled_ns + 1})) {
			run->open = false;
			continue;
		}
		if (side >= 0 && t->side_of[o.node] != side) {
			/* A lock whose holder renews it is rightly refused everywhere. */
			run->open = run->open && !(o.verb == VERB_RENEW && o.outcome == OP_OK) &&
				    is_behind_partition(h, run, &o);
			continue;
		}
		if (!run->open || conflict_limit(&o) == INT64_MAX)
			*run = (struct conflict_run){conflict_limit(&o) < INT64_MAX, i, o.return_ns,
						     .node = o.node};
		run->n++;
		if (!run->open || !is_too_long(run, &o))
			continue;
		for (; run->unmarked <= i; run->unmarked++) {
			const struct history_op earlier = history__op(h, run->unmarked);

			if (earlier.workload == o.workload && earlier.kind != OP_READ &&
			    earlier.cause == CAUSE_CONFLICT &&
			    x->result[run->unmarked] == REQUEST_SUCCEEDED &&
			    (side < 0 || t->side_of[earlier.node] == side))
				x->result[run->unmarked] = REQUEST_FAILED;
		}
	}
}

bool workload__was_always_shed(const struct history *h, size_t workload)
{
	bool without_fault = false;

	for (size_t i = 0; i < h->n_ops && !h->workloads[workload].wants_rejections; i++) {
		const struct history_op o = history__op(h, i);
		bool in_fault = false;

		if ((size_t)o.workload != workload || !request__is_served(&o))
			continue;
		if (!request__is_shed(&o))
			return false;
		for (size_t k = 0; k < h->n_faults && !without_fault; k++)
			in_fault |=
				windows__overlap(&h->faults[k].actual,
						 (struct window){o.scheduled_ns, o.return_ns + 1});
		without_fault |= !in_fault;
	}
	return without_fault;
}

/* ---- the baseline of each series ---- */

struct series_sums {
	int64_t slowest_ns[2]; /* before the first fault; later, outside of the faults */
	double n, response_ns; /* before the first fault */
	int64_t last_ns;       /* when the last of those ended */
	/* of the successes in the second half of the baseline: their number, and the two slowest */
	int64_t n_warm, warm_ns[2];
};

static int64_t mean_response(const struct series_sums *s)
{
	return (int64_t)(s->response_ns / fmax(1, s->n));
}

static void add_warm(struct series_sums *s, int64_t ns)
{
	s->n_warm++;
	if (ns > s->warm_ns[1])
		s->warm_ns[1] = ns < s->warm_ns[0] ? ns : s->warm_ns[0];
	if (ns > s->warm_ns[0])
		s->warm_ns[0] = ns;
}

static bool overlaps_fault(const struct timing *t, const struct history_op *o)
{
	const size_t i = windows__after(&t->faults, o->scheduled_ns);

	return i < t->faults.n && t->faults.v[i].start_ns < o->return_ns;
}

static bool is_in_flight_at_start(const struct timing *t, const struct history_op *o)
{
	return overlaps_fault(t, o) &&
	       o->scheduled_ns < t->faults.v[windows__after(&t->faults, o->scheduled_ns)].start_ns;
}

static void set_closed_loop(const struct history_workload *w, int64_t baseline_ns,
			    const struct series_sums *sums, struct request_series *ret)
{
	const double n = sums[0].n + sums[1].n, busy = sums[0].response_ns + sums[1].response_ns;

	for (int k = 0; k < 2 && w->closed && w->clients > 0; k++) {
		if (!sums[k].n)
			continue;
		ret[k].think_ns = fmax(0, ((double)w->clients * (double)baseline_ns - busy) / n);
		/* Think times are exponential, so a few of them say little about their mean. */
		if (n < MANY_RESPONSES && w->think_ns > 0)
			ret[k].think_ns = (double)w->think_ns;
		ret[k].response_ns = fmax(1, sums[k].response_ns / sums[k].n);
		/* With few responses, the one in flight at the fault may well be slower than all. */
		ret[k].slowest_ns +=
			(int64_t)((double)ret[k].slowest_ns * FEW_RESPONSES / sums[k].n);
	}
}

/*
 * Returns until when the requests of @w are its baseline. If the first fault leaves it none, as a
 * background delay or an action that loads data does, the time until the next fault must serve.
 */
static int64_t baseline_end(const struct history *h, const struct timing *t,
			    const struct history_workload *w)
{
	const int64_t from_ns = w->active.start_ns + BASELINE_MIN_NS;
	int64_t next_ns = INT64_MAX;

	if (!t->faults.n)
		return t->end_ns;
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		if (f->actual.n && f->actual.v[0].start_ns > from_ns &&
		    f->actual.v[0].start_ns < next_ns)
			next_ns = f->actual.v[0].start_ns;
	return next_ns == INT64_MAX || t->first_fault_ns > from_ns ? t->first_fault_ns : next_ns;
}

/*
 * Returns when @workload got its first response, if the requests that were due before then were much
 * slower than all others until @end_ns; or else HISTORY_NONE. They have waited for a cold start, and
 * say nothing about the usual response time.
 */
static int64_t cold_start_end(const struct history *h, const struct outcomes *x, size_t workload,
			      int64_t end_ns)
{
	int64_t first_ns = HISTORY_NONE, slowest_ns[2] = {0}, n_warm = 0;

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		bool is_warm;

		if (o.return_ns > end_ns)
			break;
		if ((size_t)o.workload != workload || x->result[i] != REQUEST_SUCCEEDED)
			continue;
		first_ns = first_ns == HISTORY_NONE ? o.return_ns : first_ns;
		is_warm = o.scheduled_ns >= first_ns;
		n_warm += is_warm;
		if (o.return_ns - o.scheduled_ns > slowest_ns[is_warm])
			slowest_ns[is_warm] = o.return_ns - o.scheduled_ns;
	}
	return n_warm >= MANY_RESPONSES / 4 && slowest_ns[0] > 2 * slowest_ns[1] + COLD_START_NS
		       ? first_ns
		       : HISTORY_NONE;
}

/*
 * Returns when the baseline of a closed loop begins. A cold cache or a full token bucket can give
 * it another rate at first. Its second half is the baseline if it is clearly different, and steady
 * or still rising.
 */
static int64_t baseline_start(const struct history *h, size_t workload, int64_t warm_ns,
			      int64_t end_ns)
{
	const struct history_workload *w = &h->workloads[workload];
	const struct window all = window__intersect(
		w->active, (struct window){w->closed && warm_ns > 0 ? warm_ns : 0, end_ns});
	const int64_t quarter_ns = window__length(all) / 4;
	double n[4] = {0}, first, second;

	if (!w->closed || window__length(all) < STEADY_MIN_NS)
		return all.start_ns;
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const int64_t k = (o.return_ns - all.start_ns) / quarter_ns;

		if (k >= 4)
			break;
		if ((size_t)o.workload == workload && k >= 0)
			n[k]++;
	}
	first = n[0] + n[1];
	second = n[2] + n[3];
	if (second < MANY_RESPONSES ||
	    fabs(first - second) < fmax(2 * STEADY * second, 3 * sqrt(first + second)))
		return all.start_ns;
	if (fabs(n[2] - n[3]) <= STEADY * second / 2 || (first < second && n[2] < n[3]))
		return all.start_ns + 2 * quarter_ns;
	return all.start_ns;
}

/* Outliers of the baseline count only if the service was as slow later. */
static int64_t slowest_without_fault(const struct request_series *s, const struct series_sums *sums)
{
	const int64_t later_ns = s->slowest_later_ns ?: s->usual_ns;

	return s->censored ? MAX(s->slowest_ns, s->slowest_later_ns)
			   : MIN(s->slowest_ns, MAX(later_ns, mean_response(sums)));
}

/* The requests in flight at any instant are slower than the mean, so this compares with the slowest. */
static bool is_affected(const struct request_series *s, const struct history_op *o)
{
	return request__is_served(o) ? o->return_ns - o->scheduled_ns >= s->affected_ns
				     : !request__has_own_cause(s, o);
}

/*
 * Returns the causes of the slow failures in the baseline of series @k, if those explain the like ones in
 * flight at the faults. By Little's law, a failure that takes d adds d / T to that number, where T is
 * the time in which it could have been due, and still have ended in the baseline.
 */
static uint32_t find_own_causes(const struct history *h, const struct timing *t, size_t k)
{
	const double n_faults = (double)t->faults.n;
	double expected = 0, variance = 0, before = 0, in_flight = 0;
	uint32_t causes = 0; /* of the slow failures of the baseline, which end first */

	for (size_t i = 0; t->faults.n && i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const double ns = (double)(o.return_ns - o.scheduled_ns);
		const double baseline_ns =
			(double)(t->first_fault_ns - h->workloads[k / 2].active.start_ns);

		if (o.return_ns >= t->first_fault_ns && before < OWN_FAILURES_MIN)
			return 0;
		if (request__series(&o) != k || request__is_served(&o))
			continue;
		in_flight += is_in_flight_at_start(t, &o) && (causes >> o.cause & 1);
		if (o.return_ns < t->first_fault_ns && ns > IN_FLIGHT_MARGIN_NS &&
		    ns < 0.8 * baseline_ns) {
			const double weight = n_faults * ns / (baseline_ns - ns);

			before++;
			causes |= 1U << o.cause;
			expected += weight;
			variance += weight + weight * weight;
		}
	}
	return expected >= 1 && fabs(in_flight - expected) <= 2 * sqrt(variance) ? causes : 0;
}

#define SHIFTED_MIN 6

/*
 * A small delay, or one outlier in the baseline, leaves no single request that is_affected(). This tests whether
 * nearly all responses of series @k that arrived during a fault were slower than the median of the
 * baseline. A request in flight at its start is compared with those that took at least its age.
 *
 * Returns the age up to which those requests count for the fault, or 0. Older ones are from the tail
 * alone (length-biased sampling), and would distort the percentiles of both phases.
 */
static int64_t shifted_age(const struct history *h, const struct timing *t,
			   const struct outcomes *x, size_t k)
{
	_cleanup_free_ struct hist *baseline = xcalloc(1, sizeof(*baseline));
	struct error_count all = {0}, in_flight = {0};
	int64_t median_ns = 0, max_age_ns = 0;

	for (size_t i = 0; t->faults.n && i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const int64_t ns = o.return_ns - o.scheduled_ns;
		int64_t age_ns;

		if (request__series(&o) != k || x->result[i] != REQUEST_SUCCEEDED ||
		    outcomes__is_cold(x, &o))
			continue;
		if (o.return_ns < t->first_fault_ns)
			hist__add(baseline, ns);
		if (!baseline->n ||
		    !windows__overlap(&t->faults, (struct window){o.return_ns - 1, o.return_ns}))
			continue;
		median_ns = median_ns ?: hist__median_from(baseline, 0);
		max_age_ns = median_ns + median_ns / 4;
		all.n++;
		all.failed += ns > median_ns;
		if (!is_in_flight_at_start(t, &o))
			continue;
		age_ns = t->faults.v[windows__after(&t->faults, o.scheduled_ns)].start_ns -
			 o.scheduled_ns;
		if (age_ns > max_age_ns)
			continue;
		in_flight.n++;
		in_flight.failed += ns > hist__median_from(baseline, age_ns);
	}
	if (all.n < SHIFTED_MIN || all.failed < 0.9 * all.n ||
	    in_flight.failed <= 0.7 * in_flight.n)
		return 0;
	return max_age_ns;
}

/* If a fault affects the requests in flight as it does the later ones, a choice by outcome would bias both phases. */
static void find_hits_in_flight(const struct history *h, const struct timing *t,
				const struct series_sums *sums, struct outcomes *x)
{
	_cleanup_free_ struct {
		double n[2], affected[2]; /* due during a fault; in flight at its start */
	} *v = xcalloc(2 * h->n_workloads + 1, sizeof(*v));

	for (size_t k = 0; k < 2 * h->n_workloads; k++) {
		struct request_series *s = &x->series[k];

		s->affected_ns =
			(int64_t)((1 + STEADY) * (double)slowest_without_fault(s, &sums[k]));
		s->own_causes = find_own_causes(h, t, k);
	}
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const size_t k = request__series(&o);
		bool in_flight;

		if (!overlaps_fault(t, &o))
			continue;
		in_flight = is_in_flight_at_start(t, &o);
		x->series[k].failed_in_flight |= in_flight && !request__is_served(&o);
		v[k].n[in_flight]++;
		v[k].affected[in_flight] += is_affected(&x->series[k], &o);
	}
	for (size_t k = 0; k < 2 * h->n_workloads; k++) {
		const double later = v[k].affected[0] / fmax(1, v[k].n[0]);
		const double in_flight = v[k].affected[1] / fmax(1, v[k].n[1]);

		if (x->series[k].own_causes)
			continue;
		if (fmax(later, in_flight) < 2 * fmin(later, in_flight))
			x->series[k].hit_age_ns = HISTORY_T_MAX;
		else if (v[k].n[1])
			x->series[k].hit_age_ns = shifted_age(h, t, x, k);
	}
}

/*
 * Accounts for the requests of series @k that were in flight at the end of its baseline. One that
 * then failed may have hung, unless the service has also taken that long to respond without a fault.
 */
static void add_in_flight(const struct history *h, const struct series_sums *sums,
			  struct outcomes *x, size_t k)
{
	struct request_series *s = &x->series[k];
	const struct history_workload *w = &h->workloads[k / 2];
	const int64_t end_ns = s->baseline_end_ns;
	const int64_t overdue_ns =
		mean_response(sums) + MAX(COLD_START_NS, (end_ns - w->active.start_ns) / 5);
	double overdue = 0;

	/* A service that has stopped responding has an outage, and no slow responses. */
	if (!w->closed && sums->n && end_ns - sums->last_ns > overdue_ns &&
	    (double)(end_ns - sums->last_ns) * sums->n >
		    10 * (double)(sums->last_ns - w->active.start_ns))
		return;
	for (size_t i = LOWER_BOUND(h->n_ops, j, history__op(h, j).return_ns <= end_ns);
	     i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (request__series(&o) != k || o.invoke_ns == HISTORY_NONE ||
		    o.invoke_ns >= end_ns ||
		    (x->result[i] != REQUEST_SUCCEEDED &&
		     end_ns - o.invoke_ns > MAX(s->slowest_ns, s->slowest_later_ns)))
			continue;
		s->slowest_ns = MAX(s->slowest_ns, end_ns - o.invoke_ns);
		overdue += end_ns - o.invoke_ns > overdue_ns;
	}
	/* In a closed loop, such a request has also held back those of its client. */
	s->censored = overdue > (w->closed ? CENSORED_CLIENTS_MAX * (double)w->clients
					   : CENSORED_MAX * sums->n);
}

static void measure_series(const struct history *h, const struct timing *t, struct outcomes *x)
{
	_cleanup_free_ struct series_sums *sums = xcalloc(2 * h->n_workloads + 1, sizeof(*sums));

	for (size_t w = 0; w < h->n_workloads; w++) {
		struct request_series *s = &x->series[2 * w];

		s[0].baseline_end_ns = s[1].baseline_end_ns = baseline_end(h, t, &h->workloads[w]);
		s[0].warm_ns = s[1].warm_ns = cold_start_end(h, x, w, s->baseline_end_ns);
		s[0].baseline_start_ns = s[1].baseline_start_ns =
			baseline_start(h, w, s->warm_ns, s->baseline_end_ns);
	}
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		struct series_sums *s = &sums[request__series(&o)];
		const int64_t ns = o.return_ns - o.scheduled_ns;
		const int64_t end_ns = x->series[request__series(&o)].baseline_end_ns;
		const bool later = o.return_ns > end_ns;

		if (outcomes__is_cold(x, &o))
			continue;
		if (!later && o.return_ns >= x->series[request__series(&o)].baseline_start_ns) {
			s->n++;
			s->last_ns = o.return_ns;
			s->response_ns += (double)ns;
		}
		x->series[request__series(&o)].hung_in_baseline |=
			!later && cause__is_no_response(o.cause);
		if (!later && o.cause == CAUSE_ERROR_RESPONSE &&
		    ns > x->series[request__series(&o)].slowest_error_ns)
			x->series[request__series(&o)].slowest_error_ns = ns;
		if (x->result[i] != REQUEST_SUCCEEDED || overlaps_fault(t, &o))
			continue;
		if (ns > s->slowest_ns[later])
			s->slowest_ns[later] = ns;
		if (!later && o.return_ns - ns / 2 >=
				      end_ns / 2 + h->workloads[o.workload].active.start_ns / 2)
			add_warm(s, ns);
	}
	for (size_t i = 0; i < 2 * h->n_workloads; i++) {
		x->series[i].slowest_ns = sums[i].slowest_ns[0] ?: sums[i].slowest_ns[1];
		x->series[i].slowest_later_ns = sums[i].slowest_ns[1];
		if (t->faults.n)
			add_in_flight(h, &sums[i], x, i);
	}
	for (size_t w = 0; w < h->n_workloads; w++)
		set_closed_loop(&h->workloads[w],
				window__length(window__intersect(
					h->workloads[w].active,
					(struct window){x->series[2 * w].baseline_start_ns,
							x->series[2 * w].baseline_end_ns})),
				&sums[2 * w], &x->series[2 * w]);
	for (size_t i = 0; i < 2 * h->n_workloads; i++)
		x->series[i].usual_ns = sums[i].n_warm < MANY_RESPONSES / 4
						? x->series[i].slowest_ns
						: sums[i].warm_ns[sums[i].n_warm >= MANY_RESPONSES];
	find_hits_in_flight(h, t, sums, x);
}

/*
 * Returns the time in which a command wanted to send requests of series @k. If its last one succeeded,
 * that was the end of the load, and older ones that were still in flight held nothing back.
 */
static struct window sending_time(const struct history *h, const struct timing *t, size_t k)
{
	struct window w = timing__active(h, t, k / 2);
	struct history_op last = {.scheduled_ns = HISTORY_NONE};

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (request__series(&o) == k && o.scheduled_ns >= last.scheduled_ns)
			last = o;
	}
	if (last.scheduled_ns != HISTORY_NONE && request__is_served(&last))
		w.end_ns = CLAMP(last.return_ns, w.start_ns, w.end_ns);
	return w;
}

/* Returns the start of a fault that ended the successes at @last_ns, before a failure at @failed_ns; or HISTORY_NONE. */
static int64_t interrupting_fault(const struct timing *t, int64_t last_ns, int64_t failed_ns)
{
	const size_t k = windows__after(&t->faults, last_ns);

	if (k == t->faults.n || t->faults.v[k].start_ns > MIN(last_ns + NS_PER_S, failed_ns))
		return HISTORY_NONE;
	return t->faults.v[k].start_ns;
}

/* Finds the runs of failures in series @k of a command. */
static void measure_failures(const struct history *h, const struct timing *t, struct outcomes *x,
			     size_t k)
{
	struct request_series *s = &x->series[k];
	const struct window active = sending_time(h, t, k);
	int64_t from_ns = active.start_ns, other_ns = window__length(active);
	struct failure_run *run = NULL;
	double served = 0;

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const struct window w = {o.scheduled_ns, o.return_ns};

		if (request__series(&o) != k)
			continue;
		if (request__is_served(&o)) {
			served++;
			run = NULL;
		} else {
			const int64_t ns = window__length(
				window__intersect(w, (struct window){from_ns, active.end_ns}));

			if (!run) {
				run = ARRAY_ADD(s->failures, s->n_failures);
				run->fault_ns = interrupting_fault(t, from_ns, o.return_ns);
			}
			*run = (struct failure_run){o.return_ns, run->waited_ns + ns, run->n + 1,
						    run->fault_ns};
			other_ns -= ns;
		}
		from_ns = o.return_ns;
	}
	s->load_end_ns = active.end_ns;
	s->per_s = other_ns > 0 ? served * NS_PER_S / (double)other_ns : 0;
}

void outcomes__compute(const struct history *h, const struct timing *t, struct outcomes *ret)
{
	_cleanup_(cleanup_classifier) struct classifier c = {.h = h, .t = t};
	/* By request__kind(): the node of the last success, plus 1. */
	_cleanup_free_ int *last_server = xcalloc(2 * h->n_workloads + 1, sizeof(*last_server));
	bool has_conflicts = false;

	c.sites = xcalloc(h->n_workloads * h->nodes.n + 1, sizeof(*c.sites));
	c.writers = xcalloc(h->n_workloads + 1, sizeof(*c.writers));
	c.baseline = xcalloc(h->n_workloads + 1, sizeof(*c.baseline));
	ret->result = xcalloc(h->n_ops + 1, sizeof(*ret->result));
	ret->at_primary = xcalloc(h->n_ops + 1, sizeof(*ret->at_primary));
	ret->series = xcalloc(2 * h->n_workloads + 1, sizeof(*ret->series));
	c.last_write_ns = xcalloc(h->n_workloads + 1, sizeof(*c.last_write_ns));
	c.has_refusals = xcalloc(h->n_workloads + 1, sizeof(*c.has_refusals));
	c.typed = xcalloc(h->n_workloads + 1, sizeof(*c.typed));
	c.needs_leader = xcalloc(h->n_workloads + 1, sizeof(*c.needs_leader));
	for (size_t w = 0; w < h->n_workloads; w++) {
		c.typed[w] = workload__has_typed_refusals(h, w);
		c.needs_leader[w] = sends_to_leader(h, w);
	}
	c.gaps = xcalloc(h->n_workloads + 1, sizeof(*c.gaps));
	c.refusals = refusals__new(h);
	find_replicas(&c);
	find_failing_primaries(&c);
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const bool served =
			request__is_served(&o) && !refusals__is_from_follower(c.refusals, &o);

		ret->result[i] = (uint8_t)classify(&c, &o);
		has_conflicts |= o.cause == CAUSE_CONFLICT;
		if (served)
			last_server[request__kind(&o)] = o.node + 1;
		ret->at_primary[i] =
			served || o.node == (h->workloads[o.workload].names_refusals
						     ? last_server[request__kind(&o)] - 1
						     : c.writers[o.workload].node);
	}
	for (int side = -1; has_conflicts && side < (t->partitioned ? (int)t->n_sides : 0); side++)
		fail_conflict_runs(h, t, side, ret);
	measure_series(h, t, ret);
	ret->n_owned = 2 * h->n_workloads;
	for (size_t k = 0; k < ret->n_owned; k++)
		if (h->workloads[k / 2].command.exists && !h->workloads[k / 2].command.tests)
			measure_failures(h, t, ret, k);
}

void outcomes__slice(const struct outcomes *whole, const struct history *h, struct outcomes *ret)
{
	ret->result = xcalloc(h->n_ops + 1, sizeof(*ret->result));
	ret->at_primary = xcalloc(h->n_ops + 1, sizeof(*ret->at_primary));
	ret->series = xcalloc(2 * h->n_workloads + 1, sizeof(*ret->series));
	memcpy(ret->series, whole->series, 2 * h->n_workloads * sizeof(*ret->series));
	for (size_t i = 0; i < h->n_ops; i++) {
		ret->result[i] = whole->result[h->ops_in[i]];
		ret->at_primary[i] = whole->at_primary[h->ops_in[i]];
	}
}

size_t outcomes__redirect(const struct outcomes *x, const struct history_op *o, size_t i,
			  size_t *next)
{
	size_t *primary = &next[request__kind(o)];

	if (x->result[i] == REQUEST_REPLICA_REFUSED)
		return *primary - 1;
	if (x->at_primary[i])
		*primary = i + 1;
	return i;
}

void outcomes__free(struct outcomes *x)
{
	free(x->result);
	free(x->at_primary);
	for (size_t k = 0; k < x->n_owned; k++)
		free(x->series[k].failures);
	free(x->series);
}

bool outcomes__is_cold(const struct outcomes *x, const struct history_op *o)
{
	const int64_t warm_ns = x->series[request__series(o)].warm_ns;

	return warm_ns != HISTORY_NONE && o->scheduled_ns < warm_ns;
}

int64_t outcomes__usual_time(const struct outcomes *x, const struct history_op *o)
{
	return x->series[request__series(o)].usual_ns + IN_FLIGHT_MARGIN_NS;
}

bool outcomes__is_late(const struct outcomes *x, const struct history_op *o)
{
	return o->return_ns - o->scheduled_ns > outcomes__usual_time(x, o);
}

int64_t outcomes__max_in_flight(const struct outcomes *x, const struct history_op *o)
{
	return x->series[request__series(o)].slowest_ns + IN_FLIGHT_MARGIN_NS;
}

int64_t outcomes__max_in_flight_at(const struct outcomes *x, const struct history_op *o, size_t k)
{
	const struct request_series *s = &x->series[request__series(o)];

	return MAX(s->slowest_ns, k ? s->slowest_later_ns : 0) + IN_FLIGHT_MARGIN_NS;
}

bool outcomes__may_be_hit(const struct outcomes *x, const struct history_op *o, int64_t start_ns)
{
	const struct request_series *s = &x->series[request__series(o)];
	const int64_t waited_ns = start_ns - o->scheduled_ns;

	return s->response_ns && o->return_ns > start_ns &&
	       (waited_ns / 2 <= s->slowest_ns || waited_ns / 2 <= s->slowest_later_ns);
}

bool outcomes__awaited_error(const struct outcomes *x, const struct timing *t,
			     const struct history_op *o)
{
	size_t k;
	int64_t age_ns;

	if (!cause__is_no_response(o->cause) || !is_in_flight_at_start(t, o))
		return false;
	k = windows__after(&t->faults, o->scheduled_ns);
	age_ns = t->faults.v[k].start_ns - o->scheduled_ns;
	return age_ns > outcomes__max_in_flight_at(x, o, k) &&
	       age_ns <= x->series[request__series(o)].slowest_error_ns + IN_FLIGHT_MARGIN_NS;
}

bool outcomes__is_cut_short(const struct outcomes *x, const struct timing *t,
			    const struct history_op *o)
{
	int64_t start_ns;

	if (request__is_served(o) || x->series[request__series(o)].hung_in_baseline ||
	    !is_in_flight_at_start(t, o))
		return false;
	start_ns = t->faults.v[windows__after(&t->faults, o->scheduled_ns)].start_ns;
	return o->cause == CAUSE_CONNECTION || start_ns - o->scheduled_ns < o->return_ns - start_ns;
}

int64_t outcomes__overdue_age(const struct outcomes *x, const struct timing *t,
			      const struct history_op *o)
{
	const size_t k = windows__after(&t->faults, o->scheduled_ns);
	int64_t age_ns;

	if (!outcomes__is_cut_short(x, t, o))
		return 0;
	age_ns = t->faults.v[k].start_ns - o->scheduled_ns;
	return age_ns > outcomes__max_in_flight_at(x, o, k) ? age_ns : 0;
}

int64_t outcomes__time(const struct outcomes *x, const struct timing *t, const struct history_op *o)
{
	const size_t i = windows__after(&t->faults, o->scheduled_ns);
	const int64_t start = i < t->faults.n ? t->faults.v[i].start_ns : INT64_MAX;

	if (o->scheduled_ns < start - x->series[request__series(o)].hit_age_ns &&
	    (request__is_served(o) || o->scheduled_ns < start - IN_FLIGHT_MARGIN_NS) &&
	    !is_affected(&x->series[request__series(o)], o))
		return o->scheduled_ns;
	if (o->scheduled_ns < start && start < o->return_ns &&
	    start - o->scheduled_ns <= outcomes__max_in_flight_at(x, o, i))
		return start;
	return outcomes__awaited_error(x, t, o) || outcomes__is_cut_short(x, t, o)
		       ? start
		       : o->scheduled_ns;
}

double outcomes__weight(const struct outcomes *x, const struct history_op *o)
{
	const struct request_series *s = &x->series[request__series(o)];
	const double ns = (double)(o->return_ns - o->scheduled_ns);
	const size_t k = LOWER_BOUND(s->n_failures, i, s->failures[i].end_ns < o->return_ns);

	/* The fault has held the others back, not a request that was sent before it. */
	if (k < s->n_failures && !request__is_served(o) &&
	    o->scheduled_ns < s->failures[k].fault_ns)
		return 1;
	if (k < s->n_failures && !request__is_served(o))
		return fmax(1, s->per_s * (double)s->failures[k].waited_ns / NS_PER_S /
				       s->failures[k].n);
	if (!s->response_ns)
		return 1;
	/* Faster responses weigh less, so that the mean weight in the baseline is not above 1. */
	return (s->think_ns + ns + JITTER_NS) / (s->think_ns + s->response_ns + JITTER_NS);
}

double outcomes__weight_until(const struct outcomes *x, const struct history_op *o, int64_t end_ns)
{
	struct history_op part = *o;

	if (!x->series[request__series(o)].n_failures)
		part.return_ns = CLAMP(end_ns, o->scheduled_ns, o->return_ns);
	return outcomes__weight(x, &part);
}
