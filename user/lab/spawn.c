// SPDX-License-Identifier: GPL-2.0-only
#include "lab/spawn.h"

#include "lab/init.h"
#include "lab/logs.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/os/process.h"
#include "lib/os/wait.h"

#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>

/* ---- the pid namespace and its init ---- */

/* How long the kernel gets to terminate all processes after SIGKILL. */
#define KILL_NS (5 * NS_PER_S)

static int start_init(struct pidns *ns)
{
	_cleanup_close_ int child_fd = -1;
	int pair[2];
	pid_t pid;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair))
		return -errno;
	ns->sock = pair[0];
	/* It must not have the number of a standard stream, which the init replaces. */
	child_fd = fcntl(pair[1], F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
	safe_close(pair[1]);
	if (child_fd < 0)
		return -errno;
	/* If we die before the death signal is armed, the init sees EOF on its socket. */
	pid = process__fork(&(struct fork_options){
		.flags = FORK_RAW_CLONE | FORK_RESET_SIGNALS | FORK_BLOCK_SIGNALS |
			 FORK_NEW_SESSION | FORK_CLOSE_FDS | FORK_CHDIR_ROOT,
		/* A server that is killed leaves its System V shared memory behind. */
		.clone_flags = CLONE_NEWPID | CLONE_NEWIPC,
		.name = "chaos-lab",
		.death_signal = SIGKILL,
		.stdio = FORK_STDIO_NULL,
		.keep_fds = &child_fd,
		.n_keep_fds = 1,
	});
	if (pid < 0)
		return pid;
	if (pid == 0)
		init__main(child_fd);
	ns->init = pid;
	return 0;
}

static int open_pidns(struct pidns *ns)
{
	int fds[INIT_FDS], r = start_init(ns);

	if (r)
		return r;
	ns->init_pidfd = pidfd_open(ns->init, 0);
	if (ns->init_pidfd < 0)
		return -errno;
	/* The init reports its pid namespace, because others may not read its /proc files. */
	if (TEMP_FAILURE_RETRY(init__receive(ns->sock, fds)) <= 0 || fds[0] < 0)
		return -ESRCH;
	ns->fd = fds[0];
	for (int i = 1; i < INIT_FDS; i++)
		close(fds[i]);
	return netns__id(ns->fd, &ns->id);
}

int pidns__create(struct pidns *ret, struct error *err)
{
	struct pidns ns = PIDNS_NONE;
	int r = open_pidns(&ns);

	if (r) {
		pidns__close(&ns);
		*ret = PIDNS_NONE;
		return err__set(err, r, "cannot create a pid namespace: %s", strerror(-r));
	}
	*ret = ns;
	return 0;
}

static void send_op(const struct pidns *ns, enum init_op op, pid_t group)
{
	const struct init_request req = {.op = op, .group = group};

	if (ns->sock >= 0)
		(void)!send(ns->sock, &req, sizeof(req), MSG_NOSIGNAL | MSG_DONTWAIT);
}

void pidns__terminate(const struct pidns *ns)
{
	send_op(ns, INIT_TERMINATE, 0);
}

void pidns__kill_group(const struct pidns *ns, pid_t ns_pid)
{
	send_op(ns, INIT_KILL_GROUP, ns_pid);
}

int pidns__next_exit(const struct pidns *ns, struct pidns_exit *ret)
{
	ssize_t n = TEMP_FAILURE_RETRY(recv(ns->sock, ret, sizeof(*ret), MSG_DONTWAIT));

	if (n == sizeof(*ret))
		return 1;
	return n < 0 && errno == EAGAIN ? 0 : -EPIPE;
}

