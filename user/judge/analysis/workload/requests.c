// SPDX-License-Identifier: GPL-2.0-only
/*
 * requests.c: every request that was due counts once, whatever its attempts.
 *
 *   error rate  failed / due. Errors, timeouts and requests that were never sent have failed. A
 *               request that a replica refused counts as if it had been redirected (outcomes.h)
 *   pending     requests that a fault held until the run ended, and that then succeeded. They might
 *               have failed in a longer run, so the error rate is only a lower bound
 *   excess      the error rate that no fault explains. A fault explains the failure of a request
 *               that was due while it was active, just before it (outcomes.h), or in the 5 to
 *               10 s after it (recovery.c), unless it had ended before the fault. An error and a
 *               timeout are treated alike. For each series of requests (outcomes.h), the other requests
 *               give an error rate before the first fault, one after it, and one for every 10 s, so
 *               that a long run does not dilute a burst. The excess is the highest of these. A few
 *               isolated failures, as any busy host causes, count as 0. If requests kept failing
 *               after a heal, and a fault explains all that were due, the baseline alone does not
 *               make it 0. If they still fail at the end, 0 is only a lower bound. So it is if
 *               faults in quick succession explain failures that last for over 10 s between them,
 *               or requests were not sent because too few clients waited for successful responses,
 *               or a client of a closed loop waited for long outside of the faults
 */
#include "judge/analysis/workload/requests.h"
#include "judge/analysis/format.h"
#include "judge/analysis/intervals.h"
#include "lib/algo/binary_search.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "systems/system.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define BURST_SECONDS 10
#define SECONDS_MAX 200000 /* of all series together; beyond that, the bins get wider */
/* With more unsent requests than this fraction, the service was not given the requested load. */
#define UNSERVED_MAX 0.25
/* A request is held if it has waited this much longer than twice the slowest response. */
#define IN_FLIGHT_NS NS_PER_S
/* Fewer pending requests than this fraction of the failed ones do not matter. */
#define PENDING_MAX 0.1
/* A process may still accept requests for this long after `kill` has begun. */
#define DYING_NS NS_PER_S
/* A phase that loses less than this fraction of its requests to a fault needs no estimate. */
#define CENSORED_MIN 0.05

/* ---- counts ---- */

/*
 * Returns the error rate of a phase in which @failed of @n requests failed. It has lost its slow
 * requests to the next fault, but kept the fast ones of the same time, which are often the errors.
 * A request is in flight at a given instant in proportion to its response time (length-biased
 * sampling), so that is the weight with which the others estimate the lost outcomes. That never
 * raises the rate, because the successes that are slower than all errors may be missing entirely.
 */
static double uncensored_rate(double failed, double n, const struct censoring *c)
{
	failed += c->would_fail;
	n += c->would_fail;
	if (c->n < CENSORED_MIN * n || c->response_ns <= 0)
		return failed / fmax(1, n);
	return (failed + c->n * fmin(failed / n, c->failed_ns / c->response_ns)) / (n + c->n);
}

double requests__error_rate(const struct request_counts *c)
{
	return uncensored_rate((double)(c->failed + c->would_fail), (double)c->due, &c->censored);
}

static void censoring__add(struct censoring *c, bool would_fail)
{
	c->n += !would_fail;
	c->would_fail += would_fail;
}

void requests__add_censored(const struct history *h, const struct timing *t,
			    const struct outcomes *x, const struct history_op *o,
			    struct requests *r)
{
	const int target = h->workloads[o->workload].target;
	struct request_counts *counts[] = {&r->all, &r->by_endpoint[target < 0 ? o->node : target]};
	const bool would_fail = outcomes__awaited_error(x, t, o);

	for (size_t i = 0; i < ARRAY_SIZE(counts); i++) {
		censoring__add(&counts[i]->censored, would_fail);
		counts[i]->censored.overdue += !would_fail && outcomes__overdue_age(x, t, o);
	}
}

bool requests__are_overdue(const struct request_counts *c)
{
	return c->censored.overdue > TOLERATED_ERROR_RATE * (double)c->due;
}

static void add_response_time(struct censoring *c, const struct history_op *o, bool failed)
{
	c->response_ns += (double)(o->return_ns - o->scheduled_ns);
	c->failed_ns += failed ? (double)(o->return_ns - o->scheduled_ns) : 0;
}

static void count(struct request_counts *c, const struct history_op *o, enum request_result result)
{
	const bool sent = o->invoke_ns != HISTORY_NONE;

	add_response_time(&c->censored, o, request__has_failed(result));
	c->due++;
	c->sent += sent;
	c->shed += request__is_shed(o);
	c->declined += result == REQUEST_REPLICA_REFUSED;
	if (!request__has_failed(result))
		return;
	c->failed++;
	c->not_sent += !sent;
	c->timed_out += sent && (o->cause == CAUSE_TIMEOUT || o->cause == CAUSE_STALLED);
	c->stalled += result == REQUEST_STALLED;
}

