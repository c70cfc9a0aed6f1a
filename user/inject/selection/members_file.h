/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * members_file.h: the pods that the `pods:` selectors of an experiment match, read from a file. The
 * agent, which knows the whole cluster, writes the file and replaces it whenever the pods change.
 *
 *   {"node": "n1", "exempt": ["10.66.1.1"], "start_ns": 1800000000000000000,
 *    "endpoints": [{"endpoint": "web", "selector": 0, "pods": [
 *        {"place": "web/web-1", "namespace": "shop", "name": "web-1", "uid": "...",
 *         "node": "n1", "ips": ["10.66.1.5", "fd66::5"], "here": true,
 *         "containers": {"app": "0123456789abcdef"}}]}]}
 *
 * "place" is the name of the instance. For a pod on this node ("here"), faults are attached to its
 * network namespace, which is found by its UID. Pods on other nodes are identified by their
 * addresses. "start_ns" is run time 0 in CLOCK_REALTIME, and is added when all nodes are ready.
 * "steps" has the results of checks and tasks, in the form that steps__times() accepts. "off":
 * {"since_ns": ..., "why": "its process was killed"} is present if an earlier process of this run
 * exited prematurely. "logs": {"shop": true} has the namespaces whose logs may be recorded.
 * "view" has what this node needs to know of the others (run/coordination.h).
 * "limits": {"queue": BYTES, "heap": BYTES, "run": BYTES} is a struct memory_limits.
 * "spawned_ns" is the run time at which this process was started, if that was after the start.
 * A pod with "exempt_ports": true sends its HTTP probes from ports that no fault affects.
 *
 * With `ssh`, the coordinator writes the file (run/remote/members.h). It lists the network
 * namespaces of selectors of all kinds, with the inode as the "uid". "start_monotonic_ns" is the
 * start by the clock of this machine, and "ssh" has the {address, port} of both ends of each
 * control connection. "server_ip" is the index in "ips" of the address for clients, by default 0.
 */
#ifndef CHAOS_MEMBERS_FILE_H
#define CHAOS_MEMBERS_FILE_H

#include "inject/datapath/dataplane.h"
#include "lib/algo/intern.h"
#include "spec/experiment/footprint.h"
#include "lib/error.h"

#include <jansson.h>
#include <sys/stat.h>

/* These TCP ports are above Linux's default range of ephemeral ports. */
enum { MEMBERS_EXEMPT_PORT = 64000, MEMBERS_EXEMPT_PORTS = 128 };

struct member_pod {
	size_t endpoint, selector; /* indices into the experiment */
	const char *instance; /* interned in members_file.labels, so pointers can be compared */
	const char *ns, *name, *uid; /* borrowed from members_file.root */
	bool here, exempt_ports;
	bool own; /* with `ssh`: it is the namespace of its machine, not of a container there */
	/* {NAME: the first 16 digits of its ID}, borrowed from members_file.root; or NULL */
	const json_t *containers;
	/* With `own`: [{address, length}] of the bridges to its containers, borrowed too; or NULL. */
	const json_t *subnets;
	/* A floating address that another machine has too, and that @ips lacks; borrowed, or NULL. */
	const char *contested;
	struct chaos_addr *ips;
	size_t n_ips;
	size_t server_ip; /* the index in @ips of the address to which clients connect */
};

struct members_file {
	const struct experiment *e; /* borrowed */
	char *path, *name;	    /* @name is the last component of @path */
	/*
	 * Readable when the file may have changed. If it is -1, the file is polled once a second
	 * instead.
	 */
	int inotify;
	struct stat read;    /* the file that was read last */
	uint64_t generation; /* incremented for each file that is loaded */

	json_t *root;
	struct member_pod *pods; /* sorted by endpoint and selector */
	size_t n_pods;
	struct chaos_addr *exempt; /* addresses of the node itself */
	size_t n_exempt;
	int64_t start_ns;     /* 0 until the nodes have agreed on it */
	int64_t off_since_ns; /* when an earlier process of this run exited, or 0 */
	struct memory_limits limits;

	struct intern label_ids;
	char **labels; /* the plan borrows them, so they are freed only on close */
	size_t n_labels;
};

/* An instance name is ENDPOINT/NAMESPACE/POD, of up to 63, 63 and 253 bytes. */
enum { MEMBERS_FILE_MAX = 64 << 20, MEMBERS_INSTANCE_MAX = 384 };

/* Loads @path. Returns -EINVAL with a message that locates the error if the file is invalid. */
int members_file__open(const char *path, const struct experiment *e, struct members_file **ret,
		       struct error *err);
void members_file__close(struct members_file *m); /* accepts NULL */

/* Consumes the inotify events, and returns true if the file has changed. */
bool members_file__drain(struct members_file *m);

/*
 * Loads the file again if it has changed. Returns 1 if it was loaded, after which the caller calls
 * selection__update(), and 0 if it is unchanged. If the new file is invalid, the members stay as
 * they were and the error is returned, only once for that file.
 */
int members_file__reload(struct members_file *m, struct error *err);

/* Returns true if the logs of pods in the namespace @ns may be recorded. */
static inline bool members_file__allows_logs(const struct members_file *m, const char *ns)
{
	return json_is_true(json_object_get(json_object_get(m->root, "logs"), ns));
}

/* The pods of selector @selector of endpoint @endpoint. */
const struct member_pod *members_file__pods(const struct members_file *m, size_t endpoint,
					    size_t selector, size_t *ret_n);

#endif
