// SPDX-License-Identifier: GPL-2.0-only
/*
 * connections.c: both kinds of herd are bursts of new connections. Retransmitted SYNs do not count.
 * Neither do the first attempts of chaos's own workloads, whose times are set by the load
 * generator: by its schedule, its timeout, and the backlog that it sends after a fault. Their
 * retries count, because they follow the policy that the user wants to test.
 *
 * A burst has 20 connections in one bin, 3 times the baseline, and 5 standard deviations more than
 * Poisson arrivals at the baseline rate.
 *
 *   reconnect flood   a burst after any heal, at a service whose requests failed during the fault,
 *                     that also stands out from the attempts during the fault; or a burst when
 *                     many connections that closed at once come back. Bursts that also occur
 *                     without a fault, such as those of a periodic job, do not count. Neither does
 *                     a rate that stays high while the requests succeed, nor the backlog of a
 *                     client that has waited for one request. A burst long after a heal, or from
 *                     nodes that did not fail, may have any cause, and makes the kind unknown
 *   connection storm  an accept queue became full during a surge of connections, while the server
 *                     was responding. The queue of a server that hangs fills at any rate
 */
#include "judge/analysis/herd/connections.h"
#include "judge/analysis/format.h"
#include "judge/analysis/herd/evidence.h"
#include "judge/analysis/intervals.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define AFTER_CLOSE_NS (5 * NS_PER_S)
#define SHORT_NS (2 * NS_PER_S)
#define BURST_MIN 20
/* Fewer failed requests or lost connections do not explain a burst. */
#define FAILURES_MIN 5
/* Nor does each of them explain more than this many connections. */
#define BACKLOG_FACTOR 3
#define BINS_MAX 1000000

/* Counts in bins of equal width, from run time 0. */
struct bin_counts {
	int64_t *v;
	size_t n;
	int64_t width_ns;
};

static void bin_counts__free(struct bin_counts *c)
{
	free(c->v);
}

static struct bin_counts bin_counts__new(const struct history *h, const struct timing *t)
{
	struct bin_counts c = {.width_ns = HERD_BIN_NS};

	for (size_t i = 0; i < h->n_bins; i++)
		if (h->bins[i].bin_ns > c.width_ns)
			c.width_ns = h->bins[i].bin_ns;
	if (t->end_ns / c.width_ns >= BINS_MAX)
		c.width_ns = t->end_ns / BINS_MAX + 1;
	c.n = (size_t)(t->end_ns / c.width_ns) + 1;
	c.v = xcalloc(c.n, sizeof(*c.v));
	return c;
}

static struct bin_counts bin_counts__like(const struct bin_counts *c)
{
	return (struct bin_counts){xcalloc(c->n, sizeof(*c->v)), c->n, c->width_ns};
}

static struct bin_counts of_service(const struct history *h, const struct herd_metric *m,
				    enum bins_count counter, const struct bin_counts *like)
{
	struct bin_counts c = bin_counts__like(like);

	for (size_t i = m->bins.first; i < m->bins.last; i++)
		bins__add(&h->bins[i], counter, c.width_ns, c.v, c.n);
	return c;
}

static size_t bin_at(const struct bin_counts *c, int64_t t)
{
	size_t i = t > 0 ? (size_t)(t / c->width_ns) : 0;

	return i < c->n ? i : c->n;
}

static double sum_in(const struct bin_counts *c, struct window w)
{
	double sum = 0;

	for (size_t i = bin_at(c, w.start_ns); i < bin_at(c, w.end_ns); i++)
		sum += (double)c->v[i];
	return sum;
}

static double mean_in(const struct bin_counts *c, struct window w)
{
	double bins = (double)bin_at(c, w.end_ns) - (double)bin_at(c, w.start_ns);

	return bins > 0 ? sum_in(c, w) / bins : 0;
}

static double peak_in(const struct bin_counts *c, struct window w)
{
	double peak = 0;

	for (size_t i = bin_at(c, w.start_ns); i < bin_at(c, w.end_ns); i++)
		peak = fmax(peak, (double)c->v[i]);
	return peak;
}

