// SPDX-License-Identifier: GPL-2.0-only
/* tables.c: writes the compiled tables to the kernel's maps. */
#include "inject/datapath/dataplane_internal.h"

#include <bpf/bpf.h>

/* A sorted table of struct compiled, and its map. Each row is a key and a value. In bytes. */
struct table {
	enum dp_map map;
	size_t v, n; /* in struct compiled */
	size_t row_size, key_size, value_size;
};

#define ROW(name) __typeof__(*((struct compiled *)NULL)->name)
#define TABLE(name, value)                                                             \
	{                                                                              \
		DP_MAP_##name, offsetof(struct compiled, name),                        \
			offsetof(struct compiled, n_##name), sizeof(ROW(name)),        \
			offsetof(ROW(name), value), sizeof(((ROW(name) *)NULL)->value) \
	}

static const struct table idents = TABLE(idents, ident), prefixes = TABLE(prefixes, ident),
			  owner_idents = TABLE(owner_idents, ident), pairs = TABLE(pairs, pair);

struct rows {
	const char *v;
	size_t n;
};

static struct rows rows_of(const struct table *t, const struct compiled *c)
{
	return (struct rows){*(const char *const *)((const char *)c + t->v),
			     *(const size_t *)((const char *)c + t->n)};
}

/* Write @n entries, with one system call if possible. */
static int write_entries(const struct table *t, int fd, const char *keys, const char *values,
			 __u32 n)
{
	__u32 done = n;
	int r = n ? bpf_map_update_batch(fd, keys, values, &done, NULL) : 0;

	/* Batches work since Linux 5.6, for LPM tries only later. */
	if (r != -EINVAL && r != -ENOTSUP && r != -524 /* ENOTSUPP */)
		return r;
	r = 0;
	for (__u32 i = 0; i < n && !r; i++)
		r = bpf_map_update_elem(fd, keys + i * t->key_size, values + i * t->value_size,
					BPF_ANY);
	return r;
}

/* Compare the keys of two rows, as bytes: the order that both tables have. */
static int compare(const struct table *t, const struct rows *a, size_t i, const struct rows *b,
		   size_t j)
{
	if (i == a->n || j == b->n)
		return (i == a->n) - (j == b->n);
	return memcmp(a->v + i * t->row_size, b->v + j * t->row_size, t->key_size);
}

/* Write the rows of @to that are new or have changed. */
static int write_rows(const struct dataplane *dp, const struct table *t,
		      const struct compiled *from, const struct compiled *to)
{
	const struct rows was = rows_of(t, from), now = rows_of(t, to);
	_cleanup_free_ char *keys = xcalloc(now.n, t->key_size);
	_cleanup_free_ char *values = xcalloc(now.n, t->value_size);
	__u32 n = 0;

	for (size_t i = 0, j = 0; j < now.n; j++) {
		const char *row = now.v + j * t->row_size;
		int order;

		while ((order = compare(t, &was, i, &now, j)) < 0)
			i++;
		if (order == 0 &&
		    !memcmp(was.v + i * t->row_size, row, t->key_size + t->value_size))
			continue;
		memcpy(keys + n * t->key_size, row, t->key_size);
		memcpy(values + n * t->value_size, row + t->key_size, t->value_size);
		n++;
	}
	return write_entries(t, dp->map[t->map], keys, values, n);
}

/* Delete the rows that are only in @from. */
static int drop_rows(const struct dataplane *dp, const struct table *t, const struct compiled *from,
		     const struct compiled *to)
{
	const struct rows was = rows_of(t, from), now = rows_of(t, to);

	for (size_t i = 0, j = 0; i < was.n; i++) {
		int order, r;

		while ((order = compare(t, &was, i, &now, j)) > 0)
			j++;
		r = order ? bpf_map_delete_elem(dp->map[t->map], was.v + i * t->row_size) : 0;
		if (r && r != -ENOENT)
			return r;
	}
	return 0;
}

/* Rules keep their numbers, so only new ones are written. */
static int write_rules(int fd, const struct compiled *was, const struct compiled *now)
{
	int r = 0;

	for (__u32 i = (__u32)was->n_rules; i < now->n_rules && !r; i++)
		r = bpf_map_update_elem(fd, &i, &now->rules[i], BPF_ANY);
	return r;
}

static int failed(struct error *err, int r, const char *what)
{
	if (r == -E2BIG || r == -ENOSPC)
		return err__set(
			err, r,
			"no room for more %s in this run: too much has changed since it began",
			what);
	return err__set(err, r, "cannot write the %s to the kernel: %m", what);
}

/* Do the programs look for prefixes of all these lengths? */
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

int tables__update(const struct dataplane *dp, const struct compiled *was,
		   const struct compiled *now, struct error *err)
{
	int r = write_rules(dp->map[DP_MAP_rules], was, now) ?: write_rows(dp, &pairs, was, now);

	if (r)
		return failed(err, r, "rules");
	/* The identities of owners come before addresses get new groups. */
	r = write_rows(dp, &owner_idents, was, now);
	if (r)
		return failed(err, r, "owners");
	r = lengths_known(dp->constants.prefix_masks, now) ? write_rows(dp, &prefixes, was, now)
							   : -E2BIG;
	r = r ?: write_rows(dp, &idents, was, now)
			 ?: drop_rows(dp, &idents, was, now) ?: drop_rows(dp, &prefixes, was, now);
	if (r)
		return failed(err, r, "addresses");
	r = drop_rows(dp, &owner_idents, was, now);
	if (r)
		return failed(err, r, "owners");
	r = drop_rows(dp, &pairs, was, now);
	return r ? failed(err, r, "rules") : 0;
}
