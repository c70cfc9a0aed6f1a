// SPDX-License-Identifier: GPL-2.0-only
/*
 * pool.c: the local pool, in which each run is a `chaos run` process. Its output goes to DIR.log,
 * which is deleted if the run wrote a summary. With --keep-lab, the process stays for further runs.
 */
#include "explore/runner/pool.h"

#include "judge/analysis/format.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/json.h"
#include "lib/os/process.h"

#include <poll.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/socket.h>
#include <sys/wait.h>

#define PREFIX_ARGS_MAX 8

struct local_run {
	pid_t pid; /* 0: the slot is free */
	int fd;	   /* pidfd */
	int sock;  /* standard input of a process that reuses its lab, or -1 */
	unsigned int lab_runs;
	size_t id; /* of the current or the last run */
	size_t previous_id;
	char *dir; /* NULL: the run has ended, and the process waits for the next */
};

struct local_pool {
	struct pool pool;
	const char *const *chaos;
	struct local_run jobs[];
};

static void local_run__end(struct local_run *j)
{
	_cleanup_free_ char *live = j->dir ? xasprintf("%s.live", j->dir) : NULL;

	if (live)
		unlink(live);
	free(TAKE_PTR(j->dir));
}

static void local_run__reset(struct local_run *j)
{
	local_run__end(j);
	safe_close(j->fd);
	safe_close(j->sock);
	*j = (struct local_run){0};
}

static bool is_idle(const struct local_run *j)
{
	return j->pid && !j->dir;
}

/*
 * Wait until the process has exited, and free its slot. An idle one exits at the end of its input.
 */
static void reap(struct local_run *j)
{
	if (j->sock >= 0)
		shutdown(j->sock, SHUT_RDWR);
	TEMP_FAILURE_RETRY(waitpid(j->pid, NULL, 0));
	local_run__reset(j);
}

static void local_pool__free(struct pool *p)
{
	struct local_pool *local = (struct local_pool *)p;

	for (size_t i = 0; i < p->jobs; i++)
		if (local->jobs[i].pid)
			kill(local->jobs[i].pid, SIGTERM);
	for (size_t i = 0; i < p->jobs; i++)
		if (local->jobs[i].pid)
			reap(&local->jobs[i]);
	free(local);
}

static void local_pool__drop_lab(struct pool *p, size_t id)
{
	struct local_pool *local = (struct local_pool *)p;

	for (size_t i = 0; i < p->jobs; i++)
		if (is_idle(&local->jobs[i]) && local->jobs[i].id == id)
			reap(&local->jobs[i]);
}

/*
 * Start `chaos run` for @file, with its output in @log. It reuses its lab unless @sock is -1.
 * Returns its pid or a negative errno.
 */
static pid_t run(const struct local_pool *local, const char *dir, const char *file, int log,
		 int sock)
{
	const pid_t self = getpid();
	char parent[16];
	_cleanup_free_ char *live =
		local->pool.watch.event ? xasprintf("--live=%s.live", dir) : NULL;
	const char *const args[] = {"run",  "--json", "--out", dir, "--with-parent",
				    parent, file,     live,    NULL};
	char *argv[PREFIX_ARGS_MAX + ARRAY_SIZE(args) + 2] = {(char *)"chaos"};
	size_t n = 1;
	pid_t pid;

	snprintf(parent, sizeof(parent), "%d", self);
	for (size_t i = 1; local->chaos[i] && n < PREFIX_ARGS_MAX; i++)
		argv[n++] = (char *)local->chaos[i];
	for (size_t i = 0; args[i]; i++)
		argv[n++] = (char *)args[i];
	if (local->pool.until_steady)
		argv[n++] = (char *)"--until-steady";
	argv[n] = sock < 0 ? NULL : (char *)"--keep-lab";
	/* Ctrl-C in the terminal must reach only the parent, which then stops the runs in order. */
	pid = process__fork(&(struct fork_options){
		.flags = FORK_RESET_SIGNALS | FORK_NEW_PGRP,
		.death_signal = SIGTERM,
		.stdio = FORK_STDIO(sock < 0 ? FORK_DEV_NULL : sock, log, log),
		.failure_status = POOL_FAILED,
	});
	if (!pid) {
		execv(local->chaos[0], argv);
		_exit(POOL_FAILED);
	}
	return pid;
}

