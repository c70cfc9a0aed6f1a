// SPDX-License-Identifier: GPL-2.0-only
/*
 * kafka_consumer.c: a consumer of a log in Kafka, through librdkafka. A member of a group
 * subscribes to the topic, and the library commits its offsets at an interval, so a rebalance may
 * repeat messages. Any other consumer assigns all partitions to itself and commits nothing, so it
 * does not depend on a coordinator. Without a valid offset, both start at the oldest message, and
 * then skip those from before the run.
 */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "systems/drivers/librdkafka.h"
#include "systems/system.h"

#include <string.h>

/* Kafka recommends at least three heartbeats in a session. This is the library's default. */
#define HEARTBEAT_NS (3 * NS_PER_S)

struct kafka_consumer {
	struct store store;
	char topic[KAFKA_TOPIC_SIZE];
	rd_kafka_t *rk; /* NULL = none */
	bool subscribed;
	bool skipped[PARTITIONS_MAX];	      /* the messages from before the run */
	int64_t next_offsets[PARTITIONS_MAX]; /* after the last messages of this assignment */
	int64_t end_offsets[PARTITIONS_MAX];  /* where a fetch last found no more; 0: nowhere */
	/* The callbacks set these during a poll. */
	bool assigned;
	char why[KAFKA_MESSAGE_SIZE];
};

static void on_error(rd_kafka_t *rk, int error, const char *reason, void *arg)
{
	struct kafka_consumer *c = arg;

	(void)rk;
	kafka__note_error(&c->store.spec, error, reason, c->why);
}

static void on_rebalance(rd_kafka_t *rk, rd_kafka_resp_err_t event,
			 rd_kafka_topic_partition_list_t *partitions, void *arg)
{
	struct kafka_consumer *c = arg;
	const bool assigns = event == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;

	rd.rd_kafka_assign(rk, assigns ? partitions : NULL);
	c->assigned |= assigns;
	memset(c->next_offsets, 0, sizeof(c->next_offsets));
	memset(c->end_offsets, 0, sizeof(c->end_offsets));
}

/*
 * After this time without a response, the library reconnects. Returns 0 for its default, with which
 * a consumer waits for a lost coordinator as long as that of an application does.
 */
static int64_t socket_timeout_ns(const struct store_spec *spec)
{
	/* The library needs a second more than fetch.wait.max.ms, and accepts five minutes. */
	return spec->consumer->has_timeout
		       ? CLAMP(spec->timeout_ns, 1500 * NS_PER_MS, 300 * NS_PER_S)
		       : 0;
}

static int configure(struct kafka_consumer *c, rd_kafka_conf_t *conf)
{
	const struct store_spec *spec = &c->store.spec;
	const int64_t session_ns = spec->session_timeout_ns;
	const struct kafka_setting all[] = {
		{"group.id", spec->subscription},
		{"enable.auto.commit", spec->consumer->group ? "true" : "false"},
		{"auto.offset.reset", "earliest"},
		{"isolation.level", spec->login->isolation ?: KAFKA_ISOLATION},
		{"check.crcs", "true"},
		{"enable.partition.eof", "true"},
	};
	int r;

	r = kafka__configure(conf, spec, c->why);
	if (r)
		return r;
	r = kafka__set(conf, all, ARRAY_SIZE(all), c->why);
	if (r)
		return r;
	r = kafka__set_ms(conf, "socket.timeout.ms", socket_timeout_ns(spec), c->why);
	if (r)
		return r;
	r = kafka__set_ms(conf, "session.timeout.ms", session_ns, c->why);
	if (r)
		return r;
	r = kafka__set_ms(conf, "heartbeat.interval.ms",
			  session_ns / 3 < HEARTBEAT_NS ? session_ns / 3 : 0, c->why);
	if (r)
		return r;
	r = kafka__set_ms(conf, "auto.commit.interval.ms", spec->consumer->commit_interval_ns,
			  c->why);
	if (r)
		return r;
	return kafka__set_given(conf, spec->topic, c->why);
}

