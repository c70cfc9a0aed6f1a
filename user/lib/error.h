/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * error.h: an error code with a message, returned up to the command that prints it. Modules return
 * a negative errno and fill a struct error; they never print.
 */
#ifndef CHAOS_ERROR_H
#define CHAOS_ERROR_H

#include <stdarg.h>

/* A position in an input file. @line and @col count from 1; 0 means unknown. */
struct pos {
	int line;
	int col;
	const char *file; /* borrowed name of an included file, or NULL for the main file */
};

struct error {
	int code;	/* negative errno, 0 = none */
	char msg[1024]; /* one or more lines, no trailing newline, always terminated */
};

/*
 * Set @err (may be NULL) to @code and a formatted message, in which %m stands for strerror(-@code).
 * Returns @code, for `return err__set()`.
 */
int err__set(struct error *err, int code, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));

/* Prepend "prefix: " to the message in @err. Returns err->code. */
int err__prefix(struct error *err, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* Moves any message of @from to a new line of @err, which may be NULL and keeps its first code. */
void err__collect(struct error *err, struct error *from);

#endif
