// SPDX-License-Identifier: GPL-2.0-only
/* verdict.c: derives the findings and the verdict from the results of all links. */
#include "explore/links/links.h"

#include "judge/verdict/verdict.h"
#include "lib/cleanup.h"
#include "lib/json.h"

#include <string.h>

static enum link_impact impact_of(const json_t *fault)
{
	const char *name = json__text(fault, "user", "");

	for (int i = 0; i < IMPACT_UNKNOWN; i++)
		if (!strcmp(name, link_impact_names[i]))
			return (enum link_impact)i;
	return IMPACT_UNKNOWN;
}

void link__aggregate(json_t *link)
{
	bool known = false, hangs = false, no_recovery = false, survives = true;
	double retries = 0;
	const json_t *f;
	size_t i;

	json_array_foreach(json_object_get(link, "faults"), i, f) {
		const enum link_impact impact = impact_of(f);

		json_object_set(link, json__text(f, "fault", ""), json_object_get(f, "user"));
		if (impact == IMPACT_UNKNOWN)
			continue;
		known = true;
		hangs |= impact == IMPACT_HANGS;
		no_recovery |= impact == IMPACT_NO_RECOVERY;
		survives &= impact <= IMPACT_SLOWER;
		if (json__number(f, "retries", 0) > retries)
			retries = json__number(f, "retries", 0);
	}
	if (!known)
		return;
	json_object_set_new(link, "survives", json_boolean(survives));
	json_object_set_new(link, "hangs", json_boolean(hangs));
	json_object_set_new(link, "recovers", json_boolean(!no_recovery));
	json_object_set_new(link, "retries", json_real(retries));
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
	if (f && json__number(f, "retries", 0) >= 3) {
		const char *calls = json__text(f, "retried", ""), *at = strchr(calls, '>');

		json_array_append_new(
			findings,
			json_sprintf(
				"Retry storm: in a %s between %s and %s, %.*s calls %s %.0f times as often per request.",
				json__text(f, "fault", ""), from, to, at ? (int)(at - calls) : 0,
				calls, at ? at + 1 : "", json__number(f, "retries", 0)));
	}
}

/* ---- the verdict ---- */

void links__decide(json_t *summary, const json_t *expect)
{
	json_t *findings = json_array(), *defaults, *x;
	size_t i;

	json_array_foreach(json_object_get(summary, "links"), i, x)
		add_findings(findings, x);
	verdict__decide_summary(summary, expect, NULL);
	json_object_set_new(summary, "findings", findings);
	/* Only the defaults that do not pass are listed, because there are too many others. */
	defaults = json_object_get(summary, "defaults");
	for (i = json_array_size(defaults); i-- > 0;)
		if (summary__verdict(json_array_get(defaults, i)) == VERDICT_PASS)
			json_array_remove(defaults, i);
}
