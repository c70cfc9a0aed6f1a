/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * event_parser.h: typed, range-checked access to the fields of one line of events.jsonl. It knows
 * nothing about the types of events; reader.c does.
 *
 * Errors are sticky: the first one is stored as "file:line: event `TYPE`: message", and accessors
 * return a valid placeholder, so that a caller can parse a whole event and check once at the end.
 * In all accessors, @o is the event or an object in it, or NULL after event__parse_flat().
 */
#ifndef CHAOS_RECORD_EVENT_PARSER_H
#define CHAOS_RECORD_EVENT_PARSER_H

#include "record/reader/history.h"

/* Maps the names that the "run" event declared to their indexes. */
struct name_table {
	const char *kind; /* "node", "fault" ..., for messages */
	json_t *index;
};

enum field_type { FIELD_NONE, FIELD_INT, FIELD_STRING, FIELD_BOOL, FIELD_ARRAY, FIELD_OTHER };

struct event_field {
	enum field_type type;
	int64_t i;	    /* INT, BOOL */
	const char *s;	    /* STRING: valid until the next line */
	const json_t *json; /* ARRAY, OTHER */
};

/* The fields of a line that was parsed without a JSON tree. */
struct flat_event {
	struct {
		const char *key;
		size_t len;
		struct event_field field;
	} v[24];
	size_t n;
};

struct event_parser {
	const char *name;  /* of the file */
	struct error *err; /* the first error */
	json_t *strings;   /* the pool of event__intern() */
	struct name_table nodes, faults, resources, probes, workloads, keys, hosts;
	struct flat_event flat;
	/* The current event, set by the caller. */
	size_t line;
	const char *type;
	int64_t t_ns;
};

/* Borrows all arguments. */
void event_parser__init(struct event_parser *ep, const char *name, json_t *strings,
			struct error *err);
void event_parser__reset(struct event_parser *ep);

/* Parse @line in place, without a JSON tree. Returns false, with @line intact, if it needs one. */
bool event__parse_flat(struct event_parser *ep, char *line, size_t len);
/* Return the field @key of @o; FIELD_NONE if it is absent or null. */
struct event_field event__get(struct event_parser *ep, const json_t *o, const char *key);
/* Set the error -EINVAL, unless there already is one. */
void event__error(struct event_parser *ep, const char *fmt, ...)
	__attribute__((format(printf, 2, 3)));

/* An optional field that is absent or null is returned as HISTORY_NONE, NULL or false. */
enum field_presence { REQUIRED, OPTIONAL };

int64_t event__int(struct event_parser *ep, const json_t *o, const char *key,
		   enum field_presence presence, int64_t lo, int64_t hi);
/* Return an integer from 0 to @hi, or 0 if it is absent. */
int event__int_or_zero(struct event_parser *ep, const json_t *o, const char *key, int hi);
int64_t event__time(struct event_parser *ep, const json_t *o, const char *key,
		    enum field_presence presence);
int64_t event__count(struct event_parser *ep, const json_t *o, const char *key,
		     enum field_presence presence);
/* Return a non-negative number, or -1 if it is absent. */
double event__number(struct event_parser *ep, const json_t *o, const char *key);
/* The result is interned. */
const char *event__string(struct event_parser *ep, const json_t *o, const char *key,
			  enum field_presence presence);
bool event__bool(struct event_parser *ep, const json_t *o, const char *key,
		 enum field_presence presence);
/* Return the index of the field's value in @names. */
int event__enum(struct event_parser *ep, const json_t *o, const char *key, const char *const *names,
		size_t n);
const json_t *event__array(struct event_parser *ep, const json_t *o, const char *key,
			   enum field_presence presence);
const json_t *event__object(struct event_parser *ep, const json_t *o, const char *key);
/* Check that @x, element @i of @array, is an object. */
void event__check_element(struct event_parser *ep, const json_t *x, const char *array, size_t i);
/* Parse [first, last]. Returns false unless @lo <= first <= last <= @hi. */
bool event__range(const json_t *x, int64_t lo, int64_t hi, int64_t ret[2]);
/* Return the pooled copy of @s. Equal strings get the same pointer. */
const char *event__intern(struct event_parser *ep, const char *s);

/* Names are numbered in the order of their declaration. */
void event__declare(struct event_parser *ep, struct name_table *names, const char *name);
/* Return the index of a declared name: @name itself, or the value of the field @key. */
int event__lookup(struct event_parser *ep, const struct name_table *names, const char *name);
int event__name(struct event_parser *ep, const struct name_table *names, const json_t *o,
		const char *key);
/* Return the index of a node, or HISTORY_OTHER if the field is absent. */
int event__node(struct event_parser *ep, const json_t *o, const char *key);
/* Return the index of a node, or HISTORY_OTHER for "other". */
int event__edge_end(struct event_parser *ep, const json_t *string);

#endif
