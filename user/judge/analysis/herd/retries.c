// SPDX-License-Identifier: GPL-2.0-only
/*
 * retries.c: a retry storm is load that retries add during a fault, or just after it. One episode suffices.
 *
 * A workload records its retries. It needs 1.2 attempts per operation and 1.2 times the attempts of
 * the baseline; it must also exceed the usual retry budget of 10 %, which allows a burst.
 *
 * For other clients, only their traffic is known. Each new connection is an attempt, but a client
 * that lost a persistent connection opens one for each request without ever retrying. So the
 * connections during the fault are compared with the requests, not with the connections, before it.
 * A storm needs all of this:
 *
 *   - 1.5 times as many attempts as there were requests before the fault or at the end of the run,
 *     beyond what chaos's workloads sent
 *   - a steady baseline, in which the clients were not still starting
 *   - from nodes whose requests failed: load that was served may come from cache misses or a failover
 *   - without a second connection over the other IP version, which belongs to the same attempt (RFC 8305)
 *   - clients that did not merely speed up because their requests failed fast
 *   - more than one attempt for each request of the workloads, which cache misses or a failover
 *     would explain too; on persistent connections, more than HERD_FAN_OUT_MAX. Behind a cache, no number is enough
 *
 * With only the first, the kind of herd is unknown. So it is if the attempts grew that much only
 * after those of the workloads are subtracted, because the record does not say which port they use.
 */
#include "judge/analysis/herd/retries.h"
#include "judge/analysis/format.h"
#include "judge/analysis/herd/evidence.h"
#include "judge/analysis/intervals.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"

#include <math.h>
#include <sys/param.h>

#define RECORDED_STORM 1.2
#define BUDGET_RATIO 0.1
#define BUDGET_BURST 10
#define INFERRED_STORM 1.5
#define BRIEF_NS (1500 * NS_PER_MS)
/* These windows cover the 10 s after a heal in which a fault explains failures. */
#define AFTER_NS (3 * NS_PER_S)
#define AFTER_WINDOWS 3
#define MAIN_CLIENT 0.9
#define ATTEMPTS_MIN 20
/* A lower rate of new connections is normal among the members of a cluster. */
#define STORM_PER_S 10
/* Clients are assumed to wait at least this long for a connection. */
#define CONNECT_TIMEOUT_MIN_NS (50 * NS_PER_MS)

#define ALREADY_FAILING \
	"the load rose during a fault, but requests were already failing when it began"

static double seconds(struct window w)
{
	return (double)window__length(w) / NS_PER_S;
}

/* Returns the baseline of a workload for the first window of @e in which it runs. */
static struct window own_baseline(const struct history *h, const struct timing *t,
				  struct window span, const struct episode *e)
{
	const struct window first = e->active.v[windows__after(&e->active, span.start_ns)];

	return episodes__baseline(h, t, (struct window){span.start_ns, first.start_ns}, false);
}

/* Returns whether requests were failing before @e, so that its retries may have another cause. */
static bool began_in_outage(const struct history *h, const struct herd *x,
			    const struct herd_metric *m, const struct episode *e)
{
	/* Later attempts may have been in flight when the fault began. */
	const int64_t timeout_ns = m->service ? 0 : h->workloads[m->workload].timeout_ns;
	const int64_t end_ns = e->active.v[0].start_ns - (timeout_ns > 0 ? timeout_ns : 0);
	struct window before = {end_ns - NS_PER_S, end_ns};

	return herd_metric__health(h, x, m, e, &(struct windows){&before, 1}) == HEALTH_FAILING;
}

