// SPDX-License-Identifier: GPL-2.0-only
/* dir.c: the run directory. An existing one is never overwritten. */
#include "run/internal.h"

#include "lib/dist.h"
#include "lib/file.h"
#include "lib/log.h"

#include <fcntl.h>
#include <ftw.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>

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
 * The experiment names distribution files relative to itself. They are copied beside the experiment
 * in the run directory, so that it can be run again from there. The plan reports a file that cannot
 * be read.
 */
static int keep_table(const struct run *run, int dir_fd, const char *table)
{
	_cleanup_free_ char *from = fault__table_path(run->e->file, table);
	_cleanup_free_ char *text = xcalloc(1, DIST_FILE_MAX + 1);
	_cleanup_close_ int fd = open(from, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	char to[PATH_MAX];
	int r;

	if (*table == '/' || strstr(table, "..") || fd < 0 || read(fd, text, DIST_FILE_MAX) < 0)
		return 0;
	snprintf(to, sizeof(to), "%s/%s", run->dir, table);
	r = mkdir_parents(to);
	if (!r)
		r = file__create(dir_fd, table, text);
	return r == -EEXIST ? 0 : r;
}

static int keep_tables(const struct run *run, int dir_fd)
{
	int r = 0;

	for (size_t i = 0; i < run->e->n_faults && !r; i++)
		if (run->e->faults[i].delay.table_file)
			r = keep_table(run, dir_fd, run->e->faults[i].delay.table_file);
	return r;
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

int run_dir__create(const char *out, char *id, size_t size, char **ret, struct error *err)
{
	const size_t len = strlen(id);
	char path[PATH_MAX];
	int r = -EEXIST;

	for (int n = 2; r == -EEXIST && (n == 2 || !out) && n < 1000; n++) {
		/* Another run of this name began in the same second. */
		if (n > 2)
			snprintf(id + len, size - len, "-%d", n - 1);
		snprintf(path, sizeof(path), "%s%s", out ? "" : "chaos-runs/", out ?: id);
		r = mkdir_parents(path);
		if (!r && mkdir(path, 0755) < 0)
			r = -errno;
	}
	if (r == -EEXIST)
		return err__set(
			err, -EINVAL,
			"run directory `%s` exists already; a record is never written over: choose another with --out, or move it away",
			path);
	if (r)
		return err__set(err, r, "cannot make the run directory `%s`: %s", path,
				strerror(-r));
	*ret = realpath(path, NULL);
	return *ret ? 0
		    : err__set(err, -errno, "cannot open the run directory `%s`: %s", path,
			       strerror(errno));
}

int rundir__create(struct run *run, struct error *err)
{
	_cleanup_close_ int dir_fd = -1;
	int r;

	run__new_id(run->e->name, run->id, sizeof(run->id));
	if (run->opts->no_dir)
		return 0;
	r = run_dir__create(run->opts->out, run->id, sizeof(run->id), &run->dir, err);
	if (r)
		return r;
	dir_fd = open(run->dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (dir_fd < 0)
		return err__set(err, -errno, "cannot open the run directory `%s`: %s", run->dir,
				strerror(errno));
	r = file__create(dir_fd, "experiment.yaml",
			 run->e->recorded ? run->e->recorded : run->e->resolved);
	if (!r)
		r = keep_tables(run, dir_fd);
	if (r)
		return err__set(err, r, "cannot write into the run directory `%s`: %s", run->dir,
				strerror(-r));
	run->log_fd = openat(dir_fd, "chaos.log", O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
	log__set_file(run->log_fd);
	return 0;
}

static int remove_one(const char *path, const struct stat *st, int type, struct FTW *ftw)
{
	(void)st;
	(void)type;
	(void)ftw;
	/* Ignore errors: a file that cannot be removed stays, and so does its directory. */
	(void)!remove(path);
	return 0;
}

void run_dir__remove(const char *directory)
{
	nftw(directory, remove_one, 16, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
}

void rundir__remove(struct run *run)
{
	if (!run->dir)
		return;
	log__set_file(-1);
	run_dir__remove(run->dir);
	free(TAKE_PTR(run->dir));
}
