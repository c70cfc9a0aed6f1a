// SPDX-License-Identifier: GPL-2.0-only
/*
 * slowdown.c: finds the times in which most responses were slow while no fault was active.
 *
 * A response is slow if its service time is ten times the baseline and at least 100 ms above it;
 * anything less is normal on a busy host. The reads and the writes of a workload are evaluated
 * separately, because only writes may wait for a disk. The test cases of a suite are left out, because
 * their durations are not comparable. The clients at each node are also evaluated alone, because one slow
 * server among three does not move the median of all.
 *
 * Requests are taken in the order in which they were sent, since fast responses overtake slow ones.
 * A cumulative sum (Page, "Continuous Inspection Schemes", 1954) rises with each slow response and
 * falls with each fast one. An episode lasts from where it begins to rise until its maximum. It is a
 * slowdown if it has significantly more slow responses than the reference. That is the time before the
 * first fault or, without three responses in it, all the time that no fault affects. So a service
 * whose responses are always partly slow, like the misses of a cache, rarely has one by chance.
 *
 * Timeouts alone are an outage. But next to a slowdown they are its worst part, so they extend it.
 */
#include "judge/analysis/workload/slowdown.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/workload/outcomes.h"
#include "judge/analysis/workload/stages.h"
#include "lib/algo/fisher.h"
#include "lib/algo/hist.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "lib/window.h"

#include <math.h>
#include <stdlib.h>
#include <sys/param.h>

#define SLOW_FACTOR 10
#define SLOW_MARGIN_NS (100 * NS_PER_MS)
#define AFTER_NS (5 * NS_PER_S) /* a slowdown up to this long after a fault is attributed to it */
#define NO_BASELINE INT64_MAX
#define P_VALUE 0.004

/* The responses that a median needs: at the very least, for a rough one, and for a reliable one. */
#define MIN_SAMPLES 3
#define FEW_SAMPLES 5
#define MANY_SAMPLES 20

bool slowdown__is_slow(int64_t ns, int64_t baseline_ns)
{
	return ns / SLOW_FACTOR >= baseline_ns && ns - SLOW_MARGIN_NS >= baseline_ns;
}

/* ---- the requests of one series ---- */

struct request_sample {
	int64_t sent_ns;
	int64_t ns : 56; /* the service time */
	bool accepted : 1, shed : 1, timed_out : 1;
	bool is_reference : 1;
};

struct samples {
	const struct timing *t;
	struct request_sample *v; /* by @sent_ns */
	size_t n;
	size_t n_before;     /* the responses to requests that were sent before the first fault */
	int64_t interval_ns; /* the mean time between two requests */
};

static void cleanup_samples(struct samples *s)
{
	free(s->v);
}

static int64_t returned(const struct request_sample *x)
{
	return x->sent_ns + x->ns;
}

static int64_t first_fault(const struct timing *t)
{
	return t->faults.n ? t->faults.v[0].start_ns : INT64_MAX;
}

/* Returns the time between the two faults around @t_ns. It begins later if a fault is active then. */
static struct window fault_free_around(const struct timing *t, int64_t t_ns)
{
	const struct windows *faults = &t->faults;
	const size_t k = windows__after(faults, t_ns);

	if (k < faults->n && faults->v[k].start_ns <= t_ns)
		return (struct window){faults->v[k].end_ns, faults->v[k].end_ns};
	return (struct window){k ? faults->v[k - 1].end_ns : INT64_MIN,
			       k < faults->n ? faults->v[k].start_ns : INT64_MAX};
}

ORDER_BY(by_sent, struct request_sample, sent_ns);

