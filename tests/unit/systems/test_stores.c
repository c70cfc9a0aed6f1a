// SPDX-License-Identifier: GPL-2.0-only
/* The pure parts of stores: the outcomes of errors and responses, SQL statements, and redirects. */
#include "lib/cleanup.h"
#include "systems/transport/http.h"
#include "systems/parsers.h"
#include "systems/custom/matcher.h"
#include "systems/transport/sql.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

static struct error err;

/* --- errors ----------------------------------------------------------------------------------- */

static void test_postgres(void **state)
{
	static const struct {
		const char *severity, *state;
		enum outcome outcome;
	} cases[] = {
		{"ERROR", "23505", OUTCOME_FAIL},    /* unique violation */
		{"ERROR", "25006", OUTCOME_FAIL},    /* read-only transaction: a replica */
		{"ERROR", "40001", OUTCOME_FAIL},    /* serialization failure */
		{"ERROR", "40P01", OUTCOME_FAIL},    /* deadlock */
		{"ERROR", "57014", OUTCOME_FAIL},    /* cancelled */
		{"ERROR", "53100", OUTCOME_FAIL},    /* disk full */
		{"ERROR", "40003", OUTCOME_UNKNOWN}, /* statement completion unknown */
		{"ERROR", "08007", OUTCOME_UNKNOWN}, /* transaction resolution unknown */
		{"ERROR", "58030", OUTCOME_UNKNOWN}, /* I/O error */
		{"ERROR", "XX000", OUTCOME_UNKNOWN}, /* internal error */
		{"FATAL", "57P01", OUTCOME_UNKNOWN}, /* administrator's shutdown, in the middle */
		{"FATAL", "23505", OUTCOME_UNKNOWN}, {"PANIC", "53100", OUTCOME_UNKNOWN},
		{"ERROR", "2350", OUTCOME_UNKNOWN},  {NULL, "23505", OUTCOME_UNKNOWN},
		{"ERROR", NULL, OUTCOME_UNKNOWN},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		assert_int_equal(postgres__outcome(cases[i].severity, cases[i].state),
				 cases[i].outcome);
}

static void test_mysql(void **state)
{
	(void)state;
	assert_int_equal(mysql__outcome(1047), OUTCOME_FAIL); /* Galera: not ready */
	assert_int_equal(mysql__outcome(1213), OUTCOME_FAIL);
	assert_int_equal(mysql__outcome(1290), OUTCOME_FAIL);
	assert_int_equal(mysql__outcome(1180), OUTCOME_UNKNOWN); /* during commit */
	assert_int_equal(mysql__outcome(1317), OUTCOME_UNKNOWN);
	assert_int_equal(mysql__outcome(1927), OUTCOME_UNKNOWN);
	assert_int_equal(mysql__outcome(0), OUTCOME_UNKNOWN);
}

static void test_zookeeper(void **state)
{
	(void)state;
	assert_int_equal(zookeeper__outcome(0), OUTCOME_OK);
	assert_int_equal(zookeeper__outcome(-101), OUTCOME_FAIL);  /* no node */
	assert_int_equal(zookeeper__outcome(-103), OUTCOME_FAIL);  /* bad version */
	assert_int_equal(zookeeper__outcome(-119), OUTCOME_FAIL);  /* read-only server */
	assert_int_equal(zookeeper__outcome(-4), OUTCOME_UNKNOWN); /* connection loss */
	assert_int_equal(zookeeper__outcome(-7), OUTCOME_UNKNOWN);
	assert_int_equal(zookeeper__outcome(-112), OUTCOME_UNKNOWN); /* session expired */
	assert_int_equal(zookeeper__outcome(-116), OUTCOME_UNKNOWN); /* closing */
	assert_int_equal(zookeeper__outcome(-100), OUTCOME_UNKNOWN);
}

static void test_kafka(void **state)
{
	/* The status of a delivery report in librdkafka. */
	enum { NOT_PERSISTED, POSSIBLY, PERSISTED };
	static const int refused[] = {2, 10, 17, 18, 19, 21, 29, 31, 32, 35, 43, 44, 76, 87};
	/*
	 * librdkafka reports most of these as not persisted, but a leader can also return them
	 * after it has appended the message: unknown error, unknown topic, not leader, storage
	 * error, timed out, not enough replicas after append.
	 */
	static const int indeterminate[] = {-1, 3, 5, 6, 7, 20, 56, 9999};

	(void)state;
	assert_int_equal(kafka__outcome(0, PERSISTED, 1), OUTCOME_OK);
	assert_int_equal(kafka__outcome(0, PERSISTED, 2), OUTCOME_OK);
	assert_int_equal(kafka__outcome(0, POSSIBLY, 1), OUTCOME_UNKNOWN); /* acks=0 */
	assert_int_equal(kafka__outcome(0, NOT_PERSISTED, 0), OUTCOME_UNKNOWN);
	assert_int_equal(kafka__outcome(-152, NOT_PERSISTED, 0),
			 OUTCOME_FAIL); /* purged in queue */
	assert_int_equal(kafka__outcome(-192, NOT_PERSISTED, 0),
			 OUTCOME_FAIL); /* timed out in queue */
	/* sent to a broker that was not the leader, and requeued for the next one */
	assert_int_equal(kafka__outcome(-152, NOT_PERSISTED, 1), OUTCOME_UNKNOWN);
	assert_int_equal(kafka__outcome(-192, NOT_PERSISTED, 3), OUTCOME_UNKNOWN);
	assert_int_equal(kafka__outcome(-151, POSSIBLY, 1), OUTCOME_UNKNOWN); /* purged in flight */
	assert_int_equal(kafka__outcome(-195, POSSIBLY, 1), OUTCOME_UNKNOWN); /* transport */
	for (size_t i = 0; i < ARRAY_SIZE(refused); i++) {
		assert_int_equal(kafka__outcome(refused[i], NOT_PERSISTED, 1), OUTCOME_FAIL);
		assert_int_equal(kafka__outcome(refused[i], POSSIBLY, 1), OUTCOME_UNKNOWN);
		/* on the second attempt; the first may have succeeded */
		assert_int_equal(kafka__outcome(refused[i], NOT_PERSISTED, 2), OUTCOME_UNKNOWN);
	}
	for (size_t i = 0; i < ARRAY_SIZE(indeterminate); i++)
		assert_int_equal(kafka__outcome(indeterminate[i], NOT_PERSISTED, 1),
				 OUTCOME_UNKNOWN);
}

static void test_kafka_cause(void **state)
{
	enum { TRANSPORT = -195, MSG_TIMED_OUT = -192, PURGE_QUEUE = -152 };
	static const char setup[] = "n1:9092/1: Connection setup timed out in state CONNECT";
	static const char refused[] = "n1:9092/1: Connect to n1:9092 failed: Connection refused";

	(void)state;
	assert_int_equal(kafka__cause(PURGE_QUEUE, ""), CAUSE_TIMEOUT);
	assert_int_equal(kafka__cause(MSG_TIMED_OUT, setup), CAUSE_TIMEOUT);
	assert_int_equal(kafka__cause(PURGE_QUEUE, refused), CAUSE_CONNECTION);
	assert_int_equal(kafka__cause(TRANSPORT, ""), CAUSE_CONNECTION);
	assert_int_equal(kafka__cause(-1, ""), CAUSE_ERROR_RESPONSE);
	assert_int_equal(kafka__cause(19, refused), CAUSE_ERROR_RESPONSE);
}

static void test_kafka_topic(void **state)
{
	char name[300], topic[300], small[10];

	(void)state;
	kafka__topic("set:2a/\xc3\xa9 x_y-z.1", topic, sizeof(topic));
	assert_string_equal(topic, "chaos-set-2a----x_y-z.1");
	memset(name, 'n', sizeof(name) - 1);
	name[sizeof(name) - 1] = '\0';
	kafka__topic(name, topic, sizeof(topic));
	assert_int_equal(strlen(topic), 249); /* Kafka's limit */
	kafka__topic(name, small, sizeof(small));
	assert_string_equal(small, "chaos-nnn");
}

static enum outcome consul(long status, const char *text)
{
	return consul__outcome(status, text, strlen(text));
}

static void test_consul_errors(void **state)
{
	static const long refused[] = {400, 403, 404, 405, 409, 413, 429};
	static const char *const indeterminate[] = {
		"",
		"leader",
		"rpc error making call: leadership lost while committing log",
		"rpc error making call: EOF",
		"rpc error getting client: failed to get conn: dial tcp 10.99.0.1:8300: i/o "
		"timeout",
		"No cluster leader yet",
		"XNo cluster leader",
		"raft is already shutdown",
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(refused); i++)
		assert_int_equal(consul(refused[i], "leadership lost"), OUTCOME_FAIL);
	for (size_t i = 0; i < ARRAY_SIZE(indeterminate); i++)
		assert_int_equal(consul(500, indeterminate[i]), OUTCOME_UNKNOWN);
	assert_int_equal(consul(500, "No cluster leader"), OUTCOME_FAIL);
	assert_int_equal(consul(500, "No cluster leader\n"), OUTCOME_FAIL);
	assert_int_equal(consul(500, "rpc error making call: No cluster leader"), OUTCOME_FAIL);
	assert_int_equal(consul(200, "No cluster leader"), OUTCOME_UNKNOWN);
	assert_int_equal(consul(408, ""), OUTCOME_UNKNOWN); /* from a proxy */
	assert_int_equal(consul(502, ""), OUTCOME_UNKNOWN);
	assert_int_equal(consul(0, ""), OUTCOME_UNKNOWN);
}

static int entry_of(const char *text, struct consul_entry *e)
{
	json_t *o = json_loads(text, 0, NULL);
	int r = consul__entry(o, "chaos/w/3", e);

	json_decref(o);
	return r;
}

static void test_consul_entry(void **state)
{
	static const char *const bad[] = {
		"{}",
		"[]",
		"[7]",
		"[{\"Key\":\"chaos/w/4\",\"Value\":\"NDE=\",\"ModifyIndex\":9}]",
		"[{\"Key\":\"chaos/w/3\",\"Value\":\"NDE=\"}]",
		"[{\"Key\":\"chaos/w/3\",\"Value\":\"NDE=\",\"ModifyIndex\":-9}]",
		"[{\"Key\":\"chaos/w/3\",\"Value\":null,\"ModifyIndex\":9}]",
		"[{\"Key\":\"chaos/w/3\",\"Value\":\"\",\"ModifyIndex\":9}]",
		"[{\"Key\":\"chaos/w/3\",\"Value\":\"eA==\",\"ModifyIndex\":9}]",
		"[{\"Key\":\"chaos/w/3\",\"Value\":\"NDE\",\"ModifyIndex\":9}]",
		"[{\"Key\":\"chaos/w/3\",\"ModifyIndex\":9,"
		"\"Value\":\"NDEwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAw\"}]",
		"[{\"Key\":\"chaos/w/3\",\"Value\":\"NDE=\",\"ModifyIndex\":9},{}]",
	};
	struct consul_entry e = {0};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		assert_int_equal(-EPROTO, entry_of(bad[i], &e));
	assert_false(e.exists);
	assert_int_equal(0, entry_of("[{\"LockIndex\":0,\"Key\":\"chaos/w/3\",\"Flags\":0,"
				     "\"Value\":\"NDE=\",\"CreateIndex\":5,\"ModifyIndex\":9}]",
				     &e));
	assert_true(e.exists && e.value == 41 && e.index == 9);
}

static void test_consul_keys(void **state)
{
	static const char *const bad[] = {"{}", "[7]", "[\"chaos/w\"]", "[\"chaos/v/3\"]"};
	json_t *o = json_loads("[\"chaos/w/0\",\"chaos/w/12\",\"chaos/w/\",\"chaos/w/x\","
			       "\"chaos/w/5/6\",\"chaos/w/007\"]",
			       0, NULL);
	struct values v = {0};

	(void)state;
	assert_int_equal(0, consul__keys(o, "chaos/w/", &v));
	assert_int_equal(v.n, 2);
	assert_true(values__has(&v, 12));
	json_decref(o);
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++) {
		o = json_loads(bad[i], 0, NULL);
		assert_int_equal(-EPROTO, consul__keys(o, "chaos/w/", &v));
		json_decref(o);
	}
	assert_int_equal(v.n, 2);
	values__reset(&v);
}

