// SPDX-License-Identifier: GPL-2.0-only
/*
 * nats_workload.c: workloads of NATS JetStream, through its C client (libnats.c). A workload has a
 * stream, chaos-CHECK-NAME by default. It is created with the server's defaults for all that the
 * experiment does not set, which means one replica. Value V of a set or log has the subject
 * STREAM.chaos-MARK-V, and that of a queue STREAM.V. Key K of other objects has STREAM.K, which
 * keeps only its last message.
 *
 * A write has succeeded when the stream acknowledges it: a quorum has the message, but maybe not
 * on disk yet. Status 503 is a certain failure: there are no responders, because the stream has no
 * leader. Reads go to the leader of the stream. A compare-and-set gives the sequence number of the
 * message that it read before.
 */
#include "lib/clock.h"
#include "lib/json.h"
#include "systems/drivers/libnats.h"
#include "systems/system.h"

#include <inttypes.h>
#include <string.h>

/* Error codes of the API. */
enum {
	INVALID_JSON = 10025,
	NO_MESSAGE = 10037,
	INVALID_CONFIG = 10052,
	NAME_IN_USE = 10058,
	WRONG_LAST_SEQUENCE = 10071,
	NO_REPLICAS = 10074
};

/* --- the stream ------------------------------------------------------------------------------- */

/* Create the stream if it does not exist. Returns false with the error in @resp. */
static bool ensure_stream(struct nats_store *n, struct response *resp)
{
	json_auto_t *config = NULL, *o = NULL;
	_cleanup_free_ char *body = NULL;
	int code;

	if (n->has_stream || n->store.spec.prepared)
		return true;
	config = nats__stream_config(&n->store.spec, n->stream);
	body = json_dumps(config, JSON_COMPACT);
	o = nats__api(n, "STREAM.CREATE", NULL, body, OUTCOME_FAIL, resp);
	code = o ? nats__error(o, OUTCOME_FAIL, resp) : -1;
	resp->non_retryable = code == INVALID_JSON || code == INVALID_CONFIG || code == NO_REPLICAS;
	/* Another client may have created it. */
	n->has_stream = !code || code == NAME_IN_USE;
	return n->has_stream;
}

/* Read the configuration of the stream. Returns NULL with the error in @resp. */
static json_t *read_config(struct nats_store *n, struct response *resp)
{
	json_auto_t *o = nats__api(n, "STREAM.INFO", NULL, "", OUTCOME_FAIL, resp);
	json_t *config = json_object_get(o, "config");

	if (!o || nats__error(o, OUTCOME_FAIL, resp) || !nats__has_leader(o, "the stream", resp))
		return NULL;
	if (!config)
		response__errno(resp, -EPROTO, false);
	return json_incref(config);
}

/*
 * Create the stream, and check that it is as the experiment says: it may have existed, and the
 * server ignores settings that it does not know.
 */
static void prepare_stream(struct nats_store *n, struct response *resp)
{
	json_auto_t *wanted = nats__stream_config(&n->store.spec, n->stream), *actual = NULL;
	const char *retention;

	if (!nats__suits_check(&n->store.spec, n->stream, resp) || !nats__connect(n, resp) ||
	    !ensure_stream(n, resp))
		return;
	*resp = (struct response){0};
	actual = read_config(n, resp);
	if (!actual)
		return;
	nats__compare_config(wanted, actual, resp);
	retention = json__text(actual, "retention", "limits");
	/* Such a stream deletes what was delivered, which the final reads would find lost. */
	if (!resp->non_retryable && n->store.spec.object != OBJECT_QUEUE &&
	    strcmp(retention, "limits") != 0) {
		response__error(resp, OUTCOME_FAIL,
				"stream %.32s has retention=%s; expected limits, or `check: queue`",
				n->stream, retention);
		resp->non_retryable = true;
	}
}

