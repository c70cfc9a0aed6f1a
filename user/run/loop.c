// SPDX-License-Identifier: GPL-2.0-only
/* loop.c: the event loop of a run. */
#include "run/internal.h"

#include "record/fields.h"

#include <poll.h>
#include <string.h>
#include <sys/wait.h>

enum {
	TICK_MS = 100,
	RESYNC_SETTLE_MS = 20, /* changes of devices and addresses come in bursts */
};

static void update_phase(struct run *run)
{
	bool active = false, done = run->e->n_faults, skipped = false;

	for (const struct fault_state *fs = run->faults; fs->f; fs++) {
		active |= fs->active;
		done &= fs->next >= fs->windows->n;
		skipped |= fs->first > 0; /* a window had ended before this node joined */
	}
	if (active)
		run__set_phase(run, "fault");
	else if (done || !strcmp(run->phase, "fault") || (!*run->phase && skipped))
		run__set_phase(run, "recovery");
	else if (!*run->phase)
		run__set_phase(run, "baseline");
}

/* For the verdict: a server that ended while the experiment ran, with the last lines of its log. */
static void record_server_exit(struct run *run, const struct lab_exit *x)
{
	enum { LINES = 5 };
	bool killed = WIFSIGNALED(x->status);
	char last[1024], signal[32];
	json_t *o;

	file__tail(x->log, LINES, "\n", last, sizeof(last));
	o = json_pack("{s:s,s:s,s:s*}", "node", x->node, "command", x->command, "fault", x->fault);
	fields__string(o, "last", last + (*last == '\n'));
	if (killed)
		snprintf(signal, sizeof(signal), "SIG%s", sigabbrev_np(WTERMSIG(x->status)) ?: "?");
	json_object_set_new(o, killed ? "signal" : "status",
			    killed ? json_string(signal) : json_integer(WEXITSTATUS(x->status)));
	run__record(run, "server_exit", run__time(run), o);
}

static void handle_exits(struct run *run)
{
	struct lab_exit x;
	char how[64];

	while (lab__next_exit(run->lab, &x) == 1) {
		exit__describe(x.status, how, sizeof(how));
		run__record(run, "node", run__time(run),
			    json_pack("{s:s,s:s,s:s,s:s}", "node", x.node, "event",
				      x.fault ? "ended" : "exited", "command", x.command, "status",
				      how));
		if (x.before_ready)
			continue;
		record_server_exit(run, &x);
		run__say(run, run__time(run), "%s: `%s` ended: %s", x.node, x.command, how);
		if (x.fault)
			continue;
		for (size_t i = 0; i < run->n_places; i++)
			if (!strcmp(run->places[i]->name, x.node))
				run->places[i]->exited = true;
	}
}

static void handle_churn(struct run *run)
{
	poll(NULL, 0, RESYNC_SETTLE_MS);
	run__resync(run, false);
	if (run_places__lack_address(run))
		observe__follow(run);
}

static void handle_request(struct run *run)
{
	json_auto_t *status = status__json(run, run__time(run), false);

	registration__serve(run->state, status, &run->stop_asked);
}

/* Must the run end now? */
static bool must_end(struct run *run)
{
	if (*run->opts->stop)
		run__end(run, "interrupted", "SIG%s", sigabbrev_np(*run->opts->stop) ?: "?");
	else if (run->stop_asked)
		run__end(run, "interrupted", "chaos stop");
	else if (run->rec && recorder__failed(run->rec))
		run__end(run, "failed", "cannot record into `%s`: %s", run->dir,
			 strerror(-recorder__failed(run->rec)));
	else if (run->rec && recorder__is_unlinked(run->rec))
		run__end(run, "failed", "the run directory `%s` was deleted or moved", run->dir);
	else if (run->line_failed)
		run__end(run, "failed", "the process that holds delayed packets has died");
	else
		return observe__has_failed(run);
	return true;
}

/* Milliseconds until run time @next, or until the selectors are matched again. */
static int timeout_ms(const struct run *run, int64_t now, int64_t next)
{
	if (run->follow && follow__next(run->follow) - run->t0_ns < next)
		next = follow__next(run->follow) - run->t0_ns;
	return next <= now ? 0 : (int)((next - now + NS_PER_MS - 1) / NS_PER_MS);
}

static int64_t next_change(const struct run *run, int64_t now, int64_t next_tick)
{
	int64_t next = timeline__next(run, now);

	if (next_tick < next)
		next = next_tick;
	if (run->next_bin_ns < next)
		next = run->next_bin_ns;
	return next;
}

