// SPDX-License-Identifier: GPL-2.0-only
#include "lib/os/netns.h"

#include "lib/cleanup.h"
#include "lib/str/suggest.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <linux/nsfs.h>
#include <pthread.h>
#include <sched.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/statfs.h>

#define NETNS_DIR "/run/netns"

/* Returns -ENOENT, with a message that suggests a similar name if there is one. */
static int no_such_name(const char *name, struct error *err)
{
	_cleanup_closedir_ DIR *d = opendir(NETNS_DIR);
	char *names[1024];
	const char *closest;
	size_t n = 0;
	int r;

	for (struct dirent *e; d && n < ARRAY_SIZE(names) && (e = readdir(d));) {
		if (e->d_name[0] == '.')
			continue;
		names[n++] = xstrdup(e->d_name);
	}
	closest = suggest__closest(name, (const char *const *)names, n);
	if (closest)
		r = err__set(err, -ENOENT, "no network namespace `%s`; did you mean `%s`?", name,
			     closest);
	else if (!n)
		r = err__set(err, -ENOENT, "no network namespace `%s`: " NETNS_DIR " has none",
			     name);
	else
		r = err__set(err, -ENOENT,
			     "no network namespace `%s`; `chaos targets` lists the existing ones",
			     name);
	for (size_t i = 0; i < n; i++)
		free(names[i]);
	return r;
}

static bool is_pid(const char *s)
{
	size_t n = strspn(s, "0123456789");

	return n && n < 10 && !s[n];
}

static bool is_netns(int fd)
{
	struct statfs fs;

	return fstatfs(fd, &fs) == 0 && fs.f_type == NSFS_MAGIC &&
	       ioctl(fd, NS_GET_NSTYPE) == CLONE_NEWNET;
}

int netns__open(const char *name, struct error *err)
{
	_cleanup_free_ char *path = NULL;
	bool pid = is_pid(name);
	_cleanup_close_ int fd = -1;
	int r;

	if (!*name)
		return err__set(err, -EINVAL, "a network namespace needs a name");
	path = pid ? xasprintf("/proc/%s/ns/net", name)
		   : xasprintf("%s%s", strchr(name, '/') ? "" : NETNS_DIR "/", name);
	/* O_NONBLOCK keeps a FIFO of that name from blocking us. */
	fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	if (fd < 0) {
		r = -errno;
		if (pid && r == -ENOENT)
			return err__set(err, -ESRCH, "no process %s", name);
		if (r == -ENOENT && !strchr(name, '/'))
			return no_such_name(name, err);
		return err__set(err, r, "network namespace `%s`: %s%s", name, strerror(-r),
				pid && r == -EACCES
					? " (a process of another user: needs CAP_SYS_PTRACE)"
					: "");
	}
	if (!is_netns(fd))
		return err__set(err, -EINVAL, "`%s` is not a network namespace", name);
	return TAKE_FD(fd);
}

int netns__open_self(void)
{
	int fd = open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);

	return fd < 0 ? -errno : fd;
}

int netns__create(void)
{
	_cleanup_(netns__leave) int old = netns__open_self();
	int r;

	if (old < 0)
		return old;
	/* Root of a user namespace could leave a namespace that it does not own, but not return. */
	if (setns(old, CLONE_NEWNET) < 0 || unshare(CLONE_NEWNET) < 0) {
		r = -errno;
		old = safe_close(old);
		return r;
	}
	return netns__open_self();
}

int netns__id(int fd, struct netns_id *ret)
{
	struct stat st;

	if (fstat(fd, &st) < 0)
		return -errno;
	*ret = (struct netns_id){.dev = st.st_dev, .ino = st.st_ino};
	return 0;
}

bool netns__same(int fd_a, int fd_b)
{
	struct netns_id a = {0}, b = {0};

	return !netns__id(fd_a, &a) && !netns__id(fd_b, &b) && netns_id__equal(&a, &b);
}

int netns__enter(int fd, int *ret_old)
{
	int old = netns__open_self();

	if (old < 0)
		return old;
	/* setns(2) requires CAP_SYS_ADMIN even if it changes nothing. */
	if (netns__same(fd, old)) {
		*ret_old = safe_close(old);
		return 0;
	}
	if (setns(fd, CLONE_NEWNET) < 0) {
		int r = -errno;

		safe_close(old);
		return r;
	}
	*ret_old = old;
	return 0;
}

void netns__leave(int *old)
{
	int saved = errno;

	if (!old || *old < 0)
		return;
	/*
	 * We kept the namespace open and were in it a moment ago, so this cannot fail. Continuing
	 * in the wrong namespace would be worse than aborting.
	 */
	if (setns(*old, CLONE_NEWNET) < 0)
		abort();
	*old = safe_close(*old);
	errno = saved;
}

void netns__visit(void *(*fn)(void *arg), void *arg)
{
	pthread_t thread;

	if (pthread_create(&thread, NULL, fn, arg))
		fn(arg);
	else
		pthread_join(thread, NULL);
}
