// SPDX-License-Identifier: GPL-2.0-only
/*
 * windowed.c: summarizes a part of the run, for `PATH in PHASE`.
 *
 *   baseline    from 0 to the first fault (the whole run if there was none)
 *   fault       all times in which any fault was active
 *   recovery    from the last heal to the end of the timeline; unknown if a fault was never cleared
 *   fault NAME  all times in which that fault was active
 *
 * The usual analyzers run on a slice of the history. It has the claims, clipped to the phase, and
 * the operations that completed in the phase. For latency, requests and failed writes it has those due in it,
 * because the delay that a fault causes belongs to that fault no matter when the operation
 * completes. Herd metrics come from the whole run, which already has them for each phase.
 *
 * Final reads and fault times are unchanged. So `writes.lost in fault` counts the writes that were
 * acknowledged during the fault and are missing from the final reads. A read is stale if it missed
 * an acknowledged write, even one from before the phase. Availability is the longest time without
 * an acknowledgement within the phase. If the phase has several windows, each is measured
 * separately.
 */
#include "judge/verdict/windowed.h"
#include "judge/analysis/analysis.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/leadership/split_brain.h"
#include "judge/analysis/overlaps.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/availability.h"
#include "judge/analysis/workload/writes.h"
#include "judge/verdict/evidence.h"
#include "judge/verdict/expect.h"
#include "judge/verdict/metrics.h"
#include "judge/verdict/summary.h"
#include "record/reader/history.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/error.h"
#include "lib/memory.h"
#include "lib/window.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* A smaller fraction of requests in flight at the start of a phase hardly changes its numbers. */
#define IN_FLIGHT_MIN 0.02

/* ---- the windows ---- */

/* If @s begins with @word and a dash, returns what follows them, or else NULL. */
static const char *after_word(const char *s, const char *word)
{
	const size_t n = strlen(word);

	return !strncmp(s, word, n) && s[n] == '-' ? s + n + 1 : NULL;
}

/*
 * Returns whether @f is the cell @name-FROM-TO of a delay matrix. The cells have no `written_as`,
 * because each of them must hit packets.
 */
static bool is_cell_of(const struct history *h, const struct history_fault *f, const char *name)
{
	const char *cell = after_word(f->name, name);

	for (size_t i = 0; cell && i < h->nodes.n; i++) {
		const char *to = after_word(cell, h->nodes.v[i]);

		for (size_t k = 0; to && k < h->nodes.n; k++)
			if (!strcmp(to, h->nodes.v[k]))
				return true;
	}
	return false;
}

static int named_fault_windows(const struct history *h, const char *name, struct windows *ret,
			       struct error *why)
{
	bool found = false, exact = false;

	for (size_t i = 0; i < h->n_faults; i++)
		exact |= !strcmp(h->faults[i].name, name) ||
			 !strcmp(h->faults[i].written_as ?: "", name);
	/* One fault of the experiment may be recorded as several. */
	for (size_t i = 0; i < h->n_faults; i++) {
		const struct history_fault *f = &h->faults[i];

		if (strcmp(f->name, name) != 0 && strcmp(f->written_as ?: "", name) != 0 &&
		    (exact || !is_cell_of(h, f, name)))
			continue;
		found = true;
		for (size_t k = 0; k < f->actual.n; k++)
			*ARRAY_ADD(ret->v, ret->n) = f->actual.v[k];
	}
	if (!found)
		return err__set(why, -ENOENT, "there is no fault `%.60s`", name);
	if (!ret->n)
		return err__set(why, -ENOENT, "fault `%.60s` was never armed", name);
	windows__merge(ret);
	return 0;
}

int windowed__times(const struct analysis *a, const struct expect *e, struct windows *ret,
		    struct error *why)
{
	const struct timing *t = &a->timing;
	int64_t start, end;

