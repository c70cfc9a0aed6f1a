// SPDX-License-Identifier: GPL-2.0-only
/*
 * run.c: the order of a run. run_here(), at the end of this file, goes through the stages in
 * the order in which they appear here:
 *
 *   1. set up      run directory, registry, lab, plan; attach the data plane; start the lab
 *   2. start       fix run time 0, begin the record, arm the faults, start probes, drop privileges,
 *                  start clients
 *   3. event loop  until the experiment is over, or something ends it early
 *   4. finish      disarm the faults, stop the clients, do the final reads
 *   5. tear down   restore the host, close the record
 *   6. report      without privileges
 *
 * The work is done by the injector (faults), the observer (probes, clients, traffic) and the
 * journal (time, events, outcome). This file only decides when.
 */
#include "run/run.h"
#include "inject/selection/members_file.h"
#include "judge/analysis/format.h"
#include "judge/verdict/verdict.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/os/sandbox.h"
#include "lib/log.h"
#include "lib/os/privilege.h"
#include "lib/os/process.h"
#include "observe/logs/collector.h"
#include "observe/observer.h"
#include "record/journal.h"
#include "run/control.h"
#include "run/guards.h"
#include "run/lab_events.h"
#include "run/remote/coordinator.h"
#include "run/run_event.h"
#include "run/status.h"
#include "run/steps.h"

#include <libgen.h>
#include <limits.h>
#include <poll.h>
#include <string.h>

enum {
	TICK_MS = 100,
	RESYNC_SETTLE_MS = 20, /* changes of devices and addresses come in bursts */
};

struct run {
	const struct experiment *e;
	const struct run_options *opts;
	char id[160];
	char *dir; /* absolute, or NULL if the run has no directory */
	int log_fd;
	bool lab_is_reused;

	/* In the order of their creation. After a failure, the later ones are NULL. */
	struct journal *journal;
	struct step_tracker *steps;
	struct run_status *status;
	struct registration *registration;
	struct control *control;
	struct lab *lab; /* NULL without a lab */
	struct injector *injector;
	struct observer *observer;
	struct analysis_worker *analysis; /* NULL without a directory */
	struct guards *guards;		  /* likewise */
	struct log_collector *logs;	  /* NULL if no log is followed */

	int64_t next_rotation_ns;     /* run time */
	int64_t next_worker_check_ns; /* CLOCK_MONOTONIC */
	bool ended_by_interrupt;      /* an interruption was its normal end */
	bool delay_line_failed;	      /* the process that queues delayed packets has died */
};

/* NULL if the run has no members file. */
static const struct members_file *members_file(const struct run *run)
{
	return injector__plan(run->injector)->selection->members;
}

/* Lets the control thread serve requests while this thread is busy in @phase. */
static void start_control_thread(struct run *run, const char *phase)
{
	if (run->control)
		control__start_thread(run->control, run_status__snapshot(run->status, phase));
}

/* Publishes which connections the faults apply to, for `chaos watch`. Errors are ignored. */
static void publish_scope(struct run *run)
{
	json_auto_t *scope = plan__scope(injector__plan(run->injector));

	registration__publish(run->registration, REGISTRY_SCOPE, scope);
}

/* ---- 1. set up ---- */

static void on_progress(void *arg, const char *what, size_t done, size_t of)
{
	const struct run_ui *ui = &((struct run *)arg)->opts->ui;

	if (ui->step)
		ui->step(ui->arg, what, done, of);
}

static int create_directory(struct run *run, struct error *err)
{
	int r;

	run__new_id(run->e->name, run->id, sizeof(run->id));
	if (run->opts->no_dir)
		return 0;
	r = run_dir__create(run->opts->out, run->id, sizeof(run->id), &run->dir, err);
	if (r)
		return r;
	journal__set_dir(run->journal, run->dir);
	run->analysis = analysis_worker__new(run->e, run->dir, run->opts->no_report);
	run->guards = guards__new(run->e, run->journal, run->analysis);
	if (run->opts->until_steady)
		guards__end_when_steady(run->guards);
	r = run_dir__populate(run->dir, run->e, &run->log_fd, err);
	if (r)
		return r;
	log__set_file(run->log_fd);
	return 0;
}

