// SPDX-License-Identifier: GPL-2.0-only
/*
 * test_merge_nodes.c: the nodes of a merged record: their clocks, their segments, and those that
 * are missing.
 */
#include "unit/report/fixture.h"
#include "judge/analysis/timing.h"
#include "judge/judge.h"
#include "lib/clock.h"
#include "record/reader/history.h"

static bool has_message(const json_t *summary, const char *message)
{
	const json_t *x;
	size_t i;

	json_array_foreach(at(summary, "findings"), i, x)
		if (strstr(json_string_value(x), message))
			return true;
	return false;
}

/* --- clocks ----------------------------------------------------------------------------------- */

/* Both claim from 12 s to 14 s, on hosts whose clocks differ by at most 100 + 300 ms. */
static void claims_of_two_clocks(void **state)
{
	static const char *const clock[] = {
		",\"clock_offset_ns\":0,\"clock_epsilon_ns\":100" MS_JSON,
		",\"clock_offset_ns\":0,\"clock_epsilon_ns\":300" MS_JSON};

	(void)state;
	for (int clocks_known = 0; clocks_known < 2; clocks_known++)
		for (int same_host = 0; same_host < 2; same_host++) {
			_cleanup_(cleanup_history) struct history *h = NULL;
			_cleanup_json_ json_t *summary = NULL;
			struct ev_record e[2];
			struct fixture s;
			double must, may, widened = !clocks_known ? 0 : same_host ? 0.2 : 0.4;

			fixture__open(&s);
			for (int i = 0; i < 2; i++) {
				begin_record(&e[i], i ? "b" : "a", clocks_known ? clock[i] : "");
			}
			ev__roles(&e[0], "n1", 0, 12000, 1, 1);
			ev__roles(&e[same_host ? 0 : 1], "n2", 0, 12000, 0, 1);
			/* With same_host, both are probed from one host. */
			ev__roles(&e[0], "n1", 12000, 14000, 1, 1);
			ev__roles(&e[same_host ? 0 : 1], "n2", 12000, 14000, 1, 2);
			ev__roles(&e[0], "n1", 14000, 20000, 0, 1);
			ev__roles(&e[same_host ? 0 : 1], "n2", 14000, 20000, 1, 2);
			for (int i = 0; i < 2; i++) {
				ev__end(&e[i], 20000, "complete", 0);
				fixture__add_record(&s, &e[i]);
			}
			h = fixture__merge(&s);
			summary = judge__summary(h);
			must = json_number_value(
				at(summary, "split_brain.resources.0.must_overlap_s"));
			may = json_number_value(
				at(summary, "split_brain.resources.0.may_overlap_s"));
			if (clocks_known)
				assert_number(summary, "cluster.clock_epsilon_ms", 300);
			/*
			 * from the first sample's response, 12001, to the last one's request, 13980
			 */
			assert_true(must > (clocks_known && !same_host ? 1.578 : 1.978));
			assert_true(must < (clocks_known && !same_host ? 1.580 : 1.980));
			/* from 11980 to 14001 */
			assert_true(may - widened > 2.02 && may - widened < 2.022);
			fixture__close(&s);
		}
}

/* A fault is longer at both ends by the errors of two clocks, but by at most a second. */
static void clock_errors_widen_a_fault(void **state)
{
	static const int cases[][2] = {{0, 0}, {200, 400}, {60000, 1000}}; /* error, margin in ms */

	(void)state;
	for (size_t k = 0; k < ARRAY_SIZE(cases); k++) {
		_cleanup_(cleanup_history) struct history *h = NULL;
		struct timing t = {0};
		struct fixture s;
		char clock[64];

		snprintf(clock, sizeof(clock), ",\"clock_epsilon_ns\":%lld",
			 cases[k][0] * 1000000LL);
		fixture__open(&s);
		for (int i = 0; i < 2; i++) {
			struct ev_record e;

			begin_record(&e, i ? "b" : "a", clock);
			ev__armed(&e, "cut", 10000);
			ev__cleared(&e, "cut", 20000, 4);
			ev__end(&e, 30000, "complete", 0);
			fixture__add_record(&s, &e);
		}
		h = fixture__merge(&s);
		timing__compute(h, &t);
		assert_int_equal(t.first_fault_ns, (10000 - cases[k][1]) * NS_PER_MS);
		assert_int_equal(t.last_clear_ns, (20000 + cases[k][1]) * NS_PER_MS);
		assert_int_equal(t.cut_ns, 10 * NS_PER_S);
		timing__free(&t);
		fixture__close(&s);
	}
}

