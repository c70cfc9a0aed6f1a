// SPDX-License-Identifier: GPL-2.0-only
/*
 * final_faults.c: most metrics count only the time without a fault, and a fault that lasts until the end
 * of the run leaves none after the other faults. If it is not among timing.onsets, such as a short delay,
 * it may well have had no effect. So the same analyzers run again on the record without that fault, and
 * each result must allow for both: the fault was the cause of what they find there, or it was not.
 * Any other such fault may still have been harmless before a fault within it, so new errors count for that too.
 */
#include "judge/analysis/final_faults.h"
#include "judge/analysis/intervals.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <math.h>
#include <string.h>
#include <sys/param.h>

/* Brief faults that follow each other are omitted until this much time is left, in which any outage shows. */
#define TAIL_NS (EFFECT_MAX_NS + 2 * NS_PER_S)
/* A background fault must have been alone for this long to give a baseline. */
#define BASELINE_MIN_NS NS_PER_S

/* A copy of a history that shares all of its data, except for these arrays. */
struct view {
	struct history h;
	struct history_fault *faults;
	struct history_workload *workloads;
	uint32_t *ops;
	bool *op_lost;
	bool omits_background; /* also one that is among timing.onsets */
};

static void cleanup_view(struct view *v)
{
	free(v->faults);
	free(v->workloads);
	free(v->ops);
	free(v->op_lost);
}

static const struct window *last_window(const struct history_fault *f)
{
	return f->actual.n ? &f->actual.v[f->actual.n - 1] : NULL;
}

/* Returns whether the last window of @f had a time of its own before another fault began and ended. */
static bool precedes_heal(const struct view *v, const struct history_fault *f)
{
	const struct window w = *last_window(f);

	for (const struct history_fault *g = v->faults; g < v->faults + v->h.n_faults; g++)
		if (g->actual.n && last_window(g)->start_ns >= w.start_ns + BASELINE_MIN_NS &&
		    last_window(g)->end_ns + ADJACENT_NS < w.end_ns)
			return true;
	return false;
}

/* Returns the fault whose last window covers the most time before @from_ns, without a pause; or NULL. */
static struct history_fault *find_previous(const struct timing *t, const struct view *v,
					   int64_t from_ns)
{
	struct history_fault *found = NULL;

	for (struct history_fault *f = v->faults; f < v->faults + v->h.n_faults; f++) {
		const struct window *w = last_window(f);

		if (!w || f->command ||
		    (t->is_onset[f - v->faults] && !(v->omits_background && precedes_heal(v, f))) ||
		    w->start_ns >= from_ns || w->end_ns + ADJACENT_NS <= from_ns)
			continue;
		if (!found || w->start_ns < last_window(found)->start_ns)
			found = f;
	}
	return found;
}

/* Returns whether another fault than @f has all of its windows in @v. */
static bool has_other_fault(const struct history *h, const struct view *v,
			    const struct history_fault *f)
{
	for (size_t i = 0; i < h->n_faults; i++)
		if (&v->faults[i] != f && v->faults[i].actual.n &&
		    v->faults[i].actual.n == h->faults[i].actual.n)
			return true;
	return false;
}

/* Fills @v with @h without its final faults. Returns when those began, or HISTORY_NONE if there are none. */
static int64_t omit_final_faults(const struct history *h, const struct timing *t, struct view *v)
{
	const int64_t end_ns = timing__last_due(h, t);
	int64_t from_ns = end_ns;

	v->h = *h;
	v->h.faults = v->faults = xcalloc(h->n_faults, sizeof(*h->faults));
	memcpy(v->faults, h->faults, h->n_faults * sizeof(*h->faults));
	for (;;) {
		/* Several faults may last until the end. */
		struct history_fault *f = find_previous(t, v, end_ns);

		if (!f && end_ns - from_ns < TAIL_NS)
			f = find_previous(t, v, from_ns);
		if (!f || !has_other_fault(h, v, f))
			return from_ns < end_ns ? from_ns : HISTORY_NONE;
		from_ns = MIN(from_ns, last_window(f)->start_ns);
		f->actual.n--;
		f->uncleared = false;
	}
}

