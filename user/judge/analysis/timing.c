// SPDX-License-Identifier: GPL-2.0-only
/* timing.c: derives the fault windows and the sides of partitions from the record. */
#include "judge/analysis/timing.h"
#include "judge/analysis/intervals.h"
#include "lib/array.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "lib/text.h"
#include "record/impairment.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* The timeline ends when the final reads start, or else with the run or the record. */
int64_t timing__end(const struct history *h)
{
	static const char *const phases[] = {"final", "end"};

	for (size_t k = 0; k < ARRAY_SIZE(phases); k++)
		for (size_t i = 0; i < h->n_phases; i++)
			if (!strcmp(h->phases[i].phase, phases[k]))
				return h->phases[i].t_ns > 0 ? h->phases[i].t_ns : 0;
	return h->last_ns > 0 ? h->last_ns : 0;
}

/*
 * Returns by how much the timestamps of any two hosts may differ for the same instant, up to a limit.
 * Without one, bad clocks would let a fault excuse the errors of the whole run.
 */
static int64_t clock_skew(const struct history *h)
{
	int64_t first = 0, second = 0;

	for (size_t i = 0; i < h->n_hosts; i++) {
		const int64_t error_ns = h->hosts[i].error_ns;

		second = CLAMP(error_ns, second, first);
		first = error_ns > first ? error_ns : first;
	}
	return CLAMP(first + second, 0, TOLERANCE_MAX_NS);
}

/*
 * Returns when any fault, or any partition, was active, and @margin_ns before and after. @ret_end_ns is
 * HISTORY_NONE if one of them was never cleared.
 */
static struct windows active_windows(const struct history *h, bool partitions, int64_t margin_ns,
				     int64_t *ret_start_ns, int64_t *ret_end_ns)
{
	struct windows w = {0};
	bool ended = true;

	for (size_t i = 0; i < h->n_faults; i++) {
		const struct history_fault *f = &h->faults[i];

		if (partitions && !f->partition)
			continue;
		for (size_t k = 0; k < f->actual.n; k++) {
			struct window x = f->actual.v[k];

			x.start_ns -= CLAMP(x.start_ns, 0, margin_ns);
			x.end_ns += margin_ns;
			*ARRAY_ADD(w.v, w.n) = x;
		}
		ended &= !f->uncleared && !(f->permanent && f->actual.n);
	}
	windows__merge(&w);
	*ret_start_ns = w.n ? w.v[0].start_ns : HISTORY_NONE;
	*ret_end_ns = w.n && ended ? w.v[w.n - 1].end_ns : HISTORY_NONE;
	return w;
}

/* Returns whether another fault lies within the window @w of @f. Without @outage, it may begin together with @f. */
static bool is_background(const struct history *h, const struct history_fault *f, struct window w,
			  bool outage)
{
	const int64_t from_ns = outage ? w.start_ns : w.start_ns - SIMULTANEOUS_NS;

	if (!outage && history_fault__is_outage(f))
		return false;
	for (const struct history_fault *g = h->faults; g < h->faults + h->n_faults; g++) {
		size_t k = windows__after(&g->actual, w.start_ns);
		bool simultaneous;

		k += k < g->actual.n && g->actual.v[k].start_ns <= from_ns;
		if (k == g->actual.n)
			continue;
		/* Faults that begin together and end within a second of each other act as one. */
		simultaneous = g->actual.v[k].start_ns < w.start_ns + SIMULTANEOUS_NS;
		if (g->actual.v[k].end_ns + (simultaneous ? NS_PER_S : 0) < w.end_ns)
			return true;
	}
	return false;
}

