// SPDX-License-Identifier: GPL-2.0-only
/* search.c: runs trials until one breaks the system, and looks for its simplest form. */
#include "explore/search/corpus.h"
#include "lib/cleanup.h"
#include "explore/search/trials.h"

#include "explore/search/coverage.h"
#include "explore/search/minimal.h"
#include "explore/search/shrink.h"
#include "lib/file.h"
#include "report/report.h"

#include <string.h>

enum {
	REPEATS = 5, /* of a trial that has broken the system, and of the result */
	TRIES = 3,   /* of each simpler form */
};

struct found {
	struct trial trial;
	struct trial passes; /* a shorter fault, which does not break it; .n == 0: none is known */
};

/* Run without faults. 0: healthy; 1: it fails, and a message was printed; or a negative errno. */
static int control(struct trials *t, struct error *err)
{
	static const struct trial none;
	const struct seen *seen;
	struct repeated all;
	int r = trials__repeat(t, &none, 1, false, &all, err);

	if (r)
		return r;
	seen = &t->record.v[0].seen;
	t->only_harm = seen->verdict == SEEN_BREAKS && seen->service;
	if (t->only_harm)
		t->ui->overloaded();
	return !t->only_harm && seen->verdict != SEEN_HOLDS;
}

static int read_places(struct trials *t, struct error *err)
{
	char dir[RECORD_DIR_SIZE];
	_cleanup_free_ char *path = xasprintf("%s/%s/summary.json", t->o->out,
					      record__dir(&t->record.v[0], 0, dir, sizeof(dir)));
	json_auto_t *summary = json_load_file(path, 0, NULL);

	if (!summary)
		return err__set(err, -ENOENT, "cannot read %s", path);
	servers__find(t->e, summary, &t->servers);
	return 0;
}

/* Does @trial break the system in most runs? 1: yes, 0: no, -EAGAIN: more runs are needed. */
static int judge(const struct trials *t, const struct trial *trial)
{
	struct repeated all;

	trials__count(t, trial, &all);
	if (all.ended <= REPEATS && all.breaks <= (REPEATS + 1) / 2 &&
	    all.runs - all.breaks < (REPEATS + 1) / 2)
		return -EAGAIN;
	return all.breaks > all.runs / 2;
}

/* The simplest trial that broke the system, without those that do it rarely. SIZE_MAX: none. */
static size_t find_broken(const struct trials *t)
{
	size_t found = SIZE_MAX;

	for (size_t i = 1; i < t->record.n; i++) {
		const struct tried *x = &t->record.v[i];

		if (x->trial.n && trials__breaks(t, x) && judge(t, &x->trial) &&
		    (found == SIZE_MAX ||
		     strategy__cost(&x->trial, &t->servers) <
			     strategy__cost(&t->record.v[found].trial, &t->servers)))
			found = i;
	}
	return found;
}

/* Start the next trial. 1: it was started; 0: there is none, or no room for it now. */
static int start_next(struct trials *t, size_t n_before, struct error *err)
{
	const struct strategy s = {.servers = &t->servers,
				   .actions = t->o->actions,
				   .seed = t->seed,
				   .scale_ns = t->e->duration_ns,
				   .v = t->record.v,
				   .n = t->record.n};
	struct trial next;
	int r;

	if (!pool__has_room(t->pool) || trials__is_over(t) ||
	    (t->o->trials && t->record.n - n_before >= t->o->trials) ||
	    !(t->o->random ? strategy__draw : strategy__next)(&s, &next))
		return 0;
	r = trials__start(t, &next, err);
	return r ? r : 1;
}

/* Repeat trial @id. 1: it breaks the system in most runs. 0: it does not, or wait for more. */
static int repeat(struct trials *t, size_t id, bool *calm, struct error *err)
{
	const struct trial trial = t->record.v[id].trial;
	const bool service = t->record.v[id].seen.service;
	struct repeated again;
	int r;

	t->doing = "repeating";
	if (service && !*calm) {
		r = trials__check_calm(t, trials__duration(t, &trial), err);
		*calm = !t->only_harm;
		if (!r && t->only_harm)
			t->ui->overloaded();
		return r;
	}
	r = trials__repeat(t, &trial, REPEATS + 1, true, &again, err);
	if (r || judge(t, &trial) <= 0)
		return r;
	/* After lost or damaged data, bad service is not enough for a simpler form. */
	t->only_harm |= !service;
	return judge(t, &trial) > 0;
}

