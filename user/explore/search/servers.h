/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * servers.h: the servers that the faults of a search can target: the members of a resource by their
 * role, and other servers by their class. The search treats all nodes of one class
 * as equivalent. Pure functions.
 */
#ifndef CHAOS_EXPLORE_SERVERS_H
#define CHAOS_EXPLORE_SERVERS_H

#include "record/reader/history.h"
#include "spec/experiment/experiment.h"

#include <jansson.h>

/* A port of a search has its number in the low 16 bits, and above them IPPROTO_*, or 0 for any. */
#define PORT_OF(number, proto) ((unsigned int)(number) | (unsigned int)(proto) << 16)
#define PORT_NUMBER(port) ((port)&0xffff)
#define PORT_PROTO(port) ((port) >> 16)

/* The ports of the connections between servers. */
struct server_ports {
	unsigned int *v;
	size_t n;
};

struct trial_server {
	char *name;	    /* of the node */
	unsigned int class; /* the same for nodes that differ only in numbers */
	bool member;	    /* a probe polls its role in the resource */
	struct server_ports ports;
};

struct trial_servers {
	struct trial_server *v; /* the lab nodes that run a command */
	size_t n, n_classes, n_members;
	char *resource; /* faults target its leader and followers; NULL: there are no roles */
	bool several_resources; /* there are other resources, so faults must name this one */
	bool has_other_nodes;	/* clients or servers run on nodes outside the resource */
	struct server_ports member_ports; /* those of all members */
};

/* @control is the summary of the control run. A resource that had no leader in it is not used. */
void servers__find(const struct experiment *e, const json_t *control, struct trial_servers *ret);
/* Set the ports from the `links` of the control run @h (explore/links/links.h). */
void servers__add_ports(struct trial_servers *p, const struct history *h, const json_t *links);
/* The first server of a class gets its faults. Make that one with much more traffic in @h, if any. */
void servers__prefer_busy(struct trial_servers *p, const struct history *h);
void servers__reset(struct trial_servers *p);

#endif
