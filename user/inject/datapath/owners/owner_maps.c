// SPDX-License-Identifier: GPL-2.0-only
/* owner_maps.c: the BPF programs update processes[] concurrently with everything here. */
#include "inject/datapath/owners/owner_maps.h"
#include "lib/compare.h"

#include "lib/cleanup.h"

#include <bpf/bpf.h>
#include <signal.h>
#include <string.h>

void map_snapshot__reset(struct map_snapshot *snapshot)
{
	free(snapshot->keys);
	free(snapshot->values);
	*snapshot = (struct map_snapshot){0};
}

/* Reads in batches, because iterating by key restarts when the current key is deleted. */
int map_snapshot__read(int map_fd, struct map_snapshot *ret)
{
	_cleanup_(map_snapshot__reset) struct map_snapshot snapshot = {0};
	struct bpf_map_info info = {0};
	uint32_t len = sizeof(info), capacity, batch = 0, n;
	void *from = NULL;
	int r = bpf_obj_get_info_by_fd(map_fd, &info, &len);

	*ret = snapshot;
	if (r)
		return r;
	snapshot.capacity = info.max_entries;
	/* During the iteration, new entries may replace ones that have already been read. */
	capacity = info.max_entries + info.max_entries / 8 + 64;
	snapshot.keys = xcalloc(capacity, info.key_size);
	snapshot.values = xcalloc(capacity, info.value_size);
	do {
		n = capacity - snapshot.n;
		r = bpf_map_lookup_batch(
			map_fd, from, &batch,
			(char *)snapshot.keys + (size_t)snapshot.n * info.key_size,
			(char *)snapshot.values + (size_t)snapshot.n * info.value_size, &n, NULL);
		if (!r || r == -ENOENT)
			snapshot.n += n;
		from = &batch;
	} while (!r && snapshot.n < capacity);
	if (r && r != -ENOENT)
		return r;
	*ret = snapshot;
	snapshot = (struct map_snapshot){0};
	return 0;
}

int owner_maps__clear(int map_fd)
{
	_cleanup_(map_snapshot__reset) struct map_snapshot snapshot = {0};
	int r = map_snapshot__read(map_fd, &snapshot);

	return r || !snapshot.n ? r
				: bpf_map_delete_batch(map_fd, snapshot.keys, &snapshot.n, NULL);
}

/* Records the first failure. */
static void record_error(int *r, int error)
{
	if (!*r)
		*r = error;
}

/* Reads the map's entries. Fails if its capacity is less than @n. */
static int read_and_check_capacity(int map_fd, const char *what, size_t n, struct map_snapshot *ret,
				   struct error *err)
{
	int r = map_snapshot__read(map_fd, ret);

	if (r)
		return err__set(err, r, "cannot read the %s map: %m", what);
	if (n > ret->capacity)
		return err__set(
			err, -E2BIG,
			"%zu %s are selected; no more than %u can be tracked: select fewer, or their addresses",
			n, what, ret->capacity);
	return 0;
}

/* --- processes -------------------------------------------------------------------------------- */

ORDER_BY(by_pid, struct owner_process, pid);

static bool is_owner(uint32_t owner)
{
	return owner != CHAOS_OWNER_NONE && owner <= CHAOS_OWNERS_MAX;
}

static int check_processes(const struct owner_process *v, size_t n, struct error *err)
{
	for (size_t i = 0; i < n; i++) {
		if (v[i].pid <= 0 || !is_owner(v[i].owner) ||
		    v[i].inherited_owner > CHAOS_OWNERS_MAX)
			return err__set(err, -EINVAL,
					"process %d cannot have owner %u, inherited owner %u",
					v[i].pid, v[i].owner, v[i].inherited_owner);
		if (i && v[i - 1].pid == v[i].pid)
			return err__set(err, -EINVAL, "process %d has two owners", v[i].pid);
	}
	return 0;
}

static int put_process(int fd, const struct owner_process *p, uint64_t flags)
{
	struct chaos_process entry = {.owner = p->owner, .inherited_owner = p->inherited_owner};
	uint32_t key = (uint32_t)p->pid;

	return bpf_map_update_elem(fd, &key, &entry, flags);
}

/*
 * Removes the owner of a process. If it is still running, its entry gets owner 0, which its sockets
 * then pick up. If it has exited, the entry is deleted and its sockets keep their owner.
 */
static int clear_process_owner(int fd, const struct owner_process *p, uint32_t old_owner)
{
	uint32_t key = (uint32_t)p->pid;

	if (kill(p->pid, 0) < 0 && errno == ESRCH)
		return bpf_map_delete_elem(fd, &key);
	return old_owner == CHAOS_OWNER_NONE ? 0 : put_process(fd, p, BPF_EXIST);
}

