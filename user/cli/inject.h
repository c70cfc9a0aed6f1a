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
	size_t type;	    /* type of the fault whose option it sets */
	const char *option; /* key of the file */
	const char *value;  /* value of a flag that has no argument; else NULL */
};

/* Find the flag --@name of fault type @type, or of the type that @type needs. */
bool inject_flag__find(size_t type, const char *name, struct inject_flag *ret);

/* Whether @option of @type is a share of something, so that a number without a unit is per cent. */
bool inject_flag__is_share(size_t type, const char *option);

struct inject_help {
	const char *name;
	char *value; /* "TIME", "both|sender|receiver"; NULL: it takes none */
	char *text;
	bool old; /* accepted, not documented */
};

/*
 * The flags of all fault types, each once. They live as long as the process. Returns their number.
 */
size_t inject__flags(const struct inject_help **ret);
/* Add a line for each fault with its values, as "  loss P [CORRELATION]". */
struct text;
void inject__forms(struct text *t);

enum { INJECT_FLAGS_MAX = 32 };
struct fault_form;

struct inject_words {
	json_t *types;	    /* {"delay": {"latency": "100ms"}} in the order of the command line */
	json_t *labels;	    /* "delay/latency" -> what the command line calls it: "--latency" */
	unsigned int named; /* the named types: bits of enum chaos_fault_bit */
	size_t type;	    /* the type that was named last */
	const struct fault_form *form; /* form of its values */
	size_t n_values;	       /* number of its values so far */
	const char *keyword; /* an option whose value is the next word, as "distribution" */
	/* flags that stood before their fault */
	struct {
		const char *name, *value;
	} early[INJECT_FLAGS_MAX];
	size_t n_early;
	size_t like; /* the type of a value that comes before any type; FAULT_TYPES: none */
};

void inject_words__init(struct inject_words *w);
void inject_words__reset(struct inject_words *w);

/* Take the next word that is not a flag. -EINVAL with @err. */
int inject_words__word(struct inject_words *w, const char *word, struct error *err);
/* Take the flag --@name; @value may be NULL. Both must outlive @w. -EINVAL with @err. */
int inject_words__flag(struct inject_words *w, const char *name, const char *value,
		       struct error *err);
/* "0.1" becomes "0.1%", as in tc; also in A..B. Other text stays. The caller frees it. */
char *inject__percent(const char *text);
/* The command line ends: check that nothing is missing. -EINVAL with @err. */
int inject_words__end(struct inject_words *w, struct error *err);

/* One selector of --from, --to or --isolate, with the --not flags after it. */
enum { INJECT_NOT_MAX = 32 };

struct inject_side {
	const char *text; /* NULL: the flag is not there */
	const char *excludes[INJECT_NOT_MAX];
	size_t n_excludes;
};

enum { INJECT_SIDE_MAX = 32 };

struct inject_sides {
	struct inject_side v[INJECT_SIDE_MAX];
	size_t n;
	json_t *more; /* in the form of the file: targets behind virtual addresses; or NULL */
};

/* A command line without the options of the run. */
struct inject_line {
	struct inject_words words, back; /* back: the other direction; without a named type: none */
	struct inject_sides from, to, isolate;
	struct inject_side spared; /* has only excludes: each --not that is in neither side */
	const char *direction;
	const char *duration, *every, *times; /* with @every: length and number of the pulses */
	json_t *match;			      /* as in the file */
	json_t *extra;			      /* other keys of the fault: ramp */
	uint64_t seed;
};

/*
 * Move each --not to the selector from which it excludes something: the one before it, or another
 * one. If the other side is everyone, the fault spares what --not selects. -EINVAL if a --not
 * excludes nothing.
 */
int inject_line__settle(struct inject_line *l, struct error *err);
/* The duration of the whole run in ns; 0: until it is stopped. */
int64_t inject_line__duration(const struct inject_line *l);
/* Add the targets behind virtual addresses and ports, from scope_fault__idle(). False: none. */
bool inject_line__follow(struct inject_line *l, const json_t *instead);
/* Write the experiment as text; the caller frees it. -EINVAL with @err. */
int inject_line__text(struct inject_line *l, char **ret, struct error *err);

int inject__excludes_json(const struct inject_side *side, json_t *list, struct error *err);
/* The selector of @side as in the file. @flag names it in messages. -EINVAL with @err. */
int inject_side__json(const struct inject_side *side, const char *flag, json_t **ret,
		      struct error *err);

/*
 * inject__text() writes @doc as text; the caller frees it. inject__explain() changes errors about
 * this text into the words of the command line, by @labels: "inject:12:8: `x` is ..." becomes
 * "--jitter: `x` is ...".
 */
char *inject__text(const json_t *doc);
void inject__explain(const char *text, const json_t *labels, struct error *err);

/* How a run of `chaos inject` is shown, and judged (inject_run.c). */
struct inject_run {
	bool json;	  /* print the counters as JSON */
	bool allow_idle;  /* exit status 0 even if no packet was hit */
	bool endless;	  /* Ctrl-C is its normal end */
	const char *text; /* the experiment; with @labels, for inject__explain() */
	const json_t *labels;
	const json_t *idle; /* result of cli__idle() before the run; or NULL */
};

struct experiment;
struct run_options;

/* Returns the exit status. */
int inject__run(const struct experiment *e, struct run_options *opts, const struct inject_run *how);
/* The same in the background: returns when the fault is on, and prints the name of the run. */
int inject__detach(const struct experiment *e, struct run_options *opts,
		   const struct inject_run *how);

#endif
