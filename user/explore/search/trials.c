// SPDX-License-Identifier: GPL-2.0-only
#include "explore/search/trials.h"

#include "explore/variant.h"
#include "judge/steady.h"
#include "judge/verdict/verdict.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/algo/hash.h"
#include "lib/json.h"
#include "record/events.h"
#include "record/reader/history.h"
#include "run/run.h"

#include <string.h>
#include <sys/param.h>

enum {
	ATTEMPTS = 3,
	LAB_RUNS_MAX = 10,	/* each run reads what the earlier ones have written */
	REUSE_FAILURES_MAX = 2, /* in a row */
};
#define TICK_NS NS_PER_S
#define WARMUP_STEP_NS (4 * NS_PER_S)
#define WARMUP_MAX_NS (12 * NS_PER_S)
/* The verdict takes this long to see that a recovery has lasted. */
#define RECOVERY_MARGIN_NS (6 * NS_PER_S)

static void report_progress(const struct trials *t)
{
	t->ui->progress(&(struct search_progress){.phase = t->log.n > 1 ? "searching" : "control",
						  .trial = t->log.n - 1,
						  .running = pool__running(t->pool),
						  .elapsed_ns = clock__now() - t->start_ns,
						  .budget_ns = t->o->for_ns});
}

/*
 * Return the time after the last fault that the expectations and invariants of @e need for their
 * verdict. A limit on an outage needs time only if the system is @unrecovered.
 */
static int64_t tail_for_expectations(const struct experiment *e, bool unrecovered)
{
	int64_t ns = 0;

	for (size_t i = 0; i < e->n_expect; i++)
		if (variant__time_limit(e->expect[i].text) > ns &&
		    (unrecovered || !variant__can_evaluate(e->expect[i].text, false)))
			ns = variant__time_limit(e->expect[i].text);
	for (size_t i = 0; i < e->n_probes; i++)
		ns = MAX(ns, e->probes[i].health.within_ns);
	return ns ? ns + RECOVERY_MARGIN_NS : 0;
}

/* A fault before the start of a workload could not affect it. */
static int64_t last_workload_start(const struct experiment *e)
{
	int64_t ns = 0;

	for (size_t i = 0; i < e->n_workloads; i++)
		ns = MAX(ns, e->workloads[i].at_ns);
	return ns;
}

int trials__open(struct trials *t, const struct experiment *e, const struct explore_options *o,
		 const struct search_ui *ui, struct error *err)
{
	/*
	 * This YAML has all that a trial is judged by, and identifies the search. It has no random
	 * seed, so equal files give equal YAML.
	 */
	const struct variant plain = {.faults = "[]", .duration_ns = e->duration_ns};
	const struct host_usage usage = host_usage__read();
	_cleanup_free_ char *yaml = NULL;
	int r;

	*t = (struct trials){.e = e,
			     .o = o,
			     .ui = ui,
			     .start_ns = clock__now(),
			     .fresh = !explore__reuses_labs(e, o),
			     .warmup_ns = last_workload_start(e),
			     .min_tail_ns = tail_for_expectations(e, false),
			     .seed = o->seed};
	t->log.fd = -1;
	r = explore__create_directories(o->out, err);
	if (r)
		return r;
	r = explore__pool(o, o->jobs + o->extra_jobs, &t->pool, err);
	if (r)
		return r;
	capacity__init(&t->capacity, o->jobs, t->pool->jobs, &usage);
	t->pool->withheld = o->extra_jobs;
	r = variant__generate(e->resolved, &plain, &yaml, err);
	if (r)
		return r;
	r = trial_log__open(o->out, hash__string(yaml), &t->seed, &t->log, err);
	if (r)
		return r;
	for (size_t i = 0; i < t->log.n; i++) {
		if (t->log.v[i].trial.warmup_ns > t->warmup_ns)
			t->warmup_ns = t->log.v[i].trial.warmup_ns;
		if (t->log.v[i].min_tail_ns > t->min_tail_ns)
			t->min_tail_ns = t->log.v[i].min_tail_ns;
	}
	return 0;
}

void trials__close(struct trials *t)
{
	pool__free(t->pool);
	trial_log__close(&t->log);
	servers__reset(&t->servers);
	free(t->command_end_ns);
}

