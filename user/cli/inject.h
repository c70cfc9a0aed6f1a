/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * inject.h: turns the command line of `chaos inject` into an experiment, so that its words mean
 * exactly what the same words mean in a file. Faults and their values stand one after the other, as
 * in tc netem:
 *
 *     delay 100ms 20ms 25% --distribution normal loss 1% rate 10mbit
 *
 * A flag belongs to the nearest fault before it that has such a parameter, else to the first one
 * after it.
 */
#ifndef CHAOS_CLI_INJECT_H
#define CHAOS_CLI_INJECT_H

#include "spec/faults/fault.h"
#include "lib/error.h"

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct inject_flag {
	size_t type;	    /* fault type whose option it sets */
	const char *option; /* key in an experiment file */
	const char *value;  /* implied value of a flag without an argument; otherwise NULL */
};

/* Find the flag --@name of fault type @type, or of a type that @type implies. */
bool inject_flag__find(size_t type, const char *name, struct inject_flag *ret);

/* True if @option of @type is a ratio, so that a number without a unit is a percentage. */
bool inject_flag__is_ratio(size_t type, const char *option);

struct inject_help {
	const char *name;
	char *value; /* "TIME", "both|sender|receiver"; NULL if it has no argument */
	char *text;
	bool old; /* deprecated: accepted, but not documented */
};

/* List the distinct flags of all fault types, and return their number. The list is never freed. */
size_t inject__flags(const struct inject_help **ret);
/* Append a usage line for each fault, such as "  loss P [CORRELATION]". */
struct text;
void inject__forms(struct text *t);

enum { INJECT_FLAGS_MAX = 32 };
struct fault_form;

struct fault_args {
	json_t *types;	    /* {"delay": {"latency": "100ms"}}, in command-line order */
	json_t *labels;	    /* key -> name for error messages: "delay/latency" -> "--latency" */
	unsigned int named; /* types given so far: bits of enum chaos_fault_bit */
	size_t type;	    /* the most recent type */
	const struct fault_form *form; /* syntax of its positional values */
	size_t n_values;	       /* positional values parsed so far */
	const char *keyword;	       /* an option that awaits its value, such as "distribution" */
	/* flags that precede their fault */
	struct {
		const char *name, *value;
	} pending[INJECT_FLAGS_MAX];
	size_t n_pending;
	size_t default_type; /* type of a value that precedes any type; FAULT_TYPES if none */
};

void fault_args__init(struct fault_args *w);
void fault_args__reset(struct fault_args *w);

/* Parse the next positional argument. Returns -EINVAL with @err. */
int fault_args__parse_arg(struct fault_args *w, const char *word, struct error *err);
/* Parse the flag --@name; @value may be NULL. Both must outlive @w. Returns -EINVAL with @err. */
int fault_args__parse_flag(struct fault_args *w, const char *name, const char *value,
			   struct error *err);
/*
 * Turn "0.1" into "0.1%" as tc does, also in A..B; other strings are copied unchanged. The caller
 * frees the result.
 */
char *inject__percent(const char *text);
/* Check at the end of the command line that nothing is missing. Returns -EINVAL with @err. */
int fault_args__finish(struct fault_args *w, struct error *err);

/* One selector of --from, --to or --isolate, with the --not options that follow it. */
enum { INJECT_NOT_MAX = 32 };

struct inject_selector {
	const char *text; /* NULL if the option was not given */
	const char *excludes[INJECT_NOT_MAX];
	size_t n_excludes;
};

enum { INJECT_SIDE_MAX = 32 };

struct inject_side {
	struct inject_selector v[INJECT_SIDE_MAX];
	size_t n;
	json_t *backends; /* DNAT backends, as selectors in file syntax; or NULL */
};

/* The parsed command line, without the options that control the run. */
struct inject_line {
	struct fault_args faults, back; /* back: the reverse direction, if it has a type */
	struct inject_side from, to, isolate;
	/* only its excludes are used: each --not that is in neither side */
	struct inject_selector except;
	const char *direction;
	const char *duration, *every, *times; /* with @every: length and number of repetitions */
	json_t *match;			      /* `match` in file syntax */
	json_t *extra;			      /* other keys of the fault: ramp */
	uint64_t seed;
};

/*
 * Assign each --not to the selector that it overlaps: the preceding one, or else another. If the
 * other side is unrestricted, it becomes the fault's `except`. Returns -EINVAL if a --not excludes
 * nothing.
 */
int inject_line__assign_excludes(struct inject_line *l, struct error *err);
/* The duration of the whole run in ns; 0: until it is stopped. */
int64_t inject_line__duration(const struct inject_line *l);
/* Add the DNAT backends that scope_fault__idle() suggested. Returns false if there are none. */
bool inject_line__add_backends(struct inject_line *l, const json_t *instead);
/* Serialize the experiment as JSON, which the caller frees. Returns -EINVAL with @err. */
int inject_line__serialize(struct inject_line *l, char **ret, struct error *err);

int inject__excludes_json(const struct inject_selector *selector, json_t *list, struct error *err);
/* Convert @selector to file syntax. @flag names it in error messages. Returns -EINVAL with @err. */
int inject_selector__json(const struct inject_selector *selector, const char *flag, json_t **ret,
			  struct error *err);

/* Serialize @doc with one value per line, for inject__translate_errors(). The caller frees it. */
char *inject__serialize(const json_t *doc);

/*
 * Rewrite errors about the generated experiment @text in terms of the command line, using @labels:
 * "inject:12:8: `x` is ..." becomes "--jitter: `x` is ...".
 */

void inject__translate_errors(const char *text, const json_t *labels, struct error *err);

/* How a run of `chaos inject` is displayed, and how its exit status is determined. */
struct inject_run {
	bool json;	  /* print the counters as JSON */
	bool allow_idle;  /* exit status 0 even if no packet was hit */
	bool endless;	  /* no duration: Ctrl-C is the normal way to stop */
	const char *text; /* the experiment; with @labels, for inject__translate_errors() */
	const json_t *labels;
	const json_t *idle; /* result of cli__idle() before the run; or NULL */
};

struct experiment;
struct run_options;

/* Returns the exit status. */
int inject__run(const struct experiment *e, struct run_options *opts, const struct inject_run *how);
/* Run in the background. Returns once the fault is active, and prints the name of the run. */
int inject__detach(const struct experiment *e, struct run_options *opts,
		   const struct inject_run *how);

#endif