/* Returns whether there was a storm in @in, which is the time of @e, its first part, or a time after it. */
static bool check_workload(const struct history *h, const struct timing *timing, struct herd *x,
			   const struct herd_metric *m, const struct episode *e,
			   const struct windows *in)
{
	const struct attempts *a = &x->workloads[m->workload].attempts;
	const struct attempt_counts c = attempts__count(a, in);
	const bool during = in->v[0].start_ns == e->active.v[0].start_ns;
	/* The retries that follow a fault mostly belong to operations that were due in it. */
	const double ops = during ? c.ops : c.sent - c.retries;
	const double attempts = during ? c.their_attempts : c.sent;
	struct attempt_counts before;
	struct window baseline;
	struct text t = {0};
	double per_s, usual;

	if (c.sent < ATTEMPTS_MIN || !ops || attempts < RECORDED_STORM * ops ||
	    attempts - ops <= BUDGET_RATIO * ops + BUDGET_BURST ||
	    (during && herd_metric__is_bystander(h, x, m, e)))
		return false;
	baseline = own_baseline(h, timing, a->span, e);
	before = attempts__count(a, &(struct windows){&baseline, 1});
	per_s = c.sent / c.seconds;
	usual = before.sent ? before.sent / before.seconds : -1;
	/* Clients of a closed loop that retry send fewer operations, so the load may even fall. */
	if (h->workloads[m->workload].closed &&
	    (usual < 0 || window__length(baseline) < HERD_BASELINE_MIN_NS)) {
		x->kind_unknown = HERD_NO_BASELINE;
		return false;
	}
	if (per_s < RECORDED_STORM * usual)
		return false;
	if (began_in_outage(h, x, m, e)) {
		x->kind_unknown = ALREADY_FAILING;
		return false;
	}
	if (during)
		text__add(&t, "clients of %s sent %.1f attempts per operation %s ",
			  herd_metric__name(h, m), attempts / ops,
			  in == &e->active ? "during" : "at the start of");
	else
		text__add(&t, "%.0f %% of the attempts of %s were retries after ",
			  100 * c.retries / c.sent, herd_metric__name(h, m));
	herd__name_episode(x, e, &t);
	if (usual > 0)
		text__add(&t, ": %s/s, %.1f times the %s/s before the fault", as_rate(per_s).v,
			  per_s / usual, as_rate(usual).v);
	herd__add_evidence(x, SIGN_RETRIES, per_s, usual, &t);
	return true;
}

/*
 * Returns window @k of those in which an outage that outlasts @e shows. It is empty if the next fault or the
 * end leaves too little of it. The backlog comes before the first.
 */
static struct window after_episode(const struct herd *x, const struct episode *e, int k)
{
	const int64_t first_ns = e->active.v[e->active.n - 1].end_ns + NS_PER_S;
	const size_t next = windows__after(&x->run.active, first_ns);
	const int64_t end_ns =
		next < x->run.active.n ? x->run.active.v[next].start_ns : x->run.end.end_ns;
	const struct window w = {first_ns + k * AFTER_NS,
				 MIN(first_ns + (k + 1) * AFTER_NS, end_ns)};

	return window__length(w) < 2 * AFTER_NS / 3 ? (struct window){0} : w;
}

static bool check_episode(const struct history *h, const struct timing *t, struct herd *x,
			  const struct herd_metric *m, const struct episode *e)
{
	struct window first = {e->active.v[0].start_ns, e->active.v[0].start_ns + AFTER_NS};
	bool found = check_workload(h, t, x, m, e, &e->active);

	/* A long fault must not dilute a storm that a failover has ended. */
	if (!found && first.end_ns < e->active.v[0].end_ns)
		found = check_workload(h, t, x, m, e, &(struct windows){&first, 1});
	if (x->workloads[m->workload].attempts.span.start_ns >= e->active.v[0].start_ns)
		return found;
	for (int k = 0; k < AFTER_WINDOWS && !found; k++) {
		struct window after = after_episode(x, e, k);

		found = window__exists(after) &&
			check_workload(h, t, x, m, e, &(struct windows){&after, 1});
	}
	return found;
}

/* Returns whether two counts differ by more than half, and by more than chance explains. */
static bool differ(double a, double b)
{
	return fmax(a, b) > 1.5 * fmin(a, b) && fabs(a - b) > 3 * sqrt(a + b);
}

static bool has_steady_baseline(const struct history *h, const struct episode *e,
				const struct herd_metric *m)
{
	int64_t middle = e->baseline.start_ns + window__length(e->baseline) / 2;
	struct service_rates a =
		service__rates(h, m->bins, (struct window){e->baseline.start_ns, middle});
	struct service_rates b =
		service__rates(h, m->bins, (struct window){middle, e->baseline.end_ns});
	double half = seconds(e->baseline) / 2;

	return window__length(e->baseline) >= HERD_BASELINE_MIN_NS &&
	       (a.requests + b.requests) * half >= 10 &&
	       !differ(a.requests * half, b.requests * half) &&
	       !differ(a.of[BINS_SYN] * half, b.of[BINS_SYN] * half);
}

