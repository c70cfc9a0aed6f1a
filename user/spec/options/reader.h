/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * reader.h: reads a YAML tree into structs, by tables of typed options. It collects all errors of
 * the file: after an error, the value keeps its default and reading goes on. Pure.
 */
#ifndef CHAOS_READER_H
#define CHAOS_READER_H

#include "spec/options/ramp.h"
#include "spec/options/yaml.h"
#include "lib/array.h"
#include "lib/memory.h"
#include "lib/nearest.h"

#include <stdint.h>

#define ERRORS_MAX 20
/* Longer than any list that is written by hand. Generated experiments may come near. */
#define LIST_MAX 4096

struct input_error {
	struct pos pos;
	char *text;
};

/* Data of the parsers of one kind of document. This room only passes it on. */
struct experiment;
struct parse_context;
struct endpoint_scope;

struct reader {
	const char *file;
	struct experiment *e; /* what was read so far: later sections refer to earlier ones */
	struct parse_context *ctx;
	struct endpoint_scope
		*endpoints; /* endpoints that may be named here (spec/faults/endpoint_set.h) */
	const struct option_def *option; /* the one whose parse() was called last */
	/* with a root, an error is at "spec.faults[0].delay"; without, at file:line:column */
	const struct yaml_node *root;
	struct input_error errors[ERRORS_MAX];
	size_t n_errors, n_dropped;

	/*
	 * the path that is being read, as spec.delay; texts of errors begin with it if tells_path
	 */
	bool tells_path;
	char path[160];

	/* a value was a ramp since the caller cleared this, and the position of the first one: */
	bool has_ramp;
	struct pos ramp_pos;
};

