/* SPDX-License-Identifier: GPL-2.0-only */
/* objects.h: the operations on each data type: set, register, counter, queue, lock and bank. */
#ifndef CHAOS_WORKLOAD_OBJECTS_H
#define CHAOS_WORKLOAD_OBJECTS_H

#include "systems/store.h"

struct load;
struct load_client;
struct operation;

/* Decide what operation @op is to do. */
void object__choose(struct load_client *c, struct operation *op, struct request *ret);
/* Perform one attempt. */
void object__attempt(struct load_client *c, struct operation *op, const struct request *rq);
/* Say what @op would have done. Another thread may be using @c. */
void object__describe_unsent(struct load_client *c, struct operation *op);
/* Read all values of the object. */
struct response object__list(const struct load *l, struct store *s, int64_t deadline_ns,
			     struct values *ret);

#endif
