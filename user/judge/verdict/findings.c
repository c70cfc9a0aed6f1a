// SPDX-License-Identifier: GPL-2.0-only
/*
 * findings.c: describes the results in sentences. findings__build(), at the end, sets their order.
 */
#include "judge/verdict/findings.h"
#include "judge/analysis/analysis.h"
#include "judge/analysis/format.h"
#include "judge/analysis/herd/classify.h"
#include "judge/analysis/herd/herd.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/leadership/epochs.h"
#include "judge/analysis/leadership/split_brain.h"
#include "judge/analysis/leadership/vrrp.h"
#include "judge/analysis/probes.h"
#include "judge/analysis/servers.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/availability.h"
#include "judge/analysis/workload/clients.h"
#include "judge/analysis/workload/goodput.h"
#include "judge/analysis/workload/writes.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/hits.h"
#include "lib/json.h"
#include "lib/memory.h"
#include "lib/text.h"
#include "lib/window.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Appends the sentence @t, unless it is empty, and adds its full stop. Frees @t. */
static void add_text(json_t *out, struct text *t)
{
	if (t->n && !strchr(".?", t->v[t->n - 1]))
		text__add(t, ".");
	if (t->n)
		json_array_append_new(out, json_utf8(t->v));
	free(t->v);
}

static __attribute__((format(printf, 2, 3))) void add_finding(json_t *out, const char *fmt, ...)
{
	struct text t = {0};
	va_list ap;

	va_start(ap, fmt);
	text__add_va(&t, fmt, ap);
	va_end(ap);
	add_text(out, &t);
}

/* ---- the run and its record ---- */

static void incomplete(const struct analysis *a, json_t *out)
{
	const struct history_end *e = &a->h->end;
	bool own = !strcmp(e->status, "failed") || !strcmp(e->status, "crashed");
	struct text t = {0};

	if (!strcmp(e->status, "complete"))
		return;
	text__add(&t, "The run %s%s", own ? "" : "was ", e->status);
	if (e->reason)
		text__add(&t, " (%s)", e->reason);
	text__add(&t, "%s%s", e->present ? " at " : ": the record ends at ",
		  as_time(e->present ? e->t_ns : a->h->last_ns).v);
	add_text(out, &t);
}

/* The timestamps of a host whose clock error is unknown are used uncorrected. */
static void clocks(const struct history *h, json_t *out)
{
	size_t n = 0, listed = 0;
	struct text t = {0};

	for (size_t i = 0; i < h->n_hosts; i++)
		n += h->hosts[i].epsilon_ns == HISTORY_NONE;
	if (h->n_hosts < 2 || !n)
		return;
	text__add(&t, "The clock %s of ", n == 1 ? "error" : "errors");
	for (size_t i = 0; i < h->n_hosts; i++)
		if (h->hosts[i].epsilon_ns == HISTORY_NONE && listed++ < 3)
			text__add(&t, "%s%s", listed > 1 ? ", " : "", h->hosts[i].name);
	if (n > 3)
		text__add(&t, " and %zu more", n - 3);
	text__add(&t, " %s not known, so comparisons of times across nodes may be wrong",
		  n == 1 ? "is" : "are");
	add_text(out, &t);
}

#define RECORD_GAPS_MAX 3

/* Reports the gaps in the record that occur when a host's agent is killed and restarted. */
static void record_gaps(const struct history *h, json_t *out)
{
	size_t n = 0;

	for (size_t i = 0; i < h->n_hosts; i++)
		for (size_t k = 1; k < h->hosts[i].n_segments; k++) {
			const struct history_segment *s = &h->hosts[i].segments[k];

			if (n++ < RECORD_GAPS_MAX)
				add_finding(out, "%s recorded nothing between %s and %s; %s",
					    h->hosts[i].name, as_time(s[-1].to_ns).v,
					    as_time(s->from_ns).v,
					    s->took_over
						    ? "its faults stayed active"
						    : "no fault was active there during that time");
		}
	if (n > RECORD_GAPS_MAX)
		add_finding(out, "There are %zu more gaps in the record; see the notes",
			    n - RECORD_GAPS_MAX);
}

/* Reports warnings from before run time 0, such as servers that had not responded yet. */
static void before_start(const struct history *h, json_t *out)
{
	for (size_t i = 0; i < h->n_notes && h->notes[i].t_ns < 0; i++)
		if (!strcmp(h->notes[i].level, "warning"))
			add_finding(out, "Before the start: %s", h->notes[i].text);
}

/* ---- writes ---- */

static void by_sides(const struct analysis *a, struct text *t)
{
	bool first = true;

	for (size_t s = 0; s < a->timing.n_sides; s++) {
		int64_t n = a->writes.lost_by_side[s];
		const char *side = a->timing.side_names[s];

		if (!n)
			continue;
		if (n == a->writes.all.lost) {
			text__add(t, ", all acknowledged by %s", side);
			return;
		}
		text__add(t, "%s%s (%s)", first ? ", acknowledged by " : ", ", side, as_count(n).v);
		first = false;
	}
}

