// SPDX-License-Identifier: GPL-2.0-only
/*
 * clients.c: the service that clients got over the whole run, with or without faults.
 *
 *   outage      the longest time in which no client of a workload got a write or request
 *               answered while no fault was active. "Another client has the lock" counts as
 *               an answer. The time begins at an acknowledgement or at the end of a fault,
 *               and ends at the next acknowledgement, at the next fault or at the end. It
 *               counts only after the first acknowledgement of the workload, and only if ten
 *               writes or requests were due in it. Clients that sent nothing because they were late
 *               themselves say nothing of the server: that time is `unsent`.
 *   interrupted the share of the time without an active fault in which a workload got no answer
 *               for a second or longer, again and again: the longest of these times is left out,
 *               and so is what directly follows a fault. Of the workloads, the worst
 *   missing     of the writes and requests that were due from 5 s to 1 s before the end, the share
 *               that was not answered, compared with the time before the first fault. Of the
 *               workloads, the worst. Not known if a fault was active in the last 5 s
 *   slow        the longest time in which answers took far longer than usual: slow.c
 *   leaderless  the longest time in which no node can have led while no fault was active, from
 *               the first claim on
 *   requests    every attempt of the workloads without a check. A request has failed if its
 *               answer is an error, or if there is no answer.
 *   excess      the share of failed requests, minus the same share before the first fault.
 *               Requests without an answer during a fault, or up to GRACE_NS after it, are
 *               left out, because the fault explains them. If more than one request of twenty
 *               failed before any fault, that is no useful baseline: 0 is used instead.
 *   crashed     programs of the lab that ended by themselves, by a signal or with an exit
 *               status other than 0
 */
#include "judge/analysis/internal.h"

#include <math.h>
#include <string.h>

#define GRACE_NS (5 * NS_PER_S)
#define BASELINE_MAX 0.05
#define DUE_IN_OUTAGE 10

/* ---- outage ---- */

struct silent {
	int64_t least_ns; /* a shorter time without an answer means nothing */
	int64_t sum_ns, longest_ns;
	int64_t late, tried; /* since the last answer: not sent; sent without success */
};

/* There was no answer from @from to @to. Find the longest part of it without an active fault. */
static void silence(const struct windows *faults, int workload, int64_t from, int64_t to,
		    struct silent *x, struct clients *s)
{
	bool healed = false;

	for (size_t i = windows__after(faults, from); from < to; i++) {
		bool fault = i < faults->n && faults->v[i].start_ns < to;
		int64_t until = fault ? faults->v[i].start_ns : to;

		if (until - from > s->outage_ns && until - from >= x->least_ns) {
			s->outage_ns = until - from;
			s->outage_from_ns = from;
			s->outage_workload = workload;
		}
		if (until - from >= NS_PER_S && until - from >= x->least_ns && !healed) {
			x->sum_ns += until - from;
			if (until - from > x->longest_ns)
				x->longest_ns = until - from;
		}
		healed = fault;
		from = fault ? faults->v[i].end_ns : to;
	}
}

/*
 * No operation of @workload was answered between @from and @to. The one that was answered at @to
 * was sent at @sent. Count this time as an outage, or as `unsent` if the clients themselves were
 * late.
 */
static void until_answer(const struct windows *faults, int workload, int64_t from, int64_t sent,
			 int64_t to, struct silent *x, struct clients *s)
{
	if (!x->late || x->tried || to - sent > (to - from) / 2) {
		silence(faults, workload, from, to, x, s);
	} else if (to - from > s->unsent_ns) {
		s->unsent_ns = to - from;
		s->unsent_from_ns = from;
		s->unsent_workload = workload;
	}
	x->late = x->tried = 0;
}

static bool is_answered(const struct history_op *o)
{
	static const char *const refusals[] = {"somebody else has the lock",
					       "the value was another one"};

	for (size_t i = 0; i < ARRAY_SIZE(refusals) && o->error; i++)
		if (!strcmp(o->error, refusals[i]))
			return true;
	return o->kind != OP_READ && o->outcome == OP_OK;
}

