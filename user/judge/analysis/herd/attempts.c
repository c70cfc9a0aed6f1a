// SPDX-License-Identifier: GPL-2.0-only
/* attempts.c: prefix sums, because a schedule of pulses has too many windows for a pass each. */
#include "judge/analysis/herd/attempts.h"
#include "judge/analysis/intervals.h"
#include "lib/clock.h"
#include "lib/memory.h"

#include <stdlib.h>

#define BIN_NS (10 * NS_PER_MS)
#define BINS_MAX 100000

struct attempt_sums {
	uint32_t sent, failed, retries, ops, their_attempts;
};

/* Returns the first element that includes the time @t_ns, or NULL if it is outside the span. */
static struct attempt_sums *sums_after(struct attempts *a, int64_t t_ns)
{
	if (t_ns < a->span.start_ns || t_ns >= a->span.end_ns)
		return NULL;
	return &a->sums[(t_ns - a->span.start_ns) / a->width_ns + 1];
}

void attempts__index(const struct history *h, int workload, struct window span,
		     struct attempts *ret)
{
	const int64_t least_ns = window__length(span) / BINS_MAX;
	struct attempt_sums *s;
	size_t n;

	*ret = (struct attempts){span, .width_ns = least_ns > BIN_NS ? least_ns : BIN_NS};
	n = (size_t)(window__length(span) / ret->width_ns) + 2;
	ret->sums = xcalloc(n, sizeof(*ret->sums));
	for (size_t i = 0; i < h->n_attempts; i++) {
		struct history_op a;

		if (!history__attempt(h, i, &a) || a.workload != workload)
			continue;
		s = sums_after(ret, a.invoke_ns);
		if (!s)
			continue;
		s->sent++;
		s->failed += a.outcome != OP_OK;
		s->retries += a.attempt > 0;
	}
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		s = o.workload == workload ? sums_after(ret, o.scheduled_ns) : NULL;
		if (!s)
			continue;
		s->ops += o.attempts > 0;
		s->their_attempts += o.attempts;
	}
	for (s = ret->sums + 1; s < ret->sums + n; s++) {
		s->sent += s[-1].sent;
		s->failed += s[-1].failed;
		s->retries += s[-1].retries;
		s->ops += s[-1].ops;
		s->their_attempts += s[-1].their_attempts;
	}
}

void attempts__free(struct attempts *a)
{
	free(a->sums);
}

static const struct attempt_sums *sums_near(const struct attempts *a, int64_t t_ns)
{
	return &a->sums[(t_ns - a->span.start_ns + a->width_ns / 2) / a->width_ns];
}

struct attempt_counts attempts__count(const struct attempts *a, const struct windows *in)
{
	struct attempt_counts c = {0};

	for (size_t i = 0; i < in->n; i++) {
		const struct window w = window__intersect(in->v[i], a->span);
		const struct attempt_sums *from, *to;

		if (!window__exists(w))
			continue;
		from = sums_near(a, w.start_ns);
		to = sums_near(a, w.end_ns);
		c.seconds += (double)((to - from) * a->width_ns) / NS_PER_S;
		c.sent += to->sent - from->sent;
		c.failed += to->failed - from->failed;
		c.retries += to->retries - from->retries;
		c.ops += to->ops - from->ops;
		c.their_attempts += to->their_attempts - from->their_attempts;
	}
	return c;
}

double attempts__per_s(const struct attempts *a, const struct windows *in)
{
	const int64_t ns = windows__length(in);

	return ns > 0 ? attempts__count(a, in).sent * NS_PER_S / (double)ns : 0;
}
