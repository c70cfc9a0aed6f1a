// SPDX-License-Identifier: GPL-2.0-only
/* test_selection.c: turning selectors into members, and updating them as a fake host changes. */
#include "unit/inject/discover/fake.h"

#include "lib/cleanup.h"
#include "inject/selection/selection.h"

#include <sys/mman.h>
#include <unistd.h>

enum { HOST = 0, APP = 1, POD = 2 }; /* namespaces, by their numbers below */

#define NETNS(n) (4026532000UL + (n))
#define CGROUP_A "0::/machine.slice/libpod-" ID_A ".scope\n"
#define CGROUP_B "0::/machine.slice/libpod-" ID_B ".scope\n"

static void process(const struct fake *f, pid_t pid, pid_t ppid, const char *comm,
		    const char *cgroup, unsigned long netns)
{
	char exe[64];

	snprintf(exe, sizeof(exe), "/bin/%s", comm);
	fake__add(f, .pid = pid, .ppid = ppid, .comm = comm, .exe = exe, .argv = comm,
		  .cgroup = cgroup, .netns = netns);
}

static void end_process(const struct fake *f, pid_t pid)
{
	nftw(fake__path(f, "/proc/%d", pid), fake__remove, 16, FTW_DEPTH | FTW_PHYS);
}

/*
 * The host namespace has init, a kernel thread, nginx with two workers, and chaos with its shell.
 * Container A has its own namespace, and containers B and C share another one.
 */
static void fake_host(const struct fake *f)
{
	process(f, 1, 0, "init", "0::/init.scope\n", NETNS(HOST));
	fake__add(f, .pid = 2, .comm = "kthreadd", .kernel = true, .netns = NETNS(HOST));
	process(f, 10, 1, "nginx", "0::/system.slice/nginx.service\n", NETNS(HOST));
	process(f, 11, 10, "nginx", "0::/system.slice/nginx.service\n", NETNS(HOST));
	process(f, 20, 1, "redis", CGROUP_A, NETNS(APP));
	process(f, 21, 20, "sh", CGROUP_A, NETNS(APP));
	process(f, 30, 1, "etcd", CGROUP_B, NETNS(POD));
	process(f, 31, 1, "side", "0::/machine.slice/libpod-" ID_C ".scope\n", NETNS(POD));
	process(f, 900, 1, "bash", "0::/user.slice\n", NETNS(HOST));
	process(f, getpid(), 900, "chaos", "0::/user.slice\n", NETNS(HOST));
	fake__link(f, "/proc/self/ns/net", "net:[4026532000]");
}

static int open_dummy(const struct snapshot *s, uint32_t netns)
{
	(void)s;
	(void)netns;
	return memfd_create("netns", MFD_CLOEXEC);
}

static int open_gone(const struct snapshot *s, uint32_t netns)
{
	(void)s;
	(void)netns;
	return -ENOENT;
}

/* An experiment with one endpoint, selected by @text and excluding @exclude. */
struct selection_fixture {
	struct experiment e;
	struct endpoint ep;
	struct selector s;
	struct selector_query t, exclude;
	struct dp_plan dp;
	struct selection *sel;
	struct error err;
	char change_log[1024];
};

static int fixture__open(struct selection_fixture *o, const struct fake *f, const char *text,
			 const char *exclude, bool allow_host)
{
	struct selection_options opts = {.root = f->root};

	opts.open_netns = o->sel || !o->change_log[0] ? open_dummy : open_gone;
	assert_int_equal(selector_query__parse(text, &o->t, &o->err), 0);
	if (exclude) {
		assert_int_equal(selector_query__parse(exclude, &o->exclude, &o->err), 0);
		o->t.excludes = &o->exclude;
		o->t.n_excludes = 1;
	}
	o->s = (struct selector){
		.kind = o->t.kind, .value = (char *)(uintptr_t)text, .query = &o->t, .pos = {3, 5}};
	o->ep = (struct endpoint){
		.name = (char *)(uintptr_t) "web", .selectors = &o->s, .n_selectors = 1};
	o->e.file = (char *)(uintptr_t) "x.yaml";
	o->e.allow_host = allow_host;
	o->e.endpoints = &o->ep;
	o->e.n_endpoints = 1;
	return selection__open(&o->e, NULL, &opts, &o->dp, &o->sel, &o->err);
}

