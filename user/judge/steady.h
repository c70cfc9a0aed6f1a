/* SPDX-License-Identifier: GPL-2.0-only */
/* steady.h: decides whether the rest of a run could still change its verdict. */
#ifndef CHAOS_JUDGE_STEADY_H
#define CHAOS_JUDGE_STEADY_H

struct history;

/*
 * @h is the record so far. Returns true if all faults have ended, and the system has since been in a
 * steady state for 5 s, or for the longest timeout of a client:
 *
 * - every server has answered every role probe, always with the same role, epoch and leader;
 * - each resource has one leader, with as many replicas in sync as before the faults;
 * - the clients have recovered, and none of their requests has failed;
 * - each probe has made a request, and none has failed.
 *
 * Without a leader and clients, nothing shows that the servers agree again, so the result is false.
 * It is also false while an expectation on availability fails or has no value, because a longer run
 * could meet it.
 */
bool judge__is_steady(const struct history *h);

/*
 * Returns whether the run @h ended so soon after its faults that they excuse all failures, although
 * requests still failed in the second half of that time. Only a longer run tells whether that lasts.
 */
bool judge__ends_with_failures(const struct history *h);

/*
 * Returns whether each node that called another one before the first fault of the run @h still does
 * so at its end. Otherwise, as with an open circuit breaker, a further fault there would have no
 * effect. Nodes with a role are left out, because their calls change with it.
 */
bool judge__calls_have_resumed(const struct history *h);

#endif
