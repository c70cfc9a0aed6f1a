// SPDX-License-Identifier: GPL-2.0-only
/*
 * files.c: the directories of the nodes: the files of the experiment, the logs, and what the
 * servers leave behind.
 */
#include "lab/internal.h"

#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/text.h"

#include <fcntl.h>
#include <limits.h>
#include <linux/openat2.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>

/*
 * The user of a node may change everything in its directory while root works there. So each path is
 * opened directory by directory, links are not followed, and the owner is changed by descriptor,
 * not by name.
 */
static int open_dir(int dir, const char *name)
{
	struct open_how how = {.flags = O_RDONLY | O_DIRECTORY | O_CLOEXEC,
			       .resolve = RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS};
	int fd = (int)syscall(SYS_openat2, dir, name, &how, sizeof(how));

	return fd < 0 ? -errno : fd;
}

/* Open the node's directory. Only the caller can change the directory above it. */
static int open_node(const struct running_node *n)
{
	int fd = open(n->dir, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);

	return fd < 0 ? -errno : fd;
}

static int give_to(int fd, const struct as_user *as)
{
	return as->set && fchown(fd, as->uid, as->gid) ? -errno : 0;
}

static int make_dir(int dir, const char *name, const struct as_user *as)
{
	bool is_new = !mkdirat(dir, name, 0755);
	int fd = is_new || errno == EEXIST ? open_dir(dir, name) : -errno;
	int r = fd < 0 || !is_new ? 0 : give_to(fd, as);

	if (!r)
		return fd;
	safe_close(fd);
	return r;
}

