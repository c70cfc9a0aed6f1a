/* SPDX-License-Identifier: GPL-2.0-only */
/* check.h: what the endpoints of a plan match, as JSON and as text. */
#ifndef CHAOS_CLI_CHECK_H
#define CHAOS_CLI_CHECK_H

#include "inject/selection/plan.h"

#include <jansson.h>

/* What endpoint @i matches: {endpoint, members: [{match, where, mechanism, namespaces, ...}]}. */
json_t *check_members__json(const struct plan *p, size_t i);
/* Print an array of such objects. Long lists are shortened. */
void check_members__print(const json_t *endpoints);

/* check_cluster.c */

struct cluster_check {
	const char *kubeconfig, *context, *ns; /* NULL: as kubectl chooses */
	bool json;
};
/*
 * Show which pods the object of @file would choose in a cluster. With how->json, add the result to
 * @out instead of printing it. Returns the exit status.
 */
int check_cluster__file(const char *file, const struct cluster_check *how, json_t *out);

#endif