static bool nats_settings(void *store, struct settings *ret)
{
	struct nats_store *n = store;
	const struct store_spec *spec = &n->store.spec;
	json_auto_t *actual = NULL;
	struct response resp = {0};

	settings__add(ret, "stream", spec->topic->name ? SETTING_FILE : SETTING_DRIVER, "%s",
		      n->stream);
	if (spec->object == OBJECT_SET)
		settings__add_option(ret, "deduplicate", spec->topic->deduplicate ? "true" : NULL,
				     "false");
	if (nats__connect(n, &resp))
		actual = read_config(n, &resp);
	nats__report_config(spec, actual, ret);
	return actual;
}

/*
 * Publish to PREFIX@token. The outcome is OK only if the stream acknowledges it. Returns 0,
 * JetStream's error code, or -1 for any other error.
 */
static int publish(struct nats_store *n, int64_t token, int64_t value,
		   const struct nats_header *header, struct response *resp)
{
	_cleanup_nats_reply_ struct nats_reply reply = {0};
	char subject[NATS_SUBJECT_SIZE], body[24];
	const bool may_be_new = !n->has_stream && !n->store.spec.prepared;
	enum nats_result r;

	snprintf(subject, sizeof(subject), "%s%" PRId64, n->prefix, token);
	snprintf(body, sizeof(body), "%" PRId64, value);
	r = nats__request(n, subject, body, header, OUTCOME_UNKNOWN, &reply, resp);
	/* Try twice, because another client may be creating the stream at the same time. */
	for (int i = 0; i < 2 && r == NATS_UNHANDLED && may_be_new && ensure_stream(n, resp); i++) {
		int64_t wait = i ? clock__now() + 50 * NS_PER_MS : 0;

		if (wait >= n->store.deadline_ns)
			break;
		clock__sleep_until(wait);
		r = nats__request(n, subject, body, header, OUTCOME_UNKNOWN, &reply, resp);
	}
	return r == NATS_REPLIED ? nats__acknowledged(reply.body, reply.len, n->stream, resp) : -1;
}

/*
 * Read the message of PREFIX@token. Returns 1, 0 if there is none, or -EIO with the error in @resp.
 */
static int get_message(struct nats_store *n, int64_t token, enum outcome if_no_reply,
		       struct response *resp, json_t **ret)
{
	json_auto_t *o = NULL;
	char body[NATS_SUBJECT_SIZE];
	int code;

	/*
	 * There is at most one message, so the first is also the last. nats-server 2.9.10 crashes
	 * on a request for the last one while it is being replaced.
	 */
	snprintf(body, sizeof(body), "{\"seq\":1,\"next_by_subj\":\"%s%" PRId64 "\"}", n->prefix,
		 token);
	o = nats__api(n, "STREAM.MSG.GET", NULL, body, if_no_reply, resp);
	if (!o)
		return -EIO;
	code = nats__error(o, OUTCOME_FAIL, resp);
	if (code == NO_MESSAGE || code == NO_STREAM) {
		resp->outcome = OUTCOME_OK;
		return 0;
	}
	if (code)
		return -EIO;
	*ret = TAKE_PTR(o);
	return 1;
}

/* --- the queue -------------------------------------------------------------------------------- */

/*
 * A queue is a work-queue stream with one consumer that all clients share. A pop fetches a message
 * and acknowledges it; it has succeeded when the consumer confirms the acknowledgement. A message
 * that was fetched but not acknowledged is redelivered after ACK_WAIT_NS; until then the queue
 * does not count as empty. The confirmation does not mean that the change is on disk: if a single
 * server is killed, popped messages may be in the stream again.
 */

#define CONSUMER "chaos"
#define ACK_WAIT_NS (20 * NS_PER_S)
/* Acknowledge within this time: later, another client may get the same message. */
#define ACK_TIMEOUT_NS (ACK_WAIT_NS / 2)
#define POLL_INTERVAL_NS (10 * NS_PER_MS)

enum { NO_MESSAGES = 404 };

/*
 * Read the state of the consumer. Returns NULL with the error in @resp; @ret_missing is set if the
 * consumer or its stream does not exist.
 */
