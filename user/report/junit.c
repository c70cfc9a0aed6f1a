// SPDX-License-Identifier: GPL-2.0-only
/*
 * junit.c: generates junit.xml in Jenkins' schema (junit-10.xsd), which GitLab and GitHub's test
 * reporters also read: properties, test cases and system-out, in this order.
 *
 * Each expectation is a test case, and so is each failed default expectation. The other defaults
 * are listed in system-out. A failed expectation is a <failure>. An unknown one is an <error>, not
 * <skipped>, because most CI systems do not fail on skipped tests. A run without test cases gets
 * one for its verdict. The suite's time is the duration of the run. Test cases have no time,
 * because all are evaluated from the same record. GitLab shows only the test cases of a suite, so
 * failed cases contain the findings too.
 */
#include "judge/analysis/analysis.h"
#include "judge/verdict/verdict.h"
#include "report/report.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/text.h"
#include "lib/json.h"
#include "lib/str/escape.h"

#include <string.h>
#include <time.h>

static void put_findings(struct text *t, const json_t *summary)
{
	const json_t *s;
	size_t i;

	json_array_foreach(json_object_get(summary, "findings"), i, s)
		if (json_is_string(s)) {
			escape__xml(t, json_string_value(s));
			text__add(t, "\n");
		}
}

static void test_case(struct text *t, const json_t *summary, const char *name, const char *verdict,
		      const char *found, const char *reason)
{
	bool fail = !strcmp(verdict, "fail");
	const char *element = fail ? "failure" : "error", *prefix = fail ? "found " : "unknown: ";

	text__add(t, "    <testcase classname=\"");
	escape__xml(t, json__text(summary, "name", ""));
	text__add(t, "\" name=\"");
	escape__xml(t, name);
	text__add(t, "\" time=\"0\"");
	if (!strcmp(verdict, "pass")) {
		text__add(t, "%s", found ? ">\n      <system-out>found " : "/>\n");
		if (found) {
			escape__xml(t, found);
			text__add(t, "</system-out>\n    </testcase>\n");
		}
		return;
	}
	text__add(t, ">\n      <%s message=\"%s", element, prefix);
	escape__xml(t, fail ? found ?: "" : reason);
	text__add(t, "\" type=\"%s\">", fail ? "expectation" : "unknown");
	escape__xml(t, name);
	text__add(t, ": %s", prefix);
	escape__xml(t, fail ? found ?: "" : reason);
	text__add(t, "\n");
	put_findings(t, summary);
	text__add(t, "</%s>\n    </testcase>\n", element);
}

static void expectation(struct text *t, const json_t *summary, const json_t *x)
{
	test_case(t, summary, json__text(x, "expr", ""), json__text(x, "verdict", "unknown"),
		  json__text(x, "found", NULL), json__text(x, "reason", "no reason was given"));
}

static void verdict_case(struct text *t, const json_t *summary)
{
	const json_t *reasons = json_object_get(summary, "verdict_reasons"), *s;
	struct text all = {0};
	_cleanup_free_ char *reason = NULL;
	size_t i;

	json_array_foreach(reasons, i, s)
		if (json_is_string(s))
			text__add(&all, "%s%s", all.n ? "; " : "", json_string_value(s));
	reason = text__take(&all);
	test_case(t, summary, "the run", json__text(summary, "verdict", "unknown"), NULL, reason);
}

/* ---- properties of the run ---- */

static void property(struct text *t, const char *name, const char *value)
{
	if (!value)
		return;
	text__add(t, "      <property name=\"%s\" value=\"", name);
	escape__xml(t, value);
	text__add(t, "\"/>\n");
}

static void properties(struct text *t, const struct history *h, const json_t *summary)
{
	const json_t *seed = json_object_get(summary, "seed");
	_cleanup_free_ char *s = seed ? json_dumps(seed, JSON_ENCODE_ANY) : NULL;

	text__add(t, "    <properties>\n");
	property(t, "verdict", json__text(summary, "verdict", "unknown"));
	property(t, "headline",
		 json_string_value(json_array_get(json_object_get(summary, "findings"), 0)));
	property(t, "status", json__text(summary, "status", "unknown"));
	property(t, "seed", s);
	property(t, "run_id", h->run_id);
	property(t, "kernel", h->kernel);
	property(t, "tool", h->tool);
	text__add(t, "    </properties>\n");
}

