// SPDX-License-Identifier: GPL-2.0-only
/* bounded_time.c: arithmetic on times that have a range. */
#include "judge/analysis/bounded_time.h"
#include "lib/clock.h"

#include <sys/param.h>

/* A range of up to this much, or up to a quarter of the time, is its normal resolution. */
#define RESOLUTION_NS (250 * NS_PER_MS)

bool time__is_coarse(int64_t low_ns, int64_t high_ns)
{
	return high_ns - low_ns > RESOLUTION_NS && high_ns - low_ns > high_ns / 4;
}

struct bounded_time time__between(int64_t low_ns, int64_t ns)
{
	return (struct bounded_time){ns, ns - low_ns, .at_most = time__is_coarse(low_ns, ns)};
}

struct bounded_time time__max(struct bounded_time a, struct bounded_time b)
{
	const struct bounded_time longer = b.ns > a.ns || (b.ns == a.ns && a.at_most) ? b : a;
	const int64_t low_ns = MAX(time__low(a), time__low(b));
	const int64_t high_ns = MAX(time__high(a), time__high(b));

	if (!time__is_finite(longer))
		return time__exact(longer.ns);
	if (a.at_least || b.at_least)
		return a.open || b.open ? time__open(low_ns) : time__at_least(low_ns);
	return (struct bounded_time){
		longer.ns, longer.ns - low_ns, high_ns - longer.ns,
		.at_most = longer.at_most &&
			   (low_ns == time__low(longer) || time__is_coarse(low_ns, longer.ns))};
}

void time__allow_for(struct bounded_time *x, struct bounded_time other)
{
	if (other.ns == HISTORY_NEVER || other.at_least)
		time__raise(x, time__at_least(0));
	else if (other.ns != HISTORY_NONE && x->ns != HISTORY_NEVER &&
		 time__low(other) > MAX(time__high(*x), 0))
		time__raise(x, time__between(0, time__high(other)));
}
