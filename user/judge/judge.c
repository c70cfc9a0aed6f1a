// SPDX-License-Identifier: GPL-2.0-only
/* judge.c: the path from a history to its summary: analyzers, checkers, verdict, findings. */
#include "judge/judge.h"
#include "judge/analysis/analysis.h"
#include "judge/analysis/workload/checks.h"
#include "judge/findings/findings.h"
#include "judge/verdict/phases.h"
#include "judge/verdict/summary.h"
#include "judge/verdict/verdict.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"

static json_t *summarize(const struct history *h, bool with_phases)
{
	_cleanup_(analysis__free) struct analysis a = {.h = h};
	json_auto_t *inconclusive = NULL;
	json_t *o;

	analysis__run(h, &a);
	a.checks = checks__json(h, a.claims);
	split__add_checks(h, a.checks, &a.split);
	o = summary__numbers(&a);
	inconclusive = verdict__decide(&a, o);
	findings__add(&a, inconclusive, o);
	if (with_phases)
		json_object_set_new(o, "phases", phases__json(&a));
	return o;
}

json_t *judge__summary(const struct history *h)
{
	return summarize(h, false);
}

json_t *judge__summary_with_phases(const struct history *h)
{
	return summarize(h, true);
}