static bool create_handle(struct kafka_consumer *c)
{
	rd_kafka_conf_t *conf = rd.rd_kafka_conf_new();

	rd.rd_kafka_conf_set_opaque(conf, c);
	rd.rd_kafka_conf_set_error_cb(conf, on_error);
	rd.rd_kafka_conf_set_rebalance_cb(conf, on_rebalance);
	if (!configure(c, conf))
		c->rk = rd.rd_kafka_new(RD_KAFKA_CONSUMER, conf, c->why, sizeof(c->why));
	if (!c->rk) {
		rd.rd_kafka_conf_destroy(conf);
		return false;
	}
	*c->why = '\0';
	rd.rd_kafka_poll_set_consumer(c->rk);
	return true;
}

/* Returns an error of Kafka or librdkafka, as when the producers have not created the topic yet. */
static int count_partitions(struct kafka_consumer *c, int *ret)
{
	rd_kafka_topic_t *topic = rd.rd_kafka_topic_new(c->rk, c->topic, NULL);
	const struct rd_kafka_metadata *md;
	int error;

	if (!topic)
		return rd.rd_kafka_last_error();
	error = rd.rd_kafka_metadata(c->rk, 0, topic, &md, kafka__left_ms(c->store.deadline_ns));
	rd.rd_kafka_topic_destroy(topic);
	if (error)
		return error;
	*ret = md->topic_cnt == 1 ? md->topics[0].partition_cnt : 0;
	rd.rd_kafka_metadata_destroy(md);
	if (*ret > PARTITIONS_MAX)
		return RD_KAFKA_RESP_ERR_INVALID_PARTITIONS;
	return *ret > 0 ? 0 : RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
}

static int subscribe(struct kafka_consumer *c)
{
	rd_kafka_topic_partition_list_t *list;
	int partitions = 0, error = count_partitions(c, &partitions);

	if (error)
		return error;
	list = rd.rd_kafka_topic_partition_list_new(partitions);
	if (c->store.spec.consumer->group) {
		rd.rd_kafka_topic_partition_list_add(list, c->topic, RD_KAFKA_PARTITION_UA);
		error = rd.rd_kafka_subscribe(c->rk, list);
	} else {
		for (int i = 0; i < partitions; i++)
			rd.rd_kafka_topic_partition_list_add(list, c->topic, i)->offset =
				RD_KAFKA_OFFSET_BEGINNING;
		error = rd.rd_kafka_assign(c->rk, list);
	}
	rd.rd_kafka_topic_partition_list_destroy(list);
	c->subscribed = !error;
	return error;
}

/* Only once, because a partition that is truncated gives the same offsets to new messages. */
static void skip_old_messages(struct kafka_consumer *c, const rd_kafka_message_t *m)
{
	const int64_t first = c->store.spec.first_offsets[m->partition];

	if (m->offset + 1 < first && !c->skipped[m->partition])
		c->skipped[m->partition] =
			!rd.rd_kafka_seek(m->rkt, m->partition, first, POLL_WAIT_NS / NS_PER_MS);
}

/* The library hands out one message at a time, and considers it consumed from then on. */
static void poll_message(struct kafka_consumer *c, struct poll_result *ret)
{
	rd_kafka_message_t *m = rd.rd_kafka_consumer_poll(c->rk, POLL_WAIT_NS / NS_PER_MS);
	struct log_message *to = &ret->messages[0];
	bool is_valid;

	if (!m)
		return;
	is_valid = m->partition >= 0 && m->partition < PARTITIONS_MAX && m->offset >= 0 &&
		   m->offset <= VALUE_MAX;
	*to = (struct log_message){.partition = m->partition, .offset = m->offset};
	if (is_valid && m->err == RD_KAFKA_RESP_ERR__PARTITION_EOF) {
		c->end_offsets[m->partition] = m->offset;
	} else if (m->err) {
		library__copy_message(rd.rd_kafka_err2str(m->err), c->why, sizeof(c->why));
	} else if (is_valid) {
		c->end_offsets[m->partition] = 0;
		ret->n = kafka__value(&c->store.spec, m, &to->value);
		/* The client chooses the offsets, and starts over if a broker rejects one. */
		ret->reset = m->offset < c->next_offsets[m->partition];
		c->next_offsets[m->partition] = m->offset + 1;
		skip_old_messages(c, m);
	}
	rd.rd_kafka_message_destroy(m);
}

