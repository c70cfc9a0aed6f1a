// SPDX-License-Identifier: GPL-2.0-only
/*
 * procfs.c: reads the processes. Each is read through a descriptor of its directory, so reads fail
 * once it has exited, even if its pid has been reused.
 */
#include "inject/discover/procfs.h"

#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/file.h"
#include "lib/os/worker.h"
#include "lib/units.h"

#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/stat.h>

enum { MAX_STAT = 4096, MAX_ARGV = 16 * 1024, MAX_STATUS = 64 * 1024 };

/* From linux/sched.h, field 9 of /proc/PID/stat. */
#define PF_KTHREAD 0x00200000u

/* The fields follow the name, which may contain spaces and parentheses, so find the last ')'. */
int procfs__parse_stat(const char *stat, struct discover_process *p)
{
	const char *end = strrchr(stat, ')');
	unsigned long long start;
	unsigned int flags;
	int ppid, threads;
	char state;

	if (!end ||
	    sscanf(end + 1,
		   " %c %d %*d %*d %*d %*d %u %*u %*u %*u %*u %*u %*u %*d %*d %*d %*d %d %*d %llu",
		   &state, &ppid, &flags, &threads, &start) != 5)
		return -EBADMSG;
	/* A zombie has no namespace and no files any more, unless only its main thread has exited. */
	if ((state == 'Z' && threads <= 1) || state == 'X' || state == 'x')
		return -ESRCH;
	p->main_exited = state == 'Z';
	p->ppid = ppid;
	p->kernel = flags & PF_KTHREAD;
	p->start = start;
	return 0;
}

static int read_stat(int dir, const char *name, struct discover_process *p)
{
	_cleanup_free_ char *buf = NULL;
	size_t n;
	int r = file__read_at(dir, name, MAX_STAT, false, &buf, &n);

	if (r)
		return r;
	return procfs__parse_stat(buf, p);
}

uint64_t discover__start_time(pid_t pid)
{
	struct discover_process p = {0};
	char path[32];

	snprintf(path, sizeof(path), "/proc/%d/stat", pid);
	return read_stat(AT_FDCWD, path, &p) ? 0 : p.start;
}

int discover_process__open(pid_t pid, uint64_t start)
{
	_cleanup_close_ int fd = pidfd_open(pid, 0);

	if (fd < 0)
		return -errno;
	/* Check the start time after opening the pidfd, in case the PID was reused before that. */
	return start && discover__start_time(pid) == start ? TAKE_FD(fd) : -ESRCH;
}

static int read_comm(int dir, struct discover_process *p)
{
	_cleanup_free_ char *buf = NULL;
	size_t n;
	int r = file__read_at(dir, "comm", DISCOVER_COMM - 1, true, &buf, &n);

	if (r)
		return r;
	/* Remove the newline that the kernel adds. A newline before that belongs to the name. */
	if (n && buf[n - 1] == '\n')
		buf[--n] = 0;
	snprintf(p->comm, sizeof(p->comm), "%s", buf);
	return 0;
}

int procfs__parse_uid(const char *status, uid_t *ret)
{
	/* The line "Name:" comes before it; newlines in the name are escaped. */
	const char *at = strstr(status, "\nUid:\t");
	unsigned int uid;

	if (!at || sscanf(at + 6, "%*u %u", &uid) != 1)
		return -EBADMSG;
	*ret = uid;
	return 0;
}

int procfs__parse_tgid(const char *status, pid_t *ret)
{
	const char *at = strstr(status, "\nTgid:\t");

	return at && sscanf(at + 7, "%d", ret) == 1 ? 0 : -EBADMSG;
}

/*
 * The effective user owns the directory, but not a copy of it. The file `status` is avoided because
 * it lists all groups of the process, which may be 65,536.
 */
static int read_uid(const struct snapshot_builder *builder, int dir, struct discover_process *p)
{
	_cleanup_free_ char *buf = NULL;
	struct stat st;
	size_t n;
	int r;

	if (!*builder->s->root) {
		if (fstat(dir, &st))
			return -errno;
		p->uid = st.st_uid;
		return 0;
	}
	r = file__read_at(dir, "status", MAX_STATUS, true, &buf, &n);
	if (r)
		return r;
	return procfs__parse_uid(buf, &p->uid);
}

