// SPDX-License-Identifier: GPL-2.0-only
/*
 * test_archive.c: a run directory survives the round trip through a pod's log. Files that are too
 * large are omitted, but never the summary.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "explore/runner/archive.h"
#include "lib/file.h"
#include "lib/algo/rng.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static char root[] = "/tmp/archive-XXXXXX";

static const char *in(const char *name)
{
	static char path[4][200];
	static unsigned int n;

	n = (n + 1) % 4;
	snprintf(path[n], sizeof(path[n]), "%s/%s", root, name);
	return path[n];
}

/* @size bytes that do not compress. */
static void write_noise(const char *name, size_t size)
{
	FILE *f = fopen(in(name), "we");
	struct rng rng = {.state = 1};

	assert_non_null(f);
	for (size_t i = 0; i < size / 8; i++) {
		uint64_t x = rng__next(&rng);

		assert_int_equal(fwrite(&x, sizeof(x), 1, f), 1);
	}
	assert_int_equal(fclose(f), 0);
}

static void write_text(const char *name, const char *text)
{
	assert_int_equal(file__create(AT_FDCWD, in(name), text), 0);
}

static void test_round_trip(void **state)
{
	/* The last character is truncated. */
	const struct pool_result res = {.status = 1, .message = "words \xe2\x80"};
	struct pool_result got = {0};
	struct error err = {0};
	struct stat st;
	json_t *archive;

	(void)state;
	assert_int_equal(mkdir(in("a"), 0777) | mkdir(in("a/nodes"), 0777), 0);
	write_text("a/summary.json", "{\"verdict\": \"pass\"}");
	write_noise("a/nodes/n1.log", 4000000);
	write_noise("a/events.jsonl", 4000000);
	write_text("a/empty", "");
	archive = archive__pack(&res, in("a"));
	assert_non_null(archive);
	assert_int_equal(json_array_size(json_object_get(archive, "left_out")), 1);
	if (archive__unpack(archive, in("b"), &got, &err))
		fail_msg("%s", err.msg);
	json_decref(archive);
	assert_int_equal(got.status, 1);
	assert_int_equal(strncmp(got.message, "words ", 6), 0);
	assert_string_equal(json_string_value(json_object_get(got.summary, "verdict")), "pass");
	json_decref(got.summary);
	assert_int_equal(stat(in("b/empty"), &st), 0);
	assert_int_equal(stat(in("b/events.jsonl"), &st), 0);
	assert_int_equal(st.st_size, 4000000);
	/* Directories come last. */
	assert_int_equal(stat(in("b/nodes/n1.log"), &st), -1);
}

static void test_path_traversal(void **state)
{
	static const char *const names[] = {"../x", "/x", "a/../../x", "..", "a/..", ""};
	struct error err = {0};

	(void)state;
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		struct pool_result got = {0};
		json_t *archive = json_pack("{s:i,s:{s:[i,s]}}", "status", 0, "files", names[i], 1,
					    "eJyrAAAAeQB5");
		char dir[20];

		snprintf(dir, sizeof(dir), "c%zu", i);
		if (archive__unpack(archive, in(dir), &got, &err) != -EBADMSG)
			fail_msg("`%s` was accepted", names[i]);
		json_decref(archive);
	}
	assert_int_equal(access(in("x"), F_OK), -1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_round_trip),
		cmocka_unit_test(test_path_traversal),
	};
	char command[64];
	int failed;

	if (!mkdtemp(root))
		return 2;
	failed = cmocka_run_group_tests(tests, NULL, NULL);
	snprintf(command, sizeof(command), "rm -rf %s", root);
	return system(command) ? 2 : failed;
}
