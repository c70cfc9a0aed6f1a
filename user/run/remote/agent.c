// SPDX-License-Identifier: GPL-2.0-only
#include "run/remote/agent.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/json.h"
#include "lib/os/process.h"
#include "lib/str/base64.h"
#include "run/remote/connection.h"
#include "run/remote/members.h"
#include "run/remote/package.h"
#include "run/remote/part.h"
#include "run/run.h"

#include <glob.h>
#include <libgen.h>
#include <limits.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>

#define MEMBERS_FILE "members.json"
#define RUN_DIR "run"

enum {
	RECORD_CHUNK = 48 << 10,
	RECORD_POLL_MS = 100,
	ADDRESS_SCAN_MS = 100,
	OUTPUT_MAX = 2 << 20, /* of a command, for each of its two streams */
	ARGV_MAX = 64,
	UNLOCKED_MAX_S = 60, /* from the creation of a directory until its agent has locked it */
};

struct ssh_agent {
	const struct ssh_agent_options *opts;
	struct channel *coordinator;
	int64_t received_ns;

	char *dir;   /* NULL until it is known to be ours */
	int lock_fd; /* locks @dir, so that no other agent fetches or removes it */
	json_t *request, *members;
	json_t *addresses; /* of this machine, as the coordinator knows them */
	int64_t next_scan_ns;
	struct experiment *e;
	bool keep_record; /* the record has not been delivered */

	struct channel *part; /* NULL unless the run's process is alive */
	pid_t pid;
	int record_fd;
	int64_t next_mark_ns; /* when "recorded" is due */
	json_t *ended;	      /* sent after the whole record */
	bool ended_sent;      /* "ended" has been sent */
};

static void end_with_error(struct ssh_agent *a, int r, const struct error *err)
{
	json_decref(a->ended);
	a->ended = json_pack("{s:i,s:o}", "exit", r == -EINVAL ? EXIT_USAGE : EXIT_RUNTIME, "error",
			     part__string(err->msg));
}

/* ---- the directory ---- */

static bool is_id(const char *id)
{
	return *id && !id[strspn(id, "0123456789abcdef-")];
}

static int directory_path(const json_t *request, char **ret, struct error *err)
{
	const char *id = json__text(request, "id", "");

	if (!is_id(id))
		return err__set(err, -EPROTO, "`%.64s` is not the id of a record", id);
	*ret = xasprintf(AGENT_DIR_PREFIX "%s", id);
	return 0;
}

/* Returns a descriptor that holds the lock of a directory, unless an agent is using it. */
static int lock_directory(const char *path, struct error *err)
{
	_cleanup_close_ int fd = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	struct stat st;

	/* Any user can create a directory of this name after ours is gone. */
	if (fd < 0 || fstat(fd, &st) < 0 || st.st_uid != geteuid())
		return err__set(err, -ENOENT, "there is no record in `%s`", path);
	if (flock(fd, LOCK_EX | LOCK_NB) < 0 && errno == EWOULDBLOCK)
		return err__set(
			err, -EBUSY,
			"the record in `%s` is in use; try again when the run has ended there, or a minute after its connection broke",
			path);
	return TAKE_FD(fd);
}

/* Makes *@path the directory of this agent, unless it is that of another one. */
static int take_directory(struct ssh_agent *a, char **path, struct error *err)
{
	const int fd = lock_directory(*path, err);

	if (fd < 0)
		return fd;
	a->dir = TAKE_PTR(*path);
	a->lock_fd = fd;
	return 0;
}

static bool is_new(const char *path)
{
	_cleanup_free_ char *members = xasprintf("%s/" MEMBERS_FILE, path);
	struct stat st;

	return access(members, F_OK) < 0 && !stat(path, &st) &&
	       llabs(clock__realtime() / NS_PER_S - st.st_mtime) < UNLOCKED_MAX_S;
}

