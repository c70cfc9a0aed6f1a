/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * http.h: parses the request line and the headers of cleartext HTTP/1.1. A request that starts in
 * the middle of a packet is missed. Headers may continue in later packets.
 *
 * HTTP/2, and therefore gRPC, is only recognized: from the second request on, HPACK may replace the
 * path with an index.
 */
#ifndef HTTP_H
#define HTTP_H

#include "content.h"

enum {
	HTTP_METHOD_MAX = 16,
	/* Bytes per call of http__scan_chunk(). The verifier walks every iteration of its loop. */
	HTTP_CHUNK_LEN = 64,
	HTTP_CHUNKS_MAX = 32, /* headers beyond this many chunks are ignored */
};

/*
 * Parses the text of scratch[0] as "METHOD PATH", without the query string. Sets text_pos to the
 * start of the path and text_len to its end. Returns 0 if it is not a request.
 */
__global_func int http__parse_request_line(void)
{
	struct scratch *p = scratch__get(0);
	volatile __u32 *path;
	__u32 i;

	if (!p)
		return 0;
	path = &p->text_pos;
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

/* RFC 9113 4.1, 6.2 */
enum {
	HTTP2_FRAME_HEADER_LEN = 9,
	HTTP2_HEADERS = 1,
	HTTP2_END_STREAM = 0x01,
	HTTP2_END_HEADERS = 0x04,
	HTTP2_PRIORITY = 0x20,
};

/*
 * Returns whether the HTTP2_FRAME_HEADER_LEN bytes at @start are the connection preface, or the
 * header of a short HEADERS frame on a stream that a client has opened.
 */
static __always_inline bool http__is_version_2(const __u8 *start)
{
	if (start[0])
		return start[0] == 'P' && start[1] == 'R' && start[2] == 'I' && start[4] == '*';
	return start[3] == HTTP2_HEADERS &&
	       (start[4] & ~(HTTP2_END_STREAM | HTTP2_PRIORITY)) == HTTP2_END_HEADERS &&
	       (start[8] & 1);
}

/* Returns whether the packet starts with the interim response that asks for a request's body. */
static __always_inline bool http__is_continue(struct __sk_buff *skb, const struct packet *pkt)
{
	__u8 s[sizeof("HTTP/1.1 100") - 1] = {};

	return packet__payload_len(pkt) >= sizeof(s) &&
	       !headers__load(skb, pkt->base, pkt->payload, s, sizeof(s)) && s[1] == 'T' &&
	       s[4] == '/' && s[9] == '1' && s[10] == '0' && s[11] == '0';
}

/*
 * Searches for the rule's header in the chunk that starts at payload offset @at. text_pos of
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
	n = &chunk->text_pos;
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
	chunk->text_pos = n;
	for (i = 0; i < HTTP_CHUNKS_MAX && found == HTTP_END_OF_CHUNK; i++)
		found = http__scan_chunk(skb, rule_id, i * HTTP_CHUNK_LEN);
	return found == HTTP_END_OF_PACKET ? chunk->text_pos : found;
}

#endif
