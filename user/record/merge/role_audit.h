/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * role_audit.h: compares the roles on which the decider acted with those that the probes of all
 * nodes recorded. Reports are sent only when they change, so the decider cannot notice itself that
 * one is held up. Times are run time in ns.
 */
#ifndef CHAOS_RECORD_ROLE_AUDIT_H
#define CHAOS_RECORD_ROLE_AUDIT_H

#include "lib/window.h"
#include "record/reader/event_parser.h"

struct role_audit;

/* A decision that the recorded roles contradict. The strings belong to the audit. */
struct stale_decision {
	const char *endpoint, *role, *resource;
	bool held;	     /* what the decider assumed */
	struct window wrong; /* from when the opposite was true, until it last assumed that */
};

struct role_audit *role_audit__new(void);
void role_audit__free(struct role_audit *a);

/*
 * Notes the current event of @in, if it is a role sample or a decision. @run is the run event of
 * its file. The samples of a server must be in order within a file.
 */
void role_audit__add(struct role_audit *a, struct event_parser *in, const json_t *run);

/*
 * Returns true if a decision about @fault was made although the opposite had been true for longer
 * than its `max_age_ns`. What happens after a decision, as by the fault itself, does not count.
 * @endpoints has the endpoint of each instance, and two clocks differ by at most @clock_error_ns.
 * Call it after the last role_audit__add(). O(changes * servers + decisions).
 */
bool role_audit__find_stale(struct role_audit *a, const char *fault, const json_t *endpoints,
			    int64_t clock_error_ns, struct stale_decision *ret);

#endif
