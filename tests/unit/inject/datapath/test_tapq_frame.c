// SPDX-License-Identifier: GPL-2.0-only
/* The conversion of frames: tags, offsets, and frames that are not ours. */
#include "lib/abi.h"
#include "lib/cleanup.h"
#include "lib/algo/rng.h"
#include "inject/datapath/delay_line/tapq_frame.h"

#include <arpa/inet.h>
#include <linux/virtio_net.h>
#include <string.h>

#include "unit/unit.h"

enum {
	TAP_HDR = sizeof(struct chaos_tap_hdr),
	MAC = TAPQ_VNET + TAP_HDR,
	TAG = 4,
	L4 = 14 + 20, /* with IPv4, from the start of the Ethernet header */
	LEN = 200,    /* of the Ethernet frame */
};

struct test_frame {
	uint8_t bytes[TAPQ_FRAME_MAX + 16];
	size_t len;
};

static void make(struct test_frame *f, const struct virtio_net_hdr *v,
		 const struct chaos_tap_hdr *hdr)
{
	memcpy(f->bytes, v, sizeof(*v));
	memcpy(f->bytes + TAPQ_VNET, hdr, sizeof(*hdr));
	for (size_t i = 0; i < LEN; i++)
		f->bytes[MAC + i] = (uint8_t)(i + 1);
	f->len = MAC + LEN;
}

/* A TAP device writes an offloaded tag at byte 12, inside struct chaos_tap_hdr. */
static void insert_tag(struct test_frame *f, uint16_t proto, uint16_t tci)
{
	const uint16_t tag[] = {htons(proto), htons(tci)};
	uint8_t *at = f->bytes + TAPQ_VNET + 12;

	memmove(at + TAG, at, f->len - TAPQ_VNET - 12);
	memcpy(at, tag, sizeof(tag));
	f->len += TAG;
}

/* Checks that the converted frame has these @n_tags and is otherwise unchanged. */
static void check(const struct test_frame *f, int start, const uint16_t (*tags)[2], size_t n_tags)
{
	const uint8_t *mac = f->bytes + start + TAPQ_VNET;

	assert_int_equal(start, (int)(f->len - MAC - LEN + TAP_HDR - TAG * n_tags));
	for (size_t i = 0; i < 12; i++)
		assert_int_equal(mac[i], i + 1);
	for (size_t i = 0; i < n_tags; i++) {
		uint16_t tag[2];

		memcpy(tag, mac + 12 + 4 * i, sizeof(tag));
		assert_int_equal(ntohs(tag[0]), tags[i][0]);
		assert_int_equal(ntohs(tag[1]), tags[i][1]);
	}
	for (size_t i = 12; i < LEN; i++)
		assert_int_equal(mac[i + 4 * n_tags], i + 1);
	assert_ptr_equal(mac + LEN + 4 * n_tags, f->bytes + f->len);
}

static struct virtio_net_hdr header_of(const struct test_frame *f, int start)
{
	struct virtio_net_hdr v;

	memcpy(&v, f->bytes + start, sizeof(v));
	return v;
}

static void test_tag(void **state)
{
	const uint16_t tags[][2] = {{0x8100, 0xa123}};
	const struct chaos_tap_hdr hdr = {.due_ns = 1234567890123ULL, .port = 0xa123};
	const struct virtio_net_hdr none = {0};
	struct virtio_net_hdr v;
	struct test_frame f;
	uint64_t due = 0;
	int start;

	make(&f, &none, &hdr);
	start = tapq_frame__convert(f.bytes, f.len, &due);
	check(&f, start, tags, 1);
	v = header_of(&f, start);
	assert_memory_equal(&v, &none, sizeof(v));
	assert_int_equal(due, 1234567890123ULL);
}

