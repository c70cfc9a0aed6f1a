// SPDX-License-Identifier: GPL-2.0-only
#include "run/analysis_worker.h"
#include "judge/judge.h"
#include "judge/steady.h"
#include "judge/verdict/expect.h"
#include "judge/verdict/verdict.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/os/job.h"
#include "lib/log.h"
#include "lib/os/process.h"
#include "lib/os/worker.h"
#include "record/reader/history.h"
#include "report/report.h"

#include <poll.h>
#include <string.h>
#include <sys/wait.h>

enum {
	POLL_MS = 100,
	LINES_PER_POLL = 5000, /* takes a few milliseconds */
};

enum { NONE_FIRED = -1, UNREADABLE = -2, EVALUATOR_DIED = -3 };

/* Memory shared with the worker. The controller must not trust its contents. */
struct guard_results {
	_Atomic uint64_t n; /* number of completed evaluations */
	/* Index of the first guard whose condition is true, or a value of the enum above. */
	_Atomic int fired;
	_Atomic int
		lost; /* ENODATA or ETIME if @fired is instead a guard that cannot be evaluated */
	_Atomic bool steady;	    /* judge__is_steady(), if that was asked for */
	_Atomic int64_t elapsed_ns; /* CPU time of the last evaluation */
};

struct analysis_worker {
	const struct experiment *e;
	const char *dir;
	bool no_report, checks_steady;
	int (*merge)(const char *dir, struct error *err); /* or NULL */
	struct job *job;				  /* NULL while there is no process */
	struct guard_results *results;
	uint64_t n_requested;

	/* Used only inside the process. */
	struct history_reader *reader;
	pid_t evaluator; /* the child that evaluates the guards, or 0 */
};

/* ---- in the worker process ---- */

/* The record has no counters of an active fault yet, so the summary lists them as unknown. */
static void add_counts(json_t *summary, const json_t *hits)
{
	json_t *unknown = json_object_get(summary, "unknown"), *v;
	const char *path;
	void *next;
	size_t i;

	json_array_foreach(json_object_get(summary, "faults"), i, v)
		json_object_update(v, json_array_get(hits, i));
	json_object_foreach_safe(unknown, next, path, v)
		if (strstr(path, "].hits.") || strstr(path, "].edges"))
			json_object_del(unknown, path);
}

/*
 * Reads all that has been recorded so far. With @forked, this is a child process, and the parent's
 * reader must stay usable.
 */
static int read_history(const struct analysis_worker *a, bool forked, struct history **ret,
			struct error *err)
{
	int r = 0;

	if (a->merge)
		r = a->merge(a->dir, err);
	else if (forked)
		r = history_reader__forked(a->reader, err);
	if (r < 0)
		return r;
	return a->merge ? history__load(a->dir, ret, err)
			: history_reader__finish(a->reader, ret, err);
}

/* @hits has the counts so far of each active fault, and null for the others. */
static int first_that_fires(const struct analysis_worker *a, const json_t *hits)
{
	const struct experiment *e = a->e;
	struct history *h = NULL;
	struct error err = {0};
	int lost = NONE_FIRED;
	json_t *summary;

	if (read_history(a, true, &h, &err) < 0) {
		log_warn("guards not evaluated: %s", err.msg);
		return UNREADABLE;
	}
	a->results->steady = a->checks_steady && judge__is_steady(h);
	if (!e->n_guards)
		return NONE_FIRED;
	summary = judge__summary(h);
	add_counts(summary, hits);
	for (int i = 0; i < (int)e->n_guards; i++) {
		const int r = verdict__evaluate(h, summary, e->guards[i].text, &err);

		if (r == 1) {
			a->results->lost = 0;
			return i;
		}
		if (r == -ETIME || expect__has_lost_source(e->guards[i].text, h)) {
			a->results->lost = r == -ETIME ? ETIME : ENODATA;
			lost = i;
		}
	}
	return lost;
}

static void evaluate(struct analysis_worker *a, const char *line)
{
	json_t *hits;

	a->results->fired = EVALUATOR_DIED;
	/* The sandbox forbids kill(), so the kernel must terminate it when the parent exits. */
	a->evaluator = process__fork(&(struct fork_options){.death_signal = SIGKILL});
	if (a->evaluator)
		return;
	hits = json_loads(line, 0, NULL);
	a->results->fired = first_that_fires(a, hits);
	a->results->elapsed_ns = clock__cpu();
	_exit(0);
}

