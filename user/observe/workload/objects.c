// SPDX-License-Identifier: GPL-2.0-only
/* objects.c: generates and performs the operations on each data type of a store. */
#include "lib/array.h"
#include "lib/clock.h"
#include "lib/algo/rng.h"
#include "record/fields.h"
#include "observe/workload/state.h"
#include "observe/workload/objects.h"
#include "observe/workload/operation.h"

#include <errno.h>
#include <string.h>

/* The stream ids of random numbers; plan.c and load.c use others. */
#define STREAM_KEY (1ULL << 40)
#define STREAM_POP (1ULL << 41)

static bool is_register(const struct load *l)
{
	return l->object == OBJECT_REGISTER || l->object == OBJECT_CAS;
}

static unsigned int count_keys(const struct load *l)
{
	const char *check = l->object == OBJECT_CAS ? "cas" : "register";

	return is_register(l) && (!l->cfg.custom || custom__has_keys(l->cfg.custom, check))
		       ? LOAD_KEYS
		       : 1;
}

static unsigned int key_of(const struct load_client *c, uint64_t i, bool read)
{
	const struct load *l = c->load;
	struct rng r = rng__fork(l->cfg.seed, STREAM_KEY + i);

	if (l->unchecked)
		return keyspace__draw(&l->keys, &r);
	if (l->sessions)
		return read && rng__below(&r, 2) ? (unsigned int)rng__below(&r, l->cfg.w.clients)
						 : (unsigned int)c->index;
	return (unsigned int)rng__below(&r, count_keys(l));
}

/* Return a value that no other operation writes. */
static int64_t new_value(struct load_client *c)
{
	const struct load *l = c->load;
	/* An application may take 0 for no value, or omit it from its JSON. */
	const int64_t first = l->cfg.skipped_values + (l->cfg.custom && !l->base);

	if (!l->cfg.shared_run_id)
		return first + l->common->next_value++;
	return first + (int64_t)((l->pacing.first + c->values++) * l->cfg.w.max_clients) + c->index;
}

/* A transfer is small, so that few are refused because an account is empty. */
#define AMOUNT_MAX 5

static void choose_transfer(const struct load *l, struct request *rq)
{
	struct rng r = rng__fork(l->cfg.seed, STREAM_KEY + rq->id);
	const unsigned int n = l->cfg.w.accounts;

	rq->action = ACTION_TRANSFER;
	rq->accounts_exist = l->common->has_transfer;
	rq->key = (unsigned int)rng__below(&r, n);
	rq->to_key = (rq->key + 1 + (unsigned int)rng__below(&r, n - 1)) % n;
	rq->value = 1 + (int64_t)rng__below(&r, AMOUNT_MAX);
}

static void choose(struct load_client *c, uint64_t i, int64_t now, struct request *rq)
{
	struct load *l = c->load;
	bool read = !l->unchecked && load__is_read(l->cfg.seed, i, l->cfg.w.reads);

	*rq = (struct request){
		.object = l->object, .id = i, .key = key_of(c, i, read), .value = NO_VALUE};
	switch (l->object) {
	case OBJECT_SET:
		/* Before the first acknowledgement there is no value to read. */
		if (read)
			rq->value = l->common->last_acked;
		rq->action = rq->value >= 0 ? ACTION_FIND : ACTION_ADD;
		break;
	case OBJECT_REGISTER:
		rq->action = read ? ACTION_READ : ACTION_WRITE;
		break;
	case OBJECT_CAS:
		rq->action = read || c->seen[rq->key] == VALUE_UNKNOWN ? ACTION_READ : ACTION_CAS;
		rq->expect = c->seen[rq->key];
		break;
	case OBJECT_COUNTER:
		rq->action = read ? ACTION_READ : ACTION_INC;
		break;
	case OBJECT_QUEUE:
		rq->action =
			load__is_read(l->cfg.seed, STREAM_POP + i, 0.5) ? ACTION_POP : ACTION_PUSH;
		break;
	case OBJECT_LOCK:
		/* If the lease has expired, the client no longer holds the lock. */
		if (now >= c->lease_until_ns)
			c->held_lock = NO_VALUE;
		rq->action = c->held_lock == NO_VALUE ? ACTION_ACQUIRE
			     : now < c->release_ns    ? ACTION_RENEW
						      : ACTION_RELEASE;
		rq->value = c->held_lock;
		rq->lease_ns = l->cfg.w.lease_ns ?: l->ops->lease_ns ?: DEFAULT_LEASE_NS;
		if (c->held_lock != NO_VALUE && c->aux_store && !c->token_used) {
			rq->action = ACTION_USE;
			rq->value = c->token;
			rq->fenced = l->cfg.w.fenced;
		}
		break;
	case OBJECT_BANK:
		rq->action = ACTION_READ;
		if (!read)
			choose_transfer(l, rq);
		break;
	case OBJECT_COUNT:
		break;
	}
	if (rq->action == ACTION_ADD || rq->action == ACTION_WRITE || rq->action == ACTION_CAS ||
	    rq->action == ACTION_PUSH || rq->action == ACTION_ACQUIRE)
		rq->value = new_value(c);
}

