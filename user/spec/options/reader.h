/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * reader.h: parses a YAML tree into structs, driven by tables of typed options. All errors of a
 * file are collected: after an error, the value keeps its default and parsing continues. Pure
 * functions.
 */
#ifndef CHAOS_READER_H
#define CHAOS_READER_H

#include "spec/options/ramp.h"
#include "spec/options/yaml.h"
#include "lib/array.h"
#include "lib/memory.h"
#include "lib/str/suggest.h"

#include <stdint.h>

#define ERRORS_MAX 20
/* The maximum length of a list. Only generated experiments may come close to it. */
#define LIST_MAX 4096

struct input_error {
	struct pos pos;
	char *text;
};

/* State of the experiment parser. It is opaque here and only passed to callbacks. */
struct experiment;
struct parse_context;
struct endpoint_scope;

struct reader {
	const char *file;
	struct experiment *e; /* the sections parsed so far, which later ones refer to */
	struct parse_context *ctx;
	struct endpoint_scope *endpoints; /* the endpoints that may be referred to */
	const struct option_def *option;  /* the option whose parse() was called last */
	const struct option_table *table; /* the innermost one whose values are being parsed */
	/* If set, errors are located by field path ("spec.faults[0].delay"), not by line. */
	const struct yaml_node *root;
	struct input_error errors[ERRORS_MAX];
	size_t n_errors, n_dropped;

	/* The current field path, e.g. spec.delay. It is only tracked with prefix_with_path. */
	bool prefix_with_path;
	char path[160];

	/* Whether a ramp was parsed since the caller cleared this, and where the first one is. */
	bool has_ramp;
	struct pos ramp_pos;
	struct pos fraction_pos; /* of the first probability without a unit; line 0: none */
};

