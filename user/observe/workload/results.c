// SPDX-License-Identifier: GPL-2.0-only
#include "observe/workload/results.h"
#include "lib/algo/hash.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/json.h"
#include "lib/text.h"
#include "systems/transport/grpc.h"

#include <math.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

/* Until the year 2096, so that the sum of two times cannot overflow. */
#define SECONDS_MAX 4e9

static int64_t ns_of(double seconds)
{
	return (int64_t)(fmin(fmax(seconds, 0), SECONDS_MAX) * NS_PER_S);
}

static int to_status(double x)
{
	return x >= 100 && x <= 599 ? (int)x : 0;
}

/* ---- a JSON line per operation ---- */

/*
 * A start in whole seconds, as from `date +%s`, is up to 1 s early, which would date the failures
 * of a fault before it. So take the latest time that both it and the arrival of the line allow.
 */
static int64_t end_of(struct result_parser *p, double start, int64_t duration_ns, int64_t now_ns)
{
	const int64_t end_ns = ns_of(start) + duration_ns;

	p->has_fraction |= start != floor(start);
	return p->has_fraction ? end_ns : CLAMP(now_ns, end_ns, end_ns + NS_PER_S);
}

static bool parse_operation(struct result_parser *p, const json_t *o, int64_t now_ns)
{
	const json_t *ok = json_object_get(o, "ok"), *start = json_object_get(o, "start");
	const json_t *given = json_object_get(o, "cause");
	const char *cause = json__text(o, "cause", ""), *test = json__text(o, "test", NULL);
	struct result x = {.duration_ns = ns_of(json__number(o, "duration", 0)),
			   .status = to_status(json__number(o, "status", 0)),
			   .is_timed_by_arrival = !json_is_number(start),
			   .is_test = test};

	if (!json_is_boolean(ok) || !json_is_number(json_object_get(o, "duration")))
		return false;
	/* This is no quote in a log, so a wrong `start` must not go unnoticed. */
	p->has_results = true;
	if ((p->needs_start || (start && !json_is_null(start))) && !json_is_number(start))
		return false;
	x.end_ns = json_is_number(start)
			   ? end_of(p, json_number_value(start), x.duration_ns, now_ns)
			   : now_ns;
	if (json__number(o, "duration", 0) < 0 ||
	    (given && !json_is_string(given) && !json_is_null(given)))
		return false;
	if (json_is_false(ok)) {
		x.cause = *cause ? CAUSE_NONE : CAUSE_ERROR_RESPONSE;
		for (enum cause c = CAUSE_NOT_SENT; c <= CAUSE_WRONG_RESPONSE; c++)
			x.cause = strcmp(cause, cause_names[c]) ? x.cause : c;
		/* A misspelled `wrong_response` must not pass as an ordinary error. */
		if (x.cause == CAUSE_NONE)
			return false;
		snprintf(x.error, sizeof(x.error), "%s%s%s", test ?: "", test ? ": " : "",
			 json__text(o, "error", "failed"));
	}
	p->found(&x, p->arg);
	return true;
}

/* ---- k6 ---- */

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
	return ns_of((double)(timegm(&tm) - zone.tm_gmtoff)) + ns_of(fraction);
}

/* k6 has all tags as strings. */
static double k6_tag(const json_t *tags, const char *name)
{
	return strtod(json__text(tags, name, "0"), NULL);
}

static void classify_http(const json_t *tags, struct result *x)
{
	const double code = k6_tag(tags, "error_code");
	const char *expected = json__text(tags, "expected_response", NULL);

	x->status = to_status(k6_tag(tags, "status"));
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
	const double tag = k6_tag(tags, "status");
	const int status = tag >= 0 && tag < GRPC_STATUSES ? (int)tag : GRPC_UNKNOWN;

	x->status = grpc__http_status(status);
	if (status == GRPC_OK)
		return;
	x->cause = status == GRPC_DEADLINE_EXCEEDED ? CAUSE_TIMEOUT : CAUSE_ERROR_RESPONSE;
	snprintf(x->error, sizeof(x->error), "gRPC status %s", grpc_status_names[status]);
}

/*
 * With `reflect: true`, k6 makes calls of its own, which have no name, and of which the first fails
 * if the server has only v1alpha. If `systemTags` leave all calls without a name, such a failure may
 * be a real one. So it counts as malformed until a call has a name.
 */
