// SPDX-License-Identifier: GPL-2.0-only
/*
 * probes.c: a probe fails when it reaches its threshold of consecutive failures at one node. A
 * probe with `successes` also fails if it does not get that many in time, and cannot fail once it
 * has. Any other probe passes only if its last result is a success. A request that hangs delays the
 * next ones, so a probe does not pass either if the requests that were due meanwhile would have
 * reached the threshold. The same goes for a time in which the probe itself could not run.
 *
 * A wrong response shows that the probed condition is false. A missing response shows that only if
 * the probe got a response earlier and no fault explains it, which makes it an outage. A failure is
 * conclusive if such results alone reach the threshold, or if the successes did not come in time.
 * During a fault, a status 5xx, 408 or 429 counts as no response, so that failing fast is
 * not judged worse than hanging. So does a failure whose cause is not known, such as that of a
 * command whose exit status does not mean "false".
 */
#include "judge/analysis/probes.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/timing.h"
#include "lib/clock.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

/* A probe that was sent during a fault ends after it, and TCP may still be backing off. */
#define AFTER_FAULT_NS (5 * NS_PER_S)

/* A probe with an interval of a second may miss a shorter fault. */
#define BRIEF_FAULT_NS (1500 * NS_PER_MS)

/* A busy host delays a probe by less than this. */
#define STALL_MIN_NS (2 * NS_PER_S)

static bool near_fault(const struct history *h, const struct history_probe_result *a)
{
	for (size_t i = 0; i < h->n_faults; i++) {
		const struct windows *w = &h->faults[i].actual;
		const size_t k = windows__after(w, MIN(a->send_ns, a->t_ns - AFTER_FAULT_NS));

		if (k < w->n && w->v[k].start_ns <= a->t_ns)
			return true;
	}
	return false;
}

static bool is_unavailable(const struct history *h, const struct history_probe_result *a)
{
	return a->error &&
	       (a->cause == CAUSE_OTHER || a->status / 100 == 5 || a->status == 408 ||
		a->status == 429) &&
	       near_fault(h, a);
}

static bool is_response(const struct history *h, const struct history_probe_result *a)
{
	return !cause__is_no_response(a->cause) && a->cause != CAUSE_STALLED &&
	       a->cause != CAUSE_NOT_SENT && !is_unavailable(h, a);
}

/* Returns how many requests were due while @a was in flight, including itself. */
static int64_t due_during(const struct history_probe *p, const struct history_probe_result *a)
{
	return p->every_ns > 0 ? MAX((a->t_ns - a->send_ns) / p->every_ns, 1) : 1;
}

const struct history_fault *probes__missed_fault(const struct history *h,
						 const struct history_probe *p,
						 const struct history_probe_result *v, size_t n)
{
	const int64_t until_ns = MIN(p->until_ns, h->last_ns) - NS_PER_S;

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		bool due = false, seen = false;

		for (size_t k = 0; k < f->actual.n; k++) {
			const struct window w = f->actual.v[k];
			const size_t next = LOWER_BOUND(n, i, v[i].t_ns < w.start_ns);

			due |= w.start_ns > v->t_ns && w.start_ns < until_ns;
			seen |= next < n && (v[next].send_ns <= w.end_ns ||
					     window__length(w) < BRIEF_FAULT_NS || f->command);
		}
		if (due && !seen)
			return f;
	}
	return NULL;
}

/*
 * An invariant with `within` is not evaluated during a fault. Returns the part of @idle before or after
 * the faults in it, whichever is longer. The last evaluation before it began at @send_ns.
 */
static struct window outside_faults(const struct history *h, struct window idle, int64_t send_ns)
{
	struct window before = idle, after = idle;

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		for (size_t k = windows__after(&f->actual, idle.start_ns);
		     k < f->actual.n && f->actual.v[k].start_ns < idle.end_ns; k++) {
			/* A background fault began before the last evaluation, and goes on. */
			if (f->actual.v[k].start_ns < send_ns - NS_PER_S)
				continue;
			before.end_ns = MIN(before.end_ns, f->actual.v[k].start_ns);
			after.start_ns = MAX(after.start_ns, f->actual.v[k].end_ns);
		}
	return window__length(before) > window__length(after) ? before : after;
}

struct window probes__stall(const struct history *h, const struct history_probe *p,
			    const struct history_probe_result *v, size_t n)
{
	/* The last request may still be in flight, and the probe of a pod ends with it. */
	const int64_t end_ns = MIN(p->until_ns, history__clients_stopped(h) && !h->n_hosts
							? timing__end(h)
							: MIN(timing__end(h), v[n - 1].t_ns));

	for (size_t i = 1; i <= n && p->every_ns > 0; i++) {
		const struct window gap = {v[i - 1].t_ns,
					   i < n ? MIN(v[i].send_ns, end_ns) : end_ns};
		const struct window idle = p->purpose == PURPOSE_WITHIN
						   ? outside_faults(h, gap, v[i - 1].send_ns)
						   : gap;
		const int64_t late_ns = window__length(idle) - p->every_ns;
		const bool outside_phase = i < n ? v[i].after_gap : v[i - 1].has_later;

		if (!outside_phase && late_ns >= STALL_MIN_NS &&
		    late_ns / p->every_ns >= p->failures - 1)
			return idle;
	}
	return (struct window){0, 0};
}

