// SPDX-License-Identifier: GPL-2.0-only
/*
 * rejections.c: the shortfall of a time is the number of further requests that a recovery would have
 * accepted in it. It is unusual if it exceeds the worst one of the baseline, such as the rest of a rate
 * limiter's window, and is beyond chance. A client of a closed loop asks again as soon as it is
 * rejected, so there the goodput per second must be low too.
 */
#include "judge/analysis/recovery/rejections.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/recovery/recovery.h"
#include "lib/algo/fisher.h"
#include "lib/memory.h"

#include <math.h>
#include <stdlib.h>
#include <sys/param.h>

/*
 * Contention also changes with the response time and the number of clients, above all if they compete
 * for one object. So these fractions of the usual share suffice.
 */
#define RECOVERED_TRANSFERS 0.75
#define RECOVERED_CONFLICTS 0.5

#define SHORTFALL_MIN 2.5   /* requests */
#define STANDARD_ERRORS 3.5 /* high, because the search for a change point makes many tests */
#define STANDARD_ERRORS_DOUBT 2
/* A token bucket shows its rate if it has run empty this often, over this time. */
#define REFILLS_MIN 3
#define LIMITED_MIN_NS NS_PER_S
/* After the first of these times, a test can show that rejections have ended. The second needs none. */
#define CEASED_MIN_NS (500 * NS_PER_MS)
#define CEASED_NS (3 * NS_PER_S)
#define P_VALUE_CEASED 0.001

struct rejection_bin {
	uint32_t accepted, rejected;
};

static int64_t bin_at(const struct rejections *r, int64_t t_ns)
{
	return MIN(MAX(t_ns, 0) / r->width_ns, r->n_bins - 1);
}

static void add_bin(struct response_counts *c, const struct rejections *r, int64_t i)
{
	c->n += r->bins[i].accepted + r->bins[i].rejected;
	c->accepted += r->bins[i].accepted;
	c->ns += r->width_ns;
}

static struct response_counts count(const struct rejections *r, struct window w)
{
	struct response_counts c = {0};

	for (int64_t i = bin_at(r, w.start_ns); i < bin_at(r, w.end_ns); i++)
		add_bin(&c, r, i);
	return c;
}

static double share(struct response_counts c)
{
	return c.accepted / fmax(1, c.n);
}

static double shortfall(const struct rejections *r, struct response_counts c)
{
	return r->needed * c.n - c.accepted;
}

/*
 * Returns @baseline without the start-up, in which a service may reject all requests, and a token bucket
 * is still full. Sets @r->rough if the rest may not show the usual share.
 */
static struct window steady_part(struct rejections *r, struct window baseline)
{
	struct window limited = {baseline.end_ns, baseline.end_ns};
	bool was_empty = false;
	int64_t refills = 0;

	if (!r->shed)
		return baseline;
	while (baseline.start_ns < baseline.end_ns &&
	       !r->bins[bin_at(r, baseline.start_ns)].accepted) {
		r->rough |= r->bins[bin_at(r, baseline.start_ns)].rejected > 0;
		baseline.start_ns += r->width_ns;
	}
	for (int64_t i = bin_at(r, baseline.start_ns); i < bin_at(r, baseline.end_ns); i++) {
		refills += was_empty && r->bins[i].accepted;
		was_empty = r->bins[i].rejected || (was_empty && !r->bins[i].accepted);
		if (was_empty)
			limited.start_ns = MIN(limited.start_ns, i * r->width_ns);
	}
	if (refills >= REFILLS_MIN && window__length(limited) >= LIMITED_MIN_NS)
		return limited;
	r->rough |= window__exists(limited);
	return baseline;
}

static void measure_baseline(struct rejections *r, struct window w, double fraction)
{
	struct response_counts c = {0};

	r->usual = count(r, w);
	r->needed = fraction * share(r->usual);
	for (int64_t i = bin_at(r, w.start_ns); i < bin_at(r, w.end_ns); i++) {
		add_bin(&c, r, i);
		if (shortfall(r, c) <= 0)
			c = (struct response_counts){0};
		r->burst = fmax(r->burst, shortfall(r, c));
	}
	r->rough |= r->burst > fmax(SHORTFALL_MIN, (1 - RECOVERED) * r->usual.accepted);
}

void rejections__compute(const struct history *h, const struct timing *t, const struct outcomes *x,
			 const struct history_op *first, int64_t width_ns, struct rejections *ret)
{
	const struct window baseline =
		window__intersect(timing__active(h, t, (size_t)first->workload),
				  (struct window){0, timing__first_foreground(t)});
	const double of_conflicts =
		first->verb == VERB_TRANSFER ? RECOVERED_TRANSFERS : RECOVERED_CONFLICTS;

	*ret = (struct rejections){.n_bins = t->end_ns / width_ns + 1,
				   .width_ns = width_ns,
				   .shed = request__is_shed(first),
				   .closed = h->workloads[first->workload].closed};
	ret->bins = xcalloc((size_t)ret->n_bins, sizeof(*ret->bins));
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		struct rejection_bin *bin;

		/* Workloads that compete for one limit can swap their shares of it. */
		ret->rough |= ret->shed && o.workload != first->workload && request__is_shed(&o) &&
			      o.return_ns < baseline.end_ns;
		if (request__series(&o) != request__series(first) ||
		    x->result[i] != REQUEST_SUCCEEDED)
			continue;
		bin = &ret->bins[bin_at(ret, outcomes__time(x, t, &o))];
		bin->rejected += request__is_rejected(&o);
		bin->accepted += !request__is_rejected(&o);
		ret->lease_ns = MAX(ret->lease_ns, MIN(o.lease_ns, t->end_ns));
	}
	measure_baseline(ret, steady_part(ret, baseline), ret->shed ? RECOVERED : of_conflicts);
}

