// SPDX-License-Identifier: GPL-2.0-only
/*
 * compile_fit.c: the kernel has room for CHAOS_RULES_PER_PAIR rules for packets from one group to
 * another. If there are more, the rules whose faults begin first get the room. When a fault has
 * ended, the plan is compiled again, and another rule gets its room. All faults that are on at the
 * same time must fit.
 */
#include "inject/datapath/compile_internal.h"

static const struct window always = {0, INT64_MAX};

/* The windows of rule @r that are not over; @ret_n is 0 if all are. */
static const struct window *windows_of(const struct compiler *c, const struct fit_rule *r,
				       size_t *ret_n)
{
	const struct dp_fault *f = &c->plan->faults[r->fault];

	*ret_n = !f->windows ? 1 : f->windows->n - f->next_window;
	return f->windows ? f->windows->v + f->next_window : &always;
}

/* At this time, a rule begins (1) or ends (-1). */
struct step {
	int64_t t_ns;
	int by;
};

ORDER_BY(by_time, struct step, t_ns, by);

/* How many of the rules are on at the same time, at most. */
static int most_at_once(const struct compiler *c, const struct fit_rule *v, size_t n)
{
	_cleanup_free_ struct step *steps = NULL;
	size_t n_steps = 0, n_windows;
	int now = 0, most = 0;

	for (size_t i = 0; i < n; i++) {
		const struct window *w = windows_of(c, &v[i], &n_windows);

		for (size_t j = 0; j < n_windows; j++) {
			*ARRAY_ADD(steps, n_steps) = (struct step){w[j].start_ns, 1};
			*ARRAY_ADD(steps, n_steps) = (struct step){w[j].end_ns, -1};
		}
	}
	if (n_steps)
		qsort(steps, n_steps, sizeof(*steps), by_time);
	for (size_t i = 0; i < n_steps; i++) {
		now += steps[i].by;
		most = now > most ? now : most;
	}
	return most;
}

struct candidate {
	int64_t start_ns;
	uint32_t index;
};

ORDER_BY(by_start, struct candidate, start_ns, index);

ORDER_BY(by_index, struct candidate, index);

static int choose(const struct compiler *c, const struct fit_rule *v, size_t n,
		  struct chaos_pair *ret)
{
	_cleanup_free_ struct candidate *next = xcalloc(n, sizeof(*next));
	size_t k = 0, n_windows;

	if (most_at_once(c, v, n) > CHAOS_RULES_PER_PAIR)
		return -E2BIG;
	for (uint32_t i = 0; i < n; i++) {
		const struct window *w = windows_of(c, &v[i], &n_windows);

		if (n_windows)
			next[k++] = (struct candidate){w->start_ns, i};
	}
	qsort(next, k, sizeof(*next), by_start);
	k = k < CHAOS_RULES_PER_PAIR ? k : CHAOS_RULES_PER_PAIR;
	/* Rules are applied in the order of the experiment. */
	qsort(next, k, sizeof(*next), by_index);
	for (size_t i = 0; i < k; i++)
		ret->rule[ret->n_rules++] = v[next[i].index].rule;
	return 0;
}

int compiler__fit(struct compiler *c, const struct fit_rule *v, size_t n, struct chaos_pair *ret)
{
	size_t had = c->fitted.n;
	uint32_t id;
	int r;

	*ret = (struct chaos_pair){0};
	if (n <= CHAOS_RULES_PER_PAIR) {
		for (size_t i = 0; i < n; i++)
			ret->rule[ret->n_rules++] = v[i].rule;
		return 0;
	}
	c->out->waiting = true;
	/* Many pairs have the same rules. */
	id = intern__put(&c->fitted, v, n * sizeof(*v));
	if (id == had) {
		ARRAY_ADD(c->fits, had);
		r = choose(c, v, n, &c->fits[id]);
		if (r)
			return r;
	}
	*ret = c->fits[id];
	return 0;
}
