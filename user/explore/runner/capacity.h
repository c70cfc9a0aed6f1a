/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * capacity.h: how many trials this host can run at once. Starting servers takes far more CPU time
 * than running them, so that depends on the system, and on how many trials reuse a lab.
 */
#ifndef CHAOS_EXPLORE_CAPACITY_H
#define CHAOS_EXPLORE_CAPACITY_H

#include <stddef.h>
#include <stdint.h>

struct host_usage {
	int64_t t_ns;
	uint64_t idle, total; /* clock ticks of all CPUs since the boot; 0 if unknown */
	uint64_t available;   /* bytes of memory; 0 if unknown */
};

struct capacity {
	size_t jobs, min, max;
	uint64_t reserve;	/* there are more than @min jobs only with this much memory left */
	struct host_usage last; /* at the last decision */
};

struct host_usage host_usage__read(void);
/* Returns the number of jobs, at least 1, that fit even if all start their servers at once. */
size_t capacity__default_jobs(void);

/* Begins with @min jobs. */
void capacity__init(struct capacity *c, size_t min, size_t max, const struct host_usage *now);
/*
 * Changes c->jobs by at most one, according to the usage since the last decision. @saturated: all
 * jobs are in use.
 */
void capacity__update(struct capacity *c, const struct host_usage *now, bool saturated);

#endif
