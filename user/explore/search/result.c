// SPDX-License-Identifier: GPL-2.0-only
#include "explore/search/result.h"

#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/hash.h"
#include "lib/json.h"
#include "lib/utf8.h"

#include <string.h>

const char *const seen_words[] = {"running", "holds", "breaks", "unknown", "disturbed", NULL};

/* When chaos waits so long for a CPU, servers do too, and may miss their own timeouts. */
#define HELD_UP_MS 400

static int64_t ns_of(const json_t *o, const char *key)
{
	double s = json__number(o, key, 0);

	return s > 0 ? (int64_t)(s * (double)NS_PER_S) : 0;
}

/* The first text of list @key. */
static const char *text_at(const json_t *summary, const char *key, const char *otherwise)
{
	const char *text = json_string_value(json_array_get(json_object_get(summary, key), 0));

	return text ? text : otherwise;
}

/* Write why the trial says nothing about the system and must be repeated; "" if it is valid. */
static void find_disturbance(const json_t *summary, char *ret, size_t size)
{
	const json_t *recorder = json_object_get(summary, "recorder"),
		     *faults = json_object_get(summary, "faults"), *f;
	const double held_up_ms = json__number(recorder, "held_up_ms", 0);
	size_t i, begun = 0, late = 0;

	json_array_foreach(faults, i, f)
		if (json_is_number(json_object_get(f, "armed_at_s"))) {
			begun++;
			late += json_is_null(json_object_get(f, "cleared_at_s"));
		}
	*ret = '\0';
	if (strcmp(json__text(summary, "status", ""), "complete") != 0)
		snprintf(ret, size, "%s", text_at(summary, "findings", "the run did not complete"));
	else if (held_up_ms > HELD_UP_MS)
		snprintf(ret, size, "the machine was busy: chaos itself waited %.0f ms for a CPU",
			 held_up_ms);
	else if (json__integer(recorder, "lost_events", 0) > 0)
		snprintf(ret, size, "the machine was busy: chaos could not record all events");
	else if (json_array_size(faults) && !begun)
		snprintf(ret, size, "no fault began: nobody led when it was due");
	else if (late)
		snprintf(ret, size, "a fault began after its time was over");
}

static bool is_service(const char *expr)
{
	static const char *const about[] = {"availability.", "requests.", "latency.",
					    "recovery.",     "herd.",	  "traffic."};

	for (size_t i = 0; i < ARRAY_SIZE(about); i++)
		if (!strncmp(expr, about[i], strlen(about[i])))
			return true;
	return false;
}

/* Find the first failed expectation: with s->service, one about the service, else another. */
static bool find_failed(const json_t *list, struct seen *s)
{
	const json_t *x;
	size_t i;

	json_array_foreach(list, i, x) {
		const json_t *value = json_object_get(x, "value");
		const char *expr = json__text(x, "expr", "?");
		_cleanup_free_ char *text = NULL;

		if (strcmp(json__text(x, "verdict", ""), "fail") != 0 ||
		    json_is_true(json_object_get(x, "allowed")) || is_service(expr) != s->service)
			continue;
		text = json_dumps(value, JSON_ENCODE_ANY | JSON_REAL_PRECISION(4));
		snprintf(s->broke, sizeof(s->broke), "%s, found %s%s", expr,
			 json_is_string(value) ? json_string_value(value)
			 : text		       ? text
					       : "?",
			 json__text(x, "unit", ""));
		return true;
	}
	return false;
}

static void read_failed(const json_t *summary, struct seen *s)
{
	const json_t *all[] = {json_object_get(summary, "expectations"),
			       json_object_get(summary, "defaults")};

	for (int service = 0; service <= 1; service++) {
		s->service = service;
		for (size_t i = 0; i < ARRAY_SIZE(all); i++)
			if (find_failed(all[i], s))
				return;
	}
	s->service = false;
}

