/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * history_reader.h: internal to history_*.c: reads events.jsonl line by line. The type and range of
 * every member are checked before it is stored. Errors have the form "file:line: TYPE: what".
 */
#ifndef CHAOS_ANALYSIS_HISTORY_READER_H
#define CHAOS_ANALYSIS_HISTORY_READER_H

#include "record/reader/history.h"
#include "lib/array.h"
#include "lib/cleanup.h"

/* Names that the "run" event declared, with their indexes. */
struct reader_names {
	const char *what; /* for messages */
	json_t *index;
};

/* A member of an event. */
enum member_type {
	MEMBER_NONE,
	MEMBER_INT,
	MEMBER_STRING,
	MEMBER_BOOL,
	MEMBER_ARRAY,
	MEMBER_OTHER
};
struct member {
	enum member_type type;
	int64_t i;	    /* INT, BOOL */
	const char *s;	    /* STRING: valid until the next line */
	const json_t *json; /* ARRAY, OTHER */
};

/* The members of a line that was parsed without a JSON tree. */
struct line_flat {
	struct {
		const char *key;
		size_t len;
		struct member member;
	} v[24];
	size_t n;
};

/*
 * After an error, reading goes on to the end of the event, with valid values in place of the wrong
 * ones. The history is not used.
 */
struct line_reader {
	const char *name;
	size_t line;
	struct history *h;
	struct error *err; /* the first error */
	const char *type;  /* type of the current event */
	int64_t t_ns;
	bool has_run;
	struct line_flat flat;
	struct reader_names nodes, faults, resources, probes, workloads, keys, hosts;
};

/*
 * history_line.c: parse @line without a JSON tree, and change it. Then line__get() finds its
 * members if @o is NULL. False: this line needs the JSON library, and was not changed.
 */
bool line__flat(struct line_reader *rd, char *line, size_t len);
/* Member @key of @o; MEMBER_NONE: absent or null. */
struct member line__get(struct line_reader *rd, const json_t *o, const char *key);

/* Sets the error -EINVAL, unless there is one already. */
void line__bad(struct line_reader *rd, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* May the member be absent or null? Then it is HISTORY_NONE, NULL or false. */
enum need { REQUIRED, OPTIONAL };

int64_t line__int(struct line_reader *rd, const json_t *o, const char *key, enum need need,
		  int64_t lo, int64_t hi);
/* From 0 to @hi; 0 if it is absent. */
int line__small(struct line_reader *rd, const json_t *o, const char *key, int hi);
int64_t line__time(struct line_reader *rd, const json_t *o, const char *key, enum need need);
int64_t line__count(struct line_reader *rd, const json_t *o, const char *key, enum need need);
double line__number(struct line_reader *rd, const json_t *o, const char *key); /* -1: absent */
const char *line__string(struct line_reader *rd, const json_t *o, const char *key, enum need need);
bool line__bool(struct line_reader *rd, const json_t *o, const char *key, enum need need);
/* The index of the word in @words. */
int line__word(struct line_reader *rd, const json_t *o, const char *key, const char *const *words,
	       size_t n);
const json_t *line__array(struct line_reader *rd, const json_t *o, const char *key, enum need need);
const json_t *line__object(struct line_reader *rd, const json_t *o, const char *key);
/* Is element @i of @array an object? */
void line__element(struct line_reader *rd, const json_t *x, const char *array, size_t i);
/* Is @x an array of two integers from @lo to @hi, the lower one first? */
bool line__pair(const json_t *x, int64_t lo, int64_t hi, int64_t ret[2]);

/* Names are numbered in the order in which they are declared. */
void line__declare(struct line_reader *rd, struct reader_names *names, const char *name);
int line__known(struct line_reader *rd, const struct reader_names *names, const char *name);
int line__name(struct line_reader *rd, const struct reader_names *names, const json_t *o,
	       const char *key);
/* HISTORY_OTHER: the member is absent. */
int line__node(struct line_reader *rd, const json_t *o, const char *key);
/* An end of an edge: a node or "other". */
int line__end(struct line_reader *rd, const json_t *string);
/* The history's own copy of @s. */
const char *line__keep(struct line_reader *rd, const char *s);

/*
 * history_places.c: reads places of the run event, "place" events, and the host of any event; the
 * last one runs after all events.
 */
void line__places(struct line_reader *rd, const json_t *run);
void line__cluster(struct line_reader *rd, const json_t *run);
void line__place(struct line_reader *rd, const json_t *o);
int line__host(struct line_reader *rd, const json_t *o);
void places__finish(struct history *h);

/* history_traffic.c */
void line__traffic(struct line_reader *rd, const json_t *o);
void line__bins(struct line_reader *rd, const json_t *o);
void line__listen(struct line_reader *rd, const json_t *o);
void line__drops(struct line_reader *rd, const json_t *o);
void line__resets(struct line_reader *rd, const json_t *o);
void line__vrrp_sender(struct line_reader *rd, const json_t *o);
void line__garp(struct line_reader *rd, const json_t *o);

/*
 * history_intents.c: the first function reads the members of attempt @x from event @o. The second
 * one runs after all events: it joins the attempts of each intent into one operation, and sorts the
 * operations.
 */
void intents__attempt(struct line_reader *rd, const json_t *o, struct history_op *x);
void intents__merge(struct history *h);

void line__run(struct line_reader *rd, const json_t *o);
void line__event(struct line_reader *rd, const json_t *o);

#endif
