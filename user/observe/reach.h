/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * reach.h: finds traffic that a fault on an endpoint misses, although the record attributes it to
 * that endpoint. The fault still hits other packets, so its counters do not show this.
 */
#ifndef CHAOS_OBSERVE_REACH_H
#define CHAOS_OBSERVE_REACH_H

#include "observe/instance.h"

/*
 * Returns a message for each case, by the name of the fault: [[FAULT, TEXT], ...]. It needs the
 * privileges to enter namespaces, and the servers must be listening.
 */
json_t *reach__find_gaps(const struct selection *sel, const struct instances *instances);

#endif