static int token_of(const char *text, int64_t *token)
{
	json_t *o = json_loads(text, 0, NULL);
	int r = consul__lock_index(o, "chaos/w/0", token);

	json_decref(o);
	return r;
}

static int session_of(const char *text, char *id, size_t size)
{
	json_t *o = json_loads(text, 0, NULL);
	int r = consul__session(o, id, size);

	json_decref(o);
	return r;
}

static void test_consul_locks(void **state)
{
	char id[40] = "";
	int64_t token = -1;

	(void)state;
	assert_int_equal(
		0, session_of("{\"ID\":\"adf4238a-882b-9ddc-4a9d-5b6758e4159e\"}", id, sizeof(id)));
	assert_string_equal(id, "adf4238a-882b-9ddc-4a9d-5b6758e4159e");
	assert_int_equal(-EPROTO, session_of("{\"ID\":\"\"}", id, sizeof(id)));
	assert_int_equal(-EPROTO, session_of("{\"ID\":7}", id, sizeof(id)));
	/* an ID cannot inject path components */
	assert_int_equal(-EPROTO, session_of("{\"ID\":\"a/../b\"}", id, sizeof(id)));
	assert_int_equal(-EPROTO, session_of("{\"ID\":\"abcdef\"}", id, 6));
	assert_int_equal(0, token_of("{\"Results\":[{\"KV\":{\"LockIndex\":3,"
				     "\"Key\":\"chaos/w/0\",\"Value\":null}}],\"Errors\":null}",
				     &token));
	assert_int_equal(token, 3);
	assert_int_equal(-EPROTO, token_of("{\"Results\":[{\"KV\":{\"LockIndex\":0,"
					   "\"Key\":\"chaos/w/0\"}}]}",
					   &token));
	assert_int_equal(-EPROTO, token_of("{\"Results\":[{\"KV\":{\"LockIndex\":3,"
					   "\"Key\":\"chaos/w/1\"}}]}",
					   &token));
	assert_int_equal(-EPROTO, token_of("{\"Results\":null}", &token));
	assert_int_equal(token, 3);
}

