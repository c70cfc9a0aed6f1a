// SPDX-License-Identifier: GPL-2.0-only
#include "judge/analysis/overlaps.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/workload/outcomes.h"
#include "record/reader/history.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/memory.h"

/* Faults that are planned for the same time begin or end up to this far apart. */
#define SIMULTANEOUS_NS (50 * NS_PER_MS)
#define IN_FLIGHT_MARGIN_NS (100 * NS_PER_MS)

struct fault_switch {
	int64_t t_ns;
	bool on;
	uint32_t fault;
};

ORDER_BY(by_time, struct fault_switch, t_ns, on, fault);

/* A time in which no fault began or ended. */
struct fault_interval {
	struct window w;
	uint32_t active, ended;
	int64_t switched_ns; /* the last of the simultaneous switches at its start */
};

struct interval_series {
	int64_t slowest_ns; /* of the requests that were served within the interval */
	int64_t failed_ns;  /* how long before its end the first failed request was due */
};

static struct fault_interval *find_intervals(const struct history_fault *const *faults, size_t n,
					     size_t *ret_n)
{
	_cleanup_free_ struct fault_switch *s = NULL;
	struct fault_interval *v = NULL;
	uint32_t active = 0, ended = 0;
	size_t n_switches = 0;

	for (size_t i = 0; i < n; i++)
		for (size_t k = 0; k < faults[i]->actual.n; k++) {
			const struct window w = faults[i]->actual.v[k];

			if (!window__exists(w))
				continue;
			*ARRAY_ADD(s, n_switches) =
				(struct fault_switch){w.start_ns, true, 1U << i};
			*ARRAY_ADD(s, n_switches) = (struct fault_switch){w.end_ns, false, 1U << i};
		}
	if (n_switches)
		qsort(s, n_switches, sizeof(*s), by_time);
	*ret_n = 0;
	for (size_t i = 0; i < n_switches;) {
		const int64_t at = s[i].t_ns;
		const uint32_t before = active;

		for (; i < n_switches && s[i].t_ns - at < SIMULTANEOUS_NS; i++)
			active = s[i].on ? active | s[i].fault : active & ~s[i].fault;
		ended = active & ~before ? 0 : ended | (before & ~active);
		if (active && i < n_switches)
			*ARRAY_ADD(v, *ret_n) = (struct fault_interval){
				{at, s[i].t_ns}, active, ended, s[i - 1].t_ns};
	}
	return v;
}

/* Returns the index of the interval that contains @t_ns, or their number. */
static size_t interval_at(const struct fault_intervals *c, int64_t t_ns)
{
	const size_t k = LOWER_BOUND(c->n, i, c->v[i].w.end_ns <= t_ns);

	return k < c->n && c->v[k].w.start_ns <= t_ns ? k : c->n;
}

static struct interval_series *series_of(const struct fault_intervals *c, size_t k,
					 const struct history_op *o)
{
	return &c->series[k * c->n_series + request__series(o)];
}

static void add_request(struct fault_intervals *c, const struct history_op *o)
{
	const size_t k = interval_at(c, o->scheduled_ns);
	struct interval_series *s;
	int64_t end_ns;

	if (k == c->n)
		return;
	s = series_of(c, k, o);
	end_ns = c->v[k].w.end_ns;
	if (!request__is_served(o) && end_ns - o->scheduled_ns > s->failed_ns)
		s->failed_ns = end_ns - o->scheduled_ns;
	if (request__is_served(o) && o->return_ns <= end_ns &&
	    o->return_ns - o->scheduled_ns > s->slowest_ns)
		s->slowest_ns = o->return_ns - o->scheduled_ns;
}

void fault_intervals__compute(const struct history *h, struct fault_intervals *ret)
{
	const struct history_fault *faults[32];

	*ret = (struct fault_intervals){.n_series = 2 * h->n_workloads};
	if (h->n_faults < 2 || h->n_faults > ARRAY_SIZE(faults))
		return;
	for (size_t i = 0; i < h->n_faults; i++)
		faults[i] = &h->faults[i];
	ret->v = find_intervals(faults, h->n_faults, &ret->n);
	ret->series = xcalloc(ret->n * ret->n_series + 1, sizeof(*ret->series));
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		add_request(ret, &o);
	}
}

int64_t fault_intervals__time(const struct fault_intervals *c, const struct history_op *o,
			      int64_t t_ns)
{
	const size_t k = interval_at(c, o->scheduled_ns);
	const struct fault_interval *x, *next;
	const struct interval_series *s;
	int64_t max_in_flight_ns;

	if (k + 1 >= c->n)
		return t_ns;
	x = &c->v[k];
	next = x + 1;
	s = series_of(c, k, o);
	max_in_flight_ns = s->slowest_ns + IN_FLIGHT_MARGIN_NS;
	if (!(next->active & ~x->active) || o->return_ns <= next->w.start_ns ||
	    next->w.start_ns - o->scheduled_ns > max_in_flight_ns)
		return t_ns;
	if (!(x->active & ~next->active))
		return next->switched_ns;
	/*
	 * Attribute the request to the ending fault if that explains its failure or response time.
	 */
	if (!s->slowest_ns || s->failed_ns + next->w.start_ns - x->w.end_ns > max_in_flight_ns ||
	    (request__is_served(o) && o->return_ns - o->scheduled_ns <= 2 * max_in_flight_ns))
		return t_ns;
	return next->switched_ns;
}

void fault_intervals__free(struct fault_intervals *c)
{
	free(c->v);
	free(c->series);
}

static void add_interval(struct fault_combinations *c, const struct fault_interval *x)
{
	size_t i = 0;

	while (i < c->n && (c->v[i].active != x->active || c->v[i].ended != x->ended))
		i++;
	if (i == c->n)
		*ARRAY_ADD(c->v, c->n) = (struct fault_combination){x->active, x->ended};
	*ARRAY_ADD(c->v[i].times.v, c->v[i].times.n) = x->w;
}

void overlaps__compute(const struct history_fault *const *faults, size_t n,
		       struct fault_combinations *ret)
{
	size_t m;
	_cleanup_free_ struct fault_interval *v = find_intervals(faults, n, &m);

	*ret = (struct fault_combinations){0};
	for (size_t i = 0; i < m; i++)
		if (__builtin_popcount(v[i].active) > 1)
			ret->overlapping |= v[i].active;
	for (size_t i = 0; i < m && ret->n <= COMBINATIONS_MAX; i++)
		if (v[i].active & ret->overlapping && window__exists(v[i].w))
			add_interval(ret, &v[i]);
}

void overlaps__free(struct fault_combinations *c)
{
	for (size_t i = 0; i < c->n; i++)
		free(c->v[i].times.v);
	free(c->v);
}