void ssh_agent__clear(void (*report)(const char *path, bool removed))
{
	glob_t found;

	if (glob(AGENT_DIR_PREFIX "*", 0, NULL, &found))
		return;
	for (size_t i = 0; i < found.gl_pathc; i++) {
		const char *path = found.gl_pathv[i], *id = path + strlen(AGENT_DIR_PREFIX);
		_cleanup_close_ int fd =
			!is_id(id) || is_new(path) ? -1 : lock_directory(path, NULL);
		struct stat st;
		bool has_record;

		if (fd < 0)
			continue;
		has_record = !fstatat(fd, RUN_DIR "/events.jsonl", &st, 0) && st.st_size;
		if (!has_record)
			run_dir__remove(path);
		report(path, !has_record);
	}
	globfree(&found);
}

static int create_directory(struct ssh_agent *a, const json_t *request, struct error *err)
{
	_cleanup_free_ char *path = NULL;
	int r = directory_path(request, &path, err);

	if (r)
		return r;
	if (mkdir(path, 0700) < 0)
		return err__set(err, -errno, "cannot create `%s`: %m", path);
	return take_directory(a, &path, err);
}

static int write_members(const struct ssh_agent *a, struct error *err)
{
	_cleanup_close_ int dir = open(a->dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	int r = dir < 0 ? -errno : file__replace_json(dir, MEMBERS_FILE, 0600, a->members);

	return r ? err__set(err, r, "cannot write into `%s`: %m", a->dir) : 0;
}

/* The coordinator evaluates the guards, so it must know how far its copy of the record lags. */
static void mark_record(struct ssh_agent *a)
{
	const int64_t now = clock__now();

	if (!a->part || !a->keep_record || now < a->next_mark_ns)
		return;
	a->next_mark_ns = now + RECORD_POLL_MS * NS_PER_MS;
	channel__send(a->coordinator, "recorded",
		      json_pack("{s:I}", "monotonic_ns", (json_int_t)now));
}

/* Returns true if all that has been recorded so far is on its way. */
static bool send_record(struct ssh_agent *a)
{
	static char chunk[RECORD_CHUNK], text[BASE64_SIZE(RECORD_CHUNK)];

	if (a->record_fd < 0 && a->keep_record) {
		_cleanup_free_ char *path = xasprintf("%s/" RUN_DIR "/events.jsonl", a->dir);

		a->record_fd = open(path, O_RDONLY | O_CLOEXEC);
	}
	while (channel__flush(a->coordinator) < CHANNEL_BACKLOG) {
		ssize_t n = a->record_fd < 0 ? 0 : read(a->record_fd, chunk, sizeof(chunk));

		if (n <= 0) {
			mark_record(a);
			return true;
		}
		channel__send(a->coordinator, "record",
			      json_pack("{s:s}", "data", base64__encode(text, chunk, (size_t)n)));
	}
	return false;
}

static void send_output(struct ssh_agent *a, const char *path)
{
	const char *file = strrchr(path, '/') + 1;
	_cleanup_close_ int fd = open(path, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
	const off_t size = fd < 0 ? 0 : lseek(fd, 0, SEEK_END);
	_cleanup_free_ char *data = xmalloc(OUTPUT_MAX), *text = xmalloc(BASE64_SIZE(OUTPUT_MAX));
	const ssize_t n =
		size <= 0 ? 0
			  : pread(fd, data, OUTPUT_MAX, size > OUTPUT_MAX ? size - OUTPUT_MAX : 0);

	if (n > 0)
		channel__send(a->coordinator, "output",
			      json_pack("{s:s%,s:s}", "workload", file,
					strlen(file) - strlen(".log"), "data",
					base64__encode(text, data, (size_t)n)));
}

/* Sends the end of the output of each command workload. A fetch has no experiment to list them. */
static void send_outputs(struct ssh_agent *a)
{
	_cleanup_free_ char *pattern =
		a->keep_record ? xasprintf("%s/" RUN_DIR "/workloads/*.log", a->dir) : NULL;
	glob_t found;

	if (!pattern || glob(pattern, 0, NULL, &found))
		return;
	for (size_t i = 0; i < found.gl_pathc; i++)
		send_output(a, found.gl_pathv[i]);
	globfree(&found);
}

/* ---- requests ---- */

static int on_prepare(struct ssh_agent *a, json_t *request, struct error *err)
{
	_cleanup_(cleanup_plan) struct plan *plan = NULL;
	json_t *inventory;
	int r;

	if (a->dir)
		return err__set(err, -EPROTO, "a second experiment");
	r = create_directory(a, request, err);
	if (r)
		return r;
	a->request = json_incref(request);
	r = package__open(json_object_get(request, "package"), json__text(request, "machine", ""),
			  a->dir, &a->e, err);
	if (r)
		return r;
	/*
	 * The coordinator evaluates the guards, since they are about the records of all machines.
	 */
	while (a->e->n_guards)
		free(a->e->guards[--a->e->n_guards].text);
	if (a->opts->precheck(a->e, err))
		return -EINVAL;
	r = plan__build(a->e, NULL, NULL, &plan, err);
	if (r)
		return r;
	inventory = inventory__take(plan->selection, a->opts->ssh_connection);
	a->addresses = json_incref(json_object_get(inventory, "addresses"));
	channel__send(a->coordinator, "inventory", inventory);
	return 0;
}

static int accept_members(struct ssh_agent *a, json_t *members, struct error *err)
{
	if (!a->e || a->members)
		return err__set(err, -EPROTO, "members out of order");
	a->members = json_incref(members);
	return write_members(a, err);
}

static int on_check(struct ssh_agent *a, json_t *members, struct error *err)
{
	_cleanup_(cleanup_plan) struct plan *plan = NULL;
	_cleanup_free_ char *path = NULL;
	int r = accept_members(a, members, err);

	if (r)
		return r;
	path = xasprintf("%s/" MEMBERS_FILE, a->dir);
	r = plan__build(a->e, NULL, path, &plan, err);
	if (r)
		return r;
	r = dataplane__check(&plan->dp, err);
	if (r)
		return r;
	a->ended =
		json_pack("{s:i,s:o}", "exit", EXIT_PASS, "description", a->opts->describe(plan));
	return 0;
}

[[noreturn]] static void run_part(const struct ssh_agent *a, int fd)
{
	_cleanup_free_ char *members = xasprintf("%s/" MEMBERS_FILE, a->dir),
			    *out = xasprintf("%s/" RUN_DIR, a->dir);

	part__run(a->e,
		  &(struct run_options){
			  .out = out,
			  .no_dir = !json_is_true(json_object_get(a->request, "record")),
			  .members = members,
			  .mode = (enum dp_attach_mode)json__integer(a->request, "attach", 0),
			  .queue = (enum dp_queue_mode)json__integer(a->request, "queue", 0),
			  .rcu = (enum dp_rcu_mode)json__integer(a->request, "rcu", 0),
			  .stop = a->opts->stop,
			  .wake_fd = a->opts->wake_fd,
		  },
		  (uint64_t)json__integer(a->request, "run_number", 1), fd);
	_exit(0);
}

static int on_members(struct ssh_agent *a, json_t *members, struct error *err)
{
	int fds[2], r = accept_members(a, members, err);

	if (r)
		return r;
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, fds) < 0)
		return err__set(err, -errno, "cannot create a socket: %m");
	/* The child keeps the signal handlers, which set the flag that a run watches. */
	a->pid = process__fork(&(struct fork_options){
		.flags = FORK_CLOSE_FDS,
		.death_signal = SIGTERM,
		.stdio = FORK_STDIO_NULL,
		.keep_fds = (const int[]){fds[1], a->opts->wake_fd},
		.n_keep_fds = 2,
	});
	if (!a->pid)
		run_part(a, fds[1]);
	close(fds[1]);
	if (a->pid < 0) {
		close(fds[0]);
		return err__set(err, a->pid, "cannot start a process: %m");
	}
	a->part = channel__new(fds[0], fds[0]);
	return 0;
}