static bool is_reflection(struct result_parser *p, const json_t *tags)
{
	/* The tag `service` is left out, because a script may set it on all its samples. */
	if (json_object_get(tags, "name") || json_object_get(tags, "method") ||
	    json_object_get(tags, "url")) {
		p->malformed -= p->names_calls ? 0 : p->unnamed_failures;
		p->names_calls = true;
		return false;
	}
	if (p->names_calls || k6_tag(tags, "status") != GRPC_UNIMPLEMENTED)
		return p->names_calls;
	p->unnamed_failures++;
	p->malformed++;
	return true;
}

static size_t slot_of(const json_t *tags, const char *tag)
{
	return hash__string(json__text(tags, tag, "")) % K6_SLOTS;
}

/* A call may have several checks, so they are counted by name. A collision can only overcount. */
static void count_check(struct result_parser *p, const json_t *tags, double value)
{
	int64_t *n = &p->by_check[slot_of(tags, "check")];

	p->unchecked--;
	*n += value == 0;
	if (*n > p->failed_checks)
		p->failed_checks = *n;
}

/* Reports the iterations that @s has dropped, now that its executor is known to have an arrival rate. */
static void report_dropped(struct result_parser *p, struct k6_scenario *s)
{
	const int64_t step_ns =
		s->dropped > 1 ? (s->last_dropped_ns - s->first_dropped_ns) / (s->dropped - 1) : 0;

	s->is_open = true;
	for (int64_t i = 0; i < s->dropped; i++, p->dropped++)
		p->found(&(struct result){s->first_dropped_ns + i * step_ns, 0, CAUSE_NOT_SENT, 0,
					  "not sent: k6 had no free VU"},
			 p->arg);
	s->dropped = 0;
}

/*
 * An arrival-rate executor reports each iteration that finds no free virtual user by itself. When a
 * closed loop runs out of time, each virtual user reports how many it has left, which were never
 * due. One that is left looks the same, but then no further iteration starts.
 */
static void count_dropped(struct result_parser *p, struct k6_scenario *s, int64_t at_ns)
{
	s->first_dropped_ns = s->dropped++ ? s->first_dropped_ns : at_ns;
	s->last_dropped_ns = at_ns;
	if (s->is_open || (double)s->dropped > fmax(p->peak_vus, 1))
		report_dropped(p, s);
}

void results__set_open(struct result_parser *p, size_t scenario)
{
	report_dropped(p, &p->scenarios[scenario]);
	/* `systemTags` may have left out the name. */
	report_dropped(p, &p->scenarios[slot_of(NULL, "scenario")]);
}

/* Returns whether @group is @parent or below it. */
static bool is_in_group(const char *group, const char *parent)
{
	const size_t n = strlen(parent);

	return !strncmp(group, parent, n) && (!group[n] || !strncmp(group + n, "::", 2));
}

/* Completes the pending request with the sample that follows it. */
static void complete_request(struct result_parser *p, const char *metric, double value)
{
	const bool has_outcome = !strcmp(metric, "http_req_failed");
	struct result *x = &p->request;

	if (!strcmp(metric, "http_req_blocked"))
		x->duration_ns += ns_of(value / 1000);
	if (p->untagged && !has_outcome && !strncmp(metric, "http_req_", strlen("http_req_")) &&
	    strcmp(metric, "http_req_duration") != 0)
		return;
	p->has_request = false;
	p->malformed += p->untagged && (!has_outcome || (value != 0 && x->cause != CAUSE_TIMEOUT));
	if (p->untagged && !has_outcome)
		return;
	if (p->untagged && value == 0)
		*x = (struct result){x->end_ns, x->duration_ns};
	else if (p->untagged && x->cause != CAUSE_TIMEOUT)
		*x = (struct result){x->end_ns, x->duration_ns, CAUSE_OTHER, 0, "failed"};
	/* All times are 0 if a request timed out while it connected. */
	if (x->cause == CAUSE_TIMEOUT && x->duration_ns < NS_PER_MS)
		x->duration_ns = p->timeout_ns;
	else if (x->cause == CAUSE_TIMEOUT)
		p->timeout_ns = x->duration_ns;
	p->found(x, p->arg);
}

/*
 * The duration of an HTTP request excludes the wait for its connection, which is the next sample.
 * Both have the time at which the request ended.
 */
