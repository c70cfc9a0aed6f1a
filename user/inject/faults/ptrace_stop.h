/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ptrace_stop.h: pauses processes outside the lab, and holds those of a kill. A thread stops them with ptrace(2),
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
/* Returns whether a process was left out because it has another tracer. */
bool ptrace_stop__is_partial(const struct ptrace_stop *s);
/* Resumes the processes. Accepts NULL. */
void ptrace_stop__end(struct ptrace_stop *s);

/*
 * A process can have only one tracer, and would run while it gets another. So a fault that replaces
 * a pause leaves the processes with their tracer, which resumes each one when no fault needs it.
 *
 * From now on, the stops of this process are shared with @predecessor, which may be 0, and with all
 * that it shares with. Returns false if they are shared only with successors, because @predecessor
 * is not accessible.
 */
bool ptrace_stop__share(pid_t predecessor);
/* Waits until no successor needs a tracer of this process. Call it before exiting. */
void ptrace_stop__linger(void);

#endif
