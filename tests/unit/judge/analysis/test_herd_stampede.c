// SPDX-License-Identifier: GPL-2.0-only
/* test_herd_stampede.c: cache stampedes, and traffic that only resembles one. */
#include "unit/judge/analysis/herd.h"

/*
 * n2 gets 40 requests per second, and calls n3:8080. A delay lasts from 10 to 20 s. At 15 s, n2 makes
 * FETCHES more calls. A member that is 0 has the value of a plain stampede.
 */
enum { FETCHES = 20, PEAK = 150, BINS = 300 };

static struct stampede_case {
	const char *name, *kind; /* NULL: unknown */
	int usual_per_s;	 /* calls */
	int same_url, identical; /* at the peak; -1: the calls are not read */
	int wait_ms;		 /* of the requests at the peak; -1: there are none */
	int other_port;		 /* of n4, which n2 calls for each request */
	int failed_from_ms;	 /* until the peak, all requests fail */
	bool fault_on_other;	 /* the delay acts on n4, not on n3 */
	bool no_burst;		 /* the reads in flight are the usual calls */
	bool is_peer;		 /* n3 calls n2 too */
	bool writes, late;	 /* the workload of the requests at the peak */
	bool no_workload, busy;
	bool follows;	      /* after the peak, it makes a call for each request */
	bool long_polls;      /* as many are in flight in the baseline */
	bool fault_on_client; /* the delay acts on n1 */
	bool is_worker;	      /* n2 gets no requests */
	int burst;	      /* calls at the peak */
	bool many_keys;	      /* each request at the peak has its own */
	int spread;	      /* the calls of the peak are spread over this many bins */
	int cold_start;	      /* more calls at 3 s */
} now;

static int requests(int i)
{
	(void)i;
	return 4;
}

static int calls(int i)
{
	const int usual = (i + 1) * now.usual_per_s / 10 - i * now.usual_per_s / 10;

	if (now.follows && i > PEAK)
		return requests(i);
	if (now.spread)
		return usual + (i >= PEAK && i < PEAK + now.spread && i % 4 == 0);
	if (i == PEAK && !now.no_burst)
		return usual + (now.burst ?: FETCHES);
	return usual + (i == 30 ? now.cold_start : 0);
}

static int same_url(int i)
{
	return i == PEAK ? now.same_url ?: FETCHES : !!calls(i);
}

static int identical(int i)
{
	return i == PEAK || (i == 50 && now.long_polls) ? now.identical ?: FETCHES : !!calls(i);
}

static void traffic(struct ev_record *e)
{
	bins(e, (struct herd_series){"n1", now.is_worker ? "n4" : "n2", 80, 100, BINS,
				     .packets = requests, .data = requests, .responses = requests});
	bins(e, (struct herd_series){"n2", "n3", 8080, 100, BINS, .packets = calls, .data = calls,
				     .responses = calls, .gets = now.same_url < 0 ? NULL : calls,
				     .same_url = now.same_url < 0 ? NULL : same_url,
				     .identical = now.identical < 0 ? NULL : identical});
	if (now.other_port)
		bins(e, (struct herd_series){"n2", "n4", now.other_port, 100, BINS,
					     .packets = requests, .data = requests,
					     .responses = requests});
	if (now.is_peer)
		bins(e, (struct herd_series){"n3", "n2", 8080, 100, 1, .packets = requests,
					     .data = requests, .responses = requests});
}

static void workloads(struct ev_record *e)
{
	const int wait_ms = now.wait_ms ?: 300;

	for (int i = 0; i < 1200; i++)
		request(e, i, 0, 25 * i, 25 * i, 25 * i + 1,
			now.failed_from_ms && 25 * i >= now.failed_from_ms && i < 600 ? "fail"
										      : "ok",
			"");
	for (int i = 0; i < FETCHES && now.busy; i++)
		request(e, 2000 + i, 0, 15000 + 5 * i, 15000 + 5 * i, 15002 + 5 * i, "ok", "");
	for (int i = 0; i < FETCHES && wait_ms > 0; i++) {
		_cleanup_free_ char *key = xasprintf(",\"key\":%d", now.many_keys ? i : 0);

		attempt(e, "peak", "request", i, 0, "null", 15200 - wait_ms, 15200 - wait_ms, 15250,
			"ok", key);
	}
}

static void check(struct stampede_case c)
{
	_cleanup_free_ char *faults = xasprintf("{\"name\":\"slow\",\"edges\":[[\"%s\",\"n2\"]]}",
						c.fault_on_client  ? "n1"
						: c.fault_on_other ? "n4"
								   : "n3");
	_cleanup_free_ char *both = xasprintf(
		HTTP
		",{\"name\":\"peak\",\"system\":\"http\",\"check\":\"none\",\"nodes\":[\"n1\"]%s%s}",
		c.writes ? ",\"writes\":true" : "", c.late ? ",\"at_ns\":14000" MS_JSON : "");
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;
	const char *kind;

	now = c;
	ev__run(&e, (struct ev_run){.more_nodes = ",\"n4\"",
				    .faults = faults,
				    .workloads = c.no_workload ? "" : both});
	ev__armed(&e, "slow", 10000);
	ev__cleared(&e, "slow", 20000, 5);
	traffic(&e);
	if (!c.no_workload)
		workloads(&e);
	s = ev__until(&e, 30000, "end");
	kind = json_string_value(at(s, "herd.kind")) ?: "unknown";
	if (strcmp(kind, c.kind ?: "unknown") != 0)
		fail_msg("%s: the kind is %s", c.name, kind);
	if (!c.kind && !c.identical && c.usual_per_s < 20)
		assert_true(any_contains(at(s, "findings"), NULL,
					 "Load: n2 had 20 identical requests"));
}

