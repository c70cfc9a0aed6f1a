// SPDX-License-Identifier: GPL-2.0-only
/*
 * lanes.c: the data of the timeline in report.html, as one object. Times are integers in
 * microseconds of run time, or null. An array of bins has ceil((to - from) / bin) integers.
 *
 *   version 1, from_us, to_us
 *   run {name, description, run_id, seed (a string: JavaScript's integers end at 2^53), kernel,
 *        tool, mechanism, start (UTC), start_us (Unix time), duration_us, status, reason, restored}
 *   phases [{phase, at_us}]
 *   faults [{name, parts [], mechanism, sides [[node]], hits (a text), match, written_as,
 *            windows [{from_us, to_us, applied, first_hit_us}]}]; not applied: only planned
 *   logs: see logs.c
 *   roles, ops, latency, traffic, groups, phase: see their sections below
 *   edges [{fault, from, to, matched, matched_bytes, dropped, first_hit_us, last_hit_us}]
 *   hosts {node: [the cluster hosts that it ran on, at most two]}
 *   notes [{at_us, level, text}]: notes, and node exits; at most CHART_NOTES_MAX
 */
#include "judge/analysis/analysis.h"
#include "judge/analysis/format.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/leadership/vrrp.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/traffic.h"
#include "lib/array.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/hits.h"
#include "lib/json.h"
#include "lib/text.h"
#include "report/chart.h"
#include "report/logs.h"
#include "report/report.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static json_t *run_json(const struct history *h)
{
	_cleanup_free_ char *seed = h->seed ? json_dumps(h->seed, JSON_ENCODE_ANY) : NULL;
	char start[64] = "";
	time_t s = (time_t)(h->start_realtime_ns / NS_PER_S);
	struct tm tm;

	if (h->start_realtime_ns != HISTORY_NONE && gmtime_r(&s, &tm))
		strftime(start, sizeof(start), "%Y-%m-%d %H:%M:%S UTC", &tm);
	return json_pack("{s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:s, s:o, s:o, s:o}",
			 "name", json_utf8(h->name), "description", json_utf8(h->description),
			 "run_id", json_utf8(h->run_id), "seed",
			 seed && !json_is_null(h->seed) ? json_string(seed) : json_null(), "kernel",
			 json_utf8(h->kernel), "tool", json_utf8(h->tool), "mechanism",
			 json_utf8(h->mechanism), "start",
			 *start ? json_string(start) : json_null(), "duration_us",
			 chart__us(h->duration_ns), "status", h->end.status, "reason",
			 json_utf8(h->end.reason), "restored",
			 h->end.present ? json_boolean(h->end.restored) : json_null(), "start_us",
			 chart__us(h->start_realtime_ns));
}

static json_t *node_names(const struct history *h, const struct history_nodes *nodes)
{
	json_t *a = json_array();

	for (size_t i = 0; i < nodes->n; i++)
		json_array_append_new(a, json_utf8(history__node(h, nodes->v[i])));
	return a;
}

struct drawn_window {
	struct window w;
	int64_t first_hit_ns;
	bool applied;
};

static json_t *drawn__json(const struct drawn_window *d)
{
	return json_pack("{s:o, s:o, s:b, s:o}", "from_us", chart__us(d->w.start_ns), "to_us",
			 chart__us(d->w.end_ns), "applied", d->applied, "first_hit_us",
			 chart__us(d->first_hit_ns));
}

/*
 * Return when fault @f first hit a packet in @w. The search starts at event @from, and advances it.
 */
static int64_t first_hit(const struct history *h, size_t f, const struct window *w, size_t *from)
{
	for (; *from < h->n_fault_events; (*from)++) {
		const struct history_fault_event *e = &h->fault_events[*from];

		if (e->fault != (int)f || e->event != FAULT_FIRST_HIT || e->t_ns < w->start_ns)
			continue;
		return e->t_ns < w->end_ns ? e->t_ns : HISTORY_NONE;
	}
	return HISTORY_NONE;
}

/*
 * Return the actual windows, then the planned ones that were never armed. A fault may flap 100,000
 * times, so if there are more windows than can be displayed, those that are close together are
 * merged.
 */
static json_t *fault_windows(const struct history *h, const struct chart_axis *a, size_t f)
{
	const struct history_fault *fault = &h->faults[f];
	size_t n = fault->actual.n > fault->windows.n ? fault->actual.n : fault->windows.n;
	int64_t merge_within = n > CHART_POINTS_MAX ? chart_axis__resolution(a) : -1;
	struct drawn_window last = {.applied = false};
	json_t *out = json_array();
	size_t event = 0;

	for (size_t i = 0; i < n; i++) {
		struct drawn_window d = {.first_hit_ns = HISTORY_NONE};

		d.applied = i < fault->actual.n;
		d.w = d.applied ? fault->actual.v[i] : fault->windows.v[i];
		if (d.applied)
			d.first_hit_ns = first_hit(h, f, &d.w, &event);
		if (i && d.applied == last.applied &&
		    d.w.start_ns - last.w.end_ns <= merge_within) {
			last.w.end_ns = d.w.end_ns;
			continue;
		}
		if (i)
			json_array_append_new(out, drawn__json(&last));
		last = d;
	}
	if (n)
		json_array_append_new(out, drawn__json(&last));
	return out;
}

static json_t *faults_json(const struct history *h, const struct chart_axis *a)
{
	json_t *out = json_array();

	for (size_t f = 0; f < h->n_faults; f++) {
		const struct history_fault *fault = &h->faults[f];
		const struct history_fault_event *t = history__totals(h, f);
		json_t *sides = json_array();
		_cleanup_(cleanup_text) struct text hits = {0};

		if (t)
			hits__describe(t->hits, &hits);
		for (size_t i = 0; i < fault->n_sides; i++)
			json_array_append_new(sides, node_names(h, &fault->sides[i]));
		json_array_append_new(out, json_pack("{s:s, s:s?, s:s?, s:o, s:o, s:o, s:o, s:o}",
						     "name", fault->name, "match", fault->match,
						     "written_as", fault->written_as, "parts",
						     json_names(&fault->types), "mechanism",
						     json_utf8(fault->mechanism), "sides", sides,
						     "hits", json_string(hits.n ? hits.v : ""),
						     "windows", fault_windows(h, a, f)));
	}
	return out;
}

static json_t *edges_json(const struct history *h)
{
	json_t *out = json_array();

	for (size_t f = 0; f < h->n_faults; f++) {
		const struct history_fault_event *t = history__totals(h, f);

		for (size_t i = 0; t && i < t->n_edges; i++) {
			const struct history_edge_hits *e = &t->edges[i];

			json_array_append_new(out,
					      json_pack("{s:s, s:s, s:s, s:I, s:I, s:I, s:o, s:o}",
							"fault", h->faults[f].name, "from",
							history__node(h, e->edge.from), "to",
							history__node(h, e->edge.to), "matched",
							(json_int_t)e->matched, "matched_bytes",
							(json_int_t)e->matched_bytes, "dropped",
							(json_int_t)e->dropped, "first_hit_us",
							chart__us(e->first_hit_ns), "last_hit_us",
							chart__us(e->last_hit_ns)));
		}
	}
	return out;
}

