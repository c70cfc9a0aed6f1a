/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * init.h: the lab's init, pid 1 of its pid namespace, and its protocol. Requests go over a
 * SOCK_SEQPACKET socket pair, one in each message. The init sends a struct pidns_exit for each
 * child that it reaps.
 */
#ifndef CHAOS_LAB_INIT_H
#define CHAOS_LAB_INIT_H

#include "lab/spawn.h"

#include <stdint.h>
#include <sys/types.h>

enum init_op {
	INIT_START,	 /* start a command; INIT_FDS descriptors come by SCM_RIGHTS */
	INIT_KILL_GROUP, /* SIGKILL to a process group */
	INIT_DISK,	 /* create or resize a disk; also with the descriptors */
	INIT_TERMINATE,	 /* SIGTERM to all processes; the init exits after its last child */
};

enum init_fd { INIT_FD_NETNS, INIT_FD_LOG, INIT_FD_STATUS, INIT_FD_DISK, INIT_FDS };

/* Limits of one command. Its request must fit into one message. */
#define INIT_TEXT_MAX 65536
#define INIT_STRINGS_MAX 1024
#define INIT_ENVIRONMENT_MAX 4096
#define INIT_DISKS_MAX 256

struct init_request {
	enum init_op op;
	pid_t group;		/* INIT_KILL_GROUP */
	uint32_t disk;		/* INIT_DISK: its number, below INIT_DISKS_MAX */
	uint64_t bytes;		/* INIT_DISK: its size, or 0 to make it full */
	struct as_user as;	/* INIT_START, INIT_DISK */
	uint32_t n_strings;	/* INIT_START: the number of strings after the directory */
	uint32_t n_environment; /* INIT_START: how many of the first are variables */
	bool disk_may_fail;	/* INIT_START: INIT_FD_DISK is for failing_disk__attach() */
	uint64_t disk_bit;	/* and so is this */
	/* The directory, and for INIT_START the variables and arguments, each NUL-terminated. */
	char text[];
};

/*
 * The status that a command sends over INIT_FD_STATUS: first that it exists, then that it has its
 * namespaces, and an error if one occurred. The socket closes on exec. The kernel adds the sender's
 * pid in the receiver's namespace (SCM_CREDENTIALS).
 */
enum spawn_step {
	SPAWN_STARTED,
	SPAWN_ENTERED,
	SPAWN_FORK,
	SPAWN_NETNS,
	SPAWN_USER,
	SPAWN_DIR,
	SPAWN_EXEC,
	SPAWN_DISK,
	SPAWN_SECCOMP,
};

struct spawn_status {
	enum spawn_step step;
	int code;     /* errno */
	pid_t ns_pid; /* its pid in the namespace */
	ino_t mounts; /* with SPAWN_ENTERED: its mount namespace, or 0 */
};

/* Send a message with descriptors. Returns 0 or a negative errno. Async-signal-safe. */
int init__send(int sock, struct init_request *req, size_t len, const int fds[INIT_FDS]);
/* Receive the next message and its descriptors (or -1). Returns its length. Async-signal-safe. */
ssize_t init__receive(int sock, int fds[INIT_FDS]);

/*
 * The main function of the init. Call it in a new process that is a copy of the caller, with all
 * signals blocked. It uses nothing of the copied memory except the environment, because other
 * threads may have been changing it.
 */
[[noreturn]] void init__main(int sock);

#endif
