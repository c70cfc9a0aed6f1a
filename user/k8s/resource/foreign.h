/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * foreign.h: objects that were in the cluster before chaos, or that Chaos Mesh has handled. They
 * may describe faults that ended long ago, so they start only at the user's request. This module
 * does no I/O.
 */
#ifndef CHAOS_K8S_RESOURCE_FOREIGN_H
#define CHAOS_K8S_RESOURCE_FOREIGN_H

#include <jansson.h>
#include <stdint.h>

/*
 * A static message on why @obj must be left alone, or NULL if it may start or has started.
 * @installed_ns is the time of the installation (CLOCK_REALTIME), or 0 if there is none.
 */
const char *foreign__reason(const json_t *obj, int64_t installed_ns);
/* Returns whether the user has asked to run @obj nevertheless. */
bool foreign__is_adopted(const json_t *obj);

/* True if the managedFields of @obj show a write to the subresource `status`. */
bool foreign__has_status_manager(const json_t *obj);

/*
 * A patch that removes the finalizer of Chaos Mesh. Returns NULL unless @obj has it and is being
 * deleted. Before Kubernetes 1.30, the API server rejects each change that leaves an invalid spec.
 * So with @replace_spec, the patch also replaces the spec by one that selects no pod.
 */
json_t *foreign__release_patch(const json_t *obj, const char *kind, bool replace_spec);

#endif
