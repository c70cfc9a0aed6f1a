/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * bounded_time.h: a measured time with what is known of its error. A change is seen only at the next
 * request or probe, and a run may end before it, so few times are exact.
 */
#ifndef CHAOS_ANALYSIS_BOUNDED_TIME_H
#define CHAOS_ANALYSIS_BOUNDED_TIME_H

#include "record/reader/history.h"

#include <stdint.h>

struct bounded_time {
	int64_t ns;		   /* may be HISTORY_NONE or HISTORY_NEVER */
	int64_t under_ns, over_ns; /* the true time may be this much shorter, or longer */
	bool at_least;		   /* it may be longer by any amount */
	bool at_most;		   /* @under_ns is too large a part of @ns for that to be a value */
	bool seen_low;		   /* despite @at_most, an observation has proved the low end */
	bool open;		   /* @at_least, because the observation ended first */
};

#define TIME_NONE ((struct bounded_time){HISTORY_NONE})
#define TIME_NEVER ((struct bounded_time){HISTORY_NEVER})

static inline struct bounded_time time__exact(int64_t ns)
{
	return (struct bounded_time){ns};
}

static inline struct bounded_time time__at_least(int64_t ns)
{
	return (struct bounded_time){ns, .at_least = true};
}

static inline struct bounded_time time__open(int64_t ns)
{
	return (struct bounded_time){ns, .at_least = true, .open = true};
}

static inline bool time__is_finite(struct bounded_time x)
{
	return x.ns != HISTORY_NONE && x.ns != HISTORY_NEVER;
}

static inline int64_t time__low(struct bounded_time x)
{
	return x.ns - x.under_ns;
}

static inline int64_t time__high(struct bounded_time x)
{
	return x.ns + x.over_ns;
}

/* Returns whether a time of @low_ns to @high_ns is so uncertain that neither can stand for it. */
bool time__is_coarse(int64_t low_ns, int64_t high_ns);
/* Returns a time that was measured as @ns and may be as short as @low_ns; an upper bound if that is coarse. */
struct bounded_time time__between(int64_t low_ns, int64_t ns);
/*
 * Returns the maximum, each end of its range being that of the two ends. It is a lower bound if either
 * is. It is an upper bound if the longer one is, unless the other one narrows its range enough.
 */
struct bounded_time time__max(struct bounded_time a, struct bounded_time b);

/* Extends the range of @x upwards to that of @other, which may be the true time instead. */
void time__allow_for(struct bounded_time *x, struct bounded_time other);

/* Makes @longest cover @x too. Returns whether @x was longer. */
static inline bool time__raise(struct bounded_time *longest, struct bounded_time x)
{
	const bool longer = x.ns > longest->ns;

	*longest = time__max(*longest, x);
	return longer;
}

#endif
