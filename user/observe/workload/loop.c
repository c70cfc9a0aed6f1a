// SPDX-License-Identifier: GPL-2.0-only
#include "observe/workload/loop.h"
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "record/fields.h"
#include "record/reader/history.h"
#include "observe/workload/operation.h"

#include <poll.h>
#include <string.h>
#include <sys/epoll.h>

#define EVENTS 64
/* epoll data of the descriptor that ends the loop; all others are sockets */
#define LOOP_STOP UINT64_MAX

static size_t index_of(const struct http_loop *lp, const struct loop_client *lc)
{
	return (size_t)(lc - lp->clients);
}

static void wait_until(struct http_loop *lp, struct loop_client *lc, int64_t due_ns)
{
	lc->state = LOOP_WAITING;
	lc->due_ns = due_ns;
	heap__set(&lp->timers, index_of(lp, lc), due_ns);
}

static void release(struct http_loop *lp, struct loop_client *lc)
{
	lc->state = LOOP_IDLE;
	heap__clear(&lp->timers, index_of(lp, lc));
	client_pool__release(&lp->pool, index_of(lp, lc));
}

static bool may_retry(const struct http_loop *lp, int64_t due_ns)
{
	return !lp->stopping || client_pool__may_retry(&lp->pool, due_ns);
}

static bool has_retries(const struct http_loop *lp)
{
	for (const struct loop_client *lc = lp->clients; lc < lp->clients + lp->n; lc++)
		if (lc->state == LOOP_WAITING && may_retry(lp, lc->due_ns))
			return true;
	return false;
}

/* To a cache, the same ${key} of two clients may be two objects if the request names its client. */
static int64_t recorded_key(const struct load *l, const struct loop_client *lc)
{
	if (!http_workload__uses(&l->cfg.w.http, "${client}"))
		return lc->key;
	return ((int64_t)lc->c->index * (int64_t)(l->keys.n ?: 1) + lc->key) % HISTORY_KEY_MAX;
}

static void done(struct http_loop *lp, struct loop_client *lc)
{
	struct operation *op = &lc->op;
	int64_t due;

	op->extra_fields = json_object();
	if (lp->load->keys.n > 1 || http_workload__uses(&lp->load->cfg.w.http, "${key}"))
		fields__int(op->extra_fields, "key", recorded_key(lp->load, lc));
	if (lc->status)
		fields__int(op->extra_fields, "status", lc->status);
	fields__bool(op->extra_fields, "conn", lc->new_connection);
	client_pool__attempted(&lp->pool, op);
	operation__done(lc->c, op, lc->due_ns);
	if (may_retry(lp, op->return_ns) && operation__retry(lc->c, op, &due) && may_retry(lp, due))
		wait_until(lp, lc, due);
	else
		release(lp, lc);
}

void loop__complete(struct http_loop *lp, struct loop_client *lc)
{
	lc->op.return_ns = clock__now();
	lp->in_flight--;
	done(lp, lc);
}

static void begin(struct http_loop *lp, struct loop_client *lc)
{
	int64_t now = clock__now();

	lc->status = 0;
	lc->new_connection = false;
	lc->op.invoke_ns = now;
	lc->state = LOOP_IN_FLIGHT;
	lp->in_flight++;
	heap__set(&lp->timers, index_of(lp, lc), now + lp->load->cfg.w.timeout_ns);
	http__begin(lp, lc);
}

static void add_client(struct http_loop *lp)
{
	struct loop_client *lc = &lp->clients[lp->n];

	lc->c = client_pool__client(&lp->pool, lp->n++);
	http__add(lp, lc);
}

/* Start the operations that are due, but not so many that responses have to wait. */
static void start_operations(struct http_loop *lp)
{
	struct assignment job;

	for (int i = 0; i < EVENTS && client_pool__take(&lp->pool, &job); i++) {
		struct loop_client *lc = &lp->clients[job.slot];

		if (job.slot == lp->n)
			add_client(lp);
		operation__begin(lc->c, &lc->op, job.id, job.scheduled_ns);
		lc->op.verb = "request";
		lc->op.idempotent = true;
		lc->key = keyspace__draw(&lp->load->keys, &lc->c->rng);
		lc->due_ns = job.ready_ns;
		begin(lp, lc);
	}
}

