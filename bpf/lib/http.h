/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * http.h: tracks the current request of a cleartext HTTP/1.1 connection. The hooks inspect each
 * packet whose payload starts like a request, and store in requests[] whether it matches a rule.
 * The result applies to all packets of the connection until the next request. A request that starts
 * in the middle of a packet is missed. Headers may continue in later packets.
 *
 * HTTP/2, and therefore gRPC, is not supported: from the second request on, HPACK may replace the
 * path with an index.
 */
#ifndef HTTP_H
#define HTTP_H

#include "content.h"
#include "match.h"

enum {
	HTTP_METHOD_MAX = 16,
	/* Bytes per call of http__scan_chunk(). The verifier walks every iteration of its loop. */
	HTTP_CHUNK_LEN = 64,
	HTTP_CHUNKS_MAX = 32, /* headers beyond this many chunks are ignored */
};

/*
 * Parses the text of scratch[0] as "METHOD PATH", without the query string. Sets text_label to the
 * start of the path and text_len to its end. Returns 0 if it is not a request.
 */
__global_func int http__parse_request_line(void)
{
	struct scratch *p = scratch__get(0);
	volatile __u32 *path;
	__u32 i;

	if (!p)
		return 0;
	path = &p->text_label;
	for (i = 0; i < HTTP_METHOD_MAX && p->text[i] != ' '; i++)
		if ((__u8)(p->text[i] - 'A') > 'Z' - 'A')
			return 0;
	if (!i || i == HTTP_METHOD_MAX)
		return 0;
	*path = i + 1;
	for (i = 0; i < CHAOS_PATTERN_MAX - HTTP_METHOD_MAX; i++) {
		__u8 c = p->text[(*path + i) & (CHAOS_PATTERN_MAX - 1)];

		if (c <= ' ' || c == '?')
			break;
	}
	p->text_len = *path + i;
	/* In a request to a proxy, the target starts with http:// */
	return p->text[*path & (CHAOS_PATTERN_MAX - 1)] == '/' ||
	       p->text[*path & (CHAOS_PATTERN_MAX - 1)] == 'h';
}

/*
 * At a hook, sets PACKET_REQUEST on the packet in scratch[0] if it may change its connection's
 * entry in requests[]. text_len is non-zero if a request starts in the packet.
 */
__global_func int http__classify(struct __sk_buff *skb)
{
	struct scratch *p = scratch__get(0);
	__u8 first;

	if (!p || !(p->pkt.flags & PACKET_TCP_FLAGS))
		return 0;
	p->text_len = 0;
	if (!(p->pkt.tcp_flags & TCP_FLAG_SYN) && !packet__payload_len(&p->pkt))
		return 0;
	p->pkt.flags |= PACKET_REQUEST;
	if (headers__load(skb, p->pkt.base, p->pkt.payload, &first, sizeof(first)) ||
	    (__u8)(first - 'A') > 'Z' - 'A')
		return 0;
	if (!content__copy(skb, &p->pkt, 0, p->text, CHAOS_PATTERN_MAX) ||
	    !http__parse_request_line())
		p->text_len = 0;
	return 0;
}

/*
 * Searches for the rule's header in the chunk that starts at payload offset @at. text_label of
 * scratch[1] is the number of header bytes that matched at the end of the previous chunk. Returns
 * an enum http_result.
 */
__global_func int http__scan_chunk(struct __sk_buff *skb, __u32 rule_id, __u32 at)
{
	const struct chaos_rule *rule = bpf_map_lookup_elem(&rules, &rule_id);
	struct scratch *p = scratch__get(0), *chunk = scratch__get(1);
	const struct chaos_http *h;
	volatile __u32 *n;
	__u32 i;

	if (!rule || !p || !chunk)
		return HTTP_NO_MATCH;
	if (!content__copy(skb, &p->pkt, at, chunk->text, HTTP_CHUNK_LEN))
		return HTTP_END_OF_PACKET;
	h = &rule->http;
	n = &chunk->text_label;
	for (i = 0; i < HTTP_CHUNK_LEN; i++) {
		__u8 c = chunk->text[i];

		c |= lowercase__bit(c);
		if (c == ' ' && *n == h->n_name)
			continue;
		if (c == '\r' && *n == 1)
			return HTTP_NO_MATCH; /* an empty line: the body follows */
		if (!c)
			break;
		if (c != h->header[*n & (CHAOS_HEADER_MAX - 1)]) {
			*n = c == '\n';
			continue;
		}
		*n += 1;
		if (*n == h->n_header)
			return HTTP_MATCH;
	}
	return HTTP_END_OF_CHUNK;
}

/*
 * Searches the packet for the rule's header, of which @n bytes matched at the end of the previous
 * packet. Returns the new value for requests[].
 */
static __always_inline __u32 http__header(struct __sk_buff *skb, __u32 rule_id, __u32 n)
{
	struct scratch *chunk = scratch__get(1);
	__u32 i, found = HTTP_END_OF_CHUNK;

	if (!chunk)
		return HTTP_NO_MATCH;
	chunk->text_label = n;
	for (i = 0; i < HTTP_CHUNKS_MAX && found == HTTP_END_OF_CHUNK; i++)
		found = http__scan_chunk(skb, rule_id, i * HTTP_CHUNK_LEN);
	return found == HTTP_END_OF_PACKET ? chunk->text_label : found;
}

/* Stores in requests[] whether the request in scratch[0] matches the rule. */
__global_func int http__update_rule(struct __sk_buff *skb, __u32 rule_id)
{
	const struct chaos_rule *rule = bpf_map_lookup_elem(&rules, &rule_id);
	struct scratch *p = scratch__get(0);
	__u32 *old, result = 0;
	__u64 key;

	if (!rule || !p || !(rule->match.flags & CHAOS_MATCH_HTTP))
		return 0;
	key = packet__connection(&p->pkt, rule->match.conn_seed);
	if (p->text_len) {
		if (!pattern__matches(rule_id, 0, rule->http.any_method ? p->text_label : 0) ||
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

/* Updates requests[] for all rules of the pair, if the packet in scratch[0] can affect it. */
static __always_inline void http__update(struct __sk_buff *skb, const struct chaos_pair *pair)
{
	struct scratch *p = scratch__get(0);
	__u32 i;

	if (!p || !(p->pkt.flags & PACKET_REQUEST))
		return;
	for (i = 0; i < CHAOS_RULES_PER_PAIR; i++) {
		if (i >= pair->n_rules)
			break;
		http__update_rule(skb, pair->rule[i]);
	}
}

#endif
