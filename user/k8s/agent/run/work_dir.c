// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/run/work_dir.h"

#include "k8s/results/record.h"
#include "lib/cleanup.h"
#include "lib/file.h"

#include <fcntl.h>
#include <fts.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>

enum { FILE_MAX = 16 * 1024 * 1024 };

char *work_dir__path(const char *directory, const char *name)
{
	return xasprintf("%s/%s", directory, name);
}

int work_dir__create(const char *dir, const char *uid, char **ret, struct error *err)
{
	_cleanup_free_ char *path = NULL;

	if (!record__name_ok(uid))
		return err__set(err, -EINVAL, "metadata.uid `%.40s` is not a UID", uid);
	path = work_dir__path(dir, uid);
	if ((mkdir(dir, 0700) < 0 && errno != EEXIST) || (mkdir(path, 0700) < 0 && errno != EEXIST))
		return err__set(err, -errno, "%s: %s", path, strerror(errno));
	*ret = TAKE_PTR(path);
	return 0;
}

int work_dir__write(const char *directory, const char *name, const char *text, struct error *err)
{
	_cleanup_free_ char *path = work_dir__path(directory, name),
			    *temporary = xasprintf("%s/.%s.new", directory, name);
	_cleanup_close_ int fd = open(temporary, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	int r = fd < 0 ? -errno : file__write(fd, text);

	if (r == 0 && rename(temporary, path) < 0)
		r = -errno;
	return r ? err__set(err, r, "%s: %s", path, strerror(-r)) : 0;
}

int work_dir__write_json(const char *directory, const char *name, const json_t *j,
			 struct error *err)
{
	_cleanup_free_ char *text = json_dumps(j, JSON_COMPACT);

	return work_dir__write(directory, name, text, err);
}

json_t *work_dir__read_json(const char *directory, const char *name)
{
	_cleanup_free_ char *path = work_dir__path(directory, name);
	_cleanup_fclose_ FILE *f = fopen(path, "re");
	struct stat st;

	if (!f || fstat(fileno(f), &st) < 0 || !S_ISREG(st.st_mode) || st.st_size > FILE_MAX)
		return NULL;
	return json_loadf(f, 0, NULL);
}

unsigned int work_dir__segments(const char *directory)
{
	_cleanup_closedir_ DIR *d = opendir(directory);
	unsigned int highest = 0;

	for (const struct dirent *e; d && (e = readdir(d));) {
		unsigned int n;
		int end = 0;

		if (sscanf(e->d_name, "segment-%9u%n", &n, &end) == 1 && !e->d_name[end] &&
		    n > highest)
			highest = n;
	}
	return highest;
}

uint64_t work_dir__bytes(const char *directory)
{
	char *const paths[] = {(char *)directory, NULL};
	FTS *tree = fts_open(paths, FTS_PHYSICAL | FTS_NOCHDIR | FTS_XDEV, NULL);
	uint64_t sum = 0;

	for (const FTSENT *e; tree && (e = fts_read(tree));)
		if (e->fts_info == FTS_F)
			sum += (uint64_t)e->fts_statp->st_blocks * 512;
	if (tree)
		fts_close(tree);
	return sum;
}
