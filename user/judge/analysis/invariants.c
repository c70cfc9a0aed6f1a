// SPDX-License-Identifier: GPL-2.0-only
/*
 * invariants.c: an evaluation finds an invariant true, finds it false, or has no result. The final
 * evaluation is the last one, if the run was complete and it began after the clients had stopped.
 * A violation is a wrong result
 *
 *   end     of the final evaluation
 *   always  of any evaluation
 *   within  of one that began later than `within` after a heal, and ended before the next fault
 *
 * In an experiment without faults, the start of the run takes the place of a heal.
 *
 * An invariant fails if it has a violation at any node. It passes if the final evaluation at each
 * node found it true, and in addition
 *
 *   end     it did not turn from true to false in the 3 s before that
 *   always  fewer evaluations in a row had no result than the failure threshold, one had a result
 *           during a fault or in the second after it, and the time without a result is at most
 *           half of that of the faults, and at most 1 s or half of each one. A query that hangs
 *           for over 1 s of a fault, until that has ended, has no result for it
 *   within  after each heal it was seen to be true in time. If the next fault comes first, the
 *           count continues at its heal. After that time, fewer evaluations in a row had no
 *           result than the failure threshold
 *
 * Its time is the longest from a heal to the end of the first evaluation that found it true, and
 * that no wrong result followed. A query may block, so its start proves nothing about a true result.
 *
 * While clients run, each request may make a rule such as "the outbox is empty" false for a moment.
 * So if it turns false under load, `within` and its time restart at that point, as they do at a
 * heal. The final evaluation has no such grace, and the rule of `end` about the last 3 s applies.
 * Nor has a rule that stops alternating while the load goes on.
 */
#include "judge/analysis/invariants.h"
#include "judge/analysis/format.h"
#include "judge/analysis/permanent_kill.h"
#include "judge/analysis/probes.h"
#include "judge/analysis/intervals.h"
#include "lib/array.h"
#include "lib/algo/binary_search.h"
#include "lib/algo/fisher.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "systems/settle.h"

#include <string.h>
#include <sys/param.h>

/* The results of one invariant at one node, in order. */
struct evaluations {
	const struct history_probe_result *v;
	size_t n;
};

static bool is_wrong(const struct history_probe_result *x)
{
	return x->cause == CAUSE_WRONG_RESPONSE;
}

static bool is_final(const struct history *h, const struct timing *t,
		     const struct history_probe_result *last)
{
	return last->send_ns >= t->end_ns && !strcmp(h->end.status, "complete");
}

static void add_violation(struct invariant *inv, const struct history_probe_result *x)
{
	inv->violations++;
	if (!inv->first_violation || x->t_ns < inv->first_violation->t_ns)
		inv->first_violation = x;
}

/* Keeps the first reason why @inv cannot pass, and takes ownership of @why. */
static void set_unknown(struct invariant *inv, char *why)
{
	if (inv->why)
		free(why);
	else
		inv->why = why;
}

/* Returns the time of @fault from each evaluation without a result for it until the next one. */
static int64_t time_without_result(struct window fault, struct evaluations e)
{
	const size_t first = LOWER_BOUND(e.n, i, e.v[i].send_ns < fault.start_ns);
	int64_t sum = 0;

	for (size_t i = first ? first - 1 : 0; i + 1 < e.n && e.v[i].send_ns < fault.end_ns; i++) {
		const struct history_probe_result *x = &e.v[i];
		const int64_t ns = window__length(
			window__intersect((struct window){x->send_ns, x[1].send_ns}, fault));

		if (!is_wrong(x) && (x->error || (x->t_ns > fault.end_ns && ns > NS_PER_S)))
			sum += ns;
	}
	return sum;
}

static void check_faults_observed(const struct windows *faults, struct invariant *inv,
				  struct evaluations e)
{
	int64_t sum = 0;
	bool missed = false;

