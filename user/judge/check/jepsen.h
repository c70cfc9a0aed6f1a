/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * jepsen.h: histories in the form of Jepsen, which its checkers (Knossos, Elle) and others read.
 * Each event is a map:
 *
 *	{:type :invoke, :process 0, :f :write, :value 3, :time 1200}
 *	{:type :ok, :process 0, :f :write, :value 3, :time 5000}
 *
 * :type is invoke, ok, fail (it did not happen) or info (not known). A file is EDN or JSON, with
 * one map a line or all in one vector. With several keys, a value is [KEY VALUE].
 *
 *	register	read, write
 *	cas		read, write, cas [OLD NEW]
 *	set		add, read (all values)
 *	queue, fifo	enqueue, dequeue, drain (all that is left)
 *	counter		read, add
 *	lock		acquire, release. A process releases what it has acquired. If both have a
 *			number as their value, it names the hold
 *
 * Events happened in the order of the file. Times do not change this order.
 */
#ifndef CHAOS_CHECK_JEPSEN_H
#define CHAOS_CHECK_JEPSEN_H

#include "judge/check/check.h"
#include "lib/error.h"
#include "lib/intern.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

/* Values that are no numbers are in @ops as JEPSEN_INTERNED + their index in @values. */
#define JEPSEN_INTERNED (INT64_MAX / 2)

struct jepsen {
	struct check_op *ops;
	size_t n;
	uint32_t *lines; /* for each operation: the line of its invocation */
	size_t n_lines;
	size_t n_begun;	      /* operations in the file; a read of all values is several in @ops */
	struct intern keys;   /* names of the keys, by number; empty: the history has one object */
	struct intern values; /* texts, for values >= JEPSEN_INTERNED */
	bool timed;	      /* the events have times; if not, they are 1 ms apart */
};

/*
 * Read @text, which messages call @name. @initial: what the register or counter held before all
 * operations, or CHECK_NIL. -EINVAL with "FILE:LINE:COLUMN: what was expected".
 */
int jepsen__read(enum checker c, const char *name, const char *text, size_t len, int64_t initial,
		 struct jepsen *ret, struct error *err);
void jepsen__free(struct jepsen *j);

/*
 * Write @ops as EDN, or as lines of JSON. Jepsen has no form for some of them: a refused compare-
 * and-set is written as failed, and the end of a lease as a release that may have happened.
 */
int jepsen__write(enum checker c, const struct check_op *ops, size_t n, bool json, FILE *out);

#endif
