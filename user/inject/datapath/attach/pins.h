/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pins.h: lets the faults of a run outlive its process until the run's next process takes over. The
 * objects that the faults need are pinned in a bpffs directory. Nothing renews the windows in the
 * meantime, so if no process returns, the faults end with their windows (bpf/lib/window.h).
 *
 *   DIR/N/programs   the program array (dispatcher.h); without it, all packets pass
 *   DIR/N/edges      the counters, keyed by endpoint numbers
 *   DIR/N/names      the hash of the endpoint's name for each of those numbers
 *   DIR/N/hook-ID    a tcx link of a device
 *   DIR/N/line-ID    a tcx link of the delay line
 *   DIR/N/line       a link that references the delay line's network namespace
 *
 * DIR belongs to one run, and N numbers its processes from 1. An upgraded agent takes over the pins
 * of an older version, so these names must not change.
 */
#ifndef CHAOS_DATAPATH_PINS_H
#define CHAOS_DATAPATH_PINS_H

#include "inject/datapath/attach/attach.h"
#include "lib/error.h"

struct pins;

/* Creates this process's directory in @dir, and @dir itself if needed. */
int pins__open(const char *dir, struct pins **ret, struct error *err);
/* Removes what this process and earlier ones have pinned for the run. Accepts NULL. */
void pins__close(struct pins *p);
/* Removes the pins like pins__close(), but leaves @p valid. Later calls then have no effect. */
void pins__disable(struct pins *p);
/* Returns false for NULL, and after pins__disable(). */
bool pins__enabled(const struct pins *p);

/* Pins @fd as @name. A failure is logged, and that object ends with the process. Accepts NULL. */
int pins__add(const struct pins *p, const char *name, int fd);
/* Pins the tcx links of @a as @kind-ID. (clsact filters persist without pins.) */
void pins__add_links(const struct pins *p, const char *kind, const struct attach *a);
/* Remove the pins of these links. Call it before attach__close(). */
void pins__remove_links(const struct pins *p, const char *kind, const struct attach *a);
/* Pins the network namespace @netns_fd. Needs netfilter links (Linux 6.4). */
int pins__add_netns(const struct pins *p, const char *name, int netns_fd);

/*
 * Ends the faults of earlier processes and calls @fn with the directory of each. Then removes all
 * their pins except those of the delay line, which may still have queued packets; those are removed
 * with the run or at the next takeover. Returns the number of these processes.
 */
typedef void pins_old_fn(void *arg, const char *directory);
unsigned int pins__take_over(const struct pins *p, pins_old_fn *fn, void *arg);

/* Opens a pinned object. Returns a descriptor or a negative errno. */
int pins__get(const char *directory, const char *name);

#endif
