// SPDX-License-Identifier: GPL-2.0-only
/*
 * pool.c: each initial client has a schedule (plan.h). In the open model, an operation goes to the
 * client of its schedule if that is idle, else to the first idle client, else to a new one. So the
 * added clients are used only while they are needed.
 */
#include "observe/workload/pool.h"
#include "lib/memory.h"
#include "observe/workload/objects.h"
#include "observe/workload/operation.h"
#include "record/fields.h"

#include <stdlib.h>

/* A worker that wakes up later than this was stalled. */
#define STALL_NS (50 * NS_PER_MS)
#define RECORDED_STALL_NS (200 * NS_PER_MS)
/* It takes the place of POOL_DRAIN_NS for waiting operations if the service is failing. */
#define SHORT_DRAIN_NS (100 * NS_PER_MS)
/* After the drain, a backlog is recorded for at most this long; load__join() waits longer. */
#define BACKLOG_NS (3 * NS_PER_S)
/* The worker wakes up at least this often, so that it notices a stall. */
#define HEARTBEAT_NS (100 * NS_PER_MS)
/* After so many overdue operations, the caller gets a turn to handle responses and the stop. */
#define SKIP_BATCH 256
#define NO_SLOT SIZE_MAX

struct load_client *client_pool__client(const struct client_pool *p, size_t slot)
{
	const struct load *l = p->load;

	return &l->clients[load__first_client(l, p->owner) + slot * l->n_instances];
}

static size_t clients_here(const struct client_pool *p, unsigned int clients)
{
	const size_t first = load__first_client(p->load, p->owner), n = p->load->n_instances;

	return (clients + n - 1 - first) / n;
}

static bool is_open_model(const struct client_pool *p)
{
	return p->load->pacing.mode == LOAD_OPEN;
}

static void schedule_next(struct client_pool *p, size_t slot)
{
	const int64_t due_ns = client_pool__client(p, slot)->next_ns;

	if (!p->load->until_ns || due_ns < p->load->until_ns)
		heap__set(&p->due, slot, due_ns);
	else
		heap__clear(&p->due, slot);
}

static void plan_next(struct client_pool *p, size_t slot, int64_t now)
{
	const struct pacing *pacing = &p->load->pacing;
	struct load_client *c = client_pool__client(p, slot);

	c->next_ns = pace__next(&c->pace, pacing, (unsigned int)c->index,
				now > pacing->start_ns ? now : pacing->start_ns, &c->next_id);
	schedule_next(p, slot);
}

void client_pool__init(struct client_pool *p, struct load *l, struct load_worker *owner)
{
	const int64_t now = clock__now();

	*p = (struct client_pool){.load = l, .owner = owner, .wake_ns = now, .stop_ns = INT64_MAX};
	p->initial = p->size = clients_here(p, l->cfg.w.clients);
	p->limit = p->initial ? clients_here(p, l->cfg.w.max_clients) : 0;
	p->busy = xcalloc(p->limit + 1, sizeof(*p->busy));
	heap__init(&p->due, p->initial + 1);
	for (size_t i = 0; i < p->initial; i++) {
		const struct load_client *c = client_pool__client(p, i);

		/* The operation that an earlier worker had planned is still due. */
		if (c->next_ns && is_open_model(p) && !owner->skip_overdue)
			schedule_next(p, i);
		else
			plan_next(p, i, now);
	}
}

void client_pool__reset(struct client_pool *p)
{
	heap__reset(&p->due);
	free(p->busy);
}

/* ---- stalls ---- */

static void record_stall(const struct client_pool *p, int64_t now)
{
	struct journal *j = p->load->journal;
	json_t *o = json_object();

	fields__string(o, "workload", p->load->cfg.w.name);
	fields__int(o, "from_ns", p->wake_ns - journal__shared_t0(j));
	journal__append(j, EVENT_STALL, now, o);
}

static void note_stall(struct client_pool *p, int64_t now)
{
	if (now - p->wake_ns <= STALL_NS)
		return;
	if (now - p->wake_ns >= RECORDED_STALL_NS && p->load->journal &&
	    now > p->load->pacing.start_ns)
		record_stall(p, now);
	if (p->wake_ns - p->stall.end_ns > STALL_NS)
		p->stall.start_ns = p->wake_ns;
	p->stall.end_ns = p->wake_ns = now;
}

