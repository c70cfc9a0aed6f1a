/* SPDX-License-Identifier: GPL-2.0-only */
/* program.h: runs a program with pipes to its stdin and from its stdout and stderr. */
#ifndef CHAOS_SYSTEMS_PROGRAM_H
#define CHAOS_SYSTEMS_PROGRAM_H

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

struct program {
	pid_t pid; /* 0 = none; leader of a process group of its own */
	int pidfd;
	/* For sock__send() and sock__recv(). */
	int in;		   /* write end of its stdin; -1 = it reads /dev/null */
	int out;	   /* read end of its stdout */
	int err;	   /* read end of its stderr, with PROGRAM_STDERR_PIPE; else -1 */
	int death_pipe[2]; /* closing either end of this pipe kills the process group */
};

#define PROGRAM_NONE \
	((struct program){.pidfd = -1, .in = -1, .out = -1, .err = -1, .death_pipe = {-1, -1}})

/*
 * Run @argv (looked up in PATH) in the namespaces of the calling thread. The program is killed when
 * that thread dies, and its process group when the calling process does. Returns 0, or a negative
 * errno if it could not be executed. Its stdout is always a pipe. @pipes: also make a pipe for its
 * stdin, and send its stderr into the pipe of stdout, or into a pipe of its own.
 */
enum { PROGRAM_STDIN = 1, PROGRAM_STDERR = 2, PROGRAM_STDERR_PIPE = 4 };
int program__start(char *const *argv, unsigned int pipes, struct program *ret);
/*
 * The same for an interactive program: it inherits our stderr and process group, so it receives the
 * terminal's signals. @env is its whole environment.
 */
int program__start_foreground(char *const *argv, char **env, struct program *ret);
/*
 * Kill the program's process group, reap it, and reset @p to PROGRAM_NONE. Returns the wait status,
 * or 0 if there was no program.
 */
int program__kill(struct program *p);

/* Return for how long the threads of the program and of its descendants have waited for a CPU, in all. */
int64_t program__run_delay(const struct program *p);

/*
 * Read the program's output until it exits, keeping up to @size - 1 bytes and a NUL and discarding
 * the rest. Returns 0, or -ETIMEDOUT if it is still running at the deadline.
 */
int program__collect(const struct program *p, int64_t deadline_ns, char *buf, size_t size,
		     size_t *ret_len);

#endif
