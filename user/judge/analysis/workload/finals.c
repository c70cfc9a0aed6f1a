// SPDX-License-Identifier: GPL-2.0-only
/*
 * finals.c: the final state of a workload is the last final read of each replica. A node is not a
 * replica if it rejects all reads, as a follower may, or if its server has exited and was not
 * restarted. If the clients have one target, all nodes read the same server, and one response is
 * enough. If several hosts have emptied a queue, its final state is what they have popped together.
 */
#include "judge/analysis/workload/finals.h"
#include "judge/analysis/permanent_kill.h"
#include "judge/analysis/timing.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "systems/settle.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* ---- sets of values ---- */

#define NEARBY 8 /* ranges on each side of the previous result that are searched first */

const struct history_range *ranges__find(const struct history_range *v, size_t n, int64_t value)
{
	/* The analysis looks up millions of values in nearly ascending order. */
	static thread_local size_t at;
	size_t from = at > NEARBY ? at - NEARBY : 0, to = at + NEARBY;

	if (to >= n || v[from].first > value || v[to].last < value) {
		from = 0;
		to = n;
	}
	at = from + LOWER_BOUND(to - from, i, v[from + i].last < value);
	return at < n && v[at].first <= value ? &v[at] : NULL;
}

void range_set__add(struct range_set *s, const struct history_range *v, size_t n)
{
	struct history_range *out = xcalloc(s->n + n + 1, sizeof(*out));
	size_t k = 0, i = 0, j = 0;

	while (i < s->n || j < n) {
		struct history_range x =
			j == n || (i < s->n && s->v[i].first < v[j].first) ? s->v[i++] : v[j++];

		if (!k || x.first > out[k - 1].last + 1)
			out[k++] = x;
		else if (x.last > out[k - 1].last)
			out[k - 1].last = x.last;
	}
	range_set__free(s);
	*s = (struct range_set){out, k};
}

void range_set__add_final(struct range_set *s, const struct history_final *f)
{
	if (s->n)
		return range_set__add(s, f->ranges, f->n_ranges);
	range_set__free(s);
	*s = (struct range_set){f->ranges, f->n_ranges, true};
}

void range_set__intersect(struct range_set *s, const struct history_range *v, size_t n)
{
	struct history_range *out = xcalloc(s->n + n + 1, sizeof(*out));
	size_t k = 0, i = 0, j = 0;

	while (i < s->n && j < n) {
		int64_t first = s->v[i].first > v[j].first ? s->v[i].first : v[j].first;
		int64_t last = s->v[i].last < v[j].last ? s->v[i].last : v[j].last;

		if (first <= last)
			out[k++] = (struct history_range){first, last};
		if (s->v[i].last < v[j].last)
			i++;
		else
			j++;
	}
	range_set__free(s);
	*s = (struct range_set){out, k};
}

int64_t range_set__size(const struct range_set *s)
{
	int64_t n = 0;

	for (size_t i = 0; i < s->n; i++)
		n += s->v[i].last - s->v[i].first + 1;
	return n;
}

void range_set__free(struct range_set *s)
{
	if (!s->borrowed)
		free(s->v);
}

/* ---- the final state ---- */

/* Reads that are this close have followed each other without a pause, so all of them are final. */
#define CONFIRMED_NS (250 * NS_PER_MS)

bool finals__agree(const struct history_final *a, const struct history_final *b)
{
	return a->ok && b->ok && a->checksum == b->checksum && a->n_ranges == b->n_ranges &&
	       (!a->n_ranges || a->ranges == b->ranges); /* the reader shares equal ones */
}

static const struct history_final *leader_final(const struct history *h, size_t workload,
						const struct claims *claims,
						const struct history_final *const *last)
{
	const struct history_final *found = NULL;

	for (size_t r = 0; claims && r < h->n_resources; r++) {
		if (!resource__serves(h, workload, r))
			continue;
		for (size_t i = 0; i < claims[r].n; i++) {
			const struct claim *c = &claims[r].v[i];

			if (c->end != CLAIM_RECORD_ENDED)
				continue;
			if (!last[c->node] || (found && found != last[c->node]))
				return NULL;
			found = last[c->node];
		}
	}
	return found;
}

