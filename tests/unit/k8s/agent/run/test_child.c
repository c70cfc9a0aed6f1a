// SPDX-License-Identifier: GPL-2.0-only
/* test_child.c: a run's directory and its process. */
#include "unit/unit.h"

#include "k8s/agent/run/child.h"
#include "k8s/agent/run/work_dir.h"
#include "inject/discover/discover.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/json.h"
#include "lib/os/process.h"
#include "run/run.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

/* A stub for `chaos run`: it writes its state, then waits for SIGTERM. */
static const char script[] =
	"#!/bin/sh\n"
	"trap 'echo ended in order; exit 130' TERM\n"
	"printf '%s' \"{\\\"args\\\":\\\"$*\\\"}\" > \"$9.new\" && mv \"$9.new\" \"$9\"\n"
	"test -e crash && { echo; echo 'it broke: x'; exit 2; }\n"
	"mkdir -p \"$3\"\n"
	"sleep 100 & echo $! > \"$3/sleeper\"; wait $!\n";

static char dir[] = "/tmp/chaos-test-child-XXXXXX";
static char exe[100];
static struct launcher *launcher;

static int setup(void **state)
{
	FILE *f;

	if (!mkdtemp(dir) || chdir(dir) < 0)
		return -1;
	snprintf(exe, sizeof(exe), "%s/exe", dir);
	f = fopen(exe, "we");
	if (!f || fputs(script, f) < 0 || fchmod(fileno(f), 0700) < 0)
		return -1;
	return fclose(f) ||
	       launcher__open(&(struct launcher_config){.exe = exe, .dir = dir, .node = "n1"},
			      &launcher);
}

static int teardown(void **state)
{
	launcher__close(launcher);
	run_dir__remove(dir);
	return access(dir, F_OK) == 0 ? -1 : 0;
}

static void wait_end(struct agent_child *c)
{
	struct pollfd p = {.fd = child__fd(c), .events = POLLIN};

	assert_int_equal(poll(&p, 1, 20000), 1);
}

/* The script's sleep is not the child's, and outlives it. */
static void kill_sleeper(const char *directory, unsigned int segment)
{
	char path[200];
	FILE *f;
	int pid;

	snprintf(path, sizeof(path), "%s/segment-%u/sleeper", directory, segment);
	f = fopen(path, "re");
	if (f && fscanf(f, "%d", &pid) == 1)
		kill(pid, SIGKILL);
	if (f)
		fclose(f);
}

static json_t *wait_live(struct agent_child *c)
{
	for (int i = 0; i < 2000; i++) {
		json_t *j = child__read_state(c);

		if (j)
			return j;
		poll(&(struct pollfd){.fd = child__fd(c), .events = POLLIN}, 1, 10);
	}
	fail_msg("no live file within 20 s");
	return NULL;
}

static pid_t parent_of(const char *directory)
{
	_cleanup_free_ char *path = work_dir__path(directory, "pid");
	char line[64];

	return (pid_t)file__process_status(atoi(file__last_line(path, line, sizeof(line))),
					   "\nPPid:");
}

static void it_gets_its_options_and_exits_cleanly(void **state)
{
	struct error err = {0};
	struct agent_child *c = NULL;
	char *directory = NULL, message[100], expected[600];
	struct child_spec s = {.launcher = launcher, .uid = "u-1", .segment = 1, .start_at_ns = 77};
	json_t *live;
	int status;

	assert_int_equal(work_dir__create(dir, "u-1", &directory, &err), 0);
	s.directory = directory;
	assert_int_equal(child__start(&s, &c, &err), 0);
	live = wait_live(c);
	snprintf(
		expected, sizeof(expected),
		"run --out %s/segment-1 --start-at 77 --members %s/members.json --live "
		"%s/segment-1.json --node n1 --no-report --with-parent %d --restricted %s/experiment.yaml --agent=%s/.probes",
		directory, directory, directory, parent_of(directory), directory, dir);
	assert_string_equal(json__text(live, "args", ""), expected);
	json_decref(live);
	assert_null(child__read_state(c)); /* not changed since */
	assert_false(child__has_exited(c, &status));
	while (work_dir__segments(directory) != 1)
		usleep(10000);
	child__terminate(c, false);
	wait_end(c);
	assert_true(child__has_exited(c, &status));
	assert_int_equal(WEXITSTATUS(status), 130);
	assert_string_equal(child__last_output(c, message, sizeof(message)), "ended in order");
	kill_sleeper(directory, 1);
	child__free(c);
	free(directory);
}

