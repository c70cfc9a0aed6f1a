/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * flow_cache.h: the fast path. The identities of sender and receiver, and therefore their rules,
 * depend only on the hook and the two addresses. Each CPU caches the result for recent address
 * pairs in a direct-mapped cache. If there is no rule, or a partition drops everything, the packet
 * skips all further processing.
 */
#ifndef FLOW_CACHE_H
#define FLOW_CACHE_H

#include "count.h"
#include "exempt.h"
#include "meta.h"
#include "parse.h"
#include "rng.h"
#include "rule.h"

/*
 * Packs what identities depend on besides the addresses: the hook, its direction, and whether the
 * packet is locally generated or a broadcast.
 */
static __always_inline __u32 flow_cache__context(const struct __sk_buff *skb, __u32 number,
						 __u32 direction, __u32 sent)
{
	return number << 3 | direction << 2 | sent << 1 | (skb->pkt_type == PKT_TYPE_BROADCAST);
}

/* Returns the cache slot for these addresses, which may currently contain another pair. */
static __always_inline struct flow_cache_entry *
flow_cache__slot(const struct chaos_addr *src, const struct chaos_addr *dst, __u32 context)
{
	__u64 hash = (((__u64)src->w[3] << 32 | dst->w[3]) + context) * RNG_STEP;
	struct flow_cache_slots *all;
	__u32 key = 0;

	all = bpf_map_lookup_elem(&flow_cache, &key);
	return all ? &all->v[hash >> (64 - FLOW_CACHE_BITS)] : NULL;
}

static __always_inline bool flow_cache__matches(const struct flow_cache_entry *entry,
						const struct chaos_addr *src,
						const struct chaos_addr *dst, __u32 context,
						__u32 epoch)
{
	__u32 differs = (entry->context ^ context) | (entry->epoch ^ epoch), i;

	for (i = 0; i < 4; i++)
		differs |= (entry->src.w[i] ^ src->w[i]) | (entry->dst.w[i] ^ dst->w[i]);
	return !differs;
}

/*
 * Loads the addresses of a TCP or UDP packet over plain Ethernet. Returns false for other packets.
 */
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

/* Returns RULE_NONE or RULE_DROP on a cache hit, or RULE_DEFER if the slow path is needed. */
__global_func int flow_cache__fast_path(struct __sk_buff *skb, __u32 context, __u32 epoch,
					__u64 t0_ns)
{
	struct chaos_edge_counts *counts;
	struct chaos_addr src, dst;
	struct chaos_stats *totals;
	struct flow_cache_entry *entry;
	__u64 now_ns;

	if (!constants.use_flow_cache || skb->vlan_present || !addresses__load(skb, &src, &dst))
		return RULE_DEFER;
	entry = flow_cache__slot(&src, &dst, context);
	if (!entry || !flow_cache__matches(entry, &src, &dst, context, epoch) ||
	    entry->action == FLOW_CACHE_SLOW_PATH)
		return RULE_DEFER;
	totals = stats__get();
	if (!totals)
		return RULE_DEFER;
	if (entry->action == FLOW_CACHE_PASS) {
		totals->packets++;
		return RULE_NONE;
	}
	now_ns = bpf_ktime_get_ns();
	if (skb->gso_size || !run__has_started(now_ns, t0_ns) ||
	    !fault__window(entry->fault, now_ns - t0_ns))
		return RULE_DEFER;
	counts = edge__get(entry->fault, entry->from.endpoint & ~CHAOS_ENDPOINT_LOCAL,
			   entry->to.endpoint & ~CHAOS_ENDPOINT_LOCAL);
	if (!counts)
		return RULE_DEFER;
	totals->packets++;
	counts->matched++;
	counts->matched_bytes += skb->len;
	counts->dropped++;
	edge__hit(counts, now_ns);
	return RULE_DROP;
}

/*
 * Like meta__identify(), but checks the flow cache first. On a miss, returns the new entry for the
 * caller to complete with flow_cache__store(). Returns NULL if there is nothing to complete.
 */
static __always_inline struct flow_cache_entry *flow_cache__lookup(const struct chaos_hook *hook,
								   bool loopback, struct scratch *p,
								   __u32 context, __u32 epoch)
{
	const struct packet *pkt = &p->pkt;
	struct packet_meta *meta = &p->meta;
	struct flow_cache_entry *entry =
		pkt->version ? flow_cache__slot(&pkt->src, &pkt->dst, context) : NULL;

	if (entry && flow_cache__matches(entry, &pkt->src, &pkt->dst, context, epoch)) {
		meta->src = entry->from;
		meta->dst = entry->to;
		return NULL;
	}
	meta__identify(hook, loopback, p);
	if (!entry)
		return NULL;
	entry->src = pkt->src;
	entry->dst = pkt->dst;
	entry->context = context;
	entry->epoch = epoch;
	entry->from = meta->src;
	entry->to = meta->dst;
	entry->action = FLOW_CACHE_SLOW_PATH;
	return entry;
}

/* Returns whether @m matches all packets. */
static __always_inline bool match__is_all(const struct chaos_match *m)
{
	return !(m->proto | (m->flags & ~(CHAOS_MATCH_NEIGHBOUR | CHAOS_MATCH_PORTLESS)) |
		 m->tcp_mask | m->n_sport | m->n_dport | m->n_port | m->nth | m->first | m->ratio |
		 m->observe_only | m->part | m->after);
}

/* Caches the verdict if the rules of @pair treat all packets between these addresses alike. */
static __always_inline void flow_cache__store(struct flow_cache_entry *entry,
					      const struct chaos_pair *pair, bool exempts)
{
	const struct chaos_rule *rule;
	__u32 rule_id;

	if (!pair) {
		entry->action = FLOW_CACHE_PASS;
		return;
	}
	rule_id = pair->rule[0];
	rule = bpf_map_lookup_elem(&rules, &rule_id);
	if (!rule || rule->types != CHAOS_BIT_PARTITION || !match__is_all(&rule->match) ||
	    (exempts && (exempt__has_any_flow(&entry->src) || exempt__has_any_flow(&entry->dst))))
		return;
	entry->fault = rule->fault;
	entry->action = FLOW_CACHE_DROP;
}

#endif