static void lost_writes(const struct analysis *a, json_t *out)
{
	const struct writes *w = &a->writes;
	int64_t lost = w->all.lost;
	struct text t = {0};

	if (!w->has_final || !lost)
		return;
	text__add(&t, "%s of %s (%.1f %%) %s", as_count(lost).v,
		  as_plural(w->set_acked, "acknowledged write", "acknowledged writes").v,
		  100.0 * (double)lost / (double)w->set_acked,
		  w->all.common ? "reached only some of the nodes"
		  : lost == 1	? "was lost"
				: "were lost");
	by_sides(a, &t);
	text__add(&t, "%s%s", lost == 1 ? " at " : " between ", as_time(w->lost.start_ns).v);
	if (lost > 1)
		text__add(&t, " and %s", as_time(w->lost.end_ns).v);
	add_text(out, &t);
}

static void durable_writes(const struct analysis *a, json_t *out)
{
	const struct writes *w = &a->writes;

	if (!w->attempted)
		return;
	if (!w->acked)
		add_finding(out, "None of %s was acknowledged",
			    as_plural(w->attempted, "write", "writes").v);
	else if (w->n_sets && !w->has_final)
		add_finding(out, "Whether any of %s was lost is unknown: there was no final read",
			    as_plural(w->set_acked, "acknowledged write", "acknowledged writes").v);
	else if (w->set_acked && !w->all.lost)
		add_finding(out, "No acknowledged write was lost: all %s are in the final reads",
			    as_count(w->set_acked).v);
}

static void inconsistent_replicas(const struct analysis *a, json_t *out)
{
	const struct workload_writes *all = &a->writes.all;

	if (all->diverged > 0)
		add_finding(out, "The replicas still differed in their final reads");
	/* Operations that are missing from the record may have written these values. */
	if (all->unexpected && !history__is_incomplete(a->h))
		add_finding(out, "%s appeared in the final reads without having been written",
			    as_plural(all->unexpected, "value", "values").v);
}

/* This is not an error of the system: a client without a response cannot know the outcome. */
static void recovered_writes(const struct analysis *a, json_t *out)
{
	int64_t n = a->writes.all.recovered;

	if (n)
		add_finding(out, "%s took effect, but %s got no response",
			    as_plural(n, "write", "writes").v,
			    n == 1 ? "its client" : "their clients");
}

static void stale_reads(const struct analysis *a, json_t *out)
{
	const struct writes *w = &a->writes;

	if (w->reads_stale)
		add_finding(out,
			    "%s of %s missed an acknowledged write, with a staleness of up to %s",
			    as_count(w->reads_stale).v, as_plural(w->reads_set, "read", "reads").v,
			    as_seconds(w->max_staleness_ns).v);
}

/* ---- connectivity ---- */

#define GRAPH_MAX 1000 /* nodes */

/* The connected components of the nodes during the cut. */
struct components {
	int *of; /* by node: the first node of its component */
	size_t *size;
	size_t nodes;
	int cut[2]; /* two nodes that could not reach each other directly, or -1 */
};

static void components__free(struct components *g)
{
	free(g->of);
	free(g->size);
}

static void merge_components(struct components *g, size_t n, int a, int b)
{
	int from = g->of[a] > g->of[b] ? g->of[a] : g->of[b];
	int to = g->of[a] > g->of[b] ? g->of[b] : g->of[a];

	for (size_t i = 0; i < n && from != to; i++)
		if (g->of[i] == from)
			g->of[i] = to;
}

/*
 * Marks in the matrix @apart (n * n) the nodes that partition @f separates. A partition without
 * sides has only edges.
 */
static void mark_separated(const struct history_fault *f, size_t n, bool *apart)
{
	for (size_t s = 0; s < f->n_sides; s++)
		for (size_t i = 0; i < f->sides[s].n; i++)
			for (size_t o = 0; o < f->n_sides; o++)
				for (size_t k = 0; k < f->sides[o].n && o != s; k++)
					apart[(size_t)f->sides[s].v[i] * n +
					      (size_t)f->sides[o].v[k]] = true;
	for (size_t k = 0; !f->n_sides && k < f->n_edges; k++) {
		const struct history_edge *e = &f->edges[k];

		if (e->from >= 0 && e->to >= 0)
			apart[(size_t)e->from * n + (size_t)e->to] =
				apart[(size_t)e->to * n + (size_t)e->from] = true;
	}
}

static bool components__find(const struct history *h, struct components *g)
{
	size_t n = h->nodes.n;
	_cleanup_free_ bool *apart = n <= GRAPH_MAX ? xcalloc(n * n + 1, sizeof(*apart)) : NULL;

	g->of = xcalloc(n + 1, sizeof(*g->of));
	g->size = xcalloc(n + 1, sizeof(*g->size));
	if (!apart)
		return false;
	for (size_t f = 0; f < h->n_faults; f++)
		if (h->faults[f].partition && h->faults[f].actual.n)
			mark_separated(&h->faults[f], n, apart);
	for (size_t i = 0; i < n; i++)
		g->of[i] = (int)i;
	g->cut[0] = g->cut[1] = -1;
	for (size_t i = 0; i < n; i++)
		for (size_t k = i + 1; k < n; k++) {
			/* A pod is partitioned together with its endpoint. */
			size_t a = (size_t)h->endpoint_of[i], b = (size_t)h->endpoint_of[k];

			if (!apart[i * n + k] && !apart[a * n + b]) {
				merge_components(g, n, (int)i, (int)k);
			} else if (g->cut[0] < 0) {
				g->cut[0] = (int)i;
				g->cut[1] = (int)k;
			}
		}
	for (size_t i = 0; i < n; i++) {
		g->size[g->of[i]] += !h->has_instances[i];
		g->nodes += !h->has_instances[i];
	}
	return true;
}

