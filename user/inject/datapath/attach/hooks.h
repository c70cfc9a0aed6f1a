/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * hooks.h: the devices that have hooks. It reconciles them with the compiled tables: it attaches a
 * dispatcher to each new device, updates its entry in hooks[], and detaches from devices that are
 * no longer needed.
 */
#ifndef CHAOS_DATAPATH_HOOKS_H
#define CHAOS_DATAPATH_HOOKS_H

#include "inject/datapath/dataplane.h"
#include "inject/datapath/delay_line/delay_line.h"
#include "inject/datapath/maps.h"
#include "inject/datapath/attach/pins.h"
#include "inject/datapath/netns_table.h"

/* Everything here is borrowed until hooks__close(). */
struct hooks_config {
	const struct dp_plan *plan;
	const struct compiled *tables;
	const struct netns_table *netns;
	const struct dp_maps *maps;
	const struct attach_progs *progs; /* the hook program, by direction */
	struct pins *pins;		  /* may be NULL */
	struct delay_line *line;	  /* may be NULL */
	bool tcx;
};

struct hooks;

int hooks__open(const struct hooks_config *config, struct hooks **ret, struct error *err);

/*
 * Attaches to the devices in the tables and detaches from all others. With @initial, it reports
 * progress and stops at the first failure. Otherwise it continues, and appends all failures to
 * @err. A device that has disappeared is not a failure.
 */
int hooks__sync(struct hooks *hooks, bool initial, struct error *err);

/*
 * Forgets the hooks that another program has removed, so that hooks__sync() attaches them again.
 * Returns true if there were any, and names one in @err.
 */
bool hooks__find_removed(struct hooks *hooks, struct error *err);

/*
 * Detaches from all devices. If RCU grace periods were expedited for attaching, this expedites them
 * until hooks__close(), so that detaching the delay line benefits too. Both functions accept NULL.
 */
void hooks__detach_all(struct hooks *hooks);
void hooks__close(struct hooks *hooks);

/*
 * When this process is killed, the kernel releases its files from the highest descriptor down. This
 * gives the highest one to the program array, because without the array all packets pass at once,
 * whereas detaching the links takes longer.
 */
void hooks__order_fds(struct hooks *hooks);
/*
 * Returns the descriptor of the program array, which is valid until the next call that changes
 * @hooks.
 */
int hooks__program_array(const struct hooks *hooks);

/* Removes from our devices the clsact filters that use a previous process's program array. */
void hooks__remove_old_filters(const struct hooks *hooks, int old_array);

size_t hooks__devices(const struct hooks *hooks, const struct dp_attachment **ret);
/* Returns NULL if that device of namespace number @netns has no hook. */
const struct dp_attachment *hooks__device(const struct hooks *hooks, size_t netns, int ifindex);

#endif
