// SPDX-License-Identifier: GPL-2.0-only
/*
 * classify.c: classifies a herd and collects the evidence.
 *
 *   cache stampede    a cache sends concurrent fetches for the same key (stampede.c)
 *   reconnect flood   new connections after the heal, or within 5 s after many connections were
 *                     closed at once, peak at 3 times the baseline and 1.5 times the mean during
 *                     the fault
 *   connection storm  an accept queue overflowed or reached its backlog
 *   retry storm       during the fault, there are 1.2 attempts per operation and 1.2 times the
 *                     attempts of the baseline; the usual retry budget of 10 % stays below that.
 *                     For a service that no workload targets: 1.5 times the new connections
 *
 * A peak must also have 20 connections and be 5 standard deviations above Poisson arrivals at the
 * baseline rate, so that a few clients do not count as a herd. All evidence is listed. The kind is
 * the first one above that has evidence, except that a metastable retry storm takes precedence.
 */
#include "judge/analysis/herd/classify.h"
#include "judge/analysis/format.h"
#include "judge/analysis/herd/stampede.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/traffic.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/text.h"

#include <math.h>
#include <stdlib.h>

#define EVIDENCE_MAX 8 /* for each kind */
#define AFTER_CLOSE_NS (5 * NS_PER_S)
#define SHORT_NS (2 * NS_PER_S)
#define BURST_MIN 20
#define STORM 1.2
/* A lower rate of new connections is normal among the members of a cluster. */
#define STORM_PER_S 10

const char *herd_kind__name(enum herd_kind k)
{
	static const char *const names[] = {
		[HERD_STAMPEDE] = "cache stampede",
		[HERD_FLOOD] = "reconnect flood",
		[HERD_CONNECTIONS] = "connection storm",
		[HERD_RETRIES] = "retry storm",
	};

	return k == HERD_NONE ? NULL : names[k];
}

/* Adds the sentence @t as evidence unless it is empty. Frees @t. */
static void add_evidence(struct herd *x, enum herd_kind kind, struct text *t)
{
	size_t n = t->n ? 0 : EVIDENCE_MAX;

	for (size_t i = 0; i < x->n_evidence; i++)
		n += x->evidence[i].kind == kind;
	if (n < EVIDENCE_MAX)
		*ARRAY_ADD(x->evidence, x->n_evidence) =
			(struct herd_evidence){kind, text__take(t)};
	free(t->v);
}

const char *herd_metric__name(const struct history *h, const struct herd_metric *m)
{
	return m->service ? m->service : m->workload >= 0 ? h->workloads[m->workload].name : NULL;
}

/* ---- reconnect flood ---- */

/* Returns whether @peak (per second, over one bin) is far above the baseline rate @base. */
static bool is_burst(double peak, double base)
{
	double n = peak * HERD_BIN_NS / NS_PER_S, baseline = fmax(0, base) * HERD_BIN_NS / NS_PER_S;

	return n >= BURST_MIN && n >= 3 * baseline && n >= baseline + 5 * sqrt(baseline);
}

static void describe_peak(const struct history *h, const struct herd_metric *m, double peak,
			  struct text *t)
{
	text__add(t, "%s %s peaked at %s/s", m->service ? "connections to" : "connections of",
		  herd_metric__name(h, m), as_rate(peak).v);
	if (m->baseline.per_s > 0)
		text__add(t, ", %.1f times the %s/s before the fault", peak / m->baseline.per_s,
			  as_rate(m->baseline.per_s).v);
	else if (m->baseline.per_s == 0)
		text__add(t, ", none before the fault");
}

static bool has_evidence(const struct herd *x, enum herd_kind kind)
{
	for (size_t i = 0; i < x->n_evidence; i++)
		if (x->evidence[i].kind == kind)
			return true;
	return false;
}

