/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * internal.h: shared by the checkers. Each checker gets the operations of one key, normalized by
 * check.c: without failed operations, and without reads whose outcome is unknown. All other
 * operations with an unknown outcome complete at T_INF.
 */
#ifndef CHAOS_CHECK_INTERNAL_H
#define CHAOS_CHECK_INTERNAL_H

#include "judge/check/check.h"
#include "lib/compare.h"

#include <stdlib.h>

#define T_INF INT64_MAX		/* never */
#define T_BEGIN (INT64_MIN + 1) /* before all else */
#define NONE SIZE_MAX		/* in the place of the index of an operation */

/* Did A complete before B was invoked? */
static inline bool op__before(const struct check_op *a, const struct check_op *b)
{
	return a->complete_ns < b->invoke_ns;
}

/* Normalize @o. False: the checkers ignore it. */
bool op__normal(const struct check_op *o, struct check_op *ret);

struct finding {
	enum check_verdict verdict;
	int64_t count;
	const char *reason; /* of CHECK_OPEN */
	int64_t decided_ns; /* of CHECK_OPEN: no violation until then */
	uint64_t steps;	    /* of searches */
	/* The violation that completed first: the operations that seem to show it. */
	size_t *core;
	size_t n_core;
	int64_t at_ns;
};

/* Count a violation that completed at @at_ns, if an earlier one is known already. */
bool finding__later(struct finding *f, int64_t at_ns);
/*
 * Count a violation that completed at @at_ns. @core has the @n operations that show it. They are
 * copied if this violation is the earliest.
 */
void finding__add(struct finding *f, int64_t at_ns, const size_t *core, size_t n);
/* The same for two operations. */
void finding__add_pair(struct finding *f, const struct check_op *ops, size_t a, size_t b);
/* The same if it is not known which operations show it: then all @n are stored. */
void finding__add_all(struct finding *f, int64_t at_ns, size_t n);

static inline void cleanup_finding(struct finding *f)
{
	free(f->core);
}

/* The checkers. Zero @ret before the call. */
void zones__check(const struct check_op *ops, size_t n, const struct check_limits *l,
		  struct finding *ret);
void search__check(enum checker c, const struct check_op *ops, size_t n,
		   const struct check_limits *l, struct finding *ret);
void counter__check(const struct check_op *ops, size_t n, const struct check_limits *l,
		    struct finding *ret);
void queue__check(bool fifo, const struct check_op *ops, size_t n, struct finding *ret);
void set__check(const struct check_op *ops, size_t n, struct finding *ret);
void token__check(bool strict, const struct check_op *ops, size_t n, struct finding *ret);
void agree__check(const struct check_op *ops, size_t n, struct finding *ret);

/* Run checker @c. */
void key__check(enum checker c, const struct check_op *ops, size_t n, const struct check_limits *l,
		struct finding *ret);

/* ---- relax.c ---- */

/* Finds the operations that set a value: they may explain why it was read. */
struct relax {
	enum checker c;
	const struct check_op *ops;
	size_t n;
	size_t *by_value; /* operations that change the object, by value */
	size_t n_by_value;
	struct check_op *out; /* room for n */
	size_t *from;	      /* for each of out: its index in @ops */
	uint32_t *taken;      /* by operation: the round in which it was last added */
	uint32_t *looked;     /* by index in by_value: the round of the last search */
	uint16_t *looked_for; /* the same: a bit for each kind of operation that searched */
	uint32_t time;	      /* number of the round: one for each relax__make() */
};

void relax__init(struct relax *x, enum checker c, const struct check_op *ops, size_t n);
void relax__reset(struct relax *x);
/* Fill x->out with the history of which only @kept (ascending) is known. Returns its length. */
size_t relax__make(struct relax *x, const size_t *kept, size_t n_kept);

/* ---- shrink.c ---- */

/*
 * Reduce f->core (if it is empty: all operations) to a small part that is still a violation when
 * all other operations are relaxed. @ret_whole: no operation of this part can be left out; false:
 * the search ended at its limit.
 */
void shrink__core(enum checker c, const struct check_op *ops, size_t n,
		  const struct check_limits *l, struct finding *f, bool *ret_whole);

/* ---- words.c ---- */

/* @witness: indexes into @ops, all of one key. */
char *words__make(enum checker c, const struct check_op *ops, size_t n, const size_t *witness,
		  size_t n_witness, const struct check_names *names);

/*
 * Defines a comparison of operations by their indexes, for qsort_r(): by up to six members of
 * struct check_op, the most important one first, and then by the index.
 */
#define ORDER_OPS(name, ...)                                                              \
	int name(const void *a, const void *b, void *ops)                                 \
	{                                                                                 \
		const struct check_op *x = (struct check_op *)ops + *(const size_t *)a;   \
		const struct check_op *y = (struct check_op *)ops + *(const size_t *)b;   \
                                                                                          \
		return COMPARE_N(__VA_ARGS__, COMPARE_7, COMPARE_6, COMPARE_5, COMPARE_4, \
				 COMPARE_3, COMPARE_2, COMPARE_1, )(__VA_ARGS__)          \
			       ?: CMP(x, y);                                              \
	}                                                                                 \
	_Static_assert(1, "takes the semicolon")

int by_invoke(const void *a, const void *b, void *ops);
int by_complete(const void *a, const void *b, void *ops);
int by_value(const void *a, const void *b, void *ops); /* then by invocation */
/* The indexes of the @wanted() operations (NULL: of all), sorted by @cmp. The caller frees them. */
size_t *sorted(const struct check_op *ops, size_t n, bool (*wanted)(const struct check_op *o),
	       int (*cmp)(const void *a, const void *b, void *ops), size_t *ret_n);
/* How many of the operations order[0..n) have the value of the first one? They are sorted by it. */
size_t same_value(const struct check_op *ops, const size_t *order, size_t n);

#endif
