// SPDX-License-Identifier: GPL-2.0-only
/* faults.c: the findings about what the faults did. */
#include "judge/analysis/analysis.h"
#include "judge/analysis/fault_hits.h"
#include "judge/findings/finding.h"
#include "lib/cleanup.h"
#include "lib/hits.h"
#include "lib/json.h"
#include "lib/memory.h"

#include <string.h>
#include <sys/param.h>

/* Up to this many occurrences are listed: "n1 was paused at +10.0 s, until +13.0 s". */
#define OCCURRENCES_MAX 3

/* Such an exit is no crash, since the fault explains it. But it may be the main result. */
static void add_first_exit(struct finding *f, const struct history_fault *x)
{
	for (size_t i = 0; i < f->h->n_node_events && !x->kill; i++) {
		const struct history_node_event *e = &f->h->node_events[i];

		if (e->fault && !strcmp(e->fault, x->name))
			return finding__add(f, "; a server on %s exited at %s",
					    history__node(f->h, e->node), as_time(e->t_ns).v);
	}
}

/* A worker that its own server has replaced ends no command, so chaos has restarted nothing. */
static bool was_restarted(const struct history *h, const struct history_fault *x)
{
	bool exited = false, started = false;

	for (const struct history_node_event *e = h->node_events;
	     e && e < h->node_events + h->n_node_events; e++) {
		exited |= e->fault && !strcmp(e->fault, x->name);
		started |= !strcmp(e->event, "started") && e->t_ns > x->actual.v[0].start_ns &&
			   history_fault__has_processes_of(h, x, e->node);
	}
	return !x->permanent && started && (exited || !x->process);
}

/* Returns when the last node of the kill @x was seen to run again after its occurrence @k, or HISTORY_NONE. */
static int64_t restart_time(const struct history *h, const struct history_fault *x, size_t k)
{
	const int64_t until_ns = k + 1 < x->actual.n ? x->actual.v[k + 1].start_ns : INT64_MAX;
	int64_t last_ns = HISTORY_NONE;

	for (size_t i = 0; i < x->processes_of.n; i++) {
		int64_t first_ns = until_ns;

		for (const struct history_node_event *e = h->node_events;
		     e && e < h->node_events + h->n_node_events; e++)
			if (!strcmp(e->event, "started") && e->t_ns > x->actual.v[k].start_ns &&
			    h->endpoint_of[e->node] == h->endpoint_of[x->processes_of.v[i]])
				first_ns = MIN(first_ns, e->t_ns);
		if (first_ns < until_ns)
			last_ns = MAX(last_ns, first_ns);
	}
	return last_ns;
}

static void process_fault(struct finding *f)
{
	/* The fault type, and the phrases for one node and for several. */
	static const char *const phrases[][3] = {
		{"pause", "was paused", "were paused"},
		{"kill", "was killed", "were killed"},
		{"restart", "was restarted", "were restarted"},
		{"clock", "had clock skew", "had clock skew"},
		{"disk", "had a full disk", "had full disks"},
		{"disk errors", "had disk write errors", "had disk write errors"},
		{"disk latency", "had a slow disk", "had slow disks"},
	};
	const struct history *h = f->h;
	const struct history_fault *x = &h->faults[f->index];

	if (!x->processes_of.n || x->command || !x->actual.n || !x->types.n ||
	    fault__hit_nothing(h, f->index))
		return;
	finding__add(f, "Fault %s: ", x->name);
	if (x->process)
		finding__add(f, "%s in ", x->process);
	for (size_t i = 0; i < x->processes_of.n; i++)
		finding__add(f, "%s%s", i ? ", " : "", history__node(h, x->processes_of.v[i]));
	for (size_t i = 0; i < ARRAY_SIZE(phrases); i++)
		if (!strcmp(x->types.v[0], phrases[i][0]))
			finding__add(f, " %s",
				     phrases[i][x->processes_of.n > 1 && !x->process ? 2 : 1]);
	for (size_t i = 0; i < x->actual.n && x->actual.n <= OCCURRENCES_MAX; i++) {
		/* Outside a lab, a supervisor restarts the server, whatever the `for` of the kill. */
		const int64_t end_ns = strcmp(x->types.v[0], "kill") != 0 ? x->actual.v[i].end_ns
				       : was_restarted(h, x)		  ? restart_time(h, x, i)
									  : HISTORY_NONE;

		finding__add(f, "%s at %s", i ? ", and" : "", as_time(x->actual.v[i].start_ns).v);
		if (end_ns != HISTORY_NONE)
			finding__add(f, ", until %s", as_time(end_ns).v);
	}
	if (x->actual.n > OCCURRENCES_MAX)
		finding__add(f, " %s times", as_count(finding__count(f, ".occurrences")).v);
	if (!strcmp(x->types.v[0], "kill") && was_restarted(h, x))
		finding__add(f, ", and then restarted");
	if (finding__has(f, ".syncs"))
		finding__add(f, "; it affected %s",
			     as_plural(finding__count(f, ".syncs"), "sync call", "sync calls").v);
	add_first_exit(f, x);
}

