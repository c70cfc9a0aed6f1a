/* SPDX-License-Identifier: GPL-2.0-only */
/* config.h: the settings of this node, and its access to the cluster. */
#ifndef CHAOS_K8S_AGENT_RUN_CONFIG_H
#define CHAOS_K8S_AGENT_RUN_CONFIG_H

#include "k8s/agent/run/launcher.h"
#include "k8s/client/api_call.h"

/* Access to the API server and to this node; tests replace it. */
struct runs_ops {
	const struct api_ops *api;
	bool (*clock)(void *arg, int64_t *ret_lo_ns, int64_t *ret_hi_ns); /* see kube__clock() */
	json_t *(*exempt)(void *arg); /* the node's addresses as strings, or NULL */
	/* When chaos was installed (CLOCK_REALTIME); 0: not installed; -1: not known yet. */
	int64_t (*installed_at)(void *arg);
	/* Emit an Event on @obj, which is the run's object or the metadata of a pod. */
	void (*event)(void *arg, const json_t *obj, bool warning, const char *reason,
		      const char *message);
};

struct runs_config {
	const char *node, *agent; /* @agent is the name of its pod, and may be NULL */
	const char *agent_ns;	  /* the namespace of that pod, or NULL */
	const char *dir;
	/*
	 * A directory on a bpffs, where pinned faults outlive their process; NULL disables pinning.
	 */
	const char *pins;
	struct launcher *launcher;
	const json_t *grants;  /* see access.h; borrowed, and always up to date */
	int64_t lead_ns;       /* the time between scheduling a start and the start */
	uint64_t memory_limit; /* in bytes, of the agent together with its runs; 0: none */
	const struct runs_ops *ops;
	void *arg;
};

#endif
