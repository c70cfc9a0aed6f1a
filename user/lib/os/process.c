// SPDX-License-Identifier: GPL-2.0-only
#include "lib/os/process.h"

#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/log.h"
#include "lib/memory.h"

#include <fcntl.h>
#include <sched.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>

static int unmap_bpf(void)
{
	_cleanup_fclose_ FILE *f = fopen("/proc/self/maps", "re");
	unsigned long from, to;
	char line[512];

	if (!f)
		return -errno;
	while (fgets(line, sizeof(line), f))
		if (strstr(line, "anon_inode:bpf-map") &&
		    sscanf(line, "%lx-%lx", &from, &to) == 2 && munmap((void *)from, to - from) < 0)
			return -errno;
	return 0;
}

/* Returns the lowest descriptor in @keep that is at least @from, or -1. */
static int next_kept(const int *keep, size_t n, int from)
{
	int next = -1;

	for (size_t i = 0; i < n; i++)
		if (keep[i] >= from && (next < 0 || keep[i] < next))
			next = keep[i];
	return next;
}

static int close_other_fds(const int *keep, size_t n)
{
	int from = STDERR_FILENO + 1, next;

	for (; (next = next_kept(keep, n, from)) >= 0; from = next + 1)
		if (next > from && close_range((unsigned int)from, (unsigned int)next - 1, 0) < 0)
			return -errno;
	return close_range((unsigned int)from, ~0U, 0) < 0 ? -errno : 0;
}

static int redirect_stdio(const int stdio[3])
{
	_cleanup_close_ int null = open("/dev/null", O_RDWR | O_CLOEXEC);

	/* If a standard stream was closed, /dev/null got its number and would be overwritten. */
	if (null >= 0 && null <= STDERR_FILENO) {
		int high = fcntl(null, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);

		close(null);
		null = high;
	}
	for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++) {
		int from = stdio[fd] < 0 ? null : stdio[fd];

		if (from == fd)
			fcntl(fd, F_SETFD, 0);
		else if (dup2(from, fd) < 0)
			return -errno;
	}
	return 0;
}

/*
 * glibc reserves signals 32 and 33 for its threads and refuses to change them, yet they are
 * inherited if they are ignored. A raw clone never starts a thread, so it bypasses glibc.
 */
static void reset_signal_actions(bool raw)
{
	/*
	 * At least as large as the kernel's struct sigaction. All zeros is SIG_DFL without flags.
	 */
	static const struct sigaction dfl;

	for (int sig = 1; sig < NSIG; sig++)
		if (raw)
			syscall(SYS_rt_sigaction, sig, &dfl, NULL, NSIG / 8);
		else
			sigaction(sig, &dfl, NULL);
}

int process__set_death_signal(int sig, pid_t parent)
{
	if (prctl(PR_SET_PDEATHSIG, sig, 0, 0, 0) < 0)
		return -errno;
	return getppid() == parent ? 0 : -ESRCH;
}

static int setup_child(const struct fork_options *o, pid_t parent)
{
	int r;

	if (o->death_signal) {
		r = process__set_death_signal(o->death_signal, parent);
		if (r)
			return r;
	}
	if (o->name)
		prctl(PR_SET_NAME, o->name, 0, 0, 0);
	if (o->flags & FORK_NEW_SESSION)
		setsid();
	if (o->flags & FORK_NEW_PGRP)
		setpgid(0, 0);
	if (o->flags & FORK_LOG)
		log__after_fork();
	if (o->stdio) {
		r = redirect_stdio(o->stdio);
		if (r)
			return r;
	}
	if (o->flags & FORK_CLOSE_FDS) {
		r = close_other_fds(o->keep_fds, o->n_keep_fds);
		if (r)
			return r;
	}
	if (o->flags & FORK_CHDIR_ROOT && chdir("/") < 0)
		return -errno;
	if (o->flags & FORK_RESET_SIGNALS)
		reset_signal_actions(o->flags & FORK_RAW_CLONE);
	return o->flags & FORK_UNMAP_BPF ? unmap_bpf() : 0;
}

/* What getppid() returns in the child for as long as its parent lives. */
static pid_t expected_parent(const struct fork_options *o)
{
	if (o->clone_flags & CLONE_NEWPID || o->pidns_fd)
		return 0;
	return o->clone_flags & CLONE_PARENT ? getppid() : getpid();
}

static pid_t fork_or_clone(const struct fork_options *o)
{
	_cleanup_close_ int own = -1;
	pid_t pid;

	if (o->pidns_fd) {
		own = open("/proc/self/ns/pid", O_RDONLY | O_CLOEXEC);
		/* The first call proves that the way back is permitted. */
		if (own < 0 || setns(own, CLONE_NEWPID) || setns(o->pidns_fd, CLONE_NEWPID))
			return -errno;
	}
	if (o->flags & FORK_RAW_CLONE)
		pid = (pid_t)syscall(SYS_clone, o->clone_flags | SIGCHLD, 0, 0, 0, 0);
	else
		pid = fork();
	if (pid < 0)
		pid = -errno;
	if (pid && own >= 0)
		setns(own, CLONE_NEWPID);
	return pid;
}