	if (e->phase == IN_NAMED_FAULT)
		return named_fault_windows(a->h, e->fault, ret, why);
	if (e->phase == IN_BASELINE) {
		start = 0;
		end = t->first_fault_ns == HISTORY_NONE ? t->end_ns : t->first_fault_ns;
	} else if (t->first_fault_ns == HISTORY_NONE) {
		return err__set(why, -ENOENT, "no fault was armed");
	} else if (e->phase == IN_FAULT) {
		for (size_t i = 0; i < t->faults.n; i++)
			*ARRAY_ADD(ret->v, ret->n) = t->faults.v[i];
		return 0;
	} else {
		if (t->last_clear_ns == HISTORY_NONE)
			return err__set(why, -ENOENT,
					"a fault was never cleared: there was no recovery");
		if (t->last_clear_ns >= t->end_ns)
			return err__set(why, -ENOENT, "the run ended with its last fault");
		start = t->last_clear_ns;
		end = t->end_ns;
		/* A command may go on after the timeline. */
		for (size_t w = 0; w < a->h->n_workloads; w++)
			end = MAX(end, timing__reported_end(a->h, t, w));
	}
	*ARRAY_ADD(ret->v, ret->n) = (struct window){start, end > start ? end : start};
	return 0;
}

/*
 * Returns whether @t is in one of the windows. A window excludes its end, unless that is @end_ns,
 * the end of the timeline.
 */
static bool contains(const struct windows *s, int64_t t, int64_t end_ns)
{
	const size_t i = windows__after(s, t - (t == end_ns));

	return i < s->n && t >= s->v[i].start_ns;
}

/* ---- the slice of the history ---- */

struct history_slice {
	struct history h; /* borrows everything except the members below */
	struct history_probe_result *probe_results;
	uint32_t *ops, *attempts;
	struct claims *claims;
	const struct request_filter *filter;
	size_t n_in_flight; /* those of @ops that were due before the phase */
	uint32_t *censored; /* the requests that were due in the phase, but count for the next */
	size_t n_censored;
};

static bool has_workload(const struct history_slice *p, const struct history_op *o)
{
	return p->filter->workload == ALL_WORKLOADS || p->filter->workload == o->workload;
}

static int64_t due_time(const struct analysis *a, const struct history_op *o)
{
	const int64_t t_ns = outcomes__time(&a->outcomes, &a->timing, o);

	return fault_intervals__time(&a->fault_intervals, o, t_ns);
}

static void cleanup_slice(struct history_slice *p)
{
	free(p->probe_results);
	free(p->ops);
	free(p->censored);
	free(p->attempts);
	claims__free(p->claims, p->h.n_resources);
}

static void slice_ops(const struct analysis *a, const struct windows *s, bool by_schedule,
		      struct history_slice *p)
{
	const struct history *h = a->h;
	size_t n = 0;

	p->ops = xcalloc(h->n_ops + 1, sizeof(*p->ops));
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		int64_t t_ns;
		bool counts, was_due;

		if (!has_workload(p, &o))
			continue;
		t_ns = by_schedule ? due_time(a, &o) : o.return_ns;
		counts = was_due = contains(s, t_ns, a->timing.end_ns);
		if (by_schedule && t_ns != o.scheduled_ns)
			was_due = contains(s, o.scheduled_ns, a->timing.end_ns);
		if (counts && (was_due || !p->filter->only_due)) {
			p->ops[n++] = (uint32_t)i;
			p->n_in_flight += !was_due;
		} else if (was_due) {
			*ARRAY_ADD(p->censored, p->n_censored) = (uint32_t)i;
		}
	}
	p->h.ops_in = p->ops;
	p->h.n_ops = n;
}

/* A request that counts for the next fault has still waited in the phase, if it was overdue by then. */
static void add_censored(const struct analysis *whole, const struct history_slice *p,
			 struct analysis *part)
{
	struct latency *l = &part->latency;

