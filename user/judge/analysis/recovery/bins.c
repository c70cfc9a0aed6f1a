// SPDX-License-Identifier: GPL-2.0-only
/*
 * bins.c: counts for each series of requests (outcomes.h) what was due and what was served, in bins of
 * 10 ms or more. A write that the service lost is not served.
 */
#include "judge/analysis/recovery/bins.h"
#include "judge/analysis/connectivity.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/permanent_kill.h"
#include "lib/algo/binary_search.h"
#include "lib/algo/hist.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"

#include <math.h>
#include <stdlib.h>
#include <sys/param.h>

#define BINS_MAX 1000000 /* of all series together */

void goodput_bins__free(struct goodput_bins *b)
{
	for (size_t i = 0; i < b->n; i++) {
		free(b->v[i].bins);
		rejections__free(&b->v[i].rejections);
	}
	free(b->v);
}

static struct goodput_bin *bin_at(const struct goodput_bins *b, struct goodput_series *s, int64_t t)
{
	const size_t i = t > 0 ? (size_t)(t / b->width_ns) : 0;

	if (!s->bins)
		s->bins = xcalloc(b->n_bins + 1, sizeof(*s->bins));
	return &s->bins[i < b->n_bins ? i : b->n_bins];
}

/*
 * Makes @n requests due evenly over @w, but none after the clients stop at @stop_ns. If they were
 * due only at the end of a long timeout, a recovery would be final before them.
 */
static void spread(const struct goodput_bins *b, struct goodput_series *s, struct window w,
		   double n, int64_t stop_ns)
{
	/* Between larger steps, the other clients would seem to have recovered. */
	const int64_t steps = (int64_t)fmax(1, fmin(n, (double)(window__length(w) / b->width_ns)));

	for (int64_t i = 1; i <= steps; i++) {
		const int64_t at = w.start_ns + window__length(w) / steps * i;

		if (at < stop_ns)
			bin_at(b, s, at)->due += (float)(n / (double)steps);
	}
}

int64_t response__own_time(const struct outcomes *x, const struct history_op *o)
{
	return o->return_ns - o->scheduled_ns -
	       CLAMP(o->invoke_ns - o->scheduled_ns, 0, x->series[request__series(o) ^ 1].usual_ns);
}

/* Returns whether a response that took @ns is within what @tail admits. */
static bool tail__admit(struct latency_tail *tail, int64_t ns)
{
	tail->used = fmax(0, tail->used - tail->rate);
	if (!tail->from_ns || ns <= tail->from_ns)
		return true;
	if (tail->used + 1 > tail->depth)
		return false;
	tail->used++;
	return true;
}

bool baseline__next(const struct history *h, const struct outcomes *x, size_t i, size_t *at,
		    struct history_op *ret)
{
	while (*at < h->n_ops) {
		const enum request_result result = x->result[*at];

		*ret = history__op(h, (*at)++);
		if (ret->return_ns > x->series[i].baseline_end_ns)
			return false;
		if (result == REQUEST_SUCCEEDED && request__series(ret) == i &&
		    !outcomes__is_cold(x, ret))
			return true;
	}
	return false;
}

/* Rate and depth are twice what the baseline has needed, since it is only a sample. */
static struct latency_tail tail__measure(const struct history *h, const struct outcomes *x,
					 size_t i)
{
	_cleanup_free_ struct hist *times = xcalloc(1, sizeof(*times));
	struct latency_tail tail = {.depth = INFINITY};
	double slow = 1, needed = 1;
	struct history_op o;

	for (size_t at = 0; baseline__next(h, x, i, &at, &o);)
		hist__add(times, response__own_time(x, &o));
	if (!times->n)
		return tail;
	tail.from_ns = 2 * hist__quantile(times, 0.5) + IN_FLIGHT_MARGIN_NS;
	for (size_t at = 0; baseline__next(h, x, i, &at, &o);)
		slow += response__own_time(x, &o) > tail.from_ns;
	tail.rate = slow / (double)times->n;
	for (size_t at = 0; baseline__next(h, x, i, &at, &o);) {
		tail__admit(&tail, response__own_time(x, &o));
		needed = fmax(needed, tail.used);
	}
	return (struct latency_tail){tail.from_ns, 2 * tail.rate, .depth = 2 * needed,
				     .short_baseline = times->n < SHORT_BASELINE};
}

/* The response @o has succeeded. This uses a token of @tail if it is slow. */
static bool is_late(struct latency_tail *tail, const struct outcomes *x, const struct history_op *o)
{
	const int64_t usual_ns = outcomes__usual_time(x, o) - IN_FLIGHT_MARGIN_NS;
	const int64_t limit_ns =
		usual_ns * (tail->short_baseline ? SLOWEST_FACTOR : 1) + IN_FLIGHT_MARGIN_NS;

	return response__own_time(x, o) > limit_ns || !tail__admit(tail, response__own_time(x, o));
}

