// SPDX-License-Identifier: GPL-2.0-only
/* test_split.c: claims from samples, overlaps against brute force, and an example of each level. */
#include "unit/judge/analysis/events.h"

#include "judge/analysis/intervals.h"
#include "judge/verdict/summary.h"
#include "lib/algo/rng.h"

#define MS(x) ((x)*NS_PER_MS)

static void start(struct ev_record *e)
{
	ev__run(e, (struct ev_run){0});
}

static void a_claim_between_its_samples(void **state)
{
	struct ev_record e;
	_cleanup_finished_ struct finished_record m;
	const struct claim *c;

	(void)state;
	start(&e);
	ev__role(&e, "n1", 0, 0, -1);
	ev__role(&e, "n1", 20, 1, 5);
	ev__role(&e, "n1", 40, -1, -1); /* an error carries no information */
	ev__role(&e, "n1", 60, 1, -1);	/* nor does a missing epoch */
	ev__role(&e, "n1", 80, 1, 5);
	ev__role(&e, "n1", 100, 0, -1);
	ev__role(&e, "n1", 120, 1, 6); /* once */
	ev__role(&e, "n1", 140, 1, 7);
	ev__role(&e, "n1", 160, 1, 7);
	ev__analyze(&e, &m);
	assert_int_equal(m.a.claims[0].n, 3);
	c = m.a.claims[0].v;
	assert_int_equal(c[0].inner.start_ns, MS(21));
	assert_int_equal(c[0].inner.end_ns, MS(80));
	assert_int_equal(c[0].outer.start_ns, MS(0));
	assert_int_equal(c[0].outer.end_ns, MS(101));
	assert_int_equal(c[0].epoch, 5);
	assert_int_equal(c[0].end, CLAIM_OTHER_ROLE);
	/* one sample: nothing is certain */
	assert_int_equal(c[1].inner.start_ns, MS(121));
	assert_int_equal(c[1].inner.end_ns, MS(120));
	assert_int_equal(c[1].outer.start_ns, MS(100));
	assert_int_equal(c[1].outer.end_ns, MS(141));
	assert_int_equal(c[1].end, CLAIM_EPOCH);
	/* the next epoch may have begun with the last sample of the one before */
	assert_int_equal(c[2].outer.start_ns, MS(120));
	assert_int_equal(c[2].outer.end_ns, MS(161));
	assert_int_equal(c[2].end, CLAIM_RECORD_ENDED);
}

/* With samples every 20 ms, a sampling gap is over 150 ms. A claim continues through one of 1 s. */
static void errors_for_longer_than_a_gap_split_a_claim(void **state)
{
	struct ev_record e;
	_cleanup_finished_ struct finished_record m;
	const struct claim *c;

	(void)state;
	start(&e);
	ev__roles(&e, "n1", 0, 100, 1, 5);
	ev__roles(&e, "n1", 100, 200, -1, -1);
	ev__roles(&e, "n1", 200, 300, 1, 5); /* 80 .. 201: no gap */
	ev__roles(&e, "n1", 300, 500, -1, -1);
	ev__roles(&e, "n1", 500, 600, 1, 5); /* 280 .. 501: a gap */
	ev__roles(&e, "n1", 600, 2000, -1, -1);
	ev__roles(&e, "n1", 2000, 2100, 1, 5); /* 580 .. 2001: a long one */
	ev__roles(&e, "n2", 0, 2100, 0, -1);
	ev__phase(&e, 2100, "final");
	ev__analyze(&e, &m);
	c = m.a.claims[0].v;
	assert_int_equal(m.a.claims[0].n, 2);
	assert_int_equal(c[0].inner.end_ns, MS(580));
	assert_int_equal(c[0].outer.end_ns, MS(2001));
	assert_int_equal(c[0].end, CLAIM_GAP);
	assert_int_equal(c[1].inner.start_ns, MS(2001));
	assert_int_equal(c[1].outer.start_ns, MS(580));
	assert_int_equal(m.a.claims[0].n_gaps, 2);
	assert_int_equal(m.a.claims[0].gaps[0].w.start_ns, MS(280));
	assert_int_equal(m.a.claims[0].gaps[0].w.end_ns, MS(501));
}

static void a_node_that_never_responds_is_one_long_gap(void **state)
{
	struct ev_record e;
	_cleanup_finished_ struct finished_record m;

	(void)state;
	start(&e);
	ev__roles(&e, "n1", 0, 1000, -1, -1);
	ev__phase(&e, 1000, "final");
	ev__analyze(&e, &m);
	assert_int_equal(m.a.claims[0].n_gaps, 2);
	assert_false(m.a.claims[0].sampled);
	assert_int_equal(m.a.claims[0].gaps[0].w.end_ns, MS(1000));
	assert_int_equal(m.a.split.level, -1);
}

static void must_and_may(void **state)
{
	struct ev_record e;
	_cleanup_finished_ struct finished_record m;
	const struct split_resource *s;

	(void)state;
	start(&e);
	ev__roles(&e, "n1", 0, 500, 1, 5);
	ev__roles(&e, "n1", 500, 1000, 0, 6);
	ev__roles(&e, "n2", 0, 300, 0, 5);
	ev__roles(&e, "n2", 300, 1000, 1, 6);
	ev__phase(&e, 1000, "final");
	ev__analyze(&e, &m);
	s = &m.a.split.v[0];
	/* n1: certain to 480, possible to 501; n2: certain from 301, possible from 280 */
	assert_int_equal(s->must_ns, MS(480 - 301));
	assert_int_equal(s->may_ns, MS(501 - 280));
	assert_int_equal(s->level, 1);
	assert_int_equal(s->same_epoch, 0);
	assert_int_equal(s->outlived.ns, HISTORY_NONE);
	assert_int_equal(s->n_nodes, 2);
}

static void a_clean_failover_is_l0(void **state)
{
	struct ev_record e;
	_cleanup_finished_ struct finished_record m;

	(void)state;
	start(&e);
	ev__roles(&e, "n1", 0, 500, 1, 5);
	ev__roles(&e, "n1", 500, 1000, 0, 6);
	ev__roles(&e, "n2", 10, 500, 0, 5);
	ev__roles(&e, "n2", 510, 1000, 1, 6);
	ev__phase(&e, 1000, "final");
	ev__analyze(&e, &m);
	assert_int_equal(m.a.split.level, 0);
	assert_int_equal(m.a.split.v[0].must_ns, 0);
	assert_true(m.a.split.v[0].may_ns > 0);
}

static void two_leaders_in_one_epoch(void **state)
{
	struct ev_record e;
	_cleanup_finished_ struct finished_record m;
	_cleanup_json_ json_t *j = NULL;

	(void)state;
	start(&e);
	ev__roles(&e, "n1", 0, 500, 1, 5);
	ev__roles(&e, "n2", 0, 300, 0, 5);
	ev__roles(&e, "n2", 300, 500, 1, 5);
	ev__phase(&e, 500, "final");
	ev__analyze(&e, &m);
	assert_int_equal(m.a.split.v[0].same_epoch, 1);
	j = summary__numbers(&m.a);
	assert_true(json_is_true(at(j, "split_brain.resources.0.same_epoch")));
}

static void one_term_has_one_leader(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start(&e);
	ev__roles(&e, "n1", 0, 500, 1, 5);
	ev__roles(&e, "n1", 500, 1500, 0, 5);
	ev__roles(&e, "n2", 0, 1000, 0, 5);
	ev__roles(&e, "n2", 1000, 1500, 1, 5);
	s = ev__complete(&e, 1500);
	assert_true(json_is_true(at(s, "split_brain.resources.0.same_epoch")));
	assert_string_at(s, "split_brain.level", "L0");
	assert_string_at(s, "verdict", "fail");
	assert_true(ev__has_finding(
		s,
		"n1 and n2 were both leader of db in term 5, although a term has at most one leader"));
	assert_false(ev__has_finding(s, "No split brain"));
}

/* etcd reports its new role at once, but its new term only with the first entry of that term. */
static void a_term_that_is_reported_late(void **state)
{
	struct ev_record e;
	_cleanup_finished_ struct finished_record m;

	(void)state;
	start(&e);
	ev__roles(&e, "n1", 0, 500, 1, 5);
	ev__role(&e, "n1", 500, 1, 6);
	ev__roles(&e, "n1", 520, 1500, 0, 6);
	ev__roles(&e, "n2", 0, 1000, 0, 5);
	ev__roles(&e, "n2", 1000, 1040, 1, 5);
	ev__roles(&e, "n2", 1040, 1500, 1, 6);
	ev__analyze(&e, &m);
	assert_int_equal(m.a.split.v[0].same_epoch, 0);
}

