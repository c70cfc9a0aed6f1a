// SPDX-License-Identifier: GPL-2.0-only
/*
 * sources.c: no daemon is queried, and no path is configured. A log is a file that somebody has open
 * for writing: a process as its standard output, or a container runtime under the id of the
 * container or pod. So nobody can make chaos copy a file into a report that they could not write to
 * themselves. What goes to the journal is read through journalctl(1).
 */
#include "observe/logs/sources.h"
#include "inject/selection/selection.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/os/process.h"

#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#define JOURNALS_MAX 16 /* each costs a process */

static bool is_open(const struct log_sources *all, const struct stat *file)
{
	struct stat st;

	for (size_t i = 0; i < all->n; i++)
		if (!fstat(all->v[i].fd, &st) && st.st_dev == file->st_dev &&
		    st.st_ino == file->st_ino)
			return true;
	return false;
}

/* Takes ownership of @fd, which may be negative. Returns NULL if it was not added. */
static struct log_source *add_file(struct log_sources *all, const char *node, const char *name,
				   int fd)
{
	struct log_source *s;
	struct stat st;

	if (fd < 0 || all->n == LOG_SOURCES_MAX || fstat(fd, &st) || is_open(all, &st)) {
		safe_close(fd);
		return NULL;
	}
	lseek(fd, 0, SEEK_END);
	s = ARRAY_ADD(all->v, all->n);
	*s = (struct log_source){.node = node, .name = xstrdup(name), .fd = fd};
	return s;
}

static void add_lab(struct log_sources *all, const struct lab *lab)
{
	const char *node, *path;

	for (size_t i = 0; (node = lab__log(lab, i, &path)); i++) {
		const char *file = strrchr(path, '/') + 1;
		_cleanup_free_ char *name = xstrndup(file, strlen(file) - strlen(".log"));

		add_file(all, node, name, lab_log__open(path, O_RDONLY));
	}
}

/* The real user ID, or -1. Anybody can get an effective ID of 0 by executing a setuid program. */
static int64_t real_uid(pid_t pid)
{
	return file__process_status(pid, "\nUid:");
}

/*
 * Is the descriptor @fd of @pid open for writing to @file? The process can replace it between any
 * two system calls, so both are checked on a copy. Where the kernel gives none (Yama, or Linux before
 * 5.6), the file must belong to the user of the process.
 */
static bool writes_to(pid_t pid, int fd, const struct stat *file)
{
	_cleanup_close_ int pidfd = (int)syscall(SYS_pidfd_open, pid, 0);
	_cleanup_close_ int copy = pidfd < 0 ? -1 : (int)syscall(SYS_pidfd_getfd, pidfd, fd, 0);
	struct stat st;

	if (copy < 0)
		return (errno == EPERM || errno == ENOSYS) && real_uid(pid) == file->st_uid;
	return (fcntl(copy, F_GETFL) & O_ACCMODE) != O_RDONLY && !fstat(copy, &st) &&
	       st.st_dev == file->st_dev && st.st_ino == file->st_ino;
}

/*
 * Opens the file behind the descriptor @fd of @pid, if it is a regular file that is open for writing
 * and, unless @owner is 0, belongs to @owner. O_PATH comes first because opening a device or a FIFO
 * has side effects.
 */
static int open_written(pid_t pid, int fd, uid_t owner)
{
	_cleanup_free_ char *link = xasprintf("/proc/%d/fd/%d", (int)pid, fd);
	_cleanup_close_ int handle = open(link, O_PATH | O_CLOEXEC);
	struct stat file, mode;
	char path[64];

	if (handle < 0 || fstat(handle, &file) || !S_ISREG(file.st_mode) || lstat(link, &mode) ||
	    !(mode.st_mode & S_IWUSR) || (owner && file.st_uid != owner) ||
	    !writes_to(pid, fd, &file))
		return -ENOENT;
	snprintf(path, sizeof(path), "/proc/self/fd/%d", handle);
	return open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
}

