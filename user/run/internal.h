/* SPDX-License-Identifier: GPL-2.0-only */
/* internal.h: what the files of this room share about the one run in progress. */
#ifndef CHAOS_RUN_INTERNAL_H
#define CHAOS_RUN_INTERNAL_H

#include "inject/datapath/dataplane.h"
#include "spec/experiment/schedule.h"
#include "lab/lab.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "observe/workload/load.h"
#include "observe/probe.h"
#include "record/recorder.h"
#include "run/place.h"
#include "inject/selection/plan.h"
#include "run/run.h"
#include "run/registry.h"

/* Values for the templates of a custom system: ${ip}, ${node} ... */
struct run_load_place {
	const struct lab *lab; /* or NULL */
	const struct place *place;
	char ip[46]; /* a copy: clients read it while the place may change */
};

/* A probe: it asks one place for its role in one resource, or it sends a question of `probes`. */
struct run_probe {
	struct probe *probe;	     /* NULL: the place has no namespace here now */
	struct probe *stopping;	     /* the probe in the previous namespace, until it has ended */
	unsigned int generation;     /* of the place, when the probe was started */
	struct custom_system custom; /* expanded for this node; owned strings */
	const struct probe_spec *watch;
	const struct place *place;
	struct run_load_place names;
	/* totals of the probes that have ended: */
	uint64_t gaps;
	int64_t held_up_ns;
	bool claimed; /* the last claim that was shown */
	bool failed;  /* it could not be started in this namespace */
};

/* A place of the clients of a workload. */
struct run_seat {
	struct place *place;
	unsigned int generation; /* of the place, when its clients were started */
	bool away;		 /* the clients wait until the place has a namespace again */
	struct run_load_place names;
};

struct run_load {
	struct load *load; /* never NULL */
	const struct workload *workload;
	/*
	 * For each place. All nodes of a cluster have them in the same order. Places that join
	 * later have no clients.
	 */
	struct load_instance *places;
	struct run_seat *seats; /* more about the same places */
	size_t n_places;
	const struct place *target, *resource; /* or NULL */
	char target_ip[46], resource_ip[46];   /* the addresses that its clients use */
	bool too_few; /* its clients cannot reach its rate, and this was said */
};

/*
 * Faults without an end, and all that are attached by clsact, would outlive a controller that is
 * stopped or killed. They have a lease of this length, which the controller renews.
 */
enum { LEASE_S = 5 };

/* A fault and its progress through its windows. run.faults has one more at the end, all zero. */
struct fault_state {
	const struct fault *f;
	size_t i; /* its number in the experiment and in the plan */
	struct windows *windows;
	size_t next;	    /* the window that is active or comes next */
	bool active, hit;   /* hit: the fault has had an effect in this window */
	bool passed;	    /* skip this window: the endpoint does not have the role of only_if */
	int has_role;	    /* result of observe__has_role() for only_if */
	size_t first;	    /* the first window that had not ended when the run was joined */
	int64_t cleared_ns; /* run time at which the last window ended; -1: none has */
	struct chaos_edge_counts before; /* total at the start of this occurrence */
	struct chaos_edge_counts total;
	int64_t began_ns;	    /* run time at which the last window began; -1: none has */
	bool waiting;		    /* for its event (await.c): it has no windows yet */
	const struct place *leader; /* when the fault began to wait; NULL: not known yet */
	bool looked;
	uint64_t writes;    /* operations answered before it began to wait; valid if @looked */
	uint64_t processes; /* processes that a fault of processes has found in total */
	struct hold *hold;  /* paused processes outside of the lab; NULL: none */
	uint64_t *existing; /* keys of connections, for the kernel (existing.c) */
	size_t n_existing;
};

struct run {
	const struct experiment *e;
	const struct run_options *opts;
	char *dir; /* absolute; NULL without a directory */
	char id[160];
	int log_fd;
	struct registration *state;
	struct recorder *recorder; /* NULL: not open */
	struct recorder *rec;	   /* the same, but NULL until the record begins */
	struct analyst *analyst;   /* reads the record, for the report and guards; or NULL */
	struct lab *lab;
	size_t n_ready; /* lab nodes that are ready */
	struct plan *plan;
	struct dataplane *dp;
	struct follow *follow;	 /* NULL: nothing to follow */
	struct capture *capture; /* NULL: none was asked for */
	int64_t t0_ns;
	int64_t start_realtime_ns; /* the start that was asked for; 0: none */
	int64_t joined_ns; /* run time at which this node joined; 0: at the start of the run */
	struct status *status;
	struct attend *attend; /* NULL: this thread answers requests itself */