/*
 * Counts the writes that clients in each minority invoked, and had acknowledged, during the cut. A
 * minority exists only if some nodes could reach none of the others.
 */
static void minority(const struct analysis *a, json_t *out)
{
	const struct history *h = a->h;
	const struct timing *p = &a->timing;
	_cleanup_(components__free) struct components g = {0};
	_cleanup_free_ int64_t *acks = xcalloc(h->nodes.n + 1, sizeof(*acks));
	bool any = false, clients = false;

	if (!p->partitioned || p->cut.n != 1 || !a->writes.acked || !components__find(h, &g))
		return;
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op op = history__op(h, i), *o = &op;
		int component = g.of[o->node];

		if (2 * g.size[component] >= g.nodes)
			continue;
		clients = true;
		acks[component] += o->kind == OP_ADD && o->outcome == OP_OK &&
				   o->invoke_ns >= p->cut_ns && o->return_ns <= p->cut.v[0].end_ns;
	}
	for (size_t s = 0; s < h->nodes.n; s++) {
		struct text t = {0};

		if (!acks[s])
			continue;
		any = true;
		for (size_t i = 0; i < h->nodes.n; i++)
			if (g.of[i] == (int)s && !h->has_instances[i])
				text__add(&t, "%s%s", t.n ? "," : "", h->nodes.v[i]);
		text__add(&t, ", a minority, acknowledged %s during the partition",
			  as_plural(acks[s], "write", "writes").v);
		add_text(out, &t);
	}
	if (clients && !any)
		add_finding(out, "No minority acknowledged a write during the partition");
	else if (h->nodes.n && g.size[0] == g.nodes && g.cut[0] >= 0)
		add_finding(
			out,
			"%s and %s could not reach each other during the partition, but other nodes could reach both: neither was a minority",
			history__node(h, g.cut[0]), history__node(h, g.cut[1]));
}

/* ---- checks ---- */

/* Sets are omitted, because lost_writes() and inconsistent_replicas() describe them. */
static void check_results(const json_t *checks, const char *verdict, json_t *out)
{
	const json_t *c;
	size_t i;

	json_array_foreach(checks, i, c) {
		const char *name = json__text(c, "name", ""), *message = json__text(c, "words", "");
		int64_t n = json__integer(c, "violations", 0);

		if (strcmp(json__text(c, "verdict", ""), verdict) != 0 ||
		    !strcmp(json__text(c, "check", ""), "set"))
			continue;
		if (!strcmp(verdict, "pass"))
			add_finding(out, "Check %s passed: %s", name, message);
		else if (n > 0)
			add_finding(out, "Check %s failed (%lld %s): %s", name, (long long)n,
				    n == 1 ? "violation" : "violations", message);
		else
			add_finding(out, "Check %s is inconclusive: %s", name, message);
	}
}

/* ---- clients ---- */

/* Some time always passes between two operations. Without a fault, a shorter gap is normal. */
#define PAUSE_NS (2 * NS_PER_S)

static void unavailability(const struct analysis *a, json_t *out)
{
	const char *success = a->writes.attempted ? "an acknowledgement" : "a successful response";
	const struct timing *p = &a->timing;
	_cleanup_free_ bool *served = xcalloc(p->n_sides + 1, sizeof(*served));
	struct text t = {0};
	bool described = false, notable = a->h->n_faults > 0;
	size_t listed = 0;

	for (size_t s = 0; s < p->n_sides; s++)
		notable |= a->availability.side_gap[s] > PAUSE_NS;
	if (!notable || !(a->writes.acked + a->writes.requests_ok))
		return;
	for (size_t i = 0; i < a->h->n_ops; i++) {
		const struct history_op o = history__op(a->h, i);

		if (o.kind != OP_READ && o.outcome == OP_OK)
			served[p->side_of[o.node]] = true;
	}
	for (size_t s = 0; s < p->n_sides && listed < 6; s++) {
		if (a->availability.side_gap[s] == HISTORY_NONE)
			continue;
		text__add(&t, "%s%s ", listed++ ? ", those at " : "Clients at ", p->side_names[s]);
		if (!served[s]) {
			text__add(&t, "never had %s", success);
			continue;
		}
		if (!described)
			text__add(&t, "went without %s ", success);
		text__add(&t, "for %s", as_seconds(a->availability.side_gap[s]).v);
		described = true;
	}
	add_text(out, &t);
}

/*
 * @after_per_s is the mean at the end of the run. If goodput recovered but this mean is below half
 * of the baseline, goodput dropped again; chance does not explain that much.
 */