/* Takes the operations of @series at @node, or at all nodes if that is negative. They are at most @max. */
static void collect(const struct history *h, size_t series, int node, size_t max, struct samples *s)
{
	s->v = xcalloc(max + 1, sizeof(*s->v));
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (request__series(&o) != series || (node >= 0 && o.node != node) ||
		    o.invoke_ns == HISTORY_NONE || o.return_ns < 0 || o.return_ns > s->t->end_ns)
			continue;
		s->v[s->n++] = (struct request_sample){
			o.invoke_ns, history_op__service_time(&o), request__is_accepted(&o),
			request__is_shed(&o), o.cause == CAUSE_TIMEOUT};
		s->n_before += request__is_accepted(&o) && o.invoke_ns < first_fault(s->t);
	}
	qsort(s->v, s->n, sizeof(*s->v), by_sent);
	s->interval_ns = s->n ? (s->v[s->n - 1].sent_ns - s->v[0].sent_ns) / (int64_t)s->n : 0;
}

/*
 * A request that the first fault cut off belongs to the reference too. Otherwise only the fast ones
 * would be left of those that were sent just before it.
 */
static void mark_reference(struct samples *s)
{
	const int64_t first_ns = first_fault(s->t);

	for (struct request_sample *x = s->v; x < s->v + s->n; x++) {
		const struct window w = fault_free_around(s->t, x->sent_ns);

		if (x->sent_ns < first_ns)
			x->is_reference = x->accepted || (x->timed_out && returned(x) > first_ns);
		else
			x->is_reference = s->n_before < MIN_SAMPLES && x->accepted &&
					  x->sent_ns >= w.start_ns + AFTER_NS &&
					  returned(x) < w.end_ns;
	}
}

/*
 * Divides the reference from @start_ns on into parts of at least @size responses and one second, and returns the lowest
 * median that one of them has. A smaller reference is one part.
 */
static int64_t lowest_median(const struct samples *s, size_t size, int64_t start_ns)
{
	_cleanup_free_ struct hist *times = xcalloc(1, sizeof(*times));
	int64_t lowest = NO_BASELINE, from_ns = 0, last_ns = 0;
	size_t left = 0;

	for (size_t i = 0; i < s->n; i++)
		if (s->v[i].is_reference && s->v[i].sent_ns >= start_ns) {
			left++;
			last_ns = s->v[i].sent_ns;
		}
	if (left < MIN_SAMPLES)
		return NO_BASELINE;
	for (const struct request_sample *x = s->v; left; x++) {
		if (!x->is_reference || x->sent_ns < start_ns)
			continue;
		from_ns = times->n ? from_ns : x->sent_ns;
		hist__add(times, x->ns);
		left--;
		if (left && (left < size || times->n < size || x->sent_ns - from_ns < NS_PER_S ||
			     last_ns - x->sent_ns < NS_PER_S))
			continue;
		lowest = MIN(lowest, hist__quantile(times, 0.5));
		*times = (struct hist){0};
	}
	return lowest;
}

/* Returns the median service time of the responses within @w, or NO_BASELINE if fewer than @min. */
static int64_t median_in(const struct samples *s, struct window w, uint64_t min)
{
	_cleanup_free_ struct hist *times = xcalloc(1, sizeof(*times));

	for (const struct request_sample *x = s->v; x < s->v + s->n && x->sent_ns < w.end_ns; x++)
		if (x->accepted && x->sent_ns >= w.start_ns && returned(x) < w.end_ns)
			hist__add(times, x->ns);
	return times->n >= min ? hist__quantile(times, 0.5) : NO_BASELINE;
}

/* The initial burst of a rate limiter ends within the first time, and its queue is measured for the second. */
#define BURST_MAX_NS (10 * NS_PER_S)
#define LIMITED_NS (2 * NS_PER_S)

/*
 * A rate limiter passes an initial burst, then queues requests, and sheds them once that queue is full.
 * Returns the median service time just after it began to shed before the first fault, or 0.
 */
static int64_t median_when_limited(const struct samples *s)
{
	_cleanup_free_ struct hist *times = xcalloc(1, sizeof(*times));
	const struct request_sample *shed = s->v, *end = s->v + s->n;
	int64_t until_ns;

	while (shed < end && !shed->shed)
		shed++;
	if (shed == end || shed->sent_ns - s->v[0].sent_ns >= BURST_MAX_NS)
		return 0;
	until_ns = MIN(returned(shed) + LIMITED_NS, first_fault(s->t));
	for (const struct request_sample *x = s->v; x < end && x->sent_ns < until_ns; x++)
		if (x->accepted && returned(x) >= returned(shed) && returned(x) < until_ns)
			hist__add(times, x->ns);
	return times->n >= MIN_SAMPLES ? hist__quantile(times, 0.5) : 0;
}

