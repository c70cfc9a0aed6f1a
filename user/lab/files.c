// SPDX-License-Identifier: GPL-2.0-only
#include "lab/files.h"

#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/os/privilege.h"
#include "lib/os/process.h"
#include "lib/str/secret.h"

#include <fcntl.h>
#include <limits.h>
#include <linux/openat2.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/stat.h>
#include <sys/syscall.h>

/*
 * The node's user may change anything in its directory while root works there. So paths are opened
 * one component at a time, symlinks are not followed, and owners are changed by descriptor.
 */
static int open_dir(int dir, const char *name)
{
	struct open_how how = {.flags = O_RDONLY | O_DIRECTORY | O_CLOEXEC,
			       .resolve = RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS};
	int fd = (int)syscall(SYS_openat2, dir, name, &how, sizeof(how));

	return fd < 0 ? -errno : fd;
}

/* The parent directory is trusted, because only the caller can modify it. */
int lab_files__open_dir(const struct running_node *n)
{
	int fd = open(n->dir, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);

	return fd < 0 ? -errno : fd;
}

static int set_owner(int fd, const struct as_user *as)
{
	return as->set && fchown(fd, as->uid, as->gid) ? -errno : 0;
}

static int create_dir(int dir, const char *name, const struct as_user *as)
{
	bool is_new = !mkdirat(dir, name, 0755);
	int fd = is_new || errno == EEXIST ? open_dir(dir, name) : -errno;
	int r = fd < 0 || !is_new ? 0 : set_owner(fd, as);

	if (!r)
		return fd;
	safe_close(fd);
	return r;
}

