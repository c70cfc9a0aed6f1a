/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * child.h: the child process that executes a run on this node, which is `chaos run` of the same
 * executable. It reads its input from files in the working directory (work_dir.h), reports its
 * state in a file, and exits when the agent dies. It is started by the launcher (launcher.h).
 */
#ifndef CHAOS_K8S_AGENT_RUN_CHILD_H
#define CHAOS_K8S_AGENT_RUN_CHILD_H

#include "k8s/agent/run/launcher.h"
#include "lib/error.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

struct child_spec {
	struct launcher *launcher;
	const char *uid;
	const char *directory; /* of @uid; contains experiment.yaml and members.json */
	unsigned int segment;  /* from 1; its directory must not exist */
	int64_t start_at_ns;   /* CLOCK_REALTIME; 0: it will be written to members.json */
	const json_t *secrets; /* {"SECRET/KEY": value}; passed in memory, never on disk */
};

struct agent_child;

int child__start(const struct child_spec *s, struct agent_child **ret, struct error *err);
pid_t child__pid(const struct agent_child *c);
int child__fd(const struct agent_child *c);
/*
 * Send SIGTERM, upon which the child removes its faults. With @force, send SIGKILL: pinned faults
 * then stay active, and the kernel removes the others, which takes up to LEASE_S with clsact.
 */
void child__terminate(struct agent_child *c, bool force);
/* True if the child has exited; @ret_status then gets its wait status. */
bool child__has_exited(struct agent_child *c, int *ret_status);
/* True if the OOM killer has killed any process on this host since the child started. */
bool child__oom_killed(const struct agent_child *c);
/* The bytes that the child and its workers have allocated and used. */
size_t child__memory(const struct agent_child *c);
/* The child's state file if it has changed since the last call, else NULL. */
json_t *child__read_state(struct agent_child *c);
/* Write the last line of the child's output to @buf, to explain a crash. Returns @buf. */
const char *child__last_output(const struct agent_child *c, char *buf, size_t size);
void child__free(struct agent_child *c);

#endif