/* The attempts per second of the workloads that reach a service during an episode. */
struct own_load {
	double direct, all;
	double sampling;	/* the reads that measure staleness, which are in addition */
	double sampling_before; /* the same in the baseline */
	double backlog;		/* those that were pending at the start, spread over the episode */
	double growth;		/* the highest since the baseline, of those that ran in it */
	double added, added_upstream; /* by those that did not; the latter through other nodes */
	double removed;		      /* by those that have ended since */
};

/* Returns the reads per second with which chaos has measured the staleness of replicas in @in. */
static double sampling_reads(const struct history *h, int workload, const struct windows *in)
{
	double n = 0;

	for (size_t i = 0; i < h->n_replica_samples; i++) {
		const struct history_replica_sample *s = &h->replica_samples[i];

		if (s->workload == workload && s->reads > 0 &&
		    windows__overlap(in, (struct window){s->t_ns, s->t_ns + 1}))
			n += (double)s->reads;
	}
	return n ? n * NS_PER_S / (double)windows__length(in) : 0;
}

/* A server may have queued these requests, and make their calls only during @in. */
static double backlog_per_s(const struct history *h, int workload, const struct windows *in)
{
	double n = 0;

	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < in->v[0].start_ns);
	     i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const size_t k = windows__after(in, o.return_ns);

		if (k == in->n)
			break;
		n += o.workload == workload && o.scheduled_ns < in->v[k].start_ns &&
		     o.return_ns >= in->v[k].start_ns;
	}
	return n ? n * NS_PER_S / (double)windows__length(in) : 0;
}

static struct own_load find_own_load(const struct history *h, const struct herd *x,
				     const struct herd_metric *m, const struct episode *e)
{
	struct window baseline = e->baseline;
	struct own_load own = {.growth = 1};

	for (const struct herd_metric *w = x->v; w < x->v + x->n; w++) {
		const enum service_reach reach = herd_metric__reaches(h, w, m);
		double before, now;

		if (!reach)
			continue;
		before = attempts__per_s(&x->workloads[w->workload].attempts,
					 &(struct windows){&baseline, 1});
		now = attempts__per_s(&x->workloads[w->workload].attempts, &e->active);
		own.all += now;
		own.backlog += backlog_per_s(h, w->workload, &e->active);
		own.sampling += sampling_reads(h, w->workload, &e->active);
		own.sampling_before +=
			sampling_reads(h, w->workload, &(struct windows){&baseline, 1});
		own.direct += reach == REACH_DIRECT ? now : 0;
		if (before > 0) {
			own.growth = fmax(own.growth, now / before);
			own.removed += now > 0 ? 0 : before;
		} else {
			own.added += now;
			own.added_upstream += reach == REACH_DIRECT ? 0 : now;
		}
	}
	return own;
}

/* Returns the requests per second that the service would have got during the fault anyway. */
static double expected_requests(const struct history *h, const struct herd *x,
				const struct herd_metric *m, const struct episode *e,
				const struct service_rates *before, const struct own_load *own)
{
	struct window tail = {e->baseline.end_ns - window__length(e->baseline) / 3,
			      e->baseline.end_ns};
	double base = fmax(before->requests, service__rates(h, m->bins, tail).requests);
	/* A later fault must not decide whether the end of the run is long after this heal. */
	struct window end = {x->run.end.end_ns - HERD_HEAL_NS, x->run.end.end_ns};
	const struct window heal = episodes__heal(e->active.v[e->active.n - 1], end.end_ns);
	const double independent =
		fmin(base, herd_metric__independent_requests(h, x, m, e->baseline));

	/* Load that is still served long after the heal rose for a reason of its own. */
	if (x->metastable != 1 && end.start_ns >= heal.end_ns) {
		const struct episode at_end = {.active = {&end, 1}, .baseline = e->baseline};

		base = fmax(base, service__rates(h, m->bins, end).responses -
					  find_own_load(h, x, m, &at_end).added);
	}
	base = independent + (base - independent) * own->growth;
	return fmax(base + own->added + fmax(0, own->sampling - own->sampling_before), own->direct);
}

