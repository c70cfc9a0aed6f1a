// SPDX-License-Identifier: GPL-2.0-only
/* fault_hits.c: detects and explains faults that hit no packet. */
#include "judge/analysis/fault_hits.h"
#include "lib/array.h"
#include "lib/compare.h"
#include "judge/analysis/format.h"
#include "record/reader/history.h"
#include "lib/hits.h"
#include "lib/memory.h"

#include <stdio.h>

/* A rate also applies to packets that stay within it: it is the capacity of their link. */
static bool is_only_rate(const struct history_fault *f)
{
	for (size_t i = 0; i < f->types.n; i++)
		if (strcmp(f->types.v[i], "rate") != 0)
			return false;
	return true;
}

static bool has_matched(const struct history *h, size_t fault)
{
	for (size_t i = 0; i < h->n_fault_events; i++) {
		const struct history_fault_event *e = &h->fault_events[i];

		for (size_t k = 0; e->fault == (int)fault && k < e->n_edges; k++)
			if (e->edges[k].matched > 0)
				return true;
	}
	return false;
}

bool fault__hit_nothing(const struct history *h, size_t fault)
{
	for (size_t i = 0; i < h->n_fault_events; i++) {
		const struct history_fault_event *e = &h->fault_events[i];

		if (e->fault != (int)fault)
			continue;
		if (e->event == FAULT_FIRST_HIT)
			return false;
		for (size_t k = 0; k < HITS; k++)
			if (e->hits[k] > 0)
				return false;
		for (size_t k = 0; k < e->n_edges; k++)
			if (e->edges[k].dropped > 0 || e->edges[k].first_hit_ns != HISTORY_NONE)
				return false;
	}
	return !is_only_rate(&h->faults[fault]) || !has_matched(h, fault);
}

static bool is_on_side(const struct history *h, int node, int side)
{
	return side == HISTORY_OTHER || node == side || (node >= 0 && h->endpoint_of[node] == side);
}

static bool is_between(const struct history *h, const struct history_bins *b,
		       const struct history_edge *e)
{
	return (is_on_side(h, b->client, e->from) && is_on_side(h, b->server, e->to)) ||
	       (is_on_side(h, b->client, e->to) && is_on_side(h, b->server, e->from));
}

/* Returns why the HTTP match of the fault could not read its packets, or NULL. */
static const char *unreadable(const struct history *h, const struct history_fault *f)
{
	const char *why = NULL;

	for (size_t i = 0; i < h->n_fault_events; i++) {
		const struct history_fault_event *e = &h->fault_events[i];

		for (size_t k = 0; e->fault == f - h->faults && k < e->n_edges && !why; k++)
			why = hits__unreadable(e->edges[k].tls, e->edges[k].http2);
	}
	return why;
}

/* Returns the last exit by itself, before @f ended, of a server at an end of @f or @anywhere; or NULL. */
static const struct history_node_event *exit_before(const struct history *h,
						    const struct history_fault *f, bool anywhere)
{
	const struct history_node_event *found = NULL;

	for (size_t i = 0; i < h->n_node_events; i++) {
		const struct history_node_event *e = &h->node_events[i];

		if (strcmp(e->event, "server_exit") != 0 || e->fault ||
		    e->t_ns > f->actual.v[f->actual.n - 1].end_ns)
			continue;
		for (size_t k = 0; k < f->n_edges; k++)
			if (anywhere || f->edges[k].from == e->node || f->edges[k].to == e->node)
				found = e;
	}
	return found;
}

