// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/delay_line/tapq_pool.h"

static size_t round_up(size_t bytes)
{
	return (bytes + 4095) & ~(size_t)4095;
}

static size_t chain_size(uint32_t n_blocks)
{
	return round_up(tapq_pool__total_blocks(n_blocks) * sizeof(struct tapq_chain));
}

size_t tapq_pool__size(uint32_t n_blocks)
{
	return chain_size(n_blocks) + (size_t)tapq_pool__total_blocks(n_blocks) * TAPQ_BLOCK;
}

static uint32_t alloc_block(struct tapq_pool *p)
{
	uint32_t block = p->free;

	if (block == TAPQ_NONE)
		return p->fresh++;
	p->free = p->chain[block].next;
	return block;
}

static void free_block(struct tapq_pool *p, uint32_t block)
{
	p->chain[block].next = p->free;
	p->free = block;
}

void tapq_pool__init(struct tapq_pool *p, void *mem, uint32_t n_blocks)
{
	*p = (struct tapq_pool){
		.chain = mem,
		.mem = (uint8_t *)mem + chain_size(n_blocks),
		.n = n_blocks,
		.free = TAPQ_NONE,
	};
	for (int i = 0; i < TAPQ_CHAIN_MAX; i++)
		p->rx_blocks[i] = alloc_block(p);
}

void tapq_pool__rx_iov(const struct tapq_pool *p, struct iovec iov[TAPQ_CHAIN_MAX])
{
	for (int i = 0; i < TAPQ_CHAIN_MAX; i++)
		iov[i] = (struct iovec){tapq_pool__at(p, p->rx_blocks[i]), TAPQ_BLOCK};
}

uint32_t tapq_pool__store(struct tapq_pool *p, size_t start, size_t len)
{
	uint32_t blocks = tapq_pool__blocks(len), first = p->rx_blocks[0];

	if (blocks > p->n - p->used)
		return TAPQ_NONE;
	p->used += blocks;
	for (uint32_t i = 0; i < blocks; i++) {
		if (i + 1 < blocks)
			p->chain[p->rx_blocks[i]].next = p->rx_blocks[i + 1];
		else
			p->chain[p->rx_blocks[i]].next = TAPQ_NONE;
	}
	for (uint32_t i = 0; i < blocks; i++)
		p->rx_blocks[i] = alloc_block(p);
	p->chain[first].start = (uint32_t)start;
	p->chain[first].len = (uint32_t)(len - start);
	return first;
}

int tapq_pool__frame(const struct tapq_pool *p, uint32_t block, struct iovec iov[TAPQ_CHAIN_MAX])
{
	size_t start = p->chain[block].start, left = p->chain[block].len;
	int n = 0;

	for (; left; block = p->chain[block].next, start = 0) {
		size_t len = TAPQ_BLOCK - start < left ? TAPQ_BLOCK - start : left;

		iov[n++] = (struct iovec){tapq_pool__at(p, block) + start, len};
		left -= len;
	}
	return n;
}

void tapq_pool__free(struct tapq_pool *p, uint32_t block)
{
	uint32_t left = tapq_pool__blocks((size_t)p->chain[block].start + p->chain[block].len);

	p->used -= left;
	for (; left; left--) {
		uint32_t next = p->chain[block].next;

		free_block(p, block);
		block = next;
	}
}