/* Return true if @e has parts that are scheduled, or expectations that may need its whole duration. */
static bool needs_own_duration(const struct experiment *e)
{
	bool needs = false;

	for (size_t i = 0; i < e->n_workloads; i++)
		needs |= e->workloads[i].at_ns || e->workloads[i].for_ns;
	for (size_t i = 0; i < e->n_probes; i++)
		needs |= e->probes[i].health.at_ns || e->probes[i].health.for_ns;
	for (size_t i = 0; i < e->n_expect; i++)
		needs |= variant__depends_on_duration(e->expect[i].text);
	return needs;
}

/* How long a probe or a command needs to pass or to fail is not known, unless a run ends steady. */
static bool may_shorten(const struct experiment *e)
{
	for (size_t i = 0; i < e->n_workloads; i++)
		if (e->workloads[i].command.line)
			return false;
	return !e->n_probes && !needs_own_duration(e);
}

int64_t trials__duration(const struct trials *t, const struct trial *trial)
{
	const struct strategy s = trials__strategy(t);
	struct strategy_timing timing;
	int64_t ns;

	strategy__timing(&s, &timing);
	ns = trial__duration(trial, timing.elect_ns * 3 / 2);
	/* The control run has the duration that the user configured. */
	return !ns || (ns < t->e->duration_ns && !may_shorten(t->e)) ? t->e->duration_ns : ns;
}

char *trials__describe(const struct trials *t, const struct trial *trial)
{
	struct text description = {0};

	if (trial->n)
		trial__describe(trial, &t->servers, &description);
	else
		text__add(&description, "without faults");
	return text__take(&description);
}

struct trial trials__postpone(const struct trials *t, const struct trial *trial)
{
	struct trial postponed = *trial;

	postponed.v[0].wait_ns +=
		postponed.n ? MAX(trial->warmup_ns, last_workload_start(t->e)) : 0;
	return postponed;
}

int trials__generate(const struct trials *t, const struct trial *trial, char **ret,
		     struct error *err)
{
	const struct trial postponed = trials__postpone(t, trial);
	_cleanup_(cleanup_text) struct text faults = {0};
	struct variant v = {.duration_ns = trials__duration(t, &postponed), .seed = trial->seed};

	trial__write_faults(&postponed, &t->servers, "", &faults);
	v.faults = faults.v;
	return variant__generate(t->e->resolved, &v, ret, err);
}

/* Disk faults must be prepared before the servers start, and that changes their disks for good. */
static bool may_share_lab(const struct trials *t, const struct trial *trial)
{
	return !t->fresh && !(trial__actions(trial) & (1u << TRIAL_DISK | 1u << TRIAL_SLOW_DISK));
}

/*
 * No finding may rest on the state that earlier trials have left, so the runs that confirm one get a
 * fresh lab. A trial of the corpus may get only one run.
 */
static bool needs_fresh_lab(const struct trial_entry *entry)
{
	return entry->attempts > 1 ||
	       (entry->origin != ORIGIN_SEARCH && entry->origin != ORIGIN_SHRINK);
}

/* Returns the record of the last run of trial @id, or NULL. */
static struct history *load_record(const struct trials *t, size_t id)
{
	char name[TRIAL_PATH_SIZE];
	_cleanup_free_ char *dir = xasprintf("%s/%s", t->o->out,
					     trial_log__dir(&t->log.v[id], id, name, sizeof(name)));
	struct error ignored = {0};
	struct history *h = NULL;

	return history__load(dir, &h, &ignored) ? NULL : h;
}

static bool ends_with_failures(const struct trials *t, size_t id)
{
	_cleanup_(cleanup_history) struct history *h = load_record(t, id);

	return h && judge__ends_with_failures(h);
}

/*
 * A server that was restarted may not be ready yet, although the others serve all requests. Only a
 * role probe shows that it has rejoined them. A server may also be up, but no longer be called.
 */