/* Counts the bursts in @w that reach @height and are at least half a second apart. */
static int bursts_in(const struct bin_counts *c, struct window w, double height)
{
	int64_t last = -NS_PER_S;
	int n = 0;

	for (size_t i = bin_at(c, w.start_ns); i < bin_at(c, w.end_ns); i++)
		if ((double)c->v[i] >= height) {
			n += (int64_t)i * c->width_ns - last > NS_PER_S / 2;
			last = (int64_t)i * c->width_ns;
		}
	return n;
}

static bool exceeds(double n, double baseline, double times, double deviations)
{
	return n >= times * baseline && n >= baseline + deviations * sqrt(baseline);
}

/* ---- attributing connections ---- */

/* The connections of a service or workload. */
struct connections {
	const struct herd_metric *m;
	struct bin_counts all;
	struct bin_counts herd; /* those that the load generator does not explain */
	double baseline;	/* the mean of @all */
	struct window calm;	/* before the first fault that affected them */
};

static void connections__free(struct connections *c)
{
	free(c->all.v);
	free(c->herd.v);
}

/* Returns the end of the pause during which @a was sent, or HISTORY_T_MAX. */
static int64_t resumed_at(const struct history *h, const struct history_op *a)
{
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		const size_t k = windows__after(&f->actual, a->invoke_ns);

		if (f->pause && k < f->actual.n && f->actual.v[k].start_ns <= a->invoke_ns)
			return f->actual.v[k].end_ns;
	}
	return HISTORY_T_MAX;
}

struct first_attempts {
	struct bin_counts connecting; /* those that may have opened a connection */
	struct bin_counts reusing;
};

/*
 * Only HTTP clients record whether an attempt has opened a connection. A backlog may also open
 * connections further upstream, and so may a request that was held up, shortly before it succeeds.
 */
static void count_first_attempts(const struct history *h, struct first_attempts *by_workload)
{
	for (size_t i = 0; i < h->n_attempts; i++) {
		struct history_op a;
		struct bin_counts *c;

		if (!history__attempt(h, i, &a) || a.attempt)
			continue;
		c = &by_workload[a.workload].connecting;
		if (bin_at(c, a.invoke_ns) < c->n) {
			const bool may_connect = a.new_conn || a.kind != OP_REQUEST ||
						 a.invoke_ns - a.scheduled_ns > HERD_BIN_NS;

			(may_connect ? c : &by_workload[a.workload].reusing)
				->v[bin_at(c, a.invoke_ns)]++;
		}
		if (bin_at(c, a.return_ns) < c->n && a.outcome == OP_OK &&
		    a.return_ns - a.invoke_ns > 2 * c->width_ns)
			c->v[bin_at(c, a.return_ns)]++;
	}
	/* After a heal, chaos reads many values to see whether a replica has caught up. */
	for (size_t i = 0; i < h->n_replica_samples; i++) {
		const struct history_replica_sample *s = &h->replica_samples[i];
		struct bin_counts *c = &by_workload[s->workload].connecting;

		if (bin_at(c, s->t_ns) < c->n && s->reads > 0)
			c->v[bin_at(c, s->t_ns)] += s->reads;
	}
}

static void collect_service(const struct history *h, const struct herd *x,
			    const struct first_attempts *first_attempts,
			    const struct bin_counts *like, struct connections *c)
{
	_cleanup_(bin_counts__free) struct bin_counts own = bin_counts__like(like);
	_cleanup_(bin_counts__free) struct bin_counts reused = bin_counts__like(like);
	struct window baseline = x->run.baseline;
	double fan_out = 1;

	c->all = of_service(h, c->m, BINS_SYN, &own);
	c->herd = bin_counts__like(&own);
	for (size_t k = 0; k < x->n; k++)
		if (herd_metric__reaches(h, &x->v[k], c->m))
			for (size_t i = 0; i < own.n; i++) {
				const struct first_attempts *of = &first_attempts[x->v[k].workload];

				own.v[i] += of->connecting.v[i];
				reused.v[i] += of->reusing.v[i];
			}
	/* A proxy may open a connection for each request that it gets on a persistent one. */
	if (sum_in(&reused, baseline) >= BURST_MIN &&
	    sum_in(&c->all, baseline) >=
		    sum_in(&own, baseline) / 2 + sum_in(&reused, baseline) * 0.9)
		for (size_t i = 0; i < own.n; i++)
			own.v[i] += reused.v[i];
	for (size_t i = 0; i < x->episodes.n && sum_in(&own, baseline) < BURST_MIN; i++)
		baseline = x->episodes.v[i].baseline;
	if (sum_in(&own, baseline) >= BURST_MIN)
		fan_out = sum_in(&c->all, baseline) / sum_in(&own, baseline);
	fan_out = fmin(HERD_FAN_OUT_MAX, fmax(1, fan_out));
	for (size_t i = 0; i < own.n; i++) {
		/* A SYN may fall into the bin next to that of its attempt. */
		double near = fmax((double)own.v[i - (i > 0)], (double)own.v[i + (i + 1 < own.n)]);
		double rest = (double)c->all.v[i] - fan_out * fmax((double)own.v[i], near);

		c->herd.v[i] = (int64_t)fmax(0, rest);
	}
}

