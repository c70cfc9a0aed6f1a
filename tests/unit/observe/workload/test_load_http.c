// SPDX-License-Identifier: GPL-2.0-only
/*
 * A workload's HTTP clients against a server whose responses are valid, malformed, slow or missing.
 */
#include "unit/observe/live.h"
#include "start.h"
#include "web.h"
#include "systems/transport/http.h"

#define OK_RESPONSE "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"
#define MS NS_PER_MS

/* --- a workload and its record --------------------------------------------------------------- */

static struct {
	char url[128];
	struct load_instance instance;
	struct load_config cfg;
} client;

static int setup_client(void **state)
{
	memset(&client, 0, sizeof(client));
	if (setup(state))
		return -1;
	client.instance = (struct load_instance){.node = "n1", .netns_fd = env.netns};
	client.cfg = (struct load_config){
		.w = {.name = (char *)"web",
		      .system = (char *)"http",
		      .clients = 1,
		      .mode = LOAD_CLOSED,
		      .timeout_ns = 5 * NS_PER_S,
		      .retry = {.delay_ns = 10 * MS,
				.base_ns = 5 * MS,
				.cap_ns = 20 * MS,
				.attempts = 4},
		      .http = {.url = client.url, .keys = 1}},
		.instances = &client.instance,
		.n_instances = 1,
		.seed = 42,
	};
	statuses__add(&client.cfg.w.http.expected, 200, 299);
	return 0;
}

static void set_url(const struct web *w, const char *path)
{
	snprintf(client.url, sizeof(client.url), "http://127.0.0.1:%u%s", w->port, path);
}

/* Runs until @attempts attempts have completed. Returns all of them, in order of completion. */
static json_t *run(uint64_t attempts)
{
	int64_t end = clock__now() + 20 * NS_PER_S;
	struct load_counts c = {0};
	struct load *l = NULL;

	if (open_and_start(&client.cfg, env.journal, &l, &env.err))
		fail_msg("%s", env.err.msg);
	while (c.attempted < attempts && clock__now() < end) {
		usleep(1000);
		load__counts(l, 0, &c);
	}
	load__stop(l);
	load__free(l);
	assert_true(c.attempted >= attempts);
	return events("op");
}

/* The same in a new record, against the server @w. */
static json_t *run_against(struct web *w, uint64_t attempts)
{
	json_t *all;

	unlink(env.path);
	journal__free(env.journal);
	assert_int_equal(0, begin_record());
	web__start(w);
	set_url(w, "/");
	all = run(attempts);
	web__end(w);
	return all;
}

/* The first attempt of a logical request has no number. */
static json_int_t attempt_of(const json_t *o)
{
	return json_object_get(o, "attempt") ? num(o, "attempt") : 0;
}

/* Returns a counter of the "load" event. */
static json_int_t load_counter(const char *key)
{
	json_t *loads = events("load");
	json_int_t n = num(json_array_get(loads, 0), key);

	json_decref(loads);
	return n;
}

/* Asserts that every attempt has this outcome and error. */
static void assert_all(const json_t *all, const char *outcome, const char *error)
{
	const json_t *o;
	size_t i;

	json_array_foreach(all, i, o) {
		assert_string_equal(str(o, "outcome"), outcome);
		assert_string_equal(str(o, "error"), error);
	}
}

