/* SPDX-License-Identifier: GPL-2.0-only */
/* checks.h: runs the history checkers (judge/check/check.h) on the operations of each workload. */
#ifndef CHAOS_ANALYSIS_CHECKS_H
#define CHAOS_ANALYSIS_CHECKS_H

#include "lib/error.h"

#include <jansson.h>
#include <stddef.h>
#include <stdio.h>

struct claims;
struct history;

/* Returns the member "checks" of summary.json (new reference). */
json_t *checks__json(const struct history *h, const struct claims *claims);

/*
 * Finds the index of workload @name or, if @name is NULL, of the only workload that has a check.
 * Returns -EINVAL with a message that lists the workloads that have one.
 */
int checks__find_workload(const struct history *h, const char *name, size_t *ret,
			  struct error *err);
/*
 * Writes the operations of workload @w, as its checker receives them, in Jepsen's format: EDN, or
 * JSON lines. Returns 0 or -EIO.
 */
int checks__export(const struct history *h, size_t w, bool json, FILE *out);

#endif
