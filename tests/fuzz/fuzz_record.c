// SPDX-License-Identifier: GPL-2.0-only
/*
 * Fuzzes a node's record as it comes from the API server: as one chunk, as two, and as raw base64.
 * Files are written only below the record's directory, and are removed if the record is broken.
 * Also fuzzes the log of a `chaos explore` pod, whose first line is a file name.
 */
#include "../unit/k8s/results/unpack.h"
#include "explore/runner/archive.h"
#include "fuzz_budget.h"
#include "lib/str/base64.h"
#include "fuzz.h"

#include <dirent.h>
#include <errno.h>
#include <ftw.h>
#include <stdio.h>
#include <unistd.h>
#include <zlib.h>

static char dir[] = "/tmp/fuzz_record.XXXXXX";

static int remove_one(const char *path, const struct stat *st, int type, struct FTW *ftw)
{
	(void)st;
	(void)type;
	return ftw->level ? remove(path) : 0;
}

static void remove_all(void)
{
	MUST(nftw(dir, remove_one, 16, FTW_DEPTH | FTW_PHYS) == 0);
}

static void remove_dir(void)
{
	remove_all();
	rmdir(dir);
}

static size_t entries(void)
{
	DIR *d = opendir(dir);
	size_t n = 0;

	MUST(d);
	while (readdir(d))
		n++;
	closedir(d);
	return n - 2;
}

static int unpack(json_t *chunks)
{
	struct error err = {0};
	int r = unpack_all(chunks, dir, "node", &err);

	MUST(r == 0 || err.msg[0]);
	MUST(entries() == (r == 0));
	remove_all();
	json_decref(chunks);
	return r;
}

static json_t *encoded(const uint8_t *data, size_t n)
{
	char *text = malloc(BASE64_SIZE(n));
	json_t *s;

	MUST(text);
	s = json_string(base64__encode(text, data, n));
	free(text);
	return s;
}

static void unpack_archive(json_t *archive)
{
	struct pool_result res = {0};
	struct error err = {0};
	char run[sizeof(dir) + 8];
	int r;

	snprintf(run, sizeof(run), "%s/run", dir);
	r = archive__unpack(archive, run, &res, &err);
	MUST(r == 0 || err.msg[0]);
	MUST(entries() <= 1);
	json_decref(res.summary);
	json_decref(archive);
	remove_all();
}

/* A file whose name is the first line of @data. */
static void try_archive(const uint8_t *data, size_t size)
{
	const uint8_t *end = memchr(data, '\n', size);
	size_t name = end ? (size_t)(end - data) : size, len = end ? size - name - 1 : 0;
	uLongf n = compressBound(len);
	uint8_t *packed = malloc(n);

	MUST(packed && compress(packed, &n, data + size - len, len) == Z_OK);
	unpack_archive(
		json_pack("{s:i, s:o}", "status", 0, "files",
			  json_pack("{s%:[i, o]}", data, name, (int)len, encoded(packed, n))));
	free(packed);
	unpack_archive(json_loadb((const char *)data, size, 0, NULL));
}

static void try_record(const uint8_t *data, size_t size)
{
	static bool made;
	int one, two;

	if (!made) {
		MUST(mkdtemp(dir));
		atexit(remove_dir);
		made = true;
	}
	try_archive(data, size);
	unpack(json_pack("[o]", json_stringn_nocheck((const char *)data, size)));
	if (size < 2)
		return;
	one = unpack(json_pack("[o]", encoded(data, size)));
	two = unpack(json_pack("[o, o]", encoded(data, size / 2),
			       encoded(data + size / 2, size - size / 2)));
	/* The split point affects only which of two errors is found first. */
	MUST(!one == !two);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	/* The size of a chunk. */
	static const struct fuzz_budget budget = {
		.input_max = 700 << 10, .heap_mib = 16, .cpu_ms = 5000};

	return fuzz__within(&budget, try_record, data, size);
}
