/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * netns_table.h: the network namespaces of a plan's members, with their addresses and devices,
 * monitored by netlink. A namespace keeps its number while it contains a member. After that, the
 * number may be reused.
 */
#ifndef CHAOS_DATAPATH_NETNS_TABLE_H
#define CHAOS_DATAPATH_NETNS_TABLE_H

#include "inject/datapath/compile/compile.h"

struct netns_slot {
	int fd; /* -1: the number is free */
	struct netns_id id;
	int monitor;
	struct netns_scan scan;
	uint64_t *acquired_seq; /* for each of scan.addrs; see struct compile_netns */
	bool unused;		/* it no longer contains a member */
};

struct netns_table {
	struct netns_slot *v;
	size_t n;
	struct compile_instance *instances; /* which member is in which namespace */
	size_t n_instances;
	int epoll_fd; /* readable when any monitor is */
	uint64_t addr_seq;
};

/* Opens, monitors and scans the namespaces of the plan's members. */
int netns_table__open(const struct dp_plan *plan, struct netns_table *ret, struct error *err);
void netns_table__close(struct netns_table *p);

/*
 * After the members have changed, adds new namespaces and marks unused ones. A namespace that
 * cannot be read is skipped and named in @err. Fails only if nothing could be updated.
 */
int netns_table__update(struct netns_table *p, const struct dp_plan *plan, struct error *err);
/* Removes the unused namespaces. They must no longer contain anything of ours. */
void netns_table__prune(struct netns_table *p);

/*
 * Rescans the namespaces that changed. One that cannot be read keeps its state and is named in
 * @err.
 */
int netns_table__rescan(struct netns_table *p, const struct dp_plan *plan, bool *ret_changed,
			struct error *err);

#endif