static void fixture__close(struct selection_fixture *o)
{
	selection__close(o->sel);
	dp_plan__reset(&o->dp);
	o->t.excludes = NULL;
	o->t.n_excludes = 0;
	selector_query__reset(&o->t);
	selector_query__reset(&o->exclude);
	*o = (struct selection_fixture){0};
}

/*
 * Formats a member as "whole:1 sockets:2 | 10 11 +": namespaces by their last digit, processes,
 * inherit, cgroups.
 */
static const char *format_member(const struct selection_fixture *o)
{
	static char text[512];
	const struct dp_member *m = &o->dp.members[0];
	size_t n = 0;

	text[0] = 0;
	for (size_t i = 0; i < m->n_instances; i++) {
		unsigned long ino = 0;

		for (size_t k = 0; k < o->sel->n_netns; k++)
			if (o->sel->netns[k].fd == m->instances[i].netns_fd)
				ino = o->sel->netns[k].id.ino;
		n += (size_t)snprintf(text + n, sizeof(text) - n, "%s:%lu ",
				      m->instances[i].by_socket ? "sockets" : "whole", ino % 10);
	}
	n += (size_t)snprintf(text + n, sizeof(text) - n, "|");
	for (size_t i = 0; i < m->n_processes; i++)
		n += (size_t)snprintf(text + n, sizeof(text) - n, " %d%s", m->processes[i].pid,
				      m->processes[i].inherit ? "+" : "");
	if (m->n_cgroups)
		snprintf(text + n, sizeof(text) - n, " cgroups:%zu", m->n_cgroups);
	return text;
}

static void assert_member(const struct fake *f, const char *text, const char *exclude,
			  const char *expected)
{
	struct selection_fixture o = {0};

	if (fixture__open(&o, f, text, exclude, false) < 0)
		fail_msg("%s: %s", text, o.err.msg);
	if (strcmp(format_member(&o), expected) != 0)
		fail_msg("%s: %s, expected %s", text, format_member(&o), expected);
	fixture__close(&o);
}

static void refused(const struct fake *f, const char *text, const char *exclude,
		    const char *message)
{
	struct selection_fixture o = {0};
	int r = fixture__open(&o, f, text, exclude, false);

	if (r != -EINVAL || !strstr(o.err.msg, message) ||
	    strncmp(o.err.msg, "x.yaml:3:5: ", 12) != 0)
		fail_msg("%s: %d, %s", text, r, o.err.msg);
	fixture__close(&o);
}

static void namespaces_of_each_kind(void **state)
{
	const struct fake *f = *state;

	fake_host(f);
	assert_member(f, "comm:nginx", NULL, "sockets:0 | 10+ 11+");
	assert_member(f, "pid:10", NULL, "sockets:0 | 10");
	assert_member(f, "tree:10", NULL, "sockets:0 | 10+ 11+");
	/* even in a namespace without other processes */
	assert_member(f, "comm:redis", NULL, "sockets:1 | 20+");
	assert_member(f, "unit:nginx", NULL, "sockets:0 | 10+ 11+");
	assert_member(f, "container:" ID_A, NULL, "whole:1 |");
	assert_member(f, "container:" ID_B, NULL, "sockets:2 | 30+");
	assert_member(f, "cgroup:/machine.slice", NULL, "whole:1 whole:2 |");
	/* with an exclusion, a partly selected namespace is matched by socket */
	assert_member(f, "cgroup:/machine.slice", "comm:side", "whole:1 sockets:2 | 30+");
	assert_member(f, "container:" ID_A, "comm:sh", "sockets:1 | 20+");
}

static void networks(void **state)
{
	struct selection_fixture o = {0};

	fake_host(*state);
	assert_int_equal(fixture__open(&o, *state, "cidr:10.0.0.0/30", "cidr:10.0.0.2", false), 0);
	assert_int_equal(o.dp.members[0].n_prefixes, 2);
	assert_int_equal(o.dp.members[0].n_instances, 0);
	assert_false(o.sel->dynamic);
	fixture__close(&o);
	refused(*state, "cidr:10.0.0.0/30", "cidr:10.0.0.0/8", "`not` leaves nothing");
	refused(*state, "cidr:10.0.0.0/30", "comm:nginx", "only addresses can be excluded");
}

