// SPDX-License-Identifier: GPL-2.0-only
/* test_merge.c: merging the records of several nodes neither loses nor duplicates any count. */
#include "lib/algo/rng.h"
#include "judge/judge.h"
#include "record/reader/history.h"
#include "report/report.h"
#include "unit/report/fixture.h"

/* Hits are summed, the first hit is the earliest, edges are united, and phases are written once. */
static void faults_are_summed(void **state)
{
	static const char hit[] = "{\"t_ns\":%d" MS_JSON ",\"type\":\"fault\",\"fault\":\"cut\","
				  "\"occurrence\":0,\"event\":\"first_hit\"}";
	_cleanup_(cleanup_history) struct history *h = NULL;
	_cleanup_json_ json_t *summary = NULL;
	struct fixture s;
	struct ev_record e;

	(void)state;
	fixture__open(&s);
	for (int i = 0; i < 2; i++) {
		begin_record(&e, i ? "b" : "a", "");
		ev__phase(&e, i, "baseline");
		ev__phase(&e, 10000 + i, "fault");
		ev__armed(&e, "cut", 10000);
		ev__line(&e, hit, i ? 10100 : 10300);
		ev__phase(&e, 20000 + i, "recovery");
		ev__line(&e,
			 "{\"t_ns\":20000" MS_JSON ",\"type\":\"fault\",\"fault\":\"cut\","
			 "\"occurrence\":0,\"event\":\"cleared\",\"hits\":{\"dropped\":%d,"
			 "\"delayed\":null},"
			 "\"edges\":[{\"from\":\"n1\",\"to\":\"n2\",\"matched\":%d,\"dropped\":%d,"
			 "\"first_hit_ns\":%s,\"last_hit_ns\":%d}%s]}",
			 i ? 5 : 7, i ? 5 : 7, i ? 5 : 7, i ? "900" : "null", i ? 901 : 950,
			 i ? "" : ",{\"from\":\"n2\",\"to\":\"n1\",\"matched\":1}");
		ev__phase(&e, 30000, "end");
		ev__end(&e, 30000, "complete", i);
		fixture__add_record(&s, &e);
	}
	h = fixture__merge(&s);
	assert_int_equal(h->n_fault_events, 3);
	assert_int_equal(h->n_phases, 4);
	assert_string_equal(h->phases[3].phase, "end");
	assert_string_equal(h->end.status, "complete");
	assert_int_equal(h->end.lost_events, 1);
	summary = judge__summary(h);
	assert_number(summary, "faults.0.hits.dropped", 12);
	assert_true(json_is_null(at(summary, "faults.0.hits.delayed")));
	assert_number(summary, "faults.0.first_hit_at_s", 10.1);
	assert_number(summary, "faults.0.armed_at_s", 10);
	assert_number(summary, "faults.0.cleared_at_s", 20);
	assert_int_equal(json_array_size(at(summary, "faults.0.edges")), 2);
	assert_number(summary, "faults.0.edges.0.dropped", 12);
	assert_int_equal(h->fault_events[2].edges[0].first_hit_ns, 900);
	assert_int_equal(h->fault_events[2].edges[0].last_hit_ns, 950);
	assert_null(note_with(h, "record ends"));
	fixture__close(&s);
}

static void a_pause_begins_on_the_node_of_its_process(void **state)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	_cleanup_json_ json_t *summary = NULL;
	struct fixture s;
	struct ev_record e;

	(void)state;
	fixture__open(&s);
	for (int i = 0; i < 2; i++) {
		ev__open(&e);
		ev__line(
			&e,
			"{\"t_ns\":0,\"type\":\"run\",\"version\":1,\"name\":\"x\",\"node\":\"%c\","
			"\"duration_ns\":30000" MS_JSON
			",\"traffic_bin_ns\":1,\"nodes\":[\"n1\",\"n2\",\"n3\"],"
			"\"faults\":[{\"name\":\"gc\",\"parts\":[\"pause\"],\"processes_of\":[\"n1\"]}]}",
			'a' + i);
		ev__armed(&e, "gc", i ? 10200 : 10000);
		if (i)
			ev__line(&e,
				 "{\"t_ns\":10200" MS_JSON ",\"type\":\"fault\",\"fault\":\"gc\","
				 "\"occurrence\":0,\"event\":\"first_hit\"}");
		ev__cleared(&e, "gc", 20000, 0);
		ev__end(&e, 30000, "complete", 0);
		fixture__add_record(&s, &e);
	}
	h = fixture__merge(&s);
	summary = judge__summary(h);
	assert_number(summary, "faults.0.armed_at_s", 10.2);
	fixture__close(&s);
}

/* ---- one record, distributed over nodes ---- */

/* The same events as a single record (all), and split over three nodes (of). */
struct split_record {
	struct ev_record all, of[3];
};

