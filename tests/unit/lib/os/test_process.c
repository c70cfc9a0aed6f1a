// SPDX-License-Identifier: GPL-2.0-only
/* process__fork(): each option has its effect in the child, and none in the parent. */
#include "lib/cleanup.h"
#include "lib/os/privilege.h"
#include "lib/os/process.h"

#include "unit/unit.h"

#include <fcntl.h>
#include <sched.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>

/* Runs @check in a child and returns its exit status, which is 0 if the check holds. */
static int in_child(const struct fork_options *o, bool (*check)(void))
{
	pid_t pid = process__fork(o);
	int status;

	if (!pid)
		_exit(check() ? 0 : 99);
	assert_true(pid > 0);
	assert_int_equal(waitpid(pid, &status, 0), pid);
	assert_true(WIFEXITED(status));
	return WEXITSTATUS(status);
}

static bool is_blocked(int sig)
{
	sigset_t mask;

	sigprocmask(SIG_SETMASK, NULL, &mask);
	return sigismember(&mask, sig);
}

static bool is_ignored(int sig)
{
	struct sigaction action;

	sigaction(sig, NULL, &action);
	return action.sa_handler == SIG_IGN;
}

static bool signals_are_inherited(void)
{
	return is_blocked(SIGUSR1) && !is_blocked(SIGTERM) && is_ignored(SIGUSR2);
}

static bool signals_are_reset(void)
{
	return !is_blocked(SIGUSR1) && !is_ignored(SIGUSR2);
}

static bool signals_are_blocked(void)
{
	return is_blocked(SIGTERM) && !is_ignored(SIGUSR2);
}

static void test_signals(void **state)
{
	struct fork_options o = {0};
	sigset_t mask;

	sigemptyset(&mask);
	sigaddset(&mask, SIGUSR1);
	sigprocmask(SIG_SETMASK, &mask, NULL);
	signal(SIGUSR2, SIG_IGN);
	assert_int_equal(in_child(&o, signals_are_inherited), 0);
	o.flags = FORK_RESET_SIGNALS;
	assert_int_equal(in_child(&o, signals_are_reset), 0);
	o.flags |= FORK_RAW_CLONE;
	assert_int_equal(in_child(&o, signals_are_reset), 0);
	o.flags |= FORK_BLOCK_SIGNALS;
	assert_int_equal(in_child(&o, signals_are_blocked), 0);
	assert_true(signals_are_inherited());
}

static bool has_only_kept_fds(void)
{
	char c;

	for (int fd = 3; fd < 64; fd++)
		if ((fcntl(fd, F_GETFD) >= 0) != (fd == 41 || fd == 43))
			return false;
	return read(STDIN_FILENO, &c, 1) == 0 && write(STDOUT_FILENO, "x", 1) == 1;
}

static void test_descriptors(void **state)
{
	int fds[2];
	char c = 0;

	assert_int_equal(pipe(fds), 0);
	for (int fd = 40; fd < 45; fd++)
		dup2(fds[0], fd);

	const struct fork_options o = {
		.flags = FORK_CLOSE_FDS | FORK_UNMAP_BPF,
		.stdio = FORK_STDIO(FORK_DEV_NULL, fds[1], STDERR_FILENO),
		.keep_fds = (const int[]){43, -1, 41},
		.n_keep_fds = 3,
	};

	assert_int_equal(in_child(&o, has_only_kept_fds), 0);
	assert_int_equal(read(fds[0], &c, 1), 1);
	assert_int_equal(c, 'x');
}

static bool is_daemon(void)
{
	char name[16], cwd[2];

	prctl(PR_GET_NAME, name);
	return !strcmp(name, "child") && getsid(0) == getpid() && getcwd(cwd, sizeof(cwd));
}

static bool leads_group(void)
{
	return getpgrp() == getpid() && getsid(0) != getpid();
}

static void test_identity(void **state)
{
	struct fork_options o = {.flags = FORK_NEW_SESSION | FORK_CHDIR_ROOT, .name = "child"};

	assert_int_equal(in_child(&o, is_daemon), 0);
	o.flags = FORK_NEW_PGRP;
	assert_int_equal(in_child(&o, leads_group), 0);
}

static void test_failed_setup(void **state)
{
	const struct fork_options o = {.stdio = FORK_STDIO(0, 999, 2), .failure_status = 7};

	assert_int_equal(in_child(&o, leads_group), 7);
}

static bool forks_an_orphan(void)
{
	if (!process__fork(&(struct fork_options){.death_signal = SIGKILL})) {
		sleep(20);
		_exit(99);
	}
	return true;
}

/* The parent exits at once, so it races with the child's prctl(). The child must die either way. */
static void test_death_signal(void **state)
{
	prctl(PR_SET_CHILD_SUBREAPER, 1);
	for (int i = 0; i < 20; i++) {
		int status;

		assert_int_equal(in_child(&(struct fork_options){0}, forks_an_orphan), 0);
		assert_true(wait(&status) > 0);
		assert_true(WIFSIGNALED(status) || WEXITSTATUS(status) == 1);
	}
}

static bool is_init(void)
{
	return getpid() == 1;
}

static void test_pid_namespace(void **state)
{
	const struct fork_options o = {
		.flags = FORK_RAW_CLONE, .clone_flags = CLONE_NEWPID, .death_signal = SIGKILL};

	if (privilege__missing(CAP_BIT(CAP_SYS_ADMIN)))
		skip();
	assert_int_equal(in_child(&o, is_init), 0);
}

UNIT_TESTS(cmocka_unit_test(test_signals), cmocka_unit_test(test_descriptors),
	   cmocka_unit_test(test_identity), cmocka_unit_test(test_failed_setup),
	   cmocka_unit_test(test_death_signal), cmocka_unit_test(test_pid_namespace))
