// SPDX-License-Identifier: GPL-2.0-only
#include "run/remote/clock_offset.h"

#include <stdlib.h>

/* A clock that reads more than 2^62 ns, which is the year 2116, could overflow the sums here. */
#define READING_MAX_NS (1LL << 62)
#define SLEW_MAX_PPM 500

bool clock_offset__add(struct clock_offset *o, const struct clock_sample *s)
{
	const int64_t half = (s->received_ns - s->sent_ns + 1) / 2;

	if (s->monotonic_ns < 0 || s->monotonic_ns >= READING_MAX_NS || s->realtime_ns < 0 ||
	    s->realtime_ns >= READING_MAX_NS)
		return false;
	if (!o->valid || half < o->error_ns)
		*o = (struct clock_offset){
			.valid = true,
			.monotonic_ns = s->monotonic_ns - (s->received_ns - half),
			.realtime_ns = s->realtime_ns - (s->received_realtime_ns - half),
			.error_ns = half,
			.at_ns = s->received_ns,
		};
	return true;
}

int64_t clock_offset__error(const struct clock_offset *before, const struct clock_offset *after,
			    int64_t end_ns)
{
	int64_t at_end;

	if (!after->valid)
		return before->error_ns + (end_ns - before->at_ns) / (1000000 / SLEW_MAX_PPM);
	at_end = llabs(after->monotonic_ns - before->monotonic_ns) + after->error_ns;
	return at_end > before->error_ns ? at_end : before->error_ns;
}