static void add_output(struct log_sources *all, const char *node, const struct discover_process *p)
{
	for (int fd = STDOUT_FILENO; fd <= STDERR_FILENO; fd++)
		add_file(all, node, p->comm, open_written(p->pid, fd, 0));
}

static bool has_source(const struct log_sources *all, const char *node, const char *name)
{
	for (size_t i = 0; i < all->n; i++)
		if (all->v[i].node == node && !strcmp(all->v[i].name, name))
			return true;
	return false;
}

/* @match is an argument of journalctl that selects the entries. */
static void add_journal(struct log_sources *all, const char *node, const char *name,
			const char *match)
{
	const char *const argv[] = {"journalctl",   "--follow", "--lines=0", "--quiet",
				    "--output=cat", match,	NULL};
	_cleanup_close_ int writer = -1;
	struct log_source *s;
	size_t journals = 0;
	int fds[2];

	for (size_t i = 0; i < all->n; i++)
		journals += all->v[i].journalctl > 0;
	if (journals == JOURNALS_MAX || has_source(all, node, name) ||
	    !program__is_installed(argv[0]) || pipe2(fds, O_CLOEXEC))
		return;
	writer = fds[1];
	fcntl(fds[0], F_SETFL, O_NONBLOCK);
	s = add_file(all, node, name, fds[0]);
	if (!s)
		return;
	s->journalctl = process__fork(&(struct fork_options){
		.flags = FORK_RESET_SIGNALS | FORK_NEW_SESSION | FORK_CLOSE_FDS,
		.death_signal = SIGKILL,
		.stdio = FORK_STDIO(FORK_DEV_NULL, writer, FORK_DEV_NULL),
	});
	if (s->journalctl)
		return;
	execvp(argv[0], (char *const *)argv);
	_exit(1);
}

static bool writes_container_logs(const struct discover_process *p)
{
	return !strcmp(p->comm, "conmon") || !strcmp(p->comm, "dockerd") ||
	       !strcmp(p->comm, "containerd");
}

/* Does the parent of a process of @c, such as its conmon or shim, run as @uid? */
static bool is_started_by(const struct snapshot *s, const struct discover_container *c, int64_t uid)
{
	for (size_t i = 0; i < s->n_processes; i++) {
		const struct discover_process *p = &s->processes[i];
		const struct discover_process *parent =
			process__container(s, p) == c ? snapshot__process(s, p->ppid) : NULL;

		if (parent && parent->uid == uid)
			return true;
	}
	return false;
}

/* The log of a container in a pod is .../NAMESPACE_POD_UID/CONTAINER/N.log. */
static char *name_in_pod(const struct discover_pod *pod, const char *path)
{
	const char *container = strchr(strstr(path, pod->uid), '/');

	container = container ? container + 1 : "";
	return xasprintf("%s/%.*s", pod->name ?: pod->uid, (int)strcspn(container, "/"), container);
}

struct wanted_container {
	const char *node, *name;
	const struct discover_container *container;
	const struct discover_pod *pod; /* of Kubernetes, or NULL */
};

/* Returns whether the runtime @pid, of the user @uid, has a log of @w open. */
static bool add_runtime_files(struct log_sources *all, const struct wanted_container *w, pid_t pid,
			      uid_t uid)
{
	_cleanup_free_ char *fds = xasprintf("/proc/%d/fd", (int)pid);
	_cleanup_closedir_ DIR *dir = opendir(fds);
	const struct dirent *entry;
	bool found = false;

	while (dir && (entry = readdir(dir))) {
		_cleanup_free_ char *link = xasprintf("%s/%s", fds, entry->d_name), *name = NULL;
		char path[PATH_MAX] = "";
		const ssize_t n = readlink(link, path, sizeof(path) - 1);
		struct log_source *s;

		if (n < 4 || strcmp(path + n - 4, ".log") != 0)
			continue;
		if (w->pod && strstr(path, w->pod->uid))
			name = name_in_pod(w->pod, path);
		else if (!strstr(path, w->container->id))
			continue;
		/* Docker's `local` driver has a binary format. */
		if (strstr(path, "/local-logs/"))
			continue;
		found = true;
		s = add_file(all, w->node, name ?: w->name,
			     open_written(pid, (int)strtol(entry->d_name, NULL, 10), uid));
		if (!s)
			continue;
		s->format = strstr(path, "-json.log") ? LOG_DOCKER : LOG_CRI;
		s->path = xstrdup(path);
	}
	return found;
}

