/* SPDX-License-Identifier: GPL-2.0-only */
/* recovery.h: how long after each heal the goodput of each workload was back at its baseline. */
#ifndef CHAOS_ANALYSIS_RECOVERY_H
#define CHAOS_ANALYSIS_RECOVERY_H

#include "judge/analysis/timing.h"
#include "judge/analysis/workload/demand.h"
#include "judge/analysis/workload/outcomes.h"
#include "judge/analysis/workload/writes.h"
#include "record/reader/history.h"
#include "lib/clock.h"

/* A service has recovered at this fraction of its baseline goodput. */
#define RECOVERED 0.9
/* The goodput of a closed loop varies with every change in response time. */
#define RECOVERED_CLOSED 0.8

/* A service has not come back if it is still down this long after the heal, when the run ends. */
#define RECOVERY_NEVER_NS (5 * NS_PER_S)

/*
 * Failures are an effect of a fault for 5 s after the heal, which covers retransmission timers and
 * health checks. If the service is still recovering then, this time extends until it has recovered
 * and its failures have ceased, up to 10 s.
 */
#define EFFECT_MIN_NS (5 * NS_PER_S)
#define EFFECT_MAX_NS (10 * NS_PER_S)

/* What ended the measurement of a recovery time. */
enum recovery_end {
	RECOVERY_OBSERVED,	 /* the recovery itself, or the end of the run */
	RECOVERY_NEXT_FAULT,	 /* a recovery was seen only after a later heal */
	RECOVERY_WORKLOAD_ENDED, /* the workload ended, and another one showed the recovery */
};

struct recovery {
	/*
	 * The longest of all heals and workloads; HISTORY_NONE if no request followed a heal. It is a
	 * lower bound that is not open if the next fault began first, and a recovery came later.
	 */
	struct bounded_time time;
	int workload;	 /* the one with that time */
	bool of_reads;	 /* that time is of its reads, not of its writes */
	int64_t heal_ns; /* the heal that it is measured from */
	enum recovery_end end;
	int64_t stall_ns; /* the longest time after a heal in which a command waited for late responses */
	int64_t down_ns; /* the longest fault-free time since a workload last recovered, at the end */
	int unfinished; /* a workload that ended before any showed that its service recovered, or -1 */
	bool low_rate; /* @unfinished is a command that reported too few successes after the heal */
	bool before_heal; /* it was not failing, but no workload ran after the last heal */
	/* A heal after which goodput stayed low under a background fault, or HISTORY_NONE. */
	int64_t masked_ns;
	bool masked_to_end; /* it was still low at the end of the run */
	/* How goodput is low at the end although no request fails, or NULL. */
	const char *degraded;
	bool may_reject; /* more were rejected after a heal, but that may be normal */
	/* A series is censored (struct request_series); that has left its recovery undecided. */
	bool censored_baseline, censored;
	bool trend; /* a closed loop stayed slow, but had been slowing down before the faults */
	bool lacks_clients; /* see open_loop__lacks_clients() */
	/* A fault that lasted until the end of the run, with requests still failing, or NULL. */
	const struct history_fault *unhealed;
	int failing_after_kill; /* a series for which permanent_kill__ends_failing(), or -1 */
	bool omits_killed; /* requests for a server that was killed permanently were left out */
	/* By workload: it had recovered, and its goodput fell as a mild fault began that lasted until the end. */
	bool *hit_by_last_fault;
	struct bounded_time *by_workload;
	/* by window of timing.faults: until when failed requests are an effect of that fault */
	int64_t *effect_end_ns;
};

void recovery__compute(const struct history *h, const struct timing *t, const struct writes *w,
		       const struct outcomes *x, const struct demands *d, struct recovery *ret);
/* Returns whether @workload stopped well before the end of the run. */
bool recovery__stops_early(const struct history *h, const struct timing *t, size_t workload);
/* Makes @r allow for @other, which was computed without a fault that lasted until the end of the run. */
void recovery__allow_for(struct recovery *r, const struct recovery *other, size_t n_workloads);
void recovery__free(struct recovery *r);

#endif
