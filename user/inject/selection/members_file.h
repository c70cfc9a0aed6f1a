/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * members_file.h: the pods that the `pods:` selectors of an experiment match, from a file. The
 * agent, which knows the whole cluster, writes it and replaces it whenever the pods change.
 *
 * 	{"node": "n1", "exempt": ["10.66.1.1"], "start_ns": 1800000000000000000,
 * 	 "endpoints": [{"endpoint": "web", "selector": 0,
 *                         "pods": [{"place": "web/web-1", "namespace": "shop", "name": "web-1",
 *                    "uid": "...", "node": "n1",
 *                                   "ips": ["10.66.1.5", "fd66::5"], "here": true, "containers":
 *                              {"app": "0123456789abcdef"}}]}]}
 *
 * "steps" has the results of checks and tasks, as steps__times() takes them. For a pod on this node
 * (here) faults are attached to its network namespace, which is found by its UID. Pods of other
 * nodes are known by their addresses. start_ns is run time 0 (CLOCK_REALTIME); it is added when all
 * nodes are ready. "off": {"since_ns": ..., "why": "its process was killed"} is there if an earlier
 * process of this run has ended too soon.
 */
#ifndef CHAOS_MEMBERS_H
#define CHAOS_MEMBERS_H

#include "inject/datapath/dataplane.h"
#include "lib/intern.h"
#include "spec/experiment/experiment.h"
#include "lib/error.h"

#include <jansson.h>
#include <sys/stat.h>

struct member_pod {
	size_t endpoint, selector;   /* indices into the experiment */
	const char *place;	     /* one of the labels: equal names are the same pointer */
	const char *ns, *name, *uid; /* borrowed from members.root */
	bool here;
	/* {NAME: the first 16 digits of its id}, of members.root; NULL: not said */
	const json_t *containers;
	struct chaos_addr *ips;
	size_t n_ips;
};

struct members_file {
	const struct experiment *e; /* borrowed */
	char *path, *name;	    /* the last component of @path */
	/*
	 * Readable when the file may have changed. -1: there is none; the file is then read once a
	 * second.
	 */
	int inotify;
	struct stat read;    /* the file that was read last */
	uint64_t generation; /* counts the files that were read */

	json_t *root;
	struct member_pod *pods; /* in order of endpoint and selector */
	size_t n_pods;
	struct chaos_addr *exempt; /* of the node itself */
	size_t n_exempt;
	int64_t start_ns;     /* 0: none yet */
	int64_t off_since_ns; /* when an earlier process of this run ended; 0: there was none */

	struct intern label_ids;
	char **labels; /* places borrow them, so they are freed only with the members */
	size_t n_labels;
};

/* ENDPOINT/NAMESPACE/POD: 63, 63 and 253 bytes. */
enum { MEMBERS_FILE_MAX = 64 << 20, MEMBERS_INSTANCE_MAX = 384 };

/* Read @path. -EINVAL with a message that says where the file is wrong. */
int members_file__open(const char *path, const struct experiment *e, struct members_file **ret,
		       struct error *err);
void members_file__close(struct members_file *m); /* NULL is fine */

/* Read the events; true: the file has changed. */
bool members_file__drain(struct members_file *m);

/*
 * Read the file again if it has changed. 1: it was read; 0: no change. Negative errno with a
 * message: the new file is wrong, and the members stay as they were. A wrong file is reported once.
 * Then call selection__update().
 */
int members_file__reload(struct members_file *m, struct error *err);

/* The pods of selector @selector of endpoint @endpoint. */
const struct member_pod *members_file__pods(const struct members_file *m, size_t endpoint,
					    size_t selector, size_t *ret_n);

#endif