static int register_run(struct run *run, struct error *err)
{
	json_auto_t *info =
		json_pack("{s:s,s:i,s:s*,s:o,s:I,s:s*}", "name", run->e->name, "pid", (int)getpid(),
			  "dir", run->dir, "file", json_utf8(run->e->file), "started_realtime_ns",
			  (json_int_t)clock__realtime(), "node", run->opts->node);
	int r;

	r = registration__create(run->id, info, &run->registration, err);
	if (r)
		return r;
	run_status__set_registration(run->status, run->registration);
	run->control =
		control__new(run->registration, run->journal, run->opts->stop, run->opts->wake_fd);
	return 0;
}

static size_t expedite_rcu_from(const struct run_options *opts)
{
	if (opts->rcu == DP_RCU_ON)
		return 1;
	return opts->rcu == DP_RCU_AUTO && !opts->node ? DP_MANY_DEVICES : 0;
}

/* The plan can be large, so the limit must be in force before it is built. */
static int limit_memory(const struct run *run, struct error *err)
{
	struct members_file *m;
	int r = members_file__open(run->opts->members, run->e, &m, err);

	if (r)
		return r;
	r = m->limits.run ? process__limit_memory(m->limits.run, false) : 0;
	members_file__close(m);
	return r ? err__set(err, r, "cannot limit the memory of the run: %s", strerror(-r)) : 0;
}

static int create_injector_and_observer(struct run *run, struct error *err)
{
	const struct run_coordinator *coordinator = run->opts->coordinator;
	const struct injector_config cfg = {
		.e = run->e,
		.journal = run->journal,
		.run_id = run->id,
		.lab = run->lab,
		.step_times = step_tracker__times(run->steps),
		.members_file = run->opts->members,
		.coordinated = run->opts->node && run->opts->members,
		.pin_dir = run->opts->pin_dir,
		.mode = run->opts->mode,
		.queue = run->opts->queue,
		.streams_fd = run->opts->streams_fd,
		.expedite_rcu_from = expedite_rcu_from(run->opts),
		.progress = on_progress,
		.progress_arg = run,
	};
	int r = run->opts->members ? limit_memory(run, err) : 0;

	if (r)
		return r;
	r = injector__new(&cfg, &run->injector, err);
	if (r)
		return r;
	run->observer = observer__new(&(struct observer_config){
		.e = run->e,
		.lab = run->lab,
		.lab_is_reused = run->lab_is_reused,
		.journal = run->journal,
		.selection = injector__plan(run->injector)->selection,
		.step_times = step_tracker__times(run->steps),
		.node = run->opts->node,
		.heap_bytes = members_file(run) ? members_file(run)->limits.heap : 0,
		.run_number = coordinator ? coordinator->run_number : 0,
		.exchange_reads = coordinator ? coordinator->exchange_reads : NULL,
		.lock_reads = coordinator ? coordinator->lock_reads : NULL,
		.unlock_reads = coordinator ? coordinator->unlock_reads : NULL,
		.await_machines = coordinator ? coordinator->await_machines : NULL,
		.exchange_arg = coordinator ? coordinator->arg : NULL,
		.signal = run->opts->stop,
		.cancel = control__cancel_flag(run->control),
	});
	run_status__set_sources(run->status, run->injector, run->observer);
	return 0;
}

static int set_up(struct run *run, struct error *err)
{
	struct injector_hooks hooks;
	int r;

	r = create_directory(run, err);
	if (r)
		return r;
	r = register_run(run, err);
	if (r)
		return r;
	run->lab_is_reused = run->opts->shared_lab && *run->opts->shared_lab;
	if (run->lab_is_reused) {
		start_control_thread(run, PHASE_LAB);
		run->lab = TAKE_PTR(*run->opts->shared_lab);
	} else if (run->e->has_lab) {
		start_control_thread(run, PHASE_LAB);
		r = lab__create(run->e, run->dir, on_progress, run, &run->lab, err);
		if (r)
			return r;
	}
	r = create_injector_and_observer(run, err);
	if (r)
		return r;

	/* Attach before the first server starts. Faults have no effect until they are armed. */
	hooks = observer__hooks(run->observer);
	r = injector__attach(run->injector, &hooks, err);
	if (r)
		return r;
	r = observer__attach(run->observer, injector__dataplane(run->injector), run->id, err);
	if (r)
		return r;
	publish_scope(run);

	if (run->lab_is_reused) {
		lab_events__resume(run->lab, run->e, run->journal);
		return 0;
	}
	return lab_events__start(run->lab, run->e, run->journal, control__cancel_flag(run->control),
				 on_progress, run, err);
}

