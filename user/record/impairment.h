/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * impairment.h: the ways in which chaos itself can fail to do what the experiment says. A run with
 * an impairment proves nothing about the system's tolerance, so it never passes.
 */
#ifndef CHAOS_RECORD_IMPAIRMENT_H
#define CHAOS_RECORD_IMPAIRMENT_H

#include "lib/clock.h"
#include "lib/compare.h"

#define IMPAIRMENTS(X)                                                                           \
	/* A fault was off, because nothing renewed its lease. */                                \
	X(LEASE_LAPSED, "lease_lapsed")                                                          \
	/* A window of a fault was applied late or not at all. */                                \
	X(WINDOW_MISSED, "window_missed")                                                        \
	/* A fault on processes was undone late. */                                              \
	X(WINDOW_OVERRUN, "window_overrun")                                                      \
	/* The delay line dropped packets that no fault should drop. */                          \
	X(QUEUE_FULL, "queue_full")                                                              \
	/* The delay line held packets for much longer than their fault says. */                 \
	X(PACKETS_LATE, "packets_late")                                                          \
	/* The delay line could not carry the bandwidth that a rate fault allows. */             \
	X(RATE_NOT_REACHED, "rate_not_reached")                                                  \
	/* Packets passed without the effect of their fault. */                                  \
	X(UNFAULTED_PACKETS, "unfaulted_packets")                                                \
	/* A device had no hook, or the rules in the kernel were out of date. */                 \
	X(NOT_ATTACHED, "not_attached")                                                          \
	/* A member was selected late or not at all. */                                          \
	X(MEMBER_MISSED, "member_missed")                                                        \
	/* A fault could not be applied to a process or a connection, or could not be undone, */ \
	/* or its command failed. */                                                             \
	X(FAULT_FAILED, "fault_failed")                                                          \
	/* A server that a fault has terminated did not come back. */                            \
	X(NOT_RESTARTED, "not_restarted")                                                        \
	/* Probes or clients did not run. */                                                     \
	X(WORKER_LOST, "worker_lost")                                                            \
	/* The guards could not be evaluated. */                                                 \
	X(GUARD_LOST, "guard_lost")                                                              \
	/* A decision about a fault, or a role that it depends on, reached a node too late. */   \
	X(NODES_DISAGREED, "nodes_disagreed")

enum impairment_kind {
#define X(kind, name) IMPAIRMENT_##kind,
	IMPAIRMENTS(X) IMPAIRMENT_KINDS
#undef X
};

extern const char *const impairment_names[IMPAIRMENT_KINDS];

/* Returns whether a fault may have hit more servers or packets than the experiment says, or for longer. */
static inline bool impairment__may_add_harm(enum impairment_kind k)
{
	return k == IMPAIRMENT_WINDOW_OVERRUN || k == IMPAIRMENT_QUEUE_FULL ||
	       k == IMPAIRMENT_PACKETS_LATE || k == IMPAIRMENT_RATE_NOT_REACHED ||
	       k == IMPAIRMENT_NOT_RESTARTED || k == IMPAIRMENT_NODES_DISAGREED;
}

#define TOLERANCE_MIN_NS (250 * NS_PER_MS)
#define TOLERANCE_MAX_NS NS_PER_S

/*
 * On a busy host a controller is a little late for everything. Returns by how much it may be late
 * for a window of @length_ns.
 */
static inline int64_t impairment__tolerance(int64_t length_ns)
{
	return CLAMP(length_ns / 4, TOLERANCE_MIN_NS, TOLERANCE_MAX_NS);
}

#endif
