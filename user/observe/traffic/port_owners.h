/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * port_owners.h: finds the endpoint that a listening port belongs to, where endpoints are processes
 * that share their network namespace with others.
 */
#ifndef CHAOS_OBSERVE_PORT_OWNERS_H
#define CHAOS_OBSERVE_PORT_OWNERS_H

#include "inject/datapath/dataplane.h"
#include "observe/traffic/listen.h"

struct port_owners;

struct port_owners *port_owners__new(const struct dp_plan *plan); /* borrows @plan */
void port_owners__free(struct port_owners *o);			  /* accepts NULL */

/*
 * Sets the name under which to record @l, which is NULL if it belongs to no endpoint. All calls of
 * one round have the same @now, so that the descriptors of the processes are read at most once.
 */
void port_owners__name(struct port_owners *o, struct tcp_listener *l, int64_t now);

/*
 * The hooks find no receiving socket for a SYN to a port that has been closed, or that is in
 * another namespace. This sets the server of such bins to the process that last listened on the
 * port. Returns false if @b is the traffic of processes that are no endpoints.
 */
bool port_owners__resolve(struct port_owners *o, struct dp_bins *b);

#endif
