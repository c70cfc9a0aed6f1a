/* SPDX-License-Identifier: GPL-2.0-only */
/* replica.h: samples how far a replica lags. */
#ifndef CHAOS_WORKLOAD_REPLICA_H
#define CHAOS_WORKLOAD_REPLICA_H

struct load;

bool replica__can_sample(const struct load *l);
/* A thread that samples the lag of the server of a struct load_worker, until that is stopped. */
void *replica__sample(void *worker);

#endif
