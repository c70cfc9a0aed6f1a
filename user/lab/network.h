/* SPDX-License-Identifier: GPL-2.0-only */
/* network.h: the network namespaces of a lab, and the bridge that connects them. */
#ifndef CHAOS_LAB_NETWORK_H
#define CHAOS_LAB_NETWORK_H

#include "lab/nodes.h"

/*
 * Create and connect a namespace for each node, and one for the bridge. The caller closes them,
 * also after a failure, when only some may exist. @progress may be NULL.
 */
int lab_network__create(struct lab_nodes *nodes, int *bridge_netns, lab_progress_fn *progress,
			void *arg, struct error *err);

#endif
