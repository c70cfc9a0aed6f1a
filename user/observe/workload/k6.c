// SPDX-License-Identifier: GPL-2.0-only
#include "observe/workload/k6.h"
#include "lib/algo/hash.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/json.h"
#include "lib/text.h"
#include "systems/transport/grpc.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

/* ---- samples ---- */

/* See "Error codes" in k6's documentation. */
enum { K6_REQUEST_TIMEOUT = 1050, K6_DIAL_TIMEOUT = 1211 };

/* Parses RFC 3339 with a fraction, as Go writes it. Returns @otherwise for anything else. */
static int64_t parse_time(const char *text, int64_t otherwise)
{
	struct tm tm = {0}, zone = {0};
	char *rest = strptime(text, "%Y-%m-%dT%H:%M:%S", &tm);
	const double fraction = rest && *rest == '.' ? strtod(rest, &rest) : 0;

	if (!rest || !strptime(rest, "%z", &zone))
		return otherwise;
	return result__ns((double)(timegm(&tm) - zone.tm_gmtoff)) + result__ns(fraction);
}

/* k6 has all tags as strings. */
static double number_tag(const json_t *tags, const char *name)
{
	return strtod(json__text(tags, name, "0"), NULL);
}

static void classify_http(const json_t *tags, struct result *x)
{
	const double code = number_tag(tags, "error_code");
	const char *expected = json__text(tags, "expected_response", NULL);

	x->status = result__status(number_tag(tags, "status"));
	if (expected ? !strcmp(expected, "true") : x->status >= 200 && x->status < 400)
		return;
	if (x->status) {
		x->cause = CAUSE_ERROR_RESPONSE;
		snprintf(x->error, sizeof(x->error), "status %d", x->status);
		return;
	}
	x->cause = code == K6_REQUEST_TIMEOUT || code == K6_DIAL_TIMEOUT ? CAUSE_TIMEOUT
									 : CAUSE_CONNECTION;
	snprintf(x->error, sizeof(x->error), "%s", json__text(tags, "error", "no response"));
}

static void classify_grpc(const json_t *tags, struct result *x)
{
	const double tag = number_tag(tags, "status");
	const int status = tag >= 0 && tag < GRPC_STATUSES ? (int)tag : GRPC_UNKNOWN;

	x->status = grpc__http_status(status);
	if (status == GRPC_OK)
		return;
	x->cause = status == GRPC_DEADLINE_EXCEEDED ? CAUSE_TIMEOUT : CAUSE_ERROR_RESPONSE;
	snprintf(x->error, sizeof(x->error), "gRPC status %s", grpc_status_names[status]);
}

/*
 * With `reflect: true`, k6 makes calls of its own, which have no name, and of which the first fails
 * if the server has only v1alpha. If `systemTags` leave all calls without a name, such a failure
 * may be a real one. So it counts as malformed until a call has a name.
 */
static bool is_reflection(struct k6_samples *k, struct result_sink *to, const json_t *tags)
{
	/* The tag `service` is left out, because a script may set it on all its samples. */
	if (json_object_get(tags, "name") || json_object_get(tags, "method") ||
	    json_object_get(tags, "url")) {
		to->malformed -= k->names_calls ? 0 : k->unnamed_failures;
		k->names_calls = true;
		return false;
	}
	if (k->names_calls || number_tag(tags, "status") != GRPC_UNIMPLEMENTED)
		return k->names_calls;
	k->unnamed_failures++;
	to->malformed++;
	return true;
}

static size_t slot_of(const json_t *tags, const char *tag)
{
	return hash__string(json__text(tags, tag, "")) % K6_SLOTS;
}

/* A call may have several checks, so they are counted by name. A collision can only overcount. */
static void count_check(struct k6_samples *k, const json_t *tags, double value)
{
	int64_t *n = &k->by_check[slot_of(tags, "check")];

	k->unchecked--;
	*n += value == 0;
	if (*n > k->failed_checks)
		k->failed_checks = *n;
}

/*
 * Reports the iterations that @s has dropped, now that its executor is known to have an arrival
 * rate.
 */
