// SPDX-License-Identifier: GPL-2.0-only
/* Files that a user names may be pipes. */
#include "lib/cleanup.h"
#include "lib/file.h"

#include <fcntl.h>
#include <limits.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/wait.h>

#include <cmocka.h>

/* Write "one" and "two" to @fd. Write the second only when the first has been read. */
static void write_in_parts(int fd)
{
	int unread = 1;

	if (write(fd, "one", 3) != 3)
		_exit(1);
	while (unread)
		if (ioctl(fd, FIONREAD, &unread) < 0)
			_exit(1);
	usleep(1000); /* meanwhile the reader most likely reads again, and gets EAGAIN */
	_exit(write(fd, "two", 3) != 3);
}

static void test_pipe(void **state)
{
	_cleanup_free_ char *text = NULL;
	char path[32];
	int fd[2], status;
	size_t len;
	pid_t pid;

	(void)state;
	assert_int_equal(pipe(fd), 0);
	pid = fork();
	assert_true(pid >= 0);
	if (!pid)
		write_in_parts(fd[1]);
	close(fd[1]);
	snprintf(path, sizeof(path), "/proc/self/fd/%d", fd[0]);
	assert_int_equal(file__read(path, 6, &text, &len), 0);
	assert_string_equal(text, "onetwo");
	assert_int_equal(len, 6);
	assert_int_equal(waitpid(pid, &status, 0), pid);
	assert_int_equal(status, 0);
	close(fd[0]);
}

static void test_too_long(void **state)
{
	char *text = NULL;
	size_t len;

	(void)state;
	assert_int_equal(file__read("/proc/version", 4, &text, &len), -EFBIG);
	assert_null(text);
	assert_int_equal(file__read_at(AT_FDCWD, "/proc/version", 5, true, &text, &len), 0);
	assert_string_equal(text, "Linux");
	free(text);
}

/* NAME_MAX limits a component of the path, not the whole of it. */
static void test_replace_long_path(void **state)
{
	char dir[] = "/tmp/chaos-test-XXXXXX", path[2 * NAME_MAX];
	json_auto_t *value = json_object();

	(void)state;
	assert_non_null(mkdtemp(dir));
	snprintf(path, sizeof(path), "%s/%0*d", dir, NAME_MAX - 10, 0);
	assert_int_equal(file__replace_json(AT_FDCWD, path, 0600, value), 0);
	assert_int_equal(unlink(path), 0);
	assert_int_equal(rmdir(dir), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_pipe),
					   cmocka_unit_test(test_too_long),
					   cmocka_unit_test(test_replace_long_path)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
