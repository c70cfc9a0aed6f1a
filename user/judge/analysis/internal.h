/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * internal.h: the results of the modules of this room, one struct for each module, in the order in
 * which they are computed from a history. Times are in ns of run time; HISTORY_NONE means that
 * there is none.
 */
#ifndef CHAOS_ANALYSIS_INTERNAL_H
#define CHAOS_ANALYSIS_INTERNAL_H

#include "judge/analysis/analysis.h"
#include "record/reader/history.h"
#include "lib/array.h"
#include "lib/bound.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/text.h"

/* ---- overlap.c: lists of windows ---- */

static inline void cleanup_windows(struct windows *w)
{
	free(w->v);
}

static inline int64_t window__length(struct window w)
{
	return w.end_ns - w.start_ns;
}

/* The index of the first window that ends after @t; w->n if none does. */
static inline size_t windows__after(const struct windows *w, int64_t t)
{
	return LOWER_BOUND(w->n, i, w->v[i].end_ns <= t);
}

/* Sort the windows, and join those that overlap or touch. */
void windows__merge(struct windows *w);
int64_t windows__length(const struct windows *w); /* the sum */

/* ---- timing.c: the cut, the heal, and who was on which side ---- */

struct timing {
	int64_t end_ns;	       /* end of the planned time; the final reads come later */
	struct windows faults; /* when any fault was active */
	int64_t first_fault_ns, last_clear_ns; /* their start and end */

	/*
	 * The cut: the times in which a partition was active, or any fault if there was no
	 * partition. cut_ns is the start of the first window, heal_ns the end of the last (NONE if
	 * it never ended).
	 */
	bool partitioned;
	struct windows cut;
	int64_t cut_ns, heal_ns;

	/* A side is a group of nodes that no partition separated. Without one, each is a side. */
	int *side_of;	   /* by node */
	char **side_names; /* members joined by "," */
	size_t *side_size;
	size_t n_sides;
};

void timing__make(const struct history *h, struct timing *ret);
void timing__free(struct timing *t);

/* ---- claims.c: which node claimed to lead, and when it was not sampled ---- */

enum claim_end {
	CLAIM_DENIED, /* a sample says no */
	CLAIM_EPOCH,  /* the next claim of the node has another epoch */
	CLAIM_UNSEEN, /* no samples for too long; the next one claims in the same epoch */
	CLAIM_RECORD, /* the record ends */
};

struct claim {
	int node;
	int host; /* the times are from its clock; or HISTORY_NO_HOST */
	int64_t epoch;
	/* Certain. With one sample only, start > end: the node claimed at some instant between. */
	struct window inner;
	struct window outer; /* possible */
	enum claim_end end;
};

/*
 * Nothing that a gap between samples hides can last longer than the gap. Up to this length, a gap
 * is only mentioned in the findings, and does not make the verdict unknown: a node that claims
 * before and after it, in the same epoch, counts as claiming all the time.
 */
#define GAP_TOLERATED_NS NS_PER_S
#define GAP_TOLERATED_SAMPLES 10 /* at least this many samples, if they are far apart */

/* A time without a valid sample for longer than a probe gap: the node may have claimed anything. */
struct unseen {
	int node;
	struct window w;
	bool mute; /* it answered nobody: nobody can have seen it lead */
};

struct claims {
	bool leads;	      /* its nodes can lead; false for Sentinel, which only watches */
	bool sampled;	      /* there is a valid sample */
	int64_t gap_ns;	      /* a node without a valid sample for longer is unseen */
	int64_t tolerated_ns; /* a longer gap makes the verdict unknown */
	struct claim *v;      /* sorted by node, then time */
	size_t n;
	struct unseen *unseen; /* sorted by node, then time */
	size_t n_unseen;
};

/* @ret has one element for each resource. */
void claims__make(const struct history *h, const struct timing *t, struct claims **ret);
void claims__free(struct claims *c, size_t n);
/* The longest time in which a node may have led and was not sampled; NULL: there is none. */
const struct unseen *claims__longest_gap(const struct claims *c);
/* The longest time in [@start, @end) in which no node can have led. False: none worth telling. */
bool claims__leaderless(const struct claims *c, int64_t start, int64_t end, struct window *ret);

/* ---- mute.c: servers that answer nobody ---- */

/*
 * Did the node answer nobody between its valid sample @last and @until_ns? All samples between
 * @last and @next have failed. @ret: the time in which nobody can have got an answer.
 */