static void test_responses(void **state)
{
	struct web w = {.response = OK_RESPONSE};
	struct http_header headers[] = {{.name = (char *)"X-Test", .value = (char *)"yes"}};
	json_t *all, *o;
	size_t i;

	(void)state;
	web__start(&w);
	set_url(&w, "/item/${key}?a=${key}");
	client.cfg.w.http.keys = 5;
	client.cfg.w.http.method = (char *)"PUT";
	client.cfg.w.http.options.headers = headers;
	client.cfg.w.http.options.n_headers = 1;
	client.cfg.w.http.body = (char *)"v=${key}";
	all = run(20);
	web__end(&w);
	json_array_foreach(all, i, o) {
		assert_string_equal(str(o, "op"), "request");
		assert_string_equal(str(o, "outcome"), "ok");
		assert_int_equal(num(o, "status"), 200);
		assert_in_range(num(o, "key"), 0, 4);
		assert_int_equal(num(o, "intent"), i);
		assert_int_equal(json_is_true(json_object_get(o, "conn")), i == 0);
		assert_true(num(o, "intended_ns") <= num(o, "invoke_ns"));
		assert_true(num(o, "invoke_ns") < num(o, "return_ns"));
	}
	assert_int_equal(w.accepted, 1); /* the connection is reused */
	o = json_array_get(all, 0);
	{
		char want[64];

		snprintf(want, sizeof(want), "PUT /item/%d?a=%d HTTP/1.1\r\n", (int)num(o, "key"),
			 (int)num(o, "key"));
		assert_ptr_equal(strstr(w.first, want), w.first);
		snprintf(want, sizeof(want), "\r\n\r\nv=%d", (int)num(o, "key"));
		assert_non_null(strstr(w.first, want));
		assert_non_null(strstr(w.first, "\r\nX-Test: yes\r\n"));
	}
	assert_int_equal(load_counter("intents"), json_array_size(all));
	json_decref(all);
}

/* Each client has a connection of its own. */
static void test_connections(void **state)
{
	struct web w = {.response = OK_RESPONSE};

	(void)state;
	client.cfg.w.clients = 50;
	client.cfg.w.think_ns = 5 * MS;
	json_decref(run_against(&w, 400));
	assert_int_equal(w.accepted, 50);
	assert_int_equal(w.peak_connections, 50);
}

static void test_connection_per_attempt(void **state)
{
	struct web w = {.response = OK_RESPONSE};
	json_t *all, *o;
	size_t i;

	(void)state;
	client.cfg.w.connection_per_attempt = true;
	all = run_against(&w, 20);
	json_array_foreach(all, i, o)
		assert_true(json_is_true(json_object_get(o, "conn")));
	assert_int_equal(w.accepted, json_array_size(all));
	json_decref(all);
}

/*
 * The server closes each connection after one response. The next attempt reconnects, and records
 * that.
 */
static void test_reconnects(void **state)
{
	struct web w = {.behaviour = WEB_NO_KEEPALIVE, .response = OK_RESPONSE};
	json_t *all, *o;
	size_t i;

	(void)state;
	client.cfg.w.think_ns = 20 * MS;
	all = run_against(&w, 10);
	json_array_foreach(all, i, o)
		assert_true(json_is_true(json_object_get(o, "conn")));
	json_decref(all);
}

/* If the connection closes after a request was sent, the same attempt does not resend it. */
static void test_not_resent(void **state)
{
	struct web w = {.behaviour = WEB_DROP_EVERY_SECOND, .response = OK_RESPONSE};
	json_t *all, *o;
	size_t i;

	(void)state;
	client.cfg.w.think_ns = 5 * MS;
	all = run_against(&w, 22); /* the last ones may be cut short by the stop */
	json_array_foreach(all, i, o) {
		if (i == 20)
			break;
		assert_string_equal(str(o, "outcome"), i % 2 ? "unknown" : "ok");
		if (i % 2)
			assert_string_equal(str(o, "error"), "the server closed the connection");
	}
	json_decref(all);
}

static void test_status(void **state)
{
	struct web w = {.response = "HTTP/1.1 503 No\r\nContent-Length: 0\r\n\r\n"}, same = w;
	json_t *all;

	(void)state;
	client.cfg.w.think_ns = MS;
	all = run_against(&w, 5);
	assert_all(all, "fail", "status 503");
	assert_int_equal(num(json_array_get(all, 0), "status"), 503);
	json_decref(all);
	client.cfg.w.http.expected = (struct statuses){0};
	statuses__add(&client.cfg.w.http.expected, 500, 503);
	all = run_against(&same, 5);
	assert_all(all, "ok", "(none)");
	json_decref(all);
}

