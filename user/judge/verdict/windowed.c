// SPDX-License-Identifier: GPL-2.0-only
/*
 * windowed.c: the summary of a part of the run, for `PATH in WINDOW`.
 *
 *   baseline    from 0 to the first fault (the whole run if there was none)
 *   fault       from when the first fault was armed to when the last one was cleared
 *   recovery    from there to the end of the timeline; unknown if a fault was never cleared
 *   fault NAME  all times in which that fault was active
 *
 * The same code makes this summary, from a history with only the part in the window: operations
 * that ended in it (for latencies: that were due in it, because the delay of a fault belongs to
 * that fault, whenever the operation ends), and claims, cut to it. A herd is searched in the whole
 * run, which also gives its numbers for each window; these are used. Final reads and the times of
 * the faults are not changed. So writes.lost in `fault` are writes that were acknowledged in the
 * fault and are missing in the final reads. A read is stale if it missed an earlier acknowledged
 * write, even one from before the window. Availability is the longest time without an
 * acknowledgement within the window; if the window has several parts, each part counts separately.
 */
#include "judge/verdict/windowed.h"
#include "judge/analysis/analysis.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/leadership/split_brain.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/availability.h"
#include "judge/analysis/workload/writes.h"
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

/* ---- the windows ---- */

static int named(const struct history *h, const char *name, struct windows *ret, struct error *why)
{
	for (size_t i = 0; i < h->n_faults; i++) {
		const struct history_fault *f = &h->faults[i];

		if (strcmp(f->name, name) != 0)
			continue;
		if (!f->actual.n)
			return err__set(why, -ENOENT, "fault `%.60s` was never armed", name);
		for (size_t k = 0; k < f->actual.n; k++)
			*ARRAY_ADD(ret->v, ret->n) = f->actual.v[k];
		return 0;
	}
	return err__set(why, -ENOENT, "there is no fault `%.60s`", name);
}

static int find(const struct analysis *a, const struct expect *e, struct windows *ret,
		struct error *why)
{
	const struct timing *t = &a->timing;
	int64_t start, end;

	if (e->window == WINDOW_NAMED)
		return named(a->h, e->fault, ret, why);
	start = t->first_fault_ns;
	end = t->last_clear_ns == HISTORY_NONE ? t->end_ns : t->last_clear_ns;
	if (e->window == WINDOW_BASELINE) {
		start = 0;
		end = t->first_fault_ns == HISTORY_NONE ? t->end_ns : t->first_fault_ns;
	} else if (t->first_fault_ns == HISTORY_NONE) {
		return err__set(why, -ENOENT, "no fault was armed");
	} else if (e->window == WINDOW_RECOVERY) {
		if (t->last_clear_ns == HISTORY_NONE)
			return err__set(why, -ENOENT,
					"a fault was never cleared: there was no recovery");
		if (t->last_clear_ns >= t->end_ns)
			return err__set(why, -ENOENT, "the run ended with its last fault");
		start = t->last_clear_ns;
		end = t->end_ns;
	}
	*ARRAY_ADD(ret->v, ret->n) = (struct window){start, end > start ? end : start};
	return 0;
}

/*
 * Is @t in one of the windows? The end of a window does not belong to it, unless it is @end_ns, the
 * end of the timeline.
 */
static bool have(const struct windows *s, int64_t t, int64_t end_ns)
{
	for (size_t i = 0; i < s->n; i++)
		if (t >= s->v[i].start_ns &&
		    (t < s->v[i].end_ns || (t == s->v[i].end_ns && t == end_ns)))
			return true;
	return false;
}

/* ---- the part of the history in the window ---- */

struct part {
	struct history h; /* borrows everything except the members below */
	struct history_probe_result *answers;
	uint32_t *ops, *attempts;
	struct claims *claims;
};

static void cleanup_part(struct part *p)
{
	free(p->answers);
	free(p->ops);
	free(p->attempts);
	claims__free(p->claims, p->h.n_resources);
}

static void take_ops(const struct analysis *a, const struct windows *s, bool due, struct part *p)
{
	const struct history *h = a->h;
	struct history_op o;
	size_t n = 0;

	p->ops = xcalloc(h->n_ops + 1, sizeof(*p->ops));
	p->attempts = xcalloc(h->n_attempts + 1, sizeof(*p->attempts));
	for (size_t i = 0; i < h->n_ops; i++) {
		o = history__op(h, i);
		if (have(s, due ? o.intended_ns : o.return_ns, a->timing.end_ns))
			p->ops[n++] = (uint32_t)i;
	}
	p->h.ops_in = p->ops;
	p->h.n_ops = n;
	n = 0;
	for (size_t i = 0; i < h->n_attempts; i++)
		if (history__attempt(h, i, &o) && have(s, o.return_ns, a->timing.end_ns))
			p->attempts[n++] = (uint32_t)i;
	p->h.attempts_in = p->attempts;
	p->h.n_attempts = n;
}

static void take_answers(const struct analysis *a, const struct windows *s, struct part *p)
{
	p->answers = xcalloc(a->h->n_probe_results + 1, sizeof(*p->answers));
	p->h.probe_results = p->answers;
	p->h.n_probe_results = 0;
	for (size_t i = 0; i < a->h->n_probe_results; i++)
		if (have(s, a->h->probe_results[i].t_ns, a->timing.end_ns))
			p->answers[p->h.n_probe_results++] = a->h->probe_results[i];
}

static struct window cut_to(const struct window *x, const struct window *w)
{
	return (struct window){x->start_ns > w->start_ns ? x->start_ns : w->start_ns,
			       x->end_ns < w->end_ns ? x->end_ns : w->end_ns};
}

