// SPDX-License-Identifier: GPL-2.0-only
#include "run/steps.h"
#include "inject/selection/members_file.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <string.h>

struct step_tracker {
	const struct experiment *e;
	struct journal *journal;
	struct step_time *times;
	bool *announced; /* for each step: its start was logged */
	json_t *results; /* of the checks, for steps__times(); used only without a members file */
};

struct step_tracker *step_tracker__new(const struct experiment *e, struct journal *journal)
{
	struct step_tracker *t = xcalloc(1, sizeof(*t));

	*t = (struct step_tracker){.e = e, .journal = journal, .results = json_object()};
	t->times = xcalloc(e->n_steps + 1, sizeof(*t->times));
	t->announced = xcalloc(e->n_steps + 1, sizeof(*t->announced));
	for (size_t i = 0; i < e->n_steps; i++)
		t->times[i].start_ns = t->times[i].end_ns = STEP_TIME_UNKNOWN;
	return t;
}

const struct step_time *step_tracker__times(const struct step_tracker *t)
{
	return t->times;
}

json_t *step_checks__json(const struct experiment *e, const struct observer *observer)
{
	json_t *o = json_object();

	for (size_t i = 0; i < e->n_steps; i++) {
		const char *name = e->steps[i].name;
		int result =
			e->steps[i].kind == STEP_CHECK ? observer__step_result(observer, name) : 0;

		if (result)
			json_object_set_new(o, name, json_boolean(result > 0));
		else if (e->steps[i].kind == STEP_CHECK && observer__probes_step(observer, name))
			json_object_set_new(o, name, json_null());
	}
	return o;
}

static void collect_results(struct step_tracker *t, const struct observer *observer, int64_t now)
{
	json_auto_t *checks = step_checks__json(t->e, observer);
	const char *name;
	json_t *passed;

	json_object_foreach(checks, name, passed)
		if (json_is_boolean(passed) && !json_object_get(t->results, name))
			json_object_set_new(t->results, name,
					    json_pack("{s:I,s:O}", "atMs",
						      (json_int_t)(now / NS_PER_MS), "passed",
						      passed));
}

/* Records when the probes of @step end, which was not known at the start of the run. */
static void record_probe_ends(struct step_tracker *t, const char *step, int64_t until_ns)
{
	for (size_t i = 0; i < t->e->n_probes; i++)
		if (t->e->probes[i].health.step && !strcmp(t->e->probes[i].health.step, step))
			journal__event(t->journal, EVENT_PROBE_UNTIL, journal__now(t->journal),
				       json_pack("{s:s,s:I}", "probe", t->e->probes[i].resource,
						 "until_ns", (json_int_t)until_ns));
}

void step_tracker__tick(struct step_tracker *t, const struct members_file *members,
			struct observer *observer, int64_t now)
{
	const struct experiment *e = t->e;
	bool started = false;

	if (!e->n_steps)
		return;
	if (!members)
		collect_results(t, observer, now);
	steps__times(e->steps, e->n_steps,
		     members ? json_object_get(members->root, "steps") : t->results, now, t->times);
	if (!journal__is_recording(t->journal))
		return;
	for (size_t i = 0; i < e->n_steps; i++) {
		if (now < t->times[i].start_ns || t->times[i].skipped || t->announced[i])
			continue;
		started = t->announced[i] = true;
		journal__log(t->journal, now, "step %s", e->steps[i].name);
		/* Without a limit of its own, a check may last until the end of the run. */
		if (t->times[i].deadline_ns != STEP_NO_DEADLINE)
			record_probe_ends(t, e->steps[i].name, t->times[i].deadline_ns);
	}
	if (started)
		observer__steps_started(observer);
}

int64_t step_tracker__end(const struct step_tracker *t)
{
	return t->e->n_steps && t->times[0].end_ns < t->e->duration_ns ? t->times[0].end_ns
								       : t->e->duration_ns;
}

void step_tracker__free(struct step_tracker *t)
{
	if (!t)
		return;
	free(t->times);
	free(t->announced);
	json_decref(t->results);
	free(t);
}
