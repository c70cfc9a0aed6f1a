// SPDX-License-Identifier: GPL-2.0-only
/*
 * test_clocks.c: what is certain across hosts with different clocks is true in real time, and what
 * one host observed on its own clock stays certain.
 */
#include "lib/assert_close.h"
#include "unit/judge/analysis/events.h"

#include "lib/algo/rng.h"

enum { T = 1200, NODES = 3, HOSTS = 2, OPS = 60, ERROR_MAX = 120 };

/* The ground truth of one round, in real-time milliseconds. */
struct truth {
	int skew[HOSTS], epsilon[HOSTS], host_of[NODES];
	int epoch[NODES][T]; /* the claimed epoch; -1: none */
	int overlap_ms, same_epoch_ms, on_one_host_ms;
	bool two_leaders[T]; /* two or more nodes claim */
	bool acked_by[NODES];
};

static int below(struct rng *r, int n)
{
	return (int)rng__below(r, (uint64_t)n);
}

static void generate_truth(struct truth *w, struct rng *r)
{
	bool overlaps = below(r, 2);

	*w = (struct truth){0};
	for (int i = 0; i < HOSTS; i++) {
		w->epsilon[i] = 1 + below(r, ERROR_MAX);
		w->skew[i] = below(r, 2 * w->epsilon[i] + 1) - w->epsilon[i];
	}
	for (int n = 0; n < NODES; n++)
		w->host_of[n] = below(r, HOSTS);
	memset(w->epoch, -1, sizeof(w->epoch));
	/* consecutive claims, which sometimes overlap */
	for (int t = 0; t < T;) {
		int node = below(r, NODES), epoch = 1 + below(r, 2),
		    n = 30 + below(r, below(r, 2) ? 20 : 400);

		for (int i = t; i < T && i < t + n; i++)
			w->epoch[node][i] = epoch;
		t += !overlaps || below(r, 4) ? n + below(r, 20) : below(r, n);
	}
	for (int t = 0; t < T; t++)
		for (int a = 0; a < NODES; a++)
			for (int b = a + 1; b < NODES; b++) {
				if (w->epoch[a][t] < 0 || w->epoch[b][t] < 0)
					continue;
				w->overlap_ms += !w->two_leaders[t];
				w->two_leaders[t] = true;
				w->same_epoch_ms += w->epoch[a][t] == w->epoch[b][t];
				w->on_one_host_ms += w->host_of[a] == w->host_of[b];
			}
}

static const char *const host_names[] = {"a", "b"};

/* An instantaneous sample at @t on the clock of @host. An @epoch of -1 is a follower. */
static void sample(struct ev_record *e, int host, int node, int t, int epoch)
{
	ev__line(e,
		 "{\"t_ns\":%d" MS_JSON ",\"type\":\"role\",\"resource\":\"db\",\"node\":\"n%d\","
		 "\"host\":\"%s\",\"send_ns\":%d" MS_JSON ",\"recv_ns\":%d" MS_JSON
		 ",\"role\":\"%s\",\"claim\":%s,\"epoch\":%d,\"leader\":null}",
		 t, node + 1, host_names[host], t, t, epoch < 0 ? "follower" : "leader",
		 epoch < 0 ? "false" : "true", epoch < 0 ? 0 : epoch);
}

static void acked(struct ev_record *e, int host, int node, int value, int from, int to)
{
	ev__line(e,
		 "{\"t_ns\":%d" MS_JSON ",\"type\":\"op\",\"workload\":\"set\",\"client\":0,"
		 "\"node\":\"n%d\",\"host\":\"%s\",\"op\":\"add\",\"value\":%d,"
		 "\"intended_ns\":%d" MS_JSON ",\"invoke_ns\":%d" MS_JSON
		 ",\"return_ns\":%d" MS_JSON ",\"outcome\":\"ok\",\"error\":null}",
		 to, node + 1, host_names[host], value, from, from, to);
}

