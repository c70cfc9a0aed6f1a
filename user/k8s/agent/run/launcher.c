// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/run/launcher.h"

#include "inject/datapath/dataplane.h"
#include "inject/discover/discover.h"
#include "k8s/agent/run/work_dir.h"
#include "k8s/results/record.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/os/process.h"

#include <inttypes.h>
#include <limits.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/pidfd.h>
#include <sys/socket.h>
#include <sys/wait.h>

enum { ARGS_MAX = 26, SECRETS_MAX = 16 << 20, CMDLINE_MAX = 8 * PATH_MAX };

enum launch_op {
	LAUNCH_START,
	LAUNCH_SIGNAL,
	LAUNCH_REAP,
	LAUNCH_SIGNAL_ORPHAN,
	LAUNCH_UNPIN,
	LAUNCH_RAISE_OOM_SCORE,
};

/* It is followed by @secrets_len bytes. The response is one int. */
struct launch_request {
	int64_t start_at_ns;
	uint32_t op, segment, secrets_len;
	int32_t pid, force;
	char uid[NAME_MAX + 1];
};

struct launcher {
	pid_t pid;
	int fd;
};

static int receive_all(int fd, void *buf, size_t n)
{
	for (size_t done = 0; done < n;) {
		const ssize_t got = TEMP_FAILURE_RETRY(read(fd, (char *)buf + done, n - done));

		if (got <= 0)
			return -EPIPE;
		done += (size_t)got;
	}
	return 0;
}

static int send_all(int fd, const void *buf, size_t n)
{
	for (size_t done = 0; done < n;) {
		const ssize_t sent = TEMP_FAILURE_RETRY(
			send(fd, (const char *)buf + done, n - done, MSG_NOSIGNAL));

		if (sent < 0)
			return -EPIPE;
		done += (size_t)sent;
	}
	return 0;
}

/* --- the launcher's process ------------------------------------------------------------------- */

static int set_oom_score(pid_t pid, const char *score)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/oom_score_adj", pid);
	_cleanup_close_ int fd = open(path, O_WRONLY | O_CLOEXEC);

	return fd < 0 ? -errno : file__write(fd, score);
}

static pid_t spawn(const struct launcher_config *c, const char *const *argv, int log, int secrets)
{
	/*
	 * The signal that the run gets when the launcher exits. SIGTERM lets it clean up. With
	 * pinned faults it is SIGKILL, because a clean-up would end them. (With tcx the kernel
	 * detaches the programs in either case.) The run also sets this itself (--with-parent),
	 * since exec clears it if the process gains capabilities.
	 */
	const pid_t pid = process__fork(&(struct fork_options){
		.flags = FORK_RESET_SIGNALS,
		.death_signal = c->pins ? SIGKILL : SIGTERM,
		.stdio = FORK_STDIO(FORK_DEV_NULL, log, log),
		.failure_status = 127,
	});

	if (pid)
		return pid;
	/* The OOM killer should pick a run rather than the agent. */
	set_oom_score(getpid(), "500");
	if (secrets < 0 || !fcntl(secrets, F_SETFD, 0))
		execv(c->exe, (char *const *)argv);
	_exit(127);
}

/* Returns a close-on-exec memfd. */
static int write_secrets(const char *secrets, size_t len)
{
	_cleanup_close_ int fd = memfd_create("secrets", MFD_CLOEXEC);

	if (fd < 0 || file__write_all(fd, secrets, len) || lseek(fd, 0, SEEK_SET) < 0)
		return -EIO;
	return TAKE_FD(fd);
}

static void write_pid_file(const char *directory, pid_t pid)
{
	char text[64];

	snprintf(text, sizeof(text), "%d %" PRIu64 "\n", pid, discover__start_time(pid));
	work_dir__write(directory, "pid", text, NULL);
}

/*
 * The agent has written the experiment, so the run checks it again (--restricted). The agent cannot
 * create links, and so cannot make these paths lead out of the directory.
 */
