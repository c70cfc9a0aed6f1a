/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lab.h: a lab runs real servers in network namespaces of its own. The namespaces, the bridge and
 * the veth pairs have no name on the host: only file descriptors and processes keep them. The
 * processes live in a pid namespace whose init dies with the controller. So the kernel removes the
 * whole lab when the controller is killed.
 *
 * Each node has lo, and eth0 on the bridge with the addresses 10.99.0.N/24 and fd99::N/64, where N
 * counts from 1. Its directory ${dir} is in the run directory.
 */
#ifndef CHAOS_LAB_H
#define CHAOS_LAB_H

#include "spec/experiment/experiment.h"
#include "lib/error.h"

#include <sys/types.h>

struct lab;

/*
 * Check that all programs of `needs` and the first words of `run` are in PATH. -ENOENT with the
 * Debian package of each missing one. Changes nothing on the machine.
 */
int lab__check(const struct experiment *e, struct error *err);
/* Is @program in PATH? Searches as execvp() does. */
bool program__is_installed(const char *program);

/*
 * Make the namespaces, the bridge, the addresses and the files. No command runs yet. @run_dir is an
 * absolute path of a directory that exists; the files of a node go to @run_dir/nodes/NAME. Call it
 * from the thread that lives longest (PR_SET_PDEATHSIG). On failure nothing is left. @progress may
 * be NULL; it is called for each node.
 */
typedef void lab_progress_fn(void *arg, const char *what, size_t done, size_t of);
int lab__create(const struct experiment *e, const char *run_dir, lab_progress_fn *progress,
		void *arg, struct lab **ret, struct error *err);

/* Start every node's commands; stdout and stderr go to @run_dir/nodes/NAME/PROGRAM.log. */
int lab__start(struct lab *lab, struct error *err);

/*
 * Wait until every node is ready. Fails if a node is late or a command of it has failed, with the
 * last lines of its log. @stop may be NULL; nonzero ends the wait with -EINTR. @on_ready is called
 * for each node.
 */
int lab__wait_ready(struct lab *lab, const volatile int *stop,
		    void (*on_ready)(const char *node, void *arg), void *arg, struct error *err);

/* The network namespace of a node (a borrowed descriptor); -ENOENT: no such node. */
int lab__netns(const struct lab *lab, const char *node);
/* Its IPv4 address as text, or NULL. */
const char *lab__ip(const struct lab *lab, const char *node);

struct lab_exit {
	const char *node, *command;
	const char *log; /* path of its output */
	pid_t pid;
	int status;	   /* as from waitpid */
	bool before_ready; /* it ended while the lab started: a command that prepares something */
	const char *fault; /* name of the fault that ended it; NULL: it ended by itself */
};

/* A command that has exited since the last call: 1; 0: none. Call it when event_fd is readable. */
int lab__event_fd(const struct lab *lab);
int lab__next_exit(struct lab *lab, struct lab_exit *ret);

/*
 * "exit status 1", "killed by signal 9 (Killed)": @status as from waitpid. Writes @buf, returns it.
 */
const char *exit__describe(int status, char *buf, size_t size);

/* The last @n lines of @path, each after @before, into @buf: "" if there is nothing to read. */
const char *file__tail(const char *path, unsigned int n, const char *before, char *buf,
		       size_t size);

/* Is @node a target of @f, a fault of processes? */
bool lab__is_target(const struct experiment *e, const struct fault *f, const char *node);

/*
 * Signal the node's processes (SIGKILL, SIGSTOP ...); @comm: only those with this name; NULL: all.
 * Returns how many, or -ENOENT for no such node.
 */
int lab__kill(struct lab *lab, const char *node, const char *comm, int sig);

/*
 * The same, to end processes. If commands of the node end before lab__restart(), @fault counts
 * as the reason. This name must live as long as the lab.
 */
int lab__terminate(struct lab *lab, const char *node, const char *comm, int sig, const char *fault);
/*
 * Kill what is left of these processes, and start the ended commands again. If several faults have
 * ended processes of the node, only the last call does it.
 */
int lab__restart(struct lab *lab, const char *node, const char *comm, struct error *err);

/*
 * Set the wall clock of the node's processes ahead by @offset_ns, plus @drift times the time since
 * @since_ns (CLOCK_MONOTONIC). -ENOENT: no fault of the experiment changes the clock of this node.
 */
int lab__set_clock(struct lab *lab, const char *node, int64_t offset_ns, double drift,
		   int64_t since_ns);
/* Has a process of the node got a changed time since the clock was last right? */
bool lab__clock_was_read(const struct lab *lab, const char *node);

/* Make the disk of the node full, or give it its old size. */
int lab__fill_disk(struct lab *lab, const char *node, bool full);
/*
 * Make the disk of the node fail, so that nothing can be saved. If commands of the node end
 * meanwhile, @fault counts as the reason. This name must live as long as the lab. @fault NULL: the
 * disk works again, and these commands are started; returns how many.
 */
int lab__fail_disk(struct lab *lab, const char *node, const char *fault, struct error *err);
/* Has a process of the node got an error from the disk since it last worked? */
bool lab__disk_error_seen(const struct lab *lab, const char *node);
#define LAB_DISK "disk" /* the directory of the disk, in the node's directory */

/*
 * Expand ${...} for @node: ip ip6 node dir, NAME.ip NAME.ip6 of any node. NULL with @err on an
 * unknown name. Caller frees.
 */
char *lab__expand(const struct lab *lab, const char *node, const char *template, struct error *err);

/* The value of one of these names for @node, or NULL. It lives as long as the lab. */
const char *lab__lookup(const struct lab *lab, const char *node, const char *name);

/*
 * Limit the logs, so that no server can fill the disk. If a log is larger than LAB_LOG_MAX, its
 * first part stays in PROGRAM.first.log and its last part in PROGRAM.1.log. Call it once a second;
 * lab__wait_ready() does it itself.
 */
#define LAB_LOG_MAX (64 << 20)
void lab__rotate_logs(struct lab *lab);
/*
 * The node of the next log that was too large, and the path of the log. Each is returned once;
 * NULL: no more.
 */
const char *lab__next_rotated(struct lab *lab, const char **ret_log);
/*
 * The next log of which a part was not kept, and how many bytes that were. Each is returned once;
 * NULL: no more.
 */
const char *lab__next_truncated(struct lab *lab, const char **ret_log, off_t *ret_bytes);

/*
 * Kill all processes and remove everything but logs and the files of the experiment. NULL is fine.
 */
void lab__destroy(struct lab *lab);

#endif
