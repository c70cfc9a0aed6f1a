/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * chaos_abi.h: the types that the BPF programs and user space share: values of maps, keys,
 * constants. Include vmlinux.h or linux/types.h before it. Every field has a fixed width and
 * padding is named, so both sides see the same layout; tests/bpf/test_abi.c checks that.
 *
 * README.md beside this file describes the way of a packet and the maps.
 *
 * Time: t0_ns is the instant of CLOCK_MONOTONIC (bpf_ktime_get_ns) at which the run began. It is
 * negative, in two's complement, if the machine booted after that. Windows are relative to it.
 * While t0_ns is 0 no fault applies: one store arms all faults, and one store lifts them. The
 * packet path itself checks when a window ends, so faults end even if user space is stopped or
 * dead.
 */
#ifndef CHAOS_ABI_H
#define CHAOS_ABI_H

#include "chaos_faults.h"

#define CHAOS_ABI_VERSION 4

enum chaos_direction {
	CHAOS_INGRESS = 0,
	CHAOS_EGRESS = 1,
};

enum {
	/* The most rules for packets from one group to another. It bounds a loop. */
	CHAOS_RULES_PER_PAIR = 15,
	/* Windows of one fault that may be pending at once: the running one and the next one. */
	CHAOS_WINDOWS = 2,
	/* Decisions of hooks that are on their way to the delay line. */
	CHAOS_DECIDED = 1024,
	/* All addresses that the experiment does not name. */
	CHAOS_ENDPOINT_OTHER = 0,
	CHAOS_GROUP_OTHER = 0,
};

/* The group of sockets that no fault may touch: pairs[] has no entry with it. */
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
 * If the prefixes of a run have at most this many different lengths, they are in a hash. One
 * look-up for each length is faster than a trie, however many prefixes there are.
 */
enum { CHAOS_PREFIX_LENGTHS = 4 };

/* The programs are loaded with this. The verifier removes the code that a run does not need. */
struct chaos_constants {
	__u64 traffic_bin_ns;  /* 0: traffic is not recorded in bins */
	__u32 capture_snaplen; /* bytes of each packet, at most CHAOS_SNAPLEN_MAX; 0: no capture */
	__u32 have_prefixes;   /* 0: there are none, and none will come */
	__u32 have_owners;     /* 0: no member is chosen by its sockets */
	__u32 have_content;    /* CHAOS_MATCH_* of rules that look at what packets carry */
	__u32 have_faults;     /* 0: there are only partitions */
	__u32 have_triggers;   /* 0: no fault waits for a packet */
	/* 0: the run also looks at other parts of packets, or records them. */
	__u32 addresses_decide;
	__u32 have_holders;    /* the verifier allows a socket's address as a key: Linux 5.12 */
	__u32 have_set_tstamp; /* the kernel has bpf_skb_set_tstamp(): Linux 5.18 */
	/* The lengths of prefixes, the longest first. If the first is 0, prefixes[] is a trie. */
	struct chaos_prefix prefix_masks[CHAOS_PREFIX_LENGTHS];
	__u32 pad;
};
_Static_assert(sizeof(struct chaos_constants) == 128, "ABI");

/*
 * The identity of an address. group_id: addresses that the same selectors choose are one group, so
 * each address is in exactly one group, however selectors overlap. Rules are found by group.
 * endpoint: the address's name in reports. Counters are kept by endpoint.
 */
struct chaos_ident {
	__u32 group_id;
	__u32 endpoint;
};
_Static_assert(sizeof(struct chaos_ident) == 8, "ABI");

/* A bit of chaos_ident.endpoint in idents: the address is in a namespace with hooks of this run. */
#define CHAOS_ENDPOINT_HERE 0x80000000U

enum chaos_hook_flags {
	/*
	 * The namespace is one endpoint and forwards nothing. So the local side of every packet is
	 * chaos_hook.ident, without a look-up.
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
	/* Faults name processes here: the local side also depends on the socket's owner. */
	CHAOS_HOOK_OWNERS = 1 << 4,
	/* A packet passes two hooks here: inside a tunnel's packet and by itself. */
	CHAOS_HOOK_TUNNELS = 1 << 5,
	/* The namespace forwards, and has rules of its own (chaos_pair_key.scope). */
	CHAOS_HOOK_SCOPE = 1 << 6,
	/* One endpoint that forwards: what its own sockets send is from chaos_hook.ident. */
	CHAOS_HOOK_SENDER = 1 << 7,
};

/* Value of hooks: what differs between the devices. */
struct chaos_hook {
	struct chaos_ident ident;
	__u32 flags; /* enum chaos_hook_flags */
	__u32 netns; /* number of the namespace; part of the key of devices */
};
_Static_assert(sizeof(struct chaos_hook) == 16, "ABI");

/*
 * The programs are loaded once for all devices. Each device gets only an entry of a few
 * instructions (user/inject/datapath/entry.h). The entry writes these values into skb->cb and calls the
 * program.
 */
enum {
	CHAOS_CB_HOOK,	    /* index into hooks */
	CHAOS_CB_DIRECTION, /* enum chaos_direction, the index of the program */
};

