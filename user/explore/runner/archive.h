/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * archive.h: the result of a run in a pod, as one JSON text in its container's log:
 *   {"status": 1, "said": "", "files": {"summary.json": [SIZE, "zlib, in base64"], ...},
 *   "left_out": ["..."]}
 * A pod without special rights can return data only by its log.
 */
#ifndef CHAOS_PARCEL_H
#define CHAOS_PARCEL_H

#include "explore/runner/pool.h"

/* The kubelet keeps 10 MiB of a log. The longest files are left out if they do not fit. */
#define PARCEL_MAX (7 * 1024 * 1024) /* bytes of all files, compressed */

/* Pack @res and the run directory @dir, which may be missing. */
json_t *parcel__pack(const struct pool_result *res, const char *dir);

/*
 * Write the files to the run directory @dir, which must not exist, and fill @ret except for its id.
 * -EBADMSG: @parcel is not a result; -EFBIG: a file is too large; or the error of writing a file.
 */
int parcel__unpack(const json_t *parcel, const char *dir, struct pool_result *ret,
		   struct error *err);

#endif
