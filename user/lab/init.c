// SPDX-License-Identifier: GPL-2.0-only
/* init.c: runs in a raw clone of a multithreaded process, so all calls are async-signal-safe. */
#include "lab/init.h"
#include "lab/failing_disk.h"
#include "lab/spawn.h"

#include "lib/os/environment.h"
#include "lib/os/process.h"
#include "lib/os/privilege.h"
#include "lib/os/resolver.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <sys/wait.h>
#include <unistd.h>

/* The init handles one request at a time, so one static buffer is enough. */
static union {
	struct init_request req;
	char bytes[sizeof(struct init_request) + INIT_TEXT_MAX];
} request_buf;

static char *strings[INIT_STRINGS_MAX + 1];

static void wake_up(int sig)
{
	(void)sig;
}

/* --- a command, in a process of its own ------------------------------------------------------- */

static void send_status(int fd, enum spawn_step step)
{
	struct spawn_status b = {.step = step, .code = errno, .ns_pid = getpid()};
	struct stat st;

	if (step == SPAWN_ENTERED && !stat("/proc/self/ns/mnt", &st))
		b.mounts = st.st_ino;
	send(fd, &b, sizeof(b), MSG_NOSIGNAL);
}

[[noreturn]] static void fail(int fd, enum spawn_step step)
{
	send_status(fd, step);
	_exit(127);
}

/* True if one of the first @n strings sets the same variable as @entry. */
static bool is_overridden(const char *entry, uint32_t n)
{
	for (uint32_t i = 0; i < n; i++)
		if (!strncmp(entry, strings[i], strcspn(strings[i], "=") + 1))
			return true;
	return false;
}

/* Add the first @n strings to the environment. They replace the caller's variables. */
static void add_environment(uint32_t n)
{
	static char *all[INIT_ENVIRONMENT_MAX + 1];
	size_t k = 0;

	for (char **e = environ; e && *e && k + n < INIT_ENVIRONMENT_MAX; e++)
		if (!is_overridden(*e, n))
			all[k++] = *e;
	for (uint32_t i = 0; i < n; i++)
		all[k++] = strings[i];
	environ = all;
}

/* Another user must not use the caller's HOME. */
static void set_home(const char *dir)
{
	static char home[4096];

	if (strlen(dir) + sizeof("HOME=") > sizeof(home))
		return;
	stpcpy(stpcpy(home, "HOME="), dir);
	for (char **e = environ; e && *e; e++)
		if (!strncmp(*e, "HOME=", 5))
			*e = home;
}

/* Uses raw system calls, because glibc would signal other threads, which do not exist here. */
static bool switch_user(const struct as_user *as)
{
	/* First restore the capabilities that the init has lowered. */
	return !privilege__restore() && !syscall(SYS_setgroups, 1, &as->gid) &&
	       !syscall(SYS_setresgid, as->gid, as->gid, as->gid) &&
	       !syscall(SYS_setresuid, as->uid, as->uid, as->uid);
}

[[noreturn]] static void command_main(const char *dir, const struct as_user *as,
				      const int fds[INIT_FDS])
{
	send_status(fds[INIT_FD_STATUS], SPAWN_STARTED);
	/*
	 * Do this before the command enters the node's namespace. It starts a process that must not
	 * belong to the node, because faults pause and kill the node's processes.
	 */
	if (request_buf.req.disk_may_fail &&
	    !failing_disk__attach(fds[INIT_FD_DISK], request_buf.req.disk_bit))
		fail(fds[INIT_FD_STATUS], SPAWN_SECCOMP);
	if (setns(fds[INIT_FD_NETNS], CLONE_NEWNET))
		fail(fds[INIT_FD_STATUS], SPAWN_NETNS);
	resolver__enter(fds[INIT_FD_NETNS]);
	process__mount_proc();
	send_status(fds[INIT_FD_STATUS], SPAWN_ENTERED);
	if (as->set) {
		if (!switch_user(as))
			fail(fds[INIT_FD_STATUS], SPAWN_USER);
		set_home(dir);
	}
	/* Do this as the new user, so that a directory that it cannot enter is reported at once. */
	if (chdir(dir))
		fail(fds[INIT_FD_STATUS], SPAWN_DIR);
	add_environment(request_buf.req.n_environment);
	execvp(strings[request_buf.req.n_environment], strings + request_buf.req.n_environment);
	fail(fds[INIT_FD_STATUS], SPAWN_EXEC);
}

/* --- disks ------------------------------------------------------------------------------------ */