/*
 * A closed loop whose requests fail sooner than they used to succeed speeds up, at most by the
 * fraction of time that it used to wait for responses. For a factor of 1.5 that is a third, so a third
 * of a request was in flight on average.
 */
static bool may_have_sped_up(const struct service_rates *before, const struct service_rates *fault)
{
	const double *of = fault->of;
	const bool fails_at_once =
		2 * (of[BINS_REPLY_RST] + of[BINS_FIRST_BYTE_N]) + of[BINS_REPLY_FIN] >
		of[BINS_SYN];

	return 2 * of[BINS_SYN_RETRANSMITS] < of[BINS_SYN] &&
	       (fails_at_once || before->first_byte_ns > CONNECT_TIMEOUT_MIN_NS) &&
	       before->first_byte_ns != HISTORY_NONE &&
	       before->requests * (double)before->first_byte_ns / NS_PER_S > 0.25;
}

static bool load_only_moved(const struct history *h, const struct episode *e,
			    const struct herd_metric *m)
{
	struct window baseline = e->baseline;

	return service__responses_to_clients(h, m->bins, &e->active) <
	       RECORDED_STORM *
		       service__responses_to_clients(h, m->bins, &(struct windows){&baseline, 1});
}

/* Returns the node that opened nearly all of the @per_s connections of the fault, or HISTORY_OTHER. */
static int main_client(const struct history *h, const struct episode *e,
		       const struct herd_metric *m, double per_s)
{
	_cleanup_free_ double *by_node = xcalloc(h->nodes.n + 1, sizeof(*by_node));

	for (size_t i = m->bins.first; i < m->bins.last; i++) {
		const struct service_bins one = {i, i + 1};
		const int client = h->bins[i].client;

		by_node[client + 1] += service__rates_in(h, one, &e->active).of[BINS_SYN];
		if (by_node[client + 1] > MAIN_CLIENT * per_s)
			return client;
	}
	return HISTORY_OTHER;
}

/* Returns the lowest rate of a storm of @s seconds, in which only @others of @expected retry. */
static double least_storm(double expected, double others, double s)
{
	return fmax(fmax(STORM_PER_S, ATTEMPTS_MIN / s),
		    expected + fmax((INFERRED_STORM - 1) * others, 4 * sqrt(expected / s)));
}

/*
 * Returns the most connections per second that cache misses or a failover explain. If a cache kept
 * most requests from the service @before the fault, it is not known how many calls one of them needs.
 * Nor is it on persistent connections, where one segment may carry several calls.
 */
static double most_misses(const struct own_load *own, const struct service_rates *before)
{
	const bool is_cached = 2 * before->requests < own->all - own->direct - own->added_upstream;
	const bool may_pipeline =
		own->all > own->direct && 10 * before->of[BINS_SYN] < before->requests;

	if (is_cached)
		return INFINITY;
	return (may_pipeline ? HERD_FAN_OUT_MAX : RECORDED_STORM) *
	       (own->all + own->sampling + own->backlog);
}

/* Returns the connections per second that nodes added whose requests did not fail, as a new leader does. */
static double added_by_served(const struct history *h, const struct herd_metric *m,
			      const struct episode *e)
{
	struct window baseline = e->baseline;
	double per_s = 0;

	for (int client = HISTORY_OTHER; client < (int)h->nodes.n; client++) {
		const struct service_rates fault =
			service__client_rates(h, m->bins, client, &e->active);
		const struct service_rates before =
			service__client_rates(h, m->bins, client, &(struct windows){&baseline, 1});

		if (!service__is_failing(&fault, &before))
			per_s += fmax(0, fault.of[BINS_SYN] - before.requests);
	}
	return per_s;
}

/* Returns the connections per second that may only have tried the other IP version. */
static double dual_stack_fallbacks(const struct history *h, const struct herd_metric *m,
				   const struct episode *e)
{
	double per_s = 0;

	for (int client = HISTORY_OTHER; client < (int)h->nodes.n; client++) {
		const struct service_rates r =
			service__client_rates(h, m->bins, client, &e->active);

		per_s += CLAMP(r.of[BINS_SYN] - r.of[BINS_SYN_IPV6], 0, r.of[BINS_SYN_IPV6]);
	}
	return per_s;
}

