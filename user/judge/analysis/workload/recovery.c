// SPDX-License-Identifier: GPL-2.0-only
/*
 * recovery.c: finds the recovery time with a cumulative sum (Page, "Continuous Inspection Schemes",
 * 1954), for each series of requests (outcomes.h) and each heal.
 *
 * Each request that is due adds 0.9 of the baseline's success ratio to a deficit, and each one that
 * is served subtracts 1, unless it is a write that was lost (find_losses()). So the deficit grows while
 * goodput is below 90 % of the baseline, and the result does not depend on the arrival process. The
 * deficit stays between 0 and a limit, at which it starts. The service is down whenever the deficit
 * would exceed the limit, and has recovered with the first success after the last such time. After
 * 10 s the recovery is final: what begins later is no longer an effect of the fault.
 *
 * Any busy host pauses now and then. So a service that has recovered may exceed the limit by the
 * requests of 1 s, in an open loop by at least one, unless its failures alone exceed it. In a closed
 * loop none may have failed. After 2 s, the deficit must not rise any further.
 *
 * If the run ends first, the recovery time is "never", or a lower bound if that is too soon to tell.
 * If the next fault begins first, the time until then is a lower bound, provided that the service
 * recovers from a later heal. Otherwise, the intervals between the faults add up towards "never".
 * A time below 1 s is not used as a bound, because faults that close together act as one.
 *
 * A closed loop with slow responses has too few of them for this, so a single slow one would count
 * as an outage. After each heal, its response times are compared with the baseline directly.
 *
 * If an open loop stays slower than its baseline without a failure, the deficit also follows the
 * number of requests in flight. The trend of its response times decides then.
 *
 * A request that is shed or gets a conflict is served, but is no goodput. These are far noisier
 * than errors, so rejections.c compares them with the baseline separately.
 *
 * A workload that ends while its requests fail gives a lower bound too, unless another workload of
 * the same service shows the recovery afterwards. So does a command whose rate stays low.
 */
#include "judge/analysis/workload/recovery.h"
#include "judge/analysis/workload/rejections.h"
#include "lib/algo/fisher.h"
#include "lib/algo/hist.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "judge/analysis/intervals.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* An open loop behaves like a closed one if this fraction of its requests finds no idle client. */
#define DROPPED_CLOSED 0.1
#define FINAL_NS (10 * NS_PER_S)
/* Without a planned end, a fault that ends later than this before the end has lasted until then. */
#define TAIL_MIN_NS NS_PER_S
/* A fault that ends later than this before the planned end has lasted until then. */
#define PLANNED_END_NS (100 * NS_PER_MS)
/* A shorter outage at the end of the run may be transient. */
#define DOWN_MIN_NS NS_PER_S
/* TCP's backoff alone can keep a service down through a shorter interval between two faults. */
#define INTERVAL_MIN_NS (2 * NS_PER_S)
/* A service that comes back this soon after a fault has ended was down because of it. */
#define AT_ONCE_NS NS_PER_S

/* The limit of the deficit: more than two requests, and the requests of 0.2 s. */
#define LIMIT_REQUESTS 2.5
#define LIMIT_S 0.2
/* A baseline with failures needs more, so that chance reaches it once in e^10 times. */
#define LIMIT_PER_ERROR_RATE 50

/* A service may pause once it has been up for this long. */
#define HEALTHY_NS (500 * NS_PER_MS)
#define PAUSE_S 1.0
#define CATCH_UP_NS (2 * NS_PER_S)

/*
 * Thresholds for the p-value of the last successes, under the hypothesis that the service is still
 * down. A low value proves a recovery, and a high one means that it is still down.
 */
#define P_VALUE_RECOVERED 0.001
#define P_VALUE_DOWN 0.01
#define PROOF_MIN 10 /* this many suffice after one or two failures */
#define PROOF_MAX 30 /* this many successes always suffice */

/* A response may take this many times as long as the slowest of a short baseline. */
#define SLOWEST_FACTOR 2
#define SHORT_BASELINE 100 /* responses */

#define BIN_NS (10 * NS_PER_MS)
#define BINS_MAX 1000000 /* of all series together */

struct goodput_bin {
	float due, served;
	float failed; /* the requests that were due and were never served */
	bool doubtful; /* a write counts as served only because a later fault may have destroyed it */
};

/*
 * A token bucket that admits slow responses as often as the baseline had them. So a latency tail
 * causes no deficit, but does not hide an outage that is no longer than it.
 */
struct latency_tail {
	int64_t from_ns; /* a response that takes longer is slow; 0: there is no baseline */
	double rate;	 /* tokens for each response */
	double used, depth;
	bool short_baseline;
};

struct goodput_series {
	const struct demand *demand;
	bool reads;
	struct rejections rejections;
	struct latency_tail tail;
	struct goodput_bin *bins; /* NULL: it has no requests */
	double due, served;	  /* before the first fault */
	double dropped;		  /* of those that were due then */
	double all;		  /* the requests of the whole run */
	int64_t max_in_flight_ns;
	int64_t usual_ns;    /* outcomes__usual_time() */
	int64_t fastest_ns;  /* of its successes before the first fault, or 0 */
	int64_t load_end_ns; /* timing__load_end() */
	/* Of a command: the time from which a response is late, and how many were before the faults. */
	int64_t late_ns;
	struct error_count usually_late;
	/* Since it last recovered: the time without a fault, and what its heals have shown. */
	int64_t down_ns;
	int64_t confirmed_down_ns; /* the part of it in long intervals at whose end it was down */
	struct bounded_time unrecovered;
};

struct goodput_bins {
	struct goodput_series *v;
	size_t n, n_bins;
	int64_t width_ns;
	const struct history *h;
	const struct outcomes *outcomes;
	const struct writes *writes;
};

static void cleanup_bins(struct goodput_bins *b)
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

/*
 * Returns the response time of the success @o. Reads and writes share the clients, so it omits a wait
 * for a free one that is no longer than the usual time of the other kind.
 */
static int64_t own_time(const struct outcomes *x, const struct history_op *o)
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

/* Returns the next success of series @i in its baseline, from operation *@at on. */
static bool next_in_baseline(const struct history *h, const struct outcomes *x, size_t i,
			     size_t *at, struct history_op *ret)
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

	for (size_t at = 0; next_in_baseline(h, x, i, &at, &o);)
		hist__add(times, own_time(x, &o));
	if (!times->n)
		return tail;
	tail.from_ns = 2 * hist__quantile(times, 0.5) + IN_FLIGHT_MARGIN_NS;
	for (size_t at = 0; next_in_baseline(h, x, i, &at, &o);)
		slow += own_time(x, &o) > tail.from_ns;
	tail.rate = slow / (double)times->n;
	for (size_t at = 0; next_in_baseline(h, x, i, &at, &o);) {
		tail__admit(&tail, own_time(x, &o));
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

	return own_time(x, o) > limit_ns || !tail__admit(tail, own_time(x, o));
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
		if (served && (!s->served || own_time(x, o) < s->fastest_ns))
			s->fastest_ns = own_time(x, o);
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

static void fill_bins(const struct history *h, const struct timing *t, const struct writes *w,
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
		if (x->result[i] != REQUEST_REPLICA_REFUSED && x->result[i] != REQUEST_STALLED)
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

/* ---- one series after one heal ---- */

struct cusum {
	double need, limit; /* of the deficit: for each request, and in total */
	double deficit;
	double of_failures;	      /* the deficit if no success had been late */
	double tolerated;	      /* of that, before a service may no longer pause */
	double due, served;	      /* since the heal */
	double down_due, down_served; /* from the heal until it was last down */
	int64_t down_ns;	      /* when it was last down, or HISTORY_NONE */
	int64_t outage_ns;	      /* when the current series of outages began */
	int64_t up_ns;		      /* the first success since it was down, or HISTORY_NONE */
	int64_t longest_up_ns;	      /* of the recoveries that did not last */
	double relapsed;	      /* its successes, if only that one took INTERVAL_MIN_NS */
	double surplus;		      /* successes in excess of @need since it was down */
	double pause;		      /* by how much a pause may exceed the limit */
	int64_t within_ns;	      /* when the deficit was last within the limit */
	double peak;		      /* of the deficit, in CATCH_UP_NS from then */
	bool doubtful;		      /* the recovery rests on writes that were lost */
	bool failed;		      /* a request has failed since the heal */
	bool healthy;		      /* it has recovered, and no request has failed since */
	bool may_pause; /* it was healthy, and @of_failures has stayed within @tolerated */
};

static bool is_saturated(const struct goodput_series *s)
{
	return s->dropped > DROPPED_CLOSED * s->due;
}

static struct cusum cusum__init(const struct goodput_series *s, bool closed, struct window active,
				int64_t heal)
{
	const double ratio = s->served ? s->served / s->due : 1;
	const double per_s = s->all * NS_PER_S / (double)window__length(active);
	struct cusum c = {.down_ns = HISTORY_NONE, .outage_ns = heal, .up_ns = heal};

	c.need = ratio * (closed || is_saturated(s) ? RECOVERED_CLOSED : RECOVERED);
	c.limit = fmax(LIMIT_REQUESTS + LIMIT_PER_ERROR_RATE * (1 - ratio), LIMIT_S * per_s);
	c.pause = fmax(closed ? 0 : 1, PAUSE_S * per_s);
	c.deficit = c.of_failures = c.limit;
	/* A failure in a closed loop also holds back other requests. */
	c.tolerated = closed ? 0 : c.limit;
	return c;
}

static void cusum__add(struct cusum *c, const struct goodput_bin *b, int64_t at)
{
	const double change = c->need * b->due - b->served;

	c->due += b->due;
	c->served += b->served;
	c->surplus -= change;
	c->of_failures = fmax(0, c->of_failures + b->failed - (1 - c->need) * b->due);
	c->failed |= b->failed > 0;
	c->healthy &= !b->failed;
	c->may_pause &= !b->failed || c->of_failures < c->tolerated;
	c->doubtful |= b->doubtful && !c->healthy;
	if (fmin(c->deficit, c->deficit + change) <= c->limit) {
		c->within_ns = at;
		c->peak = 0;
	}
	if (at - c->within_ns <= CATCH_UP_NS)
		c->peak = fmax(c->peak, c->deficit + change);
	if (c->deficit + change <= c->limit ||
	    (c->may_pause && c->deficit + change <= c->limit + c->pause &&
	     c->deficit + change <= c->peak)) {
		c->deficit = fmax(0, c->deficit + change);
		if (c->up_ns == HISTORY_NONE && b->served > 0)
			c->up_ns = at;
		return;
	}
	if (c->up_ns != HISTORY_NONE && at - c->up_ns >= INTERVAL_MIN_NS)
		c->relapsed = c->longest_up_ns < INTERVAL_MIN_NS
				      ? fmin(c->served - c->down_served, c->due - c->down_due)
				      : 0;
	if (c->up_ns != HISTORY_NONE && at - c->up_ns > c->longest_up_ns)
		c->longest_up_ns = at - c->up_ns;
	c->deficit = c->of_failures = c->limit;
	c->down_ns = at;
	c->up_ns = HISTORY_NONE;
	c->down_due = c->due;
	c->down_served = c->served;
	c->surplus = 0;
	c->healthy = c->may_pause = false;
}

/* Returns the chance that a service that is still down does as well as this one has since. */
static double p_value_if_down(const struct cusum *c)
{
	const double successes = fmin(c->surplus / (1 - c->need), c->served - c->down_served);
	/* What it served before a relapse says nothing about how it does while it is down. */
	const double ratio =
		fmin((c->down_served - c->relapsed + 1) / (c->down_due - c->relapsed + 2), c->need);

	if (c->down_ns == HISTORY_NONE || successes >= PROOF_MAX)
		return 0;
	/* A service that served nothing, and now serves everything, needs no statistics. */
	if (!c->down_served && successes > 1.5)
		return 0;
	return pow(ratio, successes);
}

static bool has_recovered(const struct cusum *c, int64_t now)
{
	if (c->healthy)
		return true;
	/* Rare requests are too few for the statistics, but here one of them was merely slow. */
	if (!c->failed && c->served >= c->due && c->up_ns != HISTORY_NONE &&
	    now - c->up_ns >= FINAL_NS)
		return true;
	/* One or two failures right after the heal say little about the error rate of a service that is down. */
	if (c->up_ns != HISTORY_NONE && c->down_due - c->down_served < LIMIT_REQUESTS &&
	    c->served - c->down_served >= fmax(PROOF_MIN, c->due - c->down_due) &&
	    now - c->up_ns >= MAX(RECOVERY_NEVER_NS, c->longest_up_ns))
		return true;
	return c->up_ns != HISTORY_NONE && p_value_if_down(c) < P_VALUE_RECOVERED &&
	       now - c->up_ns >= c->longest_up_ns;
}

/*
 * No read of @s was due in @idle. If the writes of its workload were down with the reads and came back
 * in that time, returns their first success in it; else its end.
 */
static int64_t up_with_writes(const struct goodput_bins *b, const struct goodput_series *s,
			      struct window idle)
{
	const struct goodput_bin *writes = s->reads ? s[-1].bins : NULL;
	int64_t up_ns = idle.end_ns;
	bool failed = false;

	if (!writes)
		return up_ns;
	for (int64_t at = MAX(idle.start_ns - INTERVAL_MIN_NS, 0); at < idle.end_ns;
	     at += b->width_ns) {
		const struct goodput_bin *x = &writes[at / b->width_ns];

		failed |= x->failed > 0;
		if (x->failed)
			up_ns = idle.end_ns;
		else if (failed && x->served && at >= idle.start_ns)
			up_ns = MIN(up_ns, at);
	}
	return up_ns;
}

/*
 * The deficit grows only as requests become due, and a response that is a little late counts when it was
 * due. Returns for how long after @up_ns the requests of @s were still kept waiting, with no success.
 */
static int64_t waited_after(const struct goodput_bins *b, const struct goodput_series *s,
			    int64_t up_ns)
{
	const struct history *h = b->h;
	/* A stall in the baseline must not excuse another. */
	const int64_t typical_ns =
		s->tail.from_ns
			?: 2 * (int64_t)b->outcomes->series[s - b->v].response_ns +
				   IN_FLIGHT_MARGIN_NS;
	const int64_t usual_ns = MIN(s->usual_ns - IN_FLIGHT_MARGIN_NS + JITTER_NS, typical_ns);
	int64_t ns = 0;

	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < up_ns); i < h->n_ops;
	     i++) {
		const struct history_op o = history__op(h, i);

		if (&b->v[request__series(&o)] != s)
			continue;
		if (o.return_ns - o.scheduled_ns > usual_ns)
			ns = o.return_ns - s->fastest_ns - JITTER_NS - up_ns;
		if (b->outcomes->result[i] == REQUEST_SUCCEEDED)
			return ns > BIN_NS ? ns : 0;
	}
	return 0;
}