/* Deletes or updates the existing entries. Sets @present for each element of @v that has one. */
static int change_processes(int fd, const struct map_snapshot *snapshot,
			    const struct owner_process *v, size_t n, uint64_t as_of_ns,
			    bool *present)
{
	const struct chaos_process *entry = snapshot->values;
	const uint32_t *key = snapshot->keys;
	int r = 0, error;

	for (uint32_t i = 0; i < snapshot->n; i++, entry++, key++) {
		const struct owner_process want = {.pid = (pid_t)*key}, *p;

		p = n ? bsearch(&want, v, n, sizeof(*v), by_pid) : NULL;
		if (p)
			present[p - v] = true;
		/*
		 * It may have started after user space listed the processes, possibly with a reused
		 * PID.
		 */
		if (entry->fork_ns > as_of_ns || entry->inherited_owner == CHAOS_PROCESS_EXITED)
			continue;
		if (!p)
			error = clear_process_owner(fd, &want, entry->owner);
		else if (entry->owner != p->owner || entry->inherited_owner != p->inherited_owner)
			error = put_process(fd, p, BPF_EXIST);
		else
			continue;
		/* The process may have just exited. */
		if (error != -ENOENT)
			record_error(&r, error);
	}
	return r;
}

int owner_maps__delete_exited(int map_fd, uint64_t before_ns)
{
	_cleanup_(map_snapshot__reset) struct map_snapshot snapshot = {0};
	const struct chaos_process *entry;
	const uint32_t *key;
	int r = map_snapshot__read(map_fd, &snapshot);

	entry = snapshot.values;
	key = snapshot.keys;
	for (uint32_t i = 0; i < snapshot.n; i++, entry++, key++) {
		/* Include entries with owner 0 whose process has exited unnoticed. */
		bool ended = entry->inherited_owner == CHAOS_PROCESS_EXITED ||
			     (!entry->owner && kill((pid_t)*key, 0) < 0 && errno == ESRCH);
		int error =
			ended && entry->fork_ns < before_ns ? bpf_map_delete_elem(map_fd, key) : 0;

		if (error != -ENOENT)
			record_error(&r, error);
	}
	return r;
}

int owner_maps__set_processes(int map_fd, const struct owner_process *v, size_t n,
			      uint64_t as_of_ns, struct error *err)
{
	_cleanup_(map_snapshot__reset) struct map_snapshot snapshot = {0};
	_cleanup_free_ struct owner_process *sorted = xcalloc(n + 1, sizeof(*sorted));
	_cleanup_free_ bool *present = xcalloc(n + 1, sizeof(*present));
	int r;

	if (n)
		memcpy(sorted, v, n * sizeof(*v));
	qsort(sorted, n, sizeof(*sorted), by_pid);
	r = check_processes(sorted, n, err);
	if (r)
		return r;
	r = read_and_check_capacity(map_fd, "processes", n, &snapshot, err);
	if (r)
		return r;
	r = change_processes(map_fd, &snapshot, sorted, n, as_of_ns, present);
	for (size_t i = 0; i < n; i++) {
		int error = present[i] ? 0 : put_process(map_fd, &sorted[i], BPF_NOEXIST);

		/* The process has just started, and the programs have added its entry first. */
		if (error != -EEXIST)
			record_error(&r, error);
	}
	if (r == -E2BIG)
		return err__set(
			err, r,
			"%zu processes are selected, and others have started since: no more than %u can be tracked",
			n, snapshot.capacity);
	return r ? err__set(err, r, "cannot write the processes map: %m") : 0;
}

/* --- cgroups ---------------------------------------------------------------------------------- */

ORDER_BY(by_id, struct owner_cgroup, id);

static int check_cgroups(const struct owner_cgroup *v, size_t n, struct error *err)
{
	for (size_t i = 0; i < n; i++)
		if (!is_owner(v[i].owner) || (i && v[i - 1].id == v[i].id))
			return err__set(err, -EINVAL, "cgroup %llu cannot have owner %u",
					(unsigned long long)v[i].id, v[i].owner);
	return 0;
}

/* Only user space writes cgroups[]. */
int owner_maps__set_cgroups(int map_fd, const struct owner_cgroup *v, size_t n, struct error *err)
{
	_cleanup_(map_snapshot__reset) struct map_snapshot snapshot = {0};
	_cleanup_free_ struct owner_cgroup *sorted = xcalloc(n + 1, sizeof(*sorted));
	const uint64_t *key;
	int r;

	if (n)
		memcpy(sorted, v, n * sizeof(*v));
	qsort(sorted, n, sizeof(*sorted), by_id);
	r = check_cgroups(sorted, n, err);
	if (r)
		return r;
	r = read_and_check_capacity(map_fd, "cgroups", n, &snapshot, err);
	if (r)
		return r;
	key = snapshot.keys;
	for (uint32_t i = 0; i < snapshot.n; i++) {
		const struct owner_cgroup want = {.id = key[i]};

		if (!n || !bsearch(&want, sorted, n, sizeof(*sorted), by_id))
			record_error(&r, bpf_map_delete_elem(map_fd, &key[i]));
	}
	for (size_t i = 0; i < n; i++)
		record_error(&r,
			     bpf_map_update_elem(map_fd, &sorted[i].id, &sorted[i].owner, BPF_ANY));
	return r ? err__set(err, r, "cannot write the cgroups map: %m") : 0;
}