static bool has_wrong_body(const struct history_op *o)
{
	return (o->status / 100 == 2 && o->cause == CAUSE_WRONG_RESPONSE) ||
	       o->cause == CAUSE_INVALID_VALUE;
}

static bool is_in_baseline(const struct history *h, const struct timing *t,
			   const struct outcomes *x, size_t i)
{
	const struct history_op o = history__op(h, i);

	return !t->faults.n || (outcomes__time(x, t, &o) < t->first_fault_ns &&
				!h->workloads[o.workload].command.junit);
}

static void count_all(const struct history *h, const struct timing *t, const struct outcomes *x,
		      struct requests *r)
{
	_cleanup_free_ size_t *next = xcalloc(2 * h->n_workloads + 1, sizeof(*next));

	for (size_t i = h->n_ops; i--;) {
		const struct history_op o = history__op(h, i);
		const int target = h->workloads[o.workload].target;
		const size_t k = outcomes__redirect(x, &o, i, next);
		const bool would_fail = k != i && k != SIZE_MAX && x->result[k] == REQUEST_FAILED;

		count(&r->all, &o, x->result[i]);
		r->all.would_fail += would_fail;
		count(&r->by_endpoint[target < 0 ? o.node : target], &o, x->result[i]);
		if (is_in_baseline(h, t, x, i)) {
			count(&r->baseline, &o, x->result[i]);
			r->baseline.would_fail += would_fail && is_in_baseline(h, t, x, k);
		} else if (!h->workloads[o.workload].command.junit &&
			   o.scheduled_ns < t->first_fault_ns) {
			censoring__add(&r->baseline.censored, outcomes__awaited_error(x, t, &o));
			r->baseline_may_have_failed |= outcomes__overdue_age(x, t, &o) > 0;
		}
		r->all.has_unknown_causes |=
			request__has_failed(x->result[i]) && h->workloads[o.workload].command.junit;
		r->failed_by[o.status] += request__has_failed(x->result[i]);
		r->wrong_body += request__has_failed(x->result[i]) && has_wrong_body(&o);
		r->at_limit[o.workload] += o.cause == CAUSE_NOT_SENT &&
					   x->result[i] != REQUEST_STALLED &&
					   !h->workloads[o.workload].command.exists;
	}
}

static void count_pending(const struct history *h, const struct timing *t, const struct outcomes *x,
			  struct requests *r)
{
	_cleanup_free_ int64_t *slowest = xcalloc(h->n_workloads + 1, sizeof(*slowest));
	const int64_t end = t->last_clear_ns;

	if (h->duration_ns <= 0 || end < h->duration_ns)
		return;
	/* The operations are in the order of their ends. */
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const struct history_workload *w = &h->workloads[o.workload];

		if (x->result[i] != REQUEST_SUCCEEDED || w->command.tests)
			continue;
		if (o.return_ns < end && o.return_ns - o.scheduled_ns > slowest[o.workload])
			slowest[o.workload] = o.return_ns - o.scheduled_ns;
		if (o.return_ns < end ||
		    end - o.scheduled_ns <= 2 * slowest[o.workload] + IN_FLIGHT_NS)
			continue;
		r->all.pending++;
		r->by_endpoint[w->target < 0 ? o.node : w->target].pending++;
	}
}

bool requests__are_pending(const struct request_counts *c)
{
	return (double)c->pending > PENDING_MAX * (double)c->failed;
}

bool requests__are_stalled(const struct request_counts *c)
{
	return 2 * c->stalled > c->failed;
}

double requests__ended_fraction(const struct history *h, const struct timing *t,
				const struct windows *times, const char *endpoint)
{
	double ended = 0, due = 0;

	for (size_t w = 0; w < h->n_workloads; w++) {
		const struct history_workload *x = &h->workloads[w];
		const int64_t baseline_ns =
			t->faults.n ? t->first_fault_ns - x->active.start_ns : 0;
		struct window seen = {x->active.start_ns, x->active.start_ns};
		double before = 0, n = 0, ns = 0, per_s = 0;

		for (size_t i = 0; i < h->n_ops; i++) {
			const struct history_op o = history__op(h, i);

			if ((size_t)o.workload != w ||
			    (endpoint &&
			     strcmp(history__node(h, x->target < 0 ? o.node : x->target),
				    endpoint) != 0))
				continue;
			before += o.scheduled_ns < t->first_fault_ns;
			n += windows__overlap(times,
					      (struct window){o.scheduled_ns, o.scheduled_ns + 1});
			seen.end_ns = o.scheduled_ns > seen.end_ns ? o.scheduled_ns : seen.end_ns;
		}
		/* One or two errors may simply have been the first requests. */
		if (n == 1 || n == 2)
			seen.end_ns = timing__active(h, t, w).end_ns;
		for (size_t k = 0; k < times->n; k++)
			ns += (double)window__length(window__intersect(times->v[k], seen));
		ended += n;
		/* This node may have only a part of the rate, which must not weaken a guard during a fault. */
		if (!t->faults.n)
			per_s = x->rate_per_s;
		else if (baseline_ns >= NS_PER_S / 2)
			per_s = before / SECONDS(baseline_ns);
		due += n;
		if (!x->closed && !x->command.exists)
			due += fmax(
				0, fmin(per_s * ns / NS_PER_S - n, per_s * SECONDS(x->timeout_ns)));
	}
	return due ? ended / due : 1;
}