/* The time from the start of a fault until another node leads, if that was during the fault. */
static void read_election(const json_t *summary, const json_t *resource, struct seen *s)
{
	const json_t *claims = json_object_get(resource, "claims"), *c, *f;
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

/* The number of binary digits: 0, 1, 2 for 2 to 3, 3 for 4 to 7 ... */
static int64_t magnitude(int64_t x)
{
	int64_t n = 0;

	for (; x > 0; x /= 2)
		n++;
	return n;
}

/* Add the leaders to the behaviour, by numbers in the order in which they first led. */
static void read_claims(const json_t *resource, struct seen *s)
{
	const json_t *claims = json_object_get(resource, "claims"), *c, *before = NULL;
	size_t i, k, open = 0;

	json_array_foreach(claims, i, c) {
		const char *node = json__text(c, "node", "");

		for (k = 0; k < i; k++)
			if (!strcmp(json__text(json_array_get(claims, k), "node", ""), node))
				break;
		s->behaviour = hash__more(s->behaviour, &k, sizeof(k));
		s->changes += before && strcmp(json__text(before, "node", ""), node) != 0;
		open += json_is_false(json_object_get(c, "ended"));
		before = c;
	}
	s->unsettled |= json_array_size(claims) && open != 1;
}

/* Add the level of the split brain, the gap and the fate of the data to the behaviour. */
static void read_damage(const json_t *summary, struct seen *s)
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

	s->behaviour = hash__more(s->behaviour, parts, sizeof(parts));
}

void seen__read(const json_t *summary, int status, struct seen *ret)
{
	const json_t *split = json_object_get(summary, "split_brain"), *r,
		     *availability = json_object_get(summary, "availability");
	const char *verdict = json__text(summary, "verdict", "unknown");
	struct seen s = {.behaviour = HASH_START};
	size_t i;

	if (!summary || status > 1) {
		*ret = (struct seen){.verdict = SEEN_DISTURBED,
				     .broke = "the run did not complete"};
		return;
	}
	s.verdict = !strcmp(verdict, "pass")   ? SEEN_HOLDS
		    : !strcmp(verdict, "fail") ? SEEN_BREAKS
					       : SEEN_UNKNOWN;
	find_disturbance(summary, s.broke, sizeof(s.broke));
	if (*s.broke)
		s.verdict = SEEN_DISTURBED;
	else if (s.verdict == SEEN_UNKNOWN)
		snprintf(s.broke, sizeof(s.broke), "%s", text_at(summary, "verdict_reasons", ""));
	else
		read_failed(summary, &s);
	utf8__trim(s.broke); /* JSON needs valid UTF-8 */
	s.level = (unsigned int)(json__text(split, "level", "L0")[1] - '0') % 10;
	s.unserved = json_array_size(json_object_get(summary, "faults")) &&
		     json__number(json_object_get(summary, "recovery"), "goodput_baseline_per_s",
				  1) == 0;
	s.gap_ns = ns_of(availability, "gap_s");
	s.tail_ns = ns_of(availability, "heal_tail_s");
	json_array_foreach(json_object_get(split, "resources"), i, r) {
		read_claims(r, &s);
		read_election(summary, r, &s);
	}
	read_damage(summary, &s);
	*ret = s;
}

json_t *seen__to_json(const struct seen *s)
{
	return json_pack("{s:s,s:s,s:b,s:i,s:i,s:I,s:I,s:I,s:b,s:I}", "verdict",
			 seen_words[s->verdict], "broke", s->broke, "service", s->service, "level",
			 (int)s->level, "changes", (int)s->changes, "elect_ns",
			 (json_int_t)s->elect_ns, "gap_ns", (json_int_t)s->gap_ns, "tail_ns",
			 (json_int_t)s->tail_ns, "unsettled", s->unsettled, "behaviour",
			 (json_int_t)s->behaviour);
}

void seen__from_json(const json_t *j, struct seen *ret)
{
	const char *verdict = json__text(j, "verdict", "");

	*ret = (struct seen){.level = (unsigned int)json__integer(j, "level", 0),
			     .changes = (unsigned int)json__integer(j, "changes", 0),
			     .elect_ns = json__integer(j, "elect_ns", 0),
			     .gap_ns = json__integer(j, "gap_ns", 0),
			     .tail_ns = json__integer(j, "tail_ns", 0),
			     .service = json_is_true(json_object_get(j, "service")),
			     .unsettled = json_is_true(json_object_get(j, "unsettled")),
			     .behaviour = (uint64_t)json__integer(j, "behaviour", 0)};
	for (size_t i = 0; seen_words[i]; i++)
		if (!strcmp(seen_words[i], verdict))
			ret->verdict = (enum seen_verdict)i;
	snprintf(ret->broke, sizeof(ret->broke), "%s", json__text(j, "broke", ""));
}
