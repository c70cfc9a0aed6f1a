/* SPDX-License-Identifier: GPL-2.0-only */
/* evidence.h: the conditions under which a metric has a value, each with the reason if it has none. */
#ifndef CHAOS_VERDICT_EVIDENCE_H
#define CHAOS_VERDICT_EVIDENCE_H

#include "lib/text.h"

#include <stddef.h>

struct analysis;
struct expect_names;
struct history;
struct metric_at;

struct evidence {
	const char *name; /* for `chaos help`: the metric "needs NAME" */

	/* In the record. Without @holds, the condition is checked only before the run. */
	bool (*holds)(const struct metric_at *at);
	const char *why;					     /* if it does not hold */
	void (*explain)(const struct metric_at *at, struct text *t); /* adds to @why */
	/* Whether it holds only in part, so that a count is a lower bound. May be NULL. */
	bool (*is_partial)(const struct metric_at *at);
	/*
	 * If it does not hold, the metric does not apply to this experiment, and its default is
	 * omitted. Otherwise the evidence should be there, and the default makes the run unknown.
	 */
	bool optional;
	bool to_fail; /* without it, a default cannot fail either */
	bool final;   /* it exists only when the run has ended, so no guard can use it */

	/*
	 * For a guard: whether it has stopped arriving in a run that goes on. @name is the invariant or
	 * the resource that the guard names, or NULL for all of them. May be NULL.
	 */
	bool (*is_lost)(const struct history *h, const char *name);

	/* In the experiment: whether a run can provide it, and the reason if it cannot. */
	bool (*possible)(const struct expect_names *x);
	const char *impossible;
};

extern const struct evidence need_workloads, need_checked_workloads, need_sets, need_final_reads,
	need_final_state, need_several_finals, need_replicas, need_whole_record, need_reads,
	need_set_reads, need_lost_writes, need_requests, need_wrong_response, need_faults,
	need_roles, need_role_samples, need_candidates, need_leaders, need_no_gaps,
	need_written_claimants, need_servers, need_probe_verdict, need_probes, need_probe_results,
	need_probe_start, need_probe_response, need_vrrp, need_check_result, need_other_than_set,
	need_queue, need_invariants, need_commands, need_own_exit, need_counters, need_recovery,
	need_replica_samples, need_last_heal, need_exit_status, need_herd_workload, need_herd_load;

extern const struct evidence need_consumers, need_consumer_start, need_ordered_consumers,
	need_end_of_queue;

/* Returns the first of the at most @n conditions in @needs that does not hold at @at, or NULL. */
const struct evidence *evidence__missing(const struct evidence *const *needs, size_t n,
					 const struct metric_at *at);
/* Returns why @e does not hold at @at. The caller frees it. */
char *evidence__reason(const struct evidence *e, const struct metric_at *at);

/* Describes the longest sampling gap of a node that may have been the leader. */
void evidence__describe_gap(const struct analysis *a, struct text *t);

#endif