/* Hand the run in @dir to an idle process. Returns false if there is none. */
static bool reuse_lab(struct local_pool *local, const char *dir, size_t id)
{
	_cleanup_free_ char *request = xasprintf("%d%s", local->pool.until_steady, dir);

	for (struct local_run *j = local->jobs; j < local->jobs + local->pool.jobs; j++) {
		if (!is_idle(j))
			continue;
		if (send(j->sock, request, strlen(request), MSG_NOSIGNAL) < 0) {
			reap(j);
			continue;
		}
		j->previous_id = j->id;
		j->id = id;
		j->dir = xstrdup(dir);
		j->lab_runs++;
		return true;
	}
	return false;
}

/* If all slots have a process, end an idle one, so that there are never more labs than jobs. */
static struct local_run *free_slot(struct local_pool *local)
{
	struct local_run *j = local->jobs;

	for (size_t i = 0; i < local->pool.jobs; i++)
		if (!local->jobs[i].pid)
			return &local->jobs[i];
	while (!is_idle(j))
		j++;
	reap(j);
	return j;
}

/* Unlike the copy in a run directory, this one has the literal passwords of the experiment. */
static int write_experiment(const char *file, const char *yaml)
{
	_cleanup_close_ int fd = -1;

	unlink(file);
	fd = open(file, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	return fd < 0 ? -errno : file__write(fd, yaml);
}

static int start(struct local_pool *local, const char *dir, const char *yaml, size_t id,
		 bool shared, bool fresh, struct error *err)
{
	_cleanup_free_ char *file = xasprintf("%s.yaml", dir), *log_name = xasprintf("%s.log", dir);
	_cleanup_close_ int log = -1, parent_fd = -1, child_fd = -1;
	int pair[2] = {-1, -1}, r;
	struct local_run *j;
	pid_t pid;

	r = write_experiment(file, yaml);
	if (r < 0)
		return err__set(err, r, "cannot write %s: %s", file, strerror(-r));
	log = open(log_name, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666);
	if (log < 0)
		return err__set(err, -errno, "cannot write %s: %s", log_name, strerror(errno));
	if (!fresh && reuse_lab(local, dir, id))
		return 0;
	if (shared && socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) < 0)
		return err__set(err, -errno, "cannot start a run: %m");
	parent_fd = pair[0];
	child_fd = pair[1];
	j = free_slot(local);
	pid = run(local, dir, file, log, child_fd);
	if (pid < 0)
		return err__set(err, pid, "cannot start a run: %s", strerror(-pid));
	*j = (struct local_run){.pid = pid,
				.fd = pidfd_open(pid, 0),
				.sock = TAKE_FD(parent_fd),
				.lab_runs = shared,
				.id = id,
				.dir = xstrdup(dir)};
	return 0;
}

static int local_pool__start(struct pool *p, const char *dir, const char *yaml, size_t id,
			     struct error *err)
{
	return start((struct local_pool *)p, dir, yaml, id, false, true, err);
}

static int local_pool__start_shared(struct pool *p, const char *dir, const char *yaml, size_t id,
				    bool fresh, struct error *err)
{
	return start((struct local_pool *)p, dir, yaml, id, true, fresh, err);
}

static void finish(struct local_run *j, int status, struct pool_result *ret)
{
	_cleanup_free_ char *summary = xasprintf("%s/summary.json", j->dir),
			    *file = xasprintf("%s.yaml", j->dir),
			    *log = xasprintf("%s.log", j->dir);
	char line[sizeof(ret->message)];

	*ret = (struct pool_result){.id = j->id,
				    .status = status,
				    .lab_runs = j->lab_runs,
				    .previous_id = j->previous_id,
				    .summary = json_load_file(summary, 0, NULL)};
	if (ret->summary) {
		/* The run directory has the experiment and the messages. */
		unlink(file);
		unlink(log);
	} else {
		/* The caller adds the program name again. */
		file__last_line(log, line, sizeof(line));
		snprintf(ret->message, sizeof(ret->message), "%s",
			 strncmp(line, "chaos: ", 7) ? line : line + 7);
	}
	local_run__end(j);
}