/*
 * A closed loop uses up that burst at once, and its few requests never fill the queue. Returns the
 * baseline after the burst if the responses were slow all the time from then on, or 0.
 */
static int64_t median_after_burst(const struct samples *s)
{
	const int64_t start_ns = s->n ? MAX(s->v[0].sent_ns, 0) : 0;
	const int64_t end_ns = start_ns + MIN(LIMITED_NS, (first_fault(s->t) - start_ns) / 2);
	const int64_t ns = lowest_median(s, FEW_SAMPLES, end_ns);

	return ns != NO_BASELINE && slowdown__is_slow(
					    ns, median_in(s, (struct window){INT64_MIN, end_ns},
							  FEW_SAMPLES))
		       ? ns
		       : 0;
}

/* ---- episodes ---- */

#define EPISODE_MIN_NS NS_PER_S
#define EXTEND_MIN_NS (3 * NS_PER_S) /* the last requests of any outage are slow for a moment */
#define FRACTION_MIN 0.6 /* of slow responses; an episode is assumed to have at least that */
/* An episode is over once the sum has been below its maximum by more than chance, and for this long. */
#define PAUSE_SAMPLES 5
#define PAUSE_SAMPLES_MAX 15
#define PAUSE_NS NS_PER_S
/* It also ends when all requests are shed or fail for this long. A rate limiter may do that each second. */
#define REFUSED_NS (5 * NS_PER_S)
/* So it does when no request is in flight for this long, and for this many mean intervals. */
#define IDLE_NS (3 * NS_PER_S)
#define IDLE_INTERVALS 60

struct slow_episode {
	size_t first, last; /* its first and last slow request */
	bool at_end;
	/* measure() sets the rest. */
	struct window w;    /* without the time after a fault */
	int64_t over_ns;    /* between its slow requests and the ones next to them */
	double n, slow;	    /* of the accepted responses */
	int64_t fastest_ns; /* of the slow ones */
	bool has_timeouts;
};

struct slow_episodes {
	struct slow_episode *v;
	size_t n;
};

static void cleanup_episodes(struct slow_episodes *e)
{
	free(e->v);
}

/*
 * Returns for how long the requests @a to @b were slow. It is the shorter of the times in which they
 * were sent and returned: after one pause, of the server or of this host, all responses arrive at once.
 * After a fault, the responses to its backlog arrive before that of @a.
 */
static struct window slow_time(const struct samples *s, const struct request_sample *a,
			       const struct request_sample *b)
{
	const int64_t after_ns = fault_free_around(s->t, a->sent_ns).start_ns + AFTER_NS;
	const int64_t from_ns = MAX(a->sent_ns, after_ns);
	const int64_t ns = MIN(b->sent_ns - from_ns,
			       returned(b) - (a->sent_ns < after_ns ? after_ns : returned(a)));

	return (struct window){from_ns, from_ns + MAX(ns, 0)};
}

/*
 * Returns for how long the service may also have been slow next to the requests @a to @b, since none was
 * sent. A closed loop sends none while it waits for the last slow responses.
 */
static int64_t time_around(const struct samples *s, const struct request_sample *a,
			   const struct request_sample *b)
{
	const struct window w = fault_free_around(s->t, a->sent_ns);
	const int64_t after_ns = w.start_ns + AFTER_NS;
	const int64_t from_ns = a > s->v ? MAX(a[-1].sent_ns, a->sent_ns - IDLE_NS) : a->sent_ns;
	const int64_t to_ns =
		b + 1 < s->v + s->n ? MIN(b[1].sent_ns, returned(b) + IDLE_NS) : returned(b);

	return MAX(a->sent_ns - MAX(from_ns, after_ns), 0) +
	       MAX(MIN(to_ns, w.end_ns) - b->sent_ns, 0);
}

