// SPDX-License-Identifier: GPL-2.0-only
/*
 * metastable.c: in a metastable failure (Bronson et al., HotOS 2021), the capacity of a service is
 * enough for the original load, but not for the load that its own overload causes. Goodput that
 * does not recover is not enough evidence: a server that hangs, is dead or returns errors looks the
 * same to its clients. So at the end of the run all of this must be measured:
 *
 *   - goodput has not recovered, and at least four in five attempts fail. A queue holds up nearly
 *     all of them; if more succeed, the others may be slow whatever the load
 *   - there are 1.2 times as many attempts as before the fault
 *   - a service sends 1.1 times as many responses as before, so it works and has the capacity
 *   - it is busy. By Little's law, its responses per second times its time to first byte are the requests
 *     in progress. A store that clients poll for a lock responds more often too, but is idle
 *   - the additional load is not that of other clients, such as a batch job that has started since
 *   - those responses were not seen to be errors, as the last ones that reached the clients show
 *   - it sends fewer responses than there are attempts, so its queue does not drain; a server that
 *     is merely slow responds to all of them
 *   - it would respond in time without that queue. Either its time to first byte is below the
 *     timeout, because the queue is in front of it, or its responses never paused for most of a
 *     timeout, except until a heal. They do when each request suddenly takes that long
 *   - the service never served its usual load again after the heal. If it did, something else may have
 *     started the outage, such as a service time that grows
 *
 * There is no metastable failure if goodput recovered, if the load fell, or if requests fail
 * without waiting in a queue. Everything else is unknown.
 *
 * For clients other than chaos's own, only their traffic is known. Their attempts are new
 * connections, and a response does not count as goodput if its client has gone, which a reset from
 * the client's kernel shows.
 */
#include "judge/analysis/herd/metastable.h"
#include "judge/analysis/herd/evidence.h"
#include "judge/analysis/intervals.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"

#include <math.h>

#define AMPLIFIED 1.2
/* Other clients may add this part of the usual load. */
#define OTHERS_MAX 0.2
/* A server at its capacity has at least one request in progress, some of it after the first byte. */
#define IN_PROGRESS_MIN 0.5
#define FAST_NS (50 * NS_PER_MS) /* on top of twice the service time before the fault */

#define TOO_FEW "too few requests succeeded before the first fault"
#define TOO_SHORT "the run ended less than 5 s after the heal"
#define NOT_OVERLOADED \
	"the service did not recover, but it was not seen to work at its capacity: it may hang or be slow"
#define MANY_SUCCEED \
	"the service did not recover, but so many attempts succeed that the others may be slow whatever the load"
#define MAY_BE_SLOW \
	"the service did not recover and works at its capacity, but it may be too slow for the timeout even without the additional attempts"
#define RELAPSED \
	"the service works at its capacity, but it had served its usual load after the heal, so it may also have become slow since"
#define OTHER_LOAD \
	"the service did not recover and works at its capacity, but other clients have added to its load"
#define SENDS_ERRORS \
	"the service did not recover, but its last responses were errors, which say nothing about its capacity"
#define LAST_RESPONSES 10
/* It stands in for the timeout of clients other than chaos's own. */
#define ASSUMED_TIMEOUT_NS NS_PER_S
/* Up to this part of the usual responses may be to health checks, which a slow service still passes. */
#define TRICKLE 0.25
#define BINS_MAX 1000000

static void set_unknown(struct herd_metric *m, const char *reason)
{
	m->metastable = -1;
	m->metastable_unknown = reason;
}

/* Returns the rate in x->end below which @baseline has not returned; it may be negative. */
static double recovered_per_s(const struct herd_windows *x, double baseline)
{
	double s = (double)window__length(x->end) / NS_PER_S;

	return fmin(0.9 * baseline, baseline - 2 * sqrt(fmax(0, baseline) / s));
}