/* The run reads its start, the results of steps and new addresses from the members file. */
static int on_start(struct ssh_agent *a, json_t *fields, struct error *err)
{
	if (!a->part)
		return 0;
	a->keep_record = json_is_true(json_object_get(a->request, "record"));
	json_object_update(a->members, fields);
	return write_members(a, err);
}

static int on_fetch(struct ssh_agent *a, json_t *request, struct error *err)
{
	_cleanup_free_ char *path = NULL;
	int r = a->dir ? err__set(err, -EPROTO, "a second experiment")
		       : directory_path(request, &path, err);

	if (r)
		return r;
	r = take_directory(a, &path, err);
	if (r)
		return r;
	a->keep_record = true;
	a->ended = json_pack("{s:i}", "exit", EXIT_PASS);
	return 0;
}

static json_t *output_of(int fd)
{
	_cleanup_free_ char *text = xcalloc(1, OUTPUT_MAX + 1);

	return pread(fd, text, OUTPUT_MAX, 0) < 0 ? json_string("") : part__string(text);
}

static int on_execute(struct ssh_agent *a, json_t *request, struct error *err)
{
	_cleanup_close_ int out = memfd_create("stdout", MFD_CLOEXEC),
			    errors = memfd_create("stderr", MFD_CLOEXEC);
	const json_t *args = json_object_get(request, "argv");
	const char *argv[ARGV_MAX + 2] = {"chaos"};
	int status = 0;
	pid_t pid;

	if (out < 0 || errors < 0)
		return err__set(err, -errno, "cannot create a file: %m");
	for (size_t i = 0; i < ARGV_MAX; i++)
		argv[i + 1] = json_string_value(json_array_get(args, i));
	pid = process__fork(&(struct fork_options){
		.flags = FORK_RESET_SIGNALS | FORK_CLOSE_FDS,
		.stdio = FORK_STDIO(FORK_DEV_NULL, out, errors),
	});
	if (pid < 0)
		return err__set(err, pid, "cannot start a process: %m");
	if (!pid) {
		execv("/proc/self/exe", (char *const *)argv);
		_exit(EXIT_RUNTIME);
	}
	TEMP_FAILURE_RETRY(waitpid(pid, &status, 0));
	a->ended = json_pack("{s:i,s:o,s:o}", "exit",
			     WIFEXITED(status) ? WEXITSTATUS(status) : EXIT_RUNTIME, "stdout",
			     output_of(out), "stderr", output_of(errors));
	return 0;
}

