/* SPDX-License-Identifier: GPL-2.0-only */
/* mounts.h: where the v2 cgroup hierarchy is, and which network namespaces are mounted. */
#ifndef CHAOS_DISCOVER_MOUNTS_H
#define CHAOS_DISCOVER_MOUNTS_H

#include "lib/algo/arena.h"
#include "lib/os/netns.h"

/* A bind mount of a network namespace, from /proc/self/mountinfo. */
struct netns_mount {
	struct netns_id id;
	const char *path; /* in the arena of the snapshot */
};

struct mounts {
	const char *cgroup2;	  /* mount point of the v2 hierarchy, NULL: none */
	const char *cgroup2_base; /* the part of the hierarchy that is mounted there; "" for all */
	struct netns_mount *netns;
	size_t n_netns;
};

void mounts__parse(char *mountinfo, struct arena *arena, struct mounts *ret);
void mounts__reset(struct mounts *m);

#endif
