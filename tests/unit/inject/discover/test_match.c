// SPDX-License-Identifier: GPL-2.0-only
/* What selectors match. */
#include "fake.h"

#include "lib/clock.h"

/*
 * 1 init; 10 nginx with children 11 and 12, 12 with 13; 20 redis; 30 and 31 in a container of a
 * pod.
 */
static struct snapshot fake_host(struct fake *f)
{
	fake__add(f, .pid = 1, .comm = "init", .exe = "/sbin/init", .cgroup = "0::/init.scope\n");
	fake__add(f, .pid = 10, .ppid = 1, .comm = "nginx", .exe = "/usr/sbin/nginx",
		  .argv = "nginx -g daemon off;", .cgroup = "0::/system.slice/nginx.service\n");
	fake__add(f, .pid = 11, .ppid = 10, .comm = "nginx", .exe = "/usr/sbin/nginx",
		  .argv = "nginx: worker", .cgroup = "0::/system.slice/nginx.service\n");
	fake__add(f, .pid = 12, .ppid = 10, .comm = "lua", .exe = "/usr/bin/lua",
		  .cgroup = "0::/system.slice/nginx.service/sub\n");
	fake__add(f, .pid = 13, .ppid = 12, .comm = "sh", .exe = "/bin/sh",
		  .cgroup = "0::/system.slice/my\\x2dapp.service\n");
	fake__add(f, .pid = 20, .ppid = 1, .comm = "redis-server", .uid = 106,
		  .exe = "/usr/bin/redis-server", .argv = "redis-server *:6379",
		  .cgroup = "0::/system.slice/nginx.service\n", .netns = 4026532001UL);
	fake__add(f, .pid = 30, .ppid = 1, .comm = "etcd", .exe = "/etcd", .netns = 4026532002UL,
		  .cgroup = "0::/kubepods/burstable/pod" UID_1 "/crio-" ID_A "\n");
	fake__add(f, .pid = 31, .ppid = 30, .comm = "sh", .exe = "/bin/sh", .netns = 4026532002UL,
		  .cgroup = "0::/kubepods/burstable/pod" UID_1 "/crio-" ID_A "\n");
	fake__add(f, .pid = 32, .ppid = 1, .comm = "kata", .exe = "/x", .netns = 4026532003UL,
		  .cgroup = "0::/docker/ab" ID_B "\n");
	fake__file(f, "/proc/33/status", "Name:\tw\nTgid:\t10\nUid:\t0\t0\t0\t0\n");
	fake__file(f, "/proc/self/mountinfo",
		   "1 2 0:4 net:[4026532001] /run/netns/blue rw - nsfs nsfs rw\n");
	fake__file(f, "/var/log/pods/shop_web-0_" UID_1 "/x", "");
	fake__file(f, "/run/containers/storage/overlay-containers/" ID_A "/userdata/config.json",
		   "{\"annotations\":{\"io.kubernetes.container.name\":\"etcd\"}}");
	return fake__take(f);
}

static int match(const struct snapshot *s, const char *text, struct discover_match *m,
		 struct error *err)
{
	_cleanup_(selector_query__reset) struct selector_query t = {0};
	int r = selector_query__parse(text, &t, err);

	if (r)
		return r;
	return discover__match(s, &t, m, err);
}

/* @pids: "10 11", ascending. */
static void assert_selects(const struct snapshot *s, const char *text, const char *pids)
{
	_cleanup_(discover_match__reset) struct discover_match m = {0};
	char found[256] = "";
	struct error err = {0};

	if (match(s, text, &m, &err) < 0)
		fail_msg("%s: %s", text, err.msg);
	for (size_t i = 0, n = 0; i < m.n_processes; i++)
		n += (size_t)snprintf(found + n, sizeof(found) - n, "%s%d", i ? " " : "",
				      s->processes[m.processes[i]].pid);
	if (strcmp(found, pids) != 0)
		fail_msg("%s: %s, expected %s", text, found, pids);
}

static void refuses(const struct snapshot *s, const char *text, int code, const char *message)
{
	_cleanup_(discover_match__reset) struct discover_match m = {0};
	struct error err = {0};
	int r = match(s, text, &m, &err);

	if (r != code || !strstr(err.msg, message))
		fail_msg("%s: %d, %s", text, r, err.msg);
}

