/* SPDX-License-Identifier: GPL-2.0-only */
/* checks_internal.h: what checks.c and checks_final.c share: the operations of one workload. */
#ifndef CHAOS_ANALYSIS_CHECKS_INTERNAL_H
#define CHAOS_ANALYSIS_CHECKS_INTERNAL_H

#include "judge/analysis/internal.h"
#include "judge/check/check.h"
#include "judge/check/stream.h"

/* Process numbers below 0 are final reads: one for all nodes together, and one for node N. */
#define FINAL (-1)
#define FINAL_OF(node) (FINAL - 1 - (node))

struct checks {
	const struct history *h;
	size_t workload;
	size_t n_tries;
	int64_t after_ns; /* after the return of all operations */
	struct check_op *ops;
	int *from;	    /* for each operation: its index in the history, or -1 */
	size_t n, n_from;   /* their lengths, which are equal */
	size_t n_explained; /* operations that are known to be right, and are not in @ops */
	struct check_stream *stream; /* gets all operations; then @ops has only final reads */
	bool foresee; /* first pass: the stream only learns which operations will come */
	struct final_homes homes; /* of registers: the keys of the final values */
	int64_t offset;		  /* piece of a counter's history: the value at its start */
	int64_t decided_ns;	  /* piece: everything until then is right */
	bool part;		  /* @ops is only the piece of the history that seems wrong */
	bool all;		  /* also collect operations that are known to be right */
	bool holes;		  /* operations may be missing from the record */
	char process[96], key[96], value[24]; /* buffers for names */
};

/* @from: index in the history, or -1. */
void checks__add(struct checks *c, int from, struct check_op op);

/* A final operation at @node, or for all nodes if it is -1, right after the last operation. */
struct check_op checks__final_op(const struct checks *c, int node, enum check_kind kind,
				 int64_t value);

/* A value of a key, and their order for bsearch(). */
struct key_value {
	uint32_t key;
	int64_t value;
};
int key_value__compare(const void *a, const void *b);

/* checks_part.c: add the operations of @w, and others that could explain their values. */
void checks__take_part(struct checks *c, const struct wrong_piece *w);

/*
 * checks__op() reads operation @i of n_tries; false if it is not one of this workload. The other
 * two convert it for the checkers; checks__add_op() also adds it.
 */
bool checks__op(const struct checks *c, size_t i, struct history_op *ret);
void checks__add_op(struct checks *c, size_t i, const struct history_op *o);
struct check_op checks__timed(const struct history *h, const struct history_op *o);

/* checks_words.c: append a result to @out; @res and @words may be NULL. */
void checks__row(const struct checks *c, const char *suffix, const char *check, const char *verdict,
		 const struct check_result *res, const char *words, json_t *out);
struct check_names checks__names(const struct checks *c);

/* checks_holes.c: remove reads of values that no recorded operation wrote. */
void checks__leave_out_unwritten(struct checks *c);

/* Add the final reads. False: there are none. */
bool checks__final_queue(struct checks *c, const struct claims *claims);
void checks__final_keys(struct checks *c);
void checks__final_count(struct checks *c);

#endif