/* Returns whether a fault ended after the @last request of @p, and the next would have come after the end. */
static bool misses_heal(const struct history *h, const struct history_probe *p,
			const struct history_probe_result *last)
{
	const int64_t end_ns = MIN(p->until_ns, timing__end(h));

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		const size_t k = windows__after(&f->actual, last->send_ns);

		if (k < f->actual.n && f->actual.v[k].end_ns < end_ns - NS_PER_S)
			return !p->successes && last->send_ns + p->every_ns >= end_ns;
	}
	return false;
}

/* Counts the results of one node, starting at index @i. Returns the index after them. */
static size_t count_node(const struct history *h, const struct history_probe *p, size_t i,
			 bool ended, struct probe_totals *t)
{
	const struct history_probe_result *first = &h->probe_results[i];
	int64_t successes = 0, failures = 0, conclusive = 0, due = 0;
	/* A probe needs at least one success to pass. */
	const int64_t needed = p->successes ?: 1;
	bool passed = false, failed = false, responded = false;

	for (; i < h->n_probe_results && h->probe_results[i].probe == first->probe &&
	       h->probe_results[i].node == first->node;
	     i++) {
		const struct history_probe_result *a = &h->probe_results[i];

		/* An abandoned attempt is not a failure, but it keeps the probe from passing. */
		if (a->abandoned) {
			t->error = a->error;
			t->error_node = a->node;
			t->ends_failing = true;
			continue;
		}
		if (a->after_gap)
			failures = 0;
		t->samples++;
		t->failures += a->error != NULL;
		t->error = a->error ? a->error : t->error;
		t->error_node = a->error ? a->node : t->error_node;
		successes = a->error ? 0 : successes + 1;
		failures = a->error ? failures + 1 : 0;
		due = a->error ? due + due_during(p, a) : 0;
		if (!p->successes && due >= p->failures)
			t->due = MAX(t->due, due);
		t->consecutive = failures > t->consecutive ? failures : t->consecutive;
		passed |= successes >= needed;
		failed |= !(p->successes && passed) && failures >= p->failures;
		responded |= is_response(h, a);
		if (a->error && !is_response(h, a))
			t->no_response = a->error;
		t->unavailable |= is_unavailable(h, a);
		if (!a->error)
			conclusive = 0;
		else if (is_response(h, a) || (responded && !near_fault(h, a)))
			conclusive++;
		t->conclusive |= failed && conclusive >= p->failures;
	}
	if (p->successes && !passed && ended)
		failed = t->conclusive = true;
	t->failed |= failed;
	t->ends_failing |= failures && !p->successes;
	if (!p->successes && !t->stall.end_ns)
		t->stall = probes__stall(h, p, first, (size_t)(&h->probe_results[i] - first));
	t->pending |= (!passed && !failed) || t->ends_failing || t->due || t->stall.end_ns;
	return i;
}

struct probe_location probes__location(const struct history *h, const struct history_probe *p,
				       int node)
{
	const char *name = history__node(h, node);
	struct probe_location l = {""};

	/* The instances of an endpoint that has several are named ENDPOINT/NAME. */
	if (p->nodes.n > 1 || strchr(name, '/'))
		snprintf(l.v, sizeof(l.v), " on %s", name);
	return l;
}

struct probe_totals probes__totals(const struct history *h, size_t probe)
{
	const struct history_probe *p = &h->probes[probe];
	/* The successes that a probe lacks may be in a part of the record that is missing. */
	const bool ended = h->last_ns >= p->until_ns && !history__is_incomplete(h);
	struct probe_totals t = {0};
	bool missed_faults = true;

	for (size_t i = 0; i < h->n_probe_results;)
		if (h->probe_results[i].probe == (int)probe) {
			const struct history_probe_result *first = &h->probe_results[i];

			i = count_node(h, p, i, ended, &t);
			t.missed_heal |= misses_heal(h, p, &h->probe_results[i - 1]);
			missed_faults &=
				!p->successes &&
				probes__missed_fault(h, p, first,
						     (size_t)(&h->probe_results[i] - first));
		} else {
			i++;
		}
	t.missed_faults = t.samples && missed_faults;
	t.pending |= t.missed_faults || t.missed_heal;
	return t;
}

json_t *probes__json(const struct history *h)
{
	json_t *a = json_array();

	for (size_t i = 0; i < h->n_probes && h->probes[i].purpose == PURPOSE_HEALTH; i++) {
		struct probe_totals t = probes__totals(h, i);

		json_array_append_new(a, json_pack("{s:s,s:s?,s:I,s:I,s:I,s:s?}", "name",
						   h->probes[i].name, "verdict",
						   t.failed		     ? "fail"
						   : t.samples && !t.pending ? "pass"
									     : NULL,
						   "samples", (json_int_t)t.samples, "failed",
						   (json_int_t)t.failures, "consecutive_failures",
						   (json_int_t)t.consecutive, "error", t.error));
	}
	return a;
}
