// SPDX-License-Identifier: GPL-2.0-only
#include "inject/injector.h"
#include "inject/context.h"
#include "inject/faults/packet_sockets.h"
#include "inject/faults/rate_check.h"
#include "inject/faults/timeline.h"
#include "inject/selection/dnat.h"
#include "inject/selection/members_file.h"
#include "inject/selection/exits.h"
#include "inject/selection/reconcile.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/text.h"

#include <string.h>
#include <sys/param.h>

struct injector {
	struct inject_context ctx;
	void (*progress)(void *arg, const char *what, size_t done, size_t of);
	void *progress_arg;
	struct timeline *timeline;
	struct rate_check *rate_check;
	struct packet_sockets *packet_sockets;
	struct reconciler *reconciler; /* NULL if the members cannot change */
	int64_t next_dnat_scan_ns;     /* CLOCK_MONOTONIC */
	bool took_over; /* it took over the faults of an earlier process that was killed */
};

/* ---- setup and teardown ---- */

static void on_progress(void *arg, const char *what, size_t done, size_t of)
{
	const struct injector *inj = arg;

	inj->progress(inj->progress_arg, what, done, of);
}

static void on_notice(void *arg, const char *message)
{
	const struct injector *inj = arg;

	journal__log(inj->ctx.journal, inj->ctx.dp ? journal__now(inj->ctx.journal) : 0, "%s",
		     message);
}

int injector__new(const struct injector_config *cfg, struct injector **ret, struct error *err)
{
	struct injector *inj;
	struct plan *plan;
	int r;

	r = plan__build(cfg->e, cfg->lab, cfg->members_file, &plan, err);
	if (r)
		return r;
	plan->dp.mode = cfg->mode;
	plan->dp.queue = cfg->queue;
	if (plan->selection->members)
		plan->dp.queue_bytes = plan->selection->members->limits.queue;
	plan->dp.streams_fd = cfg->streams_fd;
	plan->dp.expedite_rcu_from = cfg->expedite_rcu_from;
	/* Counting costs time for each packet, so count traffic only if it is recorded. */
	plan->dp.count_traffic = journal__dir(cfg->journal);
	plan->dp.traffic_bin_ns = journal__dir(cfg->journal) ? (uint64_t)cfg->e->traffic_bin_ns : 0;
	plan->dp.pin_dir = cfg->pin_dir;
	plan->dp.progress = on_progress;
	plan->dp.notify = on_notice;

	inj = xcalloc(1, sizeof(*inj));
	inj->ctx = (struct inject_context){
		.e = cfg->e,
		.journal = cfg->journal,
		.run_id = cfg->run_id,
		.lab = cfg->lab,
		.step_times = cfg->step_times,
		.coordinated = cfg->coordinated,
		.plan = plan,
		.impairments = impairments__new(cfg->journal),
	};
	inj->progress = cfg->progress;
	inj->progress_arg = cfg->progress_arg;
	plan->dp.progress_arg = inj;
	inj->timeline =
		timeline__new(&inj->ctx, (cfg->pin_dir ? LEASE_PINNED_S : LEASE_S) * NS_PER_S);
	inj->rate_check = rate_check__new(&inj->ctx);
	inj->packet_sockets = packet_sockets__new(&inj->ctx);
	*ret = inj;
	return 0;
}

int injector__attach(struct injector *inj, const struct injector_hooks *hooks, struct error *err)
{
	int r;

	inj->ctx.hooks = *hooks;
	for (size_t i = 0; i < inj->ctx.e->n_faults; i++) {
		_cleanup_free_ char *text = plan__side_effect(inj->ctx.plan, i);

		if (text)
			journal__note(inj->ctx.journal, NOTE_WARNING, "%s: %s",
				      inj->ctx.e->faults[i].name, text);
	}
	dnat__scan(inj->ctx.plan->selection, &inj->next_dnat_scan_ns);
	r = dataplane__open(&inj->ctx.plan->dp, &inj->ctx.dp, err);
	if (r)
		return r;
	inj->ctx.exits = server_exits__new(inj->ctx.plan->selection, inj->ctx.journal);
	return reconciler__open(&inj->ctx, &inj->reconciler, err);
}

void injector__arm(struct injector *inj, int64_t now)
{
	timeline__prime(inj->timeline, now);
	dataplane__arm(inj->ctx.dp, journal__t0(inj->ctx.journal));
}