static void parse_k6_sample(struct result_parser *p, const char *metric, const json_t *data,
			    int64_t now_ns)
{
	const json_t *tags = json_object_get(data, "tags");
	const char *group = json__text(tags, "group", "");
	const bool is_load = !is_in_group(group, "::setup") && !is_in_group(group, "::teardown");
	struct k6_scenario *scenario = &p->scenarios[slot_of(tags, "scenario")];
	const double value = json__number(data, "value", 0);
	struct result x = {parse_time(json__text(data, "time", ""), now_ns), ns_of(value / 1000)};

	if (p->has_request)
		complete_request(p, metric, value);
	if (!strcmp(metric, "http_req_duration")) {
		p->has_request = true;
		p->has_http |= is_load;
		scenario->has_http |= is_load;
		p->untagged = !json_object_get(tags, "status") &&
			      !json_object_get(tags, "expected_response");
		classify_http(tags, &x);
		/* Only this tag tells a timeout from another failure without a response. */
		p->malformed += !p->untagged && x.cause == CAUSE_CONNECTION &&
				!json_object_get(tags, "error_code");
		p->request = x;
	} else if (!strcmp(metric, "grpc_req_duration")) {
		p->has_grpc = true;
		if (is_reflection(p, tags))
			return;
		/* Without this tag, every call would seem to have succeeded. */
		p->malformed += !json_object_get(tags, "status");
		scenario->calls += is_load;
		p->unchecked += is_load;
		classify_grpc(tags, &x);
		p->found(&x, p->arg);
	} else if (!strcmp(metric, "dropped_iterations") && value == 1) {
		count_dropped(p, scenario, x.end_ns);
	} else if (!strcmp(metric, "iteration_duration")) {
		if (scenario->dropped && x.end_ns - x.duration_ns > scenario->first_dropped_ns)
			report_dropped(p, scenario);
	} else if (!strcmp(metric, "vus")) {
		p->peak_vus = fmax(p->peak_vus, value);
		p->last_vus[1] = p->last_vus[0];
		p->last_vus[0] = value;
		p->quiet_samples += p->quiet_samples < 2;
	} else if (!strcmp(metric, "iterations")) {
		p->quiet_samples = 0;
		scenario->iterations++;
	} else if (!strcmp(metric, "checks")) {
		count_check(p, tags, value);
	}
}

/* An exception in an async function begins like this, and has no `source`. */
#define IN_PROMISE "\"Uncaught (in promise) "

/* Returns what follows @text in the @n bytes of @line, or NULL. */
static const char *after_text(const char *line, size_t n, const char *text)
{
	const char *at = memmem(line, n, text, strlen(text));

	return at ? at + strlen(text) : NULL;
}

void results__parse_k6_log(const struct result_parser *p, const char *line, size_t n,
			   int64_t now_ns)
{
	/* The message, as text or as JSON. */
	const char *at =
		after_text(line, n, "\"GoError: ") ?: after_text(line, n, IN_PROMISE "GoError: ");
	struct result x = {now_ns, 0, CAUSE_CONNECTION};
	_cleanup_free_ char *text = NULL;
	size_t len = 0;

	if (!at || !p->has_grpc || p->has_http)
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
	p->found(&x, p->arg);
}

int results__k6_lacks_vus(const char *line, size_t n)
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

bool results__is_k6_exception(const char *line, size_t n)
{
	return after_text(line, n, " source=stacktrace") ||
	       after_text(line, n, "\"source\":\"stacktrace\"") || after_text(line, n, IN_PROMISE);
}

int64_t results__k6_interrupted(const char *line, size_t n)
{
	static const char before[] = " complete and ", after[] = " interrupted iterations";
	const char *start = memmem(line, n, before, strlen(before));
	const char *end = memmem(line, n, after, strlen(after));

	return start && end && start < end
		       ? CLAMP(strtoll(start + strlen(before), NULL, 10), 0, INT32_MAX)
		       : -1;
}

bool results__at_full_load(const struct result_parser *p)
{
	/* The very last sample may have been taken while k6 stopped. */
	return p->peak_vus > 1 && fmax(p->last_vus[0], p->last_vus[1]) >= 0.9 * p->peak_vus;
}

int64_t results__unfinished(const struct result_parser *p)
{
	return p->quiet_samples < 2 ? 0 : (int64_t)fmax(0, fmin(p->last_vus[0], INT32_MAX));
}

/* Returns how many iterations may have begun and not ended. */
static int64_t cut_off(const struct result_parser *p, bool interrupted)
{
	return interrupted ? (int64_t)fmin(fmax(p->peak_vus, 1), INT32_MAX) : 0;
}

