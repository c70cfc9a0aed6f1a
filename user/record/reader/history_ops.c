// SPDX-License-Identifier: GPL-2.0-only
/*
 * history_ops.c: stores each operation in 32 bytes, because a long run has millions of them. An
 * operation stores only the low half of each number that differs between neighbours. The rest is
 * its template, which many operations share. Each combination of operation type and result needs a
 * new template every 4.3 s (2^32 ns). Times are stored as differences, which are small.
 *
 * Beyond SPILL_MIN operations, the array spills to a memory-mapped O_TMPFILE in the run directory.
 * The analysis makes several sequential passes over it, so chunks are unmapped once they are read.
 */
#include "record/reader/history.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/algo/stable_sort.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define LOW32 0xffffffffULL
#define LOW16 0xffffU

/* ---- the spill file ---- */

#define SPILL_MIN (1U << 20) /* operations: 32 MB */
#define DISK_FRACTION 4	     /* use at most a quarter of the free disk space */

static size_t bytes(size_t ops)
{
	return ops * sizeof(struct packed_op);
}

void history_ops__unmap(const struct history_ops *o)
{
	madvise(o->v, bytes(o->capacity), MADV_DONTNEED);
}

/* Allocate file space for @n operations. Returns false if the disk has too little. */
static bool reserve(int fd, size_t n)
{
	struct statvfs fs;

	return fstatvfs(fd, &fs) == 0 && fs.f_bavail * fs.f_frsize / DISK_FRACTION > bytes(n) &&
	       posix_fallocate(fd, 0, (off_t)bytes(n)) == 0;
}

static bool grow_file(struct history_ops *o, size_t n)
{
	void *v;

	if (!o->mapped)
		o->fd = o->dir ? open(o->dir, O_TMPFILE | O_RDWR | O_CLOEXEC, 0600) : -1;
	if (o->fd < 0)
		return false;
	v = reserve(o->fd, n) ? mmap(NULL, bytes(n), PROT_READ | PROT_WRITE, MAP_SHARED, o->fd, 0)
			      : MAP_FAILED;
	if (v == MAP_FAILED) {
		if (!o->mapped)
			close(o->fd);
		return false;
	}
	if (o->mapped) {
		munmap(o->v, bytes(o->capacity));
	} else if (o->n) {
		memcpy(v, o->v, bytes(o->n));
		free(o->v);
	}
	o->v = v;
	o->capacity = n;
	o->mapped = true;
	return true;
}

static void grow_memory(struct history_ops *o, size_t n)
{
	struct packed_op *v = xreallocarray(o->mapped ? NULL : o->v, n, sizeof(*v));

	if (o->mapped) {
		memcpy(v, o->v, bytes(o->n));
		munmap(o->v, bytes(o->capacity));
		close(o->fd);
		o->dir = NULL;
	}
	o->v = v;
	o->capacity = n;
	o->mapped = false;
}

static void grow(struct history_ops *o)
{
	if (o->n < o->capacity)
		return;
	if (o->capacity >= SPILL_MIN && grow_file(o, o->capacity + SPILL_MIN))
		return;
	grow_memory(o, o->capacity ? 2 * o->capacity : 1024);
}

void history_ops__unshare(struct history_ops *o)
{
	struct history_ops shared = *o;

	if (!o->mapped)
		return;
	o->v = NULL;
	o->n = 0;
	o->mapped = false;
	if (!grow_file(o, shared.capacity))
		grow_memory(o, shared.capacity);
	for (; o->n < shared.n; o->n++)
		*history_ops__at(o, NULL, o->n) = *history_ops__at(&shared, NULL, o->n);
	munmap(shared.v, bytes(shared.capacity));
}

/* Return the low half of @v, and clear it in @v. */
static uint32_t extract_low32(int64_t *v)
{
	uint32_t low = (uint32_t)*v;

	*v = (int64_t)((uint64_t)*v & ~LOW32);
	return low;
}

static uint16_t extract_low16(int *v)
{
	uint16_t low = (uint16_t)*v;

	*v = (int)((unsigned int)*v & ~LOW16);
	return low;
}