void pidns__close(struct pidns *ns)
{
	/*
	 * The init is our child, so its pid stays valid until we reap it. The kernel terminates its
	 * children first. The wait is bounded, because a process may be blocked in the kernel.
	 */
	if (ns->init > 0 && !kill(ns->init, SIGKILL) &&
	    (ns->init_pidfd < 0 || wait__for(ns->init_pidfd, POLLIN, clock__now() + KILL_NS) > 0))
		TEMP_FAILURE_RETRY(waitpid(ns->init, NULL, 0));
	safe_close(ns->init_pidfd);
	safe_close(ns->sock);
	safe_close(ns->fd);
	*ns = PIDNS_NONE;
}

/* ---- commands ---- */

static const char *const step_names[] = {
	[SPAWN_FORK] = "cannot fork",
	[SPAWN_NETNS] = "cannot enter its network namespace",
	[SPAWN_USER] = "cannot become its user",
	[SPAWN_DIR] = "cannot enter its directory",
	[SPAWN_EXEC] = "cannot execute",
	[SPAWN_DISK] = "cannot change the disk",
	[SPAWN_SECCOMP] = "cannot install the seccomp filter for its disk",
};

/* Allocate a request to start @s. */
static int build_request(const struct spawn *s, struct init_request **ret, size_t *ret_len)
{
	size_t len = strlen(s->dir) + 1;
	struct init_request *req;
	uint32_t n = 0, n_environment = 0;
	char *to;

	for (; s->environment && s->environment[n_environment]; n_environment++)
		len += strlen(s->environment[n_environment]) + 1;
	for (; s->argv[n]; n++)
		len += strlen(s->argv[n]) + 1;
	n += n_environment;
	if (n > INIT_STRINGS_MAX || len >= INIT_TEXT_MAX)
		return -E2BIG;
	req = xcalloc(1, sizeof(*req) + len);
	*req = (struct init_request){.op = INIT_START,
				     .n_strings = n,
				     .n_environment = n_environment,
				     .disk_may_fail = s->disk > 0,
				     .disk_bit = s->disk_bit,
				     .as = s->as};
	to = stpcpy(req->text, s->dir) + 1;
	for (n = 0; n < n_environment; n++)
		to = stpcpy(to, s->environment[n]) + 1;
	for (n = 0; s->argv[n]; n++)
		to = stpcpy(to, s->argv[n]) + 1;
	*ret = req;
	*ret_len = sizeof(*req) + len;
	return 0;
}

int init__send(int sock, struct init_request *req, size_t len, const int fds[INIT_FDS])
{
	char control[CMSG_SPACE(INIT_FDS * sizeof(int))] __attribute__((aligned(8))) = {0};
	struct iovec iov = {.iov_base = req, .iov_len = len};
	struct msghdr msg = {.msg_iov = &iov,
			     .msg_iovlen = 1,
			     .msg_control = control,
			     .msg_controllen = sizeof(control)};
	struct cmsghdr *c = CMSG_FIRSTHDR(&msg);

	c->cmsg_level = SOL_SOCKET;
	c->cmsg_type = SCM_RIGHTS;
	c->cmsg_len = CMSG_LEN(INIT_FDS * sizeof(int));
	memcpy(CMSG_DATA(c), fds, INIT_FDS * sizeof(int));
	return TEMP_FAILURE_RETRY(sendmsg(sock, &msg, MSG_NOSIGNAL)) < 0 ? -errno : 0;
}

/* Receive the next status and the sender's pid in our namespace. Returns false at EOF. */
static bool receive_status(int fd, struct spawn_status *ret, pid_t *ret_pid)
{
	char control[CMSG_SPACE(sizeof(struct ucred))] __attribute__((aligned(8)));
	struct iovec iov = {.iov_base = ret, .iov_len = sizeof(*ret)};
	struct msghdr msg = {.msg_iov = &iov,
			     .msg_iovlen = 1,
			     .msg_control = control,
			     .msg_controllen = sizeof(control)};
	ssize_t n = TEMP_FAILURE_RETRY(recvmsg(fd, &msg, MSG_CMSG_CLOEXEC));
	const struct cmsghdr *c;
	struct ucred cred;

	c = n == sizeof(*ret) ? CMSG_FIRSTHDR(&msg) : NULL;
	if (!c || c->cmsg_type != SCM_CREDENTIALS)
		return false;
	memcpy(&cred, CMSG_DATA(c), sizeof(cred));
	*ret_pid = cred.pid;
	return true;
}

