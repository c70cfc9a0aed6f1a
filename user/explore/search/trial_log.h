/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * trial_log.h: the trials of a search, in memory and in trials.jsonl (explore/trials_file.h). Lines:
 *   {"id": 7, "dir": "trials/7", "words": DESCRIPTION, "trial": {...}, "seen": RESULT}
 *   {"ended": "found"}: "found", "nothing", or "control" if the system fails without faults
 */
#ifndef CHAOS_EXPLORE_TRIAL_LOG_H
#define CHAOS_EXPLORE_TRIAL_LOG_H

#include "explore/search/strategy.h"
#include "lib/error.h"

struct trial_log {
	int fd;
	struct trial_entry *v; /* indexed by id */
	size_t n;
	bool resumed; /* it resumes an earlier search */
};

/*
 * Open the log in the directory @out, or start a new one. The log of another experiment (@hash), or
 * of a finished search, is replaced. @seed is the seed of the search; when resuming, it is set to
 * the seed in the log.
 */
int trial_log__open(const char *out, uint64_t hash, uint64_t *seed, struct trial_log *ret,
		    struct error *err);
void trial_log__close(struct trial_log *r);

/* Add a new trial, which starts now. Returns its id. */
size_t trial_log__add(struct trial_log *r, const struct trial *t);
/* Write trial @id with @result and the @description of its faults. */
int trial_log__write(const struct trial_log *r, size_t id, const struct trial_result *result,
		     const char *description);
/* Format the run directory of this attempt at trial @id, relative to the result directory. */
const char *trial_log__dir(const struct trial_entry *t, size_t id, char *buf, size_t size);
enum { TRIAL_PATH_SIZE = 48 };
int trial_log__finish(struct trial_log *r, const char *outcome);

#endif
