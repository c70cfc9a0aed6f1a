// SPDX-License-Identifier: GPL-2.0-only
#include "explore/search/shrink.h"

#include "explore/search/strategy.h"
#include "lib/clock.h"

#include <math.h>
#include <string.h>

#define SHORTEST_NS (100 * NS_PER_MS)
/* Durations closer than this ratio cannot be told apart, because server timeouts have jitter. */
#define MIN_RATIO 1.25

static void drop_fault(struct trial *t, size_t i)
{
	const int64_t start = t->v[0].wait_ns;

	for (size_t k = i; k + 1 < t->n; k++)
		t->v[k] = t->v[k + 1];
	t->n--;
	t->v[0].trigger = TRIGGER_START;
	t->v[0].wait_ns = start;
}

enum simplification { TO_PARTITION, FEWER_SERVERS, BOTH_DIRECTIONS, ISOLATED, SIMPLIFICATIONS };

/* Returns false if the simplification does not change @f. */
static bool simplify(struct trial_fault *f, enum simplification how, const struct trial_servers *p)
{
	const struct trial_fault before = *f;

	switch (how) {
	case TO_PARTITION: /* simpler than a slow or paused server */
		if (f->action != TRIAL_KILL && f->action != TRIAL_RESTART &&
		    f->target != VICTIM_MEMBERS)
			f->action = TRIAL_PARTITION;
		break;
	case FEWER_SERVERS:
		if (f->target == VICTIM_FOLLOWERS || f->target == VICTIM_MEMBERS)
			f->target = f->target == VICTIM_MEMBERS ? VICTIM_LEADER : VICTIM_FOLLOWER;
		break;
	case BOTH_DIRECTIONS:
		if (f->direction != TRIAL_DIR_BOTH && f->peer == VICTIM_FOLLOWERS &&
		    !p->has_other_nodes)
			f->peer = VICTIM_NONE;
		f->direction = TRIAL_DIR_BOTH;
		break;
	default:
		if (f->direction == TRIAL_DIR_BOTH)
			f->peer = VICTIM_NONE;
	}
	return memcmp(f, &before, sizeof(before)) != 0;
}

bool shrink__candidate(const struct trial *t, const struct trial_servers *p, size_t i,
		       struct trial *ret)
{
	*ret = *t;
	if (t->n > 1 && i < t->n) {
		drop_fault(ret, i);
		trial__keep_duration(ret, t);
		return true;
	}
	if (t->n > 1)
		i -= t->n;
	for (enum simplification how = 0; how < SIMPLIFICATIONS; how++)
		for (size_t f = 0; f < t->n; f++) {
			if (simplify(&ret->v[f], how, p) && !i--)
				return true;
			ret->v[f] = t->v[f];
		}
	return false;
}

int64_t shrink__bisect(int64_t passes_ns, int64_t fails_ns)
{
	double lo = (double)(passes_ns ? passes_ns : SHORTEST_NS), hi = (double)fails_ns;
	int64_t ns;

	/* Try the shortest duration first, because any duration may fail. */
	if (!passes_ns)
		return fails_ns > SHORTEST_NS ? SHORTEST_NS : 0;
	if (hi / lo < MIN_RATIO)
		return 0;
	ns = strategy__round((int64_t)sqrt(lo * hi));
	return ns > passes_ns && ns < fails_ns ? ns : 0;
}