static void check_flood(const struct history *h, struct herd *x, const struct herd_metric *m)
{
	struct text t = {0};

	/* Services come first, and the workload's counts would be the same connections again. */
	if (m->workload >= 0 && has_evidence(x, HERD_FLOOD))
		return;
	if (!m->connects || !herd_metric__name(h, m) || !window__exists(x->heal) ||
	    !is_burst(m->heal.peak_per_s, m->baseline.per_s) ||
	    m->heal.peak_per_s < 1.5 * m->fault.per_s)
		return;
	text__add(&t, "after the heal ");
	describe_peak(h, m, m->heal.peak_per_s, &t);
	add_evidence(x, HERD_FLOOD, &t);
}

/*
 * Finds the bin in which the most connections of a service closed, and a flood after it.
 * Connections that had just been opened do not count: they closed normally after one response.
 */
static void check_mass_close(const struct history *h, const struct timing *t, struct herd *x,
			     const struct herd_metric *m)
{
	int64_t width = HERD_BIN_NS;
	size_t n, most = 0, after;
	struct text text = {0};
	double sum = 0, just_opened = 0, peak = 0;

	if (!m->service || !m->connects || t->end_ns / width > 1000000)
		return;
	n = (size_t)(t->end_ns / width) + 1;
	_cleanup_free_ int64_t *closed = xcalloc(n, sizeof(*closed));
	_cleanup_free_ int64_t *syn = xcalloc(n, sizeof(*syn));

	for (int i = m->first_bins; i < m->last_bins; i++) {
		bins__add(&h->bins[i], BINS_CLOSED, width, closed, n);
		bins__add(&h->bins[i], BINS_SYN, width, syn, n);
	}
	for (size_t i = 0; i < n; i++) {
		sum += (double)closed[i];
		most = closed[i] > closed[most] ? i : most;
	}
	if (closed[most] < BURST_MIN || (double)closed[most] < 10 * sum / (double)n)
		return;
	for (size_t i = most; i + (size_t)(SHORT_NS / width) > most; i--) {
		just_opened += (double)syn[i];
		if (!i)
			break;
	}
	if (just_opened >= (double)closed[most])
		return;
	after = most + (size_t)(AFTER_CLOSE_NS / width);
	for (size_t i = most; i < n && i < after; i++)
		peak = fmax(peak, (double)syn[i] * NS_PER_S / (double)width);
	if (!is_burst(peak, m->baseline.per_s))
		return;
	text__add(&text, "%lld connections closed at once at %s, and within 5 s ",
		  (long long)closed[most], as_time((int64_t)most * width).v);
	describe_peak(h, m, peak, &text);
	add_evidence(x, HERD_FLOOD, &text);
}

/* ---- connection storm ---- */

static void describe_queue(const struct history *h, const struct history_listen *v, size_t n,
			   struct text *t)
{
	const struct history_listen *longest = &v[0];
	int64_t over = 0;
	bool full = false;

	for (size_t i = 0; i < n; i++) {
		longest = v[i].queue > longest->queue ? &v[i] : longest;
		full |= v[i].backlog > 0 && v[i].queue >= v[i].backlog;
		over = v[i].overflows > over ? v[i].overflows : over;
	}
	/* Overflows are counted per netns, so with a short queue they may be another socket's. */
	if (!full && (!over || longest->backlog <= 0 || 2 * longest->queue < longest->backlog))
		return;
	text__add(t, "the accept queue of %s:%d %s: %lld connections waited at %s",
		  history__node(h, v->node), v->port, full ? "was full" : "overflowed",
		  (long long)longest->queue, as_time(longest->t_ns).v);
	if (longest->backlog > 0)
		text__add(t, " with a backlog of %lld", (long long)longest->backlog);
	if (over)
		text__add(t, ", and %lld overflowed", (long long)over);
}