static pid_t start(const struct launcher_config *c, const struct launch_request *rq,
		   const char *secrets)
{
	_cleanup_free_ char *dir = work_dir__path(c->dir, rq->uid),
			    *out = xasprintf("%s/segment-%u", dir, rq->segment),
			    *live = xasprintf("%s.json", out), *log_path = xasprintf("%s.log", out),
			    *members = work_dir__path(dir, "members.json"),
			    *file = work_dir__path(dir, "experiment.yaml"),
			    *pins = c->pins ? work_dir__path(c->pins, rq->uid) : NULL;
	_cleanup_close_ int secrets_fd = -1,
			    log = open(log_path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
	_cleanup_free_ char *agent = xasprintf("--agent=%s/" WORK_DIR_SOCKET, c->dir);
	char at[32] = "members", parent[16], number[16];
	const char *argv[ARGS_MAX] = {"chaos",	     "run",
				      "--out",	     out,
				      "--start-at",  at,
				      "--members",   members,
				      "--live",	     live,
				      "--node",	     c->node,
				      "--no-report", "--with-parent",
				      parent,	     "--restricted",
				      file};
	size_t n = 0;
	pid_t pid;

	if (log < 0)
		return -errno;
	if (rq->start_at_ns)
		snprintf(at, sizeof(at), "%" PRId64, rq->start_at_ns);
	snprintf(parent, sizeof(parent), "%d", getpid());
	while (argv[n])
		n++;
	argv[n++] = agent;
	if (pins) {
		argv[n++] = "--pins";
		argv[n++] = pins;
	}
	if (c->expedite_rcu)
		argv[n++] = "--rcu-expedited=on";
	if (rq->secrets_len) {
		secrets_fd = write_secrets(secrets, rq->secrets_len);
		if (secrets_fd < 0)
			return secrets_fd;
		snprintf(number, sizeof(number), "%d", secrets_fd);
		argv[n++] = "--secrets";
		argv[n++] = number;
	}
	pid = spawn(c, argv, log, secrets_fd);
	if (pid > 0)
		write_pid_file(dir, pid);
	return pid;
}

static bool is_own_child(pid_t pid)
{
	siginfo_t info;

	return pid > 0 && !waitid(P_PID, (id_t)pid, &info, WEXITED | WNOHANG | WNOWAIT);
}

static bool has_argument(pid_t pid, const char *argument)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/cmdline", pid), *argv = NULL;
	size_t len;

	if (file__read_at(AT_FDCWD, path, CMDLINE_MAX, true, &argv, &len))
		return false;
	for (size_t at = 0; at < len; at += strlen(argv + at) + 1)
		if (!strcmp(argv + at, argument))
			return true;
	return false;
}

/* The agent can write the pid file, so the process must also be running this experiment. */
static int signal_orphan(const struct launcher_config *c, const char *uid, int sig)
{
	_cleanup_free_ char *path = xasprintf("%s/%s/pid", c->dir, uid), *text = NULL,
			    *file = xasprintf("%s/%s/experiment.yaml", c->dir, uid);
	_cleanup_close_ int fd = -1;
	uint64_t start_time;
	size_t len;
	pid_t pid;

	if (file__read_at(AT_FDCWD, path, 64, true, &text, &len) ||
	    sscanf(text, "%d %" SCNu64, &pid, &start_time) != 2 || pid <= 1)
		return -ESRCH;
	fd = discover_process__open(pid, start_time);
	if (fd < 0 || !has_argument(pid, file))
		return -ESRCH;
	pidfd_send_signal(fd, sig, NULL, 0);
	return 0;
}

static int unpin(const struct launcher_config *c, const char *uid)
{
	_cleanup_free_ char *path = c->pins ? work_dir__path(c->pins, uid) : NULL;

	return path && dataplane__unpin(path);
}

static int handle(const struct launcher_config *c, const struct launch_request *rq,
		  const char *secrets)
{
	const bool valid_uid = memchr(rq->uid, 0, sizeof(rq->uid)) && record__name_ok(rq->uid);
	const int sig = rq->force ? SIGKILL : SIGTERM;
	int status;

	switch (rq->op) {
	case LAUNCH_START:
		return valid_uid ? start(c, rq, secrets) : -EINVAL;
	case LAUNCH_SIGNAL:
		return is_own_child(rq->pid) && !kill(rq->pid, sig) ? 0 : -ESRCH;
	case LAUNCH_REAP:
		return is_own_child(rq->pid) && waitpid(rq->pid, &status, 0) > 0 ? status : -ESRCH;
	case LAUNCH_SIGNAL_ORPHAN:
		return valid_uid ? signal_orphan(c, rq->uid, sig) : -EINVAL;
	case LAUNCH_UNPIN:
		return valid_uid ? unpin(c, rq->uid) : -EINVAL;
	case LAUNCH_RAISE_OOM_SCORE:
		if (rq->pid <= 0 || file__process_status(rq->pid, "\nPPid:") != getppid())
			return -ESRCH;
		return set_oom_score(rq->pid, "1000");
	default:
		return -EINVAL;
	}
}

