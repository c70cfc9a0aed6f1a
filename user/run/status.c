// SPDX-License-Identifier: GPL-2.0-only
/*
 * status.c: the state of a run as one JSON object (run.h lists its members). The terminal gets it
 * ten times a second, and `chaos status` gets it as an answer. Two files have it for readers that
 * must not wait for the run: live.json in the run's state directory, and the file of --live.
 */
#include "run/internal.h"

#include "lib/file.h"
#include "lib/log.h"
#include "inject/selection/members_file.h"

#include <string.h>

enum { WARNINGS_MAX = 16 };

struct status {
	int dir_fd; /* directory of the file of --live; -1: no such file */
	const char *name;
	json_t *warnings;
	json_t *last;	    /* what was written last; NULL: nothing yet */
	uint64_t signature; /* signature() when it was written */
	int64_t next_ns;    /* run time at which to write again, even without a change */
	bool failed;	    /* the file could not be written, and the user was told */
};

int status__open(struct run *run, struct error *err)
{
	const char *path = run->opts->live, *slash = path ? strrchr(path, '/') : NULL;
	_cleanup_free_ char *dir =
		slash ? xstrndup(path, (size_t)(slash - path + 1)) : xstrdup(".");
	struct status *s = xcalloc(1, sizeof(*s));

	run->status = s;
	s->name = slash ? slash + 1 : path;
	s->warnings = json_array();
	s->next_ns = INT64_MIN;
	s->dir_fd = path ? open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;
	if (path && s->dir_fd < 0)
		return err__set(err, -errno, "cannot write `%s`: %s", path, strerror(errno));
	return 0;
}

void status__free(struct status *s)
{
	if (!s)
		return;
	safe_close(s->dir_fd);
	json_decref(s->warnings);
	json_decref(s->last);
	free(s);
}

void status__warn(struct status *s, const char *text)
{
	if (!s)
		return;
	if (json_array_size(s->warnings) == WARNINGS_MAX)
		json_array_remove(s->warnings, 0);
	/* A JSON string must be UTF-8. Other text is only in chaos.log. */
	json_array_append_new(s->warnings, json_string(text));
	s->next_ns = INT64_MIN;
}

/* ---- its members ---- */

/* Seconds to the microsecond: more digits mean nothing. */
static json_t *seconds(int64_t ns)
{
	return json_real((double)(ns / NS_PER_US) / 1e6);
}

static json_t *seconds_or_null(int64_t ns)
{
	return ns < 0 ? json_null() : seconds(ns);
}

/* Run time of an instant of CLOCK_MONOTONIC; 0: there was none. */
static json_t *run_seconds(const struct run *run, uint64_t mono_ns)
{
	return mono_ns ? seconds((int64_t)mono_ns - run->t0_ns) : json_null();
}

static json_t *edges(const struct run *run, size_t fault)
{
	_cleanup_free_ struct dp_edge_hits *hits = NULL;
	json_t *a = json_array();
	size_t n = 0;

	dataplane__hits(run->dp, fault, &hits, &n);
	for (size_t i = 0; i < n; i++) {
		json_t *o = timeline__effects(&hits[i].counts);

		json_object_set_new(o, "from", json_string(hits[i].from));
		json_object_set_new(o, "to", json_string(hits[i].to));
		json_object_set_new(o, "matched", json_integer((json_int_t)hits[i].counts.matched));
		json_object_set_new(o, "first_hit_at_s",
				    run_seconds(run, hits[i].counts.first_hit_ns));
		json_array_append_new(a, o);
	}
	return a;
}

/* The endpoints that the fault names: only these can be under it. */
static json_t *endpoints(const struct run *run, const struct fault_state *fs)
{
	const struct edges *edges = &run->plan->edges[fs->i];
	json_auto_t *set = json_object();
	json_t *list = json_array(), *v;
	const char *name;

	for (size_t i = 0; i < edges->n; i++) {
		const size_t ends[] = {edges->v[i].from, edges->v[i].to};

		for (size_t k = 0; k < ARRAY_SIZE(ends); k++)
			if (ends[k] != EDGE_ANY)
				json_object_set_new(set, run->e->endpoints[ends[k]].name,
						    json_true());
	}
	for (size_t i = 0; i < fs->f->to.n && fault__is_process(fs->f); i++)
		json_object_set_new(set, fs->f->to.names[i], json_true());
	json_object_foreach(set, name, v)
		json_array_append_new(list, json_string(name));
	return list;
}

/*
 * CLOCK_MONOTONIC until which the fault, which is active, lasts if this process does nothing more.
 */
static int64_t lasts_until(const struct run *run, int64_t end_ns)
{
	if (run->leased && (end_ns < 0 || end_ns > run->lease_end_ns))
		end_ns = run->lease_end_ns;
	return run->t0_ns + end_ns;
}