static void take_claims_of(const struct claims *c, const struct windows *s, struct claims *ret)
{
	*ret = *c;
	ret->n = ret->n_gaps = 0;
	ret->v = xcalloc(c->n * s->n + 1, sizeof(*ret->v));
	ret->gaps = xcalloc(c->n_gaps * s->n + 1, sizeof(*ret->gaps));
	for (size_t i = 0; i < c->n; i++)
		for (size_t k = 0; k < s->n; k++) {
			struct claim x = c->v[i];

			x.inner = cut_to(&x.inner, &s->v[k]);
			x.outer = cut_to(&x.outer, &s->v[k]);
			if (x.outer.start_ns < x.outer.end_ns)
				ret->v[ret->n++] = x;
		}
	for (size_t i = 0; i < c->n_gaps; i++)
		for (size_t k = 0; k < s->n; k++) {
			struct sampling_gap x = c->gaps[i];

			x.w = cut_to(&x.w, &s->v[k]);
			if (x.w.start_ns < x.w.end_ns)
				ret->gaps[ret->n_gaps++] = x;
		}
}

static void take_claims(const struct analysis *a, const struct windows *s, struct part *p)
{
	p->claims = xcalloc(a->h->n_resources + 1, sizeof(*p->claims));
	for (size_t i = 0; i < a->h->n_resources; i++)
		take_claims_of(&a->claims[i], s, &p->claims[i]);
}

/* ---- the analysis of that part ---- */

/* Reads are stale as in the whole run: the write that they missed may be from before the window. */
static void set_stale(const struct writes *whole, const struct part *p, struct writes *w)
{
	w->reads_stale = 0;
	w->max_staleness_ns = w->reads_set ? 0 : HISTORY_NONE;
	for (size_t i = 0; i < p->h.n_ops; i++) {
		size_t k = p->ops[i];

		w->op_stale[i] = whole->op_stale[k];
		w->reads_stale += whole->op_stale[k];
		if (whole->op_stale[k] && whole->staleness_ns[k] > w->max_staleness_ns)
			w->max_staleness_ns = whole->staleness_ns[k];
	}
}

static void gaps(struct analysis *a, const struct windows *s)
{
	_cleanup_free_ int64_t *v = xcalloc(a->timing.n_sides + 1, sizeof(*v));

	for (size_t i = 0; i < a->timing.n_sides; i++)
		a->availability.side_gap[i] = HISTORY_NONE;
	for (size_t k = 0; k < s->n; k++) {
		availability__gaps(a->h, &a->timing, &s->v[k], v);
		for (size_t i = 0; i < a->timing.n_sides; i++)
			if (v[i] > a->availability.side_gap[i])
				a->availability.side_gap[i] = v[i];
	}
}

static void analyse(const struct analysis *whole, const struct windows *s, struct part *p,
		    struct analysis *a)
{
	a->h = &p->h;
	a->claims = whole->claims;
	timing__compute(&p->h, &a->timing);
	/* The claims of the whole run decide which final reads count: the last leader matters. */
	writes__compute(&p->h, &a->timing, whole->claims, &a->writes);
	set_stale(&whole->writes, p, &a->writes);
	a->claims = p->claims;
	split__compute(&p->h, &a->timing, a->claims, &a->writes, false, &a->split);
	analysis__finish(a);
	gaps(a, s);
}

static void summarise(const struct analysis *whole, const struct windows *s,
		      enum metric_scope scope, json_t **ret, json_t **ret_worst)
{
	_cleanup_(cleanup_part) struct part p = {.h = *whole->h};
	struct analysis a = {.h = &p.h};

	take_ops(whole, s, scope == SCOPE_DUE, &p);
	take_answers(whole, s, &p);
	take_claims(whole, s, &p);
	analyse(whole, s, &p, &a);
	*ret = summary__numbers(&a);
	*ret_worst = json_copy(*ret);
	json_object_set_new(*ret_worst, "split_brain", summary__split(&a, &a.worst));
	a.claims = NULL; /* @p frees them */
	analysis__free(&a);
}

/* Show the numbers of the window in herd.metrics[]: fault_peak_per_s becomes peak_per_s. */
static void herd_in(enum expect_window w, json_t *summary)
{
	static const char *const names[] = {"peak_per_s", "pbr", "fano"};
	static const char *const windows[] = {
		[WINDOW_BASELINE] = "baseline",
		[WINDOW_FAULT] = "fault",
		[WINDOW_RECOVERY] = "recovery",
	};
	json_t *metrics = json_object_get(json_object_get(summary, "herd"), "metrics"), *m;
	size_t i;

	json_array_foreach(metrics, i, m) {
		for (size_t k = 0; k < ARRAY_SIZE(names); k++) {
			char name[40];
			json_t *x;

			snprintf(name, sizeof(name), "%s_%s", windows[w], names[k]);
			x = json_object_get(m, name);
			json_object_set_new(m, names[k], x ? json_incref(x) : json_null());
		}
	}
}

static int herd_summary(const struct analysis *a, enum expect_window w, json_t **ret,
			json_t **ret_worst, struct error *why)
{
	if (w == WINDOW_NAMED)
		return err__set(why, -ENOENT, "herds are measured in baseline, fault and recovery");
	*ret = summary__numbers(a);
	herd_in(w, *ret);
	*ret_worst = json_incref(*ret);
	return 0;
}

int windowed__summary(const struct analysis *a, const struct expect *e, json_t **ret,
		      json_t **ret_worst, struct error *why)
{
	_cleanup_(cleanup_windows) struct windows s = {0};
	int r = find(a, e, &s, why);

	if (!r && e->metric->scope == SCOPE_HERD)
		r = herd_summary(a, e->window, ret, ret_worst, why);
	else if (!r)
		summarise(a, &s, e->metric->scope, ret, ret_worst);
	return r;
}
