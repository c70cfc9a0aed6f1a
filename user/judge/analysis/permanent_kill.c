// SPDX-License-Identifier: GPL-2.0-only
/*
 * permanent_kill.c: such a kill has no heal, so it would excuse every later error. Instead, the end of the
 * run has to show that the remaining servers do the work. If it does not, the run is unknown, because only
 * the user knows whether the service should survive that kill.
 */
#include "judge/analysis/permanent_kill.h"
#include "judge/analysis/connectivity.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/workload/requests.h"
#include "lib/array.h"
#include "lib/cleanup.h"

#include <math.h>
#include <string.h>
#include <sys/param.h>

/* Requests that fail for a shorter time at the end may have been about to succeed again. */
#define FAILING_MIN_NS NS_PER_S
/* Fewer failures in a row may be chance, unless the clients waited this long. */
#define IN_A_ROW_MIN 3
#define WAITED_MIN_NS (3 * NS_PER_S)
/* The error rate at the end is that of this much time or, for rare failures, of the later half since the kill. */
#define LAST_NS (5 * NS_PER_S)
/* Failures have ceased if their rate makes the successes that followed them less likely than this. */
#define P_CEASED 0.001
/* Between two bursts, up to one in this many of all failures may be unrelated to them. */
#define STRAY_ONE_IN 50

const struct history_fault *permanent_kill__last(const struct history *h)
{
	const struct history_fault *last = NULL;

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		if (f->permanent && f->actual.n &&
		    (!last || f->actual.v[0].start_ns > last->actual.v[0].start_ns))
			last = f;
	return last;
}

int64_t permanent_kill__first(const struct history *h)
{
	int64_t first_ns = INT64_MAX;

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		if (f->permanent && f->actual.n)
			first_ns = MIN(first_ns, f->actual.v[0].start_ns);
	return first_ns;
}

/* Returns whether an action ran on @server after @t_ns. */
static bool may_be_restarted(const struct history *h, int server, int64_t t_ns)
{
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		if (f->command && f->actual.n && f->actual.v[f->actual.n - 1].start_ns > t_ns &&
		    history_fault__has_processes_of(h, f, server))
			return true;
	return false;
}

/* With @by_name, the kill of a single process counts too, although that may not be the server. */
static int64_t kill_time(const struct history *h, size_t workload, int node, bool by_name)
{
	const int server = workload__server(h, workload, node);
	int64_t first_ns = INT64_MAX;

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		if (f->permanent && f->actual.n && (by_name || !f->process) && server >= 0 &&
		    history_fault__has_processes_of(h, f, server) &&
		    !may_be_restarted(h, server, f->actual.v[0].start_ns))
			first_ns = MIN(first_ns, f->actual.v[0].start_ns);
	return first_ns;
}

int64_t permanent_kill__time(const struct history *h, size_t workload, int node)
{
	return kill_time(h, workload, node, false);
}

/* A connection error shows that a single process was the server. */
static bool is_for_dead_server(const struct history *h, const struct history_op *o)
{
	return o->outcome != OP_OK && kill_time(h, (size_t)o->workload, o->node,
						o->cause == CAUSE_CONNECTION) <= o->return_ns;
}

static bool send_alike(const struct history_workload *a, const struct history_workload *b)
{
	return !strcmp(a->system ?: "", b->system ?: "") &&
	       !strcmp(a->check ?: "", b->check ?: "") && a->writes == b->writes &&
	       !strcmp(a->path ?: "", b->path ?: "") && (a->reads == 1) == (b->reads == 1);
}

/* Returns whether @workload, or one with the same kind of requests, has a server left. */
static bool has_survivor(const struct history *h, size_t workload)
{
	for (size_t w = 0; w < h->n_workloads; w++)
		for (size_t i = 0; i < h->workloads[w].nodes.n; i++)
			if (send_alike(&h->workloads[w], &h->workloads[workload]) &&
			    kill_time(h, w, h->workloads[w].nodes.v[i], true) == INT64_MAX)
				return true;
	return false;
}

/* The requests of a series for the remaining servers, or all of them if there is none. */
struct remaining {
	const struct history *h;
	const struct outcomes *x;
	size_t series;
	bool has_survivor;
	bool shed_fails; /* a request that was shed counts as a failure */
};

struct remaining_counts {
	struct error_count count;
	struct window failing; /* from when the first failure was due until the last one was */
	int64_t failed_ns;     /* when the last failure ended */
	int64_t served_ns;     /* when the last success was due, or the start of the window */
};

/* Returns whether request @i of the history is one of @r that was due in @w, and stores it in @o. */
static bool is_due_in(const struct remaining *r, size_t i, struct window w, struct history_op *o)
{
	*o = history__op(r->h, i);
	return request__series(o) == r->series && o->scheduled_ns >= w.start_ns &&
	       o->scheduled_ns < w.end_ns && !(r->has_survivor && is_for_dead_server(r->h, o));
}