static json_t *phases_json(const struct history *h)
{
	json_t *out = json_array();

	for (size_t i = 0; i < h->n_phases; i++)
		json_array_append_new(out, json_pack("{s:s, s:o}", "phase", h->phases[i].phase,
						     "at_us", chart__us(h->phases[i].t_ns)));
	return out;
}

static json_t *note_json(int64_t t_ns, const char *level, const char *message)
{
	return json_pack("{s:o, s:s, s:s}", "at_us", chart__us(t_ns), "level", level, "text",
			 message);
}

/* Describe a node that exited before the end of the run. */
static json_t *node_note(const struct history *h, const struct history_node_event *e)
{
	_cleanup_free_ char *s = NULL;

	s = xasprintf("node %s: %s%s%s%s%s", history__node(h, e->node), e->event,
		      e->command ? ", " : "", e->command ? e->command : "", e->status ? ", " : "",
		      e->status ? e->status : "");
	return note_json(e->t_ns, "warning", s);
}

/* Return the notes and the node exits, sorted by time. */
static json_t *notes_json(const struct history *h)
{
	json_t *out = json_array();
	size_t i = 0, j = 0, omitted = 0;

	while (i < h->n_notes || j < h->n_node_events) {
		json_t *line = NULL;

		if (i == h->n_notes ||
		    (j < h->n_node_events && h->node_events[j].t_ns < h->notes[i].t_ns)) {
			const struct history_node_event *e = &h->node_events[j++];

			if (strcmp(e->event, "exited") && strcmp(e->event, "gone"))
				continue;
			line = node_note(h, e);
		} else {
			const struct history_note *n = &h->notes[i++];

			line = note_json(n->t_ns, n->level, n->text);
		}
		if (json_array_size(out) < CHART_NOTES_MAX) {
			json_array_append_new(out, line);
		} else {
			json_decref(line);
			omitted++;
		}
	}
	if (omitted) {
		char message[80];

		snprintf(message, sizeof(message), "%zu more notes are in events.jsonl", omitted);
		json_array_append_new(out, note_json(h->last_ns, "info", message));
	}
	return out;
}

/* For each node, list the cluster host that it ran on, and a second one if it moved. */
static json_t *hosts_json(const struct history *h)
{
	struct node_hosts {
		int v[2]; /* index of the host, from 1; 0: none */
	};
	_cleanup_free_ struct node_hosts *on = xcalloc(h->nodes.n + 1, sizeof(*on));
	json_t *out = json_object();

	for (size_t i = 0; h->n_hosts && i < h->n_roles + h->n_ops; i++) {
		const struct history_op o = i < h->n_roles
						    ? (struct history_op){.host = h->roles[i].host,
									  .node = h->roles[i].node}
						    : history__op(h, i - h->n_roles);
		int host = 1 + o.host;
		int *pair = on[o.node].v;

		if (!pair[0])
			pair[0] = host;
		else if (!pair[1] && host != pair[0])
			pair[1] = host;
	}
	for (size_t i = 0; i < h->nodes.n; i++) {
		json_t *names = on[i].v[0] ? json_array() : NULL;

		for (size_t k = 0; names && k < 2 && on[i].v[k]; k++)
			json_array_append_new(names, json_string(h->hosts[on[i].v[k] - 1].name));
		if (names)
			json_object_set_new(out, history__node(h, (int)i), names);
	}
	return out;
}

/*
 * ---- roles ----
 *
 *   roles [{resource, system, leads, nodes [{node, samples, spans, claims, gaps}], overlaps}]
 *     leads: its nodes can be leaders; a Sentinel only reports the leader that it knows.
 *     spans [[from_us, to_us, role, epoch, leader]]: the samples, each until the next one;
 *       epoch and leader may be null.
 *     claims [{from_us, to_us, out_from_us, out_to_us, epoch}]: the certain and the possible
 *       window of each claim.
 *     gaps [[from_us, to_us]]: sampling gaps.
 *     overlaps [{from_us, to_us, certain, nodes, same_epoch}]: two or more concurrent claims.
 *       Possible overlaps are listed only if they contain no certain one.
 */

struct role_span {
	int64_t from_ns, to_ns;
	const struct history_role *sample;
};

static bool same_role(const struct history_role *a, const struct history_role *b)
{
	/* The history interns its strings. */
	return a->role == b->role && a->epoch == b->epoch && a->leader == b->leader;
}

/* A Sentinel reports ADDRESS:PORT. The address is replaced if it is that of exactly one node. */
static json_t *leader_json(const struct history *h, const char *leader)
{
	const char *port = leader ? strrchr(leader, ':') : NULL;
	int node = -1;

	for (size_t i = 0; port && i < h->n_addresses; i++) {
		const struct history_address *x = &h->addresses[i];

		if (strlen(x->ip) != (size_t)(port - leader) ||
		    strncmp(x->ip, leader, strlen(x->ip)) != 0)
			continue;
		if (node >= 0 && node != x->node)
			return json_string(leader);
		node = x->node;
	}
	if (node >= 0)
		return json_sprintf("%s%s", history__node(h, node), port);
	return leader ? json_string(leader) : json_null();
}

static json_t *span__json(const struct history *h, const struct role_span *s)
{
	return json_pack("[o, o, s, o, o]", chart__us(s->from_ns), chart__us(s->to_ns),
			 role__name(s->sample->role), json_count(s->sample->epoch),
			 leader_json(h, s->sample->leader));
}

static size_t count_changes(const struct history_role *s, size_t n)
{
	size_t c = 0;

	for (size_t i = 1; i < n; i++)
		c += !same_role(&s[i - 1], &s[i]);
	return c;
}

/* Of two spans that are too short to be drawn separately, prefer a leader or an error. */
static bool takes_precedence(const struct history_role *a, const struct history_role *b)
{
	return a->role > b->role && b->role != ROLE_LEADER;
}

/* @s has the @n samples of one node, in order. */
static json_t *spans_json(const struct history *h, const struct history_role *s, size_t n,
			  int64_t limit_ns, const struct chart_axis *a)
{
	int64_t resolution = count_changes(s, n) > CHART_POINTS_MAX ? chart_axis__resolution(a) : 0;
	struct role_span cur = {.sample = NULL};
	json_t *out = json_array();

	for (size_t i = 0; i < n; i++) {
		int64_t until = i + 1 < n ? s[i + 1].recv_ns : s[i].recv_ns;
		bool near, adjacent;

		if (until - s[i].recv_ns > limit_ns)
			until = s[i].recv_ns;
		adjacent = cur.sample && s[i].recv_ns <= cur.to_ns;
		near = cur.sample && until - cur.from_ns < resolution;
		if ((adjacent && same_role(cur.sample, &s[i])) || near) {
			if (takes_precedence(&s[i], cur.sample))
				cur.sample = &s[i];
			cur.to_ns = until;
			continue;
		}
		if (cur.sample)
			json_array_append_new(out, span__json(h, &cur));
		cur = (struct role_span){s[i].recv_ns, until, &s[i]};
	}
	if (cur.sample)
		json_array_append_new(out, span__json(h, &cur));
	return out;
}

/* ---- claims ---- */

