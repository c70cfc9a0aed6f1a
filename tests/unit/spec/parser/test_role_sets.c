// SPDX-License-Identifier: GPL-2.0-only
/* test_role_sets.c: a leader and its followers in one fault. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "spec/experiment/experiment.h"
#include "lib/cleanup.h"

#include <stdio.h>
#include <string.h>

static struct experiment *parse(const char *fault, struct error *err)
{
	struct experiment *e = NULL;
	char text[2048];

	snprintf(text, sizeof(text),
		 "apiVersion: netchaos.dev/v1alpha1\nkind: Experiment\nspec:\n  duration: 9s\n"
		 "  lab: {nodes: {a: {run: x}, b: {run: x}, c: {run: x}, client: {}}}\n"
		 "  faults: [{name: f, at: 1s, for: 1s, %s}]\n"
		 "  observe: {roles: [{resource: r, system: redis, endpoints: [a, b, c]}]}\n",
		 fault);
	experiment__parse("f.yaml", text, strlen(text), 1, &e, err);
	return e;
}

static void assert_sides(const struct fault *f, const char *leader, size_t n_followers)
{
	assert_string_equal(f->only_if.endpoint, leader);
	assert_int_equal(f->partition.n_groups, 2);
	assert_int_equal(f->partition.groups[0].n, 1);
	assert_string_equal(f->partition.groups[0].names[0], leader);
	assert_int_equal(f->partition.groups[1].n, n_followers);
	for (size_t i = 0; i < n_followers; i++) {
		assert_string_not_equal(f->partition.groups[1].names[i], leader);
		assert_string_not_equal(f->partition.groups[1].names[i], "client");
	}
}

static void test_leader_and_followers(void **state)
{
	static const char *const names[] = {"a", "b", "c"};

	(void)state;
	for (size_t one_follower = 0; one_follower <= 1; one_follower++) {
		struct error err = {0};
		_cleanup_(cleanup_experiment) struct experiment *e = parse(
			one_follower
				? "partition: {halves: [{role: leader}, {role: follower, random: 1}]}"
				: "partition: {halves: [{role: leader}, {role: follower}]}",
			&err);

		if (!e)
			fail_msg("%s", err.msg);
		assert_int_equal(e->n_faults, 3);
		for (size_t i = 0; i < 3; i++)
			assert_sides(&e->faults[i], names[i], one_follower ? 1 : 2);
	}
}

static void test_one_follower(void **state)
{
	struct error err = {0};
	_cleanup_(cleanup_experiment) struct experiment *e =
		parse("to: {role: follower, random: 1}, pause: true", &err);

	(void)state;
	if (!e)
		fail_msg("%s", err.msg);
	assert_int_equal(e->n_faults, 3);
	for (size_t i = 0; i < 3; i++) {
		assert_int_equal(e->faults[i].only_if.role, ONLY_LEADER);
		assert_int_equal(e->faults[i].to.n, 1);
		assert_string_not_equal(e->faults[i].to.names[0], e->faults[i].only_if.endpoint);
		/* Its name must not suggest that it pauses the leader. */
		assert_memory_equal(e->faults[i].name + fault__base_name_length(&e->faults[i]),
				    "-follower-of-", 13);
	}
}

static void test_two_leaders(void **state)
{
	static const char *const cases[] = {
		"partition: {halves: [{role: leader}, {role: holder}]}",
		"partition: {simplex: {from: {role: leader}, to: {role: {a: b}}}}",
		"partition: {halves: [{role: leader}, {role: follower, resource: {a: b}}]}",
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		struct error err = {0};

		assert_null(parse(cases[i], &err));
		assert_non_null(strstr(err.msg, "a second role in one fault; expected a follower"));
	}
}

static void test_implicit_client(void **state)
{
	(void)state;
	for (int used = 0; used <= 1; used++) {
		_cleanup_(cleanup_experiment) struct experiment *e = NULL;
		struct error err = {0};
		char text[512];

		snprintf(
			text, sizeof(text),
			"apiVersion: netchaos.dev/v1alpha1\nkind: Experiment\nspec:\n"
			"  duration: 9s\n  lab: {nodes: {a: {run: x}, b: {run: x}, c: {}, d: {}}}\n"
			"  faults: [{name: f, at: 1s, from: client, to: a, loss: 5%%},\n"
			"           {name: g, at: 1s, partition: {majorities_ring: all}}]\n"
			"  observe: {workloads: [{name: w, system: http, url: 'http://a/'%s}]}\n",
			used ? "" : ", endpoints: b");
		experiment__parse("f.yaml", text, strlen(text), 1, &e, &err);
		if (!used) {
			assert_non_null(strstr(err.msg, "nothing runs in `client`"));
			continue;
		}
		assert_string_equal(err.msg, "");
		assert_int_equal(e->n_nodes, 5);
		assert_string_equal(e->workloads[0].endpoints[0], e->faults[0].from.names[0]);
		assert_int_equal(e->faults[1].partition.groups[0].n, 4);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_leader_and_followers),
		cmocka_unit_test(test_implicit_client),
		cmocka_unit_test(test_one_follower),
		cmocka_unit_test(test_two_leaders),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
