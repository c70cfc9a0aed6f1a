/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * tapq_internal.h: the parts of the TAP queue: frames in their two forms, the memory that they are
 * in, the order in which they leave, and the loop of the process.
 */
#ifndef CHAOS_TAPQ_INTERNAL_H
#define CHAOS_TAPQ_INTERNAL_H

#include "inject/datapath/tapq.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/uio.h>

/* --- frames: tapq_frames.c -------------------------------------------------------------------- */

/*
 * A frame goes back as described in tapq.h. It is changed in place:
 *
 *	came	virtio header 10 | chaos_held 16, or 20 with a tag in it | MACs 12 | EtherType ...
 *	goes	   unused 12 or 16 | virtio header 10 | MACs 12 | tags 4 or 8 | EtherType ...
 *
 * The tags go where chaos_held was, so nothing from the EtherType on is moved.
 */
enum {
	TAPQ_VNET = 10, /* struct virtio_net_hdr */
	/* The largest frame: 65,535 bytes of IP, an Ethernet header, two tags, and one of ours. */
	TAPQ_FRAME_MAX = TAPQ_VNET + 16 + 14 + 3 * 4 + 65535,
	/* What must be there, and in one piece: up to the EtherType. */
	TAPQ_FRAME_MIN = TAPQ_VNET + 16 + 14,
};

/*
 * @head: the beginning of a frame of @len bytes, aligned to 2 bytes; at least TAPQ_FRAME_MIN of
 * them are in one piece if the frame has as many. Returns where the frame begins now, or -EBADMSG
 * if this is no frame of ours; it is unchanged then. Headers of the payload are not looked at.
 */
int tapq_frame__turn(uint8_t *head, size_t len, uint64_t *ret_due_ns);

/*
 * Frames are in blocks of one size. A frame is a chain of blocks, known by its first. It is read
 * into free blocks and written from there, so whatever its size, it takes the blocks that it fills
 * and is not copied.
 */
/* No block, no frame. */
#define TAPQ_NONE UINT32_MAX

enum {
	/* Bytes. A full Ethernet frame with all our headers fits in one. */
	TAPQ_BLOCK = 2048,
	/* Blocks of the largest frame, and a byte more, which tells that a frame was cut. */
	TAPQ_CHAIN_MAX = (TAPQ_FRAME_MAX + 1 + TAPQ_BLOCK - 1) / TAPQ_BLOCK,
};

struct tapq_chain {
	uint32_t next;	/* the next block; not set in the last one */
	uint32_t start; /* in the first block: the offset of the frame */
	uint32_t len;	/* in the first block: the length of the frame */
};

struct tapq_pool {
	uint8_t *mem;
	struct tapq_chain *chain; /* by block */
	uint32_t n;		  /* blocks that frames may take */
	uint32_t used;
	uint32_t fresh; /* blocks from here on have never been used */
	uint32_t free;	/* the block that was given back last; next leads to the others */
	/* Blocks for the next frame that is read; they are not among the @n. */
	uint32_t landing[TAPQ_CHAIN_MAX];
};

static inline uint32_t tapq_pool__blocks(size_t len)
{
	return (uint32_t)((len + TAPQ_BLOCK - 1) / TAPQ_BLOCK);
}

static inline uint8_t *tapq_pool__at(const struct tapq_pool *p, uint32_t block)
{
	return p->mem + (size_t)block * TAPQ_BLOCK;
}

/* Items of frames are below this number. */
static inline uint32_t tapq_pool__items(uint32_t n_blocks)
{
	return n_blocks + TAPQ_CHAIN_MAX;
}

/* Bytes that tapq_pool__init() needs. */
size_t tapq_pool__size(uint32_t n_blocks);
/* @mem: aligned to 8 bytes, better to a page. Its content does not matter. */
void tapq_pool__init(struct tapq_pool *p, void *mem, uint32_t n_blocks);

/* Where the next frame is to be read to. */
void tapq_pool__landing(const struct tapq_pool *p, struct iovec iov[TAPQ_CHAIN_MAX]);

/*
 * Keep what was read: @len > 0 bytes, which are a frame from @start on. Returns its first block.
 * TAPQ_NONE: there is no room, and the frame is dropped. Afterwards, call tapq_pool__landing()
 * again.
 */
uint32_t tapq_pool__keep(struct tapq_pool *p, size_t start, size_t len);
/* The frame of first block @item, to be written; returns how many parts. */
int tapq_pool__frame(const struct tapq_pool *p, uint32_t item, struct iovec iov[TAPQ_CHAIN_MAX]);
void tapq_pool__forget(struct tapq_pool *p, uint32_t item);

/* --- order: tapq_order.c ---------------------------------------------------------------------- */

/*
 * Which frame is due next. An item is the number of a frame's first block; it is in the queue at
 * most once.
 *
 * With one constant delay, frames come in the order of their due times. Those are kept as a list,
 * where adding and removing is O(1). A frame that is due before the last of the list goes to a
 * heap, O(log n).
 */
struct tapq_entry {
	uint64_t due_ns;
	uint64_t seq; /* order of coming, decides between equal due times */
	uint32_t item;
	uint32_t next; /* in the list */
};

struct tapq_order {
	struct tapq_entry *list; /* by item */
	uint32_t head, tail;
	struct tapq_entry *heap; /* the children of i are 2i + 1 and 2i + 2 */
	uint32_t n_heap;
	uint32_t n;
	uint64_t seq;
};

/* Bytes that tapq_order__init() needs for items 0 ... @n_items - 1. */
size_t tapq_order__size(uint32_t n_items);
/* @mem: aligned to 8 bytes; its content does not matter. */
void tapq_order__init(struct tapq_order *q, void *mem, uint32_t n_items);

void tapq_order__push(struct tapq_order *q, uint32_t item, uint64_t due_ns);
/* The due time of the next item; UINT64_MAX: the queue is empty. */
uint64_t tapq_order__due(const struct tapq_order *q);
/* The item of least due time, of equal ones the one that came first; TAPQ_NONE: empty. */
uint32_t tapq_order__pop(struct tapq_order *q);

/* --- the process: tapq_loop.c ----------------------------------------------------------------- */

struct tapq_loop {
	int tap;   /* non-blocking */
	int ctl;   /* SOCK_SEQPACKET: a 64-bit number asks for a flush and is sent back after it */
	int timer; /* timerfd of CLOCK_MONOTONIC, non-blocking */
	uint64_t packets_max;
	struct tapq_stats *stats;
	struct tapq_pool pool;
	struct tapq_order queue;
	struct iovec landing[TAPQ_CHAIN_MAX];
	uint64_t armed_ns; /* what the timer is set to, 0 = off */
	int64_t lead_ns;   /* how much before the due time that is */
	bool more;	   /* the TAP may have more to read */
};

/*
 * The caller sets the fields before landing. Returns when the other end of ctl or the TAP is gone.
 */
void tapq_loop__run(struct tapq_loop *l);

#endif