static bool servers_are_back(const struct trials *t, size_t id)
{
	const struct trial_entry *entry = &t->log.v[id];
	_cleanup_(cleanup_history) struct history *h = NULL;
	bool restarted = false;

	for (size_t i = 0; i < entry->trial.n; i++) {
		const struct trial_fault *f = &entry->trial.v[i];

		if (f->action != TRIAL_KILL && f->action != TRIAL_RESTART)
			continue;
		if (f->target == VICTIM_NODE)
			return false;
		restarted = true;
	}
	h = load_record(t, id);
	if (!h)
		return !restarted;
	return judge__calls_have_resumed(h) && (!restarted || judge__is_steady(h));
}

static bool leaves_lab_reusable(const struct trials *t, size_t id,
				const struct trial_result *result)
{
	return result->verdict == RESULT_PASS && !result->unconverged && !result->unrecovered &&
	       !result->server_exited && !result->allowed_violation && servers_are_back(t, id);
}

/* Returns what has happened to the values of earlier trials in trial @id, or NULL. */
static const char *damage_to_old_values(const struct trials *t, size_t id)
{
	_cleanup_(cleanup_history) struct history *h = load_record(t, id);

	for (size_t i = 0; h && i < h->n_finals; i++) {
		if (!strcmp(h->finals[i].error ?: "", FINAL_OLD_VALUES_GONE))
			return "have disappeared";
		if (!strcmp(h->finals[i].error ?: "", FINAL_OLD_VALUES_DUPLICATED))
			return "were duplicated";
	}
	return NULL;
}

/*
 * Log trial @id with @result, which is what a search that resumes will know of it. If that fails, so
 * does the next trial that ends.
 */
static void checkpoint(const struct trials *t, size_t id, const struct trial_result *result)
{
	_cleanup_free_ char *description = trials__describe(t, &t->log.v[id].trial);

	trial_log__write(&t->log, id, result, description);
}

void trials__suspect_previous(struct trials *t, size_t id)
{
	const size_t previous = t->log.v[id].previous;
	struct trial_entry *x = &t->log.v[previous];

	if (!x->trial.n || x->origin != ORIGIN_SEARCH || x->result.verdict != RESULT_PASS ||
	    x->suspect)
		return;
	x->suspect = SUSPECT_PENDING;
	x->trial.tail_ns += t->log.v[id].duration_ns;
	checkpoint(t, previous, &x->result);
}

/* Reuse or destroy the lab of a run that has ended. Returns true if the trial needs a fresh one. */
static bool release_lab(struct trials *t, const struct pool_result *res,
			const struct trial_result *result)
{
	struct trial_entry *entry = &t->log.v[res->id];
	const bool inconclusive =
		result->verdict == RESULT_UNKNOWN || result->verdict == RESULT_INVALID;

	entry->reused = res->lab_runs > 1;
	if (entry->reused)
		entry->previous = res->previous_id;
	/* If the run did not complete, the servers may not even have responded. */
	if (entry->reused && result->verdict == RESULT_INVALID && res->status > 1)
		trials__suspect_previous(t, res->id);
	/*
	 * Some systems cannot be tested twice, for example because their setup fails the second
	 * time. A conclusive run shows that this one can, and that earlier ones had other causes.
	 */
	if (entry->reused)
		t->reuse_failures = inconclusive ? t->reuse_failures + 1 : 0;
	t->fresh |= t->reuse_failures >= REUSE_FAILURES_MAX;
	if (t->fresh || res->lab_runs >= LAB_RUNS_MAX || !leaves_lab_reusable(t, res->id, result))
		pool__drop_lab(t->pool, res->id);
	return entry->reused && inconclusive;
}

static bool has_passed_in_full(const struct trials *t, const struct trial_fault *kind)
{
	for (const struct trial_entry *x = t->log.v; x < t->log.v + t->log.n; x++)
		for (size_t i = 0; i < x->trial.n; i++)
			if (x->result.verdict == RESULT_PASS && !x->ended_early &&
			    trial_fault__is_kind(&x->trial.v[i], kind))
				return true;
	return false;
}

/*
 * A system may look steady and fail later. So a trial may end early only if each of its faults has
 * passed in a trial of full length, or if it is a step of shrinking, which findings.c verifies.
 */
static bool may_end_early(const struct trials *t, const struct trial_entry *entry)
{
	if (t->o->fresh || needs_fresh_lab(entry) || !entry->trial.n || needs_own_duration(t->e))
		return false;
	for (size_t i = 0; i < entry->trial.n && entry->origin == ORIGIN_SEARCH; i++)
		if (!has_passed_in_full(t, &entry->trial.v[i]))
			return false;
	return true;
}