static void collect_workload(const struct history *h, const struct bin_counts *like,
			     struct connections *c)
{
	c->all = bin_counts__like(like);
	c->herd = bin_counts__like(like);
	for (size_t i = 0; i < h->n_attempts; i++) {
		struct history_op a;

		if (!history__attempt(h, i, &a) || a.workload != c->m->workload || !a.new_conn ||
		    bin_at(like, a.invoke_ns) == like->n)
			continue;
		c->all.v[bin_at(like, a.invoke_ns)]++;
		c->herd.v[bin_at(like, a.invoke_ns)] += a.attempt > 0;
	}
}

/* ---- reconnect flood ---- */

static bool is_burst(const struct connections *c, double n)
{
	return n >= BURST_MIN && exceeds(n, c->baseline, 3, 5);
}

/* Returns whether bursts like the one in @w occur before it, and at least twice without it. */
static bool recurs(const struct connections *c, struct window w, double peak)
{
	int64_t start = w.start_ns < c->calm.end_ns ? w.start_ns : c->calm.end_ns;
	double height = c->baseline + 2 * (peak - c->baseline) / 3;
	int before = bursts_in(&c->herd, (struct window){c->calm.start_ns, start}, height);

	return before &&
	       before + bursts_in(&c->herd, (struct window){w.end_ns, HISTORY_T_MAX}, height) >= 2;
}

static bool is_server(const struct history *h, int node)
{
	for (size_t i = 0; i < h->n_bins; i++)
		if (h->bins[i].server == node)
			return true;
	return false;
}

/*
 * When a pause ends, servers work off the requests that chaos has sent in it. Returns whether those
 * can explain the burst in @w, and makes the kind unknown then.
 */
static bool check_backlog(const struct history *h, struct herd *x, const struct connections *c,
			  struct window w)
{
	_cleanup_(bin_counts__free) struct bin_counts from_servers = bin_counts__like(&c->all);
	struct history_op a;
	double backlog = 0;

	for (size_t i = c->m->bins.first; c->m->service && i < c->m->bins.last; i++)
		if (is_server(h, h->bins[i].client))
			bins__add(&h->bins[i], BINS_SYN, from_servers.width_ns, from_servers.v,
				  from_servers.n);
	if (2 * peak_in(&from_servers, w) < peak_in(&c->herd, w))
		return false;
	for (size_t i = 0; i < h->n_attempts; i++)
		backlog += history__attempt(h, i, &a) && !a.attempt &&
			   llabs(resumed_at(h, &a) - w.start_ns) < NS_PER_S;
	if (HERD_FAN_OUT_MAX * backlog <
		    sum_in(&c->herd, (struct window){w.start_ns, w.start_ns + SHORT_NS}) ||
	    !backlog)
		return false;
	x->kind_unknown =
		"a burst of connections followed a pause, and may be the backlog of chaos's own requests";
	return true;
}

/* Ends the sentence @t with the peak in @w and the @usual rate, and adds it as evidence. */
static void add_peak(const struct history *h, struct herd *x, const struct connections *c,
		     struct window w, double usual, enum herd_sign sign, struct text *t)
{
	const struct herd_metric *m = c->m;
	double peak = peak_in(&c->all, w) * NS_PER_S / (double)c->all.width_ns;

	text__add(t, "%s %s peaked at %s/s", m->service ? "connections to" : "connections of",
		  herd_metric__name(h, m), as_rate(peak).v);
	if (usual > 0)
		text__add(t, ", %.1f times the baseline of %s/s", peak / usual, as_rate(usual).v);
	else if (usual == 0)
		text__add(t, ", with none in the baseline");
	herd__add_evidence(x, sign, peak, usual, t);
}