static void check_accept_queues(const struct history *h, struct herd *x)
{
	for (size_t i = 0, next; i < h->n_listens; i = next) {
		struct text t = {0};

		for (next = i + 1; next < h->n_listens &&
				   h->listens[next].node == h->listens[i].node &&
				   h->listens[next].port == h->listens[i].port;)
			next++;
		describe_queue(h, &h->listens[i], next - i, &t);
		add_evidence(x, HERD_CONNECTIONS, &t);
	}
}

/* ---- retry storm ---- */

/*
 * Returns whether new connections to this service indicate retries. They do not if cache misses
 * explain them, or if its clients record their attempts: a client that times out closes its
 * connection, so the next one is new whether or not it is a retry.
 */
static bool indicates_retries(const struct history *h, const struct herd *x,
			      const struct herd_metric *m)
{
	if (!m->service || !m->connects || m->amplification < 1.5 || m->fault.per_s < STORM_PER_S ||
	    has_evidence(x, HERD_STAMPEDE) ||
	    m->fault.per_s * (double)(x->fault.end_ns - x->fault.start_ns) / NS_PER_S < BURST_MIN)
		return false;
	for (size_t i = 0; i < h->n_workloads; i++)
		if (h->workloads[i].target >= 0 &&
		    h->workloads[i].target == h->bins[m->first_bins].server)
			return false;
	return true;
}

static void check_retries(const struct history *h, struct herd *x, const struct herd_metric *m)
{
	struct text t = {0};

	if (!window__exists(x->fault))
		return;
	if (m->attempts_per_op >= STORM && (m->amplification < 0 || m->amplification >= STORM)) {
		text__add(&t, "clients of %s sent %.1f attempts per operation during the fault",
			  herd_metric__name(h, m), m->attempts_per_op);
		if (m->amplification >= 0)
			text__add(&t, ": %s/s, %.1f times the %s/s before the fault",
				  as_rate(m->fault.per_s).v, m->amplification,
				  as_rate(m->baseline.per_s).v);
	} else if (indicates_retries(h, x, m)) {
		text__add(
			&t,
			"%s saw %s new connections/s during the fault, %.1f times the %s/s before",
			m->service, as_rate(m->fault.per_s).v, m->amplification,
			as_rate(m->baseline.per_s).v);
	}
	if (t.n && m->synchrony.period_ns != HISTORY_NONE)
		text__add(&t, ", in bursts every %s (R = %.2f)",
			  as_seconds(m->synchrony.period_ns).v, m->synchrony.r);
	add_evidence(x, HERD_RETRIES, &t);
}

/* ---- all kinds ---- */

static void check_metastable(struct herd *x)
{
	x->metastable = -1;
	for (size_t i = 0; i < x->n; i++)
		if (x->v[i].metastable > x->metastable)
			x->metastable = x->v[i].metastable;
}

static int rank(const struct herd *x, enum herd_kind k)
{
	return k == HERD_RETRIES && x->metastable == 1 ? -1 : (int)k;
}

/* Insertion sort: it is stable, and there are few elements. */
static void sort_evidence(struct herd *x)
{
	for (size_t i = 1; i < x->n_evidence; i++) {
		struct herd_evidence e = x->evidence[i];
		size_t k = i;

		for (; k > 0 && rank(x, x->evidence[k - 1].kind) > rank(x, e.kind); k--)
			x->evidence[k] = x->evidence[k - 1];
		x->evidence[k] = e;
	}
	if (x->n_evidence)
		x->kind = x->evidence[0].kind;
}

void herd__classify(const struct history *h, const struct timing *t, struct herd *x)
{
	struct text stampede = {0};

	check_metastable(x);
	stampede__find(h, t, x, &stampede);
	add_evidence(x, HERD_STAMPEDE, &stampede);
	for (size_t i = 0; i < x->n; i++) {
		check_flood(h, x, &x->v[i]);
		check_mass_close(h, t, x, &x->v[i]);
		check_retries(h, x, &x->v[i]);
	}
	check_accept_queues(h, x);
	sort_evidence(x);
}
