/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * discover.h: finds what runs on this host: processes with their cgroups, systemd units,
 * containers, pods and network namespaces, and the sockets that they have open. All of it is read
 * from /proc, netlink and the files of container runtimes. No daemon is queried, and nothing is
 * changed.
 *
 * A snapshot is taken while processes start and exit. Whatever disappears meanwhile, is not
 * readable or is malformed is skipped and counted, and is never an error.
 */
#ifndef CHAOS_DISCOVER_H
#define CHAOS_DISCOVER_H

#include "lib/os/netns.h"
#include "spec/selector/selector.h"
#include "lib/error.h"

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/* An index that does not exist or could not be read. */
#define DISCOVER_NONE UINT32_MAX
/* A pointer to element @i of a snapshot's array, or NULL if @i is DISCOVER_NONE. */
#define DISCOVER_AT(array, i) ((i) == DISCOVER_NONE ? NULL : &(array)[i])

/* TASK_COMM_LEN for processes; a kernel worker's comm is longer. Any byte but NUL may be in it. */
#define DISCOVER_COMM 64

struct discover_process {
	pid_t pid;
	pid_t ppid;
	uint64_t start;	  /* clock ticks since boot; identifies the process together with the pid */
	uid_t uid;	  /* effective, as this namespace sees it */
	bool kernel;	  /* a kernel thread */
	bool main_exited; /* its main thread has exited, but others have not */
	char comm[DISCOVER_COMM];
	const char *user; /* from /etc/passwd, else the number */
	const char *exe;  /* path without " (deleted)", or "" */
	const char *argv; /* NUL between arguments, the first 16 KiB; never NULL */
	size_t argv_len;
	uint32_t netns;	 /* index in snapshot.netns, or DISCOVER_NONE */
	uint32_t cgroup; /* index in snapshot.cgroups, or DISCOVER_NONE */
};

/* A cgroup that at least one process is in. */
struct discover_cgroup {
	const char *path;    /* v2, relative to our cgroup root; NULL without a v2 hierarchy */
	const char *path_v1; /* of the v1 hierarchies: systemd's, else the longest; NULL: none */
	uint64_t id;	  /* of the v2 cgroup, as from bpf_get_current_cgroup_id(); 0 if unknown */
	const char *unit; /* innermost systemd unit (a slice only if there is no other), or NULL */
	uint32_t container; /* the innermost; index in snapshot.containers */
	uint32_t pod;	    /* index in snapshot.pods */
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
	bool infra;	 /* the pause container, which only holds its pod's namespaces */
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
	bool v6only;	/* a listener with IPV6_V6ONLY */
	uint8_t local[16], remote[16];
	uint16_t local_port, remote_port;
	uint32_t inode; /* 0: no process has it open */
};

/* Counters of a socket. For UDP, the kernel has only the queues and the drops. */
struct discover_traffic {
	uint64_t cookie;     /* identifies the socket; unlike inodes and ports it is never reused */
	uint8_t state;	     /* TCP_ESTABLISHED and so on */
	bool has_counters;   /* the fields down to @rtt_us are known */
	uint64_t bytes_sent; /* acknowledged by the other end */
	uint64_t bytes_received;
	uint32_t segs_out, segs_in, retrans; /* they wrap around */
	uint32_t rtt_us;		     /* smoothed; 0: no sample yet */
	uint32_t rqueue, wqueue;	     /* bytes */
	uint32_t drops;
};

/*
 * A connection to a virtual IP, a published port or a local proxy, whose destination is translated.
 */
struct discover_nat {
	uint8_t family; /* AF_INET or AF_INET6 */
	uint8_t proto;	/* IPPROTO_TCP, IPPROTO_UDP */
	/* The client, the original destination, and the server after DNAT. */
	uint8_t client[16], orig_dst[16], server[16];
	uint16_t client_port, orig_port, server_port;
	bool snat; /* the source address is translated too */
};

struct discover_netns {
	struct netns_id id;
	const char *name; /* of /run/netns, or NULL */
	const char *path; /* where it is mounted, or NULL */
	pid_t pid; /* of its first process, a kernel thread only if there is no other; 0: none */
	uint32_t n_processes;
	bool host; /* the host's, which the kernel threads are in */
	bool self; /* chaos runs in it */
	/* If the caller sets this, snapshot__load() does not read the descriptors of its processes. */
	bool skip_owners;