	for (size_t i = 0; i < p->n_censored; i++) {
		const struct history_op o = history__op(whole->h, p->censored[i]);
		const int64_t age_ns = outcomes__overdue_age(&whole->outcomes, &whole->timing, &o);

		requests__add_censored(whole->h, &whole->timing, &whole->outcomes, &o,
				       &part->requests);
		if (!age_ns)
			continue;
		latencies__add(&l->response, age_ns, true, p->h.n_ops);
		if (o.invoke_ns != HISTORY_NONE && o.invoke_ns - o.scheduled_ns < age_ns)
			latencies__add(&l->service, age_ns - (o.invoke_ns - o.scheduled_ns), true,
				       p->h.n_ops);
	}
	latencies__sort(&l->response);
	latencies__sort(&l->service);
}

static bool may_be_diluted(const struct history_slice *p)
{
	return (double)p->n_in_flight > IN_FLIGHT_MIN * (double)p->h.n_ops &&
	       p->n_in_flight < p->h.n_ops;
}

bool windowed__is_diluted(const struct metric *m, struct metric_value all, struct metric_value due)
{
	return m->worse == WORSE_HIGHER && all.kind != VALUE_UNKNOWN && due.kind != VALUE_UNKNOWN &&
	       due.number > all.number;
}

static void slice_attempts(const struct analysis *a, const struct windows *s,
			   struct history_slice *p)
{
	const struct history *h = a->h;
	struct history_op o;
	size_t n = 0;

	p->attempts = xcalloc(h->n_attempts + 1, sizeof(*p->attempts));
	for (size_t i = 0; i < h->n_attempts; i++)
		if (history__attempt(h, i, &o) && has_workload(p, &o) &&
		    contains(s, o.return_ns, a->timing.end_ns))
			p->attempts[n++] = (uint32_t)i;
	p->h.attempts_in = p->attempts;
	p->h.n_attempts = n;
}

/* As for a request, that is when it was sent or, if it was in flight at the start of a fault, that start. */
static int64_t probe_time(const struct timing *t, const struct history_probe_result *x)
{
	const size_t i = windows__after(&t->faults, x->send_ns);
	const int64_t start_ns = i < t->faults.n ? t->faults.v[i].start_ns : INT64_MAX;

	return x->send_ns < start_ns && start_ns < x->t_ns ? start_ns : x->send_ns;
}

static void slice_probe_results(const struct analysis *a, const struct windows *s,
				struct history_slice *p)
{
	p->probe_results = xcalloc(a->h->n_probe_results + 1, sizeof(*p->probe_results));
	p->h.probe_results = p->probe_results;
	p->h.n_probe_results = 0;
	for (size_t i = 0, next = 0; i < a->h->n_probe_results; i++) {
		struct history_probe_result x = a->h->probe_results[i];

		if (!contains(s, probe_time(&a->timing, &x), a->timing.end_ns))
			continue;
		x.after_gap = i != next;
		next = i + 1;
		x.has_later = next < a->h->n_probe_results &&
			      a->h->probe_results[next].probe == x.probe &&
			      a->h->probe_results[next].node == x.node;
		p->probe_results[p->h.n_probe_results++] = x;
	}
}

static struct window clip(const struct window *x, const struct window *w)
{
	return (struct window){x->start_ns > w->start_ns ? x->start_ns : w->start_ns,
			       x->end_ns < w->end_ns ? x->end_ns : w->end_ns};
}

static void clip_claims(const struct claims *c, const struct windows *s, struct claims *ret)
{
	*ret = *c;
	ret->n = ret->n_gaps = 0;
	ret->v = xcalloc(c->n * s->n + 1, sizeof(*ret->v));
	ret->gaps = xcalloc(c->n_gaps * s->n + 1, sizeof(*ret->gaps));
	for (size_t i = 0; i < c->n; i++)
		for (size_t k = 0; k < s->n; k++) {
			struct claim x = c->v[i];

			x.inner = clip(&x.inner, &s->v[k]);
			x.outer = clip(&x.outer, &s->v[k]);
			if (x.outer.start_ns < x.outer.end_ns)
				ret->v[ret->n++] = x;
		}
	for (size_t i = 0; i < c->n_gaps; i++)
		for (size_t k = 0; k < s->n; k++) {
			struct sampling_gap x = c->gaps[i];

			x.w = clip(&x.w, &s->v[k]);
			if (x.w.start_ns < x.w.end_ns)
				ret->gaps[ret->n_gaps++] = x;
		}
}

