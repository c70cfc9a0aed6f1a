/* SPDX-License-Identifier: GPL-2.0-only */
/* herd.h: thundering herds: load peaks, retry amplification and metastable failures. */
#ifndef CHAOS_ANALYSIS_HERD_H
#define CHAOS_ANALYSIS_HERD_H

#include "judge/analysis/arrivals.h"
#include "judge/analysis/herd/attempts.h"
#include "judge/analysis/herd/episodes.h"
#include "judge/analysis/herd/service.h"
#include "judge/analysis/herd/synchrony.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/recovery/recovery.h"
#include "record/reader/history.h"
#include "lib/window.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

/* Bin width for peaks and Fano factors. If the record has wider bins, those are used. */
#define HERD_BIN_NS 100000000LL
/* The connections that one attempt of a workload is assumed to cause at most. */
#define HERD_FAN_OUT_MAX 4
#define HERD_NO_BASELINE \
	"the load before a fault was too short, too low or too unsteady to compare with"

enum herd_kind { HERD_NONE, HERD_STAMPEDE, HERD_FLOOD, HERD_CONNECTIONS, HERD_RETRIES };

/* What was measured. Each of the first four proves a kind; the others are only reported. */
enum herd_sign {
	SIGN_CONCURRENT_FETCHES,
	SIGN_RECONNECTS,
	SIGN_SURGE_FILLS_QUEUE,
	SIGN_RETRIES,
	SIGN_BURST,	       /* of connections after the heal, which need not be reconnects */
	SIGN_FULL_QUEUE,       /* an accept queue, without a surge or while the server hung */
	SIGN_MORE_CONNECTIONS, /* during the fault, which need not be retries */
	SIGN_IDENTICAL_READS,  /* in flight at once, which need not be the fetches of a cache */
	HERD_SIGNS
};

/* What explains a period in the arrivals, most informative first. */
enum period_cause {
	PERIOD_RETRIES, /* the interval between the attempts of a workload's operations */
	PERIOD_UNKNOWN,
	PERIOD_RESPONSES, /* the time to first byte */
	PERIOD_GENERATOR, /* the schedule or timeout of a workload that does not retry */
	PERIOD_BASELINE,  /* the same as before the first fault */
};

/* Rates in one window; -1 if unknown. */
struct herd_rate {
	double per_s, peak_per_s, fano;
};

/* Rates per second in each window and at the end of the recovery; -1 if unknown. */
struct herd_load {
	double baseline, fault, recovery, end;
};

/* The service that works at its capacity in a metastable failure. */
struct herd_overload {
	const char *service;
	double responses_per_s;
	bool has_own_queue; /* its service time cannot be told from the wait in its queue */
};

/* The phases of the run, or of the time in which a workload runs. Each may be empty. */
struct herd_windows {
	struct window baseline, fault, recovery, heal;
	struct windows active; /* the parts of @fault in which a fault was active */
	struct window end;     /* the last fifth of the recovery, and at least 5 s of it */
};

struct herd_metric {
	const char *metric;
	char *service;	   /* "web:80", or NULL */
	int workload;	   /* or -1; with neither service nor workload, the total of all nodes */
	bool of_command;   /* its retries are not seen, unless it reports them as requests */
	bool connects;	   /* counts connection attempts */
	bool is_first;	   /* of a service; that counts its connections, if it had new ones */
	bool has_requests; /* set in exactly one metric of each service */
	struct service_bins bins; /* of a service */
	const struct herd_windows *windows;
	struct herd_rate baseline, fault, recovery, heal, later;
	/* pbr is the peak-to-baseline ratio. All four are -1 if unknown. */
	double pbr, fault_pbr, recovery_pbr, amplification;
	struct synchrony synchrony;
	int64_t baseline_period_ns; /* searched for only if there is a period later */
	int64_t first_byte_ns; /* of a service: mean time from the SYN to the first response byte */
	int64_t settled_ns;    /* from the last clear until the load was back at its baseline */
	struct herd_load
		load;	/* attempts of a workload; requests to a service, if they are needed */
	int metastable; /* 0, 1, or -1 if unknown */
	const char *metastable_unknown; /* the reason */
	struct herd_overload overload;	/* if metastable */
	/* The remaining members are set only for the attempts of a workload; -1 if unknown. */
	enum service_reach *reach; /* of service__reach() */
	double attempts_per_op;
	int64_t retry_interval_ns;	  /* mean, from one attempt to the next; or HISTORY_NONE */
	struct herd_load offered, served; /* scheduled operations, successes */
	struct herd_load goodput;	  /* those successes that were not shed */
	struct bounded_time recovery_time;
};

struct herd_evidence {
	enum herd_sign sign;
	enum herd_kind kind; /* the kind that the sign proves, or HERD_NONE */
	/* Fetches or connections at once, or a rate per second; and the same without a herd. */
	double measured, baseline;
	char *text;
};

struct herd_workload {
	struct herd_windows windows;
	struct attempts attempts;
};

struct herd {
	bool censored_baseline; /* slow requests may not have made their calls in it */
	struct herd_windows run;
	struct herd_workload *workloads; /* as in the history */
	size_t n_workloads;
	struct episodes episodes;
	struct herd_metric *v;
	size_t n;
	enum herd_kind kind;
	int metastable;				       /* 0, 1, or -1 if unknown */
	const char *kind_unknown, *metastable_unknown; /* the reasons; NULL if known */
	const char *other_kind_unknown; /* why there may be another kind besides @kind, or NULL */
	struct herd_evidence *evidence; /* that for @kind comes first, that for no kind last */
	size_t n_evidence;
	const struct herd_metric *periodic; /* the one whose period is reported, or NULL */
	enum period_cause period_cause;
};

void herd__compute(const struct history *h, const struct timing *t, const struct recovery *r,
		   struct herd *ret);
void herd__free(struct herd *x);
/*
 * Returns what "herd" in summary.json has besides metrics (new reference): "evidence" has the
 * measurements that prove a kind, and "observations" those that do not.
 */
json_t *herd__evidence_json(const struct herd *x);

/*
 * Returns the mean rate, the peak rate and the Fano factor over the complete bins of @width_ns in
 * @w. The Fano factor is the variance of the bin counts divided by their mean. For n bins of
 * Poisson arrivals it is 1, with a standard deviation of sqrt(2 / (n - 1)). O(log n + arrivals in
 * @w).
 */
struct herd_rate herd__rate(const struct arrivals *a, struct window w, int64_t width_ns);

#endif