void injector__inspect_processes(struct injector *inj)
{
	packet_sockets__find_owners(inj->packet_sockets);
}

void injector__take_over(struct injector *inj)
{
	inj->took_over = dataplane__take_over(inj->ctx.dp);
}

/* Returns true if one of the windows overlaps the run time from @from to @to. */
static bool has_window(const struct windows *w, int64_t from, int64_t to)
{
	size_t k = timeline__first(w, from);

	return k < w->n && w->v[k].start_ns < to;
}

void injector__report_gap(struct injector *inj)
{
	const struct members_file *m = inj->ctx.plan->selection->members;
	int64_t from, to = journal__now(inj->ctx.journal);
	bool stayed_active = inj->took_over;
	char names[200];
	struct text off = text__in(names, sizeof(names));
	const char *reason;

	if (!m || !m->off_since_ns)
		return;
	reason = json_string_value(json_object_get(json_object_get(m->root, "off"), "why"));
	from = clock__from_realtime(m->off_since_ns) - journal__t0(inj->ctx.journal);
	from = from < 0 ? 0 : from;
	if (stayed_active && to > from + LEASE_PINNED_S * NS_PER_S) {
		from += LEASE_PINNED_S * NS_PER_S;
		stayed_active = false;
	}
	for (const struct fault_state *fs = timeline__faults(inj->timeline); fs->f; fs++)
		if (has_window(fs->windows, from, to) &&
		    (!stayed_active || fault__is_process(fs->f) ||
		     !dataplane__fault_outlives_process(inj->ctx.dp, fs->i)))
			text__add(&off, "%s%s", off.n ? ", " : "", fs->f->name);
	if (off.n)
		journal__impair(
			inj->ctx.journal,
			&(struct impairment){
				.kind = IMPAIRMENT_LEASE_LAPSED, .from_ns = from, .to_ns = to},
			"the faults were off for %.1f s, until %.1f s after the start: %s%s%s%s",
			(double)(to - from) / NS_PER_S, (double)to / NS_PER_S,
			reason ? reason : "reason unknown", stayed_active ? " (only " : "",
			stayed_active ? names : "", stayed_active ? "; the others stayed on)" : "");
	else if (stayed_active)
		journal__note(
			inj->ctx.journal, NOTE_INFO,
			"the faults stayed on for %.1f s without a process, until %.1f s after the start: %s",
			(double)(to - from) / NS_PER_S, (double)to / NS_PER_S,
			reason ? reason : "reason unknown");
}

void injector__disarm(struct injector *inj)
{
	if (inj && inj->ctx.dp)
		dataplane__disarm(inj->ctx.dp);
}

/* Returns the last time up to @now at which a fault on packets was active, or -1. */
static int64_t last_faulted(const struct injector *inj, int64_t now)
{
	int64_t last = -1;

	for (const struct fault_state *fs = timeline__faults(inj->timeline); fs->f; fs++) {
		const int64_t t = fs->active ? now : fs->cleared_ns;

		if (!fault__is_process(fs->f) && t > last)
			last = t;
	}
	return last;
}

void injector__finish(struct injector *inj, int64_t now, int64_t end_ns)
{
	if (!strcmp(journal__phase(inj->ctx.journal), "fault"))
		journal__set_heal(inj->ctx.journal, now);
	timeline__finish(inj->timeline, now, end_ns);
	packet_sockets__tick(inj->packet_sockets, timeline__faults(inj->timeline), now);
	server_exits__finish(inj->ctx.exits);
	impairments__finish(inj->ctx.impairments, inj->ctx.dp, last_faulted(inj, now), now);
}

void injector__record_exits(struct injector *inj)
{
	server_exits__poll(inj->ctx.exits);
	server_exits__finish(inj->ctx.exits);
}

void injector__detach(struct injector *inj)
{
	if (!inj)
		return;
	reconciler__close(TAKE_PTR(inj->reconciler));
	server_exits__free(TAKE_PTR(inj->ctx.exits));
	dataplane__close(TAKE_PTR(inj->ctx.dp));
}

void injector__free(struct injector *inj)
{
	if (!inj)
		return;
	injector__detach(inj);
	rate_check__free(inj->rate_check);
	packet_sockets__free(inj->packet_sockets);
	timeline__free(inj->timeline);
	impairments__free(inj->ctx.impairments);
	plan__free(inj->ctx.plan);
	free(inj);
}

