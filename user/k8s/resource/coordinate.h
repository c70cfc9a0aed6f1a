/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * coordinate.h: how the agents coordinate. They use only the API server. If a value must be written
 * only once, the patch contains the version of the object that it was computed from. So the server
 * accepts only the first patch. If all agents compute the same value, the first agent in a fixed
 * order writes it. No I/O here.
 */
#ifndef CHAOS_AGENT_COORDINATE_H
#define CHAOS_AGENT_COORDINATE_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

/*
 * A run begins in two steps, and one agent writes each step. First its pods are chosen
 * (status.selectedAt), and their nodes get ready. When all nodes are ready, the start time is set
 * (status.startAt), so that no node is late.
 *
 * These functions return the merge patch of each step. The server refuses it if the object has
 * changed. NULL: @obj has no version, or this step was already taken.
 */
/* @picked may be NULL. */
json_t *coordinate__select(const json_t *obj, int64_t now_ns, const json_t *picked);
/* It starts @lead_ns after @now_ns. @missing: the status of silent nodes; taken over. */
json_t *coordinate__start(const json_t *obj, int64_t now_ns, int64_t lead_ns, json_t *missing);

/* A merge patch of @status, taken over, for this version of @obj only. NULL: it has no version. */
json_t *coordinate__guarded(const json_t *obj, json_t *status);

/* status.startAt; 0: none. */
int64_t coordinate__start_at(const json_t *obj);
/* True if the first step was taken: from now on the spec and the chosen pods do not change. */
bool coordinate__has_begun(const json_t *obj);

/* Is a stop requested: by an annotation, the deletion of the object, or a node? */
bool coordinate__stop(const json_t *obj);
bool coordinate__paused(const json_t *obj);

/* This node writes the object's status 1 s later for each node before it by name, up to 10 s. */
int64_t coordinate__delay(const json_t *obj, const char *node);

/* The same among @nodes ({NODE: ...}), before any has a status: 100 ms more for each. */
int64_t coordinate__turn(const json_t *nodes, const char *node);

/* How many of @nodes ({NODE: ...}) come before @node by name. */
int64_t coordinate__before(const json_t *nodes, const char *node);

/* True if @obj is an older version than @than. False if the versions are not numbers. */
bool coordinate__older(const json_t *obj, const json_t *than);

#endif