/* ---- wrong responses ---- */

/* A command may declare a response wrong. In older records, all failures in JUnit XML have that cause. */
static bool is_declared_wrong(const struct history *h, const struct history_op *o)
{
	const struct history_command *c = &h->workloads[o->workload].command;

	return o->cause == CAUSE_WRONG_RESPONSE && c->exists && !c->junit;
}

/* Programs such as dig also exit with status 0 after an error, and some stores report one with HTTP 200. */
static bool is_unmatched_output(const struct history *h, const struct history_op *o)
{
	const struct history_workload *w = &h->workloads[o->workload];

	return o->cause == CAUSE_WRONG_RESPONSE && !o->status && !w->command.exists && w->system &&
	       !system__find(w->system);
}

/* Returns whether a connection to the server of @o, which is attempt @i, failed right after it. */
static bool precedes_connection_failure(const struct history *h, size_t i,
					const struct history_op *o)
{
	enum { NEIGHBOURS = 64 };
	struct history_op x;

	for (size_t k = i + 1; k < h->n_attempts && k <= i + NEIGHBOURS; k++)
		if (history__attempt(h, k, &x) && x.workload == o->workload && x.node == o->node &&
		    x.cause == CAUSE_CONNECTION && llabs(x.return_ns - o->return_ns) < DYING_NS)
			return true;
	return false;
}

/* Returns for how long from its start @f may end a process, or 0. */
static int64_t killing_time(const struct history_fault *f)
{
	for (size_t i = 0; i < f->types.n; i++) {
		if (!strcmp(f->types.v[i], "kill"))
			return DYING_NS;
		if (!strcmp(f->types.v[i], "restart"))
			return 2 * DYING_NS; /* SIGKILL comes a second after SIGTERM */
	}
	return 0;
}

/* A body without a length ends with its connection, so a truncated one looks complete. */
bool request__may_be_truncated(const struct history *h, size_t i, const struct history_op *o)
{
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		const int64_t killing_ns = killing_time(f);
		const size_t k = windows__after(
			&f->actual, o->invoke_ns - (f->command ? DYING_NS : killing_ns));

		for (size_t j = k; j < f->actual.n && f->actual.v[j].start_ns <= o->return_ns; j++)
			if (f->command ? precedes_connection_failure(h, i, o)
				       : killing_ns && o->invoke_ns <
							       f->actual.v[j].start_ns + killing_ns)
				return true;
	}
	return false;
}

static bool may_modify(const struct history_fault *f, const struct history_op *o, int endpoint)
{
	const size_t k = windows__after(&f->actual, o->invoke_ns);
	bool modifies = false, at_client = !f->n_edges;

	if (k == f->actual.n || f->actual.v[k].start_ns > o->return_ns)
		return false;
	for (size_t i = 0; i < f->types.n; i++)
		modifies |= !strcmp(f->types.v[i], "corrupt") || !strcmp(f->types.v[i], "http");
	for (const struct history_edge *e = f->edges; modifies && e < f->edges + f->n_edges; e++)
		at_client |= e->from == o->node || e->to == o->node || e->from == endpoint ||
			     e->to == endpoint || e->from == HISTORY_OTHER ||
			     e->to == HISTORY_OTHER;
	return modifies && at_client;
}

/* A body that a fault may have changed on its way to the client proves nothing about the service. */
static void count_wrong(const struct history *h, struct requests *r)
{
	int64_t modified = 0, unmatched = 0;
	struct history_op o;

	for (size_t i = 0; i < h->n_attempts; i++) {
		bool maybe_modified;

		if (!history__attempt(h, i, &o))
			continue;
		unmatched += is_unmatched_output(h, &o);
		if (!has_wrong_body(&o) && !is_declared_wrong(h, &o))
			continue;
		r->wrong_declared |= is_declared_wrong(h, &o);
		maybe_modified = request__may_be_truncated(h, i, &o);
		for (size_t k = 0; k < h->n_faults && !maybe_modified; k++)
			maybe_modified = may_modify(&h->faults[k], &o, h->endpoint_of[o.node]);
		modified += maybe_modified;
		r->wrong += !maybe_modified;
	}
	r->only_unmatched = unmatched && !modified && !r->wrong;
	modified += unmatched;
	r->wrong_at_least = modified && r->wrong;
	r->wrong_at_most = modified && !r->wrong;
	r->wrong = r->wrong ?: modified;
}