static void a_term_that_is_held_for_long_is_not_late(void **state)
{
	struct ev_record e;
	_cleanup_finished_ struct finished_record m;

	(void)state;
	start(&e);
	ev__roles(&e, "n1", 0, 500, 1, 5);
	ev__roles(&e, "n1", 500, 6000, 0, 5);
	ev__roles(&e, "n2", 0, 1000, 0, 5);
	ev__roles(&e, "n2", 1000, 5000, 1, 5);
	ev__roles(&e, "n2", 5000, 6000, 1, 6);
	ev__analyze(&e, &m);
	assert_int_equal(m.a.split.v[0].same_epoch, 1);
}

static void one_sample_is_proof(void **state)
{
	struct ev_record e;
	_cleanup_finished_ struct finished_record m;

	(void)state;
	start(&e);
	ev__roles(&e, "n1", 0, 1000, 1, 5);
	ev__roles(&e, "n2", 0, 500, 0, 5);
	ev__role(&e, "n2", 500, 1, 6);
	ev__roles(&e, "n2", 520, 1000, 0, 6);
	ev__phase(&e, 1000, "final");
	ev__analyze(&e, &m);
	assert_int_equal(m.a.split.v[0].level, 1);
	assert_int_equal(m.a.split.v[0].must_ns, 1);
	assert_int_equal(m.a.split.v[0].n_nodes, 2);
}

/* Probes continue during the final reads. */
static void a_split_brain_ends_with_the_run(void **state)
{
	struct ev_record e;
	_cleanup_finished_ struct finished_record m;

	(void)state;
	start(&e);
	ev__roles(&e, "n1", 0, 3000, 1, 5);
	ev__roles(&e, "n2", 0, 500, 0, 5);
	ev__roles(&e, "n2", 500, 3000, 1, 6);
	ev__phase(&e, 1000, "final");
	ev__analyze(&e, &m);
	assert_int_equal(m.a.split.v[0].must_ns, MS(1000 - 501));
	assert_int_equal(m.a.split.v[0].may_ns, MS(1000 - 480));
}

/* n2 was not sampled for 0.24 s, so the finding rules out only a longer split brain. */
static void a_short_gap_is_a_bound(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .workloads = ""});
	ev__roles(&e, "n1", 0, 3000, 1, -1);
	ev__roles(&e, "n2", 700, 1020, 0, -1); /* its first response came late */
	ev__roles(&e, "n2", 1240, 3000, 0, -1);
	s = ev__complete(&e, 3000);
	assert_string_at(s, "verdict", "pass");
	assert_true(
		ev__has_finding(s, "No split brain longer than 0.24 s, the longest sampling gap"));
}

/*
 * The leader n1 is paused for 2 s, and n2 takes over. Nobody can have observed n1 as the leader
 * meanwhile, unless a client got a response from it.
 */
static void a_frozen_server_claims_nothing(void **state)
{
	struct ev_record e;

	(void)state;
	/* 0: it resumes; 1: a client got a response; 2: its record ends; 3: it stays paused */
	for (int variant = 0; variant < 4; variant++) {
		bool has_clients = variant == 1, known = variant == 0 || variant == 3;
		_cleanup_json_ json_t *s = NULL;

		ev__run(&e, (struct ev_run){.faults = "", .workloads = has_clients ? CLIENTS : ""});
		ev__roles(&e, "n1", 0, 1000, 1, 5);
		for (int ms = 1000; ms < (variant == 3 ? 5000 : 3000); ms += 100)
			ev__line(&e,
				 "{\"t_ns\":%d" MS_JSON ",\"type\":\"role\",\"resource\":\"db\","
				 "\"node\":\"n1\",\"send_ns\":%d" MS_JSON ",\"recv_ns\":%d" MS_JSON
				 ",\"role\":\"error\",\"claim\":false,"
				 "\"epoch\":null,\"leader\":null,"
				 "\"error\":\"no response within the timeout\"}",
				 ms + 90, ms, ms + 90);
		if (variant < 2)
			ev__roles(&e, "n1", 3000, 5000, 0, 6);
		ev__roles(&e, "n2", 0, 1200, 0, 5);
		ev__roles(&e, "n2", 1200, 5000, 1, 6);
		if (has_clients)
			ev__add(&e, "n1", 1, 2000, 2001, "ok");
		s = ev__complete(&e, 5000);
		assert_string_at(s, "verdict", known ? "pass" : "unknown");
		assert_true(ev__has_finding(
			s, variant == 0	  ? "n1 was unresponsive for 2.0 s from +1.0 s"
			   : variant == 1 ? "db on n1 was not sampled for 2.0 s"
			   : variant == 2 ? "db on n1 was not sampled for 2.0 s from +3.0 s"
					  : "n1 was unresponsive for 4.0 s"));
		assert_int_equal(!known, ev__has_finding(s, "No split brain longer than 2.0 s"));
	}
}

/* A custom probe may query another program than the server, so a client or a fault must confirm the pause. */
static void a_client_that_waits_confirms_a_pause(void **state)
{
	(void)state;
	for (int variant = 0; variant < 3; variant++) {
		const bool waits = variant == 1, paused = variant == 2;
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				.faults =
					paused ? "{\"name\":\"stop\",\"windows\":[],\"parts\":[\"pause\"],\"processes_of\":[\"n1\"]}"
					       : "",
				.resources = "{\"resource\":\"db\",\"system\":\"mine\","
					     "\"nodes\":[\"n1\",\"n2\"],"
					     "\"every_ns\":20" MS_JSON "}",
				.workloads = "{\"name\":\"set\",\"system\":\"mine\","
					     "\"check\":\"set\",\"nodes\":[\"n1\"]}"});
		ev__roles(&e, "n1", 0, 1000, 1, 5);
		for (int ms = 1000; ms < 3000; ms += 100)
			ev__line(&e,
				 "{\"t_ns\":%d" MS_JSON ",\"type\":\"role\",\"resource\":\"db\","
				 "\"node\":\"n1\",\"send_ns\":%d" MS_JSON ",\"recv_ns\":%d" MS_JSON
				 ",\"role\":\"error\",\"claim\":false,"
				 "\"error\":\"no response within the timeout\"}",
				 ms + 90, ms, ms + 90);
		ev__roles(&e, "n1", 3000, 5000, 1, 5);
		ev__roles(&e, "n2", 0, 5000, 0, 5);
		if (paused) {
			ev__armed(&e, "stop", 1000);
			ev__cleared(&e, "stop", 3000, 5);
		}
		ev__add(&e, "n1", 1, waits ? 1100 : 2950, 3010, "ok");
		s = ev__complete(&e, 5000);
		assert_int_equal(ev__has_finding(s, "n1 was unresponsive for 2.0 s"),
				 waits || paused);
	}
}

/* The only leader is paused for 1.9 s. One probe times out, and the next waits for the end of the pause. */
static void a_paused_leader_returns_with_its_response(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.faults =
				"{\"name\":\"cut\",\"parts\":[\"pause\"],\"processes_of\":[\"n1\"]}",
			.workloads = ""});
	ev__roles(&e, "n1", 0, 1000, 1, 5);
	ev__roles(&e, "n2", 0, 5000, 0, 5);
	ev__armed(&e, "cut", 1000);
	ev__line(&e,
		 "{\"t_ns\":2000" MS_JSON
		 ",\"type\":\"role\",\"resource\":\"db\",\"node\":\"n1\",\"send_ns\":1000" MS_JSON
		 ",\"recv_ns\":2000" MS_JSON
		 ",\"role\":\"error\",\"claim\":false,\"cause\":\"timeout\"}");
	ev__cleared(&e, "cut", 2900, 5);
	ev__line(&e,
		 "{\"t_ns\":2910" MS_JSON
		 ",\"type\":\"role\",\"resource\":\"db\",\"node\":\"n1\",\"send_ns\":2000" MS_JSON
		 ",\"recv_ns\":2910" MS_JSON ",\"role\":\"leader\",\"claim\":true,\"epoch\":5}");
	ev__roles(&e, "n1", 2920, 5000, 1, 5);
	s = ev__complete(&e, 5000);
	assert_number(s, "split_brain.resources.0.leaderless_in_fault_s", 1.9);
}

static void failed_probe(struct ev_record *e, int ms, const char *cause)
{
	ev__line(e,
		 "{\"t_ns\":%d" MS_JSON ",\"type\":\"role\",\"resource\":\"db\","
		 "\"node\":\"n1\",\"send_ns\":%d" MS_JSON ",\"recv_ns\":%d" MS_JSON
		 ",\"role\":\"error\",\"claim\":false,\"cause\":\"%s\","
		 "\"error\":\"Connection refused\"}",
		 ms + 1, ms, ms + 1, cause);
}

/* The probes of n1 fail for 0.2 s longer than its pause lasts, while it already serves a client. */
static void a_late_probe_does_not_void_a_pause(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.faults =
				"{\"name\":\"cut\",\"parts\":[\"pause\"],\"processes_of\":[\"n1\"]}"});
	ev__roles(&e, "n1", 0, 1000, 1, 5);
	ev__roles(&e, "n2", 0, 5000, 0, 5);
	ev__armed(&e, "cut", 1000);
	ev__cleared(&e, "cut", 3000, 5);
	for (int ms = 1000; ms < 3200; ms += 20)
		failed_probe(&e, ms, "timeout");
	ev__add(&e, "n1", 1, 3050, 3060, "ok");
	ev__roles(&e, "n1", 3200, 5000, 1, 5);
	s = ev__complete(&e, 5000);
	assert_true(ev__has_finding(s, "n1 was unresponsive for 2.0 s"));
}

