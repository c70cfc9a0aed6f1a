// SPDX-License-Identifier: GPL-2.0-only
/*
 * replica.c: samples how far the server of an instance lags behind the acknowledged writes to a
 * set. Each sample is a "replica" event, from which the judge computes staleness and convergence.
 *
 * A search finds a lag quickly. It assumes that the writes which were acknowledged at one instance
 * reach a replica in that order: if it has a write, it has the earlier ones. For an up-to-date
 * replica it is then one read: the newest write of one instance, chosen round-robin. If that is
 * missing, a binary search finds the oldest missing write, which is read until it arrives.
 *
 * An audit follows the search, because writes may arrive out of order, as by shard. It reads each
 * write that the search has passed, from the oldest on, and waits at one that is missing. Its load is
 * limited, so at a high write rate or on a slow server it reads a random subset, and searches those that
 * it has skipped when the next one is missing.
 *
 * A replica that restarts may have the newest writes before it has fetched the old ones again, so
 * every fifth sample also reads the oldest write. It may also have loaded a snapshot, so after an
 * error, some writes that the audit had passed are read again. So is a random one in every other
 * sample, since a service may read only recent writes from its primary.
 *
 * Behind a load balancer, few reads may reach the server that lags. So a write that has arrived late
 * is read again in the next samples.
 *
 * The oldest missing write may be lost, and would then hide every later lag. So while one has been
 * missing for a second, each sample also reads a random later one.
 *
 * A sample also looks for a value whose write got no response. Once read, it must not disappear.
 */
#include "lib/algo/rng.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "record/fields.h"
#include "systems/settle.h"
#include "observe/workload/state.h"
#include "observe/workload/replica.h"

#include <stdatomic.h>
#include <sys/param.h>

#define SAMPLE_EVERY_NS (100 * NS_PER_MS)
/* With more instances the interval grows, so that all take 50 samples per second at most. */
#define INSTANCES_AT_FULL_RATE 5
/* A server that does not respond is sampled less often, so as not to add to a reconnect flood. */
#define BACKOFF 3
#define RATE_LIMIT_BACKOFF 8
/* A server that begins to respond with 503 twice within this time is taken to limit the rate. */
#define RATE_LIMIT_PERIOD_NS (2 * NS_PER_S)
/* After a restart, a lost range is found if it is this part of all writes, or near their end. */
#define REWIND_PARTS 16
#define SAMPLES_PER_OLDEST 5
#define AUDIT_READS_PER_SAMPLE 10
/* The audit may wait for the server for one part in this many of the time, and save up a burst. */
#define AUDIT_TIME_DIVISOR 10
#define AUDIT_BURST_NS NS_PER_S
/* The audit skips writes if it could not read them all within this many samples. */
#define AUDIT_BACKLOG_SAMPLES 10

/* The reads that confirm an arrival, and the same at an address that is known to be several servers. */
#define CONFIRMATIONS 2
#define CONFIRMATIONS_BALANCED 16
/* The reads in later samples. A server that gets a tenth of all reads escapes once in 150 times. */
#define RECHECKS 48
/* A shorter lag of one of several servers is within the resolution of the samples. */
#define UNEVEN_NS (500 * NS_PER_MS)
#define MAY_BE_LOST_NS NS_PER_S

/* What the replica is known to have of the writes of one instance. */
struct position {
	uint64_t next;	    /* it has all batches before this one */
	int64_t until_ns;   /* it has all writes that were acknowledged before this time */
	int64_t newest;	    /* the newest value that was found, or NO_VALUE */
	int64_t missing_ns; /* when the read began that did not find @missing; 0: none is missing */
	struct write_batch missing;
	uint64_t audited;   /* the writes before this one were read or skipped by the audit */
	uint64_t unchecked; /* rewind_audit() has yet to look at the writes before this one */
};

struct audit {
	int64_t credit_ns, credited_ns; /* the time that its reads may take, and as of when */
	int64_t spot_check_ns; /* the earliest next one; the audit may leave no credit for it */
	struct rng rng;
	struct acked_write missing;
	size_t instance;	/* at which @missing was acknowledged */
	int64_t missing_ns;	/* as in struct position */
	uint64_t read, skipped; /* since the last sample that was recorded */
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
	struct audit audit;
	int64_t read_ns;	    /* when the last read began */
	int64_t latency_ns;	    /* of the last read */
	struct acked_write arrived; /* late, and is read @rechecks more times */
	int rechecks;
	bool uneven;	  /* in this sample, an old write was found and was missing again */
	bool failed;	  /* a read of this sample has failed */
	bool last_failed; /* the last read, which may be that of an earlier sample */
	bool was_down;	  /* it may have restarted since the last sample */
	bool rate_limited;
	bool unavailable;	/* the last read got the HTTP status 503 */
	int64_t unavailable_ns; /* when that last began */
};

