// SPDX-License-Identifier: GPL-2.0-only
/*
 * nats_consumer.c: a subscription to a log in NATS JetStream is a durable pull consumer with
 * explicit acknowledgements, which the members of a group share. The server chooses its replicas as
 * for the stream. A message that is not acknowledged within ack_wait is delivered again, after
 * later ones, so delivery is not ordered. The offset is the sequence number in the stream.
 *
 * Fetches overlap, and are renewed by the clock. So one is always pending at the server, whatever
 * the round-trip time, and although NATS 2.9 sometimes sends no status when one expires. The
 * server's max_ack_pending bounds the messages that they prefetch.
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

/*
 * More frequent fetches and their statuses would fill a small congestion window, as in BBR's
 * PROBE_RTT, and delay messages on a slow link.
 */
#define FETCH_INTERVAL_NS (500 * NS_PER_MS)
/* A fetch lasts for this many intervals. A longer one sends more to a client that is cut off. */
#define FETCH_OVERLAP 2
/* The fetches that a group may have pending. They arrive in a burst after a fault. */
#define MAX_WAITING (32 * CONSUMERS_MAX)

enum { NO_MESSAGES = 404, EXPIRED = 408 };

struct nats_consumer {
	struct nats_store nats;
	char name[SUBSCRIPTION_SIZE];
	bool has_existed;
	struct fetch_state {	     /* of the current connection */
		int64_t sent_ns;     /* the last fetch */
		int64_t received_ns; /* the last reply of any kind */
		int64_t probed_ns;   /* the first request for the state since that reply, or 0 */
		int delivered;	     /* messages since the last fetch */
		bool drained;
	} fetch;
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
		",\"inactive_threshold\":%" PRId64 ",\"max_waiting\":%d}}",
		c->nats.stream, c->name, first ?: 1, c->nats.store.spec.session_timeout_ns,
		(int64_t)((c->nats.store.spec.max_run_ns ?: UNKNOWN_RUN_NS) + INACTIVE_MARGIN_NS),
		MAX_WAITING);
	*resp = (struct response){0};
	o = nats__api(&c->nats, "CONSUMER.DURABLE.CREATE", c->name, body, OUTCOME_FAIL, resp);
	return o && !nats__error(o, OUTCOME_FAIL, resp);
}

/* A fetch from a consumer that does not exist gets no reply, so each connection checks first. */
static bool ensure_consumer(struct nats_consumer *c, struct response *resp)
{
	json_auto_t *o = NULL;
	int code;

	if (c->nats.has_consumer)
		return true;
	o = info(c, &code, resp);
	c->nats.has_consumer = code ? code == NO_CONSUMER && create(c, resp)
				    : nats__has_leader(o, "the consumer", resp);
	c->fetch = (struct fetch_state){.received_ns = clock__now()};
	if (!c->nats.has_consumer)
		return false;
	/* Its position may be lost, which explains the duplicates that follow. */
	if (code && c->has_existed)
		response__error(
			resp, OUTCOME_FAIL,
			"the server did not know the durable consumer; chaos created it again");
	c->has_existed = true;
	return resp->outcome == OUTCOME_OK;
}

/* If this does not arrive, the server delivers the message again. */
static bool acknowledge(struct nats_consumer *c, struct response *resp)
{
	const bool ok = !*c->last.reply || nats__send(&c->nats, c->last.reply, "+ACK", false, resp);

	nats__reset_reply(&c->last);
	return ok;
}

/* It grows while the server is silent, so that fetches do not pile up in a dead connection. */
static int64_t fetch_interval(const struct fetch_state *f)
{
	return CLAMP((f->sent_ns - f->received_ns) / 4, FETCH_INTERVAL_NS, INT64_MAX);
}

/* Request the state of the consumer. Waiting for the reply would hold up the next fetch. */
static bool probe(struct nats_consumer *c, struct response *resp)
{
	char subject[NATS_SUBJECT_SIZE];

	snprintf(subject, sizeof(subject), "$JS.API.CONSUMER.INFO.%s.%s", c->nats.stream, c->name);
	c->fetch.probed_ns = c->fetch.probed_ns ?: clock__now();
	return nats__send(&c->nats, subject, "", true, resp);
}

static bool renew_fetch(struct nats_consumer *c, struct response *resp)
{
	struct fetch_state *f = &c->fetch;
	const int64_t now = clock__now();
	/* Unlike a missing status, a probe without a reply shows that the server is gone. */
	const bool silent = now - f->received_ns > (FETCH_OVERLAP + 1) * FETCH_INTERVAL_NS;
	char subject[NATS_SUBJECT_SIZE], request[64];

	if (now < f->sent_ns + fetch_interval(f) && f->delivered < POLL_MESSAGES / 2)
		return true;
	f->sent_ns = now;
	f->delivered = 0;
	snprintf(subject, sizeof(subject), "$JS.API.CONSUMER.MSG.NEXT.%s.%s", c->nats.stream,
		 c->name);
	snprintf(request, sizeof(request), "{\"batch\":%d,\"expires\":%" PRId64 "}", POLL_MESSAGES,
		 FETCH_OVERLAP * fetch_interval(f));
	if (!nats__send(&c->nats, subject, request, true, resp))
		return false;
	return !(silent || c->nats.store.draining) || probe(c, resp);
}

