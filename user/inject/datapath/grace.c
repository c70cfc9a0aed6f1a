// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/grace.h"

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

#define SWITCH "/sys/kernel/rcu_expedited"
/* The value that we write. Any number except 0 means on. */
#define OURS "25448"

enum {
	/* The switch is not left on for longer, even if the controller is stopped. */
	ON_MAX_MS = 10000,
};

struct grace {
	pid_t pid;
	int ctl;
};

static bool is(int fd, const char *value)
{
	char buf[16] = "";
	ssize_t n = pread(fd, buf, sizeof(buf) - 1, 0);

	return n > 0 && buf[n - 1] == '\n' && strlen(value) == (size_t)n - 1 &&
	       !memcmp(buf, value, (size_t)n - 1);
}

static void set(int fd, const char *value)
{
	/* If it fails, grace periods stay as they are. */
	ssize_t n = pwrite(fd, value, strlen(value), 0);

	(void)n;
}

/* All who want short grace periods share the lock; the last one sets the switch back. */
static void shorten(int fd, bool on)
{
	if (on) {
		if (!flock(fd, LOCK_SH) && is(fd, "0"))
			set(fd, OURS);
		return;
	}
	if (!flock(fd, LOCK_EX | LOCK_NB) && is(fd, OURS))
		set(fd, "0");
	flock(fd, LOCK_UN);
}

void grace__restore(void)
{
	_cleanup_close_ int fd = open(SWITCH, O_RDWR | O_CLOEXEC);

	if (fd >= 0 && is(fd, OURS))
		shorten(fd, false);
}

/* --- the process ------------------------------------------------------------------------------ */

static _Noreturn void child(int fd, int ctl, int parent)
{
	struct pollfd p = {.fd = ctl, .events = POLLIN}, ended = {.fd = parent, .events = POLLIN};
	char on = 0;

	for (;;) {
		ssize_t n;

		if (!poll(&p, 1, on ? ON_MAX_MS : -1)) {
			shorten(fd, false);
			on = 0;
			continue;
		}
		n = recv(ctl, &on, 1, 0);
		if (n <= 0)
			break;
		shorten(fd, on == 1);
		if (on > 1)
			_exit(0);
		send(ctl, &on, 1, MSG_NOSIGNAL);
	}
	/* The controller was killed, and its links are being detached. */
	shorten(fd, true);
	poll(&ended, 1, ON_MAX_MS);
	shorten(fd, false);
	_exit(0);
}

/* --- the controller's side -------------------------------------------------------------------- */

struct grace *grace__open(void)
{
	_cleanup_close_ int fd = open(SWITCH, O_RDWR | O_CLOEXEC);
	_cleanup_close_ int self = (int)syscall(SYS_pidfd_open, getpid(), 0);
	_cleanup_free_ struct grace *g = xcalloc(1, sizeof(*g));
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

void grace__shorten(struct grace *g, bool on)
{
	char what = on;

	if (g && send(g->ctl, &what, 1, MSG_NOSIGNAL) == 1)
		while (recv(g->ctl, &what, 1, 0) < 0 && errno == EINTR)
			;
}

void grace__stay_above(struct grace *g, int fd)
{
	int up = g && g->ctl < fd ? fcntl(g->ctl, F_DUPFD_CLOEXEC, fd + 1) : -1;

	if (up < 0)
		return;
	close(g->ctl);
	g->ctl = up;
}

void grace__close(struct grace *g)
{
	const char end = 2;

	if (!g)
		return;
	send(g->ctl, &end, 1, MSG_NOSIGNAL);
	close(g->ctl);
	TEMP_FAILURE_RETRY(waitpid(g->pid, NULL, 0));
	free(g);
}