/* n1 is the leader before and after 0.8 s without a valid sample, in which n2 is. */
static void a_claim_does_not_span_a_short_death(void **state)
{
	(void)state;
	for (int refused = 0; refused < 2; refused++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = "", .workloads = ""});
		ev__roles(&e, "n1", 0, 1000, 1, -1);
		for (int ms = 1000; refused && ms < 1800; ms += 20)
			failed_probe(&e, ms, "connection");
		ev__roles(&e, "n1", 1800, 3000, 1, -1);
		ev__roles(&e, "n2", 0, 1200, 0, -1);
		ev__roles(&e, "n2", 1200, 1600, 1, -1);
		ev__roles(&e, "n2", 1600, 3000, 0, -1);
		s = ev__complete(&e, 3000);
		assert_string_at(s, "split_brain.level", refused ? "L0" : "L1");
	}
}

/* The probe of a described system may query another program than the server, and no client does. */
static void a_killed_leader_steps_down_at_once(void **state)
{
	(void)state;
	for (int i = 0; i < 4; i++) {
		const bool whole = i & 1, by_command = i & 2;
		_cleanup_free_ char *kill = xasprintf(
			"{\"name\":\"k\",\"parts\":[\"kill\"],\"windows\":[[1000" MS_JSON
			",4000" MS_JSON "]],\"edges\":[],\"sides\":[],\"processes_of\":[\"n1\"]%s}",
			whole ? "" : ",\"process\":\"agent\"");
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				.faults = kill,
				.workloads = "",
				.resources =
					"{\"resource\":\"db\",\"system\":\"own\",\"nodes\":[\"n1\",\"n2\"],\"every_ns\":20" MS_JSON
					"}",
				.expect = "\"availability.t_stepdown <= 1s\""});
		ev__roles(&e, "n1", 0, 1000, 1, -1);
		ev__armed(&e, "k", 1000);
		for (int ms = 1000; ms < 4000; ms += 20)
			failed_probe(&e, ms, by_command ? "error_response" : "connection");
		ev__cleared(&e, "k", 4000, 1);
		for (int ms = 4000; ms < 5500; ms += 20)
			failed_probe(&e, ms, by_command ? "error_response" : "connection");
		ev__roles(&e, "n1", 5500, 6000, 0, -1);
		ev__roles(&e, "n2", 0, 1200, 0, -1);
		ev__roles(&e, "n2", 1200, 6000, 1, -1);
		s = ev__complete(&e, 6000);
		assert_string_at(s, "verdict", whole ? "pass" : "unknown");
	}
}

#define WRITER(node) \
	"{\"name\":\"set\",\"system\":\"etcd\",\"check\":\"set\",\"nodes\":[\"" node "\"]}"

/* n1 returns from a crash in its old epoch, beside n2 in a newer one. Clients write to only one. */
static void a_returning_leader_is_the_older_one(void **state)
{
	(void)state;
	for (int old = 0; old < 2; old++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = "",
					    .workloads = old ? WRITER("n1") : WRITER("n2"),
					    .more = ",\"allow\":[\"availability\",\"recovery\"]"});
		ev__roles(&e, "n1", 0, 1000, 1, 5);
		for (int ms = 1000; ms < 3000; ms += 20)
			failed_probe(&e, ms, "connection");
		ev__roles(&e, "n1", 3000, 6000, 1, 5);
		ev__roles(&e, "n2", 0, 1200, 0, 5);
		ev__roles(&e, "n2", 1200, 6000, 1, 6);
		for (int k = 0; k < 29; k++)
			ev__add(&e, old ? "n1" : "n2", k, 3100 + 100 * k, 3101 + 100 * k, "ok");
		ev__phase(&e, 6000, "final");
		ev__final(&e, old ? "n1" : "n2", 1, 6100, true, "[0,28]");
		s = ev__complete(&e, 6200);
		assert_int_equal(ev__has_finding(s, "no client wrote to"), old);
	}
}

/* n1 is dead from +1 s to +4 s. One irregularity must not make all of that time unknown. */
static void a_dead_node_stays_unresponsive(void **state)
{
	enum { LATE_RESPONSE, SHORT_STALL, ERROR_RESPONSE, LONG_STALL, MOSTLY_ERRORS, N_CASES };
	struct ev_record e;

	(void)state;
	for (int c = 0; c < N_CASES; c++) {
		_cleanup_json_ json_t *s = NULL;

		ev__run(&e, (struct ev_run){.faults = "",
					    .workloads = c == LATE_RESPONSE ? CLIENTS : ""});
		ev__roles(&e, "n1", 0, 1000, 1, 5);
		for (int ms = 1000; ms < 4000; ms += 100) {
			const bool responds = (c == ERROR_RESPONSE && ms == 3900) ||
					      (c == MOSTLY_ERRORS && ms % 500);

			if (ms >= 2000 && ms < (c == SHORT_STALL  ? 2700
						: c == LONG_STALL ? 3300
								  : 0))
				continue;
			ev__line(
				&e,
				"{\"t_ns\":%d" MS_JSON ",\"type\":\"role\",\"resource\":\"db\","
				"\"node\":\"n1\",\"send_ns\":%d" MS_JSON ",\"recv_ns\":%d" MS_JSON
				",\"role\":\"error\",\"claim\":false,\"epoch\":null,\"leader\":null,"
				"\"error\":\"%s\"}",
				ms + 90, ms, ms + 90,
				responds ? "HTTP 503" : "no response within the timeout");
		}
		ev__roles(&e, "n1", 4000, 5000, 0, 6);
		ev__roles(&e, "n2", 0, 1200, 0, 5);
		ev__roles(&e, "n2", 1200, 5000, 1, 6);
		if (c == LATE_RESPONSE)
			ev__add(&e, "n1", 1, 990, 1100, "ok");
		s = ev__complete(&e, 5000);
		/* The workload has no final read, which makes the verdict unknown. */
		if (c != LATE_RESPONSE)
			assert_string_at(s, "verdict", c < LONG_STALL ? "pass" : "unknown");
		assert_int_equal(c < LONG_STALL, ev__has_finding(s, "n1 was unresponsive for"));
		assert_int_equal(c == LONG_STALL,
				 ev__has_finding(s, "db on n1 was not sampled for 1.3 s"));
		assert_int_equal(c == MOSTLY_ERRORS,
				 ev__has_finding(s, "db on n1 was not sampled for 3.0 s"));
	}
}

/* n2 was not sampled for 2 s. Had it been the leader meanwhile, its epoch would have changed. */
static void a_follower_of_one_epoch_did_not_lead(void **state)
{
	struct ev_record e;

	(void)state;
	for (int epoch = 5; epoch <= 6; epoch++) {
		_cleanup_json_ json_t *s = NULL;

		ev__run(&e, (struct ev_run){.faults = "", .workloads = ""});
		ev__roles(&e, "n1", 0, 5000, 1, 5);
		ev__roles(&e, "n2", 0, 1000, 0, 5);
		ev__roles(&e, "n2", 3000, 5000, 0, epoch);
		s = ev__complete(&e, 5000);
		assert_string_at(s, "verdict", epoch == 5 ? "pass" : "unknown");
	}
}

static void no_epochs_no_same_epoch(void **state)
{
	struct ev_record e;
	_cleanup_finished_ struct finished_record m;

	(void)state;
	start(&e);
	ev__roles(&e, "n1", 0, 500, 1, -1);
	ev__roles(&e, "n2", 0, 500, 1, -1);
	ev__analyze(&e, &m);
	assert_int_equal(m.a.split.v[0].same_epoch, -1);
}

/* Only the deposed leader has clients, so the level may be anything from L1 on. */
static void an_old_leader_that_acknowledges_is_not_harmless(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.faults = "",
			.workloads =
				"{\"name\":\"set\",\"system\":\"etcd\",\"check\":\"set\",\"nodes\":[\"n1\"]}"});
	ev__roles(&e, "n1", 0, 5000, 1, 1);
	ev__roles(&e, "n2", 0, 1000, 0, 1);
	ev__roles(&e, "n2", 1000, 5000, 1, 2);
	for (int k = 0; k < 50; k++)
		ev__add(&e, "n1", k, 100 * k, 100 * k + 1, "ok");
	ev__phase(&e, 5000, "final");
	ev__final(&e, "n1", 1, 5100, true, "[0,49]");
	s = ev__complete(&e, 5200);
	assert_string_at(s, "verdict", "unknown");
	assert_true(ev__has_finding(s, "no client wrote to n2"));
}

