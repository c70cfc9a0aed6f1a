// SPDX-License-Identifier: GPL-2.0-only
/*
 * collect_status.c: the pure functions of collect.h, which read and produce the status of an
 * object.
 */
#include "k8s/results/collect.h"

#include "k8s/results/record.h"
#include "k8s/resource/status.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/str/utf8.h"

#include <string.h>

/* Limits that keep the status readable. */
enum { MESSAGE_MAX = 256, FAILED_MAX = 10 };

static bool is_over(const json_t *node)
{
	static const char *const phases[] = {"Done", "Failed", "Refused", "Missing"};
	const char *phase = json__text(node, "phase", NULL);

	for (size_t i = 0; phase && i < ARRAY_SIZE(phases); i++)
		if (!strcmp(phase, phases[i]))
			return true;
	return false;
}

static json_t *ms_to_ns(const json_t *ms)
{
	double v = json_number_value(ms);

	/* Ignore a clock that is wrong by a century. */
	if (!json_is_number(ms) || v < -3e12 || v > 3e12)
		return json_null();
	return json_integer((json_int_t)(v * NS_PER_MS));
}

/* Returns 0 for an invalid count. An attacker may have written the status, so it is checked. */
static json_int_t chunks_of(const json_t *node)
{
	json_int_t n =
		json_integer_value(json_object_get(json_object_get(node, "record"), "chunks"));

	return n >= 1 && n <= RECORD_CHUNKS_MAX ? n : 0;
}

static json_t *record_of(const char *name, const json_t *node)
{
	const json_t *clock = json_object_get(node, "clock");
	const char *failure =
		!strcmp(json__text(node, "phase", ""), "Done")
			? NULL
			: json__text(node, "message", "it has not reported completion");

	return json_pack("{s:s,s:s*,s:I,s:o,s:o}", "node", name, "failure", failure, "chunks",
			 chunks_of(node), "offset_ns", ms_to_ns(json_object_get(clock, "offsetMs")),
			 "epsilon_ns", ms_to_ns(json_object_get(clock, "epsilonMs")));
}

static json_t *short_message(const char *s)
{
	return status__message(MESSAGE_MAX, "", s);
}

static void add_missing(json_t *missing, const char *node, const char *cause)
{
	json_array_append_new(missing,
			      json_pack("{s:s,s:o}", "node", node, "why", short_message(cause)));
}

static void classify_nodes(const json_t *nodes, const json_t *expected, json_t *ret_records,
			   json_t *missing)
{
	const json_t *node;
	const char *name;

	json_object_foreach((json_t *)nodes, name, node) {
		const char *message = json__text(node, "message", NULL);

		if (chunks_of(node) && record__name_ok(name))
			json_array_append_new(ret_records, record_of(name, node));
		else if (json_object_size(json_object_get(node, "pods")) ||
			 status__is_missing(node))
			add_missing(missing, name,
				    message	    ? message
				    : is_over(node) ? "it has recorded nothing"
						    : "it has not reported completion");
	}
	json_object_foreach((json_t *)expected, name, node)
		if (!json_object_get(nodes, name))
			add_missing(missing, name, "no agent has reported it");
}

static bool all_over(const json_t *nodes, const json_t *expected)
{
	const json_t *node;
	const char *name;

	json_object_foreach((json_t *)nodes, name, node)
		if (!is_over(node))
			return false;
	json_object_foreach((json_t *)expected, name, node)
		if (!json_object_get(nodes, name))
			return false;
	return json_object_size(nodes) > 0;
}

enum collect_readiness collect__check(const json_t *obj, const json_t *expected, int64_t end_ns,
				      int64_t now_ns, int64_t *ret_at_ns, json_t **ret_records,
				      json_t **ret_missing)
{
	const json_t *status = json_object_get(obj, "status"),
		     *nodes = json_object_get(status, "nodes");
	int64_t at_ns = end_ns < INT64_MAX - COLLECT_WAIT_NS ? end_ns + COLLECT_WAIT_NS : INT64_MAX;

	if (json_is_string(json_object_get(status, "verdict")))
		return COLLECT_COMPLETE;
	if (!all_over(nodes, expected) && now_ns < at_ns) {
		*ret_at_ns = at_ns;
		return COLLECT_NOT_YET;
	}
	*ret_records = json_array();
	*ret_missing = json_array();
	classify_nodes(nodes, expected, *ret_records, *ret_missing);
	return COLLECT_READY;
}

/* Copy @keys of @summary[@group] to @o[@group], without nulls. */
static void copy_keys(json_t *o, const json_t *summary, const char *group, const char *const *keys)
{
	const json_t *from = json_object_get(summary, group);
	json_t *to = json_object();

	for (; *keys; keys++) {
		json_t *v = json_object_get(from, *keys);

		if (v && !json_is_null(v))
			json_object_set(to, *keys, v);
	}
	if (json_object_size(to))
		json_object_set_new(o, group, to);
	else
		json_decref(to);
}

static json_t *expectation(const json_t *x, const char *verdict)
{
	const char *reason = json__text(x, "reason", "");
	json_t *o = json_pack("{s:o,s:s}", "expr", short_message(json__text(x, "expr", "")),
			      "verdict", verdict);

	if (*reason) {
		json_object_set_new(o, "reason", short_message(reason));
	} else if (json__text(x, "found", NULL)) {
		_cleanup_free_ char *found = xasprintf("found %s", json__text(x, "found", ""));

		json_object_set_new(o, "reason", short_message(found));
	}
	return o;
}

static void add_expectations(json_t *o, const json_t *summary)
{
	const json_t *all = json_object_get(summary, "expectations"), *x;
	json_t *others = json_array();
	json_int_t n = 0, pass = 0, fail = 0;
	size_t i;

	json_array_foreach(all, i, x) {
		const char *verdict = json__text(x, "verdict", NULL);

		n++;
		pass += verdict && !strcmp(verdict, "pass");
		fail += verdict && !strcmp(verdict, "fail");
		if (verdict && strcmp(verdict, "pass") != 0 && json_array_size(others) < FAILED_MAX)
			json_array_append_new(others, expectation(x, verdict));
	}
	json_object_set_new(
		o, "expectations",
		json_pack("{s:I,s:I,s:I}", "pass", pass, "fail", fail, "unknown", n - pass - fail));
	if (json_array_size(others))
		json_object_set(o, "not_passed", others);
	json_decref(others);
}

json_t *collect__short_summary(const json_t *summary)
{
	const json_t *first = json_array_get(json_object_get(summary, "finding_details"), 0);
	const char *not_applied = json_string_value(
		json_array_get(json_object_get(summary, "faults_not_applied"), 0));
	json_t *o = json_object();

	if (not_applied)
		json_object_set_new(o, "not_applied", short_message(not_applied));
	if (strcmp(json__text(first, "severity", "info"), "info") != 0)
		json_object_set_new(o, "headline", short_message(json__text(first, "text", "")));
	copy_keys(o, summary, "split_brain", (const char *const[]){"level", NULL});
	copy_keys(o, summary, "writes", (const char *const[]){"acked", "lost", NULL});
	copy_keys(o, summary, "herd", (const char *const[]){"kind", NULL});
	copy_keys(o, summary, "recovery", (const char *const[]){"time_s", NULL});
	add_expectations(o, summary);
	return o;
}