/* ---- the error rate outside of the faults ---- */

struct tally {
	double n, failed;
	double held_back; /* those of @failed that were never sent (failure_weight()) */
	/* Declined requests belong to the rate, but are no independent evidence. These are not among @n. */
	double declined, would_fail;
	struct censoring censored;
};

struct fault_free {
	struct tally part[2]; /* before the first fault, and after it */
	struct window due[2]; /* from the first request of each part to the last */
	double dropped, stalled;
	double cut_short; /* outcomes__is_cut_short() */
};

/* Returns whether fault @k may have hit @o, provided that @o was due before its effect ended. */
static bool is_hit(const struct timing *t, const struct outcomes *x, const struct history_op *o,
		   size_t k)
{
	const int64_t start_ns = t->faults.v[k].start_ns;

	return o->return_ns >= start_ns - IN_FLIGHT_MARGIN_NS &&
	       (o->scheduled_ns >= start_ns - outcomes__max_in_flight_at(x, o, k) ||
		outcomes__may_be_hit(x, o, start_ns));
}

static bool is_explained(const struct timing *t, const struct outcomes *x,
			 const struct recovery *recovery, const struct history_op *o)
{
	const size_t k = LOWER_BOUND(t->faults.n, i, recovery->effect_end_ns[i] <= o->scheduled_ns);
	const struct request_series *s = &x->series[request__series(o)];

	/* Without the slow successes, the fast errors of the same time would weigh too much. */
	if (k < t->faults.n &&
	    (o->outcome == OP_OK ? s->own_causes || !s->failed_in_flight
				 : request__has_own_cause(s, o)) &&
	    o->scheduled_ns < t->faults.v[k].start_ns - IN_FLIGHT_MARGIN_NS)
		return false;
	return k < t->faults.n && is_hit(t, x, o, k);
}

/* JUnit XML has no times, so a test may have failed in any fault that overlaps its command. */
static bool may_be_explained(const struct history *h, const struct timing *t,
			     const struct history_op *o)
{
	const struct history_workload *w = &h->workloads[o->workload];
	const size_t k = windows__after(&t->faults, w->active.start_ns);

	return w->command.junit && o->outcome != OP_OK && k < t->faults.n &&
	       t->faults.v[k].start_ns < w->active.end_ns;
}

static void tally__add(struct tally *to, struct tally x, int sign)
{
	to->n += sign * x.n;
	to->failed += sign * x.failed;
	to->held_back += sign * x.held_back;
	to->declined += sign * x.declined;
	to->would_fail += sign * x.would_fail;
	to->censored.n += sign * x.censored.n;
	to->censored.response_ns += sign * x.censored.response_ns;
	to->censored.failed_ns += sign * x.censored.failed_ns;
}

/* One test of a whole part of the run needs three standard deviations. */
static bool is_significant(struct tally x)
{
	return x.failed > 3 * sqrt(TOLERATED_ERROR_RATE * x.n) &&
	       (x.failed > 2.5 || (x.failed > 1.5 && 2 * x.failed >= x.n));
}

/* A long run has many bursts to test, so each needs more. */
static bool is_burst(struct tally x)
{
	return x.failed > 2.5 &&
	       x.failed > TOLERATED_ERROR_RATE * x.n + 4 * sqrt(TOLERATED_ERROR_RATE * x.n) + 1;
}

static void keep_worst(struct error_excess *e, size_t series, struct tally x, struct window when)
{
	const double rate = uncensored_rate(x.failed + x.would_fail, x.n + x.declined, &x.censored);

	if (rate <= e->rate)
		return;
	e->rate = rate;
	e->workload = (int)(series / 2);
	e->of_reads = series % 2;
	e->when = when;
	e->failed = (int64_t)(x.failed - x.held_back);
	e->held_back = (int64_t)x.held_back;
}

/* Seconds without a request, such as those of the faults, are skipped. */
static void find_bursts(const struct tally *v, size_t n, int64_t width_ns, size_t series,
			struct error_excess *e)
{
	struct tally sum = {0};
	size_t first = 0, used = 0;

	for (size_t i = 0; i < n; i++) {
		tally__add(&sum, v[i], 1);
		if (!v[i].n || ++used < BURST_SECONDS)
			continue;
		while (!v[first].n)
			tally__add(&sum, v[first++], -1);
		if (is_burst(sum))
			keep_worst(e, series, sum,
				   (struct window){(int64_t)first * width_ns,
						   (int64_t)(i + 1) * width_ns});
		tally__add(&sum, v[first++], -1);
	}
}

