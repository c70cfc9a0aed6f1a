/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * request.h: tracks the current request of a TCP connection, which is an HTTP request (http.h) or a
 * TLS ClientHello (tls.h). The hooks inspect each packet whose payload starts like one, and store
 * in requests[] whether it matches a rule. The result applies to all packets of the connection
 * until the next request.
 */
#ifndef REQUEST_H
#define REQUEST_H

#include "count.h"
#include "http.h"
#include "match.h"
#include "tls.h"

/* Copies the request line of the packet in scratch[0] to text and text_len, if it has one. */
__global_func int request__read_line(struct __sk_buff *skb)
{
	struct scratch *p = scratch__get(0);

	if (p && (!content__copy(skb, &p->pkt, 0, p->text, CHAOS_PATTERN_MAX) ||
		  !http__parse_request_line()))
		p->text_len = 0;
	return 0;
}

/*
 * At a hook, sets PACKET_REQUEST on the packet in scratch[0] if it may change its connection's
 * entry in requests[]. text_len is non-zero if a request starts in the packet.
 */
__global_func int request__classify(struct __sk_buff *skb)
{
	struct scratch *p = scratch__get(0);
	__u8 start[HTTP2_FRAME_HEADER_LEN] = {};
	__u32 len;

	if (!p || !(p->pkt.flags & PACKET_TCP_FLAGS))
		return 0;
	p->text_len = 0;
	len = packet__payload_len(&p->pkt);
	if (!(p->pkt.tcp_flags & TCP_FLAG_SYN) && !len)
		return 0;
	p->pkt.flags |= PACKET_REQUEST;
	if (len < sizeof(start))
		return request__read_line(skb);
	if (headers__load(skb, p->pkt.base, p->pkt.payload, start, sizeof(start)))
		return 0;
	if (tls__is_record(start)) {
		p->pkt.flags |= PACKET_TLS;
		return tls__is_client_hello(start) ? tls__read_server_name(skb) : 0;
	}
	if (http__is_version_2(start))
		p->pkt.flags |= PACKET_HTTP2;
	else if (start[0] == 'H' && http__is_continue(skb, &p->pkt))
		p->pkt.flags |= PACKET_CONTINUE;
	else if (start[0] >= 'A' && start[0] <= 'Z')
		request__read_line(skb);
	return 0;
}

/* Stores in requests[] whether the request in scratch[0] matches the rule. */
__global_func int request__update_rule(struct __sk_buff *skb, __u32 rule_id)
{
	const struct chaos_rule *rule = bpf_map_lookup_elem(&rules, &rule_id);
	struct scratch *p = scratch__get(0);
	__u32 *old, result = 0;
	__u64 key;

	if (!rule || !p || !(rule->match.flags & CHAOS_MATCH_REQUEST))
		return 0;
	key = packet__connection(&p->pkt, rule->match.conn_seed);
	if (p->text_len && !(p->pkt.flags & PACKET_TLS) == !rule->http.server_name) {
		if (!pattern__matches(rule_id, 0, rule->http.any_method ? p->text_pos : 0) ||
		    (rule->http.ratio &&
		     rng__mix(key + p->pkt.seq * RNG_STEP) >> 32 >= rule->http.ratio))
			result = HTTP_NO_MATCH;
	} else if (p->pkt.tcp_flags & TCP_FLAG_SYN) {
		result = HTTP_NO_MATCH; /* an older connection may have had the same ports */
	} else {
		old = bpf_map_lookup_elem(&requests, &key);
		if (!old || *old == HTTP_MATCH)
			return 0;
		result = *old;
	}
	if (result != HTTP_NO_MATCH)
		result = rule->http.n_header ? http__header(skb, rule_id, result) : HTTP_MATCH;
	if (result == HTTP_MATCH || result < HTTP_END_OF_CHUNK)
		bpf_map_update_elem(&requests, &key, &result, BPF_ANY);
	else
		bpf_map_delete_elem(&requests, &key);
	return 0;
}

/* Counts the TLS or HTTP/2 packet in scratch[0] if the rule looks for HTTP/1.1 on its ports. */
__global_func int request__count_unreadable(__u32 rule_id, __u64 run_ns)
{
	const struct chaos_rule *rule = bpf_map_lookup_elem(&rules, &rule_id);
	struct scratch *p = scratch__get(0);
	struct chaos_edge_counts *counts;

	if (!rule || !p || !(rule->match.flags & CHAOS_MATCH_REQUEST) || rule->http.server_name ||
	    rule->match.observe_only || !fault__window(rule->fault, run_ns) ||
	    !match__ports(&rule->match, &p->pkt))
		return 0;
	counts = edge__get(rule->fault, p->meta.src.endpoint, p->meta.dst.endpoint);
	if (counts && (p->pkt.flags & PACKET_TLS))
		counts->tls++;
	else if (counts)
		counts->http2++;
	return 0;
}

/* Updates requests[] for all rules of the pair, if the packet in scratch[0] can affect it. */
static __always_inline void request__update(struct __sk_buff *skb, const struct chaos_pair *pair,
					    __u64 run_ns)
{
	struct scratch *p = scratch__get(0);
	__u32 i;

	if (!p || !(p->pkt.flags & PACKET_REQUEST))
		return;
	for (i = 0; i < CHAOS_RULES_PER_PAIR; i++) {
		if (i >= pair->n_rules)
			break;
		request__update_rule(skb, pair->rule[i]);
		if (p->pkt.flags & (PACKET_TLS | PACKET_HTTP2))
			request__count_unreadable(pair->rule[i], run_ns);
	}
}

#endif
