// SPDX-License-Identifier: GPL-2.0-only
/* search.c: runs trials until one fails reproducibly, then shrinks it. */
#include "explore/search/corpus.h"
#include "explore/search/coverage.h"
#include "explore/search/minimal.h"
#include "explore/search/shrink.h"
#include "explore/search/trials.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "report/report.h"

#include <string.h>

enum {
	REPEATS = 5, /* runs to confirm a failing trial, and the final result */
	TRIES = 3,   /* runs of each shrink candidate */
};

struct search_finding {
	struct trial trial;
	struct trial passes; /* a shorter fault that passes; .n == 0: none is known */
};

/* Run without faults. Returns 0 if the search can proceed, 1 if not, or a negative errno. */
static int control(struct trials *t, struct error *err)
{
	static const struct trial none;
	struct trial_tally all;
	int r = trials__repeat(t, &none, 1, false, &all, err);

	if (r)
		return r;
	return t->log.v[0].result.verdict != RESULT_PASS;
}

static int find_servers(struct trials *t, struct error *err)
{
	char dir[TRIAL_PATH_SIZE];
	_cleanup_free_ char *path = xasprintf("%s/%s/summary.json", t->o->out,
					      trial_log__dir(&t->log.v[0], 0, dir, sizeof(dir)));
	json_auto_t *summary = json_load_file(path, 0, NULL);

	if (!summary)
		return err__set(err, -ENOENT, "cannot read %s", path);
	servers__find(t->e, summary, &t->servers);
	return 0;
}

/* Returns 1 if @trial fails in most runs, 0 if it does not, -EAGAIN if more runs are needed. */
static int fails_mostly(const struct trials *t, const struct trial *trial)
{
	struct trial_tally all;

	trials__count(t, trial, &all);
	if (all.ended <= REPEATS && all.failures <= (REPEATS + 1) / 2 &&
	    all.runs - all.failures < (REPEATS + 1) / 2)
		return -EAGAIN;
	return all.failures > all.runs / 2;
}

/* Return the id of the simplest failing trial that is not known to be flaky, or SIZE_MAX. */
static size_t find_failing(const struct trials *t)
{
	size_t found = SIZE_MAX;

	for (size_t i = 1; i < t->log.n; i++) {
		const struct trial_entry *x = &t->log.v[i];

		if (x->trial.n && trials__is_failure(t, x) && fails_mostly(t, &x->trial) &&
		    (found == SIZE_MAX ||
		     strategy__cost(&x->trial, &t->servers) <
			     strategy__cost(&t->log.v[found].trial, &t->servers)))
			found = i;
	}
	return found;
}

/* Start the next trial. Returns 1 if it did, 0 if none is left or the pool is full. */
static int start_next(struct trials *t, size_t n_before, struct error *err)
{
	const struct strategy s = {.servers = &t->servers,
				   .actions = t->o->actions,
				   .seed = t->seed,
				   .scale_ns = t->e->duration_ns,
				   .v = t->log.v,
				   .n = t->log.n};
	struct trial next;
	int r;

	if (!pool__has_slot(t->pool) || trials__out_of_time(t) ||
	    (t->o->trials && t->log.n - n_before >= t->o->trials) ||
	    !(t->o->random ? strategy__draw : strategy__next)(&s, &next))
		return 0;
	r = trials__start(t, &next, err);
	if (r)
		return r;
	return 1;
}

/* Repeat trial @id. Returns 1 if it fails in most runs, 0 if it does not or is undecided. */
static int repeat(struct trials *t, size_t id, bool *host_checked, struct error *err)
{
	const struct trial trial = t->log.v[id].trial;
	const bool availability_only = t->log.v[id].result.availability_only;
	struct trial_tally repeated;
	int r;

	t->phase = "repeating";
	if (availability_only && !*host_checked) {
		r = trials__check_host(t, trials__duration(t, &trial), err);
		*host_checked = !t->overloaded;
		if (r)
			return r;
		if (t->overloaded)
			t->ui->overloaded();
		return 0;
	}
	r = trials__repeat(t, &trial, REPEATS + 1, true, &repeated, err);
	if (r || fails_mostly(t, &trial) <= 0)
		return r;
	t->violation_found = !availability_only;
	r = fails_mostly(t, &trial) > 0;
	t->violation_found &= r;
	return r;
}

