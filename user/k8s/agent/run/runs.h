/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * runs.h: the runs of a cluster as one node sees them. Each object that specifies faults is a run.
 * If it selects pods on this node, the run has a child process here (child.h). The state of a run
 * is stored only in the API and in its working directory, so a new agent continues where the
 * previous one stopped.
 *
 * A run is reconciled when something has changed or a timer has expired: the agent compares the
 * desired state with the current one, and then acts or sends a patch. It never assumes that a
 * request has arrived. If a patch was lost, the next reconciliation sends it again.
 */
#ifndef CHAOS_K8S_AGENT_RUN_RUNS_H
#define CHAOS_K8S_AGENT_RUN_RUNS_H

#include "k8s/agent/run/config.h"
#include "k8s/resource/object.h"
#include "k8s/pods/pods.h"

#include <poll.h>

enum {
	RUNS_CHILDREN_MAX = 64,		      /* concurrent children on one node */
	RUNS_FDS_MAX = 2 * RUNS_CHILDREN_MAX, /* for children, and for uploads and collectors */
};

struct runs;

/* Borrows the strings of @c. */
struct runs *runs__new(const struct runs_config *c);
/* Kills the children that are still running. */
void runs__free(struct runs *r);

/* Apply an event of a watch. For runs__put(), @obj must be the complete object. */
void runs__put(struct runs *r, enum run_kind kind, const json_t *obj);
void runs__remove(struct runs *r, const json_t *obj);
/* The initial list of @kind is complete. Removes the directories of deleted objects. */
void runs__synced(struct runs *r, enum run_kind kind);

/* What the agent must watch for its runs. */
struct watch_scope {
	bool pods, nodes, admission;
	char ns[256]; /* the namespace of the pods; "": all */
};
struct watch_scope runs__watch_scope(const struct runs *r);
/*
 * Call this after each change of the pod cache. @p is borrowed until the next call, and is NULL
 * while the cache is not synced.
 */
void runs__set_pods(struct runs *r, const struct pods *p);
/* The cache has only the pods of @scope. Until the first call, it has all. */
void runs__set_pods_scope(struct runs *r, const struct watch_scope *scope);
/* The permissions (access.h) have changed. Retries the objects that were forbidden. */
void runs__grants_changed(struct runs *r);
/* Set the reason why the pods are not known, for the status of pending runs. NULL clears it. */
void runs__set_pods_error(struct runs *r, const char *message);

/* Reconcile the runs that are due. Returns when to call it again (CLOCK_MONOTONIC, ns). */
int64_t runs__step(struct runs *r);
/* Fill @fds with the descriptors to poll for POLLIN, at most RUNS_FDS_MAX. */
size_t runs__fds(const struct runs *r, struct pollfd *fds);

/*
 * Terminate all children, with SIGKILL if @force is set. With @keep_pinned, pinned faults stay
 * active for the next agent. Call it until it returns true, which means that no child is left.
 */
bool runs__shut_down(struct runs *r, bool keep_pinned, bool force);
/*
 * After runs__shut_down(), report in the status of each run that no fault is active on this node.
 * Call it until it returns true.
 */
bool runs__report_shutdown(struct runs *r);

size_t runs__children(const struct runs *r);
/* The spec of the run whose child is @pid, or NULL. @ret_members gets its members.json. */
const struct cluster_object *runs__find_child(const struct runs *r, pid_t pid,
					      const json_t **ret_members);

/* Call @fn with the current object of each run. @live is the state file of its child, or NULL. */
typedef void runs_each_fn(void *arg, const json_t *obj, const json_t *live);
void runs__each(const struct runs *r, runs_each_fn *fn, void *arg);

#endif