static json_t *fault(const struct run *run, struct fault_state *fs, bool with_edges)
{
	static const struct chaos_edge_counts none;
	const struct window *next = fs->next < fs->windows->n ? &fs->windows->v[fs->next] : NULL;
	int64_t end = next && !run->e->until_stopped ? next->end_ns : -1;
	char mechanism[128], effects[160];

	dataplane__total(run->dp, fs->i, &fs->total);
	dataplane__fault_mechanism(run->dp, fs->i, mechanism, sizeof(mechanism));
	if (fs->waiting)
		snprintf(effects, sizeof(effects), "waits for its event");
	else if (fault__is_process(fs->f))
		snprintf(effects, sizeof(effects), "%llu process%s",
			 (unsigned long long)fs->processes, fs->processes == 1 ? "" : "es");
	else
		timeline__changes(&none, &fs->total, effects, sizeof(effects));
	return json_pack(
		"{s:s,s:b,s:o,s:o,s:I,s:o,s:I,s:s,s:o,s:s,s:o,s:o,s:o*,s:o*}", "name", fs->f->name,
		"active", fs->active, "start_s", seconds_or_null(next ? next->start_ns : -1),
		"end_s", seconds_or_null(end), "until_ns",
		(json_int_t)(fs->active ? lasts_until(run, end) : 0), "matched",
		fault__is_process(fs->f) ? json_null()
					 : json_integer((json_int_t)fs->total.matched),
		"dropped", (json_int_t)fs->total.dropped, "effects", effects, "hits",
		timeline__effects(&fs->total), "mechanism", mechanism, "first_hit_at_s",
		run_seconds(run, fs->total.first_hit_ns), "cleared_at_s",
		seconds_or_null(fs->cleared_ns), "edges", with_edges ? edges(run, fs->i) : NULL,
		"endpoints", with_edges ? endpoints(run, fs) : NULL);
}

static json_t *roles(const struct run *run, const struct place *p)
{
	json_t *a = json_array();

	for (size_t i = 0; i < run->n_probes; i++) {
		const struct run_probe *rp = run->probes[i];
		struct probe_state st;

		if (rp->place != p || !rp->probe || probe_spec__is_health(rp->watch))
			continue;
		probe__state(rp->probe, &st);
		json_array_append_new(
			a, json_pack("{s:s,s:s,s:b,s:o}", "resource", rp->watch->resource, "role",
				     st.role, "claim", st.claim, "epoch",
				     st.epoch < 0 ? json_null() : json_integer(st.epoch)));
	}
	return a;
}

static bool has_clients(const struct run *run, const struct place *place)
{
	for (size_t i = 0; i < run->n_loads; i++)
		for (size_t j = 0; j < run->loads[i].n_places; j++)
			if (run->loads[i].seats[j].place == place && !place->elsewhere)
				return true;
	return false;
}

/* Operations of the last second. */
static json_t *rate(const struct run *run, const struct place *p, const uint64_t *counts)
{
	unsigned int now = run->rate_pos, then = (now + 1) % RATE_SLOTS;

	return has_clients(run, p) ? json_real((double)(counts[now] - counts[then])) : json_null();
}

static json_t *node(const struct run *run, const struct place *p)
{
	return json_pack("{s:s,s:o,s:o,s:o,s:b}", "node", p->name, "roles", roles(run, p),
			 "acks_per_s", rate(run, p, p->rate.acked), "fails_per_s",
			 rate(run, p, p->rate.failed), "exited", p->exited);
}

static json_t *ms_or_null(int64_t ns)
{
	return ns < 0 ? json_null() : json_real((double)ns / NS_PER_MS);
}

static json_t *load(const struct run_load *l)
{
	struct load_latency t;

	load__latency(l->load, &t);
	return json_pack("{s:s,s:{s:o,s:o},s:{s:o,s:o}}", "workload", l->workload->name,
			 "intended_ms", "p50", ms_or_null(t.intended_p50_ns), "p99",
			 ms_or_null(t.intended_p99_ns), "service_ms", "p50",
			 ms_or_null(t.service_p50_ns), "p99", ms_or_null(t.service_p99_ns));
}

static bool has_attachment(const struct run *run, const char *place)
{
	const struct dp_attachment *v;
	size_t n = dataplane__attachments(run->dp, &v);

	for (size_t i = 0; i < n; i++)
		if (!strcmp(v[i].endpoint, place))
			return true;
	return false;
}

/*
 * The namespace that @place is in; -1: none. The selectors keep one descriptor for each namespace.
 */
static int netns_of(const struct dp_plan *plan, const char *place)
{
	for (size_t i = 0; i < plan->n_members; i++)
		for (size_t k = 0; k < plan->members[i].n_instances; k++) {
			const struct dp_instance *p = &plan->members[i].instances[k];

			if (p->label && !strcmp(p->label, place))
				return p->netns_fd;
		}
	return -1;
}

