/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * launcher.h: the process that keeps the capabilities when the agent enters its sandbox. It starts,
 * signals and reaps the processes of the runs, and removes their pinned faults. It does not trust
 * the agent: a request names a run by the UID of its object, and the launcher chooses the program,
 * its options and all paths. It exits when the agent does, and the runs exit with it.
 *
 * All calls are synchronous. They return a negative errno on failure, -EPIPE if it has exited.
 */
#ifndef CHAOS_K8S_AGENT_RUN_LAUNCHER_H
#define CHAOS_K8S_AGENT_RUN_LAUNCHER_H

#include <stdint.h>
#include <sys/types.h>

struct launcher_config {
	const char *exe; /* "/proc/self/exe" */
	const char *dir; /* contains the working directories of the runs (work_dir.h) */
	const char *node;
	/* Where to pin the faults, so that they stay active if a run is killed. May be NULL. */
	const char *pins;
	bool expedite_rcu; /* --rcu-expedited on */
};

struct launcher;

/* Call it before any untrusted input is read, because the process gets a copy of the memory. */
int launcher__open(const struct launcher_config *c, struct launcher **ret);
/* Waits for it to exit. Accepts NULL. */
void launcher__close(struct launcher *l);
/* Between two calls, this descriptor is readable only if the launcher has exited. */
int launcher__fd(const struct launcher *l);

/*
 * Start `chaos run` for @segment of the run @uid, and return its pid. @start_at_ns is in
 * CLOCK_REALTIME; 0 means that it will be written to members.json. @secrets is JSON or NULL, and is
 * passed in memory, never on disk.
 */
pid_t launcher__start(struct launcher *l, const char *uid, unsigned int segment,
		      int64_t start_at_ns, const char *secrets);
/* Send SIGTERM, or SIGKILL with @force, to a process that it has started and not yet reaped. */
int launcher__signal(struct launcher *l, pid_t pid, bool force);
/* Wait for such a process to exit, and return its wait status. */
int launcher__reap(struct launcher *l, pid_t pid);
/* Signal the process that a previous launcher started for @uid. Returns 0 if it still exists. */
int launcher__signal_orphan(struct launcher *l, const char *uid, bool force);
/* End the faults that are pinned for @uid. Returns 1 if there were any, else 0. */
int launcher__unpin(struct launcher *l, const char *uid);
/* Make @pid, a child of the caller, the first victim of the OOM killer. */
int launcher__raise_oom_score(struct launcher *l, pid_t pid);

#endif
