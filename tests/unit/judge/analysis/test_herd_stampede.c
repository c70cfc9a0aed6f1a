// SPDX-License-Identifier: GPL-2.0-only
/* test_herd_stampede.c: cache stampedes, and traffic that only resembles one. */
#include "unit/judge/analysis/herd.h"

static int upstream(int i)
{
	return i == 150 ? 12 : i % 50 == 0;
}

static int upstream_end(int i)
{
	return i == 152 ? 12 : i > 0 && i % 50 == 2 && i != 152;
}

static int downstream(int i)
{
	return i % 2 ? 3 : 2;
}

static void fetches(struct ev_record *e, bool keys, int n_keys)
{
	char more[32] = "";

	ev__run(e, (struct ev_run){.faults = "", .workloads = HTTP});
	bins(e, (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream, downstream,
				     NULL, NULL});
	bins(e, (struct herd_series){"n2", "n3", 8080, 100, 300, upstream, upstream, upstream_end,
				     NULL, NULL});
	for (int i = 0; i < 16; i++) {
		if (keys)
			snprintf(more, sizeof(more), ",\"key\":%d", i % n_keys);
		request(e, i, 0, 14950, 14950, 15250, "ok", more);
	}
	ev__phase(e, 30000, "end");
}

static int wait_us;

static int waits(int i)
{
	return upstream(i) * wait_us;
}

/* Twelve connections open and close within one bin of 100 ms. */
static void a_series_of_fetches_is_no_stampede(void **state)
{
	(void)state;
	for (wait_us = 5000; wait_us < 100000; wait_us += 55000) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = "", .workloads = HTTP});
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream,
					      downstream});
		bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, upstream, upstream,
					      upstream, waits});
		for (int i = 0; i < 16; i++)
			request(&e, i, 0, 14950, 14950, 15250, "ok", "");
		s = ev__until(&e, 30000, "end");
		assert_int_equal(any_contains(at(s, "herd.evidence"), "words", "open at once"),
				 wait_us > 5000);
	}
}

/* Twelve connections open at 15 s, and close at 15.2 s. Twelve slow responses come before or after that. */
static void reports_of_slow_requests_are_no_stampede(void **state)
{
	(void)state;
	for (int end_ms = 15050; end_ms < 15300; end_ms += 200) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = "{\"name\":\"slow\"}", .workloads = HTTP});
		ev__armed(&e, "slow", 14700);
		ev__cleared(&e, "slow", 16000, 5);
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream,
					      downstream});
		bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, upstream, upstream,
					      upstream_end});
		for (int i = 0; i < 100; i++)
			request(&e, i, 0, 100 * i, 100 * i, 100 * i + 5, "ok", "");
		for (int i = 100; i < 112; i++)
			request(&e, i, 0, 14750, 14750, end_ms, "ok", "");
		s = ev__until(&e, 30000, "end");
		assert_int_equal(any_contains(at(s, "herd.evidence"), "words", "open at once"),
				 end_ms > 15200);
	}
}

static int tries;

/* From 15 s on, 12 requests wait for 1.2 s, each for one fetch or for several in a row. */
static int retried(int i)
{
	return i >= 150 && i < 162 && (i - 150) % (12 / tries) == 0 ? 12 + (i == 158)
								    : upstream(i) % 12;
}

static int retried_end(int i)
{
	return i > 150 && i <= 162 ? retried(i - 12 / tries) : upstream_end(i);
}

static void retries_are_no_stampede(void **state)
{
	(void)state;
	for (tries = 1; tries <= 3; tries += 2) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = "", .workloads = HTTP});
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream,
					      downstream});
		bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, retried, retried,
					      retried_end});
		for (int i = 0; i < 13; i++)
			request(&e, i, 0, 14950, 14950, 16250, "ok", ",\"key\":0");
		s = ev__until(&e, 30000, "end");
		assert_int_equal(any_contains(at(s, "herd.evidence"), "words", "open at once"),
				 tries == 1);
	}
}