/* Make the file @path in the directory @dir, with the directories above it. */
static int make_file(int dir, const char *path, const char *text, const struct as_user *as)
{
	_cleanup_close_ int above = fcntl(dir, F_DUPFD_CLOEXEC, 3), fd = -1;
	char name[NAME_MAX + 1];
	size_t n;
	int r;

	for (; above >= 0 && path[n = strcspn(path, "/")]; path += n + 1) {
		int next;

		if (snprintf(name, sizeof(name), "%.*s", (int)n, path) >= (int)sizeof(name))
			return -ENAMETOOLONG;
		next = n ? make_dir(above, name, as) : fcntl(above, F_DUPFD_CLOEXEC, 3);
		safe_close(above);
		above = next;
	}
	if (above < 0)
		return above;
	fd = openat(above, path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
	if (fd < 0)
		return -errno;
	r = file__write(fd, text);
	return r ? r : give_to(fd, as);
}

static int render(const struct lab *lab, const struct running_node *n, int dir,
		  const struct lab_file *f, struct error *err)
{
	_cleanup_free_ char *text = NULL;
	int r;

	if (!file__is_beneath(f->name))
		return err__set(err, -EINVAL, "%s: file %s would be outside of ${dir}",
				n->spec->name, f->name);
	/* lab__expand_all() has checked the template. */
	text = lab__expand(lab, n->spec->name, f->template, err);
	if (!text)
		return -EINVAL;
	r = make_file(dir, f->name, text, &n->as);
	return r ? err__set(err, r, "%s/%s: %s", n->dir, f->name, strerror(-r)) : 0;
}

int lab__make_files(struct lab *lab, struct error *err)
{
	if (!mkdir(lab->nodes_dir, 0755))
		lab->made_nodes_dir = true;
	else if (errno != EEXIST)
		return err__set(err, -errno, "%s: %s", lab->nodes_dir, strerror(errno));
	for (size_t i = 0; i < lab->e->n_nodes; i++) {
		struct running_node *n = &lab->nodes[i];
		_cleanup_close_ int dir = -1;
		int r;

		/* A new directory: nearly everything in it is removed at the end. */
		if (mkdir(n->dir, 0755))
			return err__set(err, -errno, "%s: %s", n->dir, strerror(errno));
		n->made_dir = true;
		dir = open_node(n);
		r = dir < 0 ? dir : give_to(dir, &n->as);
		if (r)
			return err__set(err, r, "%s: cannot give it to %s: %s", n->dir,
					n->spec->user, strerror(-r));
		for (size_t k = 0; !r && k < n->spec->n_files; k++)
			r = render(lab, n, dir, &n->spec->files[k], err);
		if (!r)
			r = node__make_conditions(lab, n, dir, err);
		if (r)
			return r;
	}
	return 0;
}

static bool is_kept(const struct running_node *n, const char *path)
{
	size_t len = strlen(path);

	if (len > 4 && !strcmp(path + len - 4, ".log"))
		return true;
	for (size_t k = 0; k < n->spec->n_files; k++)
		if (!strcmp(n->spec->files[k].name, path))
			return true;
	return false;
}

/*
 * Remove what is in @dir (taken over). @path is a buffer of PATH_MAX bytes with the path in the
 * node's directory, of length @len. Does not follow links or enter other file systems. Directories
 * are removed if they are empty.
 */
static void remove_in(const struct running_node *n, int dir, char *path, size_t len, bool keep)
{
	_cleanup_closedir_ DIR *d = fdopendir(dir);
	struct stat own, st;

	if (!d)
		safe_close(dir);
	if (!d || fstat(dir, &own))
		return;
	for (const struct dirent *e; (e = readdir(d));) {
		size_t more = strlen(e->d_name);
		int below;

		if (!strcmp(e->d_name, ".") || !strcmp(e->d_name, "..") ||
		    len + more + 2 > PATH_MAX || fstatat(dir, e->d_name, &st, AT_SYMLINK_NOFOLLOW))
			continue;
		memcpy(path + len, e->d_name, more + 1);
		if (!S_ISDIR(st.st_mode)) {
			if (!keep || !S_ISREG(st.st_mode) || !is_kept(n, path))
				unlinkat(dir, e->d_name, 0);
			continue;
		}
		strcpy(path + len + more, "/");
		below = st.st_dev == own.st_dev ? open_dir(dir, e->d_name) : -1;
		if (below >= 0)
			remove_in(n, below, path, len + more + 1, keep);
		unlinkat(dir, e->d_name, AT_REMOVEDIR);
	}
}

static void remove_node_files(const struct running_node *n, bool keep)
{
	char path[PATH_MAX] = "";
	int dir = open_node(n);

	if (dir >= 0)
		remove_in(n, dir, path, 0, keep);
	if (!keep)
		rmdir(n->dir);
}

void lab__remove_files(struct lab *lab, bool keep)
{
	for (size_t i = 0; i < lab->e->n_nodes; i++)
		if (lab->nodes[i].made_dir)
			remove_node_files(&lab->nodes[i], keep);
	if (!keep && lab->made_nodes_dir)
		rmdir(lab->nodes_dir);
}

/* "DIR/redis.log" and "first" -> "DIR/redis.first.log" */
static char *beside(const char *log, const char *part)
{
	return xasprintf("%.*s.%s.log", (int)(strlen(log) - strlen(".log")), log, part);
}

/*
 * Copy bytes [@begin, @end) of @from to a new file. Returns how many could not be copied: the disk
 * may be full.
 */
static off_t copy_part(int from, off_t begin, off_t end, const char *path)
{
	_cleanup_close_ int to = -1;
	ssize_t n;

	/* Another user may own the directory: never write to a file that is there already. */
	unlink(path);
	to = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
	while (to >= 0 && begin < end) {
		n = copy_file_range(from, &begin, to, NULL, (size_t)(end - begin), 0);
		if (n <= 0)
			break;
	}
	return end - begin;
}

int log__open(const char *path, int flags)
{
	_cleanup_close_ int fd =
		open(path, (flags & ~O_TRUNC) | O_CLOEXEC | O_NONBLOCK | O_NOFOLLOW, 0644);
	struct stat st;

	if (fd < 0 || fstat(fd, &st))
		return -errno;
	if (!S_ISREG(st.st_mode) || st.st_nlink != 1)
		return -EPERM;
	return flags & O_TRUNC && ftruncate(fd, 0) ? -errno : TAKE_FD(fd);
}

/*
 * The server keeps its log open and appends to it, so the text is copied and the file then
 * truncated. Lines that are written between the two are lost.
 */
int log__rotate(const char *path, off_t max, off_t *left_out)
{
	_cleanup_close_ int from = log__open(path, O_RDWR);
	_cleanup_free_ char *first = beside(path, "first"), *last = beside(path, "1");
	struct stat st, old;
	off_t begin = 0, end;

	if (from < 0)
		return from;
	if (fstat(from, &st) < 0)
		return -errno;
	if (st.st_size <= max)
		return 0;
	end = st.st_size;
	if (lstat(first, &old) < 0) {
		*left_out += copy_part(from, 0, max, first);
		begin = max;
	} else if (!lstat(last, &old)) {
		*left_out += old.st_size;
	}
	if (end - begin > max) {
		*left_out += end - begin - max;
		begin = end - max;
	}
	*left_out += copy_part(from, begin, end, last);
	return ftruncate(from, 0) < 0 ? -errno : 1;
}

/* The start of the last @n lines of @text. */
static const char *last_lines(const char *text, size_t len, unsigned int n)
{
	const char *s = text + len;

	while (s > text && (s[-1] != '\n' || --n))
		s--;
	return s;
}

const char *file__tail(const char *path, unsigned int n, const char *before, char *buf, size_t size)
{
	_cleanup_close_ int fd = log__open(path, O_RDONLY);
	struct text out = text__in(buf, size);
	char text[4096];
	struct stat st;
	ssize_t got;
	size_t len;

	if (fd < 0 || fstat(fd, &st))
		return buf;
	got = pread(fd, text, sizeof(text) - 1,
		    st.st_size >= (off_t)sizeof(text) ? st.st_size - (off_t)sizeof(text) + 1 : 0);
	len = got > 0 ? (size_t)got : 0;
	while (len && (text[len - 1] == '\n' || text[len - 1] == '\0'))
		len--;
	text[len] = '\0';
	for (const char *s = last_lines(text, len, n); *s; s += *s == '\n') {
		size_t line = strcspn(s, "\n");

		text__add(&out, "%s%.*s", before, (int)line, s);
		s += line;
	}
	return buf;
}
