/* SPDX-License-Identifier: GPL-2.0-only */
/* job.h: the objects that run trials in a cluster. Pure. */
#ifndef CHAOS_EXPLORE_JOB_H
#define CHAOS_EXPLORE_JOB_H

#include <jansson.h>

#define JOB_LABEL "netchaos.dev/search"
#define JOB_CONTAINER "trial"
#define JOB_TEXTS_MAX (800 * 1024) /* bytes; a ConfigMap takes 1 MiB */

/* An indexed Job with @n pods and the label @search. @image has the servers. */
json_t *job__make(const char *name, const char *search, unsigned int n, const char *image,
		  const char *chaos_image);
/* The ConfigMap of Job @name, whose UID is @uid, with the experiments by index. Borrows @texts. */
json_t *job__texts(const char *name, const char *uid, json_t *texts);

#endif