/*
 * A response in the usual time counts when its request was due, so that the requests in flight
 * cause no deficit. A later one counts when it arrives. A test case has no usual time.
 */
static void add_request(struct goodput_bins *b, const struct timing *t, const struct outcomes *x,
			const struct history_op *o, enum request_result result, bool lost,
			bool is_test, int64_t stop_ns)
{
	const bool served = result == REQUEST_SUCCEEDED && !lost;
	struct goodput_series *s = &b->v[request__series(o)];
	const double weight = served ? outcomes__weight(x, o) : fmax(1, outcomes__weight(x, o));
	const int64_t last_ns = (s->load_end_ns < t->end_ns ? s->load_end_ns : t->end_ns) - 1;
	const bool late = !is_test && (served ? is_late(&s->tail, x, o) : outcomes__is_late(x, o));

	s->all++;
	s->max_in_flight_ns = outcomes__max_in_flight(x, o);
	s->usual_ns = outcomes__usual_time(x, o);
	if (o->scheduled_ns < t->first_fault_ns - s->max_in_flight_ns) {
		s->due++;
		if (served && (!s->served || response__own_time(x, o) < s->fastest_ns))
			s->fastest_ns = response__own_time(x, o);
		s->served += served;
		s->dropped += result == REQUEST_NO_FREE_CLIENT;
	}
	bin_at(b, s, o->scheduled_ns)->due += (float)(late ? 1 : weight);
	/* The requests that it held back in a closed loop were missing until it ended. */
	if (late && o->return_ns - o->scheduled_ns > FINAL_NS / 2)
		spread(b, s, (struct window){o->scheduled_ns, o->return_ns}, weight - 1, stop_ns);
	else if (late)
		bin_at(b, s, o->return_ns < last_ns ? o->return_ns : last_ns)->due +=
			(float)(weight - 1);
	if (served)
		bin_at(b, s, late ? o->return_ns : o->scheduled_ns)->served++;
	else
		bin_at(b, s, o->scheduled_ns)->failed++;
}

/*
 * Returns for each operation whether it is a write that the service lost by itself. A later fault may
 * have destroyed the last writes that a node accepted before it, but not those that are followed by
 * one that survived, or by the refusals of a replica. It may also have destroyed one shard, so losses
 * in the baseline or right up to a fault count only if the service still has some after the faults.
 * The caller frees the result.
 */
static bool *find_losses(const struct history *h, const struct timing *t, const struct writes *w,
			 const struct outcomes *x)
{
	/* By workload and node: when the next write ended that shows this, or 0. */
	_cleanup_free_ int64_t *proof_ns =
		xcalloc(h->n_workloads * h->nodes.n + 1, sizeof(*proof_ns));
	_cleanup_free_ bool *is_lossy = xcalloc(h->n_workloads + 1, sizeof(*is_lossy));
	/* By workload: the last fault seen, going backwards, shortly before which a write was lost. */
	_cleanup_free_ size_t *destroyer = xcalloc(h->n_workloads + 1, sizeof(*destroyer));
	bool *lost = xcalloc(h->n_ops + 1, sizeof(*lost));

	for (size_t i = h->n_ops; i--;) {
		const struct history_op o = history__op(h, i);
		const size_t next =
			LOWER_BOUND(t->faults.n, k, t->faults.v[k].start_ns <= o.return_ns);
		int64_t *proof = &proof_ns[(size_t)o.workload * h->nodes.n + (size_t)o.node];

		is_lossy[o.workload] |=
			w->op_lost[i] &&
			o.return_ns - DOWN_MIN_NS > t->faults.v[t->faults.n - 1].end_ns;
		if (w->op_lost[i] && next && next < t->faults.n &&
		    t->faults.v[next].start_ns - o.return_ns <
			    (o.return_ns - t->faults.v[next - 1].end_ns) / 2 &&
		    *proof && *proof < t->faults.v[next].start_ns)
			destroyer[o.workload] = next;
		if (w->op_lost[i])
			lost[i] = next == t->faults.n ||
				  (((next && next != destroyer[o.workload]) ||
				    is_lossy[o.workload]) &&
				   *proof && *proof < t->faults.v[next].start_ns);
		else if (o.kind == OP_ADD &&
			 (o.outcome == OP_OK || x->result[i] == REQUEST_REPLICA_REFUSED))
			*proof = o.return_ns;
	}
	return lost;
}

/*
 * The time in which its client could not run is no delay of the service. So the request @o, which
 * has succeeded, counts as due that much later, but before @end_ns. @stalls are those of its workload.
 */
