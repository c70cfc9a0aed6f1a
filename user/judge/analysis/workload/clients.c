// SPDX-License-Identifier: GPL-2.0-only
/*
 * clients.c: measures the service that clients got over the whole run, with or without faults.
 *
 *   outage       the longest time in which no write or request of a workload succeeded while no
 *                fault was active. A refused lock or compare-and-set counts as a success. An
 *                outage starts at a success, or when a response can have arrived after the start
 *                of the load or the end of a fault. It ends at the next success, the next fault or
 *                the end of the run. Only its part that is certain counts (demand.h), only if the
 *                workload had a success, and only if it is as long as ten requests (see min_hang())
 *                or two failed in it.
 *                If the clients themselves could not send, nothing is known about the server, nor
 *                while all of them may be waiting to retransmit (demand__may_be_backoff()).
 *                Clients that set their own pace have one only if a request failed or stalled.
 *                If a fault begins or the load ends after 5 s or more of an outage, the result is
 *                a lower bound, because that hides the rest. Closer faults act as one, because a
 *                healthy service may need that long to recover. An outage goes on in a later stage (stages.h)
 *   interrupted  the fraction of its fault-free time that the worst workload spent in repeated
 *                outages of at least a second. The longest outage is excluded, and so are those
 *                that directly follow a fault or the start, or have fewer than ten requests
 *   missing      by how much the success rate of the worst workload, over the writes and requests
 *                scheduled from 5 s to 1 s before the end, is below that before the first fault.
 *                Requests whose failure a fault would explain (requests.c) are left out
 */
#include "judge/analysis/workload/clients.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/workload/goodput.h"
#include "judge/analysis/workload/stages.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/algo/hist.h"
#include "lib/memory.h"
#include "lib/window.h"

#include <math.h>
#include <stdlib.h>
#include <sys/param.h>

#define OUTAGE_MIN_OPS 10
#define HANG_MIN_NS NS_PER_S
#define STALL_FACTOR 3 /* times the mean duration of a successful operation */

/* ---- outage ---- */

struct outage_state {
	int64_t min_ns;		 /* a shorter time without a success is not an outage */
	int64_t min_hang_ns;	 /* min_hang(), which applies to the longest outage */
	int64_t min_response_ns; /* goodput__min_response_time() */
	const struct demand *demand;
	bool tests; /* a test case that fails says little about the time until the next one */
	/* Of the outages for `interrupted`. Those that only slow responses separate are one. */
	int64_t sum_ns, current_ns, longest_ns;
	double served,
		served_ns;   /* the successful operations of the run, and their total duration */
	int64_t late, tried; /* operations since the last success: stalled or dropped; failed */
	int64_t took_ns;     /* the duration of the last success */
	bool tail;	     /* the current gap is the first, or is_latency_tail() */
	bool last;	     /* no success ends the current gap */
	/* Until its first success, and since its last one: the time nearest to another stage in which requests went unserved. */
	struct window first_gap, last_gap;
	bool succeeded;
};

/* Accounts for the fault-free parts of [@from, @to), in which nothing succeeded. */
static void add_outage(const struct windows *faults, int workload, int64_t from, int64_t to,
		       struct outage_state *x, struct clients *s)
{
	const size_t next = windows__after(faults, from);
	/* The responses of a slow service are missing for a while after the fault has ended. */
	bool healed = next && from - faults->v[next - 1].end_ns < x->min_response_ns;

