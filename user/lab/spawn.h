/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * spawn.h: a pid namespace that ends with this process, and commands in it.
 *
 * Its init (pid 1) is a copy of this process that only starts commands, reaps them and reports
 * their ends. The kernel kills it when the thread that made it dies (PR_SET_PDEATHSIG); it also
 * ends when our end of its socket closes. With the init the kernel kills every process of the
 * namespace, daemons included. Commands are children of the init, not ours, so that they are reaped
 * even in a container whose own pid 1 reaps nothing.
 */
#ifndef CHAOS_LAB_SPAWN_H
#define CHAOS_LAB_SPAWN_H

#include "lib/error.h"
#include "lib/os/netns.h"

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

struct pidns {
	pid_t init;
	int init_pidfd;
	int line;	    /* socket to the init; it closes when the init dies */
	struct netns_id id; /* of the pid namespace */
};

#define PIDNS_NONE ((struct pidns){.init_pidfd = -1, .line = -1})

/* Must be called from the thread that lives longest. On failure *ret is PIDNS_NONE. */
int pidns__create(struct pidns *ret, struct error *err);

/* SIGTERM and SIGCONT to every process of the namespace. The init ends after the last of them. */
void pidns__terminate(const struct pidns *ns);

/* SIGKILL to the process group that @inner leads. */
void pidns__kill_group(const struct pidns *ns, pid_t inner);

/* SIGKILL to all, reap the init, close. PIDNS_NONE is fine; sets *ns to it. */
void pidns__close(struct pidns *ns);

/* A child of the init that exited: @inner is its pid in the namespace, @status as from waitpid. */
struct pidns_exit {
	pid_t inner;
	int status;
};

/*
 * 1: *ret has an exit; 0: there is none; -EPIPE: the init is dead, and all processes with it. Does
 * not block. @line becomes readable when there is an exit.
 */
int pidns__next_exit(const struct pidns *ns, struct pidns_exit *ret);

/* The user that a command runs as; all zero: the caller. */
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
	int disk; /* its fsync() can fail: file of a struct disk_page; 0: it never does */
	char *const *environment; /* more variables, NULL at the end; NULL: none */
	/* The user. Its only group is @as.gid, and HOME is @dir. */
	struct as_user as;
};

/*
 * Run a command in @ns and in the network namespace @s->netns: in a session of its own, with the
 * /proc of @ns, stdin from /dev/null, default signals and no other open file. 0: the program is
 * running; its pid is *ret_pid for us and *ret_inner in @ns. Negative errno with a message: it
 * could not be executed. Before this, call pidns__next_exit() until it returns 0: an init that
 * cannot deliver its reports starts nothing.
 */
int spawn__run(const struct pidns *ns, const struct spawn *s, pid_t *ret_pid, pid_t *ret_inner,
	       struct error *err);

/*
 * Make a file system of @bytes in memory at the directory @path, for all commands that start later.
 * @disk is its number. If it exists, change its size; 0: to what is used, so that it is full. It
 * ends with @ns.
 */
int pidns__disk(const struct pidns *ns, uint32_t disk, const char *path, const struct as_user *as,
		uint64_t bytes);

#endif