/* The guess is based on the traffic between the endpoints while the fault was active. */
char *fault__likely_reason(const struct history *h, const struct history_fault *f)
{
	int64_t packets = 0, all = 0;
	const char *why = unreadable(h, f);
	const struct history_node_event *gone;
	char example[32] = "";
	int port = 0;

	if (history__is_incomplete(h))
		return xstrdup(" on the nodes that have a record, but some records are incomplete");
	if (has_matched(h, (size_t)(f - h->faults)))
		return xstrdup(": it matched packets, but affected none");
	if (why)
		return xasprintf(": %s", why);
	for (size_t i = 0; i < h->n_bins; i++) {
		const struct history_bins *b = &h->bins[i];
		bool between = false;

		for (size_t k = 0; k < f->n_edges && !between; k++)
			between = is_between(h, b, &f->edges[k]);
		for (size_t k = 0; b->counts[BINS_PACKETS] && k < b->n; k++) {
			int64_t at = b->start_ns + (int64_t)k * b->bin_ns,
				n = b->counts[BINS_PACKETS][k];

			if (n <= 0 || at + b->bin_ns < f->actual.v[0].start_ns ||
			    at > f->actual.v[f->actual.n - 1].end_ns)
				continue;
			all += n;
			packets += between ? n : 0;
			port = between && b->port ? b->port : port;
		}
	}
	if (port)
		snprintf(example, sizeof(example), "; some went to port %d", port);
	/* Without any traffic, the server that has exited may have been the source of all. */
	gone = packets ? NULL : exit_before(h, f, !all);
	if (gone)
		return xasprintf(": the server of %s had exited at %s",
				 history__node(h, gone->node), as_time(gone->t_ns).v);
	if (packets && f->match)
		return xasprintf(
			": its endpoints exchanged %lld packets, but none met its `match` (%s)%s",
			(long long)packets, f->match, example);
	if (packets && port)
		return xasprintf(
			", although its endpoints exchanged %lld packets, for example to port %d: does the fault match another port or protocol?",
			(long long)packets, port);
	if (packets)
		return xasprintf(", although its endpoints exchanged %lld packets",
				 (long long)packets);
	/* The traffic of a pod that is in several endpoints is recorded for only one of them. */
	if (all && h->n_hosts)
		return f->match ? xasprintf(": none met its `match` (%s)", f->match) : xstrdup("");
	return xstrdup(
		all ? ": its endpoints exchanged no packets in that time"
		: h->n_bins
			? ": no traffic was seen in that time; does the traffic use another interface?"
			: "");
}

bool fault__is_sibling(const struct history_fault *a, const struct history_fault *b)
{
	return a == b || (a->written_as && b->written_as && !strcmp(a->written_as, b->written_as));
}

/* A server whose first probe is slow, or a later leader, may still have got the occurrence @w. */
static bool began_in(const struct history *h, const struct history_fault *f, struct window w)
{
	for (const struct history_fault *x = h->faults; x < h->faults + h->n_faults; x++)
		for (size_t i = 0; i < x->actual.n && fault__is_sibling(f, x); i++)
			if (x->actual.v[i].start_ns >= w.start_ns &&
			    x->actual.v[i].start_ns < w.end_ns)
				return true;
	return false;
}

ORDER_BY(by_start, struct window, start_ns);

struct windows fault__skipped(const struct history *h, const struct history_fault *f)
{
	struct windows all = {0};
	size_t n = 0;

	for (const struct history_fault *x = h->faults; x < h->faults + h->n_faults; x++)
		for (size_t i = 0; i < x->vacant.n && fault__is_sibling(f, x); i++)
			*ARRAY_ADD(all.v, all.n) = x->vacant.v[i];
	if (all.n)
		qsort(all.v, all.n, sizeof(*all.v), by_start);
	/* Each endpoint has recorded the same occurrence. */
	for (size_t i = 0; i < all.n; i++)
		if ((!n || all.v[i].start_ns != all.v[n - 1].start_ns) && !began_in(h, f, all.v[i]))
			all.v[n++] = all.v[i];
	all.n = n;
	return all;
}

/*
 * The counters of a short occurrence may be read when the next one has begun, so they cannot tell.
 * What can is that there was no hit since the previous occurrence.
 */
struct windows fault__without_hits(const struct history *h, size_t fault)
{
	const struct history_fault *f = &h->faults[fault];
	struct windows all = {0};
	size_t at = 0;

	for (size_t i = 0; i < h->n_fault_events && at < f->actual.n; i++) {
		const struct history_fault_event *e = &h->fault_events[i];
		bool hit = false;

		if (e->fault != (int)fault || e->event != FAULT_CLEARED ||
		    e->t_ns != f->actual.v[at].end_ns)
			continue;
		for (size_t k = 0; k < e->n_edges; k++)
			hit |= e->edges[k].last_hit_ns != HISTORY_NONE &&
			       (!at || e->edges[k].last_hit_ns >= f->certain.v[at - 1].end_ns);
		if (!hit)
			*ARRAY_ADD(all.v, all.n) = f->actual.v[at];
		at++;
	}
	return all;
}
