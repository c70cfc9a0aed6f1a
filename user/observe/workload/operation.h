/* SPDX-License-Identifier: GPL-2.0-only */
/* operation.h: counts, records and retries the attempts of one operation. */
#ifndef CHAOS_WORKLOAD_OPERATION_H
#define CHAOS_WORKLOAD_OPERATION_H

#include "systems/store.h"

#include <jansson.h>

struct load_client;

/* One operation, for the record. */
struct operation {
	const char *verb;
	bool is_read;
	int64_t value;				    /* NO_VALUE is recorded as null */
	int64_t scheduled_ns, invoke_ns, return_ns; /* invoke 0: never sent */
	uint64_t id;
	unsigned int attempt;
	uint64_t served_at_refusal; /* as in struct load_worker, of its own attempts */
	bool idempotent;	    /* it may be retried after an unknown outcome */
	struct response response;
	json_t *extra_fields; /* further fields, or NULL */
};

/* Count and record a completed attempt, which was due at @due_ns. */
void operation__done(struct load_client *c, struct operation *op, int64_t due_ns);
/*
 * Return whether the operation is to be retried. If so, prepare @op, and set @ret_due_ns to the
 * time of the retry.
 */
bool operation__retry(struct load_client *c, struct operation *op, int64_t *ret_due_ns);
/* Prepare @op for a new operation. */
void operation__begin(struct load_client *c, struct operation *op, uint64_t id,
		      int64_t scheduled_ns);

#endif
