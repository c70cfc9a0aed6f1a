/* SPDX-License-Identifier: GPL-2.0-only */
/* internal.h: shared by the files of this room only. */
#ifndef CHAOS_LAB_INTERNAL_H
#define CHAOS_LAB_INTERNAL_H

#include "lib/os/netns.h"
#include "lab/lab.h"
#include "lab/spawn.h"

/* 10.99.0.1 ... 10.99.0.254 */
#define LAB_MAX_NODES 254

/* A command of `run` or `ready`, expanded. */
struct lab_command {
	struct running_node *node;
	char *text;  /* as a person would type it in a shell */
	char **argv; /* NULL-terminated, each string owned */
	char *log;
	pid_t pid, inner; /* as we see it, and in the lab's pid namespace; 0 = not started */
	bool running;
	bool unreported;      /* exited, and lab__next_exit() has not returned it yet */
	bool rotated;	      /* its log was too large once */
	bool rotation_told;   /* lab__next_rotated() has returned it */
	off_t left_out;	      /* bytes of its log that were not kept */
	struct lab_exit exit; /* the last one */
	const char *fault;    /* the fault that ended it, until it is started again; NULL: none */
	int status;	      /* exit status, as from waitpid */
};

struct running_node {
	const struct lab_node *spec;
	char ip[32], ip6[32];
	bool has_ip6; /* false where the kernel has no IPv6 */
	char *dir;
	bool made_dir;
	struct as_user as; /* spec->user, set by lab__find_users() */
	int netns;
	int clock; /* file of its wall clock (struct clock_page); -1: it has the machine's */
	int disk;  /* file that says if it fails (struct disk_page); 0: it never does */
	char *environment[3]; /* more variables of its commands, NULL at the end */
	struct netns_id id;
	const char *fault; /* the last fault that ends its processes now; NULL: none */
	unsigned int n_faults;
	const char *disk_fault; /* makes its disk fail now; its processes may end because of it */
	struct lab_command *commands; /* spec->n_run of the lab's */
	char *ready_url;
	struct lab_command ready; /* no argv = none */
};

struct lab {
	const struct experiment *e; /* borrowed */
	char *nodes_dir;
	bool made_nodes_dir;
	struct running_node *nodes;   /* e->n_nodes */
	struct lab_command *commands; /* of `run`, all nodes together */
	size_t n_commands;
	int bridge_netns;
	struct pidns pidns;
	bool ready; /* all nodes were ready */
	bool lost;  /* the init has died, and with it all processes */
	int epoll;  /* waits for the socket to the init, and for: */
	int event;  /* an eventfd that is set while there is an unreported exit */
	lab_progress_fn *progress;
	void *progress_arg;
};

struct running_node *lab__node(const struct lab *lab, const char *name); /* NULL for no such node */

/* names.c: make a lab of names only: addresses and directories. Nothing is made on the machine. */
int lab__name(const struct experiment *e, const char *run_dir, struct lab **ret, struct error *err);
void lab__free(struct lab *lab); /* memory only */

/* names.c: set commands, ready_url and ready of every node. Also checks all templates of files. */
int lab__expand_all(struct lab *lab, struct error *err);

/* names.c: look up the users of commands. -ENOENT: this machine does not have one of them. */
int lab__find_users(struct lab *lab, struct error *err);

/* network.c: make namespaces, bridge and addresses; after a failure, @lab has some of them. */
int lab__make_network(struct lab *lab, struct error *err);

/* files.c */
int lab__make_files(struct lab *lab, struct error *err);
/* Empty the nodes' directories. @keep: except files of the experiment and logs (*.log). */
void lab__remove_files(struct lab *lab, bool keep);

/*
 * files.c: open a log in the directory of a node, O_TRUNC included. -EPERM for what is no regular
 * file, or has a second name: the user of the node may have put it there, so that root writes to
 * another file.
 */
int log__open(const char *path, int flags);
/*
 * files.c: if NAME.log is larger than @max bytes, empty it. The first @max bytes of all stay in
 * NAME.first.log, the last ones in NAME.1.log; @left_out grows by what is lost. Returns 1 if it was
 * emptied, 0, or a negative errno.
 */
int log__rotate(const char *path, off_t max, off_t *left_out);

/* condition.c: make the files for the node's wall clock, and the directory for its disk. */
int node__make_conditions(const struct lab *lab, struct running_node *n, int dir,
			  struct error *err);
int lab__make_disks(struct lab *lab, struct error *err);

/* lab.c: report the progress to the caller of lab__create(). */
void lab__tell(const struct lab *lab, const char *what, size_t done);

/* lab.c: run @s as @c. */
int lab__run(struct lab *lab, const struct spawn *s, struct lab_command *c, struct error *err);
/* lab.c: update the state of commands that have exited. */
void lab__collect(struct lab *lab);

#endif