static void outage(const struct history *h, const struct timing *t, struct clients *s)
{
	const struct windows *faults = &t->faults;
	_cleanup_free_ int64_t *last = xcalloc(h->n_workloads + 1, sizeof(*last));
	_cleanup_free_ struct silent *silent = xcalloc(h->n_workloads + 1, sizeof(*silent));
	int64_t quiet_ns = t->end_ns - windows__length(faults);

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		silent[o.workload].least_ns += o.kind != OP_READ;
	}
	for (size_t w = 0; w < h->n_workloads; w++) {
		last[w] = HISTORY_NONE;
		silent[w].least_ns =
			silent[w].least_ns ? DUE_IN_OUTAGE * (t->end_ns / silent[w].least_ns) : 0;
	}
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op op = history__op(h, i), *o = &op;

		if (!is_answered(o) || o->return_ns > t->end_ns) {
			silent[o->workload].late += o->invoke_ns == HISTORY_NONE;
			silent[o->workload].tried +=
				o->invoke_ns != HISTORY_NONE && o->outcome != OP_OK;
			continue;
		}
		if (last[o->workload] == HISTORY_NONE)
			s->outage_ns = s->outage_ns == HISTORY_NONE ? 0 : s->outage_ns;
		else
			until_answer(faults, o->workload, last[o->workload], o->invoke_ns,
				     o->return_ns, &silent[o->workload], s);
		last[o->workload] = o->return_ns;
	}
	for (size_t w = 0; w < h->n_workloads; w++) {
		const struct silent *x = &silent[w];

		if (last[w] == HISTORY_NONE)
			continue;
		until_answer(faults, (int)w, last[w], t->end_ns, t->end_ns, &silent[w], s);
		if (quiet_ns <= 0 ||
		    (double)(x->sum_ns - x->longest_ns) / (double)quiet_ns < s->interrupted)
			continue;
		s->interrupted = (double)(x->sum_ns - x->longest_ns) / (double)quiet_ns;
		s->interrupted_workload = (int)w;
	}
}

/* ---- at the end ---- */

#define AT_END_NS (5 * NS_PER_S)
#define LEFT_OPEN_NS NS_PER_S /* what was due later may have been answered after the end */
#define DUE_AT_END 10

struct due {
	double n[2], answered[2]; /* before the first fault, and at the end */
	bool tried;		  /* an operation at the end got no answer */
};

static void missing(const struct history *h, const struct timing *t, struct clients *s)
{
	const struct windows *faults = &t->faults;
	_cleanup_free_ struct due *v = xcalloc(h->n_workloads + 1, sizeof(*v));
	int64_t from = t->end_ns - AT_END_NS;
	int64_t usual = faults->n ? faults->v[0].start_ns : from;

	if (faults->n && faults->v[faults->n - 1].end_ns > from)
		return;
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		bool late = o.intended_ns >= from;

		v[o.workload].tried |= o.kind != OP_READ && o.invoke_ns != HISTORY_NONE &&
				       o.return_ns >= from && !is_answered(&o);
		if (o.kind == OP_READ || o.intended_ns >= t->end_ns - LEFT_OPEN_NS ||
		    (!late && o.intended_ns >= usual))
			continue;
		v[o.workload].n[late]++;
		v[o.workload].answered[late] += is_answered(&o);
	}
	for (size_t w = 0; w < h->n_workloads; w++) {
		const struct due *d = &v[w];
		double expected = d->n[0] ? d->n[1] * d->answered[0] / d->n[0] : 0;
		double share = d->tried ? fmax(0, 1 - d->answered[1] / expected) : 0;

		if (expected < DUE_AT_END || share <= s->missing)
			continue;
		s->missing = share;
		s->missing_workload = (int)w;
	}
}

/* ---- leaders ---- */

static void leaderless(const struct history *h, const struct timing *t, const struct claims *claims,
		       struct clients *s)
{
	const struct windows *faults = &t->faults;

	for (size_t r = 0; r < h->n_resources; r++) {
		const struct claims *c = &claims[r];
		int64_t from = INT64_MAX;

		for (size_t i = 0; i < c->n && c->leads; i++)
			from = c->v[i].outer.start_ns < from ? c->v[i].outer.start_ns : from;
		for (size_t i = 0; i <= faults->n && from < t->end_ns; i++) {
			int64_t to = i < faults->n ? faults->v[i].start_ns : t->end_ns;
			struct window w = {0};

			s->leaderless_ns = s->leaderless_ns < 0 ? 0 : s->leaderless_ns;
			if (from < to && claims__leaderless(c, from, to, &w) &&
			    window__length(w) > s->leaderless_ns)
				s->leaderless_ns = window__length(w);
			if (i < faults->n && faults->v[i].end_ns > from)
				from = faults->v[i].end_ns;
		}
	}
}

/* ---- requests ---- */

/* Did @a get no answer because of a fault that was active while it waited, or shortly before? */
static bool explained(const struct windows *faults, const struct history_op *a)
{
	size_t i = windows__after(faults, a->invoke_ns - GRACE_NS);

	return !a->status && i < faults->n && faults->v[i].start_ns < a->return_ns;
}

