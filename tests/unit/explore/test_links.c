// SPDX-License-Identifier: GPL-2.0-only
/*
 * The user impact of a 3 s fault, from synthetic histories: ten requests per second, with a
 * baseline latency of 20 ms.
 */
#include "explore/links/links.h"

#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

enum { BEGIN_MS = 2000, END_MS = 5000, DURATION_MS = 9000 };

struct scenario {
	const char *name;
	int latency_ms; /* latency during the fault; 0: pending until 500 ms after its end */
	const char *outcome;
	int calls;	     /* from web to db, per request during the fault */
	bool never_recovers; /* requests do not recover after the fault */
	const char *user;
	double retries;
	bool cached;	     /* without a fault, only one request in five calls db */
	int every;	     /* above 1: only every so many requests are sent */
	int rare_latency_ms; /* a second workload sends two requests; that in the fault takes so long */
	int only;	     /* above 0: the fault affects only the first so many requests */
	bool tail;	     /* every eighth request takes 3.5 s, with or without a fault */
	bool keepalive;	     /* the calls are segments, not connections */
	bool one_ends;	     /* the first request of the fault ends 100 ms before it */
	int work_ms;	     /* the latency without a fault, if it is not 20 ms */
	bool prompt;	     /* a pending request ends 10 ms after the fault */
	int lag_ms;	     /* the fault takes effect, and ceases to, so much later */
	bool flaky;	     /* one request in ten fails, with or without a fault */
	bool route; /* only every fifth request needs db, and the one after it takes @route_ms */
	int route_ms;
	bool late_call; /* one request without a timeout begins 0.9 s into the fault */
	bool keys;	/* the route of a request is its key */
	bool exports;	/* two requests in five take @route_ms */
	double retries_at_most;
	bool spaced;   /* the retries begin in the last second of the fault */
	bool indirect; /* the fault is on a link behind db */
	bool periodic; /* the control run has the further calls too */
	bool cancels;  /* the further segments in the fault have 13 bytes, and a request has 100 */
	bool tls;      /* they have 35 bytes instead, and a request has 45 */
	int per_connection; /* a connection has this many exchanges, in the fault @calls times as many */
	bool reconnects; /* in the fault, each of those exchanges has a connection of its own instead */
	bool stops;	 /* web makes no call after the fault */
	bool cut_short; /* the heal spares the last requests three calls in all */
	int fallback; /* the calls per request from web to disk, which has none without the fault */
	bool heartbeat; /* a closed loop sends a fifth of the requests in the fault, and disk gets constant calls */
	bool pool;     /* a pool opens three connections in each second of the fault */
	bool queued;   /* six calls for each request of the fault are sent after it */
	bool gives_up; /* the failures are timeouts of the client */
	bool control;  /* the fault has no effect */
};

static void write_request(FILE *f, const struct scenario *x, int at_ms, int i)
{
	const bool affected = !x->control && (!x->route || i % 5 == 0) &&
			      at_ms >= BEGIN_MS + x->lag_ms &&
			      (at_ms < END_MS + x->lag_ms || x->never_recovers) &&
			      (!x->only || i < BEGIN_MS / 100 + x->only);
	const int end_ms = x->tail && i % 8 == 1 ? at_ms + 3500
			   : x->route_ms && (i % 5 == 1 || (x->exports && i % 5 == 2))
				   ? at_ms + x->route_ms
			   : !affected				     ? at_ms + (x->work_ms ?: 20)
			   : x->late_call && at_ms == BEGIN_MS + 900 ? END_MS + 970
			   : x->one_ends && at_ms == BEGIN_MS	     ? END_MS - 100
			   : x->latency_ms			     ? at_ms + x->latency_ms
					   : END_MS + x->work_ms + (x->prompt ? 10 : 500);

	fprintf(f,
		"{\"t_ns\":%d000000,\"type\":\"op\",\"workload\":\"visit\",\"client\":%d,\"node\":"
		"\"user\","
		"\"op\":\"request\",\"intent\":%d,\"value\":null,\"key\":%d,\"status\":%s,"
		"\"intended_ns\":%d000000,"
		"\"invoke_ns\":%d000000,\"return_ns\":%d000000,\"outcome\":\"%s\"%s}\n",
		end_ms, i % 40, i, x->keys ? i % 5 : 0,
		affected && strcmp(x->outcome, "ok") != 0 ? "502" : "200", at_ms, at_ms, end_ms,
		x->flaky && i % 10 == 0 ? "fail"
		: affected		? x->outcome
					: "ok",
		affected && x->gives_up ? ",\"cause\":\"timeout\"" : "");
}

