/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * probe.h: asks each node who leads. The question is sent inside the node's own network namespace,
 * to its loopback or its own address, so no fault between nodes affects it. Each pair of resource
 * and node has a process without rights (lib/worker.h). It has real-time priority, if that is
 * allowed. A probe ends at most one timeout (1 s or less) after it is told to stop. Other
 * questions (observe.probes) are asked in the same way, without the priority.
 */
#ifndef CHAOS_RECORD_PROBE_H
#define CHAOS_RECORD_PROBE_H

#include "record/recorder.h"
#include "systems/role.h"

#include <stdint.h>

/* The result of the last sample, for live display. */
struct probe_state {
	const char *role; /* of probe_role_names; "" before the first sample */
	bool claim;
	int64_t epoch; /* -1 = none */
	/* of a question: 1: enough good answers came in a row, -1: bad ones; 0: neither */
	int verdict;
	uint64_t samples, errors, gaps;
	char error[160];    /* the last error; "": no question has failed */
	int64_t held_up_ns; /* longest time from when a question was due until it was sent */
};

struct probe;
/* @r may be NULL: then nothing is recorded. */
int probe__start(const struct probe_config *cfg, struct recorder *r, struct probe **ret,
		 struct error *err);
void probe__state(const struct probe *p, struct probe_state *ret);
/* Has its process died? Then @buf says how, as "SIGSEGV". */
bool probe__has_failed(const struct probe *p, char *buf, size_t size);
void probe__signal_stop(struct probe *p); /* returns at once; then join */
void probe__join(struct probe *p);	  /* waits, frees; NULL is fine */

#endif
