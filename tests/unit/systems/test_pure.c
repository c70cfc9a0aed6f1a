// SPDX-License-Identifier: GPL-2.0-only
/* The parts that do no I/O: encodings, sets, cadence, and the interpretation of responses. */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/str/base64.h"
#include "systems/parsers.h"
#include "systems/transport/http.h"
#include "lib/os/worker.h"
#include "systems/store.h"
#include "systems/role.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

static void test_base64(void **state)
{
	/* RFC 4648, section 10 */
	static const char *const pairs[][2] = {
		{"", ""},
		{"f", "Zg=="},
		{"fo", "Zm8="},
		{"foo", "Zm9v"},
		{"foob", "Zm9vYg=="},
		{"fooba", "Zm9vYmE="},
		{"foobar", "Zm9vYmFy"},
	};
	static const char *const bad[] = {
		"Z", "Zg", "Zg=", "Z===", "====", "Zg=a", "Zm 9", "Zm9v\n", "-___"};
	char buf[64], all[256], text[BASE64_SIZE(256)], back[256];

	(void)state;
	for (size_t i = 0; i < sizeof(pairs) / sizeof(pairs[0]); i++) {
		const char *plain = pairs[i][0], *coded = pairs[i][1];

		assert_string_equal(coded, base64__encode(buf, plain, strlen(plain)));
		assert_int_equal(strlen(plain),
				 base64__decode(buf, sizeof(buf), coded, strlen(coded)));
		assert_memory_equal(buf, plain, strlen(plain));
	}
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
		assert_int_equal(-EINVAL, base64__decode(buf, sizeof(buf), bad[i], strlen(bad[i])));
	for (int i = 0; i < 256; i++)
		all[i] = (char)i;
	base64__encode(text, all, sizeof(all));
	assert_int_equal(sizeof(all), base64__decode(back, sizeof(back), text, strlen(text)));
	assert_memory_equal(all, back, sizeof(all));
	assert_int_equal(-EINVAL, base64__decode(back, 255, text, strlen(text)));
}

static void check_ranges(const int64_t *v, size_t n, const char *want)
{
	struct values s = {0};
	_cleanup_(cleanup_text) struct text text = {0};

	for (size_t i = 0; i < n; i++)
		assert_int_equal(0, values__add(&s, v[i]));
	values__format(&s, &text);
	assert_string_equal(text.v, want);
	values__reset(&s);
}

static void test_values(void **state)
{
	static const int64_t some[] = {9, 3, 1, 2, 3, 7, 8, 20, 1}, one[] = {5},
			     far[] = {65536, VALUE_MAX, 64, 65535, 63, 64};
	struct values a = {0}, b = {0};

	(void)state;
	check_ranges(NULL, 0, "[]");
	check_ranges(one, 1, "[[5,5]]");
	check_ranges(some, 9, "[[1,3],[7,9],[20,20]]");
	/* across words and chunks */
	check_ranges(far, 6, "[[63,64],[65535,65536],[1000000000000000,1000000000000000]]");
	for (int i = 0; i < 5000; i++) {
		values__add(&a, i);
		values__add(&b, 4999 - i);
	}
	assert_true(values__digest(&a) == values__digest(&b));
	values__drop_below(&a, 4990);
	assert_int_equal(a.n, 10);
	assert_true(values__has(&a, 4990));
	assert_false(values__digest(&a) == values__digest(&b));
	assert_int_equal(values__max(&a), 4999);
	values__drop_below(&a, 100000);
	assert_int_equal(a.n, 0);
	assert_int_equal(values__max(&a), -1);
	values__reset(&a);
	values__reset(&b);
}

static void test_value_parse(void **state)
{
	static const char *const bad[] = {"",
					  "-1",
					  "+1",
					  "01",
					  " 1",
					  "1 ",
					  "1a",
					  "1000000000000001",
					  "99999999999999999999999999"};
	int64_t v = -7;

	(void)state;
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
		assert_false(value__parse(bad[i], strlen(bad[i]), &v));
	assert_int_equal(v, -7);
	assert_true(value__parse("0", 1, &v));
	assert_int_equal(v, 0);
	assert_true(value__parse("1000000000000000", 16, &v));
	assert_int_equal(v, 1000000000000000LL);
	assert_true(value__parse("123456", 3, &v));
	assert_int_equal(v, 123);
}

