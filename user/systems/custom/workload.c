// SPDX-License-Identifier: GPL-2.0-only
/*
 * workload.c: the workload driver of custom systems. Each operation is one exchange
 * (exchange.c), whose response this file interprets.
 */
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/os/worker.h"
#include "systems/custom/exchange.h"
#include "systems/system.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#define SETUP_TIMEOUT_NS (30 * NS_PER_S)

/* --- the store -------------------------------------------------------------------------------- */

static void custom_close(void *store)
{
	struct custom_store *s = store;

	custom__close_stream(s);
	if (s->has_http)
		http__reset(&s->http);
	free(s->buf);
}

static const char *look_up(const char *name, void *arg)
{
	const struct store_spec *spec = arg;

	if (spec->lookup)
		return spec->lookup(name, spec->lookup_arg);
	return strcmp(name, "ip") ? NULL : spec->ip;
}

static void custom_open(void *store)
{
	struct custom_store *s = store;
	struct store_spec *spec = &s->store.spec;

	s->session = PROGRAM_NONE;
	s->fd = -1;
	s->variables = (struct request_variables){
		.run = request_variables__new_run(),
		.client = spec->client < 0 ? 0 : spec->client,
		.workload = spec->name,
		.lookup = look_up,
		.lookup_arg = spec,
	};
}

/* Set the template variables for @rq, and return its exchange, or NULL with the error in @resp. */
static const struct custom_exchange *prepare(struct custom_store *s, const struct request *rq,
					     const char *verb, struct response *resp)
{
	const char *check = object_names[s->store.spec.object];
	const struct custom_exchange *x = NULL;

	s->variables.value = rq->action == ACTION_INC ? 1 : rq->value;
	s->variables.expect = rq->expect;
	s->variables.key = rq->key;
	s->variables.to_key = rq->to_key;
	s->variables.lease_ms = rq->lease_ns / NS_PER_MS;
	/* A retry has the id of its operation. The final reads have no operations. */
	s->variables.operation = s->store.spec.client < 0 ? s->variables.operation + 1 : rq->id;
	if (s->store.spec.unchecked)
		return custom__request(s->store.spec.custom);
	if (!strcmp(verb, "cas") && rq->expect == NO_VALUE)
		x = custom__find(s->store.spec.custom, check, "create");
	x = x ? x : custom__find(s->store.spec.custom, check, verb);
	if (!x)
		response__fail(resp, OUTCOME_FAIL, CAUSE_OTHER, "the system has no %s of %s", verb,
			       check);
	return x;
}

/* Returns whether a successful response without a value is an error message, and no proof of absence. */
static bool is_error_text(const struct custom_exchange *x, const struct match_result *match)
{
	if (match->decided || match->has_value || match->bad_value || !x->patterns[CUSTOM_VALUE])
		return false;
	/* An empty list is not the absence that `none` describes. */
	if (x->patterns[CUSTOM_NONE] && !match->all && !match->sums)
		return *match->line;
	return match->mentions_error;
}

static void fail_as_error_text(const struct match_result *match, struct response *resp)
{
	response__fail(resp, OUTCOME_UNKNOWN, CAUSE_WRONG_RESPONSE,
		       "no value, and no `none` that matches: %.80s", match->line);
}

/*
 * Returns whether a read of one element has got another, as when the responses on a connection are out of step. A count
 * of 0 or 1 is no element.
 */
static bool is_other_element(const struct custom_exchange *x, const struct match_result *match)
{
	return !x->no_value && match->n_values == 1 && match->value > 1 &&
	       match->value != *match->wanted && custom_exchange__uses(x, "${value}");
}

/* A sum of balances in floating point is off by less than this. */
#define ROUNDING_ERROR 1e-6

