/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * steering.h: lets the hooks hand a packet to another CPU (bpf/lib/in_transit.h). The second receive
 * queue of the delay veth has Receive Packet Steering to all CPUs, and a packet's hash selects one.
 */
#ifndef CHAOS_DATAPATH_STEERING_H
#define CHAOS_DATAPATH_STEERING_H

#include "inject/datapath/maps.h"

enum { STEERING_RX_QUEUES = 2 };

/*
 * Enables it on the device @name of the caller's network namespace. Unless @maps is NULL, writes the
 * hash of each CPU to its map `transit`, which must not be in use yet. Returns 0 or -errno, as
 * without CONFIG_RPS or the permission to mount sysfs.
 */
int steering__enable(const char *name, const struct dp_maps *maps);

#endif