/* ---- templates ---- */

static uint64_t hash(const struct history_op *template)
{
	uint64_t x = 0, word;

	static_assert(sizeof(*template) % sizeof(word) == 0, "history_op");
	for (size_t i = 0; i < sizeof(*template); i += sizeof(word)) {
		memcpy(&word, (const char *)template + i, sizeof(word));
		x = (x ^ word) * 0x9e3779b97f4a7c15ULL;
		x ^= x >> 32;
	}
	return x;
}

static uint32_t find_template(struct history_ops *o, const struct history_op *template)
{
	uint64_t key = hash(template);
	uint32_t found;

	for (size_t at = 0; (found = hash_index__find(&o->index, key, &at)) != HASH_NONE;)
		if (!memcmp(&o->templates[found], template, sizeof(*template)))
			return found;
	found = (uint32_t)o->n_templates;
	memcpy(ARRAY_ADD(o->templates, o->n_templates), template, sizeof(*template));
	hash_index__add(&o->index, key, found);
	return found;
}

/* ---- operations ---- */

static struct packed_op pack(struct history_ops *o, const struct history_op *op)
{
	struct packed_op p;
	struct history_op template;

	memcpy(&template, op, sizeof(template)); /* with its padding, which is compared too */
	template.scheduled_ns = history__minus(op->invoke_ns, op->scheduled_ns);
	template.invoke_ns = history__minus(op->return_ns, op->invoke_ns);
	if (op->attempt_ns != HISTORY_NONE)
		template.attempt_ns = history__minus(op->attempt_ns, template.invoke_ns);
	p.return_ns = extract_low32(&template.return_ns);
	p.duration_ns = extract_low32(&template.invoke_ns);
	p.wait_ns = extract_low32(&template.scheduled_ns);
	p.value = extract_low32(&template.value);
	p.request_id = extract_low32(&template.request_id);
	p.aux = extract_low32(&template.aux);
	p.client = extract_low16(&template.client);
	p.key = extract_low16(&template.key);
	p.template = find_template(o, &template);
	return p;
}

void history__add(struct history *h, const struct history_op *op)
{
	struct history_ops *o = &h->ops;
	struct packed_op p = pack(o, op);

	grow(o);
	*history_ops__at(o, NULL, o->n++) = p;
}

void history_ops__free(struct history_ops *o)
{
	if (o->mapped) {
		munmap(o->v, bytes(o->capacity));
		close(o->fd);
	} else {
		free(o->v);
	}
	free(o->templates);
	hash_index__reset(&o->index);
}

/* ---- sorting ---- */

int history_op__compare(const void *a, const void *b)
{
	const struct history_op *x = a, *y = b;

	return COMPARE_4(return_ns, invoke_ns, client, value);
}

static int compare(const void *a, const void *b, void *ops)
{
	const struct history_ops *o = ops;
	struct history_op x = history__unpack(o, a), y = history__unpack(o, b);
	const struct packed_op *at = b;

	/* Sorting is a pass too, which must unmap what it has read. */
	if (at >= o->v && at < o->v + o->n)
		history_ops__at(o, NULL, (size_t)(at - o->v));

	return history_op__compare(&x, &y);
}

void history_ops__sort(struct history_ops *o)
{
	/* The recorder writes an operation when it completes, so few are out of order. */
	stable_sort_r(o->v, o->n, sizeof(*o->v), compare, o);
}

void history_ops__move(struct history_ops *o, size_t from, size_t to)
{
	*history_ops__at(o, NULL, to) = o->v[from];
}

void history_ops__merge(struct history_ops *o, size_t first)
{
	size_t n = o->n - first, at = o->n;
	_cleanup_free_ struct packed_op *v = xcalloc(n + 1, sizeof(*v));

	memcpy(v, &o->v[first], n * sizeof(*v));
	while (n)
		*history_ops__at(o, NULL, --at) =
			first && compare(&o->v[first - 1], &v[n - 1], o) > 0 ? o->v[--first]
									     : v[--n];
}
