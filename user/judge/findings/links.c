// SPDX-License-Identifier: GPL-2.0-only
/* links.c: the findings of `chaos explore --links`. A sweep has only a summary, and no history. */
#include "judge/findings/finding.h"
#include "judge/verdict/verdict.h"
#include "lib/json.h"

#include <string.h>

/* A link has one trial for each fault. */
static const json_t *trials(const struct finding *f)
{
	return json_object_get(f->element, "faults");
}

static bool has_impact(const json_t *trial, const char *impact)
{
	return !strcmp(json__text(trial, "user", ""), impact);
}

static const json_t *trial_with(const struct finding *f, const char *impact)
{
	const json_t *trial;
	size_t i;

	json_array_foreach(trials(f), i, trial)
		if (has_impact(trial, impact))
			return trial;
	return NULL;
}

static void name_trial(struct finding *f, const char *before, const json_t *trial)
{
	finding__add(f, "%s a %s between %s and %s", before, json__text(trial, "fault", ""),
		     json__text(f->element, "from", ""), json__text(f->element, "to", ""));
}

/* Returns how many of the first @n of @exits have the node and the status of @x. */
static size_t count_like(const json_t *exits, size_t n, const json_t *x)
{
	size_t count = 0;

	for (size_t i = 0; i < n; i++) {
		const json_t *y = json_array_get(exits, i);

		count += !strcmp(json__text(x, "node", ""), json__text(y, "node", "")) &&
			 !strcmp(json__text(x, "status", ""), json__text(y, "status", ""));
	}
	return count;
}

static void killed(struct finding *f)
{
	const json_t *trial, *x;
	size_t i, k;

	json_array_foreach(trials(f), i, trial) {
		const json_t *exits = json_object_get(trial, "killed");

		json_array_foreach(exits, k, x) {
			const size_t times = count_like(exits, json_array_size(exits), x);

			if (count_like(exits, k, x))
				continue;
			finding__add(f, "%s", json__text(x, "node", ""));
			name_trial(f, " exited after", trial);
			finding__add(f, " began: %s", json__text(x, "status", ""));
			if (times > 1)
				finding__add(f, " (%zu times)", times);
			finding__end(f);
		}
	}
}

static void control_failed(struct finding *f)
{
	const json_t *first = json_array_get(json_object_get(f->control, "findings"), 0);

	if (summary__verdict(f->control) == VERDICT_FAIL)
		finding__add(f, "The run without a fault failed%s%s", first ? ". " : "",
			     json_string_value(first) ?: "");
}

static void no_recovery(struct finding *f)
{
	if (finding__is_true(f, ".recovers"))
		return;
	name_trial(f, "No recovery: after", trial_with(f, "never came back"));
	finding__add(f, ", the service had not recovered when the trial ended");
}

static void no_timeout(struct finding *f)
{
	const json_t *trial = trial_with(f, "hangs");
	const bool unanswered = json_is_true(json_object_get(trial, "unanswered"));

	/* The service has a timeout, so the others may have waited for a worker. */
	if (finding__is_true(f, ".hangs") && json_object_get(trial, "timeout_s")) {
		name_trial(f, "Users wait: in", trial);
		finding__add(
			f,
			", some requests ended after up to %.1f s, but others %s %.1f s after the end of the fault",
			json__number(trial, "timeout_s", 0),
			unanswered ? "had no response when the clients gave up," : "only",
			json__number(trial, "until_s", 0));
		return;
	}
	if (finding__is_true(f, ".hangs"))
		finding__add(
			f,
			"Users hang: they wait as long as the %s between %s and %s lasts. No timeout ended their requests as a whole. %s %.1f s after the end of the fault",
			json__text(trial, "fault", ""), json__text(f->element, "from", ""),
			json__text(f->element, "to", ""),
			unanswered ? "Some had no response when the clients gave up,"
				   : "The last response came",
			json__number(trial, "until_s", 0));
	if (json_is_true(json_object_get(trial, "in_connect")) &&
	    !strcmp(json__text(trial, "fault", ""), "cut"))
		finding__add(f,
			     ". Each request opens a new connection, so it waits in the connect");
}

static void retry_storm(struct finding *f)
{
	const json_t *trial, *most = NULL;
	const char *calls, *at;
	size_t i;

	if (!finding__misses_default(f, ".retries"))
		return;
	json_array_foreach(trials(f), i, trial)
		if (json__number(trial, "retries", 0) > json__number(most, "retries", 0))
			most = trial;
	calls = json__text(most, "retried", "");
	at = strchr(calls, '>');
	name_trial(f, "Load amplification: in", most);
	finding__add(
		f,
		", %.*s calls %s at least %d times as often per request, by retries, reconnects or cache misses",
		at ? (int)(at - calls) : 0, calls, at ? at + 1 : "",
		(int)finding__number(f, ".retries"));
}

/* A kill, or a service that never came back, has a finding of its own. */
static void run_failed(struct finding *f)
{
	const json_t *trial;
	size_t i;

	json_array_foreach(trials(f), i, trial) {
		if (summary__verdict(trial) != VERDICT_FAIL ||
		    has_impact(trial, "never came back") ||
		    json_array_size(json_object_get(trial, "killed")))
			continue;
		name_trial(f, "The run with", trial);
		finding__add(f, " failed: %s", json__text(trial, "reason", ""));
		finding__end(f);
	}
}

const struct finding_type links_findings[] = {
	{"links.killed", SEVERITY_ERROR, "A server exited after a fault on a link had begun.",
	 killed, .metrics = {".killed"}, .each = "links", .in_sweep = true},
	{"links.control_failed", SEVERITY_ERROR, "The run of a sweep without a fault failed.",
	 control_failed, .in_sweep = true},
	{"links.no_recovery", SEVERITY_ERROR,
	 "Users were not served again after a fault on a link.", no_recovery,
	 .metrics = {".recovers"}, .each = "links", .in_sweep = true},
	{"links.no_timeout", SEVERITY_ERROR, "Users waited until the end of a fault on a link.",
	 no_timeout, .metrics = {".hangs"}, .each = "links", .in_sweep = true},
	{"links.retry_storm", SEVERITY_ERROR, "A fault on a link multiplied the calls per request.",
	 retry_storm, .metrics = {".retries"}, .each = "links", .in_sweep = true},
	{"links.run_failed", SEVERITY_ERROR,
	 "A run with a fault on a link failed for another reason.", run_failed, .each = "links",
	 .in_sweep = true},
	{0},
};
