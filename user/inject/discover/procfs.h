/* SPDX-License-Identifier: GPL-2.0-only */
/* procfs.h: reads the processes from /proc. */
#ifndef CHAOS_DISCOVER_PROCFS_H
#define CHAOS_DISCOVER_PROCFS_H

#include "inject/discover/builder.h"

enum { MAX_CGROUP = 256 * 1024 }; /* bytes of /proc/PID/cgroup */

/* Add all processes to the snapshot, sorted by pid. */
int procfs__read(struct snapshot_builder *builder);

/* These parse the whole contents of a file, and return 0 or -EBADMSG. */

/* Sets ppid, kernel and start. Returns -ESRCH for a zombie. */
int procfs__parse_stat(const char *stat, struct discover_process *p);
int procfs__parse_uid(const char *status, uid_t *ret); /* the effective one */
int procfs__parse_tgid(const char *status, pid_t *ret);
/* Parses in place. The paths start with '/', and one of the two may be NULL. */
int procfs__parse_cgroup(char *text, const char **ret_v2, const char **ret_v1);

#endif
