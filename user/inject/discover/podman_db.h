/* SPDX-License-Identifier: GPL-2.0-only */
/* podman_db.h: reads labels from the SQLite database that podman has used since version 4.8. */
#ifndef CHAOS_DISCOVER_PODMAN_DB_H
#define CHAOS_DISCOVER_PODMAN_DB_H

#include "lib/error.h"

#include <jansson.h>

/*
 * Look up the containers and pods whose IDs are in the array @ids. *@ret maps each ID that was
 * found to an object with its labels; the caller owns it.
 *
 * The file may belong to a rootless user, so it is read by a child process that cannot write, and
 * the call returns within a few seconds. Errors: -ENOENT if there is no such file, -ELIBACC without
 * libsqlite3, -EBUSY if podman holds a lock for too long, -ETIMEDOUT, and -EBADMSG.
 */
int podman_db__read_labels(const char *path, const json_t *ids, json_t **ret, struct error *err);

#endif