static int run(struct trials *t, size_t id, struct error *err)
{
	struct trial_entry *entry = &t->log.v[id];
	const struct trial postponed = trials__postpone(t, &entry->trial);
	_cleanup_free_ char *yaml = NULL, *faults = trials__describe(t, &entry->trial);
	char name[TRIAL_PATH_SIZE], dir[4096];
	int r = trials__generate(t, &entry->trial, &yaml, err);

	if (r)
		return r;
	entry->attempts++;
	entry->start_ns = clock__now();
	entry->duration_ns = trials__duration(t, &postponed);
	entry->min_tail_ns = t->min_tail_ns;
	t->pool->until_steady = entry->may_end_early = may_end_early(t, entry);
	snprintf(dir, sizeof(dir), "%s/%s", t->o->out,
		 trial_log__dir(entry, id, name, sizeof(name)));
	run_dir__remove(dir); /* left behind by an interrupted trial */
	if (!may_share_lab(t, &entry->trial))
		return pool__start(t->pool, dir, yaml, faults, id, err);
	return pool__start_shared(t->pool, dir, yaml, faults, id, needs_fresh_lab(entry), err);
}

int trials__start(struct trials *t, const struct trial *trial, enum trial_origin origin,
		  struct error *err)
{
	const size_t id = trial_log__add(&t->log, trial);

	t->log.v[id].origin = origin;
	t->log.v[id].trial.seed = trial->seed ?: (t->seed + id) & EXPERIMENT_SEED_MAX;
	/* A finding keeps the times with which it was found, since its violation may depend on them. */
	t->log.v[id].trial.warmup_ns = origin == ORIGIN_SEARCH
					       ? t->warmup_ns
					       : MAX(trial->warmup_ns, last_workload_start(t->e));
	if (trial->n && origin != ORIGIN_FOLLOW_UP && origin != ORIGIN_SHRINK)
		t->log.v[id].trial.tail_ns = MAX(t->log.v[id].trial.tail_ns, t->min_tail_ns);
	return run(t, id, err);
}

/* A trial that has used all its attempts is invalid for good. */
static bool awaits_retry(const struct trial_entry *x)
{
	return x->result.verdict == RESULT_INVALID && *x->superseded.violation &&
	       x->attempts < ATTEMPTS;
}

size_t trials__next_suspect(const struct trials *t)
{
	for (size_t id = 0; id < t->log.n; id++)
		if (t->log.v[id].suspect == SUSPECT_PENDING || awaits_retry(&t->log.v[id]))
			return id;
	return 0;
}

int trials__repeat_suspect(struct trials *t, size_t id, struct error *err)
{
	if (t->log.v[id].suspect == SUSPECT_PENDING) {
		t->ui->suspect(id);
		t->log.v[id].suspect = SUSPECT_REPEATED;
	}
	t->log.v[id].result = (struct trial_result){.verdict = RESULT_RUNNING};
	return run(t, id, err);
}

/*
 * The system has not recovered by the end of @entry. Give new trials more time, once in a search,
 * and at least what the file allows by its duration and its limits. Returns true if @entry had less
 * than that, and must be run again.
 */
static bool extend_tail(struct trials *t, struct trial_entry *entry)
{
	if (t->min_tail_ns == tail_for_expectations(t->e, false)) {
		const struct trial postponed = trials__postpone(t, &entry->trial);
		const int64_t heal_ns = trial__duration(&postponed, 0) - postponed.tail_ns;

		t->min_tail_ns =
			MAX(postponed.tail_ns + RECOVERY_EXTRA_NS, t->e->duration_ns - heal_ns);
		t->min_tail_ns = MAX(t->min_tail_ns, tail_for_expectations(t->e, true));
	}
	if (!entry->trial.n || entry->trial.tail_ns >= t->min_tail_ns)
		return false;
	entry->trial.tail_ns = t->min_tail_ns;
	return true;
}

