// SPDX-License-Identifier: GPL-2.0-only
/*
 * demand.c: a request is demand from when it is due until it ends, and so is a short pause until the
 * next one or until the end of the load. Two kinds of slow request stop being demand earlier, because
 * they would show only that nobody else asks:
 *
 * - one that a later request overtakes, when that succeeds;
 * - one that is left when the load ends, if it fails or the service had a success just before.
 *
 * The record has a request only once it has ended. So while clients still run, a silence that is long
 * for their rate is demand. After a command has ended, its silence is idle.
 */
#include "judge/analysis/workload/demand.h"
#include "judge/analysis/intervals.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"

#include <string.h>
#include <sys/param.h>

/* A service that has a success this close to the end of the load is up when that ends. */
#define DRAIN_NS NS_PER_S
/* Random arrivals leave a silence of this many mean intervals once in e^10 times. */
#define SILENT_INTERVALS 10

/* The state of one demand while the operations are read. */
struct demand_builder {
	struct windows served; /* when the successes were due that no earlier one had overtaken */
	int64_t success_ns;    /* when the last success ended */
	int64_t n, last_ns;    /* the operations so far, and when the last one ended */
};

/* Appends @w, and joins it with the last windows if they are close, so that the list stays short. */
static void append(struct windows *list, struct window w)
{
	for (; list->n && w.start_ns - list->v[list->n - 1].end_ns <= IDLE_NS; list->n--) {
		const struct window last = list->v[list->n - 1];

		if (last.start_ns - w.end_ns > IDLE_NS)
			break;
		w.start_ns = last.start_ns < w.start_ns ? last.start_ns : w.start_ns;
		w.end_ns = last.end_ns > w.end_ns ? last.end_ns : w.end_ns;
	}
	*ARRAY_ADD(list->v, list->n) = w;
}

/* Sorts the windows, and joins those that are close. */
static void join(struct windows *list)
{
	for (size_t i = 0; i < list->n; i++)
		list->v[i].end_ns += IDLE_NS;
	windows__merge(list);
	for (size_t i = 0; i < list->n; i++)
		list->v[i].end_ns -= IDLE_NS;
}

static void add_request(struct demand *d, struct demand_builder *b, const struct timing *t,
			size_t i, const struct history_op *o, enum request_result result)
{
	const int64_t load_end_ns = timing__load_end(d->h, t, (size_t)o->workload);
	const size_t later = windows__after(&b->served, o->scheduled_ns);
	const bool is_up_at_end = b->success_ns > load_end_ns - DRAIN_NS && b->served.n;
	struct window w = {o->scheduled_ns, o->return_ns};

	b->n++;
	b->last_ns = o->return_ns;
	d->declined |= result == REQUEST_REPLICA_REFUSED;
	d->served |= result == REQUEST_SUCCEEDED;
	if (result == REQUEST_FAILED || result == REQUEST_REPLICA_REFUSED)
		*ARRAY_ADD(d->failed, d->n_failed) = (uint32_t)i;
	if (w.end_ns < load_end_ns ? load_end_ns - w.end_ns <= IDLE_NS
				   : result != REQUEST_SUCCEEDED || is_up_at_end)
		w.end_ns = load_end_ns;
	w.end_ns = CLAMP(w.end_ns, INT64_MIN, timing__reported_end(d->h, t, (size_t)o->workload));
	/* The request that overtook it covers the time from when that was due. */
	if (later < b->served.n)
		w.end_ns = CLAMP(w.end_ns, INT64_MIN, b->served.v[later].start_ns);
	else if (result == REQUEST_SUCCEEDED)
		append(&b->served, (struct window){o->scheduled_ns, o->scheduled_ns});
	if (w.start_ns <= w.end_ns)
		append(&d->busy, w);
	if (result == REQUEST_SUCCEEDED)
		b->success_ns = o->return_ns;
}