static void slice_claims(const struct analysis *a, const struct windows *s, struct history_slice *p)
{
	p->claims = xcalloc(a->h->n_resources + 1, sizeof(*p->claims));
	for (size_t i = 0; i < a->h->n_resources; i++) {
		clip_claims(&a->claims[i], s, &p->claims[i]);
		p->claims[i].independent = xcalloc(a->h->n_workloads + 1, sizeof(bool));
		memcpy(p->claims[i].independent, a->claims[i].independent,
		       a->h->n_workloads * sizeof(bool));
	}
}

/* ---- the analysis of the slice ---- */

/* Staleness comes from the whole run, because the missed write may precede the phase. */
static void set_stale(const struct writes *whole, const struct history_slice *p, struct writes *w)
{
	w->reads_stale = 0;
	for (size_t i = 0; i < p->h.n_ops; i++) {
		size_t k = p->ops[i];

		w->op_stale[i] = whole->op_stale[k];
		w->reads_stale += whole->op_stale[k];
		w->staleness_ns[i] = whole->staleness_ns[k];
	}
}

/* In a slice nothing succeeds outside of its windows, so the outage comes from the whole run. */
static void set_outage(const struct clients *whole, const struct windows *s, struct clients *ret)
{
	const struct window outage = {whole->outage_from_ns,
				      whole->outage_from_ns + whole->outage_ns};
	const struct window possible = {whole->max_outage_from_ns,
					whole->max_outage_from_ns + whole->max_outage_ns};

	ret->outage_ns = HISTORY_NONE;
	ret->max_outage_ns = ret->outage_cut_ns = 0;
	ret->stalled |= whole->stalled;
	for (size_t k = 0; k < s->n; k++)
		ret->max_outage_ns =
			MAX(ret->max_outage_ns, window__length(clip(&possible, &s->v[k])));
	for (size_t k = 0; k < s->n && whole->outage_ns > 0; k++) {
		const struct window w = clip(&outage, &s->v[k]);

		if (w.end_ns - w.start_ns > ret->outage_ns)
			ret->outage_ns = w.end_ns - w.start_ns;
		if (s->v[k].start_ns < whole->outage_cut_ns &&
		    whole->outage_cut_ns <= s->v[k].end_ns)
			ret->outage_cut_ns = whole->outage_cut_ns;
	}
}

static void analyze(const struct analysis *whole, const struct windows *s, struct history_slice *p,
		    struct analysis *a)
{
	a->h = &p->h;
	a->claims = whole->claims;
	timing__compute(&p->h, &a->timing);
	/* The claims of the whole run determine the last leader, whose final read counts. */
	writes__compute(&p->h, &a->timing, whole->claims, &a->writes);
	set_stale(&whole->writes, p, &a->writes);
	a->claims = p->claims;
	split__compute(&p->h, &a->timing, a->claims, &a->writes, false, &a->split);
	split__add_checks(&p->h, whole->checks, &a->split);
	/* Whether a server was a replica shows only in the whole run. */
	outcomes__slice(&whole->outcomes, &p->h, &a->outcomes);
	analysis__finish(a);
	add_censored(whole, p, a);
	replication__compute(whole->h, &whole->timing, &whole->writes, s, &a->replication);
	consumers__free(a->consumers, p->h.n_consumers);
	a->consumers = consumers__compute(whole->h, &whole->timing, &whole->writes, s);
	availability__gaps(whole->h, &whole->timing, &whole->outcomes, &whole->demands, s,
			   &a->availability);
	set_outage(&whole->clients, s, &a->clients);
}

