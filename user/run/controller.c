// SPDX-License-Identifier: GPL-2.0-only
/* controller.c: a run from its preparation to its report. */
#include "run/internal.h"

#include "judge/verdict/verdict.h"
#include "lib/log.h"
#include "lib/confine.h"
#include "lib/privilege.h"
#include "lib/secret.h"
#include "record/fields.h"

#include <libgen.h>
#include <limits.h>
#include <stdarg.h>
#include <string.h>

enum { READY_LINES = 10 }; /* of a larger lab, only the number of ready nodes is shown */

/* Keep an event until the record is open. */
static void record_early(struct run *run, const char *type, json_t *fields)
{
	json_array_append_new(run->early,
			      json_pack("[I,s,o]", (json_int_t)clock__now(), type, fields));
}

void run__record(struct run *run, const char *type, int64_t t_ns, json_t *fields)
{
	if (run->rec)
		recorder__event(run->rec, type, run->t0_ns + t_ns, fields);
	else if (run->dir)
		record_early(run, type, fields);
	else
		json_decref(fields);
}

void run__say(struct run *run, int64_t t_ns, const char *fmt, ...)
{
	char text[512];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	log_debug("%+.3fs %s", (double)t_ns / NS_PER_S, text);
	if (run->opts->ui.event)
		run->opts->ui.event(run->opts->ui.arg, t_ns, text);
}

void run__note(struct run *run, const char *level, const char *fmt, ...)
{
	json_t *o = json_object();
	char text[512];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	/* Hide secrets here: `chaos status` shows the text too, and does not know them. */
	secret__hide(text, strlen(text));
	fields__string(o, "level", level);
	fields__string(o, "text", text);
	run__record(run, "note", run__time(run), o);
	if (strcmp(level, "info") != 0)
		status__warn(run->status, text);
	run__say(run, run__time(run), "%s", text);
}

static int open_recorder(struct run *run, struct error *err)
{
	size_t i;
	json_t *ev;
	int r;

	if (!run->dir || run->rec)
		return 0;
	r = run->recorder ? 0 : recorder__open(run->dir, &run->recorder, err);
	if (r)
		return r;
	recorder__start(run->recorder, run->t0_ns);
	run->rec = run->recorder;
	r = recorder__event(run->rec, "run", run->t0_ns, meta__run_event(run));
	json_array_foreach(run->early, i, ev)
		recorder__event(run->rec, json_string_value(json_array_get(ev, 1)),
				json_integer_value(json_array_get(ev, 0)),
				json_incref(json_array_get(ev, 2)));
	if (r)
		return err__set(err, r, "cannot record into `%s`: %s", run->dir, strerror(-r));
	if (run->e->n_guards || !run->opts->no_report)
		r = analyst__start(run);
	return r ? err__set(err, r, "cannot start a process: %s", strerror(-r)) : 0;
}

static void on_progress(void *arg, const char *what, size_t done, size_t of)
{
	const struct run_ui *ui = &((struct run *)arg)->opts->ui;

	if (ui->step)
		ui->step(ui->arg, what, done, of);
}

static void on_notice(void *arg, const char *message)
{
	struct run *run = arg;

	run__say(run, run->dp ? run__time(run) : 0, "%s", message);
}

static void on_ready(const char *node, void *arg)
{
	struct run *run = arg;

	record_early(run, "node", json_pack("{s:s,s:s}", "node", node, "event", "ready"));
	if (run->e->n_nodes <= READY_LINES)
		run__say(run, 0, "%s: ready", node);
	else
		on_progress(run, "nodes are ready", ++run->n_ready, run->e->n_nodes);
}

static int start_lab(struct run *run, struct error *err)
{
	if (!run->lab)
		return 0;
	record_early(run, "phase", json_pack("{s:s}", "phase", PHASE_LAB));
	for (size_t i = 0; i < run->e->n_nodes; i++)
		record_early(
			run, "node",
			json_pack("{s:s,s:s}", "node", run->e->nodes[i].name, "event", "started"));
	return lab__start(run->lab, err)
		       ?: lab__wait_ready(run->lab, &run->halt, on_ready, run, err);
}

