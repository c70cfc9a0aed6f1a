/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * fault_type.h: the user-space part of a fault type. Each type has one file in this directory,
 * which defines fault_type__KEY. If it is missing for a fault of bpf/chaos_faults.h, the program
 * does not link.
 */
#ifndef CHAOS_FAULT_TYPE_H
#define CHAOS_FAULT_TYPE_H

#include "spec/faults/fault.h"
#include "lib/text.h"
#include "spec/options/reader.h"

enum {
	FAULT_VALUES_MAX = 5,
	FAULT_FORMS_MAX = 4,
	FAULT_FLAGS_MAX = 6,
	FAULT_LEGACY_FLAGS_MAX = 4,
	FAULT_EXAMPLES_MAX = 7
};

/* Values on the command line, in this order after the fault's name: "loss 1% 25%". */
struct fault_form {
	const char *word; /* before the values, as in "loss gemodel 1%"; NULL: none */
	/* option with a table that the values belong to; NULL: the fault's own */
	const char *inner;
	const char *usage;		      /* of the values: "P [CORRELATION]" */
	const char *values[FAULT_VALUES_MAX]; /* options that they set */
	/*
	 * As in netem, these values (one bit for each) are written as 1 - x. With
	 * @complement_second, a missing second value is 1 - the first one.
	 */
	unsigned int complements;
	bool complement_second;
};

/*
 * An older name of --option. It is accepted, but not documented. With a value, it can also stand
 * after the fault's name: "dns nxdomain".
 */
struct fault_legacy_flag {
	const char *flag, *option;
	const char *value; /* what the flag stands for; NULL: the flag takes a value */
};

/* A line of `chaos help`, the man page and chaos/docs/faults.md. */
struct fault_example {
	const char *what; /* without a capital letter and a full stop */
	const char *args; /* of `chaos inject` */
};

/* See fault__compile(). */
struct compilation {
	struct chaos_rule *rule;
	const char *file;
	int16_t **ret_table;
	struct error *err; /* without file, line and column: the caller adds them */
};

struct fault_type {
	/* keys of its mapping; .what: "a delay"; .help: what the fault does */
	struct option_table options;
	size_t offset; /* where in struct fault the options are stored */
	size_t size;   /* if not 0: size of the options, which are in fault.own[] instead */

	/* These functions may be NULL, except describe() and, for faults of packets, compile(). */
	void (*defaults)(struct fault *f); /* called before the options are read */
	/* The first option is a probability, 1 if not given: `true` and {} are allowed. */
	bool always;
	/* Reads the options, instead of reading them by their table. */
	void (*read)(struct reader *r, const struct yaml_node *n, struct fault *f);
	/* Check options that are valid one by one. @n: the value of the fault's key. */
	void (*check)(struct reader *r, const struct yaml_node *n, struct fault *f);
	/* Check the type against the other keys of the fault, which is the mapping @fault. */
	void (*check_others)(struct reader *r, const struct yaml_node *fault,
			     const struct fault *f);
	/* True if no packet is left for other faults on the same edges. */
	bool (*drops_all)(const struct fault *f);

	void (*describe)(const struct fault *f, struct text *t);
	const char *done; /* in a capture: what happened to a packet, as "corrupted" */
	int (*compile)(const struct fault *f, struct compilation *c); /* NULL for processes */

	struct fault_form forms[FAULT_FORMS_MAX];
	const char *flags[FAULT_FLAGS_MAX]; /* options that are --flags too */
	struct fault_legacy_flag legacy_flags[FAULT_LEGACY_FLAGS_MAX];
	struct fault_example examples[FAULT_EXAMPLES_MAX];
	/* a type that it needs (chaos_fault_bit); it also gets that type's flags */
	unsigned int implies;
};

#define X(NAME, key, ...) extern const struct fault_type fault_type__##key;
CHAOS_FAULTS(X)
PROCESS_FAULTS(X)
#undef X

/* In the order of fault_keys. */
extern const struct fault_type *const fault_types[FAULT_TYPES];
/* Read the types of the fault @n, a mapping whose other keys were read, and check them. */
void fault_type__parse(struct reader *r, const struct yaml_node *n, struct fault *f);

/* --- for the files of the types --------------------------------------------------------------- */

/* Report an error for each other type of the fault, because @by leaves no packet for it. */
void fault_type__check_alone(struct reader *r, const struct yaml_node *fault,
			     enum chaos_fault_type by);
bool ramp__is(const struct ramp *r, double x);

/* Add @before and @r with its unit; a ramp as "1% to 5%". */
void fault_text__ramp(struct text *t, const char *before, const struct ramp *r,
		      const char *(*format)(double x, char *buf, size_t size));
void fault_text__probability(struct text *t, const char *before, const struct probability *c);
void fault_text__correlation(struct text *t, double correlation);
const char *fault_text__percent(double x, char *buf, size_t size);
const char *fault_text__number(double x, char *buf, size_t size);
const char *fault_text__duration(double ns, char *buf, size_t size);

/* Convert a probability for the kernel: 2^32 means 1. */
struct chaos_probability fault_rule__probability(const struct probability *c);
/* Write @start and @pattern, which has at most one `*`, to @t. The caller knows that both fit. */
void fault_rule__text(struct chaos_pattern *t, const char *start, const char *pattern);
struct chaos_param fault_rule__param(const struct ramp *r);

#endif
