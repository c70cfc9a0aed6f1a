// SPDX-License-Identifier: GPL-2.0-only
#include "observe/workload/loop.h"
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "record/fields.h"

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

/* Plan the client's next operation. */
static void plan(struct http_loop *lp, struct loop_client *lc, int64_t now)
{
	const struct pacing *pacing = &lp->load->pacing;
	struct load_client *c = lc->c;
	uint64_t id;
	int64_t due;

	lc->state = LOOP_IDLE;
	if (lp->stopping)
		return;
	if (now < pacing->start_ns)
		now = pacing->start_ns;
	due = pace__next(&c->pace, pacing, (unsigned int)c->index, now, &id);
	operation__begin(c, &lc->op, id, due);
	lc->op.verb = "request";
	lc->op.idempotent = true;
	lc->key = keyspace__draw(&lp->load->keys, &c->rng);
	wait_until(lp, lc, due > now ? due : now);
	lc->due_ns = due > now ? due : now;
}

static void done(struct http_loop *lp, struct loop_client *lc)
{
	struct operation *op = &lc->op;
	int64_t due;

	op->more = json_object();
	if (lp->load->keys.n > 1)
		fields__int(op->more, "key", lc->key);
	if (lc->status)
		fields__int(op->more, "status", lc->status);
	if (op->invoke_ns)
		fields__bool(op->more, "conn", lc->connected);
	operation__done(lc->c, op, lc->due_ns);
	if (lp->stopping)
		lc->state = LOOP_IDLE;
	else if (operation__retry(lc->c, op, &due))
		wait_until(lp, lc, due);
	else
		plan(lp, lc, op->return_ns);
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
	lc->connected = false;
	if (operation__is_late(lc->c, &lc->op, now)) {
		done(lp, lc);
		return;
	}
	lc->op.invoke_ns = now;
	lc->state = LOOP_IN_FLIGHT;
	lp->in_flight++;
	heap__set(&lp->timers, index_of(lp, lc), now + lp->load->cfg.w.timeout_ns);
	http__begin(lp, lc);
}

static void on_timer(struct http_loop *lp, size_t owner)
{
	struct loop_client *lc = &lp->clients[owner];

	if (owner == lp->n) {
		http__ready(lp, CURL_SOCKET_TIMEOUT, 0);
	} else if (lc->state == LOOP_WAITING) {
		if (!lp->stopping)
			begin(lp, lc);
	} else if (lc->state == LOOP_IN_FLIGHT) {
		response__errno(&lc->op.response, -ETIMEDOUT, http__end(lp, lc));
		loop__complete(lp, lc);
	}
}

/* Sleep until a descriptor is ready or a timer is due. */
static void wait_for_events(struct http_loop *lp)
{
	struct pollfd p = {.fd = lp->epoll_fd, .events = POLLIN};
	int64_t next = heap__next(&lp->timers), left = next - clock__now();
	struct timespec ts = ns_timespec(left > 0 ? left : 0);

	ppoll(&p, 1, next == INT64_MAX ? NULL : &ts, NULL);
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
		epoll_ctl(lp->epoll_fd, EPOLL_CTL_DEL, lp->owner->worker.halt.fd, NULL);
	}
	now = clock__now();
	for (size_t i = 0; i <= lp->n; i++) {
		owner = heap__pop(&lp->timers, now);
		if (owner == SIZE_MAX)
			break;
		on_timer(lp, owner);
	}
}

static void loop__init(struct http_loop *lp)
{
	struct epoll_event ev = {.events = EPOLLIN, .data.u64 = LOOP_STOP};
	struct load *l = lp->load;

	lp->epoll_fd = epoll_create1(EPOLL_CLOEXEC);
	lp->clients = xcalloc(l->cfg.w.clients + 1, sizeof(*lp->clients));
	for (size_t i = load__first_client(l, lp->owner); i < l->cfg.w.clients; i += l->n_instances)
		lp->clients[lp->n++].c = &l->clients[i];
	heap__init(&lp->timers, lp->n + 1);
	if (epoll_ctl(lp->epoll_fd, EPOLL_CTL_ADD, lp->owner->worker.halt.fd, &ev) < 0)
		worker__fail("clients on %s: %s", lp->owner->instance.node, strerror(errno));
	http__open(lp);
}

void loop__serve(struct load *l, struct load_worker *p)
{
	struct http_loop lp = {.load = l, .owner = p};
	int64_t now;

	loop__init(&lp);
	now = clock__now();
	for (size_t i = 0; i < lp.n; i++)
		plan(&lp, &lp.clients[i], now);
	while (!lp.stopping || lp.in_flight) {
		wait_for_events(&lp);
		/* This comes last, because nothing would wake a loop that has stopped. */
		dispatch(&lp);
	}
	p->counts->ended = true;
	http__close(&lp);
	heap__reset(&lp.timers);
	free(lp.clients);
	close(lp.epoll_fd);
}
