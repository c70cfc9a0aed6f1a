// SPDX-License-Identifier: GPL-2.0-only
#include "run/guards.h"
#include "judge/verdict/expect.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <string.h>

enum {
	INTERVAL_MS = 1000,
	COST_FACTOR = 10, /* in a long run, evaluations take up a tenth of the time */
	/* An evaluation may take this long, plus a multiple of the CPU time of the last one. */
	TIMEOUT_MS = 5000,
	TIMEOUT_FACTOR = 10,
	END_LAG_MS = 2 * INTERVAL_MS,
};

struct guards {
	const struct experiment *e;
	struct journal *journal;
	struct analysis_worker *worker;
	json_t *counts; /* of guards__set_counts(), or NULL */
	const char *fired;
	bool until_steady;
	bool pending; /* an evaluation was requested, and its result not collected yet */
	int64_t next_ns;
	int64_t tick_ns;      /* the time of the previous tick */
	int64_t waited_ns;    /* for the pending evaluation */
	int64_t requested_ns; /* when the last evaluation was requested */
	int64_t checked_ns;   /* no guard fires on the record up to this time */
	int64_t cost_ns;      /* the CPU time of the last evaluation */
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
	if (g)
		json_decref(g->counts);
	free(g);
}

void guards__end_when_steady(struct guards *g)
{
	g->until_steady = true;
	analysis_worker__test_steady(g->worker);
}

void guards__set_counts(struct guards *g, json_t *counts)
{
	json_decref(g->counts);
	g->counts = counts;
}

const char *guards__fired(const struct guards *g)
{
	return g ? g->fired : NULL;
}

int64_t guards__next(const struct guards *g)
{
	return g->next_ns;
}

/* Aborts the run, which nothing protects any more. A new worker will write the report. */
static bool abort_unguarded(struct guards *g, const char *reason, int64_t now)
{
	const struct impairment event = {
		.kind = IMPAIRMENT_GUARD_LOST, .from_ns = g->checked_ns, .to_ns = now};

	analysis_worker__stop(g->worker);
	/* Without guards, the run merely loses the chance to end early. */
	g->until_steady = false;
	if (!g->e->n_guards)
		return false;
	journal__end(g->journal, RUN_ABORTED, "the guards can no longer be evaluated: %s", reason);
	journal__impair(g->journal, &event, "%s", journal__reason(g->journal));
	return true;
}

static bool abort_without_data(struct guards *g, const char *condition, int64_t now)
{
	_cleanup_free_ char *reason =
		xasprintf("the clients or probes that `%.200s` needs have yielded no data for %d s",
			  condition, SOURCE_LOST_S);

	g->checked_ns = now - SOURCE_LOST_S * NS_PER_S;
	return abort_unguarded(g, reason, now);
}

static bool abort_at_timeouts(struct guards *g, const char *condition, int64_t now)
{
	_cleanup_free_ char *reason = xasprintf(
		"requests timed out before they could reach the limit of `%.200s`; give their workload a longer `timeout`",
		condition);

	return abort_unguarded(g, reason, now);
}

bool guards__check_lag(struct guards *g, const char *machine, int64_t lag_ns, bool at_end,
		       int64_t now)
{
	_cleanup_free_ char *reason = NULL;

	if (lag_ns <= (at_end ? END_LAG_MS : TIMEOUT_MS) * NS_PER_MS)
		return false;
	reason = xasprintf("the record of %.200s arrives %.1f s late; its connection is too slow",
			   machine, (double)lag_ns / NS_PER_S);
	return abort_unguarded(g, reason, now);
}

static int request_evaluation(struct guards *g, const struct injector *injector, int64_t now)
{
	json_auto_t *counts = json_incref(g->counts) ?: injector__active_counts(injector);

	g->next_ns = now + INTERVAL_MS * NS_PER_MS;
	g->pending = true;
	g->requested_ns = now;
	g->waited_ns = 0;
	return analysis_worker__evaluate(g->worker, counts);
}

/* A long gap between ticks counts as a short one, because the worker may have been stalled too. */
static bool has_timed_out(struct guards *g, int64_t gap_ns)
{
	g->waited_ns += gap_ns < NS_PER_S ? gap_ns : NS_PER_S;
	return g->waited_ns > TIMEOUT_MS * NS_PER_MS + TIMEOUT_FACTOR * g->cost_ns;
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
	const int64_t gap_ns = now - g->tick_ns;
	int64_t cost_ns;
	int fired, r;

	if (!g->e->n_guards && !g->until_steady)
		return false;
	g->tick_ns = now;
	r = analysis_worker__poll(g->worker, &fired, &cost_ns);
	if (r == -ENODATA)
		return abort_without_data(g, g->e->guards[fired].text, now);
	if (r == -ETIME)
		return abort_at_timeouts(g, g->e->guards[fired].text, now);
	if (r < 0)
		return abort_unguarded(
			g, r == -EBADMSG ? "the record is unreadable" : "their process has died",
			now);
	if (!r)
		return has_timed_out(g, gap_ns) &&
		       abort_unguarded(g, "their process does not respond", now);
	if (g->pending) {
		g->pending = false;
		if (fired >= 0) {
			g->fired = g->e->guards[fired].text;
			fire(g->journal, g->fired, now);
			return true;
		}
		if (analysis_worker__is_steady(g->worker)) {
			journal__end(g->journal, RUN_COMPLETE, "%s", "");
			journal__log(g->journal, now,
				     "the system is steady again: the run ends here");
			return true;
		}
		g->checked_ns = g->requested_ns;
		g->cost_ns = cost_ns;
		if (g->next_ns < now + cost_ns * COST_FACTOR)
			g->next_ns = now + cost_ns * COST_FACTOR;
	}
	r = now >= g->next_ns ? request_evaluation(g, injector, now) : 0;
	return r && abort_unguarded(g, strerror(-r), now);
}

bool guards__finish(struct guards *g, const struct injector *injector, int64_t end_ns)
{
	while (g->e->n_guards && g->checked_ns < end_ns) {
		g->next_ns = g->requested_ns < end_ns ? 0 : INT64_MAX;
		if (guards__tick(g, injector, journal__now(g->journal)))
			return true;
		clock__sleep_until(clock__now() + 5 * NS_PER_MS);
	}
	return false;
}
