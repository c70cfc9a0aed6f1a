/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * owners.h: tracks which process owns which socket. The programs of bpf/owner.bpf.c tag a socket
 * with the process that creates it, pass owners from parent to child, and mark processes that exit.
 * A periodic scan of all processes finds older sockets and sockets that were passed to another
 * process.
 *
 * A socket initially belongs to the process that created it, and an accepted socket to the process
 * of its listener. Each scan (every OWNERS_SCAN_NS, and after owners__set()) assigns it to the
 * process with the lowest PID among those that have it open and have an owner, where passive
 * owners come last. If there is none, the socket has no owner.
 */
#ifndef CHAOS_OWNERS_H
#define CHAOS_OWNERS_H

#include "lib/abi.h"
#include "lib/error.h"

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

enum { OWNERS_SCAN_NS = 500000000 };

/* One entry of processes[]. */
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
	int sockets, open_sockets, processes, cgroups;
	struct chaos_control *control; /* mmapped */
};

/* Loaded programs, of which owners__open() takes ownership. -1: not supported by the kernel. */
struct owner_progs {
	int created; /* cgroup/sock_create */
	int fork;    /* tp_btf/sched_process_fork */
	int exit;    /* tp_btf/sched_process_exit */
	/* Iterators over files, TCP and UDP. Before Linux 5.11, fd_scan.h replaces them. */
	int scan, tcp, udp;
};

struct owners;

/* Attaches the programs. From then on, each new socket on this host is tagged with its creator. */
int owners__open(const struct owner_maps *maps, const struct owner_progs *progs,
		 struct owners **ret, struct error *err);
void owners__close(struct owners *o); /* detaches; accepts NULL */

/*
 * Replaces the processes and cgroups with these, and scans all sockets. @as_of_ns is the
 * CLOCK_MONOTONIC timestamp at which the caller listed them; processes that started later are
 * preserved.
 */
int owners__set(struct owners *o, const struct owner_process *processes, size_t n_processes,
		const struct owner_cgroup *cgroups, size_t n_cgroups, uint64_t as_of_ns,
		struct error *err);

/* Sets the namespaces whose sockets are scanned, initially the current one. Duplicates @fds. */
int owners__set_netns(struct owners *o, const int *fds, size_t n, struct error *err);

/* Becomes readable when owners__scan() is due. */
int owners__event_fd(const struct owners *o);
int owners__scan(struct owners *o, struct error *err);

/* Describes how the owners of sockets are found. */
const char *owners__mechanism(const struct owners *o);

#endif
