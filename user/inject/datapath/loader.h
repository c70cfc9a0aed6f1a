/* SPDX-License-Identifier: GPL-2.0-only */
/* loader.h: creates the maps, sized for the plan, and loads the BPF programs. */
#ifndef CHAOS_DATAPATH_LOADER_H
#define CHAOS_DATAPATH_LOADER_H

#include "inject/datapath/delay_line/delay_line.h"
#include "inject/datapath/attach/dispatcher.h"
#include "inject/datapath/maps.h"
#include "inject/datapath/owners/owners.h"

/* What determines the sizes of the maps and the load-time constants. */
struct loader_input {
	const struct dp_plan *plan;
	const struct compiled *tables;
	size_t n_netns;
};

/* Creates the maps and loads the hook program. It must precede the other functions. */
int loader__load_hook(const struct loader_input *in, struct dp_maps *maps, struct attach_progs *ret,
		      struct error *err);
/* Loads the delay line's programs, and the jitter distributions that they use. */
int loader__load_line(const struct dp_plan *plan, struct dp_maps *maps, int ret[N_LINE_PROGS],
		      struct error *err);
/* Loads the programs of bpf/owner.bpf.c. Those that this kernel does not support are -1. */
int loader__load_owners(struct dp_maps *maps, struct owner_progs *ret, struct error *err);

enum { TRACING_PROGS = 5 };

/* The links of the TCP tracepoint programs (bpf/traffic.bpf.c). */
struct tracing {
	int link[TRACING_PROGS]; /* -1: not attached */
	bool tcp, drops, resets;
	char missing[192]; /* why something other than the reset reasons is missing, or "" */
};

/* Attaches as many of the tracing programs as the kernel supports. @t->link must be all -1. */
int loader__attach_tracing(struct dp_maps *maps, struct tracing *t, struct error *err);

#endif