int run__resync(struct run *run, bool changed)
{
	struct error err = {0};
	int r = dataplane__resync(run->dp, changed, &err);

	if (r < 0 || err.msg[0])
		run__note(run, "warning", "%s", err.msg);
	return r;
}

void run__set_phase(struct run *run, const char *phase)
{
	if (!strcmp(run->phase, phase))
		return;
	run->phase = phase;
	run__record(run, "phase", run__time(run), json_pack("{s:s}", "phase", phase));
}

/* Tell the user about packets that were lost without a fault, or passed in spite of one. */
static void check_losses(struct run *run)
{
	struct dp_line_stats s = {0};
	struct chaos_stats all = {0};

	dataplane__line_stats(run->dp, &s);
	dataplane__stats(run->dp, &all);
	if (s.overflowed)
		run__note(
			run, "warning",
			"the delay line was full: it dropped %llu packets that no fault should drop",
			(unsigned long long)s.overflowed);
	if (s.no_line)
		run__note(
			run, "warning",
			"%llu packets passed without the effect of their fault, because there was no delay line",
			(unsigned long long)s.no_line);
	/*
	 * Without room for a counter, only a partition still acts on a packet. Other faults let it
	 * pass.
	 */
	if (all.edge_overflow)
		run__note(
			run, "warning",
			"%llu packets were not counted, and most faults had no effect on them: there was no room for more counters",
			(unsigned long long)all.edge_overflow);
}

/* First disarm all faults, by one store to memory. Then do what needs the network. */
static void end_faults(struct run *run)
{
	int64_t now;

	dataplane__disarm(run->dp);
	now = run__time(run);
	timeline__tick(run, now);
	timeline__end(run, now < run_steps__end(run) || run->e->until_stopped
				   ? now
				   : run_steps__end(run));
	check_losses(run);
	traffic__end(run, run__time(run));
}

static void keep_fault_counts(const struct run *run, struct run_result *ret)
{
	ret->faults = json_array();
	for (const struct fault_state *fs = run->faults; fs->f; fs++) {
		const bool packets = !fault__is_process(fs->f);
		json_t *o;

		/* A fault with only_if has never begun if its endpoint did not have the role. */
		if (packets && fs->f->only_if.resource && fs->cleared_ns < 0)
			continue;
		o = packets ? json_pack("{s:s,s:I,s:I}", "name", fs->f->name, "matched",
					(json_int_t)fs->total.matched, "dropped",
					(json_int_t)fs->total.dropped)
			    : json_pack("{s:s,s:I}", "name", fs->f->name, "processes",
					(json_int_t)fs->processes);
		if (packets)
			json_object_update_new(o, timeline__counts(run, fs));
		json_array_append_new(ret->faults, o);
	}
}

/*
 * The start was given as an instant. If it is in the future, the kernel switches the faults on by
 * itself and we wait; false: the run ended before it began. If it is in the past, the run is joined
 * at the point where it should be now.
 */
static bool wait_for_start(struct run *run)
{
	int64_t now;

	if (run->opts->start_in_members && !loop__wait_agreed(run)) {
		run->t0_ns = clock__now();
		return false;
	}
	now = run__time(run);
	if (now > 0)
		run->joined_ns = now;
	timeline__prime(run, now);
	dataplane__arm(run->dp, run->t0_ns);
	run->took_over = dataplane__take_over(run->dp);
	if (run->joined_ns) {
		traffic__join(run, now);
		run__say(run, now, "joined %.3f s after the start", (double)now / NS_PER_S);
		follow__say_gap(run->follow);
	} else if (!loop__wait_start(run)) {
		/* The record of such a run begins and ends now. */
		run->t0_ns = clock__now();
		run->start_realtime_ns = 0;
		return false;
	}
	return true;
}