static void recovery(const struct analysis *a, json_t *out)
{
	const struct goodput *g = &a->goodput;
	const struct timing *p = &a->timing;
	struct text t = {0};

	if (g->baseline_per_s <= 0 || p->last_clear_ns == HISTORY_NONE ||
	    p->last_clear_ns >= p->end_ns || g->after_per_s < 0)
		return;
	if (g->recovery_ns == 0)
		text__add(&t, "Goodput was at its baseline of %s/s immediately after the heal",
			  as_rate(g->baseline_per_s).v);
	else if (g->recovery_ns != HISTORY_NONE)
		text__add(&t, "Goodput returned to its baseline of %s/s %s after the heal",
			  as_rate(g->baseline_per_s).v, as_seconds(g->recovery_ns).v);
	else if (g->after_per_s < 0.9 * g->baseline_per_s &&
		 p->end_ns - p->last_clear_ns > PAUSE_NS)
		text__add(
			&t,
			"Goodput did not recover in the %s after the heal: %s/s at the end, %s/s before the fault",
			as_seconds(p->end_ns - p->last_clear_ns).v, as_rate(g->after_per_s).v,
			as_rate(g->baseline_per_s).v);
	if (g->recovery_ns != HISTORY_NONE && g->after_per_s < 0.5 * g->baseline_per_s)
		text__add(&t, ", but it was %s/s at the end", as_rate(g->after_per_s).v);
	add_text(out, &t);
}

/* ---- faults ---- */

/* With more faults than this, one sentence describes them all. */
#define FAULTS_LISTED_MAX 8

static void describe_hits(const char *subject, const int64_t hits[HITS], json_t *out)
{
	_cleanup_(cleanup_text) struct text t = {0};

	hits__describe(hits, &t);
	if (t.n)
		add_finding(out, "%s: %s", subject, t.v);
}

static void faults(const struct analysis *a, json_t *out)
{
	const struct history *h = a->h;
	int64_t total[HITS] = {0};
	size_t n = 0;

	for (size_t i = 0; i < h->n_faults; i++) {
		const struct history_fault_event *e = history__totals(h, i);

		n += !!e;
		for (size_t k = 0; e && k < HITS; k++)
			total[k] += e->hits[k] > 0 ? e->hits[k] : 0;
	}
	if (n > FAULTS_LISTED_MAX) {
		char subject[40];

		snprintf(subject, sizeof(subject), "All %zu faults together", n);
		return describe_hits(subject, total, out);
	}
	for (size_t i = 0; i < h->n_faults; i++) {
		_cleanup_free_ char *subject = xasprintf("Fault %s", h->faults[i].name);
		const struct history_fault_event *e = history__totals(h, i);

		if (e)
			describe_hits(subject, e->hits, out);
	}
}

static void inconclusive_reasons(const json_t *inconclusive, json_t *out)
{
	const json_t *s;
	size_t i;

	json_array_foreach(inconclusive, i, s)
		add_finding(out, "Inconclusive, because %s", json_string_value(s));
}

/* ---- leadership ---- */

/* Packets in flight and the sampling interval explain a shorter overlap after the heal. */
#define OUTLIVED_NS (50 * NS_PER_MS)

static void node_list(struct text *t, const struct history *h, const int *v, size_t n)
{
	size_t shown = n > 6 ? 5 : n;

	for (size_t i = 0; i < shown; i++)
		text__add(t, "%s%s", !i ? "" : i + 1 == n ? " and " : ", ", history__node(h, v[i]));
	if (shown < n)
		text__add(t, " and %zu more", n - shown);
}

static bool has_workload(const struct history *h, size_t r)
{
	for (size_t w = 0; w < h->n_workloads; w++)
		if (resource__serves(h, w, r))
			return true;
	return false;
}

/* At L1 at most one leader served writes, so the finding mentions only overlapping claims. */
static void split_brain(const struct analysis *a, size_t r, json_t *out)
{
	const struct split_resource *s = &a->split.v[r];
	const char *name = a->h->resources[r].name;
	struct text t = {0};

	if (s->reused_epoch != HISTORY_NONE)
		add_finding(
			out,
			"%s and %s both led %s in term %lld, although a term has at most one leader",
			history__node(a->h, s->reused_by[0]), history__node(a->h, s->reused_by[1]),
			name, (long long)s->reused_epoch);
	if (s->level < 0 || !s->must_ns)
		return;
	text__add(&t,
		  s->level > 1 ? "Split brain (L%d): " : "Overlapping claims (L%d): ", s->level);
	node_list(&t, a->h, s->nodes, s->n_nodes);
	text__add(&t, " %sclaimed %s ", s->n_nodes == 2 ? "both " : "", name);
	if (s->must_ns < NS_PER_US)
		text__add(&t, "at the time of one sample, and possibly for %s",
			  as_seconds(s->may_ns).v);
	else
		text__add(&t, "for %s (certain), %s (possible)", as_seconds(s->must_ns).v,
			  as_seconds(s->may_ns).v);
	if (s->same_epoch > 0 && s->reused_epoch == HISTORY_NONE)
		text__add(&t, "; they claimed the same epoch, which violates the protocol");
	if (s->outlived_ns != HISTORY_NONE && s->outlived_ns >= OUTLIVED_NS)
		text__add(&t, "; it outlived the heal by %s", as_seconds(s->outlived_ns).v);
	if (s->level == 1 && has_workload(a->h, r))
		text__add(&t, "; they did not both serve writes");
	add_text(out, &t);
}

