// SPDX-License-Identifier: GPL-2.0-only
/*
 * steps.c: steps whose times depend on what happens. On one machine, the run itself decides when a
 * check has passed. In a cluster, the agents agree on one time for all nodes, and write it to the
 * file of the members.
 */
#include "run/internal.h"

#include "inject/selection/members_file.h"

#include <string.h>

static const json_t *results(const struct run *run)
{
	const struct members_file *m = run->plan->selection->members;

	return m ? json_object_get(m->root, "steps") : run->results;
}

/*
 * 1: the probe of check @name has passed at all places of this node; -1: it has failed; 0: neither.
 */
static int verdict(const struct run *run, const char *name)
{
	const struct run_probe *rp;
	struct probe_state st;
	int all = 0;

	for (size_t i = 0; (rp = observe__next(run, &i, NULL, &st));) {
		const char *step = rp->watch->health.step;

		if (!step || strcmp(step, name) != 0)
			continue;
		if (st.verdict <= 0)
			return st.verdict;
		all = 1;
	}
	return all;
}

json_t *run_steps__checks(const struct run *run)
{
	json_t *o = json_object();

	for (size_t i = 0; i < run->e->n_steps; i++) {
		int v = run->e->steps[i].kind == STEP_CHECK ? verdict(run, run->e->steps[i].name)
							    : 0;

		if (v)
			json_object_set_new(o, run->e->steps[i].name, json_boolean(v > 0));
	}
	return o;
}

static void learn(struct run *run, int64_t now)
{
	json_auto_t *checks = run_steps__checks(run);
	const char *name;
	json_t *passed;

	if (!run->results)
		run->results = json_object();
	json_object_foreach(checks, name, passed)
		if (!json_object_get(run->results, name))
			json_object_set_new(run->results, name,
					    json_pack("{s:I,s:O}", "atMs",
						      (json_int_t)(now / NS_PER_MS), "passed",
						      passed));
}

/* The time at which a probe ends was not known at the start: record it. */
static void record_probes(struct run *run, const char *step, int64_t until_ns)
{
	for (size_t i = 0; i < run->e->n_probes; i++)
		if (run->e->probes[i].health.step && !strcmp(run->e->probes[i].health.step, step))
			run__record(run, "probe_until", run__time(run),
				    json_pack("{s:s,s:I}", "probe", run->e->probes[i].resource,
					      "until_ns", (json_int_t)until_ns));
}

void run_steps__tick(struct run *run, int64_t now)
{
	const struct experiment *e = run->e;
	bool begun = false;

	if (!e->n_steps)
		return;
	if (!run->steps) {
		run->steps = xcalloc(e->n_steps, sizeof(*run->steps));
		run->step_told = xcalloc(e->n_steps, sizeof(*run->step_told));
	}
	if (!run->plan->selection->members)
		learn(run, now);
	steps__times(e->steps, e->n_steps, results(run), now, run->steps);
	if (!run->rec)
		return;
	for (size_t i = 0; i < e->n_steps; i++) {
		if (now < run->steps[i].start_ns || run->steps[i].skipped || run->step_told[i])
			continue;
		begun = run->step_told[i] = true;
		run__say(run, now, "step %s", e->steps[i].name);
		record_probes(run, e->steps[i].name, run->steps[i].deadline_ns);
	}
	if (begun)
		observe__follow_probes(run);
}

int64_t run_steps__end(const struct run *run)
{
	return run->steps && run->steps[0].end_ns < run->e->duration_ns ? run->steps[0].end_ns
									: run->e->duration_ns;
}

const struct step_time *run_steps__time(const struct run *run, const char *name)
{
	return &run->steps[steps__find(run->e->steps, run->e->n_steps, name)];
}

bool run_steps__has_begun(const struct run *run, const char *name)
{
	return !name || (run->steps && run__time(run) >= run_steps__time(run, name)->start_ns &&
			 !run_steps__time(run, name)->skipped);
}

void run_steps__free(struct run *run)
{
	free(run->steps);
	free(run->step_told);
	json_decref(run->results);
}
