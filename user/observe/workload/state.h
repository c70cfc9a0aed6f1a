/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * state.h: the state of a running workload, as the controller and its workers share it. Each worker
 * (lib/os/worker.h) has a copy of struct load from the time of its fork. Whatever the workers write
 * is in shared memory: struct load_shared, struct instance_counts and struct load_client.
 */
#ifndef CHAOS_WORKLOAD_STATE_H
#define CHAOS_WORKLOAD_STATE_H

#include "lib/clock.h"
#include "lib/algo/hist.h"
#include "lib/os/worker.h"
#include "systems/store.h"
#include "observe/workload/ledger.h"
#include "observe/workload/load.h"
#include "observe/workload/plan.h"
#include "systems/variables.h"

#include <pthread.h>
#include <stdatomic.h>

struct instance_counts {
	_Atomic uint64_t attempted, acked, refused, failed, unknown, reads;
	_Atomic bool at_limit; /* an operation had to wait, because no client could be added */
	_Atomic bool ended;    /* the clients have recorded all their operations */
	_Atomic bool programs_started;	/* see load__start_programs() */
	struct login_token login_token; /* the controller does not read it */
};

/* The worker process that runs the clients of one instance. */
struct load_worker {
	struct load *load;
	struct load_instance instance; /* the namespace, and the server to use */
	struct worker worker;
	int64_t suspended_ns; /* when its clients were last suspended, or 0 */
	int64_t resumed_ns;   /* when its clients were resumed; 0: they were never suspended */
	bool skip_overdue;    /* they skip operations that were due before @resumed_ns */
	struct instance_counts *counts;
	/* Used only in the worker: 1 + load_shared.served at its last refusal, or 0 after a success. */
	_Atomic uint64_t served_at_refusal[2];
};

/* The checks register and cas use few keys, so that clients contend for them. */
#define LOAD_KEYS 5

/* Workers are not trusted, so the controller does not read this once the first has started. */
struct load_client {
	struct load *load;
	struct load_worker *owner;
	int index;
	struct pace pace;
	/* The next operation of its schedule; an idle client may perform it instead (pool.h). */
	uint64_t next_id;
	int64_t next_ns;
	_Atomic uint64_t values; /* how many values it has generated, in a distributed workload */
	struct rng rng;		 /* for the delays of its retries */
	struct store *store;
	/* The client's view of the objects. */
	int64_t seen[LOAD_KEYS]; /* last value read or set, NO_VALUE, or VALUE_UNKNOWN */
	int64_t held_lock;	 /* value of the lock while it holds it, or NO_VALUE */
	int64_t lease_until_ns;	 /* the lease lasts at least until then */
	int64_t release_ns;	 /* it renews the lease until then */
	int64_t token;		 /* fencing token of that lock */
	bool token_used;	 /* it has written to the resource with that token */
	struct store *aux_store; /* connection to load_config.aux_ip, or NULL */
};
#define VALUE_UNKNOWN (-2)

/* Statistics of the workload, for its "load" event and the live display. */
struct load_stats {
	uint64_t operations, attempts, late, over_budget, exhausted;
	struct hist lateness;	       /* scheduling delay of attempts, from due to sent */
	struct hist response, service; /* of attempts that succeeded */
	struct load_second {
		int64_t second; /* of CLOCK_MONOTONIC */
		struct hist response, service;
	} recent[2]; /* the current and the previous second, by parity of their number */
};

struct load_shared {
	_Atomic uint64_t served[2]; /* the writes and the reads that have succeeded */
	pthread_mutex_t
		lock; /* protects stats among the workers; the controller must never take it */
	struct load_stats stats;
	struct retry_budget budget;
	_Atomic int64_t start_ns;  /* when all clients start; 0 until all workers are running */
	_Atomic int64_t until_ns;  /* see struct load; set before @start_ns */
	_Atomic bool has_transfer; /* of a bank: one has succeeded */
	_Atomic int64_t next_value;
	_Atomic int64_t last_acked; /* value that was acknowledged last; -1 = none yet */
	/* the longest delay until an acknowledged write was visible on the same server */
	_Atomic int64_t visibility_ns;
	_Atomic bool shows_promptly; /* a replica has had a write within SETTLE_PROMPT_NS */
	_Atomic bool balanced;	     /* a sample has shown that one address is several servers */
	_Atomic int64_t unrecorded_reads; /* of replica.c, after the last sample of each instance */
};

struct load {
	struct load_config cfg;
	struct journal *journal;
	const struct store_ops *ops; /* NULL: the clients use no store */
	enum object object;
	bool unchecked; /* check none: its operations are requests, whose effect is unknown */
	bool sessions; /* check session: each client has a register, and there are no final reads */
	uint64_t run;  /* see struct request_variables */
	/* prefix of its keys: the name; except for sets, also an id of this run */
	char *key_prefix;
	struct load_worker *instances;
	size_t n_instances;
	struct pacing pacing;
	int64_t until_ns; /* no operation is due from then on; 0: no limit */
	struct keyspace keys;

	struct load_client *clients; /* client I is in instance I modulo n_instances */

	struct load_shared *common;
	int64_t remote_acked;		/* the last value that load__set_remote_acked() has got */
	struct ledger *ledger;		/* NULL: the workload stores nothing */
	struct instance_counts *counts; /* for each instance */
	struct load_subscription *subscriptions; /* of consumers; see consumer.c */
	/* The clients of load__start_programs(). The controller resets it at the start. */
	unsigned int early_clients;
	bool started, recorded, unsubscribed;
	/* an instance whose clients exited with unrecorded operations, or NULL */
	const char *unrecorded;

	int64_t base;	       /* lower values are from an earlier run */
	size_t old_values;     /* how many of those must remain */
	size_t old_invalid;    /* the other elements that a list had then, such as a header */
	size_t old_duplicates; /* how many of them were duplicated before the run */
	_Atomic int64_t *first_offsets; /* see struct store_spec */
	bool base_unknown;		/* no server has listed the values from before the run */
	bool prepared;			/* every server has responded to the initial read */
	/* its server did not respond before the start, or NULL */
	const struct load_worker *unresponsive;
	char unresponsive_why[128];

	int final_attempts;    /* how often its final state has been read */
	bool incomplete;       /* the last of those reads lacked writes, or the replicas differed */
	bool settle_timed_out; /* they have taken all of SETTLE_MAX_NS */
	int popped_fd;	       /* see struct final_reader */
};

/* Return whether the clients of @p are on another machine, which relays their writes. */
bool load__is_relayed(const struct load *l, const struct load_worker *p);

/* The number of the first client at @p. */
unsigned int load__first_client(const struct load *l, const struct load_worker *p);

/* The template variables of the clients at @p, with 0 for those of an operation. */
struct request_variables load__variables(const struct load *l, const struct load_worker *p);

/* The store for client @client (-1: for none of them) at @p. */
struct store_spec load__spec(const struct load *l, const struct load_worker *p, int client);
/* The same for the auxiliary server. Its address is NULL if there is none. */
struct store_spec load__aux_spec(const struct load *l, const struct load_worker *p, int client);
/* Call tls__open_files() for those stores, in a worker. */
int load__open_tls(const struct load_worker *p, struct error *err);

#endif
