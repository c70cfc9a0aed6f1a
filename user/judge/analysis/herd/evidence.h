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
/* Returns the requests per second to the service of @m in @w, from the nodes whose load no workload can raise. */
double herd_metric__independent_requests(const struct history *h, const struct herd *x,
					 const struct herd_metric *m, struct window w);

enum herd_health { HEALTH_UNKNOWN, HEALTH_SERVED, HEALTH_FAILING };

/* Returns how the requests of @m fared in @in, which is compared with the baseline of @e. */
enum herd_health herd_metric__health(const struct history *h, const struct herd *x,
				     const struct herd_metric *m, const struct episode *e,
				     const struct windows *in);
/*
 * Returns whether what happened to @m during @e is due to other faults: it began within an outage,
 * or requests were served whenever it was the only fault.
 */
bool herd_metric__is_bystander(const struct history *h, const struct herd *x,
			       const struct herd_metric *m, const struct episode *e);
/* Adds "the fault" to @t, or if the run has several, which one @e is. */
void herd__name_episode(const struct herd *x, const struct episode *e, struct text *t);

#endif