static void write_rare_request(FILE *f, int at_ms, int latency_ms)
{
	fprintf(f,
		"{\"t_ns\":%d000000,\"type\":\"op\",\"workload\":\"pay\",\"client\":99,\"node\":\"user\","
		"\"op\":\"request\",\"intended_ns\":%d000000,\"invoke_ns\":%d000000,"
		"\"return_ns\":%d000000,\"outcome\":\"ok\"}\n",
		at_ms + latency_ms, at_ms, at_ms, at_ms + latency_ms);
}

static struct history *record(const struct scenario *x)
{
	_cleanup_free_ char *text = NULL;
	struct history *h = NULL;
	struct error err = {0};
	size_t len;
	FILE *f = open_memstream(&text, &len);

	fprintf(f,
		"{\"t_ns\":0,\"type\":\"run\",\"version\":1,\"name\":\"t\",\"seed\":1,\"duration_"
		"ns\":%d000000,"
		"\"traffic_bin_ns\":1000000000,\"nodes\":[\"user\",\"web\",\"db\",\"disk\"],\"faults\":[{"
		"\"name\":\"cut\","
		"\"parts\":[\"partition\"],\"windows\":[[%d000000,%d000000]],\"edges\":[[\"%s\","
		"\"db\"]]}],"
		"\"resources\":[],\"workloads\":[{\"name\":\"visit\",\"system\":\"http\",\"check\":"
		"\"none\","
		"\"nodes\":[\"user\"]}%s],\"expect\":[]}\n",
		DURATION_MS, BEGIN_MS, END_MS, x->indirect ? "disk" : "web",
		x->rare_latency_ms
			? ",{\"name\":\"pay\",\"system\":\"http\",\"check\":\"none\",\"nodes\":[\"user\"]}"
			: "");
	fprintf(f,
		"{\"t_ns\":%d000000,\"type\":\"fault\",\"fault\":\"cut\",\"occurrence\":0,"
		"\"event\":\"armed\"}\n",
		BEGIN_MS);
	for (int i = 1; i < DURATION_MS / 100; i += x->every ?: 1)
		if (!x->heartbeat || x->control || i < BEGIN_MS / 100 || i >= END_MS / 100 ||
		    i % 5 == 0)
			write_request(f, x, i * 100, i);
	if (x->rare_latency_ms) {
		write_rare_request(f, 100, 20);
		write_rare_request(f, BEGIN_MS + 100, x->control ? 20 : x->rare_latency_ms);
		/* With these, one request is less than 2 % of all. */
		for (int i = 0; i < 40; i++)
			write_request(f, x, BEGIN_MS + 50 * i, 100 + i);
	}
	fprintf(f,
		"{\"t_ns\":%d000000,\"type\":\"fault\",\"fault\":\"cut\",\"occurrence\":0,"
		"\"event\":\"cleared\","
		"\"hits\":{\"dropped\":9},\"edges\":[{\"from\":\"web\",\"to\":\"db\",\"matched\":9,"
		"\"matched_bytes\":0,\"dropped\":9,\"first_hit_ns\":null,\"last_hit_ns\":null}]}\n",
		END_MS);
	fprintf(f,
		"{\"t_ns\":9000000000,\"type\":\"bins\",\"client\":\"web\",\"server\":\"db\","
		"\"proto\":\"tcp\","
		"\"port\":1,\"start_ns\":0,\"bin_ns\":1000000000,\"n\":9,\"%s\":[",
		x->keepalive ? "data_packets" : "syn");
	for (int ms = 0; ms < DURATION_MS; ms += 1000) {
		const bool in_fault = (!x->control || x->periodic) &&
				      ms >= (x->spaced ? END_MS - 1000 : BEGIN_MS) && ms < END_MS;
		const int usual = x->stops && !x->control && ms >= END_MS ? 0
				  : x->cached || x->route		  ? 2
									  : 10 - !ms;
		const int spared = x->cut_short && ms == END_MS - 1000 ? 3 : 0;

		fprintf(f, "%s%d", ms ? "," : "",
			(in_fault ? (x->route ? 2 : 10) * x->calls - spared : usual) *
				(x->per_connection ?: 1));
	}
	if (x->tls)
		fprintf(f, "],\"bytes\":[405,450,%1$d,%1$d,%1$d,450,450,450,450",
			x->control ? 450 : (450 + 350) * x->calls / 2);
	if (x->per_connection)
		fprintf(f, "],\"syn\":[9,10,%1$d,%1$d,%1$d,10,10,10,10",
			x->reconnects && !x->control ? 10 * x->per_connection : 10);
	if (x->cancels)
		fprintf(f, "],\"bytes\":[900,1000,%1$d,%1$d,%1$d,1000,1000,1000,1000",
			x->control ? 1000 : 1000 + 130 * (x->calls - 1));
	if (x->pool && !x->control)
		fputs("],\"syn\":[0,0,3,3,3,0,0,0,0", f);
	if (x->queued)
		fprintf(f, "],\"bytes\":[900,1000,%1$d,%1$d,%1$d,%2$d,1000,1000,1000",
			x->control ? 1000 : 0, x->control ? 1000 : 19000);
	fputs("]}\n", f);
	if (x->heartbeat)
		fputs("{\"t_ns\":9000000000,\"type\":\"bins\",\"client\":\"web\",\"server\":\"disk\",\"proto\":\"tcp\","
		      "\"port\":1,\"start_ns\":0,\"bin_ns\":1000000000,\"n\":9,\"syn\":[9,9,9,9,9,9,9,9,9]}\n",
		      f);
	if (x->fallback && !x->control)
		fprintf(f,
			"{\"t_ns\":9000000000,\"type\":\"bins\",\"client\":\"web\",\"server\":\"disk\",\"proto\":\"tcp\","
			"\"port\":1,\"start_ns\":0,\"bin_ns\":1000000000,\"n\":5,\"syn\":[0,0,%1$d,%1$d,%1$d]}\n",
			10 * x->fallback);
	fclose(f);
	f = fmemopen(text, len, "r");
	if (history__read(f, "record", &h, &err))
		fail_msg("%s: %s", x->name, err.msg);
	fclose(f);
	return h;
}

