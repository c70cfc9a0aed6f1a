// SPDX-License-Identifier: GPL-2.0-only
/* verdict.c: derives the findings and the verdict from the results of all links. */
#include "explore/links/links.h"

#include "judge/verdict/verdict.h"
#include "judge/verdict/expect.h"
#include "lib/cleanup.h"
#include "lib/json.h"

#include <string.h>

/* Each link must meet these, unless the experiment has its own expectation for the same value. */
static const struct {
	const char *key, *condition;
} defaults[] = {
	{"hangs", "== false"},
	{"recovers", "== true"},
	{"retries", "< 3"},
};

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

/* ---- expectations ---- */

static json_t *evaluate(const json_t *summary, const char *text)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error why = {0};
	const json_t *value = NULL;
	enum verdict v = VERDICT_UNKNOWN;
	json_t *o;

	if (!expect__parse(text, &e, &why))
		value = expect__value(e, summary, &why);
	if (value)
		v = expect__is_met(e, value) ? VERDICT_PASS : VERDICT_FAIL;
	o = json_pack("{s:s,s:s,s:O}", "expr", text, "verdict", verdict__name(v), "value",
		      value ? (json_t *)value : json_null());
	if (!value)
		json_object_set_new(o, "reason", json_string(why.msg));
	return o;
}

/* True if the experiment has its own expectation for @path, which is `links[NAME].KEY`. */
static bool is_overridden(const json_t *expect, const char *path)
{
	const json_t *x;
	size_t i;

	json_array_foreach(expect, i, x)
		if (!strncmp(json_string_value(x), path, strlen(path)))
			return true;
	return false;
}

/* Only the defaults that do not pass are listed, because there are too many others. */
static void evaluate_defaults(json_t *list, const json_t *summary, const json_t *expect)
{
	const json_t *links = json_object_get(summary, "links"), *link;
	char path[200], text[240];
	json_t *x;
	size_t i;

	json_array_foreach(links, i, link)
		for (size_t k = 0; k < sizeof(defaults) / sizeof(*defaults); k++) {
			snprintf(path, sizeof(path), "links[%s>%s].%s",
				 json__text(link, "from", ""), json__text(link, "to", ""),
				 defaults[k].key);
			snprintf(text, sizeof(text), "%s %s", path, defaults[k].condition);
			if (is_overridden(expect, path))
				continue;
			x = evaluate(summary, text);
			if (strcmp(json__text(x, "verdict", ""), verdict__name(VERDICT_PASS)) != 0)
				json_array_append(list, x);
			json_decref(x);
		}
}

static enum verdict verdict_of(const json_t *lists, json_t *reasons)
{
	enum verdict all = VERDICT_PASS;
	const json_t *list, *x;
	size_t i, k;

	json_array_foreach(lists, i, list)
		json_array_foreach(list, k, x) {
			const char *v = json__text(x, "verdict", "");
			_cleanup_free_ char *value =
				json_dumps(json_object_get(x, "value"),
					   JSON_ENCODE_ANY | JSON_REAL_PRECISION(3));

			if (!strcmp(v, verdict__name(VERDICT_PASS)))
				continue;
			if (!strcmp(v, verdict__name(VERDICT_FAIL)))
				all = VERDICT_FAIL;
			else if (all == VERDICT_PASS)
				all = VERDICT_UNKNOWN;
			json_array_append_new(reasons, json_sprintf("%s: found %s",
								    json__text(x, "expr", ""),
								    value ? value : "null"));
		}
	return all;
}

void links__decide(json_t *summary, const json_t *expect)
{
	json_t *own = json_array(), *standard = json_array(), *findings = json_array(),
	       *reasons = json_array(), *x;
	json_auto_t *lists = json_pack("[O,O]", own, standard);
	size_t i;

	json_array_foreach(json_object_get(summary, "links"), i, x)
		add_findings(findings, x);
	json_array_foreach(expect, i, x)
		json_array_append_new(own, evaluate(summary, json_string_value(x)));
	evaluate_defaults(standard, summary, expect);
	json_object_set_new(summary, "verdict",
			    json_string(verdict__name(verdict_of(lists, reasons))));
	json_object_set_new(summary, "verdict_reasons", reasons);
	json_object_set_new(summary, "findings", findings);
	json_object_set_new(summary, "expectations", own);
	json_object_set_new(summary, "defaults", standard);
}