static json_t *info(struct nats_store *n, bool *ret_missing, struct response *resp)
{
	json_t *o = nats__api(n, "CONSUMER.INFO", CONSUMER, "", OUTCOME_FAIL, resp);
	int code = nats__error(o, OUTCOME_FAIL, resp);

	*ret_missing = code == NO_CONSUMER || code == NO_STREAM;
	if (!code)
		return o;
	json_decref(o);
	return NULL;
}

static bool create_consumer(struct nats_store *n, struct response *resp)
{
	json_auto_t *o = NULL;
	char body[NATS_STREAM_SIZE + 256];

	if (!ensure_stream(n, resp))
		return false;
	snprintf(body, sizeof(body),
		 "{\"stream_name\":\"%s\",\"config\":{\"durable_name\":\"" CONSUMER
		 "\",\"deliver_policy\":\"all\",\"ack_policy\":\"explicit\",\"ack_wait\":%" PRId64
		 ",\"max_deliver\":-1,\"max_ack_pending\":-1}}",
		 n->stream, (int64_t)ACK_WAIT_NS);
	o = nats__api(n, "CONSUMER.DURABLE.CREATE", CONSUMER, body, OUTCOME_FAIL, resp);
	return o && !nats__error(o, OUTCOME_FAIL, resp);
}

/*
 * Check once for each connection that the consumer exists, because a fetch from a missing one gets
 * no reply, not even a 503.
 */
static bool ensure_consumer(struct nats_store *n, struct response *resp)
{
	json_auto_t *o = NULL;
	bool missing;

	if (n->has_consumer)
		return true;
	o = info(n, &missing, resp);
	n->has_consumer =
		o ? nats__has_leader(o, "the consumer", resp) : missing && create_consumer(n, resp);
	return n->has_consumer;
}

/*
 * Fetch one message, or a status that says why there is none. Without an acknowledgement the
 * message stays in the stream.
 */
static bool fetch(struct nats_store *n, struct nats_reply *ret, struct response *resp)
{
	static const char request[] = "{\"batch\":1,\"no_wait\":true}";
	char subject[NATS_SUBJECT_SIZE];

	snprintf(subject, sizeof(subject), "$JS.API.CONSUMER.MSG.NEXT.%s." CONSUMER, n->stream);
	return nats__request(n, subject, request, NULL, OUTCOME_FAIL, ret, resp) == NATS_REPLIED;
}

/*
 * The number of messages that were fetched but not acknowledged. Returns -1 with the error in @resp.
 */
static int64_t unacknowledged(struct nats_store *n, struct response *resp)
{
	bool missing;
	json_auto_t *o = info(n, &missing, resp);
	int64_t pending = json__integer(o, "num_ack_pending", -1);

	if (o && pending < 0)
		response__errno(resp, -EPROTO, false);
	return pending;
}

static void acknowledge(struct nats_store *n, const struct nats_reply *m, struct response *resp)
{
	_cleanup_nats_reply_ struct nats_reply done = {0};
	int64_t value;

	if (!*m->reply || !value__parse(m->body, m->len, &value))
		return response__errno(resp, -EPROTO, false);
	if (nats__request(n, m->reply, "+ACK", NULL, OUTCOME_UNKNOWN, &done, resp) != NATS_REPLIED)
		return;
	resp->outcome = OUTCOME_OK;
	resp->value = value;
}

/*
 * Back off while other clients hold the remaining messages. Returns false at the deadline, with the
 * error in @resp.
 */
static bool wait_for_others(const struct nats_store *n, struct response *resp)
{
	int64_t again = clock__now() + POLL_INTERVAL_NS;

	if (again < n->store.deadline_ns) {
		clock__sleep_until(again);
		return true;
	}
	response__error(resp, OUTCOME_FAIL,
			"other clients got the remaining messages and have not acknowledged them");
	return false;
}

