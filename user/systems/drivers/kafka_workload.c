// SPDX-License-Identifier: GPL-2.0-only
/*
 * kafka_workload.c: a set in Kafka, through librdkafka, which is loaded on demand: the messages in
 * all partitions of a topic. A topic that does not exist is created, with the broker's defaults for
 * all that the experiment does not set. One that exists is never changed.
 *
 * An add is one message to the leader of a partition, which its value selects. It
 * has succeeded when the leader says so. It has failed if no request with it was sent (we count the
 * requests), or if the only request was refused with an error that brokers return before they
 * append. librdkafka itself reports "not persisted" in more cases. Example: a leader that waits for
 * its followers loses the leadership. It has appended the message, but responds that it is not the
 * leader, and librdkafka sends the message again to the next leader. In all such cases the outcome
 * here is unknown, unless the last request succeeds. No setting prevents these resends, so they are
 * recorded, and the duplicates that they cause are not held against the broker.
 *
 * Each partition is read from where it ended before the run to the high watermark at the start of
 * that read. With read_committed, that means waiting for open transactions. The high watermark
 * stands still while the ISR is below its minimum, and until a dead follower has left the ISR.
 * Writes with acks=1 may then be beyond it. A broker that was cut off serves its old log as the
 * leader until it has caught up, so a final read counts only if the others name the same leaders.
 *
 * librdkafka starts threads, which are in the network namespace of the thread that creates the
 * handle. poll() calls its callbacks in our thread, except those for sent requests and for its log.
 */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "systems/drivers/librdkafka.h"
#include "systems/system.h"

#include <ctype.h>
#include <inttypes.h>
#include <limits.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/types.h>

#define API_PRODUCE 0 /* of Kafka's protocol */

#define DEFAULT_ACKS "all"
#define BROKER_DEFAULT (-1) /* for the partitions and replicas of a new topic */

/* The message is purged this long before the deadline, to leave time for its delivery report. */
#define GIVE_UP_NS (20 * NS_PER_MS)
#define POLL_INTERVAL_NS (20 * NS_PER_MS)
/* A broker that takes longer to tell its leaders is taken for dead. */
#define ASK_BROKER_NS (1500 * NS_PER_MS)

struct kafka {
	struct store store;
	char topic_name[KAFKA_TOPIC_SIZE];
	rd_kafka_t *rk; /* the producer; NULL = none */
	rd_kafka_topic_t *topic;
	unsigned int partitions, replicas; /* of the topic; 0: it is still to be looked up */
	char why[KAFKA_MESSAGE_SIZE];	   /* librdkafka's last message about its connections */
	atomic_uint sent;		   /* Produce requests since the operation started */
	/* The message of this operation. Reports about earlier ones come late and are ignored. */
	uintptr_t number;
	bool reported;
	int error, status;
	int32_t broker; /* to which it was sent last; -1 = none */
	int64_t last;	/* the last value that was read from the current partition, or NO_VALUE */
};

/* Where the messages of this run begin in @partition; NULL if that is not tracked. */
static _Atomic int64_t *first_offset(const struct kafka *k, int32_t partition)
{
	_Atomic int64_t *all = k->store.spec.first_offsets;

	return all && partition >= 0 && partition < PARTITIONS_MAX ? &all[partition] : NULL;
}

/* A partition that has lost messages from before the run gives their offsets to ours. */
static void notice_truncation(const struct kafka *k, const rd_kafka_message_t *m)
{
	_Atomic int64_t *slot = first_offset(k, m->partition);

	/* Unacknowledged messages may precede this one, so the whole partition must be read. */
	if (slot && !m->err && m->offset >= 0 && m->offset < *slot)
		*slot = 0;
}

/* --- callbacks -------------------------------------------------------------------------------- */

static void on_error(rd_kafka_t *rk, int error, const char *reason, void *arg)
{
	struct kafka *k = arg;

	(void)rk;
	kafka__note_error(&k->store.spec, error, reason, k->why);
}

static void on_delivery(rd_kafka_t *rk, const rd_kafka_message_t *m, void *arg)
{
	struct kafka *k = arg;

	(void)rk;
	notice_truncation(k, m);
	if ((uintptr_t)m->_private != k->number)
		return;
	k->reported = true;
	k->error = m->err;
	k->status = rd.rd_kafka_message_status(m);
	k->broker = rd.rd_kafka_message_broker_id(m);
}

