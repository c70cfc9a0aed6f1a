/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sandbox.h: limits what a process can do that reads data from others: the analysis, the report,
 * guards. Even if such data takes control of the process, it has no capabilities. It cannot start a
 * program, open a connection, trace a process, enter a namespace, or change who may read and write
 * a file (seccomp). It cannot write a file outside of the directories that it was given (Landlock,
 * from Linux 5.13 on; before 6.2 it can still empty a file).
 */
#ifndef CHAOS_SANDBOX_H
#define CHAOS_SANDBOX_H

#include <stddef.h>

/*
 * Confine this thread, and everything that it creates, for ever. It may write only in the @n
 * @directories (NULL: skipped), and remove them when they are empty. Root can still open files of
 * other users. 0 or negative errno.
 */
int sandbox__enter(const char *const directories[], size_t n);

/*
 * For a process with one thread that talks to servers: as above, but it may open connections. It
 * may start threads, but no processes. It writes no file, and reads only those of the system (/etc,
 * /usr ...). Root becomes the user "nobody", if it may. 0 or negative errno.
 */
int sandbox__enter_client(void);

#endif
