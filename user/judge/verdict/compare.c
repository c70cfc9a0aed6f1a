// SPDX-License-Identifier: GPL-2.0-only
/* compare.c: decides for each metric whether it changed between two groups of runs. */
#include "judge/verdict/compare.h"
#include "judge/analysis/format.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/overlaps.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/outcomes.h"
#include "judge/verdict/expect.h"
#include "judge/verdict/metrics.h"
#include "judge/verdict/paths.h"
#include "judge/verdict/verdict.h"
#include "record/reader/history.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/json.h"
#include "lib/memory.h"
#include "lib/algo/rng.h"
#include "lib/text.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- noise between runs: the Mann-Whitney test ---- */

double compare__rank_test(const double *a, size_t n, const double *b, size_t m)
{
	double v[2 * COMPARE_RUNS_MAX], rank[2 * COMPARE_RUNS_MAX], observed = 0, middle;
	size_t all = n + m;
	uint64_t total = 0, as_extreme = 0;

	for (size_t i = 0; i < all; i++)
		v[i] = i < n ? a[i] : b[i - n];
	for (size_t i = 0; i < all; i++) {
		double below = 0, same = 0;

		for (size_t k = 0; k < all; k++) {
			below += v[k] < v[i];
			same += v[k] == v[i];
		}
		rank[i] = below + (same + 1) / 2;
		observed += i < n ? rank[i] : 0;
	}
	middle = (double)n * (double)(all + 1) / 2;
	/* Enumerate all subsets of n elements with Gosper's hack. */
	for (uint32_t set = (1U << n) - 1; set && set < 1U << all;) {
		uint32_t low = set & -set, up = set + low;
		double sum = 0;

		for (size_t i = 0; i < all; i++)
			sum += set >> i & 1 ? rank[i] : 0;
		total++;
		as_extreme += fabs(sum - middle) >= fabs(observed - middle) - 1e-9;
		set = ((up ^ set) >> 2) / low | up;
	}
	return total ? (double)as_extreme / (double)total : 1;
}

/* ---- noise within a run: the block bootstrap ---- */

#define RESAMPLES 400
#define CONFIDENCE 0.99
#define BLOCKS_MIN 5
#define BLOCKS_MAX 100
#define BLOCK_NS NS_PER_S
#define Z_SCORE 2.576 /* of CONFIDENCE */
#define STRATA_MAX 33
/* The bootstrap cannot estimate the noise of a percentile with fewer samples above it. */
#define TAIL_MIN 5
/* Latencies are counted in histogram buckets that are 2 % wide, from 1 us to 20 minutes. */
#define BUCKETS 1060
#define BUCKET_WIDTH 1.02

enum stat { STAT_RESPONSE, STAT_SERVICE, STAT_COUNT, STAT_FAILED, STAT_TIMED_OUT };

struct statistic {
	enum stat stat;
	double quantile;
	enum op_kind kind;
	enum op_outcome outcome;
	int only; /* the only phase that counts, or -1 */
	bool per_s, per_request;
	const char *workload; /* the only one that counts, or NULL */
	const json_t *phase;  /* the only row of the table of phases that counts, or NULL */
};

static bool find_statistic(const struct metric *m, struct statistic *ret)
{
	static const struct statistic table[] = {
		[SAMPLES_RESPONSE_TIMES] = {STAT_RESPONSE, 0, 0, OP_OK, -1, false},
		[SAMPLES_SERVICE_TIMES] = {STAT_SERVICE, 0, 0, OP_OK, -1, false},
		[SAMPLES_ACKED] = {STAT_COUNT, 0, OP_ADD, OP_OK, -1, false},
		[SAMPLES_FAILED] = {STAT_COUNT, 0, OP_ADD, OP_FAIL, -1, false},
		[SAMPLES_INDETERMINATE] = {STAT_COUNT, 0, OP_ADD, OP_UNKNOWN, -1, false},
		[SAMPLES_READS] = {STAT_COUNT, 0, OP_READ, OP_OK, -1, false},
		[SAMPLES_GOODPUT_BEFORE] = {STAT_COUNT, 0, OP_ADD, OP_OK, 0, true},
		[SAMPLES_GOODPUT_AFTER] = {STAT_COUNT, 0, OP_ADD, OP_OK, 2, true},
		[SAMPLES_FAILED_REQUESTS] = {.stat = STAT_FAILED, .only = -1},
		[SAMPLES_TIMEOUTS] = {.stat = STAT_TIMED_OUT, .only = -1},
	};

	*ret = table[m->samples];
	ret->quantile = m->quantile;
	ret->per_request = m->unit == UNIT_RATIO;
	return m->samples != SAMPLES_NONE;
}

static bool is_latency(const struct statistic *w)
{
	return w->stat == STAT_RESPONSE || w->stat == STAT_SERVICE;
}

/* A run, divided into strata, and these into blocks of time. A stratum's blocks are contiguous. */
struct blocks {
	int64_t start_ns[STRATA_MAX + 1], width_ns; /* the last start is the end */
	size_t strata, first[STRATA_MAX], n[STRATA_MAX], all;
	size_t requests, counted;
	size_t lo, hi;	   /* the lowest and the highest bucket that occur */
	uint32_t *count;   /* by block */
	uint32_t *buckets; /* by block, then bucket; only for latencies */
};

static void cleanup_blocks(struct blocks *b)
{
	free(b->count);
	free(b->buckets);
}

/* Begins a stratum at @t, unless that would leave one shorter than half a block. */
static void split_at(struct blocks *b, int64_t t)
{
	size_t s = 0;

	while (s < b->strata && b->start_ns[s + 1] <= t)
		s++;
	if (s == b->strata || b->strata == STRATA_MAX || t - b->start_ns[s] < b->width_ns / 2 ||
	    b->start_ns[s + 1] - t < b->width_ns / 2)
		return;
	memmove(&b->start_ns[s + 2], &b->start_ns[s + 1], (b->strata++ - s) * sizeof(t));
	b->start_ns[s + 1] = t;
}

static void divide_run(const struct history *h, const struct timing *t, const struct outcomes *x,
		       const struct statistic *w, struct blocks *b)
{
	int64_t first = t->first_fault_ns, clear = t->last_clear_ns;

	first = first == HISTORY_NONE || first > t->end_ns ? t->end_ns : first > 0 ? first : 0;
	clear = clear == HISTORY_NONE || clear > t->end_ns ? t->end_ns : clear;
	clear = clear < first ? first : clear;
	b->width_ns = t->end_ns / BLOCKS_MAX > BLOCK_NS ? t->end_ns / BLOCKS_MAX : BLOCK_NS;
	b->strata = 1;
	b->start_ns[1] = w->only == 0 ? first : t->end_ns;
	/* The goodput before the faults leaves out the start of a closed loop; see outcomes.c. */
	for (size_t i = 0; w->only == 0 && i < h->n_workloads; i++) {
		const int64_t start_ns = x->series[2 * i].baseline_start_ns;

		if (start_ns > timing__active(h, t, i).start_ns && start_ns > b->start_ns[0] &&
		    start_ns < first)
			b->start_ns[0] = start_ns;
	}
	if (w->only == 2) {
		/* Goodput after the faults is from the last fifth of the recovery; see goodput.c. */
		b->start_ns[0] = t->end_ns - (t->end_ns - clear) / 5;
		/* That is short, so use shorter blocks to have enough for resampling. */
		b->width_ns /= 2;
	}
	split_at(b, first);
	split_at(b, clear);
	/* Differences between faults are not noise, so each gets its own stratum. */
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		for (size_t i = 0; i < f->actual.n; i++) {
			split_at(b, f->actual.v[i].start_ns);
			split_at(b, f->actual.v[i].end_ns);
		}
	for (size_t s = 0; s < b->strata; s++) {
		b->first[s] = b->all;
		b->n[s] = (size_t)((b->start_ns[s + 1] - b->start_ns[s] + b->width_ns - 1) /
				   b->width_ns);
		b->all += b->n[s];
	}
}

