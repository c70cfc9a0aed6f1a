/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * selection.h: turns the selectors of an experiment into members of the data plane. Each selector
 * of each endpoint has one member, with the same index during the whole run, even while it matches
 * nothing. Selectors that name the same lab node share one.
 *
 * A member is a whole network namespace, or the sockets of processes in one. It is the whole
 * namespace if no other process lives there, as in a container. It is sockets if the selector
 * chooses processes, if the processes live in the machine's own namespace, or if they share the
 * namespace with others: other containers of the pod, or what `not:` leaves out. This does not
 * change during the run: if a process enters a container's namespace later, the fault applies to it
 * too.
 */
#ifndef CHAOS_SELECT_H
#define CHAOS_SELECT_H

#include "inject/datapath/dataplane.h"
#include "inject/discover/discover.h"
#include "spec/experiment/experiment.h"
#include "lab/lab.h"
#include "lib/error.h"

/* ---- select_pick.c: from a match to namespaces and sockets ---- */

/* The container that @p runs in; NULL: none. */
const struct discover_container *process__container(const struct snapshot *s,
						    const struct discover_process *p);

/* Is @up the process @p, or an ancestor of it? Either may be NULL. */
bool process__is_ancestor(const struct snapshot *s, const struct discover_process *up,
			  const struct discover_process *p);

/* @m has only processes that started chaos: a shell, sudo, sshd. */
bool selection__only_ancestors(const struct snapshot *s, const struct discover_match *m);

/* Does matching @t need the devices and addresses of namespaces? */
bool selection__needs_links(const struct selector_query *t);

/* ---- select.c: the members, kept up to date ---- */

/* One selector and what it matches. */
struct selection_member {
	size_t endpoint; /* index into the experiment */
	size_t index;	 /* of the selector, in its endpoint */
	const struct selector *selector;
	size_t member;		     /* index into the plan's members */
	bool alias;		     /* an earlier selector names the same lab node */
	struct discover_match match; /* in select.snapshot */
	ssize_t host;		     /* index of the DNS name, or -1 */
	bool picked;		     /* of the pods that match, only those in @only */
	struct discover_only only;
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
	bool host_is_target; /* some member is all of the namespace that chaos runs in */
	bool needs_snapshot, needs_links;
	bool follows; /* what matches may change */
	/* Only whole pods of the members' file need a snapshot: each keeps its namespace. */
	bool only_pods;
	struct snapshot snapshot;
	struct selection_member *v;
	size_t n;
	struct selection_netns *netns;
	size_t n_netns;
	pid_t *exempt_pids; /* owned; the plan borrows it */
	struct hosts *hosts;
	struct members_file *members; /* NULL: pods are found on this machine */
	size_t n_missing; /* pods that the file says are here, and that were not found */
	pid_t *pods;	  /* a process of each pod that was found */
	size_t n_pods;
	int (*open_netns)(const struct snapshot *s, uint32_t netns);
};

/* Something has joined an endpoint or left it. */
struct member_change {
	size_t endpoint;
	bool joined;
	pid_t pid;	/* 0: it is not a process */
	char what[128]; /* comm, namespace or address; may hold any bytes */
};

typedef void member_change_fn(void *arg, const struct member_change *news);

struct selection_options {
	const char *members; /* file that lists the pods (members.h); NULL: none */
	/*
	 * For tests: another root directory, and a function that opens a namespace: fd or negative
	 * errno.
	 */
	const char *root;
	int (*open_netns)(const struct snapshot *s, uint32_t netns);
};

/*
 * Make @dp's members and find what they match now. Changes nothing on the machine. Resolving host
 * names takes at most HOSTS_FIRST_S. Without @lab (`chaos check`) its nodes have no namespace.
 * -EINVAL with file:line:col for a selector that matches nothing, chaos itself, or more than
 * maxEndpoints allows.
 */
int selection__open(const struct experiment *e, const struct lab *lab,
		    const struct selection_options *opts, struct dp_plan *dp,
		    struct selection **ret, struct error *err);

/* What the selectors have to know of the machine; @root as in snapshot__take(). */
int selection__snapshot(const struct selection *sel, const char *root, struct snapshot *ret,
			struct error *err);

/*
 * Match again, in the snapshot @s, which is taken over; NULL: in the last one. @tell is called for
 * each change. If @ret_changed, call dataplane__resync() and then selection__close_unused().
 * -EINVAL with a message: the selectors match more than maxEndpoints allows (it counts whole
 * namespaces, addresses, and processes without their children). Other errors: the machine could not
 * be examined. On failure the members stay as they were.
 */
int selection__update(struct selection *sel, struct snapshot *s, member_change_fn *tell, void *arg,
		      bool *ret_changed, struct error *err);

/* Has a pod of the members' file not been found, or ended? One system call for each pod. */
bool selection__lacks_pods(const struct selection *sel);

/* Close the namespaces that no member uses any more. */
void selection__close_unused(struct selection *sel);

void selection__close(struct selection *sel);

/* Can @c have changed what the selectors match? */
bool selection__may_change(const struct selection *sel, const struct changes *c);

#endif