static int on_request(struct ssh_agent *a, json_t *m, struct error *err)
{
	if (message__is(m, "ping"))
		channel__send(a->coordinator, "pong",
			      json_pack("{s:I,s:I}", "monotonic_ns", (json_int_t)clock__now(),
					"realtime_ns", (json_int_t)clock__realtime()));
	else if (message__is(m, "view") && a->part && channel__flush(a->part) < CHANNEL_BACKLOG)
		channel__send(a->part, "view", json_incref(m));
	else if (message__is(m, "stop") && a->part)
		kill(a->pid, SIGTERM);
	else if (message__is(m, "remove"))
		a->keep_record = false;
	else if (message__is(m, "start") || message__is(m, "steps") || message__is(m, "moved"))
		return on_start(a, m, err);
	else if (a->ended || a->ended_sent)
		return 0;
	else if (message__is(m, "prepare"))
		return on_prepare(a, m, err);
	else if (message__is(m, "members"))
		return on_members(a, m, err);
	else if (message__is(m, "check"))
		return on_check(a, m, err);
	else if (message__is(m, "fetch"))
		return on_fetch(a, m, err);
	else if (message__is(m, "execute"))
		return on_execute(a, m, err);
	return 0;
}

/* ---- the event loop ---- */

/* Returns false if the coordinator is gone. */
static bool serve_coordinator(struct ssh_agent *a)
{
	for (;;) {
		json_auto_t *m = NULL;
		struct error err = {0};
		int r = channel__receive(a->coordinator, &m);

		if (channel__last_read(a->coordinator) > a->received_ns)
			a->received_ns = channel__last_read(a->coordinator);
		if (r <= 0)
			return !r && clock__now() - a->received_ns < CONNECTION_TIMEOUT_NS;
		r = on_request(a, m, &err);
		a->received_ns = clock__now();
		if (r && a->part)
			kill(a->pid, SIGTERM);
		if (r)
			end_with_error(a, r, &err);
	}
}

