/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * tapq.h: the TAP queue: it holds delayed packets on kernels without the fq qdisc. A process takes
 * frames from a TAP device, holds each until it is due, and writes it back. BPF decides when a
 * frame is due; the process knows no more than that. It is a process of its own so that a busy or
 * stopped controller delays no packets, and it ends with the controller.
 *
 * A frame comes as struct virtio_net_hdr (10 bytes), struct chaos_held, and the frame from its
 * destination MAC on. The offsets in the virtio header count from struct chaos_held. GSO frames are
 * not cut. There may be a VLAN tag inside of struct chaos_held, as the device does not know that
 * header. It goes back as struct virtio_net_hdr, with its offsets corrected, and the frame with one
 * more 802.1Q tag in front of its EtherType: TPID 0x8100, TCI = chaos_held.port. The tag from
 * inside of struct chaos_held, if it is the frame's own, follows ours.
 *
 * Frames leave in the order of their due times; if these are equal, in the order in which they
 * came. Times are of CLOCK_MONOTONIC.
 */
#ifndef CHAOS_TAPQ_H
#define CHAOS_TAPQ_H

#include "lib/error.h"

#include <stdint.h>
#include <sys/types.h>

struct tapq_limits {
	uint64_t packets; /* held at most; what comes beyond is dropped and counted */
	uint64_t bytes;	  /* of memory for frames */
};

/* Shared with the process; every field is written by it alone, read at any time. */
struct tapq_stats {
	uint64_t alive_ns; /* when its loop ran last; at least every 50 ms */
	uint64_t held, held_bytes;
	uint64_t taken, released; /* frames */
	uint64_t overflowed;	  /* dropped: a limit was reached */
	uint64_t malformed;	  /* dropped: no frame of ours */
	uint64_t failed;	  /* dropped: the device did not take it back */
	/* The longest time from when a frame was due to when it had been written. */
	uint64_t late_max_ns;
};

struct tapq {
	pid_t pid;
	int pidfd; /* readable when the process is gone: an error before tapq__stop() */
	int ctl;
	uint64_t token; /* of the last flush that was asked for */
	struct tapq_stats *stats;
};

/*
 * A TAP device called @name in the caller's network namespace: with virtio headers, all checksum
 * and segmentation offloads on, a queue of @queue_len frames; up, without IPv6 addresses. It goes
 * away when the descriptor is closed everywhere. Returns the descriptor (CLOEXEC, non-blocking) or
 * a negative errno with what to do (-ENOENT: no /dev/net/tun).
 */
int tapq__open_tap(const char *name, unsigned int queue_len, int *ret_ifindex, struct error *err);

/*
 * Start the process. @tap_fd is borrowed for the time of the call; the caller may close its own
 * after. The process ends with the thread that calls this (PR_SET_PDEATHSIG).
 */
int tapq__start(int tap_fd, const struct tapq_limits *limits, struct tapq **ret, struct error *err);

/* Write all back now, due or not, and go on. Returns when it is done; -ETIMEDOUT. */
int tapq__flush(struct tapq *h, int64_t timeout_ns);

/* Flush, end the process, free. NULL is fine. */
void tapq__stop(struct tapq *h);

#endif
