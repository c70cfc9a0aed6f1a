// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/run/preflight.h"

#include "lib/os/process.h"

#include <errno.h>
#include <string.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

int preflight__run(void (*parse)(const void *obj), const void *obj, struct error *err)
{
	/* Only user time counts. Elapsed time and system time grow with the load of the host. */
	static const struct itimerval limit = {.it_value.tv_sec = 1};
	const pid_t pid = process__fork(&(struct fork_options){
		.flags = FORK_RESET_SIGNALS, .name = "chaos-preflight", .death_signal = SIGKILL});
	int status = -1, sig;

	if (pid < 0)
		return err__set(err, -EAGAIN, "the agent cannot start a process to parse it: %s",
				strerror(-pid));
	if (!pid) {
		if (setitimer(ITIMER_VIRTUAL, &limit, NULL) < 0)
			_exit(1);
		parse(obj);
		_exit(0);
	}
	while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
		continue;
	sig = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
	if (sig == SIGVTALRM)
		return err__set(err, -EINVAL, PREFLIGHT_REFUSAL);
	if (sig == SIGSEGV || sig == SIGABRT)
		return err__set(err, -EINVAL,
				"spec: it crashes the parser, which is a bug of chaos");
	return status ? err__set(err, -EAGAIN, "the process that parses it was interrupted") : 0;
}
