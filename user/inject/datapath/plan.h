/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * plan.h: the input of the data plane. A plan has members, with their addresses and namespaces, and
 * faults, with edges between members.
 */
#ifndef CHAOS_DATAPATH_PLAN_H
#define CHAOS_DATAPATH_PLAN_H

#include "lib/abi.h"
#include "lib/window.h"

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

struct dp_prefix {
	struct chaos_addr addr; /* ::ffff:a.b.c.d for IPv4 */
	uint8_t len;		/* out of 128 bits */
	/* Another host has the hooks for this address, and the rules for packets to it. */
	bool remote;
	/* It is the subnet of another machine's containers, except those that are members. */
	bool containers;
	/* Name in reports, borrowed for the lifetime of the plan; NULL: the member's name. */
	const char *label;
};

/* A network namespace on this host that contains a member. */
struct dp_instance {
	int netns_fd; /* borrowed */
	/* The member is only the sockets of its processes and cgroups, not the whole namespace. */
	bool by_socket;
	const char *label; /* as in struct dp_prefix */
};

struct dp_process {
	pid_t pid;
	bool inherit; /* its children belong to the member, too */
};

/*
 * Something that sends and receives packets: a lab node, namespaces, a CIDR, a host's addresses, a
 * device, or the sockets of processes. Everything but the name may change while the data plane is
 * open; call dataplane__resync() with @changed afterwards.
 */
struct dp_member {
	char *name;   /* in reports; members with the same name are one endpoint */
	char *ifname; /* only packets of this device; NULL: of the whole namespace */
	struct dp_instance *instances; /* none: remote, or known only by address */
	size_t n_instances;
	struct dp_process *processes; /* for the instances with by_socket */
	size_t n_processes;
	/* cgroup v2 IDs; processes that start in these cgroups belong to the member */
	uint64_t *cgroups;
	size_t n_cgroups;
	/* explicit addresses (cidr, host); those of namespaces are discovered */
	struct dp_prefix *prefixes;
	size_t n_prefixes;
	/*
	 * It includes the containers behind the bridges of its namespace, unless they are members.
	 */
	bool whole_machine;
};

/* Returns the first namespace that belongs entirely to the member, or -1. */
int dp_member__netns(const struct dp_member *m);

/*
 * One side of an edge: members, optionally restricted to ports. With @any, everything that is not
 * on the other side, nor among @members.
 */
struct dp_side {
	bool any;
	size_t *members; /* indices into plan->members */
	size_t n_members;
	struct chaos_port_range *ports; /* of this side */
	size_t n_ports;
};

struct dp_edge {
	struct dp_side from, to;
	/* Only this host can identify the sender, so the rule is installed here in any case. */
	bool at_sender;
};

struct dp_fault {
	char *name;
	/*
	 * The template of the kernel's rule. Compilation sets .fault, restricts match.sport and
	 * match.dport to the ports of the sides, and sets .delay.table if `table` is given.
	 */
	struct chaos_rule rule;
	enum chaos_fault_side side; /* where it acts, if that side is on this host */
	/* For rule.delay: table_len values in ascending order; NULL: a built-in table. */
	int16_t *table;
	struct dp_edge *edges;
	size_t n_edges;
	bool internal;	  /* a side with @any includes the members of the other side */
	size_t *excluded; /* members whose packets the fault does not affect */
	size_t n_excluded;
	size_t *isolated; /* members that no side with @any includes, whichever edge they are in */
	size_t n_isolated;
	/*
	 * When the fault is active (borrowed); NULL: always. next_window is the first window that
	 * has not ended. If it changes while dataplane__has_deferred_rules() is true, call
	 * dataplane__resync() with @changed.
	 */
	const struct windows *windows;
	size_t next_window;
	bool unscheduled; /* it waits for a step or another fault, so @windows have no times yet */
	bool has_pulses;  /* its windows are periodic, and set with dataplane__set_pulses() */
};

/* Returns CHAOS_AT_SENDER if any of the rule's fault types acts there (bpf/chaos_faults.h). */
enum chaos_fault_side dp_rule__side(const struct chaos_rule *r);

