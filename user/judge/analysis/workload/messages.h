/* SPDX-License-Identifier: GPL-2.0-only */
/* messages.h: the messages that a queue has lost. */
#ifndef CHAOS_ANALYSIS_MESSAGES_H
#define CHAOS_ANALYSIS_MESSAGES_H

#include "judge/analysis/workload/finals.h"
#include "record/reader/history.h"

struct messages {
	int64_t undelivered;	 /* acknowledged, never popped, and in no final read */
	int64_t lost;		 /* how many of them are certainly lost */
	const char *why_unknown; /* why the others may not be */
};

struct messages messages__count(const struct history *h, size_t workload, const struct finals *f);

#endif
