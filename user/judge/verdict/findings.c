// SPDX-License-Identifier: GPL-2.0-only
/* findings.c: what the numbers of the summary show, in sentences, the most important first. */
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
static void findings__take(json_t *out, struct text *t)
{
	if (t->n && !strchr(".?", t->v[t->n - 1]))
		text__add(t, ".");
	if (t->n)
		json_array_append_new(out, json_utf8(t->v));
	free(t->v);
}

static __attribute__((format(printf, 2, 3))) void findings__say(json_t *out, const char *fmt, ...)
{
	struct text t = {0};
	va_list ap;

	va_start(ap, fmt);
	text__add_va(&t, fmt, ap);
	va_end(ap);
	findings__take(out, &t);
}

/* ---- how the run went ---- */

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
	findings__take(out, &t);
}

/* The time of a host whose clock error is unknown is used as it is. */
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
	text__add(&t, " %s not known, so statements that compare two nodes may be wrong",
		  n == 1 ? "is" : "are");
	findings__take(out, &t);
}

#define HOLES_TOLD 3

/* Times without a record: the agent of a host was killed, and started again. */
static void holes(const struct history *h, json_t *out)
{
	size_t n = 0;

	for (size_t i = 0; i < h->n_hosts; i++)
		for (size_t k = 1; k < h->hosts[i].n_segments; k++) {
			const struct history_segment *s = &h->hosts[i].segments[k];

			if (n++ < HOLES_TOLD)
				findings__say(out, "%s recorded nothing between %s and %s; %s",
					      h->hosts[i].name, as_time(s[-1].to_ns).v,
					      as_time(s->from_ns).v,
					      s->took_over
						      ? "its faults stayed on"
						      : "no fault was active there in this time");
		}
	if (n > HOLES_TOLD)
		findings__say(out, "There are %zu more such gaps: see the notes", n - HOLES_TOLD);
}

/* Warnings from before run time 0, such as servers that had not answered yet. */
static void before_start(const struct history *h, json_t *out)
{
	for (size_t i = 0; i < h->n_notes && h->notes[i].t_ns < 0; i++)
		if (!strcmp(h->notes[i].level, "warning"))
			findings__say(out, "Before the start: %s", h->notes[i].text);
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
	findings__take(out, &t);
}

static void kept_writes(const struct analysis *a, json_t *out)
{
	const struct writes *w = &a->writes;

	if (!w->attempted)
		return;
	if (!w->acked)
		findings__say(out, "Not one of %s was acknowledged",
			      as_plural(w->attempted, "write", "writes").v);
	else if (w->n_sets && !w->has_final)
		findings__say(
			out, "Whether any of %s was lost is unknown: there was no final read",
			as_plural(w->set_acked, "acknowledged write", "acknowledged writes").v);
	else if (w->set_acked && !w->all.lost)
		findings__say(out, "No acknowledged write was lost: all %s are in the final reads",
			      as_count(w->set_acked).v);
}

static void odd_writes(const struct analysis *a, json_t *out)
{
	const struct workload_writes *all = &a->writes.all;

	if (all->diverged > 0)
		findings__say(out, "The replicas still differed in their final reads");
	/* if operations are missing from the record, they may have written these values */
	if (all->unexpected && !history__is_incomplete(a->h))
		findings__say(out, "%s that nobody wrote appeared in the final reads",
			      as_plural(all->unexpected, "value", "values").v);
}

/* This is no error of the system: a client without an answer cannot know the result. */
static void recovered_writes(const struct analysis *a, json_t *out)
{
	int64_t n = a->writes.all.recovered;

	if (n)
		findings__say(out, "%s took effect, but %s got no answer",
			      as_plural(n, "write", "writes").v,
			      n == 1 ? "its client" : "their clients");
}

static void stale_reads(const struct analysis *a, json_t *out)
{
	const struct writes *w = &a->writes;

	if (w->reads_stale)
		findings__say(out, "%s of %s missed a write acknowledged before, by up to %s",
			      as_count(w->reads_stale).v,
			      as_plural(w->reads_set, "read", "reads").v,
			      as_seconds(w->max_staleness_ns).v);
}

/* ---- which nodes could reach each other ---- */

#define GRAPH_MAX 1000 /* nodes */

