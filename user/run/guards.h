/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * guards.h: a guard aborts the run when its condition is true for what has been recorded so far.
 * Guards are evaluated by the same code as expectations, so the two never disagree. A condition on
 * a value that is not known yet is false: lost writes, for instance, are known only after the final
 * reads. In a long run an evaluation takes seconds, so it is asynchronous, in a child of the
 * analysis worker.
 */
#ifndef CHAOS_RUN_GUARDS_H
#define CHAOS_RUN_GUARDS_H

#include "inject/injector.h"
#include "run/analysis_worker.h"

struct guards;

/* The arguments are borrowed. */
struct guards *guards__new(const struct experiment *e, struct journal *journal,
			   struct analysis_worker *worker);
/* Accepts NULL. */
void guards__free(struct guards *g);

/*
 * Makes guards__tick() also end the run, as complete, once judge__is_steady() holds. Call it before
 * the worker starts.
 */
void guards__end_when_steady(struct guards *g);

/*
 * Collects the last evaluation and requests the next one if it is due. Ends the run as aborted and
 * returns true if a guard has fired, or if the guards can no longer be evaluated.
 */
bool guards__tick(struct guards *g, const struct injector *injector, int64_t now);
/* The same for a run that has reached @end_ns: waits for an evaluation of all until then. */
bool guards__finish(struct guards *g, const struct injector *injector, int64_t end_ns);
/* The run time at which the next evaluation is due. */
int64_t guards__next(const struct guards *g);

/*
 * For a coordinator, which has no injector: takes ownership of @counts, and uses them in place of
 * injector__active_counts().
 */
void guards__set_counts(struct guards *g, json_t *counts);
/*
 * For a coordinator: the record of @machine arrives @lag_ns late. Ends the run as aborted and returns
 * true if that is too late for the guards. The limit is lower @at_end, when no evaluation follows.
 */
bool guards__check_lag(struct guards *g, const char *machine, int64_t lag_ns, bool at_end,
		       int64_t now);
/* The condition of the guard that has fired, or NULL. Accepts NULL. */
const char *guards__fired(const struct guards *g);

#endif