static json_t *claim__json(const struct claim *c)
{
	/* A claim from a single sample has a possible window, but an empty certain one. */
	int64_t end = c->inner.end_ns, start = c->inner.start_ns < end ? c->inner.start_ns : end;

	return json_pack("{s:o, s:o, s:o, s:o, s:o}", "from_us", chart__us(start), "to_us",
			 chart__us(end), "out_from_us", chart__us(c->outer.start_ns), "out_to_us",
			 chart__us(c->outer.end_ns), "epoch", json_count(c->epoch));
}

static json_t *claims_json(const struct claims *cs, int node, const struct chart_axis *a)
{
	int64_t near = cs->n > CHART_POINTS_MAX ? chart_axis__resolution(a) : INT64_MIN;
	json_t *out = json_array();
	struct claim cur;
	bool open = false;

	for (size_t i = 0; i < cs->n; i++) {
		const struct claim *c = &cs->v[i];

		if (c->node != node)
			continue;
		if (open && near > 0 && c->inner.start_ns - cur.inner.end_ns < near) {
			cur.inner.end_ns = c->inner.end_ns;
			cur.outer.end_ns = c->outer.end_ns;
			continue;
		}
		if (open)
			json_array_append_new(out, claim__json(&cur));
		cur = *c;
		open = true;
	}
	if (open)
		json_array_append_new(out, claim__json(&cur));
	return out;
}

static json_t *window_json(int64_t from_ns, int64_t to_ns)
{
	return json_pack("[o, o]", chart__us(from_ns), chart__us(to_ns));
}

static json_t *gaps_json(const struct analysis *an, size_t resource, int node)
{
	const struct claims *cs = &an->claims[resource];
	const struct history *h = an->h;
	json_t *out = json_array();

	for (size_t i = 0; cs->leads && i < cs->n_gaps; i++)
		if (cs->gaps[i].node == node)
			json_array_append_new(
				out, window_json(cs->gaps[i].w.start_ns, cs->gaps[i].w.end_ns));
	for (size_t i = 0; !cs->leads && i < h->n_gaps; i++)
		if (h->gaps[i].resource == (int)resource && h->gaps[i].node == node)
			json_array_append_new(out,
					      window_json(h->gaps[i].from_ns, h->gaps[i].to_ns));
	return out;
}

/* ---- overlaps ---- */

static bool within(const struct claim *c, bool certain, const struct window *w)
{
	const struct window *i = certain ? &c->inner : &c->outer;

	return i->start_ns < w->end_ns && w->start_ns < i->end_ns;
}

/* True if two nodes claimed the same epoch during @w. */
static bool same_epoch(const struct claims *cs, bool certain, const struct window *w)
{
	for (size_t i = 0; i < cs->n; i++) {
		const struct claim *c = &cs->v[i];

		if (c->epoch == HISTORY_NONE || !within(c, certain, w))
			continue;
		for (size_t j = i + 1; j < cs->n; j++)
			if (cs->v[j].node != c->node && cs->v[j].epoch == c->epoch &&
			    within(&cs->v[j], certain, w))
				return true;
	}
	return false;
}

static json_t *overlap__json(const struct history *h, const struct claims *cs, bool certain,
			     const struct window *w)
{
	json_t *nodes = json_array();
	int last = -1;

	for (size_t i = 0; i < cs->n; i++) {
		/* The claims are sorted by node. */
		if (cs->v[i].node == last || !within(&cs->v[i], certain, w))
			continue;
		last = cs->v[i].node;
		json_array_append_new(nodes, json_string(history__node(h, last)));
	}
	return json_pack("{s:o, s:o, s:b, s:o, s:b}", "from_us", chart__us(w->start_ns), "to_us",
			 chart__us(w->end_ns), "certain", certain, "nodes", nodes, "same_epoch",
			 same_epoch(cs, certain, w));
}

/*
 * Possible overlaps that contain no certain one. For certain overlaps, the claims already show the
 * possible time around them.
 */
static void add_possible_overlaps(const struct history *h, const struct claims *cs,
				  const struct split_resource *s, json_t *out)
{
	_cleanup_free_ struct span *v = xcalloc(cs->n + 1, sizeof(*v));
	_cleanup_(cleanup_windows) struct windows w = {0};
	size_t k = 0;

	for (size_t i = 0; i < cs->n; i++)
		v[i] = (struct span){cs->v[i].node, cs->v[i].outer};
	w = overlap__sweep(v, cs->n, h->nodes.n);
	for (size_t i = 0; i < w.n && json_array_size(out) < CHART_POINTS_MAX; i++) {
		while (k < s->must.n && s->must.v[k].end_ns <= w.v[i].start_ns)
			k++;
		if (k == s->must.n || s->must.v[k].start_ns >= w.v[i].end_ns)
			json_array_append_new(out, overlap__json(h, cs, false, &w.v[i]));
	}
}

static json_t *overlaps_json(const struct analysis *an, size_t resource)
{
	const struct split_resource *s = &an->split.v[resource];
	json_t *out = json_array();

	for (size_t i = 0; i < s->must.n && i < CHART_POINTS_MAX; i++)
		json_array_append_new(
			out, overlap__json(an->h, &an->claims[resource], true, &s->must.v[i]));
	add_possible_overlaps(an->h, &an->claims[resource], s, out);
	return out;
}

/* ---- the lanes of resources ---- */

static json_t *node_lane(const struct analysis *an, const struct chart_axis *a, size_t resource,
			 int node)
{
	const struct history *h = an->h;
	size_t from = 0, n = 0;

	while (from < h->n_roles &&
	       (h->roles[from].resource != (int)resource || h->roles[from].node != node))
		from++;
	while (from + n < h->n_roles && h->roles[from + n].resource == (int)resource &&
	       h->roles[from + n].node == node)
		n++;
	return json_pack(
		"{s:s, s:I, s:o, s:o, s:o}", "node", history__node(h, node), "samples",
		(json_int_t)n, "spans",
		spans_json(h, n ? &h->roles[from] : NULL, n, an->claims[resource].gap_ns, a),
		"claims", claims_json(&an->claims[resource], node, a), "gaps",
		gaps_json(an, resource, node));
}

static json_t *roles_json(const struct analysis *an, const struct chart_axis *a)
{
	const struct history *h = an->h;
	json_t *out = json_array();

	for (size_t i = 0; i < h->n_resources; i++) {
		const struct history_resource *r = &h->resources[i];
		json_t *nodes = json_array();

		for (size_t j = 0; j < r->nodes.n; j++)
			json_array_append_new(nodes, node_lane(an, a, i, r->nodes.v[j]));
		json_array_append_new(out,
				      json_pack("{s:s, s:s, s:b, s:o, s:o}", "resource", r->name,
						"system", r->system, "leads", an->claims[i].leads,
						"nodes", nodes, "overlaps", overlaps_json(an, i)));
	}
	return out;
}

/* ---- VRRP ---- */

/* Raise all bins that @w touches to at least @level. */
static void raise_bins(const struct chart_axis *a, int64_t *v, struct window w, int64_t level)
{
	for (size_t i = chart_axis__bin(a, w.start_ns); i <= chart_axis__bin(a, w.end_ns); i++)
		v[i] = v[i] > level ? v[i] : level;
}

