// SPDX-License-Identifier: GPL-2.0-only
/* The recovery of a service that sheds requests with an expected status. The fault is from 10 to 12 s. */
#include "events.h"

#include "judge/verdict/compare.h"
#include "lib/algo/rng.h"
#include "lib/json.h"

#include <math.h>

struct service {
	const char *name;
	const char *
		seconds; /* for each second, the tenths of the requests that are shed; `x` is all */
	const char *verdict;
	double recovery_s;
	const char *bound; /* NULL: the time is not compared */
	int every_ms;  /* 0: a closed loop, in which the work takes 200 ms and a rejection 5 ms */
	uint64_t seed; /* 0: the rejections are evenly spaced */
};

#define HTTP(name, more)    \
	"{\"name\":\"" name \
	"\",\"system\":\"http\",\"check\":\"none\",\"nodes\":[\"n1\"],\"clients\":1" more "}"

static void start(struct ev_record *e, const char *workloads)
{
	ev__run(e, (struct ev_run){.resources = "", .workloads = workloads});
	ev__armed(e, "cut", 10000);
	ev__cleared(e, "cut", 12000, 5);
}

static void respond(struct ev_record *e, const char *workload, int ms, int took_ms, bool shed)
{
	ev__line(
		e,
		"{\"t_ns\":%1$d" MS_JSON
		",\"type\":\"op\",\"workload\":\"%4$s\",\"client\":0,\"node\":\"n1\",\"op\":\"request\","
		"\"intended_ns\":%2$d" MS_JSON ",\"invoke_ns\":%2$d" MS_JSON
		",\"return_ns\":%1$d" MS_JSON ",\"outcome\":\"ok\",\"status\":%3$d}",
		ms + took_ms, ms, shed ? 429 : 200, workload);
}

static json_t *judge(const struct service *x)
{
	struct rng rng = rng__fork(x->seed, 0);
	struct ev_record e;

	start(&e, x->every_ms ? HTTP("web", "") : HTTP("web", ",\"mode\":\"closed\""));
	for (int ms = 1, i = 0, took; ms < 30000; ms += x->every_ms ?: took, i++) {
		const int tenths = x->seconds[ms / 1000] == 'x' ? 10 : x->seconds[ms / 1000] - '0';
		const bool shed = (x->seed ? (int)rng__below(&rng, 10) : i * tenths % 10) < tenths;

		took = shed ? 5 : 200;
		respond(&e, "web", ms, took, shed);
	}
	return ev__complete(&e, 30200);
}

static void recovery_follows_the_goodput(void **state)
{
	static const struct service cases[] = {
		{"for a while", "0000000000xxxxxx00000000000000", "pass", 4, "", 50},
		{"at a low rate", "0000000000xxxxxx00000000000000", "pass", 4, "", 500},
		{"for good", "000000000033333333333333333333", "unknown", 18, "at least", 100},
		{"a relapse", "0000000000xx000000004444440000", "pass", 14, "", 50},
		{"a breaker that flaps", "0000000000xxxx0xxxx0xxxx0xxxx0", "unknown", 17,
		 "at least", 50},
		{"a tight limit, then nothing", "9999999999xxxxxxxxxxxxxxxxxxxx", "unknown", 0,
		 NULL, 50},
		{"a late token bucket", "000000005555555555555555555555", "pass", 0, "", 50},
		{"a slow start", "xxx000000033333333333333333333", "unknown", 0, NULL, 50},
		{"much later", "0000000000xx00000000000xx00000", "pass", 0, "", 50},
		{"a fixed window", "00xx000xx000xx000xx000xx000xx0", "pass", 0, "", 50},
		{"a window at the end", "000xx000xx000xx000xx000xx000xx", "pass", 0, "", 50},
		{"the last window", "000000xxxxxxxxxxxxxxxxxxxxxxxx", "unknown", 0, "at least", 50},
		{"dead before the fault", "0xxxxxxxxxxxxxxxxxxxxxxxxxxxxx", "unknown", 0, NULL, 50},
		{"never any goodput", "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxx", "unknown", 0, NULL, 50},
		{"a token bucket", "000007777777777777777777777777", "pass", 0, "", 50},
		{"a scale-up", "888888888888000000000000000000", "pass", -1, NULL, 50},
		{"a closed loop asks again", "000000000055555555555555555555", "pass", 0, ""},
		{"a closed loop gets nothing", "0000000000xxxxxx00000000000000", "pass", 4, ""},
		{"a closed loop slows down", "888888888888000000000000000000", "pass", -1, NULL},
	};

	(void)state;
	for (const struct service *x = cases; x < cases + ARRAY_SIZE(cases); x++) {
		_cleanup_json_ json_t *s = judge(x);
		const double found = json_number_value(at(s, "recovery.time_s"));
		const char *bound = json__text(at(s, "bounds"), "recovery.time_s", "");

		if (strcmp(json__text(s, "verdict", ""), x->verdict) != 0 ||
		    (x->bound &&
		     (fabs(found - x->recovery_s) > 0.5 || strcmp(bound, x->bound) != 0)))
			fail_msg("%s: %s, %s %g s", x->name, json__text(s, "verdict", ""), bound,
				 found);
	}
}

