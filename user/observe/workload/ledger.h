/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ledger.h: what the clients of a workload have written, in memory that all its workers share. It
 * decides what is read during the run and for how long the run waits at its end. No verdict depends
 * on it, because the judge uses the record. In a cluster it has only the writes of this node. By SSH,
 * the last write of each instance is relayed to the other machines.
 */
#ifndef CHAOS_WORKLOAD_LEDGER_H
#define CHAOS_WORKLOAD_LEDGER_H

#include "systems/store.h"

/*
 * The writes to a set that were acknowledged at one instance within 50 ms. Only the last is read.
 */
struct write_batch {
	int64_t first_ns, last_ns; /* when the first and the last were acknowledged */
	int64_t value;		   /* of the last */
	/*
	 * A retried write may be on a replica from an earlier attempt, ahead of the writes before
	 * it. This is the last value up to @value that was not retried, or NO_VALUE.
	 */
	int64_t in_order;
};

struct acked_write {
	int64_t value, acked_ns;
};

struct ledger;

/* @base is the lowest value that may be written. */
struct ledger *ledger__new(enum object object, size_t n_instances, int64_t base);
/*
 * Return an empty ledger for the same values as @g, in which a consumer records what it receives.
 */
struct ledger *ledger__new_like(const struct ledger *g);
void ledger__free(struct ledger *g); /* accepts NULL */

/* Return the value that @rq overwrites if it succeeds, or NO_VALUE. Call this before it is sent. */
int64_t ledger__current(const struct ledger *g, const struct request *rq);
/* Record the response to @rq. @overwritten is what ledger__current() has returned. */
void ledger__record(struct ledger *g, size_t instance, const struct request *rq,
		    const struct response *resp, int64_t overwritten, bool retried);
/*
 * In the controller: return the last write of @instance as a batch of its own, whose value is
 * NO_VALUE if there is none. It is not older than any that was recorded before the call.
 */
struct write_batch ledger__last(const struct ledger *g, size_t instance);
/*
 * In the controller: another machine reports that ledger__last() has returned @last for @instance
 * at @as_of_ns. A new value becomes a batch with all writes since the previous report.
 */
void ledger__record_remote(struct ledger *g, size_t instance, struct write_batch last,
			   int64_t as_of_ns);
/* Return the time until which the batches of a remote @instance are complete, or 0. */
int64_t ledger__known_until(const struct ledger *g, size_t instance);
/* @value was read, so it must stay, even if its write was never acknowledged. */
void ledger__expect(struct ledger *g, int64_t value);
/* Return whether @g includes all values of @other (see ledger__new_like()), or just the highest. */
bool ledger__includes(const struct ledger *g, const struct ledger *other, bool only_highest);
/* Return how many writes the final read @v lacks. */
int64_t ledger__missing(const struct ledger *g, const struct values *v);
/* Return how many values @v still has that were popped or overwritten. */
int64_t ledger__removed(const struct ledger *g, const struct values *v);
/* Return the @n-th lowest acknowledged value of a set that @v lacks, from 0, or NO_VALUE. */
int64_t ledger__nth_missing(const struct ledger *g, const struct values *v, int64_t n);
bool ledger__has_indeterminate_pop(const struct ledger *g);

/* Return the number of batches of @instance so far. The newest may still grow. */
uint64_t ledger__batches(const struct ledger *g, size_t instance);
/* Return batch @i of @instance, or the oldest that is still stored. */
struct write_batch ledger__batch(struct ledger *g, size_t instance, uint64_t i);
/*
 * Return the number of writes to a set that were acknowledged at @instance before @ns. For a remote
 * instance, only those count that were relayed.
 */
uint64_t ledger__writes_before(const struct ledger *g, size_t instance, int64_t ns);
/* Return write @i of those, or the oldest that is still stored. */
struct acked_write ledger__write(const struct ledger *g, size_t instance, uint64_t i);
/*
 * Return the value of the next recent write to a set whose outcome is unknown, or NO_VALUE. @cursor
 * starts at 0.
 */
int64_t ledger__next_indeterminate(const struct ledger *g, uint64_t *cursor);

#endif