bool samples__mute(const struct history *h, const struct history_role *last,
		   const struct history_role *next, int64_t until_ns, int64_t limit_ns,
		   struct window *ret);

/* ---- writes.c: lost and unexpected values of sets, and stale reads ---- */

struct workload_writes {
	bool has_final;
	bool common;  /* the nodes differ and none leads alone: final is what all of them have */
	int diverged; /* 0, 1, or -1: not known, because a final read is missing */
	int64_t final, lost, recovered, unexpected;
};

struct writes {
	int64_t attempted, acked, failed,
		unknown;   /* adds; attempted is the sum of the other three */
	int64_t set_acked; /* acknowledged adds to sets */
	struct workload_writes *workloads;
	struct workload_writes all; /* sums; common: of workloads with lost values */
	size_t n_sets;		    /* number of workloads that use a set */
	bool has_final;		    /* each of these has a final read */
	struct window lost;	    /* from the first to the last acknowledgement of a lost write */
	/* number of lost writes that clients on that side had acknowledged */
	int64_t *lost_by_side;
	int64_t reads, reads_ok, max_staleness_ns;
	int64_t reads_set, reads_stale; /* of reads_ok: reads of sets, and the stale ones */
	int64_t requests, requests_ok;	/* HTTP requests */
	bool *op_lost, *op_stale;	/* by op */
	int64_t *staleness_ns;		/* by op, for stale reads */
};

void writes__make(const struct history *h, const struct timing *t, const struct claims *claims,
		  struct writes *ret);
void writes__free(struct writes *w);

/*
 * The final contents of the set of workload @w, sorted and disjoint. The caller frees @ret. False:
 * there was no final read.
 */
bool writes__final(const struct history *h, size_t w, const struct claims *claims,
		   struct history_range **ret, size_t *ret_n);
/* For each node, the last final read of workload @w, or NULL. The caller frees the array. */
const struct history_final **writes__last_finals(const struct history *h, size_t w);

/* The run in @v that has @value; NULL: there is none. */
const struct history_range *runs__find(const struct history_range *v, size_t n, int64_t value);
/* Do both have an answer, with the same values? */
bool finals__agree(const struct history_final *a, const struct history_final *b);

/* Does workload @w use the system of resource @r? */
bool writes__about(const struct history *h, size_t w, size_t r);

/* ---- epochs.c: epochs that cannot be right ---- */

struct epoch_doubt {
	int64_t t_ns;
	int64_t before, now; /* before: HISTORY_NONE if there was none */
};

/* Did @node claim @resource with an epoch that cannot be right? @ret is the first case. */
bool epochs__doubtful(const struct history *h, size_t resource, int node, struct epoch_doubt *ret);

/* ---- split.c: overlapping claims, and the level of the split brain ---- */

struct span {
	int node;
	struct window w;
};

/*
 * The times in which spans of at least two different nodes overlap, merged and sorted. Spans that
 * only touch do not overlap. O(n log n). The caller frees them.
 */
struct windows overlap__sweep(const struct span *spans, size_t n, size_t n_nodes);

struct split_resource {
	int level; /* -1: no role was sampled */
	struct windows must;
	int64_t must_ns, may_ns;
	int64_t outlived_ns; /* NONE if no partition was healed */
	int same_epoch;	     /* two nodes led in the same epoch: 0, 1, or -1: no epochs known */
	int64_t apart_epoch; /* epoch in which two nodes led one after the other; or NONE */
	int apart[2];	     /* these two nodes */
	int *nodes;	     /* nodes of the certain overlaps */
	size_t n_nodes;
};

struct split {
	int level; /* -1: no role was sampled */
	struct split_resource *v;
};

/*
 * With @pessimist, a node counts as claiming whenever it was not sampled for longer than a probe
 * gap: the worst case.
 */
void split__make(const struct history *h, const struct timing *t, const struct claims *claims,
		 const struct writes *w, bool pessimist, struct split *ret);
void split__free(struct split *s, size_t n_resources);

/* ---- availability.c ---- */

struct succession {
	int old, elected;	       /* the node that led at the cut, and that led next; or -1 */
	int64_t stepdown_ns, elect_ns; /* from the cut on */
	int64_t old_end_ns, elected_end_ns; /* from the heal until their claims ended */
};

struct availability {
	int64_t *side_gap;	       /* longest gap by side; NONE: no clients there */
	struct succession *succession; /* by resource */
	int64_t stepdown_ns, elect_ns, old_end_after_heal_ns, first_ack_everywhere_ns,
		replicas_equal_ns, heal_tail_ns;
};

