/* SPDX-License-Identifier: GPL-2.0-only */
/* glibc has the constants of fsopen(2) and its relatives from 2.36 on. */
#ifndef CHAOS_DIST_SYS_MOUNT_H
#define CHAOS_DIST_SYS_MOUNT_H

#include_next <sys/mount.h>

#include <linux/mount.h>

#endif