void rejections__free(struct rejections *r)
{
	free(r->bins);
}

/* Returns the shortfall of a closed loop by its goodput per second. */
static double rate_shortfall(const struct rejections *r, struct response_counts c)
{
	return RECOVERED_CLOSED * r->usual.accepted * (double)c.ns / (double)r->usual.ns -
	       c.accepted;
}

/*
 * Returns whether @c lacks @tolerated accepted requests, and @z standard errors more. The variance is
 * binomial, for @c and for the baseline. Pooling them must not raise it, since a baseline without
 * rejections has none.
 */
static bool falls_short(const struct rejections *r, struct response_counts c, double tolerated,
			double z)
{
	const double p = share(r->usual),
		     pooled = (r->usual.accepted + c.accepted) / fmax(1, r->usual.n + c.n);
	const double variance =
		fmin(p * (1 - p), pooled * (1 - pooled)) * c.n * (1 + c.n / fmax(1, r->usual.n));

	return shortfall(r, c) > tolerated &&
	       p * c.n - c.accepted > tolerated + z * sqrt(variance) &&
	       (!r->closed || rate_shortfall(r, c) > tolerated);
}

static bool is_unusual(const struct rejections *r, struct response_counts c)
{
	return falls_short(r, c, SHORTFALL_MIN + r->burst, STANDARD_ERRORS);
}

bool rejections__may_be_unusual(const struct rejections *r, struct window w)
{
	return falls_short(r, count(r, w), SHORTFALL_MIN + r->burst, STANDARD_ERRORS_DOUBT);
}

bool rejections__are_all_shed(const struct rejections *r, struct window w)
{
	const struct response_counts c = count(r, w);

	return r->shed && r->usual.accepted && c.n > SHORTFALL_MIN && !c.accepted;
}

bool rejections__are_unusual(const struct rejections *r, struct window w)
{
	return is_unusual(r, count(r, w));
}

/*
 * Returns the end of the first unusual time in @w that begins within @final_ns, or the start of @w. It
 * begins when the shortfall was last 0 (Page's cumulative sum), and ends where the share is the most
 * standard errors below the usual one.
 */
static int64_t next_change(const struct rejections *r, struct window w, int64_t final_ns)
{
	struct response_counts c = {0};
	int64_t change_ns = w.start_ns;
	double highest = 0;

	for (int64_t i = bin_at(r, w.start_ns); i < bin_at(r, w.end_ns); i++) {
		double score;

		add_bin(&c, r, i);
		if (shortfall(r, c) <= 0) {
			if (highest || i * r->width_ns - w.start_ns > final_ns)
				break;
			c = (struct response_counts){0};
		}
		score = (share(r->usual) - share(c)) * sqrt(c.n);
		if (r->bins[i].rejected && score > highest && is_unusual(r, c)) {
			highest = score;
			change_ns = (i + 1) * r->width_ns;
		}
	}
	return change_ns;
}

int64_t rejections__end(const struct rejections *r, struct window w, int64_t final_ns)
{
	for (int64_t ns; (ns = next_change(r, w, final_ns)) > w.start_ns;)
		w.start_ns = ns;
	return w.start_ns;
}

/* Returns the longest time between two rejections in @w. */
static int64_t longest_pause(const struct rejections *r, struct window w)
{
	int64_t longest = 0, last = -1;

	for (int64_t i = bin_at(r, w.start_ns); i < bin_at(r, w.end_ns); i++) {
		if (!r->bins[i].rejected)
			continue;
		longest = MAX(longest, last < 0 ? 0 : i - last);
		last = i;
	}
	return longest * r->width_ns;
}

bool rejections__have_ceased(const struct rejections *r, struct window low, int64_t until_ns)
{
	const struct response_counts x = count(r, low),
				     y = count(r, (struct window){low.end_ns, until_ns});

	/* A circuit breaker that flaps has been closed for that long before. */
	if (y.ns < longest_pause(r, low) + CEASED_MIN_NS)
		return false;
	if (y.ns >= CEASED_NS && (shortfall(r, y) < 0 || (r->closed && rate_shortfall(r, y) < 0)))
		return true;
	return fisher__test((struct error_count){x.n, x.n - x.accepted},
			    (struct error_count){y.n, y.n - y.accepted}) < P_VALUE_CEASED;
}

bool rejections__have_become_goodput(const struct rejections *r, struct window w)
{
	struct response_counts c;

	if (!r->closed || !r->usual.n)
		return false;
	c = count(r, w);
	return rate_shortfall(r, c) < 0 && RECOVERED * share(c) > share(r->usual);
}
