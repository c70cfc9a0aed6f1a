// SPDX-License-Identifier: GPL-2.0-only
/* herd.c: the findings about thundering herds. */
#include "judge/analysis/analysis.h"
#include "judge/findings/finding.h"
#include "judge/analysis/herd/classify.h"

#include <string.h>

static void herd_kind(struct finding *f)
{
	const struct herd *x = &f->a->herd;
	static const char *const what[] = {
		[HERD_STAMPEDE] =
			"Cache stampede: many fetches for the same missing key were in flight at once",
		[HERD_FLOOD] = "Reconnect flood: many clients reconnected at the same time",
		[HERD_CONNECTIONS] =
			"Connection storm: new connections arrived faster than they were accepted",
		[HERD_RETRIES] =
			"Retry storm: clients retried failed requests and increased the load",
	};

	if (x->kind == HERD_NONE)
		return;
	finding__say(f, "%s. Evidence: %s", what[x->kind], x->evidence[0].text);
	for (size_t i = 1; i < x->n_evidence && x->evidence[i].kind == x->kind && i < 3; i++)
		finding__say(f, "; %s", x->evidence[i].text);
}

/* Adds one sentence for each other kind that has evidence. */
static void other_herd_kinds(struct finding *f)
{
	const struct herd *x = &f->a->herd;

	for (size_t i = 1; i < x->n_evidence; i++) {
		if (x->evidence[i].kind != x->evidence[i - 1].kind)
			finding__say(f, "There are also signs of a %s: %s",
				     herd_kind__name(x->evidence[i].kind), x->evidence[i].text);
		finding__end(f);
	}
}

static void metastable(struct finding *f)
{
	const struct herd_metric *m = &f->a->herd.v[f->index];

	if (!finding__is_true(f, ".metastable"))
		return;
	finding__say(
		f,
		"Metastable failure: no fault was active at the end of the run, but the clients of %s completed only %s requests/s (%s/s before the fault) and still sent %s attempts/s",
		f->h->workloads[m->workload].name, as_rate(m->goodput.end).v,
		as_rate(m->goodput.baseline).v, as_rate(m->load.end).v);
	if (m->load.baseline > 0)
		finding__say(f, ", %.1f times as many as before the fault",
			     m->load.end / m->load.baseline);
	finding__say(f, ": this load kept the service overloaded");
}

/*
 * A period that equals the time to first byte does not indicate retries: a client with limited
 * concurrency, such as a proxy, sends its next request when a response arrives.
 */
static bool in_batches(const struct herd_metric *m)
{
	int64_t period = m->synchrony.period_ns;

	return m->first_byte_ns != HISTORY_NONE && m->first_byte_ns > period - period / 4 &&
	       m->first_byte_ns < period + period / 4;
}

/* Ranks metrics by how much they explain: retries, then batches, then the total of all nodes. */
static int period_rank(const struct herd_metric *m)
{
	return !m->service && m->workload < 0 ? 2 : in_batches(m);
}

/* Partitioned clients retry together after each timeout, which is harmless unless load rises. */
static bool has_peak(const struct herd_metric *m)
{
	return m->pbr >= 2 || m->fault_pbr >= 2;
}

/* Returns the metric with the clearest period. The others mostly count the same clients. */
static const struct herd_metric *most_periodic(const struct herd *x)
{
	const struct herd_metric *best = NULL;

	for (size_t i = 0; i < x->n; i++) {
		const struct herd_metric *m = &x->v[i];

		if (m->synchrony.period_ns == HISTORY_NONE || !has_peak(m))
			continue;
		if (!best || period_rank(m) < period_rank(best) ||
		    (period_rank(m) == period_rank(best) && m->synchrony.r > best->synchrony.r))
			best = m;
	}
	return best;
}

static const char *period_cause(const struct herd *x, const struct herd_metric *m)
{
	if (in_batches(m))
		return "this is about the response time, so these are not retries: clients send new requests as responses arrive";
	if (x->kind == HERD_STAMPEDE && m->workload < 0)
		return "cached entries expire at the same time; jitter on their TTLs would spread them";
	return "all clients use the same retry delay; jitter would spread them";
}

static void synchrony(struct finding *f)
{
	const struct herd *x = &f->a->herd;
	const struct herd_metric *m = most_periodic(x);

	if (m)
		finding__say(
			f,
			"%s of %s arrived in synchronized bursts every %s (R = %.2f, where 1 is fully synchronized and 0 is evenly spread): %s",
			m->connects		       ? "Connections"
			: strcmp(m->metric, "packets") ? "Attempts"
						       : "Packets",
			herd_metric__name(f->h, m) ?: "all nodes",
			as_seconds(m->synchrony.period_ns).v, m->synchrony.r, period_cause(x, m));
}

const struct finding_type herd_findings[] = {
	{"herd.metastable", SEVERITY_ERROR,
	 "The service stayed overloaded after the faults had ended.", metastable,
	 .metrics = {".metastable"}, .each = "herd.metrics"},
	{"herd.kind", SEVERITY_WARNING, "There was a thundering herd.", herd_kind,
	 .metrics = {"herd.kind"}},
	{"herd.other_kind", SEVERITY_WARNING, "There are signs of another kind of herd.",
	 other_herd_kinds, .metrics = {"herd.kind"}},
	{"herd.synchrony", SEVERITY_WARNING, "Load arrived in periodic bursts.", synchrony},
	{0},
};
