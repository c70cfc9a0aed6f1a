// SPDX-License-Identifier: GPL-2.0-only
/* test_wire.c: detection of implausible epochs, concurrent VRRP senders and moving addresses. */
#include "unit/judge/analysis/events.h"
#include "judge/analysis/analysis.h"
#include "judge/judge.h"
#include "judge/verdict/verdict.h"
#include "record/reader/history.h"
#include "report/report.h"

static const char *const about_epochs[] = {"The epochs of", NULL};
static const char *const about_wire[] = {"VRRP", "MAC address", NULL};

/* Returns the findings that contain one of the strings @about. */
static json_t *findings_about(struct ev_record *e, const char *const *about, int *ret_same_epoch)
{
	struct history *h = ev__history(e);
	json_t *out = json_array(), *summary = judge__summary(h), *finding;
	struct analysis a = {0};
	size_t i;

	json_array_foreach(json_object_get(summary, "findings"), i, finding)
		for (size_t k = 0; about[k]; k++)
			if (strstr(json_string_value(finding), about[k]))
				json_array_append(out, finding);
	analysis__run(h, &a);
	if (ret_same_epoch)
		*ret_same_epoch = a.split.v[0].same_epoch;
	analysis__free(&a);
	json_decref(summary);
	history__free(h);
	return out;
}

static void start(struct ev_record *e)
{
	ev__run(e, (struct ev_run){0});
}

static void expect(json_t *out, size_t n, const char *text)
{
	const char *s = json_string_value(json_array_get(out, 0));

	assert_int_equal(json_array_size(out), n);
	if (n && !strstr(s, text))
		fail_msg("%s", s);
	json_decref(out);
}

static void claims(struct ev_record *e, const char *node, int64_t ms, int64_t epoch)
{
	for (int i = 0; i < 10; i++)
		ev__role(e, node, ms + 20 * i, 1, epoch);
	ev__role(e, node, ms + 200, 0, -1);
}

static void an_epoch_that_goes_back(void **state)
{
	struct ev_record e;
	int same_epoch;

	(void)state;
	start(&e);
	claims(&e, "n1", 0, 7);
	claims(&e, "n1", 1000, 5);
	claims(&e, "n2", 1000, 5);
	expect(findings_about(&e, about_epochs, &same_epoch), 1,
	       "node claimed in epoch 7 and then in 5 at +1");
	/* A node that has forgotten its term leads together with another. */
	assert_int_equal(same_epoch, 1);
	/* Without an overlap, the epochs may be no terms at all. */
	start(&e);
	claims(&e, "n1", 0, 7);
	claims(&e, "n1", 1000, 5);
	claims(&e, "n2", 2000, 5);
	expect(findings_about(&e, about_epochs, &same_epoch), 1, "implausible");
	assert_int_equal(same_epoch, 0);
}

static void an_absurd_epoch(void **state)
{
	struct ev_record e;
	int same_epoch;

	(void)state;
	start(&e);
	claims(&e, "n1", 0, 7);
	claims(&e, "n1", 1000, INT64_MAX);
	claims(&e, "n2", 1000, INT64_MAX);
	expect(findings_about(&e, about_epochs, &same_epoch), 1, "9223372036854775807");
	assert_int_equal(same_epoch, 0);
}

static void plausible_epochs(void **state)
{
	struct ev_record e;
	int same_epoch;

	(void)state;
	start(&e);
	claims(&e, "n1", 0, 7);
	claims(&e, "n1", 1000, 9);
	claims(&e, "n2", 1000, 9);
	expect(findings_about(&e, about_epochs, &same_epoch), 0, "");
	assert_int_equal(same_epoch, 1);
	/* a timestamp is an epoch, too */
	start(&e);
	claims(&e, "n1", 0, 1700000000000000000);
	claims(&e, "n1", 1000, 1700000001000000000);
	expect(findings_about(&e, about_epochs, NULL), 0, "");
}

static void sender(struct ev_record *e, const char *node, const char *who, int from_ms, int to_ms,
		   bool stopped)
{
	ev__line(e,
		 "{\"t_ns\":%lld,\"type\":\"vrrp_sender\",\"resource\":\"db\",\"node\":\"%s\","
		 "\"event\":\"%s\",\"vrid\":51,\"family\":4,\"source\":\"%s\",\"mac\":\"m\","
		 "\"priority\":100,\"interval_ns\":1000000000,\"from_ns\":%lld,"
		 "\"to_ns\":%lld,\"adverts\":1}",
		 to_ms * 1000000LL, node, stopped ? "stopped" : "appeared", who,
		 from_ms * 1000000LL, to_ms * 1000000LL);
}

