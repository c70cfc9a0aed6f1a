// SPDX-License-Identifier: GPL-2.0-only
/* Selecting pods by lists and label expressions, and picking a subset. */
#include "fake.h"

#define UID_OF "-0000-0000-0000-000000000000"

static const char *const names[] = {"a", "b", "c", "d", "e"};

/*
 * CRI-O pods shop/a to shop/e: c is in another namespace, d in the host network, e has no labels.
 */
static struct snapshot fake_host(struct fake *f)
{
	for (int i = 0; i < 5; i++) {
		char cgroup[256], config[512], path[256];

		snprintf(cgroup, sizeof(cgroup),
			 "0::/kubepods/burstable/pod%d%d%d%d%d%d%d%d" UID_OF "/crio-%064d\n", i, i,
			 i, i, i, i, i, i, i);
		fake__add(f, .pid = 10 + i, .ppid = 1, .comm = "app", .exe = "/app",
			  .netns = i == 3 ? 0 : 4026532001UL + (unsigned long)i, .cgroup = cgroup);
		snprintf(path, sizeof(path),
			 "/run/containers/storage/overlay-containers/%064d/userdata/config.json",
			 i);
		snprintf(config, sizeof(config),
			 "{\"annotations\":{\"io.kubernetes.pod.name\":\"%s\","
			 "\"io.kubernetes.pod.namespace\":\"%s\","
			 "\"io.kubernetes.cri-o.ContainerType\":\"sandbox\"%s%s%s}}",
			 names[i], i == 2 ? "other" : "shop",
			 i == 4 ? ""
				: ",\"io.kubernetes.cri-o.Labels\":\"{\\\"app\\\":\\\"web\\\","
				  "\\\"n\\\":\\\"",
			 i == 4 ? "" : names[i], i == 4 ? "" : "\\\"}\"");
		fake__file(f, path, config);
	}
	fake__add(f, .pid = 1, .comm = "init", .exe = "/sbin/init");
	fake__add(f, .pid = 2, .comm = "kthreadd", .kernel = true);
	return fake__take(f);
}

/* The names of the pods that @t selects, or the error. */
static const char *selected_names(const struct snapshot *s, const struct selector_query *t,
				  const struct pod_subset *only)
{
	static char text[64];
	struct discover_match m = {0};
	struct error err = {0};
	int r = discover__match_subset(s, t, only, &m, &err);

	*text = '\0';
	if (r)
		return r == -ENOENT ? "none" : "error";
	for (size_t i = 0; i < m.n_processes; i++)
		strcat(text, names[s->processes[m.processes[i]].pid - 10]);
	discover_match__reset(&m);
	return text;
}

static void set(struct selector_query *t, enum selector_key key, const char *value)
{
	struct error err = {0};

	if (selector_query__set(t, key, value, &err))
		fail_msg("%s", err.msg);
}

static void lists(void **state)
{
	struct snapshot s = fake_host(*state);
	struct selector_query t = {.kind = SELECTOR_PODS};
	struct error err = {0};

	assert_string_equal(selected_names(&s, &t, NULL), "abcde");
	set(&t, SELECTOR_KEY_POD_NAMESPACES, "shop");
	assert_string_equal(selected_names(&s, &t, NULL), "abde");
	set(&t, SELECTOR_KEY_POD_NAMESPACES, "other");
	assert_string_equal(selected_names(&s, &t, NULL), "abcde");
	set(&t, SELECTOR_KEY_PODS, "shop/b");
	set(&t, SELECTOR_KEY_PODS, "other/c");
	set(&t, SELECTOR_KEY_PODS, "shop/b");
	assert_int_equal(t.n_pods, 2);
	assert_string_equal(selected_names(&s, &t, NULL), "bc");
	assert_int_equal(discover__check_pods(&s, &t, &err), 0);
	set(&t, SELECTOR_KEY_PODS, "shop/c");
	assert_string_equal(selected_names(&s, &t, NULL), "bc");
	assert_int_equal(discover__check_pods(&s, &t, &err), -ENOENT);
	assert_string_equal(err.msg, "no running pod `shop/c`");
	assert_int_equal(selector_query__set(&t, SELECTOR_KEY_PODS, "c", &err), -EINVAL);
	assert_int_equal(selector_query__set(&t, SELECTOR_KEY_PODS, "/c", &err), -EINVAL);
	assert_int_equal(selector_query__set(&t, SELECTOR_KEY_PODS, "a/b/c", &err), -EINVAL);
	selector_query__reset(&t);
	snapshot__reset(&s);
}

