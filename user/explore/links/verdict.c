// SPDX-License-Identifier: GPL-2.0-only
/* verdict.c: derives the verdict from the results of all links. */
#include "explore/links/links.h"

#include "judge/findings/findings.h"
#include "judge/verdict/defaults.h"
#include "judge/verdict/verdict.h"
#include "lib/cleanup.h"
#include "lib/json.h"
#include "lib/memory.h"

#include <math.h>
#include <string.h>

static enum link_impact impact_of(const json_t *fault)
{
	const char *name = json__text(fault, "user", "");

	for (int i = 0; i < IMPACT_UNKNOWN; i++)
		if (!strcmp(name, link_impact_names[i]))
			return (enum link_impact)i;
	return IMPACT_UNKNOWN;
}

bool link__has_served_users(const json_t *trial)
{
	return json_object_get(trial, "asked") && impact_of(trial) != IMPACT_NO_RECOVERY;
}

/* One trial is enough to prove an impact, but ruling it out needs the results of all trials. */
static json_t *any_trial(bool observed, bool all_known, bool if_observed)
{
	return observed	   ? json_boolean(if_observed)
	       : all_known ? json_boolean(!if_observed)
			   : json_null();
}

void link__aggregate(json_t *link)
{
	bool all_known = true, hangs = false, no_recovery = false, impacted = false;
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
		impacted |= impact > IMPACT_SLOWER;
		if (json__number(f, "retries", 0) > retries)
			retries = json__number(f, "retries", 0);
	}
	json_object_set_new(link, "verdict",
			    failed || passed ? json_string(failed ? "fail" : "pass") : json_null());
	json_object_set_new(link, "killed",
			    killed || all_known ? json_integer((json_int_t)killed) : json_null());
	json_object_set_new(link, "survives", any_trial(impacted || killed, all_known, false));
	json_object_set_new(link, "hangs", any_trial(hangs, all_known, true));
	json_object_set_new(link, "recovers", any_trial(no_recovery, all_known, false));
	json_object_set_new(link, "retries", json_real(retries));
	if (!all_known && !defaults__missed("links.retries", json_object_get(link, "retries")))
		json_object_set_new(link, "retries", json_null());
}

/* Where the trials give a range for the retries of @link, use the end that decides the default. */
static void bound_retries(json_t *link, json_t *bounds)
{
	const double least = json__number(link, "retries", 0);
	_cleanup_free_ char *path = xasprintf("links[%s>%s].retries", json__text(link, "from", ""),
					      json__text(link, "to", ""));
	json_t *most = NULL;
	const json_t *f;
	size_t i;

	json_array_foreach(json_object_get(link, "faults"), i, f)
		if (json__number(f, "retries_at_most", 0) > fmax(least, json_number_value(most)))
			most = json_object_get(f, "retries_at_most");
	if (!least || !most)
		return;
	if (defaults__missed("links.retries", most)) {
		json_object_set_new(bounds, path, json_string("at least"));
	} else {
		json_object_set_new(bounds, path, json_string("at most"));
		json_object_set(link, "retries", most);
	}
}

/* Returns why each run has no verdict, unless it has shown an impact nevertheless. */
static json_t *inconclusive_runs(const json_t *summary)
{
	json_t *reasons = json_array();
	const json_t *link, *f;
	size_t i, k;

	json_array_foreach(json_object_get(summary, "links"), i, link)
		json_array_foreach(json_object_get(link, "faults"), k, f)
			if (summary__verdict(f) == VERDICT_UNKNOWN &&
			    impact_of(f) != IMPACT_NO_RECOVERY &&
			    !json_array_size(json_object_get(f, "killed")))
				json_array_append_new(
					reasons,
					json_sprintf(
						"the run with a %s between %s and %s has no verdict: %s",
						json__text(f, "fault", ""),
						json__text(link, "from", ""),
						json__text(link, "to", ""),
						json__text(f, "reason", "")));
	return reasons;
}

/* A service that fails without a fault fails the sweep, whatever its links show. */
static void judge_control(json_t *summary, const json_t *control)
{
	if (summary__verdict(control) != VERDICT_FAIL)
		return;
	json_array_append_new(json_object_get(summary, "verdict_reasons"),
			      json_string("the run without a fault failed; see runs/control"));
	json_object_set(summary, "verdict", json_object_get(control, "verdict"));
}

void links__decide(json_t *summary, const json_t *control, const json_t *expect,
		   const json_t *allow)
{
	json_auto_t *inconclusive = inconclusive_runs(summary);
	json_t *defaults, *link, *bounds = json_object();
	size_t i;

	json_object_set_new(summary, "bounds", bounds);
	json_array_foreach(json_object_get(summary, "links"), i, link)
		bound_retries(link, bounds);
	verdict__decide_summary(summary, expect, allow);
	judge_control(summary, control);
	findings__add_sweep(control, inconclusive, summary);
	/* Only the defaults that do not pass are listed, because there are too many others. */
	defaults = json_object_get(summary, "defaults");
	for (i = json_array_size(defaults); i-- > 0;)
		if (summary__verdict(json_array_get(defaults, i)) == VERDICT_PASS)
			json_array_remove(defaults, i);
}