/* Update the client's view of the objects from the response. */
static void update_view(struct load_client *c, const struct request *rq, const struct operation *op)
{
	const struct response *resp = &op->response;
	bool ok = resp->outcome == OUTCOME_OK;

	switch (rq->action) {
	case ACTION_ADD:
		if (ok)
			c->load->common->last_acked = rq->value;
		break;
	case ACTION_READ:
		if (ok && rq->object == OBJECT_CAS)
			c->seen[rq->key] = resp->value;
		break;
	case ACTION_CAS:
		c->seen[rq->key] = ok ? rq->value : VALUE_UNKNOWN;
		break;
	case ACTION_ACQUIRE:
		c->held_lock = ok ? rq->value : NO_VALUE;
		c->lease_until_ns = op->invoke_ns + (resp->lease_ns ?: rq->lease_ns);
		c->token = resp->token;
		c->release_ns = op->return_ns + c->load->cfg.w.hold_ns;
		c->token_used = false;
		break;
	case ACTION_RENEW:
		if (ok)
			c->lease_until_ns = op->invoke_ns + (resp->lease_ns ?: rq->lease_ns);
		else if (resp->non_retryable)
			c->held_lock = NO_VALUE;
		break;
	case ACTION_RELEASE:
		c->held_lock = NO_VALUE;
		break;
	case ACTION_USE:
		c->token_used = true;
		break;
	case ACTION_TRANSFER:
		if (ok)
			c->load->common->has_transfer = true;
		break;
	case ACTION_FIND:
	case ACTION_WRITE:
	case ACTION_INC:
	case ACTION_PUSH:
	case ACTION_POP:
		break;
	}
}

static void describe_bank(const struct request *rq, struct operation *op)
{
	op->extra_fields = json_object();
	if (rq->action == ACTION_TRANSFER) {
		fields__int(op->extra_fields, "key", rq->key);
		fields__int(op->extra_fields, "to_key", rq->to_key);
	} else if (op->response.outcome == OUTCOME_OK && op->response.found) {
		fields__int(op->extra_fields, "total", op->response.value);
	}
}

static void describe(const struct load *l, const struct request *rq, struct operation *op)
{
	bool ok = op->response.outcome == OUTCOME_OK;

	op->verb = l->unchecked ? "request" : action_names[rq->action];
	op->is_read = rq->action == ACTION_READ || rq->action == ACTION_FIND;
	op->value = rq->value;
	if (rq->object == OBJECT_SET)
		return;
	if (rq->object == OBJECT_BANK)
		return describe_bank(rq, op);
	if (rq->action == ACTION_READ || rq->action == ACTION_INC || rq->action == ACTION_POP)
		op->value = ok ? op->response.value : NO_VALUE;
	op->response.found = op->value != NO_VALUE;
	op->extra_fields = json_object();
	if (rq->object == OBJECT_REGISTER || rq->object == OBJECT_CAS)
		fields__int(op->extra_fields, "key", rq->key);
	if (rq->action == ACTION_CAS && rq->expect == NO_VALUE)
		fields__null(op->extra_fields, "expect");
	else if (rq->action == ACTION_CAS)
		fields__int(op->extra_fields, "expect", rq->expect);
	if (rq->action == ACTION_USE && ok)
		fields__int(op->extra_fields, "place", op->response.token);
	if (rq->action == ACTION_ACQUIRE || rq->action == ACTION_RENEW)
		fields__int(op->extra_fields, "lease_ns", op->response.lease_ns ?: rq->lease_ns);
	if (rq->action == ACTION_ACQUIRE && ok && op->response.token != NO_VALUE)
		fields__int(op->extra_fields, "token", op->response.token);
}

