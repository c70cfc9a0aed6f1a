/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * consumer.h: the driver interface for the consumers of a log. The producers of a log are clients
 * of a set (store.h). A consumer is a store too, of store_ops.consumer, and its only operation is
 * poll().
 */
#ifndef CHAOS_SYSTEMS_CONSUMER_H
#define CHAOS_SYSTEMS_CONSUMER_H

#include <stddef.h>
#include <stdint.h>

#define CONSUMERS_MAX 100 /* of one workload */
#define PARTITIONS_MAX 10000
/* A poll returns after this time if there is no message. That is no error. */
#define POLL_WAIT_NS 100000000LL
#define POLL_MESSAGES 256
#define SUBSCRIPTION_SIZE 128

/* The keys of a workload with `consumes`. */
struct consumer_options {
	char *log;  /* the workload that produces; NULL: this one has no consumers */
	bool group; /* the consumers share the messages; otherwise each receives all */
	int64_t commit_interval_ns; /* 0: the default of the system */
	bool has_timeout;	    /* its own, and not that of the log */
};

struct log_message {
	int partition; /* below PARTITIONS_MAX */
	int64_t offset, value;
};

/* What one poll has returned. The driver may commit or acknowledge it from the next poll on. */
struct poll_result {
	bool assigned; /* the group has assigned partitions to the consumer, before the messages */
	bool reset; /* the client library has gone back to an earlier offset, before the messages */
	bool drained; /* the server says that all messages were delivered and acknowledged */
	struct log_message messages[POLL_MESSAGES]; /* without those that no workload wrote */
	size_t n;
};

#endif
