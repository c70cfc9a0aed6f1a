// SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause)
/*
 * redirect_peer.bpf.c: local delivery as in Cilium's BPF host routing. At the ingress of the node's
 * end of a veth pair, it moves a packet straight into the receiving pod, past all hooks of the node.
 * The pod 10.66.N.2 has the MAC address 02:00:00:00:00:N, and the node's end has the index 100 + N.
 */
#include <linux/bpf.h>
#include <linux/if_ether.h>
#include <linux/ip.h>
#include <linux/pkt_cls.h>

#include <bpf/bpf_endian.h>
#include <bpf/bpf_helpers.h>

SEC("tc")
int to_peer(struct __sk_buff *skb)
{
	__u8 mac[ETH_ALEN] = {2};

	if (skb->protocol != bpf_htons(ETH_P_IP) ||
	    bpf_skb_load_bytes(skb, ETH_HLEN + __builtin_offsetof(struct iphdr, daddr) + 2, &mac[5],
			       1) ||
	    bpf_skb_store_bytes(skb, 0, mac, sizeof(mac), 0))
		return TC_ACT_OK;
	return (int)bpf_redirect_peer(100 + mac[5], 0);
}

char LICENSE[] SEC("license") = "Dual BSD/GPL";
