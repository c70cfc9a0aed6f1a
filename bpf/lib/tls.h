/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * tls.h: reads the server name (SNI, RFC 6066) of a TLS ClientHello (RFC 8446 4.1.2). The name must
 * be in the packet in which the message starts.
 */
#ifndef TLS_H
#define TLS_H

#include "content.h"

enum {
	/* The content types of records range from change_cipher_spec to application_data. */
	TLS_TYPE_FIRST = 20,
	TLS_TYPE_HANDSHAKE = 22,
	TLS_TYPE_LAST = 23,
	TLS_MAJOR = 3,
	TLS_MINOR_MAX = 3, /* TLS 1.3 calls itself 1.2 in records */
	TLS_RECORD_HEADER_LEN = 5,
	TLS_CLIENT_HELLO = 1,
	/* The session ID follows the headers of record and message, the version and the random. */
	TLS_SESSION_ID_AT = TLS_RECORD_HEADER_LEN + 4 + 2 + 32,
	TLS_EXTENSIONS_MAX = 32, /* browsers send about 20, in random order */
	TLS_SERVER_NAME = 0,
	/* In its extension, the name's length follows that of the list and the name's type. */
	TLS_NAME_LEN_AT = 2 + 1,
};

struct tls_extension {
	__be16 type;
	__be16 len;
};

/* @start has the first bytes of the payload, in these two functions. */
static __always_inline bool tls__is_record(const __u8 *start)
{
	return start[0] >= TLS_TYPE_FIRST && start[0] <= TLS_TYPE_LAST && start[1] == TLS_MAJOR &&
	       start[2] <= TLS_MINOR_MAX;
}

static __always_inline bool tls__is_client_hello(const __u8 *start)
{
	return start[0] == TLS_TYPE_HANDSHAKE && start[TLS_RECORD_HEADER_LEN] == TLS_CLIENT_HELLO;
}

/* Returns the 16-bit number at payload offset @at of the packet in scratch[0], or -1. */
__global_func int tls__u16(struct __sk_buff *skb, __u32 at)
{
	struct scratch *p = scratch__get(0);
	__be16 value;

	if (!p || at + sizeof(value) > packet__payload_len(&p->pkt) ||
	    headers__load(skb, p->pkt.base, p->pkt.payload + at, &value, sizeof(value)))
		return -1;
	return bpf_ntohs(value);
}

/* Returns the payload offset of the data of the server name extension, or 0. */
__global_func int tls__find_server_name(struct __sk_buff *skb)
{
	__u32 at = TLS_SESSION_ID_AT, i;
	int type;

	/* If a length is beyond the packet, so is the first extension. */
	at += 1 + ((__u16)tls__u16(skb, at) >> 8); /* the session ID */
	at += 2 + (__u16)tls__u16(skb, at);	   /* the cipher suites */
	at += 1 + ((__u16)tls__u16(skb, at) >> 8); /* the compression methods */
	at += 2;				   /* the length of all extensions */
	for (i = 0; i < TLS_EXTENSIONS_MAX; i++) {
		type = tls__u16(skb, at);
		if (type < 0)
			break;
		if (type == TLS_SERVER_NAME)
			return at + sizeof(struct tls_extension);
		at += sizeof(struct tls_extension) +
		      (__u16)tls__u16(skb, at + offsetof(struct tls_extension, len));
	}
	return 0;
}

/* Copies the name of the ClientHello in scratch[0] to text and text_len, in lower case. */
__global_func int tls__read_server_name(struct __sk_buff *skb)
{
	struct scratch *p = scratch__get(0);
	__u32 at = tls__find_server_name(skb), len, i;

	if (!p || !at)
		return 0;
	at += TLS_NAME_LEN_AT;
	len = tls__u16(skb, at);
	if (content__copy(skb, &p->pkt, at + 2, p->text, CHAOS_PATTERN_MAX) < len)
		return 0;
	p->text_len = len;
	for (i = 0; i < CHAOS_PATTERN_MAX; i++)
		p->text[i] |= lowercase__bit(p->text[i]);
	return 0;
}

#endif