/* Returns SIGN_RETRIES, SIGN_MORE_CONNECTIONS, or HERD_SIGNS if there is neither. */
static enum herd_sign service_sign(const struct history *h, struct herd *x,
				   const struct herd_metric *m, const struct episode *e)
{
	const struct service_rates fault = service__rates_in(h, m->bins, &e->active);
	const double s = (double)windows__length(&e->active) / NS_PER_S, syn = fault.of[BINS_SYN];
	struct service_rates before;
	double expected, least, rest, attempts;
	struct own_load own;
	bool failing;

	if (s <= 0 || fault.requests < least_storm(0, 0, s) ||
	    herd_metric__is_bystander(h, x, m, e))
		return HERD_SIGNS;
	before = service__rates(h, m->bins, e->baseline);
	own = find_own_load(h, x, m, e);
	expected = expected_requests(h, x, m, e, &before, &own);
	least = least_storm(expected, expected, s);
	rest = fmax(own.direct, expected - own.removed);
	/* Other clients may share the node of a workload, whose attempts need one connection each. */
	if (own.all == own.direct && own.growth > INFERRED_STORM)
		rest = fmin(rest, before.requests + own.direct + own.sampling);
	failing = service__is_failing(&fault, &before);
	if (fault.requests < least) {
		if (failing && syn >= least_storm(rest, rest - own.direct, s) &&
		    syn >= rest + STORM_PER_S)
			x->kind_unknown =
				"a service got more connections during a fault, but the workloads make too much of its load to tell whether other clients retried";
		return HERD_SIGNS;
	}
	if (!failing && load_only_moved(h, e, m))
		return HERD_SIGNS;
	if (syn < least) {
		/* The services of a call chain may share a port too. */
		if (!service__has_peers(h, m->bins) || (own.all && !own.direct))
			x->kind_unknown =
				"a service got more requests during the fault, but its traffic does not show whether they were retries";
		return HERD_SIGNS;
	}
	attempts = syn - dual_stack_fallbacks(h, m, e);
	if (!has_steady_baseline(h, e, m))
		x->kind_unknown = HERD_NO_BASELINE;
	else if (began_in_outage(h, x, m, e))
		x->kind_unknown = ALREADY_FAILING;
	else if (!failing || may_have_sped_up(&before, &fault) ||
		 attempts < most_misses(&own, &before) ||
		 attempts < least + HERD_FAN_OUT_MAX * own.added_upstream ||
		 attempts < least + added_by_served(h, m, e))
		x->kind_unknown =
			"a service got more connections during the fault, but its traffic does not show whether they were retries";
	else
		return SIGN_RETRIES;
	return SIGN_MORE_CONNECTIONS;
}

/* Reports the first episode with a storm, or else the first with more connections. */
static void check_service(const struct history *h, struct herd *x, const struct herd_metric *m)
{
	enum herd_sign sign = HERD_SIGNS;
	const struct episode *e = NULL;
	struct text t = {0};
	double syn, usual;
	int client;

	for (size_t i = 0; i < x->episodes.n && sign != SIGN_RETRIES; i++) {
		const enum herd_sign found = service_sign(h, x, m, &x->episodes.v[i]);

		if (found < sign) {
			sign = found;
			e = &x->episodes.v[i];
		}
	}
	if (!e)
		return;
	syn = service__rates_in(h, m->bins, &e->active).of[BINS_SYN];
	usual = service__rates(h, m->bins, e->baseline).requests;
	client = main_client(h, e, m, syn);
	text__add(&t, "%s got %s new connections/s%s%s during ", m->service, as_rate(syn).v,
		  client == HISTORY_OTHER ? "" : " from ",
		  client == HISTORY_OTHER ? "" : history__node(h, client));
	herd__name_episode(x, e, &t);
	if (window__exists(e->baseline))
		text__add(&t, ", and %s requests/s before it", as_rate(usual).v);
	if (sign == SIGN_RETRIES)
		text__add(&t, " (only the traffic is known, in which %s look like retries)",
			  find_own_load(h, x, m, e).all ? "cache misses or compensations"
							: "cache misses or new users");
	herd__add_evidence(x, sign, syn, usual, &t);
}

