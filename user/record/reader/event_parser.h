/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * event_parser.h: reads events.jsonl line by line, and validates each event against the table
 * (record/events.h). The history (reader.c) and the merger are both built on it.
 *
 * Errors are sticky: the first one is stored as "file:line: event `TYPE`: message", and accessors
 * return a valid placeholder, so that a caller can parse a whole event and check once at the end.
 */
#ifndef CHAOS_RECORD_EVENT_PARSER_H
#define CHAOS_RECORD_EVENT_PARSER_H

#include "record/reader/history.h"
#include "record/validate.h"

/* Maps the names that the "run" event declared to their indexes. */
struct name_table {
	const char *kind; /* "node", "fault" ..., for messages */
	json_t *index;
};

struct event_parser {
	const char *name;  /* of the file */
	struct error *err; /* the first error */
	FILE *f;	   /* set and closed by the caller */
	off_t at;	   /* offset in @f of the first unread line */
	size_t line, n_events;
	unsigned int version; /* of the record */
	bool ended;	      /* the "end" event has been read */
	/* Truncated lines are skipped: the last one, and those that another process continued. */
	bool last_truncated;
	size_t n_truncated;

	/* The current event. Its strings are valid until the next one is read. */
	enum event_type type; /* EVENT_TYPES: not known */
	int64_t t_ns;
	const char *host; /* or NULL */
	const char *text; /* its line, without the newline */
	size_t len;
	/* Pass this to the accessors to refer to the event. It is empty for a flat line. */
	json_t *root;
	bool flat;
	struct event_value values[EVENT_FIELDS_MAX]; /* in the order of its fields */
	const struct field_spec *hint;
	/* The `values` of a final read, unless they are in @root. The caller may take them. */
	struct history_range *ranges;
	size_t n_ranges;

	char *buf, *copy;
	size_t buf_size, copy_size;
	json_t *strings; /* the pool of event__intern() */
	struct name_table nodes, faults, resources, probes, workloads, consumers, keys, hosts;
};

/* Borrows all arguments. @strings may be NULL if no string is interned. */
void event_parser__init(struct event_parser *ep, const char *name, json_t *strings,
			struct error *err);
void event_parser__reset(struct event_parser *ep);
/*
 * Read the next event. Returns 1, 0 at the end of the file, or a negative errno. Unless the file is
 * @complete, an unterminated line is left for a later call.
 */
int event_parser__next(struct event_parser *ep, bool complete);
void event_parser__rewind(struct event_parser *ep);

/* Return a new reference to the fields of the current event, without those of head_fields. */
json_t *event__fields(const struct event_parser *ep);

/* Set the error -EINVAL, unless there already is one. */
void event__error(struct event_parser *ep, const char *fmt, ...)
	__attribute__((format(printf, 2, 3)));

/*
 * In all accessors, @o is ep->root, an object in it, or NULL. The type and range of a field are
 * those of the table. One that is absent or null is returned as HISTORY_NONE, NULL or false.
 */
struct event_value event__get(struct event_parser *ep, const json_t *o, const char *key);
bool event__has(struct event_parser *ep, const json_t *o, const char *key);
/* For a field that only some events of a type need. */
void event__require(struct event_parser *ep, const json_t *o, const char *key);
int64_t event__int(struct event_parser *ep, const json_t *o, const char *key);
int event__int_or_zero(struct event_parser *ep, const json_t *o, const char *key);
/* Returns -1 if it is absent. */
double event__number(struct event_parser *ep, const json_t *o, const char *key);
/* The result is interned. */
const char *event__string(struct event_parser *ep, const json_t *o, const char *key);
bool event__bool(struct event_parser *ep, const json_t *o, const char *key);
/* Return the index of the value of a field of the event itself, or 0 if it is absent. */
int event__enum(struct event_parser *ep, const char *key);
/* Return an array or an object. */
const json_t *event__json(struct event_parser *ep, const json_t *o, const char *key);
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
/* Return the index of a node, or HISTORY_OTHER for "other" and NULL. */
int event__edge_end(struct event_parser *ep, const char *name);

#endif