static void split_record__run(struct split_record *d)
{
	static const char *const names[] = {"a", "b", "c"};

	begin_record(&d->all, "all", "");
	for (int i = 0; i < 3; i++) {
		begin_record(&d->of[i], names[i], "");
	}
}

#define ADD_TO_BOTH(d, i, fn, ...)            \
	do {                                  \
		fn(&(d)->all, __VA_ARGS__);   \
		fn(&(d)->of[i], __VA_ARGS__); \
	} while (0)

/* The claims and writes of n1 (on a) and n2 (on b). c only takes part. */
static void split_record__events(struct split_record *d)
{
	for (int i = 0; i < 3; i++) {
		ev__phase(&d->of[i], 0, "baseline");
		ev__phase(&d->of[i], 10000, "fault");
		ev__armed(&d->of[i], "cut", 10000);
		ev__phase(&d->of[i], 20000, "recovery");
		ev__cleared(&d->of[i], "cut", 20000, 10);
		ev__phase(&d->of[i], 30000, "final");
	}
	ev__phase(&d->all, 0, "baseline");
	ev__phase(&d->all, 10000, "fault");
	ev__armed(&d->all, "cut", 10000);
	ev__phase(&d->all, 20000, "recovery");
	ev__cleared(&d->all, "cut", 20000, 30);
	ev__phase(&d->all, 30000, "final");
	for (int t = 0; t < 30000; t += 20) {
		ADD_TO_BOTH(d, 0, ev__role, "n1", t, t < 25000, 1);
		ADD_TO_BOTH(d, 1, ev__role, "n2", t + 3, t >= 12000, 2);
	}
	for (int i = 0; i < 1400; i++) {
		int t = 20 + 20 * i;

		ADD_TO_BOTH(d, i % 2, ev__add, i % 2 ? "n2" : "n1", i, t, t + 2,
			    i % 7 ? "ok" : "unknown");
	}
	ADD_TO_BOTH(d, 0, ev__final, "n1", 0, 30100, true, "[0,900]");
	ADD_TO_BOTH(d, 1, ev__final, "n2", 0, 30100, true, "[0,900]");
	for (int i = 0; i < 3; i++)
		ev__end(&d->of[i], 30200, "complete", 0);
	ev__phase(&d->all, 30200, "end");
	ev__end(&d->all, 30200, "complete", 0);
}

/* Compares the parts of two summaries that do not depend on the number of nodes. */
static void assert_same_numbers(const json_t *x, const json_t *y)
{
	static const char *const keys[] = {"split_brain", "writes",   "reads",	 "availability",
					   "faults",	  "recovery", "latency", "status",
					   "duration_s",  "seed",     "kernel",	 "verdict",
					   "checks"};

	for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
		const json_t *p = at(x, keys[i]), *q = at(y, keys[i]);

		if (!json_equal((json_t *)p, (json_t *)q)) {
			_cleanup_free_ char *a = json_dumps(p, JSON_ENCODE_ANY);
			_cleanup_free_ char *b = json_dumps(q, JSON_ENCODE_ANY);

			fail_msg("%s differs:\n%s\n%s", keys[i], a, b);
		}
	}
}

static void split_and_merge_round_trip(void **state)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	_cleanup_json_ json_t *x = NULL, *y = NULL, *lanes = NULL;
	struct fixture s;
	struct split_record d;

	(void)state;
	fixture__open(&s);
	split_record__run(&d);
	split_record__events(&d);
	for (int i = 0; i < 3; i++)
		fixture__add_record(&s, &d.of[i]);
	h = fixture__merge(&s);
	x = judge__summary(h);
	y = ev__summary(&d.all);
	assert_same_numbers(x, y);
	assert_int_equal(h->n_hosts, 3);
	assert_string_at(x, "cluster.nodes.1.node", "b");
	assert_string_at(x, "cluster.nodes.1.status", "complete");
	assert_null_at(x, "cluster.clock_epsilon_ms"); /* not recorded */
	lanes = report__lanes(h, x);
	assert_string_at(lanes, "hosts.n1.0", "a");
	assert_string_at(lanes, "hosts.n2.0", "b");
	assert_int_equal(json_array_size(at(lanes, "hosts.n2")), 1);
	fixture__close(&s);
}

