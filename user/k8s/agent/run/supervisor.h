/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * supervisor.h: supervises the child processes of one run. It owns the run's directory, passes the
 * selected pods to the child, reads the child's state file, and classifies its exit. Each child
 * writes one segment of the record. The caller decides when a child starts or stops.
 */
#ifndef CHAOS_K8S_AGENT_RUN_SUPERVISOR_H
#define CHAOS_K8S_AGENT_RUN_SUPERVISOR_H

#include "k8s/agent/run/run_object.h"

struct supervisor;

/* Borrows @object. */
struct supervisor *supervisor__new(struct run_object *object);
void supervisor__free(struct supervisor *s);

/* Restore the state that a previous agent left. @status is its entry of status.nodes, or NULL. */
void supervisor__restore(struct supervisor *s, const json_t *status);
/* Terminate a child that a previous agent left. Returns true once there is none. */
bool supervisor__stop_orphan(struct supervisor *s);
/* Remove the faults that are pinned, because no child will take them over. */
void supervisor__unpin(struct supervisor *s);

/* Replace members.json. Takes ownership of @members, which is as in struct resolution. */
void supervisor__set_members(struct supervisor *s, json_t *members);
/* Free the members of a run that is over. */
void supervisor__drop_members(struct supervisor *s);
/* Remove the permission to record logs from members.json. */
void supervisor__deny_logs(struct supervisor *s);
/* Add the start time, the results of steps and the view of the other nodes to members.json. */
void supervisor__update_members(struct supervisor *s);

/* False while the restart of a killed child is backing off; the run is requeued for its end. */
bool supervisor__backoff_expired(struct supervisor *s);
/* Start the next child. @secrets may be NULL. Returns -EUSERS if there are too many segments. */
int supervisor__start(struct supervisor *s, const json_t *secrets, struct error *err);
/* Read the child's state file and measure its resource usage, if that is due. */
void supervisor__poll(struct supervisor *s);
/* Send SIGTERM to the child, or SIGKILL if this is called again after the grace period. */
void supervisor__terminate(struct supervisor *s);
/* Kill the child, if there is one. Its pinned faults stay active. */
void supervisor__kill(struct supervisor *s);
/* Terminate the child and ignore how it exits. Returns true once there is none. */
bool supervisor__stop(struct supervisor *s);
bool supervisor__has_exited(const struct supervisor *s);

struct child_exit {
	bool interrupted; /* it was terminated or killed, so another child may continue the run */
	const char *failure; /* the reason of a failure, in CamelCase; NULL if there was none */
	char message[600];   /* of the failure */
};

/* Release a child that has exited, and classify its exit. */
struct child_exit supervisor__reap(struct supervisor *s);

/* The faults are not supposed to be active, so this is not an outage. */
void supervisor__clear_outage(struct supervisor *s);
/* The wall-clock time since which no child has run, although one should have; or 0. */
int64_t supervisor__outage_since(const struct supervisor *s);
/* If the run has ended while no child was running, put this into the node's status. */
void supervisor__report_outage(struct supervisor *s);

/* A read-only view of the supervisor's state. */
struct supervisor_state {
	char *directory;       /* NULL if it does not exist */
	unsigned int segments; /* children started so far */
	json_t *members;       /* members.json, or NULL */
	json_t *live;	       /* the state file of the last child, or NULL */
	json_t *report;	       /* what the other nodes need of it (run/coordination.h), or NULL */
	struct agent_child *child; /* NULL if there is none */
	int64_t started_ns;	   /* CLOCK_MONOTONIC: when the child was started */
	uint64_t memory, disk; /* bytes used by the child and by the directory, as last measured */
	bool crash_loop;       /* children were killed too often to start another */
	bool clock_known;      /* the result of kube__clock() when the child was started */
	int64_t clock_lo_ns, clock_hi_ns;
};

const struct supervisor_state *supervisor__state(const struct supervisor *s);
/* True if the child has attached everything and is only waiting for the start time. */
bool supervisor__is_armed(const struct supervisor *s);
/* If a guard has aborted the last child, returns its message, else NULL. */
const char *supervisor__abort_message(const struct supervisor *s);

#endif
