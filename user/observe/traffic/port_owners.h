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
 * Returns the name under which to record @s, or NULL if no endpoint has that port. All samples of
 * one round have the same @now, so that the descriptors of the processes are read at most once.
 */
const char *port_owners__name(struct port_owners *o, const struct listen_sample *s, int64_t now);

/*
 * Within a namespace, packets are counted when they are sent, where only the sending process is
 * known. This sets the server of @b to the process that listens on its port. Returns false if @b is
 * the traffic of processes that are no endpoints.
 */
bool port_owners__resolve(struct port_owners *o, struct dp_bins *b);

#endif