void availability__make(const struct history *h, const struct timing *t,
			const struct claims *claims, struct availability *ret);
void availability__free(struct availability *a);
/* For each side, the longest time in @w without an acknowledgement. NONE: no clients there. */
void availability__gaps(const struct history *h, const struct timing *t, const struct window *w,
			int64_t *ret);

/* ---- arrivals.c ---- */

struct arrival {
	int64_t t_ns, n;
};

/* The times of arrivals, sorted. */
struct arrivals {
	struct arrival *v;
	size_t n;
	int64_t bin_ns; /* @v are the middles of bins of this width; 0: exact instants */
	bool partial;	/* no data for times without a bin; an empty period has bins with 0 */
};

static inline void arrivals__free(struct arrivals *a)
{
	free(a->v);
}

void arrivals__sort(struct arrivals *a);

/* Where to get times from: at() returns the time of element @i of @n; false: it has none. */
struct moments {
	size_t n;
	bool (*at)(const struct moments *m, size_t i, int64_t *ret);
	const struct history *h;
	const struct writes *writes;
	int workload;
};

void arrivals__make(const struct moments *m, struct arrivals *ret);
size_t arrivals__from(const struct arrivals *a, int64_t t); /* the first at or after @t */
int64_t arrivals__count(const struct arrivals *a, struct window w);
double arrivals__per_s(const struct arrivals *a, struct window w); /* -1: @w is empty */

/* ---- services.c ---- */

/* The bins of a service are next to each other: h->bins[first] to before h->bins[last]. */
struct service {
	size_t first, last;
	double packets;
};

/*
 * The services with the most packets, at most @max, in the order of the history. @too: another
 * count that decides. Returns their number. The caller frees @ret.
 */
size_t services__find(const struct history *h, enum bins_count too, size_t max,
		      struct service **ret);
bool bins__same_service(const struct history_bins *a, const struct history_bins *b);
double bins__sum(const struct history_bins *b, enum bins_count c);
/* The middle of bin @i, because the bins that we add up may begin at other times. */
static inline int64_t bins__middle(const struct history_bins *b, size_t i)
{
	return b->start_ns + (int64_t)i * b->bin_ns + b->bin_ns / 2;
}
/* Add the counts to @to: @n bins of @width_ns from run time 0 on. Other times are left out. */
void bins__add(const struct history_bins *b, enum bins_count c, int64_t width_ns, int64_t *to,
	       size_t n);

/* ---- goodput.c: goodput and latencies ---- */

struct quantiles {
	int64_t p50, p90, p99, p999, max; /* NONE: there is no value */
};

struct goodput {
	double baseline_per_s, after_per_s; /* -1: not known */
	int64_t recovery_ns;
	struct quantiles intended, service, lateness;
};

void goodput__make(const struct history *h, const struct timing *t, const struct writes *w,
		   struct goodput *ret);

/*
 * When a rate recovered to its value before the first fault. @a are the times of its events. The
 * result is the start of the first 5 windows of 500 ms after the last clear that each have enough
 * events. NONE: never, or not known (@ret_known).
 */
int64_t goodput__recovery(const struct arrivals *a, const struct timing *t, bool *ret_known);

/* ---- herd.c: many clients at once ---- */

enum herd_kind { HERD_NONE, HERD_STAMPEDE, HERD_FLOOD, HERD_CONNECTIONS, HERD_RETRIES };
const char *herd_kind__name(enum herd_kind k); /* NULL: HERD_NONE */

/* Rates in one window; -1 = not known. */
struct herd_rate {
	double per_s, peak_per_s, fano;
};

struct synchrony {
	int64_t period_ns; /* NONE: none was found */
	double r; /* strength of this period, or the highest of any period; -1: not known */
	double p; /* probability of the same by chance, over all periods that were tried */
};

/* Rates per second in each window, and at the end of the recovery; -1 = not known. */
struct herd_load {
	double baseline, fault, recovery, end;
};

