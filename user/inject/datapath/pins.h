/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pins.h: lets the faults of a run outlive its process, until the next process of the run takes
 * over. What the faults need is pinned in a directory of a bpffs, so the kernel keeps it. But
 * nobody renews the windows: if no process comes back, the faults end with their windows
 * (bpf/lib/window.h).
 *
 *   DIR/N/programs   the array that entries call (entry.h): without it, all packets pass
 *   DIR/N/edges      counters, by the numbers of endpoints
 *   DIR/N/names      for each of these numbers, the hash of the endpoint's name
 *   DIR/N/hook-ID    a tcx link of a device
 *   DIR/N/line-ID    a tcx link of the delay line
 *   DIR/N/line       a link that keeps the delay line's network namespace
 *
 * DIR belongs to one run. N is the number of a process of this run, from 1 on.
 */
#ifndef CHAOS_DATAPATH_PINS_H
#define CHAOS_DATAPATH_PINS_H

#include "inject/datapath/attach.h"
#include "lib/error.h"

struct pins;

/* Make a new directory in @dir, which is made too if it is missing. */
int pins__open(const char *dir, struct pins **ret, struct error *err);
/*
 * Remove what this process and earlier ones have pinned in the directory of the run. NULL is fine.
 */
void pins__close(struct pins *p);

/* Pin @fd as @name. A failure is logged: that part then ends with the process. NULL is fine. */
int pins__add(const struct pins *p, const char *name, int fd);
/* Pin the tcx links of @a as @kind-ID. (clsact filters stay by themselves.) */
void pins__add_links(const struct pins *p, const char *kind, const struct attach *a);
/* Remove the pins of these links. Call it before attach__close(). */
void pins__remove_links(const struct pins *p, const char *kind, const struct attach *a);
/* Keep the network namespace @netns_fd. Needs links of netfilter (Linux 6.4). */
int pins__add_netns(const struct pins *p, const char *name, int netns_fd);

/*
 * End the faults of earlier processes, and call @fn with the directory of each. Then remove all
 * pins except those that hold delayed packets: these go with the run, or when the next process
 * takes over. Returns the number of these processes.
 */
typedef void pins_old_fn(void *arg, const char *directory);
unsigned int pins__take_over(const struct pins *p, pins_old_fn *fn, void *arg);

/* Open a pinned object; a descriptor, or a negative errno. */
int pins__get(const char *directory, const char *name);

#endif