	for (size_t k = 0; k < faults->n; k++) {
		const int64_t ns = time_without_result(faults->v[k], e);

		sum += ns;
		missed |= ns > NS_PER_S && 2 * ns > window__length(faults->v[k]);
	}
	if (missed || 2 * sum > windows__length(faults))
		set_unknown(
			inv,
			xasprintf(
				"invariant `%s` had no result for %s of the %s in which faults were active",
				inv->probe->name, as_seconds(sum).v,
				as_seconds(windows__length(faults)).v));
}

static void set_unexpected(struct invariant *inv, const struct history_probe_result *x)
{
	set_unknown(inv, xasprintf("invariant `%s` got an unexpected response at %s: %.200s",
				   inv->probe->name, as_time(x->send_ns).v, x->error));
}

/* Counts @x in @missing, the evaluations in a row that had no result. */
static void count_missing(struct invariant *inv, const struct history_probe_result *x,
			  int64_t *missing)
{
	*missing = x->error && !is_wrong(x) ? *missing + 1 : 0;
	if (*missing == inv->probe->failures)
		set_unknown(inv, xasprintf("invariant `%s` had no result from %s on: %.200s",
					   inv->probe->name, as_time(x[1 - *missing].send_ns).v,
					   x->error));
}

static void check_result(struct invariant *inv, const struct history_probe_result *x,
			 int64_t *missing)
{
	/* Unlike a lost response, this one may say that the invariant is false. */
	if (x->cause == CAUSE_INVALID_VALUE)
		set_unexpected(inv, x);
	count_missing(inv, x, missing);
}

static bool is_near_fault(const struct windows *faults, const struct history_probe_result *x)
{
	const size_t k = windows__after(faults, x->send_ns - NS_PER_S);

	return k < faults->n && faults->v[k].start_ns <= x->t_ns;
}

static void judge_always(const struct history *h, const struct windows *faults,
			 struct invariant *inv, struct evaluations e)
{
	const struct history_fault *missed = probes__missed_fault(h, inv->probe, e.v, e.n);
	bool saw_fault = !faults->n, starting = true;
	int64_t missing = 0;

	for (const struct history_probe_result *x = e.v; x < e.v + e.n; x++) {
		/* The run does not wait for the first result, and a server that starts may give any error. */
		starting &=
			x->status >= 400 && x->error && !is_wrong(x) && !is_near_fault(faults, x);
		if (starting) {
			count_missing(inv, x, &missing);
			continue;
		}
		saw_fault |= (!x->error || is_wrong(x)) && is_near_fault(faults, x);
		/* That is also how a handler fails when the fault keeps it from its database. */
		if (is_wrong(x) && x->status == 500 && is_near_fault(faults, x))
			set_unknown(
				inv,
				xasprintf(
					"invariant `%s` got the status 500 during a fault, which may be a violation or an outage; report a violation with another status, or with the status 200 and `ok`",
					inv->probe->name));
		else if (is_wrong(x))
			add_violation(inv, x);
		/* A health endpoint reports a violation in this way. */
		else if (x->error && x->status == 503 && !is_near_fault(faults, x))
			set_unexpected(inv, x);
		check_result(inv, x, &missing);
	}
	check_faults_observed(faults, inv, e);
	if (!saw_fault)
		set_unknown(
			inv,
			xasprintf(
				"invariant `%s` had no result during any fault; it may need a shorter `every`",
				inv->probe->name));
	else if (missed)
		set_unknown(
			inv,
			xasprintf(
				"invariant `%s` was not evaluated during fault `%s`; use a shorter `every`",
				inv->probe->name, missed->name));
}

static bool is_under_load(const struct history *h, const struct timing *t, int64_t t_ns)
{
	for (size_t i = 0; i < h->n_workloads; i++) {
		const struct window w = timing__active(h, t, i);

		if (w.start_ns <= t_ns && t_ns < w.end_ns)
			return true;
	}
	return false;
}

static bool has_request_in_flight(const struct history *h, int64_t t_ns)
{
	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < t_ns); i < h->n_ops;
	     i++)
		if (history__op(h, i).scheduled_ns <= t_ns)
			return true;
	return false;
}

/*
 * @e has the results that follow the heal at @heal_ns. If they stop alternating although the load goes
 * on, the load does not explain them. A load balancer may have chosen between right and wrong servers.
 */
