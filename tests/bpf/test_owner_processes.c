// SPDX-License-Identifier: GPL-2.0-only
/* test_owner_processes.c: socket ownership while processes start, fork, exit and enter cgroups. */
#include "owner_rig.h"

#include <fcntl.h>
#include <linux/sched.h>
#include <pthread.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include "inject/datapath/owners/cgroup_root.h"

/* --- processes ------------------------------------------------------------------------------------------------ */

static bool is_child_selected(const struct rig *rig)
{
	struct chaos_process p;

	return rig__process(rig, getpid(), &p) && p.owner == 7 && p.inherited_owner == 7 &&
	       p.fork_ns && p.fork_ns <= now_ns();
}

static bool is_grandchild_selected(const struct rig *rig)
{
	int status;
	pid_t pid = fork();

	if (!pid)
		_exit(is_child_selected(rig) ? 0 : 1);
	return pid > 0 && waitpid(pid, &status, 0) == pid && !status && is_child_selected(rig);
}

static bool is_unowned(const struct rig *rig)
{
	struct chaos_process p;

	return !rig__process(rig, getpid(), &p);
}

static void test_fork(void **state)
{
	_rig_ struct rig rig = rig__open(0);
	const struct owner_process inheritable = {
		.pid = getpid(), .owner = 5, .inherited_owner = 7};
	const struct owner_process not_inheritable = {.pid = getpid(), .owner = 5};
	struct chaos_process p;

	(void)state;
	rig__set(&rig, &inheritable, 1);
	in_child(is_child_selected, &rig);
	in_child(is_grandchild_selected, &rig);
	assert_true(rig__process(&rig, getpid(), &p));
	assert_int_equal(p.owner, 5);
	rig__set(&rig, &not_inheritable, 1);
	in_child(is_unowned, &rig);
}

static void test_exit(void **state)
{
	_rig_ struct rig rig = rig__open(0);
	const struct owner_process self = {.pid = getpid(), .owner = 5, .inherited_owner = 7};
	struct rig_child child;
	struct chaos_process p;

	(void)state;
	rig__set(&rig, &self, 1);
	child = child__start();
	assert_true(rig__process(&rig, child.pid, &p));
	child__terminate(&child);
	/*
	 * Its sockets' remaining packets keep the owner, but it passes none on and has no sockets
	 * open.
	 */
	assert_true(rig__process(&rig, child.pid, &p));
	assert_int_equal(p.owner, 7);
	assert_int_equal(p.inherited_owner, CHAOS_PROCESS_EXITED);
	assert_int_equal(rig.control->n_exited, 1);
	/* If there are too many, the next scan deletes them. */
	rig.control->n_exited = 1 << 20;
	assert_int_equal(owners__scan(rig.o, NULL), 0);
	assert_false(rig__process(&rig, child.pid, &p));
	assert_int_equal(rig.control->n_exited, 0);
}

/* A process without an owner leaves no entry. */
static void test_exit_without_owner(void **state)
{
	_rig_ struct rig rig = rig__open(0);
	struct rig_child child = child__start();
	const struct owner_process owned = {.pid = child.pid, .owner = 5, .inherited_owner = 5};
	struct chaos_process p;

	(void)state;
	rig__set(&rig, &owned, 1);
	rig__set(&rig, NULL, 0);
	assert_true(rig__process(&rig, child.pid, &p));
	assert_int_equal(p.owner, CHAOS_OWNER_NONE);
	child__terminate(&child);
	assert_false(rig__process(&rig, child.pid, &p));
}

static void *nothing(void *arg)
{
	return arg;
}

/* The leader is a zombie while its other threads run; the process lives. */
static void *outlive_leader(void *arg)
{
	/* The leader has passed the tracepoint once its files are gone, which a join would not ensure. */
	while (!access("/proc/self/cwd", F_OK))
		sched_yield();
	_exit(is_child_selected(arg) ? 0 : 1);
}

static bool lives_without_leader(const struct rig *rig)
{
	static struct rig copy; /* AddressSanitizer frees the leader's stack frames. */
	pthread_t thread;

	copy = *rig;
	if (pthread_create(&thread, NULL, nothing, NULL) || pthread_join(thread, NULL) ||
	    !is_child_selected(rig) || pthread_create(&thread, NULL, outlive_leader, &copy))
		return false;
	pthread_exit(NULL);
}

