// SPDX-License-Identifier: GPL-2.0-only
/*
 * refusals.c: the user has said which response is that of a follower, so nothing is inferred from
 * rates or roles. A real client would try the other nodes. The refusal is therefore a failure only if
 *
 *   - no other node of the workload served its previous or its next request of the same series; or
 *   - the node has served such requests, and they need no leader: without an outage that could cause
 *     an election, other nodes often served one between two successes of the same node.
 *
 * The reads and the writes are separate series, since a follower may forward one and refuse the other.
 * Where a node had no more requests of one series, or none yet, the other shows whether it was serving.
 * Requests are in the order in which they were sent, because a timeout ends long after its neighbors.
 */
#include "judge/analysis/workload/refusals.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/workload/outcomes.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"

/* A handover explains fewer pairs with another node in between, and a smaller share of them. */
#define INTERLEAVED_MIN 2
#define INTERLEAVED_ONE_IN 4
/* With fewer pairs before the first outage, those of the whole run count. */
#define PAIRS_MIN 3

struct sent_request {
	int64_t sent_ns;
	unsigned int series;
	unsigned int node : 29, served : 1, refused : 1;
	unsigned int unchanged : 1; /* changes_nothing() */
};
ORDER_BY(by_time, struct sent_request, sent_ns);

/* The requests of one series at one node. */
struct node_requests {
	bool served, refused, failed_first;
	bool failing;	     /* the last one */
	struct windows down; /* from the first to the last of consecutive failures */
	struct windows
		stopped; /* a fault had stopped it, and a request of either series went unanswered */
	int64_t last_ns; /* of the last success */
};

/* Pairs of consecutive successes at one node. */
struct success_pairs {
	size_t n;
	size_t interleaved; /* another node had one in between */
};

struct series_service {
	int last_server;	/* the node of the last success, plus 1 */
	bool followers_compare; /* a follower has found that a request would change nothing */
	struct success_pairs baseline, all;
};

struct refusals {
	const struct history *h;
	struct node_requests *v; /* by series, then node */
	struct series_service *series;
};

/* Returns when the attempt was sent that gave the result. A retry may come long after its request was due. */
static int64_t sent_at(const struct history_op *o)
{
	return o->attempt_ns == HISTORY_NONE ? o->scheduled_ns : o->return_ns - o->attempt_ns;
}

static struct node_requests *requests_at(const struct refusals *r, size_t series, size_t node)
{
	return &r->v[series * r->h->nodes.n + node];
}

/* Returns when faults were active that may cause an election. The caller frees the result. */
static struct windows find_outages(const struct history *h)
{
	struct windows w = {0};

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		for (size_t i = 0; !f->mild && i < f->actual.n; i++)
			*ARRAY_ADD(w.v, w.n) = f->actual.v[i];
	windows__merge(&w);
	return w;
}

static void add_pair(struct success_pairs *p, bool interleaved)
{
	p->n++;
	p->interleaved += interleaved;
}

static void add_request(struct refusals *r, const struct windows *outages, struct sent_request q)
{
	struct node_requests *x = requests_at(r, q.series, q.node);
	struct series_service *s = &r->series[q.series];
	const int server = (int)q.node + 1;

	if (!q.served && x->failing)
		x->down.v[x->down.n - 1].end_ns = q.sent_ns;
	else if (!q.served)
		*ARRAY_ADD(x->down.v, x->down.n) = (struct window){q.sent_ns, q.sent_ns};
	else if (x->served && !x->failing &&
		 !windows__overlap(outages, (struct window){x->last_ns, q.sent_ns})) {
		add_pair(&s->all, s->last_server != server);
		if (!outages->n || q.sent_ns <= outages->v[0].start_ns)
			add_pair(&s->baseline, s->last_server != server);
	}
	x->refused |= q.refused;
	x->failed_first |= !q.served && !x->served;
	x->failing = !q.served;
	if (!q.served)
		return;
	x->served = true;
	x->last_ns = q.sent_ns;
	s->last_server = server;
}

/* A follower may find out from its own copy that a write would change nothing. */
static bool changes_nothing(const struct history_op *o)
{
	return o->cause == CAUSE_CONFLICT ||
	       (o->verb == VERB_POP && o->outcome == OP_OK && o->value == HISTORY_NONE);
}

/* Clears @unchanged of those @n requests whose node had a real success just before or after them. */
static void find_executed(const struct history *h, struct sent_request *v, size_t n)
{
	for (int backwards = 0; backwards < 2; backwards++) {
		_cleanup_free_ bool *served =
			xcalloc(2 * h->n_workloads * h->nodes.n + 1, sizeof(*served));

		for (size_t i = 0; i < n; i++) {
			struct sent_request *q = &v[backwards ? n - 1 - i : i];
			bool *last = &served[q->series * h->nodes.n + q->node];

			if (q->unchanged)
				q->unchanged = !*last;
			else
				*last = q->served;
		}
	}
}

