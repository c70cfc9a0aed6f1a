// SPDX-License-Identifier: GPL-2.0-only
/*
 * kafka_outcome.c: the outcome of a message by its delivery report, and the topic of a workload.
 * No I/O.
 */
#include "systems/parsers.h"

#include <ctype.h>
#include <librdkafka/rdkafka.h>
#include <stdio.h>
#include <string.h>

/* Brokers return these errors only before they append. */
static bool is_refusal(int error)
{
	switch (error) {
	case 2:	 /* corrupt message */
	case 10: /* message too large */
	case 17: /* invalid topic */
	case 18: /* batch too large */
	case 19: /* not enough replicas; error 20 means the same, but after the append */
	case 21: /* invalid acks */
	case 29: /* not authorized for the topic */
	case 31: /* not authorized for the cluster */
	case 32: /* invalid timestamp */
	case 35: /* unsupported version */
	case 43: /* unsupported message format */
	case 44: /* refused by a policy */
	case 76: /* unsupported compression */
	case 87: /* invalid record */
		return true;
	default:
		return false;
	}
}

enum outcome kafka__outcome(int error, int status, unsigned int sent)
{
	if (!error && status == RD_KAFKA_MSG_STATUS_PERSISTED)
		return OUTCOME_OK;
	if (error && (!sent || (sent == 1 && status == RD_KAFKA_MSG_STATUS_NOT_PERSISTED &&
				is_refusal(error))))
		return OUTCOME_FAIL;
	return OUTCOME_UNKNOWN;
}

enum cause kafka__cause(int error, const char *why)
{
	switch (error) {
	case RD_KAFKA_RESP_ERR__TIMED_OUT:
	case RD_KAFKA_RESP_ERR__TIMED_OUT_QUEUE:
	case RD_KAFKA_RESP_ERR__MSG_TIMED_OUT:
	case RD_KAFKA_RESP_ERR__PURGE_QUEUE:
	case RD_KAFKA_RESP_ERR__PURGE_INFLIGHT:
		/* librdkafka keeps a request while it reconnects, also to a broker that refuses. */
		return !*why || strcasestr(why, "timed out") ? CAUSE_TIMEOUT : CAUSE_CONNECTION;
	default:
		/* The errors of the client library are negative, except UNKNOWN_SERVER_ERROR. */
		return error < RD_KAFKA_RESP_ERR_UNKNOWN ? CAUSE_CONNECTION : CAUSE_ERROR_RESPONSE;
	}
}

void kafka__topic(const char *name, char *buf, size_t size)
{
	snprintf(buf, size < KAFKA_TOPIC_SIZE ? size : KAFKA_TOPIC_SIZE, "chaos-%s", name);
	for (char *c = buf; *c; c++)
		if (!isascii(*c) || (!isalnum(*c) && !strchr("._-", *c)))
			*c = '-';
}