/* An exit by a fault may be recorded after the restart, so it counts from that fault. */
static int64_t exit_time(const struct history *h, const struct history_node_event *e)
{
	for (const struct history_fault *f = h->faults; e->fault && f < h->faults + h->n_faults;
	     f++) {
		const size_t n = LOWER_BOUND(f->actual.n, k, f->actual.v[k].start_ns <= e->t_ns);

		if (n && !strcmp(f->name, e->fault))
			return f->actual.v[n - 1].start_ns;
	}
	return e->t_ns;
}

/* A sample that reads nothing ends at once, so one this long after a write has read it. */
#define SAMPLE_MAX_NS (500 * NS_PER_MS)

/* Returns whether @node has responded to a request of @workload that was sent after @t_ns. */
static bool served_after(const struct history *h, size_t workload, int node, int64_t t_ns)
{
	for (size_t i = h->n_ops; i-- && history__op(h, i).return_ns > t_ns;) {
		const struct history_op o = history__op(h, i);

		if (o.workload == (int)workload && o.node == node && o.outcome == OP_OK &&
		    o.invoke_ns - history__clock_error(h, o.host) > t_ns)
			return true;
	}
	for (size_t i = 0; i < h->n_replica_samples; i++) {
		const struct history_replica_sample *s = &h->replica_samples[i];

		if (s->workload == (int)workload && s->node == node && s->reads > 0 &&
		    s->t_ns - SAMPLE_MAX_NS > t_ns)
			return true;
	}
	return false;
}

/* A script that sets the server up ends by itself, and successfully. So does a server that an action shuts down. */
static bool is_setup_exit(const struct history *h, const struct history_node_event *e)
{
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		if (f->command && f->actual.n && f->actual.v[0].start_ns <= e->t_ns)
			return false;
	return !e->fault && !strcmp(e->status, "exit status 0");
}

enum server_state { SERVER_RUNNING, SERVER_RESTARTED, SERVER_EXITED };

static enum server_state server_state(const struct history *h, size_t workload, int node,
				      int64_t *ret_exited_ns)
{
	int64_t started_ns = HISTORY_NONE, exited_ns = HISTORY_NONE, recorded_ns = 0;

	for (size_t i = 0; i < h->n_node_events; i++) {
		const struct history_node_event *e = &h->node_events[i];

		if (e->node == node && !strcmp(e->event, "started"))
			started_ns = e->t_ns;
		if (e->node != node || strcmp(e->event, "server_exit") != 0 || is_setup_exit(h, e))
			continue;
		exited_ns = MAX(exited_ns, exit_time(h, e));
		recorded_ns = MAX(recorded_ns, e->t_ns);
	}
	*ret_exited_ns = exited_ns;
	if (exited_ns == HISTORY_NONE)
		return SERVER_RUNNING;
	if (started_ns >= exited_ns)
		return SERVER_RESTARTED;
	/* What has exited may be another program of the node, such as a sidecar. */
	return served_after(h, workload, node, recorded_ns) ? SERVER_RUNNING : SERVER_EXITED;
}

static bool has_acknowledged(const struct history *h, size_t workload, int node)
{
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.workload == (int)workload && o.node == node && o.kind != OP_READ &&
		    o.outcome == OP_OK)
			return true;
	}
	return false;
}

/* Returns whether a write of @workload succeeded that was sent after a kill at @t_ns had taken effect. */
static bool has_write_after(const struct history *h, size_t workload, int64_t t_ns)
{
	for (size_t i = h->n_ops; i-- && history__op(h, i).return_ns > t_ns;) {
		const struct history_op o = history__op(h, i);

		if (o.workload == (int)workload && o.kind != OP_READ && o.outcome == OP_OK &&
		    o.invoke_ns - SIMULTANEOUS_NS > t_ns)
			return true;
	}
	return false;
}

/* Returns whether @node had served reads of @workload until its clients stopped. */
static bool served_reads(const struct history *h, size_t workload, int node)
{
	int64_t served_ns = HISTORY_NONE, end_ns = 0;

	for (size_t i = 0; i < h->n_replica_samples; i++) {
		const struct history_replica_sample *s = &h->replica_samples[i];

		if (s->workload == (int)workload && s->node == node)
			served_ns = s->t_ns;
	}
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.workload != (int)workload)
			continue;
		end_ns = o.scheduled_ns > end_ns ? o.scheduled_ns : end_ns;
		if (o.node == node && o.kind == OP_READ && o.return_ns > served_ns)
			served_ns = o.outcome == OP_OK ? o.return_ns : HISTORY_NONE;
	}
	return served_ns != HISTORY_NONE && served_ns >= end_ns - NS_PER_S;
}

