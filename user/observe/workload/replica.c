// SPDX-License-Identifier: GPL-2.0-only
/*
 * replica.c: samples how far the server of an instance lags behind the acknowledged writes to a
 * set. Each sample is a "replica" event, from which the judge computes staleness and convergence.
 *
 * Reading every value from every replica would multiply the load. So this assumes that the writes
 * which were acknowledged at one instance reach a replica in that order: if it has a write, it has
 * the earlier ones. A sample of an up-to-date replica is then one read: the newest write of one
 * instance, chosen round-robin. If that is missing, a binary search finds the oldest missing write,
 * which is read until it arrives. The judge notices if other reads contradict the assumption.
 *
 * A replica that restarts may have the newest writes before it has fetched the old ones again, so
 * every fifth sample also reads the oldest write. One that catches up may do so out of order, as by
 * shard, so up to 64 of the writes that the search has skipped then are read too.
 *
 * A sample also looks for a value whose write got no response. Once read, it must not disappear.
 */
#include "lib/algo/rng.h"
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "record/fields.h"
#include "observe/workload/state.h"
#include "observe/workload/replica.h"

#include <stdatomic.h>

#define SAMPLE_EVERY_NS (100 * NS_PER_MS)
/* With more instances the interval grows, so that all take 50 samples per second at most. */
#define INSTANCES_AT_FULL_RATE 5
/* A server that does not respond is sampled less often, so as not to add to a reconnect flood. */
#define BACKOFF 3
#define SAMPLES_PER_AUDIT 5
/* If one in 16 of the skipped writes is missing, this many reads find one 98 times in 100. */
#define AUDIT_READS 64
#define AUDIT_READS_PER_SAMPLE 8
/* A replica that advances by more batches than this in one sample has caught up. */
#define CATCH_UP_BATCHES 4

/* What the replica is known to have of the writes of one instance. */
struct position {
	uint64_t next;	    /* it has all batches before this one */
	int64_t until_ns;   /* it has all writes that were acknowledged before this time */
	int64_t newest;	    /* the newest value that was found, or NO_VALUE */
	int64_t missing_ns; /* when the read began that did not find @missing; 0: none is missing */
	struct write_batch missing;
	uint64_t skipped_from, skipped_to; /* the batches that it passed while it caught up */
	uint64_t audited;		   /* the reads of those so far */
};

struct replica_reader {
	struct load *load;
	struct load_worker *owner;
	struct store *store;
	struct position *positions; /* by instance */
	size_t last_instance;	    /* the instance whose writes were read last */
	uint64_t indeterminate;	    /* for ledger__next_indeterminate() */
	uint64_t samples;
	int64_t reads; /* since the last sample that was recorded */
	struct rng rng;
	bool was_down;	 /* the sample before this one has failed */
	int64_t read_ns; /* when the last read began */
	bool failed;	 /* a read of this sample has failed */
};

/* Return whether the replica has @value. After a failure, nothing is read and it has none. */
static bool has(struct replica_reader *r, int64_t value)
{
	const struct request rq = {.action = ACTION_FIND, .object = OBJECT_SET, .value = value};
	struct response resp;

	r->failed |= halt__is_set(&r->owner->worker.halt);
	if (r->failed)
		return false;
	r->reads++;
	r->read_ns = clock__now();
	resp = store__execute(r->store, &rq, r->read_ns + r->load->cfg.w.timeout_ns);
	r->failed = resp.outcome != OUTCOME_OK;
	return !r->failed && resp.found;
}

/* Read batch @i of @instance. If it is missing, it is stored in @p->missing. */
static bool has_batch(struct replica_reader *r, size_t instance, uint64_t i, struct position *p)
{
	struct write_batch b = ledger__batch(r->load->ledger, instance, i);

	if (has(r, b.value)) {
		if (b.in_order == b.value || b.in_order == NO_VALUE || has(r, b.in_order)) {
			p->newest = b.value;
			return true;
		}
		b.value = b.in_order;
	}
	p->missing = b;
	p->missing_ns = r->read_ns;
	return false;
}

/* The server has caught up with a write of its own instance, which it lacked at @before. */
static void note_visibility(struct replica_reader *r, const struct position *before)
{
	_Atomic int64_t *longest = &r->load->common->visibility_ns;
	const int64_t ns = before->missing_ns - before->missing.last_ns;

	for (int64_t old = *longest; old < ns && !atomic_compare_exchange_weak(longest, &old, ns);)
		;
}

static uint64_t audit_reads(const struct position *p)
{
	const uint64_t n = p->skipped_to - p->skipped_from;

	return n < AUDIT_READS ? n : AUDIT_READS;
}