/* Returns whether @responses, relative to the baseline, are a capacity below the @load of a service with the rates @r. */
static bool is_capacity(const struct service_rates *r, double responses, double load)
{
	return load >= AMPLIFIED && responses >= 1.1 && responses <= 0.95 * load &&
	       r->first_byte_ns != HISTORY_NONE &&
	       r->responses * SECONDS(r->first_byte_ns) >= IN_PROGRESS_MIN;
}

/* Returns whether nearly all attempts that failed at the end did so without waiting. */
static bool fails_fast(const struct history *h, const struct herd_windows *x, int workload)
{
	double baseline_ns = 0, n = 0, failed = 0, slow = 0;
	struct history_op a;

	for (size_t i = 0; i < h->n_attempts; i++)
		if (history__attempt(h, i, &a) && a.workload == workload && a.outcome == OP_OK &&
		    a.return_ns < x->baseline.end_ns) {
			baseline_ns += (double)(a.return_ns - a.invoke_ns);
			n++;
		}
	baseline_ns /= fmax(1, n);
	for (size_t i = 0; i < h->n_attempts; i++)
		if (history__attempt(h, i, &a) && a.workload == workload && a.outcome != OP_OK &&
		    a.invoke_ns >= x->end.start_ns) {
			failed++;
			slow += a.cause == CAUSE_TIMEOUT ||
				(double)(a.return_ns - a.invoke_ns) > 2 * baseline_ns + FAST_NS;
		}
	return failed > 0 && 10 * slow < failed;
}

/* Returns the part of @pause after the last heal in it. */
static struct window after_heals(const struct herd *x, struct window pause, int64_t slack_ns)
{
	for (const struct episode *e = x->episodes.v; e < x->episodes.v + x->episodes.n; e++)
		if (window__exists(e->heal) && e->heal.start_ns > pause.start_ns &&
		    e->heal.start_ns <= pause.end_ns + slack_ns)
			pause.start_ns = e->heal.start_ns;
	return pause;
}

/* Returns whether the service of @s sent hardly any response for @limit_ns within @w. */
static bool has_paused(const struct history *h, const struct herd *x, const struct herd_metric *s,
		       struct window w, int64_t limit_ns)
{
	const int64_t bin_ns = h->bins[s->bins.first].bin_ns;
	const int64_t width_ns = w.end_ns / bin_ns < BINS_MAX ? bin_ns : w.end_ns / BINS_MAX;
	const size_t n = (size_t)(w.end_ns / width_ns);
	_cleanup_free_ int64_t *sent = xcalloc(n + 1, sizeof(*sent));
	_cleanup_free_ int64_t *repeated = xcalloc(n + 1, sizeof(*repeated));
	const struct service_rates usual = service__rates(h, s->bins, x->run.baseline);
	const double trickle_per_s =
		TRICKLE * (usual.of[BINS_FIRST_BYTE_N] + usual.of[BINS_REPLY_DATA_PACKETS]);
	int64_t since_ns = w.start_ns, sent_since = 0;

	for (size_t i = s->bins.first; i < s->bins.last; i++) {
		bins__add(&h->bins[i], BINS_FIRST_BYTE_N, width_ns, sent, n);
		bins__add(&h->bins[i], BINS_REPLY_DATA_PACKETS, width_ns, sent, n);
		bins__add(&h->bins[i], BINS_REPLY_RETRANSMITS, width_ns, repeated, n);
	}
	for (size_t i = (size_t)(w.start_ns / width_ns); i < n; i++) {
		const struct window pause = {since_ns, (int64_t)i * width_ns};

		if (sent[i] <= repeated[i])
			continue;
		/* A heal explains the pause only if it has ended it. */
		if (window__length(pause) >= limit_ns &&
		    window__length(after_heals(x, pause, width_ns)) >= limit_ns / 2)
			return true;
		sent_since += sent[i] - repeated[i];
		if ((double)sent_since > trickle_per_s * (double)limit_ns / NS_PER_S) {
			since_ns = pause.end_ns + width_ns;
			sent_since = 0;
		}
	}
	return false;
}