static void test_cadence(void **state)
{
	int64_t due = 1000;

	(void)state;
	/* on time: the next sample is one interval later, however long this one took */
	assert_int_equal(1020, cadence__next(1000, 20, 1000));
	assert_int_equal(1020, cadence__next(1000, 20, 1013));
	assert_int_equal(1020, cadence__next(1000, 20, 1020));
	/* late: the next sample is the next future one on the grid, so there is no burst */
	assert_int_equal(1040, cadence__next(1000, 20, 1021));
	assert_int_equal(1040, cadence__next(1000, 20, 1040));
	assert_int_equal(2000, cadence__next(1000, 20, 1999));
	for (int i = 0; i < 1000; i++)
		due = cadence__next(due, 7, due + i % 30);
	assert_int_equal((due - 1000) % 7, 0);

	assert_int_equal(100 * NS_PER_MS, probe__timeout_ns(NS_PER_MS));
	assert_int_equal(200 * NS_PER_MS, probe__timeout_ns(20 * NS_PER_MS));
	assert_int_equal(NS_PER_S, probe__timeout_ns(60 * NS_PER_S));
}

/* ---- responses ---- */

static redisReply *parse(const char *resp)
{
	redisReader *r = redisReaderCreate();
	void *reply = NULL;

	assert_int_equal(REDIS_OK, redisReaderFeed(r, resp, strlen(resp)));
	assert_int_equal(REDIS_OK, redisReaderGetReply(r, &reply));
	assert_non_null(reply);
	redisReaderFree(r);
	return reply;
}

static struct sample sample_of(const char *resp,
			       void (*f)(const struct redisReply *, struct sample *))
{
	struct sample s = {.epoch = -1};
	redisReply *reply = parse(resp);

	f(reply, &s);
	freeReplyObject(reply);
	return s;
}

static void test_redis_role(void **state)
{
	static const char *const bad[] = {
		"+OK\r\n",
		":1\r\n",
		"$-1\r\n",
		"*0\r\n",
		"*-1\r\n",
		"*1\r\n:3\r\n",
		"*1\r\n$5\r\nother\r\n",
		"*1\r\n*1\r\n$6\r\nmaster\r\n",
		"*1\r\n$-1\r\n",
		"-LOADING Redis is loading the dataset in memory\r\n",
	};
	struct sample s;

	(void)state;
	s = sample_of("*3\r\n$6\r\nmaster\r\n:123\r\n*0\r\n", redis__role);
	assert_int_equal(s.role, PROBE_LEADER);
	assert_true(s.claim);
	assert_int_equal(s.epoch, -1);
	s = sample_of("*5\r\n$5\r\nslave\r\n$9\r\n10.99.0.1\r\n:6379\r\n$9\r\nconnected\r\n:5\r\n",
		      redis__role);
	assert_int_equal(s.role, PROBE_FOLLOWER);
	assert_false(s.claim);
	assert_string_equal(s.leader, "10.99.0.1:6379");
	/* still a follower, but its leader's address is invalid */
	s = sample_of("*3\r\n$5\r\nslave\r\n:7\r\n:99999999\r\n", redis__role);
	assert_int_equal(s.role, PROBE_FOLLOWER);
	assert_string_equal(s.leader, "");
	s = sample_of("*1\r\n$5\r\nslave\r\n", redis__role);
	assert_int_equal(s.role, PROBE_FOLLOWER);
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		s = sample_of(bad[i], redis__role);
		assert_int_equal(s.role, PROBE_ERROR);
		assert_false(s.claim);
		assert_true(s.error[0]);
	}
}

static void test_sentinel_master(void **state)
{
	static const char *const bad[] = {
		"-ERR No such master with that name\r\n",
		"*1\r\n$2\r\nip\r\n",
		"*0\r\n",
		":1\r\n",
		"*4\r\n$2\r\nip\r\n$1\r\n1\r\n$4\r\nport\r\n$6\r\n999999\r\n",
		"*4\r\n$2\r\nip\r\n*0\r\n$4\r\nport\r\n$1\r\n1\r\n",
		"*4\r\n*0\r\n*0\r\n$-1\r\n$-1\r\n",
	};
	struct sample s;

	(void)state;
	s = sample_of("*6\r\n$2\r\nip\r\n$9\r\n10.99.0.2\r\n$4\r\nport\r\n$4\r\n6379\r\n"
		      "$12\r\nconfig-epoch\r\n$1\r\n7\r\n",
		      sentinel__master);
	assert_int_equal(s.role, PROBE_NONE);
	assert_false(s.claim);
	assert_string_equal(s.leader, "10.99.0.2:6379");
	assert_int_equal(s.epoch, 7);
	s = sample_of("*6\r\n$2\r\nip\r\n$1\r\nx\r\n$4\r\nport\r\n$1\r\n1\r\n"
		      "$12\r\nconfig-epoch\r\n$20\r\n99999999999999999999\r\n",
		      sentinel__master);
	assert_int_equal(s.role, PROBE_NONE);
	assert_int_equal(s.epoch, -1);
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
		assert_int_equal(PROBE_ERROR, sample_of(bad[i], sentinel__master).role);
}

