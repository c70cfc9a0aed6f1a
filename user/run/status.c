// SPDX-License-Identifier: GPL-2.0-only
#include "run/status.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/json.h"
#include "lib/log.h"
#include "run/steps.h"

#include <fcntl.h>
#include <string.h>

struct run_status {
	const struct experiment *e;
	struct journal *journal;
	struct registration *registration;
	struct injector *injector;
	const struct observer *observer;

	const char *path, *name; /* of the file of --live, and its last component */
	int dir_fd;		 /* its directory, or -1 if there is no such file */
	bool failed;		 /* it could not be written, and the user was warned */
	json_t *last;		 /* what was written last, or NULL */
	void (*watch)(void *arg, const json_t *status); /* or NULL */
	void *watch_arg;
	uint64_t hash;	 /* status_hash() at that time */
	int64_t next_ns; /* run time at which to write again even without a change */
};

int run_status__open(const struct experiment *e, struct journal *journal, const char *path,
		     struct run_status **ret, struct error *err)
{
	const char *slash = path ? strrchr(path, '/') : NULL;
	_cleanup_free_ char *dir =
		slash ? xstrndup(path, (size_t)(slash - path + 1)) : xstrdup(".");
	int dir_fd = path ? open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;
	struct run_status *s;

	if (path && dir_fd < 0)
		return err__set(err, -errno, "cannot write `%s`: %s", path, strerror(errno));
	s = xcalloc(1, sizeof(*s));
	*s = (struct run_status){
		.e = e,
		.journal = journal,
		.path = path,
		.name = slash ? slash + 1 : path,
		.dir_fd = dir_fd,
		.next_ns = INT64_MIN,
	};
	*ret = s;
	return 0;
}

void run_status__free(struct run_status *s)
{
	if (!s)
		return;
	safe_close(s->dir_fd);
	json_decref(s->last);
	free(s);
}

void run_status__set_registration(struct run_status *s, struct registration *registration)
{
	s->registration = registration;
}

void run_status__set_watch(struct run_status *s, void (*watch)(void *arg, const json_t *status),
			   void *arg)
{
	s->watch = watch;
	s->watch_arg = arg;
}

void run_status__set_sources(struct run_status *s, struct injector *injector,
			     const struct observer *observer)
{
	s->injector = injector;
	s->observer = observer;
}

static json_t *build_status(struct run_status *s, int64_t now, bool full)
{
	const struct experiment *e = s->e;
	const struct journal *j = s->journal;
	json_t *o = json_pack(
		"{s:s,s:s,s:s*,s:s,s:o,s:I,s:o}", "id", registration__id(s->registration), "name",
		e->name, "dir", journal__dir(j), "phase", journal__phase(j), "t_s",
		json__seconds(now), "at_ns", (json_int_t)(journal__t0(j) + now), "duration_s",
		e->until_stopped ? json_null() : json__seconds(e->duration_ns));

	injector__add_status(s->injector, full, o);
	observer__add_status(s->observer, o);
	json_object_set(o, "warnings", journal__warnings(j));
	if (e->n_steps)
		json_object_set_new(o, "checks", step_checks__json(e, s->observer));
	json_object_set_new(o, "lost_events", json_integer((json_int_t)journal__lost_events(j)));
	return o;
}

json_t *run_status__json(struct run_status *s, int64_t now)
{
	return build_status(s, now, false);
}

json_t *run_status__snapshot(const struct run_status *s, const char *phase)
{
	json_t *o = s->last ? json_deep_copy(s->last)
			    : json_pack("{s:s,s:s,s:f}", "id", registration__id(s->registration),
					"name", s->e->name, "t_s", 0.0);

	json_object_set_new(o, "phase", json_string(phase));
	return o;
}

/* Changes with everything that readers should see at once, but not with counters. */
static uint64_t status_hash(const struct run_status *s)
{
	uint64_t hash = injector__status_hash(s->injector);

	hash = hash * 1000003 + observer__status_hash(s->observer);
	hash = hash * 1000003 + journal__n_warnings(s->journal);
	for (const char *p = journal__phase(s->journal); *p; p++)
		hash = hash * 31 + (unsigned char)*p;
	return hash;
}

static void write_files(struct run_status *s)
{
	int r = 0;

	if (s->registration)
		registration__publish(s->registration, REGISTRY_LIVE, s->last);
	if (s->watch)
		s->watch(s->watch_arg, s->last);
	if (s->dir_fd >= 0)
		r = file__replace_json(s->dir_fd, s->name, 0644, s->last);
	if (r && !s->failed)
		log_warn("cannot write `%s`: %s", s->path, strerror(-r));
	s->failed = r < 0;
}

void run_status__tick(struct run_status *s, int64_t now)
{
	uint64_t hash = status_hash(s);

	if (now < s->next_ns && hash == s->hash)
		return;
	s->hash = hash;
	s->next_ns = now + NS_PER_S;
	json_decref(s->last);
	s->last = build_status(s, now, s->dir_fd >= 0 || s->watch);
	write_files(s);
}

void run_status__end(struct run_status *s, const char *phase)
{
	if (!s->last)
		s->last = json_object();
	json_object_set_new(s->last, "phase", json_string(phase));
	json_object_set_new(s->last, "t_s", json__seconds(journal__now(s->journal)));
	json_object_set_new(s->last, "status", json_string(journal__outcome_name(s->journal)));
	json_object_set_new(s->last, "reason", json_string(journal__reason(s->journal)));
	json_object_set(s->last, "warnings", journal__warnings(s->journal));
	write_files(s);
}