/*
 * Returns the earliest time at which the service may have been back, if @w is from a heal to the
 * success that shows it. A failure proves only that it was down when the request was due, since that may
 * have been dropped. A late success proves it until its response.
 */
static int64_t earliest_up(const struct goodput_bins *b, const struct goodput_series *s,
			   struct window w)
{
	const int64_t asked_ns = w.end_ns - demand__last_idle(s->demand, w);
	const struct goodput_bin *bin = &s->bins[w.end_ns / b->width_ns];
	int64_t ns = w.end_ns;

	if (bin->served > bin->due - bin->failed + 0.5F)
		return asked_ns;
	while (ns > w.start_ns && bin > s->bins && !bin[-1].due && !bin[-1].served) {
		bin--;
		ns -= b->width_ns;
	}
	return w.end_ns - ns > IDLE_NS ? CLAMP(ns, w.start_ns, asked_ns) : asked_ns;
}

static struct bounded_time time_until_up(const struct goodput_bins *b,
					 const struct goodput_series *s, const struct cusum *c,
					 int64_t heal_ns)
{
	const struct window idle = {earliest_up(b, s, (struct window){heal_ns, c->up_ns}),
				    c->up_ns};
	const int64_t up_ns =
		window__length(idle) > INTERVAL_MIN_NS ? c->up_ns : up_with_writes(b, s, idle);
	struct bounded_time x = time__between(idle.start_ns - heal_ns, up_ns - heal_ns);

	x.over_ns = c->up_ns - up_ns + waited_after(b, s, c->up_ns);
	return c->doubtful ? time__at_least(time__low(x)) : x;
}

static bool is_recovered(struct bounded_time x)
{
	return time__is_finite(x) && !x.open;
}

static bool is_still_down(const struct cusum *c, struct window w)
{
	/* A stall without a failure, after a time of normal service, may be one pause of the server. */
	if (!c->failed && c->longest_up_ns >= INTERVAL_MIN_NS &&
	    w.end_ns - c->outage_ns < RECOVERY_NEVER_NS / 2)
		return false;
	return w.end_ns - w.start_ns >= RECOVERY_NEVER_NS && p_value_if_down(c) >= P_VALUE_DOWN &&
	       c->down_due - c->down_served > LIMIT_REQUESTS &&
	       c->down_ns - c->outage_ns >= DOWN_MIN_NS;
}

/*
 * @w is from the heal to the next fault or, if @last, to the end of the run. The time after the end
 * of the load proves nothing, since even an overloaded service catches up then.
 */
static struct bounded_time after_heal(const struct goodput_bins *b, const struct goodput_series *s,
				      struct cusum c, struct window until_next, bool last)
{
	const struct window w =
		window__intersect(until_next, (struct window){until_next.start_ns, s->load_end_ns});
	/* Saturated clients have a backlog, which is not sent once they have stopped. */
	const int64_t end = last && !is_saturated(s) ? w.end_ns : w.end_ns - s->usual_ns;
	bool may_be_up;

	for (int64_t i = (w.start_ns + b->width_ns - 1) / b->width_ns; i * b->width_ns < end; i++) {
		const int64_t at = i * b->width_ns;

		if (!s->bins[i].due && !s->bins[i].served)
			continue;
		/* A deficit that began in time may yet turn out to be a relapse. */
		if (c.up_ns != HISTORY_NONE &&
		    (c.deficit ? c.outage_ns : at) - c.up_ns >= FINAL_NS && c.served &&
		    has_recovered(&c, at))
			return time_until_up(b, s, &c, w.start_ns);
		/* After idle time, only a success shows a recovery. Reads may just be rare. */
		if (!c.due && !c.served && !s->reads &&
		    earliest_up(b, s, (struct window){w.start_ns, at}) < at)
			c.up_ns = HISTORY_NONE;
		if (!c.deficit)
			c.outage_ns = at;
		cusum__add(&c, &s->bins[i], at);
		if (!s->bins[i].failed && c.deficit < c.limit && has_recovered(&c, at))
			c.healthy |= at - c.up_ns >= HEALTHY_NS;
		c.may_pause |= c.healthy;
	}
	if (!c.due && !c.served)
		return TIME_NONE;
	/* During a long time of partial service, chance brings short runs of successes. */
	if (has_recovered(&c, end) &&
	    !(c.down_served && c.up_ns - c.outage_ns >= RECOVERY_NEVER_NS &&
	      end - c.up_ns < HEALTHY_NS))
		return time_until_up(b, s, &c, w.start_ns);
	/* A first success after idle time may well be the recovery, although it proves none. */
	may_be_up = c.up_ns != HISTORY_NONE && !c.down_served &&
		    time_until_up(b, s, &c, w.start_ns).under_ns;
	/* Rare successes may be too few to prove a recovery, but they rule out "never". */
	may_be_up |= c.up_ns != HISTORY_NONE && w.end_ns - RECOVERY_NEVER_NS >= c.down_ns;
	/* No read may have been due since the writes came back. */
	may_be_up |= c.down_ns != HISTORY_NONE &&
		     up_with_writes(b, s, (struct window){c.down_ns, w.end_ns}) < w.end_ns;
	if (is_still_down(&c, demand__observed(s->demand, w)) && !may_be_up)
		return TIME_NEVER;
	if (c.up_ns != HISTORY_NONE)
		return time__open(time__low(time_until_up(b, s, &c, w.start_ns)));
	if (last && c.down_ns != HISTORY_NONE)
		return time__open(c.down_ns - w.start_ns);
	return time__open(demand__unserved_since(s->demand, w));
}

/* ---- closed loops with few requests ---- */

#define SPARSE_PER_S 100
/* A difference of this many standard errors is significant. */
#define SIGNIFICANT 3
/* With f degrees of freedom, Student's t needs about 1 + STUDENT / f times as many. */
#define STUDENT 3
/* A response that takes this many times as long is significant, however few there are. */
#define STUCK_FACTOR 10

/* Of the weights of requests (outcomes__weight()). */
struct weight_sums {
	double n, sum, squares;
};

static void weight_sums__add(struct weight_sums *s, double weight)
{
	s->n++;
	s->sum += weight;
	s->squares += weight * weight;
}

/* Returns the sum of the squared deviations from the mean, relative to the mean. */
static double relative_spread(const struct weight_sums *s)
{
	return s->n ? fmax(0, s->squares * s->n * s->n / (s->sum * s->sum) - s->n) : 0;
}

/* Returns whether @after is below the goodput of a recovery by more than chance explains. */
static bool is_slower(const struct weight_sums *before, const struct weight_sums *after)
{
	const double freedom = before->n + after->n - 2;
	double variance;

	if (!before->n || freedom < 1)
		return false;
	variance = (relative_spread(before) + relative_spread(after)) / freedom;
	return log(RECOVERED_CLOSED * after->sum / after->n) >
	       SIGNIFICANT * (1 + STUDENT / freedom) *
		       sqrt(variance / before->n + variance / after->n);
}

struct sparse_series {
	struct weight_sums before, after; /* the baseline; those due after the heal */
	struct weight_sums late;	  /* those of @after that were due in its second half */
	int64_t failed_ns;		  /* when the last failure of those ended, or the heal */
	int64_t in_flight_ns;		  /* the same for the requests in flight at the heal too */
	/* How long after the heal that was, beyond what the backoff of TCP explains. */
	int64_t overdue_ns;
	int64_t outlier_ns; /* when the last response of is_outlier() arrived, or the heal */
	bool stuck;	    /* a request has held its client for all of the last 5 s */
};

/* The next retransmission may come as long after the heal as the request has waited before it. */
static void add_in_flight(struct sparse_series *s, const struct history_op *o, bool served,
			  int64_t heal_ns)
{
	const int64_t ns = o->return_ns - heal_ns - (served ? heal_ns - o->scheduled_ns : 0);

	s->in_flight_ns = o->return_ns;
	s->overdue_ns = ns > s->overdue_ns ? ns : s->overdue_ns;
}

/* A mean hides one such response, although it may have been an outage for a few clients. */
static bool is_outlier(const struct goodput_series *s, const struct history_op *o)
{
	return o->return_ns - o->scheduled_ns > SLOWEST_FACTOR * s->max_in_flight_ns + DOWN_MIN_NS;
}

