// SPDX-License-Identifier: GPL-2.0-only
/* What a lab does before it starts anything: variables, required programs, files, logs. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "lab/files.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/str/secret.h"

static char path_1[] = "sleep 1", path_2[] = "sh -c 'exit 0'", bad_name[] = "echo ${n3.ip}",
	    bad_quote[] = "echo 'x", empty[] = "  ", gone[] = "no-such-program-1 x",
	    relative[] = "${dir}/prog x", gone_ready[] = "no-such-program-2";
static char *run_1[] = {path_1, path_2}, *run_bad_name[] = {bad_name},
	    *run_bad_quote[] = {bad_quote}, *run_empty[] = {empty}, *run_gone[] = {path_1, gone},
	    *run_relative[] = {relative};
static char no_user[] = "no-such-user-1", empty_user[] = "", root_user[] = "root";
static char n1[] = "n1", n2[] = "n2", dots[] = "..", slash[] = "a/b";

struct fixture {
	struct lab_node nodes[300];
	struct experiment e;
	struct lab_nodes *lab;
	struct error err;
	char dir[64];
};

static int set_up(void **state)
{
	struct fixture *f = calloc(1, sizeof(*f));

	f->nodes[0] = (struct lab_node){.name = n1, .run = run_1, .n_run = 2};
	f->nodes[1] = (struct lab_node){.name = n2};
	f->e = (struct experiment){.has_lab = true, .nodes = f->nodes, .n_nodes = 2};
	strcpy(f->dir, "/tmp/lab-unit-XXXXXX");
	if (!mkdtemp(f->dir) || lab_nodes__new(&f->e, f->dir, &f->lab, &f->err))
		return -1;
	*state = f;
	return 0;
}

static int tear_down(void **state)
{
	struct fixture *f = *state;

	lab_nodes__free(f->lab);
	rmdir(f->dir);
	free(f);
	return 0;
}

/* --- names ------------------------------------------------------------------------------------ */

static void expands(struct fixture *f, const char *node, const char *template, const char *expected)
{
	_cleanup_free_ char *s = lab_nodes__expand(f->lab, node, template, &f->err);

	assert_non_null(s);
	assert_string_equal(s, expected);
}

static void test_expand(void **state)
{
	struct fixture *f = *state;
	char dir[128];

	f->lab->v[0].has_ip6 = f->lab->v[1].has_ip6 = true;
	expands(f, "n1", "${ip} ${ip6} ${node}", "10.99.0.1 fd99::1 n1");
	expands(f, "n2", "${ip} ${ip6} ${node}", "10.99.0.2 fd99::2 n2");
	expands(f, "n2", "${n1.ip}:1 [${n1.ip6}] ${n2.ip}", "10.99.0.1:1 [fd99::1] 10.99.0.2");
	expands(f, "n1", "$${ip} $$", "${ip} $");
	snprintf(dir, sizeof(dir), "%s/nodes/n2/x", f->dir);
	expands(f, "n2", "${dir}/x", dir);
	assert_string_equal(lab_nodes__lookup(f->lab, "n2", "ip"), "10.99.0.2");
	assert_null(lab_nodes__lookup(f->lab, "n3", "ip"));
	assert_null(lab_nodes__find(f->lab, "n3"));
}

static void refuse(struct fixture *f, const char *node, const char *template, const char *part)
{
	f->err.msg[0] = '\0';
	assert_null(lab_nodes__expand(f->lab, node, template, &f->err));
	assert_true(f->err.code < 0);
	if (!strstr(f->err.msg, part))
		fail_msg("`%s` is not in: %s", part, f->err.msg);
}

static void test_unknown_names(void **state)
{
	struct fixture *f = *state;

	refuse(f, "n1", "${n3.ip}", "unknown `${n3.ip}`");
	refuse(f, "n1", "${n3.ip}", "did you mean `${n1.ip}`?");
	refuse(f, "n1", "${Dir}", "did you mean `${dir}`?");
	refuse(f, "n1", "${n1.dir}", "unknown `${n1.dir}`");
	refuse(f, "n1", "${n1}", "unknown `${n1}`");
	refuse(f, "n1", "${}", "");
	refuse(f, "n1", "${ip", "");
	refuse(f, "n3", "x", "no node `n3`");
	f->lab->v[0].has_ip6 = false;
	refuse(f, "n1", "${ip6}", "no IPv6");
}

