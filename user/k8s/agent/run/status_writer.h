/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * status_writer.h: writes the status of a run's object. Each function compares the desired status
 * with the cached one and sends at most one patch. It limits the rate of patches, lets one agent
 * write what all agents compute, and emits the Events that belong to a change.
 */
#ifndef CHAOS_K8S_AGENT_RUN_STATUS_WRITER_H
#define CHAOS_K8S_AGENT_RUN_STATUS_WRITER_H

#include "k8s/agent/run/run_object.h"
#include "k8s/resource/status.h"

struct status_writer;

/* Borrows @object. */
struct status_writer *status_writer__new(struct run_object *object);
void status_writer__free(struct status_writer *w);

/* True once this node's stagger delay among @nodes has passed, so that it may select the pods. */
bool status_writer__may_select(struct status_writer *w, const json_t *nodes);
/* Write status.selectedAt. @picked and @left_out are as in struct resolution. */
void status_writer__select(struct status_writer *w, const json_t *picked, const char *left_out);
/* Write status.startAt when all of @nodes are ready or have timed out. @nodes may be NULL. */
void status_writer__schedule_start(struct status_writer *w, const json_t *nodes);
/* True while one of these two patches is in flight. */
bool status_writer__is_starting(const struct status_writer *w);
/* Write this node to status.decider, if the run needs one and no other node was first. */
void status_writer__claim_decider(struct status_writer *w);

/*
 * Write status.nodes[NODE]. If this node has no entry yet, it is not written before @first_at_ns
 * (CLOCK_MONOTONIC). @urgent skips the rate limit. Returns true if the entry is up to date.
 */
bool status_writer__sync_node(struct status_writer *w, const struct node_status_input *f,
			      int64_t first_at_ns, bool urgent);
bool status_writer__is_writing_node(const struct status_writer *w);
/*
 * Write the phase and conditions of the object. With @urgent, this node does not wait for other
 * agents to do it. Returns true if they are up to date.
 */
bool status_writer__sync_object(struct status_writer *w, const struct object_status_input *f,
				bool urgent);
/* Write status.stopped, which stops the run on all nodes. */
void status_writer__stop(struct status_writer *w, const char *reason, const char *message);
/* True from that call until the object shows a stop or is over. */
bool status_writer__is_stopping(const struct status_writer *w);

#endif
