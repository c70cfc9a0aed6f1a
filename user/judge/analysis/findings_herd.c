// SPDX-License-Identifier: GPL-2.0-only
/* findings_herd.c: describes what many clients did at the same time. */
#include "judge/analysis/internal.h"

#include <string.h>

static void kind(const struct herd *x, json_t *out)
{
	static const char *const what[] = {
		[HERD_STAMPEDE] = "Cache stampede: one missing key was fetched by many at once",
		[HERD_FLOOD] = "Reconnect flood: clients came back all at once",
		[HERD_CONNECTIONS] =
			"Connection storm: new connections came faster than they were accepted",
		[HERD_RETRIES] =
			"Retry storm: clients without an answer asked again and added to the load",
	};
	struct text t = {0};

	if (x->kind == HERD_NONE)
		return;
	text__add(&t, "%s. In numbers: %s", what[x->kind], x->evidence[0].words);
	for (size_t i = 1; i < x->n_evidence && x->evidence[i].kind == x->kind && i < 3; i++)
		text__add(&t, "; %s", x->evidence[i].words);
	findings__take(out, &t);
}

/* One sentence for each other kind for which there is evidence. */
static void others(const struct herd *x, json_t *out)
{
	for (size_t i = 1; i < x->n_evidence; i++) {
		if (x->evidence[i].kind != x->evidence[i - 1].kind)
			findings__say(out, "There are signs of a %s too: %s",
				      herd_kind__name(x->evidence[i].kind), x->evidence[i].words);
	}
}

static void metastable(const struct history *h, const struct herd_metric *m, json_t *out)
{
	struct text t = {0};

	if (m->metastable != 1)
		return;
	text__add(
		&t,
		"Metastable: at the end of the run, no fault was active, but the clients of %s got only %s answers/s (%s/s before the fault) and still sent %s attempts/s",
		h->workloads[m->workload].name, as_rate(m->goodput.end).v,
		as_rate(m->goodput.baseline).v, as_rate(m->load.end).v);
	if (m->load.baseline > 0)
		text__add(&t, ", %.1f times as many as before the fault",
			  m->load.end / m->load.baseline);
	text__add(&t, ": this load kept the service overloaded");
	findings__take(out, &t);
}

/*
 * Is the period as long as an answer takes? Then these are no retries: a client with a limited
 * number of open requests, such as a proxy, sends the next one when an answer arrives.
 */
static bool in_batches(const struct herd_metric *m)
{
	int64_t period = m->synchrony.period_ns;

	return m->answer_ns != HISTORY_NONE && m->answer_ns > period - period / 4 &&
	       m->answer_ns < period + period / 4;
}

/* Lower is more useful: batches come after retries, the sum of all nodes comes last. */
static int vagueness(const struct herd_metric *m)
{
	return !m->service && m->workload < 0 ? 2 : in_batches(m);
}

/* Separated clients retry together after each timeout: harmless, unless the load increases. */
static bool is_crowd(const struct herd_metric *m)
{
	return m->pbr >= 2 || m->fault_pbr >= 2;
}

/* The metric with the clearest period. The other metrics mostly count the same clients. */
static const struct herd_metric *in_step(const struct herd *x)
{
	const struct herd_metric *best = NULL;

	for (size_t i = 0; i < x->n; i++) {
		const struct herd_metric *m = &x->v[i];

		if (m->synchrony.period_ns == HISTORY_NONE || !is_crowd(m))
			continue;
		if (!best || vagueness(m) < vagueness(best) ||
		    (vagueness(m) == vagueness(best) && m->synchrony.r > best->synchrony.r))
			best = m;
	}
	return best;
}

static const char *why_in_step(const struct herd *x, const struct herd_metric *m)
{
	if (in_batches(m))
		return "an answer takes about as long, so these are no retries: clients send new requests when answers arrive";
	if (x->kind == HERD_STAMPEDE && m->workload < 0)
		return "cached entries expire at the same time; random lifetimes would spread them";
	return "all clients wait the same time before they try again; random waiting times would spread them";
}

static void synchrony(const struct history *h, const struct herd *x, json_t *out)
{
	const struct herd_metric *m = in_step(x);

	if (m)
		findings__say(
			out,
			"%s of %s came at the same time, every %s (R = %.2f, where 1 is all at the same instant and 0 spread evenly): %s",
			m->connects		       ? "Connections"
			: strcmp(m->metric, "packets") ? "Attempts"
						       : "Packets",
			herd_metric__name(h, m) ?: "all nodes",
			as_seconds(m->synchrony.period_ns).v, m->synchrony.r, why_in_step(x, m));
}

void findings__herd(const struct history *h, const struct herd *x, json_t *out)
{
	kind(x, out);
	for (size_t i = 0; i < x->n; i++)
		metastable(h, &x->v[i], out);
	others(x, out);
	synchrony(h, x, out);
}