/* ---- the event loop ---- */

struct injector_fds injector__fds(const struct injector *inj)
{
	return (struct injector_fds){
		.devices = dataplane__event_fd(inj->ctx.dp),
		.failure = dataplane__failed_fd(inj->ctx.dp),
		.processes = reconciler__watch_fd(inj->reconciler),
		.members_file = reconciler__members_fd(inj->reconciler),
	};
}

void injector__resync(struct injector *inj)
{
	inject_context__resync(&inj->ctx, false);
}

int injector__reconcile(struct injector *inj, bool *ret_scope_changed, struct error *err)
{
	return reconciler__tick(inj->reconciler, ret_scope_changed, err);
}

int64_t injector__next_reconcile(const struct injector *inj)
{
	if (!inj->reconciler)
		return INT64_MAX;
	return reconciler__next(inj->reconciler) - journal__t0(inj->ctx.journal);
}

void injector__renew_lease(struct injector *inj, int64_t now)
{
	timeline__renew(inj->timeline, now);
}

static void update_phase(struct injector *inj)
{
	struct journal *journal = inj->ctx.journal;
	const char *phase = journal__phase(journal);
	bool active = false, done = inj->ctx.e->n_faults, skipped = false;
	int64_t heal_ns = -1;

	for (const struct fault_state *fs = timeline__faults(inj->timeline); fs->f; fs++) {
		active |= fs->active;
		heal_ns = MAX(heal_ns, fs->cleared_ns);
		done &= fs->next >= fs->windows->n;
		skipped |= fs->first > 0; /* a window had ended before this node joined */
	}
	journal__set_heal(journal, heal_ns);
	if (active)
		journal__enter_phase(journal, "fault");
	else if (done || !strcmp(phase, "fault") || (!*phase && skipped))
		journal__enter_phase(journal, "recovery");
	else if (!*phase)
		journal__enter_phase(journal, "baseline");
}

void injector__set_view(struct injector *inj, const json_t *view)
{
	timeline__set_view(inj->timeline, view);
}

void injector__tick(struct injector *inj, int64_t now)
{
	timeline__tick(inj->timeline, now);
	update_phase(inj);
	rate_check__tick(inj->rate_check, timeline__faults(inj->timeline), now);
	packet_sockets__tick(inj->packet_sockets, timeline__faults(inj->timeline), now);
	if (impairments__tick(inj->ctx.impairments, inj->ctx.dp, last_faulted(inj, now), now))
		inject_context__resync(&inj->ctx, true);
}

int64_t injector__next_tick(const struct injector *inj, int64_t now)
{
	return timeline__next(inj->timeline, now);
}

void injector__follow_changes(struct injector *inj)
{
	timeline__follow_pods(inj->timeline);
	if (dnat__scan(inj->ctx.plan->selection, &inj->next_dnat_scan_ns))
		inject_context__resync(&inj->ctx, true);
}

/* ---- queries ---- */

const struct plan *injector__plan(const struct injector *inj)
{
	return inj ? inj->ctx.plan : NULL;
}

struct dataplane *injector__dataplane(const struct injector *inj)
{
	return inj ? inj->ctx.dp : NULL;
}

bool injector__took_over(const struct injector *inj)
{
	return inj && inj->took_over;
}

json_t *injector__active_counts(const struct injector *inj)
{
	json_t *a = json_array();

	if (!inj)
		return a;
	for (const struct fault_state *fs = timeline__faults(inj->timeline); fs->f; fs++)
		json_array_append_new(a, fs->active ? timeline__counts(inj->timeline, fs)
						    : json_null());
	return a;
}

size_t injector__n_servers(const struct injector *inj)
{
	return inj ? server_exits__count(inj->ctx.exits) : 0;
}

json_t *injector__results(const struct injector *inj)
{
	json_t *results = json_array();

	for (const struct fault_state *fs = timeline__faults(inj->timeline); fs->f; fs++) {
		const bool packets = !fault__is_process(fs->f);
		json_t *o;

		/* A fault with only_if never started if its endpoint did not have the role. */
		if (fs->f->only_if.resource && fs->cleared_ns < 0 && !fs->processes)
			continue;
		o = packets ? json_pack("{s:s,s:I,s:I}", "name", fs->f->name, "matched",
					(json_int_t)fs->total.matched, "dropped",
					(json_int_t)fs->total.dropped)
			    : json_pack("{s:s,s:I}", "name", fs->f->name, "processes",
					(json_int_t)fs->processes);
		if (packets)
			json_object_update_new(o, timeline__counts(inj->timeline, fs));
		json_array_append_new(results, o);
	}
	return results;
}