/* Create the file @path below @dir, including its parent directories. */
static int create_file(int dir, const char *path, const char *text, const struct as_user *as)
{
	_cleanup_close_ int parent = fcntl(dir, F_DUPFD_CLOEXEC, 3), fd = -1;
	char name[NAME_MAX + 1];
	size_t n;
	int r;

	for (; parent >= 0 && path[n = strcspn(path, "/")]; path += n + 1) {
		int next;

		if (snprintf(name, sizeof(name), "%.*s", (int)n, path) >= (int)sizeof(name))
			return -ENAMETOOLONG;
		next = n ? create_dir(parent, name, as) : fcntl(parent, F_DUPFD_CLOEXEC, 3);
		safe_close(parent);
		parent = next;
	}
	if (parent < 0)
		return parent;
	fd = openat(parent, path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
	if (fd < 0)
		return -errno;
	r = file__write(fd, text);
	if (r)
		return r;
	return set_owner(fd, as);
}

static int render(const struct lab_nodes *nodes, const struct running_node *n, int dir,
		  const struct lab_file *f, struct error *err)
{
	_cleanup_free_ char *text = NULL;
	int r;

	if (!file__is_beneath(f->name))
		return err__set(err, -EINVAL, "%s: file %s would be outside of ${dir}",
				n->spec->name, f->name);
	/* lab_nodes__expand_all() has checked the template. */
	text = lab_nodes__expand(nodes, n->spec->name, f->template, err);
	if (!text)
		return -EINVAL;
	r = create_file(dir, f->name, text, &n->as);
	return r ? err__set(err, r, "%s/%s: %s", n->dir, f->name, strerror(-r)) : 0;
}

int lab_files__create(struct lab_nodes *nodes, struct error *err)
{
	if (!mkdir(nodes->dir, 0755))
		nodes->created_dir = true;
	else if (errno != EEXIST)
		return err__set(err, -errno, "%s: %s", nodes->dir, strerror(errno));
	for (size_t i = 0; i < nodes->e->n_nodes; i++) {
		struct running_node *n = &nodes->v[i];
		_cleanup_close_ int dir = -1;
		int r;

		/*
		 * The directory must be new, because nearly everything in it is removed at the end.
		 */
		if (mkdir(n->dir, 0755))
			return err__set(err, -errno, "%s: %s", n->dir, strerror(errno));
		n->created_dir = true;
		dir = lab_files__open_dir(n);
		r = dir < 0 ? dir : set_owner(dir, &n->as);
		if (r)
			return err__set(err, r, "%s: cannot change its owner to %s: %s", n->dir,
					n->spec->user, strerror(-r));
		for (size_t k = 0; k < n->spec->n_files; k++) {
			r = render(nodes, n, dir, &n->spec->files[k], err);
			if (r)
				return r;
		}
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
 * Remove the contents of @dir, taking ownership of the descriptor. @path is a buffer of PATH_MAX
 * bytes with the path relative to the node's directory, of length @len. Does not follow symlinks or
 * enter other file systems. Directories are removed if they are empty.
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
		int subdir;

		if (!strcmp(e->d_name, ".") || !strcmp(e->d_name, "..") ||
		    len + more + 2 > PATH_MAX || fstatat(dir, e->d_name, &st, AT_SYMLINK_NOFOLLOW))
			continue;
		memcpy(path + len, e->d_name, more + 1);
		if (!S_ISDIR(st.st_mode)) {
			/* Servers write these files themselves, and may have repeated a secret. */
			if (!keep || !S_ISREG(st.st_mode) || !is_kept(n, path) ||
			    secret__redact_file(dir, e->d_name))
				unlinkat(dir, e->d_name, 0);
			continue;
		}
		strcpy(path + len + more, "/");
		subdir = st.st_dev == own.st_dev ? open_dir(dir, e->d_name) : -1;
		if (subdir >= 0)
			remove_in(n, subdir, path, len + more + 1, keep);
		unlinkat(dir, e->d_name, AT_REMOVEDIR);
	}
}

static void remove_node_files(const struct running_node *n, bool keep)
{
	char path[PATH_MAX] = "";
	int dir = lab_files__open_dir(n);

	if (dir >= 0)
		remove_in(n, dir, path, 0, keep);
	if (!keep)
		rmdir(n->dir);
}

void lab_files__remove(struct lab_nodes *nodes, bool keep)
{
	for (size_t i = 0; i < nodes->e->n_nodes; i++)
		if (nodes->v[i].created_dir)
			remove_node_files(&nodes->v[i], keep);
	if (!keep && nodes->created_dir)
		rmdir(nodes->dir);
}

/* The init cannot exit while a killed worker in its namespace is not reaped, which may be never. */
#define INIT_EXIT_MS 5000

static bool wait_for_exit(int pidfd, int timeout_ms)
{
	return TEMP_FAILURE_RETRY(
		       poll(&(struct pollfd){.fd = pidfd, .events = POLLIN}, 1, timeout_ms)) >= 0;
}

/* By then the path of @dir may lead to the files of another run, so it is not used. */
[[noreturn]] static void remove_after_exit(struct lab_nodes *nodes, int dir, int parent, int init)
{
	const uint64_t needed = CAP_BIT(CAP_DAC_OVERRIDE) | CAP_BIT(CAP_FOWNER);

	if (privilege__drop(privilege__effective() & needed) || !wait_for_exit(parent, -1) ||
	    !wait_for_exit(init, INIT_EXIT_MS) || fchdir(dir))
		_exit(1);
	for (size_t i = 0; i < nodes->e->n_nodes; i++)
		nodes->v[i].dir = nodes->v[i].spec->name;
	lab_files__remove(nodes, true);
	_exit(0);
}

pid_t lab_files__remove_after_exit(struct lab_nodes *nodes, int init_pidfd)
{
	_cleanup_close_ int dir = open(nodes->dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	_cleanup_close_ int self = dir < 0 ? -1 : pidfd_open(getpid(), 0);
	const int keep[] = {dir, self, init_pidfd};
	pid_t pid;

	if (self < 0)
		return -errno;
	pid = process__fork(&(struct fork_options){
		.flags = FORK_RESET_SIGNALS | FORK_BLOCK_SIGNALS | FORK_NEW_SESSION |
			 FORK_CLOSE_FDS | FORK_UNMAP_BPF,
		.name = "chaos-redact",
		.stdio = FORK_STDIO_NULL,
		.keep_fds = keep,
		.n_keep_fds = ARRAY_SIZE(keep),
	});
	if (!pid)
		remove_after_exit(nodes, dir, self, init_pidfd);
	return pid;
}
