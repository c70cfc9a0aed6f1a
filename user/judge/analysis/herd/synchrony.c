// SPDX-License-Identifier: GPL-2.0-only
/*
 * synchrony.c: tests whether arrivals are periodic, and finds the period.
 *
 * The method is the Rayleigh test (Mardia and Jupp, Directional Statistics, 2000, 6.3), applied to
 * many periods as in pulsar searches (Leahy et al., Astrophysical Journal 272, 1983). With z = sum
 * exp(2 pi i t / T) over n arrivals, R = |z| / n is 1 if all arrivals have the same phase of T. For
 * n independent uniform arrivals, n R^2 is exponential with mean 1 (from about n = 10), so p =
 * exp(-n R^2). For M periods, the best p is multiplied by M (Bonferroni). Adjacent periods are not
 * independent, so this is conservative: it may miss a period, but rarely reports a false one.
 *
 * The frequencies are k / (4 L), where L is the length of the window. This oversamples the
 * independent frequencies four times, so a period between two of them loses at most 3 % of R.
 * Periods range from L / 3 (at least three cycles) down to four bins. Bins are 10 ms wide, or as
 * wide as in the record. A bin of width w attenuates R by the factor sinc(w / T), at most 10 %,
 * which is corrected. The mean of the window is subtracted, because its edges would otherwise
 * appear as a long period. An FFT computes all frequencies at once, in O(n log n).
 *
 * A single burst has a wide spectrum and a high R for long periods, and a burst every T also
 * produces the harmonics T/2, T/3 and so on. So a period counts only if its cycles agree: at least
 * 3 cycles, and two thirds of those between the first and the last of them, must have their
 * arrivals in the half cycle around the mean phase (3 standard deviations more than in the other
 * half). Half of its R must also remain without the largest burst. Among such periods with an R of
 * at least 0.8 of the highest, the longest is the fundamental.
 *
 * Arrivals need not be independent: a request that fails is followed by its retries. Such clusters
 * raise the whole low end of the spectrum. So a period must also stand out from its neighbors, as
 * in the test for a peak in red noise (Vaughan, Astronomy and Astrophysics 431, 2005).
 */
#include "judge/analysis/herd/synchrony.h"
#include "judge/analysis/intervals.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"

#include <complex.h>
#include <math.h>
#include <stdlib.h>

#define FINEST_NS (10 * NS_PER_MS)
#define BINS_MAX 32768
#define OVERSAMPLING 4
#define CANDIDATES 16
#define CYCLES_MIN 3
/* The power of noise is exponential, and exceeds its median this much once in 2^12 frequencies. */
#define PEAK_TO_MEDIAN 12

struct spectrum {
	const struct arrivals *a;
	struct window w;
	int64_t bin_ns;
	size_t n_bins;
	size_t size; /* of the transform: a power of two >= OVERSAMPLING * n_bins */
	double total;
	double *bins;
	double complex *z;
};

static void spectrum__free(struct spectrum *s)
{
	free(s->bins);
	free(s->z);
}

/* An in-place FFT; @n is a power of two. */
static void fft(double complex *v, size_t n)
{
	for (size_t i = 1, j = 0; i < n; i++) {
		size_t bit = n >> 1;

		for (; j & bit; bit >>= 1)
			j ^= bit;
		j ^= bit;
		if (i < j) {
			double complex x = v[i];

			v[i] = v[j];
			v[j] = x;
		}
	}
	for (size_t len = 2; len <= n; len <<= 1)
		for (size_t k = 0; k < len / 2; k++) {
			double complex twiddle = cexp(2 * M_PI * I * (double)k / (double)len);

			for (size_t i = k; i < n; i += len) {
				double complex x = v[i], y = v[i + len / 2] * twiddle;

				v[i] = x + y;
				v[i + len / 2] = x - y;
			}
		}
}

