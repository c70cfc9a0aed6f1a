/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * chaos_abi.h: the map keys, map values and constants that the BPF programs share with user space.
 * Include vmlinux.h or linux/types.h before it. Every field has a fixed width and padding is
 * explicit, so both sides see the same layout; tests/bpf/test_abi.c checks that.
 *
 * README.md in this directory describes the packet path and the maps.
 *
 * Time: t0_ns is the CLOCK_MONOTONIC (bpf_ktime_get_ns) timestamp at which the run started. It is
 * negative, in two's complement, if the host booted after that. Windows are relative to it. No
 * fault applies while t0_ns is 0, so a single store arms or disarms all faults. The packet path
 * itself checks the end of each window, so faults end even if user space is stopped or dead.
 */
#ifndef CHAOS_ABI_H
#define CHAOS_ABI_H

#include "chaos_faults.h"

#define CHAOS_ABI_VERSION 7

enum chaos_direction {
	CHAOS_INGRESS = 0,
	CHAOS_EGRESS = 1,
};

enum {
	/* Maximum number of rules for packets from one group to another. It bounds a loop. */
	CHAOS_RULES_PER_PAIR = 15,
	/* Windows of one fault that can be programmed at once: the current and the next one. */
	CHAOS_WINDOWS = 2,
	/* Verdicts that can be in flight between the hooks and the delay line. */
	CHAOS_VERDICT_SLOTS = 1024,
	/* All addresses that the experiment does not name. */
	CHAOS_ENDPOINT_OTHER = 0,
	CHAOS_GROUP_OTHER = 0,
};

/* The group of sockets that are exempt from all faults. pairs[] has no entry for it. */
#define CHAOS_GROUP_EXEMPT 0xffffffffU

/* An address: IPv6, or IPv4 as ::ffff:a.b.c.d, in network byte order. */
struct chaos_addr {
	__u32 w[4];
};
_Static_assert(sizeof(struct chaos_addr) == 16, "ABI");

/* Key of the prefixes trie. prefixlen counts from the 128 bits of chaos_addr: IPv4 /24 is 120. */
struct chaos_prefix {
	__u32 prefixlen;
	struct chaos_addr addr;
};
_Static_assert(sizeof(struct chaos_prefix) == 20, "ABI");

/*
 * If the prefixes of a run have at most this many distinct lengths, they are stored in a hash map.
 * One lookup per length is faster than an LPM trie, regardless of the number of prefixes.
 */
enum { CHAOS_PREFIX_LENGTHS = 4 };

/* Load-time constants in .rodata. The verifier eliminates the code that a run does not need. */
struct chaos_constants {
	__u64 traffic_bin_ns;  /* 0: traffic is not recorded in bins */
	__u32 capture_snaplen; /* bytes of each packet, at most CHAOS_SNAPLEN_MAX; 0: no capture */
	__u32 have_prefixes;   /* 0: there are no prefixes, and none will be added */
	__u32 have_owners;     /* 0: no member is selected by socket */
	__u32 have_content;    /* CHAOS_MATCH_* of the rules that inspect the payload */
	__u32 fault_types;     /* CHAOS_BIT_* of all rules */
	__u32 have_triggers;   /* 0: no fault is triggered by a packet */
	/* 1: the verdict depends only on addresses and nothing is recorded (lib/flow_cache.h). */
	__u32 use_flow_cache;
	__u32 have_open_sockets; /* a socket's address can be a map key: Linux 5.12 */
	__u32 have_set_tstamp;	 /* the kernel has bpf_skb_set_tstamp(): Linux 5.18 */
	/* The prefix lengths, longest first. If the first is 0, prefixes[] is an LPM trie. */
	struct chaos_prefix prefix_masks[CHAOS_PREFIX_LENGTHS];
	__u32 have_pulses; /* 0: no fault has a chaos_windows.period_ns */
};
_Static_assert(sizeof(struct chaos_constants) == 128, "ABI");

/*
 * The identity of an address. Addresses that the same selectors match form one group, so each
 * address is in exactly one group even if selectors overlap. Rules are looked up by group_id.
 * endpoint is the address's name in reports, and the key of its counters.
 */