/* After a malformed response, the request may have taken effect, so its outcome is unknown. */
static void test_garbage(void **state)
{
	static const struct {
		enum behaviour behaviour;
		const char *response, *outcome, *error;
	} cases[] = {
		{WEB_RESPOND, "\x01\x02 garbage \r\n\r\n\xff\xfe", "unknown", "malformed response"},
		{WEB_RESPOND, "HTTP/1.1 banana\r\n\r\n", "unknown", "malformed response"},
		{WEB_RESPOND, "HTTP/1.1 200 OK\r\nContent-Length: -7\r\n\r\n", "unknown",
		 "malformed response"},
		{WEB_HANG_UP, NULL, "unknown", "the server closed the connection"},
		{WEB_NO_KEEPALIVE, "HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nab", "unknown",
		 "the server closed the connection"},
		{WEB_NO_KEEPALIVE, "HTTP/1.1 200 OK\r\nServer: a\r\n", "unknown",
		 "the server closed the connection"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct web w = {.behaviour = cases[i].behaviour, .response = cases[i].response};
		json_t *all;

		client.cfg.w.think_ns = MS;
		client.cfg.w.connection_per_attempt = true;
		all = run_against(&w, 3);
		assert_all(all, cases[i].outcome, cases[i].error);
		json_decref(all);
	}
}

/* If the response never starts or never ends, the attempt times out with an unknown outcome. */
static void test_timeouts(void **state)
{
	static const char endless[] =
		"HTTP/1.1 200 OK\r\nContent-Length: 100000000\r\n\r\nabcdefgh";
	static const struct {
		enum behaviour behaviour;
		const char *response;
	} cases[] = {
		{WEB_SILENT, NULL}, {WEB_DRIP, "HTTP/1.1 200 OK\r\n\r\n"}, {WEB_RESPOND, endless}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct web w = {.behaviour = cases[i].behaviour, .response = cases[i].response};
		json_t *all, *o;
		size_t k;

		client.cfg.w.think_ns = MS;
		client.cfg.w.clients = 5;
		client.cfg.w.timeout_ns = 30 * MS;
		all = run_against(&w, 10);
		assert_all(all, "unknown", "no response within the timeout");
		json_array_foreach(all, k, o)
			assert_true(num(o, "return_ns") - num(o, "invoke_ns") >= 30 * MS);
		json_decref(all);
	}
}

/* If the connection is refused, the request certainly had no effect. */
static void test_connection_refused(void **state)
{
	struct web w = {.behaviour = WEB_CLOSE};
	json_t *all;

	(void)state;
	web__start(&w);
	web__end(&w);
	set_url(&w, "/");
	client.cfg.w.think_ns = MS;
	all = run(3);
	assert_all(all, "fail", "Connection refused");
	assert_true(json_is_true(json_object_get(json_array_get(all, 0), "conn")));
	json_decref(all);
}

/* Stopping takes a bounded time, whatever the clients are doing. */
static void test_stop(void **state)
{
	struct web w = {.behaviour = WEB_SILENT};
	struct load *l = NULL;
	int64_t before;

	(void)state;
	web__start(&w);
	set_url(&w, "/");
	client.cfg.w.clients = 20;
	client.cfg.w.timeout_ns = 100 * MS;
	client.cfg.w.retry.policy = RETRY_FIXED;
	client.cfg.w.retry.delay_ns = 3600 * NS_PER_S; /* they would wait an hour */
	assert_int_equal(0, open_and_start(&client.cfg, env.journal, &l, &env.err));
	while (w.accepted < 20)
		usleep(1000);
	before = clock__now();
	load__stop(l);
	assert_true(clock__now() - before < 60 * NS_PER_S);
	load__stop(l); /* it is idempotent */
	load__free(l);
	web__end(&w);
}

/* Killed clients may have unrecorded operations. The failure is still reported after the stop. */
static void test_killed(void **state)
{
	struct web w = {.response = OK_RESPONSE};
	struct load *l = NULL;
	char command[64], how[64];

	(void)state;
	web__start(&w);
	set_url(&w, "/");
	assert_int_equal(0, open_and_start(&client.cfg, env.journal, &l, &env.err));
	while (!w.accepted)
		usleep(1000);
	assert_null(load__has_failed(l, how, sizeof(how)));
	snprintf(command, sizeof(command), "pkill -KILL -x -P %d chaos-client", getpid());
	assert_int_equal(system(command), 0);
	load__stop(l);
	assert_string_equal(load__has_failed(l, how, sizeof(how)), "n1");
	load__free(l);
	assert_int_equal(0, open_and_start(&client.cfg, env.journal, &l, &env.err));
	load__stop(l);
	assert_null(load__has_failed(l, how, sizeof(how)));
	load__free(l);
	web__end(&w);
}

/*
 * No client sends a request before all client processes have started. Here the last one fails to
 * start.
 */
static void test_begin_together(void **state)
{
	struct web w = {.response = OK_RESPONSE};
	struct load_instance instance_list[31];
	struct load *l = NULL;

	(void)state;
	web__start(&w);
	set_url(&w, "/");
	for (size_t i = 0; i < ARRAY_SIZE(instance_list); i++)
		instance_list[i] = client.instance;
	instance_list[30].netns_fd = 99999;
	client.cfg.instances = instance_list;
	client.cfg.n_instances = client.cfg.w.clients = ARRAY_SIZE(instance_list);
	assert_int_equal(-EBADF, open_and_start(&client.cfg, env.journal, &l, &env.err));
	web__end(&w);
	assert_int_equal(w.accepted, 0);
}

/* Retries respect the delay and the attempt limit of their policy. */
static void test_retries(void **state)
{
	static const int64_t waits[RETRY_POLICIES][3] = {
		[RETRY_FIXED] = {10 * MS, 10 * MS, 10 * MS},
		[RETRY_EXPONENTIAL] = {5 * MS, 10 * MS, 20 * MS},
	};

	(void)state;
	for (int policy = RETRY_NONE; policy <= RETRY_FULL_JITTER; policy++) {
		struct web w = {.response = "HTTP/1.1 500 Oh\r\nContent-Length: 0\r\n\r\n"};
		int64_t last = 0, request_id = -1;
		json_t *all, *o;
		int attempt = 0;
		size_t i;

		client.cfg.w.think_ns = MS;
		client.cfg.w.retry.policy = (enum retry_policy)policy;
		all = run_against(&w, 10);
		json_array_foreach(all, i, o) {
			if (num(o, "intent") == request_id) {
				attempt++;
				assert_true(num(o, "invoke_ns") - last >=
					    waits[policy][attempt - 1]);
			} else {
				assert_int_equal(attempt,
						 request_id < 0 || policy == RETRY_NONE ? 0 : 3);
				attempt = 0;
				request_id = num(o, "intent");
			}
			assert_int_equal(attempt_of(o), attempt);
			assert_true(attempt < 4);
			last = num(o, "return_ns");
		}
		assert_true(load_counter("exhausted") >= (policy == RETRY_NONE ? 0 : 2));
		json_decref(all);
	}
}

static void test_budget(void **state)
{
	struct web w = {.response = "HTTP/1.1 500 Oh\r\nContent-Length: 0\r\n\r\n"};
	json_int_t requests = 0, retries = 0;
	json_t *all, *o;
	size_t i;

	(void)state;
	client.cfg.w.clients = 10;
	client.cfg.w.think_ns = MS;
	client.cfg.w.retry.policy = RETRY_IMMEDIATE;
	client.cfg.w.retry.budget = 0.25;
	all = run_against(&w, 400);
	json_array_foreach(all, i, o) {
		requests += attempt_of(o) == 0;
		retries += attempt_of(o) > 0;
		/* requests that are still in flight have also added to the budget */
		assert_true(retries * 4 <= requests + 10);
	}
	assert_true(retries * 4 >= requests - 40 - 10 * 4);
	assert_true(load_counter("over_budget") > 0);
	json_decref(all);
}

/*
 * In an open loop, every scheduled operation is recorded with its scheduled time, whether or not it
 * was sent.
 */
static void test_open_loop(void **state)
{
	struct web w = {.behaviour = WEB_SILENT};
	int64_t first = INT64_MAX, last = 0, late = 0, n = 0;
	bool *seen = calloc(100000, sizeof(*seen));
	json_t *all, *o;
	size_t i;

	(void)state;
	assert_non_null(seen);
	client.cfg.w.mode = LOAD_OPEN;
	client.cfg.w.rate_per_s = 500;
	client.cfg.w.clients = 2;
	client.cfg.w.timeout_ns = 20 * MS;
	all = run_against(&w, 100);
	json_array_foreach(all, i, o) {
		int64_t t = num(o, "intended_ns");

		assert_in_range(num(o, "intent"), 0, 99999);
		assert_false(seen[num(o, "intent")]);
		seen[num(o, "intent")] = true;
		first = t < first ? t : first;
		last = t > last ? t : last;
		n++;
		if (!json_is_null(json_object_get(o, "invoke_ns")))
			continue;
		assert_string_equal(str(o, "outcome"), "fail");
		late++;
	}
	/* They are 2 ms apart, and none is missing, even of those that still waited at the end. */
	assert_int_equal(n, (last - first + MS) / (2 * MS) + 1);
	assert_true(late > n / 2);
	assert_int_equal(load_counter("late"), late);
	assert_int_equal(load_counter("attempts"), n - late);
	json_decref(all);
	free(seen);
}

/* Probes and custom systems use another client than the workload. */
static void test_cut_headers_in_transport(void **state)
{
	struct web w = {.behaviour = WEB_NO_KEEPALIVE,
			.response = "HTTP/1.1 200 OK\r\nServer: x\r\n"};
	struct http h;

	(void)state;
	web__start(&w);
	set_url(&w, "/");
	http__init(&h, 100);
	assert_int_equal(http__request(&h, client.url, NULL, clock__now() + 60 * NS_PER_S),
			 -ECONNRESET);
	http__reset(&h);
	web__end(&w);
}

/* The stop does not cut short the wait for a client, while few attempts have failed. */
static void test_backlog_at_stop(void **state)
{
	struct web w = {.behaviour = WEB_SILENT};
	size_t i, unsent = 0;
	json_t *all, *o;

	(void)state;
	client.cfg.w.mode = LOAD_OPEN;
	client.cfg.w.rate_per_s = 20;
	client.cfg.w.timeout_ns = 500 * MS;
	all = run_against(&w, 1);
	json_array_foreach(all, i, o) {
		if (!json_is_null(json_object_get(o, "invoke_ns")))
			continue;
		assert_true(num(o, "return_ns") - num(o, "intended_ns") >= 500 * MS);
		unsent++;
	}
	assert_true(unsent > 0);
	json_decref(all);
}

/* The server never responds, so each request needs a client of its own, until the limit. */
static void test_clients_are_added(void **state)
{
	struct web w = {.behaviour = WEB_SILENT};
	json_int_t highest = 0, unsent = 0;
	json_t *all, *o;
	size_t i;

	(void)state;
	client.cfg.w.mode = LOAD_OPEN;
	client.cfg.w.rate_per_s = 100;
	client.cfg.w.max_clients = 8;
	client.cfg.w.timeout_ns = 300 * MS;
	all = run_against(&w, 40);
	json_array_foreach(all, i, o) {
		highest = num(o, "client") > highest ? num(o, "client") : highest;
		unsent += json_is_null(json_object_get(o, "invoke_ns"));
	}
	assert_int_equal(highest, 7);
	assert_true(unsent > 0);
	json_decref(all);
}

#define with_client(test) cmocka_unit_test_setup_teardown(test, setup_client, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		with_client(test_responses),
		with_client(test_connections),
		with_client(test_connection_per_attempt),
		with_client(test_reconnects),
		with_client(test_not_resent),
		with_client(test_status),
		with_client(test_garbage),
		with_client(test_timeouts),
		with_client(test_connection_refused),
		with_client(test_stop),
		with_client(test_killed),
		with_client(test_begin_together),
		with_client(test_retries),
		with_client(test_budget),
		with_client(test_open_loop),
		with_client(test_cut_headers_in_transport),
		with_client(test_backlog_at_stop),
		with_client(test_clients_are_added),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
