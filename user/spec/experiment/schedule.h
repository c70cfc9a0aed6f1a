/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * schedule.h: when each fault is on, and between which endpoints. Pure functions of the experiment
 * and its seed: the schedule is the same on every machine.
 */
#ifndef CHAOS_SCHEDULE_H
#define CHAOS_SCHEDULE_H

#include "spec/experiment/experiment.h"
#include "lib/window.h"

/*
 * All windows of fault @fault, cut at the end of the run. With `flap`, `for` is the time of the
 * whole flapping and `times` counts the periods in which the link is down. Returns -E2BIG above
 * 100,000. The caller frees v.
 */
int schedule__windows(const struct experiment *e, size_t fault, struct windows *ret);

/*
 * An ordered pair of endpoints: the fault applies to packets from one to the other. Values are
 * indices into e->endpoints. EDGE_ANY means everybody except the other side (see also `together`).
 */
#define EDGE_ANY ((size_t)-1)
struct edge {
	size_t from, to;
};

struct edges {
	struct edge *v; /* no duplicates; in order of the experiment's endpoints, EDGE_ANY last */
	size_t n;
	/*
	 * isolate: the named endpoints form one side. EDGE_ANY is then everybody outside all of
	 * them: n1 and n2, isolated together, still reach each other.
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
 * endpoint, or -1 for a bridge node and for endpoints outside the partition. Returns the number of
 * sides, or 0 if the fault is no partition. isolate: side 0 is the isolated set, side 1 all other
 * endpoints.
 */
int schedule__sides(const struct experiment *e, size_t fault, int *ret_side);

#endif
