// SPDX-License-Identifier: GPL-2.0-only
/*
 * command_rate.c: a command reports only the requests that have ended, and does not say how many were
 * due. So this compares its successes per second with those before the faults.
 */
#include "judge/analysis/recovery/command_rate.h"
#include "judge/analysis/intervals.h"
#include "lib/algo/binary_search.h"
#include "lib/algo/fisher.h"
#include "lib/array.h"
#include "lib/cleanup.h"

#include <math.h>
#include <sys/param.h>

#define RATE_RECOVERED 0.75
/* Each shortfall was selected for its late responses, so this is strict. */
#define P_VALUE_LATE 1e-5
#define RATE_SLOWER_NS (100 * NS_PER_MS) /* more than a busy host adds to the mean */

/* Returns the successes per second of @s in @w. */
static double rate_in(const struct goodput_bins *b, const struct goodput_series *s, struct window w)
{
	return goodput_bins__sum(b, s, w).served * NS_PER_S / (double)window__length(w);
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

	for (size_t at = 0; baseline__next(h, b->outcomes, series, &at, &o);)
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
			goodput_series__is_outlier(s, &o) &&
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
		if (request__series(&o) == series && goodput_series__is_outlier(s, &o) &&
		    hung.start_ns < until_ns + FINAL_NS &&
		    window__length(hung) > IN_FLIGHT_MARGIN_NS &&
		    rate_in(b, s, hung) < RECOVERED_CLOSED * per_s)
			until_ns = o.return_ns;
	}
	return until_ns;
}

struct bounded_time command_rate__stall(const struct history *h, const struct timing *t,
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

/* Returns whether responses were much slower in @last than @before, as they are not in a ramp-down. */
static bool has_slowed(const struct history *h, size_t workload, struct window before,
		       struct window last)
{
	const double usual_ns = workload__mean_latency_ns(h, workload, before);

	return workload__mean_latency_ns(h, workload, last) >
	       fmax(2 * usual_ns, usual_ns + RATE_SLOWER_NS);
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
	const double served = goodput_bins__sum(b, &b->v[i], w).served;
	int64_t hung_ns = 0, failures = 0, last_ns = HISTORY_NONE;

	if (window__length(w) < RECOVERY_NEVER_NS || served >= RECOVERED * expected)
		return false;
	for (size_t k = LOWER_BOUND(h->n_ops, n, history__op(h, n).return_ns < w.start_ns);
	     k < h->n_ops; k++) {
		const struct history_op o = history__op(h, k);
		const struct window waiting = {o.scheduled_ns, o.return_ns};

		if (request__series(&o) != i || o.scheduled_ns < after.start_ns ||
		    !goodput_series__is_outlier(&b->v[i], &o))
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

bool command_rate__stays_low(const struct history *h, const struct timing *t,
			     const struct goodput_bins *b, size_t i, struct window after)
{
	const struct history_command *c = &h->workloads[i / 2].command;
	const struct window before = window__intersect(timing__active(h, t, i / 2),
						       (struct window){0, t->first_fault_ns});
	const struct goodput_series *s = &b->v[i];
	const double baseline = command_rate(h, t, b, i);
	struct window last;
	double expected;
	int64_t width, from_ns;

	if (!baseline || window__length(after) < RATE_WINDOW_NS)
		return false;
	if (ends_with_hung_clients(h, b, i, after, baseline))
		return true;
	expected = baseline * (double)window__length(after) / NS_PER_S;
	/* Random arrivals may fall short by three standard deviations. */
	if (expected < RATE_REQUESTS || rate_in(b, s, after) > baseline * (1 - 3 / sqrt(expected)))
		return false;
	width = (int64_t)fmax(RATE_WINDOW_NS, RATE_REQUESTS / baseline * NS_PER_S);
	/* Unless the end may be a ramp-down, an earlier good rate is no lasting recovery. */
	last = window__intersect(after, (struct window){after.end_ns - width, after.end_ns});
	from_ns =
		c->full_load || has_slowed(h, i / 2, before, last) ? last.start_ns : after.start_ns;
	for (int64_t end = after.end_ns; end - width >= from_ns; end -= width / 6)
		if (rate_in(b, s, (struct window){end - width, end}) >= RATE_RECOVERED * baseline)
			return false;
	return true;
}