static void test_nats_outcomes(void **state)
{
	(void)state;
	assert_int_equal(nats__outcome(10071), OUTCOME_FAIL);	 /* wrong last sequence */
	assert_int_equal(nats__outcome(10054), OUTCOME_FAIL);	 /* message too large */
	assert_int_equal(nats__outcome(10076), OUTCOME_FAIL);	 /* JetStream not enabled */
	assert_int_equal(nats__outcome(10077), OUTCOME_UNKNOWN); /* storing it failed */
	assert_int_equal(nats__outcome(10023), OUTCOME_UNKNOWN); /* resources */
	assert_int_equal(nats__outcome(10008), OUTCOME_UNKNOWN); /* temporarily unavailable */
	assert_int_equal(nats__outcome(0), OUTCOME_UNKNOWN);
}

static void test_nats_acknowledgements(void **state)
{
	static const struct {
		const char *body;
		int result;
		enum outcome outcome;
	} cases[] = {
		{"{\"stream\":\"s\", \"seq\":7}", 0, OUTCOME_OK},
		{"{\"stream\":\"s\", \"domain\":\"d\", \"seq\":1}", 0, OUTCOME_OK},
		{"{\"error\":{\"code\":400,\"err_code\":10071,\"description\":\"wrong last "
		 "sequence: 3\"},"
		 "\"stream\":\"s\",\"seq\":0}",
		 10071, OUTCOME_FAIL},
		{"{\"error\":{\"code\":503,\"err_code\":10077},\"stream\":\"s\",\"seq\":7}", 10077,
		 OUTCOME_UNKNOWN},
		{"{\"error\":{\"code\":503},\"stream\":\"s\",\"seq\":7}", -1, OUTCOME_UNKNOWN},
		{"{\"error\":null,\"stream\":\"s\",\"seq\":7}", -1, OUTCOME_UNKNOWN},
		{"{\"error\":{\"err_code\":99999999999},\"stream\":\"s\",\"seq\":7}", -1,
		 OUTCOME_UNKNOWN},
		{"{\"stream\":\"another\", \"seq\":7}", -1, OUTCOME_UNKNOWN},
		{"{\"stream\":\"s\", \"seq\":0}", -1, OUTCOME_UNKNOWN},
		{"{\"stream\":\"s\", \"seq\":\"7\"}", -1, OUTCOME_UNKNOWN},
		{"{\"stream\":\"s\", \"seq\":7", -1, OUTCOME_UNKNOWN},
		{"{}", -1, OUTCOME_UNKNOWN},
		{"[]", -1, OUTCOME_UNKNOWN},
		{"+OK", -1, OUTCOME_UNKNOWN},
		{"", -1, OUTCOME_UNKNOWN},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct response resp = {.outcome = OUTCOME_OK};

		assert_int_equal(
			nats__acknowledged(cases[i].body, strlen(cases[i].body), "s", &resp),
			cases[i].result);
		assert_int_equal(resp.outcome, cases[i].outcome);
	}
}