static bool failed_in_fault(const struct history *h, const struct herd *x,
			    const struct herd_metric *m, const struct episode *e)
{
	struct service_rates before, fault;

	if (!m->service)
		return herd_metric__health(h, x, m, e, &e->active) != HEALTH_SERVED ||
		       attempts__count(&x->workloads[m->workload].attempts, &e->active).failed >=
			       BURST_MIN;
	before = service__rates(h, m->bins, e->baseline);
	fault = service__rates_in(h, m->bins, &e->active);
	return service__is_failing(&fault, &before);
}

/* An error response looks like any other in the traffic, but a workload may have seen it. */
static bool failed_for_workload(const struct history *h, const struct herd *x,
				const struct herd_metric *m, const struct episode *e)
{
	for (const struct herd_metric *w = x->v; w < x->v + x->n; w++)
		if (herd_metric__reaches(h, w, m) == REACH_DIRECT &&
		    herd_metric__health(h, x, w, e, &e->active) == HEALTH_FAILING)
			return true;
	return false;
}

static struct window find_calm(const struct history *h, const struct herd *x,
			       const struct herd_metric *m)
{
	struct window calm = {0, x->run.end.end_ns};

	for (const struct episode *e = x->episodes.v; e && e < x->episodes.v + x->episodes.n; e++)
		if (failed_in_fault(h, x, m, e) && !herd_metric__is_bystander(h, x, m, e)) {
			calm.end_ns = e->active.v[0].start_ns;
			break;
		}
	return episodes__steady_part(calm);
}

/* Returns the heal of @e until requests fail under another fault, which has its own heal. */
static struct window own_heal(const struct history *h, const struct herd *x,
			      const struct herd_metric *m, const struct episode *e)
{
	for (struct window rest = e->heal, part; window__exists(rest);
	     rest.start_ns = part.end_ns) {
		bool faulty;

		part = episodes__stretch(h, rest, &faulty);
		if (faulty &&
		    herd_metric__health(h, x, m, e, &(struct windows){&part, 1}) == HEALTH_FAILING)
			return (struct window){e->heal.start_ns, part.start_ns};
	}
	return e->heal;
}

/* Returns whether the rate stays near @peak while requests succeed, as it does after a ramp-up. */
static bool is_new_load(const struct history *h, const struct herd *x, const struct connections *c,
			const struct episode *e, struct window heal, double peak)
{
	struct window last = {heal.start_ns + window__length(heal) * 2 / 3, heal.end_ns};

	return window__length(heal) >= SHORT_NS &&
	       !exceeds(peak, mean_in(&c->herd, last), 1.5, 4) &&
	       herd_metric__health(h, x, c->m, e, &(struct windows){&last, 1}) == HEALTH_SERVED;
}

static double surplus_in(const struct connections *c, struct window w)
{
	return sum_in(&c->all, w) -
	       c->baseline * (double)(bin_at(&c->all, w.end_ns) - bin_at(&c->all, w.start_ns));
}

/* Returns how many clients may have failed during @e; INFINITY for a workload, whose retries are known. */
static double count_tried(const struct history *h, const struct herd_metric *m,
			  const struct episode *e)
{
	struct service_rates r;

	if (!m->service)
		return INFINITY;
	r = service__rates_in(h, m->bins, &e->active);
	return (r.of[BINS_SYN] + r.of[BINS_DATA_PACKETS] - r.of[BINS_RETRANSMITS] +
		r.of[BINS_CLOSED]) *
	       (double)windows__length(&e->active) / NS_PER_S;
}

/*
 * Returns whether the burst in @heal may be work that one client has queued during @fault: that client had
 * stopped trying, and either few attempts had failed, or the workloads' requests have caused that much work.
 */
static bool may_be_queued_work(const struct history *h, const struct herd *x,
			       const struct connections *c, const struct episode *e,
			       struct window fault, struct window heal)
{
	const struct window late = {fault.end_ns - window__length(fault) / 3, fault.end_ns};
	const double surplus = surplus_in(c, heal),
		     usual = c->baseline * (double)window__length(fault) / (double)c->all.width_ns;
	bool is_driven = false;

