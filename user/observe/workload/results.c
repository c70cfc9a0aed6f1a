// SPDX-License-Identifier: GPL-2.0-only
#include "observe/workload/results.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/json.h"

#include <stdio.h>
#include <string.h>

/*
 * A start in whole seconds, as from `date +%s`, is up to 1 s early, which would date the failures
 * of a fault before it. So take the latest time that both it and the arrival of the line allow.
 */
static int64_t end_of(struct result_parser *p, double start, int64_t duration_ns, int64_t now_ns)
{
	const int64_t end_ns = result__ns(start) + duration_ns;

	p->has_fraction |= start != floor(start);
	return p->has_fraction ? end_ns : CLAMP(now_ns, end_ns, end_ns + NS_PER_S);
}

/* awk, Perl and C print a truth value as 0 or 1. */
static bool is_truth_value(const json_t *j, bool value)
{
	return json_is_number(j) ? json_number_value(j) == value : j == json_boolean(value);
}

static bool parse_operation(struct result_parser *p, const json_t *o, int64_t now_ns)
{
	const json_t *ok = json_object_get(o, "ok"), *start = json_object_get(o, "start");
	const json_t *given = json_object_get(o, "cause");
	const char *cause = json__text(o, "cause", ""), *test = json__text(o, "test", NULL);
	struct result x = {.duration_ns = result__ns(json__number(o, "duration", 0)),
			   .status = result__status(json__number(o, "status", 0)),
			   .is_timed_by_arrival = !json_is_number(start),
			   .is_test = test};

	if ((!is_truth_value(ok, true) && !is_truth_value(ok, false)) ||
	    !json_is_number(json_object_get(o, "duration")))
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
	if (is_truth_value(ok, false)) {
		x.cause = *cause ? CAUSE_NONE : CAUSE_ERROR_RESPONSE;
		for (enum cause c = CAUSE_NOT_SENT; c <= CAUSE_WRONG_RESPONSE; c++)
			x.cause = strcmp(cause, cause_names[c]) ? x.cause : c;
		/* A misspelled `wrong_response` must not pass as an ordinary error. */
		if (x.cause == CAUSE_NONE)
			return false;
		snprintf(x.error, sizeof(x.error), "%s%s%s", test ?: "", test ? ": " : "",
			 json__text(o, "error", "failed"));
	}
	p->sink.found(&x, p->sink.arg);
	return true;
}

/* Returns the value of the @quoted key in @line, which need not be valid JSON, or NULL without the key. */
static const char *find_key(const char *line, size_t n, const char *quoted)
{
	const char *end = line + n;

	for (const char *s = line; (s = memmem(s, (size_t)(end - s), quoted, strlen(quoted)));) {
		for (s += strlen(quoted); s < end && *s == ' ';)
			s++;
		if (s < end && *s == ':')
			return s + 1;
	}
	return NULL;
}

/*
 * Returns whether @line, which is no result, has a failed one in it: after the prefix of a logger, in a
 * JSON string, or as a dictionary of Python.
 */
static bool quotes_failure(const char *line, size_t n)
{
	static const char *const keys[][2] = {
		{"\"ok\"", "\"duration\""}, {"\"ok\\\"", "\"duration\\\""}, {"'ok'", "'duration'"}};
	const char *end = line + n;

	for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
		const char *ok = find_key(line, n, keys[i][0]);

		while (ok && ok < end && *ok == ' ')
			ok++;
		if (ok && ok < end && (*ok == 'f' || *ok == 'F' || *ok == '0') &&
		    find_key(line, n, keys[i][1]))
			return true;
	}
	return false;
}

/* Returns whether @o may be a result but for `ok`, which a serializer may omit if it is false. */
static bool lacks_only_ok(const json_t *o)
{
	const bool is_log = json_object_get(o, "level") || json_object_get(o, "msg") ||
			    json_object_get(o, "event");

	return json_object_get(o, "duration") && !json_object_get(o, "ok") && !is_log;
}

bool results__parse_line(struct result_parser *p, const char *line, size_t n, int64_t now_ns)
{
	const size_t flags = JSON_ALLOW_NUL | JSON_DECODE_INT_AS_REAL;
	json_auto_t *o = memchr(line, '{', n) ? json_loadb(line, n, flags, NULL) : NULL;
	const char *metric = json__text(o, "metric", NULL), *type = json__text(o, "type", "");

	if (metric && !strcmp(type, "Point")) {
		k6_samples__parse(&p->k6, &p->sink, metric, json_object_get(o, "data"), now_ns);
	} else if ((!metric || strcmp(type, "Metric") != 0) && !parse_operation(p, o, now_ns)) {
		p->sink.malformed +=
			o ? json_object_get(o, "ok") || lacks_only_ok(o)
			  : find_key(line, n, "\"ok\"") || find_key(line, n, "\"metric\"");
		p->quoted_failures += quotes_failure(line, n);
		return false;
	}
	p->has_results = true;
	return true;
}
