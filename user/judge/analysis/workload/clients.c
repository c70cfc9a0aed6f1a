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
 *                If the clients themselves could not send, nothing is known about the server.
 *                Clients that set their own pace have one only if a request failed or stalled.
 *                If a fault begins or the load ends after 5 s or more of an outage, the result is
 *                a lower bound, because that hides the rest. Closer faults act as one, because a
 *                healthy service may need that long to recover
 *   interrupted  the fraction of its fault-free time that the worst workload spent in repeated
 *                outages of at least a second. The longest outage is excluded, and so are those
 *                that directly follow a fault or the start, or have fewer than ten requests
 *   missing      by how much the success rate of the worst workload, over the writes and requests
 *                scheduled from 5 s to 1 s before the end, is below that before the first fault.
 *                Requests whose failure a fault would explain (requests.c) are left out
 *   slow         the longest slowdown; see below
 */
#include "judge/analysis/workload/clients.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/workload/goodput.h"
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
	int64_t sum_ns, longest_ns;
	double served,
		served_ns;   /* the successful operations of the run, and their total duration */
	int64_t late, tried; /* operations since the last success: stalled or dropped; failed */
	int64_t took_ns;     /* the duration of the last success */
	bool tail;	     /* the current gap is the first, or is_latency_tail() */
	bool last;	     /* no success ends the current gap */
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
		const struct unserved u = demand__unserved(x->demand, part);
		const int64_t ns = window__length(u.certain);
		const int64_t silent_ns =
			window__length(window__intersect(x->demand->silent, part));
		const bool counts = ns >= x->min_hang_ns || (u.failures >= 2 && !x->tests);
		const bool is_cut =
			x->last || (fault && window__length(demand__observed(
						     x->demand, (struct window){until, to})) > 0);

		if (counts && is_cut && ns >= RECOVERY_NEVER_NS && !s->outage_cut_ns)
			s->outage_cut_ns = u.certain.end_ns;
		if (counts && ns > s->outage_ns) {
			s->outage_ns = ns;
			s->outage_from_ns = u.certain.start_ns;
			s->outage_workload = workload;
		}
		if (silent_ns && window__length(u.span) + silent_ns > s->max_outage_ns)
			s->max_outage_ns = window__length(u.span) + silent_ns;
		if (ns >= NS_PER_S && ns >= x->min_ns && !healed && !x->tail) {
			x->sum_ns += ns;
			x->longest_ns = ns > x->longest_ns ? ns : x->longest_ns;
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
		last[o->workload] = o->return_ns;
	}
	for (size_t w = 0; w < h->n_workloads; w++) {
		const struct outage_state *x = &state[w];
		const int64_t end_ns =
			CLAMP(timing__record_end(t, w), 0, timing__reported_end(h, t, w));
		const int64_t fault_free_ns = fault_free_time(faults, timing__active(h, t, w));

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
	bool tried;		/* an operation at the end was sent and failed */
	int64_t failed, others; /* at the end, including its last second */
};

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
	const int64_t end_ns = timing__last_due(h, t);
	int64_t from = end_ns - AT_END_NS;
	int64_t baseline = faults->n ? faults->v[0].start_ns : from;
	bool inconclusive = false;

	if (faults->n && recovery->effect_end_ns[faults->n - 1] > from)
		from = recovery->effect_end_ns[faults->n - 1];
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const enum request_result result = outcomes->result[i];
		bool late = o.scheduled_ns >= from;

		v[o.workload].tried |= o.kind != OP_READ && late && result == REQUEST_FAILED;
		if (late && is_failed_update(h, &o, result))
			v[o.workload].failed++;
		else if (late && o.kind != OP_READ)
			v[o.workload].others++;
		if (o.kind == OP_READ || result == REQUEST_REPLICA_REFUSED ||
		    result == REQUEST_STALLED || o.scheduled_ns >= end_ns - IN_FLIGHT_NS ||
		    (!late && o.scheduled_ns >= baseline))
			continue;
		v[o.workload].n[late] += fmax(1, round(outcomes__weight(outcomes, &o)));
		v[o.workload].served[late] += result == REQUEST_SUCCEEDED;
	}
	for (size_t w = 0; w < h->n_workloads; w++) {
		const struct success_counts *d = &v[w];
		double expected = d->n[0] ? d->n[1] * d->served[0] / d->n[0] : 0;
		double ratio = d->tried ? fmax(0, 1 - d->served[1] / expected) : 0;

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

/* ---- slowdowns ---- */

/*
 * A slowdown is a time in which a workload's service time was far above its baseline while no fault
 * was active.
 *
 * The run is divided into buckets of at least one second and at least ten responses. A bucket also
 * ends at a fault, 5 s after it, and when no response arrives for three times its minimum length. The
 * baseline is the fastest bucket before the first fault or, with no three responses before it, of
 * those that no fault affects; just after one, a circuit breaker may respond faster. A bucket is
 * slow if it is ten times and at least 100 ms above the baseline; anything less is normal on a busy
 * host. All of these times are median service times of successful attempts. The reads and the
 * writes of a workload are evaluated separately, because only writes may wait for a disk. The test
 * cases of a suite are left out, because their durations are not comparable.
 *
 * At a low rate a bucket is long, so the ends of a slowdown are taken from the responses themselves.
 * Timeouts alone are an outage. But next to a slowdown they are its worst part, so they extend it.
 *
 * After the end of the load, only slow requests are left. They count unless a later one was faster,
 * and for as long as the fastest of them took. Likewise, only fast responses arrive at the start.
 *
 * Responses that have no majority in a bucket still show a slowdown if it is unambiguous: ten slow
 * ones in a row, or three that are also a second above the baseline, over at least 2 s. For that
 * purpose, three responses are enough for a baseline.
 */

#define SLOW_FACTOR 10
#define SLOW_MARGIN_NS (100 * NS_PER_MS)
#define BUCKET_SAMPLES 10	/* for a meaningful median */
#define IDLE_FACTOR 3		/* times the minimum length of a bucket */
#define AFTER_NS (5 * NS_PER_S) /* a slowdown up to this long after a fault is attributed to it */
#define EXTEND_MIN_NS (3 * NS_PER_S) /* the last requests of any outage are slow for a moment */
/* With this many fast responses, a median of ten is not slow. */
#define PAUSE_SAMPLES (BUCKET_SAMPLES / 2)
#define STREAK_SAMPLES 3
#define STREAK_MIN_NS (2 * NS_PER_S) /* after a pause of this host, the responses arrive at once */

/* The initial burst of a rate limiter ends within the first time, and its queue is measured for the second. */
#define BURST_MAX_NS (10 * NS_PER_S)
#define LIMITED_NS (2 * NS_PER_S)

/* This many responses in a row are a slowdown if each is slow, and this much above the baseline. */
static const struct {
	int64_t samples, margin_ns;
} streak_rules[] = {{BUCKET_SAMPLES, SLOW_MARGIN_NS}, {STREAK_SAMPLES, NS_PER_S}};

/* Consecutive responses that are all slow. */
struct slow_streak {
	int64_t n;
	struct window w;
	int64_t fastest_ns;
	bool is_slowdown;
};

bool clients__is_slow(int64_t ns, int64_t baseline_ns)
{
	return ns >= SLOW_FACTOR * baseline_ns && ns >= baseline_ns + SLOW_MARGIN_NS;
}

struct slow_bucket {
	int64_t from_ns, to_ns, median_ns, upper_quartile_ns;
	int64_t fastest_ns; /* the 2nd percentile */
};

struct slowdown {
	struct window w;
	int64_t slowest_ns, baseline_ns;
	bool at_least; /* applies to @slowest_ns */
};

struct slow_series {
	struct slowdown longest;
	int64_t width_ns;	  /* minimum length of a bucket */
	int64_t from_ns, last_ns; /* the start and the last response of the current bucket */
	size_t period;		  /* period_of() the current bucket */
	struct hist *hist;	  /* of the current bucket; NULL if there are no operations */
	struct slow_bucket *v;
	size_t n;
	int64_t baseline_ns; /* INT64_MAX if there is none */
	int64_t median_ns; /* of the fastest bucket; @baseline_ns is higher if many responses were slow */
	int64_t n_before; /* the responses before the first fault */
	int64_t load_end_ns;
	int64_t last_due_ns; /* of the requests that succeeded by then */
	int64_t drain_ns;    /* the shortest response time of the later ones, or 0 */
	bool censored;	     /* as in struct request_series */
	int64_t start_ns;    /* of the load */
	int64_t steady_ns;   /* from when on slow responses arrive too */
	int64_t limited_ns;  /* see median_when_limited() */
	struct slow_streak streaks[ARRAY_SIZE(streak_rules)];
	bool last; /* marks the end of the array */
};

static void cleanup_series(struct slow_series **c)
{
	for (struct slow_series *x = *c; x && !x->last; x++) {
		free(x->hist);
		free(x->v);
	}
	free(*c);
}

static void close_bucket(struct slow_series *c, int64_t at)
{
	if (c->hist->n >= BUCKET_SAMPLES)
		c->v[c->n++] = (struct slow_bucket){c->from_ns, at, hist__quantile(c->hist, 0.5),
						    hist__quantile(c->hist, 0.75),
						    hist__quantile(c->hist, 0.02)};
	if (c->hist->n)
		*c->hist = (struct hist){0};
}

static void add_sample(struct slow_series *c, const struct history_op *o, size_t period)
{
	if (period != c->period || o->return_ns - c->last_ns > IDLE_FACTOR * c->width_ns)
		close_bucket(c, c->last_ns);
	else if (c->hist->n >= BUCKET_SAMPLES && o->return_ns - c->from_ns >= c->width_ns)
		close_bucket(c, o->return_ns);
	if (!c->hist->n)
		c->from_ns = o->return_ns;
	c->last_ns = o->return_ns;
	c->period = period;
	hist__add(c->hist, history_op__service_time(o));
}

static void init_series(const struct history *h, const struct timing *t, struct slow_series *c,
			size_t n_series)
{
	_cleanup_free_ int64_t *n = xcalloc(n_series + 1, sizeof(*n));

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		struct slow_series *x = &c[request__series(&o)];

		if (request__is_shed(&o))
			continue;
		if (!n[x - c]++)
			x->load_end_ns = timing__load_end(h, t, (size_t)o.workload);
		x->n_before += request__is_accepted(&o) && o.return_ns < t->first_fault_ns;
		if (request__is_accepted(&o) && o.return_ns <= x->load_end_ns &&
		    o.scheduled_ns > x->last_due_ns)
			x->last_due_ns = o.scheduled_ns;
		else if (request__is_accepted(&o) && o.scheduled_ns > x->last_due_ns)
			x->drain_ns = MIN(x->drain_ns ?: INT64_MAX, o.return_ns - o.scheduled_ns);
	}
	for (size_t w = 0; w < n_series; w++) {
		if (!n[w])
			continue;
		c[w].width_ns = window__length(timing__active(h, t, w / 2)) /
				(n[w] / (2 * BUCKET_SAMPLES) + 1);
		c[w].width_ns = c[w].width_ns > NS_PER_S ? c[w].width_ns : NS_PER_S;
		c[w].hist = xcalloc(1, sizeof(*c[w].hist));
		/* Each bucket has at least BUCKET_SAMPLES samples, which bounds their number. */
		c[w].v = xcalloc((size_t)(n[w] / BUCKET_SAMPLES) + 1, sizeof(*c[w].v));
	}
}