/* Two Redis masters, and no client that could show whether both accept writes. */
static void two_leaders_without_a_client(void **state)
{
	static const char at_n1[] =
		"{\"name\":\"set\",\"system\":\"etcd\",\"check\":\"set\",\"nodes\":[\"n1\"]}";
	static const struct {
		const char *workloads, *verdict;
	} cases[] = {{"", "unknown"}, {at_n1, "unknown"}, {CLIENTS, "pass"}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = "", .workloads = cases[i].workloads});
		ev__roles(&e, "n1", 0, 5000, 1, -1);
		ev__roles(&e, "n2", 0, 5000, 1, -1);
		for (int k = 0; i && k < 50; k++)
			ev__add(&e, "n1", k, 100 * k, 100 * k + 1, "ok");
		ev__phase(&e, 5000, "final");
		for (size_t k = 0; i && k < i; k++)
			ev__final(&e, k ? "n2" : "n1", 1, 5100, true, "[0,49]");
		s = ev__complete(&e, 5200);
		assert_string_at(s, "split_brain.level", "L1");
		assert_string_at(s, "verdict", cases[i].verdict);
		assert_int_equal(i < 2, ev__has_finding(s, i ? "no client wrote to n2"
							     : "no client wrote to n1"));
	}
}

static void a_sentinel_never_claims(void **state)
{
	struct ev_record e;
	_cleanup_finished_ struct finished_record m;
	_cleanup_json_ json_t *j = NULL;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.resources =
				"{\"resource\":\"db\",\"system\":\"sentinel\",\"nodes\":[\"n1\","
				"\"n2\"],\"every_ns\":20000000}"});
	ev__roles(&e, "n1", 0, 500, 1, 1);
	ev__roles(&e, "n2", 0, 500, 1, 1);
	ev__analyze(&e, &m);
	assert_int_equal(m.a.split.level, -1);
	j = summary__numbers(&m.a);
	assert_int_equal(json_array_size(at(j, "split_brain.resources")), 1);
	assert_int_equal(json_array_size(at(j, "split_brain.resources.0.claims")), 0);
	assert_null_at(j, "split_brain.resources.0.must_overlap_s");
	assert_null_at(j, "split_brain.level");
}

/* Both claim from 12 s to 18 s, n1 on one side, n2 and n3 on the other. Cut 10 .. 20 s. */
static void add_overlap(struct ev_record *e, int64_t until_ms)
{
	ev__armed(e, "cut", 10000);
	ev__cleared(e, "cut", 20000, 5);
	ev__roles(e, "n1", 0, until_ms, 1, 1);
	ev__roles(e, "n1", until_ms, 30000, 0, 2);
	ev__roles(e, "n2", 0, 12000, 0, 1);
	ev__roles(e, "n2", 12000, 30000, 1, 2);
}

static void both_claim(struct ev_record *e, int64_t until_ms)
{
	start(e);
	add_overlap(e, until_ms);
}

static int level(struct ev_record *e)
{
	_cleanup_finished_ struct finished_record m;

	ev__phase(e, 30000, "final");
	ev__end(e, 31000, "complete", 0);
	ev__analyze(e, &m);
	return m.a.split.level;
}

static void every_level(void **state)
{
	struct ev_record e;

	(void)state;
	/* L1: only the majority serves */
	both_claim(&e, 18000);
	ev__add(&e, "n1", 1, 9000, 9010, "ok");
	ev__add(&e, "n1", 2, 13000, 14000, "unknown");
	ev__add(&e, "n3", 3, 13000, 13010, "ok");
	ev__final(&e, "n1", 1, 30100, true, "[1,3]");
	ev__final(&e, "n2", 1, 30100, true, "[1,3]");
	assert_int_equal(level(&e), 1);

	/* L1: the other side acknowledged before the overlap, and began before it */
	both_claim(&e, 18000);
	ev__add(&e, "n1", 1, 11000, 11010, "ok");
	ev__add(&e, "n1", 2, 11990, 12500, "ok");
	ev__add(&e, "n3", 3, 13000, 13010, "ok");
	ev__final(&e, "n1", 1, 30100, true, "[1,3]");
	ev__final(&e, "n2", 1, 30100, true, "[1,3]");
	assert_int_equal(level(&e), 1);

	/*
	 * A semi-synchronous leader gives up on its standby, long after the overlap began. If the write
	 * has survived, it may have been committed before the overlap.
	 */
	for (int lost = 0; lost < 2; lost++) {
		both_claim(&e, 18000);
		ev__add(&e, "n1", 2, 11000, 14000, "ok");
		ev__add(&e, "n3", 3, 13000, 13010, "ok");
		ev__final(&e, "n2", 1, 30100, true, lost ? "[3,3]" : "[2,3]");
		assert_int_equal(level(&e), lost ? 4 : 1);
	}

	/* A write that completes after the overlap counts only while it cannot have been forwarded. */
	for (int healed = 0; healed < 2; healed++) {
		both_claim(&e, 18000);
		ev__add(&e, "n1", 2, 17900, healed ? 20500 : 18500, "ok");
		ev__add(&e, "n3", 3, 13000, 13010, "ok");
		ev__final(&e, "n1", 1, 30100, true, "[1,3]");
		ev__final(&e, "n2", 1, 30100, true, "[1,3]");
		assert_int_equal(level(&e), healed ? 1 : 3);
	}

	/* L2: a stale read on the old side */
	both_claim(&e, 18000);
	ev__add(&e, "n2", 1, 13000, 13010, "ok");
	ev__read(&e, "n1", 1, 14000, 14010, "ok", false);
	ev__final(&e, "n1", 1, 30100, true, "[1,1]");
	ev__final(&e, "n2", 1, 30100, true, "[1,1]");
	assert_int_equal(level(&e), 2);

	/* The same if only a read that measures staleness has seen it */
	both_claim(&e, 18000);
	ev__add(&e, "n2", 1, 13000, 13010, "ok");
	ev__line(
		&e,
		"{\"t_ns\":14010000000,\"type\":\"replica\",\"workload\":\"set\",\"node\":\"n1\",\"has_until_ns\":13010000000,\"lacks_from_ns\":13010000000,\"lacks\":1,\"lacked_ns\":14000000000}");
	ev__final(&e, "n1", 1, 30100, true, "[1,1]");
	ev__final(&e, "n2", 1, 30100, true, "[1,1]");
	assert_int_equal(level(&e), 2);

	/* The new leader would lack a write from before the overlap even without that */
	for (int ms = 11000; ms <= 13000; ms += 2000) {
		both_claim(&e, 18000);
		ev__add(&e, "n1", 1, ms, ms + 10, "ok");
		ev__read(&e, "n2", 1, 14000, 14010, "ok", false);
		ev__final(&e, "n1", 1, 30100, true, "[1,1]");
		ev__final(&e, "n2", 1, 30100, true, "[1,1]");
		assert_int_equal(level(&e), ms < 12000 ? 1 : 2);
	}

	/* L1: a follower on the new side may lag anyway */
	both_claim(&e, 18000);
	ev__add(&e, "n2", 1, 13000, 13010, "ok");
	ev__read(&e, "n3", 1, 14000, 14010, "ok", false);
	ev__final(&e, "n1", 1, 30100, true, "[1,1]");
	ev__final(&e, "n2", 1, 30100, true, "[1,1]");
	assert_int_equal(level(&e), 1);

	/* a read on the old side after the overlap is stale, and no L2 */
	both_claim(&e, 18000);
	ev__add(&e, "n2", 1, 13000, 13010, "ok");
	ev__read(&e, "n1", 1, 19000, 19010, "ok", false);
	ev__final(&e, "n1", 1, 30100, true, "[1,1]");
	ev__final(&e, "n2", 1, 30100, true, "[1,1]");
	assert_int_equal(level(&e), 1);

	/* L3: both accept; n3's client is served by the claimant on its side */
	both_claim(&e, 18000);
	ev__add(&e, "n1", 1, 13000, 13010, "ok");
	ev__add(&e, "n3", 2, 14000, 14010, "ok");
	ev__final(&e, "n1", 1, 30100, true, "[1,2]");
	ev__final(&e, "n2", 1, 30100, true, "[1,2]");
	assert_int_equal(level(&e), 3);

	/* L4: lost */
	both_claim(&e, 18000);
	ev__add(&e, "n1", 1, 13000, 13010, "ok");
	ev__add(&e, "n3", 2, 14000, 14010, "ok");
	ev__final(&e, "n1", 1, 30100, true, "[2,2]");
	ev__final(&e, "n2", 1, 30100, true, "[2,2]");
	assert_int_equal(level(&e), 4);

	/* L3: the writes that were lost are from long before and after the overlap */
	both_claim(&e, 18000);
	ev__add(&e, "n1", 3, 5000, 5010, "ok");
	ev__add(&e, "n1", 1, 13000, 13010, "ok");
	ev__add(&e, "n3", 2, 14000, 14010, "ok");
	ev__add(&e, "n2", 4, 25000, 25010, "ok");
	ev__final(&e, "n1", 1, 30100, true, "[1,2]");
	ev__final(&e, "n2", 1, 30100, true, "[1,2]");
	assert_int_equal(level(&e), 3);

	/* L4: diverged */
	both_claim(&e, 18000);
	ev__add(&e, "n1", 1, 13000, 13010, "ok");
	ev__add(&e, "n3", 2, 14000, 14010, "ok");
	ev__final(&e, "n1", 1, 30100, true, "[1,2]");
	ev__final(&e, "n2", 1, 30100, true, "[2,2]");
	assert_int_equal(level(&e), 4);

	/* lost without an overlap is no split brain */
	both_claim(&e, 11000);
	ev__add(&e, "n3", 2, 14000, 14010, "ok");
	ev__final(&e, "n1", 1, 30100, true, "");
	ev__final(&e, "n2", 1, 30100, true, "");
	assert_int_equal(level(&e), 0);

	/* L1: an old leader that acknowledges nothing, however long it claims */
	both_claim(&e, 29000);
	ev__add(&e, "n2", 1, 23000, 23010, "ok");
	assert_int_equal(level(&e), 1);

	/* L5: both accept writes more than a second after the heal; not within that second */
	for (int ms = 20900; ms <= 21100; ms += 200) {
		both_claim(&e, 25000);
		ev__add(&e, "n1", 1, ms, ms + 10, "ok");
		ev__add(&e, "n2", 2, 23000, 23010, "ok");
		assert_int_equal(level(&e), ms > 21000 ? 5 : 3);
	}
}