/* Completes @e, and adds it unless it is too short or most of its responses are fast. */
static void measure(const struct samples *s, int64_t baseline_ns, struct slow_episode e,
		    struct slow_episodes *ret)
{
	const struct request_sample *first = NULL, *last = NULL;
	int64_t timeouts = 0;

	e.fastest_ns = INT64_MAX;
	for (const struct request_sample *x = &s->v[e.first]; x <= &s->v[e.last]; x++) {
		timeouts += x->timed_out;
		e.n += x->accepted;
		if (!x->accepted || !slowdown__is_slow(x->ns, baseline_ns))
			continue;
		e.slow++;
		e.fastest_ns = MIN(e.fastest_ns, x->ns);
		first = first ?: x;
		last = x;
	}
	if (!first || e.slow < MIN_SAMPLES || 2 * e.slow <= e.n)
		return;
	e.w = slow_time(s, first, last);
	e.has_timeouts = timeouts >= MIN_SAMPLES && window__length(e.w) >= EXTEND_MIN_NS;
	if (e.has_timeouts)
		e.w = (struct window){slow_time(s, &s->v[e.first], first).start_ns,
				      s->v[e.last].sent_ns};
	e.over_ns = e.has_timeouts ? time_around(s, &s->v[e.first], &s->v[e.last])
				   : time_around(s, first, last);
	if (window__length(e.w) >= EPISODE_MIN_NS)
		*ARRAY_ADD(ret->v, ret->n) = e;
}

/* The cumulative sum of an episode. */
struct slow_sum {
	double usual;	 /* the fraction of the responses that are slow in the reference */
	double fraction; /* the same in the episode, until the maximum */
	double n, slow;
	double sum, max;
};

/* Returns the fraction of slow responses at which the sum is level. */
static double level_of(const struct slow_sum *c)
{
	return fmax(0.5, (c->usual + c->fraction) / 2);
}

/* Returns whether the sum is at its maximum. */
static bool slow_sum__add(struct slow_sum *c, bool slow)
{
	c->n++;
	c->slow += slow;
	c->sum += 2 * (slow - level_of(c));
	if (c->sum < c->max)
		return false;
	c->max = c->sum;
	c->fraction = fmax(FRACTION_MIN, c->slow / (c->n + 1));
	return true;
}

/* A sum that rises with the odds r falls by d with the probability r^-d (the gambler's ruin). */
static bool slow_sum__has_fallen(const struct slow_sum *c)
{
	const double odds = c->fraction * (1 - level_of(c)) / ((1 - c->fraction) * level_of(c));

	return c->max - c->sum >=
	       CLAMP(-log(P_VALUE) / log(odds), PAUSE_SAMPLES, PAUSE_SAMPLES_MAX);
}

/* Follows the sum from the slow request @first in the fault-free time @w. Errors and shed requests do not change it. */
static struct slow_episode follow(const struct samples *s, size_t first, struct window w,
				  int64_t baseline_ns, double usual)
{
	const int64_t idle_ns = MAX(IDLE_NS, IDLE_INTERVALS * s->interval_ns);
	int64_t busy_ns = returned(&s->v[first]), slow_ns = s->v[first].sent_ns;
	int64_t others = 0, fast = 0; /* since @slow_ns: all requests, and the accepted ones */
	struct slow_sum c = {usual, FRACTION_MIN};
	struct slow_episode e = {first, first};
	size_t i;

	for (i = first; i < s->n && s->v[i].sent_ns < w.end_ns && c.sum >= 0; i++) {
		const struct request_sample *x = &s->v[i];
		/* The next fault explains a request that was not slow yet when it began. */
		const int64_t ns = MIN(returned(x), w.end_ns) - x->sent_ns;

		if (x->sent_ns - busy_ns > idle_ns)
			break;
		busy_ns = MAX(busy_ns, returned(x));
		if (x->shed || !slowdown__is_slow(ns, baseline_ns)) {
			if (x->accepted && ns == x->ns)
				slow_sum__add(&c, false);
			others++;
			fast += x->accepted;
		} else if (x->accepted || x->timed_out) {
			e.last = slow_sum__add(&c, true) ? i : e.last;
			slow_ns = x->sent_ns;
			others = fast = 0;
		}
		if ((x->sent_ns - s->v[e.last].sent_ns >= PAUSE_NS && slow_sum__has_fallen(&c)) ||
		    (others >= PAUSE_SAMPLES && x->sent_ns - slow_ns >= REFUSED_NS))
			break;
	}
	e.at_end = i == s->n && w.end_ns == INT64_MAX && fast < PAUSE_SAMPLES &&
		   (e.last + 2 >= s->n || s->v[i - 1].sent_ns - s->v[e.last].sent_ns < PAUSE_NS);
	return e;
}

