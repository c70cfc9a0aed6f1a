// SPDX-License-Identifier: GPL-2.0-only
/*
 * fd_scan.c: user space accesses socket storage with a descriptor as the key, so each socket is
 * duplicated from its process with pidfd_getfd(). This is slow, so it is done only once per socket
 * and process.
 */
#include "inject/datapath/owners/fd_scan.h"
#include "inject/datapath/owners/owner_maps.h"
#include "lib/compare.h"

#include "lib/cleanup.h"

#include <bpf/bpf.h>
#include <fcntl.h>
#include <stdbool.h>
#include <sys/socket.h>
#include <sys/syscall.h>

struct socket_owner {
	uint32_t tgid, owner;
};

ORDER_BY(by_tgid, struct socket_owner, tgid);

struct fd_scan {
	const struct owner_maps *maps;
	const struct intern *before; /* struct tagged_socket, from the previous scan */
	struct intern now;
	struct intern seen; /* uint64_t: sockets that a process with a lower PID has open */
};

/* A socket whose storage already contains this process. */
struct tagged_socket {
	uint64_t socket, tgid;
};

static void scan__reset(struct fd_scan *l)
{
	intern__reset(&l->now);
	intern__reset(&l->seen);
}

/* Returns whether the descriptor is a socket, with its inode in @ret. */
static bool is_socket(int dir, const char *name, uint64_t *ret)
{
	char target[64], end;
	ssize_t n = readlinkat(dir, name, target, sizeof(target) - 1);
	unsigned long long ino;

	target[n > 0 ? n : 0] = 0;
	if (sscanf(target, "socket:[%llu%c", &ino, &end) != 2 || end != ']')
		return false;
	*ret = ino;
	return true;
}

static int tag_socket(const struct fd_scan *l, int fd, const struct socket_owner *by)
{
	struct chaos_socket s = {.tgid = by->tgid};
	socklen_t len = sizeof(int);
	int domain;

	if (getsockopt(fd, SOL_SOCKET, SO_DOMAIN, &domain, &len) < 0)
		return -errno;
	if (domain != AF_INET && domain != AF_INET6)
		return 0;
	return bpf_map_update_elem(l->maps->sockets, &fd, &s, BPF_ANY);
}

/* Processes are visited in PID order, and a socket is assigned to the first that has it open. */
static int scan__socket(struct fd_scan *l, const struct socket_owner *by, int pid_fd, int target,
			uint64_t ino)
{
	const struct tagged_socket key = {.socket = ino, .tgid = by->tgid};
	_cleanup_close_ int fd = -1;
	size_t n_before = l->seen.n;
	int r = 0;

	if (intern__put(&l->seen, &ino, sizeof(ino)) < n_before)
		return 0;
	if (intern__find(l->before, &key, sizeof(key)) == HASH_NONE) {
		fd = (int)syscall(SYS_pidfd_getfd, pid_fd, target, 0);
		r = fd < 0 ? -errno : tag_socket(l, fd, by);
	}
	if (r)
		return r;
	intern__put(&l->now, &key, sizeof(key));
	return 0;
}

static int scan__process(struct fd_scan *l, const struct socket_owner *by)
{
	_cleanup_close_ int pid_fd = (int)syscall(SYS_pidfd_open, (pid_t)by->tgid, 0);
	_cleanup_closedir_ DIR *dir = NULL;
	const struct dirent *e;
	char path[32];
	int r = 0;

	if (pid_fd < 0)
		return -errno;
	snprintf(path, sizeof(path), "/proc/%u/fd", by->tgid);
	dir = opendir(path);
	if (!dir)
		return -errno;
	while ((e = readdir(dir))) {
		uint64_t ino;
		int failed;

		if (!is_socket(dirfd(dir), e->d_name, &ino))
			continue;
		failed = scan__socket(l, by, pid_fd, atoi(e->d_name), ino);
		/* The socket has since been closed, or the descriptor has been reused. */
		if (failed && failed != -EBADF && failed != -ENOTSOCK && !r)
			r = failed;
	}
	return r;
}

static int read_owners(int map_fd, struct socket_owner **ret, size_t *ret_n)
{
	_cleanup_(map_snapshot__reset) struct map_snapshot snapshot = {0};
	const struct chaos_process *entry;
	const uint32_t *key;
	struct socket_owner *v;
	size_t n = 0;
	int r = map_snapshot__read(map_fd, &snapshot);

	if (r)
		return r;
	v = xcalloc(snapshot.n + 1, sizeof(*v));
	key = snapshot.keys;
	entry = snapshot.values;
	for (uint32_t i = 0; i < snapshot.n; i++)
		if (entry[i].owner)
			v[n++] = (struct socket_owner){.tgid = key[i], .owner = entry[i].owner};
	qsort(v, n, sizeof(*v), by_tgid);
	*ret = v;
	*ret_n = n;
	return 0;
}

int fd_scan__run(const struct owner_maps *maps, struct intern *tagged, struct error *err)
{
	_cleanup_(scan__reset) struct fd_scan l = {.maps = maps, .before = tagged};
	_cleanup_free_ struct socket_owner *v = NULL;
	uint32_t bad = 0;
	size_t n = 0;
	int r = read_owners(maps->processes, &v, &n);

	if (r)
		return err__set(err, r, "cannot read the processes map: %m");
	for (size_t i = 0; i < n; i++) {
		int failed = scan__process(&l, &v[i]);

		/* The process may have exited. */
		if (!failed || failed == -ESRCH || failed == -ENOENT || r)
			continue;
		r = failed;
		bad = v[i].tgid;
	}
	intern__reset(tagged);
	*tagged = l.now;
	l.now = (struct intern){0};
	if (r == -EPERM || r == -EACCES)
		return err__set(err, r,
				"may not scan the sockets of process %u: needs CAP_SYS_PTRACE",
				bad);
	return r ? err__set(err, r, "cannot scan the sockets of process %u: %m", bad) : 0;
}
