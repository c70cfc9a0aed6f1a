/* SPDX-License-Identifier: GPL-2.0-only */
/* manifests.h: helpers that build and parse Chaos Mesh manifests. */
#ifndef TESTS_SPEC_CHAOSMESH_MANIFESTS_H
#define TESTS_SPEC_CHAOSMESH_MANIFESTS_H

#include "spec/experiment/experiment.h"
#include "lib/clock.h"

#include <errno.h>
#include <netinet/in.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define S 1000000000LL
#define META "apiVersion: chaos-mesh.org/v1alpha1\nkind: NetworkChaos\nmetadata: {name: x}\n"
/* The required fields of a spec. What follows starts at line 4, column 54. */
#define SPEC META "spec: {mode: all, selector: {labelSelectors: {a: b}}, "

static inline struct experiment *parse(const char *text)
{
	struct experiment *e = NULL, *again = NULL;
	struct error err = {0};

	if (experiment__parse("f.yaml", text, strlen(text), 4711, &e, &err))
		fail_msg("%s\n%s", err.msg, text);
	/* replay: the copy in the run directory is the same */
	if (experiment__parse("f.yaml", e->resolved, strlen(e->resolved), 1, &again, &err))
		fail_msg("%s\n%s", err.msg, e->resolved);
	assert_string_equal(again->resolved, e->resolved);
	assert_int_equal(again->seed, e->seed);
	experiment__free(again);
	return e;
}

#define WORKFLOW                                                                               \
	"apiVersion: chaos-mesh.org/v1alpha1\nkind: Workflow\nmetadata: {name: w, namespace: " \
	"shop}\nspec:\n  entry: a\n  templates:\n"
#define CHAOS(name, rest)                                        \
	"  - {name: " name ", templateType: NetworkChaos, " rest \
	"networkChaos: {action: partition, mode: all, selector: {}}}\n"

#endif