/* Groups of nodes that could reach each other during the cut, directly or through others. */
struct groups {
	int *of; /* by node: the first node of its group */
	size_t *size;
	size_t nodes;
	int cut[2]; /* two nodes that could not reach each other directly; -1: none */
};

static void groups__free(struct groups *g)
{
	free(g->of);
	free(g->size);
}

static void join(struct groups *g, size_t n, int a, int b)
{
	int from = g->of[a] > g->of[b] ? g->of[a] : g->of[b];
	int to = g->of[a] > g->of[b] ? g->of[b] : g->of[a];

	for (size_t i = 0; i < n && from != to; i++)
		if (g->of[i] == from)
			g->of[i] = to;
}

/* Mark in @apart (n * n) which nodes partition @f separates. Without sides, it has only edges. */
static void part(const struct history_fault *f, size_t n, bool *apart)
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

static bool groups__make(const struct history *h, struct groups *g)
{
	size_t n = h->nodes.n;
	_cleanup_free_ bool *apart = n <= GRAPH_MAX ? xcalloc(n * n + 1, sizeof(*apart)) : NULL;

	g->of = xcalloc(n + 1, sizeof(*g->of));
	g->size = xcalloc(n + 1, sizeof(*g->size));
	if (!apart)
		return false;
	for (size_t f = 0; f < h->n_faults; f++)
		if (h->faults[f].partition && h->faults[f].actual.n)
			part(&h->faults[f], n, apart);
	for (size_t i = 0; i < n; i++)
		g->of[i] = (int)i;
	g->cut[0] = g->cut[1] = -1;
	for (size_t i = 0; i < n; i++)
		for (size_t k = i + 1; k < n; k++) {
			/* a pod is separated together with its endpoint */
			size_t a = (size_t)h->endpoint_of[i], b = (size_t)h->endpoint_of[k];

			if (!apart[i * n + k] && !apart[a * n + b]) {
				join(g, n, (int)i, (int)k);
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
 * Count the acknowledgements that clients of each minority got during the cut, for writes that also
 * began in it. A minority exists only if some nodes could reach none of the others.
 */
static void minority(const struct analysis *a, json_t *out)
{
	const struct history *h = a->h;
	const struct timing *p = &a->timing;
	_cleanup_(groups__free) struct groups g = {0};
	_cleanup_free_ int64_t *acks = xcalloc(h->nodes.n + 1, sizeof(*acks));
	bool any = false, clients = false;

	if (!p->partitioned || p->cut.n != 1 || !a->writes.acked || !groups__make(h, &g))
		return;
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op op = history__op(h, i), *o = &op;
		int group = g.of[o->node];

		if (2 * g.size[group] >= g.nodes)
			continue;
		clients = true;
		acks[group] += o->kind == OP_ADD && o->outcome == OP_OK &&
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
		text__add(&t, ", a minority, acknowledged %s during the cut",
			  as_plural(acks[s], "write", "writes").v);
		findings__take(out, &t);
	}
	if (clients && !any)
		findings__say(out, "No minority acknowledged a write during the cut");
	else if (h->nodes.n && g.size[0] == g.nodes && g.cut[0] >= 0)
		findings__say(
			out,
			"%s and %s could not reach each other during the cut, but other nodes could reach both: neither was a minority",
			history__node(h, g.cut[0]), history__node(h, g.cut[1]));
}

/* ---- checks ---- */

/* Sets are left out: lost_writes() and odd_writes() describe them. */
static void checked(const json_t *checks, const char *verdict, json_t *out)
{
	const json_t *c;
	size_t i;

	json_array_foreach(checks, i, c) {
		const char *name = json__text(c, "name", ""), *words = json__text(c, "words", "");
		int64_t n = json__integer(c, "violations", 0);

		if (strcmp(json__text(c, "verdict", ""), verdict) != 0 ||
		    !strcmp(json__text(c, "check", ""), "set"))
			continue;
		if (!strcmp(verdict, "pass"))
			findings__say(out, "Check %s holds: %s", name, words);
		else if (n > 0)
			findings__say(out, "Check %s fails (%lld %s): %s", name, (long long)n,
				      n == 1 ? "violation" : "violations", words);
		else
			findings__say(out, "Whether check %s holds is unknown: %s", name, words);
	}
}

/* ---- clients ---- */

/* There is always some time between two operations. Without a fault, less means nothing. */
#define PAUSE_NS (2 * NS_PER_S)

static void unavailability(const struct analysis *a, json_t *out)
{
	const struct timing *p = &a->timing;
	_cleanup_free_ bool *served = xcalloc(p->n_sides + 1, sizeof(*served));
	struct text t = {0};
	bool said = false, notable = a->h->n_faults > 0;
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
			text__add(&t, "never had an acknowledgement");
			continue;
		}
		text__add(&t, "%sfor %s", said ? "" : "went without an acknowledgement ",
			  as_seconds(a->availability.side_gap[s]).v);
		said = true;
	}
	findings__take(out, &t);
}