	struct place **places; /* sorted by endpoint, then by name */
	size_t n_places;
	bool *many;	  /* for each endpoint: its places have names of their own */
	struct place own; /* where chaos runs, for probes without endpoints */
	struct run_probe **probes;
	size_t n_probes;
	bool probing, loading; /* probes (clients) were started: move them with their places */
	int64_t next_check_ns; /* CLOCK_MONOTONIC: observe__has_failed() */
	struct run_load *loads;
	size_t n_loads;
	unsigned int rate_pos;

	struct fault_state *faults;
	struct step_time *steps; /* their times, as they are known now */
	bool *step_told;	 /* for each step: its beginning was recorded */
	json_t *results;	 /* of checks, as steps__times() takes them; here alone */
	bool leased;		 /* windows end with the lease, which is renewed each second */
	int64_t lease_end_ns;	 /* run time */
	bool took_over; /* this process took over the faults of an earlier one that was killed */

	struct chaos_traffic *traffic;	  /* for each endpoint: counts at the end of the last bin */
	int64_t next_bin_ns, last_bin_ns; /* run time */
	int64_t next_guard_ns;		  /* run time */
	int64_t next_rotation_ns;	  /* run time */
	int64_t next_look_ns;		  /* CLOCK_MONOTONIC: translated__look() */

	struct run_traffic *bins; /* NULL without a record */
	uint64_t late_bins;	  /* they were read too late */
	uint64_t unnamed_flows;	  /* connections without a service of their own */

	/* pods that the agent deletes: [{namespace, name, uid, grace_s}]; NULL: none */
	json_t *doomed;
	json_t *early; /* events before the record is begun: [[mono_ns, type, fields]] */

	const char *phase;

	/* The run must end. Set by attend.c; loops in other rooms read it too. */
	volatile int halt;
	bool stop_asked;
	const char *end_status;
	char end_reason[512];
	bool room_is_free; /* a fault has ended: see dataplane__has_deferred_rules() */
	bool line_failed;  /* the process that holds delayed packets has died */
};

/* Run time now, in ns: 0 is the start of the experiment, before it the time is negative. */
static inline int64_t run__time(const struct run *run)
{
	return clock__now() - run->t0_ns;
}

/* Record an event of run time @t_ns, if the run has a record. Takes @fields over. */
void run__record(struct run *run, const char *type, int64_t t_ns, json_t *fields);
/* One line for the user, also in chaos.log. */
void run__say(struct run *run, int64_t t_ns, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
/* The same, recorded as a note of level "info", "warning" or "error". */
void run__note(struct run *run, const char *level, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));

void run__set_phase(struct run *run, const char *phase);

/* dataplane__resync(), with a note for the user if something fails. */
int run__resync(struct run *run, bool changed);

/*
 * The run ends: note how ("complete", "interrupted", "failed", "aborted") and why, to the end of
 * the first line.
 */
void run__end(struct run *run, const char *status, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));

static inline int64_t clamp(int64_t n, int64_t least, int64_t most)
{
	return n < least ? least : n > most ? most : n;
}

/* The phase before run time 0 of a run whose start was given. It is shown, but not recorded. */
#define PHASE_ARMED "armed"
/* The lab starts: there is no run time yet. */
#define PHASE_LAB "lab"
/* loop.c: wait for the start in the members' file. False: the run has ended; see end_status. */
bool loop__wait_agreed(struct run *run);
/* Wait for run time 0. False: the run has ended before; end_status says why. */
bool loop__wait_start(struct run *run);
/* Run until the experiment ends, or until something ends it earlier. */
void loop__run(struct run *run);
/* Note how much of the servers' logs was not kept. */
void loop__say_left_out(struct run *run);

/* controller.c: CLOCK_MONOTONIC of an instant of CLOCK_REALTIME, as the two clocks stand now. */
int64_t clock__from_realtime(int64_t realtime_ns);

/* dir.c */
int rundir__create(struct run *run, struct error *err);
/* Undo rundir__create(), for an experiment that was refused. */
void rundir__remove(struct run *run);

/* meta.c: the "run" event */
json_t *meta__run_event(const struct run *run);