/* Elections explain fewer responses from another node than the last; under a fault, a smaller share. */
#define SHARED_MIN 4
#define SHARED_ONE_IN 4

/* The successful responses of one kind, before the faults. */
struct responses {
	int node; /* that of the last one */
	size_t n;
	size_t shared; /* from another node than the last */
};

/* Which nodes have served a workload. */
struct service {
	int64_t *led_ns;      /* by node: its first claim to lead, or write that it acknowledged */
	int64_t *read_ns;     /* by node: when it first had served a read */
	int64_t first_led_ns; /* of any node */
	int64_t until_ns;     /* of @by_reads, @by_samples and @by_writes */
	bool disturbed;	      /* a fault was active before that */
	struct responses by_reads, by_samples, by_writes;
};

static void service__free(struct service *s)
{
	free(s->led_ns);
	free(s->read_ns);
}

static void count_response(const struct service *s, struct responses *x, int node, int64_t t_ns)
{
	if (t_ns >= s->until_ns)
		return;
	x->shared += x->n && node != x->node;
	x->node = node;
	x->n++;
}

static bool are_shared(const struct service *s, const struct responses *x)
{
	return x->shared >= SHARED_MIN && (!s->disturbed || x->shared * SHARED_ONE_IN >= x->n);
}

static void note_leader(struct service *s, int node, int64_t t_ns)
{
	s->led_ns[node] = MIN(s->led_ns[node], t_ns);
	s->first_led_ns = MIN(s->first_led_ns, t_ns);
}

/* Any fault may cause a failover, but one that is there from the start may only model the network. */
static bool is_environment(const struct history *h, size_t workload, const struct history_fault *f)
{
	return f->actual.v[0].start_ns < h->workloads[workload].active.start_ns + NS_PER_S &&
	       (f->mild || f->actual.v[0].end_ns > h->duration_ns - NS_PER_S);
}

static void service__compute(const struct history *h, size_t workload, struct service *s)
{
	int64_t acked_ns = INT64_MAX;

	*s = (struct service){xcalloc(h->nodes.n + 1, sizeof(*s->led_ns)),
			      xcalloc(h->nodes.n + 1, sizeof(*s->read_ns)), INT64_MAX, INT64_MAX};
	for (size_t i = 0; i < h->nodes.n; i++)
		s->led_ns[i] = s->read_ns[i] = INT64_MAX;
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		if (f->actual.n && is_environment(h, workload, f))
			s->disturbed = true;
		else if (f->actual.n)
			s->until_ns = MIN(s->until_ns, f->actual.v[0].start_ns);
	for (size_t r = 0; r < h->n_resources; r++) {
		const bool serves = resource__serves(h, workload, r);

		for (size_t i = 0; serves && i < h->n_roles; i++)
			if (h->roles[i].resource == (int)r && h->roles[i].claim)
				note_leader(s, h->roles[i].node, h->roles[i].send_ns);
	}
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.workload != (int)workload || o.outcome != OP_OK)
			continue;
		if (o.kind == OP_READ) {
			s->read_ns[o.node] = MIN(s->read_ns[o.node], o.return_ns);
		} else {
			note_leader(s, o.node, o.invoke_ns);
			acked_ns = MIN(acked_ns, o.return_ns);
		}
		count_response(s, o.kind == OP_READ ? &s->by_reads : &s->by_writes, o.node,
			       o.return_ns);
	}
	/* A sample reads nothing until it knows of a write, and in a cluster it may know of none. */
	for (size_t i = 0; i < h->n_replica_samples && h->n_hosts <= 1; i++) {
		const struct history_replica_sample *x = &h->replica_samples[i];

		if (x->workload != (int)workload || x->t_ns - SAMPLE_MAX_NS <= acked_ns)
			continue;
		s->read_ns[x->node] = MIN(s->read_ns[x->node], x->t_ns);
		count_response(s, &s->by_samples, x->node, x->t_ns);
	}
}