/* Called in a thread of librdkafka, when all bytes of a request were given to the kernel. */
static int count_sent(rd_kafka_t *rk, int fd, const char *broker, int32_t id, int16_t key,
		      int16_t version, int32_t correlation, size_t size, void *arg)
{
	struct kafka *k = arg;

	(void)rk, (void)fd, (void)broker, (void)id, (void)version, (void)correlation, (void)size;
	if (key == API_PRODUCE)
		atomic_fetch_add(&k->sent, 1);
	return 0;
}

static int intercept(rd_kafka_t *rk, const rd_kafka_conf_t *conf, void *arg, char *why, size_t size)
{
	(void)conf, (void)why, (void)size;
	return rd.rd_kafka_interceptor_add_on_request_sent(rk, "chaos", count_sent, arg);
}

/* --- handles ---------------------------------------------------------------------------------- */

static int64_t give_up_ns(int64_t deadline_ns)
{
	int64_t quarter = (deadline_ns - clock__now()) / 4;

	return deadline_ns - (quarter < GIVE_UP_NS ? quarter : GIVE_UP_NS);
}

static const struct kafka_setting producer[] = {
	{"enable.idempotence", "false"},
	{"message.send.max.retries", "0"},
	{"linger.ms", "0"},
};
static const struct kafka_setting consumer[] = {
	{"enable.partition.eof", "true"}, {"auto.offset.reset", "error"},   {"check.crcs", "true"},
	{"fetch.wait.max.ms", "20"},	  {"fetch.error.backoff.ms", "50"},
};

/* Set the timeouts for one operation, also for the broker's part of it. */
static int set_timeouts(rd_kafka_conf_t *conf, bool produces, int ms, char *why)
{
	char timeout[16], socket[16];
	struct kafka_setting s[] = {{"socket.timeout.ms", socket},
				    {"message.timeout.ms", timeout},
				    {"request.timeout.ms", timeout}};

	snprintf(timeout, sizeof(timeout), "%d", ms);
	/* A consumer needs at least 1 s more than fetch.wait.max.ms. */
	snprintf(socket, sizeof(socket), "%d", ms < 1100 ? 1100 : ms < 300000 ? ms : 300000);
	return kafka__set(conf, s, produces ? ARRAY_SIZE(s) : 1, why);
}

/*
 * Create a producer, or a consumer for the final reads, which `client_config` must not slow down.
 * It starts at the address @broker, or at the target if that is NULL. Returns NULL with the error
 * in k->why.
 */
static rd_kafka_t *create_handle(struct kafka *k, int type, const char *broker, int64_t deadline_ns)
{
	const struct topic_options *t = k->store.spec.topic;
	const bool produces = type == RD_KAFKA_PRODUCER;
	const struct kafka_setting acks = {"acks", t->acks ?: DEFAULT_ACKS};
	/* The producer queries high watermarks; with read_committed it would get last stable offsets. */
	const struct kafka_setting isolation = {
		"isolation.level",
		produces ? "read_uncommitted" : k->store.spec.login->isolation ?: KAFKA_ISOLATION};
	rd_kafka_conf_t *conf = rd.rd_kafka_conf_new();
	rd_kafka_t *rk = NULL;

	rd.rd_kafka_conf_set_error_cb(conf, on_error);
	rd.rd_kafka_conf_set_opaque(conf, k);
	if (produces) {
		rd.rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
		rd.rd_kafka_conf_interceptor_add_on_new(conf, "chaos", intercept, k);
	}
	if (!kafka__configure(conf, &k->store.spec, k->why) &&
	    !kafka__set(conf, &(struct kafka_setting){"bootstrap.servers", broker}, !!broker,
			k->why) &&
	    !kafka__set(conf, &isolation, 1, k->why) &&
	    !kafka__set(conf, &acks, produces, k->why) &&
	    !kafka__set(conf, produces ? producer : consumer,
			produces ? ARRAY_SIZE(producer) : ARRAY_SIZE(consumer), k->why) &&
	    !(produces && kafka__set_given(conf, t, k->why)) &&
	    !set_timeouts(conf, produces, kafka__left_ms(deadline_ns), k->why))
		rk = rd.rd_kafka_new(type, conf, k->why, sizeof(k->why));
	/* rd_kafka_conf_set() may write to k->why even on success. */
	if (rk)
		*k->why = '\0';
	else
		rd.rd_kafka_conf_destroy(conf);
	return rk;
}

static void destroy_handle(rd_kafka_t *rk, rd_kafka_topic_t *topic)
{
	if (topic)
		rd.rd_kafka_topic_destroy(topic);
	if (rk)
		rd.rd_kafka_destroy_flags(rk, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE);
}

/*
 * Describe @error. For librdkafka's own errors, its last message about the connection is more
 * specific, if there is one.
 */