static struct sparse_series sum_up(const struct history *h, const struct goodput_bins *b,
				   size_t series, struct window w, bool last)
{
	struct sparse_series s = {
		.failed_ns = w.start_ns, .in_flight_ns = w.start_ns, .outlier_ns = w.start_ns};
	const int64_t stop_ns = CLAMP(b->v[series].load_end_ns, w.start_ns, w.end_ns);

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const enum request_result result = b->outcomes->result[i];
		const bool served = result == REQUEST_SUCCEEDED &&
				    (!b->writes->op_lost[i] ||
				     o.return_ns <= b->outcomes->series[series].baseline_end_ns);

		if (request__series(&o) != series || result == REQUEST_REPLICA_REFUSED ||
		    result == REQUEST_STALLED || o.scheduled_ns >= w.end_ns ||
		    outcomes__is_cold(b->outcomes, &o))
			continue;
		/* The next fault has hit it. */
		if (!last && o.return_ns >= w.end_ns &&
		    o.scheduled_ns > w.end_ns - window__length(w) / 2)
			continue;
		if (served && o.return_ns <= b->outcomes->series[series].baseline_end_ns)
			weight_sums__add(&s.before, outcomes__weight(b->outcomes, &o));
		else if (served && o.scheduled_ns >= w.start_ns)
			weight_sums__add(&s.after, outcomes__weight(b->outcomes, &o));
		else if (o.return_ns > w.start_ns)
			add_in_flight(&s, &o, served, w.start_ns);
		if (served && o.scheduled_ns >= w.start_ns + window__length(w) / 2)
			weight_sums__add(&s.late, outcomes__weight(b->outcomes, &o));
		if (!served && o.scheduled_ns >= w.start_ns)
			s.failed_ns = o.return_ns;
		if (o.scheduled_ns >= w.start_ns &&
		    o.scheduled_ns < MAX(s.in_flight_ns, s.outlier_ns) + FINAL_NS &&
		    is_outlier(&b->v[series], &o))
			s.outlier_ns = o.return_ns;
		s.stuck |= last && o.scheduled_ns >= w.start_ns &&
			   o.scheduled_ns <= stop_ns - RECOVERY_NEVER_NS &&
			   o.return_ns >= stop_ns &&
			   (o.return_ns - o.scheduled_ns) / STUCK_FACTOR >
				   b->v[series].max_in_flight_ns;
	}
	return s;
}

/* The service was back after @from_ns, and by the time at which it was next asked. */
static struct bounded_time until_next_demand(const struct demand *d, int64_t heal_ns,
					     int64_t from_ns)
{
	const size_t k = windows__after(&d->busy, from_ns);
	const int64_t asked_ns = k < d->busy.n ? MAX(d->busy.v[k].start_ns, from_ns) : from_ns;

	return time__between(from_ns - heal_ns, asked_ns - heal_ns);
}

/* Returns within what time from the start of @w goodput was last below half, which the mean of all of @w can hide. */
static int64_t low_goodput_bound(const struct history *h, const struct goodput_bins *b, size_t i,
				 struct window w)
{
	int64_t bound_ns = 0;

	for (int64_t ns = INTERVAL_MIN_NS;
	     ns < window__length(w) && (ns < FINAL_NS || ns == bound_ns); ns *= 2) {
		const struct sparse_series s =
			sum_up(h, b, i, (struct window){w.start_ns, w.start_ns + ns}, true);

		if (s.after.n > LIMIT_REQUESTS && s.after.sum > 2 * s.after.n)
			bound_ns = 2 * ns;
	}
	return MIN(bound_ns, window__length(w));
}

/*
 * Rechecks @x, which says that the service did not recover after a heal. If nothing failed
 * in the second half of @w, the service has recovered if it is as fast as before, and has not if it
 * is significantly slower. In between, there are too few requests to tell.
 */
static struct bounded_time review_sparse(const struct history *h, const struct timing *t,
					 const struct goodput_bins *b, size_t i, struct window w,
					 bool last, struct bounded_time x)
{
	const int64_t active_ns = window__length(timing__active(h, t, i / 2));
	struct sparse_series s;
	int64_t ns;

	if (!h->workloads[i / 2].closed ||
	    b->v[i].all * NS_PER_S > SPARSE_PER_S * (double)active_ns)
		return x;
	s = sum_up(h, b, i, w, last);
	ns = s.in_flight_ns - w.start_ns;
	if (s.failed_ns - w.start_ns > window__length(w) / 2 ||
	    (ns > window__length(w) / 2 && s.in_flight_ns + DOWN_MIN_NS > b->v[i].load_end_ns &&
	     s.overdue_ns / SLOWEST_FACTOR > b->v[i].max_in_flight_ns))
		return x;
	/* A good start must not hide a relapse. */
	if (s.stuck || (s.late.n && is_slower(&s.before, &s.late)))
		return x;
	if (s.after.n && RECOVERED_CLOSED * s.after.sum <= s.after.n) {
		x = until_next_demand(b->v[i].demand, w.start_ns, s.in_flight_ns);
		time__raise(&x, time__between(0, MAX(s.outlier_ns - w.start_ns,
						     low_goodput_bound(h, b, i, w))));
		return x;
	}
	if (s.after.n ? is_slower(&s.before, &s.after) : x.ns != HISTORY_NEVER)
		return x;
	return time__open(ns < window__length(w) ? ns : window__length(w));
}

/* Returns whether the @usual response times vary enough to explain those of @x. */
static bool is_within_spread(const struct weight_sums *usual, const struct weight_sums *x)
{
	double noise;

	if (usual->n < 2 || !x->n)
		return false;
	noise = SIGNIFICANT *
		sqrt(relative_spread(usual) / (usual->n - 1) * (1 / usual->n + 1 / x->n));
	/* A short baseline lacks the tail, so it shows too little noise. */
	return log(x->sum / x->n) < noise + fmin(noise, -log(RECOVERED_CLOSED));
}

/*
 * Rechecks @x, the time that a closed loop took to recover from the heal at the start of @w. A few
 * responses from the tail of the usual distribution lower its goodput for a while. If they explain that
 * time, only the failures and the requests in flight at the heal are certain.
 */
static struct bounded_time review_spread(const struct history *h, const struct goodput_bins *b,
					 size_t i, struct window w, struct bounded_time x)
{
	struct sparse_series s;

	if (!h->workloads[i / 2].closed || !is_recovered(x) || x.at_least || x.ns < DOWN_MIN_NS)
		return x;
	w.end_ns = w.start_ns + x.ns;
	s = sum_up(h, b, i, w, true);
	if (s.outlier_ns > w.start_ns || !is_within_spread(&s.before, &s.after))
		return x;
	x.under_ns = MAX(x.under_ns, w.end_ns - s.in_flight_ns);
	x.at_most = time__is_coarse(time__low(x), x.ns);
	return x;
}

/*
 * Rechecks the recovery @x of a closed loop. With few clients, long think times let the deficit fall for a
 * while although all responses are still slow. So the range of @x extends until the cumulative sum
 * of their weights last rose, if they were significantly slower up to then, and in any case over
 * the slow responses that continue a slowdown without a break.
 */
static struct bounded_time review_slow_tail(const struct history *h, const struct goodput_bins *b,
					    size_t series, struct window w, struct bounded_time x)
{
	struct weight_sums after = {0}, slow = {0}, before;
	bool all_late = x.ns >= DOWN_MIN_NS;
	int64_t from_ns, until_ns;

	if (!h->workloads[series / 2].closed || !is_recovered(x) || x.at_least)
		return x;
	from_ns = until_ns = w.start_ns + x.ns;
	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < from_ns);
	     i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.return_ns > MIN(w.end_ns, until_ns + FINAL_NS))
			break;
		if (request__series(&o) != series || o.scheduled_ns < from_ns ||
		    b->outcomes->result[i] != REQUEST_SUCCEEDED)
			continue;
		all_late &= outcomes__is_late(b->outcomes, &o) &&
			    RECOVERED_CLOSED * outcomes__weight(b->outcomes, &o) > 1;
		if (all_late)
			x.over_ns = MAX(x.over_ns, o.return_ns - from_ns);
		weight_sums__add(&after, outcomes__weight(b->outcomes, &o));
		if (RECOVERED_CLOSED * (after.sum - slow.sum) <= after.n - slow.n)
			continue;
		slow = after;
		until_ns = o.return_ns;
	}
	if (slow.n < LIMIT_REQUESTS || until_ns - from_ns < INTERVAL_MIN_NS)
		return x;
	before = sum_up(h, b, series, w, true).before;
	if (is_slower(&before, &slow))
		x.over_ns = MAX(x.over_ns, until_ns - from_ns);
	return x;
}

/* ---- open loops that stay slow ---- */

/* The baseline has a response that is slower than all before it less often than this. */
#define LATE_RATIO 0.1

/*
 * Rechecks the recovery @x of an open loop. After a short baseline, is_late() admits SLOWEST_FACTOR times its
 * slowest response, which hides the end of a stall. So the range of @x extends over such responses to the
 * requests that were due next, unless they are few.
 */
static struct bounded_time review_admitted(const struct history *h, const struct goodput_bins *b,
					   size_t series, struct window w, struct bounded_time x)
{
	const struct goodput_series *s = &b->v[series];
	struct error_count late = {0};
	int64_t up_ns, until_ns = 0;

	if (!s->tail.short_baseline || !is_recovered(x) || x.at_least)
		return x;
	up_ns = w.start_ns + x.ns;
	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < up_ns); i < h->n_ops;
	     i++) {
		const struct history_op o = history__op(h, i);

		if (o.return_ns > MIN(w.end_ns, up_ns + (1 + SLOWEST_FACTOR) * s->usual_ns))
			break;
		if (request__series(&o) != series || b->outcomes->result[i] != REQUEST_SUCCEEDED ||
		    o.scheduled_ns < up_ns || o.scheduled_ns > up_ns + s->usual_ns)
			continue;
		late.n++;
		if (own_time(b->outcomes, &o) <= s->usual_ns)
			continue;
		late.failed++;
		until_ns = o.return_ns - s->fastest_ns;
	}
	if (late.failed > fmax(x.ns ? 0 : 1, LATE_RATIO * late.n))
		x.over_ns = MAX(x.over_ns, until_ns - up_ns);
	return x;
}

#define TREND_PARTS 4
#define TREND_REQUESTS_MIN 5 /* in each part */

/* The requests that were due in one part of the time after a heal. */
struct trend_part {
	double n, due_ns, response_ns; /* the times are sums */
	int64_t slowest_ns;
	bool failed;
};

static bool is_served_throughout(const struct trend_part *p)
{
	return p->n >= TREND_REQUESTS_MIN && !p->failed;
}

/*
 * Returns the goodput from part @p to the next as a fraction of the load, or NAN if requests failed or
 * were too few. What is due within a time T is served within T plus the rise of the response time.
 */
static double served_fraction(const struct trend_part *p)
{
	double ns;

	if (!is_served_throughout(p) || !is_served_throughout(p + 1))
		return NAN;
	ns = p[1].due_ns / p[1].n - p->due_ns / p->n;
	return ns / fmax(1, ns + p[1].response_ns / p[1].n - p->response_ns / p->n);
}

/* Returns whether part @p and the next keep up with the load. Their means could hide a stall. */
static bool is_steady(const struct trend_part *p)
{
	return fabs(served_fraction(p) - 1) <= 1 - RECOVERED &&
	       (double)MAX(p[0].slowest_ns, p[1].slowest_ns) <=
		       fmin(p[0].response_ns / p[0].n, p[1].response_ns / p[1].n) +
			       PAUSE_S * NS_PER_S;
}

