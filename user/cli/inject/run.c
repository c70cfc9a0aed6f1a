// SPDX-License-Identifier: GPL-2.0-only
#include "cli/cli.h"
#include "cli/inject/command.h"
#include "cli/inject/experiment.h"
#include "cli/inject/run.h"
#include "cli/listen/listen.h"
#include "inject/datapath/maps.h"
#include "inject/faults/ptrace_stop.h"
#include "lib/hits.h"
#include "lib/json.h"
#include "lib/os/process.h"
#include "run/registry.h"

#include <fcntl.h>
#include <string.h>
#include <sys/wait.h>

/* Print the counters in @o or in its `hits`: "12 matched, 3 dropped", "12 matched, none hit". */
static void print_counts(const json_t *o)
{
	const json_t *hits = json_object_get(o, "hits");
	json_int_t matched = json__integer(o, "matched", 0);
	bool any = false;

	printf("%lld matched", (long long)matched);
	for (size_t i = 0; i < HITS; i++) {
		json_int_t n = json__integer(hits ?: o, hit_names[i], 0);

		if (n)
			printf(", %lld %s", (long long)n, hit_names[i]);
		any |= n != 0;
	}
	printf("%s\n", matched && !any ? ", none hit" : "");
}

static void print_hits(const json_t *faults)
{
	json_t *f, *e;
	size_t i, j;

	json_array_foreach(faults, i, f) {
		json_int_t n = json__integer(f, "processes", 0);

		printf("%s: ", json__text(f, "name", NULL));
		if (json_object_get(f, "processes")) {
			printf("%lld process%s\n", (long long)n, n == 1 ? "" : "es");
			continue;
		}
		printf("packets: ");
		print_counts(f);
		json_array_foreach(json_object_get(f, "edges"), j, e) {
			printf("  %s -> %s: ", json__text(e, "from", NULL),
			       json__text(e, "to", NULL));
			print_counts(e);
		}
	}
}

/* As in a verdict, a matched packet counts even if it stays within a rate. */
static bool matched_without_hit(const struct experiment *e, const json_t *fault)
{
	const json_t *hits = json_object_get(fault, "hits");

	for (size_t i = 0; i < HITS; i++)
		if (json__integer(hits, hit_names[i], 0))
			return false;
	return hits && json__integer(fault, "matched", 0) && e->faults[0].types & ~CHAOS_BIT_RATE;
}

static bool hit_nothing(const struct experiment *e, const json_t *faults)
{
	json_t *f;
	size_t i;

	json_array_foreach(faults, i, f)
		if (!cli__hit_nothing(f) && !matched_without_hit(e, f))
			return false;
	return true;
}

static void warn_no_match(const struct experiment *e, const struct inject_run *run)
{
	const char *why = cli__format_no_match(run->no_match, e->faults[0].name);

	/* A command has not opened its connections yet. */
	if (why && !run->allow_idle && !cli_quiet && !run->command)
		fprintf(stderr, "chaos: this may hit nothing: %s\n", why);
}

/* Without the progress lines, nothing else shows them. The impairment has a message of its own. */
static void print_warnings(const struct run_result *res)
{
	const json_t *x;
	size_t i;

	json_array_foreach(res->warnings, i, x)
		if (strcmp(json_string_value(x), res->impairment ?: "") != 0)
			fprintf(stderr, "chaos: warning: %s\n", json_string_value(x));
}