	for (const struct herd_metric *w = x->v; w < x->v + x->n; w++)
		is_driven |= herd_metric__reaches(h, w, c->m) == REACH_INDIRECT;
	if (is_driven && mean_in(&c->all, late) < c->baseline / 2 &&
	    !exceeds(surplus, usual, 1.25, 4))
		return true;
	return BACKLOG_FACTOR * count_tried(h, c->m, e) < surplus &&
	       mean_in(&c->all, fault) < c->baseline / 2;
}

/* Returns whether the traffic of @client to the service @s shows any trace of @e. */
static bool is_affected(const struct history *h, struct service_bins s, int client,
			const struct episode *e)
{
	const int64_t bin_ns = h->bins[s.first].bin_ns;
	struct window baseline = e->baseline;
	struct window w = {e->active.v[0].start_ns - bin_ns, e->active.v[e->active.n - 1].end_ns};
	const struct service_rates before =
		service__client_rates(h, s, client, &(struct windows){&baseline, 1});
	const struct service_rates fault =
		service__client_rates(h, s, client, &(struct windows){&w, 1});

	return service__is_failing(&fault, &before) || fault.of[BINS_RETRANSMITS] ||
	       fault.of[BINS_SYN_RETRANSMITS] || fault.of[BINS_CLOSED] > fault.of[BINS_SYN] ||
	       2 * fault.responses < before.responses;
}

/* Returns whether @heal has no burst of the clients that @e has affected. */
static bool is_from_others(const struct history *h, const struct connections *c,
			   const struct episode *e, struct window heal)
{
	_cleanup_(bin_counts__free) struct bin_counts affected = bin_counts__like(&c->all);

	for (int client = HISTORY_OTHER; client < (int)h->nodes.n; client++) {
		if (!is_affected(h, c->m->bins, client, e))
			continue;
		for (size_t i = c->m->bins.first; i < c->m->bins.last; i++)
			if (h->bins[i].client == client)
				bins__add(&h->bins[i], BINS_SYN, affected.width_ns, affected.v,
					  affected.n);
	}
	return peak_in(&affected, heal) < BURST_MIN;
}

/* A burst after the heal of an episode. */
struct burst {
	enum herd_sign sign; /* HERD_SIGNS if there is none */
	const struct episode *episode;
	struct window heal;
	double usual_per_s;
};

/* Retries build up during a fault, and are no burst if they only go on after it. */
static double level_in(const struct connections *c, struct window fault)
{
	const struct window last = {fault.end_ns - NS_PER_S, fault.end_ns};

	return fmax(mean_in(&c->herd, fault), mean_in(&c->herd, window__intersect(fault, last)));
}

/* @c is a copy, because each episode has its own baseline. */
static struct burst find_burst(const struct history *h, const struct timing *t, struct herd *x,
			       struct connections c, const struct episode *e)
{
	struct burst b = {HERD_SIGNS, e};
	struct window fault = e->active.v[0], baseline = e->baseline;
	double peak;
	bool failed;

	if (!c.m->service) {
		const struct window span = x->workloads[c.m->workload].attempts.span;

		fault = window__intersect(fault, span);
		if (fault.start_ns > e->active.v[0].end_ns || fault.start_ns >= span.end_ns)
			return b;
		baseline = episodes__baseline(h, t, (struct window){span.start_ns, fault.start_ns},
					      false);
	}
	c.baseline = mean_in(&c.all, baseline);
	if (!is_burst(&c, peak_in(&c.herd, e->heal)) || herd_metric__is_bystander(h, x, c.m, e))
		return b;
	b.heal = own_heal(h, x, c.m, e);
	b.usual_per_s = window__length(baseline) >= HERD_BASELINE_MIN_NS
				? c.baseline * NS_PER_S / (double)c.all.width_ns
				: -1;
	peak = peak_in(&c.herd, b.heal);
	if (!is_burst(&c, peak) || !exceeds(peak, level_in(&c, fault), 1.5, 4) ||
	    recurs(&c, b.heal, peak))
		return b;
	b.sign = SIGN_BURST;
	failed = failed_in_fault(h, x, c.m, e);
	if ((!failed && !failed_for_workload(h, x, c.m, e)) ||
	    count_tried(h, c.m, e) < FAILURES_MIN || is_new_load(h, x, &c, e, b.heal, peak) ||
	    check_backlog(h, x, &c, b.heal))
		return b;
	if (window__length(baseline) < HERD_BASELINE_MIN_NS)
		x->kind_unknown = HERD_NO_BASELINE;
	else if (!failed)
		x->kind_unknown =
			"a burst of connections followed a heal, but the traffic does not show whether their clients had got errors, as a workload had";
	else if (c.m->service && is_from_others(h, &c, e, b.heal))
		x->kind_unknown =
			"a burst of connections followed a heal, but it came from other clients than those that were seen to fail";
	else if (may_be_queued_work(h, x, &c, e, fault, b.heal))
		x->kind_unknown =
			"more connections followed a heal than had failed, so they may be the backlog of a single client, such as the relay of an outbox";
	else
		b.sign = SIGN_RECONNECTS;
	return b;
}

