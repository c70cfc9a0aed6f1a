/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * chaosmesh.h: translates Chaos Mesh manifests (chaos-mesh.org/v1alpha1) to an experiment. This is
 * the only header of the directory that other code includes. Pure functions.
 */
#ifndef CHAOS_CHAOSMESH_H
#define CHAOS_CHAOSMESH_H

#include <stddef.h>

struct option_table;
struct reader;
struct yaml;

/*
 * Returns false if the first non-empty document of @y is not a Chaos Mesh object. Otherwise
 * replaces @y->root by one experiment that combines all documents, or reports errors to @r.
 */
bool chaosmesh__translate(struct reader *r, struct yaml *y);

/* The `spec` of each kind, for the CRDs. */
extern const struct option_table chaosmesh_network_table, chaosmesh_pod_table, chaosmesh_dns_table,
	chaosmesh_http_table, chaosmesh_schedule_table, chaosmesh_workflow_table;

/*
 * Describes an unsupported kind for messages, e.g. "CPU and memory stress". Returns NULL if @kind
 * is not a known unsupported kind.
 */
const char *chaosmesh__unsupported_kind(const char *kind);
/* The name of unsupported kind @i, or NULL after the last. */
const char *chaosmesh__unsupported_kind_at(size_t i);

/* The endpoint of the pod that sends the StatusChecks of a Workflow. */
#define CHAOSMESH_CHECK_ENDPOINT "checks"
/* The names of the endpoints for the `target` of a fault begin with this. */
#define CHAOSMESH_TARGET_ENDPOINT "target"

/* How deeply the templates of a Workflow may be nested below its entry. */
enum { CHAOSMESH_DEPTH_MAX = 32 };

#endif