static void excess(const struct history *h, const struct timing *t, struct clients *s)
{
	double n[2] = {0}, failed[2] = {0}, usual; /* before the first fault, and from then on */

	for (size_t i = 0; i < h->n_attempts; i++) {
		struct history_op a;
		bool later, fails;

		if (!history__attempt(h, i, &a) || a.kind != OP_REQUEST)
			continue;
		later = t->first_fault_ns == HISTORY_NONE || a.return_ns > t->first_fault_ns;
		fails = a.outcome != OP_OK;
		s->requests++;
		s->failed += fails;
		s->failed_by[a.status] += fails;
		if (fails && later && explained(&t->faults, &a))
			continue;
		n[later]++;
		failed[later] += fails;
	}
	s->excess = -1;
	if (!n[0] && !n[1])
		return;
	usual = n[0] ? failed[0] / n[0] : 0;
	if (usual > BASELINE_MAX) { /* it failed even before the faults */
		s->excess = (failed[0] + failed[1]) / (n[0] + n[1]);
		return;
	}
	s->excess = 0;
	/* smaller differences may be chance: require three standard deviations */
	if (failed[1] > n[1] * usual + 3 * sqrt(n[1] * fmax(usual, 0.01)))
		s->excess = failed[1] / n[1] - usual;
}

static json_t *share(int64_t failed, int64_t sent)
{
	return sent ? json_real((double)failed / (double)sent) : json_null();
}

struct asked {
	int64_t sent, failed;
};

static json_t *endpoints(const struct history *h, const struct asked *v)
{
	json_t *a = json_array();

	for (size_t i = 0; i < h->nodes.n; i++)
		if (v[i].sent)
			json_array_append_new(a, json_pack("{s:s,s:I,s:I,s:o}", "endpoint",
							   h->nodes.v[i], "sent",
							   (json_int_t)v[i].sent, "failed",
							   (json_int_t)v[i].failed, "failed_ratio",
							   share(v[i].failed, v[i].sent)));
	return a;
}

/* Failed requests by status; `other` is the sum of all statuses that have no member. */
static json_t *by_status(const int64_t *v)
{
	json_t *o = json_object();
	char name[16];

	for (int i = 0; i < STATUSES; i++) {
		snprintf(name, sizeof(name), "%d", i);
		if (v[i])
			json_object_set_new(o, i ? name : "none", json_integer(v[i]));
	}
	json_object_set_new(o, "other", json_integer(0));
	return o;
}

json_t *requests__json(const struct history *h, const struct clients *s)
{
	_cleanup_free_ struct asked *at = xcalloc(h->nodes.n + 1, sizeof(*at));

	for (size_t i = 0; i < h->n_attempts; i++) {
		struct history_op a;
		int target;

		if (!history__attempt(h, i, &a) || a.kind != OP_REQUEST)
			continue;
		target = h->workloads[a.workload].target;
		target = target < 0 ? a.node : target;
		at[target].sent++;
		at[target].failed += a.outcome != OP_OK;
	}
	return json_pack(
		"{s:o,s:o,s:o,s:o,s:o,s:o}", "sent", json_count(s->requests ?: HISTORY_NONE),
		"failed", json_count(s->requests ? s->failed : HISTORY_NONE), "failed_ratio",
		share(s->failed, s->requests), "failed_excess", json_rate(s->excess), "endpoints",
		endpoints(h, at), "failed_by_status", by_status(s->failed_by));
}

/* ---- servers ---- */

bool servers__crashed(const struct history_node_event *e)
{
	return !strcmp(e->event, "server_exit") && !e->fault &&
	       strcmp(e->status, "exit status 0") != 0;
}

/* Older records have only "node" events, also for commands that prepared the lab and ended. */
static bool may_have_crashed(const struct history *h)
{
	for (size_t i = 0; h->no_server_exits && i < h->n_node_events; i++) {
		const struct history_node_event *e = &h->node_events[i];

		if (!strcmp(e->event, "exited") && e->status && strcmp(e->status, "exit status 0"))
			return true;
	}
	return false;
}

json_t *servers__json(const struct history *h)
{
	json_t *exits = json_array();
	int64_t crashed = h->n_node_events && !may_have_crashed(h) ? 0 : HISTORY_NONE;

	for (size_t i = 0; i < h->n_node_events; i++) {
		const struct history_node_event *e = &h->node_events[i];

		if (strcmp(e->event, "server_exit") != 0)
			continue;
		if (crashed != HISTORY_NONE)
			crashed += servers__crashed(e);
		json_array_append_new(
			exits, json_pack("{s:s,s:o,s:o,s:o,s:o}", "node", history__node(h, e->node),
					 "command", json_words(e->command), "status",
					 json_words(e->status), "at_s", json_seconds(e->t_ns),
					 "fault", json_words(e->fault)));
	}
	return json_pack("{s:o,s:o}", "crashed", json_count(crashed), "exits", exits);
}

void clients__make(const struct history *h, const struct timing *t, const struct claims *claims,
		   struct clients *ret)
{
	ret->outage_ns = ret->leaderless_ns = ret->slow_ns = HISTORY_NONE;
	ret->missing = ret->interrupted = -1;
	outage(h, t, ret);
	missing(h, t, ret);
	slow__find(h, t, ret);
	leaderless(h, t, claims, ret);
	excess(h, t, ret);
}
