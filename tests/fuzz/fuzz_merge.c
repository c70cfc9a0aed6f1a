// SPDX-License-Identifier: GPL-2.0-only
/*
 * Fuzzes the merging of several nodes' records, which are separated by 0xff bytes. They are either
 * rejected with a message, leaving no files, or merged into one record. Their order does not
 * matter, and records that are readable separately are readable when merged.
 */
#include "judge/judge.h"
#include "report/report.h"
#include "record/reader/history.h"
#include "record/merge/merge.h"
#include "fuzz.h"

#include <stdio.h>
#include <unistd.h>

#define PARTS_MAX 6
#define SEPARATOR 0xff

static char dir[] = "/tmp/fuzz_merge.XXXXXX";
static char files[PARTS_MAX][64], out[64], again[64];

static void remove_dir(void)
{
	for (size_t i = 0; i < PARTS_MAX; i++)
		unlink(files[i]);
	unlink(out);
	unlink(again);
	/* This fails if the merge left any other file behind. */
	if (rmdir(dir) < 0)
		_exit(1);
}

static void make_dir(void)
{
	MUST(mkdtemp(dir));
	for (size_t i = 0; i < PARTS_MAX; i++)
		snprintf(files[i], sizeof(files[i]), "%s/%zu", dir, i);
	snprintf(out, sizeof(out), "%s/out", dir);
	snprintf(again, sizeof(again), "%s/again", dir);
	atexit(remove_dir);
}

static void write_file(const char *name, const uint8_t *data, size_t n)
{
	FILE *f = fopen(name, "we");

	MUST(f && fwrite(data, 1, n, f) == n);
	MUST(fclose(f) == 0);
}

/* Returns true if the input is a valid record by itself. Its last line may be truncated. */
static bool readable(const uint8_t *data, size_t n)
{
	struct history *h = NULL;
	FILE *f;
	int r;

	if (!n)
		return true; /* skipped */
	f = fmemopen((void *)data, n, "r");
	MUST(f);
	r = history__read(f, "part", &h, NULL);
	fclose(f);
	history__free(h);
	return r == 0;
}

static bool same_bytes(const char *a, const char *b)
{
	FILE *f = fopen(a, "re"), *g = fopen(b, "re");
	int x, y;

	MUST(f && g);
	do {
		x = getc(f);
		y = getc(g);
	} while (x == y && x != EOF);
	fclose(f);
	fclose(g);
	return x == y;
}

static void inspect(const char *file, bool all_readable)
{
	FILE *f = fopen(file, "re");
	struct history *h = NULL;
	struct error err = {0};
	int r;

	MUST(f);
	r = history__read(f, "merged", &h, &err);
	fclose(f);
	if (r)
		fprintf(stderr, "%s\n", err.msg);
	MUST(!r || !all_readable);
	if (!r) {
		json_t *s = judge__summary(h), *lanes = s ? report__lanes(h, s) : NULL;

		MUST(lanes);
		json_decref(lanes);
		json_decref(s);
	}
	history__free(h);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct merge_input parts[PARTS_MAX], reversed[PARTS_MAX];
	struct error err = {0};
	bool all_readable = true;
	size_t n = 0;
	int r, s;

	if (!*out)
		make_dir();
	for (const uint8_t *end; n < PARTS_MAX; data = end + 1, size--) {
		end = size ? memchr(data, SEPARATOR, size) : NULL;
		end = end ? end : data + size;
		all_readable &= readable(data, (size_t)(end - data));
		write_file(files[n++], data, (size_t)(end - data));
		size -= (size_t)(end - data);
		if (!size)
			break;
	}
	for (size_t i = 0; i < n; i++)
		parts[i] = reversed[n - 1 - i] = (struct merge_input){
			files[i], NULL, RECORD_CLOCK_UNKNOWN, RECORD_CLOCK_UNKNOWN};
	r = record__merge(parts, n, NULL, out, &err);
	MUST(r == 0 || err.msg[0]);
	MUST((access(out, F_OK) == 0) == (r == 0));
	s = record__merge(reversed, n, NULL, again, NULL);
	MUST(r == s);
	if (r == 0) {
		MUST(same_bytes(out, again));
		inspect(out, all_readable);
	}
	unlink(out);
	unlink(again);
	return 0;
}
