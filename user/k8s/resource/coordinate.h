/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * coordinate.h: how the agents coordinate, using only the API server. If a value must be written
 * exactly once, the patch carries the resourceVersion that it was computed from, so the server
 * accepts only the first one (optimistic concurrency). If all agents compute the same value, the
 * first agent in a fixed order writes it. This module does no I/O.
 */
#ifndef CHAOS_K8S_RESOURCE_COORDINATE_H
#define CHAOS_K8S_RESOURCE_COORDINATE_H

#include <jansson.h>
#include <stdint.h>

/*
 * A run starts in two steps, each written by one agent. First its pods are selected
 * (status.selectedAt), and their nodes get ready. When all nodes are ready, the start time is set
 * (status.startAt), so that no node is late.
 *
 * These functions return the merge patch for each step, which the server rejects if the object has
 * changed. They return NULL if @obj has no resourceVersion, or if the step is already done.
 */
/* @picked may be NULL. @annotations are those that define the run (retain.h). */
json_t *coordinate__select(const json_t *obj, int64_t now_ns, const json_t *picked,
			   const json_t *annotations);
/* The start is @lead_ns after @now_ns. Takes ownership of @missing, the status of absent nodes. */
json_t *coordinate__start(const json_t *obj, int64_t now_ns, int64_t lead_ns, json_t *missing);

/*
 * A merge patch of @status that applies only to this resourceVersion of @obj, or NULL if it has
 * none. Takes ownership of @status.
 */
json_t *coordinate__conditional_patch(const json_t *obj, json_t *status);

/* status.decider, the node that decides roles for all (run/coordination.h); or NULL. */
const char *coordinate__decider(const json_t *obj);
/* status.startAt, or 0. */
int64_t coordinate__start_at(const json_t *obj);
/* True after the first step. From then on, the spec is fixed, and only a Workflow picks pods. */
bool coordinate__is_selected(const json_t *obj);

/* True if @obj has the annotation with which Chaos Mesh aborts a Workflow. */
bool coordinate__abort_requested(const json_t *obj);
/*
 * status.stopped, with which an agent aborts the run, or NULL. An abort must not wait for conflicts,
 * so its patch is unconditional and names the UID. One for an earlier object of this name is ignored.
 */
const json_t *coordinate__stopped(const json_t *obj);

/* True if an annotation, the deletion of the object, or a node has requested a stop. */
bool coordinate__stop_requested(const json_t *obj);
bool coordinate__paused(const json_t *obj);
/* The same, but also if the object cannot be paused. */
bool coordinate__pause_requested(const json_t *obj);
/*
 * False for a Workflow that has started. As in Chaos Mesh it runs on, because its steps would
 * otherwise pass without their faults.
 */
bool coordinate__can_pause(const json_t *obj);

/* True if a run has started, and its annotations can no longer be read. That counts as a stop. */
bool coordinate__has_lost_annotations(const json_t *obj);

/* How long @node waits before it writes the object's status: 1 s for each rank, up to 10 s. */
int64_t coordinate__status_delay(const json_t *obj, const char *node);

/* The same among @nodes ({NODE: ...}), before any of them has a status: 100 ms for each rank. */
int64_t coordinate__stagger(const json_t *nodes, const char *node);

/* How many of @nodes ({NODE: ...}) come before @node by name. */
int64_t coordinate__rank(const json_t *nodes, const char *node);

/* True if @obj has an older resourceVersion than @other; false if these are not numbers. */
bool coordinate__is_older(const json_t *obj, const json_t *other);

#endif
