// SPDX-License-Identifier: GPL-2.0-only
#include "inject/faults/timeline.h"
#include "inject/faults/established.h"
#include "inject/faults/process.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/hits.h"
#include "spec/faults/after.h"
#include "spec/faults/endpoint_set.h"

#include <string.h>

enum {
	FIRST_HIT_MS = 20, /* polling interval for the first hit of an occurrence */
};

/*
 * How long a fault with only_if waits for the first response from its server. The probe may be slow
 * to start.
 */
#define ROLE_WAIT_NS (10 * NS_PER_S)

struct timeline {
	const struct inject_context *ctx;
	struct fault_state *faults;
	struct process_faults *processes;
	bool leased; /* windows end with the lease, which is renewed every second */
	int64_t lease_ns, lease_end_ns;
	bool capacity_freed; /* a fault has ended; see dataplane__has_deferred_rules() */
};

struct timeline *timeline__new(const struct inject_context *ctx, int64_t lease_ns)
{
	struct timeline *tl = xcalloc(1, sizeof(*tl));

	tl->ctx = ctx;
	tl->lease_ns = lease_ns;
	tl->processes = process_faults__new(ctx);
	tl->faults = xcalloc(tl->ctx->e->n_faults + 1, sizeof(*tl->faults));
	for (size_t i = 0; i < tl->ctx->e->n_faults; i++)
		tl->faults[i] = (struct fault_state){.f = &tl->ctx->e->faults[i],
						     .i = i,
						     .windows = &tl->ctx->plan->windows[i],
						     .cleared_ns = -1,
						     .started_ns = -1};
	return tl;
}

void timeline__free(struct timeline *tl)
{
	process_faults__free(tl->processes);
	free(tl->faults);
	free(tl);
}

const struct fault_state *timeline__faults(const struct timeline *tl)
{
	return tl->faults;
}

json_t *timeline__pods_to_delete(const struct timeline *tl)
{
	return process_faults__pods_to_delete(tl->processes);
}

/* ---- windows and the lease ---- */

size_t timeline__first(const struct windows *w, int64_t now)
{
	return LOWER_BOUND(w->n, i, w->v[i].end_ns <= now);
}

static uint64_t kernel_end(const struct timeline *tl, const struct window *w)
{
	int64_t end = tl->leased && w->end_ns > tl->lease_end_ns ? tl->lease_end_ns : w->end_ns;

	/* The kernel's run time is unsigned. */
	return end > 0 ? (uint64_t)end : 0;
}

/* Writes window @k of the fault to its slot, which window k - 2 no longer needs. */
static void program_window(struct timeline *tl, const struct fault_state *fs, size_t k)
{
	const struct windows *w = fs->windows;

	/* A window with only_if is programmed by begin_if_role() when it starts. */
	if (k < w->n && !fs->f->only_if.resource && !fs->waiting)
		dataplane__set_window(tl->ctx->dp, fs->i, k % CHAOS_WINDOWS,
				      (uint64_t)w->v[k].start_ns, kernel_end(tl, &w->v[k]));
}

static void move_ends(struct timeline *tl)
{
	for (const struct fault_state *fs = tl->faults; fs->f; fs++) {
		size_t last = fs->next + (fs->f->only_if.resource ? fs->active : CHAOS_WINDOWS);

		for (size_t k = fs->next; !fs->waiting && k < fs->windows->n && k < last; k++)
			dataplane__set_window_end(tl->ctx->dp, fs->i, k % CHAOS_WINDOWS,
						  kernel_end(tl, &fs->windows->v[k]));
	}
}

/* Returns true if the window of an active fault extends beyond the lease. */
static bool any_beyond_lease(const struct timeline *tl)
{
	for (const struct fault_state *fs = tl->faults; fs->f; fs++)
		if (fs->active && fs->windows->v[fs->next].end_ns > tl->lease_end_ns)
			return true;
	return false;
}