	if (healed)
		from = faults->v[next - 1].end_ns + x->min_response_ns;
	for (size_t i = next; from < to; i++) {
		bool fault = i < faults->n && faults->v[i].start_ns < to;
		int64_t until = fault ? faults->v[i].start_ns : to;
		const struct window part = {from, until > from ? until : from};
		const bool backoff =
			healed && window__length(part) >= HANG_MIN_NS &&
			demand__may_be_backoff(x->demand->h, (size_t)workload,
					       (struct window){faults->v[i - 1].end_ns, until});
		const struct unserved u = demand__unserved(x->demand, part);
		const int64_t ns = backoff ? 0 : window__length(u.certain);
		const int64_t silent_ns =
			window__length(window__intersect(x->demand->silent, part));
		const bool counts = ns >= x->min_hang_ns || (u.failures >= 2 && !x->tests);
		/* Too few requests to count it do not show that there was none. */
		const bool hung = x->tried && ns >= HANG_MIN_NS;
		const struct window possible =
			backoff || silent_ns ? part : demand__observed(x->demand, part);
		const int64_t most_ns = silent_ns && !backoff ? window__length(u.span) + silent_ns
					: backoff || ((counts || hung) && !x->tests)
						? window__length(possible)
						: 0;
		const bool is_cut =
			x->last || (fault && window__length(demand__observed(
						     x->demand, (struct window){until, to})) > 0);

		if (x->tried && ns && !x->succeeded && !window__exists(x->first_gap))
			x->first_gap = u.certain;
		if (x->tried && ns && x->last)
			x->last_gap = u.certain;
		if (counts && is_cut && ns >= RECOVERY_NEVER_NS && !s->outage_cut_ns)
			s->outage_cut_ns = u.certain.end_ns;
		if (counts && ns > s->outage_ns) {
			s->outage_ns = ns;
			s->outage_from_ns = u.certain.start_ns;
			s->outage_workload = workload;
		}
		if (most_ns > s->max_outage_ns) {
			s->max_outage_ns = most_ns;
			s->max_outage_from_ns = possible.end_ns - most_ns;
		}
		if (ns >= NS_PER_S && ns >= x->min_ns && !healed && !x->tail) {
			x->sum_ns += ns;
			x->current_ns += ns;
			x->longest_ns = MAX(x->longest_ns, x->current_ns);
		}
		healed = fault;
		from = fault ? faults->v[i].end_ns + x->min_response_ns : to;
	}
}

/*
 * No operation of @workload succeeded between @from and @to; the one that succeeded at @to was sent
 * at @sent. Counts this time as an outage, unless the clients themselves lagged.
 */
static void add_success_gap(const struct windows *faults, int workload, int64_t from, int64_t sent,
			    int64_t to, struct outage_state *x, struct clients *s)
{
	if (!x->late || x->tried || to - sent > (to - from) / 2)
		add_outage(faults, workload, from, to, x, s);
	x->late = x->tried = 0;
}

/*
 * Returns whether the clients themselves explain why nothing succeeded from @from until @o did. In a
 * closed loop or a command they may all wait for a response of the usual duration at once.
 * A test case has no usual duration.
 */
static bool is_client_paced(const struct history_workload *w, const struct history_op *o,
			    int64_t from, const struct outage_state *x)
{
	struct unserved u;

	if (x->tried || !(w->closed || w->command.exists))
		return false;
	u = demand__unserved(x->demand, (struct window){from, o->return_ns});
	return x->tests ||
	       (double)window__length(u.certain) * x->served <= STALL_FACTOR * x->served_ns;
}

/*
 * In a closed loop, one slow response for each client stops all requests, although the service may
 * be up all the time. Only a failure, or a second slow response in a row, shows more than that.
 */
static bool is_latency_tail(const struct history_workload *w, const struct outage_state *x)
{
	return w->closed && !x->tried && x->took_ns < NS_PER_S;
}

/* Returns whether the clients could not run for most of the time from @from until @o succeeded. */
static bool is_mostly_stall(const struct history *h, const struct history_op *o, int64_t from,
			    const struct outage_state *x)
{
	return !x->tried && o->return_ns - from >= x->min_hang_ns &&
	       2 * timing__longest_stall(h, o->workload, (struct window){from, o->return_ns}) >
		       o->return_ns - from;
}

/* A closed loop that fails fast during a fault sends far more than at its usual pace. */
static bool is_fast_failure(const struct history *h, const struct timing *t,
			    const struct history_op *o, enum request_result result)
{
	const size_t k = windows__after(&t->faults, o->scheduled_ns);

	return h->workloads[o->workload].closed && result == REQUEST_FAILED && k < t->faults.n &&
	       t->faults.v[k].start_ns <= o->scheduled_ns;
}

/* A test case that fails says little about the time until the next one. */
static bool is_failed_update(const struct history *h, const struct history_op *o,
			     enum request_result result)
{
	return o->kind != OP_READ && result == REQUEST_FAILED &&
	       !h->workloads[o->workload].command.tests;
}

/* Returns when the first response can have arrived; that of @o is the first that did. */
static int64_t first_response_due(const struct outage_state *x, const struct history_op *o)
{
	const struct windows *busy = &x->demand->busy;

	return CLAMP((busy->n ? busy->v[0].start_ns : o->scheduled_ns) + x->min_response_ns, 0,
		     o->return_ns);
}

/*
 * At a low rate, ten requests take long, and a closed loop that hangs lowers its own rate. So a hang
 * of 1 s and two requests counts too, if it is ten times the lower quartile of the service time.
 */
