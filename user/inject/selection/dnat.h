/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * dnat.h: finds servers that clients reach through an address that this host translates (DNAT), by
 * reading the conntrack tables. Without this, a fault would act only on the packets from the
 * clients.
 */
#ifndef CHAOS_INJECT_DNAT_H
#define CHAOS_INJECT_DNAT_H

#include "inject/selection/selection.h"
#include "spec/experiment/experiment.h"

/*
 * Updates the translated addresses in @sel->dp, and returns true if they have changed. To bound its
 * cost, it does nothing before *@next_ns (CLOCK_MONOTONIC, initially 0), which it advances.
 */
bool dnat__scan(const struct selection *sel, int64_t *next_ns);

/*
 * Sends a SYN from this namespace to each single address and port of @f, the only fault of @e,
 * so that conntrack shows whether it is translated. The handshake is not completed, so no server
 * accepts a connection.
 */
void dnat__probe(const struct experiment *e, const struct fault *f);

#endif