/* The requests of a closed loop come in groups. Each causes a SYN, whose connection opens 500 ms later. */
static int grouped(int i)
{
	return i >= 150 && i < 160 ? (i < 155 ? 8 : 1) : 0;
}

static int grouped_opened(int i)
{
	return grouped(i - 5);
}

static int grouped_closed(int i)
{
	return grouped(i - 15);
}

static void a_slow_handshake_hides_no_stampede(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;
	int id = 0;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .workloads = HTTP});
	bins(&e,
	     (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream, downstream});
	bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, grouped, grouped_opened,
				      grouped_closed});
	for (int i = 150; i < 165; i++)
		for (int k = 0; k < (grouped(i) ?: 1); k++)
			request(&e, id++, 0, 100 * i, 100 * i, 16550, "ok", ",\"key\":0");
	s = ev__until(&e, 30000, "end");
	assert_string_at(s, "herd.kind", "cache stampede");
}

static int parts(int i)
{
	return i == 150 ? 8 : upstream(i);
}

static int parts_end(int i)
{
	return i == 160 ? 8 : i == 152 ? 0 : upstream_end(i);
}

/* Eight fetches take a second, in which all clients wait. They are a stampede only if each client has one. */
static void the_parts_of_a_page_in_a_closed_loop(void **state)
{
	(void)state;
	for (int clients = 8; clients <= 20; clients += 12) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = "", .workloads = HTTP});
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream,
					      downstream});
		bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, parts, parts, parts_end});
		for (int i = 0; i < clients; i++)
			request(&e, i, 0, 15010, 15010, 16050, "ok", ",\"key\":0");
		s = ev__until(&e, 30000, "end");
		assert_int_equal(any_contains(at(s, "herd.evidence"), "words", "open at once"),
				 clients == 8);
	}
}

static int first_peak;

static int two_peaks(int i)
{
	return i == 150 ? 13 : i == first_peak ? 12 : 0;
}

static int two_peaks_end(int i)
{
	return two_peaks(i - 2);
}

/* An earlier peak does not make that of the fault normal: it is a cold start, or may be a stampede too. */
static void an_earlier_peak_hides_no_stampede(void **state)
{
	(void)state;
	for (first_peak = 1; first_peak < 100; first_peak += 60) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = "{\"name\":\"slow\"}", .workloads = HTTP});
		ev__armed(&e, "slow", first_peak == 1 ? 5000 : 7000);
		ev__cleared(&e, "slow", 16000, 5);
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream,
					      downstream});
		bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, two_peaks, two_peaks,
					      two_peaks_end});
		for (int i = 0; i < 100; i++)
			request(&e, i, 0, 50 * i, 50 * i, 50 * i + 5, "ok", "");
		for (int i = 100; i < 116; i++)
			request(&e, i, 0, 14950, 14950, 15250, "ok", "");
		s = ev__until(&e, 30000, "end");
		if (first_peak == 1)
			assert_string_at(s, "herd.kind", "cache stampede");
		else
			assert_true(json_is_null(at(s, "herd.kind")));
	}
}

static int at_heal, open_for;

static int deferred(int i)
{
	return i == 200 ? at_heal : i % 2 == 0 && (i < 100 || i > 210);
}

static int deferred_end(int i)
{
	return i == 200 + open_for ? at_heal : i != 200 && deferred(i);
}

/* An application without a cache calls its database 5 times a second, and none in a cut of 10 s. */
static void deferred_calls_are_no_stampede(void **state)
{
	static const struct {
		int at_heal, open_for;
		bool is_stampede;
	} cases[] = {{50, 2, false}, {150, 2, true}, {150, 0, false}};

	(void)state;
	for (size_t k = 0; k < ARRAY_SIZE(cases); k++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		at_heal = cases[k].at_heal;
		open_for = cases[k].open_for;
		ev__run(&e, (struct ev_run){.faults = "{\"name\":\"cut\"}", .workloads = HTTP});
		ev__armed(&e, "cut", 10000);
		ev__cleared(&e, "cut", 19900, 5);
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream,
					      downstream});
		bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, deferred, deferred,
					      deferred_end});
		for (int i = 0; i < 100; i++)
			request(&e, i, 0, 100 * i, 100 * i, 100 * i + 5, "ok", "");
		for (int i = 0; i < 150; i++)
			request(&e, 100 + i, 0, 19950, 19950, 20250, "ok", "");
		s = ev__until(&e, 30000, "end");
		assert_int_equal(any_contains(at(s, "herd.evidence"), "words", "open at once"),
				 cases[k].is_stampede);
	}
}

