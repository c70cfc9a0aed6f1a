/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * observer.h: watches the servers and the network during a run. The observer owns the instances,
 * the probes, the clients of the workloads, the traffic samples and the packet capture, and reports
 * to the journal. It only reads the injector's plan and data plane.
 *
 * All arguments named @now are run time. Accessors that are needed after a failed setup accept
 * NULL.
 */
#ifndef CHAOS_OBSERVE_OBSERVER_H
#define CHAOS_OBSERVE_OBSERVER_H

#include "inject/injector.h"
#include "record/journal.h"

/* The stages of the final phase, each of which all machines of a run complete before the next. */
enum final_stage {
	FINAL_CLIENTS_STOPPED = 1, /* and the commands */
	FINAL_DATA_READ,
	FINAL_INVARIANTS_SETTLED,
};

/* All pointers are borrowed for the lifetime of the observer. */
struct observer_config {
	const struct experiment *e;
	struct lab *lab;    /* may be NULL */
	bool lab_is_reused; /* it has the data of earlier runs */
	struct journal *journal;
	const struct selection *selection;
	const struct step_time *step_times; /* for each step; the caller keeps them up to date */
	const char *node;		    /* this node of a cluster, or NULL */
	uint64_t run_number; /* of struct run_coordinator; 0: use the agreed start time */
	uint64_t heap_bytes; /* see struct memory_limits */
	/* As in struct load_peers (observe/workload/load.h); may be NULL. */
	const json_t *(*exchange_reads)(void *arg, const char *workload, json_t *own);
	bool (*lock_reads)(void *arg, const _Atomic int *stop);
	void (*unlock_reads)(void *arg);
	/* As in struct run_coordinator (run/run.h); may be NULL. */
	int (*await_machines)(void *arg, enum final_stage stage, const _Atomic int *cancel,
			      struct error *err);
	void *exchange_arg;	   /* of all four */
	const _Atomic int *signal; /* nonzero once a signal has asked chaos to stop; may be NULL */
	const _Atomic int *cancel; /* nonzero once long waits should end */
};

struct observer;

/* ---- in the order in which a run calls them ---- */

struct observer *observer__new(const struct observer_config *cfg);
/* What the injector needs to know about the servers. */
struct injector_hooks observer__hooks(struct observer *o);
/*
 * Starts to sample the traffic, and to capture packets if the experiment asks for that. Does
 * nothing if the run has no directory.
 */
int observer__attach(struct observer *o, struct dataplane *dp, const char *run_id,
		     struct error *err);
/*
 * Before run time 0: prepares the clients, and waits a bounded time until each server of a probe or
 * a workload has responded once. Only the servers that did not respond are recorded.
 */
int observer__warm_up(struct observer *o, struct error *err);
/* Prepares the clients without waiting, in place of observer__warm_up(). */
int observer__prepare_clients(struct observer *o, struct error *err);
int observer__start_probes(struct observer *o, struct error *err);
int observer__start_clients(struct observer *o, struct error *err);
/* Records the remaining traffic, after the faults were disarmed. */
void observer__finish_traffic(struct observer *o, int64_t now);
void observer__stop_clients(struct observer *o);
/*
 * Waits for the commands of workloads, reads back the data that the others have stored, and
 * evaluates the invariants. Returns false if there was none of this to do.
 */
bool observer__read_final(struct observer *o);
/* Accepts NULL. */
struct sampling_losses observer__losses(const struct observer *o);
/*
 * Stops all clients and probes and closes the capture, so that the data plane can be closed.
 * Accepts NULL.
 */
void observer__detach(struct observer *o);
/* Accepts NULL. */
void observer__free(struct observer *o);

/* ---- for the event loop ---- */

/* Call it when the event loop starts. */
void observer__start_sampling(struct observer *o, int64_t now);
/* Drains the capture, and records the traffic counters if a bin has ended. */
void observer__sample(struct observer *o, int64_t now);
/* The run time at which the current bin ends, or INT64_MAX. */
int64_t observer__next_sample(const struct observer *o);
/* Call it every 100 ms. It samples rates and sockets, and logs changes of leadership claims. */
void observer__tick(struct observer *o, int64_t now);
/* Ends the run as failed and returns true if the process of a probe or of clients has died. */
bool observer__check_failed(struct observer *o);
/* Starts the probes of the steps that have started. */
void observer__steps_started(struct observer *o);
/* Call it after addresses have changed: an instance may have got its first one. */
void observer__addresses_changed(struct observer *o);
/*
 * Sets what the other machines observe, for the faults that follow a role or an event: {roles
 * {instance: its "roles" in the status}, writes}.
 */
void observer__set_view(struct observer *o, const json_t *view);
/* A command of lab node @node has exited on its own. */
void observer__node_exited(struct observer *o, const char *node);

/* ---- queries; JSON results are new references ---- */

/*
 * Returns 1 if the probes of check @step have passed at all instances of this node, -1 if one has
 * failed, otherwise 0.
 */
int observer__step_result(const struct observer *o, const char *step);
/* True if check @step has a probe on this node, whether it has started or not. */
bool observer__probes_step(const struct observer *o, const char *step);
/* Adds "nodes" and "workloads" to the status of a run (run/run.h). */
void observer__add_status(const struct observer *o, json_t *status);
/* A hash that changes with the verdict of a health probe, and with the role of a server. */
uint64_t observer__status_hash(const struct observer *o);
/* The "places" of the "run" event. Accepts NULL. */
json_t *observer__instances(const struct observer *o);

#endif
