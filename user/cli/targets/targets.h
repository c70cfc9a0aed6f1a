/* SPDX-License-Identifier: GPL-2.0-only */
/* targets.h: the model behind `chaos targets`, and its output as a tree or as JSON. */
#ifndef CHAOS_CLI_TARGETS_H
#define CHAOS_CLI_TARGETS_H

#include "inject/discover/discover.h"

#include <jansson.h>

/* How the processes of a namespace are grouped under one heading. */
enum group_kind { GROUP_POD, GROUP_CONTAINER, GROUP_UNIT, GROUP_CGROUP, GROUP_NONE };

struct target_group {
	enum group_kind kind;
	uint32_t netns;
	uint32_t pod, container; /* DISCOVER_NONE if none */
	const char *name;	 /* of the unit or cgroup; otherwise NULL */
	const uint32_t *processes;
	size_t n_processes;
};

/* Connections of a process to one remote address. */
struct target_peer {
	char remote[64]; /* address:port; for accepted connections, without the port */
	uint8_t proto;	 /* enum discover_proto */
	bool accepted;
	size_t n;
};

struct target_traffic {
	char **listens; /* "tcp:80", "udp:127.0.0.1:53"; sorted and unique */
	size_t n_listens;
	struct target_peer *peers; /* sorted by n, highest first */
	size_t n_peers;
};

struct target_view {
	const struct snapshot *s;
	bool *netns;	     /* for each namespace, whether it is listed */
	bool all;	     /* do not truncate lists */
	uint32_t *processes; /* the listed ones, sorted by namespace, group and pid */
	size_t n_processes;
	struct target_group *groups;
	size_t n_groups;
	size_t *kernel_threads; /* count per namespace; they are not listed */
};

/* Build the view of the matches @m or, if it is NULL, of everything except chaos itself. */
void target_view__build(const struct snapshot *s, const struct discover_match *m,
			struct target_view *ret);
void target_view__reset(struct target_view *v);

/*
 * The sockets owned by process @i, as a slice of the snapshot's list, which is sorted by process.
 */
const struct discover_owner *target__owners(const struct snapshot *s, uint32_t i, size_t *ret_n);

/* Summarise the sockets of process @i. */
void target_traffic__of(const struct snapshot *s, uint32_t i, struct target_traffic *ret);
void target_traffic__reset(struct target_traffic *t);

const char *target_group__selector(const struct snapshot *s, const struct target_group *g,
				   char *buf, size_t size);
const char *target_netns__selector(const struct discover_netns *n, char *buf, size_t size);

json_t *targets__json(const struct target_view *v);
/* @width is in columns; 0 means unlimited. */
void targets__print(const struct target_view *v, size_t width, bool colour);

#endif
