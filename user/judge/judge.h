/* SPDX-License-Identifier: GPL-2.0-only */
/* judge.h: turns a recorded history into summary.json: numbers, verdict and findings. */
#ifndef CHAOS_JUDGE_H
#define CHAOS_JUDGE_H

#include <jansson.h>

struct history;

/* Returns summary.json (new reference). The same events always give the same summary. */
json_t *judge__summary(const struct history *h);

/* The same with "phases" (verdict/phases.h), which costs another pass over the run. */
json_t *judge__summary_with_phases(const struct history *h);

#endif