/* timeline.c */
void timeline__init(struct run *run);
/* Index of the first window that has not ended at run time @now. */
size_t timeline__first(const struct windows *w, int64_t now);
/* Give the kernel the first windows. Call it right before the faults are armed. */
void timeline__prime(struct run *run, int64_t now);
/* How long faults last if nobody renews their lease. */
static inline int64_t run__lease_ns(const struct run *run)
{
	return (run->opts->keep ? LEASE_KEPT_S : LEASE_S) * NS_PER_S;
}
/* Renew the lease if that is due; before run time 0 as well. */
void timeline__renew(struct run *run, int64_t now);
/* Record what has begun and ended until run time @now, and give the kernel the next windows. */
void timeline__tick(struct run *run, int64_t now);
/* Run time of the next change, or INT64_MAX. */
int64_t timeline__next(const struct run *run, int64_t now);
/* Record "armed", "first_hit" or "cleared" of a fault. */
void timeline__record(struct run *run, const struct fault_state *fs, const char *event,
		      int64_t t_ns);
/* All faults were disarmed at @now: record the end of those that were active. */
void timeline__end(struct run *run, int64_t now);
/*
 * "12 packets were dropped, 3 packets were delayed": the difference of two counts. Writes @buf,
 * returns it.
 */
const char *timeline__changes(const struct chaos_edge_counts *was,
			      const struct chaos_edge_counts *now, char *buf, size_t size);
/* {"dropped": n, "delayed": n, ...} */
json_t *timeline__effects(const struct chaos_edge_counts *c);
/* {"hits": timeline__effects(), "edges": [...]} of the fault until now */
json_t *timeline__counts(const struct run *run, const struct fault_state *fs);

/*
 * follow.c: keeps the members up to date. Without @run->follow, what the selectors match cannot
 * change, and these functions do nothing.
 */
int follow__open(struct run *run, struct error *err);
void follow__close(struct run *run);
/* Descriptors to poll for reading; -1: none now. */
int follow__watch_fd(const struct follow *f);
int follow__members_fd(const struct follow *f);
/* The start in the members' file, ns of CLOCK_REALTIME; 0: there is none yet. */
int64_t follow__start(const struct follow *f);
/* If an earlier process of this run ended too soon, say for how long the faults were off. */
void follow__say_gap(const struct follow *f);
/*
 * CLOCK_MONOTONIC at which follow__tick() is due even if no descriptor is readable, or INT64_MAX.
 */
int64_t follow__next(const struct follow *f);
/*
 * Read the events, match again if that is due, and update the data plane and the record. -EINVAL
 * with a message: the selectors match more than maxEndpoints allows, and the run must end. Other
 * errors are noted, and the run goes on.
 */
int follow__tick(struct follow *f, struct error *err);

/* capture.c: capture.pcapng; nothing without observe.capture */
int capture__open(struct run *run, struct error *err);
void capture__drain(struct run *run);
void capture__close(struct run *run);

/* observe.c and observe_loads.c: probes and clients */
int observe__start_probes(struct run *run, struct error *err);
/* @answers_by_ns: wait at most until then for an answer of each server; 0: do not wait. */
int observe__open_loads(struct run *run, int64_t answers_by_ns, struct error *err);
int observe__begin_loads(struct run *run, struct error *err);
void observe__stop_loads(struct run *run);
bool observe__has_final(const struct run *run); /* some workload has data to read back */
void observe__final(struct run *run);		/* read it back */
/* @keep: but not those whose program is slow to start. */
void observe__stop_probes(struct run *run, bool keep);
/* Has a process of probes or clients died? Then the run ends. Looks once a second. */
bool observe__has_failed(struct run *run);
/*
 * The next probe that is running, from number *i on, with its state; *i is then the number after
 * it. NULL: there are no more. @resource: only probes of this resource; NULL: all.
 */
struct run_probe *observe__next(const struct run *run, size_t *i, const char *resource,
				struct probe_state *ret);
/* Does the endpoint have the role now? -EAGAIN: it has not answered yet. */
int observe__has_role(const struct run *run, const struct only_if *o);
/*
 * The endpoint had the role. Has it lost the role? True if its server says so, or if the server
 * does not answer and another endpoint has the role.
 */
bool observe__lost_role(const struct run *run, const struct only_if *o);
/*
 * Before run time 0: prepare the clients, and wait until all servers that probes and clients ask
 * have answered once, for a bounded time. Only servers that did not answer are recorded.
 */
int observe__first_answers(struct run *run, struct error *err);
/*
 * Places may have changed: stop the probes and clients of those that left, start those of places
 * that joined.
 */
void observe__follow(struct run *run);
/* Start the probes whose step has begun. */
void observe__follow_probes(struct run *run);
void observe__free(struct run *run);
void observe__tick(struct run *run, int64_t now);    /* every 100 ms: rates, changes of claims */
void observe__traffic(struct run *run, int64_t now); /* when a bin has ended */
uint64_t observe__gaps(const struct run *run, int64_t *ret_held_up_ns);

