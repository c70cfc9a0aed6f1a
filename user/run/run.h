/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * run.h: executes one experiment: lab, data plane, probes and clients, record and report.
 * Afterwards the host is as it was before. The faults are always disarmed first, with a single
 * store to memory, before anything else is removed.
 */
#ifndef CHAOS_RUN_H
#define CHAOS_RUN_H

#include "inject/injector.h"
#include "lib/error.h"
#include "observe/observer.h"
#include "run/directory.h"
#include "run/privileges.h"
#include "spec/experiment/experiment.h"

#include <jansson.h>
#include <signal.h>
#include <stdint.h>

/* Exit statuses of chaos. */
enum {
	EXIT_PASS = 0,	      /* all expectations are met */
	EXIT_EXPECTATION = 1, /* an expectation failed or is unknown */
	EXIT_USAGE = 2,	      /* invalid usage or experiment file; nothing was changed */
	EXIT_RUNTIME = 3,     /* the run failed; the network was restored */
	EXIT_INTERRUPTED = 130,
};

/*
 * Callbacks, each of which may be NULL. They are called from the thread of run__execute().
 *
 * The status of a run is one JSON object, for the terminal, `chaos status`, `chaos watch` and the
 * agent:
 *
 *   id, name, dir, phase, mechanism, warnings [string], lost_events
 *   t_s         run time
 *   at_ns       the same point in time in CLOCK_MONOTONIC
 *   duration_s  null if the run lasts until it is stopped
 *   faults      [{name, active, start_s, end_s, until_ns, matched, dropped, effects,
 *                 hits {counter: n}, mechanism, first_hit_at_s, cleared_at_s}]
 *   nodes       [{node, roles [{resource, responded, role, claim, epoch}], acks_per_s,
 *                 refusals_per_s, fails_per_s, exited}]
 *   decisions   only on the decider of several nodes; see coordination.h
 *   actions     on each of several nodes, how far its actions have come; likewise
 *   writes      the successful writes and requests so far
 *   workloads   [{workload, intended_ms {p50, p99}, service_ms {p50, p99}}]
 *   commands    [{workload, ok, failed}]: the totals of the commands that have reported operations
 *
 * start_s and end_s belong to the window that is active or comes next, and are null if there is
 * none. until_ns is 0, or the CLOCK_MONOTONIC time until which the fault lasts if chaos does
 * nothing more. matched is null for a process fault, and effects is prose. The rates of a node are
 * null if it has no clients, and exited is true if one of its commands has exited. Latencies cover
 * the successful operations of the last full second, and are null if there were none.
 *
 * The file of --live also has the edges and endpoints of each fault, and places [{place, namespace,
 * name, here, attached}]. Once the run has ended, it has status and reason as well.
 */
struct run_ui {
	/* Receives a line for the user; see journal_log_fn. */
	void (*event)(void *arg, int64_t t_ns, const char *text, bool is_count);
	/*
	 * Reports setup progress for each node and device, such as "nodes are ready", 3 of 100. It
	 * may be called from another thread.
	 */
	void (*step)(void *arg, const char *what, size_t done, size_t of);
	/* Receives the status ten times a second. */
	void (*tick)(void *arg, const json_t *status);
	void *arg;
};

/* The coordinator of a run on several machines (run/remote/), as the part of one machine sees it. */
struct run_coordinator {
	uint64_t run_number; /* the same on all machines, and in no other run; not 0 */
	int fd;		     /* readable when @poll has something to do */
	/*
	 * Is called at least once a second from the time when the run is ready. Sets @ret_view to a
	 * new reference to a view (coordination.h) if one has arrived. An error ends the run.
	 */
	int (*poll)(void *arg, bool started, json_t **ret_view, struct error *err);
	/* As in struct load_peers (observe/workload/load.h). */
	const json_t *(*exchange_reads)(void *arg, const char *workload, json_t *own);
	bool (*lock_reads)(void *arg, const _Atomic int *stop);
	void (*unlock_reads)(void *arg);
	/*
	 * Reports that this machine has completed @stage, and waits until all machines have, or
	 * *@cancel is nonzero. Fails if the coordinator is gone.
	 */
	int (*await_machines)(void *arg, enum final_stage stage, const _Atomic int *cancel,
			      struct error *err);
	void *arg;
};