static bool block_at(const struct blocks *b, int64_t t, size_t *ret)
{
	for (size_t s = 0; s < b->strata; s++)
		if (t >= b->start_ns[s] && t < b->start_ns[s + 1]) {
			*ret = b->first[s] + (size_t)((t - b->start_ns[s]) / b->width_ns);
			return true;
		}
	return false;
}

static size_t bucket_of(int64_t ns)
{
	double c = ns > NS_PER_US ? log((double)ns / NS_PER_US) / log(BUCKET_WIDTH) : 0;

	return c < BUCKETS - 1 ? (size_t)c : BUCKETS - 1;
}

static void add_latency(struct blocks *b, size_t at, size_t c)
{
	b->buckets[at * BUCKETS + c]++;
	b->lo = c < b->lo ? c : b->lo;
	b->hi = c > b->hi ? c : b->hi;
}

static int64_t latency_of(const struct statistic *w, const struct history_op *o)
{
	return w->stat == STAT_RESPONSE ? o->return_ns - o->scheduled_ns
					: history_op__service_time(o);
}

static bool is_sample(const struct statistic *w, const struct history_op *o,
		      enum request_result result)
{
	switch (w->stat) {
	case STAT_RESPONSE:
		return true;
	case STAT_SERVICE:
		return history_op__service_time(o) != HISTORY_NONE;
	case STAT_COUNT:
		return o->outcome == w->outcome &&
		       (w->per_s ? o->kind != OP_READ && !request__is_shed(o) : o->kind == w->kind);
	case STAT_FAILED:
		return request__has_failed(result);
	case STAT_TIMED_OUT:
		return request__has_failed(result) && o->cause == CAUSE_TIMEOUT;
	}
	return false;
}

static bool is_active(const struct history_fault *f, int64_t t_ns)
{
	const size_t k = windows__after(&f->actual, t_ns);

	return k < f->actual.n && f->actual.v[k].start_ns <= t_ns;
}

#define ROUNDING_S 0.001

/* A phase may have several parts: it is the time in which exactly its faults are active. */
static bool is_in_phase(const struct history *h, const json_t *phase, int64_t t_ns)
{
	const json_t *faults = json_object_get(phase, "faults"), *name;
	const double s = (double)t_ns / NS_PER_S - json__number(phase, "from_s", 0);
	uint32_t active = 0; /* a bit for each of @faults */
	size_t i;

	/* The times of a phase are rounded, and requests in flight count at its very start. */
	if (s < -ROUNDING_S || !json_array_size(faults))
		return s >= 0 && s < json__number(phase, "duration_s", 0) - ROUNDING_S;
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		if (!is_active(f, t_ns))
			continue;
		json_array_foreach(faults, i, name)
			if (!strcmp(json_string_value(name), f->written_as ?: f->name))
				break;
		active |= 1U << i;
	}
	return active == (1U << json_array_size(faults)) - 1;
}

/* @o counts for the phase that has @due_ns. */
static bool is_in_scope(const struct history *h, const struct statistic *w,
			const struct history_op *o, int64_t due_ns)
{
	return (!w->workload || !strcmp(h->workloads[o->workload].name, w->workload)) &&
	       (!w->phase || is_in_phase(h, w->phase, due_ns));
}

static bool has_given_rate(const struct history *h)
{
	for (size_t i = 0; i < h->n_workloads; i++)
		if (h->workloads[i].closed || h->workloads[i].command.exists)
			return false;
	return true;
}

/* Returns false if there are too few blocks or samples to resample. */
static bool fill_blocks(const struct history *h, const struct statistic *w, struct blocks *b)
{
	_cleanup_(outcomes__free) struct outcomes x = {0};
	_cleanup_(fault_intervals__free) struct fault_intervals intervals = {0};
	_cleanup_(timing__free) struct timing t = {0};
	size_t at;

	timing__compute(h, &t);
	outcomes__compute(h, &t, &x);
	fault_intervals__compute(h, &intervals);
	divide_run(h, &t, &x, w, b);
	/* The baseline goodput at a given rate varies no more than a Poisson count, which needs no blocks. */
	if (b->all < (w->only == 0 && has_given_rate(h) ? 1 : BLOCKS_MIN))
		return false;
	b->lo = BUCKETS - 1;
	b->count = xcalloc(b->all, sizeof(*b->count));
	if (is_latency(w))
		b->buckets = xcalloc(b->all * BUCKETS, sizeof(*b->buckets));
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op op = history__op(h, i), *o = &op;
		/* As in the table of phases, a request in flight may count for the next fault. */
		const int64_t due_ns =
			fault_intervals__time(&intervals, o, outcomes__time(&x, &t, o));

		if (!is_in_scope(h, w, o, due_ns))
			continue;
		b->requests++;
		if (!is_sample(w, o, x.result[i]) ||
		    !block_at(b, w->stat == STAT_COUNT ? o->return_ns : due_ns, &at))
			continue;
		b->count[at]++;
		b->counted++;
		if (b->buckets)
			add_latency(b, at, bucket_of(latency_of(w, o)));
	}
	return !is_latency(w) || (1 - w->quantile) * (double)b->counted >= TAIL_MIN;
}

/* Converts @n operations to the unit of a count, a rate or a ratio. */
static double to_unit(const struct blocks *b, const struct statistic *w, double n)
{
	if (w->per_request)
		return n / (double)(b->requests ?: 1);
	return w->per_s ? n * NS_PER_S / (double)(b->start_ns[b->strata] - b->start_ns[0]) : n;
}

static double resample(const struct blocks *b, const struct statistic *w, struct rng *rng)
{
	uint64_t sums[BUCKETS] = {0}, n = 0, below = 0;
	size_t c = 0;

	for (size_t s = 0; s < b->strata; s++)
		for (size_t i = 0; i < b->n[s]; i++) {
			size_t at = b->first[s] + (size_t)rng__below(rng, b->n[s]);

			n += b->count[at];
			for (size_t k = b->lo; b->buckets && k <= b->hi; k++)
				sums[k] += b->buckets[at * BUCKETS + k];
		}
	if (!is_latency(w))
		return to_unit(b, w, (double)n);
	while (c + 1 < BUCKETS && (double)(below + sums[c]) < w->quantile * (double)n)
		below += sums[c++];
	return pow(BUCKET_WIDTH, (double)c + 0.5) * NS_PER_US / NS_PER_MS;
}

ORDER_VALUES(by_value, double);

