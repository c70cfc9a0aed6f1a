/* SPDX-License-Identifier: GPL-2.0-only */
/* servers.h: the state of a lab, and what lab.c needs of servers.c. It is private to these two. */
#ifndef CHAOS_LAB_SERVERS_H
#define CHAOS_LAB_SERVERS_H

#include "lab/nodes.h"

struct lab {
	const struct experiment *e; /* borrowed */
	struct lab_nodes *nodes;
	int bridge_netns;
	struct pidns pidns;
	pid_t redactor;	  /* removes the secrets from the files if chaos is killed; 0: none */
	bool ready;	  /* all nodes were ready */
	int64_t ready_ns; /* CLOCK_BOOTTIME: since when */
	bool lost;	  /* the init has died, and with it all processes */
	int epoll;	  /* watches the socket to the init, and @event */
	int event;	  /* an eventfd that is set while there is an unreported exit */
	struct lab_action **actions;
	size_t n_actions;
	struct lab_daemon **daemons;
	size_t n_daemons;
	struct missing_server *missing;
	size_t n_missing;
	struct exposed_server *exposed;
	size_t n_exposed;
	char *children; /* procs__list_children() when the daemons were last looked for */
	lab_progress_fn *progress;
	void *progress_arg;
};

/* Processes the exits that the init has reported. */
void servers__collect_exits(struct lab *lab);
/* Starts @s as the command @c. Returns 0 or a negative errno. */
int servers__run_command(struct lab *lab, const struct spawn *s, struct lab_command *c,
			 struct error *err);
/* Starts the commands of `run` of @n. Returns 0 or a negative errno. */
int servers__start_node(struct lab *lab, struct running_node *n, struct error *err);
/* Frees the actions and the daemons. */
void servers__free(struct lab *lab);

#endif
