/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lab.h: a lab runs real servers in its own network namespaces. The namespaces, the bridge and the
 * veth pairs have no name on the host; only file descriptors and processes keep them alive. The
 * processes run in a pid namespace whose init dies with the controller, so the kernel removes the
 * whole lab if the controller is killed.
 *
 * Each node has lo, and eth0 on the bridge with the addresses 10.99.0.N/24 and fd99::N/64, where N
 * counts from 1. Its directory ${dir} is in the run directory.
 */
#ifndef CHAOS_LAB_H
#define CHAOS_LAB_H

#include "lib/window.h"
#include "lab/logs.h"
#include "spec/experiment/experiment.h"
#include "lib/error.h"
#include "lib/os/netns.h"

#include <sys/types.h>

struct lab;

/*
 * Check that the programs of `needs` and `run` are in PATH. Returns -ENOENT with the Debian package
 * of each missing one. Changes nothing on the host.
 */
int lab__check(const struct experiment *e, struct error *err);
/* Is @program in PATH? Searches as execvp() does. */
bool program__is_installed(const char *program);
/*
 * Return the program that the command @line starts if it is not installed; the caller frees it.
 * Returns NULL also if only running the command would tell, because it depends on a variable or,
 * with @sh, on what the shell does.
 */
char *program__find_missing(const char *line, bool sh);
/* Is the program of @dep installed? It may also be an absolute path to a directory. */
bool lab_dependency__is_installed(const struct lab_dependency *dep);

/*
 * Create the namespaces, the bridge, the addresses and the files, but start no command yet.
 * @run_dir is the absolute path of an existing directory; a node's files go to @run_dir/nodes/NAME.
 * Call it from the longest-lived thread (PR_SET_PDEATHSIG). On failure nothing is left behind.
 * @progress, which may be NULL, is called for each node.
 */
typedef void lab_progress_fn(void *arg, const char *what, size_t done, size_t of);
int lab__create(const struct experiment *e, const char *run_dir, lab_progress_fn *progress,
		void *arg, struct lab **ret, struct error *err);

/*
 * Start every node's commands; stdout and stderr go to @run_dir/nodes/NAME/PROGRAM.log. A node with
 * `depends_on` is started by lab__wait_ready() instead.
 */
int lab__start(struct lab *lab, struct error *err);

/*
 * Wait until every node is ready, calling @on_ready for each. Fails, with the last lines of the
 * log, if a node times out or one of its commands fails. Returns -EINTR once *@stop (may be NULL)
 * is nonzero.
 */
int lab__wait_ready(struct lab *lab, const _Atomic int *stop,
		    void (*on_ready)(const char *node, void *arg), void *arg, struct error *err);

/* Returns a borrowed descriptor of the node's network namespace, or -ENOENT. */
int lab__netns(const struct lab *lab, const char *node);
/* Returns the name of the node whose network namespace is @id, or NULL. */
const char *lab__node_of(const struct lab *lab, const struct netns_id *id);
/* For tests: the pid of the lab's init, and a borrowed descriptor of the bridge's namespace. */
pid_t lab__init_pid(const struct lab *lab);
int lab__bridge_netns(const struct lab *lab);

/* Returns the node's IPv4 address as a string, or NULL. */
const char *lab__ip(const struct lab *lab, const char *node);

struct lab_exit {
	const char *node, *command;
	const char *log; /* path of its output */
	pid_t pid;
	int status;	   /* as from waitpid */
	bool masked;	   /* it is the status 0 of a shell, which says nothing about its server */
	bool before_ready; /* it exited while the lab was starting, as setup commands do */
	const char *fault; /* the fault that terminated it, or NULL */
	bool is_late;	   /* that fault has ended, so lab__restart_late() has to restart it */
	/* If set, @fault has only restarted it, under this circumstance, which may be the cause. */
	const char *doubt;
};

/*
 * Looks for new daemons: processes that the init has adopted, because their parent has exited.
 * Their failures are exits too. Also notices restarted servers. Call it several times a second.
 */
void lab__poll(struct lab *lab);

/*
 * When the event descriptor is readable, lab__next_exit() returns 1 for each command that has
 * exited since the last call, and then 0.
 */
int lab__event_fd(const struct lab *lab);
int lab__next_exit(struct lab *lab, struct lab_exit *ret);

/* An operator's action. The lab owns it. */
struct lab_action {
	char *log; /* path of its output, and of that of its daemons */
	pid_t ns_pid;
	ino_t mounts; /* see struct spawned */
	bool running;
	int status;	 /* as from waitpid */
	int64_t exit_ns; /* CLOCK_MONOTONIC */
};

/*
 * Start @argv as a process of @node, but as our user and in our working directory. What it leaves
 * running belongs to the node too.
 */
int lab__start_action(struct lab *lab, const char *node, char *const *argv,
		      const struct lab_action **ret, struct error *err);
bool lab__action_is_running(struct lab *lab, const struct lab_action *a);
/* Kill the process group of an action that is running. */
void lab__kill_action(struct lab *lab, const struct lab_action *a);