static bool has_random_arrivals(const struct history *h)
{
	for (size_t i = 0; i < h->n_workloads; i++)
		if (h->workloads[i].poisson || h->workloads[i].closed)
			return true;
	return false;
}

/*
 * The standard error of a count. That of an error rate is binomial, with two more successes as in the
 * Agresti-Coull interval, so that it does not vanish at 100 %. Others are Poisson counts.
 */
static double count_error(const struct blocks *b, const struct statistic *w)
{
	const double k = (double)b->counted;

	return to_unit(b, w, sqrt(w->per_request ? k * (1 - k / ((double)b->requests + 2)) : k));
}

/*
 * Returns the half-width of the confidence interval for the difference of metric @m between the
 * two runs, in its unit. It is negative if single runs cannot provide one. @phases has the phase of
 * each run to which the metric is limited, or NULL, and likewise @workload. @independent is set to the
 * half-width that a count would have if its operations were independent of each other.
 */
static double noise_within(const struct history *a, const struct history *b, const struct metric *m,
			   const json_t *const phases[2], const char *workload, double *independent)
{
	_cleanup_(cleanup_blocks) struct blocks x = {0}, y = {0};
	struct rng rng = rng__fork(1, 0); /* a fixed seed makes the report reproducible */
	double d[RESAMPLES], mean = 0, least = 0;
	struct statistic w;

	if (!find_statistic(m, &w))
		return -1;
	for (size_t i = 0; i < 2; i++) {
		w.phase = phases[i];
		w.workload = workload;
		if (!fill_blocks(i ? b : a, &w, i ? &y : &x))
			return -1;
	}
	for (size_t i = 0; i < RESAMPLES; i++) {
		d[i] = resample(&y, &w, &rng) - resample(&x, &w, &rng);
		mean += d[i] / RESAMPLES;
	}
	for (size_t i = 0; i < RESAMPLES; i++)
		d[i] = fabs(d[i] - mean);
	qsort(d, RESAMPLES, sizeof(*d), by_value);
	/* A count is uncertain by one operation, which may fall on either side of a boundary. */
	if (w.stat == STAT_COUNT && !has_random_arrivals(a) && x.all >= BLOCKS_MIN &&
	    y.all >= BLOCKS_MIN)
		least = to_unit(&x, &w, 1);
	/* A short phase has too few blocks to vary, but failures and random arrivals do vary. */
	else if (!is_latency(&w))
		least = Z_SCORE * hypot(count_error(&x, &w), count_error(&y, &w));
	*independent = least;
	return fmax(d[(size_t)(CONFIDENCE * RESAMPLES)], least);
}

#define ALPHA 0.05

/*
 * The smallest changes of performance that are reported, as fractions of the lower value. Single runs
 * need more, because the load of the host differs between them, and above all changes the latency.
 */
#define EFFECT_GROUPS 0.05
#define EFFECT_GROUPS_LATENCY_MS 1
#define EFFECT_SINGLE 0.1
#define EFFECT_SINGLE_LATENCY 0.5
#define EFFECT_SINGLE_LATENCY_MS 10

/* ---- the numbers of a summary, by path ---- */

/* A path that exists in at least one run. */
struct compare_row {
	char *path;
	const struct metric *metric;
	double *v; /* by run, first "before", then "after"; NAN if not measured */
	bool at_least[2], at_most[2]; /* a value before, or after, is such a bound */
	double low[2], high[2];	      /* what these values may be at least and at most */
	const json_t *phases[2]; /* the phase of the value, in a run before and after, or NULL */
	const char *workload;	 /* of the value, or NULL; borrowed */
};

struct compare_rows {
	struct compare_row *v;
	size_t n, runs;
	size_t n_before;
	size_t run;    /* the one that is being read */
	json_t *index; /* path -> position */
};

static void cleanup_rows(struct compare_rows *r)
{
	for (size_t i = 0; i < r->n; i++) {
		free(r->v[i].path);
		free(r->v[i].v);
	}
	free(r->v);
	json_decref(r->index);
}

static struct compare_row *row_of(struct compare_rows *r, const char *path, const struct metric *s)
{
	const json_t *at = json_object_get(r->index, path);
	struct compare_row *row;

	if (at)
		return &r->v[json_integer_value(at)];
	json_object_set_new(r->index, path, json_integer((json_int_t)r->n));
	row = ARRAY_ADD(r->v, r->n);
	*row = (struct compare_row){xstrdup(path), s, xcalloc(r->runs, sizeof(*row->v)),
				    .low = {INFINITY, INFINITY}, .high = {-INFINITY, -INFINITY}};
	for (size_t i = 0; i < r->runs; i++)
		row->v[i] = NAN;
	return row;
}

static void read_value(void *arg, const struct metric *m, const char *path, struct metric_value v)
{
	struct compare_rows *r = arg;
	struct compare_row *row = row_of(r, path, m);
	const bool after = r->run >= r->n_before;

	row->v[r->run] = v.kind == VALUE_UNKNOWN ? NAN : v.number;
	row->at_least[after] |=
		v.kind == VALUE_AT_LEAST || (metric_value__is_coarse(v) && v.over > v.under);
	row->at_most[after] |=
		v.kind == VALUE_AT_MOST || (metric_value__is_coarse(v) && v.over <= v.under);
	row->low[after] =
		fmin(row->low[after], v.kind == VALUE_AT_MOST ? -INFINITY : v.number - v.under);
	row->high[after] =
		fmax(row->high[after], v.kind == VALUE_AT_LEAST ? INFINITY : v.number + v.over);
}

/* Reads the member @key of @values, which is the metric with the path @whole in @phase. */
static void read_column(struct compare_rows *r, const json_t *phase, const json_t *values,
			const char *key, const char *whole)
{
	const char *workload = json__text(values, "workload", NULL);
	_cleanup_free_ char *path =
		xasprintf("%s in %s%s%s", whole, json__text(phase, "window", ""),
			  workload ? ": " : "", workload ?: "");
	const char *bound = json__text(json_object_get(values, "bounds"), key, "");
	const json_t *at = json_object_get(r->index, whole);
	const bool after = r->run >= r->n_before;
	struct compare_row *row;

	if (!at)
		return;
	row = row_of(r, path, r->v[json_integer_value(at)].metric);
	row->v[r->run] = json__number(values, key, NAN);
	row->workload = workload;
	row->phases[after] = phase;
	row->at_least[after] |= !strcmp(bound, "at least");
	row->at_most[after] |= !strcmp(bound, "at most");
}

/*
 * A value of the whole run hides what a short fault does, or what happens to a small workload. So
 * those of each phase are compared too. @values is @phase, or one of its workloads.
 */
static void read_phase(struct compare_rows *r, const json_t *phase, const json_t *values)
{
	read_column(r, phase, values, "error_rate", "requests.error_rate");
	/* If most requests fail, the percentiles only say how long an error takes. */
	if (json__number(values, "error_rate", 0) >= 0.5)
		return;
	read_column(r, phase, values, "p50_ms", "latency.intended_ms.p50");
	read_column(r, phase, values, "p95_ms", "latency.intended_ms.p95");
	read_column(r, phase, values, "p99_ms", "latency.intended_ms.p99");
}