static void report_dropped(struct k6_samples *k, struct result_sink *to, struct k6_scenario *s)
{
	const int64_t step_ns =
		s->dropped > 1 ? (s->last_dropped_ns - s->first_dropped_ns) / (s->dropped - 1) : 0;

	s->is_open = true;
	for (int64_t i = 0; i < s->dropped; i++, k->dropped++)
		to->found(&(struct result){s->first_dropped_ns + i * step_ns, 0, CAUSE_NOT_SENT, 0,
					   "not sent: k6 had no free VU"},
			  to->arg);
	s->dropped = 0;
}

/*
 * An arrival-rate executor reports each iteration that finds no free virtual user by itself. When a
 * closed loop runs out of time, each virtual user reports how many it has left, which were never
 * due. One that is left looks the same, but then no further iteration starts.
 */
static void count_dropped(struct k6_samples *k, struct result_sink *to, struct k6_scenario *s,
			  int64_t at_ns)
{
	s->first_dropped_ns = s->dropped++ ? s->first_dropped_ns : at_ns;
	s->last_dropped_ns = at_ns;
	if (s->is_open || (double)s->dropped > fmax(k->peak_vus, 1))
		report_dropped(k, to, s);
}

/* Returns whether @group is @parent or below it. */
static bool is_in_group(const char *group, const char *parent)
{
	const size_t n = strlen(parent);

	return !strncmp(group, parent, n) && (!group[n] || !strncmp(group + n, "::", 2));
}

/* Completes the pending request with the sample that follows it. */
static void complete_request(struct k6_samples *k, struct result_sink *to, const char *metric,
			     double value)
{
	const bool has_outcome = !strcmp(metric, "http_req_failed");
	struct result *x = &k->request;

	if (!strcmp(metric, "http_req_blocked"))
		x->duration_ns += result__ns(value / 1000);
	if (k->untagged && !has_outcome && !strncmp(metric, "http_req_", strlen("http_req_")) &&
	    strcmp(metric, "http_req_duration") != 0)
		return;
	k->has_request = false;
	to->malformed += k->untagged && (!has_outcome || (value != 0 && x->cause != CAUSE_TIMEOUT));
	if (k->untagged && !has_outcome)
		return;
	if (k->untagged && value == 0)
		*x = (struct result){x->end_ns, x->duration_ns};
	else if (k->untagged && x->cause != CAUSE_TIMEOUT)
		*x = (struct result){x->end_ns, x->duration_ns, CAUSE_OTHER, 0, "failed"};
	/* All times are 0 if a request timed out while it connected. */
	if (x->cause == CAUSE_TIMEOUT && x->duration_ns < NS_PER_MS)
		x->duration_ns = k->timeout_ns;
	else if (x->cause == CAUSE_TIMEOUT)
		k->timeout_ns = x->duration_ns;
	to->found(x, to->arg);
}

/*
 * The duration of an HTTP request excludes the wait for its connection, which is the next sample.
 * Both have the time at which the request ended.
 */
void k6_samples__parse(struct k6_samples *k, struct result_sink *to, const char *metric,
		       const json_t *data, int64_t now_ns)
{
	const json_t *tags = json_object_get(data, "tags");
	const char *group = json__text(tags, "group", "");
	const bool is_load = !is_in_group(group, "::setup") && !is_in_group(group, "::teardown");
	struct k6_scenario *scenario = &k->scenarios[slot_of(tags, "scenario")];
	const double value = json__number(data, "value", 0);
	struct result x = {parse_time(json__text(data, "time", ""), now_ns),
			   result__ns(value / 1000)};

	k->last_ns = x.end_ns > k->last_ns ? x.end_ns : k->last_ns;
	if (k->has_request)
		complete_request(k, to, metric, value);
	if (!strcmp(metric, "http_req_duration")) {
		k->has_request = true;
		k->has_http |= is_load;
		scenario->has_http |= is_load;
		k->untagged = !json_object_get(tags, "status") &&
			      !json_object_get(tags, "expected_response");
		classify_http(tags, &x);
		/* Only this tag tells a timeout from another failure without a response. */
		to->malformed += !k->untagged && x.cause == CAUSE_CONNECTION &&
				 !json_object_get(tags, "error_code");
		k->request = x;
	} else if (!strcmp(metric, "grpc_req_duration")) {
		k->has_grpc = true;
		if (is_reflection(k, to, tags))
			return;
		/* Without this tag, every call would seem to have succeeded. */
		to->malformed += !json_object_get(tags, "status");
		scenario->calls += is_load;
		k->unchecked += is_load;
		classify_grpc(tags, &x);
		to->found(&x, to->arg);
	} else if (!strcmp(metric, "dropped_iterations") && value == 1) {
		count_dropped(k, to, scenario, x.end_ns);
	} else if (!strcmp(metric, "iteration_duration")) {
		if (scenario->dropped && x.end_ns - x.duration_ns > scenario->first_dropped_ns)
			report_dropped(k, to, scenario);
	} else if (!strcmp(metric, "vus")) {
		k->peak_vus = fmax(k->peak_vus, value);
		k->last_vus[1] = k->last_vus[0];
		k->last_vus[0] = value;
		k->quiet_samples += k->quiet_samples < 2;
	} else if (!strcmp(metric, "iterations")) {
		k->quiet_samples = 0;
		scenario->iterations++;
	} else if (!strcmp(metric, "checks")) {
		count_check(k, tags, value);
	}
}

