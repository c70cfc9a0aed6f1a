/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * job.h: runs slow work, or work on data from others, in its own process. The process has none of
 * the caller's descriptors, is confined (lib/os/sandbox.h), gets no signals of the terminal, ends
 * with the thread that started it, and is the first that the kernel kills when memory is short.
 */
#ifndef CHAOS_LIB_JOB_H
#define CHAOS_LIB_JOB_H

#include <jansson.h>

#define JOB_RESULT_MAX (8U << 20) /* bytes, as JSON text */

struct job;

/*
 * Runs in the new process. Returns its result (a new reference); NULL: it failed. @told is a
 * descriptor with the lines of job__send(). It ends after job__close_input().
 */
typedef json_t *job_fn(void *arg, int told);

/*
 * The process gets a copy of @arg through fork(), and may write in @directory (NULL: nowhere).
 * @nice is added to its nice value. Returns 0 or a negative errno.
 */
int job__start(job_fn *fn, void *arg, const char *directory, int nice, struct job **ret);
/* Send one line to the job, without waiting. After an error the job can only be freed. */
int job__send(struct job *j, const json_t *line);
/* Tell the job that there will be no more lines. */
void job__close_input(struct job *j);
/* Poll this descriptor for POLLIN, then call job__poll(). -1 if @j is NULL. */
int job__fd(const struct job *j);
/* 0: still running; 1: finished, @ret_result is a new reference; -EIO: ended without a result. */
int job__poll(struct job *j, json_t **ret_result);
/* Kills the process if it is still running. */
void job__free(struct job *j);

#endif