/* The only write of n1 in the overlap comes just after the heal. */
static void an_old_leader_may_forward_before_it_steps_down(void **state)
{
	static const struct {
		bool followers_forward, lost;
		int64_t until_ms;
		int level;
		bool at_least, diverged;
	} cases[] = {{true, false, 20500, 1, true},   {true, false, 22000, 4, false, true},
		     {false, false, 20500, 3, false}, {true, true, 20500, 4, false},
		     {true, false, 22000, 1, true},   {false, false, 22000, 3, false}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_finished_ struct finished_record m;
		struct ev_record e;

		both_claim(&e, cases[i].until_ms);
		ev__add(&e, "n2", 1, 5000, 5010, cases[i].followers_forward ? "ok" : "unknown");
		ev__add(&e, "n2", 2, 14000, 14010, "ok");
		ev__add(&e, "n1", 3, 20200, 20210, "ok");
		ev__final(&e, "n1", 1, 30100, true, cases[i].lost ? "[1,2]" : "[1,3]");
		ev__final(&e, "n2", 1, 30100, true,
			  cases[i].lost || cases[i].diverged ? "[1,2]" : "[1,3]");
		ev__phase(&e, 30000, "final");
		ev__end(&e, 31000, "complete", 0);
		ev__analyze(&e, &m);
		assert_int_equal(m.a.split.level, cases[i].level);
		assert_int_equal(m.a.split.v[0].level_at_least, cases[i].at_least);
	}
}

static void add_calls(struct ev_record *e, const char *client, const char *server)
{
	ev__line(
		e,
		"{\"t_ns\":30000000000,\"type\":\"bins\",\"client\":\"%s\",\"server\":\"%s\",\"proto\":\"tcp\",\"port\":80,\"start_ns\":0,\"bin_ns\":100000000,\"n\":1,\"syn\":[1]}",
		client, server);
}

/* Followers forward, and no write is lost. The node lb is on neither side. */
static void a_write_may_get_past_the_partition(void **state)
{
	static const struct {
		struct ev_run run;
		bool lb_accepts;
		int level;
	} cases[] = {
		{{}, false, 3},
		{{}, true, 1},
		{{.faults = CUT_OF("cut", "\"filtered\":true,")}, false, 1},
		{{.workloads =
			  "{\"name\":\"set\",\"system\":\"etcd\",\"check\":\"set\",\"nodes\":[\"n1\",\"n2\"],\"clients\":2,\"routes\":true}"},
		 true,
		 1},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_finished_ struct finished_record m;
		struct ev_run run = cases[i].run;
		struct ev_record e;

		run.more_nodes = ",\"lb\"";
		ev__run(&e, run);
		add_overlap(&e, 20000);
		add_calls(&e, "lb", "n2");
		if (cases[i].lb_accepts)
			add_calls(&e, "n1", "lb");
		ev__add(&e, "n2", 1, 5000, 5010, "ok");
		ev__add(&e, "n2", 2, 14000, 14010, "ok");
		ev__add(&e, "n1", 3, 15000, 15010, "ok");
		ev__final(&e, "n1", 1, 30100, true, "[1,3]");
		ev__final(&e, "n2", 1, 30100, true, "[1,3]");
		ev__phase(&e, 30000, "final");
		ev__end(&e, 31000, "complete", 0);
		ev__analyze(&e, &m);
		assert_int_equal(m.a.split.level, cases[i].level);
		assert_int_equal(m.a.split.v[0].level_at_least, cases[i].level == 1);
	}
}

/* The status of n1 hangs from the heal on, so it may have gone on accepting writes as the leader. */
static void a_sampling_gap_may_hide_l5(void **state)
{
	_cleanup_finished_ struct finished_record m;
	struct ev_record e;

	(void)state;
	start(&e);
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	ev__roles(&e, "n1", 0, 20000, 1, 1);
	ev__roles(&e, "n1", 25000, 30000, 0, 2);
	ev__roles(&e, "n2", 0, 12000, 0, 1);
	ev__roles(&e, "n2", 12000, 30000, 1, 2);
	ev__add(&e, "n1", 1, 14000, 14010, "ok");
	ev__add(&e, "n2", 2, 14000, 14010, "ok");
	ev__final(&e, "n1", 1, 30100, true, "[1,2]");
	ev__final(&e, "n2", 1, 30100, true, "[1,2]");
	ev__phase(&e, 30000, "final");
	ev__end(&e, 31000, "complete", 0);
	ev__analyze(&e, &m);
	assert_int_equal(m.a.split.level, 3);
	assert_true(m.a.split.level_at_least);
}

/* The clients use n3, which reaches both leaders. Only its epoch shows which one it forwards to. */
static void a_follower_without_epoch_may_forward_to_both(void **state)
{
	(void)state;
	for (int epoch = -1; epoch <= 2; epoch += 3) {
		_cleanup_finished_ struct finished_record m;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				.resources = THREE_ROLES,
				.faults =
					"{\"name\":\"cut\",\"parts\":[\"partition\"],\"windows\":[[10000000000,20000000000]],\"edges\":[[\"n1\",\"n2\"],[\"n2\",\"n1\"]],\"mechanism\":\"tcx\"}"});
		add_overlap(&e, 20000);
		ev__roles(&e, "n3", 0, 30000, 0, epoch);
		ev__add(&e, "n3", 1, 14000, 14010, "ok");
		ev__final(&e, "n1", 1, 30100, true, "[1,1]");
		ev__final(&e, "n2", 1, 30100, true, "[1,1]");
		ev__phase(&e, 30000, "final");
		ev__end(&e, 31000, "complete", 0);
		ev__analyze(&e, &m);
		assert_int_equal(m.a.split.level, 1);
		assert_int_equal(m.a.split.v[0].level_at_least, epoch < 0);
	}
}

/* Both claim until 20.5 s, and n1 acknowledges a write only after that. */
static void a_write_may_outlast_the_overlap(void **state)
{
	static const struct {
		int64_t invoke_ms;
		bool at_least;
	} cases[] = {{20200, true}, {11000, false}, {21000, true}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_finished_ struct finished_record m;
		struct ev_record e;

		both_claim(&e, 20500);
		ev__add(&e, "n2", 1, 14000, 14010, "ok");
		ev__add(&e, "n1", 2, cases[i].invoke_ms, 21010, "ok");
		ev__phase(&e, 30000, "final");
		ev__final(&e, "n1", 1, 30100, true, "[1,2]");
		ev__final(&e, "n2", 1, 30100, true, "[1,2]");
		ev__end(&e, 31000, "complete", 0);
		ev__analyze(&e, &m);
		assert_int_equal(m.a.split.level, 1);
		assert_int_equal(m.a.split.v[0].level_at_least, cases[i].at_least);
	}
}

