// SPDX-License-Identifier: GPL-2.0-only
/* The small shared pieces: array, text, hash, json, addr, backoff. */
#include "lib/addr.h"
#include "lib/array.h"
#include "lib/backoff.h"
#include "lib/cleanup.h"
#include "lib/algo/hash.h"
#include "lib/json.h"
#include "lib/text.h"
#include "lib/str/utf8.h"

#include <linux/types.h>
#include <setjmp.h>
#include <stdarg.h>
#include <sys/socket.h>

#include <cmocka.h>

#include "../../../bpf/chaos_abi.h"

static void test_array(void **state)
{
	struct pair {
		int a, b;
	} *v = NULL, *x;
	size_t n = 0;

	(void)state;
	for (int i = 0; i < 1000; i++) {
		x = ARRAY_ADD(v, n);
		assert_non_null(x);
		assert_ptr_equal(x, &v[n - 1]);
		assert_int_equal(x->a | x->b, 0);
		*x = (struct pair){i, -1};
	}
	assert_int_equal(n, 1000);
	for (int i = 0; i < 1000; i++)
		assert_int_equal(v[i].a, i);
	/* after elements were removed, too */
	n = 3;
	for (int i = 3; i < 40; i++) {
		x = ARRAY_ADD(v, n);
		assert_non_null(x);
		assert_int_equal(x->a | x->b, 0);
		x->a = i;
	}
	for (int i = 0; i < 40; i++)
		assert_int_equal(v[i].a, i);
	free(v);
}

static void test_text_grows(void **state)
{
	struct text t = {0}, empty = {0};
	char *s;

	(void)state;
	for (int i = 0; i < 100; i++)
		text__add(&t, "%03d,", i);
	text__put(&t, "end and more", 3);
	assert_int_equal(t.n, 403);
	s = text__take(&t);
	assert_memory_equal(s, "000,001,", 8);
	assert_string_equal(s + 396, "099,end");
	free(s);
	s = text__take(&empty);
	assert_string_equal(s, "");
	free(s);
}

static void test_text_is_truncated(void **state)
{
	char buf[8] = "old";
	struct text t = text__in(buf, sizeof(buf));

	(void)state;
	assert_string_equal(buf, "");
	text__add(&t, "%s", "abcde");
	text__add(&t, "%d", 12345);
	assert_string_equal(buf, "abcde12");
	text__add(&t, "x");
	text__put(&t, "yz", 2);
	assert_string_equal(buf, "abcde12");
	assert_int_equal(t.n, 7);
	cleanup_text(&t);
}

static void test_text_numbers(void **state)
{
	char buf[200];
	struct text t = text__in(buf, sizeof(buf));

	(void)state;
	text__count(&t, -1234567);
	text__put(&t, " ", 1);
	text__plural(&t, 1, "packet", "packets");
	text__put(&t, " ", 1);
	text__plural(&t, 1000, "packet", "packets");
	text__put(&t, " ", 1);
	text__seconds(&t, 22400 * NS_PER_MS);
	text__put(&t, " ", 1);
	text__seconds(&t, 7 * NS_PER_MS);
	assert_string_equal(buf, "-1,234,567 1 packet 1,000 packets 22.4 s 7 ms");
}

static void test_hash(void **state)
{
	(void)state;
	/* test vectors of the algorithm's authors */
	assert_true(hash__string("") == 0xcbf29ce484222325ULL);
	assert_true(hash__string("a") == 0xaf63dc4c8601ec8cULL);
	assert_true(hash__string("foobar") == 0x85944171f73967e8ULL);
	assert_true(hash__update(hash__string("foo"), "bar", 3) == hash__string("foobar"));
}

/* Compares with a plain array. Many elements share few hashes, so that they collide. */
static void test_hash_index(void **state)
{
	enum { N = 500 };
	bool present[N] = {false};
	struct rng r = rng__fork(1, 2);
	struct hash_index x = {0};

	(void)state;
	for (int step = 0; step < 50000; step++) {
		uint32_t i = (uint32_t)rng__below(&r, N), found, hits = 0;
		uint64_t hash = i / 3;

		for (size_t at = 0; (found = hash_index__find(&x, hash, &at)) != HASH_NONE;) {
			assert_true(found < N && present[found] && found / 3 == hash);
			hits += found == i;
		}
		assert_int_equal(hits, present[i]);
		if (present[i])
			hash_index__remove(&x, hash, i);
		else
			hash_index__add(&x, hash, i);
		present[i] = !present[i];
	}
	hash_index__reset(&x);
	hash_index__add(&x, 7, 1);
	hash_index__move(&x, 7, 1, 9);
	assert_int_equal(hash_index__find(&x, 7, &(size_t){0}), 9);
	hash_index__reset(&x);
}

