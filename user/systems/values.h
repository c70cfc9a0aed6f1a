/* SPDX-License-Identifier: GPL-2.0-only */
/* values.h: a sorted set of integers from 0 to VALUE_MAX that was read from a server. */
#ifndef CHAOS_SYSTEMS_VALUES_H
#define CHAOS_SYSTEMS_VALUES_H

#include "lib/text.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

/* This limits a set to 256 MB. No workload writes more values than fit in it. */
#define VALUES_CHUNKS_MAX 32768
/* The highest value that we write. Every JSON parser can read it exactly. */
#define VALUE_MAX 1000000000000000LL

struct values {
	struct values_chunk **chunks; /* sorted; see values.c */
	size_t n_chunks, cap;
	size_t n;		   /* number of distinct values */
	size_t invalid;		   /* the elements of the list that are no values */
	struct values *duplicates; /* those that were added more than once, or NULL */
	const char *hidden;	   /* why the server may have more values than these, or NULL */
	bool may_lag; /* the server has values that it may show later, as when its replicas have them */
	/* Each hidden value was stored after one of these. NULL: any value may be hidden. */
	struct values *hidden_after;
	/* Of registers: the value of each key, or -1. Of a queue: the values in the order of their pops. */
	int64_t *sequence;
	size_t n_sequence;
	/*
	 * The idle timeout of a long list: each page with new values extends the deadline by this
	 * much. 0 means one deadline for the whole list.
	 */
	int64_t idle_timeout_ns;
	_Atomic int64_t *deadline_ns; /* gets each extended deadline; may be NULL */
};

/*
 * Return the deadline for the next page of a list. @before is the size of the set before the last
 * page.
 */
int64_t values__deadline(const struct values *s, size_t before, int64_t deadline_ns, int64_t now);
/* The same after any progress of a list that is known to end, even without a new value. */
int64_t values__extend(const struct values *s, int64_t deadline_ns, int64_t now);
int values__add(struct values *s, int64_t value); /* -EMSGSIZE above VALUES_CHUNKS_MAX */
/* The same for @text, which counts as invalid if value__parse() rejects it. */
int values__add_text(struct values *s, const char *text, size_t len);
/* Write all values to the file @fd, or add all values from it. Returns 0 or a negative errno. */
int values__write(const struct values *s, int fd);
int values__read(struct values *s, int fd);
/*
 * Note that for the static reason @why, the server may hide what one of its logs has stored after
 * the value @last, or all of that log if @last is negative.
 */
int values__hide_after(struct values *s, int64_t last, const char *why);
void values__forget_duplicates(struct values *s);
bool values__has(const struct values *s, int64_t value);
int64_t values__max(const struct values *s); /* -1 if the set is empty */
int values__drop_below(struct values *s, int64_t value);
uint64_t values__digest(const struct values *s); /* a hash of the set and its duplicates */
/* Add the inclusive ranges to @t, as [[first,last],...]. As a JSON tree, each would take 200 bytes. */
void values__format(const struct values *s, struct text *t);
void values__reset(struct values *s);

/* Parse decimal digits without sign, blank or leading zero, at most VALUE_MAX. */
bool value__parse(const char *s, size_t len, int64_t *ret);
/* The same in base64. */
bool value__decode(const json_t *text, int64_t *ret);

#endif
