// SPDX-License-Identifier: GPL-2.0-only
/*
 * run_queue.c: a namespace has a limit of active runs. Further objects wait, and their spec is not
 * even read. So thousands of objects in one namespace do not slow down the others. Agents that
 * start runs at the same moment do not see each other's runs: the limit can be exceeded by one run
 * for each agent.
 *
 * While a child loads its BPF programs it has 18 MiB and needs a CPU, later 6 MiB and next to
 * none. So only a few children of this node do that at a time. Then the first ones are ready early,
 * and not all of them late.
 */
#include "k8s/agent/run/runs_internal.h"

#include "k8s/resource/coordinate.h"
#include "k8s/pods/quota.h"
#include "lib/clock.h"

#include <string.h>

enum {
	LOOKED_AT =
		/* how many objects may look for their pods at a time, as a multiple of the limit */
	4,
	PREPARING_MAX = 4,
	PREPARING_OF_NS = 2,	/* of one namespace: it cannot hold up the others */
	PREPARING_LIMIT_S = 20, /* a child that takes longer does not count any more */
};

bool agent_run__is_active(const struct agent_run *r)
{
	return r->begun && !r->refused && !r->gone && !status__is_over(r->obj);
}

/* True if the run counts for the limit: it is active, or a request to begin it is on its way. */
static bool takes_a_place(const struct agent_run *r)
{
	return agent_run__is_active(r) || ((r->start.busy || coordinate__has_begun(r->obj)) &&
					   !r->begun && !r->refused && !r->gone);
}

bool agent_run__must_queue(struct agent_run *r)
{
	unsigned long most, active = 0, open = 0, waiting = 0;

	r->queued = false;
	if (coordinate__has_begun(r->obj) || r->refused)
		return false;
	most = quota__of(r->runs->pods, r->ns, QUOTA_RUNS);
	for (const struct agent_run *x = r->runs->first; x; x = x->next) {
		if (x == r || strcmp(x->ns, r->ns) != 0)
			continue;
		active += takes_a_place(x);
		open += x->loaded && !x->begun && !x->refused;
		waiting += x->queued;
	}
	r->queued = active >= most || open >= most * LOOKED_AT;
	if (r->queued) {
		snprintf(
			r->queue_words, sizeof(r->queue_words),
			"waiting for other runs of this namespace: %lu are active and %lu look for pods, and %lu may be active (annotation " QUOTA_ANNOTATION
			": runs=%lu)",
			active, open, most, most);
		/* The more runs wait, the less often each one is checked. */
		agent_run__wake_at(r,
				   agent_run__now(r) + (int64_t)(100 + waiting) * 10 * NS_PER_MS);
	}
	return r->queued;
}

static bool is_preparing(const struct agent_run *r)
{
	return r->child && !r->live &&
	       agent_run__now(r) < r->child_since_ns + PREPARING_LIMIT_S * NS_PER_S;
}

/* The number of children that prepare in the namespace of @r, and in all. */
static size_t count_preparing(const struct agent_run *r, size_t *ret_all)
{
	size_t own = 0;

	*ret_all = 0;
	for (const struct agent_run *x = r->runs->first; x; x = x->next) {
		if (!is_preparing(x))
			continue;
		own += !strcmp(x->ns, r->ns);
		++*ret_all;
	}
	return own;
}

bool agent_run__may_prepare(struct agent_run *r)
{
	size_t all, own = count_preparing(r, &all);

	if (all < PREPARING_MAX && own < PREPARING_OF_NS) {
		r->waits_since_ns = 0;
		return true;
	}
	if (!r->waits_since_ns)
		r->waits_since_ns = agent_run__now(r);
	/* agent_run__prepared() comes earlier, unless a child hangs. */
	agent_run__wake_at(r, agent_run__now(r) + NS_PER_S);
	return false;
}

void agent_run__prepared(const struct agent_run *r)
{
	struct agent_run *next = NULL;
	size_t all, own, least = 0;

	for (struct agent_run *x = r->runs->first; x; x = x->next) {
		if (!x->waits_since_ns || x->child)
			continue;
		own = count_preparing(x, &all);
		if (next &&
		    (own > least || (own == least && x->waits_since_ns >= next->waits_since_ns)))
			continue;
		next = x;
		least = own;
	}
	if (!next)
		return;
	/* It may not want to start any more. */
	next->waits_since_ns = 0;
	next->dirty = true;
}
