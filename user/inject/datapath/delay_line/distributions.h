/* SPDX-License-Identifier: GPL-2.0-only */
/* distributions.h: the jitter distributions in the tables map, which are constant during a run. */
#ifndef CHAOS_DATAPATH_DISTRIBUTIONS_H
#define CHAOS_DATAPATH_DISTRIBUTIONS_H

#include "inject/datapath/plan.h"

/* Returns the number of entries that the map needs. */
size_t distributions__size(const struct dp_plan *plan);
int distributions__write(const struct dp_plan *plan, int fd);

#endif