/* Wait for a reply, at most until the next fetch is due. Without one, @resp may still be OK. */
static bool receive(struct nats_consumer *c, int64_t timeout_ns, struct response *resp)
{
	struct fetch_state *f = &c->fetch;
	const int64_t left_ns = f->sent_ns + fetch_interval(f) - clock__now();

	if (nats__receive(&c->nats, CLAMP(left_ns, 0, POLL_WAIT_NS) / NS_PER_MS + 1, &c->last,
			  resp)) {
		f->received_ns = clock__now();
		f->probed_ns = 0;
		return true;
	}
	if (resp->outcome == OUTCOME_OK && f->probed_ns &&
	    clock__now() - f->probed_ns > timeout_ns) {
		response__errno(resp, -ETIMEDOUT, false);
		nats__disconnect(&c->nats);
	}
	return false;
}

/* Nothing is pending either for a consumer whose leader has a replica of the stream that lags. */
static bool is_at_end(struct nats_consumer *c, const json_t *state)
{
	struct response resp = {0};
	json_auto_t *o = nats__api(&c->nats, "STREAM.INFO", NULL, "", OUTCOME_FAIL, &resp);

	return o && !nats__error(o, OUTCOME_FAIL, &resp) && nats__is_from_leader(o, &resp) &&
	       json__integer(json_object_get(state, "delivered"), "stream_seq", 0) >=
		       json__integer(json_object_get(o, "state"), "last_seq", INT64_MAX);
}

/* Read the reply to a probe. After an error, the next poll checks that the consumer exists. */
static void read_state(struct nats_consumer *c, struct response *resp)
{
	json_auto_t *o = nats__json(c->last.body, c->last.len);

	if (!o)
		response__errno(resp, -EPROTO, false);
	c->nats.has_consumer = o && !nats__error(o, OUTCOME_FAIL, resp) &&
			       nats__has_leader(o, "the consumer", resp);
	c->fetch.drained = c->nats.store.draining && !json__integer(o, "num_pending", -1) &&
			   !json__integer(o, "num_ack_pending", -1) && is_at_end(c, o);
}

static void read_message(struct nats_consumer *c, struct poll_result *ret, struct response *resp)
{
	struct log_message *m = &ret->messages[0];

	c->fetch.delivered++;
	c->fetch.drained = false;
	*m = (struct log_message){0};
	if (!nats__stream_sequence(c->last.reply, &m->offset))
		response__errno(resp, -EPROTO, false);
	else
		ret->n = c->last.ours && value__parse(c->last.body, c->last.len, &m->value);
}

static void read_reply(struct nats_consumer *c, struct poll_result *ret, struct response *resp)
{
	const int status = c->last.status;

	if (!status && *c->last.reply)
		read_message(c, ret, resp);
	else if (!status)
		read_state(c, resp);
	else if (status != NO_MESSAGES && status != EXPIRED)
		response__error(resp, OUTCOME_FAIL, "the fetch failed with status %d", status);
}

static void consumer_poll(void *store, struct poll_result *ret, struct response *resp)
{
	struct nats_consumer *c = store;
	const int64_t timeout_ns = c->nats.store.deadline_ns - POLL_WAIT_NS - clock__now();

	if (!nats__connect(&c->nats, resp) || !ensure_consumer(c, resp) || !acknowledge(c, resp) ||
	    !renew_fetch(c, resp))
		return;
	if (receive(c, timeout_ns, resp))
		read_reply(c, ret, resp);
	/* The caller pauses after an error, so it gets one for all the fetches that have failed. */
	while (c->last.status && resp->outcome != OUTCOME_OK) {
		nats__reset_reply(&c->last);
		if (nats__receive(&c->nats, 1, &c->last, resp))
			read_reply(c, ret, resp);
	}
	if (resp->outcome != OUTCOME_OK)
		c->fetch.sent_ns = 0;
	ret->drained = resp->outcome == OUTCOME_OK && c->fetch.drained;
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

static void consumer_subscribe(void *store, struct response *resp)
{
	struct nats_consumer *c = store;
	int code;

	if (!nats__connect(&c->nats, resp))
		return;
	json_decref(info(c, &code, resp));
	*resp = (struct response){0};
	/* The producers on another machine may not have created the stream yet. */
	if (code != NO_STREAM)
		ensure_consumer(c, resp);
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
	const int64_t ack_wait_ns = c->nats.store.spec.session_timeout_ns;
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
	.subscribe = consumer_subscribe,
	.unsubscribe = consumer_unsubscribe,
	.settings = consumer_settings,
};
