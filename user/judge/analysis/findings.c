// SPDX-License-Identifier: GPL-2.0-only
/* findings.c: what the numbers of the summary show, in sentences, the most important first. */
#include "judge/analysis/internal.h"
#include "lib/json.h"
#include "lib/memory.h"

#include <string.h>

void findings__take(json_t *out, struct text *t)
{
	if (t->n && !strchr(".?", t->v[t->n - 1]))
		text__add(t, ".");
	if (t->n)
		json_array_append_new(out, json_words(t->v));
	free(t->v);
}

void findings__say(json_t *out, const char *fmt, ...)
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
		  as_several(w->set_acked, "acknowledged write", "acknowledged writes").v,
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
			      as_several(w->attempted, "write", "writes").v);
	else if (w->n_sets && !w->has_final)
		findings__say(
			out, "Whether any of %s was lost is unknown: there was no final read",
			as_several(w->set_acked, "acknowledged write", "acknowledged writes").v);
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
			      as_several(all->unexpected, "value", "values").v);
}

/* This is no error of the system: a client without an answer cannot know the result. */
static void recovered_writes(const struct analysis *a, json_t *out)
{
	int64_t n = a->writes.all.recovered;

	if (n)
		findings__say(out, "%s took effect, but %s got no answer",
			      as_several(n, "write", "writes").v,
			      n == 1 ? "its client" : "their clients");
}

static void stale_reads(const struct analysis *a, json_t *out)
{
	const struct writes *w = &a->writes;

	if (w->reads_stale)
		findings__say(out, "%s of %s missed a write acknowledged before, by up to %s",
			      as_count(w->reads_stale).v,
			      as_several(w->reads_set, "read", "reads").v,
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
			  as_several(acks[s], "write", "writes").v);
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

json_t *findings__make(const struct analysis *a, const json_t *doubts, const json_t *checks)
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