int64_t results__lacking_calls(const struct result_parser *p, bool interrupted)
{
	int64_t lacking = 0;

	for (const struct k6_scenario *x = p->scenarios; x < p->scenarios + K6_SLOTS; x++) {
		const int64_t begun = x->iterations + cut_off(p, interrupted);
		int64_t each;

		if (!x->iterations || (!x->calls && (x->has_http || (p->has_http && !p->has_grpc))))
			continue;
		each = x->calls ? (x->calls + begun - 1) / begun : 1;
		if (x->iterations > x->calls / each)
			lacking += x->iterations - x->calls / each;
	}
	return lacking;
}

bool results__lacks_checks(const struct result_parser *p, bool interrupted)
{
	return p->unchecked > cut_off(p, interrupted);
}

/* ---- lines of either format ---- */

/* Returns whether @line has the @quoted string before a colon, even if it is not valid JSON. */
static bool has_key(const char *line, size_t n, const char *quoted)
{
	const char *end = line + n;

	for (const char *s = line; (s = memmem(s, (size_t)(end - s), quoted, strlen(quoted)));) {
		for (s += strlen(quoted); s < end && *s == ' ';)
			s++;
		if (s < end && *s == ':')
			return true;
	}
	return false;
}

bool results__parse_line(struct result_parser *p, const char *line, size_t n, int64_t now_ns)
{
	const size_t flags = JSON_ALLOW_NUL | JSON_DECODE_INT_AS_REAL;
	json_auto_t *o = memchr(line, '{', n) ? json_loadb(line, n, flags, NULL) : NULL;
	const char *metric = json__text(o, "metric", NULL), *type = json__text(o, "type", "");

	if (metric && !strcmp(type, "Point")) {
		parse_k6_sample(p, metric, json_object_get(o, "data"), now_ns);
	} else if ((!metric || strcmp(type, "Metric") != 0) && !parse_operation(p, o, now_ns)) {
		p->malformed += o ? !!json_object_get(o, "ok")
				  : has_key(line, n, "\"ok\"") || has_key(line, n, "\"metric\"");
		return false;
	}
	p->has_results = true;
	return true;
}

/* ---- JUnit XML ---- */

/* Only start tags and their attributes matter, so this needs no XML library. */

#define BLANKS " \t\r\n"

bool results__is_xml(const char *text)
{
	return text[strspn(text, BLANKS "\xef\xbb\xbf")] == '<'; /* with a byte order mark */
}

/* Returns the name of the next tag from @s on, or NULL. Comments and CDATA are skipped. */
static const char *next_tag(const char *s)
{
	while (s && (s = strchr(s, '<'))) {
		if (!strncmp(s, "<!--", 4))
			s = strstr(s, "-->");
		else if (!strncmp(s, "<![CDATA[", 9))
			s = strstr(s, "]]>");
		else
			return s + 1;
	}
	return NULL;
}

static bool is_tag(const char *tag, const char *name)
{
	const size_t n = strlen(name);

	return !strncmp(tag, name, n) && strchr(BLANKS "/>", tag[n]);
}

/* Returns the ASCII character of the entity at @s, or 0 if there is none. */
static char parse_entity(const char *s)
{
	static const char *const entities[] = {"&lt;", "&gt;", "&amp;", "&quot;", "&apos;"};
	static const char characters[] = "<>&\"'";
	unsigned long c;
	char *end;

	for (size_t i = 0; i < ARRAY_SIZE(entities); i++)
		if (!strncmp(s, entities[i], strlen(entities[i])))
			return characters[i];
	if (strncmp(s, "&#", 2) != 0)
		return 0;
	c = s[2] == 'x' ? strtoul(s + 3, &end, 16) : strtoul(s + 2, &end, 10);
	return (char)(*end == ';' && c < 127 && (c >= ' ' || c == '\n' || c == '\r') ? c : 0);
}

/* Appends the first line of the text from @s to @end, with its entities resolved. */
static void add_unescaped(struct text *t, const char *s, const char *end)
{
	while (s < end) {
		const char entity = parse_entity(s), *c = entity ? &entity : s;

		if (*c == '\n' || *c == '\r')
			return;
		text__put(t, c, 1);
		s = (entity ? strchr(s, ';') : s) + 1;
	}
}

/* Appends the attribute @name of @tag to @t, if it has one. */
static void add_attribute(struct text *t, const char *tag, const char *name)
{
	for (const char *s = tag + strcspn(tag, BLANKS "/><");;) {
		const char *key = s + strspn(s, BLANKS), *quote = key + strcspn(key, "\"'><");
		const char *end =
			*quote == '"' || *quote == '\'' ? strchr(quote + 1, *quote) : NULL;

		if (!end)
			return;
		if (strcspn(key, BLANKS "=") == strlen(name) && !strncmp(key, name, strlen(name)))
			return add_unescaped(t, quote + 1, end);
		s = end + 1;
	}
}

