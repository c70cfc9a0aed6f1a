/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * rcu_expedited.h: expedites RCU grace periods while many programs are attached or detached. For
 * each tcx link, the kernel waits for a grace period while holding the RTNL. That takes 15 to 30
 * ms, or 0.1 ms if /sys/kernel/rcu_expedited is non-zero. bpf/README.md has measurements.
 *
 * The setting is host-wide, so dp_plan.expedite_rcu_from limits its use. A helper process sets it,
 * and restores it when the controller has finished or exited. If the controller is killed, the
 * helper also expedites the detaching of its links. Concurrent runs coordinate with a flock on the
 * file. If the helper is killed too while the setting is on, the next run that may write it or
 * `chaos clear` restores it, because it has a value that only chaos writes.
 */
#ifndef CHAOS_DATAPATH_RCU_EXPEDITED_H
#define CHAOS_DATAPATH_RCU_EXPEDITED_H

struct rcu_expedited;

/* Starts the helper process. Returns NULL if that is not possible, which only costs time. */
struct rcu_expedited *rcu_expedited__open(void);
/* Expedites grace periods or restores the setting, and waits for that. Accepts NULL. */
void rcu_expedited__set(struct rcu_expedited *rcu, bool on);
/*
 * When this process is killed, the kernel releases its descriptors from the highest down, which
 * detaches the links. The helper must notice first, so this moves its socket above @fd.
 */
void rcu_expedited__raise_fd(struct rcu_expedited *rcu, int fd);
void rcu_expedited__close(struct rcu_expedited *rcu);

/* Restores the setting if all of its users were killed. */
void rcu_expedited__restore(void);

#endif
