/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * run_event.h: the "run" event, which describes the experiment so that a report needs only the
 * record.
 */
#ifndef CHAOS_RUN_RUN_EVENT_H
#define CHAOS_RUN_RUN_EVENT_H

#include "observe/observer.h"

/* @node may be NULL. So may @injector and @observer, if the run failed before they were created. */
json_t *run_event__build(const struct experiment *e, const char *run_id, const char *node,
			 const struct journal *journal, const struct injector *injector,
			 const struct observer *observer);

#endif
