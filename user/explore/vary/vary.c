// SPDX-License-Identifier: GPL-2.0-only
/* vary.c: runs an experiment with the values of its variables that boundary.c selects. */
#include "explore/explore.h"
#include "explore/trials_file.h"
#include "explore/variant.h"
#include "explore/vary/summary.h"
#include "lib/algo/hash.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "report/report.h"
#include "run/run.h"

#include <string.h>
#include <sys/param.h>
#include <sys/sysinfo.h>

/* The system may still recover during the first run after a trial that has failed. */
enum { CONTROL_ATTEMPTS = 2 };
/* Servers have changed if they are slower by more than this factor. Less may be the host's load. */
#define SLOWDOWN_MAX 2.0
#define LATENCY_NOISE_MS 5.0

/* What the corners of the grid show about all trials. */
struct corners {
	uint64_t hash;	   /* of them and of all values; it identifies this search */
	bool only_faults;  /* all trials are the same until their first fault */
	bool moves_faults; /* they may differ in the time that is left after the faults */
};

struct variation {
	const struct experiment *e; /* with the values of its file */
	const struct vary_options *vary;
	const struct explore_options *o;
	const struct search_ui *ui;
	struct vary_summary summary;
	struct pool *pool;
	int fd; /* trials.jsonl */
	uint64_t seed;
	int64_t start_ns;
	struct corners corners;
	/*
	 * The trials of this process have the ids from @first_id, and the positions from
	 * @n_earlier.
	 */
	size_t first_id, n_earlier;
	char **descriptions; /* of the trials of this process */
	size_t n_descriptions;
	int64_t *planned_ns; /* the `duration` of each of those */
	size_t n_planned;
};

static void variation__reset(struct variation *v)
{
	pool__free(v->pool);
	safe_close(v->fd);
	for (size_t i = 0; i < v->n_descriptions; i++)
		free(v->descriptions[i]);
	free(v->descriptions);
	free(v->planned_ns);
	free(v->summary.boundary.v);
	json_decref(v->summary.trials);
}

static size_t count_started(const struct variation *v)
{
	return v->summary.boundary.n - v->n_earlier;
}

static int check_loaded(const struct experiment *e, struct error *err)
{
	if (e->until_stopped)
		return err__set(err, -EINVAL, "%s: `duration: until-stopped`; expected a time",
				e->file);
	return expressions__check(e, false, err);
}

/* Parse and check the experiment with the values of @p. */
static int load(const struct vary_options *vary, struct grid_point p, uint64_t seed,
		struct experiment **ret, struct error *err)
{
	_cleanup_(cleanup_experiment) struct experiment *e = NULL;
	_cleanup_free_ char *values = axes__describe(vary->axes, vary->n_axes, p);
	char settings[AXES_MAX][sizeof(vary->axes->name) + sizeof(vary->axes->v->text)];
	const char *set[AXES_MAX + 1] = {0};

	for (size_t i = 0; i < vary->n_axes; i++) {
		const struct axis *a = &vary->axes[i];

		snprintf(settings[i], sizeof(settings[i]), "%s=%s", a->name, a->v[p.at[i]].text);
		set[i] = settings[i];
	}
	if (vary->load(vary->arg, set, seed & EXPERIMENT_SEED_MAX, &e, err) ||
	    check_loaded(e, err)) {
		err__prefix(err, "with %s", values);
		return -EINVAL;
	}
	*ret = TAKE_PTR(e);
	return 0;
}

/* Any variable may move a fault that waits for an event. */
static bool has_triggered_end(const struct experiment *e)
{
	for (const struct fault *f = e->faults; f < e->faults + e->n_faults; f++)
		if (f->for_ns > 0 && f->after.set)
			return true;
	return false;
}

/* Return a hash of the schedule of the faults of @e that have a `for`. */
static uint64_t hash_schedule(const struct experiment *e)
{
	uint64_t hash = HASH_INIT;

	for (const struct fault *f = e->faults; f < e->faults + e->n_faults; f++) {
		const int64_t times[] = {e->duration_ns, f->at_ns, f->for_ns, f->every_ns,
					 f->times};

		if (f->for_ns > 0)
			hash = hash__update(hash, times, sizeof(times));
	}
	return hash;
}

