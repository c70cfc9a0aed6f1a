// SPDX-License-Identifier: GPL-2.0-only
/* The collector against a fake API server: exactly one node builds the report, despite failures. */
#include "unit/k8s/results/collect_api.h"

static void test_report(void **state)
{
	const json_t *result_object, *owner;
	struct collector *c;
	json_t *sum;

	record("n1");
	record("n2");
	c = collector("n1");
	drive(c, 100 * S);
	assert_true(collector__done(c));
	collector__free(c);
	assert_json_string(status("verdict"), "unknown"); /* no lease was checked */
	assert_json_string(json_object_get(status("summary"), "report"), "result/cut-chaos");
	assert_json_string(json_object_get(status("collector"), "node"), "n1");
	result_object = json_object_get(w.results, "cut-chaos");
	assert_non_null(json_object_get(json_object_get(result_object, "data"), "junit.xml"));
	assert_non_null(
		json_object_get(json_object_get(result_object, "binaryData"), "report.html.gz"));
	owner = json_array_get(
		json_object_get(json_object_get(result_object, "metadata"), "ownerReferences"), 0);
	assert_json_string(json_object_get(owner, "uid"), UID);
	assert_true(json_is_false(json_object_get(owner, "blockOwnerDeletion")));
	sum = summary_json("cut-chaos");
	assert_int_equal(
		json_array_size(json_object_get(json_object_get(sum, "cluster"), "missing")), 0);
	assert_string_equal(json__text(sum, "status", ""), "complete");
	json_decref(sum);
}

static void test_waits_for_memory(void **state)
{
	struct collector *c;

	record("n1");
	c = collector("n1");
	collector__set_memory(c, 0);
	drive(c, 30 * S);
	assert_false(collector__done(c));
	collector__set_memory(c, 1 << 30);
	drive(c, 30 * S);
	assert_json_string(json_object_get(status("summary"), "report"), "result/cut-chaos");
	collector__free(c);
}

/* Both nodes compete and one wins. The other takes over when the winner dies midway. */
static void test_one_collector_wins(void **state)
{
	struct collector *a, *b;

	record("n1");
	record("n2");
	a = collector("n1");
	b = collector("n2");
	collector__step(a);
	assert_true(serve_one()); /* n1 has acquired the lease */
	collector__put(b, w.obj);
	drive(b, 30 * S);
	assert_false(collector__done(b));
	assert_json_string(json_object_get(status("collector"), "node"), "n1");
	collector__free(a);
	drive(b, 100 * S);
	assert_true(collector__done(b));
	assert_json_string(json_object_get(status("collector"), "node"), "n2");
	assert_non_null(status("verdict"));
	collector__free(b);
}

static void test_second_waits_for_first(void **state)
{
	struct collector *b;

	record("n1");
	record("n2");
	b = collector("n2");
	assert_int_equal(collector__step(b), w.now + 2 * S);
	assert_null(w.first);
	json_object_set_new(json_object_get(w.obj, "status"), "verdict", json_string("pass"));
	set_version();
	collector__put(b, w.obj);
	assert_true(collector__done(b));
	assert_int_equal(collector__fd(b), -1);
	collector__free(b);
}

/* The collector completes despite failed requests and conflicts. */
static void test_failed_requests(void **state)
{
	struct collector *c;

	record("n1");
	w.fail = 5;
	w.conflicts = 3;
	c = collector("n1");
	drive(c, 100 * S);
	assert_true(collector__done(c));
	assert_non_null(json_object_get(w.results, "cut-chaos"));
	collector__free(c);
}

static void test_missing(void **state)
{
	json_t *sum;
	const json_t *missing;
	struct collector *c;
	int64_t began;
	size_t i;
	const json_t *x;

	record("n1");
	record("n2");
	set_node_status("n3", "Running", 0);
	/* the chunks that n2 reports do not exist */
	json_object_del(w.results, "chaos-0b1c2d3e-n2-00");
	c = collector_with("n1", "{\"n1\":true,\"n4\":true}");
	began = w.now;
	drive(c, 100 * S);
	assert_true(collector__done(c));
	assert_true(w.now >= began + 10 * S + COLLECT_WAIT_NS);
	missing = json_object_get(status("summary"), "missing");
	assert_int_equal(json_array_size(missing), 3);
	assert_json_string(status("verdict"), "unknown");
	sum = summary_json("cut-chaos");
	assert_json_string(json_object_get(sum, "status"), "failed");
	json_array_foreach(json_object_get(sum, "expectations"), i, x) {
		const char *reason = json__text(x, "reason", "");

		assert_string_not_equal(json__text(x, "verdict", ""), "pass");
		assert_non_null(strstr(reason, "node n3 (it has not reported completion)"));
		assert_non_null(strstr(reason, "node n4 (no agent has reported it)"));
	}
	assert_int_equal(i, 2);
	json_decref(sum);
	collector__free(c);
}