/*
 * @after_per_s is the mean of the last fifth of the run. If goodput had recovered but this mean is
 * below half of the baseline, goodput fell again. Chance does not explain that much.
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
		text__add(&t, "Goodput was at its baseline of %s/s from the heal on",
			  as_rate(g->baseline_per_s).v);
	else if (g->recovery_ns != HISTORY_NONE)
		text__add(&t, "Goodput was back at its baseline of %s/s %s after the heal",
			  as_rate(g->baseline_per_s).v, as_seconds(g->recovery_ns).v);
	else if (g->after_per_s < 0.9 * g->baseline_per_s &&
		 p->end_ns - p->last_clear_ns > PAUSE_NS)
		text__add(
			&t,
			"Goodput did not come back in the %s after the heal: %s/s at the end, %s/s before the fault",
			as_seconds(p->end_ns - p->last_clear_ns).v, as_rate(g->after_per_s).v,
			as_rate(g->baseline_per_s).v);
	if (g->recovery_ns != HISTORY_NONE && g->after_per_s < 0.5 * g->baseline_per_s)
		text__add(&t, ", but it was %s/s at the end", as_rate(g->after_per_s).v);
	findings__take(out, &t);
}

/* ---- limits of the record ---- */

/* More faults than this are described together, in one sentence. */
#define FAULTS_EACH 8

static void say_hits(const char *whose, const int64_t hits[HITS], json_t *out)
{
	_cleanup_(cleanup_text) struct text t = {0};

	hits__describe(hits, &t);
	if (t.n)
		findings__say(out, "%s: %s", whose, t.v);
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
	if (n > FAULTS_EACH) {
		char whose[40];

		snprintf(whose, sizeof(whose), "All %zu faults together", n);
		return say_hits(whose, total, out);
	}
	for (size_t i = 0; i < h->n_faults; i++) {
		_cleanup_free_ char *whose = xasprintf("Fault %s", h->faults[i].name);
		const struct history_fault_event *e = history__totals(h, i);

		if (e)
			say_hits(whose, e->hits, out);
	}
}

static void why_unknown(const json_t *doubts, json_t *out)
{
	const json_t *s;
	size_t i;

	json_array_foreach(doubts, i, s)
		findings__say(out, "Unknown, because %s", json_string_value(s));
}

/* ---- leadership ---- */

/* Packets in flight and the sampling interval explain a shorter time after the heal. */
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

/* At L1 at most one of the leaders served writes, so the sentence speaks of overlapping claims. */
static void findings__split(const struct analysis *a, size_t r, json_t *out)
{
	const struct split_resource *s = &a->split.v[r];
	const char *name = a->h->resources[r].name;
	struct text t = {0};

	if (s->reused_epoch != HISTORY_NONE)
		findings__say(out, "%s and %s both led %s in term %lld, which has one leader only",
			      history__node(a->h, s->reused_by[0]),
			      history__node(a->h, s->reused_by[1]), name,
			      (long long)s->reused_epoch);
	if (s->level < 0 || !s->must_ns)
		return;
	text__add(&t,
		  s->level > 1 ? "Split brain (L%d): " : "Overlapping claims (L%d): ", s->level);
	node_list(&t, a->h, s->nodes, s->n_nodes);
	text__add(&t, " %sclaimed %s ", s->n_nodes == 2 ? "both " : "", name);
	if (s->must_ns < NS_PER_US)
		text__add(&t, "at the instant of a sample, and possibly for %s",
			  as_seconds(s->may_ns).v);
	else
		text__add(&t, "for %s (certain), %s (possible)", as_seconds(s->must_ns).v,
			  as_seconds(s->may_ns).v);
	if (s->same_epoch > 0 && s->reused_epoch == HISTORY_NONE)
		text__add(&t, "; in one epoch, which its protocol forbids");
	if (s->outlived_ns != HISTORY_NONE && s->outlived_ns >= OUTLIVED_NS)
		text__add(&t, "; it outlived the heal by %s", as_seconds(s->outlived_ns).v);
	if (s->level == 1 && has_workload(a->h, r))
		text__add(&t, "; they did not both serve writes");
	findings__take(out, &t);
}

