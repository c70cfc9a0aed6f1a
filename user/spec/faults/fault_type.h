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

/* The positional arguments after the fault's name on the command line: "loss 1% 25%". */
struct fault_form {
	const char *keyword; /* precedes the values: "loss gemodel 1%"; or NULL */
	/* The option whose sub-table the values belong to; NULL: the fault's own table. */
	const char *inner;
	const char *usage;		      /* e.g. "P [CORRELATION]" */
	const char *values[FAULT_VALUES_MAX]; /* the options that the values set */
	/*
	 * A bit mask of the values that are written as 1 - x, as in netem. With @complement_second,
	 * the second value defaults to 1 minus the first.
	 */
	unsigned int complements;
	bool complement_second;
};

/*
 * A deprecated alias of --option, which is accepted but not documented. With a value, it is also
 * accepted as a keyword after the fault's name: "dns nxdomain".
 */
struct fault_legacy_flag {
	const char *flag, *option;
	const char *value; /* the value that the flag implies; NULL: it takes an argument */
};

/* An example for `chaos help`, the man page and the documentation. */
struct fault_example {
	const char *what; /* starts in lower case and has no full stop */
	const char *args; /* arguments of `chaos inject` */
};

/* The arguments of fault__compile(). */
struct fault_compilation {
	struct chaos_rule *rule;
	const char *file;
	int16_t **ret_table;
	struct error *err; /* without file, line and column: the caller adds them */
};

struct fault_type {
	/* The keys of its mapping. .what is a noun ("a delay"), and .help describes the fault. */
	struct option_table options;
	size_t offset; /* where in struct fault the options are stored */
	size_t size;   /* if not 0: size of the options, which are then in private_options[] */

	/* The callbacks are optional, except describe() and, for packet faults, compile(). */
	void (*defaults)(struct fault *f); /* called before the options are parsed */
	/* The first option is a probability that defaults to 1, so `true` and {} are valid. */
	bool optional_probability;
	/* Parses the options in place of the generic table-driven parser. */
	void (*read)(struct reader *r, const struct yaml_node *n, struct fault *f);
	/* Checks the options against each other. @n is the value of the type's key. */
	void (*check)(struct reader *r, const struct yaml_node *n, struct fault *f);
	/* Checks the type against the other keys of the mapping @fault. */
	void (*check_combination)(struct reader *r, const struct yaml_node *fault,
				  const struct fault *f);
	/* True if no packet is left for other faults on the same edges. */
	bool (*drops_all)(const struct fault *f);

	void (*describe)(const struct fault *f, struct text *t);
	const char *capture_label; /* for packet comments in a capture, e.g. "corrupted" */
	/* NULL for process faults */
	int (*compile)(const struct fault *f, struct fault_compilation *c);

	struct fault_form forms[FAULT_FORMS_MAX];
	const char *flags[FAULT_FLAGS_MAX]; /* options that are also command-line flags */
	struct fault_legacy_flag legacy_flags[FAULT_LEGACY_FLAGS_MAX];
	struct fault_example examples[FAULT_EXAMPLES_MAX];
	/* A type that this one requires (chaos_fault_bit), and whose flags it accepts too. */
	unsigned int implies;
};

#define X(NAME, key, ...) extern const struct fault_type fault_type__##key;
CHAOS_FAULTS(X)
PROCESS_FAULTS(X)
#undef X

/* In the order of fault_keys. */
extern const struct fault_type *const fault_types[FAULT_TYPES];
/* Parses and checks the fault types in the mapping @n, whose other keys are already parsed. */
void fault_type__parse(struct reader *r, const struct yaml_node *n, struct fault *f);

/* --- helpers for the fault types -------------------------------------------------------------- */

/* Reports an error for every other type of the fault, because @by drops all packets. */
void fault_type__check_alone(struct reader *r, const struct yaml_node *fault,
			     enum chaos_fault_type by);
bool ramp__is_constant(const struct ramp *r, double x);

/* Appends @before and the formatted @r. A ramp is written as "1% to 5%". */
void fault_text__ramp(struct text *t, const char *before, const struct ramp *r,
		      const char *(*format)(double x, char *buf, size_t size));
void fault_text__probability(struct text *t, const char *before, const struct probability *c);
void fault_text__correlation(struct text *t, double correlation);
const char *fault_text__percent(double x, char *buf, size_t size);
const char *fault_text__number(double x, char *buf, size_t size);
const char *fault_text__duration(double ns, char *buf, size_t size);

/* Converts a probability to the kernel's fixed-point format, in which 2^32 is 1. */
struct chaos_probability fault_rule__probability(const struct probability *c);
/*
 * Writes @start and @pattern, which has at most one `*`, to @t. The caller ensures that they fit.
 */
void fault_rule__pattern(struct chaos_pattern *t, const char *start, const char *pattern);
struct chaos_param fault_rule__param(const struct ramp *r);

#endif
