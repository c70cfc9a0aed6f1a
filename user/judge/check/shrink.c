// SPDX-License-Identifier: GPL-2.0-only
/*
 * shrink.c: reduces the operations that show a violation, by delta debugging (Zeller and
 * Hildebrandt 2002). The checker itself judges each relaxed history. The work is limited to about a
 * second, so the result may not be the smallest.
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

/* Operations looked at in all, over all tries. */
#define WORK_MAX 20000000ULL
/* The cost of one step of the search, in operations looked at. */
#define STEP_WORK 4
/* Steps of the search in one try, and for each of its operations. */
#define SEARCH_STEPS 100000
#define SEARCH_STEPS_EACH 20

struct shrink {
	struct relax relax;
	struct check_limits limits;
	uint64_t work;
	size_t *kept, *trial;
	size_t n;
	bool spent;  /* no more tries */
	bool unsure; /* a try of the current round was not decided */
};

static void cleanup_shrink(struct shrink *s)
{
	relax__reset(&s->relax);
	free(s->kept);
	free(s->trial);
}

/* Is it a violation if only @kept is known? */
static bool still(struct shrink *s, const size_t *kept, size_t n_kept)
{
	_cleanup_(cleanup_key_result) struct key_result f = {0};
	struct check_limits l = s->limits;
	size_t n;

	if (s->work > WORK_MAX) {
		s->spent = true;
		return false;
	}
	n = relax__build(&s->relax, kept, n_kept);
	/* Even a small try has to make tables. The checker of counters looks at all operations. */
	s->work += n + 50 + (s->relax.c == CHECKER_COUNTER ? s->relax.n : 0);
	l.steps = SEARCH_STEPS + SEARCH_STEPS_EACH * n;
	if (s->limits.steps && s->limits.steps < l.steps)
		l.steps = s->limits.steps;
	checker__run(s->relax.c, s->relax.out, n, &l, &f);
	s->work += STEP_WORK * f.steps;
	s->unsure |= f.verdict == CHECK_INCONCLUSIVE;
	return f.count > 0;
}

/* Remove the @len operations from @at on, if the rest is still a violation. */
static bool without(struct shrink *s, size_t at, size_t len)
{
	size_t n = 0;

	for (size_t i = 0; i < s->n; i++)
		if (i < at || i >= at + len)
			s->trial[n++] = s->kept[i];
	if (!still(s, s->trial, n))
		return false;
	memcpy(s->kept, s->trial, n * sizeof(*s->kept));
	s->n = n;
	return true;
}

/*
 * Try to leave out pieces of half, a quarter ... and at last single operations, until no single one
 * can be left out. Later operations are tried first: if two operations show the same, the earlier
 * one stays. This is the write, not a read of it.
 */
static void reduce(struct shrink *s)
{
	size_t len = (s->n + 1) / 2;
	bool less = true;

	while (s->n && !s->spent && (len > 1 || less)) {
		less = s->unsure = false;
		for (size_t end = s->n; end > 0 && !s->spent;) {
			size_t piece = len < end ? len : end;

			end -= piece;
			less |= without(s, end, piece);
		}
		less |= len > 1;
		len = len > 1 ? (len + 1) / 2 : 1;
	}
}

ORDER_VALUES(by_index, size_t);

void shrink__core(enum checker c, const struct check_op *ops, size_t n,
		  const struct check_limits *l, struct key_result *f, bool *ret_whole)
{
	_cleanup_(cleanup_shrink) struct shrink s = {0};
	bool shown;

	relax__init(&s.relax, c, ops, n);
	s.limits = *l;
	s.kept = xcalloc(n + 1, sizeof(*s.kept));
	s.trial = xcalloc(n + 1, sizeof(*s.trial));
	qsort(f->core, f->n_core, sizeof(*f->core), by_index);
	/* a checker may have listed an operation twice */
	for (size_t i = 0; i < f->n_core; i++)
		if (!s.n || s.kept[s.n - 1] != f->core[i])
			s.kept[s.n++] = f->core[i];
	shown = still(&s, s.kept, s.n);
	if (!shown) {
		/* these operations alone are no violation: begin with all */
		s.n = n;
		for (size_t i = 0; i < n; i++)
			s.kept[i] = i;
		shown = still(&s, s.kept, s.n);
	}
	if (shown)
		reduce(&s);
	free(f->core);
	f->core = TAKE_PTR(s.kept);
	f->n_core = s.n;
	*ret_whole = shown && !s.spent && !s.unsure;
}
