// SPDX-License-Identifier: GPL-2.0-only
/* operation.c: one operation of a workload: its attempts, and how they are counted and recorded. */
#include "lib/cleanup.h"
#include "record/fields.h"
#include "observe/workload/state.h"
#include "observe/workload/operation.h"

#include <string.h>

static void record(const struct load_client *c, const struct operation *op)
{
	struct journal *journal = c->load->journal;
	int64_t t0;
	json_t *o;

	if (!journal)
		return;
	t0 = journal__shared_t0(journal);
	o = json_object();
	fields__string(o, "workload", c->load->cfg.w.name);
	fields__int(o, "client", c->index);
	fields__string(o, "node", c->owner->instance.node);
	fields__string(o, "op", op->verb);
	fields__int(o, "intent", (int64_t)op->id);
	if (op->attempt)
		fields__int(o, "attempt", op->attempt);
	if (op->response.resent)
		fields__int(o, "resent", op->response.resent);
	if (op->value == NO_VALUE)
		fields__null(o, "value");
	else
		fields__int(o, "value", op->value);
	if (op->extra_fields)
		json_object_update(o, op->extra_fields);
	fields__int(o, "intended_ns", op->scheduled_ns - t0);
	if (op->invoke_ns)
		fields__int(o, "invoke_ns", op->invoke_ns - t0);
	else
		fields__null(o, "invoke_ns");
	fields__int(o, "return_ns", op->return_ns - t0);
	fields__string(o, "outcome", outcome_names[op->response.outcome]);
	if (op->response.status)
		fields__int(o, "status", op->response.status);
	if (*op->response.server)
		fields__string(o, "server", op->response.server);
	if (op->response.has_partition)
		fields__int(o, "partition", op->response.partition);
	if (op->is_read && op->response.outcome == OUTCOME_OK)
		fields__bool(o, "found", op->response.found);
	if (op->response.unframed && op->response.outcome == OUTCOME_OK)
		fields__bool(o, "unframed", true);
	if (op->response.outcome != OUTCOME_OK) {
		fields__string(o, "cause", cause_names[op->response.cause ?: CAUSE_OTHER]);
		fields__redacted(o, "error", op->response.error);
	}
	journal__append(journal, EVENT_OP, op->return_ns, o);
}

/*
 * True for the refusal of a replica, which without `not_leader` is any error of a custom system, and
 * for a conflict. Whether these are failures depends on the other nodes, and only the judge knows (outcomes.c).
 */
static bool is_refusal(const struct load *l, enum cause cause)
{
	if (cause == CAUSE_READ_ONLY || cause == CAUSE_CONFLICT)
		return true;
	return l->cfg.custom && !custom__names_refusals(l->cfg.custom) &&
	       (!cause || cause == CAUSE_OTHER || cause == CAUSE_ERROR_RESPONSE);
}

static void count(const struct load *l, struct instance_counts *p, const struct operation *op)
{
	if (op->is_read) {
		p->reads++;
		return;
	}
	p->attempted++;
	if (op->response.outcome == OUTCOME_OK)
		p->acked++;
	else if (is_refusal(l, op->response.cause))
		p->refused++;
	else if (op->response.outcome == OUTCOME_FAIL)
		p->failed++;
	else
		p->unknown++;
}

/* Update the histograms of the current second, for the live display. */
static void measure_recent(struct load_stats *s, const struct operation *op)
{
	int64_t second = op->return_ns / NS_PER_S;
	struct load_second *now = &s->recent[second & 1];

	if (now->second != second) {
		memset(now, 0, sizeof(*now));
		now->second = second;
	}
	hist__add(&now->response, op->return_ns - op->scheduled_ns);
	hist__add(&now->service, op->return_ns - op->invoke_ns);
}

static void lock(struct load_shared *c)
{
	/* If a worker was killed while it held the lock, one operation is only partly counted. */
	if (pthread_mutex_lock(&c->lock) == EOWNERDEAD)
		pthread_mutex_consistent(&c->lock);
}

static void measure(struct load *l, const struct operation *op, int64_t due_ns)
{
	struct load_stats *s = &l->common->stats;

	lock(l->common);
	s->operations += op->attempt == 0;
	if (op->invoke_ns) {
		s->attempts++;
		hist__add(&s->lateness, op->invoke_ns - due_ns);
	} else {
		s->late++;
	}
	if (op->response.outcome == OUTCOME_OK) {
		hist__add(&s->response, op->return_ns - op->scheduled_ns);
		hist__add(&s->service, op->return_ns - op->invoke_ns);
		measure_recent(s, op);
	}
	pthread_mutex_unlock(&l->common->lock);
}

void operation__done(struct load_client *c, struct operation *op, int64_t due_ns)
{
	count(c->load, c->owner->counts, op);
	measure(c->load, op, due_ns);
	record(c, op);
	json_decref(op->extra_fields);
	op->extra_fields = NULL;
}

void operation__begin(struct load_client *c, struct operation *op, uint64_t id,
		      int64_t scheduled_ns)
{
	*op = (struct operation){.id = id, .scheduled_ns = scheduled_ns, .value = NO_VALUE};
	if (c->load->cfg.w.retry.budget > 0)
		budget__deposit(&c->load->common->budget, c->load->cfg.w.retry.budget);
}

static void count_locked(struct load *l, uint64_t *counter)
{
	lock(l->common);
	(*counter)++;
	pthread_mutex_unlock(&l->common->lock);
}

/*
 * Returns whether @op is a follower's refusal, and another node has had a success since the previous one of
 * @op, or else of its node. A real client would go there, whereas retries would only use up the clients.
 * During an election they make sense.
 */
static bool is_served_elsewhere(struct load_client *c, struct operation *op)
{
	_Atomic uint64_t *served = &c->load->common->served[op->is_read];
	_Atomic uint64_t *at_refusal = &c->owner->served_at_refusal[op->is_read];
	uint64_t before, now;

	if (op->response.outcome == OUTCOME_OK) {
		*at_refusal = 0;
		(*served)++;
	}
	if (op->response.cause != CAUSE_READ_ONLY || c->load->cfg.w.target)
		return false;
	now = 1 + *served;
	before = atomic_exchange(at_refusal, now);
	before = op->served_at_refusal ?: before;
	op->served_at_refusal = now;
	return before && before != now;
}

bool operation__retry(struct load_client *c, struct operation *op, int64_t *ret_due_ns)
{
	struct load *l = c->load;
	const struct retry *retry = &l->cfg.w.retry;
	const struct response *resp = &op->response;

	if (retry->policy == RETRY_NONE || is_served_elsewhere(c, op) ||
	    resp->outcome == OUTCOME_OK || resp->non_retryable || !op->invoke_ns ||
	    (resp->outcome == OUTCOME_UNKNOWN && !op->idempotent))
		return false;
	if (op->attempt + 1 >= retry->attempts) {
		count_locked(l, &l->common->stats.exhausted);
		return false;
	}
	if (!budget__withdraw(&l->common->budget, retry->budget)) {
		count_locked(l, &l->common->stats.over_budget);
		return false;
	}
	*ret_due_ns = op->return_ns + retry__delay_ns(retry, op->attempt, &c->rng);
	op->attempt++;
	op->invoke_ns = 0;
	op->response = (struct response){.outcome = OUTCOME_OK};
	return true;
}