void reader__error(struct reader *r, struct pos pos, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
static inline size_t reader__errors(const struct reader *r)
{
	return r->n_errors + r->n_dropped;
}
/* Appends @key, or [@index] if it is NULL, to the path. Pass the result to reader__leave(). */
size_t reader__enter(struct reader *r, const char *key, size_t index);
void reader__leave(struct reader *r, size_t path);
/* Writes the path of the node at @pos, e.g. "spec.faults[0].delay", to @buf and returns @buf. */
const char *reader__path_to(const struct yaml_node *root, struct pos pos, char *buf, size_t size);
/* Moves all errors to @err, sorted by position. Returns -EINVAL, or 0 if there are none. */
int reader__finish(struct reader *r, struct error *err);

/* Describes @n for a message: "`10`", "a list", "a mapping" or "nothing". Returns @buf. */
#define DESCRIPTION_SIZE 72
const char *reader__describe(const struct yaml_node *n, char *buf);
/* Like suggest__hint(). */
const char *reader__hint(const struct reader *r, const char *word, const char *const *choices,
			 size_t n, char buf[HINT_SIZE]);

/* Reports the value followed by @fmt, e.g. "`10` is out of range". Returns false. */
bool reader__invalid(struct reader *r, const struct yaml_node *n, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
/* Reports "found `10`; expected @what". Returns false. */
bool reader__expected(struct reader *r, const struct yaml_node *n, const char *what);

enum option_type {
	OPTION_ANY,	      /* unspecified; see `value_type` */
	OPTION_STRING,	      /* char *, not empty */
	OPTION_TEXT,	      /* only as `value_type`: any string */
	OPTION_BOOL,	      /* bool */
	OPTION_UINT,	      /* unsigned int, lo..hi */
	OPTION_PORT,	      /* uint16_t, 1..65535 */
	OPTION_DURATION,      /* int64_t, lo..hi nanoseconds */
	OPTION_PROBABILITY,   /* struct ramp in [0,1], not 0 at both ends */
	OPTION_RATIO,	      /* struct ramp in [0,1] */
	OPTION_DURATION_RAMP, /* struct ramp, lo..hi nanoseconds */
	OPTION_BANDWIDTH,     /* struct ramp, bytes per second, > 0 */
	OPTION_SIZE,	      /* struct ramp, lo..hi bytes */
	OPTION_NUMBER,	      /* struct ramp, lo..hi, not necessarily an integer */
	OPTION_FRACTION,      /* double in [0,1) */
	OPTION_RATE,	      /* double, per second, > 0 and at most hi */
	OPTION_ENUM,	      /* an enum: the index in `choices` */
	OPTION_TABLE,	      /* the struct that `sub` describes */
	OPTION_CUSTOM,	      /* parse() */
	OPTION_ARRAY,	      /* an array whose elements parse() parses; see ARRAY_FIELD() */
	OPTION_MANUAL,	      /* the caller gets it with yaml__get() */
	OPTION_UNSUPPORTED,   /* recognized, but rejected with a specific message */
};

/* A check that the parser makes across keys, for the API server. A list ends with a zeroed one. */
struct cel_rule {
	const char *rule; /* a CEL expression on `self`, the mapping */
	const char *message;
};

struct option_table {
	const char *what; /* noun for messages, e.g. "a fault" */
	const char *help; /* default help text of the options that use this table */
	const struct option_def *v;
	size_t n;
	bool brief;   /* it occurs so often that the CRD, whose size is limited, omits its keys */
	bool or_true; /* FORM_SCALAR: `true` means all defaults */
	/* FORM_SCALAR: regular expression for the scalar; NULL: it is the first key's value */
	const char *scalar;
	const char *example; /* a whole value, shown if the file has no mapping here; or NULL */
	const struct foreign_spelling *foreign; /* keys that other tools have; or NULL */
	const struct cel_rule *rules;		/* for the CRD; or NULL */
	const struct cel_rule *policy; /* those that a CRD cannot have (policy.h); or NULL */
};

/* The YAML forms that a value may have, as a bit mask. */
enum option_form {
	FORM_MAP = 1, /* {key: value} of `sub` */
	/* A list of the other forms. On its own: of mappings, or of scalars without `sub`. */
	FORM_LIST = 2,
	FORM_NAMED = 4,	 /* {NAME: one of the other forms}, with user-defined names */
	FORM_SCALAR = 8, /* a scalar; with `sub`, the value of its first key */
	FORM_NULL = 16,	 /* null, or an empty list */
	FORM_FILE = 32,	 /* the path of a file with the value; not in a cluster */
	FORM_EACH = 64,	 /* a list in which each element has one of the other forms */
};

struct option_def {
	const char *key;
	enum option_type type;
	size_t offset;
	bool required;
	bool local_only;		/* the admission policy rejects it in a cluster */
	const char *unless, *or_unless; /* not required if one of these other keys is present */
	int id;				/* opaque value for the caller */
	int64_t lo, hi;		 /* inclusive bounds; for a string, `hi` is the maximum length */
	const char *alternative; /* OPTION_UNSUPPORTED: what to suggest; NULL: the table's keys */
	/* @field points to `offset` in the struct that the table describes. */
	void (*parse)(struct reader *r, const struct yaml_node *value, void *field);
	size_t count; /* arrays: offset of the element count; see option__length() */
	/* OPTION_ARRAY: */
	size_t size;	  /* of an element */
	const char *list; /* noun for messages, e.g. "a list of faults" */

	/* For `chaos help`, the schemas and the man page: */
	enum option_type value_type; /* for CUSTOM, MANUAL and ARRAY options */
	const char *help;	     /* whole sentences */
	/* The unit of a number ("packets"), or a noun for an enum or string ("retry policy"). */
	const char *unit;
	const char *def;     /* the default as a user would write it; NULL: none */
	const char *example; /* an example value */
	const char *const *
		choices; /* the allowed names, or the keys of an unsupported mapping; NULL-terminated */
	/* A regular expression for strings, in addition to `choices` or stricter than the type. */
	const char *pattern;
	const char *expected;		/* what `pattern` matches, for the messages of Kubernetes */
	const struct option_table *sub; /* the keys, if the value is a mapping */
	unsigned int forms; /* enum option_form; 0: FORM_MAP with `sub`, else FORM_SCALAR */
	unsigned int items_min, items_max; /* of a list or FORM_NAMED; 0: 1 and LIST_MAX */
};

/* The number of elements of the array at @field. */
static inline size_t *option__length(const struct option_def *o, void *field)
{
	return (size_t *)((char *)field - o->offset + o->count);
}

/* The type that the value of @o has in the file. */
static inline enum option_type option__value_type(const struct option_def *o)
{
	return o->type == OPTION_CUSTOM || o->type == OPTION_MANUAL || o->type == OPTION_ARRAY
		       ? o->value_type
		       : o->type;
}

/* FORM_SCALAR only applies if the table has a pattern or its first key is a scalar. */
static inline bool option_table__has_scalar(const struct option_table *t)
{
	return t->scalar || !t->v[0].sub;
}

#define KEYS(w, h, options, ...)                                         \
	{                                                                \
		.what = (w), .help = (h), .v = (options),                \
		.n = sizeof(options) / sizeof((options)[0]), __VA_ARGS__ \
	}

/* A duration, without surrounding whitespace. */
#define TIME_PATTERN "(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h))"

/* Names have 1 to 63 bytes. */
#define NAME_MAX_LEN 63
#define NAME_PATTERN "^[A-Za-z0-9][A-Za-z0-9_.-]*$"

/* Table entries. Further initializers may follow, e.g. .required = true, .lo = 1. */
#define OPTION(k, t, ...)                                   \
	{                                                   \
		.key = (k), .type = OPTION_##t, __VA_ARGS__ \
	}
#define FIELD(k, t, obj, field, ...)                                                               \
	{                                                                                          \
		.key = (k), .type = OPTION_##t, .offset = offsetof(struct obj, field), __VA_ARGS__ \
	}
/* A list: @parse_one parses each item into a new element of @field, whose length is @n_field. */
#define ARRAY_FIELD(k, what, obj, field, n_field, parse_one, ...)                              \
	{                                                                                      \
		.key = (k), .type = OPTION_ARRAY, .list = (what),                              \
		.offset = offsetof(struct obj, field), .count = offsetof(struct obj, n_field), \
		.size = sizeof(*((struct obj *)0)->field), .parse = (parse_one), __VA_ARGS__   \
	}

/* Parses the mapping @n into @obj, in the order of @t. Returns false if @n is not a mapping. */
bool reader__table(struct reader *r, const struct yaml_node *n, const struct option_table *t,
		   void *obj);
/* Like reader__table(), but a scalar is shorthand for the first option: `delay: 100ms`. */
bool reader__shorthand(struct reader *r, const struct yaml_node *n, const struct option_table *t,
		       void *obj);

/* These parse a scalar. They return false after reporting an error. */
bool reader__string(struct reader *r, const struct yaml_node *n, const char *what, char **ret);
/* Reports a ${NAME} in @n, which may be NULL, for a value that is no template. Returns true if so. */
bool reader__reject_variables(struct reader *r, const struct yaml_node *n);
bool reader__bool(struct reader *r, const struct yaml_node *n, bool *ret);
bool reader__u64(struct reader *r, const struct yaml_node *n, uint64_t lo, uint64_t hi,
		 uint64_t *ret);
bool reader__duration(struct reader *r, const struct yaml_node *n, int64_t lo, int64_t hi,
		      int64_t *ret);
bool reader__duration_range(struct reader *r, const struct yaml_node *n, int64_t lo, int64_t hi,
			    int64_t *ret_lo, int64_t *ret_hi);

/* A number in [0,1). */
bool reader__fraction(struct reader *r, const struct yaml_node *n, double *ret);
/* A value or a ramp A..B. @o gives the bounds and the type, which must use a struct ramp. */
bool reader__ramp(struct reader *r, const struct yaml_node *n, const struct option_def *o,
		  struct ramp *ret);
/* A number of bytes, lo..hi. */
bool reader__size(struct reader *r, const struct yaml_node *n, uint64_t lo, uint64_t hi,
		  uint64_t *ret);
/* Returns the index of @n in @choices, or -1 after an error. @what is a noun for the message. */
int reader__enum(struct reader *r, const struct yaml_node *n, const char *what,
		 const char *const *choices, size_t n_choices);
/* A rate of at most @hi per second. */
bool reader__rate(struct reader *r, const struct yaml_node *n, int64_t hi, double *ret);

/* Returns the length of a list, 1 for a single value, or 0 after an error (empty or too long). */
size_t reader__list(struct reader *r, const struct yaml_node *n, const char *what);
const struct yaml_node *reader__item(const struct yaml_node *n, size_t i);

/* Returns the number of pairs of a mapping, or 0 after an error. Keys must be unique scalars. */
size_t reader__pairs(struct reader *r, const struct yaml_node *n, const char *what);

/* Checks that @name has only letters, digits, `-`, `_` and `.`, and at most 63 bytes. */
bool reader__check_name(struct reader *r, struct pos pos, const char *name);

/* If @map has @key, reports "`KEY` @why" at its value. */
void reader__reject_key(struct reader *r, const struct yaml_node *map, const char *key,
			const char *why);
/* Counts how many of the first @n @options are present in @map. */
size_t reader__count(const struct yaml_node *map, const struct option_def *options, size_t n);

#endif
