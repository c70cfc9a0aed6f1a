/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * job.h: runs slow work, or work on untrusted data, in a child process. The child has none of the
 * caller's descriptors, is sandboxed (lib/os/sandbox.h), gets no signals from the terminal, dies
 * with the thread that started it, and is the OOM killer's first victim.
 */
#ifndef CHAOS_LIB_JOB_H
#define CHAOS_LIB_JOB_H

#include <jansson.h>
#include <sys/types.h>

#define JOB_RESULT_MAX (8U << 20) /* bytes, as JSON text */

struct job;

/*
 * Runs in the child. Returns its result as a new reference, or NULL on failure. @input_fd delivers
 * the lines of job__send(), and EOF after job__close_input().
 */
typedef json_t *job_fn(void *arg, int input_fd);

/*
 * The child gets a copy of @arg through fork(), and may write in @directory. If that is NULL, it
 * gets the read-only sandbox. @nice is added to its nice value. Returns 0 or a negative errno.
 */
int job__start(job_fn *fn, void *arg, const char *directory, int nice, struct job **ret);
/* From now on, call @fn in this process with the pid of each job that it starts. */
void job__on_start(void (*fn)(void *arg, pid_t pid), void *arg);
/* Send one line to the job, without waiting. After an error the job can only be freed. */
int job__send(struct job *j, const json_t *line);
void job__close_input(struct job *j);
/* Poll this descriptor for POLLIN, then call job__poll(). -1 if @j is NULL. */
int job__fd(const struct job *j);
/* Returns 0 while the job runs, 1 with a new reference in @ret_result, or -EIO if it failed. */
int job__poll(struct job *j, json_t **ret_result);
/* Kills the child if it is still running. Accepts NULL. */
void job__free(struct job *j);

#endif
