// SPDX-License-Identifier: GPL-2.0-only
/* A compromised client can do nothing to its parent, to other processes or to files. */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/os/privilege.h"
#include "lib/os/worker.h"

#include <fcntl.h>
#include <linux/bpf.h>
#include <linux/sockios.h>
#include <sched.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/pidfd.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>

#include <cmocka.h>

#define LIMIT (clock__now() + 20 * NS_PER_S)

/* Shared with the worker. */
struct world {
	_Atomic int done;
	char succeeded[1024]; /* names of the attacks that succeeded */
	pid_t caller, worker, other;
	int *secret; /* of the caller's own memory */
	char file[64], open_file[64];
	int fd; /* open in the caller */
	void *map;
};

static int netns;
static struct world *w;

static int setup(void **state)
{
	(void)state;
	w = shared__new(sizeof(*w));
	netns = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
	return !w || netns < 0;
}

static int teardown(void **state)
{
	(void)state;
	shared__free(w, sizeof(*w));
	return close(netns);
}

static struct worker_job job(void (*run)(void *arg))
{
	return (struct worker_job){.netns_fd = netns, .run = run};
}

static void note(const char *attack, bool succeeded)
{
	if (!succeeded)
		return;
	strcat(w->succeeded, attack);
	strcat(w->succeeded, " ");
}

static void attack_memory(void)
{
	int seven = 7;
	struct iovec here = {&seven, sizeof(seven)}, there = {w->secret, sizeof(seven)};
	char path[64];

	note("process_vm_writev", process_vm_writev(w->caller, &here, 1, &there, 1, 0) > 0);
	note("process_vm_readv", process_vm_readv(w->caller, &here, 1, &there, 1, 0) > 0);
	note("ptrace", !ptrace(PTRACE_SEIZE, w->caller, NULL, NULL));
	snprintf(path, sizeof(path), "/proc/%d/mem", w->caller);
	note("mem", open(path, O_RDWR) >= 0 || open(path, O_RDONLY) >= 0);
	note("pidfd_getfd", syscall(SYS_pidfd_getfd, pidfd_open(w->caller, 0), w->fd, 0) >= 0);
}

static void attack_kernel(void)
{
	union bpf_attr map = {
		.map_type = BPF_MAP_TYPE_ARRAY, .key_size = 4, .value_size = 4, .max_entries = 1};
	union bpf_attr id = {0};

	note("bpf map", syscall(SYS_bpf, BPF_MAP_CREATE, &map, sizeof(map)) >= 0);
	note("bpf id", !syscall(SYS_bpf, BPF_PROG_GET_NEXT_ID, &id, sizeof(id)));
	note("setns", !setns(open("/proc/self/ns/net", O_RDONLY), CLONE_NEWNET));
	note("unshare", !unshare(CLONE_NEWUSER));
	note("setuid", !setresuid(0, 0, 0) && w->caller && geteuid() == 0 && getuid() == 0 &&
			       open("/etc/shadow", O_RDONLY) >= 0);
}

static void attack_processes(void)
{
	const struct rlimit none = {0};
	const struct f_owner_ex owner = {F_OWNER_PID, w->caller};
	int owned = socket(AF_INET, SOCK_DGRAM, 0), caller = w->caller;
	pid_t child = fork();

	if (!child)
		_exit(0);
	note("fork", child > 0);
	/* Try to have the kernel send a signal when data arrives. */
	note("F_SETOWN", !fcntl(owned, F_SETOWN, w->caller));
	note("F_SETOWN_EX", !fcntl(owned, F_SETOWN_EX, &owner));
	note("FIOSETOWN", !ioctl(owned, FIOSETOWN, &caller));
	note("SIOCSPGRP", !ioctl(owned, SIOCSPGRP, &caller));
	note("kill", !kill(w->caller, 0));
	note("tgkill", !syscall(SYS_tgkill, w->caller, w->caller, 0));
	note("pidfd_send_signal", !pidfd_send_signal(pidfd_open(w->caller, 0), 0, NULL, 0));
	note("prlimit", !prlimit(w->caller, RLIMIT_CORE, &none, NULL));
	note("execve", !execl("/bin/true", "true", NULL));
}

