/* SPDX-License-Identifier: GPL-2.0-only */
/* file.h: whole files. @dir is a descriptor or AT_FDCWD; all return 0 or negative errno. */
#ifndef CHAOS_FILE_H
#define CHAOS_FILE_H

#include <fcntl.h>
#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/* Is @name a relative path without ".."? */
bool file__is_beneath(const char *name);

/* Make the file @name with the text @text. -EEXIST: there is one already. */
int file__create(int dir, const char *name, const char *text);
/* Write all @n bytes of @v to @fd. */
int file__write_all(int fd, const void *v, size_t n);
/* The same with a text. */
int file__write(int fd, const char *text);
/* The same with @j as text, in one piece: json_dumpfd() makes a system call for each word. */
int file__write_json(int fd, const json_t *j);

#define FILE_TMP_SUFFIX ".new" /* suffix of a file while it is written */

/* Replace the file @name in one step: a reader finds the old one or the new one, never a part. */
int file__replace_json(int dir, const char *name, mode_t mode, const json_t *j);

/*
 * Read at most @max bytes of the file @name, and add a NUL that @ret_len does not count. -EFBIG: it
 * is longer, and @cut is false. Works for files of /proc, which have no length.
 */
int file__read_at(int dir, const char *name, size_t max, bool cut, char **ret, size_t *ret_len);

/* The same for a file that the user names. A pipe, as of <(...), has 30 s for each part. */
int file__read(const char *path, size_t max, char **ret, size_t *ret_len);

/* The first number of the line @key of /proc/@pid/status, as "\nPPid:". -1: there is none. */
int64_t file__process_status(pid_t pid, const char *key);
/* The last line of a log, or what of it fits into @buf, which is returned. "": there is none. */
char *file__last_line(const char *path, char *buf, size_t size);

#endif
