// SPDX-License-Identifier: GPL-2.0-only
#include "inject/faults/ptrace_stop.h"
#include "lib/cleanup.h"

#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <sys/ptrace.h>

struct ptrace_stop {
	pthread_t thread;
	const pid_t *pids;
	size_t n;
	int n_stopped; /* or a negative errno */
	sem_t ready, end;
};

/* Stops all threads of @pid. New threads are traced from their first instruction on. */
static int stop_threads(pid_t pid)
{
	const long options = PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK;
	int n = 0, before = -1, r = -ESRCH;
	char path[32];

	snprintf(path, sizeof(path), "/proc/%d/task", pid);
	/* Repeat, because a thread may create another one before it is traced itself. */
	while (n > before) {
		_cleanup_closedir_ DIR *dir = opendir(path);
		const struct dirent *d;

		before = n;
		while (dir && (d = readdir(dir))) {
			pid_t tid = (pid_t)strtol(d->d_name, NULL, 10);

			if (tid <= 0)
				continue;
			if (!ptrace(PTRACE_SEIZE, tid, NULL, options))
				n += !ptrace(PTRACE_INTERRUPT, tid, NULL, NULL);
			else
				r = -errno;
		}
	}
	return n ? 0 : r;
}

static void *tracer_main(void *arg)
{
	struct ptrace_stop *s = arg;
	int r = -ESRCH, error;

	for (size_t i = 0; i < s->n; i++) {
		error = stop_threads(s->pids[i]);
		s->n_stopped += !error;
		r = error ? error : r;
	}
	s->n_stopped = s->n_stopped ? s->n_stopped : r;
	sem_post(&s->ready);
	while (sem_wait(&s->end) && errno == EINTR)
		;
	return NULL;
}

int ptrace_stop__begin(const pid_t *pids, size_t n, struct ptrace_stop **ret)
{
	struct ptrace_stop *s = xcalloc(1, sizeof(*s));
	sigset_t all, old;
	int r;

	s->pids = pids;
	s->n = n;
	sem_init(&s->ready, 0, 0);
	sem_init(&s->end, 0, 0);
	/* Only the main thread handles signals. */
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	r = -pthread_create(&s->thread, NULL, tracer_main, s);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
	if (r) {
		free(s);
		return r;
	}
	while (sem_wait(&s->ready) && errno == EINTR)
		;
	r = s->n_stopped;
	if (r < 0)
		ptrace_stop__end(s);
	else
		*ret = s;
	return r;
}

void ptrace_stop__end(struct ptrace_stop *s)
{
	if (!s)
		return;
	sem_post(&s->end);
	pthread_join(s->thread, NULL);
	free(s);
}
