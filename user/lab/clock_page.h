/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * clock_page.h: the file through which chaos skews the wall clock of a lab node. All processes of
 * the node map it (preload/clock.c).
 */
#ifndef CHAOS_LAB_CLOCK_PAGE_H
#define CHAOS_LAB_CLOCK_PAGE_H

#include <stdint.h>

#define CLOCK_FILE "chaos-clock"
#define CLOCK_PAGE_VARIABLE "CHAOS_CLOCK" /* the environment variable with its path */

struct clock_page {
	int64_t offset_ns; /* how far the wall clock is ahead; negative if it is behind */
	int64_t drift_ppb; /* additional ns for each second since @since_ns (CLOCK_MONOTONIC) */
	int64_t since_ns;
	int64_t until_ns; /* when the clock is to be restored (CLOCK_MONOTONIC), or INT64_MAX */
	uint64_t reads;	  /* how often a skewed time was read since the clock was last correct */
};

#endif
