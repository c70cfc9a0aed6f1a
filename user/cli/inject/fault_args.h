/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * fault_args.h: parses the faults on the command line of `chaos inject` into their file syntax.
 * Faults and their values follow each other as in tc-netem(8):
 *
 *     delay 100ms 20ms 25% --distribution normal loss 1% rate 10mbit
 *
 * A flag applies to the nearest preceding fault that has it, or else to the first following one.
 */
#ifndef CHAOS_CLI_INJECT_FAULT_ARGS_H
#define CHAOS_CLI_INJECT_FAULT_ARGS_H

#include "lib/error.h"
#include "spec/faults/fault.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

struct fault_flag_help {
	const char *name;
	char *value; /* "TIME", "both|sender|receiver"; NULL if it has no argument */
	char *text;
	bool deprecated; /* accepted, but not documented */
};

/* List the distinct flags of all fault types, and return their number. The list is never freed. */
size_t fault_args__list_flags(const struct fault_flag_help **ret);
/* Append a usage line for each fault, such as "  loss P [CORRELATION]". */
struct text;
void fault_args__usage(struct text *t);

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

void fault_args__init(struct fault_args *args);
void fault_args__reset(struct fault_args *args);

/* Parse the next positional argument. Returns -EINVAL with @err. */
int fault_args__parse_arg(struct fault_args *args, const char *arg, struct error *err);
/*
 * Parse the flag --@name; @value may be NULL. Both must outlive @args. Returns -EINVAL with @err.
 */
int fault_args__parse_flag(struct fault_args *args, const char *name, const char *value,
			   struct error *err);
/*
 * Turn "0.1" into "0.1%" as tc does, also in A..B; other strings are copied unchanged. The caller
 * frees the result.
 */
char *fault_args__percent(const char *text);
/* Check at the end of the command line that nothing is missing. Returns -EINVAL with @err. */
int fault_args__finish(struct fault_args *args, struct error *err);

/*
 * Refuses @arg, which asks for an HTTP error response. Returns -EINVAL with the closest
 * alternative.
 */
int fault_args__no_responses(const char *arg, struct error *err);

#endif
