/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * package.h: an experiment as the coordinator sends it to a machine. Besides its resolved text, the
 * package has what the text only refers to or has lost: the values of secrets, the distribution
 * tables, the flags of the command line, and the positions in the user's file.
 */
#ifndef CHAOS_RUN_REMOTE_PACKAGE_H
#define CHAOS_RUN_REMOTE_PACKAGE_H

#include "spec/experiment/experiment.h"

#include <jansson.h>

/* The secrets of @e must have been read. */
int package__build(const struct experiment *e, json_t **ret, struct error *err);
/* Returns the part of @machine. The distribution tables are written into @dir. */
int package__open(const json_t *package, const char *machine, const char *dir,
		  struct experiment **ret, struct error *err);

#endif
