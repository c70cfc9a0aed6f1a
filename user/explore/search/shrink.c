// SPDX-License-Identifier: GPL-2.0-only
#include "explore/search/shrink.h"

#include "explore/search/strategy.h"
#include "lib/clock.h"

#include <math.h>
#include <string.h>

#define SHORTEST_NS (100 * NS_PER_MS)
/* Closer lengths give the same result, because the timeouts of servers have a jitter. */
#define CLOSE 1.25

static void drop_fault(struct trial *t, size_t i)
{
	const int64_t start = t->v[0].wait_ns;

	for (size_t k = i; k + 1 < t->n; k++)
		t->v[k] = t->v[k + 1];
	t->n--;
	t->v[0].moment = MOMENT_START;
	t->v[0].wait_ns = start;
}

enum simpler { CUT_OFF, FEWER_SERVERS, BOTH_WAYS, ISOLATED, SIMPLER };

/* False: @f has this form already. */
static bool simplify(struct trial_fault *f, enum simpler how, const struct servers *p)
{
	const struct trial_fault was = *f;

	switch (how) {
	case CUT_OFF: /* simpler than a server that is slow or paused */
		if (f->action != TRIAL_KILL && f->action != TRIAL_RESTART && f->who != WHO_MEMBERS)
			f->action = TRIAL_CUT;
		break;
	case FEWER_SERVERS:
		if (f->who == WHO_FOLLOWERS || f->who == WHO_MEMBERS)
			f->who = f->who == WHO_MEMBERS ? WHO_LEADER : WHO_FOLLOWER;
		break;
	case BOTH_WAYS:
		if (f->way != WAY_BOTH && f->peer == WHO_FOLLOWERS && !p->outside)
			f->peer = WHO_NOBODY;
		f->way = WAY_BOTH;
		break;
	default:
		if (f->way == WAY_BOTH)
			f->peer = WHO_NOBODY;
	}
	return memcmp(f, &was, sizeof(was)) != 0;
}

bool shrink__simpler(const struct trial *t, const struct servers *p, size_t i, struct trial *ret)
{
	*ret = *t;
	if (t->n > 1 && i < t->n) {
		drop_fault(ret, i);
		return true;
	}
	if (t->n > 1)
		i -= t->n;
	for (enum simpler how = 0; how < SIMPLER; how++)
		for (size_t f = 0; f < t->n; f++) {
			if (simplify(&ret->v[f], how, p) && !i--)
				return true;
			ret->v[f] = t->v[f];
		}
	return false;
}

int64_t shrink__between(int64_t passes_ns, int64_t breaks_ns)
{
	double lo = (double)(passes_ns ? passes_ns : SHORTEST_NS), hi = (double)breaks_ns;
	int64_t ns;

	/* Try the shortest length first: perhaps any length breaks the system. */
	if (!passes_ns)
		return breaks_ns > SHORTEST_NS ? SHORTEST_NS : 0;
	if (hi / lo < CLOSE)
		return 0;
	ns = strategy__round((int64_t)sqrt(lo * hi));
	return ns > passes_ns && ns < breaks_ns ? ns : 0;
}
