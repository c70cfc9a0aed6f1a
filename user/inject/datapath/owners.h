/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * owners.h: which process has which socket. The programs of bpf/owner.bpf.c note the process that
 * creates a socket. A child gets its owner from its parent. A process that ends is marked. From
 * time to time, a scan of all processes finds older sockets, and sockets that were passed to
 * another process.
 *
 * At first, a socket belongs to the process that created it, and an accepted one to the process of
 * the listening socket. Each scan (every OWNERS_SCAN_NS, and after owners__set()) gives it to the
 * process with the lowest pid among those that have it and have an owner. If there is none, the
 * socket has no owner.
 */
#ifndef CHAOS_OWNERS_H
#define CHAOS_OWNERS_H

#include "inject/datapath/chaos_abi_user.h"
#include "lib/error.h"

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

enum { OWNERS_SCAN_NS = 500000000 };

/* One row of processes[]. */
struct owner_process {
	pid_t pid;
	uint32_t owner;		  /* 1 ... CHAOS_OWNERS_MAX */
	uint32_t inherited_owner; /* 0: its children have no owner */
};

struct owner_cgroup {
	uint64_t id;
	uint32_t owner;
};

/* The maps that the programs share with the hooks. */
struct owner_maps {
	int sockets, holders, processes, cgroups;
	struct chaos_control *control; /* in memory */
};

/* Loaded programs, which owners__open() takes over. -1: the kernel does not have that kind. */
struct owner_progs {
	int created; /* cgroup/sock_create */
	int fork;    /* tp_btf/sched_process_fork */
	int exit;    /* tp_btf/sched_process_exit */
	/* Iterators over files, TCP and UDP; before Linux 5.11 none: see owner_files.c. */
	int scan, tcp, udp;
};

struct owners;

/* Attach the programs. From now on the creator of each new socket on this machine is noted. */
int owners__open(const struct owner_maps *maps, const struct owner_progs *progs,
		 struct owners **ret, struct error *err);
void owners__close(struct owners *o); /* detaches; NULL is fine */

/*
 * Write these processes and cgroups, remove all others, and look at all sockets. @as_of_ns: the
 * instant of CLOCK_MONOTONIC at which the caller has listed them; processes that started later are
 * kept.
 */
int owners__set(struct owners *o, const struct owner_process *processes, size_t n_processes,
		const struct owner_cgroup *cgroups, size_t n_cgroups, uint64_t as_of_ns,
		struct error *err);

/* Set the namespaces whose sockets are looked at; at first the current one. Copies @fds. */
int owners__set_netns(struct owners *o, const int *fds, size_t n, struct error *err);

/* Readable when a scan is due: then call owners__scan(). */
int owners__event_fd(const struct owners *o);
int owners__scan(struct owners *o, struct error *err);

/* For people: how sockets are found. */
const char *owners__mechanism(const struct owners *o);

#endif
