/* SPDX-License-Identifier: GPL-2.0-only */
/* connections.h: detects reconnect floods and connection storms. */
#ifndef CHAOS_ANALYSIS_CONNECTIONS_H
#define CHAOS_ANALYSIS_CONNECTIONS_H

#include "judge/analysis/herd/herd.h"
#include "judge/analysis/timing.h"
#include "record/reader/history.h"

/* Adds its evidence to @x. */
void connections__find(const struct history *h, const struct timing *t, struct herd *x);

#endif
