/* SPDX-License-Identifier: GPL-2.0-only */
/* reporter.h: records the settings with which a driver runs. */
#ifndef CHAOS_WORKLOAD_REPORTER_H
#define CHAOS_WORKLOAD_REPORTER_H

/* A thread that records the settings of the driver at a struct load_worker, and then ends. */
void *reporter__run(void *worker);

#endif
