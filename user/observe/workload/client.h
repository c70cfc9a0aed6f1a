/* SPDX-License-Identifier: GPL-2.0-only */
/* client.h: the clients of a store, which run in a worker. */
#ifndef CHAOS_WORKLOAD_CLIENT_H
#define CHAOS_WORKLOAD_CLIENT_H

struct load;
struct load_worker;

/* Open the stores of the early clients of @p, and wait until their programs are ready. */
void clients__start_programs(struct load *l, struct load_worker *p);
/* Run the clients of @p until it is told to stop. */
void clients__run(struct load *l, struct load_worker *p);

#endif