static int read_argv(struct snapshot_builder *builder, int dir, struct discover_process *p)
{
	_cleanup_free_ char *buf = NULL;
	size_t n;
	int r = file__read_at(dir, "cmdline", MAX_ARGV, true, &buf, &n);

	if (r)
		return r;
	while (n && !buf[n - 1])
		n--;
	p->argv = arena__bytes(builder->s->arena, buf, n);
	p->argv_len = n;
	return 0;
}

static int read_exe(struct snapshot_builder *builder, int dir, struct discover_process *p)
{
	static const char deleted[] = " (deleted)";
	char buf[PATH_MAX];
	size_t tail = strlen(deleted);
	ssize_t n = file__read_link(dir, "exe", buf, sizeof(buf));

	/* A kernel thread has no program. */
	if (n < 0)
		return n == -ENOENT && !p->argv_len ? 0 : (int)n;
	if ((size_t)n > tail && strcmp(buf + n - tail, deleted) == 0)
		buf[(size_t)n - tail] = 0;
	p->exe = snapshot_builder__intern(builder, buf);
	return 0;
}

static int read_netns(struct snapshot_builder *builder, int dir, struct discover_process *p)
{
	struct discover_netns *netns;
	unsigned long ino;
	char buf[64], end;
	ssize_t n = file__read_link(dir, "ns/net", buf, sizeof(buf));

	if (n < 0)
		return (int)n;
	if (sscanf(buf, "net:[%lu%c", &ino, &end) != 2 || end != ']')
		return -EBADMSG;
	netns = snapshot_builder__netns(builder,
					&(struct netns_id){.dev = builder->nsfs, .ino = ino});
	netns->n_processes++;
	netns->host |= p->kernel;
	p->netns = (uint32_t)(netns - builder->s->netns);
	return 0;
}

static char *path_of(char *line)
{
	static const char deleted[] = " (deleted)";
	char *path = strchr(line, ':');
	size_t n;

	path = path ? strchr(path + 1, ':') : NULL;
	if (!path || path[1] != '/')
		return NULL;
	path++;
	n = strlen(path);
	if (n > strlen(deleted) && strcmp(path + n - strlen(deleted), deleted) == 0)
		path[n - strlen(deleted)] = 0;
	return path;
}

/*
 * Lines are ID:CONTROLLERS:PATH, with ID 0 for v2. Of the v1 paths, use systemd's unless it is the
 * root, and otherwise the longest.
 */
int procfs__parse_cgroup(char *text, const char **ret_v2, const char **ret_v1)
{
	char *line, *v2 = NULL, *v1 = NULL;
	bool by_systemd = false;

	while ((line = strsep(&text, "\n"))) {
		bool systemd = strstr(line, ":name=systemd:") != NULL;
		bool unified = strncmp(line, "0::", 3) == 0;
		char *path = path_of(line);

		if (!path)
			continue;
		if (unified) {
			v2 = path;
		} else if (systemd && path[1]) {
			v1 = path;
			by_systemd = true;
		} else if (!by_systemd && (!v1 || strlen(path) > strlen(v1))) {
			v1 = path;
		}
	}
	if (!v2 && !v1)
		return -EBADMSG;
	*ret_v2 = v2;
	*ret_v1 = v1;
	return 0;
}

static int read_cgroup(struct snapshot_builder *builder, int dir, struct discover_process *p)
{
	_cleanup_free_ char *buf = NULL;
	const char *v2, *v1;
	size_t n;
	int r = file__read_at(dir, "cgroup", MAX_CGROUP, false, &buf, &n);

	if (r)
		return r;
	r = procfs__parse_cgroup(buf, &v2, &v1);
	if (r)
		return r;
	p->cgroup = snapshot_builder__cgroup(builder, v2, v1);
	return 0;
}

static const char *user_name(struct snapshot_builder *builder, uid_t uid)
{
	uint32_t i = intern__put(&builder->uids, &uid, sizeof(uid));

	if (i == builder->n_users)
		*ARRAY_ADD(builder->users, builder->n_users) =
			arena__printf(builder->s->arena, "%u", uid);
	return builder->users[i];
}

/*
 * Adds @p to the workers if it is one, or the child of one. A worker runs in the namespace of a
 * pod. When only workers are left, the pod is gone.
 */