/* Plot the number of concurrent senders. The analysis has already removed normal handovers. */
static void add_senders_row(const struct history *h, const struct chart_axis *a,
			    const struct vrrp_router *r, json_t *group)
{
	int64_t *v = chart_values__new(a);
	char label[256];
	json_t *row;

	for (size_t i = 0; i < r->n_spans; i++)
		raise_bins(a, v, r->spans[i].w, 1);
	for (size_t i = 0; i < r->both.n; i++)
		raise_bins(a, v, r->both.v[i], 2);
	row = chart_row__new(a, "gauge", vrrp__name(h, r, label, sizeof(label)), "VRRP senders");
	json_object_set_new(row, "limit", json_integer(1));
	chart_row__add_series(row, a, "senders", "gauge", "up", v);
	chart_group__add_row(group, row, true);
}

static void add_moves_row(const struct chart_axis *a, const struct vrrp_moves *x, json_t *group)
{
	int64_t *v = chart_values__new(a);
	json_t *row = chart_row__new(a, "bars", x->address, "gratuitous ARP");

	for (size_t i = 0; i < x->moves; i++)
		v[chart_axis__bin(a, x->at[i])]++;
	chart_row__add_series(row, a, "moves to another MAC", "syn_retransmit", "up", v);
	chart_group__add_row(group, row, x->moves > 0);
}

static void add_vrrp(const struct history *h, const struct chart_axis *a, json_t *out)
{
	_cleanup_(vrrp__reset) struct vrrp v = {0};
	json_t *group;

	vrrp__find(h, &v);
	group = chart_group__new(
		"vrrp", "VRRP advertisements and gratuitous ARP",
		"How many routers sent VRRP advertisements at the same time: 1 is correct; 2 means two or more, for longer than a handover takes. Bars: the address was announced from another MAC address than before.");
	for (size_t i = 0; i < v.n_routers && i < CHART_ROWS_MAX; i++)
		add_senders_row(h, a, &v.routers[i], group);
	for (size_t i = 0; i < v.n_addresses && i < CHART_ROWS_MAX; i++)
		add_moves_row(a, &v.addresses[i], group);
	chart_groups__add(out, group);
}

/*
 * ---- time series ----
 *
 *   ops {bin_us, checked (there is a workload with a check), nodes [{node, acked, failed,
 *        unknown, lost, stale, declined, each with a _total, reads_total, lost_points,
 *        stale_points, errors, outages}]}
 *     An operation counts in the bin in which it completed. acked, failed, unknown: all but reads.
 *     lost: acknowledged adds that are missing from the final read. stale: reads that missed a
 *     write that was acknowledged before they started. Points are [us, count].
 *     declined: failed operations that are not failed requests (outcomes.h), such as conflicts.
 *     outages [[from_us, to_us, gap_us]]: times in which requests failed, and the time between the
 *     successes around them.
 *     errors [{outcome, error, count}]: most frequent first.
 *   latency {bin_us, p50_us, p99_us, max_us, service_p50_us, service_p99_us, service_max_us}
 *     Nearest-rank percentiles of the response time (from the scheduled start) and the service time
 *     (from the first attempt) of the operations that succeeded in each bin, or null.
 *     `overall` has the same members for the whole run, each an array of one element.
 *   traffic {bin_us, nodes [{node, packets, dropped, syn, each with a _total}]}
 *     Packets in both directions, and the SYNs that the node sent.
 */

/* Set the fields @name and @name_total. Frees @v. */
static void set_counts(int64_t *v, const struct chart_axis *a, json_t *obj, const char *name)
{
	int64_t sum;
	char total[32];

	snprintf(total, sizeof(total), "%s_total", name);
	json_object_set_new(obj, name, chart_values__json(v, a, &sum));
	json_object_set_new(obj, total, json_integer(sum));
}

/* ---- operations ---- */

/* How often an error occurred. The history interns its strings, so pointers can be compared. */
struct op_error {
	const char *error; /* may be NULL */
	enum op_outcome outcome;
	int64_t n;
};

/* The last element counts all errors that have no element of their own. */
struct op_errors {
	struct op_error v[CHART_ERRORS_MAX + 1];
	size_t n;
};

static void op_errors__add(struct op_errors *r, const struct history_op *o)
{
	size_t i = 0;

	while (i < r->n && i < CHART_ERRORS_MAX &&
	       (r->v[i].error != o->error || r->v[i].outcome != o->outcome))
		i++;
	if (i == r->n) {
		r->v[i] = (struct op_error){.error = o->error, .outcome = o->outcome};
		if (i == CHART_ERRORS_MAX)
			r->v[i].error = "(other errors)";
		r->n++;
	}
	r->v[i].n++;
}

static int op_error__compare(const void *x, const void *y)
{
	return -CMP(((const struct op_error *)x)->n, ((const struct op_error *)y)->n);
}

static json_t *op_errors__json(struct op_errors *r)
{
	json_t *out = json_array();

	qsort(r->v, r->n, sizeof(r->v[0]), op_error__compare);
	for (size_t i = 0; i < r->n; i++)
		json_array_append_new(
			out, json_pack("{s:s, s:s?, s:I}", "outcome",
				       r->v[i].outcome == OP_FAIL ? "failed" : "unknown", "error",
				       r->v[i].error, "count", (json_int_t)r->v[i].n));
	return out;
}

enum { B_ACKED, B_FAILED, B_UNKNOWN, B_LOST, B_STALE, B_DECLINED, B_COUNT };
static const char *const bin_names[B_COUNT] = {"acked", "failed", "unknown",
					       "lost",	"stale",  "declined"};

/* A shorter time without a success, or one with a single failure, is left to the bars. */
#define OUTAGE_MIN_NS (500 * NS_PER_MS)

static void add_outage(json_t *out, int64_t success_ns, int64_t from_ns, int64_t to_ns,
		       int64_t failed)
{
	if (failed > 1 && to_ns - from_ns >= OUTAGE_MIN_NS &&
	    json_array_size(out) < CHART_POINTS_MAX)
		json_array_append_new(out, json_pack("[ooo]", chart__us(from_ns), chart__us(to_ns),
						     chart__us(to_ns - success_ns)));
}

/*
 * Clients that wait for their timeouts complete few requests, so the bars of a total outage are
 * nearly empty. An outage starts when its first failed request was due.
 */
static json_t *outages_json(const struct analysis *an, int node)
{
	int64_t success_ns = 0, from_ns = 0, last_ns = 0, failed = 0;
	json_t *out = json_array();

	for (size_t i = 0; i < an->h->n_ops; i++) {
		const struct history_op o = history__op(an->h, i);

		if (o.node != node || o.kind == OP_READ)
			continue;
		last_ns = o.return_ns;
		if (!request__has_failed(an->outcomes.result[i])) {
			add_outage(out, success_ns, from_ns, last_ns, failed);
			success_ns = last_ns;
			failed = 0;
		} else if (!failed++) {
			const int64_t start_ns = an->h->workloads[o.workload].active.start_ns;

			/* The time before the load began is not a gap. */
			if (success_ns < start_ns && start_ns <= o.scheduled_ns)
				success_ns = start_ns;
			from_ns = o.scheduled_ns > success_ns ? o.scheduled_ns : success_ns;
		}
	}
	add_outage(out, success_ns, from_ns, last_ns, failed);
	return out;
}

