/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * tapq.h: the TAP queue, which delays packets on kernels without the fq qdisc. A process reads
 * frames from a TAP device, queues each until the departure time that BPF has set, and writes it
 * back. It is a separate process so that a busy or stopped controller does not delay packets, and
 * it exits with the controller.
 *
 * A frame is read as struct virtio_net_hdr (10 bytes), struct chaos_tap_hdr, and the Ethernet
 * frame. The offsets in the virtio header are relative to struct chaos_tap_hdr. GSO frames are not
 * segmented. The device does not know our header and may insert a VLAN tag into it. The frame is
 * written back as struct virtio_net_hdr, with corrected offsets, and the Ethernet frame with an
 * additional 802.1Q tag: TPID 0x8100, TCI = chaos_tap_hdr.port. If the tag inside our header was
 * the frame's own, it follows ours.
 *
 * Frames leave in order of departure time (CLOCK_MONOTONIC), and in arrival order if those are
 * equal.
 */
#ifndef CHAOS_TAPQ_H
#define CHAOS_TAPQ_H

#include "lib/error.h"

#include <stdint.h>
#include <sys/types.h>

struct tapq_limits {
	uint64_t packets; /* queue limit; further frames are dropped and counted */
	uint64_t bytes;	  /* of memory for frames */
};

/* In shared memory. Only the queue's process writes it, and it may be read at any time. */
struct tapq_stats {
	uint64_t alive_ns; /* heartbeat of the loop, updated at least every 50 ms */
	uint64_t queued, queued_bytes;
	uint64_t received, released; /* frames */
	uint64_t overflowed;	     /* dropped: a limit was reached */
	uint64_t malformed;	     /* dropped: not one of our frames */
	uint64_t failed;	     /* dropped: the write to the device failed */
	/* The longest time from a frame's departure time to the completion of its write. */
	uint64_t late_max_ns;
	uint64_t overdue_ns; /* time in which some frame was due but not yet written */
	uint64_t backlog_ns; /* the part of it in which frames queued up */
};

struct tapq {
	pid_t pid;
	int pidfd; /* readable when the process has exited, which is an error before tapq__stop() */
	int ctl;
	uint64_t token; /* of the last flush request */
	struct tapq_stats *stats;
};

/*
 * Creates the TAP device @name in the caller's network namespace, with virtio headers, all checksum
 * and segmentation offloads, and a queue of @queue_len frames. It is up, has no IPv6 addresses, and
 * is removed when its last descriptor is closed. Returns the descriptor (CLOEXEC, non-blocking) or
 * a negative errno (-ENOENT: no /dev/net/tun).
 */
int tapq__open_tap(const char *name, unsigned int queue_len, int *ret_ifindex, struct error *err);

/*
 * Starts the process. @tap_fd is borrowed only during the call. The process exits with the calling
 * thread (PR_SET_PDEATHSIG).
 */
int tapq__start(int tap_fd, const struct tapq_limits *limits, struct tapq **ret, struct error *err);

/* Writes all queued frames back immediately and waits for that. May return -ETIMEDOUT. */
int tapq__flush(struct tapq *q, int64_t timeout_ns);

/* Flushes the queue, terminates the process and frees @q. Accepts NULL. */
void tapq__stop(struct tapq *q);

#endif