/* Wherever a node's record is truncated, the merged one is readable and reports where it ends. */
static void truncated_anywhere(void **state)
{
	struct rng rng = rng__fork(7, 0);
	struct split_record d;

	(void)state;
	split_record__run(&d);
	split_record__events(&d);
	for (int i = 0; i < 3; i++)
		fclose(d.of[i].f);
	fclose(d.all.f);
	free(d.all.text);
	for (int k = 0; k < 10; k++) {
		size_t head = (size_t)(strchr(d.of[1].text, '\n') - d.of[1].text) + 1;
		size_t len = head + (size_t)rng__below(&rng, (uint32_t)(d.of[1].len - head));
		_cleanup_(cleanup_history) struct history *h = NULL;
		_cleanup_json_ json_t *summary = NULL;
		const char *note;
		struct fixture s;

		if (d.of[1].text[len - 1] == '\n')
			len--; /* a whole last line without its newline is read */
		fixture__open(&s);
		fixture__add_bytes(&s, d.of[0].text, d.of[0].len);
		fixture__add_bytes(&s, d.of[1].text, len);
		h = fixture__merge(&s);
		summary = judge__summary(h);
		assert_string_at(summary, "status", "failed");
		note = note_with(h, "b: its record ends at");
		assert_non_null(note);
		assert_true(json_integer_value(at(summary, "faults.0.hits.dropped")) <= 20);
		assert_true(json_integer_value(at(summary, "faults.0.hits.dropped")) >= 10);
		fixture__close(&s);
	}
	for (int i = 0; i < 3; i++)
		free(d.of[i].text);
}

/* --- bins ------------------------------------------------------------------------------------- */

static void a_packet_between_nodes_is_counted_once(void **state)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	int64_t packets = 0, back = 0, opened = 0, dropped = 0;
	struct fixture s;
	struct ev_record e;

	(void)state;
	fixture__open(&s);
	for (int i = 0; i < 2; i++) {
		begin_record(
			&e, i ? "b" : "a",
			i ? ",\"places\":[{\"place\":\"n2/x\",\"endpoint\":\"n2\",\"here\":true},"
			    "{\"place\":\"n1\",\"endpoint\":\"n1\",\"here\":false}]"
			  : ",\"places\":[{\"place\":\"n1\",\"endpoint\":\"n1\",\"here\":true},"
			    "{\"place\":\"n2/x\",\"endpoint\":\"n2\",\"here\":false}]");
		ev__line(&e,
			 "{\"t_ns\":1000,\"type\":\"bins\",\"client\":\"n1\",\"server\":\"n2/"
			 "x\",\"proto\":\"tcp\","
			 "\"port\":80,\"start_ns\":0,\"bin_ns\":100,\"n\":1,\"packets\":[7],"
			 "\"back_packets\":[5],\"opened\":[1],\"dropped\":[%d]}",
			 i ? 2 : 1);
		ev__end(&e, 30000, "complete", 0);
		fixture__add_record(&s, &e);
	}
	h = fixture__merge(&s);
	assert_int_equal(h->n_bins, 2);
	for (size_t i = 0; i < h->n_bins; i++) {
		packets += h->bins[i].counts[BINS_PACKETS] ? h->bins[i].counts[BINS_PACKETS][0] : 0;
		back += h->bins[i].counts[BINS_REPLY_PACKETS]
				? h->bins[i].counts[BINS_REPLY_PACKETS][0]
				: 0;
		opened += h->bins[i].counts[BINS_OPENED] ? h->bins[i].counts[BINS_OPENED][0] : 0;
		dropped += h->bins[i].counts[BINS_DROPPED] ? h->bins[i].counts[BINS_DROPPED][0] : 0;
	}
	assert_int_equal(packets, 7);
	assert_int_equal(back, 5);
	assert_int_equal(opened, 1);
	assert_int_equal(dropped, 3); /* each node counts its own */
	fixture__close(&s);
}

/* ---- instances ---- */

/*
 * A pod is on the side of its endpoint, and so are its writes and losses. It has no claim while it
 * is gone.
 */
static void pods_are_on_the_side_of_their_endpoint(void **state)
{
	static const char instance_event[] =
		"{\"t_ns\":%d" MS_JSON ",\"type\":\"place\",\"place\":\"n1/x\","
		"\"endpoint\":\"n1\",\"event\":\"%s\",\"here\":true}";
	_cleanup_(cleanup_history) struct history *h = NULL;
	_cleanup_json_ json_t *summary = NULL;
	struct fixture s;
	struct ev_record e;
	double may;

	(void)state;
	fixture__open(&s);
	begin_record(&e, "a",
		     ",\"places\":[{\"place\":\"n1/x\",\"endpoint\":\"n1\",\"here\":true},"
		     "{\"place\":\"n2\",\"endpoint\":\"n2\",\"here\":true}]");
	ev__armed(&e, "cut", 10000);
	ev__roles(&e, "n1/x", 0, 12000, 1, 1);
	ev__roles(&e, "n2", 0, 30000, 1, 2);
	ev__line(&e, instance_event, 12000, "left");
	for (int i = 0; i < 10; i++)
		ev__add(&e, "n1/x", i, 11000 + i, 11001 + i, "ok");
	ev__add(&e, "n2", 10, 13000, 14000, "unknown");
	ev__line(&e, instance_event, 15000, "joined");
	ev__roles(&e, "n1/x", 15000, 20000, 1, 1);
	ev__cleared(&e, "cut", 20000, 1);
	ev__phase(&e, 30000, "final");
	ev__final(&e, "n1/x", 0, 30100, true, "[0,6]");
	ev__final(&e, "n2", 0, 30100, true, "[0,6]");
	ev__end(&e, 30200, "complete", 0);
	fixture__add_record(&s, &e);
	h = fixture__merge(&s);
	summary = judge__summary(h);
	assert_number(summary, "writes.lost", 3);
	assert_number(summary, "writes.lost_by_side.n1/x", 3);
	assert_string_at(summary, "availability.sides.0.side", "n1/x");
	assert_int_equal(json_array_size(at(summary, "availability.sides")), 2);
	may = json_number_value(at(summary, "split_brain.resources.0.may_overlap_s"));
	/* 12 s before it left and 5 s after it returned, but not the 3 s in between */
	assert_true(may > 16.9 && may < 17.1);
	fixture__close(&s);
}

