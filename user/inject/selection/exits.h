/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * exits.h: records the exit of servers that chaos did not start, as the lab does for its own.
 *
 * The servers of an endpoint are the processes that its selectors match at the start, without their
 * descendants. In a container or a unit only the oldest of these counts, because the others are
 * health checks and the like. After an exit, a new process with the same arguments is its
 * successor. Pods are not watched, since their controllers may replace them at any time.
 */
#ifndef CHAOS_SELECTION_EXITS_H
#define CHAOS_SELECTION_EXITS_H

#include <stdint.h>
#include <sys/types.h>

struct changes;
struct journal;
struct selection;
struct selector;
struct server_exits;

/* Returns whether the processes that @s matches count as servers. */
bool server_exits__can_watch(const struct selector *s);

/* Returns NULL if @sel has no servers or nothing is recorded. The other functions accept NULL. */
struct server_exits *server_exits__new(const struct selection *sel, struct journal *journal);
void server_exits__free(struct server_exits *x);
size_t server_exits__count(const struct server_exits *x);

/*
 * The fault named @fault, a borrowed string, is about to kill process @pid, and ends at run time @end_ns.
 * Until then it also explains the exit of its launchers; see process__launcher(). So it does later
 * if they pass the SIGKILL on.
 */
void server_exits__attribute(struct server_exits *x, pid_t pid, const char *fault, int64_t end_ns);

/* Records the exits among @c, with their status. */
void server_exits__read(struct server_exits *x, const struct changes *c);

/*
 * Records the exits of which there was no event, because the proc connector is not available or has
 * lost it. Their status is from their pidfd, and unknown before Linux 6.15. An event may follow the
 * exit by a moment, so a server is recorded by the second call that finds it gone. A zombie has no
 * status yet, and is recorded when it has been reaped, or after 10 s. It costs one read of /proc
 * for each server, and a snapshot of all processes while one has no successor.
 */
void server_exits__poll(struct server_exits *x);
/* Records the exits that server_exits__poll() has found and deferred. */
void server_exits__finish(struct server_exits *x);

#endif
