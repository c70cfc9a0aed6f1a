/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * dns.h: forges the response to a DNS query, or drops the query. CHAOS_MATCH_DNS selects the
 * queries (lib/content.h).
 *
 * Over TCP, the server's end of the connection is reset, and the client's end is closed after the
 * response.
 */
#ifndef FAULT_DNS_H
#define FAULT_DNS_H

#include "../lib/content.h"
#include "fault.h"
#include "reset.h"

enum {
	DNS_TYPE_A = 1,
	DNS_TYPE_AAAA = 28,
	DNS_TYPE_OPT = 41,
	DNS_CLASS_IN = 1,
	DNS_RD = 0x01,	  /* first byte of the flags: recursion is desired */
	DNS_QR = 0x80,	  /* first byte: the QR bit */
	DNS_RA = 0x80,	  /* second byte: recursion is available */
	DNS_CD = 0x10,	  /* second byte: checking is disabled */
	DNS_OPT_LEN = 11, /* without options */
	DNS_RR_LEN = 12,  /* of a record before its RDATA; its name is a compression pointer */
	DNS_RECORDS_MAX_LEN = DNS_RR_LEN + 16 + DNS_OPT_LEN,
};

static __always_inline bool dns__decide(struct fault_ctx *f)
{
	const struct chaos_dns *d = &f->rule->dns;

	if (d->answer == CHAOS_DNS_NONE)
		return false;
	if (d->answer == CHAOS_DNS_TIMEOUT)
		return true;
	if (d->answer == CHAOS_DNS_ADDR && f->pkt->dns_type != DNS_TYPE_A &&
	    f->pkt->dns_type != DNS_TYPE_AAAA)
		return false;
	fault__change(f, CHAOS_FAULT_DNS, f->rule_id);
	fault__hit(f, &f->counts->answered);
	return true;
}

/* Writes an A or AAAA record if the query is for the address's family. Returns its length, or 0. */
static __always_inline __u32 dns__record(__u8 *to, const struct chaos_dns *d, __u16 type)
{
	const bool v4 = !d->addr.w[0] && !d->addr.w[1] && d->addr.w[2] == bpf_htonl(0xffff);

	if (d->answer != CHAOS_DNS_ADDR || type != (v4 ? DNS_TYPE_A : DNS_TYPE_AAAA))
		return 0;
	to[0] = 0xc0; /* a pointer to the name in the question */
	to[1] = DNS_HEADER_LEN;
	to[3] = (__u8)type;
	to[5] = DNS_CLASS_IN;
	/* The TTL in bytes 6 to 9 stays 0, so that the response is not cached. */
	to[11] = v4 ? 4 : 16;
	__builtin_memcpy(to + DNS_RR_LEN, v4 ? &d->addr.w[3] : &d->addr.w[0], 4);
	if (v4)
		return DNS_RR_LEN + 4;
	__builtin_memcpy(to + DNS_RR_LEN + 4, &d->addr.w[1], 12);
	return DNS_RR_LEN + 16;
}

/*
 * If the query has an OPT record, the response must have one too (RFC 6891 6.1.1). It is written
 * without options such as cookies. Returns its length, or 0.
 */
static __always_inline __u32 dns__opt(struct __sk_buff *skb, __u32 at, __u8 *to)
{
	__u8 opt[DNS_OPT_LEN];

	if (bpf_skb_load_bytes(skb, at, opt, sizeof(opt)) || opt[0] || opt[1] ||
	    opt[2] != DNS_TYPE_OPT)
		return 0;
	opt[9] = 0;
	opt[10] = 0;
	__builtin_memcpy(to, opt, sizeof(opt));
	return sizeof(opt);
}

/*
 * Writes the response to the query at frame offset @from into the reply buffer of scratch[is_duplicate], at
 * offset @to. Returns the end of the response, or 0 if it does not fit.
 */
__global_func int dns__message(struct __sk_buff *skb, __u32 is_duplicate, __u32 to, __u32 from)
{
	struct scratch *p = scratch__get(is_duplicate & 1);
	const struct chaos_rule *rule;
	const struct chaos_dns *d;
	__u32 rule_id, prefix_len, record_len;
	__u64 n, end, at = to;
	__u8 *dns;

	if (!p)
		return 0;
	rule_id = p->out.value[CHAOS_FAULT_DNS];
	rule = bpf_map_lookup_elem(&rules, &rule_id);
	if (!rule)
		return 0;
	d = &rule->dns;
	prefix_len = packet__dns_at(&p->pkt);
	n = prefix_len + DNS_HEADER_LEN + p->text_len + DNS_QUESTION_END;
	/* The verifier needs a separate check of each bound, as in capture__packet(). */
	barrier_var(at);
	if (at > REPLY_MAX)
		return 0;
	end = at + n;
	barrier_var(end);
	if (end > REPLY_MAX - DNS_RECORDS_MAX_LEN)
		return 0;
	n--;
	barrier_var(n);
	if (n >= REPLY_SPARE || bpf_skb_load_bytes(skb, from, p->reply + at, (__u32)n + 1))
		return 0;
	dns = p->reply + at + prefix_len;
	dns[2] = DNS_QR | (dns[2] & DNS_RD);
	dns[3] = DNS_RA | (dns[3] & DNS_CD) | (__u8)d->code;
	record_len = dns__record(p->reply + end, d, p->reply[end - 3]);
	dns[7] = !!record_len;
	end += record_len;
	barrier_var(end);
	if (end > REPLY_MAX)
		return 0;
	record_len = dns__opt(skb, from + (__u32)n + 1, p->reply + end);
	dns[11] = !!record_len;
	end += record_len;
	if (prefix_len) {
		p->reply[at] = (__u8)((end - at - prefix_len) >> 8);
		p->reply[at + 1] = (__u8)(end - at - prefix_len);
	}
	return (int)end;
}