/* Start the faults of @entry and of new trials later. Returns false if they are late enough. */
static bool extend_warmup(struct trials *t, struct trial_entry *entry)
{
	struct trial *trial = &entry->trial;

	if (trial->warmup_ns >= last_workload_start(t->e) + WARMUP_MAX_NS)
		return false;
	trial->warmup_ns += WARMUP_STEP_NS;
	entry->started_later = true;
	t->warmup_ns = MAX(t->warmup_ns, trial->warmup_ns);
	return true;
}

/*
 * A repetition might not lose data again. So if @entry was too short to judge the recovery, its
 * result @r keeps only the violations of safety, and later trials judge the rest.
 */
static void postpone_recovery(struct trials *t, struct trial_entry entry, struct trial_result *r)
{
	if (!extend_tail(t, &entry))
		return;
	while (r->n_violations && r->violations[r->n_violations - 1].availability)
		r->n_violations--;
}

bool trials__lacks_recovery(const struct trials *t, size_t id)
{
	const struct trial_entry *x = &t->log.v[id];
	const struct trial_result *r = &x->result;

	if (x->origin != ORIGIN_SEARCH || r->verdict != RESULT_FAIL || !r->unrecovered ||
	    !r->n_violations || r->violations[r->n_violations - 1].availability)
		return false;
	for (const struct trial_entry *y = x + 1; y < t->log.v + t->log.n; y++)
		if (y->trial.tail_ns > x->trial.tail_ns &&
		    trial__hash(&y->trial) == trial__hash(&x->trial))
			return false;
	return true;
}

/*
 * Return what the run of trial @id with the result @r has shown, in case it is repeated. @failed: it
 * has failed as a run, if only by requests before the first fault.
 */
static struct superseded_run what_went_wrong(const struct trials *t, size_t id,
					     const struct trial_result *r, bool failed)
{
	const struct trial_entry *entry = &t->log.v[id];
	struct superseded_run x = {.attempt = entry->attempts, .reused = entry->reused};
	const char *damage;

	if (!entry->trial.n)
		return x;
	damage = entry->reused && r->verdict != RESULT_FAIL ? damage_to_old_values(t, id) : NULL;
	if (damage) {
		snprintf(x.violation, sizeof(x.violation), "values that earlier trials wrote %s",
			 damage);
		return x;
	}
	/* Fresh servers that fail before the first fault may only need a longer warm-up. */
	if (!failed || r->verdict == RESULT_INVALID ||
	    (!entry->reused && (r->verdict != RESULT_FAIL || r->no_baseline)))
		return x;
	snprintf(x.violation, sizeof(x.violation), "%s",
		 r->verdict == RESULT_FAIL ? r->reason : "requests failed before the first fault");
	x.availability_only = true;
	if (r->verdict == RESULT_FAIL && !r->no_baseline)
		x.unrecovered_ns = entry->trial.tail_ns;
	return x;
}

/* The last run of trial @id has recovered after @recovery_s. Decide what remains of an earlier one. */
static void review_superseded(struct trials *t, size_t id, double recovery_s)
{
	struct superseded_run *x = &t->log.v[id].superseded;

	/* A system that is this slow to recover has merely lacked the time. */
	if (x->unrecovered_ns && 2 * recovery_s * NS_PER_S >= (double)x->unrecovered_ns)
		*x = (struct superseded_run){0};
	if (*x->violation && x->reused &&
	    (!x->availability_only || t->log.v[id].result.verdict != RESULT_FAIL))
		trials__suspect_previous(t, id);
}

/* A trial has just ended. */
static void adjust_jobs(struct trials *t)
{
	const struct host_usage usage = host_usage__read();

	capacity__update(&t->capacity, &usage, pool__running(t->pool) + 1 >= t->capacity.jobs);
	t->pool->withheld = t->capacity.max - t->capacity.jobs;
}