struct chaos_ident {
	__u32 group_id;
	__u32 endpoint;
};
_Static_assert(sizeof(struct chaos_ident) == 8, "ABI");

/* A bit of chaos_ident.endpoint in idents: the address is in a namespace with hooks of this run. */
#define CHAOS_ENDPOINT_LOCAL 0x80000000U

enum chaos_hook_flags {
	/*
	 * The namespace is a single endpoint and does not forward, so the local side of every
	 * packet is chaos_hook.ident and needs no lookup.
	 */
	CHAOS_HOOK_FIXED = 1 << 0,
	/*
	 * The receiver of multicast and broadcast packets that arrive here is chaos_hook.ident. The
	 * receiver of unicast packets depends on their address.
	 */
	CHAOS_HOOK_MULTICAST = 1 << 1,
	/* VLAN devices on top of this device have hooks of their own, for tagged frames. */
	CHAOS_HOOK_SKIP_TAGGED = 1 << 2,
	/* Count the endpoint's traffic into traffic[]. */
	CHAOS_HOOK_TRAFFIC = 1 << 3,
	/*
	 * Faults select processes here, so the local identity also depends on the socket's owner.
	 */
	CHAOS_HOOK_OWNERS = 1 << 4,
	/* A packet passes two hooks in this namespace: once encapsulated and once on its own. */
	CHAOS_HOOK_TUNNELS = 1 << 5,
	/* The namespace forwards, and has rules of its own (chaos_pair_key.scope). */
	CHAOS_HOOK_SCOPE = 1 << 6,
	/* A single endpoint that forwards: locally generated packets come from chaos_hook.ident. */
	CHAOS_HOOK_SENDER = 1 << 7,
	/*
	 * Frames for other MAC addresses are discarded after this hook. A bridge floods them, and they
	 * must neither count as hits nor get a reset in the name of their real receiver.
	 */
	CHAOS_HOOK_SKIP_OTHERHOST = 1 << 8,
};

/* Value of hooks: the per-device configuration. */
struct chaos_hook {
	struct chaos_ident ident;
	__u32 flags; /* enum chaos_hook_flags */
	__u32 netns; /* number of the namespace; part of the key of devices */
};
_Static_assert(sizeof(struct chaos_hook) == 16, "ABI");

/*
 * The programs are loaded once for all devices. Each device only gets a dispatcher of a few
 * instructions (user/inject/datapath/attach/dispatcher.h), which writes these values into skb->cb
 * and tail-calls the program.
 */
enum {
	CHAOS_CB_HOOK,	    /* index into hooks */
	CHAOS_CB_DIRECTION, /* enum chaos_direction, the index of the program */
};

/* control[0], mmapped by user space. */
struct chaos_control {
	__u64 t0_ns;	/* CLOCK_MONOTONIC timestamp of run time 0; 0: all faults are off */
	__u32 n_exempt; /* entries in the exempt map; 0 skips its lookups */
	/* The TAP device in the delay line's namespace, or 0 if the fq qdisc queues packets. */
	__u32 tap_ifindex;
	/*
	 * Changes when user space writes processes[], which invalidates owners cached in sockets[].
	 */
	__u32 owners_epoch;
	/* Entries of processes[] whose process has exited since user space reset this counter. */
	__u32 n_exited;
	__u16 has_marks;   /* 1: marks[] has entries; 0 skips its lookups */
	__u16 has_senders; /* likewise for senders[] */
	/*
	 * User space increments this after each change to hooks, idents, prefixes, pairs, rules or
	 * exempt, which invalidates the flow cache. It starts at 1.
	 */
	__u32 epoch;
	/*
	 * fq limits only the number of packets, and only for one peer. So the bytes on all peers are
	 * counted here, with CHAOS_PACKET_OVERHEAD for each packet, unless the limit is 0.
	 */
	__s64 queued_bytes, queued_bytes_max;
};
_Static_assert(sizeof(struct chaos_control) == 48, "ABI");

/* About what the kernel allocates for a packet in addition to its data. */
#define CHAOS_PACKET_OVERHEAD 1024

