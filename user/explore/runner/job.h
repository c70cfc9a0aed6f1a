/* SPDX-License-Identifier: GPL-2.0-only */
/* job.h: builds the Kubernetes objects that run trials in a cluster. Pure functions. */
#ifndef CHAOS_EXPLORE_JOB_H
#define CHAOS_EXPLORE_JOB_H

#include <jansson.h>

#define JOB_LABEL "netchaos.dev/search"
#define JOB_CONTAINER "trial"
#define JOB_EXPERIMENTS_MAX (800 * 1024) /* bytes; a ConfigMap is limited to 1 MiB */

/* Return an indexed Job with @n pods and the label @search. @image contains the servers. */
json_t *job__build(const char *name, const char *search, unsigned int n, const char *image,
		   const char *chaos_image);
/* Return the ConfigMap of Job @name with UID @uid. It has the @experiments (borrowed) by index. */
json_t *job__config_map(const char *name, const char *uid, json_t *experiments);

#endif
