// SPDX-License-Identifier: GPL-2.0-only
/*
 * analyst.c: the process that reads the record. It reads while the record is written, so that
 * little is left at the end. Then it writes the report. The record contains text from the servers,
 * so the controller does not read it: this process (lib/job.h) has no privileges.
 *
 * A guard ends the run when its condition holds for what was recorded until now. Guards are
 * evaluated by the code of the expectations, so the two never disagree. A condition over a value
 * that is not known yet does not hold: lost writes, for instance, are known only after the final
 * reads. In a long run an evaluation takes seconds, so a fork of the process does it.
 */
#include "run/internal.h"

#include "judge/judge.h"
#include "judge/verdict/verdict.h"
#include "record/reader/history.h"
#include "lib/job.h"
#include "lib/log.h"
#include "lib/worker.h"
#include "report/report.h"

#include <poll.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>

enum {
	LOOK_MS = 100,
	LINES_EACH_LOOK = 5000, /* some milliseconds */
	GUARDS_MS = 1000,
	COST_FACTOR = 10, /* in a long run, guards are evaluated for 1/10 of the time */
};

/* Memory shared with the process. Do not trust the numbers in it. */
struct answers {
	_Atomic uint64_t n;	 /* how often the guards were evaluated */
	_Atomic int fires;	 /* index of the first guard whose condition holds; -1: none */
	_Atomic int64_t took_ns; /* duration of the last evaluation */
};

struct analyst {
	struct job *job;
	struct answers *answers;
	uint64_t asked, heard;
	/* used only in the process: */
	const struct run *run;
	struct history_reader *reader;
	pid_t evaluating; /* 0: none */
};

/* --- the process ------------------------------------------------------------------------------ */

/* @hits: for each fault, its counts until now if it is active, else null. */
static int first_that_fires(const struct analyst *a, const json_t *hits)
{
	const struct experiment *e = a->run->e;
	struct history *h = NULL;
	struct error err = {0};
	json_t *summary, *f;
	size_t i;

	if (history_reader__forked(a->reader, &err) < 0 ||
	    history_reader__finish(a->reader, &h, &err) < 0) {
		log_warn("guards not evaluated: %s", err.msg);
		return -1;
	}
	summary = judge__summary(h);
	json_array_foreach(json_object_get(summary, "faults"), i, f)
		json_object_update(f, json_array_get(hits, i));
	for (i = 0; i < e->n_guards; i++)
		if (verdict__evaluate(h, summary, e->guards[i].text, &err) == 1)
			return (int)i;
	return -1;
}

static void evaluate(struct analyst *a, const char *line)
{
	int64_t began = clock__now();
	pid_t parent = getpid();
	json_t *hits;

	a->answers->fires = -1;
	a->evaluating = fork();
	if (a->evaluating)
		return;
	/* The parent may not kill it (lib/confine.h): the kernel does, when the parent ends. */
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (getppid() != parent)
		_exit(1);
	if (nice(10) < 0)
		log_debug("guards are evaluated at normal priority");
	hits = json_loads(line, 0, NULL);
	a->answers->fires = first_that_fires(a, hits);
	a->answers->took_ns = clock__now() - began;
	_exit(0);
}

static void look_for_answer(struct analyst *a)
{
	int status = 0;

	if (!a->evaluating || (a->evaluating > 0 && !waitpid(a->evaluating, &status, WNOHANG)))
		return;
	if (a->evaluating < 0 || status)
		log_warn("guards not evaluated: their process has died");
	a->evaluating = 0;
	a->answers->n++;
}

static json_t *report(struct analyst *a)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	json_t *summary = NULL;
	struct error err = {0};

	if (a->run->opts->no_report)
		return json_object();
	if (history_reader__finish(a->reader, &h, &err) < 0 ||
	    report__write(a->run->dir, h, &summary, &err) < 0)
		summary = h ? judge__summary(h) : NULL;
	return json_pack("{s:o*,s:i,s:s}", "summary", summary, "code", err.code, "error", err.msg);
}

