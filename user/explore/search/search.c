// SPDX-License-Identifier: GPL-2.0-only
/* search.c: runs the trials that findings.c selects, and writes a minimal file for each finding. */
#include "explore/links/links.h"
#include "explore/search/corpus.h"
#include "explore/search/coverage.h"
#include "explore/search/findings.h"
#include "explore/search/minimal.h"
#include "explore/search/trials.h"
#include "explore/variant.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "judge/analysis/format.h"
#include "record/reader/history.h"
#include "report/report.h"

#include <string.h>

/* A violation that was seen in fewer runs of one trial is reported, but is no finding. */
enum { REPRODUCED = 2 };
/* Runs without faults for each finding, since a failure that needs no fault may be intermittent. */
enum { CONTROL_RUNS = 3 };

/* Run without faults, unless a search that resumes has done so. */
static int run_control(struct trials *t, struct error *err)
{
	int r;

	if (t->log.n)
		return 0;
	r = trials__start(t, &(struct trial){0}, ORIGIN_SEARCH, err);
	if (r)
		return r;
	return trials__wait(t, err);
}

static int find_servers(struct trials *t, struct error *err)
{
	char name[TRIAL_PATH_SIZE];
	_cleanup_free_ char *dir = xasprintf("%s/%s", t->o->out,
					     trial_log__dir(&t->log.v[0], 0, name, sizeof(name))),
			    *path = xasprintf("%s/summary.json", dir);
	json_auto_t *summary = json_load_file(path, 0, NULL), *graph = NULL;
	struct error ignored = {0};
	struct history *h;

	if (!summary)
		return err__set(err, -ENOENT, "cannot read %s", path);
	servers__find(t->e, summary, &t->servers);
	t->command_end_ns = xcalloc(t->e->n_workloads + 1, sizeof(*t->command_end_ns));
	/* A pod omits a record that is too large. The result then says that no port was tried. */
	if (history__load(dir, &h, &ignored))
		return 0;
	graph = links__find(h, NULL);
	for (size_t i = 0; i < h->n_workloads && i < t->e->n_workloads; i++)
		if (h->workloads[i].command.exists)
			t->command_end_ns[i] = h->workloads[i].command.exit_ns;
	servers__add_ports(&t->servers, h, json_object_get(graph, "links"));
	servers__prefer_busy(&t->servers, h);
	history__free(h);
	return 0;
}

static size_t count_searched(const struct trials *t, size_t first_id)
{
	size_t n = 0;

	for (size_t i = first_id; i < t->log.n; i++)
		n += t->log.v[i].origin == ORIGIN_SEARCH;
	return n;
}

/* Bring @policy and @found up to date with the results so far. */
static void update(struct trials *t, struct search_policy *policy, struct search_findings *found)
{
	const struct strategy s = trials__strategy(t);
	const bool was_overloaded = found->overloaded;

	policy->out_of_time = clock__now() - t->start_ns > t->o->for_ns;
	policy->out_of_trials = t->o->trials && count_searched(t, policy->first_id) >= t->o->trials;
	findings__reset(found);
	findings__derive(&s, policy, found);
	if (found->overloaded && !was_overloaded)
		t->ui->overloaded();
	/*
	 * The state that earlier trials have left may cause failures that no fresh lab reproduces.
	 */
	for (size_t i = 0; i < found->n; i++) {
		const struct search_finding *f = &found->v[i];
		const size_t id = findings__count(&s, &f->trial, &f->violation).last_failed;

		if (f->stage != STAGE_FLAKY || !s.v[id].reused)
			continue;
		t->fresh = true;
		trials__suspect_previous(t, id);
	}
}

/* A failure to recover may be a bug of its own, which the violation beside it must not hide. */
static bool next_unrecovered(const struct trials *t, const struct search_policy *policy,
			     struct trial *ret)
{
	if (policy->out_of_time || policy->out_of_trials || policy->first_only)
		return false;
	for (size_t id = 0; id < t->log.n; id++)
		if (trials__lacks_recovery(t, id) && t->log.v[id].trial.tail_ns < t->min_tail_ns) {
			*ret = t->log.v[id].trial;
			return true;
		}
	return false;
}