static void check_relapses(const struct history *h, const struct timing *t, struct invariant *inv,
			   struct evaluations e, int64_t heal_ns)
{
	struct error_count until = {0}, after = {0}; /* the last wrong result */
	int64_t last_ns = heal_ns, relapses = 0;

	for (const struct history_probe_result *x = e.v; x < e.v + e.n; x++) {
		if (x->send_ns < heal_ns || !is_under_load(h, t, x->send_ns))
			continue;
		after.n += !x->error;
		if (!is_wrong(x) || (!until.n && !after.n))
			continue;
		until = (struct error_count){until.n + after.n + 1, until.failed + 1};
		relapses += after.n > 0;
		after.n = 0;
		last_ns = x->send_ns;
	}
	if (last_ns - heal_ns <= inv->probe->within_ns || relapses < 3 ||
	    fisher__test(until, after) >= 0.01 / (double)MAX(t->faults.n, 1))
		return;
	inv->time.at_least = true;
	set_unknown(
		inv,
		xasprintf(
			"invariant `%s` alternated between true and false for %s after the %s at %s, but not later, although clients still ran; if a load balancer chooses the server, query each one",
			inv->probe->name, as_seconds(last_ns - heal_ns).v,
			h->n_faults ? "heal" : "start", as_time(heal_ns).v));
}

/* The invariant was true at both ends of @w. It may have been false for all the time between them. */
static void add_relapse(struct invariant *inv, struct window w)
{
	inv->relapse_ns = MAX(inv->relapse_ns, window__length(w));
	if (window__length(w) > inv->probe->within_ns)
		set_unknown(
			inv,
			xasprintf(
				"invariant `%s` turned false after %s and was next seen to be true %s later, so it may have been false for over %s; use a shorter `every`",
				inv->probe->name, as_time(w.start_ns).v,
				as_seconds(window__length(w)).v,
				as_seconds(inv->probe->within_ns).v));
}

/* Judges the evaluations from index *@at on that fall into @w, which starts with a heal. */
static void judge_heal(const struct history *h, const struct timing *t, struct invariant *inv,
		       struct evaluations e, size_t *at, struct window w)
{
	const int64_t within_ns = inv->probe->within_ns;
	const bool last = w.end_ns == INT64_MAX;
	const size_t first = *at;
	int64_t true_ns = HISTORY_NONE, since_ns = w.start_ns;
	const struct history_probe_result *held = NULL; /* the latest result, if it was true */
	int64_t false_ns = HISTORY_NONE;		/* for how long it was seen to be false */
	int64_t held_ns = 0;				/* when it was last asked and true */
	int64_t missing = 0;
	bool unanswered = false;

