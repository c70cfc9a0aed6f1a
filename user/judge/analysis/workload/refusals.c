// SPDX-License-Identifier: GPL-2.0-only
/*
 * refusals.c: the user has said which response is that of a follower, so nothing is inferred from
 * rates or roles. A real client would try the other nodes. The refusal is therefore a failure only if
 *
 *   - each other node failed both its previous and its next request of the same series; or
 *   - the node need not lead for such requests: it served them alongside another in the baseline.
 *
 * The reads and the writes are separate series, since a follower may forward one and refuse the other.
 */
#include "judge/analysis/workload/refusals.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/workload/outcomes.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <sys/param.h>

/* Elections explain fewer successes that follow one of another node, and a smaller share of them. */
#define ALONGSIDE_MIN 4
#define ALONGSIDE_ONE_IN 4

/* The requests of one series at one node. */
struct node_requests {
	bool exist;
	bool failing;	     /* the last one */
	struct windows down; /* from the first to the last due time of consecutive failures */
	int64_t served,
		alongside; /* in the baseline; the latter followed a success at another node */
};

struct refusals {
	const struct history *h;
	struct node_requests *v; /* by series, then node */
	int *last_server;	 /* by series: the node of its last success, plus 1 */
};

static struct node_requests *requests_at(const struct refusals *r, const struct history_op *o,
					 size_t node)
{
	return &r->v[request__series(o) * r->h->nodes.n + node];
}

/* If a workload has hardly run before the first fault, all the time outside of the faults must serve. */
static bool is_in_baseline(const struct history *h, const struct timing *t,
			   const struct history_op *o)
{
	if (!t->faults.n ||
	    t->first_fault_ns > h->workloads[o->workload].active.start_ns + NS_PER_S)
		return !t->faults.n || o->return_ns < t->first_fault_ns;
	return !windows__overlap(&t->faults, (struct window){o->scheduled_ns, o->return_ns});
}

static void add_failure(struct node_requests *x, int64_t due_ns)
{
	struct window *w = x->failing ? &x->down.v[x->down.n - 1] : ARRAY_ADD(x->down.v, x->down.n);

	*w = x->failing ? (struct window){MIN(w->start_ns, due_ns), MAX(w->end_ns, due_ns)}
			: (struct window){due_ns, due_ns};
}

struct refusals *refusals__new(const struct history *h, const struct timing *t)
{
	struct refusals *r = xcalloc(1, sizeof(*r));
	const size_t n = 2 * h->n_workloads * h->nodes.n;

	*r = (struct refusals){h, xcalloc(n + 1, sizeof(*r->v)),
			       xcalloc(2 * h->n_workloads + 1, sizeof(*r->last_server))};
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		struct node_requests *x = requests_at(r, &o, (size_t)o.node);
		int *last = &r->last_server[request__series(&o)];

		if (!h->workloads[o.workload].names_refusals || o.cause == CAUSE_STALLED)
			continue;
		if (!request__is_served(&o)) {
			add_failure(x, o.scheduled_ns);
		} else {
			x->served += is_in_baseline(h, t, &o);
			x->alongside += is_in_baseline(h, t, &o) && *last && *last != o.node + 1;
			*last = o.node + 1;
		}
		x->exist = true;
		x->failing = !request__is_served(&o);
	}
	for (size_t i = 0; i < n; i++)
		windows__merge(&r->v[i].down);
	return r;
}

void refusals__free(struct refusals *r)
{
	if (!r)
		return;
	for (size_t i = 0; i < 2 * r->h->n_workloads * r->h->nodes.n; i++)
		free(r->v[i].down.v);
	free(r->v);
	free(r->last_server);
	free(r);
}

bool refusals__has_success(const struct refusals *r, const struct history_op *o)
{
	return r->last_server[request__series(o)];
}

bool refusals__is_declined(const struct refusals *r, const struct history_op *o)
{
	const struct node_requests *own = requests_at(r, o, (size_t)o->node);

	/* With a target, the nodes are those of the clients, and there is one server. */
	if (r->h->workloads[o->workload].target >= 0 || !refusals__has_success(r, o) ||
	    (own->alongside >= ALONGSIDE_MIN && own->alongside * ALONGSIDE_ONE_IN >= own->served))
		return false;
	for (size_t node = 0; node < r->h->nodes.n; node++) {
		const struct node_requests *x = requests_at(r, o, node);

		if (x != own && x->exist &&
		    !windows__overlap(&x->down,
				      (struct window){o->scheduled_ns, o->scheduled_ns + 1}))
			return true;
	}
	return false;
}
