// SPDX-License-Identifier: GPL-2.0-only
/*
 * retries.c: a retry storm is load that retries add during the fault.
 *
 * A workload records its retries. It needs 1.2 attempts per operation and 1.2 times the attempts of
 * the baseline; the usual retry budget of 10 % stays below that. Of several faults, one suffices, so
 * that a long and harmless one does not dilute it.
 *
 * For other clients, only their traffic is known. Each new connection is an attempt, but a client
 * that lost a persistent connection opens one for each request without ever retrying. So the
 * connections during the fault are compared with the requests, not with the connections, before it.
 * A storm needs all of this:
 *
 *   - 1.5 times as many attempts as there were requests before the fault or at the end of the run,
 *     beyond what chaos's workloads sent
 *   - a steady baseline, in which the clients were not still starting
 *   - requests that failed: load that was served may come from cache misses or a failover
 *   - clients that did not merely speed up because their requests failed fast
 *   - more than one attempt for each request of the workloads, which cache misses or a failover
 *     would explain too
 *
 * With only the first, the kind of herd is unknown.
 */
#include "judge/analysis/herd/retries.h"
#include "judge/analysis/format.h"
#include "judge/analysis/herd/evidence.h"
#include "judge/analysis/intervals.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"

#include <math.h>

#define RECORDED_STORM 1.2
#define INFERRED_STORM 1.5
#define MAIN_CLIENT 0.9
#define ATTEMPTS_MIN 20
#define FAULTS_MAX 16 /* each costs a pass over all operations */
/* A lower rate of new connections is normal among the members of a cluster. */
#define STORM_PER_S 10

static double seconds(struct window w)
{
	return (double)window__length(w) / NS_PER_S;
}

static void check_workload(const struct history *h, struct herd *x, const struct herd_metric *m)
{
	struct text t = {0};

	if (m->attempts_per_op < RECORDED_STORM ||
	    m->load.fault * (double)windows__length(&x->active) / NS_PER_S < ATTEMPTS_MIN)
		return;
	/* Clients of a closed loop that retry send fewer operations, so the load may even fall. */
	if (h->workloads[m->workload].closed &&
	    (m->amplification < 0 || window__length(x->baseline) < HERD_BASELINE_MIN_NS)) {
		x->kind_unknown = HERD_NO_BASELINE;
		return;
	}
	if (m->amplification >= 0 && m->amplification < RECORDED_STORM)
		return;
	text__add(&t, "clients of %s sent %.1f attempts per operation during the fault",
		  herd_metric__name(h, m), m->attempts_per_op);
	if (m->amplification >= 0)
		text__add(&t, ": %s/s, %.1f times the %s/s before the fault",
			  as_rate(m->fault.per_s).v, m->amplification,
			  as_rate(m->baseline.per_s).v);
	herd__add_evidence(x, SIGN_RETRIES, m->fault.per_s, m->baseline.per_s, &t);
}

/* The attempts of a workload in some windows, and the operations that made them. */
struct attempt_counts {
	double attempts, ops;
};

static struct attempt_counts count_attempts(const struct history *h, int workload,
					    const struct windows *in)
{
	struct attempt_counts c = {0};

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const size_t k = windows__after(in, o.scheduled_ns);

		if (o.workload == workload && k < in->n && in->v[k].start_ns <= o.scheduled_ns) {
			c.attempts += o.attempts;
			c.ops += o.attempts > 0;
		}
	}
	return c;
}

/* In an open loop, the attempts per operation are the factor by which the load has grown. */
static void check_each_fault(const struct history *h, struct herd *x, const struct herd_metric *m)
{
	struct attempt_counts before;

	if (h->n_faults < 2 || h->n_faults > FAULTS_MAX || h->workloads[m->workload].closed ||
	    m->attempts_per_op <= 1)
		return;
	before = count_attempts(h, m->workload, &(struct windows){&x->baseline, 1});
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		const struct attempt_counts c = count_attempts(h, m->workload, &f->actual);
		struct text t = {0};

		if (c.attempts < ATTEMPTS_MIN || !before.ops ||
		    c.attempts / c.ops < INFERRED_STORM * before.attempts / before.ops)
			continue;
		text__add(&t, "clients of %s sent %.1f attempts per operation during fault %s",
			  herd_metric__name(h, m), c.attempts / c.ops, f->name);
		return herd__add_evidence(x, SIGN_RETRIES,
					  c.attempts * NS_PER_S /
						  (double)windows__length(&f->actual),
					  m->baseline.per_s, &t);
	}
}

/* Returns whether two counts differ by more than half, and by more than chance explains. */
static bool differ(double a, double b)
{
	return fmax(a, b) > 1.5 * fmin(a, b) && fabs(a - b) > 3 * sqrt(a + b);
}

static bool has_steady_baseline(const struct history *h, const struct herd *x,
				const struct herd_metric *m)
{
	int64_t middle = x->baseline.start_ns + window__length(x->baseline) / 2;
	struct service_rates a =
		service__rates(h, m->bins, (struct window){x->baseline.start_ns, middle});
	struct service_rates b =
		service__rates(h, m->bins, (struct window){middle, x->baseline.end_ns});
	double half = seconds(x->baseline) / 2;

	return window__length(x->baseline) >= HERD_BASELINE_MIN_NS &&
	       (a.requests + b.requests) * half >= 10 &&
	       !differ(a.requests * half, b.requests * half) &&
	       !differ(a.of[BINS_SYN] * half, b.of[BINS_SYN] * half);
}

