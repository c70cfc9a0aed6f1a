/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * stream.h: checks a long history of registers, counters, queues or a lock in segments while it is
 * read, in bounded memory. The check stops at the first invalid segment. A history that cannot be
 * segmented needs check__history(), which holds all of it in memory.
 */
#ifndef CHAOS_CHECK_STREAM_H
#define CHAOS_CHECK_STREAM_H

#include "judge/check/check.h"

#include <stddef.h>
#include <stdint.h>

struct check_stream;

/*
 * @c is register, cas, counter, queue, fifo or lock. @longest_ns bounds the duration of a completed
 * operation. @segment is the minimum number of operations in a segment.
 */
struct check_stream *check_stream__new(enum checker c, int64_t longest_ns, size_t segment);
void check_stream__free(struct check_stream *s);

/*
 * For queues, call this for every operation before the first check_stream__add(). Two keys must not
 * have the same value.
 */
void check_stream__prescan(struct check_stream *s, const struct check_op *op);

/* Adds the next operation. Completed operations must be added in order of completion. */
void check_stream__add(struct check_stream *s, const struct check_op *op);

/*
 * Call this after the last operation. Returns true if the history is linearizable, and false if it
 * is not or could not be checked in segments. @n_keys is the number of keys.
 */
bool check_stream__passes(struct check_stream *s, size_t *n_keys);

/* The process numbers of a write from an earlier segment, and of a pop in a later one. */
#define CHECK_BEFORE INT32_MIN
#define CHECK_AFTER (INT32_MIN + 1)

struct check_segment {
	const struct check_op *ops; /* valid as long as the stream */
	size_t n;		    /* 0 if the history could not be checked in segments */
	int64_t offset;		    /* was subtracted from the values of a counter */
	int64_t decided_ns;	    /* the history is valid up to this time */
};
/* Returns the segment that failed. */
struct check_segment check_stream__failure(const struct check_stream *s);

#endif