/*
 * traffic.c: records bins of traffic, queues of listening sockets and the kernel's drops. Open it
 * when everything is attached, and call traffic__tick() every 100 ms. traffic__end() records the
 * rest, after the faults were disarmed.
 */
int traffic__open(struct run *run, struct error *err);
/* The run is joined at run time @now: there are no bins from before. */
void traffic__join(struct run *run, int64_t now);
void traffic__follow(struct run *run); /* the places have changed */
void traffic__tick(struct run *run, int64_t now);
void traffic__end(struct run *run, int64_t now);

void traffic__free(struct run *run);

/* privileges.c: after everything is attached, give up the privileges that were for that. */
int privileges__give_up(const struct run *run, struct error *err);

/* attend.c: a thread answers requests with the last status and @phase until attend__end(). */
void attend__begin(struct run *run, const char *phase);
void attend__end(struct run *run);

/*
 * existing.c: for faults that apply only to connections that exist when the fault begins. Begin:
 * tell the kernel about these connections; a reset ends them at once. End: remove them from the
 * kernel. Other faults are not changed.
 */
void existing__begin(struct run *run, struct fault_state *fs);
void existing__end(struct run *run, struct fault_state *fs);

/* await.c: true if the windows of a fault with `after` are known now, or if it is left out. */
bool await__event(struct run *run, struct fault_state *fs, int64_t now);

/* steps.c: the steps of the experiment. Nothing happens without `steps`. */
/* Find out which steps have ended, and begin the probes of the next ones. */
void run_steps__tick(struct run *run, int64_t now);
/* The run time at which all steps end; without steps, the end of the experiment. */
int64_t run_steps__end(const struct run *run);
/* @name is a step of the experiment. */
const struct step_time *run_steps__time(const struct run *run, const char *name);
/* Also true if @name is NULL. */
bool run_steps__has_begun(const struct run *run, const char *name);
/* {"NAME": true}: checks that have passed or failed at places of this node; a new reference. */
json_t *run_steps__checks(const struct run *run);
void run_steps__free(struct run *run);

/* processes.c: begin and end a fault of processes. Other faults are not changed. */
void processes__begin(struct run *run, struct fault_state *fs, int64_t t_ns);
void processes__end(struct run *run, struct fault_state *fs);
/* Record the first hit of a clock or disk fault if a process has met the fault by now. */
void processes__look_for_hit(struct run *run, struct fault_state *fs, int64_t now);

/*
 * hold.c: pause the @n processes @pids, and those that they fork meanwhile. Returns how many are
 * paused: less than @n if some have ended or are traced by another process. Negative errno: none is
 * paused.
 */
int hold__begin(const pid_t *pids, size_t n, struct hold **ret);
/* Let the processes continue. NULL is fine. */
void hold__end(struct hold *h);

/* translated.c: update dp_plan.dnat_addrs, but only as often as is cheap. True: it has changed. */
bool translated__look(struct run *run);
/* The same during the run. It also updates the data plane. */
void translated__tick(struct run *run);

/* analyst.c: start the process that reads the record, which is open. 0 or negative errno. */
int analyst__start(struct run *run);
/*
 * After the end event: wait until the process has written the report. If there is no process, start
 * one. Returns {summary (may be missing), code, error}; NULL: the process has died.
 */
json_t *analyst__report(struct run *run);
void analyst__free(struct run *run);
/* True if a guard fired; end_reason says which. */
bool guard__tick(struct run *run, int64_t now);

/*
 * scope.c: tell `chaos watch` which connections the faults apply to. What cannot be written is not
 * shown.
 */
void scope__publish(struct run *run);

/* status.c: the state of the run as JSON (run.h). */
int status__open(struct run *run, struct error *err);
void status__free(struct status *s);
/* Add to the last warnings. NULL is fine. */
void status__warn(struct status *s, const char *text);
/* @full: with the edges of each fault and the places of the members' file. */
json_t *status__json(struct run *run, int64_t now, bool full);
/*
 * Write it to its files: once a second, and at once when a fault, a member or the phase has
 * changed.
 */
void status__tick(struct run *run, int64_t now);
json_t *status__last(const struct status *s); /* borrowed; NULL: there was none */
/* The run has ended: write @phase, @status and @reason to the status files. */
void status__end(struct run *run, const char *phase, const char *status, const char *reason);

#endif