/* Replay the corpus, then run trials until none is left or the budget is spent. */
static int search(struct trials *t, struct search_findings *found, struct error *err)
{
	struct search_policy policy = {
		.first_id = t->log.n, .first_only = t->o->first, .random = t->o->random};
	int r = corpus__replay(t, err);

	while (!r) {
		const struct strategy s = trials__strategy(t);
		struct trial_entry next;

		update(t, &policy, found);
		if (pool__has_slot(t->pool) && trials__next_suspect(t))
			r = trials__repeat_suspect(t, trials__next_suspect(t), err);
		else if (pool__has_slot(t->pool) && next_unrecovered(t, &policy, &next.trial))
			r = trials__start(t, &next.trial, ORIGIN_SEARCH, err);
		else if (pool__has_slot(t->pool) && findings__next(&s, &policy, found, &next))
			r = trials__start(t, &next.trial, next.origin, err);
		else
			r = trials__wait(t, err);
	}
	/* An interrupted replay has had no update yet. */
	if (r != -ECHILD)
		update(t, &policy, found);
	return r == -ECHILD ? 0 : r;
}

/* ---- the result ---- */

static struct trial_tally count(const struct trials *t, const struct search_finding *f,
				const struct trial *trial)
{
	const struct strategy s = trials__strategy(t);

	return findings__count(&s, trial, &f->violation);
}

static bool is_reproduced(const struct trials *t, const struct search_finding *f)
{
	const struct trial_tally all = count(t, f, &f->trial);

	return all.failures >= REPRODUCED && all.full_failures;
}

static const struct trial_result *last_failure(const struct trials *t,
					       const struct search_finding *f)
{
	const struct strategy s = trials__strategy(t);

	return findings__last_failure(&s, f);
}

/* Return "writes.lost == 0, found 7". The caller frees it. */
static char *describe_violation(const struct trials *t, const struct search_finding *f)
{
	const struct violation *v = trial_result__violation(last_failure(t, f), f->violation.expr);

	return xasprintf("%s, found %s", v->expr, v->found);
}

/* Return the name of the file of finding @number, which counts from 1. The caller frees it. */
static char *minimal_name(size_t number)
{
	return number > 1 ? xasprintf("minimal-%zu.yaml", number) : xstrdup("minimal.yaml");
}

static int write_minimal(const struct trials *t, const struct search_finding *f, const char *name,
			 struct error *err)
{
	_cleanup_free_ char *description = trials__describe(t, &f->trial), *yaml = NULL;
	_cleanup_free_ char *passes = trials__describe(t, &f->passes),
			    *violation = describe_violation(t, f);
	_cleanup_free_ char *path = xasprintf("%s/%s", t->o->out, name);
	_cleanup_(cleanup_text) struct text comment = {0};
	const struct trial postponed = trials__postpone(t, &f->trial);
	const struct trial_tally all = count(t, f, &f->trial);
	struct minimal m = {.source = t->e->source,
			    .resolved = t->e->resolved,
			    .trial = &postponed,
			    .servers = &t->servers,
			    .duration_ns = trials__duration(t, &postponed),
			    /* The seed decides which requests meet a short fault. */
			    .seed = t->log.v[all.last_failed].trial.seed};
	int r;

	text__add(&comment, "# Found by `chaos explore`: %s.\n# %s, in %zu of %zu runs.\n",
		  description, violation, all.failures, all.runs);
	if (f->passes.n)
		text__add(&comment, "# It passes with: %s, in %zu of %zu runs.\n", passes,
			  count(t, f, &f->passes).passes, count(t, f, &f->passes).runs);
	m.comment = comment.v;
	yaml = minimal__generate(&m);
	unlink(path);
	r = file__create(AT_FDCWD, path, yaml);
	return r < 0 ? err__set(err, r, "cannot write %s: %s", path, strerror(-r)) : 0;
}