/* n1 is cut off from 10 s to 20 s by the record of a, and acknowledges a write every second. */
static void a_partition_is_certain_while_all_have_it(void **state)
{
	/* When b armed and cleared it (0: never), and the writes in between. */
	static const int cases[][3] = {{10000, 20000, 10}, {10100, 18900, 8}, {0, 0, 0}};
	static const char cut[] =
		"{\"name\":\"cut\",\"parts\":[\"partition\"],\"windows\":[],\"edges\":[],\"sides\":[[\"n1\"],[\"n2\",\"n3\"]]}";

	(void)state;
	for (size_t k = 0; k < ARRAY_SIZE(cases); k++) {
		_cleanup_(cleanup_history) struct history *h = NULL;
		_cleanup_json_ json_t *summary = NULL;
		struct ev_record e;
		struct fixture s;
		char text[64];

		fixture__open(&s);
		for (int b = 0; b < 2; b++) {
			ev__run(&e,
				(struct ev_run){.resources = THREE_ROLES,
						.faults = cut,
						.more = b ? ",\"node\":\"b\"" : ",\"node\":\"a\""});
			if (!b || cases[k][0]) {
				ev__armed(&e, "cut", b ? cases[k][0] : 10000);
				ev__cleared(&e, "cut", b ? cases[k][1] : 20000, 4);
			}
			for (int i = 0; i < 30 && b; i++)
				ev__add(&e, "n1", i, i * 1000 + 10, i * 1000 + 15, "ok");
			ev__end(&e, 30000, "complete", 0);
			fixture__add_record(&s, &e);
		}
		h = fixture__merge(&s);
		summary = judge__summary(h);
		snprintf(text, sizeof(text), "n1, a minority, acknowledged %d writes", cases[k][2]);
		assert_int_equal(has_message(summary, "a minority, acknowledged"), cases[k][2] > 0);
		assert_int_equal(has_message(summary, text), cases[k][2] > 0);
		fixture__close(&s);
	}
}

/* A clock offset beyond the limit makes nothing certain, but the record is still readable. */
static void extreme_clock_offset(void **state)
{
	static const char *const clock[] = {"\"clock_offset_ns\":9000000000000000000",
					    "\"clock_epsilon_ns\":2000000000000000",
					    "\"clock_epsilon_ns\":-1"};

	(void)state;
	for (size_t k = 0; k < ARRAY_SIZE(clock); k++) {
		_cleanup_(cleanup_history) struct history *h = NULL;
		_cleanup_json_ json_t *summary = NULL;
		bool unknown = k == 2;
		struct fixture s;

		fixture__open(&s);
		for (int i = 0; i < 2; i++) {
			char more[128];
			struct ev_record e;

			snprintf(more, sizeof(more), ",%s",
				 i ? clock[k] : "\"clock_epsilon_ns\":1000");
			begin_record(&e, i ? "b" : "a", more);
			ev__roles(&e, i ? "n2" : "n1", 1000, 5000, 1, 1 + i);
			ev__end(&e, 20000, "complete", 0);
			fixture__add_record(&s, &e);
		}
		h = fixture__merge(&s);
		summary = judge__summary(h);
		assert_int_equal(h->hosts[1].epsilon_ns == HISTORY_NONE, unknown);
		assert_int_equal(json_number_value(
					 at(summary, "split_brain.resources.0.must_overlap_s")) > 0,
				 unknown);
		assert_int_equal(has_message(summary, "The clock error of b is not known"),
				 unknown);
		fixture__close(&s);
	}
}

/* --- segments --------------------------------------------------------------------------------- */

