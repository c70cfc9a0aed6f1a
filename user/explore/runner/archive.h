/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * archive.h: the result of a run in a pod, as one JSON document in its container's log:
 *   {"status": 1, "said": "", "files": {"summary.json": [SIZE, "zlib, in base64"], ...},
 *   "left_out": ["..."]}
 * The log is the only way for a pod to return data without further permissions.
 */
#ifndef CHAOS_EXPLORE_ARCHIVE_H
#define CHAOS_EXPLORE_ARCHIVE_H

#include "explore/runner/pool.h"

/* The kubelet keeps 10 MiB of a log. The largest files are omitted if they do not fit. */
#define ARCHIVE_MAX (7 * 1024 * 1024) /* bytes of all files, compressed */

/* Pack @res and the run directory @dir, which may be missing. */
json_t *archive__pack(const struct pool_result *res, const char *dir);

/*
 * Extract the files into the run directory @dir, which must not exist, and fill in @ret except for
 * its id. Returns -EBADMSG if @archive is malformed, -EFBIG if a file is too large, or the error of
 * a write.
 */
int archive__unpack(const json_t *archive, const char *dir, struct pool_result *ret,
		    struct error *err);

#endif
