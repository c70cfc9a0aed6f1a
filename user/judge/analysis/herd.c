// SPDX-License-Identifier: GPL-2.0-only
/*
 * herd.c: finds out whether many clients acted at the same time. For each service it uses the
 * connection attempts and bytes that the kernel counted, for each workload the attempts of its
 * clients.
 *
 * It covers the planned duration of the run. After that, clients start nothing new, which must not
 * look like a drop of the load.
 *
 * Windows: baseline: until the first fault (or the end of the run, if there was none), without its
 * first fifth (at most 2 s), in which all clients connect. fault: from there until the last fault
 * is cleared. recovery: from there to the end. heal: the first part of the recovery, half as long
 * as the fault was, at least 5 s.
 *
 *   peak to baseline (PBR)  highest bin of 0.1 s since the first fault / mean of the baseline
 *   amplification           rate of attempts in the fault / rate in the baseline: the same
 *                           clients without a fault
 *   attempts per intent     attempts of the operations that were due in the fault / operations
 *   Fano factor             of the heal window, the worst part of a herd; if there was no heal,
 *                           of the time since the first fault
 *   synchrony               from the start of a fault to the start of the next, or to the end of
 *                           the heal window; the highest of these
 *   settled                 first of 5 windows of 500 ms after the last clear in which the
 *                           attempts are within 30 % of the baseline (or within 3 standard
 *                           deviations of Poisson arrivals, if that is more); a higher load is
 *                           not settled either
 *   recovery                of answers, as in goodput.c
 *   metastable              the faults are cleared, but the answers in the last fifth of the
 *                           recovery (at least 5 s) are below 0.9 of the baseline and never
 *                           recovered, while the attempts there are at least 0.9 of the
 *                           baseline: the system does not handle a load that it handled before
 */
#include "judge/analysis/herd_internal.h"

#include <math.h>
#include <stdlib.h>

#define START_NS (2 * NS_PER_S)
#define BINS_MAX 2000000 /* in a run; longer runs have wider bins */
#define SETTLED_NS (500 * NS_PER_MS)
#define SETTLED_IN_A_ROW 5
#define SETTLED_WINDOWS 1000000 /* more windows than this are not checked: six days */
#define SERVICES_MAX 32		/* only those with the most packets */
#define STRETCHES_MAX 8

/* ---- windows ---- */

