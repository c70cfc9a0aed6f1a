/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * nodes.h: the nodes of a lab as the experiment describes them, with their addresses, directories
 * and expanded commands. Nothing here changes the host.
 */
#ifndef CHAOS_LAB_NODES_H
#define CHAOS_LAB_NODES_H

#include "lab/lab.h"
#include "lab/spawn.h"
#include "lib/os/netns.h"

/* 10.99.0.1 ... 10.99.0.254 */
#define LAB_MAX_NODES 254

/* A command of `run` or `ready`, expanded. */
struct lab_command {
	struct running_node *node;
	char *text;  /* as it would be typed in a shell */
	char **argv; /* NULL-terminated, each string owned */
	char *log;
	struct spawned id; /* zero if it was not started */
	bool running;
	bool met_action; /* it was running when an action began, which may have replaced it */
	bool unreported; /* exited, and lab__next_exit() has not returned it yet */
	bool rotated;	 /* its log has been rotated */
	bool rotation_reported; /* lab__next_rotated() has reported it */
	off_t discarded;	/* bytes of its log that were discarded */
	struct lab_exit exit;	/* the last one */
	const char *fault;	/* the fault that terminated it, until it is restarted */
	const char *hit_name;	/* an active fault has signalled a process of it by this name */
	const char *late_fault; /* it has outlived this fault, which may yet make it exit */
	int64_t late_until_ns;	/* CLOCK_MONOTONIC: until then */
	bool awaits;		/* it is the launcher of a process that @late_fault has killed */
	const char
		*rerun_by; /* this fault has run it again while a daemon of it was still running */
	const char *restarted_by; /* the fault after which it was started, or NULL */
	int64_t restarted_ns;	  /* CLOCK_MONOTONIC */
	const char *doubt;	  /* as in struct lab_exit, if it fails soon after that */
	int status;		  /* exit status, as from waitpid */
};

/* An active fault that has terminated processes of a node. */
struct termination {
	const char *fault;
	const char *comm; /* the name of the processes; NULL: all */
	pid_t *pids;	  /* with @comm: those that were signalled */
	size_t n_pids;
	bool met_action;  /* an action has begun on the node since */
	int64_t until_ns; /* CLOCK_MONOTONIC: it explains no later exit */
	bool is_past;	  /* the exits until then have been collected */
};

struct running_node {
	const struct lab_node *spec;
	char ip[32], ip6[32];
	bool has_ip6; /* false where the kernel has no IPv6 */
	char *dir;
	bool created_dir;
	struct as_user as; /* spec->user, set by lab_nodes__find_users() */
	int netns;
	int clock;	    /* file with its struct clock_page; -1 if it uses the host's clock */
	int disk;	    /* file with its struct disk_page; 0 if no fault affects its syncs */
	char **env;	    /* spec->env, expanded and NULL-terminated */
	char *clock_env[3]; /* variables for its clock, NULL-terminated */
	struct netns_id id;
	struct termination *terminations; /* the active ones, oldest first */
	size_t n_terminations;
	int64_t died_ns; /* CLOCK_BOOTTIME: when one of its servers last failed or was killed, or 0 */
	const char *disk_fault;	      /* the active fault that makes its disk fail, or NULL */
	struct lab_command *commands; /* spec->n_run elements of lab_nodes.commands */
	char *ready_url;
	struct lab_command ready; /* argv is NULL without a readiness command */
};

struct lab_nodes {
	const struct experiment *e; /* borrowed */
	char *dir;		    /* the parent of the nodes' directories */
	bool created_dir;
	struct running_node *v;	      /* e->n_nodes */
	struct lab_command *commands; /* those of `run`, of all nodes */
	size_t n_commands;
};

/* Assign an address and a directory below @run_dir to each node of @e. */
int lab_nodes__new(const struct experiment *e, const char *run_dir, struct lab_nodes **ret,
		   struct error *err);
void lab_nodes__free(struct lab_nodes *nodes); /* accepts NULL */

static inline void cleanup_lab_nodes(struct lab_nodes **nodes)
{
	lab_nodes__free(*nodes);
}

/* Returns NULL if there is no such node. */
struct running_node *lab_nodes__find(const struct lab_nodes *nodes, const char *name);

/* See lab__expand() and lab__lookup(). */
char *lab_nodes__expand(const struct lab_nodes *nodes, const char *node, const char *template,
			struct error *err);
const char *lab_nodes__lookup(const struct lab_nodes *nodes, const char *node, const char *name);

/* Expand the commands and the readiness check of every node, and validate its file templates. */
int lab_nodes__expand_all(struct lab_nodes *nodes, struct error *err);

/* Look up the users that commands run as. Returns -ENOENT if one does not exist on this host. */
int lab_nodes__find_users(struct lab_nodes *nodes, struct error *err);

#endif
