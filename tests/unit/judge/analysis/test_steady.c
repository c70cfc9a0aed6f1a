// SPDX-License-Identifier: GPL-2.0-only
/* test_steady.c: a trial ends early only if the system has been steady since its faults ended. */
#include "herd.h"
#include "judge/steady.h"

#define PROBES \
	",\"probes\":[{\"name\":\"p\",\"nodes\":[],\"successes\":0,\"failures\":8,\"until_ns\":30000000000}]"

/* The fault lasts from 10 to 20 s, and n1 is the leader. Times are in ms; 0 means never. */
struct steady_case {
	const char *name;
	bool steady;
	int64_t end, failure, two_leaders_until, epoch_change, probe_error, slow_from, health_error,
		health_ok;
	struct ev_run run;
};

static struct history *record_of(const struct steady_case *c)
{
	struct ev_record e;

	ev__run(&e, c->run);
	for (int64_t t = 0; t < c->end; t += 20) {
		const int64_t epoch = c->epoch_change && t >= c->epoch_change ? 2 : 1;

		if (t == 10000)
			ev__armed(&e, "cut", t);
		if (t == 20000)
			ev__cleared(&e, "cut", t, 5);
		if (!c->run.resources) {
			ev__role(&e, "n1", t, 1, epoch);
			ev__role(&e, "n2", t,
				 t && t == c->probe_error ? -1
							  : t > 10000 && t < c->two_leaders_until,
				 epoch);
		}
		if (t && t == c->health_error)
			ev__line(&e,
				 "{\"t_ns\":%lld" MS_JSON
				 ",\"type\":\"probe\",\"probe\":\"p\",\"good\":false,"
				 "\"cause\":\"wrong_response\",\"error\":\"behind\"}",
				 (long long)t);
		if (t && t == c->health_ok)
			ev__line(&e,
				 "{\"t_ns\":%lld" MS_JSON
				 ",\"type\":\"probe\",\"probe\":\"p\",\"good\":true}",
				 (long long)t);
		ev__add(&e, "n1", t / 20, c->slow_from && t >= c->slow_from ? t - 300 : t, t + 1,
			t && t == c->failure ? "fail" : "ok");
	}
	return ev__history(&e);
}

static bool is_steady(const struct steady_case *c)
{
	_cleanup_(cleanup_history) struct history *h = record_of(c);

	return judge__is_steady(h);
}

static bool ends_with_failures(int64_t end, int64_t failure)
{
	_cleanup_(cleanup_history) struct history *h =
		record_of(&(struct steady_case){.end = end, .failure = failure});

	return judge__ends_with_failures(h);
}

static void test_failures_at_the_end(void **state)
{
	(void)state;
	assert_true(ends_with_failures(24000, 23000));
	assert_false(ends_with_failures(24000, 21000));
	/* The verdict can judge this one. */
	assert_false(ends_with_failures(32000, 31000));
}

static void test_steady(void **state)
{
	static const struct steady_case cases[] = {
		{"5 s after the heal", true, 25100},
		{"before the fault", false, 9000},
		{"during the fault", false, 19000},
		{"4 s after the heal", false, 24000},
		{"a second fault has not started", false, 26000,
		 .run.faults = CUT "," CUT_OF("later", "")},
		{"a request has just failed", false, 26000, .failure = 22000},
		{"5 s after a failure", true, 27100, .failure = 22000},
		{"responses have become slow", false, 25100, .slow_from = 19000},
		{"two leaders", false, 28000, .two_leaders_until = 28000},
		{"4 s after two leaders", false, 28000, .two_leaders_until = 24000},
		{"5 s after two leaders", true, 29100, .two_leaders_until = 24000},
		{"an election", false, 26000, .epoch_change = 23000},
		{"a server did not respond", false, 26000, .probe_error = 23000},
		{"a probe has just failed", false, 26000, .health_error = 23000, .health_ok = 25000,
		 .run.more = PROBES},
		{"5 s after that", true, 28100, .health_error = 23000, .health_ok = 25000,
		 .run.more = PROBES},
		{"a probe has not run since", false, 26000, .health_ok = 9000, .run.more = PROBES},
		{"no roles", false, 26000, .run.resources = ""},
		{"an error rate that more requests would lower", false, 26000, .failure = 15000,
		 .run.expect = "\"requests.error_rate < 0.07%\""},
		{"the same with more requests", true, 29900, .failure = 15000,
		 .run.expect = "\"requests.error_rate < 0.07%\""},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		if (is_steady(&cases[i]) != cases[i].steady)
			fail_msg("%s", cases[i].name);
}

static int always(int i)
{
	return i >= 0;
}

static int until_the_fault(int i)
{
	return i < 100;
}

static int at_the_start(int i)
{
	return !i;
}

static bool calls_have_resumed(int (*packets)(int i), const char *resources)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	struct ev_record e;

	ev__run(&e, (struct ev_run){.resources = resources});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, .packets = packets});
	ev__phase(&e, 30000, "end");
	h = ev__history(&e);
	return judge__calls_have_resumed(h);
}

static void test_calls(void **state)
{
	(void)state;
	assert_true(calls_have_resumed(always, ""));
	assert_false(calls_have_resumed(until_the_fault, ""));
	assert_true(calls_have_resumed(at_the_start, ""));
	assert_true(calls_have_resumed(until_the_fault, NULL));
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_steady),
					   cmocka_unit_test(test_failures_at_the_end),
					   cmocka_unit_test(test_calls)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
