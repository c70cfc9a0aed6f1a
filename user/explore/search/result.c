// SPDX-License-Identifier: GPL-2.0-only
#include "explore/search/result.h"

#include "judge/verdict/expect.h"
#include "judge/verdict/metrics.h"
#include "judge/verdict/verdict.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/algo/hash.h"
#include "lib/json.h"
#include "lib/str/utf8.h"

#include <math.h>
#include <string.h>

const char *const trial_verdict_names[] = {"running", "holds",	   "breaks",
					   "unknown", "disturbed", NULL};

/* If chaos waits this long for a CPU, so do the servers, which may then miss their own timeouts. */
#define SCHED_DELAY_MAX_MS 400

static int64_t ns_of(const json_t *o, const char *key)
{
	double s = json__number(o, key, 0);

	return s > 0 ? (int64_t)(s * (double)NS_PER_S) : 0;
}

/* Return the first string of the array @key. */
static const char *first_string(const json_t *summary, const char *key, const char *fallback)
{
	const char *text = json_string_value(json_array_get(json_object_get(summary, key), 0));

	return text ? text : fallback;
}

/* A guard has ended the run. That is a result, which a repetition would only confirm. */
static bool is_aborted(const json_t *summary)
{
	return !strcmp(json__text(summary, "status", ""), "aborted");
}

#define NO_FAULT_STARTED "no fault started"

/* Write the reason why the trial is invalid and must be repeated, or "" if it is valid. */
static void find_invalidity(const json_t *summary, bool only_faults, char *ret, size_t size)
{
	const json_t *recorder = json_object_get(summary, "recorder"),
		     *faults = json_object_get(summary, "faults"), *f;
	const double sched_delay_ms = json__number(recorder, "held_up_ms", 0);
	size_t i, started = 0, late = 0;

	json_array_foreach(faults, i, f)
		if (json_is_number(json_object_get(f, "armed_at_s"))) {
			started++;
			late += json_is_null(json_object_get(f, "cleared_at_s"));
		}
	*ret = '\0';
	if (strcmp(json__text(summary, "status", ""), "complete") != 0 && !is_aborted(summary))
		snprintf(ret, size, "%s",
			 first_string(summary, "findings", "the run did not complete"));
	else if (sched_delay_ms > SCHED_DELAY_MAX_MS)
		snprintf(ret, size,
			 "the host was overloaded: chaos itself waited %.0f ms for a CPU",
			 sched_delay_ms);
	else if (json__integer(recorder, "lost_events", 0) > 0)
		snprintf(ret, size, "the host was overloaded: chaos could not record all events");
	else if (is_aborted(summary))
		return;
	/* Unless only the faults differ, a step that failed may be why none has started. */
	else if (json_array_size(faults) && !started &&
		 (only_faults || summary__verdict(summary) != VERDICT_FAIL))
		snprintf(ret, size, NO_FAULT_STARTED);
	else if (late)
		snprintf(ret, size, "a fault started after its window had ended");
}

static bool is_availability(const char *expr)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};

	return !expect__parse(expr, &e, &err) && e->metric->performance;
}

/* True if a violation of the default @expr still affects the system at the end of the run. */
static bool is_lasting(const char *expr)
{
	return !is_availability(expr) || strstr(expr, "recovery.") ||
	       strstr(expr, "missing_at_end");
}

const struct violation *trial_result__violation(const struct trial_result *r, const char *expr)
{
	for (size_t i = 0; i < r->n_violations; i++)
		if (!strcmp(r->violations[i].expr, expr))
			return &r->violations[i];
	return NULL;
}

bool trial_result__shows(const struct trial_result *r, const struct violation *v)
{
	const struct violation *x = trial_result__violation(r, v->expr);

	/* An anomaly that the checker could not name may be any. */
	return x && (!*x->anomaly || !*v->anomaly || !strcmp(x->anomaly, v->anomaly));
}

/* Return the anomaly of the check whose violations @expr limits, or "". */
static const char *anomaly_of(const json_t *summary, const char *expr)
{
	const json_t *check;
	size_t i;

	json_array_foreach(json_object_get(summary, "checks"), i, check) {
		_cleanup_free_ char *prefix =
			xasprintf("checks[%s].", json__text(check, "name", ""));
		const size_t n = strlen(prefix);

		if (!strncmp(expr, prefix, n) && strncmp(expr + n, "lost", strlen("lost")) != 0)
			return json__text(check, "anomaly", "");
	}
	return "";
}

