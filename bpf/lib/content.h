/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * content.h: parses the name in a DNS query, if a rule needs it. request.h does the same for HTTP
 * and TLS.
 */
#ifndef CONTENT_H
#define CONTENT_H

#include "exempt.h"
#include "maps.h"
#include "parse.h"

enum {
	DNS_HEADER_LEN = 12,
	DNS_QUESTION_END = 5,	/* after the name: its last, empty label, the type and the class */
	DNS_LABEL_MAX = 63,	/* larger values are compression pointers, which queries lack */
	DNS_QR_OPCODE = 0xf800, /* the QR and opcode bits, which are 0 in a standard query */
	DNS_LENGTH_LEN = 2,	/* the length prefix of a message over TCP */
};

struct dns_header {
	__be16 id;
	__be16 flags;
	__be16 questions;
	__be16 answers;
	__be16 authorities;
	__be16 additionals;
};

/* Returns the offset of the DNS message in the payload. */
static __always_inline __u32 packet__dns_at(const struct packet *pkt)
{
	return pkt->proto == IPPROTO_TCP ? DNS_LENGTH_LEN : 0;
}

/*
 * Returns true for a DNS query with one question. It checks the payload rather than the port,
 * because a container's resolver is often behind NAT and has a different port here.
 */
static __always_inline bool packet__is_dns(struct __sk_buff *skb, const struct packet *pkt)
{
	__u32 at = packet__dns_at(pkt), len = packet__payload_len(pkt);
	struct dns_header dns;

	if ((pkt->proto != IPPROTO_UDP && pkt->proto != IPPROTO_TCP) ||
	    (pkt->flags & (PACKET_NONFIRST_FRAGMENT | PACKET_MULTICAST)) ||
	    len < at + sizeof(dns) + DNS_QUESTION_END)
		return false;
	if (headers__load(skb, pkt->base, pkt->payload + at, &dns, sizeof(dns)))
		return false;
	return !(dns.flags & bpf_htons(DNS_QR_OPCODE)) && dns.questions == bpf_htons(1) &&
	       !dns.answers && !dns.authorities;
}

/* At a hook: mark the packet in scratch[0] with PACKET_DNS if it is a DNS query. */
__global_func int content__classify(struct __sk_buff *skb)
{
	struct scratch *p = scratch__get(0);

	if (p && packet__is_dns(skb, &p->pkt))
		p->pkt.flags |= PACKET_DNS;
	return 0;
}

/*
 * Returns the bit that converts an upper-case letter to lower case, or 0 for other characters. It
 * is branch-free because a branch in a loop of 256 iterations would double the verifier's work.
 */
static __always_inline __u8 lowercase__bit(__u32 c)
{
	return (~((c - 'A') | ('Z' - c)) >> 31) << 5;
}

/*
 * Converts the labels of the query name in place to lower-case dotted form, ".www.example.org".
 * Returns its length, or 0 if it is not a valid name. The end of the current label is stored in the
 * map so that the verifier does not explore each possible value.
 */
__global_func int content__dns_name(__u32 is_duplicate)
{
	struct scratch *p = scratch__get(is_duplicate & 1);
	volatile __u32 *label;
	__u32 i;

	if (!p)
		return 0;
	label = &p->text_pos;
	*label = 0;
	for (i = 0; i < CHAOS_PATTERN_MAX; i++) {
		__u8 c = p->text[i];

		if (i != *label) {
			p->text[i] = c | lowercase__bit(c);
			continue;
		}
		if (!c)
			return i;
		if (c > DNS_LABEL_MAX)
			return 0;
		*label = i + 1 + c;
		p->text[i] = '.';
	}
	return 0;
}

/* The type follows the empty label that ends the name. */
static __always_inline __u16 content__dns_type(const struct scratch *p)
{
	__u32 at = p->text_len + 1;

	return (__u16)(p->text[at & (CHAOS_PATTERN_MAX - 1)] << 8 |
		       p->text[(at + 1) & (CHAOS_PATTERN_MAX - 1)]);
}

