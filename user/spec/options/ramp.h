/* SPDX-License-Identifier: GPL-2.0-only */
#ifndef CHAOS_RAMP_H
#define CHAOS_RAMP_H

/*
 * A value that changes from `from` to `to` while a fault is active. It is constant if both are
 * equal.
 */
struct ramp {
	double from, to;
};

#endif
