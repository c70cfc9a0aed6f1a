/* SPDX-License-Identifier: GPL-2.0-only */
/* minimal.h: writes the experiments of a search. Pure. */
#ifndef CHAOS_MINIMAL_H
#define CHAOS_MINIMAL_H

#include "lib/error.h"

#include <stdint.h>

struct servers;
struct trial;

struct variant {
	const char *faults;  /* YAML: a list of faults, as for `faults:`; NULL: none */
	int64_t duration_ns; /* of the run */
	uint64_t seed;
};

/* Change experiment.resolved. 0: the caller frees @ret; -EINVAL: a text is not valid YAML. */
int variant__write(const char *resolved, const struct variant *v, char **ret, struct error *err);

/* The experiment that repeats what a search has found, in a form that is easy to read. */
struct minimal {
	const char *source; /* the user's file; its text, comments and anchors are kept */
	/* experiment.resolved, if @source cannot be edited, or includes others */
	const char *resolved;
	const char *comment; /* lines for its beginning, each with `# ` */
	const struct trial *trial;
	const struct servers *servers;
	int64_t duration_ns;
	uint64_t seed;
};

/* The text, to be freed by the caller. */
char *minimal__write(const struct minimal *m);

#endif