/*
 * Copy the payload from byte @at on to @text, at most @max bytes (a constant). The rest of @text is
 * filled with zeros. Returns how many bytes were copied, or 0.
 */
static __always_inline __u32 content__copy(struct __sk_buff *skb, const struct packet *pkt,
					   __u32 at, __u8 text[CHAOS_PATTERN_MAX], const __u32 max)
{
	__u32 len = packet__payload_len(pkt);
	__u64 last;

	if (len <= at)
		return 0;
	len -= at;
	if (len > max)
		len = max;
	__builtin_memset(text, 0, max);
	/* The verifier needs this form, as in capture__packet(). */
	last = (__u64)len - 1;
	barrier_var(last);
	if (last >= max)
		return 0;
	if (headers__load(skb, pkt->base, pkt->payload + at, text, (__u32)last + 1))
		return 0;
	return len;
}

/* If the packet in scratch[is_duplicate] is a DNS query, parses its name into text and text_len. */
__global_func int content__read(struct __sk_buff *skb, __u32 is_duplicate)
{
	struct scratch *p = scratch__get(is_duplicate & 1);
	__u32 len;

	if (!p || !packet__is_dns(skb, &p->pkt))
		return 0;
	len = content__copy(skb, &p->pkt, packet__dns_at(&p->pkt) + DNS_HEADER_LEN, p->text,
			    CHAOS_PATTERN_MAX);
	if (!len)
		return 0;
	p->text_len = content__dns_name(is_duplicate);
	if (!p->text_len || p->text_len + DNS_QUESTION_END > len) {
		p->text_len = 0;
		return 0;
	}
	p->pkt.dns_type = content__dns_type(p);
	p->pkt.flags |= PACKET_DNS;
	return 0;
}

/* Returns whether text[from ... text_len - 1] of scratch[is_duplicate] matches the rule's pattern. */
__global_func int pattern__matches(__u32 rule_id, __u32 is_duplicate, __u32 from)
{
	const struct chaos_rule *rule = bpf_map_lookup_elem(&rules, &rule_id);
	struct scratch *p = scratch__get(is_duplicate & 1);
	const volatile struct chaos_pattern *t;
	__u32 i, len, n;

	if (!rule || !p || p->text_len < from)
		return 0;
	t = &rule->text;
	len = p->text_len - from;
	n = t->prefix_len + t->suffix_len;
	/* A DNS name ends with the dot of the root, so `a.b.*` matches a.b too. */
	if (len + 1 == n && !t->exact && !t->suffix_len && (rule->match.flags & CHAOS_MATCH_DNS))
		p->text[len++ & (CHAOS_PATTERN_MAX - 1)] = '.';
	if (len < n || (t->exact && len != n))
		return 0;
	/*
	 * prefix_len and suffix_len are reloaded in each iteration. Otherwise the verifier would track the
	 * result of each comparison and explore too many paths.
	 */
	for (i = 0; i < CHAOS_PATTERN_MAX; i++) {
		__u32 at = from + i;

		if (i >= (__u32)t->prefix_len + t->suffix_len)
			break;
		if (i >= t->prefix_len)
			at += len - n;
		if (p->text[at & (CHAOS_PATTERN_MAX - 1)] != t->text[i])
			return 0;
	}
	return 1;
}

/*
 * Returns whether the rule may be applied to the packet in scratch[is_duplicate]. Only rules that match on
 * DNS queries apply to an exempt DNS query.
 */
__global_func int content__matches(__u32 rule_id, __u32 is_duplicate)
{
	const struct chaos_rule *rule = bpf_map_lookup_elem(&rules, &rule_id);
	struct scratch *p = scratch__get(is_duplicate & 1);

	if (!rule || !p)
		return 0;
	if (!(rule->match.flags & CHAOS_MATCH_DNS))
		return !(p->pkt.flags & PACKET_DNS) || !packet__exempt(&p->pkt);
	return pattern__matches(rule_id, is_duplicate, 0);
}

#endif