/* Returns whether no fault was active from shortly before @from until @to. */
static bool is_fault_free(const struct windows *faults, int64_t from, int64_t to)
{
	size_t i = windows__after(faults, from - AFTER_NS);

	return i == faults->n || faults->v[i].start_ns >= to;
}

/* Returns a number that changes whenever a fault begins, and when it no longer explains a slowdown. */
static size_t period_of(const struct windows *faults, int64_t ns)
{
	return 2 * windows__after(faults, ns - AFTER_NS) + !is_fault_free(faults, ns, ns + 1);
}

static bool is_sample(const struct history *h, const struct timing *t, const struct slow_series *c,
		      const struct history_op *o)
{
	c += request__series(o);
	return request__is_accepted(o) && o->return_ns >= 0 && o->return_ns <= t->end_ns &&
	       (o->return_ns <= c->load_end_ns || o->scheduled_ns >= c->last_due_ns) &&
	       o->return_ns - c->drain_ns <= c->load_end_ns &&
	       !h->workloads[o->workload].command.tests;
}

/*
 * Follows the responses of @series from @from_ns, which is in the slowdown @x, in the direction @step.
 * Returns the time up to which the slow ones outnumber the others most, which is the maximum of their
 * cumulative sum.
 */
static int64_t find_edge(const struct history *h, const struct timing *t,
			 const struct slow_series *c, size_t series, struct slowdown *x,
			 int64_t from_ns, int step)
{
	const bool with_timeouts = window__length(x->w) >= EXTEND_MIN_NS;
	/* If most responses are usually that slow, the slowdown is only that the fast ones are gone. */
	const int64_t max_fast = x->baseline_ns < c[series].baseline_ns ? 1 : BUCKET_SAMPLES;
	size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < from_ns + (step < 0));
	int64_t edge_ns = from_ns, fast = 0, timeouts = 0;
	struct window last = {from_ns - x->slowest_ns, from_ns};

	for (i -= step < 0; i < h->n_ops; i += (size_t)step) {
		const struct history_op o = history__op(h, i);

		if (!is_fault_free(&t->faults, MIN(o.return_ns, from_ns),
				   MAX(o.return_ns, from_ns)) ||
		    (fast >= max_fast &&
		     (o.return_ns < x->w.start_ns || o.return_ns > x->w.end_ns)))
			break;
		if (request__series(&o) != series || o.invoke_ns == HISTORY_NONE ||
		    request__is_shed(&o) ||
		    (o.return_ns > c[series].load_end_ns && !is_sample(h, t, c, &o)))
			continue;
		if (MAX(o.invoke_ns - last.end_ns, last.start_ns - o.return_ns) >
		    IDLE_FACTOR * c[series].width_ns)
			break;
		last = (struct window){o.invoke_ns, o.return_ns};
		if (!clients__is_slow(history_op__service_time(&o), x->baseline_ns) ||
		    (!request__is_accepted(&o) && !with_timeouts)) {
			fast++;
			continue;
		}
		fast = MAX(fast - 1, 0);
		timeouts += o.cause == CAUSE_TIMEOUT;
		x->at_least |= !fast && timeouts >= STREAK_SAMPLES;
		if (!fast && (request__is_accepted(&o) || timeouts >= STREAK_SAMPLES))
			edge_ns = o.return_ns;
	}
	return edge_ns;
}

