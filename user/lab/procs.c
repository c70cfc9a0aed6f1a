// SPDX-License-Identifier: GPL-2.0-only
#include "lab/procs.h"

#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/file.h"

#include <ctype.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/stat.h>
#include <sys/syscall.h>

enum { TASK_COMM_LEN = 16, RESUME_REPEATS = 4, RESUME_INTERVAL_US = 10000 };

static bool ns_of(int proc, pid_t pid, const char *kind, struct netns_id *ret)
{
	char path[64];
	struct stat st;

	snprintf(path, sizeof(path), "%d/ns/%s", pid, kind);
	if (fstatat(proc, path, &st, 0))
		return false;
	*ret = (struct netns_id){.dev = st.st_dev, .ino = st.st_ino};
	return true;
}

/* Returns the parent of @pid, 0 if we cannot see one, or -1 if @pid has exited. */
static pid_t parent_of(int proc, pid_t pid)
{
	_cleanup_free_ char *path = xasprintf("%d/stat", pid), *stat = NULL;
	const char *state;
	size_t len;

	if (file__read_at(proc, path, 4096, true, &stat, &len) < 0)
		return -1;
	state = strrchr(stat, ')');
	/* A process that is being reaped has the state X, and shows no parent. */
	return state && strlen(state) > 4 && state[2] != 'X' ? (pid_t)strtol(state + 4, NULL, 10)
							     : -1;
}

static bool descends_from(int proc, pid_t pid, pid_t ancestor)
{
	while (pid > 0 && pid != ancestor)
		pid = parent_of(proc, pid);
	return pid > 0;
}

/* All other processes descend from the init, which also adopts those whose parent exits. */
static bool is_guest(int proc, pid_t pid, const struct pidns *ns)
{
	while (pid > 0 && pid != ns->init)
		pid = parent_of(proc, pid);
	return !pid;
}

/* With @own, the PID namespace of chaos, it accepts processes in a namespace below that of the lab too. */
static void visit(int proc, pid_t pid, const struct pidns *ns, const struct netns_id *own,
		  procs_fn *fn, void *arg)
{
	_cleanup_close_ int pidfd = -1;
	struct netns_id id, again;

	if (pid == ns->init || !ns_of(proc, pid, "pid", &id))
		return;
	if (netns_id__equal(&id, &ns->id)
		    ? is_guest(proc, pid, ns)
		    : !own || netns_id__equal(&id, own) || !descends_from(proc, pid, ns->init))
		return;
	/*
	 * Read it again: the pid may have been reused before the pidfd was opened, but not after.
	 */
	pidfd = pidfd_open(pid, 0);
	if (pidfd < 0 || !ns_of(proc, pid, "pid", &again) || !netns_id__equal(&id, &again) ||
	    !ns_of(proc, pid, "net", &id))
		return;
	fn(pid, pidfd, &id, arg);
}

/*
 * A sandbox such as bubblewrap gives a server a @nested PID namespace. @netns, unless it is NULL, skips
 * the processes of other nodes and labs, whose ancestors take long to read.
 */
static int scan(const struct pidns *ns, bool nested, const struct netns_id *netns, procs_fn *fn,
		void *arg)
{
	_cleanup_closedir_ DIR *dir = opendir("/proc");
	const struct dirent *d;
	struct netns_id own;

	if (!dir)
		return -errno;
	nested = nested && ns_of(dirfd(dir), getpid(), "pid", &own);
	while ((d = readdir(dir))) {
		const pid_t pid = (pid_t)strtol(d->d_name, NULL, 10);
		struct netns_id id;

		if (pid > 0 &&
		    (!netns || (ns_of(dirfd(dir), pid, "net", &id) && netns_id__equal(&id, netns))))
			visit(dirfd(dir), pid, ns, nested ? &own : NULL, fn, arg);
	}
	return 0;
}

int procs__each(const struct pidns *ns, procs_fn *fn, void *arg)
{
	return scan(ns, false, NULL, fn, arg);
}

struct process_search {
	struct lab_process *v;
	size_t n;
};

static char *read_proc(pid_t pid, const char *name)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/%s", pid, name);
	char *text = NULL;
	size_t len;

	return file__read_at(AT_FDCWD, path, 65536, true, &text, &len) < 0 ? NULL : text;
}

static void add_process(pid_t pid, int pidfd, const struct netns_id *netns, void *arg)
{
	enum { FIELD_COMM = 2, FIELD_PARENT = 4, FIELD_START = 22 }; /* of stat; see proc(5) */
	_cleanup_free_ char *text = read_proc(pid, "stat"), *status = read_proc(pid, "status");
	_cleanup_free_ char *mounts = xasprintf("/proc/%d/ns/mnt", pid);
	const char *comm = strchr(text ?: "", '('), *end = strrchr(comm ?: "", ')'), *c = end;
	char *pids = end && status ? strstr(status, "\nNSpid:") : NULL;
	int64_t fields[FIELD_START + 1] = {0};
	struct process_search *s = arg;
	struct lab_process *p;
	struct stat st;

	(void)pidfd;
	if (!pids || stat(mounts, &st))
		return;
	for (int i = FIELD_COMM + 1; i <= FIELD_START && (c = strchr(c + 1, ' ')); i++)
		fields[i] = strtoll(c, NULL, 10);
	/* The last number of the line is that in the innermost namespace. */
	*strchrnul(pids + 1, '\n') = '\0';
	p = ARRAY_ADD(s->v, s->n);
	*p = (struct lab_process){
		.id = {pid, (pid_t)strtol(strrchr(pids, '\t') ?: "", NULL, 10), st.st_ino},
		.parent = (pid_t)fields[FIELD_PARENT],
		.netns = *netns,
		.started_ns = fields[FIELD_START] * (NS_PER_S / sysconf(_SC_CLK_TCK)),
	};
	snprintf(p->comm, sizeof(p->comm), "%.*s", (int)(end - comm - 1), comm + 1);
}