/* Run trials until one breaks the system in most runs. 1: @ret is this trial; 0: none did. */
static int search(struct trials *t, struct trial *ret, struct error *err)
{
	bool calm = false;
	size_t n_before, id;
	int r = corpus__replay(t, err);

	if (r)
		return r;
	n_before = t->record.n;

	while (r >= 0) {
		id = find_broken(t);
		/* Trials that still run may break it too, with a simpler fault. */
		if (id != SIZE_MAX && pool__running(t->pool)) {
			r = trials__wait(t, &id, err);
			continue;
		}
		if (id != SIZE_MAX) {
			*ret = t->record.v[id].trial;
			r = repeat(t, id, &calm, err);
			if (r > 0)
				return 1;
			continue;
		}
		t->doing = "searching";
		r = start_next(t, n_before, err);
		if (!r)
			r = trials__wait(t, &id, err);
	}
	return r == -ECHILD ? 0 : r;
}

/* The trial that broke the system most often, more than once, but not in most runs. */
static bool find_rare(const struct trials *t, struct trial *ret)
{
	struct repeated all;
	size_t most = 1;

	for (size_t i = 1; i < t->record.n; i++) {
		trials__count(t, &t->record.v[i].trial, &all);
		if (!t->record.v[i].trial.n || all.breaks <= most)
			continue;
		most = all.breaks;
		*ret = t->record.v[i].trial;
	}
	return most > 1;
}

/* Does @trial still break the system in most of its runs? */
static int still_breaks(struct trials *t, const struct trial *trial, struct error *err)
{
	struct repeated again;
	int r = trials__repeat(t, trial, TRIES, true, &again, err);

	if (r)
		return r;
	return again.breaks > again.runs / 2;
}

static int simplify(struct trials *t, struct found *f, struct error *err)
{
	struct trial simpler;
	int r;

	for (size_t i = 0;
	     !trials__is_over(t) && shrink__simpler(&f->trial, &t->servers, i, &simpler);) {
		r = still_breaks(t, &simpler, err);
		if (r < 0)
			return r;
		if (r)
			f->trial = simpler;
		i = r ? 0 : i + 1;
	}
	return 0;
}

static int shorten(struct trials *t, struct found *f, size_t i, struct error *err)
{
	int64_t passes = 0, next;
	int r;

	while (!trials__is_over(t) && (next = shrink__between(passes, f->trial.v[i].for_ns))) {
		struct trial shorter = f->trial;

		shorter.v[i].for_ns = next;
		r = still_breaks(t, &shorter, err);
		if (r < 0)
			return r;
		if (r) {
			f->trial = shorter;
		} else {
			passes = next;
			f->passes = shorter;
		}
	}
	return 0;
}

/* ---- the result ---- */

static int write_minimal(struct trials *t, const struct found *f, const struct repeated *all,
			 struct error *err)
{
	_cleanup_free_ char *words = trials__words(t, &f->trial), *source = NULL, *text = NULL;
	_cleanup_free_ char *passes = trials__words(t, &f->passes);
	_cleanup_free_ char *path = xasprintf("%s/minimal.yaml", t->o->out);
	_cleanup_(cleanup_text) struct text comment = {0};
	struct limits l;
	const struct strategy s = {.v = t->record.v, .n = t->record.n};
	const struct trial late = trials__late(t, &f->trial);
	struct minimal m = {.resolved = t->e->resolved,
			    .trial = &late,
			    .servers = &t->servers,
			    .seed = t->seed};
	size_t len;
	int r;

	text__add(&comment, "# Found by `chaos explore`: %s.\n# %s, in %zu of %zu runs.\n", words,
		  t->record.v[all->broke].seen.broke, all->breaks, all->runs);
	if (f->passes.n)
		text__add(&comment, "# It passes with: %s.\n", passes);
	strategy__limits(&s, &l);
	m.duration_ns = trial__duration(&late, l.elect_ns * 3 / 2);
	m.comment = comment.v;
	r = file__read_at(AT_FDCWD, t->e->file, EXPERIMENT_MAX_BYTES, false, &source, &len);
	if (r < 0)
		return err__set(err, r, "cannot read %s: %s", t->e->file, strerror(-r));
	m.source = source;
	text = minimal__write(&m);
	unlink(path);
	r = file__create(AT_FDCWD, path, text);
	return r < 0 ? err__set(err, r, "cannot write %s: %s", path, strerror(-r)) : 0;
}

/* A trial for the map: one that breaks the system, or one that passes. */
static json_t *tell(const struct trials *t, const struct trial *trial, bool breaks)
{
	_cleanup_free_ char *words = trials__words(t, trial);
	struct repeated all;
	char dir[RECORD_DIR_SIZE];
	size_t id;

	trials__count(t, trial, &all);
	id = breaks ? all.broke : all.passed;
	if (!trial->n || id == SIZE_MAX)
		return NULL;
	return json_pack("{s:s,s:s,s:I,s:I}", "words", words, "dir",
			 record__dir(&t->record.v[id], id, dir, sizeof(dir)), "n",
			 (json_int_t)(breaks ? all.breaks : all.runs - all.breaks), "runs",
			 (json_int_t)all.runs);
}

