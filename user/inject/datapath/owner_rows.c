// SPDX-License-Identifier: GPL-2.0-only
/* owner_rows.c: writes processes[] and cgroups[]. Programs write processes[] meanwhile. */
#include "inject/datapath/owners_internal.h"
#include "lib/compare.h"

#include "lib/cleanup.h"

#include <bpf/bpf.h>
#include <signal.h>
#include <stdbool.h>
#include <string.h>

void owner_rows__reset(struct owner_rows *rows)
{
	free(rows->keys);
	free(rows->values);
	*rows = (struct owner_rows){0};
}

/* It reads in batches: a walk from key to key starts again when its current key is deleted. */
int owner_rows__read(int map_fd, struct owner_rows *ret)
{
	_cleanup_(owner_rows__reset) struct owner_rows rows = {0};
	struct bpf_map_info info = {0};
	uint32_t len = sizeof(info), room, batch = 0, n;
	void *from = NULL;
	int r = bpf_obj_get_info_by_fd(map_fd, &info, &len);

	*ret = rows;
	if (r)
		return r;
	rows.room = info.max_entries;
	/* Rows may be added during the walk, in place of rows that it has read. */
	room = info.max_entries + info.max_entries / 8 + 64;
	rows.keys = xcalloc(room, info.key_size);
	rows.values = xcalloc(room, info.value_size);
	do {
		n = room - rows.n;
		r = bpf_map_lookup_batch(
			map_fd, from, &batch, (char *)rows.keys + (size_t)rows.n * info.key_size,
			(char *)rows.values + (size_t)rows.n * info.value_size, &n, NULL);
		if (!r || r == -ENOENT)
			rows.n += n;
		from = &batch;
	} while (!r && rows.n < room);
	if (r && r != -ENOENT)
		return r;
	*ret = rows;
	rows = (struct owner_rows){0};
	return 0;
}

int owner_rows__clear(int map_fd)
{
	_cleanup_(owner_rows__reset) struct owner_rows rows = {0};
	int r = owner_rows__read(map_fd, &rows);

	return r || !rows.n ? r : bpf_map_delete_batch(map_fd, rows.keys, &rows.n, NULL);
}

/* Keeps the first failure. */
static void note(int *r, int failed)
{
	if (!*r)
		*r = failed;
}

/* The rows of the map, if it has room for @n. */
static int read_for(int map_fd, const char *what, size_t n, struct owner_rows *ret,
		    struct error *err)
{
	int r = owner_rows__read(map_fd, ret);

	if (r)
		return err__set(err, r, "cannot read the table of %s: %m", what);
	if (n > ret->room)
		return err__set(
			err, -E2BIG,
			"%zu %s are selected; no more than %u can be told apart: select fewer, or their addresses",
			n, what, ret->room);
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
	struct chaos_process row = {.owner = p->owner, .inherited_owner = p->inherited_owner};
	uint32_t key = (uint32_t)p->pid;

	return bpf_map_update_elem(fd, &key, &row, flags);
}

/*
 * The process has no owner any more. If it still runs, its row gets owner 0, which its sockets then
 * read. If it has ended, the row is deleted, and its sockets keep their owner.
 */
static int leave_process(int fd, const struct owner_process *p, uint32_t had)
{
	uint32_t key = (uint32_t)p->pid;

	if (kill(p->pid, 0) < 0 && errno == ESRCH)
		return bpf_map_delete_elem(fd, &key);
	return had == CHAOS_OWNER_NONE ? 0 : put_process(fd, p, BPF_EXIST);
}

