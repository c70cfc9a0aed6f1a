/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * loopback.h: lets the packets of a loopback device return from the delay line.
 *
 * On the delay line, packets lose the dst entry and the conntrack entry that they normally retain
 * across lo. line_return (delay_line.bpf.c) looks up the route again. But conntrack would treat a NATed
 * packet as the start of a new connection, and the replies would be misdirected. An nftables rule
 * therefore sets notrack for packets on lo that have no conntrack entry, which are ours. Replies
 * that the delay line generates are marked and excluded from the rule, because they need reverse
 * NAT.
 *
 * Since Linux 5.12, the rule is removed with its process. On older kernels it survives SIGKILL, but
 * has no effect on other packets. There, each run holds a flock on the network namespace. If nobody
 * holds the lock, `chaos clear` or the next run that ends there removes the rule.
 */
#ifndef CHAOS_LOOPBACK_H
#define CHAOS_LOOPBACK_H

#include "lib/error.h"

struct mnl_socket;

struct loopback {
	int netns;		  /* open for its lock; -1: not needed */
	struct mnl_socket *rules; /* owns the table; NULL if the kernel does not support that */
	char table[32];
};

/* Add the rule in the current network namespace. @name: name of its table. */
int loopback__open(struct loopback *l, const char *name, struct error *err);
/* Must be called in the same namespace. Accepts a zeroed @l. */
void loopback__close(struct loopback *l);
/* Removes the rule that a killed run left in @netns, unless another run needs it. */
void loopback__restore(int netns);

#endif