static void killed_and_started_again(void **state)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	_cleanup_json_ json_t *summary = NULL;
	struct fixture s;
	struct ev_record e;

	(void)state;
	fixture__open(&s);
	/* The later one comes first, and is sorted by time. */
	begin_record(&e, "a", "");
	ev__phase(&e, 14000, "fault");
	ev__armed(&e, "cut", 14000);
	ev__phase(&e, 20000, "recovery");
	ev__cleared(&e, "cut", 20000, 4);
	ev__end(&e, 30000, "complete", 0);
	fixture__add_record(&s, &e);
	begin_record(&e, "a", "");
	ev__phase(&e, 0, "baseline");
	ev__phase(&e, 10000, "fault");
	ev__armed(&e, "cut", 10000);
	ev__role(&e, "n1", 11999, 1, 1);
	fixture__add_record(&s, &e);
	/* killed again before it recorded any event */
	begin_record(&e, "a", ",\"joined_ns\":13000" MS_JSON);
	fixture__add_record(&s, &e);
	fixture__add_bytes(&s, "{\"t_ns\":0,\"type\":\"ru", 20); /* killed before it wrote a line */
	h = fixture__merge(&s);
	summary = judge__summary(h);
	assert_string_at(summary, "status", "complete");
	assert_number(summary, "faults.0.hits.dropped", 4);
	assert_number(summary, "faults.0.occurrences", 1);
	assert_number(summary, "faults.0.cleared_at_s", 20);
	assert_number(summary, "cluster.nodes.0.segments", 3);
	assert_int_equal(h->n_phases, 4); /* baseline, fault, recovery, end */
	assert_non_null(note_with(h, "a: its record ends at 12.000 s, and resumes at 13.000 s"));
	assert_non_null(note_with(h, "a: its record ends at 13.000 s, and resumes at 14.000 s"));
	assert_non_null(note_with(h, "1 of the records contain no complete event"));
	assert_null(h->hosts[0].segments[0].status);
	assert_true(has_message(
		summary,
		"a recorded nothing between +12.0 s and +13.0 s; no fault was active there"));
	fixture__close(&s);
}

/* A fault that follows a role returns within one occurrence, and is not active in between. */
static void armed_twice(void **state)
{
	static const int64_t windows_ms[][2] = {{3000, 5010}, {20000, 25010}};
	_cleanup_(cleanup_history) struct history *h = NULL;
	struct fixture s;

	(void)state;
	fixture__open(&s);
	for (int i = 0; i < 2; i++) {
		struct ev_record e;

		begin_record(&e, i ? "b" : "a", "");
		ev__armed(&e, "cut", 3000 + 10 * i);
		ev__cleared(&e, "cut", 5000 + 10 * i, 4);
		ev__armed(&e, "cut", 20000 + 10 * i);
		ev__cleared(&e, "cut", 25000 + 10 * i, 6);
		ev__end(&e, 30000, "complete", 0);
		fixture__add_record(&s, &e);
	}
	h = fixture__merge(&s);
	assert_int_equal(h->faults[0].actual.n, ARRAY_SIZE(windows_ms));
	for (size_t i = 0; i < ARRAY_SIZE(windows_ms); i++) {
		assert_int_equal(h->faults[0].actual.v[i].start_ns, windows_ms[i][0] * NS_PER_MS);
		assert_int_equal(h->faults[0].actual.v[i].end_ns, windows_ms[i][1] * NS_PER_MS);
	}
	fixture__close(&s);
}

/* The next agent has taken over the faults, with their counts. */
static void killed_and_taken_over(void **state)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	_cleanup_json_ json_t *summary = NULL;
	struct fixture s;
	struct ev_record e;

	(void)state;
	fixture__open(&s);
	begin_record(&e, "a", "");
	ev__armed(&e, "cut", 1000);
	ev__cleared(&e, "cut", 2000, 3);
	ev__role(&e, "n1", 11999, 1, 1);
	fixture__add_record(&s, &e);
	begin_record(&e, "a", ",\"joined_ns\":13000" MS_JSON ",\"took_over\":true");
	ev__armed(&e, "cut", 14000);
	ev__cleared(&e, "cut", 20000, 7);
	ev__end(&e, 30000, "complete", 0);
	fixture__add_record(&s, &e);
	h = fixture__merge(&s);
	summary = judge__summary(h);
	assert_number(summary, "faults.0.hits.dropped", 7);
	assert_true(has_message(
		summary,
		"a recorded nothing between +12.0 s and +14.0 s; its packet faults stayed active"));
	fixture__close(&s);
}