/* Returns whether @o was sent, and was slow without being shed. */
static bool prolongs(const struct slowdown *x, const struct history_op *o)
{
	return o->invoke_ns != HISTORY_NONE && !request__is_shed(o) &&
	       clients__is_slow(history_op__service_time(o), x->baseline_ns);
}

/* Returns whether enough other requests of @series lie within @w to interrupt @x. */
static bool is_pause(const struct history *h, size_t series, const struct slowdown *x,
		     struct window w)
{
	int64_t n = 0;

	if (window__length(w) < NS_PER_S)
		return false;
	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < w.start_ns);
	     i < h->n_ops && n < PAUSE_SAMPLES; i++) {
		const struct history_op o = history__op(h, i);

		if (o.return_ns > w.end_ns)
			return false;
		n += request__series(&o) == series && o.invoke_ns > w.start_ns && !prolongs(x, &o);
	}
	return n == PAUSE_SAMPLES;
}

/* Returns the longest part of @x without a pause. Fast responses overtake slow ones, so that goes by when they were sent. */
static struct window longest_part(const struct history *h, size_t series, const struct slowdown *x)
{
	struct window longest = {0, 0}, part = {x->w.start_ns, x->w.start_ns};
	int64_t sent_ns = HISTORY_NONE;

	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < x->w.start_ns);
	     i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.return_ns > x->w.end_ns)
			break;
		if (request__series(&o) != series || !prolongs(x, &o))
			continue;
		if (is_pause(h, series, x,
			     (struct window){sent_ns == HISTORY_NONE ? x->w.start_ns : sent_ns,
					     o.invoke_ns}))
			part.start_ns = o.return_ns;
		sent_ns = MAX(sent_ns, o.invoke_ns);
		part.end_ns = o.return_ns;
		if (window__length(part) > window__length(longest))
			longest = part;
	}
	return longest;
}

