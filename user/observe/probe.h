/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * probe.h: polls a node for its role. The request is sent inside the node's own network namespace,
 * to its loopback or its own address, so no fault between nodes affects it. Each pair of resource
 * and node has an unprivileged process (lib/os/worker.h), with real-time priority if that is
 * permitted. A probe exits at most one timeout (1 s or less) after it is signalled to stop. Health
 * probes (observe.probes) work in the same way, without the priority.
 */
#ifndef CHAOS_OBSERVE_PROBE_H
#define CHAOS_OBSERVE_PROBE_H

#include "record/journal.h"
#include "systems/role.h"

#include <stdint.h>

/* The result of the last sample, for live display. */
struct probe_state {
	const char *role; /* of probe_role_names; "" before the first sample */
	bool claim;
	int64_t epoch;			/* of the last response; -1 = none */
	unsigned int replicas, in_sync; /* of the last sample that had them; see struct sample */
	/*
	 * of a health probe: 1: success threshold reached, -1: failure threshold reached, 0:
	 * neither
	 */
	int verdict;
	bool settled; /* the result of an invariant is final */
	uint64_t samples, errors, gaps;
	char error[160]; /* the last error; "": no request has failed */
	/* longest scheduling delay, from when a request was due until it was sent */
	int64_t sched_delay_ns;
};

struct probe;
/* If @journal is NULL, nothing is recorded. */
int probe__start(const struct probe_config *cfg, struct journal *journal, struct probe **ret,
		 struct error *err);
void probe__state(const struct probe *p, struct probe_state *ret);
/* True if its process has died. Then @buf has the cause, such as "SIGSEGV". */
bool probe__has_failed(const struct probe *p, char *buf, size_t size);
/* A health probe is killed if it still waits for a response this long after its stop. */
#define PROBE_ABANDON_NS NS_PER_S

void probe__signal_stop(struct probe *p); /* does not wait; call probe__join() next */
void probe__join(struct probe *p);	  /* waits and frees; accepts NULL */

#endif
