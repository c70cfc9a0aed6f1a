/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * tapq_frame.h: converts a frame in place to the form in which it is written back (tapq.h):
 *
 * 	read     virtio header 10 | chaos_tap_hdr 16, or 20 with a tag | MACs 12 | EtherType ...
 * 	written  unused 12 or 16 | virtio header 10 | MACs 12 | tags 4 or 8 | EtherType ...
 *
 * The tags reuse the space of chaos_tap_hdr, so nothing from the EtherType on is moved.
 */
#ifndef CHAOS_DATAPATH_TAPQ_FRAME_H
#define CHAOS_DATAPATH_TAPQ_FRAME_H

#include <stddef.h>
#include <stdint.h>

enum {
	TAPQ_VNET = 10, /* struct virtio_net_hdr */
	/* The largest frame: 65,535 bytes of IP, an Ethernet header, two tags, and one of ours. */
	TAPQ_FRAME_MAX = TAPQ_VNET + 16 + 14 + 3 * 4 + 65535,
	/* The minimum that must be present and contiguous: everything up to the EtherType. */
	TAPQ_FRAME_MIN = TAPQ_VNET + 16 + 14,
};

/*
 * Converts the frame of @len bytes at @head, which must be 2-byte aligned and contiguous for its
 * first TAPQ_FRAME_MIN bytes. Returns the frame's new offset, or -EBADMSG if it is not ours, in
 * which case it is unchanged. The payload's headers are not inspected.
 */
int tapq_frame__convert(uint8_t *head, size_t len, uint64_t *ret_due_ns);

#endif
