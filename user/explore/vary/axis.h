/* SPDX-License-Identifier: GPL-2.0-only */
/* axis.h: the values that `--vary NAME=LO..HI` may give to a variable. Pure functions. */
#ifndef CHAOS_EXPLORE_AXIS_H
#define CHAOS_EXPLORE_AXIS_H

#include "lib/error.h"

#include <stddef.h>

enum { AXES_MAX = 2, AXIS_VALUES_MAX = 256 };

struct axis_value {
	double number; /* in the unit of both ends; if theirs differ, in seconds, bit/s or bytes */
	char text[32]; /* as for --set */
};

/*
 * The values are LO, HI, and the round numbers between them. If HI is at least ten times LO, they
 * are about 12 % apart. Otherwise the step is 2 to 5 % of the range.
 */
struct axis {
	char name[64];
	bool logarithmic;
	struct axis_value v[AXIS_VALUES_MAX]; /* ascending */
	size_t n;			      /* at least 2 */
};

/*
 * Parse "NAME=LO..HI". Both ends are numbers with the same unit, or two durations, bandwidths or
 * sizes. If they have neither a unit nor a fraction, all values are integers. Returns 0, or -EINVAL
 * with a message.
 */
int axis__parse(const char *text, struct axis *ret, struct error *err);

/* An index into the values of each axis. */
struct grid_point {
	size_t at[AXES_MAX];
};

/* Return "rate=30 outage=2s" for @p on the @n @axes. The caller frees it. */
char *axes__describe(const struct axis *axes, size_t n, struct grid_point p);

#endif