/* By default, nginx limits a rate with 503. Unlike in an outage, it serves requests in between. */
static void detect_rate_limit(struct replica_reader *r, const struct response *resp)
{
	r->rate_limited |= resp->status == 429;
	if (resp->status == 503 && !r->unavailable) {
		r->rate_limited |= r->read_ns - r->unavailable_ns < RATE_LIMIT_PERIOD_NS;
		r->unavailable_ns = r->read_ns;
	}
	if (resp->status == 503 || !r->failed)
		r->unavailable = r->failed;
}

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
	r->latency_ns = clock__now() - r->read_ns;
	r->failed = r->last_failed = resp.outcome != OUTCOME_OK;
	r->was_down |= r->failed && resp.cause != CAUSE_TIMEOUT;
	detect_rate_limit(r, &resp);
	return !r->failed && resp.found;
}

/* The same for @w, which it had. */
static bool still_has(struct replica_reader *r, struct acked_write w)
{
	if (has(r, w.value) || r->failed)
		return !r->failed;
	r->load->common->balanced = true;
	r->uneven |= r->read_ns - w.acked_ns > UNEVEN_NS;
	return false;
}

/*
 * The same for @w, which was missing. Any address may be a load balancer, which sends one read to a
 * server that has it while another still lacks it.
 */
static bool has_arrived(struct replica_reader *r, struct acked_write w)
{
	const int64_t start = clock__now();
	const int n = r->load->common->balanced ? CONFIRMATIONS_BALANCED : CONFIRMATIONS;

	if (!has(r, w.value))
		return false;
	for (int i = 0; i < n && clock__now() - start < SAMPLE_EVERY_NS; i++)
		if (!still_has(r, w))
			return false;
	if (!r->rechecks || w.acked_ns <= r->arrived.acked_ns) {
		r->arrived = w;
		r->rechecks = RECHECKS;
	}
	return true;
}

static bool has_at(struct replica_reader *r, const struct position *p, int64_t value)
{
	return value == p->missing.value
		       ? has_arrived(r, (struct acked_write){value, p->missing.last_ns})
		       : has(r, value);
}

/* Read batch @i of @instance. If it is missing, it is stored in @p->missing. */
static bool has_batch(struct replica_reader *r, size_t instance, uint64_t i, struct position *p)
{
	struct write_batch b = ledger__batch(r->load->ledger, instance, i);

	if (has_at(r, p, b.value)) {
		if (b.in_order == b.value || b.in_order == NO_VALUE || has_at(r, p, b.in_order)) {
			p->newest = b.value;
			if (r->read_ns - b.last_ns < SETTLE_PROMPT_NS)
				r->load->common->shows_promptly = true;
			return true;
		}
		b.value = b.in_order;
	}
	p->missing = b;
	p->missing_ns = r->read_ns;
	return false;
}