static void sum_up_trend(const struct history *h, const struct goodput_bins *b, size_t series,
			 struct window w, struct trend_part *ret)
{
	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < w.start_ns);
	     i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const enum request_result result = b->outcomes->result[i];
		struct trend_part *p;

		if (request__series(&o) != series || result == REQUEST_REPLICA_REFUSED ||
		    o.scheduled_ns < w.start_ns || o.scheduled_ns >= w.end_ns)
			continue;
		p = &ret[(o.scheduled_ns - w.start_ns) / (window__length(w) / TREND_PARTS + 1)];
		p->n++;
		p->due_ns += (double)o.scheduled_ns;
		p->response_ns += (double)(o.return_ns - o.scheduled_ns);
		p->slowest_ns = MAX(p->slowest_ns, o.return_ns - o.scheduled_ns);
		p->failed |= result != REQUEST_SUCCEEDED || b->writes->op_lost[i];
	}
}

static bool fell_behind_before(const struct history *h, const struct goodput_bins *b, size_t i)
{
	const struct request_series *s = &b->outcomes->series[i];
	struct trend_part v[TREND_PARTS] = {0};

	/* The fault may have hit the requests of the later parts. */
	sum_up_trend(h, b, i, (struct window){s->baseline_start_ns, s->baseline_end_ns}, v);
	return served_fraction(v) < RECOVERED;
}

/*
 * Rechecks @x, the result of the last heal. A service whose response time keeps rising has not
 * recovered. One whose response time is high but steady keeps up with its load.
 */
static struct bounded_time review_trend(const struct history *h, const struct goodput_bins *b,
					size_t i, struct window seen, struct bounded_time x)
{
	const struct window w = window__intersect(seen, (struct window){0, b->v[i].load_end_ns});
	struct trend_part v[TREND_PARTS] = {0}, *p = &v[TREND_PARTS - 1];
	bool falls_behind = true;
	int64_t ns;

	if (h->workloads[i / 2].closed || h->workloads[i / 2].command.exists ||
	    window__length(w) < RECOVERY_NEVER_NS)
		return x;
	sum_up_trend(h, b, i, w, v);
	if (p->response_ns <= p->n * (double)b->v[i].usual_ns)
		return x;
	for (size_t k = 0; k + 1 < TREND_PARTS; k++)
		falls_behind &= served_fraction(&v[k]) < RECOVERED;
	/* A service that was overloaded before the fault has had a growing queue all along. */
	if (falls_behind && !fell_behind_before(h, b, i))
		return TIME_NEVER;
	for (ns = p->slowest_ns; p > v && is_steady(p - 1); p--)
		ns = MAX(ns, p[-1].slowest_ns);
	ns += window__length(w) / TREND_PARTS * (p - v);
	if (ns > window__length(w) / 2 || (is_recovered(x) && x.ns <= ns))
		return x;
	return time__between(0, ns);
}

/* ---- the rate of a command ---- */

struct goodput_sums {
	double due, served;
};

static struct goodput_sums sum_bins(const struct goodput_bins *b, const struct goodput_series *s,
				    struct window w)
{
	struct goodput_sums x = {0};

	for (int64_t i = w.start_ns / b->width_ns; i < w.end_ns / b->width_ns; i++) {
		x.due += s->bins[i].due;
		x.served += s->bins[i].served;
	}
	return x;
}

/* A rate is measured over this time, and at least over that of this many requests. */
#define RATE_WINDOW_NS (3 * NS_PER_S)
#define RATE_REQUESTS 20
#define RATE_RECOVERED 0.75
/* Each shortfall was selected for its late responses, so this is strict. */
#define P_VALUE_LATE 1e-5
#define RATE_SLOWER_NS (100 * NS_PER_MS) /* more than a busy host adds to the mean */

/* Returns the successes per second of @s in @w. */
static double rate_in(const struct goodput_bins *b, const struct goodput_series *s, struct window w)
{
	return sum_bins(b, s, w).served * NS_PER_S / (double)window__length(w);
}

/* Returns the successes per second of series @i before the faults, or 0 if it is no command with a rate. */
static double command_rate(const struct history *h, const struct timing *t,
			   const struct goodput_bins *b, size_t i)
{
	const struct history_command *c = &h->workloads[i / 2].command;
	const struct window w = window__intersect(timing__active(h, t, i / 2),
						  (struct window){0, t->first_fault_ns});

	if (!c->exists || c->tests || window__length(w) < NS_PER_S)
		return 0;
	/* The load may have begun with a burst, or with a ramp. */
	return fmin(
		rate_in(b, &b->v[i], w),
		rate_in(b, &b->v[i], (struct window){w.end_ns - window__length(w) / 2, w.end_ns}));
}

/* The response times of a command, relative to a limit. */
struct response_times {
	struct error_count late;
	double sum_ns;
	bool has_outlier; /* one response that explains most of a shortfall by itself */
};

static void response_times__add(struct response_times *c, const struct goodput_series *s,
				const struct history_op *o)
{
	c->late.n++;
	c->late.failed += o->return_ns - o->scheduled_ns > s->late_ns;
	c->sum_ns += (double)(o->return_ns - o->scheduled_ns);
}

static struct response_times count_baseline(const struct history *h, const struct goodput_bins *b,
					    size_t series)
{
	struct response_times c = {0};
	struct history_op o;

	for (size_t at = 0; next_in_baseline(h, b->outcomes, series, &at, &o);)
		response_times__add(&c, &b->v[series], &o);
	return c;
}

/* A closed loop cannot lose a quarter of its rate to responses that take less than @late_ns. */
static void measure_command(const struct history *h, const struct goodput_bins *b, size_t series)
{
	const struct response_times c = count_baseline(h, b, series);

	b->v[series].late_ns = (int64_t)(c.sum_ns / fmax(1, c.late.n) / RATE_RECOVERED) + JITTER_NS;
	b->v[series].usually_late = count_baseline(h, b, series).late;
}

/*
 * Counts the requests of @series that were sent in @w, and those that it waited for since the heal at
 * @heal_ns. Other requests that were in flight at its start would be mostly slow ones in any case.
 */
static struct response_times count_sent(const struct history *h, const struct goodput_bins *b,
					size_t series, struct window w, int64_t heal_ns)
{
	const struct goodput_series *s = &b->v[series];
	/* The clients that a stall holds up may have sent their requests just before it showed. */
	const int64_t from_ns = w.start_ns - IN_FLIGHT_MARGIN_NS;
	struct response_times c = {0};

	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < from_ns);
	     i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const bool at_heal = o.scheduled_ns < heal_ns + NS_PER_S;
		const struct window waiting = {o.scheduled_ns, o.return_ns};

		if (request__series(&o) != series || o.scheduled_ns >= w.end_ns ||
		    (o.scheduled_ns < from_ns && !at_heal))
			continue;
		response_times__add(&c, s, &o);
		/* A short baseline lacks the tail. */
		c.has_outlier |=
			is_outlier(s, &o) &&
			(at_heal || s->usually_late.n >= SHORT_BASELINE ||
			 window__length(waiting) / STUCK_FACTOR > s->max_in_flight_ns) &&
			2 * window__length(window__intersect(waiting, w)) >= window__length(w);
	}
	return c;
}

/* Returns when late responses of @series were outstanding in @w, with think times of up to 1 s between them. */
static struct windows late_responses(const struct history *h, const struct goodput_bins *b,
				     size_t series, struct window w)
{
	struct windows late = {0};

	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < w.start_ns);
	     i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (request__series(&o) == series && o.scheduled_ns < w.end_ns &&
		    o.return_ns - o.scheduled_ns > b->v[series].late_ns)
			*ARRAY_ADD(late.v, late.n) = (struct window){
				MAX(o.scheduled_ns, w.start_ns), o.return_ns + NS_PER_S};
	}
	windows__merge(&late);
	/* After the last one, the command may have paused by itself. */
	for (size_t k = 0; k < late.n; k++)
		late.v[k].end_ns = MIN(late.v[k].end_ns - NS_PER_S, w.end_ns);
	return late;
}

/* A time in which a command had fewer successes than a recovery needs. */
struct shortfall {
	int64_t start_ns;
	/* When it last grew while above one and two standard deviations of random arrivals, or 0. */
	int64_t low_ns, certain_ns;
};

/* Follows the deficit from bin *@i until it is zero again, or to bin @end. @per_bin is the usual rate. */
static struct shortfall next_shortfall(const struct goodput_bins *b, size_t series, double per_bin,
				       int64_t *i, int64_t end)
{
	const int64_t first = *i;
	struct shortfall x = {first * b->width_ns};
	double deficit = 0, peak = 0;

	do {
		deficit += RATE_RECOVERED * per_bin - b->v[series].bins[(*i)++].served;
		if (deficit > peak && *i * b->width_ns - x.start_ns > DOWN_MIN_NS) {
			const double sigmas = deficit / sqrt(per_bin * (double)(*i - first - 1));

			x.low_ns = sigmas > 1 ? *i * b->width_ns : x.low_ns;
			x.certain_ns = sigmas > 2 ? x.low_ns : x.certain_ns;
		}
		peak = fmax(peak, deficit);
	} while (deficit > 0 && *i < end);
	return x;
}

/*
 * Returns whether the responses @c of a shortfall of @ns were late on average, and by enough to have held
 * back half of the missing requests, even of a single client. @per_ns is the usual rate.
 */
static bool explains_shortfall(const struct goodput_series *s, const struct response_times *c,
			       int64_t ns, double per_ns)
{
	const double usual_ns = RATE_RECOVERED * (double)(s->late_ns - JITTER_NS);

	return c->sum_ns > c->late.n * (double)s->late_ns &&
	       2 * (c->sum_ns - c->late.n * usual_ns) >= (double)ns - c->late.n / per_ns;
}

/*
 * One client of a few that hangs costs less goodput than random arrivals explain. Returns the last
 * time in @w at which such a request ended, if the successes meanwhile were too few for a closed
 * loop; or the start of @w, which is a heal. @per_s is the usual rate.
 */
static int64_t held_back_until(const struct history *h, const struct goodput_bins *b, size_t series,
			       struct window w, double per_s)
{
	const struct goodput_series *s = &b->v[series];
	int64_t until_ns = w.start_ns;

	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < w.start_ns);
	     i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const struct window hung = {MAX(o.scheduled_ns, w.start_ns), o.return_ns};

		if (o.return_ns > w.end_ns)
			break;
		if (request__series(&o) == series && is_outlier(s, &o) &&
		    hung.start_ns < until_ns + FINAL_NS &&
		    window__length(hung) > IN_FLIGHT_MARGIN_NS &&
		    rate_in(b, s, hung) < RECOVERED_CLOSED * per_s)
			until_ns = o.return_ns;
	}
	return until_ns;
}

/*
 * A command may be a closed loop, whose clients send nothing while they wait. So while late responses
 * are outstanding, its successes are compared with its usual rate, in a cumulative sum of their own.
 * Returns when, from the heal at the start of @w, that last rose for longer than a pause.
 *
 * If the response times do not explain that, the command has lowered its load by itself. If random
 * arrivals or the usual tail of the response times may explain it, the result is an upper bound.
 */
