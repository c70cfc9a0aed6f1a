// SPDX-License-Identifier: GPL-2.0-only
#include "observe/command_set.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/log.h"
#include "lib/os/environment.h"
#include "lib/os/tree.h"
#include "lib/os/wait.h"
#include "lib/str/argv.h"
#include "lib/str/secret.h"
#include "observe/expand.h"
#include "observe/workload/command.h"
#include "systems/variables.h"

#include <fcntl.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>

#define CANCEL_POLL_NS (50 * NS_PER_MS)
/* How long a command has to write its results once it is interrupted. */
#define INTERRUPT_NS (10 * NS_PER_S)
/* The same if the user has stopped the run. */
#define ABORT_NS (2 * NS_PER_S)
/* Recording millions of results takes a while. */
#define RECORD_NS (600 * NS_PER_S)
#define COPY_BYTES (16 << 20)
#define SHELL_SPECIAL " \t\n\"'\\`$&|;<>()[]*?"

struct active_command {
	struct command_job job;
	struct worker worker;
	const struct instance *server; /* the instance that ${ip} refers to */
	char *results;		       /* the value of ${results} */
	char *private_dir; /* contains @results if the run directory cannot; otherwise NULL */
	int copy_fd;	   /* with @private_dir: NAME.results in the run directory */
};

struct command_set {
	const struct observer_config *cfg;
	const struct instances *instances;
	struct active_command *v;
	size_t n;
};

struct command_set *command_set__new(const struct observer_config *cfg,
				     const struct instances *instances)
{
	struct command_set *cs = xcalloc(1, sizeof(*cs));

	*cs = (struct command_set){cfg, instances,
				   xcalloc(cfg->e->n_workloads + 1, sizeof(*cs->v))};
	return cs;
}

static const char *look_up(const char *name, void *arg)
{
	const struct active_command *c = arg;

	return strcmp(name, "results") ? instance__lookup(name, (void *)c->server) : c->results;
}

/* The line is split before it is expanded, because a value may contain a space. */
static int expand_command(struct active_command *c, struct error *err)
{
	const struct command_workload *w = &c->job.workload->command;
	struct request_variables v = {.run = request_variables__new_run(),
				      .workload = c->job.workload->name,
				      .lookup = look_up,
				      .lookup_arg = c};
	char *const shell[] = {(char *)"/bin/sh", (char *)"-c", w->line};
	_cleanup_free_ char **args = NULL;
	const int n = w->sh ? (int)ARRAY_SIZE(shell) : argv__split(w->line, &args);

	if (n <= 0)
		return err__set(err, -EINVAL, "empty command or unterminated quote");
	c->job.argv = xcalloc((size_t)n + 1, sizeof(*c->job.argv));
	for (int i = 0; i < n; i++) {
		c->job.argv[i] = request_variables__expand(&v, w->sh ? shell[i] : args[i], err);
		if (!c->job.argv[i])
			return -EINVAL;
	}
	if (w->results)
		c->job.files = request_variables__expand(&v, w->results, err);
	return w->results && !c->job.files ? -EINVAL : 0;
}

/* The run directory may belong to another user, so no link in it is followed. */
static int create_file(const struct command_set *cs, const char *name, const char *suffix,
		       struct error *err)
{
	_cleanup_free_ char *path = xasprintf("%s/workloads", journal__dir(cs->cfg->journal));
	_cleanup_free_ char *file = xasprintf("%s.%s", name, suffix);
	_cleanup_close_ int dir = -1;
	int fd = -1;