static void wait_for_events(struct run *run, int ms)
{
	struct pollfd fds[] = {
		{.fd = run->opts->wake_fd, .events = POLLIN},
		{.fd = run->state ? registration__fd(run->state) : -1, .events = POLLIN},
		{.fd = dataplane__event_fd(run->dp), .events = POLLIN},
		{.fd = run->lab ? lab__event_fd(run->lab) : -1, .events = POLLIN},
		{.fd = dataplane__failed_fd(run->dp), .events = POLLIN},
		/* These descriptors only end the wait: follow__tick() reads them. */
		{.fd = follow__watch_fd(run->follow), .events = POLLIN},

		{.fd = follow__members_fd(run->follow), .events = POLLIN},
	};

	if (poll(fds, ARRAY_SIZE(fds), ms) <= 0)
		return;
	if (fds[1].revents)
		handle_request(run);
	if (fds[2].revents)
		handle_churn(run);
	if (fds[3].revents)
		handle_exits(run);
	run->line_failed |= fds[4].revents != 0;
}

/* False: the selectors match more than maxEndpoints allows, and the run must end. */
static bool follow_members(struct run *run)
{
	struct error err = {0};

	if (!follow__tick(run->follow, &err))
		return true;
	run__note(run, "error", "%s", err.msg);
	run__end(run, "aborted", "%s", err.msg);
	return false;
}

/* Once a second. */
static void rotate_logs(struct run *run, int64_t now)
{
	const char *node, *log;

	if (!run->lab || now < run->next_rotation_ns)
		return;
	run->next_rotation_ns = now + NS_PER_S;
	lab__rotate_logs(run->lab);
	while ((node = lab__next_rotated(run->lab, &log)))
		run__note(
			run, "warning",
			"%s: its log %s is larger than %d MiB; the first and the last part of it are kept, here and beside it in files that end in .first.log and .1.log",
			node, log, LAB_LOG_MAX >> 20);
}

void loop__say_left_out(struct run *run)
{
	const char *node, *log;
	off_t bytes;

	while (run->lab && (node = lab__next_left_out(run->lab, &log, &bytes)))
		run__note(run, "warning", "%s: %.1f MiB in the middle of its log %s were not kept",
			  node, (double)bytes / (1 << 20), log);
}

/* Ten times a second. */
static void tick(struct run *run, int64_t now)
{
	observe__tick(run, now);
	traffic__tick(run, now);
	rotate_logs(run, now);
	translated__tick(run);
	if (run->opts->ui.tick) {
		json_auto_t *status = status__json(run, now, false);

		run->opts->ui.tick(run->opts->ui.arg, status);
	}
}

/* True if the run ends before it has begun. */
static bool ends_before(struct run *run)
{
	return must_end(run) || !follow_members(run);
}

bool loop__wait_agreed(struct run *run)
{
	run->phase = PHASE_ARMED;
	while (!follow__start(run->follow)) {
		run->t0_ns = clock__now();
		if (ends_before(run))
			return false;
		status__tick(run, 0);
		wait_for_events(run, timeout_ms(run, 0, NS_PER_S));
	}
	run->start_realtime_ns = follow__start(run->follow);
	run->t0_ns = clock__from_realtime(run->start_realtime_ns);
	return true;
}

bool loop__wait_start(struct run *run)
{
	int64_t now;

	run->phase = PHASE_ARMED;
	while ((now = run__time(run)) < 0) {
		int64_t next = now + TICK_MS * NS_PER_MS;

		if (ends_before(run))
			return false;
		timeline__renew(run, now);
		status__tick(run, now);
		wait_for_events(run, timeout_ms(run, now, next < 0 ? next : 0));
	}
	run->phase = "";
	return true;
}

void loop__run(struct run *run)
{
	int64_t now = run__time(run), next_tick = 0;

	run->next_bin_ns = run->e->traffic_bin_ns;
	if (run->joined_ns) {
		run->last_bin_ns = now;
		run->next_bin_ns *= now / run->e->traffic_bin_ns + 1;
	}
	for (;;) {
		if (must_end(run)) {
			if (!strcmp(run->end_status, "failed"))
				run__say(run, now, "%s", run->end_reason);
			return;
		}
		run_steps__tick(run, now);
		if (!run->e->until_stopped && now >= run_steps__end(run))
			break;
		if (!follow_members(run))
			return;
		timeline__tick(run, now);
		update_phase(run);
		status__tick(run, now);
		capture__drain(run);
		if (run->dir)
			observe__traffic(run, now);
		else
			run->next_bin_ns = INT64_MAX;
		if (now >= next_tick) {
			tick(run, now);
			next_tick = now + TICK_MS * NS_PER_MS;
			if (guard__tick(run, now))
				return;
		}
		wait_for_events(run, timeout_ms(run, now, next_change(run, now, next_tick)));
		now = run__time(run);
	}
	run->end_status = "complete";
}