static const char *describe_error(struct kafka *k, rd_kafka_t *rk, int error)
{
	if (rk)
		rd.rd_kafka_poll(rk, 0);
	if (error <= 0 && *k->why)
		return k->why;
	if (error == RD_KAFKA_RESP_ERR__PURGE_QUEUE)
		return "not sent: no connection to the partition's leader within the timeout";
	return rd.rd_kafka_err2str(error);
}

/* Set @resp to a failure, because nothing of the operation was sent. Returns false. */
static bool not_sent(struct kafka *k, int error, struct response *resp)
{
	const char *text = describe_error(k, k->rk, error);

	response__fail(resp, OUTCOME_FAIL, kafka__cause(error, k->why), "%s", text);
	return false;
}

/* --- the topic -------------------------------------------------------------------------------- */

/* A request of the admin API, whose result arrives as an event. */
struct admin_request {
	rd_kafka_queue_t *queue;
	rd_kafka_AdminOptions_t *options;
	rd_kafka_event_t *result;
	int timeout_ms;
};

static struct admin_request admin__begin(struct kafka *k, rd_kafka_admin_op_t op,
					 int64_t deadline_ns)
{
	struct admin_request q = {.queue = rd.rd_kafka_queue_new(k->rk),
				  .options = rd.rd_kafka_AdminOptions_new(k->rk, op),
				  .timeout_ms = kafka__left_ms(deadline_ns)};

	rd.rd_kafka_AdminOptions_set_request_timeout(q.options, q.timeout_ms, NULL, 0);
	return q;
}

/* Wait for the result. Returns the error of the request as a whole. */
static int admin__await(struct admin_request *q)
{
	q->result = rd.rd_kafka_queue_poll(q->queue, q->timeout_ms);
	return q->result ? rd.rd_kafka_event_error(q->result) : RD_KAFKA_RESP_ERR__TIMED_OUT;
}

static void admin__end(struct admin_request *q)
{
	if (q->result)
		rd.rd_kafka_event_destroy(q->result);
	rd.rd_kafka_AdminOptions_destroy(q->options);
	rd.rd_kafka_queue_destroy(q->queue);
}

static bool request_topic(struct kafka *k, rd_kafka_NewTopic_t *topic, int64_t deadline_ns,
			  struct response *resp)
{
	_cleanup_(admin__end) struct admin_request q =
		admin__begin(k, RD_KAFKA_ADMIN_OP_CREATETOPICS, deadline_ns);
	const rd_kafka_topic_result_t **results;
	size_t n = 0;
	int error;

	rd.rd_kafka_AdminOptions_set_operation_timeout(q.options, q.timeout_ms, NULL, 0);
	rd.rd_kafka_CreateTopics(k->rk, &topic, 1, q.options, q.queue);
	error = admin__await(&q);
	if (error)
		return not_sent(k, error, resp);
	results = rd.rd_kafka_CreateTopics_result_topics(
		rd.rd_kafka_event_CreateTopics_result(q.result), &n);
	if (!n)
		return not_sent(k, RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC, resp);
	error = rd.rd_kafka_topic_result_error(results[0]);
	if (!error || error == RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS)
		return true;
	response__error(resp, OUTCOME_FAIL, "cannot create the topic: %s",
			rd.rd_kafka_topic_result_error_string(results[0])
				?: rd.rd_kafka_err2str(error));
	/*
	 * Other errors may be transient: too few brokers for the replicas are normal while they
	 * start.
	 */
	resp->non_retryable = error == RD_KAFKA_RESP_ERR_INVALID_CONFIG;
	return false;
}

static bool create_topic(struct kafka *k, int64_t deadline_ns, struct response *resp)
{
	const struct topic_options *t = k->store.spec.topic;
	char why[KAFKA_MESSAGE_SIZE];
	rd_kafka_NewTopic_t *topic =
		rd.rd_kafka_NewTopic_new(k->topic_name, (int)t->partitions ?: BROKER_DEFAULT,
					 (int)t->replicas ?: BROKER_DEFAULT, why, sizeof(why));
	bool created;

	if (!topic) {
		response__error(resp, OUTCOME_FAIL, "%s", why);
		return false;
	}
	for (size_t i = 0; i < t->n_config; i++)
		rd.rd_kafka_NewTopic_set_config(topic, t->config[i].name, t->config[i].value);
	created = request_topic(k, topic, deadline_ns, resp);
	rd.rd_kafka_NewTopic_destroy(topic);
	return created;
}

/*
 * Get the metadata of the topic, which also refreshes librdkafka's cache. Returns the error of the
 * request or of the topic. Without one, the caller must destroy @ret.
 */
