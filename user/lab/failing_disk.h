/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * failing_disk.h: makes fsync() and similar calls slow, or fail with EIO, in any program, even one
 * that is written in Go or linked statically. The kernel passes these calls to a small supervisor
 * process (seccomp user notification). Each command has one, which exits with the command's last
 * process or with the lab's init.
 */
#ifndef CHAOS_LAB_FAILING_DISK_H
#define CHAOS_LAB_FAILING_DISK_H

#include <stdint.h>

/* Shared between chaos and the supervisors. */
struct disk_page {
	uint32_t failing;	  /* 1: calls fail */
	int64_t latency_ns;	  /* how long each call is delayed */
	uint64_t failed, delayed; /* numbers of calls */
	uint64_t failed_in;	  /* the @user_bit of each command that has had a call fail */
};

/*
 * Install the filter for this process and its descendants. @page is a file with a struct disk_page.
 * Call it in a child of the lab's init that still has CAP_SYS_ADMIN. Async-signal-safe. Returns
 * false, with errno set, if the kernel refuses.
 */
bool failing_disk__attach(int page, uint64_t user_bit);

#endif
