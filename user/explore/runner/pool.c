// SPDX-License-Identifier: GPL-2.0-only
/*
 * pool.c: the local pool, in which each run is a `chaos run` process. Its output goes to DIR.log,
 * which is deleted if the run wrote a summary.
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
#include <sys/wait.h>

#define PREFIX_ARGS_MAX 8

struct local_run {
	pid_t pid; /* 0: the slot is free */
	int fd;	   /* pidfd */
	size_t id;
	char *dir;
};

struct local_pool {
	struct pool pool;
	const char *const *chaos;
	struct local_run jobs[];
};

static void local_run__reset(struct local_run *j)
{
	_cleanup_free_ char *live = xasprintf("%s.live", j->dir);

	unlink(live);
	safe_close(j->fd);
	free(j->dir);
	*j = (struct local_run){0};
}

static void local_pool__free(struct pool *p)
{
	struct local_pool *h = (struct local_pool *)p;

	for (size_t i = 0; i < p->jobs; i++)
		if (h->jobs[i].pid)
			kill(h->jobs[i].pid, SIGTERM);
	for (size_t i = 0; i < p->jobs; i++) {
		if (!h->jobs[i].pid)
			continue;
		TEMP_FAILURE_RETRY(waitpid(h->jobs[i].pid, NULL, 0));
		local_run__reset(&h->jobs[i]);
	}
	free(h);
}

/* Start `chaos run` for @file, with its output in @log. Returns its pid or a negative errno. */
static pid_t run(const struct local_pool *h, const char *dir, const char *file, int log)
{
	const pid_t self = getpid();
	char parent[16];
	_cleanup_free_ char *live = h->pool.watch.event ? xasprintf("--live=%s.live", dir) : NULL;
	const char *const args[] = {"run",  "--json", "--out", dir, "--with-parent",
				    parent, file,     live,    NULL};
	char *argv[PREFIX_ARGS_MAX + ARRAY_SIZE(args)] = {(char *)"chaos"};
	size_t n = 1;
	pid_t pid;

	snprintf(parent, sizeof(parent), "%d", self);
	for (size_t i = 1; h->chaos[i] && n < PREFIX_ARGS_MAX; i++)
		argv[n++] = (char *)h->chaos[i];
	for (size_t i = 0; i < ARRAY_SIZE(args); i++)
		argv[n++] = (char *)args[i];
	/* Ctrl-C in the terminal must reach only the parent, which then stops the runs in order. */
	pid = process__fork(&(struct fork_options){
		.flags = FORK_RESET_SIGNALS | FORK_NEW_PGRP,
		.death_signal = SIGTERM,
		.stdio = FORK_STDIO(FORK_DEV_NULL, log, log),
		.failure_status = POOL_FAILED,
	});
	if (!pid) {
		execv(h->chaos[0], argv);
		_exit(POOL_FAILED);
	}
	return pid;
}

static int local_pool__start(struct pool *p, const char *dir, const char *yaml, size_t id,
			     struct error *err)
{
	struct local_pool *h = (struct local_pool *)p;
	_cleanup_free_ char *file = xasprintf("%s.yaml", dir), *log_name = xasprintf("%s.log", dir),
			    *copy = xstrdup(dir);
	_cleanup_close_ int log = -1;
	struct local_run *j = h->jobs;
	pid_t pid;
	int r;

	while (j->pid)
		j++;
	unlink(file);
	r = file__create(AT_FDCWD, file, yaml);
	if (r < 0)
		return err__set(err, r, "cannot write %s: %s", file, strerror(-r));
	log = open(log_name, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666);
	if (log < 0)
		return err__set(err, -errno, "cannot write %s: %s", log_name, strerror(errno));
	pid = run(h, dir, file, log);
	if (pid < 0)
		return err__set(err, pid, "cannot start a run: %s", strerror(-pid));
	*j = (struct local_run){
		.pid = pid, .fd = pidfd_open(pid, 0), .id = id, .dir = TAKE_PTR(copy)};
	return 0;
}

static void finish(struct local_run *j, int wait_status, struct pool_result *ret)
{
	_cleanup_free_ char *summary = xasprintf("%s/summary.json", j->dir),
			    *file = xasprintf("%s.yaml", j->dir),
			    *log = xasprintf("%s.log", j->dir);
	char line[sizeof(ret->message)];

	*ret = (struct pool_result){.id = j->id,
				    .status = WIFEXITED(wait_status) ? WEXITSTATUS(wait_status)
								     : POOL_FAILED,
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
	local_run__reset(j);
}

static int local_pool__wait(struct pool *p, int64_t timeout_ns, int wake_fd,
			    struct pool_result *ret)
{
	struct local_pool *h = (struct local_pool *)p;
	_cleanup_free_ struct pollfd *fds = xcalloc(p->jobs + 1, sizeof(*fds));
	int status;

	for (size_t i = 0; i < p->jobs; i++)
		fds[i] = (struct pollfd){.fd = h->jobs[i].pid ? h->jobs[i].fd : -1,
					 .events = POLLIN};
	fds[p->jobs] = (struct pollfd){.fd = wake_fd, .events = POLLIN};
	/* Ignore the result, because a run without a pidfd may have ended too. */
	poll(fds, p->jobs + 1, (int)(timeout_ns / NS_PER_MS));
	for (size_t i = 0; i < p->jobs; i++) {
		if (!h->jobs[i].pid || waitpid(h->jobs[i].pid, &status, WNOHANG) <= 0)
			continue;
		finish(&h->jobs[i], status, ret);
		return 0;
	}
	return -EAGAIN;
}

struct pool *pool__new(const char *const *chaos, size_t jobs)
{
	struct local_pool *h = xcalloc(1, sizeof(*h) + jobs * sizeof(h->jobs[0]));

	h->pool = (struct pool){.jobs = jobs,
				.start = local_pool__start,
				.wait = local_pool__wait,
				.free = local_pool__free};
	h->chaos = chaos;
	return &h->pool;
}

static void notify(const struct pool *p, json_t *event)
{
	if (p->watch.event)
		p->watch.event(p->watch.arg, event);
	json_decref(event);
}

int pool__start(struct pool *p, const char *dir, const char *yaml, const char *faults, size_t id,
		struct error *err)
{
	int r = p->start(p, dir, yaml, id, err);

	if (r)
		return r;
	p->running++;
	notify(p, json_pack("{s:I,s:o,s:o}", "id", (json_int_t)id, "dir", json_utf8(dir), "faults",
			    json_utf8(faults)));
	return 0;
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