/* Add the batches from @p->next until @to to those that are audited. */
static void note_skipped(struct position *p, uint64_t to)
{
	if (p->audited == audit_reads(p) || p->next < p->skipped_from)
		p->skipped_from = p->next;
	p->skipped_to = to;
	p->audited = 0;
}

/* Return the time until which the ledger has all writes of @instance. */
static int64_t known_until(const struct load *l, size_t instance, int64_t now)
{
	return load__is_relayed(l, &l->instances[instance])
		       ? ledger__known_until(l->ledger, instance)
		       : now;
}

/* Update the position in the writes of @instance. */
static void locate(struct replica_reader *r, size_t instance)
{
	struct ledger *g = r->load->ledger;
	struct position p = r->positions[instance];
	const int64_t known_ns = known_until(r->load, instance, clock__now());
	const uint64_t n = ledger__batches(g, instance);
	/* The oldest missing batch is one of lo to hi; n stands for none. */
	uint64_t lo = p.next, hi = n, step = 1;
	const bool lagged = p.missing_ns;

	p.missing_ns = 0;
	if (!lagged && n && ledger__batch(g, instance, n - 1).value != p.newest &&
	    !has_batch(r, instance, n - 1, &p))
		hi = n - 1;
	/* A replica that lags has usually advanced little, so the search starts at its position. */
	for (; (lagged || hi < n) && lo < hi; step *= 2) {
		uint64_t i = lo + (step - 1 < (hi - lo) / 2 ? step - 1 : (hi - lo) / 2);

		if (has_batch(r, instance, i, &p))
			lo = i + 1;
		else
			hi = i;
	}
	/* A replica that has not advanced may have lost older writes, as after a restart. */
	if (hi < n && hi && hi == p.next && !has_batch(r, instance, hi - 1, &p))
		for (lo = 0, hi--; lo < hi;) {
			uint64_t i = lo + (hi - lo) / 2;

			if (has_batch(r, instance, i, &p))
				lo = i + 1;
			else
				hi = i;
		}
	if (r->failed)
		return;
	if (lagged && hi > p.next && &r->load->instances[instance] == r->owner)
		note_visibility(r, &r->positions[instance]);
	if ((lagged || r->was_down) && hi > p.next + CATCH_UP_BATCHES)
		note_skipped(&p, hi);
	/* The newest batch may still grow, so it is read again. */
	p.next = hi < n || !n ? hi : n - 1;
	p.until_ns = hi < n ? p.missing.first_ns : known_ns;
	r->positions[instance] = p;
}

/* Return the position with the oldest missing write, or NULL. */
static struct position *furthest_behind(const struct replica_reader *r)
{
	struct position *ret = NULL;

	for (struct position *p = r->positions; p < r->positions + r->load->n_instances; p++)
		if (p->missing_ns && (!ret || p->missing.last_ns < ret->missing.last_ns))
			ret = p;
	return ret;
}

/* Return whether @instance has writes that were not checked yet. */
static bool has_unchecked_writes(const struct replica_reader *r, size_t instance)
{
	struct ledger *g = r->load->ledger;
	uint64_t n = ledger__batches(g, instance);

	return n && ledger__batch(g, instance, n - 1).value != r->positions[instance].newest;
}

static void update_positions(struct replica_reader *r, bool all)
{
	const size_t n = r->load->n_instances;
	const int64_t start = clock__now();
	struct position *behind = furthest_behind(r);
	bool read = behind;

	if (behind)
		locate(r, (size_t)(behind - r->positions));
	for (size_t k = 0, first = r->last_instance + 1; k < n; k++) {
		const size_t i = (first + k) % n;

		if (!r->positions[i].missing_ns && !has_unchecked_writes(r, i)) {
			locate(r, i); /* This reads nothing. */
		} else if (!read) {
			locate(r, i);
			r->last_instance = i;
			read = true;
		}
	}
	while (!r->failed && furthest_behind(r) && furthest_behind(r)->missing_ns < start)
		locate(r, (size_t)(furthest_behind(r) - r->positions));
	/* If it lags, the writes of another instance may have been missing for longer. */
	for (size_t i = 0; i < n && !r->failed; i++) {
		const struct position *p = &r->positions[i], *oldest = furthest_behind(r);
		int64_t limit = oldest ? oldest->until_ns : all || behind ? start : 0;

		if (p->until_ns < limit && p->missing_ns < start)
			locate(r, i);
	}
}