static void discount_stalls(const struct windows *stalls, int64_t end_ns, struct history_op *o)
{
	const struct window pending = {o->scheduled_ns, o->return_ns};
	int64_t stalled_ns = 0, shift_ns;

	for (size_t k = windows__after(stalls, pending.start_ns);
	     k < stalls->n && stalls->v[k].start_ns < pending.end_ns; k++)
		stalled_ns += window__length(window__intersect(stalls->v[k], pending));
	shift_ns = MAX(MIN(stalled_ns, end_ns - 1 - o->scheduled_ns), 0);
	o->scheduled_ns += shift_ns;
	o->return_ns -= stalled_ns - shift_ns;
	o->invoke_ns = CLAMP(o->invoke_ns, o->scheduled_ns, o->return_ns);
}

/*
 * No heal brings back a server that was killed permanently, so only the others can show a recovery. A closed
 * loop is compared with its earlier rate, which includes that server.
 */
static bool is_for_killed_server(const struct history *h, const struct outcomes *x,
				 const struct history_op *o)
{
	return !h->workloads[o->workload].closed &&
	       permanent_kill__time(h, (size_t)o->workload, o->node) <=
		       o->scheduled_ns + outcomes__max_in_flight(x, o);
}

void goodput_bins__fill(const struct history *h, const struct timing *t, const struct writes *w,
			const struct outcomes *x, const struct demands *d, struct goodput_bins *b)
{
	_cleanup_free_ bool *lost = find_losses(h, t, w, x);
	_cleanup_free_ struct windows *stalls = xcalloc(h->n_workloads + 1, sizeof(*stalls));

	for (const struct history_stall *s = h->stalls; s && s < h->stalls + h->n_stalls; s++)
		*ARRAY_ADD(stalls[s->workload].v, stalls[s->workload].n) = s->during;
	for (size_t i = 0; i < h->n_workloads; i++)
		windows__merge(&stalls[i]);
	b->h = h;
	b->outcomes = x;
	b->writes = w;
	b->n = 2 * h->n_workloads;
	b->v = xcalloc(b->n + 1, sizeof(*b->v));
	b->width_ns = BIN_NS * (1 + t->end_ns / BIN_NS * (int64_t)b->n / BINS_MAX);
	b->n_bins = (size_t)(t->end_ns / b->width_ns) + 1;
	for (size_t i = 0; i < b->n; i++) {
		b->v[i].demand = demands__of_series(d, i);
		b->v[i].reads = i % 2;
		b->v[i].load_end_ns = timing__load_end(h, t, i / 2);
		if (!h->workloads[i / 2].closed)
			b->v[i].tail = tail__measure(h, x, i);
	}
	for (size_t i = 0; i < h->n_ops; i++) {
		struct history_op o = history__op(h, i);

		if (x->result[i] == REQUEST_SUCCEEDED && stalls[o.workload].n)
			discount_stalls(&stalls[o.workload], b->v[request__series(&o)].load_end_ns,
					&o);
		if (x->result[i] != REQUEST_SUCCEEDED && is_for_killed_server(h, x, &o))
			b->omits_killed = true;
		else if (x->result[i] != REQUEST_REPLICA_REFUSED && x->result[i] != REQUEST_STALLED)
			add_request(b, t, x, &o, x->result[i], lost[i],
				    h->workloads[o.workload].command.tests,
				    h->duration_ns > 0 ? h->duration_ns : t->end_ns);
		if (request__is_rejected(&o) && !b->v[request__series(&o)].rejections.bins)
			rejections__compute(h, t, x, &o, b->width_ns,
					    &b->v[request__series(&o)].rejections);
		if (w->op_lost[i] && !lost[i])
			bin_at(b, &b->v[request__series(&o)], o.scheduled_ns)->doubtful = true;
	}
	for (size_t i = 0; i < h->n_workloads; i++)
		free(stalls[i].v);
}

struct goodput_sums goodput_bins__sum(const struct goodput_bins *b, const struct goodput_series *s,
				      struct window w)
{
	struct goodput_sums x = {0};

	for (int64_t i = w.start_ns / b->width_ns; i < w.end_ns / b->width_ns; i++) {
		x.due += s->bins[i].due;
		x.served += s->bins[i].served;
	}
	return x;
}

bool goodput_bins__has_failures(const struct goodput_bins *b, size_t i, struct window w)
{
	for (int64_t at = MAX(w.start_ns, 0); at < w.end_ns; at += b->width_ns)
		if (b->v[i].bins[at / b->width_ns].failed)
			return true;
	return false;
}

/* A mean hides one such response, although it may have been an outage for a few clients. */
bool goodput_series__is_outlier(const struct goodput_series *s, const struct history_op *o)
{
	return o->return_ns - o->scheduled_ns > SLOWEST_FACTOR * s->max_in_flight_ns + DOWN_MIN_NS;
}

double workload__mean_latency_ns(const struct history *h, size_t workload, struct window w)
{
	double sum = 0, n = 0;

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.workload != (int)workload || o.outcome != OP_OK || o.return_ns < w.start_ns ||
		    o.return_ns >= w.end_ns)
			continue;
		sum += (double)(o.return_ns - o.scheduled_ns);
		n++;
	}
	return n ? sum / n : 0;
}