static void begin(struct ev_record *e, const int epsilon_ms[HOSTS])
{
	char cluster[256];

	snprintf(cluster, sizeof(cluster),
		 ",\"cluster\":{\"nodes\":[{\"node\":\"a\",\"clock_epsilon_ns\":%d" MS_JSON
		 "},{\"node\":\"b\",\"clock_epsilon_ns\":%d" MS_JSON "}]}",
		 epsilon_ms[0], epsilon_ms[1]);
	ev__run(e, (struct ev_run){.more = cluster});
}

/*
 * Writes that are acknowledged, by clients of either host. Followers forward them in only some
 * rounds, since the overlaps are too short to prove L3 in a system that forwards.
 */
static void writes(struct ev_record *e, struct truth *w, struct rng *r)
{
	bool followers_forward = !below(r, 4);

	for (int i = 0; i < OPS; i++) {
		int node = below(r, NODES), host = below(r, HOSTS), skew = 1000 + w->skew[host];
		int from = below(r, T - 20), to = from + 2 + below(r, 16);
		bool within = true;

		if (!followers_forward && w->epoch[node][from] < 0)
			continue;
		for (int t = from; t <= to; t++)
			within &= w->two_leaders[t] && w->epoch[node][t] >= 0;
		w->acked_by[node] |= within;
		acked(e, host, node, i, from + skew, to + skew);
	}
}

static void write_record(struct ev_record *e, struct truth *w, struct rng *r)
{
	begin(e, w->epsilon);
	for (int n = 0; n < NODES; n++)
		for (int t = 3 * n; t < T; t += 20)
			sample(e, w->host_of[n], n, t + 1000 + w->skew[w->host_of[n]],
			       w->epoch[n][t]);
	writes(e, w, r);
}

static void check(const struct truth *w, const struct split_resource *s, int round)
{
	int acked = 0;

	for (int n = 0; n < NODES; n++)
		acked += w->acked_by[n];
	if (s->same_epoch == 1 && s->reused_epoch == HISTORY_NONE && !w->same_epoch_ms)
		fail_msg("round %d: two leaders in one epoch were reported, but there were none",
			 round);
	if (s->must_ns && !w->overlap_ms)
		fail_msg("round %d: %.0f ms of two leaders, and there were none", round,
			 (double)s->must_ns / NS_PER_MS);
	if (s->level >= 3 && acked < 2)
		fail_msg("round %d: two sides acknowledged, and %d did", round, acked);
	/* before the first sample and after the last nothing is known */
	if (s->may_ns < (int64_t)(w->overlap_ms - 60) * NS_PER_MS)
		fail_msg("round %d: at most %.0f ms, and there were %d", round,
			 (double)s->may_ns / NS_PER_MS, w->overlap_ms);
	if (!s->must_ns && w->on_one_host_ms > 500)
		fail_msg("round %d: one host saw %d ms of two leaders", round, w->on_one_host_ms);
}

static void what_is_certain_is_true(void **state)
{
	struct rng r = rng__fork(3, 0);
	int found = 0, same_epoch_ms = 0, served = 0;

	(void)state;
	for (int round = 0; round < 1000; round++) {
		struct truth w;
		struct ev_record e;
		_cleanup_finished_ struct finished_record m;

		generate_truth(&w, &r);
		write_record(&e, &w, &r);
		ev__analyze(&e, &m);
		check(&w, &m.a.split.v[0], round);
		found += m.a.split.v[0].must_ns > 0;
		same_epoch_ms += m.a.split.v[0].same_epoch == 1;
		served += m.a.split.level >= 3;
	}
	/* the test is not vacuous */
	assert_true(found > 100 && same_epoch_ms > 10 && served > 10);
}

/*
 * Both nodes are probed from a, on its clock. What b served counts if it is inside the overlap by
 * more than both clock errors.
 */
