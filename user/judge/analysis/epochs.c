// SPDX-License-Identifier: GPL-2.0-only
/*
 * epochs.c: finds epochs that cannot be right: a node claims with a lower epoch than before, or
 * with one that is far too high. No protocol does that, so the probe or the server is wrong. Then
 * nothing is concluded from the epochs of this node.
 */
#include "judge/analysis/internal.h"

/*
 * A term increases by one for each election. An epoch that is a timestamp is large from the start,
 * so it also grows by less than this factor.
 */
static bool is_absurd(int64_t before, int64_t now)
{
	return now < 0 || (before < INT64_MAX / 1000 - 1000 && now > (before + 1000) * 1000);
}

bool epochs__doubtful(const struct history *h, size_t resource, int node, struct epoch_doubt *ret)
{
	int64_t before = HISTORY_NONE;

	for (size_t i = 0; i < h->n_roles; i++) {
		const struct history_role *s = &h->roles[i];

		if (s->resource != (int)resource || s->node != node || !s->claim ||
		    s->epoch == HISTORY_NONE)
			continue;
		if (s->epoch < 0 || (before != HISTORY_NONE &&
				     (s->epoch < before || is_absurd(before, s->epoch)))) {
			*ret = (struct epoch_doubt){s->recv_ns, before, s->epoch};
			return true;
		}
		before = s->epoch;
	}
	return false;
}

void findings__epochs(const struct analysis *a, size_t r, json_t *out)
{
	const struct history_resource *res = &a->h->resources[r];

	for (size_t i = 0; i < res->nodes.n; i++) {
		struct epoch_doubt d;
		char before[40] = "";

		if (!epochs__doubtful(a->h, r, res->nodes.v[i], &d))
			continue;
		if (d.before != HISTORY_NONE)
			snprintf(before, sizeof(before), "%lld and then in ", (long long)d.before);
		findings__say(
			out,
			"The epochs of %s at %s cannot be right: it claimed in epoch %s%lld at %s; they are not used for findings about one epoch",
			res->name, history__node(a->h, res->nodes.v[i]), before, (long long)d.now,
			as_time(d.t_ns).v);
	}
}
