// SPDX-License-Identifier: GPL-2.0-only
/* summary.c: builds summary.json. Values that were not measured are null. */
#include "judge/verdict/summary.h"
#include "judge/analysis/analysis.h"
#include "judge/analysis/format.h"
#include "judge/analysis/herd/herd.h"
#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/leadership/split_brain.h"
#include "judge/analysis/probes.h"
#include "judge/analysis/servers.h"
#include "judge/analysis/traffic.h"
#include "judge/analysis/workload/availability.h"
#include "judge/analysis/workload/clients.h"
#include "judge/analysis/workload/goodput.h"
#include "judge/analysis/workload/writes.h"
#include "record/reader/history.h"
#include "lib/clock.h"
#include "lib/hits.h"
#include "lib/window.h"

/* ---- faults ---- */

static int64_t first_hit(const struct history *h, int fault)
{
	for (size_t i = 0; i < h->n_fault_events; i++)
		if (h->fault_events[i].fault == fault &&
		    h->fault_events[i].event == FAULT_FIRST_HIT)
			return h->fault_events[i].t_ns;
	return HISTORY_NONE;
}

static json_t *hits_json(const struct history_fault_event *e)
{
	json_t *o = json_object();

	for (size_t i = 0; i < HITS; i++)
		json_object_set_new(o, hit_names[i], e ? json_count(e->hits[i]) : json_null());
	return o;
}

static json_t *edge_json(const struct history *h, const struct history_edge_hits *e)
{
	return json_pack("{s:s,s:s,s:o,s:o,s:o,s:o,s:o}", "from", history__node(h, e->edge.from),
			 "to", history__node(h, e->edge.to), "matched", json_count(e->matched),
			 "matched_bytes", json_count(e->matched_bytes), "dropped",
			 json_count(e->dropped), "first_hit_at_s", json_seconds(e->first_hit_ns),
			 "last_hit_at_s", json_seconds(e->last_hit_ns));
}

/* Returns the edges with their counters or, without counters, the planned edges. */
static json_t *edges_json(const struct history *h, const struct history_fault *f,
			  const struct history_fault_event *e)
{
	json_t *a = json_array();

	for (size_t i = 0; e && i < e->n_edges; i++)
		json_array_append_new(a, edge_json(h, &e->edges[i]));
	for (size_t i = 0; !e && i < f->n_edges; i++)
		json_array_append_new(a, edge_json(h, &(struct history_edge_hits){
							      .edge = f->edges[i],
							      .matched = HISTORY_NONE,
							      .matched_bytes = HISTORY_NONE,
							      .dropped = HISTORY_NONE,
							      .first_hit_ns = HISTORY_NONE,
							      .last_hit_ns = HISTORY_NONE,
						      }));
	return a;
}

static json_t *faults_json(const struct history *h)
{
	json_t *a = json_array();

	for (size_t i = 0; i < h->n_faults; i++) {
		const struct history_fault *f = &h->faults[i];
		const struct history_fault_event *e = history__totals(h, i);
		int64_t armed = f->actual.n ? f->actual.v[0].start_ns : HISTORY_NONE;

		json_array_append_new(
			a,
			json_pack("{s:s,s:o,s:o,s:o,s:o,s:s?,s:I,s:o,s:o}", "name", f->name,
				  "parts", json_names(&f->types), "armed_at_s", json_seconds(armed),
				  "first_hit_at_s", json_seconds(first_hit(h, (int)i)),
				  "cleared_at_s",
				  json_seconds(e && !f->uncleared ? e->t_ns : HISTORY_NONE),
				  "mechanism", f->mechanism, "occurrences", (json_int_t)f->actual.n,
				  "hits", hits_json(e), "edges", edges_json(h, f, e)));
	}
	return a;
}

/* ---- split brain ---- */

/* A claim from a single sample has no certain duration; it is shown at that sample's time. */
static json_t *claim_json(const struct history *h, const struct claim *c)
{
	int64_t end = c->inner.end_ns, start = c->inner.start_ns < end ? c->inner.start_ns : end;

	return json_pack("{s:s,s:o,s:o,s:o,s:o,s:o,s:b}", "node", history__node(h, c->node),
			 "epoch", json_count(c->epoch), "from_s", json_seconds(start), "to_s",
			 json_seconds(end), "may_from_s", json_seconds(c->outer.start_ns),
			 "may_to_s", json_seconds(c->outer.end_ns), "ended",
			 c->end == CLAIM_DENIED || c->end == CLAIM_EPOCH);
}

static json_t *level_json(int level)
{
	char text[] = "L0";

	if (level < 0)
		return json_null();
	text[1] = (char)('0' + level);
	return json_string(text);
}

static json_t *windows_json(const struct windows *w)
{
	json_t *a = json_array();

	for (size_t i = 0; i < w->n; i++)
		json_array_append_new(a, json_window(w->v[i]));
	return a;
}