/* Return whether the worker was stalled for most of the time from @from to @to. */
static bool was_stalled(const struct client_pool *p, int64_t from, int64_t to)
{
	const int64_t start = p->stall.start_ns > from ? p->stall.start_ns : from;
	const int64_t end = p->stall.end_ns < to ? p->stall.end_ns : to;

	return end - start > (to - from) / 2;
}

void client_pool__attempted(struct client_pool *p, struct operation *op)
{
	note_stall(p, op->return_ns);
	if (op->response.cause == CAUSE_TIMEOUT && was_stalled(p, op->invoke_ns, op->return_ns))
		op->response.cause = CAUSE_STALLED;
	if (p->stop_ns == INT64_MAX)
		p->failures = (uint16_t)(p->failures << 1 | (op->response.outcome != OUTCOME_OK));
}

/*
 * A request must not fail only because the run ends during its backoff, or its wait for a client. But a service that fails
 * nearly all attempts may recover once the load has stopped, and would seem to have done so under it.
 */
static bool may_drain(const struct client_pool *p)
{
	return __builtin_popcount(p->failures) <= 12;
}

bool client_pool__may_retry(const struct client_pool *p, int64_t due_ns)
{
	const int64_t stop_ns = p->stop_ns != INT64_MAX ? p->stop_ns : clock__now();

	return due_ns <= stop_ns + POOL_DRAIN_NS && may_drain(p);
}

/* ---- assigning operations ---- */

static void record_unsent(struct client_pool *p, size_t schedule, int64_t now)
{
	struct load_client *c = client_pool__client(p, schedule);
	const bool gone = c->next_ns < p->owner->resumed_ns;
	const bool full = !gone && p->full_ns >= c->next_ns && !was_stalled(p, c->next_ns, now);
	struct operation op;

	operation__begin(c, &op, c->next_id, c->next_ns);
	op.return_ns = now;
	response__error(&op.response, OUTCOME_FAIL, "not sent: %s",
			gone   ? "the client's pod or container was gone"
			: full ? "all clients were still waiting for earlier responses"
			       : "the client got no CPU time");
	op.response.cause = full ? CAUSE_NOT_SENT : CAUSE_STALLED;
	if (p->load->ops)
		object__describe_unsent(c, &op);
	else
		op.verb = "request";
	operation__done(c, &op, now);
}

/*
 * Return when a client may be added for an operation that was due at @due. After a stall, a new
 * connection for each overdue operation would be a self-inflicted thundering herd, so clients are
 * then added at no more than twice the arrival rate.
 */
static int64_t may_grow_at(const struct client_pool *p, int64_t due, int64_t now)
{
	if (due >= p->stall.end_ns)
		return now;
	return p->grown_ns + load__due_ns(p->load->n_instances, p->load->pacing.rate_per_s) / 2;
}

/*
 * A client that was added has no schedule, and yet must renew and release its lock. It gets every
 * second operation, so that the others still contend.
 */
static size_t find_lock_holder(const struct client_pool *p)
{
	for (size_t i = p->initial; p->load->object == OBJECT_LOCK && i < p->size; i++)
		if (!p->busy[i] && p->last_slot < p->initial &&
		    client_pool__client(p, i)->held_lock != NO_VALUE)
			return i;
	return NO_SLOT;
}

static size_t find_client(const struct client_pool *p, size_t schedule, int64_t due, int64_t now)
{
	const size_t holder = find_lock_holder(p);

	if (holder != NO_SLOT)
		return holder;
	if (!p->busy[schedule])
		return schedule;
	for (size_t i = 0; p->n_busy < p->size; i++)
		if (!p->busy[i])
			return i;
	return p->size < p->limit && may_grow_at(p, due, now) <= now ? p->size : NO_SLOT;
}

