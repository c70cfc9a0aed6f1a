/* SPDX-License-Identifier: GPL-2.0-only */
/* owners_internal.h: what owners.c uses: rows of maps, a scan for old kernels, the root cgroup. */
#ifndef CHAOS_OWNERS_INTERNAL_H
#define CHAOS_OWNERS_INTERNAL_H

#include "lib/algo/intern.h"
#include "inject/datapath/owners.h"

/* What is in a hash map, read at once. */
struct owner_rows {
	void *keys, *values;
	uint32_t n, room; /* @room: for which the map was made */
};

/* Negative errno, @ret zeroed then. */
int owner_rows__read(int map_fd, struct owner_rows *ret);
void owner_rows__reset(struct owner_rows *rows);
/* Delete all rows that are there now. */
int owner_rows__clear(int map_fd);

/* Make processes[] and cgroups[] hold only this. If one row fails, the others are written. */
int owner_rows__set_processes(int map_fd, const struct owner_process *v, size_t n,
			      uint64_t as_of_ns, struct error *err);
/* Delete the rows of ended processes that are older than @before_ns. */
int owner_rows__forget_ended(int map_fd, uint64_t before_ns);
int owner_rows__set_cgroups(int map_fd, const struct owner_cgroup *v, size_t n, struct error *err);

/*
 * Scan the sockets of all processes that have an owner, by copying each descriptor for a moment.
 * @settled: what the function remembers until the next scan, empty at first. Needs CAP_SYS_PTRACE.
 * If none of these processes has a socket any more, it still belongs to the last one that had it.
 */
int owner_files__look(const struct owner_maps *maps, struct intern *settled, struct error *err);

/*
 * Open the root of the v2 cgroup hierarchy, which contains all processes, for bpf_link_create(). If
 * it is not mounted here, it is mounted where nobody else sees it, as long as the descriptor is
 * open. Returns a descriptor or a negative errno.
 */
int cgroup_root__open(struct error *err);

#endif