static json_t *parsed(const char *body)
{
	json_t *o = nats__json(body, strlen(body));

	assert_non_null(o);
	return o;
}

static void test_nats_messages(void **state)
{
	static const char *const bad[] = {
		"{}",
		"{\"message\":{\"seq\":1}}",
		"{\"message\":{\"seq\":1,\"data\":7}}",
		"{\"message\":{\"seq\":1,\"data\":\"!\"}}",
		"{\"message\":{\"seq\":0,\"data\":\"NDI=\"}}",
		"{\"message\":{\"data\":\"NDI=\"}}",
		"{\"message\":{\"seq\":1,\"data\":\"LTE=\"}}", /* -1 */
		"{\"message\":{\"seq\":1,\"data\":"
		"\"NDI0MjQyNDI0MjQyNDI0MjQyNDI0MjQyNDI0MjQyNDI0MjQyNDI0Mg==\"}}",
	};
	json_auto_t *good =
		parsed("{\"message\":{\"subject\":\"s.1\",\"seq\":9,\"data\":\"NDI=\"}}");
	uint64_t sequence = 0;
	int64_t value = 0;

	(void)state;
	assert_int_equal(nats__message(good, &value, &sequence), 0);
	assert_int_equal(value, 42);
	assert_int_equal(sequence, 9);
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++) {
		json_auto_t *o = parsed(bad[i]);

		assert_int_equal(nats__message(o, &value, &sequence), -EPROTO);
	}
}