/* Returns the requests per second that the service would have got during the fault anyway. */
static double expected_requests(const struct history *h, const struct herd *x,
				const struct herd_metric *m, const struct service_rates *before)
{
	struct window tail = {x->baseline.end_ns - window__length(x->baseline) / 3,
			      x->baseline.end_ns};
	double base = fmax(before->requests, service__rates(h, m->bins, tail).requests);
	double growth = 1, sent = 0;

	/* Load that is still served long after the heal rose for a reason of its own. */
	if (x->metastable != 1 && x->end.start_ns >= x->heal.end_ns)
		base = fmax(base, service__rates(h, m->bins, x->end).responses);
	for (size_t i = 0; i < x->n; i++) {
		enum service_reach reach = herd_metric__reaches(h, &x->v[i], m);

		if (reach)
			growth = fmax(growth, x->v[i].amplification);
		if (reach == REACH_DIRECT)
			sent += x->v[i].load.fault;
	}
	return fmax(base * growth, sent);
}

/*
 * A closed loop whose requests fail at once speeds up by the fraction of time that it used to wait for
 * responses. For a factor of 1.5 that is a third, so a third of a request was in flight on average.
 */
static bool may_have_sped_up(const struct service_rates *before, const struct service_rates *fault)
{
	return 2 * fault->of[BINS_SYN_RETRANSMITS] < fault->of[BINS_SYN] &&
	       2 * (fault->of[BINS_REPLY_RST] + fault->of[BINS_FIRST_BYTE_N]) +
			       fault->of[BINS_REPLY_FIN] >
		       fault->of[BINS_SYN] &&
	       before->first_byte_ns != HISTORY_NONE &&
	       before->requests * (double)before->first_byte_ns / NS_PER_S > 0.25;
}

static bool load_only_moved(const struct history *h, const struct herd *x,
			    const struct herd_metric *m)
{
	return service__responses_to_clients(h, m->bins, x->fault) <
	       RECORDED_STORM * service__responses_to_clients(h, m->bins, x->baseline);
}

/* Returns the node that opened nearly all of the @per_s connections of the fault, or HISTORY_OTHER. */
static int main_client(const struct history *h, const struct herd *x, const struct herd_metric *m,
		       double per_s)
{
	_cleanup_free_ double *by_node = xcalloc(h->nodes.n + 1, sizeof(*by_node));

	for (size_t i = m->bins.first; i < m->bins.last; i++) {
		const struct service_bins one = {i, i + 1};
		const int client = h->bins[i].client;

		by_node[client + 1] += service__rates(h, one, x->fault).of[BINS_SYN];
		if (by_node[client + 1] > MAIN_CLIENT * per_s)
			return client;
	}
	return HISTORY_OTHER;
}

/* Returns the attempts per second of the workloads that reach @m, directly or not. */
static double upstream_load(const struct history *h, const struct herd *x,
			    const struct herd_metric *m)
{
	double sum = 0;

	for (size_t i = 0; i < x->n; i++)
		if (herd_metric__reaches(h, &x->v[i], m))
			sum += x->v[i].load.fault;
	return sum;
}

static void check_service(const struct history *h, struct herd *x, const struct herd_metric *m)
{
	struct service_rates before = service__rates(h, m->bins, x->baseline);
	struct service_rates fault = service__rates(h, m->bins, x->fault);
	double expected = expected_requests(h, x, m, &before), s = seconds(x->fault);
	double least = fmax(fmax(STORM_PER_S, ATTEMPTS_MIN / s),
			    fmax(INFERRED_STORM * expected, expected + 4 * sqrt(expected / s)));
	bool failing = service__is_failing(&fault, &before);
	const char *why_unknown = NULL;
	struct text t = {0};
	int client;

	if (fault.requests < least || (!failing && load_only_moved(h, x, m)))
		return;
	if (fault.of[BINS_SYN] < least) {
		if (!service__has_peers(h, m->bins))
			x->kind_unknown =
				"a service got more requests during the fault, but its traffic does not show whether they were retries";
		return;
	}
	if (!has_steady_baseline(h, x, m))
		why_unknown = HERD_NO_BASELINE;
	else if (!failing || may_have_sped_up(&before, &fault) ||
		 fault.of[BINS_SYN] < RECORDED_STORM * upstream_load(h, x, m))
		why_unknown =
			"a service got more connections during the fault, but its traffic does not show whether they were retries";
	client = main_client(h, x, m, fault.of[BINS_SYN]);
	text__add(&t, "%s got %s new connections/s%s%s during the fault", m->service,
		  as_rate(fault.of[BINS_SYN]).v, client == HISTORY_OTHER ? "" : " from ",
		  client == HISTORY_OTHER ? "" : history__node(h, client));
	if (window__exists(x->baseline))
		text__add(&t, ", and %s requests/s before it", as_rate(before.requests).v);
	x->kind_unknown = why_unknown ?: x->kind_unknown;
	herd__add_evidence(x, why_unknown ? SIGN_MORE_CONNECTIONS : SIGN_RETRIES,
			   fault.of[BINS_SYN], before.requests, &t);
}

void retries__find(const struct history *h, struct herd *x)
{
	/* The fetches of a stampede explain the connections to the origin. */
	bool stampede = herd__has_evidence(x, HERD_STAMPEDE);

	for (size_t i = 0; window__exists(x->fault) && i < x->n; i++)
		if (x->v[i].reach)
			check_workload(h, x, &x->v[i]);
	for (size_t i = 0; i < x->n && !herd__has_evidence(x, HERD_RETRIES); i++)
		if (x->v[i].reach)
			check_each_fault(h, x, &x->v[i]);
	for (size_t i = 0; window__exists(x->fault) && !stampede && i < x->n; i++)
		if (x->v[i].service && x->v[i].connects)
			check_service(h, x, &x->v[i]);
}
