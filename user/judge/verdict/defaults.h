/* SPDX-License-Identifier: GPL-2.0-only */
/* defaults.h: the default expectations, and the `allow:` list that waives them. */
#ifndef CHAOS_VERDICT_DEFAULTS_H
#define CHAOS_VERDICT_DEFAULTS_H

#include "lib/error.h"

#include <jansson.h>
#include <stdbool.h>

struct analysis;
struct expect_names;
struct history;

/* Returns the defaults that apply and are not replaced, as an array of strings (new reference). */
json_t *defaults__list(const struct analysis *a, const json_t *checks);
/* Returns whether the experiment's `allow:` covers the default expectation @text. */
bool defaults__allowed(const struct history *h, const char *text);
/*
 * Validates an entry of `allow:`. Returns -EINVAL, with the valid names, if it covers no default.
 */
int allow__check(const char *name, const struct expect_names *names, struct error *err);
/* Returns whether the metric @path has a default, and @value does not meet it. */
bool defaults__missed(const char *path, const json_t *value);

#endif