static json_t *node_ops(const struct analysis *an, const struct chart_axis *a, int node)
{
	const struct history *h = an->h;
	static const int of_outcome[] = {
		[OP_OK] = B_ACKED, [OP_FAIL] = B_FAILED, [OP_UNKNOWN] = B_UNKNOWN};
	int64_t reads = 0;
	struct chart_points lost = chart_points__init(a);
	struct chart_points stale = chart_points__init(a);
	int64_t *b[B_COUNT];
	struct op_errors errors = {0};
	json_t *out = json_object();

	for (int i = 0; i < B_COUNT; i++)
		b[i] = chart_values__new(a);
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op op = history__op(h, i), *o = &op;
		size_t bin = chart_axis__bin(a, o->return_ns);

		if (o->node != node)
			continue;
		if (o->kind != OP_READ)
			b[of_outcome[o->outcome]][bin]++;
		else
			reads++;
		if (o->kind != OP_READ && o->outcome != OP_OK)
			op_errors__add(&errors, o);
		if (o->kind != OP_READ && o->outcome == OP_FAIL &&
		    !request__has_failed(an->outcomes.result[i]))
			b[B_DECLINED][bin]++;
		if (an->writes.op_lost[i]) {
			b[B_LOST][bin]++;
			chart_points__add(&lost, o->return_ns, 1);
		}
		if (an->writes.op_stale[i]) {
			b[B_STALE][bin]++;
			chart_points__add(&stale, o->return_ns, 1);
		}
	}
	json_object_set_new(out, "node", json_string(history__node(h, node)));
	for (int i = 0; i < B_COUNT; i++)
		set_counts(b[i], a, out, bin_names[i]);
	json_object_set_new(out, "errors", op_errors__json(&errors));
	json_object_set_new(out, "outages", outages_json(an, node));
	json_object_set_new(out, "reads_total", json_integer(reads));
	json_object_set_new(out, "lost_points", chart_points__finish(&lost));
	json_object_set_new(out, "stale_points", chart_points__finish(&stale));
	return out;
}

static bool has_clients(const struct history *h, int node)
{
	for (size_t w = 0; w < h->n_workloads; w++)
		for (size_t i = 0; i < h->workloads[w].nodes.n; i++)
			if (h->workloads[w].nodes.v[i] == node)
				return true;
	return false;
}

static json_t *ops_json(const struct analysis *an, const struct chart_axis *a)
{
	const struct history *h = an->h;
	json_t *nodes = json_array();
	bool checked = false;

	for (size_t n = 0; n < h->nodes.n; n++)
		if (has_clients(h, (int)n))
			json_array_append_new(nodes, node_ops(an, a, (int)n));
	for (size_t w = 0; w < h->n_workloads; w++)
		checked |= strcmp(h->workloads[w].check, "none") != 0;
	return json_pack("{s:o, s:b, s:o}", "bin_us", chart__us(a->bin_ns), "checked", checked,
			 "nodes", nodes);
}

/* ---- latency ---- */

/* Response and service times of the operations that succeeded in one bin. */
struct bin_latencies {
	struct hist response, service;
};

static void bin_latencies__flush(struct bin_latencies *l, json_t *const *arrays)
{
	struct hist *both[] = {&l->response, &l->service};

	for (size_t k = 0; k < 2; k++) {
		struct hist *x = both[k];

		json_array_append_new(arrays[3 * k],
				      x->n ? chart__us(hist__quantile(x, 0.5)) : json_null());
		json_array_append_new(arrays[3 * k + 1],
				      x->n ? chart__us(hist__quantile(x, 0.99)) : json_null());
		json_array_append_new(arrays[3 * k + 2], x->n ? chart__us(x->max) : json_null());
		if (x->n)
			*x = (struct hist){0};
	}
}

static void bin_latencies__add(struct bin_latencies *l, const struct history_op *o)
{
	hist__add(&l->response, o->return_ns - o->scheduled_ns);
	if (history_op__service_time(o) != HISTORY_NONE)
		hist__add(&l->service, history_op__service_time(o));
}

static json_t *latency_json(const struct history *h, const struct chart_axis *a)
{
	static const char *const names[6] = {"p50_us",	       "p99_us",	 "max_us",
					     "service_p50_us", "service_p99_us", "service_max_us"};
	_cleanup_free_ struct bin_latencies *l = xcalloc(1, sizeof(*l));
	_cleanup_free_ struct bin_latencies *all = xcalloc(1, sizeof(*all));
	json_t *out = json_object(), *overall = json_object(), *arrays[6], *totals[6];
	size_t i = 0;

	json_object_set_new(out, "bin_us", chart__us(a->bin_ns));
	json_object_set_new(out, "overall", overall);
	for (int k = 0; k < 6; k++) {
		arrays[k] = json_array();
		totals[k] = json_array();
		json_object_set_new(out, names[k], arrays[k]);
		json_object_set_new(overall, names[k], totals[k]);
	}
	/* Operations are sorted by return time, so those of a bin are adjacent. */
	for (size_t bin = 0; bin < a->n_bins; bin++) {
		for (; i < h->n_ops; i++) {
			const struct history_op o = history__op(h, i);

			if (chart_axis__bin(a, o.return_ns) != bin)
				break;
			if (o.outcome != OP_OK)
				continue;
			bin_latencies__add(l, &o);
			bin_latencies__add(all, &o);
		}
		bin_latencies__flush(l, arrays);
	}
	bin_latencies__flush(all, totals);
	return out;
}

/* ---- traffic ---- */

static json_t *traffic_json(const struct history *h, const struct chart_axis *a)
{
	json_t *nodes = json_array();
	size_t i = 0;

	while (i < h->n_traffic) {
		int64_t *packets = chart_values__new(a), *dropped = chart_values__new(a),
			*syn = chart_values__new(a);
		int node = h->traffic[i].node;
		json_t *out = json_object();

		for (; i < h->n_traffic && h->traffic[i].node == node; i++) {
			const struct history_traffic *t = &h->traffic[i];
			/* Use the middle of the bin, because the sampler may be a little late. */
			size_t bin = chart_axis__bin(a, t->t_ns - t->bin_ns / 2);

			if (t->t_ns <= a->from_ns)
				continue;
			packets[bin] +=
				t->counts[TRAFFIC_RX_PACKETS] + t->counts[TRAFFIC_TX_PACKETS];
			dropped[bin] += t->counts[TRAFFIC_DROPPED];
			syn[bin] += t->counts[TRAFFIC_TX_SYN];
		}
		json_object_set_new(out, "node", json_string(history__node(h, node)));
		set_counts(packets, a, out, "packets");
		set_counts(dropped, a, out, "dropped");
		set_counts(syn, a, out, "syn");
		json_array_append_new(nodes, out);
	}
	return json_pack("{s:o, s:o}", "bin_us", chart__us(a->bin_ns), "nodes", nodes);
}

/*
 * ---- groups (chart.h) ----
 *
 * Only the busiest services, ports and reasons are drawn, each in its own row.
 */

/* ---- attempts ---- */