/* ---- status ---- */

static json_t *seconds_or_null(int64_t ns)
{
	return ns < 0 ? json_null() : json__seconds(ns);
}

/* Converts a CLOCK_MONOTONIC timestamp to run time, and 0 to null. */
static json_t *run_seconds(const struct injector *inj, uint64_t mono_ns)
{
	return mono_ns ? json__seconds((int64_t)mono_ns - journal__t0(inj->ctx.journal))
		       : json_null();
}

static json_t *edges_json(const struct injector *inj, size_t fault)
{
	_cleanup_free_ struct dp_edge_hits *hits = NULL;
	json_t *a = json_array();
	size_t n = 0;

	dataplane__hits(inj->ctx.dp, fault, &hits, &n);
	for (size_t i = 0; i < n; i++) {
		json_t *o = timeline__effects(&hits[i].counts);

		json_object_set_new(o, "from", json_string(hits[i].from));
		json_object_set_new(o, "to", json_string(hits[i].to));
		json_object_set_new(o, "matched", json_integer((json_int_t)hits[i].counts.matched));
		json_object_set_new(o, "first_hit_at_s",
				    run_seconds(inj, hits[i].counts.first_hit_ns));
		json_array_append_new(a, o);
	}
	return a;
}

/* The endpoints that the fault names. No others can be affected by it. */
static json_t *endpoints_json(const struct injector *inj, const struct fault_state *fs)
{
	const struct edges *edges = &inj->ctx.plan->edges[fs->i];
	json_auto_t *set = json_object();
	json_t *list = json_array(), *v;
	const char *name;

	for (size_t i = 0; i < edges->n; i++) {
		const size_t ends[] = {edges->v[i].from, edges->v[i].to};

		for (size_t k = 0; k < ARRAY_SIZE(ends); k++)
			if (ends[k] != EDGE_ANY)
				json_object_set_new(set, inj->ctx.e->endpoints[ends[k]].name,
						    json_true());
	}
	for (size_t i = 0; i < fs->f->to.n && fault__is_process(fs->f); i++)
		json_object_set_new(set, fs->f->to.names[i], json_true());
	json_object_foreach(set, name, v)
		json_array_append_new(list, json_string(name));
	return list;
}

/* The CLOCK_MONOTONIC time until which an active fault lasts if this process does nothing more. */
static int64_t lasts_until(const struct injector *inj, int64_t end_ns)
{
	const int64_t lease_end_ns = timeline__lease_end(inj->timeline);

	if (lease_end_ns != INT64_MAX && (end_ns < 0 || end_ns > lease_end_ns))
		end_ns = lease_end_ns;
	return journal__t0(inj->ctx.journal) + end_ns;
}

static json_t *fault_json(const struct injector *inj, const struct fault_state *fs, bool with_edges)
{
	static const struct chaos_edge_counts none;
	const struct window *next = fs->next < fs->windows->n ? &fs->windows->v[fs->next] : NULL;
	int64_t end = next && !inj->ctx.e->until_stopped ? next->end_ns : -1;
	char mechanism[128], effects[160];

	dataplane__fault_mechanism(inj->ctx.dp, fs->i, mechanism, sizeof(mechanism));
	if (fs->waiting)
		snprintf(effects, sizeof(effects), "waiting for its trigger");
	else if (fault__is_process(fs->f))
		snprintf(effects, sizeof(effects), "%llu process%s",
			 (unsigned long long)fs->processes, fs->processes == 1 ? "" : "es");
	else
		timeline__changes(&none, &fs->total, effects, sizeof(effects));
	return json_pack("{s:s,s:b,s:o,s:o,s:I,s:o,s:I,s:s,s:o,s:s,s:o,s:o,s:o*,s:o*}", "name",
			 fs->f->name, "active", fs->active, "start_s",
			 seconds_or_null(next ? next->start_ns : -1), "end_s", seconds_or_null(end),
			 "until_ns", (json_int_t)(fs->active ? lasts_until(inj, end) : 0),
			 "matched",
			 fault__is_process(fs->f) ? json_null()
						  : json_integer((json_int_t)fs->total.matched),
			 "dropped", (json_int_t)fs->total.dropped, "effects", effects, "hits",
			 timeline__effects(&fs->total), "mechanism", mechanism, "first_hit_at_s",
			 run_seconds(inj, fs->total.first_hit_ns ?: fs->first_hit_ns),
			 "cleared_at_s", seconds_or_null(fs->cleared_ns), "edges",
			 with_edges ? edges_json(inj, fs->i) : NULL, "endpoints",
			 with_edges ? endpoints_json(inj, fs) : NULL);
}

