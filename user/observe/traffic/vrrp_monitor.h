/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * vrrp_monitor.h: records who sends VRRP advertisements, and who announces an address (gratuitous
 * ARP, unsolicited neighbour advertisements), as seen on the interfaces of a node. The packet
 * socket sees outgoing packets, and incoming ones before a fault drops them at ingress. One
 * process, which sends nothing.
 */
#ifndef CHAOS_RECORD_WIRE_H
#define CHAOS_RECORD_WIRE_H

#include "lib/worker.h"
#include "record/recorder.h"

/* The arguments are borrowed until this returns. Needs CAP_NET_RAW in the namespace. */
int vrrp_monitor__start(const char *resource, const char *node, int netns_fd, struct recorder *r,
			struct worker *ret, struct error *err);

#endif
