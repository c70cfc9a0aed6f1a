/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * agent.h: `chaos agent` runs once on each node. A single-threaded event loop serves the API client
 * (k8s/client/kube.h) and the child processes. The decisions are made in run/runs.h,
 * schedule/schedule.h and k8s/results/collect.h. It enters a sandbox before it reads anything from
 * the network; the capabilities stay with run/launcher.h.
 */
#ifndef CHAOS_K8S_AGENT_AGENT_H
#define CHAOS_K8S_AGENT_AGENT_H

#include "k8s/client/kube.h"
#include "lib/error.h"

#include <stdint.h>

struct agent_options {
	struct kube_config kube;
	const char *node;
	const char *pod;    /* the agent's own pod, for the status; may be NULL */
	const char *dir;    /* for the directories of the runs; created if missing */
	const char *pins;   /* see struct runs_config */
	const char *listen; /* "ADDR:PORT" or ":PORT"; NULL: no HTTP server */
	const char *ns;	    /* only this namespace's objects and pods; NULL: all */
	/* The kinds of Chaos Mesh to handle, separated by commas; NULL: all. */
	const char *chaosmesh;
	bool opt_in;	   /* see access__require_opt_in() */
	bool expedite_rcu; /* --rcu-expedited on */
	int64_t lead_ns;
	uint64_t memory_limit;	 /* see struct runs_config */
	const _Atomic int *stop; /* set by signal handlers */
	int wake_fd;		 /* becomes readable when *stop is set */
};

/* Returns -EINVAL with the reason if @kinds is not valid as agent_options.chaosmesh. */
int agent__check_kinds(const char *kinds, struct error *err);

/* Run until *stop is set, then terminate the children. Returns 0 or a negative errno. */
int agent__run(struct agent_options *o, struct error *err);

#endif
