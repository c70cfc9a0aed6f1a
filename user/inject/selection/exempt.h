/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * exempt.h: connections that faults never touch, so that the user is not locked out: the SSH
 * session that chaos was started from, the name servers, the Kubernetes API server, and the
 * addresses of the node itself.
 */
#ifndef CHAOS_EXEMPT_H
#define CHAOS_EXEMPT_H

#include "inject/datapath/dataplane.h"
#include "lib/addr.h"

/* @host: also the name servers and the API server, for faults on the caller's own namespace. */
void exempt__find(struct dp_plan *plan, bool host);

struct members_file;
struct dataplane;

/* Addresses of the node itself that are exempt now. */
struct node_exempts {
	struct chaos_addr *v;
	size_t n;
};

/*
 * Exempt the node's addresses that @m lists, except those that the experiment names as a target.
 * Call it again when @m or the targets have changed: it also removes exemptions. Changes @plan, and
 * @dp if it is not NULL. 0 or negative errno.
 */
int exempt__node(struct node_exempts *was, struct dp_plan *plan, struct dataplane *dp,
		 const struct members_file *m);

#endif