/* With @outage, partitions and faults on processes may be background too, and only the further heals are added. */
static void find_inner_heals(const struct history *h, struct timing *t, bool outage)
{
	const size_t n_known = t->n_inner_heals;
	_cleanup_(cleanup_windows) struct windows others = {0};

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		for (size_t k = 0; k < f->actual.n; k++)
			if (!is_background(h, f, f->actual.v[k], outage))
				*ARRAY_ADD(others.v, others.n) = f->actual.v[k];
	windows__merge(&others);
	for (size_t i = 0; i < others.n; i++) {
		const int64_t heal_ns = others.v[i].end_ns;
		const size_t k = windows__after(&t->faults, heal_ns);
		int64_t next_ns = i + 1 < others.n ? others.v[i + 1].start_ns : INT64_MAX;
		const size_t known =
			LOWER_BOUND(n_known, j, t->inner_heals[j].after.start_ns < heal_ns);
		struct window before;

		if (known < n_known && t->inner_heals[known].after.start_ns == heal_ns)
			continue;
		if (k == t->faults.n || t->faults.v[k].start_ns >= heal_ns || heal_ns >= t->end_ns)
			continue;
		if (k + 1 < t->faults.n && t->faults.v[k + 1].start_ns < next_ns)
			next_ns = t->faults.v[k + 1].start_ns;
		before.start_ns = t->faults.v[k].start_ns;
		before.end_ns = others.v[windows__after(&others, before.start_ns)].start_ns;
		*ARRAY_ADD(t->inner_heals, t->n_inner_heals) = (struct inner_heal){
			before,
			{heal_ns, next_ns},
			t->faults.v[k].end_ns,
			outage,
			timing__is_mild(h, (struct window){heal_ns + SIMULTANEOUS_NS,
							   heal_ns + SIMULTANEOUS_NS + 1})};
	}
	if (!outage) {
		t->foreground = others;
		others = (struct windows){0};
	}
}

ORDER_BY(by_start, struct window, start_ns);

/* Returns when faults in the foreground were active, with the pauses that are too short. */
static struct windows busy_windows(const struct timing *t)
{
	struct windows busy = {0};

	for (const struct window *w = t->foreground.v; w && w < t->foreground.v + t->foreground.n;
	     w++)
		if (busy.n && w->start_ns - busy.v[busy.n - 1].end_ns < ADJACENT_NS)
			busy.v[busy.n - 1].end_ns = w->end_ns;
		else
			*ARRAY_ADD(busy.v, busy.n) = *w;
	return busy;
}

bool timing__is_mild(const struct history *h, struct window w)
{
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		if (!f->mild && windows__overlap(&f->actual, w))
			return false;
	return true;
}

bool timing__has_onset(const struct timing *t, struct window w)
{
	for (size_t i = 0; i < t->onsets.n; i++)
		if (window__length(window__intersect(t->onsets.v[i], w)) > SIMULTANEOUS_NS)
			return true;
	return false;
}

static void add_overlapped_heal(const struct history *h, struct timing *t, bool mild,
				const struct windows *busy, struct window until_repeat)
{
	const size_t k = windows__after(busy, until_repeat.start_ns + SIMULTANEOUS_NS);
	struct window w = {until_repeat.start_ns + SIMULTANEOUS_NS};

	if (k == busy->n || busy->v[k].start_ns > w.start_ns || w.start_ns >= t->end_ns)
		return;
	w.end_ns = busy->v[k].end_ns;
	if (!mild && timing__is_mild(h, w))
		w.end_ns = k + 1 < busy->n ? busy->v[k + 1].start_ns : HISTORY_T_MAX;
	w = window__intersect(until_repeat, (struct window){0, w.end_ns});
	if (window__length(w) > SIMULTANEOUS_NS && !(mild && timing__has_onset(t, w)))
		*ARRAY_ADD(t->overlapped_heals.v, t->overlapped_heals.n) = w;
}

static void find_overlapped_heals(const struct history *h, struct timing *t)
{
	_cleanup_(cleanup_windows) struct windows busy = busy_windows(t);
	struct windows *heals = &t->overlapped_heals;

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		for (size_t k = 0; k < f->actual.n; k++) {
			const int64_t repeat_ns =
				k + 1 < f->actual.n ? f->actual.v[k + 1].start_ns : INT64_MAX;

			add_overlapped_heal(h, t, f->mild, &busy,
					    (struct window){f->actual.v[k].end_ns, repeat_ns});
		}
	if (heals->n)
		qsort(heals->v, heals->n, sizeof(*heals->v), by_start);
}

