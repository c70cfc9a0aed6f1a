/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * maps.h: declares the maps of chaos_maps.h and the load-time constants. Every object file declares
 * all of them. The programs of a run share one set, so one update takes effect in all namespaces.
 */
#ifndef MAPS_H
#define MAPS_H

#include "../capture_abi.h"
#include "../chaos_maps.h"
#include "../record_abi.h"
#include "packet.h"

/* The state of one rule on one edge, shared by all CPUs and namespaces. */
struct rule_state {
	struct bpf_spin_lock lock; /* atomic operations that return a value need Linux 5.12 */
	__u32 markov_state;	   /* loss: state of the Markov model */
	/* Number of packets that the rule was applied to. */
	__u64 ordinal;
	__u64 window_ns; /* start of the window that the next three counters belong to */
	__u32 matched;
	__u32 lost;    /* by loss.first */
	__u32 delayed; /* since the last reordered packet */
	__u32 drawn;   /* CHAOS_BIT_* of the faults whose previous outcome is in last */
	__u32 last;    /* CHAOS_BIT_* of the faults that hit the previous packet */
	__s32 z;       /* delay: the last correlated draw, in 1/8192 standard deviations */
	__u64 due_ns;  /* delay: of the last packet */
	__u64 free_ns; /* rate: when the emulated link becomes idle */
};

/* One direction of a TCP connection, for rules with match.after. */
struct stream {
	__u64 bytes; /* sent so far, including the last packet */
	__u32 start; /* sequence number of the first byte */
	__u32 pad;
};

/* The current position in a flow, for rules that use random numbers (stream_offset.h). */
struct flow_position {
	__u64 base;  /* stream offset of its first packet */
	__u64 count; /* packets numbered so far, see OFFSET_NUMBERED */
	__u64 sent; /* TCP: the length of the stream so far, which unlike a sequence number never wraps */
	__u32 start;		/* TCP: the initial sequence number */
	__u32 gap_seq, gap_len; /* TCP: the last bytes that later ones have overtaken */
};

/*
 * Value of requests. A smaller value means that the headers continue in the next packet, and is the
 * number of bytes of the rule's header that matched at the end of the last one.
 */
enum http_result {
	HTTP_END_OF_CHUNK = CHAOS_HEADER_MAX,
	HTTP_END_OF_PACKET,
	HTTP_NO_MATCH,
	HTTP_MATCH,
};

enum flow_cache_action {
	FLOW_CACHE_SLOW_PATH, /* the rules must be evaluated for each packet */
	FLOW_CACHE_PASS,      /* there is no rule */
	FLOW_CACHE_DROP,      /* the first rule is a partition for all packets */
};

/* The cached result for one pair of addresses (flow_cache.h). */
struct flow_cache_entry {
	struct chaos_addr src, dst;
	__u32 context; /* flow_cache__context() */
	__u32 epoch;   /* chaos_control.epoch, read before the lookups */
	struct chaos_ident from, to;
	__u32 action; /* enum flow_cache_action */
	__u32 fault;  /* with FLOW_CACHE_DROP: the partition */
};

enum { FLOW_CACHE_BITS = 8 };

struct flow_cache_slots {
	struct flow_cache_entry v[1 << FLOW_CACHE_BITS];
};

/* The sender of a recent ARP or neighbour discovery packet (neighbour.h). */
struct neighbour_key {
	struct chaos_addr addr;
	__u8 mac[6], pad[2];
};

struct neighbour {
	__u64 sent_ns;
	struct chaos_ident ident;
};

/* A read that a client has sent (record_reads.h). */
struct pending_read {
	__u32 seq;		   /* of its packet */
	__u32 identical, same_url; /* its slots in read_counts, or CHAOS_READ_SLOTS */
	__u32 started_before;	   /* read_count.started of @same_url */
	__u32 series;
};

/* The reads with one hash. */
struct read_count {
	__s32 in_flight;
	__u32 started;
};

/* This is a separate map because a spin lock cannot be in an mmapable one. */
struct series_lock {
	struct bpf_spin_lock lock;
};

#define X(name, map_type, flags, entries, key_type, value_type) \
	struct {                                                \
		__uint(type, BPF_MAP_TYPE_##map_type);          \
		__uint(map_flags, flags);                       \
		__uint(max_entries, entries);                   \
		__type(key, key_type);                          \
		__type(value, value_type);                      \
	} name SEC(".maps");
CHAOS_MAPS(X)
#undef X

/* A ring buffer has no key, so it is not in the list. User space sets its size for a capture. */
struct {
	__uint(type, BPF_MAP_TYPE_RINGBUF);
	__uint(max_entries, 4096);
} captured SEC(".maps");

/* User space sets these before loading the programs. The defaults enable nearly everything. */
const volatile struct chaos_constants constants = {
	.have_prefixes = 1,
	.have_owners = 1,
	.have_content = CHAOS_MATCH_DNS | CHAOS_MATCH_REQUEST,
	.fault_types = ~0U,
	.have_triggers = 1,
	.have_pulses = 1,
};

/* Returns whether the run has a fault of one of these types. If not, their code is not verified. */
static __always_inline bool run__has_faults(__u32 types)
{
	return constants.fault_types & types;
}

static __always_inline struct chaos_control *control__get(void)
{
	__u32 key = 0;

	return bpf_map_lookup_elem(&control, &key);
}

static __always_inline struct scratch *scratch__get(__u32 key)
{
	return bpf_map_lookup_elem(&scratch, &key);
}

#endif
