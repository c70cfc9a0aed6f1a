/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * places.h: the network namespaces of a plan's members: their addresses and devices, and a notice
 * when these change. A namespace keeps its number while a member is in it. After that, another one
 * may get the number.
 */
#ifndef CHAOS_PLACES_H
#define CHAOS_PLACES_H

#include "inject/datapath/attach.h"
#include "inject/datapath/compile.h"
#include "inject/datapath/loopback.h"

/* The veth pair between a namespace with hooks and the delay line's namespace. */
struct delay_line_pair {
	bool made;
	int near, far; /* ifindexes, each in its own namespace */
	struct attach near_at, far_at;
	bool has_loopback;
	struct loopback loopback;
};

struct place_netns {
	int fd; /* -1: the number is free */
	struct netns_id id;
	int monitor;
	struct netns_scan scan;
	uint64_t *since; /* for each of scan.addrs */
	bool left;	 /* no member is in it any more */
	struct delay_line_pair line;
};

struct places {
	struct place_netns *v;
	size_t n;
	struct compile_place *members; /* which member is where */
	size_t n_members;
	int epoll_fd; /* readable when a monitor is */
	uint64_t addr_seq;
};

/* Open, watch and scan the namespaces of the plan's members. */
int places__open(const struct dp_plan *plan, struct places *ret, struct error *err);
void places__close(struct places *p);

/*
 * Members have moved: watch and scan new namespaces, and mark those that they have left. If a
 * namespace cannot be read, @err names it and it is left out. Fails only if nothing could be
 * changed.
 */
int places__move(struct places *p, const struct dp_plan *plan, struct error *err);
/* Forget namespaces that members have left. Nothing of ours may be in them. */
void places__leave(struct places *p);

/* Scan what has changed. If one cannot be read, @err names it, and it stays as it was. */
int places__rescan(struct places *p, const struct dp_plan *plan, bool *ret_changed,
		   struct error *err);

#endif
