/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * record.h: a node's record of a run, and how it is sent through the API server.
 *
 * The record is one gzip file with a member for each segment; a segment is the events.jsonl of one
 * child process. The FNAME of a member is the name of its segment, so the segments stay separate,
 * `gunzip` can read the file, and each has a checksum. The file is split into chunks, and each
 * chunk is the binaryData of one Result. Both directions keep only one chunk in memory.
 */
#ifndef CHAOS_K8S_RESULTS_RECORD_H
#define CHAOS_K8S_RESULTS_RECORD_H

#include "lib/error.h"

#include <dirent.h>
#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

/* Results are like ConfigMaps, but the agents need no permission to write users' ConfigMaps. */
#define RESULT_VERSION "netchaos.dev/v1alpha1"
#define RESULTS "/apis/" RESULT_VERSION "/namespaces/%s/results" /* of a namespace */

/* The JSON of a Result, with base64, must stay below etcd's 1.5 MiB. */
#define RECORD_CHUNK_BYTES (700U * 1024)
#define RECORD_CHUNKS_MAX 64U
#define RECORD_SEGMENTS_MAX 256U
/* The limit for the uncompressed events of one node, so a malicious record cannot fill the disk. */
#define RECORD_BYTES_MAX (2ULL << 30)

struct record_size {
	uint64_t bytes; /* compressed */
	unsigned int chunks;
};

/* True for 1 to 253 letters, digits, `.`, `_` and `-` without a leading dot: a safe file name. */
bool record__name_ok(const char *name);
/* The same as a filter for scandir(). */
int record__is_segment(const struct dirent *d);

/*
 * Pack BASE/SEGMENT/events.jsonl of all segments, in numerical order, into the file @out. Empty
 * files are skipped. Returns -ENOENT if there are no events, or -EFBIG for more than
 * RECORD_CHUNKS_MAX chunks; the message then has the size and the directory, and @out does not
 * exist.
 */
int record__pack(const char *base, const char *out, struct record_size *ret, struct error *err);

/*
 * The same without blocking. Up to RECORD_INLINE_BYTES of events are packed directly, and more by
 * another process. Returns 1 when done, a negative errno, or 0 while the process is working. In
 * that case poll job__fd() and call record__pack_poll(), which returns the same values.
 */
#define RECORD_INLINE_BYTES (4ULL << 20)
struct job;
int record__pack_start(const char *base, const char *out, struct job **ret_job,
		       struct record_size *ret, struct error *err);
int record__pack_poll(struct job *job, struct record_size *ret, struct error *err);

/* Chunk @k of @file in base64, which the caller frees. Returns -ENODATA if it does not exist. */
int record__chunk(const char *file, unsigned int k, char **ret, struct error *err);

/*
 * Unpack chunks, in order, to DIR/NODE/SEGMENT/events.jsonl. At most @max bytes of events are
 * written, and only to new files below DIR/NODE. Errors are -EINVAL for an invalid @node, -EBADMSG
 * for a record that is corrupt, truncated or out of order, -EFBIG and -EEXIST.
 */
struct record_unpack;
int record_unpack__open(const char *dir, const char *node, uint64_t max, struct record_unpack **ret,
			struct error *err);
int record_unpack__chunk(struct record_unpack *u, const char *base64, size_t len,
			 struct error *err);
/* Fails if the record is incomplete. Otherwise the files are kept. */
int record_unpack__finish(struct record_unpack *u, struct error *err);
/* Frees @u. The files are removed unless record_unpack__finish() succeeded. */
void record_unpack__free(struct record_unpack *u);

static inline void cleanup_record_unpack(struct record_unpack **u)
{
	record_unpack__free(*u);
}

/* Names of Results and label values. Long ones are truncated and end in a hash. */
#define RECORD_NAME_MAX 254
#define RECORD_LABEL_RUN "netchaos.dev/run"
#define RECORD_LABEL_NODE "netchaos.dev/node"
const char *record__result_name(const char *uid, const char *node, unsigned int k, char *buf,
				size_t size);
const char *record__label(const char *value, char *buf, size_t size);

#endif
