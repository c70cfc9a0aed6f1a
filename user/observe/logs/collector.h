/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * collector.h: records what the endpoints write to their logs, as "log" events. A sandboxed process
 * reads the logs, so the controller never parses them or waits for them. No verdict depends on
 * logs, and a failure to collect them does not end the run.
 */
#ifndef CHAOS_OBSERVE_LOGS_COLLECTOR_H
#define CHAOS_OBSERVE_LOGS_COLLECTOR_H

struct journal;
struct log_collector;
struct members_file;
struct selection;

/*
 * Starts at the present end of each log. @j must be recording, and the caller must still have its
 * privileges. Returns NULL if there is no log to follow.
 */
struct log_collector *log_collector__start(const struct selection *sel, struct journal *j);
/* Ends the recording, without waiting, once @m no longer allows one of the logs. Accepts NULL. */
void log_collector__check_access(struct log_collector *c, const struct members_file *m);
/* Records the lines that have been written so far, which takes at most 2 s. Accepts NULL. */
void log_collector__stop(struct log_collector *c);

#endif
