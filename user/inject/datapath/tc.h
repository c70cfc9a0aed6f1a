/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * tc.h: filters in the clsact hooks of the current namespace.
 *
 * A filter stays when its owner dies. So its handle says that it is one of ours, and whether the
 * clsact qdisc was added with it. A run that adds a filter to a device where such a filter exists
 * takes over that mark, so the last run to leave removes the qdisc.
 */
#ifndef CHAOS_DATAPATH_TC_H
#define CHAOS_DATAPATH_TC_H

#include "lib/error.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	TC_HANDLE_BASE = 0x0c4a0500, /* handles of ours: base + 2 * n + made, n < 64 */
	TC_HANDLE_SLOTS = 64,
	TC_HANDLE_MADE = 1, /* the clsact qdisc is ours */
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
struct tc_place {
	uint32_t prio, handle;
	uint32_t prog_id;
};

void tc_filters__reset(struct tc_filters *f);

/* Devices that have a qdisc at the clsact place. */
struct tc_clsact {
	int ifindex;
	bool clsact; /* else "ingress", which has no egress side */
};
struct tc_clsacts {
	struct tc_clsact *v;
	size_t n;
};
/* Add them to @ret, whose @v the caller frees, also after a failure. */
int tc__clsacts(struct tc_clsacts *ret);

/* For libmnl: one message of a dump into these lists. See netns_scan__on_link(). */
struct nlmsghdr;
int tc_filters__on_message(const struct nlmsghdr *h, void *data);
int tc_clsacts__on_message(const struct nlmsghdr *h, void *data);

/* Add a clsact qdisc to the device if it has none. @ret_made: it was added. */
int tc__need_clsact(int ifindex, const char *ifname, bool *ret_made, struct error *err);

/* Add @prog_fd in front of all existing filters, without changing them. */
int tc__attach(int ifindex, int direction, int prog_fd, bool made, struct tc_place *ret);
/* Remove it if it is still ours. A device that is gone is fine. */
int tc__detach(int ifindex, int direction, const struct tc_place *place);

/*
 * Remove those filters of ours from the device for whose program @which returns true. *@removed
 * counts them; @ret_made: the clsact qdisc was added with one.
 */
typedef bool tc_which_fn(uint32_t prog_id, void *arg);
int tc__remove(int ifindex, tc_which_fn *which, void *arg, unsigned int *removed, bool *ret_made);

/* Remove the clsact qdisc if no filter is left in it. */
int tc__drop_empty_clsact(int ifindex);

#endif
