/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * known.h: the short path. The identities of sender and receiver, and the rules for them, depend on
 * the hook and on two addresses. Each CPU remembers the result for the addresses that it met last.
 * If there is no rule, or a partition drops everything, the packet needs no further steps.
 */
#ifndef KNOWN_H
#define KNOWN_H

#include "count.h"
#include "exempt.h"
#include "flow.h"
#include "parse.h"
#include "rng.h"
#include "rule.h"

/*
 * What identities depend on besides addresses: the hook and its direction, whether a socket of the
 * namespace has sent the packet, and whether it is a broadcast.
 */
static __always_inline __u32 known__at(const struct __sk_buff *skb, __u32 number, __u32 direction,
				       __u32 sent)
{
	return number << 3 | direction << 2 | sent << 1 | (skb->pkt_type == TO_BROADCAST);
}

/* The entry for these addresses. At the moment, other addresses may use it. */
static __always_inline struct known *known__place(const struct chaos_addr *src,
						  const struct chaos_addr *dst, __u32 at)
{
	__u64 hash = (((__u64)src->w[3] << 32 | dst->w[3]) + at) * RNG_STEP;
	struct known_all *all;
	__u32 key = 0;

	all = bpf_map_lookup_elem(&known, &key);
	return all ? &all->v[hash >> (64 - KNOWN_BITS)] : NULL;
}

static __always_inline bool known__is(const struct known *k, const struct chaos_addr *src,
				      const struct chaos_addr *dst, __u32 at, __u32 epoch)
{
	__u32 differs = (k->at ^ at) | (k->epoch ^ epoch), i;

	for (i = 0; i < 4; i++)
		differs |= (k->src.w[i] ^ src->w[i]) | (k->dst.w[i] ^ dst->w[i]);
	return !differs;
}

/* The addresses of a TCP or UDP packet over plain Ethernet. False: it must be parsed. */
static __always_inline bool addresses__load(struct __sk_buff *skb, struct chaos_addr *src,
					    struct chaos_addr *dst)
{
	const struct iphdr *ip = frame__ipv4(skb);
	const struct ipv6hdr *ip6;

	if (ip) {
		addr__from_ipv4(src, ip->saddr);
		addr__from_ipv4(dst, ip->daddr);
		return ip->protocol == IPPROTO_TCP || ip->protocol == IPPROTO_UDP;
	}
	ip6 = frame__ipv6(skb);
	if (!ip6)
		return false;
	__builtin_memcpy(src, &ip6->saddr, sizeof(*src));
	__builtin_memcpy(dst, &ip6->daddr, sizeof(*dst));
	return ip6->nexthdr == IPPROTO_TCP || ip6->nexthdr == IPPROTO_UDP;
}

/*
 * Returns RULE_NONE or RULE_DROP if this CPU knows the decision. RULE_LINE: all steps are needed.
 */
__checked_once int known__decide(struct __sk_buff *skb, __u32 at, __u32 epoch, __u64 t0_ns)
{
	struct chaos_edge_counts *counts;
	struct chaos_addr src, dst;
	struct chaos_stats *totals;
	struct known *k;
	__u64 now_ns;

	if (!constants.addresses_decide || skb->vlan_present || !addresses__load(skb, &src, &dst))
		return RULE_LINE;
	k = known__place(&src, &dst, at);
	if (!k || !known__is(k, &src, &dst, at, epoch) || k->rules == KNOWN_ASK)
		return RULE_LINE;
	totals = stats__get();
	if (!totals)
		return RULE_LINE;
	if (k->rules == KNOWN_NONE) {
		totals->packets++;
		return RULE_NONE;
	}
	now_ns = bpf_ktime_get_ns();
	if (skb->gso_size || !run__has_begun(now_ns, t0_ns) ||
	    !fault__window(k->fault, now_ns - t0_ns))
		return RULE_LINE;
	counts = edge__get(k->fault, k->from.endpoint & ~CHAOS_ENDPOINT_HERE,
			   k->to.endpoint & ~CHAOS_ENDPOINT_HERE);
	if (!counts)
		return RULE_LINE;
	totals->packets++;
	counts->matched++;
	counts->matched_bytes += skb->len;
	counts->dropped++;
	edge__hit(counts, now_ns);
	return RULE_DROP;
}

/*
 * As flow__look_up(), but first look at what this CPU remembers. Returns a new entry, to which the
 * caller must add the rules; or NULL if there is none to fill.
 */
static __always_inline struct known *known__look_up(const struct chaos_hook *hook, bool loopback,
						    struct scratch *p, __u32 at, __u32 epoch)
{
	const struct packet *pkt = &p->pkt;
	struct flow *flow = &p->flow;
	struct known *k = pkt->version ? known__place(&pkt->src, &pkt->dst, at) : NULL;

	if (k && known__is(k, &pkt->src, &pkt->dst, at, epoch)) {
		flow->src = k->from;
		flow->dst = k->to;
		return NULL;
	}
	flow__look_up(hook, loopback, p);
	if (!k)
		return NULL;
	k->src = pkt->src;
	k->dst = pkt->dst;
	k->at = at;
	k->epoch = epoch;
	k->from = flow->src;
	k->to = flow->dst;
	k->rules = KNOWN_ASK;
	return k;
}

/* Does the match apply to all packets? */
static __always_inline bool match__is_all(const struct chaos_match *m)
{
	return !(m->proto | (m->flags & ~(CHAOS_MATCH_NEIGHBOUR | CHAOS_MATCH_PORTLESS)) |
		 m->tcp_mask | m->n_sport | m->n_dport | m->n_port | m->nth | m->first | m->ratio |
		 m->watches | m->after);
}

/* Remember the decision if the rules of @pair treat all packets between these addresses alike. */
static __always_inline void known__learn(struct known *k, const struct chaos_pair *pair,
					 bool exempts)
{
	const struct chaos_rule *rule;
	__u32 rule_id;

	if (!pair) {
		k->rules = KNOWN_NONE;
		return;
	}
	rule_id = pair->rule[0];
	rule = bpf_map_lookup_elem(&rules, &rule_id);
	if (!rule || rule->types != CHAOS_BIT_PARTITION || !match__is_all(&rule->match) ||
	    (exempts && (exempt__some(&k->src) || exempt__some(&k->dst))))
		return;
	k->fault = rule->fault;
	k->rules = KNOWN_CUT;
}

#endif
