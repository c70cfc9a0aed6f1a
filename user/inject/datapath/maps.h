/* SPDX-License-Identifier: GPL-2.0-only */
/* maps.h: the BPF maps of a run (bpf/chaos_maps.h), and writing compiled tables to them. */
#ifndef CHAOS_DATAPATH_MAPS_H
#define CHAOS_DATAPATH_MAPS_H

#include "inject/datapath/compile/compile.h"

#include "../../../bpf/chaos_maps.h"

/* DP_MAP_control and so on, for each map of bpf/chaos_maps.h. */
enum dp_map {
#define X(name, ...) DP_MAP_##name,
	CHAOS_MAPS(X) X(captured) DP_N_MAPS
#undef X
};

/* loader__load_hook() creates the maps and fills in everything but the mappings. */
struct dp_maps {
	int fd[DP_N_MAPS];
	struct chaos_constants constants; /* the programs' .rodata */
	uint32_t max_hooks, max_endpoints, max_series;
	struct chaos_control *control; /* mmapped */
	struct chaos_windows *windows; /* mmapped, one per fault */
	size_t n_windows;
};

void dp_maps__init(struct dp_maps *maps);
void dp_maps__close(struct dp_maps *maps);

/*
 * Opens the map in which the run in process @pid counts the bytes of connections for `after`. Two
 * runs can share it, because they count by sequence numbers. Returns -ENOENT if it counts none.
 */
int dp_maps__open_streams(pid_t pid);

/* Maps control and windows into memory. */
int dp_maps__mmap_control(struct dp_maps *maps, struct error *err);
/* Maps the first @size bytes of an array into memory. Returns NULL and sets errno on failure. */
void *dp_maps__mmap(const struct dp_maps *maps, enum dp_map which, size_t size);
void dp_maps__munmap(void *p, size_t size); /* accepts NULL */

/* Invalidates the flow cache. Call it after changing a map that chaos_control.epoch lists. */
void dp_maps__invalidate(const struct dp_maps *maps);

/*
 * Updates the maps from @old (zeroed if they are empty) to @now. New entries are written before
 * anything refers to them and old ones are deleted last, so that no packet sees half of an update.
 * The caller invalidates the flow cache, even on failure.
 */
int dp_maps__update(const struct dp_maps *maps, const struct compiled *old,
		    const struct compiled *now, struct error *err);

#endif