	for (; *at < e.n && e.v[*at].t_ns < w.end_ns; ++*at) {
		const struct history_probe_result *x = &e.v[*at];

		if (true_ns != HISTORY_NONE && x->send_ns - w.start_ns > within_ns)
			check_result(inv, x, &missing);
		unanswered |= x->send_ns >= w.start_ns && x->error;
		if (x->send_ns < w.start_ns || (x->error && !is_wrong(x)))
			continue;
		/* Data from before the heal may also be from before the fault. */
		if (x->send_ns - x->age_ns < w.start_ns)
			continue;
		if (!x->error) {
			if (!held && x->t_ns - since_ns > true_ns)
				true_ns = x->t_ns - since_ns;
			if (!held && since_ns != w.start_ns)
				add_relapse(inv, (struct window){held_ns, x->t_ns});
			held = x;
			held_ns = x->send_ns;
			continue;
		}
		if (held)
			since_ns = is_under_load(h, t, held->send_ns) ||
						   has_request_in_flight(h, held->send_ns)
					   ? x->send_ns
					   : w.start_ns;
		if (*at + 1 == e.n && is_final(h, t, x))
			since_ns = w.start_ns;
		if (x->send_ns - x->age_ns - since_ns > within_ns)
			add_violation(inv, x);
		if (since_ns == w.start_ns)
			true_ns = HISTORY_NONE;
		held = NULL;
		false_ns = MAX(x->send_ns - x->age_ns - since_ns, 0);
		inv->false_ns = MAX(inv->false_ns, false_ns);
	}
	check_relapses(h, t, inv, (struct evaluations){e.v + first, *at - first}, w.start_ns);
	if (true_ns == HISTORY_NONE && false_ns != HISTORY_NONE) {
		inv->time.at_least |= !last;
		inv->time.ns = last			 ? HISTORY_NEVER
			       : false_ns > inv->time.ns ? false_ns
							 : inv->time.ns;
	} else if (true_ns == HISTORY_NONE) {
		/* Without a result, it may have been false for all of @w. */
		inv->time.at_least |=
			unanswered || window__length(w) > NS_PER_S + inv->probe->every_ns;
	} else if (true_ns > inv->time.ns) {
		inv->time.ns = true_ns;
	}
	/* Under load it is often false for a moment, so only a long relapse leaves the time open. */
	if (!held && since_ns != w.start_ns && false_ns > NS_PER_S) {
		inv->time.at_least = true;
		inv->time.ns = MAX(inv->time.ns, false_ns);
	}
	if (true_ns == HISTORY_NONE ? last || window__length(w) > within_ns : true_ns > within_ns)
		set_unknown(
			inv,
			xasprintf(
				"invariant `%s` was not seen to be true within %s of the %s at %s, nor to be false after that",
				inv->probe->name, as_seconds(within_ns).v,
				h->n_faults ? "heal" : "start", as_time(w.start_ns).v));
}

/* Another fault is still active and may make the invariant false, so the result is unknown. */
static void judge_inner_heal(const struct history *h, const struct timing *t, struct invariant *inv,
			     struct evaluations e, struct window w)
{
	struct invariant own = {.probe = inv->probe, .time = inv->time};
	size_t at = LOWER_BOUND(e.n, i, e.v[i].t_ns < w.start_ns);

	judge_heal(h, t, &own, e, &at, w);
	inv->time = own.time;
	inv->false_ns = MAX(inv->false_ns, own.false_ns);
	if (own.violations || own.why)
		set_unknown(
			inv,
			xasprintf(
				"invariant `%s` was not true within %s of the heal at %s, but another fault was still active",
				inv->probe->name, as_seconds(inv->probe->within_ns).v,
				as_time(w.start_ns).v));
	free(own.why);
}

static bool held_at_end(struct evaluations e, struct window w)
{
	const size_t end = LOWER_BOUND(e.n, i, e.v[i].t_ns < w.end_ns);

	return end && e.v[end - 1].send_ns >= w.start_ns && !e.v[end - 1].error;
}

static bool was_true(struct evaluations e, struct window w)
{
	for (size_t i = LOWER_BOUND(e.n, k, e.v[k].t_ns < w.start_ns);
	     i < e.n && e.v[i].t_ns < w.end_ns; i++)
		if (!e.v[i].error && e.v[i].send_ns >= w.start_ns)
			return true;
	return false;
}

/* Like judge_inner_heal(), but the other faults may well be the cause, so the time is an upper bound. */
static void bound_inner_heal(const struct history *h, const struct timing *t, struct invariant *inv,
			     struct evaluations e, struct window w)
{
	const int64_t false_ns = inv->false_ns;
	struct bounded_time others = inv->time;

	inv->time = TIME_NONE;
	judge_inner_heal(h, t, inv, e, w);
	if (time__is_finite(inv->time))
		time__raise(&others, time__between(0, inv->time.ns));
	inv->time = others;
	inv->false_ns = false_ns;
}

/* @w is one of timing.overlapped_heals. */
static void judge_overlapped_heal(const struct history *h, const struct timing *t,
				  struct invariant *inv, struct evaluations e, struct window w)
{
	size_t i = LOWER_BOUND(e.n, k, e.v[k].t_ns < w.start_ns);
	/* What makes it false after a fault has begun does not count, also if that began with the heal. */
	int64_t onset_ns = timing__next_onset(t, w.start_ns - SIMULTANEOUS_NS);
	const int64_t unseen_ns = NS_PER_S + inv->probe->every_ns;
	int64_t seen_ns = w.start_ns;