static int64_t min_ns(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

static void windows(const struct history *h, const struct timing *t, struct herd *x)
{
	int64_t first = t->first_fault_ns, clear = t->last_clear_ns, end = t->end_ns, half;

	if (h->duration_ns > 0)
		end = min_ns(end, h->duration_ns);
	if (first == HISTORY_NONE || first > end)
		first = end;
	first = first > 0 ? first : 0;
	x->baseline = (struct window){min_ns(first / 5, START_NS), first};
	x->fault = x->recovery = x->heal = (struct window){end, end};
	x->fault.start_ns = first;
	if (clear == HISTORY_NONE || clear > end || clear < first)
		return;
	half = (clear - first) / 2;
	x->fault.end_ns = x->recovery.start_ns = x->heal.start_ns = clear;
	x->heal.end_ns = min_ns(end, clear + (half > HERD_HEAL_NS ? half : HERD_HEAL_NS));
}

static double ratio(double a, double b)
{
	return a >= 0 && b > 0 ? a / b : -1;
}

/* ---- synchrony of arrivals after one fault ---- */

ORDER_BY(by_start, struct window, start_ns);

/* The longest first. */
static int by_length(const void *a, const void *b)
{
	const struct window *x = a, *y = b;

	return CMP(window__length(*y), window__length(*x)) ?: by_start(a, b);
}

/*
 * The longest times from a start of a fault to the next. They are analysed separately, because a
 * fault that comes every 8 s causes bursts every 8 s, which are no retry period.
 */
static struct windows stretches(const struct history *h, const struct timing *t,
				const struct herd *x)
{
	int64_t last = herd__has(x->heal) ? x->heal.end_ns : t->end_ns;
	struct windows w = {0};
	size_t n = 0;

	for (size_t i = 0; i < h->n_faults; i++)
		for (size_t k = 0; k < h->faults[i].actual.n; k++) {
			int64_t start = h->faults[i].actual.v[k].start_ns;

			*ARRAY_ADD(w.v, w.n) = (struct window){start > 0 ? start : 0, last};
		}
	if (!w.n)
		*ARRAY_ADD(w.v, w.n) = (struct window){0, last};
	qsort(w.v, w.n, sizeof(*w.v), by_start);
	for (size_t i = 0; i + 1 < w.n; i++)
		w.v[i].end_ns = min_ns(w.v[i + 1].start_ns, last);
	qsort(w.v, w.n, sizeof(*w.v), by_length);
	while (n < w.n && n < STRETCHES_MAX && herd__has(w.v[n]))
		n++;
	w.n = n;
	return w;
}

static void find_synchrony(const struct history *h, const struct timing *t, const struct herd *x,
			   const struct arrivals *a, struct synchrony *ret)
{
	_cleanup_(cleanup_windows) struct windows w = stretches(h, t, x);
	struct synchrony best = {HISTORY_NONE, -1, -1};

	for (size_t i = 0; i < w.n; i++) {
		struct synchrony s;

		synchrony__find(a, w.v[i], &s);
		s.p = s.p < 0 ? s.p : fmin(1, s.p * (double)w.n);
		if (s.p >= SYNCHRONY_P)
			s.period_ns = HISTORY_NONE;
		if ((s.period_ns == HISTORY_NONE) == (best.period_ns == HISTORY_NONE)
			    ? s.r > best.r
			    : s.period_ns != HISTORY_NONE)
			best = s;
	}
	*ret = best;
}

/* ---- one metric ---- */

static int64_t settled(const struct arrivals *a, struct window w, double per_s)
{
	double mean = per_s * SETTLED_NS / NS_PER_S, off;
	int64_t row = 0;

	/* with a low mean, 3 standard deviations would reach below 0 */
	if (mean < 10)
		return HISTORY_NONE;
	off = fmax(0.3 * mean, 3 * sqrt(mean));
	if (w.end_ns > w.start_ns + SETTLED_WINDOWS * SETTLED_NS)
		w.end_ns = w.start_ns + SETTLED_WINDOWS * SETTLED_NS;
	for (int64_t t = w.start_ns; t + SETTLED_NS <= w.end_ns; t += SETTLED_NS) {
		struct window one = {t, t + SETTLED_NS};

		row = fabs((double)arrivals__count(a, one) - mean) <= off ? row + 1 : 0;
		if (row == SETTLED_IN_A_ROW)
			return t + SETTLED_NS - row * SETTLED_NS - w.start_ns;
	}
	return HISTORY_NONE;
}

void herd__measure(const struct history *h, const struct timing *t, const struct herd *x,
		   const struct arrivals *a, bool events, struct herd_metric *m)
{
	int64_t width = a->bin_ns > HERD_BIN_NS ? a->bin_ns : HERD_BIN_NS;
	struct window later = {x->fault.start_ns, t->end_ns};

	if (t->end_ns / width > BINS_MAX)
		width = t->end_ns / BINS_MAX;
	m->baseline = herd__rate(a, x->baseline, width);
	m->fault = herd__rate(a, x->fault, width);
	m->recovery = herd__rate(a, x->recovery, width);
	m->heal = herd__rate(a, x->heal, width);
	m->later = herd__rate(a, herd__has(later) ? later : x->baseline, width);
	m->pbr = herd__has(later) ? ratio(m->later.peak_per_s, m->baseline.per_s) : -1;
	m->fault_pbr = ratio(m->fault.peak_per_s, m->baseline.per_s);
	m->recovery_pbr = ratio(m->recovery.peak_per_s, m->baseline.per_s);
	m->amplification = ratio(m->fault.per_s, m->baseline.per_s);
	m->settled_ns = herd__has(x->recovery) && !a->partial
				? settled(a, x->recovery, m->baseline.per_s)
				: HISTORY_NONE;
	m->synchrony = (struct synchrony){HISTORY_NONE, -1, -1};
	if (events)
		find_synchrony(h, t, x, a, &m->synchrony);
}

struct herd_metric *herd__more(struct herd *x)
{
	struct herd_metric *m = ARRAY_ADD(x->v, x->n);

	*m = (struct herd_metric){
		.workload = -1,
		.attempts_per_intent = -1,
		.offered = {-1, -1, -1, -1},
		.goodput = {-1, -1, -1, -1},
		.load = {-1, -1, -1, -1},
		.answer_ns = HISTORY_NONE,
		.recovery_ns = HISTORY_NONE,
		.metastable = -1,
	};
	return m;
}

/* ---- all nodes together ---- */

static void nodes_syn(const struct history *h, const struct timing *t, struct herd *x)
{
	_cleanup_(arrivals__free) struct arrivals a = {.partial = true};
	struct herd_metric *m;

	if (!h->n_traffic)
		return;
	a.v = xcalloc(h->n_traffic, sizeof(*a.v));
	m = herd__more(x);
	m->metric = "syn";
	for (size_t i = 0; i < h->n_traffic; i++) {
		const struct history_traffic *v = &h->traffic[i];

		if (v->bin_ns <= 0 || v->t_ns - v->bin_ns < 0)
			continue;
		a.v[a.n++] = (struct arrival){v->t_ns - v->bin_ns / 2, v->counts[TRAFFIC_TX_SYN]};
		a.bin_ns = v->bin_ns > a.bin_ns ? v->bin_ns : a.bin_ns;
	}
	arrivals__sort(&a);
	herd__measure(h, t, x, &a, true, m);
}

/* ---- services ---- */

static void collect(const struct history *h, const struct service *s, enum bins_count c,
		    struct arrivals *ret)
{
	size_t n = 0;

	for (size_t i = s->first; i < s->last; i++)
		n += h->bins[i].counts[c] ? h->bins[i].n : 0;
	ret->v = xcalloc(n + 1, sizeof(*ret->v));
	for (size_t i = s->first; i < s->last; i++) {
		const struct history_bins *b = &h->bins[i];

		ret->bin_ns = b->bin_ns > ret->bin_ns ? b->bin_ns : ret->bin_ns;
		for (size_t k = 0; b->counts[c] && k < b->n; k++)
			if (b->counts[c][k])
				ret->v[ret->n++] =
					(struct arrival){bins__middle(b, k), b->counts[c][k]};
	}
	arrivals__sort(ret);
}

char *herd__service(const struct history *h, const struct history_bins *b)
{
	struct text t = {0};

	text__add(&t, "%s", history__node(h, b->server));
	if (b->port)
		text__add(&t, ":%d", b->port);
	if (b->proto == 17)
		text__add(&t, "/udp");
	else if (b->proto != 6)
		text__add(&t, "/%d", b->proto);
	return text__take(&t);
}

/* The mean time to the first byte of an answer, since the first fault. */
static int64_t mean_answer(const struct history *h, const struct service *s, const struct herd *x)
{
	double us = 0, n = 0;

	for (size_t i = s->first; i < s->last; i++) {
		const struct history_bins *b = &h->bins[i];

		if (!b->counts[BINS_FIRST_BYTE_US] || !b->counts[BINS_FIRST_BYTE_N])
			continue;
		for (size_t k = 0; k < b->n; k++) {
			if (b->start_ns + (int64_t)k * b->bin_ns < x->fault.start_ns)
				continue;
			us += (double)b->counts[BINS_FIRST_BYTE_US][k];
			n += (double)b->counts[BINS_FIRST_BYTE_N][k];
		}
	}
	return n > 0 ? (int64_t)fmin(us / n * NS_PER_US, 9e18) : HISTORY_NONE;
}

static void service_metric(const struct history *h, const struct timing *t, const struct service *s,
			   enum bins_count c, const char *name, struct herd *x)
{
	_cleanup_(arrivals__free) struct arrivals a = {0};
	struct herd_metric *m;

	collect(h, s, c, &a);
	if (!a.n)
		return;
	m = herd__more(x);
	m->metric = name;
	m->connects = c == BINS_SYN;
	m->first_bins = (int)s->first;
	m->last_bins = (int)s->last;
	m->service = herd__service(h, &h->bins[s->first]);
	m->answer_ns = mean_answer(h, s, x);
	herd__measure(h, t, x, &a, c != BINS_BYTES, m);
}

static void all_services(const struct history *h, const struct timing *t, struct herd *x)
{
	_cleanup_free_ struct service *v = NULL;
	size_t n = services__find(h, BINS_SYN, SERVICES_MAX, &v);

	for (size_t i = 0; i < n; i++) {
		bool tcp = h->bins[v[i].first].proto == 6;

		service_metric(h, t, &v[i], tcp ? BINS_SYN : BINS_PACKETS, tcp ? "syn" : "packets",
			       x);
		service_metric(h, t, &v[i], BINS_BYTES, "bytes", x);
	}
}

void herd__make(const struct history *h, const struct timing *t, struct herd *ret)
{
	windows(h, t, ret);
	nodes_syn(h, t, ret);
	all_services(h, t, ret);
	for (size_t w = 0; w < h->n_workloads; w++)
		herd__workload(h, t, (int)w, ret);
	herd__name(h, t, ret);
}

void herd__free(struct herd *x)
{
	for (size_t i = 0; i < x->n; i++)
		free(x->v[i].service);
	for (size_t i = 0; i < x->n_evidence; i++)
		free(x->evidence[i].words);
	free(x->v);
	free(x->evidence);
}

/* ---- counts of a window ---- */

struct herd_rate herd__rate(const struct arrivals *a, struct window w, int64_t width_ns)
{
	int64_t bins = (w.end_ns - w.start_ns) / width_ns, known = 0;
	int64_t end = w.start_ns + bins * width_ns;
	double sum = 0, squares = 0, peak = 0, width_s = (double)width_ns / NS_PER_S;
	struct herd_rate r = {-1, -1, -1};

	for (size_t i = arrivals__from(a, w.start_ns); i < a->n && a->v[i].t_ns < end;) {
		int64_t bin = (a->v[i].t_ns - w.start_ns) / width_ns;
		int64_t bin_end = w.start_ns + (bin + 1) * width_ns;
		double x = 0;

		for (; i < a->n && a->v[i].t_ns < bin_end; i++)
			x += (double)a->v[i].n;
		sum += x;
		squares += x * x;
		peak = fmax(peak, x);
		known++;
	}
	if (a->partial)
		bins = known;
	if (bins <= 0)
		return r;
	r.per_s = sum / ((double)bins * width_s);
	r.peak_per_s = peak / width_s;
	if (sum > 0)
		r.fano = fmax(0, squares - sum * sum / (double)bins) / sum;
	return r;
}