void run__end(struct run *run, const char *status, const char *fmt, ...)
{
	char *why = run->end_reason;
	va_list ap;
	size_t n;

	va_start(ap, fmt);
	vsnprintf(why, sizeof(run->end_reason), fmt, ap);
	va_end(ap);
	/* The reason is shown inside sentences. More lines are from a server's log. */
	n = strcspn(why, "\n");
	n -= why[n] && n && why[n - 1] == ':';
	why[n] = '\0';
	secret__hide(why, n);
	run->end_status = status;
}

static int run_to_end(struct run *run, struct run_result *ret, struct error *err)
{
	bool given = run->opts->start_realtime_ns || run->opts->start_in_members;
	int r;

	if (given) {
		attend__end(run);
		if (!wait_for_start(run))
			return 0;
		r = observe__open_loads(run, 0, err);
	} else {
		/* Open the recorder first: some probes start here, and record later. */
		r = run->dir ? recorder__open(run->dir, &run->recorder, err) : 0;
		r = r ?: observe__first_answers(run, err);
		attend__end(run);
		/* Run time 0: the record and the kernel's windows count from this instant. */
		run->t0_ns = clock__now();
	}
	r = r ?: open_recorder(run, err);
	/* Arm the faults before the probes start: in many places, that takes long. */
	if (!r && !given) {
		timeline__prime(run, run__time(run));
		dataplane__arm(run->dp, run->t0_ns);
	}
	r = r ?: observe__start_probes(run, err) ?: privileges__give_up(run, err)
				?: observe__begin_loads(run, err);
	if (r) {
		dataplane__disarm(run->dp);
		return r;
	}
	loop__run(run);
	end_faults(run);
	keep_fault_counts(run, ret);
	status__tick(run, run__time(run));
	attend__begin(run, "final");
	observe__stop_loads(run);
	/* Clients may have died since the last look, or did not end. */
	run->next_check_ns = 0;
	if (!strcmp(run->end_status, "complete"))
		observe__has_failed(run);
	run__set_phase(run, "final"); /* after the end of the experiment's time */
	if (!strcmp(run->end_status, "complete") && observe__has_final(run)) {
		run__say(run, run__time(run), "reading the final data of the servers");
		observe__final(run);
		if (run->halt)
			run__end(run, "interrupted",
				 "stopped while it read the final data of the servers");
	}
	return 0;
}

static int register_run(struct run *run, struct error *err)
{
	json_auto_t *info =
		json_pack("{s:s,s:i,s:s*,s:s,s:I,s:s*}", "name", run->e->name, "pid", (int)getpid(),
			  "dir", run->dir, "file", run->e->file, "started_realtime_ns",
			  (json_int_t)clock__realtime(), "node", run->opts->node);

	return registration__create(run->id, info, &run->state, err);
}

void scope__publish(struct run *run)
{
	json_auto_t *scope = plan__scope(run->plan);

	registration__publish(run->state, REGISTRY_SCOPE, scope);
}

static int prepare(struct run *run, struct error *err)
{
	struct dp_plan *dp;
	int r = rundir__create(run, err) ?: register_run(run, err);

	if (!r && run->e->has_lab) {
		attend__begin(run, PHASE_LAB);
		r = lab__create(run->e, run->dir, on_progress, run, &run->lab, err);
	}
	r = r ?: plan__build(run->e, run->lab, run->opts->members, &run->plan, err);
	if (r)
		return r;
	timeline__init(run);
	run_places__open(run);
	dp = &run->plan->dp;
	dp->mode = run->opts->mode;
	dp->queue = run->opts->hold;
	/* Count traffic only if it is recorded: counting costs time for each packet. */
	dp->count_traffic = run->dir;
	dp->traffic_bin_ns = run->dir ? (uint64_t)run->e->traffic_bin_ns : 0;
	dp->pin_dir = run->opts->keep;
	dp->progress = on_progress;
	dp->notify = on_notice;
	dp->progress_arg = run;
	dp->expedite_rcu =
		run->opts->rcu == DP_RCU_ON || (run->opts->rcu == DP_RCU_AUTO && !run->opts->node);
	translated__look(run);
	/* Attached before the first server starts. Faults have no effect before they are armed. */
	r = dataplane__open(dp, &run->dp, err);
	if (!r && run->dir)
		r = traffic__open(run, err);
	r = r ?: follow__open(run, err) ?: capture__open(run, err);
	if (!r)
		scope__publish(run);
	return r;
}