static void add_violation(struct trial_result *s, const char *expr, const char *anomaly,
			  const char *found, bool availability)
{
	struct violation v = {.availability = availability};

	snprintf(v.expr, sizeof(v.expr), "%s", expr);
	snprintf(v.anomaly, sizeof(v.anomaly), "%s", anomaly);
	snprintf(v.found, sizeof(v.found), "%s", found);
	utf8__trim(v.expr);
	utf8__trim(v.found);
	if (s->n_violations < VIOLATIONS_MAX)
		s->violations[s->n_violations++] = v;
}

static double baseline_error_rate(const json_t *summary)
{
	return json__number(json_object_get(summary, "requests"), "baseline_error_rate", 0);
}

/* Returns whether the failures before the first fault may be all that violates @expr. */
static bool precedes_faults(const json_t *summary, const char *expr)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};

	return json_array_size(json_object_get(summary, "faults")) &&
	       !expect__parse(expr, &e, &err) &&
	       !strcmp(e->metric->path, "requests.failed_excess") &&
	       baseline_error_rate(summary) > e->number;
}

/* Add the failed expectations of @list that are about @availability, or else the others. */
static void add_failed(const json_t *summary, const char *key, bool availability, bool only_faults,
		       struct trial_result *s)
{
	const json_t *list = json_object_get(summary, key);
	const json_t *x;
	size_t i;

	json_array_foreach(list, i, x) {
		const char *expr = json__text(x, "expr", "?"), *anomaly = anomaly_of(summary, expr);
		_cleanup_free_ char *found = xasprintf(*anomaly ? "%s (first: %s)" : "%s%s",
						       json__text(x, "found", "?"), anomaly);

		if (summary__verdict(x) != VERDICT_FAIL || is_availability(expr) != availability ||
		    (only_faults && precedes_faults(summary, expr)))
			continue;
		if (!s->n_violations) {
			snprintf(s->reason, sizeof(s->reason), "%s, found %s", expr, found);
			s->availability_only = availability;
		}
		add_violation(s, expr, anomaly, found, availability);
	}
}

static void read_failed(const json_t *summary, bool only_faults, struct trial_result *s)
{
	for (int availability = 0; availability <= 1; availability++) {
		add_failed(summary, "expectations", availability, only_faults, s);
		add_failed(summary, "defaults", availability, only_faults, s);
	}
	if (s->verdict != RESULT_FAIL || s->n_violations || !baseline_error_rate(summary))
		return;
	s->verdict = RESULT_UNKNOWN;
	snprintf(
		s->reason, sizeof(s->reason),
		"%.0f %% of the requests had failed before the first fault; check `ready`, or set `allow: [requests.failed]`",
		baseline_error_rate(summary) * 100);
}

/*
 * True if the run ended before the system had recovered, or before a time that it is judged by had
 * reached its limit. @list is of evaluated expectations.
 */
static bool misses_recovery(const json_t *list)
{
	const json_t *x;
	size_t i;

	json_array_foreach(list, i, x) {
		_cleanup_(cleanup_expect) struct expect *e = NULL;
		const char *verdict = json__text(x, "verdict", "");
		const bool unknown = !strcmp(verdict, "unknown");
		struct error err = {0};

		if (expect__parse(json__text(x, "expr", ""), &e, &err))
			continue;
		if (!strcmp(verdict, "fail") && strstr(e->metric->path, "missing_at_end"))
			return true;
		if (e->metric->unit != UNIT_SECONDS)
			continue;
		if (unknown && !strcmp(json__text(x, "bound", ""), "at least"))
			return true;
		if ((unknown || !strcmp(verdict, "fail")) &&
		    !strcmp(e->metric->path, "recovery.time_s") &&
		    !strcmp(json__text(x, "value", ""), "never"))
			return true;
	}
	return false;
}

/* A time without a value is usually that of a reaction to a fault, such as an election. */
static bool may_need_fault(const char *expr)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};

	return !expect__parse(expr, &e, &err) &&
	       (e->metric->performance || e->metric->unit == UNIT_SECONDS);
}

