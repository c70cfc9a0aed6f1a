// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/maps.h"

#include "inject/datapath/bpf_log.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/memory.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

static size_t pages(size_t size)
{
	const size_t page = (size_t)sysconf(_SC_PAGESIZE);

	return (size + page - 1) / page * page;
}

/* Returns the ID of the LRU hash map that the file @name in fdinfo describes, or 0. */
static uint32_t lru_map_id(int fdinfo, const char *name)
{
	_cleanup_free_ char *text = NULL;
	const char *type, *id;
	size_t len;

	if (file__read_at(fdinfo, name, 4096, false, &text, &len))
		return 0;
	type = strstr(text, "\nmap_type:");
	id = strstr(text, "\nmap_id:");
	if (!type || !id || strtol(strchr(type, ':') + 1, NULL, 10) != BPF_MAP_TYPE_LRU_HASH)
		return 0;
	return (uint32_t)strtoul(strchr(id, ':') + 1, NULL, 10);
}

/* Other types of maps are not opened, because that can leak a program array; see clear.c. */
int dp_maps__open_streams(pid_t pid)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/fdinfo", pid);
	_cleanup_closedir_ DIR *dir = opendir(path);

	for (const struct dirent *d; dir && (d = readdir(dir));) {
		const uint32_t id = lru_map_id(dirfd(dir), d->d_name);
		_cleanup_close_ int fd = id ? bpf_map_get_fd_by_id(id) : -1;
		struct bpf_map_info info = {0};
		__u32 len = sizeof(info);

		if (fd >= 0 && !bpf_obj_get_info_by_fd(fd, &info, &len) &&
		    !strcmp(info.name, "streams") && info.max_entries > 1)
			return TAKE_FD(fd);
	}
	return -ENOENT;
}

void *dp_maps__mmap(const struct dp_maps *maps, enum dp_map which, size_t size)
{
	void *p = mmap(NULL, pages(size), PROT_READ | PROT_WRITE, MAP_SHARED, maps->fd[which], 0);

	return p == MAP_FAILED ? NULL : p;
}

void dp_maps__munmap(void *p, size_t size)
{
	if (p)
		munmap(p, pages(size));
}

void dp_maps__invalidate(const struct dp_maps *maps)
{
	__atomic_add_fetch(&maps->control->epoch, 1, __ATOMIC_RELEASE);
}

void dp_maps__init(struct dp_maps *maps)
{
	*maps = (struct dp_maps){0};
	for (int i = 0; i < DP_N_MAPS; i++)
		maps->fd[i] = -1;
}

int dp_maps__mmap_control(struct dp_maps *maps, struct error *err)
{
	maps->control = dp_maps__mmap(maps, DP_MAP_control, sizeof(*maps->control));
	if (!maps->control)
		return bpf_log__error(err, -errno, "mmap the control map");
	maps->windows =
		dp_maps__mmap(maps, DP_MAP_windows, maps->n_windows * sizeof(*maps->windows));
	if (!maps->windows)
		return bpf_log__error(err, -errno, "mmap the windows map");
	return 0;
}

void dp_maps__close(struct dp_maps *maps)
{
	/* If control is not mapped, the windows are borrowed (dataplane__open_dry()). */
	if (maps->control)
		dp_maps__munmap(maps->windows, maps->n_windows * sizeof(*maps->windows));
	dp_maps__munmap(maps->control, sizeof(*maps->control));
	for (int i = 0; i < DP_N_MAPS; i++)
		safe_close(maps->fd[i]);
	dp_maps__init(maps);
}

/* --- compiled tables -------------------------------------------------------------------------- */

/*
 * Describes a sorted table in struct compiled and its map. Each entry is a key followed by a value.
 */
struct table_desc {
	enum dp_map map;
	size_t v, n; /* offsets in struct compiled */
	size_t entry_size, key_size, value_size;
};

