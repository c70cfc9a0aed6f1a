// SPDX-License-Identifier: GPL-2.0-only
#include "inject/faults/ptrace_stop.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/file.h"

#include <fcntl.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#define LOCKS_NAME "chaos-pauses"
/* How long the end of a stop waits for the tracer of a predecessor. */
#define RESUME_TIMEOUT_NS (5 * NS_PER_S)
#define REAP_INTERVAL_NS (250 * NS_PER_MS)
#define ATTACH_INTERVAL_NS (20 * NS_PER_MS)
#define TRACER_STACK_BYTES (256 << 10)

/* A thread, whose exit resumes its processes. If stops are shared, each process has its own. */
struct tracer {
	pthread_t thread;
	pid_t *pids;
	size_t n;
	pid_t *tids; /* of all their threads; 0 if it has exited */
	size_t n_tids;
	int locks;     /* that of its stop */
	bool borrowed; /* a predecessor has the thread */
	bool running;
	bool denied; /* one of the processes has another tracer */
	int n_stopped, error;
	sem_t ready, end;
};

struct ptrace_stop {
	struct tracer *tracers;
	size_t n_tracers;
	pid_t *pids;
	int locks; /* its own open file description of shared_locks, or -1 */
	struct ptrace_stop *next;
};

/*
 * Faults that share their stops lock bytes of a common file in memory, so the kernel releases the
 * locks of one that is killed. Each pid has these bytes.
 */
enum pid_lock {
	LOCK_NEEDED,   /* read locks of the faults; a write lock of its tracer, while that exits */
	LOCK_TRACED,   /* a write lock of its tracer */
	LOCK_IS_CHAOS, /* it is one of the faults */
	PID_LOCKS,
};

static int shared_locks = -1;
/* Stops that have ended, but whose tracers a successor needs. */
static struct ptrace_stop *lingering;

static struct flock lock_of(pid_t pid, enum pid_lock which, short type)
{
	return (struct flock){
		.l_type = type, .l_start = (off_t)pid * PID_LOCKS + which, .l_len = 1};
}

static bool set_lock(int fd, int command, pid_t pid, enum pid_lock which, short type)
{
	struct flock l = lock_of(pid, which, type);

	return !TEMP_FAILURE_RETRY(fcntl(fd, command, &l));
}

/* Returns the type of a lock that someone else has, or F_UNLCK. */
static short other_lock(int fd, pid_t pid, enum pid_lock which)
{
	struct flock l = lock_of(pid, which, F_WRLCK);

	return fcntl(fd, F_OFD_GETLK, &l) ? F_UNLCK : l.l_type;
}

/* Returns a new open file description of the file of locks that @pid has, or -1. */
static int open_locks_of(pid_t pid)
{
	static const char wanted[] = "/memfd:" LOCKS_NAME " ";
	_cleanup_free_ char *path = xasprintf("/proc/%d/fd", pid);
	_cleanup_closedir_ DIR *dir = opendir(path);
	char link[sizeof(wanted) - 1];

	for (const struct dirent *d; dir && (d = readdir(dir));)
		if (readlinkat(dirfd(dir), d->d_name, link, sizeof(link)) == sizeof(link) &&
		    !memcmp(link, wanted, sizeof(link)))
			return openat(dirfd(dir), d->d_name, O_RDWR | O_CLOEXEC);
	return -1;
}

bool ptrace_stop__share(pid_t predecessor)
{
	const int inherited = predecessor ? open_locks_of(predecessor) : -1;

	shared_locks = inherited >= 0 ? inherited : memfd_create(LOCKS_NAME, MFD_CLOEXEC);
	set_lock(shared_locks, F_OFD_SETLK, getpid(), LOCK_IS_CHAOS, F_RDLCK);
	return inherited >= 0 || !predecessor;
}

/* Stops all threads of @pid. New threads are traced from their first instruction on. */
static int stop_threads(struct tracer *t, pid_t pid)
{
	const size_t first = t->n_tids;
	const long options = PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK;
	int n = 0, before = -1, r = -ESRCH;
	char path[32];

	snprintf(path, sizeof(path), "/proc/%d/task", pid);
	/* Repeat, because a thread may create another one before it is traced itself. */
	while (n > before) {
		_cleanup_closedir_ DIR *dir = opendir(path);
		const struct dirent *d;

		before = n;
		t->n_tids = first;
		while (dir && (d = readdir(dir))) {
			pid_t tid = (pid_t)strtol(d->d_name, NULL, 10);

			if (tid <= 0)
				continue;
			*ARRAY_ADD(t->tids, t->n_tids) = tid;
			if (!ptrace(PTRACE_SEIZE, tid, NULL, options))
				n += !ptrace(PTRACE_INTERRUPT, tid, NULL, NULL);
			else
				r = -errno;
		}
	}
	return n ? 0 : r;
}

