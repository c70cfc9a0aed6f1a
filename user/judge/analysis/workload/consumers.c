// SPDX-License-Identifier: GPL-2.0-only
/*
 * consumers.c: compares what the consumers of a log have received with what its producers have
 * sent. Whether the log has kept the messages is decided as for a set (writes.c).
 *
 * A subscription is a group, or a consumer that is in none. It must receive each message at least
 * once. Counts are summed over the subscriptions; of times, lag and rebalances the highest counts.
 * A message waits from its acknowledgement until the subscription first receives it, unless the log
 * has lost it or the subscription has missed it. One that the server hides from all readers waits
 * too.
 *
 *   missed      acknowledged, still in the log, and never received, although the subscription has
 *               passed it: if delivery is sequential, it has a later message of its partition, or
 *               of all if that is not known, or it was at the end after the final reads; otherwise,
 *               the server had nothing more for it when a consumer stopped later
 *   pending     the same, but not passed, so it may yet have arrived
 *   unexpected  received, but never sent
 *   duplicates  received again. At-least-once delivery allows that
 *   reordered   the offset is not above the previous one that this consumer got from the partition
 *               since its last assignment or reset, unless that very message is repeated; or the
 *               message is new and was sent only once, and the consumer already has a later one of
 *               the partition
 *   stall       a time in which a message of a partition waited, and nothing new arrived from it,
 *               except during the start-up of the subscription. A message that a later one has
 *               overtaken only waits for its redelivery
 *   outage      the part of a stall in which no fault was active. It is a bound if a fault that
 *               did not cause the stall may hide the rest
 *   lag         the number of messages that wait
 *   delay       from the first attempt to send a message until it is first received
 *
 * A message is later than another if it was sent after the other was acknowledged. That needs no
 * offsets, which a log may reuse after it has been truncated.
 */
#include "judge/analysis/workload/consumers.h"
#include "judge/analysis/format.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/recovery/recovery.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/json.h"
#include "lib/memory.h"
#include "lib/text.h"

#include <stdlib.h>
#include <string.h>

#define WHOLE_GROUP (-1)
#define STARTUP_MAX_NS (30 * NS_PER_S)

struct sent_message {
	int64_t value;
	int64_t sent_ns, acked_ns; /* at the earliest; at the latest, or HISTORY_NEVER */
	int host;		   /* of the producer */
	int partition;		   /* -1: the record does not say */
	bool retried;
	bool received; /* by the current subscription */
};

/* The first delivery of a message to a subscription. */
struct first_delivery {
	const struct sent_message *message;
	const struct history_consumer_event *event; /* NULL: the message is pending */
	int partition;
	int64_t latest_sent_ns; /* of the messages that had arrived by then */
	/* the first acknowledgement of the messages that could cause a stall until then, but not later */
	int64_t waiting_ns;
};

/* What one consumer has received from one partition. */
struct read_position {
	int64_t offset, latest_sent_ns;
	int assignment; /* to which @offset belongs; 0: it has received nothing */
};

struct log_analysis {
	const struct history *h;
	const struct timing *timing;
	const struct windows *within;
	const struct finals *finals;
	int index;		       /* in h->consumers */
	struct sent_message *messages; /* sorted by value */
	size_t n_messages, n_partitions;
	struct consumption *result;
};

struct subscription {
	const struct log_analysis *log;
	struct window active; /* the start is HISTORY_NEVER if no consumer has started */
	int64_t drained_ns;   /* when the server last had nothing more for it, or 0 */
	struct {
		int assignment; /* changes whenever the consumer may go back in a partition */
		bool was_assigned;
		int64_t rebalances;
	} consumers[CONSUMERS_MAX];
	struct read_position *positions; /* by consumer and partition */
	struct partition_progress {
		bool seen;
		int64_t latest_sent_ns, last_delivery_ns;
		int64_t at_end_ns; /* when the server confirmed that, or 0 */
	} * partitions;
	struct first_delivery *deliveries; /* sorted by time, so the pending ones are last */
	size_t n_deliveries;
};

