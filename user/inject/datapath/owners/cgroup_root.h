/* SPDX-License-Identifier: GPL-2.0-only */
/* cgroup_root.h: the attach point for cgroup programs that must see all processes. */
#ifndef CHAOS_DATAPATH_CGROUP_ROOT_H
#define CHAOS_DATAPATH_CGROUP_ROOT_H

#include "lib/error.h"

/*
 * Opens the root of the cgroup v2 hierarchy, which contains all processes, for bpf_link_create().
 * If it is not mounted here, a detached mount is created, which lasts as long as the descriptor.
 * Returns a descriptor or a negative errno.
 */
int cgroup_root__open(struct error *err);

#endif
