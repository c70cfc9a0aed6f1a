/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * loopback.h: lets the packets of a loopback device come back from the delay line.
 *
 * On the delay line, packets lose their route and their entry in the connection tracking, which
 * they otherwise keep on lo. line_return (line.bpf.c) finds the route again. But the connection
 * tracking would take a packet that NAT has changed for the first one of a new connection, and the
 * answers would go to the wrong place. So a rule of nftables makes it ignore packets on lo that
 * have no entry: these are ours. Answers that the delay line makes have a mark. The rule does not
 * apply to them, because NAT must translate them back.
 *
 * Since Linux 5.12, the rule ends with its process. On older kernels it stays after SIGKILL, but
 * changes nothing for other packets. There, each run holds a lock (flock) on the network namespace,
 * which ends with its process. If nobody holds the lock, `chaos clear` or the next run that ends
 * there removes the rule.
 */
#ifndef CHAOS_LOOPBACK_H
#define CHAOS_LOOPBACK_H

#include "lib/error.h"

struct mnl_socket;

struct loopback {
	int netns;		  /* open for its lock; -1: not needed */
	struct mnl_socket *rules; /* the table goes with it; NULL: this kernel cannot do that */
	char table[32];
};

/* Add the rule in the current network namespace. @name: name of its table. */
int loopback__open(struct loopback *l, const char *name, struct error *err);
/* Call it in the same namespace. A zeroed @l is fine. */
void loopback__close(struct loopback *l);
/* Remove the rule that a killed run has left in @netns, unless another one needs it. */
void loopback__restore(int netns);

#endif
