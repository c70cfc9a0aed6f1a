/* SPDX-License-Identifier: GPL-2.0-only */
/* experiment.h: builds an experiment from the parsed command line of `chaos inject`. */
#ifndef CHAOS_CLI_INJECT_EXPERIMENT_H
#define CHAOS_CLI_INJECT_EXPERIMENT_H

#include "cli/inject/fault_args.h"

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
	json_t *ports;	  /* of the backends, for the selectors that have ports; or NULL */
};

/* The file name of such an experiment, in errors and in the registry of runs. */
#define INJECT_FILE "inject"

/* The parsed command line, without the options that control the run. */
struct inject_spec {
	struct fault_args faults, reverse; /* reverse: after --back, if it has a type */
	struct inject_side from, to, isolate;
	/* Only its excludes are used: the --not selectors that overlap neither side. */
	struct inject_selector except;
	const char *name; /* of the run; NULL: it is named after its faults */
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
int inject_spec__assign_excludes(struct inject_spec *spec, struct error *err);
/* True if --to has only addresses, and no other side is given. */
bool inject_spec__lacks_sender(const struct inject_spec *spec);
/*
 * Returns an address that is listed with other selectors while there is no other side, or NULL. The
 * fault would act only at those others, and so miss all other peers of the address.
 */
const char *inject_spec__spared_address(const struct inject_spec *spec);
/* The duration of the whole run in ns; 0: until it is stopped. */
int64_t inject_spec__duration(const struct inject_spec *spec);
/*
 * Add the DNAT backends that scope_fault__explain_no_match() suggested. Returns false if there are
 * none.
 */
bool inject_spec__add_backends(struct inject_spec *spec, const json_t *backends);
/* Serialize the experiment as JSON, which the caller frees. Returns -EINVAL with @err. */
int inject_spec__serialize(struct inject_spec *spec, char **ret, struct error *err);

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

#endif
