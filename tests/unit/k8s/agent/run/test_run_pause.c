// SPDX-License-Identifier: GPL-2.0-only
/* test_run_pause.c: a resume, or the child's own exit, while the child is being terminated. */
#include "world.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/pidfd.h>

/* After SIGTERM, it exits once EXE.go exists. */
#define EXITS_ON_GO_FILE                                                                 \
	"#!/bin/sh\n"                                                                    \
	"trap 'while [ ! -e \"$0.go\" ]; do sleep 0.01; done; kill $s; exit 130' TERM\n" \
	"sleep 100 & s=$!\n"                                                             \
	"echo '{}' > \"$9.new\" && mv \"$9.new\" \"$9\"\n"                               \
	"wait $s\n"
#define NEVER_ENDS                                         \
	"#!/bin/sh\n"                                      \
	"trap '' TERM\n"                                   \
	"echo '{}' > \"$9.new\" && mv \"$9.new\" \"$9\"\n" \
	"exec sleep 100\n"
/* Exits on its own when it receives SIGUSR1. */
#define FAILS                                                    \
	"#!/bin/sh\n"                                            \
	"trap 'kill $s; echo \"chaos: no more\"; exit 3' USR1\n" \
	"sleep 100 & s=$!\n"                                     \
	"echo '{}' > \"$9.new\" && mv \"$9.new\" \"$9\"\n"       \
	"wait $s\n"

/* A run whose child is up; returns its object. */
static json_t *begin(struct world *w, const char *exe)
{
	json_t *obj = started(w, "");

	start_run_with(w, exe, json_incref(obj));
	return obj;
}

static void put_version(struct world *w, const json_t *obj, bool paused)
{
	json_t *j = with_status(w, obj, "{}");

	if (paused)
		annotate(j, "netchaos.dev/pause");
	put_settled(w, j);
}

/* Wait until segment @n exists. Its child wakes up the event loop. */
static void wait_segment(struct world *w, unsigned int n)
{
	struct pollfd fds[RUNS_FDS_MAX];
	char path[200];

	snprintf(path, sizeof(path), "%s/" UID "/segment-%u.json", w->runs_dir, n);
	for (int i = 0; i < 200 && access(path, F_OK) < 0; i++) {
		poll(fds, runs__fds(w->runs, fds), 100);
		runs__step(w->runs);
	}
	assert_int_equal(access(path, F_OK), 0);
}

static void a_resume_while_the_child_terminates(void **state)
{
	struct world *w = *state;
	json_t *obj = begin(w, EXITS_ON_GO_FILE);
	char go[100];

	put_version(w, obj, true);
	put_version(w, obj, false);
	/* it is terminating, and no second child starts meanwhile */
	assert_int_equal(runs__count(w->runs).children, 1);
	snprintf(go, sizeof(go), "%s.go", w->exe);
	assert_int_equal(close(creat(go, 0600)), 0);
	wait_segment(w, 2);
	assert_int_equal(runs__count(w->runs).children, 1);
	json_decref(obj);
}

static void a_hanging_child_is_killed_after_a_resume(void **state)
{
	struct world *w = *state;
	json_t *obj = begin(w, NEVER_ENDS);

	put_version(w, obj, true);
	put_version(w, obj, false);
	advance_time(w, 19 * NS_PER_S);
	assert_int_equal(runs__count(w->runs).children, 1);
	write_script(w, script); /* for the next child */
	advance_time(w, 2 * NS_PER_S);
	wait_segment(w, 2);
	json_decref(obj);
}

/* The child exits on its own after it was polled, but before it is terminated. */
static json_t *end_child_first(void *arg)
{
	struct world *w = arg;
	char path[200], line[64] = "";
	struct pollfd exited = {.events = POLLIN};
	FILE *f;

	snprintf(path, sizeof(path), "%s/" UID "/pid", w->runs_dir);
	f = fopen(path, "re");
	if (!f) /* it has not started yet */
		return NULL;
	assert_non_null(fgets(line, sizeof(line), f));
	fclose(f);
	exited.fd = pidfd_open(atoi(line), 0);
	assert_int_equal(kill(atoi(line), SIGUSR1), 0);
	assert_int_equal(poll(&exited, 1, 60000), 1);
	close(exited.fd);
	return NULL;
}

static void why_a_child_ended_is_not_lost_to_a_pause(void **state)
{
	struct world *w = *state;
	static struct runs_ops test_ops; /* static, because teardown uses it if this test fails */
	json_t *obj, *paused;

	test_ops = ops;
	test_ops.exempt = end_child_first;
	w->runs->c.ops = &test_ops;
	obj = begin(w, FAILS);
	put_pod(w, "web-2", "n1", "10.1.0.6");
	paused = with_status(w, obj, "{}");
	annotate(paused, "netchaos.dev/pause");
	put(w, paused);
	advance_time(w, 0);
	wait_no_child(w);
	test_ops.exempt = get_exempt;
	settle(w);
	assert_non_null(strstr(w->events, "ProcessFailed: chaos: no more"));
	put_version(w, obj, false);
	assert_int_equal(runs__count(w->runs).children, 0);
	json_decref(obj);
}

static void a_stop_that_is_withdrawn_at_once_is_recorded(void **state)
{
	struct world *w = *state;
	json_auto_t *obj = begin(w, script);
	json_t *aborted = with_status(w, obj, "{}");
	struct sent_request *a;

	annotate(aborted, "workflow.chaos-mesh.org/abort");
	put_settled(w, aborted);
	put_version(w, obj, false);
	while ((a = find(w, "PATCH", PATH, "conditions")))
		respond(w, a, 409, NULL);
	advance_time(w, 10 * NS_PER_S);
	a = expect(w, "PATCH", PATH, "stopRequest");
	assert_string_equal(json_string_value(kube__status(a->body, "stopRequest")), "Abort");
}

UNIT_TESTS(TEST(a_stop_that_is_withdrawn_at_once_is_recorded),
	   TEST(a_resume_while_the_child_terminates),
	   TEST(a_hanging_child_is_killed_after_a_resume),
	   TEST(why_a_child_ended_is_not_lost_to_a_pause))
