// SPDX-License-Identifier: GPL-2.0-only
/*
 * timeline.c: the windows of each fault. The kernel switches faults on and off by its own clock.
 * This file gives it the active window and the next one, and records what happened.
 */
#include "run/internal.h"

#include "spec/faults/endpoint_set.h"
#include "lib/bound.h"
#include "lib/hits.h"

#include <string.h>

enum {
	FIRST_HIT_MS = 20, /* how often to look for the first hit of an occurrence */
};

/*
 * How long a fault with only_if waits for the first answer of its server: a program that asks it
 * may be slow to start.
 */
#define ROLE_WAIT_NS (10 * NS_PER_S)

void timeline__init(struct run *run)
{
	run->faults = xcalloc(run->e->n_faults + 1, sizeof(*run->faults));
	for (size_t i = 0; i < run->e->n_faults; i++)
		run->faults[i] = (struct fault_state){.f = &run->e->faults[i],
						      .i = i,
						      .windows = &run->plan->windows[i],
						      .cleared_ns = -1,
						      .began_ns = -1};
}

size_t timeline__first(const struct windows *w, int64_t now)
{
	return LOWER_BOUND(w->n, i, w->v[i].end_ns <= now);
}

static uint64_t kernel_end(const struct run *run, const struct window *w)
{
	int64_t end = run->leased && w->end_ns > run->lease_end_ns ? run->lease_end_ns : w->end_ns;

	/* The kernel's run time is unsigned. */
	return end > 0 ? (uint64_t)end : 0;
}

/* Put window @k of the fault into its slot, which window k - 2 no longer needs. */
static void program(struct run *run, const struct fault_state *fs, size_t k)
{
	const struct windows *w = fs->windows;

	/* A window with only_if is not programmed here, but by begin_if() when it begins. */
	if (k < w->n && !fs->f->only_if.resource && !fs->waiting)
		dataplane__set_window(run->dp, fs->i, k % CHAOS_WINDOWS, (uint64_t)w->v[k].start_ns,
				      kernel_end(run, &w->v[k]));
}

static void move_ends(struct run *run)
{
	for (const struct fault_state *fs = run->faults; fs->f; fs++) {
		size_t last = fs->next + (fs->f->only_if.resource ? fs->active : CHAOS_WINDOWS);

		for (size_t k = fs->next; !fs->waiting && k < fs->windows->n && k < last; k++)
			dataplane__set_window_end(run->dp, fs->i, k % CHAOS_WINDOWS,
						  kernel_end(run, &fs->windows->v[k]));
	}
}

/* A fault is active whose window is longer than the lease. */
static bool any_beyond_lease(const struct run *run)
{
	for (const struct fault_state *fs = run->faults; fs->f; fs++)
		if (fs->active && fs->windows->v[fs->next].end_ns > run->lease_end_ns)
			return true;
	return false;
}

void timeline__renew(struct run *run, int64_t now)
{
	int64_t was = run->lease_end_ns, lease = run__lease_ns(run);
	bool lapsed = now > was && any_beyond_lease(run);

	if (!run->leased || now < was - lease + NS_PER_S)
		return;
	run->lease_end_ns = now + lease;
	move_ends(run);
	if (lapsed)
		run__note(
			run, "warning",
			"faults were off for up to %.1f s, until %.1f s: chaos got no CPU time, and their lease of %d s ended",
			(double)(now - was) / NS_PER_S, (double)now / NS_PER_S,
			(int)(lease / NS_PER_S));
}

void timeline__prime(struct run *run, int64_t now)
{
	run->leased = run->e->until_stopped || dataplane__outlives_process(run->dp);
	run->lease_end_ns = now + run__lease_ns(run);
	run->room_is_free = run->joined_ns > 0;
	run_steps__tick(run, now);
	for (struct fault_state *fs = run->faults; fs->f; fs++) {
		/* A step may have begun before this node joined. */
		fs->waiting =
			fs->f->after.set && !(fs->f->after.step && await__event(run, fs, now));
		fs->first = run->joined_ns ? timeline__first(fs->windows, run->joined_ns) : 0;
		fs->next = run->plan->dp.faults[fs->i].next_window = fs->first;
		for (size_t k = 0; k < CHAOS_WINDOWS; k++)
			program(run, fs, fs->first + k);
	}
}

json_t *timeline__effects(const struct chaos_edge_counts *c)
{
	json_t *o = json_object();
	int64_t n[HITS];

	hits__of(c, n);
	for (size_t i = 0; i < HITS; i++)
		json_object_set_new(o, hit_names[i], json_integer(n[i]));
	return o;
}

