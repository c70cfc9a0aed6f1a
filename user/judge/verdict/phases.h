/* SPDX-License-Identifier: GPL-2.0-only */
/* phases.h: what clients saw before, during and after each fault. */
#ifndef CHAOS_VERDICT_PHASES_H
#define CHAOS_VERDICT_PHASES_H

#include <jansson.h>

struct analysis;

/*
 * Returns the member "phases" of summary.json (new reference): an object for the baseline, for each
 * fault that was active, and for the recovery. Faults that overlap have one for each of their
 * combinations instead (overlaps.h). A phase in which no request was due is left out.
 *
 *   window                  as an expectation names it: "baseline", "fault NAME", "recovery"; or
 *                           "fault A alone", "faults B + A", "fault A after B"; or
 *                           "between faults" for all the time from a heal to the next fault
 *   faults                  the names of the faults that were active, the latest first
 *   from_s, duration_s      its start, and the sum of its parts
 *   requests                requests.due in this phase
 *   requests_per_s          those scheduled in it, divided by the time in which a workload ran;
 *                           null if that is too short
 *   error_rate              requests.error_rate in this phase, or null
 *   p50_ms, p95_ms, p99_ms  latency.intended_ms in this phase, or null
 *   bounds                  {member: "at least" or "at most"} for values that are only bounds
 *   workloads               only if two to six workloads have requests: for each of them an object
 *                           with `workload` and the members from `requests` to `bounds`
 *   change                  a sentence if it is clearly worse than the baseline, or null
 */
json_t *phases__json(const struct analysis *a);

#endif