/* The requests of a workload that starts at the peak may be of a kind that is never cached. */
static void a_late_workload_is_no_stampede(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.faults = "{\"name\":\"cut\"}",
			.workloads = HTTP
			",{\"name\":\"late\",\"system\":\"http\",\"check\":\"none\",\"nodes\":[\"n1\"],"
			"\"target\":\"n2\",\"at_ns\":14900" MS_JSON "}"});
	ev__armed(&e, "cut", 14000);
	ev__cleared(&e, "cut", 16000, 5);
	bins(&e,
	     (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream, downstream});
	bins(&e,
	     (struct herd_series){"n2", "n3", 8080, 100, 300, upstream, upstream, upstream_end});
	for (int i = 0; i < 100; i++)
		request(&e, i, 0, 100 * i, 100 * i, 100 * i + 5, "ok", "");
	for (int i = 0; i < 16; i++)
		attempt(&e, "late", "request", i, 0, "null", 14950, 14950, 15250, "ok", "");
	s = ev__until(&e, 30000, "end");
	assert_false(any_contains(at(s, "herd.evidence"), "words", "open at once"));
}

static void a_cache_stampede(void **state)
{
	struct ev_record e;

	(void)state;
	for (int keys = 0; keys < 2; keys++) {
		_cleanup_json_ json_t *s = NULL;

		fetches(&e, keys, 1);
		s = ev__summary(&e);
		assert_string_at(s, "herd.kind", "cache stampede");
		assert_true(
			any_contains(at(s, "herd.evidence"), "words",
				     "n2 had 12 connections to n3:8080 open at once at +15.0 s"));
		assert_true(any_contains(at(s, "herd.evidence"), "words",
					 keys ? "requested 1 key" : "usually "));
	}
}

/* The requests were sent late, or were held until a partition between client and cache ended. */
static void the_backlog_of_the_clients_is_not_a_stampede(void **state)
{
	(void)state;
	for (int held = 0; held < 2; held++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = held ? CUT : "", .workloads = HTTP});
		if (held) {
			ev__armed(&e, "cut", 13000);
			ev__cleared(&e, "cut", 14900, 5);
		}
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream,
					      downstream});
		bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, upstream, upstream,
					      upstream_end});
		for (int i = 0, due = 13100; i < 16; i++, due += 100)
			request(&e, i, 0, due, held ? due : 14950, 15250, "ok", ",\"key\":0");
		s = ev__until(&e, 30000, "end");
		assert_false(any_contains(at(s, "herd.evidence"), "words", "open at once"));
	}
}

/* The members of an etcd cluster connect to each other, and reconnect after a heal. */
static void cluster_members_are_not_caches(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .workloads = HTTP});
	bins(&e, (struct herd_series){"n1", "n2", 2379, 100, 300, downstream, downstream,
				      downstream, NULL, NULL});
	bins(&e, (struct herd_series){"n2", "n3", 2380, 100, 300, upstream, upstream, upstream_end,
				      NULL, NULL});
	bins(&e, (struct herd_series){"n3", "n2", 2380, 100, 300, upstream, upstream, upstream_end,
				      NULL, NULL});
	s = ev__until(&e, 30000, "end");
	assert_string_at(s, "herd.kind", "none");
}