/* Returns whether a node need not be the leader to serve reads. */
static bool followers_read(const struct history *h, size_t workload, const struct service *s)
{
	const struct responses *reads =
		s->by_reads.n > s->by_samples.n ? &s->by_reads : &s->by_samples;

	/* The user has said that followers refuse, so only proof of the opposite counts. */
	if (h->workloads[workload].names_refusals)
		return are_shared(s, reads);
	for (size_t i = 0; i < h->nodes.n; i++) {
		if (s->read_ns[i] < INT64_MAX && s->led_ns[i] == INT64_MAX)
			return true;
		/* After a failover in a pair, both have led. */
		if (MAX(s->read_ns[i], s->first_led_ns) < s->until_ns &&
		    s->led_ns[i] >= s->until_ns)
			return true;
	}
	/* A follower may forward writes and still refuse reads, so writes are the last resort. */
	return are_shared(s, reads->n >= SHARED_MIN * SHARED_ONE_IN ? reads : &s->by_writes) ||
	       are_shared(s, reads);
}

static bool has_served(const struct service *s, int node)
{
	return MIN(s->read_ns[node], s->led_ns[node]) < INT64_MAX;
}

bool finals__is_read_replica(const struct history *h, size_t workload, int node)
{
	_cleanup_(service__free) struct service s;

	service__compute(h, workload, &s);
	return followers_read(h, workload, &s) && has_served(&s, node);
}

/* Decides whether the node whose last read @f has failed is a replica. */
static void classify_failed_read(const struct history *h, const struct history_final *f,
				 struct finals *x)
{
	const size_t workload = (size_t)f->workload;
	int64_t exited_ns;
	const enum server_state state = server_state(h, workload, f->node, &exited_ns);
	const bool is_follower = f->no_replica && h->workloads[workload].names_refusals;
	_cleanup_(service__free) struct service s;
	bool has_baseline;

	service__compute(h, workload, &s);
	/* One that has never served is a witness if it says so, and otherwise may be broken. */
	x->is_replica[f->node] =
		state != SERVER_EXITED &&
		(!f->no_replica || served_reads(h, workload, f->node) ||
		 (followers_read(h, workload, &s) && (!is_follower || has_served(&s, f->node))));
	/* Until another server takes over, a follower may have writes that it cannot commit yet. */
	x->loading |= state == SERVER_EXITED && has_acknowledged(h, workload, f->node) &&
		      !has_write_after(h, workload, exited_ns);
	if (is_follower)
		return;
	/* Only the time before the faults tells a former leader from one of several that is busy. */
	has_baseline = MAX(s.by_samples.n, MAX(s.by_reads.n, s.by_writes.n)) / 2 >= SHARED_MIN;
	x->loading |= (state == SERVER_RESTARTED || (state == SERVER_RUNNING && !has_baseline)) &&
		      has_acknowledged(h, workload, f->node);
}

static void add_replica(struct finals *x, const struct history_final *f,
			const struct history_final *first)
{
	if (!x->responded++) {
		range_set__add_final(&x->all, f);
		range_set__add_final(&x->any, f);
	} else if (!finals__agree(first, f)) {
		x->differ = true;
		range_set__add_final(&x->any, f);
		range_set__intersect(&x->all, f->ranges, f->n_ranges);
	}
}

static bool is_unlocked(const struct history_final *f, size_t workload)
{
	return f->workload == (int)workload && f->from_ns != HISTORY_NONE;
}

int64_t finals__earliest_read(const struct history *h, size_t workload)
{
	int64_t earliest_ns = HISTORY_NEVER;

	for (const struct history_final *f = h->finals; f && f < h->finals + h->n_finals; f++)
		if (is_unlocked(f, workload) &&
		    f->from_ns - history__clock_error(h, f->host) < earliest_ns)
			earliest_ns = f->from_ns - history__clock_error(h, f->host);
	return earliest_ns;
}