static void test_failed_node(void **state)
{
	json_auto_t *sum = NULL;
	struct collector *c;

	record("n1");
	json_object_update_new(json_object_get(status("nodes"), "n1"),
			       json_pack("{s:s,s:s}", "phase", "Failed", "message", "denied"));
	c = collector("n1");
	drive(c, 100 * S);
	assert_json_string(status("verdict"), "unknown");
	sum = summary_json("cut-chaos");
	assert_json_string(json_object_get(sum, "status"), "failed");
	collector__free(c);
}

static void test_nothing_recorded(void **state)
{
	struct collector *c;

	set_node_status("n1", "Refused", 0);
	c = collector("n1");
	drive(c, 100 * S);
	assert_true(collector__done(c));
	assert_json_string(status("verdict"), "unknown");
	assert_json_string(json_object_get(status("summary"), "message"),
			   "there is no report: no node has a record of it");
	assert_int_equal(json_object_size(w.results), 0);
	collector__free(c);
}

/* A corrupt record loses only that node's part, not the report. */
static void test_hostile_record(void **state)
{
	static const char *const bad[] = {"", "AAAA", "!!", "H4sIAAAAAAAA"};
	struct collector *c;

	record("n1");
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++) {
		char name[16], result_object[64];

		snprintf(name, sizeof(name), "x%zu", i);
		set_node_status(name, "Done", 1);
		json_object_set_new(
			w.results,
			record__result_name(UID, name, 0, result_object, sizeof(result_object)),
			json_pack("{s:{s:{s:s}},s:{s:s}}", "metadata", "labels", RECORD_LABEL_RUN,
				  UID, "binaryData", "chunk", bad[i]));
	}
	set_node_status("../../x", "Done", 1);
	set_node_status("y", "Done", 1);
	json_object_set_new(w.results, "chaos-0b1c2d3e-y-00", json_pack("[]"));
	c = collector("n1");
	drive(c, 100 * S);
	assert_true(collector__done(c));
	assert_int_equal(json_array_size(json_object_get(status("summary"), "missing")), 6);
	assert_non_null(json_object_get(w.results, "cut-chaos"));
	collector__free(c);
}

static void test_name_taken(void **state)
{
	struct collector *c;

	record("n1");
	json_object_set_new(w.results, "cut-chaos",
			    json_pack("{s:{s:[{s:s}]}}", "metadata", "ownerReferences", "kind",
				      "NetworkChaos"));
	c = collector("n1");
	drive(c, 100 * S);
	assert_true(collector__done(c));
	assert_json_string(json_object_get(status("summary"), "report"),
			   "result/cut-0b1c2d3e-chaos");
	collector__free(c);

	/* the Result of an earlier object of the same kind is replaced */
	json_object_set_new(
		w.results, "cut-chaos",
		json_pack("{s:{s:[{s:s}]}}", "metadata", "ownerReferences", "kind", "Experiment"));
	json_object_del(json_object_get(w.obj, "status"), "verdict");
	set_version();
	c = collector("n1");
	drive(c, 100 * S);
	assert_json_string(json_object_get(status("summary"), "report"), "result/cut-chaos");
	collector__free(c);
}

/* The object was recreated without the collector knowing. The new one must not get the verdict. */
static void test_other_object(void **state)
{
	struct collector *c;

	record("n1");
	c = collector("n1");
	for (;;) {
		int64_t due = collector__step(c);
		int fd = collector__fd(c);

		if (w.first && json_object_get(json_object_get(w.first->body, "status"), "verdict"))
			break;
		if (fd >= 0)
			poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, -1);
		else if (serve_one())
			collector__put(c, w.obj);
		else
			w.now = due;
	}
	json_object_set_new(json_object_get(w.obj, "metadata"), "uid", json_string("another"));
	json_object_clear(json_object_get(w.obj, "status"));
	set_version();
	serve_one();
	assert_null(status("verdict"));
	assert_false(collector__done(c));
	collector__free(c);
}

