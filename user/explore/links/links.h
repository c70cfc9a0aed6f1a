/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * links.h: tests each link between services (`chaos explore --links`). A link is a caller, a callee
 * and its ports. Faults are injected into one link at a time, and the clients of the experiment
 * measure the impact on users. Pure: everything is computed from the histories of runs.
 *
 * A link is a JSON object, which the functions below fill in:
 *   from, to, proto (tcp, udp or both), ports
 *   faults: an array of objects with
 *     fault: its name; run: the directory of the run
 *     user: one of link_impact_names; says: the same with its numbers
 *     asked, failed: numbers of requests; waited: those still pending when the fault ended
 *     usual_ms, median_ms: median response time before and during the fault
 *     until_s: time from the end of the fault to the last response to a pending request
 *     retries: retry amplification, in calls per request; retried: the link that shows it
 *   cut, delay, reset: `user` of this fault
 *   survives, hangs, recovers, retries: aggregated over all faults
 */
#ifndef CHAOS_EXPLORE_LINKS_H
#define CHAOS_EXPLORE_LINKS_H

#include "lib/error.h"

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct history;

/* The impact of a fault on users, from harmless to severe. */
enum link_impact {
	IMPACT_NONE,
	IMPACT_SLOWER,
	IMPACT_ERRORS,
	IMPACT_HANGS,
	IMPACT_NO_RECOVERY,
	IMPACT_UNKNOWN
};
extern const char *const link_impact_names[IMPACT_UNKNOWN + 1];

/*
 * Adapt the experiment @resolved (experiment.resolved) for this test: set the clients' timeout to
 * @timeout_ns, and remove the expectations. The caller frees @ret. Returns 0 or -EINVAL.
 */
int links__experiment(const char *resolved, int64_t timeout_ns, char **ret, struct error *err);

/*
 * Build the call graph of @h: {links, users}. `users` are the links from the clients of the
 * experiment to the services. A client is a user if no server runs at its endpoint, or if its
 * endpoint is @user (may be NULL).
 */
json_t *links__find(const struct history *h, const char *user);

/*
 * Return the faults for a trial of @link as YAML, starting with fault number @first. They run in
 * sequence, each for @hold_ns. The caller frees the result; it is NULL if no faults are left.
 * @ret_duration_ns is the duration of the run.
 */
char *link__faults(const json_t *link, size_t first, int64_t hold_ns, int64_t *ret_duration_ns);
/* Return the request timeout for a trial. */
int64_t link__timeout(int64_t hold_ns);

/*
 * Append the impact of the faults in the history @h of trial @run to `faults` of @link, and return
 * how many were appended. This stops at a fault from which users did not recover, or which is
 * inconclusive; the remaining faults need another trial. An overloaded host can cause such a
 * result, so it is appended only if this is the @last attempt.
 */
int link__judge(json_t *link, const struct history *h, const char *run, bool last);

/* Fill in the values that are aggregated over all faults. */
void link__aggregate(json_t *link);

/*
 * Evaluate the expectations @expect (JSON strings) about links, and the defaults. Sets
 * "expectations", "defaults", "findings", "verdict" and "verdict_reasons" of @summary, which has
 * "links".
 */
void links__decide(json_t *summary, const json_t *expect);

#endif