/* Remove the files of an earlier search that follow those of the @n findings of this one. */
static void remove_old_minimals(const struct trials *t, size_t n)
{
	for (;;) {
		_cleanup_free_ char *name = minimal_name(++n),
				    *path = xasprintf("%s/%s", t->o->out, name);

		if (unlink(path) < 0)
			return;
	}
}

/* Describe the failing trial of @f, or the one that passes. */
static json_t *example_json(const struct trials *t, const struct search_finding *f, bool failed)
{
	const struct trial *trial = failed ? &f->trial : &f->passes;
	_cleanup_free_ char *description = trials__describe(t, trial);
	const struct trial_tally all = count(t, f, trial);
	const size_t id = failed ? all.last_failed : all.last_passed;
	char dir[TRIAL_PATH_SIZE];

	if (!trial->n)
		return NULL;
	return json_pack("{s:s,s:s,s:I,s:I}", "words", description, "dir",
			 trial_log__dir(&t->log.v[id], id, dir, sizeof(dir)), "n",
			 (json_int_t)(failed ? all.failures : all.passes), "runs",
			 (json_int_t)all.runs);
}

static json_t *finding_json(const struct trials *t, const struct search_finding *f,
			    const char *file)
{
	const struct trial_result *result = last_failure(t, f);
	_cleanup_free_ char *violation = describe_violation(t, f);
	_cleanup_(cleanup_text) struct text faults = {0}, others = {0};

	trial__write_faults(&f->trial, &t->servers, "", &faults);
	for (size_t i = 0; i < result->n_violations; i++)
		if (strcmp(result->violations[i].expr, f->violation.expr) != 0)
			text__add(&others, "%s%s", others.n ? "; " : "",
				  result->violations[i].expr);
	return json_pack("{s:s,s:s*,s:s*,s:s,s:b,s:b,s:b,s:o*,s:o*}", "broke", violation, "others",
			 others.v, "file", file, "faults", faults.v, "shrinking",
			 f->stage == STAGE_SHRINK, "may_be_late", result->may_be_late, "reused",
			 t->log.v[count(t, f, &f->trial).last_failed].reused, "breaks",
			 example_json(t, f, true), "passes", example_json(t, f, false));
}

/* Add @f to @report. If it was reproduced, write its file, and with @to_corpus add it there. */
static int report_finding(const struct trials *t, const struct search_finding *f, bool to_corpus,
			  json_t *report, struct error *err)
{
	json_t *found = json_object_get(report, "found");
	_cleanup_free_ char *name = minimal_name(json_array_size(found) + 1);
	int r;

	if (!is_reproduced(t, f)) {
		json_array_append_new(json_object_get(report, "unconfirmed"),
				      finding_json(t, f, NULL));
		return 0;
	}
	json_array_append_new(found, finding_json(t, f, name));
	r = write_minimal(t, f, name, err);
	if (r || !to_corpus)
		return r;
	r = corpus__add(t, &f->trial, f->stage != STAGE_SHRINK);
	return r ? err__set(err, r, "cannot write to %s/corpus: %m", t->o->out) : 0;
}

/*
 * Reproducible findings come first, among them one of each violation, and then those that no
 * overloaded host can cause.
 */
enum { ORDERS = 8 };

static int order_of(const struct search_findings *found, size_t i)
{
	return 4 * (found->v[i].stage == STAGE_FLAKY) +
	       2 * (findings__count_earlier(found, i) > 0) + found->v[i].violation.availability;
}

static void add_missed(json_t *list, const char *kind, const char *name, int64_t first_ns,
		       const char *advice)
{
	json_array_append_new(
		list,
		json_sprintf(
			"Not tried: any fault during the %s `%s`, which ends before the faults begin at %g s. %s to test it.",
			kind, name, (double)first_ns / NS_PER_S, advice));
}

