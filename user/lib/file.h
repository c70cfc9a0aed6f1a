/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * file.h: reading and writing whole files. @dir is a directory descriptor or AT_FDCWD. Functions
 * return 0 or a negative errno unless they say otherwise.
 */
#ifndef CHAOS_FILE_H
#define CHAOS_FILE_H

#include <fcntl.h>
#include <jansson.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/* Is @name a relative path without ".."? */
bool file__is_beneath(const char *name);

/* Create the file @name with the contents @text. Returns -EEXIST if it exists. */
int file__create(int dir, const char *name, const char *text);
/* Write all @n bytes of @v to @fd. */
int file__write_all(int fd, const void *v, size_t n);
/* The same for a string. */
int file__write(int fd, const char *text);
/* The same for JSON, in one write: json_dumpfd() makes a system call for each token. */
int file__write_json(int fd, const json_t *j);

#define FILE_TMP_SUFFIX ".new" /* suffix of a file while it is written */

/* Replace the file @name atomically, so that a reader never sees a partial file. */
int file__replace_json(int dir, const char *name, mode_t mode, const json_t *j);

/*
 * Read at most @max bytes of the file @name, and append a NUL that @ret_len does not count. A
 * longer file is truncated if @truncate is set, and -EFBIG otherwise. Also works for files in
 * /proc, which report no size.
 */
int file__read_at(int dir, const char *name, size_t max, bool truncate, char **ret,
		  size_t *ret_len);

/*
 * The same for a file that the user names, which is opened with the user's own permissions. Each
 * read from a pipe, as in <(...), may take 30 s.
 */
int file__read(const char *path, size_t max, char **ret, size_t *ret_len);

/* Returns the first number after @key (such as "\nPPid:") in /proc/@pid/status, or -1. */
int64_t file__process_status(pid_t pid, const char *key);
/* Copies as much of a file's last line as fits into @buf, or "" if there is none. Returns @buf. */
char *file__last_line(const char *path, char *buf, size_t size);

/* Read the target of the symlink @path into @buf. Returns its length or a negative errno. */
ssize_t file__read_link(int dirfd, const char *path, char *buf, size_t size);

#endif
