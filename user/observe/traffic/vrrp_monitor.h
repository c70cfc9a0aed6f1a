/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * vrrp_monitor.h: records which routers send VRRP advertisements, and which MACs announce an
 * address (gratuitous ARP, unsolicited neighbour advertisements), as seen on the interfaces of a
 * node. The packet socket sees outgoing packets, and incoming ones before a fault drops them at
 * ingress. The monitor is a passive worker process.
 */
#ifndef CHAOS_OBSERVE_VRRP_MONITOR_H
#define CHAOS_OBSERVE_VRRP_MONITOR_H

#include "lib/os/worker.h"
#include "record/journal.h"

/* The arguments are borrowed during the call. Needs CAP_NET_RAW in the namespace. */
int vrrp_monitor__start(const char *resource, const char *node, int netns_fd,
			struct journal *journal, struct worker *ret, struct error *err);

#endif