void timeline__renew(struct timeline *tl, int64_t now)
{
	int64_t previous = tl->lease_end_ns, lease = tl->lease_ns;
	bool lapsed = now > previous && any_beyond_lease(tl);

	if (!tl->leased || now < previous - lease + NS_PER_S)
		return;
	tl->lease_end_ns = now + lease;
	move_ends(tl);
	if (lapsed)
		journal__note(
			tl->ctx->journal, NOTE_WARNING,
			"faults were off for up to %.1f s, until %.1f s: chaos got no CPU time, and their lease of %d s ended",
			(double)(now - previous) / NS_PER_S, (double)now / NS_PER_S,
			(int)(lease / NS_PER_S));
}

int64_t timeline__lease_end(const struct timeline *tl)
{
	return tl->leased ? tl->lease_end_ns : INT64_MAX;
}

/* ---- triggers: the event that a fault with `after` waits for ---- */

static const struct step_time *step_time(const struct timeline *tl, const char *name)
{
	return &tl->ctx->step_times[steps__find(tl->ctx->e->steps, tl->ctx->e->n_steps, name)];
}

static const char *find_leader(const struct timeline *tl, const char *resource, const char *except)
{
	return tl->ctx->hooks.leader(tl->ctx->hooks.arg, resource, except);
}

/* Returns true if there is a leader other than the one that led when the fault started to wait. */
static bool leader_changed(const struct timeline *tl, struct fault_state *fs, const char *resource)
{
	if (!fs->leader)
		fs->leader = find_leader(tl, resource, NULL);
	return fs->leader && find_leader(tl, resource, fs->leader);
}

/*
 * The run time at which the fault @a->fault started or ended, if that was not before @since;
 * otherwise -1.
 */
static int64_t other_fault_time(const struct timeline *tl, const struct after *a, int64_t since)
{
	for (const struct fault_state *fs = tl->faults; fs->f; fs++) {
		int64_t t = a->after_start_ns >= 0 ? fs->started_ns : fs->cleared_ns;

		if (t >= since && fault__has_name(fs->f, a->fault))
			return t;
	}
	return -1;
}

static int64_t trigger_time(struct timeline *tl, struct fault_state *fs, int64_t now)
{
	const struct after *a = &fs->f->after;
	uint64_t writes;

	/* The kernel counts the packets and starts the fault on its own. */
	if (a->packets) {
		int64_t start = dataplane__triggered_at(tl->ctx->dp, fs->i);

		return start < 0 ? -1 : start - a->wait_ns;
	}
	if (a->fault)
		return other_fault_time(tl, a, fs->f->at_ns);
	if (a->step)
		return step_time(tl, a->step)->start_ns;
	if (a->leader_change)
		return leader_changed(tl, fs, a->leader_change) ? now : -1;
	writes = tl->ctx->hooks.writes(tl->ctx->hooks.arg);
	if (!fs->has_writes)
		fs->writes = writes;
	fs->has_writes = true;
	return writes - fs->writes >= a->writes ? now : -1;
}

/*
 * Shifts the windows, which were planned for the time `at`, by @by, and drops those that then lie
 * after the end.
 */