/*
 * Owners: when faults select processes, a packet's identity depends on the owner of its socket. An
 * owner is a set of processes that the experiment treats alike. Owners are numbered from 1; 0 means
 * none. In a run that records traffic, the processes of an endpoint that is in no fault have a
 * passive owner. It has no entry in owner_idents[], so the rules treat its sockets like those
 * without an owner, and it yields to any other owner.
 *
 * The sending socket is known only at egress, but a receiver's hook on the same host needs the
 * sender too. The packet therefore carries the sender's tgid in the low bits of skb->hash, with
 * tc_index set to CHAOS_SENDER. All runs write the same values, and each looks up the owner in its
 * own maps. The upper bits of the hash are preserved because the kernel uses them to select queues
 * and CPUs. On the delay line, the hash contains the owners of both sides instead, and the stamp
 * is restored afterwards (lib/sender.h).
 */
enum {
	CHAOS_OWNER_NONE = 0,
	CHAOS_OWNER_PASSIVE = 0x8000, /* a flag; the lower bits are the endpoint */
	CHAOS_OWNERS_MAX = 0xffff,
	CHAOS_SENDER = 0x5e4d, /* in tc_index; distinct from every value used on the delay line */
	CHAOS_SENDER_TGID = (1 << 22) - 1, /* PID_MAX_LIMIT */
	/* The packet was sent in this namespace, but has lost its socket on a delay line. */
	CHAOS_SENDER_ORPHANED = 1 << 22,
	/* The process is unknown, so the low bits are still those of the flow's hash. */
	CHAOS_SENDER_NO_TGID = 1 << 23,
};

/* Value of sockets, a BPF_MAP_TYPE_SK_STORAGE. An accepted socket inherits its listener's. */
struct chaos_socket {
	__u32 tgid; /* the process that has the socket open, in the initial PID namespace */
	/*
	 * The owner cached from processes[tgid] is valid while this equals
	 * chaos_control.owners_epoch. A writer that changes tgid resets it to 0.
	 */
	__u32 epoch;
	__u32 owner;
	__u32 pad;
	/*
	 * The last lookup in owner_idents[], packed so that one store writes it. Bits 0-15: epoch;
	 * 16-31: the group_id of the key; 32-47 and 48-63: group_id and endpoint of the result.
	 */
	__u64 cached_ident;
};
_Static_assert(sizeof(struct chaos_socket) == 24, "ABI");

/*
 * Value of open_sockets, keyed by the kernel address of a socket: the process that had the socket
 * open at the last scan of all open files.
 */
struct chaos_open_socket {
	__u64 inode; /* of the socket, because a new socket may reuse the address */
	__u32 tgid;
	__u32 owner;
};
_Static_assert(sizeof(struct chaos_open_socket) == 16, "ABI");

/*
 * Value of processes, keyed by tgid. The entry outlives the process, whose sockets may still send
 * queued data and FINs. A process that is no longer selected has owner 0 until it exits.
 */
#define CHAOS_PROCESS_EXITED 0xffffffffU
struct chaos_process {
	__u32 owner;
	__u32 inherited_owner; /* of its children, or CHAOS_PROCESS_EXITED */
	__u64 fork_ns;	       /* CLOCK_MONOTONIC; 0: user space wrote the entry */
};
_Static_assert(sizeof(struct chaos_process) == 16, "ABI");

/* Key of owner_idents: the identity of an owner's socket whose address is in group_id. */
struct chaos_owner_key {
	__u32 owner;
	__u32 group_id;
};
_Static_assert(sizeof(struct chaos_owner_key) == 8, "ABI");

/*
 * The run time interval [start, end) in which a fault is active; with end 0 it is inactive. A
 * writer stores end = 0, then start, then end, so that no packet sees the start of one window with
 * the end of another.
 */
struct chaos_window {
	__u64 start_ns;
	__u64 end_ns;
};

/* windows[fault], mmapped by user space. */
struct chaos_windows {
	struct chaos_window slot[CHAOS_WINDOWS];
	/*
	 * Unless period_ns is 0, slot[0] spans a whole schedule of pulses: the fault is active for
	 * the first on_ns of each period. Both are written before the slot, and do not change.
	 */
	__u64 period_ns;
	__u64 on_ns;
};
_Static_assert(sizeof(struct chaos_windows) == 48, "ABI");

