// SPDX-License-Identifier: GPL-2.0-only
/* sweep.c: discovers the links in a control run, then runs the trials of each link. */
#include "explore/explore.h"
#include "explore/links/links.h"
#include "explore/links/probe.h"
#include "explore/runner/pool.h"
#include "explore/variant.h"
#include "judge/analysis/recovery/recovery.h"
#include "judge/analysis/workload/slowdown.h"
#include "judge/verdict/verdict.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/text.h"
#include "record/reader/history.h"
#include "report/report.h"
#include "run/run.h"

#include <string.h>
#include <sys/stat.h>

#define TICK_NS (500 * NS_PER_MS)
#define PROBE_NS (5 * NS_PER_S)
/* A trial is repeated at most this often if an overloaded host could explain its result. */
enum { REPEATS = 2 };
/* A service counts as down if no request succeeds in a run of this length without a fault. */
#define HEALTH_CHECK_NS (10 * NS_PER_S)

struct link_trial {
	json_t *link;
	size_t number; /* of the link, from 1 */
	size_t fault;  /* index into `faults` of the link */
	int attempts;
	bool users_served; /* at the end of the last attempt */
	bool extended;	   /* this attempt has more time for a recovery */
	json_t *failed;	   /* the first attempt that failed on a host that was not overloaded */
	bool done;
};

struct sweep {
	const struct experiment *e;
	const struct explore_options *o;
	struct pool *pool;
	char *yaml; /* the experiment as YAML, shared by all runs */
	struct history *control;
	struct history *probe; /* NULL unless services are selected as processes */
	json_t *control_summary;
	json_t *links, *summary;
	json_t *killed; /* the names of the endpoints whose servers a fault has killed, as keys */
	struct link_trial *trials;
	size_t n_trials;
};

static void sweep__reset(struct sweep *s)
{
	pool__free(s->pool);
	free(s->yaml);
	for (size_t i = 0; i < s->n_trials; i++)
		json_decref(s->trials[i].failed);
	free(s->trials);
	json_decref(s->summary);
	json_decref(s->control_summary);
	json_decref(s->killed);
	history__free(s->control);
	history__free(s->probe);
}

static char *path_of(const struct sweep *s, const char *name)
{
	return xasprintf("%s/runs/%s", s->o->out, name);
}

static int start_run(struct sweep *s, const char *name, const struct variant *v, size_t id,
		     struct error *err)
{
	_cleanup_free_ char *yaml = NULL, *path = path_of(s, name);
	int r = variant__generate(s->yaml, v, &yaml, err);

	if (r)
		return r;
	return pool__start(s->pool, path, yaml, v->faults ? name : "without faults", id, err);
}

/* Wait until any run ends. Returns -EINTR if the user has interrupted the sweep. */
static int wait_any(struct sweep *s, struct pool_result *ret)
{
	int r = -EAGAIN;

	while (r == -EAGAIN && !*s->o->stop)
		r = pool__wait(s->pool, TICK_NS, s->o->wake_fd, ret);
	return r == -EAGAIN ? -EINTR : r;
}

static int load_history(struct sweep *s, const char *name, const struct pool_result *res,
			struct history **ret, struct error *err)
{
	_cleanup_free_ char *path = path_of(s, name);

	if (!res->summary && !res->message[0])
		return err__set(err, -EIO,
				"a run ended with status %d and without a message; see %s.log",
				res->status, path);
	return res->summary ? history__load(path, ret, err)
			    : err__set(err, -EIO, "%s", res->message);
}

static struct trial_result result_of(const struct pool_result *res)
{
	struct trial_result result;

	trial_result__from_summary(res->summary, res->status, true, &result);
	return result;
}

/* An overloaded host can make a correct system slow, but never makes it lose data. */
static bool may_be_overload(const struct pool_result *res)
{
	const struct trial_result result = result_of(res);

	return result.verdict != RESULT_PASS &&
	       (result.verdict != RESULT_FAIL || result.availability_only);
}

