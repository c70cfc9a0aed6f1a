// SPDX-License-Identifier: GPL-2.0-only
/*
 * Histories in Jepsen's format. Most have the structure of one that is published with its verdict,
 * in the tests of Knossos, Porcupine or Jepsen's own checkers.
 */
#include "judge/check/jepsen.h"
#include "judge/check/check.h"
#include "lib/cleanup.h"
#include "unit/like.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define EVENT(type, p, f, v) "{:process " #p ", :type :" #type ", :f :" #f ", :value " v "}\n"
#define INVOKE(p, f, v) EVENT(invoke, p, f, v)
#define OK(p, f, v) EVENT(ok, p, f, v)
#define FAIL(p, f, v) EVENT(fail, p, f, v)
#define INFO(p, f, v) EVENT(info, p, f, v)
#define DONE(p, f, v) INVOKE(p, f, v) OK(p, f, v)
#define TOTAL_EVENT(type, p, v) \
	"{:process " #p ", :type :" #type ", :f :add-and-get, :value [1 " v "]}\n"
#define TOTAL(p, v) TOTAL_EVENT(invoke, p, "nil") TOTAL_EVENT(ok, p, v)
#define READ(p, v) INVOKE(p, read, "nil") OK(p, read, v)

static const struct {
	const char *name;
	enum checker model;
	enum check_verdict verdict;
	const char *text;
	int64_t initial;
} histories[] = {
	{"a read of a value that a concurrent write does not have", CHECKER_CAS, CHECK_VIOLATION,
	 "(" DONE(0, write, "0") "; now 0\n" INVOKE(1, read, "nil") INVOKE(2, write, "4")
		 OK(1, read, "3") OK(2, write, "4") READ(3, "4") ")"},
	{"a read of a value whose write failed", CHECKER_CAS, CHECK_VIOLATION,
	 "[" INVOKE(1, read, "nil") INVOKE(101, write, "3") FAIL(101, write, "3")
		 OK(1, read, "3") "]"},
	{"two reads out of nowhere, beside an indeterminate write", CHECKER_CAS, CHECK_VIOLATION,
	 DONE(9, write, "0") INVOKE(19, read, "0") INVOKE(20, write, "1") OK(19, read, "0")
		 INVOKE(22, read, "3") INVOKE(21, read, "2") OK(21, read, "2") OK(22, read, "3")},
	{"back to the old value after a write was seen", CHECKER_CAS, CHECK_VIOLATION,
	 DONE(1, write, "0") INVOKE(76, write, "2") INVOKE(77, cas, "[1 1]") READ(74, "0")
		 OK(76, write, "2") INFO(77, cas, "[1 1]") READ(70, "0")},
	{"an indeterminate write is seen late", CHECKER_REGISTER, CHECK_PASS,
	 DONE(0, write, "1") INVOKE(1, write, "2") INFO(1, write, ":timed-out") READ(0, "1")
		 READ(0, "2")},
	{"or never", CHECKER_REGISTER, CHECK_PASS, INVOKE(0, write, "1") INFO(0, write, "1")},
	{"the initial value", CHECKER_REGISTER, CHECK_PASS, READ(0, "0"), 0},
	{"not the initial value", CHECKER_REGISTER, CHECK_VIOLATION, READ(0, "1"), 0},
	{"a compare-and-set from what it was", CHECKER_CAS, CHECK_PASS,
	 DONE(0, write, "1") DONE(1, cas, "[1 2]") INVOKE(2, cas, "[1 3]") FAIL(2, cas, "[1 3]")
		 READ(0, "2")},
	{"two compare-and-sets from the same", CHECKER_CAS, CHECK_VIOLATION,
	 DONE(0, write, "1") DONE(1, cas, "[1 2]") DONE(2, cas, "[1 3]")},
	{"each key is a register", CHECKER_REGISTER, CHECK_PASS,
	 DONE(0, write, "[:x 1]") DONE(0, write, "[:y 2]") READ(1, "[:x 1]") READ(1, "[:y 2]")},
	{"one of the keys is not", CHECKER_CAS, CHECK_VIOLATION,
	 DONE(0, write, "[7 1]") DONE(0, cas, "[7 [1 2]]") READ(1, "[8 nil]") READ(1, "[7 1]")},
	{"the fault is no operation", CHECKER_REGISTER, CHECK_PASS,
	 "{:type :info, :f :start, :process :nemesis, :value \"cut \\\"n1\\\"\"}" READ(0, "nil")},
	{"all in the set", CHECKER_SET, CHECK_PASS,
	 DONE(0, add, "0") INVOKE(1, add, "1") INFO(1, add, "1") INVOKE(0, add, "2")
		 FAIL(0, add, "2") READ(3, "#{0 1}")},
	{"a lost element", CHECKER_SET, CHECK_VIOLATION,
	 DONE(0, add, "0") DONE(0, add, "1") READ(3, "#{0}")},
	{"an element that was never added", CHECKER_SET, CHECK_VIOLATION,
	 DONE(0, add, "0") READ(3, "(0 5)")},
	{"an element that came late", CHECKER_SET, CHECK_VIOLATION,
	 DONE(0, add, "0") READ(3, "[]") READ(3, "[0]")},
	{"an element that came while it was added", CHECKER_SET, CHECK_PASS,
	 INVOKE(0, add, "0") READ(3, "[]") OK(0, add, "0") READ(3, "[0]")},
	{"sets by key", CHECKER_SET, CHECK_PASS,
	 DONE(0, add, "[1 0]") DONE(0, add, "[2 9]") READ(3, "[1 [0]]") READ(3, "[2 [9]]")},
	{"each once, in any order", CHECKER_QUEUE, CHECK_PASS,
	 DONE(0, enqueue, "1") DONE(0, enqueue, "2") DONE(1, dequeue, "2") INVOKE(1, drain, "nil")
		 OK(1, drain, "[1]")},
	{"but not in order", CHECKER_FIFO, CHECK_VIOLATION,
	 DONE(0, enqueue, "1") DONE(0, enqueue, "2") DONE(1, dequeue, "2") DONE(1, dequeue, "1")},
	{"delivered twice", CHECKER_QUEUE, CHECK_VIOLATION,
	 DONE(0, enqueue, "1") DONE(1, dequeue, "1") DONE(2, dequeue, "1")},
	{"lost", CHECKER_QUEUE, CHECK_VIOLATION,
	 DONE(0, enqueue, "1") DONE(0, enqueue, "2") INVOKE(1, drain, "nil") OK(1, drain, "[1]")},
	{"strings as values", CHECKER_QUEUE, CHECK_VIOLATION,
	 DONE(2, enqueue, ":dup") DONE(3, dequeue, "dup") DONE(4, dequeue, "\"dup\"")},
	{"sets of keywords and floats", CHECKER_SET, CHECK_PASS,
	 DONE(0, add, ":a") DONE(0, add, "1.5") READ(3, "#{1.5 :a}")},
	{"adds of several amounts", CHECKER_COUNTER, CHECK_PASS,
	 INVOKE(1, add, "1") INVOKE(3, add, "2") INVOKE(5, add, "4") READ(0, "6") OK(1, add, "1")
		 OK(3, add, "2") READ(0, "7") OK(5, add, "4")},
	{"a count between its bounds", CHECKER_COUNTER, CHECK_PASS,
	 INVOKE(0, add, "1") READ(1, "0") READ(1, "1") OK(0, add, "1") READ(1, "1")},
	{"a count without an increment", CHECKER_COUNTER, CHECK_VIOLATION,
	 DONE(0, add, "1") DONE(0, add, "1") READ(1, "1")},
	{"a total that was returned twice", CHECKER_COUNTER, CHECK_VIOLATION,
	 TOTAL(0, "1") TOTAL(1, "1")},
	{"one after the other", CHECKER_LOCK, CHECK_PASS,
	 DONE(0, acquire, "nil") INVOKE(1, acquire, "nil") FAIL(1, acquire, "nil")
		 DONE(0, release, "nil") DONE(1, acquire, "nil") DONE(1, release, "nil")},
	{"two holders", CHECKER_LOCK, CHECK_VIOLATION,
	 DONE(0, acquire, "nil") DONE(1, acquire, "nil") DONE(0, release, "nil")},
	{"released by another", CHECKER_LOCK, CHECK_VIOLATION,
	 DONE(0, acquire, "nil") DONE(1, release, "nil")},
	{"a second try of the holder", CHECKER_LOCK, CHECK_PASS,
	 DONE(0, acquire, "nil") INVOKE(0, acquire, "nil") FAIL(0, acquire, "nil")
		 DONE(0, release, "nil") DONE(0, acquire, "nil")},
	{"a stale read in another session", CHECKER_SESSION, CHECK_PASS,
	 DONE(0, write, "1") READ(1, "nil")},
	{"and in the same", CHECKER_SESSION, CHECK_VIOLATION, DONE(0, write, "1") READ(0, "nil")},
	{"a constant total", CHECKER_BANK, CHECK_PASS,
	 READ(1, "{0 40, 1 60}") DONE(0, transfer, "{:from 0, :to 1, :amount 45}")
		 READ(1, "{0 -5, 1 105}") INVOKE(1, read, "nil") FAIL(1, read, "nil")},
	{"balances of type BigDecimal", CHECKER_BANK, CHECK_PASS, READ(1, "{0 40M, 1 60M}"), 100},
	{"a total for each key", CHECKER_BANK, CHECK_PASS,
	 READ(1, "[1 {0 40, 1 60}]") READ(1, "[2 {0 4, 1 6}]") READ(1, "[1 {0 50, 1 50}]")},
	{"half of a transfer", CHECKER_BANK, CHECK_VIOLATION,
	 READ(1, "[40 60]") INVOKE(0, transfer, "{:from 0, :to 1, :amount 5}") READ(1, "[35 60]")},
	{"reads before the accounts exist", CHECKER_BANK, CHECK_PASS,
	 READ(1, "{}") READ(1, "nil") READ(1, "{0 nil, 1 nil}") READ(1, "{0 40, 1 60}")},
	{"accounts that vanish", CHECKER_BANK, CHECK_VIOLATION,
	 READ(1, "{0 40, 1 60}") READ(1, "{}")},
	{"a missing account", CHECKER_BANK, CHECK_VIOLATION, READ(1, "{0 40, 1 nil}"), 100},
	{"a nil balance with the right total", CHECKER_BANK, CHECK_VIOLATION,
	 READ(1, "{0 100, 1 0}") READ(1, "{0 100, 1 nil}")},
	{"a nil balance in each read", CHECKER_BANK, CHECK_VIOLATION,
	 READ(1, "{0 100, 1 nil}") READ(1, "{0 100, 1 nil}")},
	{"JSON, a line each", CHECKER_REGISTER, CHECK_VIOLATION,
	 "{\"type\": \"invoke\", \"process\": 0, \"f\": \"write\", \"value\": 1, \"time\": 5}\n"
	 "{\"type\": \"ok\", \"process\": 0, \"f\": \"write\", \"value\": 1, \"time\": 9}\n"
	 "{\"type\":\"invoke\",\"process\":1,\"f\":\"read\",\"value\":null,\"time\":10}\n"
	 "{\"type\":\"ok\",\"process\":1,\"f\":\"read\",\"value\":null,\"time\":11.5}\n"},
	{"records of Clojure, with times since 1970", CHECKER_REGISTER, CHECK_PASS,
	 "[#jepsen.history.Op{:index 0, :time 1700000000000000000, :type :invoke, :process 0, :f "
	 ":write, :value 1}, #jepsen.history.Op{:index 1, :time 1700000000000000009, :type :ok, "
	 ":process 0, :f :write, :value 1}]"},
};