/* ---- invalid input ---- */

static void assert_rejected(const char *a, const char *b, const char *message)
{
	struct fixture s;

	fixture__open(&s);
	fixture__add_bytes(&s, a, strlen(a));
	if (b)
		fixture__add_bytes(&s, b, strlen(b));
	assert_int_equal(fixture__try_merge(&s), -EINVAL);
	if (!strstr(s.err.msg, message))
		fail_msg("`%s` has no `%s`", s.err.msg, message);
	assert_int_equal(access(s.out, F_OK), -1);
	fixture__close(&s);
}

static void bad_records(void **state)
{
#define HEAD                                                                                                                              \
	"{\"t_ns\":0,\"type\":\"run\",\"version\":1,\"duration_ns\":1,\"traffic_bin_ns\":1,\"name\":\"x\",\"faults\":[{\"name\":\"f\"}]}" \
	"\n"
	static const char fault[] =
		HEAD "{\"t_ns\":1,\"type\":\"fault\",\"fault\":\"f\",\"occurrence\":%s}\n";

	(void)state;
	assert_rejected("", NULL, "no event was recorded");
	assert_rejected("{\"t_ns\":0,\"type\":\"phase\"}\n", NULL,
			":1: event `phase`: expected the run event first");
	assert_rejected(HEAD "nonsense\n", NULL, ":2: column 8: not JSON");
	assert_rejected(HEAD "[]\n", NULL, ":2: expected a JSON object");
	assert_rejected(HEAD "{\"t_ns\":\"x\",\"type\":\"note\"}\n", NULL,
			"`t_ns`: expected an integer");
	assert_rejected(HEAD "{\"t_ns\":9223372036854775807,\"type\":\"note\"}\n", NULL,
			"is out of range");
	/* This overflows 64 bits, and would wrap to a valid time. */
	assert_rejected(HEAD "{\"t_ns\":9999999999999999999,\"type\":\"note\"}\n", NULL,
			":2: column 27: not JSON: too big integer");
	assert_rejected(HEAD HEAD, NULL, ":2: event `run`: there can be only one");
	assert_rejected(
		HEAD
		"{\"t_ns\":1,\"type\":\"end\",\"status\":\"failed\"}\n{\"t_ns\":1,\"type\":\"note\"}\n",
		NULL, ":3: event `note`: it comes after");
	assert_rejected(
		HEAD,
		"{\"t_ns\":0,\"type\":\"run\",\"version\":1,\"duration_ns\":1,\"traffic_bin_ns\":1,\"name\":\"y\"}\n",
		"is from run `");
	assert_rejected(
		"{\"t_ns\":0,\"type\":\"run\",\"version\":1,\"duration_ns\":1,\"traffic_bin_ns\":1,\"name\":\"x\",\"cluster\":{\"nodes\":[]}}\n",
		NULL, "already merged");
	assert_rejected("{\"t_ns\":0,\"type\":\"run\",\"version\":99,\"name\":\"x\"}\n", NULL,
			"written by a newer chaos");
	for (int i = 0; i < 4; i++) {
		static const char *const bad_occurrences[] = {"-1", "1000001", "\"0\"",
							      "0,\"event\":\"gone\""};
		char text[512];

		snprintf(text, sizeof(text), fault, bad_occurrences[i]);
		assert_rejected(text, NULL, ":2: event `fault`: `");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(faults_are_summed),
		cmocka_unit_test(a_pause_begins_on_the_node_of_its_process),
		cmocka_unit_test(split_and_merge_round_trip),
		cmocka_unit_test(truncated_anywhere),
		cmocka_unit_test(a_packet_between_nodes_is_counted_once),
		cmocka_unit_test(pods_are_on_the_side_of_their_endpoint),
		cmocka_unit_test(bad_records),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