/* ---- link discovery ---- */

/* A run keeps the duration of the file if that is longer and an expectation may need it, or with @extended. */
static int64_t run_duration(const struct sweep *s, bool extended)
{
	const int64_t ns = link__duration(s->o->fault_ns) + (extended ? RECOVERY_EXTRA_NS : 0);
	bool keep = extended;

	for (size_t i = 0; i < s->e->n_expect; i++)
		keep |= variant__depends_on_duration(s->e->expect[i].text);
	return keep && !s->e->until_stopped && s->e->duration_ns > ns ? s->e->duration_ns : ns;
}

/* The control run lasts as long as a trial, to show which servers exit even without a fault. */
static int run_control(struct sweep *s, struct error *err)
{
	const struct variant v = {.duration_ns = run_duration(s, false), .seed = s->o->seed};
	_cleanup_free_ char *path = path_of(s, "control");
	struct pool_result res = {0};
	int r;

	for (int attempt = 0; attempt <= REPEATS; attempt++) {
		run_dir__remove(path);
		r = start_run(s, "control", &v, 0, err);
		if (r)
			return r;
		r = wait_any(s, &res);
		if (r)
			return r;
		json_decref(s->control_summary);
		s->control_summary = res.summary;
		if (summary__verdict(res.summary) != VERDICT_FAIL || !may_be_overload(&res))
			break;
	}
	return load_history(s, "control", &res, &s->control, err);
}

static int probe_processes(struct sweep *s, struct error *err)
{
	struct variant v = {.duration_ns = PROBE_NS, .seed = s->o->seed};
	_cleanup_free_ char *text = NULL;
	json_auto_t *faults = NULL;
	struct pool_result res = {0};
	int r = link_probe__faults(s->e, EXPLORE_USER, &faults, err);

	if (r || !json_array_size(faults))
		return r;
	v.faults = text = json_dumps(faults, JSON_COMPACT);
	r = start_run(s, "probe", &v, 0, err);
	if (r)
		return r;
	r = wait_any(s, &res);
	if (r)
		return r;
	r = load_history(s, "probe", &res, &s->probe, err);
	json_decref(res.summary);
	if (!r)
		link_probe__add_links(faults, s->probe, s->links);
	return r;
}

static int discover_links(struct sweep *s, struct error *err)
{
	int r = run_control(s, err);

	if (r)
		return r;
	s->summary = links__find(s->control, s->e->has_lab ? NULL : EXPLORE_USER);
	json_object_set_new(s->summary, "name", json_string(s->e->name));
	s->links = json_object_get(s->summary, "links");
	r = s->e->has_lab ? 0 : probe_processes(s, err);
	if (r)
		return r;
	if (!json_array_size(s->links) && summary__verdict(s->control_summary) == VERDICT_FAIL)
		return err__set(
			err, -ENODATA,
			"%s: no service called another one, and the run without a fault failed: %s",
			s->e->file,
			json_string_value(
				json_array_get(json_object_get(s->control_summary, "findings"), 0))
				?: "");
	if (!json_array_size(s->links))
		return err__set(
			err, -ENODATA,
			"%s: no service called another one in %lld s; do the requests of the clients reach them?",
			s->e->file, (long long)(s->control->duration_ns / NS_PER_S));
	return 0;
}

/* ---- the trials ---- */

static void plan_trials(struct sweep *s)
{
	json_t *link;
	size_t i;

	json_array_foreach(s->links, i, link)
		for (size_t k = 0; k < link__trials(link); k++) {
			*ARRAY_ADD(s->trials, s->n_trials) =
				(struct link_trial){.link = link, .number = i + 1, .fault = k};
			json_array_append_new(json_object_get(link, "faults"), json_null());
		}
}

