/* SPDX-License-Identifier: GPL-2.0-only */
/* match.h: `match`, the packet filter of a fault. */
#ifndef CHAOS_MATCH_H
#define CHAOS_MATCH_H

#include "spec/faults/fault_type.h"
#include "lib/text.h"
#include "spec/options/reader.h"

#include <math.h>

extern const struct option_table match__options;

/* Matches all packets. */
#define MATCH_ALL ((struct match){.length_hi = UINT16_MAX, .dscp = -1})

/* Parses the mapping @n into the struct match @match. */
void match__parse(struct reader *r, const struct yaml_node *n, void *match);
void match__reset(struct match *m);

/*
 * Converts a ratio in [0,1] to the BPF programs' threshold, in units of 2^-32. A threshold of 0
 * means all, so the smallest ratio is rounded up to 1.
 */
static inline __u32 match__ratio(double ratio)
{
	return ratio < 1 ? (__u32)ceil(ratio * UINT32_MAX) : 0;
}

extern const struct option_table http__options;
void http__parse(struct reader *r, const struct yaml_node *n, void *match);
void http__describe(const struct http_match *h, struct text *t);
void http__compile(const struct http_match *h, struct chaos_rule *ret);

/* Appends e.g. " new tcp port 6379", or nothing if @m matches all packets. */
void match__describe(const struct match *m, struct text *t);

/* Returns -EINVAL if there are more port ranges than a kernel rule can hold. */
int match__compile(const struct match *m, struct chaos_match *ret, struct error *err);

/* True if @m selects connections by their HTTP requests or their TLS server name. */
static inline bool match__has_request(const struct match *m)
{
	return m->http.set || *m->sni;
}

/* Compiles the `http` or `sni` part of @m, after match__compile(). */
void match__compile_request(const struct match *m, struct chaos_rule *ret);

#endif