static void custom_execute(void *store, const struct request *rq, struct response *resp)
{
	const struct custom_exchange *x = prepare(store, rq, action_names[rq->action], resp);
	struct match_result match = {.sums = rq->object == OBJECT_BANK && rq->action == ACTION_READ,
				     .wanted = rq->action == ACTION_FIND ? &rq->value : NULL,
				     .is_token = rq->action == ACTION_ACQUIRE};
	const bool unchecked = ((struct store *)store)->spec.unchecked;
	bool none, reads;

	if (!x)
		return;
	custom__exchange(store, x, &match, resp);
	/* An aborted transaction does not show that the key had another value, or the lock was lost. */
	if (resp->cause == CAUSE_CONFLICT && rq->action == ACTION_CAS)
		resp->outcome = OUTCOME_UNKNOWN;
	if (resp->cause == CAUSE_CONFLICT &&
	    (rq->action == ACTION_RENEW || rq->action == ACTION_RELEASE))
		resp->cause = CAUSE_ERROR_RESPONSE;
	/* `none` has matched the output of a command that failed, so the read may have been stale. */
	if (resp->outcome != OUTCOME_OK && rq->action == ACTION_FIND && match.status == 1 &&
	    match.decided && match.by == CUSTOM_NONE)
		resp->cause = CAUSE_WRONG_RESPONSE;
	/* In a check, a body that matches no pattern is an unknown outcome, and no wrong response. */
	if (resp->outcome != OUTCOME_OK && x->via == VIA_HTTP &&
	    (unchecked || match.status / 100 != 2))
		resp->status = match.status;
	if (resp->outcome != OUTCOME_OK || unchecked)
		return;
	none = match.decided && match.by == CUSTOM_NONE;
	reads = rq->action == ACTION_READ || rq->action == ACTION_POP || rq->action == ACTION_FIND;
	if (none && !reads) {
		response__non_retryable(resp, match.line);
		resp->non_retryable = rq->action != ACTION_ADD;
		if (rq->object == OBJECT_LOCK || rq->object == OBJECT_BANK ||
		    rq->object == OBJECT_CAS || rq->object == OBJECT_COUNTER)
			resp->cause = CAUSE_CONFLICT;
	} else if (reads && is_error_text(x, &match)) {
		fail_as_error_text(&match, resp);
	} else if (rq->action == ACTION_FIND && !none && is_other_element(x, &match)) {
		response__fail(resp, OUTCOME_UNKNOWN, CAUSE_WRONG_RESPONSE,
			       "asked for %" PRId64 ", but got: %.80s", rq->value, match.line);
	} else if (rq->object == OBJECT_SET &&
		   (none || x->no_value || match.has_value || !match.bad_value)) {
		/* An optional group of `ok` that is empty names no other element. */
		const bool captures =
			!x->no_value && (x->patterns[CUSTOM_VALUE] || match.has_value);

		resp->found = !none && (!captures || (match.has_value && match.value == rq->value));
	} else if (x->no_value) {
		resp->token = NO_VALUE;
	} else if (!none && match.bad_value && (match.sums || !match.has_value)) {
		response__fail(resp, OUTCOME_UNKNOWN,
			       rq->action == ACTION_READ || rq->action == ACTION_POP
				       ? CAUSE_INVALID_VALUE
				       : CAUSE_WRONG_RESPONSE,
			       "its value is not a number: %.80s", match.line);
	} else if (!none && fabs(match.fraction) > ROUNDING_ERROR) {
		/* The accounts were opened with whole balances. */
		response__fail(resp, OUTCOME_UNKNOWN, CAUSE_INVALID_VALUE,
			       "the balances add up to %.6f", (double)match.value + match.fraction);
	} else if (!none && match.has_value) {
		resp->value = resp->token = match.value;
		resp->found = true;
		resp->checksum = match.sums && match.n_values > 1 ? match.checksum ?: 1 : 0;
	} else if (rq->action == ACTION_ACQUIRE) {
		response__fail(resp, OUTCOME_UNKNOWN, CAUSE_WRONG_RESPONSE,
			       "no fencing token: %.80s", match.line);
	}
}

