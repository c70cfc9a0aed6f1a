// SPDX-License-Identifier: GPL-2.0-only
/* servers.c: the findings about the servers of the lab, probes, invariants and commands. */
#include "judge/analysis/analysis.h"
#include "judge/findings/finding.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/probes.h"
#include "judge/analysis/servers.h"
#include "lib/clock.h"
#include "lib/json.h"

#include <string.h>

static const char *last_line(const char *lines)
{
	const char *last = strrchr(lines, '\n');

	return last && last[1] ? last + 1 : lines;
}

#define COMMAND_MAX 60 /* characters: enough to recognize it */

static void describe_exit(struct finding *f, const struct history_node_event *e)
{
	/* An exit during the final reads is noticed only after them. */
	finding__add(f, "%.*s%s exited unexpectedly on %s %s %s: %s", COMMAND_MAX,
		     e->command ? e->command : "A server",
		     e->command && strlen(e->command) > COMMAND_MAX ? "..." : "",
		     history__node(f->h, e->node), e->t_ns > f->a->timing.end_ns ? "by" : "at",
		     as_time(e->t_ns).v, e->status);
	if (e->output_tail && *e->output_tail)
		finding__add(f, "; its last output was: %.300s", last_line(e->output_tail));
	finding__end(f);
}

static void crashes(struct finding *f)
{
	for (size_t i = 0; i < f->h->n_node_events; i++)
		if (servers__crashed(&f->h->node_events[i]))
			describe_exit(f, &f->h->node_events[i]);
}

static bool is_clean_exit(const struct history_node_event *e)
{
	return !strcmp(e->event, "server_exit") && !e->fault && !e->status_unknown &&
	       !servers__crashed(e);
}

static void clean_exits(struct finding *f)
{
	if (!finding__misses_default(f, "availability.missing_at_end"))
		return;
	for (size_t i = 0; i < f->h->n_node_events; i++)
		if (is_clean_exit(&f->h->node_events[i]))
			describe_exit(f, &f->h->node_events[i]);
}

/* It may have given up at the first error, or just have finished its job. */
static void exits_in_faults(struct finding *f)
{
	if (finding__has(f, "availability.missing_at_end") &&
	    finding__misses_default(f, "availability.missing_at_end"))
		return;
	for (size_t i = 0; i < f->h->n_node_events; i++) {
		const struct history_node_event *e = &f->h->node_events[i];

		if (is_clean_exit(e) && windows__overlap(&f->a->timing.injected,
							 (struct window){e->t_ns, e->t_ns + 1})) {
			finding__add(
				f,
				"%.*s exited with status 0 on %s at %s, during a fault; that does not count as a crash",
				COMMAND_MAX, e->command ?: "A server", history__node(f->h, e->node),
				as_time(e->t_ns).v);
			finding__end(f);
		}
	}
}

static void describe_failures(struct finding *f)
{
	const int node = probes__totals(f->h, f->index).error_node;

	finding__add(f, "Probe %s failed %s of %s, at most %s in a row; the last error%s was: %s",
		     json__text(f->element, "name", ""), as_count(finding__count(f, ".failed")).v,
		     as_plural(finding__count(f, ".samples"), "time", "times").v,
		     as_count(finding__count(f, ".consecutive_failures")).v,
		     probes__location(f->h, &f->h->probes[f->index], node).v,
		     json__text(f->element, "error", ""));
}

static bool probe_has_failed(struct finding *f)
{
	return finding__has(f, ".verdict") && !strcmp(finding__string(f, ".verdict"), "fail");
}

static void probe_failed(struct finding *f)
{
	if (!probe_has_failed(f))
		return;
	if (finding__count(f, ".failed"))
		describe_failures(f);
	else
		finding__add(f, "Probe %s did not succeed often enough in time",
			     json__text(f->element, "name", ""));
}

static void probe_errors(struct finding *f)
{
	if (finding__count(f, ".failed") && !probe_has_failed(f))
		describe_failures(f);
}

static void probe_without_results(struct finding *f)
{
	if (!finding__count(f, ".samples"))
		finding__add(f, "Probe %s has no results", json__text(f->element, "name", ""));
}

static void invariant_violated(struct finding *f)
{
	const struct invariant *x = &f->a->invariants.v[f->index];
	const struct history_probe_result *first = x->first_violation;

	if (!finding__count(f, ".violations"))
		return;
	finding__add(f, "Invariant %s was violated%s ", x->probe->name,
		     probes__location(f->h, x->probe, first->node).v);
	if (x->probe->purpose == PURPOSE_END)
		finding__add(f, "at the end");
	else if (x->probe->purpose == PURPOSE_ALWAYS)
		finding__add(f, "first at %s, in %s of its evaluations", as_time(first->send_ns).v,
			     as_count(finding__count(f, ".violations")).v);
	else
		finding__add(f,
			     f->h->n_faults ? "at %s, more than %s after a heal"
					    : "at %s, more than %s after the start",
			     as_time(first->send_ns).v, as_seconds(x->probe->within_ns).v);
	finding__add(f, ": %.200s", first->error);
	if (x->probe->purpose == PURPOSE_END)
		finding__add(
			f,
			"; if it may still become true, give it time with `settle:` or `within:`");
}

