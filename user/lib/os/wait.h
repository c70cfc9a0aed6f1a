/* SPDX-License-Identifier: GPL-2.0-only */
/* wait.h: waits for one descriptor. */
#ifndef CHAOS_WAIT_H
#define CHAOS_WAIT_H

#include <poll.h>
#include <stdint.h>

/*
 * Wait for @events of @fd, as poll(2) has them. Returns those that there are, or -ETIMEDOUT at the
 * CLOCK_MONOTONIC instant @until_ns, or another negative errno. @until_ns 0: only look.
 */
int wait__for(int fd, short events, int64_t until_ns);

#endif
