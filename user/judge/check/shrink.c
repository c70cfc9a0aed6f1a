// SPDX-License-Identifier: GPL-2.0-only
/*
 * shrink.c: minimizes a witness by delta debugging (Zeller and Hildebrandt 2002), with the checker
 * itself as the oracle for each relaxed history. The work is limited to about a second, so the
 * result may not be minimal.
 */
#include "judge/check/shrink.h"
#include "judge/check/check.h"
#include "judge/check/checkers/checker.h"
#include "judge/check/checkers/key_result.h"
#include "judge/check/relax.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"

#include <stdlib.h>
#include <string.h>

/* The budget for all trials, in operations visited. */
#define WORK_MAX 20000000ULL
/* The cost of one search step, in operations visited. */
#define STEP_WORK 4
/* The search steps allowed for one trial, and for each of its operations. */
#define SEARCH_STEPS 100000
#define SEARCH_STEPS_EACH 20

struct shrink {
	struct relax relax;
	struct check_limits limits;
	uint64_t work;
	size_t *kept, *trial;
	size_t n;
	bool exhausted;	   /* the budget is exhausted */
	bool inconclusive; /* a trial of the current round was inconclusive */
};

static void cleanup_shrink(struct shrink *s)
{
	relax__reset(&s->relax);
	free(s->kept);
	free(s->trial);
}

/* Returns whether the history is still a violation if only @kept is constrained. */
static bool still_violates(struct shrink *s, const size_t *kept, size_t n_kept)
{
	_cleanup_(cleanup_key_result) struct key_result f = {0};
	struct check_limits l = s->limits;
	size_t n;

	if (s->work > WORK_MAX) {
		s->exhausted = true;
		return false;
	}
	n = relax__build(&s->relax, kept, n_kept);
	/* Even a small trial builds tables, and the counter checker visits all operations. */
	s->work += n + 50 + (s->relax.c == CHECKER_COUNTER ? s->relax.n : 0);
	l.steps = SEARCH_STEPS + SEARCH_STEPS_EACH * n;
	if (s->limits.steps && s->limits.steps < l.steps)
		l.steps = s->limits.steps;
	checker__run(s->relax.c, s->relax.out, n, &l, &f);
	s->work += STEP_WORK * f.steps;
	s->inconclusive |= f.verdict == CHECK_INCONCLUSIVE;
	return f.count > 0;
}

/* Removes the @len operations starting at @at, if the rest is still a violation. */
static bool try_removing(struct shrink *s, size_t at, size_t len)
{
	size_t n = 0;

	for (size_t i = 0; i < s->n; i++)
		if (i < at || i >= at + len)
			s->trial[n++] = s->kept[i];
	if (!still_violates(s, s->trial, n))
		return false;
	memcpy(s->kept, s->trial, n * sizeof(*s->kept));
	s->n = n;
	return true;
}

/*
 * Tries to remove halves, then quarters and so on, until no single operation can be removed. Later
 * operations are tried first, so that of two equivalent ones the earlier stays: the write rather
 * than a read of it.
 */
static void reduce(struct shrink *s)
{
	size_t len = (s->n + 1) / 2;
	bool shrunk = true;

	while (s->n && !s->exhausted && (len > 1 || shrunk)) {
		shrunk = s->inconclusive = false;
		for (size_t end = s->n; end > 0 && !s->exhausted;) {
			size_t chunk = len < end ? len : end;

			end -= chunk;
			shrunk |= try_removing(s, end, chunk);
		}
		shrunk |= len > 1;
		len = len > 1 ? (len + 1) / 2 : 1;
	}
}

ORDER_VALUES(by_index, size_t);

void shrink__core(enum checker c, const struct check_op *ops, size_t n,
		  const struct check_limits *l, struct key_result *f, bool *ret_minimal)
{
	_cleanup_(cleanup_shrink) struct shrink s = {0};
	bool violates;

	relax__init(&s.relax, c, ops, n);
	s.limits = *l;
	s.kept = xcalloc(n + 1, sizeof(*s.kept));
	s.trial = xcalloc(n + 1, sizeof(*s.trial));
	qsort(f->core, f->n_core, sizeof(*f->core), by_index);
	/* A checker may have listed an operation twice. */
	for (size_t i = 0; i < f->n_core; i++)
		if (!s.n || s.kept[s.n - 1] != f->core[i])
			s.kept[s.n++] = f->core[i];
	violates = still_violates(&s, s.kept, s.n);
	if (!violates) {
		/* These operations alone are not a violation, so start with all of them. */
		s.n = n;
		for (size_t i = 0; i < n; i++)
			s.kept[i] = i;
		violates = still_violates(&s, s.kept, s.n);
	}
	if (violates)
		reduce(&s);
	free(f->core);
	f->core = TAKE_PTR(s.kept);
	f->n_core = s.n;
	*ret_minimal = violates && !s.exhausted && !s.inconclusive;
}