static void read_summary(struct compare_rows *r, size_t run, const json_t *summary)
{
	const json_t *phase, *part;
	size_t i, k;

	r->run = run;
	for (const struct metric *m = metric_table; m < metric_table + metric_table_size; m++)
		if (m->unit != UNIT_STRING && !m->label && !m->any_percentile)
			metric__each(m, summary, read_value, r);
	json_array_foreach(json_object_get(summary, "phases"), i, phase) {
		/* Only the phases with named faults, the first and the last can be resampled. */
		if (!json_array_size(json_object_get(phase, "faults")) &&
		    strcmp(json__text(phase, "window", ""), "baseline") != 0 &&
		    strcmp(json__text(phase, "window", ""), "recovery") != 0)
			continue;
		read_phase(r, phase, phase);
		json_array_foreach(json_object_get(phase, "workloads"), k, part)
			read_phase(r, phase, part);
	}
}

/* ---- the decision ---- */

struct comparison {
	double before, after; /* medians of the measured values, or NAN */
	double noise, p;      /* NAN if unknown */
	const char *call;
	char reason[160];
	bool in_bursts; /* the value has more than doubled or halved, but only for a short time */
};

/* Copies the measured values of @v to @ret, sorted. */
static size_t measured(const double *v, size_t n, double *ret)
{
	size_t m = 0;

	for (size_t i = 0; i < n; i++)
		if (!isnan(v[i]))
			ret[m++] = v[i];
	qsort(ret, m, sizeof(*ret), by_value);
	return m;
}

static double median(const double *v, size_t n)
{
	return !n ? NAN : n % 2 ? v[n / 2] : (v[n / 2 - 1] + v[n / 2]) / 2;
}

static const char *direction(const struct metric *m, double change)
{
	if (m->worse == WORSE_NEITHER)
		return "changed";
	return (change > 0) == (m->worse == WORSE_HIGHER) ? "regression" : "improvement";
}

static double binomial(size_t n, size_t m)
{
	double c = 1;

	for (size_t i = 1; i <= m; i++)
		c = c * (double)(n + i) / (double)i;
	return c;
}

static double smallest_effect(const struct metric *m, const struct comparison *c, bool single)
{
	const double lower = fmin(fabs(c->before), fabs(c->after));

	if (!single && m->unit == UNIT_MS)
		return fmax(EFFECT_GROUPS * lower, EFFECT_GROUPS_LATENCY_MS);
	/* With random arrivals, the standard deviation of a count of operations is its square root. */
	if (!single && m->unit == UNIT_COUNT && m->worse == WORSE_LOWER)
		return 2 * sqrt(lower);
	if (!single)
		return m->performance ? EFFECT_GROUPS * lower : 0;
	if (m->unit == UNIT_MS)
		return fmax(EFFECT_SINGLE_LATENCY * lower, EFFECT_SINGLE_LATENCY_MS);
	return EFFECT_SINGLE * lower;
}

/* A time is only as precise as its range, even if all @n runs @v of one side agree. */
static double spread(const struct compare_row *row, bool after, const double *v, size_t n)
{
	const double with_ranges = row->high[after] - row->low[after];

	return fmax(v[n - 1] - v[0], isfinite(with_ranges) ? with_ranges : 0);
}

static void compare_groups(const struct compare_row *row, const double *a, size_t n,
			   const double *b, size_t m, struct comparison *c)
{
	/* The lowest possible p is reached when all values of one group are below all others. */
	double min_p = fmin(1, 2 / binomial(n, m)), change = c->after - c->before;

	c->p = compare__rank_test(a, n, b, m);
	c->noise = fmax(spread(row, false, a, n), spread(row, true, b, m));
	/* If the groups are far apart, runs that are even higher must not hide that. */
	if (row->metric->by_default && fmax(a[0], b[0]) > 2 * fmin(a[n - 1], b[m - 1]))
		c->noise = fmin(c->noise, 2 * fmin(a[n - 1], b[m - 1]));
	c->noise = fmax(c->noise, smallest_effect(row->metric, c, false));
	if (min_p > ALPHA) {
		c->call = "unknown";
		snprintf(
			c->reason, sizeof(c->reason),
			"%zu and %zu runs are too few: p is at least %.2g; 4 and 4 runs are enough",
			n, m, min_p);
		return;
	}
	c->call =
		c->p <= ALPHA && fabs(change) > c->noise ? direction(row->metric, change) : "noise";
}

static void compare_single(const struct compare_row *row, const struct history *a,
			   const struct history *b, struct comparison *c)
{
	const double change = c->after - c->before, effect = smallest_effect(row->metric, c, true);
	double independent = 0;
	const double noise =
		noise_within(a, b, row->metric, row->phases, row->workload, &independent);

	c->call = "unknown";
	if (noise < 0) {
		snprintf(c->reason, sizeof(c->reason),
			 "one run on each side gives no estimate of the noise");
		return;
	}
	c->noise = fmax(noise, effect);
	if (fabs(change) > c->noise)
		c->call = direction(row->metric, change);
	/* One outage is one event, however many requests it hits. It is not significant, but neither is it noise. */
	else if (fabs(change) > fmax(fmax(independent, effect), fmin(c->before, c->after)))
		c->in_bursts = true;
	else
		c->call = "noise";
	if (c->in_bursts)
		snprintf(
			c->reason, sizeof(c->reason),
			"the difference lies in a few seconds of one run; compare 4 runs on each side");
}

/* @a and @b are sorted, and one of them ends with "never", which has no noise. */
static void compare_never(const struct compare_row *row, const double *a, size_t n, const double *b,
			  size_t m, struct comparison *c)
{
	if (isinf(b[0]) && !isinf(a[n - 1]))
		c->call = direction(row->metric, 1);
	else if (isinf(a[0]) && !isinf(b[m - 1]))
		c->call = direction(row->metric, -1);
	else
		snprintf(c->reason, sizeof(c->reason),
			 "the value is `never` in only some runs of one group");
}

static size_t index_of(const double *v, double x)
{
	size_t i = 0;

	while (v[i] != x)
		i++;
	return i;
}

/*
 * If the values of the groups do not overlap, compares their two closest runs as single runs.
 * Otherwise further runs that are even worse would hide a change, by widening the spread.
 */
static void compare_closest(const struct compare_row *row, const struct compare_side *before,
			    const double *a, const struct compare_side *after, const double *b,
			    struct comparison *c)
{
	const bool up = c->after > c->before;
	struct comparison pair = {.before = a[up ? before->n - 1 : 0],
				  .after = b[up ? 0 : after->n - 1],
				  .call = "unknown"};
	const char *call = direction(row->metric, c->after - c->before);

	if (!strcmp(c->call, call) || pair.after == pair.before || (pair.after > pair.before) != up)
		return;
	compare_single(row, before->h[index_of(row->v, pair.before)],
		       after->h[index_of(row->v + before->n, pair.after)], &pair);
	if (strcmp(pair.call, call) != 0)
		return;
	c->call = call;
	c->noise = pair.noise;
	*c->reason = '\0';
}

static size_t count_verdict(const struct compare_side *s, enum verdict v)
{
	size_t n = 0;

	for (size_t i = 0; i < s->n; i++)
		n += summary__verdict(s->summary[i]) == v;
	return n;
}