/* Each end of @x may be wrong by @error_ns inwards, and by any time outwards. */
static void keep_slowdown(const struct history *h, const struct timing *t, struct slow_series *c,
			  size_t series, struct slowdown x, int64_t error_ns)
{
	const int64_t inset_ns = MIN(error_ns, window__length(x.w) / 2);
	struct slowdown *longest = &c[series].longest;
	int64_t start_ns;

	if (window__length(window__intersect(x.w, longest->w)) == window__length(x.w))
		return;
	start_ns = find_edge(h, t, c, series, &x, x.w.start_ns + inset_ns, -1);
	x.w = (struct window){start_ns, find_edge(h, t, c, series, &x, x.w.end_ns - inset_ns, 1)};
	x.w = longest_part(h, series, &x);
	if (window__length(window__intersect(x.w, longest->w)) > 0) {
		longest->w = (struct window){MIN(x.w.start_ns, longest->w.start_ns),
					     MAX(x.w.end_ns, longest->w.end_ns)};
		longest->slowest_ns = MAX(longest->slowest_ns, x.slowest_ns);
	} else if (window__length(x.w) > window__length(longest->w)) {
		*longest = x;
	}
}

static void find_baseline(struct slow_series *c, const struct windows *faults)
{
	int64_t first_fault = faults->n ? faults->v[0].start_ns : INT64_MAX;
	int64_t baseline = INT64_MAX;
	int64_t quartile = INT64_MAX;

	/* A few responses before it are the baseline of find_streaks(). */
	if (c->n_before < STREAK_SAMPLES)
		first_fault = INT64_MAX;
	for (size_t i = 0; i < c->n && c->v[i].to_ns <= first_fault; i++) {
		const struct slow_bucket *p = &c->v[i];
		const bool has_next = i + 1 < c->n && p[1].to_ns <= first_fault;

		if (!is_fault_free(faults, p->from_ns, p->to_ns) ||
		    (p->from_ns < c->steady_ns - SLOW_MARGIN_NS && has_next))
			continue;
		baseline = MIN(baseline, p->median_ns);
		/* In a long run, one bucket has a low quartile by chance, but hardly two in a row. */
		if (has_next || quartile == INT64_MAX)
			quartile = MIN(quartile,
				       MAX(p->upper_quartile_ns, p[has_next].upper_quartile_ns));
	}
	baseline = MAX(baseline, c->limited_ns);
	c->median_ns = baseline;
	/* With hits and misses of a cache, some bucket has a majority of hits by chance. */
	if (baseline != INT64_MAX && clients__is_slow(quartile, baseline))
		baseline = quartile;
	/* The first requests were still in flight at the first fault, so the baseline is at least that. */
	if (c->steady_ns > first_fault - c->width_ns && c->censored)
		baseline = MAX(baseline, MIN(c->steady_ns, first_fault) - c->start_ns);
	c->baseline_ns = baseline;
}