static bool add_worker(struct snapshot *s, const struct discover_process *p)
{
	struct discover_worker w = {p->pid, p->ppid, !strcmp(p->comm, WORKER_NAME_EXEMPT)};
	size_t parent = 0;

	while (parent < s->n_workers && s->workers[parent].pid != p->ppid)
		parent++;
	if (parent < s->n_workers)
		w.exempt = s->workers[parent].exempt;
	else if (p->ppid != s->self || (!w.exempt && strcmp(p->comm, WORKER_NAME) != 0))
		return false;
	*ARRAY_ADD(s->workers, s->n_workers) = w;
	return true;
}

/* Returns the directory of a thread of the process @dir that has not exited, or -ESRCH. */
static int open_live_thread(int dir)
{
	const int fd = openat(dir, "task", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	_cleanup_closedir_ DIR *d = fd < 0 ? NULL : fdopendir(fd);
	char link[64];

	if (!d)
		safe_close(fd);
	for (const struct dirent *e; d && (e = readdir(d));) {
		_cleanup_close_ int thread =
			openat(fd, e->d_name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

		if (thread >= 0 && file__read_link(thread, "ns/net", link, sizeof(link)) >= 0)
			return TAKE_FD(thread);
	}
	return -ESRCH;
}

/* If stat, comm or the user cannot be read, the process has exited. Other files may be missing. */
static int read_process(struct snapshot_builder *builder, int dir, struct discover_process *p)
{
	_cleanup_close_ int thread = -1;
	int argv, exe, netns, cgroup, r = read_stat(dir, "stat", p);

	if (r)
		return r;
	r = read_comm(dir, p);
	if (r)
		return r;
	r = read_uid(builder, dir, p);
	if (r)
		return r;
	if (add_worker(builder->s, p))
		return -ECHILD;
	if (p->main_exited)
		dir = thread = open_live_thread(dir);
	if (dir < 0)
		return dir;
	p->user = user_name(builder, p->uid);
	argv = read_argv(builder, dir, p);
	exe = read_exe(builder, dir, p);
	netns = read_netns(builder, dir, p);
	cgroup = read_cgroup(builder, dir, p);
	/* Each is read even if another fails. Only the first error is counted. */
	r = argv ?: exe ?: netns ?: cgroup;
	if (r == -ESRCH)
		return r;
	if (r)
		skipped__count(&builder->s->skipped, r);
	return 0;
}

/*
 * Like read_process(), but only for the processes of pods and for kthreadd, which identifies the
 * host's namespace.
 */
static int read_pod_process(struct snapshot_builder *builder, int dir, struct discover_process *p)
{
	enum { KTHREADD = 2 };
	int r = read_cgroup(builder, dir, p);

	if (p->pid != KTHREADD && (r || builder->s->cgroups[p->cgroup].pod == DISCOVER_NONE))
		return -ESRCH;
	r = read_stat(dir, "stat", p);
	if (r)
		return r;
	return read_netns(builder, dir, p);
}

static void add_process(struct snapshot_builder *builder, const char *name)
{
	static int (*const readers[])(struct snapshot_builder *, int, struct discover_process *) = {
		[SNAPSHOT_OF_ALL] = read_process,
		[SNAPSHOT_OF_PODS] = read_pod_process,
		[SNAPSHOT_OF_NETNS] = read_netns,
	};
	struct discover_process p = {
		.user = "", .exe = "", .argv = "", .netns = DISCOVER_NONE, .cgroup = DISCOVER_NONE};
	_cleanup_close_ int dir = -1;
	uint64_t pid;
	int r;

	if (!units__unsigned(name, INT_MAX, &pid) || !pid)
		return;
	p.pid = (pid_t)pid;
	dir = openat(builder->proc, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	r = dir < 0 ? -errno : readers[builder->scope](builder, dir, &p);
	if (!r)
		*ARRAY_ADD(builder->s->processes, builder->s->n_processes) = p;
	else if (r != -ECHILD)
		skipped__count(&builder->s->skipped, r);
}

ORDER_BY(by_pid, struct discover_process, pid);

int procfs__read(struct snapshot_builder *builder)
{
	_cleanup_closedir_ DIR *d = NULL;
	_cleanup_close_ int fd = openat(builder->proc, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	struct dirent *e;

	d = fd < 0 ? NULL : fdopendir(fd);
	if (!d)
		return -errno;
	fd = -1; /* the stream owns it now */
	while ((e = readdir(d)))
		add_process(builder, e->d_name);
	if (builder->s->n_processes)
		qsort(builder->s->processes, builder->s->n_processes,
		      sizeof(*builder->s->processes), by_pid);
	return 0;
}