/*
 * Replay the corpus, then run trials until one fails in most runs. Returns 1 with that trial in
 * @ret, or 0 if none did.
 */
static int search(struct trials *t, struct trial *ret, struct error *err)
{
	bool host_checked = false;
	size_t n_before, id;
	int r = corpus__replay(t, err);

	if (r)
		return r;
	n_before = t->log.n;

	while (r >= 0) {
		id = find_failing(t);
		/* A trial that is still running may fail too, with a simpler fault. */
		if (id != SIZE_MAX && pool__running(t->pool)) {
			r = trials__wait(t, &id, err);
			continue;
		}
		if (id != SIZE_MAX) {
			*ret = t->log.v[id].trial;
			r = repeat(t, id, &host_checked, err);
			if (r > 0)
				return 1;
			continue;
		}
		t->phase = "searching";
		r = start_next(t, n_before, err);
		if (!r)
			r = trials__wait(t, &id, err);
	}
	return r == -ECHILD ? 0 : r;
}

/* Find the flaky trial that failed most often, and at least twice. */
static bool find_flaky(const struct trials *t, struct trial *ret)
{
	struct trial_tally all;
	size_t most = 1;

	for (size_t i = 1; i < t->log.n; i++) {
		trials__count(t, &t->log.v[i].trial, &all);
		if (!t->log.v[i].trial.n || all.failures <= most)
			continue;
		most = all.failures;
		*ret = t->log.v[i].trial;
	}
	return most > 1;
}

/* Returns 1 if @trial fails in most of its runs, 0 if not, or a negative errno. */
static int still_fails(struct trials *t, const struct trial *trial, struct error *err)
{
	struct trial_tally repeated;
	int r = trials__repeat(t, trial, TRIES, true, &repeated, err);

	if (r)
		return r;
	return repeated.failures > repeated.runs / 2;
}

static int simplify(struct trials *t, struct search_finding *f, struct error *err)
{
	struct trial simpler;
	int r;

	for (size_t i = 0;
	     !trials__out_of_time(t) && shrink__candidate(&f->trial, &t->servers, i, &simpler);) {
		r = still_fails(t, &simpler, err);
		if (r < 0)
			return r;
		if (r)
			f->trial = simpler;
		i = r ? 0 : i + 1;
	}
	return 0;
}

static int shorten(struct trials *t, struct search_finding *f, size_t i, struct error *err)
{
	int64_t passes = 0, next;
	int r;

	while (!trials__out_of_time(t) && (next = shrink__bisect(passes, f->trial.v[i].for_ns))) {
		struct trial shorter = f->trial;
		struct trial_tally all;

		shorter.v[i].for_ns = next;
		r = still_fails(t, &shorter, err);
		if (r < 0)
			return r;
		if (r) {
			f->trial = shorter;
		} else {
			passes = next;
			trials__count(t, &shorter, &all);
			if (all.last_passed != SIZE_MAX)
				f->passes = shorter;
		}
	}
	return 0;
}

/* ---- the result ---- */

