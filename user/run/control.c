// SPDX-License-Identifier: GPL-2.0-only
#include "run/control.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <string.h>
#include <sys/eventfd.h>

struct control {
	struct registration *registration;
	const struct journal *journal; /* the thread reads only its clock */
	const _Atomic int *signal;
	int wake_fd;
	_Atomic int cancel;
	_Atomic bool stop_requested;

	bool running;
	pthread_t thread;
	int exit_fd;	/* an eventfd that makes the thread exit */
	json_t *status; /* owned by the thread while it runs */
};

struct control *control__new(struct registration *registration, const struct journal *journal,
			     const _Atomic int *signal, int wake_fd)
{
	struct control *c = xcalloc(1, sizeof(*c));

	*c = (struct control){
		.registration = registration,
		.journal = journal,
		.signal = signal,
		.wake_fd = wake_fd,
		.exit_fd = -1,
	};
	return c;
}

void control__free(struct control *c)
{
	control__stop_thread(c);
	free(c);
}

void control__serve(struct control *c, const json_t *status)
{
	bool stop = false;

	registration__serve(c->registration, status, &stop);
	if (stop)
		c->stop_requested = true;
}

bool control__stop_requested(const struct control *c)
{
	return c && c->stop_requested;
}

const _Atomic int *control__cancel_flag(const struct control *c)
{
	return &c->cancel;
}

static void serve_snapshot(struct control *c)
{
	const char *phase = json_string_value(json_object_get(c->status, "phase"));
	bool stop = false;

	if (strcmp(phase, PHASE_LAB) != 0)
		json_object_set_new(c->status, "t_s",
				    json_real((double)journal__now(c->journal) / NS_PER_S));
	registration__serve(c->registration, c->status, &stop);
	if (!stop)
		return;
	c->stop_requested = true;
	c->cancel = SIGTERM;
}

static void *thread_main(void *arg)
{
	struct control *c = arg;
	struct pollfd fds[] = {
		{.fd = c->exit_fd, .events = POLLIN},
		{.fd = registration__fd(c->registration), .events = POLLIN},
		{.fd = c->wake_fd, .events = POLLIN},
	};

	while (!fds[0].revents) {
		if (poll(fds, ARRAY_SIZE(fds), -1) <= 0)
			continue;
		if (fds[1].revents)
			serve_snapshot(c);
		if (fds[2].revents) {
			c->cancel = *c->signal;
			fds[2].fd = -1; /* it stays readable, so stop polling it */
			fds[2].revents = 0;
		}
	}
	return NULL;
}

void control__start_thread(struct control *c, json_t *status)
{
	sigset_t all, old;

	control__stop_thread(c);
	c->status = status;
	c->exit_fd = eventfd(0, EFD_CLOEXEC);
	/* Only the main thread handles signals. */
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	/* If this fails, requests go unanswered for a while, but the run can continue. */
	c->running = c->exit_fd >= 0 && !pthread_create(&c->thread, NULL, thread_main, c);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
}

void control__stop_thread(struct control *c)
{
	if (!c)
		return;
	if (c->running) {
		eventfd_write(c->exit_fd, 1);
		pthread_join(c->thread, NULL);
		c->running = false;
	}
	c->exit_fd = safe_close(c->exit_fd);
	json_decref(TAKE_PTR(c->status));
}
