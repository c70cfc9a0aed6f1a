/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * selection.h: turns the selectors of an experiment into members of the data plane. Each selector
 * of each endpoint has one member, which keeps its index for the whole run, even while it matches
 * nothing. Selectors that name the same lab node share a member.
 *
 * A member covers either a whole network namespace or the sockets of some processes in it. It
 * covers the whole namespace if no other process lives there, as in a container. It covers sockets
 * if the selector selects processes, if they live in the host namespace, or if they share the
 * namespace with others, such as other containers of the pod or processes that `not:` excludes.
 * This does not change during the run: if a process enters a container's namespace later, the fault
 * applies to it too.
 */
#ifndef CHAOS_SELECTION_H
#define CHAOS_SELECTION_H

#include "inject/datapath/dataplane.h"
#include "inject/discover/discover.h"
#include "spec/experiment/experiment.h"
#include "lab/lab.h"
#include "lib/error.h"

/* ---- queries of a snapshot ---- */

/* The container that @p runs in, or NULL. */
const struct discover_container *process__container(const struct snapshot *s,
						    const struct discover_process *p);

/* Returns true if @ancestor is the process @p or one of its ancestors. Either may be NULL. */
bool process__is_ancestor(const struct snapshot *s, const struct discover_process *ancestor,
			  const struct discover_process *p);

/* Returns true if @m contains only ancestors of chaos, such as a shell, sudo or sshd. */
bool selection__only_ancestors(const struct snapshot *s, const struct discover_match *m);

/* Returns true if matching @t requires the devices and addresses of namespaces. */
bool selection__needs_links(const struct selector_query *t);

/* ---- the members ---- */

/* One selector and what it matches. */
struct selection_member {
	size_t endpoint; /* index into the experiment */
	size_t index;	 /* of the selector within its endpoint */
	const struct selector *selector;
	size_t member;		     /* index into the plan's members */
	bool alias;		     /* an earlier selector names the same lab node */
	struct discover_match match; /* refers to selection.snapshot */
	ssize_t host;		     /* index of the DNS name, or -1 */
	bool picked;		     /* only the matching pods in @only are selected */
	struct pod_subset only;
};

struct selection_netns {
	struct netns_id id;
	int fd;
};

struct hosts;
struct members_file;

struct selection {
	const struct experiment *e; /* borrowed, like the lab and the plan */
	const struct lab *lab;
	struct dp_plan *dp;
	bool host_is_target; /* a member covers the whole namespace that chaos runs in */
	bool needs_snapshot, needs_links;
	bool dynamic; /* what the selectors match can change */
	/*
	 * Only whole pods of the members file need a snapshot, and each of them keeps its
	 * namespace.
	 */
	bool only_pods;
	struct snapshot snapshot;
	struct selection_member *v;
	size_t n;
	struct selection_netns *netns;
	size_t n_netns;
	pid_t *exempt_pids; /* owned; the plan borrows it */
	struct hosts *hosts;
	struct members_file *members; /* NULL if pods are discovered on this host */
	size_t n_missing; /* pods that the file places on this node, but that were not found */
	pid_t *pods;	  /* one process of each pod that was found */
	size_t n_pods;
	int (*open_netns)(const struct snapshot *s, uint32_t netns);
};

/* True on a node of a cluster, where the members file determines which pods `pods:` selects. */
static inline bool selection__lists_pods(const struct selection *sel)
{
	return sel->members && !sel->e->has_ssh;
}

/*
 * Calls snapshot__load() on @s. In a cluster, only the sockets of the selected pods get owners: any
 * other tenant can open millions of descriptors, and reading them would delay the faults.
 */
void selection__load_sockets(const struct selection *sel, struct snapshot *s,
			     enum snapshot_detail detail);

/* A process, namespace or address has joined or left an endpoint. */
struct member_change {
	size_t endpoint;
	bool joined;
	pid_t pid;	/* 0 unless it is a process */
	char what[128]; /* comm, namespace or address; may contain arbitrary bytes */
};

typedef void member_change_fn(void *arg, const struct member_change *change);

struct selection_options {
	const char *members; /* path of the members file, or NULL */
	/*
	 * For tests: another root directory, and a function that opens a namespace and returns a
	 * descriptor or a negative errno.
	 */
	const char *root;
	int (*open_netns)(const struct snapshot *s, uint32_t netns);
};

/*
 * Creates the members of @dp and finds what they match now, without changing the host. Resolving
 * DNS names takes at most HOSTS_TIMEOUT_S. Without @lab, as for `chaos check`, lab nodes have no
 * namespace. Returns -EINVAL with file:line:col for a selector that matches nothing, chaos itself,
 * or more than maxEndpoints allows.
 */
int selection__open(const struct experiment *e, const struct lab *lab,
		    const struct selection_options *opts, struct dp_plan *dp,
		    struct selection **ret, struct error *err);

/*
 * Takes a snapshot with as much of the host as the selectors need. @root is as for
 * snapshot__take().
 */
int selection__snapshot(const struct selection *sel, const char *root, struct snapshot *ret,
			struct error *err);

/*
 * Matches again in the snapshot @s, of which it takes ownership, or in the last one if @s is NULL.
 * @notify is called for each change. If *@ret_changed, the caller calls dataplane__resync() and
 * then selection__close_unused().
 *
 * Returns -EINVAL if the selectors match more than maxEndpoints allows, which counts whole
 * namespaces, addresses, and processes without their children. Other errors mean that the host
 * could not be examined. On failure the members stay as they were.
 */
int selection__update(struct selection *sel, struct snapshot *s, member_change_fn *notify,
		      void *arg, bool *ret_changed, struct error *err);

/*
 * Returns true if a pod of the members file was not found or has exited. It costs one system call
 * for each pod.
 */
bool selection__lacks_pods(const struct selection *sel);

/* Closes the namespaces that no member uses any more. */
void selection__close_unused(struct selection *sel);

void selection__close(struct selection *sel);

/* Returns true if the events @c may have changed what the selectors match. */
bool selection__may_change(const struct selection *sel, const struct changes *c);

#endif
