// SPDX-License-Identifier: GPL-2.0-only
/*
 * history_ops.c: stores each operation in 32 bytes, because a long run has millions of them. An
 * operation stores only the low half of each number that differs between neighbours. The rest is
 * its form, which many operations share. Each kind of operation and each result needs a new form
 * every 4.3 s (2^32 ns). Times are stored as differences, which are short.
 *
 * More than SPILL_MIN operations are stored in a file without a name, in the directory of the
 * record. The file is mapped into memory. The analysis reads it from the first operation to the
 * last, several times, so the parts that were read are unmapped again.
 */
#include "record/reader/history.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/order.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define HALF 0xffffffffULL
#define QUARTER 0xffffU

/* ---- the file ---- */

#define SPILL_MIN (1U << 20) /* operations: 32 MB */
#define SPARE 4		     /* use at most a quarter of the free disk space */

static size_t bytes(size_t ops)
{
	return ops * sizeof(struct packed_op);
}

/* Unmap @n operations from @first on: they stay in the file. */
static void unmap(const struct history_ops *o, size_t first, size_t n)
{
	if (first + n <= o->n)
		madvise(&o->v[first], bytes(n), MADV_DONTNEED);
}

void history_ops__unmap_before(const struct history_ops *o, size_t i)
{
	unmap(o, i - HISTORY_CHUNK, HISTORY_CHUNK);
}

/* Room for @n operations in the file; false: the disk has not enough. */
static bool reserve(int fd, size_t n)
{
	struct statvfs fs;

	return fstatvfs(fd, &fs) == 0 && fs.f_bavail * fs.f_frsize / SPARE > bytes(n) &&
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
		munmap(o->v, bytes(o->room));
	} else if (o->n) {
		memcpy(v, o->v, bytes(o->n));
		free(o->v);
	}
	o->v = v;
	o->room = n;
	o->mapped = true;
	return true;
}

static void grow_memory(struct history_ops *o, size_t n)
{
	struct packed_op *v = xreallocarray(o->mapped ? NULL : o->v, n, sizeof(*v));

	if (o->mapped) {
		memcpy(v, o->v, bytes(o->n));
		munmap(o->v, bytes(o->room));
		close(o->fd);
		o->dir = NULL;
	}
	o->v = v;
	o->room = n;
	o->mapped = false;
}

static void grow(struct history_ops *o)
{
	if (o->n < o->room)
		return;
	if (o->room >= SPILL_MIN && grow_file(o, o->room + SPILL_MIN))
		return;
	grow_memory(o, o->room ? 2 * o->room : 1024);
}

void history_ops__unshare(struct history_ops *o)
{
	struct history_ops theirs = *o;

	if (!o->mapped)
		return;
	o->v = NULL;
	o->n = 0;
	o->mapped = false;
	if (!grow_file(o, theirs.room))
		grow_memory(o, theirs.room);
	while (o->n < theirs.n) {
		history_ops__advance(o, o->n);
		history_ops__advance(&theirs, o->n);
		o->v[o->n] = theirs.v[o->n];
		o->n++;
	}
	munmap(theirs.v, bytes(theirs.room));
}

/* Return the low half of @v, and clear it in @v. */
static uint32_t take_half(int64_t *v)
{
	uint32_t low = (uint32_t)*v;

	*v = (int64_t)((uint64_t)*v & ~HALF);
	return low;
}

static uint16_t take_quarter(int *v)
{
	uint16_t low = (uint16_t)*v;

	*v = (int)((unsigned int)*v & ~QUARTER);
	return low;
}

/* ---- forms ---- */

static uint64_t hash(const struct history_op *form)
{
	uint64_t x = 0, word;

	_Static_assert(sizeof(*form) % sizeof(word) == 0, "history_op");
	for (size_t i = 0; i < sizeof(*form); i += sizeof(word)) {
		memcpy(&word, (const char *)form + i, sizeof(word));
		x = (x ^ word) * 0x9e3779b97f4a7c15ULL;
		x ^= x >> 32;
	}
	return x;
}

static uint32_t find_form(struct history_ops *o, const struct history_op *form)
{
	uint64_t key = hash(form);
	uint32_t found;

	for (size_t at = 0; (found = hash_index__find(&o->index, key, &at)) != HASH_NONE;)
		if (!memcmp(&o->forms[found], form, sizeof(*form)))
			return found;
	found = (uint32_t)o->n_forms;
	memcpy(ARRAY_ADD(o->forms, o->n_forms), form, sizeof(*form));
	hash_index__add(&o->index, key, found);
	return found;
}

/* ---- operations ---- */

static struct packed_op pack(struct history_ops *o, const struct history_op *op)
{
	struct packed_op p;
	struct history_op form;

	memcpy(&form, op, sizeof(form)); /* with its padding, which is compared too */
	form.intended_ns = history__minus(op->invoke_ns, op->intended_ns);
	form.invoke_ns = history__minus(op->return_ns, op->invoke_ns);
	if (op->service_ns != HISTORY_NONE)
		form.service_ns = history__minus(op->service_ns, form.invoke_ns);
	p.back = take_half(&form.return_ns);
	p.took = take_half(&form.invoke_ns);
	p.waited = take_half(&form.intended_ns);
	p.value = take_half(&form.value);
	p.intent = take_half(&form.request_id);
	p.more = take_half(&form.aux);
	p.client = take_quarter(&form.client);
	p.key = take_quarter(&form.key);
	p.form = find_form(o, &form);
	return p;
}

void history__add(struct history *h, const struct history_op *op)
{
	struct history_ops *o = &h->ops;
	struct packed_op p = pack(o, op);

	grow(o);
	history_ops__advance(o, o->n);
	o->v[o->n++] = p;
}

void history_ops__free(struct history_ops *o)
{
	if (o->mapped) {
		munmap(o->v, bytes(o->room));
		close(o->fd);
	} else {
		free(o->v);
	}
	free(o->forms);
	hash_index__reset(&o->index);
}

/* ---- the order ---- */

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

	if (at >= o->v && at < o->v + o->n)
		history_ops__advance(o, (size_t)(at - o->v));

	return history_op__compare(&x, &y);
}

void history_ops__sort(struct history_ops *o)
{
	/* the recorder writes an operation when it ends, so few are out of place */
	order__nearly_r(o->v, o->n, sizeof(*o->v), compare, o);
}

void history_ops__move(struct history_ops *o, size_t from, size_t to)
{
	history_ops__advance(o, to);
	o->v[to] = o->v[from];
}

void history_ops__merge(struct history_ops *o, size_t first)
{
	size_t n = o->n - first, at = o->n;
	_cleanup_free_ struct packed_op *v = xcalloc(n + 1, sizeof(*v));

	memcpy(v, &o->v[first], n * sizeof(*v));
	while (n) {
		if (o->mapped && at % HISTORY_CHUNK == 0)
			unmap(o, at, HISTORY_CHUNK);
		o->v[--at] = first && compare(&o->v[first - 1], &v[n - 1], o) > 0 ? o->v[--first]
										  : v[--n];
	}
}
