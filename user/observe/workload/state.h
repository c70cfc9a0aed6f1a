/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * state.h: internal to this directory: a running workload. The clients at one place are one process
 * without rights (lib/worker.h), with a copy of struct load from the time of its start. What all
 * processes of a workload write is in shared memory: struct load_common, struct place_counts and
 * struct client.
 */
#ifndef CHAOS_WORKLOAD_STATE_H
#define CHAOS_WORKLOAD_STATE_H

#include "lib/clock.h"
#include "lib/hist.h"
#include "lib/worker.h"
#include "systems/store.h"
#include "observe/workload/load.h"
#include "observe/workload/plan.h"

#include <pthread.h>
#include <stdatomic.h>

struct place_counts {
	_Atomic uint64_t attempted, acked, failed, unknown, reads;
	_Atomic bool ended; /* the clients have recorded all that they did */
};

/* A place with clients. */
struct client_place {
	struct load *load;
	struct load_place at; /* the namespace, and the server that they ask */
	struct worker worker; /* has its clients */
	int64_t back_ns;      /* when its clients started again; 0: they never stopped */
	bool skips;	      /* they skip operations that were due before back_ns */
	struct place_counts *counts;
};

/* Keys of checks register and cas: few, so that clients use the same ones. */
#define LOAD_KEYS 5
/* Lease of a lock. Several operations fit into it, but it can expire during a partition. */
#define LOAD_LEASE_NS (3 * NS_PER_S)

/* After the first worker has started, the caller does not read this: workers are not trusted. */
struct client {
	struct load *load;
	struct client_place *place;
	int index;
	struct pace pace;
	uint64_t values;  /* number of values it made, in a shared workload */
	struct rng rng;	  /* for the delays of its retries */
	pthread_t thread; /* stores */
	struct store *store;
	/* what the client knows about the objects */
	int64_t seen[LOAD_KEYS]; /* last value read or set, NOTHING, or UNSEEN */
	int64_t hold;		 /* value of the lock while it holds it, or NOTHING */
	int64_t hold_until_ns;	 /* the lease lasts at least until then */
	int64_t token;		 /* fencing token of that lock */
	bool used;		 /* it has written to the resource with that token */
	struct store *resource;	 /* connection to the resource, or NULL */
	int64_t left_out_ns;	 /* since when it leaves out late operations; 0: it does not */
};
#define UNSEEN (-2)

/* One operation, for the record. */
struct operation {
	const char *verb;
	bool is_read;
	int64_t value;				   /* NOTHING is recorded as null */
	int64_t intended_ns, invoke_ns, return_ns; /* invoke 0: never sent */
	uint64_t intent;
	unsigned int attempt;
	bool again; /* if the outcome is unknown, a retry does no harm */
	struct answer answer;
	json_t *more; /* further fields, or NULL */
};

/* Statistics of the workload, for its "load" event and the live display. */
struct load_stats {
	uint64_t intents, attempts, late, over_budget, exhausted;
	struct hist lateness; /* of attempts: from when they could be sent until they were sent */
	struct hist intended, service; /* of attempts that succeeded */
	struct load_second {
		int64_t second; /* of CLOCK_MONOTONIC */
		struct hist intended, service;
	} recent[2]; /* the current and the previous second, by parity of their number */
};

struct load_common {
	pthread_mutex_t
		lock; /* guards stats among the workers; the caller must not wait for them */
	struct load_stats stats;
	struct retry_budget budget;
	_Atomic int64_t
		start_ns; /* when all clients begin; 0: not all of their processes have started */
	_Atomic int64_t next_value;
	_Atomic int64_t last_acked; /* value that was acknowledged last; -1 = none yet */
};

struct load {
	struct load_config cfg;
	struct recorder *recorder;
	const struct store_ops *ops; /* NULL: the clients use no store */
	enum object object;
	char *stem; /* prefix of its keys: the name; except for sets, also an id of this run */
	struct client_place *places;
	size_t n_places;
	struct pacing pacing;
	struct keyspace keys;

	struct client *clients; /* number I is at place I modulo n_places */

	struct load_common *common;
	struct place_counts *counts; /* for each place */
	bool started, recorded;
	const char *unrecorded; /* its clients ended without recording everything; NULL: none */

	int64_t base;			   /* lower values are from an earlier run */
	const struct client_place *silent; /* it has not answered before the start; NULL: none */
	char silent_why[128];
};

/* The number of the first client at @p. */
unsigned int load__first_client(const struct load *l, const struct client_place *p);

/* Replace ${key} in the text of a request. */
char *load__with_key(const char *template, int64_t key);

/* The store for client @client (-1: for none of them) at @p. */
struct store_spec load__spec(const struct load *l, const struct client_place *p, int client);

/* --- operation.c: one operation --------------------------------------------------------------- */

/* Is the operation too late to be sent? Then @op holds the result to record. */
bool operation__is_late(struct client *c, struct operation *op, int64_t now);
/* Count and record an attempt that has ended. It could be sent from @due_ns on. */
void operation__done(struct client *c, struct operation *op, int64_t due_ns);
/* Does the operation need another attempt? Then prepare @op for it; @ret_due_ns is its time. */
bool operation__again(struct client *c, struct operation *op, int64_t *ret_due_ns);
/* Prepare @op for a new operation. */
void operation__begin(struct client *c, struct operation *op, uint64_t intent, int64_t intended_ns);

/* --- client.c: clients of stores --------------------------------------------------------- */

/* The clients at place @p, until its worker must stop. */
void clients__run(struct load *l, struct client_place *p);

/* --- objects.c --------------------------------------------------------------------------- */

/* Do operation @op, and try it again as often as needed. The client is free since @free_ns. */
void object__perform(struct client *c, struct operation *op, int64_t free_ns);
/* Read all values of the object. */
struct answer object__list(const struct load *l, struct store *s, int64_t deadline_ns,
			   struct values *ret);

/*
 * Read the values of every place until all have answered, at most until @until_ns, but at least
 * once. New values of a set begin above those of an earlier run.
 */
void load__first_answers(struct load *l, int64_t until_ns, const volatile int *stop);

#endif
