/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * window.h: checks whether a fault is active. This happens per packet, so faults end without help
 * from user space.
 */
#ifndef WINDOW_H
#define WINDOW_H

#include "maps.h"

/* If this returns true, now_ns - t0_ns is the run time. t0_ns may be negative (chaos_abi.h). */
static __always_inline bool run__has_started(__u64 now_ns, __u64 t0_ns)
{
	return (__s64)(now_ns - t0_ns) >= 0;
}

/*
 * User space updates a window concurrently: it stores end = 0, then start, then end (or only the
 * end, to move it). So if end is in the future both before and after start is read, the two belong
 * together.
 *
 * (A CPU that reorders loads can still see half of an update, and BPF on 5.10 has no barrier. This
 * can happen only within nanoseconds of the update, when the packet could just as well have arrived
 * before it.)
 */
static __always_inline bool window__active(volatile struct chaos_window *window, __u64 run_ns)
{
	__u64 end = window->end_ns;
	__u64 start = window->start_ns;

	return run_ns >= start && run_ns < end && run_ns < window->end_ns;
}

/* Returns the start of the current pulse + 1, or 0 between pulses. slot[0] is active. */
static __always_inline __u64 pulse__start(const struct chaos_windows *w, __u64 run_ns)
{
	__u64 age = (run_ns - w->slot[0].start_ns) % w->period_ns;

	return age < w->on_ns ? run_ns - age + 1 : 0;
}

/* Returns the start of the fault's current window + 1, or 0 if the fault is inactive. */
static __always_inline __u64 fault__window(__u32 fault, __u64 run_ns)
{
	struct chaos_windows *w = bpf_map_lookup_elem(&windows, &fault);

	if (!w)
		return 0;
	if (window__active(&w->slot[0], run_ns))
		return constants.have_pulses && w->period_ns ? pulse__start(w, run_ns)
							     : w->slot[0].start_ns + 1;
	if (window__active(&w->slot[1], run_ns))
		return w->slot[1].start_ns + 1;
	return 0;
}
_Static_assert(CHAOS_WINDOWS == 2, "fault__window() names each slot");

#endif