/* The fault was armed on one node only, whose agent was killed, so it ended with that process. */
static void an_armed_fault_ends_with_its_process(void **state)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	_cleanup_json_ json_t *summary = NULL;
	struct fixture s;
	struct ev_record e;

	(void)state;
	fixture__open(&s);
	for (int i = 0; i < 2; i++) {
		begin_record(&e, i ? "b" : "a", "");
		if (!i) {
			ev__armed(&e, "cut", 10000);
			ev__role(&e, "n1", 11999, 1, 1);
		} else {
			ev__end(&e, 30000, "interrupted", 0);
		}
		fixture__add_record(&s, &e);
	}
	h = fixture__merge(&s);
	summary = judge__summary(h);
	assert_number(summary, "faults.0.cleared_at_s", 12);
	assert_null_at(summary, "faults.0.hits.dropped");
	assert_string_at(summary, "status", "failed");
	assert_string_equal(h->end.reason, "a: its record has no end; b: interrupted");
	fixture__close(&s);
}

/* A missing node is reported first. It has no end event, and here neither have the others. */
static void a_node_is_missing(void **state)
{
	_cleanup_json_ json_t *missing =
		json_pack("[{s:s,s:s}]", "node", "b", "why", "it has not reported completion");

	(void)state;
	for (int ended = 0; ended < 2; ended++) {
		_cleanup_(cleanup_history) struct history *h = NULL;
		_cleanup_json_ json_t *summary = NULL;
		struct merge_input part = {.clock_offset_ns = RECORD_CLOCK_UNKNOWN,
					   .clock_epsilon_ns = RECORD_CLOCK_UNKNOWN};
		struct fixture s;
		struct ev_record e;

		fixture__open(&s);
		begin_record(&e, "a", "");
		ev__role(&e, "n1", 11999, 1, 1);
		if (ended)
			ev__end(&e, 30000, "complete", 0);
		fixture__add_record(&s, &e);
		part.file = s.paths[0];
		assert_int_equal(record__merge(&part, 1, missing, s.out, &s.err), 0);
		assert_int_equal(history__load(s.dir, &h, &s.err), 0);
		summary = judge__summary(h);
		assert_string_at(summary, "status", "failed");
		assert_string_equal(
			h->end.reason,
			ended ? "no record came from node b (it has not reported completion)"
			      : "no record came from node b (it has not reported completion); "
				"a: its record has no end");
		assert_string_at(summary, "cluster.missing.0.node", "b");
		fixture__close(&s);
	}
}

/* Only one node has armed the fault. Without a role, the other would have said that it is late. */
static void nodes_choose_different_servers(void **state)
{
	(void)state;
	for (int by_role = 0; by_role < 2; by_role++) {
		_cleanup_(cleanup_history) struct history *h = NULL;
		struct fixture s;

		fixture__open(&s);
		for (int i = 0; i < 2; i++) {
			struct ev_record e;

			begin_record_with(&e, i ? "b" : "a",
					  by_role ? CUT_OF("cut", "\"by_role\":true,") : CUT, "");
			if (!i) {
				ev__armed(&e, "cut", 10000);
				ev__cleared(&e, "cut", 20000, 4);
			}
			ev__end(&e, 30000, "complete", 0);
			fixture__add_record(&s, &e);
		}
		h = fixture__merge(&s);
		assert_int_equal(h->n_impairments, by_role);
		if (by_role)
			assert_non_null(
				strstr(h->impairments[0].text, "off on b from 10.0 s to 20.0 s"));
		fixture__close(&s);
	}
}