/* Reports the longest time for which each node was unresponsive. */
static void unresponsive_nodes(const struct analysis *a, size_t r, json_t *out)
{
	const struct claims *c = &a->claims[r];

	for (size_t i = 0, next; i < c->n_gaps; i = next) {
		const struct sampling_gap *longest = NULL;

		for (next = i; next < c->n_gaps && c->gaps[next].node == c->gaps[i].node; next++) {
			const struct sampling_gap *u = &c->gaps[next];

			if (u->unresponsive &&
			    (!longest || window__length(u->w) > window__length(longest->w)))
				longest = u;
		}
		if (!longest || window__length(longest->w) < c->tolerated_ns)
			continue;
		add_finding(
			out,
			"%s was unresponsive for %s from %s, so it is not counted as a leader of %s during that time",
			history__node(a->h, longest->node),
			as_seconds(window__length(longest->w)).v, as_time(longest->w.start_ns).v,
			a->h->resources[r].name);
	}
}

static void no_split_brain(const struct analysis *a, size_t r, json_t *out)
{
	const struct split_resource *s = &a->split.v[r];
	const struct sampling_gap *gap = claims__longest_gap(&a->claims[r]);
	struct text t = {0};

	if (s->level < 0 || s->must_ns || s->reused_epoch != HISTORY_NONE ||
	    a->h->resources[r].nodes.n < 2)
		return;
	text__add(&t, "No split brain");
	if (gap)
		text__add(&t, " longer than %s, the longest sampling gap",
			  as_seconds(window__length(gap->w)).v);
	text__add(&t, ": at no time did two nodes certainly claim %s", a->h->resources[r].name);
	if (s->may_ns)
		text__add(&t, " (possible for %s, between samples)", as_seconds(s->may_ns).v);
	add_text(out, &t);
}

static bool led_before(const struct claims *c, int node, int64_t t_ns)
{
	for (size_t i = 0; i < c->n; i++)
		if (c->v[i].node == node && c->v[i].inner.start_ns < t_ns)
			return true;
	return false;
}

static void failover(const struct analysis *a, size_t r, json_t *out)
{
	const struct failover *v = &a->availability.failover[r];
	const char *name = a->h->resources[r].name, *old = history__node(a->h, v->old);
	const char *after =
		a->timing.partitioned ? "after the partition began" : "after the fault began";
	bool elected = v->elected >= 0;
	bool late = v->old_end_ns != HISTORY_NONE && v->old_end_ns > 0;
	struct text t = {0};

	if (elected && v->elected == v->old && late) {
		/* It stepped down only because of the heal, and was re-elected. */
		add_finding(
			out,
			"%s stopped claiming %s %s after the heal, and led it again %s after the heal",
			old, name, as_seconds(v->old_end_ns).v,
			as_seconds(a->timing.cut_ns + v->elect_ns - a->timing.heal_ns).v);
		return;
	}
	if (elected)
		text__add(&t,
			  led_before(&a->claims[r], v->elected, a->timing.cut_ns)
				  ? "%s led %s again %s %s"
				  : "%s took over %s %s %s",
			  history__node(a->h, v->elected), name, as_seconds(v->elect_ns).v, after);
	if (v->stepdown_ns != HISTORY_NONE)
		text__add(&t, "%s%s stopped claiming %s %s %s", elected ? "; " : "", old,
			  elected ? "it" : name,
			  as_seconds(late ? v->old_end_ns : v->stepdown_ns).v,
			  late ? "after the heal" : after);
	else if (elected && v->old >= 0 && v->old != v->elected &&
		 v->elected_end_ns != HISTORY_NONE)
		text__add(&t, " and gave it up %s after the heal; %s claimed it throughout",
			  as_seconds(v->elected_end_ns).v, old);
	add_text(out, &t);
}

static void leaderless(const struct analysis *a, size_t r, json_t *out)
{
	const struct timing *p = &a->timing;
	const struct claims *c = &a->claims[r];
	const char *name = a->h->resources[r].name;
	struct window w;
	int64_t from = p->end_ns;

	if (!c->leads || !c->n)
		return;
	for (size_t i = 0; i < c->n; i++)
		from = c->v[i].outer.start_ns < from ? c->v[i].outer.start_ns : from;
	if (p->cut_ns == HISTORY_NONE) {
		if (claims__leaderless(c, from, p->end_ns, &w))
			add_finding(out, "No node led %s for %s from %s%s", name,
				    as_seconds(window__length(w)).v, as_time(w.start_ns).v,
				    w.end_ns == p->end_ns ? " until the end" : "");
		return;
	}
	if (claims__leaderless(c, p->cut_ns, p->heal_ns == HISTORY_NONE ? p->end_ns : p->heal_ns,
			       &w))
		add_finding(out, "No node led %s for %s during the %s, from %s", name,
			    as_seconds(window__length(w)).v, p->partitioned ? "partition" : "fault",
			    as_time(w.start_ns).v);
	if (p->heal_ns != HISTORY_NONE && claims__leaderless(c, p->heal_ns, p->end_ns, &w))
		add_finding(out, "No node led %s from %s to %s after the heal", name,
			    as_seconds(w.start_ns - p->heal_ns).v,
			    as_seconds(w.end_ns - p->heal_ns).v);
}

