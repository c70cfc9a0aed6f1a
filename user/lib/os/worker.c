// SPDX-License-Identifier: GPL-2.0-only
#include "lib/os/worker.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/os/sandbox.h"
#include "lib/log.h"
#include "lib/os/netns.h"
#include "lib/os/process.h"
#include "lib/os/privilege.h"
#include "lib/os/resolver.h"
#include "lib/os/wait.h"

#include <fcntl.h>
#include <malloc.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/pidfd.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>

/* How late the kernel may wake a sleeping thread. The default is 50 us. */
#define TIMER_SLACK_NS 1000
/* The stack of each thread of a worker with worker_job.memory_max. */
#define LIMITED_STACK_BYTES (256 << 10)

/* --- halt ------------------------------------------------------------------------------------- */

void halt__set(const struct halt *h)
{
	eventfd_write(h->fd, 1);
}

bool halt__is_set(const struct halt *h)
{
	return halt__wait_until(h, 0);
}

bool halt__wait_until(const struct halt *h, int64_t ns)
{
	return wait__for(h->fd, POLLIN, ns) > 0;
}

/* --- pid namespaces --------------------------------------------------------------------------- */

static struct pidns_binding {
	int netns_fd, pidns_fd, mounts_pidfd;
} * bindings;
static size_t n_bindings;

void worker__bind_pidns(int netns_fd, int pidns_fd, int mounts_pidfd)
{
	*ARRAY_ADD(bindings, n_bindings) = (struct pidns_binding){netns_fd, pidns_fd, mounts_pidfd};
}

void worker__unbind_pidns(int pidns_fd)
{
	size_t kept = 0;

	for (size_t i = 0; i < n_bindings; i++)
		if (bindings[i].pidns_fd != pidns_fd)
			bindings[kept++] = bindings[i];
	n_bindings = kept;
	if (!kept)
		free(TAKE_PTR(bindings));
}

/* Returns all zeros if @job has none. */
static struct pidns_binding binding_of(const struct worker_job *job)
{
	for (size_t i = 0; job->runs_commands && i < n_bindings; i++)
		if (netns__same(bindings[i].netns_fd, job->netns_fd))
			return bindings[i];
	return (struct pidns_binding){0};
}

/* --- the worker's side ------------------------------------------------------------------------ */

static void enter_mounts(int pidfd)
{
	_cleanup_free_ char *cwd = getcwd(NULL, 0);
	const uint64_t caps = privilege__effective();

	if (privilege__restore() || setns(pidfd, CLONE_NEWNS) || (cwd && chdir(cwd)) ||
	    privilege__lower(caps))
		worker__fail("entering the mount namespace of the lab: %m");
	close(pidfd);
}

static int enter(const struct worker_job *job, struct error *err)
{
	int old = -1, r = netns__enter(job->netns_fd, &old);

	if (!job->host_mounts)
		resolver__enter(job->netns_fd);
	safe_close(old);
	safe_close(job->netns_fd);
	return r ? err__set(err, r, "entering the network namespace: %s", strerror(-r)) : 0;
}

/* The limit also counts memory that is not used, so threads get small stacks and share one arena. */
static int limit_memory(uint64_t bytes, struct error *err)
{
	pthread_attr_t attr;

	if (process__limit_memory(bytes, true))
		return err__set(err, -EIO, "cannot limit its memory");
	mallopt(M_ARENA_MAX, 1);
	pthread_attr_init(&attr);
	pthread_attr_setstacksize(&attr, LIMITED_STACK_BYTES);
	pthread_setattr_default_np(&attr);
	pthread_attr_destroy(&attr);
	return 0;
}

static int setup(const struct worker_job *job, struct error *err)
{
	int r = enter(job, err);

	if (r)
		return r;
	if (job->open) {
		r = job->open(job->arg, err);
		if (r)
			return r;
	}
	r = job->memory_max ? limit_memory(job->memory_max, err) : 0;
	if (r)
		return r;
	if (!job->runs_commands)
		return sandbox__enter_client();
	/* The commands of root may write their results below another user's home directory. */
	return privilege__drop_for_exec(CAP_BIT(CAP_KILL) |
					(getuid() ? 0 : CAP_BIT(CAP_DAC_OVERRIDE)));
}

/* Makes a connection fail within two seconds if it waits for a peer that is gone. */
static void probe_peer(int fd)
{
	const int one = 1;
	int count = 0;
	socklen_t size = sizeof(count);

	if (getsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &count, &size) || count == one)
		return;
	setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &one, size);
	setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &one, size);
	setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &one, size);
	setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &one, size);
}

/* The handler of SIGURG. Descriptors are allocated from the lowest, so a long gap is their end. */
static void abort_unreachable(int sig)
{
	enum { GAP = 1024 };
	const int saved_errno = errno;

	(void)sig;
	for (int fd = 0, last = 0; fd < last + GAP; fd++) {
		struct tcp_info info = {0};
		socklen_t size = sizeof(info);

		if (!getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &size) || errno != EBADF)
			last = fd;
		if (info.tcpi_state == TCP_SYN_SENT || info.tcpi_retransmits)
			shutdown(fd, SHUT_RDWR);
		else if (info.tcpi_state == TCP_ESTABLISHED)
			probe_peer(fd);
	}
	errno = saved_errno;
}

static void handle_sigurg(void)
{
	const struct sigaction action = {.sa_handler = abort_unreachable, .sa_flags = SA_RESTART};
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, SIGURG);
	sigaction(SIGURG, &action, NULL);
	sigprocmask(SIG_UNBLOCK, &set, NULL);
}