/* The origin purges the cache now and then. */
static void a_purge_hides_no_stampede(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	fetches(&e, true, 1);
	bins(&e, (struct herd_series){"n3", "n2", 80, 100, 100, upstream, upstream, upstream_end});
	s = ev__summary(&e);
	assert_null_at(s, "herd.kind");
}

/* With as many fetches as distinct keys, each key may have had only one, or all may need one object. */
static void many_keys_prove_no_stampede(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	fetches(&e, true, 16);
	s = ev__summary(&e);
	assert_null_at(s, "herd.kind");
}

/* Three workloads request four pages each. Each page has one fetch, for which four requests wait. */
static void the_keys_of_workloads_may_differ(void **state)
{
	static const char *const names[] = {"a", "b", "c"};
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;
	char key[32];

	(void)state;
#define PAGES(name)         \
	"{\"name\":\"" name \
	"\",\"system\":\"http\",\"check\":\"none\",\"nodes\":[\"n1\"],\"target\":\"n2\"}"
	ev__run(&e, (struct ev_run){.faults = "",
				    .workloads = PAGES("a") "," PAGES("b") "," PAGES("c")});
	bins(&e,
	     (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream, downstream});
	bins(&e,
	     (struct herd_series){"n2", "n3", 8080, 100, 300, upstream, upstream, upstream_end});
	for (int i = 0; i < 48; i++) {
		snprintf(key, sizeof(key), ",\"key\":%d", i % 4);
		attempt(&e, names[i % 3], "request", i, 0, "null", 14950, 14950, 15250, "ok", key);
	}
	s = ev__until(&e, 30000, "end");
	assert_string_at(s, "herd.kind", "none");
}

/* Four requests for one key cause twelve fetches. */
static void a_request_may_need_several_keys(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .workloads = HTTP});
	bins(&e,
	     (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream, downstream});
	bins(&e,
	     (struct herd_series){"n2", "n3", 8080, 100, 300, upstream, upstream, upstream_end});
	for (int i = 0; i < 4; i++)
		request(&e, i, 0, 14950, 14950, 15250, "ok", ",\"key\":0");
	s = ev__until(&e, 30000, "end");
	assert_true(json_is_null(at(s, "herd.kind")));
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

/* The bodies of writes may differ, so neither their key nor the spike proves a cache. */
static void writes_have_no_key(void **state)
{
	struct ev_record e;
	_cleanup_(cleanup_history) struct history *h = NULL;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	fetches(&e, true, 1);
	h = ev__history(&e);
	h->workloads[0].writes = true;
	s = judge__summary(h);
	assert_true(json_is_null(at(s, "herd.kind")));
}

static int one_after_another(int i)
{
	return i >= 140 && i < 152;
}

/* Each request starts a fetch for its key, and gets the old value at once. */
static void background_fetches_are_not_a_stampede(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;
	char key[32];

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .workloads = HTTP});
	bins(&e,
	     (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream, downstream});
	bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, one_after_another,
				      one_after_another, upstream_end});
	for (int i = 0, at = 14010; i < 12; i++, at += 100) {
		snprintf(key, sizeof(key), ",\"key\":%d", i);
		request(&e, i, 0, at, at, at + 1, "ok", key);
	}
	s = ev__until(&e, 30000, "end");
	assert_string_at(s, "herd.kind", "none");
}

/*
 * The connections stay in a pool afterwards. Without clients that wait, they only refilled it.
 * Without hits in the baseline, the node is no cache.
 */
static void a_stampede_on_pooled_connections(void **state)
{
	(void)state;
	for (int k = 0; k < 3; k++) {
		const bool waiting = k, hits = k < 2;
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = "", .workloads = HTTP});
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream,
					      downstream});
		bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, one_after_another,
					      one_after_another});
		ev__line(&e, "{\"t_ns\":15200" MS_JSON
			     ",\"type\":\"bins\",\"client\":\"n2\",\"server\":\"n3\","
			     "\"proto\":\"tcp\",\"port\":8080,\"start_ns\":15100" MS_JSON
			     ",\"bin_ns\":100" MS_JSON ",\"n\":1,\"data_packets\":[12]}");
		for (int i = 0, at = 5010; hits && i < 40; i++, at += 100)
			request(&e, 100 + i, 0, at, at, at + 1, "ok", ",\"key\":0");
		for (int i = 0, at = 14010; i < 12; i++, at += 100)
			request(&e, i, 0, at, at, waiting ? 15250 : at + 1, "ok", ",\"key\":0");
		s = ev__until(&e, 30000, "end");
		assert_string_at(s, "herd.kind", waiting && hits ? "cache stampede" : "none");
	}
}

