/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * servers.h: the servers that faults of a search can hit: the members of a resource by their role,
 * and other servers by the programs that they run. The search treats all nodes of one class alike.
 * Pure.
 */
#ifndef CHAOS_SERVERS_H
#define CHAOS_SERVERS_H

#include "spec/experiment/experiment.h"

#include <jansson.h>

struct trial_server {
	char *name;	    /* of the node */
	unsigned int class; /* nodes that run the same programs have the same class */
	bool member;	    /* asked for its role in the resource */
};

struct servers {
	struct trial_server *v; /* servers: nodes that run something */
	size_t n, n_classes, n_members;
	char *resource; /* the faults use its leader and followers; NULL: there are no roles */
	bool several;	/* there are more resources, so faults must name this one */
	bool outside;	/* clients or servers run in nodes that are no members */
};

/*
 * @control is the summary of a run without faults. A resource without a leader in it is not used.
 */
void servers__find(const struct experiment *e, const json_t *control, struct servers *ret);
void servers__reset(struct servers *p);

#endif