static struct bounded_time command_stall(const struct history *h, const struct timing *t,
					 const struct goodput_bins *b, size_t series,
					 struct window w)
{
	const double per_bin = command_rate(h, t, b, series) * (double)b->width_ns / NS_PER_S;
	const struct goodput_series *s = &b->v[series];
	_cleanup_(cleanup_windows) struct windows late = {0};
	int64_t low_ns = w.start_ns, certain_ns = w.start_ns;
	struct bounded_time x;

	if (per_bin && !s->late_ns)
		measure_command(h, b, series);
	if (per_bin)
		late = late_responses(h, b, series, w);
	for (size_t k = 0; k < late.n; k++) {
		const int64_t end = late.v[k].end_ns / b->width_ns;

		for (int64_t i = late.v[k].start_ns / b->width_ns;
		     i < end && i * b->width_ns - low_ns < FINAL_NS;) {
			const struct shortfall part = next_shortfall(b, series, per_bin, &i, end);
			struct response_times c;

			if (!part.low_ns)
				continue;
			c = count_sent(h, b, series, (struct window){part.start_ns, part.low_ns},
				       w.start_ns);
			if (!explains_shortfall(s, &c, part.low_ns - part.start_ns,
						per_bin / (double)b->width_ns))
				continue;
			low_ns = part.low_ns;
			if (c.has_outlier || fisher__test(c.late, s->usually_late) < P_VALUE_LATE)
				certain_ns = MAX(certain_ns, part.certain_ns);
		}
	}
	if (per_bin)
		low_ns = MAX(low_ns,
			     held_back_until(h, b, series, w, command_rate(h, t, b, series)));
	/* Only one bound can be reported, and the lower one says more if most of the time is certain. */
	x = time__between(certain_ns - w.start_ns, low_ns - w.start_ns);
	x.at_least =
		w.end_ns - certain_ns < DOWN_MIN_NS || (x.at_most && x.under_ns < time__low(x));
	return x;
}

/* ---- all series and heals ---- */

static int64_t effect_length(int64_t recovery_ns)
{
	if (recovery_ns == HISTORY_NEVER || recovery_ns < EFFECT_MIN_NS)
		return EFFECT_MIN_NS;
	return recovery_ns < EFFECT_MAX_NS ? recovery_ns : EFFECT_MAX_NS;
}

/* Failures at a constant rate pause for this many mean intervals once in e^5 times. */
#define CEASED_INTERVALS 5

/*
 * Returns for how long requests failed from the heal at the start of @w, if they were seen to cease
 * within EFFECT_MAX_NS; otherwise 0. A few such failures must not be judged worse than an outage of
 * the same length.
 */
static int64_t transient_failures(const struct goodput_bins *b, const struct goodput_series *s,
				  struct window w)
{
	const int64_t end_ns = MIN(w.end_ns, s->load_end_ns);
	int64_t n = 0, failing_ns = 0, ceased_ns = 0;

	for (int64_t at = w.start_ns; at < end_ns && failing_ns <= EFFECT_MAX_NS;
	     at += b->width_ns) {
		if (s->bins[at / b->width_ns].failed) {
			n++;
			failing_ns = at + b->width_ns - w.start_ns;
		} else if (n && at - w.start_ns - failing_ns >=
					MAX(DOWN_MIN_NS, CEASED_INTERVALS * failing_ns / n)) {
			ceased_ns = failing_ns;
		}
	}
	return ceased_ns;
}

static void record_recovery(struct recovery *r, size_t series, struct bounded_time x,
			    int64_t heal_ns, enum recovery_end end)
{
	time__raise(&r->by_workload[series / 2], x);
	if (!time__raise(&r->time, x))
		return;
	r->workload = (int)(series / 2);
	r->of_reads = series % 2;
	r->heal_ns = heal_ns;
	r->end = end;
}

bool recovery__stops_early(const struct history *h, const struct timing *t, size_t workload)
{
	return timing__active(h, t, workload).end_ns <= t->end_ns - TAIL_MIN_NS;
}

/* The timeline goes on after the planned duration, until the last request in flight has ended. */
static bool lasts_to_the_end(const struct history *h, const struct timing *t, struct window fault)
{
	if (h->duration_ns > 0 && t->end_ns >= h->duration_ns)
		return fault.end_ns > h->duration_ns - PLANNED_END_NS;
	return fault.end_ns > t->end_ns - TAIL_MIN_NS;
}

/* Returns the time from heal @k until the next fault or the end of the run. */
static struct window after_fault(const struct timing *t, size_t k)
{
	const int64_t next = k + 1 < t->faults.n ? t->faults.v[k + 1].start_ns : t->end_ns;

	return (struct window){t->faults.v[k].end_ns, next < t->end_ns ? next : t->end_ns};
}

/* Returns the recovery time of series @i as if there had been a heal at the start of @w. */
static struct bounded_time recovery_in(const struct history *h, const struct timing *t,
				       const struct goodput_bins *b, size_t i, struct window w,
				       bool last)
{
	const struct cusum c = cusum__init(&b->v[i], h->workloads[i / 2].closed,
					   timing__active(h, t, i / 2), w.start_ns);

	return after_heal(b, &b->v[i], c, w, last);
}

/* Records the result @x of the heal before @seen. Returns the time to report if it recovers later. */
static struct bounded_time record_heal(struct goodput_series *s, struct window seen, bool last,
				       struct bounded_time x)
{
	const struct window w = demand__observed(s->demand, seen);
	struct bounded_time most;

	if (x.ns == HISTORY_NONE)
		return x;
	if (is_recovered(x)) {
		s->down_ns = s->confirmed_down_ns = 0;
		s->unrecovered = time__exact(0);
		return x;
	}
	s->down_ns += w.end_ns - w.start_ns;
	if (w.end_ns - w.start_ns >= INTERVAL_MIN_NS &&
	    (x.ns >= window__length(w) || window__length(seen) - x.ns < DOWN_MIN_NS))
		s->confirmed_down_ns += w.end_ns - w.start_ns;
	time__raise(&s->unrecovered, x);
	if (s->confirmed_down_ns >= RECOVERY_NEVER_NS &&
	    w.end_ns - w.start_ns < s->confirmed_down_ns)
		s->unrecovered = TIME_NEVER;
	if (last)
		return x;
	x.ns = x.ns == HISTORY_NEVER ? window__length(w) : x.ns;
	/* The service may have been down for all of the idle time that follows. */
	most = until_next_demand(s->demand, w.start_ns, w.start_ns + x.ns);
	if (window__length(seen) < DOWN_MIN_NS)
		return time__exact(x.ns);
	return most.ns < DOWN_MIN_NS ? most : time__at_least(x.ns);
}

static bool has_failures(const struct goodput_bins *b, size_t i, struct window w)
{
	for (int64_t at = MAX(w.start_ns, 0); at < w.end_ns; at += b->width_ns)
		if (b->v[i].bins[at / b->width_ns].failed)
			return true;
	return false;
}

/* Returns whether @x rests only on responses that were slower than those of a censored baseline. */
static bool lacks_baseline(const struct goodput_bins *b, size_t i, struct window seen,
			   struct bounded_time x)
{
	const struct request_series *s = b->outcomes->series;

	if (is_recovered(x))
		seen.end_ns = MIN(seen.end_ns, seen.start_ns + x.ns);
	seen.start_ns += window__length(seen) / 2;
	return x.ns != HISTORY_NONE && (s[i].censored || s[i ^ 1].censored) &&
	       !has_failures(b, i, seen);
}

/* A closed loop slows down if the service accepts the requests that it used to reject at once. */
static struct bounded_time review_closed(const struct goodput_bins *b, size_t i, struct window seen,
					 struct bounded_time x)
{
	const struct window w = window__intersect(seen, (struct window){0, b->v[i].load_end_ns});
	const int64_t ns = window__length(w) / TREND_PARTS;

	if (is_recovered(x) || ns < DOWN_MIN_NS)
		return x;
	/* The burst of a full token bucket can hide a stall in one part, so the bound includes the first that is tested. */
	for (int64_t k = 1; k < TREND_PARTS; k++) {
		const struct window part = {w.start_ns + k * ns, w.start_ns + (k + 1) * ns};

		if (!rejections__have_become_goodput(&b->v[i].rejections, part) ||
		    has_failures(b, i, part))
			return x;
	}
	return time__between(0, 2 * ns);
}

/* While the clients only wait to retransmit, the service may have been back at any time. */
static struct bounded_time review_backoff(const struct history *h, const struct goodput_bins *b,
					  size_t i, struct window seen, struct bounded_time x)
{
	seen.end_ns = MIN(seen.end_ns, b->v[i].load_end_ns);
	if (is_recovered(x) && !x.at_least &&
	    demand__may_be_backoff(h, i / 2,
				   (struct window){seen.start_ns, seen.start_ns + x.ns}) &&
	    x.ns >= RECOVERY_NEVER_NS)
		return time__between(0, x.ns);
	if (x.ns == HISTORY_NEVER && demand__may_be_backoff(h, i / 2, seen))
		return time__open(window__length(seen));
	return x;
}

/*
 * Returns the weight of a request of the closed loop @series at @t_ns, by the least-squares line through
 * those of its baseline; or 0 unless they rose significantly.
 */
static double extrapolate_weight(const struct history *h, const struct goodput_bins *b,
				 size_t series, int64_t t_ns)
{
	const int64_t start_ns = b->outcomes->series[series].baseline_start_ns;
	double n = 0, x = 0, y = 0, xx = 0, xy = 0, yy = 0;
	struct history_op o;

	for (size_t at = 0; next_in_baseline(h, b->outcomes, series, &at, &o);) {
		const double ns = (double)(o.return_ns - start_ns),
			     weight = outcomes__weight(b->outcomes, &o);

		if (ns < 0)
			continue;
		n++;
		x += ns;
		y += weight;
		xx += ns * ns;
		xy += ns * weight;
		yy += weight * weight;
	}
	if (n < RATE_REQUESTS)
		return 0;
	xx -= x * x / n;
	xy -= x * y / n;
	yy -= y * y / n;
	/* This is the t-test of the slope. */
	if (xy <= 0 || xy * xy * (n - 2) < SIGNIFICANT * SIGNIFICANT * (xx * yy - xy * xy))
		return 0;
	return y / n + xy / xx * ((double)(t_ns - start_ns) - x / n);
}

/*
 * A service may slow down as its data grow. Returns whether series @i did so in its baseline, still
 * does in the second half of @seen, and would have recovered if it were compared with that trend.
 */
static bool follows_trend(const struct history *h, const struct goodput_bins *b, size_t i,
			  struct window seen)
{
	const int64_t quarter_ns = window__length(seen) / 4;
	const struct window half = {seen.end_ns - 2 * quarter_ns, seen.end_ns};
	struct sparse_series x;
	double expected, rise, mean, noise;

	if (!h->workloads[i / 2].closed || has_failures(b, i, half))
		return false;
	x = sum_up(h, b, i, half, true);
	expected = extrapolate_weight(h, b, i, seen.end_ns - quarter_ns);
	rise = extrapolate_weight(h, b, i, seen.end_ns - quarter_ns / 2) - expected;
	if (x.stuck || !x.late.n)
		return false;
	mean = x.after.sum / x.after.n;
	noise = SIGNIFICANT * mean * sqrt(relative_spread(&x.after)) / x.after.n;
	/* Data grow more slowly as the service does, so a fifth of the rise suffices. */
	return RECOVERED_CLOSED * mean < expected &&
	       x.late.sum / x.late.n - mean + noise > rise / 5;
}