/* Free the nodes, because the test is about to modify the experiment. */
static void free_nodes(struct fixture *f)
{
	lab_nodes__free(f->lab);
	f->lab = NULL;
}

static void test_bad_nodes(void **state)
{
	struct fixture *f = *state;
	struct lab_nodes *lab = NULL;

	free_nodes(f);
	f->nodes[1].name = dots;
	assert_int_equal(lab_nodes__new(&f->e, f->dir, &lab, &f->err), -EINVAL);
	f->nodes[1].name = slash;
	assert_int_equal(lab_nodes__new(&f->e, f->dir, &lab, &f->err), -EINVAL);
	assert_null(lab);
	f->nodes[1].name = n2;
	for (size_t i = 0; i < 255; i++)
		f->nodes[i] = (struct lab_node){.name = n1};
	f->e.n_nodes = 255;
	assert_int_equal(lab_nodes__new(&f->e, f->dir, &lab, &f->err), -E2BIG);
	f->e.n_nodes = 254;
	assert_int_equal(lab_nodes__new(&f->e, f->dir, &lab, &f->err), 0);
	assert_string_equal(lab->v[253].ip, "10.99.0.254");
	lab_nodes__free(lab);
	f->e.n_nodes = 2;
}

/* --- needs ------------------------------------------------------------------------------------ */

static void expect_lab_check(struct fixture *f, int code, const char *msg)
{
	f->err = (struct error){0};
	assert_int_equal(lab__check(&f->e, &f->err), code);
	assert_string_equal(f->err.msg, msg);
}

static void test_needs(void **state)
{
	static char prog[] = "no-such-program-1", package[] = "package-1", sh[] = "sh";
	static char directory[] = "/usr/lib";
	struct lab_dependency needs[] = {{sh, package}, {prog, package}};
	struct fixture *f = *state;

	free_nodes(f);
	expect_lab_check(f, 0, "");
	f->nodes[1].run = run_gone;
	f->nodes[1].n_run = 2;
	expect_lab_check(f, -ENOENT, "n2: no-such-program-1 is not in PATH");
	f->nodes[0].needs = needs;
	f->nodes[0].n_needs = 2;
	f->nodes[1].ready = (struct ready){.kind = READY_COMMAND, .command = gone_ready};
	expect_lab_check(f, -ENOENT,
			 "n1, n2: no-such-program-1 is not installed: apt-get install package-1\n"
			 "n2: no-such-program-2 is not in PATH");
	/* A missing package is reported first, because it may provide the user. */
	f->nodes[0].user = no_user;
	expect_lab_check(f, -ENOENT,
			 "n1, n2: no-such-program-1 is not installed: apt-get install package-1\n"
			 "n2: no-such-program-2 is not in PATH");
	/* With a shell, commands are not checked, but `needs` still is. */
	f->nodes[1].sh = true;
	expect_lab_check(f, -ENOENT,
			 "n1: no-such-program-1 is not installed: apt-get install package-1");
	/* A module of an interpreter is a directory. */
	f->nodes[0].user = NULL;
	needs[1].program = directory;
	expect_lab_check(f, 0, "");
}

static void test_user(void **state)
{
	struct fixture *f = *state;

	free_nodes(f);
	f->nodes[1].user = no_user;
	expect_lab_check(f, -ENOENT, "n2: no user `no-such-user-1` on this host");
	f->nodes[1].user = empty_user;
	expect_lab_check(f, -ENOENT, "n2: no user `` on this host");
	f->nodes[1].user = root_user;
	expect_lab_check(f, 0, "");
}

static void test_check_commands(void **state)
{
	_cleanup_close_ int here = open(".", O_PATH | O_CLOEXEC);
	struct fixture *f = *state;

	free_nodes(f);
	f->nodes[1].n_run = 1;
	f->nodes[1].run = run_relative;
	expect_lab_check(f, 0, "");
	f->nodes[1].run = (char *[]){(char[]){"./no-such-program x"}};
	assert_int_equal(lab__check(&f->e, &f->err), -EINVAL);
	assert_non_null(
		strstr(f->err.msg, "n2: `./no-such-program` is relative to the node's own"));
	assert_true(here >= 0 && !chdir("/etc"));
	f->nodes[1].run = (char *[]){(char[]){"sh passwd"}};
	assert_int_equal(lab__check(&f->e, &f->err), -EINVAL);
	assert_non_null(strstr(f->err.msg, "an absolute path such as /etc/passwd,"));
	f->nodes[1].files = &(struct lab_file){(char[]){"passwd"}, empty};
	f->nodes[1].n_files = 1;
	expect_lab_check(f, 0, "");
	assert_int_equal(fchdir(here), 0);
	f->nodes[1].run = run_empty;
	expect_lab_check(f, -EINVAL, "n2: run: `  `: an empty command");
	f->nodes[1].run = run_bad_quote;
	expect_lab_check(f, -EINVAL,
			 "n2: run: `echo 'x`: unterminated quote or trailing backslash");
	f->nodes[1].run = run_bad_name;
	assert_int_equal(lab__check(&f->e, &f->err), -EINVAL);
	assert_non_null(strstr(f->err.msg, "n2: run: unknown `${n3.ip}`"));
}

