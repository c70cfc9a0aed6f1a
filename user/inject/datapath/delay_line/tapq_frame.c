// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/delay_line/tapq_frame.h"

#include "lib/abi.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/if_ether.h>
#include <linux/virtio_net.h>
#include <string.h>

enum {
	HDR_LEN = sizeof(struct chaos_tap_hdr),
	MACS = 2 * ETH_ALEN,
	TAG = 4,
};
static_assert(sizeof(struct virtio_net_hdr) == TAPQ_VNET, "a legacy header");
static_assert(TAPQ_FRAME_MIN == TAPQ_VNET + HDR_LEN + ETH_HLEN, "three headers");

/* What precedes a frame's MAC addresses. */
struct frame_prefix {
	struct chaos_tap_hdr hdr;
	uint8_t tag[TAG]; /* inserted into the header by the device */
	size_t len;	  /* HDR_LEN, plus TAG if there is a tag */
};

static bool is_tag(const uint8_t *at)
{
	return (at[0] == ETH_P_8021Q >> 8 && at[1] == (ETH_P_8021Q & 0xff)) ||
	       (at[0] == ETH_P_8021AD >> 8 && at[1] == (ETH_P_8021AD & 0xff));
}

static struct frame_prefix read_prefix(const uint8_t *at)
{
	struct frame_prefix f = {.len = HDR_LEN};

	memcpy(&f.hdr, at, MACS);
	if (is_tag(at + MACS)) {
		memcpy(f.tag, at + MACS, TAG);
		f.len += TAG;
	}
	memcpy((uint8_t *)&f.hdr + MACS, at + f.len - HDR_LEN + MACS, HDR_LEN - MACS);
	return f;
}

/* Returns whether the checksum field is inside the frame. @len excludes the virtio header. */
static bool checksum_inside(const struct virtio_net_hdr *v, size_t prefix, size_t len)
{
	return v->csum_start >= prefix + ETH_HLEN &&
	       (size_t)v->csum_start + v->csum_offset + sizeof(uint16_t) <= len;
}

static bool is_ours(const struct virtio_net_hdr *v, const struct frame_prefix *f, size_t len)
{
	if (f->hdr.pad || f->hdr.no_tag > (f->len > HDR_LEN) || len < f->len + ETH_HLEN)
		return false;
	if ((v->flags & VIRTIO_NET_HDR_F_NEEDS_CSUM) && !checksum_inside(v, f->len, len))
		return false;
	return v->gso_type == VIRTIO_NET_HDR_GSO_NONE || v->gso_size;
}

static void move_offsets(struct virtio_net_hdr *v, size_t prefix, size_t tags, size_t len)
{
	size_t hdr_len = v->hdr_len + tags;

	if (v->flags & VIRTIO_NET_HDR_F_NEEDS_CSUM)
		v->csum_start = (uint16_t)(v->csum_start - prefix + tags);
	if (!v->hdr_len)
		return;
	/*
	 * hdr_len is a hint and may have overflowed, but the device rejects one beyond the frame.
	 */
	hdr_len = hdr_len > prefix ? hdr_len - prefix : 0;
	if (hdr_len < MACS + tags + sizeof(uint16_t))
		hdr_len = MACS + tags + sizeof(uint16_t);
	if (hdr_len > len)
		hdr_len = len;
	v->hdr_len = hdr_len > UINT16_MAX ? UINT16_MAX : (uint16_t)hdr_len;
}

int tapq_frame__convert(uint8_t *head, size_t len, uint64_t *ret_due_ns)
{
	struct virtio_net_hdr v;
	size_t tags = TAG, start;
	uint16_t ours[2];
	struct frame_prefix f;

	if (len < TAPQ_FRAME_MIN || len > TAPQ_FRAME_MAX)
		return -EBADMSG;
	memcpy(&v, head, sizeof(v));
	f = read_prefix(head + TAPQ_VNET);
	if (!is_ours(&v, &f, len - TAPQ_VNET))
		return -EBADMSG;
	if (f.len > HDR_LEN && !f.hdr.no_tag)
		tags += TAG;
	start = f.len - tags;
	move_offsets(&v, f.len, tags, len - start - TAPQ_VNET);
	memmove(head + start + TAPQ_VNET, head + TAPQ_VNET + f.len, MACS);
	memcpy(head + start, &v, sizeof(v));
	ours[0] = htons(ETH_P_8021Q);
	ours[1] = htons(f.hdr.port);
	memcpy(head + start + TAPQ_VNET + MACS, ours, sizeof(ours));
	if (tags > TAG)
		memcpy(head + start + TAPQ_VNET + MACS + TAG, f.tag, TAG);
	*ret_due_ns = f.hdr.due_ns;
	return (int)start;
}