static void spectrum__compute(struct spectrum *s)
{
	int64_t length = window__length(s->w);
	int64_t end;

	s->bin_ns = s->a->bin_ns > FINEST_NS ? s->a->bin_ns : FINEST_NS;
	if (length / s->bin_ns > BINS_MAX)
		s->bin_ns = length / BINS_MAX;
	s->n_bins = (size_t)(length / s->bin_ns);
	for (s->size = 1; s->size < OVERSAMPLING * s->n_bins;)
		s->size *= 2;
	s->bins = xcalloc(s->n_bins + 1, sizeof(*s->bins));
	s->z = xcalloc(s->size, sizeof(*s->z));
	end = s->w.start_ns + (int64_t)s->n_bins * s->bin_ns;
	for (size_t i = arrivals__from(s->a, s->w.start_ns); i < s->a->n && s->a->v[i].t_ns < end;
	     i++) {
		s->bins[(s->a->v[i].t_ns - s->w.start_ns) / s->bin_ns] += (double)s->a->v[i].n;
		s->total += (double)s->a->v[i].n;
	}
	for (size_t i = 0; i < s->n_bins; i++)
		s->z[i] = s->bins[i] - s->total / (double)s->n_bins;
	fft(s->z, s->size);
}

static double r_at(const struct spectrum *s, size_t k)
{
	return cabs(s->z[k]) / s->total;
}

/* Returns the Fourier sum of the bins, minus their mean, for a period of @bins bins. */
static double complex sum_at(const struct spectrum *s, double bins)
{
	double complex sum = 0, twiddle = cexp(2 * M_PI * I / bins), at = 1;
	double mean = s->total / (double)s->n_bins;

	for (size_t i = 0; i < s->n_bins; i++) {
		/* Recompute the angle periodically, so that rounding errors do not accumulate. */
		if (i % 256 == 0)
			at = cexp(2 * M_PI * I * (double)i / bins);
		sum += (s->bins[i] - mean) * at;
		at *= twiddle;
	}
	return sum;
}

/* Returns the best period, in bins, near frequency @k of the transform. */
static double refine(const struct spectrum *s, size_t k)
{
	double best = (double)s->size / (double)k, most = 0;

	for (int i = -8; i <= 8; i++) {
		double bins = (double)s->size / ((double)k + i / 8.0);
		double r = cabs(sum_at(s, bins));

		if (r > most) {
			most = r;
			best = bins;
		}
	}
	return best;
}

/* Returns whether enough individual cycles agree with the period; see the top of this file. */
static bool repeats(const struct spectrum *s, double bins)
{
	double middle = carg(sum_at(s, bins)) / (2 * M_PI) * bins;
	int64_t cycle = INT64_MIN, first = 0, last = 0, n = 0;
	double in = 0, out = 0;

	for (size_t i = 0; i <= s->n_bins; i++) {
		double at = ((double)i - middle) / bins;
		int64_t c = (int64_t)floor(at + 0.5);

		if (c != cycle || i == s->n_bins) {
			if (in + out > 0 && in - out >= 3 * sqrt(in + out)) {
				first = n++ ? first : cycle;
				last = cycle;
			}
			in = out = 0;
			cycle = c;
		}
		if (i < s->n_bins && fabs(at - (double)c) < 0.25)
			in += s->bins[i];
		else if (i < s->n_bins)
			out += s->bins[i];
	}
	return n >= CYCLES_MIN && 3 * n >= 2 * (last - first + 1);
}

/* Returns R for a period of @bins bins, without the cycle that has the most arrivals. */
static double r_without_largest(const struct spectrum *s, double bins)
{
	const size_t length = (size_t)llround(bins);
	double sum = 0, most = 0;
	double complex z = 0;
	size_t last = 0;

	for (size_t i = 0; i < s->n_bins; i++) {
		sum += s->bins[i] - (i >= length ? s->bins[i - length] : 0);
		last = sum > most ? i : last;
		most = fmax(most, sum);
	}
	for (size_t i = 0; i < s->n_bins; i++)
		if (i > last || i + length <= last)
			z += s->bins[i] * cexp(2 * M_PI * I * (double)i / bins);
	return s->total > most ? cabs(z) / (s->total - most) : 0;
}

static bool is_peak(const struct spectrum *s, size_t lo, size_t hi, size_t k)
{
	double r = r_at(s, k);

	return (k == lo || r_at(s, k - 1) <= r) && (k == hi || r_at(s, k + 1) <= r);
}