static int serve_one(const struct launcher_config *c, int fd)
{
	_cleanup_free_ char *secrets = NULL;
	struct launch_request rq;
	int r;

	if (receive_all(fd, &rq, sizeof(rq)) || rq.secrets_len > SECRETS_MAX)
		return -EPIPE;
	secrets = xmalloc(rq.secrets_len + 1);
	if (receive_all(fd, secrets, rq.secrets_len))
		return -EPIPE;
	r = handle(c, &rq, secrets);
	/* The next run must not find them in a copy of this memory. */
	explicit_bzero(secrets, rq.secrets_len);
	return send_all(fd, &r, sizeof(r));
}

/* --- the agent's side ------------------------------------------------------------------------- */

int launcher__open(const struct launcher_config *c, struct launcher **ret)
{
	_cleanup_close_ int own = -1, other = -1;
	int fds[2];
	pid_t pid;

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, fds) < 0)
		return -errno;
	own = fds[0];
	other = fds[1];
	/*
	 * It has no parent-death signal, which the sandboxed agent would not be permitted to send.
	 * It blocks signals, because after Ctrl-C the agent still needs it to end the runs.
	 */
	pid = process__fork(&(struct fork_options){
		.flags = FORK_BLOCK_SIGNALS | FORK_CLOSE_FDS,
		.name = "chaos-launcher",
		.keep_fds = &other,
		.n_keep_fds = 1,
	});
	if (pid < 0)
		return pid;
	if (!pid) {
		while (!serve_one(c, other))
			;
		_exit(0);
	}
	*ret = xcalloc(1, sizeof(**ret));
	**ret = (struct launcher){.pid = pid, .fd = TAKE_FD(own)};
	return 0;
}

void launcher__close(struct launcher *l)
{
	if (!l)
		return;
	shutdown(l->fd, SHUT_RDWR);
	close(l->fd);
	TEMP_FAILURE_RETRY(waitpid(l->pid, NULL, 0));
	free(l);
}

int launcher__fd(const struct launcher *l)
{
	return l->fd;
}

/* @uid and @secrets may be NULL. */
static int call(struct launcher *l, struct launch_request *rq, const char *uid, const char *secrets)
{
	const size_t len = secrets ? strlen(secrets) : 0;
	int result;

	if (len > SECRETS_MAX)
		return -E2BIG;
	rq->secrets_len = (uint32_t)len;
	snprintf(rq->uid, sizeof(rq->uid), "%s", uid ?: "");
	if (send_all(l->fd, rq, sizeof(*rq)) || send_all(l->fd, secrets, len) ||
	    receive_all(l->fd, &result, sizeof(result)))
		return -EPIPE;
	return result;
}

pid_t launcher__start(struct launcher *l, const char *uid, unsigned int segment,
		      int64_t start_at_ns, const char *secrets)
{
	struct launch_request rq = {
		.op = LAUNCH_START, .segment = segment, .start_at_ns = start_at_ns};

	return call(l, &rq, uid, secrets);
}

int launcher__signal(struct launcher *l, pid_t pid, bool force)
{
	struct launch_request rq = {.op = LAUNCH_SIGNAL, .pid = pid, .force = force};

	return call(l, &rq, NULL, NULL);
}

int launcher__reap(struct launcher *l, pid_t pid)
{
	struct launch_request rq = {.op = LAUNCH_REAP, .pid = pid};

	return call(l, &rq, NULL, NULL);
}

int launcher__signal_orphan(struct launcher *l, const char *uid, bool force)
{
	struct launch_request rq = {.op = LAUNCH_SIGNAL_ORPHAN, .force = force};

	return call(l, &rq, uid, NULL);
}

int launcher__unpin(struct launcher *l, const char *uid)
{
	struct launch_request rq = {.op = LAUNCH_UNPIN};

	return call(l, &rq, uid, NULL);
}

int launcher__raise_oom_score(struct launcher *l, pid_t pid)
{
	struct launch_request rq = {.op = LAUNCH_RAISE_OOM_SCORE, .pid = pid};

	return call(l, &rq, NULL, NULL);
}
