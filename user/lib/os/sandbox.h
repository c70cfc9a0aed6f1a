/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sandbox.h: limits the damage if untrusted input takes control of the process that parses it.
 * Each sandbox drops capabilities, allows only a list of system calls (seccomp), and restricts file
 * access (Landlock, since Linux 5.13). No sandbox allows executing a program, tracing another
 * process, entering a namespace, BPF, creating a link, or changing a file's mode, owner or
 * attributes. Only that of the agent allows a signal to another process.
 *
 * A sandbox applies to the calling thread and everything that it creates, and cannot be left. The
 * functions return 0 or a negative errno. chaos/docs/security.md describes the threat model.
 */
#ifndef CHAOS_SANDBOX_H
#define CHAOS_SANDBOX_H

#include <stddef.h>

/*
 * For the analysis, guards and reports. The process may fork, but cannot create a socket or send
 * to an address. It may write only below the @n @directories (NULL entries are skipped), and remove
 * them once they are empty. Before Linux 6.2, Landlock does not prevent truncating other files.
 * Root keeps CAP_DAC_OVERRIDE, because the directories may belong to another user.
 */
int sandbox__enter(const char *const directories[], size_t n);

/*
 * For parsing another user's files. The process cannot fork, create a socket, or open a file for
 * writing. It keeps the capabilities that let it read files.
 */
int sandbox__enter_readonly(void);

/*
 * For serving HTTP on a socket that already listens. The process may fork, accept connections and
 * read files, but cannot create a socket or open a file for writing.
 */
int sandbox__enter_server(void);

/*
 * For the agent of a cluster; the process must have one thread. It may open TCP and UDP
 * connections, accept them on a socket that already listens, and start and kill jobs (job.h). It
 * may write only below @directory, and read only there, system files, and next to the @n @files
 * (NULL entries are skipped). Root switches to a dedicated user and keeps only its fsuid, or the
 * call fails with -EPERM. access(2) then gives wrong results, because it checks the real UID.
 */
int sandbox__enter_agent(const char *directory, const char *const files[], size_t n);

/*
 * For probes and clients; the process must have one thread. It may open TCP and UDP connections,
 * but none to a Unix socket, and start threads, but no processes. It cannot open a file for
 * writing, and reads only system files (/etc, /usr ...). Root becomes the user "nobody" if it has
 * the capabilities for that.
 */
int sandbox__enter_client(void);
/*
 * Before sandbox__enter_client(): create a file in memory with @text, which only the user of that
 * sandbox may read. libpq refuses a private key with another owner or mode. Returns its descriptor.
 */
int sandbox__client_file(const char *text);

#endif