static void test_own_tag_behind_ours(void **state)
{
	static const uint16_t protos[] = {0x8100, 0x88a8};

	for (size_t i = 0; i < ARRAY_SIZE(protos); i++) {
		const uint16_t tags[][2] = {{0x8100, 7}, {protos[i], 0x6064}};
		const struct chaos_tap_hdr hdr = {.due_ns = 1, .port = 7};
		const struct virtio_net_hdr v = {.flags = VIRTIO_NET_HDR_F_NEEDS_CSUM,
						 .csum_start = TAG + TAP_HDR + L4,
						 .csum_offset = 16};
		struct test_frame f;
		uint64_t due;
		int start;

		make(&f, &v, &hdr);
		insert_tag(&f, protos[i], 0x6064);
		start = tapq_frame__convert(f.bytes, f.len, &due);
		check(&f, start, tags, 2);
		assert_int_equal(header_of(&f, start).csum_start, L4 + 8);
		assert_int_equal(header_of(&f, start).csum_offset, 16);
		assert_int_equal(header_of(&f, start).hdr_len, 0);
	}
}

/* If the header was prepended by pushing tags, the tag at byte 12 is not the frame's own. */
static void test_tag_that_is_left_out(void **state)
{
	const uint16_t tags[][2] = {{0x8100, 7}};
	const struct chaos_tap_hdr hdr = {.due_ns = 1, .port = 7, .no_tag = 1};
	const struct virtio_net_hdr none = {0};
	struct test_frame f;
	uint64_t due;

	make(&f, &none, &hdr);
	insert_tag(&f, 0x8100, 0);
	check(&f, tapq_frame__convert(f.bytes, f.len, &due), tags, 1);
}

static void test_gso_offsets(void **state)
{
	const uint16_t tags[][2] = {{0x8100, 1}};
	const struct chaos_tap_hdr hdr = {.due_ns = 1, .port = 1};
	const struct virtio_net_hdr v = {.flags = VIRTIO_NET_HDR_F_NEEDS_CSUM,
					 .gso_type =
						 VIRTIO_NET_HDR_GSO_TCPV4 | VIRTIO_NET_HDR_GSO_ECN,
					 .hdr_len = TAP_HDR + L4 + 20,
					 .gso_size = 100,
					 .csum_start = TAP_HDR + L4,
					 .csum_offset = 16};
	struct virtio_net_hdr converted;
	struct test_frame f;
	uint64_t due;
	int start;

	make(&f, &v, &hdr);
	start = tapq_frame__convert(f.bytes, f.len, &due);
	check(&f, start, tags, 1);
	converted = header_of(&f, start);
	assert_int_equal(converted.flags, v.flags);
	assert_int_equal(converted.gso_type, v.gso_type);
	assert_int_equal(converted.gso_size, v.gso_size);
	assert_int_equal(converted.csum_start, 4 + L4);
	assert_int_equal(converted.hdr_len, 4 + L4 + 20);
}

/* hdr_len is a hint that wraps at 64 KiB, and must never invalidate the frame. */
static void test_hdr_len_is_kept_inside(void **state)
{
	static const uint16_t lens[] = {
		1, TAP_HDR, TAP_HDR + 14, TAP_HDR + LEN, TAP_HDR + LEN + 1, UINT16_MAX};
	const struct chaos_tap_hdr hdr = {.due_ns = 1};

	for (size_t i = 0; i < ARRAY_SIZE(lens); i++) {
		const struct virtio_net_hdr v = {
			.gso_type = VIRTIO_NET_HDR_GSO_UDP, .gso_size = 50, .hdr_len = lens[i]};
		struct test_frame f;
		uint64_t due;
		int start;

		make(&f, &v, &hdr);
		start = tapq_frame__convert(f.bytes, f.len, &due);
		assert_true(start > 0);
		assert_in_range(header_of(&f, start).hdr_len, 14 + 4, LEN + 4);
	}
}

static void expect_refused(const struct virtio_net_hdr *v, const struct chaos_tap_hdr *hdr,
			   size_t len)
{
	struct test_frame f, before;
	uint64_t due = 99;

	make(&f, v, hdr);
	before = f;
	assert_int_equal(tapq_frame__convert(f.bytes, len, &due), -EBADMSG);
	assert_memory_equal(f.bytes, before.bytes, f.len);
	assert_int_equal(due, 99);
}