static int write_minimal(struct trials *t, const struct search_finding *f,
			 const struct trial_tally *all, struct error *err)
{
	_cleanup_free_ char *description = trials__describe(t, &f->trial), *yaml = NULL;
	_cleanup_free_ char *passes = trials__describe(t, &f->passes);
	_cleanup_free_ char *path = xasprintf("%s/minimal.yaml", t->o->out);
	_cleanup_(cleanup_text) struct text comment = {0};
	struct strategy_timing timing;
	const struct strategy s = {.v = t->log.v, .n = t->log.n};
	const struct trial postponed = trials__postpone(t, &f->trial);
	struct minimal m = {.resolved = t->e->resolved,
			    .trial = &postponed,
			    .servers = &t->servers,
			    .seed = t->seed};
	int r;

	text__add(&comment, "# Found by `chaos explore`: %s.\n# %s, in %zu of %zu runs.\n",
		  description, t->log.v[all->last_failed].result.reason, all->failures, all->runs);
	if (f->passes.n)
		text__add(&comment, "# It passes with: %s.\n", passes);
	strategy__timing(&s, &timing);
	m.duration_ns = trial__duration(&postponed, timing.elect_ns * 3 / 2);
	m.comment = comment.v;
	m.source = t->e->source;
	yaml = minimal__generate(&m);
	unlink(path);
	r = file__create(AT_FDCWD, path, yaml);
	return r < 0 ? err__set(err, r, "cannot write %s: %s", path, strerror(-r)) : 0;
}

/* Describe @trial for explore.html, as the failing or as the passing example. */
static json_t *example_json(const struct trials *t, const struct trial *trial, bool failed)
{
	_cleanup_free_ char *description = trials__describe(t, trial);
	struct trial_tally all;
	char dir[TRIAL_PATH_SIZE];
	size_t id;

	trials__count(t, trial, &all);
	id = failed ? all.last_failed : all.last_passed;
	if (!trial->n || id == SIZE_MAX)
		return NULL;
	return json_pack("{s:s,s:s,s:I,s:I}", "words", description, "dir",
			 trial_log__dir(&t->log.v[id], id, dir, sizeof(dir)), "n",
			 (json_int_t)(failed ? all.failures : all.runs - all.failures), "runs",
			 (json_int_t)all.runs);
}

/* Write explore.html. @f is NULL if nothing was found. */
static int write_coverage(const struct trials *t, const struct search_finding *f, struct error *err)
{
	_cleanup_(cleanup_text) struct text faults = {0};
	json_auto_t *found = NULL, *coverage = NULL;
	struct trial_tally all;

	if (f) {
		trials__count(t, &f->trial, &all);
		trial__write_faults(&f->trial, &t->servers, "", &faults);
		found = json_pack("{s:s,s:s,s:o*,s:o*}", "broke",
				  t->log.v[all.last_failed].result.reason, "faults", faults.v,
				  "breaks", example_json(t, &f->trial, true), "passes",
				  example_json(t, &f->passes, false));
	}
	coverage = coverage__build(t->e->name, &t->log, &t->servers, t->o->actions, found);
	return report__search(t->o->out, coverage, err);
}

/* True if a duration between the passing and the failing one is still worth a trial. */
static bool can_bisect(const struct search_finding *f)
{
	for (size_t i = 0; i < f->trial.n; i++)
		if (f->passes.v[i].for_ns < f->trial.v[i].for_ns &&
		    shrink__bisect(f->passes.v[i].for_ns, f->trial.v[i].for_ns))
			return true;
	return false;
}

static void describe_finding(const struct trials *t, const struct search_finding *f,
			     const struct trial_tally *all, struct search_result *ret)
{
	struct trial_tally shorter;

	ret->outcome = SEARCH_FOUND;
	ret->failure = t->log.v[all->last_failed].result;
	ret->failing = (struct search_example){trials__describe(t, &f->trial), all->failures,
					       all->runs, all->last_failed};
	if (!f->passes.n)
		return;
	trials__count(t, &f->passes, &shorter);
	ret->passing = (struct search_example){trials__describe(t, &f->passes),
					       shorter.runs - shorter.failures, shorter.runs,
					       shorter.last_passed};
	ret->shrink_incomplete = trials__out_of_time(t) && can_bisect(f);
}

