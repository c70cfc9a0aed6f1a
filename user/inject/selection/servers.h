/* SPDX-License-Identifier: GPL-2.0-only */
/* servers.h: the addresses on which the server of an endpoint listens. */
#ifndef CHAOS_SELECTION_SERVERS_H
#define CHAOS_SELECTION_SERVERS_H

#include "inject/discover/listeners.h"
#include "inject/selection/selection.h"

/*
 * Returns listen_addresses__find() for the part of endpoint number @endpoint that is in the
 * namespace @netns_fd. The snapshot of the selection has no sockets, so the first call that needs
 * them takes another in @sockets, which starts zeroed and which the caller resets.
 */
struct listen_addresses selection__server_addresses(const struct selection *sel, size_t endpoint,
						    int netns_fd, bool inside,
						    struct snapshot *sockets);

#endif