	for (; i < e.n && e.v[i].send_ns < w.end_ns; i++) {
		if (!e.v[i].error && e.v[i].send_ns >= w.start_ns)
			break;
		seen_ns = MAX(seen_ns, e.v[i].t_ns);
		if (e.v[i].send_ns >= w.start_ns)
			onset_ns = timing__next_onset(t, e.v[i].send_ns);
	}
	if (i == e.n)
		return;
	/* If queries were waiting until the other faults had ended, the time counts from then. */
	if (e.v[i].t_ns >= w.end_ns - SIMULTANEOUS_NS && e.v[i].send_ns - seen_ns <= unseen_ns)
		return;
	if (e.v[i].send_ns < w.end_ns)
		w.end_ns = MAX(MIN(w.end_ns, onset_ns), e.v[i].t_ns + 1);
	else if (w.end_ns - seen_ns > unseen_ns && !e.v[i].error)
		w.end_ns = e.v[i].t_ns + 1; /* It may have become true unseen. */
	else
		return;
	bound_inner_heal(h, t, inv, e, w);
}

/* Mild faults that follow an end of @f do not restart `within`. */
static void judge_before_mild_faults(const struct history *h, const struct timing *t,
				     struct invariant *inv, struct evaluations e,
				     const struct history_fault *f)
{
	for (size_t k = 0; k < f->actual.n && !f->mild; k++) {
		const int64_t heal_ns = f->actual.v[k].end_ns;
		const struct window w = {heal_ns + SIMULTANEOUS_NS,
					 heal_ns + inv->probe->within_ns};
		const size_t next = windows__after(&t->foreground, w.start_ns);
		const int64_t next_ns = next < t->foreground.n ? t->foreground.v[next].start_ns : 0;
		const bool is_late = window__exists(w) && windows__overlap(&t->foreground, w) &&
				     timing__is_mild(h, w) &&
				     !was_true(e, (struct window){heal_ns, w.end_ns});
		const bool has_relapsed =
			next_ns > w.start_ns &&
			timing__is_mild(h,
					(struct window){w.start_ns, next_ns + SIMULTANEOUS_NS}) &&
			was_true(e, (struct window){heal_ns, next_ns}) &&
			!held_at_end(e, (struct window){heal_ns, next_ns});

		if (is_late || has_relapsed)
			judge_overlapped_heal(h, t, inv, e,
					      (struct window){heal_ns, HISTORY_T_MAX});
	}
}

/*
 * The invariant was not true in @w. @heals has the times from each heal until the next fault, in order.
 * Each of those faults may have made it false again, so the result is unknown.
 */
static void check_close_faults(const struct windows *heals, struct invariant *inv, struct window w)
{
	const size_t first = windows__after(heals, w.start_ns);
	int64_t waited_ns = 0;
	size_t k = first;

	for (; k < heals->n && heals->v[k].start_ns < w.end_ns; k++)
		waited_ns += window__length(window__intersect(heals->v[k], w));
	if (k > first + 1 && waited_ns > inv->probe->within_ns)
		set_unknown(
			inv,
			xasprintf(
				"invariant `%s` was not true for %s in all after the heal at %s, but further faults came in between; keep them more than %s apart",
				inv->probe->name, as_seconds(waited_ns).v,
				as_time(heals->v[first].start_ns).v,
				as_seconds(inv->probe->within_ns).v));
}

/* Checks the time before each true result, from the first other result or heal since the previous one. */
static void check_times_until_true(const struct windows *heals, struct invariant *inv,
				   struct evaluations e)
{
	int64_t since_ns = 0;

	for (const struct history_probe_result *x = e.v; x < e.v + e.n; x++) {
		size_t next;

		if (x->error) {
			since_ns = MIN(since_ns, x->send_ns);
			continue;
		}
		check_close_faults(heals, inv, (struct window){since_ns, x->t_ns});
		next = LOWER_BOUND(heals->n, k, heals->v[k].start_ns <= x->t_ns);
		since_ns = next < heals->n ? heals->v[next].start_ns : INT64_MAX;
	}
}

