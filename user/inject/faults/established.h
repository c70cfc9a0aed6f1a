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
 * Registers the established connections with the data plane; a reset fault also aborts them at
 * once. Returns NULL if fault number @fault is not restricted to established connections.
 */
struct established *established__begin(const struct inject_context *ctx, size_t fault);
/* Removes the connections from the data plane, and frees @set. Accepts NULL. */
void established__end(struct established *set);

#endif
