/* SPDX-License-Identifier: GPL-2.0-only */
/* librdkafka.h: the C client of Kafka, which is loaded on demand, and what all its handles share. */
#ifndef CHAOS_SYSTEMS_LIBRDKAFKA_H
#define CHAOS_SYSTEMS_LIBRDKAFKA_H

#include "lib/clock.h"
#include "systems/library.h"
#include "systems/parsers.h"
#include "systems/store.h"

#include <librdkafka/rdkafka.h>

#define KAFKA_FUNCTIONS(X)                             \
	X(rd_kafka_version)                            \
	X(rd_kafka_conf_new)                           \
	X(rd_kafka_conf_destroy)                       \
	X(rd_kafka_conf_set)                           \
	X(rd_kafka_conf_set_opaque)                    \
	X(rd_kafka_conf_set_dr_msg_cb)                 \
	X(rd_kafka_conf_set_error_cb)                  \
	X(rd_kafka_conf_set_log_cb)                    \
	X(rd_kafka_conf_interceptor_add_on_new)        \
	X(rd_kafka_interceptor_add_on_request_sent)    \
	X(rd_kafka_new)                                \
	X(rd_kafka_destroy_flags)                      \
	X(rd_kafka_poll)                               \
	X(rd_kafka_purge)                              \
	X(rd_kafka_err2str)                            \
	X(rd_kafka_last_error)                         \
	X(rd_kafka_topic_new)                          \
	X(rd_kafka_topic_destroy)                      \
	X(rd_kafka_produce)                            \
	X(rd_kafka_message_status)                     \
	X(rd_kafka_metadata)                           \
	X(rd_kafka_metadata_destroy)                   \
	X(rd_kafka_NewTopic_new)                       \
	X(rd_kafka_NewTopic_set_config)                \
	X(rd_kafka_NewTopic_destroy)                   \
	X(rd_kafka_AdminOptions_new)                   \
	X(rd_kafka_AdminOptions_set_request_timeout)   \
	X(rd_kafka_AdminOptions_set_operation_timeout) \
	X(rd_kafka_AdminOptions_destroy)               \
	X(rd_kafka_CreateTopics)                       \
	X(rd_kafka_queue_new)                          \
	X(rd_kafka_queue_poll)                         \
	X(rd_kafka_queue_destroy)                      \
	X(rd_kafka_event_error)                        \
	X(rd_kafka_event_CreateTopics_result)          \
	X(rd_kafka_event_destroy)                      \
	X(rd_kafka_CreateTopics_result_topics)         \
	X(rd_kafka_topic_result_error)                 \
	X(rd_kafka_topic_result_error_string)          \
	X(rd_kafka_message_broker_id)                  \
	X(rd_kafka_ConfigResource_new)                 \
	X(rd_kafka_ConfigResource_destroy)             \
	X(rd_kafka_ConfigResource_error)               \
	X(rd_kafka_ConfigResource_configs)             \
	X(rd_kafka_ConfigEntry_name)                   \
	X(rd_kafka_ConfigEntry_value)                  \
	X(rd_kafka_DescribeConfigs)                    \
	X(rd_kafka_event_DescribeConfigs_result)       \
	X(rd_kafka_DescribeConfigs_result_resources)   \
	X(rd_kafka_query_watermark_offsets)            \
	X(rd_kafka_seek)                               \
	X(rd_kafka_conf_get)                           \
	X(rd_kafka_conf_set_rebalance_cb)              \
	X(rd_kafka_poll_set_consumer)                  \
	X(rd_kafka_subscribe)                          \
	X(rd_kafka_assign)                             \
	X(rd_kafka_consumer_poll)                      \
	X(rd_kafka_topic_partition_list_new)           \
	X(rd_kafka_topic_partition_list_add)           \
	X(rd_kafka_topic_partition_list_destroy)       \
	X(rd_kafka_consume_start)                      \
	X(rd_kafka_consume_stop)                       \
	X(rd_kafka_consume)                            \
	X(rd_kafka_message_destroy)

LIBRARY_DECLARE(rd, KAFKA_FUNCTIONS)

#define KAFKA_ISOLATION "read_uncommitted" /* unless the experiment has `isolation` */
#define KAFKA_MESSAGE_SIZE 128

struct kafka_setting {
	const char *key, *value;
};

/* These return 0, or -EINVAL with a message of up to KAFKA_MESSAGE_SIZE bytes in @why. */
int kafka__set(rd_kafka_conf_t *conf, const struct kafka_setting *s, size_t n, char *why);
/* The same for one duration. 0 keeps the default. */
int kafka__set_ms(rd_kafka_conf_t *conf, const char *key, int64_t ns, char *why);
/* Copies what the error callback has got to @why, unless it adds nothing. */
void kafka__note_error(const struct store_spec *spec, int error, const char *reason, char *why);
/* Set how to connect to the brokers of @spec. */
int kafka__configure(rd_kafka_conf_t *conf, const struct store_spec *spec, char *why);
/* Set the experiment's `client_config`. It replaces what was set before, so it comes last. */
int kafka__set_given(rd_kafka_conf_t *conf, const struct topic_options *t, char *why);
/* Add `client_config` to @ret, and the other timers that affect how soon a client recovers. */
void kafka__report_client(const struct store_spec *spec, struct settings *ret);
/* See store_ops.check_client. */
int kafka__check_client(const struct store_spec *spec, struct pos *ret_pos, struct error *err);

/* Milliseconds until @deadline_ns; at least 1, because 0 would not wait at all. */
static inline int kafka__left_ms(int64_t deadline_ns)
{
	int64_t ms = (deadline_ns - clock__now()) / NS_PER_MS;

	if (ms < 1)
		return 1;
	return ms < 600000 ? (int)ms : 600000;
}

void kafka__topic_of(const struct store_spec *spec, char ret[KAFKA_TOPIC_SIZE]);

/* The key marks a message as one of this run. It is unique, so compaction keeps the message. */
#define KAFKA_KEY_SIZE 48
size_t kafka__key(const struct store_spec *spec, int64_t value, char ret[KAFKA_KEY_SIZE]);
/* Parse the value of @m. Returns false if this run has not sent the message. */
bool kafka__value(const struct store_spec *spec, const rd_kafka_message_t *m, int64_t *ret);

#endif
