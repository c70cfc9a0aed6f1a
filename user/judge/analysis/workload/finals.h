/* SPDX-License-Identifier: GPL-2.0-only */
/* finals.h: what the final reads of a workload show, and how much they prove. */
#ifndef CHAOS_ANALYSIS_FINALS_H
#define CHAOS_ANALYSIS_FINALS_H

#include "judge/analysis/leadership/claims.h"
#include "record/reader/history.h"

/* A set of values, as sorted and disjoint ranges. */
struct range_set {
	struct history_range *v;
	size_t n;
	bool borrowed; /* @v belongs to a final read */
};

void range_set__add(struct range_set *s, const struct history_range *v, size_t n);
/* Adds the values of @f, which must outlive @s: they are not copied while they are the only ones. */
void range_set__add_final(struct range_set *s, const struct history_final *f);
void range_set__intersect(struct range_set *s, const struct history_range *v, size_t n);
int64_t range_set__size(const struct range_set *s);
void range_set__free(struct range_set *s);
/* Returns the range in @v that contains @value, or NULL. */
const struct history_range *ranges__find(const struct history_range *v, size_t n, int64_t value);

static inline bool range_set__has(const struct range_set *s, int64_t value)
{
	return ranges__find(s->v, s->n, value);
}

struct finals {
	const struct history_final **last;  /* by node: its last read if that succeeded, or NULL */
	const struct history_final *leader; /* that of the sole leader at the end, or NULL */
	bool *is_replica;		    /* by node; false if it is gone or rejects reads */
	size_t responded;
	bool attempted;	    /* there is a final read, if only one that failed */
	bool differ;	    /* the replicas that responded have different values */
	bool only_total;    /* of a bank: replicas that agree in it may still differ */
	bool unresponsive;  /* a replica did not respond, so it may have anything */
	bool loading;	    /* a server with writes gave no data, and they may yet appear */
	bool changing;	    /* replicas were still changing when the run stopped waiting */
	bool has_invalid;   /* one has elements that are no values */
	bool overlapped;    /* another host may have hidden messages from a read of a queue */
	bool unsettled;	    /* a difference between the replicas may be due to that, or mere lag */
	const char *hidden; /* why all reads may lack the end of a log, or NULL */
	char no_response
		[160]; /* the message for @unresponsive, which names the first such replica */
	int64_t hidden_from_ns;		       /* what was acknowledged before this is not hidden */
	struct range_set any, all, duplicates; /* on any replica; on all; more than once on any */
};

/* @claims may be NULL, and then there is no leader. */
void finals__compute(const struct history *h, size_t workload, const struct claims *claims,
		     struct finals *ret);
/*
 * Returns the earliest time at which a host may have read the queue of @workload while the clients
 * of others still ran, or HISTORY_NEVER.
 */
int64_t finals__earliest_read(const struct history *h, size_t workload);
/*
 * Returns whether @node has served @workload, and not only leaders do: a node that never led has
 * served reads, or several have responded side by side before the faults. If @node refuses reads
 * later, the reason is then not that it is no leader.
 */
bool finals__is_read_replica(const struct history *h, size_t workload, int node);
void finals__free(struct finals *f);
/* Returns whether the reads went to more than one replica. */
static inline bool finals__are_several(const struct finals *f)
{
	return f->responded + f->unresponsive > 1 || f->differ;
}

/* Returns 1 if the replicas have diverged, 0 if they have not, or -1 if that is unknown. */
int finals__diverged(const struct finals *f);
/* Returns whether a value that no final read has is certainly gone. */
bool finals__prove_loss(const struct finals *f);
/* The same for the value of the acknowledged write @o, which may be too old to be hidden. */
bool finals__prove_loss_of(const struct history *h, const struct finals *f,
			   const struct history_op *o);
/* Returns why finals__prove_loss() is false, as a message. */
const char *finals__why_loss_unknown(const struct finals *f);
/* Returns whether both reads succeeded and returned the same values. */
bool finals__agree(const struct history_final *a, const struct history_final *b);

#endif