static void leadership(const struct analysis *a, size_t r, json_t *out)
{
	failover(a, r, out);
	leaderless(a, r, out);
}
static void implausible_epochs(const struct analysis *a, size_t r, json_t *out)
{
	const struct history_resource *res = &a->h->resources[r];

	for (size_t i = 0; i < res->nodes.n; i++) {
		struct epoch_anomaly d;
		char before[40] = "";

		if (!epochs__implausible(a->h, r, res->nodes.v[i], &d))
			continue;
		if (d.before != HISTORY_NONE)
			snprintf(before, sizeof(before), "%lld and then in ", (long long)d.before);
		add_finding(
			out,
			"The epochs of %s on %s are implausible and are ignored: the node claimed in epoch %s%lld at %s",
			res->name, history__node(a->h, res->nodes.v[i]), before, (long long)d.now,
			as_time(d.t_ns).v);
	}
}

/* ---- VRRP: two simultaneous senders, and addresses that move between MAC addresses ---- */

static void two_senders(const struct history *h, const struct vrrp_router *r, json_t *out)
{
	struct text t = {0};

	if (!r->both.n)
		return;
	text__add(
		&t,
		"Two masters advertised VRRP router %lld (%s) at the same time for %s, starting at %s: %s and %s",
		(long long)r->vrid, h->resources[r->resource].name, as_seconds(r->both_ns).v,
		as_time(r->both.v[0].start_ns).v, r->names[0], r->names[1]);
	if (r->n_names > 2)
		text__add(&t, ", %zu senders in all", r->n_names);
	add_text(out, &t);
}

static void address_moves(const struct history *h, const struct vrrp_moves *a, json_t *out)
{
	if (a->moves)
		add_finding(
			out,
			"The address %s was announced from another MAC address %s (seen by %s, the last time at %s), %s",
			a->address, as_plural((int64_t)a->moves, "time", "times").v,
			history__node(h, a->node), as_time(a->at[a->moves - 1]).v,
			a->back ? "and moved back to an earlier one" : "and never moved back");
}

static void vrrp(const struct analysis *a, json_t *out)
{
	_cleanup_(vrrp__reset) struct vrrp v = {0};

	vrrp__find(a->h, &v);
	for (size_t i = 0; i < v.n_routers; i++)
		two_senders(a->h, &v.routers[i], out);
	for (size_t i = 0; i < v.n_addresses; i++)
		address_moves(a->h, &v.addresses[i], out);
}

/* ---- servers, probes and outages ---- */

/* A smaller fraction may be chance, or a brief after-effect of the last fault. */
#define MISSING 0.5

static const char *last_line(const char *lines)
{
	const char *last = strrchr(lines, '\n');

	return last && last[1] ? last + 1 : lines;
}

/* Up to this many occurrences are listed: "n1 was paused at +10.0 s, until +13.0 s". */
#define OCCURRENCES_MAX 3

static void process_fault(const struct history *h, const struct history_fault *f, json_t *out)
{
	/* The fault type, and the phrases for one node and for several. */
	static const char *const phrases[][3] = {
		{"pause", "was paused", "were paused"},
		{"kill", "was killed", "were killed"},
		{"restart", "was restarted", "were restarted"},
		{"clock", "had clock skew", "had clock skew"},
		{"disk", "had a full disk", "had full disks"},
		{"disk errors", "had disk write errors", "had disk write errors"},
	};
	struct text t = {0};

	if (!f->processes_of.n || !f->actual.n || !f->types.n)
		return;
	text__add(&t, "Fault %s: ", f->name);
	for (size_t i = 0; i < f->processes_of.n; i++)
		text__add(&t, "%s%s", i ? ", " : "", history__node(h, f->processes_of.v[i]));
	for (size_t i = 0; i < ARRAY_SIZE(phrases); i++)
		if (!strcmp(f->types.v[0], phrases[i][0]))
			text__add(&t, " %s", phrases[i][f->processes_of.n > 1 ? 2 : 1]);
	for (size_t i = 0; i < f->actual.n && f->actual.n <= OCCURRENCES_MAX; i++) {
		text__add(&t, "%s at %s, until %s", i ? ", and" : "",
			  as_time(f->actual.v[i].start_ns).v, as_time(f->actual.v[i].end_ns).v);
	}
	if (f->actual.n > OCCURRENCES_MAX)
		text__add(&t, " %zu times", f->actual.n);
	add_text(out, &t);
}

#define COMMAND_MAX 60 /* characters: enough to recognize it */

/* A server that exits with status 0 is reported only if clients failed at the end of the run. */
static void servers(const struct analysis *a, json_t *out)
{
	const struct history *h = a->h;
	bool missed = a->clients.missing > MISSING;

	for (size_t i = 0; i < h->n_faults; i++)
		process_fault(h, &h->faults[i], out);
	for (size_t i = 0; i < h->n_node_events; i++) {
		const struct history_node_event *e = &h->node_events[i];
		struct text t = {0};

		if (!servers__crashed(e) &&
		    !(missed && !e->fault && !strcmp(e->event, "server_exit")))
			continue;
		text__add(&t, "%.*s%s exited unexpectedly on %s at %s: %s", COMMAND_MAX,
			  e->command ? e->command : "A server",
			  e->command && strlen(e->command) > COMMAND_MAX ? "..." : "",
			  history__node(h, e->node), as_time(e->t_ns).v, e->status);
		if (e->output_tail && *e->output_tail)
			text__add(&t, "; its last output was: %.300s", last_line(e->output_tail));
		add_text(out, &t);
	}
}

