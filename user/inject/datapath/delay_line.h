/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * delay_line.h: the delay line: a detour for packets that a fault delays or changes, and for GSO
 * packets that must be cut first (bpf/line.bpf.c). It is a veth pair for each namespace with hooks.
 * The far ends are together in a namespace that has no name and that only this process holds, so
 * the kernel removes it when the process ends.
 *
 * Delayed packets are held by the fq qdisc on the far ends, or by a process behind a TAP device if
 * the kernel has no fq. The qdiscs of other devices are not touched.
 */
#ifndef CHAOS_DELAY_LINE_H
#define CHAOS_DELAY_LINE_H

#include "inject/datapath/attach.h"
#include "inject/datapath/compile.h"
#include "inject/datapath/tapq.h"
#include "lib/clock.h"
#include "lib/error.h"

#include <string.h>

struct dataplane;

/* The longest time that a packet is held. The horizon of fq is twice that, 32 bits of us. */
#define LINE_LONGEST_NS (2000ULL * NS_PER_S)

/* What the rules of a plan need of the delay line. */
struct delay_line_needs {
	bool any;	     /* a delay line; false: only partitions */
	bool changes;	     /* it changes or answers packets as their hooks have decided */
	bool wire;	     /* GSO packets are cut */
	bool checksums;	     /* packets have their checksums, instead of leaving them to a device */
	bool held;	     /* packets wait, so a queue is needed */
	uint64_t longest_ns; /* the longest time that a packet waits */
};

struct delay_line_needs delay_line__needs(const struct dp_plan *plan);

struct delay_line {
	struct dataplane *dp;
	struct delay_line_needs needs;
	int netns; /* the delay line's namespace */
	char name[IFNAMSIZ];
	bool kept; /* it outlives this process (pins.h) */
	bool tap;
	int tap_ifindex;
	struct attach tap_at;
	struct tapq *hold;
	struct intern ports; /* of write_ports() */
};

/* The maps of @dp must exist. */
int delay_line__open(struct dataplane *dp, const struct delay_line_needs *needs,
		     struct delay_line **ret, struct error *err);
/* Connect the device of @h with the delay line. This must come before its hooks are attached. */
int delay_line__connect(struct delay_line *l, const struct compiled_hook *h, struct error *err);
/* Remove our device from namespace number @netns. Its hooks must have been detached. */
void delay_line__leave(struct delay_line *l, size_t netns);
/* Wait until no packet is on the line, at most @limit_ns. No new ones may come. */
void delay_line__drain(struct delay_line *l, int64_t limit_ns);
void delay_line__close(struct delay_line *l);

int delay_line__stats(struct delay_line *l, struct dp_line_stats *ret);

/* Names of delay lines' devices: this and eight hex digits. */
#define LINE_PREFIX "chaos-"

/* Is @name the device of a delay line, of this run or another? */
static inline bool delay_line__is_device(const char *name)
{
	return !strncmp(name, LINE_PREFIX, sizeof(LINE_PREFIX) - 1);
}

#endif
