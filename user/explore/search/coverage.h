/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * coverage.h: the faults that a search has tried, with their results. Pure functions.
 */
#ifndef CHAOS_EXPLORE_COVERAGE_H
#define CHAOS_EXPLORE_COVERAGE_H

#include "explore/search/trial_log.h"

/*
 * Returns {name, classes: [sentence], kinds: [description], trials: [{id, dir, verdict, broke, words,
 * faults: [{kind, moment, for_s, wait_s}]}]}, a new reference. `moment` is the trigger. `classes` says which classes of trials
 * were tried, and how long the rest would take with @jobs at a time. A kind is a fault type with the
 * servers that it targets; `kind` is an index into `kinds`. @overloaded is as in struct search_findings.
 */
json_t *coverage__build(const char *name, const struct strategy *s, size_t jobs, bool overloaded);

#endif
