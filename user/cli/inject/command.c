// SPDX-License-Identifier: GPL-2.0-only
#include "cli/inject/command.h"

#include "cli/cli.h"
#include "lab/lab.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/os/environment.h"
#include "lib/os/privilege.h"
#include "lib/os/process.h"
#include "lib/os/wait.h"

#include <fcntl.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/prctl.h>
#include <sys/wait.h>

/* As in a shell and in timeout(1). */
enum { EXIT_CANNOT_EXECUTE = 126, EXIT_NOT_FOUND = 127, EXIT_SIGNAL = 128 };

/* ---- the command ---- */

[[noreturn]] static void command_main(char *const *argv, int gate, const sigset_t *mask,
				      pid_t parent)
{
	char go;
	int r;

	sigprocmask(SIG_SETMASK, mask, NULL);
	environ = environment__caller();
	/* Only the fault needs root. A test suite would otherwise leave files of root's. */
	r = privilege__become_sudo_user();
	if (r)
		_exit(cli__error(EXIT_CANNOT_EXECUTE, "cannot become the user who ran sudo: %s",
				 strerror(-r)));
	/* If chaos is killed the fault ends, and the command must not pass without it. */
	if (process__set_death_signal(SIGTERM, parent) ||
	    TEMP_FAILURE_RETRY(read(gate, &go, 1)) != 1)
		_exit(EXIT_RUNTIME);
	execvp(argv[0], argv);
	r = errno;
	_exit(cli__error(r == ENOENT ? EXIT_NOT_FOUND : EXIT_CANNOT_EXECUTE, "%s: %s", argv[0],
			 strerror(r)));
}

void inject_command__release(struct inject_command *c)
{
	if (c->gate < 0)
		return;
	(void)!write(c->gate, "", 1);
	c->gate = safe_close(c->gate);
}

bool inject_command__has_exited(const struct inject_command *c)
{
	return wait__for(c->pidfd, POLLIN, 0) > 0;
}

static bool is_stopped(pid_t pid)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/status", pid), *text = NULL;
	size_t n;

	return !file__read_at(AT_FDCWD, path, 4096, true, &text, &n) && strstr(text, "\nState:\tT");
}

void inject_command__await_parent(const struct inject_command *c)
{
	/* If the controller stopped itself instead, nothing would wake it when the parent is killed. */
	while (is_stopped(c->root) &&
	       wait__for(c->pidfd, POLLIN, clock__now() + 50 * NS_PER_MS) <= 0)
		;
}

/* ---- the parent of both ---- */

struct child_status {
	pid_t pid; /* 0 once it has been reaped */
	int status;
};

/* Reaps all children that have exited, which includes the orphans of the command. */
static void reap(struct child_status *command, struct child_status *controller)
{
	int status;

	for (pid_t pid; (pid = waitpid(-1, &status, WNOHANG)) > 0;)
		if (pid == command->pid)
			*command = (struct child_status){0, status};
		else if (pid == controller->pid)
			*controller = (struct child_status){0, status};
}

/* Forwards signals to the command until it has exited. Returns its status as waitpid() does. */
static int supervise(pid_t pid, struct child_status *controller, const sigset_t *signals)
{
	struct child_status command = {.pid = pid};
	siginfo_t info;

	for (reap(&command, controller); command.pid; reap(&command, controller)) {
		const int sig = sigwaitinfo(signals, &info);

		/* The terminal sends Ctrl-C to the whole process group, so the command has it. */
		if (sig > 0 && sig != SIGCHLD && (info.si_code != SI_KERNEL || sig == SIGHUP))
			kill(pid, sig);
	}
	return command.status;
}

/* A shell ends a loop or a script at Ctrl-C only if its child has died of that signal. */
static void die_of_interrupt(void)
{
	sigset_t interrupt;

	sigemptyset(&interrupt);
	sigaddset(&interrupt, SIGINT);
	signal(SIGINT, SIG_DFL);
	sigprocmask(SIG_UNBLOCK, &interrupt, NULL);
	raise(SIGINT);
}