static void invalid_selectors_are_rejected(void **state)
{
	const struct fake *f = *state;

	fake_host(f);
	refused(f, "comm:ngin", NULL, "did you mean `nginx`?");
	refused(f, "pid:4000000", NULL, "no process 4000000");
	refused(f, "comm:chaos", NULL, "chaos itself");
	refused(f, "comm:bash", NULL, "only processes that started chaos");
	refused(f, "cgroup:/user.slice", NULL,
		"only processes that started chaos, and chaos itself");
	refused(f, "comm:kthreadd", NULL, "kernel threads only");
	refused(f, "container:nosuch", NULL, "no running container");
}

static void our_own_shell_needs_allow_host(void **state)
{
	struct selection_fixture o = {0};

	fake_host(*state);
	assert_int_equal(fixture__open(&o, *state, "comm:bash", NULL, true), 0);
	assert_string_equal(format_member(&o), "sockets:0 | 900+");
	fixture__close(&o);
}

static void a_namespace_with_a_pause_container(void **state)
{
	const struct fake *f = *state;

	fake_host(f);
	process(f, 40, 1, "pause", "0::/machine.slice/libpod-" ID_D ".scope\n", NETNS(APP));
	fake__file(f,
		   "/var/lib/containers/storage/overlay-containers/" ID_D "/userdata/config.json",
		   "{\"annotations\":{\"io.podman.annotations.infra\":\"true\"}}");
	assert_member(f, "container:" ID_A, NULL, "sockets:1 | 20+ 21+");
}

/* ---- members join and leave ---- */

static void record_change(void *arg, const struct member_change *change)
{
	struct selection_fixture *o = arg;
	size_t n = strlen(o->change_log);

	snprintf(o->change_log + n, sizeof(o->change_log) - n, "%s%s %s %d", n ? ", " : "",
		 change->joined ? "joined" : "left", change->what, change->pid);
}

/* The changes that the next match reports. */
static const char *next_changes(struct selection_fixture *o, const struct fake *f)
{
	struct snapshot s = fake__take(f);
	bool changed = false;

	o->change_log[0] = 0;
	assert_int_equal(selection__update(o->sel, &s, record_change, o, &changed, &o->err), 0);
	if (!changed)
		assert_string_equal(o->change_log, "");
	selection__close_unused(o->sel);
	return o->change_log;
}

static void a_server_restarts(void **state)
{
	const struct fake *f = *state;
	struct selection_fixture o = {0};

	fake_host(f);
	assert_int_equal(fixture__open(&o, f, "comm:nginx", NULL, false), 0);
	assert_string_equal(next_changes(&o, f), "");
	end_process(f, 11);
	assert_string_equal(next_changes(&o, f), "left nginx 11");
	end_process(f, 10);
	assert_string_equal(next_changes(&o, f), "left nginx 10");
	assert_string_equal(format_member(&o), "|");
	assert_int_equal(o.sel->n_netns, 0);
	process(f, 12, 1, "nginx", NULL, NETNS(HOST));
	process(f, 22, 20, "nginx", CGROUP_A, NETNS(APP));
	assert_string_equal(next_changes(&o, f), "joined nginx 12, joined nginx 22");
	assert_string_equal(format_member(&o), "sockets:0 sockets:1 | 12+ 22+");
	fixture__close(&o);
}

static int open_too_many(const struct snapshot *s, uint32_t netns)
{
	(void)s;
	(void)netns;
	return -EMFILE;
}

/* A fault must not end because the host could not be examined. */
static void a_failed_scan_changes_nothing(void **state)
{
	const struct fake *f = *state;
	struct selection_fixture o = {0};
	struct snapshot s;
	bool changed = false;

	fake_host(f);
	assert_int_equal(fixture__open(&o, f, "comm:nginx", NULL, false), 0);
	process(f, 22, 20, "nginx", CGROUP_A, NETNS(APP));
	o.sel->open_netns = open_too_many;
	s = fake__take(f);
	assert_int_equal(selection__update(o.sel, &s, NULL, NULL, &changed, &o.err), -EMFILE);
	assert_non_null(strstr(o.err.msg, "comm:nginx"));
	assert_string_equal(format_member(&o), "sockets:0 | 10+ 11+");
	o.sel->open_netns = open_dummy;
	assert_string_equal(next_changes(&o, f), "joined nginx 22");
	fixture__close(&o);
}

