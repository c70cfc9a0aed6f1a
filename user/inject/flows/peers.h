/* SPDX-License-Identifier: GPL-2.0-only */
/* peers.h: finds the other end of a socket among those of a snapshot. */
#ifndef CHAOS_FLOWS_PEERS_H
#define CHAOS_FLOWS_PEERS_H

#include "lib/abi.h"
#include "inject/discover/discover.h"

/* A socket of the snapshot. */
struct flow_socket {
	uint32_t netns, socket; /* indices in the snapshot; DISCOVER_NONE if there is none */
};

struct peers;

struct peers *peers__of(const struct snapshot *s);
void peers__free(struct peers *p);
/* The first process that has the socket open, or DISCOVER_NONE. */
uint32_t peers__owner(const struct peers *p, struct flow_socket k);
/* The other end of the same connection. */
struct flow_socket peers__other_end(const struct peers *p, struct flow_socket k);
/* The namespace that has @addr, as seen from @from, or DISCOVER_NONE if none or several do. */
uint32_t peers__netns(const struct peers *p, uint32_t from, const struct chaos_addr *addr);
/* The socket that listens on @addr and @port in the namespace @netns. */
struct flow_socket peers__listener(const struct peers *p, uint32_t netns, uint8_t proto,
				   const struct chaos_addr *addr, uint16_t port);

#endif