bool trial_result__lacks_only_fault_metrics(const json_t *summary)
{
	const json_t *x;
	size_t i, n = 0;

	json_array_foreach(json_object_get(summary, "expectations"), i, x)
		n += summary__verdict(x) == VERDICT_UNKNOWN && !json__text(x, "found", NULL) &&
		     may_need_fault(json__text(x, "expr", ""));
	/* Each of them adds one reason to the verdict. */
	return n && n == json_array_size(json_object_get(summary, "verdict_reasons"));
}

/* Return the claims of @resource in the order of their start. The summary lists them by node. */
static json_t *claims_by_time(const json_t *resource)
{
	json_t *sorted = json_array(), *c;
	size_t i;

	json_array_foreach(json_object_get(resource, "claims"), i, c) {
		size_t k = i;

		while (k && json__number(json_array_get(sorted, k - 1), "from_s", 0) >
				    json__number(c, "from_s", 0))
			k--;
		json_array_insert(sorted, k, c);
	}
	return sorted;
}

/* Measure the time from the start of a fault to a leader change during that fault. */
static void read_election(const json_t *summary, const json_t *claims, struct trial_result *s)
{
	const json_t *c, *f;
	const char *before = NULL;
	size_t i, k;

	json_array_foreach(claims, i, c) {
		const char *node = json__text(c, "node", "");
		double from = json__number(c, "from_s", 0);

		json_array_foreach(json_object_get(summary, "faults"), k, f) {
			double armed = json__number(f, "armed_at_s", -1);

			if (s->elect_ns || !before || !strcmp(before, node) || armed < 0 ||
			    from < armed || from > json__number(f, "cleared_at_s", from))
				continue;
			s->elect_ns = (int64_t)((from - armed) * (double)NS_PER_S);
		}
		before = node;
	}
}

/* Return the number of binary digits: 0, 1, 2 for 2 to 3, 3 for 4 to 7 ... */
static int64_t magnitude(int64_t x)
{
	int64_t n = 0;

	for (; x > 0; x /= 2)
		n++;
	return n;
}

/* Hash the sequence of leaders into the fingerprint. Nodes are numbered by their first claim. */
static void read_claims(const json_t *claims, struct trial_result *s)
{
	const json_t *c, *before = NULL;
	size_t i, k, open_claims = 0;

	json_array_foreach(claims, i, c) {
		const char *node = json__text(c, "node", "");

		for (k = 0; k < i; k++)
			if (!strcmp(json__text(json_array_get(claims, k), "node", ""), node))
				break;
		s->fingerprint = hash__update(s->fingerprint, &k, sizeof(k));
		s->changes += before && strcmp(json__text(before, "node", ""), node) != 0;
		/* A pause leaves a claim without an end, but the node's next claim supersedes it. */
		for (k = i + 1; k < json_array_size(claims); k++)
			if (!strcmp(json__text(json_array_get(claims, k), "node", ""), node))
				break;
		open_claims +=
			k == json_array_size(claims) && json_is_false(json_object_get(c, "ended"));
		before = c;
	}
	s->unconverged |= json_array_size(claims) && open_claims != 1;
}

/*
 * Hash the split-brain level, the length of the outage and the data anomalies into the fingerprint.
 */
static void read_anomalies(const json_t *summary, struct trial_result *s)
{
	const json_t *writes = json_object_get(summary, "writes");
	const int64_t parts[] = {
		s->level,
		magnitude(s->gap_ns / NS_PER_S),
		json__integer(writes, "unknown", 0) > 0,
		json__integer(writes, "lost", 0) > 0,
		json__integer(writes, "recovered", 0) > 0,
		json__integer(json_object_get(summary, "reads"), "stale", 0) > 0,
	};

	s->fingerprint = hash__update(s->fingerprint, parts, sizeof(parts));
}

static bool has_lost_last_writes(const json_t *summary)
{
	const json_t *until = json_array_get(
		json_object_get(json_object_get(summary, "writes"), "lost_window_s"), 1);

	return json_is_number(until) &&
	       json_number_value(until) > json__number(summary, "duration_s", 0) - 1;
}

void trial_result__from_summary(const json_t *summary, int status, bool only_faults,
				struct trial_result *ret)
{
	const json_t *split = json_object_get(summary, "split_brain"), *r,
		     *availability = json_object_get(summary, "availability");
	const char *verdict = json__text(summary, "verdict", "unknown");
	struct trial_result s = {.fingerprint = HASH_INIT};
	size_t i;