static void pop(struct nats_store *n, struct response *resp)
{
	int64_t pending;

	if (!ensure_consumer(n, resp))
		return;
	do {
		_cleanup_nats_reply_ struct nats_reply m = {0};
		int64_t limit = clock__now() + ACK_TIMEOUT_NS;

		if (!fetch(n, &m, resp))
			return;
		if (!m.status) {
			if (limit < n->store.deadline_ns)
				n->store.deadline_ns = limit;
			return acknowledge(n, &m, resp);
		}
		if (m.status != NO_MESSAGES)
			return response__error(resp, OUTCOME_FAIL,
					       "the fetch failed with status %d", m.status);
		pending = unacknowledged(n, resp);
		if (!pending)
			resp->outcome = OUTCOME_OK;
	} while (pending > 0 && wait_for_others(n, resp));
}

/* --- operations ------------------------------------------------------------------------------- */

/*
 * Read the value of the key. If it does not exist, the value is NO_VALUE and the sequence number is
 * 0.
 */
static bool get(struct nats_store *n, unsigned int key, enum outcome if_no_reply,
		uint64_t *ret_sequence, struct response *resp)
{
	json_auto_t *o = NULL;
	int r = get_message(n, key, if_no_reply, resp, &o);

	*ret_sequence = 0;
	if (r > 0) {
		r = nats__message(o, &resp->value, ret_sequence);
		if (r)
			response__errno(resp, r, if_no_reply != OUTCOME_FAIL);
	}
	return !r;
}

/*
 * Write the key if its last message still has the sequence number @sequence. Returns as publish().
 */
static int replace(struct nats_store *n, unsigned int key, int64_t value, uint64_t sequence,
		   struct response *resp)
{
	char text[24];

	snprintf(text, sizeof(text), "%" PRIu64, sequence);
	return publish(n, key, value,
		       &(struct nats_header){"Nats-Expected-Last-Subject-Sequence", text}, resp);
}

/* The stream drops a message whose id it has seen within its duplicate_window, even after a purge. */
static void append(struct nats_store *n, int64_t value, struct response *resp)
{
	char text[48];
	const struct nats_header id = {"Nats-Msg-Id", text};

	snprintf(text, sizeof(text), "%" PRIx64 "-%" PRId64, n->store.spec.run, value);
	publish(n, value, value, n->store.spec.topic->deduplicate ? &id : NULL, resp);
}

static void cas(struct nats_store *n, const struct request *rq, struct response *resp)
{
	uint64_t sequence = 0;

	/* Only the read has failed: nothing was written. */
	if (rq->expect != NO_VALUE && !get(n, rq->key, OUTCOME_FAIL, &sequence, resp))
		return;
	if (resp->value != rq->expect ||
	    replace(n, rq->key, rq->value, sequence, resp) == WRONG_LAST_SEQUENCE)
		response__conflict(resp, REFUSED_CAS_MISMATCH);
}

static void increment(struct nats_store *n, unsigned int key, struct response *resp)
{
	uint64_t sequence;

	if (!get(n, key, OUTCOME_FAIL, &sequence, resp))
		return;
	resp->value = resp->value == NO_VALUE ? 1 : resp->value + 1;
	if (replace(n, key, resp->value, sequence, resp) == WRONG_LAST_SEQUENCE)
		response__conflict(resp, REFUSED_CHANGED);
}

static void nats_execute(void *store, const struct request *rq, struct response *resp)
{
	struct nats_store *n = store;
	json_auto_t *found = NULL;
	uint64_t sequence;

	if (!nats__connect(n, resp))
		return;
	if (rq->action == ACTION_FIND)
		resp->found = get_message(n, rq->value, OUTCOME_UNKNOWN, resp, &found) > 0;
	else if (rq->action == ACTION_READ)
		get(n, rq->key, OUTCOME_UNKNOWN, &sequence, resp);
	else if (rq->action == ACTION_WRITE)
		publish(n, rq->key, rq->value, NULL, resp);
	else if (rq->action == ACTION_CAS)
		cas(n, rq, resp);
	else if (rq->action == ACTION_INC)
		increment(n, rq->key, resp);
	else if (rq->action == ACTION_POP)
		pop(n, resp);
	else
		append(n, rq->value, resp);
}