static int wait_for_both(pid_t command, pid_t pid, const sigset_t *signals)
{
	struct child_status controller = {.pid = pid};
	const int end = supervise(command, &controller, signals);
	const int command_status =
		WIFSIGNALED(end) ? EXIT_SIGNAL + WTERMSIG(end) : WEXITSTATUS(end);
	int status = controller.status;

	if (controller.pid) {
		kill(pid, SIGTERM);
		TEMP_FAILURE_RETRY(waitpid(pid, &status, 0));
	}
	if (WIFSIGNALED(status) && (WTERMSIG(status) != SIGTERM || !command_status))
		return cli__error(EXIT_RUNTIME, "the process that injects the fault has died: %s",
				  strsignal(WTERMSIG(status)));
	status = WIFEXITED(status) ? WEXITSTATUS(status) : 0;
	/* Without the fault, the result of the command means nothing. */
	if (status == EXIT_USAGE || status == EXIT_RUNTIME)
		return status;
	if (WIFSIGNALED(end) && WTERMSIG(end) == SIGINT)
		die_of_interrupt();
	return command_status ?: status;
}

static void forwarded_signals(sigset_t *ret)
{
	static const int signals[] = {SIGINT,  SIGTERM, SIGHUP,	 SIGQUIT,
				      SIGUSR1, SIGUSR2, SIGALRM, SIGCHLD};

	sigemptyset(ret);
	for (size_t i = 0; i < ARRAY_SIZE(signals); i++)
		sigaddset(ret, signals[i]);
}

static int not_found(const char *program)
{
	if (strpbrk(program, " ="))
		return cli__error(
			EXIT_NOT_FOUND,
			"%s: command not found; it runs without a shell, so use `-- sh -c 'COMMAND'`",
			program);
	return cli__error(
		EXIT_NOT_FOUND, "%s: command not found%s", program,
		privilege__sudo_user()
			? "; sudo replaces PATH, so give its full path, or use `sudo env PATH=\"$PATH\" chaos ...`"
			: "");
}

bool inject_command__fork(char *const *argv, bool keep_stdout, struct inject_command *ret,
			  int *ret_status)
{
	const pid_t self = getpid();
	pid_t command, controller;
	sigset_t signals, mask;
	int gate[2];

	if (!strchr(argv[0], '/') && !program__is_installed(argv[0])) {
		*ret_status = not_found(argv[0]);
		return false;
	}
	/* If the caller ignores SIGCHLD, the kernel would discard both exit statuses. */
	signal(SIGCHLD, SIG_DFL);
	/* A daemon that the command starts must stay in our tree, which the fault may select. */
	prctl(PR_SET_CHILD_SUBREAPER, 1);
	forwarded_signals(&signals);
	sigprocmask(SIG_BLOCK, &signals, &mask);
	command = pipe2(gate, O_CLOEXEC) ? -errno : process__fork(&(struct fork_options){0});
	if (command < 0) {
		*ret_status = cli__error(EXIT_RUNTIME, "%s: %s", argv[0], strerror(-command));
		return false;
	}
	if (!command) {
		close(gate[1]);
		command_main(argv, gate[0], &mask, self);
	}
	close(gate[0]);
	/* In a session of its own, the fault stays on while the command handles Ctrl-C. */
	controller = process__fork(&(struct fork_options){
		.flags = FORK_NEW_SESSION | FORK_RESET_SIGNALS,
		.death_signal = SIGTERM,
		.stdio = FORK_STDIO(FORK_DEV_NULL, keep_stdout ? STDOUT_FILENO : STDERR_FILENO,
				    STDERR_FILENO),
		.failure_status = EXIT_RUNTIME,
	});
	if (!controller) {
		*ret = (struct inject_command){self, pidfd_open(command, 0), gate[1]};
		return true;
	}
	close(gate[1]);
	if (controller > 0) {
		*ret_status = wait_for_both(command, controller, &signals);
		return false;
	}
	supervise(command, &(struct child_status){0}, &signals);
	*ret_status = cli__error(EXIT_RUNTIME, "cannot start a process: %s", strerror(-controller));
	return false;
}
