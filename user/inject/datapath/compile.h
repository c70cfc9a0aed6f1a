/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * compile.h: makes the tables of the packet path from a plan and from the addresses and devices
 * that were found in its namespaces. No libbpf, no I/O, no clock.
 *
 * An edge of a fault has two sides, each a set of members. Addresses that are on the same sides of
 * all edges are one group, so 1,000 members that the experiment treats alike are one group, and the
 * size of the tables depends on the number of groups.
 *
 * A rule for packets from group S to group D is at the ingress of D if D has a hook of ours, else
 * at the egress of S, never at both. (Faults with CHAOS_AT_SENDER: the other way round.) If another
 * machine's hooks guard the address (dp_prefix.remote), that machine has the rule. A namespace
 * that forwards also sees packets between others, which meet their rules elsewhere. So it has a
 * scope of pairs of its own, only with the rules of its own addresses.
 *
 * A member may also be the sockets of some processes. Processes that are in the same such members
 * have the same owner. The identity of a packet then follows from the group of its address and the
 * owner of its socket (owner_idents).
 */
#ifndef CHAOS_COMPILE_H
#define CHAOS_COMPILE_H

#include "inject/datapath/dataplane.h"
#include "inject/datapath/owners.h"
#include "lib/algo/intern.h"
#include "lib/os/netns.h"

enum {
	/* The most pairs of one plan. Each needs 128 bytes of kernel memory, so 128 MiB in all. */
	COMPILE_PAIRS_MAX = 1 << 20,
	COMPILE_NETNS_MAX = 65534, /* chaos_pair_key.scope */
};

/* Member @member is in namespace @netns: all of it, or the sockets of some of its processes. */
struct compile_place {
	uint32_t member;
	uint32_t netns;
	bool by_socket;
	const char *label; /* dp_instance.label */
};

/* A namespace that some members are in. */
struct compile_netns {
	const struct netns_scan *scan; /* empty if it has gone, or the number is not in use */
	/* When each of scan->addrs appeared: it belongs to the last one who got it. NULL: all 0. */
	const uint64_t *since;
};

struct compile_input {
	const struct dp_plan *plan;
	const struct compile_netns *netns;
	size_t n_netns;
	const struct compile_place *places; /* in order of the members */
	size_t n_places;
	bool again; /* the plan was compiled before: what it names may have gone since */
};

/*
 * The numbers of groups, rules, owners and endpoints. They stay when the same plan is compiled
 * again, so that tables in use can be changed entry by entry.
 */
struct compile_numbers {
	struct intern groups;
	struct intern rules;
	struct intern owners;	     /* + 1: the owner's number */
	struct intern endpoints;     /* names; + 1: the endpoint's number */
	const char **endpoint_names; /* by number, borrowed from the plan; [0] is "other" */
	size_t n_endpoint_names;
};

void compile_numbers__reset(struct compile_numbers *n);

struct compiled_ident {
	struct chaos_addr addr;
	struct chaos_ident ident;
};

struct compiled_prefix {
	struct chaos_prefix key;
	struct chaos_ident ident;
};

/* The identity of an owner's sockets at the addresses of a group. */
struct compiled_owner_ident {
	struct chaos_owner_key key;
	struct chaos_ident ident;
};

struct compiled_pair {
	struct chaos_pair_key key;
	struct chaos_pair pair;
};

/* A device where hooks are attached. */
struct compiled_hook {
	size_t netns; /* index into the input's */
	int ifindex;
	char ifname[IFNAMSIZ];
	bool loopback;
	struct chaos_hook hook;
};

struct compiled {
	struct compiled_ident *idents; /* sorted by the bytes of addr, each once */
	size_t n_idents;
	struct compiled_prefix *prefixes; /* sorted by the bytes of key, each once */
	size_t n_prefixes;
	struct compiled_owner_ident *owner_idents; /* sorted by the bytes of key, each once */
	size_t n_owner_idents;
	struct owner_process *processes;
	size_t n_processes;
	struct owner_cgroup *cgroups;
	size_t n_cgroups;
	struct compiled_pair *pairs; /* sorted by the bytes of key, each once */
	size_t n_pairs;
	struct chaos_rule *rules;
	size_t n_rules;
	struct compiled_hook *hooks; /* in order of netns, then of the scan */
	size_t n_hooks;
	const char **endpoints; /* names by endpoint number, borrowed as compile_numbers' */
	size_t n_endpoints;
	bool waiting; /* some rules wait for room until others have ended */
};

void compiled__reset(struct compiled *c);
static inline void cleanup_compiled(struct compiled *c)
{
	compiled__reset(c);
}

/* -EINVAL if the plan contradicts itself, and @err says how. */
int compile(const struct compile_input *in, struct compile_numbers *numbers, struct compiled *ret,
	    struct error *err);

#endif
