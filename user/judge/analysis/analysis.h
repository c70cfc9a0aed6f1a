/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * analysis.h: runs the analyzers, which compute numbers from a recorded history. They are pure: the
 * same events always give the same numbers. Each analyzer defines its numbers, and cites its
 * sources, in the comment at the top of its .c file. Times are in ns of run time, and HISTORY_NONE
 * stands for a missing value.
 */
#ifndef CHAOS_ANALYSIS_ANALYSIS_H
#define CHAOS_ANALYSIS_ANALYSIS_H

#include "judge/analysis/herd/herd.h"
#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/leadership/failover.h"
#include "judge/analysis/leadership/minority.h"
#include "judge/analysis/leadership/split_brain.h"
#include "judge/analysis/overlaps.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/availability.h"
#include "judge/analysis/workload/clients.h"
#include "judge/analysis/workload/consumers.h"
#include "judge/analysis/workload/demand.h"
#include "judge/analysis/workload/goodput.h"
#include "judge/analysis/workload/latency.h"
#include "judge/analysis/workload/outcomes.h"
#include "judge/analysis/recovery/recovery.h"
#include "judge/analysis/workload/replication.h"
#include "judge/analysis/workload/requests.h"
#include "judge/analysis/workload/slowdown.h"
#include "judge/analysis/workload/writes.h"
#include "record/reader/history.h"
#include "judge/analysis/invariants.h"

/* The results, in the order in which they are computed. */
struct analysis {
	const struct history *h;
	struct timing timing;
	struct claims *claims; /* by resource */
	struct writes writes;
	struct split split;
	struct split worst; /* as if every node had claimed during its sampling gaps */
	struct outcomes outcomes;
	struct fault_intervals fault_intervals;
	struct demands demands;
	struct recovery recovery;
	struct requests requests;
	struct latency latency;
	struct replication replication;
	struct failovers *failovers; /* by resource */
	struct minorities minorities;
	struct availability availability;
	struct goodput goodput;
	struct clients clients;
	struct slowdown slowdown;
	struct consumption *consumers; /* by history.consumers */
	struct herd herd;
	struct invariants invariants;
	json_t *checks; /* see checks__json(); the caller sets it if it needs it, and it is freed */
};

/* @ret must be zeroed. */
void analysis__run(const struct history *h, struct analysis *ret);
/* Computes only timing, claims, writes, split, outcomes and intervals, not what follows from them. */
void analysis__start(const struct history *h, struct analysis *ret);
void analysis__finish(struct analysis *a);
void analysis__free(struct analysis *a);

#endif