static bool responds_in_time(const struct history *h, const struct herd_metric *s,
			     const struct herd_windows *w, int64_t timeout_ns)
{
	const int64_t first_byte_ns = service__rates(h, s->bins, w->end).first_byte_ns;

	return timeout_ns > 0 && first_byte_ns != HISTORY_NONE && first_byte_ns < timeout_ns;
}

static struct herd_overload overload_of(const struct history *h, const struct herd_metric *s,
					const struct herd_windows *w, double responses,
					int64_t timeout_ns)
{
	return (struct herd_overload){s->service, responses,
				      !responds_in_time(h, s, w, timeout_ns)};
}

/* Returns whether @s may need more than @timeout_ns even for a request that does not wait. */
static bool may_be_slow(const struct history *h, const struct herd *x, const struct herd_metric *s,
			const struct herd_windows *w, int64_t timeout_ns)
{
	if (responds_in_time(h, s, w, timeout_ns))
		return false;
	/* Bins and the gaps between requests make the pause look shorter than the service time. */
	return has_paused(h, x, s, (struct window){w->fault.start_ns, w->end.end_ns},
			  (timeout_ns > 0 ? timeout_ns : ASSUMED_TIMEOUT_NS) / 10 * 7);
}

/* Returns the operations per second that workloads added to @s by starting or ending. */
static double scheduled_change(const struct history *h, const struct herd *x,
			       const struct herd_metric *s, const struct herd_windows *w)
{
	struct window baseline = w->baseline, end = w->end;
	double change = 0;

	for (const struct herd_metric *m = x->v; m < x->v + x->n; m++) {
		const struct attempts *a;

		if (!herd_metric__reaches(h, m, s))
			continue;
		a = &x->workloads[m->workload].attempts;
		if (a->span.start_ns > baseline.start_ns || a->span.end_ns < end.end_ns)
			change += attempts__count(a, &(struct windows){&end, 1}).ops * NS_PER_S /
					  (double)window__length(end) -
				  attempts__count(a, &(struct windows){&baseline, 1}).ops *
					  NS_PER_S / fmax(1, (double)window__length(baseline));
	}
	return change;
}

/*
 * Returns whether the last responses that @w has seen since the first fault were mostly errors of
 * the service @s. A proxy in front of @s reports its overload with 502, 503 or 504.
 */
static bool sends_errors(const struct history *h, const struct herd_metric *w,
			 const struct herd_metric *s)
{
	const bool direct = herd_metric__reaches(h, w, s) == REACH_DIRECT;
	size_t seen = 0, errors = 0;
	struct history_op a;

	for (size_t i = h->n_attempts; i-- && seen < LAST_RESPONSES;) {
		if (!history__attempt(h, i, &a) || a.workload != w->workload ||
		    a.return_ns < w->windows->fault.start_ns)
			continue;
		if (a.outcome == OP_OK) {
			seen++;
		} else if ((a.cause == CAUSE_ERROR_RESPONSE || a.cause == CAUSE_WRONG_RESPONSE) &&
			   (direct || a.status < 502 || a.status > 504)) {
			seen++;
			errors++;
		}
	}
	return 2 * errors > seen;
}

/* Returns whether nodes that sent @s nothing in the baseline add to its load at the end, other than for workloads. */
static bool has_new_clients(const struct history *h, const struct herd *x,
			    const struct herd_metric *s, const struct herd_windows *w)
{
	struct window baseline = w->baseline, end = w->end;
	double per_s = 0;

	for (int client = HISTORY_OTHER; client < (int)h->nodes.n; client++)
		if (!service__client_rates(h, s->bins, client, &(struct windows){&baseline, 1})
			     .requests)
			per_s += service__client_rates(h, s->bins, client,
						       &(struct windows){&end, 1})
					 .requests;
	return per_s > OTHERS_MAX * service__rates(h, s->bins, baseline).requests +
			       fmax(0, scheduled_change(h, x, s, w));
}