static void summarize(const struct analysis *a, const struct expect *e, json_t **ret,
		      json_t **ret_worst)
{
	*ret = summary__numbers(a);
	if (e->percentile)
		summary__add_percentile(a, e->metric, e->percentile, e->quantile, *ret);
	*ret_worst = summary__worst_case(a);
}

/* Returns whether requests in flight at the start may have diluted the result. */
static bool summarize_slice(const struct analysis *whole, const struct request_filter *f,
			    const struct expect *e, json_t **ret, json_t **ret_worst)
{
	_cleanup_(cleanup_slice) struct history_slice p = {.h = *whole->h, .filter = f};
	const struct windows *s = f->times;
	struct analysis a = {.h = &p.h};

	slice_ops(whole, s, e->metric->scope == SCOPE_SCHEDULED, &p);
	slice_attempts(whole, s, &p);
	slice_probe_results(whole, s, &p);
	slice_claims(whole, s, &p);
	analyze(whole, s, &p, &a);
	summarize(&a, e, ret, ret_worst);
	a.claims = NULL; /* @p frees them */
	analysis__free(&a);
	return may_be_diluted(&p);
}

static void summarize_phase(const struct analysis *a, const struct windows *s,
			    const struct expect *e, json_t **ret, json_t **ret_worst)
{
	struct request_filter f = {s, ALL_WORKLOADS};
	json_auto_t *due = NULL, *unused = NULL;
	struct error ignored = {0};

	if (!summarize_slice(a, &f, e, ret, ret_worst))
		return;
	f.only_due = true;
	summarize_slice(a, &f, e, &due, &unused);
	if (!windowed__is_diluted(e->metric, expect__value(e, *ret, NULL, &ignored),
				  expect__value(e, due, NULL, &ignored)))
		return;
	json_decref(*ret);
	*ret = TAKE_PTR(due);
}

/* The place of a test on the timeline is an estimate, which is far off if the tests ran in parallel. */
static int check_times(const struct analysis *a, const struct expect *e, struct error *why)
{
	if (e->phase == IN_WHOLE_RUN || !a->timing.faults.n ||
	    e->metric->needs[0] != &need_workloads)
		return 0;
	for (size_t i = 0; i < a->h->n_workloads; i++)
		if (a->h->workloads[i].command.junit)
			return err__set(
				why, -ENOENT,
				"JUnit XML does not say in which phase a test of workload `%.60s` ran; write JSON lines with `start`, or judge the whole run",
				a->h->workloads[i].name);
	return 0;
}

int windowed__summary(const struct analysis *a, const struct expect *e, json_t **ret,
		      json_t **ret_worst, struct error *why)
{
	_cleanup_(cleanup_windows) struct windows s = {0};
	int r = check_times(a, e, why);

	if (r)
		return r;
	r = e->phase == IN_WHOLE_RUN ? 0 : windowed__times(a, e, &s, why);
	if (r)
		return r;
	if (e->phase == IN_WHOLE_RUN || e->metric->scope == SCOPE_SIBLING)
		summarize(a, e, ret, ret_worst);
	else
		summarize_phase(a, &s, e, ret, ret_worst);
	return 0;
}

void windowed__requests(const struct analysis *a, const struct request_filter *f,
			void (*fn)(const struct analysis *part, json_t *arg), json_t *arg)
{
	_cleanup_(cleanup_slice) struct history_slice p = {.h = *a->h, .filter = f};
	struct analysis part = {.h = &p.h, .timing = a->timing};

	slice_ops(a, f->times, true, &p);
	outcomes__slice(&a->outcomes, &p.h, &part.outcomes);
	requests__count(&p.h, &a->timing, &part.outcomes, &part.requests);
	latency__compute(&p.h, &part.outcomes, &part.latency);
	add_censored(a, &p, &part);
	fn(&part, arg);
	latency__free(&part.latency);
	requests__free(&part.requests);
	outcomes__free(&part.outcomes);
	if (may_be_diluted(&p))
		windowed__requests(a, &(struct request_filter){f->times, f->workload, true}, fn,
				   arg);
}