/* Return until when an operation that was due at @due may be sent. */
static int64_t expiry(const struct client_pool *p, int64_t due)
{
	const int64_t at = due + p->load->cfg.w.timeout_ns;
	const int64_t drain_ns = may_drain(p) ? POOL_DRAIN_NS : SHORT_DRAIN_NS;

	return at - drain_ns > p->stop_ns ? p->stop_ns + drain_ns : at;
}

/*
 * On a severely overloaded host all operations could be overdue, and none would ever be sent. So
 * one is sent after others were skipped for longer than the timeout.
 */
static bool must_send(struct client_pool *p, int64_t due, int64_t now)
{
	p->skipping_ns = p->skipping_ns ?: now;
	return due >= p->owner->resumed_ns && p->stop_ns == INT64_MAX &&
	       now - p->skipping_ns > p->load->cfg.w.timeout_ns;
}

/* The operation that was due at @due has waited for a client until @now. */
static void set_full(struct client_pool *p, int64_t due, int64_t now)
{
	p->full_ns = now;
	/* A short wait is normal for a fixed number of clients, and not worth a warning. */
	if (now - due > p->load->cfg.w.timeout_ns / 2 && !was_stalled(p, due, now))
		p->owner->counts->at_limit = true;
}

static void sleep_until(struct client_pool *p, int64_t at, int64_t now)
{
	p->wake_ns = at - now < HEARTBEAT_NS ? at : now + HEARTBEAT_NS;
}

static void wait_for_client(struct client_pool *p, int64_t due, int64_t now)
{
	const int64_t grow = p->size < p->limit ? may_grow_at(p, due, now) : INT64_MAX;

	sleep_until(p, grow < expiry(p, due) ? grow : expiry(p, due) + 1, now);
}

static void assign(struct client_pool *p, size_t schedule, size_t slot, int64_t now,
		   struct assignment *ret)
{
	const struct load_client *c = client_pool__client(p, schedule);

	*ret = (struct assignment){slot, c->next_id, c->next_ns,
				   p->full_ns >= c->next_ns ? now : c->next_ns};
	if (slot == p->size) {
		p->size++;
		p->grown_ns = now;
	}
	p->last_slot = slot;
	p->busy[slot] = true;
	p->n_busy++;
	p->skipping_ns = 0;
	if (is_open_model(p))
		plan_next(p, schedule, now);
	else
		heap__clear(&p->due, schedule);
}

bool client_pool__take(struct client_pool *p, struct assignment *ret)
{
	for (int skipped = 0; skipped < SKIP_BATCH; skipped++) {
		const int64_t now = clock__now(), due = heap__next(&p->due);
		size_t schedule, slot;

		note_stall(p, now);
		if (due > now || client_pool__is_drained(p)) {
			sleep_until(p, due > now ? due : INT64_MAX, now);
			return false;
		}
		schedule = p->due.v[0].owner;
		slot = find_client(p, schedule, due, now);
		if (slot == NO_SLOT && p->size == p->limit)
			set_full(p, due, now);
		/* In the closed model an operation is due when its client is ready. */
		if (is_open_model(p) && now > expiry(p, due) &&
		    (slot == NO_SLOT || !must_send(p, due, now))) {
			p->wake_ns = now;
			record_unsent(p, schedule, now);
			plan_next(p, schedule, now);
			continue;
		}
		if (slot == NO_SLOT) {
			wait_for_client(p, due, now);
			return false;
		}
		p->wake_ns = now;
		assign(p, schedule, slot, now, ret);
		return true;
	}
	return false;
}

void client_pool__release(struct client_pool *p, size_t slot)
{
	const int64_t now = clock__now();

	if (p->n_busy == p->limit && is_open_model(p) && heap__next(&p->due) < now)
		set_full(p, heap__next(&p->due), now);
	p->busy[slot] = false;
	p->n_busy--;
	if (!is_open_model(p))
		plan_next(p, slot, now);
}

void client_pool__stop(struct client_pool *p)
{
	p->stop_ns = clock__now();
}

bool client_pool__is_drained(const struct client_pool *p)
{
	return p->stop_ns != INT64_MAX && (!is_open_model(p) || heap__next(&p->due) > p->stop_ns ||
					   clock__now() > p->stop_ns + POOL_DRAIN_NS + BACKLOG_NS);
}