/* Closing the channel ends the run, if that has not happened yet. */
static void reap_part(struct ssh_agent *a)
{
	struct error err = {0};
	int status = 0;

	channel__free(TAKE_PTR(a->part));
	TEMP_FAILURE_RETRY(waitpid(a->pid, &status, 0));
	if (a->ended)
		return;
	err__set(&err, -EIO, "the process of the run has died (%s)",
		 WIFSIGNALED(status) ? strsignal(WTERMSIG(status)) : "it has exited");
	end_with_error(a, -EIO, &err);
}

static void serve_part(struct ssh_agent *a)
{
	while (a->part) {
		json_auto_t *m = NULL;
		int r = channel__receive(a->part, &m);

		if (r < 0)
			reap_part(a);
		if (r <= 0)
			return;
		if (message__is(m, "ended"))
			a->ended = a->ended ?: json_incref(m);
		/* A status that cannot be sent now is soon replaced by the next one. */
		else if (!message__is(m, "status") ||
			 channel__flush(a->coordinator) < 2 * (size_t)CHANNEL_BACKLOG)
			channel__send(a->coordinator, json__text(m, "type", ""), json_incref(m));
	}
}

/* The other machines apply faults by address, so they must learn when one moves, as with VRRP. */
static void report_addresses(struct ssh_agent *a)
{
	json_auto_t *now = NULL;

	if (!a->part || !json_object_get(a->members, "start_ns") || clock__now() < a->next_scan_ns)
		return;
	a->next_scan_ns = clock__now() + ADDRESS_SCAN_MS * NS_PER_MS;
	now = inventory__addresses(a->opts->ssh_connection);
	if (json_equal(now, a->addresses))
		return;
	json_decref(a->addresses);
	a->addresses = json_incref(now);
	channel__send(a->coordinator, "addresses", json_pack("{s:O}", "addresses", now));
}

static void wait_for_input(struct ssh_agent *a)
{
	struct pollfd fds[2 * CHANNEL_FDS];
	bool ready = channel__poll_fds(a->coordinator, fds);

	if (a->part) {
		channel__flush(a->part);
		ready |= channel__poll_fds(a->part, fds + CHANNEL_FDS);
	}
	if (!ready)
		poll(fds, a->part ? ARRAY_SIZE(fds) : CHANNEL_FDS, RECORD_POLL_MS);
}

/* The process keeps running after the unlink, so no copy is left even after a power loss. */
static void remove_executable(void)
{
	char path[PATH_MAX];

	if (file__read_link(AT_FDCWD, "/proc/self/exe", path, sizeof(path)) > 0 && !unlink(path))
		rmdir(dirname(path));
}

void ssh_agent__serve(const struct ssh_agent_options *opts)
{
	struct ssh_agent a = {
		.opts = opts, .record_fd = -1, .lock_fd = -1, .received_ns = clock__now()};

	if (opts->temporary)
		remove_executable();
	a.coordinator = channel__new(fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 3),
				     fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 3));
	dup2(STDERR_FILENO, STDOUT_FILENO);
	channel__send(a.coordinator, "hello", json_pack("{s:s}", "version", CHAOS_VERSION));
	while (!*opts->stop && serve_coordinator(&a)) {
		serve_part(&a);
		report_addresses(&a);
		if (send_record(&a) && a.ended && !a.part) {
			send_outputs(&a);
			channel__send(a.coordinator, "ended", TAKE_PTR(a.ended));
			a.ended_sent = true;
		}
		wait_for_input(&a);
	}
	if (a.part)
		reap_part(&a);
	if (a.dir && !a.keep_record)
		run_dir__remove(a.dir);
	safe_close(a.lock_fd);
	channel__free(a.coordinator);
	safe_close(a.record_fd);
	experiment__free(a.e);
	json_decref(a.request);
	json_decref(a.members);
	json_decref(a.addresses);
	json_decref(a.ended);
	free(a.dir);
}
