// SPDX-License-Identifier: GPL-2.0-only
#include "run/guards.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <string.h>

enum {
	INTERVAL_MS = 1000,
	COST_FACTOR = 10, /* in a long run, evaluations take up a tenth of the time */
};

struct guards {
	const struct experiment *e;
	struct journal *journal;
	struct analysis_worker *worker;
	bool pending; /* an evaluation was requested, and its result not collected yet */
	int64_t next_ns;
};

struct guards *guards__new(const struct experiment *e, struct journal *journal,
			   struct analysis_worker *worker)
{
	struct guards *g = xcalloc(1, sizeof(*g));

	*g = (struct guards){.e = e, .journal = journal, .worker = worker};
	return g;
}

void guards__free(struct guards *g)
{
	free(g);
}

int64_t guards__next(const struct guards *g)
{
	return g->next_ns;
}

/* Stops evaluating the guards. A new worker will write the report. */
static void disable(struct guards *g, const char *reason)
{
	analysis_worker__stop(g->worker);
	journal__note(g->journal, NOTE_WARNING, "guards are no longer evaluated: %s", reason);
}

static void request_evaluation(struct guards *g, const struct injector *injector, int64_t now)
{
	json_auto_t *counts = injector__active_counts(injector);
	int r = analysis_worker__evaluate(g->worker, counts);

	g->next_ns = now + INTERVAL_MS * NS_PER_MS;
	g->pending = true;
	if (r)
		disable(g, strerror(-r));
}

static void fire(struct journal *j, const char *condition, int64_t now)
{
	journal__end(j, RUN_ABORTED, "guard: %.400s", condition);
	journal__event(j, EVENT_GUARD, now,
		       json_pack("{s:s,s:s}", "expr", condition, "text", journal__reason(j)));
	journal__log(j, now, "%s: the run ends here", journal__reason(j));
}

bool guards__tick(struct guards *g, const struct injector *injector, int64_t now)
{
	if (!g->e->n_guards || !analysis_worker__is_running(g->worker))
		return false;
	if (g->pending) {
		int64_t elapsed_ns;
		int fired, r;

		r = analysis_worker__poll(g->worker, &fired, &elapsed_ns);
		if (r < 0)
			disable(g, "their process has died");
		if (r <= 0)
			return false;
		g->pending = false;
		if (fired >= 0) {
			fire(g->journal, g->e->guards[fired].text, now);
			return true;
		}
		if (g->next_ns < now + elapsed_ns * COST_FACTOR)
			g->next_ns = now + elapsed_ns * COST_FACTOR;
	}
	if (now >= g->next_ns)
		request_evaluation(g, injector, now);
	return false;
}