	if (!summary || (status > 1 && !is_aborted(summary))) {
		*ret = (struct trial_result){.verdict = RESULT_INVALID};
		snprintf(ret->reason, sizeof(ret->reason), "%s",
			 first_string(summary, "findings", "the run did not complete"));
		utf8__trim(ret->reason);
		return;
	}
	s.verdict = !strcmp(verdict, "pass")   ? RESULT_PASS
		    : !strcmp(verdict, "fail") ? RESULT_FAIL
					       : RESULT_UNKNOWN;
	find_invalidity(summary, only_faults, s.reason, sizeof(s.reason));
	if (*s.reason)
		s.verdict = RESULT_INVALID;
	else if (s.verdict == RESULT_UNKNOWN)
		snprintf(s.reason, sizeof(s.reason), "%s",
			 first_string(summary, is_aborted(summary) ? "findings" : "verdict_reasons",
				      ""));
	else
		read_failed(summary, only_faults, &s);
	utf8__trim(s.reason); /* JSON needs valid UTF-8 */
	s.level = (unsigned int)(json__text(split, "level", "L0")[1] - '0') % 10;
	s.no_baseline = json_array_size(json_object_get(summary, "faults")) &&
			json__number(json_object_get(summary, "recovery"), "goodput_baseline_per_s",
				     1) == 0;
	/* Servers that have just started may be too slow to report their roles. */
	s.no_baseline |= !strcmp(s.reason, NO_FAULT_STARTED);
	json_array_foreach(json_object_get(summary, "defaults"), i, r)
		s.allowed_violation |= !strcmp(json__text(r, "verdict", ""), "allowed") &&
				       is_lasting(json__text(r, "expr", ""));
	s.unrecovered = !is_aborted(summary) &&
			(misses_recovery(json_object_get(summary, "expectations")) ||
			 misses_recovery(json_object_get(summary, "defaults")));
	json_array_foreach(json_object_get(json_object_get(summary, "servers"), "exits"), i, r)
		s.server_exited |= !json__text(r, "fault", NULL);
	s.may_be_late = has_lost_last_writes(summary);
	s.gap_ns = ns_of(availability, "gap_s");
	s.tail_ns = ns_of(availability, "heal_tail_s");
	json_array_foreach(json_object_get(split, "resources"), i, r) {
		json_auto_t *claims = claims_by_time(r);

		read_claims(claims, &s);
		read_election(summary, claims, &s);
	}
	read_anomalies(summary, &s);
	*ret = s;
}

void trial_result__from_refusal(const char *message, struct trial_result *ret)
{
	*ret = (struct trial_result){.verdict = RESULT_UNKNOWN};
	snprintf(ret->reason, sizeof(ret->reason), "cannot be run: %s", message);
	utf8__trim(ret->reason);
}

void trial_result__require_baseline(struct trial_result *r, const json_t *summary)
{
	const double error_rate = baseline_error_rate(summary);

	if (r->verdict != RESULT_FAIL || !r->availability_only || error_rate <= 0.5)
		return;
	r->verdict = RESULT_INVALID;
	snprintf(r->reason, sizeof(r->reason),
		 "%.0f %% of the requests had failed before the first fault", error_rate * 100);
}

/* Faults that last to the end are cleared one after the other. */
#define END_TOLERANCE_S 0.1

void trial_result__require_heal(struct trial_result *r, const json_t *summary, int64_t duration_ns)
{
	const json_t *f;
	size_t i;

	json_array_foreach(json_object_get(summary, "faults"), i, f) {
		if (json__number(f, "cleared_at_s", 0) <
		    (double)duration_ns / NS_PER_S - END_TOLERANCE_S)
			continue;
		r->unrecovered = true;
		if (r->verdict != RESULT_PASS)
			continue;
		r->verdict = RESULT_UNKNOWN;
		snprintf(r->reason, sizeof(r->reason),
			 "a fault began so late that it lasted until the end of the run");
	}
}

const json_t *trial_result__unhealed_fault(const json_t *summary)
{
	const json_t *f, *last = NULL;
	double cleared_s = 0;
	size_t i;

	if (!json_is_null(
		    json_object_get(json_object_get(summary, "recovery"), "goodput_after_per_s")))
		return NULL;
	json_array_foreach(json_object_get(summary, "faults"), i, f) {
		cleared_s = fmax(cleared_s, json__number(f, "cleared_at_s", 0));
		if (json__number(f, "armed_at_s", -1) > json__number(last, "armed_at_s", -1))
			last = f;
	}
	return json__number(last, "cleared_at_s", cleared_s) > cleared_s - END_TOLERANCE_S ? last
											   : NULL;
}