static void mark_nodes(const struct history *h, const struct history_nodes *nodes, bool *observed)
{
	for (size_t i = 0; i < nodes->n; i++)
		observed[h->endpoint_of[nodes->v[i]]] = true;
}

/* Returns, by node, whether it is an endpoint of the observed system. The caller frees the result. */
static bool *find_observed(const struct history *h)
{
	bool *observed = xcalloc(h->nodes.n + 1, sizeof(*observed));
	bool grown = true;

	for (const struct history_workload *w = h->workloads; w < h->workloads + h->n_workloads;
	     w++) {
		mark_nodes(h, &w->nodes, observed);
		if (w->target >= 0)
			observed[h->endpoint_of[w->target]] = true;
	}
	for (size_t i = 0; i < h->n_resources; i++)
		mark_nodes(h, &h->resources[i].nodes, observed);
	for (size_t i = 0; i < h->n_probes; i++)
		mark_nodes(h, &h->probes[i].nodes, observed);
	while (grown) {
		grown = false;
		for (size_t i = 0; i < h->n_bins; i++) {
			const int client = h->bins[i].client, server = h->bins[i].server;

			if (client < 0 || server < 0 ||
			    observed[h->endpoint_of[client]] == observed[h->endpoint_of[server]])
				continue;
			observed[h->endpoint_of[client]] = observed[h->endpoint_of[server]] =
				grown = true;
		}
	}
	return observed;
}

static bool acts_on_any(const struct history *h, const struct history_fault *f, const bool *nodes)
{
	for (size_t i = 0; i < f->processes_of.n; i++)
		if (nodes[h->endpoint_of[f->processes_of.v[i]]])
			return true;
	for (const struct history_edge *e = f->edges; e && e < f->edges + f->n_edges; e++)
		if ((e->from < 0 || nodes[h->endpoint_of[e->from]]) &&
		    (e->to < 0 || nodes[h->endpoint_of[e->to]]))
			return true;
	return false;
}

static void find_onsets(const struct history *h, struct timing *t)
{
	_cleanup_free_ bool *observed = find_observed(h);

	t->is_onset = xcalloc(h->n_faults + 1, sizeof(*t->is_onset));
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		if (f->mild || !acts_on_any(h, f, observed))
			continue;
		t->is_onset[f - h->faults] = true;
		for (size_t k = 0; k < f->actual.n; k++)
			*ARRAY_ADD(t->onsets.v, t->onsets.n) = f->actual.v[k];
	}
	if (t->onsets.n)
		qsort(t->onsets.v, t->onsets.n, sizeof(*t->onsets.v), by_start);
}

int64_t timing__next_onset(const struct timing *t, int64_t t_ns)
{
	const size_t k = LOWER_BOUND(t->onsets.n, i, t->onsets.v[i].start_ns < t_ns);

	return k < t->onsets.n ? t->onsets.v[k].start_ns : INT64_MAX;
}

struct node_side {
	int side, part, node;
};

ORDER_BY(by_side, struct node_side, side, part, node);

/* Splits the sides found so far by the sides of @f. Nodes that @f does not name stay together. */
static void refine_sides(const struct history *h, struct timing *t, struct node_side *p, size_t n,
			 const struct history_fault *f)
{
	int side = -1;

	for (size_t i = 0; i < n; i++)
		p[i] = (struct node_side){.side = t->side_of[i], .part = -1, .node = (int)i};
	for (size_t s = 0; s < f->n_sides; s++)
		for (size_t i = 0; i < f->sides[s].n; i++)
			p[f->sides[s].v[i]].part = (int)s;
	/* A pod is on the side of its endpoint. */
	for (size_t i = 0; i < n; i++)
		if (p[i].part < 0)
			p[i].part = p[h->endpoint_of[i]].part;
	qsort(p, n, sizeof(*p), by_side);
	for (size_t i = 0; i < n; i++) {
		if (!i || p[i].side != p[i - 1].side || p[i].part != p[i - 1].part)
			side++;
		t->side_of[p[i].node] = side;
	}
}