struct herd_metric {
	const char *metric;
	char *service; /* "web:80", or NULL */
	int workload;  /* or -1. With neither service nor workload: all nodes together */
	bool connects; /* counts connection attempts */
	int first_bins,
		last_bins; /* for a service: its bins are h->bins[first_bins] to before last_bins */
	struct herd_rate baseline, fault, recovery, heal, later;
	double pbr, fault_pbr, recovery_pbr, amplification; /* -1 = not known */
	struct synchrony synchrony;
	int64_t answer_ns;  /* for a service: mean time from SYN to the first byte of the answer */
	int64_t settled_ns; /* when the load was normal again after the last clear */
	/* for a workload; -1 = not known */
	double attempts_per_intent;
	struct herd_load offered, goodput,
		load; /* intents that were due, answers, attempts: per s */
	int64_t recovery_ns;
	bool recovery_known;
	int metastable; /* 0, 1, -1: not known */
};

/* The service or workload; NULL: all nodes together. */
const char *herd_metric__name(const struct history *h, const struct herd_metric *m);

struct herd_evidence {
	enum herd_kind kind;
	char *words;
};

struct herd {
	/* start == end: the window does not exist */
	struct window baseline, fault, recovery, heal;
	struct herd_metric *v;
	size_t n;
	enum herd_kind kind;
	int metastable;			/* 0, 1, -1: not known */
	struct herd_evidence *evidence; /* the evidence for @kind comes first */
	size_t n_evidence;
};

void herd__make(const struct history *h, const struct timing *t, struct herd *ret);
void herd__free(struct herd *x);
/* The members herd and traffic of summary.json (new references). */
json_t *herd__json(const struct history *h, const struct herd *x);
json_t *traffic__json(const struct history *h);
/* findings_herd.c */
void findings__herd(const struct history *h, const struct herd *x, json_t *out);

/* ---- checks.c: the results of the checkers for each workload ---- */

/* The member checks of summary.json (new reference). */
json_t *checks__json(const struct history *h, const struct claims *claims);
/* Write the operations of workload @w as its checker gets them (judge/check/jepsen.h). */
int checks__export(const struct history *h, size_t w, const struct claims *claims, bool json,
		   FILE *out);

/* ---- checks_set.c ---- */

/* The values of a final set that a write explains. */
struct explained {
	const struct history_range *runs; /* the final set */
	size_t n;
	int64_t *before; /* by run: the number of values in earlier runs */
	uint8_t *bits;	 /* by position in the final set */
	int64_t max;	 /* a final set has as many values as there are operations */
};

/* @runs: the final set of workload @w; it must exist as long as @ret. */
void explained__make(const struct history *h, size_t w, const struct history_range *runs, size_t n,
		     struct explained *ret);
void explained__free(struct explained *e);
bool explained__has(const struct explained *e, int64_t value);
/* Can @o explain its value? */
bool explained__by(const struct history_op *o);

/* ---- checks_stream.c ---- */

/* The key that a value was written to. Every value is written only once. */
struct home {
	int64_t value;
	uint32_t key;
	size_t index; /* position of the key among those that were written */
};

struct final_homes {
	const struct history *h;
	const struct history_final **last; /* by node */
	struct home *v; /* one for each final value, and at least one for each key */
	size_t n, writes;
	uint8_t *keys; /* a bit for each key that was written */
};

void final_homes__open(const struct history *h, size_t w, struct final_homes *ret);
void final_homes__add(struct final_homes *x, int64_t value, uint32_t key);
void final_homes__free(struct final_homes *x);

/* ---- clients.c: the service that clients got over the whole run ---- */

enum { STATUSES = 1000 };

struct clients {
	int64_t outage_ns; /* longest time without an answer, outside of faults; NONE: no answer */
	int64_t outage_from_ns;
	int outage_workload;
	int64_t unsent_ns; /* longest time in which clients were too late to send anything; or 0 */
	int64_t unsent_from_ns;
	int unsent_workload;
	int64_t leaderless_ns; /* the same without a leader; NONE: nobody ever led */
	double missing;	       /* unanswered at the end, 0 to 1; -1: not known */
	int missing_workload;
	double interrupted; /* share of the time, 0 to 1; -1: not known */
	int interrupted_workload;
	int64_t requests, failed;    /* requests: attempts of the workloads without a check */
	int64_t failed_by[STATUSES]; /* by HTTP status; 0: no answer */
	double excess;	 /* failed requests: share above the baseline, 0 to 1; -1: no requests */
	int64_t slow_ns; /* longest time of slow answers without a fault; NONE: not known */
	int64_t slow_from_ns, slowest_ns, usual_ns;
	int slow_workload;
};

void clients__make(const struct history *h, const struct timing *t, const struct claims *claims,
		   struct clients *ret);
