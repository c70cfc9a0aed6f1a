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
static inline struct experiment *fuzz__again(const struct experiment *e,
					     const struct experiment_mode *mode)
{
	struct experiment *again = NULL;
	struct error err = {0};

	MUST(!experiment__parse_as("g", e->resolved, strlen(e->resolved), 1, NULL, mode, &again,
				   &err));
	MUST(again->seed == e->seed && !strcmp(again->name, e->name));
	MUST(!strcmp(again->resolved, e->resolved));
	MUST(again->n_faults == e->n_faults && again->n_endpoints == e->n_endpoints);
	MUST(again->until_stopped == e->until_stopped && again->duration_ns == e->duration_ns);
	return again;
}

#endif
