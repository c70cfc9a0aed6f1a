// SPDX-License-Identifier: GPL-2.0-only
/* tapq_frames.c: converts frames for their way back, and manages the memory that they are in. */
#include "inject/datapath/tapq_internal.h"

#include "inject/datapath/chaos_abi_user.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/if_ether.h>
#include <linux/virtio_net.h>
#include <string.h>

enum {
	HELD = sizeof(struct chaos_held),
	MACS = 2 * ETH_ALEN,
	TAG = 4,
};
_Static_assert(sizeof(struct virtio_net_hdr) == TAPQ_VNET, "a legacy header");
_Static_assert(TAPQ_FRAME_MIN == TAPQ_VNET + HELD + ETH_HLEN, "three headers");

/* What a frame has in front of its MAC addresses. */
struct front {
	struct chaos_held held;
	uint8_t tag[TAG]; /* from inside of it */
	size_t len;	  /* HELD, with a tag HELD + TAG */
};

static bool is_tag(const uint8_t *at)
{
	return (at[0] == ETH_P_8021Q >> 8 && at[1] == (ETH_P_8021Q & 0xff)) ||
	       (at[0] == ETH_P_8021AD >> 8 && at[1] == (ETH_P_8021AD & 0xff));
}

static struct front read_front(const uint8_t *at)
{
	struct front f = {.len = HELD};

	memcpy(&f.held, at, MACS);
	if (is_tag(at + MACS)) {
		memcpy(f.tag, at + MACS, TAG);
		f.len += TAG;
	}
	memcpy((uint8_t *)&f.held + MACS, at + f.len - HELD + MACS, HELD - MACS);
	return f;
}

/* Is the checksum field inside the frame? @len: without the virtio header. */
static bool checksum_inside(const struct virtio_net_hdr *v, size_t front, size_t len)
{
	return v->csum_start >= front + ETH_HLEN &&
	       (size_t)v->csum_start + v->csum_offset + sizeof(uint16_t) <= len;
}

static bool is_ours(const struct virtio_net_hdr *v, const struct front *f, size_t len)
{
	if (f->held.pad || f->held.no_tag > (f->len > HELD) || len < f->len + ETH_HLEN)
		return false;
	if ((v->flags & VIRTIO_NET_HDR_F_NEEDS_CSUM) && !checksum_inside(v, f->len, len))
		return false;
	return v->gso_type == VIRTIO_NET_HDR_GSO_NONE || v->gso_size;
}

static void move_offsets(struct virtio_net_hdr *v, size_t front, size_t tags, size_t len)
{
	size_t hdr_len = v->hdr_len + tags;

	if (v->flags & VIRTIO_NET_HDR_F_NEEDS_CSUM)
		v->csum_start = (uint16_t)(v->csum_start - front + tags);
	if (!v->hdr_len)
		return;
	/* A hint, but the device refuses one longer than the frame. It may have overflowed. */
	hdr_len = hdr_len > front ? hdr_len - front : 0;
	if (hdr_len < MACS + tags + sizeof(uint16_t))
		hdr_len = MACS + tags + sizeof(uint16_t);
	if (hdr_len > len)
		hdr_len = len;
	v->hdr_len = hdr_len > UINT16_MAX ? UINT16_MAX : (uint16_t)hdr_len;
}

int tapq_frame__turn(uint8_t *head, size_t len, uint64_t *ret_due_ns)
{
	struct virtio_net_hdr v;
	size_t tags = TAG, start;
	uint16_t ours[2];
	struct front f;

	if (len < TAPQ_FRAME_MIN || len > TAPQ_FRAME_MAX)
		return -EBADMSG;
	memcpy(&v, head, sizeof(v));
	f = read_front(head + TAPQ_VNET);
	if (!is_ours(&v, &f, len - TAPQ_VNET))
		return -EBADMSG;
	if (f.len > HELD && !f.held.no_tag)
		tags += TAG;
	start = f.len - tags;
	move_offsets(&v, f.len, tags, len - start - TAPQ_VNET);
	memmove(head + start + TAPQ_VNET, head + TAPQ_VNET + f.len, MACS);
	memcpy(head + start, &v, sizeof(v));
	ours[0] = htons(ETH_P_8021Q);
	ours[1] = htons(f.held.port);
	memcpy(head + start + TAPQ_VNET + MACS, ours, sizeof(ours));
	if (tags > TAG)
		memcpy(head + start + TAPQ_VNET + MACS + TAG, f.tag, TAG);
	*ret_due_ns = f.held.due_ns;
	return (int)start;
}

/* --- memory ----------------------------------------------------------------------------------- */

static size_t round_up(size_t bytes)
{
	return (bytes + 4095) & ~(size_t)4095;
}

static size_t chain_size(uint32_t n_blocks)
{
	return round_up(tapq_pool__items(n_blocks) * sizeof(struct tapq_chain));
}

size_t tapq_pool__size(uint32_t n_blocks)
{
	return chain_size(n_blocks) + (size_t)tapq_pool__items(n_blocks) * TAPQ_BLOCK;
}

static uint32_t take(struct tapq_pool *p)
{
	uint32_t block = p->free;

	if (block == TAPQ_NONE)
		return p->fresh++;
	p->free = p->chain[block].next;
	return block;
}

static void give(struct tapq_pool *p, uint32_t block)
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
		p->landing[i] = take(p);
}

void tapq_pool__landing(const struct tapq_pool *p, struct iovec iov[TAPQ_CHAIN_MAX])
{
	for (int i = 0; i < TAPQ_CHAIN_MAX; i++)
		iov[i] = (struct iovec){tapq_pool__at(p, p->landing[i]), TAPQ_BLOCK};
}

uint32_t tapq_pool__keep(struct tapq_pool *p, size_t start, size_t len)
{
	uint32_t blocks = tapq_pool__blocks(len), first = p->landing[0];

	if (blocks > p->n - p->used)
		return TAPQ_NONE;
	p->used += blocks;
	for (uint32_t i = 0; i < blocks; i++) {
		if (i + 1 < blocks)
			p->chain[p->landing[i]].next = p->landing[i + 1];
		else
			p->chain[p->landing[i]].next = TAPQ_NONE;
	}
	for (uint32_t i = 0; i < blocks; i++)
		p->landing[i] = take(p);
	p->chain[first].start = (uint32_t)start;
	p->chain[first].len = (uint32_t)(len - start);
	return first;
}

int tapq_pool__frame(const struct tapq_pool *p, uint32_t item, struct iovec iov[TAPQ_CHAIN_MAX])
{
	size_t start = p->chain[item].start, left = p->chain[item].len;
	int n = 0;

	for (; left; item = p->chain[item].next, start = 0) {
		size_t len = TAPQ_BLOCK - start < left ? TAPQ_BLOCK - start : left;

		iov[n++] = (struct iovec){tapq_pool__at(p, item) + start, len};
		left -= len;
	}
	return n;
}

void tapq_pool__forget(struct tapq_pool *p, uint32_t item)
{
	uint32_t left = tapq_pool__blocks((size_t)p->chain[item].start + p->chain[item].len);

	p->used -= left;
	for (; left; left--) {
		uint32_t next = p->chain[item].next;

		give(p, item);
		item = next;
	}
}