static void describe_action(struct finding *f, const struct history_fault *x,
			    const struct history_action *a)
{
	const char *newline = a->output ? strrchr(a->output, '\n') : NULL;

	finding__add(f, "Action %s: `%.200s%s` ran in %s from %s to %s and %s%s", x->name,
		     a->command, strlen(a->command) > 200 ? "..." : "",
		     history__node(f->h, a->node), as_time(a->ran.start_ns).v,
		     as_time(a->ran.end_ns).v, a->error ? "failed: " : "succeeded", a->error ?: "");
	if (a->output && *a->output)
		finding__add(f, "; its last line was `%.200s`", newline ? newline + 1 : a->output);
	finding__end(f);
}

/* Of many executions, the first one and the first one that failed are shown. */
static void actions(struct finding *f)
{
	const struct history_fault *x = &f->h->faults[f->index];
	int64_t failed = 0;

	for (size_t i = 0; i < x->n_actions; i++) {
		if (x->n_actions <= OCCURRENCES_MAX || !i || (x->actions[i].error && !failed))
			describe_action(f, x, &x->actions[i]);
		failed += x->actions[i].error != NULL;
	}
	if (x->n_actions > OCCURRENCES_MAX)
		finding__add(f, "Action %s: %s of its %s executions failed", x->name,
			     failed ? as_count(failed).v : "none",
			     as_count((int64_t)x->n_actions).v);
}

/* Adds " at +1.0 s and +3.0 s", or " 5 times from +1.0 s to +9.0 s". */
static void add_occurrences(struct finding *f, const struct windows *w)
{
	if (w->n > OCCURRENCES_MAX)
		finding__add(f, " %s times from %s to %s", as_count((int64_t)w->n).v,
			     as_time(w->v[0].start_ns).v, as_time(w->v[w->n - 1].start_ns).v);
	for (size_t i = 0; i < w->n && w->n <= OCCURRENCES_MAX; i++)
		finding__add(f, " %s %s", i ? "and" : "at", as_time(w->v[i].start_ns).v);
}

/* The first of the faults that were written as one speaks for all. */
static void skipped(struct finding *f)
{
	const struct history_fault *x = &f->h->faults[f->index];
	struct windows w;

	for (const struct history_fault *earlier = f->h->faults; earlier < x; earlier++)
		if (fault__is_sibling(earlier, x))
			return;
	w = fault__skipped(f->h, x);
	if (w.n)
		finding__add(f, "Fault %s was skipped", x->written_as ?: x->name);
	add_occurrences(f, &w);
	if (w.n)
		finding__add(f, ", because none of its endpoints had the role");
	free(w.v);
}

/* With more faults than this, one sentence describes them all. */
#define FAULTS_LISTED_MAX 8

static void add_hits(const json_t *fault, int64_t hits[HITS])
{
	for (size_t k = 0; k < HITS; k++)
		hits[k] += json__integer(json_object_get(fault, "hits"), hit_names[k], 0);
}

/* Adds the hits of all faults to @hits. Returns how many faults have counters. */
static size_t total_hits(const struct finding *f, int64_t hits[HITS])
{
	const json_t *x;
	size_t i, n = 0;

	json_array_foreach(json_object_get(f->summary, "faults"), i, x) {
		n += history__totals(f->h, i) != NULL;
		add_hits(x, hits);
	}
	return n;
}

static bool is_on_all_edges(const json_t *edges, const char *node)
{
	const json_t *e;
	size_t i;

	json_array_foreach(edges, i, e)
		if (strcmp(json__text(e, "from", ""), node) != 0 &&
		    strcmp(json__text(e, "to", ""), node) != 0)
			return false;
	return *node;
}