/* The order of a longer backlog is not checked. */
#define SEQUENCE_MAX 100000

/* Read all values of a queue by popping them. */
static void drain(struct custom_store *s, struct values *ret, struct response *resp)
{
	const struct request rq = {.action = ACTION_POP,
				   .object = OBJECT_QUEUE,
				   .value = NO_VALUE,
				   .expect = NO_VALUE};

	for (;;) {
		size_t before = ret->n;

		resp->value = NO_VALUE;
		custom_execute(s, &rq, resp);
		if (resp->outcome != OUTCOME_OK || resp->value == NO_VALUE)
			return;
		if (values__add(ret, resp->value))
			return response__errno(resp, -EMSGSIZE, false);
		if (ret->n_sequence < SEQUENCE_MAX)
			*ARRAY_ADD(ret->sequence, ret->n_sequence) = resp->value;
		s->store.deadline_ns =
			values__deadline(ret, before, s->store.deadline_ns, clock__now());
	}
}

static void custom_list(void *store, struct values *ret, struct response *resp)
{
	const struct request rq = {.value = NO_VALUE, .expect = NO_VALUE};
	struct custom_store *s = store;
	struct match_result match = {.all = ret};
	const struct custom_exchange *x;

	if (s->store.spec.object == OBJECT_QUEUE && custom__drains(s->store.spec.custom))
		return drain(s, ret, resp);
	x = prepare(s, &rq, "list", resp);
	if (!x)
		return;
	custom__exchange(s, x, &match, resp);
	if (resp->outcome != OUTCOME_OK && x->via == VIA_HTTP)
		resp->status = match.status;
	if (resp->outcome == OUTCOME_OK && is_error_text(x, &match))
		fail_as_error_text(&match, resp);
}

/* --- setup ------------------------------------------------------------------------------------ */

struct setup_job {
	struct custom_store *store;
	struct response *response; /* shared with the worker */
};

static void run_setup(void *arg)
{
	struct setup_job *su = arg;
	const struct custom_workload *w = su->store->store.spec.custom;
	struct custom_exchange x = {.via = VIA_COMMAND, .text = w->setup, .sh = w->setup_sh};
	struct match_result match = {0};

	su->store->store.deadline_ns = clock__now() + SETUP_TIMEOUT_NS;
	custom__exchange(su->store, &x, &match, su->response);
}

static int set_up(struct setup_job *su, int netns_fd, struct error *err)
{
	const struct worker_job job = {
		.netns_fd = netns_fd,
		.runs_commands = true,
		.run = run_setup,
		.arg = su,
	};
	struct worker w;
	int r = worker__start(&w, &job, err);

	if (r)
		return r;
	if (!worker__join(&w, clock__now() + 2 * SETUP_TIMEOUT_NS))
		return err__set(err, -EIO, "setup: its process has died");
	if (su->response->outcome != OUTCOME_OK)
		return err__set(err, -EIO, "setup: %.*s", (int)sizeof(su->response->error),
				su->response->error);
	return 0;
}

int custom__setup(const struct store_spec *spec, int netns_fd, struct error *err)
{
	struct setup_job su = {0};
	int r;

	if (!spec->custom->setup)
		return 0;
	su.response = shared__new(sizeof(*su.response));
	su.store = (struct custom_store *)store__open(&store_custom, spec);
	r = set_up(&su, netns_fd, err);
	store__close(&su.store->store);
	shared__free(su.response, sizeof(*su.response));
	return r;
}

static bool drains(const struct store_spec *spec)
{
	return custom__drains(spec->custom);
}

const struct store_ops store_custom = {
	.drains = drains,
	.size = sizeof(struct custom_store),
	.open = custom_open,
	.close = custom_close,
	.start = custom__start_session,
	.execute = custom_execute,
	.list = custom_list,
};