/* One side of a flow that no fault may affect. */
struct dp_exempt {
	struct chaos_addr addr;
	uint16_t port, peer_port; /* of this side and of the other; 0 = any */
	uint8_t proto;
	bool control;  /* an end of a coordinator's SSH connection */
	char what[64]; /* description: "ssh session from 192.0.2.1:5000" */
};

enum dp_attach_mode { DP_ATTACH_AUTO, DP_ATTACH_TCX, DP_ATTACH_CLSACT };

/* How delayed packets are queued (--queue-backend). */
enum dp_queue_mode { DP_QUEUE_AUTO, DP_QUEUE_FQ, DP_QUEUE_TAP };

/* The values of --rcu-expedited. AUTO means from DP_MANY_DEVICES on, and never in a cluster. */
enum dp_rcu_mode { DP_RCU_AUTO, DP_RCU_ON, DP_RCU_OFF };
enum { DP_MANY_DEVICES = 9 };

struct dp_plan {
	struct dp_member *members;
	size_t n_members;
	struct dp_fault *faults;
	size_t n_faults;
	struct dp_exempt *exempts;
	size_t n_exempts;
	/*
	 * Addresses of local servers that clients reach through DNAT. A client's device sees only
	 * the pre-NAT address, so the rules for packets from such a server are installed on the
	 * server's device. Sorted bytewise; may change like the members.
	 */
	struct chaos_addr *dnat_addrs;
	size_t n_dnat_addrs;
	bool by_socket; /* some members are, or may become, sockets of processes */
	/* Hundreds of instances and addresses may be added later, and none need be local yet. */
	bool dynamic;
	/*
	 * With by_socket: processes whose sockets are exempt. The first is the controller, whose
	 * children are not; the future children of the others are.
	 */
	const pid_t *exempt_pids;
	size_t n_exempt_pids;
	uint64_t as_of_ns;  /* CLOCK_MONOTONIC: when the members' processes were listed */
	bool count_traffic; /* per member that has a namespace */
	/* With count_traffic: the bin length of the traffic series; 0: no series. */
	uint64_t traffic_bin_ns;
	uint32_t capture_snaplen; /* bytes of each packet to capture (capture.h); 0: no capture */
	int streams_fd; /* the byte counts to continue, from dp_maps__open_streams(); 0: none */
	enum dp_attach_mode mode; /* AUTO: tcx where the kernel has it, else clsact */
	enum dp_queue_mode queue; /* AUTO: fq where the kernel has it, else the TAP queue */
	uint64_t queue_bytes;	  /* the memory for queued packets; 0: the default of the queue */
	/* Called by dataplane__open() after attaching to each device. May be NULL. */
	void (*progress)(void *arg, const char *what, size_t done, size_t of);
	/* Reports a change to a host-wide setting to the user. May be NULL. */
	void (*notify)(void *arg, const char *message);
	void *progress_arg; /* passed to both callbacks */
	/* Sets the host-wide /sys/kernel/rcu_expedited while this many hooks change. 0: never. */
	size_t expedite_rcu_from;
	/*
	 * A bpffs directory for this run. If this process is killed, armed faults then stay active
	 * until their windows end or the run's next process calls dataplane__take_over(). If it is
	 * NULL, or with by_socket or a trigger, they end with the process.
	 */
	const char *pin_dir;
};

void dp_plan__reset(struct dp_plan *p); /* does not close the namespace fds */

/* Returns the offset of @fault's table in the tables map. User tables follow the built-in ones. */
uint32_t dp_plan__table_offset(const struct dp_plan *plan, size_t fault);

struct dp_connection {
	struct chaos_addr addr[2]; /* of its ends */
	uint16_t port[2];
};

/* Returns the connection's key in the established map, for the rules of @f. */
uint64_t dp_fault__connection_key(const struct dp_fault *f, const struct dp_connection *c);
/* Returns whether the fault resets this connection regardless of its packets. */
bool dp_fault__resets(const struct dp_fault *f, const struct dp_connection *c);

#endif
