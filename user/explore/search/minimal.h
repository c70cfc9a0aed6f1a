/* SPDX-License-Identifier: GPL-2.0-only */
/* minimal.h: generates minimal.yaml. Pure functions. */
#ifndef CHAOS_EXPLORE_MINIMAL_H
#define CHAOS_EXPLORE_MINIMAL_H

#include <stdint.h>

struct trial_servers;
struct trial;

/* The input for minimal.yaml, a readable experiment that reproduces the finding of a search. */
struct minimal {
	const char *source; /* the user's file; its text, comments and anchors are kept */
	/* experiment.resolved; used if @source cannot be edited, includes files or has `vars` */
	const char *resolved;
	const char *comment; /* header lines, each starting with `# ` */
	const struct trial *trial;
	const struct trial_servers *servers;
	int64_t duration_ns;
	uint64_t seed;
};

/* Return the YAML. The caller frees it. */
char *minimal__generate(const struct minimal *m);

#endif
