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
#include "judge/analysis/workload/clients.h"
#include "judge/analysis/format.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/timing.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/hist.h"
#include "lib/memory.h"
#include "lib/window.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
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
	static const char *const refusals[] = {"another client holds the lock",
					       "the current value is not the expected one"};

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

	for (int i = 0; i < HTTP_STATUSES; i++) {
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

/* ---- slowdowns ---- */

/*
 * slow.c: finds the longest time in which the answers to a workload took far longer than usual,
 * while no fault was active.
 *
 * The run is cut into parts of at least a second and at least ten answers. A part ends if no answer
 * comes for three times as long: that is an outage. The usual time is that of the fastest part
 * before the first fault, or of the whole run if there was no fault. Far longer means ten times as
 * long, and at least 100 ms longer: less than that is normal on a busy machine. All these times are
 * medians of successful attempts, from when they were sent. Reads and writes of a workload are
 * judged separately, because only writes may wait for a disk.
 */

#define TIMES 10
#define LONGER_NS (100 * NS_PER_MS)
#define ANSWERS 10		/* for a useful median */
#define SILENCE 3		/* times the least length of a part */
#define AFTER_NS (5 * NS_PER_S) /* slow answers up to this long after a fault are its effect */

struct part {
	int64_t from_ns, to_ns, median_ns;
};

struct course {
	int64_t width_ns;	  /* least length of a part */
	int64_t from_ns, last_ns; /* of the current part: its start, and its last answer */
	struct hist *hist;	  /* of the current part; NULL: the workload has no operations */
	struct part *v;
	size_t n;
	bool last; /* the end of the array */
};

static void cleanup_courses(struct course **c)
{
	for (struct course *x = *c; x && !x->last; x++) {
		free(x->hist);
		free(x->v);
	}
	free(*c);
}

static void end_part(struct course *c, int64_t at)
{
	if (c->hist->n >= ANSWERS)
		c->v[c->n++] = (struct part){c->from_ns, at, hist__quantile(c->hist, 0.5)};
	if (c->hist->n)
		*c->hist = (struct hist){0};
}

static void add_answer(struct course *c, const struct history_op *o)
{
	if (c->hist->n && o->return_ns - c->last_ns > SILENCE * c->width_ns)
		end_part(c, c->last_ns);
	else if (c->hist->n >= ANSWERS && o->return_ns - c->from_ns >= c->width_ns)
		end_part(c, o->return_ns);
	if (!c->hist->n)
		c->from_ns = o->return_ns;
	c->last_ns = o->return_ns;
	hist__add(c->hist, o->service_ns);
}

/* Each workload has two courses: one for writes, one for reads. */
static size_t course_of(const struct history_op *o)
{
	return 2 * (size_t)o->workload + (o->kind == OP_READ);
}

static void open_courses(const struct history *h, const struct timing *t, struct course *c,
			 size_t n_courses)
{
	_cleanup_free_ int64_t *n = xcalloc(n_courses + 1, sizeof(*n));

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		n[course_of(&o)]++;
	}
	for (size_t w = 0; w < n_courses; w++) {
		if (!n[w])
			continue;
		c[w].width_ns = t->end_ns / (n[w] / (2 * ANSWERS) + 1);
		c[w].width_ns = c[w].width_ns > NS_PER_S ? c[w].width_ns : NS_PER_S;
		c[w].hist = xcalloc(1, sizeof(*c[w].hist));
		/* each part has at least ANSWERS answers, which limits their number */
		c[w].v = xcalloc((size_t)(n[w] / ANSWERS) + 1, sizeof(*c[w].v));
	}
}

/* Was there no fault from @from to @to, or shortly before? */
static bool is_quiet(const struct windows *faults, int64_t from, int64_t to)
{
	size_t i = windows__after(faults, from - AFTER_NS);

	return i == faults->n || faults->v[i].start_ns >= to;
}

static void find_slow(const struct course *c, int workload, const struct windows *faults,
		      struct clients *s)
{
	int64_t first_fault = faults->n ? faults->v[0].start_ns : INT64_MAX;
	int64_t usual = INT64_MAX, from = HISTORY_NONE, slowest = 0;

	for (size_t i = 0; i < c->n && c->v[i].to_ns <= first_fault; i++)
		usual = c->v[i].median_ns < usual ? c->v[i].median_ns : usual;
	if (usual == INT64_MAX)
		return;
	s->slow_ns = s->slow_ns < 0 ? 0 : s->slow_ns;
	for (size_t i = 0; i < c->n; i++) {
		const struct part *p = &c->v[i];
		bool slow = p->median_ns >= TIMES * usual && p->median_ns >= usual + LONGER_NS &&
			    is_quiet(faults, p->from_ns, p->to_ns);

		if (!slow || (i && p->from_ns != p[-1].to_ns)) {
			from = HISTORY_NONE;
			slowest = 0;
		}
		if (!slow)
			continue;
		from = from == HISTORY_NONE ? p->from_ns : from;
		slowest = p->median_ns > slowest ? p->median_ns : slowest;
		if (p->to_ns - from <= s->slow_ns)
			continue;
		s->slow_ns = p->to_ns - from;
		s->slow_from_ns = from;
		s->slow_workload = workload;
		s->slowest_ns = slowest;
		s->baseline_ns = usual;
	}
}

static void slow__find(const struct history *h, const struct timing *t, struct clients *ret)
{
	const struct windows *faults = &t->faults;
	const size_t n = 2 * h->n_workloads;
	_cleanup_(cleanup_courses) struct course *c = xcalloc(n + 1, sizeof(*c));
	int64_t first_fault = faults->n ? faults->v[0].start_ns : INT64_MAX;

	c[n].last = true;
	open_courses(h, t, c, n);
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		for (size_t w = 0; o.return_ns >= first_fault && w < n; w++)
			if (c[w].hist)
				end_part(&c[w], first_fault);
		if (o.return_ns >= first_fault)
			first_fault = INT64_MAX;
		if (o.outcome == OP_OK && o.return_ns >= 0 && o.return_ns <= t->end_ns)
			add_answer(&c[course_of(&o)], &o);
	}
	for (size_t w = 0; w < n; w++) {
		if (!c[w].hist)
			continue;
		end_part(&c[w], c[w].last_ns);
		find_slow(&c[w], (int)(w / 2), faults, ret);
	}
}

void clients__compute(const struct history *h, const struct timing *t, const struct claims *claims,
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
