/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * virtual.h: trials on the test store in virtual time: the servers of raft.c, a network and clients
 * in one process. A trial of 30 s takes a few milliseconds.
 */
#ifndef TESTS_EXPLORE_VIRTUAL_H
#define TESTS_EXPLORE_VIRTUAL_H

#include "explore/raft.h"
#include "explore/search/result.h"
#include "explore/search/trial.h"

/* @bug: BUGS for none. Equal arguments give equal results. */
void virtual__trial(const struct trial *t, enum bug bug, int servers, uint64_t seed,
		    struct trial_result *ret);

#endif