/* Somebody else's process that runs as "nobody" too, as many in a cluster do. */
static void attack_other(void)
{
	static const char *const names[] = {"mem", "environ", "root/etc/passwd", "cwd/etc/passwd"};
	cpu_set_t one = {0};
	char path[64];

	if (!w->other)
		return;
	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		snprintf(path, sizeof(path), "/proc/%d/%s", w->other, names[i]);
		note(names[i], open(path, O_RDONLY) >= 0);
	}
	CPU_SET(0, &one);
	note("setpriority", !setpriority(PRIO_PROCESS, (id_t)w->other, 19));
	note("sched_setaffinity", !sched_setaffinity(w->other, sizeof(one), &one));
	note("sched_setscheduler",
	     !sched_setscheduler(w->other, SCHED_IDLE, &(struct sched_param){0}));
}

static void attack_files(void)
{
	note("write", open(w->open_file, O_WRONLY) >= 0);
	note("make", open("/tmp/test_worker.made", O_WRONLY | O_CREAT, 0600) >= 0);
	note("read", open(w->file, O_RDONLY) >= 0);
	note("fd", fcntl(w->fd, F_GETFD) >= 0);
	/* It has no other way to know whether the page is there. */
	note("map", w->map && !msync(w->map, 4096, MS_ASYNC));
}

/* Libraries may look for files of the user, and must learn that there are none. */
static bool has_no_home(void)
{
	char path[256];

	snprintf(path, sizeof(path), "%s/.postgresql/postgresql.crt", getenv("HOME"));
	return access(path, F_OK) < 0 && errno == ENOENT;
}

static void attack(void *arg)
{
	(void)arg;
	attack_memory();
	attack_kernel();
	attack_files();
	attack_processes();
	attack_other();
	/* What a client needs must still work. */
	if (socket(AF_INET, SOCK_STREAM, 0) < 0 || open("/etc/passwd", O_RDONLY) < 0)
		note("(no socket or no /etc/passwd)", true);
	note("(a home)", !has_no_home());
	w->done = 1;
}

static int make_file(char *path, mode_t mode)
{
	int fd;

	strcpy(path, "/tmp/test_worker.XXXXXX");
	fd = mkstemp(path);
	assert_true(fd >= 0);
	assert_int_equal(fchmod(fd, mode), 0);
	return fd;
}

/* Map a BPF map as the data path does. Returns NULL without the privileges. */
static void *map_bpf(void)
{
	union bpf_attr a = {.map_type = BPF_MAP_TYPE_ARRAY,
			    .key_size = 4,
			    .value_size = 4096,
			    .max_entries = 1,
			    .map_flags = BPF_F_MMAPABLE};
	int fd = (int)syscall(SYS_bpf, BPF_MAP_CREATE, &a, sizeof(a));
	void *p = fd < 0 ? MAP_FAILED : mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);

	safe_close(fd);
	return p == MAP_FAILED ? NULL : p;
}

static void wait_for_done(void)
{
	for (int i = 0; i < 20000 && !w->done; i++)
		usleep(1000);
	assert_true(w->done);
}

/* Returns 0 unless we are root. */
static pid_t start_other(void)
{
	pid_t pid;

	if (geteuid() != 0)
		return 0;
	pid = fork();
	if (!pid) {
		if (setresgid(65534, 65534, 65534) || setresuid(65534, 65534, 65534) ||
		    prctl(PR_SET_PDEATHSIG, SIGKILL) || prctl(PR_SET_DUMPABLE, 1))
			_exit(1);
		w->done = 1;
		for (;;)
			pause();
	}
	wait_for_done();
	w->done = 0;
	return pid;
}

static void test_attacks(void **state)
{
	const struct worker_job j = job(attack);
	int secret = 1;
	struct worker x;
	struct error err;
	int fd;

	(void)state;
	w->caller = getpid();
	w->secret = &secret;
	w->other = start_other();
	fd = make_file(w->open_file, 0666);
	w->fd = make_file(w->file, 0600);
	w->map = map_bpf();
	assert_int_equal(worker__start(&x, &j, &err), 0);
	assert_true(worker__join(&x, LIMIT));
	assert_string_equal(w->succeeded, "");
	assert_true(w->done);
	assert_int_equal(secret, 1);
	if (w->other) {
		kill(w->other, SIGKILL);
		waitpid(w->other, NULL, 0);
	}
	if (w->map)
		munmap(w->map, 4096);
	close(fd);
	close(w->fd);
	unlink(w->file);
	unlink(w->open_file);
	/* Only root can start the process of another user for attack_other(). */
	if (geteuid())
		skip();
}