static json_t *hit_time(const struct run *run, uint64_t mono_ns)
{
	return mono_ns ? json_integer((json_int_t)mono_ns - run->t0_ns) : json_null();
}

static json_t *edges_of(const struct run *run, const struct fault_state *fs)
{
	_cleanup_free_ struct dp_edge_hits *hits = NULL;
	json_t *a = json_array();
	size_t n = 0;

	dataplane__hits(run->dp, fs->i, &hits, &n);
	for (size_t i = 0; i < n; i++) {
		const struct chaos_edge_counts *c = &hits[i].counts;

		json_array_append_new(
			a, json_pack("{s:s,s:s,s:I,s:I,s:I,s:I,s:o,s:o}", "from", hits[i].from,
				     "to", hits[i].to, "matched", (json_int_t)c->matched,
				     "matched_bytes", (json_int_t)c->matched_bytes, "dropped",
				     (json_int_t)c->dropped, "delayed", (json_int_t)c->delayed,
				     "first_hit_ns", hit_time(run, c->first_hit_ns), "last_hit_ns",
				     hit_time(run, c->last_hit_ns)));
	}
	return a;
}

json_t *timeline__counts(const struct run *run, const struct fault_state *fs)
{
	return json_pack("{s:o,s:o}", "hits", timeline__effects(&fs->total), "edges",
			 edges_of(run, fs));
}

void timeline__record(struct run *run, const struct fault_state *fs, const char *event,
		      int64_t t_ns)
{
	json_t *o = json_pack("{s:s,s:I,s:s}", "fault", fs->f->name, "occurrence",
			      (json_int_t)fs->next, "event", event);

	if (!strcmp(event, "cleared"))
		json_object_update_new(o, timeline__counts(run, fs));
	run__record(run, "fault", t_ns, o);
}

const char *timeline__changes(const struct chaos_edge_counts *was,
			      const struct chaos_edge_counts *now, char *buf, size_t size)
{
	struct text t = text__in(buf, size);
	int64_t before[HITS], n[HITS];

	hits__of(was, before);
	hits__of(now, n);
	for (size_t i = 0; i < HITS; i++)
		n[i] -= before[i];
	hits__describe(n, &t);
	if (!t.n)
		text__add(&t, "no packet was hit");
	return buf;
}

static void begin(struct run *run, struct fault_state *fs, int64_t t_ns)
{
	fs->active = true;
	fs->began_ns = t_ns;
	fs->hit = false;
	fs->before = fs->total;
	existing__begin(run, fs);
	timeline__record(run, fs, "armed", t_ns);
	run__say(run, t_ns, "%s: armed", fs->f->name);
	processes__begin(run, fs, t_ns);
}

/* End the fault on this endpoint. The window may continue, with the fault on another endpoint. */
static void clear(struct run *run, struct fault_state *fs, int64_t t_ns)
{
	const bool packets = !fault__is_process(fs->f);
	char buf[256];

	processes__end(run, fs);
	if (packets)
		dataplane__total(run->dp, fs->i, &fs->total);
	timeline__record(run, fs, "cleared", t_ns);
	run__say(run, t_ns, "%s: cleared%s%s", fs->f->name, packets ? ", " : "",
		 packets ? timeline__changes(&fs->before, &fs->total, buf, sizeof(buf)) : "");
	existing__end(run, fs);
	fs->active = false;
	fs->cleared_ns = t_ns;
}

/* The window is over, also if the fault was not active in it. */
static void end(struct run *run, struct fault_state *fs, int64_t t_ns)
{
	if (fs->active)
		clear(run, fs, t_ns);
	fs->passed = false;
	run->plan->dp.faults[fs->i].next_window = ++fs->next;
	run->room_is_free = true;
}

/* For the first window, the kernel knows the time of the hit. Later hits are noticed here. */
static void look_for_hit(struct run *run, struct fault_state *fs, int64_t now)
{
	int64_t t_ns = now;

	if (fault__is_process(fs->f)) {
		processes__look_for_hit(run, fs, now);
		return;
	}
	if (dataplane__total(run->dp, fs->i, &fs->total) < 0 || fs->hit ||
	    fs->total.last_hit_ns == fs->before.last_hit_ns)
		return;
	fs->hit = true;
	if (fs->next == fs->first && fs->total.first_hit_ns)
		t_ns = (int64_t)fs->total.first_hit_ns - run->t0_ns;
	timeline__record(run, fs, "first_hit", t_ns);
	run__say(run, t_ns, "%s: first packet hit", fs->f->name);
}