static void test_nats_pages(void **state)
{
	json_auto_t *page = parsed(
		"{\"total\":100003,\"offset\":0,\"state\":{\"subjects\":{\"s.7\":1,\"s.8\":2,"
		"\"s.x\":1,\"t.9\":1,\"s\":1,\"s.\":1,\"s.1.2\":1}}}");
	json_auto_t *empty = parsed("{\"total\":0,\"state\":{\"messages\":0}}");
	json_auto_t *without_state = parsed("{\"total\":0}");
	struct values v = {0};
	int64_t n, total;

	(void)state;
	assert_int_equal(nats__page(page, "s.", &v, &n, &total), 0);
	assert_int_equal(n, 7);
	assert_int_equal(total, 100003);
	assert_int_equal(v.n, 2);
	assert_true(values__has(&v, 7));
	assert_true(values__has(&v, 8));
	assert_int_equal(nats__page(empty, "s.", &v, &n, &total), 0);
	assert_int_equal(n, 0);
	assert_int_equal(v.n, 2);
	assert_int_equal(nats__page(without_state, "s.", &v, &n, &total), -EPROTO);
	values__reset(&v);
}

static void test_offsets_of_consumers(void **state)
{
	json_auto_t *put = json_pack("{s:{s:s,s:s}}", "kv", "mod_revision", "9", "value", "NDI=");
	json_auto_t *deleted = json_pack("{s:{s:s}}", "kv", "mod_revision", "10");
	struct log_message m;
	int64_t sequence;

	(void)state;
	assert_true(nats__stream_sequence("$JS.ACK.s.c.1.17.3.1700000000.0", &sequence));
	assert_int_equal(sequence, 17);
	assert_true(nats__stream_sequence("$JS.ACK._.hash.s.c.1.18.3.1700000000.0.x", &sequence));
	assert_int_equal(sequence, 18);
	assert_false(nats__stream_sequence("$JS.ACK.s.c.1.x.3.1700000000.0", &sequence));
	assert_false(nats__stream_sequence("$JS.ACK.s.c.1.17", &sequence));
	assert_false(nats__stream_sequence("", &sequence));
	assert_int_equal(etcd__event(put, &m), 0);
	assert_true(m.offset == 9 && m.value == 42);
	assert_int_equal(etcd__event(deleted, &m), 0);
	assert_true(m.offset == 10 && m.value == NO_VALUE);
	assert_int_equal(etcd__event(NULL, &m), -EPROTO);
}

static void test_nats_subjects(void **state)
{
	struct topic_setting given = {(char *)"subjects", (char *)"[\"x\",\"orders.>\"]"};
	struct topic_options topic = {.config = &given, .n_config = 1};
	const struct store_spec spec = {.object = OBJECT_SET, .topic = &topic};
	struct response resp = {0};

	(void)state;
	assert_true(nats__suits_check(&spec, "orders", &resp));
	assert_false(nats__suits_check(&spec, "ORDERS", &resp));
	assert_true(resp.non_retryable);
}

static void test_nats_config(void **state)
{
	struct topic_setting given[] = {{(char *)"storage", (char *)"memory"},
					{(char *)"max_age", (char *)"5"}};
	struct topic_options topic = {0};
	const struct store_spec spec = {.object = OBJECT_SET, .topic = &topic};
	json_auto_t *plain = nats__stream_config(&spec, "s"), *wanted = NULL, *actual = NULL;
	_cleanup_(settings__reset) struct settings all = {0};
	struct response resp = {0};

	(void)state;
	assert_int_equal(json_object_size(plain), 2); /* the name and the subjects */
	topic = (struct topic_options){.replicas = 3, .config = given, .n_config = 2};
	wanted = nats__stream_config(&spec, "s");
	assert_int_equal(json_integer_value(json_object_get(wanted, "max_age")), 5);
	actual = json_deep_copy(wanted);
	nats__compare_config(wanted, actual, &resp);
	assert_int_equal(resp.outcome, OUTCOME_OK);
	json_object_set_new(actual, "num_replicas", json_integer(1));
	nats__compare_config(wanted, actual, &resp);
	assert_true(resp.non_retryable);
	assert_non_null(strstr(resp.error, "stream s has num_replicas=1, not 3"));
	nats__report_config(&spec, actual, &all);
	assert_string_equal(settings__value(&all, "num_replicas"), "1");
	assert_string_equal(settings__value(&all, "storage"), "memory");
}

static void test_nats_names(void **state)
{
	char name[NATS_STREAM_SIZE], longest[400];

	(void)state;
	nats__stream_name(OBJECT_QUEUE, "a.b:c>*d e", name);
	assert_string_equal(name, "chaos-queue-a_b_c__d_e");
	nats__stream_name(OBJECT_SET, "jobs-1_2", name);
	assert_string_equal(name, "chaos-set-jobs-1_2");
	memset(longest, '.', sizeof(longest) - 1);
	longest[sizeof(longest) - 1] = '\0';
	nats__stream_name(OBJECT_SET, longest, name);
	assert_int_equal(strlen(name), NATS_STREAM_SIZE - 1);
}