static void each_short_form(void **state)
{
	struct snapshot s = fake_host(*state);

	assert_selects(&s, "pid:12", "12");
	assert_selects(&s, "tree:10", "10 11 12 13");
	assert_selects(&s, "tree:1", "1 10 11 12 13 20 30 31 32");
	assert_selects(&s, "comm:nginx", "10 11");
	assert_selects(&s, "exe:/usr/sbin/nginx", "10 11");
	assert_selects(&s, "exe:sh", "13 31");
	assert_selects(&s, "args:*:6379", "20");
	assert_selects(&s, "args:nginx*", "10 11");
	assert_selects(&s, "user:redis", "20");
	assert_selects(&s, "user:106", "20");
	assert_selects(&s, "cgroup:/system.slice/nginx.service", "10 11 12 20");
	assert_selects(&s, "cgroup:/system.slice/", "10 11 12 13 20");
	assert_selects(&s, "cgroup:/", "1 10 11 12 13 20 30 31 32");
	assert_selects(&s, "unit:nginx", "10 11 12 20");
	assert_selects(&s, "unit:my-app.service", "13");
	assert_selects(&s, "unit:system.slice", "10 11 12 13 20");
	assert_selects(&s, "container:aaaa", "30 31");
	assert_selects(&s, "container:etcd", "30 31");
	assert_selects(&s, "container:web-0/etcd", "30 31");
	assert_selects(&s, "container:shop/web-0/aaaa", "30 31");
	assert_selects(&s, "pod:shop/web-0", "30 31");
	assert_selects(&s, "pod:web-0", "30 31");
	assert_selects(&s, "pod:" UID_1, "30 31");
	assert_selects(&s, "pods:shop", "30 31");
	assert_selects(&s, "netns:blue", "20");
	assert_selects(&s, "netns:/run/netns/blue", "20");
	assert_selects(&s, "netns:31", "30 31");
	snapshot__reset(&s);
}

static void selectors_without_a_match(void **state)
{
	struct snapshot s = fake_host(*state);

	refuses(&s, "pid:777", -ESRCH, "no process 777");
	refuses(&s, "pid:33", -EINVAL, "33 is a thread of process 10 (nginx)");
	refuses(&s, "netns:33", -EINVAL, "thread of process 10");
	refuses(&s, "pid:0", -EINVAL, "number from 1");
	refuses(&s, "pid:-1", -EINVAL, "number from 1");
	refuses(&s, "pid:99999999999", -EINVAL, "number from 1");
	refuses(&s, "comm:ngnix", -ENOENT, "did you mean `nginx`?");
	refuses(&s, "user:rediss", -ENOENT, "did you mean `redis`?");
	refuses(&s, "unit:ngin", -ENOENT, "did you mean `nginx.service`?");
	refuses(&s, "container:ectd", -ENOENT, "did you mean `etcd`?");
	refuses(&s, "container:web-1/etcd", -ENOENT, "no running container");
	refuses(&s, "container:db/web-0/etcd", -ENOENT, "no running container");
	refuses(&s, "pod:shop/web-1", -ENOENT, "did you mean `web-0`?");
	refuses(&s, "netns:blu", -ENOENT, "did you mean `blue`?");
	refuses(&s, "cgroup:/system.slice/nginx", -ENOENT, "no process in cgroup");
	refuses(&s, "pods:shop/app=web", -ENOENT, "are not stored on this node");
	refuses(&s, "args:*nothing*", -ENOENT, "no process with arguments like");
	refuses(&s, "cidr:10.0.0.0/8", -ENOENT, "no network namespace");
	refuses(&s, "podd:x", -EINVAL, "did you mean `pod");
	refuses(&s, "nginx", -EINVAL, "KIND:VALUE");
	refuses(&s, "comm:", -EINVAL, "needs a value");
	refuses(&s, "cidr:10.0.0.0/33", -EINVAL, "/0 to /32");
	refuses(&s, "cidr:ten", -EINVAL, "valid network");
	refuses(&s, "pod:a/b/c", -EINVAL, "NAMESPACE/NAME");
	refuses(&s, "pods:a/b", -EINVAL, "valid label");
	refuses(&s, "interface:/eth0", -EINVAL, "valid network namespace");
	snapshot__reset(&s);
}

/* Docker's containers match by label, others by name. All replicas of a scaled service match. */
static void many_containers(void **state)
{
#define DOCKER(id, name, service)                                               \
	fake__file(f, "/var/lib/docker/containers/" id "/config.v2.json",       \
		   "{\"Name\":\"/" name                                         \
		   "\",\"Config\":{\"Labels\":{\"com.docker.compose.project\":" \
		   "\"shop\",\"com.docker.compose.service\":\"" service "\",\"a/tier\":\"x\"}}}")
	struct fake *f = *state;
	struct snapshot s;

	fake__add(f, .pid = 5, .comm = "x", .cgroup = "0::/docker/" ID_A "\n");
	fake__add(f, .pid = 6, .comm = "y", .cgroup = "0::/docker/" ID_B "\n");
	fake__add(f, .pid = 7, .comm = "z", .cgroup = "0::/docker/" ID_C "\n");
	DOCKER(ID_A, "shop-web-1", "web");
	DOCKER(ID_B, "other", "web");
	DOCKER(ID_C, "shop-web-db-1", "web-db");
	s = fake__take(f);
	assert_selects(&s, "compose:shop/web", "5 6");
	assert_selects(&s, "compose:shop/*", "5 6 7");
	assert_selects(&s, "container:shop-*", "5 7");
	assert_selects(&s, "container:a/tier=x", "5 6 7");
	refuses(&s, "compose:shop/db", -ENOENT, "no running container");
	refuses(&s, "container:a/tier=y", -ENOENT, "no running container");
	for (size_t i = 0; i < s.n_containers; i++)
		s.containers[i].labels = NULL;
	assert_selects(&s, "compose:shop/web", "5");
	assert_selects(&s, "compose:shop/web-db", "7");
	snapshot__reset(&s);
}