/* Numbers the sides by their first node, and builds their names. */
static void name_sides(const struct history *h, struct timing *t, bool partitioned)
{
	size_t n = h->nodes.n;
	_cleanup_free_ int *number = xmalloc((n + 1) * sizeof(*number));

	t->side_names = xcalloc(n + 1, sizeof(*t->side_names));
	t->side_size = xcalloc(n + 1, sizeof(*t->side_size));
	for (size_t i = 0; i < n; i++)
		number[i] = -1;
	for (size_t i = 0; i < n; i++) {
		int *as = &number[t->side_of[i]];

		if (*as < 0)
			*as = (int)t->n_sides++;
		t->side_of[i] = *as;
		/* An endpoint with pods is represented by its pods. */
		t->side_size[*as] += !h->has_instances[i];
	}
	_cleanup_free_ struct text *names = xcalloc(t->n_sides + 1, sizeof(*names));

	for (size_t i = 0; i < n; i++) {
		struct text *name = &names[t->side_of[i]];

		if (!h->has_instances[i] || !partitioned)
			text__add(name, "%s%s", name->n ? "," : "", h->nodes.v[i]);
	}
	for (size_t s = 0; s < t->n_sides; s++)
		t->side_names[s] = text__take(&names[s]);
}

static void find_sides(const struct history *h, struct timing *t)
{
	size_t n = h->nodes.n;
	_cleanup_free_ struct node_side *p = xcalloc(n + 1, sizeof(*p));
	bool partitioned = false;

	t->side_of = xcalloc(n + 1, sizeof(*t->side_of));
	for (size_t i = 0; i < h->n_faults; i++) {
		const struct history_fault *f = &h->faults[i];

		/* A majorities ring is a partition without sides. */
		if (!f->partition || !f->actual.n || !f->n_sides)
			continue;
		refine_sides(h, t, p, n, f);
		partitioned = true;
	}
	for (size_t i = 0; i < n && !partitioned; i++)
		t->side_of[i] = (int)i;
	name_sides(h, t, partitioned);
}

int64_t timing__host_end(const struct history *h, int host)
{
	const struct history_segment *last;

	if (host == HISTORY_NO_HOST || !h->hosts[host].n_segments)
		return INT64_MAX;
	last = &h->hosts[host].segments[h->hosts[host].n_segments - 1];
	return last->status && !strcmp(last->status, "complete") ? INT64_MAX : last->to_ns;
}

bool timing__knows_faults(const struct history *h, int64_t until_ns)
{
	for (size_t i = 0; i < h->n_hosts; i++) {
		const struct history_host *x = &h->hosts[i];

		if (x->n_segments && !x->segments[x->n_segments - 1].status &&
		    x->segments[x->n_segments - 1].to_ns < until_ns)
			return false;
	}
	return !h->n_missing;
}

static void find_recorded(const struct history *h, struct timing *t)
{
	if (!h->n_hosts)
		return;
	t->recorded_ns = xcalloc(h->n_workloads + 1, sizeof(*t->recorded_ns));
	for (size_t i = 0; i < h->n_workloads; i++)
		t->recorded_ns[i] = INT64_MAX;
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const int64_t end_ns = timing__host_end(h, o.host);

		if (end_ns < t->recorded_ns[o.workload])
			t->recorded_ns[o.workload] = end_ns;
	}
}

void timing__compute(const struct history *h, struct timing *ret)
{
	ret->end_ns = timing__end(h);
	for (size_t i = 0; i < h->n_faults; i++)
		ret->partitioned |= h->faults[i].partition && h->faults[i].actual.n;
	/* By the clock of a client, a fault on another host may have begun earlier or ended later. */
	ret->faults =
		active_windows(h, false, clock_skew(h), &ret->first_fault_ns, &ret->last_clear_ns);
	ret->cut = active_windows(h, ret->partitioned, 0, &ret->cut_ns, &ret->heal_ns);
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		for (size_t k = 0; k < f->actual.n && !f->command; k++)
			*ARRAY_ADD(ret->injected.v, ret->injected.n) = f->actual.v[k];
	windows__merge(&ret->injected);
	find_inner_heals(h, ret, false);
	find_inner_heals(h, ret, true);
	find_onsets(h, ret);
	find_overlapped_heals(h, ret);
	find_sides(h, ret);
	find_recorded(h, ret);
}

