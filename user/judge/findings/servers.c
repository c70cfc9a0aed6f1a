// SPDX-License-Identifier: GPL-2.0-only
/* servers.c: the findings about the servers of the lab, and about health probes. */
#include "judge/analysis/analysis.h"
#include "judge/findings/finding.h"
#include "judge/analysis/servers.h"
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
	finding__say(f, "%.*s%s exited unexpectedly on %s at %s: %s", COMMAND_MAX,
		     e->command ? e->command : "A server",
		     e->command && strlen(e->command) > COMMAND_MAX ? "..." : "",
		     history__node(f->h, e->node), as_time(e->t_ns).v, e->status);
	if (e->output_tail && *e->output_tail)
		finding__say(f, "; its last output was: %.300s", last_line(e->output_tail));
	finding__end(f);
}

static void crashes(struct finding *f)
{
	for (size_t i = 0; i < f->h->n_node_events; i++)
		if (servers__crashed(&f->h->node_events[i]))
			describe_exit(f, &f->h->node_events[i]);
}

/* A server that exits with status 0 is reported only if clients failed at the end of the run. */
static void clean_exits(struct finding *f)
{
	if (!finding__misses_default(f, "availability.missing_at_end"))
		return;
	for (size_t i = 0; i < f->h->n_node_events; i++) {
		const struct history_node_event *e = &f->h->node_events[i];

		if (!strcmp(e->event, "server_exit") && !e->fault && !servers__crashed(e))
			describe_exit(f, e);
	}
}

static void describe_failures(struct finding *f)
{
	finding__say(f, "Probe %s failed %s of %s, at most %s in a row; the last error was: %s",
		     json__text(f->element, "name", ""), as_count(finding__count(f, ".failed")).v,
		     as_plural(finding__count(f, ".answers"), "time", "times").v,
		     as_count(finding__count(f, ".failed_in_row")).v,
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
		finding__say(f, "Probe %s did not succeed often enough in time",
			     json__text(f->element, "name", ""));
}

static void probe_errors(struct finding *f)
{
	if (finding__count(f, ".failed") && !probe_has_failed(f))
		describe_failures(f);
}

static void probe_without_results(struct finding *f)
{
	if (!finding__count(f, ".answers"))
		finding__say(f, "Probe %s has no results", json__text(f->element, "name", ""));
}

const struct finding_type servers_findings[] = {
	{"server.crashed", SEVERITY_ERROR, "A server exited by a signal or with a non-zero status.",
	 crashes, .metrics = {"servers.crashed"}},
	{"server.exited", SEVERITY_ERROR,
	 "A server exited with status 0, and requests failed at the end of the run.", clean_exits,
	 .metrics = {"availability.missing_at_end"}},
	{"probe.failed", SEVERITY_ERROR, "A probe failed.", probe_failed,
	 .metrics = {".verdict", ".answers", ".failed", ".failed_in_row"}, .each = "probes"},
	{"probe.errors", SEVERITY_WARNING,
	 "A probe had errors, but stayed below its failure threshold.", probe_errors,
	 .metrics = {".answers", ".failed", ".failed_in_row"}, .each = "probes"},
	{"probe.no_results", SEVERITY_WARNING, "A probe never ran.", probe_without_results,
	 .metrics = {".answers"}, .each = "probes"},
	{0},
};