static int request_metadata(struct kafka *k, rd_kafka_t *rk, rd_kafka_topic_t *topic,
			    int64_t deadline_ns, const struct rd_kafka_metadata **ret)
{
	const struct rd_kafka_metadata *md;
	int error = rd.rd_kafka_metadata(rk, 0, topic, &md, kafka__left_ms(deadline_ns));

	if (error)
		return error;
	*k->why = '\0';
	error = md->topic_cnt == 1 ? md->topics[0].err : RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC;
	if (!error && md->topics[0].partition_cnt < 1)
		error = RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
	if (error)
		rd.rd_kafka_metadata_destroy(md);
	else
		*ret = md;
	return error;
}

/* Set k->partitions and k->replicas. Returns as request_metadata(). */
static int fetch_metadata(struct kafka *k, int64_t deadline_ns)
{
	const struct rd_kafka_metadata *md;
	const int error = request_metadata(k, k->rk, k->topic, deadline_ns, &md);

	if (error)
		return error;
	k->partitions = (unsigned int)md->topics[0].partition_cnt;
	k->replicas = (unsigned int)md->topics[0].partitions[0].replica_cnt;
	rd.rd_kafka_metadata_destroy(md);
	return 0;
}

/*
 * Look up the topic, and create it if necessary. A new topic takes a moment to reach all brokers.
 */
static bool find_topic(struct kafka *k, int64_t deadline_ns, struct response *resp)
{
	bool requested = false;

	for (;;) {
		const int64_t now = clock__now();
		const int error = fetch_metadata(k, deadline_ns);

		if (!error)
			return true;
		if (error < 0 || (error != RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART && !requested) ||
		    now > deadline_ns || k->store.spec.prepared)
			return not_sent(k, error, resp);
		if (!requested && !create_topic(k, deadline_ns, resp))
			return false;
		if (requested)
			clock__sleep_until(now + POLL_INTERVAL_NS);
		requested = true;
	}
}

/* Create the handles of the producer, which need no I/O. */
static bool open_producer(struct kafka *k, int64_t deadline_ns, struct response *resp)
{
	if (!k->rk) {
		k->rk = create_handle(k, RD_KAFKA_PRODUCER, NULL, deadline_ns);
		if (k->rk)
			k->topic = rd.rd_kafka_topic_new(k->rk, k->topic_name, NULL);
	}
	if (k->topic)
		return true;
	destroy_handle(k->rk, NULL);
	k->rk = NULL;
	return not_sent(k, 0, resp);
}

/*
 * Select the partition of @value among those of the experiment, or else among those that the topic
 * had when this process first wrote.
 * Consumers learn of added partitions only minutes later, and would seem to skip their messages.
 */
static int32_t partition_of(const struct kafka *k, int64_t value)
{
	static atomic_uint at_first;
	unsigned int n = 0;

	atomic_compare_exchange_strong(&at_first, &n,
				       k->store.spec.topic->partitions ?: k->partitions);
	n = at_first;
	n = n < k->partitions ? n : k->partitions;
	/* On several machines, a client's values are a multiple of a power of 2 apart (Fibonacci hashing). */
	return (int32_t)(((uint64_t)value * 0x9e3779b97f4a7c15 >> 32) * n >> 32);
}

/* If a step fails here, nothing of the operation was sent. */
static bool ensure_producer(struct kafka *k, int64_t deadline_ns, struct response *resp)
{
	return open_producer(k, deadline_ns, resp) &&
	       (k->partitions || find_topic(k, give_up_ns(deadline_ns), resp));
}

/* --- the settings of the topic ---------------------------------------------------------------- */

/* Add the configuration of the topic to @ret. Returns an error of Kafka or librdkafka. */
static int describe_config(struct kafka *k, int64_t deadline_ns, struct settings *ret)
{
	_cleanup_(admin__end) struct admin_request q =
		admin__begin(k, RD_KAFKA_ADMIN_OP_DESCRIBECONFIGS, deadline_ns);
	rd_kafka_ConfigResource_t *topic =
		rd.rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, k->topic_name);
	const rd_kafka_ConfigResource_t **results;
	const rd_kafka_ConfigEntry_t **entries;
	size_t n = 0;
	int error;

	rd.rd_kafka_DescribeConfigs(k->rk, &topic, 1, q.options, q.queue);
	rd.rd_kafka_ConfigResource_destroy(topic);
	error = admin__await(&q);
	if (error)
		return error;
	results = rd.rd_kafka_DescribeConfigs_result_resources(
		rd.rd_kafka_event_DescribeConfigs_result(q.result), &n);
	error = n ? rd.rd_kafka_ConfigResource_error(results[0]) : RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC;
	if (error)
		return error;
	entries = rd.rd_kafka_ConfigResource_configs(results[0], &n);
	for (size_t i = 0; i < n; i++)
		settings__add(ret, rd.rd_kafka_ConfigEntry_name(entries[i]), SETTING_SERVER, "%s",
			      rd.rd_kafka_ConfigEntry_value(entries[i]) ?: "");
	return 0;
}