static const char *name_of(const struct link_trial *t, char *buf, size_t size)
{
	struct text name = text__in(buf, size);

	/* Names may contain `-` too, so the number distinguishes a-b > c from a > b-c. */
	text__add(&name, "%zu-%s-%s-%s", t->number, json__text(t->link, "from", ""),
		  json__text(t->link, "to", ""), link__fault_name(t->link, t->fault));
	if (t->attempts)
		text__add(&name, ".%d", t->attempts);
	return buf;
}

static int start_trial(struct sweep *s, size_t id, struct error *err)
{
	const struct link_trial *t = &s->trials[id];
	_cleanup_free_ char *faults = link__faults(t->link, t->fault, s->o->fault_ns);
	json_auto_t *removed_endpoints = json_copy(s->killed);
	/*
	 * A run is refused if an endpoint matches nothing. A service that was killed may have been
	 * restarted, so the first attempt still has it.
	 */
	const struct variant v = {.faults = faults,
				  .duration_ns = run_duration(s, t->extended),
				  .seed = s->o->seed,
				  .removed_endpoints =
					  t->attempts && !s->e->has_lab ? removed_endpoints : NULL};
	char name[200];

	json_object_del(removed_endpoints, json__text(t->link, "from", ""));
	json_object_del(removed_endpoints, json__text(t->link, "to", ""));
	return start_run(s, name_of(t, name, sizeof(name)), &v, id, err);
}

static json_t *judge_trial(struct sweep *s, const struct link_trial *t,
			   const struct pool_result *res)
{
	const char *const ends[] = {json__text(t->link, "from", ""), json__text(t->link, "to", "")};
	_cleanup_(cleanup_history) struct history *h = NULL;
	struct error err = {0};
	char name[200];
	json_t *o;

	if (!load_history(s, name_of(t, name, sizeof(name)), res, &h, &err) && h->n_faults) {
		o = link__judge(h, res->summary, s->control, s->control_summary);
		if (!s->e->has_lab && summary__verdict(o) == VERDICT_PASS &&
		    link__is_bypassed(t->link, h, s->probe ?: s->control))
			json_object_update_new(
				o,
				link__not_tested(
					link__fault_name(t->link, t->fault),
					"the link had far less traffic than at the start of the sweep, as after a failover; use a lab, or `chaos run` with this fault"));
		json_object_set_new(o, "run", json_string(name));
		if (json__integer(o, "waited", 0) &&
		    link__connects_per_request(t->link, s->probe ?: s->control))
			json_object_set_new(o, "in_connect", json_true());
		return o;
	}
	for (size_t i = 0; i < ARRAY_SIZE(ends) && !s->e->has_lab; i++)
		if (json_object_get(s->killed, ends[i]))
			err__set(&err, -ESRCH, "%s has not come back since a fault killed it",
				 ends[i]);
	return link__not_tested(link__fault_name(t->link, t->fault), err.msg);
}

/* Outside a lab, the attempt @o has the servers that @earlier has left behind. */
static bool is_slow_since(const json_t *o, const json_t *earlier)
{
	const double before_ms = json__number(earlier, "usual_ms", 0);

	return before_ms && slowdown__is_slow((int64_t)(json__number(o, "usual_ms", 0) * NS_PER_MS),
					      (int64_t)(before_ms * NS_PER_MS));
}

/* Return whether the longer run @res recovered so slowly that a normal one has merely lacked the time. */
static bool explains_failure(const struct link_trial *t, const struct pool_result *res)
{
	return t->extended && json__number(json_object_get(res->summary, "recovery"), "time_s",
					   0) >= SECONDS(RECOVERY_NEVER_NS) - 1;
}

/* A trial with wrong data is not repeated, so it may have been too short for the recovery. */
static void report_wrong_data(const struct link_trial *t, const struct pool_result *res, json_t *o)
{
	const struct trial_result result = result_of(res);

	if (summary__verdict(o) != VERDICT_FAIL || result.verdict != RESULT_FAIL ||
	    result.availability_only || json_array_size(json_object_get(o, "killed")) ||
	    t->users_served)
		return;
	json_object_set_new(o, "reason", json_string(result.reason));
	if (!t->extended)
		json_object_set_new(o, "user", json_string(link_impact_names[IMPACT_UNKNOWN]));
}

