/* SPDX-License-Identifier: GPL-2.0-only */
/* bins.h: the goodput of each series over time, and what the files of this directory share. */
#ifndef CHAOS_ANALYSIS_RECOVERY_BINS_H
#define CHAOS_ANALYSIS_RECOVERY_BINS_H

#include "judge/analysis/recovery/recovery.h"
#include "judge/analysis/recovery/rejections.h"
#include "lib/algo/fisher.h"

/* What begins this long after a recovery is no longer an effect of the fault. */
#define FINAL_NS (10 * NS_PER_S)
/* A shorter outage at the end of the run may be transient. */
#define DOWN_MIN_NS NS_PER_S
/* TCP's backoff alone can keep a service down through a shorter interval between two faults. */
#define INTERVAL_MIN_NS (2 * NS_PER_S)
/* A service may pause once it has been up for this long. */
#define HEALTHY_NS (500 * NS_PER_MS)
#define PAUSE_S 1.0
/* A response may take this many times as long as the slowest of a short baseline. */
#define SLOWEST_FACTOR 2
#define SHORT_BASELINE 100 /* responses */
#define BIN_NS (10 * NS_PER_MS)
/* A difference of this many standard errors is significant. */
#define SIGNIFICANT 3
/* Slow responses are more frequent than in the baseline below this p-value. */
#define P_VALUE_SLOWER 0.001
/* A response that takes this many times as long is significant, however few there are. */
#define STUCK_FACTOR 10
/* One or two requests that fail or are late prove nothing. */
#define LIMIT_REQUESTS 2.5
/* A rate or a trend is measured over at least this many requests. */
#define RATE_REQUESTS 20
/* The time after a heal is divided into this many parts to see a trend. */
#define TREND_PARTS 4

struct goodput_bin {
	float due, served;
	float failed; /* the requests that were due and were never served */
	bool doubtful; /* a write counts as served only because a later fault may have destroyed it */
};

/*
 * A token bucket that admits slow responses as often as the baseline had them. So a latency tail
 * causes no deficit, but does not hide an outage that is no longer than it.
 */
struct latency_tail {
	int64_t from_ns; /* a response that takes longer is slow; 0: there is no baseline */
	double rate;	 /* tokens for each response */
	double used, depth;
	bool short_baseline;
};

struct goodput_series {
	const struct demand *demand;
	bool reads;
	struct rejections rejections;
	struct latency_tail tail;
	struct goodput_bin *bins; /* NULL: it has no requests */
	double due, served;	  /* before the first fault */
	double dropped;		  /* of those that were due then */
	double all;		  /* the requests of the whole run */
	int64_t max_in_flight_ns;
	int64_t usual_ns;    /* outcomes__usual_time() */
	int64_t fastest_ns;  /* of its successes before the first fault, or 0 */
	int64_t load_end_ns; /* timing__load_end() */
	/* Of a command: the time from which a response is late, and how many were before the faults. */
	int64_t late_ns;
	struct error_count usually_late;
	/* Since it last recovered: the time without a fault, and what its heals have shown. */
	int64_t down_ns;
	int64_t confirmed_down_ns; /* the part of it in long intervals at whose end it was down */
	struct bounded_time unrecovered;
};

struct goodput_bins {
	struct goodput_series *v;
	size_t n, n_bins;
	int64_t width_ns;
	bool omits_killed; /* as in struct recovery */
	const struct history *h;
	const struct outcomes *outcomes;
	const struct writes *writes;
};

struct goodput_sums {
	double due, served;
};

static inline bool recovery__is_complete(struct bounded_time x)
{
	return time__is_finite(x) && !x.open;
}

/* Fills @b, which must be zeroed. The run must have a fault. */
void goodput_bins__fill(const struct history *h, const struct timing *t, const struct writes *w,
			const struct outcomes *x, const struct demands *d, struct goodput_bins *b);
void goodput_bins__free(struct goodput_bins *b);
/* Returns the requests of @s in @w, which must end within the run. */
struct goodput_sums goodput_bins__sum(const struct goodput_bins *b, const struct goodput_series *s,
				      struct window w);
/* Returns whether a request of series @i that was due in @w has failed. */
bool goodput_bins__has_failures(const struct goodput_bins *b, size_t i, struct window w);
/* Returns whether @o took over a second longer than twice the slowest response of the baseline. */
bool goodput_series__is_outlier(const struct goodput_series *s, const struct history_op *o);
/*
 * Returns the response time of the success @o. Reads and writes share the clients, so it omits a wait
 * for a free one that is no longer than the usual time of the other kind.
 */
int64_t response__own_time(const struct outcomes *x, const struct history_op *o);
/* Returns the next success of series @i in its baseline, from operation *@at on. */
bool baseline__next(const struct history *h, const struct outcomes *x, size_t i, size_t *at,
		    struct history_op *ret);
/* Returns the mean response time of the requests of @workload that succeeded in @w, or 0. */
double workload__mean_latency_ns(const struct history *h, size_t workload, struct window w);

#endif
