/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * links.h: tests each link of a system of services (`chaos explore --links`). A link is who calls
 * whom, on which port. Each link is disturbed alone, and the clients of the experiment show what a
 * user sees of it. Pure: everything is read from the records of runs.
 *
 * A link is a JSON object, which the functions below fill:
 *   from, to, proto (tcp, udp or both), ports
 *   faults: an array of objects with
 *     fault: its name; run: the directory of the run
 *     user: one of link_users; says: the same as a sentence
 *     asked, failed: number of requests; waited: those without an answer when the fault ended
 *     usual_ms, median_ms: time of an answer before and during the fault
 *     until_s: time from the end of the fault to the last answer to a waiting request
 *     retries: how many times as often a service is called for each request; retried: on which link
 *   cut, delay, reset: `user` of this fault
 *   survives, hangs, recovers, retries: over all faults
 */
#ifndef CHAOS_EXPLORE_LINKS_H
#define CHAOS_EXPLORE_LINKS_H

#include "lib/error.h"

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct history;

/* What a user sees of a fault, from good to bad. link_users has the words. */
enum link_user { USER_UNAFFECTED, USER_SLOWER, USER_ERRORS, USER_HANGS, USER_GONE, USER_UNKNOWN };
extern const char *const link_users[USER_UNKNOWN + 1];

/*
 * Change the experiment @resolved (experiment.resolved) for this test: clients wait @patience_ns
 * for an answer, and a single run has no expectations. @ret is freed by the caller. 0 or
 * -EINVAL.
 */
int links__text(const char *resolved, int64_t patience_ns, char **ret, struct error *err);

/*
 * Find out who calls whom in the record @h: {links, users}. `users` are the links from the clients
 * of the experiment to the services. A client is a user if no server runs at its endpoint, or if
 * its endpoint is @user (may be NULL).
 */
json_t *links__find(const struct history *h, const char *user);

/*
 * The faults for a trial of @link as YAML, from fault number @first on. They come one after the
 * other, each for @hold_ns. The caller frees it. NULL: there are no more faults. @ret_duration_ns:
 * length of the run.
 */
char *link__faults(const json_t *link, size_t first, int64_t hold_ns, int64_t *ret_duration_ns);
/* The longest time that a request of a trial may take. */
int64_t link__patience(int64_t hold_ns);

/*
 * Append what clients saw of the faults in the record @h of trial @run to `faults` of @link.
 * Returns how many were appended. It stops at a fault from which users did not recover,
 * or without a clear result: the following faults need another trial. Such a result may be due to a
 * slow machine, so it is appended only if this is the @last trial for it.
 */
int link__judge(json_t *link, const struct history *h, const char *run, bool last);

/* Fill in the values over all faults. */
void link__sum(json_t *link);

/*
 * Judge the expectations @expect (JSON strings) about links, and the defaults. Sets "expectations",
 * "defaults", "findings", "verdict" and "verdict_reasons" of @summary, which has "links".
 */
void links__decide(json_t *summary, const json_t *expect);

#endif
