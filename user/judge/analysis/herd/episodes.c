// SPDX-License-Identifier: GPL-2.0-only
/*
 * episodes.c: each window of each fault is examined by itself, with its own heal, so that neither
 * other faults nor the time between them dilute it. The pulses of a recurring fault may each be too
 * short to show anything, so they are also examined together.
 *
 * A baseline is a stretch in which nothing starts or ends. The last one before the first fault is
 * the best. If that is short, a longer one between the faults is used, or one under a background
 * fault, which is still active when the episode begins.
 */
#include "judge/analysis/herd/episodes.h"
#include "judge/analysis/intervals.h"
#include "lib/algo/stable_sort.h"
#include "lib/array.h"
#include "lib/clock.h"
#include "lib/compare.h"

#include <stdlib.h>

#define START_NS (2 * NS_PER_S)
#define BASELINE_AMPLE_NS (2 * NS_PER_S)
#define STRETCHES_MAX 64 /* that are tried for a baseline; it keeps a schedule of pulses linear */

/* Returns the window of @f that contains @t_ns, or NULL. */
static const struct window *window_at(const struct history_fault *f, int64_t t_ns)
{
	const size_t k = windows__after(&f->actual, t_ns);

	return k < f->actual.n && f->actual.v[k].start_ns <= t_ns ? &f->actual.v[k] : NULL;
}

/* Ends @w at the first start or end of @other that is within it. */
static void end_at_edge(struct window *w, struct window other)
{
	const int64_t edge_ns = other.start_ns > w->start_ns ? other.start_ns : other.end_ns;

	if (edge_ns > w->start_ns && edge_ns < w->end_ns)
		w->end_ns = edge_ns;
}

static size_t count_active(const struct history *h, int64_t t_ns)
{
	size_t n = 0;

	for (size_t i = 0; i < h->n_faults; i++)
		n += window_at(&h->faults[i], t_ns) != NULL;
	return n;
}

struct window episodes__stretch(const struct history *h, struct window w, bool *ret_faulty)
{
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		const size_t k = windows__after(&f->actual, w.start_ns);

		if (k < f->actual.n)
			end_at_edge(&w, f->actual.v[k]);
	}
	*ret_faulty = count_active(h, w.start_ns) > 0;
	return w;
}

struct window episodes__steady_part(struct window w)
{
	w.start_ns += CLAMP(window__length(w) / 5, 0, START_NS);
	return w;
}

struct window episodes__heal(struct window fault, int64_t end_ns)
{
	const int64_t half = window__length(fault) / 2;
	const int64_t until_ns = fault.end_ns + (half > HERD_HEAL_NS ? half : HERD_HEAL_NS);

	return window__intersect((struct window){fault.end_ns, until_ns},
				 (struct window){0, end_ns});
}

/* Returns whether all faults that are active at @t_ns last beyond @until_ns. */
static bool has_only_background(const struct history *h, int64_t t_ns, int64_t until_ns)
{
	for (size_t i = 0; i < h->n_faults; i++) {
		const struct window *w = window_at(&h->faults[i], t_ns);

		if (w && w->end_ns <= until_ns)
			return false;
	}
	return true;
}

struct window episodes__baseline(const struct history *h, const struct timing *t,
				 struct window before, bool of_service)
{
	struct window best = {before.end_ns, before.end_ns};
	bool disturbed = false;

	for (int n = 0; n < STRETCHES_MAX && window__exists(before); n++) {
		bool faulty;
		struct window w = episodes__stretch(h, before, &faulty), steady;

		disturbed |= faulty;
		if (disturbed && window__length(best) >= BASELINE_AMPLE_NS)
			break;
		for (size_t i = 0; of_service && i < h->n_workloads; i++)
			end_at_edge(&w, timing__active(h, t, i));
		steady = episodes__steady_part(w);
		if (has_only_background(h, w.start_ns, before.end_ns) &&
		    (window__length(steady) > window__length(best) ||
		     (!disturbed && window__length(steady) >= HERD_BASELINE_MIN_NS)))
			best = steady;
		before.start_ns = w.end_ns;
	}
	return best;
}

static struct window find_lead(const struct history *h, struct window w)
{
	struct window lead = {0};

	for (size_t i = 0; i < h->n_faults; i++) {
		const struct window *outer = window_at(&h->faults[i], w.start_ns);

		if (outer && outer->start_ns < w.start_ns && outer->end_ns >= w.end_ns &&
		    (!window__exists(lead) || outer->start_ns > lead.start_ns))
			lead = (struct window){outer->start_ns, w.start_ns};
	}
	return lead;
}

static struct windows find_alone(const struct history *h, struct window w)
{
	struct windows alone = {0};

	if (count_active(h, w.end_ns - 1) > 1)
		return alone;
	for (struct window rest = w, part; window__exists(rest); rest.start_ns = part.end_ns) {
		bool faulty;

		part = episodes__stretch(h, rest, &faulty);
		if (count_active(h, part.start_ns) == 1 && window__length(part) < window__length(w))
			*ARRAY_ADD(alone.v, alone.n) = part;
	}
	return alone;
}

/* Adds the @n windows of @f from @v. The pointer is valid until the next call. */
static struct episode *add_episode(const struct history *h, const struct timing *t,
				   const struct history_fault *f, const struct window *v, size_t n,
				   int64_t end_ns, struct episodes *all)
{
	struct episode *e = ARRAY_ADD(all->v, all->n);

	*e = (struct episode){.fault = f};
	for (size_t i = 0; i < n; i++)
		*ARRAY_ADD(e->active.v, e->active.n) =
			window__intersect(v[i], (struct window){0, end_ns});
	e->baseline = episodes__baseline(h, t, (struct window){0, e->active.v[0].start_ns}, true);
	return e;
}

static int by_start(const void *a, const void *b)
{
	const struct episode *x = a, *y = b;

	return CMP(x->active.v[0].start_ns, y->active.v[0].start_ns);
}

void episodes__find(const struct history *h, const struct timing *t, int64_t end_ns,
		    struct episodes *ret)
{
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		const size_t n = LOWER_BOUND(f->actual.n, i, f->actual.v[i].start_ns < end_ns);

		if (n > 1)
			add_episode(h, t, f, f->actual.v, n, end_ns, ret);
		for (size_t i = 0; i < n; i++) {
			struct episode *e = add_episode(h, t, f, &f->actual.v[i], 1, end_ns, ret);

			if (!f->uncleared || i + 1 < f->actual.n)
				e->heal = episodes__heal(e->active.v[0], end_ns);
			e->lead = find_lead(h, e->active.v[0]);
			e->alone = find_alone(h, e->active.v[0]);
		}
	}
	if (ret->n)
		stable_sort(ret->v, ret->n, sizeof(*ret->v), by_start);
}

void episodes__free(struct episodes *e)
{
	for (size_t i = 0; i < e->n; i++) {
		free(e->v[i].active.v);
		free(e->v[i].alone.v);
	}
	free(e->v);
}
