/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ptrace_stop.h: pauses processes outside the lab. A dedicated thread stops them with ptrace(2),
 * and the kernel resumes them when that thread exits, for whatever reason. SIGSTOP would outlast
 * chaos, and would notify their parents.
 */
#ifndef CHAOS_INJECT_PTRACE_STOP_H
#define CHAOS_INJECT_PTRACE_STOP_H

#include <stddef.h>
#include <sys/types.h>

struct ptrace_stop;

/*
 * Stops the @n processes @pids, and any children that they fork meanwhile. Returns the number of
 * stopped processes, which is less than @n if some have exited or are already traced, or a negative
 * errno if none could be stopped.
 */
int ptrace_stop__begin(const pid_t *pids, size_t n, struct ptrace_stop **ret);
/* Resumes the processes. Accepts NULL. */
void ptrace_stop__end(struct ptrace_stop *s);

#endif