/* Returns the start of the first window in @v that ends after @from_ns, or INT64_MAX. */
static int64_t next_fault(const struct view *v, int64_t from_ns)
{
	int64_t next_ns = INT64_MAX;

	for (const struct history_fault *f = v->faults; f < v->faults + v->h.n_faults; f++) {
		const size_t k = windows__after(&f->actual, from_ns);

		if (k < f->actual.n)
			next_ns = MIN(next_ns, f->actual.v[k].start_ns);
	}
	return next_ns;
}

/*
 * Omits the faults and the requests of @v before @from_ns, so that its baseline begins then. It also omits
 * the workloads that the final faults were seen to hit, so that they cannot hide the results of another.
 */
static void select_requests(const struct analysis *a, int64_t from_ns, struct view *v)
{
	const struct history *h = a->h;

	for (struct history_fault *f = v->faults; f < v->faults + h->n_faults; f++) {
		const size_t k = windows__after(&f->actual, from_ns);

		if (k)
			f->actual = (struct windows){f->actual.v + k, f->actual.n - k};
	}
	v->h.workloads = v->workloads = xcalloc(h->n_workloads, sizeof(*h->workloads));
	memcpy(v->workloads, h->workloads, h->n_workloads * sizeof(*h->workloads));
	for (struct history_workload *w = v->workloads; w < v->workloads + h->n_workloads; w++)
		w->active.start_ns = MIN(MAX(w->active.start_ns, from_ns), w->active.end_ns);
	v->h.ops_in = v->ops = xcalloc(h->n_ops + 1, sizeof(*v->ops));
	v->op_lost = xcalloc(h->n_ops + 1, sizeof(*v->op_lost));
	v->h.n_ops = 0;
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.scheduled_ns < from_ns || a->recovery.hit_by_last_fault[o.workload])
			continue;
		v->op_lost[v->h.n_ops] = a->writes.op_lost[i];
		v->ops[v->h.n_ops++] = (uint32_t)i;
	}
}

static void allow_for_roles_and_invariants(struct analysis *a, const struct view *v)
{
	_cleanup_(timing__free) struct timing t = {0};
	_cleanup_(invariants__free) struct invariants invariants = {0};
	struct failovers *failovers;

	timing__compute(&v->h, &t);
	invariants__compute(&v->h, &t, &invariants);
	invariants__allow_for(&a->invariants, &invariants);
	failovers__compute(&v->h, &t, a->claims, &failovers);
	for (size_t r = 0; r < a->h->n_resources; r++)
		time__allow_for(&a->failovers[r].leaderless, failovers[r].leaderless);
	failovers__free(failovers, a->h->n_resources);
}

/* Returns whether far more requests of @series failed from @from_ns on than in the baseline. */
static bool has_new_failures(const struct history *h, const struct timing *t,
			     const struct outcomes *x, size_t series, int64_t from_ns)
{
	struct error_count before = {0}, after = {0};

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		struct error_count *c = o.return_ns < t->first_fault_ns ? &before : &after;

		if (request__series(&o) != series || (c == &after && o.scheduled_ns < from_ns))
			continue;
		c->n++;
		c->failed += x->result[i] == REQUEST_FAILED;
	}
	return requests__fail_more(after, before);
}

/* Returns whether @h would not pass for its errors, although its baseline had at most stray ones. */
static bool has_only_later_excess(const struct history *h, const struct timing *t,
				  const struct outcomes *x, const struct recovery *recovery)
{
	_cleanup_(requests__free) struct requests r = {0};

	requests__compute(h, t, x, recovery, &r);
	return (double)r.baseline.failed <=
		       fmax(2, TOLERATED_ERROR_RATE * (double)r.baseline.due) &&
	       (r.excess.rate > 0 || r.excess.at_least);
}