static int64_t min_hang(const struct history *h, size_t workload, int64_t min_outage_ns)
{
	_cleanup_free_ struct hist *times = xcalloc(1, sizeof(*times));
	int64_t ns;

	if (min_outage_ns <= HANG_MIN_NS || h->workloads[workload].command.exists)
		return min_outage_ns;
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (request__series(&o) == 2 * workload && o.outcome == OP_OK)
			hist__add(times, history_op__service_time(&o));
	}
	ns = MAX(HANG_MIN_NS, 10 * hist__quantile(times, 0.25));
	return CLAMP(ns, min_outage_ns / OUTAGE_MIN_OPS * 2, min_outage_ns);
}

static int64_t fault_free_time(const struct windows *faults, struct window w)
{
	int64_t ns = window__length(w);

	for (size_t i = 0; i < faults->n; i++)
		ns -= window__length(window__intersect(faults->v[i], w));
	return ns;
}

static bool follows_success(const struct history *h, const struct outage_state *state, size_t w)
{
	for (int k = stages__previous(h, w); k >= 0; k = stages__previous(h, (size_t)k))
		if (state[k].succeeded)
			return true;
	return false;
}

/* An outage at the start of workload @w continues one with which the earlier stages ended. */
static void join_stages(const struct history *h, const struct windows *faults,
			const struct outage_state *state, size_t w, struct clients *s)
{
	struct window gap = state[w].first_gap;
	bool paused = false; /* the service may have been up between two stages */

	for (size_t own = w; window__exists(gap) && (own == w || !state[own].succeeded);) {
		const int k = stages__previous(h, own);

		if (k < 0 || !window__exists(state[k].last_gap) ||
		    windows__overlap(faults,
				     (struct window){state[k].last_gap.start_ns, gap.end_ns}))
			break;
		paused |= h->workloads[own].active.start_ns - h->workloads[k].active.end_ns >
			  HANDOVER_NS;
		own = (size_t)k;
		gap.start_ns = state[own].last_gap.start_ns;
		if (window__length(gap) > s->max_outage_ns) {
			s->max_outage_ns = window__length(gap);
			s->max_outage_from_ns = gap.start_ns;
		}
		if (paused || window__length(gap) <= s->outage_ns)
			continue;
		s->outage_ns = window__length(gap);
		s->outage_from_ns = gap.start_ns;
		s->outage_workload = (int)w;
		/* The end of an earlier stage hides nothing. */
		if (s->outage_cut_ns == state[own].last_gap.end_ns)
			s->outage_cut_ns = state[w].succeeded ? 0 : gap.end_ns;
	}
}

static void find_outages(const struct history *h, const struct timing *t,
			 const struct outcomes *outcomes, const struct demands *demands,
			 bool with_reads, struct clients *s)
{
	const struct windows *faults = &t->faults;
	_cleanup_free_ int64_t *last = xcalloc(h->n_workloads + 1, sizeof(*last));
	_cleanup_free_ struct outage_state *state = xcalloc(h->n_workloads + 1, sizeof(*state));

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		state[o.workload].min_ns += (with_reads || o.kind != OP_READ) &&
					    !is_fast_failure(h, t, &o, outcomes->result[i]);
		if ((!with_reads && o.kind == OP_READ) || outcomes->result[i] != REQUEST_SUCCEEDED)
			continue;
		state[o.workload].served++;
		state[o.workload].served_ns += (double)(o.return_ns - o.invoke_ns);
	}
	for (size_t w = 0; w < h->n_workloads; w++) {
		const int64_t length = window__length(timing__active(h, t, w));

		last[w] = HISTORY_NONE;
		state[w].demand = demands__of_series(demands, 2 * w);
		state[w].tests = h->workloads[w].command.tests;
		state[w].min_response_ns = goodput__min_response_time(h, w);
		state[w].min_ns = state[w].min_ns ? OUTAGE_MIN_OPS * (length / state[w].min_ns) : 0;
		state[w].min_hang_ns = min_hang(h, w, state[w].min_ns);
	}
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op op = history__op(h, i), *o = &op;
		const enum request_result result = outcomes->result[i];

		if (o->return_ns > timing__record_end(t, (size_t)o->workload))
			continue;
		if ((!with_reads && o->kind == OP_READ) || result != REQUEST_SUCCEEDED ||
		    o->return_ns > timing__reported_end(h, t, (size_t)o->workload)) {
			state[o->workload].late += result > REQUEST_FAILED;
			state[o->workload].tried += result == REQUEST_FAILED;
			continue;
		}
		state[o->workload].tail =
			is_latency_tail(&h->workloads[o->workload], &state[o->workload]);
		state[o->workload].took_ns = o->return_ns - o->invoke_ns;
		if (last[o->workload] == HISTORY_NONE) {
			s->outage_ns = s->outage_ns == HISTORY_NONE ? 0 : s->outage_ns;
			last[o->workload] = first_response_due(&state[o->workload], o);
			state[o->workload].tail = true;
		}
		if (is_client_paced(&h->workloads[o->workload], o, last[o->workload],
				    &state[o->workload]) ||
		    is_mostly_stall(h, o, last[o->workload], &state[o->workload]))
			state[o->workload].late = 0;
		else
			add_success_gap(faults, o->workload, last[o->workload], o->invoke_ns,
					o->return_ns, &state[o->workload], s);
		if (state[o->workload].took_ns < NS_PER_S)
			state[o->workload].current_ns = 0;
		last[o->workload] = o->return_ns;
		state[o->workload].succeeded = true;
	}
	for (size_t w = 0; w < h->n_workloads; w++)
		if (last[w] == HISTORY_NONE && follows_success(h, state, w))
			last[w] = h->workloads[w].active.start_ns;
	for (size_t w = 0; w < h->n_workloads; w++) {
		const struct outage_state *x = &state[w];
		const int64_t end_ns =
			CLAMP(timing__record_end(t, w), 0, timing__reported_end(h, t, w));
		const struct window active = timing__active(h, t, w);
		const int64_t fault_free_ns = fault_free_time(
			faults, (struct window){active.start_ns,
						end_ns > t->end_ns ? end_ns : active.end_ns});

		if (last[w] == HISTORY_NONE)
			continue;
		state[w].tail = is_latency_tail(&h->workloads[w], x);
		state[w].last = true;
		add_success_gap(faults, (int)w, last[w], end_ns, end_ns, &state[w], s);
		if (fault_free_ns <= 0 ||
		    (double)(x->sum_ns - x->longest_ns) / (double)fault_free_ns < s->interrupted)
			continue;
		s->interrupted = (double)(x->sum_ns - x->longest_ns) / (double)fault_free_ns;
		s->interrupted_workload = (int)w;
	}
	for (size_t w = 0; w < h->n_workloads; w++)
		join_stages(h, faults, state, w, s);
}