/* The number of partitions and replicas that the topic has, and the experiment's. */
static void describe_layout(const struct kafka *k, struct settings *actual, struct settings *given)
{
	const struct topic_options *t = k->store.spec.topic;

	settings__add(actual, "partitions", SETTING_SERVER, "%u", k->partitions);
	settings__add(actual, "replicas", SETTING_SERVER, "%u", k->replicas);
	if (t->partitions)
		settings__add(given, "partitions", SETTING_FILE, "%u", t->partitions);
	if (t->replicas)
		settings__add(given, "replicas", SETTING_FILE, "%u", t->replicas);
	for (size_t i = 0; i < t->n_config; i++)
		settings__add(given, t->config[i].name, SETTING_FILE, "%s", t->config[i].value);
}

static int query_offsets(struct kafka *k, rd_kafka_t *rk, int32_t partition, int64_t *ret_begin,
			 int64_t *ret_end)
{
	return rd.rd_kafka_query_watermark_offsets(rk, k->topic_name, partition, ret_begin, ret_end,
						   kafka__left_ms(k->store.deadline_ns));
}

/* This also shows that each partition has a leader that responds. */
static void find_first_offsets(struct kafka *k, struct response *resp)
{
	for (int32_t i = 0; i < (int32_t)k->partitions; i++) {
		_Atomic int64_t *slot = first_offset(k, i);
		int64_t begin, end;
		const int error = query_offsets(k, k->rk, i, &begin, &end);

		if (error) {
			not_sent(k, error, resp);
			return;
		}
		if (slot)
			*slot = end;
	}
}

/* Create the topic, or check that the one that exists is as the experiment says. */
static void kafka_prepare(void *store, struct response *resp)
{
	_cleanup_(settings__reset) struct settings actual = {0}, given = {0};
	struct kafka *k = store;
	int error = 0;

	if (!ensure_producer(k, k->store.deadline_ns, resp))
		return;
	describe_layout(k, &actual, &given);
	if (k->store.spec.topic->n_config)
		error = describe_config(k, k->store.deadline_ns, &actual);
	if (error) {
		not_sent(k, error, resp);
		return;
	}
	for (size_t i = 0; i < given.n && !resp->non_retryable; i++) {
		const char *value = settings__value(&actual, given.v[i].name);

		resp->non_retryable = !value || !settings__same_value(value, given.v[i].value);
		if (resp->non_retryable)
			response__error(
				resp, OUTCOME_FAIL,
				"topic %.32s exists with %s=%s, not %s; expected another `topic`",
				k->topic_name, given.v[i].name, value ?: "(none)",
				given.v[i].value);
	}
	if (!resp->non_retryable)
		find_first_offsets(k, resp);
}

/* Of the many settings of a topic, report those that affect durability, and the given ones. */
static void report_topic(const struct settings *actual, const struct settings *given,
			 struct settings *ret)
{
	static const char relevant[] =
		"partitions replicas min.insync.replicas unclean.leader.election.enable";

	for (size_t i = 0; i < actual->n; i++) {
		const struct setting *s = &actual->v[i];
		const char *value = settings__value(given, s->name);
		/* The client has a property of this name too. */
		const char *name = strcmp(s->name, "compression.type") != 0
					   ? s->name
					   : "topic.compression.type";

		if (value || system__has(relevant, s->name))
			settings__add(ret, name,
				      value && settings__same_value(value, s->value)
					      ? SETTING_FILE
					      : SETTING_SERVER,
				      "%s", s->value);
	}
}