/* Accounts for the requests of @workload that the record may lack, because they never ended. */
static void add_silence(struct demand *d, const struct demand_builder *b, const struct timing *t,
			size_t workload)
{
	const struct history_workload *w = &d->h->workloads[workload];
	const int64_t end_ns = timing__load_end(d->h, t, workload);
	const struct window silence = {b->last_ns, end_ns < timing__record_end(t, workload)
							   ? end_ns
							   : timing__record_end(t, workload)};
	const bool ended = w->command.exists ? w->command.status != HISTORY_NONE
					     : history__clients_stopped(d->h);

	if (!b->n || w->command.tests ||
	    window__length(silence) / SILENT_INTERVALS <= (b->last_ns - w->active.start_ns) / b->n)
		return;
	if (!ended)
		*ARRAY_ADD(d->busy.v, d->busy.n) = silence;
	else if (w->command.interrupted || w->command.full_load)
		d->silent = silence;
}

static void add_load(struct demand *d, const struct demand *workload)
{
	const struct windows *busy = &workload->busy;

	if (busy->n)
		*ARRAY_ADD(d->loads.v, d->loads.n) =
			(struct window){busy->v[0].start_ns, busy->v[busy->n - 1].end_ns};
}

static void compute(const struct history *h, const struct timing *t, const struct outcomes *x,
		    bool with_reads, struct demands *ret)
{
	const size_t n = 2 * h->n_workloads + t->n_sides * (h->n_workloads + 1);
	_cleanup_free_ struct demand_builder *b = xcalloc(n + 1, sizeof(*b));

	*ret = (struct demands){xcalloc(n + 1, sizeof(*ret->v)), n, h->n_workloads,
				xcalloc(h->n_workloads + 1, sizeof(*ret->writes))};
	for (size_t i = 0; i < n; i++)
		ret->v[i].h = h;
	for (size_t i = 0; !with_reads && i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		ret->writes[o.workload] |= o.kind != OP_READ;
	}
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const size_t side = (size_t)t->side_of[o.node];
		struct demand *v[3];
		size_t k = 0;

		if (x->result[i] != REQUEST_REPLICA_REFUSED)
			v[k++] = demands__of_series(ret, with_reads ? 2 * (size_t)o.workload
								    : request__series(&o));
		if (demands__side_has(ret, &o)) {
			v[k++] = demands__of_side(ret, side, o.workload);
			if (!with_reads)
				v[k++] = demands__of_side(ret, side, ALL_WORKLOADS);
		}
		while (k--)
			add_request(v[k], &b[v[k] - ret->v], t, i, &o, x->result[i]);
	}
	for (size_t w = 0; w < h->n_workloads; w++)
		for (size_t side = 0; side <= t->n_sides; side++) {
			struct demand *d = side < t->n_sides ? demands__of_side(ret, side, (int)w)
							     : demands__of_series(ret, 2 * w);

			add_silence(d, &b[d - ret->v], t, w);
		}
	for (size_t i = 0; i < n; i++) {
		join(&ret->v[i].busy);
		free(b[i].served.v);
	}
	for (size_t side = 0; side < t->n_sides; side++) {
		struct demand *all = demands__of_side(ret, side, ALL_WORKLOADS);

		for (size_t w = 0; w < h->n_workloads; w++)
			add_load(all, demands__of_side(ret, side, (int)w));
		join(&all->loads);
	}
}

void demands__compute(const struct history *h, const struct timing *t, const struct outcomes *x,
		      struct demands *ret)
{
	compute(h, t, x, false, ret);
	for (size_t i = 0; i < h->n_ops && !ret->with_reads; i++) {
		const struct history_op o = history__op(h, i);

		if (demands__side_has(ret, &o) ||
		    (x->result[i] != REQUEST_FAILED && o.return_ns - o.scheduled_ns <= IDLE_NS))
			continue;
		ret->with_reads = xmalloc(sizeof(*ret->with_reads));
		compute(h, t, x, true, ret->with_reads);
	}
}

