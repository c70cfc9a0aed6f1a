// SPDX-License-Identifier: GPL-2.0-only
#include "judge/steady.h"
#include "judge/analysis/analysis.h"
#include "judge/analysis/traffic.h"
#include "judge/judge.h"
#include "judge/verdict/expect.h"
#include "judge/verdict/paths.h"
#include "judge/verdict/metrics.h"
#include "judge/verdict/verdict.h"
#include "lib/cleanup.h"
#include "lib/json.h"

#include <string.h>

/* A request that hangs is recorded only at its timeout. */
static int64_t steady_since(const struct history *h)
{
	int64_t ns = RECOVERY_NEVER_NS;

	for (size_t i = 0; i < h->n_workloads; i++)
		if (h->workloads[i].timeout_ns > ns)
			ns = h->workloads[i].timeout_ns;
	return h->last_ns - ns;
}

/* A fault on a role is recorded once for each server that might have had the role. */
static bool has_started(const struct history *h, const struct history_fault *f)
{
	for (const struct history_fault *g = h->faults; g < h->faults + h->n_faults; g++)
		if (g->actual.n && (g == f || (g->written_as && f->written_as &&
					       !strcmp(g->written_as, f->written_as))))
			return true;
	return false;
}

static bool faults_ended(const struct history *h, int64_t since_ns)
{
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		const struct windows *w = &f->actual;

		if (!has_started(h, f) || f->uncleared ||
		    (w->n && (w->n < f->windows.n || w->v[w->n - 1].end_ns > since_ns)))
			return false;
	}
	return h->n_faults;
}

static bool is_same_state(const struct history_role *a, const struct history_role *b)
{
	return a->role == b->role && a->claim == b->claim && a->epoch == b->epoch &&
	       a->in_sync == b->in_sync && !strcmp(a->leader ?: "", b->leader ?: "");
}

/* Returns the state of @node since @since_ns, or NULL if it is not known or has changed. */
static const struct history_role *steady_role(const struct history *h, int resource, int node,
					      int64_t since_ns)
{
	const struct history_role *first = NULL;

	for (const struct history_role *s = h->roles; s < h->roles + h->n_roles; s++) {
		if (s->resource != resource || s->node != node || s->recv_ns < since_ns)
			continue;
		first = first ?: s;
		if (s->role == ROLE_ERROR || !is_same_state(first, s))
			return NULL;
	}
	return first;
}

static int most_in_sync(const struct history *h, int resource)
{
	int n = 0;

	for (const struct history_role *s = h->roles; s < h->roles + h->n_roles; s++)
		if (s->resource == resource && s->in_sync > n)
			n = s->in_sync;
	return n;
}

static bool roles_are_steady(const struct analysis *a, int64_t since_ns)
{
	const struct history *h = a->h;
	bool any_leader = false;

	for (int r = 0; r < (int)h->n_resources; r++) {
		const struct history_nodes *nodes = &h->resources[r].nodes;
		size_t leaders = 0;

		for (size_t i = 0; i < nodes->n; i++) {
			const struct history_role *s = steady_role(h, r, nodes->v[i], since_ns);

			if (!s || (s->claim && s->in_sync < most_in_sync(h, r)))
				return false;
			leaders += s->claim;
		}
		if (leaders != (a->claims[r].n ? 1 : 0))
			return false;
		any_leader |= leaders;
	}
	return any_leader;
}

static bool clients_are_steady(const struct analysis *a, int64_t since_ns)
{
	const struct bounded_time *time = &a->recovery.time;
	const struct history *h = a->h;

	/* A command may have more to do. */
	for (size_t i = 0; i < h->n_workloads; i++)
		if (h->workloads[i].command.exists)
			return false;
	for (size_t i = 0; i < h->n_ops; i++)
		if (request__has_failed(a->outcomes.result[i]) &&
		    history__op(h, i).return_ns >= since_ns)
			return false;
	return time__is_finite(*time) && !time->open && !a->slowdown.time.at_least;
}