/* Formats a wait status as "exit status 1" or "killed by signal 9 (Killed)". Returns @buf. */
const char *exit__describe(int status, char *buf, size_t size);

/* Is @node a target of the process fault @f? */
bool lab__is_target(const struct experiment *e, const struct fault *f, const char *node);

/*
 * Send @sig to the node's processes, or only to those named @comm unless it is NULL. Returns their
 * number, or -ENOENT if there is no such node.
 */
int lab__kill(struct lab *lab, const char *node, const char *comm, int sig);
/* Finds the processes that lab__kill() would signal, and returns their number. The caller frees *@ret. */
size_t lab__find(const struct lab *lab, const char *node, const char *comm, pid_t **ret);

/*
 * Like lab__kill(), for signals that terminate. The servers that it hits, and that exit before
 * lab__restart(), are attributed to @f, which must outlive the lab. If @f kills the whole node, or is
 * permanent, only the exits of the next 2 s are, and that of a launcher while no such process is back.
 */
int lab__terminate(struct lab *lab, const char *node, int sig, const struct fault *f);
/*
 * Finds a program that a fault has terminated, and that has not been seen since that fault ended.
 * Returns the fault, or NULL if there is no further one.
 */
const char *lab__next_not_restarted(struct lab *lab, const char **ret_node, const char **ret_comm);
/*
 * Ends a lab__terminate() with the same @comm: kills what is left of its processes, and restarts
 * the commands that have exited, except those that another active fault has terminated too.
 */
int lab__restart(struct lab *lab, const char *node, const char *comm, struct error *err);
/* Restarts the commands of @node whose exit `is_late`. Returns how many, or a negative errno. */
int lab__restart_late(struct lab *lab, const char *node, struct error *err);

/*
 * Advance the wall clock of the node's processes by @offset_ns, plus @drift times the time since
 * the start of @during (CLOCK_MONOTONIC). Its end is when the caller plans to restore the clock, or
 * INT64_MAX. Returns -ENOENT if no fault of the experiment changes this node's clock.
 */
int lab__set_clock(struct lab *lab, const char *node, int64_t offset_ns, double drift,
		   struct window during);
/* Returns the name of a program on the node that ignores that clock, and why; or NULL. The caller frees the name. */
char *lab__find_unskewed(const struct lab *lab, const char *node, const char **ret_why);
/* Has a process of the node read a skewed time since the clock was last correct? */
bool lab__clock_was_read(const struct lab *lab, const char *node);

/* Make the node's disk full, or restore its size, which returns -ENODATA if it was never used. */
int lab__fill_disk(struct lab *lab, const char *node, bool full);
/*
 * Make syncing to the node's disk fail. Commands of the node that exit meanwhile are attributed to
 * @fault, a string that must outlive the lab. If @fault is NULL, the disk works again and these
 * commands are restarted; their number is returned.
 */
int lab__fail_disk(struct lab *lab, const char *node, const char *fault, struct error *err);
/*
 * Make each sync call of the node take @latency_ns longer. This applies to the calls that are
 * waiting too, so 0 releases them. Returns -ENOENT if no fault of the experiment affects these
 * calls.
 */
int lab__slow_disk(struct lab *lab, const char *node, int64_t latency_ns);
/*
 * The number of sync calls of the node that have @failed, or else were delayed, in the whole run.
 */
uint64_t lab__count_syncs(const struct lab *lab, const char *node, bool failed);
#define LAB_DISK "disk" /* the disk's mount point in the node's directory */

/*
 * Expand ${ip}, ${ip6}, ${node} and ${dir} for @node, and ${NAME.ip} and ${NAME.ip6} for any node.
 * Returns a string that the caller frees, or NULL with @err for an unknown variable.
 */
char *lab__expand(const struct lab *lab, const char *node, const char *template, struct error *err);

/* Returns the value of one of these variables for @node, or NULL. The lab owns it. */
const char *lab__lookup(const struct lab *lab, const char *node, const char *name);

/* Returns the node of command @i of the lab, and the path of its log; NULL after the last one. */
const char *lab__log(const struct lab *lab, size_t i, const char **ret_log);

/*
 * Rotates the logs, so that no server can fill the disk. If a log exceeds LAB_LOG_MAX, its start is
 * kept in PROGRAM.first.log and its end in PROGRAM.1.log. Call it once a second; lab__wait_ready()
 * does so itself.
 */
#define LAB_LOG_MAX (64 << 20)
void lab__rotate_logs(struct lab *lab);
/* Returns the node and the path of the next log that was rotated, each only once, and then NULL. */
const char *lab__next_rotated(struct lab *lab, const char **ret_log);
/* Likewise for logs that were partly discarded, with the number of discarded bytes. */
const char *lab__next_truncated(struct lab *lab, const char **ret_log, off_t *ret_bytes);

/*
 * Kill all processes, and remove all files except logs and those of the experiment. Accepts NULL.
 */
void lab__destroy(struct lab *lab);

#endif