/*
 * A parent learns that its child was killed only after the tracer has. A stop is left unread, since
 * reading it would discard the signal that it may be for.
 */
static void reap_killed(struct tracer *t)
{
	const int flags = WEXITED | WNOHANG | __WALL | __WNOTHREAD;

	/* The main thread comes first in the list, but can be reaped only after the others. */
	for (size_t i = t->n_tids; i--;) {
		siginfo_t info = {0};

		if (!t->tids[i] || waitid(P_PID, (id_t)t->tids[i], &info, flags | WNOWAIT) ||
		    !info.si_pid || info.si_code == CLD_TRAPPED)
			continue;
		waitid(P_PID, (id_t)t->tids[i], &info, flags);
		t->tids[i] = 0;
	}
}

static bool wait_for(sem_t *sem, int64_t timeout_ns)
{
	const int64_t ns = clock__realtime() + timeout_ns;

	return !sem_timedwait(sem, &(struct timespec){ns / NS_PER_S, ns % NS_PER_S});
}

static void wait_for_end(struct tracer *t)
{
	while (!wait_for(&t->end, REAP_INTERVAL_NS))
		reap_killed(t);
}

static void *tracer_main(void *arg)
{
	struct tracer *t = arg;

	for (size_t i = 0; i < t->n; i++) {
		const int r = stop_threads(t, t->pids[i]);

		t->n_stopped += !r;
		/* A process that has just exited gives the same error. */
		t->denied |= r == -EPERM && file__process_status(t->pids[i], "\nTracerPid:") > 0;
		if (r)
			t->error = r;
	}
	if (t->locks >= 0 && !t->n_stopped)
		set_lock(t->locks, F_OFD_SETLK, *t->pids, LOCK_TRACED, F_UNLCK);
	sem_post(&t->ready);
	wait_for_end(t);
	free(TAKE_PTR(t->tids));
	if (t->locks < 0)
		return NULL;
	set_lock(t->locks, F_OFD_SETLKW, *t->pids, LOCK_NEEDED, F_WRLCK);
	set_lock(t->locks, F_OFD_SETLK, *t->pids, LOCK_TRACED, F_UNLCK);
	set_lock(t->locks, F_OFD_SETLK, *t->pids, LOCK_NEEDED, F_UNLCK);
	return NULL;
}

static void start_thread(struct tracer *t)
{
	pthread_attr_t attr;
	sigset_t all, old;

	sem_init(&t->ready, 0, 0);
	sem_init(&t->end, 0, 0);
	pthread_attr_init(&attr);
	pthread_attr_setstacksize(&attr, TRACER_STACK_BYTES);
	/* Only the main thread handles signals. */
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	t->error = 0;
	t->running = !pthread_create(&t->thread, &attr, tracer_main, t);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
	pthread_attr_destroy(&attr);
	if (!t->running)
		t->error = -EAGAIN;
}

static void start_shared(struct tracer *t)
{
	/* A predecessor must be able to end, even if the selector matches it. */
	if (other_lock(t->locks, *t->pids, LOCK_IS_CHAOS) != F_UNLCK)
		return;
	set_lock(t->locks, F_OFD_SETLKW, *t->pids, LOCK_NEEDED, F_RDLCK);
	t->borrowed = other_lock(t->locks, *t->pids, LOCK_TRACED) != F_UNLCK;
	if (t->borrowed)
		return;
	set_lock(t->locks, F_OFD_SETLK, *t->pids, LOCK_TRACED, F_WRLCK);
	start_thread(t);
	if (!t->running)
		set_lock(t->locks, F_OFD_SETLK, *t->pids, LOCK_TRACED, F_UNLCK);
}

/*
 * A thread that calls execve() kills the others of its process, and waits until their tracer has reaped them.
 * Meanwhile it holds a lock that the tracer needs to attach to the next, so another thread must reap them.
 */