int64_t timing__all_recorded(const struct history *h, const struct timing *t)
{
	int64_t until_ns = INT64_MAX;

	for (size_t i = 0; t->recorded_ns && i < h->n_workloads; i++)
		until_ns = t->recorded_ns[i] < until_ns ? t->recorded_ns[i] : until_ns;
	return until_ns;
}

struct window timing__scheduled(const struct history *h, const struct timing *t, size_t workload)
{
	return window__intersect(h->workloads[workload].active, (struct window){0, t->end_ns});
}

struct window timing__active(const struct history *h, const struct timing *t, size_t workload)
{
	return window__intersect(timing__scheduled(h, t, workload),
				 (struct window){0, timing__record_end(t, workload)});
}

int64_t timing__load_end(const struct history *h, const struct timing *t, size_t workload)
{
	const int64_t end_ns = timing__scheduled(h, t, workload).end_ns;
	const bool planned = h->duration_ns > 0 && !h->workloads[workload].command.exists;

	if (timing__reported_end(h, t, workload) > t->end_ns)
		return timing__reported_end(h, t, workload);
	return planned && h->duration_ns < end_ns ? h->duration_ns : end_ns;
}

int64_t timing__last_due(const struct history *h, const struct timing *t)
{
	for (size_t w = 0; w < h->n_workloads; w++)
		if (h->workloads[w].command.exists)
			return t->end_ns;
	return h->duration_ns > 0 && h->duration_ns < t->end_ns ? h->duration_ns : t->end_ns;
}

int64_t timing__reported_end(const struct history *h, const struct timing *t, size_t workload)
{
	const struct history_workload *w = &h->workloads[workload];
	const bool has_requests =
		w->command.exists && w->command.status != HISTORY_NONE && !w->command.tests;

	return has_requests && w->active.end_ns > t->end_ns ? w->active.end_ns : t->end_ns;
}

int64_t timing__longest_stall(const struct history *h, int workload, struct window w)
{
	int64_t longest = 0;

	for (size_t i = 0; i < h->n_stalls; i++) {
		const int64_t ns = window__length(window__intersect(h->stalls[i].during, w));

		if ((workload < 0 || h->stalls[i].workload == workload) && ns > longest)
			longest = ns;
	}
	return longest;
}

struct window timing__last_healed(const struct timing *t, int64_t until_ns)
{
	const int64_t length_ns = 3 * NS_PER_S;
	struct window last = {0, 0};

	for (size_t i = 0; i < t->faults.n + t->n_inner_heals; i++) {
		struct window w;

		if (i < t->faults.n) {
			w.start_ns = t->faults.v[i].end_ns;
			w.end_ns = i + 1 < t->faults.n ? t->faults.v[i + 1].start_ns : until_ns;
		} else {
			const struct inner_heal *x = &t->inner_heals[i - t->faults.n];

			if (window__length(x->before) < NS_PER_S)
				continue;
			w = x->after;
		}
		w = window__intersect(w, (struct window){0, until_ns});
		if (window__length(w) >= length_ns / 2 && w.end_ns > last.end_ns)
			last = w;
	}
	return window__intersect(last, (struct window){last.end_ns - length_ns, last.end_ns});
}

void timing__free(struct timing *t)
{
	for (size_t i = 0; t->side_names && i < t->n_sides; i++)
		free(t->side_names[i]);
	free(t->recorded_ns);
	free(t->side_names);
	free(t->side_size);
	free(t->side_of);
	free(t->faults.v);
	free(t->injected.v);
	free(t->foreground.v);
	free(t->inner_heals);
	free(t->overlapped_heals.v);
	free(t->onsets.v);
	free(t->is_onset);
	free(t->cut.v);
}
