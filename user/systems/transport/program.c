// SPDX-License-Identifier: GPL-2.0-only
#include "systems/transport/program.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/memory.h"
#include "lib/os/environment.h"
#include "lib/os/process.h"
#include "lib/os/wait.h"
#include "systems/transport/sock.h"

#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/wait.h>

/*
 * The parent-death signal reaches only the program, and not what it has started. But when one end
 * of a pipe is closed, the kernel signals the owner of the other. After exec, only the parent holds
 * the two ends, so its death kills our process group, whichever end is closed first.
 */
static bool arm_death_pipe(const int *ends)
{
	for (int i = 0; i < 2 && ends[i] >= 0; i++)
		if (fcntl(ends[i], F_SETOWN, -getpid()) || fcntl(ends[i], F_SETSIG, SIGKILL) ||
		    fcntl(ends[i], F_SETFL, O_ASYNC))
			return false;
	return true;
}

/* Runs in the child of a threaded process: only system calls, and glibc's execvp(), are safe. */
[[noreturn]] static void child(char *const *argv, char **env, const int *death_pipe, int report)
{
	int e;

	environ = env;
	if (arm_death_pipe(death_pipe))
		execvp(argv[0], argv);
	e = errno;
	if (write(report, &e, sizeof(e)) < 0)
		_exit(126);
	_exit(127);
}

/*
 * Returns the child's negative errno, or 0 if exec succeeded, which closes the pipe without any
 * data.
 */
static int read_exec_errno(int fd)
{
	int e = 0;

	return TEMP_FAILURE_RETRY(read(fd, &e, sizeof(e))) == sizeof(e) ? -e : 0;
}

static int open_pipe(int *ret_read, int *ret_write)
{
	int p[2];

	if (pipe2(p, O_CLOEXEC) < 0)
		return -errno;
	*ret_read = p[0];
	*ret_write = p[1];
	return 0;
}

/*
 * @err is the program's stderr: -1 for /dev/null, or STDERR_FILENO for program__start_foreground().
 */
static int start(char *const *argv, char **env, unsigned int pipes, int err, struct program *ret)
{
	_cleanup_close_ int in_r = -1, in_w = -1, out_r = -1, out_w = -1, rep_r = -1, rep_w = -1;
	_cleanup_close_ int err_r = -1, err_w = -1;
	const bool foreground = err == STDERR_FILENO;
	struct program p = PROGRAM_NONE;
	int r = open_pipe(&out_r, &out_w);

	if (r)
		return r;
	r = open_pipe(&rep_r, &rep_w);
	if (r)
		return r;
	if (pipes & PROGRAM_STDIN) {
		r = open_pipe(&in_r, &in_w);
		if (r)
			return r;
	}
	if (pipes & PROGRAM_STDERR_PIPE) {
		r = open_pipe(&err_r, &err_w);
		if (r)
			return r;
		err = err_w;
		fcntl(err_r, F_SETFL, O_NONBLOCK);
	}
	if (!foreground) {
		r = open_pipe(&p.death_pipe[0], &p.death_pipe[1]);
		if (r)
			return r;
	}
	/* If the controller dies, a program that hangs must die too. */
	p.pid = process__fork(&(struct fork_options){
		.flags = FORK_RESET_SIGNALS | (foreground ? 0 : FORK_NEW_PGRP),
		.death_signal = SIGKILL,
		.stdio = FORK_STDIO(in_r, out_w, pipes & PROGRAM_STDERR ? out_w : err),
		.failure_status = 127,
	});
	if (p.pid < 0) {
		r = p.pid;
		program__kill(&p);
		return r;
	}
	if (!p.pid)
		child(argv, env, p.death_pipe, rep_w);
	rep_w = safe_close(rep_w);
	p.pidfd = pidfd_open(p.pid, 0);
	r = p.pidfd < 0 ? -errno : read_exec_errno(rep_r);
	if (r) {
		program__kill(&p);
		return r;
	}
	p.out = TAKE_FD(out_r);
	p.err = TAKE_FD(err_r);
	p.in = TAKE_FD(in_w);
	fcntl(p.out, F_SETFL, O_NONBLOCK);
	if (p.in >= 0)
		fcntl(p.in, F_SETFL, O_NONBLOCK);
	*ret = p;
	return 0;
}

