/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * trial_log.h: trials.jsonl in the result directory. It has one line for each trial that has ended,
 * with its faults and its result. A search that was stopped continues from it. Lines:
 *   {"search": {"experiment": HASH, "seed": N}}: the first line
 *   {"id": 7, "dir": "trials/7", "words": "...", "trial": {...}, "seen": {...}}
 *   {"ended": "found"}: the search is complete: "found", "nothing", or "control" if the system
 *   fails without faults
 */
#ifndef CHAOS_EXPLORE_RECORD_H
#define CHAOS_EXPLORE_RECORD_H

#include "explore/search/strategy.h"
#include "lib/error.h"

struct record {
	int fd;
	struct tried *v; /* by id */
	size_t n;
	bool resumed; /* it continues an earlier search */
};

/*
 * Open the record in the directory @out, or begin a new one. A record of another experiment
 * (@hash), or of a search that has ended, is replaced. @seed: the seed of the search; it is set to
 * that of the record if the search continues.
 */
int record__open(const char *out, uint64_t hash, uint64_t *seed, struct record *ret,
		 struct error *err);
void record__close(struct record *r);

/* Add a new trial, which starts now. Returns its id. */
size_t record__begin(struct record *r, const struct trial *t);
/* Write the result of trial @id. @words: what its faults did. */
int record__end(struct record *r, size_t id, const struct seen *seen, const char *words);
/* The run directory of this attempt at trial @id, relative to the result directory, in @buf. */
const char *record__dir(const struct tried *t, size_t id, char *buf, size_t size);
enum { RECORD_DIR_SIZE = 48 };
int record__finish(struct record *r, const char *how);

#endif
