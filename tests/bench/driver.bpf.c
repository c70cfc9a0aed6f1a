// SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause)
/*
 * driver.bpf.c: generates packets from many source addresses. For cost.c, each BPF_PROG_TEST_RUN
 * iteration sets the next address and tail-calls the program under test, target[0]. With `nothing`
 * as the target, it measures the driver's overhead. For inject.c, it redirects the packet to a
 * device's ingress.
 */
#include <linux/bpf.h>

#include <bpf/bpf_endian.h>
#include <bpf/bpf_helpers.h>

enum {
	IPV4_CHECK = 14 + 10, /* in an Ethernet frame */
	IPV4_SOURCE = 14 + 12,
	STRIDE = 40503, /* LANE_STRIDE */
};

struct {
	__uint(type, BPF_MAP_TYPE_PROG_ARRAY);
	__uint(max_entries, 1);
	__type(key, __u32);
	__type(value, __u32);
} target SEC(".maps");

/* Addresses first, first + 1, ... first + n - 1, in host byte order. */
__u32 first, n = 1;
__u64 n_sent;
__u32 to_ifindex;
__u32 ip_sum; /* the sum of the IP header's 16-bit words, except checksum and source */

static __always_inline __be32 next_source(void)
{
	return bpf_htonl(first + (__u32)(n_sent++ * STRIDE % n));
}

SEC("tc")
int drive(struct __sk_buff *skb)
{
	void *data = (void *)(long)skb->data, *end = (void *)(long)skb->data_end;
	__be32 *source = data + IPV4_SOURCE;

	if ((void *)(source + 1) <= end)
		*source = next_source();
	bpf_tail_call(skb, &target, 0);
	return 0;
}

SEC("tc")
int nothing(struct __sk_buff *skb)
{
	(void)skb;
	return -1;
}

/* When attached, this is the minimum cost of any drop at this hook. */
SEC("tc")
int drop_all(struct __sk_buff *skb)
{
	(void)skb;
	return 2;
}

/* The device to_ifindex receives a copy. */
SEC("tc")
int inject(struct __sk_buff *skb)
{
	void *data = (void *)(long)skb->data, *end = (void *)(long)skb->data_end;
	__be32 *at = data + IPV4_SOURCE, source = next_source();
	__u32 sum = ip_sum + (source & 0xffff) + (source >> 16);

	if ((void *)(at + 1) > end)
		return 0;
	sum = (sum & 0xffff) + (sum >> 16);
	sum = (sum & 0xffff) + (sum >> 16);
	*at = source;
	*(__u16 *)(data + IPV4_CHECK) = ~sum;
	bpf_clone_redirect(skb, to_ifindex, BPF_F_INGRESS);
	return 0;
}

char LICENSE[] SEC("license") = "Dual BSD/GPL";
