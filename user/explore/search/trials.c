// SPDX-License-Identifier: GPL-2.0-only
#include "explore/search/trials.h"

#include "lib/cleanup.h"
#include "run/run.h"

#include "explore/search/minimal.h"
#include "lib/clock.h"
#include "lib/hash.h"

#include <string.h>
#include <sys/stat.h>

enum { ATTEMPTS = 3, CALM_RUNS = 3 };
#define TICK_NS NS_PER_S
#define LATE_NS (4 * NS_PER_S)
#define LATE_MAX_NS (12 * NS_PER_S)

static void report_progress(const struct trials *t)
{
	t->ui->progress(&(struct search_progress){.phase = t->doing,
						  .trial = t->record.n - 1,
						  .running = pool__running(t->pool),
						  .elapsed_ns = clock__now() - t->start_ns,
						  .budget_ns = t->o->for_ns});
}

int trials__open(struct trials *t, const struct experiment *e, const struct explore_options *o,
		 const struct search_ui *ui, struct error *err)
{
	/* The text identifies the search: without a random seed, it is equal for equal files. */
	const struct variant plain = {.duration_ns = e->duration_ns};
	_cleanup_free_ char *text = NULL;
	char path[4096];
	int r;

	*t = (struct trials){.e = e,
			     .o = o,
			     .ui = ui,
			     .start_ns = clock__now(),
			     .doing = "control",
			     .seed = o->seed};
	t->record.fd = -1;
	if (mkdir(o->out, 0777) < 0 && errno != EEXIST)
		return err__set(err, -errno, "cannot make %s: %s", o->out, strerror(errno));
	snprintf(path, sizeof(path), "%s/trials", o->out);
	mkdir(path, 0777);
	r = explore__pool(o, o->jobs, &t->pool, err);
	if (r)
		return r;
	r = variant__write(e->resolved, &plain, &text, err);
	if (r)
		return r;
	return record__open(o->out, hash__string(text), &t->seed, &t->record, err);
}

void trials__close(struct trials *t)
{

	pool__free(t->pool);
	record__close(&t->record);
	servers__reset(&t->servers);
}

int64_t trials__duration(const struct trials *t, const struct trial *trial)
{
	const struct strategy s = {.v = t->record.v, .n = t->record.n};
	struct limits l;

	strategy__limits(&s, &l);
	/* The first run without faults has the length that the user has chosen. */
	return trial->n || trial->tail_ns ? trial__duration(trial, l.elect_ns * 3 / 2)
					  : t->e->duration_ns;
}

char *trials__words(const struct trials *t, const struct trial *trial)
{
	struct text words = {0};

	if (trial->n)
		trial__describe(trial, &t->servers, &words);
	else
		text__add(&words, "without faults");
	return text__take(&words);
}

struct trial trials__late(const struct trials *t, const struct trial *trial)
{
	struct trial late = *trial;

	late.v[0].wait_ns += late.n ? t->late_ns : 0;
	return late;
}

int trials__write(const struct trials *t, const struct trial *trial, size_t id, char **ret,
		  struct error *err)
{
	const struct trial late = trials__late(t, trial);
	_cleanup_(cleanup_text) struct text faults = {0};
	struct variant v = {.duration_ns = trials__duration(t, &late), .seed = t->seed + id};

	trial__write_faults(&late, &t->servers, "", &faults);
	v.faults = faults.v;
	return variant__write(t->e->resolved, &v, ret, err);
}

static int run(struct trials *t, size_t id, struct error *err)
{
	struct tried *tried = &t->record.v[id];
	_cleanup_free_ char *text = NULL;
	char name[RECORD_DIR_SIZE], dir[4096];
	int r = trials__write(t, &tried->trial, id, &text, err);

	if (r)
		return r;
	tried->attempts++;
	snprintf(dir, sizeof(dir), "%s/%s", t->o->out, record__dir(tried, id, name, sizeof(name)));
	run_dir__remove(dir); /* of a trial that was interrupted */
	return pool__start(t->pool, dir, text, id, err);
}