static void ambiguous_ids(void **state)
{
	struct fake *f = *state;
	struct snapshot s;

	fake__add(f, .pid = 5, .comm = "x", .cgroup = "0::/docker/" ID_A "\n");
	fake__add(f, .pid = 6, .comm = "y",
		  .cgroup = "0::/docker/aaaabbbbaaaabbbbaaaabbbbaaaabbbb"
			    "aaaabbbbaaaabbbbaaaabbbbaaaabbbb/docker/" ID_C "\n");
	s = fake__take(f);
	refuses(&s, "container:aaaa", -EINVAL, "2 containers");
	assert_selects(&s, "container:aaaaa", "5");
	/* a process in a nested container belongs to both */
	assert_selects(&s, "container:aaaab", "6");
	assert_selects(&s, "container:ccc", "6");
	snapshot__reset(&s);
}

/* `pods: {container: ..., process: ...}` */
static void parts_of_pods(void **state)
{
	static const struct {
		enum selector_key key;
		const char *value;
		size_t n;
	} cases[] = {
		{SELECTOR_KEY_POD_CONTAINER, "etcd", 2},
		{SELECTOR_KEY_POD_CONTAINER, "aaaaaaaaaaaa", 2}, /* a prefix of its ID */
		{SELECTOR_KEY_POD_CONTAINER, "aa",
		 0}, /* the name of another container, which is not running */
		{SELECTOR_KEY_COMM, "sh", 1},
		{SELECTOR_KEY_COMM, "redis-server", 0}, /* is in no pod */
	};
	struct snapshot s = fake_host(*state);

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_(discover_match__reset) struct discover_match m = {0};
		struct selector_query t = {.kind = SELECTOR_PODS};
		struct error err = {0};

		assert_int_equal(selector_query__set(&t, cases[i].key, cases[i].value, &err), 0);
		assert_int_equal(discover__match(&s, &t, &m, &err), cases[i].n ? 0 : -ENOENT);
		assert_int_equal(m.n_processes, cases[i].n);
		selector_query__reset(&t);
	}
	snapshot__reset(&s);
}

static void excludes_remove_matches(void **state)
{
	struct snapshot s = fake_host(*state);
	_cleanup_(discover_match__reset) struct discover_match m = {0};
	char lua[] = "lua", nobody[] = "nobody", nginx[] = "nginx", root[] = "/";
	struct selector_query out[2] = {{.comm = lua}, {.comm = nobody}};
	struct selector_query t = {
		.kind = SELECTOR_UNIT, .name = nginx, .excludes = out, .n_excludes = 2};
	struct error err = {0};

	assert_int_equal(discover__match(&s, &t, &m, &err), 0);
	assert_int_equal(m.n_processes, 3);
	assert_int_equal(m.n_netns, 2);
	out[1] = (struct selector_query){.kind = SELECTOR_CGROUP, .name = root};
	discover_match__reset(&m);
	assert_int_equal(discover__match(&s, &t, &m, &err), -ENOENT);
	assert_non_null(strstr(err.msg, "excludes"));
	snapshot__reset(&s);
}

/* Selectors that only an experiment file can express. */
static void ids_and_nodes(void **state)
{
	struct fake *f = *state;
	struct snapshot s = fake_host(f);
	char etcd[] = "etcd", id[] = "aaaa", here[] = "Worker-1", there[] = "worker-2";
	const struct {
		struct selector_query t;
		int r;
		const char *message;
	} cases[] = {
		{{.kind = SELECTOR_CONTAINER, .name = id, .by_id = true}, 0, ""},
		{{.kind = SELECTOR_CONTAINER, .name = etcd, .by_id = true}, -ENOENT, "no running"},
		{{.kind = SELECTOR_PODS, .node = here}, 0, ""},
		{{.kind = SELECTOR_PODS, .node = there},
		 -ENOENT,
		 "this host is node `worker-1`, not `worker-2`"},
	};

	fake__file(f, "/proc/sys/kernel/hostname", "worker-1\n");
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		_cleanup_(discover_match__reset) struct discover_match m = {0};
		struct error err = {0};

		if (discover__match(&s, &cases[i].t, &m, &err) != cases[i].r ||
		    !strstr(err.msg, cases[i].message))
			fail_msg("%zu: %s", i, err.msg);
	}
	snapshot__reset(&s);
}

