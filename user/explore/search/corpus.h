/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * corpus.h: the failing trials of earlier searches, one per file in corpus/ of the result
 * directory. A new search replays them first, as regression tests.
 */
#ifndef CHAOS_EXPLORE_CORPUS_H
#define CHAOS_EXPLORE_CORPUS_H

#include "explore/search/trials.h"

/* Start each trial of the corpus that still applies to the experiment. */
int corpus__replay(struct trials *t, struct error *err);
int corpus__add(const struct trials *t, const struct trial *trial, bool is_minimal);

#endif
