/* SPDX-License-Identifier: GPL-2.0-only */
/* argv.h: splits a command line into arguments as a shell does, but without expansions. */
#ifndef CHAOS_ARGV_H
#define CHAOS_ARGV_H

/*
 * Split @line at whitespace. 'Single' quotes preserve everything. In "double" quotes a backslash
 * escapes only \ " $ and `; outside of quotes it escapes any character. $ and * are literal. @ret
 * is a NULL-terminated vector in a single allocation. Returns the number of arguments, which may be
 * 0, or -EINVAL for an unterminated quote or a trailing backslash.
 */
int argv__split(const char *line, char ***ret);

/*
 * Find the first argument of @line in which a shell would see an operator: it begins with an
 * unquoted | & ; < or >, possibly after a file descriptor, or it ends with an unquoted semicolon.
 * Or it begins a line that is not indented, and is no option. Returns a copy of it for the caller to free, or NULL.
 */
char *argv__find_operator(const char *line);

/*
 * Find the first $( or $NAME in upper case that a shell would expand in @line. Returns a copy of it
 * for the caller to free, or NULL.
 */
char *argv__find_expansion(const char *line);

#endif
