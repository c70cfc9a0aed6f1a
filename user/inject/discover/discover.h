/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * discover.h: finds what runs on this machine: processes with their cgroups, systemd units,
 * containers, pods and network namespaces, and the sockets that they have open. All of it is read
 * from /proc, netlink and the files of container runtimes. No daemon is asked, and nothing is
 * changed.
 *
 * A snapshot is the state at one moment, while processes start and end. What ends while it is read,
 * may not be read or is malformed is left out and counted. It is never an error.
 */
#ifndef CHAOS_DISCOVER_H
#define CHAOS_DISCOVER_H

#include "lib/os/netns.h"
#include "spec/selector/selector.h"
#include "lib/error.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/* Instead of an index: there is none, or it could not be read. */
#define DISCOVER_NONE UINT32_MAX
/* Element @i of an array of the snapshot; NULL: it is DISCOVER_NONE. */
#define DISCOVER_AT(array, i) ((i) == DISCOVER_NONE ? NULL : &(array)[i])

/* TASK_COMM_LEN for processes; a kernel worker's comm is longer. Any byte but NUL may be in it. */
#define DISCOVER_COMM 64

struct discover_process {
	pid_t pid;
	pid_t ppid;
	uint64_t start; /* clock ticks since boot; identifies the process together with the pid */
	uid_t uid;	/* effective, as this namespace sees it */
	bool kernel;	/* a kernel thread */
	char comm[DISCOVER_COMM];
	const char *user; /* from /etc/passwd, else the number */
	const char *exe;  /* path without " (deleted)", or "" */
	const char *argv; /* NUL between arguments, the first 16 KiB; never NULL */
	size_t argv_len;
	uint32_t netns;	 /* of snapshot.netns, or DISCOVER_NONE */
	uint32_t cgroup; /* of snapshot.cgroups, or DISCOVER_NONE */
};

/* A cgroup that at least one process is in. */
struct discover_cgroup {
	const char *path; /* v2, from the root that we see; NULL: this kernel or mount has none */
	const char *path_v1; /* of the v1 hierarchies: systemd's, else the longest; NULL: none */
	uint64_t id;	  /* of the v2 cgroup, as bpf_get_current_cgroup_id() has it; 0: unknown */
	const char *unit; /* innermost systemd unit, a slice only where nothing else is; or NULL */
	uint32_t container; /* innermost, of snapshot.containers */
	uint32_t pod;	    /* of snapshot.pods */
};

enum discover_runtime {
	RUNTIME_UNKNOWN, /* the cgroup looks like a container's */
	RUNTIME_PODMAN,
	RUNTIME_DOCKER,
	RUNTIME_CONTAINERD,
	RUNTIME_CRIO,
};
const char *discover_runtime__name(enum discover_runtime runtime);

struct discover_container {
	const char *id;
	const char *name;  /* NULL: not known */
	const char *image; /* or NULL */
	enum discover_runtime runtime;
	bool infra;	 /* it only keeps the namespaces of its pod */
	uint32_t parent; /* the container that it runs in, or DISCOVER_NONE */
	uint32_t pod;
	const char **labels; /* "key=value", sorted; of Docker and podman; else NULL */
	size_t n_labels;
};

struct discover_pod {
	const char *uid; /* Kubernetes' UID, or podman's pod id */
	const char *ns;	 /* Kubernetes namespace; NULL: unknown, or a podman pod */
	const char *name;
	bool podman;
	/* "key=value", sorted. Only CRI-O, Docker and podman keep them on the node. */
	const char **labels;
	size_t n_labels;
	bool labels_known;
};

enum discover_proto { DISCOVER_TCP, DISCOVER_UDP };

struct discover_socket {
	uint8_t family; /* AF_INET or AF_INET6 */
	uint8_t proto;	/* enum discover_proto */
	bool listening; /* a listener, or a UDP socket without a peer */
	bool accepted;	/* has a peer, and its port is one that its namespace listens on */
	uint8_t local[16], remote[16];
	uint16_t local_port, remote_port;
	uint32_t inode; /* 0: no process has it open */
};