static void reap_threads(pid_t pid)
{
	const int flags = WEXITED | WNOHANG | __WALL;
	_cleanup_free_ char *path = xasprintf("/proc/%d/task", pid);
	_cleanup_closedir_ DIR *dir = opendir(path);

	for (const struct dirent *d; dir && (d = readdir(dir));) {
		const pid_t tid = (pid_t)strtol(d->d_name, NULL, 10);
		siginfo_t info = {0};

		if (tid > 0 && tid != pid && !waitid(P_PID, (id_t)tid, &info, flags | WNOWAIT) &&
		    info.si_pid && info.si_code != CLD_TRAPPED)
			waitid(P_PID, (id_t)tid, &info, flags);
	}
}

int ptrace_stop__begin(const pid_t *pids, size_t n, struct ptrace_stop **ret)
{
	struct ptrace_stop *s = xcalloc(1, sizeof(*s));
	int n_stopped = 0, error = -ESRCH;

	s->locks = shared_locks < 0 ? -1 : open_locks_of(getpid());
	s->pids = memcpy(xcalloc(n + 1, sizeof(*pids)), pids, n * sizeof(*pids));
	s->n_tracers = s->locks < 0 ? 1 : n;
	s->tracers = xcalloc(s->n_tracers + 1, sizeof(*s->tracers));
	for (size_t i = 0; i < s->n_tracers; i++) {
		s->tracers[i] = (struct tracer){
			.pids = s->pids + i, .n = n / s->n_tracers, .locks = s->locks};
		if (s->locks < 0)
			start_thread(&s->tracers[i]);
		else
			start_shared(&s->tracers[i]);
	}
	for (struct tracer *t = s->tracers; t < s->tracers + s->n_tracers; t++) {
		while (t->running && !wait_for(&t->ready, ATTACH_INTERVAL_NS))
			for (size_t i = 0; i < t->n; i++)
				reap_threads(t->pids[i]);
		n_stopped += t->n_stopped + t->borrowed;
		if (t->error)
			error = t->error;
	}
	if (!n_stopped) {
		ptrace_stop__end(s);
		return error;
	}
	*ret = s;
	return n_stopped;
}

bool ptrace_stop__is_partial(const struct ptrace_stop *s)
{
	for (size_t i = 0; i < s->n_tracers; i++)
		if (s->tracers[i].denied)
			return true;
	return false;
}

static void ptrace_stop__free(struct ptrace_stop *s)
{
	for (struct tracer *t = s->tracers; t < s->tracers + s->n_tracers; t++)
		if (t->running)
			pthread_join(t->thread, NULL);
	safe_close(s->locks);
	free(s->tracers);
	free(s->pids);
	free(s);
}

/* Lets @t resume its processes. Returns false if that has to wait for a successor. */
static bool release(struct tracer *t)
{
	bool at_once = true;

	if (t->locks >= 0) {
		set_lock(t->locks, F_OFD_SETLK, *t->pids, LOCK_NEEDED, F_UNLCK);
		at_once = !t->running ||
			  set_lock(t->locks, F_OFD_SETLK, *t->pids, LOCK_NEEDED, F_WRLCK);
	}
	if (t->running)
		sem_post(&t->end);
	return at_once;
}

static bool is_about_to_resume(const struct tracer *t)
{
	return t->locks >= 0 && other_lock(shared_locks, *t->pids, LOCK_TRACED) != F_UNLCK &&
	       other_lock(shared_locks, *t->pids, LOCK_NEEDED) != F_RDLCK;
}

void ptrace_stop__end(struct ptrace_stop *s)
{
	const int64_t deadline_ns = clock__now() + RESUME_TIMEOUT_NS;
	bool at_once = true;

	if (!s)
		return;
	for (size_t i = 0; i < s->n_tracers; i++)
		at_once &= release(&s->tracers[i]);
	for (size_t i = 0; i < s->n_tracers; i++)
		while (is_about_to_resume(&s->tracers[i]) && clock__now() < deadline_ns)
			usleep(1000);
	if (at_once)
		return ptrace_stop__free(s);
	s->next = lingering;
	lingering = s;
}

void ptrace_stop__linger(void)
{
	while (lingering) {
		struct ptrace_stop *s = lingering;

		lingering = s->next;
		ptrace_stop__free(s);
	}
}
