// SPDX-License-Identifier: GPL-2.0-only
/* run.c: the findings about the run itself and its record. */
#include "judge/analysis/analysis.h"
#include "judge/findings/finding.h"
#include "lib/cleanup.h"
#include "lib/json.h"

#include <stdio.h>
#include <string.h>

static bool has_retries(const struct history *h)
{
	for (size_t i = 0; i < h->n_workloads; i++)
		if (strcmp(h->workloads[i].retry ?: "none", "none") != 0)
			return true;
	return false;
}

static void incomplete(struct finding *f)
{
	const struct history_end *e = &f->h->end;
	bool own = !strcmp(e->status, "failed") || !strcmp(e->status, "crashed");

	if (!strcmp(e->status, "complete"))
		return;
	finding__add(f, "The run %s%s", own ? "" : "was ", e->status);
	if (e->reason)
		finding__add(f, " (%s)", e->reason);
	/* The last event follows the teardown, which takes time. */
	if (e->present && f->a->timing.end_ns > 0 && f->a->timing.end_ns < f->h->duration_ns)
		finding__add(f, " at %s", as_time(finding__ns(f, "duration_s")).v);
	else
		finding__add(f, "%s%s", e->present ? " at " : ": the record ends at ",
			     as_time(e->present ? e->t_ns : f->h->last_ns).v);
	if (!strcmp(e->status, "aborted") && strstr(e->reason ?: "", "requests.") &&
	    has_retries(f->h))
		finding__add(f, "; a guard counts a request as failed while it is being retried");
}

/* Counts the failures of @workload by their description. Returns NULL at its first success. */
static json_t *count_failures(const struct history *h, size_t workload)
{
	const bool shed = workload__was_always_shed(h, workload);
	json_auto_t *counts = json_object();

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		char what[200];

		if ((size_t)o.workload != workload || o.invoke_ns == HISTORY_NONE)
			continue;
		if (request__is_served(&o) && !shed)
			return NULL;
		if (finding__grpc_status(&o))
			snprintf(what, sizeof(what), "%.*s", finding__grpc_status(&o), o.error);
		else if (o.status >= 300)
			snprintf(what, sizeof(what), "status %d", o.status);
		else
			snprintf(what, sizeof(what), "%s", o.error ?: "unknown");
		json_object_set_new_nocheck(
			counts, what,
			json_integer(json_integer_value(json_object_get(counts, what)) + 1));
	}
	return TAKE_PTR(counts);
}

/* This comes first, because it explains the other findings: the address may be mistyped. */
static void no_success(struct finding *f)
{
	for (size_t i = 0; i < f->h->n_workloads; i++) {
		json_auto_t *counts =
			f->h->workloads[i].command.exists ? NULL : count_failures(f->h, i);
		const char *what, *commonest = NULL;
		json_int_t most = 0;
		json_t *n;

		json_object_foreach(counts, what, n)
			if (json_integer_value(n) > most) {
				most = json_integer_value(n);
				commonest = what;
			}
		if (commonest)
			finding__add(
				f,
				"No request of workload %s ever succeeded; the most common error was: %s",
				f->h->workloads[i].name, commonest);
		finding__end(f);
	}
}

/* The timestamps of a host whose clock error is unknown are used uncorrected. */
static void clocks(struct finding *f)
{
	const struct history *h = f->h;
	size_t n = 0, listed = 0;

	for (size_t i = 0; i < h->n_hosts; i++)
		n += h->hosts[i].epsilon_ns == HISTORY_NONE;
	if (h->n_hosts < 2 || !n)
		return;
	finding__add(f, "The clock %s of ", n == 1 ? "error" : "errors");
	for (size_t i = 0; i < h->n_hosts; i++)
		if (h->hosts[i].epsilon_ns == HISTORY_NONE && listed++ < 3)
			finding__add(f, "%s%s", listed > 1 ? ", " : "", h->hosts[i].name);
	if (n > 3)
		finding__add(f, " and %zu more", n - 3);
	finding__add(f, " %s not known, so comparisons of times across nodes may be wrong",
		     n == 1 ? "is" : "are");
}