/* ---- the log ---- */

#define LOG_ERRORS_MAX 100000
/* An exception in an async function begins like this, and has no `source`. */
#define IN_PROMISE "\"Uncaught (in promise) "

/* Returns what follows @text in the @n bytes of @line, or NULL. */
static const char *after_text(const char *line, size_t n, const char *text)
{
	const char *at = memmem(line, n, text, strlen(text));

	return at ? at + strlen(text) : NULL;
}

/* k6 writes no sample for a gRPC connection that fails; the script throws an exception instead. */
static void keep_log_error(struct k6_run *run, const char *line, size_t n, int64_t now_ns)
{
	/* The message, as text or as JSON. */
	const char *at =
		after_text(line, n, "\"GoError: ") ?: after_text(line, n, IN_PROMISE "GoError: ");
	struct result x = {now_ns, 0, CAUSE_CONNECTION};
	_cleanup_free_ char *text = NULL;
	size_t len = 0;

	if (!at || run->has_http || run->n_log_errors == LOG_ERRORS_MAX)
		return;
	text = xstrndup(at, (size_t)(line + n - at));
	/* The message ends where its stack trace begins. */
	for (const char *c = text; *c && !strchr("\"\n", *c) && len < sizeof(x.error) - 1; c++) {
		if (*c == '\\' && *++c != '"')
			break;
		x.error[len++] = *c;
	}
	if (strstr(x.error, "deadline exceeded") || strstr(x.error, "i/o timeout"))
		x.cause = CAUSE_TIMEOUT;
	*ARRAY_ADD(run->log_errors, run->n_log_errors) = x;
}

/*
 * With HTTP, the request that made the script throw has a sample of its own. The samples that show
 * a script to have only gRPC calls may be read long after its log.
 */
static void report_log_errors(struct k6_run *run, struct result_sink *to)
{
	if (!run->has_grpc || run->has_http)
		return;
	for (size_t i = 0; i < run->n_log_errors; i++)
		to->found(&run->log_errors[i], to->arg);
	run->lacking_calls -= (int64_t)run->n_log_errors;
	run->n_log_errors = 0;
}

/* Returns the slot of the scenario if @line warns that it has too few virtual users, else -1. */
static int scenario_without_vus(const char *line, size_t n)
{
	const char *name =
		after_text(line, n, " scenario=") ?: after_text(line, n, "\"scenario\":\"");
	size_t len = 0;

	if (!name || !after_text(line, n, "Insufficient VUs, reached"))
		return -1;
	while (name + len < line + n && !strchr(" \"\r\n", name[len]))
		len++;
	return (int)(hash__update(HASH_INIT, name, len) % K6_SLOTS);
}

static bool is_exception(const char *line, size_t n)
{
	return after_text(line, n, " source=stacktrace") ||
	       after_text(line, n, "\"source\":\"stacktrace\"") || after_text(line, n, IN_PROMISE);
}

/* Returns the number of interrupted iterations if @line is the progress line, else -1. */
static int64_t interrupted_iterations(const char *line, size_t n)
{
	static const char before[] = " complete and ", after[] = " interrupted iterations";
	const char *start = memmem(line, n, before, strlen(before));
	const char *end = memmem(line, n, after, strlen(after));

	return start && end && start < end
		       ? CLAMP(strtoll(start + strlen(before), NULL, 10), 0, INT32_MAX)
		       : -1;
}