static int filled(int i)
{
	return i == 152 ? 30 : 0;
}

/* A pool that refills after a partition opens many connections, but they stay open. */
static void a_refilling_pool_is_not_a_stampede(void **state)
{
	struct ev_record e;

	(void)state;
	for (int pool_only = 0; pool_only < 2; pool_only++) {
		_cleanup_json_ json_t *x = NULL;

		ev__run(&e, (struct ev_run){.faults = "", .workloads = HTTP});
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream,
					      downstream});
		bins(&e, (struct herd_series){"n2", "n1", 11211, 100, 300, filled, filled, NULL,
					      NULL, NULL});
		if (!pool_only)
			bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, upstream,
						      upstream, upstream_end});
		x = ev__until(&e, 30000, "end");
		assert_false(any_contains(at(x, "herd.evidence"), "words", "11211 open at once"));
		assert_true(any_contains(at(x, "herd.evidence"), "words", "n3:8080 open at once") ==
			    !pool_only);
	}
}

static int ten(int i)
{
	(void)i;
	return 10;
}

static int one(int i)
{
	(void)i;
	return 1;
}

/* A backend that is called for every request, even before the fault, is not a cache's origin. */
static void a_plain_proxy_is_not_a_cache(void **state)
{
	(void)state;
	for (int all = 0; all < 2; all++) {
		struct ev_record e;
		_cleanup_json_ json_t *s = NULL;

		start_with_partition(&e, NULL);
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream,
					      downstream, .packets = ten});
		bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, upstream, upstream,
					      upstream_end, .packets = all ? ten : one});
		s = ev__until(&e, 30000, "end");
		assert_true(any_contains(at(s, "herd.evidence"), "words", "n3:8080 open at once") ==
			    !all);
	}
}

static int three(int i)
{
	(void)i;
	return 3;
}

static int ten_after_the_baseline(int i)
{
	return i < 100 ? 0 : 10;
}

/* Each of its backends gets less than half of the requests, which may begin only with the fault. */
static void a_load_balancer_is_not_a_cache(void **state)
{
	(void)state;
	for (int late = 0; late < 2; late++) {
		struct ev_record e;
		_cleanup_json_ json_t *s = NULL;

		start_with_partition(&e, NULL);
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream,
					      downstream,
					      .packets = late ? ten_after_the_baseline : ten});
		bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, upstream, upstream,
					      upstream_end, .packets = three});
		bins(&e, (struct herd_series){"n2", "n1", 8080, 100, 300, one, one, one,
					      .packets = three});
		s = ev__until(&e, 30000, "end");
		assert_false(any_contains(at(s, "herd.evidence"), "words", "open at once"));
	}
}

/* Connections are persistent; waiting clients open a few more. */
static int persistent(int i)
{
	return i == 0 ? 20 : i == 150 ? 12 : 0;
}

static int evenly(int i)
{
	return 1000 + i % 2;
}

static int all_at_once(int i)
{
	return i == 150 ? 200000 : 1000;
}

