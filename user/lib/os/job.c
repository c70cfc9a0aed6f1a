// SPDX-License-Identifier: GPL-2.0-only
#include "lib/os/job.h"

#include "lib/cleanup.h"
#include "lib/os/sandbox.h"
#include "lib/file.h"
#include "lib/log.h"
#include "lib/os/process.h"
#include "lib/text.h"

#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>

/*
 * The socket buffer is large because job__send() does not block, and a fault between 250 nodes has
 * 4 MB of counters.
 */
#define SEND_BUFFER (64 << 20)

struct job {
	pid_t pid;
	int fd;
	struct text result; /* as much of it as has arrived */
};

static void (*on_start)(void *arg, pid_t pid);
static void *on_start_arg;

void job__on_start(void (*fn)(void *arg, pid_t pid), void *arg)
{
	on_start = fn;
	on_start_arg = arg;
}

/* Errors are ignored, because the job also works at normal priority. */
static void lower_priority(int more_nice)
{
	_cleanup_close_ int fd = open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);

	(void)!write(fd, "1000", 4);
	(void)!nice(more_nice);
}

[[noreturn]] static void job_main(job_fn *fn, void *arg, const char *directory, int nice, int fd)
{
	json_t *result;

	on_start = NULL;
	signal(SIGPIPE, SIG_IGN);
	lower_priority(nice);
	if (directory ? sandbox__enter(&directory, 1) : sandbox__enter_readonly())
		_exit(1);
	result = fn(arg, fd);
	/* _exit(), not exit(): the buffers and exit handlers belong to the parent. */
	_exit(result && file__write_json(fd, result) == 0 ? 0 : 1);
}

int job__start(job_fn *fn, void *arg, const char *directory, int nice, struct job **ret)
{
	_cleanup_free_ struct job *j = xcalloc(1, sizeof(*j));
	const int buffer_size = SEND_BUFFER;
	int fds[2];

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, fds) < 0)
		return -errno;
	/* Without CAP_NET_ADMIN the buffer stays at some 200 KB. */
	setsockopt(fds[0], SOL_SOCKET, SO_SNDBUFFORCE, &buffer_size, sizeof(buffer_size));
	j->pid = process__fork(&(struct fork_options){
		.flags = FORK_RESET_SIGNALS | FORK_NEW_SESSION | FORK_LOG | FORK_CLOSE_FDS |
			 FORK_UNMAP_BPF,
		.death_signal = SIGKILL,
		/* A caller that is in a sandbox cannot open /dev/null. */
		.stdio = FORK_STDIO(STDIN_FILENO, STDERR_FILENO, STDERR_FILENO),
		.keep_fds = &fds[1],
		.n_keep_fds = 1,
	});
	if (j->pid < 0) {
		close(fds[0]);
		close(fds[1]);
		return j->pid;
	}
	if (!j->pid)
		job_main(fn, arg, directory, nice, fds[1]);
	if (on_start)
		on_start(on_start_arg, j->pid);
	close(fds[1]);
	j->fd = fds[0];
	fcntl(j->fd, F_SETFL, O_NONBLOCK);
	*ret = TAKE_PTR(j);
	return 0;
}

int job__send(struct job *j, const json_t *line)
{
	_cleanup_free_ char *text = json_dumps(line, JSON_COMPACT);
	size_t n = strlen(text) + 1;
	ssize_t sent;

	text[n - 1] = '\n'; /* in place of the NUL */
	sent = send(j->fd, text, n, MSG_NOSIGNAL | MSG_DONTWAIT);
	if (sent < 0)
		return -errno;
	return (size_t)sent == n ? 0 : -EMSGSIZE;
}

void job__close_input(struct job *j)
{
	shutdown(j->fd, SHUT_WR);
}

int job__fd(const struct job *j)
{
	return j ? j->fd : -1;
}

int job__poll(struct job *j, json_t **ret_result)
{
	char buf[16384];
	ssize_t n;

	while ((n = TEMP_FAILURE_RETRY(read(j->fd, buf, sizeof(buf)))) > 0) {
		if (j->result.n > 2 * (size_t)JOB_RESULT_MAX)
			return -EIO;
		text__put(&j->result, buf, (size_t)n);
	}
	if (n < 0)
		return errno == EAGAIN ? 0 : -EIO;
	*ret_result = json_loadb(j->result.v ?: "", j->result.n, 0, NULL);
	return *ret_result ? 1 : -EIO;
}

void job__free(struct job *j)
{
	if (!j)
		return;
	close(j->fd);
	kill(j->pid, SIGKILL);
	TEMP_FAILURE_RETRY(waitpid(j->pid, NULL, 0));
	cleanup_text(&j->result);
	free(j);
}