/*
 * Returns whether the last fault is a permanent kill, whose end is no heal. The invariant is then
 * unknown, unless it was true in time after each of the other @heals, and still is at the end.
 */
static bool check_permanent_faults(const struct history *h, struct invariant *inv,
				   struct evaluations e, const struct windows *heals)
{
	const struct history_fault *f = permanent_kill__last(h);
	bool in_time = heals->n;

	if (!f)
		return false;
	for (size_t i = 0; i < heals->n; i++) {
		const struct window w = {heals->v[i].start_ns,
					 heals->v[i].start_ns + inv->probe->within_ns};

		/* A heal that another fault has cut short is judged by the next one, which the kill lacks. */
		in_time &= heals->v[i].end_ns < f->actual.v[0].start_ns - ADJACENT_NS ||
			   was_true(e, w);
	}
	if (!in_time || is_wrong(&e.v[e.n - 1]))
		set_unknown(
			inv,
			xasprintf(
				"invariant `%s` counts from a heal, and fault `%s` has none; give the kill a `for`, or use `when: end`",
				inv->probe->name, f->written_as ?: f->name));
	return true;
}

static void judge_within(const struct history *h, const struct timing *t, struct invariant *inv,
			 struct evaluations e)
{
	_cleanup_(cleanup_windows) struct windows heals = {0};
	const struct windows *faults = &t->faults;
	size_t at = 0;

	if (!h->n_faults) {
		judge_heal(h, t, inv, e, &at, (struct window){0, INT64_MAX});
		inv->time.ns = HISTORY_NONE;
		return;
	}
	if (!faults->n)
		set_unknown(inv,
			    xasprintf("invariant `%s` counts from a heal, but no fault was active",
				      inv->probe->name));
	for (size_t i = 0; i < t->n_inner_heals; i++) {
		const struct inner_heal *x = &t->inner_heals[i];

		if (x->outage && !held_at_end(e, x->before))
			continue;
		/* Even a short delay may exceed a timeout, unless the invariant became true under it. */
		if (x->mild && was_true(e, (struct window){x->after.start_ns, x->clear_ns}))
			judge_inner_heal(h, t, inv, e, x->after);
		else
			bound_inner_heal(h, t, inv, e, x->after);
		*ARRAY_ADD(heals.v, heals.n) = x->after;
	}
	for (size_t i = 0; i < faults->n; i++) {
		const struct window w = {faults->v[i].end_ns,
					 i + 1 < faults->n ? faults->v[i + 1].start_ns : INT64_MAX};

		if (i + 1 == faults->n && check_permanent_faults(h, inv, e, &heals))
			break;
		judge_heal(h, t, inv, e, &at, w);
		*ARRAY_ADD(heals.v, heals.n) = w;
	}
	for (size_t i = 0; i < h->n_faults; i++)
		judge_before_mild_faults(h, t, inv, e, &h->faults[i]);
	for (size_t i = 0; i < t->overlapped_heals.n; i++)
		judge_overlapped_heal(h, t, inv, e, t->overlapped_heals.v[i]);
	windows__merge(&heals);
	check_times_until_true(&heals, inv, e);
}

/* Settling can time out. If the result still alternates then, the last one is arbitrary. */
static void check_settled(struct invariant *inv, struct evaluations e, int64_t from_ns)
{
	const struct history_probe_result *last = &e.v[e.n - 1];
	bool was_true = false;

	for (const struct history_probe_result *x = e.v; x < last; x++) {
		was_true |= !x->error && x->send_ns >= from_ns;
		if (!was_true || !is_wrong(x) || last->send_ns - x->send_ns >= SETTLE_QUIET_NS)
			continue;
		return set_unknown(
			inv,
			xasprintf(
				"invariant `%s` still alternated between true and false at %s: %.200s; replicas may differ, or the system needs a longer `settle`",
				inv->probe->name, as_time(x->send_ns).v, x->error));
	}
}

static void judge_node(const struct history *h, const struct timing *t, struct invariant *inv,
		       struct evaluations e)
{
	const struct history_probe_result *last = &e.v[e.n - 1];
	const bool final = is_final(h, t, last);
	const struct window stall = probes__stall(h, inv->probe, e.v, e.n);