/* Load the corners of the grid. */
static int check_corners(const struct vary_options *vary, struct corners *ret, struct error *err)
{
	struct corners c = {.hash = HASH_INIT, .only_faults = true};
	_cleanup_free_ char *first = NULL;
	uint64_t schedule = 0;

	for (size_t i = 0; i < 1u << vary->n_axes; i++) {
		const struct grid_point p = {
			{i & 1 ? vary->axes[0].n - 1 : 0, i & 2 ? vary->axes[1].n - 1 : 0}};
		_cleanup_(cleanup_experiment) struct experiment *e = NULL;
		_cleanup_free_ char *plain = NULL;
		int r = load(vary, p, 0, &e, err);

		if (r)
			return r;
		r = variant__generate(e->resolved, &(struct variant){0}, &plain, err);
		if (r)
			return r;
		schedule = i ? schedule : hash_schedule(e);
		c.moves_faults |= hash_schedule(e) != schedule || has_triggered_end(e);
		first = first ?: xstrdup(plain);
		c.only_faults &= !strcmp(first, plain);
		c.hash = hash__update(c.hash, e->resolved, strlen(e->resolved));
	}
	for (const struct axis *a = vary->axes; a < vary->axes + vary->n_axes; a++)
		for (size_t i = 0; i < a->n; i++)
			c.hash = hash__update(c.hash, a->v[i].text, strlen(a->v[i].text));
	*ret = c;
	return 0;
}

int vary_options__check(const struct vary_options *vary, struct error *err)
{
	struct corners c;
	int r = check_corners(vary, &c, err);

	/* A field may take the ends of a range, but not a fraction between them. */
	for (size_t axis = 0; axis < vary->n_axes; axis++)
		for (struct grid_point p = {0}; !r && p.at[axis] < vary->axes[axis].n;
		     p.at[axis]++) {
			_cleanup_(cleanup_experiment) struct experiment *e = NULL;

			r = load(vary, p, 0, &e, err);
		}
	return r;
}

static void resume(struct variation *v, const json_t *earlier)
{
	struct boundary_search *b = &v->summary.boundary;
	struct boundary_trial trial;
	json_t *line;
	size_t i;

	json_array_foreach(earlier, i, line) {
		const size_t id = (size_t)json__integer(line, "id", 0);

		if (!vary_summary__read_trial(&v->summary, line, &trial))
			continue;
		*ARRAY_ADD(b->v, b->n) = trial;
		json_array_append(v->summary.trials, line);
		if (id >= v->first_id)
			v->first_id = id + 1;
	}
	v->n_earlier = b->n;
	if (b->n)
		v->ui->resumed(v->o->out, b->n, v->seed);
}

static int open_variation(struct variation *v, struct error *err)
{
	json_auto_t *earlier = NULL;
	int r = check_corners(v->vary, &v->corners, err);

	if (r)
		return r;
	r = explore__create_directories(v->o->out, err);
	if (r)
		return r;
	v->fd = trials_file__open(v->o->out, v->corners.hash, &v->seed, &earlier, err);
	if (v->fd < 0)
		return v->fd;
	resume(v, earlier);
	return explore__pool(v->o, v->o->jobs, &v->pool, err);
}

/*
 * A trial is the file with other values and nothing else, so `chaos run --set` gives its verdict.
 */
static int start_trial(struct variation *v, struct grid_point p, struct error *err)
{
	const size_t id = v->first_id + count_started(v);
	_cleanup_free_ char *dir = xasprintf("%s/trials/%zu", v->o->out, id);
	_cleanup_(cleanup_experiment) struct experiment *e = NULL;
	int r = load(v->vary, p, v->seed + id, &e, err);
	char *description;

	if (r)
		return r;
	run_dir__remove(dir); /* left behind by an earlier search */
	ARRAY_ADD(v->summary.boundary.v, v->summary.boundary.n)->point = p;
	description = axes__describe(v->vary->axes, v->vary->n_axes, p);
	*ARRAY_ADD(v->descriptions, v->n_descriptions) = description;
	*ARRAY_ADD(v->planned_ns, v->n_planned) = e->duration_ns;
	return pool__start(v->pool, dir, e->resolved, description, id, err);
}

