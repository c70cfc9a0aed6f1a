/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * clock_offset.h: measures the clock of a machine by Cristian's algorithm. The machine reads its
 * clock between our sending a request and receiving the response, so the offset is known to within
 * half of that round trip, however asymmetric the path is. Pure; all times are in ns.
 */
#ifndef CHAOS_RUN_REMOTE_CLOCK_OFFSET_H
#define CHAOS_RUN_REMOTE_CLOCK_OFFSET_H

#include <stdint.h>

/* The machine's clocks minus ours. {0}: not measured. */
struct clock_offset {
	bool valid;
	int64_t monotonic_ns, realtime_ns, error_ns;
	int64_t at_ns; /* when it was measured, in our CLOCK_MONOTONIC */
};

struct clock_sample {
	int64_t sent_ns, received_ns; /* our CLOCK_MONOTONIC */
	int64_t received_realtime_ns;
	int64_t monotonic_ns, realtime_ns; /* the machine's; untrusted */
};

/* Keeps @s if its round trip is the shortest so far. Returns false if its values are absurd. */
bool clock_offset__add(struct clock_offset *o, const struct clock_sample *s);
/*
 * The bound on the error of a machine's run time until @end_ns, if its start was corrected by
 * @before. It includes the drift, which is measured by @after or, if that is not valid, assumed to
 * be the most that NTP slews a clock.
 */
int64_t clock_offset__error(const struct clock_offset *before, const struct clock_offset *after,
			    int64_t end_ns);

#endif