/* @usual is the fraction of the responses that are slow in the reference. */
static void find_episodes(const struct samples *s, int64_t baseline_ns, double usual,
			  struct slow_episodes *ret)
{
	for (size_t i = 0; i < s->n; i++) {
		const struct request_sample *x = &s->v[i];
		struct slow_episode e;
		struct window w;

		if (!slowdown__is_slow(x->ns, baseline_ns) || !(x->accepted || x->timed_out))
			continue;
		w = fault_free_around(s->t, x->sent_ns);
		if (x->sent_ns < w.start_ns ||
		    !slowdown__is_slow(w.end_ns - MAX(x->sent_ns, 0), baseline_ns))
			continue;
		e = follow(s, i, w, baseline_ns, usual);
		measure(s, baseline_ns, e, ret);
		i = e.last;
	}
}

/* ---- which episodes are slowdowns ---- */

/* An episode with this many slow responses, and this fraction of them, is no part of the reference. */
#define EVIDENT_SAMPLES 10
#define EVIDENT_FRACTION 0.9
/* Without a time before a fault, the rest of the run must be this long to show what is usual. */
#define REST_MIN_NS (2 * NS_PER_S)
/* Fewer than FEW_SAMPLES slow responses must each be this much above the baseline. */
#define FEW_MARGIN_NS NS_PER_S

struct slow_counts {
	double n, slow;
	double runs;	 /* of consecutive slow responses; each is a chance for an episode */
	int64_t slow_ns; /* the median of the slow ones */
};

static const struct slow_episode *longest_of(const struct slow_episodes *all)
{
	const struct slow_episode *longest = all->v;

	for (size_t i = 0; i < all->n; i++)
		if (window__length(all->v[i].w) > window__length(longest->w))
			longest = &all->v[i];
	return longest;
}

/* Counts the responses of the reference, except for those of its own slowdowns, such as a cold start. */
static struct slow_counts count_reference(const struct samples *s, int64_t baseline_ns)
{
	const bool whole_run = !s->t->faults.n || s->n_before < MIN_SAMPLES;
	_cleanup_(cleanup_episodes) struct slow_episodes all = {0};
	_cleanup_free_ struct hist *times = xcalloc(1, sizeof(*times));
	const struct slow_episode *longest;
	struct slow_counts c = {0};
	bool was_slow = false;

	find_episodes(s, baseline_ns, 0, &all);
	longest = longest_of(&all);
	for (size_t i = 0, k = 0; i < s->n; i++) {
		const bool slow = slowdown__is_slow(s->v[i].ns, baseline_ns);
		const struct slow_episode *e =
			k < all.n && all.v[k].first == i ? &all.v[k++] : NULL;

		if (e && ((whole_run && e == longest) ||
			  (e->slow >= EVIDENT_SAMPLES && e->slow >= EVIDENT_FRACTION * e->n))) {
			i = e->last;
		} else if (s->v[i].is_reference) {
			c.n++;
			c.slow += slow;
			c.runs += slow && !was_slow;
			was_slow = slow;
			if (slow)
				hist__add(times, s->v[i].ns);
		}
	}
	c.slow_ns = hist__quantile(times, 0.5);
	return whole_run && c.n * (double)s->interval_ns < REST_MIN_NS ? (struct slow_counts){0}
								       : c;
}