static bool requests_failed_in(const json_t *summary, const json_t *fault)
{
	const json_t *phase, *name;
	size_t i, k;

	json_array_foreach(json_object_get(summary, "phases"), i, phase)
		json_array_foreach(json_object_get(phase, "faults"), k, name)
			if (json_equal(name, json_object_get(fault, "name")) &&
			    json__number(phase, "error_rate", 0) > 0)
				return true;
	return false;
}

void trial_result__require_recovery(struct trial_result *r, const json_t *summary)
{
	const bool is_unmeasured =
		json_is_null(json_object_get(json_object_get(summary, "recovery"), "time_s")) &&
		json__integer(json_object_get(summary, "requests"), "failed", 0);

	/* The recovery from an earlier fault says nothing about the last. */
	if (r->verdict != RESULT_PASS ||
	    !(is_unmeasured || requests_failed_in(summary, trial_result__unhealed_fault(summary))))
		return;
	r->verdict = RESULT_UNKNOWN;
	snprintf(r->reason, sizeof(r->reason),
		 "requests failed, and no recovery was measured; a longer `duration` may show it");
}

json_t *trial_result__to_json(const struct trial_result *s)
{
	json_t *violations = json_array();

	for (const struct violation *v = s->violations; v < s->violations + s->n_violations; v++)
		json_array_append_new(violations,
				      json_pack("{s:s,s:s*,s:s,s:b}", "expr", v->expr, "anomaly",
						*v->anomaly ? v->anomaly : NULL, "found", v->found,
						"availability", v->availability));
	return json_pack("{s:s,s:s,s:b,s:i,s:i,s:I,s:I,s:I,s:b,s:b,s:I,s:o}", "verdict",
			 trial_verdict_names[s->verdict], "broke", s->reason, "service",
			 s->availability_only, "level", (int)s->level, "changes", (int)s->changes,
			 "elect_ns", (json_int_t)s->elect_ns, "gap_ns", (json_int_t)s->gap_ns,
			 "tail_ns", (json_int_t)s->tail_ns, "unsettled", s->unconverged,
			 "may_be_late", s->may_be_late, "behaviour", (json_int_t)s->fingerprint,
			 "violations", violations);
}

static void read_violations(const json_t *list, struct trial_result *s)
{
	const char *found = strstr(s->reason, ", found ");
	const json_t *x;
	size_t i;

	json_array_foreach(list, i, x)
		add_violation(s, json__text(x, "expr", "?"), json__text(x, "anomaly", ""),
			      json__text(x, "found", "?"),
			      json_is_true(json_object_get(x, "availability")));
	/* Older versions wrote only the reason. */
	if (!list && found && s->verdict == RESULT_FAIL) {
		_cleanup_free_ char *expr = xstrndup(s->reason, (size_t)(found - s->reason));

		add_violation(s, expr, "", found + strlen(", found "), s->availability_only);
	}
}

void trial_result__from_json(const json_t *j, struct trial_result *ret)
{
	const char *verdict = json__text(j, "verdict", "");

	*ret = (struct trial_result){.level = (unsigned int)json__integer(j, "level", 0),
				     .changes = (unsigned int)json__integer(j, "changes", 0),
				     .elect_ns = json__integer(j, "elect_ns", 0),
				     .gap_ns = json__integer(j, "gap_ns", 0),
				     .tail_ns = json__integer(j, "tail_ns", 0),
				     .availability_only =
					     json_is_true(json_object_get(j, "service")),
				     .unconverged = json_is_true(json_object_get(j, "unsettled")),
				     .may_be_late = json_is_true(json_object_get(j, "may_be_late")),
				     .fingerprint = (uint64_t)json__integer(j, "behaviour", 0)};
	for (size_t i = 0; trial_verdict_names[i]; i++)
		if (!strcmp(trial_verdict_names[i], verdict))
			ret->verdict = (enum trial_verdict)i;
	snprintf(ret->reason, sizeof(ret->reason), "%s", json__text(j, "broke", ""));
	read_violations(json_object_get(j, "violations"), ret);
}