static void add_attempts(const struct history *h, const struct chart_axis *a, json_t *out)
{
	json_t *group = chart_group__new(
		"attempts", "Attempts by workload",
		"An operation may take several attempts; retries are stacked on top of first attempts. Below the line: attempts that opened a new connection.");
	bool retried = false, connected = false;

	for (size_t i = 0; i < h->n_attempts; i++) {
		struct history_op t;

		if (!history__attempt(h, i, &t))
			continue;
		retried |= t.attempt > 0;
		connected |= t.new_conn;
	}
	for (size_t w = 0; (retried || connected) && w < h->n_workloads; w++) {
		int64_t *first = chart_values__new(a), *retries = chart_values__new(a),
			*conn = chart_values__new(a);
		json_t *row =
			chart_row__new(a, "bars", h->workloads[w].name, h->workloads[w].retry);
		int64_t n;

		for (size_t i = 0; i < h->n_attempts; i++) {
			struct history_op t;

			if (!history__attempt(h, i, &t) || t.workload != (int)w)
				continue;
			(t.attempt ? retries : first)[chart_axis__bin(a, t.invoke_ns)]++;
			conn[chart_axis__bin(a, t.invoke_ns)] += t.new_conn;
		}
		n = chart_row__add_series(row, a, "first attempts", "first_attempt", "up", first);
		chart_row__add_series(row, a, "retries", "retry", "up", retries);
		chart_row__add_series(row, a, "new connections", "syn", "down", conn);
		chart_group__add_row(group, row, n > 0);
	}
	chart_groups__add(out, group);
}

/* ---- in-sync replicas ---- */

/* The row of the node of sample *@i, which is advanced past its samples. */
static void add_in_sync_row(const struct history *h, const struct chart_axis *a, size_t *i,
			    json_t *group)
{
	const struct history_role *first = &h->roles[*i], *previous = first;
	json_t *row = chart_row__new(a, "gauge", history__node(h, first->node),
				     h->resources[first->resource].name);
	int64_t *in_sync = chart_values__new(a);

	for (; *i < h->n_roles; ++*i) {
		const struct history_role *x = &h->roles[*i];

		if (x->resource != first->resource || x->node != first->node)
			break;
		/* Samples may be further apart than bins. */
		for (size_t bin = chart_axis__bin(a, (previous->claim ? previous : x)->recv_ns);
		     x->claim && bin <= chart_axis__bin(a, x->recv_ns); bin++)
			in_sync[bin] = x->in_sync;
		previous = x;
	}
	chart_group__add_row(
		group, row,
		chart_row__add_series(row, a, "replicas in sync", "gauge", "up", in_sync) > 0);
}

static void add_in_sync(const struct history *h, const struct chart_axis *a, json_t *out)
{
	json_t *group = chart_group__new(
		"in_sync", "In-sync replicas",
		"The replicas that a node counts as in sync, including itself, while it claims to be the leader.");

	for (size_t i = 0; i < h->n_roles;)
		add_in_sync_row(h, a, &i, group);
	chart_groups__add(out, group);
}

/* ---- health probes ---- */

static void add_probes(const struct history *h, const struct chart_axis *a, json_t *out)
{
	json_t *group = chart_group__new("probes", "Health probes and invariants",
					 "The results of each probe. Below the line: failures.");
	size_t i = 0;

	for (size_t p = 0; p < h->n_probes && p < CHART_ROWS_MAX; p++) {
		int64_t *passed = chart_values__new(a), *failed = chart_values__new(a);
		json_t *row = chart_row__new(a, "bars", h->probes[p].name, NULL);
		const size_t first = i;

		for (; i < h->n_probe_results && h->probe_results[i].probe == (int)p; i++) {
			const struct history_probe_result *x = &h->probe_results[i];

			(x->cause == CAUSE_NONE ? passed : failed)[chart_axis__bin(a, x->t_ns)]++;
		}
		chart_row__add_series(row, a, "successful", "acked", "up", passed);
		chart_row__add_series(row, a, "failed", "failed", "down", failed);
		chart_group__add_row(group, row, i > first);
	}
	chart_groups__add(out, group);
}

/* ---- services ---- */

static void service__label(const struct history *h, const struct service_bins *s, char *buf,
			   size_t size, const char **ret_sub)
{
	const struct history_bins *b = &h->bins[s->first];
	static const char *const protos[] = {[1] = "icmp", [6] = "tcp", [17] = "udp"};

	*ret_sub = b->proto >= 0 && b->proto < (int)ARRAY_SIZE(protos) ? protos[b->proto] : NULL;
	if (b->port)
		snprintf(buf, size, "%s:%d", history__node(h, b->server), b->port);
	else if (b->proto == 6 || b->proto == 17)
		snprintf(buf, size, "%s, other ports", history__node(h, b->server));
	else if (*ret_sub)
		snprintf(buf, size, "%s", history__node(h, b->server));
	else
		snprintf(buf, size, "%s, protocol %d", history__node(h, b->server), b->proto);
}

/* Add the service's @counter to @v. */
static void service__sum(const struct history *h, const struct service_bins *s,
			 const struct chart_axis *a, enum bins_count counter, int64_t *v)
{
	for (size_t i = s->first; counter < BINS_COUNT && i < s->last; i++) {
		const struct history_bins *b = &h->bins[i];

		for (size_t k = 0; b->counts[counter] && k < b->n; k++)
			v[chart_axis__bin(a, bins__middle(b, k))] += b->counts[counter][k];
	}
}

/* In a row of bars, the sum of two counters. In a row of means, the first divided by the second. */
struct series_spec {
	const char *name, *style, *direction;
	enum bins_count first_counter, second_counter; /* the second may be BINS_COUNT */
};

/* Returns false if nothing was counted. A row of means then omits the series. */
static bool series__add(const struct history *h, const struct service_bins *s,
			const struct chart_axis *a, const struct series_spec *x, bool means,
			json_t *row)
{
	int64_t *v = chart_values__new(a);
	_cleanup_free_ int64_t *n = chart_values__new(a);
	bool any = false;

	service__sum(h, s, a, x->first_counter, v);
	service__sum(h, s, a, x->second_counter, means ? n : v);
	for (size_t i = 0; i < a->n_bins; i++) {
		any |= (means ? n : v)[i] > 0;
		if (means)
			v[i] = n[i] ? v[i] / n[i] : HISTORY_NONE;
	}
	if (any || !means)
		chart_row__add_series(row, a, x->name, x->style, x->direction, v);
	else
		free(v);
	return any;
}

static const struct {
	const char *id, *title, *description, *kind;
	struct series_spec series[3];
} service_groups[] = {
	{"connections",
	 "Connection attempts by service",
	 "SYN packets to each service. A SYN is retransmitted if the first one got no reply. Below the line: RSTs, with which either side refused or aborted a connection.",
	 "bars",
	 {{"new SYN", "syn", "up", BINS_SYN, BINS_COUNT},
	  {"retransmitted SYN", "syn_retransmit", "up", BINS_SYN_RETRANSMITS, BINS_COUNT},
	  {"RST", "rst", "down", BINS_RST, BINS_REPLY_RST}}},
	{"retransmits",
	 "Drops and TCP retransmits by service",
	 "TCP segments that either end retransmitted because they were not acknowledged. "
	 "Below the line: packets that the faults dropped.",
	 "bars",
	 {{"retransmits", "retransmit", "up", BINS_RETRANSMITS, BINS_REPLY_RETRANSMITS},
	  {"dropped by faults", "dropped", "down", BINS_DROPPED, BINS_COUNT}}},
	{"timing",
	 "Connect time, time to first byte and RTT by service",
	 "The mean of each bin, on a logarithmic scale. Connect time runs from the first SYN to the SYN-ACK, and time to first byte from the first SYN to the server's first payload. RTT is TCP's smoothed round-trip time.",
	 "log",
	 {{"TTFB", "one", "up", BINS_FIRST_BYTE_US, BINS_FIRST_BYTE_N},
	  {"connect", "two", "up", BINS_CONNECT_US, BINS_CONNECT_N},
	  {"RTT", "three", "up", BINS_RTT_US, BINS_RTT_N}}},
};