void object__choose(struct load_client *c, struct operation *op, struct request *ret)
{
	choose(c, op->id, clock__now(), ret);
	op->idempotent =
		ret->action == ACTION_READ || (ret->object == OBJECT_SET && !c->load->ops->appends);
}

/* A shorter wait is within the resolution of the times that it could prolong. */
#define RECORDED_RESTART_NS (100 * NS_PER_MS)

static void record_restart(const struct load *l, struct store *s)
{
	const int64_t now = clock__now();

	if (s->start_wait_ns >= RECORDED_RESTART_NS && l->journal) {
		json_t *o = json_object();

		fields__string(o, "workload", l->cfg.w.name);
		fields__int(o, "from_ns", now - s->start_wait_ns - journal__shared_t0(l->journal));
		fields__bool(o, "restart", true);
		journal__append(l->journal, EVENT_STALL, now, o);
	}
	s->start_wait_ns = 0;
}

void object__attempt(struct load_client *c, struct operation *op, const struct request *rq)
{
	const bool on_aux = rq->action == ACTION_USE || (rq->action == ACTION_READ && c->aux_store);
	struct store *s = on_aux ? c->aux_store : c->store;
	struct ledger *ledger = c->load->ledger;
	const int64_t overwritten = ledger ? ledger__current(ledger, rq) : NO_VALUE;

	/*
	 * A read starts after the acknowledgement of its value, because choose() ran before this.
	 */
	op->invoke_ns = clock__now();
	op->response = store__execute(s, rq, op->invoke_ns + c->load->cfg.w.timeout_ns);
	op->return_ns = op->response.ended_ns ?: clock__now();
	record_restart(c->load, s);
	/* A resource may compare tokens in floating point, as the scripts of Redis do. */
	if (rq->action == ACTION_ACQUIRE && c->aux_store && op->response.outcome == OUTCOME_OK &&
	    op->response.token > VALUE_MAX)
		response__fail(&op->response, OUTCOME_UNKNOWN, CAUSE_OTHER,
			       "with a resource, a fencing token may have at most 15 digits");
	update_view(c, rq, op);
	if (ledger)
		ledger__record(ledger, (size_t)(c->owner - c->load->instances), rq, &op->response,
			       overwritten, op->attempt > 0);
	describe(c->load, rq, op);
}

void object__describe_unsent(struct load_client *c, struct operation *op)
{
	/* The thread of @c may be changing its view, so this uses that of a new client. */
	struct load_client fresh = {
		.load = c->load, .index = c->index, .values = c->values++, .held_lock = NO_VALUE};
	struct request rq;

	for (size_t k = 0; k < LOAD_KEYS; k++)
		fresh.seen[k] = NO_VALUE;
	choose(&fresh, op->id, op->return_ns, &rq);
	describe(c->load, &rq, op);
}

struct response object__list(const struct load *l, struct store *s, int64_t deadline_ns,
			     struct values *ret)
{
	struct request rq = {.action = ACTION_READ, .object = l->object};
	const unsigned int keys = count_keys(l);
	struct response resp = {0};

	if (l->object == OBJECT_SET || l->object == OBJECT_QUEUE)
		return store__list(s, deadline_ns, ret);
	for (; rq.key < keys && resp.outcome == OUTCOME_OK; rq.key++) {
		resp = store__execute(s, &rq, deadline_ns);
		/* A counter that does not exist has the value 0. */
		if (resp.value == NO_VALUE && l->object == OBJECT_COUNTER)
			resp.value = 0;
		/* The caller takes a negative total from the response: @ret cannot hold it. */
		if (l->object == OBJECT_BANK && resp.value < 0)
			break;
		if (resp.outcome == OUTCOME_OK && resp.value != NO_VALUE &&
		    values__add(ret, resp.value))
			response__errno(&resp, -EMSGSIZE, true);
		if (is_register(l))
			*ARRAY_ADD(ret->sequence, ret->n_sequence) = resp.value;
	}
	return resp;
}