static struct sample status_of(const char *body)
{
	struct sample s = {.epoch = -1};

	etcd__status(body, strlen(body), &s);
	return s;
}

static void test_etcd_status(void **state)
{
	static const char *const bad[] = {
		"",
		"{}",
		"[]",
		"null",
		"{\"header\":3}",
		"{\"header\":{\"member_id\":\"x\"}}",
		"{\"header\":{\"member_id\":\"-1\"}}",
		"{\"header\":{\"member_id\":1.5}}",
		"{\"header\":{\"member_id\":\"99999999999999999999\"}}",
		"{\"header\":{\"member_id\":\"5\"},\"leader\":[]}",
		"{\"header\":{\"member_id\":\"5\"},\"leader\":\"5\"",
		"{\"header\":{}}",
	};
	struct sample s;

	(void)state;
	s = status_of("{\"header\":{\"cluster_id\":\"1\",\"member_id\":\"9372538179322589801\"},"
		      "\"leader\":\"9372538179322589801\",\"raftTerm\":\"2\"}");
	assert_int_equal(s.role, PROBE_LEADER);
	assert_true(s.claim);
	assert_int_equal(s.epoch, 2);
	assert_string_equal(s.leader, "8211f1d0f64f3269");
	s = status_of("{\"header\":{\"member_id\":5},\"leader\":6,\"raftTerm\":3}");
	assert_int_equal(s.role, PROBE_FOLLOWER);
	assert_false(s.claim);
	assert_int_equal(s.epoch, 3);
	/* no leader: the field is absent, or 0 */
	s = status_of("{\"header\":{\"member_id\":\"5\"},\"raftTerm\":\"18446744073709551615\"}");
	assert_int_equal(s.role, PROBE_CANDIDATE);
	assert_int_equal(s.epoch, -1);
	assert_string_equal(s.leader, "");
	s = status_of("{\"header\":{\"member_id\":\"5\"},\"leader\":\"0\"}");
	assert_int_equal(s.role, PROBE_CANDIDATE);
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
		assert_int_equal(PROBE_ERROR, status_of(bad[i]).role);
}

/* A new leader reports the term of its predecessor until its own first entry is applied. */
static void test_etcd_term(void **state)
{
	static const struct {
		bool claim;
		int64_t reported, epoch;
	} samples[] = {{true, 2, 2}, {false, 3, 3}, {true, 3, -1}, {true, 4, 4}, {true, 4, 4}};
	int64_t term = 0;

	(void)state;
	for (size_t i = 0; i < sizeof(samples) / sizeof(samples[0]); i++) {
		struct sample s = {.claim = samples[i].claim,
				   .epoch = samples[i].reported,
				   .role = samples[i].claim ? PROBE_LEADER : PROBE_FOLLOWER};

		etcd__drop_stale_term(&term, &s);
		assert_int_equal(s.epoch, samples[i].epoch);
	}
}

static void test_redis_outcome(void **state)
{
	static const char *const fail[] = {
		"READONLY You can't write against a read only replica.",
		"NOREPLICAS Not enough good replicas to write.",
		"LOADING Redis is loading the dataset in memory",
		"MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.",
		"OOM command not allowed when used memory > 'maxmemory'.",
		"ERR unknown command 'SADD'",
		"READONLY",
	};
	static const char *const unknown[] = {"", "ERR", "ERR something else", "READONLYX",
					      "UNBLOCKED x"};

	(void)state;
	for (size_t i = 0; i < sizeof(fail) / sizeof(fail[0]); i++)
		assert_int_equal(OUTCOME_FAIL, redis__error_outcome(fail[i], strlen(fail[i])));
	for (size_t i = 0; i < sizeof(unknown) / sizeof(unknown[0]); i++)
		assert_int_equal(OUTCOME_UNKNOWN,
				 redis__error_outcome(unknown[i], strlen(unknown[i])));
}

static void test_etcd_outcome(void **state)
{
	(void)state;
	assert_int_equal(OUTCOME_FAIL, etcd__error_outcome(503, "etcdserver: no leader"));
	assert_int_equal(OUTCOME_UNKNOWN,
			 etcd__error_outcome(429, "etcdserver: mvcc: database space exceeded"));
	assert_int_equal(OUTCOME_FAIL, etcd__error_outcome(429, "etcdserver: too many requests"));
	assert_int_equal(OUTCOME_FAIL, etcd__error_outcome(404, "Not Found"));
	assert_int_equal(OUTCOME_UNKNOWN,
			 etcd__error_outcome(503, "etcdserver: request timed out"));
	assert_int_equal(OUTCOME_UNKNOWN, etcd__error_outcome(503, "etcdserver: leader changed"));
	assert_int_equal(
		OUTCOME_UNKNOWN,
		etcd__error_outcome(
			503,
			"etcdserver: request timed out, possibly due to previous leader failure"));
	assert_int_equal(OUTCOME_UNKNOWN, etcd__error_outcome(500, ""));
}