static struct history *record_control(struct scenario x)
{
	x.control = true;
	return record(&x);
}

static void impact_is_classified(void **state)
{
	static const struct scenario cases[] = {
		{"as usual", 20, "ok", 1, false, "unaffected", 1},
		{"three times as long, but short", 60, "ok", 1, false, "unaffected", 1},
		{"slow", 400, "ok", 1, false, "slower", 1},
		{"a few long waits", 400, "ok", 0, false, "slower", 1, .route = true, .only = 20},
		{"a pause of the host", 600, "ok", 0, false, "unaffected", 1, .only = 4},
		{"errors", 10, "fail", 1, false, "errors", 1},
		{"a timeout below the fault's length", 1900, "fail", 1, false, "errors", 1},
		{"that of the client", 1900, "fail", 1, false, "unknown", 1, .gives_up = true},
		{"a timeout just below it", 2500, "fail", 1, false, "errors", 1},
		{"a cache that stops hiding calls", 10, "fail", 1, false, "errors", 1, true},
		{"no timeout", 0, "ok", 1, false, "hangs", 1},
		{"no timeout, but a closed connection", 0, "ok", 1, false, "hangs", 1,
		 .one_ends = true},
		{"errors behind repeated calls", 300, "fail", 7, false, "errors", 7},
		{"the same on one connection", 300, "fail", 7, false, "errors", 7,
		 .keepalive = true},
		{"cancellations", 300, "fail", 4, false, "errors", 1, .keepalive = true,
		 .cancels = true, .retries_at_most = 4},
		{"two attempts that are cancelled over TLS", 300, "fail", 4, false, "errors", 2,
		 .keepalive = true, .tls = true, .retries_at_most = 4},
		{"retries on the connection of their request", 300, "fail", 6, false, "errors", 6,
		 .keepalive = true, .per_connection = 1},
		{"four calls that no longer share a connection", 10, "fail", 1, false, "errors", 1,
		 .keepalive = true, .per_connection = 4, .reconnects = true, .retries_at_most = 4},
		{"the handshakes of a growing pool", 400, "ok", 4, false, "slower", 1,
		 .keepalive = true, .pool = true, .retries_at_most = 4},
		{"retries that wait in the socket", 900, "fail", 0, false, "errors", 1,
		 .keepalive = true, .queued = true, .retries_at_most = 6},
		{"errors for ever", 10, "fail", 1, true, "never came back", 1},
		{"rare requests, none in the last second", 20, "ok", 0, false, "unaffected", 1,
		 .every = 25},
		{"a rare workload that works", 20, "ok", 1, false, "unaffected", 1,
		 .rare_latency_ms = 20},
		{"a rare workload that hangs", 20, "ok", 1, false, "hangs", 1,
		 .rare_latency_ms = 3400},
		{"a rare call without a timeout", 0, "ok", 0, false, "hangs", 1, .only = 2},
		{"no timeout, and back at once", 0, "ok", 0, false, "hangs", 1, .every = 2,
		 .prompt = true},
		{"a rare call whose timeout ends after the fault", 2900, "ok", 0, false, "unknown",
		 1, .every = 2, .only = 4},
		{"one response that waits for all of the fault", 0, "ok", 0, false, "hangs", 1,
		 .only = 1},
		{"slow work after a timeout of 2 s", 3100, "ok", 1, false, "slower", 1,
		 .work_ms = 1100},
		{"slow work and no timeout", 0, "ok", 1, false, "hangs", 1, .work_ms = 1100},
		{"no call in the first third", 0, "ok", 0, false, "unknown", 1, .every = 17},
		{"errors that begin at the heal", 10, "fail", 0, false, "errors", 1,
		 .lag_ms = 3000},
		{"slow from the heal on", 400, "ok", 0, false, "slower", 1, .lag_ms = 3000},
		{"errors of its own", 20, "ok", 0, false, "unaffected", 1, .flaky = true},
		{"a few more than its own", 10, "fail", 0, false, "unknown", 1, .only = 8,
		 .flaky = true},
		{"errors on top of its own", 10, "fail", 0, false, "errors", 1, .flaky = true},
		{"one error", 300, "fail", 0, false, "unaffected", 1, .only = 1},
		{"retries on one route", 10, "fail", 5, false, "errors", 1, .route = true,
		 .retries_at_most = 4.9},
		{"the same with a fallback", 20, "ok", 5, false, "unaffected", 1, .route = true,
		 .retries_at_most = 4.9},
		{"retries on one route and one connection", 10, "fail", 5, false, "errors", 1,
		 .route = true, .keepalive = true, .indirect = true, .retries_at_most = 4.9},
		{"retries after a long backoff", 2100, "fail", 4, false, "errors", 2,
		 .spaced = true, .retries_at_most = 4},
		{"three attempts, until the heal", 300, "fail", 3, false, "errors", 2.9,
		 .cut_short = true, .retries_at_most = 3.2},
		{"a standby", 20, "ok", 1, false, "unaffected", 1, .fallback = 1},
		{"a costly fallback", 20, "ok", 1, false, "unaffected", 8, .fallback = 8},
		{"a heartbeat beside a closed loop", 499, "fail", 0, false, "errors", 1,
		 .heartbeat = true, .retries_at_most = 4.5},
		{"a periodic job", 20, "ok", 5, false, "unaffected", 1, .periodic = true},
		{"retries of slow requests", 1200, "fail", 6, false, "errors", 6, .work_ms = 1200},
		{"no timeout beside a slow route", 0, "ok", 1, false, "unknown", 1, .route = true,
		 .route_ms = 2200},
		{"no timeout beside a route that is slower than the fault", 0, "ok", 1, false,
		 "unknown", 1, .route = true, .route_ms = 4500},
		{"the same, with a key for each route", 0, "ok", 1, false, "hangs", 1,
		 .route = true, .route_ms = 4500, .keys = true},
		{"many slow requests are no hang", 10, "fail", 1, false, "errors", 1, .route = true,
		 .route_ms = 4500, .exports = true},
		{"a timeout on another route", 2200, "ok", 0, false, "unknown", 1,
		 .late_call = true},
		{"a timeout beside such a route", 900, "fail", 1, false, "errors", 1, .route = true,
		 .route_ms = 4500},
		{"only such a route", 20, "ok", 1, false, "unaffected", 1, .route = true,
		 .route_ms = 4500},
		{"slow work beside a fast route", 3100, "ok", 1, false, "unknown", 1,
		 .work_ms = 1100, .route_ms = 20},
		{"a slow tail of its own", 20, "ok", 0, false, "unaffected", 1, .tail = true},
		{"a slow tail and no timeout", 0, "ok", 0, false, "hangs", 1, .tail = true},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const struct scenario *x = &cases[i];
		_cleanup_(cleanup_history) struct history *h = record(x),
							  *control = record_control(*x);
		json_auto_t *f = link__judge(h, NULL, control, NULL);

		if (strcmp(json__text(f, "user", ""), x->user) != 0 ||
		    json__number(f, "retries", 0) != x->retries ||
		    json__number(f, "retries_at_most", 0) != x->retries_at_most)
			fail_msg("%s: %s, %g", x->name, json__text(f, "user", ""),
				 json__number(f, "retries", 0));
	}
}

