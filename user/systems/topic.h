/* SPDX-License-Identifier: GPL-2.0-only */
/* topic.h: what the experiment says about the topic of a workload, and about its clients. */
#ifndef CHAOS_SYSTEMS_TOPIC_H
#define CHAOS_SYSTEMS_TOPIC_H

#include "lib/error.h"

#include <stddef.h>

#define TOPIC_NAME_MAX 249 /* the limit of Kafka */

/* A member is NULL or 0 if the file does not set it. */
struct topic_options {
	char *name;
	unsigned int partitions, replicas;
	struct topic_setting {
		char *name, *value;
		struct pos pos; /* of the value */
	} * config;
	size_t n_config;
	struct topic_setting *client_config; /* properties of librdkafka */
	size_t n_client_config;
	bool deduplicate; /* each message has an id, by which the server drops a duplicate */
	char *acks;	  /* all | 1 */
};

#endif