/* The p-value has a Bonferroni correction for the places where @e could have been. */
static bool is_slowdown(const struct slow_episode *e, const struct slow_counts *c,
			int64_t baseline_ns)
{
	const struct error_count inside = {e->n, e->slow}, outside = {c->n, c->slow};

	return 2 * c->slow < c->n &&
	       (e->slow >= FEW_SAMPLES || e->fastest_ns - FEW_MARGIN_NS >= baseline_ns) &&
	       fisher__test(inside, outside) * (1 + c->runs) <= P_VALUE;
}

static int64_t median_of(const struct samples *s, const struct slow_episode *e)
{
	_cleanup_free_ struct hist *times = xcalloc(1, sizeof(*times));

	for (const struct request_sample *x = &s->v[e->first]; x <= &s->v[e->last]; x++)
		if ((x->accepted || (x->timed_out && e->has_timeouts)) &&
		    (x->sent_ns >= e->w.start_ns || s->v[e->last].sent_ns < e->w.start_ns))
			hist__add(times, x->ns);
	return hist__quantile(times, 0.5);
}

/* Keeps the longest slowdown relative to @baseline_ns in @ret, and returns the length of the longest episode. */
static int64_t find_slowdowns(const struct samples *s, size_t series, int64_t baseline_ns,
			      struct slowdown *ret)
{
	const struct slow_counts c = count_reference(s, baseline_ns);
	_cleanup_(cleanup_episodes) struct slow_episodes all = {0};

	find_episodes(s, baseline_ns, c.n ? fmin(c.slow / c.n, 0.5) : 0, &all);
	for (size_t i = 0; i < all.n; i++) {
		const struct slow_episode *e = &all.v[i];

		if (!is_slowdown(e, &c, baseline_ns))
			continue;
		/* One slow second at the end may be a pause of this host. */
		ret->at_end |= e->at_end && window__length(e->w) >= 2 * EPISODE_MIN_NS;
		if (!time__raise(&ret->time, (struct bounded_time){window__length(e->w),
								   .over_ns = e->over_ns}))
			continue;
		ret->series = series;
		ret->from_ns = e->w.start_ns;
		ret->baseline_ns = baseline_ns;
		ret->median_ns = median_of(s, e);
		ret->median_at_least = e->has_timeouts;
	}
	return all.n ? window__length(longest_of(&all)->w) : 0;
}

/* ---- slowdowns that the run may hide ---- */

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

/*
 * Returns whether the faults may have left the service slow: most of its requests were when it was last
 * seen after a heal, without improving much, and so were any later ones. That time may be too short
 * to count as a slowdown. @usual_ns is the baseline without a fault.
 */
static bool ends_slow(const struct history *h, const struct samples *s, int64_t load_end_ns,
		      int64_t usual_ns)
{
	const struct timing *t = s->t;
	const struct window w = timing__last_healed(t, load_end_ns);
	const size_t next = windows__after(&t->faults, w.start_ns);
	const bool masked = next < t->faults.n && t->faults.v[next].start_ns < w.end_ns;
	const int64_t cut_ns = w.end_ns < load_end_ns ? w.end_ns : INT64_MAX;
	const int64_t baseline_ns = MIN(median_in(s, background_alone(h, t, w), MIN_SAMPLES),
					masked ? NO_BASELINE : usual_ns);
	int64_t n = 0, slow = 0, sum_ns = 0, last_ns = 0, faster_later = 0;

	for (const struct request_sample *x = s->v; x < s->v + s->n; x++) {
		if (x->sent_ns < w.start_ns || !x->accepted)
			continue;
		/* The next fault explains a request that was not slow yet when it began. */
		if (returned(x) > cut_ns && !slowdown__is_slow(cut_ns - x->sent_ns, baseline_ns)) {
			faster_later += slowdown__is_slow(x->ns, baseline_ns) ? -1 : 1;
			continue;
		}
		last_ns = x->ns;
		sum_ns += x->ns;
		slow += slowdown__is_slow(x->ns, baseline_ns);
		n++;
	}
	return n >= MIN_SAMPLES && 4 * slow >= 3 * n && 2 * last_ns >= sum_ns / n &&
	       faster_later <= 0;
}

