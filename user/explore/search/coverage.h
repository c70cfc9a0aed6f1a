/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * coverage.h: the faults that a search has tried, with their results, for explore.html. Pure
 * functions.
 */
#ifndef CHAOS_EXPLORE_COVERAGE_H
#define CHAOS_EXPLORE_COVERAGE_H

#include "explore/search/trial_log.h"

/*
 * Returns {name, found, kinds: [description], trials: [{id, dir, verdict, broke, words, faults:
 * [{kind, moment, for_s, wait_s}]}]}, a new reference. A kind is a fault type with the servers that
 * it targets; `kind` is an index into `kinds`. @found describes the finding, and is NULL if there
 * is none.
 */
json_t *coverage__build(const char *name, const struct trial_log *r, const struct trial_servers *p,
			unsigned int actions, json_t *found);

#endif
