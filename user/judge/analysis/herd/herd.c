// SPDX-License-Identifier: GPL-2.0-only
/*
 * herd.c: detects many clients acting at the same time. For each service it uses the connection
 * attempts and bytes that the kernel counted, and for each workload the attempts of its clients.
 * Only the planned duration of the run is analyzed: after it the clients start no new operations,
 * which must not be mistaken for a drop in load. For the same reason, each workload is measured
 * only while it runs.
 *
 * The kind of a herd is decided for each window of each fault (episodes.c). The numbers summarize
 * all of them, in these windows:
 *
 *   baseline  until the first fault (or the end of a run without one), minus its first fifth (at
 *             most 2 s), in which all clients connect; for services, a part of that time in which
 *             no workload starts or ends
 *   fault     from the first fault until the last one is cleared; its rates leave out the times
 *             between the faults
 *   recovery  from then to the end
 *   heal      the start of the recovery: half as long as the fault window, and at least 5 s
 *
 * The numbers are:
 *
 *   peak to baseline (PBR)  highest bin of 0.1 s since the first fault / mean of the baseline
 *   amplification           attempt rate in the fault window / attempt rate in the baseline
 *   attempts per operation  attempts / operations, for those due in the fault window and sent
 *   Fano factor             of the heal window, where a herd is worst; without a heal, of the
 *                           time since the first fault
 *   synchrony               the highest over the periods from the start of a fault to the start
 *                           of the next one, or to the end of the heal window
 *   settled                 the first of 5 windows of 500 ms after the last clear in which the
 *                           attempts are within 30 % of the baseline in either direction (or
 *                           within 3 standard deviations of Poisson arrivals, if that is more)
 *   recovery                the recovery time of successful operations, as in goodput.c
 *
 * classify.c and metastable.c draw the conclusions.
 */
#include "judge/analysis/herd/herd.h"
#include "judge/analysis/arrivals.h"
#include "judge/analysis/format.h"
#include "judge/analysis/herd/classify.h"
#include "judge/analysis/herd/synchrony.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/traffic.h"
#include "record/reader/history.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "lib/window.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BINS_MAX 2000000 /* per run; longer runs get wider bins */
#define SETTLED_NS (500 * NS_PER_MS)
#define SETTLED_CONSECUTIVE 5
#define SETTLED_WINDOWS 1000000 /* six days; later windows are not checked */
#define SERVICES_MAX 32		/* the busiest ones are analyzed */
#define FAULT_PERIODS_MAX 8

/* ---- windows ---- */