json_t *summary__split(const struct analysis *a, const struct split *s)
{
	const struct history *h = a->h;
	json_t *resources = json_array();

	for (size_t i = 0; i < h->n_resources; i++) {
		const struct split_resource *r = &s->v[i];
		const struct failover *v = &a->availability.failover[i];
		json_t *claims = json_array();

		for (size_t k = 0; k < a->claims[i].n; k++)
			json_array_append_new(claims, claim_json(h, &a->claims[i].v[k]));
		json_array_append_new(
			resources,
			json_pack("{s:s,s:s,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o}", "resource",
				  h->resources[i].name, "system", h->resources[i].system, "level",
				  level_json(r->level), "claims", claims, "must_overlap_s",
				  json_seconds(r->must_ns), "may_overlap_s",
				  json_seconds(r->may_ns), "overlaps_s", windows_json(&r->must),
				  "same_epoch", json_maybe(r->same_epoch), "outlived_heal_s",
				  json_seconds(r->outlived_ns), "t_stepdown_s",
				  json_seconds(v->stepdown_ns), "t_elect_s",
				  json_seconds(v->elect_ns)));
	}
	return json_pack("{s:o,s:o}", "level", level_json(s->level), "resources", resources);
}

/* ---- writes, reads ---- */

/* Lists each side that has clients. */
static json_t *lost_by_side(const struct analysis *a)
{
	json_t *o = json_object();

	for (size_t w = 0; w < a->h->n_workloads; w++)
		for (size_t i = 0; i < a->h->workloads[w].nodes.n; i++) {
			int s = a->timing.side_of[a->h->workloads[w].nodes.v[i]];

			json_object_set_new(o, a->timing.side_names[s],
					    json_integer(a->writes.lost_by_side[s]));
		}
	return o;
}

static json_t *writes_json(const struct analysis *a)
{
	const struct writes *w = &a->writes;
	const struct workload_writes *sum = &w->all;
	bool any = a->h->n_workloads > 0, final = w->has_final;
	int64_t none = HISTORY_NONE;

	return json_pack(
		"{s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o}", "attempted",
		json_count(any ? w->attempted : none), "acked", json_count(any ? w->acked : none),
		"failed", json_count(any ? w->failed : none), "unknown",
		json_count(any ? w->unknown : none), "final", json_count(final ? sum->final : none),
		"lost", json_count(final ? sum->lost : none), "recovered",
		json_count(final ? sum->recovered : none), "unexpected",
		json_count(final && !history__is_incomplete(a->h) ? sum->unexpected : none),
		"diverged", json_maybe(sum->diverged), "lost_window_s",
		final && sum->lost ? json_window(w->lost) : json_null(), "lost_by_side",
		final ? lost_by_side(a) : json_null());
}

static json_t *reads_json(const struct writes *w)
{
	return json_pack("{s:o,s:o,s:o}", "ok", json_count(w->reads ? w->reads_ok : HISTORY_NONE),
			 "stale", json_count(w->reads_set ? w->reads_stale : HISTORY_NONE),
			 "max_staleness_s", json_seconds(w->max_staleness_ns));
}

/* ---- the other members ---- */

static json_t *availability_json(const struct analysis *a)
{
	const struct availability *v = &a->availability;
	json_t *sides = json_array();
	/* The gaps of the sides cover only the cut, so an outage may be longer. */
	int64_t longest = a->clients.outage_ns > 0 ? a->clients.outage_ns : HISTORY_NONE;

	for (size_t s = 0; s < a->timing.n_sides; s++)
		if (v->side_gap[s] != HISTORY_NONE) {
			json_array_append_new(
				sides, json_pack("{s:s,s:o}", "side", a->timing.side_names[s],
						 "longest_gap_s", json_seconds(v->side_gap[s])));
			longest = v->side_gap[s] > longest ? v->side_gap[s] : longest;
		}
	return json_pack("{s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o}", "gap_s",
			 json_seconds(longest), "outage_s", json_seconds(a->clients.outage_ns),
			 "leaderless_s", json_seconds(a->clients.leaderless_ns), "interrupted",
			 json_rate(a->clients.interrupted), "missing_at_end",
			 json_rate(a->clients.missing), "slow_s", json_seconds(a->clients.slow_ns),
			 "sides", sides, "t_stepdown_s", json_seconds(v->stepdown_ns), "t_elect_s",
			 json_seconds(v->elect_ns), "heal_tail_s", json_seconds(v->heal_tail_ns),
			 "old_claim_end_after_heal_s", json_seconds(v->old_end_after_heal_ns),
			 "first_ack_everywhere_s", json_seconds(v->first_ack_everywhere_ns),
			 "replicas_equal_s", json_seconds(v->replicas_equal_ns));
}

static json_t *json_ms(int64_t ns)
{
	return ns == HISTORY_NONE ? json_null() : json_real((double)ns / NS_PER_MS);
}