/* Returns whether a reader or a client of another host may have used the queue during the read @f. */
static bool is_overlapped(const struct history *h, const struct history_final *f)
{
	if (f->popped || f->from_ns == HISTORY_NONE)
		return false;
	for (const struct history_final *g = h->finals; g < h->finals + h->n_finals; g++) {
		const int64_t error =
			history__clock_error(h, f->host) + history__clock_error(h, g->host);

		if (is_unlocked(g, (size_t)f->workload) && g->host != f->host &&
		    g->from_ns - error <= f->t_ns && f->from_ns - error <= g->t_ns)
			return true;
	}
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.workload == f->workload && o.host != f->host &&
		    o.return_ns + history__clock_error(h, o.host) >=
			    f->from_ns - history__clock_error(h, f->host))
			return true;
	}
	return h->n_missing > 0;
}

/* Replaces the values in @x by those that the hosts have popped, if that is how they have read. */
static void join_popped(const struct history *h, size_t workload, struct finals *x)
{
	struct range_set all = {0};
	bool popped = false;

	for (int host = -1; host < (int)h->n_hosts; host++) {
		_cleanup_(range_set__free) struct range_set own = {0}, twice = {0};

		for (size_t i = 0; i < h->n_finals; i++) {
			const struct history_final *f = &h->finals[i];

			if (f->workload != (int)workload || f->host != host || !f->popped)
				continue;
			popped = true;
			range_set__add(&own, f->ranges, f->n_ranges);
			range_set__add(&x->duplicates, f->duplicates, f->n_duplicates);
		}
		range_set__add(&twice, own.v, own.n);
		range_set__intersect(&twice, all.v, all.n);
		range_set__add(&x->duplicates, twice.v, twice.n);
		range_set__add(&all, own.v, own.n);
	}
	if (popped) {
		range_set__add(&x->any, all.v, all.n);
		range_set__add(&x->all, all.v, all.n);
		x->differ = false;
		x->leader = NULL;
	}
	range_set__free(&all);
}

/* A write that was acknowledged before another one was sent is stored before it. */
static int64_t hidden_from(const struct history *h, const struct history_final *f)
{
	int64_t from_ns = INT64_MAX;

	for (size_t i = 0; f->n_hidden_after && i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.workload == f->workload && o.kind == OP_ADD && o.invoke_ns != HISTORY_NONE &&
		    ranges__find(f->hidden_after, f->n_hidden_after, o.value) &&
		    o.invoke_ns - history__clock_error(h, o.host) < from_ns)
			from_ns = o.invoke_ns - history__clock_error(h, o.host);
	}
	return from_ns == INT64_MAX ? INT64_MIN : from_ns;
}

/* The read that hides least counts, because a value is lost only if no read has it. */
static void add_hidden(const struct history *h, const struct history_final *f, struct finals *x)
{
	const int64_t from_ns = f->hidden ? hidden_from(h, f) : INT64_MAX;

	if (x->responded && from_ns <= x->hidden_from_ns)
		return;
	x->hidden = f->hidden;
	x->hidden_from_ns = from_ns;
}

/*
 * If the reads of a node, which end with @last, have returned to an earlier state, they go to several
 * servers. Each recent state then counts as a replica.
 */
static void add_alternating(const struct history *h, const struct history_final *last,
			    struct finals *x)
{
	const struct history_final *v[SETTLE_EQUAL_READS] = {last};
	size_t n = 1, equal = 1, changes = 0;
	bool alternates = false;

	for (const struct history_final *f = last; n < ARRAY_SIZE(v) && f-- > h->finals;)
		if (f->workload == last->workload && f->node == last->node && f->ok)
			v[n++] = f;
	for (size_t i = 1; i < n; i++) {
		const bool changed = !finals__agree(v[i - 1], v[i]);

		if (last->t_ns - v[i]->t_ns < CONFIRMED_NS)
			range_set__add(&x->duplicates, v[i]->duplicates, v[i]->n_duplicates);
		changes += changed;
		equal += !changes;
		for (size_t k = 0; changed && k + 1 < i; k++)
			alternates |= finals__agree(v[k], v[i]);
	}
	if (!alternates)
		return;
	/* The servers may just have converged, or a single one may have reloaded its data. */
	x->changing |= changes <= 2 || last->t_ns - v[equal - 1]->t_ns >= SETTLE_QUIET_NS / 2;
	for (size_t i = equal; i < n && (i == equal || last->t_ns - v[i]->t_ns < SETTLE_QUIET_NS);
	     i++) {
		add_replica(x, v[i], last);
		x->changing |= v[i]->hidden != NULL;
		range_set__add(&x->duplicates, v[i]->duplicates, v[i]->n_duplicates);
	}
}

