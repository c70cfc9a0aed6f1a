// SPDX-License-Identifier: GPL-2.0-only
#include "inject/faults/timeline.h"
#include "inject/faults/established.h"
#include "inject/faults/process.h"
#include "inject/selection/members_file.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/hits.h"
#include "lib/json.h"
#include "spec/faults/after.h"
#include "spec/faults/endpoint_set.h"

#include <string.h>

enum {
	FIRST_HIT_MS = 20,    /* polling interval for the first hit of an occurrence */
	RESET_TRANSIT_MS = 5, /* for the RST of an aborted socket to reach its hook */
};

/*
 * How long a fault with only_if waits for the first response from its server. The probe may be slow
 * to start.
 */
#define ROLE_WAIT_NS (10 * NS_PER_S)

/* How long a superseded decision is still published, for nodes that are slow to apply it. */
#define DECISION_KEPT_NS (LEASE_S * NS_PER_S)

/* The time in which a fault should have been active but was not, over consecutive windows. */
struct missed_time {
	struct impairment event;
	bool any, exceeds_tolerance;
};

struct timeline {
	const struct inject_context *ctx;
	struct fault_state *faults;
	struct process_faults *processes;
	bool leased; /* windows end with the lease, which is renewed every second */
	int64_t lease_ns, lease_end_ns;
	int64_t tick_ns;      /* the time of the previous tick */
	const int64_t *clock; /* see timeline__set_clock() */
	bool disarmed;
	bool capacity_freed; /* a fault has ended; see dataplane__has_deferred_rules() */
	bool started_late;   /* that has been recorded */

	bool decides;	      /* this node is the decider, or the only node */
	int64_t lead_ns;      /* its decisions take effect this much later */
	uint64_t n_decisions; /* that it has made */
	bool has_decider;     /* the last view had the decisions of another node */
	json_t *actions;      /* on the decider: timeline__actions() of each other node, or NULL */
};

struct timeline *timeline__new(const struct inject_context *ctx, int64_t lease_ns)
{
	struct timeline *tl = xcalloc(1, sizeof(*tl));

	tl->ctx = ctx;
	tl->lease_ns = lease_ns;
	tl->decides = !ctx->coordinated;
	tl->processes = process_faults__new(ctx);
	tl->faults = xcalloc(tl->ctx->e->n_faults + 1, sizeof(*tl->faults));
	for (size_t i = 0; i < tl->ctx->e->n_faults; i++)
		tl->faults[i] = (struct fault_state){.f = &tl->ctx->e->faults[i],
						     .i = i,
						     .windows = &tl->ctx->plan->windows[i],
						     .cleared_ns = -1,
						     .other_ns = -1,
						     .started_ns = -1};
	return tl;
}

