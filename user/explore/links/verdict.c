// SPDX-License-Identifier: GPL-2.0-only
/* verdict.c: derives the findings and the verdict from the results of all links. */
#include "explore/links/links.h"

#include "judge/verdict/verdict.h"
#include "lib/cleanup.h"
#include "lib/json.h"

#include <string.h>

/* Calls per request, relative to the baseline, as in the default on links[].retries. */
#define RETRY_STORM 3

static enum link_impact impact_of(const json_t *fault)
{
	const char *name = json__text(fault, "user", "");

	for (int i = 0; i < IMPACT_UNKNOWN; i++)
		if (!strcmp(name, link_impact_names[i]))
			return (enum link_impact)i;
	return IMPACT_UNKNOWN;
}

/* What one trial has shown is true of the link. What none has shown is known only from all. */
static json_t *any_trial(bool shown, bool all_known, bool value)
{
	return shown ? json_boolean(value) : all_known ? json_boolean(!value) : json_null();
}

void link__aggregate(json_t *link)
{
	bool all_known = true, hangs = false, no_recovery = false, harmed = false;
	bool failed = false, passed = true;
	double retries = 0;
	size_t i, killed = 0;
	const json_t *f;

	json_array_foreach(json_object_get(link, "faults"), i, f) {
		const enum link_impact impact = impact_of(f);

		json_object_set(link, json__text(f, "fault", ""),
				impact == IMPACT_UNKNOWN ? json_null()
							 : json_object_get(f, "user"));
		killed += json_array_size(json_object_get(f, "killed"));
		failed |= summary__verdict(f) == VERDICT_FAIL;
		passed &= summary__verdict(f) == VERDICT_PASS;
		all_known &= impact != IMPACT_UNKNOWN;
		if (impact == IMPACT_UNKNOWN)
			continue;
		hangs |= impact == IMPACT_HANGS;
		no_recovery |= impact == IMPACT_NO_RECOVERY;
		harmed |= impact > IMPACT_SLOWER;
		if (json__number(f, "retries", 0) > retries)
			retries = json__number(f, "retries", 0);
	}
	json_object_set_new(link, "verdict",
			    failed || passed ? json_string(failed ? "fail" : "pass") : json_null());
	json_object_set_new(link, "killed",
			    killed || all_known ? json_integer((json_int_t)killed) : json_null());
	json_object_set_new(link, "survives", any_trial(harmed || killed, all_known, false));
	json_object_set_new(link, "hangs", any_trial(hangs, all_known, true));
	json_object_set_new(link, "recovers", any_trial(no_recovery, all_known, false));
	json_object_set_new(link, "retries",
			    all_known || retries >= RETRY_STORM ? json_real(retries) : json_null());
}

/* ---- findings ---- */

static const json_t *fault_with(const json_t *link, enum link_impact impact)
{
	const json_t *f;
	size_t i;

	json_array_foreach(json_object_get(link, "faults"), i, f)
		if (impact_of(f) == impact)
			return f;
	return NULL;
}

static const json_t *most_retried(const json_t *link)
{
	const json_t *f, *most = NULL;
	size_t i;

	json_array_foreach(json_object_get(link, "faults"), i, f)
		if (json__number(f, "retries", 0) > json__number(most, "retries", 0))
			most = f;
	return most;
}

static void add_findings(json_t *findings, const json_t *link)
{
	const char *from = json__text(link, "from", ""), *to = json__text(link, "to", "");
	const json_t *f = fault_with(link, IMPACT_NO_RECOVERY);

	if (f)
		json_array_append_new(
			findings,
			json_sprintf(
				"No recovery: after a %s between %s and %s, the service was still unavailable when the trial ended.",
				json__text(f, "fault", ""), from, to));
	f = fault_with(link, IMPACT_HANGS);
	if (f)
		json_array_append_new(
			findings,
			json_sprintf(
				"No timeout: %s waits for %s as long as the %s lasts, and users wait with it. The last response came %.1f s after the end of the fault.",
				from, to, json__text(f, "fault", ""),
				json__number(f, "until_s", 0)));
	f = most_retried(link);
	if (f && json__number(f, "retries", 0) >= RETRY_STORM) {
		const char *calls = json__text(f, "retried", ""), *at = strchr(calls, '>');

		json_array_append_new(
			findings,
			json_sprintf(
				"Retry storm: in a %s between %s and %s, %.*s calls %s %.0f times as often per request.",
				json__text(f, "fault", ""), from, to, at ? (int)(at - calls) : 0,
				calls, at ? at + 1 : "", json__number(f, "retries", 0)));
	}
}

static void add_kills(json_t *findings, const json_t *link, const json_t *f)
{
	const json_t *x;
	size_t i;

	json_array_foreach(json_object_get(f, "killed"), i, x)
		json_array_append_new(
			findings,
			json_sprintf("%s exited after a %s between %s and %s began: %s.",
				     json__text(x, "node", ""), json__text(f, "fault", ""),
				     json__text(link, "from", ""), json__text(link, "to", ""),
				     json__text(x, "status", "")));
}

/* A kill, or a service that never came back, has a finding of its own. */
static void add_verdict(json_t *findings, const json_t *link, const json_t *f)
{
	const enum verdict v = summary__verdict(f);

	if (v == VERDICT_PASS || json_array_size(json_object_get(f, "killed")) ||
	    impact_of(f) == IMPACT_NO_RECOVERY)
		return;
	json_array_append_new(findings,
			      json_sprintf("The run with a %s between %s and %s %s: %s.",
					   json__text(f, "fault", ""), json__text(link, "from", ""),
					   json__text(link, "to", ""),
					   v == VERDICT_FAIL ? "failed" : "is inconclusive",
					   json__text(f, "reason", "")));
}

static void for_each_trial(const json_t *summary, json_t *findings,
			   void (*add)(json_t *findings, const json_t *link, const json_t *f))
{
	const json_t *link, *f;
	size_t i, k;

	json_array_foreach(json_object_get(summary, "links"), i, link)
		json_array_foreach(json_object_get(link, "faults"), k, f)
			add(findings, link, f);
}

/* ---- the verdict ---- */

/* A service that fails without a fault fails the sweep, whatever its links show. */
static void judge_control(json_t *summary, const json_t *control, json_t *findings)
{
	const json_t *first = json_array_get(json_object_get(control, "findings"), 0);

	if (summary__verdict(control) != VERDICT_FAIL)
		return;
	json_array_append_new(findings, json_sprintf("The run without a fault failed. %s",
						     json_string_value(first) ?: ""));
	json_array_append_new(json_object_get(summary, "verdict_reasons"),
			      json_string("the run without a fault failed; see runs/control"));
	json_object_set(summary, "verdict", json_object_get(control, "verdict"));
}

void links__decide(json_t *summary, const json_t *control, const json_t *expect,
		   const json_t *allow)
{
	json_t *findings = json_array(), *defaults, *x;
	size_t i;

	verdict__decide_summary(summary, expect, allow);
	for_each_trial(summary, findings, add_kills);
	judge_control(summary, control, findings);
	json_array_foreach(json_object_get(summary, "links"), i, x)
		add_findings(findings, x);
	for_each_trial(summary, findings, add_verdict);
	json_object_set_new(summary, "findings", findings);
	/* Only the defaults that do not pass are listed, because there are too many others. */
	defaults = json_object_get(summary, "defaults");
	for (i = json_array_size(defaults); i-- > 0;)
		if (summary__verdict(json_array_get(defaults, i)) == VERDICT_PASS)
			json_array_remove(defaults, i);
}