/* A shorter outage may be a normal recovery. */
#define OUTAGE_NS (10 * NS_PER_S)
/* A shorter slowdown is normal on a busy host. */
#define SLOW_NS (5 * NS_PER_S)
#define UNSENT_NS NS_PER_S

static void interruptions(const struct analysis *a, json_t *out)
{
	const struct clients *s = &a->clients;
	const struct history_workload *w = a->h->workloads;

	if (s->outage_ns > OUTAGE_NS)
		add_finding(
			out,
			"Workload %s had an outage of %s from %s: no request succeeded although no fault was active",
			w[s->outage_workload].name, as_seconds(s->outage_ns).v,
			as_time(s->outage_from_ns).v);
	if (s->unsent_ns > UNSENT_NS)
		add_finding(
			out,
			"The clients of %s sent nothing for %s from %s: this host could not sustain their request rate",
			w[s->unsent_workload].name, as_seconds(s->unsent_ns).v,
			as_time(s->unsent_from_ns).v);
	if (s->interrupted > 0.1)
		add_finding(
			out,
			"Workload %s had repeated outages for %.0f %% of the time in which no fault was active, not counting the longest one",
			w[s->interrupted_workload].name, 100 * s->interrupted);
	if (s->slow_ns >= SLOW_NS)
		add_finding(
			out,
			"The median service time of %s rose from %s to %s for %s from %s, although no fault was active",
			w[s->slow_workload].name, as_seconds(s->baseline_ns).v,
			as_seconds(s->slowest_ns).v, as_seconds(s->slow_ns).v,
			as_time(s->slow_from_ns).v);
}

static void missing_at_end(const struct analysis *a, json_t *out)
{
	const struct clients *s = &a->clients;
	char shortfall[64] = "no successful response";

	if (s->missing <= MISSING)
		return;
	if (s->missing < 1)
		snprintf(shortfall, sizeof(shortfall),
			 "%.1f %% fewer successful responses than usual", 100 * s->missing);
	add_finding(
		out,
		"The clients of %s got %s in the last 5 s of the run, although no fault was active",
		a->h->workloads[s->missing_workload].name, shortfall);
}

static void failed_requests(const struct analysis *a, json_t *out)
{
	const struct clients *s = &a->clients;
	struct text t = {0};
	int most = 0;

	if (s->excess <= 0)
		return;
	for (int i = 0; i < HTTP_STATUSES; i++)
		most = s->failed_by[i] > s->failed_by[most] ? i : most;
	text__add(&t, "%s of %s failed (%.1f %%), most ", as_count(s->failed).v,
		  as_plural(s->requests, "request", "requests").v,
		  100.0 * (double)s->failed / (double)s->requests);
	if (most >= 200 && most < 300)
		text__add(&t, "with status %d, but an incomplete or unexpected response", most);
	else if (most)
		text__add(&t, "with status %d", most);
	else
		text__add(&t, "without a response");
	add_text(out, &t);
}

static void client_errors(const struct analysis *a, json_t *out)
{
	interruptions(a, out);
	missing_at_end(a, out);
	failed_requests(a, out);
}
static void probes(const struct analysis *a, json_t *out)
{
	for (size_t i = 0; i < a->h->n_probes; i++) {
		struct probe_totals t = probes__totals(a->h, i);
		const char *name = a->h->probes[i].name;

		if (!t.samples)
			add_finding(out, "Probe %s has no results", name);
		else if (t.failures)
			add_finding(
				out,
				"Probe %s failed %s of %s, at most %s in a row; the last error was: %s",
				name, as_count(t.failures).v,
				as_plural(t.samples, "time", "times").v, as_count(t.consecutive).v,
				t.error);
	}
}

/* ---- thundering herds ---- */

static void herd_kind(const struct herd *x, json_t *out)
{
	static const char *const what[] = {
		[HERD_STAMPEDE] =
			"Cache stampede: many fetches for the same missing key were in flight at once",
		[HERD_FLOOD] = "Reconnect flood: many clients reconnected at the same time",
		[HERD_CONNECTIONS] =
			"Connection storm: new connections arrived faster than they were accepted",
		[HERD_RETRIES] =
			"Retry storm: clients retried failed requests and increased the load",
	};
	struct text t = {0};

	if (x->kind == HERD_NONE)
		return;
	text__add(&t, "%s. Evidence: %s", what[x->kind], x->evidence[0].text);
	for (size_t i = 1; i < x->n_evidence && x->evidence[i].kind == x->kind && i < 3; i++)
		text__add(&t, "; %s", x->evidence[i].text);
	add_text(out, &t);
}

