/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * metrics.h: the table of metrics. A row says everything about one path of summary.json: its unit,
 * its definition, where its value comes from, the evidence that it needs, which direction is worse
 * and its default expectation. summary.json, `expect`, `guard`, `allow`, `chaos check`, `chaos
 * help`, `--compare` and the report all read the table, and none of them knows a metric by its name.
 */
#ifndef CHAOS_VERDICT_METRICS_H
#define CHAOS_VERDICT_METRICS_H

#include "judge/analysis/bounded_time.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

#define METRIC_STEPS_MAX 6
#define METRIC_NEEDS_MAX 4

struct analysis;
struct evidence;

enum expect_phase {
	IN_WHOLE_RUN, /* the expectation has no phase */
	IN_BASELINE,
	IN_FAULT,
	IN_RECOVERY,
	IN_NAMED_FAULT, /* `fault NAME` */
};

enum metric_unit {
	UNIT_COUNT,
	UNIT_BYTES,
	UNIT_SECONDS,
	UNIT_MS,
	UNIT_PER_S,
	UNIT_RATIO,
	UNIT_LEVEL,
	UNIT_BOOL,
	UNIT_STRING,
};

/*
 * How a phase (`in fault`) applies to a metric:
 *
 *   SCOPE_RUN        it cannot have a phase
 *   SCOPE_COMPLETED  only operations that completed in the phase count
 *   SCOPE_SCHEDULED  only operations that were scheduled in the phase count
 *   SCOPE_SIBLING    another member of the same object has the value; see metric.siblings
 */
enum metric_scope { SCOPE_RUN, SCOPE_COMPLETED, SCOPE_SCHEDULED, SCOPE_SIBLING };

/* The direction in which a value is worse. True is higher than false. */
enum metric_worse { WORSE_NEITHER, WORSE_HIGHER, WORSE_LOWER };

/* What a metric describes. Only the first depends on the faults having had their effect. */
enum metric_subject { SUBJECT_SYSTEM, SUBJECT_FAULT, SUBJECT_RUN };

enum value_kind { VALUE_UNKNOWN, VALUE_EXACT, VALUE_AT_LEAST, VALUE_AT_MOST, VALUE_NEVER };

struct metric_value {
	enum value_kind kind;
	double number;	    /* in the unit of the metric; a level; 0 or 1; infinite for "never" */
	const char *string; /* for UNIT_STRING; borrowed */
	/*
	 * The resolution of a VALUE_EXACT: the true value may be this much lower, or higher. A VALUE_AT_MOST has
	 * @under if a lower bound is known too; if that is 0, it may be lower by any amount.
	 */
	double under, over;
};

/* The context in which a metric is evaluated. */
struct metric_at {
	const struct analysis *a;
	const struct metric_at *outer; /* the element that has this list, or the run, or NULL */
	size_t i;		       /* the position in the innermost list */
	const void *element;	       /* what MEMBER() refers to; @a outside of lists */
	json_t *json;		       /* the element in summary.json */
	const char *name;	       /* of an element of `name{what}` */
	double quantile;	       /* 0.99 for p99 */
};

/* The names that an index can have, so that `chaos check` finds a wrong one. */
enum metric_names {
	NAMES_ANY,
	NAMES_FAULTS,
	NAMES_RESOURCES,
	NAMES_PROBES,
	NAMES_INVARIANTS,
	NAMES_COMMANDS,
	NAMES_CONSUMERS,
	NAMES_CHECKS,
	NAMES_REQUESTED,
	NAMES_SIDES,
	NAMES_EDGES,
	NAMES_STATUSES,
	NAMES_LOADS,
};

/*
 * A step of a path that has an index. A list without @count is written by its analyzer, together
 * with the members that are not metrics; see summary__numbers().
 */
struct metric_list {
	const struct metric_list *in; /* the list whose elements have this one, or NULL */
	enum metric_names names;
	size_t (*count)(const struct metric_at *outer);
	/*
	 * Sets at->element for position at->i, and adds the members that name it to at->json, or sets
	 * at->name. Returns false to leave the element out.
	 */
	bool (*element)(struct metric_at *at);
};

/*
 * A member of a struct. The value is unknown if an int64_t is HISTORY_NONE, an int or a double is
 * negative, or a string is NULL. An int64_t is in ns if the unit is a time, and may be HISTORY_NEVER.
 */
struct metric_field {
	enum {
		MEMBER_NONE,
		MEMBER_INT64,
		MEMBER_SIZE,
		MEMBER_INT,
		MEMBER_DOUBLE,
		MEMBER_BOOL,
		MEMBER_STRING,
		MEMBER_TIME /* struct bounded_time */
	} type;
	size_t offset;
};

/* clang-format off: it does not understand _Generic */
#define MEMBER(of, member)                                                                \
	{                                                                                 \
		_Generic(((of *)0)->member, int64_t: MEMBER_INT64, size_t: MEMBER_SIZE,	\
		 int: MEMBER_INT, double: MEMBER_DOUBLE, bool: MEMBER_BOOL,	\
		 const char *: MEMBER_STRING, char *: MEMBER_STRING,	\
		 struct bounded_time: MEMBER_TIME),				\
	offsetof(of, member) \
	}