	/* The following members are set by snapshot__load(). */
	bool loaded;
	struct netns_scan scan;
	struct discover_socket *sockets;
	struct discover_traffic *traffic; /* one for each socket, with SNAPSHOT_TRAFFIC */
	size_t n_sockets;
	bool sockets_truncated; /* there were more sockets than the limit */

	struct discover_nat *nat; /* after snapshot__load_nat() */
	size_t n_nat;

	struct mnl_socket *closed; /* after snapshot__watch_closed(); may be NULL */
};

/* Process @process has socket @socket of namespace @netns open. The list is sorted by process. */
struct discover_owner {
	uint32_t process;
	uint32_t netns;
	uint32_t socket;
};

struct discover_skipped {
	size_t gone;	  /* disappeared while being read */
	size_t denied;	  /* permission denied for a part of it */
	size_t malformed; /* partially written, truncated or too long */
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
	const char *cgroup_mount; /* the v2 hierarchy, prefixed with @root; NULL if not mounted */
	const char *cgroup_base;  /* the part of it that is mounted, "" if all */
	pid_t self;
	/*
	 * Our probes and clients (lib/os/worker.h) and their children, which are not in @processes.
	 */
	struct discover_worker {
		pid_t pid, ppid;
		bool exempt; /* see worker_job.exempt */
	} * workers;
	size_t n_workers;
	struct discover_skipped skipped;
	struct arena *arena; /* holds all strings */
};

/*
 * Take a snapshot. @root is prepended to every path: "" for this host, or a directory for tests.
 * Fails only if /proc cannot be read.
 */
int snapshot__take(const char *root, struct snapshot *ret, struct error *err);

/*
 * Like snapshot__take(), but includes only the processes of pods. It omits executables, arguments,
 * users, and the metadata of container runtimes.
 */
int snapshot__take_pods(const char *root, struct snapshot *ret, struct error *err);

/*
 * Like snapshot__take(), but reads only the network namespace of each process, which takes 3 system
 * calls instead of 23. That is enough for snapshot__load_nat(). No namespace is marked as the
 * host's.
 */
int snapshot__take_netns(const char *root, struct snapshot *ret, struct error *err);

/*
 * Copy from @earlier the labels of podman's pods and containers that could not be read this time,
 * because podman was writing to its database. Labels never change, and without them a pod or
 * container would lose its fault.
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
/* The same without reading every file descriptor of the host, which takes most of the time. */
void snapshot__load_without_owners(struct snapshot *s, enum snapshot_detail detail);

/*
 * A connection that ends with a reset leaves no socket in TIME_WAIT, so two snapshots miss it. The
 * first function subscribes to the TCP sockets that the kernel destroys from now on. The second adds
 * those that have received data to a later snapshot, which was loaded with SNAPSHOT_TRAFFIC. They
 * have no owner. Both skip a namespace in which they fail, and all after the first hundred.
 */
void snapshot__watch_closed(struct snapshot *s);
void snapshot__add_closed(struct snapshot *s, const struct snapshot *watched);

/* Is connection tracking loaded? Without it there is no NAT. */
bool snapshot__has_conntrack(void);
/*
 * Read the DNAT entries of each namespace from conntrack, or with @only_own of ours. In a cluster, the
 * node's are those that matter, and any pod can create namespaces that are slow to read.
 */
void snapshot__load_nat(struct snapshot *s, bool only_own);

/* Returns whether socket @i of @n is an open TCP connection. Needs SNAPSHOT_TRAFFIC. */
bool discover__is_connection(const struct discover_netns *n, size_t i);
/*
 * Aborts the TCP connection of socket @i of @n, as `ss -K` does; the peer receives a reset. Needs
 * SNAPSHOT_TRAFFIC. Returns -EOPNOTSUPP without CONFIG_INET_DIAG_DESTROY. A connection that is
 * already closed is not an error.
 */
int snapshot__destroy_socket(const struct snapshot *s, const struct discover_netns *n, size_t i);

void snapshot__reset(struct snapshot *s);