static void add_to_part(struct fault_free *s, int k, struct tally one, int64_t due_ns)
{
	if (!s->part[k].n || due_ns < s->due[k].start_ns)
		s->due[k].start_ns = due_ns;
	if (due_ns > s->due[k].end_ns)
		s->due[k].end_ns = due_ns;
	tally__add(&s->part[k], one, 1);
}

static void judge_series(const struct fault_free *s, size_t series, struct error_excess *e)
{
	const double due = s->part[0].n + s->part[1].n + s->dropped + s->stalled;
	/* They would have failed the default if the service had caused them, which is not known. */
	const bool many_dropped = s->dropped > TOLERATED_ERROR_RATE * due &&
				  is_significant((struct tally){due, s->dropped});

	if (due > 0 && e->rate < 0)
		e->rate = 0;
	for (int k = 0; k < 2; k++)
		if (is_significant(s->part[k]))
			keep_worst(e, series, s->part[k], s->due[k]);
	e->at_least |= is_significant((struct tally){due + s->cut_short, s->cut_short});
	if (s->dropped + s->stalled > 2.5)
		e->at_least |= many_dropped || s->dropped + s->stalled > UNSERVED_MAX * due;
}

/* Returns whether requests failed after a heal, and none was due late enough to count. */
static bool is_undecided(const struct history *h, const struct timing *t, const struct outcomes *x,
			 const struct fault_free *series)
{
	struct tally healed = {0};

	for (size_t k = 0; k < 2 * h->n_workloads; k++)
		if (series[k].part[1].n)
			return false;
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const size_t k = windows__after(&t->faults, o.scheduled_ns);

		if (k && (k == t->faults.n || o.return_ns < t->faults.v[k].start_ns))
			tally__add(&healed, (struct tally){1, x->result[i] == REQUEST_FAILED}, 1);
	}
	return is_significant(healed);
}

struct final_tallies {
	struct tally healed;	/* since just after the last heal */
	struct tally last;	/* of the last 2 s */
	struct tally explained; /* those of @last that a fault explains */
};

/*
 * Returns whether requests that the last fault still explains were failing at the end of the run. If they
 * fail rarely, it takes all the time since the heal to show that.
 */
static bool ends_failing(const struct history *h, const struct timing *t, const struct outcomes *x,
			 const struct recovery *recovery)
{
	const int64_t from_ns = timing__last_due(h, t) - 2 * NS_PER_S;
	const int64_t healed_ns =
		t->faults.n ? t->faults.v[t->faults.n - 1].end_ns + NS_PER_S : INT64_MAX;
	_cleanup_free_ struct final_tallies *v = xcalloc(2 * h->n_workloads + 1, sizeof(*v));
	struct tally all = {0};

	for (size_t i = 0; i < h->n_ops && healed_ns <= from_ns; i++) {
		const struct history_op o = history__op(h, i);
		const struct tally one = {1, x->result[i] == REQUEST_FAILED};
		const size_t k = request__series(&o);

		if (o.scheduled_ns >= from_ns && is_explained(t, x, recovery, &o))
			tally__add(&v[k].explained, one, 1);
		if (o.scheduled_ns >= from_ns)
			tally__add(&v[k].last, one, 1);
		if (o.scheduled_ns >= healed_ns)
			tally__add(&v[k].healed, one, 1);
	}
	for (size_t k = 0; k < 2 * h->n_workloads; k++) {
		tally__add(&all, v[k].explained, 1);
		if (is_significant(v[k].explained) ||
		    (v[k].explained.n && v[k].last.failed && is_significant(v[k].healed)))
			return true;
	}
	return is_significant(all);
}

/*
 * Returns whether requests kept failing until the next fault began, in intervals that are too short
 * for any request to count, but together longer than one fault could explain.
 */
static bool fails_between_faults(const struct history *h, const struct timing *t,
				 const struct outcomes *x, const struct recovery *recovery)
{
	_cleanup_free_ bool *failing = xcalloc(t->faults.n + 1, sizeof(*failing));
	struct tally ends = {0};
	int64_t failing_ns = 0;

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const size_t k = windows__after(&t->faults, o.scheduled_ns);
		const bool failed = x->result[i] == REQUEST_FAILED;
		struct window w;

		if (!k || k == t->faults.n)
			continue;
		w = (struct window){t->faults.v[k - 1].end_ns, t->faults.v[k].start_ns};
		if (recovery->effect_end_ns[k - 1] < w.end_ns ||
		    o.scheduled_ns < w.start_ns + NS_PER_S ||
		    o.scheduled_ns < w.end_ns - NS_PER_S - outcomes__max_in_flight_at(x, &o, k) ||
		    is_hit(t, x, &o, k))
			continue;
		tally__add(&ends, (struct tally){1, failed}, 1);
		failing_ns += failed && !failing[k] ? window__length(w) : 0;
		failing[k] |= failed;
	}
	return failing_ns > EFFECT_MAX_NS && is_significant(ends);
}

