/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * grace.h: shorter RCU grace periods while many programs are attached or detached. For each tcx
 * link, the kernel waits for a grace period of 15 to 30 ms, and holds the lock of all network
 * settings meanwhile. If /sys/kernel/rcu_expedited is not 0, this takes only 0.1 ms.
 *
 * This switch is for the whole machine. So a separate process sets it, and sets it back when the
 * controller is done or has ended. If the controller was killed, the process also makes the kernel
 * detach its links faster. Several runs share the switch with a lock on the file. If the process is
 * killed too while the switch is on, the next run or `chaos clear` sets it back: it has a value
 * that only chaos writes.
 */
#ifndef CHAOS_DATAPATH_GRACE_H
#define CHAOS_DATAPATH_GRACE_H

#include <stdbool.h>

struct grace;

/* Start the process. NULL: it is not possible here, and all takes longer. */
struct grace *grace__open(void);
/* Make grace periods short, or as they were before. Returns when this is done. NULL is fine. */
void grace__shorten(struct grace *g, bool on);
/*
 * When this process is killed, the kernel closes its descriptors from the highest down, and so
 * detaches the links. The process of @g must learn of this first, so its socket gets a descriptor
 * above @fd.
 */
void grace__stay_above(struct grace *g, int fd);
void grace__close(struct grace *g);

/* Set the switch back if all who have used it were killed. */
void grace__restore(void);

#endif