/* Returns true with the result in @ret if the run of @j has ended. */
static bool collect(struct local_run *j, struct pool_result *ret)
{
	unsigned char byte;
	int status;

	if (j->sock >= 0 && recv(j->sock, &byte, 1, MSG_DONTWAIT) == 1) {
		finish(j, byte, ret);
		return true;
	}
	if (waitpid(j->pid, &status, WNOHANG) <= 0)
		return false;
	finish(j, WIFEXITED(status) ? WEXITSTATUS(status) : POOL_FAILED, ret);
	local_run__reset(j);
	return true;
}

static int local_pool__wait(struct pool *p, int64_t timeout_ns, int wake_fd,
			    struct pool_result *ret)
{
	struct local_pool *local = (struct local_pool *)p;
	_cleanup_free_ struct pollfd *fds = xcalloc(2 * p->jobs + 1, sizeof(*fds));
	nfds_t n = 0;

	for (const struct local_run *j = local->jobs; j < local->jobs + p->jobs; j++) {
		if (!j->dir)
			continue;
		fds[n++] = (struct pollfd){.fd = j->fd, .events = POLLIN};
		fds[n++] = (struct pollfd){.fd = j->sock, .events = POLLIN};
	}
	fds[n++] = (struct pollfd){.fd = wake_fd, .events = POLLIN};
	/* Ignore the result, because a run without a pidfd may have ended too. */
	poll(fds, n, (int)(timeout_ns / NS_PER_MS));
	for (size_t i = 0; i < p->jobs; i++)
		if (local->jobs[i].dir && collect(&local->jobs[i], ret))
			return 0;
	return -EAGAIN;
}

struct pool *pool__new(const char *const *chaos, size_t jobs)
{
	struct local_pool *local = xcalloc(1, sizeof(*local) + jobs * sizeof(local->jobs[0]));

	local->pool = (struct pool){.jobs = jobs,
				    .start = local_pool__start,
				    .start_shared = local_pool__start_shared,
				    .drop_lab = local_pool__drop_lab,
				    .wait = local_pool__wait,
				    .free = local_pool__free};
	local->chaos = chaos;
	return &local->pool;
}

static void notify(const struct pool *p, json_t *event)
{
	if (p->watch.event)
		p->watch.event(p->watch.arg, event);
	json_decref(event);
}

static void count_start(struct pool *p, const char *dir, const char *faults, size_t id)
{
	p->running++;
	notify(p, json_pack("{s:I,s:o,s:o}", "id", (json_int_t)id, "dir", json_utf8(dir), "faults",
			    json_utf8(faults)));
}

int pool__start(struct pool *p, const char *dir, const char *yaml, const char *faults, size_t id,
		struct error *err)
{
	int r = p->start(p, dir, yaml, id, err);

	if (!r)
		count_start(p, dir, faults, id);
	return r;
}

int pool__start_shared(struct pool *p, const char *dir, const char *yaml, const char *faults,
		       size_t id, bool fresh, struct error *err)
{
	int r = p->start_shared ? p->start_shared(p, dir, yaml, id, fresh, err)
				: p->start(p, dir, yaml, id, err);

	if (!r)
		count_start(p, dir, faults, id);
	return r;
}

int pool__wait(struct pool *p, int64_t timeout_ns, int wake_fd, struct pool_result *ret)
{
	int r = p->running ? p->wait(p, timeout_ns, wake_fd, ret) : -ECHILD;
	const json_t *reasons;

	if (r)
		return r;
	p->running--;
	reasons = json_object_get(ret->summary, "verdict_reasons");
	notify(p,
	       json_pack("{s:I,s:s,s:o}", "id", (json_int_t)ret->id, "verdict",
			 json__text(ret->summary, "verdict", "unknown"), "reason",
			 json_utf8(json_string_value(json_array_get(reasons, 0)) ?: ret->message)));
	return 0;
}
