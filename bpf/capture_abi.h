/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * capture_abi.h: the record of one captured packet. The programs send it through a BPF ring buffer
 * (Linux 5.8) to user space, which writes it to capture.pcapng. Include vmlinux.h or linux/types.h
 * before this file.
 */
#ifndef CHAOS_CAPTURE_ABI_H
#define CHAOS_CAPTURE_ABI_H

enum {
	/* Maximum number of bytes captured per packet. constants.capture_snaplen may be lower. */
	CHAOS_SNAPLEN_MAX = 2048,
};

enum chaos_captured_flags {
	CHAOS_CAPTURED_DROPPED = 1 << 0,
	CHAOS_CAPTURED_DELAYED = 1 << 1, /* by delay_ns */
	CHAOS_CAPTURED_COPY = 1 << 2,	 /* this packet is the duplicate */
};

/* Faults that emit a packet even if the original is dropped: a duplicate or a reply. */
#define CHAOS_EMITTING_FAULTS \
	(CHAOS_BIT_DUPLICATE | CHAOS_BIT_RESET | CHAOS_BIT_REJECT | CHAOS_BIT_MTU | CHAOS_BIT_DNS)

struct chaos_captured {
	__u64 ts_ns;	/* CLOCK_MONOTONIC */
	__u64 delay_ns; /* time until it leaves the delay line */
	__u64 faults;	/* bit i: fault i acted on the packet; bit 63: fault 63 or a later one */
	__u32 wire_len; /* frame length; for a GSO packet, before segmentation */
	__u32 len;	/* bytes of data[] */
	__u32 netns;	/* chaos_hook.netns */
	__u32 ifindex;	/* of the device whose hook it passed */
	__u16 flags;	/* enum chaos_captured_flags */
	__u16 segs;	/* number of segments on the wire */
	__u8 direction; /* enum chaos_direction */
	__u8 raw;	/* 1: data[] starts with the IP header; 0: with an Ethernet header */
	__u16 types;	/* CHAOS_BIT_* of the faults that modified it or replied to it */
	__u8 data[CHAOS_SNAPLEN_MAX];
};
_Static_assert(CHAOS_FAULT_TYPES <= 16, "chaos_captured.types");
_Static_assert(sizeof(struct chaos_captured) == 48 + CHAOS_SNAPLEN_MAX, "ABI");

/* captures[0], per CPU. */
struct chaos_capture {
	__u64 lost; /* packets lost because the ring buffer was full */
	struct chaos_captured packet;
};

#endif
