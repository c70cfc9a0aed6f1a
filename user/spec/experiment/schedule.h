/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * schedule.h: when each fault is active, and between which endpoints. These are pure functions of
 * the experiment and its seed, so every host computes the same schedule.
 */
#ifndef CHAOS_SCHEDULE_H
#define CHAOS_SCHEDULE_H

#include "spec/experiment/experiment.h"
#include "lib/window.h"

#define SCHEDULE_WINDOWS_MAX 100000

/*
 * The windows of fault @fault, clipped to the run. With `flap`, `for` is the total duration and
 * `times` counts the down periods. Returns -E2BIG above 100,000 windows. The caller frees v.
 */
int schedule__windows(const struct experiment *e, size_t fault, struct windows *ret);

/*
 * An ordered pair of endpoints: the fault applies to packets from the first to the second. Values
 * are indices into e->endpoints. EDGE_ANY is any peer except the other side (see `together`).
 */
#define EDGE_ANY ((size_t)-1)
struct edge {
	size_t from, to;
};

struct edges {
	struct edge *v; /* no duplicates; in order of the experiment's endpoints, EDGE_ANY last */
	size_t n;
	/*
	 * For isolate: the named endpoints form one side, and EDGE_ANY is any peer outside it. So
	 * n1 and n2, isolated together, still reach each other.
	 */
	bool together;
};

/*
 * The edges of fault @fault, from a partition's topology or from from/to/direction. Returns -E2BIG
 * above 1,000,000. The caller frees v.
 */
int schedule__edges(const struct experiment *e, size_t fault, struct edges *ret);

/*
 * The sides of a partition, for reports. @ret_side has e->n_endpoints elements: the side of each
 * endpoint, or -1 for a bridge node and for endpoints that are exempt or outside the partition.
 * Returns the number of sides, or 0 if the fault is no partition. isolate: side 0 is the isolated
 * set, side 1 all other endpoints.
 */
int schedule__sides(const struct experiment *e, size_t fault, int *ret_side);

#endif