static int64_t min_ns(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

/* Finds the windows of the faults within @span. The baseline is left to the caller. */
static void find_windows(const struct timing *t, struct window span, struct herd_windows *x)
{
	const int64_t end = span.end_ns;
	int64_t clear = HISTORY_NONE, fifth;

	x->fault = x->recovery = x->heal = x->end = (struct window){end, end};
	for (size_t i = 0; i < t->faults.n; i++) {
		const struct window w = window__intersect(t->faults.v[i], span);

		if (t->faults.v[i].end_ns < span.start_ns || w.start_ns > end)
			continue;
		x->fault.start_ns = min_ns(x->fault.start_ns, w.start_ns);
		clear = i + 1 < t->faults.n ? t->faults.v[i].end_ns : t->last_clear_ns;
		if (window__exists(w))
			*ARRAY_ADD(x->active.v, x->active.n) = w;
	}
	if (clear == HISTORY_NONE || clear > end)
		return;
	x->fault.end_ns = x->recovery.start_ns = clear;
	x->heal = episodes__heal(x->fault, end);
	fifth = (end - clear) / 5;
	x->end.start_ns = end - min_ns(end - clear, fifth > HERD_HEAL_NS ? fifth : HERD_HEAL_NS);
}

static void divide_run(const struct history *h, const struct timing *t, struct herd *x)
{
	const struct window run = {0, h->duration_ns > 0 ? min_ns(t->end_ns, h->duration_ns)
							 : t->end_ns};
	int64_t first, loaded_ns = INT64_MAX;

	find_windows(t, run, &x->run);
	first = x->run.fault.start_ns;
	episodes__find(h, t, run.end_ns, &x->episodes);
	x->n_workloads = h->n_workloads;
	x->workloads = xcalloc(h->n_workloads + 1, sizeof(*x->workloads));
	for (size_t i = 0; i < h->n_workloads; i++) {
		const struct window span = window__intersect(timing__active(h, t, i), run);
		struct herd_windows *w = &x->workloads[i].windows;

		find_windows(t, span, w);
		w->baseline =
			episodes__steady_part((struct window){span.start_ns, w->fault.start_ns});
		attempts__index(h, (int)i, span, &x->workloads[i].attempts);
		if (span.start_ns <= first && first <= span.end_ns)
			loaded_ns = min_ns(loaded_ns, span.start_ns);
	}
	/* The idle time before the workloads start says nothing about their load. */
	x->run.baseline = episodes__baseline(
		h, t, (struct window){loaded_ns <= first ? loaded_ns : 0, first}, true);
}

static double ratio(double a, double b)
{
	return a >= 0 && b > 0 ? a / b : -1;
}

/* ---- rates in a window ---- */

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

static double per_s_in_faults(const struct arrivals *a, const struct herd_windows *x)
{
	double n = 0;

	for (size_t i = 0; i < x->active.n; i++)
		n += (double)arrivals__count(a, x->active.v[i]);
	return x->active.n ? n * NS_PER_S / (double)windows__length(&x->active) : -1;
}

/* ---- synchrony of arrivals after one fault ---- */

ORDER_BY(by_start, struct window, start_ns);

/* Sorts the longest first. */
static int by_length(const void *a, const void *b)
{
	const struct window *x = a, *y = b;

	return CMP(window__length(*y), window__length(*x)) ?: by_start(a, b);
}

/*
 * Returns the longest periods from the start of one fault to the start of the next. They are
 * analyzed separately, because a fault that recurs every 8 s causes bursts every 8 s, which is not
 * a retry period.
 */
static struct windows fault_periods(const struct history *h, const struct timing *t,
				    const struct herd_windows *x)
{
	int64_t last = window__exists(x->heal) ? x->heal.end_ns : t->end_ns;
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
	while (n < w.n && n < FAULT_PERIODS_MAX && window__exists(w.v[n]))
		n++;
	w.n = n;
	return w;
}

static void find_synchrony(const struct history *h, const struct timing *t,
			   const struct herd_windows *x, const struct arrivals *a,
			   struct synchrony *ret)
{
	_cleanup_(cleanup_windows) struct windows w = fault_periods(h, t, x);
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

static int64_t settling_time(const struct arrivals *a, struct window w, double per_s)
{
	double mean = per_s * SETTLED_NS / NS_PER_S, off;
	int64_t consecutive = 0;

	/* With a low mean, 3 standard deviations would reach below 0. */
	if (mean < 10)
		return HISTORY_NONE;
	off = fmax(0.3 * mean, 3 * sqrt(mean));
	if (w.end_ns > w.start_ns + SETTLED_WINDOWS * SETTLED_NS)
		w.end_ns = w.start_ns + SETTLED_WINDOWS * SETTLED_NS;
	for (int64_t t = w.start_ns; t + SETTLED_NS <= w.end_ns; t += SETTLED_NS) {
		struct window one = {t, t + SETTLED_NS};

		consecutive =
			fabs((double)arrivals__count(a, one) - mean) <= off ? consecutive + 1 : 0;
		if (consecutive == SETTLED_CONSECUTIVE)
			return t + SETTLED_NS - consecutive * SETTLED_NS - w.start_ns;
	}
	return HISTORY_NONE;
}

/* Computes the numbers that need only arrivals. With @events, also searches for a period. */
static void measure(const struct history *h, const struct timing *t, const struct arrivals *a,
		    bool events, struct herd_metric *m)
{
	const struct herd_windows *x = m->windows;
	int64_t width = a->bin_ns > HERD_BIN_NS ? a->bin_ns : HERD_BIN_NS;
	struct window later = {x->fault.start_ns, t->end_ns};

	if (m->workload >= 0)
		later = window__intersect(later, timing__active(h, t, (size_t)m->workload));
	if (t->end_ns / width > BINS_MAX)
		width = t->end_ns / BINS_MAX;
	m->baseline = herd__rate(a, x->baseline, width);
	m->fault = herd__rate(a, x->fault, width);
	if (x->active.n > 1 && !a->partial)
		m->fault.per_s = per_s_in_faults(a, x);
	m->recovery = herd__rate(a, x->recovery, width);
	m->heal = herd__rate(a, x->heal, width);
	m->later = herd__rate(a, window__exists(later) ? later : x->baseline, width);
	m->pbr = window__exists(later) ? ratio(m->later.peak_per_s, m->baseline.per_s) : -1;
	m->fault_pbr = ratio(m->fault.peak_per_s, m->baseline.per_s);
	m->recovery_pbr = ratio(m->recovery.peak_per_s, m->baseline.per_s);
	m->amplification = ratio(m->fault.per_s, m->baseline.per_s);
	m->settled_ns = window__exists(x->recovery) && !a->partial
				? settling_time(a, x->recovery, m->baseline.per_s)
				: HISTORY_NONE;
	m->synchrony = (struct synchrony){HISTORY_NONE, -1, -1};
	if (events)
		find_synchrony(h, t, x, a, &m->synchrony);
	if (m->synchrony.period_ns != HISTORY_NONE && window__exists(later)) {
		struct synchrony before;

		synchrony__find(a, (struct window){0, x->baseline.end_ns}, &before);
		m->baseline_period_ns = before.period_ns;
	}
}

/* Adds a metric without a service or workload. The pointer is valid until the next call. */
static struct herd_metric *add_metric(struct herd *x)
{
	struct herd_metric *m = ARRAY_ADD(x->v, x->n);

	*m = (struct herd_metric){
		.workload = -1,
		.windows = &x->run,
		.attempts_per_op = -1,
		.offered = {-1, -1, -1, -1},
		.goodput = {-1, -1, -1, -1},
		.load = {-1, -1, -1, -1},
		.first_byte_ns = HISTORY_NONE,
		.baseline_period_ns = HISTORY_NONE,
		.retry_interval_ns = HISTORY_NONE,
		.recovery_time = TIME_NONE,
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
	m = add_metric(x);
	m->metric = "syn";
	for (size_t i = 0; i < h->n_traffic; i++) {
		const struct history_traffic *v = &h->traffic[i];

		if (v->bin_ns <= 0 || v->t_ns - v->bin_ns < 0)
			continue;
		a.v[a.n++] = (struct arrival){v->t_ns - v->bin_ns / 2, v->counts[TRAFFIC_TX_SYN]};
		a.bin_ns = v->bin_ns > a.bin_ns ? v->bin_ns : a.bin_ns;
	}
	arrivals__sort(&a);
	measure(h, t, &a, true, m);
}

/* ---- services ---- */

static void collect(const struct history *h, const struct service_bins *s, enum bins_count c,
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

static void service_metric(const struct history *h, const struct timing *t,
			   const struct service_bins *s, enum bins_count c, const char *name,
			   struct herd *x)
{
	_cleanup_(arrivals__free) struct arrivals a = {0};
	struct herd_metric *m;

	collect(h, s, c, &a);
	if (!a.n)
		return;
	m = add_metric(x);
	m->metric = name;
	m->connects = c == BINS_SYN;
	m->has_requests = c == BINS_BYTES;
	m->is_first = m == x->v || !m[-1].service || m[-1].bins.first != s->first;
	m->bins = *s;
	m->service = bins__service_name(h, &h->bins[s->first]);
	m->first_byte_ns = service__rates(h, *s, (struct window){x->run.fault.start_ns, t->end_ns})
				   .first_byte_ns;
	measure(h, t, &a, c != BINS_BYTES, m);
}

static void all_services(const struct history *h, const struct timing *t, struct herd *x)
{
	_cleanup_free_ struct service_bins *v = NULL;
	size_t n = services__find(h, BINS_SYN, SERVICES_MAX, &v);

	for (size_t i = 0; i < n; i++) {
		bool tcp = h->bins[v[i].first].proto == 6;

		service_metric(h, t, &v[i], tcp ? BINS_SYN : BINS_PACKETS, tcp ? "syn" : "packets",
			       x);
		service_metric(h, t, &v[i], BINS_BYTES, "bytes", x);
	}
}

/* ---- workloads ---- */

/* Time sources for the attempts of a workload, and for those that opened a connection. */

static bool was_sent(const struct time_source *m, size_t i, int64_t *ret)
{
	struct history_op a;

	if (!history__attempt(m->h, i, &a))
		return false;
	*ret = a.invoke_ns;
	return a.workload == m->workload;
}

static bool connected(const struct time_source *m, size_t i, int64_t *ret)
{
	struct history_op a;

	if (!history__attempt(m->h, i, &a))
		return false;
	*ret = a.invoke_ns;
	return a.workload == m->workload && a.new_conn;
}

/* Time sources for its operations: when they were scheduled, and when they succeeded. */

static bool was_scheduled(const struct time_source *m, size_t i, int64_t *ret)
{
	const struct history_op o = history__op(m->h, i);

	*ret = o.scheduled_ns;
	return o.workload == m->workload;
}

static bool succeeded(const struct time_source *m, size_t i, int64_t *ret)
{
	const struct history_op o = history__op(m->h, i);

	*ret = o.return_ns;
	return o.workload == m->workload && o.outcome == OP_OK;
}

static bool was_accepted(const struct time_source *m, size_t i, int64_t *ret)
{
	const struct history_op o = history__op(m->h, i);

	*ret = o.return_ns;
	return o.workload == m->workload && request__is_accepted(&o);
}

/* Operations that were never sent are excluded. */
static void measure_retries(const struct history *h, const struct herd_windows *x,
			    struct herd_metric *m)
{
	struct window baseline = x->baseline;
	const struct windows in = x->active.n ? x->active : (struct windows){&baseline, 1};
	double attempts = 0, ops = 0, until_last_ns = 0;

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op op = history__op(h, i), *o = &op;
		const size_t k = windows__after(&in, o->scheduled_ns);

		if (o->workload != m->workload || k == in.n || o->scheduled_ns < in.v[k].start_ns ||
		    !o->attempts)
			continue;
		ops++;
		attempts += o->attempts;
		if (o->attempts > 1)
			until_last_ns +=
				(double)(o->return_ns - o->invoke_ns) - (double)o->attempt_ns;
	}
	m->attempts_per_op = ops > 0 ? attempts / ops : -1;
	if (attempts > ops)
		m->retry_interval_ns =
			(int64_t)fmin(fmax(0, until_last_ns / (attempts - ops)), HISTORY_T_MAX);
}

static struct herd_load rates(const struct arrivals *a, const struct herd_windows *x)
{
	return (struct herd_load){
		.baseline = arrivals__per_s(a, x->baseline),
		.fault = per_s_in_faults(a, x),
		.recovery = arrivals__per_s(a, x->recovery),
		.end = arrivals__per_s(a, x->end),
	};
}

static struct herd_load op_rates(const struct history *h, const struct herd_metric *m,
				 typeof(succeeded) *at)
{
	_cleanup_(arrivals__free) struct arrivals a = {0};

	arrivals__collect(
		&(struct time_source){.n = h->n_ops, .at = at, .h = h, .workload = m->workload},
		&a);
	return rates(&a, m->windows);
}

static int64_t total(const struct arrivals *a)
{
	return arrivals__count(a, (struct window){INT64_MIN, INT64_MAX});
}

static void add_workload(const struct history *h, const struct timing *t, const struct recovery *r,
			 int w, struct herd *x)
{
	_cleanup_(arrivals__free) struct arrivals attempts = {0}, connects = {0};
	struct time_source all = {.n = h->n_attempts, .at = was_sent, .h = h, .workload = w};
	struct herd_metric *m;
	bool any = false;

	for (size_t i = 0; i < h->n_ops && !any; i++)
		any = history__op(h, i).workload == w;
	if (!any)
		return;
	m = add_metric(x);
	m->metric = "attempts";
	m->of_command = h->workloads[w].command.exists;
	m->workload = w;
	m->windows = &x->workloads[w].windows;
	m->reach = service__reach(h, w);
	measure_retries(h, m->windows, m);
	m->offered = op_rates(h, m, was_scheduled);
	m->served = op_rates(h, m, succeeded);
	m->goodput = op_rates(h, m, was_accepted);
	m->recovery_time = r->by_workload[w];
	arrivals__collect(&all, &attempts);
	m->load = rates(&attempts, m->windows);
	measure(h, t, &attempts, true, m);
	all.at = connected;
	arrivals__collect(&all, &connects);
	m->connects = connects.n && total(&connects) == total(&attempts);
	if (!connects.n || m->connects)
		return;
	m = add_metric(x);
	m->metric = "connections";
	m->connects = true;
	m->workload = w;
	m->windows = &x->workloads[w].windows;
	measure(h, t, &connects, true, m);
}

void herd__compute(const struct history *h, const struct timing *t, const struct recovery *r,
		   struct herd *ret)
{
	divide_run(h, t, ret);
	nodes_syn(h, t, ret);
	all_services(h, t, ret);
	for (size_t w = 0; w < h->n_workloads; w++)
		add_workload(h, t, r, (int)w, ret);
	ret->censored_baseline = r->censored_baseline;
	herd__classify(h, t, ret);
}

void herd__free(struct herd *x)
{
	free(x->run.active.v);
	episodes__free(&x->episodes);
	for (size_t i = 0; i < x->n_workloads; i++) {
		free(x->workloads[i].windows.active.v);
		attempts__free(&x->workloads[i].attempts);
	}
	free(x->workloads);
	for (size_t i = 0; i < x->n; i++) {
		free(x->v[i].service);
		free(x->v[i].reach);
	}
	for (size_t i = 0; i < x->n_evidence; i++)
		free(x->evidence[i].text);
	free(x->v);
	free(x->evidence);
}

/* ---- summary.json ---- */

static json_t *evidence_json(const struct herd_evidence *e)
{
	static const char *const signs[HERD_SIGNS] = {
		"concurrent_fetches", "reconnects",	  "surge_fills_queue", "retries", "burst",
		"full_queue",	      "more_connections", "identical_reads",
	};

	return json_pack("{s:s*,s:s,s:o,s:o,s:o}", "kind", herd_kind__name(e->kind), "sign",
			 signs[e->sign], "measured", json_rate(e->measured), "usual",
			 json_rate(e->baseline), "words", json_utf8(e->text));
}

json_t *herd__evidence_json(const struct herd *x)
{
	json_t *evidence = json_array(), *observations = json_array();

	for (size_t i = 0; i < x->n_evidence; i++)
		json_array_append_new(x->evidence[i].kind == HERD_NONE ? observations : evidence,
				      evidence_json(&x->evidence[i]));
	return json_pack("{s:o,s:o}", "evidence", evidence, "observations", observations);
}