static void test_redirections(void **state)
{
	static const char *const bad[] = {"MOVED",
					  "MOVED ",
					  "MOVED 1",
					  "MOVED 1 10.0.0.1",
					  "MOVED 1 10.0.0.1:",
					  "MOVED 1 10.0.0.1:0",
					  "MOVED 1 10.0.0.1:65536",
					  "MOVED 1 10.0.0.1:6379x",
					  "ASK",
					  "ERR MOVED 1 10.0.0.1:6379"};
	char ip[REDIS_IP_SIZE], longest[256];
	uint16_t port = 0;
	bool ask = true;

	(void)state;
	assert_true(redis__redirection("MOVED 3999 10.99.0.2:6381", 25, ip, &port, &ask));
	assert_string_equal(ip, "10.99.0.2");
	assert_int_equal(port, 6381);
	assert_false(ask);
	assert_true(redis__redirection("ASK 3999 fd99::2:6381", 21, ip, &port, &ask));
	assert_string_equal(ip, "fd99::2");
	assert_true(ask);
	assert_true(redis__redirection("MOVED 3999 :6381", 16, ip, &port, &ask));
	assert_string_equal(ip, "");
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		assert_false(redis__redirection(bad[i], strlen(bad[i]), ip, &port, &ask));
	snprintf(longest, sizeof(longest), "MOVED 1 %0200d:1", 7);
	assert_false(redis__redirection(longest, strlen(longest), ip, &port, &ask));
}

/* --- SQL -------------------------------------------------------------------------------------- */

static void test_statements(void **state)
{
	struct request rq = {.action = ACTION_CAS, .key = 3, .value = 7, .expect = 5};
	char sql[SQL_TEXT];

	(void)state;
	sql__statement(SQL_POSTGRES, "w:1", &rq, sql);
	assert_string_equal(
		sql, "UPDATE chaos_data SET v = 7 WHERE workload = 'w:1' AND k = 3 AND v = 5");
	rq.expect = NO_VALUE;
	sql__statement(SQL_MYSQL, "w", &rq, sql);
	assert_string_equal(sql,
			    "INSERT IGNORE INTO chaos_data (workload, k, v) VALUES ('w', 3, 7)");
	/* a name cannot inject SQL */
	sql__statement(SQL_MYSQL, "x'; DROP\\", &rq, sql);
	assert_non_null(strstr(sql, "('x_; DROP_', 3, 7)"));
	/* a set stores its values as keys */
	rq.action = ACTION_FIND;
	sql__statement(SQL_POSTGRES, "w", &rq, sql);
	assert_string_equal(sql, "SELECT v FROM chaos_data WHERE workload = 'w' AND k = 7");
}

/* --- patterns --------------------------------------------------------------------------------- */

static struct matcher make(char *unknown, char *fail, char *none, char *ok, char *value)
{
	char *patterns[CUSTOM_PATTERNS] = {[CUSTOM_UNKNOWN] = unknown,
					   [CUSTOM_FAIL] = fail,
					   [CUSTOM_NONE] = none,
					   [CUSTOM_OK] = ok,
					   [CUSTOM_VALUE] = value};
	struct matcher m;

	assert_int_equal(0, matcher__init(&m, patterns, &err));
	return m;
}

#define P(s) ((char *)(s))
#define TEXT(s) s, sizeof(s) - 1

static void test_first_line_decides(void **state)
{
	struct matcher m = make(P("^lost"), P("^ERROR"), P("^none$"), P("^value ([0-9]+)$"), NULL);
	struct match_result r = {0};

	(void)state;
	matcher__match_line(&m, TEXT("hello value 3"), &r);
	assert_false(r.decided);
	assert_string_equal(r.line, "hello value 3");
	matcher__match_line(&m, TEXT("value 41\r"), &r);
	assert_true(r.decided && r.by == CUSTOM_OK && r.has_value);
	assert_int_equal(r.value, 41);
	r = (struct match_result){0};
	matcher__match_line(&m, TEXT("ERROR: value 41"), &r);
	assert_true(r.decided && r.by == CUSTOM_FAIL && !r.has_value);
	assert_string_equal(r.line, "ERROR: value 41");
	r = (struct match_result){0};
	matcher__match_line(&m, TEXT("none"), &r);
	assert_true(r.decided && r.by == CUSTOM_NONE);
	/* too large to be a value that we wrote */
	r = (struct match_result){0};
	matcher__match_line(&m, TEXT("value 99999999999999999999"), &r);
	assert_true(r.decided && r.bad_value && !r.has_value);
	matcher__reset(&m);
}