/* ---- waiting for events, before and after run time 0 ---- */

/* Ends the run and returns true if a probe or a client process has died. */
static bool check_workers(struct run *run)
{
	if (!observer__check_failed(run->observer))
		return false;
	journal__impair_now(run->journal, IMPAIRMENT_WORKER_LOST, NULL, "%s",
			    journal__reason(run->journal));
	return true;
}

/* Like check_workers(), but at most once a second. */
static bool worker_failed(struct run *run)
{
	int64_t now = clock__now();

	if (now < run->next_worker_check_ns)
		return false;
	run->next_worker_check_ns = now + NS_PER_S;
	return check_workers(run);
}

static void set_view(struct run *run, const json_t *view)
{
	observer__set_view(run->observer, view);
	injector__set_view(run->injector, view);
}

/* Applies the coordinator's messages. Ends the run and returns true if the coordinator is gone. */
static bool lost_coordinator(struct run *run)
{
	const struct run_coordinator *c = run->opts->coordinator;
	json_auto_t *view = NULL;
	struct error err = {0};

	if (c && c->poll(c->arg, journal__start_realtime(run->journal), &view, &err)) {
		journal__end(run->journal, RUN_FAILED, "%s", err.msg);
		return true;
	}
	if (view)
		set_view(run, view);
	return false;
}

/* Returns true if the run must end now. The journal then has the reason. */
static bool must_end(struct run *run)
{
	struct journal *j = run->journal;

	if (*run->opts->stop)
		journal__end(j, RUN_INTERRUPTED, "SIG%s", sigabbrev_np(*run->opts->stop) ?: "?");
	else if (control__stop_requested(run->control))
		journal__end(j, RUN_INTERRUPTED, "chaos stop");
	else if (journal__check_failed(j) || lost_coordinator(run))
		return true;
	else if (run->delay_line_failed)
		journal__end(j, RUN_FAILED, "the process that queues delayed packets has died");
	else
		return worker_failed(run);
	return true;
}

/* Returns false if the selectors match more than maxEndpoints allows, which aborts the run. */
static bool reconcile(struct run *run)
{
	struct error err = {0};
	bool scope_changed;
	int r = injector__reconcile(run->injector, &scope_changed, &err);

	if (scope_changed)
		publish_scope(run);
	/* In a cluster, the agent passes on what the other nodes observe and decide. */
	if (members_file(run) && !run->opts->coordinator)
		set_view(run, json_object_get(members_file(run)->root, "view"));
	if (!r)
		return true;
	journal__note(run->journal, NOTE_ERROR, "%s", err.msg);
	journal__end(run->journal, RUN_ABORTED, "%s", err.msg);
	return false;
}

