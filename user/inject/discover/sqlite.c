// SPDX-License-Identifier: GPL-2.0-only
/*
 * sqlite.c: reads all records of an SQLite database, one after the other. podman keeps its
 * containers in such a database since version 4.8. The columns of a record are not separated.
 * https://www.sqlite.org/fileformat2.html
 */
#include "inject/discover/internal.h"

#include <string.h>

enum {
	HEADER_SIZE = 100,
	TABLE_LEAF = 0x0d,
	LEAF_HEADER_SIZE = 8,
};

struct database {
	const uint8_t *v;
	size_t len;
	uint32_t page_size, usable; /* bytes of a page, and how many of them are used */
	size_t room;		    /* bytes that may still be written */
	FILE *out;
};

static uint32_t be(const uint8_t *p, int n)
{
	uint32_t x = 0;

	while (n--)
		x = x << 8 | *p++;
	return x;
}

/* A number of up to 9 bytes, of which the low 32 bits count here. Returns its length. */
static size_t varint(const uint8_t *p, const uint8_t *end, uint32_t *ret)
{
	size_t n = 0;

	*ret = 0;
	while (p + n < end && n < 9) {
		*ret = *ret << 7 | (p[n] & 0x7f);
		if (!(p[n++] & 0x80))
			break;
	}
	return n;
}

static void put(struct database *db, const uint8_t *p, size_t n)
{
	if (n > db->room)
		n = db->room;
	db->room -= n;
	fwrite(p, 1, n, db->out);
}

/* The rest of a large record is in other pages. Each begins with the number of the next one. */
static void put_record(struct database *db, const uint8_t *cell, const uint8_t *page_end)
{
	uint32_t size, row, least = (db->usable - 12) * 32 / 255 - 23, local, next;

	cell += varint(cell, page_end, &size);
	cell += varint(cell, page_end, &row);
	local = size;
	if (size > db->usable - 35) {
		local = least + (size - least) % (db->usable - 4);
		local = local > db->usable - 35 ? least : local;
	}
	if (local > (size_t)(page_end - cell))
		return;
	put(db, cell, local);
	cell += local;
	size -= local;
	next = size && page_end - cell >= 4 ? be(cell, 4) : 0;
	while (size && next && next <= db->len / db->page_size && db->room) {
		const uint8_t *page = db->v + (size_t)(next - 1) * db->page_size;
		uint32_t n = size < db->usable - 4 ? size : db->usable - 4;

		put(db, page + 4, n);
		size -= n;
		next = be(page, 4);
	}
	put(db, (const uint8_t *)"", 1);
}

static void put_page(struct database *db, size_t number)
{
	const uint8_t *page = db->v + number * db->page_size, *end = page + db->usable;
	const uint8_t *head = number ? page : page + HEADER_SIZE;
	uint32_t n;

	if (*head != TABLE_LEAF)
		return;
	n = be(head + 3, 2);
	for (uint32_t i = 0; i < n && head + LEAF_HEADER_SIZE + 2 * i + 2 <= end; i++) {
		uint32_t at = be(head + LEAF_HEADER_SIZE + 2 * i, 2);

		if (at < db->usable)
			put_record(db, page + at, end);
	}
}

int sqlite__records(const char *text, size_t len, char **ret, size_t *ret_n)
{
	struct database db = {.v = (const uint8_t *)text, .len = len, .room = 2 * len};
	_cleanup_free_ char *buf = NULL;
	size_t n = 0;

	if (len < HEADER_SIZE || memcmp(text, "SQLite format 3", 16) != 0)
		return -EINVAL;
	db.page_size = be(db.v + 16, 2);
	if (db.page_size == 1)
		db.page_size = 65536;
	db.usable = db.page_size - db.v[20];
	if (db.page_size < 512 || db.usable < 480)
		return -EINVAL;
	db.out = open_memstream(&buf, &n);
	if (!db.out)
		return -ENOMEM;
	for (size_t i = 0; i < len / db.page_size; i++)
		put_page(&db, i);
	if (fclose(db.out))
		return -ENOMEM;
	*ret = TAKE_PTR(buf);
	*ret_n = n;
	return 0;
}