/* --- files ------------------------------------------------------------------------------------ */

static char name_a[] = "a.conf", name_b[] = "etc/b/c.conf", name_out[] = "../x", name_abs[] = "/x",
	    name_dots[] = "a/../../x", text_a[] = "${ip}\n", text_b[] = "${n1.ip6}";

/* The path of @name in the directory of the nodes. */
static const char *in(const struct fixture *f, const char *name)
{
	static char path[256];

	snprintf(path, sizeof(path), "%s/nodes/%s", f->dir, name);
	return path;
}

static bool exists(const struct fixture *f, const char *name)
{
	struct stat st;

	return !lstat(in(f, name), &st);
}

static void put(const struct fixture *f, const char *name)
{
	assert_int_equal(file__create(AT_FDCWD, in(f, name), "x"), 0);
}

static void put_dir(const struct fixture *f, const char *name)
{
	assert_int_equal(mkdir(in(f, name), 0700), 0);
}

static void test_files(void **state)
{
	struct lab_file files[] = {{.name = name_a, .template = text_a},
				   {.name = name_b, .template = text_b}};
	struct fixture *f = *state;
	char tail[64];

	f->nodes[1].files = files;
	f->nodes[1].n_files = 2;
	assert_int_equal(lab_files__create(f->lab, &f->err), 0);
	assert_string_equal(lab_log__tail(in(f, "n2/a.conf"), 5, "\n  ", tail, sizeof(tail)),
			    "\n  10.99.0.2");

	put(f, "n2/redis.log");
	put(f, "n2/dump.rdb");
	put_dir(f, "n2/data");
	put_dir(f, "n2/data/deep");
	put(f, "n2/data/deep/x");
	put_dir(f, "n2/logs");
	put(f, "n2/logs/y.log");
	assert_int_equal(symlink("/etc/passwd", in(f, "n2/link.log")), 0);
	lab_files__remove(f->lab, true);
	assert_true(exists(f, "n2/a.conf") && exists(f, "n2/etc/b/c.conf"));
	assert_true(exists(f, "n2/redis.log") && exists(f, "n2/logs/y.log") && exists(f, "n1"));
	assert_false(exists(f, "n2/dump.rdb") || exists(f, "n2/data") || exists(f, "n2/link.log"));

	lab_files__remove(f->lab, false);
	assert_false(exists(f, ""));
}

/* The second secret lies across the end of the first chunk, and the third behind a hole. */
static void test_files_keep_no_secret(void **state)
{
	static const off_t offsets[] = {0, (1 << 20) - 9, 1 << 24};
	static const char line[] = "a s3cret/long, s3cret%2Flong\n";
	struct fixture *f = *state;
	_cleanup_close_ int fd = -1;
	char got[sizeof(line)] = "", path[256];

	secret__register("s3cret");
	secret__register("s3cret/long");
	assert_int_equal(lab_files__create(f->lab, &f->err), 0);
	fd = open(in(f, "n2/web.1.log"), O_RDWR | O_CREAT | O_CLOEXEC, 0644);
	for (size_t i = 0; i < ARRAY_SIZE(offsets); i++)
		assert_int_equal(pwrite(fd, line, strlen(line), offsets[i]), strlen(line));
	put(f, "n2/linked.log");
	snprintf(path, sizeof(path), "%s", in(f, "n2/linked.log"));
	assert_int_equal(link(path, in(f, "other")), 0);

	lab_files__remove(f->lab, true);
	for (size_t i = 0; i < ARRAY_SIZE(offsets); i++) {
		assert_int_equal(pread(fd, got, strlen(line), offsets[i]), strlen(line));
		assert_string_equal(got, "a ***********, *************\n");
	}
	assert_true(exists(f, "n2/web.1.log"));
	assert_false(exists(f, "n2/linked.log"));
	assert_int_equal(unlink(in(f, "other")), 0);
	lab_files__remove(f->lab, false);
}