/* Returns whether @s, which had @usual requests per second, has served that load of @w for a second after the heal. */
static bool had_recovered(const struct history *h, const struct herd *x,
			  const struct herd_metric *w, const struct herd_metric *s, double usual)
{
	const struct window after = {w->windows->recovery.start_ns, w->windows->end.start_ns};

	for (int64_t t = after.start_ns; t + NS_PER_S <= after.end_ns; t += NS_PER_S) {
		struct window second = {t, t + NS_PER_S};
		const struct attempt_counts c = attempts__count(&x->workloads[w->workload].attempts,
								&(struct windows){&second, 1});

		if (c.sent >= w->served.baseline / 2 && c.failed <= 0.1 * c.sent &&
		    service__rates(h, s->bins, second).requests < AMPLIFIED * usual)
			return true;
	}
	return false;
}

/*
 * Sets the overload of workload @w if one of its services is at its capacity, and all work.
 * Otherwise it sets the reason why that is unknown.
 */
static bool find_bottleneck(const struct history *h, const struct herd *x, struct herd_metric *w)
{
	struct herd_overload found = {0};
	const char *reason = NOT_OVERLOADED;

	for (size_t i = 0; i < x->n; i++) {
		const struct herd_metric *s = &x->v[i];
		struct service_rates end;
		double usual, responses;

		if (!s->has_requests || !herd_metric__reaches(h, w, s))
			continue;
		usual = service__rates(h, s->bins, w->windows->baseline).responses;
		end = service__rates(h, s->bins, w->windows->end);
		responses = end.responses;
		/* This excludes health checks and the like. */
		if (usual < 0.1 * w->served.baseline)
			continue;
		usual = fmax(usual + scheduled_change(h, x, s, w->windows),
			     fmin(usual, w->served.baseline));
		if (responses < 0.5 * usual) {
			set_unknown(w, NOT_OVERLOADED);
			return false;
		}
		if (!is_capacity(&end, responses / usual, w->load.end / w->load.baseline))
			continue;
		if (sends_errors(h, w, s))
			reason = SENDS_ERRORS;
		else if (has_new_clients(h, x, s, w->windows) ||
			 herd_metric__independent_requests(h, x, s, w->windows->end) >
				 herd_metric__independent_requests(h, x, s, w->windows->baseline) +
					 OTHERS_MAX * usual)
			reason = OTHER_LOAD;
		else if (may_be_slow(h, x, s, w->windows, h->workloads[w->workload].timeout_ns))
			reason = MAY_BE_SLOW;
		else if (had_recovered(h, x, w, s, usual))
			reason = RELAPSED;
		else
			found = overload_of(h, s, w->windows, responses,
					    h->workloads[w->workload].timeout_ns);
	}
	w->overload = found;
	if (!found.service)
		set_unknown(w, reason);
	return found.service;
}

/* Returns the ratio of the attempts of a workload that failed at its end, or 1 if it had none. */
static double failed_at_end(const struct herd *x, const struct herd_metric *m)
{
	struct window end = m->windows->end;
	const struct attempt_counts c =
		attempts__count(&x->workloads[m->workload].attempts, &(struct windows){&end, 1});

	return c.sent > 0 ? (double)c.failed / (double)c.sent : 1;
}

static void check_workload(const struct history *h, const struct herd *x, struct herd_metric *m)
{
	const struct herd_windows *w = m->windows;
	double need = recovered_per_s(w, m->served.baseline);
	/* The mean at the end is low if the recovery came late. */
	bool just_recovered = !m->recovery_time.open &&
			      m->recovery_time.ns >= w->end.start_ns - w->recovery.start_ns &&
			      m->recovery_time.ns < window__length(w->recovery);

	if (!window__exists(w->recovery))
		return set_unknown(m, "the workload did not run during and after a fault");
	m->metastable = 0;
	if (!window__exists(w->baseline) && failed_at_end(x, m) < 0.1)
		return;
	if (need <= 0 || m->load.baseline <= 0)
		return set_unknown(m, TOO_FEW);
	if (m->served.end >= need || just_recovered)
		return;
	if (window__length(w->recovery) < HERD_HEAL_NS)
		return set_unknown(m, TOO_SHORT);
	if (m->load.end < 0.9 * m->load.baseline || fails_fast(h, w, m->workload))
		return;
	if (failed_at_end(x, m) < 0.8)
		return set_unknown(m, MANY_SUCCEED);
	if (find_bottleneck(h, x, m))
		m->metastable = 1;
}

