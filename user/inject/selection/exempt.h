/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * exempt.h: connections that faults never affect, so that the user is not locked out: the SSH
 * session from which chaos was started, the name servers, the Kubernetes API server, and the
 * addresses of the node itself.
 */
#ifndef CHAOS_EXEMPT_H
#define CHAOS_EXEMPT_H

#include "inject/datapath/dataplane.h"
#include "lib/addr.h"

/*
 * Adds the exemptions to @plan. @host adds the name servers and the API server, for faults on the
 * caller's own namespace.
 */
void exempt__find(struct dp_plan *plan, bool host);

struct members_file;
struct dataplane;

/*
 * Exempts the SSH connections of the coordinator that @m lists, even if their addresses are
 * targets. That includes the ports of the SSH servers, so that a new login works during a fault
 * too, and the connections that ssh and sshd have opened from this machine, which may lead to a
 * jump host.
 */
void exempt__control_connections(struct dp_plan *plan, const struct members_file *m);

/* What is currently exempt because of the members file. */
struct node_exempts {
	struct dp_exempt *v;
	size_t n;
};

/*
 * Exempts the node's addresses that @m lists, except those that the experiment names as a target.
 * Also exempts the ports from which a pod sends its probes, if @m asks for that.
 * Call it again when @m or the targets have changed; it also removes obsolete exemptions. Updates
 * @current, @plan, and @dp unless that is NULL. Returns 0 or a negative errno.
 */
int exempt__node(struct node_exempts *current, struct dp_plan *plan, struct dataplane *dp,
		 const struct members_file *m);

/*
 * Exempts the outer packets of each VPN of a member, if a fault of @plan would otherwise add up on
 * a packet and on the one that carries it.
 */
void exempt__vpns(struct dp_plan *plan);

#endif