static void find_slow(const struct history *h, const struct timing *t, struct slow_series *all,
		      size_t series, struct clients *s)
{
	const int64_t end_ns = timing__active(h, t, series / 2).end_ns;
	struct slow_series *c = &all[series];
	struct slowdown x = {0};

	find_baseline(c, &t->faults);
	if (c->baseline_ns == INT64_MAX)
		return;
	s->slow_ns = s->slow_ns < 0 ? 0 : s->slow_ns;
	for (size_t i = 0; i < c->n; i++) {
		const struct slow_bucket *p = &c->v[i];
		/* Chance can give the slow responses a majority, but does not remove the fast ones. */
		const int64_t baseline = clients__is_slow(p->fastest_ns, c->median_ns)
						 ? c->median_ns
						 : c->baseline_ns;
		bool slow = clients__is_slow(p->median_ns, baseline) &&
			    is_fault_free(&t->faults, p->from_ns, p->to_ns);

		if (x.slowest_ns && (!slow || p->from_ns != x.w.end_ns)) {
			keep_slowdown(h, t, all, series, x, c->width_ns);
			x = (struct slowdown){0};
		}
		if (!slow)
			continue;
		/* One slow bucket at the end may be a pause of this host. */
		s->still_slow |=
			i + 1 == c->n && x.slowest_ns && end_ns - p->to_ns < 2 * c->width_ns;
		x = (struct slowdown){{x.slowest_ns ? x.w.start_ns : p->from_ns, p->to_ns},
				      MAX(x.slowest_ns, p->median_ns),
				      baseline};
	}
	if (x.slowest_ns)
		keep_slowdown(h, t, all, series, x, c->width_ns);
}

