// SPDX-License-Identifier: GPL-2.0-only
/* sweep.c: discovers the links in a control run, then runs the trials of each link. */
#include "explore/explore.h"
#include "explore/links/links.h"
#include "explore/runner/pool.h"
#include "explore/variant.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/text.h"
#include "record/reader/history.h"
#include "report/report.h"

#include <string.h>
#include <sys/stat.h>

#define TICK_NS (500 * NS_PER_MS)
#define CONTROL_NS (4 * NS_PER_S)
/* Maximum repetitions of a trial that is inconclusive, or unhealthy even before the fault. */
enum { REPEATS = 2 };

struct sweep {
	const struct experiment *e;
	const struct explore_options *o;
	struct pool *pool;
	char *yaml; /* the experiment as YAML, shared by all runs */
	struct history *control;
	json_t *links, *summary;
	struct link_progress {
		size_t first; /* index of the first fault of the next trial */
		int attempts;

	} * trials; /* one per link */
};

static void sweep__reset(struct sweep *s)
{
	pool__free(s->pool);
	free(s->yaml);
	free(s->trials);
	json_decref(s->summary);
	history__free(s->control);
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
	return pool__start(s->pool, path, yaml, id, err);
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

/* ---- link discovery ---- */

static int discover_links(struct sweep *s, struct error *err)
{
	const struct variant v = {.duration_ns = CONTROL_NS, .seed = s->o->seed};
	struct pool_result res = {0};
	int r = start_run(s, "control", &v, 0, err);

	if (r)
		return r;
	r = wait_any(s, &res);
	if (r)
		return r;
	r = load_history(s, "control", &res, &s->control, err);
	json_decref(res.summary);
	if (r)
		return r;
	s->summary = links__find(s->control, s->e->has_lab ? NULL : EXPLORE_USER);
	json_object_set_new(s->summary, "name", json_string(s->e->name));
	s->links = json_object_get(s->summary, "links");
	if (!json_array_size(s->links))
		return err__set(
			err, -ENODATA,
			"%s: no service called another one in %lld s; do the requests of the clients reach them?",
			s->e->file, CONTROL_NS / NS_PER_S);
	return 0;
}

/* ---- the trials ---- */

static const char *name_of(const struct sweep *s, size_t i, char *buf, size_t size)
{
	const json_t *link = json_array_get(s->links, i);
	const struct link_progress *t = &s->trials[i];
	struct text name = text__in(buf, size);

	/* Names may contain `-` too, so the number distinguishes a-b > c from a > b-c. */
	text__add(&name, "%zu-%s-%s", i + 1, json__text(link, "from", ""),
		  json__text(link, "to", ""));
	if (t->first || t->attempts)
		text__add(&name, ".%zu", t->first + (size_t)t->attempts);
	return buf;
}

static int start_trial(struct sweep *s, size_t i, struct error *err)
{
	struct variant v = {.seed = s->o->seed};
	_cleanup_free_ char *faults = link__faults(json_array_get(s->links, i), s->trials[i].first,
						   s->o->hold_ns, &v.duration_ns);
	char name[200];

	v.faults = faults;
	return start_run(s, name_of(s, i, name, sizeof(name)), &v, i, err);
}

/* Process the result of a trial. Returns 1 if the link needs another trial. */
static int process_trial(struct sweep *s, const struct pool_result *res, struct error *err)
{
	json_t *link = json_array_get(s->links, res->id);
	_cleanup_(cleanup_history) struct history *h = NULL;
	struct link_progress *t = &s->trials[res->id];
	int64_t duration_ns;
	_cleanup_free_ char *more = NULL;
	char name[200];
	int r = load_history(s, name_of(s, res->id, name, sizeof(name)), res, &h, err);

	/* A run that failed is repeated like an inconclusive one. */
	if (r)
		return ++t->attempts <= REPEATS ? 1 : r;
	r = link__judge(link, h, name, t->attempts == REPEATS);
	if (!r && ++t->attempts <= REPEATS)
		return 1;
	if (!r)
		return err__set(err, -EIO, "runs/%s: no request succeeded before the first fault",
				name);
	t->first += (size_t)r;
	t->attempts = 0;
	more = link__faults(link, t->first, s->o->hold_ns, &duration_ns);
	if (!more)
		link__aggregate(link);
	return more != NULL;
}

static int test_links(struct sweep *s, link_done_fn *link_done, struct error *err)
{
	const size_t n = json_array_size(s->links);
	size_t next = 0, done = 0;
	int r;

	s->trials = xcalloc(n, sizeof(*s->trials));
	while (done < n) {
		struct pool_result res = {0};

		while (next < n && pool__has_slot(s->pool)) {
			r = start_trial(s, next++, err);
			if (r)
				return r;
		}
		r = wait_any(s, &res);
		if (r)
			return r;
		r = process_trial(s, &res, err);
		json_decref(res.summary);
		if (r < 0)
			return r;
		if (!r) {
			done++;
			if (link_done)
				link_done(json_array_get(s->links, res.id), done, n);
			continue;
		}
		r = start_trial(s, res.id, err);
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
		if (!strncmp(e->expect[i].text, "links", 5))
			json_array_append_new(list, json_string(e->expect[i].text));
	return list;
}

int explore__links(const struct experiment *e, const struct explore_options *o,
		   link_done_fn *link_done, json_t **ret_summary, struct error *err)
{
	_cleanup_(sweep__reset) struct sweep s = {.e = e, .o = o};
	/* Without a lab there is only one copy of the services, so trials cannot overlap. */
	const size_t jobs = e->has_lab ? o->jobs : 1;
	json_auto_t *expect = link_expectations(e);
	int r = explore__pool(o, jobs, &s.pool, err);

	if (r)
		return r;
	r = links__experiment(e->resolved, link__timeout(o->hold_ns), &s.yaml, err);
	if (r)
		return r;
	r = discover_links(&s, err);
	if (r)
		return r;
	r = test_links(&s, link_done, err);
	if (r)
		return r;
	links__decide(s.summary, expect);
	*ret_summary = json_incref(s.summary);
	return report__links(o->out, s.control, s.summary, err);
}