/* The server has caught up with a write of @instance, which it had lacked for @ns. */
static void note_visibility(struct replica_reader *r, size_t instance, int64_t ns)
{
	_Atomic int64_t *longest = &r->load->common->visibility_ns;

	if (&r->load->instances[instance] != r->owner)
		return;
	for (int64_t old = *longest; old < ns && !atomic_compare_exchange_weak(longest, &old, ns);)
		;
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
	const struct position *before = &r->positions[instance];
	struct position p = *before;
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
	if (lagged && hi > p.next)
		note_visibility(r, instance, before->missing_ns - before->missing.last_ns);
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

/* Move the position in the writes of one instance back to the start, if its oldest is missing. */
static void check_oldest(struct replica_reader *r)
{
	const size_t instance = r->samples / SAMPLES_PER_OLDEST % r->load->n_instances;
	struct position p = r->positions[instance];

	if (p.missing_ns || !p.next || has_batch(r, instance, 0, &p) || r->failed)
		return;
	p.next = 0;
	p.until_ns = p.missing.first_ns;
	r->positions[instance] = p;
}

/* Return the number of writes of @instance that the search has passed, but not the audit. */
static uint64_t audit_backlog(struct replica_reader *r, size_t instance)
{
	struct position *p = &r->positions[instance];
	const uint64_t passed = ledger__writes_before(r->load->ledger, instance, p->until_ns);

	/* The search has moved back, so the replica has lost writes, and may regain any first. */
	if (p->audited > passed)
		p->audited = passed;
	return passed - p->audited;
}

/* Return the audit to before the write at which it waits, so that it reads that again later. */
static void stop_waiting(struct replica_reader *r)
{
	struct position *p = &r->positions[r->audit.instance];

	if (r->audit.missing_ns && p->audited)
		p->audited--;
	r->audit.missing_ns = 0;
}

/*
 * The last read has not found write @hi of @instance. Move the audit to the start of that range of missing
 * writes, but not before @lo. It waits there, unless it is waiting for an older write.
 */
static void wait_at_range(struct replica_reader *r, size_t instance, uint64_t lo, uint64_t hi)
{
	const struct ledger *g = r->load->ledger;
	struct position *p = &r->positions[instance];
	struct audit *a = &r->audit;
	int64_t missing_ns = r->read_ns;
	struct acked_write first;

	while (lo < hi && !r->failed) {
		const uint64_t i = lo + (hi - lo) / 2;

		if (has(r, ledger__write(g, instance, i).value)) {
			lo = i + 1;
		} else if (!r->failed) {
			hi = i;
			missing_ns = r->read_ns;
		}
	}
	first = ledger__write(g, instance, hi);
	if (a->missing_ns && a->missing.acked_ns <= first.acked_ns) {
		p->audited = MIN(p->audited, hi + (first.value == a->missing.value));
		return;
	}
	stop_waiting(r);
	p->audited = hi + 1;
	a->instance = instance;
	a->missing = first;
	a->missing_ns = missing_ns;
}

/*
 * Look for a range of audited writes of @instance that the replica has lost, at growing distances from
 * the last one, and move the audit back to its start. The next call goes on from @deadline_ns.
 */
static void rewind_audit(struct replica_reader *r, size_t instance, int64_t deadline_ns)
{
	const struct ledger *g = r->load->ledger;
	struct position *p = &r->positions[instance];

	while (p->unchecked && has(r, ledger__write(g, instance, p->unchecked - 1).value)) {
		const uint64_t step = MIN(p->audited / REWIND_PARTS, p->audited - p->unchecked) + 1;

		p->unchecked -= MIN(step, p->unchecked);
		if (clock__now() > deadline_ns)
			return;
	}
	if (p->unchecked && !r->failed)
		wait_at_range(r, instance, 0, p->unchecked - 1);
	p->unchecked = 0;
}

/*
 * Read an audited write again, of an age that is random on a logarithmic scale. If it is gone, the
 * next rewind_audit() begins there.
 */
static void spot_check(struct replica_reader *r)
{
	struct audit *a = &r->audit;
	const size_t instance = (size_t)rng__below(&a->rng, MAX(r->load->n_instances, 1));
	struct position *p = &r->positions[instance];
	uint64_t range, i;

	if (!p->audited || p->unchecked || a->missing_ns || clock__now() < a->spot_check_ns)
		return;
	range = p->audited >> rng__below(&a->rng, (uint64_t)(64 - __builtin_clzll(p->audited)));
	i = p->audited - range + rng__below(&a->rng, (range + 1) / 2);
	if (!has(r, ledger__write(r->load->ledger, instance, i).value) && !r->failed)
		p->unchecked = i + 1;
	a->spot_check_ns = r->read_ns + AUDIT_TIME_DIVISOR * MIN(r->latency_ns, SAMPLE_EVERY_NS);
}

/* Return the number of reads that the audit can afford in AUDIT_BACKLOG_SAMPLES samples. */
static uint64_t audit_capacity(const struct replica_reader *r)
{
	const int64_t ns =
		r->audit.credit_ns + AUDIT_BACKLOG_SAMPLES * SAMPLE_EVERY_NS / AUDIT_TIME_DIVISOR;

	return (uint64_t)CLAMP(ns / (r->latency_ns + 1), 1,
			       (int64_t)AUDIT_BACKLOG_SAMPLES * AUDIT_READS_PER_SAMPLE);
}

/* Choose the next write for the audit, as an instance and the number of its writes to skip. Returns false if none is left. */
static bool next_to_audit(struct replica_reader *r, size_t *ret_instance, uint64_t *ret_skip)
{
	const struct ledger *g = r->load->ledger;
	const uint64_t capacity = audit_capacity(r);
	uint64_t total = 0, backlog = 0, skip;
	int64_t oldest_ns = INT64_MAX;

	for (size_t i = 0; i < r->load->n_instances; i++) {
		const uint64_t n = audit_backlog(r, i);
		const int64_t ns = n ? ledger__write(g, i, r->positions[i].audited).acked_ns : 0;

		total += n;
		if (n && ns < oldest_ns) {
			oldest_ns = ns;
			backlog = n;
			*ret_instance = i;
		}
	}
	if (!backlog)
		return false;
	/* A fixed stride could miss a shard whose values have the same period. */
	skip = total > capacity ? rng__below(&r->audit.rng, 2 * (total - capacity) / capacity + 1)
				: 0;
	*ret_skip = MIN(skip, backlog - 1);
	return true;
}

/* Return whether the replica has the write at which the audit waits, if there is one. */
static bool has_awaited_write(struct replica_reader *r)
{
	struct audit *a = &r->audit;

	if (!a->missing_ns)
		return true;
	if (has_arrived(r, a->missing)) {
		note_visibility(r, a->instance, a->missing_ns - a->missing.acked_ns);
		a->missing_ns = 0;
	} else if (!r->failed) {
		a->missing_ns = r->read_ns;
	}
	return !a->missing_ns;
}

static void audit(struct replica_reader *r)
{
	struct audit *a = &r->audit;
	const int64_t start = clock__now();
	size_t instance = 0;
	uint64_t skip;

	a->credit_ns += (start - a->credited_ns) / AUDIT_TIME_DIVISOR;
	a->credit_ns = a->credit_ns < AUDIT_BURST_NS ? a->credit_ns : AUDIT_BURST_NS;
	a->credited_ns = start;
	if (r->failed || !has_awaited_write(r))
		return;
	/* A sample that took much longer than its interval would look like a silent replica. */
	for (int n = 0; n < AUDIT_READS_PER_SAMPLE && a->credit_ns > 0 &&
			(!n || clock__now() + r->latency_ns - start < SAMPLE_EVERY_NS) &&
			next_to_audit(r, &instance, &skip);
	     n++) {
		struct position *p = &r->positions[instance];
		const uint64_t i = p->audited + skip;
		const int64_t value = ledger__write(r->load->ledger, instance, i).value;
		const bool found = value == p->newest || has(r, value);

		if (r->failed)
			return;
		a->skipped += skip;
		p->audited = i + 1;
		if (value == p->newest)
			continue;
		a->read++;
		/* A read that an outage has delayed must not use up the audit of the catch-up. */
		a->credit_ns -= CLAMP(r->latency_ns, 0, SAMPLE_EVERY_NS);
		if (!found)
			return wait_at_range(r, instance, i - skip, i);
	}
}

/* If the write that has arrived late is missing again, the audit waits for it. */
static void recheck(struct replica_reader *r, int64_t deadline_ns)
{
	struct audit *a = &r->audit;

	if (a->missing_ns && a->missing.acked_ns <= r->arrived.acked_ns)
		return;
	for (int i = 0; i < CONFIRMATIONS && r->rechecks && !r->failed; i++) {
		/* Even a slow server gets one read, or its lag would seem to have ended. */
		if (i && clock__now() + r->latency_ns >= deadline_ns)
			return;
		r->rechecks--;
		if (still_has(r, r->arrived) || r->failed)
			continue;
		stop_waiting(r);
		a->missing = r->arrived;
		a->missing_ns = r->read_ns;
		return;
	}
}

/* Return a write after the oldest missing one that is missing too, or one with NO_VALUE. */
static struct acked_write find_later_missing(struct replica_reader *r)
{
	const struct ledger *g = r->load->ledger;
	const struct position *behind = furthest_behind(r);
	const int64_t oldest_ns = MIN(behind ? behind->missing.last_ns : INT64_MAX,
				      r->audit.missing_ns ? r->audit.missing.acked_ns : INT64_MAX);
	const int64_t until_ns = clock__now() - MAY_BE_LOST_NS;

	for (size_t k = 0; k < r->load->n_instances && oldest_ns < until_ns; k++) {
		const size_t instance = (r->samples + k) % r->load->n_instances;
		const uint64_t first = ledger__writes_before(g, instance, oldest_ns + 1);
		const uint64_t end = ledger__writes_before(g, instance, until_ns);
		struct acked_write w;

		if (first >= end)
			continue;
		w = ledger__write(g, instance, first + rng__below(&r->audit.rng, end - first));
		if (!has(r, w.value) && !r->failed)
			return w;
		break;
	}
	return (struct acked_write){NO_VALUE};
}

static void add_missing(json_t *o, struct acked_write w, int64_t missing_ns, int64_t t0)
{
	fields__int(o, "lacks_from_ns", w.acked_ns - t0);
	fields__int(o, "lacks", w.value);
	fields__int(o, "lacked_ns", missing_ns - t0);
}

static void record(const struct replica_reader *r, int64_t start_ns, int64_t found,
		   struct acked_write later)
{
	const struct load *l = r->load;
	const struct position *behind = furthest_behind(r);
	const int64_t t0 = journal__shared_t0(l->journal), now = clock__now();
	const bool lags = behind && behind->missing_ns >= start_ns;
	const struct audit *a = &r->audit;
	json_t *o = json_object();
	int64_t until = a->missing_ns ? a->missing.acked_ns : INT64_MAX, known = now;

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
	if (a->missing_ns && !(lags && behind->missing.last_ns < a->missing.acked_ns))
		add_missing(o, a->missing, a->missing_ns, t0);
	else if (lags)
		add_missing(o, (struct acked_write){behind->missing.value, behind->missing.last_ns},
			    behind->missing_ns, t0);
	if (later.value != NO_VALUE) {
		fields__int(o, "also_lacks_from_ns", later.acked_ns - t0);
		fields__int(o, "also_lacks", later.value);
	}
	if (found != NO_VALUE)
		fields__int(o, "found", found);
	if (r->uneven)
		fields__bool(o, "uneven", true);
	fields__int(o, "reads", r->reads);
	if (a->read)
		fields__int(o, "audited", (int64_t)a->read);
	if (a->skipped)
		fields__int(o, "skipped", (int64_t)a->skipped);
	journal__append(l->journal, EVENT_REPLICA, now, o);
}

/* @all: read the writes of all instances. Returns false if the server did not respond. */
static bool sample(struct replica_reader *r, bool all)
{
	const int64_t start = clock__now();
	int64_t value;

	r->failed = false;
	/* A single server that has restarted may lack a write again. */
	if (r->was_down)
		r->rechecks = 0;
	if (++r->samples % SAMPLES_PER_OLDEST == 0 || r->last_failed)
		check_oldest(r);
	update_positions(r, all);
	if (!r->failed) {
		for (size_t i = 0; i < r->load->n_instances; i++) {
			if (r->was_down)
				r->positions[i].unchecked = r->positions[i].audited;
			rewind_audit(r, i, start + SAMPLE_EVERY_NS);
		}
		/* A server with frequent errors would otherwise never complete a sample. */
		r->was_down = false;
	}
	audit(r);
	recheck(r, start + SAMPLE_EVERY_NS);
	if (r->samples % 2)
		spot_check(r);
	/* A sample that had nothing to read does not show that the server is back. */
	if (r->failed || r->last_failed)
		return false;
	value = ledger__next_indeterminate(r->load->ledger, &r->indeterminate);
	if (value != NO_VALUE && has(r, value))
		ledger__expect(r->load->ledger, value);
	else
		value = NO_VALUE;
	record(r, start, value, find_later_missing(r));
	r->reads = 0;
	r->audit.read = r->audit.skipped = 0;
	r->uneven = false;
	return true;
}

bool replica__can_sample(const struct load *l)
{
	return l->journal && l->ledger && l->object == OBJECT_SET && !l->ops->no_reads &&
	       !l->cfg.w.no_sampling &&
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
	struct replica_reader r = {.load = l,
				   .owner = p,
				   .positions = positions,
				   .audit.credited_ns = l->pacing.start_ns};
	int64_t every = SAMPLE_EVERY_NS, due = l->pacing.start_ns;
	int64_t pause_ns = NS_PER_S;
	bool responded = false;

	if (n > INSTANCES_AT_FULL_RATE)
		every = every * (int64_t)n / INSTANCES_AT_FULL_RATE;
	for (size_t i = 0; i < n; i++)
		positions[i].newest = positions[i].missing.value = NO_VALUE;
	r.store = store__open(l->ops, &spec);
	while (!halt__wait_until(&p->worker.halt, due)) {
		responded = sample(&r, !responded);
		due = cadence__next(due, responded ? every : BACKOFF * every, clock__now());
		/* Under a rate limit, each read takes the place of a request of the clients. */
		if (r.rate_limited) {
			due = clock__now() + pause_ns;
			pause_ns *= RATE_LIMIT_BACKOFF;
			r.rate_limited = false;
		}
	}
	l->common->unrecorded_reads += r.reads;
	store__close(r.store);
	return NULL;
}