/* The clients' load then shows in their bytes. If that load rose, the cache is not at fault. */
static void a_stampede_behind_persistent_connections(void **state)
{
	(void)state;
	for (int more = 0; more < 2; more++) {
		struct ev_record e;
		_cleanup_json_ json_t *s = NULL;

		ev__run(&e, (struct ev_run){.faults = "", .workloads = HTTP});
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, persistent, persistent,
					      NULL, NULL, more ? all_at_once : evenly});
		bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, upstream, upstream,
					      upstream_end});
		s = ev__until(&e, 30000, "end");
		if (more) {
			assert_string_at(s, "herd.kind", "none");
			continue;
		}
		assert_string_at(s, "herd.kind", "cache stampede");
		/* 12 in 1.1 s, against 4 in the other 26.9 s after the cold start; see forwarding_ratio() */
		assert_true(any_contains(at(s, "herd.evidence"), "words",
					 "it fetched 73 times as often"));
	}
}

static int ten_outside_the_fault(int i)
{
	return i >= 100 && i < 200 ? 0 : 10;
}

static int only_the_peak(int i)
{
	return i == 150 ? 12 : 0;
}

static int its_end(int i)
{
	return only_the_peak(i - 2);
}

/* While its usual server is silent, n2 calls one that it has never used. */
static void a_failover_is_not_a_stampede(void **state)
{
	(void)state;
	for (int cache = 0; cache < 2; cache++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start_with_partition(&e, NULL);
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream,
					      downstream, .packets = ten});
		bins(&e,
		     (struct herd_series){"n2", "n3", cache ? 11211 : 5432, 100, 300, one, one, one,
					  .packets = ten, .responses = ten_outside_the_fault});
		bins(&e, (struct herd_series){"n2", "n3", 5433, 100, 300, only_the_peak,
					      only_the_peak, its_end, .packets = only_the_peak});
		s = ev__until(&e, 30000, "end");
		assert_true(any_contains(at(s, "herd.evidence"), "words", "5433 open at once") ==
			    cache);
	}
}

static int health_check(int i)
{
	return i % 10 == 0;
}

static int healthy_outside_the_fault(int i)
{
	return health_check(i) && (i < 100 || i >= 200);
}

/* The node uses another service only for a health check, which fails in the second round. */
static void calls_after_another_failure_prove_no_stampede(void **state)
{
	(void)state;
	for (int fails = 0; fails < 2; fails++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start_with_partition(&e, NULL);
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream,
					      downstream, .packets = ten});
		bins(&e, (struct herd_series){"n2", "n1", 5432, 100, 300, health_check,
					      health_check, health_check, .packets = health_check,
					      .first_bytes = fails ? healthy_outside_the_fault
								   : health_check});
		bins(&e, (struct herd_series){"n2", "n3", 5433, 100, 300, only_the_peak,
					      only_the_peak, its_end, .packets = only_the_peak});
		s = ev__until(&e, 30000, "end");
		assert_true(any_contains(at(s, "herd.evidence"), "words", "5433 open at once") ==
			    !fails);
	}
}

static int repeatedly(int i)
{
	return i < 100 ? i % 50 == 0 : i < 200 && i % 20 == 0 ? 12 : 0;
}

static int each_end(int i)
{
	return i < 2 ? 0 : repeatedly(i - 2);
}

/* Each of them would make the others look usual. */
static void repeated_stampedes(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start_with_partition(&e, NULL);
	bins(&e,
	     (struct herd_series){"n1", "n2", 80, 100, 200, downstream, downstream, downstream});
	bins(&e,
	     (struct herd_series){"n2", "n3", 8080, 100, 200, repeatedly, repeatedly, each_end});
	s = ev__until(&e, 30000, "end");
	assert_true(any_contains(at(s, "herd.evidence"), "words", "8080 open at once"));
}

/* Each of three keys may have needed four of the twelve fetches. */
static void fragments_of_pages_prove_no_stampede(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	fetches(&e, true, 3);
	s = ev__summary(&e);
	assert_true(json_is_null(at(s, "herd.kind")));
}

static int one_page(int i)
{
	return i == 150 ? 24 : i % 50 == 0;
}

static int one_page_end(int i)
{
	return i < 8 ? 0 : one_page(i - 8);
}