static void reap_evaluator(struct analysis_worker *a)
{
	if (!a->evaluator || (a->evaluator > 0 && !waitpid(a->evaluator, NULL, WNOHANG)))
		return;
	a->evaluator = 0;
	a->results->n++;
}

static json_t *write_report(struct analysis_worker *a)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	json_t *summary = NULL;
	struct error err = {0};

	if (a->no_report)
		return json_object();
	if (read_history(a, false, &h, &err) < 0 || report__write(a->dir, h, &summary, &err) < 0)
		summary = h ? judge__summary(h) : NULL;
	return json_pack("{s:o*,s:i,s:s}", "summary", summary, "code", err.code, "error", err.msg);
}

static json_t *worker_main(void *arg, int input_fd)
{
	struct pollfd p = {.fd = input_fd, .events = POLLIN};
	_cleanup_fclose_ FILE *f = fdopen(dup(input_fd), "r");
	struct analysis_worker *a = arg;
	_cleanup_free_ char *line = NULL;
	struct error err;
	size_t size = 0;

	if (!f || (!a->merge && history_reader__open(a->dir, &a->reader, &err)))
		return NULL;
	for (;;) {
		int n = poll(&p, 1, POLL_MS);

		if (a->reader)
			history_reader__more(a->reader, LINES_PER_POLL);
		reap_evaluator(a);
		if (n <= 0)
			continue;
		if (getline(&line, &size, f) <= 0)
			break;
		evaluate(a, line);
	}
	/* An evaluation that is still merging would replace the final record. */
	if (a->merge && a->evaluator > 0)
		waitpid(a->evaluator, NULL, 0);
	return write_report(a);
}

/* ---- in the controller ---- */

struct analysis_worker *analysis_worker__new(const struct experiment *e, const char *dir,
					     bool no_report)
{
	struct analysis_worker *a = xcalloc(1, sizeof(*a));

	*a = (struct analysis_worker){.e = e, .dir = dir, .no_report = no_report};
	return a;
}

void analysis_worker__free(struct analysis_worker *a)
{
	if (a)
		analysis_worker__stop(a);
	free(a);
}

void analysis_worker__set_merge(struct analysis_worker *a,
				int (*merge)(const char *dir, struct error *err))
{
	a->merge = merge;
}

void analysis_worker__test_steady(struct analysis_worker *a)
{
	a->checks_steady = true;
}

bool analysis_worker__is_steady(const struct analysis_worker *a)
{
	return a->results->steady;
}

int analysis_worker__start(struct analysis_worker *a)
{
	int r;

	a->n_requested = 0;
	a->results = shared__new(sizeof(*a->results));
	r = job__start(worker_main, a, a->dir, 0, &a->job);
	if (r)
		analysis_worker__stop(a);
	return r;
}

void analysis_worker__stop(struct analysis_worker *a)
{
	job__free(TAKE_PTR(a->job));
	if (a->results)
		shared__free(TAKE_PTR(a->results), sizeof(*a->results));
}

bool analysis_worker__is_running(const struct analysis_worker *a)
{
	return a->job;
}

int analysis_worker__evaluate(struct analysis_worker *a, const json_t *counts)
{
	a->n_requested++;
	return job__send(a->job, counts);
}

int analysis_worker__poll(struct analysis_worker *a, int *ret_guard, int64_t *ret_elapsed_ns)
{
	json_auto_t *unused = NULL;
	int guard;

	if (job__poll(a->job, &unused))
		return -ESRCH;
	if (a->results->n < a->n_requested)
		return 0;
	guard = a->results->fired;
	if (a->n_requested && guard < NONE_FIRED)
		return guard == UNREADABLE ? -EBADMSG : -ESRCH;
	*ret_guard = guard >= 0 && (size_t)guard < a->e->n_guards ? guard : -1;
	*ret_elapsed_ns = a->results->elapsed_ns;
	if (*ret_guard < 0 || !a->results->lost)
		return 1;
	return a->results->lost == ETIME ? -ETIME : -ENODATA;
}

static json_t *await_report(struct analysis_worker *a)
{
	json_t *result = NULL;
	int r;

	job__close_input(a->job);
	do {
		poll(&(struct pollfd){.fd = job__fd(a->job), .events = POLLIN}, 1, -1);
		r = job__poll(a->job, &result);
	} while (!r);
	analysis_worker__stop(a);
	return result;
}

json_t *analysis_worker__report(struct analysis_worker *a)
{
	/* The OOM killer may have terminated the worker. A new one can read the record again. */
	json_t *result = a->job ? await_report(a) : NULL;

	if (result || analysis_worker__start(a))
		return result;
	return await_report(a);
}
