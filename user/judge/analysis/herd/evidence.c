// SPDX-License-Identifier: GPL-2.0-only
#include "judge/analysis/herd/evidence.h"
#include "judge/analysis/format.h"
#include "judge/analysis/intervals.h"
#include "lib/array.h"
#include "lib/cleanup.h"

#include <stdlib.h>

#define EVIDENCE_MAX 8 /* for each sign */

void herd__add_evidence(struct herd *x, enum herd_sign sign, double measured, double baseline,
			struct text *t)
{
	static const enum herd_kind proves[HERD_SIGNS] = {
		[SIGN_CONCURRENT_FETCHES] = HERD_STAMPEDE,
		[SIGN_RECONNECTS] = HERD_FLOOD,
		[SIGN_SURGE_FILLS_QUEUE] = HERD_CONNECTIONS,
		[SIGN_RETRIES] = HERD_RETRIES,
	};
	size_t n = 0;

	for (size_t i = 0; i < x->n_evidence; i++)
		n += x->evidence[i].sign == sign;
	if (n < EVIDENCE_MAX)
		*ARRAY_ADD(x->evidence, x->n_evidence) = (struct herd_evidence){
			sign, proves[sign], measured, baseline, text__take(t)};
	free(t->v);
}

bool herd__has_evidence(const struct herd *x, enum herd_kind kind)
{
	for (size_t i = 0; i < x->n_evidence; i++)
		if (x->evidence[i].kind == kind)
			return true;
	return false;
}

const char *herd_metric__name(const struct history *h, const struct herd_metric *m)
{
	return m->service ? m->service : m->workload >= 0 ? h->workloads[m->workload].name : NULL;
}

enum service_reach herd_metric__reaches(const struct history *h, const struct herd_metric *w,
					const struct herd_metric *s)
{
	return w->reach && s->service ? w->reach[h->bins[s->bins.first].server + 1] : REACH_NONE;
}

static bool runs_on(const struct history *h, int workload, int node)
{
	const struct history_nodes *nodes = &h->workloads[workload].nodes;

	for (size_t i = 0; i < nodes->n; i++)
		if (h->endpoint_of[nodes->v[i]] == h->endpoint_of[node])
			return true;
	return !nodes->n;
}

/* Returns whether @client uses a service other than @m that @workload reaches, as the worker of a queue does. */
static bool may_get_work_from(const struct history *h, const struct herd_metric *workload,
			      const struct herd_metric *m, int client)
{
	for (const struct history_bins *b = h->bins; b < h->bins + h->n_bins; b++)
		if (b->client == client && workload->reach[b->server + 1] &&
		    !bins__same_service(b, &h->bins[m->bins.first]))
			return true;
	return false;
}

double herd_metric__independent_requests(const struct history *h, const struct herd *x,
					 const struct herd_metric *m, struct window w)
{
	double per_s = 0;

	for (size_t i = m->bins.first; i < m->bins.last; i++) {
		const int client = h->bins[i].client;
		const double requests =
			service__rates(h, (struct service_bins){i, i + 1}, w).requests;
		bool driven = client == HISTORY_OTHER;

		for (const struct herd_metric *k = x->v; k < x->v + x->n && requests && !driven;
		     k++)
			driven = k->reach &&
				 (k->reach[client + 1] || runs_on(h, k->workload, client) ||
				  may_get_work_from(h, k, m, client));
		per_s += driven ? 0 : requests;
	}
	return per_s;
}

enum herd_health herd_metric__health(const struct history *h, const struct herd *x,
				     const struct herd_metric *m, const struct episode *e,
				     const struct windows *in)
{
	_cleanup_(cleanup_windows) struct windows inner = {0};
	struct service_rates before, now;

	if (!m->service) {
		const struct attempt_counts c =
			attempts__count(&x->workloads[m->workload].attempts, in);

		if (2 * c.failed > c.sent)
			return HEALTH_FAILING;
		return 10 * c.failed < c.sent ? HEALTH_SERVED : HEALTH_UNKNOWN;
	}
	/* The bins at the edges also have packets from the adjacent faults. */
	for (size_t i = 0; i < in->n; i++) {
		const int64_t half_ns = h->bins[m->bins.first].bin_ns / 2;
		const struct window w = {in->v[i].start_ns + half_ns, in->v[i].end_ns - half_ns};

		if (window__exists(w))
			*ARRAY_ADD(inner.v, inner.n) = w;
	}
	before = service__rates(h, m->bins, e->baseline);
	now = service__rates_in(h, m->bins, &inner);
	if (!service__is_failing(&now, &before))
		return now.responses > 0 ? HEALTH_SERVED : HEALTH_UNKNOWN;
	/* Some services never respond. */
	if (!before.responses && !now.of[BINS_DROPPED])
		return HEALTH_UNKNOWN;
	/* A few dropped packets are no outage. */
	return 2 * now.responses < now.requests || 2 * now.responses < before.responses ||
			       !now.responses
		       ? HEALTH_FAILING
		       : HEALTH_UNKNOWN;
}

bool herd_metric__is_bystander(const struct history *h, const struct herd *x,
			       const struct herd_metric *m, const struct episode *e)
{
	struct window lead = e->lead;

	return (window__exists(lead) &&
		herd_metric__health(h, x, m, e, &(struct windows){&lead, 1}) == HEALTH_FAILING) ||
	       (e->alone.n && herd_metric__health(h, x, m, e, &e->alone) == HEALTH_SERVED);
}

void herd__name_episode(const struct herd *x, const struct episode *e, struct text *t)
{
	if (x->episodes.n == 1)
		text__add(t, "the fault");
	else if (e->active.n < e->fault->actual.n)
		text__add(t, "fault %s from %s", e->fault->name,
			  as_time(e->active.v[0].start_ns).v);
	else
		text__add(t, "fault %s", e->fault->name);
}