/* Write explore.html. @f: NULL if nothing was found. */
static int write_map(const struct trials *t, const struct found *f, struct error *err)
{
	_cleanup_(cleanup_text) struct text faults = {0};
	json_auto_t *found = NULL, *map = NULL;
	struct repeated all;

	if (f) {
		trials__count(t, &f->trial, &all);
		trial__write_faults(&f->trial, &t->servers, "", &faults);
		found = json_pack("{s:s,s:s,s:o*,s:o*}", "broke", t->record.v[all.broke].seen.broke,
				  "faults", faults.v, "breaks", tell(t, &f->trial, true), "passes",
				  tell(t, &f->passes, false));
	}
	map = map__make(t->e->name, &t->record, &t->servers, t->o->actions, found);
	return report__search(t->o->out, map, err);
}

/* Could a length between the one that passes and the one that breaks still be tried? */
static bool is_between(const struct found *f)
{
	for (size_t i = 0; i < f->trial.n; i++)
		if (f->passes.v[i].for_ns < f->trial.v[i].for_ns &&
		    shrink__between(f->passes.v[i].for_ns, f->trial.v[i].for_ns))
			return true;
	return false;
}

static void describe_finding(const struct trials *t, const struct found *f,
			     const struct repeated *all, struct search_result *ret)
{
	struct repeated shorter;

	ret->outcome = SEARCH_FOUND;
	ret->failure = t->record.v[all->broke].seen;
	ret->failing = (struct search_example){trials__words(t, &f->trial), all->breaks, all->runs,
					       all->broke};
	if (!f->passes.n)
		return;
	trials__count(t, &f->passes, &shorter);
	ret->passing =
		(struct search_example){trials__words(t, &f->passes), shorter.runs - shorter.breaks,
					shorter.runs, shorter.passed};
	ret->shrink_incomplete = trials__is_over(t) && is_between(f);
}

/* Minimize the finding: simplify its faults, then shorten each of them. */
static int shrink(struct trials *t, struct found *f, struct error *err)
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
static int confirm(struct trials *t, const struct found *f, struct search_result *ret,
		   struct error *err)
{
	struct repeated all;
	int r = trials__repeat(t, &f->trial, REPEATS, false, &all, err);

	if (r)
		return r;
	if (all.broke == SIZE_MAX)
		return err__set(err, -ENODATA, "the failure could not be reproduced");
	r = write_minimal(t, f, &all, err);
	if (r)
		return r;
	r = write_map(t, f, err);
	if (r)
		return r;
	r = corpus__add(t, &f->trial);
	if (r)
		return r;
	describe_finding(t, f, &all, ret);
	return 0;
}

/* Trials with faults that have ended; with @measured only those with a clear outcome. */
static size_t count_trials(const struct trials *t, bool measured)
{
	size_t n = 0;

	for (size_t i = 0; i < t->record.n; i++) {
		const struct tried *x = &t->record.v[i];

		n += x->trial.n && x->seen.verdict != SEEN_RUNNING &&
		     (!measured || x->seen.verdict == SEEN_HOLDS || x->seen.verdict == SEEN_BREAKS);
	}
	return n;
}

/* The phases of a search in order: control run, corpus, search, shrinking, confirmation. */
static int run_phases(struct trials *t, struct search_result *ret, struct error *err)
{
	struct found found = {0};
	bool reproducible;
	int r = control(t, err);

	if (r < 0)
		return r;
	if (r) {
		ret->outcome = SEARCH_CONTROL_FAILED;
		ret->failure = t->record.v[0].seen;
		return 0;
	}
	r = read_places(t, err);
	if (r)
		return r;
	r = search(t, &found.trial, err);
	if (r == -EINTR)
		write_map(t, NULL, NULL);
	if (r < 0)
		return r;
	reproducible = r;
	if (reproducible || find_rare(t, &found.trial)) {
		t->doing = "shrinking";
		r = reproducible && !corpus__has(t, &found.trial) ? shrink(t, &found, err) : 0;
		if (r)
			return r;
		return confirm(t, &found, ret, err);
	}
	r = write_map(t, NULL, err);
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
	_cleanup_(trials__close) struct trials t = {.record.fd = -1};
	struct search_result result = {0};
	int r = trials__open(&t, e, o, ui, err);

	if (r)
		return r;
	if (t.record.resumed)
		ui->resumed(o->out, count_trials(&t, false));
	r = run_phases(&t, &result, err);
	if (r)
		return r;
	/* A failed control run also finishes the log, so that the next search repeats it. */
	record__finish(&t.record, outcome_names[result.outcome]);
	result.n_trials = count_trials(&t, false);
	*ret = result;
	return 0;
}

void search_result__reset(struct search_result *r)
{
	free(r->failing.faults);
	free(r->passing.faults);
	*r = (struct search_result){0};
}