/* Reports the first heal with a flood, or else the first with a burst. */
static void check_heals(const struct history *h, const struct timing *timing, struct herd *x,
			const struct connections *c)
{
	struct burst best = {HERD_SIGNS};
	struct text t = {0};

	for (size_t i = 0; i < x->episodes.n && best.sign != SIGN_RECONNECTS; i++) {
		const struct burst b = find_burst(h, timing, x, *c, &x->episodes.v[i]);

		if (b.sign < best.sign)
			best = b;
	}
	if (!best.episode)
		return;
	text__add(&t, "after the heal ");
	if (x->episodes.n > 1) {
		text__add(&t, "of ");
		herd__name_episode(x, best.episode, &t);
		text__add(&t, ", ");
	}
	add_peak(h, x, c, best.heal, best.usual_per_s, best.sign, &t);
}

/* The clients of a server that has failed may reconnect to another one on the same port. */
static struct bin_counts on_port(const struct history *h, const struct herd_metric *m,
				 enum bins_count counter, const struct bin_counts *like)
{
	_cleanup_free_ bool *is_client = xcalloc(h->nodes.n + 1, sizeof(*is_client));
	struct bin_counts sum = bin_counts__like(like);

	for (size_t i = m->bins.first; i < m->bins.last; i++)
		is_client[h->bins[i].client + 1] = true;
	for (const struct history_bins *b = h->bins; b < h->bins + h->n_bins; b++)
		if (is_client[b->client + 1] && b->port == h->bins[m->bins.first].port)
			bins__add(b, counter, sum.width_ns, sum.v, sum.n);
	return sum;
}

/*
 * A pool that has lost its connections opens one for each request, until it is full again. Returns whether
 * the @peak may be no more than that, and makes the kind unknown then. The connections of chaos's own clients
 * are not in @peak, so their requests do not count either.
 */
static bool check_usual_requests(const struct history *h, struct herd *x,
				 const struct connections *c, double peak)
{
	struct window baseline = c->m->windows->baseline;
	double per_s = service__rates(h, c->m->bins, baseline).requests;

	for (const struct herd_metric *w = x->v; w < x->v + x->n; w++)
		if (herd_metric__reaches(h, w, c->m) == REACH_DIRECT)
			per_s -= attempts__per_s(&x->workloads[w->workload].attempts,
						 &(struct windows){&baseline, 1});
	if (exceeds(peak, fmax(per_s, 0) * SECONDS(c->all.width_ns), 1.5, 4))
		return false;
	x->kind_unknown =
		"connections that had closed at once came back, but no faster than the usual requests, which may have opened them";
	return true;
}

/*
 * Finds the bin in which the most connections of a service closed, and a flood after it.
 * Connections that had just been opened do not count: they closed normally after one response.
 */
