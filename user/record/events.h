/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * events.h: the format of events.jsonl. The table in events.c declares every type of event and
 * every field. The recorder refuses what the table does not declare, the reader validates by it,
 * the merger combines the records of several hosts by it, and `chaos schema events` prints it.
 */
#ifndef CHAOS_RECORD_EVENTS_H
#define CHAOS_RECORD_EVENTS_H

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

/* The version that is written. All earlier ones can be read. */
#define RECORD_VERSION 2

enum event_type {
	EVENT_RUN,
	EVENT_OP,
	EVENT_ROLE,
	EVENT_BINS,
	EVENT_TRAFFIC,
	EVENT_LISTEN,
	EVENT_PROBE,
	EVENT_ROLE_CHANGE,
	EVENT_PHASE,
	EVENT_NODE,
	EVENT_SERVER_EXIT,
	EVENT_FAULT,
	EVENT_LEFT_OUT,
	EVENT_ROLE_VACANT,
	EVENT_DECISION,
	EVENT_ACTION,
	EVENT_IMPAIRMENT,
	EVENT_PROBE_GAP,
	EVENT_PROBE_UNTIL,
	EVENT_LOAD,
	EVENT_STALL,
	EVENT_COMMAND,
	EVENT_FINAL,
	EVENT_SETTLE,
	EVENT_SETTING,
	EVENT_REPLICA,
	EVENT_CONSUMER,
	EVENT_DROPS,
	EVENT_RESETS,
	EVENT_MEMBER,
	EVENT_PLACE,
	EVENT_VRRP_SENDER,
	EVENT_GARP,
	EVENT_LOG,
	EVENT_NOTE,
	EVENT_GUARD,
	EVENT_END,
	EVENT_TYPES
};

enum field_type {
	FIELD_INT,    /* from .lo to .hi */
	FIELD_NUMBER, /* the same, but it may have a fraction */
	FIELD_BOOL,
	FIELD_STRING,
	FIELD_DECLARED, /* a string that the "run" event declares as a .name_of */
	FIELD_ENUM,	/* one of the strings .values */
	FIELD_RANGE,	/* [first, last], with .lo <= first <= last <= .hi */
	FIELD_ARRAY,	/* of .lo to .hi .items */
	FIELD_MAP,	/* an object with any keys, whose values are .items */
	FIELD_OBJECT,	/* with .fields */
};

/* How the merger combines the values that several hosts have recorded for a field. */
enum field_merge {
	MERGE_FIRST,	/* the first host's */
	MERGE_DROP,	/* none, because it describes one host */
	MERGE_SAME,	/* the value if all agree, otherwise null */
	MERGE_SUM,	/* of integers */
	MERGE_MIN,	/* of integers */
	MERGE_MAX,	/* of integers */
	MERGE_JOIN,	/* the distinct strings, separated by commas */
	MERGE_UNION,	/* the distinct elements of arrays */
	MERGE_LONGEST,	/* the longest array, because a host that joined late omits the past */
	MERGE_FIELDS,	/* objects: each field by its own rule */
	MERGE_ELEMENTS, /* arrays of objects: those with equal keys as for MERGE_FIELDS */
	MERGE_KEY,	/* identifies its object for MERGE_ELEMENTS */
	/* These apply to events that are copied. */
	MERGE_PREFIX,	 /* a message, which gets the name of its host in front */
	MERGE_AT_CLIENT, /* both ends count it, so only the client's host is used */
	MERGE_AT_SERVER, /* both ends count it, so only the server's host is used */
};

struct field_spec {
	const char *name; /* NULL ends a list of fields */
	enum field_type type;
	bool required;	    /* otherwise it may be absent or null, which mean the same */
	unsigned int since; /* the version that introduced it; 0: as old as its event */
	enum field_merge merge;
	int64_t lo, hi;
	const char *name_of;
	const char *const *values; /* an entry that is NULL is not a value */
	size_t n_values;
	const struct field_spec *items, *fields;
	const struct field_spec *or_else; /* another type that the value may have */
	const char *help;
};

#define EVENT_FIELDS_MAX 48 /* of one event, without those of the objects in it */

struct event_spec {
	const char *name;
	const struct field_spec *fields; /* besides those in head_fields */
	unsigned int since;		 /* the version that introduced it; 0: the first */
	bool frequent; /* there are many per second, so it is not kept when the disk is full */
	const char *help;
};

extern const struct event_spec event_specs[EVENT_TYPES];

/* The fields that every event has. */
enum { HEAD_T_NS, HEAD_TYPE, HEAD_HOST, HEAD_FIELDS };
extern const struct field_spec head_fields[HEAD_FIELDS + 1];

/* The errors of a final read in which only the values of earlier runs are damaged. */
#define FINAL_OLD_VALUES_GONE "values that it had before the run are gone"
#define FINAL_OLD_VALUES_DUPLICATED "values that it had before the run are now duplicated"
/* The error of one whose values may be from this run or from an earlier one. */
#define FINAL_OLD_VALUES_UNKNOWN \
	"no server listed its values before the run, so old ones cannot be told from new ones"

/* Return the type called @name, or EVENT_TYPES. */
enum event_type event__find_type(const char *name);

#endif