/* Returns NULL if there is no such process. */
const struct discover_process *snapshot__process(const struct snapshot *s, pid_t pid);

/* Returns the start time of @pid, as in struct discover_process, or 0 if it has exited. */
uint64_t discover__start_time(pid_t pid);
/* Returns a pidfd of the process with this pid and start time, or -ESRCH if it has exited. */
int discover_process__open(pid_t pid, uint64_t start);

/*
 * True if @p is the server of OpenSSH, its client, or a helper: a ProxyCommand, or the netcat that
 * one runs on a jump host.
 */
bool snapshot__is_ssh(const struct snapshot *s, const struct discover_process *p);

/* Join the arguments with spaces into @buf, truncating if necessary. Returns @buf. */
const char *discover_process__args(const struct discover_process *p, char *buf, size_t size);

/* Indices into a snapshot, ascending, each once. */
struct discover_match {
	uint32_t *processes;
	size_t n_processes;
	uint32_t *netns;
	size_t n_netns;
	uint32_t *cgroups;
	size_t n_cgroups;
	/* The match includes all processes of its v2 cgroups, so their IDs identify it. */
	bool cgroups_exact;
	size_t n_self; /* matching processes of chaos itself, which were excluded */
};

/*
 * Find what @t matches in @s. Returns -ESRCH or -ENOENT if that is nothing, suggesting a similar
 * name, and -EINVAL for a thread ID, chaos itself, or an ambiguous ID. Selectors of addresses and
 * interfaces need snapshot__load() first.
 */
int discover__match(const struct snapshot *s, const struct selector_query *t,
		    struct discover_match *ret, struct error *err);
void discover_match__reset(struct discover_match *m);

/* Pods that were picked from those that match, as NAMESPACE/NAME. */
struct pod_subset {
	char **pods;
	size_t n_pods;
};
void pod_subset__reset(struct pod_subset *o);

/* Like discover__match(), but restricted to the pods in @only unless it is NULL. */
int discover__match_subset(const struct snapshot *s, const struct selector_query *t,
			   const struct pod_subset *only, struct discover_match *ret,
			   struct error *err);

/* Pick as many pods of @s as @t->pick specifies. A different @salt gives a different sample. */
void discover__pick(const struct snapshot *s, const struct selector_query *t, uint64_t seed,
		    const char *salt, struct pod_subset *ret);

/*
 * Check the pods at the start of a run. Returns -ENOENT if one that is listed by name is not
 * running, and -EINVAL if one uses the host network and @t forbids that. Later, such pods are
 * skipped without an error.
 */
int discover__check_pods(const struct snapshot *s, const struct selector_query *t,
			 struct error *err);

/* NAMESPACE/NAME; a podman pod's namespace is `default`. */
char *discover_pod__path(const struct discover_pod *p);

/*
 * ---- change notifications ---------------------------------------------------------------------
 */

struct host_watch;

/* CHANGE_RENAMED: its comm or its user has changed. */
enum change_kind { CHANGE_STARTED, CHANGE_EXEC, CHANGE_EXITED, CHANGE_RENAMED };

struct change {
	enum change_kind kind;
	pid_t pid;  /* the thread group ID */
	pid_t ppid; /* CHANGE_STARTED: its parent at that time */
	int status; /* CHANGE_EXITED: as from waitpid() */
};

struct changes {
	struct change *processes; /* in order of occurrence */
	size_t n_processes;
	bool cgroups; /* a cgroup was created or removed, or gained a process */
	bool netns;   /* the mounts changed, and so namespaces may have */
	bool all;     /* events were lost or are not available: anything may have changed */
};

/*
 * Watch this host; @s provides the cgroup mount. If a source of events is unavailable, changes.all
 * is set every 250 ms instead. Fails only if descriptors run out.
 */
int host_watch__open(const struct snapshot *s, struct host_watch **ret);
int host_watch__fd(const struct host_watch *w); /* readable when there are changes */
int host_watch__read(struct host_watch *w, struct changes *ret); /* never blocks */
/* Add the event in a datagram of the proc connector. Exposed for tests. */
void changes__add(struct changes *c, const void *datagram, size_t len);
void changes__reset(struct changes *c);
void host_watch__close(struct host_watch *w);

#endif