#define RECORD_GAPS_MAX 3

/* Reports the gaps in the record that occur when a host's agent is killed and restarted. */
static void record_gaps(struct finding *f)
{
	const struct history *h = f->h;
	size_t n = 0;

	for (size_t i = 0; i < h->n_hosts; i++)
		for (size_t k = 1; k < h->hosts[i].n_segments; k++) {
			const struct history_segment *s = &h->hosts[i].segments[k];

			if (n++ >= RECORD_GAPS_MAX)
				continue;
			finding__add(f, "%s recorded nothing between %s and %s; %s",
				     h->hosts[i].name, as_time(s[-1].to_ns).v,
				     as_time(s->from_ns).v,
				     s->took_over ? "its packet faults stayed active"
						  : "no fault was active there during that time");
			finding__end(f);
		}
	if (n > RECORD_GAPS_MAX)
		finding__add(f, "There are %zu more gaps in the record; see the notes",
			     n - RECORD_GAPS_MAX);
}

/* Reports warnings from before run time 0, such as servers that had not responded yet. */
static void before_start(struct finding *f)
{
	const struct history *h = f->h;

	for (size_t i = 0; i < h->n_notes && h->notes[i].t_ns < 0; i++) {
		if (!strcmp(h->notes[i].level, "warning"))
			finding__add(f, "Before the start: %s", h->notes[i].text);
		finding__end(f);
	}
}

/* The drivers of Kafka and NATS report these, and each instance of a workload repeats them. */
static bool has_single_replica(const struct history *h, size_t workload)
{
	for (size_t i = 0; i < h->n_settings; i++) {
		const struct history_setting *s = &h->settings[i];

		if (s->workload == (int)workload && !strcmp(s->source, "server") &&
		    (!strcmp(s->name, "replicas") || !strcmp(s->name, "num_replicas")) &&
		    !strcmp(s->value, "1"))
			return true;
	}
	return false;
}

static void single_replica(struct finding *f)
{
	for (size_t i = 0; i < f->h->n_workloads; i++) {
		if (!has_single_replica(f->h, i))
			continue;
		finding__add(
			f,
			"The server keeps a single replica of the data of workload %s, so the run does not test replication; to choose the number, set `replicas`",
			f->h->workloads[i].name);
		finding__end(f);
	}
}

static void inconclusive(struct finding *f)
{
	const json_t *s;
	size_t i;

	json_array_foreach(f->inconclusive, i, s) {
		finding__add(f, "Inconclusive, because %s", json_string_value(s));
		finding__end(f);
	}
}

static void nothing_judged(struct finding *f)
{
	const struct history *h = f->h;

	if (!h->expect.n && !h->n_workloads && !h->n_resources && !h->n_node_events && !h->n_probes)
		finding__add(
			f,
			"Nothing was judged: the experiment has no expectations, workloads, roles or servers");
}

const struct finding_type run_findings[] = {
	{"run.incomplete", SEVERITY_ERROR, "The run ended early.", incomplete,
	 .metrics = {"status"}},
	{"run.no_success", SEVERITY_ERROR, "No request of a workload ever succeeded.", no_success},
	{"run.record_gap", SEVERITY_WARNING,
	 "A node of the cluster recorded nothing for some time.", record_gaps},
	{"run.before_start", SEVERITY_WARNING, "There was a warning before run time 0.",
	 before_start},
	{"run.single_replica", SEVERITY_WARNING,
	 "The server has chosen a single replica for the topic or stream of a workload.",
	 single_replica},
	{"run.clock_error_unknown", SEVERITY_WARNING,
	 "The clock error of a node of the cluster is not known.", clocks},
	{"run.inconclusive", SEVERITY_WARNING, "An expectation lacks its evidence.", inconclusive,
	 .in_sweep = true},
	{"run.nothing_judged", SEVERITY_WARNING, "The experiment observes nothing.",
	 nothing_judged},
	{0},
};