/* Leaves the result unknown without a reason if the service is too quiet to matter. */
static void check_service(const struct history *h, const struct herd *x, struct herd_metric *m)
{
	struct service_rates before = service__rates(h, m->bins, x->run.baseline);
	struct service_rates end = service__rates(h, m->bins, x->run.end);
	double attempts = end.of[BINS_SYN], responses = end.of[BINS_FIRST_BYTE_N];
	double need = recovered_per_s(&x->run, before.responses), usual;

	m->load = (struct herd_load){before.requests, -1, -1, end.requests};
	if (need <= 0)
		return;
	m->metastable = 0;
	usual = before.requests + fmax(0, scheduled_change(h, x, m, &x->run));
	if (attempts < AMPLIFIED * usual ||
	    (responses > 0.95 * attempts && !service__is_failing(&end, &before)))
		return;
	if (window__length(x->run.recovery) < HERD_HEAL_NS) {
		set_unknown(m, TOO_SHORT);
	} else if (responses - end.of[BINS_RST] < need && before.first_byte_ns != HISTORY_NONE &&
		   end.first_byte_ns > 2 * before.first_byte_ns &&
		   is_capacity(&end, responses / usual, attempts / usual)) {
		for (const struct herd_metric *w = x->v; w < x->v + x->n; w++)
			if (herd_metric__reaches(h, w, m) && sends_errors(h, w, m))
				return set_unknown(m, SENDS_ERRORS);
		if (has_new_clients(h, x, m, &x->run))
			return set_unknown(m, OTHER_LOAD);
		if (may_be_slow(h, x, m, &x->run, 0))
			return set_unknown(m, MAY_BE_SLOW);
		m->metastable = 1;
		m->overload = overload_of(h, m, &x->run, responses, 0);
	} else {
		set_unknown(m, NOT_OVERLOADED);
	}
}

/* Returns whether a workload that uses the service of @m shows more than its traffic can. */
static bool is_decided(const struct history *h, const struct herd *x, const struct herd_metric *m)
{
	for (size_t i = 0; i < x->n; i++) {
		const struct herd_metric *w = &x->v[i];

		if (herd_metric__reaches(h, w, m) &&
		    (w->metastable == 1 ||
		     (!w->metastable &&
		      w->served.end >= recovered_per_s(w->windows, w->served.baseline))))
			return true;
	}
	return false;
}

void metastable__find(const struct history *h, struct herd *x)
{
	const char *unknown = NULL;

	x->metastable = -1;
	if (!window__exists(x->run.recovery)) {
		x->metastable_unknown = "no fault ended before the end of the run";
		for (size_t i = 0; i < x->n; i++)
			set_unknown(&x->v[i], x->metastable_unknown);
		return;
	}
	for (size_t i = 0; i < x->n; i++)
		if (x->v[i].reach)
			check_workload(h, x, &x->v[i]);
	for (size_t i = 0; i < x->n; i++) {
		struct herd_metric *m = &x->v[i];

		if (m->service && m->connects && !is_decided(h, x, m))
			check_service(h, x, m);
		x->metastable = m->metastable > x->metastable ? m->metastable : x->metastable;
		/* A workload knows more than the traffic shows, unless it has stopped. */
		if (m->metastable_unknown && (!unknown || m->reach) &&
		    window__exists(m->windows->recovery))
			unknown = m->metastable_unknown;
	}
	if (x->metastable == 1 || (!x->metastable && !unknown))
		return;
	x->metastable = -1;
	x->metastable_unknown = unknown ?: TOO_FEW;
}