/* All fetches begin at once, and none for the requests that keep arriving. */
static void a_page_may_have_many_fragments(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .workloads = HTTP});
	bins(&e,
	     (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream, downstream});
	bins(&e,
	     (struct herd_series){"n2", "n3", 8080, 100, 300, one_page, one_page, one_page_end});
	for (int ms = 14600; ms < 15800; ms += 20)
		request(&e, ms, 0, ms, ms, 15850, "ok", ",\"key\":0");
	s = ev__until(&e, 30000, "end");
	assert_null_at(s, "herd.kind");
}

static int extra_calls;

static int with_misses(int i)
{
	return 10 + (i >= 150 && i < 160) * extra_calls;
}

/* Each request calls the database, from which the server may also cache something. */
static void calls_for_each_request_hide_no_stampede(void **state)
{
	(void)state;
	for (extra_calls = 2; extra_calls <= 10; extra_calls += 8) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start_with_partition(&e, NULL);
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, .bytes = ten, .data = ten,
					      .responses = ten});
		bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, .bytes = with_misses,
					      .data = with_misses, .responses = with_misses});
		request(&e, 0, 0, 100, 100, 101, "ok", "");
		s = ev__until(&e, 30000, "end");
		assert_string_equal(json_string_value(at(s, "herd.kind")) ?: "unknown",
				    extra_calls > 2 ? "unknown" : "none");
	}
}

static bool coalesced;

/* After the first twelve fetches, four of each key follow as soon as the last have ended, or a steady stream. */
static int lasting(int i)
{
	if (i <= 150 || i > 220)
		return i == 150 ? 12 : 0;
	return i < 153 ? 0 : coalesced ? 4 * (i % 4 != 0) : 2;
}

static int lasting_end(int i)
{
	return i < 155 ? 4 * (i >= 152) : lasting(i - 3);
}

/* The first fetches may be the most by chance, and too few to show that they grow with the requests. */
static void a_lasting_stampede_may_begin_with_its_peak(void **state)
{
	(void)state;
	for (int k = 0; k < 3; k++) {
		const bool waiting = k < 2;
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;
		char key[32];

		coalesced = k == 1;
		ev__run(&e, (struct ev_run){.faults = "", .workloads = HTTP});
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream,
					      downstream});
		bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, lasting, lasting,
					      lasting_end});
		for (int i = 0; i < 16; i++) {
			snprintf(key, sizeof(key), ",\"key\":%d", i % 3);
			request(&e, i, 0, 14950, 14950, waiting ? 22000 : 15250, "ok", key);
		}
		s = ev__until(&e, 30000, "end");
		assert_int_equal(any_contains(at(s, "herd.evidence"), "words", "open at once"),
				 waiting && !coalesced);
	}
}

static void a_pool_may_hide_a_stampede(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start_with_partition(&e, NULL);
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, .bytes = downstream,
				      .packets = downstream, .data = downstream});
	bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, .bytes = upstream,
				      .packets = downstream, .data = upstream});
	for (int i = 0; i < 700; i++)
		request(&e, i, 0, i * 40, i * 40, i * 40 + 5, "ok", ",\"key\":0");
	s = ev__until(&e, 30000, "end");
	assert_true(json_is_null(at(s, "herd.kind")));
}

static int n_pooled;

static int pooled(int i)
{
	return i == 151 ? n_pooled : i % 20 == 0;
}

/* One URL needs no key. The connections stay open, and no request waits if the cache serves stale data. */
static void a_pool_may_hide_a_stampede_without_keys(void **state)
{
	(void)state;
	for (n_pooled = 1; n_pooled < 10; n_pooled += 7) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start_with_partition(&e, NULL);
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, .bytes = downstream,
					      .packets = downstream, .data = downstream});
		bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, .bytes = pooled,
					      .packets = downstream, .data = pooled});
		for (int ms = 0; ms < 28000; ms += 20)
			request(&e, ms / 20, 0, ms, ms, ms + 5, "ok", "");
		s = ev__until(&e, 30000, "end");
		assert_int_equal(json_is_null(at(s, "herd.kind")), n_pooled > 1);
	}
}

