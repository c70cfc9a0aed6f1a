/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * builder.h: adds deduplicated entries to a snapshot while procfs.c and runtimes.c read the host.
 */
#ifndef CHAOS_DISCOVER_BUILDER_H
#define CHAOS_DISCOVER_BUILDER_H

#include "inject/discover/discover.h"
#include "inject/discover/mounts.h"
#include "lib/algo/intern.h"

/* For snapshot__take(), snapshot__take_pods() and snapshot__take_netns(). */
enum snapshot_scope { SNAPSHOT_OF_ALL, SNAPSHOT_OF_PODS, SNAPSHOT_OF_NETNS };

struct snapshot_builder {
	struct snapshot *s;
	int proc; /* the directory /proc */
	struct intern strings, uids;
	const char **string_v, **users; /* by ID in @strings and in @uids */
	size_t n_strings, n_users;
	/* Their IDs are the indices in the snapshot. */
	struct intern cgroups, netns, containers, pods;
	dev_t nsfs;
	struct mounts mounts;
	/* If we run in a pod, the cgroup path that precedes `kubepods`, such as "/". Else NULL. */
	const char *kubelet;
	enum snapshot_scope scope;
};

/* Store @str in the snapshot's arena. Equal strings get the same pointer. */
const char *snapshot_builder__intern(struct snapshot_builder *builder, const char *str);

/* These find an entry of the snapshot, or add it. One of @v2 and @v1 may be NULL. */
uint32_t snapshot_builder__container(struct snapshot_builder *builder, const char *id,
				     enum discover_runtime runtime);
uint32_t snapshot_builder__pod(struct snapshot_builder *builder, const char *uid);
uint32_t snapshot_builder__cgroup(struct snapshot_builder *builder, const char *v2, const char *v1);
struct discover_netns *snapshot_builder__netns(struct snapshot_builder *builder,
					       const struct netns_id *id);

/* Free the builder, but not the snapshot. */
void snapshot_builder__reset(struct snapshot_builder *builder);

/* Count something that could not be read because of the negative errno @r. */
void skipped__count(struct discover_skipped *s, int r);

#endif
