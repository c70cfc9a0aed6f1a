/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * run_dir.h: the directory of a run on this node.
 *
 *   DIR/UID/object.json       the object when its run began
 *   DIR/UID/experiment.yaml   the experiment made of it
 *   DIR/UID/members.json      the selected pods; rewritten when pods come and go
 *   DIR/UID/pid               "PID START" of the process, START as in /proc/PID/stat
 *   DIR/UID/segment-N/        run directory of the Nth process (events.jsonl and so on)
 *   DIR/UID/segment-N.json    its state
 *   DIR/UID/segment-N.log     its output
 */
#ifndef CHAOS_K8S_AGENT_RUN_RUN_DIR_H
#define CHAOS_K8S_AGENT_RUN_RUN_DIR_H

#include "lib/error.h"

#include <jansson.h>
#include <stdint.h>

/* Create @dir/@uid. @uid must be a file name without "/", not "." or "..". */
int run_dir__make(const char *dir, const char *uid, char **ret, struct error *err);
char *run_dir__path(const char *directory, const char *name);
/* Replace a file atomically: readers see the old text or the new one. */
int run_dir__write(const char *directory, const char *name, const char *text, struct error *err);
int run_dir__write_json(const char *directory, const char *name, const json_t *j,
			struct error *err);
/* NULL: the file is missing, not JSON, or longer than 16 MiB. */
json_t *run_dir__read_json(const char *directory, const char *name);
/* The highest N of segment-N, 0: none. */
unsigned int run_dir__segments(const char *directory);
/* Bytes on the disk of everything in it. */
uint64_t run_dir__bytes(const char *directory);

#endif
