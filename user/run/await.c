// SPDX-License-Identifier: GPL-2.0-only
/* await.c: finds out whether the event has happened that a fault waits for. */
#include "run/internal.h"

#include "spec/faults/after.h"

static bool is_led(const struct run *run, const char *resource)
{
	struct probe_state st;

	for (size_t i = 0; observe__next(run, &i, resource, &st);)
		if (st.claim)
			return true;
	return false;
}

/* Is there a leader other than the one that led when the fault began to wait? */
static bool leader_changed(const struct run *run, struct fault_state *fs, const char *resource)
{
	const struct run_probe *rp;
	struct probe_state st;

	for (size_t i = 0; (rp = observe__next(run, &i, resource, &st));) {
		if (!st.claim)
			continue;
		if (!fs->leader)
			fs->leader = rp->place;
		if (fs->leader != rp->place)
			return true;
	}
	return false;
}

static uint64_t answered(const struct run *run)
{
	struct load_counts c;
	uint64_t n = 0;

	for (size_t i = 0; i < run->n_loads; i++)
		for (size_t k = 0; k < run->loads[i].n_places; k++) {
			load__counts(run->loads[i].load, k, &c);
			n += c.acked;
		}
	return n;
}

/* Run time at which the fault @a->fault has begun or ended, not before @since. -1: not yet. */
static int64_t fault_came(const struct run *run, const struct after *a, int64_t since)
{
	for (const struct fault_state *fs = run->faults; fs->f; fs++) {
		int64_t t = a->after_start_ns >= 0 ? fs->began_ns : fs->cleared_ns;

		if (t >= since && fault__has_name(fs->f, a->fault))
			return t;
	}
	return -1;
}

static int64_t event_came(struct run *run, struct fault_state *fs, int64_t now)
{
	const struct after *a = &fs->f->after;

	/* The kernel counts the packets, and begins the fault itself. */
	if (a->packets) {
		int64_t start = dataplane__triggered_at(run->dp, fs->i);

		return start < 0 ? -1 : start - a->wait_ns;
	}
	if (a->fault)
		return fault_came(run, a, fs->f->at_ns);
	if (a->step)
		return run_steps__time(run, a->step)->start_ns;
	if (a->leader_change)
		return leader_changed(run, fs, a->leader_change) ? now : -1;
	if (!fs->looked)
		fs->writes = answered(run);
	fs->looked = true;
	return answered(run) - fs->writes >= a->writes ? now : -1;
}

/* Move the windows, which were planned for the time `at`, by @by. Drop those after the end. */
static void shift(const struct run *run, const struct fault_state *fs, int64_t by)
{
	const char *step = fs->f->after.step;
	int64_t last = step ? run_steps__time(run, step)->deadline_ns : run->e->duration_ns;
	struct windows *w = fs->windows;
	size_t n = 0;

	for (size_t i = 0; i < w->n; i++) {
		struct window one = {w->v[i].start_ns + by, w->v[i].end_ns + by};

		if (one.end_ns > last)
			one.end_ns = last;
		if (one.start_ns < one.end_ns)
			w->v[n++] = one;
	}
	w->n = n;
}

bool await__event(struct run *run, struct fault_state *fs, int64_t now)
{
	const struct fault *f = fs->f;
	char buf[128];
	int64_t t, start;

	if (now < f->at_ns)
		return false;
	fault__event(f, buf, sizeof(buf));
	t = event_came(run, fs, now);
	if (f->after.step && t == STEP_TIME_UNKNOWN)
		return false;
	if (f->after.step && run_steps__time(run, f->after.step)->skipped) {
		run__record(run, "left_out", now, json_pack("{s:s}", "fault", f->name));
		fs->windows->n = 0;
		return true;
	}
	if (t < 0) {
		if (!f->after.within_ns || now < f->at_ns + f->after.within_ns)
			return false;
		run__note(run, "warning", "%s: left out, because its event did not happen: %s",
			  f->name, buf);
		fs->windows->n = 0;
		return true;
	}
	start = t + after__delay(&f->after);
	/* After a node has come back there is often no leader: the fault on the leader waits. */
	if (f->after.fault && f->only_if.resource &&
	    (now < start || !is_led(run, f->only_if.resource)))
		return false;
	/* A step begins at the same time on all nodes. */
	if (start < now && !f->after.packets && !f->after.step)
		start = now;
	if (!f->after.step)
		run__say(run, now, "%s: begins after %s", f->name, buf);
	shift(run, fs, start - f->at_ns);
	return true;
}