/* Add a sentence to @list for each workload or probe that ends before any trial has a fault. */
static void describe_missed(const struct trials *t, json_t *list)
{
	const struct experiment *e = t->e;
	int64_t first_ns = INT64_MAX;

	for (const struct trial_entry *x = t->log.v; x < t->log.v + t->log.n; x++)
		if (x->trial.n && x->trial.warmup_ns + x->trial.v[0].wait_ns < first_ns)
			first_ns = x->trial.warmup_ns + x->trial.v[0].wait_ns;
	if (first_ns == INT64_MAX)
		return;
	for (size_t i = 0; i < e->n_workloads; i++) {
		const struct workload *w = &e->workloads[i];

		if (w->for_ns && w->at_ns + w->for_ns <= first_ns)
			add_missed(list, "workload", w->name, first_ns, "Remove its `for`");
		else if (t->command_end_ns[i] && t->command_end_ns[i] <= first_ns)
			add_missed(list, "workload", w->name, first_ns,
				   "Run its command in a loop");
	}
	for (const struct probe_spec *p = e->probes; p < e->probes + e->n_probes; p++)
		if (p->health.for_ns > 0 && p->health.at_ns + p->health.for_ns <= first_ns)
			add_missed(list, "probe", p->resource, first_ns, "Remove its `for`");
}

/* Add a sentence to @list for each limit that trials may have met only by their length. */
static void describe_diluted(const struct trials *t, json_t *list)
{
	size_t n = 0;

	for (const struct trial_entry *x = t->log.v; x < t->log.v + t->log.n; x++) {
		const struct trial postponed = trials__postpone(t, &x->trial);

		n += x->trial.n && x->result.verdict == RESULT_PASS &&
		     trials__duration(t, &postponed) > t->e->duration_ns;
	}
	for (size_t i = 0; n && i < t->e->n_expect; i++)
		if (variant__can_expect(t->e->expect[i].text, true) &&
		    variant__is_met_by_length(t->e->expect[i].text))
			json_array_append_new(
				list,
				json_sprintf(
					"Not tested: `%s` in %zu of the trials that passed, which were longer than `duration`.",
					t->e->expect[i].text, n));
}

/* Return the first run without faults from @first_id on that has failed, or 0. */
static size_t first_failed_control(const struct trials *t, size_t first_id)
{
	for (size_t id = first_id; id < t->log.n; id++)
		if (!t->log.v[id].trial.n && t->log.v[id].result.verdict == RESULT_FAIL)
			return id;
	return 0;
}

/* What breaks without a fault is no finding, but must not go unmentioned beside those that are. */
static void describe_failed_control(const struct trials *t, json_t *list)
{
	const size_t id = first_failed_control(t, 0);
	char dir[TRIAL_PATH_SIZE];

	if (id)
		json_array_append_new(
			list, json_sprintf("A run without faults breaks too: %s (%s).",
					   t->log.v[id].result.reason,
					   trial_log__dir(&t->log.v[id], id, dir, sizeof(dir))));
}

/* The budget may not have sufficed to repeat these with more time. */
static void describe_unrecovered(const struct trials *t, json_t *list)
{
	_cleanup_(cleanup_text) struct text ids = {0};

	for (size_t id = 0; id < t->log.n; id++)
		if (trials__lacks_recovery(t, id))
			text__add(&ids, "%s%zu", ids.n ? ", " : "", id);
	if (ids.n)
		json_array_append_new(
			list,
			json_sprintf(
				"Trials that broke, and ended too soon to show whether the service recovers: %s.",
				ids.v));
}

/* Name the trials of the search that broke and began no finding, so that none seems forgotten. */
static void describe_duplicates(const struct trials *t, const struct search_findings *found,
				json_t *list)
{
	_cleanup_(cleanup_text) struct text ids = {0};

	for (size_t id = 0; id < t->log.n; id++) {
		const struct trial_entry *x = &t->log.v[id];
		bool is_duplicate = x->trial.n && x->origin == ORIGIN_SEARCH &&
				    x->result.verdict == RESULT_FAIL &&
				    trial_result__is_conclusive(&x->result, found->overloaded);

		for (size_t i = 0; i < found->n; i++)
			is_duplicate &= found->v[i].first_id != id &&
					trial__hash(&found->v[i].trial) != trial__hash(&x->trial);
		if (is_duplicate)
			text__add(&ids, "%s%zu", ids.n ? ", " : "", id);
	}
	if (ids.n && !t->o->first)
		json_array_append_new(
			list,
			json_sprintf("Trials that broke, but have no finding of their own: %s.",
				     ids.v));
}