static void test_error_messages(void **state)
{
	static const char *const errors[] = {"{\"results\":[],\"error\":\"stale read\"}",
					     "{\n \"errors\": [\n  1\n ]\n}", "ERROR 2013 (HY000)",
					     "java.io.IOException", "{\"error\": \"08006\"}"};
	static const char *const others[] = {"{\"rows\": []}", "{\"error\":null,\"rows\":[]}",
					     "{\"errors\": [], \"has_error\": false}",
					     "{\"error\": \"\"}", "{\"exception\": null}"};
	struct matcher m = make(NULL, NULL, NULL, NULL, P("v=([0-9]+)"));

	(void)state;
	for (size_t i = 0; i < 2 * ARRAY_SIZE(errors); i++) {
		const char *text = (i % 2 ? errors : others)[i / 2];
		struct match_result r = {0};

		matcher__match_http(&m, 200, true, text, strlen(text), &r);
		assert_int_equal(i % 2, r.mentions_error);
	}
	matcher__reset(&m);
}

static void test_balances_with_fractions(void **state)
{
	struct matcher m = make(NULL, NULL, NULL, NULL, P("([-+E0-9.]+)"));
	struct match_result r = {.sums = true};

	(void)state;
	matcher__match_http(&m, 200, true, TEXT("99.97 100.63 -0.60000000000001 7"), &r);
	assert_true(!r.bad_value && r.value == 207 && r.fraction > -1e-9 && r.fraction < 1e-9);
	r = (struct match_result){.sums = true};
	matcher__match_http(&m, 200, true, TEXT("99.97 100.02"), &r);
	assert_true(!r.bad_value && r.value == 200 && r.fraction < -0.009);
	r = (struct match_result){.sums = true};
	matcher__match_http(&m, 200, true, TEXT("1.2.3"), &r);
	assert_true(r.bad_value);
	r = (struct match_result){.sums = true};
	matcher__match_http(&m, 200, true, TEXT("1.0E+09 -2.5E1"), &r);
	assert_true(!r.bad_value && r.value == 999999975 && r.fraction == 0);
	r = (struct match_result){.sums = true};
	matcher__match_http(
		&m, 200, true,
		TEXT("7.0000000000000000000000000000000000000000000000000000000000000000"), &r);
	assert_true(!r.bad_value && r.value == 7);
	r = (struct match_result){.sums = true};
	matcher__match_http(&m, 200, true, TEXT("1E99999"), &r);
	assert_true(r.bad_value);
	matcher__reset(&m);
}

static void test_http_status_is_not_body(void **state)
{
	static const struct {
		const char *none, *ok, *body;
		int status, by, value; /* -1: undecided; no value */
	} cases[] = {
		{NULL, "([0-9]+)", "{\"value\": 5}", 200, CUSTOM_OK, 5},
		{NULL, "0", "7", 200, -1, -1},
		{"0$", "(7)", "7", 200, CUSTOM_OK, 7},
		{NULL, "UP", "DOWN, ping: UP", 503, -1, -1},
		{NULL, "^HTTP 429$", "", 429, CUSTOM_OK, -1},
		{"^HTTP 204", "(.+)", "", 204, CUSTOM_NONE, -1},
		{"404", "(.+)", "", 404, CUSTOM_NONE, -1},
		{"^$", "(.+)", "", 404, CUSTOM_NONE, -1},
		{"^$", "(.+)", "", 500, -1, -1},
		{"not found", "(.+)", "key not found", 400, CUSTOM_NONE, -1},
		{"not found", "(.+)", "upstream not found", 503, -1, -1},
		{"null", "(.+)", "{\"error\": \"timeout\", \"value\": null}", 500, -1, -1},
		{"0", "(.+)", "", 500, -1, -1},
		{"^HTTP 500", "(.+)", "", 500, CUSTOM_NONE, -1},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct matcher m =
			make(NULL, NULL, (char *)cases[i].none, (char *)cases[i].ok, NULL);
		struct match_result r = {0};

		matcher__match_http(&m, cases[i].status, cases[i].status < 300, cases[i].body,
				    strlen(cases[i].body), &r);
		if ((r.decided ? (int)r.by : -1) != cases[i].by ||
		    (r.has_value ? r.value : -1) != cases[i].value)
			fail_msg("`ok: %s` on status %d", cases[i].ok, cases[i].status);
		matcher__reset(&m);
	}
}

