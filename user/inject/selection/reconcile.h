/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * reconcile.h: keeps the members up to date while processes, cgroups, containers, namespaces and
 * the addresses of DNS names come and go.
 *
 * A kernel event triggers a new match at once. About once a second everything is matched
 * regardless, to catch changes without an event, such as a process that enters another namespace.
 * If only pods of the members file are selected on this host, only the missing ones are searched
 * for.
 *
 * If what the selectors match cannot change, there is no reconciler. All functions then accept NULL
 * and do nothing.
 */
#ifndef CHAOS_INJECT_RECONCILE_H
#define CHAOS_INJECT_RECONCILE_H

#include "inject/context.h"

struct reconciler;

int reconciler__open(const struct inject_context *ctx, struct reconciler **ret, struct error *err);
void reconciler__close(struct reconciler *rc);

/* Descriptors to poll for reading, or -1 if there is nothing to wait for now. */
int reconciler__watch_fd(const struct reconciler *rc);
int reconciler__members_fd(const struct reconciler *rc);
/* When reconciler__tick() is due even without an event (CLOCK_MONOTONIC), or INT64_MAX. */
int64_t reconciler__next(const struct reconciler *rc);

/*
 * Reads the events, matches again if that is due, and updates the data plane and the record.
 * @ret_scope_changed is always set; it is true if plan__scope() may have changed.
 *
 * Returns -EINVAL if the selectors match more than maxEndpoints allows, and the run must end. Other
 * errors are only noted.
 */
int reconciler__tick(struct reconciler *rc, bool *ret_scope_changed, struct error *err);

#endif
