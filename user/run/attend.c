// SPDX-License-Identifier: GPL-2.0-only
/*
 * attend.c: a thread that answers `chaos status` and `chaos stop` while the run's own thread is
 * busy for a long time: when it starts a lab, reads back what the servers hold, or writes the
 * report. At other times loop.c answers.
 */
#include "run/internal.h"

#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <string.h>
#include <sys/eventfd.h>

struct attend {
	struct run *run; /* use only constant members, and those for this thread */
	pthread_t thread;
	int end_fd;
	json_t *status; /* the last status of the run, with the present phase */
};

static void answer(struct attend *a)
{
	struct run *run = a->run;
	bool stop = false;

	if (run->t0_ns &&
	    strcmp(json_string_value(json_object_get(a->status, "phase")), PHASE_LAB) != 0)
		json_object_set_new(a->status, "t_s", json_real((double)run__time(run) / NS_PER_S));
	registration__serve(run->state, a->status, &stop);
	if (!stop)
		return;
	run->stop_asked = true;
	run->halt = SIGTERM;
}

static void *attend_main(void *arg)
{
	struct attend *a = arg;
	struct pollfd fds[] = {
		{.fd = a->end_fd, .events = POLLIN},
		{.fd = registration__fd(a->run->state), .events = POLLIN},
		{.fd = a->run->opts->wake_fd, .events = POLLIN},
	};

	while (!fds[0].revents) {
		if (poll(fds, ARRAY_SIZE(fds), -1) <= 0)
			continue;
		if (fds[1].revents)
			answer(a);
		if (fds[2].revents) {
			a->run->halt = *a->run->opts->stop;
			fds[2].fd = -1; /* it stays readable: do not poll it again */
			fds[2].revents = 0;
		}
	}
	return NULL;
}

static json_t *status_now(const struct run *run, const char *phase)
{
	json_t *last = status__last(run->status);
	json_t *o = last ? json_deep_copy(last)
			 : json_pack("{s:s,s:s,s:f}", "id", registration__id(run->state), "name",
				     run->e->name, "t_s", 0.0);

	json_object_set_new(o, "phase", json_string(phase));
	return o;
}

static void attend__free(struct attend *a)
{
	safe_close(a->end_fd);
	json_decref(a->status);
	free(a);
}

void attend__begin(struct run *run, const char *phase)
{
	struct attend *a;
	sigset_t all, old;
	int r;

	attend__end(run);
	if (!run->state)
		return;
	a = xcalloc(1, sizeof(*a));
	*a = (struct attend){
		.run = run, .end_fd = eventfd(0, EFD_CLOEXEC), .status = status_now(run, phase)};
	/* Only the run's own thread handles signals. */
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	r = a->end_fd < 0 ? -1 : pthread_create(&a->thread, NULL, attend_main, a);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
	/* Without the thread nobody answers requests, but the run can go on. */
	if (r)
		attend__free(a);
	else
		run->attend = a;
}

void attend__end(struct run *run)
{
	struct attend *a = run->attend;

	if (!a)
		return;
	run->attend = NULL;
	eventfd_write(a->end_fd, 1);
	pthread_join(a->thread, NULL);
	attend__free(a);
}