static void test_json_body_has_its_type(void **state)
{
	struct http_header own = {.name = P("content-type"), .value = P("text/plain")};
	const struct {
		const char *body, *last;
		size_t n_headers;
	} cases[] = {
		{" {}", "Content-Type: application/json", 0},
		{"[]", "content-type: text/plain", 1},
		{"a=1", "Expect:", 0},
		{NULL, "Expect:", 0},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const struct http_options o = {.headers = &own, .n_headers = cases[i].n_headers};
		struct request_variables v = {0};
		struct curl_slist *list = http__headers(&o, NULL, cases[i].body, &v, &err),
				  *last = list;

		while (last->next)
			last = last->next;
		assert_string_equal(last->data, cases[i].last);
		curl_slist_free_all(list);
	}
}

static void test_worst_match_wins(void **state)
{
	struct matcher m = make(P("timeout"), P("refused"), NULL, P("^HTTP 200$"), NULL);
	struct match_result r = {0};

	(void)state;
	matcher__match_all(&m, TEXT("HTTP 200\n{\"error\":\n\"refused\"}\n"), &r);
	assert_true(r.decided && r.by == CUSTOM_FAIL);
	r = (struct match_result){0};
	matcher__match_all(&m, TEXT("HTTP 200\nrefused after a timeout"), &r);
	assert_true(r.decided && r.by == CUSTOM_UNKNOWN);
	r = (struct match_result){0};
	matcher__match_all(&m, TEXT("HTTP 200\n{}"), &r);
	assert_true(r.decided && r.by == CUSTOM_OK);
	r = (struct match_result){0};
	matcher__match_all(&m, TEXT("HTTP 500\n\n"), &r);
	assert_false(r.decided);
	matcher__match_all(&m, "", 0, &r);
	assert_false(r.decided);
	matcher__reset(&m);
}

/* A line that is longer than the matching window yields all its values, none of them truncated. */
static void test_values_of_a_long_line(void **state)
{
	struct matcher m = make(NULL, NULL, NULL, P("^\\["), P("([0-9]+)"));
	struct values v = {0};
	struct match_result r = {.all = &v};
	char *text = NULL;
	size_t len = 0;
	FILE *f = open_memstream(&text, &len);

	(void)state;
	assert_non_null(f);
	for (int i = 0; i < 5000; i++)
		fprintf(f, "%s%d", i ? "," : "[", 100000 + i);
	fputs("]\n", f);
	fclose(f);
	matcher__match_all(&m, text, len, &r);
	assert_true(r.decided && r.by == CUSTOM_OK);
	assert_int_equal(v.n, 5000);
	assert_true(values__has(&v, 100000));
	assert_true(values__has(&v, 104999));
	values__reset(&v);
	free(text);
	matcher__reset(&m);
}

/* Binary data, empty matches, and an invalid pattern. */
static void test_hostile(void **state)
{
	struct matcher m = make(NULL, P("x*"), NULL, NULL, P("(y*)"));
	char *patterns[CUSTOM_PATTERNS] = {[CUSTOM_OK] = P("(")};
	struct values v = {0};
	struct match_result r = {.all = &v};
	char junk[9000];

	(void)state;
	for (size_t i = 0; i < sizeof(junk); i++)
		junk[i] = (char)(i * 31 + i / 256);
	junk[sizeof(junk) - 1] = '\0';
	matcher__match_all(&m, junk, sizeof(junk), &r);
	assert_int_equal(v.n, 0);
	matcher__match_line(&m, junk, sizeof(junk), &r);
	values__reset(&v);
	matcher__reset(&m);
	assert_int_equal(-EINVAL, matcher__init(&m, patterns, &err));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_postgres),
		cmocka_unit_test(test_mysql),
		cmocka_unit_test(test_zookeeper),
		cmocka_unit_test(test_kafka),
		cmocka_unit_test(test_kafka_cause),
		cmocka_unit_test(test_kafka_topic),
		cmocka_unit_test(test_consul_errors),
		cmocka_unit_test(test_consul_entry),
		cmocka_unit_test(test_consul_keys),
		cmocka_unit_test(test_consul_locks),
		cmocka_unit_test(test_nats_outcomes),
		cmocka_unit_test(test_nats_acknowledgements),
		cmocka_unit_test(test_nats_messages),
		cmocka_unit_test(test_nats_pages),
		cmocka_unit_test(test_nats_names),
		cmocka_unit_test(test_nats_subjects),
		cmocka_unit_test(test_nats_config),
		cmocka_unit_test(test_offsets_of_consumers),
		cmocka_unit_test(test_redirections),
		cmocka_unit_test(test_statements),
		cmocka_unit_test(test_first_line_decides),
		cmocka_unit_test(test_worst_match_wins),
		cmocka_unit_test(test_json_body_has_its_type),
		cmocka_unit_test(test_balances_with_fractions),
		cmocka_unit_test(test_http_status_is_not_body),
		cmocka_unit_test(test_values_of_a_long_line),
		cmocka_unit_test(test_error_messages),
		cmocka_unit_test(test_hostile),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
