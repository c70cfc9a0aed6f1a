/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * coverage.h: a map of the faults that a search has tried, with their results, for its HTML page.
 * Pure.
 */
#ifndef CHAOS_EXPLORE_MAP_H
#define CHAOS_EXPLORE_MAP_H

#include "explore/search/trial_log.h"

/*
 * Returns {name, found, kinds: [words], trials: [{id, dir, verdict, broke, words, faults: [{kind,
 * moment, for_s, wait_s}]}]}, a new reference. A kind is a fault type with the servers that it
 * hits; `kind` is an index into `kinds`. @found: sentences about the result, first what does not
 * hold; NULL: nothing was found.
 */
json_t *map__make(const char *name, const struct record *r, const struct servers *p,
		  unsigned int actions, json_t *found);

#endif