void reader__error(struct reader *r, struct pos pos, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
static inline size_t reader__errors(const struct reader *r)
{
	return r->n_errors + r->n_dropped;
}
/* Go into @key, or into item @index if it is NULL. Returns what reader__leave() needs. */
size_t reader__enter(struct reader *r, const char *key, size_t index);
void reader__leave(struct reader *r, size_t path);
/*
 * The path to what stands at @pos in @root, as "spec.faults[0].delay"; writes @buf and returns it.
 */
const char *reader__path_to(const struct yaml_node *root, struct pos pos, char *buf, size_t size);
/* All errors in the order of the file as @err; 0 when there are none. Frees them. */
int reader__finish(struct reader *r, struct error *err);

/*
 * The value as a message shows it: "`10`", "a list", "a mapping", "nothing". Writes @buf, returns
 * it.
 */
#define FOUND_SIZE 72
const char *reader__found(const struct yaml_node *n, char *buf);
/* As nearest__hint(). */
const char *reader__hint(const struct reader *r, const char *word, const char *const *words,
			 size_t n, char buf[HINT_SIZE]);

/* Record an error about a value: "`10` is out of range", if @fmt is "is out of range". False. */
bool reader__refuse(struct reader *r, const struct yaml_node *n, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
/* The same: "found `10`; expected a list", if @what is "a list". */
bool reader__expected(struct reader *r, const struct yaml_node *n, const char *what);

enum option_type {
	OPTION_ANY,	      /* not described; see `like` */
	OPTION_STRING,	      /* char *, not empty */
	OPTION_TEXT,	      /* only `like`: any text */
	OPTION_BOOL,	      /* bool */
	OPTION_UINT,	      /* unsigned int, lo..hi */
	OPTION_PORT,	      /* uint16_t, 1..65535 */
	OPTION_DURATION,      /* int64_t, lo..hi nanoseconds */
	OPTION_PROBABILITY,   /* struct ramp in [0,1], not 0 at both ends */
	OPTION_RATIO,	      /* struct ramp in [0,1] */
	OPTION_DURATION_RAMP, /* struct ramp, lo..hi nanoseconds */
	OPTION_BANDWIDTH,     /* struct ramp, bytes a second, > 0 */
	OPTION_SIZE,	      /* struct ramp, lo..hi bytes */
	OPTION_NUMBER,	      /* struct ramp, lo..hi, with a fraction */
	OPTION_FRACTION,      /* double in [0,1) */
	OPTION_RATE,	      /* double, > 0 a second and at most hi */
	OPTION_ENUM,	      /* an enum: the index in `words` */
	OPTION_TABLE,	      /* the struct that `sub` describes */
	OPTION_CUSTOM,	      /* parse() */
	OPTION_ARRAY,	      /* an array, of which parse() reads one element; see EACH() */
	OPTION_MANUAL,	      /* the table's user reads it with yaml__get() */
	OPTION_UNSUPPORTED,   /* named in the documentation, not in this version */
};

struct option_table {
	const char *what; /* in messages: "a fault" */
	const char *help; /* one sentence, for options with this table that have none */
	const struct option_def *v;
	size_t n;
	bool or_true; /* FORM_SCALAR: `true` means all defaults */
	/* FORM_SCALAR: a pattern of that text; NULL: as the value of the first key */
	const char *scalar;
};

/* How a value may be written; the bits are alternatives. */
enum option_form {
	FORM_MAP = 1, /* {key: value} of `sub` */
	/* A list of the other forms. Alone: of mappings, or of single values without `sub`. */
	FORM_LIST = 2,
	FORM_NAMED = 4,	 /* {NAME: one of the other forms}: the user chooses the names */
	FORM_SCALAR = 8, /* a single value; with `sub`, that of its first key */
	FORM_NULL = 16,	 /* nothing, or an empty list */
	FORM_FILE = 32,	 /* the path of a file that has it; not in a cluster */
	FORM_EACH = 64,	 /* a list, of which each element has one of the other forms */
};

struct option_def {
	const char *key;
	enum option_type type;
	size_t offset;
	bool required;
	const char *unless;  /* required only without this other key */
	int id;		     /* for the table's user */
	int64_t lo, hi;	     /* of OPTION_STRING, the longest text is `hi` bytes */
	const char *instead; /* OPTION_UNSUPPORTED: what to use now; NULL: the table's keys */
	/* @field is at `offset` of the struct that the table describes */
	void (*parse)(struct reader *r, const struct yaml_node *value, void *field);
	size_t count; /* of an array: offset of the number of elements; see option__length() */
	/* OPTION_ARRAY: */
	size_t size;	  /* of an element */
	const char *list; /* what the value is, for messages: "a list of faults" */

	/* For `chaos help`, the schemas and the man page: */
	enum option_type like; /* type of a value that the table's user reads itself */
	const char *help;      /* one plain sentence */
	/*
	 * the unit of a number: "packets"; or what a word or a text is: "reason", "a path, as /api"
	 */
	const char *unit;
	const char *def;	  /* the default as a user would write it; NULL: none */
	const char *example;	  /* a value */
	const char *const *words; /* all words allowed, NULL at the end */
	/* of text, as a regular expression: beside `words`, or stricter than the type's */
	const char *pattern;
	const struct option_table *sub; /* the keys, if the value is a mapping */
	unsigned int forms; /* enum option_form; 0: FORM_MAP with `sub`, else FORM_SCALAR */
	unsigned int items_min, items_max; /* FORM_LIST; 0: 1 and LIST_MAX */
};

/* The number of elements of the array at @field. */
static inline size_t *option__length(const struct option_def *o, void *field)
{
	return (size_t *)((char *)field - o->offset + o->count);
}

/* The type that a value of @o seems to have in the file. */
static inline enum option_type option__value_type(const struct option_def *o)
{
	return o->type == OPTION_CUSTOM || o->type == OPTION_MANUAL || o->type == OPTION_ARRAY
		       ? o->like
		       : o->type;
}

/* FORM_SCALAR means something only if the first key has a single value. */
static inline bool option_table__has_scalar(const struct option_table *t)
{
	return t->scalar || !t->v[0].sub;
}

#define KEYS(w, h, options, ...)                                         \
	{                                                                \
		.what = (w), .help = (h), .v = (options),                \
		.n = sizeof(options) / sizeof((options)[0]), __VA_ARGS__ \
	}

/* A time without the blanks around it. */
#define TIME_PATTERN "(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h))"

/* Text that is a name, of 1 to 63 bytes. */
#define NAME_MAX_LEN 63
#define NAME_PATTERN "^[A-Za-z0-9][A-Za-z0-9_.-]*$"

/* Rows of a table; further members may follow as .required = true, .lo = 1. */
#define OPTION(k, t, ...)                                   \
	{                                                   \
		.key = (k), .type = OPTION_##t, __VA_ARGS__ \
	}
#define FIELD(k, t, obj, field, ...)                                                               \
	{                                                                                          \
		.key = (k), .type = OPTION_##t, .offset = offsetof(struct obj, field), __VA_ARGS__ \
	}
/*
 * A list: @parse_one reads an item into a new element of the array @field with @n_field elements.
 */
#define ARRAY_FIELD(k, what, obj, field, n_field, parse_one, ...)                              \
	{                                                                                      \
		.key = (k), .type = OPTION_ARRAY, .list = (what),                              \
		.offset = offsetof(struct obj, field), .count = offsetof(struct obj, n_field), \
		.size = sizeof(*((struct obj *)0)->field), .parse = (parse_one), __VA_ARGS__   \
	}

/* Read mapping @n into @obj, in the order of the options of @t. False: it is no mapping. */
bool reader__table(struct reader *r, const struct yaml_node *n, const struct option_table *t,
		   void *obj);
/* The same, or one value that stands for the first option: `delay: 100ms`. */
bool reader__short(struct reader *r, const struct yaml_node *n, const struct option_table *t,
		   void *obj);

/* Single values; false after an error. */
bool reader__string(struct reader *r, const struct yaml_node *n, const char *what, char **ret);
bool reader__bool(struct reader *r, const struct yaml_node *n, bool *ret);
bool reader__u64(struct reader *r, const struct yaml_node *n, uint64_t lo, uint64_t hi,
		 uint64_t *ret);
bool reader__duration(struct reader *r, const struct yaml_node *n, int64_t lo, int64_t hi,
		      int64_t *ret);
bool reader__duration_range(struct reader *r, const struct yaml_node *n, int64_t lo, int64_t hi,
			    int64_t *ret_lo, int64_t *ret_hi);

/* In [0,1). */
bool reader__fraction(struct reader *r, const struct yaml_node *n, double *ret);
/* One value, or a ramp A..B. @o has the type (one that fills a struct ramp) and the bounds. */
bool reader__ramp(struct reader *r, const struct yaml_node *n, const struct option_def *o,
		  struct ramp *ret);
/* A number of bytes, lo..hi. */
bool reader__size(struct reader *r, const struct yaml_node *n, uint64_t lo, uint64_t hi,
		  uint64_t *ret);
/* One of @words, called @what ("distribution"): its index, or -1 after an error. */
int reader__word(struct reader *r, const struct yaml_node *n, const char *what,
		 const char *const *words, size_t n_words);
/* At most @hi a second. */
bool reader__rate(struct reader *r, const struct yaml_node *n, int64_t hi, double *ret);

/* The number of items of a list; 1 for a single value; 0 after an error: empty or too long. */
size_t reader__list(struct reader *r, const struct yaml_node *n, const char *what);
const struct yaml_node *reader__item(const struct yaml_node *n, size_t i);

/* The number of pairs, items[2 i] and items[2 i + 1]; 0 after an error. Keys are unique texts. */
size_t reader__pairs(struct reader *r, const struct yaml_node *n, const char *what);

/* Check a name: letters, digits, `-`, `_`, `.`, at most 63 bytes. False after an error. */
bool reader__check_name(struct reader *r, struct pos pos, const char *name);

/* If @map has @key, report "`KEY` " and @why at its value. */
void reader__refuse_key(struct reader *r, const struct yaml_node *map, const char *key,
			const char *why);
/* How many of the first @n options of a table @map has. */
size_t reader__count(const struct yaml_node *map, const struct option_def *options, size_t n);

#endif
