/* SPDX-License-Identifier: GPL-2.0-only */
/* epochs.h: detects epochs that no protocol would produce. */
#ifndef CHAOS_ANALYSIS_EPOCHS_H
#define CHAOS_ANALYSIS_EPOCHS_H

#include "record/reader/history.h"

#include <stddef.h>
#include <stdint.h>

struct epoch_anomaly {
	int64_t t_ns;
	int64_t before, now; /* @before is HISTORY_NONE if there was no earlier epoch */
};

/* Returns whether @node claimed @resource with an implausible epoch; @ret is the first case. */
bool epochs__implausible(const struct history *h, size_t resource, int node,
			 struct epoch_anomaly *ret);

#endif