void k6_run__parse_log(struct k6_run *run, struct result_sink *to, const char *line, size_t n,
		       int64_t now_ns)
{
	const int scenario = scenario_without_vus(line, n);
	const int64_t given_up = interrupted_iterations(line, n);

	keep_log_error(run, line, n, now_ns);
	report_log_errors(run, to);
	run->exceptions += is_exception(line, n);
	if (scenario >= 0)
		run->lacked_vus[scenario] = true;
	run->has_progress |= given_up >= 0;
	if (!run->interrupted && given_up > 0)
		run->given_up = given_up;
}

/* ---- totals ---- */

/* Returns how many iterations may have begun and not ended. */
static int64_t cut_off(const struct k6_samples *k, bool interrupted)
{
	return interrupted ? (int64_t)fmin(fmax(k->peak_vus, 1), INT32_MAX) : 0;
}

/*
 * Returns the least number of iterations that lack a gRPC call, if all of a scenario make equally
 * many. With @interrupted, each virtual user may have made calls in an iteration that did not end.
 */
static int64_t count_lacking_calls(const struct k6_samples *k, bool interrupted)
{
	int64_t lacking = 0;

	for (const struct k6_scenario *x = k->scenarios; x < k->scenarios + K6_SLOTS; x++) {
		const int64_t begun = x->iterations + cut_off(k, interrupted);
		int64_t each;

		if (!x->iterations || (!x->calls && (x->has_http || (k->has_http && !k->has_grpc))))
			continue;
		each = x->calls ? (x->calls + begun - 1) / begun : 1;
		if (x->iterations > x->calls / each)
			lacking += x->iterations - x->calls / each;
	}
	return lacking;
}

void k6_run__note_protocols(struct k6_run *run, const struct k6_samples *k)
{
	run->has_http |= k->has_http;
	run->has_grpc |= k->has_grpc;
}

void k6_run__add(struct k6_run *run, struct result_sink *to, struct k6_samples *k)
{
	for (size_t i = 0; i < K6_SLOTS; i++) {
		if (!run->lacked_vus[i])
			continue;
		report_dropped(k, to, &k->scenarios[i]);
		/* `systemTags` may have left out the name. */
		report_dropped(k, to, &k->scenarios[slot_of(NULL, "scenario")]);
	}
	run->lacking_calls += count_lacking_calls(k, run->interrupted);
	run->lacks_checks |= k->unchecked > cut_off(k, run->interrupted);
	run->dropped += k->dropped;
	run->last_ns = k->last_ns > run->last_ns ? k->last_ns : run->last_ns;
	run->failed_checks += k->failed_checks;
	/* The very last sample may have been taken while k6 stopped. */
	run->full_load |=
		k->peak_vus > 1 && fmax(k->last_vus[0], k->last_vus[1]) >= 0.9 * k->peak_vus;
	if (!run->interrupted && k->quiet_samples >= 2)
		run->unfinished += (int64_t)fmax(0, fmin(k->last_vus[0], INT32_MAX));
}

void k6_run__finish(struct k6_run *run, struct result_sink *to)
{
	report_log_errors(run, to);
	free(TAKE_PTR(run->log_errors));
	run->n_log_errors = 0;
	/*
	 * The samples do not show what one scenario has given up while another ran on, and a
	 * virtual user that waits for its minIterationDuration looks like one that hangs.
	 */
	if ((run->has_http || run->has_grpc) && run->has_progress)
		run->unfinished = run->given_up;
}

/*
 * An iteration that ends has samples. While one is waiting, there is only one of `vus` each second.
 */
int64_t k6_run__ended_by(const struct k6_run *run)
{
	if (!run->last_ns)
		return INT64_MAX;
	return run->last_ns + (run->interrupted || run->unfinished ? NS_PER_S : 0);
}

/* Either the checks or the iterations alone could add up by chance, so both must. */
bool k6_run__lacks_calls(const struct k6_run *run, int64_t failures)
{
	return run->lacking_calls > 0 || run->lacks_checks ||
	       (run->has_grpc && run->failed_checks > failures - run->dropped);
}