int program__start(char *const *argv, unsigned int pipes, struct program *ret)
{
	return start(argv, environment__caller(), pipes, -1, ret);
}

int program__start_foreground(char *const *argv, char **env, struct program *ret)
{
	return start(argv, env, 0, STDERR_FILENO, ret);
}

int program__kill(struct program *p)
{
	int status = 0;

	if (p->pid > 0) {
		/* The process was not reaped yet, so its pid still belongs to it. */
		kill(-p->pid, SIGKILL);
		kill(p->pid, SIGKILL);
		TEMP_FAILURE_RETRY(waitpid(p->pid, &status, 0));
	}
	safe_close(p->pidfd);
	safe_close(p->in);
	safe_close(p->out);
	safe_close(p->err);
	safe_close(p->death_pipe[0]);
	safe_close(p->death_pipe[1]);
	*p = PROGRAM_NONE;
	return status;
}

static char *read_task(pid_t pid, const char *tid, const char *name)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/task/%s/%s", pid, tid, name);
	char *text = NULL;
	size_t len;

	return file__read_at(AT_FDCWD, path, 4096, true, &text, &len) < 0 ? xstrdup("") : text;
}

int64_t program__run_delay(const struct program *p)
{
	enum { PROCESSES_MAX = 32 };
	pid_t pids[PROCESSES_MAX] = {p->pid};
	int64_t ns = 0;

	for (size_t i = 0, n = 1; i < n; i++) {
		_cleanup_free_ char *path = xasprintf("/proc/%d/task", pids[i]);
		_cleanup_closedir_ DIR *dir = opendir(path);

		for (const struct dirent *d; dir && (d = readdir(dir));) {
			_cleanup_free_ char *stat = read_task(pids[i], d->d_name, "schedstat");
			_cleanup_free_ char *children = read_task(pids[i], d->d_name, "children");

			if (*d->d_name == '.')
				continue;
			/* The fields are the time on a CPU, the time on a run queue, and the time slices. */
			ns += strtoll(strchrnul(stat, ' '), NULL, 10);
			for (char *c = children;
			     n < PROCESSES_MAX && (pids[n] = (pid_t)strtol(c, &c, 10)) > 0;)
				n++;
		}
	}
	return ns;
}

/* The default of fs.pipe-max-size. */
#define PIPE_MAX_BYTES (1 << 20)

/*
 * Read all that is in the pipe, but not all that a program may write meanwhile. Returns false at
 * the end of the stream.
 */
static bool drain(int fd, char *buf, size_t size, size_t *len)
{
	char sink[4096];

	for (ssize_t total = 0; total < PIPE_MAX_BYTES;) {
		bool keep = *len + 1 < size;
		ssize_t n =
			read(fd, keep ? buf + *len : sink, keep ? size - 1 - *len : sizeof(sink));

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			return n < 0 && errno == EAGAIN;
		if (keep)
			*len += (size_t)n;
		total += n;
	}
	return true;
}

int program__collect(const struct program *p, int64_t deadline_ns, char *buf, size_t size,
		     size_t *ret_len)
{
	struct pollfd fds[] = {{.fd = p->pidfd, .events = POLLIN},
			       {.fd = p->out, .events = POLLIN}};
	size_t len = 0;

	for (;;) {
		int64_t left = deadline_ns - clock__now();
		struct timespec ts = ns_timespec(left > 0 ? left : 0);
		int n = ppoll(fds, 2, &ts, NULL);

		if (n < 0 && errno != EINTR)
			return -errno;
		if (n > 0 && fds[1].revents && !drain(p->out, buf, size, &len))
			fds[1].fd = -1;
		/* Its children may keep the pipe open, so do not wait for the end of the stream. */
		if (n > 0 && fds[0].revents) {
			if (fds[1].fd >= 0)
				drain(p->out, buf, size, &len);
			buf[len] = '\0';
			*ret_len = len;
			return 0;
		}
		if (left <= 0)
			return -ETIMEDOUT;
	}
}