void slow__find(const struct history *h, const struct timing *t, struct clients *ret); /* slow.c */
/* The members requests and servers of summary.json (new references). */
json_t *requests__json(const struct history *h, const struct clients *s);
json_t *servers__json(const struct history *h);
/* probes.c: the results of the probes, except those that ask for roles. */
json_t *probes__json(const struct history *h);
/* Did a program of the lab end by itself, by a signal or with an error status? */
bool servers__crashed(const struct history_node_event *e);

/* ---- unhit.c: faults that hit no packet ---- */

bool fault__hit_nothing(const struct history *h, size_t fault);
/*
 * The likely reason, if the traffic between its endpoints tells one, else "". The caller frees it.
 */
char *fault__likely_reason(const struct history *h, const struct history_fault *f);

/* ---- everything together ---- */

struct analysis {
	const struct history *h;
	struct timing timing;
	struct claims *claims;
	struct writes writes;
	struct split split, worst;
	struct availability availability;
	struct goodput goodput;
	struct clients clients;
	struct herd herd;
};

void analysis__make(const struct history *h, struct analysis *ret);
/* Only timing, claims, writes and split; analysis__complete() adds the others. */
void analysis__begin(const struct history *h, struct analysis *ret);
void analysis__complete(struct analysis *a);
void analysis__free(struct analysis *a);

/* summary.json without verdict, expectations, findings and checks. */
json_t *summary__numbers(const struct analysis *a);
/* The member split_brain of summary.json, made from @s. */
json_t *summary__split(const struct analysis *a, const struct split *s);

/*
 * verdict.c: sets expectations, verdict and verdict_reasons in @summary. Returns each reason why an
 * expectation is unknown, once (new reference).
 */
json_t *verdict__decide(const struct analysis *a, json_t *summary);

/* defaults.c: the default expectations that the file does not replace, as texts (new reference). */
json_t *defaults__list(const struct analysis *a, const json_t *checks);
/* Does `allow:` of the file list the default expectation @text? */
bool defaults__allowed(const struct history *h, const char *text);

/* ---- window.c: the same analysis for a part of the run ---- */

struct expect;

/*
 * The summaries in which the path of @e is looked up, for its window: the normal one, and the one
 * in which all nodes claim whenever they were not sampled (new references). -ENOENT: the window
 * does not exist, with the reason in @why.
 */
int window__summary(const struct analysis *a, const struct expect *e, json_t **ret,
		    json_t **ret_worst, struct error *why);

/* findings.c: plain sentences, most important first */
json_t *findings__make(const struct analysis *a, const json_t *doubts, const json_t *checks);
/* Append a sentence; its full stop is added. */
void findings__say(json_t *out, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
void findings__take(json_t *out, struct text *t); /* the same, if @t is not empty; frees it */
/* findings_roles.c, for resource @r */
void findings__split(const struct analysis *a, size_t r, json_t *out);
void findings__no_split(const struct analysis *a, size_t r, json_t *out);
void findings__mute(const struct analysis *a, size_t r, json_t *out);
void findings__epochs(const struct analysis *a, size_t r, json_t *out); /* epochs.c */
/* findings_service.c */
void findings__servers(const struct analysis *a, json_t *out);
void findings__probes(const struct analysis *a, json_t *out);
void findings__service(const struct analysis *a, json_t *out);
void findings__wire(const struct analysis *a, json_t *out); /* vrrp.c */
void findings__succession(const struct analysis *a, size_t r, json_t *out);

/* ---- text.c: numbers that may be missing ---- */

json_t *json_seconds(int64_t ns);     /* null if NONE */
json_t *json_count(int64_t n);	      /* null if NONE */
json_t *json_rate(double x);	      /* null if negative or not finite */
json_t *json_maybe(int x);	      /* true or false; null if negative */
json_t *json_window(struct window w); /* [start, end] in seconds */
json_t *json_names(const struct history_names *names);
json_t *json_words(const char *s); /* null if NULL; invalid UTF-8 is replaced by question marks */

/* For printf: as_seconds(ns).v is valid until the end of the statement. */
struct phrase {
	char v[64];
};
struct phrase as_seconds(int64_t ns); /* 22.4 s, 0.48 s, 7 ms */
struct phrase as_time(int64_t ns);    /* an instant of run time: +10.1 s */
struct phrase as_count(int64_t n);    /* 1,208 */
struct phrase as_several(int64_t n, const char *one, const char *many); /* 1 write, 1,208 writes */
struct phrase as_rate(double per_s); /* 0.28, 29.5, 1,177: three digits, or all before the point */

#endif
