/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * logs.h: the logs of a lab's commands, which are in directories that the nodes' users may modify.
 */
#ifndef CHAOS_LAB_LOGS_H
#define CHAOS_LAB_LOGS_H

#include <stddef.h>
#include <sys/types.h>

/*
 * Like open(2). Returns -EPERM for anything but a regular file with a single link, because the
 * node's user may have placed it there to make root write to another file.
 */
int lab_log__open(const char *path, int flags);

/*
 * If NAME.log is larger than @max bytes, truncate it. The first @max bytes ever written are kept in
 * NAME.first.log and the last ones in NAME.1.log; @discarded grows by what is lost. Returns 1 if it
 * was rotated, 0 if not, or a negative errno.
 */
int lab_log__rotate(const char *path, off_t max, off_t *discarded);

/*
 * Copy the last @n lines of @path into @buf, each prefixed with @prefix and with its secrets
 * masked. Returns @buf.
 */
const char *lab_log__tail(const char *path, unsigned int n, const char *prefix, char *buf,
			  size_t size);

#endif