/*
 * Finds the local maxima between the frequencies @lo and @hi: first the strongest, then those with
 * the longest periods that are strong enough. If all harmonics are equally strong, the fundamental
 * is among the latter.
 */
static size_t peaks(const struct spectrum *s, size_t lo, size_t hi, size_t *ret)
{
	size_t n = 0, longest = 0;

	for (size_t k = lo; k <= hi; k++) {
		double r = r_at(s, k);
		size_t i;

		if (!is_peak(s, lo, hi, k))
			continue;
		if (n == CANDIDATES && r <= r_at(s, ret[n - 1]))
			continue;
		n += n < CANDIDATES;
		for (i = n - 1; i > 0 && r_at(s, ret[i - 1]) < r; i--)
			ret[i] = ret[i - 1];
		ret[i] = k;
	}
	for (size_t k = lo; k <= hi && longest < CANDIDATES; k++)
		if (r_at(s, k) >= 0.9 * SYNCHRONY_R && is_peak(s, lo, hi, k))
			ret[n + longest++] = k;
	return n + longest;
}

/*
 * Returns whether frequency @k has far more power than most of those within 2/3 of it on either side. The
 * first harmonic is beyond that band, and the peak itself is too narrow to move the median.
 */
static bool stands_out(const struct spectrum *s, size_t k)
{
	const size_t lo = k / 3, hi = 2 * k - lo, width = s->size / s->n_bins;
	size_t n = 0, below = 0;

	for (size_t i = lo; i <= hi; i++) {
		if (i + width > k && i < k + width)
			continue;
		n++;
		below += sqrt(PEAK_TO_MEDIAN) * r_at(s, i) <= r_at(s, k);
	}
	return 2 * below >= n;
}

static double bonferroni_p(const struct spectrum *s, double r, size_t tested)
{
	return fmin(1, (double)tested * exp(-s->total * r * r));
}

static void select_period(const struct spectrum *s, const size_t *candidates, size_t n,
			  size_t tested, struct synchrony *ret)
{
	struct synchrony valid[2 * CANDIDATES];
	size_t n_valid = 0;
	double best = 0;

	for (size_t i = 0; i < n; i++) {
		double r = r_at(s, candidates[i]), bins, width;

		if (r < 0.9 * SYNCHRONY_R || bonferroni_p(s, r, tested) >= SYNCHRONY_P ||
		    !stands_out(s, candidates[i]))
			continue;
		bins = refine(s, candidates[i]);
		r = cabs(sum_at(s, bins)) / s->total;
		width = M_PI / bins;
		valid[n_valid] = (struct synchrony){
			.period_ns = (int64_t)llround(bins * (double)s->bin_ns),
			.r = fmin(1, r * width / sin(width)),
			.p = bonferroni_p(s, r, tested),
		};
		if (valid[n_valid].r < SYNCHRONY_R || !repeats(s, bins) ||
		    2 * r_without_largest(s, bins) < r)
			continue;
		best = fmax(best, valid[n_valid++].r);
	}
	for (size_t i = 0; i < n_valid; i++)
		if (valid[i].r >= 0.8 * best && valid[i].period_ns > ret->period_ns)
			*ret = valid[i];
}

void synchrony__find(const struct arrivals *a, struct window w, struct synchrony *ret)
{
	_cleanup_(spectrum__free) struct spectrum s = {.a = a, .w = w};
	struct synchrony found = {HISTORY_NONE, -1, -1};
	size_t candidates[2 * CANDIDATES], n, lo, hi;

	*ret = found;
	if (window__length(w) < FINEST_NS * 12)
		return;
	spectrum__compute(&s);
	/* Frequency k has a period of size/k bins. Test from a third of the window to four bins. */
	hi = s.size / 4;
	lo = s.n_bins ? (3 * s.size + s.n_bins - 1) / s.n_bins : hi + 1;
	if (s.total < 10 || lo > hi)
		return;
	n = peaks(&s, lo, hi, candidates);
	if (!n)
		return;
	found.r = fmin(1, r_at(&s, candidates[0]));
	found.p = bonferroni_p(&s, found.r, hi - lo + 1);
	select_period(&s, candidates, n, hi - lo + 1, &found);
	*ret = found;
}
