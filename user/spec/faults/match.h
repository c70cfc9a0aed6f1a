/* SPDX-License-Identifier: GPL-2.0-only */
/* match.h: which packets a fault touches. */
#ifndef CHAOS_MATCH_H
#define CHAOS_MATCH_H

#include "spec/faults/fault_type.h"
#include "lib/text.h"
#include "spec/options/reader.h"

#include <math.h>

extern const struct option_table match__options;

/* For a struct match of all packets. */
#define MATCH_ALL ((struct match){.length_hi = UINT16_MAX, .dscp = -1})

/* Fill the struct match @match from the mapping @n. */
void match__parse(struct reader *r, const struct yaml_node *n, void *match);
void match__reset(struct match *m);

/*
 * A share (0 ... 1) as the programs compare it: of 2^32, where 0 means all. So the smallest share
 * is 1, not 0.
 */
static inline __u32 match__share(double share)
{
	return share < 1 ? (__u32)ceil(share * UINT32_MAX) : 0;
}

extern const struct option_table http__options;
void http__parse(struct reader *r, const struct yaml_node *n, void *match);
void http__describe(const struct http_match *h, struct text *t);
void http__compile(const struct http_match *h, struct chaos_rule *ret);

/* " new tcp port 6379": nothing for a match of all packets. */
void match__describe(const struct match *m, struct text *t);

/* -EINVAL with @err for more port ranges than the kernel takes. */
int match__compile(const struct match *m, struct chaos_match *ret, struct error *err);

#endif