static void withdraw(struct comparison *c, const char *reason)
{
	c->call = "unknown";
	snprintf(c->reason, sizeof(c->reason), "%s", reason);
}

/* Returns whether the ranges of all runs after lie above those before if @up, or else below. */
static bool are_disjoint(const struct compare_row *row, bool up)
{
	return isfinite(row->low[up]) && row->high[!up] < row->low[up];
}

/*
 * Withdraws a result that the evidence does not support. A bound proves a change in only one
 * direction, and a run whose verdict is unknown may look better than it is, since its faults may
 * have missed.
 */
static void check_evidence(const struct compare_row *row, const struct compare_side *before,
			   const struct compare_side *after, struct comparison *c)
{
	bool same = !strcmp(c->call, "equal") || !strcmp(c->call, "noise"),
	     up = c->after > c->before;
	const char *why = NULL;

	if (!strcmp(c->call, "unknown"))
		return;
	if ((same || !are_disjoint(row, up)) &&
	    (((same || up) && (row->at_least[0] || row->at_most[1])) ||
	     ((same || !up) && (row->at_most[0] || row->at_least[1]))))
		why = "only a bound is known";
	else if (!strcmp(c->call, "regression") && count_verdict(before, VERDICT_UNKNOWN))
		why = "the verdict of a run before is unknown";
	else if (!strcmp(c->call, "improvement") && count_verdict(after, VERDICT_UNKNOWN))
		why = "the verdict of a run after is unknown";
	if (why)
		withdraw(c, why);
}

static bool is_directed(const struct comparison *c)
{
	return !strcmp(c->call, "regression") || !strcmp(c->call, "improvement");
}

static bool are_complete(const struct compare_side *s)
{
	for (size_t i = 0; i < s->n; i++)
		if (strcmp(s->h[i]->end.status, "complete") != 0)
			return false;
	return true;
}

/* Returns the mean rate at which writes were due in the time that goodput @w is measured in. */
static double offered_rate(const struct compare_side *s, const struct statistic *w)
{
	double per_s = 0;

	for (size_t run = 0; run < s->n; run++) {
		_cleanup_(outcomes__free) struct outcomes x = {0};
		_cleanup_(timing__free) struct timing t = {0};
		const struct history *h = s->h[run];
		struct blocks b = {0};
		double n = 0;
		size_t at;

		timing__compute(h, &t);
		outcomes__compute(h, &t, &x);
		divide_run(h, &t, &x, w, &b);
		for (size_t i = 0; i < h->n_ops; i++)
			n += history__op(h, i).kind != OP_READ &&
			     block_at(&b, history__op(h, i).scheduled_ns, &at);
		per_s += n ? to_unit(&b, w, n) / (double)s->n : 0;
	}
	return per_s;
}

/* At a given rate, goodput also follows the arrivals and the share of writes that each seed has drawn. */
static bool follows_load(const struct compare_row *row, const struct compare_side *before,
			 const struct compare_side *after, const struct comparison *c)
{
	struct statistic w;

	return find_statistic(row->metric, &w) && w.per_s && has_given_rate(before->h[0]) &&
	       has_given_rate(after->h[0]) && fmin(c->before, c->after) > 0 &&
	       log(offered_rate(after, &w) / offered_rate(before, &w)) / log(c->after / c->before) >
		       0.5;
}

static bool has_neutral_index(const struct compare_row *row)
{
	const char *index = strchr(row->path, '['), *neutral = row->metric->neutral_index;

	return neutral && index && strcspn(index + 1, "@]") == strlen(neutral) &&
	       !strncmp(index + 1, neutral, strlen(neutral));
}

static struct comparison compare_row(const struct compare_row *row,
				     const struct compare_side *before,
				     const struct compare_side *after)
{
	double a[COMPARE_RUNS_MAX], b[COMPARE_RUNS_MAX];
	size_t n = measured(row->v, before->n, a), m = measured(row->v + before->n, after->n, b);
	struct comparison c = {
		.before = median(a, n), .after = median(b, m), .noise = NAN, .p = NAN};

	c.call = "unknown";
	/* The value was measured in no run, or is equal in all. */
	if ((!n && !m) || (n == before->n && m == after->n && a[0] == a[n - 1] &&
			   b[0] == b[m - 1] && a[0] == b[0])) {
		c.call = "equal";
	} else if (n < before->n || m < after->n) {
		snprintf(c.reason, sizeof(c.reason),
			 "measured in %zu of %zu runs before, in %zu of %zu after", n, before->n, m,
			 after->n);
	} else if (!are_complete(before) || !are_complete(after)) {
		snprintf(c.reason, sizeof(c.reason), "a run did not complete");
	} else if (isinf(a[n - 1]) || isinf(b[m - 1])) {
		compare_never(row, a, n, b, m, &c);
	} else if (n == 1 && m == 1) {
		compare_single(row, before->h[0], after->h[0], &c);
	} else {
		compare_groups(row, a, n, b, m, &c);
		compare_closest(row, before, a, after, b, &c);
	}
	if (is_directed(&c) && (fmax(fabs(c.before), fabs(c.after)) < row->metric->neutral_up_to ||
				has_neutral_index(row) || follows_load(row, before, after, &c)))
		c.call = "changed";
	check_evidence(row, before, after, &c);
	return c;
}

/* Smaller changes in the share of the requests that fail, or are shed, explain no change of the latency. */
#define ERRORS_EFFECT_MIN 0.01
#define SHED_EFFECT_MIN 0.1

static struct comparison comparison_of(const struct compare_rows *rows, const struct comparison *c,
				       const char *path)
{
	const json_t *at = json_object_get(rows->index, path);

	return at ? c[json_integer_value(at)] : (struct comparison){0};
}

/* Returns the fraction of the requests of @row that were shed on the side @s, which may be @after. */
static double shed_fraction(const struct compare_row *row, const struct compare_side *s, bool after)
{
	const struct statistic scope = {.workload = row->workload, .phase = row->phases[after]};
	double n = 0, shed = 0;

	for (size_t run = 0; run < s->n; run++)
		for (size_t i = 0; i < s->h[run]->n_ops; i++) {
			const struct history_op o = history__op(s->h[run], i);

			if (!is_in_scope(s->h[run], &scope, &o, o.scheduled_ns))
				continue;
			n++;
			shed += request__is_shed(&o);
		}
	return shed / fmax(1, n);
}

/* Returns the comparison of the error rate in the phase and the workload of @row. */
static struct comparison errors_of(const struct compare_rows *rows, const struct comparison *c,
				   const struct compare_row *row)
{
	_cleanup_free_ char *path =
		xasprintf("requests.error_rate%s", strstr(row->path, " in ") ?: "");

	return comparison_of(rows, c, path);
}

/* Returns whether this @fraction of the requests is enough to move the percentile of @row. */
static bool may_move_percentile(const struct compare_row *row, double fraction)
{
	return fraction >= (1 - row->metric->quantile) / 4;
}

/*
 * An error may come sooner than a response, so a service that fails more can look faster, and the
 * fixed one slower. The latency says nothing then. The same goes for requests that are shed.
 */