/* Otherwise a conflict shows a leader, such as a new one that waits for the lease of a lock to end. */
static void find_comparing_followers(struct refusals *r, const struct sent_request *v, size_t n)
{
	_cleanup_free_ bool *unchanged =
		xcalloc(2 * r->h->n_workloads * r->h->nodes.n + 1, sizeof(*unchanged));

	for (const struct sent_request *q = v; n && q < v + n; q++) {
		bool *last = &unchanged[q->series * r->h->nodes.n + q->node];

		r->series[q->series].followers_compare |= *last && q->refused;
		*last = q->unchanged;
	}
}

/* The only client of a stopped leader waits in one request, so that no others of @series fail. */
static void add_stopped(struct refusals *r, const struct history_op *o, size_t series)
{
	const struct history *h = r->h;
	const struct window waited = {sent_at(o), o->return_ns};
	struct node_requests *x = requests_at(r, series, (size_t)o->node);

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		if (!(f->kill || f->pause) || f->process ||
		    !history_fault__has_processes_of(h, f, o->node))
			continue;
		for (size_t k = windows__after(&f->actual, waited.start_ns);
		     k < f->actual.n && f->actual.v[k].start_ns < waited.end_ns; k++)
			*ARRAY_ADD(x->stopped.v, x->stopped.n) =
				window__intersect(waited, f->actual.v[k]);
	}
}

struct refusals *refusals__new(const struct history *h)
{
	_cleanup_(cleanup_windows) struct windows outages = find_outages(h);
	_cleanup_free_ struct sent_request *v = NULL;
	struct refusals *r = xcalloc(1, sizeof(*r));
	size_t n = 0;

	*r = (struct refusals){h, xcalloc(2 * h->n_workloads * h->nodes.n + 1, sizeof(*r->v)),
			       xcalloc(2 * h->n_workloads + 1, sizeof(*r->series))};
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (h->workloads[o.workload].names_refusals && cause__is_no_response(o.cause)) {
			add_stopped(r, &o, request__kind(&o));
			add_stopped(r, &o, request__kind(&o) ^ 1);
		}
		if (h->workloads[o.workload].names_refusals && o.cause != CAUSE_STALLED)
			*ARRAY_ADD(v, n) = (struct sent_request){sent_at(&o),
								 (unsigned int)request__kind(&o),
								 (unsigned int)o.node,
								 request__is_served(&o),
								 o.cause == CAUSE_READ_ONLY,
								 changes_nothing(&o)};
	}
	for (size_t i = 0; i < 2 * h->n_workloads * h->nodes.n; i++)
		windows__merge(&r->v[i].stopped);
	if (n)
		qsort(v, n, sizeof(*v), by_time);
	find_executed(h, v, n);
	find_comparing_followers(r, v, n);
	for (size_t i = 0; i < n; i++)
		if (!v[i].unchanged || !r->series[v[i].series].followers_compare)
			add_request(r, &outages, v[i]);
	return r;
}

void refusals__free(struct refusals *r)
{
	if (!r)
		return;
	for (size_t i = 0; i < 2 * r->h->n_workloads * r->h->nodes.n; i++) {
		free(r->v[i].down.v);
		free(r->v[i].stopped.v);
	}
	free(r->v);
	free(r->series);
	free(r);
}

static bool needs_no_leader(const struct series_service *s)
{
	const struct success_pairs p = s->baseline.n >= PAIRS_MIN ? s->baseline : s->all;

	return p.interleaved >= INTERLEAVED_MIN && p.interleaved * INTERLEAVED_ONE_IN >= p.n;
}

static bool is_failing(const struct node_requests *x, int64_t t_ns)
{
	const struct window w = {t_ns, t_ns + 1};

	return windows__overlap(&x->down, w) || windows__overlap(&x->stopped, w);
}

/* Returns whether the request before @t_ns or the one after it has succeeded. */
static bool is_serving(const struct node_requests *x, int64_t t_ns)
{
	return x->served && !is_failing(x, t_ns) &&
	       !(x->failed_first && t_ns < x->down.v[0].start_ns) &&
	       !(x->failing && t_ns >= x->down.v[x->down.n - 1].start_ns);
}

/* Returns whether @node may have served a request of @series at @t_ns. */
static bool may_serve(const struct refusals *r, size_t series, size_t node, int64_t t_ns)
{
	const struct node_requests *x = requests_at(r, series, node);

	return is_serving(x, t_ns) ||
	       (!is_failing(x, t_ns) && is_serving(requests_at(r, series ^ 1, node), t_ns));
}

bool refusals__is_from_follower(const struct refusals *r, const struct history_op *o)
{
	const struct node_requests *x = requests_at(r, request__kind(o), (size_t)o->node);

	return changes_nothing(o) && r->series[request__kind(o)].followers_compare && x->refused &&
	       !is_serving(x, sent_at(o));
}

bool refusals__is_declined(const struct refusals *r, const struct history_op *o)
{
	const size_t series = request__kind(o);

	/* With a target, the nodes are those of the clients, and there is one server. */
	if (r->h->workloads[o->workload].target >= 0 ||
	    (requests_at(r, series, (size_t)o->node)->served &&
	     needs_no_leader(&r->series[series])))
		return false;
	for (size_t node = 0; node < r->h->nodes.n; node++)
		if (node != (size_t)o->node && may_serve(r, series, node, sent_at(o)))
			return true;
	return false;
}