/* A pod of several endpoints is a place of each, but is attached under one name only. */
static bool is_attached(const struct run *run, const char *place)
{
	const struct dp_plan *plan = &run->plan->dp;
	int netns = netns_of(plan, place);

	if (has_attachment(run, place))
		return true;
	for (size_t i = 0; i < plan->n_members && netns >= 0; i++)
		for (size_t k = 0; k < plan->members[i].n_instances; k++) {
			const struct dp_instance *p = &plan->members[i].instances[k];

			if (p->netns_fd == netns && p->label && has_attachment(run, p->label))
				return true;
		}
	return false;
}

static json_t *places(const struct run *run)
{
	const struct members_file *m = run->plan->selection->members;
	json_t *a = json_array();

	for (size_t i = 0; m && i < m->n_pods; i++) {
		const struct member_pod *p = &m->pods[i];

		json_array_append_new(a, json_pack("{s:s,s:s,s:s,s:b,s:b}", "place", p->place,
						   "namespace", p->ns, "name", p->name, "here",
						   p->here, "attached",
						   p->here && is_attached(run, p->place)));
	}
	return a;
}

json_t *status__json(struct run *run, int64_t now, bool full)
{
	json_t *faults = json_array(), *nodes = json_array(), *loads = json_array();

	for (struct fault_state *fs = run->faults; fs->f; fs++)
		json_array_append_new(faults, fault(run, fs, full));
	for (size_t i = 0; i < run->n_places; i++)
		json_array_append_new(nodes, node(run, run->places[i]));
	for (size_t i = 0; i < run->n_loads; i++)
		json_array_append_new(loads, load(&run->loads[i]));
	return json_pack("{s:s,s:s,s:s*,s:s,s:o,s:I,s:o,s:s,s:o,s:o,s:o,s:o*,s:O,s:O*,s:o*,s:I}",
			 "id", registration__id(run->state), "name", run->e->name, "dir", run->dir,
			 "phase", run->phase, "t_s", seconds(now), "at_ns",
			 (json_int_t)(run->t0_ns + now), "duration_s",
			 run->e->until_stopped ? json_null() : seconds(run->e->duration_ns),
			 "mechanism", dataplane__mechanism(run->dp), "faults", faults, "nodes",
			 nodes, "workloads", loads, "places", full ? places(run) : NULL, "warnings",
			 run->status->warnings, "doomed", run->doomed, "checks",
			 run->e->n_steps ? run_steps__checks(run) : NULL, "lost_events",
			 run->rec ? (json_int_t)recorder__lost(run->rec) : 0);
}

json_t *status__last(const struct status *s)
{
	return s->last;
}

/* ---- the files ---- */

/* Changes with the phase, the members and the state of a fault, but not with counts. */
static uint64_t signature(const struct run *run)
{
	const struct members_file *m = run->plan->selection->members;
	const struct dp_attachment *v;
	uint64_t s = (m ? m->generation : 0) * 1000003 + dataplane__attachments(run->dp, &v);

	for (const struct fault_state *fs = run->faults; fs->f; fs++)
		s = s * 1000003 + fs->next * 4 + fs->active * 2 + fs->hit;
	for (size_t i = 0; i < run->n_probes; i++) {
		struct probe_state st = {0};

		if (run->probes[i]->probe)
			probe__state(run->probes[i]->probe, &st);
		s = s * 3 + (uint64_t)(st.verdict + 1);
	}
	for (const char *p = run->phase; *p; p++)
		s = s * 31 + (unsigned char)*p;
	return s;
}

static void write_files(struct run *run)
{
	struct status *s = run->status;
	int r = 0;

	if (run->state)
		registration__publish(run->state, REGISTRY_LIVE, s->last);
	if (s->dir_fd >= 0)
		r = file__replace_json(s->dir_fd, s->name, 0644, s->last);
	if (r && !s->failed)
		log_warn("cannot write `%s`: %s", run->opts->live, strerror(-r));
	s->failed = r < 0;
}

void status__tick(struct run *run, int64_t now)
{
	struct status *s = run->status;
	uint64_t sig = signature(run);

	if (now < s->next_ns && sig == s->signature)
		return;
	s->signature = sig;
	s->next_ns = now + NS_PER_S;
	json_decref(s->last);
	s->last = status__json(run, now, s->dir_fd >= 0);
	write_files(run);
}

void status__end(struct run *run, const char *phase, const char *status, const char *reason)
{
	struct status *s = run->status;

	if (!s)
		return;
	if (!s->last)
		s->last = json_object();
	json_object_set_new(s->last, "phase", json_string(phase));
	json_object_set_new(s->last, "t_s", seconds(run__time(run)));
	json_object_set_new(s->last, "status", json_string(status));
	json_object_set_new(s->last, "reason", json_string(reason));
	json_object_set(s->last, "warnings", s->warnings);
	write_files(run);
}
