/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * run.h: one run of one experiment: lab, data plane, probes and clients, the timeline, the record,
 * the report. Afterwards the machine is as before. The faults are switched off first, by one store
 * to memory, then everything else is removed.
 */
#ifndef CHAOS_RUN_H
#define CHAOS_RUN_H

#include "inject/datapath/dataplane.h"
#include "spec/experiment/experiment.h"
#include "lib/error.h"

#include <jansson.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>

/* Exit statuses of chaos. */
enum {
	EXIT_HOLDS = 0,	      /* all expectations hold */
	EXIT_EXPECTATION = 1, /* one failed or is unknown */
	EXIT_USAGE = 2,	      /* usage or experiment file wrong, nothing touched */
	EXIT_RUNTIME = 3,     /* failed at run time, network restored */
	EXIT_INTERRUPTED = 130,
};

/*
 * Callbacks; all may be NULL. Called from the thread of run__execute().
 *
 * The status of a run is one JSON object for the terminal, `chaos status`, `chaos watch` and the
 * agent:
 *   id, name, dir, phase, t_s (run time), at_ns (the same instant of CLOCK_MONOTONIC), duration_s
 *     (null: until stopped),
 *   mechanism, warnings [text], lost_events
 *   faults [{name, active, start_s and end_s (of the window that is active or comes next; null:
 *     none), until_ns (0, or
 *     CLOCK_MONOTONIC until which it lasts if chaos does nothing more), matched (null: a fault of
 *       processes), dropped, effects
 *     (in words), hits {counter: n}, mechanism, first_hit_at_s, cleared_at_s}]
 *   nodes [{node, roles [{resource, role, claim, epoch}], acks_per_s and fails_per_s (null: no
 *     clients there), exited (a
 *     command of it has ended)}]
 *   workloads [{workload, intended_ms {p50, p99}, service_ms {p50, p99}}] (of what succeeded in the
 *     last full second; null:
 *     nothing did)
 * The file of --live also has the edges and endpoints of each fault and places [{place, namespace,
 * name, here, attached}]. When the run has ended, it has status and reason as well.
 */
struct run_ui {
	/* One line for people about something that happened just now, at run time @t_ns. */
	void (*event)(void *arg, int64_t t_ns, const char *text);
	/*
	 * Before the start, for each node and device: "servers are started", 3 of 100. Maybe from
	 * another thread.
	 */
	void (*step)(void *arg, const char *what, size_t done, size_t of);
	/* Ten times a second. */
	void (*tick)(void *arg, const json_t *status);
	void *arg;
};

/*
 * Seconds that faults stay on without a process, with run_options.keep. In this time a new process
 * takes over: Kubernetes takes up to half a minute to replace the pod of an agent.
 */
enum { LEASE_KEPT_S = 60 };

struct run_options {
	const char *out; /* run directory; NULL: chaos-runs/NAME-TIMESTAMP */
	bool no_dir;	 /* inject: no directory, no record, no report */
	bool last;	 /* the last run of this process: it may give up privileges for good */
	/* As in struct dp_plan: faults may outlive this process, by leases of 60 s. */
	const char *keep;
	/* only the record: the reports are made later, from the records of all nodes */
	bool no_report;
	/*
	 * Run time 0, ns of CLOCK_REALTIME; 0: as soon as all is ready. In the past: the run is
	 * joined in the middle.
	 */
	int64_t start_realtime_ns;
	/* run time 0 comes in the file of @members, when all nodes are ready */
	bool start_in_members;
	/* members.json (members.h): the pods that `pods:` selects; NULL: find them here */
	const char *members;
	const char *live; /* file for the live state of the run; NULL: none */
	const char *node; /* of the cluster, for the record; NULL: none */
	enum dp_attach_mode mode;
	enum dp_queue_mode hold;
	enum dp_rcu_mode rcu;
	const volatile int *stop; /* set by signal handlers: 0 = go on, else the signal */
	int wake_fd;		  /* readable when *stop was set */
	struct run_ui ui;
	/*
	 * What the faults have hit (as in struct run_result). Called while the process still has
	 * its privileges. NULL: nobody asks.
	 */
	void (*ended)(void *arg, const json_t *faults);
	void *ended_arg;
};

struct run_result {
	char *dir;	 /* absolute run directory, NULL if none was made */
	json_t *summary; /* NULL without a usable record, or if no report was wanted */
	bool unwritten;	 /* the run directory lacks files of the report */
	json_t *faults;	 /* [{name, matched, dropped, hits, edges}] for inject */
	int64_t over_ns; /* the run had ended so long ago that nothing was done; 0: it ran */
};

/*
 * Returns the exit status; @err has the message for 2 and 3. The network is as before when it
 * returns. @ret must be reset by run_result__reset().
 */
int run__execute(const struct experiment *e, const struct run_options *opts, struct run_result *ret,
		 struct error *err);
void run_result__reset(struct run_result *r);

/* Would a run with this start be over by now? @ret_since_ns: for how long. */
bool run__is_over(const struct experiment *e, const struct run_options *opts,
		  int64_t *ret_since_ns);

/* Write "NAME-TIMESTAMP" into @buf. */
void run__new_id(const char *name, char *buf, size_t size);
/*
 * Make the directory @out, which must not exist, or if it is NULL, chaos-runs/ID. If another run
 * has this @id, it gets a number at its end. @ret: the absolute path, freed by the caller.
 */
int run_dir__create(const char *out, char *id, size_t size, char **ret, struct error *err);
/* Remove it with all that is in it. What cannot be removed stays. */
void run_dir__remove(const char *directory);

/*
 * Check the expressions of `expect`, `allow` and `guard`: their paths, units, windows and the names
 * of faults, resources and workloads. 0, or -EINVAL with a message that begins with the place in
 * the file or, if @by_field, with the field: "spec.expect[0]: column 3".
 */
int expressions__check(const struct experiment *e, bool by_field, struct error *err);

/* The capabilities (lib/privilege.h) without which no run of @e is possible. */
uint64_t run__privileges(const struct experiment *e);

#endif