/* Adds one sentence for each other kind that has evidence. */
static void other_herd_kinds(const struct herd *x, json_t *out)
{
	for (size_t i = 1; i < x->n_evidence; i++) {
		if (x->evidence[i].kind != x->evidence[i - 1].kind)
			add_finding(out, "There are also signs of a %s: %s",
				    herd_kind__name(x->evidence[i].kind), x->evidence[i].text);
	}
}

static void metastable(const struct history *h, const struct herd_metric *m, json_t *out)
{
	struct text t = {0};

	if (m->metastable != 1)
		return;
	text__add(
		&t,
		"Metastable failure: no fault was active at the end of the run, but the clients of %s completed only %s requests/s (%s/s before the fault) and still sent %s attempts/s",
		h->workloads[m->workload].name, as_rate(m->goodput.end).v,
		as_rate(m->goodput.baseline).v, as_rate(m->load.end).v);
	if (m->load.baseline > 0)
		text__add(&t, ", %.1f times as many as before the fault",
			  m->load.end / m->load.baseline);
	text__add(&t, ": this load kept the service overloaded");
	add_text(out, &t);
}

/*
 * A period that equals the time to first byte does not indicate retries: a client with limited
 * concurrency, such as a proxy, sends its next request when a response arrives.
 */
static bool in_batches(const struct herd_metric *m)
{
	int64_t period = m->synchrony.period_ns;

	return m->first_byte_ns != HISTORY_NONE && m->first_byte_ns > period - period / 4 &&
	       m->first_byte_ns < period + period / 4;
}

/* Ranks metrics by how much they explain: retries, then batches, then the total of all nodes. */
static int period_rank(const struct herd_metric *m)
{
	return !m->service && m->workload < 0 ? 2 : in_batches(m);
}

/* Partitioned clients retry together after each timeout, which is harmless unless load rises. */
static bool has_peak(const struct herd_metric *m)
{
	return m->pbr >= 2 || m->fault_pbr >= 2;
}

/* Returns the metric with the clearest period. The others mostly count the same clients. */
static const struct herd_metric *most_periodic(const struct herd *x)
{
	const struct herd_metric *best = NULL;

	for (size_t i = 0; i < x->n; i++) {
		const struct herd_metric *m = &x->v[i];

		if (m->synchrony.period_ns == HISTORY_NONE || !has_peak(m))
			continue;
		if (!best || period_rank(m) < period_rank(best) ||
		    (period_rank(m) == period_rank(best) && m->synchrony.r > best->synchrony.r))
			best = m;
	}
	return best;
}

static const char *period_cause(const struct herd *x, const struct herd_metric *m)
{
	if (in_batches(m))
		return "this is about the response time, so these are not retries: clients send new requests as responses arrive";
	if (x->kind == HERD_STAMPEDE && m->workload < 0)
		return "cached entries expire at the same time; jitter on their TTLs would spread them";
	return "all clients use the same retry delay; jitter would spread them";
}

static void synchrony(const struct history *h, const struct herd *x, json_t *out)
{
	const struct herd_metric *m = most_periodic(x);

	if (m)
		add_finding(
			out,
			"%s of %s arrived in synchronized bursts every %s (R = %.2f, where 1 is fully synchronized and 0 is evenly spread): %s",
			m->connects		       ? "Connections"
			: strcmp(m->metric, "packets") ? "Attempts"
						       : "Packets",
			herd_metric__name(h, m) ?: "all nodes",
			as_seconds(m->synchrony.period_ns).v, m->synchrony.r, period_cause(x, m));
}

static void herd(const struct history *h, const struct herd *x, json_t *out)
{
	herd_kind(x, out);
	for (size_t i = 0; i < x->n; i++)
		metastable(h, &x->v[i], out);
	other_herd_kinds(x, out);
	synchrony(h, x, out);
}

/* ---- all findings, in the order of their importance ---- */

json_t *findings__build(const struct analysis *a, const json_t *inconclusive, const json_t *checks)
{
	const struct history *h = a->h;
	json_t *out = json_array();

	incomplete(a, out);
	record_gaps(h, out);
	before_start(h, out);
	clocks(h, out);
	for (size_t r = 0; r < h->n_resources; r++)
		split_brain(a, r, out);
	vrrp(a, out);
	for (size_t r = 0; r < h->n_resources; r++)
		implausible_epochs(a, r, out);
	servers(a, out);
	probes(a, out);
	lost_writes(a, out);
	inconsistent_replicas(a, out);
	/* causes come before their effects */
	herd(h, &a->herd, out);
	client_errors(a, out);
	check_results(checks, "fail", out);
	check_results(checks, "unknown", out);
	stale_reads(a, out);
	inconclusive_reasons(inconclusive, out);
	for (size_t r = 0; r < h->n_resources; r++)
		no_split_brain(a, r, out);
	durable_writes(a, out);
	check_results(checks, "pass", out);
	minority(a, out);
	for (size_t r = 0; r < h->n_resources; r++) {
		unresponsive_nodes(a, r, out);
		leadership(a, r, out);
	}
	unavailability(a, out);
	recovered_writes(a, out);
	if (!h->expect.n && !h->n_workloads && !h->n_resources && !h->n_node_events)
		add_finding(
			out,
			"Nothing was judged: the experiment has no expectations, workloads, roles or servers");
	recovery(a, out);
	faults(a, out);
	return out;
}