[[noreturn]] static void worker_main(const struct worker_job *job, int status_w, pid_t parent)
{
	struct error err = {0};
	int r;

	prctl(PR_SET_TIMERSLACK, TIMER_SLACK_NS, 0, 0, 0);
	r = setup(job, &err);
	if (r && !err.msg[0])
		err__set(&err, r, "dropping privileges: %s", strerror(-r));
	/* Changing the user has cleared the parent-death signal. */
	if (process__set_death_signal(SIGKILL, parent))
		_exit(1);
	err.code = r;
	if (write(status_w, &err, sizeof(err)) != sizeof(err) || r)
		_exit(1);
	close(status_w);
	handle_sigurg();
	job->run(job->arg);
	/* _exit(), not exit(): the buffers and exit handlers belong to the parent. */
	_exit(0);
}

void worker__fail(const char *fmt, ...)
{
	char text[512];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	log_error("%s", text);
	_exit(1);
}

/* --- the caller's side ------------------------------------------------------------------------ */

static int read_status(int fd, struct error *err)
{
	struct error e;

	if (TEMP_FAILURE_RETRY(read(fd, &e, sizeof(e))) != sizeof(e))
		return err__set(err, -EIO, "its process has died");
	e.msg[sizeof(e.msg) - 1] = '\0';
	return e.code ? err__set(err, e.code, "%s", e.msg) : 0;
}

static void reset(struct worker *w)
{
	safe_close(w->pidfd);
	safe_close(w->halt.fd);
	*w = (struct worker){0};
}

/*
 * Signals stay blocked in the worker, because they and their handlers are meant for the caller.
 * Output of libraries and servers is kept away from the terminal.
 */
static pid_t spawn(const struct worker *w, const struct worker_job *job, int status_w)
{
	const struct pidns_binding b = binding_of(job);
	const int keep[] = {job->netns_fd, job->keep_fds[0], job->keep_fds[1],
			    w->halt.fd,	   status_w,	     b.mounts_pidfd};
	const pid_t parent = b.pidns_fd ? 0 : getpid();
	pid_t pid = process__fork(&(struct fork_options){
		.flags = FORK_BLOCK_SIGNALS | FORK_NEW_SESSION | FORK_LOG | FORK_CLOSE_FDS |
			 FORK_UNMAP_BPF,
		.name = job->exempt ? WORKER_NAME_EXEMPT : WORKER_NAME,
		.death_signal = SIGKILL,
		.stdio = FORK_STDIO_STDERR_ONLY,
		.keep_fds = keep,
		.n_keep_fds = ARRAY_SIZE(keep),
		.pidns_fd = b.pidns_fd,
	});

	if (pid)
		return pid;
	if (b.mounts_pidfd > 0)
		enter_mounts(b.mounts_pidfd);
	if (b.pidns_fd)
		process__mount_proc();
	worker_main(job, status_w, parent);
}

int worker__start(struct worker *w, const struct worker_job *job, struct error *err)
{
	_cleanup_close_ int status_r = -1, status_w = -1;
	int p[2], r;

	if (pipe2(p, O_CLOEXEC) < 0)
		return err__set(err, -errno, "starting a process: %s", strerror(errno));
	status_r = p[0];
	status_w = p[1];
	*w = (struct worker){.pidfd = -1, .halt.fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
	r = w->halt.fd < 0 ? -errno : spawn(w, job, status_w);
	if (r < 0) {
		reset(w);
		return err__set(err, r, "starting a process: %m");
	}
	w->pid = r;
	w->pidfd = pidfd_open(w->pid, 0);
	if (w->pidfd < 0) {
		r = err__set(err, -errno, "starting a process: %m");
		worker__join(w, 0);
		return r;
	}
	status_w = safe_close(status_w);
	r = read_status(status_r, err);
	if (r)
		worker__join(w, 0);
	return r;
}

void worker__signal_stop(const struct worker *w)
{
	if (w->pid)
		halt__set(&w->halt);
}

bool worker__has_failed(const struct worker *w, char *buf, size_t size)
{
	siginfo_t info = {0};

	if (!w->pid || waitid(P_PID, (id_t)w->pid, &info, WEXITED | WNOHANG | WNOWAIT) < 0 ||
	    !info.si_pid || (info.si_code == CLD_EXITED && !info.si_status))
		return false;
	if (info.si_code == CLD_EXITED && info.si_status == EXIT_OUT_OF_MEMORY)
		snprintf(buf, size, "out of memory");
	else if (info.si_code == CLD_EXITED)
		snprintf(buf, size, "exit status %d", info.si_status);
	else
		snprintf(buf, size, "SIG%s", sigabbrev_np(info.si_status) ?: "?");
	return true;
}

void worker__abort_unreachable(const struct worker *w, int64_t from_ns, int64_t until_ns)
{
	for (int64_t at = from_ns; w->pid && at < until_ns && wait__for(w->pidfd, POLLIN, at) <= 0;
	     at = clock__now() + 50 * NS_PER_MS)
		kill(w->pid, SIGURG);
}

bool worker__join(struct worker *w, int64_t until_ns)
{
	int status = 0;

	if (!w->pid)
		return true;
	halt__set(&w->halt);
	if (w->pidfd < 0 || wait__for(w->pidfd, POLLIN, until_ns) <= 0)
		kill(w->pid, SIGKILL);
	TEMP_FAILURE_RETRY(waitpid(w->pid, &status, 0));
	reset(w);
	return !status;
}

void *shared__new(size_t size)
{
	void *p = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	return memory__check(p == MAP_FAILED ? NULL : p);
}

void shared__free(void *p, size_t size)
{
	if (p)
		munmap(p, size);
}