#define ASK_LEADER_MAX 30
#define ASK_LEADER_NS (10 * NS_PER_MS)

/*
 * A replica that is cut off from the others replies too, with its old state. Only the first reply
 * reaches the client, so ask until that is the leader's. Returns it, one with an error, or NULL.
 */
static json_t *ask_leader(struct nats_store *n, const char *body, struct response *resp)
{
	for (int i = 1;; i++) {
		json_auto_t *o = nats__api(n, "STREAM.INFO", NULL, body, OUTCOME_FAIL, resp);

		if (!o || json_object_get(o, "error") || nats__is_from_leader(o, resp))
			return TAKE_PTR(o);
		if (i == ASK_LEADER_MAX ||
		    clock__now() + 2 * ASK_LEADER_NS >= n->store.deadline_ns) {
			response__error(
				resp, OUTCOME_FAIL,
				"the first reply was always from a replica without a leader or a quorum");
			return NULL;
		}
		*resp = (struct response){0};
		clock__sleep_until(clock__now() + ASK_LEADER_NS);
	}
}

/* Read one page of the stream's subjects from its leader. Returns false with the error in @resp. */
static bool list_page(struct nats_store *n, int64_t offset, struct values *ret, int64_t *ret_n,
		      int64_t *ret_total, struct response *resp)
{
	json_auto_t *o = NULL;
	char body[96];
	int code, r;

	*ret_n = *ret_total = 0;
	snprintf(body, sizeof(body), "{\"subjects_filter\":\">\",\"offset\":%" PRId64 "}", offset);
	o = ask_leader(n, body, resp);
	if (!o)
		return false;
	code = nats__error(o, OUTCOME_FAIL, resp);
	if (code == NO_STREAM)
		resp->outcome = OUTCOME_OK;
	if (code)
		return code == NO_STREAM;
	r = nats__page(o, n->prefix, ret, ret_n, ret_total);
	if (r)
		response__errno(resp, r, false);
	return !r;
}

/*
 * Pages are sorted. A subject that is added meanwhile only shifts others to later pages, so none is
 * missed. If subjects are removed, some could be missed, so that is an error.
 */
static void nats_list(void *store, struct values *ret, struct response *resp)
{
	int64_t offset = 0, count, total = 0, before;
	struct nats_store *n = store;

	do {
		before = total;
		if (!nats__connect(n, resp) || !list_page(n, offset, ret, &count, &total, resp))
			return;
		offset += count;
		n->store.deadline_ns = values__extend(ret, n->store.deadline_ns, clock__now());
		if (total < before)
			return response__error(resp, OUTCOME_FAIL,
					       "values disappeared while the list was read");
	} while (count && offset < total);
	if (offset < total)
		response__errno(resp, -EPROTO, false);
}

/* --- the store -------------------------------------------------------------------------------- */

/* The consumer of a queue has an election of its own, during which pops would fail. */
static void nats_prepare(void *store, struct response *resp)
{
	struct nats_store *n = store;

	prepare_stream(n, resp);
	if (resp->outcome == OUTCOME_OK && n->store.spec.object == OBJECT_QUEUE &&
	    ensure_consumer(n, resp))
		*resp = (struct response){0};
}

const struct store_ops store_nats = {
	.marks = true,
	.port = 4222,
	.load = nats__load,
	.client_library = LIBRARY_NATS,
	.size = sizeof(struct nats_store),
	.open = nats__open,
	.close = nats__disconnect,
	.prepare = nats_prepare,
	.execute = nats_execute,
	.settings = nats_settings,
	.list = nats_list,
	.checks = "set register cas counter queue log",
	.consumer = &consumer_nats,
	.options = "user password topic replicas topic_config deduplicate token " TLS_KEYS,
};
