// SPDX-License-Identifier: GPL-2.0-only
/* requests.c: the findings about what clients saw: errors, outages, slowdowns and recovery. */
#include "judge/analysis/analysis.h"
#include "judge/findings/finding.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <string.h>

/* Some time always passes between two operations. Without a fault, a shorter gap is normal. */
#define PAUSE_NS (2 * NS_PER_S)

static void unavailability(struct finding *f)
{
	const char *success =
		f->a->writes.attempted ? "an acknowledgement" : "a successful response";
	const struct timing *p = &f->a->timing;
	_cleanup_free_ bool *served = xcalloc(p->n_sides + 1, sizeof(*served));
	bool described = false, notable = f->h->n_faults > 0;
	size_t listed = 0;

	for (size_t s = 0; s < p->n_sides; s++)
		notable |= f->a->availability.side_gap[s] > PAUSE_NS;
	if (!notable || !(f->a->writes.acked + f->a->writes.requests_ok))
		return;
	for (size_t i = 0; i < f->h->n_ops; i++) {
		const struct history_op o = history__op(f->h, i);

		if (o.kind != OP_READ && o.outcome == OP_OK)
			served[p->side_of[o.node]] = true;
	}
	for (size_t s = 0; s < p->n_sides && listed < 6; s++) {
		if (f->a->availability.side_gap[s] == HISTORY_NONE)
			continue;
		finding__say(f, "%s%s ", listed++ ? ", those at " : "Clients at ",
			     p->side_names[s]);
		if (!served[s]) {
			finding__say(f, "never had %s", success);
			continue;
		}
		if (!described)
			finding__say(f, "went without %s ", success);
		finding__say(f, "for %s", as_seconds(f->a->availability.side_gap[s]).v);
		described = true;
	}
}

/*
 * @after_per_s is the mean at the end of the run. If goodput recovered but this mean is below half
 * of the baseline, goodput dropped again; chance does not explain that much.
 */
static void recovery(struct finding *f)
{
	const struct goodput *g = &f->a->goodput;
	const struct timing *p = &f->a->timing;

	if (g->baseline_per_s <= 0 || p->last_clear_ns == HISTORY_NONE ||
	    p->last_clear_ns >= p->end_ns || g->after_per_s < 0)
		return;
	if (g->recovery_ns == 0)
		finding__say(f, "Goodput was at its baseline of %s/s immediately after the heal",
			     as_rate(g->baseline_per_s).v);
	else if (g->recovery_ns != HISTORY_NONE)
		finding__say(f, "Goodput returned to its baseline of %s/s %s after the heal",
			     as_rate(g->baseline_per_s).v, as_seconds(g->recovery_ns).v);
	else if (g->after_per_s < 0.9 * g->baseline_per_s &&
		 p->end_ns - p->last_clear_ns > PAUSE_NS)
		finding__say(
			f,
			"Goodput did not recover in the %s after the heal: %s/s at the end, %s/s before the fault",
			as_seconds(p->end_ns - p->last_clear_ns).v, as_rate(g->after_per_s).v,
			as_rate(g->baseline_per_s).v);
	if (g->recovery_ns != HISTORY_NONE && g->after_per_s < 0.5 * g->baseline_per_s)
		finding__say(f, ", but it was %s/s at the end", as_rate(g->after_per_s).v);
}

static void outage(struct finding *f)
{
	const struct clients *s = &f->a->clients;

	if (finding__misses_default(f, "availability.outage_s"))
		finding__say(
			f,
			"Workload %s had an outage of %s from %s: no request succeeded although no fault was active",
			f->h->workloads[s->outage_workload].name,
			finding__seconds(f, "availability.outage_s").v,
			as_time(s->outage_from_ns).v);
}

#define UNSENT_NS NS_PER_S