static void analyze_heal(const struct history *h, const struct timing *t,
			 const struct goodput_bins *b, size_t k, struct recovery *r)
{
	const bool last = k + 1 == t->faults.n || t->faults.v[k + 1].start_ns >= t->end_ns;
	const struct window w = after_fault(t, k);
	struct bounded_time longest = TIME_NONE;
	int64_t failing_ns = 0;

	for (size_t i = 0; i < b->n; i++) {
		struct goodput_series *s = &b->v[i];
		const struct window active = timing__active(h, t, i / 2);
		const struct window seen = window__intersect(w, active);
		const bool ends = last || seen.end_ns < w.end_ns;
		enum recovery_end end = RECOVERY_OBSERVED;
		struct bounded_time x, stall;

		/* Only a workload that runs at the heal, and for a while after it, sees the recovery. */
		if (active.start_ns > w.start_ns || !window__exists(active) ||
		    (seen.end_ns < w.end_ns && window__length(seen) < TAIL_MIN_NS))
			continue;
		if (!s->bins || w.start_ns < 0 || (last && lasts_to_the_end(h, t, t->faults.v[k])))
			continue;
		x = review_spread(h, b, i, seen, recovery_in(h, t, b, i, seen, ends));
		if ((ends || window__length(seen) >= INTERVAL_MIN_NS) && !is_recovered(x))
			x = review_sparse(h, t, b, i, seen, ends, x);
		if (ends)
			x = review_trend(h, b, i, seen, x);
		x = review_slow_tail(h, b, i, seen, review_closed(b, i, seen, x));
		x = review_backoff(h, b, i, seen, review_admitted(h, b, i, seen, x));
		stall = command_stall(h, t, b, i, seen);
		r->stall_ns = MAX(r->stall_ns, stall.at_least ? time__low(stall) : stall.ns);
		if (stall.ns && is_recovered(x))
			time__raise(&x, stall);
		if (lacks_baseline(b, i, seen, x)) {
			r->censored |= !is_recovered(x);
			x.under_ns = x.ns;
			x.at_most = time__is_coarse(0, x.ns);
			x = is_recovered(x) ? x : time__open(0);
		}
		if (x.ns == HISTORY_NEVER && follows_trend(h, b, i, seen)) {
			r->trend = true;
			x = time__open(0);
		}
		failing_ns = MAX(failing_ns, transient_failures(b, s, seen));
		if (!ends && !is_recovered(x))
			end = RECOVERY_NEXT_FAULT;
		x = record_heal(s, seen, ends, x);
		/* Whether this remains a bound is up to check_early_stop(). */
		if (x.open && recovery__stops_early(h, t, i / 2)) {
			x = time__exact(x.ns);
			end = RECOVERY_WORKLOAD_ENDED;
		}
		time__raise(&longest, x);
		record_recovery(r, i, x, w.start_ns, end);
	}
	/* A recovery that the end has cut short leaves no last few requests to give an error rate. */
	if (longest.open && longest.ns > window__length(w) - DOWN_MIN_NS)
		failing_ns = MAX(failing_ns, effect_length(window__length(w)));
	r->effect_end_ns[k] = w.start_ns + MAX(effect_length(time__low(longest)), failing_ns);
	if (k && r->effect_end_ns[k] < r->effect_end_ns[k - 1])
		r->effect_end_ns[k] = r->effect_end_ns[k - 1];
}

/* Like recovery_in(), but the errors that a background fault caused in @before are normal. */
static struct bounded_time recovery_under(const struct history *h, const struct timing *t,
					  const struct goodput_bins *b, size_t i,
					  struct window before, struct window w)
{
	struct goodput_series s = b->v[i];
	struct cusum c;

	s.due = s.served = s.dropped = 0;
	for (int64_t k = before.start_ns > 0 ? before.start_ns / b->width_ns : 0;
	     k < (before.end_ns - s.max_in_flight_ns) / b->width_ns; k++) {
		s.due += s.bins[k].due;
		s.served += s.bins[k].served;
	}
	s.served = fmin(s.served, s.due);
	c = cusum__init(&s, h->workloads[i / 2].closed || is_saturated(&b->v[i]),
			timing__active(h, t, i / 2), w.start_ns);
	return after_heal(b, &b->v[i], c, w, w.end_ns == t->end_ns);
}

static void record_masked(struct recovery *r, size_t series, int64_t heal_ns, bool to_end)
{
	record_recovery(r, series, time__open(0), heal_ns, RECOVERY_OBSERVED);
	r->masked_ns = heal_ns;
	r->masked_to_end |= to_end;
}

/*
 * Judges a service that worked under a background fault before the other faults. If it works under it
 * again, that is its recovery. If it comes back as soon as the background ends, that was the cause.
 * Otherwise either may be: a fault can take effect late, as when a cache expires.
 */
static void analyze_inner_heal(const struct history *h, const struct timing *t,
			       const struct goodput_bins *b, const struct inner_heal *heal,
			       struct recovery *r)
{
	for (size_t i = 0; i < b->n; i++) {
		const struct window active = timing__active(h, t, i / 2);
		const struct window before = window__intersect(heal->before, active);
		const struct window w =
			window__intersect(heal->after, (struct window){0, active.end_ns});
		const bool last = w.end_ns == t->end_ns;
		struct bounded_time x;

		if (!b->v[i].bins || window__length(w) < TAIL_MIN_NS)
			continue;
		/* Even if the background was never alone, a full recovery under it is one. */
		if (window__length(before) < HEALTHY_NS) {
			x = recovery_in(h, t, b, i, w, last);
			if (!heal->outage && active.start_ns < w.start_ns && is_recovered(x) &&
			    w.start_ns + x.ns < heal->clear_ns)
				record_recovery(r, i, x, w.start_ns, RECOVERY_OBSERVED);
			continue;
		}
		x = recovery_in(h, t, b, i, before, false);
		/* Goodput that the background has lowered also varies, so this is only an upper bound. */
		if (!is_recovered(x) || time__low(x) > window__length(before) / 2) {
			x = recovery_under(h, t, b, i, before, w);
			if (!heal->outage && is_recovered(x) && w.start_ns + x.ns < heal->clear_ns)
				record_recovery(r, i, time__between(0, x.ns), w.start_ns,
						RECOVERY_OBSERVED);
			continue;
		}
		/* A relapse after the end of the background belongs to that heal. */
		x = recovery_under(h, t, b, i, before,
				   (struct window){w.start_ns, MIN(w.end_ns, heal->clear_ns)});
		if (!is_recovered(x) || w.start_ns + x.ns + INTERVAL_MIN_NS > heal->clear_ns)
			x = recovery_under(h, t, b, i, before, w);
		if (is_recovered(x) && w.start_ns + x.ns < heal->clear_ns)
			record_recovery(r, i, x, w.start_ns, RECOVERY_OBSERVED);
		if (x.ns == HISTORY_NONE ||
		    (is_recovered(x) && w.start_ns + time__low(x) - AT_ONCE_NS < heal->clear_ns))
			continue;
		record_masked(r, i, w.start_ns, last && x.ns == HISTORY_NEVER);
	}
}

/* Returns whether a service normally works under all the faults that are active in @w. */
static bool are_mild(const struct history *h, struct window w)
{
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		if (!f->mild && windows__overlap(&f->actual, w))
			return false;
	return true;
}

/*
 * A fault on packets may begin during an outage or right after it, and outlast it. If the service comes back in that time,
 * the last heal does not show how long it took. Either fault may have kept it down, so that is an upper bound.
 * It is one even if the service comes back later, unless that fault is severe enough to explain an outage.
 */
static void check_outlasted_heal(const struct history *h, const struct timing *t,
				 const struct goodput_bins *b, struct window outage,
				 struct recovery *r)
{
	const struct window w = timing__outlasting(h, t, outage);
	const int64_t heal_ns = w.start_ns;
	const size_t next = windows__after(&t->foreground, w.end_ns);
	const int64_t next_ns =
		next < t->foreground.n ? MAX(t->foreground.v[next].start_ns, w.end_ns) : t->end_ns;
	const bool mild = are_mild(h, w);

	if (window__length(w) < (mild ? HEALTHY_NS : INTERVAL_MIN_NS))
		return;
	for (size_t i = 0; i < b->n; i++) {
		const struct window active = timing__active(h, t, i / 2);
		struct bounded_time x;

		if (!b->v[i].bins || active.start_ns > w.start_ns || active.end_ns < w.end_ns)
			continue;
		x = recovery_in(h, t, b, i, w, false);
		/* The proof of a late recovery needs the time after the other fault too. */
		if (!is_recovered(x))
			x = recovery_in(h, t, b, i,
					(struct window){heal_ns, MIN(next_ns, t->end_ns)}, false);
		if (is_recovered(x) && x.ns >= DOWN_MIN_NS &&
		    (x.ns + b->v[i].usual_ns <= window__length(w) || mild) &&
		    has_failures(b, i, (struct window){heal_ns, heal_ns + x.ns}))
			record_recovery(r, i, time__between(0, x.ns), heal_ns, RECOVERY_OBSERVED);
	}
}

/*
 * Returns the time from the last heal until the end of the run, if faults on packets mask that heal
 * and were never active alone before it, so that analyze_inner_heal() has nothing to compare with.
 */
static struct window masked_tail(const struct history *h, const struct timing *t)
{
	struct window tail = {0, t->end_ns};
	int64_t began_ns = INT64_MIN;

	for (size_t i = 0; i < h->n_faults; i++)
		for (size_t k = 0; k < h->faults[i].actual.n; k++) {
			const struct history_fault *f = &h->faults[i];
			const struct window *w = &f->actual.v[k];

			if (!lasts_to_the_end(h, t, *w))
				tail.start_ns =
					w->end_ns > tail.start_ns ? w->end_ns : tail.start_ns;
			else if (history_fault__is_outage(f))
				return (struct window){0, 0};
			else if (w->start_ns > began_ns)
				began_ns = w->start_ns;
		}
	for (size_t k = 0; k < t->n_inner_heals; k++)
		if (t->inner_heals[k].after.start_ns == tail.start_ns &&
		    window__length(t->inner_heals[k].before) >= HEALTHY_NS)
			return (struct window){0, 0};
	return began_ns > INT64_MIN && began_ns < tail.start_ns ? tail : (struct window){0, 0};
}

/* Such faults may explain errors, but a service that serves nothing may not have survived the others. */
static void check_masked_heal(const struct history *h, const struct timing *t,
			      const struct goodput_bins *b, struct recovery *r)
{
	const struct window w = masked_tail(h, t);

	for (size_t i = 0; i < b->n && window__length(w) >= RECOVERY_NEVER_NS; i++) {
		const struct goodput_series *s = &b->v[i];
		double due = 0, served = 0;

		for (int64_t at = w.end_ns - RECOVERY_NEVER_NS; s->bins && at < w.end_ns;
		     at += b->width_ns) {
			due += s->bins[at / b->width_ns].due;
			served += s->bins[at / b->width_ns].served;
		}
		if (due > LIMIT_REQUESTS && !served)
			record_masked(r, i, w.start_ns, true);
	}
}

/* ---- workloads that end before the run ---- */

/*
 * The record does not have the URL of an HTTP workload. One that runs beside @a probably has another,
 * so only one that follows it counts.
 */
static bool same_service(const struct history_workload *a, const struct history_workload *b)
{
	size_t shared = 0;

	if (!a->system || !b->system || strcmp(a->system, b->system) != 0 ||
	    a->target != b->target || b->command.exists)
		return false;
	if (!strcmp(a->system, "http") && b->active.start_ns < a->active.end_ns)
		return false;
	for (size_t i = 0; i < a->nodes.n; i++)
		for (size_t k = 0; k < b->nodes.n; k++)
			shared += a->nodes.v[i] == b->nodes.v[k];
	return shared >= a->nodes.n;
}