static void cgroups_of_a_match(void **state)
{
	struct fake *f = *state;
	_cleanup_(discover_match__reset) struct discover_match m = {0};
	struct error err = {0};
	struct snapshot s;

	fake__file(f, "/sys/fs/cgroup/unified/a/x", "");
	fake__file(f, "/sys/fs/cgroup/unified/b/x", "");
	fake__add(f, .pid = 5, .comm = "one", .cgroup = "0::/a\n");
	fake__add(f, .pid = 6, .comm = "two", .cgroup = "0::/a\n");
	fake__add(f, .pid = 7, .comm = "two", .cgroup = "0::/b\n");
	s = fake__take(f);
	assert_int_equal(match(&s, "cgroup:/a", &m, &err), 0);
	assert_int_equal(m.n_cgroups, 1);
	assert_true(m.cgroups_exact);
	discover_match__reset(&m);
	/* 5 is in the same cgroup but does not match */
	assert_int_equal(match(&s, "comm:two", &m, &err), 0);
	assert_int_equal(m.n_cgroups, 2);
	assert_false(m.cgroups_exact);
	snapshot__reset(&s);
}

static void chaos_is_never_its_own_target(void **state)
{
	struct fake *f = *state;
	char args[64];
	struct snapshot s;

	fake__add(f, .pid = 5, .comm = "chaos", .exe = "/bin/chaos");
	fake__add(f, .pid = 6, .ppid = 5, .comm = "chaos", .exe = "/bin/chaos");
	fake__add(f, .pid = 7, .ppid = 6, .comm = "redis", .exe = "/bin/redis");
	fake__add(f, .pid = 8, .comm = "chaos", .exe = "/bin/chaos");
	s = fake__take(f);
	s.self = 5;
	refuses(&s, "pid:5", -EINVAL, "chaos itself");
	refuses(&s, "pid:6", -EINVAL, "chaos itself");
	assert_selects(&s, "user:root",
		       "7 8"); /* a lab's server may match, and so may another chaos */
	s.self = 8;
	snprintf(args, sizeof(args), "netns:%d", 8);
	assert_selects(&s, args, "5 6 7");
	snapshot__reset(&s);
}

/* A forged /proc with a cycle of parents. */
static void parent_cycles_terminate(void **state)
{
	struct fake *f = *state;
	struct snapshot s;

	fake__add(f, .pid = 5, .ppid = 6, .comm = "a");
	fake__add(f, .pid = 6, .ppid = 5, .comm = "b");
	fake__add(f, .pid = 7, .ppid = 7, .comm = "c");
	s = fake__take(f);
	assert_selects(&s, "tree:5", "5 6");
	assert_selects(&s, "tree:7", "7");
	snapshot__reset(&s);
}

static void thousands_of_processes(void **state)
{
	enum { N = 100000 };
	struct snapshot s = {.root = "/nonexistent", .n_processes = N};
	_cleanup_free_ struct discover_process *v = calloc(N, sizeof(*v));
	struct discover_cgroup g = {
		.path = "/", .container = DISCOVER_NONE, .pod = DISCOVER_NONE, .id = 1};
	struct discover_netns n = {.n_processes = N};
	_cleanup_(discover_match__reset) struct discover_match m = {0};
	struct selector_query t = {.pid = 1, .tree = true};
	struct error err = {0};
	int64_t start = clock__now();

	/* one long chain of descendants, the worst case */
	for (int i = 0; i < N; i++)
		v[i] = (struct discover_process){.pid = i + 1,
						 .ppid = i,
						 .comm = "x",
						 .exe = "",
						 .argv = "",
						 .user = "root"};
	s.processes = v;
	s.cgroups = &g;
	s.n_cgroups = 1;
	s.netns = &n;
	s.n_netns = 1;
	assert_int_equal(discover__match(&s, &t, &m, &err), 0);
	assert_int_equal(m.n_processes, N);
	assert_true(m.cgroups_exact);
	/* quadratic would be minutes */
	assert_true(clock__now() - start < 2 * NS_PER_S);
}

UNIT_TESTS(fake_test(each_short_form), fake_test(selectors_without_a_match),
	   fake_test(ambiguous_ids), fake_test(many_containers), fake_test(parts_of_pods),
	   fake_test(excludes_remove_matches), fake_test(cgroups_of_a_match),
	   fake_test(chaos_is_never_its_own_target), fake_test(ids_and_nodes),
	   fake_test(parent_cycles_terminate), cmocka_unit_test(thousands_of_processes))