static int finish_trial(struct variation *v, const struct pool_result *res, struct error *err)
{
	struct boundary_trial *trial = &v->summary.boundary.v[v->n_earlier + res->id - v->first_id];
	const char *values = v->descriptions[res->id - v->first_id];
	struct trial_result result;
	double load_average;
	json_t *line;
	int r;

	if (res->status == POOL_REFUSED || res->status == POOL_UNAVAILABLE)
		return err__set(err, -EINVAL, "with %s: %s", values, res->message);
	trial_result__from_summary(res->summary, res->status, v->corners.only_faults, &result);
	if (v->corners.only_faults)
		trial_result__require_baseline(&result, res->summary);
	if (v->corners.moves_faults)
		trial_result__require_recovery(&result, res->summary);
	line = vary_summary__trial(&v->summary, res->id, trial->point, &result, res->summary,
				   v->planned_ns[res->id - v->first_id]);
	if (!v->o->cluster.image && getloadavg(&load_average, 1) == 1)
		json_object_set_new(line, "load_per_cpu", json_real(load_average / get_nprocs()));
	vary_summary__read_trial(&v->summary, line, trial);
	json_array_append_new(v->summary.trials, line);
	v->ui->trial_done(res->id, &result, values);
	r = trials_file__append(v->fd, line);
	return r ? err__set(err, r, "cannot write %s/trials.jsonl: %m", v->o->out) : 0;
}

static bool may_start(const struct variation *v)
{
	return pool__has_slot(v->pool) && clock__now() - v->start_ns <= v->o->for_ns &&
	       (!v->o->trials || count_started(v) < v->o->trials);
}

/* Wait for the next run to end. Returns -ECHILD if there is none. */
static int wait_for_run(const struct variation *v, const char *phase, struct pool_result *ret)
{
	int r;

	do {
		v->ui->progress(&(struct search_progress){
			.phase = phase,
			.trial = v->first_id + count_started(v) - 1,
			.running = pool__running(v->pool),
			.elapsed_ns = clock__now() - v->start_ns,
			.budget_ns = v->o->for_ns,
		});
		r = pool__wait(v->pool, NS_PER_S, v->o->wake_fd, ret);
	} while (r == -EAGAIN && !*v->o->stop);
	return *v->o->stop ? -EINTR : r;
}

/*
 * Run the experiment with the values of its file and without faults, in the directory @name. The
 * caller frees @ret_summary, which is NULL if the run has none.
 */
static int run_control(struct variation *v, const char *name, json_t **ret_summary,
		       struct trial_result *ret, struct error *err)
{
	const struct variant plain = {.duration_ns = v->e->duration_ns, .seed = v->e->seed};
	_cleanup_free_ char *dir = xasprintf("%s/%s", v->o->out, name), *yaml = NULL;
	struct pool_result res = {0};
	int r = variant__generate(v->e->resolved, &plain, &yaml, err);

	if (r)
		return r;
	run_dir__remove(dir);
	r = pool__start(v->pool, dir, yaml, "without faults", 0, err);
	if (r)
		return r;
	r = wait_for_run(v, "control", &res);
	trial_result__from_summary(res.summary, res.status, false, ret);
	if (ret->verdict == RESULT_UNKNOWN && trial_result__lacks_only_fault_metrics(res.summary))
		ret->verdict = RESULT_PASS;
	*ret_summary = res.summary;
	if (!r && (res.status == POOL_REFUSED || res.status == POOL_UNAVAILABLE))
		return err__set(err, -EINVAL, "%s", res.message);
	return r;
}

static double median_latency_ms(const json_t *summary)
{
	return json__number(json_object_get(json_object_get(summary, "latency"), "service_ms"),
			    "p50", 0);
}

static double successes(const json_t *summary)
{
	const json_t *requests = json_object_get(summary, "requests");

	return json__number(requests, "due", 0) - json__number(requests, "failed", 0);
}