static void served_by_another_host(void **state)
{
	static const int epsilon[HOSTS] = {100, 100};

	(void)state;
	for (int certain = 0; certain < 2; certain++) {
		struct ev_record e;
		_cleanup_finished_ struct finished_record m;

		begin(&e, epsilon);
		for (int t = 20; t < 5000; t += 20)
			for (int n = 0; n < 2; n++)
				sample(&e, 0, n, t, t >= 2000 && t < 4000 ? n + 1 : -1);
		acked(&e, 1, 0, 1, 3000, 3010);
		acked(&e, 1, 1, 2, certain ? 2200 : 2190, 2210);
		ev__analyze(&e, &m);
		assert_int_equal(m.a.split.v[0].must_ns, 1980 * NS_PER_MS);
		assert_int_equal(m.a.split.level, certain ? 3 : 1);
	}
}

/*
 * A pod that moved is probed on another clock, so its claim may end as late as that error allows.
 */
static void a_claim_ends_at_another_host(void **state)
{
	static const int epsilon[HOSTS] = {100, 100};
	struct ev_record e;
	_cleanup_finished_ struct finished_record m;
	const struct claim *c;

	(void)state;
	begin(&e, epsilon);
	sample(&e, 0, 0, 980, -1);
	sample(&e, 0, 0, 1000, 1);
	sample(&e, 0, 0, 1020, 1);
	sample(&e, 1, 0, 1040, -1);
	sample(&e, 1, 0, 1060, 1);
	ev__analyze(&e, &m);
	assert_int_equal(m.a.claims[0].n, 2);
	c = m.a.claims[0].v;
	/* split_brain.c adds the other half of the combined error, that of the claim's own clock */
	assert_int_equal(c[0].outer.start_ns, 980 * NS_PER_MS);
	assert_int_equal(c[0].outer.end_ns, (1040 + 100) * NS_PER_MS);
	assert_int_equal(c[1].outer.start_ns, 1040 * NS_PER_MS);
}

/* The record of host a ends at 5 s. Its clients may have been served until the end, at 10 s. */
static void a_missing_record_is_no_gap(void **state)
{
	(void)state;
	for (int complete = 0; complete < 2; complete++) {
		_cleanup_finished_ struct finished_record m = {0};
		struct ev_record e;
		char cluster[256];

		snprintf(cluster, sizeof(cluster),
			 ",\"cluster\":{\"nodes\":[{\"node\":\"a\",\"segments\":[{\"from_ns\":0,"
			 "\"to_ns\":5000" MS_JSON ",\"status\":%s}]},{\"node\":\"b\"}]}",
			 complete ? "\"complete\"" : "null");
		ev__run(&e, (struct ev_run){.more = cluster});
		acked(&e, 0, 0, 1, 3990, 4000);
		acked(&e, 1, 1, 2, 3990, 4000);
		if (complete)
			acked(&e, 0, 0, 3, 4000, 10000);
		acked(&e, 1, 1, 4, 4000, 10000);
		ev__phase(&e, 10000, "end");
		ev__analyze(&e, &m);
		assert_int_equal(m.a.availability.side_gap[0].time.ns,
				 (complete ? 6000 : 10) * NS_PER_MS);
		assert_int_equal(m.a.availability.side_gap[1].time.ns, 6 * NS_PER_S);
	}
}

/* Both hosts serve ten writes per second, but the record of host a ends at 5 s. */
static void a_missing_record_is_no_loss_of_goodput(void **state)
{
	(void)state;
	for (int hosts = 1; hosts <= 2; hosts++) {
		_cleanup_finished_ struct finished_record m = {0};
		struct ev_record e;

		ev__run(&e, (struct ev_run){
				    .more = ",\"cluster\":{\"nodes\":[{\"node\":\"a\",\"segments\":"
					    "[{\"from_ns\":0,\"to_ns\":5000" MS_JSON
					    ",\"status\":null}]},{\"node\":\"b\"}]}"});
		for (int ms = 50; ms < 10000; ms += 100)
			for (int host = ms > 5000; host < hosts; host++)
				acked(&e, host, host, ms + host, ms - 1, ms);
		ev__phase(&e, 10000, "end");
		ev__analyze(&e, &m);
		assert_true(m.a.clients.outage_ns < NS_PER_S);
		assert_close(m.a.goodput.baseline_per_s, 10 * hosts, 0.5);
	}
}

