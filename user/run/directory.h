/* SPDX-License-Identifier: GPL-2.0-only */
/* directory.h: the run directory. An existing one is never overwritten. */
#ifndef CHAOS_RUN_DIRECTORY_H
#define CHAOS_RUN_DIRECTORY_H

#include "spec/experiment/experiment.h"

/* Writes "NAME-TIMESTAMP" into @buf. */
void run__new_id(const char *name, char *buf, size_t size);
/*
 * Creates the directory @out, which must not exist, or chaos-runs/ID if @out is NULL. If another
 * run has this @id, a number is appended to it. @ret is the absolute path, which the caller frees.
 */
int run_dir__create(const char *out, char *id, size_t size, char **ret, struct error *err);
/*
 * Copies the experiment and the files that it refers to into @dir. @ret_log_fd is its chaos.log, or
 * -1.
 */
int run_dir__populate(const char *dir, const struct experiment *e, int *ret_log_fd,
		      struct error *err);
/* Removes @directory recursively, and ignores what cannot be removed. */
void run_dir__remove(const char *directory);

#endif