void demands__free(struct demands *d)
{
	if (d->with_reads)
		demands__free(d->with_reads);
	free(d->with_reads);
	for (size_t i = 0; i < d->n; i++) {
		free(d->v[i].busy.v);
		free(d->v[i].loads.v);
		free(d->v[i].failed);
	}
	free(d->v);
	free(d->writes);
}

/* Returns the time that the failures span which were due and ended in @w, and their number. */
static struct window failures_in(const struct demand *d, struct window w, size_t *ret_n)
{
	size_t i =
		LOWER_BOUND(d->n_failed, k, history__op(d->h, d->failed[k]).return_ns < w.start_ns);
	struct window span = {w.start_ns, w.start_ns};

	for (*ret_n = 0; i < d->n_failed; i++) {
		const struct history_op o = history__op(d->h, d->failed[i]);

		if (o.return_ns > w.end_ns)
			break;
		if (o.scheduled_ns < w.start_ns)
			continue;
		if (!(*ret_n)++ || o.scheduled_ns < span.start_ns)
			span.start_ns = o.scheduled_ns;
		span.end_ns = o.return_ns;
	}
	return span;
}

static struct unserved unserved_in(const struct demand *d, struct window w)
{
	struct unserved u = {{w.start_ns, w.start_ns}, {w.start_ns, w.start_ns}};
	const struct window failing = failures_in(d, w, &u.failures);
	const size_t first = windows__after(&d->busy, w.start_ns);
	struct window part = {0};

	for (size_t k = first; k < d->busy.n && d->busy.v[k].start_ns <= w.end_ns; k++) {
		const struct window busy = window__intersect(d->busy.v[k], w);

		if (k == first || part.end_ns < failing.start_ns || busy.start_ns > failing.end_ns)
			part = busy;
		part.end_ns = busy.end_ns;
		if (u.failures && busy.start_ns <= failing.start_ns)
			u.span.start_ns = busy.start_ns;
		if (u.failures)
			u.span.end_ns = busy.end_ns;
		if (window__length(part) > window__length(u.certain))
			u.certain = part;
	}
	if (window__length(u.certain) > window__length(u.span))
		u.span = u.certain;
	return u;
}

struct unserved demand__unserved(const struct demand *d, struct window w)
{
	struct unserved worst = {{w.start_ns, w.start_ns}, {w.start_ns, w.start_ns}};

	if (d->loads.n < 2)
		return unserved_in(d, w);
	for (size_t k = windows__after(&d->loads, w.start_ns);
	     k < d->loads.n && d->loads.v[k].start_ns <= w.end_ns; k++) {
		const struct unserved u = unserved_in(d, window__intersect(d->loads.v[k], w));

		if (window__length(u.certain) > window__length(worst.certain))
			worst.certain = u.certain;
		if (window__length(u.span) > window__length(worst.span))
			worst.span = u.span;
		worst.failures += u.failures;
	}
	return worst;
}

/* Returns the number of busy windows that begin before @t_ns. */
static size_t begun_before(const struct demand *d, int64_t t_ns)
{
	return LOWER_BOUND(d->busy.n, k, d->busy.v[k].start_ns < t_ns);
}

struct window demand__observed(const struct demand *d, struct window w)
{
	const size_t n = begun_before(d, w.end_ns);

	return window__intersect(
		w, (struct window){w.start_ns, n ? d->busy.v[n - 1].end_ns : w.start_ns});
}

int64_t demand__last_idle(const struct demand *d, struct window w)
{
	size_t n = begun_before(d, w.end_ns), failures;
	struct window idle = w;

	if (n && d->busy.v[n - 1].end_ns >= w.end_ns)
		idle.end_ns = d->busy.v[--n].start_ns;
	if (n)
		idle.start_ns = d->busy.v[n - 1].end_ns;
	idle = window__intersect(idle, w);
	if (!window__exists(idle))
		return 0;
	failures_in(d, (struct window){idle.end_ns, w.end_ns}, &failures);
	return failures ? 0 : window__length(idle);
}