/* The longest time in which each node answered nobody. */
static void findings__mute(const struct analysis *a, size_t r, json_t *out)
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
		findings__say(
			out,
			"%s answered nobody for %s from %s, so it is not counted as a leader of %s in this time",
			history__node(a->h, longest->node),
			as_seconds(window__length(longest->w)).v, as_time(longest->w.start_ns).v,
			a->h->resources[r].name);
	}
}

static void findings__no_split(const struct analysis *a, size_t r, json_t *out)
{
	const struct split_resource *s = &a->split.v[r];
	const struct sampling_gap *gap = claims__longest_gap(&a->claims[r]);
	struct text t = {0};

	if (s->level < 0 || s->must_ns || s->reused_epoch != HISTORY_NONE ||
	    a->h->resources[r].nodes.n < 2)
		return;
	text__add(&t, "No split brain");
	if (gap)
		text__add(&t, " longer than %s, the longest time in which a node was not sampled",
			  as_seconds(window__length(gap->w)).v);
	text__add(&t, ": at no time did two nodes certainly claim %s", a->h->resources[r].name);
	if (s->may_ns)
		text__add(&t, " (possible for %s, between samples)", as_seconds(s->may_ns).v);
	findings__take(out, &t);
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
	const char *after = a->timing.partitioned ? "after the cut" : "after the fault began";
	bool elected = v->elected >= 0;
	bool late = v->old_end_ns != HISTORY_NONE && v->old_end_ns > 0;
	struct text t = {0};

	if (elected && v->elected == v->old && late) {
		/* it gave up only because of the heal, and was elected again */
		findings__say(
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
	findings__take(out, &t);
}

static void nobody_led(const struct analysis *a, size_t r, json_t *out)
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
			findings__say(out, "Nobody led %s for %s from %s%s", name,
				      as_seconds(window__length(w)).v, as_time(w.start_ns).v,
				      w.end_ns == p->end_ns ? " until the end" : "");
		return;
	}
	if (claims__leaderless(c, p->cut_ns, p->heal_ns == HISTORY_NONE ? p->end_ns : p->heal_ns,
			       &w))
		findings__say(out, "Nobody led %s for %s during the %s, from %s", name,
			      as_seconds(window__length(w)).v, p->partitioned ? "cut" : "fault",
			      as_time(w.start_ns).v);
	if (p->heal_ns != HISTORY_NONE && claims__leaderless(c, p->heal_ns, p->end_ns, &w))
		findings__say(out, "Nobody led %s from %s to %s after the heal", name,
			      as_seconds(w.start_ns - p->heal_ns).v,
			      as_seconds(w.end_ns - p->heal_ns).v);
}

static void findings__succession(const struct analysis *a, size_t r, json_t *out)
{
	failover(a, r, out);
	nobody_led(a, r, out);
}
static void findings__epochs(const struct analysis *a, size_t r, json_t *out)
{
	const struct history_resource *res = &a->h->resources[r];

	for (size_t i = 0; i < res->nodes.n; i++) {
		struct epoch_anomaly d;
		char before[40] = "";

		if (!epochs__implausible(a->h, r, res->nodes.v[i], &d))
			continue;
		if (d.before != HISTORY_NONE)
			snprintf(before, sizeof(before), "%lld and then in ", (long long)d.before);
		findings__say(
			out,
			"The epochs of %s at %s cannot be right: it claimed in epoch %s%lld at %s; they are not used for findings about one epoch",
			res->name, history__node(a->h, res->nodes.v[i]), before, (long long)d.now,
			as_time(d.t_ns).v);
	}
}

/* ---- findings: two senders at once, and an address that moves between MAC addresses ---- */

static void two_senders(const struct history *h, const struct vrrp_router *r, json_t *out)
{
	struct text t = {0};

	if (!r->both.n)
		return;
	text__add(
		&t,
		"Two senders of VRRP router %lld (%s) were on the wire at once for %s, from %s on: %s and %s",
		(long long)r->vrid, h->resources[r->resource].name, as_seconds(r->both_ns).v,
		as_time(r->both.v[0].start_ns).v, r->names[0], r->names[1]);
	if (r->n_names > 2)
		text__add(&t, ", %zu senders in all", r->n_names);
	findings__take(out, &t);
}