/*
 * Returns the usual service time of the slow responses if they are a quarter of the reference or more,
 * as the misses of a cache may be. Otherwise returns @baseline_ns.
 */
static int64_t upper_baseline(const struct samples *s, int64_t baseline_ns)
{
	const struct slow_counts c = count_reference(s, baseline_ns);

	if (!c.n)
		return lowest_median(s, SIZE_MAX, INT64_MIN);
	return 4 * c.slow >= c.n ? c.slow_ns : baseline_ns;
}

/* Returns the longest time between two faults that the reference covers. */
static int64_t reference_length(const struct samples *s)
{
	struct window part = {0, INT64_MIN};
	int64_t longest_ns = 0;

	for (const struct request_sample *x = s->v; x < s->v + s->n; x++) {
		if (!x->is_reference)
			continue;
		if (x->sent_ns >= part.end_ns)
			part = (struct window){x->sent_ns,
					       fault_free_around(s->t, x->sent_ns).end_ns};
		longest_ns = MAX(longest_ns, returned(x) - part.start_ns);
	}
	return longest_ns;
}

/*
 * The baseline is the median of the fastest part of the reference, because a slowdown may fill the others.
 * At a low rate, no large part may be free of it, so small ones are tried too.
 */
static void add_series(const struct history *h, const struct samples *s, size_t series,
		       struct slowdown *ret)
{
	const struct history_workload *w = &h->workloads[series / 2];
	const int64_t limited_ns = MAX(median_when_limited(s),
				       w->closed || w->command.exists ? median_after_burst(s) : 0);
	const int64_t usual_ns = MAX(lowest_median(s, MANY_SAMPLES, INT64_MIN), limited_ns);
	const int64_t lower_ns = MAX(lowest_median(s, FEW_SAMPLES, INT64_MIN), limited_ns);
	const int64_t upper_ns = MAX(upper_baseline(s, usual_ns), usual_ns);
	const int64_t before_ns = median_in(s, (struct window){INT64_MIN, first_fault(s->t)}, 1);
	struct window earlier;

	if (usual_ns != NO_BASELINE) {
		ret->time.ns = MAX(ret->time.ns, 0);
		find_slowdowns(s, series, usual_ns, ret);
	}
	if (slowdown__is_slow(usual_ns, lower_ns))
		find_slowdowns(s, series, lower_ns, ret);
	if (upper_ns > usual_ns)
		find_slowdowns(s, series, upper_ns, ret);
	/* So few responses before the first fault may all be from the fast part of the usual distribution. */
	if (s->t->faults.n && s->n_before < EVIDENT_SAMPLES && before_ns != NO_BASELINE) {
		const int64_t ns = find_slowdowns(s, series, MAX(before_ns, limited_ns), ret);

		ret->time.at_least |= ns >= AFTER_NS && ns > ret->time.ns + AFTER_NS / 2;
	}
	/* The reference then follows a fault, which may have slowed all of it down. */
	if (!s->n_before && usual_ns != NO_BASELINE && usual_ns >= SLOW_MARGIN_NS &&
	    stages__baseline(h, s->t, series / 2, &earlier) < 0)
		time__raise(&ret->time, (struct bounded_time){.over_ns = reference_length(s)});
	ret->time.at_least |=
		ret->at_end || ends_slow(h, s, timing__load_end(h, s->t, series / 2), upper_ns);
}

/* A shorter stall would pass as an outage, too. */
#define STALL_NS (10 * NS_PER_S)

/* Returns whether nothing that was sent after @x returned within @w, away from its edges. */
static bool is_silent(const struct samples *s, const struct request_sample *x, struct window w)
{
	for (; x < s->v + s->n && x->sent_ns < w.end_ns; x++)
		if (returned(x) > w.start_ns + PAUSE_NS && returned(x) < w.end_ns - PAUSE_NS)
			return false;
	return true;
}