static bool kafka_settings(void *store, struct settings *ret)
{
	_cleanup_(settings__reset) struct settings actual = {0}, given = {0};
	struct kafka *k = store;
	const struct topic_options *t = k->store.spec.topic;
	const int64_t deadline_ns = k->store.deadline_ns;
	struct response resp = {0};
	int error;

	settings__add_option(ret, "topic", t->name, k->topic_name);
	settings__add_option(ret, "acks", t->acks, DEFAULT_ACKS);
	kafka__report_client(&k->store.spec, ret);
	for (size_t i = 0; i < ARRAY_SIZE(producer); i++)
		settings__add(ret, producer[i].key, SETTING_DRIVER, "%s", producer[i].value);
	settings__add(ret, "resends", SETTING_DRIVER, "when the leader has moved");
	settings__add_option(ret, "isolation.level", k->store.spec.login->isolation,
			     KAFKA_ISOLATION);
	if (!open_producer(k, deadline_ns, &resp) || fetch_metadata(k, deadline_ns))
		return false;
	describe_layout(k, &actual, &given);
	error = describe_config(k, deadline_ns, &actual);
	report_topic(&actual, &given, ret);
	return !error || error == RD_KAFKA_RESP_ERR__UNSUPPORTED_FEATURE ||
	       error == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED;
}

/* --- produce ---------------------------------------------------------------------------------- */

/* Wait for the delivery report. Near the deadline, purge the message, which triggers its report. */
static bool await_report(struct kafka *k, int64_t deadline_ns)
{
	int64_t give_up = give_up_ns(deadline_ns);

	while (!k->reported && clock__now() < give_up)
		rd.rd_kafka_poll(k->rk, kafka__left_ms(give_up));
	if (!k->reported)
		rd.rd_kafka_purge(k->rk, RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT |
						 RD_KAFKA_PURGE_F_NON_BLOCKING);
	while (!k->reported && clock__now() < deadline_ns)
		rd.rd_kafka_poll(k->rk, kafka__left_ms(deadline_ns));
	return k->reported;
}

/* This is the only operation on the set, because a log cannot look up a single value. */
static void kafka_add(void *store, const struct request *rq, struct response *resp)
{
	struct kafka *k = store;
	int64_t deadline_ns = k->store.deadline_ns;
	enum outcome outcome;
	char body[24], key[KAFKA_KEY_SIZE];
	int len = snprintf(body, sizeof(body), "%" PRId64, rq->value);
	unsigned int sent;
	void *number;
	bool reported;

	if (!ensure_producer(k, deadline_ns, resp))
		return;
	k->number++;
	k->reported = false;
	atomic_store(&k->sent, 0);
	/* NOLINTNEXTLINE(performance-no-int-to-ptr): a number that the report returns to us */
	number = (void *)k->number;
	resp->has_partition = true;
	resp->partition = partition_of(k, rq->value);
	if (rd.rd_kafka_produce(k->topic, resp->partition, RD_KAFKA_MSG_F_COPY, body, (size_t)len,
				key, kafka__key(&k->store.spec, rq->value, key), number)) {
		k->partitions = 0;
		not_sent(k, rd.rd_kafka_last_error(), resp);
		return;
	}
	reported = await_report(k, deadline_ns);
	sent = atomic_load(&k->sent);
	resp->resent = sent ? sent - 1 : 0;
	if (!reported) /* it may still be sent */
		return response__errno(resp, -ETIMEDOUT, true);
	outcome = kafka__outcome(k->error, k->status, sent);
	if (k->error == RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC ||
	    k->error == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART)
		k->partitions = 0;
	if (k->error >= 0 && k->broker >= 0)
		snprintf(resp->server, sizeof(resp->server), "%" PRId32, k->broker);
	if (outcome == OUTCOME_OK)
		*k->why = '\0';
	else if (outcome == OUTCOME_FAIL && k->error < 0)
		not_sent(k, k->error, resp);
	else if (k->error == RD_KAFKA_RESP_ERR__PURGE_QUEUE ||
		 k->error == RD_KAFKA_RESP_ERR__PURGE_INFLIGHT)
		response__errno(resp, -ETIMEDOUT, true);
	else
		response__fail(resp, outcome, kafka__cause(k->error, ""), "%s",
			       rd.rd_kafka_err2str(k->error));
}

/* --- consume ---------------------------------------------------------------------------------- */

static bool reads_committed(const struct kafka *k)
{
	return !strcmp(k->store.spec.login->isolation ?: KAFKA_ISOLATION, "read_committed");
}

/*
 * Add the value of a message. Returns 1 if there are more, 0 for the last before @end, or -EIO with
 * @error set.
 */
static int add_message(struct kafka *k, const rd_kafka_message_t *m, int64_t end,
		       struct values *ret, int *error)
{
	const bool eof = m->err == RD_KAFKA_RESP_ERR__PARTITION_EOF;
	int64_t v;