static json_t *analyse(void *arg, int told)
{
	struct pollfd p = {.fd = told, .events = POLLIN};
	_cleanup_fclose_ FILE *f = fdopen(dup(told), "r");
	struct analyst *a = arg;
	_cleanup_free_ char *line = NULL;
	struct error err;
	size_t size = 0;

	if (!f || history_reader__open(a->run->dir, &a->reader, &err))
		return NULL;
	for (;;) {
		int n = poll(&p, 1, LOOK_MS);

		history_reader__more(a->reader, LINES_EACH_LOOK);
		look_for_answer(a);
		if (n <= 0)
			continue;
		if (getline(&line, &size, f) <= 0)
			break;
		evaluate(a, line);
	}
	return report(a);
}

/* --- the controller --------------------------------------------------------------------------- */

int analyst__start(struct run *run)
{
	struct analyst *a = xcalloc(1, sizeof(*a));
	int r;

	run->analyst = a;
	a->run = run;
	a->answers = shared__new(sizeof(*a->answers));
	r = job__start(analyse, a, run->dir, 0, &a->job);
	if (r)
		analyst__free(run);
	return r;
}

void analyst__free(struct run *run)
{
	struct analyst *a = run->analyst;

	if (!a)
		return;
	run->analyst = NULL;
	job__free(a->job);
	shared__free(a->answers, sizeof(*a->answers));
	free(a);
}

static json_t *await_report(struct run *run)
{
	json_t *result = NULL;
	int r;

	job__hurry(run->analyst->job);
	do {
		poll(&(struct pollfd){.fd = job__fd(run->analyst->job), .events = POLLIN}, 1, -1);
		r = job__poll(run->analyst->job, &result);
	} while (!r);
	analyst__free(run);
	return result;
}

json_t *analyst__report(struct run *run)
{
	/* The kernel may have killed it for its memory. Another one can read the record again. */
	json_t *result = run->analyst ? await_report(run) : NULL;

	if (result || analyst__start(run))
		return result;
	return await_report(run);
}

/* The record has the counts of faults that have ended. For active ones, ask the kernel. */
static json_t *active_hits(const struct run *run)
{
	json_t *a = json_array();

	for (const struct fault_state *fs = run->faults; fs->f; fs++)
		json_array_append_new(a, fs->active ? timeline__counts(run, fs) : json_null());
	return a;
}

/* Evaluate no more guards. Another process will write the report. */
static void give_up(struct run *run, const char *why)
{
	analyst__free(run);
	run__note(run, "warning", "guards are no longer evaluated: %s", why);
}

static void ask(struct run *run, int64_t now)
{
	json_auto_t *hits = active_hits(run);
	int r = job__tell(run->analyst->job, hits);

	run->next_guard_ns = now + GUARDS_MS * NS_PER_MS;
	run->analyst->asked++;
	if (r)
		give_up(run, strerror(-r));
}

static bool fire(struct run *run, const struct expectation *g, int64_t now)
{
	run__end(run, "aborted", "guard: %.400s", g->text);
	run__record(run, "guard", now,
		    json_pack("{s:s,s:s}", "expr", g->text, "text", run->end_reason));
	run__say(run, now, "%s: the run ends here", run->end_reason);
	return true;
}

bool guard__tick(struct run *run, int64_t now)
{
	struct analyst *a = run->analyst;
	json_auto_t *none = NULL;
	int64_t rest;
	int fires;

	if (!a || !run->e->n_guards)
		return false;
	if (a->answers->n < a->asked) {
		if (job__poll(a->job, &none) < 0)
			give_up(run, "their process has died");
		return false;
	}
	if (a->heard < a->asked) {
		a->heard = a->asked;
		fires = a->answers->fires;
		rest = a->answers->took_ns * COST_FACTOR;
		if (fires >= 0 && (size_t)fires < run->e->n_guards)
			return fire(run, &run->e->guards[fires], now);
		if (run->next_guard_ns < now + rest)
			run->next_guard_ns = now + rest;
	}
	if (now >= run->next_guard_ns)
		ask(run, now);
	return false;
}
