/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_dir.h: the working directory of a run on this node.
 *
 *   DIR/UID/object.json       the object at the time its pods were selected
 *   DIR/UID/experiment.yaml   the experiment that was derived from it
 *   DIR/UID/members.json      the selected pods; rewritten when they change
 *   DIR/UID/pid               "PID START" of the child, START as in /proc/PID/stat
 *   DIR/UID/segment-N/        the run directory of the Nth child (events.jsonl etc.)
 *   DIR/UID/segment-N.json    its state file
 *   DIR/UID/segment-N.log     its output
 *   DIR/.probes               the socket of probe_server.h
 */
#ifndef CHAOS_K8S_AGENT_RUN_WORK_DIR_H
#define CHAOS_K8S_AGENT_RUN_WORK_DIR_H

#include "lib/error.h"

#include <jansson.h>
#include <stdint.h>

#define WORK_DIR_SOCKET ".probes"

/* Create @dir/@uid. @uid must be a file name other than "." and "..". */
int work_dir__create(const char *dir, const char *uid, char **ret, struct error *err);
char *work_dir__path(const char *directory, const char *name);
/* Replace a file atomically, so that readers see either the old contents or the new. */
int work_dir__write(const char *directory, const char *name, const char *text, struct error *err);
int work_dir__write_json(const char *directory, const char *name, const json_t *j,
			 struct error *err);
/* Returns NULL if the file is missing, is not JSON, or is larger than 16 MiB. */
json_t *work_dir__read_json(const char *directory, const char *name);
/* The highest N of segment-N, or 0. */
unsigned int work_dir__segments(const char *directory);
/* The disk usage of the directory. */
uint64_t work_dir__bytes(const char *directory);

#endif