static void a_silent_caller_does_not_pass(void **state)
{
	json_auto_t *passed = json_pack("{s:s}", "verdict", "pass");

	(void)state;
	for (int stops = 0; stops < 2; stops++) {
		const struct scenario x = {"worker", 20, "ok", .stops = stops};
		_cleanup_(cleanup_history) struct history *h = record(&x),
							  *control = record_control(x);
		json_auto_t *f = link__judge(h, passed, control, passed);

		assert_string_equal(json__text(f, "verdict", ""), stops ? "unknown" : "pass");
	}
}

/* Returns the summary of a sweep of one link whose trials all have the summary @trial. */
static json_t *sweep(const char *trial, const char *control, bool last_tested)
{
	static const struct scenario usual = {"usual", 20, "ok", 1, false, "", 1};
	_cleanup_(cleanup_history) struct history *h = record(&usual);
	json_auto_t *t = json_loads(trial, 0, NULL), *c = json_loads(control, 0, NULL);
	json_t *link = json_pack(
		"{s:s,s:s,s:[o,o]}", "from", "web", "to", "db", "faults", link__judge(h, t, h, c),
		last_tested ? link__judge(h, t, h, c) : link__not_tested("reset", "why"));
	json_t *summary = json_pack("{s:[o]}", "links", link);

	link__aggregate(link);
	links__decide(summary, c, NULL, NULL);
	return summary;
}