/*
 * Key of pairs: the rules for packets from one group to another. A packet may pass both the
 * sender's and the receiver's hook. Each rule is installed at only one of them, so that no fault
 * acts twice.
 */
struct chaos_pair_key {
	__u32 src_group;
	__u32 dst_group;
	__u16 direction; /* enum chaos_direction */
	/* 0: shared by all namespaces. A forwarding namespace has its own: 1 + chaos_hook.netns. */
	__u16 scope;
};
_Static_assert(sizeof(struct chaos_pair_key) == 12, "ABI");

struct chaos_pair {
	__u32 n_rules;
	__u32 rule[CHAOS_RULES_PER_PAIR]; /* indices into rules[], in the order of the experiment */
};
_Static_assert(sizeof(struct chaos_pair) == 64, "ABI");

/* __sk_buff.tc_index of packets on the delay line, and on their way back from it. */
enum {
	/* Bits 0-13: the delay line port, an index into ports[]. */
	CHAOS_DELAY_LINE_PORT = (1 << 14) - 1,
	CHAOS_DELAY_LINE_COPY = 1 << 14, /* a duplicate, which is not duplicated again */
	/* The rules have been applied, and the packet has been queued. */
	CHAOS_DELAY_LINE_RELEASED = 1 << 15,
	/*
	 * Both bits: the packet is returning to the hook that redirected it. Because several runs
	 * may have hooks on one device, bits 0-13 then come from the ifindex of the delay veth. The
	 * originating hook resets tc_index to 0.
	 */
	CHAOS_DELAY_LINE_RETURNING = CHAOS_DELAY_LINE_RELEASED | CHAOS_DELAY_LINE_COPY,
	/* Both bits, on the delay line: a reply that was generated there. */
	CHAOS_DELAY_LINE_REPLY = CHAOS_DELAY_LINE_RETURNING,
	/*
	 * The packet has already been through the delay line, which it enters at most once per
	 * namespace. Bits 0-12 distinguish namespaces and runs (CHAOS_HOOK_TUNNELS).
	 */
	CHAOS_DELAY_LINE_PROCESSED = CHAOS_DELAY_LINE_RELEASED,
	/* With CHAOS_DELAY_LINE_PROCESSED, this stands for CHAOS_SENDER. */
	CHAOS_DELAY_LINE_STAMPED = 1 << 13,
};

/* skb->mark of replies on lo, for conntrack (user/inject/datapath/delay_line/loopback.h). */
enum { CHAOS_MARK_REPLY = 0x5e4d5e4d };

/* Key and value of devices: how a device's packets reach the delay line. */
struct chaos_device_key {
	__u32 netns; /* chaos_hook.netns */
	__u32 ifindex;
};

struct chaos_device {
	__u32 port;	    /* delay line port for ingress; the next one is for egress */
	__u32 port_sent;    /* likewise for locally generated packets (CHAOS_HOOK_SENDER) */
	__u32 port_verdict; /* likewise for packets that have a cached verdict */
	__u32 veth_ifindex; /* the delay veth, in the device's namespace */
	__u32 is_l3;	    /* 1: its packets have no Ethernet header */
	__u32 can_steer;    /* 1: the delay veth can hand a packet to another CPU */
};

/* Value of transit, by CPU (lib/in_transit.h). It has the size of a cache line. */
struct chaos_transit {
	__u64 changed_ns; /* when that CPU last changed the number of packets */
	__s32 packets; /* wire packets in transit through the delay line, other than in its queue */
	__u32 steering_hash; /* steers a packet to this CPU; its low 8 bits are 0. 0: none does */
	__u64 pad[6];
};
_Static_assert(sizeof(struct chaos_transit) == 64, "ABI");

enum { CHAOS_FLOW_CPUS = 256 }; /* slots of flow_cpus */

/*
 * Value of ports. As on a bridge, a port identifies where a packet entered the delay line: the hook
 * that redirected it, and to which it returns.
 */
