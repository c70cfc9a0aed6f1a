/* SPDX-License-Identifier: GPL-2.0-only */
/* defaults.h: the default expectations of the table of metrics, and the `allow:` that waives them. */
#ifndef CHAOS_VERDICT_DEFAULTS_H
#define CHAOS_VERDICT_DEFAULTS_H

#include "lib/error.h"

#include <jansson.h>

struct expect;
struct expect_names;
struct metric;

/* Returns the default of @m for the full @path (paths.h) as {expr, path} (new reference). */
json_t *default__json(const struct metric *m, const char *path);
/* Returns the defaults of all values in @summary, which has no analysis (new reference). */
json_t *defaults__of_summary(const json_t *summary);
/* Returns whether the metric at the full @path has a default, and @value does not meet it. */
bool defaults__missed(const char *path, const json_t *value);

/* Returns whether the entry @name of `allow:` covers the default @e. */
bool allow__covers(const char *name, const struct expect *e);
/*
 * Validates an entry of `allow:`. Returns -EINVAL, with the valid names, if it covers no default.
 */
int allow__check(const char *name, const struct expect_names *names, struct error *err);

#endif