static void shift_windows(const struct timeline *tl, const struct fault_state *fs, int64_t by)
{
	const char *step = fs->f->after.step;
	int64_t last = step ? step_time(tl, step)->deadline_ns : tl->ctx->e->duration_ns;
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

/* Returns true once the windows of the fault are known, or the fault is skipped. */
static bool poll_trigger(struct timeline *tl, struct fault_state *fs, int64_t now)
{
	const struct fault *f = fs->f;
	char buf[128];
	int64_t t, start;

	if (now < f->at_ns)
		return false;
	fault__event(f, buf, sizeof(buf));
	t = trigger_time(tl, fs, now);
	if (f->after.step && t == STEP_TIME_UNKNOWN)
		return false;
	if (f->after.step && step_time(tl, f->after.step)->skipped) {
		journal__event(tl->ctx->journal, EVENT_LEFT_OUT, now,
			       json_pack("{s:s}", "fault", f->name));
		fs->windows->n = 0;
		return true;
	}
	if (t < 0) {
		if (!f->after.within_ns || now < f->at_ns + f->after.within_ns)
			return false;
		journal__note(tl->ctx->journal, NOTE_WARNING,
			      "%s: skipped, because its trigger did not occur: %s", f->name, buf);
		fs->windows->n = 0;
		return true;
	}
	start = t + after__delay(&f->after);
	/*
	 * There is often no leader just after a node has come back, so a fault on the leader waits
	 * for one.
	 */
	if (f->after.fault && f->only_if.resource &&
	    (now < start || !find_leader(tl, f->only_if.resource, NULL)))
		return false;
	/* A step starts at the same time on all nodes, so its start is not moved. */
	if (start < now && !f->after.packets && !f->after.step)
		start = now;
	if (!f->after.step)
		journal__log(tl->ctx->journal, now, "%s: starts after %s", f->name, buf);
	shift_windows(tl, fs, start - f->at_ns);
	return true;
}

/* ---- counters ---- */

json_t *timeline__effects(const struct chaos_edge_counts *c)
{
	json_t *o = json_object();
	int64_t n[HITS];

	hits__of(c, n);
	for (size_t i = 0; i < HITS; i++)
		json_object_set_new(o, hit_names[i], json_integer(n[i]));
	return o;
}

static json_t *hit_time(const struct timeline *tl, uint64_t mono_ns)
{
	return mono_ns ? json_integer((json_int_t)mono_ns - journal__t0(tl->ctx->journal))
		       : json_null();
}

static json_t *edges_of(const struct timeline *tl, const struct fault_state *fs)
{
	_cleanup_free_ struct dp_edge_hits *hits = NULL;
	json_t *a = json_array();
	size_t n = 0;

	dataplane__hits(tl->ctx->dp, fs->i, &hits, &n);
	for (size_t i = 0; i < n; i++) {
		const struct chaos_edge_counts *c = &hits[i].counts;

		json_array_append_new(
			a, json_pack("{s:s,s:s,s:I,s:I,s:I,s:I,s:o,s:o}", "from", hits[i].from,
				     "to", hits[i].to, "matched", (json_int_t)c->matched,
				     "matched_bytes", (json_int_t)c->matched_bytes, "dropped",
				     (json_int_t)c->dropped, "delayed", (json_int_t)c->delayed,
				     "first_hit_ns", hit_time(tl, c->first_hit_ns), "last_hit_ns",
				     hit_time(tl, c->last_hit_ns)));
	}
	return a;
}

json_t *timeline__counts(const struct timeline *tl, const struct fault_state *fs)
{
	return json_pack("{s:o,s:o}", "hits", timeline__effects(&fs->total), "edges",
			 edges_of(tl, fs));
}

const char *timeline__changes(const struct chaos_edge_counts *previous,
			      const struct chaos_edge_counts *now, char *buf, size_t size)
{
	struct text t = text__in(buf, size);
	int64_t before[HITS], n[HITS];

	hits__of(previous, before);
	hits__of(now, n);
	for (size_t i = 0; i < HITS; i++)
		n[i] -= before[i];
	hits__describe(n, &t);
	if (!t.n)
		text__add(&t, "no packet was hit");
	return buf;
}

void timeline__read_counts(struct timeline *tl, size_t fault)
{
	dataplane__total(tl->ctx->dp, fault, &tl->faults[fault].total);
}

/* ---- starting and ending faults ---- */

/* Records the @event "armed", "first_hit" or "cleared". */
static void record_fault(struct timeline *tl, const struct fault_state *fs, const char *event,
			 int64_t t_ns)
{
	json_t *o = json_pack("{s:s,s:I,s:s}", "fault", fs->f->name, "occurrence",
			      (json_int_t)fs->next, "event", event);

	if (!strcmp(event, "cleared"))
		json_object_update_new(o, timeline__counts(tl, fs));
	journal__event(tl->ctx->journal, EVENT_FAULT, t_ns, o);
}

static void record_hit(struct timeline *tl, struct fault_state *fs, int64_t t_ns)
{
	fs->hit = true;
	record_fault(tl, fs, "first_hit", t_ns);
}

static void begin_process_fault(struct timeline *tl, struct fault_state *fs, int64_t t_ns)
{
	unsigned int n = process_faults__begin(tl->processes, fs->i, t_ns);

	fs->processes += n;
	if (n && !process_fault__detects_hits(fs->f))
		record_hit(tl, fs, t_ns);
}

static void check_process_hit(struct timeline *tl, struct fault_state *fs, int64_t now)
{
	if (process_fault__detects_hits(fs->f) && !fs->hit &&
	    process_faults__was_hit(tl->processes, fs->i))
		record_hit(tl, fs, now);
}

static void begin_fault(struct timeline *tl, struct fault_state *fs, int64_t t_ns)
{
	fs->active = true;
	fs->started_ns = t_ns;
	fs->hit = false;
	fs->before = fs->total;
	fs->established = established__begin(tl->ctx, fs->i);
	record_fault(tl, fs, "armed", t_ns);
	journal__log(tl->ctx->journal, t_ns, "%s: armed", fs->f->name);
	if (fault__is_process(fs->f))
		begin_process_fault(tl, fs, t_ns);
}

/* Ends the fault. With only_if, its window may continue on another endpoint. */
static void clear_fault(struct timeline *tl, struct fault_state *fs, int64_t t_ns)
{
	const bool packets = !fault__is_process(fs->f);
	char buf[256];

	if (packets) {
		timeline__read_counts(tl, fs->i);
	} else {
		check_process_hit(tl, fs, journal__now(tl->ctx->journal));
		process_faults__end(tl->processes, fs->i);
	}
	record_fault(tl, fs, "cleared", t_ns);
	journal__log(tl->ctx->journal, t_ns, "%s: cleared%s%s", fs->f->name, packets ? ", " : "",
		     packets ? timeline__changes(&fs->before, &fs->total, buf, sizeof(buf)) : "");
	established__end(TAKE_PTR(fs->established));
	fs->active = false;
	fs->cleared_ns = t_ns;
}

/* Ends the window, whether or not the fault was active in it. */
static void end_window(struct timeline *tl, struct fault_state *fs, int64_t t_ns)
{
	if (fs->active)
		clear_fault(tl, fs, t_ns);
	fs->skipped = false;
	tl->ctx->plan->dp.faults[fs->i].next_window = ++fs->next;
	tl->capacity_freed = true;
}

/*
 * The kernel has the time of the hit only for the first window. Later hits get the time at which
 * they are polled.
 */
static void check_hit(struct timeline *tl, struct fault_state *fs, int64_t now)
{
	int64_t t_ns = now;

	if (fault__is_process(fs->f)) {
		check_process_hit(tl, fs, now);
		return;
	}
	if (dataplane__total(tl->ctx->dp, fs->i, &fs->total) < 0 || fs->hit ||
	    fs->total.last_hit_ns == fs->before.last_hit_ns)
		return;
	if (fs->next == fs->first && fs->total.first_hit_ns)
		t_ns = (int64_t)fs->total.first_hit_ns - journal__t0(tl->ctx->journal);
	record_hit(tl, fs, t_ns);
	journal__log(tl->ctx->journal, t_ns, "%s: first packet hit", fs->f->name);
}

/* Starts window fs->next of a fault with only_if, or skips it. */
static void begin_if_role(struct timeline *tl, struct fault_state *fs, int64_t now)
{
	const struct only_if *o = &fs->f->only_if;
	const struct window *w = &fs->windows->v[fs->next];

	if (fs->has_role == -EAGAIN && now < w->start_ns + ROLE_WAIT_NS)
		return;
	if (fs->has_role <= 0 && o->follow)
		return;
	if (o->follow)
		now = journal__now(tl->ctx->journal);
	if (fs->has_role <= 0) {
		fs->skipped = true;
		journal__log(tl->ctx->journal, now, "%s: skipped, because %s is not a %s of %s",
			     fs->f->name, o->endpoint, fault_role_names[o->role], o->resource);
		return;
	}
	dataplane__set_window(tl->ctx->dp, fs->i, fs->next % CHAOS_WINDOWS, (uint64_t)now,
			      kernel_end(tl, w));
	begin_fault(tl, fs, now);
}

/*
 * If the role has moved, ends this fault, so that the one on the new holder of the role can start.
 */
static void follow_role(struct timeline *tl, struct fault_state *fs)
{
	const struct only_if *o = &fs->f->only_if;
	int64_t now;

	if (!o->follow || !fs->active || !tl->ctx->hooks.lost_role(tl->ctx->hooks.arg, o))
		return;
	now = journal__now(tl->ctx->journal); /* pausing processes takes time */
	dataplane__set_window_end(tl->ctx->dp, fs->i, fs->next % CHAOS_WINDOWS, (uint64_t)now);
	clear_fault(tl, fs, now);
}

static void tick_fault(struct timeline *tl, struct fault_state *fs, int64_t now)
{
	const bool depends = fs->f->only_if.resource;
	const struct windows *w = fs->windows;

	if (fs->waiting && poll_trigger(tl, fs, now)) {
		fs->waiting = false;
		tl->capacity_freed = true;
		for (size_t k = 0; k < CHAOS_WINDOWS; k++)
			program_window(tl, fs, k);
	}
	while (!fs->waiting && fs->next < w->n && now >= w->v[fs->next].start_ns) {
		/*
		 * A fault that was already active when this process joined had no effect here until
		 * then.
		 */
		if (!fs->active && !fs->skipped && depends)
			begin_if_role(tl, fs, now);
		else if (!fs->active && !depends)
			begin_fault(tl, fs,
				    w->v[fs->next].start_ns > journal__joined(tl->ctx->journal)
					    ? w->v[fs->next].start_ns
					    : journal__joined(tl->ctx->journal));
		if (fs->active)
			check_hit(tl, fs, now);
		if (tl->ctx->e->until_stopped || now < w->v[fs->next].end_ns) {
			follow_role(tl, fs);
			break;
		}
		end_window(tl, fs, w->v[fs->next].end_ns);
		program_window(tl, fs, fs->next + CHAOS_WINDOWS - 1);
	}
}

void timeline__prime(struct timeline *tl, int64_t now)
{
	tl->leased = tl->ctx->e->until_stopped || dataplane__outlives_process(tl->ctx->dp);
	tl->lease_end_ns = now + tl->lease_ns;
	tl->capacity_freed = journal__joined(tl->ctx->journal) > 0;
	for (struct fault_state *fs = tl->faults; fs->f; fs++) {
		/* A step may have started before this node joined. */
		fs->waiting = fs->f->after.set && !(fs->f->after.step && poll_trigger(tl, fs, now));
		fs->first =
			journal__joined(tl->ctx->journal)
				? timeline__first(fs->windows, journal__joined(tl->ctx->journal))
				: 0;
		fs->next = tl->ctx->plan->dp.faults[fs->i].next_window = fs->first;
		for (size_t k = 0; k < CHAOS_WINDOWS; k++)
			program_window(tl, fs, fs->first + k);
	}
}

void timeline__tick(struct timeline *tl, int64_t now)
{
	timeline__renew(tl, now);
	/* Query all roles first: once one server is killed, another may take over its role. */
	for (struct fault_state *fs = tl->faults; fs->f; fs++)
		if (fs->f->only_if.resource)
			fs->has_role = tl->ctx->hooks.has_role(tl->ctx->hooks.arg, &fs->f->only_if);
	for (struct fault_state *fs = tl->faults; fs->f; fs++)
		tick_fault(tl, fs, now);
	if (tl->capacity_freed && dataplane__has_deferred_rules(tl->ctx->dp))
		inject_context__resync(tl->ctx, true);
	tl->capacity_freed = false;
}

int64_t timeline__next(const struct timeline *tl, int64_t now)
{
	int64_t next = INT64_MAX;

	for (const struct fault_state *fs = tl->faults; fs->f; fs++) {
		const struct window *w;
		int64_t t;

		if (fs->next >= fs->windows->n)
			continue;
		w = &fs->windows->v[fs->next];
		t = fs->active || fs->skipped ? w->end_ns : w->start_ns;
		if (fs->f->only_if.follow && w->start_ns <= now)
			t = now;
		/* Poll again soon for the role, the trigger or the first hit. */
		if ((t <= now && (fs->f->only_if.resource || fs->waiting)) ||
		    (fs->active && !fs->hit && now + FIRST_HIT_MS * NS_PER_MS < t))
			t = now + FIRST_HIT_MS * NS_PER_MS;
		if (t < next)
			next = t;
	}
	return next;
}

void timeline__end(struct timeline *tl, int64_t now)
{
	for (struct fault_state *fs = tl->faults; fs->f; fs++)
		if (fs->active)
			end_window(tl, fs, now);
}
