/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * http.h: which request a TCP connection carries, in cleartext HTTP/1.1. Hooks look at each packet
 * whose payload begins like a request. They keep in requests[] whether the request fits a rule.
 * This holds for all packets of the connection until the next request. A request that begins in the
 * middle of a packet is not seen. The headers of a request may continue in the next packets.
 *
 * HTTP/2, and so gRPC, is not supported: from the second request on, a connection may send a number
 * instead of the path.
 */
#ifndef HTTP_H
#define HTTP_H

#include "content.h"
#include "match.h"

enum {
	HTTP_METHOD_MAX = 16,
	/* What http__part() reads at a time. The verifier follows each step of its loop. */
	HTTP_PART = 64,
	HTTP_PARTS = 32, /* headers after these parts are not seen */
};

/*
 * Read the text of scratch[0] as "METHOD PATH", without the query string. text_label becomes the
 * start of the path, and text_len its end. Returns 0 if it is not a request.
 */
__checked_once int http__line(void)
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
	/* In a request to a proxy, the path begins with http:// */
	return p->text[*path & (CHAOS_PATTERN_MAX - 1)] == '/' ||
	       p->text[*path & (CHAOS_PATTERN_MAX - 1)] == 'h';
}

/*
 * At a hook: mark the packet in scratch[0] with PACKET_REQUEST if it may change the entry of its
 * connection in requests[]. If a request begins in it, text_len is not 0.
 */
__checked_once int http__look(struct __sk_buff *skb)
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
	if (!content__copy(skb, &p->pkt, 0, p->text, CHAOS_PATTERN_MAX) || !http__line())
		p->text_len = 0;
	return 0;
}

/*
 * Look for the rule's header in the part of the packet that begins at byte @at. text_label of
 * scratch[1] is the number of bytes of this header that were at the end of the previous part.
 * Returns an enum http_found.
 */
__checked_once int http__part(struct __sk_buff *skb, __u32 rule_id, __u32 at)
{
	const struct chaos_rule *rule = bpf_map_lookup_elem(&rules, &rule_id);
	struct scratch *p = scratch__get(0), *part = scratch__get(1);
	const struct chaos_http *h;
	volatile __u32 *n;
	__u32 i;

	if (!rule || !p || !part)
		return HTTP_NOT_THERE;
	if (!content__copy(skb, &p->pkt, at, part->text, HTTP_PART))
		return HTTP_GOES_ON;
	h = &rule->http;
	n = &part->text_label;
	for (i = 0; i < HTTP_PART; i++) {
		__u8 c = part->text[i];

		c |= small__bit(c);
		if (c == ' ' && *n == h->n_name)
			continue;
		if (c == '\r' && *n == 1)
			return HTTP_NOT_THERE; /* an empty line: the body follows */
		if (!c)
			break;
		if (c != h->header[*n & (CHAOS_HEADER_MAX - 1)]) {
			*n = c == '\n';
			continue;
		}
		*n += 1;
		if (*n == h->n_header)
			return HTTP_FITS;
	}
	return HTTP_NOT_YET;
}

/*
 * Look for the rule's header in the packet. @n: bytes of this header that were at the end of the
 * previous packet. Returns the new value for requests[].
 */
static __always_inline __u32 http__header(struct __sk_buff *skb, __u32 rule_id, __u32 n)
{
	struct scratch *part = scratch__get(1);
	__u32 i, found = HTTP_NOT_YET;

	if (!part)
		return HTTP_NOT_THERE;
	part->text_label = n;
	for (i = 0; i < HTTP_PARTS && found == HTTP_NOT_YET; i++)
		found = http__part(skb, rule_id, i * HTTP_PART);
	return found == HTTP_GOES_ON ? part->text_label : found;
}

/* Keep whether the request in scratch[0] fits the rule. */
__checked_once int http__keep_for(struct __sk_buff *skb, __u32 rule_id)
{
	const struct chaos_rule *rule = bpf_map_lookup_elem(&rules, &rule_id);
	struct scratch *p = scratch__get(0);
	__u32 *had, is = 0;
	__u64 key;

	if (!rule || !p || !(rule->match.flags & CHAOS_MATCH_HTTP))
		return 0;
	key = packet__connection(&p->pkt, rule->match.conn_seed);
	if (p->text_len) {
		if (!text__fits(rule_id, 0, rule->http.any_method ? p->text_label : 0) ||
		    (rule->http.ratio &&
		     rng__mix(key + p->pkt.seq * RNG_STEP) >> 32 >= rule->http.ratio))
			is = HTTP_NOT_THERE;
	} else if (p->pkt.tcp_flags & TCP_FLAG_SYN) {
		is = HTTP_NOT_THERE; /* an older connection may have had the same ports */
	} else {
		had = bpf_map_lookup_elem(&requests, &key);
		if (!had || *had == HTTP_FITS)
			return 0;
		is = *had;
	}
	if (is != HTTP_NOT_THERE)
		is = rule->http.n_header ? http__header(skb, rule_id, is) : HTTP_FITS;
	if (is == HTTP_FITS || is < HTTP_NOT_YET)
		bpf_map_update_elem(&requests, &key, &is, BPF_ANY);
	else
		bpf_map_delete_elem(&requests, &key);
	return 0;
}

/* Keep whether the request in scratch[0], if it is one, fits the rules of the pair. */
static __always_inline void http__keep(struct __sk_buff *skb, const struct chaos_pair *pair)
{
	struct scratch *p = scratch__get(0);
	__u32 i;

	if (!p || !(p->pkt.flags & PACKET_REQUEST))
		return;
	for (i = 0; i < CHAOS_RULES_PER_PAIR; i++) {
		if (i >= pair->n_rules)
			break;
		http__keep_for(skb, pair->rule[i]);
	}
}

#endif
