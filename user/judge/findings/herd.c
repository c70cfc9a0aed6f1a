// SPDX-License-Identifier: GPL-2.0-only
/* herd.c: the findings about thundering herds. The analysis has decided which causes it measured. */
#include "judge/analysis/analysis.h"
#include "judge/findings/finding.h"
#include "judge/analysis/herd/classify.h"

#include <string.h>

static void herd_kind(struct finding *f)
{
	const struct herd *x = &f->a->herd;
	static const char *const what[] = {
		[HERD_STAMPEDE] =
			"Cache stampede: a cache fetched one object from its origin many times at once",
		[HERD_FLOOD] =
			"Reconnect flood: a burst of new connections followed a failure or a mass close",
		[HERD_CONNECTIONS] =
			"Connection storm: new connections arrived faster than they were accepted",
		[HERD_RETRIES] =
			"Retry storm: clients increased the load while their requests failed",
	};

	if (x->kind == HERD_NONE)
		return;
	finding__add(f, "%s. Evidence: %s", what[x->kind], x->evidence[0].text);
	for (size_t i = 1; i < x->n_evidence && x->evidence[i].kind == x->kind && i < 3; i++)
		finding__add(f, "; %s", x->evidence[i].text);
}

/* Adds one sentence for each other kind that has evidence. */
static void other_herd_kinds(struct finding *f)
{
	const struct herd *x = &f->a->herd;

	for (size_t i = 1; i < x->n_evidence && x->evidence[i].kind != HERD_NONE; i++) {
		if (x->evidence[i].kind != x->evidence[i - 1].kind)
			finding__add(f, "There are also signs of a %s: %s",
				     herd_kind__name(x->evidence[i].kind), x->evidence[i].text);
		finding__end(f);
	}
}

static void observation(struct finding *f)
{
	finding__add(f, "Load: %s", finding__string(f, ".words"));
}

static void metastable(struct finding *f)
{
	const struct herd_metric *m = &f->a->herd.v[f->index];

	if (!finding__is_true(f, ".metastable") || !timing__knows_faults(f->h, f->a->timing.end_ns))
		return;
	finding__add(f, "Metastable failure: no fault of this run was active at its end, but ");
	if (m->service)
		finding__add(
			f,
			"most responses of %s came after their clients had gone, and it still got ",
			m->service);
	else
		finding__add(
			f,
			"the clients of %s completed only %s requests/s (%s/s before the fault) and still sent ",
			herd_metric__name(f->h, m),
			as_rate(finding__number(f, ".goodput_end_per_s")).v,
			as_rate(finding__number(f, ".goodput_baseline_per_s")).v);
	finding__add(
		f,
		"%s attempts/s, %.1f times as many as before the fault. %s responded to %s/s, enough for the original load: the additional attempts kept it overloaded",
		as_rate(finding__number(f, ".attempts_end_per_s")).v,
		m->load.end / m->load.baseline, m->overload.service,
		as_rate(m->overload.responses_per_s).v);
	if (m->overload.has_own_queue)
		finding__add(
			f,
			" (a server that has become slower than the timeout looks the same; a run without retries tells them apart)");
}

static void synchrony(struct finding *f)
{
	const struct herd *x = &f->a->herd;
	const struct herd_metric *m = &x->v[f->index];

	if (m != x->periodic)
		return;
	finding__add(
		f,
		"%s of %s arrived in synchronized bursts every %s (R = %.2f, where 1 is fully synchronized and 0 is evenly spread)",
		m->connects		       ? "Connections"
		: strcmp(m->metric, "packets") ? "Attempts"
					       : "Packets",
		herd_metric__name(f->h, m), finding__seconds(f, ".synchrony_period_s").v,
		finding__number(f, ".synchrony_r"));
	if (x->period_cause == PERIOD_RETRIES)
		finding__add(
			f,
			": this is the interval at which the clients retry; jitter would spread them");
	else if (x->period_cause == PERIOD_RESPONSES)
		finding__add(f, ": this is about the response time");
}

const struct finding_type herd_findings[] = {
	{"herd.metastable", SEVERITY_ERROR,
	 "After the faults, a service worked at its capacity, and additional attempts kept it overloaded.",
	 metastable, .metrics = {".metastable"}, .each = "herd.metrics"},
	{"herd.kind", SEVERITY_WARNING, "There was a thundering herd.", herd_kind,
	 .metrics = {"herd.kind"}},
	{"herd.other_kind", SEVERITY_WARNING, "There are signs of another kind of herd.",
	 other_herd_kinds, .metrics = {"herd.kind"}},
	{"herd.synchrony", SEVERITY_WARNING, "Load arrived in periodic bursts.", synchrony,
	 .metrics = {".synchrony_period_s"}, .each = "herd.metrics"},
	{"herd.observation", SEVERITY_INFO,
	 "Connections rose, an accept queue filled or identical reads overlapped, without the evidence for a kind of herd.",
	 observation, .each = "herd.observations"},
	{0},
};
