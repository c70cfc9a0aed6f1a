/* SPDX-License-Identifier: GPL-2.0-only */
/* evidence.h: the measurements from which the kind of a herd is derived. */
#ifndef CHAOS_ANALYSIS_HERD_EVIDENCE_H
#define CHAOS_ANALYSIS_HERD_EVIDENCE_H

#include "judge/analysis/herd/herd.h"
#include "record/reader/history.h"
#include "lib/text.h"

/* Adds @sign with the sentence @t, which it frees. Only the first few of each sign are kept. */
void herd__add_evidence(struct herd *x, enum herd_sign sign, double measured, double baseline,
			struct text *t);
bool herd__has_evidence(const struct herd *x, enum herd_kind kind);

/* Returns the name of the service or workload, or NULL for the total of all nodes. */
const char *herd_metric__name(const struct history *h, const struct herd_metric *m);
/* Returns whether the requests of the workload of @w may arrive at the service of @s. */
enum service_reach herd_metric__reaches(const struct history *h, const struct herd_metric *w,
					const struct herd_metric *s);

#endif