static void two_vrrp_senders(void **state)
{
	struct ev_record e;

	(void)state;
	start(&e);
	sender(&e, "n1", "10.0.0.1", 0, 0, false);
	sender(&e, "n1", "10.0.0.1", 0, 20000, true);
	sender(&e, "n2", "10.0.0.1", 0, 20000, true); /* the same, seen twice */
	sender(&e, "n2", "10.0.0.2", 12000, 18000, true);
	expect(findings_about(&e, about_wire, NULL), 1,
	       "Two masters advertised VRRP router 51 (db) at the same time for 6.0 s");
	/* a handover */
	start(&e);
	sender(&e, "n1", "10.0.0.1", 0, 12500, true);
	sender(&e, "n2", "10.0.0.2", 12000, 18000, true);
	expect(findings_about(&e, about_wire, NULL), 0, "");
	/* the record ends while both send */
	start(&e);
	sender(&e, "n1", "10.0.0.1", 0, 0, false);
	sender(&e, "n2", "10.0.0.2", 12000, 12000, false);
	ev__phase(&e, 20000, "recovery");
	expect(findings_about(&e, about_wire, NULL), 1, "for 8.0 s");
}

static void garp(struct ev_record *e, int ms, const char *node, const char *mac, const char *was)
{
	ev__line(e,
		 "{\"t_ns\":%lld,\"type\":\"garp\",\"resource\":\"db\",\"node\":\"%s\","
		 "\"address\":\"192.0.2.1\",\"mac\":\"%s\",\"was\":%s%s%s}",
		 ms * 1000000LL, node, mac, was ? "\"" : "", was ? was : "null", was ? "\"" : "");
}

static void an_address_that_moves(void **state)
{
	struct ev_record e;

	(void)state;
	start(&e);
	garp(&e, 0, "n1", "a", NULL);
	expect(findings_about(&e, about_wire, NULL), 0, "");
	start(&e);
	garp(&e, 0, "n1", "a", NULL);
	garp(&e, 1000, "n1", "b", "a");
	garp(&e, 1000, "n2", "b", NULL);
	expect(findings_about(&e, about_wire, NULL), 1,
	       "MAC address 1 time (seen by n1, the last time at +1.0 s), and never moved back");
	start(&e);
	garp(&e, 1000, "n1", "b", "a");
	garp(&e, 2000, "n1", "a", "b");
	expect(findings_about(&e, about_wire, NULL), 1,
	       "2 times (seen by n1, the last time at +2.0 s), and moved back to an earlier one");
}

/* The same as metrics for expectations, and as lanes. */
static void numbers_and_lanes(void **state)
{
	static const char *const holds[] = {
		"wire.vrrp[db/51].overlap_s == 6", "wire.vrrp[db/51].overlap > 5s",
		"wire.garp[192.0.2.1].moves == 2", "wire.garp[0].moves < 3"};
	_cleanup_(cleanup_history) struct history *h = NULL;
	_cleanup_json_ json_t *s = NULL, *lanes = NULL;
	json_t *groups, *group = NULL, *v, *rows;
	struct ev_record e;
	size_t i, bins_with_two = 0;

	(void)state;
	start(&e);
	sender(&e, "n1", "10.0.0.1", 0, 20000, true);
	sender(&e, "n2", "10.0.0.2", 12000, 18000, true);
	garp(&e, 12000, "n1", "b", "a");
	garp(&e, 18000, "n1", "a", "b");
	ev__end(&e, 31000, "complete", 0);
	h = ev__history(&e);
	s = judge__summary(h);
	for (i = 0; i < sizeof(holds) / sizeof(holds[0]); i++) {
		struct error err = {0};

		if (verdict__evaluate(h, s, holds[i], &err) != 1)
			fail_msg("%s: %s", holds[i], err.msg);
	}
	lanes = report__lanes(h, s);
	groups = json_object_get(lanes, "groups");
	json_array_foreach(groups, i, v)
		if (!strcmp(json_string_value(json_object_get(v, "id")), "vrrp"))
			group = v;
	rows = json_object_get(group, "rows");
	assert_int_equal(json_array_size(rows), 2);
	/* two at once for 6 s of 31 */
	v = json_object_get(json_array_get(json_object_get(json_array_get(rows, 0), "series"), 0),
			    "values");
	for (i = 0; i < json_array_size(v); i++)
		bins_with_two += json_integer_value(json_array_get(v, i)) == 2;
	assert_in_range(bins_with_two * 100 / json_array_size(v), 18, 21);
	assert_int_equal(json_integer_value(json_array_get(v, 0)), 1);
	assert_int_equal(json_integer_value(json_array_get(v, json_array_size(v) - 1)), 0);
	v = json_array_get(json_object_get(json_array_get(rows, 1), "series"), 0);
	assert_int_equal(json_integer_value(json_object_get(v, "total")), 2);
}

/* Without such events, the metrics are null. */
static void nothing_on_the_wire(void **state)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	_cleanup_json_ json_t *s = NULL;
	struct error err = {0};
	struct ev_record e;

	(void)state;
	start(&e);
	ev__end(&e, 31000, "complete", 0);
	h = ev__history(&e);
	s = judge__summary(h);
	assert_true(json_is_null(json_object_get(s, "wire")));
	assert_int_equal(verdict__evaluate(h, s, "wire.garp[192.0.2.1].moves == 0", &err),
			 -ENODATA);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_epoch_that_goes_back), cmocka_unit_test(an_absurd_epoch),
		cmocka_unit_test(plausible_epochs),	   cmocka_unit_test(two_vrrp_senders),
		cmocka_unit_test(an_address_that_moves),   cmocka_unit_test(numbers_and_lanes),
		cmocka_unit_test(nothing_on_the_wire),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