/* control[0], mmapped by user space. */
struct chaos_control {
	__u64 t0_ns;	/* CLOCK_MONOTONIC instant of run time 0; 0: every fault is off */
	__u32 n_exempt; /* entries in the exempt map; 0 saves its look-ups */
	/* The TAP device in the delay line's namespace; 0: the fq qdisc holds packets. */
	__u32 tap_ifindex;
	/* Changes when user space writes processes[]; sockets[] then looks there again. */
	__u32 owners_epoch;
	/* Rows of processes[] whose process has ended since user space set this to 0. */
	__u32 n_ended;
	__u32 has_marks; /* 1: there is something in marks[]; 0 saves its look-ups */
	/*
	 * User space changes it after each change of hooks, idents, prefixes, pairs, rules or
	 * exempt. All older entries of known[] are then invalid. It begins at 1.
	 */
	__u32 epoch;
};
_Static_assert(sizeof(struct chaos_control) == 32, "ABI");

/*
 * Owners: faults may name processes, and then the owner of a packet's socket matters. An owner is a
 * set of processes that the experiment treats alike. Its number is 1 or higher; 0 means none.
 *
 * The sending socket is known only at egress. If the receiver is on this machine, its hook needs
 * the sender too. So the packet carries the sender's process id (tgid) in the low bits of
 * skb->hash, and its tc_index is CHAOS_SENDER. All runs write the same values, and each run looks
 * up the owner in its own maps. The upper bits of the hash stay, because the kernel chooses queues
 * and CPUs by them. On the delay line, the hash holds the owners of both sides instead.
 */
enum {
	CHAOS_OWNER_NONE = 0,
	CHAOS_OWNERS_MAX = 0xffff,
	CHAOS_SENDER = 0x5e4d, /* in tc_index; no value on the delay line is equal to it */
	CHAOS_SENDER_TGID = (1 << 22) - 1, /* PID_MAX_LIMIT */
};

/* Value of sockets, a BPF_MAP_TYPE_SK_STORAGE. An accepted socket inherits its listener's. */
struct chaos_socket {
	__u32 tgid; /* the process that has the socket: its id in the initial pid namespace */
	/* The owner from processes[tgid]. It is valid while epoch is equal to
	 * chaos_control.owners_epoch; whoever changes tgid sets epoch to 0. */
	__u32 epoch;
	__u32 owner;
	__u32 pad;
	/* The last answer of owner_idents[], in one word so that it is written at once: bits 0-15
	 * the epoch, 16-31 the group_id that was asked for, 32-47 group_id and 48-63 endpoint of
	 * the answer. */
	__u64 joined;
};
_Static_assert(sizeof(struct chaos_socket) == 24, "ABI");

/*
 * Value of holders, by the kernel address of a socket: the process that has the socket, as the last
 * scan of all open files found it.
 */
struct chaos_holder {
	__u64 inode; /* of the socket; a new socket may have the same address */
	__u32 tgid;
	__u32 owner;
};
_Static_assert(sizeof(struct chaos_holder) == 16, "ABI");

/*
 * Value of processes, by tgid. The row stays when the process ends, since its sockets may still
 * send the rest of their data and their FINs. A process that the experiment no longer names has
 * owner 0 until it ends.
 */
#define CHAOS_PROCESS_ENDED 0xffffffffU
struct chaos_process {
	__u32 owner;
	__u32 inherited_owner; /* of its children; or CHAOS_PROCESS_ENDED */
	__u64 born_ns;	       /* CLOCK_MONOTONIC of its fork; 0: user space wrote the row */
};
_Static_assert(sizeof(struct chaos_process) == 16, "ABI");

/* Key of owner_idents: the identity of an owner's socket whose address is in group_id. */
struct chaos_owner_key {
	__u32 owner;
	__u32 group_id;
};
_Static_assert(sizeof(struct chaos_owner_key) == 8, "ABI");

/* When a fault is on: run time from start to before end; end 0: never. A writer stores end = 0,
 * then start, then end, so that no packet sees the start of one window with the end of another. */
struct chaos_window {
	__u64 start_ns;
	__u64 end_ns;
};

/* windows[fault], mmapped by user space. */
struct chaos_windows {
	struct chaos_window slot[CHAOS_WINDOWS];
};
_Static_assert(sizeof(struct chaos_windows) == 32, "ABI");

/* Key of pairs: the rules for packets from one group to another. A packet may pass two hooks, the
 * sender's and the receiver's; each rule is at only one of them, so that no fault acts twice. */