static void a_backend_on_the_same_port_hides_no_stampede(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "{\"name\":\"cut\"}",
				    .workloads = HTTP,
				    .more_nodes = ",\"n4\""});
	ev__armed(&e, "cut", 14000);
	ev__cleared(&e, "cut", 16000, 5);
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream, downstream,
				      .data = downstream});
	bins(&e, (struct herd_series){"n2", "n4", 8080, 100, 300, .data = downstream,
				      .responses = downstream});
	bins(&e, (struct herd_series){"n2", "n3", 8080, 100, 300, upstream, upstream, upstream_end,
				      .data = upstream});
	for (int i = 0; i < 16; i++)
		request(&e, i, 0, 14950, 14950, 15250, "ok", ",\"key\":0");
	s = ev__until(&e, 30000, "end");
	assert_null_at(s, "herd.kind");
}

/* Twelve fetches begin at once, while the requests for one key go on and do not wait. */
static void a_reload_in_the_background_is_no_stampede(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .workloads = HTTP});
	bins(&e,
	     (struct herd_series){"n1", "n2", 80, 100, 300, downstream, downstream, downstream});
	bins(&e,
	     (struct herd_series){"n2", "n3", 8080, 100, 300, upstream, upstream, upstream_end});
	for (int i = 0, ms = 14000; ms < 16000; i++, ms += 10)
		request(&e, i, 0, ms, ms, ms + 1, "ok", ",\"key\":0");
	s = ev__until(&e, 30000, "end");
	assert_null_at(s, "herd.kind");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_cache_stampede),
		cmocka_unit_test(a_late_workload_is_no_stampede),
		cmocka_unit_test(deferred_calls_are_no_stampede),
		cmocka_unit_test(a_series_of_fetches_is_no_stampede),
		cmocka_unit_test(retries_are_no_stampede),
		cmocka_unit_test(the_parts_of_a_page_in_a_closed_loop),
		cmocka_unit_test(a_slow_handshake_hides_no_stampede),
		cmocka_unit_test(an_earlier_peak_hides_no_stampede),
		cmocka_unit_test(reports_of_slow_requests_are_no_stampede),
		cmocka_unit_test(the_backlog_of_the_clients_is_not_a_stampede),
		cmocka_unit_test(a_load_balancer_is_not_a_cache),
		cmocka_unit_test(a_backend_on_the_same_port_hides_no_stampede),
		cmocka_unit_test(cluster_members_are_not_caches),
		cmocka_unit_test(a_purge_hides_no_stampede),
		cmocka_unit_test(many_keys_prove_no_stampede),
		cmocka_unit_test(the_keys_of_workloads_may_differ),
		cmocka_unit_test(a_request_may_need_several_keys),
		cmocka_unit_test(misses_with_several_calls_are_no_retries),
		cmocka_unit_test(writes_have_no_key),
		cmocka_unit_test(background_fetches_are_not_a_stampede),
		cmocka_unit_test(a_reload_in_the_background_is_no_stampede),
		cmocka_unit_test(a_stampede_on_pooled_connections),
		cmocka_unit_test(a_refilling_pool_is_not_a_stampede),
		cmocka_unit_test(a_plain_proxy_is_not_a_cache),
		cmocka_unit_test(a_failover_is_not_a_stampede),
		cmocka_unit_test(calls_after_another_failure_prove_no_stampede),
		cmocka_unit_test(repeated_stampedes),
		cmocka_unit_test(a_stampede_behind_persistent_connections),
		cmocka_unit_test(a_page_may_have_many_fragments),
		cmocka_unit_test(calls_for_each_request_hide_no_stampede),
		cmocka_unit_test(fragments_of_pages_prove_no_stampede),
		cmocka_unit_test(a_lasting_stampede_may_begin_with_its_peak),
		cmocka_unit_test(a_pool_may_hide_a_stampede),
		cmocka_unit_test(a_pool_may_hide_a_stampede_without_keys),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
