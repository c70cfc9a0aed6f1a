/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * tapq_pool.h: the frame memory of the TAP queue. It consists of fixed-size blocks, and a frame is
 * a chain of blocks that is identified by the first. Frames are read into free blocks and written
 * from them, so they use only the blocks that they fill and are never copied.
 */
#ifndef CHAOS_DATAPATH_TAPQ_POOL_H
#define CHAOS_DATAPATH_TAPQ_POOL_H

#include "inject/datapath/delay_line/tapq_frame.h"

#include <sys/uio.h>

/* No block, no frame. */
#define TAPQ_NONE UINT32_MAX

enum {
	/* Bytes. A full Ethernet frame with all our headers fits in one. */
	TAPQ_BLOCK = 2048,
	/* Blocks for the largest frame plus one byte, which detects truncation. */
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
	uint32_t n;		  /* blocks available for frames */
	uint32_t used;
	uint32_t fresh; /* blocks from here on have never been used */
	uint32_t free;	/* head of the free list */
	/* The receive buffer for the next frame. These blocks do not count towards @n. */
	uint32_t rx_blocks[TAPQ_CHAIN_MAX];
};

static inline uint32_t tapq_pool__blocks(size_t len)
{
	return (uint32_t)((len + TAPQ_BLOCK - 1) / TAPQ_BLOCK);
}

static inline uint8_t *tapq_pool__at(const struct tapq_pool *p, uint32_t block)
{
	return p->mem + (size_t)block * TAPQ_BLOCK;
}

/* Returns the upper bound on block numbers. */
static inline uint32_t tapq_pool__total_blocks(uint32_t n_blocks)
{
	return n_blocks + TAPQ_CHAIN_MAX;
}

/* Bytes that tapq_pool__init() needs. */
size_t tapq_pool__size(uint32_t n_blocks);
/* @mem must be 8-byte aligned, preferably page-aligned, and need not be initialised. */
void tapq_pool__init(struct tapq_pool *p, void *mem, uint32_t n_blocks);

/* Returns the receive buffer for the next frame. */
void tapq_pool__rx_iov(const struct tapq_pool *p, struct iovec iov[TAPQ_CHAIN_MAX]);

/*
 * Stores the @len > 0 bytes in the receive buffer, whose frame starts at @start. Returns its first
 * block, or TAPQ_NONE if the pool is full and the frame is dropped. Call tapq_pool__rx_iov() again
 * afterwards.
 */
uint32_t tapq_pool__store(struct tapq_pool *p, size_t start, size_t len);
/* Fills @iov with the frame whose first block is @block. Returns the number of elements. */
int tapq_pool__frame(const struct tapq_pool *p, uint32_t block, struct iovec iov[TAPQ_CHAIN_MAX]);
void tapq_pool__free(struct tapq_pool *p, uint32_t block);

#endif