/* Minimize the finding: simplify its faults, then shorten each of them. */
static int shrink(struct trials *t, struct search_finding *f, struct error *err)
{
	int r = simplify(t, f, err);

	if (r)
		return r;
	for (size_t i = 0; i < f->trial.n; i++) {
		r = shorten(t, f, i, err);
		if (r)
			return r;
	}
	return 0;
}

/* Confirm the finding by repeating it, and write the result files. */
static int confirm(struct trials *t, const struct search_finding *f, struct search_result *ret,
		   struct error *err)
{
	struct trial_tally all;
	int r = trials__repeat(t, &f->trial, REPEATS, false, &all, err);

	if (r)
		return r;
	if (all.last_failed == SIZE_MAX)
		return err__set(err, -ENODATA, "the failure could not be reproduced");
	r = write_minimal(t, f, &all, err);
	if (r)
		return r;
	r = write_coverage(t, f, err);
	if (r)
		return r;
	r = corpus__add(t, &f->trial);
	if (r)
		return r;
	describe_finding(t, f, &all, ret);
	return 0;
}

/* Count the completed trials with faults; with @conclusive, only those that passed or failed. */
static size_t count_trials(const struct trials *t, bool conclusive)
{
	size_t n = 0;

	for (size_t i = 0; i < t->log.n; i++) {
		const struct trial_entry *x = &t->log.v[i];

		n += x->trial.n && x->result.verdict != RESULT_RUNNING &&
		     (!conclusive || trials__is_conclusive(t, x));
	}
	return n;
}

/* The phases of a search in order: control run, corpus, search, shrinking, confirmation. */
static int run_phases(struct trials *t, struct search_result *ret, struct error *err)
{
	struct search_finding found = {0};
	bool reproducible;
	int r = control(t, err);

	if (r < 0)
		return r;
	if (r) {
		ret->outcome = SEARCH_CONTROL_FAILED;
		ret->failure = t->log.v[0].result;
		return 0;
	}
	r = find_servers(t, err);
	if (r)
		return r;
	r = search(t, &found.trial, err);
	if (r == -EINTR)
		write_coverage(t, NULL, NULL);
	if (r < 0)
		return r;
	reproducible = r;
	if (reproducible || find_flaky(t, &found.trial)) {
		t->phase = "shrinking";
		r = reproducible && !corpus__has(t, &found.trial) ? shrink(t, &found, err) : 0;
		if (r)
			return r;
		return confirm(t, &found, ret, err);
	}
	r = write_coverage(t, NULL, err);
	if (r)
		return r;
	if (!count_trials(t, true))
		return err__set(
			err, -ENODATA,
			"all trials were inconclusive; more time (--for) or less load on this host (--jobs 1) may help");
	ret->outcome = SEARCH_NOTHING;
	return 0;
}

int explore__search(const struct experiment *e, const struct explore_options *o,
		    const struct search_ui *ui, struct search_result *ret, struct error *err)
{
	static const char *const outcome_names[] = {[SEARCH_NOTHING] = "nothing",
						    [SEARCH_FOUND] = "found",
						    [SEARCH_CONTROL_FAILED] = "control"};
	_cleanup_(trials__close) struct trials t = {.log.fd = -1};
	struct search_result result = {0};
	int r = trials__open(&t, e, o, ui, err);

	if (r)
		return r;
	if (t.log.resumed)
		ui->resumed(o->out, count_trials(&t, false));
	r = run_phases(&t, &result, err);
	if (r)
		return r;
	/* A failed control run also finishes the log, so that the next search repeats it. */
	trial_log__finish(&t.log, outcome_names[result.outcome]);
	result.n_trials = count_trials(&t, false);
	result.n_inconclusive = result.n_trials - count_trials(&t, true);
	*ret = result;
	return 0;
}

void search_result__reset(struct search_result *r)
{
	free(r->failing.faults);
	free(r->passing.faults);
	*r = (struct search_result){0};
}