int trials__start(struct trials *t, const struct trial *trial, struct error *err)
{
	return run(t, record__begin(&t->record, trial), err);
}

int trials__wait(struct trials *t, size_t *ret_id, struct error *err)
{
	_cleanup_free_ char *words = NULL;
	struct pool_result res = {0};
	struct seen seen;
	bool again;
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
		seen__read(res.summary, res.status, &seen);
		json_decref(res.summary);
		if (res.status == POOL_REFUSED)
			return err__set(err, -EINVAL, "%s", res.said);
		/* Without faults there is always a clear result, unless the machine is too busy. */
		again = seen.verdict == SEEN_DISTURBED ||
			(seen.verdict == SEEN_UNKNOWN && !t->record.v[res.id].trial.n);
		/* No client was served before the fault: slow ones need more time. */
		if (seen.verdict == SEEN_HOLDS && seen.unserved && t->late_ns < LATE_MAX_NS) {
			t->late_ns += LATE_NS;
			again = true;
		}
		if (!again || t->record.v[res.id].attempts >= ATTEMPTS)
			break;
		r = run(t, res.id, err);
		if (r)
			return r;
	}
	words = trials__words(t, &t->record.v[res.id].trial);
	r = record__end(&t->record, res.id, &seen, words);
	t->ui->trial_done(res.id, &seen, words);
	*ret_id = res.id;
	return r < 0 ? err__set(err, r, "cannot write %s/trials.jsonl: %s", t->o->out, strerror(-r))
		     : 0;
}

bool trials__breaks(const struct trials *t, const struct tried *x)
{
	return x->seen.verdict == SEEN_BREAKS && !(t->only_harm && x->seen.service);
}

void trials__count(const struct trials *t, const struct trial *trial, struct repeated *ret)
{
	const uint64_t hash = trial__hash(trial);

	*ret = (struct repeated){.broke = SIZE_MAX, .passed = SIZE_MAX};
	for (size_t i = 0; i < t->record.n; i++) {
		const struct tried *x = &t->record.v[i];
		bool breaks;

		if (trial__hash(&x->trial) != hash || x->seen.verdict == SEEN_RUNNING)
			continue;
		ret->ended++;
		if (x->seen.verdict != SEEN_HOLDS && x->seen.verdict != SEEN_BREAKS)
			continue;
		breaks = trials__breaks(t, x);
		ret->runs++;
		ret->breaks += breaks;
		if (breaks)
			ret->broke = i;
		else
			ret->passed = i;
	}
}

int trials__repeat(struct trials *t, const struct trial *trial, size_t n, bool majority,
		   struct repeated *ret, struct error *err)
{
	size_t started, id;
	int r;

	trials__count(t, trial, ret);
	started = ret->ended;
	for (;;) {
		const bool decided =
			majority && (ret->breaks > n / 2 || ret->runs - ret->breaks > n / 2);

		if (!decided && started < n && pool__has_room(t->pool)) {
			r = trials__start(t, trial, err);
			started++;
		} else if (pool__running(t->pool)) {
			/*
			 * Wait even if the majority is decided, because running trials count too.
			 */
			r = trials__wait(t, &id, err);
			trials__count(t, trial, ret);
		} else {
			return 0;
		}
		if (r)
			return r;
	}
}

int trials__check_calm(struct trials *t, int64_t duration_ns, struct error *err)
{
	const struct trial none = {.tail_ns = duration_ns};
	const size_t from = t->record.n;
	size_t id;
	int r;

	while (t->record.n < from + CALM_RUNS || pool__running(t->pool)) {
		if (t->record.n < from + CALM_RUNS && pool__has_room(t->pool))
			r = trials__start(t, &none, err);
		else
			r = trials__wait(t, &id, err);
		if (r)
			return r;
	}
	for (size_t i = from; i < t->record.n; i++)
		t->only_harm |= t->record.v[i].seen.verdict != SEEN_HOLDS;
	return 0;
}

bool trials__is_over(const struct trials *t)
{
	return clock__now() - t->start_ns > t->o->for_ns;
}
