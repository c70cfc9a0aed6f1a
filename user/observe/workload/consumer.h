/* SPDX-License-Identifier: GPL-2.0-only */
/* consumer.h: the consumers of a log, which run in a worker. */
#ifndef CHAOS_WORKLOAD_CONSUMER_H
#define CHAOS_WORKLOAD_CONSUMER_H

struct load;
struct load_worker;

void consumers__init(struct load *l);
void consumers__reset(struct load *l);
/* Run the consumers of @p until it is told to stop. */
void consumers__run(struct load *l, struct load_worker *p);
/* In a worker, before the run: call store_ops.subscribe() for the consumers at @p. */
struct response consumers__subscribe(const struct load_worker *p, int64_t deadline_ns);

#endif