/* Return true if @r is a failure at least as severe as that of @x, which is then reported anyway. */
static bool covers(const struct trial_result *r, const struct superseded_run *x)
{
	return r->verdict == RESULT_FAIL && (x->availability_only || !r->availability_only);
}

/* Add to @list each violation that only an earlier attempt at a trial has shown. */
static void add_superseded(const struct trials *t, json_t *list)
{
	for (size_t id = 0; id < t->log.n; id++) {
		const struct trial_entry *x = &t->log.v[id];
		const struct superseded_run *run = &x->superseded;
		_cleanup_free_ char *description = NULL;
		char dir[TRIAL_PATH_SIZE];

		if (!*run->violation || covers(&x->result, run) ||
		    (run->reused && covers(&t->log.v[x->previous].result, run)))
			continue;
		description = trials__describe(t, &x->trial);
		trial_log__dir(&(struct trial_entry){.attempts = run->attempt}, id, dir,
			       sizeof(dir));
		json_array_append_new(list,
				      json_pack("{s:o,s:b,s:{s:s,s:s,s:i,s:i}}", "broke",
						json_utf8(run->violation), "reused", run->reused,
						"breaks", "words", description, "dir", dir, "n", 1,
						"runs", (int)x->attempts));
	}
}

/* Write the minimal files and explore.html. @ret is search_result.report. */
static int write_result(const struct trials *t, const struct search_findings *found, bool to_corpus,
			json_t **ret, struct error *err)
{
	const struct strategy s = trials__strategy(t);
	json_auto_t *report = coverage__build(t->e->name, &s, t->capacity.jobs, found->overloaded);
	size_t n;
	int r;

	describe_missed(t, json_object_get(report, "classes"));
	describe_diluted(t, json_object_get(report, "classes"));
	describe_failed_control(t, json_object_get(report, "classes"));
	describe_unrecovered(t, json_object_get(report, "classes"));
	describe_duplicates(t, found, json_object_get(report, "classes"));
	json_object_update_new(report, json_pack("{s:[],s:[]}", "found", "unconfirmed"));
	for (int order = 0; order < ORDERS; order++)
		for (size_t i = 0; i < found->n; i++) {
			r = order_of(found, i) == order
				    ? report_finding(t, &found->v[i], to_corpus, report, err)
				    : 0;
			if (r)
				return r;
		}
	add_superseded(t, json_object_get(report, "unconfirmed"));
	n = json_array_size(json_object_get(report, "found"));
	if (n)
		remove_old_minimals(t, n);
	r = report__search(t->o->out, report, err);
	if (r)
		return r;
	*ret = TAKE_PTR(report);
	return 0;
}

/* Count the completed trials with faults, and those of them that neither passed nor failed. */
static void count_trials(const struct trials *t, bool overloaded, struct search_result *ret)
{
	ret->n_trials = ret->n_inconclusive = 0;
	for (size_t i = 0; i < t->log.n; i++) {
		const struct trial_result *x = &t->log.v[i].result;

		if (!t->log.v[i].trial.n || x->verdict == RESULT_RUNNING)
			continue;
		ret->n_trials++;
		ret->n_inconclusive += !trial_result__is_conclusive(x, overloaded);
	}
}

static void fail_control(const struct trials *t, size_t id, struct search_result *ret)
{
	char dir[TRIAL_PATH_SIZE];

	ret->outcome = SEARCH_CONTROL_FAILED;
	ret->control = t->log.v[id].result;
	snprintf(ret->control_dir, sizeof(ret->control_dir), "%s",
		 trial_log__dir(&t->log.v[id], id, dir, sizeof(dir)));
}

