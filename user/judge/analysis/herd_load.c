// SPDX-License-Identifier: GPL-2.0-only
/* herd_load.c: the attempts of a workload's clients, and their results; see herd.c. */
#include "judge/analysis/herd_internal.h"

/* The times of the attempts of a workload, of those that made a connection ... */

static bool was_sent(const struct moments *m, size_t i, int64_t *ret)
{
	struct history_op a;

	if (!history__attempt(m->h, i, &a))
		return false;
	*ret = a.invoke_ns;
	return a.workload == m->workload;
}

static bool connected(const struct moments *m, size_t i, int64_t *ret)
{
	struct history_op a;

	if (!history__attempt(m->h, i, &a))
		return false;
	*ret = a.invoke_ns;
	return a.workload == m->workload && a.new_conn;
}

/* ... and of its operations: when they were due, and when they were answered. */

static bool was_due(const struct moments *m, size_t i, int64_t *ret)
{
	const struct history_op o = history__op(m->h, i);

	*ret = o.intended_ns;
	return o.workload == m->workload;
}

static bool was_answered(const struct moments *m, size_t i, int64_t *ret)
{
	const struct history_op o = history__op(m->h, i);

	*ret = o.return_ns;
	return o.workload == m->workload && o.outcome == OP_OK;
}

/* Leave out operations that were never sent. */
static double per_intent(const struct history *h, int w, const struct herd *x)
{
	struct window in = herd__has(x->fault) ? x->fault : x->baseline;
	double attempts = 0, intents = 0;

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op op = history__op(h, i), *o = &op;

		if (o->workload != w || o->intended_ns < in.start_ns ||
		    o->intended_ns >= in.end_ns || !o->attempts)
			continue;
		intents++;
		attempts += o->attempts;
	}
	return intents > 0 ? attempts / intents : -1;
}

/* As defined in herd.c. Not known if the record ends within 5 s, or the baseline is too low. */
static int is_metastable(const struct herd *x, const struct herd_metric *m)
{
	if (!herd__has(x->recovery) || !m->recovery_known || m->goodput.baseline <= 0)
		return -1;
	if (m->recovery_ns != HISTORY_NONE && m->goodput.end >= 0.9 * m->goodput.baseline)
		return 0;
	if (x->recovery.end_ns - x->recovery.start_ns < HERD_HEAL_NS)
		return -1;
	return m->recovery_ns == HISTORY_NONE && m->goodput.end < 0.9 * m->goodput.baseline &&
	       m->load.end >= 0.9 * m->load.baseline;
}

static struct herd_load rates(const struct arrivals *a, const struct herd *x)
{
	struct window end = x->recovery;

	if (herd__has(end)) {
		int64_t fifth = (end.end_ns - end.start_ns) / 5;

		fifth = fifth > HERD_HEAL_NS ? fifth : HERD_HEAL_NS;
		if (end.end_ns - fifth > end.start_ns)
			end.start_ns = end.end_ns - fifth;
	}
	return (struct herd_load){
		.baseline = arrivals__per_s(a, x->baseline),
		.fault = arrivals__per_s(a, x->fault),
		.recovery = arrivals__per_s(a, x->recovery),
		.end = arrivals__per_s(a, end),
	};
}

static void measure_ops(const struct history *h, const struct timing *t, int w,
			const struct herd *x, struct herd_metric *m)
{
	_cleanup_(arrivals__free) struct arrivals offered = {0}, good = {0};
	struct moments ops = {.n = h->n_ops, .at = was_due, .h = h, .workload = w};

	arrivals__make(&ops, &offered);
	m->offered = rates(&offered, x);
	arrivals__free(&offered);
	offered.v = NULL;
	ops.at = was_answered;
	arrivals__make(&ops, &good);
	m->goodput = rates(&good, x);
	m->recovery_ns = goodput__recovery(&good, t, &m->recovery_known);
}

static int64_t all_of(const struct arrivals *a)
{
	return arrivals__count(a, (struct window){INT64_MIN, INT64_MAX});
}

void herd__workload(const struct history *h, const struct timing *t, int w, struct herd *x)
{
	_cleanup_(arrivals__free) struct arrivals attempts = {0}, connects = {0};
	struct moments all = {.n = h->n_attempts, .at = was_sent, .h = h, .workload = w};
	struct herd_metric *m;
	bool any = false;

	for (size_t i = 0; i < h->n_ops && !any; i++)
		any = history__op(h, i).workload == w;
	if (!any)
		return;
	m = herd__more(x);
	m->metric = "attempts";
	m->workload = w;
	m->attempts_per_intent = per_intent(h, w, x);
	measure_ops(h, t, w, x, m);
	arrivals__make(&all, &attempts);
	m->load = rates(&attempts, x);
	m->metastable = is_metastable(x, m);
	herd__measure(h, t, x, &attempts, true, m);
	all.at = connected;
	arrivals__make(&all, &connects);
	m->connects = connects.n && all_of(&connects) == all_of(&attempts);
	if (!connects.n || m->connects)
		return;
	m = herd__more(x);
	m->metric = "connections";
	m->connects = true;
	m->workload = w;
	herd__measure(h, t, x, &connects, true, m);
}