/* tmpfs mounts in the init's own mount namespace, of which each command has a copy. */
static int disks[INIT_DISKS_MAX];

enum { FILL_ATTEMPTS = 1000 };

static void write_number(uint64_t n, char ret[24])
{
	char digits[24];
	int i = 0, k = 0;

	do {
		digits[i++] = (char)('0' + n % 10);
		n /= 10;
	} while (n);
	while (i)
		ret[k++] = digits[--i];
	ret[k] = '\0';
}

static bool set_number(int fs, const char *key, uint64_t n)
{
	char text[24];

	write_number(n, text);
	return !syscall(SYS_fsconfig, fs, FSCONFIG_SET_STRING, key, text, 0);
}

static bool create_disk(const struct init_request *req, int *ret)
{
	static bool own_mounts;
	int fs = (int)syscall(SYS_fsopen, "tmpfs", FSOPEN_CLOEXEC);

	if (!own_mounts &&
	    (unshare(CLONE_NEWNS) || mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL)))
		return false;
	own_mounts = true;
	if (fs < 0 || !set_number(fs, "size", req->bytes) || !set_number(fs, "uid", req->as.uid) ||
	    !set_number(fs, "gid", req->as.gid) ||
	    syscall(SYS_fsconfig, fs, FSCONFIG_SET_STRING, "mode", "0755", 0) ||
	    syscall(SYS_fsconfig, fs, FSCONFIG_CMD_CREATE, NULL, NULL, 0))
		return false;
	*ret = (int)syscall(SYS_fsmount, fs, FSMOUNT_CLOEXEC, MOUNT_ATTR_NOSUID | MOUNT_ATTR_NODEV);
	close(fs);
	return *ret >= 0 &&
	       !syscall(SYS_move_mount, *ret, "", AT_FDCWD, req->text, MOVE_MOUNT_F_EMPTY_PATH);
}

/* If @bytes is 0, shrink the disk to its current usage, so that it is full. */
static bool resize_disk(int disk, uint64_t bytes)
{
	int fs = (int)syscall(SYS_fspick, disk, "", FSPICK_CLOEXEC | FSPICK_EMPTY_PATH);
	struct statfs st;
	bool ok;

	if (fs < 0)
		return false;
	if (!bytes && !fstatfs(disk, &st))
		bytes = (uint64_t)(st.f_blocks - st.f_bfree) * (uint64_t)st.f_bsize;
	/* A size of 0 would mean no limit. */
	ok = set_number(fs, "size", bytes ? bytes : 1) &&
	     !syscall(SYS_fsconfig, fs, FSCONFIG_CMD_RECONFIGURE, NULL, NULL, 0);
	close(fs);
	return ok;
}

/*
 * Retries, because a server may write in the meantime and the kernel rejects a size below the
 * usage.
 */
static bool fill_disk(int disk)
{
	for (int i = 0; i < FILL_ATTEMPTS; i++)
		if (resize_disk(disk, 0))
			return true;
	return false;
}

static int64_t modified_ns(int fd)
{
	struct stat st;

	return fstat(fd, &st) ? -1 : st.st_mtim.tv_sec * 1000000000LL + st.st_mtim.tv_nsec;
}

/* Fails with ENODATA if no file was ever created on @disk. */
static bool is_used(int disk, int64_t created_ns)
{
	struct statfs st;

	if (fstatfs(disk, &st) || st.f_files - st.f_ffree > 1 || modified_ns(disk) != created_ns)
		return true;
	errno = ENODATA;
	return false;
}

static void set_disk(const int fds[INIT_FDS])
{
	static int64_t created_ns[INIT_DISKS_MAX];
	const struct init_request *req = &request_buf.req;
	const size_t i = req->disk % INIT_DISKS_MAX;
	bool ok;

	if (!disks[i]) {
		ok = create_disk(req, &disks[i]);
		created_ns[i] = ok ? modified_ns(disks[i]) : 0;
	} else if (req->bytes) {
		ok = resize_disk(disks[i], req->bytes) && is_used(disks[i], created_ns[i]);
	} else {
		ok = fill_disk(disks[i]);
	}
	send_status(fds[INIT_FD_STATUS], ok ? SPAWN_STARTED : SPAWN_DISK);
}

/* --- the init --------------------------------------------------------------------------------- */