static void test_check(void **state)
{
	json_t *have = NULL, *missing = NULL, *malformed;
	int64_t at = 0;

	/* no node has reported, so wait indefinitely */
	assert_int_equal(collect__check(w.obj, NULL, INT64_MAX, 0, &at, &have, &missing),
			 COLLECT_NOT_YET);
	assert_true(at == INT64_MAX);
	set_node_status("n1", "Done", 65);
	set_node_status("n2", "Paused", 0);
	assert_int_equal(collect__check(w.obj, NULL, 10 * S, 40 * S - 1, &at, &have, &missing),
			 COLLECT_NOT_YET);
	assert_true(at == 40 * S);
	assert_int_equal(collect__check(w.obj, NULL, 10 * S, 40 * S, &at, &have, &missing),
			 COLLECT_READY);
	/* a record of 65 chunks is invalid */
	assert_int_equal(json_array_size(have), 0);
	assert_int_equal(json_array_size(missing), 2);
	json_decref(have);
	json_decref(missing);
	malformed = json_pack("{s:{s:[],s:i}}", "status", "nodes", "verdict", 1);
	assert_int_equal(
		collect__check(malformed, malformed, 0, COLLECT_WAIT_NS, &at, &have, &missing),
		COLLECT_READY);
	json_decref(have);
	json_decref(missing);
	json_decref(malformed);
}

static void test_short_summary(void **state)
{
	json_t *sum = json_pack(
		"{s:{s:s,s:[]},s:{s:i,s:n,s:i},s:{s:s},s:{s:n},s:[{s:s,s:s,s:s},{s:s,s:s,s:s}]}",
		"split_brain", "level", "L2", "resources", "writes", "acked", 7, "lost",
		"attempted", 9, "herd", "kind", "none", "recovery", "time_s", "expectations",
		"expr", "a == 1", "verdict", "pass", "reason", "", "expr", "b == 1", "verdict",
		"fail", "reason", "it is 2");
	json_t *o = collect__short_summary(sum), *want;

	want = json_pack("{s:{s:s},s:{s:i},s:{s:s},s:{s:i,s:i,s:i},s:[{s:s,s:s,s:s}]}",
			 "split_brain", "level", "L2", "writes", "acked", 7, "herd", "kind", "none",
			 "expectations", "pass", 1, "fail", 1, "unknown", 0, "not_passed", "expr",
			 "b == 1", "verdict", "fail", "reason", "it is 2");
	assert_true(json_equal(o, want));
	json_decref(o);
	json_decref(want);
	json_decref(sum);
	o = collect__short_summary(NULL);
	assert_int_equal(json_object_size(o), 1);
	json_decref(o);
}

static void test_messages(void **state)
{
	char long_message[600];
	json_t *o;

	o = status__message(256, "a: ", "b");
	assert_json_string(o, "a: b");
	json_decref(o);
	o = status__message(256, "", "\xff!");
	assert_json_string(o, "?!");
	json_decref(o);
	/* truncating two-byte characters always gives valid UTF-8 */
	for (size_t i = 0; i + 2 < sizeof(long_message); i += 2)
		memcpy(long_message + i, "\xc3\xa4", 3);
	o = status__message(256, "", long_message);
	assert_null(strchr(json_string_value(o), '?'));
	assert_true(json_string_length(o) >= 250 && json_string_length(o) <= 256);
	json_decref(o);
	o = status__message(256, "x", long_message);
	assert_null(strchr(json_string_value(o), '?'));
	json_decref(o);
}

UNIT_TESTS(cmocka_unit_test_setup_teardown(test_report, setup, teardown),
	   cmocka_unit_test_setup_teardown(test_waits_for_memory, setup, teardown),
	   cmocka_unit_test_setup_teardown(test_one_collector_wins, setup, teardown),
	   cmocka_unit_test_setup_teardown(test_second_waits_for_first, setup, teardown),
	   cmocka_unit_test_setup_teardown(test_failed_requests, setup, teardown),
	   cmocka_unit_test_setup_teardown(test_missing, setup, teardown),
	   cmocka_unit_test_setup_teardown(test_nothing_recorded, setup, teardown),
	   cmocka_unit_test_setup_teardown(test_failed_node, setup, teardown),
	   cmocka_unit_test_setup_teardown(test_hostile_record, setup, teardown),
	   cmocka_unit_test_setup_teardown(test_name_taken, setup, teardown),
	   cmocka_unit_test_setup_teardown(test_other_object, setup, teardown),
	   cmocka_unit_test_setup_teardown(test_check, setup, teardown),
	   cmocka_unit_test(test_short_summary), cmocka_unit_test(test_messages))
