/* SPDX-License-Identifier: GPL-2.0-only */
/* pod.h: what chaos does inside the pod of a trial (job.h). */
#ifndef CHAOS_EXPLORE_POD_H
#define CHAOS_EXPLORE_POD_H

#include <jansson.h>

#include "lib/error.h"

/* For the init container: copy this executable, its libraries and its loader into @dir. */
int pod__install(const char *dir, struct error *err);

/*
 * Run the experiment in @file and return its result archive (archive.h). Returns -EINTR once *stop
 * is set, which must make @wake_fd readable.
 */
int pod__run_trial(const char *file, const _Atomic int *stop, int wake_fd, json_t **ret,
		   struct error *err);

#endif
