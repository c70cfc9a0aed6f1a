/* SPDX-License-Identifier: GPL-2.0-only */
/* fuzz_yaml.h: helpers for the targets that parse YAML, each of which is one source file. */
#ifndef TEST_FUZZ_YAML_H
#define TEST_FUZZ_YAML_H

#include "spec/experiment/experiment.h"
#include "fuzz.h"

/*
 * libfyaml 0.7.12 leaks a 4 KiB buffer when a syntax error follows a quoted scalar with many
 * escapes. The unit tests catch our own leaks of libfyaml objects.
 */
const char *__lsan_default_suppressions(void);
const char *__lsan_default_suppressions(void)
{
	return "leak:libfyaml\n";
}

/*
 * Parses the resolved copy of @e with @mode (may be NULL), and checks that it is valid, equivalent,
 * and resolves to itself.
 */
static inline struct experiment *fuzz__reparse(const struct experiment *e,
					       const struct experiment_mode *mode)
{
	struct experiment *reparsed = NULL;
	struct error err = {0};

	MUST(!experiment__parse_as("g", e->resolved, strlen(e->resolved), 1, NULL, mode, &reparsed,
				   &err));
	MUST(reparsed->seed == e->seed && !strcmp(reparsed->name, e->name));
	MUST(!strcmp(reparsed->resolved, e->resolved));
	MUST(reparsed->n_faults == e->n_faults && reparsed->n_endpoints == e->n_endpoints);
	MUST(reparsed->until_stopped == e->until_stopped &&
	     reparsed->duration_ns == e->duration_ns);
	return reparsed;
}

#endif
