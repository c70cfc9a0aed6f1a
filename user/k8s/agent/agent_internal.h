/* SPDX-License-Identifier: GPL-2.0-only */
/* agent_internal.h: shared by the files behind agent.h. */
#ifndef CHAOS_AGENT_AGENT_INTERNAL_H
#define CHAOS_AGENT_AGENT_INTERNAL_H

#include "k8s/agent/agent.h"
#include "k8s/agent/collect.h"
#include "k8s/agent/events.h"
#include "k8s/agent/http.h"
#include "k8s/agent/metrics.h"
#include "k8s/agent/pods.h"
#include "k8s/agent/readers.h"
#include "k8s/agent/runs.h"
#include "k8s/agent/schedule.h"

struct source {
	struct agent *a;
	const char *what; /* "networkchaos" */
	struct kube_watch *watch;
	bool lost;
	char why[200]; /* why contact is lost */
};

struct agent {
	struct agent_options *o;
	const char *pins; /* from the options; NULL: faults end with the agent */
	struct kube *kube;
	struct runs *runs;
	struct schedules *schedules;
	struct events *events;
	struct metrics *metrics;
	struct http_server *http; /* NULL: not asked for */
	struct readers *readers;
	struct source kinds[RUN_KINDS], schedules_of[SCHEDULE_KINDS], pod, node, namespace;
	json_t *grants; /* of all namespaces, for access.h */
	bool grants_known;
	bool uninstalled; /* the namespace of the agents is being deleted */
	/* @coming is filled by a new watch, and replaces @pods when its list is complete. */
	struct pods *pods, *coming;
	struct runs_want scope;	 /* of the current watches of pods and nodes */
	int64_t pods_changed_ns; /* 0: nothing new */
	json_t *exempt;
	int64_t exempt_at_ns;
	int64_t counted_ns, contact_ns; /* contact: 0: none yet */
	char bpf[256];			/* why BPF programs cannot be loaded; "": they can */
};

/* agent_api.c: access to the API server and the clocks. */
extern const struct runs_ops agent_ops;
void agent__count_answer(void *agent, int status);

/* agent_pages.c */
/* Set the metrics that do not change: version, kernel, whether BPF programs can be loaded. */
void agent__begin_pages(struct agent *a);
void agent__count(struct agent *a);
http_page_fn agent__page;

#endif
