/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * chaosmesh.h: translates Chaos Mesh manifests (chaos-mesh.org/v1alpha1) to an experiment. This is
 * the only header of the directory that other code includes. Pure functions.
 */
#ifndef CHAOS_CHAOSMESH_H
#define CHAOS_CHAOSMESH_H

#include <stdbool.h>

struct option_table;
struct reader;
struct yaml;

/*
 * Returns false if the first non-empty document of @y is not a Chaos Mesh object. Otherwise
 * replaces @y->root by one experiment that combines all documents, or reports errors to @r.
 */
bool chaosmesh__translate(struct reader *r, struct yaml *y);

/* The `spec` of NetworkChaos, Schedule and Workflow, for the CRDs. */
extern const struct option_table chaosmesh_network_table, chaosmesh_schedule_table,
	chaosmesh_workflow_table;

/* The endpoint of the pod that sends the StatusChecks of a Workflow. */
#define CHAOSMESH_CHECK_ENDPOINT "checks"

#endif
