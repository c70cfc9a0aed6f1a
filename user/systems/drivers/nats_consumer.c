// SPDX-License-Identifier: GPL-2.0-only
/*
 * nats_consumer.c: a subscription to a log in NATS JetStream is a durable pull consumer with
 * explicit acknowledgements, which the members of a group share. The server chooses its replicas as
 * for the stream. A message that is not acknowledged within ack_wait is delivered again, after
 * later ones, so delivery is not ordered. The offset is the sequence number in the stream.
 */
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/json.h"
#include "systems/drivers/libnats.h"
#include "systems/system.h"

#include <inttypes.h>
#include <string.h>

/*
 * The server deletes a consumer that we have left, when it has been inactive for as long as the run
 * may take, and this margin. No fault can cut it off for so long.
 */
#define INACTIVE_MARGIN_NS (60 * NS_PER_S)
#define UNKNOWN_RUN_NS (3600 * NS_PER_S)

enum { NO_MESSAGES = 404, EXPIRED = 408 };

struct nats_consumer {
	struct nats_store nats;
	char name[SUBSCRIPTION_SIZE];
	int outstanding;    /* messages that the current fetch may still deliver */
	int64_t expires_ns; /* of that fetch, counted from when it was sent */
	struct nats_reply
		last; /* the message that is still to be acknowledged, if it has a reply */
};

static json_t *info(struct nats_consumer *c, int *ret_code, struct response *resp)
{
	json_t *o = nats__api(&c->nats, "CONSUMER.INFO", c->name, "", OUTCOME_FAIL, resp);

	*ret_code = o ? nats__error(o, OUTCOME_FAIL, resp) : -1;
	return o;
}

static bool create(struct nats_consumer *c, struct response *resp)
{
	const int64_t first = c->nats.store.spec.first_offsets[0];
	json_auto_t *o = NULL;
	char body[NATS_STREAM_SIZE + SUBSCRIPTION_SIZE + 256];

	/* An ack_wait of 0 selects the default of the server. */
	snprintf(
		body, sizeof(body),
		"{\"stream_name\":\"%s\",\"config\":{\"durable_name\":\"%s\",\"deliver_policy\":\"by_start_sequence\",\"opt_start_seq\":%" PRId64
		",\"ack_policy\":\"explicit\",\"ack_wait\":%" PRId64
		",\"inactive_threshold\":%" PRId64 "}}",
		c->nats.stream, c->name, first ?: 1,
		c->nats.store.spec.consumer->session_timeout_ns,
		(int64_t)((c->nats.store.spec.max_run_ns ?: UNKNOWN_RUN_NS) + INACTIVE_MARGIN_NS));
	*resp = (struct response){0};
	o = nats__api(&c->nats, "CONSUMER.DURABLE.CREATE", c->name, body, OUTCOME_FAIL, resp);
	return o && !nats__error(o, OUTCOME_FAIL, resp);
}

/* A fetch from a consumer that does not exist gets no reply, so each connection checks first. */
static bool ensure_consumer(struct nats_consumer *c, struct response *resp)
{
	int code;

	if (c->nats.has_consumer)
		return true;
	json_decref(info(c, &code, resp));
	c->nats.has_consumer = !code || (code == NO_CONSUMER && create(c, resp));
	return c->nats.has_consumer;
}

static bool is_drained(struct nats_consumer *c, struct response *resp)
{
	int code;
	json_auto_t *o = info(c, &code, resp);

	return !code && !json__integer(o, "num_pending", -1) &&
	       !json__integer(o, "num_ack_pending", -1);
}

/* If this does not arrive, the server delivers the message again. */
static bool acknowledge(struct nats_consumer *c, struct response *resp)
{
	const bool ok = !*c->last.reply || nats__send(&c->nats, c->last.reply, "+ACK", false, resp);

	nats__reset_reply(&c->last);
	return ok;
}

/* A fetch ends with its last message, or when it expires. */
static bool ensure_fetch(struct nats_consumer *c, struct response *resp)
{
	char subject[NATS_SUBJECT_SIZE], request[64];

	if (c->outstanding && c->nats.inbox)
		return true;
	snprintf(subject, sizeof(subject), "$JS.API.CONSUMER.MSG.NEXT.%s.%s", c->nats.stream,
		 c->name);
	snprintf(request, sizeof(request), "{\"batch\":%d,\"expires\":%lld}", POLL_MESSAGES,
		 POLL_WAIT_NS);
	c->outstanding = POLL_MESSAGES;
	c->expires_ns = clock__now() + POLL_WAIT_NS;
	return nats__send(&c->nats, subject, request, true, resp);
}

