/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * established.h: faults that apply only to the connections that are established when the fault
 * starts, including idle ones.
 */
#ifndef CHAOS_INJECT_ESTABLISHED_H
#define CHAOS_INJECT_ESTABLISHED_H

#include "inject/context.h"

struct established;

/*
 * Lists the connections of this host for fault number @fault, which has no effect yet. That takes a
 * snapshot of all processes, and so may take longer than a short fault lasts.
 */
struct established *established__list(const struct inject_context *ctx, size_t fault);
/* Registers the connections with the data plane; a reset fault also aborts them at once. */
void established__begin(struct established *set);
/* Removes the connections from the data plane, and frees @set. Accepts NULL. */
void established__end(struct established *set);

#endif