static int64_t earlier(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

/* Waits until run time @until, or until the selectors are due to be matched, or for an event. */
static void wait_for_events(struct run *run, int64_t now, int64_t until)
{
	enum { SIGNAL, CONTROL, DEVICES, LAB, DELAY_LINE, PROCESSES, MEMBERS_FILE, COORDINATOR };
	const int64_t left = earlier(until, injector__next_reconcile(run->injector)) - now;
	const struct injector_fds injector = injector__fds(run->injector);
	struct pollfd fds[] = {
		[SIGNAL] = {.fd = run->opts->wake_fd, .events = POLLIN},
		[CONTROL] = {.fd = registration__fd(run->registration), .events = POLLIN},
		[DEVICES] = {.fd = injector.devices, .events = POLLIN},
		[LAB] = {.fd = run->lab ? lab__event_fd(run->lab) : -1, .events = POLLIN},
		[DELAY_LINE] = {.fd = injector.failure, .events = POLLIN},
		/* These only end the wait; reconcile() and must_end() read them. */
		[PROCESSES] = {.fd = injector.processes, .events = POLLIN},
		[MEMBERS_FILE] = {.fd = injector.members_file, .events = POLLIN},
		[COORDINATOR] = {.fd = run->opts->coordinator ? run->opts->coordinator->fd : -1,
				 .events = POLLIN},
	};

	if (poll(fds, ARRAY_SIZE(fds), left <= 0 ? 0 : (int)((left + NS_PER_MS - 1) / NS_PER_MS)) <=
	    0)
		return;
	if (fds[CONTROL].revents) {
		json_auto_t *status = run_status__json(run->status, journal__now(run->journal));

		control__serve(run->control, status);
	}
	if (fds[DEVICES].revents) {
		poll(NULL, 0, RESYNC_SETTLE_MS);
		injector__resync(run->injector);
		observer__addresses_changed(run->observer);
	}
	if (fds[LAB].revents)
		lab_events__record_exits(run->lab, run->journal, run->observer);
	run->delay_line_failed |= fds[DELAY_LINE].revents != 0;
}

/* ---- 2. start ---- */

/* Writes the "run" event and starts the analysis worker, unless that is done already. */
static int begin_record(struct run *run, struct error *err)
{
	int r;

	if (!run->dir || journal__is_recording(run->journal))
		return 0;
	r = journal__begin(run->journal,
			   run_event__build(run->e, run->id, run->opts->node, run->journal,
					    run->injector, run->observer),
			   err);
	if (r)
		return r;
	if (!run->e->n_guards && run->opts->no_report)
		return 0;
	r = analysis_worker__start(run->analysis);
	return r ? err__set(err, r, "cannot start a process: %s", strerror(-r)) : 0;
}

static void arm(struct run *run, int64_t now)
{
	step_tracker__tick(run->steps, members_file(run), run->observer, now);
	injector__arm(run->injector, now);
}

/* Run time 0 is when all servers have responded. */
static int start_when_ready(struct run *run, struct error *err)
{
	int r;

	/* Open the record first: some probes start during the warm-up, and write to it later. */
	r = journal__open(run->journal, err);
	if (r)
		return r;
	r = observer__warm_up(run->observer, err);
	if (r)
		return r;
	control__stop_thread(run->control);

	/* Both the record and the kernel's windows count from now. */
	journal__start_now(run->journal);
	/* Arm the faults first, because starting the analysis and the probes may take long. */
	arm(run, journal__now(run->journal));
	return begin_record(run, err);
}

/*
 * Waits until the agents have written a start to the members file. Returns false if the run ends.
 */
static bool await_agreed_start(struct run *run)
{
	const struct members_file *members = members_file(run);

	journal__show_phase(run->journal, PHASE_ARMED);
	while (!members || !members->start_ns) {
		journal__start_now(run->journal);
		if (must_end(run) || !reconcile(run))
			return false;
		run_status__tick(run->status, 0);
		if (!members || !members->start_ns)
			wait_for_events(run, 0, NS_PER_S);
	}
	journal__start_synchronized(run->journal, members->start_ns,
				    json__integer(members->root, "start_monotonic_ns",
						  clock__from_realtime(members->start_ns)));
	return true;
}

/* Returns false if the run ends before run time 0. */
static bool await_time_zero(struct run *run)
{
	int64_t now;

	journal__show_phase(run->journal, PHASE_ARMED);
	while ((now = journal__now(run->journal)) < 0) {
		if (must_end(run) || !reconcile(run))
			return false;
		injector__renew_lease(run->injector, now);
		run_status__tick(run->status, now);
		wait_for_events(run, now, earlier(now + TICK_MS * NS_PER_MS, 0));
	}
	journal__show_phase(run->journal, "");
	return true;
}

/*
 * If the start is in the future, the kernel activates the faults on its own while we wait. If it is
 * in the past, this process joins the run at the point where it should be by now. Returns false if
 * the run ends before it has started.
 */
static bool await_scheduled_start(struct run *run)
{
	int64_t now;

	if (run->opts->start_in_members && !await_agreed_start(run))
		return false;
	now = journal__now(run->journal);
	if (now > 0)
		journal__set_joined(run->journal, now);
	arm(run, now);
	injector__take_over(run->injector);
	if (now <= 0)
		return await_time_zero(run);
	journal__log(run->journal, now, "joined %.3f s after the start", (double)now / NS_PER_S);
	injector__report_gap(run->injector);
	return true;
}

/*
 * A coordinator starts no fault unless the probes and clients of every machine could be prepared.
 */
static int prepare_for_coordinator(struct run *run, struct error *err)
{
	int r = journal__open(run->journal, err);

	if (r)
		return r;
	return observer__warm_up(run->observer, err);
}

/* Starts a run whose run time 0 is set from outside. Returns 1 if the run ends before then. */
static int start_on_schedule(struct run *run, struct error *err)
{
	int r;

	r = run->opts->coordinator ? prepare_for_coordinator(run, err) : 0;
	if (r)
		return r;
	control__stop_thread(run->control);
	if (!await_scheduled_start(run)) {
		/* The record of such a run begins and ends now. */
		journal__start_now(run->journal);
		return 1;
	}
	r = run->opts->coordinator ? 0 : observer__prepare_clients(run->observer, err);
	if (r)
		return r;
	return begin_record(run, err);
}

static void follow_logs(struct run *run)
{
	if (run->dir && run->e->logs)
		run->logs = log_collector__start(injector__plan(run->injector)->selection,
						 run->journal);
}

/* Returns 1 if the run has ended before run time 0. */
static int start(struct run *run, struct error *err)
{
	const struct run_options *opts = run->opts;
	int r;

	if (opts->start_realtime_ns || opts->start_in_members)
		r = start_on_schedule(run, err);
	else
		r = start_when_ready(run, err);
	if (r)
		return r;
	r = observer__start_probes(run->observer, err);
	if (r)
		return r;
	follow_logs(run);
	injector__inspect_processes(run->injector);
	r = run__drop_privileges(run->e, run->dir, opts->last, err);
	if (r)
		return r;
	return observer__start_clients(run->observer, err);
}

/* ---- 3. event loop ---- */

/* Runs ten times a second. */
static void tick(struct run *run, int64_t now)
{
	const struct run_ui *ui = &run->opts->ui;

	observer__tick(run->observer, now);
	if (run->lab)
		lab__poll(run->lab);
	if (now >= run->next_rotation_ns) {
		run->next_rotation_ns = now + NS_PER_S;
		lab_events__rotate_logs(run->lab, run->journal);
	}
	log_collector__check_access(run->logs, members_file(run));
	injector__follow_changes(run->injector);
	if (ui->tick) {
		json_auto_t *status = run_status__json(run->status, now);

		ui->tick(ui->arg, status);
	}
}

/* On return, the journal has the outcome of the run. */
static void event_loop(struct run *run)
{
	int64_t now = journal__now(run->journal), next_tick = 0, next;

	observer__start_sampling(run->observer, now);
	for (;; now = journal__now(run->journal)) {
		if (must_end(run)) {
			if (journal__outcome(run->journal) == RUN_FAILED)
				journal__log(run->journal, now, "%s",
					     journal__reason(run->journal));
			return;
		}
		step_tracker__tick(run->steps, members_file(run), run->observer, now);
		if (!run->e->until_stopped && now >= step_tracker__end(run->steps))
			break;
		/* The faults that are due at the start do not wait for a scan of the host. */
		if (next_tick && !reconcile(run))
			return;
		injector__tick(run->injector, now);
		run_status__tick(run->status, now);
		observer__sample(run->observer, now);
		if (now >= next_tick) {
			tick(run, now);
			next_tick = now + TICK_MS * NS_PER_MS;
			if (run->guards && guards__tick(run->guards, run->injector, now))
				return;
		}
		next = earlier(injector__next_tick(run->injector, now),
			       observer__next_sample(run->observer));
		wait_for_events(run, now, earlier(next, next_tick));
	}
	/*
	 * A StatusCheck that fails in the last second must still abort its Workflow. With clients, that
	 * would only cost the final reads.
	 */
	if (run->guards && run->e->n_guards && members_file(run) && !run->e->n_workloads) {
		injector__tick(run->injector, now);
		if (guards__finish(run->guards, run->injector, now))
			return;
	}
	journal__end(run->journal, RUN_COMPLETE, "%s", "");
}

/* ---- 4. finish ---- */

static void finish(struct run *run, struct run_result *ret)
{
	struct journal *j = run->journal;
	int64_t now;

	/*
	 * Disarm first, with a single store to memory. Everything that needs the network follows.
	 */
	injector__disarm(run->injector);
	now = journal__now(j);
	/* The timeline of an interrupted run ends now, not when its clients have timed out. */
	if (journal__outcome(j) != RUN_COMPLETE)
		journal__enter_phase(j, "final");
	injector__finish(run->injector, now,
			 run->e->until_stopped ? now : earlier(now, step_tracker__end(run->steps)));
	lab_events__check_restarts(run->lab, j);
	observer__finish_traffic(run->observer, journal__now(j));
	ret->faults = injector__results(run->injector);
	run_status__tick(run->status, journal__now(j));

	start_control_thread(run, "final");
	observer__stop_clients(run->observer);
	/* Clients may have died since the last check, or failed to exit. */
	if (journal__outcome(j) == RUN_COMPLETE)
		check_workers(run);
	journal__enter_phase(j, "final");
	if (journal__outcome(j) == RUN_COMPLETE && observer__read_final(run->observer) &&
	    !check_workers(run) && *control__cancel_flag(run->control))
		journal__end(j, RUN_INTERRUPTED, "stopped during the final reads of the servers");
	/* A server may crash while the system settles, and the final reads would not tell. */
	if (journal__outcome(j) == RUN_COMPLETE) {
		lab_events__record_exits(run->lab, j, NULL);
		injector__record_exits(run->injector);
	}
}

/* Stages 2 to 4. */
static int run_experiment(struct run *run, struct run_result *ret, struct error *err)
{
	int r = start(run, err);

	if (r < 0) {
		injector__disarm(run->injector);
		return r;
	}
	if (r > 0)
		return 0;
	event_loop(run);
	finish(run, ret);
	/* An endless run has no other end, so its record is complete. */
	run->ended_by_interrupt =
		run->e->endless && journal__outcome(run->journal) == RUN_INTERRUPTED;
	if (run->ended_by_interrupt)
		journal__end(run->journal, RUN_COMPLETE, "%s", "");
	return 0;
}

/* ---- 5. tear down ---- */

/* Makes the journal and @err agree on why the run has ended. @r is the result of stages 1 to 4. */
static void note_failure(struct run *run, int r, struct error *err)
{
	const enum run_end end = journal__outcome(run->journal);
	const bool stopped = (*run->opts->stop || control__stop_requested(run->control)) &&
			     (r == -EINTR || r == -ECANCELED);

	if (r)
		journal__end(run->journal, stopped ? RUN_INTERRUPTED : RUN_FAILED, "%s", err->msg);
	else if (end == RUN_FAILED || end == RUN_ABORTED)
		err__set(err, -EIO, "%s", journal__reason(run->journal));
}

/* Restores the host, starting with the faults. It may be called again. */
static void tear_down(struct run *run)
{
	injector__disarm(run->injector);
	observer__detach(run->observer);
	injector__detach(run->injector);
	log_collector__stop(TAKE_PTR(run->logs));
	if (run->lab && run->opts->shared_lab && journal__outcome(run->journal) == RUN_COMPLETE)
		*run->opts->shared_lab = TAKE_PTR(run->lab);
	lab__destroy(TAKE_PTR(run->lab));
}

static void finish_record(struct run *run, const struct sampling_losses *losses)
{
	struct error ignored = {0};

	/* A run that failed early gets a record too, if it has a directory. */
	if (!begin_record(run, &ignored))
		journal__finish(run->journal, losses);
}

/* A rejected experiment leaves no directory behind. */
static void remove_directory(struct run *run)
{
	if (!run->dir)
		return;
	log__set_file(-1);
	journal__set_dir(run->journal, NULL);
	run_dir__remove(run->dir);
	free(TAKE_PTR(run->dir));
}

/* ---- 6. report ---- */

/* Permits writes only to the run directory, and to where other processes read the status. */
static int confine_report(const struct run *run)
{
	_cleanup_free_ char *live = run->opts->live ? xstrdup(run->opts->live) : NULL;
	char state[PATH_MAX];
	const char *const directories[] = {run->dir, registry__dir(state, sizeof(state)),
					   live ? dirname(live) : NULL};

	return sandbox__enter(directories, ARRAY_SIZE(directories));
}

/* Writes the report. If that fails, the summary is still computed for the terminal. */
static void write_report(struct run *run, struct run_result *ret, struct error *err)
{
	json_auto_t *result = NULL;
	const char *reason = "the process that writes it has died";
	int code = -EIO;

	if (!run->dir)
		return;
	if (!run->opts->no_report) {
		result = analysis_worker__report(run->analysis);
		json_unpack(result, "{s:i,s:s}", "code", &code, "error", &reason);
		ret->summary = json_incref(json_object_get(result, "summary"));
		ret->report_failed = code != 0;
	}
	/* If the run has already failed, keep that error, which is more important. */
	if (ret->report_failed && err->msg[0])
		log_warn("no report: %s", reason);
	else if (ret->report_failed)
		err__set(err, code, "no report: %s", reason);
	ret->dir = TAKE_PTR(run->dir);
}

static int exit_status(const struct run *run, const struct run_result *res)
{
	if (res->report_failed) /* the verdict is not available to anyone */
		return EXIT_RUNTIME;
	if (journal__outcome(run->journal) == RUN_INTERRUPTED || run->ended_by_interrupt)
		return EXIT_INTERRUPTED;
	if (journal__outcome(run->journal) != RUN_COMPLETE)
		return EXIT_RUNTIME;
	if (!res->summary)
		return EXIT_PASS;
	return summary__verdict(res->summary) == VERDICT_PASS ? EXIT_PASS : EXIT_EXPECTATION;
}

static void report(struct run *run, struct run_result *ret, struct error *err)
{
	const struct run_options *opts = run->opts;

	run_status__end(run->status, PHASE_REPORT);
	start_control_thread(run, PHASE_REPORT);
	if (opts->ended && ret->faults)
		opts->ended(opts->ended_arg, ret->faults);
	/* Drop all privileges first, because the record contains text from the servers. */
	if (opts->last && confine_report(run))
		log_warn("the report is written with all privileges");
	write_report(run, ret, err);
	run_status__end(run->status, "end");
	if (!opts->last)
		privilege__restore();
}

/* ---- the whole run ---- */

static void run__free(struct run *run)
{
	tear_down(run);
	control__stop_thread(run->control);
	guards__free(run->guards);
	analysis_worker__free(run->analysis);
	observer__free(run->observer);
	injector__free(run->injector);
	step_tracker__free(run->steps);
	control__free(run->control);
	run_status__free(run->status);
	journal__free(run->journal);
	registration__remove(run->registration);
	log__set_file(-1);
	safe_close(run->log_fd);
	free(run->dir);
}

static int run_here(const struct experiment *e, const struct run_options *opts,
		    struct run_result *ret, struct error *err)
{
	_cleanup_(run__free) struct run run = {.e = e, .opts = opts, .log_fd = -1};
	struct sampling_losses losses;
	bool rejected;
	int r;

	run.journal = journal__new(opts->ui.event, opts->ui.arg);
	journal__start_at(run.journal, opts->start_realtime_ns);
	run.steps = step_tracker__new(e, run.journal);
	r = run_status__open(e, run.journal, opts->live, &run.status, err);
	if (r)
		return EXIT_RUNTIME;
	run_status__set_watch(run.status, opts->watch, opts->watch_arg);
	if (run__is_over(e, opts, &ret->ended_ago_ns)) {
		journal__end(run.journal, RUN_COMPLETE, "it was over before it could start here");
		run_status__end(run.status, "end");
		return EXIT_PASS;
	}

	r = set_up(&run, err);
	/* The experiment is invalid, and nothing was attached. */
	rejected = r == -EINVAL && !injector__dataplane(run.injector);
	if (!opts->start_realtime_ns)
		journal__start_now(run.journal);
	if (r == 0)
		r = run_experiment(&run, ret, err);

	note_failure(&run, r, err);
	if (journal__impairment(run.journal))
		ret->impairment = xstrdup(journal__impairment(run.journal));
	ret->warnings = json_incref(journal__warnings(run.journal));
	losses = observer__losses(run.observer);
	/* A short run may have ended before its first tick. */
	lab_events__rotate_logs(run.lab, run.journal);
	lab_events__note_discarded_logs(run.lab, run.journal);
	tear_down(&run);
	if (rejected)
		remove_directory(&run);
	else
		finish_record(&run, &losses);

	report(&run, ret, err);
	return rejected ? EXIT_USAGE : exit_status(&run, ret);
}

int run__execute(const struct experiment *e, const struct run_options *opts, struct run_result *ret,
		 struct error *err)
{
	return experiment__is_coordinated(e) ? coordinator__run(e, opts, ret, err)
					     : run_here(e, opts, ret, err);
}

bool run__is_over(const struct experiment *e, const struct run_options *opts, int64_t *ret_since_ns)
{
	int64_t since;

	if (!opts->start_realtime_ns || e->until_stopped)
		return false;
	since = clock__now() - clock__from_realtime(opts->start_realtime_ns) - e->duration_ns;
	if (since < 0)
		return false;
	*ret_since_ns = since;
	return true;
}

void run_result__reset(struct run_result *r)
{
	free(r->dir);
	free(r->impairment);
	json_decref(r->warnings);
	json_decref(r->summary);
	json_decref(r->faults);
	*r = (struct run_result){0};
}