struct chaos_port {
	struct chaos_hook hook;
	__u32 ifindex;	    /* of its device, in its namespace */
	__u32 direction;    /* enum chaos_direction */
	__u32 peer_ifindex; /* the delay veth's peer, in the delay line's namespace; 0: unused */
	__u32 loopback;	    /* 1: the device is the loopback device */
	__u32 has_verdict;  /* 1: the packet's verdict is in verdict_cache[] */
	/* Minimum observed transit time from the hook to the queue, written by BPF; 0: unknown. */
	__u32 transit_ns;
};
_Static_assert(sizeof(struct chaos_port) == 40, "ABI");

/* Combined with a fault number in chaos_rule_state_key.rule: its trigger's count over all edges. */
#define CHAOS_STATE_TRIGGER 0x80000000U

/* Key of rule_states: the state of one rule on one edge (struct rule_state in lib/maps.h). */
struct chaos_rule_state_key {
	__u32 rule;
	__u32 src_endpoint;
	__u32 dst_endpoint;
};
_Static_assert(sizeof(struct chaos_rule_state_key) == 12, "ABI");

/* Key of edges; the value is struct chaos_edge_counts. */
struct chaos_edge_key {
	__u32 fault;
	__u32 src_endpoint;
	__u32 dst_endpoint;
};
_Static_assert(sizeof(struct chaos_edge_key) == 12, "ABI");

/*
 * Value of traffic, per CPU: the traffic on an endpoint's own devices, excluding loopback, before
 * any fault is applied. GSO packets count as their segments.
 */
struct chaos_traffic {
	__u64 rx_packets;
	__u64 rx_bytes;
	__u64 tx_packets;
	__u64 tx_bytes;
	__u64 rx_syn; /* SYN without ACK */
	__u64 tx_syn;
	__u64 rx_rst;
	__u64 tx_rst;
	__u64 dropped; /* by our faults, in both directions */
};
_Static_assert(sizeof(struct chaos_traffic) == 72, "ABI");

/* Totals of all hooks, stats[0], per CPU. */
struct chaos_stats {
	__u64 packets;	       /* seen while armed */
	__u64 unparsed;	       /* could not be parsed, so no fault was applied */
	__u64 exempted;	       /* a rule matched, but the flow is exempt */
	__u64 map_full;	       /* not counted because edges[] or rule_states[] was full */
	__u64 redirect_failed; /* passed without a fault because the redirect to the delay line failed */
	__u64 stray;	       /* dropped on the delay line because it came from no hook of ours */
	__u64 lost;	       /* dropped because it could not be passed to the queue */
	__u64 delay_line_busy_ns; /* time in which packets were in transit through the delay line */
	__u64 sender_lost; /* another run's delay line took the socket, and no lookup found it */
};
_Static_assert(sizeof(struct chaos_stats) == 72, "ABI");

/*
 * Key of exempt: one side of a flow that no fault may affect, such as the user's SSH session, their
 * DNS server, or a probe's socket.
 *
 * Port 0 matches all ports of the address and packets without ports. Port and proto 0 match its ARP
 * and neighbour discovery. Port 0 with proto CHAOS_EXEMPT_MARKER marks an address that has or had
 * other entries.
 */
enum { CHAOS_EXEMPT_MARKER = 255 };

struct chaos_exempt_key {
	struct chaos_addr addr;
	__u16 port; /* host byte order */
	/* Of the other side, or 0 for any. A client's port is reused for other destinations. */
	__u16 peer_port;
	__u8 proto; /* IPPROTO_* */
	__u8 pad[3];
};
_Static_assert(sizeof(struct chaos_exempt_key) == 24, "ABI");

/*
 * Header of the frames that are passed to the TAP queue on kernels without fq
 * (user/inject/datapath/delay_line/tapq.h). If skb->vlan_tci has a VLAN tag, the TAP device inserts
 * it where it would be in a frame without this header: at byte 12, before pad.
 */
struct chaos_tap_hdr {
	__u64 due_ns; /* CLOCK_MONOTONIC */
	/* Index into ports[], plus CHAOS_DELAY_LINE_COPY for a reply. It is returned in a VLAN tag. */
	__u16 port;
	__u16 no_tag; /* 1: the tag at byte 12 is not the frame's own */
	__u32 pad;
};
_Static_assert(sizeof(struct chaos_tap_hdr) == 16, "ABI");

/* Included last because it needs struct chaos_addr. */
#include "rule_abi.h"

#endif
