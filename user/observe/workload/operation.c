// SPDX-License-Identifier: GPL-2.0-only
/* operation.c: one operation of a workload: its attempts, and how they are counted and recorded. */
#include "lib/cleanup.h"
#include "record/fields.h"
#include "observe/workload/state.h"

#include <string.h>

/*
 * On a machine that is much too slow, all operations of a client could be too late, and it would
 * never send one. So it sends an operation after it has left out others for longer than the time
 * limit.
 */
static bool must_send(struct client *c, int64_t now)
{
	c->left_out_ns = c->left_out_ns ? c->left_out_ns : now;
	return now - c->left_out_ns > c->load->cfg.w.timeout_ns;
}

bool operation__is_late(struct client *c, struct operation *op, int64_t now)
{
	const struct load *l = c->load;
	bool gone = op->intended_ns < c->place->back_ns;

	/* in mode closed an operation cannot be late: it is due when its client is ready */
	if (l->pacing.mode == LOAD_CLOSED || op->attempt ||
	    now - op->intended_ns <= l->cfg.w.timeout_ns || (!gone && must_send(c, now))) {
		c->left_out_ns = 0;
		return false;
	}
	op->return_ns = now;
	answer__error(&op->answer, OUTCOME_FAIL, "not sent: %s",
		      gone ? "the client's pod or container was gone"
			   : "the client was still waiting for earlier answers");
	return true;
}

static void record(const struct client *c, const struct operation *op)
{
	struct recorder *r = c->load->recorder;
	int64_t t0;
	json_t *o;

	if (!r)
		return;
	t0 = recorder__t0(r);
	o = json_object();
	fields__string(o, "workload", c->load->cfg.w.name);
	fields__int(o, "client", c->index);
	fields__string(o, "node", c->place->at.node);
	fields__string(o, "op", op->verb);
	fields__int(o, "intent", (int64_t)op->intent);
	if (op->attempt)
		fields__int(o, "attempt", op->attempt);
	if (op->value == NOTHING)
		fields__null(o, "value");
	else
		fields__int(o, "value", op->value);
	if (op->more)
		json_object_update(o, op->more);
	fields__int(o, "intended_ns", op->intended_ns - t0);
	if (op->invoke_ns)
		fields__int(o, "invoke_ns", op->invoke_ns - t0);
	else
		fields__null(o, "invoke_ns");
	fields__int(o, "return_ns", op->return_ns - t0);
	fields__string(o, "outcome", outcome_names[op->answer.outcome]);
	if (op->is_read && op->answer.outcome == OUTCOME_OK)
		fields__bool(o, "found", op->answer.found);
	if (op->answer.outcome != OUTCOME_OK)
		fields__redacted(o, "error", op->answer.error);
	recorder__event(r, "op", op->return_ns, o);
}

static void count(struct place_counts *p, const struct operation *op)
{
	if (op->is_read) {
		p->reads++;
		return;
	}
	p->attempted++;
	if (op->answer.outcome == OUTCOME_OK)
		p->acked++;
	else if (op->answer.outcome == OUTCOME_FAIL)
		p->failed++;
	else
		p->unknown++;
}

/* For the live display. */
static void measure_recent(struct load_stats *s, const struct operation *op)
{
	int64_t second = op->return_ns / NS_PER_S;
	struct load_second *now = &s->recent[second & 1];

	if (now->second != second) {
		memset(now, 0, sizeof(*now));
		now->second = second;
	}
	hist__add(&now->intended, op->return_ns - op->intended_ns);
	hist__add(&now->service, op->return_ns - op->invoke_ns);
}

static void lock(struct load_common *c)
{
	/* A worker was killed while it had the lock: one operation is counted in part. */
	if (pthread_mutex_lock(&c->lock) == EOWNERDEAD)
		pthread_mutex_consistent(&c->lock);
}

static void measure(struct load *l, const struct operation *op, int64_t due_ns)
{
	struct load_stats *s = &l->common->stats;

	lock(l->common);
	s->intents += op->attempt == 0;
	if (op->invoke_ns) {
		s->attempts++;
		hist__add(&s->lateness, op->invoke_ns - due_ns);
	} else {
		s->late++;
	}
	if (op->answer.outcome == OUTCOME_OK) {
		hist__add(&s->intended, op->return_ns - op->intended_ns);
		hist__add(&s->service, op->return_ns - op->invoke_ns);
		measure_recent(s, op);
	}
	pthread_mutex_unlock(&l->common->lock);
}

void operation__done(struct client *c, struct operation *op, int64_t due_ns)
{
	count(c->place->counts, op);
	measure(c->load, op, due_ns);
	record(c, op);
	json_decref(op->more);
	op->more = NULL;
}

void operation__begin(struct client *c, struct operation *op, uint64_t intent, int64_t intended_ns)
{
	*op = (struct operation){.intent = intent, .intended_ns = intended_ns, .value = NOTHING};
	if (c->load->cfg.w.retry.budget > 0)
		budget__deposit(&c->load->common->budget, c->load->cfg.w.retry.budget);
}

static void count_refusal(struct load *l, uint64_t *counter)
{
	lock(l->common);
	(*counter)++;
	pthread_mutex_unlock(&l->common->lock);
}

bool operation__again(struct client *c, struct operation *op, int64_t *ret_due_ns)
{
	struct load *l = c->load;
	const struct retry *retry = &l->cfg.w.retry;
	const struct answer *a = &op->answer;

	if (retry->policy == RETRY_NONE || a->outcome == OUTCOME_OK || a->refused ||
	    !op->invoke_ns || (a->outcome == OUTCOME_UNKNOWN && !op->again))
		return false;
	if (op->attempt + 1 >= retry->attempts) {
		count_refusal(l, &l->common->stats.exhausted);
		return false;
	}
	if (!budget__take(&l->common->budget, retry->budget)) {
		count_refusal(l, &l->common->stats.over_budget);
		return false;
	}
	*ret_due_ns = op->return_ns + retry__delay_ns(retry, op->attempt, &c->rng);
	op->attempt++;
	op->invoke_ns = 0;
	op->answer = (struct answer){.outcome = OUTCOME_OK};
	return true;
}