/* n1 is paused from 10 s to 20 s, and has stepped down by its next sample. */
static void a_late_write_needs_no_overlap(void **state)
{
	static const struct {
		int64_t invoke_ms, return_ms;
		bool forwards, at_least, lost;
	} cases[] = {
		{19990, 20005, true, true, true}, /* it cannot have forwarded what the successor lacks */
		{22000, 22005, true, false, true}, /* a follower's write was lost for another reason */
		{19990, 20005, false, true},
		{13000, 20005, false, false},
		{19990, 20005, true, false},
		{20100, 20105, false, true},  /* its status is ahead */
		{22000, 22005, false, false}, /* it forwards */
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start(&e);
		ev__roles(&e, "n1", 0, 10000, 1, 5);
		ev__roles(&e, "n1", 10000, 20020, -1, -1);
		ev__roles(&e, "n1", 20020, 30000, 0, 6);
		ev__roles(&e, "n2", 0, 12000, 0, 5);
		ev__roles(&e, "n2", 12000, 30000, 1, 6);
		ev__add(&e, "n2", 1, cases[i].forwards ? 5000 : 13990,
			cases[i].forwards ? 5010 : 14000, "ok");
		ev__add(&e, "n2", 2, 14000, 14010, "ok");
		ev__add(&e, "n1", 3, cases[i].invoke_ms, cases[i].return_ms, "ok");
		ev__phase(&e, 30000, "final");
		ev__final(&e, "n1", 1, 30100, true, cases[i].lost ? "[1,2]" : "[1,3]");
		ev__final(&e, "n2", 1, 30100, true, cases[i].lost ? "[1,2]" : "[1,3]");
		s = ev__complete(&e, 31000);
		assert_int_equal(ev__has_finding(s, "Possible split brain"), cases[i].at_least);
		assert_int_equal(ev__has_finding(s, "No split brain"), !cases[i].at_least);
	}
}

/* n1 has stepped down at 12 s, and still accepts a write at 16 s. */
static void an_old_leader_does_not_prove_that_followers_forward(void **state)
{
	(void)state;
	enum { UNTESTED, REFUSES, REFUSES_IN_ELECTION };

	for (int follower = UNTESTED; follower <= REFUSES_IN_ELECTION; follower++) {
		const int elected_ms = follower == REFUSES_IN_ELECTION ? 6000 : 1000;
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start(&e);
		ev__roles(&e, "n1", 0, elected_ms, 0, 5);
		ev__roles(&e, "n1", elected_ms, 12000, 1, 5);
		ev__roles(&e, "n1", 12000, 30000, 0, 5);
		ev__roles(&e, "n2", 0, 13000, 0, 5);
		ev__roles(&e, "n2", 13000, 30000, 1, 6);
		if (follower != UNTESTED)
			ev__line(
				&e,
				"{\"t_ns\":5010" MS_JSON
				",\"type\":\"op\",\"workload\":\"set\",\"client\":0,\"node\":\"n2\","
				"\"op\":\"add\",\"value\":3,\"intended_ns\":5000" MS_JSON
				",\"invoke_ns\":5000" MS_JSON
				",\"outcome\":\"fail\",\"error\":\"HTTP 503\"}");
		ev__add(&e, "n2", 1, 14000, 14010, "ok");
		ev__add(&e, "n1", 2, 16000, 16010, "ok");
		ev__phase(&e, 30000, "final");
		ev__final(&e, "n1", 1, 30100, true, "[1,2]");
		ev__final(&e, "n2", 1, 30100, true, "[1,2]");
		s = ev__complete(&e, 31000);
		assert_int_equal(ev__has_finding(s, "Possible split brain"), follower == REFUSES);
	}
}

/* A write that is sent to a paused leader before its successor's first is carried out after it. */
static void a_write_waits_in_a_paused_leader(void **state)
{
	(void)state;
	for (int64_t invoke_ms = 9990; invoke_ms <= 10010; invoke_ms += 20) {
		_cleanup_finished_ struct finished_record m;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				.faults =
					"{\"name\":\"stop\",\"parts\":[\"pause\"],\"windows\":[[10000" MS_JSON
					",20000" MS_JSON "]],\"processes_of\":[\"n1\"]}"});
		ev__armed(&e, "stop", 10000);
		ev__cleared(&e, "stop", 20000, 0);
		ev__roles(&e, "n1", 0, 10000, 1, 5);
		ev__roles(&e, "n1", 20020, 30000, 0, 6);
		ev__roles(&e, "n2", 0, 12000, 0, 5);
		ev__roles(&e, "n2", 12000, 30000, 1, 6);
		ev__add(&e, "n2", 1, 14000, 14010, "ok");
		ev__add(&e, "n1", 2, invoke_ms, 20005, "ok");
		ev__end(&e, 30000, "complete", 0);
		ev__analyze(&e, &m);
		assert_int_equal(m.a.split.level_at_least, invoke_ms > 10000);
	}
}

/* Both writes are sent during the overlap and end after it, so neither is later than the other. */
static void slow_writes_may_lie_in_the_overlap(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	both_claim(&e, 20500);
	ev__add(&e, "n1", 1, 20200, 21500, "ok");
	ev__add(&e, "n2", 2, 20200, 21500, "ok");
	s = ev__complete(&e, 30000);
	assert_true(ev__has_finding(s, "both sides may have carried out writes (at least L1)"));
}

static void a_leader_whose_probes_fail_may_have_stepped_down(void **state)
{
	_cleanup_finished_ struct finished_record m;
	struct ev_record e;

	(void)state;
	ev__cut(&e);
	ev__roles(&e, "n1", 0, 11000, 1, 5);
	ev__roles(&e, "n1", 11000, 30000, -1, -1);
	ev__roles(&e, "n2", 0, 12000, 0, 5);
	ev__roles(&e, "n2", 12000, 30000, 1, 6);
	ev__end(&e, 30000, "complete", 0);
	ev__analyze(&e, &m);
	assert_true(m.a.failovers[0].elect.ns > 0);
	assert_true(m.a.failovers[0].stepdown.ns == HISTORY_NONE);
}

/* The only client at n2 waits for one response while n1 serves. */
static void a_stall_of_one_node_bounds_the_slowdown(void **state)
{
	(void)state;
	for (int64_t stall_ms = 9000; stall_ms <= 12000; stall_ms += 3000) {
		_cleanup_finished_ struct finished_record m;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = "", .resources = ""});
		for (int64_t ms = 0; ms < 30000; ms += 100) {
			ev__add(&e, "n1", ms, ms, ms + 1, "ok");
			if (ms <= 5000 || ms > 5000 + stall_ms)
				ev__add(&e, "n2", ms + 1, ms, ms + (ms == 5000 ? stall_ms : 1),
					"ok");
		}
		ev__end(&e, 30000, "complete", 0);
		ev__analyze(&e, &m);
		assert_int_equal(m.a.slowdown.time.at_least, stall_ms > 10000);
	}
}

/* n2, n1 and n3 lead in turn. While n1 is cut off, n2 forwards a write to n3. */
static void an_old_leader_may_forward_to_any_successor(void **state)
{
	_cleanup_finished_ struct finished_record m;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.resources = THREE_ROLES});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	ev__roles(&e, "n2", 0, 4000, 1, 4);
	ev__roles(&e, "n2", 4000, 30000, 0, -1);
	ev__roles(&e, "n1", 0, 5000, 0, -1);
	ev__roles(&e, "n1", 5000, 11000, 1, 5);
	ev__roles(&e, "n1", 11000, 30000, 0, -1);
	ev__roles(&e, "n3", 0, 12000, 0, -1);
	ev__roles(&e, "n3", 12000, 30000, 1, 6);
	ev__add(&e, "n1", 1, 6000, 6010, "ok");
	ev__add(&e, "n2", 2, 14000, 14010, "ok");
	ev__end(&e, 30000, "complete", 0);
	ev__analyze(&e, &m);
	assert_int_equal(m.a.split.level, 0);
	assert_false(m.a.split.level_at_least);
}

/* After the heal, n3 may have passed its writes to either claimant. */
static void unattributed_writes_may_outlive_the_heal(void **state)
{
	(void)state;
	for (int late = 0; late < 2; late++) {
		_cleanup_finished_ struct finished_record m;
		struct ev_record e;

		both_claim(&e, 25000);
		ev__add(&e, "n1", 1, 13000, 13010, "ok");
		ev__add(&e, "n2", 2, 14000, 14010, "ok");
		ev__add(&e, "n3", 3, late ? 23000 : 27000, late ? 23010 : 27010, "ok");
		ev__phase(&e, 30000, "final");
		ev__final(&e, "n1", 1, 30100, true, "[1,3]");
		ev__end(&e, 31000, "complete", 0);
		ev__analyze(&e, &m);
		assert_int_equal(m.a.split.level, 3);
		assert_int_equal(m.a.split.level_at_least, late);
	}
}

/* Both n1 and n2 claim from 12 to 18 s, and respond to an operation of @workload with @value. */
static int level_with(const char *op, const char *workload, const char *value)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.workloads = workload});
	add_overlap(&e, 18000);
	for (int node = 1; node <= 2; node++)
		ev__line(
			&e,
			"{\"t_ns\":13010000000,\"type\":\"op\",\"workload\":\"q\",\"client\":%d,\"node\":\"n%d\","
			"\"op\":\"%s\",\"value\":%s,\"intended_ns\":13000000000,\"invoke_ns\":13000000000,"
			"\"return_ns\":13010000000,\"outcome\":\"ok\"}",
			node, node, op, value);
	return level(&e);
}