/* Store the result of a trial. Returns whether the trial is to be repeated. */
static bool process_trial(struct sweep *s, const struct pool_result *res)
{
	struct link_trial *t = &s->trials[res->id];
	json_t *faults = json_object_get(t->link, "faults");
	const struct trial_result result = result_of(res);
	json_auto_t *o = judge_trial(s, t, res);
	const json_t *killed = json_object_get(o, "killed"), *x;
	size_t i;

	t->users_served = link__has_served_users(o);
	report_wrong_data(t, res, o);
	if (!s->e->has_lab && summary__verdict(o) == VERDICT_PASS &&
	    is_slow_since(o, json_array_get(faults, t->fault)))
		json_object_update_new(
			o, link__not_tested(link__fault_name(t->link, t->fault),
					    "the service was still slow after the first attempt"));
	/* A service that an earlier attempt has broken for good must not erase that result. */
	if (summary__verdict(o) != VERDICT_UNKNOWN ||
	    (t->users_served && explains_failure(t, res)) || json_array_size(killed) ||
	    summary__verdict(json_array_get(faults, t->fault)) != VERDICT_FAIL)
		json_array_set(faults, t->fault, o);
	/* A race need not occur in each attempt. */
	if (t->failed && summary__verdict(o) == VERDICT_PASS && !explains_failure(t, res))
		link__mark_intermittent(o, t->failed);
	else if (summary__verdict(o) == VERDICT_FAIL && result.verdict == RESULT_FAIL && !t->failed)
		t->failed = json_incref(o);
	json_array_foreach(killed, i, x)
		json_object_set(s->killed, json__text(x, "node", ""), json_true());
	t->done = json_array_size(killed) || !may_be_overload(res) || t->attempts >= REPEATS ||
		  (t->extended && (!t->users_served || result.verdict == RESULT_UNKNOWN));
	/* Only a longer run can show that users or a caller never come back. */
	if (!t->extended && !json_array_size(killed) &&
	    (result.verdict != RESULT_FAIL || result.availability_only) &&
	    ((json_object_get(o, "asked") && !t->users_served) ||
	     (json_object_get(o, "abandoned") && summary__verdict(o) == VERDICT_UNKNOWN) ||
	     result.verdict == RESULT_UNKNOWN)) {
		t->extended = true;
		t->done = false;
	}
	t->done |= !strcmp(json__text(res->summary, "status", ""), "aborted");
	t->attempts += !t->done;
	return !t->done;
}

enum health { HEALTH_GOOD, HEALTH_DEGRADED, HEALTH_DOWN };

/* Returns the health of the service in a run without a fault, or a negative errno. */
static int check_health(struct sweep *s, struct error *err)
{
	const struct variant v = {
		.duration_ns = HEALTH_CHECK_NS, .seed = s->o->seed, .removed_endpoints = s->killed};
	_cleanup_(cleanup_history) struct history *h = NULL;
	_cleanup_free_ char *path = path_of(s, "health-check");
	struct pool_result res = {0};
	struct error ignored = {0};
	bool degraded;
	int r;

	run_dir__remove(path);
	r = start_run(s, "health-check", &v, 0, err);
	if (r)
		return r;
	r = wait_any(s, &res);
	if (r)
		return r;
	r = load_history(s, "health-check", &res, &h, &ignored);
	degraded = link__fails_without_fault(res.summary, s->control_summary);
	json_decref(res.summary);
	/* If no run can start, the remaining trials end at once, and give the reason. */
	if (r)
		return HEALTH_GOOD;
	for (size_t i = 0; i < h->n_ops; i++)
		if (history__op(h, i).outcome == OP_OK)
			return degraded ? HEALTH_DEGRADED : HEALTH_GOOD;
	return HEALTH_DOWN;
}

