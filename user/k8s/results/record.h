/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * record.h: a node's record of a run, and how it is sent through the API server.
 *
 * The record is one gzip file with a member for each segment; a segment is the events.jsonl of one
 * child process. FNAME of the member is the name of the segment, so the segments stay separate,
 * `gunzip` can read the file, and each has a checksum. The file is cut into chunks, and each chunk
 * is the binaryData of one Result. Both directions hold only one chunk in memory.
 */
#ifndef CHAOS_AGENT_RECORD_H
#define CHAOS_AGENT_RECORD_H

#include "lib/error.h"

#include <dirent.h>
#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Like ConfigMaps, but the agents need no right to write anybody's ConfigMaps. */
#define RESULT_VERSION "netchaos.dev/v1alpha1"
#define RESULTS "/apis/" RESULT_VERSION "/namespaces/%s/results" /* of a namespace */

/* The JSON of a Result, with base64, must stay below etcd's 1.5 MiB. */
#define RECORD_CHUNK_BYTES (700U * 1024)
#define RECORD_CHUNKS_MAX 64U
#define RECORD_SEGMENTS_MAX 256U
/* Limit for the unpacked events of one node: a malicious record cannot fill the disk. */
#define RECORD_BYTES_MAX (2ULL << 30)

struct record_size {
	uint64_t bytes; /* packed */
	unsigned int chunks;
};

/* May a directory have this name: 1 to 253 letters, digits, `.`, `_`, `-`, without a dot first? */
bool record__name_ok(const char *name);
/* The same for scandir(). */
int record__is_segment(const struct dirent *d);

/*
 * Pack BASE/SEGMENT/events.jsonl of all segments, in the order of their numbers, into the file
 * @out. Empty files are left out. -ENOENT: there are no events; -EFBIG: more than RECORD_CHUNKS_MAX
 * chunks; the message has the size and the directory, and @out does not exist.
 */
int record__pack(const char *base, const char *out, struct record_size *ret, struct error *err);

/*
 * The same without blocking. Up to RECORD_AT_ONCE bytes of events are packed at once; more are
 * packed by another process. 1: done; 0: the process is working (poll job__fd(), then call
 * record__pack_poll(), which returns the same values); or a negative errno with a message.
 */
#define RECORD_AT_ONCE (4ULL << 20)
struct job;
int record__pack_begin(const char *base, const char *out, struct job **ret_job,
		       struct record_size *ret, struct error *err);
int record__pack_poll(struct job *job, struct record_size *ret, struct error *err);

/* Chunk @k of the packed @file in base64, freed by the caller. -ENODATA: there is no such chunk. */
int record__chunk(const char *file, unsigned int k, char **ret, struct error *err);

/*
 * Unpack chunks, in their order, to DIR/NODE/SEGMENT/events.jsonl. At most @most bytes of events
 * are written, only to new files below DIR/NODE. -EINVAL: @node is not a valid name; -EBADMSG: the
 * record is damaged, incomplete, or in the wrong order; -EFBIG; -EEXIST.
 */
struct record_unpack;
int record_unpack__open(const char *dir, const char *node, uint64_t most,
			struct record_unpack **ret, struct error *err);
int record_unpack__chunk(struct record_unpack *u, const char *base64, size_t len,
			 struct error *err);
/* Finish. An error if the record is not complete; else the files stay. */
int record_unpack__end(struct record_unpack *u, struct error *err);
/* Frees @u. The files are removed unless record_unpack__end() succeeded. */
void record_unpack__free(struct record_unpack *u);

static inline void cleanup_record_unpack(struct record_unpack **u)
{
	record_unpack__free(*u);
}

/* Names of Results and values of labels: long ones are cut and end in a hash. */
#define RECORD_NAME_MAX 254
#define RECORD_LABEL_RUN "netchaos.dev/run"
#define RECORD_LABEL_NODE "netchaos.dev/node"
const char *record__map_name(const char *uid, const char *node, unsigned int k, char *buf,
			     size_t size);
const char *record__label(const char *node, char *buf, size_t size);

#endif
