/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * tc.h: clsact filters in the current namespace.
 *
 * Filters and qdiscs survive their owner, which may be killed between any two requests. So each is
 * marked as ours by the request that creates it: a filter by its handle, and a qdisc, whose handle
 * is fixed, by a size table (tc-stab(8)). That has no effect, because nothing is enqueued to
 * clsact. Whoever finds such a qdisc empty removes it.
 */
#ifndef CHAOS_DATAPATH_TC_H
#define CHAOS_DATAPATH_TC_H

#include "lib/error.h"

#include <stddef.h>
#include <stdint.h>

enum {
	TC_HANDLE_BASE = 0x0c4a0500, /* our handles: base + n, n < TC_HANDLE_SLOTS */
	TC_HANDLE_SLOTS = 64,
	TC_STAB_OVERHEAD = 0x0c4a05, /* in the size table of our qdiscs */
};

struct tc_filter {
	uint32_t prio;
	uint16_t proto; /* host byte order */
	uint32_t handle;
	uint32_t chain;
	char kind[16];
	uint32_t prog_id; /* of kind "bpf", else 0 */
};

struct tc_filters {
	struct tc_filter *v;
	size_t n;
};

/* A filter that we added. */
struct tc_filter_id {
	uint32_t prio, handle;
	uint32_t prog_id;
};

void tc_filters__reset(struct tc_filters *f);

/* A device that has a qdisc with the parent TC_H_CLSACT. */
struct tc_clsact {
	int ifindex;
	bool clsact; /* else "ingress", which has no egress side */
	bool ours;
};
struct tc_clsacts {
	struct tc_clsact *v;
	size_t n;
};
/* Appends those devices to @ret. The caller frees ret->v, even on failure. */
int tc__clsacts(struct tc_clsacts *ret);

/* libmnl callbacks that append one message of a dump to these lists. */
struct nlmsghdr;
int tc_filters__on_message(const struct nlmsghdr *h, void *data);
int tc_clsacts__on_message(const struct nlmsghdr *h, void *data);

/* Adds a clsact qdisc to the device if it has none. */
int tc__ensure_clsact(int ifindex, const char *ifname, struct error *err);

/* Add @prog_fd in front of all existing filters, without changing them. */
int tc__attach(int ifindex, int direction, int prog_fd, struct tc_filter_id *ret);
/* Returns true if the filter is known not to be there. */
bool tc__is_missing(int ifindex, int direction, const struct tc_filter_id *filter);
/* Removes the filter if it is still ours. Tolerates a device that is gone. */
int tc__detach(int ifindex, int direction, const struct tc_filter_id *filter);

/*
 * Removes those of our filters on the device for whose program @should_remove returns true, and
 * adds their number to *@removed.
 */
typedef bool tc_should_remove_fn(uint32_t prog_id, void *arg);
int tc__remove(int ifindex, tc_should_remove_fn *should_remove, void *arg, unsigned int *removed);

/* Removes the clsact qdisc if it is ours and no filter is left in it. */
int tc__drop_empty_clsact(int ifindex);

#endif