/* Appends the first line of text of the element @tag to @t. */
static void add_content(struct text *t, const char *tag)
{
	static const char cdata[] = "<![CDATA[";
	const char *s = tag, *end;

	/* The value of an attribute may contain a >. */
	while (*(s += strcspn(s, "\"'>")) && *s != '>' && (end = strchr(s + 1, *s)))
		s = end + 1;
	if (*s != '>' || s[-1] == '/')
		return;
	s += 1 + strspn(s + 1, BLANKS);
	if (strncmp(s, cdata, strlen(cdata)) != 0)
		return add_unescaped(t, s, s + strcspn(s, "<\r\n"));
	s += strlen(cdata);
	s += strspn(s, BLANKS);
	end = s + strcspn(s, "\r\n");
	end = memmem(s, (size_t)(end - s), "]]>", 3) ?: end;
	text__put(t, s, (size_t)(end - s));
}

/* mocha and jest-junit have the message in the text of the element, and some tools have only a type. */
static void add_message(struct text *t, const char *failure)
{
	const size_t start = t->n;

	add_attribute(t, failure, "message");
	if (t->n == start)
		add_content(t, failure);
	if (t->n == start)
		add_attribute(t, failure, "type");
	if (t->n == start)
		text__add(t, "failed");
}

static int64_t duration_of(const char *testcase)
{
	char buf[32], *comma;
	struct text t = text__in(buf, sizeof(buf));

	add_attribute(&t, testcase, "time");
	/* Java formats numbers by the locale, as 1,25 or 1,234.5. */
	comma = strchr(buf, ',');
	if (comma && strchr(comma, '.'))
		memmove(comma, comma + 1, strlen(comma));
	else if (comma)
		*comma = '.';
	return ns_of(strtod(buf, NULL));
}

/* Returns false if the test was skipped. */
static bool parse_testcase(const char *testcase, struct result *x)
{
	struct text error = text__in(x->error, sizeof(x->error));
	char buf[16];
	struct text status = text__in(buf, sizeof(buf));

	/* This is how GoogleTest and CTest mark a disabled test. */
	add_attribute(&status, testcase, "status");
	if (!strcmp(buf, "notrun") || !strcmp(buf, "disabled"))
		return false;
	for (const char *s = next_tag(testcase);
	     s && !is_tag(s, "/testcase") && !is_tag(s, "testcase") && !is_tag(s, "/testsuite");
	     s = next_tag(s)) {
		if (is_tag(s, "skipped"))
			return false;
		if (!is_tag(s, "failure") && !is_tag(s, "error"))
			continue;
		x->cause = CAUSE_WRONG_RESPONSE;
		add_attribute(&error, testcase, "name");
		text__add(&error, ": ");
		add_message(&error, s);
		break;
	}
	return true;
}

/* Returns whether the last tag of @xml closes its root element. */
static bool is_complete(const char *xml)
{
	const char *root = NULL, *last = NULL;

	for (const char *s = next_tag(xml); s; s = next_tag(s))
		if (*s != '?' && *s != '!') {
			root = root ?: s;
			last = s;
		}
	if (!last || !strchr(last, '>'))
		return false;
	if (last == root)
		return strchr(last, '>')[-1] == '/';
	return *last == '/' && !strncmp(last + 1, root, strcspn(root, BLANKS "/>"));
}

void results__parse_junit(struct result_parser *p, const char *xml, int64_t from_ns, int64_t to_ns)
{
	double left = 0, scale;

	p->malformed += !is_complete(xml);
	for (const char *s = next_tag(xml); s; s = next_tag(s))
		left += is_tag(s, "testcase") ? (double)duration_of(s) : 0;
	scale = fmin(1, fmax(0, (double)(to_ns - from_ns)) / fmax(1, left));
	for (const char *s = next_tag(xml); s; s = next_tag(s)) {
		struct result x = {0};

		if (!is_tag(s, "testcase"))
			continue;
		x.duration_ns = duration_of(s);
		x.end_ns = to_ns - (int64_t)(left * scale) + x.duration_ns;
		left -= (double)x.duration_ns;
		if (x.end_ns > to_ns)
			x.end_ns = to_ns;
		if (parse_testcase(s, &x))
			p->found(&x, p->arg);
	}
}