static void consumer_poll(void *store, struct poll_result *ret, struct response *resp)
{
	struct kafka_consumer *c = store;
	int error;

	*c->why = '\0';
	c->assigned = false;
	if (!c->rk && !create_handle(c))
		return response__error(resp, OUTCOME_FAIL, "%s", c->why);
	error = c->subscribed ? 0 : subscribe(c);
	poll_message(c, ret);
	ret->assigned = c->assigned;
	/* The library reconnects by itself, so an error beside a message is no reason to back off. */
	if (!ret->n && (error || *c->why))
		response__error(resp, OUTCOME_FAIL, "%s",
				*c->why ? c->why : rd.rd_kafka_err2str(error));
}

/* A consumer that is cut off still has the end that it last saw, so this asks the leader. */
static bool consumer_is_at_end(void *store, int partition)
{
	struct kafka_consumer *c = store;
	int64_t begin, end;

	if (!c->end_offsets[partition])
		return false;
	/* Otherwise each query would wait for a fetch on the same connection. */
	if (c->subscribed)
		rd.rd_kafka_assign(c->rk, NULL);
	c->subscribed = false;
	return !rd.rd_kafka_query_watermark_offsets(c->rk, c->topic, partition, &begin, &end,
						    kafka__left_ms(c->store.deadline_ns)) &&
	       end == c->end_offsets[partition];
}

static void consumer_prepare(void *store, struct response *resp)
{
	struct kafka_consumer *c = store;
	int partitions = 0, error;

	if (!create_handle(c))
		return response__error(resp, OUTCOME_FAIL, "%s", c->why);
	error = count_partitions(c, &partitions);
	for (int i = 0; !error && i < partitions; i++) {
		int64_t begin, end;

		error = rd.rd_kafka_query_watermark_offsets(c->rk, c->topic, i, &begin, &end,
							    kafka__left_ms(c->store.deadline_ns));
		if (!error)
			c->store.spec.first_offsets[i] = end;
	}
	/* The producers on another machine may not have created the topic yet. */
	if (error && error != RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART)
		response__error(resp, OUTCOME_FAIL, "%s", rd.rd_kafka_err2str(error));
}

static void consumer_open(void *store)
{
	struct kafka_consumer *c = store;

	kafka__topic_of(&c->store.spec, c->topic);
}

/* Leaving the group would block while its coordinator is unreachable, and start a rebalance. */
static void consumer_close(void *store)
{
	struct kafka_consumer *c = store;

	if (c->rk)
		rd.rd_kafka_destroy_flags(c->rk, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE);
}

static void add_setting(rd_kafka_conf_t *conf, const char *key, bool given, struct settings *ret)
{
	char value[64];
	size_t size = sizeof(value);

	if (!rd.rd_kafka_conf_get(conf, key, value, &size))
		settings__add(ret, key, given ? SETTING_FILE : SETTING_DRIVER, "%s", value);
}

static bool is_given(const struct topic_options *t, const char *key)
{
	for (size_t i = 0; i < t->n_client_config; i++)
		if (!strcmp(t->client_config[i].name, key))
			return true;
	return false;
}

static bool consumer_settings(void *store, struct settings *ret)
{
	struct kafka_consumer *c = store;
	const struct consumer_options *o = c->store.spec.consumer;
	rd_kafka_conf_t *conf = rd.rd_kafka_conf_new();

	if (!configure(c, conf) && o->group) {
		add_setting(conf, "session.timeout.ms", c->store.spec.session_timeout_ns, ret);
		add_setting(conf, "heartbeat.interval.ms",
			    is_given(c->store.spec.topic, "heartbeat.interval.ms"), ret);
		add_setting(conf, "auto.commit.interval.ms", o->commit_interval_ns, ret);
		add_setting(conf, "partition.assignment.strategy", false, ret);
	}
	add_setting(conf, "socket.timeout.ms", o->has_timeout, ret);
	settings__add(ret, "auto.offset.reset", SETTING_DRIVER, "earliest");
	rd.rd_kafka_conf_destroy(conf);
	return true;
}

const struct store_ops consumer_kafka = {
	.options = "group session_timeout commit_interval",
	.ordered = true,
	.load = rd__load,
	.size = sizeof(struct kafka_consumer),
	.open = consumer_open,
	.close = consumer_close,
	.prepare = consumer_prepare,
	.poll = consumer_poll,
	.is_at_end = consumer_is_at_end,
	.settings = consumer_settings,
};