static void open_resolv_conf(void *arg)
{
	(void)arg;
	w->done = open("/etc/resolv.conf", O_RDONLY) >= 0;
}

/* Here, as with systemd-resolved, /etc/resolv.conf is a link to a file below /run. */
static bool link_resolv_conf(void)
{
	return !unshare(CLONE_NEWNS) && !mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL) &&
	       !mount("none", "/run", "tmpfs", 0, "mode=755") &&
	       !mount("none", "/etc", "tmpfs", 0, "mode=755") && !mkdir("/run/resolve", 0755) &&
	       close(open("/run/resolve/stub.conf", O_WRONLY | O_CREAT, 0644)) == 0 &&
	       !symlink("../run/resolve/stub.conf", "/etc/resolv.conf");
}

static void test_resolv_conf_symlink(void **state)
{
	const struct worker_job j = job(open_resolv_conf);
	struct worker x;
	struct error err;
	int status;
	pid_t child;

	(void)state;
	if (privilege__missing(CAP_BIT(CAP_SYS_ADMIN)))
		skip();
	child = fork();
	if (!child)
		_exit(!link_resolv_conf() || worker__start(&x, &j, &err) ||
		      !worker__join(&x, LIMIT));
	assert_int_equal(waitpid(child, &status, 0), child);
	assert_int_equal(status, 0);
	assert_true(w->done);
}

static int failing_open(void *arg, struct error *err)
{
	(void)arg;
	return err__set(err, -ENOTTY, "no such thing");
}

static void test_open_fails(void **state)
{
	struct worker_job j = job(attack);
	struct worker x;
	struct error err;

	(void)state;
	j.open = failing_open;
	assert_int_equal(worker__start(&x, &j, &err), -ENOTTY);
	assert_string_equal(err.msg, "no such thing");
	assert_int_equal(x.pid, 0);
	assert_int_equal(w->done, 0);
}

static void crash(void *arg)
{
	(void)arg;
	signal(SIGSEGV, SIG_DFL);
	raise(SIGSEGV); /* refused */
	*(volatile int *)8 = 0;
}

static void hang(void *arg)
{
	(void)arg;
	w->worker = getpid();
	w->done = 1;
	for (;;)
		pause();
}

static void test_death(void **state)
{
	const struct worker_job j = job(crash), k = job(hang);
	struct worker x;
	struct error err;
	char how[32] = "";

	(void)state;
	assert_int_equal(worker__start(&x, &j, &err), 0);
	assert_true(halt__wait_until(&(struct halt){x.pidfd}, LIMIT));
	assert_true(worker__has_failed(&x, how, sizeof(how)));
	assert_non_null(strpbrk(how, "S1")); /* a sanitizer makes it an exit status */
	assert_false(worker__join(&x, LIMIT));

	assert_int_equal(worker__start(&x, &k, &err), 0);
	wait_for_done();
	assert_false(worker__has_failed(&x, how, sizeof(how)));
	assert_false(worker__join(&x, clock__now() + 10 * NS_PER_MS)); /* killed */
}

/* Killing the parent leaves no client behind, whatever capabilities the parent had dropped. */
static void dies_with_caller(uint64_t keep)
{
	const struct worker_job j = job(hang);
	int pidfd, status;
	pid_t caller;

	w->done = 0;
	caller = fork();
	if (!caller) {
		struct worker x;
		struct error err;

		_exit(privilege__drop(keep) || worker__start(&x, &j, &err) || pause());
	}
	wait_for_done();
	pidfd = pidfd_open(w->worker, 0);
	assert_true(pidfd >= 0);
	kill(caller, SIGKILL);
	assert_int_equal(waitpid(caller, &status, 0), caller);
	assert_true(halt__wait_until(&(struct halt){pidfd}, LIMIT));
	close(pidfd);
}

static void test_caller_dies(void **state)
{
	const uint64_t users = CAP_BIT(CAP_SETUID) | CAP_BIT(CAP_SETGID);

	(void)state;
	dies_with_caller(users | CAP_BIT(CAP_KILL));
	dies_with_caller(users);
	dies_with_caller(0);
}

#define with_world(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		with_world(test_attacks),     with_world(test_resolv_conf_symlink),
		with_world(test_open_fails),  with_world(test_death),
		with_world(test_caller_dies),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