static void check_latencies(const struct compare_rows *rows, const struct compare_side *before,
			    const struct compare_side *after, struct comparison *c)
{
	for (size_t i = 0; i < rows->n; i++) {
		const struct compare_row *row = &rows->v[i];
		const double sign = c[i].after > c[i].before ? 1 : -1;
		struct comparison errors;
		double more_errors, more_shed; /* on the faster side */

		if (!row->metric->quantile || !is_directed(&c[i]))
			continue;
		errors = errors_of(rows, c, row);
		more_errors = sign * (errors.before - errors.after);
		more_shed = sign *
			    (shed_fraction(row, before, false) - shed_fraction(row, after, true));
		if (more_errors > 0 && may_move_percentile(row, more_errors) &&
		    (is_directed(&errors) ||
		     more_errors > fmax(ERRORS_EFFECT_MIN, fmin(errors.before, errors.after) / 2)))
			withdraw(&c[i], "the error rate changed in the opposite direction");
		else if (more_shed >= SHED_EFFECT_MIN)
			withdraw(&c[i], "the faster side shed more requests");
	}
}

/* A closed loop sends more requests to a faster service, so the same share of failures is a higher count. */
static void check_counts(const struct compare_rows *rows, struct comparison *c)
{
	const struct comparison due = comparison_of(rows, c, "requests.due");
	const double load = log(fmax(1, due.after) / fmax(1, due.before));

	for (size_t i = 0; i < rows->n && fabs(load) > EFFECT_GROUPS; i++) {
		const struct metric *m = rows->v[i].metric;

		if (m->unit == UNIT_COUNT && m->worse == WORSE_HIGHER && m->scope != SCOPE_RUN &&
		    !m->by_default && !strcmp(c[i].call, direction(m, load)) &&
		    fmin(c[i].before, c[i].after) > 0 &&
		    fabs(log(c[i].after / c[i].before)) <
			    fabs(load) + Z_SCORE * sqrt(1 / c[i].before + 1 / c[i].after))
			c[i].call = "changed";
	}
}

#define ALL_PHASES SIZE_MAX

/* Returns the mean number of requests during the faults, or only in the phase at the position @only. */
static double requests_in_faults(const struct compare_side *s, size_t only)
{
	const json_t *phase;
	double n = 0;
	size_t k;

	for (size_t i = 0; i < s->n; i++)
		json_array_foreach(json_object_get(s->summary[i], "phases"), k, phase)
			if (json_array_size(json_object_get(phase, "faults")) &&
			    (only == ALL_PHASES || only == k))
				n += json__number(phase, "requests", 0) / (double)s->n;
	return n;
}

static bool load_differs_in_a_fault(const struct compare_side *before,
				    const struct compare_side *after)
{
	for (size_t k = 0; k < json_array_size(json_object_get(before->summary[0], "phases"));
	     k++) {
		const double a = requests_in_faults(before, k), b = requests_in_faults(after, k);

		if (fmax(a, b) > 1.25 * fmin(a, b))
			return true;
	}
	return false;
}

/* A command sets its own pace. It is a closed loop if its load depends on the responses. */
static bool has_closed_loop(const struct compare_side *before, const struct compare_side *after)
{
	const struct history *h = before->h[0];

	for (size_t i = 0; i < h->n_workloads; i++)
		if (h->workloads[i].closed ||
		    (h->workloads[i].command.exists && load_differs_in_a_fault(before, after)))
			return true;
	return false;
}

/* The latencies of one workload, in the runs before and after. */
struct workload_latencies {
	double n[2], buckets[2][BUCKETS];
};

static void add_latencies(const struct compare_side *s, const struct statistic *w, bool after,
			  struct workload_latencies *x)
{
	for (size_t run = 0; run < s->n; run++)
		for (size_t i = 0; i < s->h[run]->n_ops; i++) {
			const struct history_op o = history__op(s->h[run], i);

			if (latency_of(w, &o) == HISTORY_NONE ||
			    !is_in_scope(s->h[run], w, &o, o.scheduled_ns))
				continue;
			x->n[after]++;
			x->buckets[after][bucket_of(latency_of(w, &o))]++;
		}
}

/* Returns the quantile @q of one @side in ms, if its @n workloads had the shares that they have on side @mix. */
static double standardized_quantile(const struct workload_latencies *v, size_t n, double q,
				    bool side, bool mix)
{
	double missing = 0;
	size_t c;

	for (size_t i = 0; i < n; i++)
		missing += q * v[i].n[mix];
	for (c = 0; c < BUCKETS && missing > 0; c++)
		for (size_t i = 0; i < n; i++)
			missing -= v[i].buckets[side][c] * v[i].n[mix] / fmax(1, v[i].n[side]);
	return pow(BUCKET_WIDTH, (double)c - 0.5) * NS_PER_US / NS_PER_MS;
}

/*
 * A closed loop that gets faster weighs more in the percentiles of all workloads together (Simpson's
 * paradox). So half of a change must remain if both sides have the same mix, that of either.
 */
static void check_mix(const struct compare_row *row, const struct compare_side *before,
		      const struct compare_side *after, struct comparison *c)
{
	const size_t n = before->h[0]->n_workloads;
	_cleanup_free_ struct workload_latencies *v = NULL;
	struct statistic w;

	if (n < 2 || has_given_rate(before->h[0]) || row->workload || !is_directed(c) ||
	    !find_statistic(row->metric, &w) || !is_latency(&w))
		return;
	v = xcalloc(n, sizeof(*v));
	for (size_t i = 0; i < n; i++) {
		w.workload = before->h[0]->workloads[i].name;
		for (int side = 0; side < 2; side++) {
			w.phase = row->phases[side];
			add_latencies(side ? after : before, &w, side, &v[i]);
		}
		if (!v[i].n[0] != !v[i].n[1])
			return;
	}
	for (int mix = 0; mix < 2; mix++) {
		const double change = standardized_quantile(v, n, w.quantile, true, mix) -
				      standardized_quantile(v, n, w.quantile, false, mix);

		if (change / (c->after - c->before) >= 0.5)
			return;
	}
	withdraw(c, "the mix of the workloads changed, which explains most of it");
}

/* Means over the runs of one side. */
struct failures {
	double requests, failed;
	double weighted; /* the failed ones and those that they displaced (outcomes__weight()) */
	double waited;	 /* those that succeeded late, after the end of a fault */
};

static bool outlasts_fault(const struct timing *t, const struct history_op *o)
{
	const size_t i = windows__after(&t->faults, o->scheduled_ns);

	return i < t->faults.n && t->faults.v[i].end_ns <= o->return_ns;
}

static struct failures count_failures(const struct compare_side *s)
{
	const double share = 1 / (double)s->n;
	struct failures f = {0};

	for (size_t run = 0; run < s->n; run++) {
		_cleanup_(outcomes__free) struct outcomes x = {0};
		const struct history *h = s->h[run];
		struct timing t = {0};

		timing__compute(h, &t);
		outcomes__compute(h, &t, &x);
		for (size_t i = 0; i < h->n_ops; i++) {
			const struct history_op o = history__op(h, i);

			f.requests += share;
			if (!request__has_failed(x.result[i])) {
				f.waited += share *
					    (outcomes__is_late(&x, &o) && outlasts_fault(&t, &o));
				continue;
			}
			f.failed += share;
			f.weighted += share * outcomes__weight(&x, &o);
		}
		timing__free(&t);
	}
	return f;
}