/* Take everything down, the data plane first. */
static void teardown(struct run *run)
{
	if (run->dp)
		dataplane__disarm(run->dp);
	observe__stop_loads(run);
	observe__stop_probes(run, false);
	follow__close(run);
	capture__close(run);
	dataplane__close(run->dp);
	run->dp = NULL;
	lab__destroy(run->lab);
	run->lab = NULL;
}

static void finish_record(struct run *run, uint64_t gaps, int64_t held_up_ns)
{
	struct error err = {0};
	json_t *rec;

	/* A run that failed early has a record too, if it has a directory. */
	if (open_recorder(run, &err) < 0 || !run->rec)
		return;
	run->phase = "end";
	run__record(run, "phase", run__time(run), json_pack("{s:s}", "phase", "end"));
	rec = json_pack("{s:I,s:I,s:I,s:I,s:I,s:I}", "events",
			(json_int_t)recorder__events(run->rec), "lost_events",
			(json_int_t)recorder__lost(run->rec), "probe_gaps", (json_int_t)gaps,
			"late_bins", (json_int_t)run->late_bins, "unnamed_flows",
			(json_int_t)run->unnamed_flows, "held_up_ns", (json_int_t)held_up_ns);
	run__record(run, "end", run__time(run),
		    json_pack("{s:s,s:s,s:b,s:o}", "status", run->end_status, "reason",
			      run->end_reason, "restored", true, "recorder", rec));
	recorder__close(run->recorder);
	run->recorder = run->rec = NULL;
}

static void run__free(struct run *run)
{
	teardown(run);
	attend__end(run);
	recorder__close(run->recorder);
	analyst__free(run);
	traffic__free(run);
	observe__free(run);
	plan__free(run->plan);
	free(run->faults);
	run_steps__free(run);
	registration__remove(run->state);
	json_decref(run->early);
	json_decref(run->doomed);
	status__free(run->status);
	log__set_file(-1);
	safe_close(run->log_fd);
	free(run->dir);
}

static int exit_status(const struct run *run, const struct run_result *res)
{
	if (res->unwritten) /* nobody could read the verdict */
		return EXIT_RUNTIME;
	if (!strcmp(run->end_status, "interrupted"))
		return EXIT_INTERRUPTED;
	if (strcmp(run->end_status, "complete") != 0)
		return EXIT_RUNTIME;
	if (!res->summary)
		return EXIT_HOLDS;
	return summary__verdict(res->summary) == VERDICT_PASS ? EXIT_HOLDS : EXIT_EXPECTATION;
}

/* Write the report. If that fails, the summary is still computed for the terminal. */
static void render(struct run *run, struct run_result *ret, struct error *err)
{
	json_auto_t *result = NULL;
	const char *why = "the process that writes it has died";
	int code = -EIO;

	if (!run->dir)
		return;
	if (!run->opts->no_report) {
		result = analyst__report(run);
		json_unpack(result, "{s:i,s:s}", "code", &code, "error", &why);
		ret->summary = json_incref(json_object_get(result, "summary"));
		ret->unwritten = code != 0;
	}
	if (ret->unwritten && err->msg[0]) /* the run has failed for a more important reason */
		log_warn("no report: %s", why);
	else if (ret->unwritten)
		err__set(err, code, "no report: %s", why);
	ret->dir = TAKE_PTR(run->dir);
}

