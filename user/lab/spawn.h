/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * spawn.h: a pid namespace that ends with this process, and commands in it.
 *
 * Its init (pid 1) is a copy of this process that only starts commands, reaps them and reports
 * their exits. The kernel kills it when the thread that created it dies (PR_SET_PDEATHSIG), and it
 * exits when our end of its socket closes. The kernel then kills every process of the namespace,
 * daemons included. Commands are children of the init, so that they are reaped even in a container
 * whose own pid 1 reaps nothing.
 */
#ifndef CHAOS_LAB_SPAWN_H
#define CHAOS_LAB_SPAWN_H

#include "lib/error.h"
#include "lib/os/netns.h"

#include <stdint.h>
#include <sys/types.h>

struct pidns {
	pid_t init;
	int init_pidfd;
	int sock;	    /* socket to the init; it closes when the init dies */
	int fd;		    /* of the pid namespace */
	struct netns_id id; /* likewise */
};

#define PIDNS_NONE ((struct pidns){.init_pidfd = -1, .sock = -1, .fd = -1})

/* Must be called from the longest-lived thread. On failure *ret is PIDNS_NONE. */
int pidns__create(struct pidns *ret, struct error *err);

/* Send SIGTERM and SIGCONT to every process of the namespace. The init exits after the last. */
void pidns__terminate(const struct pidns *ns);

/* Send SIGKILL to the process group that @ns_pid leads. */
void pidns__kill_group(const struct pidns *ns, pid_t ns_pid);

/* Kill all processes, reap the init, and set *ns to PIDNS_NONE, which is also accepted. */
void pidns__close(struct pidns *ns);

/* A child of the init that exited, with its pid in the namespace and its wait status. */
struct pidns_exit {
	pid_t ns_pid;
	int status;
};

/*
 * Returns 1 with the next exit in *ret, 0 if there is none, or -EPIPE if the init is dead, and all
 * processes with it. Does not block; @ns->sock becomes readable when there is an exit.
 */
int pidns__next_exit(const struct pidns *ns, struct pidns_exit *ret);

/* The user that a command runs as. All zeros means the caller. */
struct as_user {
	bool set;
	uid_t uid;
	gid_t gid;
};

struct spawn {
	char *const *argv; /* argv[0] is looked up in PATH */
	const char *dir;   /* working directory */
	const char *log;   /* stdout and stderr are appended to it */
	int log_flags;	   /* for open(2), besides O_APPEND: 0 or O_TRUNC */
	int netns;
	int disk;	   /* file with a struct disk_page if fsync() can fail, otherwise 0 */
	uint64_t disk_bit; /* see disk_page.failed_in */
	char *const *environment; /* extra variables, NULL-terminated; may be NULL */
	/* The user. Its only group is @as.gid, and HOME is @dir. */
	struct as_user as;
};

struct spawned {
	pid_t pid, ns_pid; /* in our pid namespace and in the lab's */
	ino_t mounts; /* its own mount namespace, which its descendants inherit; 0 if unknown */
};

/*
 * Run a command in @ns and in the network namespace @s->netns, in its own session, with the /proc
 * of @ns, stdin from /dev/null, default signal actions and no other open file. On success the
 * program is running. First call pidns__next_exit() until it returns 0, because an init that is
 * blocked on its reports starts nothing.
 */
int spawn__run(const struct pidns *ns, const struct spawn *s, struct spawned *ret,
	       struct error *err);

/*
 * Mount a tmpfs of @bytes at @path for all commands that start later. If disk number @disk already
 * exists, resize it; 0 shrinks it to its usage, so that it is full. It is removed with @ns.
 */
int pidns__disk(const struct pidns *ns, uint32_t disk, const char *path, const struct as_user *as,
		uint64_t bytes);

#endif