static void flaps(const struct history *h, const struct vrrp_moves *a, json_t *out)
{
	if (a->moves)
		findings__say(
			out,
			"The address %s was announced from another MAC address %s (seen by %s, the last time at %s), %s",
			a->address, as_plural((int64_t)a->moves, "time", "times").v,
			history__node(h, a->node), as_time(a->at[a->moves - 1]).v,
			a->back ? "also from one that had lost it" : "and never back");
}

static void findings__wire(const struct analysis *a, json_t *out)
{
	_cleanup_(vrrp__reset) struct vrrp v = {0};

	vrrp__find(a->h, &v);
	for (size_t i = 0; i < v.n_routers; i++)
		two_senders(a->h, &v.routers[i], out);
	for (size_t i = 0; i < v.n_addresses; i++)
		flaps(a->h, &v.addresses[i], out);
}

/* ---- servers, probes and outages ---- */

/* A smaller share may be chance, or a short after-effect of the last fault. */
#define MISSING 0.5

static const char *last_line(const char *lines)
{
	const char *last = strrchr(lines, '\n');

	return last && last[1] ? last + 1 : lines;
}

/* Up to this many times are listed: "Fault stop: n1 was paused at +10.0 s, until +13.0 s". */
#define TIMES_EACH 3

static void ordered(const struct history *h, const struct history_fault *f, json_t *out)
{
	/* For one node, and for several. */
	static const char *const words[][3] = {
		{"pause", "was paused", "were paused"},
		{"kill", "was killed", "were killed"},
		{"restart", "was restarted", "were restarted"},
		{"clock", "had another wall clock", "had another wall clock"},
		{"disk", "had a full disk", "had full disks"},
		{"disk errors", "could save nothing on its disk",
		 "could save nothing on their disks"},
	};
	struct text t = {0};

	if (!f->processes_of.n || !f->actual.n || !f->types.n)
		return;
	text__add(&t, "Fault %s: ", f->name);
	for (size_t i = 0; i < f->processes_of.n; i++)
		text__add(&t, "%s%s", i ? ", " : "", history__node(h, f->processes_of.v[i]));
	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		if (!strcmp(f->types.v[0], words[i][0]))
			text__add(&t, " %s", words[i][f->processes_of.n > 1 ? 2 : 1]);
	for (size_t i = 0; i < f->actual.n && f->actual.n <= TIMES_EACH; i++) {
		text__add(&t, "%s at %s, until %s", i ? ", and" : "",
			  as_time(f->actual.v[i].start_ns).v, as_time(f->actual.v[i].end_ns).v);
	}
	if (f->actual.n > TIMES_EACH)
		text__add(&t, " %zu times", f->actual.n);
	findings__take(out, &t);
}

#define COMMAND_MAX 60 /* characters: enough to recognize it */

/* With status 0 it may have done its work, unless clients missed answers at the end. */
static void findings__servers(const struct analysis *a, json_t *out)
{
	const struct history *h = a->h;
	bool missed = a->clients.missing > MISSING;

	for (size_t i = 0; i < h->n_faults; i++)
		ordered(h, &h->faults[i], out);
	for (size_t i = 0; i < h->n_node_events; i++) {
		const struct history_node_event *e = &h->node_events[i];
		struct text t = {0};

		if (!servers__crashed(e) &&
		    !(missed && !e->fault && !strcmp(e->event, "server_exit")))
			continue;
		text__add(&t, "%.*s%s ended by itself on %s at %s: %s", COMMAND_MAX,
			  e->command ? e->command : "A server",
			  e->command && strlen(e->command) > COMMAND_MAX ? "..." : "",
			  history__node(h, e->node), as_time(e->t_ns).v, e->status);
		if (e->output_tail && *e->output_tail)
			text__add(&t, "; it wrote last: %.300s", last_line(e->output_tail));
		findings__take(out, &t);
	}
}

/* A shorter time may be normal for a recovery. */
#define OUTAGE_NS (10 * NS_PER_S)
/* Shorter times are normal on a busy machine. */
#define SLOW_NS (5 * NS_PER_S)
#define UNSENT_NS NS_PER_S

