/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * runs.h: the runs of a cluster as one node sees them. Each object that asks for faults is a run.
 * If pods on this node are selected, the run has a child process here (child.h). The state of a run
 * is only in the API and in its directory, so a new agent continues where the last one stopped.
 *
 * A run is checked when something has changed or is due. The agent compares the wanted state with
 * the current one, then acts or sends a patch. It never assumes that a request has arrived: if a
 * patch was lost, the next comparison sends it again.
 */
#ifndef CHAOS_AGENT_RUNS_H
#define CHAOS_AGENT_RUNS_H

#include "k8s/client/api_call.h"
#include "k8s/resource/object.h"
#include "k8s/pods/pods.h"

#include <poll.h>

enum {
	RUNS_CHILDREN_MAX = 64,		      /* on one node, at a time */
	RUNS_FDS_MAX = 2 * RUNS_CHILDREN_MAX, /* of children, and of records that are collected */
};

/* Access to the API server and to this node; tests replace it. */
struct runs_ops {
	const struct api_ops *api;
	bool (*clock)(void *arg, int64_t *ret_lo_ns, int64_t *ret_hi_ns); /* as kube__clock() */
	json_t *(*exempt)(void *arg); /* addresses of this node, an array of strings; NULL: none */
	/* Send an Event about @obj (the run's object, or a pod by its metadata). */
	void (*event)(void *arg, const json_t *obj, bool warning, const char *reason,
		      const char *words);
};

struct runs_config {
	const char *node, *agent; /* agent: the name of its pod, may be NULL */
	const char *dir;
	/* directory on a bpffs where faults stay on without a process; NULL: they end */
	const char *pins;
	bool expedite_rcu; /* as in struct dp_plan */
	const char *exe;   /* the program of the children */
	int64_t lead_ns;   /* from setting the start time to the start */
	const struct runs_ops *ops;
	void *arg;
};

struct runs;

/* Strings are borrowed. */
struct runs *runs__new(const struct runs_config *c);
/* Kills the children that are still running. */
void runs__free(struct runs *r);

/* Changes from the watches. @obj is complete in runs__put(). */
void runs__put(struct runs *r, enum run_kind kind, const json_t *obj);
void runs__gone(struct runs *r, const json_t *obj);
/* All objects of @kind are known now: remove the directories of deleted ones. */
void runs__synced(struct runs *r, enum run_kind kind);

/* Which pods the runs need to know. */
struct runs_want {
	bool pods, nodes;
	char ns[256]; /* only of this namespace; "": of all */
};
struct runs_want runs__want(const struct runs *r);
/* Set the known pods, after each change. Borrowed until the next call. NULL: not known (yet). */
void runs__set_pods(struct runs *r, const struct pods *p);
/* The permissions (access.h) have changed: check objects again that were refused for them. */
void runs__set_grants(struct runs *r);
/* Why the pods are not known, for the status of waiting runs; NULL: no reason. */
void runs__set_trouble(struct runs *r, const char *words);

/* Do what is due. Call it again at the returned time or earlier (CLOCK_MONOTONIC, ns). */
int64_t runs__step(struct runs *r);
/* Fill @fds with the descriptors to poll for POLLIN, at most RUNS_FDS_MAX. */
size_t runs__fds(const struct runs *r, struct pollfd *fds);

/* End all children. @stay: keep pinned faults for the next agent. @now: kill. True: none left. */
bool runs__end(struct runs *r, bool stay, bool now);
/* After runs__end(): tell in the status of the runs that no fault is on here. True: it is told. */
bool runs__say_end(struct runs *r);

size_t runs__children(const struct runs *r);

/* Call @fn for each run with its current object. @live: the state file of its child, or NULL. */
typedef void runs_each_fn(void *arg, const json_t *obj, const json_t *live);
void runs__each(const struct runs *r, runs_each_fn *fn, void *arg);

#endif
