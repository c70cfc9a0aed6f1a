// SPDX-License-Identifier: GPL-2.0-only
/*
 * epochs.c: an epoch is implausible if it is lower than the one that the node claimed before, or
 * far too high. No protocol behaves that way, so the probe or the server is wrong. The epochs of
 * that node are then ignored, except that a lower one counts where two claims overlap.
 */
#include "judge/analysis/leadership/epochs.h"

/*
 * A term increases by one for each election. An epoch that is a timestamp is large from the start,
 * so it too grows by less than this factor.
 */
static bool is_too_high(int64_t before, int64_t now)
{
	return now < 0 || (before < INT64_MAX / 1000 - 1000 && now > (before + 1000) * 1000);
}

bool epochs__implausible(const struct history *h, size_t resource, int node,
			 struct epoch_anomaly *ret)
{
	int64_t before = HISTORY_NONE;

	for (size_t i = 0; i < h->n_roles; i++) {
		const struct history_role *s = &h->roles[i];

		if (s->resource != (int)resource || s->node != node || !s->claim ||
		    s->epoch == HISTORY_NONE)
			continue;
		if (s->epoch < 0 || (before != HISTORY_NONE &&
				     (s->epoch < before || is_too_high(before, s->epoch)))) {
			*ret = (struct epoch_anomaly){s->recv_ns, before, s->epoch};
			return true;
		}
		before = s->epoch;
	}
	return false;
}
