/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ports.h: port sets and port boxes. A box matches packets whose source port is in one set and
 * whose destination port is in another. The boxes of a fault are made disjoint so that the fault
 * applies to a packet only once.
 */
#ifndef CHAOS_DATAPATH_PORTS_H
#define CHAOS_DATAPATH_PORTS_H

#include "lib/abi.h"

#include <stddef.h>

enum {
	PORT_SET_MAX = 32, /* ranges in a set while boxes are being split */
	BOXES_MAX = 64,	   /* boxes of one fault on one pair */
};

/*
 * The ranges are sorted, disjoint and not adjacent. An empty set matches any port. Unused ranges
 * are zero, for memcmp().
 */
struct port_set {
	__u32 n;
	struct chaos_port_range r[PORT_SET_MAX];
};

struct port_box {
	struct port_set sport, dport;
};

/* Sorts and merges @n ranges. Returns -EINVAL for a reversed range, or -E2BIG. */
int port_set__from(const struct chaos_port_range *ranges, size_t n, struct port_set *ret);

/* Computes the intersection. Returns -ENOENT if it is empty, or -E2BIG. */
int port_set__intersect(const struct port_set *a, const struct port_set *b, struct port_set *ret);

/* An unconstrained box also matches packets without ports. */
static inline bool port_box__all(const struct port_box *b)
{
	return !b->sport.n && !b->dport.n;
}

/* Returns whether @a matches all packets that @b matches. */
bool port_box__contains(const struct port_box *a, const struct port_box *b);

/*
 * Replaces the @n boxes with disjoint ones that match the same packets. @boxes must have a capacity
 * of BOXES_MAX. Returns their number, or -E2BIG if there would be too many boxes or too many ranges
 * in one.
 */
int port_boxes__disjoint(struct port_box *boxes, size_t n);

#endif
