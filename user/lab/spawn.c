// SPDX-License-Identifier: GPL-2.0-only
#include "lab/spawn.h"

#include "lab/init.h"
#include "lab/internal.h"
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

/* Time for the kernel to end all processes after SIGKILL. */
#define KILL_NS (5 * NS_PER_S)

static int start_init(struct pidns *ns)
{
	_cleanup_close_ int theirs = -1;
	int pair[2];
	pid_t pid;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair))
		return -errno;
	ns->line = pair[0];
	/* It must not have the number of a standard stream, which the init replaces. */
	theirs = fcntl(pair[1], F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
	safe_close(pair[1]);
	if (theirs < 0)
		return -errno;
	/* If we die before the death signal is armed, the init sees EOF on its socket. */
	pid = process__fork(&(struct fork_options){
		.flags = FORK_RAW_CLONE | FORK_RESET_SIGNALS | FORK_BLOCK_SIGNALS |
			 FORK_NEW_SESSION | FORK_CLOSE_FDS | FORK_CHDIR_ROOT,
		.clone_flags = CLONE_NEWPID,
		.name = "chaos-lab",
		.death_signal = SIGKILL,
		.stdio = FORK_STDIO_NULL,
		.keep_fds = &theirs,
		.n_keep_fds = 1,
	});
	if (pid < 0)
		return pid;
	if (pid == 0)
		init__main(theirs);
	ns->init = pid;
	return 0;
}

static int open_pidns(struct pidns *ns)
{
	ns->init_pidfd = pidfd_open(ns->init, 0);
	if (ns->init_pidfd < 0)
		return -errno;
	/* The init tells its pid namespace, because it does not let others read its /proc files. */
	return TEMP_FAILURE_RETRY(recv(ns->line, &ns->id, sizeof(ns->id), 0)) == sizeof(ns->id)
		       ? 0
		       : -ESRCH;
}

int pidns__create(struct pidns *ret, struct error *err)
{
	struct pidns ns = PIDNS_NONE;
	int r = start_init(&ns);

	if (!r)
		r = open_pidns(&ns);
	if (r) {
		pidns__close(&ns);
		*ret = PIDNS_NONE;
		return err__set(err, r, "cannot make a pid namespace: %s", strerror(-r));
	}
	*ret = ns;
	return 0;
}

static void ask(const struct pidns *ns, enum init_verb verb, pid_t group)
{
	const struct init_request req = {.verb = verb, .group = group};

	if (ns->line >= 0)
		(void)!send(ns->line, &req, sizeof(req), MSG_NOSIGNAL | MSG_DONTWAIT);
}

void pidns__terminate(const struct pidns *ns)
{
	ask(ns, INIT_TERMINATE, 0);
}

void pidns__kill_group(const struct pidns *ns, pid_t inner)
{
	ask(ns, INIT_KILL_GROUP, inner);
}

int pidns__next_exit(const struct pidns *ns, struct pidns_exit *ret)
{
	ssize_t n = TEMP_FAILURE_RETRY(recv(ns->line, ret, sizeof(*ret), MSG_DONTWAIT));

	if (n == sizeof(*ret))
		return 1;
	return n < 0 && errno == EAGAIN ? 0 : -EPIPE;
}

void pidns__close(struct pidns *ns)
{
	/*
	 * The init is our child, so its pid stays valid until we reap it. The kernel ends its
	 * children first. The wait is bounded, because a process may be blocked in the kernel.
	 */
	if (ns->init > 0 && !kill(ns->init, SIGKILL) &&
	    (ns->init_pidfd < 0 || wait__for(ns->init_pidfd, POLLIN, clock__now() + KILL_NS) > 0))
		TEMP_FAILURE_RETRY(waitpid(ns->init, NULL, 0));
	safe_close(ns->init_pidfd);
	safe_close(ns->line);
	*ns = PIDNS_NONE;
}

/* ---- commands ---- */

static const char *const step_names[] = {
	[BIRTH_FORK] = "cannot fork",
	[BIRTH_NETNS] = "cannot enter its network namespace",
	[BIRTH_USER] = "cannot become its user",
	[BIRTH_DIR] = "cannot enter its directory",
	[BIRTH_EXEC] = "cannot execute",
	[BIRTH_DISK] = "cannot change the disk",
	[BIRTH_FAILING] = "cannot let its disk fail (seccomp)",
};