static void test_errno_outcome(void **state)
{
	struct response resp = {0};

	(void)state;
	response__errno(&resp, -ECONNREFUSED, false);
	assert_int_equal(resp.outcome, OUTCOME_FAIL);
	response__errno(&resp, -ETIMEDOUT, false);
	assert_int_equal(resp.outcome, OUTCOME_FAIL);
	response__errno(&resp, -ETIMEDOUT, true);
	assert_int_equal(resp.outcome, OUTCOME_UNKNOWN);
	response__errno(&resp, -ECONNREFUSED, true);
	assert_int_equal(resp.outcome, OUTCOME_UNKNOWN);
	assert_true(resp.error[0]);
}

static int page(const char *body, struct values *v, bool *more, char *last, size_t size)
{
	json_t *o = json_loads(body, 0, NULL);
	int r = etcd__page(o, strlen("chaos/set/"), v, more, last, size);

	json_decref(o);
	return r;
}

static void test_etcd_page(void **state)
{
	struct values v = {0};
	char last[64] = "";
	bool more = false;

	(void)state;
	/* chaos/set/0, chaos/set/12, chaos/set/x */
	assert_int_equal(0, page("{\"header\":{},\"kvs\":[{\"key\":\"Y2hhb3Mvc2V0LzA=\"},"
				 "{\"key\":\"Y2hhb3Mvc2V0LzEy\"},{\"key\":\"Y2hhb3Mvc2V0L3g=\"}],"
				 "\"more\":true,\"count\":\"9\"}",
				 &v, &more, last, sizeof(last)));
	assert_int_equal(v.n, 2);
	assert_true(values__has(&v, 0));
	assert_true(values__has(&v, 12));
	assert_true(more);
	assert_string_equal(last, "Y2hhb3Mvc2V0L3g=");
	assert_int_equal(0, page("{\"header\":{}}", &v, &more, last, sizeof(last)));
	assert_false(more);
	assert_string_equal(last, "");
	assert_int_equal(-EPROTO, page("{\"kvs\":{}}", &v, &more, last, sizeof(last)));
	assert_int_equal(-EPROTO, page("{\"kvs\":[3]}", &v, &more, last, sizeof(last)));
	assert_int_equal(-EPROTO, page("{\"kvs\":[{\"key\":7}]}", &v, &more, last, sizeof(last)));
	assert_int_equal(-EPROTO,
			 page("{\"kvs\":[{\"key\":\"****\"}]}", &v, &more, last, sizeof(last)));
	assert_int_equal(-EPROTO,
			 page("{\"kvs\":[{\"key\":\"Zm8=\"}]}", &v, &more, last, sizeof(last)));
	assert_int_equal(-EPROTO,
			 page("{\"kvs\":[{\"key\":\"Y2hhb3Mvc2V0LzA=\"}]}", &v, &more, last, 8));
	values__reset(&v);
}

static void test_http_base(void **state)
{
	char buf[64];

	(void)state;
	http__base(buf, sizeof(buf), "10.99.0.1", 2379, NULL);
	assert_string_equal(buf, "http://10.99.0.1:2379");
	http__base(buf, sizeof(buf), "fd99::1", 1, NULL);
	assert_string_equal(buf, "http://[fd99::1]:1");
}

static void test_same_setting(void **state)
{
	(void)state;
	assert_true(settings__same_value("0.5", "0.50"));
	assert_true(settings__same_value("1.0E-4", "0.0001"));
	assert_true(settings__same_value("true", "True"));
	assert_true(settings__same_value("compact,delete", "compact, delete"));
	assert_true(settings__same_value("", ""));
	assert_false(settings__same_value("", "0"));
	assert_false(settings__same_value("0:1", "0:2"));
	assert_false(settings__same_value("compact", "compact,delete"));
	assert_false(settings__same_value("9223372036854775807", "9223372036854775806"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_base64),	      cmocka_unit_test(test_values),
		cmocka_unit_test(test_value_parse),   cmocka_unit_test(test_cadence),
		cmocka_unit_test(test_redis_role),    cmocka_unit_test(test_sentinel_master),
		cmocka_unit_test(test_etcd_term),     cmocka_unit_test(test_etcd_status),
		cmocka_unit_test(test_redis_outcome), cmocka_unit_test(test_etcd_outcome),
		cmocka_unit_test(test_errno_outcome), cmocka_unit_test(test_etcd_page),
		cmocka_unit_test(test_http_base),     cmocka_unit_test(test_same_setting),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