ssize_t init__receive(int sock, int fds[INIT_FDS])
{
	char control[CMSG_SPACE(INIT_FDS * sizeof(int))] __attribute__((aligned(8)));
	struct iovec iov = {.iov_base = &request_buf, .iov_len = sizeof(request_buf) - 1};
	struct msghdr msg = {.msg_iov = &iov,
			     .msg_iovlen = 1,
			     .msg_control = control,
			     .msg_controllen = sizeof(control)};
	ssize_t n = recvmsg(sock, &msg, MSG_CMSG_CLOEXEC);
	const struct cmsghdr *c = n > 0 ? CMSG_FIRSTHDR(&msg) : NULL;

	for (int i = 0; i < INIT_FDS; i++)
		fds[i] = -1;
	if (c && c->cmsg_type == SCM_RIGHTS && c->cmsg_len == CMSG_LEN(INIT_FDS * sizeof(int)))
		memcpy(fds, CMSG_DATA(c), INIT_FDS * sizeof(int));
	if (n > 0)
		request_buf.bytes[n] = '\0';
	return n;
}

static void start(ssize_t len, const int fds[INIT_FDS])
{
	const char *end = request_buf.bytes + len;
	char *s = request_buf.req.text;
	uint32_t n = 0;
	pid_t pid;

	while (n < request_buf.req.n_strings && n < INIT_STRINGS_MAX && s < end) {
		s += strlen(s) + 1;
		strings[n++] = s;
	}
	strings[n] = NULL;
	/* The descriptors that stay open are close-on-exec. */
	pid = process__fork(&(struct fork_options){
		.flags = FORK_RAW_CLONE | FORK_RESET_SIGNALS | FORK_NEW_SESSION | FORK_CLOSE_FDS,
		.stdio = FORK_STDIO(STDIN_FILENO, fds[INIT_FD_LOG], fds[INIT_FD_LOG]),
		.keep_fds = fds,
		.n_keep_fds = INIT_FDS,
		.failure_status = 127,
	});
	if (pid == 0)
		command_main(request_buf.req.text, &request_buf.req.as, fds);
	if (pid < 0) {
		errno = -pid;
		send_status(fds[INIT_FD_STATUS], SPAWN_FORK);
	}
}

/* Reap and report all children that have exited. Returns 0 if no child is left. */
static int reap(int sock)
{
	struct pidns_exit x = {0};

	for (;;) {
		x.ns_pid = waitpid(-1, &x.status, WNOHANG);
		if (x.ns_pid <= 0)
			return x.ns_pid == 0;
		/* This blocks while nobody reads. Reports may be late, but must not get lost. */
		send(sock, &x, sizeof(x), MSG_NOSIGNAL);
	}
}

static void send_namespace(int sock)
{
	const int fd = open("/proc/self/ns/pid", O_RDONLY | O_CLOEXEC);
	struct init_request empty = {0};

	if (fd < 0 ||
	    init__send(sock, &empty, sizeof(empty), (const int[INIT_FDS]){fd, fd, fd, fd}))
		_exit(1);
	close(fd);
}

[[noreturn]] void init__main(int sock)
{
	struct pollfd p = {.events = POLLIN};
	int fds[INIT_FDS], terminating = 0;
	sigset_t none;
	ssize_t n;

	sigaction(SIGCHLD, &(struct sigaction){.sa_handler = wake_up}, NULL);
	send_namespace(sock);
	environ = environment__caller();
	/*
	 * Keep the capabilities to create and enter namespaces, to use every directory and program
	 * that root may use, and to kill servers of any user.
	 */
	if (privilege__drop_for_exec(CAP_BIT(CAP_SYS_ADMIN) | CAP_BIT(CAP_DAC_OVERRIDE) |
				     CAP_BIT(CAP_KILL)))
		_exit(1);
	sigemptyset(&none);
	p.fd = sock;
	for (;;) {
		if (!reap(sock) && terminating)
			_exit(0);
		if (ppoll(&p, 1, NULL, &none) <= 0)
			continue;
		n = init__receive(sock, fds);
		if (n < (ssize_t)sizeof(request_buf.req))
			_exit(0);
		switch (request_buf.req.op) {
		case INIT_START:
			start(n, fds);
			break;
		case INIT_DISK:
			set_disk(fds);
			break;
		case INIT_KILL_GROUP:
			kill(-request_buf.req.group, SIGKILL);
			break;
		case INIT_TERMINATE:
			kill(-1, SIGTERM);
			kill(-1, SIGCONT);
			terminating = 1;
			break;
		}
		for (int i = 0; i < INIT_FDS; i++)
			close(fds[i]);
	}
}