static void add_services(const struct history *h, const struct chart_axis *axis, json_t *out)
{
	_cleanup_free_ struct service_bins *v = NULL;
	size_t n = services__find(h, BINS_REPLY_PACKETS, CHART_ROWS_MAX, &v);
	struct chart_axis a = *axis;

	if (n)
		chart_axis__align(&a, h->bins[0].bin_ns);
	for (size_t g = 0; g < ARRAY_SIZE(service_groups); g++) {
		const typeof(service_groups[0]) *x = &service_groups[g];
		json_t *group = chart_group__new(x->id, x->title, x->description);

		for (size_t i = 0; i < n; i++) {
			const char *sub;
			char label[300];
			json_t *row;
			bool any = false;

			service__label(h, &v[i], label, sizeof(label), &sub);
			row = chart_row__new(&a, x->kind, label, sub);
			for (size_t k = 0; k < ARRAY_SIZE(x->series) && x->series[k].name; k++)
				any |= series__add(h, &v[i], &a, &x->series[k],
						   !strcmp(x->kind, "log"), row);
			chart_group__add_row(group, row, any);
		}
		chart_groups__add(out, group);
	}
}

/* ---- accept queues ---- */

/* Add the samples [from, to) of one listening socket. A value is valid until the next sample. */
static void add_queue_row(const struct history *h, const struct chart_axis *a, size_t from,
			  size_t to, json_t *group)
{
	struct chart_points over = chart_points__init(a);
	int64_t *v = chart_values__new(a), limit = 0, level = 0, last_overflows = HISTORY_NONE;
	size_t bin = 0;
	char label[300];
	json_t *row;

	for (size_t i = from; i < to; i++) {
		const struct history_listen *l = &h->listens[i];
		size_t at = chart_axis__bin(a, l->t_ns);

		for (; bin < at; bin++)
			v[bin] = v[bin] > level ? v[bin] : level;
		level = l->queue;
		v[at] = v[at] > level ? v[at] : level;
		limit = l->backlog > limit ? l->backlog : limit;
		if (l->overflows != HISTORY_NONE && last_overflows != HISTORY_NONE &&
		    l->overflows > last_overflows)
			chart_points__add(&over, l->t_ns, l->overflows - last_overflows);
		last_overflows = l->overflows != HISTORY_NONE ? l->overflows : last_overflows;
	}
	for (; bin < a->n_bins; bin++)
		v[bin] = v[bin] > level ? v[bin] : level;
	snprintf(label, sizeof(label), "%s:%d", history__node(h, h->listens[from].node),
		 h->listens[from].port);
	row = chart_row__new(a, "gauge", label, "accept queue");
	if (limit)
		json_object_set_new(row, "limit", json_integer(limit));
	chart_row__add_series(row, a, "queued", "gauge", "up", v);
	json_array_append_new(json_object_get(row, "points"),
			      json_pack("{s:s, s:s, s:o}", "name", "overflows", "style", "limit",
					"at", chart_points__finish(&over)));
	chart_group__add_row(group, row, true);
}

static void add_queues(const struct history *h, const struct chart_axis *a, json_t *out)
{
	json_t *group = chart_group__new(
		"queues", "Accept queues",
		"Connections that the kernel has established and the server has not accepted yet. "
		"The dashed line is the backlog. The ticks below are overflows: the queue was full and connections were dropped.");
	size_t rows = 0;

	for (size_t i = 0, next; i < h->n_listens; i = next) {
		for (next = i + 1; next < h->n_listens &&
				   h->listens[next].node == h->listens[i].node &&
				   h->listens[next].port == h->listens[i].port;)
			next++;
		if (rows++ < CHART_ROWS_MAX)
			add_queue_row(h, a, i, next, group);
	}
	chart_groups__add(out, group);
}

/* ---- the kernel's own drops and resets ---- */

struct reason_total {
	const char *name; /* interned by the history */
	int64_t packets;
};

static int reason__compare(const void *x, const void *y)
{
	const struct reason_total *a = x, *b = y;

	return CMP(b->packets, a->packets) ?: strcmp(a->name, b->name);
}

static size_t reasons__sum(const struct history_reason_count *of, size_t n_of,
			   struct reason_total *v, size_t max)
{
	size_t n = 0;

	for (size_t i = 0; i < n_of; i++) {
		size_t k = 0;

		while (k < n && v[k].name != of[i].reason)
			k++;
		if (k == max)
			continue;
		if (k == n)
			v[n++] = (struct reason_total){.name = of[i].reason};
		v[k].packets += of[i].packets;
	}
	qsort(v, n, sizeof(*v), reason__compare);
	return n;
}

/* Distribute @n evenly over the bins of [from, to], preserving the sum. */
static void spread(const struct chart_axis *a, int64_t from_ns, int64_t to_ns, int64_t n,
		   int64_t *v)
{
	size_t first = chart_axis__bin(a, from_ns == HISTORY_NONE ? to_ns : from_ns);
	size_t last = chart_axis__bin(a, to_ns), bins, rest;

	first = first <= last ? first : last;
	bins = last - first + 1;
	rest = (size_t)(n % (int64_t)bins);
	for (size_t i = 0; i < bins; i++)
		v[first + i] += n / (int64_t)bins + (i * rest % bins < rest);
}

static void add_reasons(const struct history_reason_count *of, size_t n_of,
			const struct chart_axis *a, json_t *group, json_t *out)
{
	struct reason_total v[4 * CHART_ROWS_MAX];
	size_t n = reasons__sum(of, n_of, v, ARRAY_SIZE(v));

	for (size_t r = 0; r < n && r < CHART_ROWS_MAX; r++) {
		json_t *row = chart_row__new(a, "bars", v[r].name, NULL);
		int64_t *bins = chart_values__new(a);

		for (size_t i = 0; i < n_of; i++)
			if (of[i].reason == v[r].name)
				spread(a, of[i].from_ns, of[i].t_ns, of[i].packets, bins);
		chart_group__add_row(group, row,
				     chart_row__add_series(row, a, "packets", "plain", "up", bins) >
					     0);
	}
	chart_groups__add(out, group);
}

static void add_kernel_counters(const struct history *h, const struct chart_axis *a, json_t *out)
{
	add_reasons(
		h->drops, h->n_drops, a,
		chart_group__new(
			"drops", "Kernel packet drops by reason",
			"Packets that the kernel dropped, by skb_drop_reason. "
			"Each count is spread over the time since the previous count. Packets that a fault dropped or delayed may also be counted here, as TC_INGRESS or TC_EGRESS."),
		out);
	add_reasons(
		h->resets, h->n_resets, a,
		chart_group__new(
			"resets", "TCP resets by reason",
			"RST packets that the kernel sent, by sk_rst_reason. "
			"Each count is spread over the time since the previous count. "
			"NO_SOCKET: no process listened on the port, or the connection had ended. RST packets that a fault sent are not counted."),
		out);
}