/* Returns whether the writes stopped with a permanent kill. That server may have had the last ones, even without clients. */
static bool has_halted(const struct history *h, size_t workload)
{
	const struct history_fault *f = permanent_kill__last(h);

	return f && !has_write_after(h, workload, f->actual.v[0].start_ns);
}

#define NO_RESPONSE "a replica did not respond to the final read"

void finals__compute(const struct history *h, size_t workload, const struct claims *claims,
		     struct finals *ret)
{
	const struct history_workload *w = &h->workloads[workload];
	const struct history_final **last = xcalloc(h->nodes.n + 1, sizeof(*last)), *first = NULL;
	bool halted;

	*ret = (struct finals){.last = last, .changing = w->changing};
	snprintf(ret->no_response, sizeof(ret->no_response), NO_RESPONSE);
	ret->only_total = !strcmp(w->check, "bank");
	ret->is_replica = xcalloc(h->nodes.n + 1, sizeof(*ret->is_replica));
	for (size_t i = 0; i < w->nodes.n; i++)
		ret->is_replica[w->nodes.v[i]] = !h->has_instances[w->nodes.v[i]];
	for (const struct history_final *f = h->finals; f && f < h->finals + h->n_finals; f++)
		if (f->workload == (int)workload &&
		    (!last[f->node] || f->attempt >= last[f->node]->attempt))
			last[f->node] = f;
	for (size_t i = 0; i < h->nodes.n; i++) {
		const struct history_final *f = last[i];

		ret->attempted |= f != NULL;
		if (f && !f->ok)
			classify_failed_read(h, f, ret);
		else if (f)
			ret->is_replica[i] = true;
		if (!f || !f->ok) {
			if (ret->is_replica[i] && !ret->unresponsive)
				snprintf(ret->no_response, sizeof(ret->no_response),
					 NO_RESPONSE " through %s", history__node(h, (int)i));
			ret->unresponsive |= ret->is_replica[i];
			last[i] = NULL;
			continue;
		}
		first = first ?: f;
		ret->only_total &= f->checksum == HISTORY_NONE;
		ret->has_invalid |= f->has_invalid;
		add_hidden(h, f, ret);
		add_replica(ret, f, first);
		ret->overlapped |= is_overlapped(h, f);
		if (strcmp(w->check, "queue") != 0 && !f->hidden)
			add_alternating(h, f, ret);
		range_set__add(&ret->duplicates, f->duplicates, f->n_duplicates);
	}
	/* The host whose record is missing may have had a replica. */
	ret->unresponsive |= h->n_missing > 0;
	if (w->target != HISTORY_OTHER && !w->has_read_replica && ret->responded)
		ret->unresponsive = ret->loading = false;
	ret->leader = leader_final(h, workload, claims, last);
	halted = !ret->leader && has_halted(h, workload);
	ret->loading |= halted;
	join_popped(h, workload, ret);
	ret->unsettled = ret->changing || ret->overlapped ||
			 ((w->partial || ret->hidden || halted) && ret->differ);
}

void finals__free(struct finals *f)
{
	free(f->last);
	free(f->is_replica);
	range_set__free(&f->any);
	range_set__free(&f->all);
	range_set__free(&f->duplicates);
}

int finals__diverged(const struct finals *f)
{
	if (f->differ)
		return f->unsettled ? -1 : 1;
	return f->unresponsive || !f->responded ? -1 : 0;
}

/* What the leader lacks is gone, even if a replica that did not respond should still have it. */
static bool are_conclusive(const struct finals *f)
{
	return !f->changing && (!(f->unresponsive || f->loading) || f->leader);
}

bool finals__prove_loss(const struct finals *f)
{
	return are_conclusive(f) && !f->hidden;
}

bool finals__prove_loss_of(const struct history *h, const struct finals *f,
			   const struct history_op *o)
{
	return are_conclusive(f) &&
	       (!f->hidden || o->return_ns + history__clock_error(h, o->host) < f->hidden_from_ns);
}

const char *finals__why_loss_unknown(const struct finals *f)
{
	if (f->changing)
		return "the replicas were still changing when the run stopped waiting (see `settle`)";
	return f->hidden ?: f->no_response;
}