#define CHECK(...) check((struct stampede_case){__VA_ARGS__})
#define STAMPEDE "cache stampede"

static void identical_reads_prove_a_stampede(void **state)
{
	(void)state;
	CHECK("an idle origin", STAMPEDE);
	CHECK("a few misses", STAMPEDE, .usual_per_s = 5);
	CHECK("one URL for many keys", STAMPEDE, .many_keys = true);
	CHECK("SQL", STAMPEDE, .same_url = -1);
	CHECK("an origin that purges the cache", STAMPEDE, .is_peer = true);
	CHECK("another backend for each request", STAMPEDE, .other_port = 5432);
	CHECK("a fault on Redis", STAMPEDE, .other_port = 6379, .fault_on_other = true);
}

static void distinct_urls_rule_it_out(void **state)
{
	(void)state;
	CHECK("one fetch of each object", "none", .same_url = 1, .identical = 1);
	CHECK("one of each worker", "none", .same_url = 4, .identical = 4);
	CHECK("a proxy with a slow backend", "none", .usual_per_s = 40, .no_burst = true);
	CHECK("steady calls of another form", "none", .usual_per_s = 5, .no_burst = true,
	      .same_url = -1, .identical = -1);
	CHECK("replication", "none", .is_peer = true, .same_url = -1, .identical = -1);
}

static void all_else_is_unknown(void **state)
{
	(void)state;
	CHECK("different headers", NULL, .identical = 1);
	CHECK("calls of another form", NULL, .same_url = -1, .identical = -1);
	CHECK("a proxy with a burst", NULL, .usual_per_s = 40);
	CHECK("the same with SQL", NULL, .usual_per_s = 40, .same_url = -1);
	CHECK("the usual calls are slow", NULL, .usual_per_s = 5, .no_burst = true);
	CHECK("they have waited for long", NULL, .usual_per_s = 5, .wait_ms = 4000);
	CHECK("those of failed requests come late", NULL, .usual_per_s = 5,
	      .failed_from_ms = 11000);
	CHECK("clients other than chaos's", NULL, .no_workload = true);
	CHECK("a worker", NULL, .is_worker = true, .other_port = 6379, .same_url = -1,
	      .identical = -1);
	CHECK("a larger burst in the baseline", NULL, .cold_start = 300);
	CHECK("SQL for many tenants", NULL, .same_url = -1, .many_keys = true);
	CHECK("a few slow calls of another form", NULL, .same_url = -1, .identical = -1,
	      .spread = 30);
	CHECK("each usual call is hedged", NULL, .usual_per_s = 10, .wait_ms = 850,
	      .identical = 22);
	CHECK("two for each request", NULL, .identical = 2 * FETCHES, .burst = 2 * FETCHES);
	CHECK("long polls", NULL, .long_polls = true);
	CHECK("the requests wait for the network", NULL, .fault_on_client = true);
	CHECK("a leader that has become a follower", NULL, .follows = true);
	CHECK("among many other calls", NULL, .usual_per_s = 320, .same_url = -1);
	CHECK("a failover", NULL, .other_port = 5432, .fault_on_other = true);
	CHECK("a standby in a pool", NULL, .other_port = 8080);
	CHECK("background work", NULL, .wait_ms = -1);
	CHECK("the same beside many brief requests", NULL, .wait_ms = -1, .busy = true);
	CHECK("writes", NULL, .writes = true);
	CHECK("a new kind of request", NULL, .late = true);
}

static int calls_in_cut;

static int misses(int i)
{
	return i >= 100 && i < 200 ? 0 : i % 2;
}

static int lookups(int i)
{
	return i >= 100 && i < 200 ? 2 * calls_in_cut : misses(i);
}

static int two(int i)
{
	(void)i;
	return 2;
}

/* A cache has kept three of four requests from n3. Without it, each makes a few calls, or many. */
static void misses_with_several_calls_are_no_retries(void **state)
{
	(void)state;
	for (calls_in_cut = 3; calls_in_cut <= 9; calls_in_cut += 6) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.workloads = HTTP});
		ev__armed(&e, "cut", 10000);
		ev__cleared(&e, "cut", 20000, 5);
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, two, two, two, .data = two,
					      .responses = two});
		bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, lookups, misses, misses,
					      .data = misses, .responses = misses});
		for (int i = 0; i < 600; i++)
			request(&e, i, 0, 50 * i, 50 * i, 50 * i + 5,
				i >= 200 && i < 400 ? "fail" : "ok", "");
		s = ev__until(&e, 30000, "end");
		assert_false(any_contains(at(s, "findings"), NULL, "Retry storm"));
		assert_null_at(s, "herd.kind");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(identical_reads_prove_a_stampede),
		cmocka_unit_test(distinct_urls_rule_it_out),
		cmocka_unit_test(all_else_is_unknown),
		cmocka_unit_test(misses_with_several_calls_are_no_retries),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
