// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/attach/rcu_expedited.h"

#include "lib/cleanup.h"
#include "lib/os/process.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#define SYSFS_PATH "/sys/kernel/rcu_expedited"
/* Any non-zero value enables it. This one shows that chaos wrote it. */
#define OUR_VALUE "25448"

enum {
	/* The setting is restored after this time even if the controller is stopped. */
	ON_MAX_MS = 10000,
};

struct rcu_expedited {
	pid_t pid;
	int ctl;
};

static bool has_value(int fd, const char *value)
{
	char buf[16] = "";
	ssize_t n = pread(fd, buf, sizeof(buf) - 1, 0);

	return n > 0 && buf[n - 1] == '\n' && strlen(value) == (size_t)n - 1 &&
	       !memcmp(buf, value, (size_t)n - 1);
}

static void write_value(int fd, const char *value)
{
	/* If the write fails, grace periods just stay as they are. */
	ssize_t n = pwrite(fd, value, strlen(value), 0);

	(void)n;
}

/*
 * All users of expedited grace periods hold a shared lock, and the last one restores the setting.
 */
static void set_expedited(int fd, bool on)
{
	if (on) {
		if (!flock(fd, LOCK_SH) && has_value(fd, "0"))
			write_value(fd, OUR_VALUE);
		return;
	}
	if (!flock(fd, LOCK_EX | LOCK_NB) && has_value(fd, OUR_VALUE))
		write_value(fd, "0");
	flock(fd, LOCK_UN);
}

void rcu_expedited__restore(void)
{
	_cleanup_close_ int fd = open(SYSFS_PATH, O_RDWR | O_CLOEXEC);

	if (fd >= 0 && has_value(fd, OUR_VALUE))
		set_expedited(fd, false);
}

/* --- the process ------------------------------------------------------------------------------ */

[[noreturn]] static void child(int fd, int ctl, int parent)
{
	struct pollfd p = {.fd = ctl, .events = POLLIN}, ended = {.fd = parent, .events = POLLIN};
	char command = 0; /* 0: restore, 1: expedite, 2: restore and exit */

	for (;;) {
		ssize_t n;

		if (!poll(&p, 1, command ? ON_MAX_MS : -1)) {
			set_expedited(fd, false);
			command = 0;
			continue;
		}
		n = recv(ctl, &command, 1, 0);
		if (n <= 0)
			break;
		set_expedited(fd, command == 1);
		if (command > 1)
			_exit(0);
		send(ctl, &command, 1, MSG_NOSIGNAL);
	}
	/* The controller was killed, and the kernel is detaching its links. */
	set_expedited(fd, true);
	poll(&ended, 1, ON_MAX_MS);
	set_expedited(fd, false);
	_exit(0);
}

/* --- the controller's side -------------------------------------------------------------------- */

struct rcu_expedited *rcu_expedited__open(void)
{
	_cleanup_close_ int fd = open(SYSFS_PATH, O_RDWR | O_CLOEXEC);
	_cleanup_close_ int self = (int)syscall(SYS_pidfd_open, getpid(), 0);
	_cleanup_free_ struct rcu_expedited *rcu = xcalloc(1, sizeof(*rcu));
	int sv[2];

	if (fd < 0 || self < 0 || socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sv) < 0)
		return NULL;
	/* Whoever reads the controller's output must not have to wait for this process. */
	rcu->pid = process__fork(&(struct fork_options){
		.flags = FORK_BLOCK_SIGNALS | FORK_NEW_SESSION | FORK_CLOSE_FDS | FORK_UNMAP_BPF |
			 FORK_CHDIR_ROOT,
		.name = "chaos-rcu",
		.stdio = FORK_STDIO_NULL,
		.keep_fds = (const int[]){fd, sv[1], self},
		.n_keep_fds = 3,
	});
	if (!rcu->pid)
		child(fd, sv[1], self);
	close(sv[1]);
	rcu->ctl = sv[0];
	if (rcu->pid < 0) {
		close(rcu->ctl);
		return NULL;
	}
	return TAKE_PTR(rcu);
}

void rcu_expedited__set(struct rcu_expedited *rcu, bool on)
{
	char command = on;

	if (rcu && send(rcu->ctl, &command, 1, MSG_NOSIGNAL) == 1)
		while (recv(rcu->ctl, &command, 1, 0) < 0 && errno == EINTR)
			;
}

void rcu_expedited__raise_fd(struct rcu_expedited *rcu, int fd)
{
	int moved = rcu && rcu->ctl < fd ? fcntl(rcu->ctl, F_DUPFD_CLOEXEC, fd + 1) : -1;

	if (moved < 0)
		return;
	close(rcu->ctl);
	rcu->ctl = moved;
}

void rcu_expedited__close(struct rcu_expedited *rcu)
{
	const char exit_command = 2;

	if (!rcu)
		return;
	send(rcu->ctl, &exit_command, 1, MSG_NOSIGNAL);
	close(rcu->ctl);
	TEMP_FAILURE_RETRY(waitpid(rcu->pid, NULL, 0));
	free(rcu);
}