static void check_mass_close(const struct history *h, struct herd *x, const struct connections *c,
			     typeof(of_service) *count)
{
	_cleanup_(bin_counts__free) struct bin_counts closed = count(h, c->m, BINS_CLOSED, &c->all),
						      opened = count(h, c->m, BINS_SYN, &c->all);
	struct window run = {0, HISTORY_T_MAX}, before, after;
	double most = peak_in(&closed, run), peak;
	struct text t = {0};
	int64_t at = 0;

	if (most < BURST_MIN || most < 10 * mean_in(&closed, run))
		return;
	while ((double)closed.v[bin_at(&closed, at)] < most)
		at += closed.width_ns;
	before = (struct window){at + closed.width_ns - SHORT_NS, at + closed.width_ns};
	after = (struct window){at, at + AFTER_CLOSE_NS};
	/* If a fault has closed them and they all wait for longer, about as many must come back at once. */
	for (struct window w = after;
	     windows__overlap(&x->run.active,
			      (struct window){at - NS_PER_S, at + 2 * closed.width_ns}) &&
	     surplus_in(c, w) < 0.75 * most && bin_at(&closed, w.end_ns) < closed.n;) {
		w = (struct window){w.end_ns - NS_PER_S, w.end_ns + AFTER_CLOSE_NS};
		if (fabs(surplus_in(c, w) - most) < most / 4)
			after = w;
	}
	peak = peak_in(&c->herd, after);
	if (most - sum_in(&opened, before) < FAILURES_MIN || !is_burst(c, peak) ||
	    !exceeds(peak, mean_in(&c->herd, after), 1.5, 4) || recurs(c, after, peak) ||
	    check_usual_requests(h, x, c, peak) || check_backlog(h, x, c, after))
		return;
	text__add(&t, "%.0f connections closed at once at %s, and within %.0f s ", most,
		  as_time(at).v, SECONDS(after.end_ns - at));
	add_peak(h, x, c, after, c->m->baseline.per_s, SIGN_RECONNECTS, &t);
}

static void check_late_burst(const struct timing *t, struct herd *x, const struct connections *c)
{
	for (size_t i = 0; i < t->faults.n; i++) {
		const int64_t next_ns =
			i + 1 < t->faults.n ? t->faults.v[i + 1].start_ns : x->run.end.end_ns;
		const struct window w = {episodes__heal(t->faults.v[i], next_ns).end_ns, next_ns};
		const double peak = peak_in(&c->herd, w);

		if (w.start_ns > c->calm.end_ns && is_burst(c, peak) &&
		    exceeds(peak, mean_in(&c->herd, w), 3, 5) && !recurs(c, w, peak))
			x->kind_unknown =
				"a service got a burst of connections long after a heal, and the traffic does not show whether they were reconnects";
	}
}

/* ---- connection storm ---- */

/* Older records count overflows per netns, so with a short queue they may be another socket's. */
static bool is_full(const struct history_listen *v, size_t i)
{
	int64_t before = i && v[i - 1].overflows > 0 ? v[i - 1].overflows : 0;

	return v[i].backlog > 0 && (v[i].queue >= v[i].backlog ||
				    (v[i].overflows > before && 2 * v[i].queue >= v[i].backlog));
}

static bool is_surge(const struct connections *c, const struct history_listen *l)
{
	struct window w = {l->t_ns - NS_PER_S, l->t_ns + c->herd.width_ns};
	double bins = (double)bin_at(&c->herd, w.end_ns) - (double)bin_at(&c->herd, w.start_ns);
	double least = fmin(BURST_MIN, (double)l->backlog);
	double peak = peak_in(&c->herd, w), sum = sum_in(&c->herd, w);

	return (peak >= least && exceeds(peak, c->baseline, 3, 5)) ||
	       (sum >= least && exceeds(sum, bins * c->baseline, 1.5, 5));
}

/* A server that resumes responds at once, but its queue has filled because it could not accept. */
static bool is_paused(const struct history *h, const struct history_listen *l)
{
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		for (size_t i = 0; i < f->processes_of.n; i++)
			if (h->endpoint_of[f->processes_of.v[i]] == h->endpoint_of[l->node] &&
			    f->pause &&
			    windows__overlap(&f->actual,
					     (struct window){l->t_ns - HERD_BIN_NS, l->t_ns}))
				return true;
	return false;
}

/* Returns the first of the @n samples at which a surge filled the queue, or NULL. */
static const struct history_listen *find_storm(const struct history *h, const struct connections *c,
					       const struct history_listen *v, size_t n)
{
	_cleanup_(bin_counts__free) struct bin_counts responses =
		of_service(h, c->m, BINS_FIRST_BYTE_N, &c->all);

	for (size_t i = 0; i < n; i++) {
		struct window next = {v[i].t_ns, v[i].t_ns + NS_PER_S / 2 + responses.width_ns};

		if (is_full(v, i) && !(i && is_full(v, i - 1)) && is_surge(c, &v[i]) &&
		    sum_in(&responses, next) > 0 && !is_paused(h, &v[i]))
			return &v[i];
	}
	return NULL;
}