static void interruptions(const struct analysis *a, json_t *out)
{
	const struct clients *s = &a->clients;
	const struct history_workload *w = a->h->workloads;

	if (s->outage_ns > OUTAGE_NS)
		findings__say(
			out,
			"No client of %s was answered for %s from %s, while no fault was in force",
			w[s->outage_workload].name, as_seconds(s->outage_ns).v,
			as_time(s->outage_from_ns).v);
	if (s->unsent_ns > UNSENT_NS)
		findings__say(
			out,
			"The clients of %s sent nothing for %s from %s: this machine was too slow for their rate",
			w[s->unsent_workload].name, as_seconds(s->unsent_ns).v,
			as_time(s->unsent_from_ns).v);
	if (s->interrupted > 0.1)
		findings__say(
			out,
			"While no fault was in force, the clients of %s repeatedly got no answer: for %.0f %% of the time, not counting the longest interruption",
			w[s->interrupted_workload].name, 100 * s->interrupted);
	if (s->slow_ns >= SLOW_NS)
		findings__say(
			out,
			"The median answer to %s rose from %s to %s for %s from %s, while no fault was in force",
			w[s->slow_workload].name, as_seconds(s->baseline_ns).v,
			as_seconds(s->slowest_ns).v, as_seconds(s->slow_ns).v,
			as_time(s->slow_from_ns).v);
}

static void missing(const struct analysis *a, json_t *out)
{
	const struct clients *s = &a->clients;
	char answers[50] = "no answer";

	if (s->missing <= MISSING)
		return;
	if (s->missing < 1)
		snprintf(answers, sizeof(answers), "%.1f %% fewer answers than usual",
			 100 * s->missing);
	findings__say(
		out,
		"The clients of %s got %s in the last 5 s of the run, while no fault was in force",
		a->h->workloads[s->missing_workload].name, answers);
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
		text__add(&t,
			  "with status %d, but the answer was incomplete or not the expected one",
			  most);
	else if (most)
		text__add(&t, "with status %d", most);
	else
		text__add(&t, "without an answer");
	findings__take(out, &t);
}

static void findings__service(const struct analysis *a, json_t *out)
{
	interruptions(a, out);
	missing(a, out);
	failed_requests(a, out);
}
static void findings__probes(const struct analysis *a, json_t *out)
{
	for (size_t i = 0; i < a->h->n_probes; i++) {
		struct probe_totals t = probes__totals(a->h, i);
		const char *name = a->h->probes[i].name;

		if (!t.samples)
			findings__say(out, "Probe %s has had no answer", name);
		else if (t.failures)
			findings__say(out, "Probe %s: %s of %s, at most %s in a row; the last: %s",
				      name, as_count(t.failures).v,
				      as_plural(t.samples, "answer was bad", "answers were bad").v,
				      as_count(t.consecutive).v, t.error);
	}
}

/* ---- thundering herds ---- */

static void kind(const struct herd *x, json_t *out)
{
	static const char *const what[] = {
		[HERD_STAMPEDE] = "Cache stampede: one missing key was fetched by many at once",
		[HERD_FLOOD] = "Reconnect flood: clients came back all at once",
		[HERD_CONNECTIONS] =
			"Connection storm: new connections came faster than they were accepted",
		[HERD_RETRIES] =
			"Retry storm: clients without an answer asked again and added to the load",
	};
	struct text t = {0};

	if (x->kind == HERD_NONE)
		return;
	text__add(&t, "%s. In numbers: %s", what[x->kind], x->evidence[0].text);
	for (size_t i = 1; i < x->n_evidence && x->evidence[i].kind == x->kind && i < 3; i++)
		text__add(&t, "; %s", x->evidence[i].text);
	findings__take(out, &t);
}

