/* SPDX-License-Identifier: GPL-2.0-only */
/* dataplane_internal.h: struct dataplane, for the files that work on it. */
#ifndef CHAOS_DATAPLANE_INTERNAL_H
#define CHAOS_DATAPLANE_INTERNAL_H

#include "inject/datapath/attach.h"
#include "inject/datapath/compile_internal.h"
#include "inject/datapath/dataplane.h"
#include "inject/datapath/delay_line.h"
#include "inject/datapath/grace.h"
#include "inject/datapath/owners.h"
#include "inject/datapath/pins.h"
#include "inject/datapath/places.h"

#include "../../../bpf/chaos_maps.h"

/* DP_MAP_control and so on, for each map of bpf/chaos_maps.h. */
enum dp_map {
#define X(name, ...) DP_MAP_##name,
	CHAOS_MAPS(X) X(captured) DP_N_MAPS
#undef X
};

/* A device with hooks. */
struct attached {
	size_t netns; /* index into places */
	uint32_t number;
	struct chaos_hook hook;	   /* hooks[number] */
	struct attach_progs entry; /* with clsact: kept open, so that clear.c sees that we live */
	struct attach at;
};

/* Programs of the delay line (bpf/line.bpf.c). */
enum { LINE_TURN, LINE_DECIDE, LINE_RETURN, LINE_BACK, N_LINE_PROGS };

enum { TRACING_PROGS = 5 };

/* Tracepoints of the kernel's TCP (bpf/traffic.bpf.c), as links. */
struct tracing {
	int link[TRACING_PROGS]; /* -1: not there */
	bool tcp, drops, resets;
	char missing[192]; /* why something is missing, except the reasons of resets; "" */
};

struct dataplane {
	const struct dp_plan *plan; /* borrowed until dataplane__close() */
	struct places places;
	struct compile_numbers numbers;
	struct compiled now; /* what the maps hold */
	bool *endpoint_here; /* by endpoint number: has or had a namespace */
	size_t n_endpoint_here;
	int map[DP_N_MAPS];
	struct chaos_control *control;
	struct chaos_windows *windows;

	struct attach_progs hook_progs; /* open, so that tools show whose they are */
	int programs;			/* entry__programs() */
	bool *numbers_taken;		/* of hooks */
	size_t n_numbers;
	struct pins *pins; /* NULL: the faults end with this process */
	int names;	   /* pinned for keep.c; -1: not yet */
	size_t n_names, max_endpoints;
	bool tcx;
	struct grace *grace; /* NULL: never attached many devices at once */
	struct chaos_constants constants;

	struct chaos_recording *recording; /* NULL: the plan has no bins */
	struct chaos_series *series_keys;
	struct chaos_bins *bins;
	struct chaos_services *services;
	struct tracing tracing;

	struct owners *owners;	      /* NULL: no member is by its sockets */
	struct delay_line *line;      /* NULL: no fault needs it */
	int line_progs[N_LINE_PROGS]; /* -1: not loaded */

	struct attached *attached;
	struct dp_attachment *shown; /* the same, for others; in the same order */
	size_t n_attached;
};

/* The name of an endpoint that a program has counted. */
static inline const char *dataplane__endpoint(const struct dataplane *dp, uint32_t number)
{
	return dp->now.endpoints[number < dp->now.n_endpoints ? number : CHAOS_ENDPOINT_OTHER];
}

static inline uint32_t at_least_1(size_t n)
{
	return n ? (uint32_t)n : 1;
}

/* Set @err for the failure @r of a BPF call, with what libbpf has printed. Returns @r. */
int dataplane__fail(struct error *err, int r, const char *what);

/*
 * distributions.c: entries that the map tables needs, and writing them. They do not change during
 * the run.
 */
size_t distributions__size(const struct dp_plan *plan);
int distributions__write(const struct dp_plan *plan, int fd);

/*
 * tables.c: make the maps hold @now. @was is what they hold (all zero: nothing). New entries are
 * written before anything refers to them, and old ones are deleted last, so that no packet meets
 * half of a change.
 */
int tables__update(const struct dataplane *dp, const struct compiled *was,
		   const struct compiled *now, struct error *err);

/* Load the programs of the hooks, which makes the maps, and choose how to attach. */
int dataplane__hook_programs(struct dataplane *dp, struct error *err);
/* Load the delay line's programs. */
int dataplane__line_programs(struct dataplane *dp, struct error *err);

/* Load the programs of bpf/owner.bpf.c. -1 for those that this kernel does not support. */
int dataplane__owner_programs(struct dataplane *dp, struct owner_progs *ret, struct error *err);

/* Memory that is shared with the programs: @size bytes of a map. NULL: it cannot be mapped. */
void *dataplane__mmap(const struct dataplane *dp, enum dp_map which, size_t size);
void dataplane__munmap(void *p, size_t size); /* NULL is fine */

/* How many traffic series there is room for; 1 if the plan records none. */
uint32_t dataplane__series_max(const struct dataplane *dp);
int dataplane__open_bins(struct dataplane *dp, struct error *err);
void dataplane__close_bins(struct dataplane *dp);
/* Load and attach the tracing programs. dp->tracing.missing says what the kernel lacks. */
int dataplane__open_tracing(struct dataplane *dp, struct error *err);
/* Tell the tracing programs the namespaces of the run. */
int dataplane__set_netns_endpoints(struct dataplane *dp, struct error *err);

/* Call this after each change of the maps that chaos_control.epoch names: programs cache them. */
void dataplane__changed(struct dataplane *dp);

/* Write the owners of dp->now to the kernel. */
int dataplane__set_owners(struct dataplane *dp, struct error *err);

/* keep.c: pin what armed faults need, and tell the next process the names of new endpoints. */
void dataplane__keep(struct dataplane *dp);
void dataplane__keep_names(struct dataplane *dp);
/* counters.c */
void edge_counts__add(struct chaos_edge_counts *sum, const struct chaos_edge_counts *c);

/* Mark the endpoints that have a namespace now. */
int dataplane__note_here(struct dataplane *dp, struct error *err);

/* Compile the plan with the present addresses and devices. */
int dataplane__compile(struct dataplane *dp, bool again, struct compiled *ret, struct error *err);

/*
 * Attach hooks to the devices of dp->now.hooks, and detach all others. @all: stop at the first
 * failure; else go on with the other devices, and @err has all failures. It is no failure if a
 * device has gone.
 */
int dataplane__attach_all(struct dataplane *dp, bool all, struct error *err);
void dataplane__detach_all(struct dataplane *dp);
/*
 * When this process is killed, the kernel closes its files from the highest descriptor down. Give
 * the highest one to the array of the programs: without this array, all packets pass at once. To
 * detach the links takes longer.
 */
void dataplane__order_end(struct dataplane *dp);

#endif
