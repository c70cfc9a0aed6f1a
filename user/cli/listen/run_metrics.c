// SPDX-License-Identifier: GPL-2.0-only
/*
 * run_metrics.c: a request is one attempt here, as a server would count it. Whether an operation
 * with retries has failed is known only later, and a counter cannot be corrected.
 */
#include "cli/listen/run_metrics.h"
#include "k8s/agent/server/metrics.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "spec/experiment/experiment.h"
#include "systems/cause.h"

#include <string.h>

enum { LINES_PER_READ = 5000 };

struct run_metrics {
	struct metrics *metrics;
	char *run;
	json_t *object; /* what the agent would have got from the API server */
	FILE *record;	/* NULL until the run has one */
};

struct run_metrics *run_metrics__new(struct metrics *metrics, const struct experiment *e,
				     const char *name)
{
	struct run_metrics *m = xcalloc(1, sizeof(*m));

	m->metrics = metrics;
	m->run = xstrdup(name);
	m->object = json_pack("{s:s,s:{s:s}}", "kind", "Experiment", "metadata", "name", name);
	/* rate() misses the first increase of a series that does not start at 0. */
	for (size_t i = 0; i < e->n_workloads; i++) {
		const char *workload = e->workloads[i].name;

		metrics__add(m->metrics, METRIC_REQUESTS, LABELS(m->run, workload), 0);
		for (int cause = CAUSE_NONE + 1; cause < CAUSE_COUNT; cause++)
			metrics__add(m->metrics, METRIC_REQUEST_ERRORS,
				     LABELS(m->run, workload, cause_names[cause]), 0);
	}
	return m;
}

void run_metrics__free(struct run_metrics *m)
{
	metrics__remove_run(m->metrics, m->run);
	if (m->record)
		fclose(m->record);
	json_decref(m->object);
	free(m->run);
	free(m);
}

void run_metrics__set_status(struct run_metrics *m, const char *dir, const json_t *status)
{
	const json_t *node, *role;
	size_t i, k;

	if (!m->record && dir) {
		_cleanup_free_ char *path = xasprintf("%s/events.jsonl", dir);

		m->record = fopen(path, "re");
	}
	metrics__run(m->metrics, m->object, status);
	json_array_foreach(json_object_get(status, "nodes"), i, node)
		json_array_foreach(json_object_get(node, "roles"), k, role)
			metrics__set(m->metrics, METRIC_LEADER,
				     LABELS(m->run, json__text(role, "resource", ""),
					    json__text(node, "node", "")),
				     json_is_true(json_object_get(role, "claim")));
}

static void count_attempt(struct run_metrics *m, const json_t *op)
{
	const char *workload = json__text(op, "workload", "");
	const double ended = json__number(op, "return_ns", json__number(op, "t_ns", 0));

	metrics__add(m->metrics, METRIC_REQUESTS, LABELS(m->run, workload), 1);
	if (strcmp(json__text(op, "outcome", ""), "ok") != 0)
		metrics__add(m->metrics, METRIC_REQUEST_ERRORS,
			     LABELS(m->run, workload, json__text(op, "cause", "")), 1);
	else
		metrics__observe(m->metrics, METRIC_REQUEST_DURATION, LABELS(m->run, workload),
				 (ended - json__number(op, "intended_ns", ended)) / NS_PER_S);
}

bool run_metrics__read(struct run_metrics *m)
{
	_cleanup_free_ char *line = NULL;
	size_t size = 0;

	for (int i = 0; m->record && i < LINES_PER_READ; i++) {
		const ssize_t n = getline(&line, &size, m->record);
		json_auto_t *event = NULL;

		/* The rest of an incomplete line is still being written. */
		if (n <= 0 || line[n - 1] != '\n') {
			fseeko(m->record, n > 0 ? -n : 0, SEEK_CUR);
			return false;
		}
		event = strstr(line, "\"op\"") ? json_loads(line, 0, NULL) : NULL;
		if (!strcmp(json__text(event, "type", ""), "op"))
			count_attempt(m, event);
	}
	return m->record;
}