/* Make up to @n runs without faults, as many as fit at once, and wait for them. */
static int run_controls(struct trials *t, int64_t duration_ns, size_t n, struct error *err)
{
	int r = 0;

	for (size_t i = 0; !r && i < n && pool__has_slot(t->pool); i++)
		r = trials__start(t, &(struct trial){.tail_ns = duration_ns}, ORIGIN_FOLLOW_UP,
				  err);
	while (!r && pool__running(t->pool))
		r = trials__wait(t, err);
	return r;
}

/*
 * Set @ret_id to a run without faults of @duration_ns that violates @expr, or to 0 if CONTROL_RUNS of
 * them do not. The runs that are missing are made, and as many again in place of inconclusive ones.
 */
static int find_failed_control(struct trials *t, int64_t duration_ns, const char *expr,
			       size_t *ret_id, struct error *err)
{
	for (size_t id = 0, n = 0, inconclusive = 0;; id++) {
		const struct trial_entry *x;
		int r;

		*ret_id = 0;
		if (id == t->log.n) {
			if (n >= CONTROL_RUNS || n + inconclusive >= 2 * CONTROL_RUNS)
				return 0;
			r = run_controls(t, duration_ns, CONTROL_RUNS - n, err);
			if (r)
				return r;
		}
		x = &t->log.v[id];
		/* A trial that was interrupted has left an empty entry. */
		if (x->trial.n || !x->attempts || trials__duration(t, &x->trial) != duration_ns)
			continue;
		*ret_id = id;
		if (trial_result__violation(&x->result, expr))
			return 0;
		if (x->result.verdict == RESULT_PASS || x->result.verdict == RESULT_FAIL)
			n++;
		else
			inconclusive++;
	}
}

static int64_t duration_of(const struct trials *t, const struct search_finding *f)
{
	const struct trial postponed = trials__postpone(t, &f->trial);

	return trials__duration(t, &postponed);
}

/* Findings share their runs without faults with one that is at most a quarter longer. */
static int64_t control_duration(const struct trials *t, const struct search_findings *found,
				const struct search_finding *f)
{
	const int64_t own_ns = duration_of(t, f);
	int64_t ns = own_ns;

	for (const struct search_finding *x = found->v; x < found->v + found->n; x++)
		if (duration_of(t, x) > ns && duration_of(t, x) <= own_ns + own_ns / 4)
			ns = duration_of(t, x);
	return ns;
}

/*
 * Violations that occur together are one finding, but only some of them may need the fault. Make @f
 * that of the next one that no other finding has. Returns false if there is none.
 */
static bool take_next_violation(const struct trials *t, const struct search_findings *found,
				struct search_finding *f)
{
	const struct trial_result *r = last_failure(t, f);
	const struct violation *v = trial_result__violation(r, f->violation.expr);

	while (++v < r->violations + r->n_violations) {
		/* A run without faults cannot refute a recovery that the other violation has prevented. */
		bool is_new = !v->availability;

		for (size_t i = 0; i < found->n; i++)
			is_new &= strcmp(found->v[i].violation.expr, v->expr) != 0;
		if (is_new) {
			f->violation = *v;
			return true;
		}
	}
	return false;
}

/*
 * A trial is longer or shorter than the control run, and a violation may need only that. So remove
 * each finding that a run of its length shows without faults. If none is left, that run is the result.
 */
static int compare_with_controls(struct trials *t, struct search_findings *found,
				 struct search_result *ret, struct error *err)
{
	size_t id, failed_id = 0, n_left = 0;
	bool announced = false;

	for (size_t i = found->n; i-- > 0;) {
		struct search_finding *f = &found->v[i];
		_cleanup_free_ char *expr = NULL;
		int r;

		if (!is_reproduced(t, f))
			continue;
		if (!announced)
			t->ui->comparing();
		announced = true;
		expr = variant__without_faults(f->violation.expr);
		r = find_failed_control(t, control_duration(t, found, f), expr, &id, err);
		if (r)
			return r;
		if (!id) {
			n_left++;
			continue;
		}
		failed_id = id;
		if (take_next_violation(t, found, f)) {
			i++;
			continue;
		}
		memmove(f, f + 1, (--found->n - i) * sizeof(*f));
	}
	if (failed_id && !n_left) {
		_cleanup_free_ char *page = xasprintf("%s/explore.html", t->o->out);

		/* An interrupted search has written these for the findings that are now refuted. */
		if (t->log.resumed) {
			remove_old_minimals(t, 0);
			unlink(page);
		}
		fail_control(t, failed_id, ret);
	}
	return 0;
}

