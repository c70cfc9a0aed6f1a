/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * delay_line.h: the delay line, through which packets are redirected if a fault delays or modifies
 * them, or if they must be segmented first (bpf/delay_line.bpf.c). Each namespace with hooks gets a delay
 * veth. All their peers are in an anonymous namespace that only this process references, so the
 * kernel removes it when the process exits.
 *
 * Delayed packets are queued by an fq qdisc on each peer or, if the kernel has no fq, by the TAP
 * queue (tapq.h). The qdiscs of other devices are left alone.
 */
#ifndef CHAOS_DELAY_LINE_H
#define CHAOS_DELAY_LINE_H

#include "inject/datapath/compile/compile.h"
#include "inject/datapath/dataplane.h"
#include "lib/clock.h"
#include "lib/error.h"

#include <string.h>

struct dp_maps;
struct netns_table;
struct pins;

/*
 * The longest time that a packet is queued. fq's horizon is twice that, in 32 bits of microseconds.
 */
#define LINE_LONGEST_NS (2000ULL * NS_PER_S)

/* What the rules of a plan require of the delay line. */
struct delay_line_needs {
	bool any;	/* false: there are only partitions, which need no delay line */
	bool verdicts;	/* it carries out verdicts that modify packets or reply to them */
	bool segments;	/* GSO packets are segmented */
	bool checksums; /* checksums are filled in rather than offloaded */
	bool steering; /* it segments only the packets that are hit, and others must follow those */
	bool queued;   /* packets are delayed, which needs a queue */
	uint64_t longest_ns; /* the longest time that a packet is queued */
};

struct delay_line_needs delay_line__needs(const struct dp_plan *plan);

/* The programs of bpf/delay_line.bpf.c. */
enum { LINE_HAIRPIN, LINE_APPLY, LINE_RETURN, LINE_FROM_TAP, N_LINE_PROGS };

struct delay_line_config {
	const struct dp_plan *plan;
	const struct netns_table *netns;
	const struct dp_maps *maps;
	const int *progs;	 /* N_LINE_PROGS descriptors */
	const struct pins *pins; /* may be NULL */
	bool tcx;
};

struct delay_line;

/* Creates the delay line. Everything that @config points to is borrowed until it is closed. */
int delay_line__open(const struct delay_line_config *config, struct delay_line **ret,
		     struct error *err);
/* Connects the device of @h to the delay line. Call it before attaching the device's hooks. */
int delay_line__connect(struct delay_line *l, const struct compiled_hook *h, struct error *err);
/* Removes the delay veth from namespace number @netns. Its hooks must already be detached. */
void delay_line__disconnect(struct delay_line *l, size_t netns);
/* Waits at most @limit_ns for the delay line to empty. No new packets may enter it. */
void delay_line__drain(struct delay_line *l, int64_t limit_ns);
void delay_line__close(struct delay_line *l);

int delay_line__stats(struct delay_line *l, struct dp_delay_line_stats *ret);

/* Returns whether the delay line outlives this process (attach/pins.h). */
bool delay_line__is_pinned(const struct delay_line *l);
/* Returns the pidfd of the TAP queue's process, or -1 if that queue is not used. */
int delay_line__tapq_pidfd(const struct delay_line *l);

/* A delay veth is named with this prefix and eight hex digits. */
#define LINE_PREFIX "chaos-"

/* Returns whether @name is a delay veth of this or another run. */
static inline bool delay_line__is_device(const char *name)
{
	return !strncmp(name, LINE_PREFIX, sizeof(LINE_PREFIX) - 1);
}

#endif