/* Wait until the program starts. Returns 0, or the error that prevented it. */
static int wait_for_exec(int fd, const char *program, struct spawned *ret, struct error *err)
{
	struct spawn_status last = {0};
	pid_t pid = 0;

	if (!receive_status(fd, &last, &pid))
		return err__set(err, -ESRCH, "%s: died before it started", program);
	while (last.step <= SPAWN_ENTERED) {
		const struct spawned id = {pid, last.ns_pid, last.mounts};

		if (!receive_status(fd, &last, &pid)) {
			*ret = id;
			return 0;
		}
	}
	return err__set(
		err, -last.code, "%s: %s: %s%s", program, step_names[last.step],
		strerror(last.code),
		last.step == SPAWN_DIR && last.code == EACCES
			? "; the node's `user` cannot reach a run directory in a private one such as /root, so use e.g. `--out /var/tmp/chaos-run`"
			: "");
}

/*
 * Send @req and @fds to the init. Each -1 in @fds is replaced with the peer of *@ret_reply, the
 * socket on which the reply arrives, because the init always expects all descriptors.
 */
static int send_request(const struct pidns *ns, struct init_request *req, size_t len,
			int fds[INIT_FDS], int *ret_reply)
{
	_cleanup_close_ int parent_fd = -1, child_fd = -1;
	int pair[2], r, on = 1;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair))
		return -errno;
	parent_fd = pair[0];
	child_fd = pair[1];
	for (int i = 0; i < INIT_FDS; i++)
		fds[i] = fds[i] < 0 ? child_fd : fds[i];
	/* The kernel adds the sender's credentials when something is sent. */
	if (setsockopt(parent_fd, SOL_SOCKET, SO_PASSCRED, &on, sizeof(on)))
		return -errno;
	r = init__send(ns->sock, req, len, fds);
	if (r)
		return r;
	*ret_reply = TAKE_FD(parent_fd);
	return 0;
}

int spawn__run(const struct pidns *ns, const struct spawn *s, struct spawned *ret,
	       struct error *err)
{
	_cleanup_free_ struct init_request *req = NULL;
	_cleanup_close_ int log = -1, status_fd = -1;
	size_t len;
	int r = build_request(s, &req, &len);

	if (r)
		return err__set(err, r, "%s: %s", s->argv[0], strerror(-r));
	log = lab_log__open(s->log, O_WRONLY | O_CREAT | O_APPEND | s->log_flags);
	if (log < 0)
		return err__set(err, log, "%s: %s", s->log, strerror(-log));
	r = send_request(ns, req, len,
			 (int[INIT_FDS]){s->netns, log, -1, s->disk > 0 ? s->disk : -1},
			 &status_fd);
	if (r)
		return err__set(err, r, "%s: the lab's init does not respond: %s", s->argv[0],
				strerror(-r));
	return wait_for_exec(status_fd, s->argv[0], ret, err);
}

int pidns__disk(const struct pidns *ns, uint32_t disk, const char *path, const struct as_user *as,
		uint64_t bytes)
{
	const size_t len = sizeof(struct init_request) + strlen(path) + 1;
	_cleanup_free_ struct init_request *req = xcalloc(1, len);
	_cleanup_close_ int parent_fd = -1;
	struct spawn_status reply = {0};
	pid_t pid;
	int r;

	*req = (struct init_request){.op = INIT_DISK, .disk = disk, .bytes = bytes, .as = *as};
	strcpy(req->text, path);
	r = send_request(ns, req, len, (int[INIT_FDS]){-1, -1, -1, -1}, &parent_fd);
	if (r)
		return r;
	if (!receive_status(parent_fd, &reply, &pid))
		return -ESRCH;
	return reply.step == SPAWN_STARTED ? 0 : -reply.code;
}