/* A request to start @s, on the heap. */
static int make_request(const struct spawn *s, struct init_request **ret, size_t *ret_len)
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
	if (n > INIT_WORDS_MAX || len >= INIT_TEXT_MAX)
		return -E2BIG;
	req = xcalloc(1, sizeof(*req) + len);
	*req = (struct init_request){.verb = INIT_START,
				     .n_words = n,
				     .n_environment = n_environment,
				     .disk_may_fail = s->disk > 0,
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

int init__send(int line, struct init_request *req, size_t len, const int fds[INIT_FDS])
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
	return TEMP_FAILURE_RETRY(sendmsg(line, &msg, MSG_NOSIGNAL)) < 0 ? -errno : 0;
}

/* The next message and the sender's pid as we see it; false at the end. */
static bool hear(int fd, struct birth *ret, pid_t *ret_pid)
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
static int hear_birth(int fd, const char *program, pid_t *ret_pid, pid_t *ret_inner,
		      struct error *err)
{
	struct birth born = {0}, bad;
	pid_t pid = 0, other;

	if (!hear(fd, &born, &pid))
		return err__set(err, -ESRCH, "%s: died before it began", program);
	if (born.step == BIRTH_THERE && !hear(fd, &bad, &other)) {
		*ret_pid = pid;
		*ret_inner = born.inner;
		return 0;
	}
	if (born.step != BIRTH_THERE)
		bad = born;
	return err__set(err, -bad.code, "%s: %s: %s", program, step_names[bad.step],
			strerror(bad.code));
}

/*
 * Send @req to the init, with @fds; -1 stands for the other end of *@ret_answer, a socket on which
 * the answer comes. The init always expects all descriptors.
 */
static int ask_init(const struct pidns *ns, struct init_request *req, size_t len, int fds[INIT_FDS],
		    int *ret_answer)
{
	_cleanup_close_ int ours = -1, theirs = -1;
	int pair[2], r, on = 1;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair))
		return -errno;
	ours = pair[0];
	theirs = pair[1];
	for (int i = 0; i < INIT_FDS; i++)
		fds[i] = fds[i] < 0 ? theirs : fds[i];
	/* The kernel adds the sender's credentials when something is sent. */
	if (setsockopt(ours, SOL_SOCKET, SO_PASSCRED, &on, sizeof(on)))
		return -errno;
	r = init__send(ns->line, req, len, fds);
	if (!r)
		*ret_answer = TAKE_FD(ours);
	return r;
}

int spawn__run(const struct pidns *ns, const struct spawn *s, pid_t *ret_pid, pid_t *ret_inner,
	       struct error *err)
{
	_cleanup_free_ struct init_request *req = NULL;
	_cleanup_close_ int log = -1, birth = -1;
	size_t len;
	int r = make_request(s, &req, &len);

	if (r)
		return err__set(err, r, "%s: %s", s->argv[0], strerror(-r));
	log = log__open(s->log, O_WRONLY | O_CREAT | O_APPEND | s->log_flags);
	if (log < 0)
		return err__set(err, log, "%s: %s", s->log, strerror(-log));
	r = ask_init(ns, req, len, (int[INIT_FDS]){s->netns, log, -1, s->disk > 0 ? s->disk : -1},
		     &birth);
	if (r)
		return err__set(err, r, "%s: the lab's init does not answer: %s", s->argv[0],
				strerror(-r));
	return hear_birth(birth, s->argv[0], ret_pid, ret_inner, err);
}

int pidns__disk(const struct pidns *ns, uint32_t disk, const char *path, const struct as_user *as,
		uint64_t bytes)
{
	const size_t len = sizeof(struct init_request) + strlen(path) + 1;
	_cleanup_free_ struct init_request *req = xcalloc(1, len);
	_cleanup_close_ int ours = -1;
	struct birth answer = {0};
	pid_t pid;
	int r;

	*req = (struct init_request){.verb = INIT_DISK, .disk = disk, .bytes = bytes, .as = *as};
	strcpy(req->text, path);
	r = ask_init(ns, req, len, (int[INIT_FDS]){-1, -1, -1, -1}, &ours);
	if (r || !hear(ours, &answer, &pid))
		return r ? r : -ESRCH;
	return answer.step == BIRTH_THERE ? 0 : -answer.code;
}
