// SPDX-License-Identifier: GPL-2.0-only
/*
 * client.c: the clients of a store. Each is a thread that blocks on its operations, which the
 * worker's first thread assigns to it (pool.h).
 */
#include "observe/workload/pool.h"
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "observe/workload/client.h"
#include "observe/workload/objects.h"
#include "observe/workload/operation.h"
#include "observe/workload/replica.h"
#include "observe/workload/reporter.h"

#include <errno.h>
#include <poll.h>
#include <semaphore.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#define STOP_POLL_NS (100 * NS_PER_MS)

struct dispatcher {
	pthread_mutex_t lock; /* protects the pool */
	struct client_pool pool;
	int released_fd; /* an eventfd: a client has become idle while one was needed */
	struct client_thread *threads; /* by slot */
	size_t n_threads;
};

struct client_thread {
	struct dispatcher *dispatcher;
	struct load_client *c;
	pthread_t thread;
	sem_t assigned;
	struct assignment job;
	bool has_job; /* false after a wake-up: the thread is to end */
};

/* Sleep until a retry is due. Returns false if the end of the workload cancels it. */
static bool back_off(struct client_thread *t, int64_t due_ns)
{
	struct dispatcher *d = t->dispatcher;
	bool may_retry;

	if (!halt__wait_until(&t->c->owner->worker.halt, due_ns))
		return true;
	pthread_mutex_lock(&d->lock);
	may_retry = client_pool__may_retry(&d->pool, due_ns);
	pthread_mutex_unlock(&d->lock);
	if (may_retry)
		clock__sleep_until(due_ns);
	return may_retry;
}

static void perform(struct client_thread *t)
{
	struct dispatcher *d = t->dispatcher;
	struct load_client *c = t->c;
	int64_t due = t->job.ready_ns;
	struct operation op;
	struct request rq;

	operation__begin(c, &op, t->job.id, t->job.scheduled_ns);
	object__choose(c, &op, &rq);
	do {
		object__attempt(c, &op, &rq);
		pthread_mutex_lock(&d->lock);
		client_pool__attempted(&d->pool, &op);
		pthread_mutex_unlock(&d->lock);
		operation__done(c, &op, due);
	} while (operation__retry(c, &op, &due) && back_off(t, due));
}

static void *client_run(void *arg)
{
	struct client_thread *t = arg;
	struct dispatcher *d = t->dispatcher;

	for (;;) {
		while (sem_wait(&t->assigned))
			;
		if (!t->has_job)
			return NULL;
		t->has_job = false;
		perform(t);
		pthread_mutex_lock(&d->lock);
		client_pool__release(&d->pool, t->job.slot);
		if (heap__next(&d->pool.due) < d->pool.wake_ns || d->pool.stop_ns != INT64_MAX)
			eventfd_write(d->released_fd, 1);
		pthread_mutex_unlock(&d->lock);
	}
}

static void open_stores(struct load_client *c)
{
	const struct load *l = c->load;
	struct store_spec spec = load__spec(l, c->owner, c->index);

	c->store = store__open(l->ops, &spec);
	spec = load__aux_spec(l, c->owner, c->index);
	if (spec.ip)
		c->aux_store = store__open(l->ops, &spec);
}

void clients__start_programs(struct load *l, struct load_worker *p)
{
	_cleanup_free_ struct store **starting =
		xcalloc(2 * (size_t)l->early_clients, sizeof(*starting));
	size_t n = 0;

	for (size_t i = load__first_client(l, p); i < l->early_clients; i += l->n_instances) {
		open_stores(&l->clients[i]);
		starting[n++] = l->clients[i].store;
		if (l->clients[i].aux_store)
			starting[n++] = l->clients[i].aux_store;
	}
	/* The first round only launches them, so that they start in parallel. */
	for (size_t i = 0, left = n; left && !halt__is_set(&p->worker.halt); i = (i + 1) % n) {
		if (!starting[i])
			continue;
		starting[i]->deadline_ns = clock__now() + STOP_POLL_NS;
		if (l->ops->start(starting[i])) {
			starting[i] = NULL;
			left--;
		}
	}
	p->counts->programs_started = true;
}

static void add_thread(struct dispatcher *d)
{
	struct client_thread *t = &d->threads[d->n_threads];
	struct load_client *c = client_pool__client(&d->pool, d->n_threads++);
	int r;

	*t = (struct client_thread){.dispatcher = d, .c = c};
	if ((unsigned int)c->index >= c->load->early_clients)
		open_stores(c);
	sem_init(&t->assigned, 0, 0);
	r = pthread_create(&t->thread, NULL, client_run, t);
	if (r)
		worker__fail("client %d on %s: %s", c->index, c->owner->instance.node, strerror(r));
}

/* Start the operations that are due. Returns false when no more will be, and all have ended. */
static bool dispatch(struct dispatcher *d, int64_t *ret_wake_ns)
{
	struct assignment job;
	bool more;

	pthread_mutex_lock(&d->lock);
	while (client_pool__take(&d->pool, &job)) {
		if (job.slot == d->n_threads)
			add_thread(d);
		d->threads[job.slot].job = job;
		d->threads[job.slot].has_job = true;
		sem_post(&d->threads[job.slot].assigned);
	}
	*ret_wake_ns = d->pool.wake_ns;
	more = !client_pool__is_drained(&d->pool) || d->pool.n_busy;
	pthread_mutex_unlock(&d->lock);
	return more;
}

static void wait_for_work(struct dispatcher *d, int64_t wake_ns)
{
	const bool stopping = d->pool.stop_ns != INT64_MAX;
	struct pollfd p[] = {
		{.fd = d->released_fd, .events = POLLIN},
		{.fd = stopping ? -1 : d->pool.owner->worker.halt.fd, .events = POLLIN}};
	const int64_t left = wake_ns - clock__now();
	struct timespec ts = ns_timespec(left > 0 ? left : 0);
	eventfd_t n;

	ppoll(p, 2, &ts, NULL);
	if (p[0].revents)
		eventfd_read(d->released_fd, &n);
	if (!p[1].revents)
		return;
	pthread_mutex_lock(&d->lock);
	client_pool__stop(&d->pool);
	pthread_mutex_unlock(&d->lock);
}

void clients__run(struct load *l, struct load_worker *p)
{
	struct dispatcher d = {.lock = PTHREAD_MUTEX_INITIALIZER};
	pthread_t sampler, reporter;
	bool has_sampler, has_reporter;
	int64_t wake_ns;

	d.released_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (d.released_fd < 0)
		worker__fail("clients on %s: %s", p->instance.node, strerror(errno));
	client_pool__init(&d.pool, l, p);
	d.threads = xcalloc(d.pool.limit + 1, sizeof(*d.threads));
	while (d.n_threads < d.pool.initial)
		add_thread(&d);
	has_sampler = replica__can_sample(l) && !pthread_create(&sampler, NULL, replica__sample, p);
	has_reporter = l->journal && l->ops->settings &&
		       !pthread_create(&reporter, NULL, reporter__run, p);
	while (dispatch(&d, &wake_ns))
		wait_for_work(&d, wake_ns);
	p->counts->ended = true;
	for (struct client_thread *t = d.threads; t < d.threads + d.n_threads; t++) {
		sem_post(&t->assigned);
		pthread_join(t->thread, NULL);
		store__close(t->c->store);
		store__close(t->c->aux_store);
	}
	if (has_sampler)
		pthread_join(sampler, NULL);
	if (has_reporter)
		pthread_join(reporter, NULL);
	free(d.threads);
	client_pool__reset(&d.pool);
	close(d.released_fd);
}
