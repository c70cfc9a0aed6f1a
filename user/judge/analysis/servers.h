/* SPDX-License-Identifier: GPL-2.0-only */
/* servers.h: the servers that exited during the run. */
#ifndef CHAOS_ANALYSIS_SERVERS_H
#define CHAOS_ANALYSIS_SERVERS_H

#include "record/reader/history.h"

#include <jansson.h>

/* Returns whether a server exited on its own, by a signal or with a non-zero status. */
bool servers__crashed(const struct history_node_event *e);
/* Returns HISTORY_NONE if the record is too old to tell, or lacks the status of an exit. */
int64_t servers__count_crashed(const struct history *h);
/* Returns the member "servers.exits" of summary.json (new reference). */
json_t *servers__exits_json(const struct history *h);

#endif