struct chaos_pair_key {
	__u32 src_group;
	__u32 dst_group;
	__u16 direction; /* enum chaos_direction */
	/* 0: all namespaces. One that forwards has its own rules: 1 + chaos_hook.netns. */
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
	/* Bits 0-13: the port, an index of ports[]. */
	CHAOS_LINE_PORT = (1 << 14) - 1,
	CHAOS_LINE_COPY = 1 << 14,     /* a duplicate, which is not duplicated again */
	CHAOS_LINE_RELEASED = 1 << 15, /* the rules have decided, and no queue holds it any more */
	/*
	 * Both bits: the packet returns to the hook that it left. Bits 0-13 then come from the
	 * ifindex of the delay line's near end, since several runs may have hooks at one device.
	 * The hook that it left sets tc_index to 0.
	 */
	CHAOS_LINE_BACK = CHAOS_LINE_RELEASED | CHAOS_LINE_COPY,
	/* Both bits on the delay line: an answer that was made there. */
	CHAOS_LINE_ANSWER = CHAOS_LINE_BACK,
	/*
	 * The packet has left the delay line for good: it goes there only once in each namespace.
	 * Bits 0-13 tell namespaces and runs apart (CHAOS_HOOK_TUNNELS).
	 */
	CHAOS_LINE_MET = CHAOS_LINE_RELEASED,
};

/* skb->mark of answers on loopback, for the connection tracking (user/inject/datapath/loopback.h). */
enum { CHAOS_MARK_ANSWER = 0x5e4d5e4d };

/* Key and value of devices: the delay line of a device's packets. */
struct chaos_device_key {
	__u32 netns; /* chaos_hook.netns */
	__u32 ifindex;
};

struct chaos_device {
	__u32 port; /* of ingress; + 1: of egress */
	__u32 sent; /* the same for what a socket of the namespace has sent (CHAOS_HOOK_SENDER) */
	__u32 decided; /* the same for packets whose faults the hook has decided */
	__u32 line;    /* ifindex of the delay line's near end, in the device's namespace */
};

/* Value of ports: the hook that a packet on the delay line has left, and to which it returns. */
struct chaos_port {
	struct chaos_hook hook;
	__u32 ifindex;	 /* of its device, in its namespace */
	__u32 direction; /* enum chaos_direction */
	__u32 line;	/* ifindex of the far end, in the delay line's namespace; 0: no such port */
	__u32 loopback; /* 1: the device is the loopback device */
	__u32 decided;	/* 1: decided[] says what to do */
	/*
	 * Written by BPF: the shortest time that a packet took from the hook to the queue; 0:
	 * unknown
	 */
	__u32 way_ns;
};
_Static_assert(sizeof(struct chaos_port) == 40, "ABI");

/* In chaos_link_key.rule, with the number of a fault: what its trigger has counted on all edges. */
#define CHAOS_LINK_TRIGGER 0x80000000U

/* Key of links: what a rule remembers of an edge (struct link_state in lib/maps.h). */
struct chaos_link_key {
	__u32 rule;
	__u32 src_endpoint;
	__u32 dst_endpoint;
};
_Static_assert(sizeof(struct chaos_link_key) == 12, "ABI");

/* Key of edges; the value is struct chaos_edge_counts. */
struct chaos_edge_key {
	__u32 fault;
	__u32 src_endpoint;
	__u32 dst_endpoint;
};
_Static_assert(sizeof(struct chaos_edge_key) == 12, "ABI");

/* Value of traffic, per CPU: what passed an endpoint's own devices, without loopback, before any
 * fault. Packets are counted as they are on a wire. */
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
	__u64 packets;	     /* seen while armed */
	__u64 unparsed;	     /* could not be parsed, so no fault was applied */
	__u64 exempted;	     /* a fault matched, but the flow is exempt */
	__u64 edge_overflow; /* not counted, as edges[] was full */
	__u64 no_line;	     /* no fault was applied, as the delay line could not be entered */
	__u64 stray;	     /* dropped: on the delay line, but from no hook of ours */
	__u64 lost;	     /* dropped: the packet could not be given to the queue in user space */
};
_Static_assert(sizeof(struct chaos_stats) == 56, "ABI");

/*
 * Key of exempt: one side of a flow that no fault may touch, such as the user's SSH session, its
 * DNS server, or a probe's own socket.
 *
 * port 0: all ports of the address, and packets without ports. port and proto 0: ARP and neighbour
 * discovery of the address. port 0 and proto CHAOS_EXEMPT_SOME: the address has other entries, or
 * had some.
 */
enum { CHAOS_EXEMPT_SOME = 255 };

struct chaos_exempt_key {
	struct chaos_addr addr;
	__u16 port; /* host byte order */
	__u8 proto; /* IPPROTO_* */
	__u8 pad;
};
_Static_assert(sizeof(struct chaos_exempt_key) == 20, "ABI");

/*
 * Header of frames that the packet path gives to the queue in user space, on kernels without fq
 * (user/inject/datapath/tapq.h). If skb->vlan_tci has a VLAN tag, the TAP device writes it where it would
 * be in a frame without this header: at byte 12, in front of pad.
 */
struct chaos_held {
	__u64 due_ns; /* CLOCK_MONOTONIC */
	/* Index of ports[], with CHAOS_LINE_COPY for an answer. It returns as a VLAN tag. */
	__u16 port;
	__u16 no_tag; /* 1: the tag at byte 12 is not the frame's own */
	__u32 pad;
};
_Static_assert(sizeof(struct chaos_held) == 16, "ABI");

/* What a rule says: it needs struct chaos_addr. */
#include "rule_abi.h"

#endif
