/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * chaos_faults.h: the lists of packet faults and of their counters. They are the single source for
 * both the BPF programs and user space.
 */
#ifndef CHAOS_FAULTS_H
#define CHAOS_FAULTS_H

/* What a fault requires of the packet path. Each value includes those that it depends on. */
enum chaos_fault_needs {
	/* Nothing: the hook on the endpoint's device applies the fault. */
	CHAOS_NEEDS_HOOK = 0,
	/* A redirect through the delay line. */
	CHAOS_NEEDS_DELAY_LINE = 1 << 0,
	/* GSO packets must be segmented before the fault sees them. */
	CHAOS_NEEDS_SEGMENTS = 1 << 1 | CHAOS_NEEDS_DELAY_LINE,
	/* Checksums must be filled in, because the fault modifies data that they cover. */
	CHAOS_NEEDS_CHECKSUM = 1 << 2 | CHAOS_NEEDS_SEGMENTS,
	/* A queue in which packets wait until their departure time. */
	CHAOS_NEEDS_QUEUE = 1 << 3 | CHAOS_NEEDS_DELAY_LINE,
};

/* The side on whose device a fault acts. If that side is not on this host, the other is used. */
enum chaos_fault_side {
	CHAOS_AT_RECEIVER,
	CHAOS_AT_SENDER,
};

/*
 * X(NAME, key, side, needs, counter), in the order in which a rule applies its faults. key is the
 * name in experiments and reports; counter is the entry of CHAOS_HITS that counts the fault's
 * effect.
 *
 * Duplicate precedes loss so that one of the two copies can be lost, as with netem. Rate precedes
 * delay because a packet is serialized before it propagates. DNS follows delay so that its response
 * can be delayed.
 */
#define CHAOS_FAULTS(X)                                                                  \
	X(PARTITION, partition, CHAOS_AT_RECEIVER, CHAOS_NEEDS_HOOK, dropped)            \
	X(DUPLICATE, duplicate, CHAOS_AT_RECEIVER, CHAOS_NEEDS_SEGMENTS, duplicated)     \
	X(RESET, reset, CHAOS_AT_RECEIVER, CHAOS_NEEDS_CHECKSUM, reset)                  \
	X(REJECT, reject, CHAOS_AT_RECEIVER, CHAOS_NEEDS_CHECKSUM, rejected)             \
	X(MTU, mtu, CHAOS_AT_RECEIVER, CHAOS_NEEDS_CHECKSUM, dropped)                    \
	X(LOSS, loss, CHAOS_AT_RECEIVER, CHAOS_NEEDS_SEGMENTS, dropped)                  \
	X(CORRUPT, corrupt, CHAOS_AT_RECEIVER, CHAOS_NEEDS_CHECKSUM, corrupted)          \
	X(ECN, ecn, CHAOS_AT_RECEIVER, CHAOS_NEEDS_SEGMENTS, marked)                     \
	X(TTL, ttl, CHAOS_AT_SENDER, CHAOS_NEEDS_DELAY_LINE, ttl_changed)                \
	X(RATE, rate, CHAOS_AT_RECEIVER, CHAOS_NEEDS_QUEUE, shaped)                      \
	X(REORDER, reorder, CHAOS_AT_RECEIVER, CHAOS_NEEDS_SEGMENTS | CHAOS_NEEDS_QUEUE, \
	  reordered)                                                                     \
	X(DELAY, delay, CHAOS_AT_RECEIVER, CHAOS_NEEDS_QUEUE, delayed)                   \
	X(DNS, dns, CHAOS_AT_SENDER, CHAOS_NEEDS_CHECKSUM, answered)

/*
 * X(field, unit, one, many): the effects on packets, in report order. one and many are the singular
 * and plural text that follows the number. A packet can count in several: a rejected packet is also
 * dropped.
 */
#define CHAOS_HITS(X)                                                                  \
	X(dropped, packets, "packet was dropped", "packets were dropped")              \
	X(delayed, packets, "packet was delayed", "packets were delayed")              \
	X(reordered, packets, "packet was reordered", "packets were reordered")        \
	X(duplicated, packets, "packet was duplicated", "packets were duplicated")     \
	X(corrupted, packets, "packet was corrupted", "packets were corrupted")        \
	X(shaped, packets, "packet was rate-limited", "packets were rate-limited")     \
	X(reset, packets, "packet was reset", "packets were reset")                    \
	X(rejected, packets, "packet was rejected", "packets were rejected")           \
	X(marked, packets, "packet was marked CE", "packets were marked CE")           \
	X(ttl_changed, packets, "packet had its TTL set", "packets had their TTL set") \
	X(answered, packets, "DNS query was answered", "DNS queries were answered")    \
	X(overflowed, packets, "packet overflowed the queue", "packets overflowed the queue")

/*
 * All counters of a fault on an edge: the packets that it matched, those that its HTTP match could
 * not parse, then its effects.
 */
#define CHAOS_COUNTERS(X)                                             \
	X(matched, packets, "packet matched", "packets matched")      \
	X(matched_bytes, bytes, "byte matched", "bytes matched")      \
	X(tls, packets, "packet was TLS", "packets were TLS")         \
	X(http2, packets, "packet was HTTP/2", "packets were HTTP/2") \
	CHAOS_HITS(X)

/* CHAOS_FAULT_LOSS is the fault's index in the list, CHAOS_BIT_LOSS its bit in chaos_rule.types. */
enum chaos_fault_type {
#define X(NAME, key, side, needs, counter) CHAOS_FAULT_##NAME,
	CHAOS_FAULTS(X) CHAOS_FAULT_TYPES,
#undef X
};

enum chaos_fault_bit {
#define X(NAME, key, side, needs, counter) CHAOS_BIT_##NAME = 1 << CHAOS_FAULT_##NAME,
	CHAOS_FAULTS(X)
#undef X
};

/* Faults that queue packets. Reordered packets go through the same queue. */
#define CHAOS_QUEUEING_FAULTS (CHAOS_BIT_RATE | CHAOS_BIT_REORDER | CHAOS_BIT_DELAY)

/* Faults that leave a packet alone unless one draw is below their probability (lib/segments.h). */
#define CHAOS_SEGMENTS_FAULTS \
	(CHAOS_BIT_DUPLICATE | CHAOS_BIT_LOSS | CHAOS_BIT_CORRUPT | CHAOS_BIT_ECN)

/* Per-CPU counters of one fault on one edge. User space sums them. */
struct chaos_edge_counts {
#define X(field, unit, one, many) __u64 field;
	CHAOS_COUNTERS(X)
#undef X
	/* CLOCK_MONOTONIC timestamps of the first and last packet dropped or modified; 0: none. */
	__u64 first_hit_ns;
	__u64 last_hit_ns;
};

#endif
