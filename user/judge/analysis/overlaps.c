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
#define LEAD_MARGIN_NS (100 * NS_PER_MS)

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
			*ARRAY_ADD(v, *ret_n) =
				(struct fault_interval){{at, s[i].t_ns}, active, ended};
	}
	return v;
}

/* Returns the index of the interval that contains @t_ns, or their number. */
static size_t interval_at(const struct fault_combinations *c, int64_t t_ns)
{
	const size_t k = LOWER_BOUND(c->n_intervals, i, c->intervals[i].w.end_ns <= t_ns);

	return k < c->n_intervals && c->intervals[k].w.start_ns <= t_ns ? k : c->n_intervals;
}

static int64_t *slowest_of(const struct fault_combinations *c, size_t k, const struct history_op *o)
{
	return &c->slowest_ns[k * c->n_series + request__series(o)];
}

static void find_slowest(const struct history *h, struct fault_combinations *c)
{
	c->n_series = 2 * h->n_workloads;
	c->slowest_ns = xcalloc(c->n_intervals * c->n_series + 1, sizeof(*c->slowest_ns));
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const size_t k = interval_at(c, o.intended_ns);

		if (k < c->n_intervals && request__is_served(&o) &&
		    o.return_ns <= c->intervals[k].w.end_ns &&
		    o.return_ns - o.intended_ns > *slowest_of(c, k, &o))
			*slowest_of(c, k, &o) = o.return_ns - o.intended_ns;
	}
}

int64_t overlaps__time(const struct fault_combinations *c, const struct history_op *o, int64_t t_ns)
{
	const size_t k = c->overlapping ? interval_at(c, o->intended_ns) : c->n_intervals;
	const struct fault_interval *x = k + 1 < c->n_intervals ? &c->intervals[k] : NULL;

	if (x && x[1].w.start_ns == x->w.end_ns && x[1].active & ~x->active &&
	    o->return_ns > x->w.end_ns &&
	    x->w.end_ns - o->intended_ns <= *slowest_of(c, k, o) + LEAD_MARGIN_NS)
		return x->w.end_ns;
	return t_ns;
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

void overlaps__compute(const struct history *h, const struct history_fault *const *faults, size_t n,
		       struct fault_combinations *ret)
{
	size_t m;
	struct fault_interval *v = find_intervals(faults, n, &m);

	*ret = (struct fault_combinations){.intervals = v, .n_intervals = m};
	for (size_t i = 0; i < m; i++)
		if (__builtin_popcount(v[i].active) > 1)
			ret->overlapping |= v[i].active;
	if (!ret->overlapping)
		return;
	find_slowest(h, ret);
	for (size_t i = 0; i < m && ret->n <= COMBINATIONS_MAX; i++)
		if (v[i].active & ret->overlapping && window__exists(v[i].w))
			add_interval(ret, &v[i]);
}

void overlaps__free(struct fault_combinations *c)
{
	for (size_t i = 0; i < c->n; i++)
		free(c->v[i].times.v);
	free(c->v);
	free(c->intervals);
	free(c->slowest_ns);
}