static void invariant_restored(struct finding *f)
{
	if (finding__is_never(f, ".time_s"))
		return;
	if (f->a->invariants.v[f->index].relapse_ns)
		finding__add(
			f,
			"Invariant %s turned false again under load after the heal, and the longest time until it was true was %s",
			json__text(f->element, "name", ""), finding__seconds(f, ".time_s").v);
	else
		finding__add(
			f,
			f->a->invariants.v[f->index].time.at_least
				? "Invariant %s needed %s after a heal; after one, it was not yet true when the next fault began or the run ended"
				: "Invariant %s became true %s after the heal",
			json__text(f->element, "name", ""), finding__seconds(f, ".time_s").v);
}

/* Returns the workload of the current element of `commands`. */
static const struct history_workload *command_workload(const struct finding *f)
{
	const struct history_workload *w = f->h->workloads;

	while (w + 1 < f->h->workloads + f->h->n_workloads &&
	       strcmp(w->name, json__text(f->element, "name", "")) != 0)
		w++;
	return w;
}

#define TESTS_LISTED_MAX 3

static void list_failed_tests(struct finding *f, const struct history_workload *w)
{
	size_t n = 0;

	for (size_t i = 0; i < f->h->n_ops && n <= TESTS_LISTED_MAX; i++) {
		const struct history_op o = history__op(f->h, i);

		if (o.workload != w - f->h->workloads || !o.error)
			continue;
		if (n++ < TESTS_LISTED_MAX)
			finding__add(f, "%s%.160s", n > 1 ? "; " : ". Failed tests: ", o.error);
		else
			finding__add(f, "; and more");
	}
}

static void command_failed(struct finding *f)
{
	const struct history_workload *w = command_workload(f);

	if (!finding__count(f, ".exit_status"))
		return;
	finding__add(f, "The command of workload %s ", w->name);
	if (w->command.signal)
		finding__add(f, "was killed by %s", w->command.signal);
	else
		finding__add(f, "exited with status %s",
			     as_count(finding__count(f, ".exit_status")).v);
	if (w->command.last && *w->command.last)
		finding__add(f, " (its output is in workloads/%s.log): %.200s", w->name,
			     w->command.last);
	if (w->command.tests)
		list_failed_tests(f, w);
}

/* A fault that ends, or a command that exits, this close to the end of the run does so with it. */
#define AT_END_NS NS_PER_S

static void command_outlasted(struct finding *f)
{
	const struct history_workload *w = command_workload(f);
	const struct timing *t = &f->a->timing;

	if (t->faults.n && t->faults.v[t->faults.n - 1].end_ns > t->end_ns - AT_END_NS &&
	    w->command.exit_ns > t->end_ns + AT_END_NS && strcmp(f->h->end.status, "aborted") != 0)
		finding__add(
			f,
			"The faults ended with the run at %s, and the command of workload %s ran without them until %s; set a longer `duration` to cover it",
			as_time(t->end_ns).v, w->name, as_time(w->command.exit_ns).v);
}

static void command_estimated(struct finding *f)
{
	const struct history_workload *w = command_workload(f);

	if (w->command.junit && f->a->timing.faults.n)
		finding__add(
			f,
			"JUnit XML does not say when a test ran, so the numbers of workload %s for each phase are estimates, and are not judged",
			w->name);
}

/* Load generators such as hey and wrk exit with status 0 whatever the responses are. */
static void command_without_results(struct finding *f)
{
	const struct history_workload *w = command_workload(f);

	if (!w->command.status && !f->h->n_ops && f->a->timing.faults.n)
		finding__add(
			f,
			"Only the exit status of workload %s was judged, because no request was recorded; if its command ignores errors, as hey and wrk do, add a workload with `system: http`",
			w->name);
}

const struct finding_type servers_findings[] = {
	{"invariant.violated", SEVERITY_ERROR, "An invariant was violated while it was required.",
	 invariant_violated, .metrics = {".violations"}, .each = "invariants"},
	{"invariant.restored", SEVERITY_INFO, "How long after a heal an invariant was true.",
	 invariant_restored, .metrics = {".time_s"}, .each = "invariants"},
	{"command.failed", SEVERITY_ERROR, "The command of a workload did not exit with status 0.",
	 command_failed, .metrics = {".exit_status"}, .each = "commands"},
	{"command.outlasted_faults", SEVERITY_WARNING,
	 "The command of a workload continued after the faults had ended with the run.",
	 command_outlasted, .each = "commands"},
	{"command.estimated_times", SEVERITY_INFO, "The times of a workload's tests are estimates.",
	 command_estimated, .each = "commands"},
	{"command.no_results", SEVERITY_WARNING,
	 "The command of a workload exited with status 0, and no workload recorded a request.",
	 command_without_results, .each = "commands"},
	{"server.crashed", SEVERITY_ERROR, "A server exited by a signal or with a non-zero status.",
	 crashes, .metrics = {"servers.crashed"}},
	{"server.exited", SEVERITY_ERROR,
	 "A server exited with status 0, and requests failed at the end of the run.", clean_exits,
	 .metrics = {"availability.missing_at_end"}},
	{"server.exited_in_fault", SEVERITY_WARNING,
	 "A server exited with status 0 during a fault.", exits_in_faults,
	 .metrics = {"servers.crashed"}},
	{"probe.failed", SEVERITY_ERROR, "A probe failed.", probe_failed,
	 .metrics = {".verdict", ".samples", ".failed", ".consecutive_failures"}, .each = "probes"},
	{"probe.errors", SEVERITY_WARNING,
	 "A probe had errors, but stayed below its failure threshold.", probe_errors,
	 .metrics = {".samples", ".failed", ".consecutive_failures"}, .each = "probes"},
	{"probe.no_results", SEVERITY_WARNING, "A probe never ran.", probe_without_results,
	 .metrics = {".samples"}, .each = "probes"},
	{0},
};
