// SPDX-License-Identifier: GPL-2.0-only
/* Fuzzes the handling of frames from the delay line's TAP device. */
#include "inject/datapath/delay_line/tapq_frame.h"
#include "fuzz.h"

#include <errno.h>
#include <linux/virtio_net.h>

enum { TAP_HDR = 16, MACS = 12 };

/* The headers are at the right offsets, and point into the frame. */
static void check(const uint8_t *before, const uint8_t *after, size_t size, size_t start)
{
	struct virtio_net_hdr v;
	size_t len = size - start - TAPQ_VNET, front = TAP_HDR;

	/* A tag in struct chaos_tap_hdr. */
	if ((before[TAPQ_VNET + MACS] == 0x81 && !before[TAPQ_VNET + MACS + 1]) ||
	    (before[TAPQ_VNET + MACS] == 0x88 && before[TAPQ_VNET + MACS + 1] == 0xa8))
		front += 4;
	MUST(start == front - 4 || (start == front - 8 && front > TAP_HDR));
	memcpy(&v, after + start, sizeof(v));
	if (v.flags & VIRTIO_NET_HDR_F_NEEDS_CSUM)
		MUST((size_t)v.csum_start + v.csum_offset + 2 <= len);
	MUST(v.hdr_len <= len);
	MUST(!memcmp(after + start + TAPQ_VNET, before + TAPQ_VNET + front, MACS));
	MUST(after[start + TAPQ_VNET + MACS] == 0x81 && !after[start + TAPQ_VNET + MACS + 1]);
	/* Nothing moves or changes from the EtherType on. */
	MUST(!memcmp(after + TAPQ_VNET + front + MACS, before + TAPQ_VNET + front + MACS,
		     size - TAPQ_VNET - front - MACS));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	uint8_t *frame = fuzz__bytes(data, size);
	uint64_t due = 1;
	int start = tapq_frame__convert(frame, size, &due);

	if (start < 0)
		MUST(start == -EBADMSG && due == 1 && (!size || !memcmp(frame, data, size)));
	else
		check(data, frame, size, (size_t)start);
	free(frame);
	return 0;
}