pid_t process__fork(const struct fork_options *o)
{
	const pid_t parent = expected_parent(o);
	sigset_t all, mask;
	pid_t pid;

	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &mask);
	pid = fork_or_clone(o);
	if (pid > 0) {
		/* Both sides do this, because the parent may signal the group at any moment. */
		if (o->flags & FORK_NEW_PGRP)
			setpgid(pid, pid);
	} else if (!pid) {
		if (setup_child(o, parent))
			_exit(o->failure_status ?: 1);
		if (o->flags & FORK_BLOCK_SIGNALS)
			mask = all;
		else if (o->flags & FORK_RESET_SIGNALS)
			sigemptyset(&mask);
	}
	pthread_sigmask(SIG_SETMASK, &mask, NULL);
	return pid;
}

void process__mount_proc(void)
{
	/* With slave propagation, a file system that the host unmounts does not stay busy here. */
	if (unshare(CLONE_NEWNS) || mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL))
		return;
	mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL);
}

/* AddressSanitizer maps far more memory than the program allocates. */
#ifdef __SANITIZE_ADDRESS__
#define CAN_LIMIT_MEMORY false
#else
#define CAN_LIMIT_MEMORY true
#endif

int process__limit_memory(uint64_t bytes, bool hard)
{
	const int64_t mapped_kib = file__process_status(getpid(), "\nVmData:");
	struct rlimit l;

	if (!CAN_LIMIT_MEMORY)
		return 0;
	if (mapped_kib < 0 || getrlimit(RLIMIT_DATA, &l) < 0)
		return -EIO;
	l.rlim_cur = (uint64_t)mapped_kib * 1024 + bytes;
	if (hard)
		l.rlim_max = l.rlim_cur;
	return setrlimit(RLIMIT_DATA, &l) < 0 ? -errno : 0;
}

bool process__crashed(int status)
{
	const int sig = WIFSIGNALED(status) ? WTERMSIG(status) : 0;

	return sig == SIGSEGV || sig == SIGABRT || sig == SIGBUS || sig == SIGILL || sig == SIGFPE;
}

bool process__was_killed(int status)
{
	return WIFSIGNALED(status) ? WTERMSIG(status) == SIGKILL
				   : WEXITSTATUS(status) == 128 + SIGKILL;
}

/* Returns whether @pid has the socket @inode, or any if that is NULL. */
static bool has_socket(pid_t pid, const char *inode)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/fd", pid);
	_cleanup_free_ char *wanted = xasprintf("socket:[%s%s", inode ?: "", inode ? "]" : "");
	_cleanup_closedir_ DIR *dir = opendir(path);
	const struct dirent *d;

	while (dir && (d = readdir(dir))) {
		char link[64] = "";

		if (readlinkat(dirfd(dir), d->d_name, link, sizeof(link) - 1) > 0 &&
		    !strncmp(link, wanted, strlen(wanted)))
			return true;
	}
	return false;
}

/* The kernel lists the listening sockets of @table first; their state is 0A. */
static bool listens(pid_t pid, const char *table)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/net/%s", pid, table);
	_cleanup_fclose_ FILE *f = fopen(path, "re");
	char line[256], state[3], inode[21];

	if (!f || !fgets(line, sizeof(line), f))
		return false;
	while (fgets(line, sizeof(line), f) &&
	       sscanf(line, "%*s %*s %*s %2s %*s %*s %*s %*s %*s %20s", state, inode) == 2 &&
	       !strcmp(state, "0A"))
		if (has_socket(pid, inode))
			return true;
	return false;
}

static bool have_same_name(pid_t a, pid_t b)
{
	_cleanup_free_ char *path_a = xasprintf("/proc/%d/comm", a);
	_cleanup_free_ char *path_b = xasprintf("/proc/%d/comm", b);
	_cleanup_free_ char *name_a = NULL, *name_b = NULL;
	size_t n;

	return !file__read_at(AT_FDCWD, path_a, 64, true, &name_a, &n) &&
	       !file__read_at(AT_FDCWD, path_b, 64, true, &name_b, &n) && !strcmp(name_a, name_b);
}

pid_t process__launcher(pid_t pid)
{
	const pid_t parent = (pid_t)file__process_status(pid, "\nPPid:");

	if (parent <= 0 || have_same_name(pid, parent))
		return 0;
	/* Reading a table of sockets takes milliseconds, and a shell has none. */
	if (!has_socket(parent, NULL))
		return parent;
	return listens(parent, "tcp") || listens(parent, "tcp6") ? 0 : parent;
}
