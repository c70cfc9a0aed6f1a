/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * injector.h: applies the faults of an experiment. The injector owns the plan, the data plane and
 * the state of each fault, keeps the members of the selectors up to date, and reports what happens
 * to the journal.
 *
 * A run calls injector__new(), injector__attach() and injector__arm(), then the periodic functions
 * from its event loop, then injector__disarm(), injector__finish(), injector__detach() and
 * injector__free(). All arguments named @now are run time.
 */
#ifndef CHAOS_INJECT_INJECTOR_H
#define CHAOS_INJECT_INJECTOR_H

#include "inject/selection/plan.h"
#include "record/journal.h"

/*
 * Faults without an end, and all faults attached through clsact, would outlive a controller that is
 * stopped or killed. They therefore have a lease of LEASE_S seconds, which the controller renews.
 * So do the faults of a run with guards, which a stopped controller cannot enforce.
 *
 * With injector_config.pin_dir the lease is LEASE_PINNED_S, within which a new process takes over:
 * Kubernetes needs up to half a minute to replace the pod of an agent.
 */
enum { LEASE_S = 5, LEASE_PINNED_S = 60 };

/* All pointers are borrowed for the lifetime of the injector. */
struct injector_config {
	const struct experiment *e;
	struct journal *journal;
	const char *run_id;
	struct lab *lab;		    /* or NULL */
	const struct step_time *step_times; /* for each step; the caller keeps them up to date */
	const char *members_file;	    /* path (members_file.h), or NULL */
	bool coordinated; /* one of several nodes, which decides nothing unless its view says so */
	const char *pin_dir; /* where faults are pinned to outlive this process, or NULL */
	enum dp_attach_mode mode;
	enum dp_queue_mode queue;
	size_t expedite_rcu_from; /* as in struct dp_plan */
	int streams_fd;		  /* likewise */
	/* Reports the progress of attaching, possibly from another thread. */
	void (*progress)(void *arg, const char *what, size_t done, size_t of);
	void *progress_arg;
};

/* Callbacks through which the injector queries and notifies the observer of the servers. */
struct injector_hooks {
	/* Returns 1 if the endpoint has the role, 0 if not, -EAGAIN if it has not responded yet. */
	int (*has_role)(void *arg, const struct only_if *o);
	/*
	 * Returns true if an endpoint that had the role reports another one, or is unresponsive
	 * while another endpoint has the role.
	 */
	bool (*lost_role)(void *arg, const struct only_if *o);
	/*
	 * Returns the name of an instance that claims to lead @resource and is not @except (may be
	 * NULL), or NULL. The name stays valid for the whole run.
	 */
	const char *(*leader)(void *arg, const char *resource, const char *except);
	/* Returns the number of successful writes and requests so far. */
	uint64_t (*writes)(void *arg);
	/* The selectors were matched again. This is called before the data plane is updated. */
	void (*members_matched)(void *arg, bool changed);
	/* The commands of a lab node were restarted at the end of a fault. */
	void (*node_restarted)(void *arg, const char *node);
	/* The commands of a `command` fault; see observe/actions.h. */
	unsigned int (*start_commands)(void *arg, const struct fault *f);
	bool (*commands_are_running)(void *arg, const struct fault *f);
	void (*finish_commands)(void *arg, const struct fault *f);
	void *arg;
};

struct injector;

/* Matches the selectors and builds the plan, without changing the host. Fails as plan__build(). */
int injector__new(const struct injector_config *cfg, struct injector **ret, struct error *err);
/*
 * Attaches the data plane and starts to watch the members. Faults have no effect until they are
 * armed.
 */
int injector__attach(struct injector *inj, const struct injector_hooks *hooks, struct error *err);
/*
 * Programs the first windows and arms the faults. Before run time 0, the kernel activates them on
 * its own when the time comes.
 */
void injector__arm(struct injector *inj, int64_t now);
/* Call this when the servers are ready, and before the privileges to read their descriptors are dropped. */
void injector__inspect_processes(struct injector *inj);
/* Takes over the pinned faults of an earlier process of this run, if any. Call it after arming. */
void injector__take_over(struct injector *inj);
/* If an earlier process of this run exited prematurely, records how long the faults were off. */
void injector__report_gap(struct injector *inj);
/* Disables all packet faults with a single store to memory. Accepts NULL. */
void injector__disarm(struct injector *inj);
/*
 * After disarming: records the end of the active faults at @end_ns, and the impairments that
 * last until then.
 */
void injector__finish(struct injector *inj, int64_t now, int64_t end_ns);
/* Records the selected servers that have exited since injector__finish(). */
void injector__record_exits(struct injector *inj);
/* Removes the data plane. The plan remains valid. Accepts NULL. */
void injector__detach(struct injector *inj);
/* Accepts NULL. */
void injector__free(struct injector *inj);

/* ---- for the event loop ---- */

/* Descriptors to poll for reading; each is -1 if there is nothing to wait for. */
struct injector_fds {
	int devices;		     /* call injector__resync() */
	int failure;		     /* the process that queues delayed packets has died */
	int processes, members_file; /* call injector__reconcile() */
};

struct injector_fds injector__fds(const struct injector *inj);
/* Updates the data plane after devices or addresses have changed. */
void injector__resync(struct injector *inj);
/* Matches the selectors again if that is due; see reconciler__tick(). */
int injector__reconcile(struct injector *inj, bool *ret_scope_changed, struct error *err);
/* The run time at which injector__reconcile() is due even without an event, or INT64_MAX. */
int64_t injector__next_reconcile(const struct injector *inj);
/*
 * Renews the lease if that is due. Needed only before run time 0; injector__tick() does it later.
 */
void injector__renew_lease(struct injector *inj, int64_t now);
/*
 * Sets the view of this node (run/coordination.h). With {lead_ns} it is the decider; otherwise it
 * applies {decisions}. If these disappear, the faults with a role end, which is an impairment.
 */
void injector__set_view(struct injector *inj, const json_t *view);
/* Starts and ends the faults that are due, programs their next windows, and updates the phase. */
void injector__tick(struct injector *inj, int64_t now);
/* The run time at which injector__tick() is due, or INT64_MAX. */
int64_t injector__next_tick(const struct injector *inj, int64_t now);
/* Follows new containers and DNAT translations (dnat.h). Call it several times a second. */
void injector__follow_changes(struct injector *inj);

/* ---- queries; JSON results are new references ---- */

/* These three accept NULL. The data plane is NULL unless it is attached. */
const struct plan *injector__plan(const struct injector *inj);
struct dataplane *injector__dataplane(const struct injector *inj);
bool injector__took_over(const struct injector *inj);

/*
 * Adds "mechanism", "faults", "decisions", "actions" and "doomed" to the status of a run
 * (run/run.h). @full adds the edges and endpoints of each fault, and "places".
 */
void injector__add_status(struct injector *inj, bool full, json_t *status);
/* A hash that changes with the members and the state of a fault, but not with counters. */
uint64_t injector__status_hash(const struct injector *inj);
/* For each fault, {hits, edges} so far if it is active, otherwise null. Accepts NULL. */
json_t *injector__active_counts(const struct injector *inj);
/* [{name, matched, dropped, hits, edges}], with {name, processes} for a process fault. */
json_t *injector__results(const struct injector *inj);
/* Returns the number of processes outside of the lab whose exit is recorded. Accepts NULL. */
size_t injector__n_servers(const struct injector *inj);

#endif