static void sweeps_use_the_verdicts_of_their_runs(void **state)
{
#define PASS "{\"verdict\":\"pass\"}"
#define EXIT                                                                                 \
	"{\"verdict\":\"pass\",\"servers\":{\"exits\":[{\"node\":\"web\",\"command\":\"w\"," \
	"\"status\":\"exit status 0\",\"at_s\":3}]}}"
#define EXITS                                                                                  \
	"{\"servers\":{\"exits\":[{\"node\":\"web\",\"status\":\"exit status 1\",\"at_s\":3}," \
	"{\"node\":\"web\",\"status\":\"exit status 1\",\"at_s\":4}]}}"
#define LOST                                                                  \
	"{\"verdict\":\"fail\",\"defaults\":[{\"expr\":\"writes.lost == 0\"," \
	"\"verdict\":\"fail\",\"found\":\"7\"}]}"
#define BASELINE(error_rate)                                                                                    \
	"{\"verdict\":\"pass\",\"phases\":[{\"window\":\"baseline\",\"requests\":30,\"error_rate\":" error_rate \
	"}]}"
	static const struct {
		const char *trial, *control;
		bool last_tested;
		const char *verdict, *first_finding;
	} cases[] = {
		{PASS, PASS, true, "pass", ""},
		{PASS, PASS, false, "unknown",
		 "Inconclusive, because the run with a reset between web and db has no verdict: why."},
		{EXIT, PASS, false, "fail",
		 "web exited after a cut between web and db began: exit status 0."},
		{EXITS, PASS, false, "fail",
		 "web exited after a cut between web and db began: exit status 1 (2 times)."},
		{EXIT, EXIT, true, "pass", ""},
		{"{\"recovery\":{\"time_s\":\"never\"}}", PASS, true, "fail",
		 "No recovery: after a cut between web and db, the service had not recovered when the trial ended."},
		{BASELINE("0.34"), BASELINE("0"), true, "unknown",
		 "Inconclusive, because the run with a cut between web and db has no verdict: more requests than usual failed before the fault."},
		{BASELINE("0.34"), BASELINE("0.3"), true, "pass", ""},
		{LOST, PASS, true, "fail",
		 "The run with a cut between web and db failed: writes.lost == 0, found 7."},
		{LOST, LOST, true, "fail", "The run without a fault failed."},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		json_auto_t *s = sweep(cases[i].trial, cases[i].control, cases[i].last_tested);
		const json_t *first = json_array_get(json_object_get(s, "findings"), 0);

		assert_string_equal(json_string_value(first) ?: "", cases[i].first_finding);
		assert_string_equal(json__text(s, "verdict", ""), cases[i].verdict);
	}
}

