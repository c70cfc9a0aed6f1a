// SPDX-License-Identifier: GPL-2.0-only
/*
 * junit.c: junit.xml for CI, in the schema that Jenkins has (junit-10.xsd), and that GitLab and the
 * reporters of GitHub read: properties, test cases, system-out, in this order.
 *
 * Each expectation is a test case, and so is a default expectation that does not hold. The other
 * defaults are listed in system-out. A failed expectation is a <failure>. An unknown one is an
 * <error>, not <skipped>, because most readers do not stop at skipped tests. A run without test
 * cases gets one: its verdict. The time of the suite is that of the run. Test cases have no time,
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
#include "lib/utf8.h"

#include <string.h>
#include <time.h>

/* The length of the character at @s if XML 1.0 allows it, else 0. */
static size_t character(const char *s)
{
	uint32_t c = 0;
	size_t n = utf8__decode(s, 4, &c);

	return (c < 0x20 && c != '\t' && c != '\n' && c != '\r') || c == 0xfffe || c == 0xffff ? 0
											       : n;
}

/* Write @s as text or as the value of an attribute, without what XML does not allow. */
static void put(struct text *t, const char *s)
{
	static const char *const written[] = {
		['<'] = "&lt;",
		['>'] = "&gt;",
		['&'] = "&amp;",
		['"'] = "&quot;",
		/* a newline in an attribute would be read as a blank */
		['\t'] = "&#9;",
		['\n'] = "&#10;",
		['\r'] = "&#13;",
	};

	for (size_t n; *s; s += n ?: 1) {
		unsigned char c = (unsigned char)*s;

		n = character(s);
		if (c < ARRAY_SIZE(written) && written[c])
			text__add(t, "%s", written[c]);
		else
			text__put(t, s, n);
	}
}

static void findings(struct text *t, const json_t *summary)
{
	const json_t *s;
	size_t i;

	json_array_foreach(json_object_get(summary, "findings"), i, s)
		if (json_is_string(s)) {
			put(t, json_string_value(s));
			text__add(t, "\n");
		}
}

static void test_case(struct text *t, const json_t *summary, const char *name, const char *verdict,
		      const char *found, const char *reason)
{
	bool fail = !strcmp(verdict, "fail");
	const char *is = fail ? "failure" : "error", *says = fail ? "found " : "unknown: ";

	text__add(t, "    <testcase classname=\"");
	put(t, json__text(summary, "name", ""));
	text__add(t, "\" name=\"");
	put(t, name);
	text__add(t, "\" time=\"0\"");
	if (!strcmp(verdict, "pass")) {
		text__add(t, "%s", found ? ">\n      <system-out>found " : "/>\n");
		if (found) {
			put(t, found);
			text__add(t, "</system-out>\n    </testcase>\n");
		}
		return;
	}
	text__add(t, ">\n      <%s message=\"%s", is, says);
	put(t, fail ? found ?: "" : reason);
	text__add(t, "\" type=\"%s\">", fail ? "expectation" : "unknown");
	put(t, name);
	text__add(t, ": %s", says);
	put(t, fail ? found ?: "" : reason);
	text__add(t, "\n");
	findings(t, summary);
	text__add(t, "</%s>\n    </testcase>\n", is);
}

static void expectation(struct text *t, const json_t *summary, const json_t *x)
{
	const json_t *value = json_object_get(x, "value");
	_cleanup_free_ char *found =
		value ? json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY | JSON_REAL_PRECISION(6))
		      : NULL;

	test_case(t, summary, json__text(x, "expr", ""), json__text(x, "verdict", "unknown"),
		  found ? found : "null", json__text(x, "reason", "no reason was given"));
}

static void nothing_expected(struct text *t, const json_t *summary)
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
	put(t, value);
	text__add(t, "\"/>\n");
}

static void properties(struct text *t, const struct history *h, const json_t *summary)
{
	const json_t *seed = json_object_get(summary, "seed");
	_cleanup_free_ char *s = seed ? json_dumps(seed, JSON_ENCODE_ANY) : NULL;

	text__add(t, "    <properties>\n");
	property(t, "verdict", json__text(summary, "verdict", "unknown"));
	property(t, "status", json__text(summary, "status", "unknown"));
	property(t, "seed", s);
	property(t, "run_id", h->run_id);
	property(t, "kernel", h->kernel);
	property(t, "tool", h->tool);
	text__add(t, "    </properties>\n");
}

static void at_seconds(struct text *t, const json_t *fault, const char *key, const char *what)
{
	const json_t *x = json_object_get(fault, key);

	if (json_is_number(x))
		text__add(t, ", %s at +%.3f s", what, json_number_value(x));
}

static void faults(struct text *t, const json_t *summary)
{
	const json_t *f, *n;
	const char *what;
	size_t i;

	json_array_foreach(json_object_get(summary, "faults"), i, f) {
		text__add(t, "fault ");
		put(t, json__text(f, "name", ""));
		at_seconds(t, f, "armed_at_s", "armed");
		at_seconds(t, f, "first_hit_at_s", "first packet hit");
		at_seconds(t, f, "cleared_at_s", "cleared");
		json_object_foreach(json_object_get(f, "hits"), what, n)
			if (json_integer_value(n))
				text__add(t, ", %s %lld", what, (long long)json_integer_value(n));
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

static void listed(struct text *t, const json_t *defaults)
{
	const json_t *x;
	size_t i;

	json_array_foreach(defaults, i, x) {
		text__add(t, "%s by default: ", json__text(x, "verdict", "unknown"));
		put(t, json__text(x, "expr", ""));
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
	bool own = !json_array_size(list) && !count(defaults, "fail");
	size_t i;
	struct text t = {0}, counts = {0};
	_cleanup_free_ char *counted = NULL;

	text__add(&counts, "tests=\"%zu\" failures=\"%zu\" errors=\"%zu\"",
		  json_array_size(list) + count(defaults, "fail") + own,
		  count(list, "fail") + count(defaults, "fail") + (own && verdict == VERDICT_FAIL),
		  count(list, "unknown") + (own && verdict == VERDICT_UNKNOWN));
	counted = text__take(&counts);
	text__add(&t, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites %s time=\"%.3f\">\n",
		  counted, seconds);
	text__add(&t, "  <testsuite name=\"");
	put(&t, h->name);
	text__add(&t, "\" %s skipped=\"0\" time=\"%.3f\"", counted, seconds);
	timestamp(&t, h->start_realtime_ns);
	text__add(&t, ">\n");
	properties(&t, h, summary);
	json_array_foreach(list, i, x)
		expectation(&t, summary, x);
	json_array_foreach(defaults, i, x)
		if (!strcmp(json__text(x, "verdict", ""), "fail"))
			expectation(&t, summary, x);
	if (own)
		nothing_expected(&t, summary);
	text__add(&t, "    <system-out>");
	findings(&t, summary);
	listed(&t, defaults);
	faults(&t, summary);
	text__add(&t, "</system-out>\n  </testsuite>\n</testsuites>\n");
	return text__take(&t);
}