/* Counters of a socket. For UDP, the kernel has only the queues and the drops. */
struct discover_traffic {
	uint64_t cookie;     /* identifies the socket; unlike inodes and ports it is never reused */
	uint8_t state;	     /* TCP_ESTABLISHED and so on */
	bool counted;	     /* the fields down to @rtt_us are known */
	uint64_t bytes_sent; /* acknowledged by the other end */
	uint64_t bytes_received;
	uint32_t segs_out, segs_in, retrans; /* they wrap around */
	uint32_t rtt_us;		     /* smoothed; 0: no sample yet */
	uint32_t rqueue, wqueue;	     /* bytes */
	uint32_t drops;
};

/* A connection to a virtual address, a published port or a local proxy, which NAT translates. */
struct discover_nat {
	uint8_t family; /* AF_INET or AF_INET6 */
	uint8_t proto;	/* IPPROTO_TCP, IPPROTO_UDP */
	/* Addresses of the client, of what it connected to, and of the server that answers. */
	uint8_t client[16], asked[16], server[16];
	uint16_t client_port, asked_port, server_port;
	bool masked; /* the server sees another address than the client's */
};

struct discover_netns {
	struct netns_id id;
	const char *name; /* of /run/netns, or NULL */
	const char *path; /* where it is mounted, or NULL */
	pid_t pid; /* of its first process, a kernel thread only if there is no other; 0: none */
	uint32_t n_processes;
	bool host; /* the machine's own: kernel threads are in it */
	bool self; /* chaos runs in it */

	/* After snapshot__load(). */
	bool loaded;
	struct netns_scan scan;
	struct discover_socket *sockets;
	struct discover_traffic *traffic; /* of each, with SNAPSHOT_TRAFFIC */
	size_t n_sockets;
	bool sockets_truncated; /* more than were kept */

	struct discover_nat *nat; /* after snapshot__load_nat() */
	size_t n_nat;
};

/* Process @process has socket @socket of namespace @netns open; sorted by process. */
struct discover_owner {
	uint32_t process;
	uint32_t netns;
	uint32_t socket;
};

struct discover_skipped {
	size_t gone;	  /* ended while being read */
	size_t denied;	  /* part of it may not be read by us */
	size_t malformed; /* half-written, cut off or too long */
};

struct arena;

struct snapshot {
	struct discover_process *processes; /* by pid, ascending */
	size_t n_processes;
	struct discover_cgroup *cgroups;
	size_t n_cgroups;
	struct discover_container *containers;
	size_t n_containers;
	struct discover_pod *pods;
	size_t n_pods;
	struct discover_netns *netns; /* named ones first, then by oldest process */
	size_t n_netns;
	struct discover_owner *owners;
	size_t n_owners;

	const char *root;
	const char *cgroup_mount; /* the v2 hierarchy, with the root before it; NULL: not mounted */
	const char *cgroup_base;  /* the part of it that is mounted, "" if all */
	pid_t self;
	/*
	 * our probes and clients (lib/os/worker.h), and what they run. They are not in @processes.
	 */
	pid_t *workers;
	size_t n_workers;
	struct discover_skipped skipped;
	struct arena *arena; /* of all strings */
};

/*
 * Read what runs here. @root is put before every path: "" for this machine, a directory for tests.
 * Returns a negative errno with a message in @err if /proc cannot be read.
 */
int snapshot__take(const char *root, struct snapshot *ret, struct error *err);

/*
 * The same, but with the processes of pods only. Of the others, only the cgroup is read. Programs,
 * arguments, users, and what container runtimes know are missing.
 */
int snapshot__take_pods(const char *root, struct snapshot *ret, struct error *err);

/*
 * Take from @earlier the labels of podman's pods that could not be read this time, because podman
 * was writing to its database. They never change. Without this a pod would lose its fault.
 */
void snapshot__inherit_labels(struct snapshot *s, const struct snapshot *earlier);

enum snapshot_detail {
	SNAPSHOT_LINKS,	  /* devices and addresses: enough to match by them, and much cheaper */
	SNAPSHOT_SOCKETS, /* sockets too, and which process has one open */
	/* the counters of each socket too, and sockets that no process has open */
	SNAPSHOT_TRAFFIC,
};

/*
 * Read the network of every namespace. `loaded` stays false for a namespace that may not be
 * entered. The calling thread enters each namespace for a moment.
 */
void snapshot__load(struct snapshot *s, enum snapshot_detail detail);

