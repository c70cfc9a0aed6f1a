// SPDX-License-Identifier: GPL-2.0-only
/* When a health probe passes or fails. */
#include "events.h"
#include "judge/analysis/probes.h"
#include "record/reader/history.h"

#define PROBE(failures, successes)                                                      \
	",\"probes\":[{\"name\":\"p\",\"nodes\":[\"n1\",\"n2\"],\"failures\":" failures \
	",\"successes\":" successes ",\"until_ns\":20000" MS_JSON "}]"

/*
 * One result per second: `+` is a success at n1 and `-` a failure; `g` and `b` are the same at n2.
 * The record continues to 30 s only after an `e`.
 */
static const struct {
	const char *responses, *probe;
	const char *verdict; /* NULL: not known yet */
	int failed, consecutive;
} cases[] = {
	{"", PROBE("3", "0"), NULL, 0, 0},
	{"++", PROBE("3", "0"), "pass", 0, 0},
	{"--+--+", PROBE("3", "0"), "pass", 4, 2},
	{"--+--", PROBE("3", "0"), NULL, 4, 2}, /* it ends with failures */
	{"+---+", PROBE("3", "0"), "fail", 3, 3},
	{"--", PROBE("3", "0"), NULL, 2, 2},	     /* it has neither failed nor ever succeeded */
	{"+g-b-b+g", PROBE("3", "0"), "pass", 4, 2}, /* consecutive failures are counted per node */
	{"gg---", PROBE("3", "0"), "fail", 3, 3},
	{"+", PROBE("3", "2"), NULL, 0, 0},
	{"-++", PROBE("3", "2"), "pass", 1, 1},
	{"++---", PROBE("3", "2"), "pass", 3, 3}, /* it has passed before */
	{"---++", PROBE("3", "2"), "fail", 3, 3},
	{"-+-+e", PROBE("3", "2"), "fail", 2, 1}, /* its deadline has passed */
	{"++g", PROBE("3", "2"), NULL, 0, 0},
};

/* The heal is at 20 s. The request after the one at 15 s is due at 30 s, when the run ends. */
static void test_no_request_after_heal(void **state)
{
	(void)state;
	for (int every_s = 7; every_s <= 15; every_s += 8) {
		_cleanup_(cleanup_history) struct history *h = NULL;
		struct ev_record e;
		char probe[256];

		snprintf(
			probe, sizeof(probe),
			",\"probes\":[{\"name\":\"p\",\"nodes\":[\"n1\"],\"failures\":1,\"successes\":0,\"until_ns\":30000000000,\"every_ns\":%d000000000}]",
			every_s);
		ev__run(&e, (struct ev_run){.more = probe});
		ev__armed(&e, "cut", 10000);
		ev__cleared(&e, "cut", 20000, 5);
		for (int s = 0; s < 30; s += every_s)
			ev__line(
				&e,
				"{\"t_ns\":%lld,\"type\":\"probe\",\"probe\":\"p\",\"node\":\"n1\",\"good\":true}",
				s * 1000000000LL);
		ev__phase(&e, 30000, "final");
		ev__end(&e, 30000, "complete", 0);
		h = ev__history(&e);
		assert_int_equal(probes__totals(h, 0).pending, every_s == 15);
	}
}

static void test_verdicts(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct ev_record e;
		json_t *o, *p;
		struct history *h;
		const char *verdict;

		ev__run(&e, (struct ev_run){.more = cases[i].probe});
		for (size_t k = 0; cases[i].responses[k]; k++) {
			char c = cases[i].responses[k];
			bool good = c == '+' || c == 'g';

			if (c == 'e')
				ev__phase(&e, 30000, "recovery");
			else
				ev__line(&e,
					 "{\"t_ns\":%zu000" MS_JSON
					 ",\"type\":\"probe\",\"probe\":\"p\",\"node\":\"%s\","
					 "\"good\":%s%s}",
					 k + 1, c == '+' || c == '-' ? "n1" : "n2",
					 good ? "true" : "false",
					 good ? "" : ",\"error\":\"HTTP 503\"");
		}
		h = ev__history(&e);
		o = probes__json(h);
		p = json_array_get(o, 0);
		verdict = json_string_value(json_object_get(p, "verdict"));
		if (!verdict != !cases[i].verdict ||
		    (verdict && strcmp(verdict, cases[i].verdict) != 0))
			fail_msg("`%s`: found %s, expected %s", cases[i].responses,
				 verdict ? verdict : "nothing",
				 cases[i].verdict ? cases[i].verdict : "nothing");
		assert_int_equal(json_integer_value(json_object_get(p, "failed")), cases[i].failed);
		assert_int_equal(json_integer_value(json_object_get(p, "consecutive_failures")),
				 cases[i].consecutive);
		json_decref(o);
		history__free(h);
	}
}

static void failures_of_two_pulses_are_not_consecutive(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.more = PROBE("3", "0"),
				    .expect = "\"probes[p].consecutive_failures in fault <= 1\""});
	for (int i = 1; i <= 5; i++) {
		if (i % 2 == 0) {
			ev__armed(&e, "cut", 1000 * i - 300);
			ev__cleared(&e, "cut", 1000 * i + 300, 5);
		}
		ev__line(&e,
			 "{\"t_ns\":%d000" MS_JSON
			 ",\"type\":\"probe\",\"probe\":\"p\",\"node\":\"n1\",\"good\":%s}",
			 i, i % 2 ? "true" : "false,\"error\":\"HTTP 503\"");
	}
	s = ev__complete(&e, 6000);
	assert_string_at(s, "expectations.0.found", "1");
}

static void a_long_timeout_is_due_to_the_fault(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.more = PROBE("1", "0"), .resources = "", .workloads = ""});
	ev__line(&e, "{\"t_ns\":1000" MS_JSON
		     ",\"type\":\"probe\",\"probe\":\"p\",\"node\":\"n1\",\"good\":true}");
	ev__armed(&e, "cut", 1500);
	ev__cleared(&e, "cut", 3000, 5);
	ev__line(&e, "{\"t_ns\":12000" MS_JSON
		     ",\"type\":\"probe\",\"probe\":\"p\",\"node\":\"n1\",\"send_ns\":2000" MS_JSON
		     ",\"good\":false,\"cause\":\"timeout\",\"error\":\"timed out\"}");
	s = ev__complete(&e, 13000);
	assert_string_at(s, "verdict", "unknown");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_verdicts),
		cmocka_unit_test(test_no_request_after_heal),
		cmocka_unit_test(failures_of_two_pulses_are_not_consecutive),
		cmocka_unit_test(a_long_timeout_is_due_to_the_fault),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