/* Fail @r if the run with @summary was much slower than that with @baseline. */
static void compare_with_baseline(const json_t *baseline, const json_t *summary,
				  struct trial_result *r)
{
	if (r->verdict != RESULT_PASS ||
	    (successes(summary) >= successes(baseline) / SLOWDOWN_MAX &&
	     median_latency_ms(summary) <=
		     median_latency_ms(baseline) * SLOWDOWN_MAX + LATENCY_NOISE_MS))
		return;
	r->verdict = RESULT_FAIL;
	snprintf(
		r->reason, sizeof(r->reason),
		"%.0f requests succeeded with a median of %.3g ms; before the first trial, %.0f with %.3g ms",
		successes(summary), median_latency_ms(summary), successes(baseline),
		median_latency_ms(baseline));
}

/*
 * Outside of a lab, a trial that left the servers broken or slow would decide the result of all later
 * ones. So they are measured before the first trial, also on resumption, and again after each that
 * does not pass.
 */
static int check_servers(struct variation *v, struct error *err)
{
	const struct boundary_search *b = &v->summary.boundary;
	const char *name = b->n ? "trials/control" : "trials/baseline";
	_cleanup_free_ char *path = xasprintf("%s/trials/baseline/summary.json", v->o->out);
	json_auto_t *baseline = NULL;
	struct trial_result result;

	if (experiment__is_self_contained(v->e) || v->o->cluster.image ||
	    (count_started(v) && b->v[b->n - 1].verdict == RESULT_PASS))
		return 0;
	baseline = b->n ? json_load_file(path, 0, NULL) : NULL;
	for (int i = 0; i < CONTROL_ATTEMPTS; i++) {
		json_auto_t *summary = NULL;
		int r = run_control(v, name, &summary, &result, err);

		if (r)
			return r;
		if (baseline)
			compare_with_baseline(baseline, summary, &result);
		if (result.verdict == RESULT_PASS)
			return 0;
	}
	if (!b->n)
		return err__set(
			err, -EINVAL,
			"a run without faults does not pass: %s (%s/trials/baseline); without a lab, the values of `vars` must be ones that pass",
			result.reason, v->o->out);
	return err__set(
		err, -EHOSTDOWN,
		"after trial %zu, a run without faults does not pass either: %s (%s/trials/control); restore the servers, and run the same command to continue",
		v->first_id + count_started(v) - 1, result.reason, v->o->out);
}

static int run_trials(struct variation *v, struct error *err)
{
	for (;;) {
		struct pool_result res = {0};
		struct grid_point next;
		int r;

		while (may_start(v) && boundary__next(&v->summary.boundary, &next)) {
			r = check_servers(v, err);
			if (r)
				return r;
			r = start_trial(v, next, err);
			if (r)
				return r;
		}
		r = wait_for_run(v, "varying", &res);
		if (r == 0)
			r = finish_trial(v, &res, err);
		json_decref(res.summary);
		if (r)
			return r == -ECHILD ? 0 : r;
	}
}

int explore__vary(const struct experiment *e, const struct vary_options *vary,
		  const struct explore_options *o, const struct search_ui *ui, json_t **ret,
		  struct error *err)
{
	_cleanup_(variation__reset) struct variation v = {
		.e = e,
		.vary = vary,
		.o = o,
		.ui = ui,
		.summary = {.name = e->name,
			    .axes = vary->axes,
			    .n_axes = vary->n_axes,
			    .boundary.size = {vary->axes[0].n,
					      vary->n_axes > 1 ? vary->axes[1].n : 1},
			    .trials = json_array()},
		.fd = -1,
		.seed = o->seed,
		.start_ns = clock__now(),
		.first_id = 1,
	};
	int r = open_variation(&v, err), trials_err;

	if (r)
		return r;
	trials_err = run_trials(&v, err);
	if (trials_err && trials_err != -EINTR && trials_err != -EHOSTDOWN)
		return trials_err;
	*ret = vary_summary__json(&v.summary);
	r = report__vary(o->out, *ret, trials_err ? NULL : err);
	if (r)
		return trials_err ?: r;
	/* Unless it is complete, the same command continues with a new budget. */
	if (json_is_true(json_object_get(*ret, "complete")))
		trials_file__finish(v.fd, "complete");
	return trials_err;
}