static void end_streak(const struct history *h, const struct timing *t, struct slow_series *c,
		       size_t series, struct slow_streak *x)
{
	if (x->is_slowdown)
		keep_slowdown(h, t, c, series,
			      (struct slowdown){x->w, x->fastest_ns, c[series].baseline_ns, true},
			      0);
	*x = (struct slow_streak){0};
}

/* Adds @o to the streak of its series for rule @k. */
static void add_to_streak(const struct history *h, const struct timing *t, struct slow_series *all,
			  const struct history_op *o, size_t k)
{
	const struct windows *faults = &t->faults;
	const size_t series = request__series(o);
	const struct slow_series *c = &all[series];
	struct slow_streak *x = &all[series].streaks[k];
	const int64_t sent = o->invoke_ns, ns = history_op__service_time(o);
	const size_t next = windows__after(faults, x->n ? MIN(x->w.end_ns, sent) : sent);

	if (ns / SLOW_FACTOR < c->baseline_ns || ns - streak_rules[k].margin_ns < c->baseline_ns ||
	    (next < faults->n && faults->v[next].start_ns < o->return_ns))
		return end_streak(h, t, all, series, x);
	if (x->n && sent - x->w.end_ns > IDLE_FACTOR * c->width_ns)
		end_streak(h, t, all, series, x);
	if (!x->n++) {
		x->w.start_ns = MAX(o->return_ns, next ? faults->v[next - 1].end_ns + AFTER_NS : 0);
		x->fastest_ns = ns;
	}
	x->w.end_ns = o->return_ns;
	x->fastest_ns = MIN(x->fastest_ns, ns);
	x->is_slowdown =
		x->n >= streak_rules[k].samples && x->w.end_ns - x->w.start_ns >= STREAK_MIN_NS;
}

/* The buckets are closed by now, so their histograms are free to collect the small baselines. */
static void find_streaks(const struct history *h, const struct timing *t, struct slow_series *c,
			 struct clients *s)
{
	const int64_t first_fault = t->faults.n ? t->faults.v[0].start_ns : INT64_MAX;

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		struct slow_series *x = &c[request__series(&o)];

		/* Without the requests in flight, a censored baseline would have only the fast ones. */
		if (x->baseline_ns == INT64_MAX &&
		    (x->censored ? o.invoke_ns : o.return_ns) < first_fault &&
		    is_sample(h, t, c, &o))
			hist__add(x->hist, history_op__service_time(&o));
	}
	for (struct slow_series *x = c; !x->last; x++)
		if (x->hist && x->hist->n >= STREAK_SAMPLES)
			x->baseline_ns = MAX(hist__quantile(x->hist, 0.5), x->limited_ns);
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		for (size_t k = 0; k < ARRAY_SIZE(streak_rules) && is_sample(h, t, c, &o); k++)
			add_to_streak(h, t, c, &o, k);
	}
	for (size_t w = 0; !c[w].last; w++)
		for (size_t k = 0; k < ARRAY_SIZE(streak_rules); k++) {
			struct slow_streak *x = &c[w].streaks[k];

			s->still_slow |=
				x->is_slowdown && timing__active(h, t, w / 2).end_ns - x->w.end_ns <
							  c[w].width_ns + x->fastest_ns;
			end_streak(h, t, c, w, x);
		}
}