static enum check_verdict verdict(const struct jepsen *j, enum checker model)
{
	_cleanup_(check_result__free) struct check_result res = {0};
	struct error err = {0};

	if (check__history(model, j->ops, j->n, NULL, NULL, &res, &err))
		fail_msg("%s", err.msg);
	return res.verdict;
}

/* Written and read again, the history has the same verdict. */
static void assert_round_trip(const struct jepsen *j, size_t i, bool json)
{
	_cleanup_(jepsen__free) struct jepsen k = {0};
	_cleanup_free_ char *text = NULL;
	struct error err = {0};
	size_t size = 0;
	FILE *f = open_memstream(&text, &size);

	assert_non_null(f);
	assert_int_equal(0, jepsen__write(histories[i].model, j->ops, j->n, json, f));
	fclose(f);
	if (jepsen__read(histories[i].model, "again", text, size, CHECK_NIL, &k, &err))
		fail_msg("%s: %s\n%s", histories[i].name, err.msg, text);
	if (verdict(&k, histories[i].model) != histories[i].verdict)
		fail_msg("%s: another verdict, for\n%s", histories[i].name, text);
}

static void test_verdicts(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(histories); i++) {
		_cleanup_(jepsen__free) struct jepsen j = {0};
		struct error err = {0};
		const char *text = histories[i].text;
		bool has_initial =
			strstr(histories[i].name, "initial value") || histories[i].initial;

		if (jepsen__read(histories[i].model, "h", text, strlen(text),
				 has_initial ? histories[i].initial : CHECK_NIL, &j, &err))
			fail_msg("%s: %s", histories[i].name, err.msg);
		if (verdict(&j, histories[i].model) != histories[i].verdict)
			fail_msg("%s: not %s", histories[i].name,
				 check_verdict__name(histories[i].verdict));
		/* set and bank reads are reduced on input, so they cannot round-trip */
		if (histories[i].model != CHECKER_SET && histories[i].model != CHECKER_BANK) {
			assert_round_trip(&j, i, false);
			assert_round_trip(&j, i, true);
		}
	}
}