static bool was_failing(const struct history *h, const struct herd_metric *m,
			const struct episode *e, struct window w)
{
	const struct service_rates now = service__rates(h, m->bins, w);
	const struct service_rates before = service__rates(h, m->bins, e->baseline);
	int64_t balance = 0;

	/* The traffic does not show an error response, but the clients fail or wait for the retries. */
	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < w.start_ns);
	     i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.return_ns > w.end_ns + 60 * NS_PER_S)
			break;
		if (o.scheduled_ns >= w.start_ns && o.scheduled_ns < w.end_ns)
			balance += o.outcome != OP_OK || o.return_ns - o.scheduled_ns > NS_PER_S
					   ? 1
					   : -1;
	}
	return balance > 0 || service__is_failing(&now, &before);
}

/* The outage that an action or a brief fault causes may only follow it, and that of any fault may outlast it. */
static void check_after_faults(const struct history *h, struct herd *x, const struct herd_metric *m)
{
	for (size_t i = 0; i < x->episodes.n && !x->kind_unknown; i++) {
		struct episode e = x->episodes.v[i];
		struct window after = after_episode(x, &e, 0);

		if (!window__exists(after) ||
		    (window__length(e.active.v[e.active.n - 1]) > BRIEF_NS &&
		     !was_failing(h, m, &e, after)))
			continue;
		e.active = (struct windows){&after, 1};
		x->kind_unknown =
			service_sign(h, x, m, &e) == HERD_SIGNS
				? NULL
				: "a service got more connections after a fault or an action, but its traffic does not show whether they were retries";
	}
}

/* A storm that is spread over a pool may be too small at each of its servers. */
static void check_pool(const struct history *h, struct herd *x, int port, const struct episode *e)
{
	const double s = SECONDS(windows__length(&e->active));
	double syn = 0, expected = 0;
	size_t n = 0;

	for (const struct herd_metric *m = x->v; m < x->v + x->n; m++) {
		struct service_rates fault, before;
		struct own_load own;

		if (!m->is_first || h->bins[m->bins.first].port != port)
			continue;
		fault = service__rates_in(h, m->bins, &e->active);
		before = service__rates(h, m->bins, e->baseline);
		if (!before.requests || fault.of[BINS_SYN] < 2 * before.requests ||
		    !service__is_failing(&fault, &before))
			continue;
		own = find_own_load(h, x, m, e);
		if (own.direct || (!own.all && service__has_peers(h, m->bins)))
			continue;
		n++;
		syn += fault.of[BINS_SYN];
		expected += expected_requests(h, x, m, e, &before, &own);
	}
	if (n > 1 && syn >= least_storm(expected, expected, s))
		x->kind_unknown =
			"the servers of a pool got more connections during a fault, but each too few to tell whether they were retries";
}

static void check_pools(const struct history *h, struct herd *x)
{
	_cleanup_free_ bool *seen = xcalloc(UINT16_MAX + 1, sizeof(*seen));

	for (const struct herd_metric *m = x->v; m < x->v + x->n; m++) {
		const uint16_t port = m->is_first ? (uint16_t)h->bins[m->bins.first].port : 0;

		for (size_t k = 0; port && !seen[port] && !x->kind_unknown && k < x->episodes.n;
		     k++)
			check_pool(h, x, port, &x->episodes.v[k]);
		seen[port] = true;
	}
}

void retries__find(const struct history *h, const struct timing *t, struct herd *x)
{
	/* The fetches of a stampede explain the connections to the origin. */
	bool stampede = herd__has_evidence(x, HERD_STAMPEDE);

	for (size_t i = 0; i < x->n; i++)
		for (size_t k = 0; x->v[i].reach && k < x->episodes.n; k++)
			if (check_episode(h, t, x, &x->v[i], &x->episodes.v[k]))
				break;
	for (size_t i = 0; !stampede && i < x->n; i++)
		if (x->v[i].is_first) {
			check_service(h, x, &x->v[i]);
			check_after_faults(h, x, &x->v[i]);
		}
	check_pools(h, x);
}