	if (stall.end_ns && inv->probe->purpose != PURPOSE_END)
		set_unknown(inv, xasprintf("invariant `%s` could not be evaluated from %s to %s",
					   inv->probe->name, as_time(stall.start_ns).v,
					   as_time(stall.end_ns).v));
	if (!final)
		set_unknown(
			inv,
			xasprintf("invariant `%s` was not evaluated after the system had settled",
				  inv->probe->name));
	else if (last->error && !is_wrong(last))
		set_unknown(inv,
			    xasprintf("invariant `%s` has no result%s: %.200s", inv->probe->name,
				      probes__location(h, inv->probe, last->node).v, last->error));
	if (inv->probe->purpose == PURPOSE_ALWAYS)
		judge_always(h, &t->faults, inv, e);
	else if (inv->probe->purpose == PURPOSE_WITHIN)
		judge_within(h, t, inv, e);
	else if (final && is_wrong(last))
		add_violation(inv, last);
	else
		check_settled(inv, e, INT64_MIN);
	if (inv->relapse_ns)
		check_settled(inv, e, t->faults.n ? t->faults.v[t->faults.n - 1].end_ns : 0);
}

static void judge_invariant(const struct history *h, const struct timing *t, struct invariant *inv)
{
	const struct history_probe_result *v = h->probe_results;
	const int probe = (int)(inv->probe - h->probes);
	size_t nodes = 0;

	for (size_t i = 0, end; i < h->n_probe_results; i = end) {
		for (end = i; end < h->n_probe_results && v[end].probe == v[i].probe &&
			      v[end].node == v[i].node;)
			end++;
		if (v[i].probe != probe)
			continue;
		judge_node(h, t, inv, (struct evaluations){&v[i], end - i});
		nodes++;
	}
	if (!nodes || nodes < inv->probe->nodes.n)
		set_unknown(inv, xasprintf("invariant `%s` was not evaluated%s", inv->probe->name,
					   nodes ? " at all of its endpoints" : ""));
	inv->verdict = inv->violations ? "fail" : inv->why ? NULL : "pass";
	if (!inv->verdict)
		inv->violations = HISTORY_NONE;
	if (!inv->verdict && inv->time.ns == HISTORY_NEVER)
		inv->time = time__at_least(inv->false_ns);
	if (time__is_finite(inv->time)) {
		inv->time.under_ns = MAX(inv->time.ns - inv->false_ns, 0);
		inv->time.over_ns = MAX(inv->relapse_ns - inv->time.ns, 0);
	} else {
		inv->time = time__exact(inv->time.ns);
	}
}

void invariants__compute(const struct history *h, const struct timing *t, struct invariants *ret)
{
	for (size_t i = 0; i < h->n_probes; i++) {
		struct invariant *inv;

		if (h->probes[i].purpose == PURPOSE_HEALTH)
			continue;
		inv = ARRAY_ADD(ret->v, ret->n);
		*inv = (struct invariant){.probe = &h->probes[i], .time = TIME_NONE};
		judge_invariant(h, t, inv);
	}
}

static bool has_passed(const struct invariant *inv)
{
	return inv->verdict && !inv->violations;
}

void invariants__allow_for(struct invariants *x, const struct invariants *other)
{
	for (size_t i = 0; i < x->n; i++) {
		struct invariant *inv = &x->v[i];

		if (inv->probe->purpose != PURPOSE_WITHIN)
			continue;
		time__allow_for(&inv->time, other->v[i].time);
		if (!has_passed(inv) || !other->v[i].violations || !other->v[i].verdict)
			continue;
		inv->verdict = NULL;
		inv->violations = HISTORY_NONE;
		inv->why = xasprintf(
			"invariant `%s` was false for over %s after a heal, but another fault was still active; end that fault earlier",
			inv->probe->name, as_seconds(inv->probe->within_ns).v);
	}
}

void invariants__free(struct invariants *x)
{
	for (size_t i = 0; i < x->n; i++)
		free(x->v[i].why);
	free(x->v);
}
