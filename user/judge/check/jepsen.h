/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * jepsen.h: histories in Jepsen's format, which Knossos, Elle and other checkers read. Each event
 * is a map:
 *
 * 	{:type :invoke, :process 0, :f :write, :value 3, :time 1200}
 * 	{:type :ok, :process 0, :f :write, :value 3, :time 5000}
 *
 * :type is invoke, ok, fail (it did not take effect) or info (indeterminate). A file is EDN or
 * JSON, with one map per line or all in one vector. With several keys, a value is [KEY VALUE].
 *
 * 	register	read, write
 * 	session		read, write
 * 	cas		read, write, cas [OLD NEW]
 * 	set		add, read (all values)
 * 	queue, fifo	enqueue, dequeue, drain (all that is left)
 * 	counter		read, add
 * 	bank		transfer, read {ACCOUNT BALANCE ...} or [BALANCE ...]
 * 	lock		acquire, release. A process releases what it has acquired. If both have a
 * 			number as their value, it identifies the acquisition
 *
 * Events are ordered as in the file, regardless of their times.
 */
#ifndef CHAOS_CHECK_JEPSEN_H
#define CHAOS_CHECK_JEPSEN_H

#include "judge/check/check.h"
#include "lib/error.h"
#include "lib/algo/intern.h"

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

/* Values that are not integers are stored in @ops as JEPSEN_INTERNED + their index in @values. */
#define JEPSEN_INTERNED (INT64_MAX / 2)

struct jepsen {
	struct check_op *ops;
	size_t n;
	uint32_t *lines; /* for each operation: the line of its invocation */
	size_t n_lines;
	size_t n_invoked;     /* operations in the file; a read of all values is several in @ops */
	struct intern keys;   /* names of the keys, by number; empty: the history has one object */
	struct intern values; /* strings, for values >= JEPSEN_INTERNED */
	bool timed;	      /* the events have times; if not, they are 1 ms apart */
	bool has_transfer;    /* of a bank, that may have succeeded; @ops has only the reads */
};

/*
 * Parses @text, which messages call @name. @initial is the initial value of the register or
 * counter, or CHECK_NIL. For a bank it is the total; with CHECK_NIL, that of the first read.
 * Returns 0, or -EINVAL with "FILE:LINE:COLUMN: what was expected".
 */
int jepsen__read(enum checker c, const char *name, const char *text, size_t len, int64_t initial,
		 struct jepsen *ret, struct error *err);
void jepsen__free(struct jepsen *j);

/*
 * Writes @ops as EDN or as JSON lines. Jepsen cannot express some of them: a refused
 * compare-and-set is written as failed, and the expiry of a lease as an indeterminate release.
 */
int jepsen__write(enum checker c, const struct check_op *ops, size_t n, bool json, FILE *out);

#endif
