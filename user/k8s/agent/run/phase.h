/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * phase.h: the life cycle of a run on one node. Every change of phase goes through the table in
 * phase.c. The usual path is
 *
 *   PENDING -> IDLE -> RUNNING -> IDLE -> DONE -> DELETED
 *
 * and a pause adds RUNNING -> STOPPING -> IDLE -> RUNNING. These phases are private to the agent;
 * status.nodes[NODE].phase is derived from them.
 */
#ifndef CHAOS_K8S_AGENT_RUN_PHASE_H
#define CHAOS_K8S_AGENT_RUN_PHASE_H

enum agent_run_phase {
	/* Before the pods have been selected (status.selectedAt). */
	AGENT_RUN_PENDING = 1, /* waiting for its selectors to match */
	AGENT_RUN_QUEUED,      /* its namespace has reached its quota of active runs */
	AGENT_RUN_REFUSED,     /* its spec is invalid */
	AGENT_RUN_FORBIDDEN,   /* its namespace lacks a permission or quota that it needs */

	/* Afterwards. */
	AGENT_RUN_IDLE,	    /* no child: no local pods, paused, or about to start one */
	AGENT_RUN_RUNNING,  /* the child is running */
	AGENT_RUN_STOPPING, /* the child is being terminated */
	AGENT_RUN_FAILING,  /* the child is being terminated because of a failure */
	AGENT_RUN_BLOCKED,  /* no child will start after a failure, but the run goes on elsewhere */
	AGENT_RUN_DONE,	    /* this node's part is over */
	AGENT_RUN_FAILED,   /* this node's part is over, after a failure */

	AGENT_RUN_DELETED, /* the object was deleted; only the cleanup remains */
	AGENT_RUN_PHASES,
};

enum agent_run_event {
	AGENT_RUN_ON_QUEUE,
	AGENT_RUN_ON_REFUSE,
	AGENT_RUN_ON_FORBID,
	AGENT_RUN_ON_RETRY,  /* the spec, the permissions or the use of the quota has changed */
	AGENT_RUN_ON_SELECT, /* an agent has selected the pods */
	AGENT_RUN_ON_CHILD_START,
	AGENT_RUN_ON_CHILD_STOP, /* the child is to be terminated */
	AGENT_RUN_ON_CHILD_EXIT,
	AGENT_RUN_ON_FAIL,
	AGENT_RUN_ON_FINISH, /* no further child is needed */
	AGENT_RUN_ON_DELETE,
	AGENT_RUN_EVENTS,
};

/* Apply @event to *@phase. Returns false, and changes nothing, if the phase ignores the event. */
bool agent_run_phase__advance(enum agent_run_phase *phase, enum agent_run_event event);

/* True from the selection of the pods until the deletion of the object. */
bool agent_run_phase__is_selected(enum agent_run_phase phase);
bool agent_run_phase__has_failed(enum agent_run_phase phase);
bool agent_run_phase__is_over(enum agent_run_phase phase);

#endif