static json_t *quantiles_json(const struct quantiles *q)
{
	return json_pack("{s:o,s:o,s:o,s:o,s:o}", "p50", json_ms(q->p50), "p90", json_ms(q->p90),
			 "p99", json_ms(q->p99), "p999", json_ms(q->p999), "max", json_ms(q->max));
}

static json_t *recorder_json(const struct history *h)
{
	const struct history_end *e = &h->end;

	return json_pack(
		"{s:o,s:o,s:o,s:o,s:o,s:o}", "events",
		json_count(e->events == HISTORY_NONE ? (int64_t)h->n_events : e->events),
		"lost_events", json_count(e->lost_events), "probe_gaps",
		json_count(e->probe_gaps == HISTORY_NONE ? (int64_t)h->n_gaps : e->probe_gaps),
		"late_bins", json_count(e->late_bins), "unnamed_flows",
		json_count(e->unnamed_flows), "held_up_ms", json_ms(e->sched_delay_ns));
}

/* Returns null if a single host recorded the run. */
static json_t *cluster_json(const struct history *h)
{
	json_t *nodes = json_array(), *missing = json_array();
	int64_t worst = 0;
	bool known = true;

	if (!h->n_hosts) {
		json_decref(nodes);
		json_decref(missing);
		return json_null();
	}
	for (size_t i = 0; i < h->n_hosts; i++) {
		const struct history_host *x = &h->hosts[i];
		const char *status = x->n_segments ? x->segments[x->n_segments - 1].status : NULL;

		known &= h->n_hosts < 2 || x->epsilon_ns != HISTORY_NONE;
		worst = x->error_ns > worst ? x->error_ns : worst;
		json_array_append_new(
			nodes,
			json_pack("{s:s,s:s?,s:s?,s:o,s:o,s:I,s:s?}", "node", x->name, "kernel",
				  x->kernel, "mechanism", x->mechanism, "clock_offset_ms",
				  json_ms(x->offset_ns), "clock_epsilon_ms", json_ms(x->epsilon_ns),
				  "segments", (json_int_t)x->n_segments, "status", status));
	}
	for (size_t i = 0; i < h->n_missing; i++)
		json_array_append_new(missing, json_pack("{s:s,s:s}", "node", h->missing[i].node,
							 "why", h->missing[i].reason));
	return json_pack("{s:o,s:o,s:o}", "nodes", nodes, "missing", missing, "clock_epsilon_ms",
			 known ? json_ms(worst) : json_null());
}

json_t *summary__numbers(const struct analysis *a)
{
	const struct history *h = a->h;
	const struct goodput *g = &a->goodput;
	json_t *o = json_object();

	json_object_set_new(o, "verdict",
			    json_null()); /* a placeholder, so that the verdict comes first */
	json_object_set_new(o, "name", json_string(h->name));
	json_object_set_new(o, "run_id", json_utf8(h->run_id));
	json_object_set_new(o, "status", json_string(h->end.status));
	json_object_set(o, "seed", h->seed);
	json_object_set_new(o, "kernel", json_utf8(h->kernel));
	json_object_set_new(o, "cluster", cluster_json(h));
	json_object_set_new(o, "duration_s", json_seconds(a->timing.end_ns));
	json_object_set_new(o, "findings", json_array());
	json_object_set_new(o, "expectations", json_array());
	json_object_set_new(o, "faults", faults_json(h));
	json_object_set_new(o, "split_brain", summary__split(a, &a->split));
	json_object_set_new(o, "writes", writes_json(a));
	json_object_set_new(o, "reads", reads_json(&a->writes));
	json_object_set_new(json_object_get(o, "writes"), "set_acked",
			    json_count(a->writes.n_sets ? a->writes.set_acked : HISTORY_NONE));
	json_object_set_new(json_object_get(o, "reads"), "set_ok",
			    json_count(a->writes.n_sets ? a->writes.reads_set : HISTORY_NONE));
	json_object_set_new(o, "checks", json_null()); /* only for the whole run */
	json_object_set_new(o, "wire", json_null());   /* only for the whole run */
	json_object_set_new(o, "availability", availability_json(a));
	json_object_set_new(o, "requests", requests__json(h, &a->clients));
	json_object_set_new(o, "servers", servers__json(h));
	json_object_set_new(o, "probes", probes__json(h));
	json_object_set_new(o, "herd", herd__json(h, &a->herd));
	json_object_set_new(o, "traffic", traffic__json(h));
	json_object_set_new(o, "recovery",
			    json_pack("{s:o,s:o,s:o}", "time_s", json_seconds(g->recovery_ns),
				      "goodput_baseline_per_s", json_rate(g->baseline_per_s),
				      "goodput_after_per_s", json_rate(g->after_per_s)));
	json_object_set_new(o, "latency",
			    json_pack("{s:o,s:o,s:o}", "intended_ms", quantiles_json(&g->response),
				      "service_ms", quantiles_json(&g->service), "lateness_ms",
				      quantiles_json(&g->lateness)));
	json_object_set_new(o, "recorder", recorder_json(h));
	return o;
}