struct lab;

struct run_options {
	const char *out; /* run directory, or NULL for chaos-runs/NAME-TIMESTAMP */
	bool no_dir;	 /* for `chaos inject`: no directory, record or report */
	bool last;	 /* the last run of this process, which may drop privileges permanently */
	/*
	 * Where the faults are pinned so that they outlive this process by up to LEASE_PINNED_S, or
	 * NULL.
	 */
	const char *pin_dir;
	/* Write only the record. The report is generated later from the records of all nodes. */
	bool no_report;
	/*
	 * Run time 0 in CLOCK_REALTIME, or 0 to start as soon as everything is ready. If it is in
	 * the past, this process joins the run in progress.
	 */
	int64_t start_realtime_ns;
	/* Run time 0 is written to the members file once all nodes are ready. */
	bool start_in_members;
	/*
	 * The members file (members_file.h) with the pods that `pods:` selects, or NULL to discover
	 * them on this host.
	 */
	const char *members;
	const char *live; /* file for the status of the run, or NULL */
	const char *node; /* this node of a cluster, for the record; or NULL */
	const struct run_coordinator *coordinator; /* or NULL */
	/*
	 * If set, a run that completes leaves its lab running in *@shared_lab, and one that finds a lab
	 * there uses it. All these experiments must have the same nodes and no clock or disk faults,
	 * and must outlive the lab, which the caller destroys.
	 */
	struct lab **shared_lab;
	bool until_steady; /* end as soon as judge__is_steady() holds; needs a report */
	enum dp_attach_mode mode;
	enum dp_queue_mode queue;
	enum dp_rcu_mode rcu;
	int streams_fd;		 /* as in struct dp_plan */
	const _Atomic int *stop; /* a signal number set by the signal handlers, or 0 */
	int wake_fd;		 /* readable once *stop is set */
	struct run_ui ui;
	/* Receives run_result.faults while the process still has its privileges. May be NULL. */
	void (*ended)(void *arg, const json_t *faults);
	void *ended_arg;
	/* Receives what the file of --live would, when it would. It must not block. May be NULL. */
	void (*watch)(void *arg, const json_t *status);
	void *watch_arg;
};

struct run_result {
	char *dir;	    /* absolute run directory, or NULL if none was created */
	json_t *summary;    /* NULL without a usable record, or if no report was wanted */
	bool report_failed; /* the report could not be written completely */
	json_t *faults;	    /* as injector__results(), for `chaos inject` */
	char *impairment;   /* the text of the first "impairment" event, or NULL */
	json_t *warnings;   /* as journal__warnings(), or NULL */
	/* if nonzero, nothing was done because the run had ended this long ago */
	int64_t ended_ago_ns;
};

/*
 * Returns the exit status, with a message in @err for 2 and 3. The network is restored when it
 * returns. The caller releases @ret with run_result__reset().
 */
int run__execute(const struct experiment *e, const struct run_options *opts, struct run_result *ret,
		 struct error *err);
void run_result__reset(struct run_result *r);

/*
 * Returns true if a run with this scheduled start would be over by now, and for how long in
 * @ret_since_ns.
 */
bool run__is_over(const struct experiment *e, const struct run_options *opts,
		  int64_t *ret_since_ns);

/*
 * Validates the expressions of `expect`, `allow` and `guard`: their paths, units and windows, and
 * the names of faults, resources and workloads. Returns 0, or -EINVAL with a message that starts
 * with the position in the file or, if @by_field, with the field: "spec.expect[0]: column 3".
 */
int expressions__check(const struct experiment *e, bool by_field, struct error *err);

#endif
