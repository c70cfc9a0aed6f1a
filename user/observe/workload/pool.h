/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pool.h: assigns the operations that are due at one instance to its clients, and adds clients when
 * all are busy, up to `max_clients` (as k6's arrival-rate executors do, up to maxVUs). It records
 * the operations that cannot be sent, so that each one that was due is in the record. The caller
 * serializes all calls.
 */
#ifndef CHAOS_WORKLOAD_POOL_H
#define CHAOS_WORKLOAD_POOL_H

#include "lib/algo/heap.h"
#include "lib/window.h"
#include "observe/workload/state.h"
#include "observe/workload/operation.h"

/* After the stop, retries and the operations that wait for a client are still sent for this long. */
#define POOL_DRAIN_NS (3 * NS_PER_S)

/* A slot is the number of a client within its instance. */
struct client_pool {
	struct load *load;
	struct load_worker *owner;
	size_t initial, size, limit, n_busy; /* numbers of clients */
	size_t last_slot;		     /* the client that got the last operation */
	bool *busy;			     /* by slot */
	struct heap due;     /* by initial slot: when the next operation of its schedule is due */
	int64_t wake_ns;     /* when the caller has to call client_pool__take() again */
	int64_t stop_ns;     /* later operations are not due; INT64_MAX while the run lasts */
	int64_t grown_ns;    /* when the last client was added */
	int64_t full_ns;     /* when an operation last found all clients busy at the limit */
	int64_t skipping_ns; /* since when only overdue operations were found, or 0 */
	struct window stall; /* the last time in which the worker was not scheduled */
	uint16_t failures;   /* a bit for each of the last attempts before @stop_ns */
};

/* An operation for the client in @slot. */
struct assignment {
	size_t slot;
	uint64_t id;
	int64_t scheduled_ns;
	int64_t ready_ns; /* from then on it could have been sent */
};

void client_pool__init(struct client_pool *p, struct load *l, struct load_worker *owner);
void client_pool__reset(struct client_pool *p);
struct load_client *client_pool__client(const struct client_pool *p, size_t slot);
/*
 * Return whether an operation is to be started now. If not, call it again at @p->wake_ns, or after
 * client_pool__release().
 */
bool client_pool__take(struct client_pool *p, struct assignment *ret);
/* The client in @slot has finished its operation, with all retries. */
void client_pool__release(struct client_pool *p, size_t slot);
void client_pool__stop(struct client_pool *p);
/* Return whether all operations that were due before client_pool__stop() have been taken. */
bool client_pool__is_drained(const struct client_pool *p);
/* Return whether a retry that is due at @due_ns is sent, although the workload was told to stop. */
bool client_pool__may_retry(const struct client_pool *p, int64_t due_ns);
/* Count a completed attempt. Its timeout is attributed to this host, if that was stalled meanwhile. */
void client_pool__attempted(struct client_pool *p, struct operation *op);

#endif
