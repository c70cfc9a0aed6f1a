/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * compile.h: compiles a plan, and the addresses and devices found in its namespaces, into the
 * tables of the packet path. It uses no libbpf, no I/O and no clock.
 *
 * An edge of a fault has two sides, each a set of members. Addresses that are on the same sides of
 * all edges form one group. 1,000 members that the experiment treats alike are thus one group, and
 * the size of the tables depends on the number of groups.
 *
 * A rule for packets from group S to group D is installed at the ingress of D if D has a hook, and
 * otherwise at the egress of S, never at both. (For faults with CHAOS_AT_SENDER, it is the
 * reverse.) If another host has the hooks for the address (dp_prefix.remote), that host has the
 * rule. Between pods, and if D cannot identify S because of DNAT or anycast, S and D share the
 * packets instead (enum chaos_match_part). A forwarding namespace also sees transit packets, whose
 * rules are applied elsewhere, so it has its own scope of pairs with only the rules for its own
 * addresses.
 *
 * A member may also consist of the sockets of some processes. Processes that belong to the same set
 * of such members have the same owner. A packet's identity then follows from the group of its
 * address and the owner of its socket (owner_idents).
 */
#ifndef CHAOS_COMPILE_H
#define CHAOS_COMPILE_H

#include "inject/datapath/plan.h"
#include "inject/datapath/owners/owners.h"
#include "lib/algo/intern.h"
#include "lib/os/netns.h"

enum {
	/* Maximum pairs per plan. Each takes 128 bytes of kernel memory, or 128 MiB in total. */
	COMPILE_PAIRS_MAX = 1 << 20,
	COMPILE_NETNS_MAX = 65534, /* chaos_pair_key.scope */
};

/*
 * An instance of @member in @netns: the whole namespace, or the sockets of some of its processes.
 */
struct compile_instance {
	uint32_t member;
	uint32_t netns;
	bool by_socket;
	const char *label; /* dp_instance.label */
};

/* A namespace that contains members. */
struct compile_netns {
	const struct netns_scan *scan; /* empty if it is gone or the number is unused */
	/*
	 * For each of scan->addrs, the order in which the namespaces acquired their addresses. An
	 * address belongs to its latest holder. NULL: all 0.
	 */
	const uint64_t *acquired_seq;
};

struct compile_input {
	const struct dp_plan *plan;
	const struct compile_netns *netns;
	size_t n_netns;
	const struct compile_instance *instances; /* ordered by member */
	size_t n_instances;
	/* the plan was compiled before, so what it names may since have disappeared */
	bool recompile;
};

/*
 * The numbers of groups, rules, owners and endpoints. They are stable across compilations of the
 * same plan, so that live tables can be updated entry by entry.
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
	size_t netns; /* index into compile_input.netns */
	int ifindex;
	char ifname[IFNAMSIZ];
	bool loopback;
	bool is_l3; /* see struct link_info */
	struct chaos_hook hook;
};

struct compiled {
	struct compiled_ident *idents; /* sorted bytewise by addr, unique */
	size_t n_idents;
	struct compiled_prefix *prefixes; /* sorted bytewise by key, unique */
	size_t n_prefixes;
	struct compiled_owner_ident *owner_idents; /* sorted bytewise by key, unique */
	size_t n_owner_idents;
	struct owner_process *processes;
	size_t n_processes;
	struct owner_cgroup *cgroups;
	size_t n_cgroups;
	struct compiled_pair *pairs; /* sorted bytewise by key, unique */
	size_t n_pairs;
	struct chaos_rule *rules;
	size_t n_rules;
	struct compiled_hook *hooks; /* ordered by netns, then as in the scan */
	size_t n_hooks;
	const char **endpoints; /* names by endpoint number, borrowed from the plan */
	size_t n_endpoints;
	bool has_deferred_rules; /* some rules are left out until earlier faults have ended */
};

/* Returns the name of an endpoint whose number comes from the programs. */
static inline const char *compiled__endpoint(const struct compiled *c, uint32_t number)
{
	return c->endpoints[number < c->n_endpoints ? number : CHAOS_ENDPOINT_OTHER];
}

void compiled__reset(struct compiled *c);
static inline void cleanup_compiled(struct compiled *c)
{
	compiled__reset(c);
}

/* Returns -EINVAL, with the reason in @err, if the plan is contradictory. */
int compile__plan(const struct compile_input *in, struct compile_numbers *numbers,
		  struct compiled *ret, struct error *err);

/* Returns whether @link is a bridge that leads only to other namespaces, like docker0. */
bool compile__is_container_bridge(const struct netns_scan *s, const struct link_info *link);

#endif
