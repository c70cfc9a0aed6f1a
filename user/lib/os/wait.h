/* SPDX-License-Identifier: GPL-2.0-only */
/* wait.h: waits for one descriptor. */
#ifndef CHAOS_WAIT_H
#define CHAOS_WAIT_H

#include <poll.h>
#include <stdint.h>

/*
 * Wait for the poll(2) @events of @fd until the CLOCK_MONOTONIC time @until_ns; 0 does not block.
 * Returns the events that occurred, -ETIMEDOUT, or another negative errno.
 */
int wait__for(int fd, short events, int64_t until_ns);

#endif