static void test_utf8_trim(void **state)
{
	static const char *const cases[][2] = {
		{"", ""},
		{"a", "a"},
		{"a\xc3", "a"},
		{"a\xc3\xa4", "a\xc3\xa4"},
		{"a\xe2\x82", "a"},
		{"a\xe2\x82\xac", "a\xe2\x82\xac"},
		{"\xf0\x9f\x98", ""},
		{"\xf0\x9f\x98\x80", "\xf0\x9f\x98\x80"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		char s[8];

		strcpy(s, cases[i][0]);
		utf8__trim(s);
		assert_string_equal(s, cases[i][1]);
	}
}

static void test_utf8(void **state)
{
	static const struct {
		const char *s;
		size_t n;
		uint32_t c;
	} cases[] = {
		{"a", 1, 'a'},
		{"\xc3\xa4", 2, 0xe4},
		{"\xe2\x82\xac", 3, 0x20ac},
		{"\xf0\x9f\x98\x80", 4, 0x1f600},
		{"\xc3", 0, 0},
		{"\x80", 0, 0},
		{"\xc0\x80", 0, 0},
		{"\xed\xa0\x80", 0, 0},
		{"\xf4\x90\x80\x80", 0, 0},
		{"\xff", 0, 0},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		uint32_t c = 0;

		assert_int_equal(utf8__decode(cases[i].s, 4, &c), cases[i].n);
		assert_int_equal(c, cases[i].c);
		assert_int_equal(utf8__decode(cases[i].s, cases[i].n ? cases[i].n - 1 : 0, NULL),
				 0);
	}
}

static void test_json(void **state)
{
	json_auto_t *o = json_pack("{s:s,s:i,s:f}", "s", "text", "i", 3, "f", 0.5);

	(void)state;
	assert_string_equal(json__text(o, "s", "?"), "text");
	assert_string_equal(json__text(o, "i", "?"), "?");
	assert_null(json__text(NULL, "s", NULL));
	assert_int_equal(json__integer(o, "i", -1), 3);
	assert_int_equal(json__integer(o, "f", -1), -1);
	assert_true(json__number(o, "i", -1) == 3);
	assert_true(json__number(o, "f", -1) == 0.5);
	assert_true(json__number(o, "none", -1) == -1);
}

static void test_addr(void **state)
{
	static const char *const texts[] = {"10.0.0.1", "127.3.4.5", "::1", "fd00::1", "0.0.0.0"};
	struct chaos_addr a, b;
	char buf[64];

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
		assert_int_equal(addr__parse(texts[i], &a), 0);
		assert_string_equal(addr__format(&a, buf, sizeof(buf)), texts[i]);
		assert_int_equal(addr__is_loopback(&a), i == 1 || i == 2);
		assert_int_equal(addr__is_v4(&a), !strchr(texts[i], ':'));
	}
	assert_true(addr__parse("10.0.0", &b) < 0);
	assert_true(addr__parse("", &b) < 0);
	b = addr__from(AF_INET, &(unsigned char[]){10, 0, 0, 0});
	assert_string_equal(addr__format_prefix(&b, 104, buf, sizeof(buf)), "10.0.0.0/8");
	addr__parse("10.9.0.1", &a);
	assert_true(addr__in(&a, &b, 104));
	assert_false(addr__in(&a, &b, 112));
	assert_true(addr__in(&a, &b, 0));
	addr__parse("fd00::", &a);
	assert_string_equal(addr__format_prefix(&a, 8, buf, sizeof(buf)), "fd00::/8");
	assert_false(addr__equal(&a, &b));
}

static void test_backoff(void **state)
{
	int64_t bound = BACKOFF_INITIAL_NS, sum = 0, longest = 0;
	struct backoff b = {.rng = {.state = 1}};

	(void)state;
	for (int i = 0; i < 40; i++) {
		int64_t ns = backoff__next(&b);

		assert_true(ns >= BACKOFF_MIN_NS && ns <= bound);
		bound = bound * 2 < BACKOFF_MAX_NS ? bound * 2 : BACKOFF_MAX_NS;
	}
	/* At the cap, the delays cover the whole range uniformly. */
	for (int i = 0; i < 1000; i++) {
		int64_t ns = backoff__next(&b);

		sum += ns;
		longest = ns > longest ? ns : longest;
	}
	assert_true(longest > BACKOFF_MAX_NS / 10 * 9);
	assert_true(sum / 1000 > BACKOFF_MAX_NS / 10 * 4 && sum / 1000 < BACKOFF_MAX_NS / 10 * 6);
	backoff__reduce(&b);
	assert_true(backoff__next(&b) <= BACKOFF_INITIAL_NS << 4);
	backoff__reset(&b);
	backoff__reduce(&b);
	assert_true(backoff__next(&b) <= BACKOFF_INITIAL_NS);
	for (int i = 0; i < 100; i++) {
		int64_t ns = backoff__between(&b, 5, 7);

		assert_true(ns >= 5 && ns <= 7);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_array),
		cmocka_unit_test(test_text_grows),
		cmocka_unit_test(test_text_is_truncated),
		cmocka_unit_test(test_text_numbers),
		cmocka_unit_test(test_hash),
		cmocka_unit_test(test_hash_index),
		cmocka_unit_test(test_json),
		cmocka_unit_test(test_utf8),
		cmocka_unit_test(test_utf8_trim),
		cmocka_unit_test(test_addr),
		cmocka_unit_test(test_backoff),
	};

	return cmocka_run_group_tests_name("shared pieces", tests, NULL, NULL);
}