/* Does the kernel track connections? Else it translates none. */
bool snapshot__has_conntrack(void);
/* The connections that each namespace translates (conntrack). */
void snapshot__load_nat(struct snapshot *s);

/*
 * End the TCP connection of socket @i of @n, as after a reset. The other end gets a reset too.
 * Needs SNAPSHOT_TRAFFIC. -EOPNOTSUPP: the kernel cannot do this
 * (CONFIG_INET_DIAG_DESTROY). Returns 0 also if the connection has already ended.
 */
int snapshot__destroy_socket(const struct snapshot *s, const struct discover_netns *n, size_t i);

void snapshot__reset(struct snapshot *s);

/* NULL: no such process. */
const struct discover_process *snapshot__process(const struct snapshot *s, pid_t pid);

/* When process @pid began, as in struct discover_process; 0: it has ended. */
uint64_t discover__start_time(pid_t pid);
/* A pidfd of the process that began at @start; -ESRCH: it has ended. */
int discover_process__open(pid_t pid, uint64_t start);

/* The arguments with blanks between them into @buf, cut to it; returns @buf. */
const char *discover_process__args(const struct discover_process *p, char *buf, size_t size);

/* Indices into a snapshot, ascending, each once. */
struct discover_match {
	uint32_t *processes;
	size_t n_processes;
	uint32_t *netns;
	size_t n_netns;
	uint32_t *cgroups;
	size_t n_cgroups;
	/* It has all processes of its v2 cgroups: their ids are enough to recognise them. */
	bool cgroups_exact;
	size_t n_self; /* matching processes of chaos itself, which were left out */
};

/*
 * What @t matches in @s. -ESRCH, -ENOENT: nothing, with the most similar name that exists; -EINVAL:
 * the id of a thread, chaos itself, or an ambiguous id. SELECTOR_CIDR and SELECTOR_INTERFACE
 * need snapshot__load() before.
 */
int discover__match(const struct snapshot *s, const struct selector_query *t,
		    struct discover_match *ret, struct error *err);
void discover_match__reset(struct discover_match *m);

/* Pods that were chosen among those that match, as NAMESPACE/NAME. */
struct pod_subset {
	char **pods;
	size_t n_pods;
};
void pod_subset__reset(struct pod_subset *o);

/* The same, but only pods of @only; NULL: all. */
int discover__match_subset(const struct snapshot *s, const struct selector_query *t,
			   const struct pod_subset *only, struct discover_match *ret,
			   struct error *err);

/* Choose as many pods of @s as @t->pick says. A different @salt gives a different choice. */
void discover__pick(const struct snapshot *s, const struct selector_query *t, uint64_t seed,
		    const char *salt, struct pod_subset *ret);

/*
 * Check the pods when a run begins. -ENOENT: one that is listed by name does not run. -EINVAL: one
 * uses the machine's own network, and @t forbids that. Later such pods are left out without an
 * error.
 */
int discover__check_pods(const struct snapshot *s, const struct selector_query *t,
			 struct error *err);

/* NAMESPACE/NAME; a podman pod's namespace is `default`. */
char *discover_pod__path(const struct discover_pod *p);

/* ---- what changes ---------------------------------------------------------------------------- */

struct host_watch;

enum change_kind { CHANGE_STARTED, CHANGE_EXEC, CHANGE_EXITED, CHANGE_RENAMED };

struct change {
	enum change_kind kind;
	pid_t pid;  /* process */
	pid_t ppid; /* CHANGE_STARTED: its parent at that moment */
};

struct changes {
	struct change *processes; /* in their order */
	size_t n_processes;
	bool cgroups; /* a cgroup came, went, or got a process */
	bool netns;   /* a mount came or went: namespaces may have */
	bool all;     /* events were lost or are not available: anything may have changed */
};

/*
 * Watch this machine. @s says where the cgroups are. If the kernel refuses a source of events,
 * changes.all is set every 250 ms instead. Fails only without descriptors.
 */
int host_watch__open(const struct snapshot *s, struct host_watch **ret);
int host_watch__fd(const struct host_watch *w); /* readable: host_watch__read() has something */
int host_watch__read(struct host_watch *w, struct changes *ret); /* never blocks */
void changes__reset(struct changes *c);
void host_watch__close(struct host_watch *w);

#endif