/* Checks the @n samples of one queue. @c is NULL if its connections were not counted. */
static void check_queue(const struct history *h, struct herd *x, const struct connections *c,
			const struct history_listen *v, size_t n)
{
	const struct history_listen *longest = NULL, *storm;
	struct text t = {0};
	int64_t over = 0;

	for (size_t i = 0; i < n; i++) {
		if (is_full(v, i) && (!longest || v[i].queue > longest->queue))
			longest = &v[i];
		over = v[i].overflows > over ? v[i].overflows : over;
	}
	if (!longest)
		return;
	storm = c ? find_storm(h, c, v, n) : NULL;
	longest = storm ?: longest;
	text__add(
		&t,
		"the accept queue of %s:%d %s: %lld connections waited at %s with a backlog of %lld",
		history__node(h, v->node), v->port,
		longest->queue >= longest->backlog ? "was full" : "overflowed",
		(long long)longest->queue, as_time(longest->t_ns).v, (long long)longest->backlog);
	if (over)
		text__add(&t, ", and %lld overflowed", (long long)over);
	if (storm) {
		text__add(&t, "; ");
		add_peak(h, x, c,
			 (struct window){storm->t_ns - NS_PER_S, storm->t_ns + c->all.width_ns},
			 c->m->baseline.per_s, SIGN_SURGE_FILLS_QUEUE, &t);
		return;
	}
	if (!c)
		x->kind_unknown = "an accept queue was full, but its connections were not counted";
	herd__add_evidence(x, SIGN_FULL_QUEUE, (double)longest->queue, -1, &t);
}

static bool listens_for(const struct history *h, const struct history_listen *l,
			const struct herd_metric *m)
{
	return m->service && m->connects && h->bins[m->bins.first].server == l->node &&
	       h->bins[m->bins.first].port == l->port;
}

/* Checks the accept queue of @c; if it is NULL, the queues that belong to no metric. */
static void check_queues(const struct history *h, struct herd *x, const struct connections *c)
{
	for (size_t i = 0, next; i < h->n_listens; i = next) {
		const struct history_listen *l = &h->listens[i];
		const struct herd_metric *of = NULL;

		for (next = i + 1; next < h->n_listens && h->listens[next].node == l->node &&
				   h->listens[next].port == l->port;)
			next++;
		for (size_t k = 0; k < x->n; k++)
			if (listens_for(h, l, &x->v[k]))
				of = &x->v[k];
		if (of == (c ? c->m : NULL))
			check_queue(h, x, c, l, next - i);
	}
}

void connections__find(const struct history *h, const struct timing *t, struct herd *x)
{
	_cleanup_(bin_counts__free) struct bin_counts like = bin_counts__new(h, t);
	_cleanup_free_ struct first_attempts *first_attempts =
		xcalloc(h->n_workloads + 1, sizeof(*first_attempts));

	for (size_t w = 0; w < h->n_workloads; w++)
		first_attempts[w] =
			(struct first_attempts){bin_counts__like(&like), bin_counts__like(&like)};
	count_first_attempts(h, first_attempts);
	for (size_t i = 0; i < x->n; i++) {
		_cleanup_(connections__free) struct connections c = {.m = &x->v[i]};

		if (!c.m->connects)
			continue;
		/* Services come first, and a workload has the same connections again. */
		if (c.m->service)
			collect_service(h, x, first_attempts, &like, &c);
		else if (!herd__has_evidence(x, HERD_FLOOD))
			collect_workload(h, &like, &c);
		else
			continue;
		c.baseline = mean_in(&c.all, c.m->windows->baseline);
		c.calm = find_calm(h, x, c.m);
		check_heals(h, t, x, &c);
		check_late_burst(t, x, &c);
		if (!c.m->service)
			continue;
		check_mass_close(h, x, &c, of_service);
		if (!herd__has_evidence(x, HERD_FLOOD))
			check_mass_close(h, x, &c, on_port);
		check_queues(h, x, &c);
	}
	check_queues(h, x, NULL);
	for (size_t w = 0; w < h->n_workloads; w++) {
		bin_counts__free(&first_attempts[w].connecting);
		bin_counts__free(&first_attempts[w].reusing);
	}
}
