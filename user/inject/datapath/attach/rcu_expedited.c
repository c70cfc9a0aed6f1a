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

static _Noreturn void child(int fd, int ctl, int parent)
{
	struct pollfd p = {.fd = ctl, .events = POLLIN}, ended = {.fd = parent, .events = POLLIN};
	char on = 0;

	for (;;) {
		ssize_t n;

		if (!poll(&p, 1, on ? ON_MAX_MS : -1)) {
			set_expedited(fd, false);
			on = 0;
			continue;
		}
		n = recv(ctl, &on, 1, 0);
		if (n <= 0)
			break;
		set_expedited(fd, on == 1);
		if (on > 1)
			_exit(0);
		send(ctl, &on, 1, MSG_NOSIGNAL);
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
	_cleanup_free_ struct rcu_expedited *g = xcalloc(1, sizeof(*g));
	int sv[2];

	if (fd < 0 || self < 0 || socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sv) < 0)
		return NULL;
	/* Whoever reads the controller's output must not have to wait for this process. */
	g->pid = process__fork(&(struct fork_options){
		.flags = FORK_BLOCK_SIGNALS | FORK_NEW_SESSION | FORK_CLOSE_FDS | FORK_UNMAP_BPF |
			 FORK_CHDIR_ROOT,
		.name = "chaos-grace",
		.stdio = FORK_STDIO_NULL,
		.keep_fds = (const int[]){fd, sv[1], self},
		.n_keep_fds = 3,
	});
	if (!g->pid)
		child(fd, sv[1], self);
	close(sv[1]);
	g->ctl = sv[0];
	if (g->pid < 0) {
		close(g->ctl);
		return NULL;
	}
	return TAKE_PTR(g);
}

void rcu_expedited__set(struct rcu_expedited *g, bool on)
{
	char what = on;

	if (g && send(g->ctl, &what, 1, MSG_NOSIGNAL) == 1)
		while (recv(g->ctl, &what, 1, 0) < 0 && errno == EINTR)
			;
}

void rcu_expedited__raise_fd(struct rcu_expedited *g, int fd)
{
	int up = g && g->ctl < fd ? fcntl(g->ctl, F_DUPFD_CLOEXEC, fd + 1) : -1;

	if (up < 0)
		return;
	close(g->ctl);
	g->ctl = up;
}

void rcu_expedited__close(struct rcu_expedited *g)
{
	const char end = 2;

	if (!g)
		return;
	send(g->ctl, &end, 1, MSG_NOSIGNAL);
	close(g->ctl);
	TEMP_FAILURE_RETRY(waitpid(g->pid, NULL, 0));
	free(g);
}
