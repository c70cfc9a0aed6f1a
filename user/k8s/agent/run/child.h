/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * child.h: one run on this node: its directory, and the child process that does the work, which is
 * `chaos run` of the same program. The process gets its input from files, reports its state in a
 * file, and ends when the agent dies.
 */
#ifndef CHAOS_AGENT_CHILD_H
#define CHAOS_AGENT_CHILD_H

#include "lib/error.h"

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

struct child_spec {
	const char *exe;       /* "/proc/self/exe" */
	const char *directory; /* has experiment.yaml and members.json */
	const char *node;
	/*
	 * where its faults are pinned, to stay on if it is killed (dp_plan.pin_dir); NULL: they end
	 */
	const char *pins;
	bool expedite_rcu;     /* as in struct dp_plan */
	unsigned int segment;  /* from 1; its directory must not be there */
	int64_t start_at_ns;   /* CLOCK_REALTIME; 0: it will be written to members.json */
	const json_t *secrets; /* {"SECRET/KEY": value}; only the process gets them, in memory */
};

struct child;

int child__start(const struct child_spec *s, struct child **ret, struct error *err);
int child__fd(const struct child *c);
/*
 * Ask the child to end (SIGTERM): it removes its faults. With @now kill it: faults in @pins stay
 * on, and the kernel removes all others; with clsact this takes up to LEASE_S.
 */
void child__end(struct child *c, bool now);
/* True if the child has ended; then @ret_status is its wait status. */
bool child__ended(struct child *c, int *ret_status);
/* Has the kernel killed a process of this machine for lack of memory since its start? */
bool child__memory_ran_out(const struct child *c);
/* Memory of the child in bytes, with an estimate for its probes and clients. */
size_t child__memory(const struct child *c);
/* The child's state file if it has changed since the last call, else NULL. */
json_t *child__live(struct child *c);
/* The last line of its output, for a message about a crash, in @buf. Returns @buf. */
const char *child__last_words(const struct child *c, char *buf, size_t size);
void child__free(struct child *c);

/* End the process that a previous agent started in @directory. @now: kill it. True: it is there. */
bool child__end_left_over(const char *directory, bool now);

#endif