static void unsent(struct finding *f)
{
	const struct clients *s = &f->a->clients;

	if (s->unsent_ns > UNSENT_NS)
		finding__say(
			f,
			"The clients of %s sent nothing for %s from %s: this host could not sustain their request rate",
			f->h->workloads[s->unsent_workload].name, as_seconds(s->unsent_ns).v,
			as_time(s->unsent_from_ns).v);
}

static void repeated_outages(struct finding *f)
{
	if (finding__misses_default(f, "availability.interrupted"))
		finding__say(
			f,
			"Workload %s had repeated outages for %.0f %% of the time in which no fault was active, not counting the longest one",
			f->h->workloads[f->a->clients.interrupted_workload].name,
			100 * finding__number(f, "availability.interrupted"));
}

static void slowdown(struct finding *f)
{
	const struct clients *s = &f->a->clients;

	if (finding__misses_default(f, "availability.slow_s"))
		finding__say(
			f,
			"The median service time of %s rose from %s to %s for %s from %s, although no fault was active",
			f->h->workloads[s->slow_workload].name, as_seconds(s->baseline_ns).v,
			as_seconds(s->slowest_ns).v, finding__seconds(f, "availability.slow_s").v,
			as_time(s->slow_from_ns).v);
}

static void missing_at_end(struct finding *f)
{
	double missing = finding__number(f, "availability.missing_at_end");

	if (!finding__misses_default(f, "availability.missing_at_end"))
		return;
	finding__say(f, "The clients of %s got ",
		     f->h->workloads[f->a->clients.missing_workload].name);
	if (missing < 1)
		finding__say(f, "%.1f %% fewer successful responses than usual", 100 * missing);
	else
		finding__say(f, "no successful response");
	finding__say(f, " in the last 5 s of the run, although no fault was active");
}

static void failed_requests(struct finding *f)
{
	const struct clients *s = &f->a->clients;
	int most = 0;

	if (s->excess <= 0)
		return;
	for (int i = 0; i < HTTP_STATUSES; i++)
		most = s->failed_by[i] > s->failed_by[most] ? i : most;
	finding__say(f, "%s of %s failed (%.1f %%), most ",
		     as_count(finding__count(f, "requests.failed")).v,
		     as_plural(finding__count(f, "requests.sent"), "request", "requests").v,
		     100 * finding__number(f, "requests.failed_ratio"));
	if (most >= 200 && most < 300)
		finding__say(f, "with status %d, but an incomplete or unexpected response", most);
	else if (most)
		finding__say(f, "with status %d", most);
	else
		finding__say(f, "without a response");
}

const struct finding_type requests_findings[] = {
	{"availability.outage", SEVERITY_ERROR,
	 "A workload had a long outage while no fault was active.", outage,
	 .metrics = {"availability.outage_s"}},
	{"availability.repeated_outages", SEVERITY_ERROR,
	 "A workload had repeated outages while no fault was active.", repeated_outages,
	 .metrics = {"availability.interrupted"}},
	{"availability.slow", SEVERITY_ERROR, "The service was slow while no fault was active.",
	 slowdown, .metrics = {"availability.slow_s"}},
	{"availability.missing_at_end", SEVERITY_ERROR,
	 "Few requests succeeded at the end of the run.", missing_at_end,
	 .metrics = {"availability.missing_at_end"}},
	{"requests.failed", SEVERITY_WARNING, "Requests failed.", failed_requests,
	 .metrics = {"requests.failed", "requests.sent", "requests.failed_ratio"}},
	{"requests.not_sent", SEVERITY_WARNING, "The clients fell behind their schedule.", unsent},
	{"availability.gap", SEVERITY_INFO, "The longest time without a success, for each side.",
	 unavailability, .metrics = {"availability.gap_s"}},
	{"recovery.goodput", SEVERITY_INFO, "Whether and when goodput returned to its baseline.",
	 recovery, .metrics = {"recovery.goodput_baseline_per_s", "recovery.goodput_after_per_s"}},
	{0},
};