/* Replace the packet's transport header and payload by @len bytes of p->reply, and send it back. */
static __always_inline int dns__send(struct __sk_buff *skb, struct scratch *p, __u32 len, __u32 tag)
{
	const struct packet *pkt = &p->pkt;
	__u32 l3 = packet__link_len(pkt) + pkt->l3, ip_len = reply__ip_len(pkt);
	__u64 last = (__u64)len - 1;

	if (bpf_skb_change_tail(skb, l3 + ip_len + len, 0) ||
	    reply__write_ip(skb, pkt, l3, true, pkt->proto, len))
		return verdict__drop(CHAOS_EGRESS);
	barrier_var(last);
	if (last >= REPLY_MAX ||
	    bpf_skb_store_bytes(skb, l3 + ip_len, p->reply, (__u32)last + 1,
				BPF_F_RECOMPUTE_CSUM) ||
	    reply__swap_macs(skb))
		return verdict__drop(CHAOS_EGRESS);
	bpf_csum_level(skb, BPF_CSUM_LEVEL_RESET);
	return reply__send(skb, tag);
}

static __always_inline __u16 dns__checksum(struct scratch *p, __u32 len)
{
	__s64 sum = checksum__pseudo(&p->pkt, true, len, p->pkt.proto);

	/* Zeros after the reply do not change the sum. */
	return checksum__fold(bpf_csum_diff(NULL, 0, (__be32 *)p->reply, REPLY_MAX, sum));
}

/*
 * Responds to the queries in a TCP segment. Returns the length of the reply, or 0. The C library
 * sends the A and AAAA queries in one segment, and both then have the same length.
 */
static __always_inline __u32 dns__messages(struct __sk_buff *skb, const struct packet *pkt,
					   __u32 is_duplicate, __u32 from)
{
	__u32 payload = packet__payload_len(pkt);
	__u32 len = dns__message(skb, is_duplicate, TCP_HEADER_LEN, from);
	__be16 query_len;

	if (!len || bpf_skb_load_bytes(skb, from, &query_len, sizeof(query_len)) ||
	    payload != 2U * (DNS_LENGTH_LEN + bpf_ntohs(query_len)))
		return len;
	return dns__message(skb, is_duplicate, len, from + payload / 2) ?: len;
}

/* Resets the server's end of the connection, and prepares a response with FIN for the client. */
static __always_inline int dns__tcp(struct __sk_buff *skb, struct scratch *p, __u32 tag)
{
	struct tcphdr *th = (void *)p->reply, seg;

	if (bpf_skb_load_bytes(skb, packet__link_len(&p->pkt) + p->pkt.l4, &seg, sizeof(seg)) ||
	    reset__shorten(skb, &p->pkt) || reset__build(skb, &p->pkt, &seg, false))
		return -1;
	skb->tc_index = tag | CHAOS_DELAY_LINE_RELEASED;
	bpf_clone_redirect(skb, skb->ifindex, 0);
	th->source = seg.dest;
	th->dest = seg.source;
	th->seq = seg.ack_seq;
	th->ack_seq = bpf_htonl(p->pkt.seq + packet__payload_len(&p->pkt));
	th->doff = TCP_HEADER_LEN / 4;
	th->ack = 1;
	th->psh = 1;
	th->fin = 1;
	th->window = 0xffff;
	return 0;
}

/* Turns a DNS query into its response and returns the verdict. @tag is the packet's tc_index. */
__global_func int dns__reply(struct __sk_buff *skb, __u32 tag)
{
	const __u32 is_duplicate = tag & CHAOS_DELAY_LINE_COPY ? 1 : 0;
	struct scratch *p = scratch__get(is_duplicate);
	struct udphdr *udp;
	__u32 from, len;
	bool tcp;

	if (!p)
		return verdict__drop(CHAOS_EGRESS);
	tcp = p->pkt.proto == IPPROTO_TCP;
	from = packet__link_len(&p->pkt) + p->pkt.payload;
	__builtin_memset(p->reply, 0, REPLY_MAX);
	len = tcp ? dns__messages(skb, &p->pkt, is_duplicate, from)
		  : dns__message(skb, is_duplicate, sizeof(*udp), from);
	if (!len || (tcp ? dns__tcp(skb, p, tag) : reset__shorten(skb, &p->pkt)))
		return verdict__drop(CHAOS_EGRESS);
	if (tcp) {
		((struct tcphdr *)p->reply)->check = dns__checksum(p, len);
	} else {
		udp = (void *)p->reply;
		udp->source = bpf_htons(p->pkt.dport);
		udp->dest = bpf_htons(p->pkt.sport);
		udp->len = bpf_htons(len);
		udp->check = dns__checksum(p, len) ?: 0xffff;
	}
	return dns__send(skb, p, len, tag);
}

#endif