/* The role moves from n1 to n2 at 10 s. The decider, whose reports may be 400 ms old, is on neither. */
static void decisions_on_stale_roles(void **state)
{
	static const struct {
		const char *endpoint, *role;
		bool follow, held;
		int from_ms, to_ms;
		int n1_claims_ms, n1_probed_ms; /* until when */
		const char *text;
	} cases[] = {
		{"n1", "leader", false, true, 13000, 13000, 10000, 20000,
		 "at 13.0 s the fault was decided to be on, although n1 had not been a leader of db since 10.0 s"},
		{"n2", "leader", false, false, 13000, 13000, 10000, 20000,
		 "off, although n2 had been"},
		{"n2", "follower", false, true, 13000, 13000, 10000, 20000, "not been a follower"},
		{"n1", "leader", true, true, 5000, 11000, 10000, 20000, "at 11.0 s"},
		{"n1", "predecessor", false, false, 5000, 13000, 10000, 20000,
		 "n1 had been a former leader"},
		{"n1", "predecessor", false, false, 5000, 10300, 10000, 20000, NULL},
		/* The role moves after the decision, or while the report may be on its way. */
		{"n1", "leader", false, true, 9900, 9900, 10000, 20000, NULL},
		{"n1", "leader", false, true, 10300, 10300, 10000, 20000, NULL},
		{"n1", "leader", true, true, 5000, 10300, 10000, 20000, NULL},
		{"n2", "leader", true, false, 5000, 10300, 10000, 20000, NULL},
		{"n2", "leader", false, true, 13000, 13000, 10000, 20000, NULL},
		/* n1 is deposed, but still claims the role. */
		{"n1", "leader", false, false, 13000, 13000, 20000, 20000, NULL},
		{"n1", "leader", false, true, 13000, 13000, 20000, 20000, "n1 had not been"},
		{"n1", "leader", true, true, 5000, 15000, 20000, 20000, NULL},
		/* n1 is gone, and its last sample was a claim. */
		{"n1", "leader", true, false, 10100, 15000, 10000, 10000, NULL},
	};

	(void)state;
	for (size_t k = 0; k < ARRAY_SIZE(cases); k++) {
		_cleanup_(cleanup_history) struct history *h = NULL;
		struct ev_record e[2];
		struct fixture s;

		fixture__open(&s);
		begin_record(&e[0], "a", "");
		begin_record(&e[1], "b", "");
		ev__line(
			&e[0],
			"{\"type\":\"decision\",\"t_ns\":%d" MS_JSON ",\"from_ns\":%d" MS_JSON
			",\"to_ns\":%d" MS_JSON ",\"max_age_ns\":400" MS_JSON
			",\"fault\":\"cut\",\"resource\":\"db\",\"endpoint\":\"%s\",\"role\":\"%s\",\"follow\":%s,\"held\":%s}",
			cases[k].to_ms, cases[k].from_ms, cases[k].to_ms, cases[k].endpoint,
			cases[k].role, cases[k].follow ? "true" : "false",
			cases[k].held ? "true" : "false");
		ev__roles(&e[1], "n1", 0, cases[k].n1_claims_ms, 1, 1);
		ev__roles(&e[1], "n1", cases[k].n1_claims_ms, cases[k].n1_probed_ms, 0, 2);
		ev__roles(&e[1], "n2", 0, 10000, 0, 1);
		ev__roles(&e[1], "n2", 10000, 20000, 1, 2);
		for (int i = 0; i < 2; i++) {
			ev__end(&e[i], 20000, "complete", 0);
			fixture__add_record(&s, &e[i]);
		}
		h = fixture__merge(&s);
		assert_int_equal(h->n_impairments, cases[k].text != NULL);
		if (cases[k].text)
			assert_non_null(strstr(h->impairments[0].text, cases[k].text));
		fixture__close(&s);
	}
}

static const char *growing;

/* Replaces the function of libc, which the merge calls between its two passes. */
void rewind(FILE *f)
{
	_cleanup_fclose_ FILE *out = growing ? fopen(growing, "ae") : NULL;

	if (out)
		fputs("{\"t_ns\":11000" MS_JSON
		      ",\"type\":\"fault\",\"fault\":\"cut\",\"occurrence\":0,\"event\":\"first_hit\"}\n",
		      out);
	clearerr(f);
	assert_int_equal(fseeko(f, 0, SEEK_SET), 0);
}

/* The guards merge the records while those still arrive. */
static void a_record_grows_during_the_merge(void **state)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	struct ev_record e;
	struct fixture s;

	(void)state;
	fixture__open(&s);
	begin_record(&e, "a", "");
	ev__line(&e, "{\"t_ns\":10000" MS_JSON
		     ",\"type\":\"fault\",\"fault\":\"cut\",\"occurrence\":0,\"event\":\"armed\"}");
	fixture__add_record(&s, &e);
	growing = s.paths[0];
	h = fixture__merge(&s);
	growing = NULL;
	assert_int_equal(h->n_fault_events, 2); /* armed and cleared */
	fixture__close(&s);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(claims_of_two_clocks),
		cmocka_unit_test(clock_errors_widen_a_fault),
		cmocka_unit_test(a_partition_is_certain_while_all_have_it),
		cmocka_unit_test(extreme_clock_offset),
		cmocka_unit_test(killed_and_started_again),
		cmocka_unit_test(armed_twice),
		cmocka_unit_test(killed_and_taken_over),
		cmocka_unit_test(an_armed_fault_ends_with_its_process),
		cmocka_unit_test(a_node_is_missing),
		cmocka_unit_test(nodes_choose_different_servers),
		cmocka_unit_test(decisions_on_stale_roles),
		cmocka_unit_test(a_record_grows_during_the_merge),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