static json_t *groups_json(const struct history *h, const struct chart_axis *a)
{
	json_t *out = json_array();

	add_in_sync(h, a, out);
	add_attempts(h, a, out);
	add_probes(h, a, out);
	add_services(h, a, out);
	add_queues(h, a, out);
	add_kernel_counters(h, a, out);
	add_vrrp(h, a, out);
	return out;
}

/*
 * ---- polar histograms of arrivals ----
 *
 *   phase [{metric, service, workload (as in the summary, or null), period_us, r, from_us, to_us,
 *           sectors [count]}]
 * There is one plot for each metric of the summary's herd with a synchrony period and an R of at
 * least PHASE_R_MIN. An arrival at time t in [from, to] counts in the sector
 * floor(n * ((t - from) mod period) / period). There are at most as many sectors as the record has
 * bins in a period, because narrower ones could be empty through aliasing.
 */

#define PHASE_R_MIN 0.2
#define PHASE_SECTORS_MAX 48

struct phase_histogram {
	int64_t from_ns, to_ns, period_ns;
	int64_t v[PHASE_SECTORS_MAX];
	size_t n;
};

static void phase__add(struct phase_histogram *p, int64_t t_ns, int64_t n)
{
	size_t i;

	if (t_ns < p->from_ns || t_ns > p->to_ns)
		return;
	i = (size_t)((double)((t_ns - p->from_ns) % p->period_ns) / (double)p->period_ns *
		     (double)p->n);
	p->v[i < p->n ? i : p->n - 1] += n;
}

/* True if metric @m includes the bins @b. A metric without a service includes all. */
static bool metric_includes(const struct history *h, const struct history_bins *b, const json_t *m)
{
	const char *service = json__text(m, "service", NULL);
	_cleanup_free_ char *name = service ? bins__service_name(h, b) : NULL;

	return !service || !strcmp(service, name);
}

static bool is_syn(const json_t *m)
{
	return !strcmp(json__text(m, "metric", NULL), "syn");
}

/* Attempts have exact times. Packets are assigned to the middle of their bin. */
static void phase__count(struct phase_histogram *p, const struct history *h, const json_t *m)
{
	const char *workload = json__text(m, "workload", NULL);

	for (size_t i = 0; !is_syn(m) && i < h->n_attempts; i++) {
		struct history_op a;

		if (history__attempt(h, i, &a) &&
		    (!workload || !strcmp(workload, h->workloads[a.workload].name)))
			phase__add(p, a.invoke_ns, 1);
	}
	for (size_t i = 0; is_syn(m) && i < h->n_bins; i++) {
		const struct history_bins *b = &h->bins[i];

		if (!b->counts[BINS_SYN] || !metric_includes(h, b, m))
			continue;
		for (size_t k = 0; k < b->n; k++)
			phase__add(p, bins__middle(b, k), b->counts[BINS_SYN][k]);
	}
}

static json_t *phase__json(const struct phase_histogram *p, const json_t *m, double r)
{
	json_t *sectors = json_array();
	int64_t total = 0;

	for (size_t i = 0; i < p->n; i++) {
		json_array_append_new(sectors, json_integer(p->v[i]));
		total += p->v[i];
	}
	if (!total) {
		json_decref(sectors);
		return NULL;
	}
	return json_pack("{s:s, s:s?, s:s?, s:o, s:f, s:o, s:o, s:o}", "metric",
			 json__text(m, "metric", NULL), "service", json__text(m, "service", NULL),
			 "workload", json__text(m, "workload", NULL), "period_us",
			 chart__us(p->period_ns), "r", r, "from_us", chart__us(p->from_ns), "to_us",
			 chart__us(p->to_ns), "sectors", sectors);
}

/* The window runs from the first fault to the end of the heal window. */
static void phase__window(struct phase_histogram *p, const struct analysis *an, const json_t *herd)
{
	const json_t *w = json_object_get(herd, "windows");
	const json_t *fault = json_object_get(w, "fault_s"), *heal = json_object_get(w, "heal_s");

	p->from_ns = an->timing.first_fault_ns == HISTORY_NONE ? 0 : an->timing.first_fault_ns;
	p->to_ns = an->timing.end_ns;
	if (json_array_size(fault) == 2)
		p->from_ns = (int64_t)(json_number_value(json_array_get(fault, 0)) * NS_PER_S);
	if (json_array_size(heal) == 2)
		p->to_ns = (int64_t)(json_number_value(json_array_get(heal, 1)) * NS_PER_S);
}

/* At most as many sectors as a period has bins. */
static void phase__sectors(struct phase_histogram *p, const struct history *h, const json_t *m)
{
	int64_t unit = NS_PER_MS;

	for (size_t i = 0; is_syn(m) && i < h->n_bins; i++)
		if (metric_includes(h, &h->bins[i], m) && h->bins[i].bin_ns > unit)
			unit = h->bins[i].bin_ns;
	p->n = p->period_ns / unit > PHASE_SECTORS_MAX ? PHASE_SECTORS_MAX
						       : (size_t)(p->period_ns / unit);
	p->n = p->n < 1 ? 1 : p->n;
}

static json_t *arrival_histograms_json(const struct analysis *an, const json_t *summary)
{
	const json_t *herd = json_object_get(summary, "herd"), *m;
	json_t *out = json_array();
	size_t i;

	json_array_foreach(json_object_get(herd, "metrics"), i, m) {
		double s = json_number_value(json_object_get(m, "synchrony_period_s"));
		double r = json_number_value(json_object_get(m, "synchrony_r"));
		struct phase_histogram p = {0};
		json_t *plot;

		if (!json__text(m, "metric", NULL) || !(s >= 0.001 && s <= 86400) ||
		    !(r >= PHASE_R_MIN))
			continue;
		p.period_ns = (int64_t)(s * NS_PER_S);
		phase__window(&p, an, herd);
		phase__sectors(&p, an->h, m);
		phase__count(&p, an->h, m);
		plot = phase__json(&p, m, r);
		if (plot)
			json_array_append_new(out, plot);
	}
	return out;
}

json_t *report__lanes(const struct history *h, const json_t *summary)
{
	_cleanup_(analysis__free) struct analysis an = {.h = h};
	struct chart_axis a, t;

	analysis__start(h, &an);
	chart_axis__init(&a, h);
	t = a;
	chart_axis__align(&t, h->traffic_bin_ns);
	return json_pack(
		"{s:i, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o}",
		"version", 1, "logs", logs__json(h, &a, an.timing.first_fault_ns), "from_us",
		chart__us(a.from_ns), "to_us", chart__us(a.to_ns), "run", run_json(h), "hosts",
		hosts_json(h), "phases", phases_json(h), "faults", faults_json(h, &a), "roles",
		roles_json(&an, &a), "ops", ops_json(&an, &a), "latency", latency_json(h, &a),
		"traffic", traffic_json(h, &t), "edges", edges_json(h), "notes", notes_json(h),
		"groups", groups_json(h, &a), "phase", arrival_histograms_json(&an, summary));
}

void report__add_arrival_histograms(const struct history *h, const json_t *summary, json_t *lanes)
{
	_cleanup_(analysis__free) struct analysis an = {.h = h};

	timing__compute(h, &an.timing);
	json_object_set_new(lanes, "phase", arrival_histograms_json(&an, summary));
}