/* Returns whether only the fault that began while @o was in flight explains it. */
static bool is_censored(const struct timing *t, const struct recovery *recovery,
			const struct history_op *o)
{
	const size_t k = LOWER_BOUND(t->faults.n, i, recovery->effect_end_ns[i] <= o->scheduled_ns);

	return k < t->faults.n && o->scheduled_ns < t->faults.v[k].start_ns - IN_FLIGHT_MARGIN_NS;
}

/* A client with random think times sends again within this many of them, 19 times in 20. */
#define THINK_TIMES 3
/* Independent timeouts overlap now and then, among at least this many successes for each. */
#define SUCCESSES_PER_FAILURE 20

/*
 * Returns whether the failure @o, operation @i, was an isolated one: a later request of its node succeeded
 * while it waited, and hardly any failed next to it. The requests that it held back would then have succeeded too.
 */
static bool is_isolated(const struct history *h, const struct outcomes *x, size_t i,
			const struct history_op *o)
{
	const int64_t gap_ns = (int64_t)(THINK_TIMES * x->series[request__series(o)].think_ns) +
			       IN_FLIGHT_MARGIN_NS;
	const struct window around = {o->scheduled_ns - gap_ns, o->return_ns + gap_ns};
	int64_t overtaken = 0, failed = 0, n = 0;

	for (size_t k = LOWER_BOUND(i, m, history__op(h, m).return_ns < around.start_ns);
	     k < h->n_ops; k++) {
		const struct history_op other = history__op(h, k);

		if (other.return_ns - around.end_ns > window__length(around))
			break;
		if (k == i || other.workload != o->workload || other.scheduled_ns > around.end_ns)
			continue;
		n++;
		failed += request__has_failed(x->result[k]);
		/* A long outage would otherwise take quadratic time. */
		if (failed > SUCCESSES_PER_FAILURE && n < SUCCESSES_PER_FAILURE * failed)
			return false;
		overtaken += k < i && other.scheduled_ns > o->scheduled_ns &&
			     other.node == o->node &&
			     request__series(&other) == request__series(o) &&
			     x->result[k] == REQUEST_SUCCEEDED;
	}
	return overtaken > SUCCESSES_PER_FAILURE * failed;
}

/* Returns the weight of the fastest of the last few successes before @o, operation @i, but at least 1. */
static double recent_weight(const struct history *h, const struct outcomes *x, size_t i,
			    const struct history_op *o)
{
	enum { SUCCESSES = 10, OPS_MAX = 200 };
	double least = INFINITY;
	int n = 0;

	for (size_t k = i; k-- && i - k <= OPS_MAX && n < SUCCESSES && least > 1;) {
		const struct history_op other = history__op(h, k);

		if (request__series(&other) != request__series(o) ||
		    x->result[k] != REQUEST_SUCCEEDED)
			continue;
		/* What a fault has held says nothing about the present. */
		if (other.return_ns < o->scheduled_ns - 2 * NS_PER_S)
			break;
		least = fmin(least, outcomes__weight(x, &other));
		n++;
	}
	return n == SUCCESSES ? fmax(1, least) : 1;
}

/* Returns for how many failures @o, operation @i, counts. */
static double failure_weight(const struct history *h, const struct timing *t,
			     const struct outcomes *x, size_t i, const struct history_op *o)
{
	double weight = outcomes__weight_until(x, o, timing__load_end(h, t, (size_t)o->workload));

	/* If the successes have become as slow, the failure has held back nothing. */
	if (weight > 1 && h->workloads[o->workload].closed)
		weight /= recent_weight(h, x, i, o);
	weight = round(weight);
	return weight <= 1 || (h->workloads[o->workload].closed && is_isolated(h, x, i, o))
		       ? 1
		       : weight;
}

/* A wait counts only if this much of it was before the end of the load. */
#define OBSERVED_MIN_NS (3 * NS_PER_S)

/* Without a fault, the whole run is the baseline. A request that hangs until @end_ns must not set its own limit. */
static int64_t slowest_before(const struct history *h, const struct outcomes *x,
			      const struct history_op *o, int64_t end_ns)
{
	int64_t ns = 0;

	for (size_t i = 0; i < h->n_ops && history__op(h, i).return_ns < end_ns; i++) {
		const struct history_op other = history__op(h, i);

		if (request__series(&other) == request__series(o) &&
		    x->result[i] == REQUEST_SUCCEEDED)
			ns = MAX(ns, other.return_ns - other.scheduled_ns);
	}
	return ns;
}

/*
 * Returns whether @o kept a client of a closed loop waiting for long at a time that no fault explains.
 * Its server may have been down then, and a client that fails fast would have counted that.
 */