/* With keep-alive connections, several segments per request may be one call or several. */
static void a_range_of_retries_is_a_bound(void **state)
{
	static const struct {
		double least, most, value;
		const char *bound, *verdict;
	} cases[] = {{1, 2, 2, "at most", "pass"},
		     {2.5, 5, 2.5, "at least", "unknown"},
		     {4, 8, 4, "at least", "fail"}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		json_auto_t *control = json_loads(PASS, 0, NULL);
		json_t *link =
			json_pack("{s:s,s:s,s:[{s:s,s:s,s:s,s:f,s:f}]}", "from", "web", "to", "db",
				  "faults", "fault", "reset", "user", "errors", "verdict", "pass",
				  "retries", cases[i].least, "retries_at_most", cases[i].most);
		json_auto_t *s = json_pack("{s:[o]}", "links", link);

		link__aggregate(link);
		links__decide(s, control, NULL, NULL);
		assert_true(json__number(link, "retries", 0) == cases[i].value);
		assert_string_equal(
			json__text(json_object_get(s, "bounds"), "links[web>db].retries", ""),
			cases[i].bound);
		assert_string_equal(json__text(s, "verdict", ""), cases[i].verdict);
	}
}

static void links_are_found(void **state)
{
	static const struct scenario usual = {"usual", 20, "ok", 1, false, "", 1};
	_cleanup_(cleanup_history) struct history *h = record(&usual);
	json_auto_t *found = links__find(h, NULL);
	const json_t *link = json_array_get(json_object_get(found, "links"), 0);

	(void)state;
	assert_int_equal(json_array_size(json_object_get(found, "links")), 1);
	assert_string_equal(json__text(link, "from", ""), "web");
	assert_string_equal(json__text(link, "to", ""), "db");
	/* Servers on the users' host are not services under test. */
	json_decref(found);
	found = links__find(h, "db");
	assert_int_equal(json_array_size(json_object_get(found, "links")), 0);
}

static void a_link_with_far_less_traffic_is_bypassed(void **state)
{
	const struct scenario busy = {"busy", 20, "ok", 1, .keepalive = true};
	const struct scenario idle = {"idle", 20, "ok", 1, .keepalive = true, .cached = true};
	_cleanup_(cleanup_history) struct history *usual = record(&busy), *h = record(&idle);
	json_auto_t *link = json_pack("{s:s,s:s}", "from", "web", "to", "db");

	(void)state;
	assert_true(link__is_bypassed(link, h, usual));
	assert_false(link__is_bypassed(link, usual, usual));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(impact_is_classified),
		cmocka_unit_test(a_silent_caller_does_not_pass),
		cmocka_unit_test(sweeps_use_the_verdicts_of_their_runs),
		cmocka_unit_test(links_are_found),
		cmocka_unit_test(a_range_of_retries_is_a_bound),
		cmocka_unit_test(a_link_with_far_less_traffic_is_bypassed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
