/* SPDX-License-Identifier: GPL-2.0-only */
/* minority.h: the writes that a minority of the servers acknowledged while it was cut off. */
#ifndef CHAOS_ANALYSIS_MINORITY_H
#define CHAOS_ANALYSIS_MINORITY_H

#include "judge/analysis/leadership/claims.h"
#include "record/reader/history.h"

#include <stddef.h>
#include <stdint.h>

struct minority {
	char *nodes; /* their names, separated by commas */
	int64_t acked;
	bool fully_cut; /* it acknowledged a write while no active partition had a `match` */
};

struct minorities {
	struct minority *v; /* those that were sent a write */
	size_t n;
	/* Two servers that were partitioned while all others still connected them, or -1. */
	int bridged[2];
};

void minorities__compute(const struct history *h, const struct claims *claims,
			 struct minorities *ret);
void minorities__free(struct minorities *m);

#endif