/* Returns from when on the reads and the writes of @workload were served in @w, or HISTORY_NONE. */
static int64_t served_from(const struct history *h, const struct timing *t,
			   const struct goodput_bins *b, size_t workload, struct window w)
{
	struct bounded_time x = TIME_NONE;

	w = window__intersect(w, timing__active(h, t, workload));
	for (size_t i = 2 * workload; i < 2 * workload + 2; i++)
		if (b->v[i].bins && window__length(w) >= TAIL_MIN_NS)
			time__raise(&x, recovery_in(h, t, b, i, w, w.end_ns == t->end_ns));
	return is_recovered(x) ? w.start_ns + x.ns : HISTORY_NONE;
}

/* Returns when another workload showed the recovery of @workload's service, from heal @k on. */
static int64_t recovery_seen_by_other(const struct history *h, const struct timing *t,
				      const struct goodput_bins *b, size_t workload, size_t k)
{
	const struct window later = {h->workloads[workload].active.end_ns, t->end_ns};
	int64_t first = HISTORY_NONE;

	for (; k < t->faults.n && first == HISTORY_NONE; k++)
		for (size_t i = 0; i < h->n_workloads; i++) {
			const struct window w = window__intersect(after_fault(t, k), later);
			int64_t at;

			if (!same_service(&h->workloads[workload], &h->workloads[i]))
				continue;
			at = served_from(h, t, b, i, w);
			if (at != HISTORY_NONE && (first == HISTORY_NONE || at < first))
				first = at;
		}
	return first;
}

/* Returns whether series @i had failures in @w, and had not recovered from them at its end. */
static bool ends_failing(const struct history *h, const struct timing *t,
			 const struct goodput_bins *b, size_t i, struct window w)
{
	return has_failures(b, i, w) && !is_recovered(recovery_in(h, t, b, i, w, true));
}

/* Decides what it means that series @i stopped early. Clears its @down_ns if it has recovered. */
static void check_early_stop(const struct history *h, const struct timing *t,
			     const struct goodput_bins *b, size_t i, struct recovery *r)
{
	const struct window active = timing__active(h, t, i / 2);
	struct goodput_series *s = &b->v[i];
	struct window fault, tail;
	int64_t recovered_ns;
	size_t k = 0;

	while (k + 1 < t->faults.n && t->faults.v[k + 1].start_ns < active.end_ns)
		k++;
	fault = t->faults.v[k];
	tail = window__intersect(active, (struct window){fault.start_ns, t->end_ns});
	if (s->unrecovered.ns == HISTORY_NEVER || lasts_to_the_end(h, t, fault))
		return;
	/* The workload did not end, but its record did, which is a reason of its own. */
	if (active.end_ns == timing__record_end(t, i / 2)) {
		if (s->down_ns || active.end_ns - fault.end_ns < TAIL_MIN_NS || k + 1 < t->faults.n)
			record_recovery(r, i, time__open(0), fault.end_ns, RECOVERY_OBSERVED);
		return;
	}
	/* analyze_heal() has judged a workload that went on for long enough after the heal. */
	if (s->down_ns < TAIL_MIN_NS &&
	    (active.end_ns - fault.end_ns >= TAIL_MIN_NS || !ends_failing(h, t, b, i, tail)))
		return;
	recovered_ns = recovery_seen_by_other(h, t, b, i / 2, k);
	if (recovered_ns == HISTORY_NONE) {
		r->unfinished = (int)(i / 2);
		r->low_rate = false;
		record_recovery(r, i, time__open(0), fault.end_ns, RECOVERY_OBSERVED);
		return;
	}
	s->down_ns = 0;
	if (active.end_ns - fault.end_ns >= TAIL_MIN_NS && recovered_ns < after_fault(t, k).end_ns)
		record_recovery(r, i, time__exact(recovered_ns - fault.end_ns), fault.end_ns,
				RECOVERY_WORKLOAD_ENDED);
}

/* Returns whether the success ratio of @after is below that of a recovery, beyond chance. */
static bool is_worse(struct goodput_sums before, struct goodput_sums after)
{
	const double p = fmin(1, (before.served + after.served) / (before.due + after.due));

	return RECOVERED * before.served / before.due - after.served / after.due >
	       SIGNIFICANT * sqrt(p * (1 - p) * (1 / before.due + 1 / after.due));
}

/*
 * Returns whether series @i is served at the end of @rest, which follows a heal, and no worse than
 * under the background faults alone. So it is if a server stays dead and an operator acts.
 */
static bool is_as_under_background(const struct history *h, const struct timing *t,
				   const struct goodput_bins *b, size_t i, struct window rest)
{
	const struct window late = {rest.end_ns - window__length(rest) / 2, rest.end_ns};
	const struct goodput_sums after = sum_bins(b, &b->v[i], late);

	for (size_t k = 0; k < t->n_inner_heals && after.due && after.served; k++) {
		const struct inner_heal *x = &t->inner_heals[k];
		const struct window w = window__intersect(x->before, timing__active(h, t, i / 2));
		struct goodput_sums before;

		if (x->after.start_ns != rest.start_ns || window__length(w) < HEALTHY_NS)
			continue;
		before = sum_bins(b, &b->v[i], w);
		return before.due && !is_worse(before, after);
	}
	return false;
}

/*
 * If the last fault begins before series @i has recovered from the heal before it, and leaves it
 * failing, nothing shows that the service would have recovered.
 */
static void check_adjacent_fault(const struct history *h, const struct timing *t,
				 const struct goodput_bins *b, size_t i, struct recovery *r)
{
	int64_t heal_ns = HISTORY_NONE;
	struct window rest;

	if (!t->faults.n)
		return;
	for (size_t f = 0; f < h->n_faults; f++)
		for (size_t k = 0; k < h->faults[f].actual.n; k++) {
			const struct window w = h->faults[f].actual.v[k];

			if (window__exists(w) && !lasts_to_the_end(h, t, w) && w.end_ns > heal_ns)
				heal_ns = w.end_ns;
		}
	if (heal_ns == HISTORY_NONE || r->time.ns == HISTORY_NEVER ||
	    (r->by_workload[i / 2].ns != HISTORY_NONE &&
	     (r->end != RECOVERY_NEXT_FAULT || r->heal_ns != heal_ns)))
		return;
	rest = window__intersect((struct window){heal_ns, t->end_ns}, timing__active(h, t, i / 2));
	if (window__length(rest) < DOWN_MIN_NS ||
	    !lasts_to_the_end(h, t, t->faults.v[t->faults.n - 1]) ||
	    !ends_failing(h, t, b, i, rest) || is_as_under_background(h, t, b, i, rest))
		return;
	record_masked(r, i, heal_ns, true);
}

/* The recovery from an earlier fault is only a lower bound if a later one leaves series @i failing. */
static void check_unhealed(const struct history *h, const struct timing *t,
			   const struct goodput_bins *b, size_t i, struct recovery *r)
{
	const struct window active = timing__active(h, t, i / 2);

	if (r->by_workload[i / 2].ns == HISTORY_NONE || r->time.ns == HISTORY_NEVER)
		return;
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		struct window w;

		if (!f->actual.n)
			continue;
		w = f->actual.v[f->actual.n - 1];
		if (w.start_ns < r->heal_ns || !lasts_to_the_end(h, t, w))
			continue;
		w = window__intersect(w, active);
		if (window__length(w) < DOWN_MIN_NS || !ends_failing(h, t, b, i, w))
			continue;
		if (!r->time.open)
			r->unhealed = f;
		record_recovery(r, i, time__open(0), r->heal_ns, RECOVERY_OBSERVED);
	}
}

/* ---- commands whose requests may hang ---- */

/* Returns the mean response time of the requests of @workload that succeeded in @w, or 0. */
static double mean_latency_ns(const struct history *h, size_t workload, struct window w)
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

/* Returns whether responses were much slower in @last than @before, as they are not in a ramp-down. */
static bool has_slowed(const struct history *h, size_t workload, struct window before,
		       struct window last)
{
	const double usual_ns = mean_latency_ns(h, workload, before);

	return mean_latency_ns(h, workload, last) > fmax(2 * usual_ns, usual_ns + RATE_SLOWER_NS);
}

/*
 * Returns whether the load of command series @i ends in @after with a low rate, while requests hang.
 * Its other clients may still reach the @baseline rate now and then.
 */
static bool ends_with_hung_clients(const struct history *h, const struct goodput_bins *b, size_t i,
				   struct window after, double baseline)
{
	const int64_t end_ns = MIN(after.end_ns, b->outcomes->series[i].load_end_ns);
	const struct window w = {MAX(after.start_ns, end_ns - FINAL_NS), end_ns};
	const double expected = baseline * SECONDS(window__length(w));
	const double served = sum_bins(b, &b->v[i], w).served;
	int64_t hung_ns = 0, failures = 0, last_ns = HISTORY_NONE;

	if (window__length(w) < RECOVERY_NEVER_NS || served >= RECOVERED * expected)
		return false;
	for (size_t k = LOWER_BOUND(h->n_ops, n, history__op(h, n).return_ns < w.start_ns);
	     k < h->n_ops; k++) {
		const struct history_op o = history__op(h, k);
		const struct window waiting = {o.scheduled_ns, o.return_ns};

		if (request__series(&o) != i || o.scheduled_ns < after.start_ns ||
		    !is_outlier(&b->v[i], &o))
			continue;
		hung_ns += window__length(window__intersect(waiting, w));
		last_ns = MAX(last_ns, o.return_ns);
		failures += !request__is_served(&o);
	}
	if (4 * hung_ns < 3 * window__length(w) || last_ns < end_ns - RATE_WINDOW_NS)
		return false;
	/* A low rate may be chance, but not together with timeouts that the baseline did not have. */
	return (failures >= 2 && b->v[i].served == b->v[i].due) ||
	       served < fmin(RECOVERED_CLOSED * expected, expected - SIGNIFICANT * sqrt(expected));
}

static void record_low_rate(struct recovery *r, size_t series, int64_t heal_ns)
{
	r->unfinished = (int)(series / 2);
	r->low_rate = true;
	record_recovery(r, series, time__open(0), heal_ns, RECOVERY_OBSERVED);
	/* The requests in flight at the heal can explain a shorter time, so it is no lower bound. */
	if (r->time.ns < DOWN_MIN_NS)
		r->time.ns = r->by_workload[series / 2].ns = 0;
}

/*
 * A command reports only the requests that have ended, so all of them may succeed while most of its
 * clients hang. Its rate shows that, but a command may also lower its load on purpose, so the
 * recovery is only unknown. Tests differ too much in length to have a rate.
 */
