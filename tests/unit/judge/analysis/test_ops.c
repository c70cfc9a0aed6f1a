// SPDX-License-Identifier: GPL-2.0-only
/* test_ops.c: operations are stored without loss. */
#include "unit/judge/analysis/events.h"
#include "record/reader/history.h"

#include <limits.h>
#include <sys/wait.h>
#include <unistd.h>

static void same(const struct history_op *a, const struct history_op *b)
{
	assert_true(a->scheduled_ns == b->scheduled_ns);
	assert_true(a->invoke_ns == b->invoke_ns);
	assert_true(a->return_ns == b->return_ns);
	assert_true(a->attempt_ns == b->attempt_ns);
	assert_true(a->value == b->value);
	assert_true(a->aux == b->aux);
	assert_true(a->lease_ns == b->lease_ns);
	assert_true(a->request_id == b->request_id);
	assert_ptr_equal(a->error, b->error);
	assert_int_equal(a->workload, b->workload);
	assert_int_equal(a->client, b->client);
	assert_int_equal(a->node, b->node);
	assert_int_equal(a->host, b->host);
	assert_int_equal(a->key, b->key);
	assert_int_equal(a->attempts, b->attempts);
	assert_int_equal(a->attempt, b->attempt);
	assert_int_equal(a->status, b->status);
	assert_int_equal(a->kind, b->kind);
	assert_int_equal(a->verb, b->verb);
	assert_int_equal(a->outcome, b->outcome);
	assert_int_equal(a->found, b->found);
	assert_int_equal(a->new_conn, b->new_conn);
	assert_int_equal(a->merged, b->merged);
}

static void operations_round_trip(void **state)
{
	static const int64_t times[] = {HISTORY_NONE, -HISTORY_T_MAX, -1,	    0,
					0xffffffffLL, 0x100000000LL,  5 * NS_PER_S, HISTORY_T_MAX};
	static const int64_t values[] = {HISTORY_NONE, -HISTORY_N_MAX, -1, 0, HISTORY_N_MAX};
	static const int ints[] = {HISTORY_KEY_NONE, 0, 0xffff, 0x10000, INT_MAX};
	struct history_op ops[ARRAY_SIZE(times) * ARRAY_SIZE(times) * ARRAY_SIZE(values)];
	struct history h = {0};
	size_t n = 0;

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(times); i++)
		for (size_t k = 0; k < ARRAY_SIZE(times); k++)
			for (size_t v = 0; v < ARRAY_SIZE(values); v++, n++) {
				ops[n] = (struct history_op){
					.scheduled_ns = times[k] == HISTORY_NONE ? 0 : times[k],
					.invoke_ns = times[i],
					.return_ns = times[(i + k) % 7 + 1],
					.attempt_ns = times[k],
					.value = values[v],
					.aux = values[(v + k) % 5],
					.lease_ns = times[k],
					.request_id = values[(v + i) % 5],
					.error = k % 2 ? "no" : NULL,
					.workload = ints[v],
					.client = ints[(v + 1) % 5],
					.key = ints[(v + i) % 5],
					.node = (int)i,
					.host = HISTORY_NO_HOST,
					.attempts = (int)k,
					.attempt = (int)v,
					.status = 503,
					.verb = VERB_CAS,
					.outcome = OP_UNKNOWN,
					.found = k % 2,
					.new_conn = i % 2,
					.merged = v % 2,
				};
				history__add(&h, &ops[n]);
			}
	for (size_t i = 0; i < n; i++) {
		struct history_op op = history__op(&h, i);

		same(&op, &ops[i]);
	}
	history_ops__free(&h.ops);
}

/* Clients record their operations out of order. */
static void operations_are_sorted_by_completion(void **state)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){0});
	for (int i = 0; i < 100; i++)
		ev__add(&e, "n1", i, 10 * i, 10 * (i ^ 3) + 40, "ok");
	h = ev__history(&e);
	assert_int_equal(h->n_ops, 100);
	for (size_t i = 1; i < h->n_ops; i++)
		assert_true(history__op(h, i - 1).return_ns < history__op(h, i).return_ns);
}

/* A guard is evaluated in a forked process, which sorts its operations. */
static void expect_own_copy(struct history *h, size_t n)
{
	pid_t pid = fork();
	int status;

	if (!pid) {
		bool ok = true;

		history_ops__unshare(&h->ops);
		history_ops__sort(&h->ops);
		for (size_t i = 0; i < n; i += 1001)
			ok &= history__op(h, i).value == (int64_t)(i ^ 1);
		_exit(!ok);
	}
	assert_int_equal(waitpid(pid, &status, 0), pid);
	assert_int_equal(status, 0);
	for (size_t i = 0; i < n; i += 1001)
		if (history__op(h, i).value != (int64_t)i)
			fail_msg("operation %zu was moved", i);
}

/* More than a million operations are stored in an unnamed file. */
static void many_operations_spill_to_a_file(void **state)
{
	static const size_t n = 1500000;
	char dir[] = "/tmp/chaos-ops-XXXXXX";
	struct history h = {.ops.dir = dir};
	struct history_op op;

	(void)state;
	assert_non_null(mkdtemp(dir));
	memset(&op, 0, sizeof(op));
	for (size_t i = 0; i < n; i++) {
		op.value = (int64_t)i;
		op.return_ns = (int64_t)(i ^ 1) * NS_PER_MS; /* every other one is late */
		history__add(&h, &op);
	}
	expect_own_copy(&h, n);
	assert_int_equal(rmdir(dir), 0);
	if (!h.ops.mapped)
		print_message("no file in /tmp: its file system has no O_TMPFILE, or is full\n");
	history_ops__sort(&h.ops);
	for (size_t i = 0; i < n; i++)
		if (history__op(&h, i).value != (int64_t)(i ^ 1))
			fail_msg("operation %zu", i);
	history_ops__free(&h.ops);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(operations_round_trip),
		cmocka_unit_test(operations_are_sorted_by_completion),
		cmocka_unit_test(many_operations_spill_to_a_file),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