static void a_crash_reports_the_last_output(void **state)
{
	struct error err = {0};
	struct agent_child *c = NULL;
	char *directory = NULL, message[100];
	struct child_spec s = {.launcher = launcher, .uid = "u-2", .segment = 1};
	int status;

	close(open("crash", O_CREAT | O_WRONLY | O_CLOEXEC, 0600));
	assert_int_equal(work_dir__create(dir, "u-2", &directory, &err), 0);
	s.directory = directory;
	assert_int_equal(child__start(&s, &c, &err), 0);
	wait_end(c);
	assert_true(child__has_exited(c, &status));
	assert_int_equal(WEXITSTATUS(status), 2);
	assert_string_equal(child__last_output(c, message, sizeof(message)), "it broke: x");
	child__free(c);
	free(directory);
	unlink("crash");
}

static void an_orphan_is_terminated(void **state)
{
	struct error err = {0};
	struct agent_child *c = NULL;
	char *directory = NULL;
	struct child_spec s = {.launcher = launcher, .uid = "u-3", .segment = 3};
	int status;

	assert_int_equal(work_dir__create(dir, "u-3", &directory, &err), 0);
	s.directory = directory;
	assert_int_equal(launcher__signal_orphan(launcher, "u-3", false), -ESRCH);
	assert_int_equal(child__start(&s, &c, &err), 0);
	json_decref(wait_live(c));
	while (work_dir__segments(directory) != 3)
		usleep(10000);
	assert_int_equal(launcher__signal_orphan(launcher, "u-3", false), 0);
	wait_end(c);
	assert_true(child__has_exited(c, &status));
	assert_int_equal(WEXITSTATUS(status), 130);
	assert_int_equal(launcher__signal_orphan(launcher, "u-3", false), -ESRCH);
	/* A reused PID: the process exists, but has a different start time. */
	assert_int_equal(work_dir__write(directory, "pid", "1 7\n", &err), 0);
	assert_int_equal(launcher__signal_orphan(launcher, "u-3", true), -ESRCH);
	kill_sleeper(directory, 3);
	child__free(c);
	free(directory);
}

/* The requests of a compromised agent, against a process that is not one of its runs. */
static void the_launcher_acts_only_on_runs(void **state)
{
	const pid_t victim = process__fork(&(struct fork_options){.death_signal = SIGKILL});
	_cleanup_free_ char *directory = NULL, *forged = NULL;
	int status;

	if (!victim)
		_exit(pause());
	forged = xasprintf("%d %llu\n", victim, (unsigned long long)discover__start_time(victim));
	assert_int_equal(work_dir__create(dir, "u-4", &directory, NULL), 0);
	assert_int_equal(work_dir__write(directory, "pid", forged, NULL), 0);
	assert_int_equal(launcher__signal_orphan(launcher, "u-4", true), -ESRCH);
	assert_int_equal(launcher__signal(launcher, victim, true), -ESRCH);
	assert_int_equal(launcher__reap(launcher, -1), -ESRCH);
	assert_int_equal(launcher__raise_oom_score(launcher, getpid()), -ESRCH);
	assert_int_equal(launcher__raise_oom_score(launcher, victim), 0);
	assert_int_equal(launcher__start(launcher, "u-4/../u-4", 1, 0, NULL), -EINVAL);
	assert_int_equal(launcher__start(launcher, "..", 1, 0, NULL), -EINVAL);
	assert_int_equal(launcher__unpin(launcher, ".."), -EINVAL);
	kill(victim, SIGUSR1);
	assert_int_equal(waitpid(victim, &status, 0), victim);
	assert_int_equal(WTERMSIG(status), SIGUSR1);
}

static void path_traversal_is_refused(void **state)
{
	struct error err = {0};
	char *directory = NULL;

	assert_int_equal(work_dir__create(dir, "..", &directory, &err), -EINVAL);
	assert_int_equal(work_dir__create(dir, "a/b", &directory, &err), -EINVAL);
	assert_int_equal(work_dir__create(dir, "", &directory, &err), -EINVAL);
	assert_null(directory);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(it_gets_its_options_and_exits_cleanly),
		cmocka_unit_test(a_crash_reports_the_last_output),
		cmocka_unit_test(an_orphan_is_terminated),
		cmocka_unit_test(the_launcher_acts_only_on_runs),
		cmocka_unit_test(path_traversal_is_refused),
	};

	return cmocka_run_group_tests(tests, setup, teardown);
}