static void put_time(struct text *t, const json_t *fault, const char *key, const char *label)
{
	const json_t *x = json_object_get(fault, key);

	if (json_is_number(x))
		text__add(t, ", %s at +%.3f s", label, json_number_value(x));
}

static void put_faults(struct text *t, const json_t *summary)
{
	const json_t *f, *n;
	const char *label;
	size_t i;

	json_array_foreach(json_object_get(summary, "faults"), i, f) {
		text__add(t, "fault ");
		escape__xml(t, json__text(f, "name", ""));
		put_time(t, f, "armed_at_s", "armed");
		put_time(t, f, "first_hit_at_s", "first packet hit");
		put_time(t, f, "cleared_at_s", "cleared");
		json_object_foreach(json_object_get(f, "hits"), label, n)
			if (json_integer_value(n))
				text__add(t, ", %s %lld", label, (long long)json_integer_value(n));
		text__add(t, "\n");
	}
}

static void timestamp(struct text *t, int64_t realtime_ns)
{
	time_t s = realtime_ns / NS_PER_S;
	char out[40];
	struct tm tm;

	if (realtime_ns < 0 || !gmtime_r(&s, &tm) ||
	    !strftime(out, sizeof(out), "%Y-%m-%dT%H:%M:%S", &tm))
		return;
	text__add(t, " timestamp=\"%s\"", out);
}

static void put_defaults(struct text *t, const json_t *defaults)
{
	const json_t *x;
	size_t i;

	json_array_foreach(defaults, i, x) {
		text__add(t, "%s by default: ", json__text(x, "verdict", "unknown"));
		escape__xml(t, json__text(x, "expr", ""));
		text__add(t, "%s", json__text(x, "found", NULL) ? ", found " : "");
		escape__xml(t, json__text(x, "found", ""));
		text__add(t, "\n");
	}
}

static size_t count(const json_t *list, const char *verdict)
{
	const json_t *x;
	size_t i, n = 0;

	json_array_foreach(list, i, x)
		n += !strcmp(json__text(x, "verdict", ""), verdict);
	return n;
}

char *report__junit(const struct history *h, const json_t *summary)
{
	const json_t *list = json_object_get(summary, "expectations"), *x;
	const json_t *defaults = json_object_get(summary, "defaults");
	enum verdict verdict = summary__verdict(summary);
	double seconds = json_number_value(json_object_get(summary, "duration_s"));
	/* A run can be unknown although all of its own expectations pass. */
	bool needs_verdict_case = !count(list, verdict__name(verdict)) && !count(defaults, "fail");
	size_t i;
	struct text t = {0}, counts = {0};
	_cleanup_free_ char *counted = NULL;

	text__add(&counts, "tests=\"%zu\" failures=\"%zu\" errors=\"%zu\"",
		  json_array_size(list) + count(defaults, "fail") + needs_verdict_case,
		  count(list, "fail") + count(defaults, "fail") +
			  (needs_verdict_case && verdict == VERDICT_FAIL),
		  count(list, "unknown") + (needs_verdict_case && verdict == VERDICT_UNKNOWN));
	counted = text__take(&counts);
	text__add(&t, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites %s time=\"%.3f\">\n",
		  counted, seconds);
	text__add(&t, "  <testsuite name=\"");
	escape__xml(&t, h->name);
	text__add(&t, "\" %s skipped=\"0\" time=\"%.3f\"", counted, seconds);
	timestamp(&t, h->start_realtime_ns);
	text__add(&t, ">\n");
	properties(&t, h, summary);
	json_array_foreach(list, i, x)
		expectation(&t, summary, x);
	json_array_foreach(defaults, i, x)
		if (!strcmp(json__text(x, "verdict", ""), "fail"))
			expectation(&t, summary, x);
	if (needs_verdict_case)
		verdict_case(&t, summary);
	text__add(&t, "    <system-out>");
	put_findings(&t, summary);
	put_defaults(&t, defaults);
	put_faults(&t, summary);
	text__add(&t, "</system-out>\n  </testsuite>\n</testsuites>\n");
	return text__take(&t);
}