static int explain_no_result(const struct trials *t, size_t n_trials, struct error *err)
{
	const struct trial_result *last = &t->log.v[t->log.n - 1].result;

	if (!n_trials)
		return err__set(err, -ENODATA,
				"no time was left for a trial with faults; increase --for");
	if (last->verdict == RESULT_UNKNOWN)
		return err__set(err, -ENODATA, "all trials were inconclusive; the last one: %s",
				last->reason);
	return err__set(
		err, -ENODATA,
		"all trials were inconclusive; more time (--for) or less load on this host (--jobs 1) may help");
}

/* No load of the host explains wrong data, so one run on fresh servers proves the violation. */
static bool has_wrong_data(const struct trials *t, const struct search_findings *found)
{
	for (size_t i = 0; i < found->n; i++)
		if (!found->v[i].violation.availability &&
		    count(t, &found->v[i], &found->v[i].trial).full_failures)
			return true;
	return false;
}

/* The phases of a search in order: control run, trials, result. */
static int run_phases(struct trials *t, struct search_result *ret, struct error *err)
{
	_cleanup_(findings__reset) struct search_findings found = {0};
	const size_t first_id = t->log.n;
	int r = run_control(t, err), trials_err;

	if (r)
		return r;
	if (t->log.v[0].result.verdict != RESULT_PASS) {
		fail_control(t, 0, ret);
		return 0;
	}
	r = find_servers(t, err);
	if (r)
		return r;
	trials_err = search(t, &found, err);
	if (!trials_err)
		trials_err = compare_with_controls(t, &found, ret, err);
	if (ret->outcome == SEARCH_CONTROL_FAILED)
		return 0;
	/* What was found is kept after an error too. A search that will resume adds nothing to the corpus. */
	r = write_result(t, &found, !trials_err, &ret->report, trials_err ? NULL : err);
	if (r)
		return trials_err ?: r;
	count_trials(t, found.overloaded, ret);
	if (json_array_size(json_object_get(ret->report, "found")) ||
	    (has_wrong_data(t, &found) && (trials_err || !first_failed_control(t, first_id))))
		ret->outcome = SEARCH_FOUND;
	else if (!trials_err && first_failed_control(t, first_id))
		fail_control(t, first_failed_control(t, first_id), ret);
	else if (!trials_err && ret->n_trials == ret->n_inconclusive)
		return explain_no_result(t, ret->n_trials, err);
	return trials_err;
}

int explore__search(const struct experiment *e, const struct explore_options *o,
		    const struct search_ui *ui, struct search_result *ret, struct error *err)
{
	static const char *const outcome_names[] = {[SEARCH_NOTHING] = "nothing",
						    [SEARCH_FOUND] = "found",
						    [SEARCH_CONTROL_FAILED] = "control"};
	_cleanup_(trials__close) struct trials t = {.log.fd = -1};
	_cleanup_(search_result__reset) struct search_result result = {0};
	int r = trials__open(&t, e, o, ui, err);

	if (r)
		return r;
	count_trials(&t, false, &result);
	if (t.log.resumed)
		ui->resumed(o->out, result.n_trials, t.seed);
	r = run_phases(&t, &result, err);
	/* The next search repeats a failed control run, and trials that were all inconclusive. */
	if (!r || r == -ENODATA)
		trial_log__finish(&t.log, outcome_names[result.outcome]);
	*ret = result;
	result.report = NULL;
	return r;
}

void search_result__reset(struct search_result *r)
{
	json_decref(r->report);
	*r = (struct search_result){0};
}