/* The name of a fault on a random follower has only the leader. */
static void name_follower(const json_t *fault, struct text *t)
{
	const json_t *edges = json_object_get(fault, "edges");
	const char *from = json__text(json_array_get(edges, 0), "from", ""),
		   *to = json__text(json_array_get(edges, 0), "to", "");

	if (!t->n || !strstr(json__text(fault, "name", ""), "-follower-of-"))
		return;
	if (is_on_all_edges(edges, from) && is_on_all_edges(edges, to))
		text__add(t, " between %s and %s", from, to);
	else if (is_on_all_edges(edges, from) || is_on_all_edges(edges, to))
		text__add(t, " on the links of %s", is_on_all_edges(edges, from) ? from : to);
}

static void hits(struct finding *f)
{
	const json_t *faults = json_object_get(f->summary, "faults"), *x;
	int64_t total[HITS] = {0};
	size_t n = total_hits(f, total), i;

	if (n > FAULTS_LISTED_MAX) {
		_cleanup_(cleanup_text) struct text t = {0};

		hits__describe(total, &t);
		if (t.n)
			finding__add(f, "All %zu faults together: %s", n, t.v);
		return;
	}
	json_array_foreach(faults, i, x) {
		_cleanup_(cleanup_text) struct text t = {0};
		_cleanup_free_ char *path = xasprintf("faults[%s].hits", json__text(x, "name", ""));
		int64_t own[HITS] = {0};

		add_hits(x, own);
		hits__describe(own, &t);
		name_follower(x, &t);
		if (t.n && finding__value(f, path))
			finding__add(f, "Fault %s: %s", json__text(x, "name", ""), t.v);
		finding__end(f);
	}
}

/* This also makes the run unknown, unless the fault is a limit; see fault_hits.c. */
static void no_effect(struct finding *f)
{
	int64_t own[HITS] = {0}, affected = 0, matched = 0;
	const json_t *edge;
	size_t i;

	add_hits(f->element, own);
	for (size_t k = 0; k < HITS; k++)
		affected += own[k];
	json_array_foreach(json_object_get(f->element, "edges"), i, edge)
		matched += json__integer(edge, "matched", 0);
	if (matched && !affected)
		finding__add(
			f,
			"Fault %s matched %s but affected none, so this run does not show its effect; make it stronger or longer, or send more traffic or connections",
			json__text(f->element, "name", ""),
			as_plural(matched, "packet", "packets").v);
}

/* The hits of one type or one occurrence of a fault say nothing about its others. */
static void partial_effect(struct finding *f)
{
	const struct history_fault *x = &f->h->faults[f->index];
	const struct history_fault_event *totals = history__totals(f->h, f->index);
	struct windows w;

	if (!totals || !totals->n_edges || history__is_incomplete(f->h) ||
	    fault__hit_nothing(f->h, f->index))
		return;
	for (size_t i = 0; i < x->types.n && x->types.n > 1; i++) {
		const enum hit counter = hits__counter(x->types.v[i]);

		if (counter != HITS && !totals->hits[counter])
			finding__add(
				f,
				"The `%s` of fault %s affected no packet, so this run does not show its effect",
				x->types.v[i], x->name);
		finding__end(f);
	}
	w = fault__without_hits(f->h, f->index);
	/* With two leaders, the fault on one may already have isolated the other. */
	if (w.n && w.n < x->actual.n && !x->written_as) {
		finding__add(f, "Fault %s was armed", x->name);
		add_occurrences(f, &w);
		finding__add(f, " without affecting a packet (%zu of its %zu occurrences)", w.n,
			     x->actual.n);
	}
	free(w.v);
}

const struct finding_type faults_findings[] = {
	{"fault.no_effect", SEVERITY_WARNING, "A fault matched packets, but affected none.",
	 no_effect, .each = "faults"},
	{"fault.partial_effect", SEVERITY_WARNING,
	 "A fault affected packets, but one of its types or occurrences affected none.",
	 partial_effect, .each = "faults"},
	{"fault.skipped", SEVERITY_WARNING,
	 "An occurrence of a fault on a role was skipped, because none of its endpoints had the role.",
	 skipped, .each = "faults"},
	{"fault.processes", SEVERITY_INFO, "Which processes a fault affected, and when.",
	 process_fault, .metrics = {".occurrences"}, .each = "faults"},
	{"fault.action", SEVERITY_INFO,
	 "When the command of an operator's action ran, and its result.", actions,
	 .each = "faults"},
	{"fault.hits", SEVERITY_INFO, "How many packets a fault affected.", hits},
	{0},
};
