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
#include <sys/socket.h>
#include <sys/syscall.h>

struct socket_owner {
	uint32_t tgid;
	bool passive; /* its owner has CHAOS_OWNER_PASSIVE */
};

ORDER_BY(by_rank, struct socket_owner, passive, tgid);

struct fd_scan {
	const struct owner_maps *maps;
	const struct intern *before; /* struct tagged_socket, from the previous scan */
	struct intern now;
	struct intern seen; /* uint64_t: sockets that an earlier process has open */
};

/* A socket whose storage already contains this process. */
struct tagged_socket {
	uint64_t socket, tgid;
};

static void scan__reset(struct fd_scan *scan)
{
	intern__reset(&scan->now);
	intern__reset(&scan->seen);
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

static int tag_socket(const struct fd_scan *scan, int fd, const struct socket_owner *process)
{
	struct chaos_socket s = {.tgid = process->tgid};
	socklen_t len = sizeof(int);
	int domain;

	if (getsockopt(fd, SOL_SOCKET, SO_DOMAIN, &domain, &len) < 0)
		return -errno;
	if (domain != AF_INET && domain != AF_INET6)
		return 0;
	return bpf_map_update_elem(scan->maps->sockets, &fd, &s, BPF_ANY);
}

/* Processes are visited by rank, and a socket is assigned to the first that has it open. */
static int scan__socket(struct fd_scan *scan, const struct socket_owner *process, int pid_fd,
			int target, uint64_t ino)
{
	const struct tagged_socket key = {.socket = ino, .tgid = process->tgid};
	_cleanup_close_ int fd = -1;
	size_t n_before = scan->seen.n;
	int r = 0;

	if (intern__put(&scan->seen, &ino, sizeof(ino)) < n_before)
		return 0;
	if (intern__find(scan->before, &key, sizeof(key)) == HASH_NONE) {
		fd = (int)syscall(SYS_pidfd_getfd, pid_fd, target, 0);
		r = fd < 0 ? -errno : tag_socket(scan, fd, process);
	}
	if (r)
		return r;
	intern__put(&scan->now, &key, sizeof(key));
	return 0;
}

static int scan__process(struct fd_scan *scan, const struct socket_owner *process)
{
	_cleanup_close_ int pid_fd = (int)syscall(SYS_pidfd_open, (pid_t)process->tgid, 0);
	_cleanup_closedir_ DIR *dir = NULL;
	const struct dirent *e;
	char path[32];
	int r = 0;

	if (pid_fd < 0)
		return -errno;
	snprintf(path, sizeof(path), "/proc/%u/fd", process->tgid);
	dir = opendir(path);
	if (!dir)
		return -errno;
	while ((e = readdir(dir))) {
		uint64_t ino;
		int error;

		if (!is_socket(dirfd(dir), e->d_name, &ino))
			continue;
		error = scan__socket(scan, process, pid_fd, atoi(e->d_name), ino);
		/* The socket has since been closed, or the descriptor has been reused. */
		if (error && error != -EBADF && error != -ENOTSOCK && !r)
			r = error;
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
			v[n++] = (struct socket_owner){
				.tgid = key[i], .passive = entry[i].owner & CHAOS_OWNER_PASSIVE};
	qsort(v, n, sizeof(*v), by_rank);
	*ret = v;
	*ret_n = n;
	return 0;
}

int fd_scan__run(const struct owner_maps *maps, struct intern *tagged, struct error *err)
{
	_cleanup_(scan__reset) struct fd_scan scan = {.maps = maps, .before = tagged};
	_cleanup_free_ struct socket_owner *v = NULL;
	uint32_t failed_tgid = 0;
	size_t n = 0;
	int r = read_owners(maps->processes, &v, &n);

	if (r)
		return err__set(err, r, "cannot read the processes map: %m");
	for (size_t i = 0; i < n; i++) {
		int error = scan__process(&scan, &v[i]);

		/* The process may have exited. */
		if (!error || error == -ESRCH || error == -ENOENT || r)
			continue;
		r = error;
		failed_tgid = v[i].tgid;
	}
	intern__reset(tagged);
	*tagged = scan.now;
	scan.now = (struct intern){0};
	if (r == -EPERM || r == -EACCES)
		return err__set(err, r,
				"may not scan the sockets of process %u: needs CAP_SYS_PTRACE",
				failed_tgid);
	return r ? err__set(err, r, "cannot scan the sockets of process %u: %m", failed_tgid) : 0;
}
