/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * upload.h: compresses this node's record and uploads it in chunks, as Results that the run's
 * object owns.
 */
#ifndef CHAOS_K8S_AGENT_RUN_UPLOAD_H
#define CHAOS_K8S_AGENT_RUN_UPLOAD_H

#include "k8s/agent/run/run_object.h"
#include "k8s/results/record.h"

struct record_upload;

/* Borrows @object. */
struct record_upload *record_upload__new(struct run_object *object);
void record_upload__free(struct record_upload *u);

/* Continue to compress and upload the segments in @directory. No child may be writing there. */
void record_upload__sync(struct record_upload *u, const char *directory);
/*
 * Take over the outcome of a previous agent: `record` of the node's status, or NULL if it is lost.
 */
void record_upload__restore(struct record_upload *u, const json_t *record);
/* Kill the process that compresses the record, if there is one. The next sync starts it again. */
void record_upload__cancel(struct record_upload *u);
/* Start from the beginning at the next sync, because there is a new segment. */
void record_upload__restart(struct record_upload *u);
/* The descriptor of that process, to poll for POLLIN, or -1. */
int record_upload__fd(const struct record_upload *u);

enum upload_state {
	UPLOAD_NOT_STARTED, /* also while the record is being compressed */
	UPLOAD_SENDING,
	UPLOAD_COMPLETE,
	UPLOAD_FAILED,
};

enum upload_state record_upload__state(const struct record_upload *u);
/* The number of chunks is 0 until the upload is complete. */
struct record_size record_upload__size(const struct record_upload *u);

#endif
