// SPDX-License-Identifier: GPL-2.0-only
#include "inject/discover/builder.h"

#include "inject/discover/cgroup.h"
#include "lib/array.h"
#include "lib/cleanup.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>

const char *snapshot_builder__intern(struct snapshot_builder *builder, const char *str)
{
	uint32_t i = intern__put(&builder->strings, str, strlen(str));

	if (i == builder->n_strings)
		*ARRAY_ADD(builder->string_v, builder->n_strings) =
			arena__str(builder->s->arena, str);
	return builder->string_v[i];
}

uint32_t snapshot_builder__container(struct snapshot_builder *builder, const char *id,
				     enum discover_runtime runtime)
{
	struct snapshot *s = builder->s;
	uint32_t i = intern__put(&builder->containers, id, strlen(id));

	if (i == s->n_containers)
		*ARRAY_ADD(s->containers, s->n_containers) =
			(struct discover_container){.id = arena__str(s->arena, id),
						    .runtime = runtime,
						    .parent = DISCOVER_NONE,
						    .pod = DISCOVER_NONE};
	return i;
}

uint32_t snapshot_builder__pod(struct snapshot_builder *builder, const char *uid)
{
	struct snapshot *s = builder->s;
	uint32_t i = intern__put(&builder->pods, uid, strlen(uid));

	if (i == s->n_pods)
		*ARRAY_ADD(s->pods, s->n_pods) =
			(struct discover_pod){.uid = arena__str(s->arena, uid)};
	return i;
}

/*
 * Returns the ID of the v2 cgroup @path, or 0 if it is gone or not below the mount point. The ID is
 * in the directory's file handle; since Linux 5.5 it is also the inode number.
 */
static uint64_t cgroup_id(const struct snapshot *s, const char *path)
{
	union {
		struct file_handle h;
		char space[sizeof(struct file_handle) + 2 * sizeof(uint64_t)];
	} u = {.h.handle_bytes = 2 * sizeof(uint64_t)};
	size_t base = s->cgroup_mount ? strlen(s->cgroup_base) : 0;
	_cleanup_free_ char *full = NULL;
	struct stat st;
	uint64_t id;
	int mount;

	if (!s->cgroup_mount || strncmp(path, s->cgroup_base, base) != 0)
		return 0;
	full = xasprintf("%s%s", s->cgroup_mount, path + base);
	if (name_to_handle_at(AT_FDCWD, full, &u.h, &mount, 0) == 0 &&
	    u.h.handle_bytes == sizeof(id)) {
		memcpy(&id, u.h.f_handle, sizeof(id));
		return id;
	}
	return stat(full, &st) == 0 ? st.st_ino : 0;
}

/* Sets the unit and the pod of @c from its path, and adds the path's containers to the snapshot. */
static void classify(struct snapshot_builder *builder, const char *path, struct discover_cgroup *c)
{
	struct cgroup_info f;

	cgroup__parse_path(path, &f);
	if (builder->kubelet && !f.podman_pod &&
	    (f.kubepods != strlen(builder->kubelet) ||
	     strncmp(path, builder->kubelet, f.kubepods) != 0))
		f.pod[0] = '\0';
	c->unit = f.unit[0] ? snapshot_builder__intern(builder, f.unit) : NULL;
	c->pod = f.pod[0] ? snapshot_builder__pod(builder, f.pod) : DISCOVER_NONE;
	if (c->pod != DISCOVER_NONE)
		builder->s->pods[c->pod].podman = f.podman_pod;
	for (size_t i = 0; i < f.n_containers; i++)
		snapshot_builder__container(builder, f.containers[i].id, f.containers[i].runtime);
}

uint32_t snapshot_builder__cgroup(struct snapshot_builder *builder, const char *v2, const char *v1)
{
	struct discover_cgroup c = {.container = DISCOVER_NONE};
	/* A path contains no newline, because the kernel refuses such names. */
	_cleanup_free_ char *key = xasprintf("%s\n%s", v2 ?: "", v1 ?: "");
	uint32_t i = intern__put(&builder->cgroups, key, strlen(key));

	if (i < builder->s->n_cgroups)
		return i;
	c.path = v2 ? snapshot_builder__intern(builder, v2) : NULL;
	c.path_v1 = v1 ? snapshot_builder__intern(builder, v1) : NULL;
	c.id = v2 ? cgroup_id(builder->s, v2) : 0;
	classify(builder, cgroup__effective_path(v2, v1), &c);
	*ARRAY_ADD(builder->s->cgroups, builder->s->n_cgroups) = c;
	return i;
}

struct discover_netns *snapshot_builder__netns(struct snapshot_builder *builder,
					       const struct netns_id *id)
{
	struct snapshot *s = builder->s;
	uint32_t i = intern__put(&builder->netns, &id->ino, sizeof(id->ino));

	if (i == s->n_netns)
		*ARRAY_ADD(s->netns, s->n_netns) = (struct discover_netns){.id = *id};
	return &s->netns[i];
}

void snapshot_builder__reset(struct snapshot_builder *builder)
{
	safe_close(builder->proc);
	mounts__reset(&builder->mounts);
	intern__reset(&builder->strings);
	intern__reset(&builder->uids);
	intern__reset(&builder->cgroups);
	intern__reset(&builder->netns);
	intern__reset(&builder->containers);
	intern__reset(&builder->pods);
	free(builder->string_v);
	free(builder->users);
}

void skipped__count(struct discover_skipped *s, int r)
{
	if (r == -EACCES || r == -EPERM)
		s->denied++;
	else if (r == -ENOENT || r == -ESRCH)
		s->gone++;
	else
		s->malformed++;
}