static void check_command_rate(const struct history *h, const struct timing *t,
			       const struct goodput_bins *b, size_t i, struct recovery *r)
{
	const struct history_command *c = &h->workloads[i / 2].command;
	const struct window active = timing__active(h, t, i / 2);
	const struct window before =
		window__intersect(active, (struct window){0, t->first_fault_ns});
	const struct goodput_series *s = &b->v[i];
	const double baseline = command_rate(h, t, b, i);
	struct window after, last;
	double expected;
	int64_t width, from_ns;
	size_t k = 0;

	while (k + 1 < t->faults.n && t->faults.v[k + 1].end_ns <= active.end_ns - RATE_WINDOW_NS)
		k++;
	after = window__intersect(active, after_fault(t, k));
	if (!baseline || window__length(after) < RATE_WINDOW_NS)
		return;
	if (ends_with_hung_clients(h, b, i, after, baseline))
		return record_low_rate(r, i, after.start_ns);
	expected = baseline * (double)window__length(after) / NS_PER_S;
	/* Random arrivals may fall short by three standard deviations. */
	if (expected < RATE_REQUESTS || rate_in(b, s, after) > baseline * (1 - 3 / sqrt(expected)))
		return;
	width = (int64_t)fmax(RATE_WINDOW_NS, RATE_REQUESTS / baseline * NS_PER_S);
	/* Unless the end may be a ramp-down, an earlier good rate is no lasting recovery. */
	last = window__intersect(after, (struct window){after.end_ns - width, after.end_ns});
	from_ns =
		c->full_load || has_slowed(h, i / 2, before, last) ? last.start_ns : after.start_ns;
	for (int64_t end = after.end_ns; end - width >= from_ns; end -= width / 6)
		if (rate_in(b, s, (struct window){end - width, end}) >= RATE_RECOVERED * baseline)
			return;
	record_low_rate(r, i, after.start_ns);
}

static bool has_final_reads(const struct history_workload *w)
{
	const char *check = w->check ?: "none";

	return strcmp(check, "none") != 0 && strcmp(check, "session") != 0 &&
	       strcmp(check, "lock") != 0;
}

/*
 * Plain requests that all stop before the last heal say nothing about it, whatever earlier heals have
 * shown. With final reads, a command or a probe, the user has chosen other evidence.
 */
static void check_last_heal(const struct history *h, const struct timing *t, struct recovery *r)
{
	struct window last;
	size_t latest = 0;

	if (!t->faults.n || !h->n_workloads || h->n_probes || h->n_roles || r->unfinished >= 0 ||
	    r->time.ns == HISTORY_NEVER)
		return;
	last = t->faults.v[t->faults.n - 1];
	for (size_t i = 0; i < h->n_workloads; i++) {
		const struct history_workload *w = &h->workloads[i];

		if (w->command.exists || has_final_reads(w) || w->active.end_ns > last.end_ns)
			return;
		latest = w->active.end_ns > h->workloads[latest].active.end_ns ? i : latest;
	}
	if (lasts_to_the_end(h, t, last))
		return;
	r->unfinished = (int)latest;
	r->before_heal = true;
	record_recovery(r, 2 * latest, time__open(0), last.end_ns, RECOVERY_OBSERVED);
}

/* A busy host adds less than this to the mean response time. */
#define SLOWDOWN_MIN_NS (20 * NS_PER_MS)

/*
 * A closed loop can lose most of its goodput without a failure, after its recovery has become final.
 * That may be a late effect of the fault, or one of the load, so the recovery is only unknown.
 */
static void check_late_slowdown(const struct history *h, const struct timing *t,
				const struct goodput_bins *b, size_t i, struct recovery *r)
{
	const int64_t end_ns = MIN(b->v[i].load_end_ns, t->end_ns);
	const int64_t heal_ns = t->faults.v[t->faults.n - 1].end_ns;
	const struct request_series *series = &b->outcomes->series[i];
	const struct window last = {end_ns - RECOVERY_NEVER_NS, end_ns};

	if (!h->workloads[i / 2].closed || !is_recovered(r->time) || series->censored ||
	    b->v[i].rejections.bins || end_ns - FINAL_NS < heal_ns ||
	    mean_latency_ns(h, i / 2, last) < series->response_ns + SLOWDOWN_MIN_NS)
		return;
	/* Each half must show it, so that one pause does not. */
	for (int64_t ns = last.start_ns; ns < end_ns; ns += RECOVERY_NEVER_NS / 2) {
		const struct sparse_series s =
			sum_up(h, b, i, (struct window){ns, ns + RECOVERY_NEVER_NS / 2}, true);

		if (!s.after.n || !is_slower(&s.before, &s.after))
			return;
	}
	r->degraded = "a closed loop ended with slow responses and a low goodput";
	record_recovery(r, i, time__open(0), heal_ns, RECOVERY_OBSERVED);
}

/* A command may go on after the timeline, and then show that its recovery did not last. */
static void check_after_end(const struct history *h, const struct timing *t,
			    const struct outcomes *x, size_t i, struct recovery *r)
{
	const int64_t heal_ns = t->faults.v[t->faults.n - 1].end_ns;
	struct error_count before = {0}, late = {0};

	if (timing__reported_end(h, t, i / 2) == t->end_ns || !is_recovered(r->time))
		return;
	for (size_t k = 0; k < h->n_ops; k++) {
		const struct history_op o = history__op(h, k);
		struct error_count *c = o.return_ns < t->first_fault_ns ? &before : &late;

		if (request__series(&o) != i || (c == &late && o.scheduled_ns < t->end_ns) ||
		    o.scheduled_ns > heal_ns + r->time.ns + EFFECT_MAX_NS)
			continue;
		c->n++;
		c->failed += x->result[k] == REQUEST_FAILED;
	}
	if (late.failed <= (1 - RECOVERED) * late.n || fisher__test(late, before) > 0.001)
		return;
	r->degraded = "the requests of a command failed after the `duration` of the run";
	record_recovery(r, i, time__open(0), heal_ns, RECOVERY_OBSERVED);
}

/* ---- requests that are rejected without an error ---- */

/* The service may be right to reject them, as when a quota is used up, so this is not "never". */
static void record_rejecting(struct recovery *r, const struct rejections *x, size_t series,
			     int64_t heal_ns, int64_t ns)
{
	r->degraded = x->shed	    ? "the service still shed many requests of a workload"
		      : x->lease_ns ? "a lock was still refused"
				    : "many writes of a workload still got a conflict";
	record_recovery(r, series, time__open(ns), heal_ns, RECOVERY_OBSERVED);
}

/* Servers let the lease of a client that a fault has cut off run for up to twice its time. */
static bool may_await_lease(const struct rejections *x, struct window since_heal)
{
	return window__length(since_heal) / 2 < x->lease_ns;
}

static void check_rejections_after(const struct timing *t, const struct goodput_bins *b, size_t i,
				   size_t k, struct recovery *r)
{
	const struct goodput_series *s = &b->v[i];
	const struct rejections *x = &s->rejections;
	const struct window w =
		window__intersect(after_fault(t, k), (struct window){0, s->load_end_ns});
	const struct window low = {w.start_ns, rejections__end(x, w, FINAL_NS)};
	const int64_t ns = window__length(low), certain_ns = x->rough ? 0 : ns;

	if (!ns && k + 1 == t->faults.n &&
	    rejections__may_be_unusual(
		    x, (struct window){w.start_ns, MIN(w.end_ns, w.start_ns + FINAL_NS)}) &&
	    !may_await_lease(x, w)) {
		r->may_reject = true;
		record_recovery(r, i, time__at_least(0), w.start_ns, RECOVERY_OBSERVED);
	}
	if (!ns)
		return;
	r->may_reject |= x->rough;
	if (rejections__have_ceased(x, low, w.end_ns))
		record_recovery(r, i,
				x->rough ? time__between(0, ns)
					 : until_next_demand(s->demand, w.start_ns, low.end_ns),
				w.start_ns, RECOVERY_OBSERVED);
	else if (k + 1 < t->faults.n)
		record_recovery(r, i, time__at_least(certain_ns), w.start_ns, RECOVERY_NEXT_FAULT);
	else
		record_rejecting(r, x, i, w.start_ns, certain_ns);
}

/* An expected status such as 429 is no error, nor is a conflict. But far more of them are no recovery. */
static void check_rejections(const struct history *h, const struct timing *t,
			     const struct goodput_bins *b, size_t i, struct recovery *r)
{
	const struct rejections *x = &b->v[i].rejections;
	const int64_t end_ns = MIN(b->v[i].load_end_ns, t->end_ns);
	const struct window last = timing__last_healed(t, end_ns);
	const size_t n_healed = windows__after(&t->foreground, last.start_ns);
	int64_t heal_ns;

	if (r->time.ns == HISTORY_NEVER)
		return;
	for (size_t k = 0; k < t->faults.n; k++)
		check_rejections_after(t, b, i, k, r);
	if (!n_healed)
		return;
	heal_ns = t->foreground.v[n_healed - 1].end_ns;
	/* A baseline may be little better, but without any goodput nothing shows a recovery. */
	if (!r->degraded && !h->workloads[i / 2].wants_rejections &&
	    rejections__are_all_shed(x, (struct window){heal_ns, end_ns})) {
		record_rejecting(r, x, i, heal_ns, 0);
		r->degraded = "the service shed all requests of a workload";
	}
	/* This finds a late relapse, and what lasts under a background fault. */
	if (may_await_lease(x, (struct window){heal_ns, last.end_ns}))
		return;
	if (rejections__are_unusual(x, last) &&
	    !rejections__have_ceased(
		    x, (struct window){last.start_ns, rejections__end(x, last, FINAL_NS)},
		    last.end_ns) &&
	    rejections__are_unusual(
		    x, (struct window){MIN(last.start_ns, last.end_ns - 2 * x->lease_ns), end_ns}))
		record_rejecting(r, x, i, r->heal_ns, 0);
}

void recovery__compute(const struct history *h, const struct timing *t, const struct writes *w,
		       const struct outcomes *x, const struct demands *d, struct recovery *ret)
{
	_cleanup_(cleanup_bins) struct goodput_bins b = {0};

	*ret = (struct recovery){.time = TIME_NONE, .unfinished = -1, .masked_ns = HISTORY_NONE};
	ret->effect_end_ns = xcalloc(t->faults.n + 1, sizeof(*ret->effect_end_ns));
	ret->by_workload = xcalloc(h->n_workloads + 1, sizeof(*ret->by_workload));
	for (size_t i = 0; i < h->n_workloads; i++)
		ret->by_workload[i] = ret->time;
	if (t->faults.n && t->end_ns > 0)
		fill_bins(h, t, w, x, d, &b);
	for (size_t k = 0; k < t->faults.n; k++)
		analyze_heal(h, t, &b, k, ret);
	for (size_t k = 0; k < t->n_inner_heals; k++)
		analyze_inner_heal(h, t, &b, &t->inner_heals[k], ret);
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		for (size_t k = 0; history_fault__is_outage(f) && k < f->actual.n; k++)
			check_outlasted_heal(h, t, &b, f->actual.v[k], ret);
	check_masked_heal(h, t, &b, ret);
	for (size_t i = 0; i < b.n; i++) {
		if (b.v[i].bins && recovery__stops_early(h, t, i / 2))
			check_early_stop(h, t, &b, i, ret);
		if (b.v[i].bins && ret->unfinished < 0)
			check_command_rate(h, t, &b, i, ret);
		if (b.v[i].rejections.bins)
			check_rejections(h, t, &b, i, ret);
		if (b.v[i].down_ns > ret->down_ns)
			ret->down_ns = b.v[i].down_ns;
		if (b.v[i].down_ns >= TAIL_MIN_NS)
			record_recovery(ret, i, b.v[i].unrecovered, HISTORY_NONE,
					RECOVERY_OBSERVED);
	}
	for (size_t i = 0; i < b.n; i++) {
		if (!b.v[i].bins)
			continue;
		ret->censored_baseline |= x->series[i].censored;
		check_adjacent_fault(h, t, &b, i, ret);
		check_unhealed(h, t, &b, i, ret);
		check_late_slowdown(h, t, &b, i, ret);
		check_after_end(h, t, x, i, ret);
	}
	check_last_heal(h, t, ret);
}

void recovery__free(struct recovery *r)
{
	free(r->by_workload);
	free(r->effect_end_ns);
}