static void expressions(void **state)
{
	struct snapshot s = fake_host(*state);
	static const struct {
		const char *key;
		enum label_operator op;
		const char *values[3];
		const char *expected;
	} cases[] = {
		/* the labels of e are unknown, so no expression matches it */
		{"n", OPERATOR_IN, {"a", "c", "x"}, "ac"},
		{"n", OPERATOR_NOT_IN, {"a", "c"}, "bd"},
		{"n", OPERATOR_EXISTS, {NULL}, "abcd"},
		{"none", OPERATOR_DOES_NOT_EXIST, {NULL}, "abcd"},
		{"none", OPERATOR_NOT_IN, {"a"}, "abcd"},
		{"none", OPERATOR_IN, {"a"}, "none"},
		{"n", OPERATOR_DOES_NOT_EXIST, {NULL}, "none"},
		{"ap", OPERATOR_EXISTS, {NULL}, "none"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct selector_query t = {.kind = SELECTOR_PODS};
		struct error err = {0};
		size_t n = 0;

		while (n < 3 && cases[i].values[n])
			n++;
		assert_int_equal(selector_query__add_expression(&t, cases[i].key, cases[i].op,
								cases[i].values, n, &err),
				 0);
		assert_string_equal(selected_names(&s, &t, NULL), cases[i].expected);
		selector_query__reset(&t);
	}
	snapshot__reset(&s);
}

static void bad_expressions(void **state)
{
	static const char *const values[] = {"a"};
	struct selector_query t = {.kind = SELECTOR_PODS};
	struct error err = {0};

	assert_int_equal(selector_query__add_expression(&t, "k", OPERATOR_IN, NULL, 0, &err),
			 -EINVAL);
	assert_string_equal(err.msg, "In needs values, e.g. [web, db]");
	assert_int_equal(selector_query__add_expression(&t, "k", OPERATOR_EXISTS, values, 1, &err),
			 -EINVAL);
	assert_int_equal(selector_query__add_expression(&t, "", OPERATOR_IN, values, 1, &err),
			 -EINVAL);
	assert_int_equal(selector_query__add_expression(&t, "a b", OPERATOR_IN, values, 1, &err),
			 -EINVAL);
	assert_int_equal(t.n_expressions, 0);
	selector_query__reset(&t);
}

static void host_network(void **state)
{
	struct snapshot s = fake_host(*state);
	struct selector_query t = {.kind = SELECTOR_PODS, .no_host_network = true};
	struct error err = {0};

	assert_int_equal(discover__check_pods(&s, &t, &err), -EINVAL);
	assert_non_null(strstr(err.msg, "pod `shop/d` uses the host network"));
	assert_string_equal(selected_names(&s, &t, NULL), "abce");
	set(&t, SELECTOR_KEY_POD_NAMESPACES, "other");
	assert_int_equal(discover__check_pods(&s, &t, &err), 0);
	selector_query__reset(&t);
	snapshot__reset(&s);
}

static void counts(void **state)
{
	static const struct {
		struct pod_pick pick;
		size_t n, expected;
	} cases[] = {
		{{PICK_ALL, 0}, 7, 7},
		{{PICK_ONE, 0}, 7, 1},
		{{PICK_ONE, 0}, 0, 0},
		{{PICK_FIXED, 3}, 7, 3},
		{{PICK_FIXED, 8}, 7, 7},
		{{PICK_FIXED_PERCENT, 1}, 3, 1},
		{{PICK_FIXED_PERCENT, 33}, 3, 1},
		{{PICK_FIXED_PERCENT, 34}, 3, 2},
		{{PICK_FIXED_PERCENT, 50}, 3, 2},
		{{PICK_FIXED_PERCENT, 50}, 4, 2},
		{{PICK_FIXED_PERCENT, 100}, 3, 3},
		{{PICK_FIXED_PERCENT, 1}, 0, 0},
		{{PICK_RANDOM_PERCENT, 1}, 200, 2},
	};
	bool seen[11] = {false};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		assert_int_equal(pod_pick__count(&cases[i].pick, cases[i].n, 1, "x"),
				 cases[i].expected);
	for (uint64_t seed = 0; seed < 500; seed++) {
		const struct pod_pick p = {PICK_RANDOM_PERCENT, 40};

		seen[pod_pick__count(&p, 10, seed, "x")] = true;
	}
	for (size_t i = 0; i < sizeof(seen); i++)
		assert_int_equal(seen[i], i >= 1 && i <= 4);
}

static void picks(void **state)
{
	struct snapshot s = fake_host(*state);
	struct selector_query t = {.kind = SELECTOR_PODS, .pick = {PICK_ONE, 0}};
	unsigned int times[5] = {0};

	for (uint64_t seed = 0; seed < 500; seed++) {
		struct pod_subset one = {0}, two = {0};
		const char *first;

		discover__pick(&s, &t, seed, "x", &one);
		assert_int_equal(one.n_pods, 1);
		first = selected_names(&s, &t, &one);
		assert_int_equal(strlen(first), 1);
		times[*first - 'a']++;
		/* a larger sample of the same pods contains the smaller one */
		t.pick = (struct pod_pick){PICK_FIXED, 2};
		discover__pick(&s, &t, seed, "x", &two);
		assert_int_equal(two.n_pods, 2);
		assert_string_equal(two.pods[0], one.pods[0]);
		t.pick = (struct pod_pick){PICK_ONE, 0};
		pod_subset__reset(&one);
		pod_subset__reset(&two);
	}
	/* 500 draws of 1/5: standard deviation 9; six of them either way */
	for (int i = 0; i < 5; i++)
		assert_in_range(times[i], 46, 154);
	assert_true(pod_pick__rank(1, "x", "shop/a") != pod_pick__rank(1, "y", "shop/a"));
	assert_true(pod_pick__rank(1, "x", "shop/a") != pod_pick__rank(2, "x", "shop/a"));
	snapshot__reset(&s);
}

UNIT_TESTS(fake_test(lists), fake_test(expressions), cmocka_unit_test(bad_expressions),
	   fake_test(host_network), cmocka_unit_test(counts), fake_test(picks))
