/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ports.h: sets of ports, and boxes. A box matches packets whose source port is in one set and
 * whose destination port is in another. The boxes of a fault are made disjoint, so that a packet
 * meets the fault only once.
 */
#ifndef CHAOS_DATAPATH_PORTS_H
#define CHAOS_DATAPATH_PORTS_H

#include "inject/datapath/chaos_abi_user.h"

#include <stdbool.h>
#include <stddef.h>

enum {
	PORT_SET_MAX = 32, /* ranges in a set while boxes are cut up */
	BOXES_MAX = 64,	   /* boxes of one fault on one pair */
};

/* Sorted, disjoint, not adjacent; none: any port. Bytes after n are zero, for memcmp(). */
struct port_set {
	__u32 n;
	struct chaos_port_range r[PORT_SET_MAX];
};

struct port_box {
	struct port_set sport, dport;
};

/* Sort and merge @n ranges. -EINVAL: a range ends before it begins; -E2BIG. */
int port_set__from(const struct chaos_port_range *ranges, size_t n, struct port_set *ret);

/* The intersection. -ENOENT: it is empty; -E2BIG. */
int port_set__intersect(const struct port_set *a, const struct port_set *b, struct port_set *ret);

/* No constraint: it also matches packets without ports. */
static inline bool port_box__all(const struct port_box *b)
{
	return !b->sport.n && !b->dport.n;
}

/* Does @a match all packets that @b matches? */
bool port_box__contains(const struct port_box *a, const struct port_box *b);

/*
 * Replace the @n boxes (at most BOXES_MAX, and @boxes has room for as many) by disjoint ones that
 * take the same packets. Returns their number; -E2BIG when there would be too many, or too many
 * ranges in one.
 */
int port_boxes__disjoint(struct port_box *boxes, size_t n);

#endif