/* Returns the fraction of the requests of @row that failures displaced on @side. */
static double displaced_fraction(const struct compare_row *row, bool side, struct comparison errors,
				 const struct failures *f)
{
	const double in_phase = side ? errors.after : errors.before;

	return (row->phases[side] ? in_phase : f->failed / f->requests) *
	       (f->weighted / f->failed - 1);
}

/*
 * The same outage has more failures if requests fail fast than if they hang: a closed loop sends more
 * of them, and in any loop the last ones outlast the fault. A change in favor of the side with more
 * timeouts is withdrawn if that can explain it.
 */
static void check_failing_fast(const struct compare_rows *rows, const struct compare_side *before,
			       const struct compare_side *after, struct comparison *c)
{
	const struct comparison timeouts = comparison_of(rows, c, "requests.timed_out");
	const bool closed = has_closed_loop(before, after);
	const bool timeouts_differ =
		fmax(timeouts.before, timeouts.after) > 2 * fmin(timeouts.before, timeouts.after);
	const struct failures a =
		closed || timeouts_differ ? count_failures(before) : (struct failures){0};
	const struct failures b =
		closed || timeouts_differ ? count_failures(after) : (struct failures){0};
	/* In a closed loop, a slow error holds back as many requests as a timeout. */
	const bool by_weight = closed && a.failed && b.failed && !timeouts_differ;
	const double x = by_weight ? a.weighted / a.failed : timeouts.before;
	const double y = by_weight ? b.weighted / b.failed : timeouts.after;
	const bool hangs_after = y > x;
	const struct failures hanging = hangs_after ? b : a, other = hangs_after ? a : b;
	double most_failures;

	if (!(fmax(x, y) > 2 * fmin(x, y)))
		return;
	most_failures = closed ? 2 * hanging.weighted : 1.1 * (hanging.weighted + hanging.waited);
	for (size_t i = 0; i < rows->n; i++) {
		const struct compare_row *row = &rows->v[i];
		const struct metric *m = row->metric;
		const bool explained =
			m->quantile
				? closed && may_move_percentile(
						    row, displaced_fraction(row, hangs_after,
									    errors_of(rows, c, row),
									    &hanging))
				: m->failures && other.weighted <= most_failures &&
					  (closed || other.weighted >= hanging.weighted);

		/* Within one phase, the speed of errors does not change their rate. */
		if (!explained || (by_weight && m->failures && rows->v[i].phases[0]) ||
		    strcmp(c[i].call, hangs_after ? "improvement" : "regression") != 0)
			continue;
		withdraw(
			&c[i],
			closed ? "a closed loop sends more requests if they fail fast than if they time out"
			       : "the requests that fail fast on one side wait for the end of the fault on the other");
	}
}

/*
 * A closed loop that hangs in a fault sends few requests then (coordinated omission), which flatters
 * the percentiles of the whole run, and its load.
 */
static void check_omission(const struct compare_rows *rows, const struct compare_side *before,
			   const struct compare_side *after, struct comparison *c)
{
	const double a = requests_in_faults(before, ALL_PHASES),
		     b = requests_in_faults(after, ALL_PHASES);

	if (!has_closed_loop(before, after) || fmax(a, b) <= 2 * fmin(a, b))
		return;
	for (size_t i = 0; i < rows->n; i++) {
		const struct metric *m = rows->v[i].metric;

		if (!(m->quantile || strstr(m->path, "herd.metrics")) || rows->v[i].phases[0] ||
		    strcmp(c[i].call, a < b ? "regression" : "improvement") != 0)
			continue;
		withdraw(&c[i],
			 "the closed loop sent far fewer requests during the faults on one side");
	}
}

/* ---- what regressed, and what improved ---- */

/*
 * Adds the first step of @path, which may be followed by a comparison, to the array @areas. The
 * metrics below one step, such as the percentiles of the latency, mostly show the same fact.
 */
static void add_area(json_t *areas, const char *path)
{
	size_t n = strcspn(path, ".[ <>=!"), i;
	_cleanup_free_ char *name = NULL;
	const json_t *x;

	if (path[n] == '[' && strchr(path, ']'))
		n = (size_t)(strchr(path, ']') + 1 - path);
	name = xstrndup(path, n);
	json_array_foreach(areas, i, x)
		if (!strcmp(json_string_value(x), name))
			return;
	json_array_append_new(areas, json_utf8(name));
}

static const char *const judged_lists[] = {"expectations", "defaults"};

const json_t *compare__expectation(const json_t *summary, const char *expr)
{
	const json_t *x;
	size_t i;

	for (size_t k = 0; k < ARRAY_SIZE(judged_lists); k++)
		json_array_foreach(json_object_get(summary, judged_lists[k]), i, x)
			if (!strcmp(json__text(x, "expr", ""), expr))
				return x;
	return NULL;
}

static size_t count_result(const struct compare_side *s, const char *expr, enum verdict v)
{
	size_t n = 0;

	for (size_t i = 0; i < s->n; i++)
		n += !strcmp(json__text(compare__expectation(s->summary[i], expr), "verdict", ""),
			     verdict__name(v));
	return n;
}

/* Noise can make a run slow, but does not make it lose data or stay down. */
static size_t failures_needed(const struct compare_side *s, const char *expr)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error ignored = {0};

	if (expect__parse(expr, &e, &ignored) || !e->metric->by_default)
		return s->n;
	return e->metric->performance && !isinf(e->number) ? s->n / 2 + 1 : 1;
}

/* Some defaults are listed only if they are not met, so the value decides where @expr is missing. */
static bool passes_in_all(const struct compare_side *s, const char *expr)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	size_t n = count_result(s, expr, VERDICT_PASS);
	struct error ignored = {0};

	if (expect__parse(expr, &e, &ignored) || e->phase != IN_WHOLE_RUN)
		return n == s->n;
	for (size_t i = 0; i < s->n; i++)
		n += e->metric->by_default && !compare__expectation(s->summary[i], expr) &&
		     summary__verdict(s->summary[i]) != VERDICT_UNKNOWN &&
		     expect__test(e, expect__value(e, s->summary[i], NULL, &ignored)) > 0;
	return n == s->n;
}

/* Adds the expectations that pass in all runs of @good, and fail in all of @bad or, with @any, in enough. */
static void add_expectations(json_t *areas, const struct compare_side *good,
			     const struct compare_side *bad, bool any)
{
	const json_t *x;
	size_t i;

	for (size_t run = 0; run < bad->n; run++)
		for (size_t k = 0; k < ARRAY_SIZE(judged_lists); k++)
			json_array_foreach(json_object_get(bad->summary[run], judged_lists[k]), i,
					   x) {
				const char *expr = json__text(x, "expr", "");

				if (count_result(bad, expr, VERDICT_FAIL) >=
					    (any ? failures_needed(bad, expr) : bad->n) &&
				    passes_in_all(good, expr))
					add_area(areas, expr);
			}
}

/* ---- as JSON ---- */

static json_t *real(double x)
{
	return isfinite(x) ? json_real(x) : json_null();
}

