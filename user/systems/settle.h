/* SPDX-License-Identifier: GPL-2.0-only */
/* settle.h: when a system counts as started, and its state as final. The observer and the judge must agree. */
#ifndef CHAOS_SYSTEMS_SETTLE_H
#define CHAOS_SYSTEMS_SETTLE_H

/* How long a run waits for the first response of a server, unless it has `lab.warm_up`. */
#define WARM_UP_NS (5 * 1000000000LL)
/* How long a run without `settle` waits for the final state, at most. */
#define SETTLE_MAX_NS (30 * 1000000000LL)
/* A state is final when it has not changed for this long. */
#define SETTLE_QUIET_NS (3 * 1000000000LL)
/* That time suffices for a server that shows a write within this. */
#define SETTLE_PROMPT_NS (2 * 1000000000LL)
/* How long a server that does not respond is tried at the end, at least. */
#define SETTLE_UNRESPONSIVE_NS (10 * 1000000000LL)
/* This many equal reads in a row show that all servers behind one address agree. */
#define SETTLE_EQUAL_READS 16

#endif
