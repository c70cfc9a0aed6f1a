// SPDX-License-Identifier: GPL-2.0-only
/*
 * sources.c: no daemon is queried, and no path is configured. A log is a file that somebody has
 * open for writing: a process as its standard output, or a container runtime under the id of the
 * container or pod. So nobody can make chaos copy a file into a report that they could not write to
 * themselves. What goes to the journal is read through journalctl(1).
 */
#include "observe/logs/sources.h"
#include "inject/selection/members_file.h"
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
	*s = (struct log_source){.node = node, .name = xstrdup(name), .fd = fd, .dir_fd = -1};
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
 * two system calls, so both are checked on a copy. Where the kernel gives none (Yama, or Linux
 * before 5.6), the file must belong to the user of the process.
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
 * Opens the file behind the descriptor @fd of @pid, if it is a regular file that is open for
 * writing and, unless @owner is 0, belongs to @owner. O_PATH comes first because opening a device
 * or a FIFO has side effects.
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

struct wanted_container {
	const char *node, *name;
	const char *id;			/* or NULL for all containers of the pod */
	const char *pod_uid, *pod_name; /* of Kubernetes, or NULL */
	const char *ns;			/* as in struct log_source */
};

/*
 * Returns the name of the log at @path if it belongs to @w, else NULL. The log of a container in a
 * pod is .../NAMESPACE_POD_UID/CONTAINER/N.log, and none of these names can contain an underscore.
 */
static char *name_of_log(const struct wanted_container *w, const char *path)
{
	_cleanup_free_ char *pod = w->pod_uid ? xasprintf("_%s/", w->pod_uid) : NULL;
	const char *container = pod ? strstr(path, pod) : NULL;

	if (!container)
		return w->id && strstr(path, w->id) ? xstrdup(w->name) : NULL;
	container += strlen(pod);
	return xasprintf("%s/%.*s", w->pod_name, (int)strcspn(container, "/"), container);
}

/*
 * The directory is opened through the runtime, since an agent is in another mount namespace. A user
 * may control the path, so it counts only if the log is in it.
 */
static void open_directory(struct log_source *s, pid_t pid, const char *path)
{
	const char *file = strrchr(path, '/') + 1;
	_cleanup_free_ char *dir =
		xasprintf("/proc/%d/root%.*s", (int)pid, (int)(file - path), path);
	_cleanup_close_ int fd = open(dir, O_PATH | O_DIRECTORY | O_CLOEXEC);
	struct stat log, entry;

	if (fd < 0 || fstat(s->fd, &log) || fstatat(fd, file, &entry, AT_SYMLINK_NOFOLLOW) ||
	    log.st_dev != entry.st_dev || log.st_ino != entry.st_ino)
		return;
	s->dir_fd = TAKE_FD(fd);
	s->file = xstrdup(file);
}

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

		/* Docker's `local` driver has a binary format. */
		if (n < 4 || *path != '/' || strcmp(path + n - 4, ".log") != 0 ||
		    strstr(path, "/local-logs/"))
			continue;
		name = name_of_log(w, path);
		if (!name)
			continue;
		found = true;
		s = add_file(all, w->node, name,
			     open_written(pid, (int)strtol(entry->d_name, NULL, 10), uid));
		if (!s)
			continue;
		s->format = strstr(path, "-json.log") ? LOG_DOCKER : LOG_CRI;
		s->ns = w->ns ? xstrdup(w->ns) : NULL;
		open_directory(s, pid, path);
	}
	return found;
}

static void add_container(struct log_sources *all, const char *node,
			  const struct snapshot *snapshot, const struct discover_container *c)
{
	const struct discover_pod *pod = DISCOVER_AT(snapshot->pods, c->pod);
	_cleanup_free_ char *short_id = xstrndup(c->id, 12);
	_cleanup_free_ char *match = xasprintf("CONTAINER_ID_FULL=%s", c->id);
	struct wanted_container w = {node, c->name ?: short_id, c->id};
	bool found = false;

	if (pod && !pod->podman) {
		w.pod_uid = pod->uid;
		w.pod_name = pod->name ?: pod->uid;
	}
	for (size_t i = 0; i < snapshot->n_processes; i++) {
		const struct discover_process *p = &snapshot->processes[i];
		const int64_t uid = writes_container_logs(p) ? real_uid(p->pid) : -1;

		/* Any user can give a process the name of a runtime. */
		if (uid == 0 || (uid > 0 && is_started_by(snapshot, c, uid)))
			found |= add_runtime_files(all, &w, p->pid, (uid_t)uid);
	}
	if (!found && !w.pod_uid)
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

/* A process in a pod may be root and take the name of a runtime. */
static bool is_runtime_of_node(const struct snapshot *s, const struct discover_process *p)
{
	const struct discover_cgroup *cgroup = DISCOVER_AT(s->cgroups, p->cgroup);

	return writes_container_logs(p) && real_uid(p->pid) == 0 &&
	       (!process__container(s, p) || cgroup->pod == DISCOVER_NONE);
}

/* In a cluster, only what `kubectl logs` shows is recorded, and only where the agent allows it. */
static void add_cluster_pods(struct log_sources *all, const struct selection *sel)
{
	const struct members_file *m = sel->members;
	struct snapshot s = {0};
	struct error ignored = {0};
	size_t allowed = 0, here = 0;

	for (const struct member_pod *pod = m->pods; pod < m->pods + m->n_pods; pod++) {
		const struct wanted_container w = {.node = sel->e->endpoints[pod->endpoint].name,
						   .pod_uid = pod->uid,
						   .pod_name = pod->name,
						   .ns = pod->ns};

		if (!members_file__allows_logs(m, pod->ns))
			continue;
		allowed++;
		/* The snapshot of the selection may have only the processes of pods. */
		if (!pod->here || (!here++ && snapshot__take("", &s, &ignored)))
			continue;
		for (size_t i = 0; i < s.n_processes; i++)
			if (is_runtime_of_node(&s, &s.processes[i]))
				add_runtime_files(all, &w, s.processes[i].pid, 0);
	}
	all->fraction = here ? (double)here / (double)allowed : 0;
	snapshot__reset(&s);
}

void log_sources__open(const struct selection *sel, struct log_sources *ret)
{
	if (selection__lists_pods(sel)) {
		add_cluster_pods(ret, sel);
		return;
	}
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
		safe_close(x->dir_fd);
		free(x->name);
		free(x->file);
		free(x->ns);
	}
	free(s->v);
	*s = (struct log_sources){0};
}