/*
 * Returns whether the clients at one node waited for long while no fault was active. That gives too
 * few responses for an episode, and is no outage while the other nodes serve.
 */
static bool has_stall(const struct samples *s)
{
	const int64_t usual_ns = lowest_median(s, FEW_SAMPLES, INT64_MIN);

	for (const struct request_sample *x = s->v; x < s->v + s->n; x++) {
		const int64_t ends_ns[] = {x->sent_ns, returned(x)};

		for (size_t i = 0; i < ARRAY_SIZE(ends_ns) && x->accepted && x->ns > STALL_NS;
		     i++) {
			const struct window w =
				window__intersect(fault_free_around(s->t, ends_ns[i]),
						  (struct window){x->sent_ns, returned(x)});

			if (window__length(w) > STALL_NS && slowdown__is_slow(x->ns, usual_ns) &&
			    is_silent(s, x, w))
				return true;
		}
	}
	return false;
}

/* The higher load of a later stage may slow the service down, so the baseline of an earlier one proves nothing. */
static bool is_slower_than_earlier_stage(const struct history *h, const struct samples *s,
					 size_t series)
{
	_cleanup_(cleanup_samples) struct samples earlier = {s->t};
	struct slowdown unused = {TIME_NONE};
	struct window baseline;
	const int k = stages__baseline(h, s->t, series / 2, &baseline);
	int64_t baseline_ns;

	if (k < 0)
		return false;
	collect(h, 2 * (size_t)k + series % 2, -1, h->n_ops, &earlier);
	baseline_ns = median_in(&earlier, baseline, MIN_SAMPLES);
	return baseline_ns != NO_BASELINE &&
	       find_slowdowns(s, series, baseline_ns, &unused) >= AFTER_NS;
}

static void add_clients(const struct history *h, const struct timing *t, size_t series, int node,
			size_t n_ops, struct slowdown *ret)
{
	_cleanup_(cleanup_samples) struct samples s = {t};

	collect(h, series, node, n_ops, &s);
	mark_reference(&s);
	add_series(h, &s, series, ret);
	ret->time.at_least |=
		node >= 0 ? has_stall(&s) : is_slower_than_earlier_stage(h, &s, series);
}

/* A slowdown at one node replaces that of all clients only if it is clearly longer, and else widens its range. */
static void add_node(struct slowdown *all, struct slowdown own, int node)
{
	const int64_t margin_ns =
		all->node < 0 && all->time.ns > 0 ? all->time.ns / 5 + NS_PER_S : 0;

	all->time.at_least |= own.time.at_least;
	if (own.time.ns <= 0)
		return;
	if (own.time.ns <= all->time.ns + margin_ns) {
		all->time.over_ns = MAX(all->time.over_ns, time__high(own.time) - all->time.ns);
		return;
	}
	own.node = node;
	own.time.at_least = all->time.at_least;
	*all = own;
}

void slowdown__compute(const struct history *h, const struct timing *t, struct slowdown *ret)
{
	const size_t n_series = 2 * h->n_workloads, n_nodes = h->nodes.n;
	_cleanup_free_ size_t *n = xcalloc(n_series + 1, sizeof(*n));
	_cleanup_free_ size_t *at_node = xcalloc(n_series * n_nodes + 1, sizeof(*at_node));

	*ret = (struct slowdown){TIME_NONE, .node = -1};
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (h->workloads[o.workload].command.tests)
			continue;
		n[request__series(&o)]++;
		at_node[request__series(&o) * n_nodes + (size_t)o.node]++;
	}
	for (size_t series = 0; series < n_series; series++)
		if (n[series])
			add_clients(h, t, series, -1, n[series], ret);
	for (size_t i = 0; i < n_series * n_nodes; i++) {
		struct slowdown own = {TIME_NONE};

		if (!at_node[i] || at_node[i] == n[i / n_nodes])
			continue;
		add_clients(h, t, i / n_nodes, (int)(i % n_nodes), at_node[i], &own);
		add_node(ret, own, (int)(i % n_nodes));
	}
	if (ret->time.at_least)
		ret->time.ns = MAX(ret->time.ns, 0);
}