static int execute(const struct experiment *e, struct run_options *opts,
		   const struct inject_run *run, bool detached)
{
	struct no_match_diagnosis no_match = {.e = e};
	struct run_result res = {0};
	struct error err = {0};
	int status;

	/* Nobody would read the diagnosis of a detached run, and `chaos stop` would wait for it. */
	if (!run->allow_idle && !detached) {
		opts->ended = cli__diagnose_no_match;
		opts->ended_arg = &no_match;
	}
	opts->no_dir = !opts->out;
	opts->last = true;
	status = listen__execute(run->listen, e, opts, &res, &err);
	if (err.msg[0]) {
		inject__translate_errors(run->text, run->labels, &err);
		cli__fail(status, &err);
	}
	if ((run->command || run->json) && !cli_quiet)
		print_warnings(&res);
	if (run->json && res.faults)
		cli__print_json(res.faults);
	else if (res.faults && !cli_quiet)
		print_hits(res.faults);
	if (status == EXIT_RUNTIME && e->has_ssh && res.faults && !cli_quiet)
		fputs("chaos: the counts may be too low, since not every machine may have reported them\n",
		      stderr);
	if (status == EXIT_INTERRUPTED && run->command && !inject_command__has_exited(run->command))
		fprintf(stderr, "chaos: the fault was stopped before the command had ended\n");
	else if (status == EXIT_INTERRUPTED && (run->endless || run->command))
		status = EXIT_PASS;
	else if (status <= EXIT_EXPECTATION && run->command && run->command->gate >= 0)
		status = cli__error(
			EXIT_RUNTIME,
			"the command was not run: the fault had ended before it could start; give a longer --for, or leave it out");
	else if (status <= EXIT_EXPECTATION && run->command &&
		 !inject_command__has_exited(run->command))
		fprintf(stderr,
			"chaos: the fault has ended, and the command continues without it\n");
	if (status == EXIT_EXPECTATION) /* the experiment has no expectations */
		status = EXIT_PASS;
	if (status == EXIT_PASS && !run->allow_idle && res.faults && hit_nothing(e, res.faults)) {
		/* An impairment is the better explanation, and is printed below. */
		if (res.impairment)
			fputs("chaos: nothing was hit\n", stderr);
		else if (matched_without_hit(e, json_array_get(res.faults, 0)))
			fputs("chaos: nothing was hit: the fault matched packets, but affected none; make it stronger or longer, or send more traffic\n",
			      stderr);
		else
			cli__report_no_match("nothing was hit", run->command ? NULL : run->no_match,
					     no_match.reasons, e->faults[0].name);
		if (run->from_command && !res.impairment &&
		    !matched_without_hit(e, json_array_get(res.faults, 0)))
			fputs("chaos: without --from, the fault applies only to the command's own packets; if a service makes the call, select it with --from\n",
			      stderr);
		status = run->endless ? EXIT_PASS : EXIT_EXPECTATION;
	}
	if (res.impairment) {
		fprintf(stderr, "chaos: the faults were not applied as requested: %s\n",
			res.impairment);
		if (status == EXIT_PASS && !run->endless)
			status = EXIT_EXPECTATION;
	}
	if (run->listen && res.dir && !cli_quiet)
		fprintf(stderr, "chaos: the run directory is %s\n", res.dir);
	json_decref(no_match.reasons);
	run_result__reset(&res);
	return status;
}

static void on_command_tick(void *command, const json_t *status)
{
	const json_t *fault = json_array_get(json_object_get(status, "faults"), 0);

	if (json_is_true(json_object_get(fault, "active")))
		inject_command__release(command);
	inject_command__await_parent(command);
	/* The parent sends the same signal at once, unless it is stopped. */
	if (inject_command__has_exited(command))
		raise(SIGTERM);
}

int inject__run(const struct experiment *e, struct run_options *opts, const struct inject_run *run)
{
	/* The terminal belongs to the command. */
	struct progress *progress = progress__new(cli_quiet || run->json || run->command);
	int status;

	opts->stop = cli__catch_signals(&opts->wake_fd);
	warn_no_match(e, run);
	progress__attach(progress, &opts->ui);
	if (run->command)
		opts->ui = (struct run_ui){.tick = on_command_tick, .arg = run->command};
	status = execute(e, opts, run, false);
	progress__free(progress);
	return status;
}

/*
 * Once the fault is active, send the name of the run to the waiting parent and detach from the
 * terminal.
 */
static void on_tick(void *arg, const json_t *status)
{
	const json_t *fault = json_array_get(json_object_get(status, "faults"), 0);
	const char *id = json__text(status, "id", NULL);
	int *parent_fd = arg, null;

	if (*parent_fd < 0 || !json_is_true(json_object_get(fault, "active")))
		return;
	dprintf(*parent_fd, "%s\n", id);
	safe_close(*parent_fd);
	*parent_fd = -1;
	setsid();
	null = open("/dev/null", O_RDWR | O_CLOEXEC);
	for (int fd = STDIN_FILENO; null >= 0 && fd <= STDERR_FILENO; fd++)
		dup2(null, fd);
	safe_close(null);
}

static bool has_same_name(const struct registry_entry *old, const struct experiment *e)
{
	return old->alive && old->owner.uid == geteuid() &&
	       !strcmp(json__text(old->info, "name", ""), e->name) &&
	       !strcmp(json__text(old->info, "file", ""), e->file);
}

/*
 * Stops the earlier runs of `chaos inject` that have the name of @e, whose run @id is already
 * active, or NULL if it is yet to start. Of two runs that replace a third at the same time, the
 * later one remains.
 */
static int stop_runs_of_same_name(const struct experiment *e, const char *id)
{
	struct registry_entry *list = NULL;
	size_t n = 0, own = 0;
	int status = EXIT_PASS;

	if (cli__list_runs(&list, &n))
		return EXIT_RUNTIME;
	while (own < n &&
	       (!id || list[own].owner.uid != geteuid() || strcmp(list[own].id, id) != 0))
		own++;
	for (size_t i = 0; i < own && (own < n || !id); i++) {
		const struct registry_entry *old = &list[i];
		json_auto_t *last = NULL;
		struct error err = {0};

		if (!has_same_name(old, e))
			continue;
		if (registry__stop(old, &last, &err))
			status =
				cli__error(EXIT_RUNTIME, "the earlier `%s` is still active too: %s",
					   e->name, err.msg);
	}
	registry__free_list(list, n);
	return status;
}