static void add_container(struct log_sources *all, const char *node,
			  const struct snapshot *snapshot, const struct discover_container *c)
{
	const struct discover_pod *pod = DISCOVER_AT(snapshot->pods, c->pod);
	_cleanup_free_ char *short_id = xstrndup(c->id, 12);
	_cleanup_free_ char *match = xasprintf("CONTAINER_ID_FULL=%s", c->id);
	const struct wanted_container w = {node, c->name ?: short_id, c,
					   pod && !pod->podman ? pod : NULL};
	bool found = false;

	for (size_t i = 0; i < snapshot->n_processes; i++) {
		const struct discover_process *p = &snapshot->processes[i];
		const int64_t uid = writes_container_logs(p) ? real_uid(p->pid) : -1;

		/* Any user can give a process the name of a runtime. */
		if (uid == 0 || (uid > 0 && is_started_by(snapshot, c, uid)))
			found |= add_runtime_files(all, &w, p->pid, (uid_t)uid);
	}
	if (!found && !w.pod)
		add_journal(all, node, w.name, match);
}

static void add_member(struct log_sources *all, const struct selection *sel,
		       const struct selection_member *m)
{
	const struct snapshot *snapshot = &sel->snapshot;
	const char *node = sel->e->endpoints[m->endpoint].name;
	const enum selector_kind kind = m->selector->kind;
	_cleanup_free_ bool *done = xcalloc(snapshot->n_containers + 1, sizeof(*done));

	/* An address or a namespace says where packets go, not whose output the user wants. */
	if (kind != SELECTOR_PROCESS && kind != SELECTOR_CGROUP && kind != SELECTOR_UNIT &&
	    kind != SELECTOR_CONTAINER && kind != SELECTOR_PODS)
		return;
	for (size_t i = 0; i < m->match.n_processes && all->n < LOG_SOURCES_MAX; i++) {
		const struct discover_process *p = &snapshot->processes[m->match.processes[i]];
		const struct discover_cgroup *cgroup = DISCOVER_AT(snapshot->cgroups, p->cgroup);
		const struct discover_container *c = process__container(snapshot, p);

		add_output(all, node, p);
		if (kind == SELECTOR_UNIT && cgroup && cgroup->unit) {
			_cleanup_free_ char *match = xasprintf("--unit=%s", cgroup->unit);

			add_journal(all, node, cgroup->unit, match);
		} else if ((kind == SELECTOR_CONTAINER || kind == SELECTOR_PODS) && c &&
			   !c->infra && !done[c - snapshot->containers]) {
			done[c - snapshot->containers] = true;
			add_container(all, node, snapshot, c);
		}
	}
}

void log_sources__open(const struct selection *sel, struct log_sources *ret)
{
	if (sel->lab)
		add_lab(ret, sel->lab);
	for (size_t i = 0; i < sel->n; i++)
		add_member(ret, sel, &sel->v[i]);
}

void log_sources__close(struct log_sources *s)
{
	for (size_t i = 0; i < s->n; i++) {
		struct log_source *x = &s->v[i];

		if (x->journalctl > 0 && !kill(x->journalctl, SIGKILL))
			TEMP_FAILURE_RETRY(waitpid(x->journalctl, NULL, 0));
		safe_close(x->fd);
		free(x->name);
		free(x->path);
	}
	free(s->v);
	*s = (struct log_sources){0};
}
