/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * command.h: `chaos inject FAULT... -- COMMAND...`. The process that the user started has two
 * children: the command, which waits until the fault is active, and the controller. Like
 * timeout(1), the parent only forwards signals and collects the exit status. The controller
 * therefore drops its privileges as in any run, and the command inherits nothing from it.
 */
#ifndef CHAOS_CLI_INJECT_COMMAND_H
#define CHAOS_CLI_INJECT_COMMAND_H

#include <sys/types.h>

struct inject_command {
	pid_t root; /* the parent of the command, which adopts its orphans */
	int pidfd;
	int gate; /* the command starts when a byte is written here; -1 afterwards */
};

/*
 * Creates both children. Returns true in the controller, which then has @ret and, unless
 * @keep_stdout, prints everything to stderr. In the caller it returns false once both have exited,
 * with the exit status for chaos in @ret_status.
 */
bool inject_command__fork(char *const *argv, bool keep_stdout, struct inject_command *ret,
			  int *ret_status);

/* In the controller: lets the command start. Further calls do nothing. */
void inject_command__release(struct inject_command *c);
bool inject_command__has_exited(const struct inject_command *c);
/*
 * In the controller: blocks while the parent is stopped, as by Ctrl-Z, and the command has not
 * exited. The lease of the fault then lapses as in any suspended run.
 */
void inject_command__await_parent(const struct inject_command *c);

#endif