/* Returns the process of the latest run that has the name of @e, or 0. */
static pid_t find_predecessor(const struct experiment *e)
{
	struct registry_entry *list = NULL;
	size_t n = 0;
	pid_t pid = 0;

	if (registry__list(&list, &n))
		return 0;
	for (size_t i = 0; i < n; i++)
		if (has_same_name(&list[i], e))
			pid = registry__pid(list[i].info);
	registry__free_list(list, n);
	return pid;
}

static void warn_of_gap(const char *text)
{
	if (!cli_quiet)
		fprintf(stderr, "chaos: warning: %s\n", text);
}

/* Continues with the paused processes and the byte counts of the fault that @e replaces, if any. */
static int take_over(const struct experiment *e, struct run_options *opts)
{
	const struct fault *f = &e->faults[0];
	const pid_t old = find_predecessor(e);
	const bool shares_pauses = ptrace_stop__share(old) && !e->has_ssh;
	const int streams = old && f->match.after ? dp_maps__open_streams(old) : -1;

	if (!old)
		return EXIT_PASS;
	if (*f->match.sni)
		warn_of_gap(
			"connections that are open now have no fault any more, because --sni matches only their ClientHello; select them by --port to change a fault without a gap");
	else if (f->match.after && streams < 0)
		warn_of_gap(
			"connections that are open now have no fault until they have sent the bytes of --after, because the earlier fault has not counted them on this machine");
	opts->streams_fd = streams < 0 ? 0 : streams;
	if (!(f->types & 1U << FAULT_PAUSE) || shares_pauses)
		return EXIT_PASS;
	/* A process can have only one tracer. */
	warn_of_gap(
		"the earlier fault ends before this pause begins, so the processes run in between, for up to a few seconds; for one long pause, give a long --for and end it with `chaos stop`");
	return stop_runs_of_same_name(e, NULL);
}

/*
 * The caller may wait for the end of a pipe that it has passed on, or have a lock on a file. The
 * descriptors of chaos itself are all close-on-exec.
 */
static void close_inherited_fds(void)
{
	_cleanup_closedir_ DIR *d = opendir("/proc/self/fd");

	for (const struct dirent *e; d && (e = readdir(d));) {
		const int fd = (int)strtol(e->d_name, NULL, 10);

		if (fd > STDERR_FILENO && !(fcntl(fd, F_GETFD) & FD_CLOEXEC))
			close(fd);
	}
}

int inject__detach(const struct experiment *e, struct run_options *opts,
		   const struct inject_run *run)
{
	char id[256];
	int fds[2], status = 0;
	ssize_t n;
	pid_t pid;

	warn_no_match(e, run);
	fflush(stdout);
	pid = pipe2(fds, O_CLOEXEC) < 0 ? -errno : process__fork(&(struct fork_options){0});
	if (pid < 0)
		return cli__error(EXIT_RUNTIME, "--detach: %s", strerror(-pid));
	if (!pid) {
		safe_close(fds[0]);
		close_inherited_fds();
		if (run->named && take_over(e, opts))
			_exit(EXIT_RUNTIME);
		opts->stop = cli__catch_signals(&opts->wake_fd);
		cli_quiet = true;
		opts->ui = (struct run_ui){.tick = on_tick, .arg = &fds[1]};
		status = execute(e, opts, run, true);
		ptrace_stop__linger();
		_exit(status);
	}
	safe_close(fds[1]);
	n = read(fds[0], id, sizeof(id));
	safe_close(fds[0]);
	if (n > 0) {
		id[n - 1] = '\0'; /* the newline */
		signal(SIGPIPE, SIG_IGN);
		printf("%s\n", run->named ? e->name : id);
		/* A caller that sees a failure, and has no name, would not stop the fault. */
		if (fflush(stdout) && errno != EPIPE) {
			status = cli__error(
				EXIT_RUNTIME,
				"cannot write to standard output: %m; the fault was ended");
			clearerr(stdout);
			kill(pid, SIGTERM);
			waitpid(pid, NULL, 0);
			return status;
		}
		return run->named ? stop_runs_of_same_name(e, id) : EXIT_PASS;
	}
	/* The run ended before its fault became active, and has printed the reason. */
	if (waitpid(pid, &status, 0) != pid || !WIFEXITED(status))
		return EXIT_RUNTIME;
	return WEXITSTATUS(status) ?: EXIT_RUNTIME;
}