/* clang-format on */

/* The operations from which `--compare` estimates the noise of a metric within a single run. */
enum metric_samples {
	SAMPLES_NONE,
	SAMPLES_RESPONSE_TIMES,
	SAMPLES_SERVICE_TIMES,
	SAMPLES_ACKED,
	SAMPLES_FAILED,
	SAMPLES_INDETERMINATE,
	SAMPLES_READS,
	SAMPLES_GOODPUT_BEFORE,
	SAMPLES_GOODPUT_AFTER,
	SAMPLES_FAILED_REQUESTS,
	SAMPLES_TIMEOUTS,
};

struct metric {
	/*
	 * Dots separate the steps. A step may have an index, and then has a struct metric_list:
	 *
	 *   name[key]        an array of objects, which are identified by their member `key`
	 *   name[key>other]  the same with two members, as in `[n1>n2]`
	 *   name[key@]       the same with an optional owner, as in `[syn@n1:6379]`
	 *   name{what}       an object whose member names depend on the run
	 *   name[#]          an array with numeric indexes
	 */
	const char *path;
	const char *old_name; /* of the last step; it stays accepted, and stays in summary.json */
	const char *help;     /* the definition, then any conditions and exceptions */
	enum metric_unit unit;
	const char *const *choices; /* the values of a string, up to NULL */
	const char *good;	    /* the one of them that is not a violation */
	/* If several may be true at once: returns whether @choice is, or -1 and why that is unknown. */
	int (*has_choice)(const struct analysis *a, const char *choice, const char **ret_why);
	double max;    /* the highest possible value; 0 if there is none */
	bool negative; /* it can be below 0 */
	bool finite;   /* a time that cannot be "never", even if only a lower bound is known */
	bool label;    /* a name or a timestamp, so runs are not compared by it */

	/* The value is @field, or what @get returns, or else what the list's analyzer wrote. */
	const struct metric_list *list; /* the innermost one in @path */
	struct metric_field field;
	struct metric_value (*get)(const struct metric_at *at);
	struct metric_field at_least, at_most; /* a bool: if it is set, @field is such a bound */
	/* Returns whether a lower bound is known not to be `never`. NULL: it may be. */
	bool (*is_finite)(const struct analysis *a);
	/* For metric__time_so_far(). NULL: the time counts from a heal. */
	int64_t (*so_far)(const struct analysis *a);
	double quantile;     /* for @get */
	bool any_percentile; /* the last step stands for p75, p99.99 ...; it is not in summary.json */

	/* Without one of these there is no value; the first that is missing gives the reason. */
	const struct evidence *needs[METRIC_NEEDS_MAX];
	/* Without this, a value above 0 may be too low, so it does not prove an upper limit. */
	const struct evidence *limit_needs;
	const char *if_at_least; /* the reason if the value is only a lower bound, or NULL */
	const char *if_at_most;	 /* likewise for an upper bound */
	const char *if_absent;	 /* the reason if there is no value nevertheless */
	struct metric_field why; /* a string in which the analyzer may give a better reason */
	bool optional; /* @if_absent means that it does not apply, not that it is missing */
	bool censored; /* a lower bound is due to timeouts, so waiting does not make it exact */
	bool sampled;  /* it may be worse if nodes claimed during their sampling gaps */

	enum metric_subject subject;
	/* An overloaded host can make it worse, whereas it never makes a correct system lose data. */
	bool performance;
	bool failures;	  /* it counts failed requests, whether they failed fast or timed out */
	bool replication; /* a fault on packets can affect it only through the writes during it */
	enum metric_worse worse;
	/*
	 * Up to this value, --compare calls a change neither better nor worse. INFINITY is for a metric that
	 * only explains others, as a rate of traffic, which also rises if a service gets faster.
	 */
	double neutral_up_to;
	const char *neutral_index; /* with this index, of any owner, no change is better or worse */
	enum metric_samples samples;

	enum metric_scope scope;
	const char *why_no_phase;	      /* why it cannot have a phase; there is a default */
	const char *siblings[IN_NAMED_FAULT]; /* by phase, for SCOPE_SIBLING */
	const char *phase_needs;	      /* a count that must not be 0 in the phase ... */
	const char *if_phase_empty;	      /* ... and the reason if it is */

	const char *by_default; /* the default expectation, such as "== 0", for each element */
	/* Further evidence, without which the default is omitted or cannot pass. */
	const struct evidence *default_needs[METRIC_NEEDS_MAX];
	const char *allow_as; /* one more name for the default in `allow:` */
};

extern const struct metric metric_table[];
extern const size_t metric_table_size;

/* Converts an int64_t as struct metric_field describes. */
struct metric_value metric_value__of(int64_t x, enum metric_unit unit);
/* Converts @x to seconds. A bound is the respective end of its range. */
struct metric_value metric_value__of_time(struct bounded_time x);

/*
 * Returns a lower bound of the time @m, which is `never` in the record @a of a run that goes on. The
 * event that ends it may be yet to come.
 */
struct metric_value metric__time_so_far(const struct metric *m, const struct analysis *a);

#endif