/* Move the position in the writes of @instance back to batch @i, if that is missing. */
static void audit(struct replica_reader *r, size_t instance, uint64_t i)
{
	struct position p = r->positions[instance];

	if (i >= p.next || has_batch(r, instance, i, &p) || r->failed)
		return;
	p.next = i;
	p.until_ns = p.missing.first_ns;
	r->positions[instance] = p;
}

static void audit_oldest(struct replica_reader *r)
{
	const size_t instance = r->samples / SAMPLES_PER_AUDIT % r->load->n_instances;

	if (!r->positions[instance].missing_ns)
		audit(r, instance, 0);
}

/* Read one random batch of each equal part of the skipped ones, from the oldest on. */
static void audit_skipped(struct replica_reader *r)
{
	int left = AUDIT_READS_PER_SAMPLE;

	for (size_t i = 0; i < r->load->n_instances; i++) {
		struct position *p = &r->positions[i];
		const uint64_t n = p->skipped_to - p->skipped_from, parts = audit_reads(p);

		for (; left && p->audited < parts && !r->failed; left--) {
			audit(r, i,
			      p->skipped_from + (p->audited * n + rng__below(&r->rng, n)) / parts);
			p->audited += !r->failed;
		}
	}
}

static void record(const struct replica_reader *r, int64_t start_ns, int64_t found)
{
	const struct load *l = r->load;
	const struct position *behind = furthest_behind(r);
	const int64_t t0 = journal__shared_t0(l->journal), now = clock__now();
	json_t *o = json_object();
	int64_t until = INT64_MAX, known = now;

	for (size_t i = 0; i < l->n_instances; i++) {
		const int64_t ns = known_until(l, i, now);

		until = r->positions[i].until_ns < until ? r->positions[i].until_ns : until;
		known = ns < known ? ns : known;
	}
	fields__string(o, "workload", l->cfg.w.name);
	fields__string(o, "node", r->owner->instance.node);
	fields__int(o, "has_until_ns", until > t0 ? until - t0 : 0);
	if (l->cfg.peers.exchange)
		fields__int(o, "known_until_ns", known > t0 ? known - t0 : 0);
	if (behind && behind->missing_ns >= start_ns) {
		fields__int(o, "lacks_from_ns", behind->missing.last_ns - t0);
		fields__int(o, "lacks", behind->missing.value);
		fields__int(o, "lacked_ns", behind->missing_ns - t0);
	}
	if (found != NO_VALUE)
		fields__int(o, "found", found);
	fields__int(o, "reads", r->reads);
	journal__append(l->journal, EVENT_REPLICA, now, o);
}

/* @all: read the writes of all instances. Returns false if the server did not respond. */
static bool sample(struct replica_reader *r, bool all)
{
	const int64_t start = clock__now();
	int64_t value;

	r->was_down = r->failed;
	r->failed = false;
	if (++r->samples % SAMPLES_PER_AUDIT == 0)
		audit_oldest(r);
	audit_skipped(r);
	update_positions(r, all);
	if (r->failed)
		return false;
	value = ledger__next_indeterminate(r->load->ledger, &r->indeterminate);
	if (value != NO_VALUE && has(r, value))
		ledger__expect(r->load->ledger, value);
	else
		value = NO_VALUE;
	record(r, start, value);
	r->reads = 0;
	return true;
}

bool replica__can_sample(const struct load *l)
{
	return l->journal && l->ledger && l->object == OBJECT_SET && !l->ops->no_reads &&
	       (!l->cfg.custom || custom__find(l->cfg.custom, "set", "read"));
}

void *replica__sample(void *worker)
{
	struct load_worker *p = worker;
	struct load *l = p->load;
	const size_t n = l->n_instances;
	/*
	 * Its number follows those of the clients, since a server may allow each only one session.
	 */
	const struct store_spec spec =
		load__spec(l, p, (int)(l->cfg.w.max_clients + (size_t)(p - l->instances)));
	_cleanup_free_ struct position *positions = xcalloc(n, sizeof(*positions));
	struct replica_reader r = {.load = l, .owner = p, .positions = positions};
	int64_t every = SAMPLE_EVERY_NS, due = l->pacing.start_ns;
	bool responded = false;

	if (n > INSTANCES_AT_FULL_RATE)
		every = every * (int64_t)n / INSTANCES_AT_FULL_RATE;
	for (size_t i = 0; i < n; i++)
		positions[i].newest = NO_VALUE;
	r.store = store__open(l->ops, &spec);
	while (!halt__wait_until(&p->worker.halt, due)) {
		responded = sample(&r, !responded);
		due = cadence__next(due, responded ? every : BACKOFF * every, clock__now());
	}
	store__close(r.store);
	return NULL;
}