/* Returns an earlier time with all the background faults of @w and no others. It may be empty. */
static struct window background_alone(const struct history *h, const struct timing *t,
				      struct window w)
{
	struct window before = {0, 0};

	for (size_t i = 0; i < t->n_inner_heals; i++)
		if (window__length(window__intersect(t->inner_heals[i].after, w)) > 0)
			before = t->inner_heals[i].before;
	before.start_ns += window__length(before) / 2;
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		const size_t k = windows__after(&f->actual, w.start_ns);

		if (k < f->actual.n && f->actual.v[k].start_ns < w.end_ns)
			before.start_ns = MAX(before.start_ns, f->actual.v[k].start_ns);
	}
	return before;
}

/* Returns the median service time of @series in @before, or INT64_MAX with fewer than @min responses. */
static int64_t median_in(const struct history *h, size_t series, struct window before, uint64_t min)
{
	_cleanup_free_ struct hist *times = xcalloc(1, sizeof(*times));

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.return_ns >= before.end_ns)
			break;
		if (request__series(&o) == series && request__is_accepted(&o) &&
		    o.invoke_ns >= before.start_ns)
			hist__add(times, history_op__service_time(&o));
	}
	return times->n >= min ? hist__quantile(times, 0.5) : INT64_MAX;
}

/*
 * Returns whether the faults may have left @series slow: most of its requests were when it was last
 * seen after a heal, without improving much, and so were any later ones. That time may be too short
 * to count as a slowdown.
 */
static bool ends_slow(const struct history *h, const struct timing *t, const struct slow_series *c,
		      size_t series)
{
	const struct window w = timing__last_healed(t, c[series].load_end_ns);
	const size_t next = windows__after(&t->faults, w.start_ns);
	const bool masked = next < t->faults.n && t->faults.v[next].start_ns < w.end_ns;
	const int64_t cut_ns = w.end_ns < c[series].load_end_ns ? w.end_ns : INT64_MAX;
	int64_t baseline_ns = median_in(h, series, background_alone(h, t, w), STREAK_SAMPLES);
	int64_t n = 0, slow = 0, sum_ns = 0, last_ns = 0, faster_later = 0;

	if (!masked)
		baseline_ns = MIN(baseline_ns, c[series].baseline_ns);
	if (baseline_ns == INT64_MAX)
		return false;
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const int64_t ns = history_op__service_time(&o);

		if (request__series(&o) != series || o.invoke_ns < w.start_ns ||
		    !is_sample(h, t, c, &o))
			continue;
		/* The next fault explains a request that was not slow yet when it began. */
		if (o.return_ns > cut_ns && !clients__is_slow(cut_ns - o.invoke_ns, baseline_ns)) {
			faster_later += clients__is_slow(ns, baseline_ns) ? -1 : 1;
			continue;
		}
		last_ns = ns;
		sum_ns += ns;
		slow += clients__is_slow(ns, baseline_ns);
		n++;
	}
	return n >= STREAK_SAMPLES && 4 * slow >= 3 * n && 2 * last_ns >= sum_ns / n &&
	       faster_later <= 0;
}

/*
 * Too few responses for a bucket before the first fault may all be from the fast part of the usual
 * distribution. Returns whether they would otherwise show a slowdown of @series that was not found.
 */
static bool may_hide_slowdown(const struct history *h, const struct timing *t,
			      const struct slow_series *c, size_t series)
{
	int64_t baseline_ns, slow_ns = 0;

	if (!t->faults.n || !c->n_before || c->n_before >= BUCKET_SAMPLES || c->censored)
		return false;
	baseline_ns = median_in(h, series, (struct window){0, t->first_fault_ns}, 1);
	for (const struct slow_bucket *p = c->v; p < c->v + c->n && baseline_ns != INT64_MAX; p++)
		if (clients__is_slow(p->median_ns, baseline_ns) &&
		    is_fault_free(&t->faults, p->from_ns, p->to_ns))
			slow_ns += p->to_ns - p->from_ns;
	return slow_ns >= AFTER_NS && slow_ns > window__length(c->longest.w) + AFTER_NS / 2;
}

