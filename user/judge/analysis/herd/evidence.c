// SPDX-License-Identifier: GPL-2.0-only
#include "judge/analysis/herd/evidence.h"
#include "lib/array.h"

#include <stdlib.h>

#define EVIDENCE_MAX 8 /* for each sign */

void herd__add_evidence(struct herd *x, enum herd_sign sign, double measured, double baseline,
			struct text *t)
{
	static const enum herd_kind proves[HERD_SIGNS] = {
		[SIGN_CONCURRENT_FETCHES] = HERD_STAMPEDE,
		[SIGN_RECONNECTS] = HERD_FLOOD,
		[SIGN_SURGE_FILLS_QUEUE] = HERD_CONNECTIONS,
		[SIGN_RETRIES] = HERD_RETRIES,
	};
	size_t n = 0;

	for (size_t i = 0; i < x->n_evidence; i++)
		n += x->evidence[i].sign == sign;
	if (n < EVIDENCE_MAX)
		*ARRAY_ADD(x->evidence, x->n_evidence) = (struct herd_evidence){
			sign, proves[sign], measured, baseline, text__take(t)};
	free(t->v);
}

bool herd__has_evidence(const struct herd *x, enum herd_kind kind)
{
	for (size_t i = 0; i < x->n_evidence; i++)
		if (x->evidence[i].kind == kind)
			return true;
	return false;
}

const char *herd_metric__name(const struct history *h, const struct herd_metric *m)
{
	return m->service ? m->service : m->workload >= 0 ? h->workloads[m->workload].name : NULL;
}

enum service_reach herd_metric__reaches(const struct history *h, const struct herd_metric *w,
					const struct herd_metric *s)
{
	return w->reach && s->service ? w->reach[h->bins[s->bins.first].server + 1] : REACH_NONE;
}