static void test_files_refused(void **state)
{
	char *names[] = {name_out, name_abs, name_dots};
	struct fixture *f = *state;

	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		struct lab_file file = {.name = names[i], .template = text_a};

		f->nodes[0].files = &file;
		f->nodes[0].n_files = 1;
		assert_int_equal(lab_files__create(f->lab, &f->err), -EINVAL);
		lab_files__remove(f->lab, false);
		assert_false(exists(f, ""));
		f->lab->v[0].created_dir = f->lab->created_dir = false;
	}
	f->nodes[0].n_files = 0;
}

static void test_files_of_others(void **state)
{
	struct fixture *f = *state;

	put_dir(f, "");
	put_dir(f, "n2");
	put(f, "n2/precious");
	assert_int_equal(lab_files__create(f->lab, &f->err), -EEXIST);
	lab_files__remove(f->lab, false);
	assert_false(exists(f, "n1"));
	assert_true(exists(f, "n2/precious"));
	f->lab->v[1].created_dir = f->lab->created_dir = true;
	lab_files__remove(f->lab, false);
}

static void test_tail(void **state)
{
	struct fixture *f = *state;
	char path[256], tail[64];
	FILE *file;

	snprintf(path, sizeof(path), "%s/log", f->dir);
	assert_string_equal(lab_log__tail(path, 5, "\n  ", tail, sizeof(tail)), "");
	file = fopen(path, "w");
	assert_non_null(file);
	fclose(file);
	assert_string_equal(lab_log__tail(path, 5, "\n  ", tail, sizeof(tail)), "");
	file = fopen(path, "w");
	for (int i = 0; i < 5000; i++)
		fprintf(file, "line %d\n", i);
	fputs("\n\n", file);
	fclose(file);
	assert_string_equal(lab_log__tail(path, 2, "\n  ", tail, sizeof(tail)),
			    "\n  line 4998\n  line 4999");
	/* A small buffer truncates the result. */
	assert_int_equal(strlen(lab_log__tail(path, 2, "\n  ", tail, 10)), 9);
	unlink(path);
}

/*
 * A server appends to its log while it is rotated: the first and the last part stay, and what is
 * lost is counted.
 */
static void test_rotate(void **state)
{
	static const struct {
		const char *text, *first, *last;
		off_t discarded;
	} steps[] = {
		{"begin and more", "begin and ", "more", 0},
		{"a second one", "begin and ", "second one", 4 + 2},
		{"the third one is long", "begin and ", "ne is long", 4 + 2 + 10 + 11},
	};
	struct fixture *f = *state;
	char path[256], first[256], last[256], tail[64];
	off_t discarded = 0;
	FILE *server;

	snprintf(path, sizeof(path), "%s/redis.log", f->dir);
	snprintf(first, sizeof(first), "%s/redis.first.log", f->dir);
	snprintf(last, sizeof(last), "%s/redis.1.log", f->dir);
	assert_int_equal(lab_log__rotate(path, 10, &discarded), -ENOENT);
	server = fopen(path, "a");
	assert_non_null(server);
	for (size_t i = 0; i < sizeof(steps) / sizeof(steps[0]); i++) {
		fputs(steps[i].text, server);
		fflush(server);
		assert_int_equal(lab_log__rotate(path, 100, &discarded), 0);
		assert_int_equal(lab_log__rotate(path, 10, &discarded), 1);
		assert_string_equal(lab_log__tail(path, 5, "", tail, sizeof(tail)), "");
		assert_string_equal(lab_log__tail(first, 5, "", tail, sizeof(tail)),
				    steps[i].first);
		assert_string_equal(lab_log__tail(last, 5, "", tail, sizeof(tail)), steps[i].last);
		assert_int_equal(discarded, steps[i].discarded);
	}
	fclose(server);
	unlink(path);
	unlink(first);
	unlink(last);
}

#define test(f) cmocka_unit_test_setup_teardown(f, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		test(test_expand),	  test(test_unknown_names),
		test(test_bad_nodes),	  test(test_user),
		test(test_needs),	  test(test_check_commands),
		test(test_files),	  test(test_tail),
		test(test_files_refused), test(test_files_of_others),
		test(test_rotate),	  test(test_files_keep_no_secret),
	};

	return cmocka_run_group_tests_name("lab", tests, NULL, NULL);
}