/*
 * The next fetch is sent so that it reaches the server when this one expires. Waiting for the status
 * would delay messages by a round trip, and NATS 2.9 sometimes sends none.
 */
static bool receive(struct nats_consumer *c, struct response *resp)
{
	const int64_t left_ns = CLAMP(c->expires_ns - clock__now(), NS_PER_MS, POLL_WAIT_NS);

	if (nats__receive(&c->nats, left_ns / NS_PER_MS, &c->last, resp))
		return true;
	c->outstanding = 0;
	return resp->outcome == OUTCOME_OK && ensure_fetch(c, resp) &&
	       nats__receive(&c->nats, 0, &c->last, resp);
}

static void consumer_poll(void *store, struct poll_result *ret, struct response *resp)
{
	struct nats_consumer *c = store;
	struct log_message *m = &ret->messages[0];
	bool idle;

	if (!nats__connect(&c->nats, resp) || !ensure_consumer(c, resp) || !acknowledge(c, resp) ||
	    !ensure_fetch(c, resp) || !receive(c, resp))
		return;
	/* During a fault, the extra round trip would stall the consumer or use up its timeout. */
	idle = c->outstanding == POLL_MESSAGES && c->nats.store.draining;
	if (c->last.status != EXPIRED)
		c->outstanding = c->last.status ? 0 : c->outstanding - 1;
	*m = (struct log_message){0};
	if (c->last.status == NO_MESSAGES || c->last.status == EXPIRED)
		ret->drained = idle && is_drained(c, resp);
	else if (c->last.status)
		response__error(resp, OUTCOME_FAIL, "the fetch failed with status %d",
				c->last.status);
	else if (!nats__stream_sequence(c->last.reply, &m->offset))
		response__errno(resp, -EPROTO, false);
	else
		ret->n = c->last.ours && value__parse(c->last.body, c->last.len, &m->value);
}

static void consumer_prepare(void *store, struct response *resp)
{
	struct nats_consumer *c = store;
	json_auto_t *o = NULL;

	if (!nats__connect(&c->nats, resp))
		return;
	o = nats__api(&c->nats, "STREAM.INFO", NULL, "", OUTCOME_FAIL, resp);
	/* The producers on another machine may not have created the stream yet. */
	if (o && nats__error(o, OUTCOME_FAIL, resp) == NO_STREAM)
		*resp = (struct response){0};
	if (resp->outcome == OUTCOME_OK)
		c->nats.store.spec.first_offsets[0] =
			CLAMP(json__integer(json_object_get(o, "state"), "last_seq", 0), 0,
			      VALUE_MAX) +
			1;
}

static void consumer_unsubscribe(void *store)
{
	struct nats_consumer *c = store;
	struct response resp = {0};

	if (nats__connect(&c->nats, &resp))
		json_decref(
			nats__api(&c->nats, "CONSUMER.DELETE", c->name, "", OUTCOME_FAIL, &resp));
}

static void consumer_open(void *store)
{
	struct nats_consumer *c = store;

	nats__open(&c->nats);
	snprintf(c->name, sizeof(c->name), "%s", c->nats.store.spec.subscription);
	nats__make_token(c->name);
}

static void consumer_close(void *store)
{
	struct nats_consumer *c = store;

	nats__reset_reply(&c->last);
	nats__disconnect(&c->nats);
}

static bool consumer_settings(void *store, struct settings *ret)
{
	struct nats_consumer *c = store;
	const int64_t ack_wait_ns = c->nats.store.spec.consumer->session_timeout_ns;
	json_auto_t *o = NULL;
	struct response resp = {0};
	int code;

	settings__add(ret, "ack_policy", SETTING_DRIVER, "explicit");
	if (!nats__connect(&c->nats, &resp))
		return false;
	o = info(c, &code, &resp);
	if (!code)
		settings__add(ret, "ack_wait", ack_wait_ns ? SETTING_FILE : SETTING_SERVER, "%gs",
			      (double)json__integer(json_object_get(o, "config"), "ack_wait", 0) /
				      NS_PER_S);
	return !code;
}

const struct store_ops consumer_nats = {
	.options = "group session_timeout",
	.load = nats__load,
	.size = sizeof(struct nats_consumer),
	.open = consumer_open,
	.close = consumer_close,
	.prepare = consumer_prepare,
	.poll = consumer_poll,
	.unsubscribe = consumer_unsubscribe,
	.settings = consumer_settings,
};