int64_t demand__unserved_since(const struct demand *d, struct window w)
{
	w = demand__observed(d, w);
	return window__length(w) - demand__last_idle(d, w);
}

struct bounded_time demand__until_next(const struct demand *d, int64_t heal_ns, int64_t from_ns)
{
	const size_t k = windows__after(&d->busy, from_ns);
	const int64_t asked_ns = k < d->busy.n ? MAX(d->busy.v[k].start_ns, from_ns) : from_ns;

	return time__between(from_ns - heal_ns, asked_ns - heal_ns);
}

/* A shorter backoff is part of any recovery. */
#define BACKOFF_MIN_NS (5 * NS_PER_S)

static bool drops_packets(const struct history_fault *f)
{
	bool corrupts = false;

	for (size_t i = 0; i < f->types.n; i++)
		corrupts |= !strcmp(f->types.v[i], "corrupt");
	return f->partition || f->severe || corrupts;
}

/* Returns since when faults have dropped packets, with pauses of under 1 s, until about @heal_ns; or @heal_ns. */
static int64_t dropping_since(const struct history *h, int64_t heal_ns)
{
	int64_t since_ns = heal_ns, before_ns;

	do {
		before_ns = since_ns;
		for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
			const size_t k = windows__after(&f->actual, before_ns - NS_PER_S);

			if (drops_packets(f) && k < f->actual.n && f->actual.v[k].end_ns <= heal_ns)
				since_ns = MIN(since_ns, f->actual.v[k].start_ns);
		}
	} while (since_ns < before_ns);
	return since_ns;
}

bool demand__may_be_backoff(const struct history *h, size_t workload, struct window w)
{
	const int64_t heal_ns = w.start_ns;
	const int64_t since_ns = dropping_since(h, heal_ns);
	int64_t ns = INT64_MAX;
	bool waits = false;

	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < heal_ns);
	     since_ns < heal_ns && i < h->n_ops && ns >= BACKOFF_MIN_NS; i++) {
		const struct history_op o = history__op(h, i);

		if ((size_t)o.workload != workload || o.invoke_ns == HISTORY_NONE)
			continue;
		waits |= o.invoke_ns < heal_ns;
		/* Each retransmission timeout is about as long as all before it (RFC 6298, 5.5). */
		if (o.invoke_ns >= heal_ns)
			ns = MIN(ns, o.invoke_ns - heal_ns);
		else if (o.attempt)
			ns = 0;
		else
			ns = MIN(ns, heal_ns - MAX(o.invoke_ns, since_ns) + NS_PER_S);
		if (o.outcome == OP_OK)
			ns = MIN(ns, o.return_ns - heal_ns);
	}
	return waits && ns >= BACKOFF_MIN_NS && window__length(w) - NS_PER_S < ns;
}

static bool is_redirection(const struct history_op *o)
{
	enum { NOT_MODIFIED = 304 };

	return o->outcome == OP_OK && o->status / 100 == 3 && o->status != NOT_MODIFIED;
}

bool demand__may_hide_gaps(const struct history *h)
{
	for (size_t w = 0; w < h->n_workloads; w++) {
		const struct history_command *c = &h->workloads[w].command;
		bool redirected = false, held_up = false;

		for (size_t i = 0; c->exists && i < h->n_ops; i++) {
			const struct history_op o = history__op(h, i);

			if ((size_t)o.workload != w)
				continue;
			if (c->junit && h->n_faults)
				return true;
			redirected |= is_redirection(&o);
			held_up |= o.outcome != OP_OK || o.return_ns - o.scheduled_ns > NS_PER_S;
		}
		if (c->unfinished > 0 || (redirected && held_up))
			return true;
	}
	return false;
}
