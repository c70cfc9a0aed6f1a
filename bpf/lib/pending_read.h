/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* pending_read.h: the counters of the reads in flight (record_reads.h). */
#ifndef PENDING_READ_H
#define PENDING_READ_H

#include "connection.h"
#include "record_series.h"

enum tcp_state {
	STATE_ESTABLISHED = 1,
	STATE_SYN_SENT = 2,
	STATE_SYN_RECV = 3,
	STATE_FIN_WAIT1 = 4,
	STATE_CLOSE = 7,
	STATE_CLOSE_WAIT = 8,
	STATE_LAST_ACK = 9,
	STATE_LISTEN = 10,
	STATE_CLOSING = 11,
};

/* Adds @n to the reads in flight in @slot. Returns their number, or 0 without a slot. */
static __always_inline __u32 read__count(__u32 slot, __s32 n)
{
	struct read_count *count = bpf_map_lookup_elem(&read_counts, &slot);

	if (!count)
		return 0;
	if (n > 0)
		record__add(count->started, 1);
	record__add(count->in_flight, n);
	n = *(volatile __s32 *)&count->in_flight;
	return n > 0 ? (__u32)n : 0;
}

static __always_inline __u32 reads__started(__u32 slot)
{
	const struct read_count *count = bpf_map_lookup_elem(&read_counts, &slot);

	return count ? count->started : 0;
}

static __always_inline void read__end(__u64 key, const struct pending_read *entry)
{
	const __u32 identical = entry->identical, same_url = entry->same_url;

	/* More of the response may come, also after the client has shut down its side. */
	if (same_url != CHAOS_READ_SLOTS)
		bpf_map_update_elem(&ended_reads, &key, entry, BPF_ANY);
	/* The response and a FIN may be on two CPUs, of which only one deletes the entry. */
	if (bpf_map_delete_elem(&pending_reads, &key))
		return;
	read__count(identical, -1);
	read__count(same_url, -1);
}

#endif