/* Returns the upper quartile of the service time of the first requests of @series. */
static int64_t start_up_time(const struct history *h, const struct slow_series *c, size_t series)
{
	_cleanup_free_ struct hist *times = xcalloc(1, sizeof(*times));

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (request__series(&o) == series && request__is_accepted(&o) &&
		    o.invoke_ns < c->start_ns + c->width_ns)
			hist__add(times, history_op__service_time(&o));
	}
	return hist__quantile(times, 0.75);
}

/*
 * A rate limiter passes an initial burst, then queues requests, and sheds them once that queue is full.
 * Returns the median service time just after @series began to shed before the first fault, or 0.
 */
static int64_t median_when_limited(const struct history *h, const struct timing *t, size_t series)
{
	_cleanup_free_ struct hist *times = xcalloc(1, sizeof(*times));
	int64_t until_ns = h->workloads[series / 2].active.start_ns + BURST_MAX_NS;
	bool limited = false;

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.return_ns >= until_ns || (t->faults.n && o.return_ns >= t->first_fault_ns))
			break;
		if (request__series(&o) != series)
			continue;
		if (!limited && request__is_shed(&o)) {
			limited = true;
			until_ns = o.return_ns + LIMITED_NS;
		} else if (limited && request__is_accepted(&o)) {
			hist__add(times, history_op__service_time(&o));
		}
	}
	return times->n >= STREAK_SAMPLES ? hist__quantile(times, 0.5) : 0;
}

static void add_slowdown(size_t series, const struct slowdown *x, struct clients *s)
{
	if (window__length(x->w) <= MAX(s->slow_ns, 0))
		return;
	s->slow_series = series;
	s->slow_from_ns = x->w.start_ns;
	s->slow_ns = window__length(x->w);
	s->baseline_ns = x->baseline_ns;
	s->slowest_ns = x->slowest_ns;
	s->slowest_at_least = x->at_least;
}

static void find_slowdowns(const struct history *h, const struct timing *t,
			   const struct outcomes *x, struct clients *ret)
{
	const size_t n = 2 * h->n_workloads;
	_cleanup_(cleanup_series) struct slow_series *c = xcalloc(n + 1, sizeof(*c));

	c[n].last = true;
	init_series(h, t, c, n);
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (is_sample(h, t, c, &o))
			add_sample(&c[request__series(&o)], &o, period_of(&t->faults, o.return_ns));
	}
	for (size_t w = 0; w < n; w++) {
		if (!c[w].hist)
			continue;
		close_bucket(&c[w], c[w].last_ns);
		c[w].censored = x->series[w].censored;
		c[w].start_ns = h->workloads[w / 2].active.start_ns;
		c[w].steady_ns = c[w].start_ns + start_up_time(h, &c[w], w);
		c[w].limited_ns = median_when_limited(h, t, w);
		find_slow(h, t, c, w, ret);
	}
	find_streaks(h, t, c, ret);
	for (size_t w = 0; w < n; w++)
		add_slowdown(w, &c[w].longest, ret);
	ret->slow_at_least = ret->still_slow;
	for (size_t w = 0; w < n && !ret->slow_at_least; w++)
		ret->slow_at_least =
			c[w].hist && (ends_slow(h, t, c, w) || may_hide_slowdown(h, t, &c[w], w));
	if (ret->slow_at_least)
		ret->slow_ns = MAX(ret->slow_ns, 0);
}

void clients__compute(const struct history *h, const struct timing *t,
		      const struct outcomes *outcomes, const struct demands *demands,
		      const struct recovery *recovery, struct clients *ret)
{
	ret->outage_ns = ret->slow_ns = HISTORY_NONE;
	ret->missing = ret->interrupted = -1;
	ret->stalled = have_stalled(h, outcomes);
	find_outages(h, t, outcomes, demands, false, ret);
	add_total_outage(h, t, outcomes, demands, ret);
	measure_end(h, t, outcomes, recovery, ret);
	find_slowdowns(h, t, outcomes, ret);
}
