// SPDX-License-Identifier: GPL-2.0-only
#include "lib/os/privilege.h"
#include "lib/os/sandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <cmocka.h>

/* Dropping is permanent, so each case runs in its own process. Returns its exit status. */
static int in_child(int (*f)(void))
{
	int status = -1;
	pid_t pid = fork();

	if (!pid)
		_exit(f());
	assert_int_equal(waitpid(pid, &status, 0), pid);
	return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

static int drop_all(void)
{
	if (privilege__drop(0) || privilege__effective())
		return 1;
	if (prctl(PR_GET_NO_NEW_PRIVS, 0, 0, 0, 0) != 1)
		return 2;
	/* They cannot be regained. */
	return privilege__restore() || privilege__effective() ? 3 : 0;
}

static int keep_one(void)
{
	const uint64_t had = privilege__effective();

	if (privilege__drop(CAP_BIT(CAP_NET_ADMIN)))
		return 1;
	if (privilege__effective() != (had & CAP_BIT(CAP_NET_ADMIN)))
		return 2;
	if (geteuid() == 0 && (had & CAP_BIT(CAP_SETPCAP)) &&
	    prctl(PR_CAPBSET_READ, CAP_SYS_ADMIN, 0, 0, 0) != 0)
		return 3;
	return 0;
}

static int drop_temporarily(void)
{
	const uint64_t had = privilege__effective();

	if (privilege__lower(CAP_BIT(CAP_BPF)))
		return 1;
	if (privilege__effective() != (had & CAP_BIT(CAP_BPF)))
		return 2;
	return privilege__restore() || privilege__effective() != had ? 3 : 0;
}

static int drop_for_exec(void)
{
	const uint64_t had = privilege__effective();

	if (privilege__drop_for_exec(0) || privilege__effective())
		return 1;
	if (privilege__restore())
		return 2;
	/* Programs that root executes keep root's capabilities. */
	return privilege__effective() == (geteuid() == 0 ? had : 0) ? 0 : 3;
}

static int confined(void)
{
	char *const argv[] = {(char *)"/bin/true", NULL};

	if (sandbox__enter(NULL, 0) || privilege__effective() & ~CAP_BIT(CAP_DAC_OVERRIDE))
		return 1;
	execv(argv[0], argv);
	if (errno != EPERM || socket(AF_INET, SOCK_STREAM, 0) >= 0 || errno != EPERM)
		return 2;
	if (syscall(SYS_clone, CLONE_NEWUSER | SIGCHLD, 0, 0, 0, 0) >= 0 || errno != EPERM)
		return 4;
	return access("/", R_OK) ? 3 : 0;
}

static int try_create_file(const char *directory)
{
	char path[64];
	int fd;

	snprintf(path, sizeof(path), "%s/file", directory);
	fd = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0600);
	if (fd >= 0)
		close(fd);
	return fd < 0 || unlink(path) < 0 ? errno : 0;
}

/* This applies to root too, which may otherwise write everywhere. */
static int confined_to_dir(void)
{
	char directory[] = "/tmp/test_privilege.XXXXXX", other[] = "/tmp/test_privilege.XXXXXX";
	const char *const directories[] = {NULL, directory};
	bool landlock = syscall(SYS_landlock_create_ruleset, NULL, 0, 1) > 0;
	int r = 0;

	if (!mkdtemp(directory) || !mkdtemp(other) || try_create_file(other))
		return 1;
	if (sandbox__enter(directories, 2))
		r = 2;
	else if (try_create_file(directory))
		r = 3;
	else if (try_create_file(other) != (landlock ? EACCES : 0))
		r = 4;
	else if (open("/etc/passwd", O_RDONLY) < 0)
		r = 5;
	else if (!chmod(other, 0777) || !fchmodat(AT_FDCWD, other, 0777, 0) ||
		 !setxattr(other, "user.test", "", 0, 0) || errno != EPERM)
		r = 6;
	return rmdir(other) < 0 ? 7 : rmdir(directory) < 0 ? 8 : r;
}

static int init_hardens(void)
{
	privilege__init();
	return prctl(PR_GET_NO_NEW_PRIVS, 0, 0, 0, 0) == (geteuid() != 0) &&
			       prctl(PR_GET_DUMPABLE, 0, 0, 0, 0) == 0
		       ? 0
		       : 1;
}

static void test_drop(void **state)
{
	(void)state;
	assert_int_equal(in_child(drop_all), 0);
	assert_int_equal(in_child(keep_one), 0);
	assert_int_equal(in_child(drop_for_exec), 0);
	assert_int_equal(in_child(init_hardens), 0);
	assert_int_equal(in_child(confined), 0);
	assert_int_equal(in_child(confined_to_dir), 0);
}

static void test_temporary_drop(void **state)
{
	(void)state;
	assert_int_equal(in_child(drop_temporarily), 0);
}

static int sys_admin_implies_bpf(void)
{
	const uint64_t loads = CAP_BIT(CAP_BPF) | CAP_BIT(CAP_PERFMON);
	const bool admin = privilege__effective() & CAP_BIT(CAP_SYS_ADMIN);

	privilege__drop(CAP_BIT(CAP_SYS_ADMIN));
	return privilege__missing(loads | CAP_BIT(CAP_NET_ADMIN)) ==
			       (CAP_BIT(CAP_NET_ADMIN) | (admin ? 0 : loads))
		       ? 0
		       : 1;
}

static void test_missing(void **state)
{
	(void)state;
	assert_int_equal(in_child(sys_admin_implies_bpf), 0);
	assert_int_equal(privilege__missing(0), 0);
}

static void test_names(void **state)
{
	char buf[128], small[12];

	(void)state;
	assert_string_equal(privilege__names(0, buf, sizeof(buf)), "");
	assert_string_equal(
		privilege__names(CAP_BIT(CAP_BPF) | CAP_BIT(CAP_NET_ADMIN), buf, sizeof(buf)),
		"CAP_NET_ADMIN, CAP_BPF");
	assert_string_equal(privilege__names(CAP_BIT(63), buf, sizeof(buf)), "capability 63");
	assert_true(strlen(privilege__names(UINT64_MAX, small, sizeof(small))) < sizeof(small));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_drop),
		cmocka_unit_test(test_temporary_drop),
		cmocka_unit_test(test_missing),
		cmocka_unit_test(test_names),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