/* At an error rate of 0.2 %, more than 3 of 200 have a probability below 0.001. */
static void random_shedding_is_usual(void **state)
{
	char seconds[30];
	int wrong = 0;

	(void)state;
	for (uint64_t seed = 1; seed <= 200; seed++) {
		_cleanup_json_ json_t *s = NULL;

		memset(seconds, '1' + (int)(seed % 8), sizeof(seconds));
		s = judge(&(struct service){.seconds = seconds, .every_ms = 100, .seed = seed});
		wrong += strcmp(json__text(s, "verdict", ""), "pass") != 0 ||
			 json_number_value(at(s, "recovery.time_s")) > 1;
	}
	assert_in_range(wrong, 0, 3);
}

/* A limiter sheds every other request from 4 s on. The others are slow from then on, or from the fault. */
static void the_queue_of_a_limiter_is_no_slowdown(void **state)
{
	(void)state;
	for (int slow_ms = 4000; slow_ms <= 10000; slow_ms += 6000) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start(&e, HTTP("web", ""));
		for (int ms = 1; ms < 30000; ms += 50) {
			const bool shed = ms > 4000 && ms / 50 % 2;

			respond(&e, "web", ms, !shed && ms > slow_ms ? 800 : 5, shed);
		}
		s = ev__complete(&e, 31000);
		assert_int_equal(json_number_value(at(s, "availability.slow_s")) > 10,
				 slow_ms == 10000);
	}
}

static void workloads_may_swap_their_shares_of_a_limit(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start(&e, HTTP("a", "") "," HTTP("b", ""));
	for (int ms = 1; ms < 30000; ms += 50) {
		respond(&e, "a", ms, 5, ms < 11000);
		respond(&e, "b", ms, 5, ms > 11000);
	}
	s = ev__complete(&e, 30000);
	assert_number(s, "recovery.time_s", 0);
	assert_string_at(s, "verdict", "unknown");
}

/* Of 600 requests, @shed are shed, and the others take @took_ms. */
static struct history *shedding(int shed, int took_ms)
{
	struct ev_record e;

	start(&e, HTTP("web", ""));
	for (int i = 0; i < 600; i++)
		respond(&e, "web", 50 * i + 1, i * shed % 600 < shed ? 1 : took_ms,
			i * shed % 600 < shed);
	ev__end(&e, 30100, "complete", 0);
	return ev__history(&e);
}

static void assert_regressions(int shed_before, int took_before_ms, int expected)
{
	_cleanup_(cleanup_history) struct history *a = shedding(shed_before, took_before_ms),
						  *b = shedding(0, 80);
	_cleanup_json_ json_t *x = judge__summary(a), *y = judge__summary(b);
	_cleanup_json_ json_t *c = compare__runs(
		&(struct compare_side){(const struct history *[]){a}, (const json_t *[]){x}, 1},
		&(struct compare_side){(const struct history *[]){b}, (const json_t *[]){y}, 1});

	assert_number(c, "regressions", expected);
}

static void only_much_shedding_explains_a_lower_latency(void **state)
{
	(void)state;
	assert_regressions(420, 80, 0);
	assert_regressions(15, 5, 1);
}

/* A closed loop slows down from the start. It goes on like that, gets far slower, or stays at one level. */
static void a_trend_of_the_baseline_is_no_effect(void **state)
{
	(void)state;
	for (int factor = 0; factor <= 2; factor++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start(&e, HTTP("web", ",\"mode\":\"closed\""));
		for (int ms = 1, took; ms < 30000; ms += took) {
			took = ms < 10000 ? 20 + ms / 1500 : factor * (20 + ms / 1500) ?: 38;
			respond(&e, "web", ms, took, false);
		}
		s = ev__complete(&e, 30300);
		assert_string_at(s, "verdict", factor == 1 ? "unknown" : "fail");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(recovery_follows_the_goodput),
		cmocka_unit_test(random_shedding_is_usual),
		cmocka_unit_test(the_queue_of_a_limiter_is_no_slowdown),
		cmocka_unit_test(workloads_may_swap_their_shares_of_a_limit),
		cmocka_unit_test(only_much_shedding_explains_a_lower_latency),
		cmocka_unit_test(a_trend_of_the_baseline_is_no_effect),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