/* Begin window fs->next of a fault with only_if, or leave it out. */
static void begin_if(struct run *run, struct fault_state *fs, int64_t now)
{
	const struct only_if *o = &fs->f->only_if;
	const struct window *w = &fs->windows->v[fs->next];

	if (fs->has_role == -EAGAIN && now < w->start_ns + ROLE_WAIT_NS)
		return;
	if (fs->has_role <= 0 && o->follow)
		return;
	if (o->follow)
		now = run__time(run);
	if (fs->has_role <= 0) {
		fs->passed = true;
		run__say(run, now, "%s: skipped, because %s is not a %s of %s", fs->f->name,
			 o->endpoint, fault_role_names[o->role], o->resource);
		return;
	}
	dataplane__set_window(run->dp, fs->i, fs->next % CHAOS_WINDOWS, (uint64_t)now,
			      kernel_end(run, w));
	begin(run, fs, now);
}

/* The role has moved: this fault ends, and that of another endpoint begins. */
static void follow_role(struct run *run, struct fault_state *fs)
{
	const struct only_if *o = &fs->f->only_if;
	int64_t now;

	if (!o->follow || !fs->active || !observe__lost_role(run, o))
		return;
	now = run__time(run); /* to pause processes takes time */
	dataplane__set_window_end(run->dp, fs->i, fs->next % CHAOS_WINDOWS, (uint64_t)now);
	clear(run, fs, now);
}

static void tick_fault(struct run *run, struct fault_state *fs, int64_t now)
{
	const bool depends = fs->f->only_if.resource;
	const struct windows *w = fs->windows;

	if (fs->waiting && await__event(run, fs, now)) {
		fs->waiting = false;
		run->room_is_free = true;
		for (size_t k = 0; k < CHAOS_WINDOWS; k++)
			program(run, fs, k);
	}
	while (!fs->waiting && fs->next < w->n && now >= w->v[fs->next].start_ns) {
		/* A fault that was active when the run was joined had no effect here before. */
		if (!fs->active && !fs->passed && depends)
			begin_if(run, fs, now);
		else if (!fs->active && !depends)
			begin(run, fs,
			      w->v[fs->next].start_ns > run->joined_ns ? w->v[fs->next].start_ns
								       : run->joined_ns);
		if (fs->active)
			look_for_hit(run, fs, now);
		if (run->e->until_stopped || now < w->v[fs->next].end_ns) {
			follow_role(run, fs);
			break;
		}
		end(run, fs, w->v[fs->next].end_ns);
		program(run, fs, fs->next + CHAOS_WINDOWS - 1);
	}
}

void timeline__tick(struct run *run, int64_t now)
{
	timeline__renew(run, now);
	/* Ask for all roles first: when one server is killed, another may take over its role. */
	for (struct fault_state *fs = run->faults; fs->f; fs++)
		if (fs->f->only_if.resource)
			fs->has_role = observe__has_role(run, &fs->f->only_if);
	for (struct fault_state *fs = run->faults; fs->f; fs++)
		tick_fault(run, fs, now);
	if (run->room_is_free && dataplane__has_deferred_rules(run->dp))
		run__resync(run, true);
	run->room_is_free = false;
}

int64_t timeline__next(const struct run *run, int64_t now)
{
	int64_t next = INT64_MAX;

	for (const struct fault_state *fs = run->faults; fs->f; fs++) {
		const struct window *w;
		int64_t t;

		if (fs->next >= fs->windows->n)
			continue;
		w = &fs->windows->v[fs->next];
		t = fs->active || fs->passed ? w->end_ns : w->start_ns;
		if (fs->f->only_if.follow && w->start_ns <= now)
			t = now;
		/* Look again soon for the role of the server, or for the event. */
		if ((t <= now && (fs->f->only_if.resource || fs->waiting)) ||
		    (fs->active && !fs->hit && now + FIRST_HIT_MS * NS_PER_MS < t))
			t = now + FIRST_HIT_MS * NS_PER_MS;
		if (t < next)
			next = t;
	}
	return next;
}

void timeline__end(struct run *run, int64_t now)
{
	for (struct fault_state *fs = run->faults; fs->f; fs++)
		if (fs->active)
			end(run, fs, now);
}