/* The final faults began at @from_ns. With @is_background, the baseline of @v is under them. */
static void allow_for_requests(struct analysis *a, const struct view *v, int64_t from_ns,
			       bool is_background)
{
	_cleanup_(timing__free) struct timing t = {0};
	_cleanup_(outcomes__free) struct outcomes outcomes = {0};
	_cleanup_(demands__free) struct demands demands = {0};
	_cleanup_(recovery__free) struct recovery recovery = {0};
	struct writes writes = a->writes;
	struct clients clients = {0};
	struct slowdown slowdown = {TIME_NONE};
	int64_t effect_end_ns;
	bool fails;

	writes.op_lost = v->op_lost;
	timing__compute(&v->h, &t);
	outcomes__compute(&v->h, &t, &outcomes);
	demands__compute(&v->h, &t, &outcomes, &demands);
	recovery__compute(&v->h, &t, &writes, &outcomes, &demands, &recovery);
	clients__compute(&v->h, &t, &outcomes, &demands, &recovery, &clients);
	effect_end_ns = t.faults.n ? recovery.effect_end_ns[t.faults.n - 1] : INT64_MIN;
	fails = is_background && has_only_later_excess(&v->h, &t, &outcomes, &recovery);
	for (size_t i = 0; i < 2 * a->h->n_workloads && from_ns < effect_end_ns && !fails; i++)
		fails = has_new_failures(&v->h, &t, &outcomes, i, effect_end_ns);
	if (fails) {
		a->requests.excess.rate = fmax(a->requests.excess.rate, 0);
		a->requests.excess.at_least = true;
	}
	/* The analyzers allow for such a background by themselves; see struct inner_heal. */
	if (v->omits_background)
		return;
	recovery__allow_for(&a->recovery, &recovery, a->h->n_workloads);
	if (clients.outage_ns > MAX(a->clients.max_outage_ns, NS_PER_S)) {
		a->clients.max_outage_ns = clients.outage_ns;
		a->clients.max_outage_from_ns = clients.outage_from_ns;
	}
	/* If they began later, the time before them shows in which state the other faults have left the service. */
	if (from_ns >= effect_end_ns)
		return;
	/* A second suffices to see the usual response time. */
	if (from_ns < t.faults.v[t.faults.n - 1].end_ns + ADJACENT_NS)
		slowdown__compute(&v->h, &t, &slowdown);
	if (slowdown.time.ns > 0)
		time__allow_for(&a->slowdown.time, slowdown.time);
	if (clients.interrupted > fmax(a->clients.interrupted, 0)) {
		a->clients.interrupted = fmax(a->clients.interrupted, 0);
		a->clients.interrupted_under_fault = true;
	}
}

static void allow_for(struct analysis *a, bool omits_background)
{
	_cleanup_(cleanup_view) struct view v = {.omits_background = omits_background};
	const int64_t from_ns = omit_final_faults(a->h, &a->timing, &v);
	int64_t next_ns;
	bool is_background;

	if (from_ns == HISTORY_NONE)
		return;
	if (!omits_background)
		allow_for_roles_and_invariants(a, &v);
	if (!a->h->n_workloads)
		return;
	/* What a background fault did before the other faults, it may also do after them. */
	next_ns = next_fault(&v, from_ns);
	is_background = next_ns != INT64_MAX && next_ns - from_ns >= BASELINE_MIN_NS;
	if (omits_background && !is_background)
		return;
	select_requests(a, is_background ? from_ns : INT64_MIN, &v);
	allow_for_requests(a, &v, from_ns, is_background);
}

void final_faults__allow_for(struct analysis *a)
{
	/* To a guard, any active fault would seem to last until the end. */
	if (a->h->n_faults < 2 || !history__clients_stopped(a->h))
		return;
	allow_for(a, false);
	if (a->timing.n_inner_heals && a->timing.onsets.n)
		allow_for(a, true);
}