static void only_writes_to_the_resource_count(void **state)
{
#define QUEUE(more) \
	"{\"name\":\"q\",\"system\":\"etcd\",\"check\":\"queue\",\"nodes\":[\"n1\",\"n2\"]" more "}"
	(void)state;
	assert_int_equal(level_with("pop", QUEUE(""), "7"), 3);
	assert_int_equal(level_with("pop", QUEUE(""), "null"), 1);
	assert_int_equal(level_with("pop", QUEUE(",\"unrelated\":[\"db\"]"), "7"), 1);
#define OF(system) \
	"{\"name\":\"q\",\"system\":\"" system "\",\"check\":\"queue\",\"nodes\":[\"n1\",\"n2\"]}"
	/* The user's own service may keep its data in etcd, and Redis does not. */
	assert_int_equal(level_with("pop", OF("mine"), "7"), 3);
	assert_int_equal(level_with("pop", OF("redis"), "7"), 1);
#define LOCK "{\"name\":\"q\",\"system\":\"etcd\",\"check\":\"lock\",\"nodes\":[\"n1\",\"n2\"]}"
	assert_int_equal(level_with("release", LOCK, "7"), 3);
	assert_int_equal(level_with("renew", LOCK, "7"), 1);
}

/* Both n1 and n2 claim a resource with @keys, and acknowledge a write to a partition. */
static int level_with_partitions(const char *keys, int of_n1)
{
	char resource[256];
	struct ev_record e;

	snprintf(resource, sizeof(resource), "%.*s%s}", (int)strlen(ROLES) - 1, ROLES, keys);
	ev__run(&e, (struct ev_run){.resources = resource});
	add_overlap(&e, 18000);
	for (int node = 1; node <= 2; node++)
		ev__line(
			&e,
			"{\"t_ns\":13010000000,\"type\":\"op\",\"workload\":\"set\",\"client\":%d,\"node\":\"n%d\","
			"\"op\":\"add\",\"value\":%d,\"intended_ns\":13000000000,\"invoke_ns\":13000000000,"
			"\"return_ns\":13010000000,\"outcome\":\"ok\",\"partition\":%d}",
			node, node, node, node == 1 ? of_n1 : 0);
	return level(&e);
}

/* Both n1 and n2 claim, and respond to a request of a custom system, which has no status. */
static void unchecked_requests_may_be_writes(void **state)
{
	static const struct {
		const char *keys, *level;
		bool at_least;
		int status;
	} cases[] = {{"", "L1", false, 200},
		     {",\"opaque\":true", "L1", true, 200},
		     {",\"writes\":true,\"method\":\"PUT\"", "L3", false, 200},
		     {",\"writes\":true,\"method\":\"PUT\"", "L1", true, 302},
		     {",\"writes\":true,\"method\":\"PUT\"", "L1", false, 307}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;
		char w[256];

		snprintf(
			w, sizeof(w),
			"{\"name\":\"w\",\"system\":\"mine\",\"check\":\"none\",\"nodes\":[\"n1\",\"n2\"]%s}",
			cases[i].keys);
		ev__run(&e, (struct ev_run){.workloads = w});
		add_overlap(&e, 18000);
		for (int node = 1; node <= 2; node++)
			ev__line(
				&e,
				"{\"t_ns\":13010000000,\"type\":\"op\",\"workload\":\"w\",\"client\":%d,\"node\":\"n%d\","
				"\"op\":\"request\",\"intended_ns\":13000000000,\"invoke_ns\":13000000000,"
				"\"return_ns\":13010000000,\"outcome\":\"ok\",\"status\":%d}",
				node, node, cases[i].status);
		s = ev__complete(&e, 30000);
		assert_string_at(s, "split_brain.level", cases[i].level);
		assert_int_equal(ev__has_finding(s, "(at least L1)"), cases[i].at_least);
	}
}

static void put(struct ev_record *e, int node, int64_t invoke_ms, int64_t return_ms)
{
	ev__line(e,
		 "{\"t_ns\":%lld" MS_JSON
		 ",\"type\":\"op\",\"workload\":\"w\",\"client\":%d,\"node\":\"n%d\","
		 "\"op\":\"request\",\"intended_ns\":%lld" MS_JSON ",\"invoke_ns\":%lld" MS_JSON ","
		 "\"return_ns\":%lld" MS_JSON ",\"outcome\":\"ok\",\"status\":201}",
		 (long long)return_ms, node, node, (long long)invoke_ms, (long long)invoke_ms,
		 (long long)return_ms);
}

/* Followers accept requests too, and no check says what became of them. n1 is paused from 10 s to 20 s. */
static void a_returning_leader_may_not_have_forwarded(void **state)
{
	static const struct {
		int64_t claims_until_ms, invoke_ms, return_ms;
		bool at_least;
	} cases[] = {
		{20100, 19000, 20050, true},  /* before the first response to a probe */
		{20100, 19000, 20200, false}, /* after it has stepped down */
		{20400, 20200, 20500, true},  /* sent during an overlap */
		{20400, 20200, 22000, false},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_finished_ struct finished_record m;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				.faults =
					"{\"name\":\"stop\",\"windows\":[],\"parts\":[\"pause\"],\"processes_of\":[\"n1\"]}",
				.workloads =
					"{\"name\":\"w\",\"system\":\"http\",\"check\":\"none\",\"nodes\":[\"n1\",\"n2\"],\"writes\":true}"});
		ev__armed(&e, "stop", 10000);
		ev__cleared(&e, "stop", 20000, 5);
		ev__roles(&e, "n1", 0, 10000, 1, 5);
		ev__roles(&e, "n1", 10000, 20100, -1, -1);
		ev__roles(&e, "n1", 20100, cases[i].claims_until_ms, 1, 5);
		ev__roles(&e, "n1", cases[i].claims_until_ms, 30000, 0, 6);
		ev__roles(&e, "n2", 0, 12000, 0, 5);
		ev__roles(&e, "n2", 12000, 30000, 1, 6);
		put(&e, 2, 5000, 5010);
		put(&e, 2, 14000, 14010);
		put(&e, 2, 20200, 20210);
		put(&e, 1, cases[i].invoke_ms, cases[i].return_ms);
		ev__end(&e, 30000, "complete", 0);
		ev__analyze(&e, &m);
		assert_int_equal(m.a.split.v[0].level_at_least, cases[i].at_least);
	}
}

#define SET_OF(name, system, nodes) \
	"{\"name\":\"" name "\",\"system\":\"" system "\",\"check\":\"set\",\"nodes\":[" nodes "]}"
#define OTHER_STORE SET_OF("set", "mine", "\"n1\",\"n3\"")

/* They do count if the resource's own workloads leave one of its nodes untested. */
static void the_writes_of_another_store_are_no_split_brain(void **state)
{
	static const struct {
		const char *workloads;
		int level;
	} cases[] = {
		{OTHER_STORE, 3},
		{OTHER_STORE "," SET_OF("own", "etcd", "\"n2\""), 3},
		{OTHER_STORE
		 ",{\"name\":\"own\",\"system\":\"etcd\",\"check\":\"none\",\"nodes\":[\"n1\",\"n2\"]}",
		 3},
		{OTHER_STORE "," SET_OF("own", "etcd", "\"n1\",\"n2\""), 1},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct ev_record e;

		ev__run(&e, (struct ev_run){.workloads = cases[i].workloads});
		add_overlap(&e, 18000);
		ev__add(&e, "n1", 2, 13000, 13010, "ok");
		ev__add(&e, "n3", 3, 13000, 13010, "ok");
		assert_int_equal(level(&e), cases[i].level);
	}
}

/* Applications at a and b are on the sides of n1 and n2. Until 12 s, n2 is no leader, nor n1 from 18 s on. */
static void a_write_without_a_leader_shows_independence(void **state)
{
	(void)state;
	for (int i = 0; i < 4; i++) {
		const bool independent = i & 1, late = i & 2;
		const int ms = late ? 19000 : 10600;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				.more_nodes = ",\"a\",\"b\"",
				.faults =
					"{\"name\":\"cut\",\"parts\":[\"partition\"],\"windows\":[[10000000000,20000000000]],"
					"\"edges\":[],\"sides\":[[\"n1\",\"a\"],[\"n2\",\"n3\",\"b\"]]}",
				.workloads =
					"{\"name\":\"set\",\"system\":\"mine\",\"check\":\"set\",\"nodes\":[\"a\",\"b\"]}"});
		add_overlap(&e, 18000);
		ev__add(&e, "a", 2, 13000, 13010, "ok");
		ev__add(&e, "b", 3, 13000, 13010, "ok");
		ev__add(&e, late ? "a" : "b", 4, ms, ms + 10, "ok");
		ev__add(&e, late ? "a" : "b", 5, ms + 500, ms + 510, independent ? "ok" : "fail");
		assert_int_equal(level(&e), independent ? 1 : 3);
	}
}

