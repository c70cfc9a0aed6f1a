// SPDX-License-Identifier: GPL-2.0-only
#include "run/directory.h"
#include "lib/cleanup.h"
#include "lib/algo/dist.h"
#include "lib/file.h"
#include "lib/os/privilege.h"
#include "lib/os/tree.h"

#include <fcntl.h>
#include <jansson.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

static int mkdir_parents(const char *path)
{
	char buf[PATH_MAX];

	snprintf(buf, sizeof(buf), "%s", path);
	for (char *p = buf + 1; *p; p++) {
		if (*p != '/')
			continue;
		*p = 0;
		if (mkdir(buf, 0755) < 0 && errno != EEXIST)
			return -errno;
		*p = '/';
	}
	return 0;
}

/*
 * The experiment names distribution files relative to itself. They are copied into the run
 * directory along with it, so that it can be run again from there. An unreadable file is reported
 * later, by the plan.
 */
static int copy_table(const struct experiment *e, const char *dir, int dir_fd, const char *table)
{
	_cleanup_free_ char *from = fault__table_path(e->file, table);
	_cleanup_free_ char *copy = fault__table_copy_path(table);
	_cleanup_free_ char *text = xcalloc(1, DIST_FILE_MAX + 1);
	_cleanup_close_ int fd = privilege__open_as_user(from, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	char to[PATH_MAX];
	int r;

	if (!copy || fd < 0 || read(fd, text, DIST_FILE_MAX) < 0)
		return 0;
	snprintf(to, sizeof(to), "%s/%s", dir, copy);
	r = mkdir_parents(to);
	if (r)
		return r;
	r = file__create(dir_fd, copy, text);
	return r == -EEXIST ? 0 : r;
}

static int copy_experiment(const struct experiment *e, const char *dir, int dir_fd)
{
	int r;

	r = file__create(dir_fd, "experiment.yaml", e->recorded ?: e->resolved);
	if (r)
		return r;
	for (size_t i = 0; i < e->n_faults; i++) {
		const char *table = e->faults[i].delay.table_file;

		r = table ? copy_table(e, dir, dir_fd, table) : 0;
		if (r)
			return r;
	}
	return 0;
}

void run__new_id(const char *name, char *buf, size_t size)
{
	time_t now = time(NULL);
	char stamp[32];
	struct tm tm;

	localtime_r(&now, &tm);
	strftime(stamp, sizeof(stamp), "%Y%m%d-%H%M%S", &tm);
	snprintf(buf, size, "%.100s-%s", name, stamp);
}

/* Creates @path and its parents. Returns -EEXIST if @path exists. */
static int mkdir_exclusive(char *path)
{
	int r = mkdir_parents(path);

	if (r)
		return r;
	return mkdir(path, 0755) < 0 ? -errno : 0;
}

/* The registry and the status of a run have its path in JSON. */
static bool is_utf8(const char *path)
{
	json_auto_t *string = json_string(path);

	return string;
}

int run_dir__create(const char *out, char *id, size_t size, char **ret, struct error *err)
{
	const size_t len = strlen(id);
	char path[PATH_MAX];
	int r = -EEXIST;

	if (!is_utf8(out ?: "") ||
	    ((!out || *out != '/') && getcwd(path, sizeof(path)) && !is_utf8(path)))
		return err__set(
			err, -EINVAL,
			"the path of the run directory is not valid UTF-8; choose an absolute one with --out");
	for (int n = 2; r == -EEXIST && (n == 2 || !out) && n < 1000; n++) {
		/* Another run of this name started in the same second. */
		if (n > 2)
			snprintf(id + len, size - len, "-%d", n - 1);
		snprintf(path, sizeof(path), "%s%s", out ? "" : "chaos-runs/", out ?: id);
		r = mkdir_exclusive(path);
	}
	if (r == -EEXIST)
		return err__set(
			err, -EINVAL,
			"run directory `%s` exists already; a record is never overwritten: choose another with --out, or move it away",
			path);
	if (r)
		return err__set(err, r, "cannot create the run directory `%s`: %s", path,
				strerror(-r));
	*ret = realpath(path, NULL);
	return *ret ? 0
		    : err__set(err, -errno, "cannot open the run directory `%s`: %s", path,
			       strerror(errno));
}

int run_dir__populate(const char *dir, const struct experiment *e, int *ret_log_fd,
		      struct error *err)
{
	_cleanup_close_ int dir_fd = -1;
	int r;

	dir_fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (dir_fd < 0)
		return err__set(err, -errno, "cannot open the run directory `%s`: %s", dir,
				strerror(errno));
	r = copy_experiment(e, dir, dir_fd);
	if (r)
		return err__set(err, r, "cannot write into the run directory `%s`: %s", dir,
				strerror(-r));
	*ret_log_fd = openat(dir_fd, "chaos.log", O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
	return 0;
}

void run_dir__remove(const char *directory)
{
	tree__remove(directory);
}