static bool has_attachment(const struct injector *inj, const char *instance)
{
	const struct dp_attachment *v;
	size_t n = dataplane__attachments(inj->ctx.dp, &v);

	for (size_t i = 0; i < n; i++)
		if (!strcmp(v[i].endpoint, instance))
			return true;
	return false;
}

/*
 * Returns the namespace of @instance, or -1. The selection has only one descriptor for each
 * namespace, so descriptors can be compared.
 */
static int netns_of(const struct dp_plan *plan, const char *instance)
{
	for (size_t i = 0; i < plan->n_members; i++)
		for (size_t k = 0; k < plan->members[i].n_instances; k++) {
			const struct dp_instance *p = &plan->members[i].instances[k];

			if (p->label && !strcmp(p->label, instance))
				return p->netns_fd;
		}
	return -1;
}

/*
 * A pod that belongs to several endpoints is an instance of each, but is attached under one name
 * only.
 */
static bool is_attached(const struct injector *inj, const char *instance)
{
	const struct dp_plan *plan = &inj->ctx.plan->dp;
	int netns = netns_of(plan, instance);

	if (has_attachment(inj, instance))
		return true;
	for (size_t i = 0; i < plan->n_members && netns >= 0; i++)
		for (size_t k = 0; k < plan->members[i].n_instances; k++) {
			const struct dp_instance *p = &plan->members[i].instances[k];

			if (p->netns_fd == netns && p->label && has_attachment(inj, p->label))
				return true;
		}
	return false;
}

static json_t *instances_json(const struct injector *inj)
{
	const struct members_file *m = inj->ctx.plan->selection->members;
	json_t *a = json_array();

	for (size_t i = 0; m && i < m->n_pods; i++) {
		const struct member_pod *p = &m->pods[i];

		json_array_append_new(a, json_pack("{s:s,s:s,s:s,s:b,s:b}", "place", p->instance,
						   "namespace", p->ns, "name", p->name, "here",
						   p->here, "attached",
						   p->here && is_attached(inj, p->instance)));
	}
	return a;
}

void injector__add_status(struct injector *inj, bool full, json_t *status)
{
	json_t *faults = json_array(), *pods = timeline__pods_to_delete(inj->timeline);
	json_t *decisions = timeline__decisions(inj->timeline);
	json_t *actions = timeline__actions(inj->timeline);

	for (const struct fault_state *fs = timeline__faults(inj->timeline); fs->f; fs++) {
		timeline__read_counts(inj->timeline, fs->i);
		json_array_append_new(faults, fault_json(inj, fs, full));
		if (fault__is_process(fs->f))
			json_object_set_new(json_array_get(faults, fs->i), "processes",
					    json_integer((json_int_t)fs->processes));
		if (fs->failed)
			json_object_set_new(json_array_get(faults, fs->i), "failed", json_true());
	}
	json_object_set_new(status, "mechanism", json_string(dataplane__mechanism(inj->ctx.dp)));
	json_object_set_new(status, "faults", faults);
	if (full)
		json_object_set_new(status, "places", instances_json(inj));
	if (decisions)
		json_object_set_new(status, "decisions", decisions);
	if (actions)
		json_object_set_new(status, "actions", actions);
	if (pods)
		json_object_set(status, "doomed", pods);
}

uint64_t injector__status_hash(const struct injector *inj)
{
	const struct members_file *m = inj->ctx.plan->selection->members;
	const struct dp_attachment *v;
	uint64_t s = (m ? m->generation : 0) * 1000003 + dataplane__attachments(inj->ctx.dp, &v);

	for (const struct fault_state *fs = timeline__faults(inj->timeline); fs->f; fs++)
		s = s * 1000003 + fs->next * 4 + fs->active * 2 + fs->hit;
	return s * 1000003 + timeline__n_decisions(inj->timeline);
}
