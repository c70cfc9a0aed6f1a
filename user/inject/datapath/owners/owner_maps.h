/* SPDX-License-Identifier: GPL-2.0-only */
/* owner_maps.h: reads and updates the processes, cgroups and open_sockets maps. */
#ifndef CHAOS_DATAPATH_OWNER_MAPS_H
#define CHAOS_DATAPATH_OWNER_MAPS_H

#include "inject/datapath/owners/owners.h"

/* A snapshot of the entries of a hash map. */
struct map_snapshot {
	void *keys, *values;
	uint32_t n, capacity; /* @capacity: the map's max_entries */
};

/* Returns a negative errno, and zeroes @ret, on failure. */
int map_snapshot__read(int map_fd, struct map_snapshot *ret);
void map_snapshot__reset(struct map_snapshot *snapshot);
/* Deletes all current entries. */
int owner_maps__clear(int map_fd);

/* Replaces the contents of processes[]. If one entry fails, the others are still written. */
int owner_maps__set_processes(int map_fd, const struct owner_process *v, size_t n,
			      uint64_t as_of_ns, struct error *err);
/* Deletes the entries of exited processes that were forked before @before_ns. */
int owner_maps__delete_exited(int map_fd, uint64_t before_ns);
int owner_maps__set_cgroups(int map_fd, const struct owner_cgroup *v, size_t n, struct error *err);

#endif