static int64_t higher(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

static int64_t lower(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

static bool overlaps(const struct log_analysis *l, int64_t from_ns, int64_t to_ns)
{
	const size_t i = l->within ? windows__after(l->within, from_ns) : 0;

	return !l->within || (i < l->within->n && l->within->v[i].start_ns < to_ns);
}

static bool is_within(const struct log_analysis *l, int64_t t_ns)
{
	return overlaps(l, t_ns, t_ns + 1);
}

/* ---- the messages ---- */

ORDER_BY(by_value, struct sent_message, value);

static void collect_messages(struct log_analysis *l, int workload)
{
	for (size_t i = 0; i < l->h->n_ops; i++) {
		const struct history_op o = history__op(l->h, i);
		const int64_t error = history__clock_error(l->h, o.host);

		if (o.workload != workload || o.verb != VERB_ADD || o.invoke_ns == HISTORY_NONE)
			continue;
		*ARRAY_ADD(l->messages, l->n_messages) = (struct sent_message){
			.value = o.value,
			.host = o.host,
			.partition = o.has_partition ? o.partition : -1,
			.retried = o.attempts > 1,
			.sent_ns = o.invoke_ns - error,
			.acked_ns = o.outcome == OP_OK ? o.return_ns + error : HISTORY_NEVER,
		};
	}
	if (l->n_messages)
		qsort(l->messages, l->n_messages, sizeof(*l->messages), by_value);
}

static struct sent_message *find_message(const struct log_analysis *l, int64_t value)
{
	const size_t at = LOWER_BOUND(l->n_messages, i, l->messages[i].value < value);

	return at < l->n_messages && l->messages[at].value == value ? &l->messages[at] : NULL;
}

/* ---- deliveries ---- */

/* Moves the position of the consumer to @e. Returns whether the delivery is in order. */
static bool advance(struct subscription *s, const struct history_consumer_event *e,
		    const struct sent_message *m)
{
	struct read_position *p =
		&s->positions[(size_t)e->client * s->log->n_partitions + (size_t)e->partition];
	const int assignment = s->consumers[e->client].assignment + 1;
	const bool rewound = p->assignment == assignment && e->offset < p->offset + !m->received;
	/* An earlier attempt may take effect late, and compaction may leave only that copy. */
	const bool overtaken =
		p->assignment && !m->received && !m->retried && m->acked_ns < p->latest_sent_ns;

	p->latest_sent_ns = p->assignment ? higher(p->latest_sent_ns, m->sent_ns) : m->sent_ns;
	p->assignment = assignment;
	p->offset = e->offset;
	return !rewound && !overtaken;
}

static void receive(struct subscription *s, const struct history_consumer_event *e)
{
	struct partition_progress *p = &s->partitions[e->partition];
	struct sent_message *m = find_message(s->log, e->value);
	struct consumption *x = s->log->result;
	const bool counted = is_within(s->log, e->t_ns);

	if (!m) {
		x->unexpected++;
		x->first_unexpected = x->first_unexpected ?: e;
		return;
	}
	if (!advance(s, e, m) && counted) {
		x->reordered++;
		x->first_reordered = x->first_reordered ?: e;
	}
	if (m->received) {
		x->duplicates += counted;
		return;
	}
	m->received = true;
	x->received += counted;
	*p = (struct partition_progress){
		true, p->seen ? higher(p->latest_sent_ns, m->sent_ns) : m->sent_ns, e->t_ns, 0};
	*ARRAY_ADD(s->deliveries, s->n_deliveries) =
		(struct first_delivery){m, e, e->partition, p->latest_sent_ns, HISTORY_NEVER};
}

static void apply(struct subscription *s, const struct history_consumer_event *e)
{
	typeof(&s->consumers[0]) c = &s->consumers[e->client];
	struct consumption *x = s->log->result;

	if (s->active.start_ns == HISTORY_NEVER)
		s->active.start_ns = e->t_ns;
	/* Without a last "stopped", the record is of a run that goes on or has crashed. */
	s->active.end_ns = e->kind == CONSUMER_STOPPED ? e->t_ns : s->log->h->last_ns;
	if (s->active.end_ns > timing__host_end(s->log->h, e->host))
		s->active.end_ns = higher(e->t_ns, timing__host_end(s->log->h, e->host));
	switch (e->kind) {
	case CONSUMER_STARTED:
	case CONSUMER_RESET:
		c->assignment++;
		break;
	case CONSUMER_ASSIGNED:
		c->assignment++;
		c->rebalances += c->was_assigned && is_within(s->log, e->t_ns);
		c->was_assigned = true;
		x->rebalances = higher(x->rebalances, c->rebalances);
		break;
	case CONSUMER_RECEIVED:
		receive(s, e);
		break;
	case CONSUMER_AT_END:
		s->partitions[e->partition].at_end_ns = e->t_ns;
		break;
	case CONSUMER_FAILED:
		x->last_error = e;
		break;
	case CONSUMER_STOPPED:
		if (e->drained)
			s->drained_ns = e->t_ns;
		break;
	}
}

/* Of the partitions without a message sent after @sent_ns, returns the last to deliver, or -1. */
static int last_partition(const struct subscription *s, int64_t sent_ns)
{
	int found = -1;

	for (size_t i = 0; i < s->log->n_partitions; i++) {
		const struct partition_progress *p = &s->partitions[i];

		if (p->seen && p->latest_sent_ns <= sent_ns &&
		    (found < 0 || p->last_delivery_ns > s->partitions[found].last_delivery_ns))
			found = (int)i;
	}
	return found;
}

/* Returns a partition from which the subscription has received nothing, or -1. */
static int silent_partition(const struct subscription *s)
{
	for (size_t i = 0; i < s->log->n_partitions; i++)
		if (!s->partitions[i].seen)
			return (int)i;
	return -1;
}

/*
 * Returns a partition in which @m may still wait, or -1 if the subscription has passed it. If the
 * record does not say which partition has it, this is the one that gives the shortest stall. A
 * message that is @absent from the final reads may be hidden beyond the end of its partition.
 */
static int pending_in(const struct subscription *s, const struct sent_message *m, bool absent)
{
	const int behind = last_partition(s, m->acked_ns), any = last_partition(s, HISTORY_NEVER);
	const bool sequential = s->log->result->plan->sequential;

	if (m->acked_ns < s->drained_ns && !sequential)
		return -1;
	if (sequential && m->partition >= 0 && (size_t)m->partition < s->log->n_partitions) {
		const struct partition_progress *p = &s->partitions[m->partition];

		if (!absent && m->acked_ns < p->at_end_ns)
			return -1;
		return p->seen && p->latest_sent_ns > m->acked_ns ? -1 : m->partition;
	}
	if (any < 0)
		return 0;
	if (behind >= 0)
		return behind;
	return sequential ? silent_partition(s) : any;
}

static bool may_be_hidden(const struct finals *f, const struct sent_message *m)
{
	return f->hidden && m->acked_ns >= f->hidden_from_ns;
}

static void find_undelivered(struct subscription *s)
{
	const struct log_analysis *l = s->log;
	struct consumption *x = l->result;

	for (size_t i = 0; i < l->n_messages; i++) {
		const struct sent_message *m = &l->messages[i];
		const bool absent =
			l->finals->responded && !range_set__has(&l->finals->any, m->value);
		int partition;

		if (m->received || m->acked_ns == HISTORY_NEVER ||
		    (absent && !may_be_hidden(l->finals, m)))
			continue;
		partition = pending_in(s, m, absent);
		if (partition >= 0) {
			x->pending++;
			*ARRAY_ADD(s->deliveries, s->n_deliveries) = (struct first_delivery){
				m, NULL, partition, s->partitions[partition].latest_sent_ns,
				HISTORY_NEVER};
		} else if (!absent && (!x->missed++ || m->acked_ns < x->first_missed_ns)) {
			x->first_missed = m->value;
			x->first_missed_ns = m->acked_ns;
		}
	}
}

/* For a pending message, this is when the consumers stopped waiting for it. */
static int64_t delivery_time(const struct subscription *s, const struct first_delivery *d)
{
	return d->event ? d->event->t_ns : s->active.end_ns;
}

/* ---- stalls ---- */

/* A fault may begin this long after the acknowledgement of the first message that it holds up. */
#define ONSET_NS NS_PER_S
/* Consumers that have worked this long under an outage of other nodes are not affected by it. */
#define UNAFFECTED_NS (2 * NS_PER_S)

/* Returns whether a stall from @start_ns has begun with another fault, within window @w of @f. */
static bool is_background(const struct history *h, const struct history_fault *f, struct window w,
			  int64_t start_ns)
{
	const bool is_outage = history_fault__is_outage(f);
	const int64_t unaffected_ns = is_outage || f->slow_disk ? UNAFFECTED_NS : 0;

	for (const struct history_fault *g = h->faults; g < h->faults + h->n_faults; g++) {
		/* An action may have ended before the first message that it holds up. */
		const size_t k = windows__after(&g->actual, start_ns - (g->command ? ONSET_NS : 0));

		if (k < g->actual.n && !(is_outage && g->command) &&
		    g->actual.v[k].start_ns <= start_ns + ONSET_NS &&
		    g->actual.v[k].start_ns >= w.start_ns + unaffected_ns &&
		    g->actual.v[k].end_ns < w.end_ns)
			return true;
	}
	return false;
}

static bool is_among(const struct history *h, const struct history_nodes *nodes, int node)
{
	for (size_t i = 0; node >= 0 && i < nodes->n; i++)
		if (nodes->v[i] == node || h->endpoint_of[nodes->v[i]] == node)
			return true;
	return false;
}

static bool is_known_server(const struct log_analysis *l, int node)
{
	const struct history *h = l->h;
	const struct history_workload *w = &h->workloads[h->consumers[l->index].workload];

	for (size_t i = 0; i < h->n_resources; i++)
		if (is_among(h, &h->resources[i].nodes, node))
			return true;
	return w->target >= 0 ? w->target == node : is_among(h, &w->nodes, node);
}

static bool hits_known_server(const struct log_analysis *l, const struct history_fault *f)
{
	for (size_t i = 0; i < f->processes_of.n; i++)
		if (is_known_server(l, f->processes_of.v[i]))
			return true;
	for (size_t i = 0; i < f->n_edges; i++)
		if (is_known_server(l, f->edges[i].from) || is_known_server(l, f->edges[i].to))
			return true;
	return false;
}

/*
 * Gets the faults that explain @stall. Returns false if that is all of them. A background fault, or
 * another that begins later and is no outage of a server, may prolong the stall. But it may as well
 * hide that the consumers have not recovered.
 */
static bool find_causes(const struct log_analysis *l, struct window stall, struct windows *ret)
{
	const struct history *h = l->h;
	bool has_others = false;

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		const size_t first = windows__after(&f->actual, stall.start_ns);
		const bool is_outage =
			history_fault__is_outage(f) && !f->command && hits_known_server(l, f);

		for (size_t k = first; k < f->actual.n && f->actual.v[k].start_ns < stall.end_ns;
		     k++) {
			/*
			 * The repetitions of a fault on packets that has caused the stall explain
			 * it too.
			 */
			const int64_t since_ns = f->actual.v[f->command ? k : first].start_ns;

			if ((!is_outage && since_ns > stall.start_ns + ONSET_NS) ||
			    is_background(h, f, f->actual.v[k], stall.start_ns))
				has_others = true;
			else
				*ARRAY_ADD(ret->v, ret->n) = f->actual.v[k];
		}
	}
	windows__merge(ret);
	return has_others;
}

struct outage {
	int64_t ns;
	bool is_last;	     /* it lasts until the end of the stall */
	bool is_interrupted; /* a fault began during this or another long outage */
};

/* Returns the longest part of @stall outside of @faults. */
static struct outage longest_outage(const struct windows *faults, struct window stall)
{
	struct outage o = {0};
	int64_t from_ns = stall.start_ns;

	for (size_t i = windows__after(faults, from_ns); from_ns < stall.end_ns; i++) {
		const bool last = i == faults->n || faults->v[i].start_ns >= stall.end_ns;
		const int64_t length = (last ? stall.end_ns : faults->v[i].start_ns) - from_ns;

		o.is_interrupted |= !last && length >= RECOVERY_NEVER_NS;
		if (length > o.ns) {
			o.ns = length;
			o.is_last = last;
		}
		from_ns = last ? stall.end_ns : faults->v[i].end_ns;
	}
	return o;
}

/* Adds the outages in @part of @stall. @open: the consumers stopped at the end of that part. */
static void add_outages(const struct log_analysis *l, struct window stall, struct window part,
			bool open)
{
	const struct outage certain = longest_outage(&l->timing->faults, part);
	_cleanup_(cleanup_windows) struct windows causes = {0};
	struct consumption *x = l->result;
	struct outage possible = certain;

	if (certain.ns > x->outage_ns) {
		x->outage_ns = certain.ns;
		x->outage_at_least = open && certain.is_last;
	}
	if (window__length(part) > ONSET_NS && find_causes(l, stall, &causes)) {
		possible = longest_outage(&causes, part);
		x->max_outage_ns = higher(x->max_outage_ns, possible.ns);
		x->outage_unbounded |= open && possible.is_last && possible.ns > certain.ns;
	}
	x->outage_unbounded |= possible.is_interrupted;
}

/* Adds the stall from @from_ns until the delivery @end. The one @before it may be NULL. */
static void add_stall(const struct subscription *s, int64_t from_ns,
		      const struct history_consumer_event *before, const struct first_delivery *end)
{
	struct window stall = {from_ns, delivery_time(s, end)};
	const struct windows *parts = s->log->within ?: &(struct windows){&stall, 1};
	struct consumption *x = s->log->result;

	for (size_t i = windows__after(parts, from_ns);
	     i < parts->n && parts->v[i].start_ns < stall.end_ns; i++) {
		const struct window w = window__intersect(stall, parts->v[i]);
		const bool open = !end->event && w.end_ns == stall.end_ns;

		add_outages(s->log, stall, w, open);
		if (window__length(w) <= x->stall_ns)
			continue;
		x->stall_ns = window__length(w);
		x->stall_at_least = open;
		x->stall_from_ns = w.start_ns;
		x->stall_before = before;
		x->stall_end = end->event;
	}
}

/*
 * A new subscription may take long to get its first message: Kafka first creates the topic for the
 * offsets, and waits for more members. That start-up ends with the message, or when a fault is
 * active. A subscription that never gets a message has stalled from its start, which is not known
 * before the clients have stopped.
 */
static int64_t startup_end(const struct subscription *s)
{
	const struct windows *faults = &s->log->timing->faults;
	const size_t i = windows__after(faults, s->active.start_ns);
	int64_t end_ns = s->active.start_ns + STARTUP_MAX_NS;

	if (s->n_deliveries && s->deliveries[0].event)
		end_ns = lower(end_ns, s->deliveries[0].event->t_ns);
	else if (history__clients_stopped(s->log->h))
		return s->active.start_ns;
	if (i < faults->n)
		end_ns = lower(end_ns, faults->v[i].start_ns);
	return higher(end_ns, s->active.start_ns);
}

/*
 * Returns the delivery until which the message of delivery @i can cause a stall. Otherwise the end of
 * the producers would begin a stall, although the subscription receives each new message at once.
 */
static size_t waits_until(const struct subscription *s, size_t i)
{
	if (s->log->n_partitions > 1)
		return i;
	return LOWER_BOUND(i, k,
			   s->deliveries[k].latest_sent_ns <= s->deliveries[i].message->acked_ns);
}

/* This goes back in time, because a stall depends on the oldest message that arrives after it. */
static void find_stalls(const struct subscription *s)
{
	_cleanup_free_ struct {
		const struct first_delivery *next;
		int64_t waiting_ns; /* the first acknowledgement of the messages from @next on */
	} *later = xcalloc(s->log->n_partitions, sizeof(*later));

	for (size_t i = s->n_deliveries; i-- > 0;) {
		const struct first_delivery *d = &s->deliveries[i];
		struct first_delivery *until = &s->deliveries[waits_until(s, i)];
		typeof(later) p = &later[d->partition];

		if (p->next && p->waiting_ns != HISTORY_NEVER)
			add_stall(s, higher(delivery_time(s, d), p->waiting_ns), d->event, p->next);
		until->waiting_ns = lower(until->waiting_ns, d->message->acked_ns);
		p->waiting_ns = p->next ? lower(p->waiting_ns, d->waiting_ns) : d->waiting_ns;
		p->next = d;
	}
	for (size_t i = 0; i < s->log->n_partitions; i++)
		if (later[i].next)
			add_stall(s, higher(startup_end(s), later[i].waiting_ns), NULL,
				  later[i].next);
}

/* ---- lag and delay ---- */

ORDER_VALUES(by_time, int64_t);

static bool has_waited(const struct subscription *s, const struct first_delivery *d)
{
	return d->message->acked_ns < delivery_time(s, d);
}

static void find_lag(const struct subscription *s)
{
	_cleanup_free_ int64_t *acks = xcalloc(s->n_deliveries + 1, sizeof(*acks));
	struct consumption *x = s->log->result;
	int64_t lag = 0, since_ns = 0;
	size_t n = 0, next = 0;

	for (size_t i = 0; i < s->n_deliveries; i++)
		if (has_waited(s, &s->deliveries[i]))
			acks[n++] = s->deliveries[i].message->acked_ns;
	qsort(acks, n, sizeof(*acks), by_time);
	for (size_t i = 0; i < s->n_deliveries;) {
		const struct first_delivery *d = &s->deliveries[i];
		const bool is_ack = next < n && acks[next] < delivery_time(s, d);
		const int64_t t_ns = is_ack ? acks[next++] : delivery_time(s, d);

		if (lag > x->lag && overlaps(s->log, since_ns, t_ns))
			x->lag = lag;
		lag += is_ack ? 1 : -(int64_t)has_waited(s, d);
		since_ns = t_ns;
		i += !is_ack;
	}
}

static void add_delays(const struct subscription *s)
{
	const struct history *h = s->log->h;
	struct consumption *x = s->log->result;

	for (size_t i = 0; i < s->n_deliveries; i++) {
		const struct first_delivery *d = &s->deliveries[i];
		const int64_t error = history__clock_error(h, d->message->host);
		const int64_t recorded_ns = d->message->sent_ns + error;
		int64_t ns = delivery_time(s, d) - recorded_ns;

		if (!is_within(s->log, recorded_ns))
			continue;
		latencies__add(&x->delay, ns, !d->event, h->n_consumer_events);
		/* The error of a single clock cancels out. */
		if (d->event && d->event->host != d->message->host)
			ns += error + history__clock_error(h, d->event->host);
		if (h->n_hosts > 1)
			latencies__add(&x->max_delay, ns, !d->event, h->n_consumer_events);
	}
}

struct percentile consumption__delay(const struct consumption *x, double q)
{
	const struct percentile p = latencies__quantile(&x->delay, q);
	const struct percentile most = latencies__quantile(&x->max_delay, q);

	if (p.at_least || most.ns == HISTORY_NONE || most.ns - p.ns <= p.ns / 10)
		return p;
	return (struct percentile){most.ns, .at_most = true};
}

/* ---- subscriptions ---- */

static void cleanup_subscription(struct subscription *s)
{
	free(s->positions);
	free(s->partitions);
	free(s->deliveries);
}

/* @client is a consumer that has an event, or WHOLE_GROUP. */
static void analyze_subscription(const struct log_analysis *l, int client)
{
	_cleanup_(cleanup_subscription) struct subscription s = {
		.log = l,
		.active.start_ns = HISTORY_NEVER,
		.positions = xcalloc(CONSUMERS_MAX * l->n_partitions, sizeof(*s.positions)),
		.partitions = xcalloc(l->n_partitions, sizeof(*s.partitions)),
	};

	for (size_t i = 0; i < l->n_messages; i++)
		l->messages[i].received = false;
	for (size_t i = 0; i < l->h->n_consumer_events; i++) {
		const struct history_consumer_event *e = &l->h->consumer_events[i];

		if (e->consumers == l->index && (client == WHOLE_GROUP || e->client == client))
			apply(&s, e);
	}
	find_undelivered(&s);
	find_stalls(&s);
	find_lag(&s);
	add_delays(&s);
}

/* Returns the number of partitions that the producers found, or 0 if they have recorded none. */
static size_t partitions_of(const struct history *h, int workload)
{
	long most = 0;

	for (size_t i = 0; i < h->n_settings; i++) {
		const struct history_setting *s = &h->settings[i];

		if (s->workload == workload && !strcmp(s->name, "partitions"))
			most = higher(most, strtol(s->value, NULL, 10));
	}
	return (size_t)lower(most, PARTITIONS_MAX);
}

static void analyze(struct log_analysis *l)
{
	bool exists[CONSUMERS_MAX] = {0};
	struct consumption *x = l->result;

	l->n_partitions = partitions_of(l->h, x->plan->workload);
	for (size_t i = 0; i < l->h->n_consumer_events; i++) {
		const struct history_consumer_event *e = &l->h->consumer_events[i];

		if (e->consumers != l->index)
			continue;
		x->started = exists[e->client] = true;
		if ((size_t)e->partition >= l->n_partitions)
			l->n_partitions = (size_t)e->partition + 1;
	}
	x->n_partitions = l->n_partitions;
	collect_messages(l, x->plan->workload);
	if (x->plan->group && x->started)
		analyze_subscription(l, WHOLE_GROUP);
	for (int client = 0; client < CONSUMERS_MAX && !x->plan->group; client++)
		if (exists[client])
			analyze_subscription(l, client);
	latencies__sort(&x->delay);
	latencies__sort(&x->max_delay);
	free(l->messages);
}

struct consumption *consumers__compute(const struct history *h, const struct timing *t,
				       const struct writes *w, const struct windows *within)
{
	struct consumption *v = xcalloc(h->n_consumers + 1, sizeof(*v));

	for (size_t i = 0; i < h->n_consumers; i++) {
		v[i].plan = &h->consumers[i];
		analyze(&(struct log_analysis){
			.h = h,
			.timing = t,
			.within = within,
			.finals = &w->workloads[v[i].plan->workload].finals,
			.index = (int)i,
			.result = &v[i],
		});
	}
	return v;
}

void consumers__free(struct consumption *v, size_t n)
{
	for (size_t i = 0; v && i < n; i++) {
		latencies__free(&v[i].delay);
		latencies__free(&v[i].max_delay);
	}
	free(v);
}

/* ---- the check ---- */

static void amend_check(const struct history *h, const struct consumption *x, json_t *result)
{
	const int64_t violations =
		x->missed + x->unexpected + (x->plan->ordered ? x->reordered : 0);
	const char *verdict = json__text(result, "verdict", "");
	_cleanup_(cleanup_text) struct text message = {0};

	/* Without the final reads, a missed message may be a lost one. */
	if (!strcmp(verdict, "unknown"))
		return;
	text__add(&message, "%s; `%s` ", json__text(result, "words", ""), x->plan->name);
	if (violations && !history__is_incomplete(h)) {
		text__add(&message, "had %s", as_plural(violations, "violation", "violations").v);
		json_object_set_new(result, "verdict", json_string("fail"));
		json_object_set_new(
			result, "violations",
			json_integer(json__integer(result, "violations", 0) + violations));
	} else if (!violations && !x->pending && x->started) {
		text__add(&message, "received all that the log has");
	} else {
		text__add(&message, "may not have received all that the log has");
	}
	json_object_set_new(result, "words", json_utf8(message.v));
}

static bool is_decided(const struct history *h, const struct consumption *x)
{
	return x->started && !x->pending && !history__is_incomplete(h);
}

void consumers__amend_checks(const struct history *h, const struct consumption *v, json_t *checks)
{
	json_t *result;
	size_t i;

	json_array_foreach(checks, i, result) {
		bool decided = true;

		for (size_t k = 0; k < h->n_consumers; k++) {
			if (strcmp(h->workloads[v[k].plan->workload].name,
				   json__text(result, "name", "")) != 0)
				continue;
			amend_check(h, &v[k], result);
			decided &= is_decided(h, &v[k]);
		}
		if (decided || strcmp(json__text(result, "verdict", ""), "pass") != 0)
			continue;
		json_object_set_new(result, "verdict", json_string("unknown"));
		json_object_set_new(result, "violations", json_null());
	}
}