/* Writes may be rare, or wait behind reads that hang. So a second or more in which nothing at all succeeded counts too. */
static void add_total_outage(const struct history *h, const struct timing *t,
			     const struct outcomes *outcomes, const struct demands *demands,
			     struct clients *s)
{
	struct clients total = {.outage_ns = HISTORY_NONE};

	if (!demands->with_reads || s->outage_ns == HISTORY_NONE)
		return;
	find_outages(h, t, outcomes, demands->with_reads, true, &total);
	s->outage_cut_ns = s->outage_cut_ns ?: total.outage_cut_ns;
	if (total.outage_ns > NS_PER_S && total.max_outage_ns > s->max_outage_ns) {
		s->max_outage_ns = total.max_outage_ns;
		s->max_outage_from_ns = total.max_outage_from_ns;
	}
	if (total.outage_ns <= MAX(s->outage_ns, NS_PER_S))
		return;
	s->outage_ns = total.outage_ns;
	s->outage_from_ns = total.outage_from_ns;
	s->outage_workload = total.outage_workload;
}

/*
 * Returns whether more than a tenth of some workload's failures are stalls of its own clients. Fewer
 * change an outage too little to leave it undecided.
 */
static bool have_stalled(const struct history *h, const struct outcomes *outcomes)
{
	_cleanup_free_ int64_t *excess = xcalloc(h->n_workloads + 1, sizeof(*excess));

	for (size_t i = 0; i < h->n_ops; i++)
		if (request__has_failed(outcomes->result[i]))
			excess[history__op(h, i).workload] +=
				10 * (outcomes->result[i] == REQUEST_STALLED) - 1;
	for (size_t w = 0; w < h->n_workloads; w++)
		if (excess[w] > 0)
			return true;
	return false;
}

/* ---- the end of the run ---- */

#define AT_END_NS (5 * NS_PER_S)
#define IN_FLIGHT_NS NS_PER_S /* operations scheduled later may complete after the end */
#define AT_END_MIN_OPS 10
#define DOWN_MIN_OPS 3 /* suffice if all of them failed */
#define DOWN_MIN_NS (2 * NS_PER_S)

struct success_counts {
	double n[2], served[2]; /* before the first fault, and at the end */
	/* Those that replicas declined, and would have been served elsewhere. They are no evidence of their own. */
	double declined[2], redirected[2];
	bool tried;		/* an operation at the end was sent and failed */
	int64_t failed, others; /* at the end, including its last second */
};

static double success_ratio(const struct success_counts *d, bool late)
{
	return (d->served[late] + d->redirected[late]) / (d->n[late] + d->declined[late]);
}