/* Rows that exist: delete or change them, and mark them in @there. */
static int change_processes(int fd, const struct owner_rows *rows, const struct owner_process *v,
			    size_t n, uint64_t as_of_ns, bool *there)
{
	const struct chaos_process *row = rows->values;
	const uint32_t *key = rows->keys;
	int r = 0, failed;

	for (uint32_t i = 0; i < rows->n; i++, row++, key++) {
		const struct owner_process want = {.pid = (pid_t)*key}, *p;

		p = n ? bsearch(&want, v, n, sizeof(*v), by_pid) : NULL;
		if (p)
			there[p - v] = true;
		/* It started after user space had looked, perhaps with an earlier one's pid. */
		if (row->born_ns > as_of_ns || row->inherited_owner == CHAOS_PROCESS_ENDED)
			continue;
		if (!p)
			failed = leave_process(fd, &want, row->owner);
		else if (row->owner != p->owner || row->inherited_owner != p->inherited_owner)
			failed = put_process(fd, p, BPF_EXIST);
		else
			continue;
		/* It has just ended. */
		if (failed != -ENOENT)
			note(&r, failed);
	}
	return r;
}

int owner_rows__forget_ended(int map_fd, uint64_t before_ns)
{
	_cleanup_(owner_rows__reset) struct owner_rows rows = {0};
	const struct chaos_process *row;
	const uint32_t *key;
	int r = owner_rows__read(map_fd, &rows);

	row = rows.values;
	key = rows.keys;
	for (uint32_t i = 0; i < rows.n; i++, row++, key++) {
		/* Also rows with owner 0 whose process has ended unnoticed. */
		bool ended = row->inherited_owner == CHAOS_PROCESS_ENDED ||
			     (!row->owner && kill((pid_t)*key, 0) < 0 && errno == ESRCH);
		int failed =
			ended && row->born_ns < before_ns ? bpf_map_delete_elem(map_fd, key) : 0;

		if (failed != -ENOENT)
			note(&r, failed);
	}
	return r;
}

int owner_rows__set_processes(int map_fd, const struct owner_process *v, size_t n,
			      uint64_t as_of_ns, struct error *err)
{
	_cleanup_(owner_rows__reset) struct owner_rows rows = {0};
	_cleanup_free_ struct owner_process *sorted = xcalloc(n + 1, sizeof(*sorted));
	_cleanup_free_ bool *there = xcalloc(n + 1, sizeof(*there));
	int r;

	if (n)
		memcpy(sorted, v, n * sizeof(*v));
	qsort(sorted, n, sizeof(*sorted), by_pid);
	r = check_processes(sorted, n, err) ?: read_for(map_fd, "processes", n, &rows, err);
	if (r)
		return r;
	r = change_processes(map_fd, &rows, sorted, n, as_of_ns, there);
	for (size_t i = 0; i < n; i++) {
		int failed = there[i] ? 0 : put_process(map_fd, &sorted[i], BPF_NOEXIST);

		/* The process has just started, so user space has not seen it. */
		if (failed != -EEXIST)
			note(&r, failed);
	}
	if (r == -E2BIG)
		return err__set(
			err, r,
			"%zu processes are selected, and others have begun since: no more than %u can be told apart",
			n, rows.room);
	return r ? err__set(err, r, "cannot write the table of processes: %m") : 0;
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
int owner_rows__set_cgroups(int map_fd, const struct owner_cgroup *v, size_t n, struct error *err)
{
	_cleanup_(owner_rows__reset) struct owner_rows rows = {0};
	_cleanup_free_ struct owner_cgroup *sorted = xcalloc(n + 1, sizeof(*sorted));
	const uint64_t *key;
	int r;

	if (n)
		memcpy(sorted, v, n * sizeof(*v));
	qsort(sorted, n, sizeof(*sorted), by_id);
	r = check_cgroups(sorted, n, err) ?: read_for(map_fd, "cgroups", n, &rows, err);
	if (r)
		return r;
	key = rows.keys;
	for (uint32_t i = 0; i < rows.n; i++) {
		const struct owner_cgroup want = {.id = key[i]};

		if (!n || !bsearch(&want, sorted, n, sizeof(*sorted), by_id))
			note(&r, bpf_map_delete_elem(map_fd, &key[i]));
	}
	for (size_t i = 0; i < n; i++)
		note(&r, bpf_map_update_elem(map_fd, &sorted[i].id, &sorted[i].owner, BPF_ANY));
	return r ? err__set(err, r, "cannot write the table of cgroups: %m") : 0;
}