static void test_foreign_frame(void **state)
{
	const struct chaos_tap_hdr good = {.due_ns = 1}, pad = {.pad = 1}, tag = {.no_tag = 1};
	const struct virtio_net_hdr none = {0};
	struct virtio_net_hdr v = {.flags = VIRTIO_NET_HDR_F_NEEDS_CSUM, .csum_offset = 16};

	expect_refused(&none, &pad, MAC + LEN);
	expect_refused(&none, &tag, MAC + LEN);
	expect_refused(&none, &good, 0);
	expect_refused(&none, &good, TAPQ_FRAME_MIN - 1);
	expect_refused(&none, &good, TAPQ_FRAME_MAX + 1);
	/* Checksum offsets before the payload, at its end, and beyond it. */
	v.csum_start = TAP_HDR + 13;
	expect_refused(&v, &good, MAC + LEN);
	v.csum_start = TAP_HDR + LEN - 17;
	expect_refused(&v, &good, MAC + LEN);
	v.csum_start = UINT16_MAX;
	v.csum_offset = UINT16_MAX;
	expect_refused(&v, &good, MAC + LEN);
	v = (struct virtio_net_hdr){.gso_type = VIRTIO_NET_HDR_GSO_TCPV4};
	expect_refused(&v, &good, MAC + LEN);
}

static void test_smallest_and_largest(void **state)
{
	const struct chaos_tap_hdr hdr = {.due_ns = 1};
	const struct virtio_net_hdr none = {0};
	static struct test_frame f;
	uint64_t due;

	make(&f, &none, &hdr);
	assert_int_equal(tapq_frame__convert(f.bytes, TAPQ_FRAME_MIN, &due), TAP_HDR - TAG);
	make(&f, &none, &hdr);
	insert_tag(&f, 0x8100, 1);
	assert_int_equal(tapq_frame__convert(f.bytes, TAPQ_FRAME_MAX, &due), TAP_HDR - TAG);
	make(&f, &none, &hdr);
	insert_tag(&f, 0x8100, 1);
	assert_int_equal(tapq_frame__convert(f.bytes, TAPQ_FRAME_MIN, &due), -EBADMSG);
}

/* For any input, the offsets in the output are inside the frame. */
static void test_hostile(void **state)
{
	size_t n_accepted = 0;
	struct rng rng;

	rng.state = 11;
	for (int i = 0; i < 50000; i++) {
		size_t len = rng__next(&rng) % 120;
		uint8_t *bytes = malloc(len ? len : 1);
		struct virtio_net_hdr v;
		uint64_t due;
		int start;

		for (size_t j = 0; j < len; j++)
			bytes[j] = (uint8_t)(rng__next(&rng) % 4 ? 0 : rng__next(&rng));
		start = tapq_frame__convert(bytes, len, &due);
		if (start >= 0) {
			size_t left = len - (size_t)start - TAPQ_VNET;

			n_accepted++;
			memcpy(&v, bytes + start, sizeof(v));
			assert_true(v.hdr_len <= left);
			if (v.flags & VIRTIO_NET_HDR_F_NEEDS_CSUM)
				assert_true((size_t)v.csum_start + v.csum_offset + 2 <= left);
		}
		free(bytes);
	}
	assert_true(n_accepted > 100);
}

UNIT_TESTS(cmocka_unit_test(test_tag), cmocka_unit_test(test_own_tag_behind_ours),
	   cmocka_unit_test(test_tag_that_is_left_out), cmocka_unit_test(test_gso_offsets),
	   cmocka_unit_test(test_hdr_len_is_kept_inside), cmocka_unit_test(test_foreign_frame),
	   cmocka_unit_test(test_smallest_and_largest), cmocka_unit_test(test_hostile))
