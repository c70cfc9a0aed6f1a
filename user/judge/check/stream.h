/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * stream.h: checks a long history of registers, counters, queues or a lock piece by piece, while it
 * is read, in bounded memory. The check ends at the first wrong piece. For a history that cannot be
 * cut into pieces, use check__history(), which needs all of it.
 */
#ifndef CHAOS_CHECK_STREAM_H
#define CHAOS_CHECK_STREAM_H

#include "judge/check/check.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct check_stream;

/*
 * @c: register, cas, counter, queue, fifo or lock. @longest_ns: no answered operation takes longer.
 * @piece: the smallest number of operations in a piece.
 */
struct check_stream *check_stream__new(enum checker c, int64_t longest_ns, size_t piece);
void check_stream__free(struct check_stream *s);

/*
 * For queues, call this for every operation before the first check_stream__add(). Two keys must not
 * have the same value.
 */
void check_stream__prescan(struct check_stream *s, const struct check_op *op);

/* Add the next operation. Answered operations must come in the order in which they completed. */
void check_stream__add(struct check_stream *s, const struct check_op *op);

/*
 * After the last operation: is the history linearizable? False: no, or it could not be checked in
 * pieces. @ret_keys: the number of keys.
 */
bool check_stream__passes(struct check_stream *s, size_t *ret_keys);

/* Process numbers: of a write that comes from an earlier piece, and of a pop in a later piece. */
#define CHECK_BEFORE INT32_MIN
#define CHECK_AFTER (INT32_MIN + 1)

struct check_segment {
	const struct check_op *ops; /* valid as long as the stream */
	size_t n;		    /* 0: the history could not be checked piece by piece */
	int64_t offset;		    /* was subtracted from the values of a counter */
	int64_t decided_ns;	    /* all answers until then can be explained */
};
/* The piece that did not pass. */
struct check_segment check_stream__failure(const struct check_stream *s);

#endif