static json_t *value_json(double x)
{
	return isinf(x) ? json_string("never") : real(x);
}

static json_t *reals(const double *v, size_t n)
{
	json_t *a = json_array();

	for (size_t i = 0; i < n; i++)
		json_array_append_new(a, value_json(v[i]));
	return a;
}

static const char *bound_of(const struct compare_row *row, bool after)
{
	return row->at_least[after] ? "at least" : row->at_most[after] ? "at most" : NULL;
}

static json_t *row_json(const struct compare_row *row, const struct compare_side *before,
			const struct compare_side *after, const struct comparison *c)
{
	static const char *const directions[] = {
		[WORSE_NEITHER] = NULL, [WORSE_HIGHER] = "lower", [WORSE_LOWER] = "higher"};

	return json_pack("{s:o,s:s,s:s?,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:s,s:s?,s:s*,s:s*,s:b}",
			 "path", json_utf8(row->path), "kind", metric_unit__name(row->metric->unit),
			 "better", directions[row->metric->worse], "before",
			 reals(row->v, before->n), "after", reals(row->v + before->n, after->n),
			 "before_median", value_json(c->before), "after_median",
			 value_json(c->after), "change", real(c->after - c->before), "noise",
			 real(c->noise), "p", real(c->p), "call", c->call, "reason",
			 *c->reason ? c->reason : NULL, "before_bound", bound_of(row, false),
			 "after_bound", bound_of(row, true), "fraction",
			 row->metric->unit == UNIT_RATIO && row->metric->max == 1);
}

static json_t *names(const struct compare_side *s)
{
	json_t *a = json_array();

	for (size_t i = 0; i < s->n; i++)
		json_array_append_new(a, json_utf8(s->h[i]->name));
	return a;
}

static void warn_once(json_t *out, struct text *t)
{
	_cleanup_free_ char *message = text__take(t);
	const json_t *x;
	size_t i;

	json_array_foreach(out, i, x)
		if (!strcmp(json_string_value(x), message))
			return;
	if (*message)
		json_array_append_new(out, json_utf8(message));
}

static void warn(json_t *out, const struct compare_side *a, const struct compare_side *b)
{
	const struct history *first = a->h[0];

	for (size_t i = 0; i < a->n + b->n; i++) {
		const struct history *h = i < a->n ? a->h[i] : b->h[i - a->n];
		struct text t = {0};

		if (strcmp(h->name, first->name) != 0)
			text__add(&t, "different experiments: %s and %s", first->name, h->name);
		else if (h->duration_ns != first->duration_ns)
			text__add(&t, "the runs of %s have different planned lengths", h->name);
		else if (strcmp(h->end.status, "complete") != 0)
			text__add(&t, "a run of %s did not complete: %s", h->name, h->end.status);
		warn_once(out, &t);
	}
}

static json_t *verdicts(const struct compare_side *s)
{
	json_t *a = json_array();

	for (size_t i = 0; i < s->n; i++)
		json_array_append_new(a,
				      json_string(verdict__name(summary__verdict(s->summary[i]))));
	return a;
}

static enum verdict verdict_of(const struct compare_side *before, const struct compare_side *after,
			       size_t regressions, bool inconclusive)
{
	/* A fix may involve a trade-off, and the expectations decide whether that is acceptable. */
	if (count_verdict(before, VERDICT_FAIL) == before->n &&
	    count_verdict(after, VERDICT_PASS) == after->n)
		return VERDICT_PASS;
	if (regressions || (count_verdict(before, VERDICT_PASS) == before->n &&
			    count_verdict(after, VERDICT_FAIL)))
		return VERDICT_FAIL;
	if (inconclusive || count_verdict(before, VERDICT_UNKNOWN) ||
	    count_verdict(after, VERDICT_UNKNOWN))
		return VERDICT_UNKNOWN;
	return VERDICT_PASS;
}

/* A value that has grown this much must not be hidden just because its noise is unknown. */
static bool is_large_but_unknown(const struct comparison *c)
{
	return !strcmp(c->call, "unknown") && c->after > 5 * c->before && c->after > c->before + 10;
}

json_t *compare__runs(const struct compare_side *before, const struct compare_side *after)
{
	_cleanup_(cleanup_rows) struct compare_rows rows = {
		.runs = before->n + after->n, .n_before = before->n, .index = json_object()};
	json_t *numbers = json_array(), *warnings = json_array();
	json_t *worse = json_array(), *better = json_array();
	_cleanup_free_ struct comparison *c = NULL;
	bool inconclusive = false;

	for (size_t i = 0; i < rows.runs; i++)
		read_summary(&rows, i,
			     i < before->n ? before->summary[i] : after->summary[i - before->n]);
	c = xcalloc(rows.n + 1, sizeof(*c));
	for (size_t i = 0; i < rows.n; i++)
		c[i] = compare_row(&rows.v[i], before, after);
	check_latencies(&rows, before, after, c);
	check_failing_fast(&rows, before, after, c);
	check_omission(&rows, before, after, c);
	check_counts(&rows, c);
	for (size_t i = 0; i < rows.n; i++)
		check_mix(&rows.v[i], before, after, &c[i]);
	add_expectations(worse, before, after, true);
	add_expectations(better, after, before, false);
	for (size_t i = 0; i < rows.n; i++) {
		const struct metric *m = rows.v[i].metric;
		const bool violations =
			m->by_default && m->unit == UNIT_COUNT && !json_array_size(worse);

		if (!strcmp(c[i].call, "regression"))
			add_area(worse, rows.v[i].path);
		if (!strcmp(c[i].call, "improvement"))
			add_area(better, rows.v[i].path);
		if (is_large_but_unknown(&c[i]) &&
		    (violations || (rows.v[i].phases[1] && m->quantile == 0.5)))
			json_array_append_new(
				warnings,
				json_sprintf(
					violations
						? "%s rose from %.0f to %.0f, but that is inconclusive: %s"
						: "%s rose from %.3g ms to %.0f ms, but that is inconclusive: %s",
					rows.v[i].path, c[i].before, c[i].after, c[i].reason));
		else if (c[i].in_bursts && m->samples == SAMPLES_FAILED_REQUESTS &&
			 m->unit == UNIT_RATIO && c[i].after > c[i].before + ERRORS_EFFECT_MIN)
			json_array_append_new(
				warnings,
				json_sprintf(
					"%s rose from %.3g %% to %.3g %%, but that is inconclusive: %s",
					rows.v[i].path, 100 * c[i].before, 100 * c[i].after,
					c[i].reason));
		inconclusive |= violations && is_large_but_unknown(&c[i]);
		json_array_append_new(numbers, row_json(&rows.v[i], before, after, &c[i]));
	}
	warn(warnings, before, after);
	return json_pack(
		"{s:s,s:{s:o,s:o},s:o,s:o,s:o,s:i,s:i,s:o,s:o,s:o}", "verdict",
		verdict__name(verdict_of(before, after, json_array_size(worse), inconclusive)),
		"verdicts", "before", verdicts(before), "after", verdicts(after), "before",
		names(before), "after", names(after), "warnings", warnings, "regressions",
		(int)json_array_size(worse), "improvements", (int)json_array_size(better),
		"regressed", worse, "improved", better, "numbers", numbers);
}
