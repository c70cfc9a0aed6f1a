/* SPDX-License-Identifier: GPL-2.0-only */
/* targets.h: shared by the files of `chaos targets`: what is listed, in groups, as text or JSON. */
#ifndef CHAOS_CLI_TARGETS_H
#define CHAOS_CLI_TARGETS_H

#include "inject/discover/discover.h"

#include <jansson.h>

/* Processes of one namespace that belong together: a pod's container, a unit, a cgroup. */
enum group_kind { GROUP_POD, GROUP_CONTAINER, GROUP_UNIT, GROUP_CGROUP, GROUP_NONE };

struct target_group {
	enum group_kind kind;
	uint32_t netns;
	uint32_t pod, container; /* DISCOVER_NONE: none */
	const char *name;	 /* of the unit or cgroup; else NULL */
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
	char **listens; /* "tcp:80", "udp:127.0.0.1:53", sorted, each once */
	size_t n_listens;
	struct target_peer *peers; /* sorted by n, highest first */
	size_t n_peers;
};

struct target_view {
	const struct snapshot *s;
	bool *netns;	     /* true: this namespace is listed */
	bool all;	     /* don't shorten lists */
	uint32_t *processes; /* those listed, by namespace, group and pid */
	size_t n_processes;
	struct target_group *groups;
	size_t n_groups;
	size_t *kernel_threads; /* their number in each namespace; they are not listed */
};

/* Make the view for the matches @m; NULL: for everything but chaos itself. */
void target_view__make(const struct snapshot *s, const struct discover_match *m,
		       struct target_view *ret);
void target_view__reset(struct target_view *v);

/* The sockets owned by process @i: a part of the snapshot's list, which is sorted by process. */
const struct discover_owner *target__owners(const struct snapshot *s, uint32_t i, size_t *ret_n);

/* Summarise the sockets of process @i. */
void target_traffic__of(const struct snapshot *s, uint32_t i, struct target_traffic *ret);
void target_traffic__reset(struct target_traffic *t);

const char *target_group__selector(const struct snapshot *s, const struct target_group *g,
				   char *buf, size_t size);
const char *target_netns__selector(const struct discover_netns *n, char *buf, size_t size);

/*
 * Copy @s for printing: control characters and invalid UTF-8 become \n, \t or \xNN. With @controls,
 * control characters stay, for JSON, which escapes them itself. Returns @buf.
 */
const char *target_text__clean(const char *s, bool controls, char *buf, size_t size);
/* As JSON, whatever bytes it has; null for NULL. */
json_t *json__clean(const char *s);
size_t target_text__width(const char *s); /* in columns; @s must be clean */
/* Copy clean text, cut to @columns (at least 1). If it is cut, the last one is an ellipsis. */
const char *target_text__fit(const char *s, size_t columns, bool utf8, char *buf, size_t size);

json_t *targets__json(const struct target_view *v);
/* @width: columns, 0 for no limit. */
void targets__print(const struct target_view *v, size_t width, bool colour);

#endif