size_t procs__list(const struct pidns *ns, bool nested, struct lab_process **ret)
{
	struct process_search s = {0};

	scan(ns, nested, NULL, add_process, &s);
	*ret = s.v;
	return s.n;
}

char *procs__list_children(const struct pidns *ns)
{
	_cleanup_free_ char *name = xasprintf("task/%d/children", ns->init);

	return read_proc(ns->init, name);
}

bool procs__is_alive(pid_t pid)
{
	char path[64];

	/* A zombie has no namespace any more. */
	snprintf(path, sizeof(path), "/proc/%d/ns/net", pid);
	return !access(path, F_OK);
}

static bool has_comm(pid_t pid, const char *comm)
{
	_cleanup_free_ char *actual = read_proc(pid, "comm");

	if (!actual)
		return false;
	actual[strcspn(actual, "\n")] = '\0';
	/* The kernel keeps 15 characters. */
	return !strncmp(actual, comm, TASK_COMM_LEN - 1);
}

struct kill_state {
	const struct netns_id *netns;
	const char *comm;
	int sig;
	pid_t *seen;
	size_t n_seen, n_new;
};

/*
 * The kernel leaves a signal to one thread. If that waits for a slow disk, the others would go on,
 * but any thread that takes SIGSTOP stops them all.
 */
static void stop_threads(pid_t pid)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/task", pid);
	_cleanup_closedir_ DIR *dir = opendir(path);
	const struct dirent *d;

	while (dir && (d = readdir(dir)))
		if (isdigit((unsigned char)*d->d_name))
			syscall(SYS_tgkill, pid, (pid_t)strtol(d->d_name, NULL, 10), SIGSTOP);
}

static void kill_one(pid_t pid, int pidfd, const struct netns_id *netns, void *arg)
{
	struct kill_state *k = arg;

	if (!netns_id__equal(netns, k->netns))
		return;
	for (size_t i = 0; i < k->n_seen; i++)
		if (k->seen[i] == pid)
			return;
	if ((k->comm && !has_comm(pid, k->comm)) || pidfd_send_signal(pidfd, k->sig, NULL, 0))
		return;
	if (k->sig == SIGSTOP)
		stop_threads(pid);
	*ARRAY_ADD(k->seen, k->n_seen) = pid;
	k->n_new++;
}

static int signal_all(const struct pidns *ns, const struct netns_id *netns, const char *comm,
		      int sig)
{
	struct kill_state k = {.netns = netns, .comm = comm, .sig = sig};
	const int rounds = sig == SIGKILL || sig == SIGSTOP ? 10 : 1;
	int r = 0;

	/* A process may have forked after /proc was read. If it has also exited, the first round finds nothing. */
	for (int i = 0; !r && i < rounds && (i < 2 || k.n_new); i++) {
		k.n_new = 0;
		r = scan(ns, true, netns, kill_one, &k);
	}
	free(k.seen);
	if (r)
		return r;
	return (int)k.n_seen;
}

/* These programs stop themselves when their child is stopped, so they must be resumed after it. */
static bool follows_child(pid_t pid)
{
	return has_comm(pid, "su") || has_comm(pid, "runuser") || has_comm(pid, "sudo") ||
	       has_comm(pid, "script");
}

/* Returns whether there is such a program among the parents of @v. */
static bool resume(const pid_t *v, size_t n)
{
	_cleanup_close_ int proc = open("/proc", O_PATH | O_CLOEXEC);
	bool has_wrapper = false;

	while (n--) {
		pid_t pid = v[n];

		kill(pid, SIGCONT);
		while ((pid = parent_of(proc, pid)) > 0 && follows_child(pid))
			has_wrapper |= !kill(pid, SIGCONT);
	}
	return has_wrapper;
}

int procs__kill(const struct pidns *ns, const struct netns_id *netns, const char *comm, int sig)
{
	_cleanup_free_ pid_t *v = NULL;
	const size_t n = sig == SIGCONT ? procs__find(ns, netns, comm, &v) : 0;

	/* A wrapper that was stopped along with its child learns of that only now, and then stops again. */
	for (int i = 0; resume(v, n) && i < RESUME_REPEATS; i++)
		usleep(RESUME_INTERVAL_US);
	return signal_all(ns, netns, comm, sig);
}

size_t procs__find(const struct pidns *ns, const struct netns_id *netns, const char *comm,
		   pid_t **ret)
{
	struct kill_state k = {.netns = netns, .comm = comm};

	scan(ns, true, netns, kill_one, &k);
	*ret = k.seen;
	return k.n_seen;
}