	if (!mkdir(path, 0755) || errno == EEXIST)
		dir = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	if (dir >= 0) {
		unlinkat(dir, file, 0);
		fd = openat(dir, file, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
	}
	return fd < 0 ? err__set(err, -errno, "%s/%s: %s", path, file, strerror(errno)) : fd;
}

/*
 * A command may repeat a secret in its results. It then writes them outside of the run directory,
 * so that the secret never gets there, even if chaos is killed. So does a shell that would split the
 * path of the run directory; quoting is no cure, because the line may have quotes of its own.
 */
static int create_results(const struct command_set *cs, struct active_command *c, struct error *err)
{
	const char *name = c->job.workload->name, *tmp = environment__get("TMPDIR");
	const char *run_dir = journal__dir(cs->cfg->journal);
	_cleanup_close_ int fd = create_file(cs, name, "results", err), private_fd = -1;
	_cleanup_free_ char *dir = NULL;

	if (fd < 0)
		return fd;
	if (!secret__any() && !(c->job.workload->command.sh && strpbrk(run_dir, SHELL_SPECIAL))) {
		c->results = xasprintf("%s/workloads/%s.results", run_dir, name);
		return 0;
	}
	dir = xasprintf("%s/chaos-results-XXXXXX",
			tmp && *tmp == '/' && !strpbrk(tmp, SHELL_SPECIAL) ? tmp : "/tmp");
	if (!mkdtemp(dir))
		return err__set(err, -errno, "%s: %s", dir, strerror(errno));
	c->results = xasprintf("%s/%s.results", dir, name);
	c->private_dir = TAKE_PTR(dir);
	c->copy_fd = TAKE_FD(fd);
	private_fd = open(c->results, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
	return private_fd < 0 ? err__set(err, -errno, "%s: %s", c->results, strerror(errno)) : 0;
}

static int copy_redacted(const char *path, int to)
{
	_cleanup_close_ int from = -1;
	const int r = secret__redact_file(AT_FDCWD, path);
	ssize_t n;

	if (r)
		return r;
	from = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	if (from < 0)
		return -errno;
	do
		n = TEMP_FAILURE_RETRY(sendfile(to, from, NULL, COPY_BYTES));
	while (n > 0);
	return n ? -errno : 0;
}

/* Moves private results into the run directory. The command must have ended. */
static void publish_results(struct active_command *c)
{
	_cleanup_free_ char *dir = TAKE_PTR(c->private_dir);
	int r;

	if (!dir)
		return;
	r = copy_redacted(c->results, c->copy_fd);
	if (r && r != -ENOENT)
		log_warn("workload %s: cannot copy its results to the run directory: %s",
			 c->job.workload->name, strerror(-r));
	close(c->copy_fd);
	/* The command may have written more files beside its results, with the same secrets. */
	tree__remove(dir);
}

static int start_worker(struct command_set *cs, struct active_command *c, int netns_fd,
			struct error *err)
{
	const struct workload *w = c->job.workload;
	_cleanup_close_ int log_fd = create_file(cs, w->name, "log", err);

	if (log_fd < 0)
		return log_fd;
	c->job.results = c->results;
	c->job.log_fd = log_fd;
	return worker__start(
		&c->worker,
		&(struct worker_job){.netns_fd = netns_fd,
				     .keep_fds = {journal__fd(cs->cfg->journal), log_fd},
				     .runs_commands = true,
				     .run = command__run,
				     .arg = &c->job},
		err);
}

static int start_command(struct command_set *cs, const struct workload *w, struct error *err)
{
	const struct instance *p = instances__only_used(cs->instances, w, w->endpoints[0], err);
	struct journal *j = cs->cfg->journal;
	struct active_command *c;
	int r;

	if (!p)
		return -EINVAL;
	if (p->remote || instance__worker_netns(p) < 0)
		return 0;
	c = &cs->v[cs->n++];
	c->job = (struct command_job){
		.workload = w,
		.node = p->name,
		.journal = j,
		.halt = &c->worker.halt,
		.from_ns = journal__t0(j) + w->at_ns,
		.until_ns = w->for_ns ? journal__t0(j) + w->at_ns + w->for_ns : INT64_MAX,
		.shared = shared__new(sizeof(*c->job.shared)),
	};
	c->job.shared->grace_ns = INTERRUPT_NS;
	r = strstr(w->command.line, "${results}") ? create_results(cs, c, err) : 0;
	if (r)
		return r;
	c->server = w->target ? instances__only_used(cs->instances, w, w->target, err) : p;
	r = c->server ? expand_command(c, err) : -EINVAL;
	if (r)
		return r;
	return start_worker(cs, c, instance__worker_netns(p), err);
}

int command_set__start(struct command_set *cs, struct error *err)
{
	const struct experiment *e = cs->cfg->e;

	for (size_t i = 0; i < e->n_workloads && journal__dir(cs->cfg->journal); i++)
		if (e->workloads[i].command.line && start_command(cs, &e->workloads[i], err))
			return err__prefix(err, "workload %s", e->workloads[i].name);
	return 0;
}

/* Returns whether the worker of @c has exited by @until_ns. */
static bool await_exit(const struct command_set *cs, const struct active_command *c,
		       int64_t until_ns)
{
	while (c->worker.pid &&
	       wait__for(c->worker.pidfd, POLLIN, clock__now() + CANCEL_POLL_NS) <= 0)
		if (*cs->cfg->cancel || clock__now() >= until_ns)
			return false;
	return true;
}

bool command_set__finish(struct command_set *cs)
{
	struct journal *j = cs->cfg->journal;
	const int64_t end_ns = clock__now();

	for (struct active_command *c = cs->v; c < cs->v + cs->n; c++) {
		const struct workload *w = c->job.workload;

		if (!await_exit(cs, c, 0))
			journal__log(j, journal__now(j),
				     "workload %s: waiting at most %.0f s for its command to exit",
				     w->name, (double)w->timeout_ns / NS_PER_S);
		if (!await_exit(cs, c, end_ns + w->timeout_ns) && !*cs->cfg->cancel)
			worker__signal_stop(&c->worker);
	}
	for (struct active_command *c = cs->v; c < cs->v + cs->n; c++)
		await_exit(cs, c, clock__now() + INTERRUPT_NS + RECORD_NS);
	return cs->n;
}

void command_set__stop(struct command_set *cs)
{
	const int64_t until_ns = clock__now() + 2 * ABORT_NS;

	for (struct active_command *c = cs->v; c < cs->v + cs->n; c++) {
		c->job.shared->grace_ns = ABORT_NS;
		worker__signal_stop(&c->worker);
	}
	for (struct active_command *c = cs->v; c < cs->v + cs->n; c++)
		worker__join(&c->worker, until_ns);
	for (struct active_command *c = cs->v; c < cs->v + cs->n; c++)
		publish_results(c);
}

void command_set__free(struct command_set *cs)
{
	command_set__stop(cs);
	for (struct active_command *c = cs->v; c < cs->v + cs->n; c++) {
		for (size_t i = 0; c->job.argv && c->job.argv[i]; i++)
			free(c->job.argv[i]);
		free(c->job.argv);
		free(c->job.files);
		free(c->results);
		shared__free(c->job.shared, sizeof(*c->job.shared));
	}
	free(cs->v);
	free(cs);
}

bool command_set__check_failed(struct command_set *cs)
{
	char how[64];

	for (const struct active_command *c = cs->v; c < cs->v + cs->n; c++) {
		const int error = c->job.shared->exec_errno;

		if (error)
			journal__end(cs->cfg->journal, RUN_FAILED, "workload %s: cannot run %s: %s",
				     c->job.workload->name, c->job.argv[0], strerror(error));
		else if (worker__has_failed(&c->worker, how, sizeof(how)))
			journal__end(
				cs->cfg->journal, RUN_FAILED,
				"workload %s: the process that supervises its command has died: %s",
				c->job.workload->name, how);
		else
			continue;
		return true;
	}
	return false;
}

uint64_t command_set__successes(const struct command_set *cs)
{
	uint64_t n = 0;

	for (size_t i = 0; i < cs->n; i++)
		n += cs->v[i].job.shared->successes;
	return n;
}

json_t *command_set__status(const struct command_set *cs)
{
	json_t *a = json_array();

	for (const struct active_command *c = cs->v; c < cs->v + cs->n; c++) {
		const json_int_t ok = (json_int_t)c->job.shared->successes;
		const json_int_t failed = (json_int_t)c->job.shared->failures;

		if (ok || failed)
			json_array_append_new(a, json_pack("{s:s,s:I,s:I}", "workload",
							   c->job.workload->name, "ok", ok,
							   "failed", failed));
	}
	return a;
}
