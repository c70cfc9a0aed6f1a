/* SPDX-License-Identifier: GPL-2.0-only */
#ifndef CHAOS_RAMP_H
#define CHAOS_RAMP_H

/* A value that goes from `from` to `to` while a fault is on. If both are equal, it is constant. */
struct ramp {
	double from, to;
};

#endif