/* One sentence for each other kind for which there is evidence. */
static void others(const struct herd *x, json_t *out)
{
	for (size_t i = 1; i < x->n_evidence; i++) {
		if (x->evidence[i].kind != x->evidence[i - 1].kind)
			findings__say(out, "There are signs of a %s too: %s",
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
		"Metastable: at the end of the run, no fault was active, but the clients of %s got only %s answers/s (%s/s before the fault) and still sent %s attempts/s",
		h->workloads[m->workload].name, as_rate(m->goodput.end).v,
		as_rate(m->goodput.baseline).v, as_rate(m->load.end).v);
	if (m->load.baseline > 0)
		text__add(&t, ", %.1f times as many as before the fault",
			  m->load.end / m->load.baseline);
	text__add(&t, ": this load kept the service overloaded");
	findings__take(out, &t);
}

/*
 * Is the period as long as an answer takes? Then these are no retries: a client with a limited
 * number of open requests, such as a proxy, sends the next one when an answer arrives.
 */
static bool in_batches(const struct herd_metric *m)
{
	int64_t period = m->synchrony.period_ns;

	return m->first_byte_ns != HISTORY_NONE && m->first_byte_ns > period - period / 4 &&
	       m->first_byte_ns < period + period / 4;
}

/* Lower is more useful: batches come after retries, the sum of all nodes comes last. */
static int vagueness(const struct herd_metric *m)
{
	return !m->service && m->workload < 0 ? 2 : in_batches(m);
}

/* Separated clients retry together after each timeout: harmless, unless the load increases. */
static bool is_crowd(const struct herd_metric *m)
{
	return m->pbr >= 2 || m->fault_pbr >= 2;
}

/* The metric with the clearest period. The other metrics mostly count the same clients. */
static const struct herd_metric *in_step(const struct herd *x)
{
	const struct herd_metric *best = NULL;

	for (size_t i = 0; i < x->n; i++) {
		const struct herd_metric *m = &x->v[i];

		if (m->synchrony.period_ns == HISTORY_NONE || !is_crowd(m))
			continue;
		if (!best || vagueness(m) < vagueness(best) ||
		    (vagueness(m) == vagueness(best) && m->synchrony.r > best->synchrony.r))
			best = m;
	}
	return best;
}

static const char *why_in_step(const struct herd *x, const struct herd_metric *m)
{
	if (in_batches(m))
		return "an answer takes about as long, so these are no retries: clients send new requests when answers arrive";
	if (x->kind == HERD_STAMPEDE && m->workload < 0)
		return "cached entries expire at the same time; random lifetimes would spread them";
	return "all clients wait the same time before they try again; random waiting times would spread them";
}

static void synchrony(const struct history *h, const struct herd *x, json_t *out)
{
	const struct herd_metric *m = in_step(x);

	if (m)
		findings__say(
			out,
			"%s of %s came at the same time, every %s (R = %.2f, where 1 is all at the same instant and 0 spread evenly): %s",
			m->connects		       ? "Connections"
			: strcmp(m->metric, "packets") ? "Attempts"
						       : "Packets",
			herd_metric__name(h, m) ?: "all nodes",
			as_seconds(m->synchrony.period_ns).v, m->synchrony.r, why_in_step(x, m));
}

static void findings__herd(const struct history *h, const struct herd *x, json_t *out)
{
	kind(x, out);
	for (size_t i = 0; i < x->n; i++)
		metastable(h, &x->v[i], out);
	others(x, out);
	synchrony(h, x, out);
}

/* ---- all findings, in the order of their importance ---- */

json_t *findings__build(const struct analysis *a, const json_t *doubts, const json_t *checks)
{
	const struct history *h = a->h;
	json_t *out = json_array();

	incomplete(a, out);
	holes(h, out);
	before_start(h, out);
	clocks(h, out);
	for (size_t r = 0; r < h->n_resources; r++)
		findings__split(a, r, out);
	findings__wire(a, out);
	for (size_t r = 0; r < h->n_resources; r++)
		findings__epochs(a, r, out);
	findings__servers(a, out);
	findings__probes(a, out);
	lost_writes(a, out);
	odd_writes(a, out);
	/* causes come before their effects */
	findings__herd(h, &a->herd, out);
	findings__service(a, out);
	checked(checks, "fail", out);
	checked(checks, "unknown", out);
	stale_reads(a, out);
	why_unknown(doubts, out);
	for (size_t r = 0; r < h->n_resources; r++)
		findings__no_split(a, r, out);
	kept_writes(a, out);
	checked(checks, "pass", out);
	minority(a, out);
	for (size_t r = 0; r < h->n_resources; r++) {
		findings__mute(a, r, out);
		findings__succession(a, r, out);
	}
	unavailability(a, out);
	recovered_writes(a, out);
	if (!h->expect.n && !h->n_workloads && !h->n_resources && !h->n_node_events)
		findings__say(
			out,
			"Nothing was judged: there is no expectation, no workload, no role and no server to watch");
	recovery(a, out);
	faults(a, out);
	return out;
}