void timeline__free(struct timeline *tl)
{
	process_faults__free(tl->processes);
	for (struct fault_state *fs = tl->faults; fs->f; fs++)
		free(fs->decisions.changes);
	json_decref(tl->actions);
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

void timeline__set_clock(struct timeline *tl, const int64_t *now)
{
	tl->clock = now;
}

/* The time of a tick can be long past, because the controller may stall at any point. */
static int64_t current_time(const struct timeline *tl)
{
	return tl->clock ? *tl->clock : journal__now(tl->ctx->journal);
}

static int64_t earlier(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

static int64_t later(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

/* ---- lateness ---- */

static int64_t tolerance(const struct window *w)
{
	return impairment__tolerance(w->end_ns - w->start_ns);
}

/* Such a fault does its work when it starts, so it matters little how much of its window is left. */
static bool resets_existing(const struct fault *f)
{
	return f->match.existing && f->types & CHAOS_BIT_RESET;
}

/* How late the window fs->next may start. */
static int64_t start_tolerance(const struct fault_state *fs)
{
	return resets_existing(fs->f) ? TOLERANCE_MAX_NS : tolerance(&fs->windows->v[fs->next]);
}

/* The fault was due at @from, but was off until @until, which may be after its window. */
static void add_missed(struct missed_time *m, const struct fault_state *fs,
		       enum impairment_kind kind, int64_t from, int64_t until)
{
	const struct window *w = &fs->windows->v[fs->next];

	if (until <= from)
		return;
	if (!m->any)
		m->event = (struct impairment){.kind = kind, .fault = fs->f->name, .from_ns = from};
	m->any = true;
	m->event.to_ns = earlier(until, w->end_ns);
	m->exceeds_tolerance |=
		kind == IMPAIRMENT_LEASE_LAPSED || until - from > start_tolerance(fs);
}

static void record_missed(const struct timeline *tl, const struct fault_state *fs,
			  const struct missed_time *m)
{
	if (m->exceeds_tolerance)
		journal__impair(tl->ctx->journal, &m->event,
				"%s: the fault was off from %.1f s to %.1f s: chaos was stalled%s",
				m->event.fault, SECONDS(m->event.from_ns), SECONDS(m->event.to_ns),
				m->event.kind == IMPAIRMENT_LEASE_LAPSED ? ", and the lease ended"
				: !tl->decides && fault__needs_decider(fs->f)
					? ", or the decision arrived late"
				: fs->f->match.existing
					? ", or it took that long to list the connections"
					: "");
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

static bool has_pulses(const struct timeline *tl, const struct fault_state *fs)
{
	return tl->ctx->plan->dp.faults[fs->i].has_pulses;
}

/* Writes window @k of the fault to its slot, which window k - 2 no longer needs. */
static void program_window(struct timeline *tl, struct fault_state *fs, size_t k)
{
	const struct windows *w = fs->windows;

	/* A window with only_if is programmed by begin_if_role() when it starts. */
	if (k >= w->n || fs->f->only_if.resource || has_pulses(tl, fs))
		return;
	fs->programmed_ns[k % CHAOS_WINDOWS] = current_time(tl);
	dataplane__set_window(tl->ctx->dp, fs->i, k % CHAOS_WINDOWS, (uint64_t)w->v[k].start_ns,
			      kernel_end(tl, &w->v[k]));
}

/* Programs as many windows as the kernel can hold, from fs->next on. */
static void program_windows(struct timeline *tl, struct fault_state *fs)
{
	const struct windows *w = fs->windows;

	for (size_t k = 0; k < CHAOS_WINDOWS; k++)
		program_window(tl, fs, fs->next + k);
	if (!has_pulses(tl, fs) || fs->next >= w->n)
		return;
	for (size_t k = 0; k < CHAOS_WINDOWS; k++)
		fs->programmed_ns[k] = current_time(tl);
	dataplane__set_pulses(tl->ctx->dp, fs->i, (uint64_t)fs->f->every_ns,
			      (uint64_t)(w->v[0].end_ns - w->v[0].start_ns));
	dataplane__set_window(tl->ctx->dp, fs->i, 0, (uint64_t)w->v[fs->next].start_ns,
			      kernel_end(tl, &w->v[w->n - 1]));
}

static void extend_to_lease_end(struct timeline *tl, const struct fault_state *fs)
{
	const struct windows *w = fs->windows;
	size_t last = fs->next + (fs->f->only_if.resource ? fs->active : CHAOS_WINDOWS);

	if (has_pulses(tl, fs) && fs->next < w->n) {
		dataplane__set_window_end(tl->ctx->dp, fs->i, 0, kernel_end(tl, &w->v[w->n - 1]));
		return;
	}
	for (size_t k = fs->next; k < w->n && k < last; k++)
		dataplane__set_window_end(tl->ctx->dp, fs->i, k % CHAOS_WINDOWS,
					  kernel_end(tl, &w->v[k]));
}

void timeline__renew(struct timeline *tl, int64_t now)
{
	const int64_t previous = tl->lease_end_ns;

	if (!tl->leased || now < previous - tl->lease_ns + NS_PER_S)
		return;
	tl->lease_end_ns = now + tl->lease_ns;
	for (struct fault_state *fs = tl->faults; fs->f; fs++) {
		if (fs->waiting)
			continue;
		extend_to_lease_end(tl, fs);
		if (now > previous && !fault__is_process(fs->f))
			fs->lapse = (struct window){previous, now};
	}
}

int64_t timeline__lease_end(const struct timeline *tl)
{
	return tl->leased ? tl->lease_end_ns : INT64_MAX;
}

/* ---- what the decider assumes about roles, which the merge checks (role_audit.h) ---- */

static void record_assumption(const struct timeline *tl, struct fault_state *fs)
{
	const struct assumption *a = &fs->assumed;

	if (!a->role)
		return;
	journal__event(tl->ctx->journal, EVENT_DECISION, a->to_ns,
		       json_pack("{s:s,s:s,s:s,s:s,s:b,s:b,s:I,s:I,s:I}", "fault", fs->f->name,
				 "resource", a->resource, "endpoint", a->endpoint, "role", a->role,
				 "follow", a->follow, "held", a->held, "from_ns",
				 (json_int_t)a->from_ns, "to_ns", (json_int_t)a->to_ns,
				 "max_age_ns", (json_int_t)a->max_age_ns));
	fs->assumed = (struct assumption){0};
}

/* Notes that the decider acts on @a now. A report may take the lead time and @tolerance_ns. */
static void assume(const struct timeline *tl, struct fault_state *fs, struct assumption a,
		   int64_t tolerance_ns)
{
	if (!tl->ctx->coordinated || tl->disarmed)
		return;
	if (fs->assumed.role != a.role || fs->assumed.held != a.held)
		record_assumption(tl, fs);
	a.to_ns = current_time(tl);
	a.from_ns = fs->assumed.role ? fs->assumed.from_ns : a.to_ns;
	a.max_age_ns = tl->lead_ns + tolerance_ns;
	fs->assumed = a;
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

/*
 * Returns true if there is a leader other than the one that was leader when the fault started to
 * wait or, if there was none, before that.
 */
static bool leader_changed(const struct timeline *tl, struct fault_state *fs, const char *resource)
{
	static const char role[] = "predecessor";

	if (!fs->leader)
		fs->leader = find_leader(tl, resource, NULL);
	if (!fs->leader)
		return false;
	if (find_leader(tl, resource, fs->leader))
		return true;
	assume(tl, fs, (struct assumption){resource, fs->leader, role}, TOLERANCE_MAX_NS);
	return false;
}

/*
 * Returns the first window of @fs that has not ended everywhere, and sets @ret_ns to when the fault
 * last ended before it, or to -1. Each node ends an action when its own commands have exited, so
 * the slowest one counts.
 */
static size_t progress_of(const struct timeline *tl, const struct fault_state *fs, int64_t *ret_ns)
{
	int64_t next = (int64_t)fs->next;
	const json_t *node;
	size_t i;

	*ret_ns = fs->cleared_ns;
	if (!tl->ctx->coordinated || !fs->f->command.line)
		return fs->next;
	if (!tl->actions) {
		*ret_ns = -1;
		return 0;
	}
	json_array_foreach(tl->actions, i, node) {
		const json_t *action = json_object_get(node, fs->f->name);
		const int64_t its_next = later(json__integer(action, "next", 0), 0);
		const int64_t t =
			earlier(json__integer(action, "cleared_ns", -1), tl->ctx->e->duration_ns);

		if (its_next <= next)
			*ret_ns = its_next < next ? t : later(*ret_ns, t);
		next = earlier(next, its_next);
	}
	return (size_t)next;
}

/*
 * The run time at which the fault @name ended, if that was not before @since; otherwise -1. A fault
 * on a role has a part for each endpoint, and ends with the last of those that ran together.
 */
static int64_t other_fault_end(const struct timeline *tl, const char *name, int64_t since)
{
	int64_t first = INT64_MAX, last = -1, running_since = INT64_MAX;

	for (const struct fault_state *fs = tl->faults; fs->f; fs++) {
		int64_t t;
		const size_t window = progress_of(tl, fs, &t);
		/* It has ended here, but not on a slower node. */
		const bool goes_on = fs->cleared_ns >= 0 && fs->last_cleared >= window;

		if (!fault__has_name(fs->f, name))
			continue;
		/* Only its role has moved, and the window goes on. */
		if (t >= since && fs->f->only_if.follow && fs->last_cleared == fs->next)
			return -1;
		if (t >= since) {
			first = earlier(first, t);
			last = later(last, t);
		} else if ((fs->active || goes_on) && window < fs->windows->n) {
			running_since = earlier(running_since, fs->windows->v[window].start_ns);
		}
	}
	return running_since < first ? -1 : last;
}

/* Like other_fault_end(), for the start or the end that @a waits for. */
static int64_t other_fault_time(const struct timeline *tl, const struct after *a, int64_t since)
{
	if (a->after_start_ns < 0)
		return other_fault_end(tl, a->fault, since);
	for (const struct fault_state *fs = tl->faults; fs->f; fs++)
		if (fs->started_ns >= since && fault__has_name(fs->f, a->fault))
			return fs->started_ns;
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
	/* A fault on a role may wait for longer than the other takes to occur again. */
	if (a->fault && fs->other_ns < 0)
		fs->other_ns = other_fault_time(tl, a, fs->f->at_ns);
	if (a->fault)
		return fs->other_ns;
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
	int64_t limit_ns = step ? step_time(tl, step)->deadline_ns : tl->ctx->e->duration_ns;
	struct windows *w = fs->windows;
	size_t n = 0;

	for (size_t i = 0; i < w->n; i++) {
		struct window shifted = {w->v[i].start_ns + by, w->v[i].end_ns + by};

		if (shifted.end_ns > limit_ns)
			shifted.end_ns = limit_ns;
		if (shifted.start_ns < shifted.end_ns)
			w->v[n++] = shifted;
	}
	w->n = n;
}

/* A trigger that is noticed at @now may have occurred since the last tick, but not before @t. */
static void check_trigger_delay(const struct timeline *tl, const struct fault_state *fs, int64_t t,
				int64_t now)
{
	const struct impairment event = {.kind = IMPAIRMENT_WINDOW_MISSED,
					 .fault = fs->f->name,
					 .from_ns = later(t, tl->tick_ns),
					 .to_ns = now};

	if (now - event.from_ns > TOLERANCE_MAX_NS)
		journal__impair(tl->ctx->journal, &event,
				"%s: its trigger was noticed up to %.1f s late: chaos was stalled",
				fs->f->name, SECONDS(now - event.from_ns));
}

/* An action on a follower does not wait, because it may be what makes a leader. */
static bool awaits_leader(const struct timeline *tl, const struct fault_state *fs)
{
	const struct only_if *o = &fs->f->only_if;

	if (fs->f->types >> FAULT_COMMAND & 1 && (fs->role_is_last || o->role == ONLY_FOLLOWER))
		return false;
	return !find_leader(tl, o->resource, NULL);
}

/* Decides when the fault starts, or that it is skipped, if that is known by now. */
static void decide_trigger(struct timeline *tl, struct fault_state *fs, int64_t now)
{
	const struct fault *f = fs->f;
	char buf[128];
	int64_t t, start;

	/* The wait may begin during an election. */
	if (now < f->at_ns && f->after.leader_change)
		fs->leader = find_leader(tl, f->after.leader_change, NULL) ?: fs->leader;
	if (now < f->at_ns)
		return;
	fault__describe_trigger(f, buf, sizeof(buf));
	t = trigger_time(tl, fs, now);
	if (f->after.step && t == STEP_TIME_UNKNOWN)
		return;
	if (f->after.step && step_time(tl, f->after.step)->skipped) {
		journal__event(tl->ctx->journal, EVENT_LEFT_OUT, now,
			       json_pack("{s:s}", "fault", f->name));
		fs->decisions.trigger = TRIGGER_SKIPPED;
		return;
	}
	if (t < 0) {
		if (!f->after.within_ns || now < f->at_ns + f->after.within_ns)
			return;
		journal__note(tl->ctx->journal, NOTE_WARNING,
			      "%s: skipped, because its trigger did not occur: %s", f->name, buf);
		fs->decisions.trigger = TRIGGER_SKIPPED;
		return;
	}
	start = t + after__delay(&f->after);
	/*
	 * There is often no leader just after a node has rejoined, so a fault on the leader waits
	 * for one.
	 */
	if (f->after.fault && f->only_if.resource &&
	    (now + tl->lead_ns < start || awaits_leader(tl, fs)))
		return;
	/*
	 * Likewise, the write that reaches the number may come while the leader's probe times out.
	 */
	if (f->after.writes && f->only_if.resource && f->only_if.role != ONLY_FOLLOWER &&
	    awaits_leader(tl, fs))
		return;
	/* A step starts at the same time on all nodes, so its start is not moved. */
	if (fault__has_decided_trigger(f)) {
		check_trigger_delay(tl, fs, f->after.fault ? start : f->at_ns, now);
		start = later(start, now + tl->lead_ns);
	}
	if (!f->after.step)
		journal__log(tl->ctx->journal, now, "%s: starts after %s", f->name, buf);
	fs->decisions.trigger = TRIGGER_OCCURRED;
	fs->decisions.start_ns = start;
}

/* Returns true once the windows of the fault are known, or the fault is skipped. */
static bool poll_trigger(struct timeline *tl, struct fault_state *fs, int64_t now)
{
	if (tl->decides || !fault__has_decided_trigger(fs->f))
		decide_trigger(tl, fs, now);
	if (fs->decisions.trigger == TRIGGER_PENDING)
		return false;
	record_assumption(tl, fs);
	if (fs->decisions.trigger == TRIGGER_SKIPPED)
		fs->windows->n = 0;
	else
		shift_windows(tl, fs, fs->decisions.start_ns - fs->f->at_ns);
	tl->ctx->plan->dp.faults[fs->i].unscheduled = false;
	tl->capacity_freed = true;
	tl->n_decisions++;
	return true;
}

/* ---- roles: whether the endpoint of only_if has its role ---- */

/*
 * The change may have happened just after the previous tick, and so it is dated. If the decider was
 * stalled, the fault is thus late on every node, which notices that.
 */
static void change_role(struct timeline *tl, struct fault_state *fs, bool held)
{
	const struct window *w = &fs->windows->v[fs->undecided];
	const int64_t t_ns = CLAMP(later(tl->tick_ns, 0) + tl->lead_ns, w->start_ns, w->end_ns);

	decisions__add(&fs->decisions, (struct role_change){fs->undecided, t_ns, held},
		       tl->tick_ns - DECISION_KEPT_NS);
	tl->n_decisions++;
}

/* A stale report only delays a fault that follows the role, but misplaces any other for good. */
static void assume_role(const struct timeline *tl, struct fault_state *fs, bool held)
{
	const struct only_if *o = &fs->f->only_if;
	const char *role = fs->role_is_last && held ? "last_leader" : fault_role_names[o->role];

	assume(tl, fs, (struct assumption){o->resource, o->endpoint, role, o->follow, held},
	       o->follow ? tolerance(&fs->windows->v[fs->undecided]) : TOLERANCE_MIN_NS);
}

static void query_role(const struct timeline *tl, struct fault_state *fs)
{
	const struct only_if *o = &fs->f->only_if;
	const int has_role = tl->ctx->hooks.has_role(tl->ctx->hooks.arg, o);
	const bool has_leader = o->or_last && find_leader(tl, o->resource, NULL);

	fs->had_leader |= has_leader;
	fs->role_is_last = fs->had_leader && !has_leader;
	if (!fs->role_is_last)
		fs->has_role = has_role;
}

/* Window fs->undecided is not for this endpoint. Records that, unless it is for another one. */
static void record_vacancy(const struct timeline *tl, const struct fault_state *fs, int64_t now)
{
	const struct window *w = &fs->windows->v[fs->undecided];
	const size_t n = fault__base_name_length(fs->f);

	for (const struct fault_state *x = tl->faults; x->f; x++)
		if (x->has_role > 0 && fault__base_name_length(x->f) == n &&
		    !strncmp(x->f->name, fs->f->name, n))
			return;
	journal__event(tl->ctx->journal, EVENT_ROLE_VACANT, now,
		       json_pack("{s:s,s:I,s:I}", "fault", fs->f->name, "from_ns",
				 (json_int_t)w->start_ns, "to_ns", (json_int_t)w->end_ns));
}

/* A random follower is drawn before the run, when it is not known which servers have a replica. */
static void check_drawn_followers(const struct timeline *tl, const struct fault_state *fs)
{
	const struct experiment *e = tl->ctx->e;
	struct only_if o = {.resource = fs->f->only_if.resource, .role = ONLY_ROLELESS};
	struct edges edges = {0};

	if (!fs->f->only_if.or_last || schedule__edges(e, fs->i, &edges))
		return;
	for (size_t i = 0; i < e->n_endpoints; i++) {
		bool is_hit = false;

		for (size_t k = 0; k < edges.n; k++)
			is_hit |= edges.v[k].from == i || edges.v[k].to == i;
		o.endpoint = e->endpoints[i].name;
		if (is_hit && tl->ctx->hooks.has_role(tl->ctx->hooks.arg, &o) > 0)
			journal__note(
				tl->ctx->journal, NOTE_WARNING,
				"%s: %s has no role in %s, but counts as a follower in the random draw; another seed may draw another server, and `{role: follower}` means all that have the role",
				fs->f->name, o.endpoint, o.resource);
	}
	free(edges.v);
}

/* For a fault that stays on its endpoint. Returns false if window fs->undecided must wait. */
static bool choose_holder(struct timeline *tl, struct fault_state *fs, int64_t now)
{
	const struct only_if *o = &fs->f->only_if;
	const struct window *w = &fs->windows->v[fs->undecided];

	/* The role may have moved since an earlier process chose the target of this window. */
	if (journal__joined(tl->ctx->journal) > w->start_ns + tolerance(w)) {
		journal__impair(
			tl->ctx->journal,
			&(struct impairment){.kind = IMPAIRMENT_WINDOW_MISSED,
					     .fault = fs->f->name,
					     .from_ns = now,
					     .to_ns = w->end_ns},
			"%s: the fault is off, because this node joined after the holder of the role was to be chosen",
			fs->f->name);
		return true;
	}
	if (fs->has_role == -EAGAIN && now < w->start_ns + ROLE_WAIT_NS)
		return false;
	assume_role(tl, fs, fs->has_role > 0);
	record_assumption(tl, fs);
	if (fs->has_role > 0) {
		check_drawn_followers(tl, fs);
		change_role(tl, fs, true);
		return true;
	}
	journal__log(tl->ctx->journal, now, "%s: skipped, because %s is not a %s of %s",
		     fs->f->name, o->endpoint, fault_role_names[o->role], o->resource);
	record_vacancy(tl, fs, now);
	return true;
}

/* If the role has moved, this fault ends when the one on the new holder of the role starts. */
static void follow_holder(struct timeline *tl, struct fault_state *fs, bool window_is_over)
{
	if (!decisions__held(&fs->decisions, fs->undecided, INT64_MAX)) {
		if (fs->has_role > 0)
			change_role(tl, fs, true);
		else if (window_is_over)
			record_vacancy(tl, fs, current_time(tl));
	} else if (!window_is_over && !fs->role_is_last &&
		   tl->ctx->hooks.lost_role(tl->ctx->hooks.arg, &fs->f->only_if)) {
		change_role(tl, fs, false);
	}
	if (window_is_over)
		record_assumption(tl, fs);
	else
		assume_role(tl, fs, decisions__held(&fs->decisions, fs->undecided, INT64_MAX));
}

/* Decides each window the lead time before it starts, so that it starts as planned on all nodes. */
static void decide_role(struct timeline *tl, struct fault_state *fs, int64_t now)
{
	if (fs->undecided < fs->next)
		fs->undecided = fs->next;
	for (; fs->undecided < fs->windows->n; fs->undecided++) {
		const struct window *w = &fs->windows->v[fs->undecided];
		const bool over = !tl->ctx->e->until_stopped && now + tl->lead_ns >= w->end_ns;

		if (now + tl->lead_ns < w->start_ns)
			return;
		if (fs->f->only_if.follow)
			follow_holder(tl, fs, over);
		else if (choose_holder(tl, fs, now))
			continue;
		if (!over)
			return;
	}
}

/* ---- decisions of a run on several nodes ---- */

json_t *timeline__decisions(const struct timeline *tl)
{
	json_t *all = tl->decides && tl->ctx->coordinated ? json_object() : NULL;

	for (const struct fault_state *fs = tl->faults; all && fs->f; fs++)
		if (fault__needs_decider(fs->f))
			json_object_set_new(all, fs->f->name, decisions__json(&fs->decisions));
	return all;
}

json_t *timeline__actions(const struct timeline *tl)
{
	json_auto_t *all = json_object();

	for (const struct fault_state *fs = tl->faults; tl->ctx->coordinated && fs->f; fs++)
		if (fs->f->command.line)
			json_object_set_new(all, fs->f->name,
					    json_pack("{s:I,s:I}", "next", (json_int_t)fs->next,
						      "cleared_ns", (json_int_t)fs->cleared_ns));
	return json_object_size(all) ? TAKE_PTR(all) : NULL;
}

uint64_t timeline__n_decisions(const struct timeline *tl)
{
	return tl->n_decisions;
}

static void report_lost_decider(const struct timeline *tl)
{
	const int64_t now = current_time(tl);

	for (const struct fault_state *fs = tl->faults; fs->f; fs++)
		if (fs->next < fs->windows->n && fault__needs_decider(fs->f) &&
		    (fs->waiting || fs->f->only_if.resource)) {
			journal__impair(
				tl->ctx->journal,
				&(struct impairment){.kind = IMPAIRMENT_WINDOW_MISSED,
						     .from_ns = now,
						     .to_ns = now},
				"the faults with a role or a trigger are off from %.1f s on: the node that decides them is gone",
				SECONDS(now));
			return;
		}
}

void timeline__set_view(struct timeline *tl, const json_t *view)
{
	const int64_t lead_ns = json__integer(view, "lead_ns", -1);
	const json_t *all = json_object_get(view, "decisions");

	if (lead_ns >= 0) {
		tl->decides = true;
		tl->lead_ns = lead_ns;
		json_decref(tl->actions);
		tl->actions = json_incref(json_object_get(view, "actions"));
	}
	if (tl->decides)
		return;
	if (tl->has_decider && !all)
		report_lost_decider(tl);
	tl->has_decider = all;
	for (struct fault_state *fs = tl->faults; fs->f; fs++)
		if (fault__needs_decider(fs->f))
			decisions__parse(&fs->decisions, json_object_get(all, fs->f->name),
					 tl->ctx->e->duration_ns);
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

static json_t *count_if_any(uint64_t n)
{
	return n ? json_integer((json_int_t)n) : NULL;
}

static json_t *edges_of(const struct timeline *tl, const struct fault_state *fs)
{
	_cleanup_free_ struct dp_edge_hits *hits = NULL;
	json_t *a = json_array();
	size_t n = 0;

	dataplane__hits(tl->ctx->dp, fs->i, &hits, &n);
	for (size_t i = 0; i < n; i++) {
		const struct chaos_edge_counts *c = &hits[i].counts;
		json_t *edge = json_pack(
			"{s:s,s:s,s:I,s:I,s:I,s:I,s:o*,s:o*,s:o,s:o}", "from", hits[i].from, "to",
			hits[i].to, "matched", (json_int_t)c->matched, "matched_bytes",
			(json_int_t)c->matched_bytes, "dropped", (json_int_t)c->dropped, "delayed",
			(json_int_t)c->delayed, "tls", count_if_any(c->tls), "http2",
			count_if_any(c->http2), "first_hit_ns", hit_time(tl, c->first_hit_ns),
			"last_hit_ns", hit_time(tl, c->last_hit_ns));
		int64_t effects[HITS];

		/* A fault may have thousands of edges, so its other effects are omitted if 0. */
		hits__of(c, effects);
		for (size_t k = 0; k < HITS; k++)
			if (effects[k])
				json_object_set_new(edge, hit_names[k], json_integer(effects[k]));
		json_array_append_new(a, edge);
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

/* The run time of the last hit in fault_state.total, or -1. */
static int64_t last_hit(const struct timeline *tl, const struct fault_state *fs)
{
	return fs->total.last_hit_ns
		       ? (int64_t)fs->total.last_hit_ns - journal__t0(tl->ctx->journal)
		       : -1;
}

/* ---- starting and ending faults ---- */

/* True if all selectors of @endpoint are for pods, and no node has one of them. */
static bool lacks_pods(const struct timeline *tl, size_t endpoint)
{
	const struct endpoint *ep = &tl->ctx->e->endpoints[endpoint];

	for (size_t i = 0; i < ep->n_selectors; i++) {
		size_t n = 1;

		if (ep->selectors[i].kind == SELECTOR_PODS)
			members_file__pods(tl->ctx->plan->selection->members, endpoint, i, &n);
		if (n)
			return false;
	}
	return true;
}

/* The counters cannot tell a fault that met no packet from one that was on no pod. */
static bool records_pods(const struct timeline *tl, const struct fault_state *fs)
{
	return tl->ctx->plan->selection && tl->ctx->plan->selection->members &&
	       !fault__is_process(fs->f);
}

static void check_pods(const struct timeline *tl, struct fault_state *fs)
{
	const struct edges *edges = &tl->ctx->plan->edges[fs->i];

	for (size_t i = 0; !fs->had_pods && records_pods(tl, fs) && i < edges->n; i++) {
		const struct edge *x = &edges->v[i];

		fs->had_pods = (x->from == EDGE_ANY || !lacks_pods(tl, x->from)) &&
			       (x->to == EDGE_ANY || !lacks_pods(tl, x->to));
	}
}

/* Records the @event "armed", "first_hit" or "cleared". */
static void record_fault(struct timeline *tl, const struct fault_state *fs, const char *event,
			 int64_t t_ns)
{
	json_t *o = json_pack("{s:s,s:I,s:s}", "fault", fs->f->name, "occurrence",
			      (json_int_t)fs->next, "event", event);
	const bool cleared = !strcmp(event, "cleared");

	if (cleared)
		json_object_update_new(o, timeline__counts(tl, fs));
	if (cleared && records_pods(tl, fs))
		json_object_set_new(o, "had_pods", json_integer(fs->had_pods));
	if (cleared && fault__affects_syncs(fs->f))
		json_object_set_new(
			o, "syncs",
			json_integer((json_int_t)process_faults__syncs(tl->processes, fs->i)));
	journal__event(tl->ctx->journal, EVENT_FAULT, t_ns, o);
}

static void record_hit(struct timeline *tl, struct fault_state *fs, int64_t t_ns)
{
	fs->hit = true;
	if (fault__is_process(fs->f) && !fs->first_hit_ns)
		fs->first_hit_ns = (uint64_t)(journal__t0(tl->ctx->journal) + t_ns);
	record_fault(tl, fs, "first_hit", t_ns);
}

static void begin_process_fault(struct timeline *tl, struct fault_state *fs, int64_t t_ns)
{
	unsigned int n = process_faults__begin(
		tl->processes, fs->i, (struct window){t_ns, fs->windows->v[fs->next].end_ns});

	fs->processes += n;
	fs->failed = process_faults__has_failed(tl->processes, fs->i);
	if (n && !process_fault__detects_hits(fs->f))
		record_hit(tl, fs, t_ns);
}

void timeline__follow_pods(struct timeline *tl)
{
	for (struct fault_state *fs = tl->faults; fs->f; fs++) {
		const unsigned int n = process_faults__follow_pods(tl->processes, fs->i);

		fs->processes += n;
		if (n && !fs->hit)
			record_hit(tl, fs, current_time(tl));
	}
}

static void check_process_hit(struct timeline *tl, struct fault_state *fs, int64_t now)
{
	if (process_fault__detects_hits(fs->f) && !fs->hit &&
	    process_faults__was_hit(tl->processes, fs->i))
		record_hit(tl, fs, now);
}

/*
 * The data plane counts the resets only within the window, and none may follow its end. So the
 * window stays open until the last connection is aborted.
 */
static void reset_existing(struct timeline *tl, struct fault_state *fs)
{
	struct window *w = &fs->windows->v[fs->next];
	const size_t slot = fs->next % CHAOS_WINDOWS;

	dataplane__set_window_end(tl->ctx->dp, fs->i, slot,
				  (uint64_t)(current_time(tl) + LEASE_S * NS_PER_S));
	established__begin(fs->established);
	w->end_ns = later(w->end_ns, current_time(tl) + RESET_TRANSIT_MS * NS_PER_MS);
	dataplane__set_window_end(tl->ctx->dp, fs->i, slot, kernel_end(tl, w));
}

static void begin_fault(struct timeline *tl, struct fault_state *fs, int64_t t_ns)
{
	fs->active = true;
	fs->started_ns = t_ns;
	fs->hit = false;
	check_pods(tl, fs);
	if (resets_existing(fs->f))
		reset_existing(tl, fs);
	else if (fs->established)
		established__begin(fs->established);
	record_fault(tl, fs, "armed", t_ns);
	journal__log(tl->ctx->journal, t_ns, "%s: armed", fs->f->name);
	if (fault__is_process(fs->f))
		begin_process_fault(tl, fs, t_ns);
}

static bool has_new_hits(const struct fault_state *fs)
{
	int64_t before[HITS], now[HITS];

	hits__of(&fs->before, before);
	hits__of(&fs->total, now);
	return memcmp(before, now, sizeof(now)) != 0;
}

/* Restarting the servers takes time too, as on a host that is stalled. */
static void end_process_fault(struct timeline *tl, const struct fault_state *fs)
{
	struct impairment event = {.kind = IMPAIRMENT_WINDOW_OVERRUN,
				   .fault = fs->f->name,
				   .from_ns = current_time(tl)};

	process_faults__end(tl->processes, fs->i);
	event.to_ns = current_time(tl);
	if (fault__is_kill(fs->f) && !tl->disarmed &&
	    event.to_ns - event.from_ns > 2 * TOLERANCE_MAX_NS)
		journal__impair(tl->ctx->journal, &event,
				"%s: chaos needed %.1f s to restart the servers", fs->f->name,
				SECONDS(event.to_ns - event.from_ns));
}

/* Ends the fault. With only_if, its window may continue on another endpoint. */
static void clear_fault(struct timeline *tl, struct fault_state *fs, int64_t t_ns)
{
	bool log_counts = !fault__is_process(fs->f);
	char buf[256];

	t_ns = later(t_ns, fs->started_ns);
	if (log_counts) {
		timeline__read_counts(tl, fs->i);
		/* After a stall, the counters may include the hits of later windows. */
		log_counts = fs->next + 1 >= fs->windows->n ||
			     last_hit(tl, fs) < fs->windows->v[fs->next + 1].start_ns;
	} else {
		check_process_hit(tl, fs, t_ns);
		end_process_fault(tl, fs);
	}
	record_fault(tl, fs, "cleared", t_ns);
	/* With several machines, no hits here say nothing: the packets may all pass the others. */
	if (log_counts && (!tl->ctx->e->has_ssh || has_new_hits(fs)))
		journal__log_count(tl->ctx->journal, t_ns, "%s: cleared, %s", fs->f->name,
				   timeline__changes(&fs->before, &fs->total, buf, sizeof(buf)));
	else if (!tl->ctx->e->has_ssh || !fs->f->command.line || fs->hit)
		journal__log(tl->ctx->journal, t_ns, "%s: cleared", fs->f->name);
	if (log_counts)
		fs->before = fs->total;
	established__end(TAKE_PTR(fs->established));
	fs->active = false;
	fs->cleared_ns = t_ns;
	fs->last_cleared = fs->next;
}

/* Ends the window, whether or not the fault was active in it. */
static void end_window(struct timeline *tl, struct fault_state *fs, int64_t t_ns)
{
	if (fs->active)
		clear_fault(tl, fs, t_ns);
	record_assumption(tl, fs);
	fs->skipped = false;
	tl->ctx->plan->dp.faults[fs->i].next_window = ++fs->next;
	tl->capacity_freed = true;
}

/* Warns once if an HTTP match has seen only traffic that it cannot parse. */
static void check_unreadable(const struct timeline *tl, struct fault_state *fs)
{
	const char *why = hits__unreadable((int64_t)fs->total.tls, (int64_t)fs->total.http2);

	if (!why || fs->total.matched || fs->warned_unreadable)
		return;
	fs->warned_unreadable = true;
	journal__note(tl->ctx->journal, NOTE_WARNING, "%s: nothing has matched so far: %s",
		      fs->f->name, why);
}

/*
 * The kernel has only the times of the first and the last hit of a fault, so in later windows the
 * first hit is the last one before the poll. @end_ns is the end of the active window.
 */
static void check_hit(struct timeline *tl, struct fault_state *fs, int64_t end_ns)
{
	int64_t t_ns;

	if (fault__is_process(fs->f)) {
		check_process_hit(tl, fs, current_time(tl));
		return;
	}
	if (dataplane__total(tl->ctx->dp, fs->i, &fs->total) < 0 || fs->hit)
		return;
	check_unreadable(tl, fs);
	if (!fs->total.last_hit_ns)
		return;
	t_ns = (int64_t)fs->total.first_hit_ns - journal__t0(tl->ctx->journal);
	if (t_ns < fs->started_ns)
		t_ns = last_hit(tl, fs);
	if (t_ns < fs->started_ns || t_ns >= end_ns)
		return;
	record_hit(tl, fs, t_ns);
	journal__log(tl->ctx->journal, t_ns, "%s: first packet hit", fs->f->name);
}

/* If the window is already over, only a fault that acts at once and is slightly late still starts. */
static bool can_begin(const struct timeline *tl, const struct fault_state *fs, int64_t due_ns,
		      int64_t now)
{
	return !tl->disarmed && (now < fs->windows->v[fs->next].end_ns ||
				 ((fault__is_process(fs->f) || resets_existing(fs->f)) &&
				  now - due_ns <= start_tolerance(fs)));
}

/* Starts a fault that has no effect until the controller applies it, and that was due at @due_ns. */
static void begin_by_controller(struct timeline *tl, struct fault_state *fs, int64_t due_ns,
				struct missed_time *missed)
{
	const struct window *w = &fs->windows->v[fs->next];
	int64_t now;

	if (fs->f->match.existing && can_begin(tl, fs, due_ns, current_time(tl)))
		fs->established = established__list(tl->ctx, fs->i);
	now = current_time(tl);
	add_missed(missed, fs, IMPAIRMENT_WINDOW_MISSED, due_ns, now);
	if (!can_begin(tl, fs, due_ns, now)) {
		/* A short window may have passed within the tolerance, which needs an explanation too. */
		missed->exceeds_tolerance |=
			fs->f->match.existing && now >= w->end_ns && missed->any;
		established__end(TAKE_PTR(fs->established));
		fs->skipped = true;
		return;
	}
	if (fs->f->only_if.resource)
		dataplane__set_window(tl->ctx->dp, fs->i, fs->next % CHAOS_WINDOWS, (uint64_t)now,
				      kernel_end(tl, w));
	begin_fault(tl, fs, now);
}

/* Starts window fs->next of a fault with only_if, if its endpoint has the role. */
static void begin_if_role(struct timeline *tl, struct fault_state *fs, int64_t now,
			  struct missed_time *missed)
{
	const struct role_change *held = decisions__held(&fs->decisions, fs->next, now);

	if (held)
		begin_by_controller(tl, fs, later(held->t_ns, journal__joined(tl->ctx->journal)),
				    missed);
}

/* Records the start of a window that the kernel starts by itself if it was programmed in time. */
static void begin_by_kernel(struct timeline *tl, struct fault_state *fs, int64_t due_ns,
			    struct missed_time *missed)
{
	const bool lapsed = due_ns >= fs->lapse.start_ns && due_ns < fs->lapse.end_ns;
	const int64_t t_ns = later(lapsed ? fs->lapse.end_ns : due_ns,
				   fs->programmed_ns[fs->next % CHAOS_WINDOWS]);

	add_missed(missed, fs, lapsed ? IMPAIRMENT_LEASE_LAPSED : IMPAIRMENT_WINDOW_MISSED, due_ns,
		   t_ns);
	if (t_ns < fs->windows->v[fs->next].end_ns && !(tl->disarmed && t_ns > due_ns))
		begin_fault(tl, fs, t_ns);
	else
		fs->skipped = true;
}

/*
 * Returns true for a kill that was due before the agent started this process. An earlier process or
 * another node has done it, and the pods and containers that run now are the replacements.
 */
static bool is_past_kill(const struct timeline *tl, const struct fault_state *fs)
{
	const struct selection *sel = tl->ctx->plan->selection;

	return fault__is_kill(fs->f) && sel && sel->members &&
	       fs->windows->v[fs->next].start_ns <
		       json__integer(sel->members->root, "spawned_ns", 0);
}

static void begin_window(struct timeline *tl, struct fault_state *fs, int64_t now,
			 struct missed_time *missed)
{
	/*
	 * A fault that was already active when this process joined had no effect here until then.
	 */
	const int64_t due_ns =
		later(fs->windows->v[fs->next].start_ns, journal__joined(tl->ctx->journal));

	if (is_past_kill(tl, fs))
		fs->skipped = true;
	else if (fs->f->only_if.resource)
		begin_if_role(tl, fs, now, missed);
	else if (fault__is_process(fs->f) || fs->f->match.existing)
		begin_by_controller(tl, fs, due_ns, missed);
	else
		begin_by_kernel(tl, fs, due_ns, missed);
}

/* If the lease has lapsed during the active window, records the two parts of the window. */
static void split_at_lapse(struct timeline *tl, struct fault_state *fs, struct missed_time *missed)
{
	const struct window *w = &fs->windows->v[fs->next], lapse = fs->lapse;

	if (fs->started_ns >= lapse.start_ns || w->end_ns <= lapse.start_ns)
		return;
	check_hit(tl, fs, lapse.start_ns);
	clear_fault(tl, fs, lapse.start_ns);
	add_missed(missed, fs, IMPAIRMENT_LEASE_LAPSED, lapse.start_ns, lapse.end_ns);
	if (lapse.end_ns >= w->end_ns || tl->disarmed)
		fs->skipped = true;
	else if (fs->f->match.existing)
		begin_by_controller(tl, fs, lapse.end_ns, missed);
	else
		begin_fault(tl, fs, lapse.end_ns);
}

/* Returns when the active fault on processes ends: now, or with the run if that is about now. */
static int64_t end_of_process_fault(struct timeline *tl, const struct fault_state *fs)
{
	const struct window *w = &fs->windows->v[fs->next];
	const int64_t now = current_time(tl);
	const struct impairment event = {.kind = IMPAIRMENT_WINDOW_OVERRUN,
					 .fault = fs->f->name,
					 .from_ns = w->end_ns,
					 .to_ns = now};

	/* Lateness after the end of the run matters less. */
	if (now - w->end_ns <=
	    (w->end_ns < tl->ctx->e->duration_ns ? tolerance(w) : TOLERANCE_MAX_NS))
		return earlier(now, tl->ctx->e->duration_ns);
	journal__impair(tl->ctx->journal, &event,
			"%s: the fault ended %.1f s late, at %.1f s: chaos was stalled",
			fs->f->name, SECONDS(now - w->end_ns), SECONDS(now));
	return now;
}

/* Ends a fault with only_if if the role has moved, or if the decider is gone. */
static void clear_unless_role(struct timeline *tl, struct fault_state *fs, int64_t now)
{
	if (!fs->f->only_if.resource || !fs->active ||
	    decisions__held(&fs->decisions, fs->next, now))
		return;
	now = current_time(tl); /* pausing processes takes time */
	dataplane__set_window_end(tl->ctx->dp, fs->i, fs->next % CHAOS_WINDOWS, (uint64_t)now);
	clear_fault(tl, fs, now);
}

/* The trigger has occurred, so the windows are known. */
static void skip_windows_before_joining(struct timeline *tl, struct fault_state *fs)
{
	const int64_t joined = journal__joined(tl->ctx->journal);

	fs->first = joined ? timeline__first(fs->windows, joined) : 0;
	fs->next = tl->ctx->plan->dp.faults[fs->i].next_window = fs->first;
}

/*
 * A process that was ready before the agreed start should not have joined late. One that was started
 * later is for new members, or replaces another (injector__report_gap()).
 */
static void check_late_start(struct timeline *tl, const struct fault_state *fs)
{
	const struct selection *sel = tl->ctx->plan->selection;
	const int64_t joined = journal__joined(tl->ctx->journal);
	const struct window *w = fs->windows->v;

	if (tl->started_late || !fs->windows->n || joined - w->start_ns <= tolerance(w))
		return;
	if (!sel || !sel->members || sel->members->off_since_ns ||
	    json__integer(sel->members->root, "spawned_ns", 0))
		return;
	tl->started_late = true;
	journal__impair(
		tl->ctx->journal,
		&(struct impairment){
			.kind = IMPAIRMENT_WINDOW_MISSED, .from_ns = w->start_ns, .to_ns = joined},
		"the faults were off from %.1f s to %.1f s: the start time arrived late, or chaos was stalled",
		SECONDS(w->start_ns), SECONDS(joined));
}

static void stop_waiting(struct timeline *tl, struct fault_state *fs, int64_t now)
{
	const struct chaos_trigger *trigger = &tl->ctx->plan->dp.faults[fs->i].rule.trigger;
	int64_t kernel_end_ns;

	fs->waiting = false;
	if (fs->f->after.step)
		skip_windows_before_joining(tl, fs);
	program_windows(tl, fs);
	check_late_start(tl, fs);
	if (!trigger->packets || !fs->windows->n)
		return;
	/* The kernel has started the first window by itself, with a lease of its own. */
	fs->programmed_ns[0] = 0;
	kernel_end_ns = fs->windows->v[0].start_ns + (int64_t)trigger->for_ns;
	if (now > kernel_end_ns && kernel_end_ns < fs->windows->v[0].end_ns)
		fs->lapse = (struct window){kernel_end_ns, now};
}

static void tick_fault(struct timeline *tl, struct fault_state *fs, int64_t now)
{
	struct missed_time missed = {0};

	if (fs->waiting && poll_trigger(tl, fs, now))
		stop_waiting(tl, fs, now);
	if (tl->decides && !fs->waiting && fs->f->only_if.resource)
		decide_role(tl, fs, now);
	while (!fs->waiting && fs->next < fs->windows->n) {
		const struct window *w = &fs->windows->v[fs->next];

		if (now < w->start_ns)
			break;
		if (!fs->active && !fs->skipped)
			begin_window(tl, fs, now, &missed);
		if (fs->active)
			split_at_lapse(tl, fs, &missed);
		if (fs->active) {
			check_pods(tl, fs);
			check_hit(tl, fs, w->end_ns);
		}
		if ((tl->ctx->e->until_stopped || now < w->end_ns) &&
		    !(fs->active && process_faults__is_done(tl->processes, fs->i))) {
			clear_unless_role(tl, fs, now);
			break;
		}
		end_window(tl, fs,
			   fs->active && fault__is_process(fs->f) ? end_of_process_fault(tl, fs)
								  : w->end_ns);
		program_window(tl, fs, fs->next + CHAOS_WINDOWS - 1);
	}
	record_missed(tl, fs, &missed);
}

void timeline__prime(struct timeline *tl, int64_t now)
{
	const struct experiment *e = tl->ctx->e;
	const int64_t joined = journal__joined(tl->ctx->journal);

	tl->leased = e->until_stopped || e->endless || e->n_guards || e->has_ssh ||
		     dataplane__outlives_process(tl->ctx->dp);
	tl->lease_end_ns = now + tl->lease_ns;
	tl->tick_ns = now;
	tl->capacity_freed = joined > 0;
	for (struct fault_state *fs = tl->faults; fs->f; fs++) {
		/* A step may have started before this node joined. */
		fs->waiting = fs->f->after.set && !(fs->f->after.step && poll_trigger(tl, fs, now));
		/* The windows of a step that has not started have no times yet. */
		if (!fs->waiting || !fs->f->after.step)
			skip_windows_before_joining(tl, fs);
		if (!fs->waiting) {
			program_windows(tl, fs);
			check_late_start(tl, fs);
		}
		/* Nothing is measured yet, so a normal startup delay does not count as lateness. */
		for (size_t k = 0; k < CHAOS_WINDOWS; k++)
			if (fs->programmed_ns[k] - joined <= TOLERANCE_MAX_NS)
				fs->programmed_ns[k] = 0;
	}
}

/* Installs the rules that had to wait until other faults ended (dataplane.h). */
static void install_deferred_rules(struct timeline *tl, int64_t now)
{
	const struct impairment event = {
		.kind = IMPAIRMENT_NOT_ATTACHED, .from_ns = tl->tick_ns, .to_ns = now};

	inject_context__resync(tl->ctx, true);
	for (const struct fault_state *fs = tl->faults; fs->f; fs++)
		if (now - tl->tick_ns > TOLERANCE_MAX_NS && fs->started_ns > tl->tick_ns) {
			journal__impair(
				tl->ctx->journal, &event,
				"faults that started between %.1f s and %.1f s may have had no rules in the kernel: chaos was stalled",
				SECONDS(tl->tick_ns), SECONDS(now));
			return;
		}
}

void timeline__tick(struct timeline *tl, int64_t now)
{
	if (!tl->disarmed)
		now = current_time(tl);
	timeline__renew(tl, now);
	/* Query all roles first: once one server is killed, another may take over its role. */
	for (struct fault_state *fs = tl->faults; fs->f; fs++)
		if (tl->decides && fs->f->only_if.resource)
			query_role(tl, fs);
	for (struct fault_state *fs = tl->faults; fs->f; fs++)
		tick_fault(tl, fs, now);
	if (tl->capacity_freed && dataplane__has_deferred_rules(tl->ctx->dp))
		install_deferred_rules(tl, now);
	tl->capacity_freed = false;
	tl->tick_ns = now;
}

/* When a fault with only_if next needs a decision, or ends. That may be in the past. */
static int64_t next_for_role(const struct timeline *tl, const struct fault_state *fs)
{
	const struct windows *w = fs->windows;
	const int64_t t = w->v[fs->next].end_ns;

	return tl->decides && fs->undecided < w->n
		       ? earlier(t, w->v[fs->undecided].start_ns - tl->lead_ns)
		       : t;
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
		if (fs->f->only_if.resource && !fs->waiting)
			t = next_for_role(tl, fs);
		/* Poll again soon for the role, the trigger, the first hit or a command's exit. */
		if ((t <= now && (fs->f->only_if.resource || fs->waiting)) ||
		    (fs->active && (!fs->hit || fs->f->command.line) &&
		     now + FIRST_HIT_MS * NS_PER_MS < t))
			t = now + FIRST_HIT_MS * NS_PER_MS;
		next = earlier(next, earlier(t, decisions__next(&fs->decisions, now)));
	}
	return next;
}

void timeline__finish(struct timeline *tl, int64_t now, int64_t end_ns)
{
	tl->disarmed = true;
	timeline__tick(tl, now);
	for (struct fault_state *fs = tl->faults; fs->f; fs++) {
		record_assumption(tl, fs);
		if (fs->active)
			end_window(tl, fs, end_ns);
	}
}