static bool hides_failures(const struct history *h, const struct timing *t,
			   const struct outcomes *x, const struct recovery *recovery,
			   const struct history_op *o)
{
	const int64_t load_end_ns = timing__load_end(h, t, (size_t)o->workload);
	struct window w = {o->scheduled_ns, MIN(o->return_ns, load_end_ns)};
	int64_t ns = 0;

	if (!h->workloads[o->workload].closed || o->return_ns - o->scheduled_ns < EFFECT_MIN_NS ||
	    window__length(w) < OBSERVED_MIN_NS)
		return false;
	if (!t->faults.n && o->return_ns >= load_end_ns)
		return window__length(w) / 2 >= slowest_before(h, x, o, load_end_ns);
	if (window__length(w) / 2 < outcomes__max_in_flight(x, o))
		return false;
	/* Failures that go on until the end would not pass either; see ends_failing(). */
	if (o->return_ns >= load_end_ns &&
	    t->faults.v[t->faults.n - 1].end_ns <= load_end_ns - OBSERVED_MIN_NS &&
	    recovery->by_workload[o->workload].ns != HISTORY_NEVER)
		return true;
	/* The recovery time has it if most clients waited. */
	if (recovery->by_workload[o->workload].ns >= window__length(w) / 2)
		return false;
	for (size_t k = LOWER_BOUND(t->faults.n, i, recovery->effect_end_ns[i] <= w.start_ns);
	     k < t->faults.n && t->faults.v[k].start_ns < w.end_ns; k++) {
		ns += MAX(0, t->faults.v[k].start_ns - w.start_ns);
		w.start_ns = recovery->effect_end_ns[k];
	}
	ns += MAX(0, w.end_ns - w.start_ns);
	/* Before the end of the load, the next request of that client shows whether it still fails. */
	return o->return_ns >= load_end_ns ? ns >= EFFECT_MIN_NS : ns > EFFECT_MAX_NS;
}

/* Returns @one, the tally of @o, without the requests that it held back after the time of one burst. */
static struct tally within_burst(struct tally one, const struct history_op *o)
{
	const double seconds = SECONDS(o->return_ns - o->scheduled_ns);

	if (one.held_back && seconds > BURST_SECONDS) {
		one.held_back = round(one.held_back * BURST_SECONDS / seconds);
		one.n = one.failed = one.held_back + 1;
	}
	return one;
}

/* Returns whether operation @i, which may be SIZE_MAX for none, failed although no fault explains that. */
static bool fails_without_fault(const struct history *h, const struct timing *t,
				const struct outcomes *x, const struct recovery *recovery, size_t i)
{
	struct history_op o;

	if (i == SIZE_MAX || x->result[i] != REQUEST_FAILED)
		return false;
	o = history__op(h, i);
	return !is_explained(t, x, recovery, &o) && !outcomes__is_cut_short(x, t, &o);
}

/*
 * The run waits for the first response of each server, but it cannot for a workload that only writes.
 * Returns, by workload and node, when that response came if it was in time and before the faults,
 * or else 0. The caller frees it.
 */
static int64_t *first_responses(const struct history *h, const struct timing *t,
				const struct outcomes *x)
{
	int64_t *v = xcalloc(h->n_workloads * h->nodes.n + 1, sizeof(*v)), until_ns = 0;

	for (size_t w = 0; w < h->n_workloads; w++)
		until_ns = MAX(until_ns, h->workloads[w].warm_up_ns);
	if (t->faults.n)
		until_ns = MIN(until_ns, t->first_fault_ns);
	for (size_t i = 0; i < h->n_ops && history__op(h, i).return_ns < until_ns; i++) {
		const struct history_op o = history__op(h, i);
		int64_t *first = &v[(size_t)o.workload * h->nodes.n + (size_t)o.node];

		if (!*first && !request__has_failed(x->result[i]) &&
		    o.return_ns < h->workloads[o.workload].warm_up_ns)
			*first = o.return_ns;
	}
	return v;
}

static void measure_excess(const struct history *h, const struct timing *t,
			   const struct outcomes *x, const struct recovery *recovery,
			   struct error_excess *e)
{
	const size_t n_series = 2 * h->n_workloads;
	const int64_t width =
		NS_PER_S * (1 + t->end_ns / NS_PER_S * (int64_t)n_series / SECONDS_MAX);
	const size_t n = (size_t)(t->end_ns / width) + 1;
	_cleanup_free_ struct fault_free *series = xcalloc(n_series + 1, sizeof(*series));
	_cleanup_free_ struct tally *seconds = xcalloc(n_series * n + 1, sizeof(*seconds));
	_cleanup_free_ size_t *next = xcalloc(n_series + 1, sizeof(*next));
	_cleanup_free_ int64_t *started = first_responses(h, t, x);

