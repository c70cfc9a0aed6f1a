/* SPDX-License-Identifier: GPL-2.0-only */
/* log_line.h: classifies and redacts log lines, without knowing the program that wrote them. */
#ifndef CHAOS_LOG_LINE_H
#define CHAOS_LOG_LINE_H

#include <stdint.h>

/*
 * Returns a hash of the template of @line: lines that differ only in numbers, addresses, ids and
 * spacing have the same. An error never shares its template with another line.
 */
uint64_t log_line__template(const char *line);

/*
 * Returns whether @line has a word such as "error" or "failed", the level of an error, or a 5xx
 * status: after a request, a key such as "status", or the timers of HAProxy.
 */
bool log_line__is_error(const char *line);

/* Removes ANSI colour sequences from @line. */
void log_line__strip_colours(char *line);

/*
 * Overwrites with asterisks what looks like a credential: the value after a key such as "password"
 * or "token", the rest of an Authorization or Cookie header, and the password of a URL.
 */
void log_line__redact(char *line);

#endif
