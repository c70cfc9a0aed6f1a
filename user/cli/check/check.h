/* SPDX-License-Identifier: GPL-2.0-only */
/* check.h: what the endpoints of a plan match, as JSON and as text. */
#ifndef CHAOS_CLI_CHECK_H
#define CHAOS_CLI_CHECK_H

#include "inject/selection/plan.h"

#include <jansson.h>

/* The members of endpoint @i: {endpoint, members: [{match, where, mechanism, namespaces, ...}]}. */
json_t *check_members__json(const struct plan *p, size_t i);
/* Print an array of such objects. Long lists are truncated. */
void check_members__print(const json_t *endpoints);

struct cluster_check {
	const char *kubeconfig, *context, *ns; /* NULL for kubectl's defaults */
	const char *const *set;		       /* see experiment_mode */
	bool json;
};
/*
 * Show which pods the object of @file would select in a cluster. With check->json, add the result
 * to @out instead of printing it. Returns the exit status.
 */
int check_cluster__file(const char *file, const struct cluster_check *check, json_t *out);
/* Report how each Chaos Mesh object in a cluster would run. Returns the exit status. */
int check_cluster__objects(const struct cluster_check *check);

struct experiment;
/*
 * Prints what @e, which has no lab and has passed cli__precheck(), would affect. @no_match is the
 * result of cli__no_match_reasons(). Returns the exit status.
 */
int check__show(const struct experiment *e, const json_t *no_match, bool json);

#endif
