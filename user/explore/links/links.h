/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * links.h: tests each link between services (`chaos explore --links`). A link is a caller, a callee
 * and its ports. Faults are injected into one link at a time, and the clients of the experiment
 * measure the impact on users. Pure: everything is computed from the histories of runs.
 *
 * A link is a JSON object, which the functions below fill in:
 *   from, to, proto (tcp, udp or both), ports
 *   probed: true if only probe.h has found it
 *   faults: an array of objects, one for each trial, with
 *     fault: its name; run: the directory of the run
 *     verdict: that of the run; reason: why it did not pass
 *     killed: the servers that exited after the fault began, as in servers.exits of a run
 *     user: one of link_impact_names; says: the same with its numbers
 *     asked, failed: numbers of requests; waited: those still pending when the fault ended
 *     usual_ms, median_ms: median response time before and during the fault
 *     until_s: time from the end of the fault to the last response to a pending request
 *     in_connect: true if they waited for a new connection; otherwise absent
 *     retries: retry amplification, in calls per request; retried: the link that shows it
 *   cut, delay, reset: `user` of this fault
 *   verdict, killed, survives, hangs, recovers, retries: aggregated over all faults
 */
#ifndef CHAOS_EXPLORE_LINKS_H
#define CHAOS_EXPLORE_LINKS_H

#include "lib/error.h"

#include <jansson.h>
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

/* Return whether the expectation @text is about links, so that only a sweep can evaluate it. */
bool links__is_expectation(const char *text);

/*
 * Adapt the experiment @resolved (experiment.resolved) for this test: set the clients' timeout to
 * @timeout_ns, and remove the expectations and guards that no trial can evaluate. The caller frees
 * @ret. Returns 0 or -EINVAL.
 */
int links__experiment(const char *resolved, int64_t timeout_ns, char **ret, struct error *err);

/*
 * Build the call graph of @h: {links, users}. `users` are the links from the clients of the
 * experiment to the services. A client is a user if no server runs at its endpoint, or if its
 * endpoint is @user (may be NULL).
 */
json_t *links__find(const struct history *h, const char *user);

/* Return whether, in the run @h without faults, @link had a new connection for each request. */
bool link__connects_per_request(const json_t *link, const struct history *h);

/*
 * Return whether @link had lost most of the traffic of the run @usual before the fault of the trial @h,
 * as when a load balancer has ejected its server.
 */
bool link__is_bypassed(const json_t *link, const struct history *h, const struct history *usual);

/* Return the number of trials of @link. Each has one fault. */
size_t link__trials(const json_t *link);
/* Return the name of the fault of trial @i. */
const char *link__fault_name(const json_t *link, size_t i);
/* Return the faults of trial @i as YAML, which the caller frees. The fault lasts @fault_ns. */
char *link__faults(const json_t *link, size_t i, int64_t fault_ns);
/* Return the duration of a trial, and its request timeout. */
int64_t link__duration(int64_t fault_ns);
int64_t link__timeout(int64_t fault_ns);

/*
 * Return an element of `faults`, without its `run`, for the trial with history @h and @summary.
 * What also happened in the run without faults, which has @control_history and the summary @control,
 * is not attributed to the fault.
 */
json_t *link__judge(const struct history *h, const json_t *summary,
		    const struct history *control_history, const json_t *control);
/* Return an element of `faults` for a trial that could not be run, because of @reason. */
json_t *link__not_tested(const char *fault, const char *reason);
/* Make the verdict of @trial unknown, which has passed although its earlier attempt @failed has not. */
void link__mark_intermittent(json_t *trial, const json_t *failed);

/*
 * Return whether significantly more requests failed before any fault of the run @summary than in
 * the run @control, as when an earlier trial has damaged the service.
 */
bool link__fails_without_fault(const json_t *summary, const json_t *control);

/* Return whether users were served at the end of @trial, an element of `faults`. */
bool link__has_served_users(const json_t *trial);

/* Fill in the values that are aggregated over all faults. */
void link__aggregate(json_t *link);

/*
 * Evaluate the expectations @expect about links, and the defaults that are not in @allow (both
 * are arrays of strings). Sets
 * "expectations", "defaults", "findings", "verdict" and "verdict_reasons" of @summary, which has
 * "links". @control is the summary of the run without faults.
 */
void links__decide(json_t *summary, const json_t *control, const json_t *expect,
		   const json_t *allow);

#endif