int trials__wait(struct trials *t, struct error *err)
{
	_cleanup_free_ char *description = NULL;
	struct pool_result res = {0};
	struct trial_result result;
	struct superseded_run wrong;
	bool retry, was_short, failed;
	double recovery_s;
	int r;

	for (;;) {
		report_progress(t);
		r = pool__wait(t->pool, TICK_NS, t->o->wake_fd, &res);
		if (*t->o->stop)
			r = -EINTR;
		if (r == -EAGAIN)
			continue;
		if (r)
			return r;
		trial_result__from_summary(res.summary, res.status, true, &result);
		trial_result__require_heal(&result, res.summary, t->log.v[res.id].duration_ns);
		was_short = t->log.v[res.id].may_end_early &&
			    json__number(res.summary, "duration_s", 0) + 1 <
				    (double)t->log.v[res.id].duration_ns / NS_PER_S;
		t->log.v[res.id].ended_early = was_short;
		if (!t->log.v[res.id].trial.n && result.verdict == RESULT_UNKNOWN &&
		    trial_result__lacks_only_fault_metrics(res.summary)) {
			result.verdict = RESULT_PASS;
			result.reason[0] = '\0';
		}
		failed = summary__verdict(res.summary) == VERDICT_FAIL;
		recovery_s = json__number(json_object_get(res.summary, "recovery"), "time_s", 0);
		json_decref(res.summary);
		/* Faults that can run one by one may together exceed a limit of the data path. */
		if (res.status == POOL_REFUSED && t->log.v[res.id].trial.n > 1) {
			trial_result__from_refusal(res.message, &result);
			pool__drop_lab(t->pool, res.id);
			break;
		}
		if (res.status == POOL_REFUSED || res.status == POOL_UNAVAILABLE)
			return err__set(err, -EINVAL, "%s", res.message);
		if (result.verdict == RESULT_PASS || result.verdict == RESULT_UNKNOWN)
			result.unrecovered |= ends_with_failures(t, res.id);
		/* An overloaded host can make a run without faults inconclusive or slow. */
		retry = result.verdict == RESULT_INVALID ||
			(!t->log.v[res.id].trial.n && result.verdict == RESULT_UNKNOWN) ||
			(!res.id && result.availability_only);
		retry |= was_short && result.verdict == RESULT_UNKNOWN;
		retry |= release_lab(t, &res, &result);
		wrong = what_went_wrong(t, res.id, &result, failed);
		/* No request succeeded before the fault, so the clients need a longer warm-up. */
		if ((result.verdict != RESULT_FAIL || result.availability_only) &&
		    result.no_baseline && t->log.v[res.id].attempts < ATTEMPTS)
			retry |= extend_warmup(t, &t->log.v[res.id]);
		if (result.unrecovered && result.verdict == RESULT_FAIL &&
		    !result.availability_only)
			postpone_recovery(t, t->log.v[res.id], &result);
		else if (result.unrecovered && t->log.v[res.id].attempts < ATTEMPTS)
			retry |= extend_tail(t, &t->log.v[res.id]);
		if (!retry || t->log.v[res.id].attempts >= ATTEMPTS)
			break;
		if (!*t->log.v[res.id].superseded.violation)
			t->log.v[res.id].superseded = wrong;
		/* The repetition may be interrupted, and the violation must not be forgotten then. */
		if (*t->log.v[res.id].superseded.violation)
			checkpoint(t, res.id, &(struct trial_result){.verdict = RESULT_INVALID});
		r = run(t, res.id, err);
		if (r)
			return r;
	}
	/* The violation that this run was to repeat may need the earlier start. */
	if (t->log.v[res.id].started_later && t->log.v[res.id].origin != ORIGIN_SEARCH &&
	    result.verdict == RESULT_PASS) {
		result.verdict = RESULT_UNKNOWN;
		snprintf(result.reason, sizeof(result.reason),
			 "it passed, but only a run with later faults was possible");
	}
	adjust_jobs(t);
	t->log.v[res.id].result = result;
	review_superseded(t, res.id, recovery_s);
	t->log.v[res.id].wall_ns = clock__now() - t->log.v[res.id].start_ns;
	description = trials__describe(t, &t->log.v[res.id].trial);
	r = trial_log__write(&t->log, res.id, &result, description);
	t->ui->trial_done(res.id, &result, description);
	return r < 0 ? err__set(err, r, "cannot write %s/trials.jsonl: %s", t->o->out, strerror(-r))
		     : 0;
}

struct strategy trials__strategy(const struct trials *t)
{
	return (struct strategy){.servers = &t->servers,
				 .actions = t->o->actions,
				 .seed = t->seed,
				 .scale_ns = t->e->duration_ns,
				 .v = t->log.v,
				 .n = t->log.n};
}
