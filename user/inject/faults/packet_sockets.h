/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * packet_sockets.h: detects programs that a fault cannot affect. A packet socket for all protocols, as
 * libpcap opens, gets each packet before the tc ingress hook does.
 */
#ifndef CHAOS_PACKET_SOCKETS_H
#define CHAOS_PACKET_SOCKETS_H

#include "inject/faults/timeline.h"

struct packet_sockets;

struct packet_sockets *packet_sockets__new(const struct inject_context *ctx);
void packet_sockets__free(struct packet_sockets *c);

/* Finds the programs that have such a socket now. It needs CAP_SYS_PTRACE. */
void packet_sockets__find_owners(struct packet_sockets *c);
/*
 * Call this after each tick of the timeline, with its @faults and the run time. A socket of one of these
 * programs in a receiver is an impairment. On a whole machine, or if it is newer, it gets a warning.
 */
void packet_sockets__tick(struct packet_sockets *c, const struct fault_state *faults, int64_t now);

#endif