static bool has_failed(const struct remaining *r, size_t i, const struct history_op *o)
{
	return request__has_failed(r->x->result[i]) ||
	       (request__is_shed(o) && (r->shed_fails || r->x->result[i] != REQUEST_SUCCEEDED));
}

/* Counts the requests that were due in @w. */
static struct remaining_counts count_requests(const struct remaining *r, struct window w)
{
	struct remaining_counts sum = {.failing = {INT64_MAX, INT64_MIN}, .served_ns = w.start_ns};

	for (size_t i = 0; i < r->h->n_ops; i++) {
		struct history_op o;

		if (!is_due_in(r, i, w, &o))
			continue;
		if (has_failed(r, i, &o)) {
			sum.count.n++;
			sum.count.failed++;
			sum.failing.start_ns = MIN(sum.failing.start_ns, o.scheduled_ns);
			sum.failing.end_ns = MAX(sum.failing.end_ns, o.scheduled_ns);
			sum.failed_ns = o.return_ns;
		} else if (r->x->result[i] == REQUEST_SUCCEEDED) {
			sum.count.n++;
			sum.served_ns = MAX(sum.served_ns, o.scheduled_ns);
		}
	}
	return sum;
}

/* Returns the longest time between two failures of @w. A few stray failures do not divide it. */
static int64_t longest_pause(const struct remaining *r, struct window w)
{
	_cleanup_free_ int64_t *ends = NULL;
	int64_t longest_ns = 0;
	size_t n = 0;

	for (size_t i = 0; i < r->h->n_ops; i++) {
		struct history_op o;

		if (is_due_in(r, i, w, &o) && has_failed(r, i, &o))
			*ARRAY_ADD(ends, n) = o.return_ns;
	}
	for (size_t i = 0, step = 1 + n / STRAY_ONE_IN; i + step < n; i++)
		longest_ns = MAX(longest_ns, ends[i + step] - ends[i]);
	return longest_ns;
}

/* Returns whether no request succeeded in the last part of @w, which ends with the load. */
static bool all_fail(const struct remaining *r, struct window w)
{
	const int64_t from_ns = count_requests(r, (struct window){w.start_ns, INT64_MAX}).served_ns;
	const struct remaining_counts last = count_requests(r, (struct window){from_ns, INT64_MAX});

	if (last.count.failed >= IN_A_ROW_MIN)
		return last.failed_ns - from_ns >= FAILING_MIN_NS;
	return last.count.failed && MIN(last.failed_ns, w.end_ns) - from_ns >= WAITED_MIN_NS;
}

/* Returns whether more requests fail in @w, which ends with the load, than before @fault_ns, as when a load balancer keeps a dead backend. */
static bool some_fail(const struct remaining *r, struct window w, int64_t fault_ns)
{
	const struct remaining_counts last =
		count_requests(r, (struct window){w.start_ns, INT64_MAX});
	struct error_count before;
	double after, rate;

	if (!last.count.failed || window__length(last.failing) < FAILING_MIN_NS)
		return false;
	after = count_requests(r, (struct window){last.failing.end_ns + 1, INT64_MAX}).count.n;
	rate = last.count.failed /
	       (count_requests(r, (struct window){last.failing.start_ns, INT64_MAX}).count.n -
		after);
	before = count_requests(r, (struct window){INT64_MIN, fault_ns}).count;
	/* Failures may also come in bursts. */
	if (pow(1 - rate, after) < P_CEASED &&
	    w.end_ns - last.failing.end_ns >
		    3 * longest_pause(r, (struct window){w.start_ns, INT64_MAX}) / 2)
		return false;
	/* Slow clients send few requests, but then a large share of them fails. */
	return requests__fail_more(last.count, before) ||
	       (last.count.failed >= IN_A_ROW_MIN && fisher__test(last.count, before) < P_CEASED);
}

bool permanent_kill__ends_failing(const struct history *h, const struct timing *t,
				  const struct outcomes *x, size_t series)
{
	struct remaining r = {h, x, series, has_survivor(h, series / 2)};
	const struct window w = {permanent_kill__first(h), timing__load_end(h, t, series / 2)};

	if (w.start_ns == INT64_MAX || !history__clients_stopped(h))
		return false;
	if (all_fail(&r, w))
		return true;
	r.shed_fails = true;
	return some_fail(&r, (struct window){MAX(w.start_ns, w.end_ns - LAST_NS), w.end_ns},
			 t->first_fault_ns) ||
	       some_fail(&r, (struct window){w.end_ns - window__length(w) / 2, w.end_ns},
			 t->first_fault_ns);
}