static void test_threads(void **state)
{
	_rig_ struct rig rig = rig__open(0);
	const struct owner_process self = {.pid = getpid(), .owner = 5, .inherited_owner = 7};
	struct chaos_process p;
	pthread_t thread;

	(void)state;
	rig__set(&rig, &self, 1);
	assert_int_equal(pthread_create(&thread, NULL, nothing, NULL), 0);
	pthread_join(thread, NULL);
	assert_true(rig__process(&rig, getpid(), &p));
	assert_int_equal(p.owner, 5);
	in_child(lives_without_leader, &rig);
}

/* A reused PID does not inherit the entry of the exited process. */
static void test_reused_pid(void **state)
{
	_rig_ struct rig rig = rig__open(0);
	struct rig_child gone = child__start();
	const struct owner_process stale = {.pid = gone.pid, .owner = 5, .inherited_owner = 7};
	pid_t number = gone.pid;
	struct clone_args args = {
		.exit_signal = SIGCHLD, .set_tid = (uint64_t)(uintptr_t)&number, .set_tid_size = 1};
	struct chaos_process p;
	int status;
	long pid;

	(void)state;
	child__terminate(&gone);
	rig__set(&rig, &stale, 1);
	assert_true(rig__process(&rig, number, &p));
	pid = syscall(SYS_clone3, &args, sizeof(args));
	if (!pid)
		syscall(SYS_exit_group, is_unowned(&rig) ? 0 : 1);
	if (pid < 0)
		skip(); /* the PID was just taken, or we may not choose one */
	assert_int_equal(waitpid((pid_t)pid, &status, 0), pid);
	assert_int_equal(status, 0);
}

/* --- cgroups -------------------------------------------------------------------------------------------------- */

static bool enter_and_create_socket(const struct rig *rig, int cgroup)
{
	int fd = openat(cgroup, "cgroup.procs", O_WRONLY | O_CLOEXEC);
	struct chaos_process p;

	if (fd < 0 || write(fd, "0", 1) != 1 || rig__process(rig, getpid(), &p))
		return false;
	fd = socket(AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	return rig__owner(rig, fd) == 9 && rig__process(rig, getpid(), &p) &&
	       p.inherited_owner == 9 && p.fork_ns;
}

static void test_cgroup(void **state)
{
	_rig_ struct rig rig = rig__open(0);
	_cleanup_close_ int root = cgroup_root__open(NULL), cgroup = -1;
	struct owner_cgroup owned = {.owner = 9};
	struct error err = {0};
	char name[32];
	struct stat st;
	int status, r;
	pid_t pid;

	(void)state;
	assert_true(root >= 0);
	snprintf(name, sizeof(name), "test-owner-%d", getpid());
	assert_int_equal(mkdirat(root, name, 0755), 0);
	cgroup = openat(root, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	/* A cgroup's id is its inode. */
	r = cgroup < 0 || fstat(cgroup, &st);
	owned.id = st.st_ino;
	r = r ? r : owners__set(rig.o, NULL, 0, &owned, 1, now_ns(), &err);
	pid = fork();
	if (!pid)
		_exit(enter_and_create_socket(&rig, cgroup) ? 0 : 1);
	if (pid < 0 || waitpid(pid, &status, 0) != pid)
		status = -1;
	assert_int_equal(unlinkat(root, name, AT_REMOVEDIR), 0);
	assert_int_equal(r, 0);
	assert_int_equal(status, 0);
	assert_int_equal(owners__set(rig.o, NULL, 0, NULL, 0, now_ns(), &err), 0);
	assert_int_equal(
		bpf_map_lookup_elem(bpf_map__fd(rig.skel->maps.cgroups), &owned.id, &owned.owner),
		-ENOENT);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		bpf_test(test_fork),
		bpf_test(test_exit),
		bpf_test(test_exit_without_owner),
		bpf_test(test_threads),
		bpf_test(test_reused_pid),
		bpf_test(test_cgroup),
	};

	return rig__main("owner_processes", tests, sizeof(tests) / sizeof(tests[0]));
}
