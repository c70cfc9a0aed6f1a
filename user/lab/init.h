/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * init.h: the lab's init, pid 1 of its pid namespace, and the messages to it. They go over a
 * SOCK_SEQPACKET socket pair, one request in each message. The init sends a struct pidns_exit for
 * each child that it reaps.
 */
#ifndef CHAOS_LAB_INIT_H
#define CHAOS_LAB_INIT_H

#include "lab/spawn.h"

#include <stdint.h>
#include <sys/types.h>

enum init_verb {
	INIT_START,	 /* start a command; INIT_FDS descriptors come by SCM_RIGHTS */
	INIT_KILL_GROUP, /* SIGKILL to a process group */
	INIT_DISK,	 /* make a disk, or change its size; the descriptors come too */
	INIT_TERMINATE,	 /* SIGTERM to all processes; the init ends when no child is left */
};

enum init_fd { INIT_FD_NETNS, INIT_FD_LOG, INIT_FD_BIRTH, INIT_FD_DISK, INIT_FDS };

/* Limits of one command. Its request must fit into one message. */
#define INIT_TEXT_MAX 65536
#define INIT_WORDS_MAX 1024
#define INIT_ENVIRONMENT_MAX 4096
#define INIT_DISKS_MAX 256

struct init_request {
	enum init_verb verb;
	pid_t group;		/* INIT_KILL_GROUP */
	uint32_t disk;		/* INIT_DISK: its number, below INIT_DISKS_MAX */
	uint64_t bytes;		/* INIT_DISK: its size; 0: make it full */
	struct as_user as;	/* INIT_START, INIT_DISK */
	uint32_t n_words;	/* INIT_START: number of words, without the directory */
	uint32_t n_environment; /* INIT_START: of these, the first ones are variables */
	bool disk_may_fail;	/* INIT_START: INIT_FD_DISK is for failing_disk__attach() */
	char text
		/*
		 * INIT_START: the directory and the words, each with a NUL; INIT_DISK: the
		 * directory
		 */
		[];
};

/*
 * The message that a command sends over INIT_FD_BIRTH: first that it exists, then an error if one
 * occurred. INIT_FD_BIRTH closes when its program starts. The kernel adds the sender's pid as the
 * receiver sees it (SCM_CREDENTIALS).
 */
enum birth_step {
	BIRTH_THERE,
	BIRTH_FORK,
	BIRTH_NETNS,
	BIRTH_USER,
	BIRTH_DIR,
	BIRTH_EXEC,
	BIRTH_DISK,
	BIRTH_FAILING,
};

struct birth {
	enum birth_step step;
	int code;    /* errno */
	pid_t inner; /* its pid in the namespace */
};

/* Send a message with descriptors. 0 or a negative errno. Async-signal-safe, as is the next one. */
int init__send(int line, struct init_request *req, size_t len, const int fds[INIT_FDS]);
/* Read the next message. Returns its length. @fds: what came with it, or -1. */
ssize_t init__receive(int line, int fds[INIT_FDS]);

/*
 * The main function of the init. Call it in a new process that is a copy of the caller, with all
 * signals blocked. It uses nothing of the copied memory except the environment, because other
 * threads may have been changing it.
 */
_Noreturn void init__main(int line);

#endif
