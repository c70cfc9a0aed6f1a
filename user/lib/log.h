/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * log.h: messages for stderr and, once a run directory exists, for its chaos.log. It is for what
 * does not stop an operation; errors are returned instead.
 */
#ifndef CHAOS_LOG_H
#define CHAOS_LOG_H

enum log_level { LOG_ERROR, LOG_WARN, LOG_INFO, LOG_DEBUG };

/* Most verbose level that reaches stderr; default LOG_WARN. Everything reaches the log file. */
void log__set_level(enum log_level level);

/* Also append to @fd (borrowed), or stop doing so if it is -1. Write errors are ignored. */
void log__set_file(int fd);

/* Call in a forked child before it closes descriptors. The log file, if any, becomes its stderr. */
void log__after_fork(void);

void log__write(enum log_level level, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

#define log_error(...) log__write(LOG_ERROR, __VA_ARGS__)
#define log_warn(...) log__write(LOG_WARN, __VA_ARGS__)
#define log_info(...) log__write(LOG_INFO, __VA_ARGS__)
#define log_debug(...) log__write(LOG_DEBUG, __VA_ARGS__)

#endif