/* Host a has the primary, and its record ends at 5 s. The replica on b refuses all writes. */
static void a_missing_primary_is_no_failure(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "",
				    .more = ",\"cluster\":{\"nodes\":[{\"node\":\"a\",\"segments\":"
					    "[{\"from_ns\":0,\"to_ns\":5000" MS_JSON
					    ",\"status\":null}]},{\"node\":\"b\"}]}"});
	for (int ms = 50; ms < 10000; ms += 100) {
		if (ms < 5000)
			acked(&e, 0, 0, ms, ms - 1, ms);
		ev__line(&e,
			 "{\"t_ns\":%d" MS_JSON
			 ",\"type\":\"op\",\"workload\":\"set\",\"client\":1,"
			 "\"node\":\"n2\",\"host\":\"b\",\"op\":\"add\",\"value\":%d,"
			 "\"intended_ns\":%d" MS_JSON ",\"invoke_ns\":%d" MS_JSON
			 ",\"return_ns\":%d" MS_JSON
			 ",\"outcome\":\"fail\",\"cause\":\"read_only\",\"error\":\"READONLY\"}",
			 ms + 1, ms + 1, ms, ms, ms + 1);
	}
	s = ev__until(&e, 10000, "end");
	assert_int_equal(json_integer_value(at(s, "requests.failed")), 0);
	assert_true(json_number_value(at(s, "availability.gap_s")) < 1);
}

/*
 * Most values depend on the events of all machines, so none is trusted if one of them is lost. If that
 * has made the run fail, its record does not help.
 */
static void a_lost_machine_fails_no_expectation(void **state)
{
	(void)state;
	for (int i = 0; i < 4; i++) {
		const bool lost = i % 2;
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;
		char more[256];

		snprintf(more, sizeof(more),
			 ",\"cluster\":{\"nodes\":[{\"node\":\"a\",\"segments\":"
			 "[{\"from_ns\":0,\"to_ns\":5000" MS_JSON
			 ",\"status\":%s}]},{\"node\":\"b\"}]}",
			 lost ? "null" : "\"failed\"");
		ev__run(&e, (struct ev_run){
				    .faults = "", .expect = "\"writes.acked == 0\"", .more = more});
		acked(&e, 0, 0, 1, 3990, 4000);
		ev__line(&e,
			 "{\"t_ns\":9000" MS_JSON
			 ",\"type\":\"end\",\"status\":\"%s\",\"reason\":\"why\"}",
			 i < 2 ? "failed" : "aborted");
		s = ev__summary(&e);
		assert_string_at(s, "verdict", lost || i < 2 ? "unknown" : "fail");
	}
}

/* n1 steps down 200 ms before n2 leads. Only two clocks can disagree about that. */
static void a_short_election_includes_the_clock_errors(void **state)
{
	(void)state;
	for (int host = 0; host < HOSTS; host++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		begin(&e, (int[]){30, 100});
		for (int t = 20; t < 5000; t += 20) {
			sample(&e, 0, 0, t, t < 2000 ? 1 : -1);
			sample(&e, host, 1, t, t > 2200 ? 2 : -1);
		}
		s = ev__complete(&e, 5000);
		assert_float_equal(json_number_value(at(s, "availability.leaderless_s")),
				   host ? 0.33 : 0.2, 0.001);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(what_is_certain_is_true),
		cmocka_unit_test(served_by_another_host),
		cmocka_unit_test(a_claim_ends_at_another_host),
		cmocka_unit_test(a_missing_record_is_no_gap),
		cmocka_unit_test(a_lost_machine_fails_no_expectation),
		cmocka_unit_test(a_short_election_includes_the_clock_errors),
		cmocka_unit_test(a_missing_primary_is_no_failure),
		cmocka_unit_test(a_missing_record_is_no_loss_of_goodput),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
