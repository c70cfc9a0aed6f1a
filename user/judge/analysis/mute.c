// SPDX-License-Identifier: GPL-2.0-only
/*
 * mute.c: finds out when a server answered nobody, because it was frozen or dead. Nobody can have
 * seen it lead in that time. All probes must have failed: no answer in time, or no connection. And
 * no client may have had an answer. Some probes ask another program than the server, or it is not
 * known what they ask. Then clients must also have tried, without success.
 */
#include "judge/analysis/internal.h"
#include "systems/system.h"

#include <string.h>

/* A client waits at most this long before it gives up an attempt. */
#define IN_VAIN_NS (10 * NS_PER_S)

/* Errors of a probe that got no answer; see sample__errno(). */
static bool got_no_answer(const struct history_role *s)
{
	static const char *const errors[] = {"no answer within the timeout",
					     "the server closed the connection",
					     "Connection refused"};

	for (size_t i = 0; s->role == ROLE_ERROR && s->error && i < ARRAY_SIZE(errors); i++)
		if (!strcmp(s->error, errors[i]))
			return true;
	return false;
}

/* Did no client get an answer from @node in @w? */
static bool clients_agree(const struct history *h, size_t resource, int node, struct window w)
{
	const struct system *system = system__find(h->resources[resource].system);
	bool tried = system && system->role.asks_server;

	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < w.start_ns);
	     i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		int target = h->workloads[o.workload].target;

		if (o.return_ns > w.end_ns + (tried ? 0 : IN_VAIN_NS))
			break;
		if ((target < 0 ? o.node : target) != node || o.invoke_ns == HISTORY_NONE ||
		    !writes__about(h, (size_t)o.workload, resource))
			continue;
		if (o.outcome == OP_OK && o.return_ns <= w.end_ns)
			return false;
		tried |= o.outcome != OP_OK && o.invoke_ns < w.end_ns;
	}
	return tried;
}

bool samples__mute(const struct history *h, const struct history_role *last,
		   const struct history_role *next, int64_t until_ns, int64_t limit_ns,
		   struct window *ret)
{
	const struct history_role *first = last + 1, *end = next - 1;
	int64_t asked = last->recv_ns;

	if (first == next)
		return false;
	for (const struct history_role *s = first; s < next; s++) {
		if (!got_no_answer(s) || s->host != last->host || s->send_ns - asked > limit_ns)
			return false;
		asked = s->recv_ns;
	}
	/* If it was not mute then, it would have answered the first or the last question. */
	if (until_ns - asked > limit_ns ||
	    !clients_agree(h, (size_t)last->resource, last->node,
			   (struct window){first->send_ns + (first->recv_ns - first->send_ns) / 4,
					   end->recv_ns - (end->recv_ns - end->send_ns) / 4}))
		return false;
	*ret = (struct window){first->send_ns, end->recv_ns};
	return true;
}
