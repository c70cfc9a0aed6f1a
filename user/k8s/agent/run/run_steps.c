// SPDX-License-Identifier: GPL-2.0-only
/*
 * run_steps.c: which steps of a Workflow are in progress, and the results of its checks. The agent
 * of the pod that asks writes the result to status.steps, with the run time at which it takes
 * effect on all nodes.
 */
#include "k8s/agent/run/runs_internal.h"

#include "k8s/resource/coordinate.h"
#include "k8s/client/json.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/text.h"

#include <string.h>

static struct step_time *times_at(const struct agent_run *r, int64_t t)
{
	const struct experiment *e = r->o.e;
	struct step_time *times = xcalloc(e->n_steps + 1, sizeof(*times));

	steps__times(e->steps, e->n_steps, kube__status(r->obj, "steps"), t, times);
	return times;
}

int64_t agent_run__length(const struct agent_run *r)
{
	const struct experiment *e = r->o.e;
	_cleanup_free_ struct step_time *times =
		times_at(r, agent_run__realtime(r) - r->start_at_ns);

	return e->n_steps && times[0].end_ns < e->duration_ns ? times[0].end_ns : e->duration_ns;
}

struct shown {
	const char *name;
	int64_t at_ns, end_ns;
};

/* Fault or check @i, in the occurrence that is on at run time @t, or is the next one. */
static bool planned(const struct experiment *e, size_t i, int64_t t, struct shown *ret)
{
	const struct fault *f = i < e->n_faults ? &e->faults[i] : NULL;
	const struct probe_spec *p = &e->probes[i - (f ? i : e->n_faults)];
	int64_t n;

	if (i >= e->n_faults + e->n_probes)
		return false;
	if (!f) {
		*ret = (struct shown){p->resource, p->health.at_ns,
				      p->health.at_ns + p->health.for_ns};
		return true;
	}
	*ret = (struct shown){f->name, f->at_ns, f->for_ns < 0 ? e->duration_ns : f->for_ns};
	n = f->every_ns && t > f->at_ns ? (t - f->at_ns) / f->every_ns : 0;
	if (f->times && n >= f->times)
		n = f->times - 1;
	ret->at_ns += n * f->every_ns;
	ret->end_ns = f->for_ns < 0 ? e->duration_ns : ret->at_ns + f->for_ns;
	/* Between two occurrences the next one is coming. */
	if (t >= ret->end_ns && f->every_ns && (!f->times || n + 1 < f->times)) {
		ret->at_ns += f->every_ns;
		ret->end_ns += f->every_ns;
	}
	return true;
}

/* Step @i, if it is not only there for its parts. */
static bool timed(const struct experiment *e, size_t i, const struct step_time *times,
		  struct shown *ret)
{
	const struct experiment_step *s = &e->steps[i];
	/* The parts of a task begin when its container has ended. */
	int64_t end = s->size > 1 ? times[i + 1].start_ns : times[i].end_ns;

	*ret = (struct shown){s->name, times[i].start_ns, end};
	if (times[i].skipped || s->kind == STEP_SERIAL || s->kind == STEP_PARALLEL)
		ret->end_ns = ret->at_ns = 0;
	return true;
}

void agent_run__find_step(struct agent_run *r, int64_t t, int64_t *next)
{
	const struct experiment *e = r->o.e;
	_cleanup_free_ struct step_time *times = times_at(r, t);
	struct text w = text__in(r->step, sizeof(r->step));
	const char *coming = NULL;
	int64_t coming_at = INT64_MAX;
	struct shown s;

	*next = INT64_MAX;
	for (size_t i = 0;
	     e->n_steps ? i < e->n_steps && timed(e, i, times, &s) : planned(e, i, t, &s); i++) {
		int64_t change = t < s.at_ns ? s.at_ns : s.end_ns;

		if (t >= s.at_ns && t < s.end_ns)
			text__add(&w, "%s%s", w.n ? ", " : "", s.name);
		if (s.at_ns > t && s.at_ns < coming_at) {
			coming = s.name;
			coming_at = s.at_ns;
		}
		if (change > t && change < *next)
			*next = change;
	}
	if (!w.n && coming)
		text__add(&w, "before %s", coming);
}

void agent_run__send_result(struct agent_run *r, const char *step, json_t *result)
{
	/* Until then, all nodes have heard of it. */
	int64_t at = agent_run__realtime(r) + r->runs->c.lead_ns / 2 - r->start_at_ns;
	json_t *patch;

	/* Another agent may have been first. */
	if (json_object_get(kube__status(r->obj, "steps"), step)) {
		json_decref(result);
		return;
	}
	json_object_set_new(result, "atMs", json_integer(at / NS_PER_MS));
	patch = coordinate__guarded(r->obj, json_pack("{s:{s:o}}", "steps", step, result));
	if (patch && api_call__is_free(&r->result))
		agent_run__patch_status(r, &r->result, patch, agent_run__patched);
	else
		json_decref(patch);
}

void agent_run__follow_steps(struct agent_run *r)
{
	const json_t *known = kube__status(r->obj, "steps"), *passed;
	const json_t *checks = json_object_get(r->live, "checks");
	int64_t t = agent_run__realtime(r) - r->start_at_ns;
	_cleanup_free_ struct step_time *times = NULL;
	const char *name;

	if (!r->o.e->n_steps || !r->start_at_ns || t < 0 || coordinate__stop(r->obj) || r->over)
		return;
	json_object_foreach((json_t *)checks, name, passed)
		if (!json_object_get(known, name) && !r->result.busy)
			agent_run__send_result(r, name, json_pack("{s:O}", "passed", passed));
	times = times_at(r, t);
	for (size_t i = 0; i < r->o.e->n_steps && !r->result.busy; i++)
		if (r->o.e->steps[i].kind == STEP_TASK && !times[i].skipped &&
		    t >= times[i].start_ns && t < times[i].deadline_ns &&
		    !json_object_get(known, r->o.e->steps[i].name))
			agent_run__follow_task(r, i, times[i].deadline_ns - t);
}