/* Like check_health(), but a service that has recovered during the first check is good. */
static int wait_healthy(struct sweep *s, struct error *err)
{
	const int r = check_health(s, err);

	return r == HEALTH_DEGRADED ? check_health(s, err) : r;
}

/* Marks each trial without a result as not tested, because of @reason. */
static void skip_remaining(struct sweep *s, const char *reason)
{
	for (const struct link_trial *t = s->trials; t < s->trials + s->n_trials; t++) {
		json_t *faults = json_object_get(t->link, "faults");

		if (json_is_null(json_array_get(faults, t->fault)))
			json_array_set_new(
				faults, t->fault,
				link__not_tested(link__fault_name(t->link, t->fault), reason));
	}
}

static int test_links(struct sweep *s, link_trial_fn *trial_done, struct error *err)
{
	size_t next = 0, done = 0;
	int r;

	plan_trials(s);
	while (done < s->n_trials) {
		struct pool_result res = {0};
		const struct link_trial *t;
		bool again;

		while (next < s->n_trials && pool__has_slot(s->pool)) {
			r = start_trial(s, next++, err);
			if (r)
				return r;
		}
		r = wait_any(s, &res);
		if (r)
			return r;
		again = process_trial(s, &res);
		json_decref(res.summary);
		t = &s->trials[res.id];
		if (trial_done)
			trial_done(t->link,
				   json_array_get(json_object_get(t->link, "faults"), t->fault),
				   done + 1, s->n_trials,
				   again && (s->e->has_lab || t->users_served));
		done += !again;
		/* Each trial of a lab has servers of its own. */
		r = s->e->has_lab || t->users_served || done == s->n_trials ? 0
									    : wait_healthy(s, err);
		if (r > 0) {
			skip_remaining(
				s,
				r == HEALTH_DOWN
					? "not run, because the service was down; restart it"
					: "not run, because requests still failed after an earlier fault; restart the service");
			return 0;
		}
		if (r)
			return r;
		r = again ? start_trial(s, res.id, err) : 0;
		if (r)
			return r;
	}
	return 0;
}

/* ---- the result ---- */

static json_t *link_expectations(const struct experiment *e)
{
	json_t *list = json_array();

	for (size_t i = 0; i < e->n_expect; i++)
		if (links__is_expectation(e->expect[i].text))
			json_array_append_new(list, json_string(e->expect[i].text));
	return list;
}

static json_t *allowed(const struct history *h)
{
	json_t *list = json_array();

	for (size_t i = 0; i < h->allow.n; i++)
		json_array_append_new(list, json_string(h->allow.v[i]));
	return list;
}

int explore__links(const struct experiment *e, const struct explore_options *o,
		   link_trial_fn *trial_done, json_t **ret_summary, struct error *err)
{
	_cleanup_(sweep__reset) struct sweep s = {.e = e, .o = o, .killed = json_object()};
	json_auto_t *expect = link_expectations(e), *allow = NULL;
	int r = explore__pool(o, o->jobs, &s.pool, err);

	if (r)
		return r;
	r = links__experiment(e->resolved, link__timeout(o->fault_ns), &s.yaml, err);
	if (r)
		return r;
	r = discover_links(&s, err);
	if (r)
		return r;
	r = test_links(&s, trial_done, err);
	if (r && r != -EINTR)
		return r;
	skip_remaining(&s, "not run, because the sweep was interrupted");
	for (size_t i = 0; i < json_array_size(s.links); i++)
		link__aggregate(json_array_get(s.links, i));
	allow = allowed(s.control);
	links__decide(s.summary, s.control_summary, expect, allow);
	*ret_summary = json_incref(s.summary);
	return report__links(o->out, s.control, s.summary, err) ?: r;
}