#define ENTRY(name) typeof(*((struct compiled *)NULL)->name)
#define TABLE(name, value)                                                                 \
	{                                                                                  \
		DP_MAP_##name, offsetof(struct compiled, name),                            \
			offsetof(struct compiled, n_##name), sizeof(ENTRY(name)),          \
			offsetof(ENTRY(name), value), sizeof(((ENTRY(name) *)NULL)->value) \
	}

static const struct table_desc idents = TABLE(idents, ident), prefixes = TABLE(prefixes, ident),
			       owner_idents = TABLE(owner_idents, ident),
			       pairs = TABLE(pairs, pair);

struct table_view {
	const char *v;
	size_t n;
};

static struct table_view view_of(const struct table_desc *t, const struct compiled *c)
{
	return (struct table_view){*(const char *const *)((const char *)c + t->v),
				   *(const size_t *)((const char *)c + t->n)};
}

/* Writes @n entries, with one system call if possible. */
static int write_entries(const struct table_desc *t, int fd, const char *keys, const char *values,
			 __u32 n)
{
	__u32 done = n;
	int r = n ? bpf_map_update_batch(fd, keys, values, &done, NULL) : 0;

	/* Batch updates exist since Linux 5.6, but LPM tries got them later. */
	if (r != -EINVAL && r != -ENOTSUP && r != -524 /* ENOTSUPP */)
		return r;
	for (__u32 i = 0; i < n; i++) {
		r = bpf_map_update_elem(fd, keys + i * t->key_size, values + i * t->value_size,
					BPF_ANY);
		if (r)
			return r;
	}
	return 0;
}

/* Compares the keys of two entries bytewise, which is how both tables are sorted. */
static int compare(const struct table_desc *t, const struct table_view *a, size_t i,
		   const struct table_view *b, size_t j)
{
	if (i == a->n || j == b->n)
		return (i == a->n) - (j == b->n);
	return memcmp(a->v + i * t->entry_size, b->v + j * t->entry_size, t->key_size);
}

/* Writes the entries of @to that are new or have changed. */
static int write_changed(const struct dp_maps *maps, const struct table_desc *t,
			 const struct compiled *from, const struct compiled *to)
{
	const struct table_view old = view_of(t, from), now = view_of(t, to);
	_cleanup_free_ char *keys = xcalloc(now.n, t->key_size);
	_cleanup_free_ char *values = xcalloc(now.n, t->value_size);
	__u32 n = 0;

	for (size_t i = 0, j = 0; j < now.n; j++) {
		const char *entry = now.v + j * t->entry_size;
		int order;

		while ((order = compare(t, &old, i, &now, j)) < 0)
			i++;
		if (order == 0 &&
		    !memcmp(old.v + i * t->entry_size, entry, t->key_size + t->value_size))
			continue;
		memcpy(keys + n * t->key_size, entry, t->key_size);
		memcpy(values + n * t->value_size, entry + t->key_size, t->value_size);
		n++;
	}
	return write_entries(t, maps->fd[t->map], keys, values, n);
}

/* Deletes the entries that are only in @from. */
static int delete_removed(const struct dp_maps *maps, const struct table_desc *t,
			  const struct compiled *from, const struct compiled *to)
{
	const struct table_view old = view_of(t, from), now = view_of(t, to);

	for (size_t i = 0, j = 0; i < old.n; i++) {
		int order, r;

		while ((order = compare(t, &old, i, &now, j)) > 0)
			j++;
		r = order ? bpf_map_delete_elem(maps->fd[t->map], old.v + i * t->entry_size) : 0;
		if (r && r != -ENOENT)
			return r;
	}
	return 0;
}

/* Rules keep their numbers, so only new ones are written. */
static int write_rules(int fd, const struct compiled *old, const struct compiled *now)
{
	for (__u32 i = (__u32)old->n_rules; i < now->n_rules; i++) {
		int r = bpf_map_update_elem(fd, &i, &now->rules[i], BPF_ANY);

		if (r)
			return r;
	}
	return 0;
}

static int failed(struct error *err, int r, const char *what)
{
	if (r == -E2BIG || r == -ENOSPC)
		return err__set(
			err, r,
			"no capacity for more %s in this run: too much has changed since it started",
			what);
	return err__set(err, r, "cannot write the %s to the kernel: %m", what);
}

/* Returns whether the programs look up all prefix lengths in @now. */
static bool lengths_known(const struct chaos_prefix *masks, const struct compiled *now)
{
	for (size_t i = 0; masks[0].prefixlen && i < now->n_prefixes; i++) {
		size_t k = 0;

		while (k < CHAOS_PREFIX_LENGTHS &&
		       masks[k].prefixlen != now->prefixes[i].key.prefixlen)
			k++;
		if (k == CHAOS_PREFIX_LENGTHS)
			return false;
	}
	return true;
}

static int update_addresses(const struct dp_maps *maps, const struct compiled *old,
			    const struct compiled *now)
{
	int r;

	if (!lengths_known(maps->constants.prefix_masks, now))
		return -E2BIG;
	r = write_changed(maps, &prefixes, old, now);
	if (r)
		return r;
	r = write_changed(maps, &idents, old, now);
	if (r)
		return r;
	r = delete_removed(maps, &idents, old, now);
	if (r)
		return r;
	return delete_removed(maps, &prefixes, old, now);
}

int dp_maps__update(const struct dp_maps *maps, const struct compiled *old,
		    const struct compiled *now, struct error *err)
{
	int r = write_rules(maps->fd[DP_MAP_rules], old, now);

	if (r)
		return failed(err, r, "rules");
	r = write_changed(maps, &pairs, old, now);
	if (r)
		return failed(err, r, "rules");
	/* Owner identities must be in place before addresses move to new groups. */
	r = write_changed(maps, &owner_idents, old, now);
	if (r)
		return failed(err, r, "owners");
	r = update_addresses(maps, old, now);
	if (r)
		return failed(err, r, "addresses");
	r = delete_removed(maps, &owner_idents, old, now);
	if (r)
		return failed(err, r, "owners");
	r = delete_removed(maps, &pairs, old, now);
	return r ? failed(err, r, "rules") : 0;
}