static void on_timer(struct http_loop *lp, size_t owner)
{
	struct loop_client *lc = &lp->clients[owner];

	if (owner == lp->pool.limit) {
		http__ready(lp, CURL_SOCKET_TIMEOUT, 0);
	} else if (lc->state == LOOP_WAITING) {
		if (may_retry(lp, lc->due_ns))
			begin(lp, lc);
	} else if (lc->state == LOOP_IN_FLIGHT) {
		response__errno(&lc->op.response, -ETIMEDOUT, http__abort(lp, lc));
		loop__complete(lp, lc);
	}
}

/* Sleep until a descriptor is ready or a timer is due. */
static void wait_for_events(struct http_loop *lp)
{
	struct pollfd p = {.fd = lp->epoll_fd, .events = POLLIN};
	const int64_t timer = heap__next(&lp->timers);
	const int64_t next = timer < lp->pool.wake_ns ? timer : lp->pool.wake_ns;
	const int64_t left = next - clock__now();
	struct timespec ts = ns_timespec(left > 0 ? left : 0);

	ppoll(&p, 1, &ts, NULL);
}

/*
 * Responses are handled before timers, so that one that arrived in time is not a timeout even if
 * the loop is late. Timers that expire meanwhile wait for the next iteration, so neither can starve
 * the other.
 */
static void dispatch(struct http_loop *lp)
{
	struct epoll_event ev[EVENTS];
	int n = epoll_wait(lp->epoll_fd, ev, EVENTS, 0);
	int64_t now;
	size_t owner;

	for (int i = 0; i < n; i++) {
		if (ev[i].data.u64 != LOOP_STOP) {
			http__ready(lp, (curl_socket_t)ev[i].data.u64, ev[i].events);
			continue;
		}
		lp->stopping = true;
		client_pool__stop(&lp->pool);
		epoll_ctl(lp->epoll_fd, EPOLL_CTL_DEL, lp->owner->worker.halt.fd, NULL);
	}
	now = clock__now();
	for (size_t i = 0; i <= lp->n; i++) {
		owner = heap__pop(&lp->timers, now);
		if (owner == SIZE_MAX)
			break;
		on_timer(lp, owner);
	}
	start_operations(lp);
}

static void loop__init(struct http_loop *lp)
{
	struct epoll_event ev = {.events = EPOLLIN, .data.u64 = LOOP_STOP};

	lp->epoll_fd = epoll_create1(EPOLL_CLOEXEC);
	client_pool__init(&lp->pool, lp->load, lp->owner);
	lp->clients = xcalloc(lp->pool.limit + 1, sizeof(*lp->clients));
	heap__init(&lp->timers, lp->pool.limit + 1);
	if (epoll_ctl(lp->epoll_fd, EPOLL_CTL_ADD, lp->owner->worker.halt.fd, &ev) < 0)
		worker__fail("clients on %s: %s", lp->owner->instance.node, strerror(errno));
	http__open(lp);
	while (lp->n < lp->pool.initial)
		add_client(lp);
}

void loop__serve(struct load *l, struct load_worker *p)
{
	struct http_loop lp = {.load = l, .owner = p};

	loop__init(&lp);
	while (!client_pool__is_drained(&lp.pool) || lp.in_flight || has_retries(&lp)) {
		wait_for_events(&lp);
		/* This comes last, because nothing would wake a loop that has stopped. */
		dispatch(&lp);
	}
	p->counts->ended = true;
	http__close(&lp);
	heap__reset(&lp.timers);
	client_pool__reset(&lp.pool);
	free(lp.clients);
	close(lp.epoll_fd);
}