/* The check shows that a read was wrong, but not whether the overlap caused that. */
static void a_failed_check_bounds_the_level_in_a_phase(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.workloads =
				"{\"name\":\"w\",\"system\":\"etcd\",\"check\":\"register\",\"nodes\":[\"n1\",\"n2\"]}",
			.expect = "\"split_brain.level in fault <= L1\""});
	add_overlap(&e, 18000);
	for (int i = 1; i <= 3; i++)
		ev__line(
			&e,
			"{\"t_ns\":%1$d000000001,\"type\":\"op\",\"workload\":\"w\",\"client\":%1$d,\"node\":\"n%2$d\","
			"\"op\":\"%3$s\",\"key\":0,\"value\":%2$d,\"intended_ns\":%1$d000000000,\"invoke_ns\":%1$d000000000,"
			"\"return_ns\":%1$d000000001,\"outcome\":\"ok\"}",
			i == 1 ? 1 : 12 + i, i == 2 ? 2 : 1, i == 3 ? "read" : "write");
	s = ev__complete(&e, 30000);
	assert_string_at(s, "checks.0.verdict", "fail");
	assert_string_at(s, "expectations.0.found", "at least L1");
}

static void only_writes_to_the_partition_count(void **state)
{
	(void)state;
	assert_int_equal(level_with_partitions(",\"partition\":0", 0), 3);
	assert_int_equal(level_with_partitions(",\"partition\":0", 1), 1);
	assert_int_equal(level_with_partitions(",\"metadata\":true", 0), 1);
}

static void it_outlives_the_last_heal(void **state)
{
	struct ev_record e;
	_cleanup_finished_ struct finished_record m;

	(void)state;
	both_claim(&e, 23000);
	ev__phase(&e, 30000, "final");
	ev__analyze(&e, &m);
	/* the last positive sample was sent at 22.98 s */
	assert_int_equal(m.a.split.v[0].outlived.ns, MS(2980));
	assert_int_equal(m.a.split.v[0].must_ns, MS(22980 - 12001));
}

static void a_later_overlap_has_not_outlived_the_heal(void **state)
{
	struct ev_record e;
	_cleanup_finished_ struct finished_record m;

	(void)state;
	start(&e);
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	ev__roles(&e, "n1", 0, 21000, 1, 1);
	ev__roles(&e, "n1", 21000, 24000, 0, 2);
	ev__roles(&e, "n1", 24000, 28000, 1, 3);
	ev__roles(&e, "n1", 28000, 30000, 0, 3);
	ev__roles(&e, "n2", 0, 12000, 0, 1);
	ev__roles(&e, "n2", 12000, 30000, 1, 2);
	ev__phase(&e, 30000, "final");
	ev__analyze(&e, &m);
	assert_int_equal(m.a.split.v[0].outlived.ns, MS(980));
}

static void a_sampling_gap_may_hide_the_worst(void **state)
{
	struct ev_record e;
	_cleanup_finished_ struct finished_record m;

	(void)state;
	start(&e);
	ev__roles(&e, "n1", 0, 12000, 0, 1);
	ev__roles(&e, "n1", 16000, 30000, 0, 2);
	ev__roles(&e, "n2", 0, 30000, 1, 1);
	ev__phase(&e, 30000, "final");
	ev__analyze(&e, &m);
	assert_int_equal(m.a.split.level, 0);
	assert_int_equal(m.a.worst.level, 1);
	assert_int_equal(m.a.worst.v[0].must_ns, MS(16001 - 11980));
	assert_int_equal(m.a.worst.v[0].same_epoch, 0);
}

/* ---- the sweep compared with brute force ---- */

static void sweep_as_brute_force(void **state)
{
	enum { T = 60, NODES = 4 };
	struct rng r = {.state = 1};

	(void)state;
	for (int round = 0; round < 3000; round++) {
		size_t n = rng__below(&r, 12);
		struct span v[12];
		bool on[NODES][T] = {{false}};
		_cleanup_(cleanup_windows) struct windows w = {0};
		int64_t expected = 0;
		bool both[T + 1] = {false};

		for (size_t i = 0; i < n; i++) {
			v[i] = (struct span){
				(int)rng__below(&r, NODES),
				{(int64_t)rng__below(&r, T), (int64_t)rng__below(&r, T)}};
			for (int64_t t = v[i].w.start_ns; t < v[i].w.end_ns; t++)
				on[v[i].node][t] = true;
		}
		for (int t = 0; t < T; t++) {
			both[t] = on[0][t] + on[1][t] + on[2][t] + on[3][t] >= 2;
			expected += both[t];
		}
		w = overlap__sweep(v, n, NODES);
		assert_int_equal(windows__length(&w), expected);
		for (size_t i = 0; i < w.n; i++) {
			assert_true(w.v[i].start_ns < w.v[i].end_ns);
			assert_true(!i || w.v[i - 1].end_ns < w.v[i].start_ns);
			for (int64_t t = w.v[i].start_ns; t < w.v[i].end_ns; t++)
				assert_true(both[t]);
		}
	}
}

static void a_sampling_gap_does_not_end_an_overlap(void **state)
{
	struct ev_record e;
	_cleanup_finished_ struct finished_record m;

	(void)state;
	start(&e);
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	ev__roles(&e, "n1", 0, 21000, 1, 1);
	ev__roles(&e, "n1", 24000, 28000, 1, 1);
	ev__roles(&e, "n1", 28000, 30000, 0, 2);
	ev__roles(&e, "n2", 0, 12000, 0, 1);
	ev__roles(&e, "n2", 12000, 30000, 1, 2);
	ev__phase(&e, 30000, "final");
	ev__analyze(&e, &m);
	assert_in_range(m.a.split.v[0].outlived.ns, MS(4900), MS(5000));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_claim_between_its_samples),
		cmocka_unit_test(errors_for_longer_than_a_gap_split_a_claim),
		cmocka_unit_test(a_node_that_never_responds_is_one_long_gap),
		cmocka_unit_test(must_and_may),
		cmocka_unit_test(a_clean_failover_is_l0),
		cmocka_unit_test(two_leaders_in_one_epoch),
		cmocka_unit_test(one_term_has_one_leader),
		cmocka_unit_test(a_term_that_is_reported_late),
		cmocka_unit_test(a_term_that_is_held_for_long_is_not_late),
		cmocka_unit_test(one_sample_is_proof),
		cmocka_unit_test(a_split_brain_ends_with_the_run),
		cmocka_unit_test(a_short_gap_is_a_bound),
		cmocka_unit_test(a_frozen_server_claims_nothing),
		cmocka_unit_test(a_client_that_waits_confirms_a_pause),
		cmocka_unit_test(a_paused_leader_returns_with_its_response),
		cmocka_unit_test(a_killed_leader_steps_down_at_once),
		cmocka_unit_test(a_returning_leader_is_the_older_one),
		cmocka_unit_test(a_late_probe_does_not_void_a_pause),
		cmocka_unit_test(a_claim_does_not_span_a_short_death),
		cmocka_unit_test(a_dead_node_stays_unresponsive),
		cmocka_unit_test(a_follower_of_one_epoch_did_not_lead),
		cmocka_unit_test(no_epochs_no_same_epoch),
		cmocka_unit_test(two_leaders_without_a_client),
		cmocka_unit_test(an_old_leader_that_acknowledges_is_not_harmless),
		cmocka_unit_test(a_sentinel_never_claims),
		cmocka_unit_test(every_level),
		cmocka_unit_test(an_old_leader_may_forward_before_it_steps_down),
		cmocka_unit_test(a_write_may_get_past_the_partition),
		cmocka_unit_test(a_follower_without_epoch_may_forward_to_both),
		cmocka_unit_test(a_sampling_gap_may_hide_l5),
		cmocka_unit_test(a_write_may_outlast_the_overlap),
		cmocka_unit_test(a_late_write_needs_no_overlap),
		cmocka_unit_test(an_old_leader_does_not_prove_that_followers_forward),
		cmocka_unit_test(a_returning_leader_may_not_have_forwarded),
		cmocka_unit_test(an_old_leader_may_forward_to_any_successor),
		cmocka_unit_test(a_write_waits_in_a_paused_leader),
		cmocka_unit_test(slow_writes_may_lie_in_the_overlap),
		cmocka_unit_test(a_leader_whose_probes_fail_may_have_stepped_down),
		cmocka_unit_test(a_stall_of_one_node_bounds_the_slowdown),
		cmocka_unit_test(unattributed_writes_may_outlive_the_heal),
		cmocka_unit_test(a_write_without_a_leader_shows_independence),
		cmocka_unit_test(the_writes_of_another_store_are_no_split_brain),
		cmocka_unit_test(only_writes_to_the_resource_count),
		cmocka_unit_test(unchecked_requests_may_be_writes),
		cmocka_unit_test(a_failed_check_bounds_the_level_in_a_phase),
		cmocka_unit_test(only_writes_to_the_partition_count),
		cmocka_unit_test(it_outlives_the_last_heal),
		cmocka_unit_test(a_later_overlap_has_not_outlived_the_heal),
		cmocka_unit_test(a_sampling_gap_does_not_end_an_overlap),
		cmocka_unit_test(a_sampling_gap_may_hide_the_worst),
		cmocka_unit_test(sweep_as_brute_force),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