	*error = m->err;
	if (eof && m->offset >= end) /* some offsets belong to control records, not to messages */
		return 0;
	if (eof && reads_committed(k)) /* more follows when the open transaction has ended */
		return 1;
	if (m->err)
		return -EIO;
	if (m->offset < end && kafka__value(&k->store.spec, m, &v)) {
		if (values__add(ret, v))
			return -EMSGSIZE;
		k->last = v;
	}
	return m->offset + 1 < end;
}

/* Read one partition up to @end. Each message extends the deadline, whoever has sent it. */
static int consume_all(struct kafka *k, rd_kafka_topic_t *topic, int32_t partition, int64_t end,
		       struct values *ret, int *error)
{
	int64_t *deadline_ns = &k->store.deadline_ns;
	int r = 1;

	while (r > 0) {
		rd_kafka_message_t *m = NULL;

		if (clock__now() < *deadline_ns)
			m = rd.rd_kafka_consume(topic, partition, kafka__left_ms(*deadline_ns));
		if (!m)
			return -ETIMEDOUT;
		r = add_message(k, m, end, ret, error);
		if (!m->err)
			*deadline_ns = values__extend(ret, *deadline_ns, clock__now());
		rd.rd_kafka_message_destroy(m);
	}
	return r;
}

/* Returns -EBUSY if an open transaction hides the end of the partition. */
static int consume(struct kafka *k, rd_kafka_t *rk, rd_kafka_topic_t *topic, int32_t partition,
		   struct values *ret, int *error)
{
	const _Atomic int64_t *slot = first_offset(k, partition);
	const int64_t first = slot ? *slot : 0;
	int64_t begin = 0, stable = 0, end;
	int r;

	*error = query_offsets(k, rk, partition, &begin, &stable);
	end = stable;
	if (!*error && reads_committed(k))
		*error = query_offsets(k, k->rk, partition, &begin, &end);
	if (*error)
		return -EIO;
	/* A partition that ends before its first offset was truncated. */
	if (first > begin && first <= end)
		begin = first;
	if (begin >= end)
		return 0;
	if (rd.rd_kafka_consume_start(topic, partition, begin)) {
		*error = rd.rd_kafka_last_error();
		return -EIO;
	}
	r = consume_all(k, topic, partition, end, ret, error);
	rd.rd_kafka_consume_stop(topic, partition);
	return r == -ETIMEDOUT && stable < end ? -EBUSY : r;
}

/* A leader acknowledges a write with acks=all only when the high watermark has passed it. */
static bool acks_early(const struct kafka *k)
{
	return !strcmp(k->store.spec.topic->acks ?: DEFAULT_ACKS, "1");
}

/* Returns the topic's min.insync.replicas, or the highest possible if the broker does not tell. */
static int query_min_isr(struct kafka *k)
{
	_cleanup_(settings__reset) struct settings config = {0};
	const char *text;
	int64_t n;

	describe_config(k, k->store.deadline_ns, &config);
	text = settings__value(&config, "min.insync.replicas");
	return text && value__parse(text, strlen(text), &n) && n < INT_MAX ? (int)n : INT_MAX;
}

/* Kafka limits the minimum to the number of replicas. @min_isr is 0 until it has been queried. */
static bool is_below_min_isr(struct kafka *k, const struct rd_kafka_metadata_partition *p,
			     int *min_isr)
{
	if (p->isr_cnt >= p->replica_cnt)
		return false;
	*min_isr = *min_isr ?: query_min_isr(k);
	return p->isr_cnt < *min_isr;
}

/* Read each partition of @t. Returns as consume(). */
static int read_partitions(struct kafka *k, rd_kafka_t *rk, rd_kafka_topic_t *topic,
			   const struct rd_kafka_metadata_topic *t, struct values *ret, int *error)
{
	static const char why[] =
		"the ISR is below min.insync.replicas, so Kafka hides the end of the log";
	int r = 0, min_isr = 0;

	for (int i = 0; !r && i < t->partition_cnt; i++) {
		const bool hides =
			acks_early(k) && is_below_min_isr(k, &t->partitions[i], &min_isr);

		ret->may_lag |= acks_early(k) && t->partitions[i].isr_cnt > 1;
		k->last = NO_VALUE;
		r = consume(k, rk, topic, t->partitions[i].id, ret, error);
		/* A new leader tells no offsets until the high watermark reaches its epoch (KIP-207). */
		if (hides && r == -EIO && *error == RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE &&
		    t->partitions[i].leader >= 0)
			r = 0;
		if (!r && hides)
			r = values__hide_after(ret, k->last, why);
	}
	return r;
}

