/* SPDX-License-Identifier: GPL-2.0-only */
/* herd.h: thundering herds: load peaks, retry amplification and metastable failures. */
#ifndef CHAOS_ANALYSIS_HERD_H
#define CHAOS_ANALYSIS_HERD_H

#include "judge/analysis/arrivals.h"
#include "judge/analysis/herd/synchrony.h"
#include "judge/analysis/timing.h"
#include "record/reader/history.h"
#include "lib/window.h"

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Bin width for peaks and Fano factors. If the record has wider bins, those are used. */
#define HERD_BIN_NS 100000000LL
/* A herd after the heal must appear within this time, and a recovery must last this long. */
#define HERD_HEAL_NS 5000000000LL

enum herd_kind { HERD_NONE, HERD_STAMPEDE, HERD_FLOOD, HERD_CONNECTIONS, HERD_RETRIES };

/* Rates in one window; -1 if unknown. */
struct herd_rate {
	double per_s, peak_per_s, fano;
};

/* Rates per second in each window and at the end of the recovery; -1 if unknown. */
struct herd_load {
	double baseline, fault, recovery, end;
};

struct herd_metric {
	const char *metric;
	char *service; /* "web:80", or NULL */
	int workload;  /* or -1; with neither service nor workload, the total of all nodes */
	bool connects; /* counts connection attempts */
	int first_bins, last_bins; /* of a service, as in struct service_bins */
	struct herd_rate baseline, fault, recovery, heal, later;
	double pbr, fault_pbr, recovery_pbr, amplification; /* -1 if unknown */
	struct synchrony synchrony;
	int64_t first_byte_ns; /* of a service: mean time from the SYN to the first response byte */
	int64_t settled_ns;    /* from the last clear until the load was back at its baseline */
	/* The remaining members are set only for a workload; they are -1 if unknown. */
	double attempts_per_op;
	struct herd_load offered, goodput, load; /* scheduled operations, successes, attempts */
	int64_t recovery_ns;
	bool recovery_known;
	int metastable;
};

struct herd_evidence {
	enum herd_kind kind;
	char *text;
};

struct herd {
	struct window baseline, fault, recovery, heal; /* empty if the run has no such window */
	struct herd_metric *v;
	size_t n;
	enum herd_kind kind;
	int metastable;			/* 0, 1, or -1 if unknown */
	struct herd_evidence *evidence; /* the evidence for @kind comes first */
	size_t n_evidence;
};

void herd__compute(const struct history *h, const struct timing *t, struct herd *ret);
void herd__free(struct herd *x);
/* Returns the member "herd" of summary.json (new reference). */
json_t *herd__json(const struct history *h, const struct herd *x);

/*
 * Returns the mean rate, the peak rate and the Fano factor over the complete bins of @width_ns in
 * @w. The Fano factor is the variance of the bin counts divided by their mean. For n bins of
 * Poisson arrivals it is 1, with a standard deviation of sqrt(2 / (n - 1)). O(log n + arrivals in
 * @w).
 */
struct herd_rate herd__rate(const struct arrivals *a, struct window w, int64_t width_ns);

#endif
