/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * stream_offset.h: the offset of a packet in its flow. Random numbers are derived from it, so the
 * same seed hits the same packets regardless of other traffic. The offset of a TCP segment is that
 * of its first byte in the stream. Other packets are numbered consecutively.
 *
 * A flow is one direction of a connection. The client's port differs between runs, so a flow is
 * identified as the Nth one between its endpoints on this service port.
 */
#ifndef STREAM_OFFSET_H
#define STREAM_OFFSET_H

#include "maps.h"
#include "rng.h"

/*
 * Numbered packets come after all byte offsets. They are packets without data, and retransmissions,
 * each of which needs a new random number.
 */
#define OFFSET_NUMBERED (1ULL << 47)
/* Added to the offset of a packet for its duplicate. */
#define OFFSET_COPY (1ULL << 48)

/*
 * A retransmission is at most this far behind. A flow is not followed while its faults are off, so
 * after a gap of gigabytes, new data may seem to be behind too.
 */
#define RETRANSMIT_BYTES_MAX (1U << 28)
#define IN_TRANSIT_BYTES_MAX (1U << 26)

/* Gets the number of bytes before @seq in the stream. Returns false for a retransmission. */
static __always_inline bool position__locate(const struct flow_position *pos, __u32 seq, __u64 *ret)
{
	const __u64 sent = pos->sent;
	const __u32 next = pos->start + (__u32)sent;

	if (next - seq - 1 >= RETRANSMIT_BYTES_MAX) {
		*ret = sent + (__u32)(seq - next);
		return true;
	}
	*ret = sent - (__u32)(next - seq);
	return seq - pos->gap_seq < pos->gap_len;
}

/*
 * Notes the @len new bytes at @seq, which follow @before others. With @behind, earlier segments may
 * still be in transit through the delay line, and must not seem to be retransmitted there.
 */
static __always_inline void position__advance(struct flow_position *pos, __u32 seq, __u32 len,
					      __u64 before, bool behind)
{
	const __u64 sent = pos->sent;

	if (before < sent) {
		const __u32 filled = seq + len - pos->gap_seq;

		pos->gap_len = filled < pos->gap_len ? pos->gap_len - filled : 0;
		pos->gap_seq = seq + len;
	} else if (behind) {
		if (before > sent + IN_TRANSIT_BYTES_MAX)
			pos->sent = before - IN_TRANSIT_BYTES_MAX;
	} else {
		if (before > sent) {
			pos->gap_len = before - sent;
			pos->gap_seq = seq - pos->gap_len;
		}
		pos->sent = before + len;
	}
}

/* A handshake shows which port is that of the service. Otherwise it is taken to be the lower one. */
static __always_inline __u16 packet__service_port(const struct packet *pkt)
{
	if ((pkt->flags & PACKET_TCP_FLAGS) && (pkt->tcp_flags & TCP_FLAG_SYN))
		return pkt->tcp_flags & TCP_FLAG_ACK ? pkt->sport : pkt->dport;
	return pkt->sport < pkt->dport ? pkt->sport : pkt->dport;
}

static __always_inline __u64 position__key(const struct packet *pkt)
{
	const struct chaos_addr *a = &pkt->src, *b = &pkt->dst;
	__u64 ports = (__u64)pkt->proto << 32 | (__u32)pkt->sport << 16 | pkt->dport;
	__u64 high = ((__u64)a->w[0] << 32 | a->w[1]) * RNG_STEP + ((__u64)b->w[0] << 32 | b->w[1]);

	return rng__mix(rng__mix(((__u64)a->w[2] << 32 | a->w[3]) + ports * RNG_STEP) +
			((__u64)b->w[2] << 32 | b->w[3]) + high * RNG_STEP);
}

/*
 * Derives a new flow's base offset from the number of earlier flows between these endpoints on this
 * service port.
 */
static __always_inline __u64 position__base(const struct packet *pkt,
					    const struct packet_meta *meta)
{
	__u64 service = (__u32)pkt->proto << 16 | packet__service_port(pkt);
	__u64 key = rng__at(service, meta->src.endpoint, meta->dst.endpoint, 0), number = 0;
	struct flow_position *flow_counter = bpf_map_lookup_elem(&flow_positions, &key),
			     first = {.count = 1};

	if (flow_counter) {
		number = flow_counter->count;
		__sync_fetch_and_add(&flow_counter->count, 1);
	} else {
		bpf_map_update_elem(&flow_positions, &key, &first, BPF_ANY);
	}
	return rng__mix(service + number * RNG_STEP);
}

/*
 * Gets the offset that packet__set_offset() would give a TCP packet with new data, without
 * advancing its flow. Returns false for other packets, and for the first one of a flow.
 */
static __always_inline bool packet__peek_offset(const struct packet *pkt, __u64 *ret)
{
	const struct flow_position *pos;
	__u64 key;

	if (!(pkt->flags & PACKET_TCP_FLAGS) || (pkt->tcp_flags & TCP_FLAG_SYN) ||
	    !packet__payload_len(pkt))
		return false;
	key = position__key(pkt);
	pos = bpf_map_lookup_elem(&flow_positions, &key);
	if (!pos || !position__locate(pos, pkt->seq, ret))
		return false;
	*ret += pos->base;
	return true;
}

/* Sets meta.offset of scratch[0]. Must be called once per packet. */
__global_func int packet__set_offset(void)
{
	struct scratch *p = scratch__get(0);
	struct flow_position *pos, new = {};
	const struct packet *pkt;
	__u64 key, before;
	__u32 len = 0;

	if (!p)
		return 0;
	pkt = &p->pkt;
	key = position__key(pkt);
	pos = bpf_map_lookup_elem(&flow_positions, &key);
	if (pkt->flags & PACKET_TCP_FLAGS)
		len = packet__payload_len(pkt) + !!(pkt->tcp_flags & (TCP_FLAG_SYN | TCP_FLAG_FIN));
	if (!pos || ((pkt->tcp_flags & TCP_FLAG_SYN) && pkt->seq != pos->start)) {
		new.base = position__base(pkt, &p->meta);
		new.start = pkt->seq;
		bpf_map_update_elem(&flow_positions, &key, &new, BPF_ANY);
		pos = bpf_map_lookup_elem(&flow_positions, &key);
		if (!pos)
			return 0;
	}
	if (len && position__locate(pos, pkt->seq, &before)) {
		position__advance(pos, pkt->seq, len, before, p->behind);
		p->meta.offset = pos->base + before;
		return 0;
	}
	p->meta.offset = pos->base + OFFSET_NUMBERED + pos->count;
	__sync_fetch_and_add(&pos->count, 1);
	return 0;
}

#endif