static void pid_reuse(void **state)
{
	const struct fake *f = *state;
	struct selection_fixture o = {0};

	fake_host(f);
	assert_int_equal(fixture__open(&o, f, "comm:nginx", NULL, false), 0);
	fake__file(f, "/proc/11/stat",
		   "11 (nginx) S 10 1 1 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 77777 0 0");
	assert_string_equal(next_changes(&o, f), "left nginx 11, joined nginx 11");
	fixture__close(&o);
}

/*
 * The scope of a fault does not change when a process leaves a shared namespace or enters the
 * target's own.
 */
static void a_namespace_stays_whole_or_shared(void **state)
{
	const struct fake *f = *state;
	struct selection_fixture o = {0};

	fake_host(f);
	assert_int_equal(fixture__open(&o, f, "container:" ID_B, NULL, false), 0);
	assert_string_equal(format_member(&o), "sockets:2 | 30+");
	end_process(f, 31);
	assert_string_equal(next_changes(&o, f), "");
	assert_string_equal(format_member(&o), "sockets:2 | 30+");
	/* a new namespace of the target */
	process(f, 33, 30, "etcd", CGROUP_B, NETNS(3));
	assert_string_equal(next_changes(&o, f), "joined all of network namespace 4026532003 0");
	assert_string_equal(format_member(&o), "sockets:2 whole:3 | 30+");
	process(f, 34, 1, "ping", "0::/user.slice\n", NETNS(3));
	assert_string_equal(next_changes(&o, f), "");
	assert_string_equal(format_member(&o), "sockets:2 whole:3 | 30+");
	fixture__close(&o);
	/*
	 * A process that entered earlier does not matter either, but other processes of a service
	 * do.
	 */
	process(f, 35, 1, "bash", "0::/user.slice\n", NETNS(APP));
	assert_int_equal(fixture__open(&o, f, "container:" ID_A, NULL, false), 0);
	assert_string_equal(format_member(&o), "whole:1 |");
	fixture__close(&o);
	process(f, 40, 1, "web", "0::/system.slice/web.service\n", NETNS(4));
	assert_int_equal(fixture__open(&o, f, "unit:web.service", NULL, false), 0);
	assert_string_equal(format_member(&o), "whole:4 |");
	process(f, 41, 1, "nsenter", "0::/user.slice\n", NETNS(4));
	assert_string_equal(next_changes(&o, f), "");
	assert_string_equal(format_member(&o), "whole:4 |");
	fixture__close(&o);
	assert_int_equal(fixture__open(&o, f, "unit:web.service", NULL, false), 0);
	assert_string_equal(format_member(&o), "sockets:4 | 40+");
	fixture__close(&o);
}

/* Processes that chaos itself runs in a container do not make it shared. */
static void our_own_workers_are_ignored(void **state)
{
	const struct fake *f = *state;
	struct selection_fixture o = {0};

	fake_host(f);
	assert_int_equal(fixture__open(&o, f, "container:" ID_A, NULL, false), 0);
	process(f, getpid() + 1, getpid(), "redis-cli", "0::/user.slice\n", NETNS(APP));
	assert_string_equal(next_changes(&o, f), "");
	assert_string_equal(format_member(&o), "whole:1 |");
	fixture__close(&o);
}

static void max_endpoints_is_enforced(void **state)
{
	const struct fake *f = *state;
	struct snapshot s;
	struct selection_fixture o = {0};
	bool changed;

	fake_host(f);
	o.e.max_endpoints = 1;
	process(f, 14, 1, "nginx", NULL, NETNS(HOST));
	assert_int_equal(fixture__open(&o, f, "comm:nginx", NULL, false), -EINVAL);
	assert_non_null(strstr(o.err.msg, "match 2 members and maxEndpoints allows 1"));
	fixture__close(&o);

	o.e.max_endpoints = 2;
	assert_int_equal(fixture__open(&o, f, "comm:nginx", NULL, false), 0);
	/* a worker does not count separately */
	process(f, 12, 10, "nginx", NULL, NETNS(HOST));
	assert_string_equal(next_changes(&o, f), "joined nginx 12");
	process(f, 15, 1, "nginx", NULL, NETNS(HOST));
	s = fake__take(f);
	assert_int_equal(selection__update(o.sel, &s, NULL, NULL, &changed, &o.err), -EINVAL);
	assert_string_equal(format_member(&o), "sockets:0 | 10+ 11+ 12+ 14+");
	fixture__close(&o);
}