/* Returns a partition for which @a and @b have different leaders, or -1. */
static int32_t find_other_leader(const struct rd_kafka_metadata_topic *a,
				 const struct rd_kafka_metadata_topic *b)
{
	for (int i = 0; i < a->partition_cnt; i++)
		for (int j = 0; j < b->partition_cnt; j++)
			if (a->partitions[i].id == b->partitions[j].id &&
			    a->partitions[i].leader != b->partitions[j].leader)
				return a->partitions[i].id;
	return -1;
}

/* Returns a partition whose leader is not that of @t according to @broker; -1 if it is silent. */
static int32_t ask_broker(struct kafka *k, const struct rd_kafka_metadata_broker *broker,
			  const struct rd_kafka_metadata_topic *t)
{
	const int64_t deadline_ns = clock__now() + ASK_BROKER_NS;
	_cleanup_free_ char *address = xasprintf(strchr(broker->host, ':') ? "[%s]:%d" : "%s:%d",
						 broker->host, broker->port);
	rd_kafka_t *rk = create_handle(k, RD_KAFKA_CONSUMER, address, deadline_ns);
	rd_kafka_topic_t *topic = rk ? rd.rd_kafka_topic_new(rk, k->topic_name, NULL) : NULL;
	const struct rd_kafka_metadata *md = NULL;
	int32_t partition = -1;

	if (topic)
		request_metadata(k, rk, topic, deadline_ns, &md);
	if (md) {
		partition = find_other_leader(t, md->topics);
		rd.rd_kafka_metadata_destroy(md);
	}
	destroy_handle(rk, topic);
	*k->why = '\0';
	return partition;
}

/* Returns false, with the error in @resp, if a broker of @md does not agree with its leaders. */
static bool brokers_agree(struct kafka *k, const struct rd_kafka_metadata *md,
			  struct response *resp)
{
	for (int i = 0; md->broker_cnt > 1 && i < md->broker_cnt &&
			clock__now() + ASK_BROKER_NS < k->store.deadline_ns;
	     i++) {
		const int32_t partition = ask_broker(k, &md->brokers[i], md->topics);

		if (partition < 0)
			continue;
		response__error(resp, OUTCOME_FAIL,
				"the brokers disagree about the leader of partition %" PRId32,
				partition);
		return false;
	}
	return true;
}

static void read_topic(struct kafka *k, struct values *ret, struct response *resp)
{
	int64_t deadline_ns = k->store.deadline_ns;
	rd_kafka_t *rk = create_handle(k, RD_KAFKA_CONSUMER, NULL, deadline_ns);
	rd_kafka_topic_t *topic = rk ? rd.rd_kafka_topic_new(rk, k->topic_name, NULL) : NULL;
	const struct rd_kafka_metadata *md = NULL;
	int error = topic ? request_metadata(k, rk, topic, deadline_ns, &md) : 0;
	int r = -EIO;

	if (md) {
		r = k->store.draining && !brokers_agree(k, md, resp)
			    ? 0
			    : read_partitions(k, rk, topic, md->topics, ret, &error);
		rd.rd_kafka_metadata_destroy(md);
	}
	if (r == -EIO)
		response__error(resp, OUTCOME_FAIL, "%s", describe_error(k, rk, error));
	else if (r == -EBUSY)
		response__error(
			resp, OUTCOME_FAIL,
			"an open transaction hides the end of the topic from read_committed");
	else if (r)
		response__errno(resp, r, false);
	destroy_handle(rk, topic);
}

static void kafka_list(void *store, struct values *ret, struct response *resp)
{
	struct kafka *k = store;

	if (!(reads_committed(k) || acks_early(k)) || open_producer(k, k->store.deadline_ns, resp))
		read_topic(k, ret, resp);
}

/* --- the store -------------------------------------------------------------------------------- */

static void kafka_open(void *store)
{
	struct kafka *k = store;

	kafka__topic_of(&k->store.spec, k->topic_name);
}

static void kafka_close(void *store)
{
	struct kafka *k = store;

	destroy_handle(k->rk, k->topic);
}

const struct store_ops store_kafka = {
	.routes = true,
	.marks = true,
	.port = 9092,
	.load = rd__load,
	.client_library = LIBRARY_RDKAFKA,
	.check_client = kafka__check_client,
	.size = sizeof(struct kafka),
	.open = kafka_open,
	.close = kafka_close,
	.prepare = kafka_prepare,
	.execute = kafka_add,
	.list = kafka_list,
	.settings = kafka_settings,
	.options =
		"topic partitions replicas topic_config client_config acks isolation user password sasl_mechanism " TLS_KEYS,
	.checks = "set log",
	.consumer = &consumer_kafka,
	.no_reads = true,
	.appends = true,
};