/* Set the status and reason of a run that did not end in its loop. */
static void note_failure(struct run *run, int r, struct error *err)
{
	bool stopped = (*run->opts->stop || run->stop_asked) && (r == -EINTR || r == -ECANCELED);

	if (r)
		run__end(run, stopped ? "interrupted" : "failed", "%s", err->msg);
	else if (!strcmp(run->end_status, "failed") || !strcmp(run->end_status, "aborted"))
		err__set(err, -EIO, "%s", run->end_reason);
}

/*
 * Runs on several machines begin together at an instant of CLOCK_REALTIME, the clock that they
 * share. Windows are kept by CLOCK_MONOTONIC, which nobody can set. This converts between the two:
 * CLOCK_REALTIME is read between two readings of the other clock, several times, and the reading
 * with the shortest distance has the smallest error.
 */
int64_t clock__from_realtime(int64_t realtime_ns)
{
	int64_t best = INT64_MAX, offset = 0;

	for (int i = 0; i < 5; i++) {
		int64_t before = clock__now(), real = clock__realtime(), took;

		took = clock__now() - before;
		if (took >= best)
			continue;
		best = took;
		offset = real - (before + took / 2);
	}
	return realtime_ns - offset;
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

/* Allow writes only in the run directory, and where other processes read the state. */
static int confine_report(const struct run *run)
{
	_cleanup_free_ char *live = run->opts->live ? xstrdup(run->opts->live) : NULL;
	char state[PATH_MAX];
	const char *const directories[] = {run->dir, registry__dir(state, sizeof(state)),
					   live ? dirname(live) : NULL};

	return confine(directories, ARRAY_SIZE(directories));
}

int run__execute(const struct experiment *e, const struct run_options *opts, struct run_result *ret,
		 struct error *err)
{
	_cleanup_(run__free) struct run run = {.e = e,
					       .opts = opts,
					       .log_fd = -1,
					       .own.netns_fd = -1,
					       .phase = "",
					       .early = json_array()};
	bool usage = false;
	uint64_t gaps = 0;
	int64_t held_up_ns;
	int r;

	run.start_realtime_ns = opts->start_realtime_ns;
	/* Convert only once: later steps of CLOCK_REALTIME must not move the run. */
	run.t0_ns = clock__from_realtime(opts->start_realtime_ns);
	r = status__open(&run, err);
	if (!r && run__is_over(e, opts, &ret->over_ns)) {
		status__end(&run, "end", "complete", "it was over before it could begin here");
		return EXIT_HOLDS;
	}
	if (!r)
		r = prepare(&run, err);
	usage = r == -EINVAL && !run.dp; /* the experiment is wrong: nothing was attached */
	if (!r)
		r = start_lab(&run, err);
	if (!opts->start_realtime_ns)
		run.t0_ns = clock__now();
	if (!r)
		r = run_to_end(&run, ret, err);
	note_failure(&run, r, err);
	gaps = observe__gaps(&run, &held_up_ns);
	loop__say_left_out(&run);
	teardown(&run);
	if (usage)
		rundir__remove(&run);
	else
		finish_record(&run, gaps, held_up_ns);
	status__end(&run, PHASE_REPORT, run.end_status, run.end_reason);
	attend__begin(&run, PHASE_REPORT);
	if (opts->ended && ret->faults)
		opts->ended(opts->ended_arg, ret->faults);
	/* Give up privileges first: the record contains text from the servers. */
	if (opts->last && confine_report(&run))
		log_warn("the report is written with all privileges");
	render(&run, ret, err);
	status__end(&run, "end", run.end_status, run.end_reason);
	if (!opts->last)
		privilege__restore();
	return usage ? EXIT_USAGE : exit_status(&run, ret);
}

void run_result__reset(struct run_result *r)
{
	free(r->dir);
	json_decref(r->summary);
	json_decref(r->faults);
	*r = (struct run_result){0};
}