static void a_namespace_that_ends_meanwhile(void **state)
{
	struct selection_fixture o = {.change_log = "gone"};

	fake_host(*state);
	assert_int_equal(fixture__open(&o, *state, "container:" ID_A, NULL, false), 0);
	assert_string_equal(format_member(&o), "|");
	fixture__close(&o);
}

/* ---- which events require a new match ---- */

static bool needs_rematch(const struct selection_fixture *o, enum change_kind kind, pid_t pid,
			  pid_t ppid)
{
	struct change c = {.kind = kind, .pid = pid, .ppid = ppid};

	return selection__may_change(o->sel, &(struct changes){.processes = &c, .n_processes = 1});
}

static void events_of_processes(void **state)
{
	const struct fake *f = *state;
	struct selection_fixture o = {0};

	fake_host(f);
	assert_int_equal(fixture__open(&o, f, "comm:nginx", NULL, false), 0);
	process(f, 12, 10, "nginx", NULL, NETNS(HOST));
	process(f, 13, 10, "logger", NULL, NETNS(HOST));
	assert_false(needs_rematch(&o, CHANGE_STARTED, 12, 10)); /* the kernel follows forks */
	assert_true(needs_rematch(&o, CHANGE_EXEC, 12, 0));
	assert_false(needs_rematch(&o, CHANGE_EXEC, 13, 0));
	assert_false(needs_rematch(&o, CHANGE_EXEC, 11, 0)); /* it still matches */
	assert_true(needs_rematch(&o, CHANGE_EXITED, 11, 0));
	assert_false(needs_rematch(&o, CHANGE_EXITED, 1, 0));
	assert_false(needs_rematch(&o, CHANGE_EXEC, 99999, 0));
	fake__file(f, "/proc/11/comm", "other\n");
	assert_true(needs_rematch(&o, CHANGE_RENAMED, 11, 0));
	assert_false(
		selection__may_change(o.sel, &(struct changes){.cgroups = true, .netns = true}));
	assert_true(selection__may_change(o.sel, &(struct changes){.all = true}));
	fixture__close(&o);
}

static void events_of_containers(void **state)
{
	const struct fake *f = *state;
	struct selection_fixture o = {0};

	fake_host(f);
	assert_int_equal(fixture__open(&o, f, "container:" ID_A, NULL, false), 0);
	process(f, 22, 20, "sh", CGROUP_A, NETNS(APP));
	process(f, 23, 1, "exec", CGROUP_A, NETNS(APP));
	process(f, 24, 20, "unshare", CGROUP_A, NETNS(5));
	assert_false(needs_rematch(&o, CHANGE_STARTED, 22, 20));
	assert_false(needs_rematch(&o, CHANGE_EXEC, 22, 0));
	assert_true(needs_rematch(&o, CHANGE_STARTED, 23, 1)); /* created in another cgroup */
	assert_true(needs_rematch(&o, CHANGE_EXEC, 23, 0));
	assert_true(needs_rematch(&o, CHANGE_EXEC, 24, 0));
	assert_true(selection__may_change(o.sel, &(struct changes){.cgroups = true}));
	assert_false(selection__may_change(o.sel, &(struct changes){0}));
	fixture__close(&o);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		fake_test(namespaces_of_each_kind),
		fake_test(networks),
		fake_test(invalid_selectors_are_rejected),
		fake_test(our_own_shell_needs_allow_host),
		fake_test(a_namespace_with_a_pause_container),
		fake_test(a_server_restarts),
		fake_test(a_failed_scan_changes_nothing),
		fake_test(pid_reuse),
		fake_test(a_namespace_stays_whole_or_shared),
		fake_test(our_own_workers_are_ignored),
		fake_test(max_endpoints_is_enforced),
		fake_test(a_namespace_that_ends_meanwhile),
		fake_test(events_of_processes),
		fake_test(events_of_containers),
	};

	return cmocka_run_group_tests_name("select", tests, NULL, NULL);
}
