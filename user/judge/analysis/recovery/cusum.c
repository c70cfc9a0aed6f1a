// SPDX-License-Identifier: GPL-2.0-only
/*
 * cusum.c: finds the recovery time of one series after one heal with a cumulative sum (Page,
 * "Continuous Inspection Schemes", 1954).
 *
 * Each request that is due adds 0.9 of the baseline's success ratio to a deficit, and each one that
 * is served subtracts 1, unless it is a write that was lost (bins.c). So the deficit grows while
 * goodput is below 90 % of the baseline, and the result does not depend on the arrival process. The
 * deficit stays between 0 and a limit, at which it starts. The service is down whenever the deficit
 * would exceed the limit, and has recovered with the first success after the last such time. After
 * 10 s the recovery is final: what begins later is no longer an effect of the fault.
 *
 * Any busy host pauses now and then. So a service that has recovered may exceed the limit by the
 * requests of 1 s, in an open loop by at least one, unless its failures alone exceed it. In a closed
 * loop none may have failed. After 2 s, the deficit must not rise any further.
 */
#include "judge/analysis/recovery/cusum.h"
#include "judge/analysis/intervals.h"
#include "lib/algo/binary_search.h"
#include "lib/compare.h"

#include <math.h>
#include <sys/param.h>

/* An open loop behaves like a closed one if this fraction of its requests finds no idle client. */
#define DROPPED_CLOSED 0.1

/* The limit of the deficit is at least LIMIT_REQUESTS, and the requests of this time. */
#define LIMIT_S 0.2
/* A baseline with failures needs more, so that chance reaches it once in e^10 times. */
#define LIMIT_PER_ERROR_RATE 50

/* After a pause, the deficit must stop rising within this time. */
#define CATCH_UP_NS (2 * NS_PER_S)

/*
 * Thresholds for the p-value of the last successes, under the hypothesis that the service is still
 * down. A low value proves a recovery, and a high one means that it is still down.
 */
#define P_VALUE_RECOVERED 0.001
#define P_VALUE_DOWN 0.01
#define PROOF_MIN 10 /* this many suffice after one or two failures */
#define PROOF_MAX 30 /* this many successes always suffice */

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
	const struct timing *timing;  /* only with an @onset_ns */
	int64_t onset_ns; /* the next of timing.onsets, which makes a recovery final; or INT64_MAX */
	int64_t longest_up_ns; /* of the recoveries that did not last */
	double relapsed;       /* its successes, if only that one took INTERVAL_MIN_NS */
	double surplus;	       /* successes in excess of @need since it was down */
	double pause;	       /* by how much a pause may exceed the limit */
	int64_t within_ns;     /* when the deficit was last within the limit */
	double peak;	       /* of the deficit, in CATCH_UP_NS from then */
	bool doubtful;	       /* the recovery rests on writes that were lost */
	bool failed;	       /* a request has failed since the heal */
	bool healthy;	       /* it has recovered, and no request has failed since */
	bool may_pause;	       /* it was healthy, and @of_failures has stayed within @tolerated */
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
	struct cusum c = {
		.down_ns = HISTORY_NONE, .outage_ns = heal, .up_ns = heal, .onset_ns = INT64_MAX};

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
	/* The late successes of earlier requests, such as retries, do not make up for new failures. */
	if ((c->deficit + change <= c->limit && c->of_failures <= c->limit) ||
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
		/* One that was due much later was not waiting then, so a little jitter must not count. */
		if (o.return_ns - o.scheduled_ns >
		    usual_ns + (o.scheduled_ns - up_ns > IDLE_NS ? IN_FLIGHT_MARGIN_NS : 0))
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
		if (at >= c.onset_ns) {
			if (c.served && has_recovered(&c, at) && at - c.up_ns >= HEALTHY_NS)
				return time_until_up(b, s, &c, w.start_ns);
			c.onset_ns = timing__next_onset(c.timing, at + 1);
		}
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

struct bounded_time cusum__recovery(const struct history *h, const struct timing *t,
				    const struct goodput_bins *b, size_t i, struct window w,
				    bool last)
{
	const struct cusum c = cusum__init(&b->v[i], h->workloads[i / 2].closed,
					   timing__active(h, t, i / 2), w.start_ns);

	return after_heal(b, &b->v[i], c, w, last);
}

struct bounded_time cusum__first_recovery(const struct history *h, const struct timing *t,
					  const struct goodput_bins *b, size_t i, struct window w)
{
	struct cusum c = cusum__init(&b->v[i], h->workloads[i / 2].closed,
				     timing__active(h, t, i / 2), w.start_ns);

	c.timing = t;
	c.onset_ns = timing__next_onset(t, w.start_ns + HEALTHY_NS);
	return after_heal(b, &b->v[i], c, w, w.end_ns >= b->v[i].load_end_ns);
}

struct bounded_time cusum__recovery_under(const struct history *h, const struct timing *t,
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