static void test_bad_input(void **state)
{
	static const struct {
		enum checker model;
		const char *text, *message;
	} cases[] = {
		{CHECKER_REGISTER, "", "h:1:1: there is no operation in this history"},
		{CHECKER_REGISTER, READ(0, "1") "\n  17", "h:4:3: expected an event<...>"},
		{CHECKER_REGISTER, INVOKE(0, raed, "nil"),
		 "h:1:1: :f is `raed`; did you mean `read`?; expected one of read, write for a "
		 "register"},
		{CHECKER_REGISTER, INVOKE(0, cas, "[1 2]"),
		 "h:1:1: :f is `cas`; expected one of read, write for a register"},
		{CHECKER_CAS, INVOKE(0, cas, "5"), "h:1:1: expected a value as [OLD NEW]"},
		{CHECKER_REGISTER, INVOKE(0, write, "nil"), "h:1:1: expected a value, found none"},
		{CHECKER_COUNTER, INVOKE(0, add, ":x"), "h:1:1: expected an integer as the value"},
		{CHECKER_BANK, READ(0, "100"),
		 "h:2:1: expected the balances, such as {0 40, 1 60}"},
		{CHECKER_BANK, READ(0, "[1.5]"), "h:2:1: expected integers as the balances"},
		{CHECKER_BANK, INVOKE(0, read, "nil"),
		 "h:1:1: no read of this history found an account"},
		{CHECKER_REGISTER, EVENT(done, 0, read, "nil"),
		 "h:1:1: :type is `done`; expected one of invoke, ok, fail, info"},
		{CHECKER_REGISTER, OK(3, read, "nil"), "h:1:1: process 3 has no pending operation"},
		{CHECKER_REGISTER, INVOKE(3, read, "nil") INVOKE(3, read, "nil"),
		 "h:2:1: process 3 invokes an operation, but the one on line 1 has not completed"},
		{CHECKER_REGISTER, "[{:type :invoke", "h:1:2: `{` without its `}`"},
		{CHECKER_REGISTER, "[" READ(0, "nil"), "h:3:1: the history ends without its `]`"},
		{CHECKER_REGISTER, "{:type \"invoke}", "h:1:8: a string without a closing quote"},
		{CHECKER_SET, INVOKE(0, read, "nil") OK(0, read, "4"),
		 "h:2:1: expected a list of all values, such as [1 2 3]"},
		{CHECKER_QUEUE, INVOKE(0, enqueue, "1") INVOKE(1, drain, "nil"),
		 "h:2:1: this drain is indeterminate<...>"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct jepsen j = {0};
		struct error err = {0};
		const char *text = cases[i].text;

		assert_int_equal(-EINVAL, jepsen__read(cases[i].model, "h", text, strlen(text),
						       CHECK_NIL, &j, &err));
		if (!is_like(err.msg, cases[i].message))
			fail_msg("expected: %s\n   found: %s", cases[i].message, err.msg);
	}
}

/*
 * After an indeterminate operation a client continues as a new process; concurrency is preserved.
 */
static void test_processes(void **state)
{
	static const struct check_op ops[] = {
		{.kind = CHECK_WRITE,
		 .invoke_ns = 1,
		 .complete_ns = 4,
		 .value = 1,
		 .outcome = CHECK_UNKNOWN},
		{.kind = CHECK_WRITE, .invoke_ns = 4, .complete_ns = 6, .value = 2},
		{.kind = CHECK_READ, .invoke_ns = 7, .complete_ns = 8, .value = 1},
	};
	_cleanup_free_ char *text = NULL;
	size_t size = 0;
	FILE *f = open_memstream(&text, &size);

	(void)state;
	assert_int_equal(0, jepsen__write(CHECKER_REGISTER, ops, ARRAY_SIZE(ops), false, f));
	fclose(f);
	assert_string_equal("{:index 0, :type :invoke, :process 0, :f :write, :value 1, :time 1}\n"
			    "{:index 1, :type :invoke, :process 1, :f :write, :value 2, :time 4}\n"
			    "{:index 2, :type :info, :process 0, :f :write, :value 1, :time 4}\n"
			    "{:index 3, :type :ok, :process 1, :f :write, :value 2, :time 6}\n"
			    "{:index 4, :type :invoke, :process 2, :f :read, :value nil, :time 7}\n"
			    "{:index 5, :type :ok, :process 2, :f :read, :value 1, :time 8}\n",
			    text);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_verdicts),
		cmocka_unit_test(test_bad_input),
		cmocka_unit_test(test_processes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