	for (size_t i = h->n_ops; i--;) {
		const struct history_op o = history__op(h, i);
		const size_t k = request__series(&o);
		const size_t at = o.scheduled_ns > 0 ? (size_t)(o.scheduled_ns / width) : 0;
		const bool later = t->faults.n && o.scheduled_ns >= t->first_fault_ns;
		struct tally one = {1, 0}, *second = &seconds[k * n + (at < n ? at : n - 1)];
		const size_t redirect = outcomes__redirect(x, &o, i, next);
		const int64_t started_ns =
			started[(size_t)o.workload * h->nodes.n + (size_t)o.node];

		if (started_ns && o.scheduled_ns < started_ns) {
			/* A longer start lowers the baseline, against which the recovery is judged. */
			e->at_least |= request__has_failed(x->result[i]) && t->faults.n &&
				       started_ns > t->first_fault_ns / 10;
			continue;
		}
		if (redirect != i && !is_explained(t, x, recovery, &o)) {
			one = (struct tally){
				.declined = 1,
				.would_fail = fails_without_fault(h, t, x, recovery, redirect)};
			tally__add(&series[k].part[later], one, 1);
			tally__add(second, one, 1);
		}
		if (redirect != i || may_be_explained(h, t, &o))
			continue;
		e->at_least |= hides_failures(h, t, x, recovery, &o);
		if (is_explained(t, x, recovery, &o)) {
			series[k].part[later].censored.n += is_censored(t, recovery, &o);
			second->censored.n += is_censored(t, recovery, &o);
			continue;
		}
		if (outcomes__is_cut_short(x, t, &o)) {
			series[k].cut_short++;
			continue;
		}
		series[k].dropped += x->result[i] == REQUEST_NO_FREE_CLIENT;
		series[k].stalled += x->result[i] == REQUEST_STALLED;
		if (x->result[i] == REQUEST_FAILED)
			one.n = one.failed = failure_weight(h, t, x, i, &o);
		else if (x->result[i] != REQUEST_SUCCEEDED)
			continue;
		one.held_back = one.n - 1;
		add_response_time(&one.censored, &o, one.failed > 0);
		add_to_part(&series[k], later, one, o.scheduled_ns);
		tally__add(second, within_burst(one, &o), 1);
	}
	for (size_t k = 0; k < n_series; k++) {
		judge_series(&series[k], k, e);
		find_bursts(&seconds[k * n], n, width, k, e);
	}
	if (e->rate <= 0 &&
	    (ends_failing(h, t, x, recovery) || fails_between_faults(h, t, x, recovery)))
		*e = (struct error_excess){.at_least = true};
	if (e->rate == 0 && !e->at_least && is_undecided(h, t, x, series))
		e->rate = -1;
	/* A command may report failures after the end of the run. */
	if (e->when.end_ns > t->end_ns && e->when.start_ns < t->end_ns)
		e->when.end_ns = t->end_ns;
}

void requests__count(const struct history *h, const struct timing *t, const struct outcomes *x,
		     struct requests *ret)
{
	*ret = (struct requests){.excess.rate = -1};
	ret->by_endpoint = xcalloc(h->nodes.n + 1, sizeof(*ret->by_endpoint));
	ret->at_limit = xcalloc(h->n_workloads + 1, sizeof(*ret->at_limit));
	count_all(h, t, x, ret);
	count_pending(h, t, x, ret);
}

void requests__compute(const struct history *h, const struct timing *t, const struct outcomes *x,
		       const struct recovery *recovery, struct requests *ret)
{
	requests__count(h, t, x, ret);
	count_wrong(h, ret);
	measure_excess(h, t, x, recovery, &ret->excess);
}

void requests__free(struct requests *r)
{
	free(r->by_endpoint);
	free(r->at_limit);
}

/* ---- summary.json ---- */

static json_t *endpoints_json(const struct history *h, const struct request_counts *v)
{
	json_t *a = json_array();

	for (size_t i = 0; i < h->nodes.n; i++)
		if (v[i].due)
			json_array_append_new(a,
					      json_pack("{s:s,s:I,s:I,s:I,s:f}", "endpoint",
							h->nodes.v[i], "due", (json_int_t)v[i].due,
							"sent", (json_int_t)v[i].sent, "failed",
							(json_int_t)v[i].failed, "error_rate",
							(double)v[i].failed / (double)v[i].due));
	return a;
}

/* Counts failed requests by status. `other` is the count for any status that is not listed. */
static json_t *by_status(const int64_t *v)
{
	json_t *o = json_object();
	char name[16];

	for (int i = 0; i < HTTP_STATUSES; i++) {
		snprintf(name, sizeof(name), "%d", i);
		if (v[i])
			json_object_set_new(o, i ? name : "none", json_integer(v[i]));
	}
	json_object_set_new(o, "other", json_integer(0));
	return o;
}

json_t *requests__json(const struct history *h, const struct requests *r)
{
	return json_pack("{s:o,s:o}", "endpoints", endpoints_json(h, r->by_endpoint),
			 "failed_by_status", by_status(r->failed_by));
}