static bool probes_are_steady(const struct history *h, int64_t since_ns)
{
	size_t n_sampled = 0;
	int last = -1;

	for (size_t i = 0; i < h->n_probe_results; i++) {
		const struct history_probe_result *x = &h->probe_results[i];

		if (x->t_ns < since_ns)
			continue;
		if (x->cause != CAUSE_NONE)
			return false;
		n_sampled += x->probe != last;
		last = x->probe;
	}
	return n_sampled == h->n_probes;
}

/* Ratios and percentiles depend on the length of the run. @list is of evaluated expectations. */
static bool needs_more_time(const json_t *list, bool needs_value)
{
	const json_t *x;
	size_t i;

	json_array_foreach(list, i, x) {
		_cleanup_(cleanup_expect) struct expect *e = NULL;
		struct error err = {0};
		struct metric_value value;

		if (expect__parse(json__text(x, "expr", ""), &e, &err) || !e->metric->performance)
			continue;
		/*
		 * The verdict cannot be used, because ratios never fail a run that is still in
		 * progress.
		 */
		value = metric_value__from_json(json_object_get(x, "value"), e->metric->unit);
		if (!expect__test(e, value) || (needs_value && !json__text(x, "found", NULL)))
			return true;
	}
	return false;
}

bool judge__is_steady(const struct history *h)
{
	_cleanup_(analysis__free) struct analysis a = {.h = h};
	const int64_t since_ns = steady_since(h);
	json_auto_t *summary = NULL;

	if (!faults_ended(h, since_ns) || !probes_are_steady(h, since_ns))
		return false;
	analysis__run(h, &a);
	if (!roles_are_steady(&a, since_ns) || !clients_are_steady(&a, since_ns))
		return false;
	summary = judge__summary(h);
	return !needs_more_time(json_object_get(summary, "expectations"), true) &&
	       !needs_more_time(json_object_get(summary, "defaults"), false);
}

/* requests.failed_excess leaves out up to this much after a fault. */
#define EXCUSED_NS (10 * NS_PER_S)

bool judge__ends_with_failures(const struct history *h)
{
	_cleanup_(analysis__free) struct analysis a = {.h = h};
	const struct timing *t = &a.timing;

	analysis__run(h, &a);
	if (t->last_clear_ns == HISTORY_NONE || t->end_ns - t->last_clear_ns > EXCUSED_NS)
		return false;
	for (size_t i = 0; i < h->n_ops; i++)
		if (request__has_failed(a.outcomes.result[i]) &&
		    history__op(h, i).scheduled_ns > (t->last_clear_ns + t->end_ns) / 2)
			return true;
	return false;
}

/* A link that carries no packet for this long at the end has stopped. */
#define SILENT_NS (3 * NS_PER_S)

static bool has_role(const struct history *h, int node)
{
	for (size_t r = 0; r < h->n_resources; r++)
		for (size_t i = 0; i < h->resources[r].nodes.n; i++)
			if (h->resources[r].nodes.v[i] == node)
				return true;
	return false;
}

bool judge__calls_have_resumed(const struct history *h)
{
	_cleanup_(timing__free) struct timing t = {0};
	_cleanup_free_ struct {
		bool before, at_end;
	} *links = xcalloc(h->nodes.n * h->nodes.n + 1, sizeof(*links));

	timing__compute(h, &t);
	for (const struct history_bins *b = h->bins; b && b < h->bins + h->n_bins; b++) {
		if (b->client < 0 || b->server < 0 || has_role(h, b->client) ||
		    has_role(h, b->server))
			continue;
		for (size_t i = 0; b->counts[BINS_PACKETS] && i < b->n; i++) {
			const int64_t at_ns = bins__middle(b, i);
			typeof(links) x =
				&links[(size_t)b->client * h->nodes.n + (size_t)b->server];

			if (!b->counts[BINS_PACKETS][i])
				continue;
			/* The calls at the start may be the only ones. */
			x->before |= at_ns > t.first_fault_ns / 2 && at_ns < t.first_fault_ns;
			x->at_end |= at_ns > t.end_ns - SILENT_NS;
		}
	}
	for (size_t i = 0; i < h->nodes.n * h->nodes.n; i++)
		if (links[i].before && !links[i].at_end)
			return false;
	return true;
}