/* Returns whether a workload that was mostly served in the baseline had only failures at the end. */
static bool is_down(const struct success_counts *d)
{
	return d->failed >= DOWN_MIN_OPS && !d->others && d->n[1] >= 2 && d->served[0] >= 2 &&
	       2 * d->served[0] >= d->n[0];
}

static void measure_end(const struct history *h, const struct timing *t,
			const struct outcomes *outcomes, const struct recovery *recovery,
			struct clients *s)
{
	const struct windows *faults = &t->faults;
	_cleanup_free_ struct success_counts *v = xcalloc(h->n_workloads + 1, sizeof(*v));
	_cleanup_free_ size_t *next = xcalloc(2 * h->n_workloads + 1, sizeof(*next));
	const int64_t end_ns = timing__last_due(h, t);
	int64_t from = end_ns - AT_END_NS;
	int64_t baseline = faults->n ? faults->v[0].start_ns : from;
	bool inconclusive = false;

	if (faults->n && recovery->effect_end_ns[faults->n - 1] > from)
		from = recovery->effect_end_ns[faults->n - 1];
	for (size_t i = h->n_ops; i--;) {
		const struct history_op o = history__op(h, i);
		const enum request_result result = outcomes->result[i];
		const size_t redirect = outcomes__redirect(outcomes, &o, i, next);
		bool late = o.scheduled_ns >= from;

		v[o.workload].tried |= o.kind != OP_READ && late && result == REQUEST_FAILED;
		if (late && is_failed_update(h, &o, result))
			v[o.workload].failed++;
		else if (late && o.kind != OP_READ)
			v[o.workload].others++;
		if (o.kind == OP_READ || result == REQUEST_STALLED ||
		    o.scheduled_ns >= end_ns - IN_FLIGHT_NS ||
		    (!late && o.scheduled_ns >= baseline))
			continue;
		if (redirect != i) {
			v[o.workload].declined[late]++;
			v[o.workload].redirected[late] +=
				redirect == SIZE_MAX ||
				outcomes->result[redirect] != REQUEST_FAILED;
			continue;
		}
		v[o.workload].n[late] +=
			fmax(1, round(outcomes__weight_until(outcomes, &o, end_ns - IN_FLIGHT_NS)));
		v[o.workload].served[late] += result == REQUEST_SUCCEEDED;
	}
	for (size_t w = 0; w < h->n_workloads; w++) {
		const struct success_counts *d = &v[w];
		double expected = d->n[0] ? d->n[1] * d->served[0] / d->n[0] : 0;
		double ratio =
			d->tried ? fmax(0, 1 - success_ratio(d, 1) / success_ratio(d, 0)) : 0;

		if (expected < AT_END_MIN_OPS && !(is_down(d) && end_ns - from >= DOWN_MIN_NS)) {
			inconclusive |= expected > 0 && ratio > 0;
			continue;
		}
		if (ratio <= s->missing)
			continue;
		s->missing = ratio;
		s->missing_in = (struct window){from, end_ns - IN_FLIGHT_NS};
		s->missing_workload = (int)w;
	}
	/* The result is unknown if any workload has failures but too few requests. */
	if (inconclusive && s->missing == 0)
		s->missing = -1;
}

void clients__compute(const struct history *h, const struct timing *t,
		      const struct outcomes *outcomes, const struct demands *demands,
		      const struct recovery *recovery, struct clients *ret)
{
	ret->outage_ns = HISTORY_NONE;
	ret->missing = ret->interrupted = -1;
	ret->stalled = have_stalled(h, outcomes);
	find_outages(h, t, outcomes, demands, false, ret);
	add_total_outage(h, t, outcomes, demands, ret);
	measure_end(h, t, outcomes, recovery, ret);
}

struct bounded_time clients__outage(const struct clients *c)
{
	const int64_t high_ns = MAX(c->max_outage_ns ?: c->outage_ns, c->outage_ns);
	const bool is_cut = c->outage_cut_ns && !c->stalled;

	if (c->outage_ns == HISTORY_NONE)
		return c->max_outage_ns ? time__between(0, high_ns) : TIME_NONE;
	/* Only one end can be the value. The low one says little if most of the time is uncertain. */
	if (c->outage_ns < high_ns / 2 && time__is_coarse(c->outage_ns, high_ns) && !is_cut)
		return time__between(c->outage_ns, high_ns);
	return (struct bounded_time){c->outage_ns, .over_ns = high_ns - c->outage_ns,
				     .at_least = is_cut, .at_most = c->stalled};
}
